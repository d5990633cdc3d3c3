//! The command lines of the releases still work: see `crates/dev/test_support/corpus/README.md`.

use std::fs;
use std::path::Path;

use questions::ListRules;
use serde_json::{Value as Json, json};
use test_support::{Published, sweep};

use crate::common::replicascope;

fn json_of(text: &str) -> Json {
    text.parse().expect("JSON")
}

#[test]
fn each_story_of_a_preset_runs_and_gives_its_run_under_its_edition() {
    let mut stories = Published::all("story");
    stories.retain(|story| story.field("name").contains(':'));
    for story in sweep(stories) {
        let run = |text: &str| {
            let given = replicascope(&["run", "-", "--json"], text.as_bytes());
            assert_eq!(given.exit, Some(0), "{}: {given:?}", story.label());
            json_of(&given.stdout)
        };
        run(story.field("text"));
        let pinned = text_form::with_edition(story.field("text"), story.edition).unwrap();
        story.assert_run("fingerprint", run(&pinned)["fingerprint"].as_str().unwrap());
    }
}

#[test]
fn a_corrected_story_gives_its_run_and_check_reports_it() {
    let stories = Published::all("story");
    for (label, exits, warning) in [
        ("1.0.0 zero, then one", [0, 0], ""),
        (
            "1.0.0 nothing, twice",
            [1, 1],
            "nothing in this run tests “Monotonic reads”",
        ),
        ("1.0.0 no catch-up", [0, 1], "runs with mongodb-w1@4"),
    ] {
        let story = stories.iter().find(|story| story.label() == label).unwrap();
        let text = story.field("text").as_bytes();
        let (run, check) = (
            replicascope(&["run", "-", "--json"], text),
            replicascope(&["check", "-"], text),
        );
        assert_eq!([run.exit, check.exit], exits.map(Some), "{run:?} {check:?}");
        assert!(run.stderr.contains(warning), "{run:?}");
        assert_eq!(
            json_of(&run.stdout)["fingerprint"],
            story.field("fingerprint")
        );
    }
}

#[test]
fn keys_and_pictures_can_be_made_again_and_surveys_merge_with_their_own_kind() {
    let scratch = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let [picture, part] =
        ["corpus.svg", "corpus.json"].map(|name| scratch.join(name).display().to_string());
    for command in Published::all("command") {
        let printed = |arguments: &[&str], input: &str| {
            let given = replicascope(arguments, input.as_bytes());
            assert_eq!(given.exit, Some(0), "{}: {given:?}", command.label());
            given.stdout
        };
        let (input, output) = (command.field("input"), command.field("output"));
        let mut arguments =
            Vec::from_iter(command.field("name").split(' ').map(|word| match word {
                "a.svg" => &picture,
                "0..10" => "10..20",
                word => word,
            }));
        match arguments[0] {
            "questions" => {
                if ListRules::RELEASED
                    .iter()
                    .any(|(version, _)| *version == command.version)
                {
                    arguments.extend(["--names-as", &command.version]);
                }
                assert_eq!(
                    keys(&printed(&arguments, input)),
                    keys(output),
                    "{}",
                    command.label()
                );
            }
            "survey" => {
                let counts = |text: &str| json_of(text)["surveys"][0]["counts"].take();
                let opened = counts(&printed(&["merge", "-", "--json"], output));
                for (name, value) in counts(output).as_object().unwrap() {
                    assert_eq!(opened[name], *value, "{}: {name}", command.label());
                }
                // The same part, as if its release had run the next seeds.
                let mut next = json_of(output);
                let now = printed(&arguments, input);
                next["surveys"][0]["counts"]["seeds"] = counts(&now)["seeds"].take();
                fs::write(&part, next.to_string()).unwrap();
                let sum = counts(&printed(&["merge", "-", &part, "--json"], output));
                assert_eq!(sum["seeds"], json!([[0, 20]]), "{}", command.label());
                // Today's part merges with a release's only if no run has been corrected since.
                fs::write(&part, output).unwrap();
                let mixed = replicascope(&["merge", "-", &part], now.as_bytes());
                if command.version.starts_with("1.") {
                    assert!(mixed.stderr.contains("and one release"), "{mixed:?}");
                } else {
                    assert_eq!(mixed.exit, Some(0), "{mixed:?}");
                }
            }
            _ => assert_eq!(printed(&arguments, input).trim(), picture),
        }
    }
}

/// Each student, with the seed and the key of their first question.
fn keys(output: &str) -> Vec<Json> {
    let quiz = json_of(output);
    let key = |variant: &Json| {
        json!(
            ["/student", "/questions/0/seed", "/questions/0/key"]
                .map(|field| variant.pointer(field).expect(field))
        )
    };
    quiz["variants"]
        .as_array()
        .expect("a list")
        .iter()
        .map(key)
        .collect()
}

#[test]
#[ignore = "slow"]
fn a_false_event_fails_check_but_is_drawn_and_no_ancient_edition_hides_it() {
    let picture = format!("{}/false-event.svg", env!("CARGO_TARGET_TMPDIR"));
    for lines in [
        "preset postgresql  fencing; A crashes; cut A from B, C; A restarts; Ann writes x = 1 gets done",
        "preset patroni  fencing; cut A from B, C; wait; Ann writes x = 1 via A gets refused",
        "preset kafka; B crashes; Ann writes x = 1 gets done",
    ] {
        let text = format!("leader A followers B, C; {lines}").replace("; ", "\n");
        for (arguments, exit) in [
            (&["check", "-"][..], 1),
            (&["picture", "-", "-o", &picture], 0),
        ] {
            let given = replicascope(arguments, text.as_bytes());
            assert_eq!(given.exit, Some(exit), "{given:?}");
            assert!(
                given.stderr.contains("Ann gets") && !given.stderr.contains("edition"),
                "{given:?}"
            );
        }
    }
}
