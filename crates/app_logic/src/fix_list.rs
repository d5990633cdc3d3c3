//! The list in the panel tab "Fixes": groups the results of a [`Job`] that searches for fixes, and applies one fix at a time.
//!
//! A fix is a change of settings that may prevent a violation. The list belongs to the run in which the search started, and stays
//! valid while the user is in that run, with or without one of the fixes.
//! A *promise* is a consistency guarantee. A fix is *holding* if it keeps the promise, and *failing* if it does not. The search
//! *advises* (recommends) some of the holding ones.

use narration::FixRow;
use playground::Playground;
use replication::fixes::{Finding, RealSystem};
use replication::scenario::Scenario;

use crate::edit::playground::{Click, apply_click};
use crate::edit::story::{self, without_narration};
use crate::edit::{EditError, Transition};
use crate::scenario_changes::presets::best_known_system;
use crate::searches::fixes::{Job, WorkProgress};
use crate::store::PageState;

/// How many rows are shown before the user expands a group: of the fixes that keep the promise, and of those that don't.
const HOLDING_ROWS_SHOWN: usize = 3;
const FAILING_ROWS_SHOWN: usize = 2;

/// How many words those rows may have: in the first group, and in all groups together. Each group still shows at least one row.
const HOLDING_WORDS_MAX: usize = 58;
const TOTAL_WORDS_MAX: usize = 76;

/// Which fix the open run has, compared with the run in which the search started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppliedFix {
    /// The two runs are the same.
    NoFix,
    /// The open run has the fix with this number.
    Fix(usize),
}

/// A collapsible section of the list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FixGroup {
    /// All rows.
    pub rows: Vec<FixRow>,
    /// How many rows are shown before the user expands the group.
    pub shown_count: usize,
}

impl FixGroup {
    fn new(rows: Vec<FixRow>, rows_max: usize, words_max: usize) -> FixGroup {
        let fits =
            |count: &usize| rows[..*count].iter().map(word_count).sum::<usize>() <= words_max;
        let count_max = rows_max.min(rows.len());
        let shown_count = (1..=count_max).rfind(fits).unwrap_or(count_max.min(1));
        FixGroup { rows, shown_count }
    }
}

impl Job {
    /// The fixes that keep the promise, those that do not, and those with which this story no longer tests it.
    ///
    /// Rows appear only when their order is final, so that none moves while the user taps it: first the advised fixes, and at the
    /// end the others.
    pub fn groups(&self) -> [FixGroup; 3] {
        let is_running = self.progress() == WorkProgress::Running;
        if is_running && !self.work().is_decided() {
            return Default::default();
        }
        let (mut holding, mut rest): (Vec<_>, Vec<_>) =
            self.rows().into_iter().partition(|row| row.is_recommended);
        let advised_count = holding.len();
        if is_running {
            rest.clear();
        }
        // Rows are sorted by their finding, from best to worst. Up to `Unproven`, the fix has kept the promise.
        let other_holding_count = rest.partition_point(|row| row.finding <= Finding::Unproven);
        holding.extend(rest.drain(..other_holding_count));
        let holding = FixGroup::new(
            holding,
            HOLDING_ROWS_SHOWN.min(advised_count),
            HOLDING_WORDS_MAX,
        );
        let words_used: usize = holding.rows[..holding.shown_count]
            .iter()
            .map(word_count)
            .sum();
        let untested = FixGroup {
            rows: rest.split_off(rest.partition_point(|row| row.finding < Finding::Untested)),
            shown_count: 0,
        };
        let failing = FixGroup::new(
            rest,
            FAILING_ROWS_SHOWN,
            TOTAL_WORDS_MAX.saturating_sub(words_used),
        );
        [holding, failing, untested]
    }

    /// All rows. If the run's settings are those of no real system, each row says how to set its fix in a well-known one.
    fn rows(&self) -> Vec<FixRow> {
        let mut rows = narration::fix_rows(self.work());
        let (scenario, _) = self.scenario_and_seed();
        if !self.work().has_real_system() {
            let (_, preset_id) = best_known_system(scenario.structure.kind);
            let system = RealSystem::named(scenario, preset_id).for_promise(self.work().promise());
            for row in &mut rows {
                let equivalents = system.support_for(self.work().fix(row.number)).into_iter();
                let with_setting = equivalents.filter(|equivalent| equivalent.how.is_some());
                row.instructions = with_setting
                    .map(|equivalent| equivalent.to_string())
                    .collect();
            }
        }
        rows
    }

    /// Which fix the open run has. `None` if it differs from the searched run in any other way, so that the list does not apply.
    pub fn applied_fix(&self, state: &PageState) -> Option<AppliedFix> {
        if self.is_for(&state.scenario, state.seed) {
            return Some(AppliedFix::NoFix);
        }
        if let Some(current) = state.playground() {
            // The candidates are `None` for no fix, and then the number of each fix that was tried.
            let numbers = self
                .work()
                .tried()
                .into_iter()
                .map(|tried| Some(tried.number));
            let number = [None]
                .into_iter()
                .chain(numbers)
                .find(|number| self.playground_with(*number).as_ref() == Some(current))?;
            return Some(number.map_or(AppliedFix::NoFix, AppliedFix::Fix));
        }
        let (unfixed, seed) = self.scenario_and_seed();
        if seed != state.seed {
            return None;
        }
        // The narration and the title change when a fix is applied, so they are not compared.
        let settings = |scenario: &Scenario| {
            let mut document = without_narration(scenario).ok()?.document;
            document["title"].take();
            Some(document)
        };
        let current = settings(&state.scenario)?;
        let is_current = |scenario: &Scenario| settings(scenario).as_ref() == Some(&current);
        if is_current(unfixed) {
            return Some(AppliedFix::NoFix);
        }
        let mut tried = self.work().tried().into_iter();
        let applied = tried.find(|tried| {
            let changed = tried.fix.applied_to(unfixed);
            changed.is_ok_and(|changed| is_current(&changed))
        });
        applied.map(|tried| AppliedFix::Fix(tried.number))
    }

    /// Opens the searched run with the fix of this number in place of any other fix, or without a fix.
    ///
    /// # Errors
    /// If the fix does not fit the scenario.
    pub fn try_fix(
        &self,
        state: &PageState,
        number: Option<usize>,
    ) -> Result<Transition, EditError> {
        if let Some(current) = state.playground()
            && let Some(next) = self.playground_with(number)
        {
            return Ok(apply_click(state, current, Click::Try(next)));
        }
        let (scenario, seed) = self.scenario_and_seed();
        let edit = match number {
            Some(number) => story::apply_fix(scenario, seed, self.work().fix(number))?,
            // If the user has been in the run without a fix, this goes back there.
            None => (state.branches.all().iter())
                .find(|branch| self.is_for(&branch.scenario, branch.seed))
                .and_then(|branch| story::go_to_branch(state, branch.id))
                .unwrap_or_else(|| story::adjust(state, Scenario::clone(scenario))),
        };
        Ok(edit.apply(state))
    }

    /// The playground of the search, with the fix of this number or without any.
    pub(crate) fn playground_with(&self, number: Option<usize>) -> Option<Playground> {
        let unfixed = self.playground.as_ref()?.with_replayable_actions();
        match number {
            Some(number) => unfixed.with_fix(self.work().fix(number)).ok(),
            None => Some(unfixed),
        }
    }
}

/// How many words a collapsed row has, including one for its button.
fn word_count(row: &FixRow) -> usize {
    let lines = [&row.name, &row.summary]
        .into_iter()
        .chain(row.instructions.first());
    // Chinese has no spaces, and about two characters for a word.
    let cjk_count = |word: &str| {
        word.chars()
            .filter(|character| *character >= '\u{3000}')
            .count()
    };
    let words = lines.flat_map(|line| line.split(' '));
    1 + words.map(|word| 1 + cjk_count(word) / 2).sum::<usize>()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use playground::opening;
    use replication::fixes::FixSearch;
    use replication::promise::Promise;
    use test_support::shipped;

    use super::*;
    use crate::edit::common;
    use crate::tests::visitor::Visitor;

    /// A store, and a search in its run that has not begun.
    fn open(scenario: Arc<Scenario>) -> (PageState, Job) {
        let search = FixSearch::new(&scenario, scenario.seed, Promise::ReadYourWrites);
        let mut job = Job::new(&scenario, scenario.seed, search);
        let store = PageState::open(Arc::clone(&scenario), scenario.seed, "".into());
        job.playground = store.playground().cloned();
        (store, job)
    }

    fn advance(job: &mut Job) -> bool {
        let result = job.task().map(|task| task.run());
        result.is_some_and(|result| job.receive(result))
    }

    /// The same, once each change has been tried in this run.
    fn tried(scenario: Arc<Scenario>) -> (PageState, Job) {
        let (store, mut job) = open(scenario);
        while job.work().tried_count() < job.work().single_count() {
            advance(&mut job);
        }
        (store, job)
    }

    #[test]
    fn in_the_playground_a_fix_has_the_setting_of_postgresql() {
        let rows = tried(Arc::new(opening())).1.rows();
        let row = rows.iter().find(|row| row.name == "Read from the leader");
        assert_eq!(
            row.unwrap().instructions,
            ["In PostgreSQL: target_session_attrs=primary"]
        );
    }

    #[test]
    #[ignore = "slow"]
    fn while_results_come_in_rows_are_only_added_at_the_end() {
        let (_, mut job) = open(shipped::one("double-transfer"));
        let (mut before, mut changes) = (Vec::new(), 0);
        while advance(&mut job) {
            let groups = job.groups();
            let shown = groups
                .iter()
                .flat_map(|group| &group.rows[..group.shown_count]);
            let shown: Vec<_> = shown.map(|row| (row.number, row.summary.clone())).collect();
            assert!(shown.starts_with(&before), "{before:?}, then {shown:?}");
            changes += usize::from(shown != before);
            before = shown;
        }
        assert_eq!(changes, 2);
        let [holding, failing, untested] = job.groups();
        assert!(holding.rows.iter().all(|row| row.finding == Finding::Holds));
        assert!(failing.rows.iter().all(|row| row.finding >= Finding::Luck));
        let advice = job.work().advice();
        assert!(
            holding
                .rows
                .iter()
                .map(|row| row.number)
                .take(advice.len())
                .eq(advice)
        );
        assert_eq!(holding.rows[0].name, "Read from the leader");
        let all = job.work().tried().len();
        assert_eq!(
            holding.rows.len() + failing.rows.len() + untested.rows.len(),
            all
        );
    }

    #[test]
    fn a_fix_takes_the_place_of_the_one_before() {
        let (story, job) = tried(shipped::one("double-transfer"));
        let mut store = story.clone();
        for number in 0..job.work().single_count() {
            store = job.try_fix(&store, Some(number)).unwrap().state;
            assert_eq!(job.applied_fix(&store), Some(AppliedFix::Fix(number)));
            let alone = common::apply_fix(&story, job.work().fix(number))
                .unwrap()
                .state;
            assert_eq!(store.scenario.document, alone.scenario.document);
        }
        let back = job.try_fix(&store, None).unwrap().state;
        assert!(Arc::ptr_eq(&back.scenario, &story.scenario));
    }

    #[test]
    fn the_list_is_not_about_another_seed_or_other_settings() {
        let (store, job) = tried(shipped::one("double-transfer"));
        let reseeded = story::reseed(&store, 77).apply(&store).state;
        assert_eq!(job.applied_fix(&reseeded), None);
        let slower = store.scenario.with("/network/client_ms", 77.into());
        let slower = story::adjust(&store, slower.unwrap()).apply(&store).state;
        assert_eq!(job.applied_fix(&slower), None);
    }

    #[test]
    fn in_the_playground_the_list_knows_which_fix_is_in_force() {
        let mut visitor = Visitor::new();
        let (_, job) = tried(Arc::clone(&visitor.store.scenario));
        for number in (0..job.work().single_count()).map(Some).chain([None]) {
            visitor.click(Click::Try(job.playground_with(number).unwrap()));
            assert_eq!(
                job.applied_fix(&visitor.store),
                Some(number.map_or(AppliedFix::NoFix, AppliedFix::Fix))
            );
        }
    }
}
