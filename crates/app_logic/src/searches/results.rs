//! Answers “Which results are possible?”. A worker lists them in pieces, with a [`Lister`].

use std::sync::Arc;

use replication::explore::{Bounds, FinalValue, OutcomeSearch, Possible, ReadResult, Summary};
use replication::primitives::time::SimTime;
use replication::promise::SearchRequest::{Read, Write};
use replication::scenario::{Does, Names, Scenario};
use scene::shapes::tone::Hue;
use serde::{Deserialize, Serialize};
use text::language::name;
use text::tr;

use super::explore::{BYTES, SLICE, with_requests};

/// The most states of one list: a visitor waits for its end.
const STATES: u32 = 1_000_000;
/// The most steps of a scenario whose own clients are searched.
const STEPS: usize = 12;

/// What is known so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Listed {
    /// Whether the lists are complete, in words.
    pub says: String,
    /// What `says` is made of, unless there can be no list.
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

/// Results, each in a row.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ResultTable {
    /// For each column: who reads, or nothing, and the key.
    pub columns: Vec<(String, String)>,
    /// The results.
    pub rows: Vec<ResultRow>,
}

/// A result.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ResultRow {
    /// For each column: one chip, or one for each value on which copies differ.
    pub cells: Vec<Vec<Chip>>,
    document: String,
    at_us: u64,
}

/// A value.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Chip {
    /// The value in words.
    pub text: String,
    /// Equal values have the same colour, a number below 8.
    pub colour: u8,
}

impl Listed {
    /// Whether `says` tells why there can be no list. That is English in every language.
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
                (*who, *key) = (name(who).to_owned(), name(key).to_owned());
            }
            for chip in rows.iter_mut().flat_map(|row| &mut row.cells).flatten() {
                chip.text = shown(&chip.text, names);
            }
        }
    }
}

/// The English text of a chip as it is shown: a value, siblings, a set, or a word such as "(refused)".
fn shown(text: &str, names: &Names) -> String {
    let each = |parts: &str, between| {
        Vec::from_iter(parts.split(between).map(|it| shown(it, names))).join(between)
    };
    if names.texts.iter().chain(&names.items).any(|it| it == text) {
        name(text).to_owned()
    } else if text.contains(" | ") {
        each(text, " | ")
    } else if let Some(items) = text.strip_prefix('{').and_then(|it| it.strip_suffix('}')) {
        format!("{{{}}}", each(items, ", "))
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

/// Lists results in pieces.
#[derive(Debug, Default)]
pub struct Lister(Option<Listing>);

#[derive(Debug)]
struct Listing {
    outcomes: OutcomeSearch,
    scenario: Scenario,
    has_stand_ins: bool,
}

impl Lister {
    /// Starts to list the results of a scenario, or continues if `document` is empty, for about `for_ms`.
    ///
    /// # Errors
    /// If there is no list to continue, or the scenario is refused. The text says why.
    pub fn go_on(
        &mut self,
        document: &str,
        for_ms: f64,
        now_ms: &dyn Fn() -> f64,
    ) -> Result<Listed, String> {
        if !document.is_empty() {
            self.0 = None;
            let scenario = Scenario::from_bytes(document.as_bytes());
            match Listing::of(scenario.map_err(|error| error.to_string())?) {
                Ok(listing) => self.0 = Some(listing),
                // If a scenario can't be searched, that is an answer too.
                Err(says) => {
                    return Ok(Listed {
                        says,
                        is_over: true,
                        ..Listed::default()
                    });
                }
            }
        }
        let listing = self.0.as_mut().ok_or("there is no list to go on with")?;
        let until = now_ms() + for_ms;
        while !listing.outcomes.advance(SLICE).is_over && now_ms() < until {}
        Ok(listing.known())
    }
}

impl Listing {
    /// Takes the scenario's own clients if a search can follow them.
    fn of(scenario: Scenario) -> Result<Self, String> {
        let begin = |scenario: Scenario, has_stand_ins| {
            let bounds = Bounds {
                seed: scenario.seed,
                states: STATES,
                bytes: BYTES,
                ..Bounds::default()
            };
            let outcomes = OutcomeSearch::new(&scenario, bounds).map_err(|why| why.to_string())?;
            Ok(Listing {
                outcomes,
                scenario,
                has_stand_ins,
            })
        };
        let steps = scenario.clients.iter().map(|client| match &client.does {
            Does::Steps(steps) => steps.len(),
            Does::Random { .. } => STEPS + 1,
        });
        let own = (1..=STEPS)
            .contains(&steps.sum())
            .then(|| begin(scenario.clone(), false));
        own.and_then(Result::ok).map_or_else(
            || {
                begin(
                    with_requests(&scenario, [&[Write(1)], &[Read, Read]])?,
                    true,
                )
            },
            Ok,
        )
    }

    fn known(&self) -> Listed {
        let (outcomes, names) = (&self.outcomes, &self.scenario.names);
        let mut listed = Listed {
            says: outcomes.sentence(),
            summary: Some(outcomes.summary()),
            is_over: outcomes.progress().is_over,
            is_complete: outcomes.is_complete(),
            has_stand_ins: self.has_stand_ins,
            ..Listed::default()
        };
        if listed.is_over {
            let mut values = Vec::new();
            listed.reads = table(outcomes.reads(), &mut values, |it: &ReadResult| {
                (
                    (names.client(it.op.client), names.key(it.key)),
                    vec![it.text(names)],
                )
            });
            listed.finals = table(outcomes.finals(), &mut values, |it: &FinalValue| {
                (("", names.key(it.key)), it.texts(names))
            });
        }
        listed
    }
}

/// `values` has those that have a colour. `cell` gives the column and the values of a part of a result.
fn table<'a, T>(
    results: &[Possible<T>],
    values: &mut Vec<String>,
    cell: impl Fn(&T) -> ((&'a str, &'a str), Vec<String>),
) -> ResultTable {
    let mut chip = |text: String| {
        let place = values.iter().position(|known| *known == text);
        let place = place.unwrap_or_else(|| {
            values.push(text.clone());
            values.len() - 1
        });
        let colour = (place as u32 % Hue::COUNT) as u8;
        Chip { text, colour }
    };
    let rows = results.iter().map(|it| ResultRow {
        cells: (it.result.iter())
            .map(|part| cell(part).1.into_iter().map(&mut chip).collect())
            .collect(),
        document: it.run.scenario.document.to_string(),
        at_us: it.run.at.0,
    });
    let rows = rows.collect();
    let columns = results
        .iter()
        .take(1)
        .flat_map(|it| &it.result)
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

    fn listed(document: &str) -> Listed {
        let mut lister = Lister::default();
        let mut listed = lister.go_on(document, 0.0, &|| 0.0).unwrap();
        while !listed.is_over {
            listed = lister.go_on("", 0.0, &|| 0.0).unwrap();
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
        assert!(Lister::default().go_on("", 1.0, &|| 0.0).is_err());
    }
}
