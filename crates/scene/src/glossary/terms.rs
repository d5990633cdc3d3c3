//! The terms of the field, as this page uses them.

use replication::promise::{GlossaryEntry, PromiseId};

/// A term of the field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Term {
    /// Its address in the glossary.
    pub id: &'static str,
    /// Its name.
    pub name: &'static str,
    /// Other words for it, and other forms of it.
    pub also: &'static [&'static str],
    /// What it means, in a sentence or two.
    pub means: &'static str,
}

/// All of them, by name: those below, and the term that each promise declares.
pub const TERMS: &[Term] = &{
    let mut terms = [OTHERS[0]; OTHERS.len() + PromiseId::COUNT];
    let mut known = 0;
    while known < terms.len() {
        let term = match known.checked_sub(OTHERS.len()) {
            None => OTHERS[known],
            Some(number) => {
                let GlossaryEntry {
                    id,
                    name,
                    also,
                    means,
                    ..
                } = PromiseId::ALL[number].term();
                Term {
                    id,
                    name,
                    also,
                    means,
                }
            }
        };
        let mut place = known;
        while place > 0 && is_before(term.name.as_bytes(), terms[place - 1].name.as_bytes()) {
            terms[place] = terms[place - 1];
            place -= 1;
        }
        terms[place] = term;
        known += 1;
    }
    terms
};

const fn is_before(one: &[u8], other: &[u8]) -> bool {
    match (one, other) {
        ([a, one @ ..], [b, other @ ..]) if a.eq_ignore_ascii_case(b) => is_before(one, other),
        ([a, ..], [b, ..]) => a.to_ascii_lowercase() < b.to_ascii_lowercase(),
        _ => !other.is_empty(),
    }
}

/// The terms that are no promises.
const OTHERS: &[Term] = &[
    Term {
        id: "acknowledged",
        name: "acknowledged",
        also: &[
            "acked",
            "heard “done”",
            "hears “done”",
            "hear “done”",
            "say “done”",
            "says “done”",
            "said “done”",
        ],
        means: "The person or program that made the write has heard “done”. How safe the write is depends on how many copies had it at that moment.",
    },
    Term {
        id: "all-to-all",
        name: "all-to-all",
        also: &[],
        means: "Each leader sends its writes directly to every other leader. If one leader fails, the others still get each other’s writes. But a reply may arrive before its comment.",
    },
    Term {
        id: "anti-entropy",
        name: "anti-entropy",
        also: &[],
        means: "Replicas compare their data in the background, and send each other what is missing. This also repairs data that nobody reads.",
    },
    Term {
        id: "async",
        name: "asynchronous",
        also: &["async", "asynchronously"],
        means: "The leader says “done” as soon as it has a write itself. The followers get the write later. This is fast, but if the leader fails, an acknowledged write can be lost.",
    },
    Term {
        id: "availability",
        name: "availability",
        also: &["available"],
        means: "The share of operations that succeed, even during faults. A system that refuses some, to keep its promises, is less available.",
    },
    Term {
        id: "backup",
        name: "backup",
        also: &["backups"],
        means: "The data as it was at an earlier moment. A replica is not a backup: if somebody deletes the wrong data, the replica deletes it too.",
    },
    Term {
        id: "caught-up",
        name: "caught up",
        also: &[],
        means: "The replica has every write that the leader has at this moment. (With many leaders: every write that the others have.) The next write may be late again.",
    },
    Term {
        id: "causal",
        name: "causal consistency",
        also: &["causally consistent", "causal memory"],
        means: "Anyone who has seen a write also sees what its writer had read or written before it, or something newer. Two clients may see concurrent writes in different orders.",
    },
    Term {
        id: "certification",
        name: "certification",
        also: &["certified", "certify"],
        means: "All nodes put all writes into one order before they say “done”. If two nodes write to the same row and neither knows of the other’s write, the earlier one in that order is kept, and the later one refused.",
    },
    Term {
        id: "client",
        name: "client",
        also: &["clients"],
        means: "A person or a program that asks the database to read or write.",
    },
    Term {
        id: "clock-skew",
        name: "clock skew",
        also: &["skewed clock", "skewed clocks", "skew"],
        means: "The clocks of two machines show different times at the same moment. If the later timestamp wins, the machine with the fast clock wins too often.",
    },
    Term {
        id: "commit-index",
        name: "commit index",
        also: &[],
        means: "A place in the log. A majority has everything up to here on disk. If one of these replicas leads next, nothing up to here is lost.",
    },
    Term {
        id: "conflict",
        name: "conflict",
        also: &["conflicts", "concurrent writes"],
        means: "Two writes to one key, made by writers who had not seen each other’s write. A rule can drop one, a merge can keep both changes, or the application gets both and decides.",
    },
    Term {
        id: "coordinator",
        name: "coordinator",
        also: &["coordinators"],
        means: "Without a leader, the coordinator takes an operation from a client, sends it to the replicas, and counts their answers. It is a proxy, or one of the replicas.",
    },
    Term {
        id: "durability",
        name: "durability",
        also: &["durable"],
        means: "Acknowledged writes survive crashes. One disk is enough for a restart. If that disk is lost, only copies on other machines help.",
    },
    Term {
        id: "epoch",
        name: "epoch",
        also: &["epochs"],
        means: "A number that grows with each new leader. It shows whether a message comes from an old leader or from the new one. Other names are term, timeline and generation.",
    },
    Term {
        id: "failover",
        name: "failover",
        also: &["failovers"],
        means: "A leader is considered down, and a replica takes its place. Writes that the old leader had not sent yet are missing from then on.",
    },
    Term {
        id: "failover-manager",
        name: "failover manager",
        also: &["failover managers"],
        means: "A program beside the replicas. It watches the leader, and promotes a follower if it can’t reach the leader. If there are several, more than half of them must agree. So a manager that is cut off promotes nobody. Redis Sentinel works like this.",
    },
    Term {
        id: "fencing",
        name: "fencing",
        also: &["fenced"],
        means: "Fencing stops a replaced leader from saying “done”. Its lease runs out, or the others refuse messages with an old epoch.",
    },
    Term {
        id: "follower",
        name: "follower",
        also: &["followers"],
        means: "A replica that takes no writes from clients. It receives the leader’s log and applies it in the same order, a little later. Other names are replica, secondary and standby.",
    },
    Term {
        id: "heartbeat",
        name: "heartbeat",
        also: &["heartbeats"],
        means: "A message that only says “I am here”. If none arrives for some time, the sender is considered down, even if it is only slow or cut off.",
    },
    Term {
        id: "hint",
        name: "hinted handoff",
        also: &["hint", "hints"],
        means: "If a replica can’t be reached, another node keeps the write for it as a hint, and hands it over later. Until then, reads from the key’s own replicas may miss it. In Dynamo’s sloppy quorum, a hint counts towards W. In Cassandra, only at the level ANY.",
    },
    Term {
        id: "home-region",
        name: "home region",
        also: &["home leader"],
        means: "The region whose leader takes all writes to a key. They can’t conflict while all clients reach it. But the way there may be long.",
    },
    Term {
        id: "idempotency-key",
        name: "idempotency key",
        also: &["idempotency keys"],
        means: "A name that a client gives to an operation, and sends again if it tries again. The store recognises the name, and does the operation only once.",
    },
    Term {
        id: "in-sync",
        name: "in-sync set",
        also: &["in-sync replicas", "in-sync"],
        means: "The replicas that the leader waits for before it says “done”. A replica that falls behind leaves the set, and returns once it has caught up. Normally, only a member becomes the next leader. Kafka’s name for it is ISR.",
    },
    Term {
        id: "jitter",
        name: "jitter",
        also: &[],
        means: "How much delays differ. If the jitter is 3, the slowest of 100 delays is 3 times as long as the middle one (p99 ÷ p50).",
    },
    Term {
        id: "last-write-wins",
        name: "last write wins",
        also: &["last-write-wins", "LWW"],
        means: "If two writes conflict, the one with the later timestamp stays. The other one is dropped, and nobody is told. The clocks decide which one is later.",
    },
    Term {
        id: "latency",
        name: "latency",
        also: &["latencies"],
        means: "How long a client waits for its answer.",
    },
    Term {
        id: "leader",
        name: "leader",
        also: &["leaders"],
        means: "The replica that takes writes, puts them in order in its log, and sends the log to its followers. Other names are primary and master.",
    },
    Term {
        id: "leaderless",
        name: "leaderless",
        also: &["no-leader"],
        means: "Any replica takes writes. Each write goes to several replicas, and so does each read. If the two groups overlap, the read finds the write.",
    },
    Term {
        id: "lease",
        name: "lease",
        also: &["leases"],
        means: "A right that ends after a fixed time, for example the right to lead. It ends even if its holder can’t be reached. But clocks must run equally fast.",
    },
    Term {
        id: "log",
        name: "log",
        also: &["logs"],
        means: "The list of all writes, in the leader’s order. Each entry has a number, and the epoch of its leader.",
    },
    Term {
        id: "merge",
        name: "merge",
        also: &["merged", "merges", "CRDT"],
        means: "A rule that joins two conflicting values and loses neither change, for example by adding both changes of a counter. A CRDT is a data type with a fixed rule for conflicts, so all replicas end up equal. Some of these rules merge, others drop a write.",
    },
    Term {
        id: "n",
        name: "N",
        also: &["copies N"],
        means: "The number of replicas that keep a key.",
    },
    Term {
        id: "percentile",
        name: "p50 and p99",
        also: &["p50 · p99", "p99", "p50"],
        means: "Half of all operations took at most p50, and 99 of 100 took at most p99. If there are few operations, p99 is the slowest one.",
    },
    Term {
        id: "partition-data",
        name: "partition",
        also: &["partitions", "shard", "shards"],
        means: "A part of the keys with its own log. Each log is copied at its own pace. (People also say “partition” if a network is cut in two. This page calls that a cut.)",
    },
    Term {
        id: "point-in-time",
        name: "point-in-time restore",
        also: &["point-in-time recovery"],
        means: "A backup, and the log since then. The log is applied up to a chosen moment, for example just before a mistake.",
    },
    Term {
        id: "promotion",
        name: "promotion",
        also: &["promoted", "promotes"],
        means: "A replica becomes the leader. Either a majority votes for it, or a failover manager appoints a replica that it can reach.",
    },
    Term {
        id: "proxy",
        name: "proxy",
        also: &["proxies"],
        means: "Without a leader, clients talk to the proxy. It coordinates each operation: it asks the replicas and counts their answers. In other systems, a replica or the client library does this.",
    },
    Term {
        id: "quorum",
        name: "quorum",
        also: &["quorums", "majority"],
        means: "How many replicas have to answer. Often it is a majority: more than half. Then any two such groups share a replica, and that one knows the last write.",
    },
    Term {
        id: "r",
        name: "R",
        also: &["read quorum R", "read quorum"],
        means: "The number of replicas that have to answer a read. If W + R > N, at least one of them has the latest write that is done.",
    },
    Term {
        id: "read-repair",
        name: "read repair",
        also: &["repair"],
        means: "If a read gets old and new values, it sends the new value to the replicas that miss it, before or after it answers.",
    },
    Term {
        id: "recovery-point",
        name: "recovery point",
        also: &["RPO"],
        means: "How much data a failure can cost, as a time. If it is 5 s, the writes of the last 5 s may be lost.",
    },
    Term {
        id: "recovery-time",
        name: "recovery time",
        also: &["RTO"],
        means: "How long it takes after a failure until operations succeed again.",
    },
    Term {
        id: "region",
        name: "region",
        also: &["regions"],
        means: "A place where machines are close together. Messages between regions take longer, because of the distance.",
    },
    Term {
        id: "regional-quorum",
        name: "regional quorum",
        also: &["LOCAL_QUORUM", "EACH_QUORUM"],
        means: "A majority of the copies in one region, or in each region, instead of any W or R copies. A quorum in one region is fast, and works while other regions can’t be reached. But another region may not have the write yet.",
    },
    Term {
        id: "replica",
        name: "replica",
        also: &["replicas", "copies", "copy"],
        means: "A machine that holds a copy of the data.",
    },
    Term {
        id: "replication-lag",
        name: "replication lag",
        also: &["lag", "lags"],
        means: "How far a replica is behind its leader: in writes, or in time. Some of the missing writes may wait at the leader, some are on their way, and some are on the replica’s disk but not applied yet.",
    },
    Term {
        id: "seed",
        name: "seed",
        also: &[],
        means: "All chance in a run comes from this number. The same scenario with the same seed gives exactly the same run.",
    },
    Term {
        id: "semi-sync",
        name: "semi-synchronous",
        also: &["semi-sync"],
        means: "The leader says “done” when at least one follower has the write too. If no follower answers for a while, MySQL goes on asynchronously. So the promise can end just when you need it.",
    },
    Term {
        id: "session-token",
        name: "session token",
        also: &["token", "tokens"],
        means: "It says how far in the log a client has written or read. The client sends it with each read. A replica that is not there yet waits, or sends the read on.",
    },
    Term {
        id: "siblings",
        name: "siblings",
        also: &["sibling"],
        means: "Conflicting values that are both kept until the application decides.",
    },
    Term {
        id: "sloppy-quorum",
        name: "sloppy quorum",
        also: &["sloppy quorums", "sloppy"],
        means: "If a key’s own replicas can’t be reached, other nodes may take the write. So writes go on, but a read can miss one, even if W + R > N.",
    },
    Term {
        id: "snapshot",
        name: "snapshot",
        also: &["snapshots"],
        means: "All data up to one position of the log. A replica gets it if it needs log entries that its leader no longer has.",
    },
    Term {
        id: "split-brain",
        name: "split brain",
        also: &["split-brain"],
        means: "Two leaders take writes, but only one should. So their data differs. Some systems end this by themselves when the two can talk again. With others, somebody has to stop one leader. Then the writes of one are discarded, or people merge them by hand.",
    },
    Term {
        id: "stale",
        name: "stale",
        also: &["staleness", "stale reads", "stale read"],
        means: "Older than the newest write that had been acknowledged when the read began.",
    },
    Term {
        id: "standby",
        name: "standby",
        also: &["standbys"],
        means: "PostgreSQL’s word for a follower. A synchronous standby is one that the leader waits for.",
    },
    Term {
        id: "sticky",
        name: "sticky reads",
        also: &["sticky"],
        means: "A client always reads from the same replica, as long as that replica answers. There it never goes back in time. On another replica, it may.",
    },
    Term {
        id: "sync",
        name: "synchronous",
        also: &["synchronously"],
        means: "The leader says “done” only when all followers have the write too. One slow follower makes every write slow, and a dead one stops all writes.",
    },
    Term {
        id: "tombstone",
        name: "tombstone",
        also: &["tombstones"],
        means: "A mark that says that a value was deleted. It keeps an older copy of the value from coming back. Most systems drop it after some time, because it takes up space.",
    },
    Term {
        id: "truncation",
        name: "truncation",
        also: &["truncated", "truncates", "discarded"],
        means: "A replaced leader deletes the log entries that the new leader never had, even acknowledged ones. Only then can it follow the new leader.",
    },
    Term {
        id: "unknown-outcome",
        name: "unknown outcome",
        also: &["unknown outcomes"],
        means: "No answer came in time. Perhaps the write happened, or still will, or never will. If the client tries again, it may happen twice.",
    },
    Term {
        id: "version-vector",
        name: "version vector",
        also: &["version vectors"],
        means: "Counters beside a value: how many writes of each writer it includes. They show without a clock if one value is based on the other, or if the two conflict.",
    },
    Term {
        id: "w",
        name: "W",
        also: &["write quorum W", "write quorum"],
        means: "The number of replicas that must have a write before its client hears “done”.",
    },
    Term {
        id: "write-ahead-log",
        name: "write-ahead log",
        also: &["WAL"],
        means: "A database notes each change here before it changes its data, so a crash can’t leave half a change. PostgreSQL sends this log to its followers. Only software with the same storage format can use it. Other systems send the changed rows.",
    },
    Term {
        id: "write-back",
        name: "write-back",
        also: &["write_back"],
        means: "Before a read answers, it stores the newest value on a quorum. So no later read returns an older value.",
    },
];
