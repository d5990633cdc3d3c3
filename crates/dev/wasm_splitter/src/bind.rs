//! The work of wasm-bindgen: writes the script between the page and its WebAssembly.

use std::path::Path;

use wasm_bindgen_cli_support::Bindgen;

use crate::{Result, option};

/// With the feature `split`, the WebAssembly is split first, and the script is for its first part.
pub fn run(arguments: &[String]) -> Result<()> {
    let [folder, name] = ["--out-dir=", "--out-name="].map(|name| option(arguments, name));
    let input = arguments.iter().find(|one| one.ends_with(".wasm"));
    let (Some(input), Some(folder), Some(name)) = (input, folder, name) else {
        return Err(format!("{arguments:?} lacks the file, --out-dir= or --out-name=").into());
    };
    let (input, folder) = (Path::new(input), Path::new(folder));
    #[cfg(feature = "split")]
    let input = crate::split::run(input, &folder.join("parts"), name)?;
    let mut bindgen = Bindgen::new();
    bindgen.web(true)?.input_path(input).out_name(name);
    bindgen.typescript(false).omit_default_module_path(false);
    // The other parts call the first one by the names that the linker gave.
    Ok(bindgen
        .keep_lld_exports(cfg!(feature = "split"))
        .generate(folder)?)
}
