//! `survey` and `merge`: shards give what one run gives, the documented JSON stays as it is, and bad input is refused.

use std::{env, fs};

use crate::common::replicascope;
use expect_test::expect_file;
use serde_json::{Value as Json, json};

const STORY: &str = "scenarios/double-transfer.json";
const CRASH: &str = "scenarios/leader-crash-async.json";

/// The output of a command that must succeed.
fn printed(arguments: &[&str]) -> String {
    let given = replicascope(arguments, b"");
    assert_eq!(
        (given.exit, given.stderr.as_str()),
        (Some(0), ""),
        "{arguments:?}"
    );
    given.stdout
}

/// A temporary file that is deleted at the end of the test.
struct Kept(std::path::PathBuf);

impl Kept {
    fn new(name: &str, text: &str) -> Self {
        let path = env::temp_dir().join(format!("replicascope-{}-{name}", std::process::id()));
        fs::write(&path, text).expect("there is room for a small file");
        Kept(path)
    }

    fn name(&self) -> &str {
        self.0.to_str().expect("its name is plain")
    }
}

impl Drop for Kept {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.0);
    }
}

#[test]
fn shards_merged_in_any_order_give_what_one_command_gives() {
    let seeds = ["--seeds", "5..105"];
    let whole = [&["survey", STORY, CRASH, "--json"][..], &seeds].concat();
    let whole = printed(&whole);
    let shards: Vec<Kept> = ["3/3", "1/3", "2/3"]
        .into_iter()
        .map(|shard| {
            let one = ["survey", STORY, CRASH, "--json", "--shard", shard];
            let text = printed(&[&one[..], &seeds].concat());
            Kept::new(&format!("shard-{}", &shard[..1]), &text)
        })
        .collect();
    let files: Vec<&str> = shards.iter().map(Kept::name).collect();
    assert_eq!(printed(&[&["merge", "--json"][..], &files].concat()), whole);
    // The first shard is given twice, so its seeds would count twice.
    let twice = [&["merge"][..], &files, &files[..1]].concat();
    let given = replicascope(&twice, b"");
    assert_eq!((given.exit, given.stdout.as_str()), (Some(2), ""));
    assert!(
        given.stderr.contains("seeds: 71 is in both"),
        "{}",
        given.stderr
    );
}

/// A leader crashes soon after a write. A follower takes over, which may not have the write yet.
const SCENARIO: &str = include_str!("../survey-scenario.json");

#[test]
fn a_reworded_scenario_merges_and_a_changed_one_does_not() {
    let shard = |seeds: &str, set: &str| {
        replicascope(
            &["survey", STORY, "--seeds", seeds, "--set", set, "--json"],
            b"",
        )
        .stdout
    };
    let first = Kept::new("worded", &shard("0..2", "/story=A story."));
    for (set, exit) in [
        ("/title=Reworded!", 0),
        ("/narration/0/say=Other words.", 0),
        ("/clients/0/does/0/say=A line.", 0),
        ("/network/replication_lag_ms=7", 2),
    ] {
        let merged = replicascope(&["merge", first.name(), "-"], shard("2..4", set).as_bytes());
        assert_eq!(merged.exit, Some(exit), "{set}: {merged:?}");
    }
}

/// The format is documented in `docs/reference/figures.md`. To write the file again: `UPDATE_EXPECT=1`.
#[test]
fn the_json_is_as_it_was() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/survey.json");
    let arguments = ["survey", "-", "--seeds", "0..40", "--json"];
    let given = replicascope(&arguments, SCENARIO.as_bytes());
    assert_eq!((given.exit, given.stderr.as_str()), (Some(0), ""));
    let text = given.stdout;
    let now: Json = serde_json::from_str(&text).expect("it is JSON");
    if env::var_os("UPDATE_EXPECT").is_some() {
        let text = serde_json::to_string_pretty(&now).expect("it was JSON");
        fs::write(path, text + "\n").expect("the tests can be written");
    }
    let expected = fs::read(path).expect("the file is there");
    let expected: Json = serde_json::from_slice(&expected).expect("the file is JSON");
    assert!(
        now == expected,
        "the JSON has changed: see the difference after UPDATE_EXPECT=1"
    );
    // The stored document can still be merged.
    let merged = replicascope(&["merge", path, "--json"], b"");
    assert_eq!(merged.stdout, text);
}

/// `survey-v1.json` is the output of the first version. It must not change.
#[test]
fn what_the_first_version_printed_can_be_merged() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/survey-v1.json");
    let merged: Json = serde_json::from_str(&printed(&["merge", path, "--json"])).expect("JSON");
    let then: Json = serde_json::from_slice(&fs::read(path).expect("the file is there")).unwrap();
    let figures = |document: &Json| document["surveys"][0]["figures"].as_array().cloned();
    let now = figures(&merged).expect("a list");
    // The intervals of its percentiles were wrong. With so few runs, only a median has an upper end.
    let corrected = [
        ("write_latency_p50_us", 17_984.0, Some(23_232.0)),
        ("write_latency_p99_us", 28_864.0, None),
        ("write_latency_p999_us", 32_576.0, None),
        ("read_latency_p50_us", 15_712.0, Some(22_720.0)),
        ("read_latency_p99_us", 26_432.0, None),
        ("read_latency_p999_us", 28_480.0, None),
    ];
    for mut figure in figures(&then).expect("a list") {
        if let Some((_, low, high)) = corrected.iter().find(|it| figure["figure"] == it.0) {
            figure["low"] = (*low).into();
            match high {
                Some(high) => figure["high"] = (*high).into(),
                None => _ = figure.as_object_mut().unwrap().remove("high"),
            }
        }
        assert!(now.contains(&figure), "{figure}");
    }
}

/// Releases made these files, so they must not change. The second is a sum of parts from 8ed88b4 and e4e1d5b6.
#[test]
fn a_saved_survey_opens_with_its_warnings() {
    for (file, warning) in [
        ("survey-8ed88b4", ""),
        ("survey-mixed-e4e1d5b6", "monotonic_reads is left out"),
    ] {
        let given = replicascope(&["merge", &format!("crates/cli/tests/{file}.json")], b"");
        assert!(
            given.exit == Some(0) && given.stderr.contains(warning),
            "{given:?}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_percentile_has_no_upper_end_until_there_are_enough_values() {
    let high = |seeds| {
        let text = printed(&["survey", STORY, "--seeds", seeds, "--json"]);
        let survey: Json = serde_json::from_str(&text).expect("JSON");
        let mut figures = survey["surveys"][0]["figures"]
            .as_array()
            .expect("a list")
            .iter();
        let figure = figures.find(|figure| figure["figure"] == "read_latency_p999_us");
        figure.expect("it has reads").get("high").cloned()
    };
    assert_eq!(high("0..100"), None);
    assert!(high("0..20000").is_some_and(|high| high.is_number()));
}

/// A leader crashes, no successor takes over before the run ends, and clients keep trying.
const CUT_OFF: &str = "crates/cli/tests/cut-off.json";
/// In Cassandra with LOCAL_QUORUM, a replica crashes. The other one in its region is no majority.
const NO_QUORUM: &str = "crates/cli/tests/no-quorum.json";

#[test]
fn outages_refusals_assumptions_and_warnings_are_shown() {
    let text = printed(&["survey", CUT_OFF, NO_QUORUM, "--seeds", "0..20"]);
    expect_file!["../survey-beside.txt"].assert_eq(&text);
}

#[test]
fn it_answers_in_sentences_and_a_table() {
    let text = printed(&["survey", STORY, "--seeds", "0..400"]);
    expect_file!["../survey-alone.txt"].assert_eq(&text);
}

#[test]
fn the_table_is_that_of_the_page() {
    let arguments = ["survey", NO_QUORUM, "--seeds", "0..5"];
    let document = printed(&[&arguments[..], &["--json"]].concat());
    let mut document: Json = serde_json::from_str(&document).expect("JSON");
    let survey = serde_json::from_value(document["surveys"][0]["counts"].take()).unwrap();
    let (text, groups) = (printed(&arguments), scene::survey::table(&[&survey], true));
    let mut lines = text.lines().skip_while(|line| *line != groups[0].title);
    for group in &groups {
        assert_eq!(lines.next(), Some(group.title));
        for (row, line) in group.rows.iter().zip(&mut lines) {
            let cell = line.trim().strip_prefix(&row.name).expect(line).trim();
            assert!(cell.starts_with(&row.cells[0].value), "{line}");
            assert!(cell.contains(&row.cells[0].range), "{line}");
        }
        if group.has_times {
            assert!(
                lines
                    .next()
                    .is_some_and(|line| line.ends_with(scene::survey::UNCHECKED))
            );
        }
    }
}

#[test]
fn one_file_can_stand_beside_itself_with_other_settings() {
    let also = [
        "--also",
        "/reads/policy=leader",
        "--also",
        "/reads/policy=session_token",
    ];
    let survey = ["survey", STORY, "--seeds", "0..50"];
    let text = printed(&[&survey[..], &also].concat());
    for said in [
        "[1] The double transfer (scenarios/double-transfer.json)",
        "[2] The double transfer (scenarios/double-transfer.json, /reads/policy=leader)",
        "[3] The double transfer (scenarios/double-transfer.json, /reads/policy=session_token)",
    ] {
        assert!(text.contains(said), "{said}: {text}");
    }
    let wrong = replicascope(&["survey", STORY, "--also", "/reads/policy=all"], b"");
    assert_eq!(wrong.exit, Some(2));
    assert!(
        wrong.stderr.contains("--also: /reads/policy"),
        "{}",
        wrong.stderr
    );
}

#[test]
fn latencies_without_the_replication_lag_are_said_to_be_so() {
    const LEADER_DIES: &str = "crates/cli/tests/survey-scenario.json";
    let said = "(/network/lag_split)";
    for (ack, is_said) in [("sync", true), ("async", false)] {
        let set = format!("/protocol/ack/mode={ack}");
        let changes = ["--set", &set, "--set", "/script=[]"];
        let text = printed(&[&["survey", LEADER_DIES, "--seeds", "0..5"][..], &changes].concat());
        assert_eq!(text.contains(said), is_said, "{ack}: {text}");
    }
}

#[test]
fn runs_that_stop_early_are_named_and_left_out() {
    let text = printed(&[
        "survey",
        STORY,
        "--seeds",
        "0..9",
        "--set",
        "/limits/records=30",
    ]);
    let warning = text.lines().last().expect("it says something");
    assert!(warning.starts_with("Warning: 9 "), "{text}");
    assert!(warning.contains("/limits/records"), "{text}");
    assert!(
        !text.contains('%') && !text.contains("No promise"),
        "{text}"
    );
}

#[test]
fn a_table_has_a_row_for_each_figure() {
    let text = printed(&["survey", CRASH, "--seeds", "0..40", "--format=csv"]);
    let mut lines = text.lines();
    let header = lines.next().expect("there is a header");
    assert_eq!(
        header,
        "file,title,figure,after_from_us,after_to_us,value,low,high,of,seeds,region,unsure,remarks"
    );
    let names: Vec<&str> = lines
        .filter_map(|line| line.split("\",").nth(2)?.split(',').next())
        .collect();
    for name in [
        "stale_reads",
        "write_latency_p999_us",
        "lost_writes_worst",
        "outage_typical_us",
    ] {
        assert!(names.contains(&name), "{name} is not in {names:?}");
    }
}

#[test]
fn what_is_no_survey_is_refused() {
    let survey = printed(&["survey", STORY, "--seeds", "0..3", "--json"]);
    let survey: Json = serde_json::from_str(&survey).expect("it is JSON");
    let with = |pointer: &str, value: Json| {
        let mut document = survey.clone();
        *document.pointer_mut(pointer).expect("it is there") = value;
        document.to_string()
    };
    for (text, error) in [
        ("{}".to_owned(), "not what `survey --format json` prints"),
        (
            with("/format", json!("x")),
            "format: \"x\" is not allowed: \"replicascope survey\"",
        ),
        (with("/version", json!(2)), "version: 2 is not allowed: 1"),
        (
            with("/surveys/0/counts/seeds", json!([[3, 1]])),
            "seeds: at most 100000 ranges, in order and apart",
        ),
        (
            with(
                "/surveys/0/counts/write_latency/0",
                json!([[4_000_000_000_u64, 1]]),
            ),
            "buckets: each with a count",
        ),
    ] {
        let given = replicascope(&["merge", "-"], text.as_bytes());
        assert_eq!(
            (given.exit, given.stdout.as_str()),
            (Some(2), ""),
            "{error}"
        );
        assert!(given.stderr.contains(error), "{}", given.stderr);
    }
}

#[test]
fn each_figure_alone_is_what_the_whole_survey_says() {
    let busy = "scenarios/everyone-reads-and-writes.json";
    let crash = r#"/script=[{"at_ms":4000,"crash":"leader"}]"#;
    for scenario in [&[STORY][..], &[CRASH], &[busy, "--set", crash]] {
        let rows = |more: &[&str]| {
            let csv = printed(
                &[
                    &["survey", "--format=csv", "--seeds", "0..8"][..],
                    scenario,
                    more,
                ]
                .concat(),
            );
            Vec::from_iter(csv.lines().skip(1).map(str::to_owned))
        };
        let groups = [
            "stale_reads",
            "latencies",
            "lost_writes",
            "outages",
            "promises",
        ];
        let mut parts = groups.map(|it| rows(&["--figures", it])).concat();
        let mut whole = rows(&[]);
        parts.sort();
        whole.sort();
        assert_eq!(parts, whole);
    }
}

#[test]
fn a_report_says_nothing_about_what_was_not_asked_for() {
    let report =
        |file, figures| printed(&["survey", file, "--seeds", "0..8", "--figures", figures]);
    let losses = report(CRASH, "lost_writes");
    assert!(
        losses.contains("Runs that lose an acknowledged"),
        "{losses}"
    );
    for other in [
        "promise",
        "nobody can write",
        "miss",
        "refused",
        "median  none",
    ] {
        assert!(!losses.contains(other), "{other}: {losses}");
    }
    let one = report(STORY, "monotonic_writes,outages");
    assert_eq!(one.matches("broken").count(), 1, "{one}");
    assert!(one.contains("Nothing fails in these runs."), "{one}");
}

#[test]
fn each_design_stops_when_it_is_precise_and_can_be_merged() {
    let survey = ["survey", STORY, "--also", "/reads/policy=leader", "--json"];
    let survey = [&survey[..], &["--figures", "stale_reads"]].concat();
    let text = printed(&[&survey[..], &["--precision", "10%"]].concat());
    let document: Json = serde_json::from_str(&text).expect("it is JSON");
    let [often, never] = [0, 1].map(|number| &document["surveys"][number]);
    let figures = often["figures"].as_array().expect("it is a list");
    let stale = figures.iter().find(|it| it["figure"] == "stale_reads");
    let [low, value, high] =
        ["low", "value", "high"].map(|it| stale.and_then(|of| of[it].as_f64()));
    assert!(low >= value.map(|it| it * 0.9) && high <= value.map(|it| it * 1.1));
    assert_eq!(often["counts"]["seeds"], json!([[0, 400]]));
    assert_eq!(never["counts"]["seeds"], json!([[0, 1000]]));
    assert_eq!(never["precision"]["never_happened"], json!(["stale_reads"]));

    let first = Kept::new("precise", &text);
    let more = printed(&[&survey[..], &["--seeds", "1000..1010"]].concat());
    let merged = replicascope(&["merge", first.name(), "-"], more.as_bytes());
    assert!(merged.stdout.contains("410 runs"), "{merged:?}");
}

#[test]
fn a_survey_says_if_its_seeds_end_before_it_is_precise() {
    let line = [
        "survey",
        STORY,
        "--figures",
        "stale_reads",
        "--precision",
        "1%",
    ];
    let given = replicascope(&[&line[..], &["--seeds", "0..150"]].concat(), b"");
    assert_eq!(given.exit, Some(0));
    let said = "150 runs are too few for ±1 %: stale_reads has ±1";
    assert!(given.stderr.contains(said), "{given:?}");
    assert!(given.stdout.contains("too few for ±1 %"), "{given:?}");
}
