//! A map of two sliders: for each of their positions, how many runs break each promise.
//!
//! Like a lab, the map makes no runs itself: the caller asks for a [`SeedBatch`] and brings its survey. A field has one
//! batch at a time. So its numbers are always those of `replicascope survey --seeds 0..N`.

mod axes;
mod finding;
#[cfg(test)]
mod tests;

use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::survey::{PromiseStats, Survey};
use replication::warning::beyond_the_model;

use crate::survey::SeedBatch;

pub use axes::MapAxes;
pub use finding::FieldFinding;

/// The runs of a finished field: as many as the command makes by default.
const RUNS: u64 = 1_000;
/// The runs that all fields get before any gets more.
const FIRST_RUNS: u64 = 10;
/// How long a batch may take. If a slider begins to move, the workers are idle after this time.
const BATCH_MS: f64 = 60.0;

/// The fields, and where the visitor is among them.
#[derive(Debug)]
pub struct SliderMap {
    /// Its rows and columns.
    pub axes: MapAxes,
    /// The field that is nearest to the visitor's settings. Fields are counted row by row.
    pub here: usize,
    /// Whether the visitor is exactly there. The lag may be between two columns.
    pub is_exact: bool,
    fields: Vec<MapField>,
    /// The number of the first field in a batch. No earlier map has used it.
    first_id: u32,
    /// How long a run took in the quickest batch. Other batches may have waited for something.
    run_ms: Option<f64>,
}

#[derive(Clone, Debug, Default)]
struct MapField {
    /// The whole map would solve an exercise. So there, a field gets runs only once the visitor has gone to it.
    is_hidden: bool,
    is_refused: bool,
    /// Whether a batch is on its way.
    is_busy: bool,
    /// Its scenario, from the first batch on.
    document: Option<String>,
    beyond_the_model: Vec<Promise>,
    runs: u64,
    promises: Vec<PromiseStats>,
}

impl SliderMap {
    /// A map around these settings, without runs.
    pub fn of(scenario: &Scenario) -> Self {
        let axes = MapAxes::of(scenario);
        let field = MapField {
            is_hidden: scenario.goal.is_some(),
            ..MapField::default()
        };
        let mut map = SliderMap {
            fields: vec![field; axes.rows.len() * axes.columns.len()],
            axes,
            here: 0,
            is_exact: false,
            first_id: 0,
            run_ms: None,
        };
        map.go_to(scenario);
        map
    }

    /// Follows the visitor. If only the seed or the map's own sliders have changed, all runs stay.
    pub fn follow(&mut self, scenario: &Scenario) {
        if self.axes.holds(scenario) {
            return self.go_to(scenario);
        }
        *self = SliderMap {
            first_id: self.first_id + self.fields.len() as u32,
            ..SliderMap::of(scenario)
        };
    }

    fn go_to(&mut self, scenario: &Scenario) {
        (self.here, self.is_exact) = self.axes.field_of(scenario);
        self.fields[self.here].is_hidden = false;
    }

    /// What each field says about a promise.
    pub fn findings(&self, promise: Promise) -> Vec<FieldFinding> {
        self.fields.iter().map(|it| it.finding(promise)).collect()
    }

    /// What the runs of exactly the visitor's settings say about a promise.
    pub fn finding_here(&self, promise: Promise) -> Option<FieldFinding> {
        self.is_exact
            .then(|| self.fields[self.here].finding(promise))
    }

    /// The number of runs so far, and the number that there will be.
    pub fn progress(&self) -> (u64, u64) {
        let fields = self.fields.iter().filter(|field| field.gets_runs());
        fields.fold((0, 0), |(made, of), field| (made + field.runs, of + RUNS))
    }

    /// The next batch, for the field that has the fewest runs so far.
    pub fn next_batch(&mut self) -> Option<SeedBatch> {
        loop {
            let fields = self.fields.iter_mut().enumerate();
            let open = fields.filter(|(_, it)| it.gets_runs() && !it.is_busy && it.runs < RUNS);
            let (place, field) = open.min_by_key(|(place, it)| (it.runs, *place != self.here))?;
            if field.document.is_none()
                && let Some(scenario) = self.axes.scenario(place)
            {
                field.document = Some(scenario.document.to_string());
                field.beyond_the_model = beyond_the_model(&scenario);
            }
            let Some(document) = field.document.clone() else {
                field.is_refused = true;
                continue;
            };
            // The very first batch has a single run, and shows how long a run takes.
            let fit = self.run_ms.map_or(1.0, |ms| BATCH_MS / ms.max(0.001)) as u64;
            let runs = fit.clamp(1, (field.runs * 3).max(FIRST_RUNS));
            field.is_busy = true;
            return Some(SeedBatch {
                line: self.first_id + place as u32,
                document,
                seeds: field.runs..RUNS.min(field.runs + runs),
            });
        }
    }

    /// Takes back a batch that will not be run.
    pub fn give_back(&mut self, batch: &SeedBatch) {
        if let Some(field) = self.field_for(batch) {
            field.is_busy = false;
        }
    }

    /// Takes the survey of a batch, which took `took_ms`. If it was for an earlier map, it is dropped.
    pub fn take(&mut self, batch: &SeedBatch, given: &Survey, took_ms: f64) {
        let Some(field) = self.field_for(batch) else {
            return;
        };
        (field.is_busy, field.runs) = (false, batch.seeds.end);
        for (stats, more) in field.promises.iter_mut().zip(&given.promises) {
            stats.runs.merge(&more.runs);
        }
        if field.promises.is_empty() {
            field.promises.clone_from(&given.promises);
        }
        let run_ms = took_ms / (batch.seeds.end - batch.seeds.start) as f64;
        self.run_ms = Some(self.run_ms.map_or(run_ms, |known_ms| known_ms.min(run_ms)));
    }

    fn field_for(&mut self, batch: &SeedBatch) -> Option<&mut MapField> {
        self.fields
            .get_mut(batch.line.checked_sub(self.first_id)? as usize)
    }
}

impl MapField {
    fn gets_runs(&self) -> bool {
        !self.is_hidden && !self.is_refused
    }

    fn finding(&self, promise: Promise) -> FieldFinding {
        let stats = self.promises.iter().find(|stats| stats.promise == promise);
        let Some(PromiseStats { runs: share, .. }) = stats else {
            return match self {
                MapField {
                    is_hidden: true, ..
                } => FieldFinding::Hidden,
                MapField {
                    is_refused: true, ..
                } => FieldFinding::Refused,
                _ => FieldFinding::Waiting,
            };
        };
        match (share.tests, share.seeds.seeds().first()) {
            (0, _) => FieldFinding::Untested,
            (_, None) if self.beyond_the_model.contains(&promise) => FieldFinding::Unsure,
            (runs, None) => FieldFinding::Kept { runs },
            (runs, Some(&seed)) => FieldFinding::Broken {
                hits: share.hits,
                runs,
                seed,
            },
        }
    }
}
