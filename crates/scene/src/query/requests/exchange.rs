//! Whom an operation has asked, and whom it has heard from, up to the cursor.

use replication::primitives::ids::{KeyId, NodeId, OpId, Place, Places, WriteId};
use replication::scenario::NodeList;
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

use crate::query::moment::Moment;
use crate::query::story::beats::SAID_WITHIN_US;

/// How many records after its beginning an operation is followed.
pub(super) const RECORDS_MAX: usize = 20_000;

/// An operation, with the nodes that have taken part in it.
#[derive(Clone, Copy)]
pub(crate) struct Exchange {
    pub op: OpId,
    pub invoked: Seq,
    pub action: Action,
    pub ended: Option<Outcome>,
    /// The number of records before its end, or up to the cursor.
    end: usize,
    /// The nodes to which the client sent it.
    pub asked: Places,
    /// Without a leader: the copies whose answers counted.
    pub heard: Places,
    /// The same, in the order of their answers.
    pub heard_in_order: NodeList,
    /// How many answers it needs, if it waits for any or has had enough.
    pub need: Option<u8>,
}

impl Exchange {
    /// The operation that began with this record. Of a read of several keys, `heard` is about the key `about` if the
    /// read has it, and otherwise about its first key.
    pub fn of(now: &Moment<'_>, invoked: Seq, about: Option<KeyId>) -> Option<Exchange> {
        let Kind::Invoked { op, action } = now.record(invoked)?.kind else {
            return None;
        };
        let ended = now.index.op(op)?.ended;
        let ended = ended.filter(|(seq, _)| seq.index() < now.happened);
        let end = ended.map_or(now.happened, |(seq, _)| seq.index());
        let mut it = Exchange {
            op,
            invoked,
            action,
            ended: ended.map(|(_, outcome)| outcome),
            end,
            asked: Places::default(),
            heard: Places::default(),
            heard_in_order: NodeList::default(),
            need: None,
        };
        let (key, most) = match action {
            Action::Write { key, .. } => (key, u32::MAX),
            Action::Read { keys } => {
                let key = about
                    .filter(|key| keys.contains(*key))
                    .or(keys.iter().next())?;
                // While the coordinator waits for another key, more answers for this one may come.
                let is_alone = keys.iter().count() == 1;
                (
                    key,
                    if is_alone {
                        u32::MAX
                    } else {
                        now.run.settings().r.into()
                    },
                )
            }
        };
        let keys_read = match action {
            Action::Read { keys } => keys.iter().count(),
            Action::Write { .. } => 0,
        };
        for record in it.records(now) {
            let own = |node: NodeId| Some(Place::Node(node)).filter(|at| it.asked.contains(*at));
            let from = match record.kind {
                Kind::Sent {
                    from,
                    to,
                    message,
                    carries,
                    ..
                } if carries.op == Some(op) => {
                    if from == Place::Client(op.client) {
                        // A client that coordinates asks its own proxy.
                        it.asked
                            .insert(now.structure.proxy().map_or(to, Place::Node));
                    } else if now.is_leaderless()
                        && (matches!(message, MessageKind::Done | MessageKind::Answer)
                            // A read that writes back has had its answers, and now waits for something else.
                            || message == MessageKind::Repair && keys_read == 1)
                    {
                        it.need = Some(it.have());
                        break;
                    }
                    None
                }
                Kind::Delivered => record.cause.and_then(|sent| {
                    let (_, message) = now.message(sent)?;
                    let counts = matches!(
                        message.kind,
                        MessageKind::Stored | MessageKind::Hinted | MessageKind::Fetched
                    );
                    let is_its = (message.carries.op, message.carries.key) == (Some(op), Some(key));
                    (counts && is_its).then_some(message.from)
                }),
                // A client that coordinates needs no message to hear that it has enough.
                Kind::Acknowledged { op: of, .. } | Kind::Saw { op: of, .. }
                    if of == op && now.is_leaderless() =>
                {
                    it.need = Some(it.have());
                    break;
                }
                // A coordinator that is a copy itself, or stands in for one, needs no message.
                Kind::Stored { node, write, .. } if it.write() == Some(write) => own(node),
                Kind::HintKept { node, write, .. }
                    if it.write() == Some(write) && now.run.settings().sloppy =>
                {
                    own(node)
                }
                Kind::Served {
                    node,
                    op: of,
                    key: its,
                    ..
                } if (of, its) == (op, key) => own(node),
                _ => None,
            };
            if let Some(from) = from.filter(|_| u32::from(it.have()) < most) {
                if let Place::Node(node) = from
                    && !it.heard.contains(from)
                {
                    it.heard_in_order = it.heard_in_order.iter().chain([node]).collect();
                }
                it.heard.insert(from);
            }
        }
        let mut waiting = now.nodes().iter().flat_map(|node| &node.waiting);
        let waiting = waiting.find(|waiting| waiting.op == op);
        it.need = it.need.or(waiting.map(|waiting| waiting.need));
        Some(it)
    }

    /// All that has happened while it was under way.
    pub fn records<'a>(&self, now: &Moment<'a>) -> &'a [Record] {
        let from = self.invoked.index();
        let records = (now.run.records()).get(from..self.end.min(from + RECORDS_MAX));
        records.unwrap_or_default()
    }

    /// Whether time has gone on since it ended, and since a line about that.
    pub fn is_past(&self, now: &Moment<'_>) -> bool {
        let end = now.run.records().get(self.end);
        self.ended.is_some()
            && end.is_some_and(|end| end.at.after_us(SAID_WITHIN_US) < now.run.now())
    }

    /// How many copies it has heard from.
    pub fn have(&self) -> u8 {
        self.heard.nodes.count_ones() as u8
    }

    /// The write, if it is one.
    pub fn write(&self) -> Option<WriteId> {
        match self.action {
            Action::Write { write, .. } => Some(write),
            Action::Read { .. } => None,
        }
    }
}
