//! Puts a violation of linearizability into words: a title, sentences, and the records that they rest on.
//!
//! A read has seen a refused write, a second value of one write, or a stale value. For a stale value, the *old* write is the one that
//! the read saw, and the *new* write is one that it missed. An [`Order`] names the operations that prove it: `old_ends` ended before
//! `new_begins` began, and `new_ends` ended before the read began. Each is the write itself, or a read that saw it. The sentences
//! tell these operations, then what the read returned, and why.
//!
//! `tr!` translates a text and fills in its placeholders. Its `context` is a note for translators.

use std::slice;

use text::language::sentences;
use text::tr;

use super::monitor::{Contradiction, Finding, Linearizable, Read};
use super::proof::{ClusterOperation, Order};
use crate::primitives::ids::{Change, Version, WriteId, covers};
use crate::promise::explain::cause::RelativeTo;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::{StaleRead, StaleReplicas};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::read_value::{self, SawRange};
use crate::promise::{Context, Promise, Violation};
use crate::trace::{Kind, Outcome, Record, Seq};

impl Linearizable {
    pub(super) fn violation(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let mut evidence = self.proof(finding);
        let mut title = String::new();
        let mut sentence = String::new();
        if let Some(record) = ctx.record(finding.read.ends)
            && let Kind::Saw { op, key, .. } = record.kind
        {
            let names = ctx.names();
            let (reader, key) = (names.client(op.client), names.key(key));
            match finding.contradiction {
                Contradiction::Refused(refused) => {
                    let write = finding.write.expect("only a write can be refused");
                    title = tr!(
                        "{reader} saw {write}, which was refused",
                        write = words::write_label(write)
                    );
                    sentence = tr!(
                        "{somebody_wrote} and was refused at {time}: it was never done. {reader} saw {value}, at {later_time}.",
                        somebody_wrote = self.describe_write(write, ctx),
                        time = words::time(ctx.time_of(refused)),
                        value = describe_value(finding.read, ctx),
                        later_time = words::time(record.at)
                    );
                }
                Contradiction::OtherValue(other) => {
                    let write = finding.write.expect("only a write has values");
                    title = tr!(
                        "{reader} saw another value of {write}",
                        write = words::write_label(write)
                    );
                    let first_time = ctx.time_of(other.ends);
                    sentence = tr!(
                        "{somebody_wrote}. {first_reader} saw {value}, at {time}; {duration} later {reader} saw {other_value}: one write, and two values{reason}.",
                        somebody_wrote = self.describe_write(write, ctx),
                        first_reader = reader_name(other, ctx),
                        value = describe_value(other, ctx),
                        time = words::time(first_time),
                        duration = words::duration(record.at.since_us(first_time)),
                        other_value = describe_value(finding.read, ctx),
                        reason = if self.writes_function(write, ctx) {
                            tr!(", since each replica carries the statement out for itself")
                        } else {
                            ""
                        }
                    );
                }
                Contradiction::Stale(newer) => {
                    title = tr!("{reader} read “{key}”, and got an old value");
                    if let Some(order) = self.order(finding, newer) {
                        let (text, cause_evidence) =
                            self.describe_stale_read(finding, newer, order, ctx);
                        sentence = text;
                        evidence.extend(cause_evidence);
                    }
                }
            }
        }
        Violation::new(
            Promise::Linearizable,
            finding.at,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }

    /// The sentences about a read that missed the write `newer`, with the records of the causes.
    fn describe_stale_read(
        &self,
        finding: &Finding,
        newer: WriteId,
        order: Order,
        ctx: &Context<'_>,
    ) -> (String, Vec<Seq>) {
        let (asked_at, ended_at) = (
            ctx.time_of(finding.read.begins),
            ctx.time_of(order.new_ends.end()),
        );
        // How the new write began, or was first asked for, after the old one had ended.
        let beginning = match (order.new_begins, order.old_ends) {
            (ClusterOperation::Write(_), None) => self.describe_write(newer, ctx),
            (ClusterOperation::Write(_), Some(ends)) => {
                let clause = self.describe_old_end(finding, ends, ctx);
                let after = tr!(context: "follows “Alice wrote x”", "after {clause}");
                words::continued(&self.describe_write(newer, ctx), &after)
            }
            (ClusterOperation::Read(read), old_ends) => {
                let who = reader_name(read, ctx);
                let client_of = |read: Read| ctx.kind(read.ends)?.client();
                let asked = match old_ends {
                    Some(ends @ ClusterOperation::Read(seen))
                        if client_of(seen) == client_of(read) =>
                    {
                        tr!(
                            "{somebody_had_seen}, asked again",
                            somebody_had_seen = self.describe_old_end(finding, ends, ctx)
                        )
                    }
                    Some(ends) => tr!(
                        "{who} asked after {clause}",
                        clause = self.describe_old_end(finding, ends, ctx)
                    ),
                    None => tr!("{who} asked"),
                };
                let saw = tr!(context: "follows “Alice asked”", "and saw {value}", value = describe_value(read, ctx));
                words::continued(&asked, &saw)
            }
        };
        // Adds how the new write was known to be done before the stale read.
        let story = match (order.new_begins, order.new_ends) {
            (begins, ends) if begins == ends => words::with_comma(&beginning),
            (ClusterOperation::Write(_), ClusterOperation::Write(_)) => match order.old_ends {
                None => tr!(
                    "{somebody_wrote} and heard “done”",
                    somebody_wrote = beginning
                ),
                Some(_) => tr!(
                    "{somebody_wrote}, and heard “done”",
                    somebody_wrote = beginning
                ),
            },
            (_, ClusterOperation::Write(_)) => {
                let acknowledged = tr!(context: "“it” is a write", "; {who} heard “done” for it", who = self.writer_name(newer, ctx));
                words::appended(&beginning, &acknowledged)
            }
            (_, ClusterOperation::Read(read)) => {
                tr!(context: "“it” is a write", "{clause}, and {who} saw it", clause = beginning, who = reader_name(read, ctx))
            }
        };
        let (answered, cause_evidence) = self.describe_answer(finding, newer, order, ctx);
        let when = match asked_at.since_us(ended_at) {
            0 => tr!(context: "when a client asked", "at once").to_owned(),
            us => {
                tr!(context: "when a client asked", "{duration} later", duration = words::duration(us))
            }
        };
        let sentence = sentences(&[
            words::happened_at(&story, ended_at),
            tr!(
                "{who} asked {when}, and {answered}.",
                who = reader_name(finding.read, ctx)
            ),
        ]);
        (sentence, cause_evidence)
    }

    /// What the read returned and why, without a full stop, with the records of the causes.
    fn describe_answer(
        &self,
        finding: &Finding,
        newer: WriteId,
        order: Order,
        ctx: &Context<'_>,
    ) -> (String, Vec<Seq>) {
        let version = match order.new_ends {
            ClusterOperation::Write(done) => match ctx.kind(done) {
                Some(Kind::Ended {
                    outcome: Outcome::Written { version },
                    ..
                }) => Some(version),
                _ => None,
            },
            ClusterOperation::Read(read) => version_seen(read, ctx),
        };
        let (Some(record), Some(version)) = (ctx.record(finding.read.ends), version) else {
            return Default::default();
        };
        let Kind::Saw { key, held, .. } = record.kind else {
            return Default::default();
        };
        let missing_write = |write, version| MissingWrite {
            write,
            key,
            version,
        };
        let mut evidence = Vec::new();
        if !covers(held.version, Some(version)) {
            let shown = SawRange::new(slice::from_ref(record));
            let answer = StaleRead::new(ctx, shown, missing_write(newer, version));
            evidence.extend(answer.evidence());
            return (answer.describe_for_reader(ctx), evidence);
        }
        // In the protocol's own order, this read missed nothing.
        let mut answered = tr!(context: "what a client did", "saw {value}", value = describe_value(finding.read, ctx));
        if let Some((write, seen_version)) = finding.write.zip(held.version) {
            let (one_write, other_write) = (words::write_label(write), words::write_label(newer));
            let reason = match (seen_version, version) {
                (Version::Stamp { .. }, _) => {
                    tr!(": by its timestamp {one_write} is newer than {other_write}")
                }
                (Version::Revision { .. }, _) => {
                    tr!(": {one_write} has the higher version, and wins over {other_write}")
                }
                (Version::Log(seen_position), Version::Log(newer_position))
                    if seen_position.epoch > newer_position.epoch =>
                {
                    tr!(
                        ": {one_write} is of a higher epoch than {other_write}, and so counts as newer"
                    )
                }
                _ => tr!(": the protocol takes {one_write} for newer than {other_write}"),
            };
            answered = words::appended(&answered, &reason);
            // But the read that saw `newer` may have missed something.
            if let ClusterOperation::Read(read) = order.new_begins
                && let Some(record) = ctx.record(read.ends)
            {
                let shown = SawRange::new(slice::from_ref(record));
                let missing = missing_write(write, seen_version);
                let stale_replicas = StaleReplicas::behind_read(ctx, shown, missing);
                if let Some(clauses) =
                    stale_replicas.describe_causes(ctx, missing, RelativeTo::Answer)
                {
                    answered = words::semicolon(&answered, &clauses);
                    evidence.extend(stale_replicas.evidence());
                }
            }
        }
        (answered, evidence)
    }

    /// Who wrote what, as a clause.
    fn describe_write(&self, write: WriteId, ctx: &Context<'_>) -> String {
        let invoked = self.cluster(write).invoked;
        invoked.map_or_else(String::new, |invoked| {
            tr!(
                "{who} wrote {write}{sent_again}",
                who = self.writer_name(write, ctx),
                write = ctx.describe_write(write, invoked),
                sent_again = ""
            )
        })
    }

    /// Whether the written value depends on the replica that evaluates it.
    fn writes_function(&self, write: WriteId, ctx: &Context<'_>) -> bool {
        let invoked = self.cluster(write).invoked;
        let written = invoked.and_then(|invoked| ctx.invoked_write(invoked));
        matches!(written, Some((_, _, Change::Call(_))))
    }

    fn writer_name<'a>(&self, write: WriteId, ctx: &Context<'a>) -> &'a str {
        let invoked = self.cluster(write).invoked;
        client_name(invoked.and_then(|invoked| ctx.record(invoked)), ctx)
    }

    /// How the write that the read saw had ended, in words.
    fn describe_old_end(
        &self,
        finding: &Finding,
        ends: ClusterOperation,
        ctx: &Context<'_>,
    ) -> String {
        match (finding.write.map(words::write_label), ends) {
            (Some(write), ClusterOperation::Write(_)) => tr!("{write} was done"),
            (Some(write), ClusterOperation::Read(read)) => {
                tr!("{who} had seen {write}", who = reader_name(read, ctx))
            }
            (None, _) => String::new(),
        }
    }
}

/// The name of the client that read.
fn reader_name<'a>(read: Read, ctx: &Context<'a>) -> &'a str {
    client_name(ctx.record(read.ends), ctx)
}

/// The name of the client behind a record.
fn client_name<'a>(record: Option<&Record>, ctx: &Context<'a>) -> &'a str {
    match record.map(|record| record.kind) {
        Some(Kind::Invoked { op, .. } | Kind::Saw { op, .. }) => ctx.names().client(op.client),
        _ => "",
    }
}

/// What a read saw: "balance = 20 (#2), from F1".
fn describe_value(read: Read, ctx: &Context<'_>) -> String {
    match ctx.kind(read.ends) {
        Some(Kind::Saw {
            key, from, held, ..
        }) => words::value_from_replica(ctx.names(), key, held, from),
        _ => String::new(),
    }
}

fn version_seen(read: Read, ctx: &Context<'_>) -> Option<Version> {
    read_value::held_in(ctx.record(read.ends)?)?.version
}
