//! Predicted beside measured.

use std::sync::Arc;

use replication::scenario::Scenario;

use crate::experiment::{Experiment, SYSTEMS};
use crate::figure::{Metric, Samples};
use crate::files::{self, Miss};
use crate::operation::{ClientLogs, simulate};

/// A prediction comes from this many runs.
pub const SEEDS: u64 = 20;

/// One system at one delay.
pub struct ComparisonTable {
    pub delay_ms: u32,
    /// What people call the system.
    pub system: &'static str,
    pub server: String,
    pub cores: u32,
    /// The highest load average of the machine.
    pub load: f64,
    pub rows: Vec<ComparedMetric>,
}

/// One figure.
pub struct ComparedMetric {
    pub id: String,
    pub title: String,
    pub preset: String,
    pub measured: Samples,
    /// What the simulator says today. It says nothing if it refuses the scenario, or if its runs have no sample.
    pub predicted: Option<f64>,
    /// What it said before the measurement, if that was written down.
    pub written_down: Option<Option<f64>>,
    /// Why the figure is a known miss.
    pub reason: Option<String>,
}

impl ComparedMetric {
    pub fn agrees(&self) -> bool {
        self.measured.agree_with(self.predicted)
    }
}

impl ComparisonTable {
    /// All that was measured, delay by delay.
    pub fn all() -> Result<Vec<Self>, String> {
        let misses = files::misses()?;
        let mut tables = Vec::new();
        for delay_ms in files::measured_delays()? {
            for system in SYSTEMS {
                tables.extend(Self::of(delay_ms, system, &misses)?);
            }
        }
        Ok(tables)
    }

    fn of(
        delay_ms: u32,
        (id, system): (&str, &'static str),
        misses: &[Miss],
    ) -> Result<Option<Self>, String> {
        let Some(measurements) = files::measurements(delay_ms, id)? else {
            return Ok(None);
        };
        let predictions = files::predictions(delay_ms)?.unwrap_or_default();
        let (mut rows, mut load) = (Vec::new(), 0.0_f64);
        for experiment in Experiment::all(id, delay_ms)? {
            let measurement = measurements.experiments.get(&experiment.id);
            let runs = measurement.map_or(&[][..], |it| &it.runs);
            load = load.max(measurement.map_or(0.0, |it| it.load));
            let predicted = predict(&experiment).unwrap_or_else(|why| {
                eprintln!("{why}");
                vec![None; experiment.figures.len()]
            });
            for (figure, predicted) in experiment.figures.iter().zip(predicted) {
                let id = experiment.id_of(figure);
                let is_it =
                    |it: &&Miss| it.figures.contains(&id) && it.delays_ms.contains(&delay_ms);
                rows.push(ComparedMetric {
                    title: figure.title.clone(),
                    preset: experiment.preset().to_owned(),
                    measured: figure.samples(&experiment.scenario, runs),
                    predicted,
                    written_down: predictions.get(&id).copied(),
                    reason: misses.iter().find(is_it).map(|it| it.reason.clone()),
                    id,
                });
            }
        }
        Ok(Some(Self {
            delay_ms,
            system,
            server: measurements.server,
            cores: measurements.cores,
            load,
            rows,
        }))
    }
}

/// What the simulator says about each figure of an experiment, to one decimal.
pub fn predict(experiment: &Experiment) -> Result<Vec<Option<f64>>, String> {
    let scenario = Scenario::from_document(experiment.scenario.clone());
    let scenario = Arc::new(scenario.map_err(|why| format!("{}: {why}", experiment.id))?);
    let runs: Vec<ClientLogs> = (0..SEEDS).map(|seed| simulate(&scenario, seed)).collect();
    let value = |figure: &Metric| {
        let value = figure.samples(&experiment.scenario, &runs).value()?;
        Some((value * 10.0).round() / 10.0)
    };
    Ok(experiment.figures.iter().map(value).collect())
}

/// Each figure that has no measurement, each miss that is not listed, and each listed miss that is none.
pub fn complaints(tables: &[ComparisonTable], misses: &[Miss]) -> Vec<String> {
    let rows = || {
        let tables = tables.iter();
        tables.flat_map(|table| table.rows.iter().map(|row| (table.delay_ms, row)))
    };
    let mut complaints = Vec::new();
    for (delay_ms, row) in rows() {
        let figure = format!("{} at {delay_ms} ms", row.id);
        match row.measured.value() {
            None => complaints.push(format!("{figure} has no measurement")),
            Some(measured) if !row.agrees() && row.reason.is_none() => {
                let predicted = row
                    .predicted
                    .map_or("nothing".to_owned(), |it| it.to_string());
                complaints.push(format!(
                    "{figure}: predicted {predicted}, measured {measured:.1}; fix the model, or give the reason in {}",
                    files::MISSES
                ));
            }
            Some(_) => {}
        }
    }
    for miss in misses {
        for (id, &delay_ms) in miss
            .figures
            .iter()
            .flat_map(|id| miss.delays_ms.iter().map(move |it| (id, it)))
        {
            if !rows().any(|(at, row)| at == delay_ms && row.id == *id && !row.agrees()) {
                complaints.push(format!(
                    "{id} at {delay_ms} ms is no miss: take it out of {}",
                    files::MISSES
                ));
            }
        }
    }
    complaints
}
