//! Checks linearizability: whether one order of all operations explains their results, and respects real time and each
//! session's own order.
//!
//! Usually keys can be judged one by one, because linearizability is local. If all values written to a key
//! differ and there are no swaps, [`zones`] decide in O(n log n). Otherwise [`descent`] looks for an order, and if it
//! finds none, [`frontier`] decides.
//!
//! A coarse clock makes this harder. Several sessions may return from one operation and begin the next at the same moment (they
//! take a *turn*). Then no [`timeline`] has exactly the right order, and each key may be linearizable alone but not all
//! together. In that case a stricter timeline can prove a `yes`, and a looser one a `no`. If neither does, the search for
//! sequential consistency decides, restricted to real time.
//! A *timeline* puts all invocations and returns in one order. A *swap* is a compare-and-swap. A *proof* of a violation is a few
//! lines of the history's file that no order explains. `Steps` is the remaining budget of work.

use crate::check::linearizable::states::Misfit;
use crate::check::linearizable::timeline::{OPEN, Span, Timeline, Turns};
use crate::check::{Decision, sequential};
use crate::proof::evidence::{self, Closure};
use crate::{Action, History, KeyId, Operation, Steps, ValueId, Verdict, by_key};

mod descent;
mod frontier;
mod states;
mod suffix;
#[cfg(test)]
mod tests;
mod timeline;
mod zones;

/// The result for the operations on a key, by one timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum KeyVerdict {
    /// A linearization, as indices of the operations.
    Yes(Vec<usize>),
    /// No linearization exists, not even for the operations that begin before this position of the timeline.
    No(u32),
    /// The budget was too small.
    Unknown,
}

/// The result for a history.
pub(crate) struct Linearizable {
    /// The verdict on all keys.
    pub(crate) verdict: Verdict,
    /// For a `yes`, the operations' lines in an order that proves it.
    pub(crate) order: Vec<u32>,
    /// For each key, whether its own operations are known to be linearizable.
    pub(crate) explained: Vec<bool>,
    /// For a `no`, the proof.
    pub(crate) proof: Option<Proof>,
}

/// A few lines that prove a violation.
#[derive(Clone)]
pub(crate) struct Proof {
    /// Line numbers in the file.
    pub(crate) lines: Vec<u32>,
    /// What was true before them, if they do not go back to the start.
    pub(crate) before: Option<StartState>,
    /// Set to the violated key if the lines prove the violation whatever value that key held before them.
    pub(crate) any_start_for: Option<KeyId>,
    /// The swaps that found a value whose writer the proof leaves out, because it does not matter who wrote that value.
    pub(crate) found: Vec<Operation>,
}

impl Proof {
    fn new(lines: Vec<u32>, before: Option<StartState>) -> Self {
        Proof {
            lines,
            before,
            any_start_for: None,
            found: Vec::new(),
        }
    }
}

/// The state at the start of a proof that begins in the middle of the history, and the operation that no order can then explain.
#[derive(Clone)]
pub(crate) struct StartState {
    pub(crate) key: KeyId,
    /// The value that the key held when the proof begins.
    pub(crate) value: ValueId,
    /// The line that wrote that value; `None` for the initial value.
    pub(crate) left_by: Option<u32>,
    /// The operation that fits nowhere.
    pub(crate) misfit: Operation,
    /// The values that the key can have held when that operation took effect.
    pub(crate) possible: Vec<ValueId>,
}

/// Judges all keys. The first `no` gives the evidence.
pub(crate) fn judge(history: &History, steps: &mut Steps) -> Linearizable {
    let mut verdict = Verdict::Yes;
    let mut explained = Vec::new();
    let mut violation = None;
    let mut orders = Vec::new();
    for (operations, initial) in history.by_key().iter().zip(&history.initial) {
        let found = find(operations, *initial, steps);
        explained.push(matches!(found, Found::Yes(_)));
        match found {
            Found::Yes(order) => orders.push(order),
            Found::No(suspects) if !matches!(verdict, Verdict::No(_)) => {
                let proof = proof(operations, &suspects, *initial);
                verdict = Verdict::No(proof.lines.clone());
                violation = Some(proof);
            }
            Found::Unknown if verdict == Verdict::Yes => verdict = Verdict::Unknown,
            _ => {}
        }
    }
    let Decision { verdict, order } = match verdict {
        Verdict::Yes => combine_keys(history, orders, steps),
        _ => verdict.into(),
    };
    Linearizable {
        verdict,
        order,
        explained,
        proof: violation,
    }
}

/// The result for the operations on a key, after all timelines were tried.
enum Found {
    /// A linearization, as indices of the operations.
    Yes(Vec<usize>),
    /// No linearization exists. The operations at these indices may be the reason, the likeliest first.
    No(Vec<usize>),
    /// The budget was too small.
    Unknown,
}

/// How many sessions are tried as the only one whose order counts at a moment: see [`Turns::Only`].
const TURNS_MAX: usize = 16;

// An attempt that may be inconclusive gets the remaining budget divided by one of these, so that later searches have some.

/// A timeline that has one of several orders in which sessions take turns, which can only prove a `yes`.
const ALL_TURNS_DIVISOR: u64 = 4;
/// A timeline in which the turns of only one session count, which can only prove a `no`.
const ONE_TURN_DIVISOR: u64 = 8;
/// The [`descent`], which can only prove a `yes`.
const DESCENT_DIVISOR: u64 = 8;

/// Judges the operations on a key.
fn find(operations: &[Operation], initial: ValueId, steps: &mut Steps) -> Found {
    let timeline = Timeline::new(operations, Turns::All);
    // `turns` is the largest number of sessions that take a turn at one moment.
    let is_exact = timeline.turns <= 1;
    let allowance = if is_exact {
        steps.remaining()
    } else {
        steps.remaining() / ALL_TURNS_DIVISOR
    };
    match with_budget(allowance, steps, |steps| {
        judge_key(operations, &timeline, initial, steps)
    }) {
        KeyVerdict::Yes(order) => return Found::Yes(order),
        KeyVerdict::No(position) if is_exact => return Found::No(suspects(&timeline, position)),
        KeyVerdict::Unknown if is_exact => return Found::Unknown,
        _ => {}
    }
    // The strict timeline has not decided. Tries looser ones, in which the turns of only one session count.
    for turn in 0..timeline.turns.min(TURNS_MAX) {
        let timeline = Timeline::new(operations, Turns::Only(turn));
        let allowance = steps.remaining() / ONE_TURN_DIVISOR;
        if let KeyVerdict::No(position) = with_budget(allowance, steps, |steps| {
            judge_key(operations, &timeline, initial, steps)
        }) {
            return Found::No(suspects(&timeline, position));
        }
    }
    // The search looks up a key's initial value by the number of the key.
    let key = operations.first().map_or(0, |op| op.key.0 as usize);
    match sequential::in_time(operations, &vec![initial; key + 1], steps) {
        sequential::Found::Yes(order) => {
            let mut indices: Vec<_> = operations.iter().map(|op| op.line).zip(0..).collect();
            indices.sort_unstable();
            let index = |line: &u32| indices[indices.partition_point(|(other, _)| other < line)].1;
            Found::Yes(order.iter().map(index).collect())
        }
        sequential::Found::No(_) => Found::No((0..operations.len()).rev().collect()),
        sequential::Found::Unknown => Found::Unknown,
    }
}

/// Judges all keys together. Each is linearizable alone, by its entry of `orders`.
fn combine_keys(history: &History, orders: Vec<Vec<usize>>, steps: &mut Steps) -> Decision {
    let operations = &history.operations;
    if let [order] = orders.as_slice() {
        return Decision::yes(order.iter().map(|index| operations[*index].line).collect());
    }
    let timeline = Timeline::new(operations, Turns::All);
    if timeline.turns <= 1 {
        return merge_orders(operations, &timeline, orders);
    }
    // By one timeline without equal times for all keys, they can be judged one by one.
    let mut retimed = operations.clone();
    for (operation, Span { begins, ends }) in retimed.iter_mut().zip(&timeline.spans) {
        operation.begins = *begins;
        operation.ends = operation.ends.map(|_| *ends);
    }
    let keys = by_key(&retimed, history.keys.len());
    let orders = keys.iter().zip(&history.initial).map(|(of_key, initial)| {
        let timeline = Timeline::new(of_key, Turns::All);
        let given = steps.remaining() / ALL_TURNS_DIVISOR;
        match with_budget(given, steps, |steps| {
            judge_key(of_key, &timeline, *initial, steps)
        }) {
            KeyVerdict::Yes(order) => Some(order),
            KeyVerdict::No(_) | KeyVerdict::Unknown => None,
        }
    });
    if let Some(orders) = orders.collect() {
        return merge_orders(operations, &timeline, orders);
    }
    match sequential::in_time(operations, &history.initial, steps) {
        sequential::Found::Yes(order) => Decision::yes(order),
        sequential::Found::Unknown => Verdict::Unknown.into(),
        sequential::Found::No(_) => {
            let mut steps = Steps::new(evidence::STEPS);
            let mut proves = |subset: &[Operation]| {
                sequential::in_time(subset, &history.initial, &mut steps).is_violated()
            };
            Verdict::No(evidence::minimal_lines(operations, operations, &mut proves)).into()
        }
    }
}

/// One order from those of all keys. Each operation takes effect as early as its invocation and its key's order allow.
fn merge_orders(
    operations: &[Operation],
    timeline: &Timeline,
    orders: Vec<Vec<usize>>,
) -> Decision {
    let mut indices = vec![Vec::new(); orders.len()];
    for (index, operation) in operations.iter().enumerate() {
        indices[operation.key.0 as usize].push(index);
    }
    let mut all = Vec::new();
    for (order, indices) in orders.into_iter().zip(indices) {
        let mut moment = 0;
        for index in order.into_iter().map(|of_key| indices[of_key]) {
            moment = timeline.spans[index].begins.max(moment);
            all.push((moment, operations[index].line));
        }
    }
    all.sort_by_key(|(moment, _)| *moment);
    Decision::yes(all.into_iter().map(|(_, line)| line).collect())
}

/// Runs `work` with at most `given` steps, and charges what it used to `steps`.
fn with_budget<T>(given: u64, steps: &mut Steps, work: impl FnOnce(&mut Steps) -> T) -> T {
    let mut allowance = Steps::new(given);
    let done = work(&mut allowance);
    steps.spend(given - allowance.remaining());
    done
}

/// Judges the operations on a key by a timeline.
fn judge_key(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> KeyVerdict {
    let has_unique_writes = has_unique_writes(operations, initial);
    let descend = |steps: &mut Steps| descent::order(operations, timeline, initial, steps);
    if !has_unique_writes
        && let Some(order) = with_budget(steps.remaining() / DESCENT_DIVISOR, steps, descend)
    {
        return KeyVerdict::Yes(order);
    }
    match first_unwritten_read(operations, timeline, initial) {
        Some(position) => KeyVerdict::No(position),
        None if has_unique_writes => zones::judge(operations, timeline, initial),
        None => frontier::judge(operations, timeline, initial, steps),
    }
}

/// No order explains the operations that began up to this position. Returns those that may be the reason,
/// the likeliest first.
fn suspects(timeline: &Timeline, position: u32) -> Vec<usize> {
    // An operation that began later can't be the reason. The one that ended last is the likeliest.
    let mut order: Vec<usize> = (0..timeline.spans.len())
        .filter(|operation| timeline.spans[*operation].begins <= position)
        .collect();
    order.sort_unstable_by_key(|operation| {
        let Span { begins, ends } = timeline.spans[*operation];
        std::cmp::Reverse(if ends == OPEN { begins } else { ends })
    });
    order
}

/// How many operations a proof should have at most.
pub(crate) const PROOF_MAX: usize = 10;

/// A few lines that prove the violation, either alone or with what was true before them.
fn proof(operations: &[Operation], order: &[usize], initial: ValueId) -> Proof {
    let from_the_start = || Proof::new(proof_from_the_start(operations, order, initial), None);
    if has_unique_writes(operations, initial) {
        return from_the_start();
    }
    let timelines = (0..TURNS_MAX).map(|turn| Timeline::new(operations, Turns::Only(turn)));
    let timelines = (0..)
        .zip(timelines)
        .take_while(|(turn, timeline)| *turn < timeline.turns.max(1));
    let found = timelines.into_iter().find_map(|(_, timeline)| {
        let misfit = states::misfit(operations, &timeline, initial)?;
        Some((timeline, misfit))
    });
    // A proof that needs no explanation of what was before is better. But with a lock it would go back to the start.
    let closure = Closure::with_real_time(operations);
    let is_near = found
        .as_ref()
        .is_none_or(|(_, misfit)| closure.is_few(operations, misfit.operation, PROOF_MAX));
    let whole = is_near.then(from_the_start);
    let is_short = |proof: &Proof| proof.lines.len() <= PROOF_MAX;
    if let Some(whole) = whole.as_ref().filter(|whole| is_short(whole)) {
        return whole.clone();
    }
    let since =
        found.and_then(|(timeline, misfit)| proof_since(operations, &timeline, &misfit, initial));
    if let Some((lines, before)) = since {
        return Proof::new(lines, Some(before));
    }
    let suffix_proof = suffix::proof(operations, order, initial);
    if let Some(suffix_proof) = suffix_proof
        .as_ref()
        .filter(|suffix_proof| is_short(suffix_proof))
    {
        return suffix_proof.clone();
    }
    let whole = whole.unwrap_or_else(from_the_start);
    let is_shorter = |suffix_proof: &Proof| suffix_proof.lines.len() < whole.lines.len();
    suffix_proof.filter(is_shorter).unwrap_or(whole)
}

/// A proof that begins at a moment, if one is short enough.
fn proof_since(
    operations: &[Operation],
    timeline: &Timeline,
    misfit: &Misfit,
    initial: ValueId,
) -> Option<(Vec<u32>, StartState)> {
    let mut best: Option<(Vec<u32>, StartState)> = None;
    for since in misfit.beginnings(operations, timeline) {
        // If the value is the initial one of the file, the lines need no other first line.
        let is_first = since.value == initial;
        let mut steps = Steps::new(evidence::STEPS_PER_ATTEMPT);
        if best.is_some() && !is_first
            || !matches!(
                find(&since.operations, since.value, &mut steps),
                Found::No(_)
            )
        {
            continue;
        }
        let mut order: Vec<usize> = (0..since.operations.len()).collect();
        order.sort_unstable_by_key(|index| {
            let operation = &since.operations[*index];
            std::cmp::Reverse(operation.ends.unwrap_or(operation.begins))
        });
        let lines = proof_from_the_start(&since.operations, &order, since.value);
        if lines.len() > PROOF_MAX {
            // Proofs that begin earlier are only longer.
            break;
        }
        let before = StartState {
            key: operations[misfit.operation].key,
            value: since.value,
            left_by: since.left_by.map(|index| operations[index].line),
            misfit: operations[misfit.operation],
            possible: misfit.possible.clone(),
        };
        best = Some((lines, before));
        if is_first {
            break;
        }
    }
    best
}

/// A few lines that prove the violation alone.
fn proof_from_the_start(operations: &[Operation], order: &[usize], initial: ValueId) -> Vec<u32> {
    let closure = Closure::with_real_time(operations);
    let mut steps = Steps::new(evidence::STEPS);
    let smallest = evidence::smallest(operations, order, &closure, &mut |subset| {
        // If an attempt takes too long, it stays undecided. Another one is likelier to give a quick proof.
        let given = evidence::STEPS_PER_ATTEMPT.min(steps.remaining());
        let mut allowance = Steps::new(given);
        let found = find(subset, initial, &mut allowance);
        let has_budget = steps.spend(given - allowance.remaining() + subset.len() as u64);
        has_budget.then_some(matches!(found, Found::No(_)))
    });
    evidence::lines(&smallest)
}

/// Whether zones can decide: there are no swaps, and all written values differ.
fn has_unique_writes(operations: &[Operation], initial: ValueId) -> bool {
    let mut written = vec![initial];
    for operation in operations {
        match operation.action {
            Action::Write(value) => written.push(value),
            Action::Read(_) => {}
            Action::Swap(..) | Action::NoSwap(_) => return false,
        }
    }
    written.sort_unstable();
    written.array_windows().all(|[a, b]| a != b)
}

/// The first moment at which an operation saw a value that nobody could have written by then.
fn first_unwritten_read(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
) -> Option<u32> {
    let mut first: Vec<(ValueId, u32)> = vec![(initial, 0)];
    for (operation, span) in operations.iter().zip(&timeline.spans) {
        first.extend(operation.wrote().map(|value| (value, span.begins)));
    }
    first.sort_unstable();
    let seen = operations.iter().zip(&timeline.spans);
    let unexplained = seen.filter_map(|(operation, span)| {
        let value = operation.saw()?;
        let index = first.partition_point(|(other, _)| *other < value);
        let is_explained = first
            .get(index)
            .is_some_and(|(other, begins)| *other == value && *begins < span.ends);
        (!is_explained).then_some(span.ends)
    });
    unexplained.min()
}
