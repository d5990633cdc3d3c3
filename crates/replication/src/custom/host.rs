//! The API that a user's [`Protocol`] works with: requests, values with version tags, and the [`Host`] that it runs on.

use std::collections::VecDeque;
use std::fmt;

use super::Protocol;
use crate::primitives::ids::{Held, KeyId, NodeId, OpId, Value, Version, WriteId};

/// A client's read or write of one key. It can travel in a message, and be the key of a map.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClientRequest {
    pub(super) op: OpId,
    pub(super) key: KeyId,
    /// The node that the client has asked.
    pub(super) origin: NodeId,
    /// `None` for a read.
    pub(super) write: Option<(WriteId, Value)>,
}

impl ClientRequest {
    /// The key.
    pub fn key(self) -> KeyId {
        self.key
    }

    /// Whether the request is a write.
    pub fn is_write(self) -> bool {
        self.write.is_some()
    }

    /// The value that the request writes, with this version number. A write must get only one number.
    ///
    /// # Panics
    /// If the request is a read.
    #[track_caller]
    pub fn tagged(self, number: u32) -> Tagged {
        assert!(self.is_write(), "a read has no value to tag");
        Tagged {
            key: self.key,
            number,
            writer: Some(self),
        }
    }
}

/// A key's value with its version. Of two values of one key, the greater is the newer.
///
/// The version number decides. In a tie, the higher client wins, and then its later request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Tagged {
    key: KeyId,
    number: u32,
    /// The request that wrote the value. `None` if the key was never written.
    pub(super) writer: Option<ClientRequest>,
}

impl Tagged {
    /// The key.
    pub fn key(self) -> KeyId {
        self.key
    }

    /// The version number. It is 0 if the key was never written.
    pub fn number(self) -> u32 {
        self.number
    }

    pub(super) fn unwritten(key: KeyId) -> Self {
        Tagged {
            key,
            number: 0,
            writer: None,
        }
    }

    /// Converts the value to the form that the trace and the monitors use.
    pub(super) fn held(self) -> Held {
        let Some(ClientRequest {
            op,
            write: Some((write, value)),
            ..
        }) = self.writer
        else {
            return Held::default();
        };
        // A `Stamp` is ordered by its three fields. They are reused for the three numbers that order a `Tagged`: the version
        // number, the client and its request. The promises that are judged need only that order.
        let version = Version::Stamp {
            at_us: self.number.into(),
            coordinator: NodeId(op.client.0),
            counter: op.number,
        };
        Held {
            version: Some(version),
            value,
            write: Some(write),
        }
    }
}

/// Prints `write(c0#3 k0=7)`: operation 3 of client 0 sets key 0 to 7. It is short, because most lines of a transcript have it.
impl fmt::Debug for ClientRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (op, key) = (op_label(self.op), self.key.0);
        match self.write {
            Some((_, value)) => write!(f, "write({op} k{key}={})", value_label(value)),
            None => write!(f, "read({op} k{key})"),
        }
    }
}

/// The key, the value and the version number: `k0=7@v2`.
impl fmt::Debug for Tagged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = self.writer.map(|_| value_label(self.held().value));
        let value = value.as_deref().unwrap_or("initial");
        write!(f, "k{}={value}@v{}", self.key.0, self.number)
    }
}

pub(super) fn op_label(op: OpId) -> String {
    format!("c{}#{}", op.client.0, op.number)
}

fn value_label(value: Value) -> String {
    match value {
        Value::Number(number) => number.to_string(),
        other => format!("{other:?}"),
    }
}

/// The machine of one node: its disk, network and clock. It adds the trace records that the monitors need.
#[derive(Clone, Debug, PartialEq)]
pub struct Host<P: Protocol> {
    pub(super) id: NodeId,
    pub(super) nodes: u8,
    pub(super) now_us: i64,
    /// The stored values, by key. This includes those that are still on their way to the disk.
    pub(super) values: Vec<Tagged>,
    pub(super) commands: VecDeque<HostCommand<P::Message>>,
}

/// What a protocol has asked its host to do.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum HostCommand<M> {
    Send(NodeId, Payload<M>),
    Store(Tagged),
    SetTimer { timer: u32, after_us: u64 },
}

/// What goes from one host to another, or to itself.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Payload<M> {
    Message(M),
    Reply(ClientRequest, Tagged),
}

impl<P: Protocol> Host<P> {
    /// This node. The first one is `NodeId(0)`.
    pub fn id(&self) -> NodeId {
        self.id
    }

    /// All nodes, including this one.
    pub fn nodes(&self) -> impl ExactSizeIterator<Item = NodeId> + use<P> {
        (0..self.nodes).map(NodeId)
    }

    /// The smallest number of nodes that is more than half.
    pub fn majority(&self) -> usize {
        usize::from(self.nodes) / 2 + 1
    }

    /// All keys.
    pub fn keys(&self) -> impl Iterator<Item = KeyId> + use<P> {
        (0..self.values.len() as u8).map(KeyId)
    }

    /// The time on this node's clock, in microseconds.
    pub fn now_us(&self) -> i64 {
        self.now_us
    }

    /// What this node has last stored for a key.
    pub fn get(&self, key: KeyId) -> Tagged {
        self.values[usize::from(key.0)]
    }

    /// Writes a value to the disk, even over a newer one. Later messages and replies wait until it is there, as after `fsync`.
    ///
    /// The value of a key that was never written changes nothing.
    pub fn store(&mut self, value: Tagged) {
        if value.writer.is_some() && value != self.get(value.key) {
            self.values[usize::from(value.key.0)] = value;
            self.commands.push_back(HostCommand::Store(value));
        }
    }

    /// Sends a message, which may be lost or overtaken. A message to this node itself does not use the network.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn send(&mut self, to: NodeId, message: P::Message) {
        assert!(to.0 < self.nodes, "the scenario has no {to:?}");
        self.commands
            .push_back(HostCommand::Send(to, Payload::Message(message)));
    }

    /// Sends a message to all nodes, including this one.
    pub fn broadcast(&mut self, message: P::Message) {
        for node in self.nodes() {
            self.send(node, message.clone());
        }
    }

    /// Answers a read with a value, or says "done" for a write. The reply travels through the node that the client has asked.
    ///
    /// # Panics
    /// If the value is of another key, or if the request is a write and the value is not [its own](ClientRequest::tagged).
    #[track_caller]
    pub fn reply(&mut self, request: ClientRequest, value: Tagged) {
        assert!(
            value.key == request.key,
            "reply with a value of the request's key"
        );
        assert!(
            !request.is_write() || value.writer == Some(request),
            "reply to a write with its own value, from `request.tagged`"
        );
        self.commands.push_back(HostCommand::Send(
            request.origin,
            Payload::Reply(request, value),
        ));
    }

    /// Calls [`Protocol::on_timer`] once, after so many microseconds. This replaces a timer with the same number.
    pub fn set_timer(&mut self, timer: u32, after_us: u64) {
        // Otherwise a timer that sets itself again could stop the time.
        let after_us = after_us.max(1);
        self.commands
            .push_back(HostCommand::SetTimer { timer, after_us });
    }
}
