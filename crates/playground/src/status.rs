//! What is true at the cursor of a round. The headline, the cards, the facts, the table of modes and the buttons all ask here.
//!
//! The [`Playground`] says what was chosen for the whole round, and the [`Status`] what of it has happened.

use playback::episode::ALICE;
use replication::primitives::ids::ClientId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::{Kind, Record};
use scene::{Leadership, SceneIndex};

use crate::live::{EARLIER_FAULTS_MS, LATELY_US, Request, Requests};
use crate::scenario::detection_us;
use crate::{Activity, Playground, Selection, Situation, TimedAction};

/// The state of a round at its cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct Status {
    /// The playground with only those faults that are in force. Rates are measured for these settings.
    pub settings: Playground,
    /// The situation whose button is pressed. `None` if no button describes the round.
    pub chosen: Option<Situation>,
    /// Whether the leader's crash is chosen, and still waits for the next "done".
    pub awaits_crash: bool,
    /// Who leads.
    pub leadership: Leadership,
    /// Whether a copy is down.
    pub has_copy_down: bool,
    /// When the last fault or repair happened.
    pub changed_at: Option<SimTime>,
    /// Whether the system may not have got over that yet. The rates leave this time out, so they are predictions in it.
    pub is_recovering: bool,
    /// The violations that prove a write lost, since the last repair. If all is repaired, only the recent ones.
    pub losses: Vec<usize>,
    /// How the requests in the picture have fared since the last fault or repair.
    pub service: Service,
}

/// The results of the last requests. `None` if there was none since the last fault or repair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Service {
    /// That of anybody's last write.
    pub write: Option<Attempt>,
    /// That of Alice's.
    pub alices_write: Option<Attempt>,
    /// That of anybody's last read.
    pub read: Option<Attempt>,
    /// Whether any request has failed since then.
    pub has_failure: bool,
    /// Whether a write is acknowledged later in this round, as far as that is simulated.
    pub has_later_write: bool,
}

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// It was answered.
    Succeeded,
    /// This client's request was rejected, or timed out.
    Failed(ClientId),
}

impl Status {
    /// That at the cursor of a playground's run.
    pub fn at(playground: &Playground, run: &dyn Run, index: &SceneIndex) -> Self {
        let past = &run.records()[..run.happened()];
        let change = past.iter().rfind(|record| is_change(record));
        let mut status = Status {
            settings: playground.clone(),
            chosen: playground.chosen_payment(),
            awaits_crash: false,
            leadership: Leadership::at(run, index),
            has_copy_down: run.nodes().iter().any(|node| !node.up),
            changed_at: change.map(|record| record.at),
            is_recovering: false,
            losses: Vec::new(),
            service: Service::default(),
        };
        if playground.activity == Activity::Live {
            status.keep_faults_in_force(run);
            status.losses = losses(run, status.settings.has_lasting_fault());
            status.service = Service::since(status.changed_at.unwrap_or_default(), run, index);
            let detection_us = detection_us(run.scenario(), status.settings.situation());
            status.is_recovering =
                (status.changed_at).is_some_and(|at| run.now() < at.after_us(detection_us));
        }
        status
    }

    /// The situation that the other activity meets, if the visitor switches to it now.
    pub fn situation(&self) -> Situation {
        self.chosen.unwrap_or(self.settings.situation())
    }

    /// The settings under which the table of modes compares. A figure with chosen controls is about its crash from the start, because a
    /// reader would take the ticks for stale reads as the answer to it.
    pub fn compared_settings<'a>(
        &'a self,
        playground: &'a Playground,
        selection: &Selection,
    ) -> &'a Playground {
        let is_about_crash = self.awaits_crash
            && selection.controls.is_some()
            && playground.situation() == Situation::LeaderCrashes;
        if is_about_crash {
            playground
        } else {
            &self.settings
        }
    }

    /// Whether requests with this last result take as long as the rates say. Those leave out the recovery from a fault.
    pub(crate) fn is_steady(&self, last: Option<Attempt>) -> bool {
        self.changed_at.is_none() || last == Some(Attempt::Succeeded)
    }

    /// Drops the faults that are still to come, and those that are over.
    fn keep_faults_in_force(&mut self, run: &dyn Run) {
        let (settings, now_us) = (&mut self.settings, run.now().0);
        settings.actions.retain(|TimedAction { when, .. }| {
            when.map_or(1000 * EARLIER_FAULTS_MS, |trigger| trigger.wait_us) <= now_us
        });
        let mut times = (settings.injections.iter()).map(|injection| 1000 * injection.from_ms);
        let until_us = times.find(|us| *us > now_us).unwrap_or(u64::MAX);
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
                // Under a slider, the run is not simulated as far as the crash.
                self.awaits_crash = crash.map_or(run.ended().is_none(), |crash| {
                    crash.seq.index() >= run.happened()
                });
                crash.is_some() && !self.awaits_crash && self.has_copy_down
            }
        };
        if !is_in_force {
            settings.injections.clear();
        }
        self.chosen = (is_in_force || self.awaits_crash).then_some(situation);
        *settings = settings.with_lasting_faults();
    }
}

impl Service {
    fn since(change: SimTime, run: &dyn Run, index: &SceneIndex) -> Self {
        let requests = Requests::drawn(run, index);
        let (past, future) = requests.split_at(requests.partition_point(|it| it.end <= run.now()));
        // A request that was under way at the change may have succeeded before it.
        let tests = past.iter().filter(|request| {
            request.start >= change || (request.has_failed && request.end >= change)
        });
        let last = |is_wanted: fn(&Request) -> bool| {
            let request = tests.clone().rfind(|request| is_wanted(request))?;
            Some(if request.has_failed {
                Attempt::Failed(request.op.client)
            } else {
                Attempt::Succeeded
            })
        };
        Service {
            write: last(|request| request.is_write),
            alices_write: last(|request| request.is_write && request.op.client == ALICE),
            read: last(|request| !request.is_write),
            has_failure: tests.clone().any(|request| request.has_failed),
            has_later_write: (future.iter()).any(|request| request.is_write && !request.has_failed),
        }
    }
}

fn is_repair(record: &Record) -> bool {
    matches!(record.kind, Kind::Restarted { .. } | Kind::Healed { .. })
}

fn is_change(record: &Record) -> bool {
    is_repair(record)
        || matches!(
            record.kind,
            Kind::Crashed { .. }
                | Kind::Cut { .. }
                | Kind::Paused { .. }
                | Kind::Resumed { .. }
                | Kind::Slowed { .. }
        )
}

fn losses(run: &dyn Run, has_fault: bool) -> Vec<usize> {
    let past = &run.records()[..run.happened()];
    let since = &past[past.iter().rposition(is_repair).unwrap_or(0)..];
    let is_current = |record: &Record| {
        since.first().is_some_and(|first| first.seq <= record.seq)
            && (has_fault || record.at.after_us(LATELY_US) >= run.now())
    };
    let violations = run.violations().iter().enumerate();
    let losses = violations.filter(|(_, violation)| {
        violation.promise == Promise::NoAckedWriteLost
            && past.get(violation.at.index()).is_some_and(is_current)
    });
    losses.map(|(number, _)| number).collect()
}
