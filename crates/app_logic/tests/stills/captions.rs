//! Holds the caption against its stage, at each event of every story and of each mode of the playground.

use std::sync::Arc;

use narration::Caption;
use playback::simulation::Simulation;
use playback::violations::violation_at_cursor;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::{self, Run};
use replication::trace::Kind;
use scene::stage::Actor;
use scene::{Form, SceneIndex, Stage};

use crate::reading::{has, having};
use crate::{SIZES, scenarios};

/// Of a run with much traffic, only so many events are seen, and then its stops.
const EVENTS_MAX: usize = 250;

/// The values that reads at a copy would return, as the stage writes them. Only a number keeps the name of its key.
fn values_at(copy: &Actor) -> Vec<String> {
    let shown = having(&copy.shapes, "value")
        .into_iter()
        .filter(|shape| !has(&shape.class, "withheld"));
    shown
        .filter_map(|shape| match &shape.form {
            Form::Text(.., words) => match words.split_once(": ") {
                Some((_, text)) if text.contains(char::is_alphabetic) => Some(text.to_owned()),
                _ => Some(words.clone()),
            },
            _ => None,
        })
        .collect()
}

/// Whether a text has these words, and not only as a part of others.
fn names(text: &str, words: &str) -> bool {
    text.match_indices(words).any(|(at, _)| {
        let (before, after) = (&text[..at], &text[at + words.len()..]);
        let goes_on = after.starts_with(char::is_alphanumeric)
            || after.trim_start().starts_with(char::is_numeric);
        let is_amount = before.ends_with("+ ") && words.starts_with(char::is_numeric);
        let is_removal = before.ends_with("− ");
        !goes_on
            && !is_amount
            && !is_removal
            && !before.ends_with(|sign: char| sign.is_alphanumeric() || sign == '+')
    })
}

/// Each claim of a caption that a copy shows a value or lacks it, and whether the stage agrees.
fn claims(said: &str, stage: &Stage, values: &[String]) -> Vec<(String, bool)> {
    let mut claims = Vec::new();
    let said = said.replace("Follower ", "F").replace("Leader", "L");
    // "It" is the last value that was named.
    let mut value = None;
    for sentence in said.split(". ") {
        let named = values.iter().filter(|value| names(sentence, value));
        value = named.max_by_key(|value| value.len()).or(value);
        let Some(value) = value else { continue };
        for copy in stage
            .nodes
            .iter()
            .filter(|copy| !values_at(copy).is_empty())
        {
            let (name, shows) = (
                &copy.name,
                values_at(copy)
                    .iter()
                    .any(|shown| shown == value || shown.split(", ").any(|item| item == value)),
            );
            let lacks = names(sentence, name)
                && ["not have it yet", "not yet at"]
                    .iter()
                    .any(|words| sentence.contains(words));
            let holds = [
                format!("{name} has {value}"),
                format!("{name} shows {value}"),
                format!("{name} still has {value}"),
                format!("{value} at {name}"),
                format!("{value} in {name}"),
                format!("“{value}” in {name}"),
            ];
            let is_copy = having(&copy.shapes, "parked").is_empty();
            if lacks
                || holds.iter().any(|words| names(sentence, words))
                || is_copy && sentence.contains("have it and show it")
            {
                claims.push((
                    format!("{name} shows {:?}", values_at(copy)),
                    shows != lacks,
                ));
            }
        }
    }
    claims
}

/// Whether a headline is about the harm on a red screen: it is the title or the story's line of that violation, or one of
/// the playground's sentences for that promise or for the loss of the same write.
fn is_about(headline: &str, victim: &Actor, (run, index): (&dyn Run, &SceneIndex)) -> bool {
    let (who, screen) = (&victim.name, &having(&victim.shapes, "harmed")[0].class);
    let is_theirs = |violation: &&Violation| {
        let reader = match run.records()[violation.at.index()].kind {
            Kind::Saw { op, .. } => run.scenario().names.client(op.client),
            _ => who,
        };
        violation.at.index() < run.happened()
            && reader == who
            && has(screen, violation.promise.name())
    };
    // If one answer is wrong for several keys, the screen shows the first.
    let time_of = |violation: &Violation| run.records()[violation.at.index()].at;
    let theirs = run.violations().iter().filter(is_theirs);
    let violation = theirs
        .min_by_key(|it| std::cmp::Reverse(time_of(it)))
        .expect("a red screen has a violation");
    let at = time_of(violation);
    // In the text form, a `say` follows its line by a millisecond.
    let lines = narration::timed_lines(run, index)
        .into_iter()
        .filter(|(said_at, _)| [at, at.after_us(1_000)].contains(said_at));
    let of_playground = match violation.promise.name() {
        "read_your_writes" => format!("{who}’s payment is missing."),
        "monotonic_reads" => format!("For {who}, time runs backwards."),
        "consistent_prefix" => format!("{who} sees only the answer."),
        _ => narration::violation_headline(run, index, violation),
    };
    let of_loss: Vec<String> = run
        .violations()
        .iter()
        .filter(|loss| loss.at.index() < run.happened())
        .filter(|loss| loss.writes.iter().any(|it| violation.writes.contains(it)))
        .filter_map(|loss| match loss.promise {
            Promise::NoAckedWriteLost => Some(format!("{who}’s payment is lost for good.")),
            Promise::NoSilentOverwrite => Some("One payment overwrites the other.".to_owned()),
            _ => None,
        })
        .collect();
    let mut fitting = lines
        .map(|(_, say)| say)
        .chain([&*violation.title, &*of_playground])
        .chain(of_loss.iter().map(String::as_str));
    fitting.any(|say| say.starts_with(headline.trim_end_matches('.')))
}

#[test]
fn a_red_screen_has_its_headline_and_no_caption_contradicts_a_copy() {
    let (mut wrong, mut red, mut claimed, mut lines) = (Vec::new(), 0, 0, 0);
    let mut all = scenarios();
    // A visitor's change replaces the author's captions with generated ones.
    let narrated = all
        .iter()
        .filter(|(_, it)| it.is_narrated() && !playground::is_round(it));
    let changed = narrated.map(|(name, it)| {
        (
            format!("{name}, untold"),
            app_logic::edit::story::without_narration(it).unwrap(),
        )
    });
    all.extend(Vec::from_iter(changed));
    for (name, scenario) in test_support::sweep(all) {
        let (seed, start) = (scenario.seed, playground::playback_start(&scenario));
        let simulation = Simulation::new(run::open(Arc::new(scenario), seed));
        simulation.simulate_ahead(&|| 0.0);
        simulation.seek(start);
        let (mut values, mut stopped) = (Vec::new(), None);
        for step in 0.. {
            simulation.with_run(|run, index| {
                let lit = stopped
                    .and_then(|_| violation_at_cursor(run))
                    .map(|number| &run.violations()[number]);
                let Caption { headline, text } = if playground::is_round(run.scenario()) {
                    playground::caption(&simulation, lit, None)
                } else {
                    narration::caption(run, index, lit)
                };
                let said = format!("{headline} {text}");
                let mut check = |holds: bool, what: &str| {
                    wrong.extend(
                        (!holds).then(|| format!("{name}@{}: {what}: {said}", run.now().0)),
                    );
                };
                // An author's line is about its own moment. It stands until the next one, and nothing is added to it. The
                // last one goes when the stage moves on.
                let mut told = narration::timed_lines(run, index);
                let count = told.len();
                told.retain(|(at, _)| *at <= run.now().after_us(1_000));
                let last = told
                    .iter()
                    .map(|(at, _)| *at)
                    .max()
                    .filter(|at| *at < run.now());
                let is_told = |last: SimTime| {
                    let bare = |text: &str| text.trim_end_matches(['.', ' ']).to_owned();
                    told.iter()
                        .any(|(at, say)| *at == last && bare(say) == bare(&said))
                };
                let last = last.filter(|last| told.len() < count || is_told(*last));
                if let Some(last) = last.filter(|_| {
                    !playground::is_round(run.scenario())
                        && run.ended().is_none_or(|(_, end)| run.now() < end)
                }) {
                    check(
                        is_told(last),
                        "the author's line is gone before their next one",
                    );
                    lines += 1;
                    return;
                }
                let stage = scene::stage(run, index, SIZES[0].0, SIZES[0].1, lit);
                for victim in stage
                    .clients
                    .iter()
                    .filter(|person| !having(&person.shapes, "harmed").is_empty())
                {
                    check(
                        is_about(&headline, victim, (run, index)),
                        "a screen is red for something else",
                    );
                    red += 1;
                }
                check(!said.contains('#'), "a write has a number");

                let shown: Vec<Vec<String>> = stage.nodes.iter().map(values_at).collect();
                values.extend(shown.concat());
                values.sort();
                values.dedup();
                for (what, holds) in claims(&said, &stage, &values) {
                    check(holds, &what);
                    claimed += 1;
                }
            });
            if simulation.end_reason().is_some() {
                break;
            }
            let next = simulation
                .next_event(simulation.now())
                .filter(|_| step < EVENTS_MAX);
            stopped = simulation.advance(next.unwrap_or(SimTime(u64::MAX)));
        }
    }
    println!("{red} red screens, {claimed} claims about copies, {lines} lines after their moment");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(
        test_support::exceeds(red, 200)
            && test_support::exceeds(claimed, 1000)
            && test_support::exceeds(lines, 50)
    );
}
