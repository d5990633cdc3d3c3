//! Searches for cures of an outage: tries changes on a scenario (the *story*) whose requests fail or stall, and finds
//! what each costs.
//!
//! A request *stalls* if it takes far longer than the network explains. A change *cures* if no request fails or stalls under any
//! seed.
//! It *helps* if fewer do, or if a client that keeps trying succeeds sooner. The *real system* is the database that the story models,
//! and a *promise* is a consistency guarantee. Only the CLI uses this module, so it is not in the web app's download.

mod cures;
mod probes;
mod spares;

use std::sync::Arc;

use serde::Serialize;

use super::sample::{FIRST_SEEDS, Sample};
use super::systems::{Effort, number_in};
use super::workload::Workload;
use super::{ExtraCost, Fix, InSystem, RealSystem, differs, run_to_end};
use crate::measure::outage::failure::{Failure, Symptom, failures};
use crate::measure::outage::obstacle::Rule;
use crate::primitives::ordered::sort_by_key;
use crate::promise::Promise;
use crate::run::Run;
use crate::scenario::{Scenario, fields};
use cures::Candidate;

/// Under how many seeds a change is tried, including the seed of the story's own run.
const SEEDS: u64 = 100;
/// Large runs get fewer seeds, so that all runs of one change have about this many records.
const RECORDS_MAX: u64 = 1_000_000;

/// What a change does to an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Relief {
    /// No request fails or stalls, except while its client looks for a new leader.
    Cures,
    /// Fewer requests fail, they stall half as long, or a client that keeps trying succeeds much sooner.
    Helps,
    /// The change neither cures nor helps.
    NoHelp,
}

/// How the requests of some runs have fared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Downtime {
    /// How many runs there were.
    pub runs: u32,
    /// How many requests were refused or timed out.
    pub failed: u32,
    /// How many of the failed requests only went to the wrong replica, while another one led.
    pub misdirected: u32,
    /// How many requests stalled.
    pub stalled: u32,
    /// How long all failed and stalled requests waited together.
    pub waited_us: u64,
    /// In the story's own run: the time from the first failed request to the success of a client that keeps trying. `None` if
    /// it does not succeed, or if requests only stall.
    pub recovery_us: Option<u64>,
}

/// A change that was tried.
#[derive(Clone, Debug, Serialize)]
pub struct Cure {
    /// The change. Its `why` says what it gives up in theory.
    pub fix: Fix,
    /// What it does to the outage.
    pub relief: Relief,
    /// Whether it helps, and the real system is known to have it.
    pub advised: bool,
    /// How requests fare with the change. Other seeds are tried only if it helps in the story's own run.
    pub after: Downtime,
    /// The promises that the change breaks more than twice as often as before, in these runs or in runs with extra client operations.
    pub breaks: Vec<Promise>,
    /// If the change leaves an acknowledged write on one disk only, so that losing it loses the write: the name of that replica.
    pub sole_holder: Option<String>,
    /// What it is in the real system.
    pub in_system: Vec<InSystem>,
    /// What else it makes worse.
    #[serde(skip)]
    pub cost: ExtraCost,
}

/// The changes that were tried against the failed requests of a run.
#[derive(Clone, Debug, Serialize)]
pub struct OutageCures {
    /// How requests fare without a change.
    pub before: Downtime,
    /// Whether the first failed request is a write that may have taken effect.
    pub is_retry_unsafe: bool,
    /// The changes, the most advisable first.
    pub tried: Vec<Cure>,
}

impl OutageCures {
    /// `None` if no request of the run fails or stalls. The run must have ended.
    pub fn of(story: &dyn Run, system: &RealSystem) -> Option<Self> {
        let failures = failures_of(story);
        let first = failures
            .iter()
            .find(|failure| failure.is_error())
            .or(failures.first())?;
        let seeds = (RECORDS_MAX / story.records().len() as u64).clamp(1, SEEDS);
        let judge = Judge {
            story,
            first,
            system: system.clone().with_outage_settings(),
            before: Trials::of(story, seeds, first.recovery_us(story, story.scenario())),
        };
        let candidates = cures::candidates(story.scenario(), &failures).into_iter();
        let mut tried = Vec::from_iter(candidates.filter_map(|candidate| judge.mildest(candidate)));
        sort_by_key(&mut tried, |cure| {
            let loses =
                cure.sole_holder.is_some() || cure.breaks.contains(&Promise::NoAckedWriteLost);
            // One byte for each criterion, the most important first. Lower is better.
            let rank = [
                (!cure.advised).into(),
                cure.relief as u8,
                loses.into(),
                (!cure.breaks.is_empty()).into(),
            ];
            let no_second_key = 0;
            (u32::from_be_bytes(rank).into(), no_second_key)
        });
        Some(OutageCures {
            before: judge.before.downtime,
            is_retry_unsafe: first.is_write() && first.symptom == Symptom::TimedOut,
            tried,
        })
    }
}

impl Failure {
    /// See [`Downtime::recovery_us`].
    fn recovery_us(&self, story: &dyn Run, changed: &Scenario) -> Option<u64> {
        if self.symptom == Symptom::Stalled {
            return None;
        }
        probes::recovery_us(story, changed, self)
    }
}

fn failures_of(run: &dyn Run) -> Vec<Failure> {
    failures(run.scenario(), run.records(), run.now())
}

/// Whether a figure has fallen by at least a quarter.
fn is_clearly_less(after: u64, before: u64) -> bool {
    4 * after <= 3 * before
}

impl Downtime {
    fn of(run: &dyn Run, recovery_us: Option<u64>) -> Self {
        let mut downtime = Downtime {
            recovery_us,
            ..Downtime::default()
        };
        downtime.add(run);
        downtime
    }

    fn add(&mut self, run: &dyn Run) {
        self.runs += 1;
        for failure in failures_of(run) {
            self.failed += u32::from(failure.is_error());
            self.misdirected += u32::from(
                failure.is_error() && matches!(failure.obstacle.rule, Rule::NotLeader { .. }),
            );
            self.stalled += u32::from(!failure.is_error());
            self.waited_us += failure.waited_us();
        }
    }

    /// Whether clearly fewer requests go wrong than `before`, or they stall for clearly less long. Both must have as many runs.
    pub fn has_fewer_failures(&self, before: &Downtime) -> bool {
        let is_less = |after, before| before > 0 && is_clearly_less(after, before);
        let only_stalls = self.failed + before.failed == 0;
        is_less(self.failed.into(), before.failed.into())
            || only_stalls && is_less(self.waited_us, before.waited_us)
    }

    /// Whether a client that keeps trying succeeds clearly sooner than `before`.
    pub fn recovers_sooner(&self, before: &Downtime) -> bool {
        let beats = |after| (before.recovery_us).is_none_or(|us| is_clearly_less(after, us));
        self.recovery_us.is_some_and(beats)
    }

    fn relief(&self, before: &Downtime) -> Relief {
        let is_served =
            |downtime: &Downtime| downtime.failed + downtime.stalled == downtime.misdirected;
        let finds_leader = is_served(self) && !is_served(before) && self.recovers_sooner(before);
        if self.failed + self.stalled == 0 || finds_leader {
            Relief::Cures
        } else if self.has_fewer_failures(before) || self.recovers_sooner(before) {
            Relief::Helps
        } else {
            Relief::NoHelp
        }
    }
}

/// The runs of the story, with or without a change.
struct Trials {
    downtime: Downtime,
    seeds: Sample,
    /// The runs in which the clients go on after the story.
    continued: Sample,
}

impl Trials {
    /// `own_run` is the run under the story's seed.
    fn of(own_run: &dyn Run, seeds: u64, recovery_us: Option<u64>) -> Self {
        let scenario = own_run.scenario();
        let (mut downtime, mut sample) =
            (Downtime::of(own_run, recovery_us), Sample::of_run(own_run));
        for seed in (0..)
            .filter(|seed| *seed != own_run.seed())
            .take(seeds as usize - 1)
        {
            let run = run_to_end(scenario, seed);
            downtime.add(run.as_ref());
            sample.add(run.as_ref());
        }
        let longer = scenario.with_throughout(&Workload::Writes.changes(scenario));
        let continued =
            longer.map(|longer| super::sample(&Arc::new(longer), 0..FIRST_SEEDS.min(seeds)));
        Trials {
            downtime,
            seeds: sample,
            continued: continued.unwrap_or_default(),
        }
    }
}

struct Judge<'a> {
    story: &'a dyn Run,
    /// The request that clients try again.
    first: &'a Failure,
    system: RealSystem,
    before: Trials,
}

impl Judge<'_> {
    /// The mildest level among those that do best. `None` if none fits the story, or changes it.
    fn mildest(&self, candidate: Candidate) -> Option<Cure> {
        let mut best: Option<Cure> = None;
        for (name, changes) in candidate.levels {
            let (id, why) = (candidate.id.to_owned(), candidate.price.to_owned());
            let fix = Fix {
                id,
                name,
                why,
                changes,
            };
            let Some(cure) = self.try_fix(fix, candidate.may_leave_one_copy) else {
                continue;
            };
            let rank = |cure: &Cure| (!cure.advised, cure.relief);
            if best.as_ref().is_none_or(|best| rank(&cure) < rank(best)) {
                best = Some(cure);
            }
            if let Some(best) = &best
                && best.advised
                && best.relief == Relief::Cures
            {
                break;
            }
        }
        best
    }

    fn try_fix(&self, fix: Fix, may_leave_one_copy: bool) -> Option<Cure> {
        let (story, before) = (self.story.scenario(), &self.before);
        let mut fix = self.system.adapt_fix(fix);
        let timeout_ms = number_in(&fix, fields::FAILURE_TIMEOUT_MS.pointer);
        fix.name = fix.name.replace("{timeout_ms}", &timeout_ms.to_string());
        let changed = fix.applied_to(story).ok();
        let changed = changed.filter(|changed| differs(changed, story))?;
        let run = probes::on_schedule(self.story, changed);
        let (own_run, changed) = (run.as_ref(), run.scenario());
        let recovery_us = self.first.recovery_us(self.story, changed);
        let mut cure = Cure {
            relief: Relief::NoHelp,
            advised: false,
            after: Downtime::of(own_run, recovery_us),
            breaks: Vec::new(),
            sole_holder: None,
            in_system: self.system.support_for(&fix),
            cost: ExtraCost::default(),
            fix,
        };
        let own_before = Downtime::of(self.story, before.downtime.recovery_us);
        if cure.after.relief(&own_before) == Relief::NoHelp {
            return Some(cure);
        }
        let after = Trials::of(own_run, before.downtime.runs.into(), recovery_us);
        (cure.after, cure.relief) = (after.downtime, after.downtime.relief(&before.downtime));
        cure.advised =
            cure.relief < Relief::NoHelp && self.system.effort(&cure.fix) < Effort::Unknown;
        let breaks = |promise: &Promise| {
            let pairs = [
                (&before.seeds, &after.seeds),
                (&before.continued, &after.continued),
            ];
            pairs
                .iter()
                .any(|(old, new)| new.broken(*promise) > 2 * old.broken(*promise))
        };
        cure.breaks = Vec::from_iter(Promise::STANDARD.into_iter().filter(breaks));
        if may_leave_one_copy && !cure.breaks.contains(&Promise::NoAckedWriteLost) {
            let holder = probes::sole_holder(own_run, self.first.began);
            cure.sole_holder = holder.map(|node| changed.names.node(node).to_owned());
        }
        cure.cost = ExtraCost::of(
            [story, changed],
            &[before.seeds.price(story), after.seeds.price(changed)],
        );
        Some(cure)
    }
}
