//! The implementation of [`Run`]. The cursor moves forward by stepping a [`World`], and backward by replaying from the nearest
//! checkpoint, which is an earlier clone of that world.
//!
//! A `World` is the whole simulated system at one moment. Replicas *note* what they do as *records* of the trace, and monitors read
//! those to give a *verdict* on each *promise* (consistency guarantee).

use std::mem;
use std::ops::Range;
use std::sync::Arc;

use crate::engine::world::{InitialState, World};
use crate::primitives::ids::{ClientId, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::counted::Promises;
use crate::promise::{Promise, State, Verdict, Violation, Watch};
use crate::protocol::Replica;
use crate::run::{Run, notes};
use crate::scenario::{Scenario, Settings};
use crate::trace::{Detail, Record, Seq, Sink};
use crate::view::{BackupView, ClientView, End, LinkView, NodeView, TimerView, UnsentView};

/// A run of one protocol.
///
/// The verdicts hold only if the replica notes all that the monitors need, and [`Session::missing_notes`] finds only some
/// gaps. So judge a replica of your own with [`crate::custom`].
#[derive(Debug)]
pub struct Session<R: Replica> {
    scenario: Arc<Scenario>,
    seed: u64,
    cursor: SimTime,
    /// The world at the cursor.
    world: World<R>,
    /// The world at the end of the known records. `None` if that is `world` itself.
    furthest: Option<Box<World<R>>>,
    trace: Trace,
    /// The monitors, which check the promises.
    watch: Watch,
    ended: Option<(End, SimTime)>,
    /// Copies of the world at earlier moments, in order. The first is the start.
    checkpoints: Vec<World<R>>,
    /// The smallest number of records between two checkpoints.
    spacing: u32,
}

/// Everything that was simulated so far, including what lies after the cursor.
#[derive(Debug, Default)]
struct Trace {
    records: Vec<Record>,
    details: Vec<Detail>,
}

impl Sink for Trace {
    fn record(&mut self, record: &Record) {
        self.records.push(*record);
    }

    fn detail(&mut self, detail: &Detail) {
        // A step after the last known record may be simulated twice, so a detail that is already stored is skipped.
        if detail.number as usize == self.details.len() {
            self.details.push(detail.clone());
        }
    }
}

/// The first value of `spacing`. Replaying this many records takes a few milliseconds.
const INITIAL_SPACING: u32 = 1024;
/// The largest number of checkpoints. Beyond it, every other one is deleted and the spacing doubles.
const CHECKPOINTS_MAX: usize = 64;

impl<R: Replica> Session<R> {
    /// A run at its start.
    pub fn open(scenario: Arc<Scenario>, seed: u64) -> Self {
        let mut world = World::new(Arc::clone(&scenario), seed);
        let mut trace = Trace::default();
        world.start(&mut trace);
        let mut session = Session {
            seed,
            cursor: SimTime::ZERO,
            checkpoints: vec![world.clone()],
            world,
            furthest: None,
            trace,
            watch: Watch::new(&scenario),
            ended: None,
            spacing: INITIAL_SPACING,
            scenario,
        };
        session.run_to(SimTime::ZERO);
        session
    }

    /// The world at the cursor.
    pub fn world(&self) -> &World<R> {
        &self.world
    }

    /// Returns a message if the records up to the cursor show that the replica notes (records) too little for the monitors. Then the
    /// verdicts that depend on notes are never "kept". `None` does not prove that the notes are complete.
    pub fn missing_notes(&self) -> Option<String> {
        let write = self.unnoted_write(self.world.record_count() as usize)?;
        Some(format!(
            "A client saw write {} or heard “done” for it, but no replica noted it as `Stored` or `Appended`. \
            The module `replication::custom` lists what a replica must note.",
            write.0
        ))
    }

    fn unnoted_write(&self, record_count: usize) -> Option<WriteId> {
        if R::IS_BUILT_IN {
            return None;
        }
        notes::unnoted_write(&self.trace.records[..record_count])
    }

    /// The verdict after this many records. It is unknown if notes are missing: without them, the monitors see only empty disks,
    /// which look consistent.
    fn verdict_after(&self, promise: Promise, record_count: usize) -> Verdict {
        let verdict = self.watch.verdict(promise, record_count);
        let relies_on_notes =
            verdict.state != State::Broken && !notes::CLIENT_PROMISES.contains(&promise);
        if relies_on_notes && self.unnoted_write(record_count).is_some() {
            return Verdict::UNKNOWN;
        }
        verdict
    }

    fn run_to(&mut self, to: SimTime) {
        while self.world.ended().is_none() && self.world.next_at().is_none_or(|at| at <= to) {
            self.step();
        }
        self.cursor = to;
        if self.world.ended().is_some() {
            self.cursor = to.min(self.world.now());
        }
        self.update_end_and_monitors();
    }

    /// Called after the world has advanced.
    fn update_end_and_monitors(&mut self) {
        if let Some(end) = self.world.ended() {
            self.ended = Some((end, self.world.now()));
        }
        self.watch.observe(&self.trace.records, &self.scenario);
    }

    fn step(&mut self) {
        let record_count = self.world.record_count() as usize;
        if record_count < self.trace.records.len() {
            // These records are already known, and a replay gives the same ones. The sink `()` discards them.
            self.world.step(&mut ());
        } else {
            self.world.step(&mut self.trace);
        }
        let last_checkpoint = self.checkpoints.last().map_or(0, World::record_count);
        if self.world.record_count() >= last_checkpoint + self.spacing {
            self.checkpoints.push(self.world.clone());
            if self.checkpoints.len() > CHECKPOINTS_MAX {
                // Keeps the first, the third and so on.
                let mut number = 0;
                self.checkpoints.retain(|_| {
                    number += 1;
                    number % 2 == 1
                });
                self.spacing *= 2;
            }
        }
    }

    /// Whether a world is at the end of the known records.
    fn is_furthest(&self, world: &World<R>) -> bool {
        world.record_count() as usize == self.trace.records.len()
    }

    /// The last checkpoint at which nothing after `to` has happened.
    fn checkpoint_before(&self, to: SimTime) -> &World<R> {
        let after = self.checkpoints.partition_point(|world| world.now() <= to);
        &self.checkpoints[after.saturating_sub(1)]
    }
}

impl<R: Replica + 'static> Session<R> {
    /// See [`super::each_to_end`].
    pub(super) fn each_to_end(
        scenario: &Arc<Scenario>,
        seeds: Range<u64>,
        explained: Promises,
        visit: &mut dyn FnMut(&dyn Run),
    ) {
        let (initial, mut watch) = (InitialState::new(scenario), Watch::new(scenario));
        watch.explain_only(explained);
        // A visitor can't seek, so there are no checkpoints.
        let mut session = Session::<R> {
            scenario: Arc::clone(scenario),
            seed: seeds.start,
            cursor: SimTime::ZERO,
            world: World::for_many_seeds(Arc::clone(scenario)),
            furthest: None,
            trace: Trace::default(),
            watch: watch.clone(),
            ended: None,
            checkpoints: Vec::new(),
            spacing: u32::MAX,
        };
        for seed in seeds {
            session.seed = seed;
            session.trace.records.clear();
            session.trace.details.clear();
            session.watch.clone_from(&watch);
            session.world.reset(&initial, seed);
            session.world.start(&mut session.trace);
            session.run_to(SimTime(u64::MAX));
            visit(&session);
        }
    }
}

impl<R: Replica + 'static> Run for Session<R> {
    fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    fn seed(&self) -> u64 {
        self.seed
    }

    fn now(&self) -> SimTime {
        self.cursor
    }

    fn seek(&mut self, to: SimTime) {
        // If the target is far ahead, a checkpoint near it may save most of the way.
        let nearest = self.checkpoint_before(to);
        if to < self.cursor || nearest.record_count() > self.world.record_count() {
            let nearest = nearest.clone();
            let previous = mem::replace(&mut self.world, nearest);
            if self.is_furthest(&previous) {
                self.furthest = Some(Box::new(previous));
            }
        }
        // Skip ahead to the furthest world if it is on the way. Not if it has ended: it may know of the end earlier than a run that
        // only gets to this time.
        let is_before_target =
            |world: &mut Box<World<R>>| world.ended().is_none() && world.now() <= to;
        let furthest = self.furthest.take_if(is_before_target);
        if let Some(furthest) =
            furthest.filter(|world| world.record_count() > self.world.record_count())
        {
            self.world = *furthest;
        }
        self.run_to(to);
    }

    fn look_ahead(&mut self, events: u32) -> SimTime {
        let furthest = self.furthest.take();
        let furthest = furthest.filter(|world| self.is_furthest(world));
        let furthest = furthest.unwrap_or_else(|| {
            if self.is_furthest(&self.world) {
                Box::new(self.world.clone())
            } else {
                Box::new(self.checkpoints[self.checkpoints.len() - 1].clone())
            }
        });
        let at_cursor = mem::replace(&mut self.world, *furthest);
        let mut remaining = events;
        // The monitors need all records of a moment at once.
        let should_step = |world: &World<R>, remaining| {
            remaining > 0 || world.next_at().is_some_and(|at| at <= world.now())
        };
        while self.world.ended().is_none() && should_step(&self.world, remaining) {
            self.step();
            remaining = remaining.saturating_sub(1);
        }
        self.update_end_and_monitors();
        let known_until = match self.world.ended() {
            Some(_) => SimTime(u64::MAX),
            None => self.world.now(),
        };
        self.furthest = Some(Box::new(mem::replace(&mut self.world, at_cursor)));
        known_until
    }

    fn ended(&self) -> Option<(End, SimTime)> {
        self.ended
    }

    fn records(&self) -> &[Record] {
        &self.trace.records
    }

    fn details(&self) -> &[Detail] {
        &self.trace.details
    }

    fn happened(&self) -> usize {
        self.world.record_count() as usize
    }

    fn violations(&self) -> &[Violation] {
        self.watch.violations()
    }

    fn verdict(&self, promise: Promise) -> Verdict {
        self.verdict_after(promise, self.happened())
    }

    fn foreseen(&self, promise: Promise) -> Verdict {
        self.verdict_after(promise, self.trace.records.len())
    }

    fn explain_only(&mut self, promises: &[Promise]) {
        self.watch.explain_only(promises.iter().copied().collect());
    }

    fn settings(&self) -> &Settings {
        self.world.settings()
    }

    fn nodes(&self) -> Vec<NodeView> {
        self.world.nodes()
    }

    fn clients(&self) -> Vec<ClientView> {
        self.world.clients()
    }

    fn unfinished_clients(&self) -> Vec<ClientId> {
        self.world.unfinished_clients()
    }

    fn links(&self) -> Vec<LinkView> {
        self.world.links()
    }

    fn backups(&self) -> Vec<BackupView> {
        self.world.backups()
    }

    fn in_flight(&self) -> Vec<Seq> {
        self.world.in_flight()
    }

    fn unsent(&self) -> Vec<UnsentView> {
        self.world.unsent()
    }

    fn timers(&self) -> Vec<TimerView> {
        self.world.timers(self.now())
    }

    fn fork(&self, scenario: Arc<Scenario>) -> Box<dyn Run> {
        let records = self.trace.records[..self.happened()].to_vec();
        let details = self.trace.details[..self.world.detail_count()].to_vec();
        let past_checkpoints = self
            .checkpoints
            .iter()
            .filter(|world| world.record_count() <= self.world.record_count());
        let mut watch = Watch::new(&scenario);
        watch.observe(&records, &scenario);
        Box::new(Session {
            seed: self.seed,
            cursor: self.cursor,
            checkpoints: past_checkpoints
                .map(|world| world.with_scenario(Arc::clone(&scenario)))
                .collect(),
            world: self.world.with_scenario(Arc::clone(&scenario)),
            furthest: None,
            trace: Trace { records, details },
            watch,
            ended: None,
            spacing: self.spacing,
            scenario,
        })
    }

    fn checkpoint_bytes(&self) -> usize {
        self.checkpoints.iter().map(World::bytes).sum()
    }
}
