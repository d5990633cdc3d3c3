//! The text form, through its public functions.

mod any_text;
mod causes;
mod drag;
mod editing;
mod errors;
mod figures;
mod formulas;
mod hints;
mod levels;
mod lint;
mod presets;
mod sentences;
mod slips;
mod suggest;
mod systems;
mod typed;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use test_support::Random;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// The name and the text of each known figure in the text form.
fn known() -> Vec<(String, String)> {
    let files = test_support::files(root().join("figures"));
    let one = |path: PathBuf| {
        let name = path.file_stem().expect("a name").to_string_lossy();
        (
            name.into_owned(),
            fs::read_to_string(&path).expect("a text"),
        )
    };
    let mut all: Vec<_> = files
        .into_iter()
        .filter(|path| {
            path.extension()
                .is_some_and(|it| it == text_form::EXTENSION)
        })
        .map(one)
        .collect();
    all.sort();
    assert!(all.len() >= 18);
    all
}

fn scenario(text: &str) -> Scenario {
    text_form::read(text)
        .unwrap_or_else(|error| panic!("{error}\n{text}"))
        .scenario
}

/// The same, with "; " between the lines.
fn of_lines(lines: &str) -> Scenario {
    scenario(&lines.replace("; ", "\n"))
}

/// The message for the first line that can't be read or is false.
fn error_of(lines: &str) -> String {
    let error = text_form::read(&lines.replace("; ", "\n")).map(drop);
    error.expect_err(lines).to_string()
}

fn played(scenario: &Scenario, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(scenario.clone()), seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn one<'a, T>(all: &'a [T], random: &mut Random) -> &'a T {
    &all[random.below(all.len() as u32) as usize]
}
