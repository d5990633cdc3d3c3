//! Compares the presets with measurements of real servers. `cargo xtask conformance` runs this program.
//!
//! An [experiment] is a scenario. The simulator runs it, and the rig in `rig/` plays it against real servers.
//! Both give a list of [operations](operation), and the same code reads a [figure] from either.

mod comparison;
mod experiment;
mod figure;
mod files;
mod operation;
mod page;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::process::ExitCode;

use comparison::ComparisonTable;
use experiment::{Experiment, SYSTEMS};

const USAGE: &str = "\
conformance plan DELAY_MS       print the experiments, for the rig
conformance predict DELAY_MS    write down what the simulator predicts
conformance compare             write the page that shows predicted beside measured, and print what is wrong";

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let done = match words[..] {
        ["plan", delay] => delay_ms(delay).and_then(plan),
        ["predict", delay] => delay_ms(delay).and_then(predict),
        ["compare"] => compare(),
        _ => Err(USAGE.to_owned()),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("{why}");
            ExitCode::FAILURE
        }
    }
}

/// With more than 300 ms, the experiments' own timeouts and moments no longer fit.
fn delay_ms(word: &str) -> Result<u32, String> {
    let delay = word.parse().ok().filter(|ms| (1..=300).contains(ms));
    delay.ok_or_else(|| format!("--delay: {word} is not allowed: 1 to 300 ms"))
}

fn plan(delay_ms: u32) -> Result<(), String> {
    let mut plan = BTreeMap::new();
    for (system, _) in SYSTEMS {
        plan.insert(system, Experiment::all(system, delay_ms)?);
    }
    println!("{}", serde_json::json!(plan));
    Ok(())
}

fn predict(delay_ms: u32) -> Result<(), String> {
    if files::measured_delays()?.contains(&delay_ms) {
        return Err(format!(
            "{delay_ms} ms have been measured already, so it is too late for a prediction"
        ));
    }
    let mut predictions = files::Predictions::new();
    for (system, _) in SYSTEMS {
        for experiment in Experiment::all(system, delay_ms)? {
            let values = comparison::predict(&experiment)?;
            let ids = experiment.figures.iter().map(|it| experiment.id_of(it));
            predictions.extend(ids.zip(values));
        }
    }
    let path = files::predicted(delay_ms);
    files::write(&path, &format!("{:#}\n", serde_json::json!(predictions)))?;
    println!("wrote {path}: commit it before you measure");
    Ok(())
}

fn compare() -> Result<(), String> {
    let tables = ComparisonTable::all()?;
    files::write(files::PAGE, &page::page(&tables, &files::advice_trials()?))?;
    files::write(files::RESULTS, &page::results(&tables))?;
    files::write(files::MEASURED_PRESETS, &page::measured_presets(&tables))?;
    println!("wrote {} and {}\n", files::PAGE, files::RESULTS);
    println!("{}", page::summary(&tables));
    let complaints = comparison::complaints(&tables, &files::misses()?);
    if complaints.is_empty() {
        Ok(())
    } else {
        Err(complaints.join("\n"))
    }
}
