//! The faults in live traffic and what follows them: crashes, pauses, cut links, restarts and new leaders.
//!
//! A lasting fault keeps its label at the left edge after its start has scrolled away. A list of texts holds alternatives, the
//! longest first: the first one that fits is drawn.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.

use narration::Wording;
use replication::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use replication::trace::Kind;
use run_index::timelines::{Cuts, ReplicaEvent, ReplicaStatus};
use text::tr;

use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::styled_text::{LINE_H, StyledText};
use super::{Depicts, waits};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// The distance from the centre of a crash's cross to its label, in pixels.
const SYMBOL_GAP: f64 = 8.0;
const CROSS_HALF_W: f64 = 6.0;

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>) {
    let background = Form::Rect(context.layout.replica_rows, 0.0);
    canvas.add_fixed(Depicts::Nothing, Shape::new("copies-ground", background));
    for node in context.moment.structure.replicas() {
        draw_outages(context, canvas, node);
    }
    for span in (context.timelines.cuts).spans(canvas.oldest_us, canvas.now_us) {
        if !span.value.is_empty() {
            draw_partition(context, canvas, span.value, span.from_us, span.until_us);
            label_single_cuts(context, canvas, span.value, span.from_us, span.until_us);
        }
    }
    for node in context.moment.structure.replicas() {
        draw_events(context, canvas, node);
    }
}

/// Returns a text on a background in the normal text colour, or in red.
fn notice(text: &str, is_red: bool) -> StyledText<'_> {
    let background = if is_red {
        "notice-ground t-bad"
    } else {
        "notice-ground t-ink"
    };
    StyledText::new(text, "on-tone").with_background(background)
}

/// Labels a lasting fault, if the rows are high enough.
fn label_fault(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    span: Rect,
    has_ended: bool,
    texts: &[String],
    is_red: bool,
) {
    if context.layout.replica_h >= LINE_H {
        // The label has the same texts at the span's start, and when it is pinned to the left edge.
        let texts = Vec::from_iter(texts.iter().map(|text| notice(text, is_red)));
        canvas.add_sticky_label(span, has_ended, &texts, &texts);
    }
}

/// Marks and labels the periods during which a replica is down or paused.
fn draw_outages(context: &Context<'_>, canvas: &mut Canvas<'_>, node: NodeId) {
    let (moment, y) = (context.moment, context.layout.replica_y(node));
    let status = &context.timelines.replicas.history(node).status;
    for span in status.spans(canvas.oldest_us, canvas.now_us) {
        let (shortest_text, is_down) = match span.value {
            ReplicaStatus::Up => continue,
            ReplicaStatus::Paused => (tr!(context: "state of a replica", "paused"), false),
            ReplicaStatus::Down { .. } => (tr!("crashed"), true),
        };
        let lost_write = write_lost_in_crash(context, node, span.from_us);
        let mut texts = if let Some(value) = lost_write.map(|write| moment.result_label(write)) {
            vec![
                tr!("crashed, with the only copy of {value}"),
                tr!("crashed, {value} lost"),
            ]
        } else if is_down
            && moment.is_leaderless()
            && waits::have_writes_continued(context, span.from_us)
        {
            // That is what a leaderless system gains: it needs no failover.
            vec![tr!("crashed, but writes go on").to_owned()]
        } else if matches!(span.value, ReplicaStatus::Down { disk_lost: true }) {
            vec![tr!("crashed, and lost its disk").to_owned()]
        } else {
            Vec::new()
        };
        texts.push(shortest_text.to_owned());
        if is_down {
            let centre = Point::new(context.layout.x(span.from_us), y);
            let cross = Form::Path(glyphs::cross(centre, CROSS_HALF_W));
            canvas.add(Layer::Dots, Depicts::Nothing, "crash-sign", cross);
        }
        let outage = canvas.span_rect(span.from_us, span.until_us, y, 0.0);
        let after_cross = Rect::new(outage.x + SYMBOL_GAP, y, outage.w - SYMBOL_GAP, 0.0);
        let (has_ended, is_red) = (span.until_us.is_some(), lost_write.is_some());
        label_fault(context, canvas, after_cross, has_ended, &texts, is_red);
    }
}

/// Returns the newest drawn write that was lost because `node` crashed at `at_us`. `None` if the display hides what went wrong.
fn write_lost_in_crash(context: &Context<'_>, node: NodeId, at_us: u64) -> Option<WriteId> {
    let (_, write) = context.moment.lost_writes().find(|(record, write)| {
        record.at.0 == at_us
            && context.scope.has_write(context.moment, *write)
            && matches!(record.kind, Kind::Crashed { node: crashed, .. } if crashed == node)
    })?;
    context.moment.display.verdicts.then_some(write)
}

/// Draws a network partition: shades the rows that are split off, and draws a boundary between neighbours on different sides.
/// While the partition lasts, both continue to the right of the plot.
fn draw_partition(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    cuts: &Cuts,
    from_us: u64,
    until_us: Option<u64>,
) {
    let (layout, has_ended) = (context.layout, until_us.is_some());
    let now_x = layout.plot.right();
    let rows = Vec::from_iter(layout.rows());
    // Groups neighbouring rows that are on the same side. `minority_of` is `None` for those that are not split off.
    let sides = rows.chunk_by(|(a, _), (b, _)| cuts.minority_of(*a) == cuts.minority_of(*b));
    for (index, side) in sides.enumerate() {
        let ((first_place, first_row), (_, last_row)) = (side[0], side[side.len() - 1]);
        let area = first_row.union(last_row);
        let in_plot = canvas.span_rect(from_us, until_us, area.centre().y, area.h);
        let right_of_plot = Rect::new(now_x, area.y, layout.width() - now_x, area.h);
        let mut add = |class: &'static str, form: fn(Rect) -> Form| {
            canvas.add(Layer::Rows, Depicts::Nothing, class, form(in_plot));
            if !has_ended {
                canvas.add_fixed(Depicts::Nothing, Shape::new(class, form(right_of_plot)));
            }
        };
        if cuts.minority_of(first_place).is_some() {
            add("split-off", |area| Form::Rect(area, 0.0));
        }
        if index > 0 {
            // `path` builds SVG path data: it replaces each `#` with the next number.
            let top_edge = |area: Rect| Form::Path(path("M# #h#", &[area.x, area.y, area.w]));
            add("split-line", top_edge);
        }
        // Only the first boundary has a label.
        if index == 1 {
            let texts = [
                tr!("the network is split here"),
                tr!(context: "the network", "split"),
            ];
            let (boundary, texts) = (Rect { h: 0.0, ..in_plot }, texts.map(str::to_owned));
            let is_red = false;
            label_fault(context, canvas, boundary, has_ended, &texts, is_red);
        }
    }
}

/// Labels the cut links that split nothing off, each on the row of its lower replica.
fn label_single_cuts(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    cuts: &Cuts,
    from_us: u64,
    until_us: Option<u64>,
) {
    for (place, row) in context.layout.rows() {
        let Place::Node(node) = place else { continue };
        let is_cut = |other: &Place| {
            cuts.separates(place, *other) && cuts.minority_of(place) == cuts.minority_of(*other)
        };
        let replicas_above = (0..node.0).map(|id| Place::Node(NodeId(id)));
        let clients = context.scope.clients().map(Place::Client);
        if let Some(other) = replicas_above.chain(clients).find(is_cut) {
            let name = context.moment.place_name(other);
            let texts = [tr!("cut from {name}")];
            let span = canvas.span_rect(from_us, until_us, row.bottom() - 0.5 * LINE_H, 0.0);
            label_fault(context, canvas, span, until_us.is_some(), &texts, false);
        }
    }
}

/// Labels a replica's promotions, restarts and fallbacks to asynchronous replication. A promotion also gets a crown.
fn draw_events(context: &Context<'_>, canvas: &mut Canvas<'_>, node: NodeId) {
    let layout = context.layout;
    let events = &context.timelines.replicas.history(node).events;
    // If the first partition's leader takes over all partitions, that is one event.
    let leads_all = context.moment.options().shares_leader
        && (events.iter())
            .any(|(_, event)| matches!(event, ReplicaEvent::Promoted(PartitionId(0))));
    let names_partition =
        !leads_all && !layout.is_narrow && context.moment.structure.partitions == 2;
    for (at_us, event) in events {
        if !(canvas.oldest_us..=canvas.now_us).contains(at_us) {
            continue;
        }
        let point = Point::new(layout.x(*at_us), layout.replica_y(node));
        let (text, gap) = match event {
            ReplicaEvent::Promoted(PartitionId(1..))
                if leads_all || context.scope.key_count == 1 =>
            {
                continue;
            }
            ReplicaEvent::Promoted(partition) => {
                let crown = glyphs::crown(Rect::around(point.moved(0.0, -4.0), 20.0, 13.0));
                canvas.add(Layer::Dots, Depicts::Nothing, "crown", Form::Path(crown));
                let text = match partition {
                    PartitionId(0) if names_partition => tr!("now leads the questions"),
                    _ if names_partition => tr!("now leads the answers"),
                    _ => tr!("now leads"),
                };
                (text, 1.6 * SYMBOL_GAP)
            }
            ReplicaEvent::Restarted => (tr!("restarts"), 0.0),
            ReplicaEvent::FellBack => (tr!("stops waiting"), 0.0),
        };
        let text = notice(text, false);
        let mut area = text.area(point.x + gap, point.y);
        if layout.replica_h >= LINE_H && !canvas.try_label(text, area, TextAnchor::Start) {
            // Of two elections soon after each other, the second has its label after that of the first.
            area.x += area.w + 1.0;
            canvas.try_label(text, area, TextAnchor::Start);
        }
    }
}
