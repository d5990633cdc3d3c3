//! The changes that may let failed requests succeed. Most trade a guarantee for that, so each names its price.
//!
//! `story` is the scenario with the failures. A *change* is a JSON pointer into the scenario's document, with the new value there.
//! `fields::X` declares a setting and its pointer. W, R and N are the write quorum, the read quorum and the number of replicas of a
//! key.

use serde_json::{Value as Json, json};

use crate::fixes::applications::rerouted;
use crate::fixes::computed::quorums;
use crate::measure::outage::failure::Failure;
use crate::scenario::{
    Ack, LeaderReads, Promotion, ProtocolKind, QuorumScope, ReadPolicy, Scenario, fields,
};

type Changes = Vec<(String, Json)>;

const CAN_LOSE: &str = "An acknowledged write has fewer copies, so a failover can lose it.";
const CAN_LOSE_OR_MISS: &str =
    "An acknowledged write has fewer copies. Unless W + R is above N, a read can miss it.";
const CAN_BE_STALE: &str = "A read can miss an acknowledged write.";

/// A change that may end an outage.
pub(super) struct Candidate {
    pub id: &'static str,
    /// What it gives up, as a sentence.
    pub price: &'static str,
    /// Whether it may leave an acknowledged write with a single copy.
    pub may_leave_one_copy: bool,
    /// The name and the changes for each strength of this candidate, the mildest first. A name may contain `{timeout_ms}`, which is
    /// later replaced by the timeout that the modelled database allows.
    pub levels: Vec<(String, Changes)>,
}

/// The candidates that make sense for these failures. Those that give up no guarantee come first.
pub(super) fn candidates(story: &Scenario, failures: &[Failure]) -> Vec<Candidate> {
    let (structure, settings) = (&story.structure, &story.settings);
    let writes_fail = failures.iter().any(Failure::is_write);
    let reads_fail = !failures.iter().all(Failure::is_write);
    let mut all = Vec::from_iter(more_replicas(story));
    if structure.kind == ProtocolKind::SingleLeader {
        all.extend(failover_cures(story));
    }
    if structure.has_one_log() {
        all.push(faster_failover(story));
    }
    match structure.kind {
        ProtocolKind::SingleLeader if writes_fail => all.extend(ack_cures(story)),
        ProtocolKind::MultiLeader if writes_fail && structure.has_one_log() => {
            all.push(one_writer(story));
        }
        ProtocolKind::Leaderless => all.extend(quorum_cures(story, writes_fail, reads_fail)),
        _ => {}
    }
    if let Ack::InSync { unclean: false, .. } = settings.ack {
        all.push(single(
            "unclean_election",
            "Let a replica outside the in-sync set lead",
            "The new leader may lack acknowledged writes. They are then lost.",
            vec![set(fields::ACK_UNCLEAN.pointer, true)],
        ));
    }
    if reads_fail && structure.has_one_log() {
        all.extend(read_cures(story));
    }
    all
}

fn set(pointer: &str, value: impl Into<Json>) -> (String, Json) {
    (pointer.to_owned(), value.into())
}

/// A candidate with only one level.
fn single(id: &'static str, name: &str, price: &'static str, changes: Changes) -> Candidate {
    let levels = vec![(name.to_owned(), changes)];
    Candidate {
        id,
        price,
        may_leave_one_copy: false,
        levels,
    }
}

fn more_replicas(story: &Scenario) -> Option<Candidate> {
    let level = |(count, name): (u8, &str)| (name.to_owned(), super::spares::changes(story, count));
    (!story.is_chain()).then(|| Candidate {
        id: "more_replicas",
        price: "It needs more machines.",
        may_leave_one_copy: false,
        levels: Vec::from([(1, "Add one replica"), (2, "Add two replicas")].map(level)),
    })
}

fn failover_cures(story: &Scenario) -> Vec<Candidate> {
    let (options, mut all) = (&story.settings.options, Vec::new());
    // These cures are only for systems in which failover managers, and not the replicas, choose the next leader.
    if story.structure.promotion != Promotion::Reachable {
        return all;
    }
    if options.leader_lock {
        all.push(single(
            "failsafe_mode",
            "Let the leader go on without its lock while every follower answers",
            "If one follower is unreachable too, the leader still steps down.",
            vec![set(fields::FAILSAFE_MODE.pointer, true)],
        ));
    }
    all.push(single(
        "failover_tool",
        "Let a failover tool promote a follower",
        "A failover loses the writes that no follower has, and the old leader must be fenced off.",
        vec![set(fields::FAILOVER_TOOL.pointer, true)],
    ));
    all.push(single(
        "more_managers",
        "Let three failover managers agree",
        "It needs more machines.",
        vec![set(fields::MANAGERS.pointer, 3)],
    ));
    all.push(single(
        "promote_any",
        "Promote a follower however far it is behind",
        "The failover loses all acknowledged writes that this follower lacks.",
        vec![set(fields::PROMOTION_LAG_MAX.pointer, Json::Null)],
    ));
    all
}

/// A half and a quarter of a timeout, in milliseconds.
fn shortened_ms(timeout_us: u64) -> impl Iterator<Item = u64> {
    [timeout_us / 2000, timeout_us / 4000].into_iter()
}

fn faster_failover(story: &Scenario) -> Candidate {
    let level = |ms: u64| {
        let name = "Treat a silent replica as down after {timeout_ms} ms".to_owned();
        (name, vec![set(fields::FAILURE_TIMEOUT_MS.pointer, ms)])
    };
    // With fewer than three heartbeats in a timeout, failovers come without any fault.
    let timeouts_ms = shortened_ms(story.settings.failure_timeout_us)
        .map(|ms| ms.max(3 * story.settings.heartbeat_us / 1000));
    Candidate {
        id: "faster_failover",
        price: "A short pause or a slow link can then cause a needless failover.",
        may_leave_one_copy: false,
        levels: Vec::from_iter(timeouts_ms.map(level)),
    }
}

/// The ways to let a leader wait for fewer followers, or for less long.
fn ack_cures(story: &Scenario) -> Vec<Candidate> {
    let (ack, mut all) = (story.settings.ack, Vec::new());
    // A candidate whose levels lower a number of replicas step by step, from `below - 1` to 1.
    let lower = |id, below: u8, level: &dyn Fn(u8) -> (String, Changes)| Candidate {
        id,
        price: CAN_LOSE,
        may_leave_one_copy: true,
        levels: Vec::from_iter((1..below).rev().map(level)),
    };
    let followers = |count| format!("Wait for any {count} of the followers");
    if let Ack::SemiSync { timeout_us, .. } | Ack::InSync { timeout_us, .. } = ack {
        let level = |ms: u64| {
            let name = format!("Stop waiting for a follower after {ms} ms");
            (name, vec![set(fields::ACK_TIMEOUT_MS.pointer, ms)])
        };
        all.push(Candidate {
            id: "shorter_wait",
            price: "A follower that is only slow is left behind sooner, and writes then have fewer copies.",
            may_leave_one_copy: false,
            levels: Vec::from_iter(shortened_ms(timeout_us).map(level)),
        });
    }
    match ack {
        Ack::Async => return all,
        Ack::Quorum => {}
        Ack::Sync => all.push(single(
            "quorum",
            "Wait for a majority",
            "A follower can lack an acknowledged write, so reads there can be stale.",
            vec![set(fields::ACK.pointer, json!({ "mode": "quorum" }))],
        )),
        Ack::SemiSync { k, .. } => all.push(lower("fewer_acks", k, &|count| {
            (followers(count), vec![set(fields::ACK_K.pointer, count)])
        })),
        // `first` waits for one follower until it times out, so `any` can help with the same count.
        Ack::Standbys { count, .. } => all.push(lower("fewer_acks", count + 1, &|count| {
            let when = fields::ACK_WHEN.chosen(&story.document);
            let rule = set(
                fields::ACK.pointer,
                json!({ "mode": "standbys", "when": when }),
            );
            (
                followers(count),
                vec![rule, set(fields::ACK_ANY.pointer, count)],
            )
        })),
        Ack::InSync { min, .. } => all.push(lower("lower_minimum", min, &|min| {
            let name = format!("Accept writes with an in-sync set of {min}");
            (name, vec![set(fields::ACK_MIN.pointer, min)])
        })),
    }
    let alone = match ack {
        Ack::InSync { .. } => set(fields::ACK_LEADER_ALONE.pointer, true),
        _ => set(fields::ACK.pointer, json!({ "mode": "async" })),
    };
    let mut changes = vec![alone];
    if ack == Ack::Quorum {
        changes.push(set(fields::VISIBLE.pointer, "on_append"));
    }
    all.push(Candidate {
        may_leave_one_copy: true,
        ..single("no_acks", "Wait for no follower", CAN_LOSE, changes)
    });
    all
}

fn one_writer(story: &Scenario) -> Candidate {
    let home = &story.document["regions"][0]["name"];
    let homes = story
        .names
        .keys
        .iter()
        .map(|key| (key.clone(), home.clone()));
    let mut changes = vec![set("/writes/policy", "home")];
    if home.is_string() {
        changes.push(set("/writes/homes", Json::from_iter(homes)));
    }
    single(
        "one_writer",
        "Send all writes to one replica",
        "That replica takes all writes, and distant clients wait longer.",
        [rerouted(story, &changes), changes].concat(),
    )
}

fn quorum_cures(story: &Scenario, writes_fail: bool, reads_fail: bool) -> Vec<Candidate> {
    let (settings, mut all) = (&story.settings, Vec::new());
    if story.structure.regions > 1 {
        let mut changes = Vec::new();
        if writes_fail && settings.write_quorum != QuorumScope::OwnRegion {
            changes.push(set(fields::WRITE_QUORUM.pointer, "own_region"));
        }
        if reads_fail && settings.read_quorum != QuorumScope::OwnRegion {
            changes.push(set(fields::READ_QUORUM.pointer, "own_region"));
        }
        all.push(single(
            "own_region",
            "Wait only for a majority of the client’s own region",
            "A read in another region can miss an acknowledged write.",
            changes,
        ));
    }
    let (id, what) = if writes_fail && reads_fail {
        ("lower_w+lower_r", "W and R")
    } else if writes_fail {
        ("lower_w", "W")
    } else {
        ("lower_r", "R")
    };
    let level = |size: u8| {
        let (w, r) = (writes_fail.then_some(size), reads_fail.then_some(size));
        (format!("Lower {what} to {size}"), quorums(story, w, r))
    };
    all.push(Candidate {
        id,
        price: if writes_fail {
            CAN_LOSE_OR_MISS
        } else {
            "Unless W + R is above N, a read can miss an acknowledged write."
        },
        may_leave_one_copy: writes_fail,
        levels: Vec::from_iter((1..story.structure.copies).rev().map(level)),
    });
    all.push(single(
        "sloppy_quorum",
        "Let other nodes stand in for the key’s replicas",
        CAN_BE_STALE,
        vec![set(fields::SLOPPY.pointer, "sloppy")],
    ));
    all
}

fn read_cures(story: &Scenario) -> Vec<Candidate> {
    let (settings, mut all) = (&story.settings, Vec::new());
    let local = set(fields::LEADER_READS.pointer, "local");
    if settings.leader_reads == LeaderReads::Confirmed {
        let name = "Let a replica answer reads without asking the others";
        all.push(single(
            "local_reads",
            name,
            CAN_BE_STALE,
            vec![local.clone()],
        ));
    }
    if settings.reads == ReadPolicy::Leader && story.structure.kind == ProtocolKind::SingleLeader {
        let mut changes = vec![set(fields::READ_POLICY.pointer, "any")];
        changes.extend((settings.leader_reads == LeaderReads::Confirmed).then_some(local));
        all.push(single(
            "follower_reads",
            "Read from any replica",
            CAN_BE_STALE,
            changes,
        ));
    }
    all
}
