use super::*;
use crate::{msg, tr, trn};

/// Contexts, English texts and their translations. The placeholders are numbers.
struct Table(Vec<(&'static str, String, String)>);

impl Translations for Table {
    fn find(&self, context: &str, template: &str, _: Option<u64>) -> Option<&str> {
        let found = self
            .0
            .iter()
            .find(|it| (it.0, &*it.1) == (context, template));
        found.map(|it| &*it.2)
    }
}

fn speak_spanish() {
    let texts = [
        ("", "the leader", "el líder"),
        ("", "Read", "Lectura"),
        ("button", "Read", "Leer"),
        ("", "{0} reads {1}.", "{1} lo lee {0}."),
        ("", "{0} and {1}", "{0} y {1}"),
        (
            "",
            "{0} asks {1}, and {2} waits.",
            "{0} pregunta a {1} y espera.",
        ),
        (TITLE_CONTEXT, "The shop", "La tienda"),
        (STORY_CONTEXT, "cart", "carrito"),
    ];
    let holes = |text: &str| {
        let hole =
            |text: String, it| text.replace(&format!("{{{it}}}"), &template::hole(it).to_string());
        (0..3).fold(text.to_owned(), hole)
    };
    let table = texts.map(|(context, english, spanish)| (context, holes(english), holes(spanish)));
    set_translations(Box::leak(Box::new(Table(table.into()))));
}

#[test]
fn english_is_what_format_makes() {
    let (who, lost) = ("A\u{10}{who}", 1_u8);
    assert_eq!(
        tr!(
            "{who} asks {}, and {who} waits\u{a0}{long}.",
            2 + 3,
            long = "1 s"
        ),
        format!("{who} asks 5, and {who} waits\u{a0}1 s.")
    );
    assert_eq!(
        trn!(lost, "One of {} is lost", "{lost} of {} are lost", 3),
        "One of 3 is lost"
    );
    assert_eq!(
        tr_with(msg!("{who} has {milk}"), &[("who", &"Bob")]),
        "Bob has {milk}"
    );
    assert_eq!(listed_with_or(&["A", "B", "C"]), "A, B or C");
}

#[test]
fn a_translation_has_its_own_order_and_a_context_has_its_own_translation() {
    speak_spanish();
    let (who, key) = ("Alice", "{key}");
    assert_eq!(tr!("{who} reads {key}."), "{key} lo lee Alice.");
    assert_eq!(
        tr!("{who} asks {key}, and {who} waits."),
        "Alice pregunta a {key} y espera."
    );
    assert_eq!(
        [tr!("Read"), tr!(context: "button", "Read")],
        ["Lectura", "Leer"]
    );
    assert_eq!(in_english(|| tr!("Read")), "Read");
}

#[test]
fn a_sentence_is_wholly_translated_or_wholly_english() {
    speak_spanish();
    let both = |other| capitalised(&listed(&[tr!("the leader"), other]));
    assert_eq!(
        tr!("{} reads {}.", both("F1"), "x"),
        "x lo lee El líder y F1."
    );
    assert_eq!(tr!("{} stops.", both("F1")), "The leader and F1 stops.");
    assert_eq!(
        tr!("{} reads {}.", both(tr!("the cache")), "x"),
        "The leader and the cache reads x."
    );
    assert_eq!(
        tr!("{} reads {}.", "F1", untranslated("a typo")),
        "F1 reads a typo."
    );
    assert_eq!(tr!("{}: {}", "F1", tr!("the leader")), "F1: el líder");
}

#[test]
fn only_a_story_whose_title_is_translated_has_its_words_translated() {
    speak_spanish();
    let names = ["cart", "the leader", "el líder"];
    open_story("Read", &mut names.into_iter());
    assert_eq!(names.map(tr_name), names);
    assert_eq!([tr_title("Read"), story_text("cart")], ["Read", "cart"]);
    assert_eq!(tr!("the leader"), "el líder");
    assert_eq!(tr!("{} stops.", tr_name("el líder")), "el líder stops.");
    open_story("The shop", &mut names.into_iter());
    assert_eq!(names.map(tr_name), ["carrito", "the leader", "el líder"]);
    assert_eq!(
        [tr_title("The shop"), story_text("cart")],
        ["La tienda", "carrito"]
    );
}
