//! Draws the quorums of a leaderless system.
//!
//! Under each replica are two *marks*: "stored" if it has stored the highlighted write, and "answered" if it has answered the
//! highlighted read. A replica with both is in the overlap of the quorums, and gets a background. A request's `responders` are
//! the replicas that counted for its quorum. A *rival* is an earlier write to the same key, which is shown instead of a read. A
//! *hint* is a write that a replica keeps for another one.

pub(super) mod bars;
mod inequality;

use std::borrow::Cow;

use replication::primitives::ids::{NodeId, Place};
use replication::trace::{Action, Kind, Record};
use run_index::{Moment, RequestProgress};
use text::tr;

use super::context::Context;
use super::pen::{Pen, Style, classes};
use crate::appearance::Appearance;
use crate::shapes::geometry::Rect;
use crate::shapes::label::{Face, TextAnchor, width};

/// The CSS classes that colour a quorum's marks and bar, and the text on them.
struct Colours {
    fill: Cow<'static, str>,
    text: Cow<'static, str>,
}

impl Colours {
    const READ: Colours = Colours {
        fill: Cow::Borrowed("by-r"),
        text: Cow::Borrowed("on-quorum"),
    };

    /// A write quorum has the colour of its write, if there is one yet.
    fn of_write(moment: &Moment<'_>, request: Option<RequestProgress>) -> Colours {
        let write = request.and_then(|request| request.write());
        let (fill, text) = match write {
            Some(_) => (
                format!("by-w {}", moment.hue_class(write)).into(),
                format!("on-hue {}", moment.hue_class(write)).into(),
            ),
            None => ("by-w".into(), "on-quorum".into()),
        };
        Colours { fill, text }
    }
}

/// A replica's part in the highlighted quorums.
struct Membership {
    has_answered: bool,
    /// Whether it has stored the write. If it has answered the read, this is as of that answer.
    has_stored: bool,
    /// Whether it has stored the write only after its answer.
    is_late: bool,
}

impl Membership {
    fn of(context: &Context<'_>, replica: NodeId) -> Membership {
        let (moment, quorums) = (context.moment, &context.quorums);
        let has_counted =
            |request: &RequestProgress| request.responders.contains(Place::Node(replica));
        let read = quorums.read.filter(has_counted);
        let answer = read.and_then(|read| {
            let is_answer = |record: &&Record| match record.kind {
                Kind::Served { node, op, .. } => (node, op) == (replica, read.op),
                _ => false,
            };
            read.records(moment).iter().rfind(is_answer)
        });
        // The number of trace records before the replica's answer, or else up to the playback position.
        let cutoff = answer.map_or(moment.happened, |record| record.seq.index());
        let write = quorums.write.and_then(|request| request.write());
        let hints = &moment.nodes()[usize::from(replica.0)].hints;
        let had_stored_by = |cutoff| {
            write.is_some_and(|write| {
                moment.index.writes.was_stored(write, replica, cutoff)
                    || hints.iter().any(|hint| hint.write == write)
            })
        };
        // A replica that counted for the write stays in its quorum, even if it has lost the write since.
        let had_acked = quorums.write.filter(has_counted).is_some_and(|write| {
            let last_record = write.records(moment).last();
            last_record.is_some_and(|record| record.seq.index() < cutoff)
        });
        let has_stored = had_acked || had_stored_by(cutoff);
        Membership {
            has_answered: read.is_some(),
            has_stored,
            is_late: !has_stored && had_stored_by(moment.happened),
        }
    }
}

/// Draws the marks of a replica, and its background if it has both. Returns the phrases for screen readers.
pub(super) fn draw_marks(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    node: NodeId,
) -> Vec<&'static str> {
    let (moment, quorums, sizes) = (context.moment, &context.quorums, pen.sizes);
    let areas = &context.layout.nodes[usize::from(node.0)];
    let marks = areas.quorum_marks;
    if marks.h == 0.0 {
        return Vec::new();
    }
    let Membership {
        has_answered,
        has_stored,
        is_late,
    } = Membership::of(context, node);
    if has_stored && has_answered {
        let padding = (0.5 * (areas.notes.w - areas.body.w)).min(0.8 * sizes.gap);
        let background = areas.body.union(marks).inset(-padding, -0.5 * sizes.gap);
        pen.rect("overlap", background, sizes.gap);
    }

    let (columns, rows) = if marks.h > sizes.line_h {
        (1, 2)
    } else {
        (2, 1)
    };
    let [first, second] = [0, 1].map(|index| {
        marks
            .cell(columns, rows, index)
            .grown(-0.08 * sizes.small_font)
    });
    let labels = [
        tr!(context: "mark under a copy", "stored"),
        tr!(context: "mark under a copy", "answered"),
    ];
    let fits = |label: &&str| width(label, Face::Title, sizes.small_font) <= first.w;
    let [stored, answered] = if labels.iter().all(fits) {
        labels
    } else {
        ["W", "R"]
    };
    // A mark without a label says that the replica has not taken part. It is drawn only if there is a request for one of its keys.
    let mut draw = |request: Option<RequestProgress>, rect, colours, label: Option<&str>| {
        if label.is_some()
            || request.is_some_and(|request| replicates(moment, node, request.action))
        {
            draw_mark(pen, rect, colours, label);
        }
    };
    // An earlier write to the same key takes the first position, and then there is no read.
    let rival = if quorums.write.is_some() {
        quorums.rival
    } else {
        None
    };
    let has_stored_rival = rival
        .and_then(|request| request.write())
        .is_some_and(|write| moment.index.writes.was_stored(write, node, moment.happened));
    let colours = Colours::of_write(moment, rival);
    draw(rival, first, colours, has_stored_rival.then_some(stored));
    let rect = if rival.is_some() { second } else { first };
    let colours = Colours::of_write(moment, quorums.last_write);
    draw(quorums.write, rect, colours, has_stored.then_some(stored));
    let label = has_answered.then_some(answered);
    draw(quorums.read, second, Colours::READ, label);
    if is_late {
        let late = tr!(context: "mark under a copy that got the write after its answer", "late");
        pen.note("t-muted", first, TextAnchor::Middle, late);
    }
    let phrases = [
        has_stored.then_some(tr!("it has stored the write")),
        has_answered.then_some(tr!("it has answered the read")),
    ];
    phrases.into_iter().flatten().collect()
}

/// Whether a node replicates any key of an action.
fn replicates(moment: &Moment<'_>, node: NodeId, action: Action) -> bool {
    let has_key = |key| moment.replicas_of(key).contains(&node);
    match action {
        Action::Write { key, .. } => has_key(key),
        Action::Read { keys } => keys.iter().any(has_key),
    }
}

/// Draws a filled mark with its label, or an empty one.
fn draw_mark(pen: &mut Pen<'_>, rect: Rect, colours: Colours, label: Option<&str>) {
    let class = classes("quorum-mark", &[(label.is_some(), &colours.fill)]);
    pen.rect(&class, rect, 0.3 * rect.h);
    let style = Style(Face::Title, pen.sizes.small_font, &colours.text);
    pen.text(style, rect, TextAnchor::Middle, label.unwrap_or_default());
}
