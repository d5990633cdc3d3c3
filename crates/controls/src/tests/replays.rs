//! Tests that a click in the playground plays its own consequence, on the clock that the page uses.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run;
use replication::scenario::Scenario;
use scene::timeline::{Strip, StripSource};
use scene::{Caption, Form};
use serde_json::json;

use crate::editing::best_fix::best_fix;
use crate::edits::{self, Edit};
use crate::playback::clock::{Clock, STEP_MS};
use crate::playback::episode::{Episode, RunBefore};
use crate::playback::violations::{lit_here, moment_of};
use crate::playback::watched::Watched;
use crate::playground::{self, Mode, ModeResult, START, Setup};
use crate::reruns::{Rerun, episode_at_hand};
use crate::store::{Intent, PageState, Stopped};
use crate::tests::shipped;

const FRAME_MS: f64 = 50.0;

/// The store and the run of a page.
struct Visitor {
    store: PageState,
    watched: Watched,
}

impl Visitor {
    fn of(round: Scenario) -> Visitor {
        let (seed, round) = (round.seed, Arc::new(round));
        let watched = Watched::of(run::open(Arc::clone(&round), seed));
        watched.look_ahead(&|| 0.0);
        watched.seek(START);
        let store = PageState::open(round, seed, playground::OPENING.into()).after(Intent::PlayOn);
        Visitor { store, watched }
    }

    /// Has watched the home page up to the missing payment.
    fn at_payment() -> Visitor {
        let mut visitor = Visitor::of(playground::opening());
        visitor.play(|_| ());
        visitor
    }

    fn enter(&mut self, Edit { action, at }: Edit) {
        self.store = self.store.after(action);
        self.watched
            .replace(run::open(Arc::clone(&self.store.scenario), self.store.seed));
        self.watched.look_ahead(&|| 0.0);
        self.watched.seek(at);
    }

    fn choose(&mut self, mode: Mode) {
        self.rerun(Rerun::in_mode(&self.store, &self.watched, mode).expect("a valid mode"));
    }

    fn rerun(&mut self, rerun: Rerun) {
        self.enter(rerun.edit);
        self.store = self.store.after(Intent::Played(rerun.modes));
        let run = run::open(rerun.before, self.store.seed);
        self.replay(
            rerun.episode,
            Some(RunBefore {
                run,
                names: rerun.names,
            }),
        );
    }

    fn replay(&mut self, episode: Option<Episode>, before: Option<RunBefore>) {
        let start = self.watched.replay(episode.expect("an episode"), before);
        self.watched.seek(start.expect("the run has it"));
        self.store = self.store.after(Intent::Replay);
    }

    fn act(&mut self, entry: serde_json::Value) {
        self.enter(edits::act(&self.store, self.watched.now(), &[entry]).expect("a valid entry"));
    }

    /// Plays until time stops by itself. Returns what `look` has found in each frame.
    fn play<T>(&mut self, look: impl Fn(&Visitor) -> T) -> Vec<T> {
        let (mut clock, mut frames) = (Clock::default(), Vec::new());
        clock.set(Some(self.store.speed), None, self.watched.now(), 0.0);
        loop {
            frames.push(look(self));
            let (cursor, now_ms) = (self.watched.now(), frames.len() as f64 * FRAME_MS);
            let to = self
                .watched
                .with_pacing(|pacing| clock.go_on(pacing, cursor, now_ms))
                .expect("time runs");
            if let Some(why) =
                clock.stops(to, self.watched.advance(to), self.watched.over().is_some())
            {
                self.store = self.store.after(Intent::Stop(why));
                return frames;
            }
        }
    }

    fn caption(&self) -> Caption {
        self.watched.with(|run, _| {
            playground::caption(
                &self.watched,
                lit_here(run).map(|number| &run.all_violations()[number]),
            )
        })
    }

    fn headline(&self) -> String {
        self.caption().headline
    }

    fn stage(&self) -> scene::Stage {
        self.watched
            .with(|run, index| scene::stage(run, index, 1440.0, 590.0, None))
    }

    /// The texts on the stage that have all these classes.
    fn texts(&self, classes: &[&str]) -> Vec<String> {
        let stage = self.stage();
        let shapes = stage
            .actors()
            .flat_map(|actor| &actor.shapes)
            .chain(&stage.signs);
        let shapes = shapes.filter(|shape| {
            classes
                .iter()
                .all(|class| shape.class.split(' ').any(|own| own == *class))
        });
        shapes
            .filter_map(|shape| match &shape.form {
                Form::Text(.., words) => Some(words.clone()),
                _ => None,
            })
            .collect()
    }

    /// Whether a message that matters is on its way. Heartbeats don't count.
    fn has_motion(&self) -> bool {
        self.watched.with(|run, _| {
            run.in_flight().iter().any(|seq| {
                scene::timeline::hop_us(&run.records()[seq.index()], run.scenario()).is_some()
            })
        })
    }
}

fn distinct<T: PartialEq>(mut frames: Vec<T>) -> Vec<T> {
    frames.dedup();
    frames
}

#[test]
fn each_change_of_the_mode_plays_the_payment_at_once_and_rests_only_at_its_result() {
    let changes = Mode::ALL
        .into_iter()
        .flat_map(|from| Mode::ALL.map(|to| (from, to)));
    for (number, (from, to)) in (0..).zip(changes.filter(|(from, to)| from != to)) {
        let opening = playground::opening();
        let mut visitor = Visitor::of(
            Setup::of(&opening)
                .in_mode(from)
                .applied_to(&opening)
                .expect("valid"),
        );
        // Each click comes at another moment of the round.
        visitor.watched.seek(START.after_us(number * 1_000_000));
        visitor.choose(to);
        assert!(visitor.store.playing, "{from:?} {to:?}");
        assert_eq!(visitor.texts(&["waited"]), ["0 ms"]);
        assert_eq!(visitor.texts(&["value", "in-hue"]), ["$40"]);

        let moving = visitor.play(Visitor::has_motion);
        // That includes the time until the write sets off.
        let longest_rest = moving.split(|moves| *moves).map(<[bool]>::len).max();
        assert!(
            longest_rest.expect("frames") as f64 * FRAME_MS <= 300.0,
            "{from:?} {to:?}"
        );
        assert!(
            (3_000.0..12_000.0).contains(&(moving.len() as f64 * FRAME_MS)),
            "{to:?} {}",
            moving.len()
        );

        let Caption { headline, text } = visitor.caption();
        assert!(
            headline.contains("Alice sees $")
                || to == Mode::Leaderless && headline == "Every read meets the write."
                || headline == "Alice’s payment is missing.",
            "{to:?}: {headline}"
        );
        let rest_ms = visitor.watched.with(|run, _| {
            let lit = lit_here(run).map(|number| &run.all_violations()[number]);
            playground::rest_ms(&visitor.watched, visitor.store.stopped, lit)
        });
        assert_eq!(rest_ms, scene::reading_ms(&format!("{headline} {text}")));
        assert!(visitor.store.resumes && !visitor.store.pauses_at_result);
    }
}

#[test]
fn with_reduced_motion_the_same_sentences_come_in_steps() {
    const { assert!(STEP_MS < 1_000) };
    let mut visitor = Visitor::at_payment();
    for mode in Mode::ALL.into_iter().rev() {
        visitor.choose(mode);
        let (film, result) = (distinct(visitor.play(Visitor::headline)), visitor.caption());
        visitor.replay(episode_at_hand(&visitor.watched), None);
        let mut steps = vec![visitor.headline()];
        while visitor
            .watched
            .advance(
                visitor
                    .watched
                    .next_event(visitor.watched.now())
                    .expect("an event"),
            )
            .is_none()
        {
            steps.push(visitor.headline());
        }
        let mut rest = steps.iter();
        assert!(
            film.iter().all(|said| rest.any(|step| step == said)),
            "{film:?} {steps:?}"
        );
        assert_eq!(visitor.caption(), result);
    }
}

#[test]
fn sync_says_whom_it_waits_for_while_its_slots_fill_and_the_leader_holds_the_write() {
    let mut visitor = Visitor::at_payment();
    visitor.choose(Mode::Sync);
    assert_eq!(visitor.texts(&["slot-name"]), ["L", "F1", "F2"]);
    assert_eq!(visitor.texts(&["waited-before"]), ["Async: 53 ms"]);
    let frames = visitor.play(|visitor| {
        let [filled, held] = [["slot-name", "filled"], ["value", "withheld"]]
            .map(|classes| visitor.texts(&classes).join(" "));
        format!("{} [{filled}] [{held}]", visitor.headline())
    });
    assert_eq!(
        distinct(frames),
        [
            "Alice writes $40. [] []",
            "The leader waits for Follower 1 and Follower 2. [] [$40]",
            "The leader waits for Follower 1 and Follower 2. [L] [$40]",
            "The leader waits for Follower 2. [L F1] [$40]",
            "Alice’s $40 is “done”. [L F1 F2] []",
            "Alice reads from Follower 2. [L F1 F2] []",
        ]
    );
    assert_eq!(visitor.headline(), "Now Alice sees $40.");
}

#[test]
fn the_strip_has_the_same_write_and_read_before_and_after() {
    let mut visitor = Visitor::at_payment();
    visitor.choose(Mode::Sync);
    let cached = visitor.watched.cached();
    let (replay, earlier) = (
        cached.replay.expect("a replay"),
        cached.earlier().expect("a run before"),
    );
    let strip = |at| {
        visitor
            .watched
            .with_pacing(|pacing| {
                let runs = &[
                    (cached.run.as_ref(), &cached.index),
                    (earlier.run.as_ref(), &earlier.index),
                ];
                let source = StripSource {
                    runs,
                    pacing,
                    end: SimTime(36_000_000),
                    is_shown: &|_, _| true,
                };
                Strip::before_and_after(
                    &source,
                    [replay.episode.write, replay.episode.read()?],
                    replay.names?,
                    at,
                    (900.0, 100.0),
                )
            })
            .expect("a strip")
    };
    assert_eq!(strip(replay.start).lanes[0].bars[1].label, "reads …");
    let lanes = strip(replay.end).lanes;
    let labels = lanes
        .iter()
        .map(|lane| [&*lane.name, &lane.bars[0].label, &lane.bars[1].label]);
    assert_eq!(
        Vec::from_iter(labels),
        [
            ["Sync", "writes $40 · 588 ms", "reads $40"],
            ["Async", "53 ms", "reads $100 ✗"]
        ]
    );
    let [sync, not_sync] = [0, 1].map(|lane| lanes[lane].bars[0].until - lanes[lane].bars[0].from);
    assert!((sync / not_sync - 588.0 / 53.0).abs() < 0.2);
}

#[test]
fn a_played_mode_keeps_its_result_also_in_the_next_round_until_a_setting_changes() {
    let mut visitor = Visitor::at_payment();
    visitor.choose(Mode::SemiSync);
    visitor.play(|_| ());
    // This one is left before its result.
    visitor.choose(Mode::Majority);
    let next = visitor
        .watched
        .with(|run, _| playground::next_round(run.scenario(), run))
        .expect("a round");
    let action = Intent::Round {
        seed: next.seed,
        round: Arc::new(next),
        tally: Default::default(),
        notice: None,
    };
    visitor.enter(Edit { action, at: START });
    visitor.choose(Mode::Sync);
    visitor.play(|_| ());
    visitor.choose(Mode::Leaderless);
    let written = |visitor: &Visitor| {
        Vec::from_iter(
            Mode::ALL
                .into_iter()
                .filter_map(|mode| visitor.store.modes.of(mode).map(ModeResult::written)),
        )
    };
    assert_eq!(written(&visitor), ["✗ 53 ms", "✗ 348 ms", "✓ 588 ms"]);
    let quicker = visitor
        .store
        .scenario
        .with("/network/replication_lag_ms", json!(5));
    visitor.enter(edits::adjust(&visitor.store, START, quicker).expect("a valid lag"));
    assert!(written(&visitor).is_empty());

    visitor.choose(Mode::Async);
    visitor.play(|_| ());
    assert_eq!(
        visitor.caption().text,
        "This answer is only luck: the next one can be wrong."
    );
    visitor.choose(Mode::Sync);
    assert_eq!(written(&visitor), ["(✓) 53 ms"]);
}

#[test]
fn a_lamp_plays_both_reads_and_its_fix_plays_them_again() {
    let (mut visitor, promise) = (Visitor::at_payment(), PromiseId::MonotonicReads);
    let (episode, at) = visitor.watched.with(|run, _| {
        let first = scene::first_of(run, promise).expect("it is broken");
        (
            Episode::of_violation(run, &run.all_violations()[first]),
            moment_of(run, first),
        )
    });
    let reads = |visitor: &mut Visitor| {
        let headlines = distinct(visitor.play(Visitor::headline));
        assert!(headlines[0].starts_with("Alice writes"), "{headlines:?}");
        headlines
            .iter()
            .filter(|said| said.starts_with("Bob reads"))
            .count()
    };
    visitor.replay(episode, None);
    assert_eq!((reads(&mut visitor), visitor.watched.now()), (2, at));
    assert_eq!(visitor.texts(&["tag"]), ["first: newer", "then: older"]);
    let wires = visitor
        .stage()
        .wires
        .into_iter()
        .filter(|wire| wire.line.class.contains("read"));
    assert_eq!(wires.count(), 2);

    let fix = visitor
        .watched
        .with(|run, _| best_fix(run.scenario(), run, promise))
        .expect("a fix");
    let edit = edits::run_with(&visitor.store, at, &fix).expect("it fits");
    visitor.rerun(Rerun::with_fix(&visitor.store, &visitor.watched, edit));
    assert_eq!(
        (reads(&mut visitor), visitor.store.stopped),
        (2, Some(Stopped::Result))
    );
    assert!(visitor.headline().contains("Bob sees"));
}

#[test]
fn the_visitors_own_violation_gets_a_stop_and_a_sentence_although_it_is_the_second() {
    let mut results = Vec::new();
    let mut visitor = Visitor::at_payment();
    for (balance, pause_us) in [(1, 100_000), (2, 800_000)] {
        visitor.act(json!({ "client": "Bob", "write": { "balance": balance } }));
        visitor
            .watched
            .seek(visitor.watched.now().after_us(pause_us));
        visitor.act(json!({ "client": "Bob", "read": ["balance"] }));
        visitor.play(|_| ());
        let Caption { headline, text } = visitor.caption();
        let is_wrong = visitor.store.stopped == Some(Stopped::Violation);
        assert_eq!(
            headline == "Bob’s own write was missing.",
            is_wrong,
            "{headline}"
        );
        assert_eq!(text.contains("luck"), !is_wrong, "{headline} {text}");
        results.push(is_wrong);
    }
    assert_eq!(results, [true, false]);
}

#[test]
fn a_copy_that_the_visitor_has_crashed_is_down_in_the_replay() {
    let mut visitor = Visitor::at_payment();
    visitor.watched.seek(SimTime(9_000_000));
    visitor.act(json!({ "crash": "F2" }));
    visitor.choose(Mode::Sync);
    assert!(
        visitor
            .play(Visitor::caption)
            .iter()
            .any(|said| said.headline == "The leader waits for Follower 2."
                && said.text == "Follower 2 is down.")
    );
    // Bob's violation on the way gets its own stop.
    assert_eq!(visitor.headline(), "For Bob, time runs backwards.");
    while visitor.store.stopped == Some(Stopped::Violation) {
        visitor.play(|_| ());
    }
    assert_eq!(visitor.headline(), "Alice waited 4 s, and got no “done”.");
}

#[test]
fn after_a_failover_the_payment_goes_to_the_new_leader() {
    for mode in [Mode::SemiSync, Mode::Majority] {
        let mut visitor = Visitor::at_payment();
        visitor.act(json!({ "crash": "L" }));
        visitor.watched.seek(SimTime(12_000_000));
        visitor.choose(mode);
        assert_eq!(visitor.texts(&["value", "on-hue"]), ["$100"; 3]);
        let headlines = distinct(visitor.play(Visitor::headline));
        assert!(
            headlines.iter().any(|said| said.contains("$40 is “done”")),
            "{headlines:?}"
        );
    }
}

#[test]
fn the_chat_takes_a_change_that_gives_its_copies_other_names() {
    let chat =
        playground::case(&playground::opening(), PromiseId::ConsistentPrefix).expect("a case");
    let mut visitor = Visitor::of(chat.round);
    let rename = |round: &Scenario| {
        let mut document = round.document.clone();
        document["protocol"]["names"] = json!(["X", "Y", "Z"]);
        Scenario::from_document(document)
    };
    visitor.enter(edits::remake(&visitor.store, START, &rename).expect("it is taken"));
    visitor.play(|_| ());
    assert_eq!(
        visitor.caption().text,
        "It overtook the question on the way to Z."
    );
}

#[test]
fn a_figure_that_is_cured_lights_no_stronger_promise() {
    let mut visitor = Visitor::of(Scenario::clone(&shipped::one("vanishing-comment")));
    let sticky = |story: &Scenario| story.with("/reads/policy", json!("sticky"));
    visitor.enter(edits::remake(&visitor.store, SimTime::ZERO, &sticky).expect("a valid policy"));
    let mut headlines = Vec::new();
    while let Some(at) = visitor.watched.violation_ahead() {
        visitor.watched.seek(at);
        visitor.watched.with(|run, index| {
            assert!(lit_here(run).is_none() && scene::fresh_harm(run, index).is_none());
            headlines.push(scene::caption(run, index, None).headline);
        });
    }
    let cured = "This time, Alice’s read keeps “Monotonic reads”.";
    assert!(headlines.iter().any(|said| said == cured), "{headlines:?}");
}
