//! Each read that tests the chosen promise is a pill on its reader's row. A wrong one is red.
//!
//! Alice's reads also have a line to each copy that they waited for, and say what she has seen. Carol's last one has such
//! lines while no violation has a label.

use replication::primitives::ids::{KeyId, Place};
use replication::trace::Outcome;
use run_index::{Lookup, Request, RequestProgress};
use text::tr;

use super::bands::meeting_y;
use super::cast::{ALICE, QUESTION, reader_of};
use super::harm::{self, Harm, Naming};
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context, waits};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// A read of Alice that takes this long keeps her from writing, so it is in each picture. In microseconds.
const STALLED_US: u64 = 600_000;

/// A read as it is known at the cursor.
pub(super) struct Pill<'a> {
    pub read: &'a Request,
    area: Rect,
    /// When it ended, and how.
    pub end: Option<(u64, Outcome)>,
    /// The labelled violation if that is its own, or else its last one.
    pub harm: Option<&'a Harm>,
}

/// The reads that are drawn.
pub(super) fn pills<'a>(context: &Context<'a>, sheet: &mut Sheet<'_>) -> Vec<Pill<'a>> {
    let (layout, promise) = (context.layout, context.cast.promise);
    // What is left of a wrong read goes with its evidence.
    let mut gone = harm::since(context.moment, sheet.oldest_us);
    gone.retain(|harm| harm.promise == promise && harm.until.0 <= sheet.now_us);
    let now_us = sheet.now_us;
    let begun = (context.moment.index.requests.reads()).take_while(|read| read.start_us <= now_us);
    if let Some(last) = begun.clone().filter(|read| read.op.client == ALICE).last() {
        sheet.expire_at(last.start_us + STALLED_US);
    }
    let pill = |read: &'a Request| {
        let end = read.outcome_by(sheet.now_us);
        let end_us = end.map(|(at_us, _)| at_us);
        let is_stalled =
            read.op.client == ALICE && end_us.unwrap_or(now_us) >= read.start_us + STALLED_US;
        if read.op.client != reader_of(promise) && !is_stalled
            || end_us.is_some_and(|end_us| end_us < sheet.oldest_us)
        {
            return None;
        }
        let mut harms = context.harms.iter().chain(context.labelled);
        let harm = harms.rfind(|harm| harm.is_of(read.op));
        if harm.is_none() && gone.iter().any(|harm| harm.is_of(read.op)) {
            return None;
        }
        let (y, h) = (layout.person_y(read.op.client), layout.pill_h());
        let area = sheet.span(read.start_us, end_us, y, h);
        Some(Pill {
            read,
            area: area.inset(0.5 * (area.w - h).min(0.0), 0.0),
            end,
            harm,
        })
    };
    begun.filter_map(pill).collect()
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>, pills: &[Pill<'_>]) {
    let reader = reader_of(context.cast.promise);
    let last = (pills.iter()).rposition(|pill| pill.read.op.client == reader && pill.end.is_some());
    for (index, pill) in pills.iter().enumerate() {
        draw_pill(context, sheet, pill);
        let has_failed = (pill.end).is_some_and(|(_, outcome)| outcome != Outcome::Answered);
        let is_last = Some(index) == last && context.labelled.is_none();
        let has_lines = pill.read.op.client == ALICE || has_failed || is_last;
        if pill.harm.is_none() && has_lines {
            let about = About::Request(pill.read.op);
            let keys = context.cast.keys();
            for served in keys.flat_map(|key| counted_lookups(context, pill.read, key)) {
                draw_lookup(context, sheet, (pill.read, served), about, "t-reader", 0.0);
            }
        }
    }
}

fn draw_pill(context: &Context<'_>, sheet: &mut Sheet<'_>, pill: &Pill<'_>) {
    let (read, area) = (pill.read, pill.area);
    let class = match (pill.harm, pill.end) {
        (Some(harm), _) if context.is_labelled(harm) => "request-bar t-bad",
        (Some(_), _) => "request-bar t-bad faint",
        (_, None | Some((_, Outcome::Answered))) => "request-bar of-read",
        _ => "request-bar of-read failed",
    };
    let about = (pill.harm).map_or(About::Request(read.op), |harm| {
        About::Violation(harm.violation)
    });
    let form = Form::Rect(area, 0.5 * area.h);
    sheet.add(Layer::Requests, about, class, form);
    // A refused read is too short to hold its words.
    if matches!(pill.end, None | Some((_, Outcome::Unknown))) && pill.harm.is_none() {
        let mut forms = waits::of_read(context, read, pill.end);
        // It is as long as a write's bar, and can be taken for one.
        forms.insert(0, tr!("read · {state}", state = forms[0]));
        let texts = Vec::from_iter(forms.iter().map(|words| Text::plain(words, "t-ink")));
        sheet.sticky_label(area, pill.end.is_some(), &texts, &texts);
    }
    sheet.reserve(area);
}

/// Says after a read of Alice what she has seen, unless that is wrong, and after any read that it was refused.
pub(super) fn draw_results(context: &Context<'_>, sheet: &mut Sheet<'_>, pills: &[Pill<'_>]) {
    for pill in pills {
        let question = pill.read.results.iter().find(|seen| seen.key == QUESTION);
        let forms = match (pill.end, question) {
            (Some((_, Outcome::Answered)), Some(seen)) if pill.read.op.client == ALICE => {
                if pill.harm.is_some_and(|harm| context.is_labelled(harm)) {
                    continue;
                }
                let value = Naming::Short.of_value(context.moment, QUESTION, seen.value);
                vec![tr!(context: "a reader", "sees {value}"), value]
            }
            (Some((_, Outcome::Refused | Outcome::PositionLost)), _) => {
                waits::of_read(context, pill.read, pill.end)
            }
            _ => continue,
        };
        let _ = forms.iter().any(|words| {
            let text = Text::plain(words, "haloed t-muted").sized(context.layout.type_size);
            let area = text.area(pill.area.right() + 4.0, pill.area.centre().y);
            sheet.label(About::Nothing, text, area, TextAnchor::Start)
        });
    }
}

/// The lookups of a key that a read has waited for. Without a leader, it asks more copies than that.
pub(super) fn counted_lookups<'a>(
    context: &Context<'_>,
    read: &'a Request,
    key: KeyId,
) -> impl Iterator<Item = Lookup> + use<'a> {
    let (moment, now_us) = (context.moment, context.moment.now_us);
    let heard = (moment.is_leaderless()).then(|| {
        let has_ended = read.outcome_by(now_us).is_some()
            || (read.results.iter()).any(|seen| seen.key == key && seen.at_us <= now_us);
        let exchange = has_ended.then(|| RequestProgress::of(moment, read.invoked, Some(key)));
        (exchange.flatten().map(|exchange| exchange.heard)).unwrap_or_default()
    });
    read.lookups.iter().copied().filter(move |served| {
        served.key == key
            && served.at_us <= now_us
            && heard.is_none_or(|heard| heard.contains(Place::Node(served.node)))
    })
}

/// The line from a reader's row to a lookup, and the dot there. The line bows out sideways by `bow`.
pub(super) fn draw_lookup(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    (read, served): (&Request, Lookup),
    about: About,
    tone: &str,
    bow: f64,
) {
    let (layout, end) = (context.layout, lookup_at(context, served));
    let (layer, radius) = match tone {
        "t-bad" | "t-ink" => (Layer::Lines, 0.32 * layout.pill_h() + 1.0),
        _ => (Layer::FaintLines, 3.8),
    };
    let start_y = layout.person_y(read.op.client);
    let (bend_x, bend_y) = (end.x + 2.0 * bow, start_y.midpoint(end.y));
    let d = path(
        "M# #Q# # # #",
        &[end.x, start_y, bend_x, bend_y, end.x, end.y],
    );
    sheet.add(layer, about, format!("lookup {tone}"), Form::Path(d));
    sheet.avoid_line([Point::new(end.x + bow, start_y), end]);
    let dot = Form::Circle(end, radius);
    sheet.add(Layer::Dots, about, format!("pellet {tone}"), dot);
    if !context.has_quorum_marks() {
        sheet.reserve(Rect::around(end, 2.0 * radius, 2.0 * radius));
    }
}

pub(super) fn lookup_at(context: &Context<'_>, served: Lookup) -> Point {
    Point::new(
        context.layout.x(served.at_us),
        meeting_y(context, served.node, served.key, served.at_us),
    )
}
