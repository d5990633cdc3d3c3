//! What the lessons say about their figures, held against the runs: the colours of values, and what a knob does.

use std::sync::Arc;

use replication::primitives::ids::{Held, Value, WriteId};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{Scenario, ShownAs};
use replication::trace::{Kind, Outcome};
use scene::Hue;

use super::{Figure, changed, figures, told, turns, whole};
use crate::links::address::LinkedMoment;
use crate::playback::anchor::Anchor;
use crate::playground;
use Claim::{Breaks, Copies, Gets, Keeps, Waits};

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
    ("Always the same replica", &[(READS, "Sticky")], Gets("Alice", "empty, empty, empty, empty, Great photo!, Great photo!")),
    ("Her replica breaks", &[], Gets("Alice", "1:0, 2:0, nothing, 1:0, 1:0")),
    ("Her replica breaks", &[(READS, "Token")], Gets("Alice", "1:0, 2:0, 2:0, 2:0, 2:0")),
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
    ("A replica near each reader", &[], Gets("Yuki", "My cat")),
    ("One of three is enough", &[], Gets("Yuki", "My cat")),
    ("Each replica takes every write", &[], Gets("Alice", "done")),
    ("One slow follower", &[], Copies("12A, 14C, 12A")),
    ("One slow follower", &[(DONE, "Semi-sync")], Copies("14C, 14C, 12A")),
    ("Two reads, two budgets", &[], Copies("$90 & sunset, $90 & beach, $100 & beach")),
    ("A slow follower gets no reads", &[], Keeps("bounded_staleness")),
    ("The answer comes first", &[], Gets("Zoe", "empty, Yes, Tea?, Yes")),
    ("How long to wait for the leader", &[("Leader considered down after", "2 s")], Breaks(NO_LOSS)),
    ("The newest log wins", &[], Copies("paid, paid, open")),
    ("The newest log wins", &[], Keeps(NO_LOSS)),
    ("A follower comes back", &[], Copies("2:0 & Lyon, 2:0 & Lyon, 1:0 & empty")),
    ("The log is too short", &[], Copies("7, 7, 1")),
    ("The log is too short", &[], Gets("Bob", "1, 1, 8")),
    ("The log is too short", &[("The log keeps", "100 entries")], Gets("Bob", "1, 7, 8")),
    ("Two logs differ", &[], Copies("paid, cancelled, cancelled")),
    ("Two logs differ", &[], Breaks(NO_LOSS)),
    ("Only a majority can commit", &[], Gets("Alice", "nothing")),
    ("Only a majority can commit", &[], Gets("Bob", "done")),
    ("One command, three results", &[], Copies("1021331228 & empty, 1330210173 & empty, 485492856 & empty")),
    ("One command, three results", &[("What is in the stream", "Rows")], Copies("1021331228 & empty, 1021331228 & empty, 1021331228 & empty")),
    ("A mistake reaches every replica", &[], Gets("Alice", "done, done, done, empty, Summer, Lovely!, 420 photos, Summer, empty")),
    ("Version vectors", &[], Gets("Noah", "Blue, done, Red, Green")),
    ("A phone is a leader too", &[], Copies("tea + jam, tea + jam")),
    ("Two of five are down", &[], Copies("$25, $25, $25, empty, empty")),
    ("Two of five are down", &[], Gets("Selma", "done")),
    ("The read stores what it found", &[], Gets("Bob", "$12, $12")),
    ("A read repairs a replica", &[], Copies("2222, 2222, 2222")),
    ("Nobody reads the will", &[], Copies("all to Bob, all to Bob, all to the cat")),
    ("Nobody reads the will", &[], Gets("Lawyer", "all to Bob")),
    ("D stands in for C", &[], Gets("Alice", "done, beach")),
    ("D stands in for C", &[("Quorum", "Strict")], Gets("Alice", "nothing")),
    ("Three copies, and still the old cart", &[], Gets("Alice", "done, done, a book, two books")),
    ("A restored replica", &[], Copies("$12, $10, $10")),
    ("A restored replica", &[("A read repairs old copies", "Later")], Gets("Bob", "$12, $12")),
    ("Her second write comes first", &[], Copies("friends & Monday!, all & Monday!")),
    ("Her second write comes first", &[], Breaks("monotonic_writes")),
    ("Eventual, but not causal", &[], Breaks("causal")),
    ("Eventual, but not causal", &[], Keeps("convergence")),
    ("Causal, but not sequential", &[], Keeps("causal")),
    ("Causal, but not sequential", &[], Breaks("sequential")),
    ("Sequential, but not linearizable", &[], Keeps("sequential")),
    ("Sequential, but not linearizable", &[], Breaks("linearizable")),
    ("Linearizable", &[], Keeps("linearizable")),
    ("Three rules, one dead follower", &[], Gets("Alice", "nothing")),
    ("Three rules, one dead follower", &[(DONE, "Quorum")], Gets("Alice", "done")),
    ("Sync across regions", &[], Waits("221")),
    ("Sync across regions", &[(DONE, "Quorum")], Waits("81")),
    ("A stale answer, or none", &[], Gets("Bob", "free")),
    ("A stale answer, or none", &[(READS, "Leader")], Gets("Bob", "nothing")),
    ("A write goes down the chain", &[], Copies("$12, $12, $10")),
    ("A write goes down the chain", &[], Gets("Bob", "$10, $12")),
    ("The answer that never came", &[], Gets("Alice", "done, nothing, done, $-20")),
    ("The answer that never came", &[], Gets("Bob", "done, nothing, done, $40")),
];

/// The name of a knob, and the place to which the reader turns it.
type Turn = (&'static str, &'static str);

enum Claim {
    /// What the copies hold at the moment that the figure shows.
    Copies(&'static str),
    /// The answers that a person gets in the whole run.
    Gets(&'static str, &'static str),
    /// How long the first operation of the run takes, in ms.
    Waits(&'static str),
    Breaks(&'static str),
    Keeps(&'static str),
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
            Waits(said) => (first_wait_ms(run.as_ref()).to_string(), said),
            Copies(said) => {
                run.seek(anchor(figure).find(run.as_ref()).expect("the run is known"));
                let copies = run
                    .nodes()
                    .into_iter()
                    .take(scenario.structure.nodes.into());
                let keys =
                    |held: &[Held]| Vec::from_iter(held.iter().map(|it| shown(&scenario, *it)));
                let copies = Vec::from_iter(copies.map(|copy| keys(&copy.held).join(" & ")));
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

/// The moment at which a figure opens. It stays in the picture when a knob is turned.
fn anchor(figure: &Figure) -> Anchor {
    let mut run = whole(&figure.scenario);
    run.seek(match figure.address.at {
        None => SimTime::ZERO,
        Some(LinkedMoment::Time(at)) => at,
        Some(LinkedMoment::Key) => panic!("{}: name the moment itself", figure.title),
        Some(LinkedMoment::Broken) => {
            let own = scene::own_violation(run.as_ref()).expect("a promise is broken");
            run.records()[run.all_violations()[own].at.index()].at
        }
    });
    Anchor::of(run.as_ref())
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

fn first_wait_ms(run: &dyn Run) -> u64 {
    let first = |is_it: fn(&Kind) -> bool| {
        let record = run.records().iter().find(|record| is_it(&record.kind));
        record.expect("an operation").at.0 / 1000
    };
    first(|it| matches!(it, Kind::Ended { .. })) - first(|it| matches!(it, Kind::Invoked { .. }))
}

/// A value as a lesson writes it. If the first key is money, so are all numbers.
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
