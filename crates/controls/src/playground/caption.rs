//! The sentence above the playground. It gives the rule of the mode, until a promise breaks.

use replication::primitives::ids::{Change, Value};
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::trace::{Action, Kind};
use scene::Caption;

use super::{Mode, START, Setup};

/// For how long after the start of a round its first payment is the subject.
const PAYMENT_US: u64 = 1_300_000;

/// What to say at the cursor. `lit` is the violation that is highlighted.
pub fn caption(run: &dyn Run, lit: Option<&AnyViolation>) -> Caption {
    let (headline, text) = match lit {
        Some(violation) => broken(run, violation),
        None => calm(run),
    };
    Caption { headline, text }
}

/// The rule of the mode. Each round begins with what Alice is about to do.
fn calm(run: &dyn Run) -> (String, String) {
    let (round, setup) = (run.scenario(), Setup::of(run.scenario()));
    let (headline, text) = rule(setup);
    if run.now() > START.after_us(PAYMENT_US) || round.structure.keys > 1 {
        return (headline, text);
    }
    let rule = match setup.mode {
        Mode::Leaderless => text,
        _ => headline,
    };
    ("Alice pays $60, and checks her balance.".to_owned(), rule)
}

/// When a write is "done" in this mode.
fn rule(Setup { mode, n, w, r, .. }: Setup) -> (String, String) {
    let (headline, text) = match mode {
        Mode::Async => (
            "“Done” waits for nobody.",
            "Followers get each write later.",
        ),
        Mode::SemiSync if w > 2 => (
            "“Done” waits for some followers.",
            "The others get the write later.",
        ),
        Mode::SemiSync => (
            "“Done” waits for one follower.",
            "Any others get the write later.",
        ),
        Mode::Sync => (
            "“Done” waits for every follower.",
            "The slowest one sets the pace.",
        ),
        Mode::Majority => (
            "“Done” waits for a majority.",
            "The leader counts as one of them.",
        ),
        Mode::MultiLeader => (
            "Each region has its own leader.",
            "Neither waits for the other.",
        ),
        Mode::Other => (
            "“Done” waits for a set of followers.",
            "See “More settings”.",
        ),
        Mode::Leaderless => {
            let (headline, not) = match w + r > n {
                true => ("No leader: reads and writes share a copy.", ""),
                false => ("No leader: a read can miss a write.", "not "),
            };
            let text = format!("W + R = {} is {not}more than N = {n}.", w + r);
            return (headline.to_owned(), text);
        }
    };
    (headline.to_owned(), text.to_owned())
}

/// Who is harmed, and why.
fn broken(run: &dyn Run, violation: &AnyViolation) -> (String, String) {
    let (records, names) = (run.records(), &run.scenario().names);
    let Kind::Saw { op, from, held, .. } = records[violation.at.index()].kind else {
        return (format!("{}.", violation.title), String::new());
    };
    let who = names.client(op.client);
    let mut evidence = violation.evidence.iter();
    let is_payment = evidence.any(|seq| match (records[seq.index()].kind, held.value) {
        (Kind::Invoked { action, .. }, Value::Number(seen)) => matches!(
            action,
            Action::Write { change: Change::Set(Value::Number(written)), .. } if written < seen
        ),
        _ => false,
    });
    let headline = match violation.promise {
        PromiseId::ReadYourWrites if is_payment => format!("{who}’s payment is missing."),
        PromiseId::MonotonicReads => format!("For {who}, time runs backwards."),
        PromiseId::ConsistentPrefix => format!("{who} sees only the answer."),
        PromiseId::Linearizable => format!("{who} sees an old value."),
        _ => format!("{}.", violation.title),
    };
    // A read of two keys may go to two copies.
    let behind = scene::stale_answers(run, violation)
        .next()
        .map_or(from, |(_, node)| node);
    let text = match Setup::of(run.scenario()).mode {
        Mode::Leaderless => "No copy that answered had the write.".to_owned(),
        _ => format!("{} did not have the write yet.", names.node(behind)),
    };
    (headline, text)
}
