//! Runs instead of `wasm-bindgen` and `wasm-opt` when the page is built.
//!
//! Trunk has no step between the compiler and these tools. So it finds copies of this program under their names.
//! `cargo xtask` prepares this, and puts the later parts into the site: see `crates/dev/xtask/src/site/parts.rs`.

mod bind;
mod shrink;
#[cfg(feature = "split")]
mod split;

use std::env;
use std::error::Error;
use std::process::ExitCode;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let is_wasm_opt =
        env::current_exe().is_ok_and(|it| it.with_extension("").ends_with("wasm-opt"));
    let tool = if is_wasm_opt {
        "wasm-opt"
    } else {
        "wasm-bindgen"
    };
    let result = match is_wasm_opt {
        _ if arguments == ["--version"] => version(tool).map(|it| println!("{tool} {it}")),
        true => shrink::run(&arguments),
        false => bind::run(&arguments),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{tool}: {error}");
            ExitCode::FAILURE
        }
    }
}

/// The version of a tool that Trunk asks for, as that tool writes it. With any other answer, Trunk would download the tool.
fn version(tool: &str) -> Result<String> {
    let start = format!("{} = ", tool.replace('-', "_"));
    let mut settings = include_str!("../../../../Trunk.toml").lines();
    let version = settings.find_map(|line| line.strip_prefix(&start));
    let version = version.ok_or("Trunk.toml names no version of it")?;
    Ok(version.trim_matches('"').replace('_', " "))
}

/// The value of the last option that begins with `name`.
fn option<'a>(arguments: &'a [String], name: &str) -> Option<&'a str> {
    let mut values = arguments.iter().filter_map(|one| one.strip_prefix(name));
    values.next_back()
}
