//! The part of a link that describes compared settings, so that the same runs can be made elsewhere.
//!
//! It is packed JSON, in the part `often` of an address. The current settings are not in it: the rest of the address
//! has them.

use std::sync::Arc;

use replication::scenario::Scenario;
use replication::survey::SeedSet;
use serde_json::{Value as Json, json};

use super::{LINES_MAX, Lab, Line, RUNS};
use crate::links::address::{pack, unpack};

/// The version that is written, and the newest that is read.
const VERSION: u64 = 1;

impl Lab {
    /// This lab as a part of a link. The link names the runs that were made, so that whoever opens it gets the same
    /// numbers. While runs are being made, it names a round number of them, so that the address does not change all the
    /// time.
    pub fn to_link(&self, is_going: bool) -> String {
        let (current, kept) = match self.lines.split_last() {
            Some((last, kept)) => (Some(last), kept),
            None => (None, &[][..]),
        };
        // These are whole scenarios. What they have in common takes almost no room once it is packed.
        let kept = kept.iter().map(|line| {
            let document = &line.settings.document;
            json!({ "name": line.name, "scenario": document, "seeds": seeds(line, is_going) })
        });
        let kept: Vec<Json> = kept.collect();
        let link = json!({
            "version": VERSION, "crashes": self.crashes, "kept": kept,
            "current": current.map_or("", |line| &line.name),
            "seeds": current.map(|line| seeds(line, is_going)),
        });
        pack(&link.to_string())
    }

    /// Starts the lab with the lines of a link. The current settings are not in the link, and come last.
    ///
    /// # Errors
    /// If the link is damaged, or if a newer version wrote it. Then nothing changes.
    pub fn open_link(&mut self, packed: &str) -> Result<(), String> {
        let damaged = || "a part of the link is missing or was changed on its way".to_owned();
        let link: Json = serde_json::from_str(&unpack(packed)?).map_err(|_| damaged())?;
        match link["version"].as_u64() {
            Some(VERSION) => {}
            Some(_) => return Err("it was made by a newer version of Replicascope".to_owned()),
            None => return Err(damaged()),
        }
        let mut lab = Lab {
            next_id: self.next_id,
            crashes: link["crashes"] == true,
            current: link["current"]
                .as_str()
                .map(|name| (name.to_owned(), first_seeds(&link))),
            ..Lab::default()
        };
        let kept = link["kept"].as_array().ok_or_else(damaged)?;
        for line in kept.iter().take(LINES_MAX - 1) {
            let scenario = Scenario::from_document(line["scenario"].clone());
            let scenario = scenario.map_err(|error| error.to_string())?;
            let name = line["name"].as_str().ok_or_else(damaged)?;
            lab.add(&Arc::new(scenario), name, first_seeds(line));
        }
        lab.keeps = !lab.lines.is_empty();
        *self = lab;
        Ok(())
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
    use super::*;
    use crate::tests::shipped;

    /// A link of version 1. Later versions must still read it.
    const GOLDEN: &str = include_str!("link-v1.txt");

    fn lab() -> Lab {
        let story = shipped::one("double-transfer");
        let other = story.with_all([("/reads/policy", "leader".into())]);
        let mut lab = Lab::default();
        lab.follow(&Arc::new(other.expect("it may be set")), "from the leader");
        lab.keeps = true;
        lab.follow(&story, "the story");
        lab.crash(true);
        lab
    }

    #[test]
    fn a_link_leads_to_the_same_runs() {
        let lab = lab();
        let mut there = Lab::default();
        there.open_link(&lab.to_link(false)).expect("its own link");
        there.follow(&shipped::one("double-transfer"), "what it is called there");
        let runs = |lab: &Lab| -> Vec<(String, Json)> {
            let lines = lab.lines().iter();
            lines
                .map(|line| (line.name.clone(), line.scenario.document.clone()))
                .collect()
        };
        assert_eq!(runs(&there), runs(&lab));
        assert_eq!(runs(&there).len(), 2);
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
        let mut there = Lab::default();
        there.open_link(&lab.to_link(false)).expect("its own link");
        there.follow(&shipped::one("double-transfer"), "what it is called there");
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
        let mut there = Lab::default();
        there.open_link(GOLDEN.trim()).expect("a saved link");
        assert!(!there.has_more());
        assert!(there.crashes);
        assert_eq!(there.lines()[0].name, "from the leader");
        let policy = there.lines()[0].settings.document.pointer("/reads/policy");
        assert_eq!(policy, Some(&"leader".into()));
    }

    #[test]
    fn a_damaged_link_changes_nothing() {
        let mut lab = lab();
        let before = lab.to_link(false);
        let newer = pack(r#"{"version":2,"crashes":false,"kept":[]}"#);
        for wrong in ["", "x", &before[..20], &newer, &pack("[]")] {
            assert!(lab.open_link(wrong).is_err(), "{wrong}");
        }
        assert_eq!(lab.to_link(false), before);
    }
}
