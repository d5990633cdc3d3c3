//! The abstract syntax tree: one [`Statement`] for each line, with its names still unresolved.
//!
//! A text tells what happens in a replicated database, one event on each line: "Alice writes x = 1", "Oslo crashes".

use replication::primitives::names::MessageKind;
use replication::promise::Promise;
use serde_json::Value as Json;

use super::keywords::Switch;
use crate::diagnostic::Span;

/// A value with the span of source text that it comes from.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Spanned<T> {
    pub value: T,
    pub span: Span,
}

/// An identifier: the name of a replica, a client, a region or a key. It may consist of several words.
pub(crate) type Ident = Spanned<String>;
pub(crate) type IdentList = Spanned<Vec<Ident>>;

#[derive(Clone, Debug)]
pub(crate) enum Statement {
    Version(Spanned<u64>),
    Title(Spanned<String>),
    /// The free text after the keyword `story`, which describes the scenario.
    Story(Spanned<String>),
    System(SystemLine),
    Settings(Vec<Spanned<Setting>>),
    /// The initial values of keys: "start x = 0".
    Start(Vec<(Ident, Spanned<Json>)>),
    /// A region, and the replicas and clients in it.
    Region(Ident, IdentList),
    Expect(Vec<Spanned<Verdict>>),
    /// A sentence of narration.
    Say(Spanned<String>),
    Operation(Box<Operation>),
    /// Asserts the reply to a client's last operation, on a line of its own: "Alice gets done".
    Gets(Ident, ExpectedReply),
    /// A fault or a recovery of some nodes: "Oslo crashes".
    Fault(IdentList, Fault),
    /// Asserts what some replicas hold: "Oslo has x = 1". A key has several values if concurrent writes are all kept.
    Has(IdentList, Vec<(Ident, Spanned<Vec<Json>>)>),
    /// A network partition: "cut Oslo from Lima".
    Cut(Link),
    /// Ends a cut. With two lists, it restores the links between them. With one, all links of that list. With none, all links.
    Heal(Option<IdentList>, Option<IdentList>),
    /// Waits for a number of ms, or without one until nothing changes any more.
    Wait(Option<Spanned<u64>>),
    /// Says where an earlier write arrives or is lost: "x = 1 reaches Pune".
    Delivery {
        write: WriteReference,
        outcome: DeliveryOutcome,
        /// `None` means all replicas that no other line names for this write.
        replicas: Option<IdentList>,
    },
    /// Says that one message arrives or is lost: "the 2nd ack from Lima to Oslo is lost".
    Message {
        /// Which message of its kind on this link, from 1.
        number: Option<u32>,
        kind: MessageKind,
        from: Ident,
        to: Ident,
        outcome: DeliveryOutcome,
    },
}

/// The line that declares the kind of replication and the replicas: "leaderless A, B, C  w 2".
#[derive(Clone, Debug)]
pub(crate) struct SystemLine {
    pub system: System,
    pub replicas: IdentList,
    pub settings: Vec<Spanned<Setting>>,
}

/// The network link between two groups of endpoints.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    pub from: IdentList,
    /// `None` means everybody else.
    pub to: Option<IdentList>,
    pub is_one_way: bool,
}

/// An assertion that a promise, such as linearizability, is kept or broken.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Verdict {
    pub promise: Promise,
    pub is_broken: bool,
}

/// A reference to a write. It resolves to the last earlier write that matches all fields that are set.
#[derive(Clone, Debug, Default)]
pub(crate) struct WriteReference {
    pub client: Option<Ident>,
    pub kind: WriteKind,
    pub key: Option<Ident>,
    pub value: Option<Json>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum WriteKind {
    #[default]
    Any,
    Delete,
    Add,
    Remove,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum System {
    OneLeader,
    Chain,
    ManyLeaders,
    Leaderless,
}

#[derive(Clone, Debug)]
pub(crate) enum Setting {
    Switch(&'static Switch),
    /// A JSON pointer, and its value.
    Field(String, Json),
    /// The followers whose acknowledgements the leader waits for.
    WaitingFor(Vec<Ident>),
    Preset(Ident),
}

#[derive(Clone, Debug)]
pub(crate) struct Operation {
    pub client: Ident,
    pub action: ClientAction,
    /// The source of the action, as in "adds 10 to x".
    pub action_span: Span,
    /// The replica to which the client sends its request.
    pub via: Option<Ident>,
    /// The replicas after `from`, which a read asks.
    pub read_from: Option<IdentList>,
    /// The replicas that a write reaches at once. Its messages to the others are held back.
    pub reaching: Option<IdentList>,
    /// The idempotency key.
    pub id: Option<Ident>,
    /// The write or read quorum (W or R) of this operation alone.
    pub level: Option<Spanned<Level>>,
    /// The client in "after hearing from": this operation causally follows that client's last one.
    pub after: Option<Ident>,
    pub expected_reply: Option<ExpectedReply>,
}

/// The consistency level of one operation: "with w 1", or "with r all".
#[derive(Clone, Debug)]
pub(crate) struct Level {
    /// `w` or `r`.
    pub field: &'static str,
    /// A number, or the name of a quorum.
    pub size: Json,
}

/// The reply that an operation is asserted to get.
#[derive(Clone, Debug)]
pub(crate) struct ExpectedReply {
    pub reply: Spanned<Reply>,
    /// For each value, the key that the line puts before it, as in "gets x = 0".
    pub keys: Vec<Option<Ident>>,
}

#[derive(Clone, Debug)]
pub(crate) enum ClientAction {
    Change {
        /// The field of the scenario's step: `write`, `add`, `insert` or `remove`.
        field: &'static str,
        key: Ident,
        /// A formula is an object, as in the scenario: "x + 1" is `{ "saw": "x", "plus": 1 }`, where `saw` names the key
        /// whose last read value is the operand. If it could also be a string, as "x-1" could, the object has that
        /// string in `text`, and name resolution decides.
        value: Json,
    },
    /// A read of these keys, or without any, of those of the last operation.
    Read(Vec<Ident>),
}

/// The result of an operation, as its client sees it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Reply {
    Done,
    Refused,
    NoAnswer,
    /// A value for each key. With one key, its siblings.
    Values(Vec<Json>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    Crash,
    Restart,
    Pause,
    Resume,
    StopApplying,
    ApplyAgain,
    TakeOver,
    LoseDisk,
    SlowClock,
    FastClock,
}

/// What happens to a message or to a write on its way to a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeliveryOutcome {
    Arrives,
    /// Lost, but the protocol may send it again.
    Lost,
    /// Lost, and the line asserts that it does not arrive in any other way.
    NeverReaches,
}
