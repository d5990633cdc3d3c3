//! The plain data of a scenario, as it is read from its document.

mod clients;
mod deliveries;
mod leaderless;
mod multi_leader;
mod network;
mod reads;
mod script;
mod settings;
mod single_leader;
mod story;
mod structure;

pub use clients::{
    Act, ClientOperation, ClientPlan, ClientWorkload, Handover, Pool, RandomChanges, Step, When,
};
pub use deliveries::Delivery;
pub use leaderless::{Coordinator, Quorum, QuorumScope, ReadsSentTo, Repair, Versions};
pub use multi_leader::{Conflicts, Topology, Winner, WritePolicy};
pub use network::{LagParts, LagSpikes, NetworkSettings};
pub use reads::{ReadPath, ReadPolicy, Token};
pub use script::{Intervention, Limits, MessageSelector, ScriptEntry, Target, Targets};
pub use settings::{Backups, Rates, Settings};
pub use single_leader::{
    Ack, AckWhen, Backlog, Fencing, LeaderReads, MemberWait, NodeList, Promotion, ReplacedLeader,
    RestartedLeader, Stream, Visible,
};
pub use story::{Expect, Goal, Names, Narration, NarrationEvent};
pub use structure::{ProtocolKind, Structure};
