//! The timeouts of clients.
//!
//! Nearly every operation ends before its timeout, which then does nothing. So a client keeps only one in the queue. When
//! that comes, the timeout of its latest operation takes the place that it would have had all along.

use super::{Event, EventKind, Step};
use crate::engine::queue::Turn;
use crate::primitives::ids::OpId;
use crate::primitives::time::SimTime;
use crate::protocol::Replica;
use crate::trace::{Seq, Sink};

/// The timeouts of one client.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Timeouts {
    /// The operation whose timeout is in the queue.
    queued: Option<OpId>,
    /// The timeout that waits behind it.
    next: Option<(Turn, OpId, Option<Seq>)>,
    /// When the later of the two comes.
    last: SimTime,
    /// When the timeout of the latest operation comes.
    pub due: SimTime,
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    pub(super) fn set_timeout(&mut self, op: OpId, after_us: u64) {
        let (world, client) = (&mut *self.world, usize::from(op.client.0));
        let (at, timeouts) = (world.now.after_us(after_us), &mut world.timeouts[client]);
        timeouts.due = at;
        let turn = world.queue.turn(at);
        // Settings can make timeouts shorter, and an application looks at the clock after each of them.
        if at >= timeouts.last && !world.clients[client].has_application() {
            timeouts.last = at;
            if timeouts.queued.is_some() {
                timeouts.next = Some((turn, op, self.cause));
                return;
            }
            timeouts.queued = Some(op);
        }
        self.queue_timeout((turn, op, self.cause));
    }

    pub(super) fn time_out(&mut self, op: OpId) {
        let timeouts = &mut self.world.timeouts[usize::from(op.client.0)];
        if timeouts.queued == Some(op) {
            timeouts.queued = timeouts.next.map(|(_, op, _)| op);
            if let Some(next) = timeouts.next.take() {
                return self.queue_timeout(next);
            }
        }
        self.client(op.client, |client, ctx| client.on_timeout(op, ctx));
    }

    fn queue_timeout(&mut self, (turn, op, cause): (Turn, OpId, Option<Seq>)) {
        let what = EventKind::ClientTimeout { op };
        self.world.queue.push_in(turn, Event { cause, what });
    }
}
