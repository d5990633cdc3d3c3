//! What the headline of live traffic claims.
//!
//! It is about the chosen promise, unless requests fail or a fault is news. The rates describe the system after it has got over
//! its faults. So a finding is a prediction until the run on the screen has come that far.

use replication::primitives::ids::ClientId;
use replication::promise::Promise;
use replication::run::Run;

use super::{Finding, LiveRates, Outlook, Request, Requests};
use crate::{Attempt, Selection, Situation, Status};

/// A request is stalled after this many times its usual wait, but not before this many microseconds.
const STALLED_WAITS: u64 = 4;
const STALLED_MIN_US: u64 = 1_000_000;

/// The first of these that is true at the cursor.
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
    /// The same for a read.
    ReadWaits(ClientId),
    /// The rates have this finding about a fault, and the run agrees.
    Now(Finding),
    /// The rates have this finding, but the run does not show it yet.
    Will(Finding),
    /// The chosen promise stands like this.
    Promise(Outlook),
}

impl Headline {
    /// That at a run's cursor. `rates` are the complete ones of [`Status::settings`].
    pub fn at(
        status: &Status,
        selection: &Selection,
        run: &dyn Run,
        rates: Option<&LiveRates>,
    ) -> Self {
        // A figure without cards is about its fault.
        let stays_with_fault = selection.cards().is_empty();
        let is_about_fault = status.is_fault_news || stays_with_fault;
        let rates = match (status.coming, rates) {
            (Some(coming), _) if coming.is_imminent => {
                return Self::FaultWillCome(coming.situation);
            }
            _ if status.has_new_loss && is_about_fault => return Self::WritesAreLost,
            (_, None) => return Self::Counting,
            (_, Some(rates)) => rates,
        };
        let (promise, service) = (selection.chosen(), status.service);
        let fails = |last| last == Some(Attempt::Failed);
        let finding = rates.finding_in_picture(status.settings.situation(), promise);
        let has_stopped = match finding {
            Finding::NoService => Some(fails(service.write) && fails(service.read)),
            Finding::NoWrites | Finding::AliceCutOff => Some(fails(service.write)),
            Finding::NoReads => Some(fails(service.read)),
            Finding::RequestsFail(_) => Some(has_failure(status, run, promise)),
            _ => None,
        };
        match has_stopped {
            Some(true) => Self::Now(finding),
            None if status.leadership.vacancy.is_some() => Self::NoLeader,
            None if fails(service.write) => Self::WriteFailed,
            None if let Some(request) = longest_waiting(status, run, promise, rates) => {
                if request.is_write {
                    Self::WriteWaits(request.op.client)
                } else {
                    Self::ReadWaits(request.op.client)
                }
            }
            // Without a fault, there is nothing to wait for.
            Some(false) if !status.settings.has_lasting_fault() => Self::Now(finding),
            _ if rates.runs_with_loss > 0 && is_about_fault => Self::Now(Finding::LosesWrites),
            Some(false) => Self::Will(finding),
            None if finding == Finding::SurvivesCrash
                && is_about_fault
                && status.losses.is_empty() =>
            {
                Self::Now(finding)
            }
            None => Self::Promise(Outlook::of(promise, rates, status)),
        }
    }
}

/// Whether a request in the picture has failed since the last fault or repair.
fn has_failure(status: &Status, run: &dyn Run, promise: Promise) -> bool {
    let since = status.changed_at.unwrap_or_default()..=run.now();
    Requests::drawn(run, promise).any(|request| request.has_failed && since.contains(&request.end))
}

/// After a fault or a repair: the request that has stalled first, and is still under way.
fn longest_waiting(
    status: &Status,
    run: &dyn Run,
    promise: Promise,
    rates: &LiveRates,
) -> Option<Request> {
    status.changed_at?;
    let is_stalled = |request: &Request| {
        let usual_us = if request.is_write {
            rates.write_wait_us()
        } else {
            rates.read_wait_us()
        };
        let patience_us = STALLED_MIN_US.max(STALLED_WAITS * usual_us.unwrap_or(0));
        (request.start.after_us(patience_us)..request.end).contains(&run.now())
    };
    let stalled = Requests::drawn(run, promise).filter(is_stalled);
    stalled.min_by_key(|request| request.start)
}
