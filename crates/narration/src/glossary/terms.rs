//! The glossary's entries: replication terms with their definitions.

use replication::promise::{GlossaryEntry, Promise};
use text::msg;

/// An entry of the glossary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Term {
    /// The term's identifier in URLs.
    pub id: &'static str,
    /// The English name. See [`Term::translated_name`].
    pub name: &'static str,
    /// Other names for the same thing. The glossary prints them.
    pub synonyms: &'static [&'static str],
    /// Words that only lead to the term: other forms of its name, and narrower, wider, opposite or related terms.
    pub related_words: &'static [&'static str],
    /// The English definition, in a sentence or two. It is translated where it is shown.
    pub definition: &'static str,
}

/// All terms, sorted by name: those of this file, and the term that each promise (guarantee) declares.
pub const TERMS: &[Term] = &{
    // An insertion sort at compile time. It takes the general terms first, and then those of the promises. The array starts out
    // filled with a placeholder.
    let mut terms = [GENERAL_TERMS[0]; GENERAL_TERMS.len() + Promise::COUNT];
    let mut sorted_count = 0;
    while sorted_count < terms.len() {
        let term = match sorted_count.checked_sub(GENERAL_TERMS.len()) {
            None => GENERAL_TERMS[sorted_count],
            Some(promise_index) => {
                let GlossaryEntry {
                    id,
                    name,
                    aliases,
                    definition,
                    ..
                } = Promise::ALL[promise_index].term();
                Term {
                    id,
                    name,
                    synonyms: &[],
                    related_words: aliases,
                    definition,
                }
            }
        };
        let mut index = sorted_count;
        while index > 0 && sorts_before(term.name.as_bytes(), terms[index - 1].name.as_bytes()) {
            terms[index] = terms[index - 1];
            index -= 1;
        }
        terms[index] = term;
        sorted_count += 1;
    }
    terms
};

/// Alphabetical order, ignoring ASCII case.
const fn sorts_before(left: &[u8], right: &[u8]) -> bool {
    match (left, right) {
        ([a, left @ ..], [b, right @ ..]) if a.eq_ignore_ascii_case(b) => sorts_before(left, right),
        ([a, ..], [b, ..]) => a.to_ascii_lowercase() < b.to_ascii_lowercase(),
        _ => !right.is_empty(),
    }
}

/// The terms that are not promises. `msg!` marks a text for translation.
const GENERAL_TERMS: &[Term] = &[
    Term {
        id: "acknowledged",
        name: msg!(context: "term", "acknowledged"),
        synonyms: &[],
        related_words: &[
            "acked",
            "heard “done”",
            "hears “done”",
            "hear “done”",
            "say “done”",
            "says “done”",
            "said “done”",
        ],
        definition: msg!(
            "The person or program that made the write has heard “done”. How safe the write is depends on how many copies had it at that moment."
        ),
    },
    Term {
        id: "ack-mode",
        name: msg!(context: "term", "acknowledgement mode"),
        synonyms: &[],
        related_words: &["write concern", "synchronous_commit"],
        definition: msg!(
            "The rule for how many replicas must have a write before its client hears “done”. MongoDB calls it write concern, and Kafka calls it acks."
        ),
    },
    Term {
        id: "all-to-all",
        name: msg!(context: "term", "all-to-all"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "Each leader sends its writes directly to every other leader. If one leader fails, the others still get each other’s writes. But a reply may arrive before its comment."
        ),
    },
    Term {
        id: "anti-entropy",
        name: msg!(context: "term", "anti-entropy"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "Replicas compare their data in the background, and send each other what is missing. This also repairs data that nobody reads."
        ),
    },
    Term {
        id: "async",
        name: msg!(context: "term", "asynchronous"),
        synonyms: &[],
        related_words: &["async", "asynchronously"],
        definition: msg!(
            "The leader says “done” as soon as it has a write itself. The followers get the write later. This is fast, but if the leader fails, an acknowledged write can be lost."
        ),
    },
    Term {
        id: "availability",
        name: msg!(context: "term", "availability"),
        synonyms: &[],
        related_words: &["available"],
        definition: msg!(
            "The share of operations that succeed, even during faults. A system that refuses some, to keep its promises, is less available."
        ),
    },
    Term {
        id: "backup",
        name: msg!(context: "term", "backup"),
        synonyms: &[],
        related_words: &["backups"],
        definition: msg!(
            "A saved copy of the data as it was at an earlier moment. A replica is not a backup: if somebody deletes the wrong data, the replica deletes it too. But in the name “primary-backup”, the word means a follower."
        ),
    },
    Term {
        id: "base",
        name: msg!(context: "term", "BASE semantics"),
        synonyms: &[],
        related_words: &["soft state"],
        definition: msg!(
            "Basically available, soft state, eventually consistent: a name for systems that keep answering during faults, and may give old values for that."
        ),
    },
    Term {
        id: "byzantine",
        name: msg!(context: "term", "Byzantine fault"),
        synonyms: &[],
        related_words: &["BFT", "PBFT"],
        definition: msg!(
            "A node lies, or sends nonsense. Agreeing in spite of f such nodes takes 3f + 1 nodes. That is Byzantine fault tolerance (BFT), and PBFT is a protocol for it. Here, nodes crash, pause and are cut off, but never lie."
        ),
    },
    Term {
        id: "cap",
        name: msg!(context: "term", "CAP theorem"),
        synonyms: &["Brewer’s theorem"],
        related_words: &["CAP", "partition tolerance"],
        definition: msg!(
            "While the network is cut, a system must choose. If both sides answer every request, it is not linearizable (AP). If it stays linearizable, some requests wait or fail (CP). The letters stand for consistency, availability and partition tolerance."
        ),
    },
    Term {
        id: "cascading",
        name: msg!(context: "term", "cascading replication"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A follower passes the log on to other followers. The leader has less to send, but each step adds lag. It is not simulated here."
        ),
    },
    Term {
        id: "catch-up",
        name: msg!(context: "term", "catch-up recovery"),
        synonyms: &[],
        related_words: &["catch-up"],
        definition: msg!(
            "A follower comes back after a crash or a cut. It knows its place in the log, and gets everything after that from the leader."
        ),
    },
    Term {
        id: "caught-up",
        name: msg!(context: "term", "caught up"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "The replica has every write that the leader has at this moment. (With many leaders: every write that the others have.) The next write may be late again."
        ),
    },
    Term {
        id: "causal",
        name: msg!(context: "term", "causal consistency"),
        synonyms: &[],
        related_words: &["causally consistent", "causal memory"],
        definition: msg!(
            "Anyone who has seen a write also sees what its writer had read or written before it, or something newer. Two clients may see concurrent writes in different orders."
        ),
    },
    Term {
        id: "causal-delivery",
        name: msg!(context: "term", "causal delivery"),
        synonyms: &[],
        related_words: &["causal broadcast", "COPS"],
        definition: msg!(
            "A replica holds a write back until it has all writes that this one depends on. So nobody sees an effect before its cause there."
        ),
    },
    Term {
        id: "certification",
        name: msg!(context: "term", "certification"),
        synonyms: &[],
        related_words: &["certified", "certify"],
        definition: msg!(
            "All nodes put all writes into one order before they say “done”. If two nodes write to the same row and neither knows of the other’s write, the earlier one in that order is kept, and the later one refused. Galera works like this."
        ),
    },
    Term {
        id: "chain",
        name: msg!(context: "term", "chain replication"),
        synonyms: &[],
        related_words: &["CRAQ"],
        definition: msg!(
            "The replicas form a line. A write enters at the head, and is done when it reaches the tail. The tail answers the reads. In the variant CRAQ, every replica answers reads."
        ),
    },
    Term {
        id: "cdc",
        name: msg!(context: "term", "change data capture"),
        synonyms: &["CDC"],
        related_words: &["change stream"],
        definition: msg!(
            "Another system, such as a search index or a cache, reads the database’s log of changed rows. It is late, as a follower is."
        ),
    },
    Term {
        id: "client",
        name: msg!(context: "term", "client"),
        synonyms: &[],
        related_words: &["clients"],
        definition: msg!("A person or a program that asks the database to read or write."),
    },
    Term {
        id: "clock-skew",
        name: msg!(context: "term", "clock skew"),
        synonyms: &[],
        related_words: &["skewed clock", "skewed clocks", "skew"],
        definition: msg!(
            "The clocks of two machines show different times at the same moment. If the later timestamp wins, the machine with the fast clock wins too often."
        ),
    },
    Term {
        id: "commit-index",
        name: msg!(context: "term", "commit index"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A place in the log. A majority has everything up to here on disk. If one of these replicas leads next, nothing up to here is lost. In Raft, a leader moves it only to an entry of its own term (epoch)."
        ),
    },
    Term {
        id: "cas",
        name: msg!(context: "term", "compare-and-set"),
        synonyms: &["compare-and-swap"],
        related_words: &["conditional write", "lightweight transaction"],
        definition: msg!(
            "A write that happens only if the value is still the one that the client expects. With several replicas, it needs one leader or consensus."
        ),
    },
    Term {
        id: "concurrent",
        name: msg!(context: "term", "concurrent"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "Two writes are concurrent if neither writer knew of the other’s write. They need not happen at the same time. For linearizability, two operations are concurrent if each begins before the other one ends."
        ),
    },
    Term {
        id: "conflict",
        name: msg!(context: "term", "conflict"),
        synonyms: &[],
        related_words: &["conflicts", "concurrent writes"],
        definition: msg!(
            "Two writes to one key, made by writers who had not seen each other’s write. A rule can drop one, a merge can keep both changes, or the application gets both and decides."
        ),
    },
    Term {
        id: "consensus",
        name: msg!(context: "term", "consensus"),
        synonyms: &[],
        related_words: &["Paxos", "Multi-Paxos", "Zab", "Viewstamped Replication"],
        definition: msg!(
            "Nodes agree on one value, or on one log, and never take it back. It works while a majority can talk. Raft, Paxos and ZooKeeper’s Zab are such protocols. Of these, only Raft is close to what runs here."
        ),
    },
    Term {
        id: "consistency",
        name: msg!(context: "term", "consistency"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "How much the copies act like one copy. A consistency model says exactly which values a read may return. In the CAP theorem, the word means linearizable. In ACID, it means something else: the data follows the application’s rules."
        ),
    },
    Term {
        id: "consistency-model",
        name: msg!(context: "term", "consistency model"),
        synonyms: &[],
        related_words: &[
            "consistency level",
            "tunable consistency",
            "client-centric consistency",
            "data-centric consistency",
        ],
        definition: msg!(
            "A promise about which values a read may return. Stronger models allow fewer surprises, and cost more waiting. In some systems, each request chooses its own level."
        ),
    },
    Term {
        id: "consistent-hashing",
        name: msg!(context: "term", "consistent hashing"),
        synonyms: &[],
        related_words: &["hash ring", "preference list", "virtual nodes"],
        definition: msg!(
            "Keys and nodes have places on a circle, and a key belongs to the next N nodes. If a node joins or leaves, only few keys move."
        ),
    },
    Term {
        id: "coordinator",
        name: msg!(context: "term", "coordinator"),
        synonyms: &[],
        related_words: &["coordinators"],
        definition: msg!(
            "Without a leader, the coordinator takes an operation from a client, sends it to the replicas, and counts their answers. It is a proxy, or one of the replicas."
        ),
    },
    Term {
        id: "cross-device",
        name: msg!(context: "term", "cross-device consistency"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "Read your writes for a person with several devices. The laptop does not know what the phone has written, so a session token has to be kept in one place for both. It is not simulated here."
        ),
    },
    Term {
        id: "delayed-replica",
        name: msg!(context: "term", "delayed replica"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A follower that applies the log late on purpose, for example by an hour. After a mistake, it still has the old data for that long."
        ),
    },
    Term {
        id: "dual-writes",
        name: msg!(context: "term", "dual writes"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "An application writes to two stores by itself. One write may fail, or the stores may get two writes in different orders. Then they differ, and nothing repairs them."
        ),
    },
    Term {
        id: "durability",
        name: msg!(context: "term", "durability"),
        synonyms: &[],
        related_words: &["durable"],
        definition: msg!(
            "Acknowledged writes survive crashes. One disk is enough for a restart. If that disk is lost, only copies on other machines help."
        ),
    },
    Term {
        id: "epoch",
        name: msg!(context: "term", "epoch"),
        synonyms: &[],
        related_words: &["Raft term", "epochs"],
        definition: msg!(
            "A number that grows with each new leader. It shows whether a message comes from an old leader or from the new one. Raft calls it a term. Other names are timeline and generation."
        ),
    },
    Term {
        id: "eventual",
        name: msg!(context: "term", "eventual consistency"),
        synonyms: &[],
        related_words: &[
            "eventually consistent",
            "weak consistency",
            "optimistic replication",
            "lazy replication",
        ],
        definition: msg!(
            "If writes stop and messages arrive, all replicas end up with the same data. It does not say when. Until then, a read may return any older value. It is one kind of weak consistency."
        ),
    },
    Term {
        id: "exactly-once",
        name: msg!(context: "term", "exactly once"),
        synonyms: &[],
        related_words: &["at least once"],
        definition: msg!(
            "An operation takes effect once, even if it is sent several times. If a client only tries again until it hears “done”, the operation may happen twice: that is at least once. For exactly once, the store must also recognise repeats, for example by an idempotency key."
        ),
    },
    Term {
        id: "failover",
        name: msg!(context: "term", "failover"),
        synonyms: &[],
        related_words: &["failovers"],
        definition: msg!(
            "A leader is considered down, and a replica takes its place. Writes that have not reached this replica are missing from then on."
        ),
    },
    Term {
        id: "failover-manager",
        name: msg!(context: "term", "failover manager"),
        synonyms: &[],
        related_words: &["failover managers"],
        definition: msg!(
            "A program beside the replicas. It watches the leader, and promotes a follower if it can’t reach the leader. If there are several, more than half of them must agree. So a manager that is cut off promotes nobody. Redis Sentinel works like this."
        ),
    },
    Term {
        id: "failure-detector",
        name: msg!(context: "term", "failure detector"),
        synonyms: &[],
        related_words: &["failure detection", "phi accrual"],
        definition: msg!(
            "It considers a node down if nothing comes from it until a timeout. A short timeout mistakes slow nodes for dead ones. A long one makes each outage longer."
        ),
    },
    Term {
        id: "failure-model",
        name: msg!(context: "term", "failure model"),
        synonyms: &[],
        related_words: &["crash-stop", "fail-stop", "crash-recovery"],
        definition: msg!(
            "The faults that a protocol expects. With crash-stop, a node that fails never returns. With crash-recovery, as here, it may return with what is on its disk."
        ),
    },
    Term {
        id: "fault-tolerance",
        name: msg!(context: "term", "fault tolerance"),
        synonyms: &[],
        related_words: &["fault-tolerant", "high availability"],
        definition: msg!(
            "A system goes on working although some of its parts fail. With majorities, 2f + 1 replicas tolerate f crashes."
        ),
    },
    Term {
        id: "fencing",
        name: msg!(context: "term", "fencing"),
        synonyms: &[],
        related_words: &["fenced"],
        definition: msg!(
            "The others reject a leader that was replaced, because its messages have an old epoch. A lease has the same aim, but it makes the old leader stop by itself. On this page, the switch for fencing turns on leases."
        ),
    },
    Term {
        id: "fencing-token",
        name: msg!(context: "term", "fencing token"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A number that grows with each new holder of a lease or a lock. The store refuses requests with an older number. A leader’s epoch is such a number."
        ),
    },
    Term {
        id: "flp",
        name: msg!(context: "term", "FLP impossibility"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "If messages may take any time and one node may crash, no deterministic protocol for consensus always finishes. Real systems use timeouts, and finish when the network is calm."
        ),
    },
    Term {
        id: "follower",
        name: msg!(context: "term", "follower"),
        synonyms: &[],
        related_words: &["followers"],
        definition: msg!(
            "A replica that takes no writes from clients. It receives the leader’s log and applies it in the same order, a little later. Other names are secondary and standby. Some systems use the word replica only for followers."
        ),
    },
    Term {
        id: "fsync",
        name: msg!(context: "term", "fsync"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "The call that makes the operating system put written data on the disk. Before that, a power failure can lose the data."
        ),
    },
    Term {
        id: "geo-replication",
        name: msg!(context: "term", "geo-replication"),
        synonyms: &[],
        related_words: &["geo-distributed", "replica placement"],
        definition: msg!(
            "Keeping copies in several regions. They are near their users, and survive the loss of a region. But a write either waits for a distant copy, or reaches it late."
        ),
    },
    Term {
        id: "gossip",
        name: msg!(context: "term", "gossip"),
        synonyms: &["epidemic protocol"],
        related_words: &["rumor spreading"],
        definition: msg!(
            "Each node tells its news to a few random others, again and again. So news reaches all nodes without a leader. Systems use it for anti-entropy, and to learn which nodes are up."
        ),
    },
    Term {
        id: "group-communication",
        name: msg!(context: "term", "group communication"),
        synonyms: &[],
        related_words: &["view synchrony", "virtual synchrony", "reliable multicast"],
        definition: msg!(
            "A service that delivers messages to all members of a group, and tells them who is in it. With view synchrony, all members that go on have the same messages when the group changes."
        ),
    },
    Term {
        id: "guarantee",
        name: msg!(context: "term", "guarantee"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A rule that a system keeps in every run, and not only by luck. An example is read your writes. This page calls it a promise."
        ),
    },
    Term {
        id: "happens-before",
        name: msg!(context: "term", "happens-before"),
        synonyms: &["happened-before", "causal order"],
        related_words: &["causality", "causal dependency"],
        definition: msg!(
            "One write happens before another if the second writer knew of it, directly or through others. If neither knew of the other, the two are concurrent, whatever the clocks say."
        ),
    },
    Term {
        id: "heartbeat",
        name: msg!(context: "term", "heartbeat"),
        synonyms: &[],
        related_words: &["heartbeats"],
        definition: msg!(
            "A message that only says “I am here”. If none arrives for some time, the sender is considered down, even if it is only slow or cut off."
        ),
    },
    Term {
        id: "hedged",
        name: msg!(context: "term", "hedged request"),
        synonyms: &[],
        related_words: &["speculative retry"],
        definition: msg!(
            "If an answer takes long, the client also asks another replica, and takes the first answer. This shortens the slowest reads."
        ),
    },
    Term {
        id: "high-water-mark",
        name: msg!(context: "term", "high-water mark"),
        synonyms: &[],
        related_words: &["high watermark"],
        definition: msg!(
            "Kafka’s name for the place in the log that all in-sync replicas have reached. Readers see nothing beyond it."
        ),
    },
    Term {
        id: "hint",
        name: msg!(context: "term", "hinted handoff"),
        synonyms: &[],
        related_words: &["hint", "hints"],
        definition: msg!(
            "If a replica can’t be reached, another node keeps the write for it as a hint, and hands it over later. Until then, reads from the key’s own replicas may miss it. In Dynamo’s sloppy quorum, a hint counts towards W. In Cassandra, only at the level ANY."
        ),
    },
    Term {
        id: "home-region",
        name: msg!(context: "term", "home region"),
        synonyms: &[],
        related_words: &["home leader"],
        definition: msg!(
            "The region whose leader takes all writes to a key. They can’t conflict while all clients reach it. But the way there may be long."
        ),
    },
    Term {
        id: "idempotency-key",
        name: msg!(context: "term", "idempotency key"),
        synonyms: &[],
        related_words: &["idempotency keys"],
        definition: msg!(
            "A name that a client gives to an operation, and sends again if it tries again. The store recognises the name, and does the operation only once."
        ),
    },
    Term {
        id: "in-sync",
        name: msg!(context: "term", "in-sync set"),
        synonyms: &["in-sync replicas"],
        related_words: &["in-sync"],
        definition: msg!(
            "The replicas that the leader waits for before it says “done”. A replica that falls behind leaves the set, and returns once it has caught up. Normally, only a member becomes the next leader. Kafka’s name for it is ISR."
        ),
    },
    Term {
        id: "jitter",
        name: msg!(context: "term", "jitter"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "How much delays differ. If the jitter is 3, the slowest of 100 delays is 3 times as long as the middle one (p99 ÷ p50)."
        ),
    },
    Term {
        id: "last-write-wins",
        name: msg!(context: "term", "last write wins"),
        synonyms: &["LWW"],
        related_words: &["last-write-wins"],
        definition: msg!(
            "If two writes conflict, the one with the later timestamp stays. The other one is dropped, and nobody is told. The clocks decide which one is later. An older name is the Thomas write rule."
        ),
    },
    Term {
        id: "latency",
        name: msg!(context: "term", "latency"),
        synonyms: &[],
        related_words: &["latencies"],
        definition: msg!("How long a client waits for its answer."),
    },
    Term {
        id: "leader",
        name: msg!(context: "term", "leader"),
        synonyms: &[],
        related_words: &["primary", "leaders"],
        definition: msg!(
            "The replica that takes writes, puts them in order in its log, and sends the log to its followers. Other names are primary and master."
        ),
    },
    Term {
        id: "leader-election",
        name: msg!(context: "term", "leader election"),
        synonyms: &[],
        related_words: &["election", "elections", "view change"],
        definition: msg!(
            "The replicas choose a new leader by votes. Each votes once in an epoch, and the winner needs a majority. In Raft, a voter refuses a candidate whose log is older than its own, and the winner leads. In another kind of election, the winner hands over to the voter with the best log."
        ),
    },
    Term {
        id: "leaderless",
        name: msg!(context: "term", "leaderless"),
        synonyms: &["Dynamo-style"],
        related_words: &["no-leader"],
        definition: msg!(
            "Any replica takes writes. Each write goes to several replicas, and so does each read. If the two groups overlap, the read finds the write."
        ),
    },
    Term {
        id: "lease",
        name: msg!(context: "term", "lease"),
        synonyms: &[],
        related_words: &["leases"],
        definition: msg!(
            "A right that ends after a fixed time unless it is renewed, for example the right to lead. It ends even if its holder can’t be reached. But clocks must run about equally fast."
        ),
    },
    Term {
        id: "log",
        name: msg!(context: "term", "log"),
        synonyms: &[],
        related_words: &["logs"],
        definition: msg!(
            "The list of all writes, in the leader’s order. Each entry has a number, and the epoch of its leader."
        ),
    },
    Term {
        id: "log-position",
        name: msg!(context: "term", "log position"),
        synonyms: &[],
        related_words: &["LSN", "log sequence number"],
        definition: msg!(
            "The number of an entry in the log. A follower’s position says how far it has got, and so which writes it still needs. PostgreSQL’s LSN counts bytes instead of entries."
        ),
    },
    Term {
        id: "logical-clock",
        name: msg!(context: "term", "logical clock"),
        synonyms: &[],
        related_words: &[
            "Lamport clock",
            "Lamport timestamp",
            "hybrid logical clock",
            "HLC",
        ],
        definition: msg!(
            "It orders events by counting. A Lamport clock grows with each event, and jumps past every number that a node receives. So a cause has a lower number than its effect. But a lower number does not prove a cause. A hybrid logical clock also stays close to real time."
        ),
    },
    Term {
        id: "logical-replication",
        name: msg!(context: "term", "logical replication"),
        synonyms: &["row-based replication"],
        related_words: &["logical log", "binlog"],
        definition: msg!(
            "The leader sends the rows that each write has changed. That does not depend on the storage format, so a follower may run another version. MySQL’s binlog can work like this."
        ),
    },
    Term {
        id: "lost-update",
        name: msg!(context: "term", "lost update"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "Two clients read a value, change it, and write it back. The second write replaces the first, and does not include its change."
        ),
    },
    Term {
        id: "membership",
        name: msg!(context: "term", "membership change"),
        synonyms: &["reconfiguration"],
        related_words: &["joint consensus"],
        definition: msg!(
            "Adding or removing replicas while the system runs. The old and the new group must never decide separately. It is not simulated here."
        ),
    },
    Term {
        id: "merge",
        name: msg!(context: "term", "merge"),
        synonyms: &[],
        related_words: &[
            "merged",
            "merges",
            "CRDT",
            "conflict-free replicated data type",
        ],
        definition: msg!(
            "A rule that joins two conflicting values and loses neither change, for example by adding both changes of a counter. A CRDT is a data type with a fixed rule for conflicts, so all replicas end up equal. Some of these rules merge, others drop a write."
        ),
    },
    Term {
        id: "merkle-tree",
        name: msg!(context: "term", "Merkle tree"),
        synonyms: &["hash tree"],
        related_words: &[],
        definition: msg!(
            "A tree of hashes over ranges of keys. Two replicas compare it from the top, and find their differences without sending all data. It makes anti-entropy cheap."
        ),
    },
    Term {
        id: "multi-leader",
        name: msg!(context: "term", "multi-leader replication"),
        synonyms: &[
            "multi-master",
            "master-master",
            "active-active",
            "multi-primary",
        ],
        related_words: &["bidirectional replication", "update anywhere"],
        definition: msg!(
            "Several replicas take writes, often one in each region, and send them to each other later. Writes are fast, and go on during a cut. But they can conflict."
        ),
    },
    Term {
        id: "n",
        name: msg!(context: "term", "N"),
        synonyms: &[],
        related_words: &["copies N"],
        definition: msg!("The number of replicas that keep a key."),
    },
    Term {
        id: "network-partition",
        name: msg!(context: "term", "network partition"),
        synonyms: &["netsplit"],
        related_words: &[],
        definition: msg!(
            "The network is cut, so some nodes can’t reach others, although all of them run. A node can’t tell this from a crash of the others. This page calls it a cut."
        ),
    },
    Term {
        id: "node",
        name: msg!(context: "term", "node"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "One machine of the system. Most nodes are replicas. A proxy or a failover manager is a node that holds no data."
        ),
    },
    Term {
        id: "ntp",
        name: msg!(context: "term", "NTP"),
        synonyms: &[],
        related_words: &["clock drift", "TrueTime"],
        definition: msg!(
            "The protocol that sets a machine’s clock over the network. Clocks drift apart between two settings, and some error always remains. Spanner uses another service, TrueTime, which gives a limit for the error. A commit there waits until this limit has passed."
        ),
    },
    Term {
        id: "offline",
        name: msg!(context: "term", "offline"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A device can’t reach the others. If it still takes writes, it acts as a leader of its own. It sends these writes later, and they can conflict."
        ),
    },
    Term {
        id: "operational-transformation",
        name: msg!(context: "term", "operational transformation"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A way to merge edits of one text: each edit is adjusted for the concurrent edits that were applied before it. A CRDT is another way. It is not simulated here."
        ),
    },
    Term {
        id: "percentile",
        name: msg!(context: "term", "p50 and p99"),
        synonyms: &[],
        related_words: &["p50 · p99", "p99", "p50"],
        definition: msg!(
            "Half of all operations took at most p50, and 99 of 100 took at most p99. If there are few operations, p99 is the slowest one."
        ),
    },
    Term {
        id: "pacelc",
        name: msg!(context: "term", "PACELC"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "It extends the CAP theorem. During a partition (P), a system chooses availability (A) or consistency (C). Else (E), it chooses low latency (L) or consistency (C)."
        ),
    },
    Term {
        id: "partition-data",
        name: msg!(context: "term", "partition"),
        synonyms: &["shard"],
        related_words: &["partitions", "shards"],
        definition: msg!(
            "A part of the keys with its own log. Each log is copied at its own pace. (People also say “partition” if a network is cut in two. This page calls that a cut.)"
        ),
    },
    Term {
        id: "point-in-time",
        name: msg!(context: "term", "point-in-time restore"),
        synonyms: &["point-in-time recovery"],
        related_words: &[],
        definition: msg!(
            "A backup, and the log since then. The log is applied up to a chosen moment, for example just before a mistake."
        ),
    },
    Term {
        id: "pram",
        name: msg!(context: "term", "PRAM consistency"),
        synonyms: &["FIFO consistency"],
        related_words: &[],
        definition: msg!(
            "Everybody sees the writes of one client in the order in which it made them. Writes of different clients may be seen in different orders."
        ),
    },
    Term {
        id: "promotion",
        name: msg!(context: "term", "promotion"),
        synonyms: &[],
        related_words: &["promoted", "promotes"],
        definition: msg!(
            "A replica becomes the leader. Either a majority votes for it, or a failover manager appoints a replica that it can reach."
        ),
    },
    Term {
        id: "proxy",
        name: msg!(context: "term", "proxy"),
        synonyms: &[],
        related_words: &["proxies"],
        definition: msg!(
            "Without a leader, clients talk to the proxy. It coordinates each operation: it asks the replicas and counts their answers. In other systems, a replica or the client library does this."
        ),
    },
    Term {
        id: "quorum",
        name: msg!(context: "term", "quorum"),
        synonyms: &[],
        related_words: &["quorums", "majority"],
        definition: msg!(
            "How many replicas have to answer. Often it is a majority: more than half. Then any two such groups share a replica, and that one knows the last write."
        ),
    },
    Term {
        id: "r",
        name: msg!(context: "term", "R"),
        synonyms: &["read quorum"],
        related_words: &["read quorum R"],
        definition: msg!(
            "The number of replicas that have to answer a read. If W + R > N and the quorum is not sloppy, at least one of them has the latest write that is done."
        ),
    },
    Term {
        id: "raft",
        name: msg!(context: "term", "Raft"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "A protocol for consensus, used by etcd, Consul and CockroachDB. A majority elects a leader. An entry is committed when a majority has it, but only if it is of the leader’s own term (epoch). That commits all earlier entries too. The mode “Majority” is close to Raft, but its group of replicas never changes."
        ),
    },
    Term {
        id: "read-concern",
        name: msg!(context: "term", "read concern"),
        synonyms: &[],
        related_words: &["read preference"],
        definition: msg!(
            "MongoDB’s setting for which writes a read may show, for example only those that a majority has. Another setting, the read preference, says which replica answers."
        ),
    },
    Term {
        id: "rowa",
        name: msg!(context: "term", "read one, write all"),
        synonyms: &["ROWA"],
        related_words: &["eager replication"],
        definition: msg!(
            "A write waits for all replicas, so a read needs only one: W = N and R = 1. One dead replica stops all writes."
        ),
    },
    Term {
        id: "read-repair",
        name: msg!(context: "term", "read repair"),
        synonyms: &[],
        related_words: &["repair"],
        definition: msg!(
            "If a read gets old and new values, it sends the new value to the replicas that miss it, before or after it answers."
        ),
    },
    Term {
        id: "read-scaling",
        name: msg!(context: "term", "read scaling"),
        synonyms: &[],
        related_words: &["read replica", "read replicas"],
        definition: msg!(
            "Followers answer reads, so more followers can answer more of them. Their answers may be stale. Writes get no faster, because each follower applies all of them."
        ),
    },
    Term {
        id: "read-after-write",
        name: msg!(context: "term", "read-after-write consistency"),
        synonyms: &["read my writes"],
        related_words: &["reading your own writes"],
        definition: msg!(
            "Another name for read your writes: after a client has heard “done”, its own reads show that write, or something newer."
        ),
    },
    Term {
        id: "recovery-point",
        name: msg!(context: "term", "recovery point"),
        synonyms: &[],
        related_words: &["RPO"],
        definition: msg!(
            "How much data a failure can cost, as a time. If it is 5 s, the writes of the last 5 s may be lost. The most that you accept is the recovery point objective (RPO)."
        ),
    },
    Term {
        id: "recovery-time",
        name: msg!(context: "term", "recovery time"),
        synonyms: &[],
        related_words: &["RTO"],
        definition: msg!(
            "How long it takes after a failure until operations succeed again. The longest time that you accept is the recovery time objective (RTO)."
        ),
    },
    Term {
        id: "region",
        name: msg!(context: "term", "region"),
        synonyms: &[],
        related_words: &["regions"],
        definition: msg!(
            "A place where machines are close together. Messages between regions take longer, because of the distance."
        ),
    },
    Term {
        id: "regional-quorum",
        name: msg!(context: "term", "regional quorum"),
        synonyms: &[],
        related_words: &["LOCAL_QUORUM", "EACH_QUORUM"],
        definition: msg!(
            "A majority of the copies in one region, or in each region, instead of any W or R copies. A quorum in one region is fast, and works while other regions can’t be reached. But another region may not have the write yet."
        ),
    },
    Term {
        id: "replica",
        name: msg!(context: "term", "replica"),
        synonyms: &["copy"],
        related_words: &["replicas", "copies"],
        definition: msg!("A machine that holds a copy of the data."),
    },
    Term {
        id: "replication",
        name: msg!(context: "term", "replication"),
        synonyms: &[],
        related_words: &["redundancy"],
        definition: msg!(
            "Keeping copies of the same data on several machines. The data survives a failure, is closer to its users, and more reads can be answered. The hard part is that data changes."
        ),
    },
    Term {
        id: "replication-factor",
        name: msg!(context: "term", "replication factor"),
        synonyms: &[],
        related_words: &[],
        definition: msg!("How many replicas keep each key. This page calls it N."),
    },
    Term {
        id: "replication-lag",
        name: msg!(context: "term", "replication lag"),
        synonyms: &[],
        related_words: &["lag", "lags"],
        definition: msg!(
            "How far a replica is behind its leader: in writes, or in time. Some of the missing writes may wait at the leader, some are on their way, and some are on the replica’s disk but not applied yet."
        ),
    },
    Term {
        id: "topology",
        name: msg!(context: "term", "replication topology"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "The ways on which writes travel between leaders: all-to-all, a ring or a star. In a ring or a star, one failed node can stop the writes of others from arriving."
        ),
    },
    Term {
        id: "safety",
        name: msg!(context: "term", "safety and liveness"),
        synonyms: &[],
        related_words: &["liveness"],
        definition: msg!(
            "Safety says that something bad never happens, such as a lost write. Liveness says that something good happens in the end, such as convergence."
        ),
    },
    Term {
        id: "seed",
        name: msg!(context: "term", "seed"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "All chance in a run comes from this number. The same scenario with the same seed gives exactly the same run."
        ),
    },
    Term {
        id: "semi-sync",
        name: msg!(context: "term", "semi-synchronous"),
        synonyms: &[],
        related_words: &["semi-sync"],
        definition: msg!(
            "The leader says “done” when at least one follower has the write too. If no follower answers for a while, MySQL goes on asynchronously. So the promise can end just when you need it."
        ),
    },
    Term {
        id: "serializability",
        name: msg!(context: "term", "serializability"),
        synonyms: &[],
        related_words: &[
            "serializable",
            "snapshot isolation",
            "write skew",
            "ACID",
            "MVCC",
        ],
        definition: msg!(
            "Transactions act as if they ran one after the other. It is the strict form of isolation, the I in ACID. Snapshot isolation, often built with MVCC, is weaker: it allows write skew. Transactions are not simulated here."
        ),
    },
    Term {
        id: "session-guarantees",
        name: msg!(context: "term", "session guarantees"),
        synonyms: &[],
        related_words: &["session consistency"],
        definition: msg!(
            "Four promises to a single client: read your writes, monotonic reads, monotonic writes, and writes follow reads."
        ),
    },
    Term {
        id: "session-token",
        name: msg!(context: "term", "session token"),
        synonyms: &[],
        related_words: &["token", "tokens"],
        definition: msg!(
            "It says how far in the log a client has written or read. The client sends it with each read. A replica that is not there yet waits, or sends the read on."
        ),
    },
    Term {
        id: "shared-nothing",
        name: msg!(context: "term", "shared-nothing"),
        synonyms: &[],
        related_words: &["shared-disk"],
        definition: msg!(
            "Each node has its own disk and memory, and nodes only exchange messages. So it is here. In a shared-disk system, several machines use one storage."
        ),
    },
    Term {
        id: "siblings",
        name: msg!(context: "term", "siblings"),
        synonyms: &[],
        related_words: &["sibling"],
        definition: msg!(
            "Conflicting values that are both kept until the application decides. Riak and CouchDB keep such values."
        ),
    },
    Term {
        id: "single-leader",
        name: msg!(context: "term", "single-leader replication"),
        synonyms: &[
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
        related_words: &[],
        definition: msg!(
            "One replica, the leader or primary, takes all writes and sends its log to the others. Writes can’t conflict. If the leader fails, a failover is needed."
        ),
    },
    Term {
        id: "single-point-of-failure",
        name: msg!(context: "term", "single point of failure"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "One part that stops the whole system if it fails. Examples are the only copy of the data, and a leader without failover."
        ),
    },
    Term {
        id: "sloppy-quorum",
        name: msg!(context: "term", "sloppy quorum"),
        synonyms: &[],
        related_words: &["sloppy quorums", "sloppy"],
        definition: msg!(
            "If a key’s own replicas can’t be reached, other nodes may take the write. So writes go on, but a read can miss one, even if W + R > N."
        ),
    },
    Term {
        id: "snapshot",
        name: msg!(context: "term", "snapshot"),
        synonyms: &[],
        related_words: &["snapshots"],
        definition: msg!(
            "All data up to one position of the log. A replica gets it if it needs log entries that its leader no longer has. Dropping the log before a snapshot, or checkpoint, is called log compaction."
        ),
    },
    Term {
        id: "split-brain",
        name: msg!(context: "term", "split brain"),
        synonyms: &[],
        related_words: &["split-brain"],
        definition: msg!(
            "Two leaders take writes, but only one should. So their data differs. Some systems end this by themselves when the two can talk again. With others, somebody has to stop one leader. Then the writes of one are discarded, or people merge them by hand."
        ),
    },
    Term {
        id: "stale",
        name: msg!(context: "term", "stale"),
        synonyms: &[],
        related_words: &["staleness", "stale reads", "stale read"],
        definition: msg!(
            "Older than the newest write that had been acknowledged when the read began."
        ),
    },
    Term {
        id: "standby",
        name: msg!(context: "term", "standby"),
        synonyms: &[],
        related_words: &["standbys"],
        definition: msg!(
            "PostgreSQL’s word for a follower. A synchronous standby is one that the leader waits for. A hot standby answers reads, and a warm standby does not."
        ),
    },
    Term {
        id: "state-machine",
        name: msg!(context: "term", "state machine replication"),
        synonyms: &["replicated state machine", "active replication"],
        related_words: &[],
        definition: msg!(
            "All replicas start equal, and apply the same deterministic commands in the same order. So they stay equal. Consensus gives them the order."
        ),
    },
    Term {
        id: "statement-based",
        name: msg!(context: "term", "statement-based replication"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "The leader sends each statement, and each follower runs it again. With a function such as NOW() or UUID(), the copies can end up different."
        ),
    },
    Term {
        id: "sticky",
        name: msg!(context: "term", "sticky reads"),
        synonyms: &[],
        related_words: &["sticky"],
        definition: msg!(
            "A client always reads from the same replica, as long as that replica answers. There it never goes back in time. On another replica, it may."
        ),
    },
    Term {
        id: "stonith",
        name: msg!(context: "term", "STONITH"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "“Shoot the other node in the head”: fencing by switching off the old leader’s machine before a new leader starts."
        ),
    },
    Term {
        id: "strong",
        name: msg!(context: "term", "strong consistency"),
        synonyms: &[],
        related_words: &[
            "strongly consistent",
            "atomic consistency",
            "external consistency",
            "strict consistency",
        ],
        definition: msg!(
            "A loose name. Most often it means linearizable: the system acts as if there were only one copy, and each read sees every write that was done before it began."
        ),
    },
    Term {
        id: "sync",
        name: msg!(context: "term", "synchronous"),
        synonyms: &[],
        related_words: &["synchronously"],
        definition: msg!(
            "Here, the leader says “done” only when all followers have the write too. One slow follower makes every write slow, and a dead one stops all writes. Many systems also use the word if the leader waits only for some followers."
        ),
    },
    Term {
        id: "throughput",
        name: msg!(context: "term", "throughput"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "How many operations a system finishes in a second. More followers can answer more reads. They do not help with writes, because each follower applies every write."
        ),
    },
    Term {
        id: "timeout",
        name: msg!(context: "term", "timeout"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "How long somebody waits for a message before giving up. It does not show what has happened: the other side may be dead, slow or cut off."
        ),
    },
    Term {
        id: "tombstone",
        name: msg!(context: "term", "tombstone"),
        synonyms: &[],
        related_words: &["tombstones"],
        definition: msg!(
            "A mark that says that a value was deleted. It keeps an older copy of the value from coming back. Most systems drop it after some time, because it takes up space."
        ),
    },
    Term {
        id: "atomic-broadcast",
        name: msg!(context: "term", "total order broadcast"),
        synonyms: &["atomic broadcast"],
        related_words: &[],
        definition: msg!(
            "All nodes get the same messages in the same order. It is as hard as consensus. A leader’s log gives such an order."
        ),
    },
    Term {
        id: "trade-off",
        name: msg!(context: "term", "trade-off"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "To get more of one good thing, you give up some of another. For example, a write that waits for more copies is more durable, but slower."
        ),
    },
    Term {
        id: "trigger-based",
        name: msg!(context: "term", "trigger-based replication"),
        synonyms: &[],
        related_words: &[],
        definition: msg!(
            "Code in the database notes each change in a table, and another program copies it from there. It is flexible, but slower than sending the log. It is not simulated here."
        ),
    },
    Term {
        id: "truncation",
        name: msg!(context: "term", "truncation"),
        synonyms: &[],
        related_words: &["truncated", "truncates", "discarded"],
        definition: msg!(
            "A replica, often a replaced leader, deletes the log entries that the new leader never had, even acknowledged ones. Only then can it follow the new leader."
        ),
    },
    Term {
        id: "two-phase-commit",
        name: msg!(context: "term", "two-phase commit"),
        synonyms: &["2PC"],
        related_words: &[
            "atomic commit",
            "distributed transaction",
            "three-phase commit",
        ],
        definition: msg!(
            "A coordinator asks all participants to prepare, and commits only if all agree. If it fails in between, they have to wait. Three-phase commit avoids that only if delays have a limit. Neither is simulated here."
        ),
    },
    Term {
        id: "unknown-outcome",
        name: msg!(context: "term", "unknown outcome"),
        synonyms: &[],
        related_words: &["unknown outcomes"],
        definition: msg!(
            "No answer came in time. Perhaps the write happened, or still will, or never will. If the client tries again, it may happen twice."
        ),
    },
    Term {
        id: "vector-clock",
        name: msg!(context: "term", "vector clock"),
        synonyms: &[],
        related_words: &["vector clocks"],
        definition: msg!(
            "One counter for each node, sent with each message. It shows whether one event happened before another, or the two are concurrent. A version vector uses the same idea for the versions of a value."
        ),
    },
    Term {
        id: "version-vector",
        name: msg!(context: "term", "version vector"),
        synonyms: &[],
        related_words: &["version vectors"],
        definition: msg!(
            "Counters beside a value, usually one for each replica: how many writes taken there it includes. They show without a clock if one value is based on the other, or if the two conflict."
        ),
    },
    Term {
        id: "w",
        name: msg!(context: "term", "W"),
        synonyms: &["write quorum"],
        related_words: &["write quorum W"],
        definition: msg!(
            "The number of replicas that must have a write before its client hears “done”."
        ),
    },
    Term {
        id: "weighted-voting",
        name: msg!(context: "term", "weighted voting"),
        synonyms: &["quorum consensus"],
        related_words: &[],
        definition: msg!(
            "Each replica has some votes. A read needs R votes and a write needs W, and R + W is more than all votes together. Usually W must also be more than half of them. Here, each replica has one vote."
        ),
    },
    Term {
        id: "witness",
        name: msg!(context: "term", "witness"),
        synonyms: &["arbiter", "tiebreaker"],
        related_words: &[],
        definition: msg!(
            "A node that votes, but holds no data. If one of two replicas fails, the other one and the witness still have a majority of the votes. But new writes then have only one copy. It is not simulated here."
        ),
    },
    Term {
        id: "write-ahead-log",
        name: msg!(context: "term", "write-ahead log"),
        synonyms: &["WAL"],
        related_words: &["log shipping", "streaming replication"],
        definition: msg!(
            "A database notes each change here before it changes its data, so a crash can’t leave half a change. PostgreSQL sends this log to its followers. Only software with the same storage format can use it. Other systems send the changed rows."
        ),
    },
    Term {
        id: "write-back",
        name: msg!(context: "term", "write-back"),
        synonyms: &[],
        related_words: &["write_back"],
        definition: msg!(
            "Before a read answers, it stores the newest value on a quorum. So no later read returns an older value."
        ),
    },
];
