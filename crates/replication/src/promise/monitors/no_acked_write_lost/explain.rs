//! Explains how an acknowledged write was lost, in records and in words.

use smallvec::SmallVec;
use text::language::sentences;
use text::tr;

use crate::primitives::ids::{NodeId, Version, WriteId};
use crate::promise::explain::answer::Lacking;
use crate::promise::explain::cause::{Missing, Since};
use crate::promise::explain::evidence::{Look, in_order};
use crate::promise::explain::holdings::{Holding, cover, cover_since, of_node};
use crate::promise::explain::words;
use crate::promise::monitors::no_acked_write_lost::{Acked, Finding, Gap};
use crate::promise::sessions::Again;
use crate::promise::{Case, Promise, Violation};
use crate::trace::{Kind, Record, Seq};

pub(super) fn violation(case: &Case<'_>, finding: &Finding, gaps: &[Gap]) -> Violation {
    let Finding {
        acked,
        at,
        promoted,
        older,
    } = *finding;
    let mut evidence = vec![acked.invoked, acked.ended, at];
    evidence.extend(acked.again.map(|again| again.seq));
    let mut sentence = String::new();
    if let Some(Record {
        kind: Kind::Ended { op, .. },
        ..
    }) = case.record(acked.ended)
    {
        let (who, time) = (
            case.names().client(op.client),
            words::moment(case.at(acked.ended)),
        );
        let (write, sent_again) = (
            case.write_in_words(acked.write, acked.invoked),
            Again::retry_clause(acked.again),
        );
        let said = Acknowledgement::of(case, &acked);
        evidence.extend(said.map(|said| said.seq));
        let heard = match said {
            Some(said) => tr!(
                "{who} heard “done” for {write} at {time} from {replica}",
                write = words::appended(&write, &sent_again),
                replica = case.names().node(said.node)
            ),
            None => tr!("{who} heard “done” for {write}{sent_again} at {time}"),
        };
        let mut lost = Lost {
            upto: at,
            acked,
            missing: Missing {
                write: acked.write,
                key: acked.key,
                version: acked.version,
            },
            said,
            at,
            back: None,
        };
        let mut told = Vec::new();
        for gap in gaps
            .iter()
            .filter(|gap| gap.write == acked.write && gap.since >= acked.ended)
        {
            let before = Lost {
                at: gap.since,
                upto: gap.since,
                ..lost
            };
            told.extend(before.with_its_disks(case, &heard, &mut evidence));
            told.push(in_a_message(case, gap, at, &mut evidence));
            lost.back = Some(gap.until);
        }
        let rests = |record: &Record| matches!(record.kind, Kind::Rested { .. });
        if older.is_some() || case.record(at).is_some_and(rests) {
            lost.upto = lost.ceased(case);
        }
        told.extend(match (promoted, lost.back) {
            (Some(promoted), None) => lost.to_a_leader(case, &heard, promoted, &mut evidence),
            (None, back) if back != Some(at) => lost.with_its_disks(case, &heard, &mut evidence),
            _ => Vec::from_iter(
                took_over(case, at, acked.write).map(|clause| words::full_stop(&clause)),
            ),
        });
        told.extend(older.map(|older| lost.an_older_value(case, older, &mut evidence)));
        sentence = sentences(&told);
    }
    Violation::new(
        Promise::NoAckedWriteLost,
        at,
        in_order(evidence),
        match promoted {
            Some(_) => tr!("“Done”, but the new leader does not have it"),
            None => tr!("“Done”, but no disk has it"),
        }
        .to_owned(),
        sentence,
    )
}

/// What became of the message that had the write during a gap. The write is lost from the record `lost` on.
fn in_a_message(case: &Case<'_>, gap: &Gap, lost: Seq, evidence: &mut Vec<Seq>) -> String {
    evidence.extend([gap.since, gap.carrier.sent, gap.until]);
    let (write, replica) = (words::chip(gap.write), case.names().node(gap.carrier.to));
    if gap.until != lost || took_over(case, lost, gap.write).is_some() {
        return tr!("{write} was still on its way to {replica}.");
    }
    evidence.extend(gap.carrier.delivered);
    tr!("{write} was still on its way to {replica}, but never reached its disk.")
}

/// If the record is a promotion: the clause that the new leader missed the write.
fn took_over(case: &Case<'_>, promoted: Seq, write: WriteId) -> Option<String> {
    let record = case.record(promoted)?;
    let Kind::Promoted { node, epoch, .. } = record.kind else {
        return None;
    };
    let (leader, when, write) = (
        case.names().node(node),
        words::moment(record.at),
        words::chip(write),
    );
    Some(tr!(
        "{leader} became leader of epoch {epoch} at {when}, without {write}"
    ))
}

/// The acknowledgement by a leader or coordinator.
#[derive(Clone, Copy, Debug)]
struct Acknowledgement {
    node: NodeId,
    seq: Seq,
}

impl Acknowledgement {
    fn of(case: &Case<'_>, acked: &Acked) -> Option<Acknowledgement> {
        let said = case.index.acknowledged(acked.write);
        let said = case.record(said.filter(|said| *said < acked.ended)?)?;
        match said.kind {
            Kind::Acknowledged { node, .. } => Some(Acknowledgement {
                node,
                seq: said.seq,
            }),
            _ => None,
        }
    }
}

/// An acknowledged write that was lost.
#[derive(Clone, Copy, Debug)]
struct Lost {
    acked: Acked,
    missing: Missing,
    said: Option<Acknowledgement>,
    at: Seq,
    /// When the last disk lost it.
    upto: Seq,
    /// The end of its last gap. What came before that has been told.
    back: Option<Seq>,
}

/// The sentence for a clause that ends with the replica that said "done". It tells if that replica had the write.
fn which_had_it(case: &Case<'_>, clause: &str, had_it: bool) -> String {
    match case.scenario.settings.flush_us {
        _ if !had_it => words::full_stop(clause),
        None => tr!(context: "a replica had the write", "{clause}, which had it on its disk."),
        // The write may have been only in the disk's cache.
        Some(_) => tr!(context: "a replica had the write", "{clause}, which had it."),
    }
}

impl Lost {
    /// What happened to the replica that had the write, and which leader took over without it, and why.
    fn to_a_leader(
        self,
        case: &Case<'_>,
        heard: &str,
        promoted: Seq,
        evidence: &mut Vec<Seq>,
    ) -> Vec<String> {
        let Lost { acked, missing, .. } = self;
        // If this leader misses the write because it followed an earlier leader without it, the earlier one
        // is the cause.
        let lacking = self.lacking(case, promoted);
        let left_behind = lacking.as_ref().and_then(Lacking::left_behind);
        if let Some(earlier) = left_behind
            && promoted < acked.ended
        {
            return self.to_a_leader(case, heard, earlier, evidence);
        }
        let Some(Record {
            at,
            kind: Kind::Promoted { node, epoch, .. },
            ..
        }) = case.record(promoted)
        else {
            return vec![words::full_stop(heard)];
        };
        evidence.push(promoted);
        let (mut told, held_until) = self.at_who_said_done(case, heard, *node, evidence);
        if acked.ended < promoted
            && let Some(from) = held_until
        {
            evidence.extend(self.held_elsewhere(case, from, *node));
        }
        let (leader, when) = (case.names().node(*node), words::moment(*at));
        let write = words::chip(acked.write);
        let mut clause = if promoted < acked.ended {
            tr!(
                "But {clause}",
                clause =
                    tr!("{leader} had become leader of epoch {epoch} at {when}, without {write}")
            )
        } else {
            took_over(case, promoted, acked.write).unwrap_or_default()
        };
        if let Some(lacking) = lacking
            && let Some(cause) = lacking.describe_causes(case, missing, Since::JustTold)
        {
            clause = words::with_cause(&clause, &cause);
            evidence.extend(lacking.evidence());
        }
        told.push(words::full_stop(&clause));
        told
    }

    /// Whether the replica that acknowledged the write had it, and what happened to that replica, in sentences
    /// that begin with the clause `heard`. Also the record from which other replicas must have held the
    /// write, if they must.
    fn at_who_said_done(
        self,
        case: &Case<'_>,
        heard: &str,
        leader: NodeId,
        evidence: &mut Vec<Seq>,
    ) -> (Vec<String>, Option<Seq>) {
        let ended = self.acked.ended;
        let Some(said) = self.said else {
            return (vec![words::full_stop(heard)], Some(ended));
        };
        let on_disk = case.persisted(said.node, (self.missing.write, self.missing.key), ended);
        evidence.extend(on_disk);
        let mut told = vec![which_had_it(case, heard, on_disk.is_some())];
        let mut held_until = on_disk.map_or(Some(ended), |_| None);
        // If it is also the new leader, its crash is already told as the cause.
        if said.node != leader
            && let Some(crashed) = self.crashed(case, said.node)
        {
            evidence.push(crashed.seq);
            let disk_lost = matches!(crashed.kind, Kind::Crashed { disk_lost, .. } if disk_lost);
            if disk_lost {
                held_until = Some(ended.max(crashed.seq));
            }
            let and_disk_lost = if disk_lost {
                tr!(", and its disk was lost")
            } else {
                ""
            };
            told.push(tr!(
                "{replica} crashed at {time}{and_disk_lost}.",
                replica = case.names().node(said.node),
                time = words::moment(crashed.at)
            ));
        }
        (told, held_until)
    }

    /// Why a leader missed the write; `None` if the write was made only later.
    fn lacking(self, case: &Case<'_>, promoted: Seq) -> Option<Lacking> {
        let kind = case.record(promoted).map(|record| record.kind);
        let Some(Kind::Promoted { node, .. }) = kind else {
            return None;
        };
        let served = promoted;
        let lacking = || Lacking::at(case, Look { node, served }, self.missing);
        (self.acked.invoked < promoted).then(lacking)
    }

    /// The crash from which a replica had not recovered.
    fn crashed<'a>(self, case: &Case<'a>, node: NodeId) -> Option<&'a Record> {
        let partition = case.scenario.partition_of(self.missing.key);
        case.record(case.crashed(node, partition, self.acked.invoked, self.at)?)
    }

    /// The records which prove that a disk held the write from this record on. Leaves out the replica that
    /// acknowledged it, and the leader.
    fn held_elsewhere(self, case: &Case<'_>, from: Seq, leader: NodeId) -> SmallVec<Seq, 4> {
        let said = self.said.map(|said| said.node);
        let nodes = case.scenario.structure.replicas();
        let mut others = nodes
            .filter(|node| *node != leader && Some(*node) != said)
            .flat_map(|node| of_node(case, node, self.missing, (None, self.at)));
        match others.find(|holding| holding.since < from) {
            Some(holding) => SmallVec::from_iter([holding.since]),
            None => cover(case, self.missing, (from, self.at), None, None)
                .iter()
                .flat_map(|holding| [Some(holding.since), holding.until])
                .flatten()
                .collect(),
        }
    }

    /// How the disks with the write lost it, one after another.
    fn with_its_disks(self, case: &Case<'_>, heard: &str, evidence: &mut Vec<Seq>) -> Vec<String> {
        let Lost {
            acked,
            missing,
            at,
            upto,
            ..
        } = self;
        if at == acked.ended {
            return vec![
                words::full_stop(heard),
                self.before_it_was_told(case, evidence),
            ];
        }
        let last = case.record(upto).and_then(|record| node_of(record.kind));
        let (chain, mut told) = if let Some(back) = self.back {
            let chain = cover_since(
                case,
                missing,
                Some(Seq(back.0 - 1)),
                (back, upto),
                None,
                last,
            );
            (chain.unwrap_or_default(), Vec::new())
        } else {
            let first = self.said.and_then(|said| self.held_by(case, said.node));
            (
                cover(case, missing, (acked.ended, upto), first, last),
                vec![which_had_it(case, heard, first.is_some())],
            )
        };
        for holding in &chain {
            evidence.push(holding.since);
            let Some(until) = holding.until else {
                continue;
            };
            evidence.push(until);
            let clause = gone(case, until, Tense::Told);
            told.push(if until == at {
                tr!(context: "“it” is a write", "{clause}, and no other disk has it.")
            } else {
                words::full_stop(&clause)
            });
        }
        told
    }

    /// When the last disk lost it.
    fn ceased(self, case: &Case<'_>) -> Seq {
        let nodes = case.scenario.structure.replicas();
        let all = nodes.flat_map(|node| of_node(case, node, self.missing, (None, self.at)));
        all.filter_map(|holding| holding.until)
            .max()
            .unwrap_or(self.at)
    }

    /// Replicas have forgotten the deletion, and one of them has an older value. Returns nothing if no disk
    /// would hold the deletion anyway.
    fn an_older_value(
        self,
        case: &Case<'_>,
        (node, version): (NodeId, Version),
        evidence: &mut Vec<Seq>,
    ) -> String {
        let (missing, upto) = (self.missing, Seq(self.at.0 + 1));
        let partition = case.scenario.partition_of(missing.key);
        let of = |node| case.of_replica(node, partition, Seq(0), upto).rev();
        let is_gone = |record: &&Record| matches!(record.kind, Kind::TombstoneGone { .. });
        let mut known = evidence.iter().filter_map(|seq| case.record(*seq));
        if !known.any(|record| is_gone(&record)) {
            if self.upto == self.at {
                return String::new();
            }
            let is_it =
                |record: &&Record| is_gone(record) && missing.is_held_after(record) == Some(false);
            let all = case.scenario.structure.replicas();
            let gone = all.filter_map(|node| of(node).find(is_it));
            evidence.extend(gone.map(|record| record.seq).max());
        }
        let older = of(node).find_map(|record| match record.kind {
            Kind::Stored {
                key,
                version: of,
                write,
                ..
            } if (key, of) == (missing.key, version) => Some((record.seq, write)),
            _ => None,
        });
        older.map_or_else(String::new, |(seq, write)| {
            evidence.push(seq);
            let (replica, write) = (case.names().node(node), words::chip(write));
            tr!("But {replica} has {write}, which is older.")
        })
    }

    /// The disk that had held the write was gone before the client heard "done".
    fn before_it_was_told(self, case: &Case<'_>, evidence: &mut Vec<Seq>) -> String {
        let of_said = self.said.and_then(|said| self.held_by(case, said.node));
        let nodes = case.scenario.structure.replicas();
        let mut all = nodes.flat_map(|node| of_node(case, node, self.missing, (None, self.at)));
        let gone_last = || {
            all.by_ref().fold(None, |last: Option<Holding>, holding| {
                if last.is_some_and(|last| last.until >= holding.until) {
                    last
                } else {
                    Some(holding)
                }
            })
        };
        match of_said.or_else(gone_last) {
            Some(Holding {
                since,
                until: Some(until),
                ..
            }) => {
                evidence.extend([since, until]);
                let clause = gone(case, until, Tense::Before);
                tr!(context: "“it” is a write", "But {clause}, and no disk held it.")
            }
            _ => tr!(context: "“it” is a write", "No disk held it.").to_owned(),
        }
    }

    /// The time that a replica's disk held the write itself, if that began before the client heard "done".
    fn held_by(self, case: &Case<'_>, node: NodeId) -> Option<Holding> {
        let all = of_node(case, node, self.missing, (None, self.at));
        let mut before = all
            .into_iter()
            .filter(|holding| holding.is_itself && holding.since < self.acked.ended);
        before.next()
    }
}

/// The replica that a record is about.
pub(super) fn node_of(kind: Kind) -> Option<NodeId> {
    match kind {
        Kind::Persisted { node, .. }
        | Kind::HintKept { node, .. }
        | Kind::Discarded { node, .. }
        | Kind::Crashed { node, .. }
        | Kind::Restored { node, .. }
        | Kind::Stored { node, .. }
        | Kind::HintGone { node, .. }
        | Kind::TombstoneGone { node, .. } => Some(node),
        _ => None,
    }
}

/// Whether the sentence tells it as the next event, or as something that had happened before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tense {
    Told,
    Before,
}

/// How a disk lost the write, without a full stop: "A lost its disk at 4.1 s".
fn gone(case: &Case<'_>, until: Seq, tense: Tense) -> String {
    let Some(&Record {
        at, kind, cause, ..
    }) = case.record(until)
    else {
        return String::new();
    };
    let (Kind::Discarded { node, .. }
    | Kind::Crashed { node, .. }
    | Kind::Restored { node, .. }
    | Kind::Stored { node, .. }
    | Kind::TombstoneGone { node, .. }
    | Kind::HintGone { node, .. }) = kind
    else {
        return String::new();
    };
    let (replica, when) = (case.names().node(node), words::moment(at));
    match kind {
        Kind::Discarded { .. } => match tense {
            Tense::Told => tr!(context: "“it” is a write", "{replica} discarded it at {when}"),
            Tense::Before => {
                tr!(context: "“it” is a write", "{replica} had discarded it at {when}")
            }
        },
        Kind::Crashed { .. } => match tense {
            Tense::Told => tr!("{replica} lost its disk at {when}"),
            Tense::Before => tr!("{replica} had lost its disk at {when}"),
        },
        Kind::Restored { .. } if cause.is_some() => match tense {
            Tense::Told => {
                tr!("{replica} crashed at {when}, before the write was flushed to its disk")
            }
            Tense::Before => {
                tr!("{replica} had crashed at {when}, before the write was flushed to its disk")
            }
        },
        Kind::Restored { as_of, .. } => {
            let data_time = words::moment(as_of);
            match tense {
                Tense::Told => {
                    tr!("{replica}’s disk was replaced at {when} by older data, of {data_time}")
                }
                Tense::Before => tr!(
                    "{replica}’s disk had been replaced at {when} by older data, of {data_time}"
                ),
            }
        }
        Kind::Stored { write, .. } => {
            let write = words::chip(write);
            match tense {
                Tense::Told => tr!("{replica} put {write}, which is older, in its place at {when}"),
                Tense::Before => {
                    tr!("{replica} had put {write}, which is older, in its place at {when}")
                }
            }
        }
        Kind::TombstoneGone { .. } => match tense {
            Tense::Told => tr!("{replica} forgot the deletion at {when}"),
            Tense::Before => tr!("{replica} had forgotten the deletion at {when}"),
        },
        Kind::HintGone { home, expired, .. } => {
            let other_replica = case.names().node(home);
            if expired {
                match tense {
                    Tense::Told => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, dropped it because it was too old at {when}")
                    }
                    Tense::Before => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, had dropped it because it was too old at {when}")
                    }
                }
            } else {
                match tense {
                    Tense::Told => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, delivered it at {when}")
                    }
                    Tense::Before => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, had delivered it at {when}")
                    }
                }
            }
        }
        _ => String::new(),
    }
}
