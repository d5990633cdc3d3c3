//! Each write is a bar on its writer's row, as long as the wait. The bar counts the confirmations.

use narration::Wording;
use replication::primitives::ids::WriteId;
use replication::trace::Outcome;
use run_index::timelines::Write;
use text::tr;

use super::cast::{ALICE, tone};
use super::harm::{Harm, HarmKind, Naming};
use super::layout::Layout;
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context, waits};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// The distance between the slots of two confirmations.
const SLOT: f64 = 11.0;
/// With more confirmations than this, a bar has only their count.
const SLOTS_MAX: u8 = 7;
/// The least width of a bar.
const BAR_W_MIN: f64 = 7.0;

/// A write as it is known at the cursor.
pub(super) struct Bar<'a> {
    write: &'a Write,
    area: Rect,
    /// When it ended, and how.
    end: Option<(u64, Outcome)>,
    loss: Option<&'a Harm>,
    /// Whether it is in the background: Bob's writes are, unless they are evidence.
    is_faint: bool,
}

pub(super) fn bar_h(layout: &Layout) -> f64 {
    (layout.person_h - 8.0).min(layout.type_size + 9.0)
}

/// When a write's bar begins, and when it ends or else `now_us`.
pub(super) fn bar_of(context: &Context<'_>, id: WriteId, now_us: u64) -> Option<(u64, u64)> {
    let request = context.moment.request_of(id)?;
    let end_us = request.end.map_or(now_us, |end| end.at_us);
    // A write that is lost while it waits has no end yet, and its mark must not move.
    let lost = (context.harms.iter()).find(|harm| harm.kind == HarmKind::Loss(id));
    let end_us = end_us.min(lost.map_or(now_us, |harm| harm.at.0));
    Some((request.start_us, end_us))
}

/// Whether a write's bar may be in sight.
pub(super) fn bar_is_drawn(context: &Context<'_>, id: WriteId, sheet: &Sheet<'_>) -> bool {
    let request = context.moment.request_of(id);
    request.is_some_and(|request| request.end.is_none_or(|end| end.at_us >= sheet.oldest_us))
}

/// The writes that are drawn.
pub(super) fn bars<'a>(context: &Context<'a>, sheet: &Sheet<'_>) -> Vec<Bar<'a>> {
    let (moment, layout, writes) = (context.moment, context.layout, &context.timelines.writes);
    let evidence = writes
        .hops
        .iter()
        .filter(|hop| context.evidence.contains(&hop.seq));
    let evidence = Vec::from_iter(evidence.filter_map(|hop| hop.write));
    let begun =
        (writes.all.iter()).take_while(|write| write.request(moment).start_us <= moment.now_us);
    let bar = |(index, write): (usize, &'a Write)| {
        let end = write.request(moment).outcome_by(moment.now_us);
        let end_us = end.map(|(at_us, _)| at_us);
        if end_us.is_some_and(|end_us| end_us < sheet.oldest_us)
            || !context.cast.has_write(moment, write.id)
        {
            return None;
        }
        let y = layout.person_y(write.op.client);
        let area = sheet.span(write.request(moment).start_us, end_us, y, bar_h(layout));
        let loss = (context.harms.iter()).find(|harm| harm.kind == HarmKind::Loss(write.id));
        let is_done = matches!(end, Some((_, Outcome::Written { .. })));
        Some(Bar {
            write,
            area: area.inset(0.5 * (area.w - BAR_W_MIN).min(0.0), 0.0),
            end,
            loss,
            is_faint: write.op.client != ALICE
                && is_done
                && loss.is_none()
                && !evidence.contains(&index),
        })
    };
    begun.enumerate().filter_map(bar).collect()
}

/// Draws the bars with what stands in them.
pub(super) fn draw_bars(context: &Context<'_>, sheet: &mut Sheet<'_>, bars: &[Bar<'_>]) {
    for bar in bars {
        let own = About::Request(bar.write.op);
        let (about, tone) = match (bar.loss, bar.end) {
            (Some(harm), _) => (About::Violation(harm.violation), "t-bad"),
            (_, None | Some((_, Outcome::Written { .. }))) => (own, tone(bar.write.op.client)),
            _ => (own, "t-muted"),
        };
        let strength = if bar.is_faint { " faint" } else { "" };
        let class = format!("request-bar {tone}{strength}");
        sheet.add(Layer::Requests, about, class, Form::Rect(bar.area, 5.0));
        if !bar.is_faint {
            draw_count(context, sheet, bar);
        }
        sheet.reserve(bar.area);
    }
}

/// Draws the name before each bar, and its result after it, where the reads have left room.
pub(super) fn draw_labels(context: &Context<'_>, sheet: &mut Sheet<'_>, bars: &[Bar<'_>]) {
    let size = context.layout.type_size;
    let mut unnamed = Vec::new();
    for bar in bars {
        let tone = bar.loss.map_or(tone(bar.write.op.client), |_| "t-bad");
        let class = format!("haloed {tone}");
        let is_named = names(context, bar.write).iter().any(|name| {
            let text = Text::plain(name, &class).sized(size);
            let area = text.area(bar.area.x - 4.0 - text.width(), bar.area.centre().y);
            sheet.label_in_sight(About::Nothing, text, area, TextAnchor::End)
        });
        unnamed.push(!is_named);
    }
    for (bar, is_unnamed) in bars.iter().zip(unnamed) {
        let (forms, tone) = match bar.end {
            Some((_, Outcome::Written { .. })) if bar.write.op.client != ALICE && !is_unnamed => {
                continue;
            }
            Some((_, Outcome::Written { .. })) => {
                // A name that has scrolled away moves here.
                let name =
                    is_unnamed.then(|| format!("✓ {}", context.moment.result_label(bar.write.id)));
                let done = [tr!("✓ done"), "✓"].map(str::to_owned);
                (name.into_iter().chain(done).collect(), "t-ok")
            }
            Some((_, Outcome::Refused)) => {
                (waits::of_write(context, bar.write, bar.end), "t-muted")
            }
            _ => continue,
        };
        let class = format!("haloed {tone}");
        let _ = forms.iter().any(|words| {
            let text = Text::plain(words, &class).sized(size);
            let area = text.area(bar.area.right() + 4.0, bar.area.centre().y);
            sheet.label(About::Nothing, text, area, TextAnchor::Start)
        });
    }
}

/// "Question 7" and "Q7". A narrow picture has only the second.
fn names(context: &Context<'_>, write: &Write) -> Vec<String> {
    let forms = [Naming::Long, Naming::Short].into_iter();
    let forms = forms.skip(context.layout.is_narrow.into());
    Vec::from_iter(forms.map(|naming| naming.of_write(context.moment, write.id)))
}

/// Draws a slot for each confirmation that a write needs. After them, it says what the write lacks, or how many copies had it.
fn draw_count(context: &Context<'_>, sheet: &mut Sheet<'_>, bar: &Bar<'_>) {
    let until_us = bar.end.map_or(sheet.now_us, |(end_us, _)| end_us);
    let progress = bar.write.progress.at(until_us).as_ref();
    let count = progress.map(|progress| (progress.confirmed.len(), progress.need));
    let count = count.filter(|(_, need)| *need > 1);
    let forms = match (bar.end, count) {
        (Some((_, Outcome::Written { .. })), _)
            if waits::has_waited_for_leader(context, bar.write) =>
        {
            vec![tr!(context: "a write", "waited for a new leader").to_owned()]
        }
        (Some((_, Outcome::Written { .. })), Some((have, _))) => {
            let all = context.moment.structure.copies_of(bar.write.key).count();
            vec![
                tr!(context: "a write that is done", "on {have} of {all} copies"),
                tr!(context: "a write that is done, copies", "on {have} of {all}"),
                tr!(context: "copies that have confirmed a write", "{have} of {all}"),
            ]
        }
        (Some((_, Outcome::Written { .. } | Outcome::Refused)), _) => return,
        _ => waits::of_write(context, bar.write, bar.end),
    };
    let mut rest = bar.area;
    if let Some((have, need @ ..=SLOTS_MAX)) = count {
        let slots = Rect {
            x: bar.area.x + 3.0,
            w: SLOT * f64::from(need),
            ..bar.area
        };
        if bar.end.is_none() || slots.right() + 2.0 <= bar.area.right() {
            draw_slots(sheet, bar, slots, have);
            (rest.x, rest.w) = (slots.right() - 3.0, bar.area.right() - slots.right() + 3.0);
        }
    }
    let name = context.moment.result_label(bar.write.id);
    let named = (forms.iter()).map(|next| tr!("{one} · {next}", one = name));
    let pinned = Vec::from_iter(named.chain(forms.iter().cloned()));
    let [texts, pinned] = [&forms, &pinned]
        .map(|forms| Vec::from_iter(forms.iter().map(|words| Text::plain(words, "on-tone"))));
    sheet.sticky_label(rest, bar.end.is_some(), &texts, &pinned);
}

fn draw_slots(sheet: &mut Sheet<'_>, bar: &Bar<'_>, area: Rect, filled: usize) {
    for slot in 0..(area.w / SLOT).round() as usize {
        let centre = Point::new(area.x + (slot as f64 + 0.5) * SLOT, area.centre().y);
        let class = if slot < filled {
            "wait-slot filled"
        } else {
            "wait-slot"
        };
        let about = About::Request(bar.write.op);
        sheet.add(Layer::Dots, about, class, Form::Circle(centre, 3.8));
    }
}
