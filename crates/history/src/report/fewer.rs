//! Proofs with fewer lines, for the promises that know no real time.

use crate::check::chosen::Chosen;
use crate::check::linearizable::PROOF_MAX;
use crate::check::possible::Possible;
use crate::proof::evidence;
use crate::proof::minimize::{self, Shorter};
use crate::{History, KeyId, Operation, Steps, ValueId, Verdict};

/// Whether certainly no order explains some operations.
pub(super) type IsNo = fn(&[Operation], &[ValueId], &mut Steps) -> bool;

/// Operations that no order explains, perhaps with more than are needed.
type Reason = fn(&[Operation], &[ValueId], &mut Steps) -> Option<Vec<Operation>>;

/// A shorter proof, if the given one has too many lines. It uses lines of that proof or of other verdicts. The second
/// result says whether every line is known to be needed.
pub(super) fn fewer_lines(
    history: &History,
    verdict: &Verdict,
    others: &[&Verdict],
    is_no: IsNo,
    reason: Reason,
) -> (Option<Shorter>, bool) {
    let long = verdict.lines().filter(|lines| lines.len() > PROOF_MAX);
    let Some(long) = long else {
        return (None, true);
    };
    let (operations, initial) = (&history.operations, &history.initial);
    let mut steps = Steps::new(evidence::STEPS / 2);
    let mut is_least = long.len() <= minimize::LINES_MAX;
    let mut is_no = |some: &[Operation], first: &[(KeyId, ValueId)]| {
        let mut initial = initial.clone();
        for (key, value) in first {
            initial[key.0 as usize] = *value;
        }
        let given = evidence::STEPS_EACH.min(steps.left());
        let mut own = Steps::new(given);
        let is_no = is_no(some, &initial, &mut own);
        is_least &= !own.is_spent();
        steps.take(given - own.left()) && is_no
    };
    let others = others.iter().copied().filter_map(Verdict::lines);
    let found =
        others.filter_map(|lines| minimize::shorter(operations, initial, lines, &mut is_no));
    let mut best = found.min_by_key(|found| found.lines.len());
    let is_short = |best: &Option<Shorter>| {
        let lines = best.as_ref().map(|best| best.lines.len());
        lines.is_some_and(|lines| lines <= PROOF_MAX)
    };
    if !is_short(&best) {
        best = shortest(best, by_choice(history, long, &mut is_no, reason));
    }
    if !is_short(&best) {
        let found = minimize::shorter(operations, initial, long, &mut is_no);
        best = shortest(best, found);
    }
    if !is_short(&best) && operations.len() <= minimize::LINES_MAX {
        // Other lines may break the promise, too, and a proof of that may be shorter.
        let all = evidence::lines(operations);
        best = shortest(best, by_choice(history, &all, &mut is_no, reason));
    }
    let best = best.filter(|found| found.lines.len() < long.len());
    (best, is_least)
}

fn shortest(one: Option<Shorter>, other: Option<Shorter>) -> Option<Shorter> {
    let both = one.into_iter().chain(other);
    both.min_by_key(|proof| proof.lines.len())
}

/// A proof in which each operation saw the latest write that it can have seen.
fn by_choice(
    history: &History,
    long: &[u32],
    is_no: &mut minimize::Proves<'_>,
    reason: Reason,
) -> Option<Shorter> {
    let in_proof = history.operations.iter();
    let in_proof = in_proof.filter(|one| long.binary_search(&one.line).is_ok());
    let in_proof: Vec<Operation> = in_proof.copied().collect();
    let chosen = Chosen::of(&in_proof, &history.initial);
    let possible = Possible::of(&in_proof);
    // A failed `cas` may have seen any other value, so a proof is stronger without one.
    let sure = chosen.without_failed();
    let reason = |of: &[Operation]| {
        let mut steps = Steps::new(evidence::STEPS_EACH);
        reason(of, &history.initial, &mut steps)
    };
    let some = reason(&sure).or_else(|| reason(&chosen.operations));
    let lines = some.map_or_else(|| long.to_vec(), |some| evidence::lines(&some));
    // In a large history, it would take too long to look for all writes that can have been seen.
    let mut is_no = |some: &[Operation], first: &[(KeyId, ValueId)]| {
        let first = first.iter();
        let first = first.map(|(key, value)| (*key, chosen.value(*value)));
        let first: Vec<_> = first.collect();
        let some = chosen.back(some);
        let is_large = in_proof.len() > minimize::LINES_MAX;
        is_no(&some, &first) && (is_large || is_no(&possible.with_seen(&some), &[]))
    };
    // With few different values, other choices may explain these lines, though not the whole proof. Then operations
    // that happened at about the same time can rule them out.
    let mut near = 0;
    let found = loop {
        let lines = around(&in_proof, &lines, near);
        let found = minimize::shorter(&chosen.operations, &history.initial, &lines, &mut is_no);
        if found.is_some() || lines.len() == long.len() {
            break found?;
        }
        near = (near * 4).max(4);
    };
    Some(chosen.proof(found))
}

/// These lines, and those of the operations that are at most `near` places before or after them.
fn around(operations: &[Operation], lines: &[u32], near: usize) -> Vec<u32> {
    let is_in = |one: &Operation| lines.binary_search(&one.line).is_ok();
    let places = (0..operations.len()).filter(|place| is_in(&operations[*place]));
    let mut is_near = vec![false; operations.len()];
    for place in places {
        let upto = (place + near + 1).min(operations.len());
        is_near[place.saturating_sub(near)..upto].fill(true);
    }
    let some = operations.iter().zip(is_near);
    let some = some.filter_map(|(one, is_near)| is_near.then_some(*one));
    evidence::lines(&Vec::from_iter(some))
}
