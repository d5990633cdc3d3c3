//! Checks the four session guarantees. Each key is judged by the order of its versions.
//!
//! A version is a value that a write installed, or the initial value. Each guarantee is about pairs of
//! versions, where the first must not come later than the second:
//!
//! - read your writes: the session's last acknowledged write, and what it read after that;
//! - monotonic reads: what it read, and what it read later;
//! - monotonic writes: an acknowledged write of the session, and a later write;
//! - writes follow reads: what it had read, and what it wrote after that.
//!
//! A swap is a read and then a write. A write whose outcome is unknown comes before nothing. It comes after
//! others only if somebody saw it or `version_order` has it.
//!
//! If the key has a `version_order`, that is the order ([`given`]), and a value that is not in it has no position.
//! Otherwise the order is derived as far as possible ([`derived`]): the initial value is first, and the value that
//! a swap found precedes the one that it wrote. Real time does not count, because a store with wrong clocks may
//! order writes in another way without breaking anything. With a derived order, `no` means that no possible order
//! keeps the guarantee, and `yes` that every one does. If the operations on the key are linearizable, that order
//! keeps all four guarantees, and the verdict is `yes`. Otherwise it is `unknown`.
//!
//! The two guarantees about writes also reach across keys: whoever has seen a write must see what its session had written, or
//! read, of other keys before. [`pairs`] judges that. That module also judges all four by the times of the writes, if one
//! primary took them all.
//!
//! A guarantee is untested if no session did anything that it is about. The order of writes is untested if
//! nobody read the key and no order is given. Reads that all return nothing don't test monotonic reads.
//! A *swap* is a compare-and-swap. An operation's outcome is *unknown* if it never returned. A `no` has a *proof*: a few lines of
//! the file that break the guarantee. In an `Option<Verdict>`, `None` means untested.

use std::collections::{BTreeMap, BTreeSet};

use crate::check::sessions::pairs::Pairs;
use crate::{Action, History, Operation, Scalar, Steps, ValueId, Verdict};

mod cycles;
mod derived;
mod given;
mod overwritten;
mod pairs;
mod spans;
#[cfg(test)]
mod tests;

/// A proof with at most this many operations is shortened only by trying to leave out one operation at a time.
const TRIED_MAX: usize = 400;
/// The budget for shortening a proof, in operations that are looked at. It is in addition to two checks of all operations.
const WORK_MAX: usize = 1_000_000;

/// One of the four session guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Guarantee {
    ReadYourWrites,
    MonotonicReads,
    MonotonicWrites,
    WritesFollowReads,
}

/// The result for the operations on one key.
#[derive(Clone, Debug, PartialEq, Eq)]
enum KeyVerdict {
    /// No session did anything that the guarantee is about.
    Untested,
    Yes,
    /// These operations, by their indices, show that the guarantee is broken. There may be more than are needed.
    No(Vec<usize>),
    Unknown,
}

/// A version that a session saw or wrote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Mention {
    /// The operation's index.
    operation: usize,
    value: ValueId,
    /// Whether the session wrote the value. If not, it saw it.
    wrote: bool,
    begins: u32,
    /// When the session learnt about the version; `None` if it never did.
    ends: Option<u32>,
}

impl Mention {
    /// Whether the session knew this version before the other operation began.
    fn is_over(&self, other: &Mention) -> bool {
        if self.operation == other.operation {
            // A swap reads before it writes.
            !self.wrote && other.wrote
        } else {
            self.ends.is_some_and(|ends| ends <= other.begins)
        }
    }
}

/// What is known about a history beside its operations.
#[derive(Clone, Copy)]
pub(crate) struct Context {
    /// One primary has installed each write while it was under way.
    pub(crate) has_one_primary: bool,
    /// Another checker has found an order that keeps all four guarantees, and the store may really have used that order.
    pub(crate) is_explained: bool,
    /// Some order of the writes keeps all four guarantees.
    pub(crate) converges: bool,
}

/// Completes `by_key`, the verdict of [`judge`], with what only a session's own order, all keys together, or the times of one
/// primary can show.
pub(crate) fn complete(
    history: &History,
    guarantee: Guarantee,
    by_key: Option<Verdict>,
    context: Context,
    steps: &mut Steps,
) -> Option<Verdict> {
    // A session that reads a value which it has itself overwritten breaks read your writes in any order of the versions.
    if guarantee == Guarantee::ReadYourWrites
        && !context.is_explained
        && !matches!(by_key, Some(Verdict::No(_)))
        && let Some(lines) = overwritten::proof(history)
    {
        return Some(Verdict::No(lines));
    }
    let reaches_across = guarantee.ends_with_write() && history.keys.len() > 1;
    let times_may_help = context.has_one_primary && by_key == Some(Verdict::Unknown);
    if matches!(by_key, Some(Verdict::No(_))) || !(reaches_across || times_may_help) {
        return by_key;
    }
    if context.is_explained {
        let is_tested = by_key.is_some() || pairs::is_tested_across(history, guarantee, steps);
        return is_tested.then_some(Verdict::Yes);
    }
    // The verdict can no longer become `yes`, so this only looks for a violation across keys.
    if by_key == Some(Verdict::Unknown) && !times_may_help {
        let proof = pairs::refute(history, guarantee, context.has_one_primary, steps);
        return Some(proof.err().map_or(Verdict::Unknown, Verdict::No));
    }
    let unbroken = match pairs::judge(history, guarantee, context.has_one_primary, steps) {
        Ok(unbroken) => unbroken,
        Err(lines) => return Some(Verdict::No(lines)),
    };
    // Combines the pairs within a session and those across keys. `Untested < Kept < Open`, so an open pair decides.
    let within = match by_key {
        None => Pairs::Untested,
        Some(Verdict::Unknown) if unbroken.within == Pairs::Open => Pairs::Open,
        Some(_) => Pairs::Kept,
    };
    let across = match unbroken.across {
        Pairs::Open if context.converges => Pairs::Kept,
        across => across,
    };
    match within.max(across) {
        Pairs::Untested => None,
        Pairs::Kept => Some(Verdict::Yes),
        Pairs::Open => Some(Verdict::Unknown),
    }
}

/// Judges one guarantee key by key; `None` if nothing in the history tests it. `linearizable` says which keys are known to be
/// linearizable alone.
pub(crate) fn judge(
    history: &History,
    guarantee: Guarantee,
    linearizable: &[bool],
    steps: &mut Steps,
) -> Option<Verdict> {
    let mut verdict = None;
    for (key, operations) in history.by_key().iter().enumerate() {
        let initial = history.initial[key];
        let order = history.version_order[key].as_deref();
        let is_informative =
            || guarantee != Guarantee::MonotonicReads || rereads_a_value(history, operations);
        if order.is_none() && linearizable[key] {
            // The order that explains these operations also keeps the guarantee.
            let is_observed = operations.iter().any(Operation::is_observation);
            if is_observed && is_tested(operations, guarantee) && is_informative() {
                verdict = verdict.or(Some(Verdict::Yes));
            }
            continue;
        }
        match judge_key(operations, initial, order, guarantee, steps) {
            KeyVerdict::Untested => {}
            KeyVerdict::Yes | KeyVerdict::Unknown if !is_informative() => {}
            KeyVerdict::Yes => verdict = verdict.or(Some(Verdict::Yes)),
            KeyVerdict::No(subset) => {
                let minimal = shrink_proof(operations, subset, &mut |subset| {
                    let judged = judge_key(subset, initial, order, guarantee, steps);
                    matches!(judged, KeyVerdict::No(_))
                });
                return Some(Verdict::No(crate::proof::evidence::lines(&minimal)));
            }
            KeyVerdict::Unknown => verdict = Some(Verdict::Unknown),
        }
    }
    verdict
}

/// Whether a session that saw a value of this key, and not only `null`, read the key twice.
fn rereads_a_value(history: &History, operations: &[Operation]) -> bool {
    let is_value = |value: ValueId| history.values.get(value.0 as usize) != Some(&Scalar::Null);
    let with_a_value = operations
        .iter()
        .filter(|operation| operation.saw().is_some_and(is_value));
    let sessions = BTreeSet::from_iter(with_a_value.map(|operation| operation.session.0));
    rereads(
        operations
            .iter()
            .filter(|operation| sessions.contains(&operation.session.0)),
    )
}

/// Whether a session read a key again after an earlier read of it had returned. The operations are in the order of their start.
pub(crate) fn rereads<'a>(operations: impl Iterator<Item = &'a Operation>) -> bool {
    let mut first_ends = BTreeMap::new();
    operations
        .filter(|operation| operation.saw().is_some())
        .any(|read| {
            let first_end = first_ends
                .entry((read.session.0, read.key.0))
                .or_insert(u32::MAX);
            let is_again = *first_end <= read.begins;
            *first_end = read.ends.unwrap_or(u32::MAX).min(*first_end);
            is_again
        })
}

/// Whether a session did anything that the guarantee is about.
fn is_tested(operations: &[Operation], guarantee: Guarantee) -> bool {
    let seen = operations
        .iter()
        .filter_map(|operation| Some((operation.saw()?, operation.ends)));
    let mut seen: Vec<_> = seen.collect();
    seen.sort_unstable();
    let may_be_seen = |index: usize| {
        let upto = seen.partition_point(|(value, _)| Some(*value) <= operations[index].wrote());
        let last = upto.checked_sub(1).map(|last| seen[last]);
        last.is_some_and(|(value, ends)| {
            Some(value) == operations[index].wrote() && ends >= Some(operations[index].begins)
        })
    };
    sessions(operations, may_be_seen).iter().any(|session| {
        let mut known: Option<Mention> = None;
        session.iter().any(|mention| {
            let is_asked = mention.wrote == guarantee.ends_with_write()
                && known.is_some_and(|known| known.is_over(mention));
            let is_first = known.is_none_or(|known| mention.ends < known.ends);
            if mention.wrote == guarantee.starts_from_write() && mention.ends.is_some() && is_first
            {
                known = Some(*mention);
            }
            is_asked
        })
    })
}

fn judge_key(
    operations: &[Operation],
    initial: ValueId,
    order: Option<&[ValueId]>,
    guarantee: Guarantee,
    steps: &mut Steps,
) -> KeyVerdict {
    match order {
        Some(order) => given::judge(operations, initial, order, guarantee),
        None => derived::judge(operations, initial, guarantee, steps),
    }
}

/// Leaves out operations that are not needed, one after another.
fn shrink_proof(
    operations: &[Operation],
    mut subset: Vec<usize>,
    proves: &mut dyn FnMut(&[Operation]) -> bool,
) -> Vec<Operation> {
    subset.sort_unstable();
    subset.dedup();
    let mut kept: Vec<Operation> = subset.iter().map(|index| operations[*index]).collect();
    if !proves(&kept) {
        kept = operations.to_vec();
    }
    // Of a long proof, this tries to leave out many operations at a time. That costs little more than to judge them.
    let mut chunk = if kept.len() > TRIED_MAX {
        kept.len().div_ceil(2)
    } else {
        1
    };
    let mut work = kept.len() * 2 + WORK_MAX;
    while chunk > 0 {
        let mut end = kept.len();
        while end > 0 {
            let begin = end.saturating_sub(chunk);
            let mut without = kept.clone();
            without.drain(begin..end);
            let Some(left) = work.checked_sub(without.len()) else {
                return kept;
            };
            work = left;
            if proves(&without) {
                kept = without;
            }
            end = begin;
        }
        chunk /= 2;
    }
    kept
}

impl Guarantee {
    /// Whether the earlier version is one that the session wrote. If not, it is one that the session saw.
    fn starts_from_write(self) -> bool {
        matches!(self, Guarantee::ReadYourWrites | Guarantee::MonotonicWrites)
    }

    /// Whether the later version is one that the session wrote. If not, it is one that the session saw.
    fn ends_with_write(self) -> bool {
        matches!(
            self,
            Guarantee::MonotonicWrites | Guarantee::WritesFollowReads
        )
    }
}

/// What each session saw and wrote, in its order. A swap first sees and then writes. A write of unknown outcome is
/// included only if `installed` says that it took effect.
fn sessions(operations: &[Operation], installed: impl Fn(usize) -> bool) -> Vec<Vec<Mention>> {
    let mut sessions: Vec<Vec<Mention>> = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        let session = operation.session.0 as usize;
        if sessions.len() <= session {
            sessions.resize(session + 1, Vec::new());
        }
        let mention = |value: ValueId, wrote: bool| Mention {
            operation: index,
            value,
            wrote,
            begins: operation.begins,
            ends: operation.ends,
        };
        let saw = operation.saw();
        sessions[session].extend(saw.map(|value| mention(value, false)));
        if let Some(value) = operation.wrote()
            && (operation.ends.is_some() || installed(index))
        {
            sessions[session].push(mention(value, true));
        }
    }
    sessions
}

/// The versions that a session knew before it did something.
#[derive(Default)]
struct Known {
    /// Versions of operations that may not have returned yet.
    open: Vec<Mention>,
    /// Versions that the session has learnt about since the last call of `before`.
    new: Vec<Mention>,
}

impl Known {
    /// The versions that the session has learnt about since the last call, before `next` began.
    fn before(&mut self, next: &Mention) -> &[Mention] {
        self.new.clear();
        let (open, new) = (&mut self.open, &mut self.new);
        open.retain(|mention| {
            let is_over = mention.is_over(next);
            if is_over {
                new.push(*mention);
            }
            !is_over
        });
        &self.new
    }
}

/// The value that a successful swap found.
fn swapped(operation: &Operation) -> Option<ValueId> {
    match operation.action {
        Action::Swap(from, _) if operation.ends.is_some() => Some(from),
        _ => None,
    }
}
