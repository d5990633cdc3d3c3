//! Notes on a node's role in its replication group: elections and promotions, partitions, the hub of a star, and a key's
//! home region. This file also outlines the in-sync set.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. An *indicator* is a note that may
//! still be drawn, in brief, when another one ranks higher. A *ballot* is a box for one vote.

use narration::quantity::listed;
use narration::role_names::stage_name;
use replication::primitives::ids::{KeyId, NodeId, PartitionId, Place};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Promotion, Topology, WritePolicy};
use replication::trace::{DetailKind, Kind, MessageKind, Record};
use run_index::{FailoverOutcome, FailoverPhase, Moment};
use text::{tr, trn};

use super::icons::Icon;
use super::note::{Element, Note};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::shape::Shape;
use crate::shapes::tone::Tone;
use crate::stage::context::Context;
use crate::stage::pen::Pen;
use crate::stage::picture::Actor;
use crate::stage::signs::{Obstacle, Priority, SignLayer, Target};

/// The limit on listed partitions.
const PARTITIONS_MAX: usize = 4;

/// The notes on a node's role, the most urgent first.
pub(super) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    let mut notes = Vec::from_iter(star_hub(moment, node));
    if !node.up {
        return notes;
    }
    notes.extend(refused_vote(moment, node.id));
    if moment.is_deposed(node) {
        notes.push(Note::new("deposed", Tone::Warn, &[tr!("old leader")]).indicator());
    } else if node.role == Role::Candidate {
        notes.push(candidacy(moment, node.id).indicator());
    } else if moment.is_leader(node.id) {
        notes.extend(promotion(moment, node));
        notes.extend(partitions(moment, node));
        notes.extend(home_region(moment, node));
        if moment.is_multi_leader() && node.logs.iter().any(|log| log.role == Role::Leader) {
            let short = tr!(context: "the sequence of writes", "order");
            let note = Note::new("order", Tone::Muted, &[tr!("sets the order"), short]);
            notes.push(note.aria_from_wording());
        }
    }
    notes
}

/// The ballots of a candidate or of the new leader, during the step of a failover that is about them.
pub(super) fn in_failover(context: &Context<'_>, node: &NodeView) -> Option<Note> {
    let (moment, step) = (context.moment, context.failover.as_ref()?);
    let note = match (step.phase, step.outcome) {
        _ if !node.up => return None,
        (FailoverPhase::Election, FailoverOutcome::NoLeader { voters })
            if node.id == step.initiator && moment.structure.promotion == Promotion::Majority =>
        {
            let needed = moment.structure.majority();
            // `voters` is how many replicas the initiator of this failed election can reach, itself included.
            if voters >= needed {
                return None;
            }
            let note = Note::new("votes", Tone::Leader, &[tr!("asks for votes")]);
            with_ballots(note, voters, needed)
        }
        (FailoverPhase::Election, _) if node.role == Role::Candidate => candidacy(moment, node.id),
        (FailoverPhase::Redirect, _) if moment.is_leader(node.id) => promotion(moment, node)?,
        _ => return None,
    };
    Some(note.indicator().since_us(step.span_us.start))
}

/// Adds a box for each of the `needed` votes, and ticks as many as there are `votes`.
fn with_ballots(note: Note, votes: usize, needed: usize) -> Note {
    note.with_all((0..needed).map(|index| Element::Ballot(index < votes)))
}

/// The votes that a candidate has so far, including its own.
fn candidacy(moment: &Moment<'_>, candidate: NodeId) -> Note {
    let is_start =
        |record: &&Record| matches!(record.kind, Kind::Suspected { node, .. } if node == candidate);
    let received = moment
        .recent_records()
        .take_while(|record| !is_start(record))
        .filter_map(|record| moment.delivered_message(record))
        .filter(|(_, message)| {
            message.kind == MessageKind::Vote && message.to == Place::Node(candidate)
        });
    let short = tr!(context: "a replica in an election", "candidate");
    let note = Note::new("votes", Tone::Leader, &[tr!("asks for votes"), short])
        .since(moment.recent_records().find(is_start));
    with_ballots(note, 1 + received.count(), moment.structure.majority())
}

/// The note on a replica that has refused a vote. It stays until somebody leads, another election begins or a cut heals.
fn refused_vote(moment: &Moment<'_>, voter: NodeId) -> Option<Note> {
    let mut details = moment.details_until(moment.now_us).iter().rev();
    let (refused_at, candidate) = details.find_map(|detail| match detail.kind {
        DetailKind::VoteRefused {
            node, candidate, ..
        } if node == voter => Some((detail.at, candidate)),
        _ => None,
    })?;
    let last_change = moment.last_state_change(|kind| {
        matches!(
            kind,
            Kind::Promoted { .. } | Kind::Suspected { .. } | Kind::Healed { .. }
        )
    });
    if last_change.is_some_and(|record| record.at >= refused_at) {
        return None;
    }
    let name = stage_name(moment, candidate);
    let long = tr!("no vote: {name}’s log is older");
    let wordings = [&*long, tr!("gives no vote"), tr!("no vote")];
    let note = Note::new("votes", Tone::Warn, &wordings)
        .icon(Icon::NoEntry)
        .since_us(refused_at.0);
    Some(note.aria(tr!("it gives {name} no vote, because its own log is newer")))
}

/// Whether the last two promotions were both of `leader`, with one restart of it in between.
fn has_succeeded_itself(moment: &Moment<'_>, leader: NodeId) -> bool {
    #[derive(PartialEq)]
    enum Event {
        Promoted(NodeId),
        Restarted,
    }
    let event = |record: &Record| match record.kind {
        Kind::Promoted {
            node,
            partition: PartitionId(0),
            ..
        } => Some(Event::Promoted(node)),
        Kind::Restarted { node } if node == leader => Some(Event::Restarted),
        _ => None,
    };
    let mut events = moment.state_changes().rev().filter_map(event);
    events.next() == Some(Event::Promoted(leader))
        && events.next() == Some(Event::Restarted)
        && events.next() == Some(Event::Promoted(leader))
}

/// How a node has become the leader. The note stays until it has acknowledged its first write.
fn promotion(moment: &Moment<'_>, leader: &NodeView) -> Option<Note> {
    let epoch = moment.log_of(leader, PartitionId(0))?.epoch;
    // Once somebody has ordered a replica to become leader, there is no such note.
    let promotion_order = moment.last_state_change(|kind| matches!(kind, Kind::Ordered { .. }));
    if promotion_order.is_some() {
        return None;
    }
    if moment.structure.managers > 0 && has_succeeded_itself(moment, leader.id) {
        let is_restart = |record: &&Record| record.kind == Kind::Restarted { node: leader.id };
        let restart = moment.records_since_write().find(is_restart)?;
        let wordings = [tr!("restarted, still leads"), tr!("still leads")];
        let note = Note::new("restart", Tone::Leader, &wordings)
            .icon(Icon::Retry)
            .since(restart);
        return Some(note.aria(tr!("it has restarted, and still leads")));
    }
    let last_acked = moment.index.acks.newest_of_any_key(moment.happened);
    let has_served = last_acked.is_some_and(|acked| acked.by == leader.id);
    if epoch < 2 || has_served || moment.is_multi_leader() {
        return None;
    }
    let note = match moment.structure.promotion {
        Promotion::Reachable => {
            let long = tr!("chosen by the manager");
            let short = tr!(context: "a new leader", "chosen");
            Note::new("votes", Tone::Leader, &[long, short])
        }
        Promotion::Majority => {
            let (text, votes) = (
                tr!(context: "a new leader", "elected"),
                moment.structure.majority(),
            );
            with_ballots(Note::new("votes", Tone::Leader, &[text]), votes, votes)
        }
    };
    let promoted = moment.last_state_change(|kind| matches!(kind, Kind::Promoted { .. }));
    Some(note.aria_from_wording().since(promoted))
}

/// Which keys share a log. Each log is replicated by itself. The note is drawn at the leader of the first partition.
fn partitions(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if moment.structure.partitions < 2 || moment.leader(PartitionId(0))?.0 != node.id {
        return None;
    }
    let row = |partition: PartitionId| {
        let names = key_names(moment, &moment.structure.partition_by_key, partition);
        (!names.is_empty()).then(|| vec![Element::Icon(Icon::Log), Element::Text(listed(&names))])
    };
    let mut rows: Vec<_> = moment.partitions().filter_map(row).collect();
    let (long, short) = match rows.len() {
        1 => (
            tr!("one partition, one order").to_owned(),
            tr!("1 partition").to_owned(),
        ),
        many => (
            trn!(
                many,
                "{many} partition, copied apart",
                "{many} partitions, copied apart"
            ),
            trn!(many, "{many} partition", "{many} partitions"),
        ),
    };
    rows.truncate(PARTITIONS_MAX);
    let note = Note::new("partitions", Tone::Muted, &[&long, &short]).rows(rows);
    Some(note.indicator().aria_from_wording())
}

fn star_hub(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let is_star = moment.is_multi_leader() && moment.structure.topology == Topology::Star;
    (is_star && node.id.0 == 0).then(|| {
        let wordings = [tr!("hub of the star"), tr!(context: "of a star", "hub")];
        Note::new("hub", Tone::Leader, &wordings)
            .indicator()
            .aria_from_wording()
    })
}

/// The keys whose home is this leader's region.
fn home_region(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let WritePolicy::Home { homes } = &moment.run.settings().writes else {
        return None;
    };
    let region = moment.structure.region_of(Place::Node(node.id));
    let names = key_names(moment, homes, region);
    if names.is_empty() || !moment.is_multi_leader() {
        return None;
    }
    let long = tr!("home of {keys}", keys = listed(&names));
    let short = tr!(context: "the region of a key", "home");
    let aria = tr!("it is the {home_of_keys}", home_of_keys = long);
    let note = Note::new("home", Tone::Leader, &[&long, short]).icon(Icon::Home);
    Some(note.indicator().aria(aria))
}

/// The names of the keys that `group_by_key` assigns to `group`.
fn key_names<'a, T: PartialEq>(
    moment: &'a Moment<'_>,
    group_by_key: &[T],
    group: T,
) -> Vec<&'a str> {
    let keys = (0..)
        .zip(group_by_key)
        .filter(|(_, assigned)| **assigned == group);
    keys.map(|(key, _)| moment.names.key(KeyId(key))).collect()
}

/// The members of the first partition's in-sync set as bits. `None` if there is no such set.
pub(super) fn in_sync_set(moment: &Moment<'_>) -> Option<u16> {
    let has_set = matches!(moment.run.settings().ack, Ack::InSync { .. }) && moment.has_logs();
    has_set.then(|| moment.in_sync_members(PartitionId(0)))
}

/// Draws an outline around each member of the in-sync set, and the set's name beside one of them.
pub(in crate::stage) fn outline_in_sync_set(
    moment: &Moment<'_>,
    nodes: &[Actor],
    background: &mut Pen<'_>,
    signs: &mut SignLayer<'_>,
) {
    let (members, gap) = (in_sync_set(moment).unwrap_or(0), background.sizes.gap);
    let mut outlines = Vec::new();
    for (index, node) in nodes.iter().enumerate() {
        if members & (1 << index) != 0 {
            let parts = node.shapes.iter().filter_map(Shape::bounds);
            let outline = parts.fold(node.rect, Rect::union).grown(0.8 * gap);
            background.rect("in-sync", outline, 1.6 * gap);
            signs.avoid_outline(outline, Obstacle::Line);
            outlines.push(outline);
        }
    }
    let Some(first) = outlines.first() else {
        return;
    };
    let name = tr!(context: "term", "in-sync set");
    let target = Target {
        anchors: &outlines,
        towards: Point::new(first.right(), first.y),
        neighbours: &[],
        priority: Priority::High,
    };
    let size = signs.pen.tag_size(name);
    if let Some(placement) = signs.place(&target, &[size]) {
        placement.draw_tether(&mut signs.pen, "t-ok");
        signs.pen.tag("t-ok", placement.rect, name);
    }
}
