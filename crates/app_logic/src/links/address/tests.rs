use std::sync::Arc;

use test_support::shipped;
use test_support::{Random, exceeds, try_all};

use crate::store::Branches;
use replication::fixes;
use replication::run;
use replication::scenario::Scenario;
use replication::trace::{Record, fingerprint};
use serde_json::json;

use super::*;
use crate::edit::common::Scope;
use crate::edit::story;
use crate::knobs;
use crate::store::{Comparison, Intent, PageState, SecondRun};

#[test]
fn every_part_is_read_and_written() {
    let written = "double-transfer?set=/reads/policy:leader&set=/shown_as/a%3Ab:money&seed=7&beside=/protocol/nodes:5&at=1252.5&view=figure&show=diagram&knobs=/reads/policy&play=seen&theme=light&made=1.00c0ffee";
    let address = Address::read(written).unwrap();
    assert_eq!(
        address.changes[1],
        ("/shown_as/a:b".to_owned(), json!("money"))
    );
    assert_eq!(address.at, Some(LinkedMoment::Time(SimTime(1_252_500))));
    assert_eq!(
        (address.view, address.play),
        (ViewMode::Figure, PlayTrigger::Visible)
    );
    assert_eq!(address.to_string(), written);
}

#[test]
fn the_librarys_key_moment_comes_before_the_last_say_of_a_text() {
    let text = include_str!("../../../../../figures/nine-copies.replicascope");
    let at = |link| open(&Address::read(link).unwrap(), text).unwrap().at;
    let [listed, last_say] = [122_000, 183_000].map(|us| Some(LinkedMoment::Time(SimTime(us))));
    assert_eq!(
        [at("nine-copies?at=key"), at("?src=a&at=key")],
        [listed, last_say]
    );
}

#[test]
fn the_library_names_the_key_moment_only_of_a_story_as_it_is() {
    let text = shipped::one("leader-crash-quorum").to_text();
    let at = |link: &str| {
        let address = Address::read(link).unwrap();
        assert_eq!(address.to_string(), link);
        open(&address, &text).unwrap().at
    };
    let listed = Some(LinkedMoment::Time(SimTime(3_826_000)));
    assert_eq!(at("leader-crash-quorum?at=key"), listed);
    assert_eq!(at("leader-crash-quorum?at=key&knobs=/protocol/ack"), listed);
    assert_eq!(at("leader-crash-quorum"), None);
    for other in [
        "leader-crash-quorum?seed=99&at=key",
        "leader-crash-quorum?set=/protocol/nodes:5&at=key",
        "?src=leader-crash-quorum&at=key",
    ] {
        assert_eq!(at(other), Some(LinkedMoment::Key), "{other}");
    }
}

/// Links that people have. They have to go on working.
#[test]
fn old_links_open() {
    for (link, story) in [
        ("", StorySource::default()),
        (
            "double-transfer",
            StorySource::Named("double-transfer".to_owned()),
        ),
        (
            "?src=week%203/my-story.json",
            StorySource::File("week 3/my-story.json".to_owned()),
        ),
        (
            "?story=q1YqSy0qzszPU7Iy1FEqySzJSVWyUvKtVMgvz1MoLskvqlSqBQA",
            StorySource::Text("{\"version\":1,\"title\":\"My own story\"}".to_owned()),
        ),
    ] {
        assert_eq!(
            Address::read(link).map(|read| read.story),
            Ok(story),
            "{link}"
        );
    }
}

#[test]
fn a_damaged_link_names_the_part_its_value_and_what_is_allowed() {
    for (link, why) in [
        (
            "a?seed=x",
            "seed=x: a whole number from 0 to 9007199254740991 is allowed",
        ),
        (
            "a?at=soon",
            "at=soon: a time in milliseconds is allowed, or the word broken or key",
        ),
        (
            "a?show=chart",
            "show=chart: allowed are stage, diagram, modes",
        ),
        (
            "a?view=small",
            "view=small: allowed are page, figure, lecture",
        ),
        ("a?theme=blue", "theme=blue: allowed are light, dark, auto"),
        (
            "a?set=5",
            "set=5: a place, a colon and a value are allowed, as /reads/policy:leader",
        ),
        (
            "a?story=5",
            "story=5: a part of the link is missing or was changed on its way",
        ),
        (
            "a?src=//example.org/a.json",
            "src=//example.org/a.json: a file in the folder of this site is allowed, as my-story.json",
        ),
        (
            "a?src=https:a.json",
            "src=https:a.json: a file in the folder of this site is allowed, as my-story.json",
        ),
        (
            "a?src=%2e%2e/a.json",
            "src=../a.json: a file in the folder of this site is allowed, as my-story.json",
        ),
        (
            "a?set=/title:%zz",
            "set=/title:%zz: a percent sign must come before two digits, as in %20",
        ),
        (
            "a?t=5",
            "t=5: there is no such parameter; allowed are src, story, set, seed, beside, at, view, show, panel, knobs, play, theme, lang, made, often, moves, choices, captions, print, lanes, promise",
        ),
    ] {
        assert_eq!(Address::read(link), Err(why.to_owned()), "{link}");
    }
}

/// A store after a visitor has done a few things at random: turned knobs, crashed replicas, chosen another seed.
fn visited(random: &mut Random) -> PageState {
    let stories = shipped::all();
    let (_, scenario) = &stories[random.below(stories.len() as u32) as usize];
    let written = scenario.to_text();
    let mut store = PageState::open(scenario.clone(), scenario.seed, written.as_str().into());
    for _ in 0..random.below(6) {
        let length_us = store.scenario.limits.time.0 as u32;
        let now = SimTime(u64::from(random.below(length_us)) * u64::from(random.below(2)));
        let names = &store.scenario.names.nodes;
        let node = &names[random.below(names.len() as u32) as usize];
        store.run.seek(now);
        let edited = match random.below(5) {
            0 => Ok(story::reseed(&store, random.below(1000).into())),
            1 => story::intervene(&store, &[json!({ "crash": node })]),
            2 => story::intervene(&store, &[json!({ "pause": node })]),
            3 => story::intervene(
                &store,
                &[json!({ "clock": node, "ahead_ms": random.below(500) })],
            ),
            _ => story::change_setting(
                &store,
                &knobs::KnobChange::set("/network/replication_lag_ms", random.below(900)),
                Scope::FromCursor,
            ),
        };
        // What the scenario refuses is not done on the page, either.
        if let Ok(edit) = edited {
            store = edit.apply(&store).state;
        }
    }
    store
}

fn run_to(scenario: &Arc<Scenario>, seed: u64, at: SimTime) -> Vec<Record> {
    let mut run = run::open(scenario.clone(), seed);
    run.seek(at);
    run.records()[..run.happened()].to_vec()
}

#[test]
fn a_link_opens_the_same_run_at_the_same_moment() {
    let mut longest = 0;
    try_all(500, |_, random| {
        let store = visited(random);
        let at = SimTime(u64::from(random.below(store.scenario.limits.time.0 as u32)));
        let records = run_to(&store.scenario, store.seed, at);
        let base = random
            .percent(80)
            .then(|| StorySource::Named("some-story".to_owned()));
        let link = address_of_run(&store, base, at, &records).to_string();
        longest = longest.max(link.len());

        let read = Address::read(&link).unwrap();
        let text = match &read.story {
            StorySource::Text(text) => text,
            _ => &*store.story_text,
        };
        let opened = open(&read, text).unwrap();
        // By its document the page finds the run among those that it keeps.
        let document = document_with_seed(&store.scenario, store.seed);
        assert!(opened.scenario.document == document, "{link}");
        let Some(LinkedMoment::Time(moment)) = read.at.or(Some(LinkedMoment::Time(SimTime::ZERO)))
        else {
            panic!("{link}");
        };
        let again = run_to(&opened.scenario, opened.scenario.seed, moment);
        assert_eq!(fingerprint(&again), fingerprint(&records), "{link}");
        assert_eq!(read.fingerprint.and_then(|made| made.differs(&again)), None);
    });
    assert!(longest < 2_000, "{longest}");
    let long = u64::from(longest > 400);
    assert!(exceeds(long, 0), "no link had a whole scenario: {longest}");
}

/// Somebody's program, or a mailer, may change anything in a link.
#[test]
fn no_change_of_a_link_makes_it_panic() {
    let links: Vec<String> = (0..50)
        .map(|seed| {
            let store = visited(&mut Random::of(seed));
            let base = (seed % 2 == 0).then(|| StorySource::Named("some-story".to_owned()));
            address_of_run(&store, base, SimTime(seed * 1001), &[]).to_string()
        })
        .collect();
    let text = shipped::one("double-transfer").to_text();
    let (mut opened, mut refused) = (0, 0);
    try_all(20_000, |_, random| {
        let mut link = links[random.below(links.len() as u32) as usize]
            .clone()
            .into_bytes();
        for _ in 0..random.between(1, 4) {
            let place = random.below(link.len() as u32) as usize;
            match random.below(4) {
                0 => link[place] = random.below(128) as u8,
                1 => drop(link.remove(place)),
                2 => link.insert(place, b"(!'%&:=,)?"[random.below(10) as usize]),
                _ => {
                    let piece = link[place..].to_vec();
                    link.extend(piece);
                }
            }
            if link.is_empty() {
                link.push(b'?');
            }
        }
        let link = String::from_utf8_lossy(&link);
        let read = Address::read(&link).and_then(|read| match &read.story {
            StorySource::Text(text) => open(&read, text),
            _ => open(&read, &text),
        });
        match read {
            Ok(_) => opened += 1,
            Err(why) => {
                assert!(!why.is_empty());
                refused += 1;
            }
        }
    });
    assert!(
        exceeds(opened, 100) && exceeds(refused, 100),
        "{opened}, {refused}"
    );
}

/// All addresses and elements in the manual, which teachers copy.
#[test]
fn the_examples_for_teachers_open() {
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
    let read = |path: &str| std::fs::read_to_string(format!("{root}/{path}")).expect(path);
    let page = ["embedding", "addresses"].map(|name| read(&format!("docs/{name}.md")));
    let page = page.concat();
    let ends = ['"', '`', ' ', '\n'];
    let after_marks = page.split('#').skip(1);
    let links = after_marks.filter_map(|rest| rest.split(ends).next());
    let mut examples: Vec<String> = links
        .filter(|link| link.contains('?'))
        .map(str::to_owned)
        .collect();
    for element in page.split("<replica-scope ").skip(1) {
        let attributes = element.split('>').next().unwrap_or_default();
        let words: Vec<&str> = attributes.split('"').collect();
        let mut story = "";
        let mut parts = Vec::new();
        for pair in words.as_chunks::<2>().0 {
            match pair[0].trim().trim_end_matches('=') {
                "story" => story = pair[1],
                "title" | "site" | "height" => {}
                name => parts.extend(pair[1].split(' ').map(|value| format!("{name}={value}"))),
            }
        }
        examples.push(format!("{story}?{}", parts.join("&")));
    }
    assert!(examples.len() > 5, "{examples:?}");
    for example in examples {
        if let Some(word) = example.strip_prefix("glossary?q=") {
            let term = narration::glossary::Term::find_by_word(&word.replace("%20", " "));
            assert!(term.is_some(), "{example}");
            continue;
        }
        let (_, fragment) = normalize("", &Fragment::parse(&example));
        let address =
            Address::read(fragment.as_str()).unwrap_or_else(|why| panic!("{example}: {why}"));
        let StorySource::Named(name) = &address.story else {
            continue;
        };
        let text = match name.as_str() {
            "playground" => ::playground::OPENING.to_owned(),
            name => read(&format!("scenarios/{name}.json")),
        };
        let opened = open(&address, &text);
        assert!(opened.is_ok(), "{example}: {:?}", opened.err());
    }
}

/// A visitor changes a setting where a promise is broken, and wants to show others what that setting does.
#[test]
fn from_its_start_a_run_has_the_settings_that_it_ends_with() {
    let scenario = shipped::one("double-transfer");
    let text = scenario.to_text();
    let set = json!({ "set": { "/reads/policy": "leader" } });
    let untold = story::without_narration(&scenario).unwrap();
    let forked = untold.with_intervention(SimTime(1_240_175), set).unwrap();
    let store = PageState::open(Arc::new(forked), scenario.seed, text.as_str().into());
    let base = || Some(StorySource::Named("double-transfer".to_owned()));
    let here = address_of_run(&store, base(), SimTime(2_000_000), &[]).to_string();
    assert!(here.contains("at_us:1240175"), "{here}");
    let whole = address_of_whole_run(&store, base()).to_string();
    assert_eq!(whole, "double-transfer?set=/reads/policy:leader");
    // Beside the story, too. Otherwise the change would come too late to make a difference.
    let story = SecondRun {
        name: String::new(),
        seed: scenario.seed,
        scenario: scenario.clone(),
        branch: None,
    };
    let pair = store.after(Intent::Compare(Some(Comparison::With(story))));
    assert_eq!(
        address_of_whole_run(&pair, base()).to_string(),
        "double-transfer?set=/reads/policy:leader&beside=/reads/policy:any"
    );
}

/// Somebody changes a setting and compares that with the run before: the link says only the setting.
#[test]
fn two_runs_have_a_short_address_whichever_of_them_is_the_story() {
    for (name, scenario) in shipped::all() {
        let groups = fixes::variants(&scenario);
        let Some(fix) = groups.iter().flat_map(|group| &group.fixes).next() else {
            continue;
        };
        let before = PageState::open(scenario.clone(), scenario.seed, scenario.to_text().into());
        let edit = story::apply_fix(&before.scenario, before.seed, fix).unwrap();
        let parent = SecondRun {
            name: String::new(),
            scenario: scenario.clone(),
            seed: scenario.seed,
            branch: Some(0),
        };
        let compares = Intent::Compare(Some(Comparison::With(parent)));
        let changed = edit.apply(&before).state.after(compares);
        let address = address_of_whole_run(&changed, Some(StorySource::Named(name))).to_string();
        assert!(address.len() < 600, "{address}");
        let read = Address::read(&address).unwrap();
        let opened = open(&read, &scenario.to_text()).unwrap();
        let Some(Comparison::With(rival)) = opened.comparison else {
            panic!("{address} shows one run");
        };
        let settings = |scenario: &Scenario| story::without_narration(scenario).unwrap().document;
        let mut expected = settings(&scenario);
        expected["title"] = rival.scenario.document["title"].clone();
        assert_eq!(settings(&rival.scenario), expected, "{address}");
    }
}

/// What the names of two runs say has to be true wherever their address is opened.
#[test]
fn only_the_story_as_it_was_is_called_so() {
    let text = shipped::one("double-transfer").to_text();
    let names = |link: &str| {
        let opened = open(&Address::read(link).unwrap(), &text).unwrap();
        let beside = match opened.comparison {
            Some(Comparison::With(rival)) => (rival.name, !rival.scenario.narration.is_empty()),
            _ => Default::default(),
        };
        (opened.name, beside)
    };
    let pair = |one: &str, other: &str, is_told| (one.to_owned(), (other.to_owned(), is_told));
    let (story, leader) = (Branches::ORIGINAL_NAME, "reads go to the leader");
    for (link, expected) in [
        ("a", pair(story, "", false)),
        ("a?knobs=/reads/policy", pair(story, "", false)),
        ("a?seed=7", pair("seed 7", "", false)),
        ("a?set=/reads/policy:leader&seed=7", pair(leader, "", false)),
        (
            "a?beside=/reads/policy:leader",
            pair(story, "Read from the leader", false),
        ),
        (
            "a?set=/reads/policy:leader&beside=/reads/policy:any",
            pair(leader, story, true),
        ),
    ] {
        assert_eq!(names(link), expected, "{link}");
    }
}

/// The store of the run that an address names.
fn store_at(address: &Address, written: &str) -> PageState {
    let scenario = open(address, written).unwrap().scenario;
    let seed = scenario.seed;
    PageState::open(scenario, seed, written.into())
}

#[test]
fn no_address_makes_a_changed_lock_part_of_the_exercise() {
    let exercise = shipped::one("exercise-quorums").with("/goal/locked", json!(true));
    let written = exercise.unwrap().document.to_string();
    let long = "x".repeat(450);
    let link = format!(
        "?set=/goal/locked:false&set=/network/jitter:1&set=/story:{long}&knobs=/protocol/r,/network/jitter"
    );
    let store = store_at(&Address::read(&link).unwrap(), &written);
    assert_eq!(store.scenario.knobs, ["/protocol/r"]);
    let address = Address::read(&address_of_whole_run(&store, None).to_string()).unwrap();
    let StorySource::Text(text) = &address.story else {
        panic!("the exercise has no name");
    };
    let again = store_at(&address, text);
    let mut attempt = fixes::Attempt::for_exercise(
        &crate::writing::original_story(&again),
        &again.scenario,
        Some(2),
    );
    attempt.run_all();
    let result = json!(crate::links::host::HostEvent::result(&attempt).message());
    assert_eq!(
        (&result["reached"], &result["seeds"]),
        (&json!(false), &json!(2))
    );
    assert_eq!(result["locked"], json!(["/network/jitter", "/goal/locked"]));
    let settings =
        json!({ "/protocol/w": 1, "/protocol/r": 1, "/network/jitter": 1, "/goal/locked": false });
    assert_eq!(result["settings"], settings);
}
