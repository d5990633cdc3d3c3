//! The work of wasm-bindgen: writes the script between the page and its WebAssembly.

use std::path::{Path, PathBuf};
use std::{env, fs};

use wasm_bindgen_cli_support::Bindgen;
use wasm_split_cli_support::{Options, transform};

use crate::{Result, option};

/// If the variable `IN_PARTS` is set, the WebAssembly is split first, and the script is for its first part.
pub fn run(arguments: &[String]) -> Result<()> {
    let [folder, name] = ["--out-dir=", "--out-name="].map(|name| option(arguments, name));
    let whole = arguments.iter().find(|one| one.ends_with(".wasm"));
    let (Some(whole), Some(folder), Some(name)) = (whole, folder, name) else {
        return Err(format!("{arguments:?} lacks the file, --out-dir= or --out-name=").into());
    };
    let is_in_parts = env::var_os("IN_PARTS").is_some();
    let first = match is_in_parts {
        true => split(whole.as_ref(), &Path::new(folder).join("parts"), name)?,
        false => PathBuf::from(whole),
    };
    let mut bindgen = Bindgen::new();
    bindgen.web(true)?.input_path(first).out_name(name);
    bindgen.typescript(false).omit_default_module_path(false);
    // The other parts call the first one by the names that the linker gave.
    Ok(bindgen.keep_lld_exports(is_in_parts).generate(folder)?)
}

/// Writes the parts into their folder, and returns the path of the first.
fn split(whole: &Path, parts: &Path, name: &str) -> Result<PathBuf> {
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
