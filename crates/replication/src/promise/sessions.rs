//! Tracks the operation that each client session has in progress.
//!
//! A session is a client, and sequential: it has at most one open operation. If an answer arrives after the
//! session gave up, the session ignores it.

use text::tr;

use crate::primitives::ids::{OpId, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::explain::words;
use crate::trace::{Action, Seq};

/// The open operation of each session.
#[derive(Debug)]
pub(crate) struct Sessions(Vec<Option<OpenOp>>);

// Implements `Clone` so that `clone_from` reuses the allocation of field 0.
clone_in_place!(Sessions: 0);

/// An open operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpenOp {
    pub op: OpId,
    pub action: Action,
    /// The record of its invocation.
    pub invoked: Seq,
    /// Set if a leader recognised this write as a retry, by its idempotency key.
    pub retry: Option<Retry>,
}

/// A retried write, which a leader found in its log already.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Retry {
    /// The write that is in the log.
    pub original: WriteId,
    /// The record in which the leader recognised the retry.
    pub recognised: Seq,
}

impl Retry {
    /// The text that follows the name of a retried write: ", which is #2 sent again,". Empty for a new write.
    pub fn clause(retry: Option<Retry>) -> String {
        let Some(retry) = retry else {
            return String::new();
        };
        let earlier_write = words::write_label(retry.original);
        tr!(context: "follows the name of a write", ", which is {earlier_write} sent again,")
    }
}

impl Sessions {
    pub fn new(clients: usize) -> Self {
        Sessions(vec![None; clients])
    }

    /// Opens an operation at the record `invoked`.
    pub fn begin(&mut self, op: OpId, action: Action, invoked: Seq) {
        self.0[usize::from(op.client.0)] = Some(OpenOp {
            op,
            action,
            invoked,
            retry: None,
        });
    }

    /// Returns the operation if it is still open.
    pub fn open(&self, op: OpId) -> Option<OpenOp> {
        self.0[usize::from(op.client.0)].filter(|open| open.op == op)
    }

    /// Marks the operation as a retry of `original`, which a leader found in its log at the record `recognised`.
    pub fn recognise(&mut self, op: OpId, original: WriteId, recognised: Seq) {
        if let Some(open) = &mut self.0[usize::from(op.client.0)]
            && open.op == op
        {
            open.retry = Some(Retry {
                original,
                recognised,
            });
        }
    }

    /// Ends the operation and returns it, if it was open.
    pub fn end(&mut self, op: OpId) -> Option<OpenOp> {
        let open = self.open(op)?;
        self.0[usize::from(op.client.0)] = None;
        Some(open)
    }
}
