//! Tests that the menu lists every shipped scenario, that each of them opens, and that each is told briefly.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use playback::cached_run::CachedRun;
use playback::lamps::{lamps, pinned_promises};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run;
use replication::scenario::NarrationEvent;
use serde_json::Value as Json;
use test_support::shipped;

use crate::edit::story::without_narration;
use crate::knobs::{self, KnobContext};
use crate::store::PageState;
use crate::writing;

const CATALOGUE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/stories/index.json");

/// The chapter and the title of each entry of the menu that is in this folder, by the name of its file.
fn listed(folder: &str) -> BTreeMap<String, (String, String)> {
    let text = fs::read_to_string(CATALOGUE).expect("the menu can be read");
    let chapters: Json = serde_json::from_str(&text).expect("the menu is JSON");
    assert_eq!(chapters["version"], 1);
    let written = |json: &Json| json.as_str().expect("a text").to_owned();
    let (mut names, mut listed) = (BTreeSet::new(), BTreeMap::new());
    for chapter in chapters["chapters"].as_array().expect("a list") {
        for story in chapter["stories"].as_array().expect("a list") {
            let entry = (written(&chapter["chapter"]), written(&story["title"]));
            assert!(names.insert(written(&story["file"])), "{}", story["file"]);
            if chapter["folder"].as_str().unwrap_or("scenarios") == folder {
                listed.insert(written(&story["file"]), entry);
            }
        }
    }
    listed
}

#[test]
fn every_shipped_scenario_is_in_the_menu_under_its_chapter_and_title() {
    let shipped = shipped::all().into_iter().map(|(file, scenario)| {
        let written = |field: &str| scenario.document[field].as_str().map(str::to_owned);
        let entry = (written("chapter"), written("title"));
        (
            file,
            (entry.0.expect("a chapter"), entry.1.expect("a title")),
        )
    });
    assert_eq!(listed("scenarios"), shipped.collect());
}

#[test]
fn every_known_figure_and_puzzle_is_in_the_menu_under_its_title() {
    for folder in ["figures", "puzzles"] {
        let files = test_support::files(format!("{}/../../{folder}", env!("CARGO_MANIFEST_DIR")));
        let shipped = files.into_iter().map(|path| {
            let scenario = writing::read(&fs::read_to_string(&path).unwrap()).unwrap();
            let name = path.file_stem().unwrap().to_str().unwrap();
            (name.to_owned(), scenario.title)
        });
        let titles = listed(folder)
            .into_iter()
            .map(|(name, (_, title))| (name, title));
        assert_eq!(BTreeMap::from_iter(titles), shipped.collect());
    }
}

#[test]
fn every_story_of_the_menu_opens_and_can_be_played() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");
    let first = shipped::one("double-transfer");
    let mut store = PageState::open(first.clone(), first.seed, "".into());
    for (file, (_, title)) in listed("scenarios") {
        let text = fs::read_to_string(format!("{folder}/{file}.json")).expect("a file");
        let story = crate::writing::read(&text).unwrap_or_else(|why| panic!("{file}: {why}"));
        let start = playground::playback_start(&story);
        store = super::visitor::load(&store, story.into(), &text);
        assert_eq!((&store.scenario.title, start), (&title, SimTime::ZERO));
        let mut cached = CachedRun::new(run::open(store.scenario.clone(), store.seed));
        cached.simulate_ahead(f64::INFINITY, &|| 0.0);
        let end = scene::length_us(cached.run.as_ref());
        cached.seek(SimTime(end * 6 / 10));
        assert!(
            cached.run.now() > SimTime::ZERO && cached.run.happened() > 0,
            "{file}"
        );
    }
}

/// After one of these words, a quoted name is a setting or one of its options.
const ASKS: [&str; 5] = ["Under “", "choose “", "Choose “", "Set “", "Turn off “"];

#[test]
fn each_setting_that_a_story_names_stands_beside_it() {
    let mut named = 0;
    for (file, scenario) in shipped::all() {
        let run = run::open(scenario.clone(), scenario.seed);
        let knobs = format!(
            "{:?}",
            knobs::featured_knobs(&KnobContext::at_cursor(&scenario, run.as_ref()))
        );
        for line in &scenario.narration {
            let places = ASKS.iter().flat_map(|ask| line.say.match_indices(ask));
            for (place, ask) in places {
                let name = &line.say[place + ask.len()..];
                let name = name.split('”').next().unwrap_or_default();
                assert!(
                    knobs.contains(name),
                    "{file}: no setting is called “{name}”"
                );
                named += 1;
            }
        }
    }
    assert!(named > 5, "{named}");
}

/// The picture tells a story, and its text only confirms it. These are the most words of a line's first sentence (the
/// headline), of a whole line, of the last line, which also says what would help, and of the summary.
const HEADLINE_WORDS: usize = 14;
const LINE_WORDS: usize = 24;
const END_WORDS: usize = 28;
const SUMMARY_WORDS: usize = 32;

/// The number of words in each sentence. A question in quotation marks is the name of a setting, and ends none.
fn sentence_lengths(text: &str) -> Vec<usize> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let sentences = words.split_inclusive(|word| word.ends_with(['.', '?', '!']));
    sentences.map(<[_]>::len).collect()
}

#[test]
fn every_story_is_told_in_few_and_short_sentences() {
    let mut long = Vec::new();
    for (file, scenario) in shipped::all() {
        let summary = sentence_lengths(&scenario.story);
        if summary.len() > 3 || summary.iter().sum::<usize>() > SUMMARY_WORDS {
            long.push(format!("{file}: {summary:?}: {}", scenario.story));
        }
        for line in &scenario.narration {
            let lengths = sentence_lengths(&line.say);
            let most = match line.on {
                NarrationEvent::End => END_WORDS,
                _ => LINE_WORDS,
            };
            let words: usize = lengths.iter().sum();
            if lengths.len() > 2 || lengths[0] > HEADLINE_WORDS || words > most {
                long.push(format!("{file}: {lengths:?}: {}", line.say));
            }
        }
    }
    assert!(long.is_empty(), "{}", long.join("\n"));
}

#[test]
fn a_story_has_its_own_lamps_and_tests_each_of_them() {
    let titles = |file: &str| {
        Vec::from_iter(
            pinned_promises(&shipped::one(file))
                .into_iter()
                .map(Promise::title),
        )
    };
    assert_eq!(titles("double-transfer"), ["Read your writes"]);
    let changed = without_narration(&shipped::one("double-transfer")).unwrap();
    assert_eq!(pinned_promises(&changed), [Promise::ReadYourWrites]);
    for (file, story) in shipped::all()
        .into_iter()
        .filter(|(_, it)| !it.about.is_empty())
    {
        let mut run = run::open(story.clone(), story.seed);
        run.seek(SimTime(u64::MAX));
        let lamps = lamps(run.as_ref(), &story);
        assert!(lamps.iter().all(|lamp| lamp.is_tested), "{file}: {lamps:?}");
    }
}
