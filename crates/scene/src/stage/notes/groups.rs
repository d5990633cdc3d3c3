//! A node's part in a group: who leads and why, the in-sync set, partitions, the hub of a star, and a key's home.

use narration::quantity::listed;
use narration::role_names::stage_name;
use replication::primitives::ids::{KeyId, PartitionId, Place};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Promotion, Topology, WritePolicy};
use replication::trace::{DetailKind, Kind, MessageKind};
use run_index::{FailoverOutcome, FailoverPhase, Moment};
use text::{tr, trn};

use super::icons::Icon;
use super::{Note, Piece};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::shape::Shape;
use crate::shapes::tone::Tone;
use crate::stage::Context;
use crate::stage::pen::Pen;
use crate::stage::picture::Actor;
use crate::stage::signs::{Price, Signs, Urgency, Wish};

/// The most partitions that are listed.
const PARTITIONS_MAX: usize = 4;

/// The notes on a node's part in replication, the most urgent first.
pub(super) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    let mut all = Vec::from_iter(hub(moment, node));
    if !node.up {
        return all;
    }
    all.extend(refusal(moment, node));
    if moment.is_deposed(node) {
        all.push(Note::new("deposed", Tone::Warn, &[tr!("old leader")]).object());
    } else if node.role == Role::Candidate {
        all.push(votes(moment, node).object());
    } else if moment.is_leader(node.id) {
        all.extend(promoted(moment, node));
        all.extend(partitions(moment, node));
        all.extend(home(moment, node));
        if moment.is_multi_leader() && node.logs.iter().any(|log| log.role == Role::Leader) {
            all.push(
                Note::new(
                    "order",
                    Tone::Muted,
                    &[
                        tr!("sets the order"),
                        tr!(context: "the sequence of writes", "order"),
                    ],
                )
                .read_out(),
            );
        }
    }
    all
}

/// The ballots of a candidate or of the new leader, in the step of a failover that is about them.
pub(super) fn in_failover(context: &Context<'_>, node: &NodeView) -> Option<Note> {
    let (moment, step) = (context.moment, context.failover.as_ref()?);
    let note = match (step.phase, step.outcome) {
        _ if !node.up => return None,
        (FailoverPhase::Election, FailoverOutcome::NoLeader { voters })
            if node.id == step.initiator && moment.structure.promotion == Promotion::Majority =>
        {
            let note = Note::new("votes", Tone::Leader, &[tr!("asks for votes")]);
            let ballots =
                (0..moment.structure.majority()).map(|place| Piece::Ballot(place < voters));
            (voters < moment.structure.majority()).then(|| ballots.fold(note, Note::with))?
        }
        (FailoverPhase::Election, _) if node.role == Role::Candidate => votes(moment, node),
        (FailoverPhase::Redirect, _) if moment.is_leader(node.id) => promoted(moment, node)?,
        _ => return None,
    };
    Some(note.object().since_us(step.span_us.start))
}

/// A place for each vote that a candidate needs. It has its own from the start.
fn votes(moment: &Moment<'_>, node: &NodeView) -> Note {
    let began = |kind: &Kind| matches!(kind, Kind::Suspected { node: of, .. } if *of == node.id);
    let since = moment
        .recent_records()
        .take_while(|record| !began(&record.kind));
    let votes = since.filter_map(|record| moment.delivered(record));
    let votes =
        votes.filter(|(_, it)| it.kind == MessageKind::Vote && it.to == Place::Node(node.id));
    let have = 1 + votes.count();
    let places =
        (0..=usize::from(moment.structure.nodes / 2)).map(|place| Piece::Ballot(place < have));
    places.fold(
        Note::new(
            "votes",
            Tone::Leader,
            &[
                tr!("asks for votes"),
                tr!(context: "a replica in an election", "candidate"),
            ],
        )
        .since(moment.recent_records().find(|record| began(&record.kind))),
        Note::with,
    )
}

/// A replica that has refused a vote, until somebody leads or another election begins.
fn refusal(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let mut details = moment.details_until(moment.now_us).iter().rev();
    let (at, candidate) = details.find_map(|detail| match detail.kind {
        DetailKind::VoteRefused {
            node: of,
            candidate,
            ..
        } if of == node.id => Some((detail.at, candidate)),
        _ => None,
    })?;
    let is_over = moment.last_state_change(|kind| {
        matches!(
            kind,
            Kind::Promoted { .. } | Kind::Suspected { .. } | Kind::Healed { .. }
        )
    });
    let name = stage_name(moment, candidate);
    let wordings = [
        &*tr!("no vote: {name}’s log is older"),
        tr!("gives no vote"),
        tr!("no vote"),
    ];
    let note = Note::new("votes", Tone::Warn, &wordings)
        .icon(Icon::NoEntry)
        .since_us(at.0);
    let note = note.said(tr!("it gives {name} no vote, because its own log is newer"));
    is_over.is_none_or(|record| record.at < at).then_some(note)
}

/// Whether a leader was its own predecessor, with a restart in between.
fn has_led_before(moment: &Moment<'_>, node: &NodeView) -> bool {
    let mut steps = moment
        .state_changes()
        .rev()
        .filter_map(|record| match record.kind {
            Kind::Promoted {
                node,
                partition: PartitionId(0),
                ..
            } => Some((node, true)),
            Kind::Restarted { node: it } if it == node.id => Some((it, false)),
            _ => None,
        });
    [true, false, true]
        .into_iter()
        .all(|leads| steps.next() == Some((node.id, leads)))
}

/// How a follower has become the leader. This stays until it has said "done" for the first time.
fn promoted(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let epoch = moment.log_of(node, PartitionId(0))?.epoch;
    let has_served = moment
        .index
        .acks
        .newest_of_any_key(moment.happened)
        .is_some_and(|acked| acked.by == node.id);
    let is_ordered = moment
        .last_state_change(|kind| matches!(kind, Kind::Ordered { .. }))
        .is_some();
    if moment.structure.managers > 0 && !is_ordered && has_led_before(moment, node) {
        let is_new = |kind: &Kind| matches!(kind, Kind::Restarted { node: it } if *it == node.id);
        let note = Note::new(
            "restart",
            Tone::Leader,
            &[tr!("restarted, still leads"), tr!("still leads")],
        );
        let note = note
            .icon(Icon::Again)
            .said(tr!("it has restarted, and still leads"));
        return moment
            .since_last_write()
            .find(|record| is_new(&record.kind))
            .map(|record| note.since(record));
    }
    if epoch < 2 || has_served || is_ordered || moment.is_multi_leader() {
        return None;
    }
    let note = match moment.structure.promotion {
        Promotion::Reachable => Note::new(
            "votes",
            Tone::Leader,
            &[
                tr!("chosen by the manager"),
                tr!(context: "a new leader", "chosen"),
            ],
        ),
        Promotion::Majority => {
            let votes = (0..=moment.structure.nodes / 2).map(|_| Piece::Ballot(true));
            votes.fold(
                Note::new(
                    "votes",
                    Tone::Leader,
                    &[tr!(context: "a new leader", "elected")],
                ),
                Note::with,
            )
        }
    };
    Some(
        note.read_out()
            .since(moment.last_state_change(|kind| matches!(kind, Kind::Promoted { .. }))),
    )
}

/// Which keys share a log. Each log is copied by itself.
fn partitions(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if moment.structure.partitions < 2 || moment.leader(PartitionId(0))?.0 != node.id {
        return None;
    }
    let row = |partition: PartitionId| {
        let keys = (0..)
            .zip(&moment.structure.partition_by_key)
            .filter(|(_, its)| **its == partition);
        let names: Vec<&str> = keys.map(|(key, _)| moment.names.key(KeyId(key))).collect();
        (!names.is_empty()).then(|| vec![Piece::Icon(Icon::Log), Piece::Words(listed(&names))])
    };
    let mut rows: Vec<Vec<Piece>> = moment.partitions().filter_map(row).collect();
    let wordings = match rows.len() {
        1 => [
            tr!("one partition, one order").to_owned(),
            tr!("1 partition").to_owned(),
        ],
        many => [
            trn!(
                many,
                "{many} partition, copied apart",
                "{many} partitions, copied apart"
            ),
            trn!(many, "{many} partition", "{many} partitions"),
        ],
    };
    rows.truncate(PARTITIONS_MAX);
    Some(Note {
        rows,
        ..Note::new("partitions", Tone::Muted, &[&wordings[0], &wordings[1]])
            .object()
            .read_out()
    })
}

fn hub(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let is_star = moment.is_multi_leader() && moment.structure.topology == Topology::Star;
    (is_star && node.id.0 == 0).then(|| {
        Note::new(
            "hub",
            Tone::Leader,
            &[tr!("hub of the star"), tr!(context: "of a star", "hub")],
        )
        .object()
        .read_out()
    })
}

fn home(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let WritePolicy::Home { homes } = &moment.run.settings().writes else {
        return None;
    };
    let region = moment.structure.region_of(Place::Node(node.id));
    let keys = (0..)
        .zip(homes)
        .filter(|(_, home)| moment.is_multi_leader() && **home == region);
    let names: Vec<&str> = keys.map(|(key, _)| moment.names.key(KeyId(key))).collect();
    let long = tr!("home of {keys}", keys = listed(&names));
    let note = Note::new(
        "home",
        Tone::Leader,
        &[&long, tr!(context: "the region of a key", "home")],
    )
    .icon(Icon::Home)
    .object();
    (!names.is_empty()).then(|| note.said(tr!("it is the {home_of_keys}", home_of_keys = long)))
}

/// The members of the in-sync set as bits. `None` if there is no such set.
pub(super) fn in_sync_set(moment: &Moment<'_>) -> Option<u16> {
    let has_set = matches!(moment.run.settings().ack, Ack::InSync { .. }) && moment.has_logs();
    has_set.then(|| moment.in_sync_members())
}

/// Draws an outline around each member of the in-sync set, and the set's name beside one of them.
pub(in crate::stage) fn outline_in_sync_set(
    moment: &Moment<'_>,
    nodes: &[Actor],
    ground: &mut Pen<'_>,
    signs: &mut Signs<'_>,
) {
    let (members, m) = (in_sync_set(moment).unwrap_or(0), ground.sizes);
    let mut outlines = Vec::new();
    for (_, node) in (0..)
        .zip(nodes)
        .filter(|(number, _)| members & (1 << number) != 0)
    {
        let parts = node.shapes.iter().filter_map(Shape::bounds);
        let outline = parts.fold(node.rect, Rect::joined).grown(0.8 * m.gap);
        ground.rect("in-sync", outline, 1.6 * m.gap);
        signs.avoid_outline(outline, Price::Line);
        outlines.push(outline);
    }
    let Some(first) = outlines.first() else {
        return;
    };
    let name = tr!(context: "term", "in-sync set");
    let wish = Wish {
        at: &outlines,
        towards: Point::new(first.right(), first.y),
        rivals: &[],
        urgency: Urgency::High,
    };
    let size = signs.pen.tag_size(name);
    if let Some(spot) = signs.take(&wish, &[size]) {
        signs.pen.tether("t-ok", &spot);
        signs.pen.tag("t-ok", spot.at, name);
    }
}
