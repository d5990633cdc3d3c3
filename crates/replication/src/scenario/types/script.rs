//! The script of a scenario: timed interventions, such as faults and changes of settings. Also the limits that end a run.

use super::{Act, Settings};
use crate::primitives::ids::{ClientId, NodeId, Places};
use crate::primitives::names::MessageKind;
use crate::primitives::time::SimTime;

/// One timed intervention.
#[derive(Clone, Debug, PartialEq)]
pub struct ScriptEntry {
    /// When it takes effect.
    pub at: SimTime,
    /// The index in the document's `script`, which need not be in order of time.
    pub entry: u16,
    /// What happens.
    pub intervention: Intervention,
}

/// What an intervention does. If nothing would change, nothing happens.
#[derive(Clone, Debug, PartialEq)]
pub enum Intervention {
    /// A replica stops.
    Crash {
        /// The node that crashes.
        node: Target,
        /// Whether its disk is lost with it.
        lose_disk: bool,
        /// The crash happens at a random moment, up to this many microseconds later.
        within_us: u64,
    },
    /// A replica starts again.
    Restart(Target),
    /// A replica is suspended, and keeps its memory.
    Pause(Target),
    /// A paused replica goes on.
    Resume(Target),
    /// A replica's clock is off from now on.
    Skew {
        /// The replica whose clock is changed.
        node: Target,
        /// Microseconds ahead of true time.
        by_us: i64,
    },
    /// Links stop working.
    Cut {
        /// The endpoints at one end.
        from: Targets,
        /// The endpoints at the other end. `None` for all others.
        to: Option<Targets>,
        /// Whether only messages in this direction are lost.
        one_way: bool,
    },
    /// Links work again, and at their usual speed.
    Heal {
        /// The endpoints at one end. `None` for all.
        from: Option<Targets>,
        /// The endpoints at the other end. `None` for all others.
        to: Option<Targets>,
    },
    /// Links are slower, both ways.
    Slow {
        /// The endpoints at one end.
        from: Targets,
        /// The endpoints at the other end. `None` for all others.
        to: Option<Targets>,
        /// How much longer messages take, in microseconds; 0 is as usual.
        by_us: u64,
    },
    /// A message on the wire is lost.
    Drop(MessageSelector),
    /// A message on the wire is held up. Later messages in its stream wait for it.
    Delay {
        /// The message.
        which: MessageSelector,
        /// How long, in microseconds.
        by_us: u64,
    },
    /// The disk of one replica or of all is replaced by a backup, and they start again.
    Restore {
        /// The replica. `None` for all.
        node: Option<Target>,
        /// The moment to go back to. `None` for the newest copy.
        as_of: Option<SimTime>,
    },
    /// One leader: a replica becomes the leader by order.
    Promote {
        /// The new leader.
        node: NodeId,
        /// Whether it leads at once, even if it lacks writes.
        forced: bool,
    },
    /// Replaces the settings from now on.
    Set(Box<Settings>),
    /// A client makes an extra request, besides its own workload, as soon as it is free.
    Do {
        /// The client.
        client: ClientId,
        /// The request to make.
        act: Act,
    },
}

impl Intervention {
    /// A no-op, for an entry that has only a caption (`say`). It is a `Drop` whose selector matches no message. Like any entry, it
    /// keeps the run going until its time.
    pub(crate) const NOTHING: Intervention = {
        let nowhere = Targets {
            places: Places {
                nodes: 0,
                clients: 0,
            },
            leader: false,
        };
        Intervention::Drop(MessageSelector {
            from: nowhere,
            to: nowhere,
            message: None,
            number: 1,
        })
    };
}

/// The node that an intervention hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A replica, the proxy or the manager.
    Node(NodeId),
    /// The leader of the first partition at that moment; for a restart or a resumption, the replica
    /// that was last crashed or paused as "leader".
    Leader,
}

impl Target {
    /// Whether it names the replica that leads at the start, or whichever leads.
    pub(crate) fn is_first_leader(self) -> bool {
        matches!(self, Target::Leader | Target::Node(NodeId(0)))
    }
}

/// Selects a message in flight by its ends and its kind. Its sequence number in the trace would not do, because that changes with
/// the settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageSelector {
    /// The sender is one of these.
    pub from: Targets,
    /// The receiver is one of these.
    pub to: Targets,
    /// The kind of message; `None` for any.
    pub message: Option<MessageKind>,
    /// Which of the matching messages is meant, from 1, oldest first. If there are fewer, nothing happens.
    pub number: u16,
}

/// Several endpoints (nodes or clients) that an intervention hits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Targets {
    /// The endpoints that are named.
    pub places: Places,
    /// Whether the leader of the first partition at that moment is hit too.
    pub leader: bool,
}

/// When the run ends at the latest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Simulated time.
    pub time: SimTime,
    /// Records.
    pub records: u32,
    /// Operations.
    pub operations: u32,
    /// Messages in flight at once.
    pub in_flight: u32,
}
