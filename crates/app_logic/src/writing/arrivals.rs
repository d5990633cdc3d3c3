//! The text after its author has moved the arrival of a message.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use serde_json::json;
use text::language::in_english;

use super::{is_text_form, json::with_delivery};

/// How far before or after another event a step puts an arrival, in microseconds.
const PAST_US: u64 = 1000;
/// The text form has no times, so a small step may leave it as it is. This many steps are tried.
const STEPS_MAX: usize = 40;

/// Where an arrival goes.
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

/// The text after a move. `sent` is the record of the sending. Up to that, `run` must be the run of the text.
///
/// # Errors
/// If the text can't say that.
pub fn moved(text: &str, run: &dyn Run, sent: Seq, to: ArrivalMove) -> Result<String, String> {
    let times = match to {
        ArrivalMove::Drop => return with_arrival(text, run, sent, None),
        ArrivalMove::To(at) => return with_arrival(text, run, sent, Some(at)),
        ArrivalMove::Earlier | ArrivalMove::Later => steps(run, sent, to == ArrivalMove::Later),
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

/// The times just past the other events on one side of an arrival, the nearest first. A lost message comes back at once.
fn steps(run: &dyn Run, sent: Seq, is_later: bool) -> Vec<SimTime> {
    let records = run.records().get(sent.index()..).unwrap_or_default();
    let Some((
        sending,
        Kind::Sent {
            arrives, flight_us, ..
        },
    )) = records.first().map(|record| (record.at, &record.kind))
    else {
        return Vec::new();
    };
    let now = arrives.unwrap_or(sending.after_us(*flight_us));
    let events = records.iter().map(|record| record.at);
    let mut times: Vec<SimTime> = arrives.is_none().then_some(now).into_iter().collect();
    if is_later {
        let later = events.filter(|at| *at > now);
        times.extend(later.map(|at| at.after_us(PAST_US)));
        times.push(now.after_us(PAST_US.max(*flight_us)));
    } else {
        let earlier = events.rev().filter(|at| *at < now);
        times.extend(earlier.map(|at| SimTime(at.0.saturating_sub(PAST_US)).max(sending)));
    }
    times.dedup();
    times
}

fn with_arrival(
    text: &str,
    run: &dyn Run,
    sent: Seq,
    arrives: Option<SimTime>,
) -> Result<String, String> {
    if is_text_form(text) {
        return text_form::with_arrival(text, sent.index(), arrives).map_err(|e| e.to_string());
    }
    let way = |kind: &Kind| match *kind {
        Kind::Sent {
            from, to, message, ..
        } => Some((from, to, message)),
        _ => None,
    };
    let records = run.records().get(..=sent.index()).unwrap_or_default();
    let own = records.last().and_then(|record| way(&record.kind));
    let (from, to, message) = own.ok_or("This is not a message.")?;
    let number = records.iter().filter(|it| way(&it.kind) == own).count();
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
        Some((other.from, other.to, other.message)) == own && other.number as usize == number
    });
    let new = with_delivery(text, replaced, &entry);
    let new = new.ok_or_else(|| format!("Add this to “deliveries”: {entry}"))?;
    super::read(&new).map(|_| new)
}

/// A name without the marks that the page puts around text from right to left.
fn as_typed(name: &str) -> String {
    let typed = crate::texts::bidi::as_written(&json!(name));
    typed.as_str().unwrap_or(name).to_owned()
}
