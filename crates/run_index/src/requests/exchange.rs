//! Whom an operation has asked, and whom it has heard from, up to the cursor.

use replication::primitives::ids::{KeyId, NodeId, OpId, Place, Places, WriteId};
use replication::scenario::NodeList;
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

use crate::moment::Moment;
use crate::past::CAPTION_DELAY_MAX_US;

/// How many records after its beginning an operation is followed.
pub(super) const RECORDS_MAX: usize = 20_000;

/// An operation, with the nodes that have taken part in it.
#[derive(Clone, Copy)]
pub struct RequestProgress {
    pub op: OpId,
    pub invoked: Seq,
    pub action: Action,
    pub outcome: Option<Outcome>,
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

impl RequestProgress {
    /// The operation that began with this record. Of a read of several keys, `heard` is about the key `about` if the
    /// read has it, and otherwise about its first key.
    pub fn of(moment: &Moment<'_>, invoked: Seq, about: Option<KeyId>) -> Option<RequestProgress> {
        let Kind::Invoked { op, action } = moment.record(invoked)?.kind else {
            return None;
        };
        let ended = moment.index.requests.get(op)?.end_within(moment.happened);
        let end = ended.map_or(moment.happened, |end| end.seq.index());
        let mut it = RequestProgress {
            op,
            invoked,
            action,
            outcome: ended.map(|end| end.outcome),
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
                        moment.run.settings().r.into()
                    },
                )
            }
        };
        let keys_read = match action {
            Action::Read { keys } => keys.iter().count(),
            Action::Write { .. } => 0,
        };
        for record in it.records(moment) {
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
                            .insert(moment.structure.proxy().map_or(to, Place::Node));
                    } else if moment.is_leaderless()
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
                    let (_, message) = moment.message(sent)?;
                    let counts = matches!(
                        message.kind,
                        MessageKind::Stored | MessageKind::Hinted | MessageKind::Fetched
                    );
                    let is_its = (message.carries.op, message.carries.key) == (Some(op), Some(key));
                    (counts && is_its).then_some(message.from)
                }),
                // A client that coordinates needs no message to hear that it has enough.
                Kind::Acknowledged { op: of, .. } | Kind::Saw { op: of, .. }
                    if of == op && moment.is_leaderless() =>
                {
                    it.need = Some(it.have());
                    break;
                }
                // A coordinator that is a copy itself, or stands in for one, needs no message.
                Kind::Stored { node, write, .. } if it.write() == Some(write) => own(node),
                Kind::HintKept { node, write, .. }
                    if it.write() == Some(write) && moment.run.settings().sloppy =>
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
        let mut waiting = moment.nodes().iter().flat_map(|node| &node.waiting);
        let waiting = waiting.find(|waiting| waiting.op == op);
        it.need = it.need.or(waiting.map(|waiting| waiting.need));
        Some(it)
    }

    /// All that has happened while it was under way.
    pub fn records<'a>(&self, moment: &Moment<'a>) -> &'a [Record] {
        let from = self.invoked.index();
        let records = (moment.run.records()).get(from..self.end.min(from + RECORDS_MAX));
        records.unwrap_or_default()
    }

    /// Whether time has gone on since it ended, and since a line about that.
    pub fn is_past(&self, moment: &Moment<'_>) -> bool {
        let end = moment.run.records().get(self.end);
        self.outcome.is_some()
            && end.is_some_and(|end| end.at.after_us(CAPTION_DELAY_MAX_US) < moment.run.now())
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
