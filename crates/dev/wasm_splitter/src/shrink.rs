//! Makes a part smaller with `wasm-opt`. The last result of each part is kept, so an unchanged one costs nothing.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use crate::{Result, option};

/// A part with fewer bytes than this is done before Node.js has compiled `wasm-opt` for speed, so it need not try.
const SMALL_BYTES: usize = 200_000;

/// Runs the `wasm-opt` that the variable `WASM_OPT` names, unless its result is in the folder `WASM_OPT_RESULTS`.
/// That is a program, or npm's script.
pub fn run(arguments: &[String]) -> Result<()> {
    let (options, files): (Vec<_>, Vec<_>) = arguments.iter().partition(|it| it.starts_with('-'));
    let (Some(output), [input]) = (option(arguments, "--output="), &files[..]) else {
        return Err(format!("{arguments:?} needs one file, and --output=").into());
    };
    let (tool, part) = (variable("WASM_OPT")?, fs::read(input)?);
    let mut command = Command::new(&tool);
    if tool.contains("node_modules") {
        command = Command::new("node");
        command.args((part.len() < SMALL_BYTES).then_some("--liftoff-only"));
        command.arg(&tool);
    }
    let passes = options.iter().filter(|it| !it.starts_with("--output="));
    let installed = fs::metadata(&tool)?.modified()?;
    let inputs = (part, Vec::from_iter(passes), &tool, installed);
    let results = variable("WASM_OPT_RESULTS")?;
    make_once(results.as_ref(), inputs, output.as_ref(), || {
        // It prints its own errors.
        match command.args(arguments).status()? {
            status if status.success() => Ok(()),
            status => Err(format!("{tool} ended with {status}").into()),
        }
    })
}

/// The value of a variable that `cargo xtask` sets.
fn variable(name: &str) -> Result<String> {
    env::var(name).map_err(|_| format!("the variable {name} is not set").into())
}

/// Calls `make`, which writes `output`. If the last file of that name had the same inputs, it is copied instead.
fn make_once(
    results: &Path,
    inputs: impl Hash,
    output: &Path,
    make: impl FnOnce() -> Result<()>,
) -> Result<()> {
    let mut hasher = DefaultHasher::new();
    inputs.hash(&mut hasher);
    let hash = hasher.finish().to_le_bytes();
    let kept = results.join(output.file_name().ok_or("the output has no name")?);
    if let Some(result) = fs::read(&kept).unwrap_or_default().strip_suffix(&hash) {
        return Ok(fs::write(output, result)?);
    }
    make()?;
    fs::create_dir_all(results)?;
    // The hash comes last, so a file that was only half written is not used.
    Ok(fs::write(kept, [&fs::read(output)?[..], &hash].concat())?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_is_used_again_only_for_the_same_inputs_and_only_if_it_is_whole() {
        let folder =
            std::env::temp_dir().join(format!("replicascope-parts-{}", std::process::id()));
        let (results, output) = (folder.join("results"), folder.join("part.wasm"));
        fs::create_dir_all(&folder).unwrap();
        let made = |inputs: u8, result: &str| {
            let _ = fs::remove_file(&output);
            make_once(&results, inputs, &output, || {
                Ok(fs::write(&output, result)?)
            })
            .unwrap();
            fs::read_to_string(&output).unwrap()
        };
        assert_eq!(made(1, "first"), "first");
        assert_eq!(made(1, "second"), "first");
        assert_eq!(made(2, "third"), "third");
        assert!(make_once(&results, 3_u8, &output, || Err("failed".into())).is_err());
        assert_eq!(made(3, "fourth"), "fourth");
        fs::write(results.join("part.wasm"), "fou").unwrap();
        assert_eq!(made(3, "fifth"), "fifth");
        fs::remove_dir_all(&folder).unwrap();
    }
}
