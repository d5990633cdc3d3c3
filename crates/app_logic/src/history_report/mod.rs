//! Checks a history (a log of reads and writes) against each consistency promise, and builds the report for the history page.
//!
//! The report is plain data: a worker computes it, and the page draws it. The checker itself is the crate `history`.
//! A *session* is one client. An *order* is a sequence of all operations that explains what each read has returned.

mod drawing;
mod examples;

use history::{Budget, Consistency, History, Report, Verdict};
use serde::{Deserialize, Serialize};
use text::file::{self, DecodeError};

pub use drawing::{Drawing, OperationBar, ROW_HEIGHT, SessionLane, row_shapes};
use drawing::{draw_order, draw_proof};
pub use examples::{EXAMPLE_NAMES, EXAMPLES, Example, example};

/// The largest file that the page accepts, in bytes. The CLI accepts more.
pub const FILE_BYTES_MAX: usize = 32 << 20;

/// The checker's budget for one promise: about half a second. The CLI has a larger one.
const SEARCH_STEPS_MAX: u64 = 40_000_000;

/// How many operations of an order are drawn.
const ORDER_MAX: usize = 16;

/// How many characters of a line a proof shows.
const LINE_CHARS_MAX: usize = 2000;

/// The report on a history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct HistoryReport {
    /// The verdict on the whole history, in a few words.
    pub headline: String,
    /// A summary of what was checked, in a sentence or two. Each further line is a warning.
    pub said: String,
    /// Whether the summary has a warning.
    pub is_doubted: bool,
    /// The verdict on each promise.
    pub rows: Vec<VerdictRow>,
}

/// The verdict on a promise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VerdictRow {
    /// `yes`, `no` or `unknown`.
    pub verdict: String,
    /// The verdict as a symbol, such as ✓.
    pub mark: String,
    /// What the promise is called.
    pub title: String,
    /// The verdict as a phrase, such as "kept" or "not tested".
    pub state: String,
    /// What the promise means.
    pub meaning: String,
    /// The proof that the promise is broken.
    pub proof: Option<Proof>,
    /// An order of operations that proves that the promise is kept, unless the row before shows the same one.
    pub order: Option<Proof>,
    /// Further remarks.
    pub notes: Vec<String>,
}

/// The operations that together prove a verdict.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Proof {
    /// A sentence that introduces the proof, such as "Lines 2, 3 prove it together."
    pub said: String,
    /// The operations over time.
    pub drawing: Drawing,
    /// The source lines of the drawn operations, each with its number.
    pub lines: Vec<(usize, String)>,
}

/// What each promise is called, and what it means, in the order of the report.
const PROMISES: [(&str, &str); 8] = [
    (
        "Linearizable",
        "Each key behaves as if there were one copy of it, in real time.",
    ),
    (
        "Sequential",
        "One order of all operations, each session’s in its own order, explains everything.",
    ),
    (
        "Causal",
        "Anyone who saw an effect sees its causes. Sessions may see concurrent writes in different orders.",
    ),
    (
        "Causal convergent",
        "Anyone who saw an effect sees its causes, and all agree on which write wins.",
    ),
    (
        "Read your writes",
        "A session sees what it wrote, or something newer.",
    ),
    (
        "Monotonic reads",
        "What a session saw of a key never goes back.",
    ),
    (
        "Monotonic writes",
        "A session’s writes take effect in the order in which it made them.",
    ),
    (
        "Writes follow reads",
        "A write takes effect after what its session had read before it.",
    ),
];

/// The advice for a file that is not plain text, such as a spreadsheet.
pub const SAVE_AS_CSV: &str = "Save the table as CSV, then open that file";

/// Decodes a file as text. `wanted` is the advice for a file of another kind: what to open instead.
///
/// # Errors
/// If the file is not in UTF-8 or UTF-16. With another encoding the text would be garbled, but might still look
/// like something to judge or to run. The error says what to do.
pub fn decode_file(file: &[u8], wanted: &str) -> Result<String, String> {
    file::to_text(file).map_err(|why| match why {
        DecodeError::Binary(format) if format.is_archive => {
            format!("it is {}. Unpack it first.", format.kind)
        }
        DecodeError::Binary(format) => format!("it is {}. {wanted}.", format.kind),
        DecodeError::Encoding { line } => {
            format!("its text is not in UTF-8 (line {line}). Save it as UTF-8, then open it again.")
        }
    })
}

/// Judges the bytes of a file, as [`judge`] does with a text.
///
/// # Errors
/// As [`decode_file`] and [`judge`].
pub fn judge_file(file: &[u8], has_one_primary: bool) -> Result<HistoryReport, String> {
    match decode_file(file, SAVE_AS_CSV) {
        Ok(text) => judge(&text, has_one_primary),
        // A Jepsen log may have invalid bytes in the parts that the checker ignores.
        Err(why) => {
            let history = history::read(file).map_err(|_| why)?;
            let text = file::decode_output(file.into()).unwrap_or_default();
            let text = String::from_utf8_lossy(&text);
            Ok(build_report(&history, &text, has_one_primary))
        }
    }
}

/// Judges the text of a history. `has_one_primary` says that the store has one primary, which takes all writes.
///
/// # Errors
/// If the text is not a history. The error names the wrong line and the reason.
pub fn judge(text: &str, has_one_primary: bool) -> Result<HistoryReport, String> {
    let history = history::read(text.as_bytes()).map_err(|error| error.to_string())?;
    Ok(build_report(&history, text, has_one_primary))
}

fn build_report(history: &History, text: &str, has_one_primary: bool) -> HistoryReport {
    let budget = Budget {
        steps: SEARCH_STEPS_MAX,
    };
    let report = if has_one_primary {
        history::judge_one_primary(history, budget)
    } else {
        history::judge(history, budget)
    };
    let lines = history::lines(text);
    let entries = report.verdicts().zip(PROMISES);
    let rows = entries.map(|((name, verdict), (title, meaning))| {
        let (mark, state) = match verdict {
            Verdict::Yes => ("✓", "kept"),
            Verdict::No(_) => ("✗", "broken"),
            Verdict::Unknown if name == "linearizable" && !history.has_times() => {
                ("–", "needs times")
            }
            Verdict::Unknown if report.is_untested(name) => ("–", "not tested"),
            Verdict::Unknown => ("–", "can’t be told"),
        };
        VerdictRow {
            verdict: verdict.word().to_owned(),
            mark: mark.to_owned(),
            title: title.to_owned(),
            state: state.to_owned(),
            meaning: meaning.to_owned(),
            proof: match verdict {
                Verdict::No(proof) => {
                    let shown = report.shown(name);
                    let omitted_count = proof.len() - shown.len();
                    Some(violation_proof(
                        history,
                        &lines,
                        shown,
                        omitted_count,
                        title,
                    ))
                }
                _ => None,
            },
            order: Consistency::named(name)
                .and_then(|promise| order_proof(history, &lines, &report, promise, title)),
            notes: notes(history, &report, name),
        }
    });
    let rows: Vec<VerdictRow> = rows.collect();
    HistoryReport {
        headline: headline(&rows),
        said: summary(history, &report, text),
        is_doubted: !history.doubts().is_empty(),
        rows,
    }
}

/// The overall verdict. A promise that was not tested, or has no verdict, does not count as kept.
fn headline(rows: &[VerdictRow]) -> String {
    let mut broken = rows.iter().filter(|row| row.proof.is_some());
    let kept = rows.iter().filter(|row| row.verdict == "yes").count();
    match (broken.next(), broken.count(), kept) {
        (Some(row), 0, _) => format!("“{}” is broken", row.title),
        (Some(row), more, _) => format!("“{}” and {more} more are broken", row.title),
        (None, _, 0) => "No verdict".to_owned(),
        _ if kept == rows.len() => format!("All {kept} promises are kept"),
        _ => format!(
            "Kept: {kept} of {} promises. No verdict on the rest",
            rows.len()
        ),
    }
}

fn summary(history: &History, report: &Report, text: &str) -> String {
    let operations = history.operations.len();
    let mut summary = match report.reason("linearizable") {
        Some(reason) if operations == 0 && history.unused.failed() == 0 => {
            format!("Nothing was judged. {reason}")
        }
        _ => history.summary(),
    };
    for doubt in history.doubts() {
        summary += &["\nWarning: ", &doubt].concat();
    }
    if text.trim().is_empty() {
        summary += " The grey lines in the box are only an example.";
    }
    summary
}

fn notes(history: &History, report: &Report, name: &str) -> Vec<String> {
    // Without operations, the summary already gives the reason.
    let reason = if history.operations.is_empty() {
        None
    } else {
        report.reason(name)
    };
    let has_given_up =
        Consistency::named(name).is_some_and(|promise| report.on(promise).is_given_up());
    let cli_hint = has_given_up.then_some("The command line searches ten times as long.");
    let notes = reason.into_iter().chain(cli_hint).map(str::to_owned);
    let mut notes: Vec<String> = notes.chain(report.note(name)).collect();
    if let Some(initial) = report.initial(name)
        && !history.is_of_a_course()
    {
        notes.push(format!(
            "To judge these lines alone, begin with {{\"initial\":{initial}}}."
        ));
    }
    notes
}

/// `proof` has the numbers of the lines to show, and `more` counts the lines that are left out.
fn violation_proof(
    history: &History,
    lines: &[&str],
    proof: &[u32],
    more: usize,
    title: &str,
) -> Proof {
    let numbers: Vec<String> = proof.iter().map(u32::to_string).collect();
    Proof {
        said: match proof {
            [_] if history.is_of_a_course() => "This operation alone proves it.".to_owned(),
            _ if history.is_of_a_course() => {
                format!("{} operations prove it together.", proof.len() + more)
            }
            [only] => format!("Line {only} alone proves it."),
            _ if more > 0 => {
                format!(
                    "Lines {} and {more} more prove it together.",
                    numbers.join(", ")
                )
            }
            _ => format!("Lines {} prove it together.", numbers.join(", ")),
        },
        drawing: draw_proof(history, proof, title),
        lines: proof
            .iter()
            .filter_map(|line| Some((*line as usize, source_line(history, lines, *line)?)))
            .collect(),
    }
}

fn order_proof(
    history: &History,
    lines: &[&str],
    report: &Report,
    promise: Consistency,
    title: &str,
) -> Option<Proof> {
    let order = report.on(promise).order()?;
    let is_real_time = promise == Consistency::Linearizable;
    if !is_real_time && report.on(Consistency::Linearizable).order() == Some(order) {
        return None;
    }
    let drawn = &order[..order.len().min(ORDER_MAX)];
    let adjective = title.to_lowercase();
    Some(Proof {
        said: if order.len() > drawn.len() {
            format!(
                "An order proves that it is {adjective}. These are the first {ORDER_MAX} of {} operations.",
                order.len()
            )
        } else {
            format!("This order proves that it is {adjective}.")
        },
        drawing: draw_order(history, drawn, is_real_time, title),
        lines: (1..)
            .zip(
                drawn
                    .iter()
                    .filter_map(|line| source_line(history, lines, *line)),
            )
            .collect(),
    })
}

/// An operation as it is written in the file. A very long line loses its middle.
fn source_line(history: &History, lines: &[&str], number: u32) -> Option<String> {
    let course_notation = history.written(number);
    let line = (course_notation.as_deref()).or_else(|| lines.get(number as usize - 1).copied())?;
    Some(text::phrase::shorten(line.trim_end(), LINE_CHARS_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    const STALE: &str = r#"{"initial":{"price":10}}
{"session":"Alice","op":"write","key":"price","value":12,"invoke":0,"return":90}
{"session":"Bob","op":"read","key":"price","value":12,"invoke":20,"return":40}
{"session":"Carol the Third","op":"read","key":"price","value":10,"invoke":50,"return":70}
"#;

    #[test]
    fn a_proof_shows_a_line_without_its_padding_and_only_the_ends_of_a_very_long_one() {
        let padded = STALE.replace("90}", &format!("90}}{}", " ".repeat(100_000)));
        let long = padded.replace("40}", &format!("40{}}}", " ".repeat(100_000)));
        let judged = judge(&long, false).unwrap();
        let lines = &judged.rows[0].proof.as_ref().unwrap().lines;
        assert_eq!(Some(&*lines[0].1), STALE.lines().nth(1));
        assert_eq!(lines[1].1.chars().count(), LINE_CHARS_MAX);
        assert!(lines[1].1.contains("Bob") && lines[1].1.ends_with('}'));
    }

    #[test]
    fn a_broken_promise_comes_with_the_lines_that_prove_it_and_a_drawing_of_them() {
        let judged = judge(STALE, false).unwrap();
        assert_eq!(judged.said, "3 operations of 3 sessions on 1 key judged.");
        let row = &judged.rows[0];
        assert_eq!(
            [&*row.title, &*row.verdict, &*row.state],
            ["Linearizable", "no", "broken"]
        );
        let proof = row.proof.as_ref().unwrap();
        assert_eq!(proof.said, "Lines 2, 3, 4 prove it together.");
        assert!(proof.lines[1].1.contains("Bob"));
        let drawing = &proof.drawing;
        assert!(drawing.words.contains("line 3, Bob: reads price: 12"));
        assert_eq!(drawing.lanes[2].name, "Carol the Third");
        // Bob reads what Alice wrote, and Carol reads something else.
        let hues = drawing.lanes.iter().map(|lane| lane.rows[0][0].hue);
        assert_eq!(Vec::from_iter(hues), [0, 0, 1]);
    }

    #[test]
    fn the_headline_says_no_more_than_the_verdicts() {
        let headline = |text: &str| judge(text, false).unwrap().headline;
        assert_eq!(headline(STALE), "“Linearizable” is broken");
        let alone = STALE.replace("Carol the Third", "Bob");
        assert!(headline(&alone).ends_with(" more are broken"));
        let fresh = STALE.replace(r#""value":10"#, r#""value":12"#);
        assert_eq!(
            headline(&fresh),
            "Kept: 4 of 8 promises. No verdict on the rest"
        );
        assert_eq!(headline(""), "No verdict");
    }

    #[test]
    fn each_point_of_an_order_is_on_its_bar_and_after_the_one_before() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../histories");
        assert_eq!(test_support::files(folder).len(), EXAMPLES.len());
        for Example { name, text, .. } in EXAMPLES {
            let rows = judge(text, false).unwrap().rows;
            let orders = Vec::from_iter(rows.iter().flat_map(|row| &row.order));
            assert_eq!(
                orders.len(),
                usize::from(rows[1].verdict == "yes"),
                "{name}"
            );
            for order in orders {
                let mut bars = Vec::from_iter(
                    order
                        .drawing
                        .lanes
                        .iter()
                        .flat_map(|lane| lane.rows.concat()),
                );
                bars.sort_by_key(|bar| bar.line);
                assert_eq!(bars.len(), order.lines.len(), "{name}");
                assert!(
                    bars.is_sorted_by(|one, next| one.point < next.point),
                    "{name}"
                );
                assert!(
                    bars.iter()
                        .all(|bar| (bar.from..bar.to).contains(&bar.point.unwrap())),
                    "{name}"
                );
            }
        }
    }

    #[test]
    fn without_times_nothing_is_said_about_time() {
        let rows = judge(example("two-orders").unwrap(), false).unwrap().rows;
        assert_eq!(rows[0].state, "broken");
        assert_eq!(
            judge("P1: W(x)a\nP2: R(x)a", false).unwrap().rows[0].state,
            "needs times"
        );
        let proof = rows[1].proof.as_ref().unwrap();
        assert_eq!(proof.drawing.axis, "each session’s order →");
        assert_eq!(proof.lines[0].1, "Ann: W(x)red");
    }

    fn drawn(text: &str) -> Drawing {
        let mut rows = judge(text, false).unwrap().rows;
        rows.remove(0).proof.unwrap().drawing
    }

    #[test]
    fn a_drawing_shows_the_value_of_a_key_with_a_long_name() {
        let drawing = drawn(&STALE.replace("price", "price_of_the_latest_offer_of_this_shop"));
        let words = &drawing.lanes[2].rows[0][0].words;
        assert!(words.ends_with(": 10"), "{words}");
    }

    #[test]
    fn operations_of_a_session_share_a_row_unless_their_words_would_touch() {
        let own = |key: &str| {
            let text = r#"{"session":"A","op":"write","key":"KEY","value":1,"invoke":0,"return":1}
{"session":"A","op":"read","key":"KEY","value":null,"invoke":2,"return":3}"#;
            drawn(&text.replace("KEY", key)).lanes[0].rows.len()
        };
        assert_eq!([own("x"), own("customer:1001:balance")], [1, 2]);
    }

    #[test]
    fn the_entries_of_a_single_line_are_told_apart() {
        let array = format!("[{}]", STALE.trim().replace('\n', ","));
        let judged = judge(&array, false).unwrap();
        let proof = judged.rows[0].proof.as_ref().unwrap();
        assert_eq!(proof.said, "Lines 2, 3, 4 prove it together.");
        assert!(proof.lines[1].1.contains("Bob") && !proof.lines[1].1.contains("Alice"));
    }

    #[test]
    fn only_long_names_widen_the_drawing() {
        let width = |key: &str| drawn(&STALE.replace("price", key)).width_min;
        assert_eq!(width("price"), width("x"));
        assert!(width("customer:1001:balance:eur") > width("price"));
    }

    #[test]
    fn if_there_is_nothing_to_judge_that_is_said_once() {
        let judged = judge(" \n", false).unwrap();
        assert!(judged.said.starts_with("Nothing was judged."));
        assert!(judged.said.ends_with("only an example."));
        for row in judged.rows {
            assert_eq!((&*row.state, row.notes.len()), ("not tested", 0));
        }
    }

    #[test]
    fn a_promise_that_nothing_tested_says_why() {
        let write = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"#;
        let judged = judge(write, false).unwrap();
        assert_eq!(judged.said, "1 operation of 1 session on 1 key judged.");
        for row in judged.rows {
            assert!(row.notes[0].starts_with("Nothing tested this"), "{row:?}");
        }
    }

    #[test]
    fn a_log_of_jepsen_may_have_bytes_that_are_no_text() {
        let log = b"INFO jepsen.db - caf\xe9\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t1\n";
        let judged = judge_file(log, false).unwrap();
        let proof = judged.rows[0].proof.as_ref().unwrap();
        assert_eq!(proof.lines, [(2, "0\t:invoke\t:read\tnil".to_owned())]);
        assert_eq!(judged.rows.len(), history::PROMISES.len());
    }

    #[test]
    fn a_proof_quotes_its_operations_however_the_file_was_saved() {
        let plain = judge_file(b"\nP1: W(x)a\nP2: R(x)a R(x)NIL\n", false).unwrap();
        assert!(plain.rows.iter().any(|row| row.proof.is_some()));
        let fenced = judge_file(b"```\rP1: W(x)a\rP2: R(x)a R(x)NIL\r```", false);
        assert_eq!(fenced, Ok(plain));
    }

    #[test]
    fn what_is_no_history_is_refused_with_its_line() {
        let refused = judge(&format!("{STALE}wrong"), false).unwrap_err();
        assert!(refused.starts_with("line 5"), "{refused}");
    }

    #[test]
    fn with_one_primary_the_times_of_the_writes_settle_the_guarantees() {
        let back = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}
{"session":"B","op":"write","key":"x","value":2,"invoke":2,"return":3}
{"session":"C","op":"read","key":"x","value":2,"invoke":4,"return":5}
{"session":"C","op":"read","key":"x","value":1,"invoke":6,"return":7}"#;
        let verdict = |has_one_primary| {
            let judged = judge(back, has_one_primary).unwrap();
            let row = judged
                .rows
                .into_iter()
                .find(|row| row.title == "Monotonic reads");
            row.unwrap().verdict
        };
        assert_eq!((&*verdict(false), &*verdict(true)), ("yes", "no"));
    }
}
