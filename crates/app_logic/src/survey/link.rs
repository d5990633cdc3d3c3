//! Saves the table of the page Compare in a link, and restores it, so that whoever opens the link gets the same numbers.
//!
//! The table becomes compressed JSON in the URL parameter `often`. Each row is a *design* (a choice of replication settings) with
//! the seeds that were run for it. The current row's scenario is left out, because the rest of the URL describes it.
//! All rows share an *environment*: the network, the workload and the script of events.

use std::sync::Arc;

use replication::scenario::{ProtocolKind, Scenario};
use replication::survey::SeedSet;
use serde_json::{Value as Json, json};

use super::{
    AddedFault, DesignRow, DesignTable, Environment, ExpandedSections, ROWS_MAX, SEEDS_PER_ROW,
};
use crate::links::address::{pack, unpack};

/// The format version that is written, and the newest that is read. Version 1 has `crashes` in place of `fault`. It has no
/// `base` and no expanded sections, and its current row comes last.
const VERSION: u64 = 2;

/// What a link calls each of [`AddedFault::ALL`].
const FAULT_NAMES: [&str; 3] = ["nothing", "crash", "split"];

impl DesignTable {
    /// The value of the URL parameter for this table. While the runs are still being made (`is_running`), it names a round
    /// number of seeds, so that the URL does not change all the time.
    pub fn to_link(&self, is_running: bool) -> String {
        let current = self.rows.get(self.current);
        // Each row is saved as a whole scenario. What they have in common takes almost no room once it is compressed.
        let other_rows: Vec<Json> = (self.rows.iter().enumerate())
            .filter(|(index, _)| *index != self.current)
            .map(|(_, row)| {
                let (document, seeds) = (&row.settings.document, write_seeds(row, is_running));
                json!({ "name": row.name, "scenario": document, "seeds": seeds })
            })
            .collect();
        let ExpandedSections {
            figures,
            details,
            assumptions,
        } = self.expanded;
        let link = json!({
            "version": VERSION,
            "fault": FAULT_NAMES[self.fault as usize],
            "kept": other_rows,
            // The current row: its name, its index and its seeds.
            "current": current.map_or("", |row| &row.name),
            "place": self.current,
            "seeds": current.map(|row| write_seeds(row, is_running)),
            // The scenario that presets are applied to, and for each row whether the user has named it.
            "base": self.preset_base.as_ref().map(|base| &base.document),
            "named": Vec::from_iter(self.rows.iter().map(|row| row.has_custom_name)),
            // Which sections below the table are expanded.
            "figures": figures, "details": details, "assumptions": assumptions,
        });
        pack(&link.to_string())
    }

    /// Replaces the table by that of a link. `current` is the scenario of the current row, which the page's store has.
    ///
    /// # Errors
    /// If the link is damaged, or if a newer version wrote it. Then nothing changes.
    pub fn open_link(&mut self, packed: &str, current: &Arc<Scenario>) -> Result<(), String> {
        let damaged = || "a part of the link is missing or was changed on its way".to_owned();
        let link: Json = serde_json::from_str(&unpack(packed)?).map_err(|_| damaged())?;
        let fault = match link["version"].as_u64().ok_or_else(damaged)? {
            1 if link["crashes"] == true => AddedFault::Crash,
            1 => AddedFault::Nothing,
            VERSION => {
                let fault_index = FAULT_NAMES.iter().position(|name| link["fault"] == *name);
                AddedFault::ALL[fault_index.ok_or_else(damaged)?]
            }
            _ => return Err("it was made by a newer version of Replicascope".to_owned()),
        };
        let read_scenario = |document: &Json| {
            let scenario = Scenario::from_document(document.clone());
            scenario.map(Arc::new).map_err(|error| error.to_string())
        };
        let mut table = DesignTable {
            fault,
            expanded: ExpandedSections {
                figures: link["figures"] == true,
                details: link["details"] == true,
                assumptions: link["assumptions"] == true,
            },
            ..self.empty_for(current)
        };
        let other_rows = link["kept"].as_array().ok_or_else(damaged)?;
        for saved in other_rows.iter().take(ROWS_MAX - 1) {
            let name = saved["name"].as_str().ok_or_else(damaged)?;
            table.push(&read_scenario(&saved["scenario"])?, name, read_seeds(saved));
        }
        let name = link["current"].as_str().unwrap_or(&current.title);
        let row = table.new_row(current, name, read_seeds(&link));
        let saved_index = link["place"].as_u64().unwrap_or(u64::MAX);
        table.current = saved_index.min(table.rows.len() as u64) as usize;
        table.rows.insert(table.current, row);
        for (index, row) in table.rows.iter_mut().enumerate() {
            row.has_custom_name = link["named"][index] == true;
        }
        table.preset_base = Some(match &link["base"] {
            Json::Null => Arc::clone(&table.rows[0].settings),
            base => read_scenario(base)?,
        });
        table.infer_environment();
        table.is_from_link = true;
        *self = table;
        Ok(())
    }

    /// Derives the shared environment (network, workload and script) from the rows of a link. Up to release 1.5, rows could differ.
    ///
    /// Those releases spread a multi-leader design over several continents, although all other designs were in one region. Such
    /// a row is corrected. Any other difference was its author's choice, and stays until the user removes it.
    fn infer_environment(&mut self) {
        let has_one_region = |row: &DesignRow| row.settings.structure.regions == 1;
        let is_single_region_table = self.rows.iter().any(has_one_region)
            && self
                .preset_base
                .as_ref()
                .is_some_and(|base| base.structure.regions == 1);
        let is_misplaced = |row: &DesignRow| {
            let network = &row.settings.document["network"];
            is_single_region_table
                && row.settings.structure.kind == ProtocolKind::MultiLeader
                && network
                    .get("distances")
                    .or(network.get("distance_ms"))
                    .is_none()
        };
        // Each adopted row overrides the earlier ones. So the current row has the last word, then the top row, and so on down.
        let in_order = self.rows.iter().rev().chain([&self.rows[self.current]]);
        let mut environment: Option<Environment> = None;
        for row in in_order.filter(|row| !is_misplaced(row)) {
            environment
                .get_or_insert_with(|| Environment::new(&row.settings))
                .adopt(&row.settings);
        }
        self.environment = environment;
        for index in 0..self.rows.len() {
            let row = &self.rows[index];
            if is_misplaced(row)
                && let Ok(placed) = self.environment().apply_to(&row.settings)
            {
                self.restart_row(index, &placed);
            }
            self.rows[index].is_in_environment =
                self.environment().contains(&self.rows[index].settings);
        }
    }
}

/// The seeds that a link names for a row.
fn write_seeds(row: &DesignRow, is_running: bool) -> Json {
    let done = &row.survey.seeds;
    match &row.initial_seeds {
        Some(initial) if is_running => json!(initial),
        None if is_running => json!([[0, round_down(done.len())]]),
        _ => json!(done),
    }
}

/// Rounds down to one of 1, 2, 5, 10, 20, 50 and so on, or to 0.
fn round_down(number: u64) -> u64 {
    let powers = (0..=SEEDS_PER_ROW.ilog10()).map(|power| 10_u64.pow(power));
    let rounds = powers.flat_map(|power| [power, 2 * power, 5 * power]);
    rounds
        .take_while(|round| *round <= number)
        .last()
        .unwrap_or(0)
}

/// The seeds that a link names for a row. `None` if all seeds are to be run: early links of version 1 name none.
fn read_seeds(saved_row: &Json) -> Option<SeedSet> {
    let seeds: SeedSet = serde_json::from_value(saved_row["seeds"].clone()).ok()?;
    let last = seeds.ranges().last()?;
    (last.end <= SEEDS_PER_ROW && seeds.len() < SEEDS_PER_ROW).then_some(seeds)
}

#[cfg(test)]
mod tests {
    use replication::scenario::presets::Preset;
    use test_support::shipped;

    use super::*;
    use crate::survey::tests::{alone, beside};

    /// A link of version 1. Later versions must still read it.
    const GOLDEN: &str = include_str!("link-v1.txt");

    /// The same of version 2.
    const GOLDEN_2: &str = include_str!("link-v2.txt");

    fn story() -> Arc<Scenario> {
        shipped::one("double-transfer")
    }

    fn lab() -> DesignTable {
        let mut lab = alone(&story());
        beside(&mut lab, &[("/reads/policy", "leader".into())]);
        lab.rename(1, "from the leader");
        lab.select(0);
        lab.set_fault(AddedFault::Split);
        lab.expanded.assumptions = true;
        lab.request_all_seeds();
        lab
    }

    fn opened(link: &str) -> DesignTable {
        let mut there = DesignTable::default();
        there
            .open_link(link.trim(), &story())
            .expect("a valid link");
        there
    }

    #[test]
    fn a_link_leads_to_the_same_lines_in_the_same_places() {
        let all = |lab: &DesignTable| {
            let lines = lab.rows().iter();
            let lines = lines.map(|line| (line.name.clone(), line.scenario.document.clone()));
            (Vec::from_iter(lines), lab.current, lab.fault, lab.expanded)
        };
        assert_eq!(all(&opened(&lab().to_link(false))), all(&lab()));
        let (lines, current, fault, unfolded) = all(&opened(GOLDEN_2));
        assert_eq!(
            (current, fault, unfolded),
            (0, AddedFault::Split, lab().expanded)
        );
        assert_eq!(lines[1].0, "from the leader");
        assert_eq!(lines[1].1["reads"]["policy"], "leader");
    }

    /// Makes all runs that are left.
    fn work(lab: &mut DesignTable) {
        while let Some(batch) = lab.next_batch() {
            let given = crate::survey::run_batch(&batch.document, batch.seeds.clone());
            lab.record_batch(&batch, &given.expect("a valid scenario"), 10.0)
                .expect("its own survey");
        }
    }

    #[test]
    fn a_link_leads_to_the_same_numbers_first() {
        let mut lab = lab();
        for made in 0..7 {
            let batch = lab.next_batch().expect("runs to be made");
            let given = crate::survey::run_batch(&batch.document, batch.seeds.clone());
            match made {
                // This batch is given back, as if the user had pressed Stop.
                4 => lab.cancel_batch(batch),
                _ => lab.record_batch(&batch, &given.unwrap(), 30.0).unwrap(),
            }
        }
        let mut there = opened(&lab.to_link(false));
        // No line has to wait until another one is complete.
        for _ in 0..there.rows().len() {
            assert!(there.status(true).contains("the numbers can change"));
            let batch = there.next_batch().expect("runs to be made");
            let given = crate::survey::run_batch(&batch.document, batch.seeds.clone());
            there.record_batch(&batch, &given.unwrap(), 30.0).unwrap();
        }
        assert!(
            there
                .rows()
                .iter()
                .all(|line| !line.survey.seeds.is_empty())
        );
        work(&mut there);
        assert!(
            there
                .status(false)
                .ends_with("as the sender of this link had them")
        );
        for (one, other) in lab.rows().iter().zip(there.rows()) {
            assert_eq!(one.survey, other.survey);
        }
        let (made, of) = there.progress();
        assert!(there.can_run_more() && made == of && made > 2);
        // The new link equals the one that was opened.
        assert_eq!(there.to_link(true), lab.to_link(false));
        there.request_all_seeds();
        assert_eq!(
            (there.can_run_more(), there.progress()),
            (false, (made, 2 * SEEDS_PER_ROW))
        );
        let next = there.next_batch().expect("more runs");
        assert!(!there.rows()[0].survey.seeds.contains(next.seeds.start));
    }

    #[test]
    fn while_runs_are_made_a_link_names_a_round_number_of_them() {
        let rounds = [0, 1, 3, 99, 721, 10_000].map(round_down);
        assert_eq!(rounds, [0, 1, 2, 50, 500, 10_000]);
    }

    #[test]
    fn a_link_of_the_first_version_opens() {
        let there = opened(GOLDEN);
        assert!(!there.can_run_more());
        assert_eq!((there.fault, there.current), (AddedFault::Crash, 1));
        let crash = json!([{ "at_us": story().limits.time.0 / 2, "crash": "leader" }]);
        assert_eq!(there.rows()[1].scenario.document["script"], crash);
        assert_eq!(there.rows()[0].name, "from the leader");
        let policy = there.rows()[0].settings.document.pointer("/reads/policy");
        assert_eq!(policy, Some(&"leader".into()));
    }

    #[test]
    fn an_old_link_gets_its_many_leaders_back_from_other_continents_and_keeps_chosen_differences() {
        let galera = crate::scenario_changes::presets::apply_with_protocol(
            &Preset::named("galera").unwrap(),
            &story(),
        );
        let slow = story().with("/network/replication_lag_ms", 900.into());
        let kept = [galera, slow]
            .map(|design| json!({ "name": "A", "scenario": design.unwrap().document }));
        let link =
            json!({ "version": 2, "fault": "nothing", "kept": kept, "base": story().document });
        let mut lab = opened(&pack(&link.to_string()));
        let in_world = |lab: &DesignTable| {
            Vec::from_iter(lab.rows().iter().map(|line| line.is_in_environment))
        };
        assert_eq!(lab.rows()[0].settings.document["network"]["distance_ms"], 0);
        assert_eq!(
            lab.rows()[1].settings.document["network"]["replication_lag_ms"],
            900
        );
        assert_eq!(in_world(&lab), [true, false, true]);
        assert_eq!(
            (lab.unify_environment(), in_world(&lab)),
            (Ok(()), vec![true; 3])
        );
    }

    #[test]
    fn a_damaged_link_changes_nothing() {
        let mut lab = lab();
        let before = lab.to_link(false);
        let newer = pack(r#"{"version":3,"fault":"crash","kept":[]}"#);
        let unknown = pack(r#"{"version":2,"fault":"flood","kept":[]}"#);
        for wrong in ["", "x", &before[..20], &newer, &unknown, &pack("[]")] {
            assert!(lab.open_link(wrong, &story()).is_err(), "{wrong}");
        }
        assert_eq!(lab.to_link(false), before);
    }
}
