//! The state of the playground's run at the cursor (the playback position): active faults, leadership, violations and failed requests.
//!
//! The [`Playground`] says what was chosen for the whole round (one generated scenario), and the [`Status`] what of it has happened.
//! The headline, the cards, the sliders' texts, the table of modes and the buttons all read it.
//! A *promise* is a consistency guarantee. A *situation* is a ready-made fault, such as a crash of the leader. In live traffic
//! (the continuous workload), an *injection* starts one. *Rates* are statistics over many runs with the same settings.

use playback::episode::ALICE;
use playback::violations::violation_time;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::Kind;
use run_index::{Leadership, READ_PROMISES, Request, RequestIndex};
use scene::SceneIndex;
use scene::traffic::is_drawn_read;

use crate::live_times::{FAULTS_REPEAT_AT, FIRST_VISIBLE, WARM_UP, WARM_UP_FAULTS_MS};
use crate::records::{is_fault, is_fault_or_repair};
use crate::scenario::detection_us;
use crate::{Activity, Injection, Playground, Situation, TimedAction};

/// For how long the result of a fault stays in the headline, in microseconds. At the usual speed, that is twelve seconds.
const RECENT_FAULT_US: u64 = 4_000_000;

/// The state of a round at its cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct Status {
    /// The playground with only those faults that are in force. Rates are measured for these settings.
    pub settings: Playground,
    /// The situation whose button is pressed. `None` if no button describes the round.
    pub selected_situation: Option<Situation>,
    /// The next situation, while none is in force.
    pub coming: Option<ComingFault>,
    /// Whether one of the user's own faults has yet to strike.
    pub has_coming_action: bool,
    /// Whether the round has just taken the place of an earlier one.
    pub is_new_round: bool,
    /// Who leads.
    pub leadership: Leadership,
    /// Whether a replica is down.
    pub has_copy_down: bool,
    /// When the last fault or repair happened.
    pub changed_at: Option<SimTime>,
    /// Whether the system may still be recovering from that change. The rates leave this time out, so during it they are predictions.
    pub is_recovering: bool,
    /// Whether that recovery or a loss was so recent that it matters more than the chosen promise.
    pub is_fault_recent: bool,
    /// The indices of the violations that prove a write lost. A repair does not take them back.
    pub losses: Vec<usize>,
    /// Whether one of `losses` has happened since the last fault.
    pub has_new_loss: bool,
    /// The violations of each of the [`READ_PROMISES`].
    pub violations: [PromiseViolations; 3],
    /// How the requests have fared since the last fault or repair.
    pub availability: Availability,
}

/// The violations of one promise in a round.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PromiseViolations {
    /// When the promise's picture last showed a violation.
    pub last_shown_at: Option<SimTime>,
    /// Whether there is any violation, for any client, as far as the round is simulated.
    pub has_any: bool,
}

/// A situation of live traffic that has yet to strike.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ComingFault {
    /// What will fail.
    pub situation: Situation,
    /// Whether it is about to strike. Then its button is pressed already.
    pub is_imminent: bool,
}

/// The results of the last requests. `None` if there was none since the last fault or repair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Availability {
    /// The result of Alice's last write.
    pub last_write: Option<RequestOutcome>,
    /// The result of anybody's last read.
    pub last_read: Option<RequestOutcome>,
    /// Whether a write of Alice is acknowledged later in this round, as far as that is simulated.
    pub has_later_write: bool,
}

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestOutcome {
    /// The request was answered.
    Succeeded,
    /// The request was rejected, or timed out.
    Failed,
}

impl Status {
    /// Computes the status at the cursor of a playground's run.
    pub fn at_cursor(playground: &Playground, run: &dyn Run, index: &SceneIndex) -> Self {
        let past = &run.records()[..run.happened()];
        let change = past.iter().rfind(|record| is_fault_or_repair(record));
        let mut status = Status {
            settings: playground.clone(),
            selected_situation: playground.payment_situation(),
            coming: None,
            has_coming_action: false,
            is_new_round: false,
            leadership: Leadership::at_cursor(run, index),
            has_copy_down: run.nodes().iter().any(|node| !node.up),
            changed_at: change.map(|record| record.at),
            is_recovering: false,
            is_fault_recent: false,
            losses: Vec::new(),
            has_new_loss: false,
            violations: READ_PROMISES.map(|promise| PromiseViolations::at_cursor(run, promise)),
            availability: Availability::default(),
        };
        if playground.activity == Activity::Live {
            status.keep_faults_in_force(run);
            // Each round takes the next seed, so only the first one has the default seed.
            status.is_new_round = playground.seed != Playground::default().seed
                && WARM_UP < run.now()
                && run.now() < FAULTS_REPEAT_AT;
            let changed_at = status.changed_at.unwrap_or_default();
            status.availability = Availability::since(changed_at, run.now(), &index.requests);
            let detection_us = detection_us(run.scenario(), status.settings.situation());
            let recovered = status.changed_at.map(|at| at.after_us(detection_us));
            status.is_recovering = recovered.is_some_and(|at| run.now() < at);
            status.collect_losses(run);
            let last_loss = status.losses.last().map(|loss| violation_time(run, *loss));
            status.is_fault_recent = (recovered.max(last_loss))
                .is_none_or(|at| run.now() < at.after_us(RECENT_FAULT_US));
        }
        status
    }

    /// The situation to carry over if the user switches between live traffic and a single payment now.
    pub fn situation(&self) -> Situation {
        self.selected_situation.unwrap_or(self.settings.situation())
    }

    /// Whether the measured latencies apply to this run: nothing has failed or been repaired, or the `last` request since then has
    /// succeeded.
    pub(crate) fn is_steady(&self, last: Option<RequestOutcome>) -> bool {
        self.changed_at.is_none() || last == Some(RequestOutcome::Succeeded)
    }

    /// Drops the faults that are still to come, and those that are over.
    fn keep_faults_in_force(&mut self, run: &dyn Run) {
        let (settings, now_us) = (&mut self.settings, run.now().0);
        let is_past = |TimedAction { when, .. }: &TimedAction| {
            when.map_or(1000 * WARM_UP_FAULTS_MS, |trigger| trigger.wait_us) <= now_us
        };
        self.has_coming_action = !settings.actions.iter().all(is_past);
        settings.actions.retain(is_past);
        let mut injections = settings.injections.iter().copied();
        let next = injections.find(|injection| 1000 * injection.from_ms > now_us);
        // An injected crash waits for the next acknowledged write. If the following injection begins sooner, the crash never strikes.
        let strikes = |next: &Injection| {
            injections.next().is_none_or(|after| {
                let span = 1000 * next.from_ms..1000 * after.from_ms;
                (run.records().iter()).any(|record| span.contains(&record.at.0) && is_fault(record))
            })
        };
        let next_fault = next
            .filter(|next| next.situation != Situation::NothingFails)
            .filter(strikes);
        let until_us = next.map_or(u64::MAX, |next| 1000 * next.from_ms);
        let mut awaits_crash = false;
        (settings.injections).retain(|injection| 1000 * injection.from_ms <= now_us);
        let since_us = (settings.injections.last()).map_or(0, |last| 1000 * last.from_ms);
        let situation = settings.situation();
        let is_in_force = match situation {
            Situation::NothingFails | Situation::TwoPay => false,
            Situation::FollowerDown => self.has_copy_down,
            Situation::NetworkSplits => run.links().iter().any(|link| link.cut),
            Situation::LeaderCrashes => {
                let crash = run.records().iter().find(|record| {
                    (since_us..until_us).contains(&record.at.0)
                        && matches!(record.kind, Kind::Crashed { disk_lost, .. } if disk_lost)
                });
                // While a slider is dragged, the run is not simulated as far as the crash.
                awaits_crash = crash.map_or(run.ended().is_none(), |crash| {
                    crash.seq.index() >= run.happened()
                });
                crash.is_some() && !awaits_crash && self.has_copy_down
            }
        };
        if !is_in_force {
            settings.injections.clear();
        }
        self.coming = match next_fault {
            _ if awaits_crash => Some(ComingFault {
                situation,
                is_imminent: true,
            }),
            Some(next) if !is_in_force => Some(ComingFault {
                situation: next.situation,
                is_imminent: until_us - now_us <= FAULTS_REPEAT_AT.0 - WARM_UP.0,
            }),
            _ => None,
        };
        let imminent = self.coming.filter(|coming| coming.is_imminent);
        self.selected_situation =
            (is_in_force.then_some(situation)).or(imminent.map(|coming| coming.situation));
        *settings = settings.with_lasting_faults();
    }

    fn collect_losses(&mut self, run: &dyn Run) {
        let past = &run.records()[..run.happened()];
        let last_fault = past.iter().rposition(is_fault).unwrap_or(0);
        for (index, violation) in run.violations().iter().enumerate() {
            if violation.promise == Promise::NoAckedWriteLost && violation.at.index() < past.len() {
                self.losses.push(index);
                self.has_new_loss |= violation.at.index() >= last_fault;
            }
        }
    }
}

impl PromiseViolations {
    fn at_cursor(run: &dyn Run, promise: Promise) -> Self {
        let all = run.violations().iter().enumerate();
        let mut violations = all.filter(|(_, violation)| violation.promise == promise);
        let has_any = violations.clone().next().is_some();
        let is_film = Activity::from_scenario(run.scenario()) != Some(Activity::Live);
        let last = violations.rfind(|(_, violation)| {
            violation.at.index() < run.happened() && (is_film || is_drawn_read(run, violation))
        });
        let last = last.map(|(index, _)| violation_time(run, index));
        PromiseViolations {
            last_shown_at: last.filter(|at| is_film || *at >= FIRST_VISIBLE),
            has_any,
        }
    }
}

impl Availability {
    fn since(change: SimTime, now: SimTime, requests: &RequestIndex) -> Self {
        let ended = || (requests.all().iter()).filter_map(|request| Some((request, request.end?)));
        let last_attempt = |is_wanted: fn(&Request) -> bool| {
            // A request that was under way at the change may have succeeded before it.
            let attempts = ended().filter(|(request, end)| {
                let is_after_change =
                    request.start_us >= change.0 || end.has_failed() && end.at_us >= change.0;
                is_wanted(request) && is_after_change && end.at_us <= now.0
            });
            let (_, end) = attempts.max_by_key(|(_, end)| end.seq)?;
            Some(if end.has_failed() {
                RequestOutcome::Failed
            } else {
                RequestOutcome::Succeeded
            })
        };
        let is_alices_write = |request: &Request| request.is_write() && request.op.client == ALICE;
        Availability {
            last_write: last_attempt(is_alices_write),
            last_read: last_attempt(|request| !request.is_write()),
            has_later_write: ended().any(|(request, end)| {
                is_alices_write(request) && end.at_us > now.0 && !end.has_failed()
            }),
        }
    }
}
