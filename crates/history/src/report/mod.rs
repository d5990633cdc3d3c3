//! The report on a history: a verdict for each promise, and its output as text and JSON.
//!
//! A *promise* is a consistency model, such as linearizability. Operations are identified by their line numbers in the file.

use std::fmt;

use crate::History;
use crate::json::text;

mod assessment;
mod by_name;
mod consistency;
mod judge;
mod notes;
mod proof_text;
mod searches;
mod shorten;

pub use assessment::Assessment;
pub use by_name::PROMISES;
pub use consistency::Consistency;
pub use judge::Judge;

/// The verdict on one promise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The promise is kept.
    Yes,
    /// The promise is broken. These lines of the file prove it, in order.
    No(Vec<u32>),
    /// The history doesn't show it, or nothing in the history tests it, or the budget was too small.
    /// [`Assessment::reason`] says which.
    Unknown,
}

/// How much work a judge may do.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    /// How many steps of work each promise gets. A step takes a few nanoseconds.
    pub steps: u64,
}

impl Default for Budget {
    fn default() -> Self {
        Budget { steps: 500_000_000 }
    }
}

/// All verdicts on a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// For each key, one order of its operations explains them and respects real time.
    pub linearizable: Verdict,
    /// One order of all operations explains them and respects each session's order.
    pub sequential: Verdict,
    /// Causal memory: each session sees the writes in some order that keeps causes before their effects.
    pub causal: Verdict,
    /// Causal convergence: each operation sees what happened before it, and one order of all writes decides which wins.
    pub causal_convergent: Verdict,
    /// A read returns no version older than the last write that was acknowledged to its session.
    pub read_your_writes: Verdict,
    /// A read returns no version older than one that its session had read.
    pub monotonic_reads: Verdict,
    /// The versions that a session writes are in the order in which it wrote them. Whoever sees one of its writes sees
    /// its earlier ones, too.
    pub monotonic_writes: Verdict,
    /// A version that a session writes is newer than those that it had read before. Whoever sees that write sees
    /// those versions, too.
    pub writes_follow_reads: Verdict,
    /// The promises that were asked for, in order. The others are unknown.
    entries: Vec<Entry>,
}

/// What a report says about a promise beside its verdict. The methods of `Assessment` with the same names describe the fields.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    promise: Consistency,
    is_untested: bool,
    reason: Option<&'static str>,
    note: Option<String>,
    initial: Option<String>,
    order: Option<Vec<u32>>,
    /// Only for files in the notation `P1: W(x)a R(x)b`, whose operations are numbered instead of lines: the text of each
    /// operation in the proof or the order.
    written: Vec<String>,
}

/// Judges a history. Each promise gets the whole budget.
pub fn judge(history: &History, budget: Budget) -> Report {
    Judge::new(history, budget).report()
}

/// Judges a history of a store in which one primary takes all writes. So a write is older than those that began after it was
/// done, or after somebody had read it. Writes that overlap may be in either order.
pub fn judge_one_primary(history: &History, budget: Budget) -> Report {
    Judge::new(history, budget).with_one_primary(true).report()
}

impl Report {
    /// Builds a report. `judged` returns `None` for a promise that was not asked for.
    fn from_fn(judged: impl Fn(Consistency) -> Option<(Verdict, Entry)>) -> Self {
        let mut entries = Vec::new();
        let mut verdict = |promise| {
            judged(promise).map_or(Verdict::Unknown, |(verdict, entry)| {
                entries.push(entry);
                verdict
            })
        };
        Report {
            linearizable: verdict(Consistency::Linearizable),
            sequential: verdict(Consistency::Sequential),
            causal: verdict(Consistency::Causal),
            causal_convergent: verdict(Consistency::CausalConvergent),
            read_your_writes: verdict(Consistency::ReadYourWrites),
            monotonic_reads: verdict(Consistency::MonotonicReads),
            monotonic_writes: verdict(Consistency::MonotonicWrites),
            writes_follow_reads: verdict(Consistency::WritesFollowReads),
            entries,
        }
    }

    /// What the report says about one promise.
    pub fn on(&self, promise: Consistency) -> Assessment<'_> {
        Assessment {
            report: self,
            promise,
        }
    }

    /// What the report says about each promise that was asked for, in the order of [`Consistency::ALL`].
    pub fn assessments(&self) -> impl Iterator<Item = Assessment<'_>> {
        self.entries.iter().map(|entry| self.on(entry.promise))
    }

    /// As one JSON object: `{"linearizable":{"verdict":"no","operations":[3,7]},...}`. An `unknown` has a `reason`. A
    /// verdict may also have a `note` on how it was reached. If the lines that prove a `no` need another first line
    /// than the whole file has, the verdict has its `initial`. A `yes` to `linearizable` or `sequential` has its `order`. For
    /// the notation of courses, `written` has the operations that these numbers stand for.
    pub fn to_json(&self) -> String {
        let mut json = String::from("{");
        for (index, assessment) in self.assessments().enumerate() {
            let (name, verdict) = (assessment.promise.name(), assessment.verdict());
            if index > 0 {
                json.push(',');
            }
            json += &["\"", name, "\":{\"verdict\":\"", verdict.word(), "\""].concat();
            if let Verdict::No(lines) = verdict {
                json += &[",\"operations\":[", &joined(lines, ","), "]"].concat();
            }
            if let Some(order) = assessment.order() {
                json += &[",\"order\":[", &joined(order, ","), "]"].concat();
            }
            if let Some(entry) = assessment.entry().filter(|entry| !entry.written.is_empty()) {
                // `text` encodes a string as JSON.
                let written: Vec<String> = entry
                    .written
                    .iter()
                    .map(|operation| text(operation))
                    .collect();
                json += &[",\"written\":[", &written.join(","), "]"].concat();
            }
            if let Some(initial) = assessment.initial() {
                json += &[",\"initial\":", initial].concat();
            }
            // The reasons have no characters that JSON has to escape.
            if let Some(reason) = assessment.reason() {
                json += &[",\"reason\":\"", reason, "\""].concat();
            }
            if let Some(note) = assessment.note() {
                json += &[",\"note\":", &text(&note)].concat();
            }
            json.push('}');
        }
        json.push('}');
        json
    }
}

/// Joins the parts that [`Judge::report_on`] gives.
impl FromIterator<Report> for Report {
    fn from_iter<I: IntoIterator<Item = Report>>(parts: I) -> Self {
        let parts: Vec<Report> = parts.into_iter().collect();
        Report::from_fn(|promise| {
            let mut each = parts.iter().map(|part| part.on(promise));
            each.find_map(|assessment| {
                Some((assessment.verdict().clone(), assessment.entry()?.clone()))
            })
        })
    }
}

impl Verdict {
    /// `yes`, `no` or `unknown`.
    pub fn word(&self) -> &'static str {
        match self {
            Verdict::Yes => "yes",
            Verdict::No(_) => "no",
            Verdict::Unknown => "unknown",
        }
    }

    /// The lines that prove a `no`.
    pub(crate) fn lines(&self) -> Option<&Vec<u32>> {
        match self {
            Verdict::No(lines) => Some(lines),
            _ => None,
        }
    }
}

/// Prints a line for each verdict.
impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, verdict) in self.verdicts() {
            write!(f, "{name}: {}", verdict.word())?;
            match verdict {
                Verdict::No(lines) if lines.len() == 1 => write!(f, " (line {})", lines[0])?,
                Verdict::No(lines) => write!(f, " (lines {})", joined(lines, ", "))?,
                _ => {}
            }
            writeln!(f)?;
        }
        Ok(())
    }
}

fn joined(lines: &[u32], separator: &str) -> String {
    let lines: Vec<String> = lines.iter().map(u32::to_string).collect();
    lines.join(separator)
}

#[cfg(test)]
mod tests;
