//! The folders and programs of the project.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::system::OperatingSystem;

/// Where the project's own tools are.
const OWN_FOLDERS: [&str; 4] = [
    "target/tools/bin",
    "target/conda/trunk/bin",
    "target/conda/binaryen/bin",
    "web/node_modules/.bin",
];

/// Where they are on Windows, too. There, conda has another folder. And `.bin` has only `esbuild.cmd`, which [`Command`]
/// does not find, and which could not take our long arguments. The program itself is in a package for each processor.
const OWN_FOLDERS_ON_WINDOWS: [&str; 5] = [
    "target/conda/trunk/Library/bin",
    "target/conda/binaryen/Library/bin",
    "web/node_modules/@esbuild/win32-arm64",
    "web/node_modules/@esbuild/win32-ia32",
    "web/node_modules/@esbuild/win32-x64",
];

/// The working tree that this program belongs to.
pub struct Project {
    root: PathBuf,
    path: OsString,
    system: OperatingSystem,
}

impl Project {
    /// Finds the working tree from the folder of this program's package, which Cargo gives.
    pub fn find() -> Self {
        let package = env::var_os("CARGO_MANIFEST_DIR")
            .map_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")), PathBuf::from);
        let root = package
            .ancestors()
            .nth(3)
            .expect("this package is three folders below the root")
            .to_owned();
        let path = search_path(&root);
        let system = OperatingSystem::current();
        Self { root, path, system }
    }

    /// The same tree, as if it were on another system.
    #[cfg(test)]
    pub fn on(system: OperatingSystem) -> Self {
        Self {
            system,
            ..Self::find()
        }
    }

    /// The system that the tree is on.
    pub fn system(&self) -> OperatingSystem {
        self.system
    }

    /// The root of the tree.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The folder of the built site, as a static host gets it.
    pub fn dist(&self) -> PathBuf {
        self.root.join("dist")
    }

    /// The folder from which npm installs, and into which it does.
    pub fn npm(&self) -> PathBuf {
        self.root.join("web")
    }

    /// The folder of the tests in a browser.
    pub fn browser_tests(&self) -> PathBuf {
        self.root.join("web/e2e")
    }

    /// The folder for tools from crates.io.
    pub fn own_tools(&self) -> PathBuf {
        self.root.join("target/tools")
    }

    /// The folder for a package from conda-forge. Each has its own, because an installation empties its folder.
    pub fn conda_tools(&self, package: &str) -> PathBuf {
        self.root.join("target/conda").join(package)
    }

    /// Where pip installs Python's packages.
    pub fn python_packages(&self) -> PathBuf {
        self.root.join("target/python")
    }

    /// The folder for reports that are needed if something fails.
    pub fn logs(&self) -> PathBuf {
        self.root.join("target/xtask")
    }

    /// The folder in which Cargo builds.
    pub fn target(&self) -> PathBuf {
        let named = env::var_os("CARGO_TARGET_DIR");
        self.root.join(named.unwrap_or_else(|| "target".into()))
    }

    /// A program of this workspace as Cargo builds it; `debug` is the folder of the profile `dev`.
    pub fn built(&self, profile: &str, program: &str) -> PathBuf {
        let name = format!("{program}{}", env::consts::EXE_SUFFIX);
        self.target().join(profile).join(name)
    }

    /// A command that runs at the root and finds the project's tools first.
    pub fn command(&self, program: &str) -> Command {
        let program = match (self.system, program) {
            (OperatingSystem::Windows, "npm") => "npm.cmd",
            // There, `python3` often only leads to Microsoft's store.
            (OperatingSystem::Windows, "python3") => "python",
            (_, other) => other,
        };
        let mut command = Command::new(program);
        command.current_dir(&self.root).env("PATH", &self.path);
        command
    }

    /// The search path for programs, with this folder first.
    pub fn path_after(&self, folder: &Path) -> OsString {
        let folders = env::split_paths(&self.path);
        let all = std::iter::once(folder.to_owned()).chain(folders);
        env::join_paths(all).expect("a folder of the search path can stand in one")
    }

    /// The first of these programs that is found. A name needs no `.exe`.
    pub fn find_program(&self, names: &[&str]) -> Option<PathBuf> {
        self.find_programs(names).next()
    }

    /// Each of these programs in each folder that has it, in their order.
    pub fn find_programs(&self, names: &[&str]) -> impl Iterator<Item = PathBuf> {
        files_in(env::split_paths(&self.path).collect(), names)
    }

    /// Like `find_programs`, but also in the system's folders for programs that are not on the search path.
    pub fn find_installed(&self, names: &[&str]) -> impl Iterator<Item = PathBuf> {
        let variable = |name: &str| env::var_os(name).map(PathBuf::from);
        let folders = env::split_paths(&self.path).chain(self.system.program_folders(variable));
        files_in(folders.collect(), names)
    }
}

fn files_in(folders: Vec<PathBuf>, names: &[&str]) -> impl Iterator<Item = PathBuf> {
    let in_folders = move |name: &&str| {
        let name = format!("{name}{}", env::consts::EXE_SUFFIX);
        Vec::from_iter(folders.iter().map(|folder| folder.join(&name)))
    };
    names
        .iter()
        .flat_map(in_folders)
        .filter(|path| path.is_file())
}

/// The folder in which Cargo keeps what it fetches and installs.
pub fn cargo_home() -> PathBuf {
    env::var_os("CARGO_HOME")
        .map(PathBuf::from)
        .or_else(|| env::home_dir().map(|home| home.join(".cargo")))
        .unwrap_or_else(|| ".cargo".into())
}

// The project's own tools, then Cargo's, then the machine's.
fn search_path(root: &Path) -> OsString {
    let own = OWN_FOLDERS
        .iter()
        .chain(OWN_FOLDERS_ON_WINDOWS.iter().filter(|_| cfg!(windows)));
    let mut folders: Vec<PathBuf> = own.map(|folder| root.join(folder)).collect();
    folders.push(cargo_home().join("bin"));
    folders.extend(env::split_paths(&env::var_os("PATH").unwrap_or_default()));
    env::join_paths(folders).expect("a folder of the search path can stand in one")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_have_the_names_of_their_system() {
        let names = |system| {
            ["npm", "python3"]
                .map(|name| Project::on(system).command(name).get_program().to_owned())
        };
        assert_eq!(names(OperatingSystem::Windows), ["npm.cmd", "python"]);
        assert_eq!(names(OperatingSystem::MacOs), ["npm", "python3"]);
    }

    #[test]
    fn esbuild_is_looked_for_in_each_of_its_packages_for_windows() {
        let lock = std::fs::read(crate::tools::npm_lock(&Project::find())).unwrap();
        let lock: serde_json::Value = serde_json::from_slice(&lock).unwrap();
        let packages = lock["packages"].as_object().unwrap().keys();
        let for_windows = packages.filter(|name| name.contains("@esbuild/win32-"));
        let folders: Vec<String> = for_windows.map(|name| format!("web/{name}")).collect();
        assert_eq!(folders, OWN_FOLDERS_ON_WINDOWS[2..]);
    }
}
