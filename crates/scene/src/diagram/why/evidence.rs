//! Questions about the evidence of a violation: which write was missed, and which messages should have brought it.

use narration::Wording;
use replication::primitives::ids::{Change, KeyId, NodeId, OpId, Place, Value, WriteId};
use replication::promise::{Promise, Violation};
use replication::scenario::ShownAs;
use replication::trace::{Action, Kind, Record, Seq};
use run_index::{Message, Moment, Participants};
use text::tr;

/// How many records are searched for the message that brings a write to a replica.
const RECORDS_MAX: usize = 20_000;

/// The evidence of a violation.
pub(in crate::diagram) struct Exhibits<'a> {
    pub moment: &'a Moment<'a>,
    pub violation: &'a Violation,
    pub focus: Participants,
    /// Its records, in order.
    pub records: Vec<&'a Record>,
    /// The writes that begin in it, in order.
    writes: Vec<(Seq, WriteId, KeyId)>,
    /// The write that is lost, or that a replica should have had.
    pub missed: Option<WriteId>,
}

impl<'a> Exhibits<'a> {
    pub fn of(moment: &'a Moment<'a>, violation: &'a Violation) -> Self {
        let records = violation
            .evidence
            .iter()
            .filter_map(|seq| moment.record(*seq));
        let records: Vec<&Record> = records.collect();
        let writes = records.iter().filter_map(|record| match record.kind {
            Kind::Invoked {
                action: Action::Write { write, key, .. },
                ..
            } => Some((record.seq, write, key)),
            _ => None,
        });
        let mut exhibits = Exhibits {
            moment,
            violation,
            focus: Participants::on(moment.run, Some(violation)),
            writes: writes.collect(),
            records,
            missed: None,
        };
        exhibits.missed = exhibits.find_missed();
        exhibits
    }

    fn find_missed(&self) -> Option<WriteId> {
        if self.violation.promise == Promise::NoAckedWriteLost {
            return self.focus.lost;
        }
        let mut writes = self.writes.iter();
        let missed = match self.lacking().last()?.1.kind {
            Kind::Served { key, held, .. } => {
                writes.rfind(|(_, write, of)| *of == key && Some(*write) != held.write)
            }
            Kind::Persisted { write: has, .. } => writes.find(|(_, it, _)| Some(*it) != has),
            Kind::Stored { write: has, .. } => writes.find(|(_, it, _)| *it != has),
            _ => None,
        };
        missed.map(|(_, write, _)| *write)
    }

    /// The moments at which a replica does something for which it lacks a write.
    pub fn lacking(&self) -> impl Iterator<Item = (NodeId, &'a Record)> {
        let is_of_order = matches!(
            self.violation.promise,
            Promise::MonotonicWrites | Promise::WritesFollowReads
        );
        self.records.iter().filter_map(move |record| {
            let node = match record.kind {
                Kind::Served { node, .. } | Kind::Promoted { node, .. } => node,
                Kind::Persisted { node, .. } | Kind::Stored { node, .. }
                    if is_of_order && record.seq == self.violation.at =>
                {
                    node
                }
                Kind::Acknowledged { node, .. }
                    if self.violation.promise == Promise::NoSilentOverwrite =>
                {
                    node
                }
                _ => return None,
            };
            Some((node, *record))
        })
    }

    /// Whether the evidence has such a record.
    pub fn has(&self, is: impl Fn(&Kind) -> bool) -> bool {
        self.records.iter().any(|record| is(&record.kind))
    }

    /// Whether a write begins in the evidence, before a record.
    pub fn begins_before(&self, write: WriteId, seq: Seq) -> bool {
        let mut writes = self.writes.iter();
        writes.any(|(begins, it, _)| *it == write && *begins < seq)
    }

    /// The messages that should have brought a write to a replica, each with that write. If one had not been sent yet, the
    /// evidence lacks it, and it comes from the later trace.
    pub fn carriers(&self) -> Vec<(Seq, WriteId)> {
        let mut found: Vec<(Seq, WriteId)> = Vec::new();
        for record in &self.records {
            let sent = match record.kind {
                Kind::Sent { .. } => Some(record.seq),
                Kind::Lost { .. } | Kind::Undelivered | Kind::Dropped | Kind::Delayed { .. } => {
                    record.cause
                }
                _ => None,
            };
            let carrier = sent.and_then(|sent| Some((sent, self.carried(sent)?)));
            found.extend(carrier.filter(|carrier| !found.contains(carrier)));
        }
        for (node, lacks) in self.lacking() {
            let later = self.missed.and_then(|write| {
                let sent = self.first_sending(write, node)?;
                (sent > lacks.seq).then_some((sent, write))
            });
            // A new leader gets no more writes of the old one.
            let later = later.filter(|_| !matches!(lacks.kind, Kind::Promoted { .. }));
            found.extend(later.filter(|carrier| !found.contains(carrier)));
        }
        found
    }

    /// The write for which a message is in the evidence. The message may carry others too.
    fn carried(&self, sent: Seq) -> Option<WriteId> {
        let (_, message) = self.moment.message(sent)?;
        let earlier = self.writes.iter().filter(|(begins, ..)| *begins < sent);
        let mut earlier = self.missed.into_iter().chain(earlier.rev().map(|it| it.1));
        let named = earlier.clone().find(|it| self.brings(&message, *it));
        named
            .or(earlier.next())
            .filter(|_| message.kind.brings_data())
    }

    /// Whether a message is known to bring a write to a replica.
    fn brings(&self, message: &Message, write: WriteId) -> bool {
        let carries = message.carries;
        let is_entry = || {
            let (partition, from, upto) = (carries.partition?, carries.from?, carries.upto?);
            let entry = |index| {
                self.moment
                    .index
                    .writes
                    .first_append_at_index(partition, index, upto.epoch)
            };
            let mut entries = (from.index..=upto.index).filter_map(entry);
            entries.find(|entry| entry.write == Some(write))
        };
        message.kind.brings_data() && (carries.write == Some(write) || is_entry().is_some())
    }

    /// The first message that brings a write to a replica, unless the replica gets it in another way.
    fn first_sending(&self, write: WriteId, to: NodeId) -> Option<Seq> {
        let (begins, ..) = self.writes.iter().find(|(_, it, _)| *it == write)?;
        let later = self.moment.run.records().iter().skip(begins.index());
        let first = later.take(RECORDS_MAX).find(|record| match record.kind {
            Kind::Appended {
                node, write: it, ..
            } => (node, it) == (to, Some(write)),
            Kind::Stored {
                node, write: it, ..
            } => (node, it) == (to, write),
            _ => Message::of(record)
                .is_some_and(|sent| sent.to == Place::Node(to) && self.brings(&sent, write)),
        })?;
        Message::of(first).map(|_| first.seq)
    }

    /// The operations that the evidence mentions, and those of the writes that it has, in order.
    pub fn ops(&self) -> Vec<OpId> {
        let of_write = |write: Option<WriteId>| Some(self.moment.index.writes.get(write?)?.op);
        let mut ops: Vec<OpId> = Vec::new();
        for record in &self.records {
            let op = match record.kind {
                Kind::Invoked { op, .. }
                | Kind::Saw { op, .. }
                | Kind::Served { op, .. }
                | Kind::Ended { op, .. }
                | Kind::Acknowledged { op, .. } => Some(op),
                Kind::Persisted { write, .. } => of_write(write),
                Kind::Stored { write, .. } => of_write(Some(write)),
                _ => None,
            };
            ops.extend(op.filter(|op| !ops.contains(op)));
        }
        ops
    }

    /// A write in words: "$40", "price = 12", "cart + milk". If another one reads the same, it has its number too.
    pub fn write_words(&self, write: WriteId) -> String {
        let words = self.plain_write_words(write);
        let mut others = self.writes.iter().filter(|(_, it, _)| *it != write);
        if others.any(|(_, other, _)| self.plain_write_words(*other) == words) {
            tr!("{words} ({number})", number = format!("#{}", write.0))
        } else {
            words
        }
    }

    fn plain_write_words(&self, write: WriteId) -> String {
        let moment = self.moment;
        let Some(facts) = moment.index.writes.get(write) else {
            return moment.write_number(write);
        };
        // If a write counts twice, the change matters, and not its result.
        let shows_result =
            !moment.is_multi_leader() && self.violation.promise != Promise::AtMostOnce;
        let key = moment.names.key(facts.key);
        match (facts.change, facts.value.filter(|_| shows_result)) {
            (Change::Set(Value::Absent), _) => tr!("the deletion of {key}"),
            (Change::Set(value), _) | (Change::Add(_), Some(value)) => {
                self.value_words(facts.key, value)
            }
            (Change::Call(_), _) => tr!("{key} = {value}", value = moment.request_label(write)),
            _ => {
                tr!(context: "a key and its value", "{key} {value}", value = moment.request_label(write))
            }
        }
    }

    /// A value has its key's name, unless it speaks for itself.
    pub fn value_words(&self, key: KeyId, value: Value) -> String {
        let moment = self.moment;
        let is_money =
            moment.run.scenario().shown_as.get(usize::from(key.0)) == Some(&ShownAs::Money);
        let has_other_key = self.writes.iter().any(|(.., of)| *of != key)
            || self.has(|kind| matches!(*kind, Kind::Saw { key: of, .. } if of != key));
        let (words, speaks) = match value {
            Value::Text(_) => (moment.quoted_value(value), true),
            Value::Number(_) => (moment.value_label(key, value), is_money && !has_other_key),
            Value::Absent | Value::Set(_) => (moment.value_text(value), !has_other_key),
        };
        if speaks {
            words
        } else {
            tr!("{key} = {words}", key = moment.names.key(key))
        }
    }
}
