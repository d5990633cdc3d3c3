//! The evidence for each violation (a [`DrawnViolation`]) in live traffic: a red line to the replica that served the old value, or that
//! lost the write.
//!
//! The labelled violation also gets a line to its *witness*, the newer value that contradicts the old one, and the messages that
//! carried that value. The evidence of the other violations is faint.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Only one violation is *labelled* with a callout. A *band* is a bar on a replica's row while a key is stale there.

use narration::Wording;
use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::trace::{Kind, Seq};
use run_index::timelines::{HopKind, KeyState, WriteHistory};
use run_index::{Lookup, Request};
use text::tr;

use super::Depicts;
use super::bands::BAND_CORNER_RADIUS;
use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::reads::{counted_lookups, draw_lookup};
use super::scope::QUESTION;
use super::styled_text::StyledText;
use super::violations::{DrawnViolation, DrawnViolationKind, NameLength};
use super::writes::{bar_times, may_bar_be_visible};
use crate::shapes::geometry::{Point, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// If the lines to the old value and to its witness are closer than this, the longer one bows out by as much. In pixels.
const LINES_GAP_MIN: f64 = 22.0;
/// The most messages that are followed from a replica back to a writer.
const HOPS_MAX: usize = 12;

/// The lookups that prove a read wrong. A lookup is a replica's part of a read.
#[derive(Clone, Copy)]
struct Proof<'a> {
    read: &'a Request,
    /// The lookup that found the old value.
    stale: Lookup,
    /// The lookup that contradicts the old value, with its read.
    witness: Option<(&'a Request, Lookup)>,
    /// The write that the read has missed: the witness's write if it is of the same key, or else the newest that it should have seen.
    missed: Option<&'a WriteHistory>,
}

impl<'a> Proof<'a> {
    fn new(context: &Context<'a>, drawn: &DrawnViolation) -> Option<Self> {
        let DrawnViolationKind::WrongRead { op, key, witness } = drawn.kind else {
            return None;
        };
        let requests = &context.moment.index.requests;
        let read = requests.get(op)?;
        // The violation names the first read that saw the newer value. The last one is nearer, and so more likely to be visible.
        let witness = witness.and_then(|(first_read, key)| {
            // `source` is the lookup whose value a read returned for a key.
            let write = requests.get(first_read)?.source(key)?.write;
            (requests.reads().rev())
                .filter(|other| other.op.client == op.client && other.start_us <= read.start_us)
                .filter_map(|other| Some((other, other.source(key)?)))
                .find(|(_, lookup)| lookup.write == write)
        });
        let missed = match witness {
            Some((_, lookup)) if lookup.key == key => lookup.write,
            _ => drawn.missed_write(context.moment, key),
        };
        Some(Proof {
            read,
            stale: read.source(key)?,
            witness,
            missed: (context.timelines.writes.all.iter()).find(|write| Some(write.id) == missed),
        })
    }
}

/// Returns the messages that explain the labelled read: those that brought the newer value to where it was read, and those that
/// brought the missed write too late.
pub(super) fn messages(context: &Context<'_>) -> Vec<Seq> {
    let Some(proof) = (context.labelled_violation).and_then(|drawn| Proof::new(context, drawn))
    else {
        return Vec::new();
    };
    let witnessed = (proof.witness).and_then(|(_, lookup)| Some((lookup.write?, lookup.node)));
    let missed = proof.missed.map(|write| (write.id, proof.stale.node));
    let deliveries = witnessed.into_iter().chain(missed);
    Vec::from_iter(deliveries.flat_map(|(write, node)| route(context, write, node)))
}

/// Returns the lookups that gave the wrong reads their old values.
pub(super) fn stale_lookups(context: &Context<'_>) -> Vec<Lookup> {
    let proofs = (context.violations.iter()).filter_map(|drawn| Proof::new(context, drawn));
    proofs.map(|proof| proof.stale).collect()
}

/// Returns the messages that carry a write from its writer to a replica, the last one first.
fn route(context: &Context<'_>, write: WriteId, to: NodeId) -> Vec<Seq> {
    let writes = &context.timelines.writes;
    let hop_to = |place: Place| {
        let sent = (writes.hops.iter()).take_while(|hop| hop.sent_us <= context.moment.now_us);
        sent.filter(|hop| (hop.kind, hop.to) == (HopKind::Write, place))
            .find(|hop| hop.write.is_some_and(|index| writes.all[index].id == write))
    };
    let hops = std::iter::successors(hop_to(Place::Node(to)), |hop| hop_to(hop.from));
    hops.take(HOPS_MAX).map(|hop| hop.seq).collect()
}

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>) {
    for drawn in context.violations {
        let depicts = Depicts::Violation(drawn.violation);
        if let DrawnViolationKind::LostWrite(write) = drawn.kind {
            draw_loss(context, canvas, drawn, write);
        } else if let Some(proof @ Proof { read, stale, .. }) = Proof::new(context, drawn) {
            draw_lag_outline(context, canvas, &proof);
            if context.is_labelled(drawn) {
                draw_proof(context, canvas, depicts, &proof);
            } else {
                let bow = 0.0;
                draw_lookup(context, canvas, read, stale, depicts, "t-bad faint", bow);
            }
        }
    }
}

/// Outlines the time during which a replica lacked the missed write, unless it has a band then. A replica can be behind another
/// one before the write is acknowledged, and that does not count as stale.
fn draw_lag_outline(context: &Context<'_>, canvas: &mut Canvas<'_>, proof: &Proof<'_>) {
    let stale = proof.stale;
    if let Some(missed) = proof.missed
        && let Some(history) = context.key_history(stale.node, stale.key)
        && *history.state.at(stale.at_us) == KeyState::default()
        && let Some(old_value) = history.visible.spans(stale.at_us, canvas.now_us).next()
    {
        let from_us = (missed.request(context.moment).start_us).max(old_value.from_us);
        let (y, h) = (context.lookup_point(stale).y, context.layout.band_h());
        let area = canvas.span_rect(from_us, old_value.until_us, y, h);
        let outline = Form::Rect(area, BAND_CORNER_RADIUS);
        canvas.add(Layer::Rows, Depicts::Nothing, "behind-band", outline);
    }
}

/// Draws the lines from the reader's row to the witness and to the old value.
fn draw_proof(context: &Context<'_>, canvas: &mut Canvas<'_>, depicts: Depicts, proof: &Proof<'_>) {
    let Proof { read, stale, .. } = *proof;
    let reader_y = context.layout.client_y(read.op.client);
    let stale_end = context.lookup_point(stale);
    // A bow is how far a line curves sideways, in pixels.
    let mut stale_bow = 0.0;
    if let Some((witness_read, witness)) = proof.witness {
        let witness_end = context.lookup_point(witness);
        let dx = witness_end.x - stale_end.x;
        let bow = if dx.abs() < LINES_GAP_MIN {
            LINES_GAP_MIN.copysign(dx)
        } else {
            0.0
        };
        let is_witness_longer = (witness_end.y - reader_y).abs() > (stale_end.y - reader_y).abs();
        let witness_bow = if is_witness_longer { bow } else { 0.0 };
        stale_bow = if is_witness_longer { 0.0 } else { -bow };
        let depicts = Depicts::Request(witness_read.op);
        draw_lookup(
            context,
            canvas,
            witness_read,
            witness,
            depicts,
            "t-ink",
            witness_bow,
        );
        if witness_read.op != read.op {
            let connector = Form::Path(path("M# #H#", &[witness_end.x, reader_y, stale_end.x]));
            canvas.add(Layer::Lines, Depicts::Nothing, "tie", connector);
        }
    }
    draw_lookup(context, canvas, read, stale, depicts, "t-bad", stale_bow);
    // A leaderless read is wrong only if all replicas that it waited for are behind.
    for other in counted_lookups(context, read, stale.key).filter(|other| *other != stale) {
        let depicts = Depicts::Request(read.op);
        draw_lookup(context, canvas, read, other, depicts, "t-bad", 0.0);
    }
}

/// Labels the evidence of the labelled violation with what the replicas had.
pub(super) fn draw_labels(context: &Context<'_>, canvas: &mut Canvas<'_>) -> Option<()> {
    let (moment, drawn) = (context.moment, context.labelled_violation?);
    if let DrawnViolationKind::LostWrite(write) = drawn.kind {
        let (point, has_crashed) = loss_point(context, drawn)?;
        // A crash has its own label.
        if !has_crashed {
            let value = moment.result_label(write);
            let text = tr!(context: "a copy", "goes on without {value}");
            label_point(context, canvas, point, false, &text, "t-bad");
        }
        return Some(());
    }
    let Proof {
        stale,
        witness,
        missed,
        ..
    } = Proof::new(context, drawn)?;
    let value_name =
        |lookup: Lookup| NameLength::Short.value_name(moment, lookup.key, lookup.value);
    let history = context.key_history(stale.node, stale.key);
    let state = history.map_or_else(KeyState::default, |history| *history.state.at(stale.at_us));
    let old = value_name(stale);
    let cause = match (state.unapplied, missed) {
        (None, Some(missed)) if !state.is_stale => {
            let new = moment.result_label(missed.id);
            Some(tr!("{new} has not arrived yet"))
        }
        (Some(withheld), _) => {
            let new = moment.result_label(withheld);
            Some(tr!("has {new}, but still shows {old}"))
        }
        (None, _) => None,
    };
    if !cause.is_some_and(|cause| label_lookup(context, canvas, stale, &cause, "t-bad")) {
        let only_value = match stale.write {
            Some(_) => tr!(context: "the value on a copy", "still {old}"),
            None => tr!(context: "a copy", "has {value}", value = old),
        };
        label_lookup(context, canvas, stale, &only_value, "t-bad");
    }
    let (_, witness) = witness?;
    let text = tr!(context: "a copy", "has {value}", value = value_name(witness));
    label_lookup(context, canvas, witness, &text, "t-ink");
    Some(())
}

fn label_lookup(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    lookup: Lookup,
    text: &str,
    tone: &str,
) -> bool {
    // Below a question there may be the band of its answer.
    let prefers_above = context.scope.key_count > 1 && lookup.key == QUESTION;
    let point = context.lookup_point(lookup);
    label_point(context, canvas, point, prefers_above, text, tone)
}

/// Puts a label beside a point on a replica's row, clear of the bands if possible. Returns whether there was space.
fn label_point(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    point: Point,
    prefers_above: bool,
    text: &str,
    tone: &str,
) -> bool {
    let (layout, class) = (context.layout, format!("haloed {tone}"));
    let text = StyledText::new(text, &class).with_size(layout.font_size);
    let clearance = 0.5 * (layout.band_h() + text.height()) + 1.0;
    let dy = if prefers_above { -clearance } else { clearance };
    let spots = [(7.0, dy), (13.0, dy), (7.0, -dy), (13.0, 0.0)].map(|(gap, dy)| {
        let left = text.area(point.x - gap - text.width(), point.y + dy);
        let right = text.area(point.x + gap, point.y + dy);
        [(left, TextAnchor::End), (right, TextAnchor::Start)]
    });
    canvas.try_label_spots(text, spots.as_flattened())
}

/// Returns where a write was lost, and whether that replica has crashed. If not, it has become leader without the write, or
/// dropped it.
fn loss_point(context: &Context<'_>, drawn: &DrawnViolation) -> Option<(Point, bool)> {
    let (moment, layout) = (context.moment, context.layout);
    let violation = &moment.run.violations()[drawn.violation];
    let newest_first = std::iter::once(&violation.at).chain(violation.evidence.iter().rev());
    let events = newest_first.filter_map(|seq| Some(moment.record(*seq)?.kind));
    let culprit = events.clone().find_map(|event| match event {
        Kind::Crashed { node, .. } => Some((node, true)),
        Kind::Discarded { node, .. }
        | Kind::Restored { node, .. }
        | Kind::Promoted { node, .. }
        | Kind::Conflict { node, .. } => Some((node, false)),
        _ => None,
    });
    let (node, has_crashed) = culprit.or_else(|| {
        events.clone().find_map(|event| match event {
            Kind::Stored { node, .. } | Kind::Acknowledged { node, .. } => Some((node, false)),
            _ => None,
        })
    })?;
    let point = Point::new(layout.x(drawn.at.0), layout.row_y(Place::Node(node))?);
    Some((point, has_crashed))
}

/// Draws a red line from a lost write's bar to where it was lost.
fn draw_loss(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    drawn: &DrawnViolation,
    write: WriteId,
) -> Option<()> {
    let (layout, depicts) = (context.layout, Depicts::Violation(drawn.violation));
    let (_, end_us) = bar_times(context, write)?;
    let from = Point::new(layout.x(end_us), layout.client_y(drawn.victim));
    let (to, has_crashed) = loss_point(context, drawn)?;
    let (layer, tone) = if context.is_labelled(drawn) {
        (Layer::Lines, "t-bad")
    } else if may_bar_be_visible(context, canvas, write) {
        (Layer::FaintLines, "t-bad faint")
    } else {
        return None;
    };
    canvas.add_line(layer, depicts, format!("lookup {tone}"), [from, to]);
    if !has_crashed {
        let dot = Form::Circle(to, 5.0);
        canvas.add(Layer::Dots, depicts, format!("pellet {tone}"), dot);
    }
    Some(())
}
