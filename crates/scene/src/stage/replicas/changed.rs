//! The copies that have changed since an operation was there.
//!
//! Wires and marks belong to an operation, and values to the cursor. So the marks of an operation go when one of its
//! copies changes or crashes. They stay only at the end of the operation, while its violation is in focus, or if a read
//! has repaired the copy itself. Then a tag or a note at the copy says what has changed.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, NodeId, OpId, Place, Places, WriteId};
use replication::scenario::Conflicts;
use replication::trace::{Kind, MessageKind};
use run_index::{Moment, RequestProgress};
use text::tr;

use crate::appearance::Appearance;
use crate::shapes::geometry::Point;
use crate::stage::Context;
use crate::stage::people::screen;
use crate::stage::picture::{Actor, Wire};
use crate::stage::signs::{Signs, Urgency, Wish};

/// What a copy has answered for a key.
type Answer = (NodeId, KeyId, Held);

/// What the changes of the copies mean for the marks on the stage.
#[derive(Default)]
pub(in crate::stage) struct Changes {
    /// The operations whose marks are no longer drawn.
    gone: Vec<OpId>,
    /// The copies that get a tag: what each was, and whether it is to blame for that.
    tags: Vec<(NodeId, screen::Shown, bool)>,
}

impl Changes {
    /// Holds the operations that have marks against the copies as they are now.
    pub fn of(context: &Context<'_>) -> Changes {
        let Context {
            moment, quorums, ..
        } = context;
        let mut changes = Changes::default();
        let in_focus = context
            .focus
            .op
            .and_then(|op| moment.index.requests.get(op));
        let in_focus = in_focus.and_then(|facts| RequestProgress::of(moment, facts.invoked, None));
        let all = [&quorums.read, &in_focus].into_iter().chain(&context.last);
        let mut seen = Vec::new();
        for read in all.flatten().filter(|it| it.write().is_none()) {
            if !seen.contains(&read.op) {
                seen.push(read.op);
                changes.look_at_read(context, read);
            }
        }
        if let Some(write) = quorums.write.filter(|it| it.outcome.is_some()) {
            changes.look_at_write(context, &write);
        }
        if !context.moment.display.verdicts {
            changes.tags.clear();
        }
        changes
    }

    /// Whether the marks of an operation are no longer drawn.
    pub fn is_gone(&self, it: &RequestProgress) -> bool {
        self.gone.contains(&it.op)
    }

    /// Whether a copy is to blame for a value that only its tag still shows.
    pub fn blames_tag(&self, node: NodeId) -> bool {
        let mut tags = self.tags.iter();
        tags.any(|(of, _, is_bad)| *of == node && *is_bad)
    }

    fn look_at_read(&mut self, context: &Context<'_>, read: &RequestProgress) {
        let moment = context.moment;
        let is_in_focus = context.focus.op == Some(read.op);
        let is_cause = |node: &NodeId| is_in_focus && context.focus.nodes.contains(node);
        let mut answers = answers(moment, read);
        answers.retain(|(node, ..)| {
            !moment.is_leaderless() || read.heard.contains(Place::Node(*node)) || is_cause(node)
        });
        let (mut all, mut changed) = (Places::default(), Places::default());
        let mut firsts = Vec::new();
        for (node, key, held) in &answers {
            all.insert(Place::Node(*node));
            if !changed.contains(Place::Node(*node)) && !still_shows(moment, *node, *key, &answers)
            {
                changed.insert(Place::Node(*node));
                firsts.push((*node, *key, *held));
            }
        }
        let is_harmed = screen::harm(context, read).is_some();
        let is_own_work = firsts
            .iter()
            .all(|(node, ..)| has_repaired(moment, read, *node));
        if !is_in_focus && read.is_past(moment) && (!is_own_work || is_any_down(moment, all)) {
            return self.gone.push(read.op);
        }
        if read.outcome.is_none() && !is_harmed {
            return;
        }
        // As long as a copy still shows what a right answer said, the picture needs no tag.
        if is_harmed || changed == all {
            for (node, key, held) in firsts {
                let is_bad = is_harmed && (!is_in_focus || is_cause(&node));
                self.tag(node, screen::shown(moment, key, held), is_bad);
            }
        }
    }

    fn look_at_write(&mut self, context: &Context<'_>, it: &RequestProgress) {
        let moment = context.moment;
        let Some(write) = it.write() else { return };
        let is_held =
            |read: &RequestProgress| context.focus.op == Some(read.op) || !read.is_past(moment);
        let read = context.quorums.read.filter(is_held);
        let explains = read.is_some_and(|read| screen::harm(context, &read).is_some());
        if !explains && it.is_past(moment) && is_any_down(moment, it.heard) {
            return self.gone.push(it.op);
        }
        for node in moment.replicas().map(|node| node.id) {
            if it.heard.contains(Place::Node(node)) && has_lost(moment, it, node, write) {
                if explains {
                    self.tag(
                        node,
                        (moment.result_label(write), Some(moment.hue(write))),
                        false,
                    )
                } else {
                    return self.gone.push(it.op);
                }
            }
        }
    }

    fn tag(&mut self, node: NodeId, was: screen::Shown, is_bad: bool) {
        if self.tags.iter().all(|(of, ..)| *of != node) {
            self.tags.push((node, was, is_bad));
        }
    }
}

/// Whether the last change of a copy is a repair by this read.
fn has_repaired(moment: &Moment<'_>, read: &RequestProgress, node: NodeId) -> bool {
    let mut records = moment.since_last_write();
    let stored = records.find(
        |record| matches!(record.kind, Kind::Stored { node: at, newest: true, .. } if at == node),
    );
    let cause = stored.and_then(|record| moment.triggering_message(record));
    cause.is_some_and(|(_, message)| {
        message.kind == MessageKind::Repair && message.carries.op == Some(read.op)
    })
}

fn is_any_down(moment: &Moment<'_>, copies: Places) -> bool {
    let mut down = moment.replicas().filter(|node| !node.up);
    down.any(|node| copies.contains(Place::Node(node.id)))
}

/// What the copies have answered to a read. Of a copy that was asked again, only the last answer counts.
fn answers(moment: &Moment<'_>, read: &RequestProgress) -> Vec<Answer> {
    let mut answers: Vec<Answer> = Vec::new();
    let mut before = None;
    for record in read.records(moment) {
        let answer = match record.kind {
            Kind::Served {
                node,
                op,
                key,
                held,
            } if op == read.op => Some((node, key, held)),
            _ => None,
        };
        let whose = answer.map(|(node, key, _)| (node, key));
        // Siblings follow each other.
        if whose.is_some() && whose != before {
            answers.retain(|(node, key, _)| Some((*node, *key)) != whose);
        }
        answers.extend(answer);
        before = whose;
    }
    answers
}

/// Whether a copy shows for a key what it has answered, and no more.
fn still_shows(moment: &Moment<'_>, node: NodeId, key: KeyId, answers: &[Answer]) -> bool {
    let view = &moment.nodes()[usize::from(node.0)];
    let its = answers.iter().filter(|it| (it.0, it.1) == (node, key));
    let then = its.map(|(.., held)| (held.write, held.value));
    if !moment.replicas_of(key).contains(&node) {
        let hint = view.hints.iter().rfind(|hint| hint.key == key);
        return (then.clone()).any(|(write, _)| write == hint.map(|hint| hint.write));
    }
    let mut shown = moment.stored_values(view, key);
    let mut count = 0;
    shown.all(|held| {
        count += 1;
        then.clone().any(|it| it == (held.write, held.value))
    }) && count == then.count()
}

/// Whether a copy has shown a write that it has acknowledged, and no longer does.
pub(in crate::stage) fn has_lost(
    moment: &Moment<'_>,
    it: &RequestProgress,
    node: NodeId,
    write: WriteId,
) -> bool {
    let view = &moment.nodes()[usize::from(node.0)];
    let Some(key) = moment.index.writes.get(write).map(|facts| facts.key) else {
        return false;
    };
    if !moment.replicas_of(key).contains(&node) {
        return view.hints.iter().all(|hint| hint.write != write);
    }
    let is_merged = moment.structure.conflicts == Conflicts::Merge
        && moment.index.writes.was_stored(write, node, moment.happened);
    let is_taken = |kind: Kind| matches!(kind, Kind::Stored { node: at, write: its, newest: true, .. } if (at, its) == (node, write));
    !is_merged
        && moment
            .stored_values(view, key)
            .all(|held| held.write != Some(write))
        && it
            .records(moment)
            .iter()
            .any(|record| is_taken(record.kind))
}

/// Draws the tags. They make marks true, so they come before the notes. If there is no room for one, the wires to its
/// copy become plain.
pub(in crate::stage) fn draw_tags(
    context: &Context<'_>,
    nodes: &[Actor],
    wires: &mut [Wire],
    signs: &mut Signs<'_>,
) {
    let bodies = Vec::from_iter(nodes.iter().map(|node| node.rect));
    for (node, value, is_bad) in &context.changes.tags {
        let Some(body) = bodies.get(usize::from(node.0)).copied() else {
            continue;
        };
        let was = tr!(context: "before a copy’s earlier value", "was");
        let size = signs.pen.value_tag_size(was, &value.0);
        let wish = Wish {
            at: &[body],
            towards: Point::new(body.x, body.y),
            rivals: &bodies,
            urgency: Urgency::High,
        };
        let Some(spot) = signs.take(&wish, &[size]) else {
            let its = |wire: &&mut Wire| [wire.from, wire.to].contains(&Place::Node(*node));
            for wire in wires.iter_mut().filter(its) {
                wire.line.class = wire
                    .line
                    .class
                    .replace(" read", "")
                    .replace(" bad", "")
                    .into();
            }
            continue;
        };
        let tone = if *is_bad { "t-bad" } else { "t-muted" };
        signs.pen.value_tag(("of-past", tone), &spot, was, value);
    }
}
