//! Which presets were measured against a real server. `crates/dev/conformance` generates the list from the measurements.
//!
//! A *preset* is the named settings of a real system. An older *edition*, as `patroni@2`, is an earlier release's version of them.

use super::presets::Preset;

/// One line for each preset: its id, a space, and the server.
const MEASURED: &str = include_str!("../../measured_presets.txt");

impl Preset {
    /// Returns the real server that this preset was measured against, with its version, as `etcd 3.4.16`. `None` if the preset only
    /// follows the documentation, or if it is an older edition.
    pub fn measured_against(&self) -> Option<&'static str> {
        measured_server(&self.id)
    }
}

/// The server that the preset with this id was measured against.
pub(crate) fn measured_server(preset: &str) -> Option<&'static str> {
    let mut lines = MEASURED.lines().filter_map(|line| line.split_once(' '));
    lines.find_map(|(id, server)| (id == preset).then_some(server))
}
