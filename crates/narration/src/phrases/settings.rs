//! Help texts for replication settings: quorums, acknowledgement modes and read policies.
//!
//! `explain_…` functions return sentences, and `…_name` functions return short phrases.
//! N is the number of copies (replicas) of a key. A write waits for W of them, and a read for R. A *sloppy* quorum lets other
//! nodes stand in for copies that are down. `tr!` translates and formats a text, and `trn!` also picks its singular or plural.

use replication::scenario::{
    Ack, AckWhen, LeaderReads, ProtocolKind, QuorumScope, ReadPolicy, Settings, Structure,
};
use text::language::sentences;
use text::{tr, trn};

use crate::phrases::with_leading_space;
use crate::quantity::duration;

/// Explains the quorum sizes W and R for N copies. The text is empty unless the protocol is leaderless.
pub fn explain_quorums(settings: &Settings, structure: &Structure) -> String {
    if structure.kind != ProtocolKind::Leaderless {
        return String::new();
    }
    if (settings.write_quorum, settings.read_quorum) != (QuorumScope::All, QuorumScope::All) {
        return explain_regional_quorums(settings, structure);
    }
    let (w, r, n) = (settings.w, settings.r, structure.copies);
    let sum = w + r;
    let overlap = if sum > n && settings.sloppy {
        tr!(
            "W + R = {sum} > N = {n}: while all copies are up, every read asks at least one copy that has the last acknowledged write."
        )
    } else if sum > n {
        tr!(
            "W + R = {sum} > N = {n}: every read asks at least one copy that has the last acknowledged write."
        )
    } else {
        tr!(
            "W + R = {sum} ≤ N = {n}: a read can miss the last acknowledged write, because all copies that answer may be old."
        )
    };
    let durability = match w {
        0 | 1 => {
            tr!("But with W = 1, only one disk may have the write. If that disk fails, the write is lost.")
                .to_owned()
        }
        _ => tr!(
            "W also decides how safe a write is: it survives the loss of W − 1 = {disks}.",
            disks = trn!(w - 1, "{count} disk", "{count} disks", count = w - 1)
        ),
    };
    let availability = if w == n && r == n {
        tr!("One copy that is down stops both writes and reads.")
    } else if w == n {
        tr!("One copy that is down stops all writes.")
    } else if r == n {
        tr!("One copy that is down stops all reads.")
    } else {
        ""
    };
    let mut parts = vec![overlap, durability, availability.to_owned()];
    if settings.sloppy {
        parts.push(tr!(
            "The quorum is sloppy. If a copy is down, another node keeps a hint for it for up to {time}, and the hint counts towards W. So a read can miss the write although W + R > N.",
            time = duration(settings.hint_expires_us)
        ));
    }
    sentences(&parts)
}

/// Names the replicas whose answers a leaderless request waits for. `count` is W or R.
pub fn quorum_scope_name(scope: QuorumScope, count: u8) -> String {
    match scope {
        QuorumScope::All => trn!(count, "any copy", "any {count} copies"),
        QuorumScope::OwnRegion => {
            tr!("a majority of the copies in the coordinator’s own region").to_owned()
        }
        QuorumScope::EachRegion => tr!("a majority of the copies in each region").to_owned(),
    }
}

fn explain_regional_quorums(settings: &Settings, structure: &Structure) -> String {
    let write_copies = quorum_scope_name(settings.write_quorum, settings.w);
    let read_copies = quorum_scope_name(settings.read_quorum, settings.r);
    let sentence = if settings.quorums_overlap(structure) {
        tr!("So every read asks at least one copy that has the last acknowledged write.")
    } else {
        tr!("So a read can miss the last acknowledged write, if that was made in another region.")
    };
    let needs_each_region =
        [settings.write_quorum, settings.read_quorum].contains(&QuorumScope::EachRegion);
    let next_sentence = if needs_each_region {
        with_leading_space(tr!(
            "While a region can’t be reached, requests that need it fail."
        ))
    } else {
        String::new()
    };
    tr!("A write waits for {write_copies}, and a read for {read_copies}. {sentence}{next_sentence}")
}

/// Explains at which point a follower acknowledges a write.
pub fn explain_ack_when(when: AckWhen) -> &'static str {
    match when {
        AckWhen::Received => {
            tr!(
                "A follower acknowledges a write before it is flushed to disk, as with PostgreSQL’s remote_write. If the machine crashes, the write can be lost there."
            )
        }
        AckWhen::Persisted => {
            tr!(
                "A follower acknowledges a write when it is on disk. Reads there may not show it yet."
            )
        }
        AckWhen::Applied => {
            tr!(
                "A follower acknowledges a write when its reads show it, as with PostgreSQL’s remote_apply."
            )
        }
    }
}

/// Explains what a leader checks before it answers a read.
pub fn explain_leader_reads(reads: LeaderReads) -> &'static str {
    match reads {
        LeaderReads::Local => {
            tr!(
                "The leader answers without asking anybody. If it was replaced and does not know that yet, it returns old values."
            )
        }
        LeaderReads::Lease => {
            tr!(
                "The leader answers only while it has a lease from a majority. This is safe if the clocks are right."
            )
        }
        LeaderReads::Confirmed => {
            tr!(
                "Before each answer, a majority confirms that the leader still leads. That takes a round trip. If writes and elections need a majority too, the answer is never stale, as long as no disk is lost."
            )
        }
    }
}

/// Explains a single leader's acknowledgement mode.
pub fn explain_ack(ack: Ack, structure: &Structure) -> String {
    let followers = u64::from(structure.nodes.saturating_sub(1));
    let nodes = structure.nodes;
    match ack {
        Ack::Async => tr!("Only the leader has the write on its disk. That is fast, but if the leader fails before a follower has the write, an acknowledged write is lost.")
            .to_owned(),
        Ack::SemiSync { k, timeout_us } => tr!(
            "The leader and at least {followers} have the write on their disks. If that takes longer than {time}, the leader falls back to async until enough followers have caught up, as in MySQL. PostgreSQL does not fall back: it goes on waiting.",
            followers = count_followers(k),
            time = duration(timeout_us)
        ),
        Ack::Sync => match followers {
            0 => tr!("There is no follower to wait for: only the leader has the write.").to_owned(),
            1 => tr!("The leader and its only follower have the write on their disks. While the follower is down, no write is acknowledged.")
                .to_owned(),
            _ => {
                let all = match followers {
                    2 => tr!(context: "before “followers”", "both").to_owned(),
                    _ => trn!(context: "before “followers”", followers, "all {followers}", "all {followers}"),
                };
                tr!("The leader and {all} followers have the write on their disks. One dead follower stops all writes.")
            }
        },
        Ack::Quorum if followers == 0 => tr!("There is no follower to ask: only the leader has the write.").to_owned(),
        Ack::Quorum => {
            let majority = structure.majority();
            let spare = u64::from(nodes) - majority as u64;
            let survives = match spare {
                0 => tr!("While any of them is down, no write is acknowledged.").to_owned(),
                _ => trn!(
                    spare,
                    "Writes go on while {nodes_are} down. A leader elected by a majority has every acknowledged write, as long as no disk is lost.",
                    "Writes go on while {nodes_are} down. A leader elected by a majority has every acknowledged write, as long as no disk is lost.",
                    nodes_are = trn!(context: "in “while … down”", spare, "one node is", "up to {spare} nodes are")
                ),
            };
            trn!(
                nodes,
                "A majority has the write on disk: {majority} of {nodes} nodes, including the leader. {sentence}",
                "A majority has the write on disk: {majority} of {nodes} nodes, including the leader. {sentence}",
                sentence = survives
            )
        }
        Ack::Standbys { count: k, first, .. } => {
            let others_have_it = if first {
trn!(
                    k,
                    "the first connected standby on the list has it",
                    "the first {k} connected standbys on the list have it"
                )
} else {
trn!(
                    k,
                    "any one of the standbys on the list has it",
                    "any {k} of the standbys on the list have it"
                )
};
            tr!(
                "The leader has the write on its disk, and {others_have_it}, as in PostgreSQL’s synchronous_standby_names. It never falls back: if too few standbys are connected, no write is acknowledged. (In PostgreSQL the wait also ends if the query is cancelled or the primary restarts, and the write stays.)"
            )
        }
        Ack::InSync { min, timeout_us, unclean } => tr!(
            "Every member of the in-sync set has the write. A replica leaves the set if it is silent, or if it misses a write for {time}. It returns once it has caught up. With fewer than {members}, the leader refuses writes. {sentence}",
            time = duration(timeout_us),
            members = trn!(min, "{min} member", "{min} members"),
            sentence = if unclean {
tr!("If no member can be reached, another replica may lead, and acknowledged writes can be lost.")
} else {
tr!("Only members may lead, so no failover loses an acknowledged write.")
}
        ),
    }
}

fn count_followers(count: u8) -> String {
    trn!(count, "{count} follower", "{count} followers")
}

/// Explains a read policy.
pub fn explain_read_policy(policy: ReadPolicy, kind: ProtocolKind) -> String {
    use ProtocolKind::{Leaderless, MultiLeader, SingleLeader};
    let text = match (policy, kind) {
        (ReadPolicy::Leader, SingleLeader) => {
            tr!(
                "Every read goes to the leader. It returns the newest write that it may show, unless it was replaced and does not know that yet."
            )
        }
        (ReadPolicy::Leader, MultiLeader) => {
            tr!(
                "Every read goes to the leader of the client’s own region. Writes of other leaders may not have arrived yet."
            )
        }
        (ReadPolicy::Any, SingleLeader) => {
            tr!(
                "Each read goes to a random replica, which may be the leader. Followers lag. So clients may miss their own writes, and may go back in time."
            )
        }
        (ReadPolicy::Any, MultiLeader) => {
            tr!(
                "Each read goes to a random replica in any region. So clients may miss their own writes, and may go back in time."
            )
        }
        (ReadPolicy::Sticky, MultiLeader) => {
            return sentences(&[
                tr!("Each client reads and writes at one leader until that stops answering."),
                tr!("So it sees its own writes, but may miss those of others."),
                tr!("A client that only reads stays with any one replica."),
            ]);
        }
        (ReadPolicy::Sticky, SingleLeader) => {
            tr!(
                "Each client reads from one replica until that stops answering. The replica may be behind, so clients may miss their own writes. But they don’t go back in time, unless a failover discards what they saw."
            )
        }
        (ReadPolicy::Nearest, SingleLeader | MultiLeader) => {
            tr!(
                "Each read goes to the nearest replica, until that stops answering. That is fast, but the replica may be behind, so clients may miss their own writes."
            )
        }
        (ReadPolicy::LeaderAfterWrite { window_us }, SingleLeader | MultiLeader) => {
            return tr!(
                "For {time} after its own write, a client reads from the leader, and otherwise from any replica. So it sees its own writes if followers lag less than that. Other clients’ writes may be missing.",
                time = duration(window_us)
            );
        }
        (ReadPolicy::SessionToken { wait_us }, SingleLeader | MultiLeader) => {
            return tr!(
                "Each client has a token: the last entry that it wrote or saw. A replica answers only if its log reaches that entry. It waits up to {time} for the entry, and then the leader is asked.",
                time = duration(wait_us)
            );
        }
        (
            ReadPolicy::LagBudget {
                report_us,
                evict_us,
                return_us,
            },
            SingleLeader | MultiLeader,
        ) => {
            return tr!(
                "Replicas report their lag every {time}. A read goes to a replica whose lag is within the read’s budget, or else to the leader. Nobody reads from a replica that is more than {much_time} behind, until it is below {less_time} again.",
                time = duration(report_us),
                much_time = duration(evict_us),
                less_time = duration(return_us)
            );
        }
        (ReadPolicy::Sticky, Leaderless) => {
            tr!(
                "Each client uses one coordinator until that stops answering. The quorum setting decides which copies must answer."
            )
        }
        (ReadPolicy::Nearest, Leaderless) => {
            tr!(
                "Each client goes to the nearest coordinator. The quorum setting decides which copies must answer."
            )
        }
        (_, Leaderless) => {
            tr!(
                "Each request goes to a random coordinator. The quorum setting decides which copies must answer."
            )
        }
    };
    text.to_owned()
}

/// Names the replicas that a write waits for: "the leader alone", "a majority".
pub fn ack_name(ack: Ack) -> String {
    match ack {
        Ack::Async => tr!("the leader alone").to_owned(),
        Ack::SemiSync { k, .. } => {
            tr!("the leader and {followers}", followers = count_followers(k))
        }
        Ack::Sync => tr!("every follower").to_owned(),
        Ack::Quorum => tr!("a majority").to_owned(),
        Ack::Standbys { count, first, .. } => {
            if first {
                trn!(
                    count,
                    "the leader and the first {count} of its standbys",
                    "the leader and the first {count} of its standbys"
                )
            } else {
                trn!(
                    count,
                    "the leader and any {count} of its standbys",
                    "the leader and any {count} of its standbys"
                )
            }
        }
        Ack::InSync { min, .. } => tr!("every member of the in-sync set, at least {min}"),
    }
}

/// Names the replicas that reads go to: "the leader", "any replica".
pub fn read_policy_name(policy: ReadPolicy) -> &'static str {
    match policy {
        ReadPolicy::Leader => tr!("the leader"),
        ReadPolicy::Any => tr!("any replica"),
        ReadPolicy::Sticky => tr!("the same replica each time, for each client"),
        ReadPolicy::Nearest => tr!("the nearest replica"),
        ReadPolicy::LeaderAfterWrite { .. } => {
            tr!("the leader after one’s own write, else to any replica")
        }
        ReadPolicy::SessionToken { .. } => tr!("any replica that has reached the token’s position"),
        ReadPolicy::LagBudget { .. } => tr!("any replica within the budget"),
    }
}
