//! Answers “Which results are possible?”: lists every result that the reads can return, and every final state of the replicas.
//!
//! A [`ResultLister`] in a worker runs the model checker in time slices, and reports a [`PossibleResults`] after each.
//! The *model checker* tries every order of events. `tr` translates a text of the app, and `tr_name` a name from a scenario.

use std::sync::Arc;

use replication::explore::{Bounds, FinalValue, OutcomeSearch, Possible, ReadResult, Summary};
use replication::primitives::time::SimTime;
use replication::promise::SearchRequest::{Read, Write};
use replication::scenario::{ClientWorkload, Names, Scenario};
use scene::shapes::tone::Hue;
use serde::{Deserialize, Serialize};
use text::language::tr_name;
use text::tr;

use super::explore::{MEMORY_BYTES_MAX, STATES_PER_SLICE, with_requests};

/// The most states of one search. The user waits for its end.
const STATES_MAX: u32 = 1_000_000;
/// If a scenario's clients have more steps than this, two simple clients are searched instead.
const CLIENT_STEPS_MAX: usize = 12;

/// The possible results, as far as they are known.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct PossibleResults {
    /// A sentence that says whether the tables are complete, or why there can be none.
    pub says: String,
    /// The data for that sentence, so that the page can translate it. `None` if the search was refused.
    summary: Option<Summary>,
    /// Whether the search is over. Until then, there are no tables.
    pub is_over: bool,
    /// Whether no other result is possible.
    pub is_complete: bool,
    /// Whether two simple clients stand in for those of the scenario.
    pub has_stand_ins: bool,
    /// What the reads can return.
    pub reads: ResultTable,
    /// What the copies can hold in the end.
    pub finals: ResultTable,
}

/// A table with one row for each possible result.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ResultTable {
    /// For each column: the reading client (empty for a final value), and the key.
    pub columns: Vec<(String, String)>,
    /// The results.
    pub rows: Vec<ResultRow>,
}

/// One possible result.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ResultRow {
    /// For each column: one chip, or one for each value on which copies differ.
    pub cells: Vec<Vec<Chip>>,
    /// The scenario of a run with this result, as JSON, and the time from which the run has it.
    document: String,
    at_us: u64,
}

/// A value, shown as a coloured chip.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Chip {
    /// The value in words.
    pub text: String,
    /// Equal values have the same colour, a number below 8.
    pub colour: u8,
}

impl PossibleResults {
    /// Whether the search was refused. The reason is then English in every language.
    pub fn is_refused(&self) -> bool {
        self.summary.is_none()
    }

    /// Puts what a worker has listed into the language of this thread. `names` are those of the scenario.
    pub fn translate(&mut self, names: &Names) {
        if let Some(summary) = &self.summary {
            self.says = summary.sentence();
        }
        for ResultTable { columns, rows } in [&mut self.reads, &mut self.finals] {
            for (who, key) in columns {
                (*who, *key) = (tr_name(who).to_owned(), tr_name(key).to_owned());
            }
            for chip in rows.iter_mut().flat_map(|row| &mut row.cells).flatten() {
                chip.text = translate_chip(&chip.text, names);
            }
        }
    }
}

/// Translates the English text of a chip: a value, concurrent versions (`a | b`), a set (`{a, b}`), or a word such as "(refused)".
fn translate_chip(text: &str, names: &Names) -> String {
    let translate_parts = |parts: &str, separator| {
        Vec::from_iter(
            parts
                .split(separator)
                .map(|part| translate_chip(part, names)),
        )
        .join(separator)
    };
    if names
        .texts
        .iter()
        .chain(&names.items)
        .any(|known| known == text)
    {
        tr_name(text).to_owned()
    } else if text.contains(" | ") {
        translate_parts(text, " | ")
    } else if let Some(items) = text
        .strip_prefix('{')
        .and_then(|rest| rest.strip_suffix('}'))
    {
        format!("{{{}}}", translate_parts(items, ", "))
    } else {
        tr(text).to_owned()
    }
}

impl ResultRow {
    /// The run that has this result, and the moment from which it does.
    pub fn run(&self) -> Option<(Arc<Scenario>, SimTime)> {
        let scenario = Scenario::from_bytes(self.document.as_bytes()).ok()?;
        Some((Arc::new(scenario), SimTime(self.at_us)))
    }
}

/// The worker's side: runs one search in time slices.
#[derive(Debug, Default)]
pub struct ResultLister(Option<Listing>);

#[derive(Debug)]
struct Listing {
    outcomes: OutcomeSearch,
    scenario: Scenario,
    has_stand_ins: bool,
}

impl ResultLister {
    /// Starts to list the results of a scenario, or continues if `document` is empty, for about `budget_ms`.
    ///
    /// # Errors
    /// If there is no list to continue, or the scenario is refused. The text says why.
    pub fn advance(
        &mut self,
        document: &str,
        budget_ms: f64,
        now_ms: &dyn Fn() -> f64,
    ) -> Result<PossibleResults, String> {
        if !document.is_empty() {
            self.0 = None;
            let scenario = Scenario::from_bytes(document.as_bytes());
            match Listing::new(scenario.map_err(|error| error.to_string())?) {
                Ok(listing) => self.0 = Some(listing),
                // If a scenario can't be searched, that is an answer too.
                Err(refusal) => {
                    return Ok(PossibleResults {
                        says: refusal,
                        is_over: true,
                        ..PossibleResults::default()
                    });
                }
            }
        }
        let listing = self.0.as_mut().ok_or("there is no list to go on with")?;
        let deadline_ms = now_ms() + budget_ms;
        while !listing.outcomes.advance(STATES_PER_SLICE).is_over && now_ms() < deadline_ms {}
        Ok(listing.results_so_far())
    }
}

impl Listing {
    /// Starts a search with the scenario's own clients if they have few enough steps, and otherwise with two simple ones.
    fn new(scenario: Scenario) -> Result<Self, String> {
        let begin = |scenario: Scenario, has_stand_ins| {
            let bounds = Bounds {
                seed: scenario.seed,
                states: STATES_MAX,
                bytes: MEMORY_BYTES_MAX,
                ..Bounds::default()
            };
            let outcomes = OutcomeSearch::new(&scenario, bounds).map_err(|why| why.to_string())?;
            Ok(Listing {
                outcomes,
                scenario,
                has_stand_ins,
            })
        };
        let steps = scenario
            .clients
            .iter()
            .map(|client| match &client.workload {
                ClientWorkload::Steps(steps) => steps.len(),
                ClientWorkload::Random { .. } => CLIENT_STEPS_MAX + 1,
            });
        if (1..=CLIENT_STEPS_MAX).contains(&steps.sum())
            && let Ok(listing) = begin(scenario.clone(), false)
        {
            return Ok(listing);
        }
        begin(
            with_requests(&scenario, [&[Write(1)], &[Read, Read]])?,
            true,
        )
    }

    fn results_so_far(&self) -> PossibleResults {
        let (outcomes, names) = (&self.outcomes, &self.scenario.names);
        let mut listed = PossibleResults {
            says: outcomes.sentence(),
            summary: Some(outcomes.summary()),
            is_over: outcomes.progress().is_over,
            is_complete: outcomes.is_complete(),
            has_stand_ins: self.has_stand_ins,
            ..PossibleResults::default()
        };
        if listed.is_over {
            let mut coloured_values = Vec::new();
            listed.reads = table(
                outcomes.reads(),
                &mut coloured_values,
                |read: &ReadResult| {
                    (
                        (names.client(read.op.client), names.key(read.key)),
                        vec![read.text(names)],
                    )
                },
            );
            listed.finals = table(
                outcomes.finals(),
                &mut coloured_values,
                |value: &FinalValue| (("", names.key(value.key)), value.texts(names)),
            );
        }
        listed
    }
}

/// Builds a table. `cell` returns the column and the values for one part of a result. A value's colour is its index in
/// `coloured_values`, to which new values are added.
fn table<'a, T>(
    results: &[Possible<T>],
    coloured_values: &mut Vec<String>,
    cell: impl Fn(&T) -> ((&'a str, &'a str), Vec<String>),
) -> ResultTable {
    let mut chip = |text: String| {
        let index = coloured_values.iter().position(|other| *other == text);
        let index = index.unwrap_or_else(|| {
            coloured_values.push(text.clone());
            coloured_values.len() - 1
        });
        let colour = (index as u32 % Hue::COUNT) as u8;
        Chip { text, colour }
    };
    let rows = results.iter().map(|possible| ResultRow {
        cells: (possible.result.iter())
            .map(|part| cell(part).1.into_iter().map(&mut chip).collect())
            .collect(),
        document: possible.run.scenario.document.to_string(),
        at_us: possible.run.at.0,
    });
    let rows = rows.collect();
    let columns = results
        .iter()
        .take(1)
        .flat_map(|possible| &possible.result)
        .map(|part| cell(part).0);
    let columns = columns
        .map(|(who, key)| (who.to_owned(), key.to_owned()))
        .collect();
    ResultTable { columns, rows }
}

#[cfg(test)]
mod tests {
    use test_support::shipped;

    use super::*;

    fn listed(document: &str) -> PossibleResults {
        let mut lister = ResultLister::default();
        let mut listed = lister.advance(document, 0.0, &|| 0.0).unwrap();
        while !listed.is_over {
            listed = lister.advance("", 0.0, &|| 0.0).unwrap();
        }
        listed
    }

    #[test]
    fn each_result_has_its_chips_and_its_run() {
        let listed = listed(include_str!(
            "../../../../figures/which-values-can-be-read.json"
        ));
        assert!(listed.is_complete && !listed.has_stand_ins);
        assert_eq!(
            listed.reads.columns,
            vec![("Noah".to_owned(), "x".to_owned()); 3]
        );
        let chips = listed.reads.rows[1].cells.iter().flatten();
        let chips = Vec::from_iter(chips.map(|chip| (chip.text.as_str(), chip.colour)));
        assert_eq!(chips, [("a", 0), ("a", 0), ("b", 1)]);
        assert_eq!(listed.finals.rows[0].cells[0][0].colour, 2);
        assert!(listed.reads.rows.iter().all(|row| row.run().is_some()));
    }

    #[test]
    fn two_simple_clients_stand_in_for_random_ones() {
        let listed = listed(&shipped::one("everyone-reads-and-writes").to_text());
        assert!(
            listed.has_stand_ins && listed.reads.rows.len() > 1,
            "{}",
            listed.says
        );
    }

    #[test]
    fn there_is_nothing_to_go_on_with_at_first() {
        assert!(ResultLister::default().advance("", 1.0, &|| 0.0).is_err());
    }
}
