//! A run with a cursor: it moves forward by running, and backward from the nearest checkpoint.

use std::mem;
use std::sync::Arc;

use crate::engine::world::World;
use crate::primitives::ids::{ClientId, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::{Promise, State, Verdict, Violation, Watch};
use crate::protocol::Replica;
use crate::run::{Run, notes};
use crate::scenario::{Scenario, Settings};
use crate::trace::{Detail, Record, Seq, Sink};
use crate::view::{BackupView, ClientView, End, LinkView, NodeView, TimerView, UnsentView};

/// A run of one protocol.
///
/// Its verdicts hold only if the replica notes all that the monitors need, and [`Session::missing_notes`] finds only some
/// gaps. So judge a replica of your own with [`crate::custom`].
#[derive(Debug)]
pub struct Session<R: Replica> {
    scenario: Arc<Scenario>,
    seed: u64,
    cursor: SimTime,
    /// The world at the cursor.
    world: World<R>,
    /// The world at the end of the known records, if the cursor has left it or was never there.
    furthest: Option<Box<World<R>>>,
    known: Known,
    watch: Watch,
    ended: Option<(End, SimTime)>,
    /// Copies of the world at earlier moments, in order. The first is the start.
    checkpoints: Vec<World<R>>,
    /// The smallest number of records between two checkpoints.
    spacing: u32,
}

/// All that is known to happen.
#[derive(Debug, Default)]
struct Known {
    records: Vec<Record>,
    details: Vec<Detail>,
}

impl Sink for Known {
    fn record(&mut self, record: &Record) {
        self.records.push(*record);
    }

    fn detail(&mut self, detail: &Detail) {
        // A step after the last known record may be made twice.
        if detail.number as usize == self.details.len() {
            self.details.push(detail.clone());
        }
    }
}

/// The first value of `spacing`. Replaying this many records takes a few milliseconds.
const SPACING: u32 = 1024;
/// The largest number of checkpoints. Beyond it, every other one is deleted and the spacing doubles.
const CHECKPOINTS: usize = 64;

impl<R: Replica> Session<R> {
    /// A run at its start.
    pub fn open(scenario: Arc<Scenario>, seed: u64) -> Self {
        let mut world = World::new(Arc::clone(&scenario), seed);
        let mut known = Known::default();
        world.start(&mut known);
        let mut session = Session {
            seed,
            cursor: SimTime::ZERO,
            checkpoints: vec![world.clone()],
            world,
            furthest: None,
            known,
            watch: Watch::new(&scenario),
            ended: None,
            spacing: SPACING,
            scenario,
        };
        session.run_to(SimTime::ZERO);
        session
    }

    /// The world at the cursor.
    pub fn world(&self) -> &World<R> {
        &self.world
    }

    /// A message if the records up to the cursor show that the replica notes too little. Then no promise that depends on
    /// notes is called kept. `None` does not prove that the notes are complete.
    pub fn missing_notes(&self) -> Option<String> {
        let write = self.unnoted_write(self.world.records() as usize)?;
        Some(format!(
            "A client saw write {} or heard “done” for it, but no replica noted it as `Stored` or `Appended`. \
            The module `replication::custom` lists what a replica must note.",
            write.0
        ))
    }

    fn unnoted_write(&self, happened: usize) -> Option<WriteId> {
        if R::IS_BUILT_IN {
            return None;
        }
        notes::unnoted_write(&self.known.records[..happened])
    }

    /// The verdict after this many records. Disks of which nothing is noted look equal and safe, which proves nothing.
    fn verdict_after(&self, promise: Promise, happened: usize) -> Verdict {
        let verdict = self.watch.verdict(promise, happened);
        let relies_on_notes =
            verdict.state != State::Broken && !notes::ABOUT_CLIENTS.contains(&promise);
        if relies_on_notes && self.unnoted_write(happened).is_some() {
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
        self.learn();
    }

    /// Call this when the world has gone on.
    fn learn(&mut self) {
        if let Some(end) = self.world.ended() {
            self.ended = Some((end, self.world.now()));
        }
        self.watch.observe(&self.known.records, &self.scenario);
    }

    fn step(&mut self) {
        let known = self.world.records() as usize;
        if known < self.known.records.len() {
            // These records are already known, and a replay gives the same ones.
            self.world.step(&mut ());
        } else {
            self.world.step(&mut self.known);
        }
        let last = self.checkpoints.last().map_or(0, World::records);
        if self.world.records() >= last + self.spacing {
            self.checkpoints.push(self.world.clone());
            if self.checkpoints.len() > CHECKPOINTS {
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
        world.records() as usize == self.known.records.len()
    }

    /// The last checkpoint at which nothing after `to` has happened.
    fn checkpoint_before(&self, to: SimTime) -> &World<R> {
        let after = self.checkpoints.partition_point(|world| world.now() <= to);
        &self.checkpoints[after.saturating_sub(1)]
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
        if to < self.cursor || nearest.records() > self.world.records() {
            let nearest = nearest.clone();
            let left = mem::replace(&mut self.world, nearest);
            if self.is_furthest(&left) {
                self.furthest = Some(Box::new(left));
            }
        }
        // One that has ended may know the end earlier than a run that only comes to this moment.
        let is_on_the_way =
            |world: &mut Box<World<R>>| world.ended().is_none() && world.now() <= to;
        let furthest = self.furthest.take_if(is_on_the_way);
        if let Some(furthest) = furthest.filter(|world| world.records() > self.world.records()) {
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
        let here = mem::replace(&mut self.world, *furthest);
        let mut left = events;
        // The monitors need all records of a moment at once.
        let goes_on = |world: &World<R>, left| {
            left > 0 || world.next_at().is_some_and(|at| at <= world.now())
        };
        while self.world.ended().is_none() && goes_on(&self.world, left) {
            self.step();
            left = left.saturating_sub(1);
        }
        self.learn();
        let known = match self.world.ended() {
            Some(_) => SimTime(u64::MAX),
            None => self.world.now(),
        };
        self.furthest = Some(Box::new(mem::replace(&mut self.world, here)));
        known
    }

    fn ended(&self) -> Option<(End, SimTime)> {
        self.ended
    }

    fn records(&self) -> &[Record] {
        &self.known.records
    }

    fn details(&self) -> &[Detail] {
        &self.known.details
    }

    fn happened(&self) -> usize {
        self.world.records() as usize
    }

    fn violations(&self) -> &[Violation] {
        self.watch.violations()
    }

    fn verdict(&self, promise: Promise) -> Verdict {
        self.verdict_after(promise, self.happened())
    }

    fn foreseen(&self, promise: Promise) -> Verdict {
        self.verdict_after(promise, self.known.records.len())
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
        let records = self.known.records[..self.happened()].to_vec();
        let details = self.known.details[..self.world.details()].to_vec();
        let past = self
            .checkpoints
            .iter()
            .filter(|world| world.records() <= self.world.records());
        let mut watch = Watch::new(&scenario);
        watch.observe(&records, &scenario);
        Box::new(Session {
            seed: self.seed,
            cursor: self.cursor,
            checkpoints: past
                .map(|world| world.under(Arc::clone(&scenario)))
                .collect(),
            world: self.world.under(Arc::clone(&scenario)),
            furthest: None,
            known: Known { records, details },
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
