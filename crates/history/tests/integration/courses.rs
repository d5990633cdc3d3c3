//! The histories in the folder `histories`, against the results that the courses publish for their like.

use history::{Budget, Report};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../histories");

/// Each file, and its verdicts on `linearizable`, `sequential` and `causal`.
const PUBLISHED: [(&str, &str); 12] = [
    ("appends", "yes yes yes"),
    ("appends-swapped", "no no unknown"),
    ("compare-and-set", "no yes yes"),
    ("effect-before-cause", "no no no"),
    ("either-order", "yes yes yes"),
    ("new-then-old", "no yes yes"),
    ("one-order", "unknown yes yes"),
    ("overlapping-writes", "yes yes yes"),
    ("readers-disagree", "no no yes"),
    ("slow-read", "yes yes yes"),
    ("stale-read", "no yes yes"),
    ("two-orders", "no no yes"),
];

fn text(name: &str) -> String {
    std::fs::read_to_string(format!("{FOLDER}/{name}.txt")).expect("a shipped file")
}

fn report(text: &str) -> Report {
    history::judge(
        &history::read(text.as_bytes()).expect("a history"),
        Budget::default(),
    )
}

#[test]
fn each_has_the_published_verdict_in_at_most_twelve_lines() {
    assert_eq!(test_support::files(FOLDER).len(), PUBLISHED.len());
    for (name, published) in PUBLISHED {
        let (text, report) = (text(name), report(&text(name)));
        let words = [&report.linearizable, &report.sequential, &report.causal].map(|it| it.word());
        assert_eq!(words.join(" "), published, "{name}");
        assert!(text.lines().count() <= 12, "{name}");
    }
}

#[test]
fn only_the_last_read_breaks_the_history_with_compare_and_set() {
    let without = text("compare-and-set").replace("|-R(x)7-|", "");
    assert_eq!(report(&without).linearizable.word(), "yes");
}

#[test]
fn the_reports_are_as_in_the_golden_file() {
    let reports = PUBLISHED.map(|(name, _)| format!("{name} {}\n", report(&text(name)).to_json()));
    expect_test::expect_file!["../files/courses.golden"].assert_eq(&reports.concat());
}

#[test]
fn other_letter_case_tabs_and_line_ends_give_the_same_verdicts() {
    for (name, _) in PUBLISHED {
        let text = text(name);
        let indented: String = text
            .lines()
            .map(|line| format!("\t{line}\r\n\r\n"))
            .collect();
        for typed in [text.to_uppercase(), text.to_lowercase(), indented] {
            assert_eq!(
                report(&typed).to_string(),
                report(&text).to_string(),
                "{typed}"
            );
        }
    }
}
