//! From the results of the searches to the verdict on each promise.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::fewer::fewer_lines;
use super::notes::Unwritten;
use super::said::{self, ProofText};
use super::searches::{Results, Searches};
use super::{Budget, Consistency, Entry, Report, Verdict};
use crate::check::linearizable::PROOF_MAX;
use crate::check::sessions::{self, Context, Guarantee};
use crate::check::touching::overlapping;
use crate::check::{causal, sequential};
use crate::proof::minimize::Shorter;
use crate::{Action, History, Operation, Steps};

/// The search for a session that went back in the store's own order gets the budget divided by this.
const WENT_BACK_DIVISOR: u64 = 8;

/// The session guarantees, in the order of a report.
const GUARANTEES: [Guarantee; 4] = [
    Guarantee::ReadYourWrites,
    Guarantee::MonotonicReads,
    Guarantee::MonotonicWrites,
    Guarantee::WritesFollowReads,
];

/// A proof with fewer lines if there is one, and whether every line of the proof is known to be needed.
type Shortened = (Option<Shorter>, bool);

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
    given: &'a History,
    /// The same with the order of its primary, if it has one.
    of_primary: Option<History>,
    budget: Budget,
    asked: Vec<Consistency>,
    /// Whether a session overlaps with itself.
    pub(super) overlaps: bool,
    /// Whether any operation has seen something. Any order explains writes that nobody read.
    has_answers: bool,
    results: Results,
    by_causes: OnceLock<Verdict>,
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
            given: history,
            of_primary: None,
            budget,
            asked: Consistency::ALL.to_vec(),
            overlaps: overlapping(&history.operations).is_some(),
            has_answers: history.operations.iter().any(Operation::is_answer),
            results: Results::default(),
            by_causes: OnceLock::new(),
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
        let tells = has_one_primary && self.given.has_times();
        Judge {
            of_primary: tells.then(|| self.given.clone().of_one_primary()),
            asked: self.asked,
            ..Judge::new(self.given, self.budget)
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

    /// The verdicts on all of them.
    pub fn report(&self) -> Report {
        self.report_on(&self.asked)
    }

    /// A part of that report. With it, a program can show each verdict as soon as it is known.
    pub fn report_on(&self, promises: &[Consistency]) -> Report {
        Report::of(|promise| promises.contains(&promise).then(|| self.entry(promise)))
    }

    /// Does work that a report will probably need. Call it on other threads. Nobody has to wait until it returns.
    #[doc(hidden)]
    pub fn work_ahead(&self) {
        // The thread that wants the report begins with the others.
        let later = self
            .asked
            .iter()
            .filter(|it| **it as usize > Consistency::Sequential as usize);
        while let Some(promise) = later
            .clone()
            .nth(self.begun.fetch_add(1, Ordering::Relaxed))
        {
            match promise {
                Consistency::Causal => _ = self.searches().causal(),
                Consistency::CausalConvergent => _ = self.searches().convergent(),
                _ => _ = self.guarantee(*promise as usize - Consistency::ReadYourWrites as usize),
            }
        }
    }

    pub(super) fn history(&self) -> &History {
        self.of_primary.as_ref().unwrap_or(self.given)
    }

    pub(super) fn has_one_primary(&self) -> bool {
        self.of_primary.is_some()
    }

    /// Whether the store's own order of the writes is known for any key, or may follow from the times.
    pub(super) fn knows_an_order(&self) -> bool {
        self.has_one_primary() || self.given.version_order.iter().any(Option::is_some)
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
                self.has_answers && (history.has_times() || searches.sequential().lines().is_some())
            }
            _ => self.has_answers || promise.is_session_guarantee(),
        };
        let found = is_tested.then(|| self.verdict(promise)).flatten();
        let is_untested = found.is_none();
        let (verdict, said) = found.unwrap_or((Verdict::Unknown, None));
        let order = match (promise, &verdict) {
            (Consistency::Linearizable, Verdict::Yes) => Some(searches.timed().order.clone()),
            (Consistency::Sequential, Verdict::Yes) => Some(searches.ordered().order.clone()),
            _ => None,
        };
        let named = order.iter().chain(verdict.lines()).flatten();
        let entry = Entry {
            promise,
            is_untested,
            reason: (verdict == Verdict::Unknown).then(|| self.reason(promise, is_untested)),
            initial: said.as_ref().and_then(|said| said.initial.clone()),
            note: self.note(promise, &verdict, said),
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
        let with_length = |verdict: Verdict, said: Option<ProofText>| {
            let said = said.or_else(|| said::long(verdict.lines()?));
            (verdict, said)
        };
        Some(match promise {
            // No times can make a history linearizable that is not sequential.
            Consistency::Linearizable if !history.has_times() => {
                return self.verdict(Consistency::Sequential);
            }
            Consistency::Linearizable => {
                let proof = searches.timed().proof.as_ref();
                match (
                    self.linearizable(),
                    proof.and_then(|proof| said::linearizable(history, proof)),
                ) {
                    (Verdict::No(lines), None) if history.is_of_a_course() && proof.is_some() => {
                        with_length(Verdict::No(with_overwritten(history, lines)), None)
                    }
                    (verdict, said) => with_length(verdict.clone(), said),
                }
            }
            Consistency::Sequential if history.has_appends() => {
                with_length(searches.sequential().clone(), None)
            }
            Consistency::Sequential => {
                let (verdict, said) =
                    self.shortened(searches.sequential(), &self.sequential_proof());
                (
                    verdict,
                    said::surplus(history, searches.sequential()).or(said),
                )
            }
            Consistency::Causal => self.shortened(searches.causal(), self.causal_proof()),
            Consistency::CausalConvergent => {
                self.shortened(self.convergent(), self.convergent_proof())
            }
            _ => match self.guarantee(promise as usize - Consistency::ReadYourWrites as usize)? {
                Verdict::Unknown if self.is_explained_in_any_time() => (Verdict::Yes, None),
                verdict => with_length(verdict.clone(), None),
            },
        })
    }

    fn linearizable(&self) -> &Verdict {
        let searches = self.searches();
        match &searches.timed().verdict {
            Verdict::Unknown if !self.overlaps && searches.sequential().lines().is_some() => {
                searches.sequential()
            }
            verdict => verdict,
        }
    }

    /// Whether one order explains everything, and so keeps all session guarantees.
    fn is_explained_in_any_time(&self) -> bool {
        !self.overlaps
            && !self.has_one_primary()
            && self.searches().ordered().verdict == Verdict::Yes
    }

    /// Whether the history converges, before the session guarantees are heard.
    fn by_causes(&self) -> &Verdict {
        self.by_causes.get_or_init(|| {
            let (history, convergent) = (self.history(), self.searches().convergent());
            let may_go_back = convergent.lines().is_none() && !history.has_appends();
            let steps = self.budget.steps / WENT_BACK_DIVISOR;
            let back = may_go_back.then(|| sequential::went_back(history, &mut Steps::new(steps)));
            back.flatten()
                .map_or_else(|| convergent.clone(), Verdict::No)
        })
    }

    /// By the store's own order, a session that went back did not see everything that had happened before.
    pub(super) fn convergent(&self) -> &Verdict {
        let by_causes = self.by_causes();
        if by_causes.lines().is_some() || !self.knows_an_order() {
            return by_causes;
        }
        let broken = if self.has_one_primary() {
            self.own().find(|own| own.lines().is_some())
        } else {
            self.own()
                .take(2)
                .find(|own| is_by_given_order(self.given, own))
        };
        broken.unwrap_or(by_causes)
    }

    /// The verdicts on the session guarantees.
    fn own(&self) -> impl Iterator<Item = &Verdict> {
        (0..GUARANTEES.len()).map(|number| self.guarantee(number).unwrap_or(&Verdict::Unknown))
    }

    /// `None` if nothing tests the guarantee.
    fn guarantee(&self, number: usize) -> Option<&Verdict> {
        let verdict =
            self.guarantees[number].get_or_init(|| self.judge_guarantee(GUARANTEES[number]));
        verdict.as_ref()
    }

    fn judge_guarantee(&self, guarantee: Guarantee) -> Option<Verdict> {
        let (given, searches) = (self.given, self.searches());
        let steps = || Steps::new(self.budget.steps);
        let has_one_primary = self.has_one_primary();
        let by_some_order = if has_one_primary {
            &searches.timed().verdict
        } else {
            &searches.ordered().verdict
        };
        let context = Context {
            has_one_primary,
            is_explained: *by_some_order == Verdict::Yes
                && !self.overlaps
                && given.version_order.iter().all(Option::is_none),
            converges: !has_one_primary
                && given.keys.len() > 1
                && *self.by_causes() == Verdict::Yes,
        };
        if given.has_appends() && !context.is_explained {
            return Some(Verdict::Unknown);
        }
        let explained = if given.has_appends() || self.is_explained_in_any_time() {
            vec![true; given.keys.len()]
        } else {
            searches.timed().explained.clone()
        };
        let verdict = sessions::judge(given, guarantee, &explained, &mut steps());
        let verdict = sessions::complete(given, guarantee, verdict, context, &mut steps());
        if !has_one_primary
            || given.has_appends()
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
    fn by_guarantees(&self, verdict: &Verdict, is_no: super::fewer::IsNo) -> Shortened {
        let own: Vec<&Verdict> = self
            .own()
            .take(if is_long(verdict) {
                GUARANTEES.len()
            } else {
                0
            })
            .collect();
        fewer_lines(
            self.history(),
            verdict,
            &own,
            is_no,
            sequential::without_causes,
        )
    }

    fn causal_proof(&self) -> &Shortened {
        self.causal_proof
            .get_or_init(|| self.by_guarantees(self.searches().causal(), causal::is_no_memory))
    }

    fn convergent_proof(&self) -> &Shortened {
        self.convergent_proof
            .get_or_init(|| self.by_guarantees(self.convergent(), causal::is_no))
    }

    fn sequential_proof(&self) -> Shortened {
        let verdict = self.searches().sequential();
        let is_short = |(shorter, _): &&Shortened| {
            shorter
                .as_ref()
                .is_some_and(|it| it.lines.len() <= PROOF_MAX)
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
                sequential::is_no,
                sequential::without_order,
            )
        })
    }

    /// A verdict with its shorter proof, and what there is to say about that.
    fn shortened(
        &self,
        verdict: &Verdict,
        (shorter, is_least): &Shortened,
    ) -> (Verdict, Option<ProofText>) {
        let history = self.history();
        let verdict = shorter
            .as_ref()
            .map_or_else(|| verdict.clone(), |it| Verdict::No(it.lines.clone()));
        let found = shorter
            .as_ref()
            .and_then(|shorter| said::found(history, shorter));
        let all = [found, said::many(history, &verdict, *is_least)];
        (verdict, all.into_iter().flatten().reduce(ProofText::and))
    }
}

/// A proof, with the overwritten writes that its reads returned. It holds without them, but a student looks for them.
fn with_overwritten(history: &History, lines: &[u32]) -> Vec<u32> {
    let proof = || {
        history
            .operations
            .iter()
            .filter(|one| lines.contains(&one.line))
    };
    let overwritten = proof()
        .take(PROOF_MAX.saturating_sub(lines.len()))
        .filter_map(|read| {
            let seen = read.saw()?;
            let mut writes = history.operations.iter().rev();
            let write = writes.find(|one| {
                (one.key, one.action) == (read.key, Action::Write(seen))
                    && one.ends.is_some_and(|ends| ends < read.begins)
            })?;
            proof()
                .all(|one| (one.key, one.wrote()) != (read.key, Some(seen)))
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
