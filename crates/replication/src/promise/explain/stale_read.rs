//! Explains a stale read: which replicas answered it, and why each lacked a write. Produces a clause and its evidence.
//!
//! A *clause* is a sentence without its full stop, and its *evidence* is the trace records that prove it. `shown` is the range of
//! records with what the read returned. `tr!` translates a text and fills in its placeholders. Its `context` is a note for
//! translators.

use smallvec::SmallVec;
use text::tr;

use crate::primitives::ids::{Held, Version};
use crate::primitives::time::SimTime;
use crate::promise::Context;
use crate::promise::explain::cause::{Cause, RelativeTo};
use crate::promise::explain::context::ClockSkew;
use crate::promise::explain::lookups::{self, Lookup};
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::obstacle::Obstacle;
use crate::promise::explain::words;
use crate::promise::read_value::SawRange;
use crate::trace::{Kind, Record, Seq};

/// A read that should have shown a write.
#[derive(Clone, Debug)]
pub(crate) struct StaleRead {
    shown: SawRange,
    missing: MissingWrite,
    /// The replicas that answered, each with its lookup of the key and the reason why it lacked the write.
    sources: StaleReplicas,
    kind: Staleness,
    /// The wrong clock that has put the shown write and the missing one in the wrong order.
    skew: Option<ClockSkew>,
}

/// How a read falls short of a write that it should have shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Staleness {
    /// The read has nothing of the write.
    Absent,
    /// The read has the write itself, but not the writes that were merged with it.
    PartlyMerged,
    /// The read has a write that the protocol counts as newer, although it came first.
    Misordered,
}

impl StaleRead {
    /// Analyses the read `shown`, which has neither `missing` nor a write made after it.
    pub fn new(ctx: &Context<'_>, shown: SawRange, missing: MissingWrite) -> Self {
        let covers_write = |held: Held| {
            held.version
                .is_some_and(|shown| shown.covers(&missing.version))
        };
        let kind = if !ctx.values(shown).any(covers_write) {
            Staleness::Absent
        } else if matches!(missing.version, Version::Dotted { .. }) {
            // Only version vectors merge values.
            Staleness::PartlyMerged
        } else {
            Staleness::Misordered
        };
        // A misordering comes from a slow clock behind the missing write's timestamp, or a fast one behind the shown write's.
        let skew_of = |version| ctx.skew_of_stamp(version, None, shown.last);
        let slow_clock = || skew_of(missing.version).filter(|skew| skew.by_us < 0);
        let fast_clock =
            || skew_of(ctx.values(shown).next()?.version?).filter(|skew| skew.by_us > 0);
        let skew = if kind == Staleness::Misordered {
            slow_clock().or_else(fast_clock)
        } else {
            None
        };
        StaleRead {
            shown,
            missing,
            sources: StaleReplicas::behind_read(ctx, shown, missing),
            kind,
            skew,
        }
    }

    /// The moment that [`StaleRead::describe`] is about.
    pub fn time(&self, ctx: &Context<'_>) -> SimTime {
        match self.sources.replicas[..] {
            [(lookup, _)] => ctx.time_of(lookup.seq),
            _ => ctx.time_of(self.shown.last),
        }
    }

    /// What happened, and why, without a full stop: "F2 answered Alice’s read of balance with 100 (#1): #2
    /// was on its way to F2, and would arrive 312 ms later".
    pub fn describe(&self, ctx: &Context<'_>) -> String {
        let names_reader = true;
        self.clause(ctx, names_reader)
    }

    /// A clause for a sentence whose subject is already the reader: "saw balance = 100 (#1), without #2".
    pub fn describe_for_reader(&self, ctx: &Context<'_>) -> String {
        let names_reader = false;
        self.clause(ctx, names_reader)
    }

    fn clause(&self, ctx: &Context<'_>, names_reader: bool) -> String {
        let (names, missing) = (ctx.names(), self.missing);
        let Some(Record {
            kind: Kind::Saw { op, key, .. },
            ..
        }) = ctx.record(self.shown.last)
        else {
            return String::new();
        };
        let (reader, key, value) = (
            names.client(op.client),
            names.key(*key),
            words::held_values(names, ctx.values(self.shown)),
        );
        let clause = match self.sources.replicas[..] {
            [] if names_reader => tr!("{reader} saw {key} = {value}"),
            [] => tr!(context: "what a client did", "saw {value}", value = tr!("{key} = {value}")),
            [(lookup, _)] => tr!(
                "{replica} answered {reader}’s read of {key} with {value}",
                replica = names.node(lookup.node)
            ),
            ref several => {
                let nodes = several.iter().map(|(lookup, _)| names.node(lookup.node));
                let replicas = words::listed(&Vec::from_iter(nodes));
                if names_reader && self.shown.is_single() {
                    tr!("{reader} saw {key} = {value}, the newest that {replicas} had")
                } else if names_reader {
                    tr!("{reader} saw {key} = {value}, all that {replicas} had")
                } else if self.shown.is_single() {
                    tr!(context: "what a client did", "saw {key} = {value}, the newest that {replicas} had")
                } else {
                    tr!(context: "what a client did", "saw {key} = {value}, all that {replicas} had")
                }
            }
        };
        let relative_to = match self.sources.replicas.len() {
            0 | 1 => RelativeTo::LastEvent,
            _ => RelativeTo::Answer,
        };
        let write = words::write_label(missing.write);
        let rest = match self.kind {
            Staleness::PartlyMerged => {
                tr!(context: "follows a value that was read", ", without all that was merged into {write}")
            }
            Staleness::Misordered => {
                tr!(context: "follows a value that was read", ", which counts as newer than {write}")
            }
            Staleness::Absent => {
                return match self.sources.describe_causes(ctx, missing, relative_to) {
                    Some(causes) => words::with_cause(&clause, &causes),
                    None => tr!("{clause}, without {write}"),
                };
            }
        };
        let clause = words::appended(&clause, &rest);
        match self.skew {
            Some(ClockSkew { node, .. }) => words::with_cause(
                &clause,
                &tr!(
                    "the clock of {replica} was wrong",
                    replica = names.node(node)
                ),
            ),
            None => clause,
        }
    }

    /// The records that prove the description, including what the client saw.
    pub fn evidence(&self) -> impl Iterator<Item = Seq> {
        // If the value is there in some form, the sentence says who answered, but not why.
        let causes = (self.kind == Staleness::Absent).then(|| self.sources.cause_evidence());
        (self.sources.lookup_evidence())
            .chain(causes.into_iter().flatten())
            .chain(self.shown.seqs())
            .chain(self.skew.map(|skew| skew.seq))
    }
}

/// The replicas that an answer came from, each with the reason why it missed a write.
#[derive(Clone, Debug)]
pub(crate) struct StaleReplicas {
    replicas: SmallVec<(Lookup, Cause), 3>,
    /// Records which prove that the replicas' responses had arrived when the answer was made.
    routes: SmallVec<Seq, 4>,
    /// The invocation of the write. The search for causes starts there.
    invoked: Option<Seq>,
}

impl StaleReplicas {
    /// The replicas whose lookups made up what the client saw.
    pub fn behind_read(ctx: &Context<'_>, shown: SawRange, missing: MissingWrite) -> Self {
        let (lookups, routes) = lookups::behind_read(ctx, shown);
        let with_cause =
            |lookup: Lookup| (lookup, Cause::find(ctx, lookup.node, missing, lookup.seq));
        StaleReplicas {
            replicas: lookups.into_iter().map(with_cause).collect(),
            routes,
            invoked: ctx.index.invoked(missing.write),
        }
    }

    /// One replica at one moment.
    pub fn single(ctx: &Context<'_>, lookup: Lookup, missing: MissingWrite) -> Self {
        StaleReplicas {
            replicas: SmallVec::from([(
                lookup,
                Cause::find(ctx, lookup.node, missing, lookup.seq),
            )]),
            routes: SmallVec::new(),
            invoked: ctx.index.invoked(missing.write),
        }
    }

    /// The first promotion of a leader without the write, if that is a cause.
    pub fn promotion_without_write(&self) -> Option<Seq> {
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
                    | Cause::Blocked(Obstacle::Replaced { .. } | Obstacle::OldLeader { .. })
            )
        })
    }

    /// Whether one of the replicas had the write on its disk.
    pub fn is_on_disk(&self) -> bool {
        let has_stored = |(_, cause): &(Lookup, Cause)| {
            matches!(cause, Cause::NotShown { .. } | Cause::Backlog { .. })
        };
        self.replicas.iter().any(has_stored)
    }

    /// The causes as clauses, without a full stop; `None` if none is known.
    pub fn describe_causes(
        &self,
        ctx: &Context<'_>,
        missing: MissingWrite,
        relative_to: RelativeTo,
    ) -> Option<String> {
        let known = self
            .replicas
            .iter()
            .filter(|(_, cause)| *cause != Cause::Unknown);
        known
            .map(|(lookup, cause)| cause.clause(ctx, *lookup, missing, relative_to))
            .reduce(|clauses, next| words::semicolon(&clauses, &next))
    }

    /// The records that prove which replicas answered, and the causes.
    pub fn evidence(&self) -> impl Iterator<Item = Seq> {
        self.lookup_evidence().chain(self.cause_evidence())
    }

    /// The records that show which replicas answered.
    fn lookup_evidence(&self) -> impl Iterator<Item = Seq> {
        let served = self.replicas.iter().map(|(lookup, _)| lookup.seq);
        served.chain(self.routes.iter().copied())
    }

    /// The records that show the reasons.
    fn cause_evidence(&self) -> impl Iterator<Item = Seq> {
        let is_known = |(_, cause): &(Lookup, Cause)| *cause != Cause::Unknown;
        let invoked = if self.replicas.iter().any(is_known) {
            self.invoked
        } else {
            None
        };
        let causes = self.replicas.iter().flat_map(|(_, cause)| cause.evidence());
        causes.chain(invoked)
    }
}
