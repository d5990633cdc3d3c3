//! Compares the judge with `todc-utils` and with Stateright's tester, on histories like those of Jepsen: one register, five
//! clients and values, and a fifth of the outcomes unknown. Every second history has a wrong read.
//!
//! `others OPERATIONS HISTORIES` prints one line of JSON, with the milliseconds of each for all histories.

// A benchmark needs the wall clock. Nothing else here may read it.
#![allow(clippy::disallowed_types)]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{env, thread};

use history::{Action, Budget, Consistency, History, Judge, Operation, ValueId, Verdict};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action as Event, History as Events};
use todc_utils::specifications::Specification;
use trials::Random;

/// After this time for one history, another checker is stopped. So its total is a lower bound.
const PATIENCE: Duration = Duration::from_millis(500);

fn main() {
    let number = |place| env::args().nth(place).and_then(|text| text.parse().ok());
    let (operations, count) = (number(1).unwrap_or(100), number(2).unwrap_or(20));
    let texts = (0..count).map(|seed| lines(seed.into(), operations));
    let histories: Vec<History> = texts
        .map(|text| history::read(text.as_bytes()).expect("a history"))
        .collect();
    let ours = |promises: &[Consistency]| {
        let begin = Instant::now();
        let judge = |history| {
            Judge::new(history, Budget::default())
                .only(promises)
                .report()
        };
        let reports: Vec<_> = histories.iter().map(judge).collect();
        (begin.elapsed().as_secs_f64() * 1e3, reports)
    };
    let ((alone_ms, reports), (all_ms, _)) =
        (ours(&[Consistency::Linearizable]), ours(Consistency::ALL));
    let theirs = |checker: fn(&History, Stop) -> bool| {
        let (begin, mut stopped) = (Instant::now(), 0);
        for (history, report) in histories.iter().zip(&reports) {
            match patiently(|stop| checker(history, stop)) {
                Some(is_kept) => assert_eq!(is_kept, report.linearizable == Verdict::Yes),
                None => stopped += 1,
            }
        }
        format!(
            r#"{{"ms":{:.1},"stopped":{stopped}}}"#,
            begin.elapsed().as_secs_f64() * 1e3
        )
    };
    println!(
        r#"{{"alone_ms":{alone_ms:.2},"all_ms":{all_ms:.2},"todc":{},"stateright":{}}}"#,
        theirs(todc),
        theirs(stateright)
    );
}

/// A history in JSON Lines. After an unknown outcome, a client goes on as a new session.
fn lines(seed: u64, operations: u32) -> String {
    let mut random = Random::of(seed);
    let (mut text, mut held, mut sessions) =
        (r#"{"initial":{"x":0}}"#.to_owned(), 0, [0, 1, 2, 3, 4]);
    let mut is_faulty = seed % 2 == 1;
    for place in 0..operations {
        // Each operation takes effect at a multiple of 100, and all times differ.
        let client = place % 5;
        let invoke = 100 * (place + 2 - random.below(3)) - 10 - client + 100;
        let returns = 100 * (place + 2 + random.below(3)) + 10 + client + 100;
        let (kind, one, other) = (random.below(3), random.below(5), random.below(5));
        let is_unknown = kind > 0 && random.percent(30);
        let takes_effect = !is_unknown || random.percent(50);
        let (fields, left) = match kind {
            0 if place > operations / 2 && std::mem::take(&mut is_faulty) => (
                format!(r#""read","value":{}"#, (held + 1 + one % 4) % 5),
                held,
            ),
            0 => (format!(r#""read","value":{held}"#), held),
            1 => (format!(r#""write","value":{one}"#), one),
            _ => (
                format!(r#""cas","from":{one},"to":{other},"ok":{}"#, held == one),
                if held == one { other } else { held },
            ),
        };
        held = if takes_effect { left } else { held };
        let session = &mut sessions[client as usize];
        let returns = if is_unknown {
            "null".to_owned()
        } else {
            returns.to_string()
        };
        text += &format!(
            "\n{{\"session\":{session},\"key\":\"x\",\"op\":{fields},\"invoke\":{invoke},\"return\":{returns}}}"
        );
        *session += 5 * u32::from(is_unknown);
    }
    text
}

/// Once this is set, the register accepts everything, so that a search ends.
type Stop = Arc<AtomicBool>;

/// The verdict of another checker; `None` if it was stopped.
fn patiently(checker: impl FnOnce(Stop) -> bool + Send) -> Option<bool> {
    let stop = Stop::default();
    let (answer, answered) = std::sync::mpsc::channel();
    thread::scope(|scope| {
        scope.spawn(|| answer.send(checker(Arc::clone(&stop))));
        let verdict = answered.recv_timeout(PATIENCE).ok();
        stop.store(true, Ordering::Relaxed);
        verdict
    })
}

/// An operation for the other checkers.
#[derive(Clone, Debug)]
struct Call(Operation, Stop);

impl Call {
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

/// The first value: `null` comes before 0 in a history's values.
const FIRST: ValueId = ValueId(1);

#[derive(Clone)]
struct Register(u32);

impl Specification for Register {
    type State = u32;
    type Operation = Call;

    fn init() -> u32 {
        FIRST.0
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
        let call = Call(history.operations[place], Arc::clone(&stop));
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
    let mut tester = LinearizabilityTester::new(Register(FIRST.0));
    for (_, is_return, place) in events(history) {
        let operation = history.operations[place];
        let heard = match is_return {
            false => tester.on_invoke(operation.session, Call(operation, Arc::clone(&stop))),
            true if operation.ends.is_some() => tester.on_return(operation.session, true),
            true => continue,
        };
        heard.expect("a session does one thing at a time");
    }
    tester.is_consistent()
}
