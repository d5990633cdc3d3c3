//! Explains why a read was answered without a write, in records and in words.

use smallvec::SmallVec;
use text::tr;

use crate::primitives::ids::{Held, NodeId, Version};
use crate::primitives::time::SimTime;
use crate::promise::Case;
use crate::promise::explain::cause::{Cause, Missing, Since};
use crate::promise::explain::evidence::Look;
use crate::promise::explain::obstacle::Obstacle;
use crate::promise::explain::words;
use crate::promise::read_value::Shown;
use crate::trace::{Kind, Record, Seq};

/// The answer to a read that should have shown a write.
#[derive(Clone, Debug)]
pub(crate) struct Answer {
    shown: Shown,
    missing: Missing,
    lacking: Lacking,
    /// What the answer has of the missing write.
    instead: Instead,
    /// If a wrong clock has put the two writes in the wrong order: the record that set it, and whose it is.
    clock: Option<(Seq, NodeId)>,
}

/// What an answer has of a write that it should have shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Instead {
    /// Nothing.
    Nothing,
    /// The write itself, but not the writes that were merged with it.
    Less,
    /// A write that the protocol counts as newer, although it came first.
    Newer,
}

impl Answer {
    /// The answer `shown`, which has neither `missing` nor anything newer.
    pub fn of(case: &Case<'_>, shown: Shown, missing: Missing) -> Self {
        let has_it = |held: Held| {
            held.version
                .is_some_and(|shown| shown.covers(&missing.version))
        };
        let instead = match (case.held(shown).any(has_it), missing.version) {
            (false, _) => Instead::Nothing,
            (true, Version::Dotted { .. }) => Instead::Less,
            (true, _) => Instead::Newer,
        };
        let clock = |version| {
            case.clock_of(version, None, shown.last)
                .filter(|_| instead == Instead::Newer)
        };
        let slow = clock(missing.version).filter(|(_, _, by_us)| *by_us < 0);
        let fast = || clock(case.held(shown).next()?.version?).filter(|(_, _, by_us)| *by_us > 0);
        Answer {
            clock: slow.or_else(fast).map(|(set, node, _)| (set, node)),
            shown,
            missing,
            lacking: Lacking::of(case, shown, missing),
            instead,
        }
    }

    /// The moment that [`Answer::describe`] is about.
    pub fn at(&self, case: &Case<'_>) -> SimTime {
        match self.lacking.replicas[..] {
            [(look, _)] => case.at(look.served),
            _ => case.at(self.shown.last),
        }
    }

    /// What happened, and why, without a full stop: "F2 answered Alice’s read of balance with 100 (#1): #2
    /// was on its way to F2, and would arrive 312 ms later".
    pub fn describe(&self, case: &Case<'_>) -> String {
        self.in_words(case, true)
    }

    /// The same in a sentence whose subject is the reader already: "saw balance = 100 (#1), without #2".
    pub fn describe_for_reader(&self, case: &Case<'_>) -> String {
        self.in_words(case, false)
    }

    fn in_words(&self, case: &Case<'_>, names_reader: bool) -> String {
        let (names, missing) = (case.names(), self.missing);
        let Some(Record {
            kind: Kind::Saw { op, key, .. },
            ..
        }) = case.record(self.shown.last)
        else {
            return String::new();
        };
        let (reader, key, value) = (
            names.client(op.client),
            names.key(*key),
            words::all_shown(names, case.held(self.shown)),
        );
        let clause = match self.lacking.replicas[..] {
            [] if names_reader => tr!("{reader} saw {key} = {value}"),
            [] => tr!(context: "what a client did", "saw {value}", value = tr!("{key} = {value}")),
            [(look, _)] => tr!(
                "{replica} answered {reader}’s read of {key} with {value}",
                replica = names.node(look.node)
            ),
            ref several => {
                let nodes = several.iter().map(|(look, _)| names.node(look.node));
                let replicas = words::listed(&Vec::from_iter(nodes));
                match (names_reader, self.shown.is_one()) {
                    (true, true) => {
                        tr!("{reader} saw {key} = {value}, the newest that {replicas} had")
                    }
                    (true, false) => tr!("{reader} saw {key} = {value}, all that {replicas} had"),
                    (false, true) => {
                        tr!(context: "what a client did", "saw {key} = {value}, the newest that {replicas} had")
                    }
                    (false, false) => {
                        tr!(context: "what a client did", "saw {key} = {value}, all that {replicas} had")
                    }
                }
            }
        };
        let since = match self.lacking.replicas.len() {
            0 | 1 => Since::JustTold,
            _ => Since::Answered,
        };
        let write = words::chip(missing.write);
        let rest = match self.instead {
            Instead::Less => {
                tr!(context: "follows a value that was read", ", without all that was merged into {write}")
            }
            Instead::Newer => {
                tr!(context: "follows a value that was read", ", which counts as newer than {write}")
            }
            Instead::Nothing => {
                return match self.lacking.describe_causes(case, missing, since) {
                    Some(causes) => words::with_cause(&clause, &causes),
                    None => tr!("{clause}, without {write}"),
                };
            }
        };
        let clause = words::appended(&clause, &rest);
        match self.clock {
            Some((_, node)) => words::with_cause(
                &clause,
                &tr!(
                    "the clock of {replica} was wrong",
                    replica = names.node(node)
                ),
            ),
            None => clause,
        }
    }

    /// The records behind that sentence, including what the client saw.
    pub fn evidence(&self) -> impl Iterator<Item = Seq> {
        // If the value is there in some form, the sentence says who answered, but not why.
        let causes = (self.instead == Instead::Nothing).then(|| self.lacking.causes());
        let looks = self.lacking.looks().chain(causes.into_iter().flatten());
        looks
            .chain(self.shown.seqs())
            .chain(self.clock.map(|(set, _)| set))
    }
}

/// The replicas that an answer came from, each with the reason why it missed a write.
#[derive(Clone, Debug)]
pub(crate) struct Lacking {
    replicas: SmallVec<(Look, Cause), 3>,
    /// Records which prove that their responses had arrived when the answer was made.
    routes: SmallVec<Seq, 4>,
    /// The invocation of the write. The search for causes starts there.
    invoked: Option<Seq>,
}

impl Lacking {
    /// The replicas behind what the client saw.
    pub fn of(case: &Case<'_>, shown: Shown, missing: Missing) -> Self {
        let (looks, routes) = case.looks(shown);
        let with_cause = |look: Look| (look, Cause::of(case, look.node, missing, look.served));
        Lacking {
            replicas: looks.into_iter().map(with_cause).collect(),
            routes,
            invoked: case.index.invoked(missing.write),
        }
    }

    /// One replica at one moment.
    pub fn at(case: &Case<'_>, look: Look, missing: Missing) -> Self {
        Lacking {
            replicas: SmallVec::from([(look, Cause::of(case, look.node, missing, look.served))]),
            routes: SmallVec::new(),
            invoked: case.index.invoked(missing.write),
        }
    }

    /// The first promotion of a leader without the write, if that is a cause.
    pub fn left_behind(&self) -> Option<Seq> {
        self.replicas.iter().find_map(|(_, cause)| match cause {
            Cause::LeftBehind { promoted } => Some(*promoted),
            _ => None,
        })
    }

    /// Whether a change of leader is a cause.
    pub fn follows_failover(&self) -> bool {
        self.replicas.iter().any(|(_, cause)| {
            matches!(
                cause,
                Cause::LeftBehind { .. }
                    | Cause::Backlog { .. }
                    | Cause::Hindered(Obstacle::Replaced { .. } | Obstacle::OldLeader { .. })
            )
        })
    }

    /// Whether one of them had the write on its disk.
    pub fn is_on_disk(&self) -> bool {
        let is_there = |(_, cause): &(Look, Cause)| {
            matches!(cause, Cause::NotShown { .. } | Cause::Backlog { .. })
        };
        self.replicas.iter().any(is_there)
    }

    /// The reasons in words, without a full stop; `None` if none is known.
    pub fn describe_causes(
        &self,
        case: &Case<'_>,
        missing: Missing,
        since: Since,
    ) -> Option<String> {
        let told = self
            .replicas
            .iter()
            .filter(|(_, cause)| *cause != Cause::Untold);
        told.map(|(look, cause)| cause.clause(case, *look, missing, since))
            .reduce(|all, next| words::semicolon(&all, &next))
    }

    /// The records behind the words.
    pub fn evidence(&self) -> impl Iterator<Item = Seq> {
        self.looks().chain(self.causes())
    }

    /// The records that show which replicas answered.
    fn looks(&self) -> impl Iterator<Item = Seq> {
        let served = self.replicas.iter().map(|(look, _)| look.served);
        served.chain(self.routes.iter().copied())
    }

    /// The records that show the reasons.
    fn causes(&self) -> impl Iterator<Item = Seq> {
        let is_told = |(_, cause): &(Look, Cause)| *cause != Cause::Untold;
        let invoked = self.invoked.filter(|_| self.replicas.iter().any(is_told));
        let causes = self.replicas.iter().flat_map(|(_, cause)| cause.evidence());
        causes.chain(invoked)
    }
}
