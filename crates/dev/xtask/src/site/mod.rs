//! The built site, and how much its first page loads.

pub mod dist;
pub mod editor;
mod offline;
mod one_file;
mod parts;
pub mod pictures;
pub mod platforms;
mod posters;
mod scorm;
pub mod serve;
pub mod stand_ins;
mod styles;

use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

use flate2::Compression;
use flate2::write::GzEncoder;

use self::stand_ins::StandIns;
use crate::project::Project;
use crate::shell::{self, Finished};

/// The stages in which a page loads. Each one includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Until {
    /// There is something to see.
    Seen,
    /// A slider or a mode changes the picture.
    Played,
    /// Everything that the page ever loads is there, by itself or when a visitor asks for it.
    Asked,
}

/// The largest allowed size for each stage, compressed. A thousand bytes are a kB.
///
/// Each release sets them about 5 % above its sizes: see `docs/adr/0004-the-size-of-the-page.md`.
pub const BUDGET: [(Until, &str, usize); 3] = [
    (Until::Seen, "until it is seen", 35_100),
    (Until::Played, "until a slider answers", 1_189_000),
    (Until::Asked, "with what is asked for", 3_228_000),
];

/// Builds the site into `dist/`, with its program in parts.
pub fn build(project: &Project, hear: impl FnMut(&str)) -> Finished {
    let dist = project.dist();
    let mut finished = match StandIns::Splitting.build(project) {
        Ok(()) => {
            let mut command = trunk(project, &["build", "--release"], &dist, StandIns::Splitting);
            parts::prepare(&mut command);
            shell::run(command, hear)
        }
        Err(why) => Finished {
            ok: false,
            output: why,
        },
    };
    if finished.ok
        && let Err(why) = parts::finish(project, &dist)
    {
        finished.ok = false;
        finished.output.push_str(&why);
    }
    finished
}

/// The command that builds the site into `dist`, or serves it. `verb` begins with `build` or `serve`, and says how the
/// program is compiled. The stand-ins must be built before it runs.
fn trunk(project: &Project, verb: &[&str], dist: &Path, stand_ins: StandIns) -> Command {
    let mut command = project.command("trunk");
    command.envs(stand_ins.variables(project));
    command.args(verb).arg("--dist").arg(dist);
    // Trunk reads this variable as a boolean, and refuses any value except `true` and `false`.
    command.env_remove("NO_COLOR");
    // The compiler's message is enough. The stack of Trunk's own calls does not help.
    command.env("RUST_BACKTRACE", "0");
    command
}

/// One file that the first page loads.
pub struct Loaded {
    /// Its path in the site.
    pub path: String,
    /// The stage that needs it.
    pub until: Until,
    /// Its size.
    pub raw_bytes: usize,
    /// Its size as gzip sends it.
    pub gzip_bytes: usize,
}

/// Everything that the page loads, by stage, with the largest files first.
///
/// These are the files that `index.html` names, and those that a named text names. Other files do not count.
///
/// # Errors
/// If there is no site.
pub fn loaded(dist: &Path) -> Result<Vec<Loaded>, String> {
    let start = "index.html".to_owned();
    let mut files = files_of(dist)?;
    // The first file is only for browsers in which the page can't start, so the page never loads it. The second one
    // keeps the site for later visits, when everything is there.
    files.remove(one_file::NAME);
    files.remove(offline::NAME);
    if !files.contains(&start) {
        return Err(format!("there is no site in {}", dist.display()));
    }
    let mut seen = BTreeSet::from([start.clone()]);
    let mut waiting = vec![start];
    let mut loaded = Vec::new();
    while let Some(path) = waiting.pop() {
        let content = fs::read(dist.join(&path)).map_err(|error| format!("{path}: {error}"))?;
        if is_text(&path) {
            let text = String::from_utf8_lossy(&content);
            for named in files.iter().filter(|file| text.contains(name_of(file))) {
                if seen.insert(named.clone()) {
                    waiting.push(named.clone());
                }
            }
        }
        loaded.push(Loaded {
            until: until(&path),
            raw_bytes: content.len(),
            gzip_bytes: gzip_bytes(&content),
            path,
        });
    }
    loaded.sort_by(|a, b| {
        let by_size = b.gzip_bytes.cmp(&a.gzip_bytes);
        a.until
            .cmp(&b.until)
            .then(by_size)
            .then(a.path.cmp(&b.path))
    });
    Ok(loaded)
}

/// The stage that needs a file. The later parts have a folder of their own.
fn until(path: &str) -> Until {
    match path {
        "figure.css" => Until::Asked,
        // A browser loads it, but does not wait for it.
        _ if path.starts_with("print-") => Until::Played,
        _ if path.contains('/') && !path.ends_with("/parts.js") => Until::Asked,
        _ if path.ends_with(".html") || path.ends_with(".css") => Until::Seen,
        _ => Until::Played,
    }
}

/// The size of everything up to a stage, raw and compressed.
pub fn total(loaded: &[Loaded], until: Until) -> (usize, usize) {
    let waited_for = loaded.iter().filter(|file| file.until <= until);
    waited_for.fold((0, 0), |(raw, gzip), file| {
        (raw + file.raw_bytes, gzip + file.gzip_bytes)
    })
}

/// Whether every stage is within its limit.
pub fn keeps_to_budget(loaded: &[Loaded]) -> bool {
    let mut all = BUDGET.iter();
    all.all(|(until, _, bytes)| total(loaded, *until).1 <= *bytes)
}

/// A table of the files, followed by the size of each stage and its limit.
pub fn table(loaded: &[Loaded]) -> String {
    let mut table = format!("{:<40} {:>9} {:>9} {:>9}\n", "kB", "raw", "gzip", "budget");
    let mut row = |what: &str, raw: usize, gzip: usize, budget: String| {
        let (raw, gzip) = (kb(raw), kb(gzip));
        table.push_str(&format!("{what:<40} {raw:>9} {gzip:>9} {budget:>9}\n"));
    };
    for file in loaded {
        row(&file.path, file.raw_bytes, file.gzip_bytes, String::new());
    }
    for (until, what, bytes) in BUDGET {
        let (raw, gzip) = total(loaded, until);
        row(what, raw, gzip, kb(bytes));
    }
    table
}

/// Bytes in kB, to a tenth.
pub fn kb(bytes: usize) -> String {
    format!("{}.{}", bytes / 1000, bytes % 1000 / 100)
}

/// All files of a site, by their paths in it.
///
/// # Errors
/// If a folder can't be read.
pub fn files_of(dist: &Path) -> Result<BTreeSet<String>, String> {
    let mut files = BTreeSet::new();
    let mut folders = vec![dist.to_owned()];
    while let Some(folder) = folders.pop() {
        let entries =
            fs::read_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        for path in entries.filter_map(|entry| Some(entry.ok()?.path())) {
            if path.is_dir() {
                folders.push(path);
            } else if let Ok(inside) = path.strip_prefix(dist) {
                files.insert(inside.to_string_lossy().replace('\\', "/"));
            }
        }
    }
    Ok(files)
}

/// Whether a path from [`files_of`] is Rust that we wrote. The fuzzer's builds leave generated files under `crates`.
pub fn is_rust_source(path: &str) -> bool {
    path.ends_with(".rs") && !path.starts_with("fuzz/target/")
}

fn is_text(path: &str) -> bool {
    [".html", ".js", ".mjs", ".css"]
        .iter()
        .any(|end| path.ends_with(end))
}

fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn gzip_bytes(content: &[u8]) -> usize {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder
        .write_all(content)
        .and_then(|()| encoder.finish())
        .expect("writing to memory does not fail")
        .len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_the_first_page_names_is_counted() {
        let dist = std::env::temp_dir().join(format!("replicascope-site-{}", std::process::id()));
        for folder in ["embed", "web-1"] {
            fs::create_dir_all(dist.join(folder)).unwrap();
        }
        for (path, content) in [
            ("index.html", "<script src=./boot.js data-js=./web-1.js>"),
            ("boot.js", "start"),
            (
                "web-1.js",
                "new URL('web-1_bg.wasm'); import './web-1/parts.js'",
            ),
            ("web-1/parts.js", "fetch('./split_tools.wasm')"),
            ("web-1/split_tools.wasm", "\0asm"),
            ("web-1_bg.wasm", "\0asm"),
            ("embed/other.js", "nobody asks for it"),
        ] {
            fs::write(dist.join(path), content).unwrap();
        }
        let loaded = loaded(&dist).unwrap();
        fs::remove_dir_all(&dist).unwrap();

        let paths = |until| {
            let files = loaded.iter().filter(move |file| file.until == until);
            files
                .map(|file| file.path.as_str())
                .collect::<BTreeSet<_>>()
        };
        assert_eq!(paths(Until::Seen), BTreeSet::from(["index.html"]));
        let played = ["boot.js", "web-1.js", "web-1/parts.js", "web-1_bg.wasm"];
        assert_eq!(paths(Until::Played), BTreeSet::from(played));
        assert_eq!(
            paths(Until::Asked),
            BTreeSet::from(["web-1/split_tools.wasm"])
        );
    }

    #[test]
    fn trunk_watches_every_crate_and_file_of_the_page() {
        let project = Project::find();
        let read = |path: &str| fs::read_to_string(project.root().join(path)).unwrap();
        let settings = read("Trunk.toml");
        let list = settings
            .split("watch = [")
            .nth(1)
            .unwrap()
            .split(']')
            .next()
            .unwrap();
        let watched: Vec<&str> = list.split('"').skip(1).step_by(2).collect();
        for path in &watched {
            assert!(project.root().join(path).exists(), "{path}");
        }

        let page = read("index.html");
        let links = page.lines().filter(|line| line.contains("data-trunk"));
        let mut needed: Vec<String> = links
            .map(|link| {
                link.split("href=\"")
                    .nth(1)
                    .unwrap()
                    .split('"')
                    .next()
                    .unwrap()
                    .to_owned()
            })
            .collect();
        let mut cargo = project.command("cargo");
        cargo.args(["metadata", "--no-deps", "--offline", "--format-version=1"]);
        let metadata: serde_json::Value =
            serde_json::from_str(&shell::ask(&mut cargo).unwrap()).unwrap();
        let packages = metadata["packages"].as_array().unwrap();
        let mut waiting = vec!["web"];
        while let Some(name) = waiting.pop() {
            let package = packages
                .iter()
                .find(|package| package["name"] == name)
                .unwrap();
            for used in package["dependencies"].as_array().unwrap() {
                if used["kind"].is_null() && used["path"].is_string() {
                    let name = used["name"].as_str().unwrap();
                    needed.push(format!("crates/{name}"));
                    waiting.push(name);
                }
            }
        }
        assert!(needed.contains(&"crates/history".to_owned()));
        for path in needed {
            let is_watched = watched
                .iter()
                .any(|folder| Path::new(&path).starts_with(folder));
            assert!(is_watched, "Trunk.toml does not watch {path}");
        }
    }

    #[test]
    fn a_kb_is_a_thousand_bytes() {
        assert_eq!(kb(214_960), "214.9");
        assert_eq!(kb(99), "0.0");
    }
}
