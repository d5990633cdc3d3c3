//! Which presets were measured against a real server. `crates/dev/conformance` generates the list from the measurements.

use super::presets::Preset;

const MEASURED: &str = include_str!("../../measured_presets.txt");

impl Preset {
    /// The real server that it was measured against, with its version, as `etcd 3.4.16`. `None` if it was only read
    /// from the documentation, or if it is an older edition.
    pub fn measured_against(&self) -> Option<&'static str> {
        server_of(&self.id)
    }
}

/// The server that the preset with this id was measured against.
pub(crate) fn server_of(preset: &str) -> Option<&'static str> {
    let mut lines = MEASURED.lines().filter_map(|line| line.split_once(' '));
    lines.find_map(|(id, server)| (id == preset).then_some(server))
}
