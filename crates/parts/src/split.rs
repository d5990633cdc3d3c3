//! Splits the page's WebAssembly into parts.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use wasm_split_cli_support::{Options, transform};

use crate::{Result, option, variable};

/// Writes the parts to the folder `parts` beside the result. Then it passes the first part to the real wasm-bindgen,
/// which the variable `WASM_BINDGEN` names.
pub fn run(mut arguments: Vec<String>) -> Result<()> {
    let [folder, name] =
        ["--out-dir=", "--out-name="].map(|name| option(&arguments, name).map(str::to_owned));
    let whole = arguments.iter_mut().find(|one| one.ends_with(".wasm"));
    // If Trunk only asks for the version, there is nothing to split.
    if let (Some(whole), Some(folder), Some(name)) = (whole, folder, name) {
        let parts = PathBuf::from(folder).join("parts");
        if parts.is_dir() {
            fs::remove_dir_all(&parts)?;
        }
        let input = fs::read(&*whole)?;
        let (first, script) = (parts.join(format!("{name}.wasm")), format!("./{name}.js"));
        let mut options = Options::new(&input);
        options.output_dir = &parts;
        options.main_out_path = &first;
        options.main_module = &script;
        options.target.web();
        transform(options)?;
        *whole = first.to_string_lossy().into_owned();
        // The other parts call the first one by the names that the linker gave.
        arguments.push("--keep-lld-exports".to_owned());
    }
    crate::run(Command::new(variable("WASM_BINDGEN")?).args(arguments))
}
