//! The searches for the four promises about orders. Each runs at most once, and only if somebody needs its result.
//!
//! Whatever is linearizable is sequential, and whatever is sequential is causal in both senses. So cheap answers come first.

use std::cell::LazyCell;
use std::sync::OnceLock;

use crate::check::causal::{self, Model};
use crate::check::linearizable::{self, Linearizable};
use crate::check::touching::overlapping;
use crate::check::{Decided, appends, sequential, transactions};
use crate::{Budget, History, Steps, Verdict};

/// With more operations than this, the searches may run out of steps before a proof is short.
const LONG: usize = 2_000;

// Each search has steps of its own: the budget divided by one of these. Only linearizability gets the whole budget.

/// The random walk to a sequential order. If it finds one, three promises need no search.
const WALK_DIVISOR: u64 = 2;
/// A quick look for a causal anomaly. If it finds one, some tries to find an order are skipped.
const QUICK_LOOK_DIVISOR: u64 = 2_048;
/// The short search for a sequential order, which is the last of the cheap tries.
const SHORT_SEARCH_DIVISOR: u64 = 64;
/// The full search for a sequential order. One of its steps takes longer than a step of the others.
const SEQUENTIAL_DIVISOR: u64 = 8;
/// The first try at causal convergence. It comes before that full search, which a `no` makes needless.
const FIRST_CONVERGENCE_DIVISOR: u64 = 16;
/// The second try, if the first did not decide and no sequential order was found.
const SECOND_CONVERGENCE_DIVISOR: u64 = 8;
/// The only try at causal memory.
const MEMORY_DIVISOR: u64 = 4;

/// The results so far. None depends on the order in which they are asked for.
#[derive(Default)]
pub(super) struct Results {
    timed: OnceLock<Linearizable>,
    easy: OnceLock<Option<Decided>>,
    sequential: OnceLock<Decided>,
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
    pub(super) fn timed(self) -> &'a Linearizable {
        let history = self.history;
        self.results.timed.get_or_init(|| {
            let Decided { verdict, order } = match (history.has_times(), history.has_appends()) {
                (true, false) => return in_time(history, self.budget.steps),
                (true, true) => appends::judge(history, self.budget.steps, |history, steps| {
                    let Linearizable { verdict, order, .. } = in_time(history, steps.left());
                    Decided { verdict, order }
                }),
                (false, _) => Verdict::Unknown.into(),
            };
            Linearizable {
                verdict,
                order,
                explained: vec![false; history.keys.len()],
                proof: None,
            }
        })
    }

    /// A verdict that is cheap and holds for `sequential` and both causal promises.
    fn easy(self) -> Option<&'a Decided> {
        let history = self.history;
        let easy = self.results.easy.get_or_init(|| {
            let timed = self.timed();
            // If no session overlaps with itself, real time contains the order of each session.
            if timed.verdict == Verdict::Yes && overlapping(&history.operations).is_none() {
                return Some(Decided::by(timed.order.clone()));
            }
            if history.has_appends() {
                return None;
            }
            let (operations, initial, steps) =
                (&history.operations, &history.initial, self.budget.steps);
            let is_simple = !transactions::has_any(operations);
            let is_long = operations.len() > LONG;
            let yes =
                |order: &dyn Fn() -> Option<Vec<u32>>| is_simple.then(order)?.map(Decided::by);
            let no = |suspects: causal::Suspects| {
                let no = is_long.then(|| causal::is_plainly_no(history, suspects));
                no.flatten().map(Decided::from)
            };
            let walked = || yes(&|| sequential::walked_order(history, steps / WALK_DIVISOR));
            let overwritten = || no(sequential::overwritten);
            // What is not causal has no order, and that often shows at once.
            let may_have_one = LazyCell::new(|| {
                is_long
                    || !causal::is_no(
                        operations,
                        initial,
                        &mut Steps::new(steps / QUICK_LOOK_DIVISOR),
                    )
            });
            yes(&|| sequential::guessed_order(operations, initial))
                .or_else(|| no(sequential::never_written))
                .or_else(
                    || match sequential::has_unique_values(operations, initial) {
                        true if initial.len() == 1 => overwritten(),
                        // At most one of the two succeeds, so the likelier one comes first.
                        true => overwritten().or_else(|| may_have_one.then(walked)?),
                        false => walked().or_else(overwritten),
                    },
                )
                .or_else(|| {
                    yes(&|| {
                        may_have_one.then(|| {
                            sequential::short_order(history, steps / SHORT_SEARCH_DIVISOR)
                        })?
                    })
                })
        });
        easy.as_ref()
    }

    /// Whether the history is sequential, by its own search.
    pub(super) fn ordered(self) -> &'a Decided {
        self.easy().unwrap_or_else(|| {
            self.results.sequential.get_or_init(|| {
                let steps = self.budget.steps / SEQUENTIAL_DIVISOR;
                if self.history.has_appends() {
                    return appends::judge(self.history, steps, in_any_time);
                }
                match self.convergent_at_first() {
                    no @ Verdict::No(_) => no.clone().into(),
                    _ => in_any_time(self.history, &mut Steps::new(steps)),
                }
            })
        })
    }

    /// The same, or else a `no` to a weaker promise.
    pub(super) fn sequential(self) -> &'a Verdict {
        match &self.ordered().verdict {
            Verdict::Unknown => {
                let mut weaker = [Self::convergent, Self::causal]
                    .into_iter()
                    .map(|it| it(self));
                weaker
                    .find(|it| it.lines().is_some())
                    .unwrap_or(&Verdict::Unknown)
            }
            known => known,
        }
    }

    pub(super) fn convergent(self) -> &'a Verdict {
        self.weaker(|| match self.convergent_at_first() {
            Verdict::Unknown if self.ordered().verdict != Verdict::Yes => self
                .results
                .convergent
                .get_or_init(|| self.causally(Model::Convergence, SECOND_CONVERGENCE_DIVISOR)),
            first => first,
        })
    }

    pub(super) fn causal(self) -> &'a Verdict {
        self.weaker(|| {
            self.results
                .memory
                .get_or_init(|| self.causally(Model::Memory, MEMORY_DIVISOR))
        })
    }

    /// The verdict on a causal promise. Its own search is not needed if the history is known to be sequential.
    fn weaker(self, own: impl FnOnce() -> &'a Verdict) -> &'a Verdict {
        if let Some(easy) = self.easy() {
            return &easy.verdict;
        }
        let is_sequential = |it: &Decided| it.verdict == Verdict::Yes;
        let is_spared =
            self.history.has_appends() || self.results.sequential.get().is_some_and(is_sequential);
        match if is_spared { &Verdict::Unknown } else { own() } {
            Verdict::Unknown if is_sequential(self.ordered()) => &Verdict::Yes,
            own => own,
        }
    }

    /// This may be easy to judge even if the other promises are hard.
    fn convergent_at_first(self) -> &'a Verdict {
        let first = &self.results.convergent_at_first;
        first.get_or_init(|| self.causally(Model::Convergence, FIRST_CONVERGENCE_DIVISOR))
    }

    fn causally(self, model: Model, divisor: u64) -> Verdict {
        causal::judge(
            self.history,
            model,
            &mut Steps::new(self.budget.steps / divisor),
        )
    }
}

fn in_time(history: &History, steps: u64) -> Linearizable {
    let mut found = linearizable::judge(history, &mut Steps::new(steps));
    if transactions::has_any(&history.operations) && found.verdict.lines().is_none() {
        let whole = transactions::linearizable(history, &mut Steps::new(steps));
        (found.verdict, found.order) = (whole.verdict, whole.order);
    }
    found
}

fn in_any_time(history: &History, steps: &mut Steps) -> Decided {
    if transactions::has_any(&history.operations) {
        transactions::sequential(history, steps)
    } else {
        sequential::judge(history, steps)
    }
}
