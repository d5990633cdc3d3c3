//! The links, embed codes and stored stories of the releases open, and give their runs.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use playground::Mode;
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;
use replication::scenario::presets::NEWEST_EDITION;
use replication::trace::fingerprint;
use test_support::Published;
use text::address::{Fragment, PLAYGROUND, percent_encode};

use crate::links::address::{
    Address, LinkedMoment, SavedStory, StorySource, address_of_whole_run, normalize, open_saved,
};
use crate::links::visit::read_run_address;
use crate::storage::drafts;
use crate::store::PageState;

/// The stories with an event that is false since their preset was corrected. All others run with the edition that they name, or
/// else with the newest.
const NEED_THEIR_EDITION: &[&str] = &[
    "1.0.0 cassandra-local-quorum: stale read",
    "1.0.0 cassandra-all: failover",
    "1.0.0 no catch-up",
    "1.1.0 cassandra-local-quorum: stale read",
    "1.1.0 cassandra-all: failover",
];

pub(super) fn of_link(link: &str) -> Address {
    let fragment = Fragment::from_hash(link.split_once('#').unwrap().1);
    assert_eq!(normalize("", &fragment).1, fragment);
    let (address, problems) = read_run_address(&fragment);
    assert_eq!(problems, [""; 0], "{link}");
    address
}

/// The attributes of the first tag with this name.
fn attributes(html: &str, tag: &str) -> Vec<(String, String)> {
    let (inside, _) = html.split_once(tag).unwrap().1.split_once('>').unwrap();
    let unescaped = |value: &str| {
        value
            .replace("&quot;", "\"")
            .replace("&#39;", "'")
            .replace("&amp;", "&")
    };
    let parts = Vec::from_iter(inside.split('"'));
    Vec::from_iter(
        parts
            .as_chunks()
            .0
            .iter()
            .map(|[name, value]| (name.trim_matches([' ', '=']).to_owned(), unescaped(value))),
    )
}

pub(super) fn of_frame(html: &str) -> Address {
    of_link(&attributes(html, "<iframe")[0].1)
}

/// As `docs/addresses.md` describes it. Only a browser can run the element itself.
pub(super) fn of_element(html: &str) -> Address {
    let (mut story, mut parts) = (String::new(), String::new());
    for (name, value) in attributes(html, "<replica-scope") {
        match &*name {
            "title" => {}
            "story" => story = value,
            "text" => parts += &format!("story={value}&"),
            "set" | "beside" => parts.extend(value.split(' ').map(|one| format!("{name}={one}&"))),
            _ => parts += &format!("{name}={}&", percent_encode(&value)),
        }
    }
    of_link(&format!("#{story}?{parts}view=figure"))
}

fn text_of(address: &Address) -> &str {
    match &address.story {
        StorySource::Text(text) => text,
        StorySource::Named(name) if name == PLAYGROUND => playground::OPENING,
        other => panic!("{other:?} is not in the corpus"),
    }
}

fn open(published: &Published, address: &Address, text: &str) -> SavedStory {
    let saved =
        open_saved(address, text).unwrap_or_else(|why| panic!("{}: {why}", published.label()));
    assert_eq!(saved.opened.problems, [""; 0], "{}", published.label());
    assert_eq!(saved.opened.warnings, [""; 0], "{}", published.label());
    saved
}

pub(super) fn fingerprint_of(scenario: &Arc<Scenario>) -> String {
    let mut run = run::open(Arc::clone(scenario), scenario.seed);
    run.seek(SimTime(u64::MAX));
    fingerprint(run.records())
}

/// All that leads to a story, without those that differ only in how the run is shown.
fn addresses(story: &Published) -> Vec<Address> {
    let stored = drafts::stories(story.field("stored"))[0];
    assert_eq!(stored.text, story.field("text"));
    let mut all = vec![
        of_link(&format!("#{}", stored.address)),
        of_link(story.field("write_link")),
        of_link(story.field("link")),
        of_frame(story.field("frame")),
        of_element(story.field("element")),
    ];
    all.dedup_by_key(|address| (address.story.clone(), address.changes.clone(), address.seed));
    all
}

#[test]
#[ignore = "slow"]
fn each_story_opens_and_gives_its_run_under_its_edition() {
    let (mut older, mut corrected) = (Vec::new(), Vec::new());
    // Most texts are the same in several releases, and reading one takes many runs.
    let mut known = BTreeMap::new();
    let mut open = |story: &Published, address: &Address, text: &str| {
        let parameters = Address {
            story: StorySource::default(),
            ..address.clone()
        };
        let entry = known.entry((parameters.to_string(), text.to_owned()));
        Rc::clone(entry.or_insert_with(|| Rc::new(open(story, address, text))))
    };
    for story in Published::all("story") {
        for address in addresses(&story) {
            let mut saved = open(&story, &address, text_of(&address));
            older.extend(saved.edition_notice().map(|_| story.label()));
            if saved.is_corrected {
                corrected.push(story.label());
            }
            if let Some(text) = text_form::with_edition(text_of(&address), story.edition) {
                saved = open(&story, &address, &text);
            }
            story.assert_run("fingerprint", &fingerprint_of(&saved.opened.scenario));
        }
    }
    assert_eq!(older, NEED_THEIR_EDITION);
    assert_eq!(corrected, ["1.0.0 no catch-up, as a verdict"]);
}

#[test]
fn a_new_link_records_the_edition_that_its_run_has() {
    let all = Published::all("story");
    for (label, preset) in [
        ("1.0.0 no catch-up", "mongodb-w1@4".to_owned()),
        ("1.1.0 etcd: write", format!("etcd@{NEWEST_EDITION}")),
        ("1.1.0 patroni: write", format!("patroni@{NEWEST_EDITION}")),
    ] {
        let story = all.iter().find(|story| story.label() == label).unwrap();
        let SavedStory { opened, text, .. } = open(story, &Address::default(), story.field("text"));
        let store = PageState::open(
            Arc::clone(&opened.scenario),
            opened.scenario.seed,
            text.as_str().into(),
        );
        let link = of_link(&format!(
            "#{}",
            address_of_whole_run(&store, Some(StorySource::Text(text)))
        ));
        assert_eq!(text_form::preset_of(text_of(&link)), Some(preset));
        assert_eq!(
            open(story, &link, text_of(&link)).opened.scenario,
            opened.scenario
        );
    }
}

#[test]
#[ignore = "slow"]
fn each_link_of_the_playground_opens_whole_and_only_corrections_change_its_run() {
    for made in Published::all("playground") {
        for (address, expected) in [
            (of_link(made.field("link")), "fingerprint"),
            (of_frame(made.field("frame")), "figure_fingerprint"),
            (of_element(made.field("element")), "figure_fingerprint"),
        ] {
            let opened = open(&made, &address, text_of(&address)).opened;
            let scenario = opened.scenario;
            // Of format 4, only the Leaderless rounds of 1.5.0 were corrected. A diff against the first round has a whole scenario.
            let keeps_run = opened.playground.as_ref().is_none_or(|value| {
                address.playground.contains(&("v", 4.into()))
                    && (made.version != "1.5.0" || value.setup.mode != Mode::Leaderless)
            });
            if keeps_run {
                made.assert_run(expected, &fingerprint_of(&scenario));
            }
            assert_eq!(opened.at, address.at, "{}", made.label());
            if let Some(value) = &opened.playground {
                let written = Address::from_playground(value).playground;
                for parameter in address.playground.iter().filter(|(name, _)| *name != "v") {
                    assert!(
                        written.contains(parameter),
                        "{}: {parameter:?}",
                        made.label()
                    );
                }
                assert_eq!(value.round().left_out, [], "{}", made.label());
            }
            // The next click starts from the same sliders, settings and faults.
            let next = opened
                .playground
                .or_else(|| playground::Playground::from_document(&scenario, scenario.seed))
                .unwrap()
                .scenario();
            let kept = |round: &Scenario| {
                (
                    playground::Setup::from_scenario(round),
                    round.settings.reads,
                    round.document["protocol"]["failure_timeout_ms"].clone(),
                    round.script.len(),
                    round.names.keys.clone(),
                )
            };
            assert_eq!(kept(&next), kept(&scenario), "{}", made.label());
            if keeps_run
                && fingerprint_of(&scenario) == made.field(expected)
                && let (Some(seen), Some(LinkedMoment::Time(at))) =
                    (address.fingerprint, address.at)
            {
                let mut run = run::open(Arc::clone(&scenario), scenario.seed);
                run.seek(at);
                assert_eq!(
                    seen.differs(&run.records()[..run.happened()]),
                    None,
                    "{}",
                    made.label()
                );
            }
        }
    }
}
