//! Causal: a client that saw a write never reads a state that misses an earlier one.
//!
//! This is causal convergence, which the `history` checker calls `causal_convergent`. (Its `causal` is causal memory, where
//! each session may have its own order of concurrent writes.)
//!
//! The promise is broken if a session knows of a write A (its own, or one that it saw), a write B happened before A, and a
//! later read of B's key returns nothing that equals or supersedes B. "Before" means session order, reads-from and hand-overs
//! (`happens_before.rs`), never real time. Concurrent writes may take effect in any order, as long as the protocol defines it.
//!
//! In the smallest cases, the missing write is the session's own (read your writes), or one that it saw
//! itself (monotonic reads). Each violation of those promises also breaks this one.
//!
//! The protocol's order may contradict what happened before: if a clock is behind, a correction counts as
//! older than what it corrects. If a session knows of the correction and reads the corrected value, that is
//! a violation too. No order that respects causes allows this (the pattern WriteCORead of Bouajjani et al.).
//!
//! The monitor keeps each session's causal past in `CausalPast`, much like a vector clock with an entry for each key: the newest
//! writes that the session knows of. A write takes a copy when it is `Invoked`, and a session that learns of the write merges
//! that copy into its own. On `Saw` the monitor reports a violation if the answer misses a known write to its key or part of
//! a merged value seen before, or shows only a value that the session knows to be overwritten.
//!
//! An answer counts as tested if its session knew of a write to that key. If a single view shows one key
//! without what happened before it on another, that breaks consistent prefix, not this promise: nothing was
//! read later.
//!
//! Of a merged value, only the write whose id it carries is passed on to other sessions. So every
//! reported violation is real, but some go unseen. Everything that the session itself was shown must still be
//! there later.
//!
//! A *session* is a client. In a *hand-over*, one client waits for another's operation. A *merged value* combines several writes, and
//! carries the id of one of them. A *view* is one read of several keys. `Saw` is the trace record of a value that a read returned.

use text::language::{joined, sentences};
use text::{msg, tr};

use crate::primitives::ids::{Held, KeyId, covers};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{
    Declaration, Declared, EFFECT_BEFORE_CAUSE, GlossaryEntry, WRONG_ANSWER,
};
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleRead;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::happens_before::{CausalPast, CausalStep, KnownWrite};
use crate::promise::monitors::monotonic_reads::{SeenVersions, check_and_update};
use crate::promise::read_value::{self, SawRange};
use crate::promise::sessions::{Retry, Sessions};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

#[cfg(test)]
mod tests;

/// Each session's causal past, and the merged values that it has seen.
#[derive(Debug)]
pub(crate) struct Causal {
    sessions: Sessions,
    past: CausalPast,
    /// By client and key: what the session saw, starting with its first merged value.
    merged: Vec<SeenVersions>,
    times_tested: u32,
}

clone_in_place!(Causal: sessions, past, merged, times_tested);

/// A read that showed a state without something that its session knew.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    /// The invocation of the read.
    read: Seq,
    shown: SawRange,
    anomaly: Anomaly,
}

/// What is wrong with a read.
#[derive(Clone, Copy, Debug)]
enum Anomaly {
    /// The read misses a write that the session knew of.
    MissesWrite(KnownWrite, MissingWrite),
    /// The read misses part of a merged value that the session saw in this record.
    MissesMergedPart(Seq),
    /// The read shows this write, although the session knew of a later one.
    ShowsOverwritten(KnownWrite),
}

impl Causal {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        Causal {
            sessions: Sessions::new(clients),
            past: CausalPast::new(scenario),
            merged: vec![SeenVersions::default(); clients * keys],
            times_tested: 0,
        }
    }

    /// Checks what a read returned for a key against what its session knew of the key.
    fn check_read(&mut self, client: usize, key: KeyId, saw_records: &[Record]) -> Option<Anomaly> {
        let known = self.past.known(client, key);
        let merged = self.check_merged(client, key, saw_records);
        self.times_tested += u32::from(known.is_some());
        let covers = |version| read_value::covers(saw_records, version);
        if let Some((known, missing)) = self.past.first_uncovered(known, key, covers) {
            return Some(Anomaly::MissesWrite(known, missing));
        }
        let overwritten = known.filter(|known| {
            let is_shown = |held: Held| held.write == Some(known.write);
            self.past.has_successor(*known) && read_value::held(saw_records).all(is_shown)
        });
        merged
            .map(Anomaly::MissesMergedPart)
            .or(overwritten.map(Anomaly::ShowsOverwritten))
    }

    /// If the session saw a merged value before and part of it is missing now: the record in which it saw
    /// that value.
    fn check_merged(&mut self, client: usize, key: KeyId, saw_records: &[Record]) -> Option<Seq> {
        let seen = &mut self.merged[client * self.past.keys() + usize::from(key.0)];
        if seen.is_empty() && !read_value::held(saw_records).any(|held| held.is_merged()) {
            return None;
        }
        check_and_update(seen, saw_records)
    }
}

impl Monitor for Causal {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                let client = usize::from(op.client.0);
                self.past.begin(op, record.seq);
                if let Action::Write { write, .. } = action {
                    self.past.add_write(client, write, record.seq);
                }
            }
            // A leader has recognised this write as a retry of `earlier`.
            Kind::Recognised { op, earlier, .. } => {
                self.sessions.recognise(op, earlier, record.seq)
            }
            Kind::Saw { op, key, .. } => {
                let client = usize::from(op.client.0);
                if let Some(open) = self.sessions.open(op) {
                    let anomaly = self.check_read(client, key, records);
                    findings.extend(anomaly.map(|anomaly| Finding {
                        read: open.invoked,
                        shown: SawRange::new(records),
                        anomaly,
                    }));
                } else {
                    // The client has given up on this read, so it is not judged. What it showed is still noted.
                    self.check_merged(client, key, records);
                }
                for (write, version, seq) in read_value::writes(records) {
                    self.past.learn(client, key, write, version, seq);
                }
            }
            Kind::Ended { op, outcome } => {
                if let (Some(open), Outcome::Written { version }) = (self.sessions.end(op), outcome)
                {
                    let client = usize::from(op.client.0);
                    self.past.on_acknowledged(client, open, version, record.seq);
                }
                self.past.end(op, outcome, record.seq);
            }
            _ => {}
        }
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding { read, shown, .. } = *finding;
        let (missing, steps) = self.causal_chain(finding, ctx);
        let mut evidence = vec![read];
        evidence.extend(shown.seqs());
        evidence.extend(steps.iter().flat_map(CausalStep::evidence));
        if matches!(finding.anomaly, Anomaly::ShowsOverwritten(_)) {
            // The first request counts, even if the write was sent again.
            evidence.extend(missing.and_then(|missing| self.past.invoked(missing.write)));
        }
        let mut title = String::new();
        let mut sentence = String::new();
        if let (Some(last), Some(missing)) = (steps.first(), missing)
            && let Some(Record {
                kind: Kind::Saw { op, key, .. },
                ..
            }) = ctx.record(shown.last)
        {
            let names = ctx.names();
            let reader = names.client(op.client);
            let answer = StaleRead::new(ctx, shown, missing);
            evidence.extend(answer.evidence());
            title = if matches!(finding.anomaly, Anomaly::ShowsOverwritten(_)) {
                tr!(
                    "{reader} read “{key}”, and got an old value",
                    key = names.key(*key)
                )
            } else if last.handed_over.is_some() {
                tr!("{reader} took over, but missed what came before")
            } else if steps.len() > 1 {
                tr!("{reader} saw a change, but not what came before it")
            } else if matches!(ctx.kind(last.learnt_at), Some(Kind::Ended { .. })) {
                tr!("{reader}’s own write was missing")
            } else {
                tr!("{reader} saw an older value than before")
            };
            let learnt = ctx.time_of(last.learnt_at);
            let then = tr!(
            context: "what happened next",
            "{duration} later {clause}",
            duration = words::duration(answer.time(ctx).since_us(learnt)),
            clause = answer.describe(ctx),
            );
            sentence = sentences(&[
                words::happened_at(&describe_causal_chain(&steps, ctx), learnt),
                words::full_stop(&then),
            ]);
        }
        Violation::new(
            Promise::Causal,
            shown.last,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

impl Causal {
    /// How the session learnt of the write that it was not shown, from the last step to the first.
    fn causal_chain(
        &self,
        finding: &Finding,
        ctx: &Context<'_>,
    ) -> (Option<MissingWrite>, Vec<CausalStep>) {
        match finding.anomaly {
            Anomaly::MissesWrite(known, missing) => {
                let is_missed = |version| {
                    let mut shown = ctx.values(finding.shown);
                    !shown.any(|shown| covers(shown.version, Some(version)))
                };
                let (missing, steps) = self.past.chain_to(known, missing, ctx, is_missed);
                (Some(missing), steps)
            }
            Anomaly::ShowsOverwritten(newest) => {
                let key = match ctx.kind(finding.shown.last) {
                    Some(Kind::Saw { key, .. }) => key,
                    _ => return (None, Vec::new()),
                };
                match self.past.chain_to_successor(newest, key, ctx) {
                    Some((missing, steps)) => (Some(missing), steps),
                    None => (None, Vec::new()),
                }
            }
            Anomaly::MissesMergedPart(seen_at) => {
                let Some(Kind::Saw { key, held, .. }) = ctx.kind(seen_at) else {
                    return (None, Vec::new());
                };
                let (Some(write), Some(version)) = (held.write, held.version) else {
                    return (None, Vec::new());
                };
                let missing = MissingWrite {
                    write,
                    key,
                    version,
                };
                (Some(missing), vec![CausalStep::sees(seen_at, write, None)])
            }
        }
    }
}

/// How one session after another learnt of the write, in words, up to the moment when the last one did: "Bob
/// saw photo = 10 (#1), from L, and then wrote balance = 20 (#2); Carol saw #2".
fn describe_causal_chain(steps: &[CausalStep], ctx: &Context<'_>) -> String {
    let names = ctx.names();
    let mut clauses: Vec<String> = Vec::new();
    for (index, step) in steps.iter().enumerate().rev() {
        let (is_first, is_last) = (index + 1 == steps.len(), index == 0);
        let clause = match ctx.kind(step.learnt_at) {
            Some(Kind::Invoked { op, .. }) => {
                let rest = tr!(context: "follows what another client did", "and then handed over; {who} took over", who = names.client(op.client));
                words::continued(&clauses.pop().unwrap_or_default(), &rest)
            }
            // The sentence has already said that it was written.
            Some(Kind::Ended { op, .. }) if !is_first => {
                tr!("{who} heard “done”", who = names.client(op.client))
            }
            Some(Kind::Ended { op, .. }) => {
                let somebody_wrote = step.invoked.map_or_else(String::new, |invoked| {
                    tr!(
                        "{who} wrote {write}{sent_again}",
                        who = names.client(op.client),
                        write = ctx.describe_write(step.write, invoked),
                        sent_again = Retry::clause(step.retry)
                    )
                });
                if is_last {
                    tr!("{somebody_wrote} and heard “done”")
                } else {
                    tr!("{somebody_wrote}, heard “done”")
                }
            }
            Some(Kind::Saw {
                op,
                key,
                from,
                held,
            }) => {
                let saw = |value: String| tr!("{who} saw {value}", who = names.client(op.client));
                if is_first {
                    words::with_comma(&saw(words::value_from_replica(names, key, held, from)))
                } else {
                    saw(words::write_label(step.write).to_string())
                }
            }
            _ => String::new(),
        };
        // The write that this session made next, and that the next session saw.
        let next = index.checked_sub(1).map(|next| &steps[next]);
        clauses.push(match next {
            Some(CausalStep {
                write,
                invoked: Some(invoked),
                ..
            }) => {
                tr!(
                    "{clause} and then wrote {write}",
                    write = ctx.describe_write(*write, *invoked)
                )
            }
            _ => clause,
        });
    }
    joined(&clauses, &words::semicolon)
}

#[rustfmt::skip]
impl Declared for Causal {
    const PROMISE: Declaration = Declaration {
        title: msg!("Causal convergent"),
        meaning: msg!("If you see a change, you also see all that came before it."),
        term: GlossaryEntry {
            id: "causal-convergent", name: msg!(context: "term", "causal convergent"), aliases: &["causal convergence"],
            definition: msg!("Causes come before their effects, and all clients agree which of two concurrent writes wins (causal+). A run is judged by this."),
        },
        tested_by: "A read of a key, if the client knew of a write to that key.",
        details: &[
            "It includes a client’s own writes and what it saw. So whatever breaks `read_your_writes` or `monotonic_reads` breaks this promise too.",
            "The store’s own order can contradict what happened before. Then a client may know of a correction and read the value that it corrects. This breaks `causal`. It breaks `read_your_writes` too only if the client has made the correction itself.",
            "A client that takes over from another one (`after`) knows of every write that the other knew of.",
            "The command `history` calls this promise `causal_convergent`.",
        ],
        source: Some("Ahamad et al., “Causal memory” (1995); for convergence, Bouajjani et al., “On verifying causal consistency” (2017)"),
        story: "the-answer-overtakes",
        harm: WRONG_ANSWER,
        harm_to_reader: Some(EFFECT_BEFORE_CAUSE),
        counted: ["read", "reads"],
        tally: "{share} broke it",
        fixes: &[
            ("pass_token", msg!("The token says which writes came before the hand-over. Only a copy that has them may answer.")),
            ("session_token", msg!("The session remembers what it has seen. Everything that happened before is earlier in the log.")),
            ("leader_reads", msg!("The leader has every write that it said “done” to, and everything that happened before.")),
            ("one_read", msg!("The leader has every write that it said “done” to. Other reads may go to any copy, so the leader gets little more work.")),
            ("confirmed_reads", msg!("A replaced leader can’t answer with old data: no majority confirms it.")),
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("backlog_first", msg!("A new leader answers only once it shows all that it has.")),
            ("followers_confirm", msg!("A follower answers only once it shows all that the leader has committed.")),
            ("sticky", msg!("One copy never goes back in time. But it can have two partitions, and each of them lags separately.")),
            ("one_partition", msg!("One log has one order, so a copy that has an effect also has its cause.")),
            ("together", msg!("One partition has one log, so a copy that has an effect also has its cause.")),
            ("lag_budget", msg!("The less a copy lags, the less can be missing there.")),
            ("quorum", msg!("A majority has the write before “done”. But another copy may answer the read.")),
            ("sync_applied", msg!("Every copy shows a write before “done”, so every later read finds it.")),
            ("remote_apply", msg!("A write waits until the copies show it. It is not enough that they have it on disk.")),
            ("visible_on_commit", msg!("Nobody sees a write that a failover could still lose.")),
            ("quorum_and_fencing", msg!("A majority has every write that was “done”, and only one leader answers.")),
            ("linearizable_leader", msg!("A confirmed leader shows everything that was “done” before.")),
            ("home_reads", msg!("Each key is read where it is written.")),
            ("causal_delivery", msg!("A copy shows an effect only after its cause. But a client that changes copies can still go back in time.")),
            ("all_to_all", msg!("Each leader sends its writes itself. But an effect can still be faster than a cause that another leader took.")),
            ("siblings", msg!("No write is dropped for another one whose writer had not seen it.")),
            ("merge", msg!("No change is dropped for another one whose writer had not seen it.")),
            ("higher_r", msg!("With W + R > N, a read finds every write that was “done”.")),
            ("higher_w", msg!("With W + R > N, a read finds every write that was “done”.")),
            ("each_region", msg!("A read in any region finds every write that was “done”.")),
            ("majorities", msg!("With W + R > N, a read finds every write that was “done”.")),
            ("write_back", msg!("Before a read answers, W copies have what it returns. With W + R > N, the next read finds it too.")),
            ("majorities_and_write_back", msg!("Before a read answers, a majority has what it returns. The next read asks at least one of these copies.")),
            ("strict_quorum", msg!("W + R > N helps only if writes and reads go to the key’s own copies.")),
            ("anti_entropy", msg!("Copies compare their data and get what is missing, even if nobody reads it. But this takes time.")),
            ("dotted", msg!("A write replaces only the versions that its writer had seen.")),
            ("flush_at_once", msg!("A write is on disk before “done”. So a crash does not lose it.")),
            ("tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")),
        ],
        search: None,
    };
}
