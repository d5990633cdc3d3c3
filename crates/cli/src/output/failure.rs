//! The report on requests that failed or stalled: what happened, the rule that stopped them, and the faults that caused it.
//!
//! A request *fails* if it is refused or times out. It *stalls* if it takes far longer than the network and the disks explain.

use replication::measure::outage::failure::{Failure, Symptom};
use replication::measure::outage::obstacle::{Need, Rule, Vacancy};
use replication::run::Run;
use serde::Serialize;
use text::language::sentences;

use crate::output::cause::Cause;
use crate::output::{Ms, Text, UNSURE};

/// The writes or the reads that one rule has stopped.
#[derive(Debug, Serialize)]
pub struct FailedRequests {
    /// `write` or `read`.
    pub operation: &'static str,
    /// The rule of the protocol that stopped them, such as `needs_majority`.
    pub rule: &'static str,
    /// The number of such requests. The fields below are about the first one.
    pub count: u32,
    /// `refused`, `timed_out`, `stalled` or `pending`.
    pub symptom: &'static str,
    /// The name of the client.
    pub client: String,
    /// When it began, in simulated time.
    pub at_us: u64,
    /// How long its client waited.
    pub waited_us: u64,
    /// What happened, and why.
    pub sentence: String,
    /// The faults that it depends on.
    pub cause: Cause,
    /// The part of `sentence` before the faults.
    #[serde(skip)]
    opening: String,
}

impl FailedRequests {
    /// `first` is the first of `count` failures, and `opening` is its explanation up to the list of faults.
    pub fn of(run: &dyn Run, first: &Failure, count: u32, opening: String, cause: Cause) -> Self {
        FailedRequests {
            operation: if first.is_write() { "write" } else { "read" },
            rule: rule_name(first.obstacle.rule),
            count,
            symptom: match first.symptom {
                Symptom::Refused => "refused",
                Symptom::TimedOut => "timed_out",
                Symptom::Stalled => "stalled",
                Symptom::Pending => "pending",
            },
            client: run.scenario().names.client(first.op.client).to_owned(),
            at_us: first.began.0,
            waited_us: first.waited_us(),
            sentence: sentences(&[&opening, &cause.sentences()]),
            cause,
            opening,
        }
    }

    /// "2 writes failed or stalled".
    pub fn headline(&self) -> String {
        let (count, operation) = (self.count, self.operation);
        match (count, self.symptom) {
            (1, "refused" | "timed_out") => format!("1 {operation} failed"),
            (1, _) => format!("1 {operation} stalled"),
            _ => format!("{count} {operation}s failed or stalled"),
        }
    }

    /// Writes the entry for a report, in the layout of a broken promise.
    pub fn write(&self, text: &mut Text) {
        text.label(UNSURE, "OUTAGE", 9);
        writeln!(text, "{}", self.headline());
        writeln!(
            text,
            "         first at {}: {}",
            Ms(self.at_us),
            self.opening
        );
        self.cause.write_faults(text);
    }
}

fn rule_name(rule: Rule) -> &'static str {
    match rule {
        Rule::Delay => "delay",
        Rule::Unreachable(_) => "unreachable",
        Rule::NotLeader { .. } => "not_leader",
        Rule::NoLeader(Vacancy::Failover) => "failover",
        Rule::NoLeader(Vacancy::NoReplica) => "no_replica",
        Rule::NoLeader(Vacancy::NoTool) => "no_failover_tool",
        Rule::NoLeader(Vacancy::NoManager) => "no_manager",
        Rule::NoLeader(Vacancy::NoMajority) => "no_election",
        Rule::NoLeader(Vacancy::NoneInSync) => "none_in_sync",
        Rule::NoLeader(Vacancy::TooFarBehind) => "too_far_behind",
        Rule::NoLeader(Vacancy::NoBootstrap) => "no_bootstrap",
        Rule::LockLost(_) => "lock_lost",
        Rule::MajorityLost(_) => "majority_lost",
        Rule::TakingOver(_) => "taking_over",
        Rule::HandingOver(_) => "handing_over",
        Rule::TooFew(Need::All, _) => "needs_all",
        Rule::TooFew(Need::Majority, _) => "needs_majority",
        Rule::TooFew(Need::Standbys, _) => "needs_standbys",
        Rule::TooFew(Need::InSync, _) => "needs_in_sync",
        Rule::TooFew(Need::Level, _) => "needs_level",
        Rule::Awaited => "awaits_replica",
        Rule::Conflict(_) => "conflict",
        Rule::PositionLost => "position_lost",
    }
}
