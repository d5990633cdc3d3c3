//! The known figures. Each names the published result in its `gets`, `has` and `expect`, so reading it checks that.

use std::fs;

use expect_test::expect_file;
use replication::trace::fingerprint;
use replication::warning;

use crate::{known, played, root, scenario};

/// The examples of the manual and of the reference.
pub fn examples() -> Vec<(String, String)> {
    let of_page = |page: &str| {
        let text = fs::read_to_string(root().join(format!("docs/{page}.md"))).expect("a page");
        let blocks = text.split("```replicascope\n").skip(1);
        let blocks = blocks.filter_map(|rest| Some(rest.split_once("```")?.0.to_owned()));
        let blocks: Vec<_> = blocks.map(|block| (page.to_owned(), block)).collect();
        assert!(!blocks.is_empty(), "{page}");
        blocks
    };
    ["scenarios", "reference/text-form"]
        .into_iter()
        .flat_map(of_page)
        .collect()
}

/// Every text that is shipped: the known figures, and those in the README, the manual and the lessons.
pub fn shipped() -> Vec<String> {
    let mut texts = Vec::from_iter(known().into_iter().map(|(_, text)| text));
    let folders = ["", "docs", "docs/learn", "docs/reference"]
        .map(|folder| fs::read_dir(root().join(folder)).expect("a folder"));
    let mut pages = Vec::from_iter(
        folders
            .into_iter()
            .flatten()
            .map(|entry| entry.expect("a file").path()),
    );
    pages.sort();
    for page in pages
        .iter()
        .filter(|path| path.extension().is_some_and(|it| it == "md"))
    {
        let page = fs::read_to_string(page).expect("a page");
        let blocks = page.split("\n```replicascope").skip(1);
        let blocks = blocks.filter_map(|rest| Some(rest.split_once('\n')?.1.split_once("```")?.0));
        texts.extend(
            blocks
                .filter(|block| text_form::is_text_form(block))
                .map(str::to_owned),
        );
    }
    assert!(texts.len() >= 50, "{}", texts.len());
    texts
}

#[test]
fn each_has_at_most_twenty_lines_and_is_in_the_index() {
    let index = fs::read_to_string(root().join("docs/reference/known-figures.md")).unwrap();
    for (name, text) in known() {
        assert!(text.lines().count() <= 20, "{name}");
        assert!(
            index.contains(&format!("figures/{name}.replicascope")),
            "{name}"
        );
        assert!(
            !root().join(format!("scenarios/{name}.json")).exists(),
            "{name} is also a story"
        );
    }
}

#[test]
fn each_gives_the_same_run_under_100_seeds_and_no_warning() {
    for (name, text) in known().into_iter().chain(examples()) {
        let scenario = scenario(&text);
        let first = fingerprint(played(&scenario, 0).records());
        for seed in 1..100 {
            assert_eq!(
                fingerprint(played(&scenario, seed).records()),
                first,
                "{name}, seed {seed}\n{text}"
            );
        }
        let warnings = warning::for_scenario(&scenario, 1..2, u32::MAX);
        assert!(warnings.is_empty(), "{name}: {}\n{text}", warnings[0]);
    }
}

/// People keep their texts. If this fails, a text of version 1 has become another run.
#[test]
fn version_1_gives_the_golden_scenarios() {
    for (name, text) in known() {
        let scenario = scenario(&text);
        let run = fingerprint(played(&scenario, scenario.seed).records());
        expect_file![format!("../golden/{name}.txt")]
            .assert_eq(&format!("{run}\n{}\n", scenario.document));
    }
}

#[test]
fn each_line_is_over_before_the_next_one() {
    let line_ends = text_form::read(text_form::EXAMPLE).unwrap().line_ends;
    assert_eq!(
        line_ends.iter().map(|(line, _)| *line).collect::<Vec<_>>(),
        [6, 7, 9, 10]
    );
    assert!(line_ends.is_sorted_by(|one, next| one.1 < next.1));
}
