//! Finds out which disks held a write, and proves with few records that at least one did all the time.

use smallvec::SmallVec;

use crate::facts::wiped;
use crate::primitives::ids::NodeId;
use crate::promise::Case;
use crate::promise::explain::cause::Missing;
use crate::trace::{Kind, Record, Seq};

/// The time that a disk held a write, or one that supersedes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Holding {
    pub node: NodeId,
    /// If it is a hint: the replica that the hint is for.
    pub home: Option<NodeId>,
    /// Whether the disk held the write itself.
    pub is_itself: bool,
    /// The first record that shows it.
    pub since: Seq,
    /// Usually the same record. If the disk was replaced by a copy with the write, the replacement, because
    /// both are one moment.
    begins: Seq,
    /// The last record which shows that the disk no longer holds it. In between, it may have come back.
    pub until: Option<Seq>,
}

/// All such times for one replica, up to a last record. The search starts at `from` or, without that, at the
/// write's invocation.
pub(crate) fn of_node(
    case: &Case<'_>,
    node: NodeId,
    missing: Missing,
    (from, upto): (Option<Seq>, Seq),
) -> SmallVec<Holding, 2> {
    let from = from.or(case.index.invoked(missing.write)).unwrap_or(Seq(0));
    let partition = case.scenario.partition_of(missing.key);
    let mut holdings: SmallVec<Holding, 2> = SmallVec::new();
    let mut restored: Option<&Record> = None;
    for record in case.of_replica(node, partition, from, Seq(upto.0 + 1)) {
        let (seq, is_itself) = (record.seq, is_of(missing, record));
        if let Kind::Restored { .. } = record.kind {
            restored = Some(record);
        }
        let of_copy = restored.filter(|restored| restored.at == record.at);
        let mut holds = |home: Option<NodeId>| {
            let holding = holdings.iter_mut().find(|holding| holding.home == home);
            match holding {
                Some(holding) => holding.until = None,
                None => holdings.push(Holding {
                    node,
                    home,
                    is_itself,
                    since: seq,
                    begins: of_copy.map_or(seq, |restored| restored.seq),
                    until: None,
                }),
            }
        };
        match record.kind {
            Kind::HintKept { node: on, home, .. } if on == node && is_itself => holds(Some(home)),
            _ if missing.is_held_after(record) == Some(true) => holds(None),
            _ => {
                for holding in &mut holdings {
                    if holding.until.is_none() && holding.ends(missing, record) {
                        holding.until = Some(seq);
                    }
                }
            }
        }
    }
    holdings
}

/// Whether a record is about this write, not about another one that replaced it.
fn is_of(missing: Missing, record: &Record) -> bool {
    match record.kind {
        Kind::Persisted { write, .. } => write == Some(missing.write),
        Kind::Stored { write, .. } | Kind::HintKept { write, .. } => write == missing.write,
        _ => false,
    }
}

impl Holding {
    /// Whether it ends with this record, which concerns its replica.
    fn ends(&self, missing: Missing, record: &Record) -> bool {
        match (record.kind, self.home) {
            (
                Kind::HintGone {
                    node, home, write, ..
                },
                Some(of),
            ) => (node, home, write) == (self.node, of, missing.write),
            (_, Some(_)) => is_wipe(record),
            (_, None) => missing.is_held_after(record) == Some(false),
        }
    }
}

/// Whether a record shows that a disk lost everything.
fn is_wipe(record: &Record) -> bool {
    wiped(&record.kind).is_some()
}

/// The fewest such times that together cover a span without a gap. `first` is one of them. `last` is the node
/// whose disk loses the write in the last record, if there is one.
pub(crate) fn cover(
    case: &Case<'_>,
    missing: Missing,
    span: (Seq, Seq),
    first: Option<Holding>,
    last: Option<NodeId>,
) -> SmallVec<Holding, 2> {
    // With timestamps, a write that supersedes this one may have been made earlier. So if the first search
    // fails, the second looks at the whole run.
    let mut chain = [None, Some(Seq(0))]
        .into_iter()
        .find_map(|since| cover_since(case, missing, since, span, first, last))
        .unwrap_or_default();
    without_detours(case, &mut chain);
    chain
}

/// The same, but only with records from `since` on. `None` if they do not cover the span.
pub(crate) fn cover_since(
    case: &Case<'_>,
    missing: Missing,
    since: Option<Seq>,
    (from, upto): (Seq, Seq),
    first: Option<Holding>,
    last: Option<NodeId>,
) -> Option<SmallVec<Holding, 2>> {
    // If the chain shows that a disk was wiped, only the records from there on can show that it holds the write.
    let of_node = |node, chain: &[Holding]| {
        let mut own = chain.iter().rev().filter(|holding| holding.node == node);
        let wipe = own.find_map(|holding| wipe_at_end(case, holding));
        let from = wipe.map(|wipe| Seq(wipe.0 - 1)).or(since);
        of_node(case, node, missing, (from, upto))
    };
    let mut chain: SmallVec<Holding, 2> = first.into_iter().collect();
    let mut covered = first.map_or(from, |first| lasts(&first).max(from));
    // Most often, the last disk alone held the write all the time.
    let mut others = last.map_or_else(SmallVec::new, |last| of_node(last, &chain));
    let mut are_all = false;
    while covered < upto {
        let mut longest = None;
        for holding in others.iter().filter(|holding| holding.begins <= covered) {
            if longest.is_none_or(|longest| lasts(longest) < lasts(holding)) {
                longest = Some(holding);
            }
        }
        let enough = if are_all { Seq(covered.0 + 1) } else { upto };
        match longest.filter(|longest| lasts(longest) >= enough) {
            Some(longest) => {
                covered = lasts(longest);
                let (node, is_wiped) = (longest.node, wipe_at_end(case, longest).is_some());
                chain.push(*longest);
                if is_wiped && covered < upto {
                    others.retain(|holding| holding.node != node);
                    others.extend(of_node(node, &chain));
                }
            }
            None if are_all => return None,
            None => {
                let nodes = case.scenario.structure.replicas();
                others = nodes.flat_map(|node| of_node(node, &chain)).collect();
                are_all = true;
            }
        }
    }
    Some(chain)
}

/// The record that ends it, if the disk loses everything there.
fn wipe_at_end(case: &Case<'_>, holding: &Holding) -> Option<Seq> {
    let is_one = |until: &Seq| case.record(*until).is_some_and(is_wipe);
    holding.until.filter(is_one)
}

/// When it ended, or the highest number if it has not.
fn lasts(holding: &Holding) -> Seq {
    holding.until.unwrap_or(Seq(u32::MAX))
}

/// If a disk lost everything, it does not matter how it held the write. So several times on that disk become
/// one.
fn without_detours(case: &Case<'_>, chain: &mut SmallVec<Holding, 2>) {
    let mut place = 0;
    while place < chain.len() {
        let node = chain[place].node;
        let wiped = |other: &Holding| other.node == node && wipe_at_end(case, other).is_some();
        if let Some(later) = chain.iter().rposition(wiped).filter(|later| *later > place) {
            chain[place].until = chain[later].until;
            chain.drain(place + 1..=later);
        }
        place += 1;
    }
}
