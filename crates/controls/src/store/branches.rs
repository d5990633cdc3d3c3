//! The runs that a visitor has tried, as a tree. An intervention in the past starts a new branch.
//!
//! A branch is only a scenario, a seed and a cursor. That is enough to return to it exactly.

use std::rc::Rc;
use std::sync::Arc;

use playground::Playground;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use text::{msg, tr};

/// The first run, or one that was made from another.
#[derive(Clone, Debug)]
pub struct Branch {
    /// Its key, which no other branch ever has.
    pub id: u32,
    /// The branch that it was made from, if that is still kept.
    pub parent: Option<u32>,
    /// The change that made it: "crash L at 1.200 s".
    pub name: String,
    /// Its scenario.
    pub scenario: Arc<Scenario>,
    /// Its seed.
    pub seed: u64,
    /// The value from which the playground has made the scenario.
    pub playground: Option<Rc<Playground>>,
    /// Where the cursor was when the visitor left the branch.
    pub cursor: SimTime,
    /// Up to this moment, it is the same as its parent's run.
    pub forked_at: SimTime,
}

/// All branches of one story, and which of them is the current one.
#[derive(Clone, Debug)]
pub struct Branches {
    /// In the order in which they were made, so a parent comes before its children.
    all: Vec<Branch>,
    current: u32,
    next: u32,
}

impl Branches {
    /// The most branches that are kept.
    pub const MAX: usize = 50;

    /// The name of a story that nobody has changed, in English.
    pub const STORY: &str = msg!("the story as it was");

    /// A story that nobody has changed.
    pub fn of(scenario: Arc<Scenario>, seed: u64) -> Self {
        let first = Branch {
            id: 0,
            parent: None,
            name: tr(Self::STORY).to_owned(),
            scenario,
            seed,
            playground: None,
            cursor: SimTime::ZERO,
            forked_at: SimTime::ZERO,
        };
        Branches {
            all: vec![first],
            current: 0,
            next: 1,
        }
    }

    /// Branches that were kept elsewhere, with the current one. Returns `None` if they don't belong together.
    pub fn restored(all: Vec<Branch>, current: u32) -> Option<Self> {
        let next = all.last()?.id.checked_add(1)?;
        let is_in_order = all.is_sorted_by(|one, other| one.id < other.id);
        let restored = Branches { all, current, next };
        (is_in_order && restored.get(current).is_some()).then_some(restored)
    }

    /// All of them, in the order in which they were made.
    pub fn all(&self) -> &[Branch] {
        &self.all
    }

    /// How many there are, at least 1.
    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// The branch with this key.
    pub fn get(&self, id: u32) -> Option<&Branch> {
        self.all.iter().find(|branch| branch.id == id)
    }

    /// The oldest branch that is kept. This is the story as it was, unless there were too many.
    pub fn first(&self) -> &Branch {
        self.all.first().unwrap_or_else(|| self.current())
    }

    /// The current branch.
    pub fn current(&self) -> &Branch {
        self.get(self.current)
            .expect("the branch that is run is never removed")
    }

    /// The branch that the current one was made from.
    pub fn parent(&self) -> Option<&Branch> {
        self.get(self.current().parent?)
    }

    /// The moments at which other branches leave the current run, with their names.
    pub fn forks(&self) -> Vec<(SimTime, &str)> {
        let children = self.all.iter().filter(|branch| {
            branch.parent == Some(self.current) && branch.forked_at > SimTime::ZERO
        });
        children
            .map(|branch| (branch.forked_at, branch.name.as_str()))
            .collect()
    }

    /// Leaves the current run at `left` for a new one, which is made from it at `forked_at`. If there are too many
    /// branches, it removes the oldest one and returns it, but never the first or the current branch.
    pub fn grow(
        &mut self,
        name: String,
        scenario: Arc<Scenario>,
        seed: u64,
        left: SimTime,
        forked_at: SimTime,
    ) -> Option<Branch> {
        self.leave(left);
        let full = self.all.len() >= Self::MAX;
        let oldest = || {
            let mut others = self.all.iter().skip(1);
            others.find(|branch| branch.id != self.current)
        };
        let oldest = full.then(oldest).flatten().map(|branch| branch.id);
        let forgotten = oldest.and_then(|id| self.remove(id));
        let id = self.next;
        self.next += 1;
        self.all.push(Branch {
            id,
            parent: Some(self.current),
            name: self.unused(name),
            scenario,
            seed,
            playground: None,
            cursor: forked_at,
            forked_at,
        });
        self.current = id;
        forgotten
    }

    /// Gives the current branch another scenario. So all moves of one slider make a single branch.
    pub fn amend(&mut self, name: String, scenario: Arc<Scenario>, seed: u64) {
        let (id, mut all) = (self.current, self.all.iter_mut());
        if let Some(branch) = all.find(|branch| branch.id == id) {
            (branch.name, branch.scenario, branch.playground) = (name, scenario, None);
            branch.seed = seed;
        }
    }

    /// Records the value from which the current branch was made.
    pub(super) fn set_playground(&mut self, playground: Option<Rc<Playground>>) {
        if let Some(branch) = self.find(self.current) {
            branch.playground = playground;
        }
    }

    /// Goes to another branch, and remembers the cursor of the current one.
    pub fn go_to(&mut self, id: u32, left: SimTime) {
        if self.get(id).is_some() {
            self.leave(left);
            self.current = id;
        }
    }

    /// Renames a branch. An empty name changes nothing.
    pub fn rename(&mut self, id: u32, name: &str) {
        let name: String = name.trim().chars().take(Self::NAME_MAX).collect();
        if let (false, Some(branch)) = (name.is_empty(), self.find(id)) {
            branch.name = name;
        }
    }

    /// How long a name may be, in characters.
    pub const NAME_MAX: usize = 60;

    /// Removes a branch that is not the current one. Its children then belong to its parent.
    pub fn remove(&mut self, id: u32) -> Option<Branch> {
        let place = self.all.iter().position(|branch| branch.id == id)?;
        if id == self.current {
            return None;
        }
        let removed = self.all.remove(place);
        for child in &mut self.all {
            if child.parent == Some(id) {
                child.parent = removed.parent;
                // The child agrees with its new parent only up to the earlier of the two forks.
                child.forked_at = child.forked_at.min(removed.forked_at);
            }
        }
        Some(removed)
    }

    fn leave(&mut self, left: SimTime) {
        let current = self.current;
        if let Some(branch) = self.find(current) {
            branch.cursor = left;
        }
    }

    fn find(&mut self, id: u32) -> Option<&mut Branch> {
        self.all.iter_mut().find(|branch| branch.id == id)
    }

    /// The name, with a number if another branch already has it.
    fn unused(&self, name: String) -> String {
        let taken = |name: &String| self.all.iter().any(|branch| branch.name == *name);
        let numbered = (2..).map(|number| format!("{name} ({number})"));
        let mut names = [name.clone()].into_iter().chain(numbered);
        names
            .find(|name| !taken(name))
            .expect("there are more numbers than branches")
    }
}

#[cfg(test)]
mod tests {
    use replication::run::{self, Run};
    use replication::trace::fingerprint;
    use trials::shipped;

    use super::*;

    fn at_its_end(run: &mut dyn Run) -> String {
        run.seek(SimTime(u64::MAX));
        fingerprint(run.records())
    }

    fn fresh(branch: &Branch) -> Box<dyn Run> {
        run::open(Arc::clone(&branch.scenario), branch.seed)
    }

    #[test]
    fn both_branches_are_bit_equal_on_replay() {
        let scenario = shipped::one("double-transfer");
        let mut branches = Branches::of(Arc::clone(&scenario), scenario.seed);
        let mut run = run::open(Arc::clone(&scenario), scenario.seed);
        let at = SimTime(1_000_000);
        run.seek(at);
        let crashed = Arc::new(
            scenario
                .with_intervention(at.after_us(1), serde_json::json!({ "crash": "L" }))
                .unwrap(),
        );
        let mut forked = run.fork(Arc::clone(&crashed));
        let name = scene::describe_change(&scenario, &crashed, (7, 7));
        branches.grow(name, crashed, scenario.seed, at, at);
        let of_fork = at_its_end(forked.as_mut());

        let first = branches.parent().unwrap().id;
        branches.go_to(first, forked.now());
        let back = branches.current();
        assert_eq!(back.cursor, at, "where it was left");
        let mut run = fresh(back);
        run.seek(back.cursor);
        let of_first = at_its_end(run.as_mut());
        assert_ne!(of_first, of_fork);
        let straight = at_its_end(run::open(Arc::clone(&scenario), scenario.seed).as_mut());
        assert_eq!(of_first, straight);

        branches.go_to(1, run.now());
        let again = branches.current();
        let mut run = fresh(again);
        run.seek(again.forked_at);
        assert_eq!(at_its_end(run.as_mut()), of_fork);
        assert_eq!(at_its_end(fresh(again).as_mut()), of_fork);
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
        let mut branches = Branches::of(Arc::clone(&scenario), 7);
        let grow = |branches: &mut Branches, name: &str, at_us: u64| {
            let at = SimTime(at_us);
            branches.grow(name.to_owned(), Arc::clone(&scenario), 7, at, at);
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
        let forked_us: Vec<u64> = branches.all().iter().map(|it| it.forked_at.0).collect();
        assert_eq!(forked_us, [0, 500, 300, 500]);
        assert_eq!(branches.parent().unwrap().id, 0);
        assert!(branches.remove(branches.current().id).is_none());
    }

    #[test]
    fn a_name_is_given_and_never_empty() {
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
    fn of_more_than_are_kept_the_oldest_is_forgotten_but_never_the_story() {
        let scenario = shipped::one("double-transfer");
        let mut branches = Branches::of(Arc::clone(&scenario), 7);
        let mut forgotten = Vec::new();
        for number in 1..Branches::MAX + 3 {
            let at = SimTime(number as u64);
            let gone = branches.grow(number.to_string(), Arc::clone(&scenario), 7, at, at);
            forgotten.extend(gone.map(|branch| branch.name));
        }
        assert_eq!(branches.count(), Branches::MAX);
        assert_eq!(forgotten, ["1", "2", "3"]);
        assert_eq!(branches.first().name, "the story as it was");
        assert_eq!(branches.current().name, "52");
    }
}
