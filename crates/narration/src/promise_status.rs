//! The status of a run's promises (consistency guarantees) as text: a table row for each, and a summary of all.
//!
//! The status is that at the cursor, the run's current playback time. A *story* is a hand-written scenario, which is about the
//! promises that it mentions. `tr!` and `trn!` translate a text, the latter with a singular and a plural form.

use replication::primitives::ids::KeyId;
use replication::promise::{Promise, State};
use replication::run::Run;
use run_index::{Moment, is_relevant};
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::phrases::promises::{
    describe_unsure, describe_violation_count, quoted_title, unsure_promises,
};
use crate::quantity::listed;

/// A row of the table of promises.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PromiseRow {
    /// The promise that the row is about.
    pub promise: Promise,
    /// The promise's translated title.
    pub title: &'static str,
    /// Whether the promise is kept, at risk, broken or untested.
    pub state: State,
    /// Whether the real system can break the promise, although this run has not. Then it does not count as kept.
    pub is_unsure: bool,
    /// The state as a symbol: ✓ ✗ ! ? –
    pub mark: &'static str,
    /// The state as text: "kept so far · 12 checked".
    pub note: String,
    /// How often the promise was broken.
    pub violations: u32,
}

impl PromiseRow {
    /// Replaces the tick with a question mark, for a promise that the real system can break.
    pub fn mark_unsure(&mut self) {
        (self.is_unsure, self.mark) = (true, "?");
        self.note =
            tr!(context: "a promise", "unsure: kept here, but the real system can break it")
                .to_owned();
    }
}

/// Returns a row for each promise that the scenario checks, in display order.
pub fn promise_rows(run: &dyn Run, index: &NarrationIndex) -> Vec<PromiseRow> {
    let moment = Moment::new(run, index);
    let is_over = run.ended().is_some_and(|(_, at)| at <= run.now());
    let kept = if is_over {
        tr!(context: "a promise", "kept")
    } else {
        tr!(context: "a promise", "kept so far")
    };
    // The promises that this run has kept, but that the real system which it models can break.
    let unsure = unsure_promises(run);
    let row = |promise: Promise| {
        let verdict = run.verdict(promise);
        let (checked, violations) = (verdict.checked, verdict.violations);
        let (mark, note) = match verdict.state {
            State::Unknown => ("–", tr!(context: "a promise", "not tested yet").to_owned()),
            State::Kept => (
                "✓",
                trn!(
                    checked,
                    "{kept} · {checked} checked",
                    "{kept} · {checked} checked"
                ),
            ),
            State::AtRisk => ("!", describe_risk(&moment)),
            State::Broken => ("✗", describe_violation_count(promise, verdict)),
        };
        let mut row = PromiseRow {
            promise,
            title: tr(promise.title()),
            state: verdict.state,
            is_unsure: false,
            mark,
            note,
            violations,
        };
        if unsure.contains(&promise) {
            row.mark_unsure();
        }
        row
    };
    run.scenario().promises().map(row).collect()
}

/// Says why a promise is at risk, if possible by the newest acknowledged write that only one replica has.
fn describe_risk(moment: &Moment<'_>) -> String {
    let single_copy_write = (0..moment.structure.keys)
        .filter_map(|key| moment.newest_acked(KeyId(key)))
        .filter(|acked| moment.holders(acked).len() == 1)
        .max_by_key(|acked| acked.seq);
    let Some(acked) = single_copy_write else {
        return tr!("one more crash could break it").to_owned();
    };
    let (holders, number) = (moment.holders(acked), acked.write.0);
    let crashed_holder = moment
        .replicas()
        .find(|node| !node.up && holders.contains(&node.id));
    match crashed_holder.map(|node| moment.names.node(node.id)) {
        Some(name) => tr!("only {name} has #{number}, and it is down"),
        None => tr!("#{number} is at risk now"),
    }
}

/// Summarises the tested promises in one sentence. Of the broken ones, it only names those that the story is about.
pub fn summarize_promises(run: &dyn Run) -> String {
    let state = |promise: &Promise| run.verdict(*promise).state;
    let tested = Promise::all().filter(|promise| state(promise) != State::Unknown);
    let all_broken = || Promise::all().filter(|promise| state(promise) == State::Broken);
    let breaks_irrelevant = all_broken().any(|promise| !is_relevant(run, promise));
    let broken: Vec<String> = all_broken()
        .filter(|promise| is_relevant(run, *promise))
        .map(quoted_title)
        .collect();
    match (tested.count(), broken.len()) {
        (0, _) => tr!("This run tested no promise.").to_owned(),
        (_, 0) if let Some(unsure) = describe_unsure(&unsure_promises(run)) => unsure,
        (_, 0) if breaks_irrelevant => {
            tr!("The promises that this story is about were kept.").to_owned()
        }
        (_, 0) => tr!("No promise was broken.").to_owned(),
        // A longer list is easier to see in the table of promises.
        (_, count @ 1..=3) => trn!(
            count,
            "{promises} was broken.",
            "{promises} were broken.",
            promises = listed(&broken)
        ),
        (_, count) => trn!(
            count,
            "{count} promise was broken.",
            "{count} promises were broken."
        ),
    }
}
