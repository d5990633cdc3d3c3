//! Tries several ways to shorten a long proof of a violation, for the promises that ignore real time.
//!
//! A *promise* is a consistency model, such as linearizability.
//! A *proof* is a set of lines of the history's file whose operations no order explains. It is *long* with more than `PROOF_MAX`
//! lines. `Steps` is a budget of work.

use crate::check::linearizable::PROOF_MAX;
use crate::check::reads_from::ReadsFrom;
use crate::check::visible::VisibleWrites;
use crate::proof::evidence;
use crate::proof::minimize::{self, ShortProof};
use crate::{History, KeyId, Operation, Steps, ValueId, Verdict};

/// Whether certainly no order explains some operations.
pub(super) type IsViolated = fn(&[Operation], &[ValueId], &mut Steps) -> bool;

/// Finds operations that no order explains, perhaps more than are needed.
type FindViolation = fn(&[Operation], &[ValueId], &mut Steps) -> Option<Vec<Operation>>;

/// Returns a shorter proof if `verdict` has a long one. `others` are the verdicts on other promises, whose proofs may serve for
/// this one too. The second result says whether every line of the proof is known to be needed.
pub(super) fn fewer_lines(
    history: &History,
    verdict: &Verdict,
    others: &[&Verdict],
    is_violated: IsViolated,
    find_violation: FindViolation,
) -> (Option<ShortProof>, bool) {
    let long_proof = verdict.lines().filter(|lines| lines.len() > PROOF_MAX);
    let Some(long_proof) = long_proof else {
        return (None, true);
    };
    let (operations, initial) = (&history.operations, &history.initial);
    let mut steps = Steps::new(evidence::STEPS / 2);
    let mut is_minimal = long_proof.len() <= minimize::LINES_MAX;
    // Checks a subset, with other initial values for some keys. If a check runs out of steps, a needless line may stay.
    let mut is_violated = |subset: &[Operation], overrides: &[(KeyId, ValueId)]| {
        let mut initial = initial.clone();
        for (key, value) in overrides {
            initial[key.0 as usize] = *value;
        }
        let allowance = evidence::STEPS_PER_ATTEMPT.min(steps.remaining());
        let mut attempt_steps = Steps::new(allowance);
        let is_violated = is_violated(subset, &initial, &mut attempt_steps);
        is_minimal &= !attempt_steps.is_spent();
        steps.spend(allowance - attempt_steps.remaining()) && is_violated
    };
    // The attempts, until one gives a short proof: the proofs of the others, the likeliest writes, the long proof itself, and
    // the whole history.
    let others = others.iter().copied().filter_map(Verdict::lines);
    let found =
        others.filter_map(|lines| minimize::shorter(operations, initial, lines, &mut is_violated));
    let mut best = found.min_by_key(|found| found.lines.len());
    let is_short = |best: &Option<ShortProof>| {
        let lines = best.as_ref().map(|best| best.lines.len());
        lines.is_some_and(|lines| lines <= PROOF_MAX)
    };
    if !is_short(&best) {
        best = shortest(
            best,
            by_likeliest_writes(history, long_proof, &mut is_violated, find_violation),
        );
    }
    if !is_short(&best) {
        let found = minimize::shorter(operations, initial, long_proof, &mut is_violated);
        best = shortest(best, found);
    }
    if !is_short(&best) && operations.len() <= minimize::LINES_MAX {
        // Other lines may break the promise, too, and a proof of that may be shorter.
        let all = evidence::lines(operations);
        best = shortest(
            best,
            by_likeliest_writes(history, &all, &mut is_violated, find_violation),
        );
    }
    let best = best.filter(|found| found.lines.len() < long_proof.len());
    (best, is_minimal)
}

fn shortest(a: Option<ShortProof>, b: Option<ShortProof>) -> Option<ShortProof> {
    let both = a.into_iter().chain(b);
    both.min_by_key(|proof| proof.lines.len())
}

/// Shortens a proof by assuming that each read saw the latest write of its value that it can have seen.
fn by_likeliest_writes(
    history: &History,
    long_proof: &[u32],
    is_violated: &mut minimize::Proves<'_>,
    find_violation: FindViolation,
) -> Option<ShortProof> {
    let in_proof = history.operations.iter();
    let in_proof = in_proof.filter(|op| long_proof.binary_search(&op.line).is_ok());
    let in_proof: Vec<Operation> = in_proof.copied().collect();
    // `ReadsFrom` rewrites the operations so that each write has a value of its own. `restore` undoes that.
    let reads_from = ReadsFrom::new(&in_proof, &history.initial);
    let visible = VisibleWrites::new(&in_proof);
    // A failed `cas` may have seen any other value, so a proof is stronger without one.
    let certain = reads_from.without_failed();
    let find_violation = |operations: &[Operation]| {
        let mut steps = Steps::new(evidence::STEPS_PER_ATTEMPT);
        find_violation(operations, &history.initial, &mut steps)
    };
    let subset = find_violation(&certain).or_else(|| find_violation(&reads_from.operations));
    let lines = subset.map_or_else(|| long_proof.to_vec(), |subset| evidence::lines(&subset));
    // A subset must be a violation with its original values, and also with all other writes that its reads can have seen. In
    // a large proof, the second check would take too long.
    let mut is_violated = |subset: &[Operation], overrides: &[(KeyId, ValueId)]| {
        let overrides = overrides.iter();
        let overrides = overrides.map(|(key, value)| (*key, reads_from.original_value(*value)));
        let overrides: Vec<_> = overrides.collect();
        let subset = reads_from.restore(subset);
        let is_large = in_proof.len() > minimize::LINES_MAX;
        is_violated(&subset, &overrides)
            && (is_large || is_violated(&visible.with_seen(&subset), &[]))
    };
    // If values repeat, these lines alone may have an order in which reads saw other writes. Neighbouring operations can rule
    // that order out, so more and more of them are added.
    let mut radius = 0;
    let found = loop {
        let lines = around(&in_proof, &lines, radius);
        let found = minimize::shorter(
            &reads_from.operations,
            &history.initial,
            &lines,
            &mut is_violated,
        );
        if found.is_some() || lines.len() == long_proof.len() {
            break found?;
        }
        radius = (radius * 4).max(4);
    };
    Some(reads_from.restore_proof(found))
}

/// Returns `lines`, and the lines of the operations that are at most `radius` positions before or after them.
fn around(operations: &[Operation], lines: &[u32], radius: usize) -> Vec<u32> {
    let is_included = |op: &Operation| lines.binary_search(&op.line).is_ok();
    let indices = (0..operations.len()).filter(|index| is_included(&operations[*index]));
    let mut is_near = vec![false; operations.len()];
    for index in indices {
        let end = (index + radius + 1).min(operations.len());
        is_near[index.saturating_sub(radius)..end].fill(true);
    }
    let subset = operations.iter().zip(is_near);
    let subset = subset.filter_map(|(op, is_near)| is_near.then_some(*op));
    evidence::lines(&Vec::from_iter(subset))
}
