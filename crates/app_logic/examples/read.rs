//! Prints what the page says in a story, stop by stop, so that one person can read all stories in one go:
//! `cargo run -p controls --example read -- scenarios/*.json`

use std::error::Error;
use std::sync::Arc;
use std::{env, fs};

use app_logic::store::StopReason;
use playback::simulation::Simulation;
use playback::violations::most_relevant_violation;
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;

fn main() -> Result<(), Box<dyn Error>> {
    for file in env::args().skip(1) {
        let scenario = Scenario::from_bytes(&fs::read(&file)?)?;
        println!("# {file}\n{}\n{}\n", scenario.title, scenario.story);
        read(&Arc::new(scenario));
    }
    Ok(())
}

fn read(scenario: &Arc<Scenario>) {
    let simulation = Simulation::new(run::open(scenario.clone(), scenario.seed));
    let mut stopped = Some(StopReason::Narration);
    loop {
        println!("## {}", seconds(simulation.now()));
        simulation.with_run(|run, index| {
            let broken = most_relevant_violation(run, run.now())
                .filter(|_| stopped == Some(StopReason::Violation));
            let lit = broken.and_then(|place| run.violations().get(place));
            let caption = narration::caption(run, index, lit);
            println!("{}\n{}\n", caption.headline, caption.text);
            if let Some(lit) = lit {
                println!(
                    "! {}\n! {}\n! {}\n",
                    lit.title,
                    lit.promise.meaning(),
                    lit.sentence
                );
            }
            for line in scene::text_alternative(run, index) {
                println!("- {line}");
            }
            println!();
        });
        if simulation.end_reason().is_some() {
            return;
        }
        stopped = simulation.advance(SimTime(u64::MAX));
    }
}

fn seconds(at: SimTime) -> String {
    format!("{:.3} s", at.0 as f64 / 1e6)
}
