//! The operating system, as a value, so that tests can ask what happens on each.

use std::path::PathBuf;
use std::{env, fs};

/// An operating system, as far as the tools differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperatingSystem {
    /// Debian, or a distribution that has its packages.
    Debian,
    /// Ubuntu, or a distribution that has its packages.
    Ubuntu {
        /// The first part of its version: 24 for 24.04.
        year: u32,
    },
    /// Another Linux.
    OtherLinux,
    /// macOS.
    MacOs,
    /// Windows. In WSL, the system is the Linux that runs there.
    Windows,
    /// Any other, such as FreeBSD.
    Other,
}

impl OperatingSystem {
    /// The one that this program runs on.
    pub fn current() -> Self {
        match env::consts::OS {
            "linux" => Self::of_release(&fs::read_to_string("/etc/os-release").unwrap_or_default()),
            "macos" => Self::MacOs,
            "windows" => Self::Windows,
            _ => Self::Other,
        }
    }

    /// The folders in which it installs programs without putting them on the search path. `variable` reads the environment.
    pub fn program_folders(self, variable: impl Fn(&str) -> Option<PathBuf>) -> Vec<PathBuf> {
        match self {
            Self::Debian | Self::Ubuntu { .. } | Self::OtherLinux => vec!["/snap/bin".into()],
            Self::MacOs => {
                let own = variable("HOME").map(|home| home.join("Applications"));
                ["/Applications".into()].into_iter().chain(own).collect()
            }
            Self::Windows => ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"]
                .into_iter()
                .filter_map(variable)
                .collect(),
            Self::Other => Vec::new(),
        }
    }

    /// The Linux that has this text in `/etc/os-release`.
    fn of_release(release: &str) -> Self {
        let field = |name: &str| {
            let mut fields = release.lines().filter_map(|line| line.split_once('='));
            let found = fields.find(|(key, _)| *key == name);
            found.map_or("", |(_, value)| value.trim_matches(['"', '\'']))
        };
        let is_like =
            |id: &str| field("ID") == id || field("ID_LIKE").split(' ').any(|it| it == id);
        if is_like("ubuntu") {
            let year = field("VERSION_ID").split('.').next();
            let year = year.and_then(|year| year.parse().ok()).unwrap_or_default();
            Self::Ubuntu { year }
        } else if is_like("debian") {
            Self::Debian
        } else {
            Self::OtherLinux
        }
    }
}

/// Whether this is a run of continuous integration, where nobody watches.
pub fn is_ci() -> bool {
    env::var_os("CI").is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_distribution_counts_as_the_one_whose_packages_it_has() {
        for (release, system) in [
            ("VERSION_ID=\"12\"\nID=debian\n", OperatingSystem::Debian),
            ("ID=raspbian\nID_LIKE=debian\n", OperatingSystem::Debian),
            (
                "VERSION_ID=\"24.04\"\nID=ubuntu\nID_LIKE=debian\n",
                OperatingSystem::Ubuntu { year: 24 },
            ),
            (
                "ID=pop\nID_LIKE=\"ubuntu debian\"\nVERSION_ID=\"22.04\"\n",
                OperatingSystem::Ubuntu { year: 22 },
            ),
            ("ID=fedora\nVERSION_ID=42\n", OperatingSystem::OtherLinux),
            ("", OperatingSystem::OtherLinux),
        ] {
            assert_eq!(OperatingSystem::of_release(release), system, "{release}");
        }
    }

    #[test]
    fn programs_are_also_looked_for_where_each_system_installs_them() {
        let folders = |system: OperatingSystem| {
            system.program_folders(|name| (name != "ProgramFiles(x86)").then(|| name.into()))
        };
        assert_eq!(
            folders(OperatingSystem::Ubuntu { year: 24 }),
            ["/snap/bin"].map(PathBuf::from)
        );
        assert_eq!(
            folders(OperatingSystem::MacOs),
            ["/Applications", "HOME/Applications"].map(PathBuf::from)
        );
        assert_eq!(
            folders(OperatingSystem::Windows),
            ["ProgramFiles", "LOCALAPPDATA"].map(PathBuf::from)
        );
    }
}
