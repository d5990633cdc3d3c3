//! The tools that the machine needs, as data, and a check whether they are installed.

use std::path::PathBuf;

use crate::project::Project;
use crate::system::OperatingSystem;
use crate::{shell, snap};

/// A tool that has to be on the machine.
pub struct Tool {
    /// Its name.
    pub name: &'static str,
    /// Roughly how long it takes to install, on two cores.
    pub takes: &'static str,
    /// How to find and install it.
    pub kind: ToolSource,
}

/// How to find and install a tool.
pub enum ToolSource {
    /// A program that the machine has to have already.
    Given {
        /// Its name.
        program: &'static str,
        /// The lowest version that is new enough: its major and its minor number.
        version_min: (u32, u32),
        /// What to do if it is missing.
        remedy: &'static str,
    },
    /// A component of the Rust toolchain.
    Component {
        /// The program that it installs.
        program: &'static str,
    },
    /// A platform that Rust compiles for.
    Target,
    /// A program from crates.io.
    Crate {
        /// The program that the crate builds.
        program: &'static str,
        /// The version to install.
        version: &'static str,
        /// Whether a newer one will do, if it is installed.
        or_newer: bool,
        /// More arguments for `cargo install`.
        arguments: &'static [&'static str],
        /// More options for the C compiler.
        c_flags: &'static str,
        /// Whether conda-forge has it, too.
        conda: bool,
    },
    /// A native program that only saves time, because npm has a slower one. If the machine has none that is new enough,
    /// it is taken from conda-forge. If that fails too, it is not missed.
    Faster {
        /// The program in the package.
        program: &'static str,
        /// The version in conda-forge, and the lowest that is new enough.
        version: u32,
    },
    /// The packages of `web/package-lock.json`.
    Npm,
    /// The packages of `crates/dev/conformance/requirements.txt`.
    Pip,
    /// A program from the system's packages.
    Package {
        /// Its possible names, or its paths in the system's folders for programs. Earlier ones are preferred.
        programs: &'static [&'static str],
        /// The variable that may name another one.
        variable: Option<&'static str>,
        /// What `apt-get` has to install on a system. It is empty if `apt-get` can't help there.
        packages: fn(OperatingSystem) -> &'static [&'static str],
        /// What to do if there are no packages.
        remedy: &'static str,
    },
}

/// The only platform of the page.
pub const WASM: Tool = Tool {
    name: "wasm32-unknown-unknown",
    takes: "half a minute",
    kind: ToolSource::Target,
};

/// Formatting.
pub const RUSTFMT: Tool = Tool {
    name: "rustfmt",
    takes: "half a minute",
    kind: ToolSource::Component {
        program: "cargo-fmt",
    },
};

/// Lints.
pub const CLIPPY: Tool = Tool {
    name: "clippy",
    takes: "half a minute",
    kind: ToolSource::Component {
        program: "cargo-clippy",
    },
};

/// Builds the site. A release needs exactly this version, because `site::parts` edits what it writes.
pub const TRUNK: Tool = trunk(false);

/// Its features leave out the search for newer versions of itself.
const fn trunk(or_newer: bool) -> Tool {
    Tool {
        name: "trunk",
        takes: "3 to 6 minutes",
        kind: ToolSource::Crate {
            program: "trunk",
            version: "0.22.1",
            or_newer,
            arguments: &["--locked", "--no-default-features", "--features", "rustls"],
            // The AVX-512 code of its libdeflate has a target attribute that GCC 16 no longer knows. These leave that code out.
            c_flags: "-DLIBDEFLATE_ASSEMBLER_DOES_NOT_SUPPORT_AVX512VNNI -DLIBDEFLATE_ASSEMBLER_DOES_NOT_SUPPORT_VPCLMULQDQ",
            conda: true,
        },
    }
}

/// Makes the page's WebAssembly smaller, in a third of the time that npm's script takes.
pub const WASM_OPT: Tool = Tool {
    name: "binaryen",
    takes: "10 seconds",
    kind: ToolSource::Faster {
        program: "wasm-opt",
        version: 121,
    },
};

/// Runs npm's packages.
pub const NODE: Tool = Tool {
    name: "Node.js",
    takes: "",
    kind: ToolSource::Given {
        program: "node",
        version_min: (26, 0),
        remedy: "install Node.js 26 or newer, with npm: https://nodejs.org/",
    },
};

/// The editor, the tools of the site's build, and what the browser tests need.
pub const NPM: Tool = Tool {
    name: "npm packages",
    takes: "10 seconds",
    kind: ToolSource::Npm,
};

/// Runs the rig that measures real servers, and its checks.
pub const PYTHON: Tool = Tool {
    name: "python3",
    takes: "",
    kind: ToolSource::Given {
        program: "python3",
        version_min: (3, 11),
        remedy: "install Python 3.11 or newer, with pip: https://www.python.org/",
    },
};

/// The databases' clients, ruff and ty.
pub const PIP: Tool = Tool {
    name: "Python packages",
    takes: "15 seconds",
    kind: ToolSource::Pip,
};

/// The browser that runs all tests of the page.
pub const CHROMIUM: Tool = Tool {
    name: "chromium",
    takes: "half a minute",
    kind: ToolSource::Package {
        programs: &[
            "chromium-headless-shell",
            "chromium",
            "chromium-browser",
            "google-chrome-stable",
            "google-chrome",
            "Chromium.app/Contents/MacOS/Chromium",
            "Google Chrome.app/Contents/MacOS/Google Chrome",
            "Chromium/Application/chrome",
            "Google/Chrome/Application/chrome",
            "Microsoft/Edge/Application/msedge",
        ],
        variable: Some("CHROMIUM"),
        packages: |system| match system {
            // Some tests measure texts, which need the usual fonts.
            OperatingSystem::Debian => &["chromium-headless-shell", "fonts-noto-core"],
            _ => &[],
        },
        remedy: "install Chrome or Chromium (on Ubuntu: 'sudo snap install chromium'), or name one in the variable CHROMIUM",
    },
};

/// Firefox, for the tests that matter most in another browser.
pub const FIREFOX: Tool = Tool {
    name: "firefox",
    takes: "1 to 3 minutes",
    kind: ToolSource::Package {
        programs: &[
            "firefox-esr",
            "firefox",
            "Firefox.app/Contents/MacOS/firefox",
            "Mozilla Firefox/firefox",
        ],
        variable: Some("FIREFOX"),
        packages: |system| match system {
            OperatingSystem::Debian => &["firefox-esr"],
            _ => &[],
        },
        remedy: "install Firefox (on Ubuntu: 'sudo snap install firefox'), or name one in the variable FIREFOX",
    },
};

/// WebKit, Safari's engine, with the driver that the tests use.
pub const WEBKIT: Tool = Tool {
    name: "webkit",
    takes: "1 to 2 minutes",
    kind: ToolSource::Package {
        programs: &["WebKitWebDriver"],
        variable: None,
        packages: |system| match system {
            OperatingSystem::Ubuntu { year: 26.. } => &["webkitgtk-webdriver"],
            _ => with_apt(system, &["webkit2gtk-driver"]),
        },
        remedy: "install WebKitGTK's WebKitWebDriver, which only Linux has",
    },
};

/// A virtual screen for WebKit, if there is no real one.
pub const XVFB: Tool = Tool {
    name: "xvfb",
    takes: "half a minute",
    kind: ToolSource::Package {
        programs: &["xvfb-run"],
        variable: None,
        packages: |system| with_apt(system, &["xvfb", "xauth"]),
        remedy: "install Xvfb, with xvfb-run and xauth",
    },
};

/// The programs that translators use on PO files.
pub const GETTEXT: Tool = Tool {
    name: "gettext",
    takes: "10 seconds",
    kind: ToolSource::Package {
        programs: &["msgmerge"],
        variable: None,
        packages: |system| with_apt(system, &["gettext"]),
        remedy: "install GNU gettext, with msgfmt and msgmerge",
    },
};

/// What joins pictures of the page into the README's film.
pub const FFMPEG: Tool = Tool {
    name: "ffmpeg",
    takes: "half a minute",
    kind: ToolSource::Package {
        programs: &["ffmpeg"],
        variable: None,
        packages: |system| with_apt(system, &["ffmpeg"]),
        remedy: "install FFmpeg",
    },
};

/// The library of Moodle's cleaner.
pub const HTML_PURIFIER: Tool = Tool {
    name: "htmlpurifier",
    takes: "half a minute",
    kind: ToolSource::Package {
        programs: &["/usr/share/php/HTMLPurifier.auto.php"],
        variable: Some("HTML_PURIFIER"),
        packages: |system| with_apt(system, &["php-htmlpurifier"]),
        remedy: "get HTML Purifier, and name its HTMLPurifier.auto.php in the variable HTML_PURIFIER",
    },
};

/// The library of Canvas's cleaner.
pub const SANITIZE: Tool = Tool {
    name: "sanitize",
    takes: "half a minute",
    kind: ToolSource::Package {
        programs: &["/usr/share/doc/ruby-sanitize/copyright"],
        variable: Some("RUBY"),
        packages: |system| with_apt(system, &["ruby-sanitize"]),
        remedy: "install the gem sanitize, and name its Ruby in the variable RUBY",
    },
};

/// The tools that are needed to serve the page.
pub const FOR_THE_PAGE: &[&Tool] = &[&WASM, &trunk(true), &NODE, &NPM];

/// The tools that are needed to build the site.
pub const FOR_THE_SITE: &[&Tool] = &[&WASM, &TRUNK, &NODE, &NPM, &WASM_OPT];

/// Whether a tool is installed.
#[derive(Debug, PartialEq, Eq)]
pub enum Presence {
    /// It is, in a version that can be used.
    Ready,
    /// It is not.
    Missing,
    /// It is, but this version can't be used.
    Other(String),
}

impl Tool {
    /// Whether everything works without it, too.
    pub fn is_optional(&self) -> bool {
        matches!(self.kind, ToolSource::Faster { .. })
    }

    /// Looks for the tool. If a version is required, another one does not count.
    pub fn presence(&self, project: &Project) -> Presence {
        match &self.kind {
            ToolSource::Given {
                program,
                version_min,
                ..
            } => match version(project, program) {
                None => Presence::Missing,
                Some(found) if major_minor(&found) >= Some(*version_min) => Presence::Ready,
                Some(found) => Presence::Other(found),
            },
            ToolSource::Component { program } => present(version(project, program).is_some()),
            ToolSource::Target => {
                present(target_folder(project, self.name).is_some_and(|it| it.is_dir()))
            }
            ToolSource::Crate {
                program,
                version: wanted,
                or_newer,
                ..
            } => match version(project, program) {
                None => Presence::Missing,
                Some(found)
                    if found == *wanted || *or_newer && numbers(&found) > numbers(wanted) =>
                {
                    Presence::Ready
                }
                Some(found) => Presence::Other(found),
            },
            ToolSource::Npm | ToolSource::Pip => {
                present(self.lock(project).is_some_and(|lock| is_current(&lock)))
            }
            ToolSource::Package { .. } | ToolSource::Faster { .. } => {
                present(self.program(project).is_some())
            }
        }
    }

    /// For a list of packages: its file, and the place for a copy of the one that was last installed. If they are equal,
    /// there is nothing to install.
    pub fn lock(&self, project: &Project) -> Option<[PathBuf; 2]> {
        match self.kind {
            ToolSource::Npm => Some([
                npm_lock(project),
                project.npm().join("node_modules/.installed-from.json"),
            ]),
            ToolSource::Pip => Some([
                project.root().join(REQUIREMENTS),
                project.python_packages().join(".installed-from.txt"),
            ]),
            _ => None,
        }
    }

    /// The path of a package's program: the one that its variable names or, without that, the best one that is
    /// found.
    pub fn program(&self, project: &Project) -> Option<PathBuf> {
        match self.kind {
            ToolSource::Package {
                programs, variable, ..
            } => variable
                .and_then(std::env::var_os)
                .map(PathBuf::from)
                .or_else(|| snap::best_of(project.find_installed(programs))),
            ToolSource::Faster {
                program,
                version: lowest,
            } => project
                .find_programs(&[program])
                .filter(|path| !path.iter().any(|folder| folder == "node_modules"))
                .find(|path| {
                    let found = version(project, &path.to_string_lossy());
                    found.and_then(|found| major(&found)) >= Some(lowest)
                }),
            _ => None,
        }
    }
}

/// The Chromium for the tests.
pub fn browser(project: &Project) -> Option<PathBuf> {
    CHROMIUM.program(project)
}

/// The Rust that the lints and the budgets of size are made for.
pub const RUST_VERSION: &str = env!("CARGO_PKG_RUST_VERSION");

/// Whether the compiler is newer than [`RUST_VERSION`]. A release that only mends bugs does not count.
pub fn has_newer_rust(project: &Project) -> bool {
    version(project, "rustc").is_some_and(|found| is_newer_rust(&found))
}

fn is_newer_rust(version: &str) -> bool {
    major_minor(version) > major_minor(RUST_VERSION)
}

/// What pip installs, in exact versions.
pub const REQUIREMENTS: &str = "crates/dev/conformance/requirements.txt";

/// npm's lock file.
pub fn npm_lock(project: &Project) -> PathBuf {
    project.npm().join("package-lock.json")
}

// These packages, on the systems that have them under Debian's names.
fn with_apt(system: OperatingSystem, packages: &'static [&'static str]) -> &'static [&'static str] {
    match system {
        OperatingSystem::Debian | OperatingSystem::Ubuntu { .. } => packages,
        _ => &[],
    }
}

fn is_current([lock, installed]: &[PathBuf; 2]) -> bool {
    let installed = std::fs::read(installed).ok();
    installed.is_some() && installed == std::fs::read(lock).ok()
}

fn target_folder(project: &Project, target: &str) -> Option<PathBuf> {
    let mut command = project.command("rustc");
    command.args(["--print", "target-libdir", "--target", target]);
    shell::ask(&mut command).map(PathBuf::from)
}

// The first word of the program's answer that begins with a digit.
fn version(project: &Project, program: &str) -> Option<String> {
    let answer = shell::ask(project.command(program).arg("--version"))?;
    version_in(&answer)
}

fn version_in(answer: &str) -> Option<String> {
    answer
        .split_whitespace()
        .map(|word| word.trim_start_matches('v'))
        .find(|word| word.starts_with(|first: char| first.is_ascii_digit()))
        .map(str::to_owned)
}

// `[0, 22, 0]` for `0.22.0-beta.1`.
fn numbers(version: &str) -> Vec<u32> {
    version
        .split(['.', '-', '+'])
        .map_while(|number| number.parse().ok())
        .collect()
}

fn major(version: &str) -> Option<u32> {
    version.split('.').next()?.parse().ok()
}

fn major_minor(version: &str) -> Option<(u32, u32)> {
    Some((major(version)?, version.split('.').nth(1)?.parse().ok()?))
}

fn present(is: bool) -> Presence {
    if is {
        Presence::Ready
    } else {
        Presence::Missing
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn versions_are_found_in_what_programs_answer() {
        assert_eq!(version_in("trunk 0.21.14").as_deref(), Some("0.21.14"));
        assert_eq!(version_in("v20.20.2").as_deref(), Some("20.20.2"));
        assert_eq!(
            version_in("rustfmt 1.8.0-stable (59807616 2026-03-21)").as_deref(),
            Some("1.8.0-stable")
        );
        let of_binaryen = version_in("wasm-opt version 121 (version_121)");
        assert_eq!(of_binaryen.as_deref(), Some("121"));
        assert_eq!(version_in("no idea"), None);
        assert_eq!(major("20.20.2"), Some(20));
    }

    #[test]
    fn a_program_is_too_old_by_its_minor_version_too() {
        let presence = |version_min| {
            let kind = ToolSource::Given {
                program: "cargo",
                version_min,
                remedy: "",
            };
            Tool { kind, ..PYTHON }.presence(&Project::find())
        };
        assert_eq!(presence((1, 9)), Presence::Ready);
        assert_matches!(presence((1, 1000)), Presence::Other(_));
    }

    #[test]
    fn a_newer_program_from_crates_io_will_do_only_if_that_is_allowed() {
        let presence = |version, or_newer| {
            let kind = ToolSource::Crate {
                program: "cargo",
                version,
                or_newer,
                arguments: &[],
                c_flags: "",
                conda: false,
            };
            Tool { kind, ..TRUNK }.presence(&Project::find())
        };
        assert_eq!(presence("1.9.14", true), Presence::Ready);
        assert_matches!(presence("1.9.14", false), Presence::Other(_));
        assert_matches!(presence("1.1000.0", true), Presence::Other(_));
        assert_eq!(numbers("0.22.0-beta.1"), [0, 22, 0]);
    }

    #[test]
    fn only_a_later_minor_version_is_a_newer_rust() {
        assert!(!is_newer_rust(&format!("{RUST_VERSION}.1")));
        assert!(is_newer_rust("1.1000.0-nightly"));
    }

    #[test]
    fn the_pins_here_are_those_of_the_other_files() {
        let root = Project::find().root().to_owned();
        let read = |path: &str| std::fs::read_to_string(root.join(path)).unwrap();
        let settings = read("Trunk.toml");
        let (_, version) = settings.split_once("wasm_bindgen = \"").unwrap();
        let (version, _) = version.split_once('"').unwrap();
        assert!(read("web/Cargo.toml").contains(&format!("wasm-bindgen = \"={version}\"")));
        let library = format!("wasm-bindgen-cli-support = \"={version}\"");
        assert!(read("crates/dev/wasm_splitter/Cargo.toml").contains(&library));

        let package: serde_json::Value = serde_json::from_str(&read("web/package.json")).unwrap();
        let binaryen = package["devDependencies"]["binaryen"].as_str().unwrap();
        let major = major(binaryen).unwrap();
        assert!(settings.contains(&format!("wasm_opt = \"version_{major}\"")));
    }

    #[test]
    fn the_lock_file_names_no_place_to_download_from() {
        let lock = std::fs::read_to_string(npm_lock(&Project::find())).unwrap();
        assert!(!lock.contains("\"resolved\""));
    }

    // npm asks the registry what a tag such as `latest` means. So `npm ci` would fail after each new release.
    #[test]
    fn no_npm_package_follows_a_tag() {
        let read = |file: &str| -> serde_json::Value {
            let text = std::fs::read_to_string(Project::find().npm().join(file)).unwrap();
            serde_json::from_str(&text).unwrap()
        };
        let (package, lock) = (read("package.json"), read("package-lock.json"));
        for (folder, user) in lock["packages"].as_object().unwrap() {
            let name = folder.rsplit("node_modules/").next().unwrap();
            let lists = ["dependencies", "devDependencies", "optionalDependencies"];
            for (used, wanted) in lists.iter().filter_map(|it| user[it].as_object()).flatten() {
                let wanted = wanted.as_str().unwrap();
                let is_tag = !wanted.is_empty() && wanted.chars().all(char::is_alphabetic);
                assert!(
                    !is_tag || package["overrides"][name][used].is_string(),
                    "{name} asks for {used} {wanted}: pin it under \"overrides\" in package.json"
                );
            }
        }
    }
}
