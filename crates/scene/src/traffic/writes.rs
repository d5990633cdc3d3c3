//! The writes of live traffic. Each is a bar on its writer's row, from the request to the answer.
//!
//! Inside a bar are a slot for each confirmation that the write needs, and its status. Its name is before it, and its result
//! after it. A list of texts holds alternatives, the longest first: the first one that fits is drawn.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! The clients Alice and Bob write. A write is *evidence* if it explains the violation that is pointed out. The *cursor* is the
//! playback position.

use narration::Wording;
use replication::primitives::ids::WriteId;
use replication::trace::Outcome;
use run_index::timelines::WriteHistory;
use text::tr;

use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::scope::{ALICE, client_tone};
use super::styled_text::StyledText;
use super::violations::{DrawnViolation, DrawnViolationKind, NameLength};
use super::{Depicts, waits};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

const BAR_W_MIN: f64 = 7.0;
const CORNER_RADIUS: f64 = 5.0;
/// The distance between the centres of two slots.
const SLOT_SPACING: f64 = 11.0;
const SLOT_RADIUS: f64 = 3.8;
/// The space before the first slot.
const SLOTS_INSET: f64 = 3.0;
/// A write that needs more confirmations than this has no slots, only their count.
const SLOTS_MAX: u8 = 7;

/// A write as it is known at the cursor.
pub(super) struct Bar<'a> {
    write: &'a WriteHistory,
    area: Rect,
    /// `None` while the write waits, like `outcome`.
    end_us: Option<u64>,
    outcome: Option<Outcome>,
    /// The violation, if the write is lost.
    loss: Option<&'a DrawnViolation>,
    /// Whether the bar recedes into the background. Bob's successful writes do, unless they are evidence.
    is_faint: bool,
}

/// Returns the writes that are drawn.
pub(super) fn bars<'a>(context: &Context<'a>, canvas: &Canvas<'_>) -> Vec<Bar<'a>> {
    let (moment, layout, writes) = (context.moment, context.layout, &context.timelines.writes);
    let evidence_hops =
        (writes.hops.iter()).filter(|hop| context.evidence_messages.contains(&hop.seq));
    let evidence_indexes = Vec::from_iter(evidence_hops.filter_map(|hop| hop.write));
    let started =
        (writes.all.iter()).take_while(|write| write.request(moment).start_us <= moment.now_us);
    let to_bar = |(index, write): (usize, &'a WriteHistory)| {
        let request = write.request(moment);
        let (end_us, outcome) = request.outcome_by(moment.now_us).unzip();
        let has_scrolled_out = end_us.is_some_and(|end_us| end_us < canvas.oldest_us);
        if has_scrolled_out || !context.scope.has_write(moment, write.id) {
            return None;
        }
        let y = layout.client_y(write.op.client);
        let span = canvas.span_rect(request.start_us, end_us, y, layout.bar_h());
        let loss = loss_of(context, write.id);
        let has_succeeded = matches!(outcome, Some(Outcome::Written { .. })) && loss.is_none();
        let is_evidence = evidence_indexes.contains(&index);
        Some(Bar {
            write,
            // A negative inset widens a bar that is narrower than `BAR_W_MIN`.
            area: span.inset(0.5 * (span.w - BAR_W_MIN).min(0.0), 0.0),
            end_us,
            outcome,
            loss,
            is_faint: write.op.client != ALICE && has_succeeded && !is_evidence,
        })
    };
    started.enumerate().filter_map(to_bar).collect()
}

/// Draws the bars with what is inside them.
pub(super) fn draw_bars(context: &Context<'_>, canvas: &mut Canvas<'_>, bars: &[Bar<'_>]) {
    for bar in bars {
        let op = bar.write.op;
        let (depicts, tone) = match (bar.loss, bar.outcome) {
            (Some(drawn), _) => (Depicts::Violation(drawn.violation), "t-bad"),
            (None, None | Some(Outcome::Written { .. })) => {
                (Depicts::Request(op), client_tone(op.client))
            }
            (None, Some(_)) => (Depicts::Request(op), "t-muted"),
        };
        let strength = if bar.is_faint { " faint" } else { "" };
        let class = format!("request-bar {tone}{strength}");
        let form = Form::Rect(bar.area, CORNER_RADIUS);
        canvas.add(Layer::Requests, depicts, class, form);
        if !bar.is_faint {
            draw_progress(context, canvas, bar);
        }
        canvas.reserve(bar.area);
    }
}

/// Draws the name before each bar, and then the result after each, where the reads have left space.
pub(super) fn draw_labels(context: &Context<'_>, canvas: &mut Canvas<'_>, bars: &[Bar<'_>]) {
    let named = Vec::from_iter(bars.iter().map(|bar| try_draw_name(context, canvas, bar)));
    for (bar, is_named) in bars.iter().zip(named) {
        let (texts, tone) = match bar.outcome {
            Some(Outcome::Written { .. }) if bar.write.op.client == ALICE || !is_named => {
                // If the write's name is not drawn before the bar, it goes after it.
                let name =
                    (!is_named).then(|| format!("✓ {}", context.moment.result_label(bar.write.id)));
                let done = [tr!("✓ done"), "✓"].map(str::to_owned);
                (name.into_iter().chain(done).collect(), "t-ok")
            }
            Some(Outcome::Refused) => (waits::write_status(context, bar.write), "t-muted"),
            _ => continue,
        };
        canvas.label_after(bar.area, &texts, &format!("haloed {tone}"));
    }
}

/// Draws "Question 7" or "Q7" before a bar, and returns whether either had space. A narrow picture uses only the short name.
fn try_draw_name(context: &Context<'_>, canvas: &mut Canvas<'_>, bar: &Bar<'_>) -> bool {
    let tone = (bar.loss).map_or(client_tone(bar.write.op.client), |_| "t-bad");
    let class = format!("haloed {tone}");
    let lengths: &[NameLength] = if context.layout.is_narrow {
        &[NameLength::Short]
    } else {
        &[NameLength::Long, NameLength::Short]
    };
    // Stops at the first name that gets drawn.
    lengths.iter().any(|length| {
        let name = length.write_name(context.moment, bar.write.id);
        let text = StyledText::new(&name, &class).with_size(context.layout.font_size);
        let area = text.area(bar.area.x - 4.0 - text.width(), bar.area.centre().y);
        canvas.try_visible_label(text, area, TextAnchor::End)
    })
}

/// Draws a slot for each confirmation that a write needs, and after them what it waits for, or how many replicas had it.
fn draw_progress(context: &Context<'_>, canvas: &mut Canvas<'_>, bar: &Bar<'_>) {
    let progress = bar
        .write
        .confirmations
        .at(bar.end_us.unwrap_or(canvas.now_us));
    let progress = progress.as_ref().filter(|progress| progress.need > 1);
    let statuses = match (bar.outcome, progress) {
        (Some(Outcome::Written { .. }), _) if waits::has_waited_for_leader(context, bar.write) => {
            vec![tr!(context: "a write", "waited for a new leader").to_owned()]
        }
        (Some(Outcome::Written { .. }), Some(progress)) => {
            let have = progress.confirmed.len();
            let all = context.moment.structure.copies_of(bar.write.key).count();
            vec![
                tr!(context: "a write that is done", "on {have} of {all} copies"),
                tr!(context: "a write that is done, copies", "on {have} of {all}"),
                tr!(context: "copies that have confirmed a write", "{have} of {all}"),
            ]
        }
        (Some(Outcome::Written { .. } | Outcome::Refused), _) => return,
        _ => waits::write_status(context, bar.write),
    };
    let (mut text_area, has_ended) = (bar.area, bar.end_us.is_some());
    if let Some(progress) = progress
        && progress.need <= SLOTS_MAX
    {
        let slots = Rect {
            x: bar.area.x + SLOTS_INSET,
            w: SLOT_SPACING * f64::from(progress.need),
            ..bar.area
        };
        if !has_ended || slots.right() + 2.0 <= bar.area.right() {
            draw_slots(canvas, bar, slots, progress.confirmed.len());
            text_area.x = slots.right() - SLOTS_INSET;
            text_area.w = bar.area.right() - slots.right() + SLOTS_INSET;
        }
    }
    // When the status is pinned to the left edge, the write's name has scrolled away. So the status includes it.
    let name = context.moment.result_label(bar.write.id);
    let with_name =
        (statuses.iter()).map(|status| tr!("{one} · {next}", one = name, next = status));
    let pinned = Vec::from_iter(with_name.chain(statuses.iter().cloned()));
    let [texts, pinned] = [&statuses, &pinned]
        .map(|texts| Vec::from_iter(texts.iter().map(|text| StyledText::new(text, "on-tone"))));
    canvas.add_sticky_label(text_area, has_ended, &texts, &pinned);
}

fn draw_slots(canvas: &mut Canvas<'_>, bar: &Bar<'_>, area: Rect, filled: usize) {
    for slot in 0..(area.w / SLOT_SPACING).round() as usize {
        let centre = Point::new(area.x + (slot as f64 + 0.5) * SLOT_SPACING, area.centre().y);
        let class = if slot < filled {
            "wait-slot filled"
        } else {
            "wait-slot"
        };
        let circle = Form::Circle(centre, SLOT_RADIUS);
        canvas.add(Layer::Dots, Depicts::Request(bar.write.op), class, circle);
    }
}

/// Returns when a write's bar starts and ends. A write that still waits ends at the cursor.
pub(super) fn bar_times(context: &Context<'_>, write: WriteId) -> Option<(u64, u64)> {
    let (request, now_us) = (context.moment.request_of(write)?, context.moment.now_us);
    let end_us = request.end.map_or(now_us, |end| end.at_us);
    // A write that is lost while it waits has no end yet, and its mark must not move.
    let limit_us = loss_of(context, write).map_or(now_us, |drawn| drawn.at.0);
    Some((request.start_us, end_us.min(limit_us)))
}

pub(super) fn may_bar_be_visible(
    context: &Context<'_>,
    canvas: &Canvas<'_>,
    write: WriteId,
) -> bool {
    let request = context.moment.request_of(write);
    request.is_some_and(|request| request.end.is_none_or(|end| end.at_us >= canvas.oldest_us))
}

fn loss_of<'a>(context: &Context<'a>, write: WriteId) -> Option<&'a DrawnViolation> {
    (context.violations.iter()).find(|drawn| drawn.kind == DrawnViolationKind::LostWrite(write))
}
