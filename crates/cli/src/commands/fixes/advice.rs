//! The short answer of `replicascope fixes`: a few fixes that hold, for the promise that the file is about.

use std::sync::Arc;

use replication::fixes::{self, Finding, FixSearch, RealSystem};
use replication::promise::{PromiseId, State};
use replication::scenario::Scenario;
use scene::{FixRow, fix_rows};

use super::{Lookahead, Pile, watching, write_row};
use crate::commands::survey::progress::spinner;
use crate::output::{TITLE, Text, report};
use crate::runner::Runner;

/// So many fixes come with their evidence. The others have only their name, their setting and their cost.
const IN_FULL: usize = 3;

/// Takes the next lines of the answer.
type Say<'a> = &'a mut dyn FnMut(Text) -> Result<(), String>;

/// Says each fix as soon as it holds. Returns `false`, and says nothing, if no promise is broken that was asked for.
pub fn advise(
    scenario: &Arc<Scenario>,
    system: &RealSystem,
    seed: u64,
    asked: Option<PromiseId>,
    say: Say<'_>,
) -> Result<bool, String> {
    let scenario = &watching(scenario, asked);
    let before = fixes::trial(scenario, seed);
    let mut broken = Vec::from_iter(PromiseId::all().filter(|promise| {
        before.standing(*promise).state == State::Broken
            && asked.is_none_or(|asked| asked == *promise)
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
        before
            .standing(promise)
            .first
            .as_deref()
            .unwrap_or_default()
    );
    say(text)?;

    let mut search = FixSearch::for_promise(scenario, seed, promise).with_system(system.clone());
    let advised = say_advised(&mut search, say)?;
    let mut text = if advised == 0 {
        second_best(&search)
    } else {
        Text::default()
    };
    if asked.is_none()
        && let Some(pile) = Pile::of(scenario, system, seed, &before)
    {
        pile.write(&mut text);
    }
    writeln!(text);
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

/// What the file expects comes first. A lost write is the cause of the wrong reads that follow it, and the two widest
/// promises break together with most others.
fn rank(scenario: &Scenario, promise: PromiseId) -> [bool; 3] {
    [
        !scenario
            .expected_broken()
            .any(|expected| expected == promise),
        promise != PromiseId::NoAckedWriteLost,
        matches!(promise, PromiseId::Causal | PromiseId::Linearizable),
    ]
}

/// Makes the search, and returns how many fixes it has advised. Pairs are tried only if no single fix will do.
fn say_advised(search: &mut FixSearch, say: Say<'_>) -> Result<usize, String> {
    let (progress, mut lookahead) = (spinner(""), Lookahead::new(Runner::default()));
    let (mut said, mut settled) = (Vec::new(), 0);
    loop {
        progress.set_message(format!("{settled} of {} fixes are judged", search.of()));
        let has_enough = settled == search.of() && !said.is_empty();
        let task = if has_enough { None } else { search.next_task() };
        if let Some(task) = &task {
            search.take(lookahead.run(task, search));
            if search.settled() == settled {
                continue;
            }
        }
        settled = search.settled();
        for row in fix_rows(search).iter().filter(|row| row.is_advised()) {
            if !said.contains(&row.number) {
                progress.suspend(|| say(entry(row, said.len() < IN_FULL)))?;
                said.push(row.number);
            }
        }
        if task.is_none() {
            return Ok(said.len());
        }
    }
}

/// If no fix is advised: those that keep the promise with a drawback.
fn second_best(search: &FixSearch) -> Text {
    let mut rows = fix_rows(search);
    rows.retain(|row| row.finding <= Finding::Unproven);
    let mut text = Text::default();
    match rows.len() {
        0 => writeln!(
            text,
            "None of the fixes that Replicascope knows holds here."
        ),
        _ => writeln!(
            text,
            "No fix holds here without a drawback. These come closest:"
        ),
    }
    rows.iter()
        .take(IN_FULL)
        .for_each(|row| text.append(entry(row, true)));
    text
}

fn entry(row: &FixRow, is_in_full: bool) -> Text {
    let more = [&row.not_in, &row.verdict, &row.breaks];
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
