//! The histories of the lessons are what their lessons call them, and the site has their pictures.

use expect_test::expect_file;
use questions::textbook_history;
use serde_json::Value as Json;

#[test]
fn the_lessons_have_the_pictures_of_their_histories() {
    let lesson = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../docs/learn/consistency.md"
    );
    let lesson = std::fs::read_to_string(lesson).unwrap();
    let blocks = lesson
        .split("```history ")
        .skip(1)
        .filter_map(|rest| rest.split("```").next());
    let pictures = Json::from_iter(
        blocks.map(|block| (block, textbook_history(block).expect(block).themed_svg())),
    );
    expect_file!["../../../../docs/pictures/histories.json"].assert_eq(&format!("{pictures:#}\n"));
}

#[test]
fn a_wrong_model_or_a_wrong_order_gets_no_picture() {
    let is_drawn = |claim| {
        textbook_history(&format!("{claim}\nAlice: W(x)a\nBob:          R(x)NIL\n")).is_some()
    };
    assert_eq!(
        [
            "sequential 2,1",
            "sequential 1,2",
            "linearizable 2,1",
            "causal 1"
        ]
        .map(is_drawn),
        [true, false, false, false]
    );
}
