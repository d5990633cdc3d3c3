//! The verdicts.

use std::fmt;

use crate::check::causal::Model;
use crate::check::linearizable::{Linearizable, PROOF_MAX};
use crate::check::sessions::{self, Context, Guarantee};
use crate::check::touching::overlapping;
use crate::check::{causal, linearizable, sequential, transactions};
use crate::json::text;
use crate::report::fewer::fewer_lines;
use crate::report::said::Said;
use crate::{History, KeyId, Operation, Steps, ValueId};

mod fewer;
mod said;

/// With more operations than this, the searches may run out of steps before a proof is short.
const LONG: usize = 2_000;

/// The names of the promises, in the order of a report.
pub const PROMISES: &[&str] = &[
    "linearizable",
    "sequential",
    "causal",
    "causal_convergent",
    "read_your_writes",
    "monotonic_reads",
    "monotonic_writes",
    "writes_follow_reads",
];

/// The promises that ask for an order of all operations.
const OF_ALL: [&str; 4] = ["linearizable", "sequential", "causal", "causal_convergent"];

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
    /// For broken promises, by name: two lines of the proof whose operations overlap in one session.
    overlaps: Vec<(&'static str, (u32, u32))>,
    /// The first line that returned a value which nobody wrote and which is not the initial one, and a sentence or two
    /// about it.
    unwritten: Option<(u32, String)>,
    /// For broken promises, by name: what was true before the lines that prove it.
    proved: Vec<(&'static str, Said)>,
    /// For broken promises, by name: what the reads of the proof returned, if their lines don't show it.
    returned: Vec<(&'static str, String)>,
    /// Whether the store is said to have one primary.
    has_one_primary: bool,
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
    OnlyFailures,
    OnlyUnansweredReads,
    Operations,
}

/// Judges a history. Each promise gets the whole budget.
pub fn judge(history: &History, budget: Budget) -> Report {
    report(history, None, budget)
}

/// Judges a history of a store in which one primary takes all writes. So a write is older than those that began after it was
/// done, or after somebody had read it. Writes that overlap may be in either order.
pub fn judge_one_primary(history: &History, budget: Budget) -> Report {
    report(&history.clone().of_one_primary(), Some(history), budget)
}

/// `of_primary` is the history as its file has it, if one primary takes all writes.
fn report(history: &History, of_primary: Option<&History>, budget: Budget) -> Report {
    let steps = || Steps::new(budget.steps);
    let has_one_primary = of_primary.is_some();
    let Linearizable {
        verdict: mut linearizable,
        mut explained,
        proof,
    } = linearizable::judge(history, &mut steps());
    // If no session overlaps with itself, real time contains the order of each session.
    let overlap = overlapping(&history.operations);
    let has_transactions = transactions::has_any(&history.operations);
    if has_transactions && linearizable.lines().is_none() {
        linearizable = transactions::linearizable(history, &mut steps());
    }
    let [mut sequential, mut causal, mut convergent] = match linearizable {
        Verdict::Yes if overlap.is_none() => [Verdict::Yes, Verdict::Yes, Verdict::Yes],
        _ => without_time(history, has_transactions, budget),
    };
    if let (Verdict::Unknown, Verdict::No(lines), None) = (&linearizable, &sequential, overlap) {
        linearizable = Verdict::No(lines.clone());
    }
    if convergent.lines().is_none()
        && let Some(lines) = sequential::went_back(history, &mut Steps::new(budget.steps / 8))
    {
        convergent = Verdict::No(lines);
    }
    let in_time = proof.and_then(|proof| said::linearizable(history, &proof));
    let in_time = in_time.map(|said| ("linearizable", said));
    let surplus = said::surplus(history, &sequential).map(|said| ("sequential", said));
    let mut proved: Vec<(&'static str, Said)> = in_time.into_iter().chain(surplus).collect();
    let as_given = of_primary.unwrap_or(history);
    let by_some_order = if has_one_primary {
        &linearizable
    } else {
        &sequential
    };
    let context = Context {
        has_one_primary,
        is_explained: *by_some_order == Verdict::Yes
            && overlap.is_none()
            && as_given.version_order.iter().all(Option::is_none),
        converges: convergent == Verdict::Yes && !has_one_primary,
    };
    if sequential == Verdict::Yes && overlap.is_none() && !has_one_primary {
        // The order that explains everything also keeps all session guarantees.
        explained.fill(true);
    }
    let mut untested = Vec::new();
    if !history.operations.iter().any(Operation::is_answer) {
        // Any order explains writes that nobody read.
        for verdict in [
            &mut linearizable,
            &mut sequential,
            &mut causal,
            &mut convergent,
        ] {
            *verdict = Verdict::Unknown;
        }
        untested.extend(OF_ALL);
    }
    let mut of_sessions = |guarantee, name| {
        let verdict = sessions::judge(as_given, guarantee, &explained, &mut steps());
        let mut verdict = sessions::complete(as_given, guarantee, verdict, context, &mut steps());
        if has_one_primary && matches!(verdict, None | Some(Verdict::Unknown)) {
            // If the times give the whole order of a key, they can settle it even if values repeat.
            let by_order = sessions::judge(history, guarantee, &explained, &mut steps());
            let is_no = by_order.as_ref().and_then(Verdict::lines).is_some();
            verdict = if is_no {
                by_order
            } else {
                verdict.or(by_order)
            };
        }
        verdict.unwrap_or_else(|| {
            untested.push(name);
            Verdict::Unknown
        })
    };
    let mut read_your_writes = of_sessions(Guarantee::ReadYourWrites, "read_your_writes");
    let mut monotonic_reads = of_sessions(Guarantee::MonotonicReads, "monotonic_reads");
    let mut monotonic_writes = of_sessions(Guarantee::MonotonicWrites, "monotonic_writes");
    let mut writes_follow_reads = of_sessions(Guarantee::WritesFollowReads, "writes_follow_reads");
    if convergent.lines().is_none() {
        // By the store's own order, a session that went back did not see everything that had happened before.
        let own = [
            &read_your_writes,
            &monotonic_reads,
            &monotonic_writes,
            &writes_follow_reads,
        ];
        let broken = match has_one_primary {
            true => own.into_iter().find(|own| own.lines().is_some()),
            false => own
                .into_iter()
                .take(2)
                .find(|own| is_by_given_order(history, own)),
        };
        convergent = broken.cloned().unwrap_or(convergent);
    }
    // If a session guarantee is broken, the history does not converge either. The proof of that may need fewer lines.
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
        causal::is_no_memory,
        sequential::without_causes,
    );
    let of_convergent = fewer_lines(
        history,
        &convergent,
        &own,
        causal::is_no,
        sequential::without_causes,
    );
    let weaker = [(&convergent, &of_convergent), (&causal, &of_causal)];
    let same = weaker.into_iter().find(|(verdict, (shorter, _))| {
        let lines = shorter
            .as_ref()
            .map(|found| &found.lines)
            .or(verdict.lines());
        sequential == **verdict && lines.is_some_and(|lines| lines.len() <= PROOF_MAX)
    });
    let of_sequential = match same {
        Some((_, shorter)) => shorter.clone(),
        None => fewer_lines(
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
        ("causal_convergent", &mut convergent, of_convergent),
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
    if sequential == Verdict::Yes && overlap.is_none() && !has_one_primary {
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
    let by_invoke = [
        ("sequential", &sequential),
        ("causal", &causal),
        ("causal_convergent", &convergent),
    ];
    let mut report = Report {
        unwritten: unwritten(history).map(|one| (one.line, said::unwritten(history, one))),
        proved,
        is_by_another_order: overlap.is_none() && convergent.lines().is_some(),
        returned: Vec::new(),
        has_one_primary,
        overlaps: by_invoke.into_iter().filter_map(in_proof).collect(),
        linearizable,
        sequential,
        causal,
        causal_convergent: convergent,
        read_your_writes,
        monotonic_reads,
        monotonic_writes,
        writes_follow_reads,
        untested,
        content: match (history.operations.len(), history.unanswered_reads) {
            (0, 0) if history.unused.failed > 0 => Content::OnlyFailures,
            (0, 0) => Content::Nothing,
            (0, _) => Content::OnlyUnansweredReads,
            _ => Content::Operations,
        },
    };
    if history.unused.has_answer_lines {
        let returned = PROMISES.iter().filter_map(|name| {
            let is_in_time = *name == "linearizable";
            Some((
                *name,
                said::returned(history, report.shown(name), is_in_time)?,
            ))
        });
        report.returned = returned.collect();
    }
    report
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

/// The verdicts on sequential consistency, causal memory and causal convergence. Whatever is sequential keeps the other two.
fn without_time(history: &History, has_transactions: bool, budget: Budget) -> [Verdict; 3] {
    if history.operations.len() > LONG
        && let Some(no) = causal::is_plainly_no(history)
    {
        return [no.clone(), no.clone(), no];
    }
    let judged =
        |model, share: u64| causal::judge(history, model, &mut Steps::new(budget.steps / share));
    // One of them may be easy to judge even if the others are hard.
    let mut convergent = judged(Model::Convergence, 16);
    // A step of this search takes longer than one of the others.
    let mut steps = Steps::new(budget.steps / 8);
    let sequential = match convergent {
        Verdict::No(_) => convergent.clone(),
        _ if has_transactions => transactions::sequential(history, &mut steps),
        _ => sequential::judge(history, &mut steps),
    };
    if sequential == Verdict::Yes {
        return [Verdict::Yes, Verdict::Yes, Verdict::Yes];
    }
    if convergent == Verdict::Unknown {
        convergent = judged(Model::Convergence, 8);
    }
    let causal = judged(Model::Memory, 4);
    let broken = [&sequential, &convergent, &causal]
        .into_iter()
        .find(|verdict| verdict.lines().is_some());
    [broken.cloned().unwrap_or(sequential), causal, convergent]
}

impl Report {
    /// All verdicts and their names, in the order of the report.
    pub fn verdicts(&self) -> impl Iterator<Item = (&'static str, &Verdict)> {
        let verdicts = [
            &self.linearizable,
            &self.sequential,
            &self.causal,
            &self.causal_convergent,
            &self.read_your_writes,
            &self.monotonic_reads,
            &self.monotonic_writes,
            &self.writes_follow_reads,
        ];
        PROMISES.iter().copied().zip(verdicts)
    }

    /// The verdict on one of the [`PROMISES`].
    pub fn verdict(&self, name: &str) -> Option<&Verdict> {
        let (_, verdict) = self.verdicts().find(|entry| entry.0 == name)?;
        Some(verdict)
    }

    /// The same as [`Report::verdicts`], without `causal_convergent`.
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
        let lines = self.verdict(name).and_then(Verdict::lines);
        lines.map_or(&[], |lines| &lines[lines.len().saturating_sub(PROOF_MAX)..])
    }

    /// Why a promise is unknown, in a sentence or two; `None` if it is kept or broken.
    pub fn reason(&self, name: &str) -> Option<&'static str> {
        match self.verdict(name)? {
            Verdict::Yes | Verdict::No(_) => None,
            Verdict::Unknown if !self.is_untested(name) => Some(match name {
                _ if OF_ALL.contains(&name) => {
                    "This took too much work: the search was given up before it had an answer."
                }
                _ if self.has_one_primary => {
                    "Even the times of the writes do not settle this. Often a read does not show which write it saw: give each write a value of its own."
                }
                _ => {
                    "The history does not settle this. Often it does not say which of two writes is newer: add a version_order in its first line. That needs JSON Lines. If one primary takes all writes, the command’s --one-primary can help too."
                }
            }),
            Verdict::Unknown => Some(match (self.content, name) {
                (Content::Nothing, _) => "The history has no operations.",
                (Content::OnlyFailures, _) => "All operations failed and were left out.",
                (Content::OnlyUnansweredReads, _) => {
                    "The history has only reads of unknown outcome, and they say nothing."
                }
                _ if OF_ALL.contains(&name) => "Nothing tested this: no read and no cas returned.",
                (_, "read_your_writes") => {
                    "Nothing tested this: no session read a key after its own write to it had returned."
                }
                (_, "monotonic_reads") => "Nothing tested this: no session read a key twice.",
                (_, "monotonic_writes") => {
                    "Nothing tested this: no session wrote a key twice where a read or a version_order shows the order, and nobody looked for its earlier write after seeing a later one."
                }
                _ => {
                    "Nothing tested this: no session wrote a key after it had read it, and nobody looked for what a writer had read after seeing its write."
                }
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
        let returned = self.returned.iter().find(|(of, _)| *of == name);
        let returned = returned.map(|(_, sentences)| sentences.clone());
        let all: Vec<String> = self.explanation(name).into_iter().chain(returned).collect();
        (!all.is_empty()).then(|| all.join(" "))
    }

    fn explanation(&self, name: &str) -> Option<String> {
        let verdict = self.verdict(name)?;
        if let (Some((line, sentences)), Verdict::No(lines)) = (&self.unwritten, verdict)
            && lines.contains(line)
        {
            return Some(sentences.clone());
        }
        if let Some((_, said)) = self.proved.iter().find(|(of, _)| *of == name) {
            return Some(said.sentences.clone());
        }
        if self.is_by_another_order
            && self.sequential == Verdict::Yes
            && *verdict == Verdict::Yes
            && OF_ALL.contains(&name)
        {
            if self.has_one_primary {
                return Some("The order that explains what was returned is not that of the primary. By that one, a session read something older than what it knew.".to_owned());
            }
            return Some(
                "The order that explains what was returned is not the version_order of the first line. By that one, a session read something older than what it knew.".to_owned(),
            );
        }
        if self.causal == Verdict::Yes && verdict.lines().is_some() && !OF_ALL.contains(&name) {
            return Some("This promise takes one order of the writes for all sessions. Causal lets each session have an order of its own.".to_owned());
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
        for (place, (name, verdict)) in self.verdicts().enumerate() {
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
