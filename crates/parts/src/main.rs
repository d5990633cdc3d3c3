//! Runs instead of `wasm-bindgen` and `wasm-opt` when the site is built.
//!
//! Trunk has no step between the compiler and these tools. So it finds copies of this program under their names.
//! `cargo xtask` prepares this, and puts the later parts into the site: see `crates/xtask/src/site/parts.rs`.

mod shrink;
mod split;

use std::env;
use std::error::Error;
use std::process::{Command, ExitCode};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let is_wasm_opt =
        env::current_exe().is_ok_and(|it| it.with_extension("").ends_with("wasm-opt"));
    let (verb, result) = match is_wasm_opt {
        true => ("shrink", shrink::run(&arguments)),
        false => ("split", split::run(arguments)),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("can't {verb} the WebAssembly: {error}");
            ExitCode::FAILURE
        }
    }
}

/// The value of the last option that begins with `name`.
fn option<'a>(arguments: &'a [String], name: &str) -> Option<&'a str> {
    let mut values = arguments.iter().filter_map(|one| one.strip_prefix(name));
    values.next_back()
}

/// The value of a variable that `cargo xtask` sets.
fn variable(name: &str) -> Result<String> {
    env::var(name).map_err(|_| format!("the variable {name} is not set").into())
}

/// Runs a real tool, which prints its own errors.
fn run(command: &mut Command) -> Result<()> {
    let status = command.status()?;
    match status.success() {
        true => Ok(()),
        false => Err(format!("{} ended with {status}", command.get_program().display()).into()),
    }
}
