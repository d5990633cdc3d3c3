//! Compares designs in one world: many runs of each, with the same network, the same workload and the same fault.
//!
//! A lab has a line for each design. One of them is the current one: the page's store has its settings, so the panel can
//! change them. The lab does not make the runs itself: the caller asks for a [`SeedBatch`] and brings the result.

mod control_names;
mod dials;
mod faults;
mod lines;
mod link;
mod names;
mod real_systems;
mod settings;
#[cfg(test)]
mod tests;
mod world;

use std::iter;
use std::ops::Range;
use std::sync::Arc;

use replication::fixes::RealSystem;
use replication::promise::Promise;
use replication::scenario::presets::Preset;
use replication::scenario::{ProtocolKind, Scenario};
use replication::survey::{Asked, SeedSet, Survey, Surveyor};
use replication::warning::beyond_the_model;
use text::trn;

use crate::edit::story::without_narration;
use crate::store::PageState;

pub use control_names::control_name;
pub use dials::WorldDial;
pub use faults::WorldFault;
pub use names::Design;
pub use settings::{Note, settings};
use world::World;

/// How many designs can be compared.
pub const LINES_MAX: usize = 6;
/// The number of seeds for each line.
pub const RUNS: u64 = 10_000;
/// The runs after a change, until the visitor asks for more. They tell designs apart, and spare a phone's battery.
const FIRST_RUNS: u64 = 1_000;
/// How long a batch should take. After each batch, the page draws the new results.
const BATCH_MS: f64 = 100.0;
/// These fields do not change what a survey finds: it has seeds of its own, and needs no story.
const WITHOUT_EFFECT: [&str; 4] = ["seed", "story", "narration", "expect"];

/// A design, and the results of many runs with it.
pub struct Line {
    /// Its number, which no other line has ever had. It changes when the runs start again.
    pub id: u32,
    /// Its name.
    pub name: String,
    /// The name as it is shown. Only `name` is put into a link, or compared with the name of a preset.
    pub label: String,
    /// Whether the visitor has typed its name. Then no change of its settings changes that.
    is_named: bool,
    /// The real system that has these settings, if there is one.
    pub preset: Option<Preset>,
    /// What to say if its preset does not count as measured.
    pub caveat: Option<String>,
    /// The promises that the real system can break in a way that the model leaves out.
    beyond_the_model: Vec<Promise>,
    /// The settings that the visitor chose.
    settings: Arc<Scenario>,
    /// The name and the settings before the panel changed them.
    origin: (String, Arc<Scenario>),
    /// Whether the settings are in the lab's world. Those of an old link may not be.
    is_in_world: bool,
    /// The scenario that is run: the settings, with the fault of the world.
    pub scenario: Arc<Scenario>,
    /// The results so far.
    pub survey: Survey,
    /// The seeds that are in no batch yet, in order.
    left: Vec<Range<u64>>,
    /// The seeds to run first. The others follow only if the visitor asks for more.
    first: Option<SeedSet>,
    /// How long one run takes, once that is known.
    run_ms: Option<f64>,
}

/// Runs to be made: one scenario under some seeds.
#[derive(Clone, Debug, PartialEq)]
pub struct SeedBatch {
    /// The line that they are for.
    pub line: u32,
    /// The scenario's document.
    pub document: String,
    /// Their seeds.
    pub seeds: Range<u64>,
}

/// What the visitor has asked to see below the table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unfolded {
    /// The curves and the figures.
    pub figures: bool,
    /// Among these, the ones that few readers need.
    pub details: bool,
    /// What the figures assume.
    pub assumptions: bool,
}

/// The designs that are compared.
#[derive(Default)]
pub struct Lab {
    /// What is open below the table.
    pub unfolded: Unfolded,
    lines: Vec<Line>,
    /// The place of the current line.
    current: usize,
    next_id: u32,
    fault: WorldFault,
    /// The scenario that presets are applied to. So a preset inherits nothing from the one that a line had before.
    base: Option<Arc<Scenario>>,
    /// The settings that the page's store has, as far as the lab knows.
    in_store: Option<Arc<Scenario>>,
    /// What all lines meet. `None` until there is a line.
    world: Option<World>,
    /// The design of the run that the visitor came from, as long as it is not in the table.
    offered: Option<Design>,
    /// Whether the visitor has changed the table.
    is_edited: bool,
    /// Whether the runs are still those that a link has named.
    is_from_link: bool,
    /// Batches that were handed out and given back without a result.
    given_back: Vec<SeedBatch>,
}

impl Lab {
    /// All lines, at most [`LINES_MAX`].
    pub fn lines(&self) -> &[Line] {
        &self.lines
    }

    /// For each line, the promises that no run has broken, but that the real system can break.
    pub fn unsure(&self) -> Vec<Vec<Promise>> {
        let unsure = |line: &Line| scene::survey::unsure_in(&line.survey, &line.beyond_the_model);
        self.lines.iter().map(unsure).collect()
    }

    /// The place of the line that the panel changes.
    pub fn current(&self) -> usize {
        self.current
    }

    /// Whether the table is the visitor's own work, which a later visit should find again.
    pub fn is_own(&self) -> bool {
        self.is_edited && self.lines.len() > 1
    }

    /// Call this when the visitor has opened the table by its place in the site, and not by a link. `is_own` says that they made
    /// it on an earlier visit. The design of the run that they have left is offered as a line.
    pub fn welcome(&mut self, is_own: bool, left_run: Option<&PageState>) {
        self.is_edited |= is_own;
        self.is_from_link = false;
        self.offered = None;
        if let Some(left_run) = left_run {
            self.offer(Design::of(left_run));
        }
    }

    /// An empty lab for this scenario, which the store has. Results that are on their way can't be taken for its own.
    fn emptied(&self, scenario: &Arc<Scenario>) -> Lab {
        Lab {
            next_id: self.next_id,
            base: Some(Arc::clone(scenario)),
            in_store: Some(Arc::clone(scenario)),
            world: Some(World::of(scenario)),
            ..Lab::default()
        }
    }

    /// A line without runs. It makes the `first` ones, or all.
    fn line(&mut self, settings: &Arc<Scenario>, name: &str, first: Option<SeedSet>) -> Line {
        self.next_id += 1;
        self.is_from_link = false;
        let scenario = self.fault.added_to(settings);
        Line {
            id: self.next_id,
            name: name.to_owned(),
            label: names::label_of(name),
            is_named: false,
            is_in_world: self.world().holds(settings),
            caveat: RealSystem::caveat(settings),
            beyond_the_model: beyond_the_model(&scenario),
            preset: crate::scenario_changes::presets::unchanged_preset(&settings.document),
            settings: Arc::clone(settings),
            origin: (name.to_owned(), Arc::clone(settings)),
            survey: Survey::new(&scenario, Asked::all()),
            scenario,
            left: match &first {
                Some(first) => first.ranges().collect(),
                None => iter::once(0..RUNS).collect(),
            },
            first,
            run_ms: None,
        }
    }

    /// Adds a line at the end.
    fn push(&mut self, settings: &Arc<Scenario>, name: &str, first: Option<SeedSet>) {
        let line = self.line(settings, name, first);
        self.lines.push(line);
    }

    /// Starts the runs of a line again, with these settings.
    fn start_again(&mut self, place: usize, settings: &Arc<Scenario>) {
        let old = &self.lines[place];
        let (name, origin) = (old.name.clone(), old.origin.clone());
        self.lines[place] = Line {
            label: old.label.clone(),
            is_named: old.is_named,
            origin,
            ..self.line(settings, &name, first_runs())
        };
    }

    /// Whether more runs can be made than were asked for.
    pub fn has_more(&self) -> bool {
        self.lines.iter().any(|line| line.first.is_some())
    }

    /// Makes all runs, and not only those that come first.
    pub fn run_all(&mut self) {
        for line in &mut self.lines {
            let Some(first) = line.first.take() else {
                continue;
            };
            let mut from = 0;
            for range in first.ranges() {
                line.left
                    .extend((from < range.start).then_some(from..range.start));
                from = range.end;
            }
            line.left.extend((from < RUNS).then_some(from..RUNS));
        }
    }

    /// The next batch, for the line that has the fewest runs so far.
    pub fn next_batch(&mut self) -> Option<SeedBatch> {
        while let Some(batch) = self.given_back.pop() {
            if self.lines.iter().any(|line| line.id == batch.line) {
                return Some(batch);
            }
        }
        // All lines grow together. If several are equally far, this takes the last of them.
        let lines = self.lines.iter_mut().filter(|line| !line.left.is_empty());
        let begun = |line: &&mut Line| line.progress().1 - line.left.iter().map(count).sum::<u64>();
        let line = lines.rev().min_by_key(begun)?;
        // The first batch has a single run, and shows how long a run takes.
        let fit = line
            .run_ms
            .map_or(1.0, |run_ms| BATCH_MS / run_ms.max(0.001));
        let next = &mut line.left[0];
        let from = next.start;
        next.start += (fit as u64).clamp(1, count(next));
        let seeds = from..next.start;
        line.left.retain(|left| !left.is_empty());
        Some(SeedBatch {
            line: line.id,
            document: line.scenario.document.to_string(),
            seeds,
        })
    }

    /// Takes back a batch that will not be run.
    pub fn give_back(&mut self, batch: SeedBatch) {
        self.given_back.push(batch);
    }

    /// Takes the result of a batch, which took `took_ms`. If the line was removed, the result is dropped.
    ///
    /// # Errors
    /// If `given` is not the result of this batch.
    pub fn take(&mut self, batch: &SeedBatch, given: &Survey, took_ms: f64) -> Result<(), String> {
        let Some(line) = self.lines.iter_mut().find(|line| line.id == batch.line) else {
            return Ok(());
        };
        line.survey
            .merge(given)
            .map_err(|error| error.to_string())?;
        line.run_ms = Some(took_ms / count(&batch.seeds) as f64);
        Ok(())
    }

    /// The number of runs so far, and the number that there will be.
    pub fn progress(&self) -> (u64, u64) {
        let both = self.lines.iter().map(Line::progress);
        both.fold((0, 0), |all, line| (all.0 + line.0, all.1 + line.1))
    }

    /// How many runs there are, in words. `goes_on` is whether more are being made.
    pub fn status(&self, goes_on: bool) -> String {
        let (made, of) = self.progress();
        match (self.has_more() && self.is_from_link, made < of) {
            (true, true) if goes_on => trn!(
                of,
                "{made} of the {of} run that the sender of this link had. Until then, the numbers can change.",
                "{made} of the {of} runs that the sender of this link had. Until then, the numbers can change."
            ),
            (true, false) => trn!(
                made,
                "{made} run, as the sender of this link had them",
                "{made} runs, as the sender of this link had them"
            ),
            _ => trn!(made, "{made} run", "{made} runs"),
        }
    }
}

impl Line {
    /// The number of runs so far, and the number that there will be.
    fn progress(&self) -> (u64, u64) {
        let of = self.first.as_ref().map_or(RUNS, SeedSet::len);
        (self.survey.seeds.len(), of)
    }

    /// The real system from whose preset its settings were made.
    pub fn system(&self) -> Option<String> {
        Preset::of(&self.settings.document).map(|preset| preset.system)
    }

    /// Whether its replicas lag behind a leader. Without one, the field for the lag is the delay of a message.
    pub fn has_lag(&self) -> bool {
        has_lag(&self.settings)
    }

    /// Whether these runs are as long as those of another line.
    pub fn is_as_long(&self, other: &Line) -> bool {
        self.scenario.limits.time == other.scenario.limits.time
    }
}

/// Whether a survey finds the same for both scenarios, and they have the same title. Two rounds of the playground do.
pub fn has_same_runs(one: &Scenario, other: &Scenario) -> bool {
    let has_all_of = |other: &Scenario, one: &Scenario| {
        let mut fields = one.document.as_object().into_iter().flatten();
        fields.all(|(name, value)| {
            WITHOUT_EFFECT.contains(&name.as_str())
                || value.as_array().is_some_and(Vec::is_empty)
                || other.document[name] == *value
        })
    };
    has_all_of(one, other) && has_all_of(other, one)
}

/// A changed story no longer goes as it is told.
fn without_words(changed: Arc<Scenario>) -> Arc<Scenario> {
    without_narration(&changed).map_or(changed, Arc::new)
}

fn has_lag(scenario: &Scenario) -> bool {
    scenario.structure.kind != ProtocolKind::Leaderless
}

fn first_runs() -> Option<SeedSet> {
    SeedSet::try_from(vec![(0, FIRST_RUNS)]).ok()
}

fn count(seeds: &Range<u64>) -> u64 {
    seeds.end - seeds.start
}

/// Makes the runs of a batch, and returns their survey.
///
/// # Errors
/// If the scenario is refused. The text says why.
pub fn run(document: &str, seeds: Range<u64>) -> Result<Survey, String> {
    let scenario = Scenario::from_bytes(document.as_bytes()).map_err(|error| error.to_string())?;
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(seeds);
    Ok(surveyor.survey().clone())
}
