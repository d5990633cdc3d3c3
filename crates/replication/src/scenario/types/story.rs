//! The presentation side of a scenario: captions, expected verdicts, an exercise's goal, and the names behind the numeric IDs.
//!
//! A *promise* is a consistency guarantee, and its *verdict* is whether a run kept or broke it. *Standard* promises are checked in
//! every run.

use serde::Serialize;
use serde_json::Value as Json;

use text::language::tr_name;
use text::tr;

use crate::primitives::ids::{ClientId, KeyId, NodeId, Place, TextId, Value};
use crate::primitives::promise::Promise;

/// A caption that is shown when an event happens.
#[derive(Clone, Debug, PartialEq)]
pub struct Narration {
    /// The event.
    pub on: NarrationEvent,
    /// The caption.
    pub say: String,
}

/// An event that a caption can wait for, with its name in files. If several captions wait for the same event, the first is shown
/// at its first occurrence, the second at its second, and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NarrationEvent {
    /// `"start"`.
    Start,
    /// `"broken:<promise>"`.
    Broken(Promise),
    /// `"acknowledged"`: the first write is acknowledged to its client.
    Acknowledged,
    /// `"crashed"`.
    Crashed,
    /// `"restarted"`.
    Restarted,
    /// `"promoted"`: a leader after the first.
    Promoted,
    /// `"fell_back"`: a leader goes on without its followers.
    FellBack,
    /// `"discarded"`: a replica removes a log entry that the new leader lacks.
    Discarded,
    /// `"conflict"`.
    Conflict,
    /// `"hinted"`: a node keeps a write (a hint) for a replica that is down.
    Hinted,
    /// `"handed_off"`: a hint reaches the replica that it is for.
    HandedOff,
    /// `"lease_lost"`.
    LeaseLost,
    /// `"restored"`.
    Restored,
    /// `"paused"`.
    Paused,
    /// `"resumed"`.
    Resumed,
    /// `"cut"`.
    Cut,
    /// `"healed"`.
    Healed,
    /// `"dropped"`: somebody drops a message on the wire.
    Dropped,
    /// `"delayed"`: somebody delays a message on the wire.
    Delayed,
    /// `"evicted"`: a client no longer reads from a replica that lags.
    Evicted,
    /// `"let_back"`: a client reads from an evicted replica again.
    LetBack,
    /// `"snapshot"`: a follower installs one.
    Snapshot,
    /// `"stopped"`: a follower can't apply what it was sent.
    Stopped,
    /// `"position_lost"`: a client is told that a failover has lost the entry in its session token.
    PositionLost,
    /// `"end"`.
    End,
}

/// The verdicts that a scenario must give at its end, under its own seed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expect {
    /// Each of these is broken.
    pub broken: Vec<Promise>,
    /// Each of these is kept, and the run had a chance to break it.
    pub kept: Vec<Promise>,
}

impl Expect {
    /// Returns the standard promises that have an expected verdict, the broken ones first.
    pub fn standard_promises(&self) -> Vec<Promise> {
        let all = self.broken.iter().chain(&self.kept).copied();
        all.filter(|promise| promise.is_standard()).collect()
    }
}

/// The goal of an exercise, which visitors try to reach by changing settings.
#[derive(Clone, Debug, PartialEq)]
pub struct Goal {
    /// Each of these promises is kept.
    pub keep: Vec<Promise>,
    /// How many reads may be stale at most, in all runs together. `None` if that does not matter.
    pub stale_reads: Option<u32>,
    /// How many seeds are run, from 0 on.
    pub seeds: u32,
    /// JSON pointers of integer settings to minimise. The goal is not reached if one of them could be lower by 1.
    pub least: Vec<String>,
    /// JSON pointers and values: a change that reaches the goal. Empty if the file has none.
    pub answer: Vec<(String, Json)>,
}

/// The names behind the numeric IDs. Each list is indexed by its kind of ID.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Names {
    /// Replicas, then the proxy or the managers.
    pub nodes: Vec<String>,
    /// Clients.
    pub clients: Vec<String>,
    /// Keys.
    pub keys: Vec<String>,
    /// Texts that values can be.
    pub texts: Vec<String>,
    /// Items that sets can hold.
    pub items: Vec<String>,
    /// Regions; empty if the scenario has none.
    pub regions: Vec<String>,
    /// Idempotency keys.
    pub idempotency_keys: Vec<String>,
}

/// The methods give a name as it is shown, which for a translated story is its translation. The fields have it as it is
/// written, and only that may go into a document.
impl Names {
    /// A replica's name.
    pub fn node(&self, node: NodeId) -> &str {
        tr_name(&self.nodes[usize::from(node.0)])
    }

    /// A client's name.
    pub fn client(&self, client: ClientId) -> &str {
        tr_name(&self.clients[usize::from(client.0)])
    }

    /// The name of a replica or a client.
    pub fn place(&self, place: Place) -> &str {
        match place {
            Place::Node(node) => self.node(node),
            Place::Client(client) => self.client(client),
        }
    }

    /// A key's name.
    pub fn key(&self, key: KeyId) -> &str {
        tr_name(&self.keys[usize::from(key.0)])
    }

    /// A value in words: a number, a text, or "nothing".
    pub fn value(&self, value: Value) -> String {
        match value {
            Value::Absent => tr!("nothing").to_owned(),
            Value::Number(number) => number.to_string(),
            Value::Text(TextId(text)) => tr_name(&self.texts[usize::from(text)]).to_owned(),
            Value::Set(items) => {
                let items = items
                    .iter()
                    .map(|item| tr_name(&self.items[usize::from(item.0)]));
                format!("{{{}}}", items.collect::<Vec<_>>().join(", "))
            }
        }
    }
}
