//! Schedules the searches for linearizability, sequential consistency and the two causal promises. Each runs at most once, and
//! only if its result is needed.
//!
//! Whatever is linearizable is sequential, and whatever is sequential is causal in both senses. So cheap answers come first.
//! A *promise* is a consistency model. A `Decision` is a verdict with the order that proves a `yes`. A `no` has a *proof*: a few
//! lines of the file. The budget is counted in *steps* of work.

use std::cell::LazyCell;
use std::sync::OnceLock;

use crate::check::causal::{self, Model};
use crate::check::linearizable::{self, Linearizable};
use crate::check::sequential::Found;
use crate::check::touching::overlapping;
use crate::check::{Decision, appends, sequential, transactions};
use crate::{Budget, History, Steps, Verdict};

/// With more operations than this, the searches may run out of steps before a proof is short.
const LONG_HISTORY: usize = 2_000;

// Each search has steps of its own: the budget divided by one of these. Only linearizability gets the whole budget.

/// The patience of backjumping, which searches for a sequential order of a long history.
const BACKJUMP_DIVISOR: u64 = 8;
/// The random walk to a sequential order. If it finds one, three promises need no search.
const WALK_DIVISOR: u64 = 2;
/// A quick look for a causal anomaly. If it finds one, some tries to find an order are skipped.
const QUICK_LOOK_DIVISOR: u64 = 2_048;
/// The short search for a sequential order, which is the last of the cheap tries.
const SHORT_SEARCH_DIVISOR: u64 = 64;
/// The full search for a sequential order. One of its steps takes longer than a step of the others.
const SEQUENTIAL_DIVISOR: u64 = 8;
/// The first try at causal convergence, before that full search: a `no` makes the search needless.
const FIRST_CONVERGENCE_DIVISOR: u64 = 16;
/// The second try, if the first did not decide and no sequential order was found.
const SECOND_CONVERGENCE_DIVISOR: u64 = 8;
/// The only try at causal memory.
const MEMORY_DIVISOR: u64 = 4;
/// If all written values of a long history differ, each causal search gets this many times its steps. It then has no choices to try,
/// and its steps grow only with the size of its vector clocks, which has a limit.
const UNIQUE_VALUES_FACTOR: u64 = 16;

/// The results so far. None depends on the order in which they are asked for.
#[derive(Default)]
pub(super) struct Results {
    linearizable_search: OnceLock<Linearizable>,
    backjumped: OnceLock<Found>,
    shortcut: OnceLock<Option<Decision>>,
    sequential: OnceLock<Decision>,
    convergent_at_first: OnceLock<Verdict>,
    convergent: OnceLock<Verdict>,
    memory: OnceLock<Verdict>,
}

/// A history, and what was found out about it.
#[derive(Clone, Copy)]
pub(super) struct Searches<'a> {
    pub(super) history: &'a History,
    pub(super) budget: Budget,
    pub(super) results: &'a Results,
}

impl<'a> Searches<'a> {
    /// Whether the history is linearizable, by its own search.
    pub(super) fn linearizable_search(self) -> &'a Linearizable {
        let history = self.history;
        self.results.linearizable_search.get_or_init(|| {
            let Decision { verdict, order } = if !history.has_times() {
                Verdict::Unknown.into()
            } else if history.has_appends() {
                appends::judge(history, self.budget.steps, |history, steps| {
                    let Linearizable { verdict, order, .. } =
                        check_linearizable(history, steps.remaining());
                    Decision { verdict, order }
                })
            } else {
                return check_linearizable(history, self.budget.steps);
            };
            Linearizable {
                verdict,
                order,
                // No single key is known to be linearizable.
                explained: vec![false; history.keys.len()],
                proof: None,
            }
        })
    }

    /// Whether a long history is sequential, by the search whose time does not grow with the number of sessions.
    fn backjumped(self) -> &'a Found {
        let History {
            operations,
            initial,
            ..
        } = self.history;
        self.results.backjumped.get_or_init(|| {
            if operations.len() > LONG_HISTORY && !transactions::has_any(operations) {
                sequential::backjump(operations, initial, self.budget.steps / BACKJUMP_DIVISOR)
            } else {
                Found::Unknown
            }
        })
    }

    /// A verdict that is cheap and holds for `sequential` and both causal promises.
    fn shortcut(self) -> Option<&'a Decision> {
        let history = self.history;
        let shortcut = self.results.shortcut.get_or_init(|| {
            let linearizable_search = self.linearizable_search();
            // If no session overlaps with itself, real time contains the order of each session.
            if linearizable_search.verdict == Verdict::Yes
                && overlapping(&history.operations).is_none()
            {
                return Some(Decision::yes(linearizable_search.order.clone()));
            }
            if history.has_appends() {
                return None;
            }
            let (operations, initial, steps) =
                (&history.operations, &history.initial, self.budget.steps);
            let has_no_transactions = !transactions::has_any(operations);
            let is_long = operations.len() > LONG_HISTORY;
            // These two wrap the cheap attempts. The searches for an order can't handle transactions, and the quick refutations
            // are only for long histories.
            let try_order = |order: &dyn Fn() -> Option<Vec<u32>>| {
                has_no_transactions.then(order)?.map(Decision::yes)
            };
            let try_refute = |suspects: causal::Suspects| {
                let verdict = is_long.then(|| causal::quick_violation(history, suspects));
                verdict.flatten().map(Decision::from)
            };
            let walked = || try_order(&|| sequential::walked_order(history, steps / WALK_DIVISOR));
            let backjumped = || match self.backjumped() {
                Found::Yes(order) => Some(Decision::yes(order.clone())),
                Found::No(_) | Found::Unknown => None,
            };
            let overwritten = || try_refute(sequential::overwritten);
            // A history that is not causal has no sequential order, and a quick look often shows that.
            let may_have_order = LazyCell::new(|| {
                if is_long {
                    return !matches!(self.backjumped(), Found::No(_));
                }
                let mut steps = Steps::new(steps / QUICK_LOOK_DIVISOR);
                !causal::is_violated(operations, initial, &mut steps)
            });
            // The attempts in order: a guess, a read of a value that nobody wrote, then a random walk, backjumping and a look
            // for a stale read, and last a short search.
            try_order(&|| sequential::guessed_order(operations, initial))
                .or_else(|| try_refute(sequential::never_written))
                .or_else(|| {
                    if !sequential::has_unique_values(operations, initial) {
                        walked().or_else(backjumped).or_else(overwritten)
                    } else if initial.len() == 1 {
                        // With one key and unique values, the guess would have found an order if there were one.
                        overwritten()
                    } else {
                        // Backjumping is the cheapest. Of the other two at most one succeeds, so the likelier one comes first.
                        backjumped()
                            .or_else(overwritten)
                            .or_else(|| may_have_order.then(walked)?)
                    }
                })
                .or_else(|| {
                    try_order(&|| {
                        may_have_order.then(|| {
                            sequential::short_order(history, steps / SHORT_SEARCH_DIVISOR)
                        })?
                    })
                })
        });
        shortcut.as_ref()
    }

    /// Whether the history is sequential, by its own search.
    pub(super) fn sequential_search(self) -> &'a Decision {
        self.shortcut().unwrap_or_else(|| {
            self.results.sequential.get_or_init(|| {
                let steps = self.budget.steps / SEQUENTIAL_DIVISOR;
                if self.history.has_appends() {
                    return appends::judge(self.history, steps, check_sequential);
                }
                // What is not causally convergent is not sequential.
                let History {
                    operations,
                    initial,
                    ..
                } = self.history;
                match (self.convergent_at_first(), self.backjumped()) {
                    (no @ Verdict::No(_), _) => no.clone().into(),
                    (_, no @ Found::No(_)) => no.clone().decision(operations, initial),
                    _ => check_sequential(self.history, &mut Steps::new(steps)),
                }
            })
        })
    }

    /// The verdict of [`Self::sequential_search`], or else a `no` to a weaker promise.
    pub(super) fn sequential(self) -> &'a Verdict {
        match &self.sequential_search().verdict {
            Verdict::Unknown => {
                let mut weaker = [Self::convergent, Self::causal]
                    .into_iter()
                    .map(|search| search(self));
                weaker
                    .find(|verdict| verdict.lines().is_some())
                    .unwrap_or(&Verdict::Unknown)
            }
            known => known,
        }
    }

    pub(super) fn convergent(self) -> &'a Verdict {
        self.weaker(|| match self.convergent_at_first() {
            Verdict::Unknown if self.sequential_search().verdict != Verdict::Yes => self
                .results
                .convergent
                .get_or_init(|| self.check_causal(Model::Convergence, SECOND_CONVERGENCE_DIVISOR)),
            first => first,
        })
    }

    pub(super) fn causal(self) -> &'a Verdict {
        self.weaker(|| {
            self.results
                .memory
                .get_or_init(|| self.check_causal(Model::Memory, MEMORY_DIVISOR))
        })
    }

    /// The verdict on a causal promise. The promise's own `search` is not needed if the history is known to be sequential.
    fn weaker(self, search: impl FnOnce() -> &'a Verdict) -> &'a Verdict {
        if let Some(shortcut) = self.shortcut() {
            return &shortcut.verdict;
        }
        let is_sequential = |decision: &Decision| decision.verdict == Verdict::Yes;
        let skips_search =
            self.history.has_appends() || self.results.sequential.get().is_some_and(is_sequential);
        match if skips_search {
            &Verdict::Unknown
        } else {
            search()
        } {
            Verdict::Unknown if is_sequential(self.sequential_search()) => &Verdict::Yes,
            verdict => verdict,
        }
    }

    /// The first try at causal convergence, which may be easy to judge even if the other promises are hard.
    fn convergent_at_first(self) -> &'a Verdict {
        let first = &self.results.convergent_at_first;
        first.get_or_init(|| self.check_causal(Model::Convergence, FIRST_CONVERGENCE_DIVISOR))
    }

    fn check_causal(self, model: Model, divisor: u64) -> Verdict {
        let History {
            operations,
            initial,
            ..
        } = self.history;
        let mut steps = self.budget.steps / divisor;
        if operations.len() > LONG_HISTORY && sequential::has_unique_values(operations, initial) {
            steps = steps.saturating_mul(UNIQUE_VALUES_FACTOR);
        }
        causal::judge(self.history, model, &mut Steps::new(steps))
    }
}

fn check_linearizable(history: &History, steps: u64) -> Linearizable {
    let mut found = linearizable::judge(history, &mut Steps::new(steps));
    if transactions::has_any(&history.operations) && found.verdict.lines().is_none() {
        let whole = transactions::linearizable(history, &mut Steps::new(steps));
        (found.verdict, found.order) = (whole.verdict, whole.order);
    }
    found
}

fn check_sequential(history: &History, steps: &mut Steps) -> Decision {
    if transactions::has_any(&history.operations) {
        transactions::sequential(history, steps)
    } else {
        sequential::judge(history, steps)
    }
}
