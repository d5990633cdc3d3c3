//! Holds the lessons in `docs/learn/` against the runs of their figures: the colours of values, and what the text says
//! that a knob does.

use std::fs;
use std::sync::Arc;

use replication::primitives::ids::{Held, Value, WriteId};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{Scenario, ShownAs};
use replication::trace::{Kind, Outcome};
use scene::Hue;

use crate::editing::anchor::Anchor;
use crate::knobs::{self, Board, Knob, KnobChange};
use crate::links::address::{self, Address, LinkedMoment};
use crate::playground;
use Claim::{Breaks, Copies, Gets, Keeps};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

const LAG: &str = "Replication lag";
const DELAY: &str = "Delay of a write to a copy";
const DONE: &str = "Rule for “done”";
const READS: &str = "Reads go to";
const CONFLICTS: &str = "If two leaders change the same thing";
const W: &str = "Copies for a write (W)";
const R: &str = "Copies for a read (R)";
const FENCING: (&str, &str) = ("Stop old leaders (fencing)", "on");
const NO_LOSS: &str = "no_acked_write_lost";

/// What the lessons say: the title of a figure, what the reader does with its knobs, and what follows.
#[rustfmt::skip]
const CLAIMS: &[(&str, &[Turn], Claim)] = &[
    ("One copy, and it is lost", &[], Breaks(NO_LOSS)),
    ("One copy, or two", &[], Gets("Alice", "done, My cat, nothing, nothing")),
    ("One copy, or two", &[("Copies N", "2")], Gets("Alice", "done, My cat, nothing, My cat")),
    ("The photo is on its way", &[], Copies("My cat, empty")),
    ("The photo is on its way", &[(DELAY, "0 ms")], Copies("My cat, My cat")),
    ("One write reaches three machines", &[], Gets("Shop", "done")),
    ("The leader says “done” alone", &[], Gets("Alice", "done, nothing, open")),
    ("A race with the crash", &[(LAG, "30 ms")], Gets("Alice", "done, nothing, paid")),
    ("The rule for “done”", &[(DONE, "Quorum")], Gets("Alice", "nothing, open, open")),
    ("One dead follower", &[], Gets("Alice", "done, nothing, nothing, 12A")),
    ("One dead follower", &[(DONE, "Quorum")], Gets("Alice", "done, done, done, 14C")),
    ("The followers are late", &[], Copies("$40, $100, $100")),
    ("The followers are late", &[(LAG, "0 ms")], Copies("$40, $40, $40")),
    ("Alice pays, and looks at her balance", &[], Gets("Alice", "done, done, $100, done")),
    ("The read and the write race", &[(LAG, "200 ms")], Gets("Alice", "done, done, $40")),
    ("The read and the write race", &[(LAG, "250 ms")], Breaks("read_your_writes")),
    ("Who answers the read", &[(READS, "Own write"), (LAG, "3 s")], Gets("Alice", "done, done, $40")),
    ("The comment comes and goes", &[], Breaks("monotonic_reads")),
    ("A follower is behind", &[(LAG, "100 ms")], Keeps("monotonic_reads")),
    ("Always the same machine", &[(READS, "Sticky")], Gets("Alice", "empty, empty, empty, empty, Great photo!, Great photo!")),
    ("Her machine breaks", &[], Gets("Alice", "1:0, 2:0, nothing, 1:0, 1:0")),
    ("Her machine breaks", &[(READS, "Token")], Gets("Alice", "1:0, 2:0, 2:0, 2:0, 2:0")),
    ("How long to wait for the leader", &[], Gets("Ravi", "done, done, done, done, done, done, nothing, nothing, nothing, nothing, done, 5")),
    ("How long to wait for the leader", &[("Leader considered down after", "2 s")], Gets("Ravi", "done, done, done, done, done, done, nothing, done, done, done, done, 8")),
    ("One room, and two leaders", &[], Breaks("one_leader_at_a_time")),
    ("A lease runs out", &[], Copies("Alice, Bob, Bob")),
    ("A lease runs out", &[FENCING], Gets("Alice", "done, refused, Bob, Bob")),
    ("No majority, no “done”", &[(DONE, "Quorum")], Gets("Alice", "done, nothing, Bob, Bob")),
    ("Two titles for one document", &[], Gets("Nora", "done, Blue, Red")),
    ("The rule for conflicts", &[], Copies("Red, Red")),
    ("The rule for conflicts", &[(CONFLICTS, "Keep both")], Gets("Nora", "done, Blue, Blue, Red")),
    ("The rule for conflicts", &[(CONFLICTS, "Refuse one")], Gets("Taro", "refused, Blue, Blue")),
    ("All writes go to one leader", &[("A write goes to", "Key’s home")], Keeps("no_silent_overwrite")),
    ("A clock is behind", &[], Gets("Taro", "Qarterly report, done, Qarterly report")),
    ("A clock is behind", &[(CONFLICTS, "Keep both")], Gets("Taro", "Qarterly report, done, Quarterly report")),
    ("A write waits for W copies", &[], Copies("$20, $25, $20")),
    ("A write waits for W copies", &[(W, "2")], Copies("$20, $25, $25")),
    ("A write waits for W copies", &[(W, "3")], Copies("$25, $25, $25")),
    ("Write to one, read from one", &[], Breaks("read_your_writes")),
    ("W and R", &[(W, "2")], Breaks("read_your_writes")),
    ("W and R", &[(R, "2")], Breaks("read_your_writes")),
    ("W and R", &[(W, "2"), (R, "2")], Gets("Selma", "done, done, $25, $25")),
    ("W and R", &[(W, "3")], Gets("Selma", "done, done, $25, $25")),
    ("W and R", &[(R, "3")], Gets("Selma", "done, done, $25, $25")),
    ("A read during a write", &[], Copies("$12, $10, $10")),
    ("One machine, or two", &[], Gets("Alice", "done, done, $40")),
    ("One machine, or two", &[("Copies N", "2")], Gets("Alice", "done, done, $100, done")),
    ("Semi-sync gives up waiting", &[], Copies("sunset, beach")),
    ("Semi-sync gives up waiting", &[], Gets("Alice", "done, done, done, done, dawn")),
    ("Semi-sync gives up waiting", &[(DONE, "Quorum")], Gets("Alice", "done, nothing, done, done, dawn")),
    ("How long to ask the leader", &[], Gets("Alice", "done, done, Alice B., Alice, Alice, Alice B.")),
    ("How long to ask the leader", &[("This long after a write", "2 s")], Keeps("read_your_writes")),
    ("What a failover loses", &[], Breaks(NO_LOSS)),
    ("What a failover loses", &[(DONE, "Quorum")], Keeps(NO_LOSS)),
    ("A person settles it", &[], Gets("Nora", "done, Blue, Red, done, Blue and Red")),
];

/// The name of a knob, and the place to which the reader turns it.
type Turn = (&'static str, &'static str);

enum Claim {
    /// What the copies hold at the moment that the figure shows.
    Copies(&'static str),
    /// The answers that a person gets in the whole run.
    Gets(&'static str, &'static str),
    Breaks(&'static str),
    Keeps(&'static str),
}

/// A link that stands alone on its line.
pub(super) struct Figure {
    pub title: String,
    values: Vec<String>,
    address: Address,
    pub scenario: Arc<Scenario>,
}

#[test]
fn a_value_has_the_colour_of_its_place_in_the_list_wherever_a_knob_stands() {
    for figure in figures() {
        let (title, mut scenarios) = (&figure.title, vec![figure.scenario.clone()]);
        if !playground::is_round(&figure.scenario) {
            let turns = turns(&figure.scenario).into_iter();
            scenarios.extend(turns.map(|(.., change)| changed(&figure.scenario, &change)));
        }
        for (variant, scenario) in scenarios.iter().enumerate() {
            let held = held_in_turn(scenario);
            for (place, value) in (1..).zip(&figure.values) {
                let first = held.iter().find(|(shown, _)| shown == value);
                // With other settings a write may be refused.
                if first.is_some() || variant == 0 {
                    let hue = first.map(|(_, hue)| *hue);
                    let listed = Hue::of(WriteId(place));
                    assert_eq!(hue, Some(listed), "{title}, {variant}: {value}");
                }
            }
        }
    }
}

#[test]
fn a_figure_has_exactly_the_knobs_that_its_link_names() {
    let figures = figures().into_iter();
    for figure in figures.filter(|figure| !playground::is_round(&figure.scenario)) {
        let named = figure.address.knobs.map(|knobs| knobs.len());
        assert_eq!(
            named,
            Some(told(&figure.scenario).len()),
            "{}",
            figure.title
        );
    }
}

#[test]
fn a_figure_does_what_its_lesson_says() {
    let figures = figures();
    let mut wrong = Vec::new();
    for (title, turned, claim) in CLAIMS {
        let figure = figures.iter().find(|figure| figure.title == *title);
        let figure = figure.unwrap_or_else(|| panic!("no figure is called {title}"));
        let mut scenario = figure.scenario.clone();
        for turn in *turned {
            let mut turns = turns(&scenario).into_iter();
            let found = turns.find(|(knob, place, _)| (knob.as_str(), place.as_str()) == *turn);
            let (.., change) = found.unwrap_or_else(|| panic!("{title} has no {turn:?}"));
            scenario = changed(&scenario, &change);
        }
        let mut run = whole(&scenario);
        let verdict = |promise: &str| {
            let mut broken = run.all_violations().iter().map(|it| it.promise.name());
            let is_broken = broken.any(|name| name == promise);
            (if is_broken { "broken" } else { "kept" }).to_owned()
        };
        let (found, said) = match *claim {
            Breaks(promise) => (verdict(promise), "broken"),
            Keeps(promise) => (verdict(promise), "kept"),
            Gets(person, said) => (answers(run.as_ref(), person), said),
            Copies(said) => {
                run.seek(anchor(figure).find(run.as_ref()).expect("the run is known"));
                let copies = run
                    .nodes()
                    .into_iter()
                    .take(scenario.structure.nodes.into());
                let copies: Vec<_> = copies.map(|copy| shown(&scenario, copy.held[0])).collect();
                (copies.join(", "), said)
            }
        };
        if found != said {
            wrong.push(format!("{title}, {turned:?}: {found}, and not {said}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));

    for figure in &figures {
        let is_free = figure.scenario.goal.is_some() || playground::is_round(&figure.scenario);
        let is_checked = CLAIMS.iter().any(|(title, ..)| *title == figure.title);
        assert!(is_free || is_checked, "no claim about {}", figure.title);
    }
}

/// The figures of all lessons that show a run.
pub(super) fn figures() -> Vec<Figure> {
    let files = fs::read_dir(format!("{ROOT}/docs/learn")).expect("the lessons can be listed");
    let paths = files.map(|file| file.expect("an entry").path());
    let lessons = paths.filter(|path| !path.ends_with("README.md"));
    let texts = lessons.map(|path| fs::read_to_string(path).expect("a lesson can be read"));
    let figures: Vec<_> = texts
        .collect::<String>()
        .lines()
        .filter_map(figure)
        .filter(|figure| !figure.scenario.is_puzzle())
        .collect();
    assert!(!figures.is_empty());
    figures
}

fn figure(line: &str) -> Option<Figure> {
    let (title, link) = line
        .strip_prefix('[')?
        .strip_suffix(')')?
        .split_once("](")?;
    let (link, values) = link.split_once(' ').unwrap_or((link, ""));
    let (file, parts) = link.split_once('#').unwrap_or((link, ""));
    let text = match file {
        "../playground.md" => playground::OPENING.to_owned(),
        _ => fs::read_to_string(format!("{ROOT}/docs/learn/{file}")).expect("the story is there"),
    };
    let address = Address::read(&format!("?{parts}")).expect("a link has an address");
    let opened = address::open(&address, &text).unwrap_or_else(|why| panic!("{title}: {why}"));
    let values = values.trim_matches('"').split_terminator(", ");
    Some(Figure {
        title: title.to_owned(),
        values: values.map(str::to_owned).collect(),
        address,
        scenario: opened.scenario,
    })
}

/// The moment at which a figure opens. It stays in the picture when a knob is turned.
fn anchor(figure: &Figure) -> Anchor {
    let mut run = whole(&figure.scenario);
    run.seek(match figure.address.at {
        None => SimTime::ZERO,
        Some(LinkedMoment::Time(at)) => at,
        Some(LinkedMoment::Broken | LinkedMoment::Key) => {
            let own = scene::own_violation(run.as_ref()).expect("a promise is broken");
            run.records()[run.all_violations()[own].at.index()].at
        }
    });
    Anchor::of(run.as_ref())
}

fn whole(scenario: &Arc<Scenario>) -> Box<dyn Run> {
    let mut run = run::open(scenario.clone(), scenario.seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn told(scenario: &Arc<Scenario>) -> Vec<Knob> {
    let run = run::open(scenario.clone(), scenario.seed);
    knobs::told(&Board::of(scenario, run.as_ref()))
}

/// Each place of each knob of a figure: the knob's name, the words of the place, and its change.
pub(super) fn turns(scenario: &Arc<Scenario>) -> Vec<(String, String, KnobChange)> {
    let mut turns = Vec::new();
    for knob in told(scenario) {
        match knob {
            Knob::Slider(slider) => {
                let places = slider.places.into_iter();
                turns.extend(places.map(|it| (slider.name.clone(), it.words, it.change)));
            }
            Knob::List(list) => {
                let entries = list.entries.into_iter();
                turns.extend(
                    entries.filter_map(|it| Some((list.name.clone(), it.words, it.change?))),
                );
            }
            Knob::Switch(switch) => {
                let words = if switch.is_on { "off" } else { "on" };
                turns.push((switch.name, words.to_owned(), switch.change));
            }
            other => panic!("a figure has no {other:?}"),
        }
    }
    turns
}

pub(super) fn changed(scenario: &Scenario, change: &KnobChange) -> Arc<Scenario> {
    let changed = match change {
        KnobChange::Set(changes) | KnobChange::Renew(changes) => scenario.with_all(
            changes
                .iter()
                .map(|(at, value)| (at.as_str(), value.clone())),
        ),
        KnobChange::Reshape(shape) => Scenario::from_document(shape.of(scenario)),
    };
    Arc::new(changed.expect("the scenario accepts what a knob offers"))
}

/// What the copies hold whenever somebody gets an answer, with its colour on the stage.
fn held_in_turn(scenario: &Arc<Scenario>) -> Vec<(String, Hue)> {
    let known = whole(scenario);
    let answers = known
        .records()
        .iter()
        .filter(|it| matches!(it.kind, Kind::Ended { .. }));
    let mut run = run::open(scenario.clone(), scenario.seed);
    let mut all = Vec::new();
    for answer in answers {
        run.seek(answer.at);
        let held = run.nodes().into_iter().flat_map(|copy| copy.held);
        all.extend(held.filter_map(|held| Some((shown(scenario, held), Hue::of(held.write?)))));
    }
    all
}

/// "done, $40, nothing": what a person hears and sees. "nothing" is no answer.
fn answers(run: &dyn Run, person: &str) -> String {
    let scenario = run.scenario();
    let answers = run.records().iter().filter_map(|record| {
        let (op, answer) = match record.kind {
            Kind::Saw { op, held, .. } => (op, shown(scenario, held)),
            Kind::Ended { op, outcome } => match outcome {
                Outcome::Answered => return None,
                Outcome::Written { .. } => (op, "done".to_owned()),
                Outcome::Unknown => (op, "nothing".to_owned()),
                Outcome::Refused | Outcome::PositionLost => (op, "refused".to_owned()),
            },
            _ => return None,
        };
        (scenario.names.client(op.client) == person).then_some(answer)
    });
    answers.collect::<Vec<_>>().join(", ")
}

/// A value as a lesson writes it. Each of their stories has one key.
fn shown(scenario: &Scenario, held: Held) -> String {
    let is_money = scenario.shown_as.first() == Some(&ShownAs::Money);
    match held.value {
        Value::Absent => "empty".to_owned(),
        Value::Number(number) if is_money => format!("${number}"),
        Value::Set(items) => {
            let items = items
                .iter()
                .map(|item| scenario.names.items[usize::from(item.0)].as_str());
            items.collect::<Vec<_>>().join(" + ")
        }
        value => scenario.names.value(value),
    }
}
