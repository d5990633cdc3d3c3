//! The seven verdicts.

use std::fmt;

use crate::json::text;
use crate::linearizable::{Linearizable, PROOF_MAX};
use crate::report::fewer::fewer_lines;
use crate::report::said::Said;
use crate::sessions::{self, Guarantee};
use crate::touching::overlapping;
use crate::{History, KeyId, Operation, Steps, ValueId, causal, linearizable, sequential};

mod fewer;
mod said;

/// With more operations than this, the searches may run out of steps before a proof is short.
const LONG: usize = 2_000;

/// The verdict on one promise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It is kept.
    Yes,
    /// It is broken. These lines of the file prove it, in order.
    No(Vec<u32>),
    /// The history doesn't show it, or nothing in the history tests it, or the budget was too small.
    /// [`Report::reason`] says which.
    Unknown,
}

/// How much work a judge may do.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    /// Steps of each judge, a few nanoseconds each.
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
    /// Causal convergence.
    pub causal: Verdict,
    /// A read returns no version older than the last write that was acknowledged to its session.
    pub read_your_writes: Verdict,
    /// A read returns no version older than one that its session had read.
    pub monotonic_reads: Verdict,
    /// The versions that a session writes are in the order in which it wrote them.
    pub monotonic_writes: Verdict,
    /// A version that a session writes is newer than those that it had read before.
    pub writes_follow_reads: Verdict,
    /// For broken promises, by name: two lines of the proof whose operations overlap in one session.
    overlaps: Vec<(&'static str, (u32, u32))>,
    /// The first line that returned a value which nobody wrote and which is not the initial one, and a sentence or two
    /// about it.
    unwritten: Option<(u32, String)>,
    /// For broken promises, by name: what was true before the lines that prove it.
    proved: Vec<(&'static str, Said)>,
    /// Whether some order explains everything, but not the `version_order` of the file.
    is_by_another_order: bool,
    /// The names of the promises that nothing in the history tests.
    untested: Vec<&'static str>,
    /// Whether there is anything to judge in the history.
    content: Content,
}

/// What there is to judge in a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Content {
    Nothing,
    OnlyUnansweredReads,
    Operations,
}

/// Judges a history. Each promise gets the whole budget.
pub fn judge(history: &History, budget: Budget) -> Report {
    let steps = || Steps::new(budget.steps);
    let Linearizable {
        verdict: mut linearizable,
        mut explained,
        proof,
    } = linearizable::judge(history, &mut steps());
    // If no session overlaps with itself, real time contains the order of each session.
    let overlap = overlapping(&history.operations);
    let (mut sequential, mut causal) = match linearizable {
        Verdict::Yes if overlap.is_none() => (Verdict::Yes, Verdict::Yes),
        _ => without_time(history, budget),
    };
    if let (Verdict::Unknown, Verdict::No(lines), None) = (&linearizable, &sequential, overlap) {
        linearizable = Verdict::No(lines.clone());
    }
    if !matches!(causal, Verdict::No(_))
        && let Some(lines) = sequential::went_back(history, &mut Steps::new(budget.steps / 8))
    {
        causal = Verdict::No(lines);
    }
    let in_time = proof.and_then(|proof| said::linearizable(history, &proof));
    let in_time = in_time.map(|said| ("linearizable", said));
    let surplus = said::surplus(history, &sequential).map(|said| ("sequential", said));
    let mut proved: Vec<(&'static str, Said)> = in_time.into_iter().chain(surplus).collect();
    if sequential == Verdict::Yes && overlap.is_none() {
        // The order that explains everything also keeps all session guarantees.
        explained.fill(true);
    }
    let mut untested = Vec::new();
    if !history.operations.iter().any(Operation::is_answer) {
        // Any order explains writes that nobody read.
        (linearizable, sequential, causal) = (Verdict::Unknown, Verdict::Unknown, Verdict::Unknown);
        untested.extend(["linearizable", "sequential", "causal"]);
    }
    let mut of_sessions = |guarantee, name| {
        let verdict = sessions::judge(history, guarantee, &explained, &mut steps());
        verdict.unwrap_or_else(|| {
            untested.push(name);
            Verdict::Unknown
        })
    };
    let mut read_your_writes = of_sessions(Guarantee::ReadYourWrites, "read_your_writes");
    let mut monotonic_reads = of_sessions(Guarantee::MonotonicReads, "monotonic_reads");
    let mut monotonic_writes = of_sessions(Guarantee::MonotonicWrites, "monotonic_writes");
    let mut writes_follow_reads = of_sessions(Guarantee::WritesFollowReads, "writes_follow_reads");
    if !matches!(causal, Verdict::No(_)) {
        // By the order of the file, a session that went back did not see everything that had happened before.
        let own = [&read_your_writes, &monotonic_reads];
        let broken = own.into_iter().find(|own| is_by_given_order(history, own));
        causal = broken.cloned().unwrap_or(causal);
    }
    // If a session guarantee is broken, the history is not causal either. The proof of that may need fewer lines.
    let own = [
        &read_your_writes,
        &monotonic_reads,
        &monotonic_writes,
        &writes_follow_reads,
    ];
    let of_causal = fewer_lines(
        history,
        &causal,
        &own,
        causal::is_no,
        sequential::without_causes,
    );
    let found = of_causal.0.as_ref().map(|found| &found.lines);
    let is_short = found
        .or(causal.lines())
        .is_some_and(|lines| lines.len() <= PROOF_MAX);
    let of_sequential = match sequential == causal && is_short {
        true => of_causal.clone(),
        false => fewer_lines(
            history,
            &sequential,
            &[],
            sequential::is_no,
            sequential::without_order,
        ),
    };
    for (name, verdict, (shorter, is_least)) in [
        ("sequential", &mut sequential, of_sequential),
        ("causal", &mut causal, of_causal),
    ] {
        let said = shorter.and_then(|shorter| {
            *verdict = Verdict::No(shorter.lines.clone());
            said::found(history, &shorter)
        });
        let said = match (said, said::many(history, verdict, is_least)) {
            (Some(said), Some(many)) => Some(said.and(many)),
            (said, many) => said.or(many),
        };
        proved.extend(said.map(|said| (name, said)));
    }
    for (name, verdict) in [
        ("linearizable", &linearizable),
        ("read_your_writes", &read_your_writes),
        ("monotonic_reads", &monotonic_reads),
        ("monotonic_writes", &monotonic_writes),
        ("writes_follow_reads", &writes_follow_reads),
    ] {
        let said = verdict.lines().and_then(|lines| said::long(lines));
        proved.extend(said.map(|said| (name, said)));
    }
    let guarantees = [
        ("read_your_writes", &mut read_your_writes),
        ("monotonic_reads", &mut monotonic_reads),
        ("monotonic_writes", &mut monotonic_writes),
        ("writes_follow_reads", &mut writes_follow_reads),
    ];
    if sequential == Verdict::Yes && overlap.is_none() {
        for (name, verdict) in guarantees {
            // The order that explains everything also keeps this guarantee.
            if *verdict == Verdict::Unknown && !untested.contains(&name) {
                *verdict = Verdict::Yes;
            }
        }
    }
    let in_proof = |(name, verdict): (&'static str, &Verdict)| {
        let Verdict::No(lines) = verdict else {
            return None;
        };
        let mut proof = history.operations.clone();
        proof.retain(|operation| lines.binary_search(&operation.line).is_ok());
        let (first, second) = overlapping(&proof)?;
        Some((name, (first.line, second.line)))
    };
    let by_invoke = [("sequential", &sequential), ("causal", &causal)];
    Report {
        unwritten: unwritten(history).map(|one| (one.line, said::unwritten(history, one))),
        proved,
        is_by_another_order: overlap.is_none() && matches!(causal, Verdict::No(_)),
        overlaps: by_invoke.into_iter().filter_map(in_proof).collect(),
        linearizable,
        sequential,
        causal,
        read_your_writes,
        monotonic_reads,
        monotonic_writes,
        writes_follow_reads,
        untested,
        content: match (history.operations.len(), history.unanswered_reads) {
            (0, 0) => Content::Nothing,
            (0, _) => Content::OnlyUnansweredReads,
            _ => Content::Operations,
        },
    }
}

/// Whether the broken session guarantee is on a key with a `version_order`.
fn is_by_given_order(history: &History, verdict: &Verdict) -> bool {
    let Verdict::No(lines) = verdict else {
        return false;
    };
    let mut operations = history.operations.iter();
    let shown = operations.find(|operation| lines.contains(&operation.line));
    shown.is_some_and(|shown| history.version_order[shown.key.0 as usize].is_some())
}

/// The first operation that returned a value which nobody wrote and which is not the initial one.
fn unwritten(history: &History) -> Option<&Operation> {
    let initial = history.initial.iter().enumerate();
    let initial = initial.map(|(key, value)| (KeyId(key as u32), *value));
    let written = history.operations.iter();
    let written = written.filter_map(|operation| Some((operation.key, operation.wrote()?)));
    let mut known: Vec<(KeyId, ValueId)> = initial.chain(written).collect();
    known.sort_unstable();
    let unknown = history.operations.iter().filter(|operation| {
        let seen = operation.saw().map(|value| (operation.key, value));
        seen.is_some_and(|seen| known.binary_search(&seen).is_err())
    });
    unknown.min_by_key(|operation| operation.line)
}

/// The verdicts on sequential and causal consistency. Whatever is sequential is causal.
fn without_time(history: &History, budget: Budget) -> (Verdict, Verdict) {
    if history.operations.len() > LONG
        && let Some(no) = causal::is_plainly_no(history)
    {
        return (no.clone(), no);
    }
    // One of the two may be easy to judge even if the other is hard.
    let little = budget.steps / 16;
    let mut causal = causal::judge(history, &mut Steps::new(little));
    if let Verdict::No(lines) = &causal {
        return (Verdict::No(lines.clone()), causal);
    }
    // A step of this search takes longer than one of the others.
    let sequential = sequential::judge(history, &mut Steps::new(budget.steps / 8));
    match sequential {
        Verdict::Yes => return (Verdict::Yes, Verdict::Yes),
        _ if causal == Verdict::Unknown => {
            causal = causal::judge(history, &mut Steps::new(budget.steps / 8));
        }
        _ => {}
    }
    match (&sequential, &causal) {
        (Verdict::Unknown, Verdict::No(lines)) => (Verdict::No(lines.clone()), causal),
        _ => (sequential, causal),
    }
}

impl Report {
    /// The verdicts and their names, in the order of the report.
    pub fn entries(&self) -> [(&'static str, &Verdict); 7] {
        [
            ("linearizable", &self.linearizable),
            ("sequential", &self.sequential),
            ("causal", &self.causal),
            ("read_your_writes", &self.read_your_writes),
            ("monotonic_reads", &self.monotonic_reads),
            ("monotonic_writes", &self.monotonic_writes),
            ("writes_follow_reads", &self.writes_follow_reads),
        ]
    }

    /// Whether nothing in the history tests a promise, so that it is unknown.
    pub fn is_untested(&self, name: &str) -> bool {
        self.untested.contains(&name)
    }

    /// The lines to show of a proof: the last ten. There it shows that nothing fits.
    pub fn shown(&self, name: &str) -> &[u32] {
        let entries = self.entries().into_iter();
        let mut verdicts = entries.filter(|entry| entry.0 == name);
        let lines = verdicts.next().and_then(|(_, verdict)| verdict.lines());
        lines.map_or(&[], |lines| &lines[lines.len().saturating_sub(PROOF_MAX)..])
    }

    /// Why a promise is unknown, in a sentence or two; `None` if it is kept or broken.
    pub fn reason(&self, name: &str) -> Option<&'static str> {
        let (_, verdict) = self.entries().into_iter().find(|entry| entry.0 == name)?;
        match verdict {
            Verdict::Yes | Verdict::No(_) => None,
            Verdict::Unknown if !self.is_untested(name) => Some(match name {
                "linearizable" | "sequential" | "causal" => {
                    "This took too much work: the search was given up before it had an answer."
                }
                _ => {
                    "The history does not settle this. Often it does not say which of two writes is newer: add a version_order in its first line. That needs JSON Lines. If one primary takes all writes, the command’s --one-primary can help too."
                }
            }),
            Verdict::Unknown => Some(match (self.content, name) {
                (Content::Nothing, _) => "The history has no operations.",
                (Content::OnlyUnansweredReads, _) => {
                    "The history has only reads of unknown outcome, and they say nothing."
                }
                (_, "linearizable" | "sequential" | "causal") => {
                    "Nothing tested this: no read and no cas returned."
                }
                (_, "read_your_writes") => {
                    "Nothing tested this: no session read a key after its own write to it had returned."
                }
                (_, "monotonic_reads") => "Nothing tested this: no session read a key twice.",
                (_, "monotonic_writes") => {
                    "Nothing tested this: no session wrote a key twice where a read or a version_order shows the order."
                }
                _ => "Nothing tested this: no session wrote a key after it had read it.",
            }),
        }
    }

    /// The `initial` that a file needs if it has only the lines that prove a verdict, as JSON. `None` if the first
    /// line of the whole file is right for them, too.
    pub fn initial(&self, name: &str) -> Option<&str> {
        let (_, said) = self.proved.iter().find(|(of, _)| *of == name)?;
        said.initial.as_deref()
    }

    /// What may explain a verdict: a value that nobody wrote, a session that overlaps with itself, or what was true
    /// before the lines that prove it.
    pub fn note(&self, name: &str) -> Option<String> {
        let (_, verdict) = self.entries().into_iter().find(|entry| entry.0 == name)?;
        if let (Some((line, sentences)), Verdict::No(lines)) = (&self.unwritten, verdict)
            && lines.contains(line)
        {
            return Some(sentences.clone());
        }
        if let Some((_, said)) = self.proved.iter().find(|(of, _)| *of == name) {
            return Some(said.sentences.clone());
        }
        if self.is_by_another_order
            && *verdict == Verdict::Yes
            && ["linearizable", "sequential"].contains(&name)
        {
            return Some(
                "The order that explains what was returned is not the version_order of the first line. By that one, a session read something older than what it knew.".to_owned(),
            );
        }
        let (_, (first, second)) = self.overlaps.iter().find(|(of, _)| *of == name)?;
        Some(format!(
            "Line {second} was invoked before line {first} of the same session had returned. This verdict still takes a session's operations in the order of invoke. Linearizable lets those that overlap take effect in either order. If the session is a pool of connections, give each connection a session of its own."
        ))
    }

    /// As one JSON object: `{"linearizable":{"verdict":"no","operations":[3,7]},...}`. An `unknown` has a `reason`. A
    /// verdict may also have a `note` on how it was reached. If the lines that prove a `no` need another first line
    /// than the whole file has, the verdict has its `initial`.
    pub fn to_json(&self) -> String {
        let mut json = String::from("{");
        for (place, (name, verdict)) in self.entries().into_iter().enumerate() {
            if place > 0 {
                json.push(',');
            }
            json += &["\"", name, "\":{\"verdict\":\"", verdict.word(), "\""].concat();
            if let Verdict::No(lines) = verdict {
                json += &[",\"operations\":[", &joined(lines, ","), "]"].concat();
            }
            if let Some(initial) = self.initial(name) {
                json += &[",\"initial\":", initial].concat();
            }
            // The reasons have no characters that JSON has to escape.
            if let Some(reason) = self.reason(name) {
                json += &[",\"reason\":\"", reason, "\""].concat();
            }
            if let Some(note) = self.note(name) {
                json += &[",\"note\":", &text(&note)].concat();
            }
            json.push('}');
        }
        json.push('}');
        json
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
    fn lines(&self) -> Option<&Vec<u32>> {
        match self {
            Verdict::No(lines) => Some(lines),
            _ => None,
        }
    }
}

/// Prints a line for each verdict.
impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, verdict) in self.entries() {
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
