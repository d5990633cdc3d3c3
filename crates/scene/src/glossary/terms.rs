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
        id: "ack-mode",
        name: "acknowledgement mode",
        also: &["write concern", "synchronous_commit"],
        means: "The rule for how many replicas must have a write before its client hears “done”. MongoDB calls it write concern, and Kafka calls it acks.",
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
        id: "base",
        name: "BASE semantics",
        also: &["soft state"],
        means: "Basically available, soft state, eventually consistent: a name for systems that keep answering during faults, and may give old values for that.",
    },
    Term {
        id: "byzantine",
        name: "Byzantine fault",
        also: &["BFT", "PBFT"],
        means: "A node lies, or sends nonsense. Tolerating f such nodes takes 3f + 1 nodes. Here, nodes crash, pause and are cut off, but never lie.",
    },
    Term {
        id: "cap",
        name: "CAP theorem",
        also: &["Brewer’s theorem", "partition tolerance"],
        means: "While the network is cut, a system must choose. If both sides answer every request, it is not linearizable (AP). If it stays linearizable, some requests wait or fail (CP).",
    },
    Term {
        id: "cascading",
        name: "cascading replication",
        also: &[],
        means: "A follower passes the log on to other followers. The leader has less to send, but each step adds lag. It is not simulated here.",
    },
    Term {
        id: "catch-up",
        name: "catch-up recovery",
        also: &[],
        means: "A follower comes back after a crash or a cut. It knows its place in the log, and gets everything after that from the leader.",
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
        id: "causal-delivery",
        name: "causal delivery",
        also: &["causal broadcast", "COPS"],
        means: "A replica holds a write back until it has all writes that this one depends on. So nobody sees an effect before its cause there.",
    },
    Term {
        id: "certification",
        name: "certification",
        also: &["certified", "certify"],
        means: "All nodes put all writes into one order before they say “done”. If two nodes write to the same row and neither knows of the other’s write, the earlier one in that order is kept, and the later one refused. Galera works like this.",
    },
    Term {
        id: "chain",
        name: "chain replication",
        also: &["CRAQ"],
        means: "The replicas form a line. A write enters at the head, and is done when it reaches the tail. The tail answers the reads.",
    },
    Term {
        id: "cdc",
        name: "change data capture",
        also: &["CDC", "change stream"],
        means: "Another system, such as a search index or a cache, reads the database’s log of changed rows. It is late, as a follower is.",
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
        id: "cas",
        name: "compare-and-set",
        also: &[
            "compare-and-swap",
            "conditional write",
            "lightweight transaction",
        ],
        means: "A write that happens only if the value is still the one that the client expects. With several replicas, it needs one leader or consensus.",
    },
    Term {
        id: "conflict",
        name: "conflict",
        also: &["conflicts", "concurrent writes"],
        means: "Two writes to one key, made by writers who had not seen each other’s write. A rule can drop one, a merge can keep both changes, or the application gets both and decides.",
    },
    Term {
        id: "consensus",
        name: "consensus",
        also: &["Paxos", "Multi-Paxos", "Zab", "Viewstamped Replication"],
        means: "Nodes agree on one value, or on one log, and never take it back. It works while a majority can talk. Raft, Paxos and ZooKeeper’s Zab are such protocols. Of these, only Raft is close to what runs here.",
    },
    Term {
        id: "consistency-model",
        name: "consistency model",
        also: &[
            "consistency level",
            "tunable consistency",
            "client-centric consistency",
            "data-centric consistency",
        ],
        means: "A promise about which values a read may return. Stronger models allow fewer surprises, and cost more waiting. In some systems, each request chooses its own level.",
    },
    Term {
        id: "consistent-hashing",
        name: "consistent hashing",
        also: &["hash ring", "preference list", "virtual nodes"],
        means: "Keys and nodes have places on a circle, and a key belongs to the next N nodes. If a node joins or leaves, only few keys move.",
    },
    Term {
        id: "coordinator",
        name: "coordinator",
        also: &["coordinators"],
        means: "Without a leader, the coordinator takes an operation from a client, sends it to the replicas, and counts their answers. It is a proxy, or one of the replicas.",
    },
    Term {
        id: "cross-device",
        name: "cross-device consistency",
        also: &[],
        means: "Read your writes for a person with several devices. The laptop does not know what the phone has written, so a session token has to be kept in one place for both. It is not simulated here.",
    },
    Term {
        id: "delayed-replica",
        name: "delayed replica",
        also: &[],
        means: "A follower that applies the log late on purpose, for example by an hour. After a mistake, it still has the old data for that long.",
    },
    Term {
        id: "dual-writes",
        name: "dual writes",
        also: &[],
        means: "An application writes to two stores by itself. One write may fail, or the stores may get two writes in different orders. Then they differ, and nothing repairs them.",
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
        id: "eventual",
        name: "eventual consistency",
        also: &[
            "eventually consistent",
            "weak consistency",
            "optimistic replication",
            "lazy replication",
        ],
        means: "If writes stop and messages arrive, all replicas end up with the same data. It does not say when. Until then, a read may return any older value.",
    },
    Term {
        id: "exactly-once",
        name: "exactly once",
        also: &["at least once"],
        means: "A client that tries again until it hears “done” gets at least once. If the store also recognises repeats, by an idempotency key, the operation takes effect exactly once.",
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
        id: "failure-detector",
        name: "failure detector",
        also: &["failure detection", "phi accrual"],
        means: "It considers a node down if nothing comes from it until a timeout. A short timeout mistakes slow nodes for dead ones. A long one makes each outage longer.",
    },
    Term {
        id: "failure-model",
        name: "failure model",
        also: &["crash-stop", "fail-stop", "crash-recovery"],
        means: "The faults that a protocol expects. With crash-stop, a node that fails never returns. With crash-recovery, as here, it may return with what is on its disk.",
    },
    Term {
        id: "fault-tolerance",
        name: "fault tolerance",
        also: &["fault-tolerant", "high availability"],
        means: "A system goes on working although some of its parts fail. With majorities, 2f + 1 replicas tolerate f crashes.",
    },
    Term {
        id: "fencing",
        name: "fencing",
        also: &["fenced"],
        means: "Fencing stops a replaced leader from saying “done”. Its lease runs out, or the others refuse messages with an old epoch.",
    },
    Term {
        id: "fencing-token",
        name: "fencing token",
        also: &[],
        means: "A number that grows with each new holder of a lease or a lock. The store refuses requests with an older number. A leader’s epoch is such a number.",
    },
    Term {
        id: "flp",
        name: "FLP impossibility",
        also: &[],
        means: "If messages may take any time and one node may crash, no deterministic protocol for consensus always finishes. Real systems use timeouts, and finish when the network is calm.",
    },
    Term {
        id: "follower",
        name: "follower",
        also: &["followers"],
        means: "A replica that takes no writes from clients. It receives the leader’s log and applies it in the same order, a little later. Other names are replica, secondary and standby.",
    },
    Term {
        id: "fsync",
        name: "fsync",
        also: &[],
        means: "The call that makes the operating system put written data on the disk. Before that, a power failure loses the data.",
    },
    Term {
        id: "geo-replication",
        name: "geo-replication",
        also: &["geo-distributed", "replica placement"],
        means: "Keeping copies in several regions. They are near their users, and survive the loss of a region. But a write either waits for a distant copy, or reaches it late.",
    },
    Term {
        id: "gossip",
        name: "gossip",
        also: &["epidemic protocol", "rumor spreading"],
        means: "Each node tells its news to a few random others, again and again. So news reaches all nodes without a leader. Systems use it for anti-entropy, and to learn which nodes are up.",
    },
    Term {
        id: "group-communication",
        name: "group communication",
        also: &["view synchrony", "virtual synchrony", "reliable multicast"],
        means: "A service that delivers messages to all members of a group, and tells them who is in it. With view synchrony, all members that go on have the same messages when the group changes.",
    },
    Term {
        id: "happens-before",
        name: "happens-before",
        also: &[
            "happened-before",
            "causality",
            "causal order",
            "causal dependency",
        ],
        means: "One write happens before another if the second writer knew of it, directly or through others. If neither knew of the other, the two are concurrent, whatever the clocks say.",
    },
    Term {
        id: "heartbeat",
        name: "heartbeat",
        also: &["heartbeats"],
        means: "A message that only says “I am here”. If none arrives for some time, the sender is considered down, even if it is only slow or cut off.",
    },
    Term {
        id: "hedged",
        name: "hedged request",
        also: &["speculative retry"],
        means: "If an answer takes long, the client also asks another replica, and takes the first answer. This shortens the slowest reads.",
    },
    Term {
        id: "high-water-mark",
        name: "high-water mark",
        also: &["high watermark"],
        means: "Kafka’s name for the place in the log that all in-sync replicas have reached. Readers see nothing beyond it.",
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
        means: "If two writes conflict, the one with the later timestamp stays. The other one is dropped, and nobody is told. The clocks decide which one is later. An older name is the Thomas write rule.",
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
        id: "leader-election",
        name: "leader election",
        also: &["view change"],
        means: "The replicas choose a new leader by votes. Each votes once in an epoch, and only for a replica whose log is at least as new as its own. The winner needs a majority.",
    },
    Term {
        id: "leaderless",
        name: "leaderless",
        also: &["no-leader", "Dynamo-style"],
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
        id: "logical-clock",
        name: "logical clock",
        also: &[
            "Lamport clock",
            "Lamport timestamp",
            "hybrid logical clock",
            "HLC",
        ],
        means: "A counter that grows with each event, and jumps past every number that a node receives. So a cause has a lower number than its effect. A hybrid logical clock also stays close to real time.",
    },
    Term {
        id: "logical-replication",
        name: "logical replication",
        also: &["row-based replication", "logical log", "binlog"],
        means: "The leader sends the rows that each write has changed. That does not depend on the storage format, so a follower may run another version. MySQL’s binlog can work like this.",
    },
    Term {
        id: "lost-update",
        name: "lost update",
        also: &[],
        means: "Two clients read a value, change it, and write it back. The second write replaces the first, and does not include its change.",
    },
    Term {
        id: "membership",
        name: "membership change",
        also: &["reconfiguration", "joint consensus"],
        means: "Adding or removing replicas while the system runs. The old and the new group must never decide separately. It is not simulated here.",
    },
    Term {
        id: "merge",
        name: "merge",
        also: &[
            "merged",
            "merges",
            "CRDT",
            "conflict-free replicated data type",
        ],
        means: "A rule that joins two conflicting values and loses neither change, for example by adding both changes of a counter. A CRDT is a data type with a fixed rule for conflicts, so all replicas end up equal. Some of these rules merge, others drop a write.",
    },
    Term {
        id: "merkle-tree",
        name: "Merkle tree",
        also: &["hash tree"],
        means: "A tree of hashes over ranges of keys. Two replicas compare it from the top, and find their differences without sending all data. It makes anti-entropy cheap.",
    },
    Term {
        id: "multi-leader",
        name: "multi-leader replication",
        also: &[
            "multi-master",
            "master-master",
            "active-active",
            "multi-primary",
            "bidirectional replication",
            "update anywhere",
        ],
        means: "Several replicas take writes, often one in each region, and send them to each other later. Writes are fast, and go on during a cut. But they can conflict.",
    },
    Term {
        id: "n",
        name: "N",
        also: &["copies N"],
        means: "The number of replicas that keep a key.",
    },
    Term {
        id: "network-partition",
        name: "network partition",
        also: &["netsplit"],
        means: "The network is cut, so some nodes can’t reach others, although all of them run. A node can’t tell this from a crash of the others. This page calls it a cut.",
    },
    Term {
        id: "ntp",
        name: "NTP",
        also: &["clock drift", "TrueTime"],
        means: "The protocol that sets a machine’s clock over the network. Clocks drift apart between two settings, and some error always remains. Spanner’s TrueTime knows a limit for this error, and waits until it has passed.",
    },
    Term {
        id: "operational-transformation",
        name: "operational transformation",
        also: &[],
        means: "A way to merge edits of one text: each edit is adjusted for the concurrent edits that were applied before it. A CRDT is another way. It is not simulated here.",
    },
    Term {
        id: "percentile",
        name: "p50 and p99",
        also: &["p50 · p99", "p99", "p50"],
        means: "Half of all operations took at most p50, and 99 of 100 took at most p99. If there are few operations, p99 is the slowest one.",
    },
    Term {
        id: "pacelc",
        name: "PACELC",
        also: &[],
        means: "It extends the CAP theorem. During a partition (P), a system chooses availability (A) or consistency (C). Else (E), it chooses low latency (L) or consistency (C).",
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
        id: "pram",
        name: "PRAM consistency",
        also: &["FIFO consistency"],
        means: "Everybody sees the writes of one client in the order in which it made them. Writes of different clients may be seen in different orders.",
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
        id: "raft",
        name: "Raft",
        also: &[],
        means: "A protocol for consensus, used by etcd, Consul and CockroachDB. A majority elects a leader, and an entry of its log is committed when a majority has it. The mode “Majority”, with elections, works like this. But it is not a whole Raft: for example, its group of replicas never changes.",
    },
    Term {
        id: "read-concern",
        name: "read concern",
        also: &["read preference"],
        means: "MongoDB’s settings for reads. The read preference says which replica answers. The read concern says which writes it may show, for example only those that a majority has.",
    },
    Term {
        id: "rowa",
        name: "read one, write all",
        also: &["ROWA", "eager replication"],
        means: "A write waits for all replicas, so a read needs only one: W = N and R = 1. One dead replica stops all writes.",
    },
    Term {
        id: "read-repair",
        name: "read repair",
        also: &["repair"],
        means: "If a read gets old and new values, it sends the new value to the replicas that miss it, before or after it answers.",
    },
    Term {
        id: "read-scaling",
        name: "read scaling",
        also: &["read replica", "read replicas"],
        means: "Followers answer reads, so more followers can answer more of them. Their answers may be stale. Writes get no faster, because each follower applies all of them.",
    },
    Term {
        id: "read-after-write",
        name: "read-after-write consistency",
        also: &["reading your own writes", "read my writes"],
        means: "Another name for read your writes: after a client has heard “done”, its own reads show that write, or something newer.",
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
        id: "replication",
        name: "replication",
        also: &["redundancy"],
        means: "Keeping copies of the same data on several machines. The data survives a failure, is closer to its users, and more reads can be answered. The hard part is that data changes.",
    },
    Term {
        id: "replication-factor",
        name: "replication factor",
        also: &[],
        means: "How many replicas keep each key. This page calls it N.",
    },
    Term {
        id: "replication-lag",
        name: "replication lag",
        also: &["lag", "lags"],
        means: "How far a replica is behind its leader: in writes, or in time. Some of the missing writes may wait at the leader, some are on their way, and some are on the replica’s disk but not applied yet.",
    },
    Term {
        id: "topology",
        name: "replication topology",
        also: &[],
        means: "The ways on which writes travel between leaders: all-to-all, a ring or a star. In a ring or a star, one failed node can stop the writes of others from arriving.",
    },
    Term {
        id: "safety",
        name: "safety and liveness",
        also: &["liveness"],
        means: "Safety says that something bad never happens, such as a lost write. Liveness says that something good happens in the end, such as convergence.",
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
        id: "serializability",
        name: "serializability",
        also: &[
            "serializable",
            "snapshot isolation",
            "write skew",
            "ACID",
            "MVCC",
        ],
        means: "Transactions act as if they ran one after the other. Weaker isolation, such as snapshot isolation with MVCC, allows anomalies like write skew. This is the I in ACID. It is about transactions, which are not simulated here.",
    },
    Term {
        id: "session-guarantees",
        name: "session guarantees",
        also: &["session consistency"],
        means: "Four promises to a single client: read your writes, monotonic reads, monotonic writes, and writes follow reads.",
    },
    Term {
        id: "session-token",
        name: "session token",
        also: &["token", "tokens"],
        means: "It says how far in the log a client has written or read. The client sends it with each read. A replica that is not there yet waits, or sends the read on.",
    },
    Term {
        id: "shared-nothing",
        name: "shared-nothing",
        also: &["shared-disk"],
        means: "Each node has its own disk and memory, and nodes only exchange messages. So it is here. In a shared-disk system, several machines use one storage.",
    },
    Term {
        id: "siblings",
        name: "siblings",
        also: &["sibling"],
        means: "Conflicting values that are both kept until the application decides. Riak and CouchDB keep such values.",
    },
    Term {
        id: "single-leader",
        name: "single-leader replication",
        also: &[
            "primary-backup",
            "leader-based replication",
            "leader-follower",
            "master-slave",
            "primary-secondary",
            "primary-replica",
            "primary copy",
            "active-passive",
            "passive replication",
        ],
        means: "One replica, the leader or primary, takes all writes and sends its log to the others. Writes can’t conflict. If the leader fails, a failover is needed.",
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
        means: "All data up to one position of the log. A replica gets it if it needs log entries that its leader no longer has. Dropping the log before a snapshot, or checkpoint, is called log compaction.",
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
        means: "PostgreSQL’s word for a follower. A synchronous standby is one that the leader waits for. A hot standby answers reads, and a warm standby does not.",
    },
    Term {
        id: "state-machine",
        name: "state machine replication",
        also: &["replicated state machine", "active replication"],
        means: "All replicas start equal, and apply the same deterministic commands in the same order. So they stay equal. Consensus gives them the order.",
    },
    Term {
        id: "statement-based",
        name: "statement-based replication",
        also: &[],
        means: "The leader sends each statement, and each follower runs it again. With a function such as NOW() or UUID(), the copies end up different.",
    },
    Term {
        id: "sticky",
        name: "sticky reads",
        also: &["sticky"],
        means: "A client always reads from the same replica, as long as that replica answers. There it never goes back in time. On another replica, it may.",
    },
    Term {
        id: "stonith",
        name: "STONITH",
        also: &[],
        means: "“Shoot the other node in the head”: fencing by switching off the old leader’s machine before a new leader starts.",
    },
    Term {
        id: "strong",
        name: "strong consistency",
        also: &[
            "strongly consistent",
            "atomic consistency",
            "external consistency",
            "strict consistency",
        ],
        means: "A loose name. Most often it means linearizable: the system acts as if there were only one copy, and each read sees every write that was done before it began.",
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
        id: "atomic-broadcast",
        name: "total order broadcast",
        also: &["atomic broadcast"],
        means: "All nodes get the same messages in the same order. It is as hard as consensus. A leader’s log gives such an order.",
    },
    Term {
        id: "trigger-based",
        name: "trigger-based replication",
        also: &[],
        means: "Code in the database notes each change in a table, and another program copies it from there. It is flexible, but slower than sending the log. It is not simulated here.",
    },
    Term {
        id: "truncation",
        name: "truncation",
        also: &["truncated", "truncates", "discarded"],
        means: "A replaced leader deletes the log entries that the new leader never had, even acknowledged ones. Only then can it follow the new leader.",
    },
    Term {
        id: "two-phase-commit",
        name: "two-phase commit",
        also: &[
            "2PC",
            "atomic commit",
            "distributed transaction",
            "three-phase commit",
        ],
        means: "A coordinator asks all participants to prepare, and commits only if all agree. If it fails in between, they have to wait. Three-phase commit avoids that only if delays have a limit. Neither is simulated here.",
    },
    Term {
        id: "unknown-outcome",
        name: "unknown outcome",
        also: &["unknown outcomes"],
        means: "No answer came in time. Perhaps the write happened, or still will, or never will. If the client tries again, it may happen twice.",
    },
    Term {
        id: "vector-clock",
        name: "vector clock",
        also: &["vector clocks"],
        means: "One counter for each node, sent with each message. It shows whether one event happened before another, or the two are concurrent. A version vector uses the same idea for the versions of a value.",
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
        id: "weighted-voting",
        name: "weighted voting",
        also: &["quorum consensus"],
        means: "Each replica has some votes. A read needs R votes and a write needs W, and R + W is more than all votes together. Here, each replica has one vote.",
    },
    Term {
        id: "witness",
        name: "witness",
        also: &["arbiter", "tiebreaker"],
        means: "A node that votes, but holds no data. With it, two replicas can have a majority after one has failed. It is not simulated here.",
    },
    Term {
        id: "write-ahead-log",
        name: "write-ahead log",
        also: &["WAL", "log shipping", "streaming replication"],
        means: "A database notes each change here before it changes its data, so a crash can’t leave half a change. PostgreSQL sends this log to its followers. Only software with the same storage format can use it. Other systems send the changed rows.",
    },
    Term {
        id: "write-back",
        name: "write-back",
        also: &["write_back"],
        means: "Before a read answers, it stores the newest value on a quorum. So no later read returns an older value.",
    },
];
