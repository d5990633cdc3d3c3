//! Explains how one of two conflicting writes was dropped: the sentences, and the records that prove them.
//!
//! A `Seq` is the number of a trace record, and `evidence` collects those that the explanation names. "Done" is a write's
//! acknowledgement. `tr!` translates a text and fills in its placeholders. Its `context` is a note for translators.

use smallvec::SmallVec;
use text::language::sentences;
use text::tr;

use crate::primitives::ids::{NodeId, OpId, Version, WriteId};
use crate::promise::explain::cause::RelativeTo;
use crate::promise::explain::lookups::Lookup;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::missing::origin;
use crate::promise::explain::stale_read::StaleReplicas;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::monitors::no_silent_overwrite::{AckedWrite, Collision, Finding, is_dotted};
use crate::promise::{Context, Promise, Violation};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// One of the two conflicting writes.
struct Side<'a> {
    write: WriteId,
    version: Version,
    invoked: Seq,
    /// The record in which the acknowledgement reached the client.
    acked: Seq,
    /// The name of the client that wrote it.
    writer: &'a str,
    /// The leader or coordinator that acknowledged it, and the record of that.
    acked_by: Option<(NodeId, Seq)>,
}

pub(super) fn explain(finding: &Finding, ctx: &Context<'_>) -> Violation {
    let names = ctx.names();
    let side = |write: AckedWrite| Side {
        write: write.write,
        version: write.version,
        invoked: write.invoked,
        acked: write.acked,
        writer: match ctx.kind(write.acked) {
            Some(Kind::Ended { op, .. }) => names.client(op.client),
            _ => "",
        },
        acked_by: origin(write.version).zip(ctx.index.acknowledged(write.write)),
    };
    let dropped = side(finding.dropped);
    let kept = side(finding.kept);
    let mut evidence = vec![dropped.invoked, dropped.acked, kept.invoked, kept.acked];
    // When and where a replica had both writes.
    let (met_at, node) = match finding.how {
        Collision::Stored { existing, incoming } => {
            evidence.extend([existing, incoming]);
            (incoming, node_of(ctx, incoming))
        }
        Collision::Conflict(seq) => {
            evidence.push(seq);
            (seq, node_of(ctx, seq))
        }
        Collision::Kept => (finding.at, None),
    };
    let by_clock =
        matches!(dropped.version, Version::Stamp { .. }) && !kept.version.wins_by_arrival();
    // `reversed` means that the dropped write began after the kept one had been acknowledged.
    let mut parts = if finding.reversed && by_clock {
        describe_reversal(&dropped, &kept, ctx, &mut evidence)
    } else {
        describe_overlap(&dropped, &kept, finding, ctx, &mut evidence)
    };
    let replica = node.map_or(tr!("the database"), |node| names.node(node));
    parts.push(tr!(
        "At {time} {replica} had both writes, and dropped {lost_write} for {kept_write}, {why}. Nobody was told.",
        time = words::time(ctx.time_of(met_at)),
        lost_write = words::write_label(dropped.write),
        kept_write = words::write_label(kept.write),
        why = winning_rule(&dropped, &kept),
    ));
    Violation::new(
        Promise::NoSilentOverwrite,
        finding.at,
        sorted_unique(evidence),
        tr!(
            "{writer}’s change was dropped, and nobody was told",
            writer = dropped.writer
        ),
        sentences(&parts),
    )
}

/// The clause that names the rule by which `kept` won.
fn winning_rule(dropped: &Side<'_>, kept: &Side<'_>) -> &'static str {
    let [dropped_hash, kept_hash] = [dropped, kept].map(|side| side.version.revision_hash());
    match (dropped.version, kept.version) {
        _ if kept.version.wins_by_arrival() => {
            tr!(context: "follows the write that won, and says why", "which arrived last")
        }
        // A revision is a count of edits, and may have a hash. A deletion has the hash 0.
        _ if dropped_hash == Some(0) && kept_hash > Some(0) => {
            tr!(context: "follows the write that won, and says why", "since an edit wins over a deletion")
        }
        _ if dropped_hash < kept_hash && dropped.version.edits() == kept.version.edits() => {
            tr!(context: "follows the write that won, and says why", "edited as often and with the higher hash")
        }
        (Version::Revision { count: dropped, .. }, Version::Revision { count: kept, .. })
            if dropped == kept =>
        {
            tr!(context: "follows the write that won, and says why", "edited as often and by a leader that comes later in their order")
        }
        (Version::Revision { .. }, _) => {
            tr!(context: "follows the write that won, and says why", "the one that had been edited more often")
        }
        (Version::Dotted { .. }, _) => {
            tr!(context: "follows the write that won, and says why", "which claims to have seen it")
        }
        _ => {
            tr!(context: "follows the write that won, and says why", "which has the later timestamp")
        }
    }
}

/// Explains two writes that overlapped in time.
fn describe_overlap(
    dropped: &Side<'_>,
    kept: &Side<'_>,
    finding: &Finding,
    ctx: &Context<'_>,
    evidence: &mut Vec<Seq>,
) -> Vec<String> {
    let mut sides = [dropped, kept];
    if kept.invoked < dropped.invoked {
        sides.reverse();
    }
    let [first, second] = sides.map(|side| {
        tr!(
            "{who} wrote {write} and heard “done” at {time}",
            who = side.writer,
            write = ctx.describe_write(side.write, side.invoked),
            time = words::time(ctx.time_of(side.acked))
        )
    });
    let client_of = |side: &Side<'_>| ctx.kind(side.acked)?.client();
    let write = words::write_label(dropped.write);
    // `had_seen` means that the writer of the dropped write had seen the kept one.
    let unseen = if !finding.had_seen {
        tr!(context: "two clients and their writes", "neither had seen the other’s.").to_owned()
    } else if client_of(kept) == client_of(dropped) {
        tr!(context: "“it” is a write", "{write} came after it.")
    } else {
        tr!("{who} had not seen {write}.", who = kept.writer)
    };
    let mut parts = vec![words::semicolon(&tr!("{first}, and {second}"), &unseen)];
    if finding.had_seen {
        evidence.extend(had_seen_evidence(dropped, kept, ctx));
    }
    // The rest explains why the node that acknowledged last did not have the other write at that moment.
    let acks = [(dropped, kept), (kept, dropped)]
        .into_iter()
        .filter_map(|(side, other)| Some((side.acked_by?, other)));
    let Some(((node, seq), other)) = acks.max_by_key(|((_, seq), _)| *seq) else {
        return parts;
    };
    let holds_copies = ctx
        .scenario
        .structure
        .copies_of(finding.key)
        .any(|copy| copy == node);
    let missing = MissingWrite {
        write: other.write,
        key: finding.key,
        version: other.version,
    };
    let stale_replicas = StaleReplicas::single(ctx, Lookup { node, seq }, missing);
    // The other write may have arrived by then.
    let has_arrived = stale_replicas.is_on_disk();
    if holds_copies
        && !has_arrived
        && let Some(cause) = stale_replicas.describe_causes(ctx, missing, RelativeTo::LastEvent)
    {
        let write = words::write_label(if other.write == dropped.write {
            kept.write
        } else {
            dropped.write
        });
        parts.push(tr!(
            "When {replica} said “done” to {write} at {time}, {cause}.",
            replica = ctx.names().node(node),
            time = words::time(ctx.time_of(seq))
        ));
        evidence.extend(stale_replicas.evidence());
    }
    parts
}

/// If the writer of `dropped` had seen `kept`, or a write that superseded it: the record of that, the beginning
/// of the operation that it belongs to, and the beginning of the write that was seen.
fn had_seen_evidence(dropped: &Side<'_>, kept: &Side<'_>, ctx: &Context<'_>) -> SmallVec<Seq, 3> {
    let Some(Kind::Invoked {
        op: write_op,
        action: Action::Write { key: write_key, .. },
    }) = ctx.kind(dropped.invoked)
    else {
        return SmallVec::new();
    };
    // If one client wrote both, it knows of the first because it heard “done” for it.
    let is_same_client = |record: &Record| matches!(record.kind, Kind::Ended { op, .. } if op.client == write_op.client);
    if kept.acked < dropped.invoked && ctx.record(kept.acked).is_some_and(is_same_client) {
        return SmallVec::new();
    }
    let end = ctx
        .trace
        .partition_point(|record| record.seq < dropped.invoked);
    let mut earlier = ctx.trace[..end].iter().rev();
    let shows_kept = |write: WriteId, version: Version| {
        // A higher number means that the write began later. A version vector lists by itself what it has
        // seen.
        version.covers(&kept.version) && (is_dotted(version) || write >= kept.write)
    };
    let seen = earlier.find_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } if op.client == write_op.client && key == write_key => {
            let (write, version) = held.write.zip(held.version)?;
            shows_kept(write, version).then_some((record.seq, op, write, version))
        }
        Kind::Ended {
            op,
            outcome: Outcome::Written { version },
        } if op.client == write_op.client => {
            let invoked = invocation_of(ctx, op, record.seq)?;
            let (write, key, _) = ctx.invoked_write(invoked)?;
            (key == write_key && shows_kept(write, version))
                .then_some((record.seq, op, write, version))
        }
        _ => None,
    });
    let Some((seq, op, write, version)) = seen else {
        return SmallVec::new();
    };
    let mut records = SmallVec::from_iter([seq]);
    records.extend(invocation_of(ctx, op, seq));
    if !is_dotted(version) {
        records.extend(ctx.index.invoked(write));
    }
    records
}

/// The invocation of an operation that is open at a record.
fn invocation_of(ctx: &Context<'_>, op: OpId, at: Seq) -> Option<Seq> {
    let end = ctx.trace.partition_point(|record| record.seq < at);
    let mut earlier = ctx.trace[..end].iter().rev();
    let invokes_op = |record: &&Record| matches!(record.kind, Kind::Invoked { op: invoked, .. } if invoked == op);
    earlier.find(invokes_op).map(|record| record.seq)
}

/// Explains why the later write has the earlier timestamp.
fn describe_reversal(
    dropped: &Side<'_>,
    kept: &Side<'_>,
    ctx: &Context<'_>,
    evidence: &mut Vec<Seq>,
) -> Vec<String> {
    let acked_at = ctx.time_of(kept.acked);
    let mut parts = vec![tr!(
        "{who} wrote {write} and heard “done” at {time}. {duration} later {other} wrote {other_write}, but that got \
         the earlier timestamp. {other} heard “done”, too.",
        who = kept.writer,
        write = ctx.describe_write(kept.write, kept.invoked),
        time = words::time(acked_at),
        duration = words::duration(ctx.time_of(dropped.invoked).since_us(acked_at)),
        other = dropped.writer,
        other_write = ctx.describe_write(dropped.write, dropped.invoked),
    )];
    for side in [dropped, kept] {
        let Some((node, acked)) = side.acked_by else {
            continue;
        };
        let Some(skew) = ctx.clock_skew(node, acked) else {
            continue;
        };
        parts.push(words::wrong_clock(ctx.names(), side.write, skew));
        evidence.extend([skew.seq, acked]);
    }
    parts
}

fn node_of(ctx: &Context<'_>, seq: Seq) -> Option<NodeId> {
    match ctx.record(seq) {
        Some(Record {
            kind: Kind::Stored { node, .. } | Kind::Conflict { node, .. },
            ..
        }) => Some(*node),
        _ => None,
    }
}
