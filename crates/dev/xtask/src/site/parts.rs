//! The page's program in parts. The first part is the playground, and the others are loaded later.
//!
//! Trunk does not know about parts. So the stand-in for wasm-bindgen splits the program that [`prepare`] asks for. Then
//! [`finish`] copies the parts into a folder of the site that is named after the build. Parts of two builds don't fit
//! together, and a cache might mix them.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;
use std::{fs, thread};

use super::stand_ins::StandIns;
use super::{offline, one_file, posters, scorm, styles};
use crate::project::{Project, cargo_home};
use crate::shell;

/// The name of the script that loads the parts, before it is in the site.
const LOADER: &str = "__wasm_split.js";

/// How that script starts a part. It works only if the server knows the type of `.wasm`, so `web/js/page/part.js` replaces it.
const STREAMING: &str = "WebAssembly.instantiateStreaming(";

/// What wasm-opt does to a part. The first kilobyte of memory is the far end of the stack, which is not used.
/// `index.html` has the same options for the first part.
const PASSES: &str =
    "-Oz --low-memory-unused --reorder-functions-by-name --strip-producers --strip-target-features";

/// Changes a command of Trunk so that it builds the page in parts.
pub fn prepare(trunk: &mut Command) {
    trunk.args(["--features", "parts"]);
    // The relocations show which part needs what.
    let relocations = "-Clink-arg=--emit-relocs";
    // If the program panics, it names its source files. This removes their folder on this machine.
    // Cargo splits the flags at spaces, so a folder such as `C:\Users\Ada Lovelace` has to stay.
    let sources = format!("--remap-path-prefix={}=cargo", cargo_home().display());
    let sources = if sources.contains(' ') { "" } else { &sources };
    let flags = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS";
    trunk.env(flags, format!("{relocations} {sources}"));
}

/// Copies the later parts into a site that Trunk has just built.
///
/// # Errors
/// If a file can't be read or written, or the parts can't be made smaller.
pub fn finish(project: &Project, dist: &Path) -> Result<(), String> {
    let parts = project.target().join("wasm-bindgen/release/parts");
    let name = name_after_build(dist, &parts)?;
    let (script, folder) = (format!("{name}.js"), dist.join(name));
    let start_part = project.root().join("web/js/page/part.js");
    let start_part = fs::read_to_string(&start_part)
        .map_err(|error| format!("{}: {error}", start_part.display()))?;
    write(&folder, &parts, dist, &script, &start_part)?;
    shrink_all(project, wasm_in(&folder)?)?;
    // Trunk leaves the scripts that it only copies as they are.
    let mut small = minifier(project, dist);
    small.arg("--define:globalThis.IS_BUILT=true");
    let program = dist.join(script.replace(".js", "_bg.wasm"));
    let program =
        fs::metadata(&program).map_err(|error| format!("{}: {error}", program.display()))?;
    small.arg(format!(
        "--define:globalThis.PROGRAM_BYTES={}",
        program.len()
    ));
    let scripts = [
        &script,
        "boot.js",
        "recording.js",
        "chips.js",
        "docs.js",
        "learn.js",
        "worker.js",
        "replica-scope.js",
    ];
    small.args(scripts.map(|name| dist.join(name)));
    run(small)?;
    posters::write(dist)?;
    let figure_styles = styles::join(dist)?;
    scorm::write(project, dist, &figure_styles)?;
    // Only now, because the step above reads the loader as the splitter wrote it.
    let mut small = minifier(project, &folder);
    small.arg(folder.join("parts.js"));
    run(small)?;
    one_file::write(project, dist, &script)?;
    offline::write(project, dist)
}

/// A command that minifies in place the scripts of `folder` that are added as arguments.
fn minifier(project: &Project, folder: &Path) -> Command {
    let mut esbuild = project.command("esbuild");
    esbuild.args(["--minify", "--allow-overwrite", "--log-level=warning"]);
    esbuild.arg(format!("--outdir={}", folder.display()));
    esbuild
}

/// Makes the parts smaller, on all cores. The largest ones go first, so that no core is left alone with one at the end.
fn shrink_all(project: &Project, mut parts: Vec<PathBuf>) -> Result<(), String> {
    parts.sort_by_cached_key(|part| fs::metadata(part).map_or(0, |file| file.len()));
    let parts = Mutex::new(parts);
    let next = || parts.lock().expect("no thread panics").pop();
    let variables = StandIns::Splitting.variables(project);
    let shrink = |part: PathBuf| {
        let mut small = project.command("wasm-opt");
        small.envs(variables.clone()).args(PASSES.split(' '));
        small.arg(format!("--output={}", part.display())).arg(part);
        run(small)
    };
    let work = || std::iter::from_fn(next).try_for_each(shrink);
    let cores = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        threads
            .into_iter()
            .try_for_each(|thread| thread.join().expect("no thread panics"))
    })
}

pub(super) fn run(command: Command) -> Result<(), String> {
    let finished = shell::run(command, |_| {});
    if finished.ok {
        Ok(())
    } else {
        Err(finished.output)
    }
}

/// Writes the loader and the parts into their folder. It also tells the page's script where the loader is, and the
/// loader where that script is. `start_part` is added to the loader.
fn write(
    folder: &Path,
    parts: &Path,
    dist: &Path,
    script: &str,
    start_part: &str,
) -> Result<(), String> {
    let failed = |path: &Path, error| format!("{}: {error}", path.display());
    fs::create_dir_all(folder).map_err(|error| failed(folder, error))?;
    let edit = |from: &Path, to: &Path, old: &str, new: &str| {
        let text = fs::read_to_string(from).map_err(|error| failed(from, error))?;
        if !text.contains(old) {
            return Err(format!("{}: there is no {old}", from.display()));
        }
        fs::write(to, text.replace(old, new)).map_err(|error| failed(to, error))
    };
    let page = dist.join(script);
    let name = script.trim_end_matches(".js");
    // Trunk has minified the script.
    let (old, new) = (
        format!("from\"./{LOADER}\""),
        format!("from\"./{name}/parts.js\""),
    );
    edit(&page, &page, &old, &new)?;
    let loader = folder.join("parts.js");
    let to_page = format!("\"../{script}\"");
    edit(&parts.join(LOADER), &loader, "\"./web.js\"", &to_page)?;
    edit(&loader, &loader, STREAMING, "startPart(")?;
    let text = fs::read_to_string(&loader).map_err(|error| failed(&loader, error))?;
    fs::write(&loader, text + start_part).map_err(|error| failed(&loader, error))?;
    for part in wasm_in(parts)? {
        let name = part.file_name().unwrap_or_default();
        // The first part comes from wasm-bindgen, and is already in the site.
        if name != "web.wasm" {
            fs::copy(&part, folder.join(name)).map_err(|error| failed(&part, error))?;
        }
    }
    Ok(())
}

/// Gives the page's script and its WebAssembly one name, such as `web-0123456789abcdef`, and returns it.
///
/// Trunk names each of them after its own content, and knows nothing of the later parts. This name changes with any of them.
fn name_after_build(dist: &Path, parts: &Path) -> Result<String, String> {
    let failed = |path: &Path, error| format!("{}: {error}", path.display());
    let endings = [".js", "_bg.wasm"];
    let old_names = [
        program_file(dist, endings[0])?,
        program_file(dist, endings[1])?,
    ];
    let mut hasher = DefaultHasher::new();
    old_names.hash(&mut hasher);
    let mut parts = wasm_in(parts)?;
    parts.sort();
    for part in parts {
        fs::read(&part)
            .map_err(|error| failed(&part, error))?
            .hash(&mut hasher);
    }
    let name = format!("web-{:016x}", hasher.finish());
    let page = dist.join("index.html");
    let mut html = fs::read_to_string(&page).map_err(|error| failed(&page, error))?;
    for (old, ending) in old_names.iter().zip(endings) {
        let new = format!("{name}{ending}");
        html = html.replace(old, &new);
        fs::rename(dist.join(old), dist.join(new))
            .map_err(|error| failed(&dist.join(old), error))?;
    }
    fs::write(&page, html).map_err(|error| failed(&page, error))?;
    Ok(name)
}

/// The file of the page's program that has this ending.
fn program_file(dist: &Path, ending: &str) -> Result<String, String> {
    let entries = fs::read_dir(dist).map_err(|error| format!("{}: {error}", dist.display()))?;
    let mut names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let name = names.find(|name| name.starts_with("web-") && name.ends_with(ending));
    name.ok_or_else(|| format!("{} has no file web-*{ending}", dist.display()))
}

fn wasm_in(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let entries = fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path()));
    Ok(paths
        .filter(|path| {
            path.extension()
                .is_some_and(|extension| extension == "wasm")
        })
        .collect())
}
