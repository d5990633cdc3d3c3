//! `replicascope explore --results`: lists every combination of values that the reads can return, and that the replicas can hold
//! in the end.
//! The model checker finds them, each with one run that shows it. The results are numbered, first those of the reads, and `--pick
//! NUMBER` saves the run of one.

use replication::explore::{
    Bounds, FinalValue, Found, Got, LeftOut, Limit, OutcomeSearch, Possible, ReadResult,
};
use replication::fixes::RealSystem;
use replication::primitives::ids::Value;
use replication::scenario::{Names, Scenario};
use serde_json::{Value as Json, json};
use textwrap::core::display_width;

use super::{finish, save, untried_hint};
use crate::arguments::ExploreArguments;
use crate::output::{self, Audience, FAINT, GOOD, TITLE, Text, UNSURE, report};
use crate::{EXIT_UNMET, Outcome, display_name, json_line};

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
    let search = OutcomeSearch::new(scenario, bounds);
    let mut search =
        search.map_err(|error| format!("{}: {error}", display_name(&arguments.file)))?;
    finish(
        &mut search,
        OutcomeSearch::advance,
        OutcomeSearch::stop_at,
        is_stopped,
    );
    search.stop();
    let reads = search.reads().iter().map(|row| &row.run);
    let runs: Vec<&Found> = reads
        .chain(search.finals().iter().map(|row| &row.run))
        .collect();
    let mut outcome = Outcome::ok(String::new());
    // A run is confirmed if the simulator replays it with the same result.
    if runs.iter().any(|run| !run.is_confirmed) {
        outcome.exit_code = EXIT_UNMET;
    }
    if let Some(number) = arguments.pick
        && !is_stopped()
    {
        let count = runs.len();
        let run = runs.get(usize::from(number) - 1).ok_or_else(|| {
            format!(
                "--pick: {number} is not allowed: the number of a result, and there are {count}"
            )
        })?;
        save(run, arguments, &mut outcome)?;
    }
    // The hint suggests a kind of fault that the bounds have left out, if the search supports it.
    let is_allowed = |hinted| OutcomeSearch::new(scenario, hinted).is_ok();
    let hint = || untried_hint(scenario, &bounds, is_allowed);
    let notes = [
        search.is_complete().then(hint).flatten(),
        (arguments.output.path.is_none() && !runs.is_empty())
            .then_some("To watch a run, add --pick NUMBER -o FILE, and open FILE in the web app."),
    ];
    let caveat = RealSystem::caveat(scenario);
    match audience {
        Audience::People => {
            let paragraph = report::caveat_paragraph(caveat.as_deref());
            outcome.text.append(paragraph);
            if LeftOut::of(scenario, &bounds).contains(&LeftOut::Script) {
                writeln!(
                    outcome.text,
                    "These results leave out the crashes, cuts and other events that this file plans.\n"
                );
            }
            outcome.text.append(text(&search, &scenario.names));
            (notes.iter().flatten()).for_each(|note| writeln!(outcome.text, "{note}"));
        }
        Audience::Programs if !arguments.prints_the_run() => {
            let mut document = document(&search, scenario, &bounds);
            if let Some(caveat) = caveat {
                document["caveat"] = caveat.into();
            }
            outcome.text = json_line(&document).into();
        }
        // The standard output has only the run.
        Audience::Programs => outcome
            .warnings
            .extend(caveat.into_iter().chain([search.sentence()])),
    }
    Ok(outcome)
}

fn text(search: &OutcomeSearch, names: &Names) -> Text {
    let (mut text, reads, finals) = (Text::default(), search.reads(), search.finals());
    let read_cell = |read: &ReadResult| {
        let (client, key) = (names.client(read.op.client), names.key(read.key));
        (format!("{client}: {key}"), read.text(names))
    };
    add_table(&mut text, "The reads can return", reads, 1, read_cell);
    let final_cell = |last: &FinalValue| (names.key(last.key).to_owned(), last.text(names));
    let title = "The final values can be";
    add_table(&mut text, title, finals, reads.len() + 1, final_cell);
    let mut values = finals.iter().flat_map(|possible| &possible.result);
    if values.any(FinalValue::differs) {
        writeln!(text, "≠ means that the copies differ.");
    }
    if search.is_complete() {
        text.styled(GOOD, "complete")
    } else {
        text.styled(UNSURE, "not complete")
    }
    writeln!(text, ": {}", search.sentence());
    text
}

/// Adds a row for each result, numbered from `first`. `cell` gives the heading and the text of each part.
fn add_table<T>(
    text: &mut Text,
    title: &str,
    results: &[Possible<T>],
    first: usize,
    cell: impl Fn(&T) -> (String, String),
) {
    let Some(sample) = results.first() else {
        return;
    };
    let headings = sample
        .result
        .iter()
        .map(&cell)
        .map(|(heading, _)| output::escape_line(&heading));
    let mut rows = vec![Vec::from_iter(
        ["No.".to_owned()].into_iter().chain(headings),
    )];
    for (number, possible) in (first..).zip(results) {
        let cells = possible
            .result
            .iter()
            .map(&cell)
            .map(|(_, value)| output::escape_line(&value));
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

fn document(search: &OutcomeSearch, scenario: &Scenario, bounds: &Bounds) -> Json {
    let (names, reads) = (&scenario.names, search.reads());
    let values =
        |values: &[Value]| Json::from_iter(values.iter().map(|value| value_json(*value, names)));
    let read_json = |read: &ReadResult| {
        let (got, seen) = match &read.got {
            Got::Values(seen) => ("values", &seen[..]),
            Got::Refused => ("refused", &[][..]),
            Got::Skipped => ("skipped", &[][..]),
            _ => ("no_answer", &[][..]),
        };
        json!({
            "client": scenario.clients[usize::from(read.op.client.0)].name, "step": read.op.number,
            "key": names.key(read.key), "got": got, "values": values(seen),
        })
    };
    let final_json = |last: &FinalValue| {
        let copies = Json::from_iter(last.copies.iter().map(|copy| values(copy)));
        json!({ "key": names.key(last.key), "differ": last.differs(), "copies": copies })
    };
    let limit = search.limit().map(|limit| match limit {
        Limit::States => "states",
        Limit::Memory => "memory",
        Limit::Steps => "steps",
    });
    json!({
        "version": VERSION,
        "complete": search.is_complete(),
        "limit": limit,
        "left_out": LeftOut::of(scenario, bounds),
        "sentence": search.sentence(),
        "states": search.progress().states,
        "reads": entries_json(reads, 1, read_json),
        "finals": entries_json(search.finals(), reads.len() + 1, final_json),
    })
}

fn entries_json<T>(results: &[Possible<T>], first: usize, part: impl Fn(&T) -> Json) -> Json {
    let entry = |(number, possible): (usize, &Possible<T>)| {
        json!({
            "number": number, "result": Json::from_iter(possible.result.iter().map(&part)),
            "confirmed": possible.run.is_confirmed, "at_us": possible.run.at.0, "scenario": possible.run.scenario.document,
        })
    };
    (first..).zip(results).map(entry).collect()
}

/// A value as a scenario spells it.
fn value_json(value: Value, names: &Names) -> Json {
    match value {
        Value::Absent => Json::Null,
        Value::Number(number) => number.into(),
        Value::Text(_) => names.value(value).into(),
        Value::Set(items) => (items.iter())
            .map(|item| names.items[usize::from(item.0)].as_str())
            .collect(),
    }
}
