//! Puts `crates/dev/wasm_splitter` in the place of wasm-bindgen and wasm-opt, so that Trunk runs it.

use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use super::parts::run;
use crate::project::Project;
use crate::tools::WASM_OPT;

/// A command of Cargo for that crate, such as `build`. The crate has a folder of its own, so that the page's build does
/// not wait for Cargo's lock while the tests are built.
pub fn cargo(project: &Project, verb: &str) -> Command {
    let mut command = project.command("cargo");
    command.args([verb, "--package", "wasm_splitter", "--target-dir"]);
    command.arg(folder(project));
    command
}

/// The two builds of that crate.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum StandIns {
    /// For `serve`: the page stays in one piece.
    Plain,
    /// For the release site.
    Splitting,
}

impl StandIns {
    /// Builds the crate, and copies its program to the names of the tools.
    ///
    /// # Errors
    /// If it can't be built or copied.
    pub fn build(self, project: &Project) -> Result<(), String> {
        let mut build = cargo(project, "build");
        build.args((self == Self::Plain).then_some("--no-default-features"));
        run(build)?;
        let built = folder(project).join(format!("debug/wasm_splitter{EXE_SUFFIX}"));
        for tool in ["wasm-bindgen", "wasm-opt"] {
            let stand_in = self.copies(project).join(format!("{tool}{EXE_SUFFIX}"));
            // A server may be running the old copy. Then that can be removed, but not written to.
            let _ = fs::remove_file(&stand_in);
            fs::create_dir_all(self.copies(project))
                .and_then(|()| fs::copy(&built, &stand_in))
                .map_err(|error| format!("{}: {error}", stand_in.display()))?;
        }
        Ok(())
    }

    /// The variables with which a command finds the copies, and they find the real wasm-opt.
    pub fn variables(self, project: &Project) -> [(&'static str, PathBuf); 3] {
        let from_npm = project.npm().join("node_modules/binaryen/bin/wasm-opt");
        [
            ("PATH", project.path_after(&self.copies(project)).into()),
            ("WASM_OPT", WASM_OPT.program(project).unwrap_or(from_npm)),
            ("WASM_OPT_RESULTS", folder(project).join("shrunk")),
        ]
    }

    /// Each build has its own folder of copies, so that the site can be built while a server runs.
    fn copies(self, project: &Project) -> PathBuf {
        folder(project).join(match self {
            Self::Plain => "plain",
            Self::Splitting => "splitting",
        })
    }
}

fn folder(project: &Project) -> PathBuf {
    project.target().join("parts")
}
