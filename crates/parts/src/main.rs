//! Runs instead of `wasm-bindgen` when the site is built, and splits the page's WebAssembly into parts.
//!
//! This has to happen between the compiler and wasm-bindgen, and Trunk has no step there. So Trunk finds a copy of this
//! program under the name wasm-bindgen. The program writes the parts to the folder `parts` beside the result, and
//! passes the first part to the real wasm-bindgen, which the variable `WASM_BINDGEN` names. `cargo xtask` prepares
//! this, and puts the other parts into the site: see `crates/xtask/src/site/parts.rs`.

use std::error::Error;
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::{env, fs};

use wasm_split_cli_support::{Options, transform};

fn main() -> ExitCode {
    match run() {
        Ok(code) => code,
        Err(error) => {
            eprintln!("can't split the WebAssembly: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<ExitCode, Box<dyn Error>> {
    let real = env::var_os("WASM_BINDGEN").ok_or("the variable WASM_BINDGEN is not set")?;
    let mut arguments: Vec<String> = env::args().skip(1).collect();
    let option = |name: &str| {
        let mut values = arguments.iter().filter_map(|one| one.strip_prefix(name));
        values.next_back().map(str::to_owned)
    };
    let (folder, name) = (option("--out-dir="), option("--out-name="));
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
    let status = Command::new(real).args(arguments).status()?;
    Ok(match status.success() {
        true => ExitCode::SUCCESS,
        false => ExitCode::FAILURE,
    })
}
