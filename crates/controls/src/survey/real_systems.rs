//! The comparison that "Compare" opens with: real systems with the same clients, and a crash in each run.

use std::sync::Arc;

use replication::scenario::Scenario;
use replication::scenario::presets::presets;
use replication::survey::SeedSet;

use super::{LINES_MAX, Lab};
use crate::editing::presets::on_its_kind;

/// The value of `often` in an address that asks for this comparison.
pub const REAL_SYSTEMS: &str = "designs";

/// Their presets and names. Each of them pays another price.
const SYSTEMS: [(&str, &str); LINES_MAX] = [
    ("postgresql", "PostgreSQL, asynchronous"),
    ("cassandra-quorum", "Cassandra, QUORUM"),
    ("etcd", "etcd (Raft)"),
    ("postgresql-remote-apply", "PostgreSQL, sync (remote apply)"),
];

/// The runs of each system until the visitor asks for more. They tell the systems apart, and spare a phone's battery.
const FIRST_RUNS: u64 = 1_000;

impl Lab {
    /// Starts the lab with real systems in this story. Returns the settings of the last one, which the caller must open.
    ///
    /// # Errors
    /// If a system does not fit the story. Then nothing changes.
    pub fn open_real_systems(&mut self, story: &Scenario) -> Result<Arc<Scenario>, String> {
        let mut lab = Lab {
            next_id: self.next_id,
            crashes: true,
            offered_in: Some(story.title.clone()),
            ..Lab::default()
        };
        let presets = presets();
        for (id, name) in SYSTEMS {
            let preset = presets.iter().find(|preset| preset.id == id);
            let preset = preset.expect("a test opens each of these presets");
            let settings = on_its_kind(preset, story).map_err(|error| error.to_string())?;
            let first = SeedSet::try_from(vec![(0, FIRST_RUNS)]).ok();
            lab.add(&Arc::new(settings), name, first);
        }
        *self = lab;
        Ok(Arc::clone(&self.lines[LINES_MAX - 1].settings))
    }

    /// Removes the systems and their crash if the visitor has gone on to another story: nobody has asked to keep them.
    pub(super) fn leave_real_systems(&mut self, scenario: &Scenario) {
        let left = self.offered_in.take_if(|title| *title != scenario.title);
        if left.is_some() && !self.keeps {
            self.lines.clear();
            self.crashes = false;
        }
    }
}

#[cfg(test)]
mod tests {
    use scene::survey::{Plot, charts};

    use super::*;
    use crate::survey::run;
    use crate::tests::shipped;

    fn opened() -> Lab {
        let mut lab = Lab::default();
        let current = lab.open_real_systems(&shipped::one("everyone-reads-and-writes"));
        lab.follow(&current.expect("they fit"), "another name");
        lab
    }

    #[test]
    fn each_chart_tells_the_systems_apart() {
        let lab = opened();
        let names: Vec<&str> = lab.lines().iter().map(|line| &*line.name).collect();
        assert_eq!(names, SYSTEMS.map(|(_, name)| name));
        assert_eq!(lab.progress(), (0, 4 * FIRST_RUNS));
        assert_eq!(lab.status(true), "0 runs");
        assert!(!lab.has_other_conditions());
        let surveys = lab
            .lines()
            .iter()
            .map(|line| run(&line.scenario.document.to_string(), 0..20).expect("a valid scenario"));
        let surveys: Vec<_> = surveys.collect();
        let first_bar = |plot: &Plot| plot.readings[0].bar.map_or(0.0, |bar| bar.end);
        let charts = charts(&Vec::from_iter(&surveys));
        let [stale, latency, lost, outage] = &charts[..] else {
            panic!("{charts:?}");
        };
        assert_ne!(stale.plots[0].readings[0].value, "0 %");
        assert_eq!(stale.plots[2].readings[0].value, "0 %");
        assert!(first_bar(&latency.plots[3]) > 5.0 * first_bar(&latency.plots[0]));
        assert!(first_bar(&lost.plots[0]) > 0.0 && first_bar(&lost.plots[2]) == 0.0);
        assert_eq!(lost.plots[1].readings[1].label, "writes lost in conflicts");
        assert!(first_bar(&outage.plots[2]) > 0.0 && first_bar(&outage.plots[1]) == 0.0);
    }

    #[test]
    fn the_systems_stay_beside_other_settings_but_not_beside_another_story() {
        let mut lab = opened();
        lab.follow(&shipped::one("everyone-reads-and-writes"), "own");
        assert_eq!((lab.lines().len(), lab.crashes()), (4, true));
        lab.follow(&shipped::one("two-titles"), "another story");
        assert_eq!((lab.lines().len(), lab.crashes()), (1, false));
    }
}
