//! Rewrites a scenario's source text after its author has moved the arrival of a message in the space-time diagram.
//!
//! The source is JSON, or in the *text form*, a line-based language that gives only the order of events. A *step* moves an
//! arrival past the nearest other event.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use serde_json::json;
use text::language::in_english;

use super::{is_text_form, json::with_delivery};

/// How far before or after another event a step puts an arrival, in microseconds.
const STEP_MARGIN_US: u64 = 1000;
/// The text form has no times, so a small step may leave it as it is. This many steps are tried.
const STEPS_MAX: usize = 40;

/// Where the author moves an arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArrivalMove {
    /// To this time.
    To(SimTime),
    /// Before the event that comes before it.
    Earlier,
    /// After the event that comes after it.
    Later,
    /// The message is lost.
    Drop,
}

/// Returns the rewritten text. `sent` is the trace record in which the message is sent. Up to that record, `run` must be the run
/// that `text` describes.
///
/// # Errors
/// If the text can't express the move.
pub fn text_after_move(
    text: &str,
    run: &dyn Run,
    sent: Seq,
    to: ArrivalMove,
) -> Result<String, String> {
    let times = match to {
        ArrivalMove::Drop => return with_arrival(text, run, sent, None),
        ArrivalMove::To(at) => return with_arrival(text, run, sent, Some(at)),
        ArrivalMove::Earlier | ArrivalMove::Later => {
            candidate_times(run, sent, to == ArrivalMove::Later)
        }
    };
    let mut outcome = Ok(text.to_owned());
    for at in times.into_iter().take(STEPS_MAX) {
        outcome = with_arrival(text, run, sent, Some(at));
        if outcome.as_ref().is_ok_and(|new| new != text) {
            break;
        }
    }
    outcome
}

/// The times to try for a step: just past each other event on one side of the arrival, the nearest first. For a lost message, the
/// first is the time at which it would have arrived.
fn candidate_times(run: &dyn Run, sent: Seq, is_later: bool) -> Vec<SimTime> {
    let records = run.records().get(sent.index()..).unwrap_or_default();
    let Some((
        sent_at,
        Kind::Sent {
            arrives, flight_us, ..
        },
    )) = records.first().map(|record| (record.at, &record.kind))
    else {
        return Vec::new();
    };
    let arrival = arrives.unwrap_or(sent_at.after_us(*flight_us));
    let events = records.iter().map(|record| record.at);
    let mut times: Vec<SimTime> = arrives.is_none().then_some(arrival).into_iter().collect();
    if is_later {
        let later = events.filter(|at| *at > arrival);
        times.extend(later.map(|at| at.after_us(STEP_MARGIN_US)));
        times.push(arrival.after_us(STEP_MARGIN_US.max(*flight_us)));
    } else {
        let earlier = events.rev().filter(|at| *at < arrival);
        times.extend(earlier.map(|at| SimTime(at.0.saturating_sub(STEP_MARGIN_US)).max(sent_at)));
    }
    times.dedup();
    times
}

/// The text in which the message arrives at this time, or is lost if `arrives` is `None`.
fn with_arrival(
    text: &str,
    run: &dyn Run,
    sent: Seq,
    arrives: Option<SimTime>,
) -> Result<String, String> {
    if is_text_form(text) {
        return text_form::with_arrival(text, sent.index(), arrives)
            .map_err(|error| error.to_string());
    }
    // JSON identifies a message in `deliveries` by its route (sender, receiver and kind), and its number among those with that
    // route.
    let route = |kind: &Kind| match *kind {
        Kind::Sent {
            from, to, message, ..
        } => Some((from, to, message)),
        _ => None,
    };
    let records = run.records().get(..=sent.index()).unwrap_or_default();
    let sent_route = records.last().and_then(|record| route(&record.kind));
    let (from, to, message) = sent_route.ok_or("This is not a message.")?;
    let number = records
        .iter()
        .filter(|record| route(&record.kind) == sent_route)
        .count();
    let names = &run.scenario().names;
    let [sender, receiver] =
        [from, to].map(|place| json!(as_typed(in_english(|| names.place(place)))));
    let when = match arrives {
        None => "\"lost\": true".to_owned(),
        Some(SimTime(us)) if us % 1000 == 0 => format!("\"at_ms\": {}", us / 1000),
        Some(SimTime(us)) => format!("\"at_us\": {us}"),
    };
    let entry = format!(
        r#"{{ "message": "{}", "from": {sender}, "to": {receiver}, "number": {number}, {when} }}"#,
        message.name()
    );
    let replaced = (super::read(text)?.deliveries.iter()).position(|other| {
        Some((other.from, other.to, other.message)) == sent_route && other.number as usize == number
    });
    let new = with_delivery(text, replaced, &entry);
    let new = new.ok_or_else(|| format!("Add this to “deliveries”: {entry}"))?;
    // Fails if the new text is not a valid scenario.
    super::read(&new)?;
    Ok(new)
}

/// A name without the marks that the page puts around text from right to left.
fn as_typed(name: &str) -> String {
    let typed = crate::bidi::as_written(&json!(name));
    typed.as_str().unwrap_or(name).to_owned()
}
