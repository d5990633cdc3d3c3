//! The timeouts of clients' operations.
//!
//! Nearly every operation ends before its timeout, which then does nothing. So a client keeps only one timeout in the event queue.
//! When that one expires, the timeout of the client's latest operation is queued. Its [`Ticket`] has reserved its position among
//! the events, so the order is as if it had been queued at once.

use super::{Event, EventKind, Step};
use crate::engine::queue::Ticket;
use crate::primitives::ids::OpId;
use crate::primitives::time::SimTime;
use crate::protocol::Replica;
use crate::trace::{Seq, Sink};

/// The timeouts of one client.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Timeouts {
    /// The operation whose timeout is in the queue.
    queued: Option<OpId>,
    /// The timeout to be queued after that one.
    next: Option<Timeout>,
    /// When the later of `queued` and `next` expires.
    last_at: SimTime,
    /// When the timeout of the latest operation expires, even if it has bypassed `queued` and `next`. Views show this.
    pub due: SimTime,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Timeout {
    ticket: Ticket,
    op: OpId,
    cause: Option<Seq>,
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    pub(super) fn set_timeout(&mut self, op: OpId, after_us: u64) {
        let (world, client) = (&mut *self.world, usize::from(op.client.0));
        let (at, timeouts) = (world.now.after_us(after_us), &mut world.timeouts[client]);
        timeouts.due = at;
        let (ticket, cause) = (world.queue.reserve(at), self.cause);
        let timeout = Timeout { ticket, op, cause };
        // The timeout is queued at once if it expires before earlier ones, which new settings can cause. So are all timeouts of a
        // client with application logic, because that checks the clock after each of them.
        let may_wait = at >= timeouts.last_at && !world.clients[client].has_application();
        if may_wait {
            timeouts.last_at = at;
            if timeouts.queued.is_some() {
                timeouts.next = Some(timeout);
                return;
            }
            timeouts.queued = Some(op);
        }
        self.queue_timeout(timeout);
    }

    pub(super) fn on_timeout_event(&mut self, op: OpId) {
        let timeouts = &mut self.world.timeouts[usize::from(op.client.0)];
        if timeouts.queued == Some(op) {
            timeouts.queued = timeouts.next.map(|next| next.op);
            if let Some(next) = timeouts.next.take() {
                // A later operation has begun, so this one has ended.
                return self.queue_timeout(next);
            }
        }
        self.run_client(op.client, |client, ctx| client.on_timeout(op, ctx));
    }

    fn queue_timeout(&mut self, Timeout { ticket, op, cause }: Timeout) {
        let kind = EventKind::ClientTimeout { op };
        self.world
            .queue
            .push_reserved(ticket, Event { cause, kind });
    }
}
