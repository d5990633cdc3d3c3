//! Decides what the headline above live traffic says. `caption.rs` turns the decision into a sentence.
//!
//! The headline is about the chosen promise (consistency guarantee), unless requests fail or a fault is recent. A [`Finding`],
//! such as "no write succeeds", comes from the *rates*: statistics of many runs, taken after they have recovered from their
//! faults. So it is only a prediction until the run on the screen shows it too. *Live traffic* is the playground's continuous
//! workload, in which Alice posts questions, Bob answers, and Carol reads. The *cursor* is the playback position.

use replication::primitives::ids::ClientId;
use replication::promise::Promise;
use replication::run::Run;

use super::{Finding, JudgedRequest, JudgedRequests, LiveRates, Outlook};
use crate::{RequestOutcome, Selection, Situation, Status};

/// A request is stalled after this many times its usual wait, but not before this many microseconds.
const STALLED_WAITS: u64 = 4;
const STALLED_MIN_US: u64 = 1_000_000;

/// The subject of the headline: the first variant that is true at the cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Headline {
    /// This situation is about to strike.
    FaultWillCome(Situation),
    /// This run has lost writes: [`Status::losses`].
    WritesAreLost,
    /// The rates are not measured yet.
    Counting,
    /// A leader is missing, although the system usually gets a new one.
    NoLeader,
    /// Alice's last write has failed, although writes usually go on.
    WriteFailed,
    /// This client's write takes much longer than usual.
    WriteWaits(ClientId),
    /// This client's read takes much longer than usual.
    ReadWaits(ClientId),
    /// The rates have this finding about a fault, and the run agrees.
    Now(Finding),
    /// The rates have this finding, but the run does not show it yet.
    Will(Finding),
    /// Whether the chosen promise holds.
    Promise(Outlook),
}

impl Headline {
    /// Picks the headline at a run's cursor. `rates` are the complete ones of [`Status::settings`].
    pub fn at_cursor(
        status: &Status,
        selection: &Selection,
        run: &dyn Run,
        rates: Option<&LiveRates>,
    ) -> Self {
        // An embedded figure that shows no promise's card is always about its fault.
        let is_about_fault = status.is_fault_recent || selection.cards().is_empty();
        let rates = match (status.coming, rates) {
            (Some(coming), _) if coming.is_imminent => {
                return Self::FaultWillCome(coming.situation);
            }
            _ if status.has_new_loss && is_about_fault => return Self::WritesAreLost,
            (_, None) => return Self::Counting,
            (_, Some(rates)) => rates,
        };
        let (promise, availability) = (selection.chosen_promise(), status.availability);
        let reports_loss = rates.runs_with_loss > 0 && is_about_fault;
        let fails = |last| last == Some(RequestOutcome::Failed);
        let finding = rates.finding_in_picture(status.settings.situation(), promise);
        // If the finding is an outage: whether this run shows it already. Any other finding returns from this `match`.
        let shows_outage = match finding {
            Finding::NoService => fails(availability.last_write) && fails(availability.last_read),
            Finding::NoWrites | Finding::AliceCutOff => fails(availability.last_write),
            Finding::NoReads => fails(availability.last_read),
            Finding::RequestsFail(_) => has_failure(status, run, promise),
            // The rates predict no outage, but this run may be in a temporary one.
            _ if status.leadership.vacancy.is_some() => return Self::NoLeader,
            _ if fails(availability.last_write) => return Self::WriteFailed,
            _ if let Some(request) = longest_waiting(status, run, promise, rates) => {
                return if request.is_write {
                    Self::WriteWaits(request.op.client)
                } else {
                    Self::ReadWaits(request.op.client)
                };
            }
            _ if reports_loss => return Self::Now(Finding::LosesWrites),
            Finding::SurvivesCrash if is_about_fault && status.losses.is_empty() => {
                return Self::Now(finding);
            }
            _ => return Self::Promise(Outlook::at_cursor(promise, rates, status)),
        };
        // Without a fault, the outage is not something that is still to come, so it is stated in the present.
        if shows_outage || !status.settings.has_lasting_fault() {
            Self::Now(finding)
        } else if reports_loss {
            Self::Now(Finding::LosesWrites)
        } else {
            Self::Will(finding)
        }
    }
}

/// Whether a request in the picture has failed since the last fault or repair.
fn has_failure(status: &Status, run: &dyn Run, promise: Promise) -> bool {
    let since = status.changed_at.unwrap_or_default()..=run.now();
    JudgedRequests::drawn_for(run, promise)
        .any(|request| request.has_failed && since.contains(&request.end))
}

/// After a fault or a repair: the request that has stalled first, and is still under way.
fn longest_waiting(
    status: &Status,
    run: &dyn Run,
    promise: Promise,
    rates: &LiveRates,
) -> Option<JudgedRequest> {
    // There must have been a fault or a repair.
    status.changed_at?;
    let is_stalled = |request: &JudgedRequest| {
        let usual_us = if request.is_write {
            rates.write_wait_us()
        } else {
            rates.read_wait_us()
        };
        let threshold_us = STALLED_MIN_US.max(STALLED_WAITS * usual_us.unwrap_or(0));
        (request.start.after_us(threshold_us)..request.end).contains(&run.now())
    };
    let stalled = JudgedRequests::drawn_for(run, promise).filter(is_stalled);
    stalled.min_by_key(|request| request.start)
}
