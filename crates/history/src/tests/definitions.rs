//! Shared by the tests: small random histories, and the definitions of the promises, written for clarity and not for
//! speed.

use std::ops::Range;

use test_support::Random;

use crate::{Action, History, KeyId, Operation, Scalar, SessionId, ValueId, Verdict};

/// The properties of a random history.
#[derive(Clone, Copy)]
pub(crate) struct Sort {
    pub(crate) operations: (u32, u32),
    pub(crate) sessions: u32,
    pub(crate) keys: u32,
    /// How many different values there are; 0 if every write has a value of its own.
    pub(crate) values: u32,
    pub(crate) unknown_percent: u32,
    pub(crate) swap_percent: u32,
    /// How often an operation sees an arbitrary value.
    pub(crate) wild_percent: u32,
}

impl Sort {
    /// Each case gives another kind of small history.
    pub(crate) fn of(case: u64, operations: (u32, u32)) -> Self {
        let pick = |place: u64, of: &[u32]| of[(case / place % of.len() as u64) as usize];
        Sort {
            operations,
            sessions: pick(1, &[2, 3, 3, 4]),
            keys: pick(3, &[1, 2, 1]),
            values: pick(7, &[0, 0, 2, 3]),
            unknown_percent: pick(11, &[0, 15, 40]),
            swap_percent: pick(13, &[0, 0, 25, 60]),
            wild_percent: pick(17, &[5, 20, 50]),
        }
    }
}

/// A random history. Operations mostly see the last write, by some order.
pub(crate) fn random_history(random: &mut Random, sort: Sort) -> History {
    let count = random.between(sort.operations.0, sort.operations.1);
    let mut clocks = vec![0; sort.sessions as usize];
    let mut fresh = 0;
    let mut operations: Vec<Operation> = Vec::new();
    for line in 0..count {
        let session = random.below(sort.sessions);
        let clock = &mut clocks[session as usize];
        let begins = *clock + random.below(4);
        let ends = begins + random.below(5);
        *clock = ends;
        let is_unknown = random.percent(sort.unknown_percent);
        let mut value = || {
            if sort.values > 0 {
                return ValueId(random.below(sort.values));
            }
            fresh += 1;
            ValueId(fresh)
        };
        let (one, other) = (value(), value());
        let action = match random.below(100) {
            percent if percent < sort.swap_percent => Action::Swap(one, other),
            percent if percent % 2 == 0 => Action::Write(one),
            _ => Action::Read(one),
        };
        operations.push(Operation {
            line: line + 2,
            session: SessionId(session),
            key: KeyId(random.below(sort.keys)),
            action,
            begins,
            ends: (!is_unknown).then_some(ends),
        });
    }
    operations.sort_by_key(Operation::sort_key);
    for place in 0..operations.len() {
        let reader = operations[place];
        let written = operations.iter().filter(|other| {
            other.key == reader.key
                && other.line != reader.line
                && other.wrote().is_some()
                && (random.percent(sort.wild_percent)
                    || reader.ends.is_none_or(|ends| other.begins <= ends))
        });
        let written: Vec<ValueId> = written.filter_map(Operation::wrote).collect();
        let back = random.below(3) as usize;
        let seen = match written.len().checked_sub(back + 1) {
            _ if random.percent(sort.wild_percent) && !written.is_empty() => {
                written[random.below(written.len() as u32) as usize]
            }
            Some(place) => written[place],
            None => ValueId(0),
        };
        match &mut operations[place].action {
            Action::Read(value) => *value = seen,
            action @ Action::Swap(..) if reader.ends.is_some() && random.percent(40) => {
                *action = Action::NoSwap(seen);
            }
            Action::Swap(from, _) => *from = seen,
            _ => {}
        }
    }
    operations.retain(|operation| {
        operation.ends.is_some() || !matches!(operation.action, Action::Read(_))
    });
    History {
        sessions: (0..sort.sessions)
            .map(|session| session.to_string())
            .collect(),
        keys: (0..sort.keys).map(|key| key.to_string()).collect(),
        values: (0..=fresh.max(sort.values))
            .map(|value| Scalar::Text(value.to_string()))
            .collect(),
        initial: vec![ValueId(0); sort.keys as usize],
        version_order: vec![None; sort.keys as usize],
        operations,
        unanswered_reads: 0,
        doubts: Vec::new(),
        unused: crate::Unused::default(),
    }
}

/// The same history by a clock that ticks only once in this many units of time. So many times touch
/// or are equal.
pub(crate) fn by_coarse_clock(mut history: History, units: u32) -> History {
    for operation in &mut history.operations {
        operation.begins /= units;
        operation.ends = operation.ends.map(|ends| ends / units);
    }
    history.operations.sort_by_key(Operation::sort_key);
    history
}

/// The same history with every two sessions joined into one, which may then overlap with itself.
pub(crate) fn by_pairs(mut history: History) -> History {
    for operation in &mut history.operations {
        operation.session.0 /= 2;
    }
    history
}

/// The history reduced to these lines.
pub(crate) fn only(history: &History, lines: &[u32]) -> History {
    let mut only = history.clone();
    only.operations
        .retain(|operation| lines.contains(&operation.line));
    only
}

/// What a key holds after an operation that finds `value`; `None` if it can't have found that.
fn after(action: Action, value: ValueId) -> Option<ValueId> {
    match action {
        Action::Write(value) => Some(value),
        Action::Read(seen) => (seen == value).then_some(value),
        Action::Swap(from, to) => (from == value).then_some(to),
        Action::NoSwap(not) => (not != value).then_some(value),
    }
}

/// Whether one order of all operations explains them and respects real time. In one session, an operation
/// also precedes those that begin at the moment when it returns.
pub(crate) fn is_linearizable(history: &History) -> bool {
    let precedes = |one: &Operation, other: &Operation| {
        let has_returned = one.ends.is_some_and(|ends| ends <= other.begins);
        one.ends.is_some_and(|ends| ends < other.begins) || is_before(one, other) && has_returned
    };
    let mut left = history.operations.clone();
    extends(&mut left, &mut history.initial.clone(), &precedes)
}

/// Whether one order of all operations that respects each session's explains them.
pub(crate) fn is_sequential(history: &History) -> bool {
    let mut left = history.operations.clone();
    extends(&mut left, &mut history.initial.clone(), &is_before)
}

/// Session order: by invocation, return and line. An unknown outcome comes before nothing, and is placed as
/// if it had taken no time.
fn is_before(one: &Operation, other: &Operation) -> bool {
    let place = |of: &Operation| (of.begins, of.ends.unwrap_or(of.begins), of.line);
    one.session == other.session && one.ends.is_some() && place(one) < place(other)
}

fn extends(
    left: &mut Vec<Operation>,
    values: &mut Vec<ValueId>,
    precedes: &dyn Fn(&Operation, &Operation) -> bool,
) -> bool {
    if left.iter().all(|operation| operation.ends.is_none()) {
        return true;
    }
    for place in 0..left.len() {
        let next = left[place];
        let key = next.key.0 as usize;
        let is_first = !left.iter().any(|other| precedes(other, &next));
        if is_first && let Some(value) = after(next.action, values[key]) {
            left.remove(place);
            let held = std::mem::replace(&mut values[key], value);
            let extended = extends(left, values, precedes);
            values[key] = held;
            left.insert(place, next);
            if extended {
                return true;
            }
        }
    }
    false
}

/// Whether a history is causally convergent, by definition. There must be an order of all operations, and for each
/// operation a set of earlier ones that happened before it. This set has what its session did before, and everything
/// that happened before its members. Each operation must have found the value that the last of its set had left.
pub(crate) fn is_causal(history: &History) -> bool {
    arbitrates(history, &mut Vec::new())
}

/// `order` has the operations so far. Each comes with what happened before it, as bits of places in that order.
fn arbitrates(history: &History, order: &mut Vec<(usize, u32)>) -> bool {
    let is_placed = |place: usize, order: &[(usize, u32)]| order.iter().any(|(o, _)| *o == place);
    let operations = &history.operations;
    let mut unplaced = (0..operations.len()).filter(|place| !is_placed(*place, order));
    if unplaced.all(|place| operations[place].ends.is_none()) {
        return true;
    }
    for place in (0..operations.len())
        .filter(|place| !is_placed(*place, order))
        .collect::<Vec<_>>()
    {
        let next = &operations[place];
        let mut needs = 0_u32;
        let mut is_possible = true;
        for (other, operation) in operations.iter().enumerate() {
            if is_before(operation, next) {
                match order.iter().position(|(placed, _)| *placed == other) {
                    Some(at) => needs |= 1 << at,
                    None => is_possible = false,
                }
            }
        }
        if !is_possible {
            continue;
        }
        for past in 0..1_u32 << order.len() {
            let is_closed = (order.iter().enumerate())
                .all(|(at, (_, its))| past >> at & 1 == 0 || its & !past == 0);
            if past & needs != needs || !is_closed {
                continue;
            }
            let mut value = history.initial[next.key.0 as usize];
            for (at, (other, _)) in order.iter().enumerate() {
                if past >> at & 1 == 1 && operations[*other].key == next.key {
                    value = operations[*other].wrote().unwrap_or(value);
                }
            }
            if after(next.action, value).is_some() {
                order.push((place, past));
                let found = arbitrates(history, order);
                order.pop();
                if found {
                    return true;
                }
            }
        }
    }
    false
}

/// Whether a history is one of a causal memory, by definition. Each operation that found a value saw some write of it. These pairs
/// and the order of each session must leave each session an order of all writes in which it finds what it saw.
pub(crate) fn is_causal_memory(history: &History) -> bool {
    sees(history, &mut Vec::new())
}

/// `seen` has, for the first operations, the place of the write that each saw. `None` is the initial value, or nothing.
fn sees(history: &History, seen: &mut Vec<Option<usize>>) -> bool {
    let operations = &history.operations;
    let Some(next) = operations.get(seen.len()) else {
        return has_views(history, seen);
    };
    let of_key = (0..operations.len()).filter(|other| operations[*other].key == next.key);
    let writes = of_key.filter(|other| {
        let fits = |value| after(next.action, value).is_some();
        !matches!(next.action, Action::Write(_)) && operations[*other].wrote().is_some_and(fits)
    });
    writes.map(Some).chain([None]).any(|write| {
        seen.push(write);
        let is_found = sees(history, seen);
        seen.pop();
        is_found
    })
}

fn has_views(history: &History, seen: &[Option<usize>]) -> bool {
    let (operations, all) = (&history.operations, 0..seen.len());
    // An operation of unknown outcome happened if somebody saw it.
    let happened =
        |place: &usize| operations[*place].ends.is_some() || seen.contains(&Some(*place));
    let mut pasts = vec![0_u32; seen.len()];
    for _ in all.clone() {
        for place in all.clone().filter(happened) {
            for other in all.clone() {
                if is_before(&operations[other], &operations[place]) || seen[place] == Some(other) {
                    pasts[place] |= pasts[other] | 1 << other;
                }
            }
        }
    }
    // All reads of a transaction are at one place of their session's order.
    let steps = operations.chunk_by(Operation::is_same_transaction);
    let mut begin = 0;
    let steps = steps.map(|step| {
        begin += step.len();
        begin - step.len()..begin
    });
    let steps: Vec<Range<usize>> = steps.filter(|step| happened(&step.start)).collect();
    // Nobody has heard the answer to an operation of unknown outcome, so it is a session of its own.
    let owner = |place: usize| {
        (
            operations[place].session,
            operations[place].ends.is_none().then_some(place),
        )
    };
    let mut owners: Vec<_> = all.map(owner).collect();
    owners.sort_unstable();
    owners.dedup();
    owners.into_iter().all(|viewer| {
        let fits = |place: usize, last: Option<usize>| {
            let one = &operations[place];
            let is_initial = after(one.action, history.initial[one.key.0 as usize]).is_some();
            let is_blind = owner(place) != viewer || matches!(one.action, Action::Write(_));
            is_blind || seen[place] == last && (last.is_some() || is_initial)
        };
        let mut lasts = vec![None; history.keys.len()];
        is_view(operations, &steps, &pasts, &fits, 0, &mut lasts)
    })
}

/// Whether the steps that are not yet `placed` have an order. `lasts` has the last write to each key.
fn is_view(
    operations: &[Operation],
    steps: &[Range<usize>],
    pasts: &[u32],
    fits: &dyn Fn(usize, Option<usize>) -> bool,
    placed: u32,
    lasts: &mut [Option<usize>],
) -> bool {
    let key = |place: usize| operations[place].key.0 as usize;
    let mut left = steps
        .iter()
        .filter(|step| placed >> step.start & 1 == 0)
        .peekable();
    left.peek().is_none()
        || left.any(|step| {
            let mut placed = placed;
            let is_next = step.clone().all(|place| {
                let is_ready = pasts[place] & !placed == 0 && fits(place, lasts[key(place)]);
                placed |= 1 << place;
                is_ready
            });
            let (first, last) = (step.start, lasts[key(step.start)]);
            lasts[key(first)] = operations[first].wrote().map(|_| first).or(last);
            let is_found = is_next && is_view(operations, steps, pasts, fits, placed, lasts);
            lasts[key(first)] = last;
            is_found
        })
}

/// The same history in which some reads are transactions that read a second key, too.
pub(crate) fn with_transactions(random: &mut Random, mut history: History) -> History {
    let all = std::mem::take(&mut history.operations);
    for one in &all {
        history.operations.push(*one);
        let key = KeyId((one.key.0 + 1) % history.keys.len() as u32);
        if matches!(one.action, Action::Read(_)) && random.percent(80) {
            let earlier = all
                .iter()
                .filter(|other| other.key == key && Some(other.begins) <= one.ends);
            let values = earlier
                .filter_map(Operation::wrote)
                .rev()
                .chain([ValueId(0)]);
            let values: Vec<ValueId> = values.take(2).collect();
            let action = Action::Read(values[random.below(values.len() as u32) as usize]);
            history.operations.push(Operation {
                key,
                action,
                ..*one
            });
        }
    }
    history
}

/// How often a judge gave each verdict on histories that a definition decides.
#[derive(Debug, Default)]
pub(crate) struct Agreement {
    pub(crate) yes: u32,
    pub(crate) no: u32,
    pub(crate) unknown: u32,
}

impl Agreement {
    /// Compares a judge with a definition, and checks that its proofs are true alone.
    pub(crate) fn check(
        &mut self,
        history: &History,
        is_kept: &dyn Fn(&History) -> bool,
        judge: &dyn Fn(&History) -> Verdict,
    ) {
        let verdict = judge(history);
        match &verdict {
            Verdict::Yes => self.yes += 1,
            Verdict::No(_) => self.no += 1,
            Verdict::Unknown => self.unknown += 1,
        }
        match verdict {
            Verdict::Yes => {
                assert!(is_kept(history), "yes of {:#?}", history.operations)
            }
            Verdict::No(lines) => {
                assert!(!is_kept(history), "no of {:#?}", history.operations);
                assert!(!lines.is_empty() && lines.is_sorted(), "{lines:?}");
                let alone = only(history, &lines);
                assert_eq!(alone.operations.len(), lines.len());
                assert!(!is_kept(&alone), "{lines:?} of {:#?}", history.operations);
                let again = judge(&alone);
                assert!(
                    matches!(again, Verdict::No(_)),
                    "{lines:?} of {:#?}",
                    history.operations
                );
            }
            Verdict::Unknown => {}
        }
    }
}

/// A store under faults. It has one copy of the data and many sessions, each with one operation after another.
#[derive(Clone, Copy)]
pub(crate) struct Store {
    pub(crate) operations: u32,
    pub(crate) sessions: u32,
    pub(crate) keys: u32,
    /// As in [`Sort`].
    pub(crate) values: u32,
    pub(crate) unknown_percent: u32,
    pub(crate) swap_percent: u32,
    /// How many reads in ten thousand return an old value.
    pub(crate) stale: u32,
}

/// A history of such a store. It is linearizable unless a read was stale.
pub(crate) fn stored(seed: u64, store: Store) -> History {
    let mut random = Random::of(seed);
    let mut clocks = vec![0; store.sessions as usize];
    let mut operations: Vec<(u32, Operation)> = Vec::new();
    for line in 0..store.operations {
        // The session that is free first goes next.
        let session = (0..store.sessions)
            .min_by_key(|s| clocks[*s as usize])
            .unwrap();
        let clock = &mut clocks[session as usize];
        let begins = *clock + random.below(20);
        let ends = begins + random.between(1, 100);
        *clock = ends + 1;
        let is_unknown = random.percent(store.unknown_percent);
        let effect = match is_unknown {
            false => random.between(begins, ends),
            // It takes effect at any later time, or never.
            true if random.percent(50) => begins + random.below(2000),
            true => u32::MAX,
        };
        let one = match store.values {
            0 => ValueId(line + 1),
            values => ValueId(random.below(values)),
        };
        let action = match random.below(100) {
            percent if percent < store.swap_percent => Action::Swap(one, one),
            percent if percent % 2 == 0 => Action::Write(one),
            _ => Action::Read(one),
        };
        let operation = Operation {
            line: line + 1,
            session: SessionId(session),
            key: KeyId(random.below(store.keys)),
            action,
            begins,
            ends: (!is_unknown).then_some(ends),
        };
        operations.push((effect, operation));
    }
    operations.sort_by_key(|(effect, operation)| (*effect, operation.line));
    let mut held = vec![vec![ValueId(0)]; store.keys as usize];
    for (_, operation) in &mut operations {
        let held = &mut held[operation.key.0 as usize];
        let now = held[held.len() - 1];
        match &mut operation.action {
            Action::Write(value) => held.push(*value),
            Action::Read(value) if random.below(10_000) < store.stale => {
                *value = held[held.len().saturating_sub(30)];
            }
            Action::Read(value) => *value = now,
            Action::Swap(from, to) if random.percent(60) => {
                *from = now;
                held.push(*to);
            }
            action => {
                let Action::Swap(from, to) = *action else {
                    continue;
                };
                // The operation only guesses which value is there.
                let guess = ValueId(if store.values > 0 {
                    random.below(store.values)
                } else {
                    0
                });
                *action = match guess == now {
                    false if operation.ends.is_some() => Action::NoSwap(guess),
                    false => Action::Swap(guess, to),
                    true => {
                        held.push(to);
                        Action::Swap(now, to)
                    }
                };
                let _ = from;
            }
        }
    }
    let mut operations: Vec<Operation> = operations.into_iter().map(|(_, o)| o).collect();
    operations.retain(|o| o.ends.is_some() || !matches!(o.action, Action::Read(_)));
    operations.sort_by_key(Operation::sort_key);
    History {
        sessions: (0..store.sessions)
            .map(|session| session.to_string())
            .collect(),
        keys: (0..store.keys).map(|key| key.to_string()).collect(),
        values: (0..store.values.max(store.operations + 1))
            .map(|value| Scalar::Text(value.to_string()))
            .collect(),
        initial: vec![ValueId(0); store.keys as usize],
        version_order: vec![None; store.keys as usize],
        operations,
        unanswered_reads: 0,
        doubts: Vec::new(),
        unused: crate::Unused::default(),
    }
}
