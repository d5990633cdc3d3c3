//! [`Judge`] turns the results of the searches into a verdict, a proof and notes for each promise. Everything is computed lazily.
//!
//! A *promise* is a consistency model, such as linearizability.
//! A *proof* is a set of lines of the history's file whose operations no order explains.
//! A *version order* is the order in which the store installed the values of a key. The file may give it, and with one primary it
//! follows from the times of the writes.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::notes::Unwritten;
use super::proof_text::{self, ProofText};
use super::searches::{Results, Searches};
use super::shorten::fewer_lines;
use super::{Budget, Consistency, Entry, Report, Verdict};
use crate::check::linearizable::PROOF_MAX;
use crate::check::sessions::{self, Context, Guarantee};
use crate::check::touching::overlapping;
use crate::check::{causal, sequential};
use crate::proof::minimize::ShortProof;
use crate::{Action, History, Operation, Steps};

/// The search for a read that is older, by the version order, than what its session knew gets the budget divided by this.
const WENT_BACK_DIVISOR: u64 = 8;

/// The session guarantees, in the order of a report.
const GUARANTEES: [Guarantee; 4] = [
    Guarantee::ReadYourWrites,
    Guarantee::MonotonicReads,
    Guarantee::MonotonicWrites,
    Guarantee::WritesFollowReads,
];

/// A proof with fewer lines if there is one, and whether every line of the proof is known to be needed.
type Shortened = (Option<ShortProof>, bool);

/// Judges a history, and does only the work that the wanted verdicts need. Threads can share it: the verdicts stay the same.
///
/// ```
/// use history::{Budget, Consistency, Judge};
///
/// let history = history::read(b"P1: W(x)a\nP2: R(x)NIL R(x)a")?;
/// let report = Judge::new(&history, Budget::default()).only(&[Consistency::Sequential]).report();
/// assert_eq!(report.on(Consistency::Sequential).order(), Some(&[2, 1, 3][..]));
/// # Ok::<(), history::ParseError>(())
/// ```
pub struct Judge<'a> {
    /// The history as its file has it.
    original: &'a History,
    /// The history with the version order of its primary, if it has one.
    with_primary_order: Option<History>,
    budget: Budget,
    asked: Vec<Consistency>,
    /// Whether a session overlaps with itself.
    pub(super) overlaps: bool,
    /// Whether any operation has seen something. Any order explains writes that nobody read.
    has_answers: bool,
    /// The cached results of the searches.
    results: Results,
    /// The verdict on causal convergence, without regard to the session guarantees.
    plain_convergence: OnceLock<Verdict>,
    /// The verdict on each of the `GUARANTEES`; `None` if nothing in the history tests it.
    guarantees: [OnceLock<Option<Verdict>>; 4],
    causal_proof: OnceLock<Shortened>,
    convergent_proof: OnceLock<Shortened>,
    /// The operations that saw a value which nobody had written yet.
    pub(super) unwritten: OnceLock<Vec<Unwritten>>,
    /// How many promises [`Judge::work_ahead`] has begun.
    begun: AtomicUsize,
}

impl<'a> Judge<'a> {
    /// A judge of all promises. Each gets the whole budget.
    pub fn new(history: &'a History, budget: Budget) -> Self {
        Judge {
            original: history,
            with_primary_order: None,
            budget,
            asked: Consistency::ALL.to_vec(),
            overlaps: overlapping(&history.operations).is_some(),
            has_answers: history.operations.iter().any(Operation::is_observation),
            results: Results::default(),
            plain_convergence: OnceLock::new(),
            guarantees: Default::default(),
            causal_proof: OnceLock::new(),
            convergent_proof: OnceLock::new(),
            unwritten: OnceLock::new(),
            begun: AtomicUsize::new(0),
        }
    }

    /// Says whether one primary takes all writes: see [`judge_one_primary`](super::judge_one_primary). Without times, this
    /// tells nothing.
    #[must_use]
    pub fn with_one_primary(self, has_one_primary: bool) -> Self {
        let is_usable = has_one_primary && self.original.has_times();
        Judge {
            with_primary_order: is_usable.then(|| self.original.clone().of_one_primary()),
            asked: self.asked,
            ..Judge::new(self.original, self.budget)
        }
    }

    /// Asks only for these promises.
    #[must_use]
    pub fn only(mut self, promises: &[Consistency]) -> Self {
        self.asked.retain(|promise| promises.contains(promise));
        self
    }

    /// The promises that are asked for, in the order of a report.
    pub fn asked(&self) -> &[Consistency] {
        &self.asked
    }

    /// The verdicts on all promises that are asked for.
    pub fn report(&self) -> Report {
        self.report_on(&self.asked)
    }

    /// The part of the report on these promises. With it, a program can show each verdict as soon as it is known.
    pub fn report_on(&self, promises: &[Consistency]) -> Report {
        Report::from_fn(|promise| promises.contains(&promise).then(|| self.entry(promise)))
    }

    /// Does work that a report will probably need. Call it on other threads. Nobody has to wait until it returns.
    #[doc(hidden)]
    pub fn work_ahead(&self) {
        // The thread that wants the report begins with linearizable and sequential. So helper threads take the later promises,
        // each the next one that no helper has begun.
        let later = self
            .asked
            .iter()
            .filter(|promise| **promise as usize > Consistency::Sequential as usize);
        while let Some(promise) = later
            .clone()
            .nth(self.begun.fetch_add(1, Ordering::Relaxed))
        {
            match promise {
                Consistency::Causal => _ = self.searches().causal(),
                Consistency::CausalConvergent => _ = self.searches().convergent(),
                _ => {
                    let index_in_guarantees =
                        *promise as usize - Consistency::ReadYourWrites as usize;
                    _ = self.guarantee(index_in_guarantees);
                }
            }
        }
    }

    pub(super) fn history(&self) -> &History {
        self.with_primary_order.as_ref().unwrap_or(self.original)
    }

    pub(super) fn has_one_primary(&self) -> bool {
        self.with_primary_order.is_some()
    }

    /// Whether the store's own order of the writes is known for any key, or may follow from the times.
    pub(super) fn knows_an_order(&self) -> bool {
        self.has_one_primary() || self.original.version_order.iter().any(Option::is_some)
    }

    pub(super) fn searches(&self) -> Searches<'_> {
        Searches {
            history: self.history(),
            budget: self.budget,
            results: &self.results,
        }
    }

    fn entry(&self, promise: Consistency) -> (Verdict, Entry) {
        let (history, searches) = (self.history(), self.searches());
        let is_tested = match promise {
            Consistency::Linearizable => {
                // Without times only a `no` is possible: what is not sequential is not linearizable either.
                let is_not_sequential = || searches.sequential().lines().is_some();
                self.has_answers && (history.has_times() || is_not_sequential())
            }
            _ => self.has_answers || promise.is_session_guarantee(),
        };
        let found = is_tested.then(|| self.verdict(promise)).flatten();
        let is_untested = found.is_none();
        let (verdict, explanation) = found.unwrap_or((Verdict::Unknown, None));
        let order = match (promise, &verdict) {
            (Consistency::Linearizable, Verdict::Yes) => {
                Some(searches.linearizable_search().order.clone())
            }
            (Consistency::Sequential, Verdict::Yes) => {
                Some(searches.sequential_search().order.clone())
            }
            _ => None,
        };
        let named = order.iter().chain(verdict.lines()).flatten();
        let entry = Entry {
            promise,
            is_untested,
            reason: (verdict == Verdict::Unknown).then(|| self.reason(promise, is_untested)),
            initial: explanation
                .as_ref()
                .and_then(|explanation| explanation.initial.clone()),
            note: self.note(promise, &verdict, explanation),
            written: named
                .filter_map(|number| history.written(*number))
                .collect(),
            order,
        };
        (verdict, entry)
    }

    /// A verdict, and what there is to say about its proof; `None` if nothing tests the promise.
    fn verdict(&self, promise: Consistency) -> Option<(Verdict, Option<ProofText>)> {
        let (history, searches) = (self.history(), self.searches());
        let with_length = |verdict: Verdict, explanation: Option<ProofText>| {
            let explanation = explanation.or_else(|| proof_text::long(verdict.lines()?));
            (verdict, explanation)
        };
        Some(match promise {
            // No times can make a history linearizable that is not sequential.
            Consistency::Linearizable if !history.has_times() => {
                return self.verdict(Consistency::Sequential);
            }
            Consistency::Linearizable => {
                let proof = searches.linearizable_search().proof.as_ref();
                match (
                    self.linearizable(),
                    proof.and_then(|proof| proof_text::linearizable(history, proof)),
                ) {
                    (Verdict::No(lines), None) if history.is_of_a_course() && proof.is_some() => {
                        with_length(Verdict::No(with_overwritten(history, lines)), None)
                    }
                    (verdict, explanation) => with_length(verdict.clone(), explanation),
                }
            }
            Consistency::Sequential if history.has_appends() => {
                with_length(searches.sequential().clone(), None)
            }
            Consistency::Sequential => {
                let (verdict, explanation) =
                    self.shortened(searches.sequential(), &self.sequential_proof());
                (
                    verdict,
                    proof_text::surplus(history, searches.sequential()).or(explanation),
                )
            }
            Consistency::Causal => self.shortened(searches.causal(), self.causal_proof()),
            Consistency::CausalConvergent => {
                self.shortened(self.convergent(), self.convergent_proof())
            }
            _ => match self.guarantee(promise as usize - Consistency::ReadYourWrites as usize)? {
                Verdict::Unknown if self.is_explained_sequentially() => (Verdict::Yes, None),
                verdict => with_length(verdict.clone(), None),
            },
        })
    }

    fn linearizable(&self) -> &Verdict {
        let searches = self.searches();
        match &searches.linearizable_search().verdict {
            Verdict::Unknown if !self.overlaps && searches.sequential().lines().is_some() => {
                searches.sequential()
            }
            verdict => verdict,
        }
    }

    /// Whether one order explains everything, and so keeps all session guarantees.
    fn is_explained_sequentially(&self) -> bool {
        !self.overlaps
            && !self.has_one_primary()
            && self.searches().sequential_search().verdict == Verdict::Yes
    }

    /// Whether the history converges, without regard to the session guarantees.
    fn plain_convergence(&self) -> &Verdict {
        self.plain_convergence.get_or_init(|| {
            let (history, convergent) = (self.history(), self.searches().convergent());
            let may_go_back = convergent.lines().is_none() && !history.has_appends();
            let steps = self.budget.steps / WENT_BACK_DIVISOR;
            let went_back =
                may_go_back.then(|| sequential::went_back(history, &mut Steps::new(steps)));
            went_back
                .flatten()
                .map_or_else(|| convergent.clone(), Verdict::No)
        })
    }

    /// The verdict on causal convergence. By the store's own order, a session that went back did not see everything that had
    /// happened before.
    pub(super) fn convergent(&self) -> &Verdict {
        let plain_convergence = self.plain_convergence();
        if plain_convergence.lines().is_some() || !self.knows_an_order() {
            return plain_convergence;
        }
        let broken = if self.has_one_primary() {
            self.guarantee_verdicts()
                .find(|verdict| verdict.lines().is_some())
        } else {
            // Only read your writes and monotonic reads.
            self.guarantee_verdicts()
                .take(2)
                .find(|verdict| is_by_given_order(self.original, verdict))
        };
        broken.unwrap_or(plain_convergence)
    }

    /// The verdicts on the session guarantees.
    fn guarantee_verdicts(&self) -> impl Iterator<Item = &Verdict> {
        (0..GUARANTEES.len()).map(|number| self.guarantee(number).unwrap_or(&Verdict::Unknown))
    }

    /// The verdict on one of the [`GUARANTEES`]; `None` if nothing tests it.
    fn guarantee(&self, number: usize) -> Option<&Verdict> {
        let verdict =
            self.guarantees[number].get_or_init(|| self.judge_guarantee(GUARANTEES[number]));
        verdict.as_ref()
    }

    fn judge_guarantee(&self, guarantee: Guarantee) -> Option<Verdict> {
        let (original, searches) = (self.original, self.searches());
        let steps = || Steps::new(self.budget.steps);
        let has_one_primary = self.has_one_primary();
        let by_some_order = if has_one_primary {
            &searches.linearizable_search().verdict
        } else {
            &searches.sequential_search().verdict
        };
        let context = Context {
            has_one_primary,
            is_explained: *by_some_order == Verdict::Yes
                && !self.overlaps
                && original.version_order.iter().all(Option::is_none),
            converges: !has_one_primary
                && original.keys.len() > 1
                && *self.plain_convergence() == Verdict::Yes,
        };
        if original.has_appends() && !context.is_explained {
            return Some(Verdict::Unknown);
        }
        let explained = if original.has_appends() || self.is_explained_sequentially() {
            vec![true; original.keys.len()]
        } else {
            searches.linearizable_search().explained.clone()
        };
        let verdict = sessions::judge(original, guarantee, &explained, &mut steps());
        let verdict = sessions::complete(original, guarantee, verdict, context, &mut steps());
        if !has_one_primary
            || original.has_appends()
            || !matches!(verdict, None | Some(Verdict::Unknown))
        {
            return verdict;
        }
        // If the times give the whole order of a key, they can settle it even if values repeat.
        match sessions::judge(self.history(), guarantee, &explained, &mut steps()) {
            no @ Some(Verdict::No(_)) => no,
            by_order => verdict.or(by_order),
        }
    }

    /// If a session guarantee is broken, its proof may do for a causal promise too, with fewer lines.
    fn shorten_causal_proof(
        &self,
        verdict: &Verdict,
        is_violated: super::shorten::IsViolated,
    ) -> Shortened {
        let guarantees: Vec<&Verdict> = self
            .guarantee_verdicts()
            .take(if is_long(verdict) {
                GUARANTEES.len()
            } else {
                0
            })
            .collect();
        fewer_lines(
            self.history(),
            verdict,
            &guarantees,
            is_violated,
            sequential::causal_cycle,
        )
    }

    fn causal_proof(&self) -> &Shortened {
        self.causal_proof.get_or_init(|| {
            self.shorten_causal_proof(self.searches().causal(), causal::violates_memory)
        })
    }

    fn convergent_proof(&self) -> &Shortened {
        self.convergent_proof
            .get_or_init(|| self.shorten_causal_proof(self.convergent(), causal::is_violated))
    }

    fn sequential_proof(&self) -> Shortened {
        let verdict = self.searches().sequential();
        let is_short = |(shorter, _): &&Shortened| {
            shorter
                .as_ref()
                .is_some_and(|proof| proof.lines.len() <= PROOF_MAX)
        };
        let same = is_long(verdict).then(|| {
            let convergent = (verdict == self.convergent()).then(|| self.convergent_proof());
            let causal = || (verdict == self.searches().causal()).then(|| self.causal_proof());
            convergent
                .filter(is_short)
                .or_else(|| causal().filter(is_short))
        });
        same.flatten().cloned().unwrap_or_else(|| {
            fewer_lines(
                self.history(),
                verdict,
                &[],
                sequential::is_violated,
                sequential::violating_operations,
            )
        })
    }

    /// A verdict with its shorter proof, and what there is to say about that.
    fn shortened(
        &self,
        verdict: &Verdict,
        (shorter, is_minimal): &Shortened,
    ) -> (Verdict, Option<ProofText>) {
        let history = self.history();
        let verdict = shorter
            .as_ref()
            .map_or_else(|| verdict.clone(), |proof| Verdict::No(proof.lines.clone()));
        let found = shorter
            .as_ref()
            .and_then(|shorter| proof_text::shortened(history, shorter));
        let all = [found, proof_text::why_long(history, &verdict, *is_minimal)];
        (verdict, all.into_iter().flatten().reduce(ProofText::and))
    }
}

/// Adds to a proof the overwritten writes that its reads returned. The proof holds without them, but a student looks for them.
fn with_overwritten(history: &History, lines: &[u32]) -> Vec<u32> {
    let proof = || {
        history
            .operations
            .iter()
            .filter(|op| lines.contains(&op.line))
    };
    let overwritten = proof()
        .take(PROOF_MAX.saturating_sub(lines.len()))
        .filter_map(|read| {
            let seen = read.saw()?;
            let mut writes = history.operations.iter().rev();
            let write = writes.find(|op| {
                (op.key, op.action) == (read.key, Action::Write(seen))
                    && op.ends.is_some_and(|ends| ends < read.begins)
            })?;
            proof()
                .all(|op| (op.key, op.wrote()) != (read.key, Some(seen)))
                .then_some(write.line)
        });
    let mut all: Vec<u32> = lines.iter().copied().chain(overwritten).collect();
    all.sort_unstable();
    all.dedup();
    all
}

fn is_long(verdict: &Verdict) -> bool {
    verdict.lines().is_some_and(|lines| lines.len() > PROOF_MAX)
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
