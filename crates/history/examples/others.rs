//! Compares the search for linearizability with `todc-utils` and with Stateright's tester, on histories of one register.
//!
//! `others FILE...` prints one line of JSON, with the milliseconds of each for all files. Reading them does not count.

// A benchmark needs the wall clock. Nothing else here may read it.
#![allow(clippy::disallowed_types)]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use history::{Action, Budget, Consistency, History, Judge, Operation, ValueId, Verdict};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action as Event, History as Events};
use todc_utils::specifications::Specification;

/// After this time for one history, another checker is stopped. So its total is a lower bound.
const PATIENCE: Duration = Duration::from_millis(500);
/// Of so many runs of each checker, the fastest counts.
const RUNS: usize = 3;

fn main() {
    let read = |file| history::read(&fs::read(file).expect("a file")).expect("a history");
    let histories: Vec<History> = env::args().skip(1).map(read).collect();
    let verdicts: Vec<bool> = histories
        .iter()
        .map(|it| ours(it, Stop::default()))
        .collect();
    let figures = |checker: fn(&History, Stop) -> bool| {
        let (mut total, mut stopped) = (Duration::ZERO, 0);
        for (history, is_kept) in histories.iter().zip(&verdicts) {
            let runs = (0..RUNS).map_while(|_| patiently(|stop| checker(history, stop)));
            let fastest = runs.min_by_key(|(_, took)| *took);
            assert!(fastest.is_none_or(|(verdict, _)| verdict == *is_kept));
            total += fastest.map_or(PATIENCE, |(_, took)| took);
            stopped += u32::from(fastest.is_none());
        }
        format!(
            r#"{{"ms":{:.3},"stopped":{stopped}}}"#,
            total.as_secs_f64() * 1e3
        )
    };
    println!(
        r#"{{"broken":{},"ours":{},"todc":{},"stateright":{}}}"#,
        verdicts.iter().filter(|is_kept| !**is_kept).count(),
        figures(ours),
        figures(todc),
        figures(stateright)
    );
}

/// The time includes the search for a short proof, which the others don't give.
fn ours(history: &History, _: Stop) -> bool {
    let judge = Judge::new(history, Budget::default()).only(&[Consistency::Linearizable]);
    judge.report().linearizable == Verdict::Yes
}

/// Once this is set, the register accepts everything, so that a search ends.
type Stop = Arc<AtomicBool>;

/// The verdict of a checker, and how long it took; `None` if it was stopped.
fn patiently(checker: impl FnOnce(Stop) -> bool + Send) -> Option<(bool, Duration)> {
    let stop = Stop::default();
    let (answer, answered) = std::sync::mpsc::channel();
    thread::scope(|scope| {
        scope.spawn(|| {
            let begin = Instant::now();
            answer.send((checker(Arc::clone(&stop)), begin.elapsed()))
        });
        let verdict = answered.recv_timeout(PATIENCE).ok();
        stop.store(true, Ordering::Relaxed);
        verdict
    })
}

/// An operation for the other checkers. For them, the first value is 0.
#[derive(Clone, Debug)]
struct Call(Operation, Stop);

impl Call {
    fn of(history: &History, place: usize, stop: &Stop) -> Self {
        let one = history.operations[place];
        let of = |value: ValueId| ValueId(value.0 ^ history.initial[0].0);
        let action = match one.action {
            Action::Write(value) => Action::Write(of(value)),
            Action::Read(value) => Action::Read(of(value)),
            Action::Swap(from, to) => Action::Swap(of(from), of(to)),
            Action::NoSwap(value) => Action::NoSwap(of(value)),
        };
        Call(Operation { action, ..one }, Arc::clone(stop))
    }

    /// Whether it fits a value, and what it leaves.
    fn applied(&self, value: u32) -> (bool, u32) {
        let (fits, left) = match self.0.action {
            Action::Write(written) => (true, written.0),
            Action::Read(seen) => (seen.0 == value, value),
            Action::Swap(from, to) if from.0 == value => (true, to.0),
            Action::Swap(..) => (self.0.ends.is_none(), value),
            Action::NoSwap(not) => (not.0 != value, value),
        };
        (fits || self.1.load(Ordering::Relaxed), left)
    }
}

/// When each operation is called and returns, with its place. Those of unknown outcome return last.
fn events(history: &History) -> Vec<(u32, bool, usize)> {
    let spans = history.operations.iter().zip(0..);
    let both = spans.flat_map(|(one, place)| {
        [
            (one.begins, false, place),
            (one.ends.unwrap_or(u32::MAX), true, place),
        ]
    });
    let mut events: Vec<_> = both.collect();
    events.sort_unstable();
    events
}

#[derive(Clone)]
struct Register(u32);

impl Specification for Register {
    type State = u32;
    type Operation = Call;

    fn init() -> u32 {
        0
    }

    fn apply(call: &Call, value: &u32) -> (bool, u32) {
        call.applied(*value)
    }
}

impl SequentialSpec for Register {
    type Op = Call;
    type Ret = bool;

    fn invoke(&mut self, call: &Call) -> bool {
        let fits;
        (fits, self.0) = call.applied(self.0);
        fits
    }
}

fn todc(history: &History, stop: Stop) -> bool {
    let event = |(_, is_return, place): (u32, bool, usize)| {
        let call = Call::of(history, place, &stop);
        (
            place,
            if is_return {
                Event::Response(call)
            } else {
                Event::Call(call)
            },
        )
    };
    WGLChecker::<Register>::is_linearizable(Events::from_actions(
        events(history).into_iter().map(event).collect(),
    ))
}

fn stateright(history: &History, stop: Stop) -> bool {
    let mut tester = LinearizabilityTester::new(Register(0));
    for (_, is_return, place) in events(history) {
        let operation = history.operations[place];
        let heard = match is_return {
            false => tester.on_invoke(operation.session, Call::of(history, place, &stop)),
            true if operation.ends.is_some() => tester.on_return(operation.session, true),
            true => continue,
        };
        heard.expect("a session does one thing at a time");
    }
    tester.is_consistent()
}
