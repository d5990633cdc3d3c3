//! Adapts a user's [`Protocol`] to the engine's [`Replica`] trait.
//!
//! The protocol queues commands on its [`Host`]. The adapter turns them into the engine's effects, holds messages back until earlier
//! disk writes have finished, and splits a read of several keys into one request for each key.
//! A `Tagged` is the value of one key, with its version.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;

use super::Protocol;
use super::host::{ClientRequest, Host, HostCommand, Payload, Tagged};
use super::transcript::HostedEvent;
use crate::primitives::ids::{KeyId, KeySet, NodeId, OpId, PartitionId, Position, Value};
use crate::primitives::rng::Topic;
use crate::primitives::time::LocalTime;
use crate::protocol::{Ctx, Disk, Message, Replica, Reply, Request};
use crate::scenario::{Settings, Structure};
use crate::trace::{Action, Carries, Kind, MessageKind};
use crate::view::{NodeView, Role};

/// The most messages that a node may send to itself in one event. They take no simulated time, so the run's time limit would not
/// end a loop of them.
const SELF_MESSAGES_MAX: u32 = 100_000;

/// A protocol on its host.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Hosted<P: Protocol> {
    protocol: P,
    host: Host<P>,
    /// For each disk write under way, oldest first: the messages that wait for it.
    outboxes: VecDeque<Outbox<P::Message>>,
    /// The reads that clients have sent here. The protocol answers each key by itself.
    open_reads: BTreeMap<OpId, OpenRead>,
    sent_count: u32,
    /// When the node last started. It is part of each message's `Topic`, since `sent_count` begins anew after a restart.
    started_ms: u32,
    /// Events for the transcript. They are taken after each step, so a crash loses none.
    events: Vec<HostedEvent<P::Message>>,
}

type Outbox<M> = Vec<(NodeId, Payload<M>)>;

#[derive(Clone, Debug, PartialEq)]
struct OpenRead {
    keys: KeySet,
    /// For each key that is answered so far: the node that answered, and the value.
    answers: BTreeMap<KeyId, (NodeId, Tagged)>,
}

/// A payload on the wire.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Envelope<M> {
    /// Identifies the message for the random draws that decide its delay and loss.
    topic: Topic,
    payload: Payload<M>,
}

/// The disk: one value for each key.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ValueStore(Vec<Tagged>);

impl<P: Protocol> Replica for Hosted<P> {
    type Message = Envelope<P::Message>;
    type Timer = u32;
    type Disk = ValueStore;

    fn new(id: NodeId, structure: &Structure) -> Self {
        Hosted {
            protocol: P::default(),
            host: Host {
                id,
                nodes: structure.nodes,
                now_us: 0,
                values: ValueStore::empty(structure).0,
                commands: VecDeque::new(),
            },
            outboxes: VecDeque::new(),
            open_reads: BTreeMap::new(),
            sent_count: 0,
            started_ms: 0,
            events: Vec::new(),
        }
    }

    fn recover(id: NodeId, structure: &Structure, _: &Settings, disk: &ValueStore) -> Self {
        let mut replica = Self::new(id, structure);
        replica.host.values.clone_from(&disk.0);
        replica
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        self.started_ms = (ctx.now.0 / 1_000) as u32;
        self.handle(ctx, P::on_start);
    }

    fn on_message(&mut self, from: NodeId, envelope: Self::Message, ctx: &mut Ctx<'_, Self>) {
        match envelope.payload {
            Payload::Message(message) => self.handle(ctx, |protocol, host| {
                protocol.on_message(from, message, host)
            }),
            Payload::Reply(request, value) => self.reply(from, request, value, ctx),
        }
    }

    fn on_timer(&mut self, timer: u32, ctx: &mut Ctx<'_, Self>) {
        self.events.push(HostedEvent::Timer(timer));
        self.handle(ctx, |protocol, host| protocol.on_timer(timer, host));
    }

    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>) {
        let (op, action) = match request {
            Request::Do { op, action, .. } => (op, action),
            // A client asks who leads. The answer names nobody, and only shows that the node is up.
            Request::Ask { client, number } => {
                let (leaders, lags) = Default::default();
                return ctx.reply(
                    client,
                    Reply::Told {
                        number,
                        leaders,
                        lags,
                    },
                );
            }
        };
        let (keys, write) = match action {
            Action::Write { write, key, change } => {
                // Clients of a leaderless system only set values, so the old value does not matter.
                let value = change.applied_to(Value::Absent);
                (KeySet::from_iter([key]), Some((write, value)))
            }
            Action::Read { keys } => {
                let answers = BTreeMap::new();
                self.open_reads.insert(op, OpenRead { keys, answers });
                (keys, None)
            }
        };
        for key in keys.iter() {
            let request = ClientRequest {
                op,
                key,
                origin: self.host.id,
                write,
            };
            self.handle(ctx, |protocol, host| protocol.on_request(request, host));
        }
    }

    fn on_persisted(&mut self, value: Tagged, ctx: &mut Ctx<'_, Self>) {
        // `note` adds a record to the trace.
        ctx.note(stored_record(self.host.id, value).expect("a host stores only written values"));
        for (to, payload) in self.outboxes.pop_front().unwrap_or_default() {
            self.transmit(to, payload, ctx);
        }
    }

    fn view(&self, _: &Settings) -> NodeView {
        NodeView {
            id: self.host.id,
            up: true,
            paused: false,
            skew_us: 0,
            role: Role::Equal,
            logs: Vec::new(),
            held: self.host.values.iter().map(|value| value.held()).collect(),
            siblings: Vec::new(),
            hints: Vec::new(),
            waiting: Vec::new(),
        }
    }
}

impl<P: Protocol> Hosted<P> {
    pub(super) fn take_events(&mut self) -> Vec<HostedEvent<P::Message>> {
        std::mem::take(&mut self.events)
    }

    /// Lets the protocol handle an event, and carries out its commands.
    fn handle(&mut self, ctx: &mut Ctx<'_, Self>, event: impl FnOnce(&mut P, &mut Host<P>)) {
        self.host.now_us = ctx.now.0;
        event(&mut self.protocol, &mut self.host);
        let mut self_messages = 0;
        while let Some(command) = self.host.commands.pop_front() {
            match command {
                // This need not wait for the disk, because nobody outside can see it.
                HostCommand::Send(to, Payload::Message(message)) if to == self.host.id => {
                    self_messages += 1;
                    assert!(
                        self_messages < SELF_MESSAGES_MAX,
                        "{to:?} never stops sending to itself: {message:?}"
                    );
                    self.events.push(HostedEvent::SentToItself(message.clone()));
                    self.protocol.on_message(to, message, &mut self.host);
                }
                HostCommand::Send(to, payload) => match self.outboxes.back_mut() {
                    Some(outbox) => outbox.push((to, payload)),
                    None => self.transmit(to, payload, ctx),
                },
                HostCommand::Store(value) => {
                    ctx.persist(value);
                    self.outboxes.push_back(Vec::new());
                }
                HostCommand::SetTimer { timer, after_us } => ctx.set_timer(timer, after_us),
            }
        }
    }

    fn transmit(&mut self, to: NodeId, payload: Payload<P::Message>, ctx: &mut Ctx<'_, Self>) {
        if let Payload::Reply(request, value) = payload
            && to == self.host.id
        {
            return self.reply(to, request, value, ctx);
        }
        // The topic decides a message's delay and loss. So each message gets a new one, also after a restart.
        self.sent_count += 1;
        let topic = Topic {
            origin: Topic::PROTOCOL,
            number: self.sent_count,
            partition: PartitionId(0),
            attempt: self.started_ms,
        };
        self.events
            .push(HostedEvent::Sent(self.sent_count, payload.clone()));
        ctx.send(to, Envelope { topic, payload });
    }

    /// Passes a reply on to the client. A read waits until all its keys have one.
    fn reply(
        &mut self,
        from: NodeId,
        request: ClientRequest,
        value: Tagged,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let op = request.op;
        if request.is_write() {
            let version = value.held().version.expect("the value is the write's own");
            return ctx.reply(op.client, Reply::Done { op, version });
        }
        let Some(read) = self.open_reads.get_mut(&op) else {
            return;
        };
        read.answers.entry(request.key).or_insert((from, value));
        if read.answers.len() == read.keys.iter().count() {
            let answers = read.answers.iter();
            let items = answers.map(|(&key, &(node, value))| {
                (key, node, ctx.settings.options.or_first(key, value.held()))
            });
            let answer = Reply::Answer {
                op,
                partition: PartitionId(0),
                items: items.collect(),
                upto: Position::default(),
            };
            ctx.reply(op.client, answer);
            self.open_reads.remove(&op);
        }
    }
}

impl<M: Clone + Debug + PartialEq> Message for Envelope<M> {
    // Any message may carry data. With this kind, the cluster is not at rest while one is on the wire.
    fn kind(&self) -> MessageKind {
        MessageKind::Store
    }

    fn topic(&self) -> Topic {
        self.topic
    }

    // The transcript finds a record's payload by its position among the sender's messages.
    fn carries(&self) -> Carries {
        let upto = Some(Position {
            epoch: 0,
            index: self.topic.number,
        });
        Carries {
            upto,
            ..Carries::default()
        }
    }
}

impl Disk for ValueStore {
    type Change = Tagged;

    fn empty(structure: &Structure) -> Self {
        ValueStore(
            (0..structure.keys)
                .map(KeyId)
                .map(Tagged::unwritten)
                .collect(),
        )
    }

    fn apply(&mut self, value: &Tagged) {
        self.0[usize::from(value.key().0)] = *value;
    }

    fn restored(&self, _: Option<LocalTime>) -> Self {
        self.clone()
    }

    fn contents(&self, node: NodeId) -> Vec<Kind> {
        self.0
            .iter()
            .filter_map(|value| stored_record(node, *value))
            .collect()
    }
}

/// The record that a disk has this value. `None` if the key was never written.
fn stored_record(node: NodeId, value: Tagged) -> Option<Kind> {
    let held = value.held();
    Some(Kind::Stored {
        node,
        key: value.key(),
        version: held.version?,
        write: held.write?,
        newest: true,
    })
}
