//! The activity "One payment": a single write and the reads after it, played slowly as a *film*.
//!
//! The write is usually Alice's payment. In the film `Chat`, she asks a question instead, and Bob answers it.
//!
//! The part of the run that is played is an [`Episode`](playback::episode::Episode): from the start of the write to the
//! result. If the user adds a write, the episode is about that one.

pub(crate) mod caption;
mod cards;
mod counterexample;
mod failover_caption;
mod holders;
mod rates;
mod result;
mod result_caption;

use replication::primitives::ids::WriteId;

use crate::{Activity, Film, Playground};
pub use cards::cards;
pub use counterexample::WEAKEST_MODE;
pub use holders::Holders;
pub use rates::{PaymentRates, SEEDS};
pub(crate) use result::reads_then_writes;
pub use result::{Ending, PaymentResult};

/// Alice's payment is the second write, because the first one sets her balance.
pub(crate) const PAYMENT: WriteId = WriteId(2);
/// The two writes of the chat.
pub(crate) const QUESTION: WriteId = WriteId(1);
pub(crate) const ANSWER: WriteId = WriteId(2);

impl Playground {
    /// Whether Alice reads after her payment.
    pub(crate) fn alice_checks_balance(&self) -> bool {
        self.activity == Activity::Payment(Film::OwnRead)
    }

    /// Whether chance alone decides the result, so that other seeds can be compared with it. That is not so if
    /// something is *staged*, or timed for one particular run: the other films' reads, an arranged delay, or the user's actions.
    pub fn is_unstaged_payment(&self) -> bool {
        self.activity == Activity::Payment(Film::OwnRead)
            && !self.is_arranged
            && self.actions.is_empty()
    }
}
