//! The default table of the page Compare: four real systems with the same clients, and a crash in each run.
//!
//! A *preset* is the settings of a real system. Each system becomes one row of a `DesignTable`.

use std::sync::Arc;

use replication::scenario::Scenario;
use replication::scenario::presets::presets;
use text::msg;

use super::{AddedFault, DesignTable};

/// The preset ID and the name of each system. Each makes another trade-off.
pub(super) const SYSTEMS: [(&str, &str); 4] = [
    ("postgresql", msg!("PostgreSQL, async")),
    ("postgresql-remote-apply", msg!("PostgreSQL, remote_apply")),
    ("cassandra-quorum", msg!("Cassandra, QUORUM")),
    ("etcd", msg!("etcd (Raft)")),
];

impl DesignTable {
    /// Replaces the table by `SYSTEMS`. All run with the clients and the network of `story`, which is the open scenario.
    ///
    /// # Errors
    /// If a system does not fit the story. Then nothing changes.
    pub fn open_real_systems(&mut self, story: &Arc<Scenario>) -> Result<(), String> {
        let mut table = DesignTable {
            fault: AddedFault::Crash,
            ..self.empty_for(story)
        };
        let presets = presets();
        for (id, name) in SYSTEMS {
            let preset = presets.iter().find(|preset| preset.id == id);
            let preset = preset.expect("a test opens each of these presets");
            let row = table.preset_row(preset, name)?;
            table.rows.push(row);
        }
        *self = table;
        Ok(())
    }
}
