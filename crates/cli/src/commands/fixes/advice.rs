//! The default output of `replicascope fixes`: a few fixes that work, for the most important broken promise.
//!
//! A *promise* is a consistency guarantee, and a *fix* is a change of settings. A fix *holds* if it keeps the promise under other
//! seeds and timings too. A `Pile` is concurrent values of one key that keep accumulating.

use std::sync::Arc;

use narration::fix_rows;
use replication::fixes::{Finding, FixSearch, RealSystem};
use replication::promise::Promise;
use replication::scenario::Scenario;

use super::{
    Lookahead, Outage, Pile, broken_promises, explained_trial, search_until, watching, write_row,
};
use crate::output::{TITLE, Text, report};
use crate::runner::Runner;

/// How many fixes are printed with their evidence. The others have only their name, their setting and their cost.
const DETAILED_MAX: usize = 3;

/// Receives the next lines of the output.
type Sink<'a> = &'a mut dyn FnMut(Text) -> Result<(), String>;

/// Prints what is broken, and then the advice. Returns `false`, and prints nothing, if no promise that was asked for is broken.
pub fn advise(
    scenario: &Arc<Scenario>,
    system: &RealSystem,
    seed: u64,
    asked: Option<Promise>,
    emit: Sink<'_>,
) -> Result<bool, String> {
    // Make sure that the promise is monitored, and run the scenario without any fix.
    let scenario = &watching(scenario, asked);
    let before = explained_trial(scenario, seed);
    let mut broken = broken_promises(&before, asked);
    broken.sort_by_key(|promise| rank(scenario, *promise));
    let Some((&promise, others)) = broken.split_first() else {
        return Ok(false);
    };
    let mut text = Text::default();
    text.styled(TITLE, &scenario.title);
    writeln!(text, "\nseed {seed}\n");
    text.append(report::caveat_paragraph(
        RealSystem::caveat(scenario).as_deref(),
    ));
    text.styled(TITLE, promise.title());
    writeln!(
        text,
        " is broken. {}",
        before.of(promise).first.as_deref().unwrap_or_default()
    );
    emit(text)?;

    let mut search = FixSearch::new(scenario, seed, promise);
    let mut lookahead = Lookahead::new(Runner::default(), &[promise]);
    search_until(&mut search, &mut lookahead, FixSearch::is_decided);
    let mut text = advice(&search);
    if asked.is_none()
        && let Some(pile) = Pile::of(scenario, system, seed, &before)
    {
        pile.write(&mut text);
    }
    writeln!(text);
    if asked.is_none() && Outage::occurs(scenario, seed) {
        writeln!(
            text,
            "Requests also fail or stall. For their causes and cures, add --all."
        );
    }
    if !others.is_empty() {
        let names = Vec::from_iter(others.iter().map(|other| other.name())).join(", ");
        writeln!(
            text,
            "Also broken: {names}. To fix one of these, add --promise NAME."
        );
    }
    writeln!(
        text,
        "For every fix that was tried, with its figures, add --all."
    );
    emit(text).map(|()| true)
}

/// The sort key of a broken promise. Those that the file expects to be broken come first, in its order. Then a lost write, which
/// causes the wrong reads after it. The two strongest promises are last, because they break together with most others.
fn rank(scenario: &Scenario, promise: Promise) -> (usize, bool, bool) {
    let mut expected = scenario.expect.broken.iter();
    let position = expected.position(|broken| *broken == promise);
    (
        position.unwrap_or(usize::MAX),
        promise != Promise::NoAckedWriteLost,
        matches!(promise, Promise::Causal | Promise::Linearizable),
    )
}

fn advice(search: &FixSearch) -> Text {
    let mut rows = fix_rows(search);
    rows.retain(|row| row.is_recommended);
    let mut text = Text::default();
    match rows.first().map(|row| row.finding) {
        None if search.has_real_system() => writeln!(
            text,
            "None of the fixes that Replicascope knows for this system holds here."
        ),
        None => writeln!(
            text,
            "None of the fixes that Replicascope knows holds here."
        ),
        Some(Finding::Holds) => {}
        Some(_) => {
            rows.truncate(DETAILED_MAX);
            writeln!(
                text,
                "No fix holds here without a drawback. These come closest:"
            );
        }
    }
    for (index, row) in rows.iter().enumerate() {
        let mut details = Vec::from_iter(row.instructions.iter());
        if index < DETAILED_MAX {
            details.extend([&row.verdict, &row.breaks]);
        }
        details.extend([&row.cost, &row.remark]);
        write_row(&mut text, row, details);
    }
    text
}
