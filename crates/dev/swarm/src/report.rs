//! Adds up the results of many seeds.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use replication::scenario::Scenario;
use replication::scenario::fields::{self, DrawnValues, Field};
use serde_json::{Value as Json, json};

use crate::draw;
use crate::judge::SeedResults;

/// Settings, with the values that must occur: each name of a choice, each value that a declared draw lists, and some
/// that `draw` chooses by hand.
static SETTINGS: LazyLock<Vec<(&Field, Vec<Json>)>> = LazyLock::new(|| {
    let by_hand: [(&Field, Json); 7] = [
        (&fields::ACK_MIN, json!([1, 2, 3])),
        (&fields::ACK_UNCLEAN, json!([false, true])),
        (&fields::MANAGERS, json!([2, 3])),
        (&fields::LAG_UNSENT, json!([1, 2])),
        (&fields::LAG_ON_WIRE, json!([1])),
        (&fields::LAG_UNAPPLIED, json!([1])),
        (
            &fields::LEGS,
            json!(["lnkd_disk", "lnkd_ssd", "wan", "ymmr"]),
        ),
    ];
    let by_hand =
        by_hand.map(|(field, values)| (field, values.as_array().cloned().expect("a list")));
    // Other spellings of names that are drawn.
    let aliases = [
        (fields::ACK_MODE.pointer, "semi-sync"),
        (fields::ACK_MODE.pointer, "majority"),
        (fields::VERSIONS.pointer, "version_vectors"),
    ];
    let choices = fields::settings().filter(|field| !field.choices().is_empty());
    let choices = choices.map(|field| {
        let names = field.choices().iter();
        let names = names.filter(|name| !aliases.contains(&(field.pointer, name)));
        (field, names.copied().map(Json::from).collect())
    });
    let listed = fields::draws().filter(|(field, draw)| {
        field.choices().is_empty() && !matches!(draw.values, DrawnValues::Between(..))
    });
    let listed = listed.map(|(field, draw)| (*field, draw::values(field, draw)));
    choices.chain(listed).chain(by_hand).collect()
});

/// The values of those settings in a scenario, as the report names them. The default of a choice counts under the
/// kinds that have this choice.
pub fn settings_in(scenario: &Scenario) -> impl Iterator<Item = String> {
    let of_its_kind = SETTINGS
        .iter()
        .filter(|(field, _)| field.is_for(scenario.structure.kind));
    of_its_kind.filter_map(|(field, _)| {
        let written = field.raw_value(&scenario.document).cloned();
        let value = written.or_else(|| field.chosen(&scenario.document).map(Json::from))?;
        Some(named(field, &value))
    })
}

fn named(field: &Field, value: &Json) -> String {
    format!("option {} {value}", field.pointer)
}

/// What else must occur, or the swarm has not really tried it.
const MUST_OCCUR: &[&str] = &[
    "fault: crash",
    "fault: crash with its disk",
    "fault: pause",
    "fault: cut",
    "fault: cut one way",
    "fault: slow",
    "fault: message dropped",
    "fault: message held up",
    "fault: skew",
    "fault: restored from backup",
    "message lost",
    "message into a cut",
    "message to one who is down",
    "a backup that failed",
    "a crash lost what was not flushed",
    "failover",
    "a forced change of leader",
    "a planned change of leader",
    "truncation: entry discarded",
    "fell back to async",
    "back in sync",
    "a successor waited for a lease",
    "lease lost",
    "lease regained",
    "log trimmed",
    "snapshot installed",
    "standby gone",
    "follower stopped at another version's log",
    "statement evaluated again",
    "replica doubted",
    "hint kept",
    "hint handed off",
    "hint expired",
    "tombstone dropped",
    "conflict, kept: There",
    "conflict, kept: Came",
    "conflict, kept: Both",
    "conflict, kept: Merged",
    "conflict, kept: Refused",
    "replica evicted",
    "replica let back",
    "operation unknown",
    "operation refused",
    "operation: position lost",
    "replicas differ in the end, where they may",
    "violation: read_your_writes",
    "violation: monotonic_reads",
    "violation: monotonic_writes",
    "violation: writes_follow_reads",
    "violation: consistent_prefix",
    "violation: causal",
    "violation: linearizable",
    "violation: bounded_staleness",
    "violation: no_acked_write_lost",
    "violation: no_silent_overwrite",
    "violation: one_leader_at_a_time",
    "violation: convergence",
    "violation: no_stale_refill",
    "violation: writes_resume",
    "hand-over taken",
    "hand-over skipped",
    "denied: async failover loses an acknowledged write",
    "denied: reachable promotion loses a quorum-acknowledged write",
    "denied: a token through an asynchronous failover loses its position",
    "denied: a token through an asynchronous failover: one's own write is gone",
    "denied: sticky reads go backwards when the replica dies",
    "denied: fencing off splits the brain",
    "denied: a local read at a deposed leader is stale",
    "denied: a certified write is not shown everywhere at once",
    "denied: a sloppy quorum reads stale in spite of W + R > N and write_back",
    "denied: a sloppy quorum breaks read your writes in spite of W + R > N",
    "denied: W = N, R = 1 with contacted repair is not linearizable",
    "denied: W + R > N without repair is not linearizable",
    "denied: a deleted value returns once its tombstones are gone",
    "denied: if the last to arrive wins, copies stay different",
    "denied: skewed last write wins drops the later write",
];

/// How many example seeds are listed for each item.
const NAMED: usize = 3;

/// Counts over seeds. Two reports can be merged.
#[derive(Default)]
pub struct SwarmReport {
    seeds: u64,
    /// By name: how often it occurred, in how many seeds, and the first of them.
    counts: BTreeMap<String, Count>,
    wrong: BTreeMap<u64, Vec<String>>,
}

#[derive(Default)]
struct Count {
    times: u64,
    seeds: u64,
    first: Vec<u64>,
}

impl SwarmReport {
    /// Adds a seed.
    pub fn add(&mut self, seed: u64, outcomes: SeedResults) {
        self.seeds += 1;
        for (name, times) in outcomes.counts {
            self.count(name, times, seed);
        }
        for what in outcomes.denied {
            self.count(format!("denied: {what}"), 1, seed);
        }
        for what in outcomes.held_to {
            self.count(format!("held to: {what}"), 1, seed);
        }
        if !outcomes.wrong.is_empty() {
            self.wrong.insert(seed, outcomes.wrong);
        }
    }

    fn count(&mut self, name: String, times: u64, seed: u64) {
        let count = self.counts.entry(name).or_default();
        count.times += times;
        count.seeds += 1;
        count.first.push(seed);
        count.first.sort_unstable();
        count.first.truncate(NAMED);
    }

    /// Adds the seeds of another report.
    pub fn merge(&mut self, other: SwarmReport) {
        self.seeds += other.seeds;
        for (name, more) in other.counts {
            let count = self.counts.entry(name).or_default();
            count.times += more.times;
            count.seeds += more.seeds;
            count.first.extend(more.first);
            count.first.sort_unstable();
            count.first.truncate(NAMED);
        }
        self.wrong.extend(other.wrong);
    }

    /// What should have occurred, but did not.
    pub fn missing(&self) -> Vec<String> {
        let values = SETTINGS
            .iter()
            .flat_map(|(field, values)| values.iter().map(|value| named(field, value)));
        let all = MUST_OCCUR
            .iter()
            .chain(crate::variants::MUST_OCCUR)
            .chain(crate::raft::MUST_OCCUR)
            .chain(crate::surveys::MUST_OCCUR)
            .chain(crate::guarantees::MUST_OCCUR)
            .map(|name| (*name).to_owned())
            .chain(values);
        all.filter(|name| !self.counts.contains_key(name)).collect()
    }

    /// Seeds in which something was wrong.
    pub fn wrong(&self) -> &BTreeMap<u64, Vec<String>> {
        &self.wrong
    }

    /// Prints the report.
    pub fn print(&self) {
        println!("{} seeds, each run twice\n", self.seeds);
        println!("{:>10} {:>8}  what (first seeds)", "times", "seeds");
        for (name, count) in &self.counts {
            let first: Vec<String> = count.first.iter().map(u64::to_string).collect();
            println!(
                "{:>10} {:>8}  {name} ({})",
                count.times,
                count.seeds,
                first.join(", ")
            );
        }
        for name in self.missing() {
            println!("{:>10} {:>8}  {name}: never", 0, 0);
        }
        for (seed, wrong) in &self.wrong {
            println!("WRONG seed {seed}: {}", wrong.join("; "));
        }
    }
}
