//! The content of the page Limits, which lists what the simulation leaves out.

/// An aspect of real systems that the simulation leaves out.
pub struct Omission {
    /// The heading.
    pub title: &'static str,
    /// What exactly is missing.
    pub left_out: &'static str,
    /// Why it matters in real systems.
    pub why_it_matters: &'static str,
    /// What the simulation does instead.
    pub instead: &'static str,
}

/// All omissions, grouped by topic.
pub const LIMITS: &[(&str, &[Omission])] = &[
    (
        "Data",
        &[
            Omission {
                title: "Transactions",
                left_out: "A write changes one key. There is no transaction over several keys, and there are no isolation levels or constraints. The only lock is that of a write on its key.",
                why_it_matters: "Most databases replicate transactions. Weak isolation causes lost updates and write skew even on a single machine. And a transfer between two accounts must happen completely or not at all.",
                instead: "Each write is one operation on one key. A leader computes “add” itself, so two additions at one leader can’t overwrite each other. Without a leader, the client adds to the value that it last saw.",
            },
            Omission {
                title: "Snapshots across partitions",
                left_out: "A read of several keys asks each partition separately. Nothing makes the answers belong to the same moment.",
                why_it_matters: "Spanner, CockroachDB and others offer read-only transactions that see all partitions at one moment.",
                instead: "Each partition answers with its data of one moment. These moments can differ, and this can break a consistent prefix.",
            },
            Omission {
                title: "Real time in session guarantees",
                left_out: "Session guarantees follow the store’s own order of writes: its log, versions or clocks. If a clock is wrong and an older write wins, “read your writes” and “monotonic reads” still count as kept, because the store has chosen between the two writes.",
                why_it_matters: "A client that made or saw the newer write and then reads the older one still gets a wrong answer.",
                instead: "The write that was dropped breaks “Conflicting writes survive”. If its writer had seen the older write before, “causal convergent” is broken too. And “linearizable” always uses real time.",
            },
            Omission {
                title: "Conditional writes",
                left_out: "The replicas have no compare-and-set and no unique indexes.",
                why_it_matters: "A register can be linearizable without consensus, but a compare-and-set can’t. Cassandra, for example, runs Paxos for it, but not for plain writes.",
                instead: "A step of a client can depend on what this client last saw. The client checks this itself, so others may write in between.",
            },
            Omission {
                title: "Storage engines",
                left_out: "There are no pages, indexes, buffer pools, checkpoints or compactions, and a disk never gets full.",
                why_it_matters: "Compactions and checkpoints are common causes of lag. And databases can afford to wait for the disk because they persist many writes at once.",
                instead: "Persisting takes a set time, however much is persisted at once. Applying takes a set time too. A replica has only a log, or a value for each key.",
            },
            Omission {
                title: "Indexes that lag",
                left_out: "A leader shows a write when it says “done”. It has no index that learns of the write later.",
                why_it_matters: "A search in Elasticsearch misses a new document until the next refresh, even on the primary. A global secondary index in DynamoDB lags too, and has no consistent reads.",
                instead: "A follower can stand for the index. But then “read from the leader” seems to be a fix, and the real system has no such fix.",
            },
            Omission {
                title: "Consumers of changes",
                left_out: "Nobody reads the log except followers. After a failover, a follower discards what the new leader does not have.",
                why_it_matters: "A consumer of changes (change data capture) keeps what it got, even if a failover undoes the write. PostgreSQL can hold changes back until a standby has them, with synchronized_standby_slots.",
                instead: "A follower can stand for the consumer until the failover. A client that has read from it shows what the consumer would keep.",
            },
            Omission {
                title: "Trimming the log, and snapshots",
                left_out: "Nothing is compacted by key. A snapshot has no size, comes in one piece, and costs its sender nothing.",
                why_it_matters: "A real snapshot can take minutes or days and slows its sender down. Meanwhile the log may be trimmed again, and then the snapshot is too old.",
                instead: "You can set how many entries a log keeps. A replica that needs an older one gets a snapshot. This is one message. It takes longer than an entry, by a time that you can set.",
            },
            Omission {
                title: "Deletions",
                left_out: "Here, only a system without a leader can drop its tombstones. Elsewhere, the mark of a deleted value is kept for ever.",
                why_it_matters: "A tombstone takes up space, so real systems drop it. With many leaders, too, a replica that was away for longer than the tombstone was kept can bring the value back.",
                instead: "With many leaders, deleted keys stay deleted, unless an older disk or backup is put in.",
            },
        ],
    ),
    (
        "Machines",
        &[
            Omission {
                title: "Two kinds of crash",
                left_out: "One setting says for all crashes whether they are power cuts or stop only the process.",
                why_it_matters: "If only the process crashes, the operating system still writes its cache to the disk. So Kafka and Riak, which don’t flush each write, lose writes only if a machine stops.",
                instead: "A crash is a power cut, except in the presets of Kafka, Cassandra and Riak. You can change that, and choose how often the cache is flushed to disk.",
            },
            Omission {
                title: "Disks that lie",
                left_out: "After a flush, a disk has what it says it has. It never writes half of a write, and never returns wrong bytes.",
                why_it_matters: "Every guarantee about acknowledged writes depends on this. If fsync lies, or a program ignores the errors of fsync, a power cut on several machines can lose what a majority had.",
                instead: "A disk works, is lost completely with its machine, or is replaced by a backup.",
            },
            Omission {
                title: "Nodes that lie",
                left_out: "No node sends anything that the protocol would not send, and no message is changed on the way. This is not a model of Byzantine faults.",
                why_it_matters: "Bugs, bad memory and attackers do such things. To survive f nodes that lie, a system usually needs 3f + 1 nodes, and other protocols.",
                instead: "Nodes crash, pause, get slow, are cut off, lose their disks, or have wrong clocks.",
            },
            Omission {
                title: "Clocks that drift",
                left_out: "A clock is wrong by a fixed amount until somebody sets it. No clock runs faster than another, and nothing synchronises them.",
                why_it_matters: "A lease lasts for a fixed time, and each node measures it with its own clock. If two clocks run at different speeds, its holder may think that it still has the lease when it has already ended for the others.",
                instead: "You can set a clock at any moment. To test the margin that a new leader leaves for clocks, set one while a lease runs.",
            },
            Omission {
                title: "Load",
                left_out: "A node handles each message immediately, however many there are. It has no queue, no limit, and never runs out of memory.",
                why_it_matters: "In production, load causes much of the lag: a follower that applies writes on one thread falls behind a leader that writes on many. And if one copy fails or many clients retry, the rest may get too much load, and fail too.",
                instead: "You can limit how many writes a second each follower gets. Writes above this limit wait at the leader, and are lost if it crashes. Below the limit, lag does not depend on the number of writes.",
            },
            Omission {
                title: "Failures that come together",
                left_out: "Each link and each disk is slow or fast independently, and each message is lost independently. Nothing, such as a shared switch, a rack or a bad release, makes two of them fail together.",
                why_it_matters: "Replicas protect you against independent failures. Failures of several machines at once are rarer than those of one, but much more common than if they were independent.",
                instead: "A script, or you, can cut off a region or crash several nodes at the same moment.",
            },
        ],
    ),
    (
        "Network",
        &[
            Omission {
                title: "Connections",
                left_out: "There is no TCP: no handshake, no window and no backpressure. Messages have no size, and links have no bandwidth. You can only limit the writes per second.",
                why_it_matters: "A full window stops the sender. If a connection is refused, a real driver tries the next node at once, but the clients here wait. And a large backlog takes time to send.",
                instead: "The log is sent over an ordered link: lost entries are sent again after a set time, and entries are never applied with a gap. All other messages between replicas can be lost, arrive twice or overtake each other. A client’s messages can be lost, but never arrive twice. A message is lost if its link is cut when it is sent. If it is already on the wire, it arrives, unless its receiver is down or somebody drops it. If a sender crashes, it loses what it has not sent yet.",
            },
            Omission {
                title: "DNS and load balancers",
                left_out: "There is no DNS, no load balancer, and no virtual address that moves to a new leader.",
                why_it_matters: "After a failover, old DNS entries can keep clients on the old leader for longer than the failover took.",
                instead: "Each client knows all replicas by name and remembers the last leader. If that does not answer, it asks the others. A client with a pool stays on the old leader.",
            },
        ],
    ),
    (
        "People and their programs",
        &[
            Omission {
                title: "Retries that nobody asked for",
                left_out: "Nothing repeats a request without the client’s knowledge. There is one exception: if a replica can’t meet a session token in time, the read goes on to the leader.",
                why_it_matters: "Drivers retry. A write that timed out may have happened. If it is sent again, it may happen twice, unless it has a key by which the server recognises it.",
                instead: "A request without an answer stays “unknown”. A retry is a step of the client’s own list, and you can see it on the stage.",
            },
            Omission {
                title: "Many requests at once",
                left_out: "A client waits for each answer before it asks again. It sends nothing in parallel, and never sends a second read because the first one is slow. But without a leader, the coordinator can ask one more copy if a read is slow.",
                why_it_matters: "Pipelined writes can arrive in another order than they were sent. A second read (hedging) makes the slowest answers faster, but adds load.",
                instead: "One client is one session with one request at a time. For more requests at once, add clients.",
            },
        ],
    ),
    (
        "Protocols",
        &[
            Omission {
                title: "Membership",
                left_out: "The nodes stay the same from start to end. None joins, leaves for good or is replaced, and no partition moves.",
                why_it_matters: "It is easy to make mistakes when the members change: after one careless step there can be two majorities that do not overlap.",
                instead: "If you change the number of copies, partitions or regions, a new run starts. A node that comes back without its disk is still the same node, with the same vote.",
            },
            Omission {
                title: "Elections in detail",
                left_out: "There is no pre-vote, and there are no priorities, witnesses or learners.",
                why_it_matters: "Pre-votes avoid needless changes of the leader. Priorities say who should lead. Witnesses vote without data, and learners have data without a vote.",
                instead: "A majority votes, and the node with the newest log among those that answered leads. Or a failover manager chooses one of the nodes that it can reach.",
            },
            Omission {
                title: "Failover inside a region with many leaders",
                left_out: "A region’s followers are never promoted. While its leader is down, the region takes no writes of its own, and its followers get no writes from other regions.",
                why_it_matters: "Real regions have their own failover, which can lose or fork that region’s writes.",
                instead: "Once a region’s leader does not answer a client, that client reads and writes in other regions. “Compare” counts a write as lost if only a region without its leader has it.",
            },
            Omission {
                title: "The rest of leaderless systems",
                left_out: "There are no virtual nodes and no Merkle trees.",
                why_it_matters: "Virtual nodes spread the load evenly. Merkle trees make it cheap to compare two replicas.",
                instead: "Each key has a number. Its copies are on the node with that number and on the next ones. Anti-entropy compares every key that two replicas share.",
            },
            Omission {
                title: "CouchDB’s revision trees",
                left_out: "They don’t exist here.",
                why_it_matters: "CouchDB keeps a tree of revisions. Every node picks the same winner from it, and keeps the losers.",
                instead: "The preset picks the same winner, and the next write to the document removes the loser.",
            },
        ],
    ),
];
