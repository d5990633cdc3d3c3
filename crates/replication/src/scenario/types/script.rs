//! What is done to a run, and when.

use super::{Act, Settings};
use crate::primitives::ids::{ClientId, NodeId, Places};
use crate::primitives::names::MessageKind;
use crate::primitives::time::SimTime;

/// One timed intervention.
#[derive(Clone, Debug, PartialEq)]
pub struct Scripted {
    /// When it takes effect.
    pub at: SimTime,
    /// Its place in the document's script.
    pub entry: u16,
    /// What it does.
    pub does: Intervention,
}

/// What an intervention does. If nothing would change, nothing happens.
#[derive(Clone, Debug, PartialEq)]
pub enum Intervention {
    /// A replica stops.
    Crash {
        /// Which.
        node: Target,
        /// Whether its disk is lost with it.
        lose_disk: bool,
        /// It happens at a random moment, up to this much later, in microseconds.
        within_us: u64,
    },
    /// A replica starts again.
    Restart(Target),
    /// A replica does nothing for now.
    Pause(Target),
    /// A paused replica goes on.
    Resume(Target),
    /// A replica's clock is off from now on.
    Skew {
        /// Which.
        node: Target,
        /// Microseconds ahead of true time.
        by_us: i64,
    },
    /// Links stop working.
    Cut {
        /// These places.
        from: Targets,
        /// The places at the other end. `None` for all others.
        to: Option<Targets>,
        /// Whether only messages in this direction are lost.
        one_way: bool,
    },
    /// Links work again, and at their usual speed.
    Heal {
        /// These places; `None` for all.
        from: Option<Targets>,
        /// The places at the other end. `None` for all others.
        to: Option<Targets>,
    },
    /// Links are slower, both ways.
    Slow {
        /// These places.
        from: Targets,
        /// The places at the other end. `None` for all others.
        to: Option<Targets>,
        /// How much longer messages take, in microseconds; 0 is as usual.
        by_us: u64,
    },
    /// A message on the wire is lost.
    Drop(OnTheWire),
    /// A message on the wire is held up. Later messages in its stream wait for it.
    Delay {
        /// Which.
        which: OnTheWire,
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
        /// Which.
        node: NodeId,
        /// Whether at once, whatever it lacks.
        forced: bool,
    },
    /// These settings are in force from now on.
    Set(Box<Settings>),
    /// A client does something that is not on its list, as soon as it is free.
    Do {
        /// Who.
        client: ClientId,
        /// What.
        act: Act,
    },
}

impl Intervention {
    /// What an entry does that only says something: it drops a message from nowhere. So the run lasts until then.
    pub(crate) const NOTHING: Intervention = {
        let nowhere = Targets {
            places: Places {
                nodes: 0,
                clients: 0,
            },
            leader: false,
        };
        Intervention::Drop(OnTheWire {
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

/// A message that an intervention hits, described by what people can see. The number of its record would
/// not work: with other settings, another message may have that number, or none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OnTheWire {
    /// The sender is one of these.
    pub from: Targets,
    /// The receiver is one of these.
    pub to: Targets,
    /// Its kind; `None` for any.
    pub message: Option<MessageKind>,
    /// Its number among those on the wire, from 1, counted from the oldest. If there are fewer, nothing
    /// happens.
    pub number: u16,
}

/// Several places that an intervention hits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Targets {
    /// These.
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
