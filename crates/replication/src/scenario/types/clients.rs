//! The workload of each client: its steps or random operations, its hand-overs and its connection pool.

use crate::primitives::ids::{Change, IdempotencyKey, KeyId, KeySet, OpId, Value};

/// What one client does.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientPlan {
    /// The client's name.
    pub name: String,
    /// A list of steps, or random operations.
    pub workload: ClientWorkload,
}

/// A list of steps, or random operations.
#[derive(Clone, Debug, PartialEq)]
pub enum ClientWorkload {
    /// Steps, one after the other.
    Steps(Vec<Step>),
    /// Reads and writes at random, at the rates of [`Settings::rates`](super::Settings::rates): a write
    /// changes one of the keys, a read returns all of them.
    Random {
        /// The keys.
        keys: Vec<KeyId>,
        /// What its writes do.
        changes: RandomChanges,
    },
}

/// What the writes of a random client do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RandomChanges {
    /// Set the key to the write's own number.
    Write,
    /// Add 1.
    Add,
    /// Insert or remove one of the items that the scenario names.
    Items,
}

/// One step of a client's list.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The pause between the end of the previous step and this one.
    pub wait_us: u64,
    /// The step is skipped unless this is true.
    pub when: When,
    /// The request to make.
    pub act: Act,
    /// The display name, such as "pay".
    pub label: Option<String>,
}

/// The conditions of a step. All must be true.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct When {
    /// The client's last reads of these keys returned these values.
    pub saw: Vec<(KeyId, Value)>,
    /// The client got no answer to the last step of its list.
    pub unanswered: bool,
}

/// A client's request, in a step or an intervention: the operation and its per-request options.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Act {
    /// The operation.
    pub operation: ClientOperation,
    /// Leaderless: the W or R of this request, if it has its own.
    pub quorum: Option<u8>,
    /// Under the read policy "lag budget": the class of this read, which says how much lag it tolerates. An index into
    /// [`Settings::paths`](super::Settings::paths).
    pub path: u8,
    /// Single-leader systems: if the log already has a write with this key, the request is a retry of that write.
    pub idempotency_key: Option<IdempotencyKey>,
}

/// A write or a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientOperation {
    /// Changes a key.
    Write(KeyId, Change),
    /// Reads these keys in one request.
    Read(KeySet),
}

/// A message from one client to another, such as a job or a redirect. It is sent when the step `from` succeeds. The `wait_us` of
/// the step `to` is its travel time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Handover {
    /// The step after which it leaves.
    pub from: OpId,
    /// The step that waits for it.
    pub to: OpId,
    /// Whether the receiver gets the sender's session token.
    pub carries_token: bool,
}

/// A client's connections to the leader. They stay where they are when another replica becomes leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Pool {
    /// Whether a refusal closes a connection.
    pub reconnects_on_refusal: bool,
    /// How long a connection is used at most, in microseconds.
    pub lifetime_us: Option<u64>,
}
