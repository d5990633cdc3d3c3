//! The heat map in the panel tab "How often": for each position of two sliders, how many runs break each promise.
//!
//! The map makes no runs itself: the caller asks for a [`SeedBatch`], has a worker run it, and passes the [`Survey`] back. A cell
//! has one batch at a time, so its numbers are always those of `replicascope survey --seeds 0..N`.
//! A *promise* is a consistency guarantee, and a *survey* is the statistics of one scenario under many seeds.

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
pub use finding::CellFinding;

/// The runs of a finished cell: as many as `replicascope survey` makes by default.
const RUNS_PER_CELL: u64 = 1_000;
/// The runs that all cells get before any gets more.
const FIRST_RUNS: u64 = 10;
/// How long a batch may take. If a slider begins to move, the workers are idle after this time.
const BATCH_MS: f64 = 60.0;

/// The cells, and which of them has the user's settings.
#[derive(Debug)]
pub struct SliderMap {
    /// The rows and columns.
    pub axes: MapAxes,
    /// The index of the cell that is nearest to the user's settings. Cells are counted row by row.
    pub current_cell: usize,
    /// Whether the user's settings are exactly those of that cell. The lag may be between two columns.
    pub is_exact: bool,
    cells: Vec<MapCell>,
    /// The ID by which a batch refers to the first cell. No earlier map has used it.
    first_cell_id: u32,
    /// How long a run took in the quickest batch. Other batches may have waited for something.
    run_ms: Option<f64>,
}

#[derive(Clone, Debug, Default)]
struct MapCell {
    /// Whether the cell gets no runs yet. In an exercise, the whole map would give away the solution, so a cell is hidden until
    /// the user has tried its settings.
    is_hidden: bool,
    /// Whether the cell's settings are invalid or locked.
    is_refused: bool,
    /// Whether a worker is running a batch for this cell.
    is_busy: bool,
    /// The cell's scenario as JSON, from the first batch on.
    document: Option<String>,
    /// The promises that the real system can break in a way that the model leaves out.
    beyond_the_model: Vec<Promise>,
    runs: u64,
    promises: Vec<PromiseStats>,
}

impl SliderMap {
    /// A map around these settings, without runs.
    pub fn new(scenario: &Scenario) -> Self {
        let axes = MapAxes::new(scenario);
        let cell = MapCell {
            is_hidden: scenario.goal.is_some(),
            ..MapCell::default()
        };
        let mut map = SliderMap {
            cells: vec![cell; axes.rows.len() * axes.columns.len()],
            axes,
            current_cell: 0,
            is_exact: false,
            first_cell_id: 0,
            run_ms: None,
        };
        map.go_to(scenario);
        map
    }

    /// Moves to the user's new settings. If only the seed or the map's own sliders have changed, all results stay.
    pub fn follow(&mut self, scenario: &Scenario) {
        if self.axes.covers(scenario) {
            return self.go_to(scenario);
        }
        *self = SliderMap {
            first_cell_id: self.first_cell_id + self.cells.len() as u32,
            ..SliderMap::new(scenario)
        };
    }

    fn go_to(&mut self, scenario: &Scenario) {
        (self.current_cell, self.is_exact) = self.axes.nearest_cell(scenario);
        self.cells[self.current_cell].is_hidden = false;
    }

    /// What each cell says about a promise.
    pub fn findings(&self, promise: Promise) -> Vec<CellFinding> {
        self.cells
            .iter()
            .map(|cell| cell.finding(promise))
            .collect()
    }

    /// What the runs of exactly the user's settings say about a promise.
    pub fn current_finding(&self, promise: Promise) -> Option<CellFinding> {
        self.is_exact
            .then(|| self.cells[self.current_cell].finding(promise))
    }

    /// The number of runs so far, and the number that there will be.
    pub fn progress(&self) -> (u64, u64) {
        let cells = self.cells.iter().filter(|cell| cell.needs_runs());
        cells.fold((0, 0), |(done, total), cell| {
            (done + cell.runs, total + RUNS_PER_CELL)
        })
    }

    /// The next batch, for the cell that has the fewest runs so far.
    pub fn next_batch(&mut self) -> Option<SeedBatch> {
        loop {
            let cells = self.cells.iter_mut().enumerate();
            let waiting = cells.filter(|(_, cell)| {
                cell.needs_runs() && !cell.is_busy && cell.runs < RUNS_PER_CELL
            });
            // Among equals, the user's own cell comes first.
            let (index, cell) =
                waiting.min_by_key(|(index, cell)| (cell.runs, *index != self.current_cell))?;
            if cell.document.is_none()
                && let Some(scenario) = self.axes.scenario(index)
            {
                cell.document = Some(scenario.document.to_string());
                cell.beyond_the_model = beyond_the_model(&scenario);
            }
            let Some(document) = cell.document.clone() else {
                cell.is_refused = true;
                continue;
            };
            // The very first batch has a single run, and shows how long a run takes.
            let runs_in_budget = self.run_ms.map_or(1.0, |ms| BATCH_MS / ms.max(0.001)) as u64;
            // The batches of a cell grow with its runs so far.
            let runs = runs_in_budget.clamp(1, (cell.runs * 3).max(FIRST_RUNS));
            cell.is_busy = true;
            return Some(SeedBatch {
                owner_id: self.first_cell_id + index as u32,
                document,
                seeds: cell.runs..RUNS_PER_CELL.min(cell.runs + runs),
            });
        }
    }

    /// Cancels a batch that will not be run, so that its seeds are handed out again.
    pub fn cancel_batch(&mut self, batch: &SeedBatch) {
        if let Some(cell) = self.cell_for(batch) {
            cell.is_busy = false;
        }
    }

    /// Records the survey of a batch, which took `took_ms`. If it was for an earlier map, it is dropped.
    pub fn record_batch(&mut self, batch: &SeedBatch, survey: &Survey, took_ms: f64) {
        let Some(cell) = self.cell_for(batch) else {
            return;
        };
        (cell.is_busy, cell.runs) = (false, batch.seeds.end);
        for (stats, new_stats) in cell.promises.iter_mut().zip(&survey.promises) {
            stats.runs.merge(&new_stats.runs);
        }
        if cell.promises.is_empty() {
            cell.promises.clone_from(&survey.promises);
        }
        let run_ms = took_ms / (batch.seeds.end - batch.seeds.start) as f64;
        self.run_ms = Some(self.run_ms.map_or(run_ms, |known_ms| known_ms.min(run_ms)));
    }

    fn cell_for(&mut self, batch: &SeedBatch) -> Option<&mut MapCell> {
        self.cells
            .get_mut(batch.owner_id.checked_sub(self.first_cell_id)? as usize)
    }
}

impl MapCell {
    fn needs_runs(&self) -> bool {
        !self.is_hidden && !self.is_refused
    }

    fn finding(&self, promise: Promise) -> CellFinding {
        let stats = self.promises.iter().find(|stats| stats.promise == promise);
        let Some(PromiseStats { runs: share, .. }) = stats else {
            return if self.is_hidden {
                CellFinding::Hidden
            } else if self.is_refused {
                CellFinding::Refused
            } else {
                CellFinding::Waiting
            };
        };
        match (share.tests, share.seeds.seeds().first()) {
            (0, _) => CellFinding::Untested,
            (_, None) if self.beyond_the_model.contains(&promise) => CellFinding::Unsure,
            (runs, None) => CellFinding::Kept { runs },
            (runs, Some(&seed)) => CellFinding::Broken {
                hits: share.hits,
                runs,
                seed,
            },
        }
    }
}
