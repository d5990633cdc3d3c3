//! Finds the intervals in which disks held a write, and a short chain of them that proves that some disk held it all the time.
//!
//! Intervals are given by record numbers ([`Seq`]). `missing` is always the write in question. A *hint* is a write that a node keeps
//! for another replica. A disk is *wiped* if it is lost, or replaced by a backup.

use smallvec::SmallVec;

use crate::facts::wiped_node;
use crate::primitives::ids::NodeId;
use crate::promise::Context;
use crate::promise::explain::missing::MissingWrite;
use crate::trace::{Kind, Record, Seq};

/// An interval in which a disk held a write, or one that supersedes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Holding {
    pub node: NodeId,
    /// If the disk held it as a hint: the replica that the hint is for.
    pub hint_for: Option<NodeId>,
    /// Whether the disk held the write itself, not one that supersedes it.
    pub is_exact_write: bool,
    /// The first record that shows the write on the disk.
    pub since: Seq,
    /// Where the interval begins: at `since`, unless the write came with a restored disk. Then it is the `Restored` record, which
    /// comes earlier in the same moment.
    begins: Seq,
    /// The record that ended the interval, or `None` if the disk still holds the write. If the write went and came back, this is the
    /// last such record.
    pub until: Option<Seq>,
}

/// The intervals of one replica, up to the record `upto`. The search starts at `from`, or else at the write's invocation.
pub(crate) fn holdings_on(
    ctx: &Context<'_>,
    node: NodeId,
    missing: MissingWrite,
    (from, upto): (Option<Seq>, Seq),
) -> SmallVec<Holding, 2> {
    let from = from.or(ctx.index.invoked(missing.write)).unwrap_or(Seq(0));
    let partition = ctx.scenario.partition_of(missing.key);
    let mut holdings: SmallVec<Holding, 2> = SmallVec::new();
    let mut restored: Option<&Record> = None;
    for record in ctx.replica_records(node, partition, from, Seq(upto.0 + 1)) {
        let (seq, is_exact_write) = (record.seq, is_about(missing, record));
        if let Kind::Restored { .. } = record.kind {
            restored = Some(record);
        }
        let restored_now = restored.filter(|restored| restored.at == record.at);
        let mut mark_held = |hint_for: Option<NodeId>| {
            let holding = holdings
                .iter_mut()
                .find(|holding| holding.hint_for == hint_for);
            match holding {
                Some(holding) => holding.until = None,
                None => holdings.push(Holding {
                    node,
                    hint_for,
                    is_exact_write,
                    since: seq,
                    begins: restored_now.map_or(seq, |restored| restored.seq),
                    until: None,
                }),
            }
        };
        match record.kind {
            Kind::HintKept {
                node: keeper, home, ..
            } if keeper == node && is_exact_write => mark_held(Some(home)),
            _ if missing.is_held_after(record) == Some(true) => mark_held(None),
            _ => {
                for holding in &mut holdings {
                    if holding.until.is_none() && holding.is_ended_by(missing, record) {
                        holding.until = Some(seq);
                    }
                }
            }
        }
    }
    holdings
}

/// Whether a record is about this write, not about another one that replaced it.
fn is_about(missing: MissingWrite, record: &Record) -> bool {
    match record.kind {
        Kind::Persisted { write, .. } => write == Some(missing.write),
        Kind::Stored { write, .. } | Kind::HintKept { write, .. } => write == missing.write,
        _ => false,
    }
}

impl Holding {
    /// Whether the interval ends with this record, which concerns its replica.
    fn is_ended_by(&self, missing: MissingWrite, record: &Record) -> bool {
        match (record.kind, self.hint_for) {
            (
                Kind::HintGone {
                    node, home, write, ..
                },
                Some(hint_for),
            ) => (node, home, write) == (self.node, hint_for, missing.write),
            (_, Some(_)) => is_wipe(record),
            (_, None) => missing.is_held_after(record) == Some(false),
        }
    }
}

/// Whether a record shows that a disk lost everything.
fn is_wipe(record: &Record) -> bool {
    wiped_node(&record.kind).is_some()
}

/// The fewest intervals that cover `span` without a gap, starting with `first` if given. `last_node` is the node whose disk
/// loses the write at the end of the span, if there is one.
pub(crate) fn covering_chain(
    ctx: &Context<'_>,
    missing: MissingWrite,
    span: (Seq, Seq),
    first: Option<Holding>,
    last_node: Option<NodeId>,
) -> SmallVec<Holding, 2> {
    // With timestamps, a write that supersedes this one may have been made earlier. So if the first search
    // fails, the second looks at the whole run.
    let (from_invocation, from_start_of_run) = (None, Some(Seq(0)));
    let mut chain = [from_invocation, from_start_of_run]
        .into_iter()
        .find_map(|since| covering_chain_since(ctx, missing, since, span, first, last_node))
        .unwrap_or_default();
    merge_wiped(ctx, &mut chain);
    chain
}

/// Like [`covering_chain`], but only with records from `since` on. `None` if they do not cover the span.
pub(crate) fn covering_chain_since(
    ctx: &Context<'_>,
    missing: MissingWrite,
    since: Option<Seq>,
    (from, upto): (Seq, Seq),
    first: Option<Holding>,
    last_node: Option<NodeId>,
) -> Option<SmallVec<Holding, 2>> {
    // If the chain already shows that this node's disk was wiped, its search starts at the wipe.
    let holdings_of = |node, chain: &[Holding]| {
        let mut on_node = chain.iter().rev().filter(|holding| holding.node == node);
        let wipe = on_node.find_map(|holding| wipe_at_end(ctx, holding));
        let from = wipe.map(|wipe| Seq(wipe.0 - 1)).or(since);
        holdings_on(ctx, node, missing, (from, upto))
    };
    let mut chain: SmallVec<Holding, 2> = first.into_iter().collect();
    let mut covered = first.map_or(from, |first| end_of(&first).max(from));
    // Most often, the last disk alone held the write all the time.
    let mut candidates =
        last_node.map_or_else(SmallVec::new, |last_node| holdings_of(last_node, &chain));
    let mut has_all_nodes = false;
    // Greedy: of the intervals that begin within the covered part, takes the one that ends last.
    while covered < upto {
        let mut longest = None;
        for holding in candidates
            .iter()
            .filter(|holding| holding.begins <= covered)
        {
            if longest.is_none_or(|longest| end_of(longest) < end_of(holding)) {
                longest = Some(holding);
            }
        }
        let required_end = if has_all_nodes {
            Seq(covered.0 + 1)
        } else {
            upto
        };
        match longest.filter(|longest| end_of(longest) >= required_end) {
            Some(longest) => {
                covered = end_of(longest);
                let (node, is_wiped) = (longest.node, wipe_at_end(ctx, longest).is_some());
                chain.push(*longest);
                if is_wiped && covered < upto {
                    candidates.retain(|holding| holding.node != node);
                    candidates.extend(holdings_of(node, &chain));
                }
            }
            None if has_all_nodes => return None,
            None => {
                let nodes = ctx.scenario.structure.replicas();
                candidates = nodes.flat_map(|node| holdings_of(node, &chain)).collect();
                has_all_nodes = true;
            }
        }
    }
    Some(chain)
}

/// The record that ends an interval, if the disk loses everything there.
fn wipe_at_end(ctx: &Context<'_>, holding: &Holding) -> Option<Seq> {
    let is_wiped = |until: &Seq| ctx.record(*until).is_some_and(is_wipe);
    holding.until.filter(is_wiped)
}

/// The end of an interval, or the highest record number if it is open.
fn end_of(holding: &Holding) -> Seq {
    holding.until.unwrap_or(Seq(u32::MAX))
}

/// Merges the intervals of a disk that is later wiped into one, because then it does not matter how the disk held the write.
fn merge_wiped(ctx: &Context<'_>, chain: &mut SmallVec<Holding, 2>) {
    let mut index = 0;
    while index < chain.len() {
        let node = chain[index].node;
        let wiped = |other: &Holding| other.node == node && wipe_at_end(ctx, other).is_some();
        if let Some(later) = chain.iter().rposition(wiped).filter(|later| *later > index) {
            chain[index].until = chain[later].until;
            chain.drain(index + 1..=later);
        }
        index += 1;
    }
}
