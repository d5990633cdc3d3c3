//! Splits the page's WebAssembly into parts.

use std::fs;
use std::path::{Path, PathBuf};

use wasm_split_cli_support::{Options, transform};

use crate::Result;

/// Writes the parts into their folder, and returns the path of the first.
pub fn run(whole: &Path, parts: &Path, name: &str) -> Result<PathBuf> {
    if parts.is_dir() {
        fs::remove_dir_all(parts)?;
    }
    let input = fs::read(whole)?;
    let (first, script) = (parts.join(format!("{name}.wasm")), format!("./{name}.js"));
    let mut options = Options::new(&input);
    options.output_dir = parts;
    options.main_out_path = &first;
    options.main_module = &script;
    options.target.web();
    transform(options)?;
    Ok(first)
}
