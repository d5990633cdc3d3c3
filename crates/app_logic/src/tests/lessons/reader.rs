//! Uses a figure as the page does, and says what it shows.

use std::sync::Arc;

use playback::violations::{violation_at_cursor, violation_time};
use replication::fixes::differs;
use replication::primitives::ids::{Held, Value};
use replication::primitives::time::SimTime;
use replication::promise::State;
use replication::run::Run;
use replication::scenario::{Scenario, ShownAs};
use replication::trace::{Kind, Outcome};

use super::Figure;
use super::instructions::Action;
use super::terms::texts_of;
use crate::edit::common::{Scope, change_setting};
use crate::links::address::{self, LinkedMoment};
use crate::store::{Intent, PageState};
use crate::tests::visitor::play_transition;
use crate::writing;

/// The stage of a figure on a phone.
const PHONE: (f64, f64) = (390.0, 375.0);

pub(crate) struct Reader<'a> {
    figure: &'a Figure,
    pub store: PageState,
}

impl<'a> Reader<'a> {
    pub fn opens(figure: &'a Figure) -> Self {
        let scenario = &figure.scenario;
        let mut store = PageState::open(
            Arc::clone(scenario),
            scenario.seed,
            figure.written.as_str().into(),
        );
        let simulation = store.run.clone();
        let opened = address::open_story(&figure.address, Scenario::clone(scenario));
        store.captions = opened.expect(&figure.title).captions.into();
        simulation.cached_mut().set_captions(&store.captions);
        simulation.simulate_ahead(&|| 0.0);
        let at = match figure.address.at {
            None => Some(SimTime::ZERO),
            Some(LinkedMoment::Time(at)) => Some(at),
            Some(LinkedMoment::Key) => writing::still_time(&figure.written, scenario),
            Some(LinkedMoment::FirstViolation) => simulation
                .with_run(|run, _| Some(violation_time(run, run_index::featured_violation(run)?))),
        };
        simulation.seek(at.expect(&figure.title));
        Reader { figure, store }
    }

    /// Moves the cursor, as the timeline does.
    pub fn seeks(&mut self, at: SimTime) {
        self.store = self.store.after(Intent::Highlight(None));
        self.store.run.seek(at);
    }

    /// The moments at which the picture can change.
    pub fn moments(&self) -> Vec<SimTime> {
        let mut moments = self
            .store
            .run
            .with_run(|run, _| Vec::from_iter(run.records().iter().map(|record| record.at)));
        moments.push(SimTime(self.store.run.length_us()));
        moments.dedup();
        moments
    }

    /// Whether the page marks the caption as one about another time.
    pub fn has_dated_caption(&self) -> bool {
        self.store.run.with_run(|run, index| {
            let lit = violation_at_cursor(run).map(|number| &run.violations()[number]);
            narration::caption_time(run, index, lit).is_some()
        })
    }

    /// # Errors
    /// What the figure offers instead.
    pub(super) fn does(&mut self, action: &Action<'_>) -> Result<(), String> {
        let (knob, place) = match *action {
            Action::Choose(place) => (None, place),
            Action::Turn(knob, place) => (Some(knob), place),
            Action::Play => {
                let stop = self.store.run.next_stop(self.store.run.now());
                self.store
                    .run
                    .seek(stop.map_or(SimTime(self.store.run.length_us()), |(at, _)| at));
                self.store = self.store.after(Intent::Highlight(None));
                return Ok(());
            }
        };
        let offers = self.figure.offers(&self.store.scenario);
        let found = offers
            .iter()
            .find(|(name, words, _)| knob.is_none_or(|knob| knob == name) && words == place);
        let Some((.., change)) = found else {
            let offered = Vec::from_iter(offers.iter().map(|(name, words, _)| (name, words)));
            return Err(format!("no {action:?}, only {offered:?}"));
        };
        let transition = change_setting(&self.store, change, Scope::WholeRun, None);
        self.store = play_transition(transition.map_err(|error| error.0)?);
        Ok(())
    }

    /// The words on the stage.
    pub fn stage(&self) -> Vec<String> {
        self.store.run.with_run(|run, index| {
            let focus = violation_at_cursor(run).map(|number| &run.violations()[number]);
            let stage = scene::stage(run, index, PHONE.0, PHONE.1, focus);
            texts_of(&scene::svg(
                &stage,
                &scene::flights(run, index, &stage, focus),
                &[],
                run.now().0,
            ))
            .collect()
        })
    }

    /// Whether paper shows this run at this moment, with the same caption.
    pub(crate) fn is_at_printed_state(&self) -> bool {
        let print = self.figure.address.print.as_ref();
        let still = print.and_then(|it| address::still_for_print(&self.store, it));
        still.is_some_and(|still| {
            let caption = still.caption();
            still.run().now() == self.now()
                && !differs(still.run().scenario(), &self.store.scenario)
                && format!("{} {}", caption.headline, caption.text) == self.caption()
        })
    }

    pub fn now(&self) -> SimTime {
        self.store.run.now()
    }

    pub fn caption(&self) -> String {
        self.store.run.with_run(|run, index| {
            let lit = violation_at_cursor(run).map(|number| &run.violations()[number]);
            let caption = narration::caption(run, index, lit);
            format!("{} {}", caption.headline, caption.text)
        })
    }

    /// Whether the whole caption is one that the author has written for these settings.
    pub(crate) fn has_authors_caption(&self) -> bool {
        let (shown, story) = (self.caption(), &self.store.scenario);
        story.story == shown
            || story.narration.iter().any(|line| line.say == shown)
            || story.step_captions().iter().any(|line| line.say == shown)
            || self
                .store
                .run
                .with_run(|_, index| index.captions.iter().any(|(_, text)| *text == shown))
    }

    /// All that a claim can say about this moment: "copies paid, open", "Alice gets done", "Alice waited 40 ms", and "broken causal" or
    /// "nothing broken" for the figure's own promises.
    pub fn facts(&self) -> Vec<String> {
        self.store.run.with_run(|run, _| {
            let scenario = run.scenario();
            let copies = run
                .nodes()
                .into_iter()
                .take(scenario.structure.nodes.into())
                .map(|copy| {
                    let siblings = copy.siblings.iter().map(|(_, held)| held);
                    let values = copy
                        .held
                        .iter()
                        .chain(siblings)
                        .map(|held| shown(scenario, *held));
                    if copy.up {
                        Vec::from_iter(values).join(" & ")
                    } else {
                        "down".to_owned()
                    }
                });
            let mut facts = vec![format!("copies {}", Vec::from_iter(copies).join(", "))];
            facts.extend(
                scenario
                    .names
                    .clients
                    .iter()
                    .flat_map(|person| last_operation(run, person)),
            );
            let broken = scenario.promises().filter(|promise| {
                run_index::is_relevant(run, *promise)
                    && run.verdict(*promise).state == State::Broken
            });
            let broken = Vec::from_iter(broken.map(|promise| format!("broken {}", promise.name())));
            facts.extend(broken.is_empty().then(|| "nothing broken".to_owned()));
            facts.extend(broken);
            facts
        })
    }
}

fn last_operation(run: &dyn Run, person: &str) -> Vec<String> {
    let scenario = run.scenario();
    let (mut facts, mut seen, mut began) = (Vec::new(), Vec::new(), SimTime::ZERO);
    let is_own = |client| scenario.names.client(client) == person;
    for record in &run.records()[..run.happened()] {
        match record.kind {
            Kind::Invoked { op, .. } if is_own(op.client) => {
                (facts, seen, began) = (vec![format!("{person} waits")], Vec::new(), record.at)
            }
            Kind::Saw { op, held, .. } if is_own(op.client) => seen.push(shown(scenario, held)),
            Kind::Ended { op, outcome } if is_own(op.client) => {
                let answer = match outcome {
                    Outcome::Answered => &seen.join(" & "),
                    Outcome::Written { .. } => "done",
                    Outcome::Unknown => "no answer",
                    Outcome::Refused | Outcome::PositionLost => "refused",
                };
                facts = vec![
                    format!("{person} gets {answer}"),
                    format!("{person} waited {} ms", (record.at.0 - began.0) / 1000),
                ];
            }
            _ => {}
        }
    }
    facts
}

/// A value as a lesson writes it. If the first key is money, so are all numbers.
pub(super) fn shown(scenario: &Scenario, held: Held) -> String {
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

#[test]
fn an_authors_caption_stands_from_its_moment_until_the_stage_moves_on_but_not_with_other_settings()
{
    let lesson = super::read("lag.md");
    let race = lesson.split("\n## ").find(|it| it.starts_with("A race"));
    let figure = super::passage(race.unwrap()).figure.unwrap();
    let mut reader = Reader::opens(&figure);
    for (lag, has_one) in [("200 ms", true), ("100 ms", false), ("250 ms", true)] {
        reader.does(&Action::Turn("Replication lag", lag)).unwrap();
        assert_eq!(reader.has_authors_caption(), has_one, "{lag}");
    }
    for (at_ms, has_one) in [(340, false), (341, true), (345, true), (900, false)] {
        reader.store.run.seek(SimTime(at_ms * 1000));
        assert_eq!(reader.has_authors_caption(), has_one, "{at_ms} ms");
    }
}
