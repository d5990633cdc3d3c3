//! The part of a link that describes compared designs, so that the same runs can be made elsewhere.
//!
//! It is packed JSON, in the part `often` of an address. The current settings are not in it: the rest of the address
//! has them.

use std::sync::Arc;

use replication::scenario::{ProtocolKind, Scenario};
use replication::survey::SeedSet;
use serde_json::{Value as Json, json};

use super::{LINES_MAX, Lab, Line, RUNS, Unfolded, World, WorldFault};
use crate::links::address::{pack, unpack};

/// The version that is written, and the newest that is read. Version 1 has `crashes` in place of `fault`. It has no `base`
/// and no folds, and its current settings come last.
const VERSION: u64 = 2;

/// What a link calls each of [`WorldFault::ALL`].
const FAULTS: [&str; 3] = ["nothing", "crash", "split"];

impl Lab {
    /// This lab as a part of a link. The link names the runs that were made, so that whoever opens it gets the same
    /// numbers. While runs are being made, it names a round number of them, so that the address does not change all the
    /// time.
    pub fn to_link(&self, is_going: bool) -> String {
        let current = self.lines.get(self.current);
        let places = self.lines.iter().enumerate();
        // These are whole scenarios. What they have in common takes almost no room once it is packed.
        let kept = places
            .filter(|(place, _)| *place != self.current)
            .map(|(_, line)| {
                let document = &line.settings.document;
                json!({ "name": line.name, "scenario": document, "seeds": seeds(line, is_going) })
            });
        let kept: Vec<Json> = kept.collect();
        let Unfolded {
            figures,
            details,
            assumptions,
        } = self.unfolded;
        let link = json!({
            "version": VERSION, "fault": FAULTS[self.fault as usize], "kept": kept,
            "current": current.map_or("", |line| &line.name), "place": self.current,
            "seeds": current.map(|line| seeds(line, is_going)),
            "base": self.base.as_ref().map(|base| &base.document),
            "named": Vec::from_iter(self.lines.iter().map(|line| line.is_named)),
            "figures": figures, "details": details, "assumptions": assumptions,
        });
        pack(&link.to_string())
    }

    /// Starts the lab with the lines of a link. The `current` settings are not in the link: the store has them.
    ///
    /// # Errors
    /// If the link is damaged, or if a newer version wrote it. Then nothing changes.
    pub fn open_link(&mut self, packed: &str, current: &Arc<Scenario>) -> Result<(), String> {
        let damaged = || "a part of the link is missing or was changed on its way".to_owned();
        let link: Json = serde_json::from_str(&unpack(packed)?).map_err(|_| damaged())?;
        let fault = match link["version"].as_u64().ok_or_else(damaged)? {
            1 if link["crashes"] == true => WorldFault::Crash,
            1 => WorldFault::Nothing,
            VERSION => {
                let known = FAULTS.iter().position(|name| link["fault"] == *name);
                WorldFault::ALL[known.ok_or_else(damaged)?]
            }
            _ => return Err("it was made by a newer version of Replicascope".to_owned()),
        };
        let read = |document: &Json| {
            let scenario = Scenario::from_document(document.clone());
            scenario.map(Arc::new).map_err(|error| error.to_string())
        };
        let mut lab = Lab {
            fault,
            unfolded: Unfolded {
                figures: link["figures"] == true,
                details: link["details"] == true,
                assumptions: link["assumptions"] == true,
            },
            ..self.emptied(current)
        };
        let kept = link["kept"].as_array().ok_or_else(damaged)?;
        for line in kept.iter().take(LINES_MAX - 1) {
            let name = line["name"].as_str().ok_or_else(damaged)?;
            lab.push(&read(&line["scenario"])?, name, first_seeds(line));
        }
        let name = link["current"].as_str().unwrap_or(&current.title);
        let line = lab.line(current, name, first_seeds(&link));
        let place = link["place"].as_u64().unwrap_or(u64::MAX);
        lab.current = place.min(lab.lines.len() as u64) as usize;
        lab.lines.insert(lab.current, line);
        for (index, line) in lab.lines.iter_mut().enumerate() {
            line.is_named = link["named"][index] == true;
        }
        lab.base = Some(match &link["base"] {
            Json::Null => Arc::clone(&lab.lines[0].settings),
            base => read(base)?,
        });
        lab.find_world();
        lab.is_from_link = true;
        *self = lab;
        Ok(())
    }

    /// Takes the world from the lines of a link. In a link of release 1.5 or earlier, they may differ.
    ///
    /// Those releases put many leaders on several continents, although all other designs stood in one place. Such a line is
    /// corrected. Any other difference was its author's choice, and stays until the visitor removes it.
    fn find_world(&mut self) {
        let is_in_one_place = |line: &Line| line.settings.structure.regions == 1;
        let has_one_place = self.lines.iter().any(is_in_one_place)
            && self
                .base
                .as_ref()
                .is_some_and(|base| base.structure.regions == 1);
        let is_misplaced = |line: &Line| {
            let network = &line.settings.document["network"];
            has_one_place
                && line.settings.structure.kind == ProtocolKind::MultiLeader
                && network
                    .get("distances")
                    .or(network.get("distance_ms"))
                    .is_none()
        };
        let others = self.lines.iter().rev();
        let mut world: Option<World> = None;
        for line in others
            .chain([&self.lines[self.current]])
            .filter(|line| !is_misplaced(line))
        {
            world
                .get_or_insert_with(|| World::of(&line.settings))
                .follow(&line.settings);
        }
        self.world = world;
        for index in 0..self.lines.len() {
            let line = &self.lines[index];
            if is_misplaced(line)
                && let Ok(placed) = self.world().place(&line.settings)
            {
                self.start_again(index, &placed);
            }
            self.lines[index].is_in_world = self.world().holds(&self.lines[index].settings);
        }
    }
}

/// The seeds that a link names for a line.
fn seeds(line: &Line, is_going: bool) -> Json {
    let made = &line.survey.seeds;
    match &line.first {
        Some(first) if is_going => json!(first),
        None if is_going => json!([[0, round(made.len())]]),
        _ => json!(made),
    }
}

/// The largest of 1, 2, 5, 10, 20 and so on up to this number, or 0.
fn round(number: u64) -> u64 {
    let powers = (0..=RUNS.ilog10()).map(|power| 10_u64.pow(power));
    let rounds = powers.flat_map(|power| [power, 2 * power, 5 * power]);
    rounds
        .take_while(|round| *round <= number)
        .last()
        .unwrap_or(0)
}

/// The seeds that a link names for a line. `None` if all runs are to be made: early links of version 1 name no seeds.
fn first_seeds(of: &Json) -> Option<SeedSet> {
    let seeds: SeedSet = serde_json::from_value(of["seeds"].clone()).ok()?;
    let last = seeds.ranges().last()?;
    (last.end <= RUNS && seeds.len() < RUNS).then_some(seeds)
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

    fn lab() -> Lab {
        let mut lab = alone(&story());
        beside(&mut lab, &[("/reads/policy", "leader".into())]);
        lab.rename(1, "from the leader");
        lab.take_up(0);
        lab.fail(WorldFault::Split);
        lab.unfolded.assumptions = true;
        lab.run_all();
        lab
    }

    fn opened(link: &str) -> Lab {
        let mut there = Lab::default();
        there
            .open_link(link.trim(), &story())
            .expect("a valid link");
        there
    }

    #[test]
    fn a_link_leads_to_the_same_lines_in_the_same_places() {
        let all = |lab: &Lab| {
            let lines = lab.lines().iter();
            let lines = lines.map(|line| (line.name.clone(), line.scenario.document.clone()));
            (Vec::from_iter(lines), lab.current, lab.fault, lab.unfolded)
        };
        assert_eq!(all(&opened(&lab().to_link(false))), all(&lab()));
        let (lines, current, fault, unfolded) = all(&opened(GOLDEN_2));
        assert_eq!(
            (current, fault, unfolded),
            (0, WorldFault::Split, lab().unfolded)
        );
        assert_eq!(lines[1].0, "from the leader");
        assert_eq!(lines[1].1["reads"]["policy"], "leader");
    }

    /// Makes all runs that are left.
    fn work(lab: &mut Lab) {
        while let Some(batch) = lab.next_batch() {
            let given = crate::survey::run(&batch.document, batch.seeds.clone());
            lab.take(&batch, &given.expect("a valid scenario"), 10.0)
                .expect("its own survey");
        }
    }

    #[test]
    fn a_link_leads_to_the_same_numbers_first() {
        let mut lab = lab();
        for made in 0..7 {
            let batch = lab.next_batch().expect("runs to be made");
            let given = crate::survey::run(&batch.document, batch.seeds.clone());
            match made {
                // This batch is given back, as if the visitor had pressed Stop.
                4 => lab.give_back(batch),
                _ => lab.take(&batch, &given.unwrap(), 30.0).unwrap(),
            }
        }
        let mut there = opened(&lab.to_link(false));
        // No line has to wait until another one is complete.
        for _ in 0..there.lines().len() {
            assert!(there.status(true).contains("the numbers can change"));
            let batch = there.next_batch().expect("runs to be made");
            let given = crate::survey::run(&batch.document, batch.seeds.clone());
            there.take(&batch, &given.unwrap(), 30.0).unwrap();
        }
        assert!(
            there
                .lines()
                .iter()
                .all(|line| !line.survey.seeds.is_empty())
        );
        work(&mut there);
        assert!(
            there
                .status(false)
                .ends_with("as the sender of this link had them")
        );
        for (one, other) in lab.lines().iter().zip(there.lines()) {
            assert_eq!(one.survey, other.survey);
        }
        let (made, of) = there.progress();
        assert!(there.has_more() && made == of && made > 2);
        // The new link equals the one that was opened.
        assert_eq!(there.to_link(true), lab.to_link(false));
        there.run_all();
        assert_eq!(
            (there.has_more(), there.progress()),
            (false, (made, 2 * RUNS))
        );
        let next = there.next_batch().expect("more runs");
        assert!(!there.lines()[0].survey.seeds.contains(next.seeds.start));
    }

    #[test]
    fn while_runs_are_made_a_link_names_a_round_number_of_them() {
        let rounds = [0, 1, 3, 99, 721, 10_000].map(round);
        assert_eq!(rounds, [0, 1, 2, 50, 500, 10_000]);
    }

    #[test]
    fn a_link_of_the_first_version_opens() {
        let there = opened(GOLDEN);
        assert!(!there.has_more());
        assert_eq!((there.fault, there.current), (WorldFault::Crash, 1));
        let crash = json!([{ "at_us": story().limits.time.0 / 2, "crash": "leader" }]);
        assert_eq!(there.lines()[1].scenario.document["script"], crash);
        assert_eq!(there.lines()[0].name, "from the leader");
        let policy = there.lines()[0].settings.document.pointer("/reads/policy");
        assert_eq!(policy, Some(&"leader".into()));
    }

    #[test]
    fn an_old_link_gets_its_many_leaders_back_from_other_continents_and_keeps_chosen_differences() {
        let galera = crate::scenario_changes::presets::on_its_kind(
            &Preset::named("galera").unwrap(),
            &story(),
        );
        let slow = story().with("/network/replication_lag_ms", 900.into());
        let kept = [galera, slow]
            .map(|design| json!({ "name": "A", "scenario": design.unwrap().document }));
        let link =
            json!({ "version": 2, "fault": "nothing", "kept": kept, "base": story().document });
        let mut lab = opened(&pack(&link.to_string()));
        let in_world = |lab: &Lab| Vec::from_iter(lab.lines().iter().map(|line| line.is_in_world));
        assert_eq!(
            lab.lines()[0].settings.document["network"]["distance_ms"],
            0
        );
        assert_eq!(
            lab.lines()[1].settings.document["network"]["replication_lag_ms"],
            900
        );
        assert_eq!(in_world(&lab), [true, false, true]);
        assert_eq!((lab.share_world(), in_world(&lab)), (Ok(()), vec![true; 3]));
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
