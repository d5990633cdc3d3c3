//! `replicascope explore --results`: what the reads can return, and what the copies can hold in the end.

use replication::explore::{
    Bounds, FinalValue, Found, Got, LeftOut, Limit, OutcomeSearch, Possible, ReadResult,
};
use replication::fixes::RealSystem;
use replication::primitives::ids::Value;
use replication::scenario::{Names, Scenario};
use serde_json::{Value as Json, json};
use textwrap::core::display_width;

use super::{finish, save, untried};
use crate::arguments::ExploreArguments;
use crate::output::{self, Audience, FAINT, GOOD, TITLE, Text, UNSURE, report};
use crate::{Outcome, UNMET, json, shown};

/// The version of the JSON.
const VERSION: u32 = 1;

/// Lists the results, and writes the run of one if that is asked for.
pub fn list(
    arguments: &ExploreArguments,
    scenario: &Scenario,
    audience: Audience,
    is_stopped: &dyn Fn() -> bool,
) -> Result<Outcome, String> {
    let bounds = arguments.bounds(scenario.seed);
    let outcomes = OutcomeSearch::new(scenario, bounds);
    let mut outcomes = outcomes.map_err(|error| format!("{}: {error}", shown(&arguments.file)))?;
    finish(
        &mut outcomes,
        OutcomeSearch::advance,
        OutcomeSearch::stop_at,
        is_stopped,
    );
    outcomes.stop();
    let reads = outcomes.reads().iter().map(|it| &it.run);
    let runs: Vec<&Found> = reads
        .chain(outcomes.finals().iter().map(|it| &it.run))
        .collect();
    let mut outcome = Outcome::fine(String::new());
    if runs.iter().any(|run| !run.is_confirmed) {
        outcome.exit = UNMET;
    }
    if let Some(number) = arguments.pick.filter(|_| !is_stopped()) {
        let count = runs.len();
        let run = runs.get(usize::from(number) - 1).ok_or_else(|| {
            format!(
                "--pick: {number} is not allowed: the number of a result, and there are {count}"
            )
        })?;
        save(run, arguments, &mut outcome)?;
    }
    let notes = [
        untried(scenario, &bounds, |hinted| {
            OutcomeSearch::new(scenario, hinted).is_ok()
        })
        .filter(|_| outcomes.is_complete()),
        (arguments.output.path.is_none() && !runs.is_empty())
            .then_some("To watch a run, add --pick NUMBER -o FILE, and open FILE in the web app."),
    ];
    let caveat = RealSystem::caveat(scenario);
    match audience {
        Audience::People => {
            outcome.print.append(report::caveat(caveat.as_deref()));
            if LeftOut::of(scenario, &bounds).contains(&LeftOut::Script) {
                writeln!(
                    outcome.print,
                    "These results leave out the crashes, cuts and other events that this file plans.\n"
                );
            }
            outcome.print.append(text(&outcomes, &scenario.names));
            (notes.iter().flatten()).for_each(|note| writeln!(outcome.print, "{note}"));
        }
        Audience::Programs if !arguments.prints_the_run() => {
            let mut document = document(&outcomes, scenario, &bounds);
            if let Some(caveat) = caveat {
                document["caveat"] = caveat.into();
            }
            outcome.print = json(&document).into();
        }
        // The standard output has only the run.
        Audience::Programs => outcome
            .complaints
            .extend(caveat.into_iter().chain([outcomes.sentence()])),
    }
    Ok(outcome)
}

fn text(outcomes: &OutcomeSearch, names: &Names) -> Text {
    let (mut text, reads, finals) = (Text::default(), outcomes.reads(), outcomes.finals());
    let read = |it: &ReadResult| {
        let (client, key) = (names.client(it.op.client), names.key(it.key));
        (format!("{client}: {key}"), it.text(names))
    };
    table(&mut text, "The reads can return", reads, 1, read);
    let held = |it: &FinalValue| (names.key(it.key).to_owned(), it.text(names));
    table(
        &mut text,
        "The final values can be",
        finals,
        reads.len() + 1,
        held,
    );
    if finals
        .iter()
        .flat_map(|it| &it.result)
        .any(FinalValue::differs)
    {
        writeln!(text, "≠ means that the copies differ.");
    }
    if outcomes.is_complete() {
        text.styled(GOOD, "complete")
    } else {
        text.styled(UNSURE, "not complete")
    }
    writeln!(text, ": {}", outcomes.sentence());
    text
}

/// Adds a row for each result, numbered from `first`. `cell` gives the heading and the text of each part.
fn table<T>(
    text: &mut Text,
    title: &str,
    results: &[Possible<T>],
    first: usize,
    cell: impl Fn(&T) -> (String, String),
) {
    let Some(any) = results.first() else { return };
    let headings = any.result.iter().map(|it| output::line(&cell(it).0));
    let mut rows = vec![Vec::from_iter(
        ["No.".to_owned()].into_iter().chain(headings),
    )];
    for (number, possible) in (first..).zip(results) {
        let cells = possible.result.iter().map(|it| output::line(&cell(it).1));
        rows.push([number.to_string()].into_iter().chain(cells).collect());
    }
    let width = |column: usize| rows.iter().map(|row| display_width(&row[column])).max();
    let widths: Vec<usize> = (0..rows[0].len()).filter_map(width).collect();
    text.styled(TITLE, title);
    writeln!(text);
    for (index, row) in rows.iter().enumerate() {
        let padded = |(cell, width): (&String, &usize)| {
            format!("  {cell}{}", " ".repeat(width - display_width(cell)))
        };
        let line: String = row.iter().zip(&widths).map(padded).collect();
        let style = if index == 0 {
            FAINT
        } else {
            Default::default()
        };
        text.styled(style, line.trim_end());
        writeln!(text);
    }
    writeln!(text);
}

fn document(outcomes: &OutcomeSearch, scenario: &Scenario, bounds: &Bounds) -> Json {
    let (names, reads) = (&scenario.names, outcomes.reads());
    let values = |values: &[Value]| Json::from_iter(values.iter().map(|it| value(*it, names)));
    let read = |it: &ReadResult| {
        let (got, seen) = match &it.got {
            Got::Values(seen) => ("values", &seen[..]),
            Got::Refused => ("refused", &[][..]),
            Got::Skipped => ("skipped", &[][..]),
            _ => ("no_answer", &[][..]),
        };
        json!({
            "client": scenario.clients[usize::from(it.op.client.0)].name, "step": it.op.number,
            "key": names.key(it.key), "got": got, "values": values(seen),
        })
    };
    let held = |it: &FinalValue| {
        let copies = Json::from_iter(it.copies.iter().map(|copy| values(copy)));
        json!({ "key": names.key(it.key), "differ": it.differs(), "copies": copies })
    };
    let limit = outcomes.limit().map(|limit| match limit {
        Limit::States => "states",
        Limit::Memory => "memory",
        Limit::Steps => "steps",
    });
    json!({
        "version": VERSION,
        "complete": outcomes.is_complete(),
        "limit": limit,
        "left_out": LeftOut::of(scenario, bounds),
        "sentence": outcomes.sentence(),
        "states": outcomes.progress().states,
        "reads": entries(reads, 1, read),
        "finals": entries(outcomes.finals(), reads.len() + 1, held),
    })
}

fn entries<T>(results: &[Possible<T>], first: usize, part: impl Fn(&T) -> Json) -> Json {
    let entry = |(number, it): (usize, &Possible<T>)| {
        json!({
            "number": number, "result": Json::from_iter(it.result.iter().map(&part)),
            "confirmed": it.run.is_confirmed, "at_us": it.run.at.0, "scenario": it.run.scenario.document,
        })
    };
    (first..).zip(results).map(entry).collect()
}

/// A value as a scenario spells it.
fn value(value: Value, names: &Names) -> Json {
    match value {
        Value::Absent => Json::Null,
        Value::Number(number) => number.into(),
        Value::Text(_) => names.value(value).into(),
        Value::Set(items) => (items.iter())
            .map(|item| names.items[usize::from(item.0)].as_str())
            .collect(),
    }
}
