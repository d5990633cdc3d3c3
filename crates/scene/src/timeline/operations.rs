//! The operations near the cursor, and what the strip says about each: "writes $40", "reads $100 ✗".

use std::cell::OnceCell;
use std::ops::Range;

use narration::Wording;
use replication::primitives::ids::{Change, ClientId, Held, KeyId, OpId, Value, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::scenario::Does;
use replication::trace::{Action, Kind, Outcome, Record};
use run_index::{Moment, Request, RequestEnd, Values};
use text::language::joined;
use text::tr;

use super::strip::{BarKind, StripSource};
use crate::appearance::Appearance;
use crate::shapes::label::{Face, fit, width};
use crate::shapes::tone::Hue;

/// The size of the strip's type, in pixels.
pub(super) const STRIP_TYPE: f64 = 12.0;
/// The room around a label in its bar, on both sides together.
const PADDING: f64 = 8.0;
/// What follows the label of a read that broke a promise.
const CROSS: &str = " ✗";

/// An operation in a lane.
pub(super) struct LaneOp<'a> {
    /// The number of its run.
    run: usize,
    facts: &'a Request,
    /// The place of the cursor at its start, in microseconds.
    pub from_us: u64,
    /// The same at its end. It is later than the start, and earlier than the start of the next one in the lane.
    pub until_us: u64,
    /// Most operations are not shown, and need no words.
    look: OnceCell<BarLook>,
}

/// What an operation looks like.
pub(super) struct BarLook {
    pub kind: BarKind,
    pub hue: Option<Hue>,
    words: String,
    /// What a read has seen, without the verb.
    values: Option<String>,
    /// What follows the words, even if they are cut short.
    sign: &'static str,
    /// How wide a bar has to be for the whole label, in pixels.
    pub width: f64,
}

/// The operations of these people in a run, in order: for each person, up to `count` on each side of the cursor. If two
/// overlap, the first one ends where the second one begins.
pub(super) fn near<'a>(
    source: &StripSource<'a>,
    (number, people): (usize, Range<usize>),
    cursor: SimTime,
    count: usize,
) -> Vec<LaneOp<'a>> {
    let (run, index) = source.runs[number];
    let records = &run.records()[..index.record_count()];
    let place_us = |record: &Record| source.pacing.cursor(number, record.at).0;
    let here = records.partition_point(|record| place_us(record) <= cursor.0);
    let of_person = |person: usize| {
        let client = ClientId(person as u8);
        let earlier = index.requests.newest_first(client, here).take(count);
        earlier.chain(index.requests.upcoming(client, here).take(count))
    };
    let placed = |facts: &'a Request| {
        let end = facts.end.map(|end| end.seq.index());
        LaneOp {
            run: number,
            facts,
            from_us: place_us(&records[facts.invoked.index()]),
            until_us: place_us(&records[end.unwrap_or(records.len() - 1)]),
            look: OnceCell::new(),
        }
    };
    let mut all: Vec<&Request> = people.flat_map(of_person).collect();
    sort_by_key(&mut all, |facts| (0, facts.invoked.0.into()));
    let mut ops: Vec<LaneOp<'a>> = Vec::new();
    for mut op in all.into_iter().map(placed) {
        if let Some(last) = ops.last_mut() {
            last.until_us = last.until_us.min(op.from_us.max(last.from_us + 1));
            op.from_us = op.from_us.max(last.until_us + 1);
        }
        op.until_us = op.until_us.max(op.from_us + 1);
        ops.push(op);
    }
    ops
}

impl<'a> LaneOp<'a> {
    /// An operation of the run with this number, by that run's own clock. `None` unless it has ended.
    pub fn of(source: &StripSource<'a>, number: usize, op: OpId) -> Option<Self> {
        let (_, index) = source.runs[number];
        let facts = index.requests.get(op)?;
        let (from_us, until_us) = (facts.start_us, facts.end?.at_us);
        Some(LaneOp {
            run: number,
            facts,
            from_us,
            until_us,
            look: OnceCell::new(),
        })
    }

    /// What it looks like. It names its keys only if it then fits into `width_max` pixels.
    pub fn look(&self, source: &StripSource<'_>, width_max: f64) -> &BarLook {
        self.look.get_or_init(|| self.find_look(source, width_max))
    }

    fn find_look(&self, source: &StripSource<'_>, width_max: f64) -> BarLook {
        let (run, index) = source.runs[self.run];
        let moment = Moment::new(run, index);
        let outcome = self.facts.end.map(|end| end.outcome);
        let seen = self.seen(&moment);
        let (kind, sign) = match (outcome, self.facts.action) {
            (Some(Outcome::Written { .. }), _) => (BarKind::Write, ""),
            (Some(Outcome::Answered), _) if self.is_broken(source) => (BarKind::Broken, CROSS),
            (Some(Outcome::Answered), _) => (BarKind::Read, ""),
            (Some(Outcome::Unknown) | None, Action::Write { .. }) => (BarKind::Failed, " ?"),
            _ => (BarKind::Failed, ""),
        };
        let words = |names_keys: bool| match (outcome, self.facts.action) {
            (Some(Outcome::Refused), _) => tr!(context: "a request", "refused").to_owned(),
            (Some(Outcome::PositionLost), _) => tr!("position lost").to_owned(),
            (_, Action::Write { write, key, change }) => {
                writes(&moment, write, change, names_keys.then_some(key))
            }
            (Some(Outcome::Answered), _) => {
                tr!(context: "what a person gets", "reads {values}", values = values_read(&moment, &seen, names_keys))
            }
            _ => tr!("no answer").to_owned(),
        };
        let needs = |words: &str| label_width(words) + label_width(sign) + PADDING;
        // "Alice writes Alice" says nothing without its key.
        let writes_a_name = matches!(self.facts.action, Action::Write { write, .. }
            if moment.names.clients.contains(&moment.result_label(write)));
        let with_keys = (moment.names.keys.len() > 1 || writes_a_name).then(|| words(true));
        let words = with_keys
            .filter(|words| needs(words) <= width_max)
            .unwrap_or_else(|| words(false));
        let write = match self.facts.action {
            Action::Write { write, .. } => Some(write),
            Action::Read { .. } => seen.iter().filter_map(|(_, held)| held.write).max(),
        };
        BarLook {
            kind,
            hue: write.map(|write| moment.hue(write)),
            width: needs(&words),
            words,
            values: (!seen.is_empty()).then(|| values_read(&moment, &seen, false)),
            sign,
        }
    }

    /// What a read has seen. That is recorded just before its end.
    fn seen(&self, moment: &Moment<'_>) -> Vec<(KeyId, Held)> {
        let records = moment.run.records();
        let Some(RequestEnd {
            seq: end,
            outcome: Outcome::Answered,
            ..
        }) = self.facts.end
        else {
            return Vec::new();
        };
        let at = records[end.index()].at;
        let at_once = &records[records.partition_point(|record| record.at < at)..end.index()];
        let saw = |record: &Record| match record.kind {
            Kind::Saw { key, held, .. } if self.owns(moment, record) => Some((key, held)),
            _ => None,
        };
        at_once.iter().filter_map(saw).collect()
    }

    /// Whether its answer has broken a promise that is shown.
    fn is_broken(&self, source: &StripSource<'_>) -> bool {
        let (run, index) = source.runs[self.run];
        let (moment, records, all) = (Moment::new(run, index), run.records(), run.violations());
        let Some(at) = self.facts.end.map(|end| records[end.seq.index()].at) else {
            return false;
        };
        let first = all.partition_point(|violation| records[violation.at.index()].at < at);
        let later = all[first..].iter().map(|it| (it, &records[it.at.index()]));
        later
            .take_while(|(_, record)| record.at == at)
            .any(|(it, record)| self.owns(&moment, record) && (source.is_shown)(run, it))
    }

    /// Whether a record is a part of its answer.
    fn owns(&self, moment: &Moment<'_>, record: &Record) -> bool {
        let (Kind::Saw { op, .. } | Kind::Ended { op, .. }) = record.kind else {
            return false;
        };
        (moment.index.requests.get(op)).is_some_and(|facts| facts.invoked == self.facts.invoked)
    }
}

impl BarLook {
    /// Its label, for a bar of this width. A narrow read keeps its values, and loses its verb.
    pub fn label(&self, bar_width: f64) -> String {
        // Rounding must not cut a label that has the width that it asked for.
        let room = bar_width + 0.01 - PADDING - label_width(self.sign);
        let values = self
            .values
            .as_ref()
            .filter(|_| label_width(&self.words) > room);
        fit(values.unwrap_or(&self.words), Face::Title, STRIP_TYPE, room) + self.sign
    }
}

/// The width of a label on the strip, in pixels.
pub fn label_width(words: &str) -> f64 {
    width(words, Face::Title, STRIP_TYPE)
}

/// "writes $40", or with a key "writes balance = $40".
fn writes(moment: &Moment<'_>, write: WriteId, change: Change, key: Option<KeyId>) -> String {
    match (change, key.map(|key| moment.names.key(key))) {
        (Change::Set(Value::Absent), None) => {
            tr!(context: "what a person does", "deletes").to_owned()
        }
        (Change::Set(Value::Absent), Some(key)) => tr!("deletes {key}"),
        (Change::Insert(item), _) => tr!("adds {item}", item = moment.item_name(item)),
        (Change::Remove(item), _) => tr!("removes {item}", item = moment.item_name(item)),
        // What it leaves depends on the other payment.
        (Change::Add(_), _) if moment.display.values != Values::WithKeys => {
            moment.request_label(write)
        }
        // A second try shows the same amount as the first, whatever each of them leaves.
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
        matches!(&client.does, Does::Steps(steps) if steps.iter().any(|step| step.when.unanswered))
    })
}

/// "$100", or with keys "x = 1, y = 0".
fn values_read(moment: &Moment<'_>, seen: &[(KeyId, Held)], names_keys: bool) -> String {
    let value = |(key, held): &(KeyId, Held)| match names_keys {
        true => tr!(
            "{key} = {value}",
            key = moment.names.key(*key),
            value = moment.value_label(*key, held.value)
        ),
        false if held.value == Value::Absent => tr!("nothing").to_owned(),
        false => moment.value_label(*key, held.value),
    };
    let values: Vec<String> = seen.iter().map(value).collect();
    // A single value may be a list with commas.
    joined(&values, &|one, next| {
        if names_keys {
            tr!("{one}, {next}")
        } else {
            tr!("{one} / {next}")
        }
    })
}
