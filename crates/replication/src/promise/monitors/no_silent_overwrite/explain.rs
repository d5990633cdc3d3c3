//! Explains how a write was dropped, in records and in words.

use smallvec::SmallVec;
use text::language::sentences;
use text::tr;

use crate::primitives::ids::{NodeId, OpId, Version, WriteId};
use crate::promise::explain::answer::Lacking;
use crate::promise::explain::cause::{Missing, Since};
use crate::promise::explain::evidence::{Look, in_order};
use crate::promise::explain::words;
use crate::promise::monitors::no_silent_overwrite::{Collision, Finding, is_dotted, taken_by};
use crate::promise::{Case, Promise, Violation};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// One of the two writes.
struct Side<'a> {
    write: WriteId,
    version: Version,
    invoked: Seq,
    told: Seq,
    /// The name of the client that wrote it.
    writer: &'a str,
    /// The leader or coordinator that acknowledged it, and the record of that.
    taken: Option<(NodeId, Seq)>,
}

pub(super) fn explain(finding: &Finding, case: &Case<'_>) -> Violation {
    let names = case.names();
    let side = |write, (invoked, told, version)| Side {
        write,
        version,
        invoked,
        told,
        writer: match case.record(told).map(|record| record.kind) {
            Some(Kind::Ended { op, .. }) => names.client(op.client),
            _ => "",
        },
        taken: taken_by(version).zip(case.index.acknowledged(write)),
    };
    let lost = side(finding.dropped, finding.both[0]);
    let kept = side(finding.by, finding.both[1]);
    let mut evidence = vec![lost.invoked, lost.told, kept.invoked, kept.told];
    let (met, node) = match finding.how {
        Collision::Stored { there, came } => {
            evidence.extend([there, came]);
            (came, node_of(case, came))
        }
        Collision::Conflict(seq) => {
            evidence.push(seq);
            (seq, node_of(case, seq))
        }
        Collision::Kept => (finding.at, None),
    };
    let by_clock = matches!(lost.version, Version::Stamp { .. }) && !kept.version.wins_by_arrival();
    let mut told = if finding.reversed && by_clock {
        reversed(&lost, &kept, case, &mut evidence)
    } else {
        overlapped(&lost, &kept, finding, case, &mut evidence)
    };
    let replica = node.map_or(tr!("the database"), |node| names.node(node));
    told.push(tr!(
"At {time} {replica} had both writes, and dropped {lost_write} for {kept_write}, {why}. Nobody was told.",
time = words::moment(case.at(met)),
lost_write = words::chip(lost.write),
kept_write = words::chip(kept.write),
why = why(&lost, &kept),
));
    Violation::new(
        Promise::NoSilentOverwrite,
        finding.at,
        in_order(evidence),
        tr!(
            "{writer}’s change was dropped, and nobody was told",
            writer = lost.writer
        ),
        sentences(&told),
    )
}

/// The rule by which the other write was kept.
fn why(lost: &Side<'_>, kept: &Side<'_>) -> &'static str {
    let hashes = [lost, kept].map(|side| side.version.revision_hash());
    match (lost.version, kept.version) {
        _ if kept.version.wins_by_arrival() => {
            tr!(context: "follows the write that won, and says why", "which arrived last")
        }
        _ if hashes[0] == Some(0) && hashes[1] > Some(0) => {
            tr!(context: "follows the write that won, and says why", "since an edit wins over a deletion")
        }
        _ if hashes[0] < hashes[1] && lost.version.edits() == kept.version.edits() => {
            tr!(context: "follows the write that won, and says why", "edited as often and with the higher hash")
        }
        (Version::Revision { count: lost, .. }, Version::Revision { count: kept, .. })
            if lost == kept =>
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
fn overlapped(
    lost: &Side<'_>,
    kept: &Side<'_>,
    finding: &Finding,
    case: &Case<'_>,
    evidence: &mut Vec<Seq>,
) -> Vec<String> {
    let mut sides = [lost, kept];
    if kept.invoked < lost.invoked {
        sides.reverse();
    }
    let [first, second] = sides.map(|side| {
        tr!(
            "{who} wrote {write} and heard “done” at {time}",
            who = side.writer,
            write = case.write_in_words(side.write, side.invoked),
            time = words::moment(case.at(side.told))
        )
    });
    let client_of = |side: &Side<'_>| case.record(side.told)?.kind.client();
    let write = words::chip(lost.write);
    let unseen = match finding.had_seen {
        true if client_of(kept) == client_of(lost) => {
            tr!(context: "“it” is a write", "{write} came after it.")
        }
        true => tr!("{who} had not seen {write}.", who = kept.writer),
        false => {
            tr!(context: "two clients and their writes", "neither had seen the other’s.").to_owned()
        }
    };
    let mut told = vec![words::semicolon(&tr!("{first}, and {second}"), &unseen)];
    if finding.had_seen {
        evidence.extend(sight(lost, kept, case));
    }
    // Explains what the node that acknowledged last missed at that moment.
    let takens = [(lost, kept), (kept, lost)]
        .into_iter()
        .filter_map(|(side, other)| Some((side.taken?, other)));
    let Some(((node, seq), other)) = takens.max_by_key(|((_, seq), _)| *seq) else {
        return told;
    };
    let holds_copies = case
        .scenario
        .structure
        .copies_of(finding.key)
        .any(|copy| copy == node);
    let missing = Missing {
        write: other.write,
        key: finding.key,
        version: other.version,
    };
    let lacking = Lacking::at(case, Look { node, served: seq }, missing);
    // The other write may have arrived by then.
    let has_come = lacking.is_on_disk();
    if holds_copies
        && !has_come
        && let Some(cause) = lacking.describe_causes(case, missing, Since::JustTold)
    {
        let write = words::chip(if other.write == lost.write {
            kept.write
        } else {
            lost.write
        });
        told.push(tr!(
            "When {replica} said “done” to {write} at {time}, {cause}.",
            replica = case.names().node(node),
            time = words::moment(case.at(seq))
        ));
        evidence.extend(lacking.evidence());
    }
    told
}

/// If the writer of `lost` had seen `kept`, or a write that superseded it: the record of that, the beginning
/// of the operation that it belongs to, and the beginning of the write that was seen.
fn sight(lost: &Side<'_>, kept: &Side<'_>, case: &Case<'_>) -> SmallVec<Seq, 3> {
    let Some(Kind::Invoked {
        op: own,
        action: Action::Write { key: of_key, .. },
    }) = case.record(lost.invoked).map(|record| record.kind)
    else {
        return SmallVec::new();
    };
    // If one client wrote both, it knows of the first because it heard “done” for it.
    let is_own =
        |record: &Record| matches!(record.kind, Kind::Ended { op, .. } if op.client == own.client);
    if kept.told < lost.invoked && case.record(kept.told).is_some_and(is_own) {
        return SmallVec::new();
    }
    let before = case
        .trace
        .partition_point(|record| record.seq < lost.invoked);
    let mut earlier = case.trace[..before].iter().rev();
    let tells = |write: WriteId, version: Version| {
        // A higher number means that the write began later. A version vector lists by itself what it has
        // seen.
        version.covers(&kept.version) && (is_dotted(version) || write >= kept.write)
    };
    let seen = earlier.find_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } if op.client == own.client && key == of_key => {
            let (write, version) = held.write.zip(held.version)?;
            tells(write, version).then_some((record.seq, op, write, version))
        }
        Kind::Ended {
            op,
            outcome: Outcome::Written { version },
        } if op.client == own.client => {
            let begun = begun(case, op, record.seq)?;
            let (write, key, _) = case.write(begun)?;
            (key == of_key && tells(write, version)).then_some((record.seq, op, write, version))
        }
        _ => None,
    });
    let Some((seq, op, write, version)) = seen else {
        return SmallVec::new();
    };
    let mut records = SmallVec::from_iter([seq]);
    records.extend(begun(case, op, seq));
    if !is_dotted(version) {
        records.extend(case.index.invoked(write));
    }
    records
}

/// The invocation of an operation that is open at a record.
fn begun(case: &Case<'_>, op: OpId, at: Seq) -> Option<Seq> {
    let before = case.trace.partition_point(|record| record.seq < at);
    let mut earlier = case.trace[..before].iter().rev();
    let is_it = |record: &&Record| matches!(record.kind, Kind::Invoked { op: of, .. } if of == op);
    earlier.find(is_it).map(|record| record.seq)
}

/// Explains why the later write has the earlier timestamp.
fn reversed(
    lost: &Side<'_>,
    kept: &Side<'_>,
    case: &Case<'_>,
    evidence: &mut Vec<Seq>,
) -> Vec<String> {
    let done = case.at(kept.told);
    let mut told = vec![tr!(
        "{who} wrote {write} and heard “done” at {time}. {duration} later {other} wrote {other_write}, but that got \
         the earlier timestamp. {other} heard “done”, too.",
        who = kept.writer,
        write = case.write_in_words(kept.write, kept.invoked),
        time = words::moment(done),
        duration = words::span(case.at(lost.invoked).since_us(done)),
        other = lost.writer,
        other_write = case.write_in_words(lost.write, lost.invoked),
    )];
    for side in [lost, kept] {
        let Some((node, acked)) = side.taken else {
            continue;
        };
        let Some((seq, by_us)) = case.skew(node, acked) else {
            continue;
        };
        told.push(words::wrong_clock(
            case.names().node(node),
            side.write,
            by_us,
        ));
        evidence.extend([seq, acked]);
    }
    told
}

fn node_of(case: &Case<'_>, seq: Seq) -> Option<NodeId> {
    match case.record(seq) {
        Some(Record {
            kind: Kind::Stored { node, .. } | Kind::Conflict { node, .. },
            ..
        }) => Some(*node),
        _ => None,
    }
}
