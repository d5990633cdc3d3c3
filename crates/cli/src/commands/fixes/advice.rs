//! The short answer of `replicascope fixes`: a few fixes that hold, for the promise that the file is about.

use std::sync::Arc;

use narration::{FixRow, fix_rows};
use replication::fixes::{Finding, FixSearch, RealSystem};
use replication::promise::{Promise, State};
use replication::scenario::Scenario;

use super::{Lookahead, Outage, Pile, explained_trial, watching, write_row};
use crate::output::progress::spinner;
use crate::output::{TITLE, Text, report};
use crate::runner::Runner;

/// So many fixes come with their evidence. The others have only their name, their setting and their cost.
const IN_FULL: usize = 3;

/// Takes the next lines of the answer.
type Say<'a> = &'a mut dyn FnMut(Text) -> Result<(), String>;

/// Says what is broken, and then the advice. Returns `false`, and says nothing, if no promise is broken that was asked for.
pub fn advise(
    scenario: &Arc<Scenario>,
    system: &RealSystem,
    seed: u64,
    asked: Option<Promise>,
    say: Say<'_>,
) -> Result<bool, String> {
    let scenario = &watching(scenario, asked);
    let before = explained_trial(scenario, seed);
    let mut broken = Vec::from_iter(Promise::all().filter(|promise| {
        before.of(*promise).state == State::Broken && asked.is_none_or(|asked| asked == *promise)
    }));
    broken.sort_by_key(|promise| rank(scenario, *promise));
    let Some((&promise, others)) = broken.split_first() else {
        return Ok(false);
    };
    let mut text = Text::default();
    text.styled(TITLE, &scenario.title);
    writeln!(text, "\nseed {seed}\n");
    text.append(report::caveat(RealSystem::caveat(scenario).as_deref()));
    text.styled(TITLE, promise.title());
    writeln!(
        text,
        " is broken. {}",
        before.of(promise).first.as_deref().unwrap_or_default()
    );
    say(text)?;

    let mut search = FixSearch::new(scenario, seed, promise);
    decide(&mut search);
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
    say(text).map(|()| true)
}

/// What the file expects comes first, in its order. A lost write is the cause of the wrong reads that follow it, and the two widest
/// promises break together with most others.
fn rank(scenario: &Scenario, promise: Promise) -> (usize, bool, bool) {
    (
        scenario
            .expect
            .broken
            .iter()
            .copied()
            .position(|it| it == promise)
            .unwrap_or(usize::MAX),
        promise != Promise::NoAckedWriteLost,
        matches!(promise, Promise::Causal | Promise::Linearizable),
    )
}

/// Searches until the advice is final.
fn decide(search: &mut FixSearch) {
    let (progress, mut lookahead) = (spinner(""), Lookahead::new(Runner::default()));
    while let Some(task) = search.next_task()
        && !search.is_decided()
    {
        progress.set_message(format!(
            "{} of {} fixes are judged",
            search.settled(),
            search.of()
        ));
        search.take(lookahead.run(&task, search));
    }
}

fn advice(search: &FixSearch) -> Text {
    let mut rows = fix_rows(search);
    rows.retain(|row| row.is_advised);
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
            rows.truncate(IN_FULL);
            writeln!(
                text,
                "No fix holds here without a drawback. These come closest:"
            );
        }
    }
    for (index, row) in rows.iter().enumerate() {
        text.append(entry(row, index < IN_FULL));
    }
    text
}

fn entry(row: &FixRow, is_in_full: bool) -> Text {
    let more = [&row.verdict, &row.breaks];
    let mut text = Text::default();
    write_row(
        &mut text,
        row,
        row.how
            .iter()
            .chain(more.into_iter().filter(|_| is_in_full))
            .chain([&row.price, &row.remark]),
    );
    text
}
