//! Each write is a bar on its writer's row, as long as the wait. The bar counts the confirmations.

use replication::trace::Outcome;
use text::tr;

use super::cast::tone;
use super::history::Write;
use super::layout::Layout;
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context};
use crate::picture::geometry::{Point, Rect};
use crate::picture::label::TextAnchor;
use crate::picture::shape::Form;

/// The distance between the slots of two confirmations.
const SLOT: f64 = 11.0;
/// With more confirmations than this, a bar has only their count.
const SLOTS_MAX: u8 = 7;

/// A write as it is known at the cursor.
struct Bar<'a> {
    write: &'a Write,
    area: Rect,
    outcome: Option<Outcome>,
    /// The index of the violation that has lost it.
    loss: Option<usize>,
}

pub(super) fn bar_h(layout: &Layout) -> f64 {
    (layout.person_h - 8.0).min(20.0)
}

/// Draws the bars with what stands in them.
pub(super) fn draw_bars(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    for bar in bars(context, sheet) {
        let (about, tone) = match (bar.loss, bar.outcome) {
            (Some(violation), _) => (About::Violation(violation), "t-bad"),
            (_, None | Some(Outcome::Written { .. })) => {
                (About::Request(bar.write.op), tone(bar.write.op.client))
            }
            (_, Some(_)) => (About::Request(bar.write.op), "t-muted"),
        };
        sheet.add(
            Layer::Requests,
            about,
            format!("request-bar {tone}"),
            Form::Rect(bar.area, 5.0),
        );
        draw_count(context, sheet, &bar);
        sheet.reserve(bar.area);
    }
}

/// Draws the name before each bar, and "done" after it, where the reads have left room.
pub(super) fn draw_labels(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let bars = bars(context, sheet);
    for bar in &bars {
        let class = format!(
            "haloed {}",
            bar.loss.map_or(tone(bar.write.op.client), |_| "t-bad")
        );
        let names = names(context, bar.write);
        let _ = names.iter().any(|name| {
            let text = Text::plain(name, &class);
            let area = text.area(bar.area.x - 4.0 - text.width(), bar.area.centre().y);
            sheet.label(About::Nothing, text, area, TextAnchor::End)
        });
    }
    for bar in &bars {
        let (words, class) = match bar.outcome {
            Some(Outcome::Written { .. }) => ([tr!("✓ done"), "✓"], "haloed t-ok"),
            Some(Outcome::Refused) => {
                ([tr!(context: "a request", "refused"), ""], "haloed t-muted")
            }
            _ => continue,
        };
        let _ = words.iter().filter(|words| !words.is_empty()).any(|words| {
            let text = Text::plain(words, class);
            let area = text.area(bar.area.right() + 3.0, bar.area.centre().y);
            sheet.label(About::Nothing, text, area, TextAnchor::Start)
        });
    }
}

fn bars<'a>(context: &'a Context<'_>, sheet: &Sheet<'_>) -> Vec<Bar<'a>> {
    let (now, layout) = (context.now, context.layout);
    let begun = context
        .history
        .writes
        .all
        .iter()
        .take_while(|write| write.begin_us <= now.now_us);
    let bar = |write: &'a Write| {
        let end = write.end.filter(|(at_us, _)| *at_us <= now.now_us);
        let end_us = end.map(|(at_us, _)| at_us);
        let is_drawn = end_us.is_none_or(|end_us| end_us >= sheet.oldest_us)
            && context.cast.has_write(now, write.id);
        is_drawn.then(|| {
            let area = sheet.span(
                write.begin_us,
                end_us,
                layout.person_y(write.op.client),
                bar_h(layout),
            );
            Bar {
                write,
                area: Rect {
                    w: area.w.max(4.0),
                    ..area
                },
                outcome: end.map(|(_, outcome)| outcome),
                loss: context
                    .harms
                    .iter()
                    .find(|harm| harm.loses(write.id))
                    .map(|harm| harm.violation),
            }
        })
    };
    begun.filter_map(bar).collect()
}

/// "Question 7" and "Q7". A narrow picture has only the second.
fn names(context: &Context<'_>, write: &Write) -> Vec<String> {
    let long = (!context.layout.is_narrow).then(|| context.now.cited_write(write.id));
    long.into_iter()
        .chain([context.now.written(write.id)])
        .collect()
}

/// Writes into a bar how many of the copies that it needs have confirmed it, and draws a slot for each of them.
fn draw_count(context: &Context<'_>, sheet: &mut Sheet<'_>, bar: &Bar<'_>) {
    let until_us = bar
        .write
        .end
        .map_or(sheet.now_us, |(end_us, _)| end_us.min(sheet.now_us));
    let progress = bar.write.progress.at(until_us).as_ref();
    let count = progress.filter(|progress| progress.need > 1);
    let count = count.map(|progress| (progress.confirmed.len(), progress.need));
    let state = match (bar.outcome, count) {
        (Some(Outcome::Unknown), _) => tr!("no answer").to_owned(),
        (_, Some((have, need))) => {
            tr!(context: "copies that have confirmed a write", "{have} of {need}")
        }
        (None, None) if progress.is_none() => tr!(context: "a write", "waiting").to_owned(),
        _ => return,
    };
    let named = names(context, bar.write)
        .into_iter()
        .map(|name| tr!("{name}: {value}", value = state));
    let pinned = Vec::from_iter(named.chain([state.clone()]));
    let pinned = Vec::from_iter(pinned.iter().map(|words| Text::plain(words, "on-tone")));
    let text = Text::plain(&state, "on-tone");
    sheet.sticky_label(bar.area, bar.outcome.is_some(), &[text], &pinned);
    let Some((have, need @ ..=SLOTS_MAX)) = count.filter(|_| bar.outcome != Some(Outcome::Unknown))
    else {
        return;
    };
    // A bar that is too short for the words has only the slots.
    let has_words = bar.outcome.is_none() || text.width() + 7.0 <= bar.area.w;
    let slots = Rect {
        x: bar.area.x + if has_words { text.width() + 8.0 } else { 3.0 },
        w: SLOT * f64::from(need),
        ..bar.area
    };
    let has_room = bar.outcome.is_none() || slots.right() + 2.0 <= bar.area.right();
    if has_room && sheet.is_in_sight(slots) {
        for slot in 0..usize::from(need) {
            let centre = Point::new(slots.x + (slot as f64 + 0.5) * SLOT, slots.centre().y);
            let class = if slot < have {
                "wait-slot filled"
            } else {
                "wait-slot"
            };
            sheet.add(
                Layer::Dots,
                About::Request(bar.write.op),
                class,
                Form::Circle(centre, 3.8),
            );
        }
    }
}
