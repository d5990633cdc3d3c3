//! Lists the candidates for the second of two runs side by side: the story's other runs, and the open run with one change.
//!
//! A *story* is a scenario, and its runs are the *branches* of its undo tree. A `Fix` is a named change of settings, and a
//! *promise* is a consistency guarantee.

use replication::fixes::{self, Fix, SiblingPile, Trial};
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::Scenario;
use text::tr;

use crate::store::PageState;

/// A named group of candidates.
#[derive(PartialEq)]
pub struct CandidateGroup {
    /// The name of the group.
    pub name: String,
    /// The runs.
    pub candidates: Vec<Candidate>,
}

/// A candidate for the second run.
#[derive(PartialEq)]
pub enum Candidate {
    /// Another branch of the undo tree: its ID and its name.
    Branch(u32, String),
    /// The open run with one change.
    Change(Fix),
}

impl Candidate {
    /// The name on the page.
    pub fn name(&self) -> &str {
        match self {
            Candidate::Branch(_, name) => name,
            Candidate::Change(fix) => &fix.name,
        }
    }
}

/// Everything that the current run can be compared with.
pub fn second_run_candidates(state: &PageState, run: &dyn Run) -> Vec<CandidateGroup> {
    let branches = state
        .branches
        .all()
        .iter()
        .filter(|branch| branch.id != state.branches.current().id);
    let mut groups = vec![CandidateGroup {
        name: tr!("Runs of this story").to_owned(),
        candidates: branches
            .map(|branch| Candidate::Branch(branch.id, branch.name.clone()))
            .collect(),
    }];
    let mut offered_scenarios: Vec<Scenario> = Vec::new();
    // Adds a group, without the changes that give the same run as one that is offered already.
    let mut add_group = |name: String, changes: Vec<Fix>| {
        let mut candidates = Vec::new();
        for fix in changes {
            // A proposed change may already be in force.
            let Ok(changed) = fix.applied_to(&state.scenario) else {
                continue;
            };
            if offered_scenarios
                .iter()
                .all(|other| fixes::differs(other, &changed))
            {
                offered_scenarios.push(changed);
                candidates.push(Candidate::Change(fix));
            }
        }
        groups.push(CandidateGroup { name, candidates });
    };
    for group in fixes::variants(&state.scenario) {
        add_group(group.name, group.fixes);
    }
    for promise in broken_promises(run) {
        let changes = fixes::candidates(&state.scenario, promise);
        add_group(
            tr!(
                "What theory offers for “{promise}”",
                promise = tr(promise.title())
            ),
            changes,
        );
    }
    // Siblings are concurrent versions of a key. If this run piles them up, there is a fix for that too.
    let sibling_fix = SiblingPile::fix_for(&state.scenario, &Trial::of_run(run));
    add_group(
        tr!("If siblings pile up").to_owned(),
        Vec::from_iter(sibling_fix),
    );
    groups.retain(|group| !group.candidates.is_empty());
    groups
}

/// The promises that the run breaks, as far as it is known.
fn broken_promises(run: &dyn Run) -> Vec<Promise> {
    let is_broken = |promise: &Promise| {
        let mut violations = run.violations().iter();
        violations.any(|violation| violation.promise == *promise)
    };
    Promise::all().filter(is_broken).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::primitives::time::SimTime;
    use replication::run;
    use test_support::shipped;

    use super::*;
    use crate::edit::story;

    fn opened(name: &str) -> (PageState, Box<dyn Run>) {
        let scenario = shipped::one(name);
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let seed = scenario.seed;
        (PageState::open(scenario, seed, "".into()), run)
    }

    #[test]
    fn no_two_changes_that_are_offered_make_the_same_run() {
        let (store, run) = opened("double-transfer");
        let offers = second_run_candidates(&store, run.as_ref());
        let rivals = offers.iter().flat_map(|offer| &offer.candidates);
        let changes: Vec<Arc<Scenario>> = rivals
            .filter_map(|rival| match rival {
                Candidate::Change(fix) => {
                    Some(story::second_run_with_fix(&store, fix).unwrap().scenario)
                }
                Candidate::Branch(..) => None,
            })
            .collect();
        assert!(changes.len() > 3);
        for (number, one) in changes.iter().enumerate() {
            let mut others = changes[number + 1..].iter();
            assert!(
                others.all(|other| fixes::differs(one, other)),
                "{}",
                one.title
            );
        }
    }

    #[test]
    fn theory_is_asked_only_about_the_promises_that_the_run_breaks() {
        let (store, run) = opened("double-transfer");
        let asked = second_run_candidates(&store, run.as_ref());
        let asked = asked
            .iter()
            .filter(|offer| offer.name.starts_with("What theory"));
        assert!((1..=broken_promises(run.as_ref()).len()).contains(&asked.count()));
    }

    #[test]
    fn other_runs_of_the_story_are_offered_and_the_current_one_is_not() {
        let (store, run) = opened("double-transfer");
        let store = story::reseed(&store, 12).apply(&store).state;
        let offers = second_run_candidates(&store, run.as_ref());
        assert_eq!(offers[0].name, "Runs of this story");
        let names: Vec<&str> = offers[0].candidates.iter().map(Candidate::name).collect();
        assert_eq!(names, ["the story as it was"]);
    }
}
