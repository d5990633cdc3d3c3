//! What a scenario plans for after the end of its run. A crash that never happens makes any system look safe.

use crate::scenario::{Does, Scenario};

impl Scenario {
    /// A sentence if the run ends before an entry of the script, or before a client's step can begin.
    pub(crate) fn too_late(&self) -> Option<String> {
        let end_us = self.limits.time.0;
        let entry = self.script.iter().find(|entry| entry.at.0 > end_us);
        let entry = entry.map(|entry| (format!("/script/{}", entry.entry), entry.at.0));
        let mut steps = self
            .clients
            .iter()
            .enumerate()
            .filter_map(|(client, plan)| {
                let Does::Steps(steps) = &plan.does else {
                    return None;
                };
                let mut at_us = 0;
                let step = steps.iter().position(|step| {
                    at_us += step.wait_us;
                    at_us > end_us
                })?;
                Some((format!("/clients/{client}/does/{step}"), at_us))
            });
        let (what, at_us) = entry.or_else(|| steps.next())?;
        Some(format!(
            "{what} never happens: it waits until {} ms, but the run ends at {} ms. Raise “time_ms” in “limits”.",
            at_us.div_ceil(1000),
            end_us / 1000
        ))
    }
}
