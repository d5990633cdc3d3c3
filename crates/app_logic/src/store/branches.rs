//! The undo tree: every run of a story that the user has opened. Each edit adds a branch.
//!
//! Runs are deterministic, so a branch stores only a scenario, a seed and a cursor, and no simulation.
//! A *story* is a scenario as it was opened, and the *cursor* is the playback position.

use std::rc::Rc;
use std::sync::Arc;

use playground::Playground;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use text::{msg, tr};

use super::NewRun;

/// One run in the tree.
#[derive(Clone, Debug)]
pub struct Branch {
    /// An ID that is never reused.
    pub id: u32,
    /// The ID of the branch that this one was made from, if that still exists.
    pub parent: Option<u32>,
    /// The change that made the branch: "crash L at 1.200 s".
    pub name: String,
    /// The run's scenario.
    pub scenario: Arc<Scenario>,
    /// The run's seed.
    pub seed: u64,
    /// The playground's mode, sliders and faults, if the playground has generated the scenario.
    pub playground: Option<Rc<Playground>>,
    /// Where the cursor was when the user left the branch.
    pub cursor: SimTime,
    /// The time up to which the run equals its parent's.
    pub forked_at: SimTime,
}

/// All branches of one story, and which of them is the current one.
#[derive(Clone, Debug)]
pub struct Branches {
    /// Ordered by ID, so a parent comes before its children.
    all: Vec<Branch>,
    current_id: u32,
    next_id: u32,
}

impl Branch {
    fn new(id: u32, parent: Option<u32>, run: NewRun, forked_at: SimTime) -> Self {
        Branch {
            id,
            parent,
            name: run.name,
            scenario: run.scenario,
            seed: run.seed,
            playground: run.playground,
            cursor: forked_at,
            forked_at,
        }
    }
}

impl Branches {
    /// The most branches that are kept.
    pub const MAX: usize = 50;
    /// The most characters in a name that the user or a link gives.
    pub const NAME_MAX: usize = 60;
    /// The untranslated name of the unchanged story's branch.
    pub const ORIGINAL_NAME: &str = msg!("the story as it was");

    /// A tree with only the unchanged story.
    pub fn new(scenario: Arc<Scenario>, seed: u64) -> Self {
        Self::starting_with(NewRun::new(String::new(), scenario, seed))
    }

    /// A tree with only this run. If the run's name is empty, it gets `ORIGINAL_NAME`.
    pub(super) fn starting_with(mut run: NewRun) -> Self {
        let name = std::mem::replace(&mut run.name, tr(Self::ORIGINAL_NAME).to_owned());
        let mut branches = Branches {
            all: vec![Branch::new(0, None, run, SimTime::ZERO)],
            current_id: 0,
            next_id: 1,
        };
        // This keeps the original name if `name` is empty.
        branches.rename(0, &name);
        branches
    }

    /// A tree from the browser's storage. `None` if the IDs are not ascending, or `current_id` is not among them.
    pub fn restored(all: Vec<Branch>, current_id: u32) -> Option<Self> {
        let next_id = all.last()?.id.checked_add(1)?;
        let is_ordered = all.is_sorted_by(|earlier, later| earlier.id < later.id);
        let restored = Branches {
            all,
            current_id,
            next_id,
        };
        (is_ordered && restored.get(current_id).is_some()).then_some(restored)
    }

    /// All branches, oldest first.
    pub fn all(&self) -> &[Branch] {
        &self.all
    }

    /// The number of branches, at least 1.
    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// The ID of the branch that was added last. Unlike the count, it also grows when a branch is evicted.
    pub(super) fn newest_id(&self) -> u32 {
        self.next_id - 1
    }

    /// The branch with this ID.
    pub fn get(&self, id: u32) -> Option<&Branch> {
        self.all.iter().find(|branch| branch.id == id)
    }

    /// The oldest branch. Unless the user has removed that, it is the story as it was opened.
    pub fn first(&self) -> &Branch {
        self.all.first().unwrap_or_else(|| self.current())
    }

    /// The current branch.
    pub fn current(&self) -> &Branch {
        self.get(self.current_id)
            .expect("the current branch is never removed")
    }

    /// The branch that the current one was made from.
    pub fn parent(&self) -> Option<&Branch> {
        self.get(self.current().parent?)
    }

    /// The time and name of each branch that forks off the current run after its start.
    pub fn forks(&self) -> Vec<(SimTime, &str)> {
        let children = self.all.iter().filter(|branch| {
            branch.parent == Some(self.current_id) && branch.forked_at > SimTime::ZERO
        });
        children
            .map(|branch| (branch.forked_at, branch.name.as_str()))
            .collect()
    }

    /// Leaves the current branch at `cursor` for a new child. Returns the branch that was evicted to make room, if any.
    pub(crate) fn add(
        &mut self,
        mut run: NewRun,
        cursor: SimTime,
        forked_at: SimTime,
    ) -> Option<Branch> {
        self.current_mut().cursor = cursor;
        let evicted = self.evict_if_full();
        run.name = self.unique_name(&run.name);
        let child = Branch::new(self.next_id, Some(self.current_id), run, forked_at);
        self.all.push(child);
        self.current_id = self.next_id;
        self.next_id += 1;
        evicted
    }

    /// Replaces the run of the current branch, so that all moves of a slider make a single branch.
    pub(super) fn amend(&mut self, run: NewRun) {
        let branch = self.current_mut();
        *branch = Branch::new(branch.id, branch.parent, run, branch.forked_at);
    }

    /// Leaves the current branch at `cursor` for the branch with this ID, if that exists.
    pub(super) fn go_to(&mut self, id: u32, cursor: SimTime) {
        if self.get(id).is_some() {
            self.current_mut().cursor = cursor;
            self.current_id = id;
        }
    }

    /// Renames a branch. An empty name changes nothing.
    pub fn rename(&mut self, id: u32, name: &str) {
        let name: String = name.trim().chars().take(Self::NAME_MAX).collect();
        if !name.is_empty()
            && let Some(branch) = self.get_mut(id)
        {
            branch.name = name;
        }
    }

    /// Removes a branch, unless it is the current one. Its children become children of its parent.
    pub fn remove(&mut self, id: u32) -> Option<Branch> {
        if id == self.current_id {
            return None;
        }
        let index = self.all.iter().position(|branch| branch.id == id)?;
        let removed = self.all.remove(index);
        for child in &mut self.all {
            if child.parent == Some(id) {
                child.parent = removed.parent;
                // The child agrees with its new parent only up to the earlier of the two forks.
                child.forked_at = child.forked_at.min(removed.forked_at);
            }
        }
        Some(removed)
    }

    /// At the limit, removes the oldest branch that is neither the first nor the current one.
    fn evict_if_full(&mut self) -> Option<Branch> {
        if self.all.len() < Self::MAX {
            return None;
        }
        let mut ids = self.all.iter().skip(1).map(|branch| branch.id);
        let oldest = ids.find(|id| *id != self.current_id)?;
        self.remove(oldest)
    }

    fn get_mut(&mut self, id: u32) -> Option<&mut Branch> {
        self.all.iter_mut().find(|branch| branch.id == id)
    }

    fn current_mut(&mut self) -> &mut Branch {
        self.get_mut(self.current_id)
            .expect("the current branch is never removed")
    }

    /// The name, with a number appended if another branch has it already.
    fn unique_name(&self, name: &str) -> String {
        let is_taken = |name: &String| self.all.iter().any(|branch| branch.name == *name);
        let numbered = (2..).map(|number| format!("{name} ({number})"));
        let mut candidates = [name.to_owned()].into_iter().chain(numbered);
        candidates
            .find(|candidate| !is_taken(candidate))
            .expect("there are more numbers than branches")
    }
}

#[cfg(test)]
mod tests {
    use replication::run::{self, Run};
    use replication::trace::fingerprint;
    use test_support::shipped;

    use super::*;

    fn final_fingerprint(run: &mut dyn Run) -> String {
        run.seek(SimTime(u64::MAX));
        fingerprint(run.records())
    }

    fn fresh(branch: &Branch) -> Box<dyn Run> {
        run::open(Arc::clone(&branch.scenario), branch.seed)
    }

    #[test]
    fn both_branches_are_bit_equal_on_replay() {
        let scenario = shipped::one("double-transfer");
        let mut branches = Branches::new(Arc::clone(&scenario), scenario.seed);
        let mut run = run::open(Arc::clone(&scenario), scenario.seed);
        let at = SimTime(1_000_000);
        run.seek(at);
        let crashed = Arc::new(
            scenario
                .with_intervention(at.after_us(1), serde_json::json!({ "crash": "L" }))
                .unwrap(),
        );
        let mut forked = run.fork(Arc::clone(&crashed));
        let name = narration::describe_change(&scenario, &crashed, (7, 7));
        branches.add(NewRun::new(name, crashed, scenario.seed), at, at);
        let of_fork = final_fingerprint(forked.as_mut());

        let first = branches.parent().unwrap().id;
        branches.go_to(first, forked.now());
        let back = branches.current();
        assert_eq!(back.cursor, at, "where it was left");
        let mut run = fresh(back);
        run.seek(back.cursor);
        let of_first = final_fingerprint(run.as_mut());
        assert_ne!(of_first, of_fork);
        let straight = final_fingerprint(run::open(Arc::clone(&scenario), scenario.seed).as_mut());
        assert_eq!(of_first, straight);

        branches.go_to(1, run.now());
        let again = branches.current();
        let mut run = fresh(again);
        run.seek(again.forked_at);
        assert_eq!(final_fingerprint(run.as_mut()), of_fork);
        assert_eq!(final_fingerprint(fresh(again).as_mut()), of_fork);
    }

    /// Each branch with the name of its parent.
    fn listed(branches: &Branches) -> Vec<String> {
        let line = |branch: &Branch| {
            let mark = if branch.id == branches.current().id {
                "*"
            } else {
                ""
            };
            let parent = branch.parent.and_then(|parent| branches.get(parent));
            let parent = parent.map_or("", |parent| &parent.name[..1]);
            format!("{parent}>{}{mark}", branch.name)
        };
        branches.all().iter().map(line).collect()
    }

    fn grown() -> Branches {
        let scenario = shipped::one("double-transfer");
        let mut branches = Branches::new(Arc::clone(&scenario), 7);
        let grow = |branches: &mut Branches, name: &str, at_us: u64| {
            let at = SimTime(at_us);
            branches.add(
                NewRun::new(name.to_owned(), Arc::clone(&scenario), 7),
                at,
                at,
            );
        };
        grow(&mut branches, "a", 500);
        grow(&mut branches, "b", 900);
        branches.go_to(0, SimTime(950));
        grow(&mut branches, "c", 300);
        branches.go_to(1, SimTime(400));
        grow(&mut branches, "b", 700);
        branches
    }

    #[test]
    fn each_branch_knows_its_parent_and_no_two_have_one_name() {
        let branches = grown();
        assert_eq!(
            listed(&branches),
            [">the story as it was", "t>a", "a>b", "t>c", "a>b (2)*"]
        );
    }

    #[test]
    fn a_removed_branch_leaves_its_children_to_its_parent() {
        let mut branches = grown();
        branches.remove(1);
        assert_eq!(
            listed(&branches),
            [">the story as it was", "t>b", "t>c", "t>b (2)*"]
        );
        let forked_us: Vec<u64> = branches
            .all()
            .iter()
            .map(|branch| branch.forked_at.0)
            .collect();
        assert_eq!(forked_us, [0, 500, 300, 500]);
        assert_eq!(branches.parent().unwrap().id, 0);
        assert!(branches.remove(branches.current().id).is_none());
    }

    #[test]
    fn a_new_name_is_trimmed_and_shortened_but_never_empty() {
        let mut branches = grown();
        branches.rename(1, "  the crash ");
        branches.rename(2, "   ");
        branches.rename(3, &"x".repeat(500));
        let name = |id| branches.get(id).unwrap().name.as_str();
        assert_eq!(name(1), "the crash");
        assert_eq!(name(2), "b");
        assert_eq!(name(3).len(), Branches::NAME_MAX);
    }

    #[test]
    fn at_the_limit_the_oldest_branch_is_evicted_but_never_the_first() {
        let scenario = shipped::one("double-transfer");
        let mut branches = Branches::new(Arc::clone(&scenario), 7);
        let mut forgotten = Vec::new();
        for number in 1..Branches::MAX + 3 {
            let at = SimTime(number as u64);
            let gone = branches.add(
                NewRun::new(number.to_string(), Arc::clone(&scenario), 7),
                at,
                at,
            );
            forgotten.extend(gone.map(|branch| branch.name));
        }
        assert_eq!(branches.count(), Branches::MAX);
        assert_eq!(forgotten, ["1", "2", "3"]);
        assert_eq!(branches.first().name, "the story as it was");
        assert_eq!(branches.current().name, "52");
    }
}
