//! The comparison that "Compare" opens with: real systems with the same clients, and a crash in each run.

use std::sync::Arc;

use replication::scenario::Scenario;
use replication::scenario::presets::presets;
use text::msg;

use super::{Lab, WorldFault};

/// Their presets and names. Each of them pays another price.
pub(super) const SYSTEMS: [(&str, &str); 4] = [
    ("postgresql", msg!("PostgreSQL, async")),
    ("postgresql-remote-apply", msg!("PostgreSQL, remote_apply")),
    ("cassandra-quorum", msg!("Cassandra, QUORUM")),
    ("etcd", msg!("etcd (Raft)")),
];

impl Lab {
    /// Starts the lab with real systems in this story, which the store has.
    ///
    /// # Errors
    /// If a system does not fit the story. Then nothing changes.
    pub fn open_real_systems(&mut self, story: &Arc<Scenario>) -> Result<(), String> {
        let mut lab = Lab {
            fault: WorldFault::Crash,
            ..self.emptied(story)
        };
        let presets = presets();
        for (id, name) in SYSTEMS {
            let preset = presets.iter().find(|preset| preset.id == id);
            let preset = preset.expect("a test opens each of these presets");
            let line = lab.line_of(preset, name)?;
            lab.lines.push(line);
        }
        *self = lab;
        Ok(())
    }
}
