//! The clients' operations for the timeline's strip, and the content of their bars: "writes $40", "reads $100 ✗".
//!
//! The strip has a lane of bars for each client, or for each of two runs. Times are positions of the cursor (the playback position),
//! which is the first run's clock.

use std::cell::OnceCell;
use std::ops::Range;

use narration::Wording;
use replication::primitives::ids::{Change, ClientId, Held, KeyId, OpId, Value, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::scenario::ClientWorkload;
use replication::trace::{Action, Kind, Outcome, Record};
use run_index::{Moment, Request, ValueFormat};
use text::language::joined;
use text::tr;

use super::source::StripSource;
use crate::appearance::Appearance;
use crate::shapes::label::{Face, fit, width};
use crate::shapes::tone::Hue;

/// The font size of the strip, in pixels.
pub(super) const FONT_SIZE: f64 = 12.0;
/// The space around a label in its bar, on both sides together.
const PADDING: f64 = 8.0;

/// What a bar stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BarKind {
    /// A write that was acknowledged.
    Write,
    /// A read that was answered.
    Read,
    /// A read whose answer violated a consistency guarantee.
    WrongRead,
    /// An operation that was refused, or has no answer.
    Failed,
}

impl BarKind {
    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        match self {
            BarKind::Write => "op-write",
            BarKind::Read => "op-read",
            BarKind::WrongRead => "op-broken",
            BarKind::Failed => "op-failed",
        }
    }
}

/// An operation in a lane.
pub(super) struct LaneOp<'a> {
    /// The index of its run in `StripSource::runs`.
    run_number: usize,
    request: &'a Request,
    pub from_us: u64,
    /// Later than `from_us`, and earlier than the start of the next operation in the lane.
    pub until_us: u64,
    /// Computed on demand, because most operations are not shown.
    content: OnceCell<BarContent>,
}

/// The colour and the text of an operation's bar.
pub(super) struct BarContent {
    pub kind: BarKind,
    pub hue: Option<Hue>,
    text: String,
    /// For a read: only its values, without the verb.
    short_text: Option<String>,
    /// A symbol that follows the text, even if that is cut off.
    suffix: &'static str,
    /// How wide a bar has to be for the whole label, in pixels.
    pub width: f64,
}

/// Returns the operations of `clients` in a run, in order: for each client, up to `count` on each side of the cursor. If two
/// overlap, the first one ends where the second one begins.
pub(super) fn operations_near<'a>(
    source: &StripSource<'a>,
    run_number: usize,
    clients: Range<usize>,
    cursor: SimTime,
    count: usize,
) -> Vec<LaneOp<'a>> {
    let (run, index) = source.runs[run_number];
    let records = &run.records()[..index.record_count()];
    let cursor_us = |record: &Record| source.pacing.cursor_at(run_number, record.at).0;
    // How many records are at or before the cursor.
    let happened = records.partition_point(|record| cursor_us(record) <= cursor.0);
    let near_cursor = |client: usize| {
        let client = ClientId(client as u8);
        let earlier = index.requests.newest_first(client, happened).take(count);
        earlier.chain(index.requests.upcoming(client, happened).take(count))
    };
    let mut requests: Vec<&Request> = clients.flat_map(near_cursor).collect();
    // This sort takes a pair as its key. Only the second half is needed.
    sort_by_key(&mut requests, |request| (0, request.invoked.0.into()));

    let mut ops: Vec<LaneOp<'a>> = Vec::new();
    for request in requests {
        let mut from_us = cursor_us(&records[request.invoked.index()]);
        if let Some(last) = ops.last_mut() {
            // Cuts the previous bar off where this one begins, but leaves it at least 1 µs. This bar then begins after it.
            last.until_us = last.until_us.min(from_us.max(last.from_us + 1));
            from_us = from_us.max(last.until_us + 1);
        }
        // An operation that has not ended lasts until the last record.
        let end = request.end.map_or(records.len() - 1, |end| end.seq.index());
        ops.push(LaneOp {
            run_number,
            request,
            from_us,
            until_us: cursor_us(&records[end]).max(from_us + 1),
            content: OnceCell::new(),
        });
    }
    ops
}

impl<'a> LaneOp<'a> {
    /// Returns an operation of a run, with times by that run's own clock. Returns `None` unless it has ended.
    pub fn from_ended(source: &StripSource<'a>, run_number: usize, op: OpId) -> Option<Self> {
        let (_, index) = source.runs[run_number];
        let request = index.requests.get(op)?;
        Some(LaneOp {
            run_number,
            request,
            from_us: request.start_us,
            until_us: request.end?.at_us,
            content: OnceCell::new(),
        })
    }

    /// Returns the content of the bar. The text names its keys only if it then fits into `width_max` pixels.
    pub fn content(&self, source: &StripSource<'_>, width_max: f64) -> &BarContent {
        self.content
            .get_or_init(|| self.build_content(source, width_max))
    }

    fn build_content(&self, source: &StripSource<'_>, width_max: f64) -> BarContent {
        let (run, index) = source.runs[self.run_number];
        let moment = Moment::new(run, index);
        let (outcome, action) = (self.request.end.map(|end| end.outcome), self.request.action);
        let results = self.read_results(&moment);
        let (kind, suffix) = match (outcome, action) {
            (Some(Outcome::Written { .. }), _) => (BarKind::Write, ""),
            (Some(Outcome::Answered), _) if self.is_violation(source, &moment) => {
                (BarKind::WrongRead, " ✗")
            }
            (Some(Outcome::Answered), _) => (BarKind::Read, ""),
            (Some(Outcome::Unknown) | None, Action::Write { .. }) => (BarKind::Failed, " ?"),
            _ => (BarKind::Failed, ""),
        };
        let describe = |with_keys: bool| match (outcome, action) {
            (Some(Outcome::Refused), _) => tr!(context: "a request", "refused").to_owned(),
            (Some(Outcome::PositionLost), _) => tr!("position lost").to_owned(),
            (_, Action::Write { write, key, change }) => {
                write_text(&moment, write, change, with_keys.then_some(key))
            }
            (Some(Outcome::Answered), _) => {
                tr!(context: "what a person gets", "reads {values}", values = values_text(&moment, &results, with_keys))
            }
            _ => tr!("no answer").to_owned(),
        };
        let bar_width = |text: &str| label_width(text) + label_width(suffix) + PADDING;
        // "Alice writes Alice" says nothing without its key.
        let writes_a_name = matches!(action, Action::Write { write, .. }
            if moment.names.clients.contains(&moment.result_label(write)));
        let text_with_keys = (moment.names.keys.len() > 1 || writes_a_name).then(|| describe(true));
        let text = text_with_keys
            .filter(|text| bar_width(text) <= width_max)
            .unwrap_or_else(|| describe(false));
        let write = match action {
            Action::Write { write, .. } => Some(write),
            Action::Read { .. } => results.iter().filter_map(|(_, held)| held.write).max(),
        };
        BarContent {
            kind,
            hue: write.map(|write| moment.hue(write)),
            width: bar_width(&text),
            text,
            short_text: (!results.is_empty()).then(|| values_text(&moment, &results, false)),
            suffix,
        }
    }

    /// Returns the values that a read has returned. They are recorded just before its end, at the same time.
    fn read_results(&self, moment: &Moment<'_>) -> Vec<(KeyId, Held)> {
        let Some(end) = self
            .request
            .end
            .filter(|end| end.outcome == Outcome::Answered)
        else {
            return Vec::new();
        };
        let records = &moment.run.records()[..end.seq.index()];
        let at_end = &records[records.partition_point(|record| record.at.0 < end.at_us)..];
        let result = |record: &Record| match record.kind {
            Kind::Saw { key, held, .. } if self.is_own_answer(moment, record) => Some((key, held)),
            _ => None,
        };
        at_end.iter().filter_map(result).collect()
    }

    /// Whether the answer caused a violation that is shown.
    fn is_violation(&self, source: &StripSource<'_>, moment: &Moment<'_>) -> bool {
        let (run, records) = (moment.run, moment.run.records());
        let Some(end) = self.request.end else {
            return false;
        };
        let record_of = |violation: &Violation| &records[violation.at.index()];
        let first =
            (run.violations()).partition_point(|violation| record_of(violation).at.0 < end.at_us);
        run.violations()[first..]
            .iter()
            .take_while(|violation| record_of(violation).at.0 == end.at_us)
            .any(|violation| {
                self.is_own_answer(moment, record_of(violation))
                    && (source.is_shown)(run, violation)
            })
    }

    /// Whether a record is a part of this operation's answer.
    fn is_own_answer(&self, moment: &Moment<'_>, record: &Record) -> bool {
        let (Kind::Saw { op, .. } | Kind::Ended { op, .. }) = record.kind else {
            return false;
        };
        let request = moment.index.requests.get(op);
        request.is_some_and(|request| request.invoked == self.request.invoked)
    }
}

impl BarContent {
    /// Returns the label for a bar of this width. A narrow read keeps its values, and loses its verb.
    pub fn label(&self, bar_width: f64) -> String {
        // The 0.01 keeps rounding from cutting a label that has the width that it asked for.
        let available_w = bar_width + 0.01 - PADDING - label_width(self.suffix);
        let text = match &self.short_text {
            Some(short_text) if label_width(&self.text) > available_w => short_text,
            _ => &self.text,
        };
        fit(text, Face::Title, FONT_SIZE, available_w) + self.suffix
    }
}

/// Returns the width of a label on the strip, in pixels.
pub fn label_width(text: &str) -> f64 {
    width(text, Face::Title, FONT_SIZE)
}

/// "writes $40", or with a key "writes balance = $40".
fn write_text(moment: &Moment<'_>, write: WriteId, change: Change, key: Option<KeyId>) -> String {
    match (change, key.map(|key| moment.names.key(key))) {
        (Change::Set(Value::Absent), None) => {
            tr!(context: "what a person does", "deletes").to_owned()
        }
        (Change::Set(Value::Absent), Some(key)) => tr!("deletes {key}"),
        (Change::Insert(item), _) => tr!("adds {item}", item = moment.item_name(item)),
        (Change::Remove(item), _) => tr!("removes {item}", item = moment.item_name(item)),
        // The resulting value depends on the other payment, so this shows the amount.
        (Change::Add(_), _) if moment.display.values != ValueFormat::WithKeys => {
            moment.request_label(write)
        }
        // A retry shows the same amount as the first attempt, whatever their resulting values.
        (Change::Add(_), _) if has_retries(moment) => {
            tr!(context: "what a person does", "writes {value}", value = moment.request_label(write))
        }
        (Change::Set(_), Some(key)) => {
            tr!("writes {key} = {value}", value = moment.result_label(write))
        }
        _ => {
            tr!(context: "what a person does", "writes {value}", value = moment.result_label(write))
        }
    }
}

/// Whether a client has a step for the case that it gets no answer.
fn has_retries(moment: &Moment<'_>) -> bool {
    moment.run.scenario().clients.iter().any(|client| {
        matches!(&client.workload, ClientWorkload::Steps(steps) if steps.iter().any(|step| step.when.unanswered))
    })
}

/// "$100", or with keys "x = 1, y = 0".
fn values_text(moment: &Moment<'_>, results: &[(KeyId, Held)], with_keys: bool) -> String {
    let value = |(key, held): &(KeyId, Held)| {
        let value = moment.value_label(*key, held.value);
        if with_keys {
            tr!("{key} = {value}", key = moment.names.key(*key))
        } else if held.value == Value::Absent {
            tr!("nothing").to_owned()
        } else {
            value
        }
    };
    let values: Vec<String> = results.iter().map(value).collect();
    // A single value may be a list with commas.
    joined(&values, &|one, next| {
        if with_keys {
            tr!("{one}, {next}")
        } else {
            tr!("{one} / {next}")
        }
    })
}
