//! The model of the page Compare: a table with one row for each *design*, which is a choice of replication settings.
//!
//! All designs run in the same *environment* (network, workload and fault) under many seeds, and a [`Survey`] has the statistics of
//! each. One row is the current one: its scenario is open in the page's store, so the settings panel can change it.
//! The table makes no runs itself: the caller asks for a [`SeedBatch`], has a worker run it, and passes the result back.
//! A *preset* is the settings of a real system, and a *promise* is a consistency guarantee.

mod control_names;
mod environment;
mod faults;
mod link;
mod names;
mod real_systems;
mod rows;
mod settings;
mod sliders;
#[cfg(test)]
mod tests;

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
use environment::Environment;
pub use faults::AddedFault;
pub use names::Design;
pub use settings::{SettingsSummary, summarize_settings};
pub use sliders::EnvironmentSlider;

/// How many designs can be compared.
pub const ROWS_MAX: usize = 6;
/// The number of seeds for each row, once the user has asked for all of them.
pub const SEEDS_PER_ROW: u64 = 10_000;
/// The number of seeds after a change, until the user asks for more. That is enough to tell designs apart, and spares a phone's
/// battery.
const INITIAL_SEED_COUNT: u64 = 1_000;
/// How long a batch should take. After each batch, the page draws the new results.
const BATCH_MS: f64 = 100.0;
/// The fields that don't change what a survey finds: it has seeds of its own, and needs no story.
const IGNORED_FIELDS: [&str; 4] = ["seed", "story", "narration", "expect"];

/// A row of the table: a design, and the results of many runs with it.
pub struct DesignRow {
    /// An ID that no other row has ever had. It changes when the row's runs start again.
    pub id: u32,
    /// The untranslated name, which goes into links and is compared with the names of presets.
    pub name: String,
    /// The name as it is shown.
    pub label: String,
    /// Whether the user has typed the name. Otherwise it follows the settings.
    has_custom_name: bool,
    /// The real system that has these settings, if there is one.
    pub preset: Option<Preset>,
    /// A caveat to show if the preset has not been checked against measurements of the real system.
    pub caveat: Option<String>,
    /// The promises that the real system can break in a way that the model leaves out.
    beyond_the_model: Vec<Promise>,
    /// The design as the user chose it: a scenario without the added fault.
    settings: Arc<Scenario>,
    /// The name and the settings before the user changed them in the panel. The row's name lists what differs from these.
    origin: (String, Arc<Scenario>),
    /// Whether the settings have the table's environment. Those of an old link may not.
    is_in_environment: bool,
    /// The scenario that is run: the settings, plus the added fault.
    pub scenario: Arc<Scenario>,
    /// The results so far.
    pub survey: Survey,
    /// The seeds that are in no batch yet, in order.
    pending_seeds: Vec<Range<u64>>,
    /// The seeds to run until the user asks for more. `None` if all are to be run.
    initial_seeds: Option<SeedSet>,
    /// How long one run takes, once that is known.
    run_ms: Option<f64>,
}

/// Runs to be made: one scenario under some seeds.
#[derive(Clone, Debug, PartialEq)]
pub struct SeedBatch {
    /// The ID of the table's row, or of the heat map's cell, that asks for the runs.
    pub owner_id: u32,
    /// The scenario's document.
    pub document: String,
    /// The seeds to run.
    pub seeds: Range<u64>,
}

/// Which of the sections below the table the user has expanded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExpandedSections {
    /// The curves and the statistics.
    pub figures: bool,
    /// Among the statistics, those that few readers need.
    pub details: bool,
    /// What the statistics assume.
    pub assumptions: bool,
}

/// The table of the designs that are compared.
#[derive(Default)]
pub struct DesignTable {
    /// What is open below the table.
    pub expanded: ExpandedSections,
    rows: Vec<DesignRow>,
    /// The index of the current row.
    current: usize,
    next_id: u32,
    fault: AddedFault,
    /// The scenario that presets are applied to. So a preset inherits nothing from the one that a row had before.
    preset_base: Option<Arc<Scenario>>,
    /// The scenario that is open in the page's store, as far as the table knows.
    store_scenario: Option<Arc<Scenario>>,
    /// The environment of all rows. `None` until there is a row.
    environment: Option<Environment>,
    /// The design of the run that the user came from, as long as it is not in the table.
    offered: Option<Design>,
    /// Whether the user has changed the table.
    is_edited: bool,
    /// Whether the runs are still those that a link has named.
    is_from_link: bool,
    /// Batches that were handed out but not run, and have to be handed out again.
    cancelled_batches: Vec<SeedBatch>,
}

impl DesignTable {
    /// All rows, at most [`ROWS_MAX`].
    pub fn rows(&self) -> &[DesignRow] {
        &self.rows
    }

    /// For each row, the promises that no run has broken, but that the real system can break.
    pub fn unsure_promises(&self) -> Vec<Vec<Promise>> {
        let unsure =
            |row: &DesignRow| scene::survey::unsure_promises(&row.survey, &row.beyond_the_model);
        self.rows.iter().map(unsure).collect()
    }

    /// The index of the row that the settings panel changes.
    pub fn current(&self) -> usize {
        self.current
    }

    /// Whether the table is the user's own work, which a later visit should find again.
    pub fn is_user_made(&self) -> bool {
        self.is_edited && self.rows.len() > 1
    }

    /// Call this when the user opens the table from the site's navigation, and not by a link. `is_user_made` says that they made
    /// it on an earlier visit. The design of the run that they have left is offered as a row.
    pub fn enter_from_site(&mut self, is_user_made: bool, previous_run: Option<&PageState>) {
        self.is_edited |= is_user_made;
        self.is_from_link = false;
        self.offered = None;
        if let Some(previous_run) = previous_run {
            self.offer(Design::from_open_run(previous_run));
        }
    }

    /// An empty table for the scenario that the store has. It continues the IDs, so results that are on their way match no row.
    fn empty_for(&self, scenario: &Arc<Scenario>) -> DesignTable {
        DesignTable {
            next_id: self.next_id,
            preset_base: Some(Arc::clone(scenario)),
            store_scenario: Some(Arc::clone(scenario)),
            environment: Some(Environment::new(scenario)),
            ..DesignTable::default()
        }
    }

    /// A row without results. It runs `seeds`, or all seeds if that is `None`.
    fn new_row(
        &mut self,
        settings: &Arc<Scenario>,
        name: &str,
        seeds: Option<SeedSet>,
    ) -> DesignRow {
        self.next_id += 1;
        self.is_from_link = false;
        let scenario = self.fault.added_to(settings);
        DesignRow {
            id: self.next_id,
            name: name.to_owned(),
            label: names::translated_name(name),
            has_custom_name: false,
            is_in_environment: self.environment().contains(settings),
            caveat: RealSystem::caveat(settings),
            beyond_the_model: beyond_the_model(&scenario),
            preset: crate::scenario_changes::presets::unchanged_preset(&settings.document),
            settings: Arc::clone(settings),
            origin: (name.to_owned(), Arc::clone(settings)),
            survey: Survey::new(&scenario, Asked::all()),
            scenario,
            pending_seeds: match &seeds {
                Some(seeds) => seeds.ranges().collect(),
                None => iter::once(0..SEEDS_PER_ROW).collect(),
            },
            initial_seeds: seeds,
            run_ms: None,
        }
    }

    /// Adds a row at the end.
    fn push(&mut self, settings: &Arc<Scenario>, name: &str, seeds: Option<SeedSet>) {
        let row = self.new_row(settings, name, seeds);
        self.rows.push(row);
    }

    /// Starts the runs of a row again, with these settings.
    fn restart_row(&mut self, index: usize, settings: &Arc<Scenario>) {
        let old = &self.rows[index];
        let (name, origin) = (old.name.clone(), old.origin.clone());
        self.rows[index] = DesignRow {
            label: old.label.clone(),
            has_custom_name: old.has_custom_name,
            origin,
            ..self.new_row(settings, &name, initial_seeds())
        };
    }

    /// Whether more runs can be made than were asked for.
    pub fn can_run_more(&self) -> bool {
        self.rows.iter().any(|row| row.initial_seeds.is_some())
    }

    /// Queues all remaining seeds of each row, in addition to the initial ones.
    pub fn request_all_seeds(&mut self) {
        for row in &mut self.rows {
            let Some(initial) = row.initial_seeds.take() else {
                continue;
            };
            let mut gap_start = 0;
            for range in initial.ranges() {
                row.pending_seeds
                    .extend((gap_start < range.start).then_some(gap_start..range.start));
                gap_start = range.end;
            }
            row.pending_seeds
                .extend((gap_start < SEEDS_PER_ROW).then_some(gap_start..SEEDS_PER_ROW));
        }
    }

    /// The next batch, for the row that has the fewest runs so far.
    pub fn next_batch(&mut self) -> Option<SeedBatch> {
        while let Some(batch) = self.cancelled_batches.pop() {
            if self.rows.iter().any(|row| row.id == batch.owner_id) {
                return Some(batch);
            }
        }
        // All rows grow together. If several are equally far, this takes the last of them.
        let rows = self
            .rows
            .iter_mut()
            .filter(|row| !row.pending_seeds.is_empty());
        let seeds_handed_out = |row: &&mut DesignRow| {
            let (_, total) = row.progress();
            total - row.pending_seeds.iter().map(seed_count).sum::<u64>()
        };
        let row = rows.rev().min_by_key(seeds_handed_out)?;
        // The first batch has a single run, and shows how long a run takes.
        let runs_in_budget = row
            .run_ms
            .map_or(1.0, |run_ms| BATCH_MS / run_ms.max(0.001));
        let next = &mut row.pending_seeds[0];
        let from = next.start;
        next.start += (runs_in_budget as u64).clamp(1, seed_count(next));
        let seeds = from..next.start;
        row.pending_seeds.retain(|range| !range.is_empty());
        Some(SeedBatch {
            owner_id: row.id,
            document: row.scenario.document.to_string(),
            seeds,
        })
    }

    /// Cancels a batch that will not be run, so that it is handed out again.
    pub fn cancel_batch(&mut self, batch: SeedBatch) {
        self.cancelled_batches.push(batch);
    }

    /// Records the survey of a batch, which took `took_ms`. If its row was removed or restarted, the survey is dropped.
    ///
    /// # Errors
    /// If `survey` is not the result of this batch.
    pub fn record_batch(
        &mut self,
        batch: &SeedBatch,
        survey: &Survey,
        took_ms: f64,
    ) -> Result<(), String> {
        let Some(row) = self.rows.iter_mut().find(|row| row.id == batch.owner_id) else {
            return Ok(());
        };
        row.survey
            .merge(survey)
            .map_err(|error| error.to_string())?;
        row.run_ms = Some(took_ms / seed_count(&batch.seeds) as f64);
        Ok(())
    }

    /// The number of runs so far, and the number that there will be.
    pub fn progress(&self) -> (u64, u64) {
        let per_row = self.rows.iter().map(DesignRow::progress);
        per_row.fold((0, 0), |(done_sum, total_sum), (done, total)| {
            (done_sum + done, total_sum + total)
        })
    }

    /// The number of runs, as a text. `is_running` is whether more are being made.
    pub fn status(&self, is_running: bool) -> String {
        let (made, of) = self.progress();
        let is_repeating_link = self.can_run_more() && self.is_from_link;
        if is_repeating_link && made >= of {
            trn!(
                made,
                "{made} run, as the sender of this link had them",
                "{made} runs, as the sender of this link had them"
            )
        } else if is_repeating_link && is_running {
            trn!(
                of,
                "{made} of the {of} run that the sender of this link had. Until then, the numbers can change.",
                "{made} of the {of} runs that the sender of this link had. Until then, the numbers can change."
            )
        } else {
            trn!(made, "{made} run", "{made} runs")
        }
    }
}

impl DesignRow {
    /// The number of runs so far, and the number that there will be.
    fn progress(&self) -> (u64, u64) {
        let total = self
            .initial_seeds
            .as_ref()
            .map_or(SEEDS_PER_ROW, SeedSet::len);
        (self.survey.seeds.len(), total)
    }

    /// The real system from whose preset the settings were made.
    pub fn system(&self) -> Option<String> {
        Preset::from_document(&self.settings.document).map(|preset| preset.system)
    }

    /// Whether the design's replicas lag behind a leader. Without one, the field for the lag is the delay of a message.
    pub fn has_lag(&self) -> bool {
        has_lag(&self.settings)
    }

    /// Whether these runs are as long as those of another row.
    pub fn has_same_duration(&self, other: &DesignRow) -> bool {
        self.scenario.limits.time == other.scenario.limits.time
    }
}

/// Whether a survey finds the same for both scenarios, and they have the same title. Two rounds of the playground do.
pub fn is_same_design(a: &Scenario, b: &Scenario) -> bool {
    let has_all_fields = |superset: &Scenario, subset: &Scenario| {
        let mut fields = subset.document.as_object().into_iter().flatten();
        fields.all(|(name, value)| {
            IGNORED_FIELDS.contains(&name.as_str())
                || value.as_array().is_some_and(Vec::is_empty)
                || superset.document[name] == *value
        })
    };
    has_all_fields(a, b) && has_all_fields(b, a)
}

/// Removes the narration, which is no longer true of a changed story.
fn drop_narration(changed: Arc<Scenario>) -> Arc<Scenario> {
    without_narration(&changed).map_or(changed, Arc::new)
}

fn has_lag(scenario: &Scenario) -> bool {
    scenario.structure.kind != ProtocolKind::Leaderless
}

fn initial_seeds() -> Option<SeedSet> {
    SeedSet::try_from(vec![(0, INITIAL_SEED_COUNT)]).ok()
}

fn seed_count(seeds: &Range<u64>) -> u64 {
    seeds.end - seeds.start
}

/// Makes the runs of a batch, and returns their survey.
///
/// # Errors
/// If the scenario is refused. The text says why.
pub fn run_batch(document: &str, seeds: Range<u64>) -> Result<Survey, String> {
    let scenario = Scenario::from_bytes(document.as_bytes()).map_err(|error| error.to_string())?;
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(seeds);
    Ok(surveyor.survey().clone())
}
