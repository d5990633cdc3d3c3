//! Chain replication (van Renesse and Schneider, "Chain replication for supporting high throughput and availability", 2004). A
//! write enters at the head, and each replica passes it to the next. The tail acknowledges it, and answers reads.
//!
//! Guarantees: each member's log begins with its successor's. So an acknowledged write is on the disk of every member, and
//! survives as long as one of these disks keeps it. Reads at the tail are linearizable, if the manager removes only replicas that
//! have really crashed. It can't know that: a tail that is only paused or cut off goes on answering reads, with old values.
//!
//! After each change of the chain, a member asks its successor what it has, and sends the rest. A replica that joins
//! takes its predecessor's log in this way, and acts as the tail only after that.

use std::sync::Arc;

use crate::primitives::ids::{NodeId, PartitionId};
use crate::primitives::time::LocalTime;
use crate::protocol::{Ctx, PendingTimer, Replica, Request};
use crate::scenario::{Settings, Structure};
use crate::trace::Action;
use crate::view::TimerKind;
use crate::view::{NodeView, Role};

mod config;
mod disk;
mod manager;
mod member;
mod wire;

use config::Config;
use disk::{Store, StoreChange};
use manager::Manager;
use member::Member;
use wire::Envelope;

/// The only partition.
const PARTITION: PartitionId = PartitionId(0);

/// A replica of a chain, or its failover manager.
#[derive(Clone, Debug, PartialEq)]
pub struct Chain {
    id: NodeId,
    state: NodeState,
}

#[derive(Clone, Debug, PartialEq)]
enum NodeState {
    Member(Box<Member>),
    Manager(Manager),
}

/// The timers of a replica or of the manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Timer {
    /// A replica's next heartbeat to the manager is due.
    Heartbeat,
    /// A replica's successor has not answered.
    Resend,
    /// A replica applies its log up to this index.
    Apply(u32),
    /// The manager has not heard from this replica for too long.
    Silence(NodeId),
}

type ChainCtx<'a, 'b> = &'a mut Ctx<'b, Chain>;

impl Replica for Chain {
    type Message = Envelope;
    type Timer = Timer;
    type Disk = Store;

    const IS_BUILT_IN: bool = true;

    fn new(id: NodeId, structure: &Structure) -> Self {
        let state = if structure.is_manager(id) {
            let is_new_system = true;
            NodeState::Manager(Manager::new(
                id,
                Arc::new(Config::first(structure)),
                is_new_system,
            ))
        } else {
            NodeState::Member(Box::new(Member::new(id, structure)))
        };
        Chain { id, state }
    }

    fn recover(id: NodeId, structure: &Structure, _: &Settings, disk: &Store) -> Self {
        let state = if structure.is_manager(id) {
            let first_config = || Arc::new(Config::first(structure));
            let config = disk.config.clone().unwrap_or_else(first_config);
            let is_new_system = false;
            NodeState::Manager(Manager::new(id, config, is_new_system))
        } else {
            NodeState::Member(Box::new(Member::recover(id, structure, disk)))
        };
        Chain { id, state }
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        match &mut self.state {
            NodeState::Member(member) => member.start(ctx),
            NodeState::Manager(manager) => manager.start(ctx),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Envelope, ctx: &mut Ctx<'_, Self>) {
        match &mut self.state {
            NodeState::Member(member) => member.on_message(from, message, ctx),
            NodeState::Manager(manager) => manager.on_message(from, message, ctx),
        }
    }

    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>) {
        // Clients ask only replicas.
        let NodeState::Member(member) = &mut self.state else {
            return;
        };
        match request {
            Request::Do {
                op,
                action,
                by_leader,
                ..
            } => match action {
                Action::Write { write, key, change } => member.write(op, (write, key, change), ctx),
                Action::Read { keys } => member.read(op, keys, by_leader, ctx),
            },
            // The client asks who leads.
            Request::Ask { client, number } => {
                ctx.reply(client, member.head_and_tail_reply(number))
            }
        }
    }

    fn on_connection(&mut self, node: NodeId, is_open: bool, ctx: &mut Ctx<'_, Self>) {
        if let NodeState::Manager(manager) = &mut self.state
            && !is_open
        {
            manager.on_silence(node, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, Self>) {
        match (&mut self.state, timer) {
            (NodeState::Member(member), _) => member.on_timer(timer, ctx),
            (NodeState::Manager(manager), Timer::Silence(node)) => manager.on_silence(node, ctx),
            (NodeState::Manager(_), _) => {}
        }
    }

    fn deadline(&self, timer: Timer, pending: PendingTimer<'_>) -> Option<(TimerKind, LocalTime)> {
        match timer {
            Timer::Silence(node) => Some((TimerKind::Silence(Some(node)), pending.due)),
            _ => None,
        }
    }

    fn is_unfinished(timer: Timer) -> bool {
        matches!(timer, Timer::Resend | Timer::Apply(_))
    }

    fn on_persisted(&mut self, change: StoreChange, ctx: &mut Ctx<'_, Self>) {
        match (&mut self.state, change) {
            (NodeState::Member(member), StoreChange::Append(entries)) => {
                member.on_persisted(&entries, ctx);
            }
            (NodeState::Manager(manager), StoreChange::Config(config)) => {
                manager.on_persisted(config, ctx);
            }
            _ => {}
        }
    }

    fn assert_invariants(&self) {
        if let NodeState::Member(member) = &self.state {
            member.assert_invariants();
        }
    }

    fn view(&self, _: &Settings) -> NodeView {
        let (logs, held) = match &self.state {
            NodeState::Member(member) => (vec![member.view()], member.visible_values.clone()),
            NodeState::Manager(_) => (Vec::new(), Vec::new()),
        };
        NodeView {
            id: self.id,
            up: true,
            paused: false,
            skew_us: 0,
            role: logs.first().map_or(Role::Manager, |log| log.role),
            logs,
            held,
            siblings: Vec::new(),
            hints: Vec::new(),
            waiting: Vec::new(),
        }
    }
}
