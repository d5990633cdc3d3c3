//! The chart of read anomalies and latencies in live traffic: against the replication lag or, without a leader, over W and R.
//!
//! Each point is the playground at other positions of those sliders. Its numbers come from the [`RateCache`].
//! *Live traffic* is the playground's continuous workload, and its *rates* are statistics over many runs. W and R are the quorum
//! sizes. A *lane* is a promise's index in `READ_PROMISES`.

mod drawing;

use run_index::READ_PROMISES;
use text::tr;

use super::{LiveRates, SEEDS};
use crate::{Batch, Mode, Parameter, Playground, RateCache, Setup, Share};

pub use drawing::ChartDrawing;

/// The lags of the columns, in milliseconds. The current lag takes the place of the nearest one.
const LAGS_MS: [u32; 6] = [5, 40, 120, 320, 800, 2000];

/// Which reads a chart counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    /// Stale reads.
    Stale,
    /// Reads that break the promise (consistency guarantee) at this index of [`READ_PROMISES`].
    Lane(usize),
}

/// The points of a chart.
#[derive(Clone, Debug)]
pub struct RateChart {
    /// Row by row: one row of lags, or W from the top down and R from left to right.
    pub points: Vec<Playground>,
    /// How many points a row has.
    pub columns: usize,
    /// The index of the point with the current settings.
    pub current: usize,
}

impl Measure {
    /// All measures, in the order of the screen.
    pub const ALL: [Measure; 4] = [Self::Stale, Self::Lane(0), Self::Lane(1), Self::Lane(2)];

    /// The name on the screen.
    pub fn name(self) -> &'static str {
        match self {
            Measure::Stale => tr!("Stale reads"),
            Measure::Lane(lane) => tr(READ_PROMISES[lane].title()),
        }
    }

    /// The share of the reads that are counted.
    fn share(self, rates: &LiveRates) -> Share {
        match self {
            Measure::Stale => rates.stale,
            Measure::Lane(lane) => rates.lanes[lane],
        }
    }

    /// Whether the settings guarantee that no run has such a read.
    fn is_ruled_out(self, rates: &LiveRates) -> bool {
        match self {
            Measure::Stale => rates.is_never_stale,
            Measure::Lane(lane) => rates.guaranteed[lane],
        }
    }
}

impl RateChart {
    /// The chart around the settings of live traffic.
    pub fn around(playground: &Playground) -> Self {
        let setup = playground.setup;
        if setup.mode == Mode::Leaderless {
            let row = |w| {
                let row = playground.with_slider(Parameter::Write, w);
                (1..=setup.n).map(move |r| row.with_slider(Parameter::Read, r))
            };
            let (current_row, current_column) = (setup.n - setup.w, setup.r.min(setup.n) - 1);
            return RateChart {
                points: (1..=setup.n).rev().flat_map(row).collect(),
                columns: setup.n as usize,
                current: (current_row * setup.n + current_column) as usize,
            };
        }
        // Lags are near if their ratio is small, so the boundary between two columns is their geometric mean.
        let is_past =
            |[low, high]: &&[u32; 2]| u64::from(low * high) < u64::from(setup.lag_ms).pow(2);
        let current = LAGS_MS.array_windows::<2>().filter(is_past).count();
        let mut lags_ms = LAGS_MS;
        lags_ms[current] = setup.lag_ms;
        let point = |lag_ms| playground.with_setup(Setup { lag_ms, ..setup });
        RateChart {
            points: lags_ms.map(point).into(),
            columns: lags_ms.len(),
            current,
        }
    }

    /// The next runs to make, for the point that has the fewest so far. Two workers share the points: `half` is 0 for those with an
    /// even index, and 1 for the others.
    pub fn next_batch(&self, cache: &RateCache, half: usize) -> Option<Batch> {
        let points = self.points.iter().skip(half).step_by(2);
        let batches = points.filter_map(|point| cache.batch_for(point));
        batches.min_by_key(|batch| batch.seeds.start)
    }

    /// The number of runs so far, and the number that there will be.
    pub fn progress(&self, cache: &RateCache) -> (u32, u32) {
        let rates = self.points.iter().filter_map(|point| cache.live(point));
        let total = SEEDS * self.points.len() as u32;
        (rates.map(|rates| rates.runs).sum(), total)
    }

    fn is_grid(&self) -> bool {
        self.points.len() > self.columns
    }
}
