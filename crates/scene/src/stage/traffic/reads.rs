//! Each read is a pill on its reader's row, with an upright line to the copy that served it.
//!
//! A stale read is amber and a wrong one is red, and their lines end where the old value was served. Without a leader, the
//! copies of Alice's write and those of her read are marked with W and R.

use replication::primitives::ids::{KeyId, NodeId, Place};
use replication::trace::Outcome;
use text::tr;

use super::cast::{ALICE, QUESTION};
use super::faults::notice;
use super::harm::{Harm, HarmKind};
use super::history::{Read, Served, Write};
use super::layout::LINE;
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context};
use crate::picture::geometry::{Point, Rect, path};
use crate::picture::label::TextAnchor;
use crate::picture::shape::{Form, Shape};
use crate::query::requests::exchange::Exchange;

/// The least width of a pill, and its height.
const PILL: (f64, f64) = (12.0, 11.0);
/// The radius of a mark with W or R.
pub(super) const BADGE_R: f64 = 9.0;

/// A read as it is known at the cursor.
struct Pill<'a> {
    read: &'a Read,
    area: Rect,
    outcome: Option<Outcome>,
    harms: Vec<&'a Harm>,
    /// The keys of the cast that it has returned a stale value of.
    stale_keys: Vec<KeyId>,
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let pills = pills(context, sheet);
    for pill in &pills {
        draw_pill(context, sheet, pill);
    }
    if context.now.is_leaderless() {
        draw_quorums(context, sheet, &pills);
    }
    for pill in &pills {
        draw_lines(context, sheet, pill);
        draw_result(context, sheet, pill);
    }
}

fn pills<'a>(context: &'a Context<'_>, sheet: &Sheet<'_>) -> Vec<Pill<'a>> {
    let (now_us, cast) = (sheet.now_us, context.cast);
    let begun = context
        .history
        .reads
        .all
        .iter()
        .take_while(|read| read.begin_us <= now_us);
    let pill = |read: &'a Read| {
        let end = read.end.filter(|(at_us, _)| *at_us <= now_us);
        let end_us = end.map(|(at_us, _)| at_us);
        let is_drawn = cast.has_person(read.op.client)
            && end_us.is_none_or(|end_us| end_us >= sheet.oldest_us);
        is_drawn.then(|| {
            let area = sheet.span(
                read.begin_us,
                end_us,
                context.layout.person_y(read.op.client),
                PILL.1,
            );
            let stale = read.seen.iter().filter(|seen| {
                seen.is_stale
                    && seen.at_us <= now_us
                    && cast.has_key(seen.key)
                    && context.now.shows.verdicts
            });
            Pill {
                read,
                area: area.inset(0.5 * (area.w - PILL.0).min(0.0), 0.0),
                outcome: end.map(|(_, outcome)| outcome),
                harms: context
                    .harms
                    .iter()
                    .filter(|harm| harm.is_of(read.op))
                    .collect(),
                stale_keys: stale.map(|seen| seen.key).collect(),
            }
        })
    };
    begun.filter_map(pill).collect()
}

fn draw_pill(context: &Context<'_>, sheet: &mut Sheet<'_>, pill: &Pill<'_>) {
    let selected = pill
        .harms
        .iter()
        .find(|harm| Some(harm.violation) == context.selected);
    let (about, class, area) = match (selected.or(pill.harms.first()), pill.outcome) {
        (Some(harm), _) => (
            About::Violation(harm.violation),
            "request-bar t-bad",
            pill.area.grown(1.5),
        ),
        (None, outcome) => {
            let class = match outcome {
                _ if !pill.stale_keys.is_empty() => "request-bar of-read stale-read",
                None | Some(Outcome::Answered) => "request-bar of-read",
                Some(_) => "request-bar of-read failed",
            };
            (About::Request(pill.read.op), class, pill.area)
        }
    };
    sheet.add(
        Layer::Requests,
        about,
        class,
        Form::Rect(area, 0.5 * area.h),
    );
    let waits = [notice(tr!("waits for an answer"), false)];
    sheet.sticky_label(area, pill.outcome.is_some(), &waits, &waits);
    sheet.reserve(area);
}

/// Says after a read of Alice what she has seen, unless her tag does, and after any read that it has failed.
fn draw_result(context: &Context<'_>, sheet: &mut Sheet<'_>, pill: &Pill<'_>) {
    let question = pill.read.seen.iter().find(|seen| seen.key == QUESTION);
    let words = match (pill.outcome, question) {
        (Some(Outcome::Answered), Some(seen))
            if pill.read.op.client == ALICE && pill.harms.is_empty() =>
        {
            tr!(
                "reads {value}",
                value = context.now.shown(QUESTION, seen.value)
            )
        }
        (None | Some(Outcome::Answered), _) => return,
        (Some(Outcome::Unknown), _) => tr!("no answer").to_owned(),
        (Some(_), _) => tr!(context: "a request", "refused").to_owned(),
    };
    let text = Text::plain(&words, "haloed t-muted");
    let area = text.area(pill.area.right() + 4.0, pill.area.centre().y);
    sheet.label(About::Nothing, text, area, TextAnchor::Start);
}

fn draw_lines(context: &Context<'_>, sheet: &mut Sheet<'_>, pill: &Pill<'_>) {
    let read = pill.read;
    let (mut drawn, mut values) = (Vec::<Served>::new(), Vec::new());
    for harm in &pill.harms {
        let HarmKind::Read { key, witness, .. } = harm.kind else {
            continue;
        };
        let about = About::Violation(harm.violation);
        let is_explained = context.explains(harm);
        if let Some((op, key)) = witness.filter(|_| is_explained)
            && let Some(other) = context.history.reads.of(op)
            && let Some(source) = other.source(key)
        {
            line(
                context,
                sheet,
                other,
                source,
                (Layer::Lines, About::Request(op), "t-ink"),
            );
            values.push((source, "t-ink"));
            drawn.push(source);
            if op != read.op {
                tie(context, sheet, about, source.at_us, pill.area);
            }
        }
        if let Some(source) = read.source(key) {
            let style = if is_explained {
                values.insert(0, (source, "t-bad"));
                (Layer::Lines, about, "t-bad")
            } else {
                (Layer::FaintLines, about, "t-bad faint")
            };
            line(context, sheet, read, source, style);
            drawn.push(source);
        }
    }
    for (index, (source, tone)) in values.iter().enumerate() {
        if values[..index].iter().all(|(other, _)| other != source) {
            name_value(context, sheet, *source, tone);
        }
    }
    let about = About::Request(read.op);
    for source in pill.stale_keys.iter().filter_map(|key| read.source(*key)) {
        if pill.harms.is_empty() && !drawn.contains(&source) {
            line(
                context,
                sheet,
                read,
                source,
                (Layer::FaintLines, about, "t-stale"),
            );
            drawn.push(source);
        }
    }
    // Of the other lookups, those of the question are enough to show which copies a read asks.
    let tone = match read.op.client {
        ALICE => "t-reader",
        _ if !drawn.is_empty() && !context.now.is_leaderless() => return,
        _ => "t-reader faint",
    };
    let lookups = read
        .served
        .iter()
        .filter(|served| served.key == QUESTION && served.at_us <= context.now.now_us);
    for served in lookups.filter(|served| !drawn.contains(served)) {
        line(
            context,
            sheet,
            read,
            *served,
            (Layer::FaintLines, about, tone),
        );
    }
}

/// The line from a reader's row to a lookup, and the dot there.
fn line(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    read: &Read,
    served: Served,
    (layer, about, tone): (Layer, About, &str),
) {
    let end = lookup_at(context, served);
    let start = Point::new(end.x, context.layout.person_y(read.op.client));
    sheet.line(layer, about, format!("lookup {tone}"), [start, end]);
    let radius = if matches!(layer, Layer::Lines) {
        4.5
    } else {
        3.2
    };
    sheet.add(
        Layer::Dots,
        about,
        format!("pellet {tone}"),
        Form::Circle(end, radius),
    );
}

fn lookup_at(context: &Context<'_>, served: Served) -> Point {
    Point::new(
        context.layout.x(served.at_us),
        context.layout.key_y(served.node, served.key),
    )
}

/// Writes the value that a copy has served beside the lookup, clear of the bands if there is room.
fn name_value(context: &Context<'_>, sheet: &mut Sheet<'_>, served: Served, tone: &str) {
    let layout = context.layout;
    if layout.copy_h < LINE + layout.band_h() {
        return;
    }
    let (words, class) = (
        context.now.shown(served.key, served.value),
        format!("haloed {tone}"),
    );
    let (text, at) = (Text::plain(&words, &class), lookup_at(context, served));
    let away = if served.key == QUESTION { -0.5 } else { 0.5 } * (layout.band_h() + LINE + 1.0);
    let _ = [(4.0, away), (BADGE_R + 2.0, away), (BADGE_R + 2.0, 0.0)]
        .into_iter()
        .any(|(dx, dy)| {
            let area = text.area(at.x + dx, at.y + dy);
            sheet.label(About::Nothing, text, area, TextAnchor::Start)
        });
}

/// Ties a wrong read to the earlier read of the same person that it contradicts.
fn tie(context: &Context<'_>, sheet: &mut Sheet<'_>, about: About, earlier_us: u64, pill: Rect) {
    let (from, y) = (context.layout.x(earlier_us), pill.centre().y);
    sheet.add(
        Layer::Lines,
        about,
        "tie",
        Form::Path(path("M# #H#", &[from, y, pill.centre().x])),
    );
}

/// Marks the copies that counted for each of Alice's writes and reads. A copy that counted for a read and for the write
/// before it has both marks joined.
fn draw_quorums(context: &Context<'_>, sheet: &mut Sheet<'_>, pills: &[Pill<'_>]) {
    let (now, layout) = (context.now, context.layout);
    let own_writes = || {
        context
            .history
            .writes
            .all
            .iter()
            .filter(|write| write.op.client == ALICE)
    };
    let confirmed = |write: &'_ Write| -> Vec<(NodeId, u64)> {
        let progress = write.progress.at(now.now_us).iter();
        progress
            .flat_map(|progress| progress.confirmed.clone())
            .collect()
    };
    for pill in pills
        .iter()
        .filter(|pill| pill.read.op.client == ALICE && pill.outcome == Some(Outcome::Answered))
    {
        let read = pill.read;
        let heard = Exchange::of(now, read.invoked, Some(QUESTION)).map(|exchange| exchange.heard);
        let write = own_writes().rfind(|write| {
            matches!(write.end, Some((end_us, Outcome::Written { .. })) if end_us <= read.begin_us)
        });
        let holders = write.map(confirmed).unwrap_or_default();
        let is_counted = |served: &&Served| {
            served.key == QUESTION
                && heard.is_some_and(|heard| heard.contains(Place::Node(served.node)))
        };
        for served in read.served.iter().filter(is_counted) {
            let (at, about) = (lookup_at(context, *served), About::Request(read.op));
            if let Some((_, stored_us)) = holders.iter().find(|(node, _)| *node == served.node) {
                let both = Rect::spanning(Point::new(layout.x(*stored_us), at.y), at)
                    .grown(badge_r(context) + 2.5);
                sheet.add(
                    Layer::Bands,
                    about,
                    "in-both",
                    Form::Rect(both, 0.5 * both.h),
                );
            }
            let is_wrong = pill
                .harms
                .iter()
                .any(|harm| matches!(harm.kind, HarmKind::Read { key: QUESTION, .. }));
            badge(
                context,
                sheet,
                about,
                ("R", if is_wrong { "t-bad" } else { "t-reader" }),
                at,
            );
        }
    }
    for write in own_writes().filter(|write| context.cast.has_key(write.key)) {
        for (node, stored_us) in confirmed(write) {
            if stored_us >= sheet.oldest_us {
                let at = Point::new(layout.x(stored_us), layout.key_y(node, write.key));
                badge(
                    context,
                    sheet,
                    About::Request(write.op),
                    ("W", "t-asker"),
                    at,
                );
            }
        }
    }
}

fn badge_r(context: &Context<'_>) -> f64 {
    BADGE_R.min(0.5 * context.layout.copy_h - 0.5)
}

/// A round mark. It has its letter if there is room, and moves a little to the left of another one to get that.
fn badge(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    about: About,
    (letter, tone): (&str, &str),
    at: Point,
) {
    let radius = badge_r(context);
    let areas = [0.0, -radius, -2.0 * radius]
        .map(|dx| Rect::around(at.moved(dx, 0.0), 2.0 * radius, 2.0 * radius));
    let free = areas.into_iter().find(|area| sheet.is_free(*area));
    let area = free.unwrap_or(areas[0]);
    sheet.reserve(area);
    let class = format!("pellet {tone}");
    sheet.add_on_top(
        about,
        [Shape::new(class, Form::Circle(area.centre(), radius))].into_iter(),
    );
    if free.is_some() && radius >= 0.5 * LINE && sheet.is_in_sight(area) {
        sheet.add_on_top(
            about,
            Text::plain(letter, "on-tone").shapes(area, TextAnchor::Middle),
        );
    }
}
