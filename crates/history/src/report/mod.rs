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

mod assessment;
mod by_name;
mod consistency;
mod fewer;
mod said;

pub use assessment::Assessment;
pub use by_name::PROMISES;
pub use consistency::Consistency;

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
    /// [`Assessment::reason`] says which.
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
    /// For broken promises: two lines of the proof whose operations overlap in one session.
    overlaps: Vec<(Consistency, (u32, u32))>,
    /// The first line that returned a value which nobody wrote and which is not the initial one, and a sentence or two
    /// about it.
    unwritten: Option<(u32, String)>,
    /// For broken promises: what was true before the lines that prove it.
    proved: Vec<(Consistency, Said)>,
    /// For broken promises: what the reads of the proof returned, if their lines don't show it.
    returned: Vec<(Consistency, String)>,
    /// Whether the store is said to have one primary.
    has_one_primary: bool,
    /// Whether some order explains everything, but not the `version_order` of the file.
    is_by_another_order: bool,
    /// The promises that nothing in the history tests.
    untested: Vec<Consistency>,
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
    let in_time = in_time.map(|said| (Consistency::Linearizable, said));
    let surplus = said::surplus(history, &sequential).map(|said| (Consistency::Sequential, said));
    let mut proved: Vec<(Consistency, Said)> = in_time.into_iter().chain(surplus).collect();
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
        untested.extend(
            Consistency::ALL
                .iter()
                .filter(|it| !it.is_session_guarantee()),
        );
    }
    let mut of_sessions = |guarantee, promise| {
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
            untested.push(promise);
            Verdict::Unknown
        })
    };
    let mut read_your_writes = of_sessions(Guarantee::ReadYourWrites, Consistency::ReadYourWrites);
    let mut monotonic_reads = of_sessions(Guarantee::MonotonicReads, Consistency::MonotonicReads);
    let mut monotonic_writes =
        of_sessions(Guarantee::MonotonicWrites, Consistency::MonotonicWrites);
    let mut writes_follow_reads =
        of_sessions(Guarantee::WritesFollowReads, Consistency::WritesFollowReads);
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
    for (promise, verdict, (shorter, is_least)) in [
        (Consistency::Sequential, &mut sequential, of_sequential),
        (Consistency::Causal, &mut causal, of_causal),
        (
            Consistency::CausalConvergent,
            &mut convergent,
            of_convergent,
        ),
    ] {
        let said = shorter.and_then(|shorter| {
            *verdict = Verdict::No(shorter.lines.clone());
            said::found(history, &shorter)
        });
        let said = match (said, said::many(history, verdict, is_least)) {
            (Some(said), Some(many)) => Some(said.and(many)),
            (said, many) => said.or(many),
        };
        proved.extend(said.map(|said| (promise, said)));
    }
    for (promise, verdict) in [
        (Consistency::Linearizable, &linearizable),
        (Consistency::ReadYourWrites, &read_your_writes),
        (Consistency::MonotonicReads, &monotonic_reads),
        (Consistency::MonotonicWrites, &monotonic_writes),
        (Consistency::WritesFollowReads, &writes_follow_reads),
    ] {
        let said = verdict.lines().and_then(|lines| said::long(lines));
        proved.extend(said.map(|said| (promise, said)));
    }
    let guarantees = [
        (Consistency::ReadYourWrites, &mut read_your_writes),
        (Consistency::MonotonicReads, &mut monotonic_reads),
        (Consistency::MonotonicWrites, &mut monotonic_writes),
        (Consistency::WritesFollowReads, &mut writes_follow_reads),
    ];
    if sequential == Verdict::Yes && overlap.is_none() && !has_one_primary {
        for (promise, verdict) in guarantees {
            // The order that explains everything also keeps this guarantee.
            if *verdict == Verdict::Unknown && !untested.contains(&promise) {
                *verdict = Verdict::Yes;
            }
        }
    }
    let in_proof = |(promise, verdict): (Consistency, &Verdict)| {
        let Verdict::No(lines) = verdict else {
            return None;
        };
        let mut proof = history.operations.clone();
        proof.retain(|operation| lines.binary_search(&operation.line).is_ok());
        let (first, second) = overlapping(&proof)?;
        Some((promise, (first.line, second.line)))
    };
    let by_invoke = [
        (Consistency::Sequential, &sequential),
        (Consistency::Causal, &causal),
        (Consistency::CausalConvergent, &convergent),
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
        let returned = report.assessments().filter_map(|one| {
            let is_in_time = one.promise == Consistency::Linearizable;
            Some((
                one.promise,
                said::returned(history, one.shown(), is_in_time)?,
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
    /// What it says about one promise.
    pub fn on(&self, promise: Consistency) -> Assessment<'_> {
        Assessment {
            report: self,
            promise,
        }
    }

    /// What it says about each promise, in the order of [`Consistency::ALL`].
    pub fn assessments(&self) -> impl Iterator<Item = Assessment<'_>> {
        Consistency::ALL.iter().map(|promise| self.on(*promise))
    }

    /// As one JSON object: `{"linearizable":{"verdict":"no","operations":[3,7]},...}`. An `unknown` has a `reason`. A
    /// verdict may also have a `note` on how it was reached. If the lines that prove a `no` need another first line
    /// than the whole file has, the verdict has its `initial`.
    pub fn to_json(&self) -> String {
        let mut json = String::from("{");
        for (place, one) in self.assessments().enumerate() {
            let (name, verdict) = (one.promise.name(), one.verdict());
            if place > 0 {
                json.push(',');
            }
            json += &["\"", name, "\":{\"verdict\":\"", verdict.word(), "\""].concat();
            if let Verdict::No(lines) = verdict {
                json += &[",\"operations\":[", &joined(lines, ","), "]"].concat();
            }
            if let Some(initial) = one.initial() {
                json += &[",\"initial\":", initial].concat();
            }
            // The reasons have no characters that JSON has to escape.
            if let Some(reason) = one.reason() {
                json += &[",\"reason\":\"", reason, "\""].concat();
            }
            if let Some(note) = one.note() {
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
