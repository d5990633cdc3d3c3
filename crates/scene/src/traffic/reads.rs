//! The reads of live traffic. Each read that tests the chosen promise is a pill on its reader's row. A wrong read is red.
//!
//! A [`Lookup`] is a replica's part of a read, and is drawn as a line from the pill to that replica. Alice's reads have these
//! lines, and so do failed reads. Carol's last read has them while no violation is labelled.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Alice is a client that writes, and Carol one that only reads. A *promise* is a consistency guarantee, and a *violation* breaks
//! one. At most one violation is *labelled* with a callout. The *cursor* is the playback position.

use replication::primitives::ids::{KeyId, Place};
use replication::trace::Outcome;
use run_index::{Lookup, Request, RequestProgress};
use text::tr;

use super::canvas::{Canvas, Layer};
use super::context::Context;
use super::scope::{ALICE, QUESTION, reader_of};
use super::styled_text::StyledText;
use super::violations::{self, DrawnViolation, NameLength};
use super::{Depicts, waits};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::shape::Form;

/// A read by Alice that takes this long keeps her from writing, so it is drawn whatever the promise.
const STALLED_US: u64 = 600_000;

/// A read as it is known at the cursor.
pub(super) struct Pill<'a> {
    pub read: &'a Request,
    area: Rect,
    /// `None` while the read waits.
    pub outcome: Option<Outcome>,
    /// The read's violation: the labelled one if that belongs to this read, or else its last one.
    pub violation: Option<&'a DrawnViolation>,
}

/// Returns the reads that are drawn.
pub(super) fn pills<'a>(context: &Context<'a>, canvas: &mut Canvas<'_>) -> Vec<Pill<'a>> {
    let (layout, promise, now_us) = (context.layout, context.scope.promise, canvas.now_us);
    // A wrong read disappears together with its violation, even if a part of it would still be visible.
    let mut expired = violations::since(context.moment, canvas.oldest_us);
    expired.retain(|violation| violation.promise == promise && violation.until.0 <= now_us);
    let reads = context.moment.index.requests.reads();
    let started = reads.take_while(|read| read.start_us <= now_us);
    let by_alice = started.clone().filter(|read| read.op.client == ALICE);
    if let Some(last) = by_alice.last() {
        // The picture has to be built again when Alice's last read would count as stalled.
        canvas.expire_at(last.start_us + STALLED_US);
    }
    let to_pill = |read: &'a Request| {
        let (end_us, outcome) = read.outcome_by(now_us).unzip();
        let is_stalled =
            read.op.client == ALICE && end_us.unwrap_or(now_us) >= read.start_us + STALLED_US;
        let is_relevant = read.op.client == reader_of(promise) || is_stalled;
        if !is_relevant || end_us.is_some_and(|end_us| end_us < canvas.oldest_us) {
            return None;
        }
        // The labelled violation comes last, so that `rfind` prefers it.
        let mut drawn_violations = context.violations.iter().chain(context.labelled_violation);
        let violation = drawn_violations.rfind(|violation| violation.is_of_read(read.op));
        if violation.is_none()
            && expired
                .iter()
                .any(|violation| violation.is_of_read(read.op))
        {
            return None;
        }
        let (y, h) = (layout.client_y(read.op.client), layout.pill_h());
        let span = canvas.span_rect(read.start_us, end_us, y, h);
        // A pill is at least as wide as it is high: a negative inset widens it.
        let area = span.inset(0.5 * (span.w - h).min(0.0), 0.0);
        Some(Pill {
            read,
            area,
            outcome,
            violation,
        })
    };
    started.filter_map(to_pill).collect()
}

/// Draws the pills, and the lookups of those reads that break no promise.
pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, pills: &[Pill<'_>]) {
    let reader = reader_of(context.scope.promise);
    let last_ended =
        (pills.iter()).rposition(|pill| pill.read.op.client == reader && pill.outcome.is_some());
    for (index, pill) in pills.iter().enumerate() {
        draw_pill(context, canvas, pill);
        let read = pill.read;
        let has_failed = !matches!(pill.outcome, None | Some(Outcome::Answered));
        let is_featured = Some(index) == last_ended && context.labelled_violation.is_none();
        if pill.violation.is_none() && (read.op.client == ALICE || has_failed || is_featured) {
            let (keys, depicts) = (context.scope.keys(), Depicts::Request(read.op));
            for lookup in keys.flat_map(|key| counted_lookups(context, read, key)) {
                let bow = 0.0;
                draw_lookup(context, canvas, read, lookup, depicts, "t-reader", bow);
            }
        }
    }
}

fn draw_pill(context: &Context<'_>, canvas: &mut Canvas<'_>, pill: &Pill<'_>) {
    let (read, area) = (pill.read, pill.area);
    let class = match (pill.violation, pill.outcome) {
        (Some(drawn), _) if context.is_labelled(drawn) => "request-bar t-bad",
        (Some(_), _) => "request-bar t-bad faint",
        (None, None | Some(Outcome::Answered)) => "request-bar of-read",
        (None, Some(_)) => "request-bar of-read failed",
    };
    let depicts = match pill.violation {
        Some(drawn) => Depicts::Violation(drawn.violation),
        None => Depicts::Request(read.op),
    };
    let form = Form::Rect(area, 0.5 * area.h);
    canvas.add(Layer::Requests, depicts, class, form);
    // A read that waits or has timed out has its status inside its pill. The pill of a refused one is too short for that.
    if matches!(pill.outcome, None | Some(Outcome::Unknown)) && pill.violation.is_none() {
        let mut statuses = waits::read_status(context, read);
        // Such a pill is as long as a write's bar, and could be taken for one.
        statuses.insert(0, tr!("read · {state}", state = statuses[0]));
        let texts = Vec::from_iter(statuses.iter().map(|text| StyledText::new(text, "t-ink")));
        canvas.add_sticky_label(area, pill.outcome.is_some(), &texts, &texts);
    }
    canvas.reserve(area);
}

/// Labels Alice's reads with their values, unless the callout does that, and any refused read with the reason.
pub(super) fn draw_results(context: &Context<'_>, canvas: &mut Canvas<'_>, pills: &[Pill<'_>]) {
    for pill in pills {
        let question = (pill.read.results.iter()).find(|result| result.key == QUESTION);
        let has_callout = pill
            .violation
            .is_some_and(|drawn| context.is_labelled(drawn));
        let texts = match (pill.outcome, question) {
            (Some(Outcome::Answered), Some(result))
                if pill.read.op.client == ALICE && !has_callout =>
            {
                let value = NameLength::Short.value_name(context.moment, QUESTION, result.value);
                vec![tr!(context: "a reader", "sees {value}"), value]
            }
            (Some(Outcome::Refused | Outcome::PositionLost), _) => {
                waits::read_status(context, pill.read)
            }
            _ => continue,
        };
        canvas.label_after(pill.area, &texts, "haloed t-muted");
    }
}

/// Returns the lookups of a key that a read has waited for. A leaderless read asks more replicas than that.
pub(super) fn counted_lookups<'a>(
    context: &Context<'_>,
    read: &'a Request,
    key: KeyId,
) -> impl Iterator<Item = Lookup> + use<'a> {
    let (moment, now_us) = (context.moment, context.moment.now_us);
    // `None` with a leader, where all lookups count. Otherwise the replicas that answered, which is empty until the read is complete.
    let quorum = moment.is_leaderless().then(|| {
        let is_complete = read.outcome_by(now_us).is_some()
            || (read.results.iter()).any(|result| result.key == key && result.at_us <= now_us);
        let progress = is_complete.then(|| RequestProgress::new(moment, read.invoked, Some(key)));
        (progress.flatten().map(|progress| progress.responders)).unwrap_or_default()
    });
    read.lookups.iter().copied().filter(move |lookup| {
        lookup.key == key
            && lookup.at_us <= now_us
            && quorum.is_none_or(|quorum| quorum.contains(Place::Node(lookup.node)))
    })
}

/// Draws the line from a reader's row to a lookup, and a dot there. The line bows out sideways by `bow` pixels.
pub(super) fn draw_lookup(
    context: &Context<'_>,
    canvas: &mut Canvas<'_>,
    read: &Request,
    lookup: Lookup,
    depicts: Depicts,
    tone: &str,
    bow: f64,
) {
    let (layout, end) = (context.layout, context.lookup_point(lookup));
    let (layer, radius) = match tone {
        "t-bad" | "t-ink" => (Layer::Lines, 0.32 * layout.pill_h() + 1.0),
        _ => (Layer::FaintLines, 3.8),
    };
    let start_y = layout.client_y(read.op.client);
    let control = Point::new(end.x + 2.0 * bow, start_y.midpoint(end.y));
    let numbers = [end.x, start_y, control.x, control.y, end.x, end.y];
    let curve = Form::Path(path("M# #Q# # # #", &numbers));
    canvas.add(layer, depicts, format!("lookup {tone}"), curve);
    canvas.avoid_line([Point::new(end.x + bow, start_y), end]);
    let dot = Form::Circle(end, radius);
    canvas.add(Layer::Dots, depicts, format!("pellet {tone}"), dot);
    if !context.scope.has_quorum_badges {
        canvas.reserve(Rect::around(end, 2.0 * radius, 2.0 * radius));
    }
}
