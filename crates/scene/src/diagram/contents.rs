//! What happens in a diagram, in words and times but without positions.

use narration::Wording;
use narration::quantity::timestamp;
use replication::primitives::ids::{Change, KeyId, KeySet, OpId, Place, Value, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::promise::Promise;
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};
use run_index::{Delivery, Message, Moment, Participants, featured_promises};
use text::language::joined;
use text::phrase::cut;
use text::tr;

use super::axis::Window;
use super::bands::{Band, bands};
use super::holdings::{Holding, MadeValues, holdings};
use super::light::place;
use super::managers::{lane_of, shares_lane};
use super::vectors;
use super::view::{DiagramView, room_for_messages};
use super::why::{Exhibits, cast};
use crate::appearance::Appearance;

/// The most messages that a diagram draws, and the most operations. More could not be told apart.
pub const LINES_MAX: usize = 400;
/// How many messages before a window are looked at, because they may still be on their way.
const EARLIER_MAX: usize = 200;
/// The most characters of a value.
pub(super) const VALUE_MAX: usize = 32;

/// Everything in a diagram.
#[derive(Default)]
pub(super) struct DiagramContents {
    pub window: Window,
    /// The places that get a lane, in no order.
    pub places: Vec<Place>,
    pub passages: Vec<Passage>,
    pub bars: Vec<OperationBar>,
    /// By copy, and then in order of time.
    pub holdings: Vec<Holding>,
    pub bands: Vec<Band>,
    /// In order of importance.
    pub remarks: Vec<LaneRemark>,
    /// The violation's number, and its remark.
    pub harm: Option<(usize, LaneRemark)>,
    /// The copy that got a write too late: from when it needed the write to when that arrived, and the words for it.
    pub lateness: Option<(Place, Window, String)>,
    /// What is left out, if anything is.
    pub footnote: &'static str,
    /// Whether numbered steps beside the diagram say what happens. Then it needs few words.
    pub is_sketch: bool,
}

/// How much a diagram of a violation has.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum DiagramDetail {
    /// All that happens during its evidence.
    All,
    /// The operations of its evidence, with their messages.
    Operations,
    /// Of those messages, only the ones that prove it.
    Evidence,
}

/// A message, or a hand-over between clients.
pub(super) struct Passage {
    /// The record of its sending. For a hand-over, the record in which its receiver begins.
    pub seq: Seq,
    pub from: Place,
    pub to: Place,
    pub during: Window,
    pub arrives: bool,
    /// The class of its colour.
    pub colour: &'static str,
    pub words: String,
    /// Whether it is one of several copies' answers to a read.
    pub is_one_of_many: bool,
}

/// An operation.
pub(super) struct OperationBar {
    pub op: OpId,
    /// Its last record.
    pub seq: Seq,
    pub during: Window,
    /// The classes of its look.
    pub class: String,
    /// From the longest to the shortest.
    pub wordings: [String; 4],
}

/// Words about a moment at a place.
pub(super) struct LaneRemark {
    pub place: Place,
    pub at_us: u64,
    pub words: String,
    /// The classes of its look.
    pub class: &'static str,
}

impl DiagramContents {
    /// The contents of a view, for a width in pixels.
    pub fn of(
        moment: &Moment<'_>,
        view: DiagramView,
        width: f64,
        detail: DiagramDetail,
    ) -> DiagramContents {
        let violation = view
            .violation
            .and_then(|it| moment.run.violations().get(it));
        let exhibits = violation.map(|violation| Exhibits::of(moment, violation));
        let sent = messages(moment, view, exhibits.as_ref());
        let room = room_for_messages(width);
        let is_crowded =
            detail != DiagramDetail::All || sent.as_ref().is_none_or(|it| it.len() > room);
        let mut contents = match &exhibits {
            Some(exhibits) if is_crowded && view.is_evidence => {
                let ops = exhibits.ops();
                let is_of_ops = |seq: &Seq| {
                    let message = moment.message(*seq).map(|(_, message)| message);
                    let of_write =
                        |it: Message| Some(moment.index.writes.get(moment.write_carried(&it)?)?.op);
                    let op = message.and_then(|it| it.carries.op.or_else(|| of_write(it)));
                    op.is_some_and(|op| ops.contains(&op))
                };
                let mut more: Vec<Seq> = sent.into_iter().flatten().filter(is_of_ops).collect();
                if more.len() > room || detail == DiagramDetail::Evidence {
                    more.clear();
                }
                DiagramContents {
                    footnote: tr!("Other messages are left out."),
                    ..DiagramContents::of_evidence(exhibits, view.window, more)
                }
            }
            _ => {
                let replicas = moment.structure.replicas().map(Place::Node).collect();
                let is_empty = sent.is_none();
                let (sent, ops) = (sent.unwrap_or_default(), operations(moment, view.window));
                let mut contents =
                    DiagramContents::with(moment, view.window, replicas, &sent, &ops);
                if is_empty {
                    contents.footnote = tr!("There are too many messages to draw.");
                }
                contents.remarks.extend(vectors::remarks(moment, &contents));
                contents
            }
        };
        if contents.holdings.iter().any(|it| it.hidden_by.is_some()) && contents.footnote.is_empty()
        {
            contents.footnote = tr!("Stripes: the copy has the write, but does not show it yet.");
        }
        if let (Some(number), Some(exhibits), false) =
            (view.violation, &exhibits, view.hides_verdicts)
        {
            contents.mark_victims(moment, exhibits.violation.promise);
            contents.explain(exhibits, number);
        }
        contents
    }

    /// Only the places, operations and messages that a violation is about, and `more` messages.
    pub fn of_evidence(
        exhibits: &Exhibits<'_>,
        window: Window,
        mut more: Vec<Seq>,
    ) -> DiagramContents {
        let (moment, ops) = (exhibits.moment, exhibits.ops());
        let (places, sent) = cast(exhibits);
        more.extend(sent);
        sort_by_key(&mut more, |seq| (seq.0.into(), 0));
        more.dedup();
        let mut contents = DiagramContents::with(moment, window, places, &more, &ops);
        // A message may carry several writes. It gets the colour of the one that is missed.
        for (seq, write) in exhibits.carriers() {
            let carriers = contents.passages.iter_mut().filter(|it| it.seq == seq);
            carriers.for_each(|passage| passage.colour = moment.hue_class(Some(write)));
        }
        contents
    }

    fn with(
        moment: &Moment<'_>,
        window: Window,
        places: Vec<Place>,
        sent: &[Seq],
        ops: &[OpId],
    ) -> Self {
        let (mut keys, mut written) = (KeySet::default(), KeySet::default());
        for facts in ops.iter().filter_map(|op| moment.index.requests.get(*op)) {
            match facts.action {
                Action::Write { key, .. } => written.insert(key),
                Action::Read { keys: read } => read.iter().for_each(|key| keys.insert(key)),
            }
        }
        written.iter().for_each(|key| keys.insert(key));
        if keys.is_empty() {
            (0..moment.structure.keys).for_each(|key| keys.insert(KeyId(key)));
        }
        let mut all = DiagramContents {
            window,
            places,
            ..DiagramContents::default()
        };
        for op in ops {
            all.add_bar(moment, *op, keys);
        }
        all.passages
            .extend(sent.iter().filter_map(|seq| passage(moment, *seq)));
        all.passages
            .extend(handovers(moment, ops).filter(|it| it.during.meets(window)));
        all.places
            .extend(all.passages.iter().flat_map(|it| [it.from, it.to]));
        let made = MadeValues::until(moment, window.to_us);
        // Of many keys, the lanes have only those that the operations write.
        let is_many = keys.iter().count() > 2 && !written.is_empty();
        let held = if is_many { written } else { keys };
        for node in moment
            .structure
            .replicas()
            .filter(|it| all.places.contains(&Place::Node(*it)))
        {
            all.holdings
                .extend(holdings(moment, node, (held, keys), window, &made));
        }
        all.remarks.extend(drops(moment, window, &made));
        all.remarks
            .retain(|it| all.places.contains(&it.place) && window.holds(it.at_us));
        all.bands = bands(moment, window);
        for band in all
            .bands
            .iter_mut()
            .filter(|band| shares_lane(moment, band.place))
        {
            band.words = tr!(
                "{name}: {shown}",
                name = moment.place_name(band.place),
                shown = band.words
            );
        }
        let places = all
            .bands
            .iter_mut()
            .map(|band| &mut band.place)
            .chain(&mut all.places);
        places.for_each(|place| *place = lane_of(moment, *place));
        all
    }

    fn add_bar(&mut self, moment: &Moment<'_>, op: OpId, keys: KeySet) {
        let Some(facts) = moment.index.requests.get(op) else {
            return;
        };
        let outcome = facts.end.map(|end| end.outcome);
        let end_us = facts.end.map_or(u64::MAX, |end| end.at_us);
        let (kind, write, wordings) = match facts.action {
            Action::Write { write, key, change } => {
                let value = cut(&moment.request_label(write), VALUE_MAX);
                let (named, short) = (
                    moment.assignment_text(key, &value),
                    moment.with_key_if_several(key, &value, keys),
                );
                let wordings = match change {
                    Change::Set(Value::Absent) => verb_only(
                        tr!(context: "what a client does, in a diagram", "delete {key}", key = moment.names.key(key)),
                        tr!(context: "what a client does, in a diagram", "delete"),
                    ),
                    Change::Set(_) | Change::Call(_) => [
                        tr!(context: "what a client does, in a diagram", "write {value}", value = named),
                        tr!(context: "what a client does, in a diagram", "write {value}", value = short),
                        short,
                        value,
                    ],
                    _ => [named.clone(), named, short, value],
                };
                ("writes", Some(write), wordings)
            }
            Action::Read { keys: read } => {
                let (values, write) = values(moment, seen(moment, op), read);
                let names: Vec<&str> = read.iter().map(|key| moment.names.key(key)).collect();
                let (named, short) = match read.iter().next().filter(|_| names.len() == 1) {
                    Some(key) => (
                        moment.assignment_text(key, &values),
                        moment.with_key_if_several(key, &values, keys),
                    ),
                    None => (values.clone(), values.clone()),
                };
                let wordings = if values.is_empty() {
                    let keys = joined(&names, &|most, next| tr!(context: "list", "{most}, {next}"));
                    verb_only(
                        tr!(context: "what a client does, in a diagram", "read {keys}"),
                        tr!(context: "what a client does, in a diagram", "read"),
                    )
                } else {
                    [
                        tr!(context: "what a client does, in a diagram", "read: {value}", value = named),
                        tr!(context: "what a client does, in a diagram", "read: {value}", value = short),
                        short,
                        values,
                    ]
                };
                ("reads", write, wordings)
            }
        };
        let failure = match outcome {
            Some(Outcome::Unknown) => Some(tr!(context: "a request", "no answer")),
            Some(Outcome::Refused | Outcome::PositionLost) => {
                Some(tr!(context: "a request", "refused"))
            }
            _ => None,
        };
        let place = Place::Client(op.client);
        self.places.push(place);
        self.remarks.extend(failure.map(|words| LaneRemark {
            place,
            at_us: end_us,
            words: words.to_owned(),
            class: "f-title t-warn",
        }));
        self.bars.push(OperationBar {
            op,
            seq: facts.end.map_or(facts.invoked, |end| end.seq),
            during: Window::new(facts.start_us, end_us),
            class: format!(
                "{} {}",
                failure.map_or(kind, |_| "fails"),
                moment.hue_class(write)
            ),
            wordings,
        });
    }

    /// Marks each operation that suffers from a broken promise.
    fn mark_victims(&mut self, moment: &Moment<'_>, promise: Promise) {
        for violation in moment.run.violations() {
            if violation.promise == promise && self.window.holds(moment.time_of(violation.at)) {
                self.mark_victim(moment, &Participants::on(moment.run, Some(violation)));
            }
        }
    }

    /// Marks the read that was wrong or the write that was lost, and returns its bar.
    pub fn mark_victim(
        &mut self,
        moment: &Moment<'_>,
        focus: &Participants,
    ) -> Option<&OperationBar> {
        let lost = focus.lost.and_then(|write| moment.index.writes.get(write));
        let victim = lost.map(|facts| facts.op).or(focus.op)?;
        let bar = self.bars.iter_mut().find(|bar| bar.op == victim)?;
        if bar.class != "suffers" {
            bar.class = "suffers".to_owned();
            bar.wordings.iter_mut().for_each(|words| *words += " ✗");
        }
        Some(bar)
    }

    /// Names the promise at its victim or else where it breaks, and says how late a write was.
    fn explain(&mut self, exhibits: &Exhibits<'_>, number: usize) {
        let (moment, violation) = (exhibits.moment, exhibits.violation);
        let victim = self.mark_victim(moment, &exhibits.focus);
        let victim = victim.map(|bar| (Place::Client(bar.op.client), bar.during.to_us));
        let (place, at_us) = victim.unwrap_or_else(|| {
            let at = moment.record(violation.at).and_then(|it| place(moment, it));
            let blamed = exhibits.focus.nodes.first().map(|node| Place::Node(*node));
            (
                lane_of(moment, at.or(blamed).unwrap_or(self.places[0])),
                moment.time_of(violation.at),
            )
        });
        let title = tr(violation.promise.title());
        let words = format!("{title} ✗");
        self.harm = Some((
            number,
            LaneRemark {
                place,
                at_us,
                words,
                class: "f-title t-bad bracket",
            },
        ));
        let carriers = exhibits.carriers();
        let is_carrier =
            |it: &&Passage| it.arrives && carriers.iter().any(|(seq, _)| *seq == it.seq);
        self.lateness = self.passages.iter().filter(is_carrier).find_map(|passage| {
            let (_, needed) = exhibits
                .lacking()
                .find(|it| Place::Node(it.0) == passage.to)?;
            let late = Window::new(needed.at.0, passage.during.to_us);
            let words = tr!("{time} too late", time = timestamp(late.length_us()));
            let is_late = needed.at.0 < passage.during.to_us && self.window.holds(late.to_us);
            is_late.then_some((passage.to, late, words))
        });
    }
}

/// The wordings of an operation that has no value.
fn verb_only(whole: String, verb: &str) -> [String; 4] {
    [whole.clone(), whole.clone(), whole, verb.to_owned()]
}

/// The messages in a window that say something new; `None` if there are too many.
fn messages(
    moment: &Moment<'_>,
    view: DiagramView,
    exhibits: Option<&Exhibits<'_>>,
) -> Option<Vec<Seq>> {
    let (sent, window) = (moment.index.messages.significant(), view.window);
    let begin = sent.partition_point(|seq| moment.time_of(*seq) < window.from_us);
    let end = sent.partition_point(|seq| moment.time_of(*seq) < window.to_us);
    if end - begin > LINES_MAX {
        return None;
    }
    let carriers = exhibits.map(Exhibits::carriers).unwrap_or_default();
    // Vector clocks count each message.
    let has_all = view.has_all_messages || moment.run.scenario().shows_clocks();
    // Votes would bury the operations. They are the point if the run is about who leads, or if nothing else happens.
    let subject = exhibits
        .map(|exhibits| exhibits.violation.promise)
        .or_else(|| featured_promises(moment.run.scenario()).next());
    let is_about_election =
        subject == Some(Promise::OneLeaderAtATime) || operations(moment, window).is_empty();
    let mut lost = Vec::new();
    let counts = |seq: &Seq| {
        let Some((sending, message)) = moment.message(*seq) else {
            return false;
        };
        let (delivery, ends_us) = moment.delivery(sending, &message);
        let write = moment.write_carried(&message);
        let attempt = (
            message.from,
            message.to,
            message.kind,
            message.carries.op,
            write,
        );
        let is_lost = delivery != Delivery::Arrives;
        let is_lost_again = is_lost && lost.contains(&attempt);
        lost.extend(is_lost.then_some(attempt));
        let is_idle = match message.kind {
            // Nobody waits for the receipt of a write whose client has its answer.
            MessageKind::Ack
            | MessageKind::Replicated
            | MessageKind::Stored
            | MessageKind::Repaired => {
                let request = write.and_then(|write| moment.request_of(write));
                request.is_none_or(|request| request.end.is_some_and(|end| end.at_us < ends_us))
            }
            MessageKind::Ask | MessageKind::Told => true,
            MessageKind::Inspect if is_lost => true,
            MessageKind::VoteRequest
            | MessageKind::Vote
            | MessageKind::Inspect
            | MessageKind::Inspected => {
                !is_about_election && !moment.index.messages.has_intervention(*seq)
            }
            _ => view.is_evidence && ends_us > window.to_us,
        };
        let is_needed = has_all || carriers.iter().any(|it| it.0 == *seq);
        ends_us > window.from_us && (is_needed || !is_lost_again && !is_idle)
    };
    let near = sent[begin.saturating_sub(EARLIER_MAX)..end].iter().copied();
    let mut all: Vec<Seq> = near.filter(counts).collect();
    all.drain(..all.len().saturating_sub(LINES_MAX));
    Some(all)
}

/// The operations that last into a window, in order. Empty if there are too many.
fn operations(moment: &Moment<'_>, window: Window) -> Vec<OpId> {
    let end = moment
        .run
        .records()
        .partition_point(|it| it.at.0 < window.to_us);
    let mut begun: Vec<(Seq, OpId)> = Vec::new();
    for client in moment.clients() {
        let requests = moment.index.requests.newest_first(client.id, end);
        for request in requests.take(LINES_MAX + 1) {
            if request.end.is_none_or(|end| end.at_us > window.from_us) {
                begun.push((request.invoked, request.op));
            }
        }
    }
    if begun.len() > LINES_MAX {
        return Vec::new();
    }
    sort_by_key(&mut begun, |(seq, _)| (seq.0.into(), 0));
    begun.into_iter().map(|(_, op)| op).collect()
}

fn passage(moment: &Moment<'_>, seq: Seq) -> Option<Passage> {
    let (sending, message) = moment.message(seq)?;
    let (from, to) = (lane_of(moment, message.from), lane_of(moment, message.to));
    if from == to {
        return None;
    }
    let (delivery, ends_us) = moment.delivery(sending, &message);
    let write = moment.write_carried(&message);
    let (mut colour, words) = look(moment, &message);
    let mut words = words.to_owned();
    if let MessageKind::Answer | MessageKind::Fetched = message.kind {
        let (values, write) = answer(moment, sending, &message);
        (colour, words) = (moment.hue_class(write), values);
    } else if colour.is_empty() {
        colour = write.map_or("m-other", |_| moment.hue_class(write));
    }
    Some(Passage {
        seq,
        from,
        to,
        during: Window::new(sending.at.0, ends_us),
        arrives: delivery == Delivery::Arrives,
        colour,
        words,
        is_one_of_many: message.kind == MessageKind::Fetched,
    })
}

/// The class of a message's colour, and its words. Without a class, it has the colour of its write.
fn look(moment: &Moment<'_>, message: &Message) -> (&'static str, &'static str) {
    match message.kind {
        MessageKind::Read | MessageKind::Fetch => ("m-asks", ""),
        MessageKind::Done => ("m-done", tr!(context: "a message in a diagram", "done")),
        MessageKind::Ack if message.carries.upto.is_none() => ("m-other", ""),
        MessageKind::Ack
        | MessageKind::Stored
        | MessageKind::Hinted
        | MessageKind::HandedOff
        | MessageKind::Repaired
        | MessageKind::Replicated => ("m-other", tr!(context: "a message in a diagram", "ok")),
        MessageKind::VoteRequest => ("m-leads", tr!(context: "a message in a diagram", "vote?")),
        MessageKind::Vote => ("m-leads", tr!(context: "a message in a diagram", "vote")),
        MessageKind::Appoint if moment.run.scenario().is_chain() => (
            "m-leads",
            tr!(context: "a message in a diagram", "new chain"),
        ),
        MessageKind::Appoint => (
            "m-leads",
            tr!(context: "a message in a diagram", "you lead"),
        ),
        MessageKind::Inspect | MessageKind::Inspected => ("m-leads", ""),
        MessageKind::Append if message.carries_no_op() => {
            ("m-leads", tr!(context: "a message in a diagram", "I lead"))
        }
        MessageKind::Ask => (
            "m-other",
            tr!(context: "a message in a diagram", "who leads?"),
        ),
        MessageKind::NotLeader => (
            "m-other",
            tr!(context: "a message in a diagram", "not the leader"),
        ),
        MessageKind::TooStale | MessageKind::PositionLost | MessageKind::Refused => {
            ("m-other", tr!(context: "a request", "refused"))
        }
        MessageKind::Compare => ("m-other", tr!(context: "a message in a diagram", "compare")),
        MessageKind::Repair | MessageKind::Differ => {
            ("", tr!(context: "a message in a diagram", "repair"))
        }
        MessageKind::Hint | MessageKind::Handoff => (
            "",
            tr!(context: "a write that is kept for another replica", "hint"),
        ),
        MessageKind::Snapshot => ("", tr!(context: "a message in a diagram", "snapshot")),
        _ => ("", ""),
    }
}

/// The values in an answer, and the newest write among them.
fn answer(moment: &Moment<'_>, sending: &Record, message: &Message) -> ValueWords {
    let Some(op) = message.carries.op else {
        return ValueWords::default();
    };
    let keys = match moment.index.requests.get(op).map(|facts| facts.action) {
        Some(Action::Read { keys }) => keys,
        _ => KeySet::default(),
    };
    // A coordinator passes on what others have looked up.
    if moment.is_leaderless() && message.kind == MessageKind::Answer {
        return values(moment, seen(moment, op), keys);
    }
    let before = &moment.run.records()[..sending.seq.index()];
    let same_step = |record: &Record| record.at == sending.at && record.cause == sending.cause;
    let first = before
        .iter()
        .rposition(|record| !same_step(record))
        .map_or(0, |index| index + 1);
    let served = before[first..]
        .iter()
        .filter_map(|record| match record.kind {
            Kind::Served {
                node,
                op: read,
                key,
                held,
            } if read == op
                && Place::Node(node) == message.from
                && message.carries.key.is_none_or(|carried| carried == key) =>
            {
                Some((key, held.value, held.write))
            }
            _ => None,
        });
    values(moment, served.collect(), keys)
}

/// A key, its value, and the write that made that value.
type KeyValue = (KeyId, Value, Option<WriteId>);

/// What a read has returned. Empty unless it has ended.
fn seen(moment: &Moment<'_>, op: OpId) -> Vec<KeyValue> {
    let read = moment
        .index
        .requests
        .get(op)
        .filter(|read| read.end.is_some());
    let results = read.iter().flat_map(|read| &read.results);
    results
        .map(|result| (result.key, result.value, result.write))
        .collect()
}

/// Some values in words, and the newest write among them.
type ValueWords = (String, Option<WriteId>);

/// Lists values, with their keys if there are several `keys`. Siblings are separated by "|".
fn values(moment: &Moment<'_>, values: Vec<KeyValue>, keys: KeySet) -> ValueWords {
    let (mut words, mut newest, mut last_key) = (String::new(), None, None);
    for (key, value, write) in values {
        let value = cut(&moment.value_label(key, value), VALUE_MAX);
        words += &match last_key.replace(key) {
            Some(last) if last == key => format!(" | {value}"),
            Some(_) => format!(", {}", moment.with_key_if_several(key, &value, keys)),
            None => moment.with_key_if_several(key, &value, keys),
        };
        newest = newest.max(write);
    }
    (words, newest)
}

/// The hand-overs that these operations have waited for.
fn handovers(moment: &Moment<'_>, ops: &[OpId]) -> impl Iterator<Item = Passage> {
    ops.iter().filter_map(move |op| {
        let (handed, seq) = (
            moment.handed_to(*op)?,
            moment.index.requests.get(*op)?.invoked,
        );
        Some(Passage {
            seq,
            from: Place::Client(handed.plan.from.client),
            to: Place::Client(op.client),
            during: Window::new(handed.left_us, moment.time_of(seq)),
            arrives: true,
            colour: "m-other",
            words: tr!(context: "a client passes its work to another", "hands over").to_owned(),
            is_one_of_many: false,
        })
    })
}

/// What copies do with writes that their lanes don't show: they drop them, keep them for others, or stop.
fn drops(moment: &Moment<'_>, window: Window, made: &MadeValues) -> Vec<LaneRemark> {
    let records = moment.run.records();
    let first = records.partition_point(|it| it.at.0 < window.from_us);
    let within = records[first..]
        .iter()
        .take_while(|it| it.at.0 <= window.to_us);
    let value = |write| cut(&made.words(moment, write), VALUE_MAX);
    let remark = |record: &Record| {
        let (node, words) = match record.kind {
            Kind::HintGone {
                node,
                write,
                expired: true,
                ..
            } => (
                node,
                tr!(context: "what a replica does, in a diagram", "drops {write}", write = value(write)),
            ),
            Kind::Stored {
                node,
                write,
                newest: false,
                ..
            } if !moment.merges(write) && !moment.has_version_vectors() => (
                node,
                tr!(context: "what a replica does, in a diagram", "drops {write}", write = value(write)),
            ),
            Kind::HintKept {
                node, home, write, ..
            } => (
                node,
                tr!(context: "what a replica does, in a diagram", "keeps {write} for {who}", write = value(write), who = moment.names.node(home)),
            ),
            Kind::Crashed {
                node,
                disk_lost: true,
            } => (node, tr!("disk lost").to_owned()),
            Kind::Restored { node, .. } => (
                node,
                tr!(context: "a replica, from a backup", "restored").to_owned(),
            ),
            Kind::LeaseLost { node, .. } => (node, tr!("lease ends").to_owned()),
            Kind::Stopped { node, .. } => (
                node,
                tr!(context: "what a replica does, in a diagram", "stops").to_owned(),
            ),
            _ => return None,
        };
        Some(LaneRemark {
            place: Place::Node(node),
            at_us: record.at.0,
            words,
            class: "f-plain",
        })
    };
    within.filter_map(remark).take(LINES_MAX).collect()
}
