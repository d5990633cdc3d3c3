//! Declares the fields of `protocol` for single-leader systems.
//!
//! A declaration reads `NAME: type = "/json/pointer", allowed values and default`. Then come optional parts:
//! - `default:` the default in words, for the reference manual, into which the doc comments go too;
//! - `needs:` the condition under which the setting has an effect;
//! - `knob:` its control in the UI: `slider(id, label, stops)`, `pick(id, label, options)`, `switch(id, label)`, `CUSTOM` for a
//!   hand-written one, or `no_knob(why)`;
//! - `change:` the captions for a change during a run: one for each choice, for off and on, or for a value (`{}`) and for none;
//! - `swarm:` the values that randomised tests draw (`EACH` is all of them), and `in_percent` of how many scenarios.
//!
//! `only` names the kinds of protocol that have the setting. A `fixed` one can't change within a run. `msg!` marks a
//! text for translation. "Done" is the acknowledgement that a client gets.

use super::CHAIN;
use super::declaration::*;
use super::protocol::ONE_LOG;
use crate::scenario::{AckWhen, Promotion, ReplacedLeader, Stream, Visible};

const REPLICAS_MAX: usize = *limits::NODES.end() as usize;
const FOLLOWERS_MAX: u64 = *limits::NODES.end() - 1;

settings! {
    /// Number of logs, each with its own leader. Keys are assigned round-robin, in order of first mention.
    PARTITIONS: u32 = "/protocol/partitions", uint(limits::PARTITIONS).default_to(1).only(SINGLE_LEADER).fixed(), knob: CUSTOM,
        swarm: among(&[1, 1, 1, 2, 3]);

    /// When writes are acknowledged.
    ACK: () = "/protocol/ack", object().only(SINGLE_LEADER),
        default: "`async`", knob: CUSTOM;

    /// `majority` elects the new leader. With `reachable`, a failover manager promotes the most up-to-date reachable
    /// follower. It waits one slow round trip for responses, so high `jitter` lengthens failover.
    PROMOTION: Promotion = "/protocol/promotion",
        one_of![
            "majority" => Promotion::Majority, "reachable" => Promotion::Reachable; default "majority"
        ].only(SINGLE_LEADER).fixed(),
        knob: pick("promotion", msg!("Who promotes a follower"), &[
            ("majority", msg!(context: "option of a setting", "A majority"),
                msg!("The replicas vote. A new leader needs more than half of all votes. So it has every committed \
                    write.")),
            ("reachable", msg!(context: "option of a setting", "A manager"),
                msg!("A failover manager takes the most caught-up follower that it can reach. It can’t ask the others, \
                    so even a write that a majority has may be lost.")),
        ]);

    /// When a write can be read: `on_append`, as soon as a replica has it; `on_ack`, at the leader once `ack` is met,
    /// at followers once applied; `on_commit`, everywhere only up to the commit index.
    VISIBLE: Visible = "/protocol/visible",
        one_of![
            "on_append" => Visible::OnAppend, "on_ack" => Visible::OnAck, "on_commit" => Visible::OnCommit
        ].only(SINGLE_LEADER),
        default: "`on_commit` with `quorum`, else `on_ack`",
        knob: pick("visible", msg!("When do readers see a new write?"), &[
            ("on_append", msg!(context: "option of a setting", "At once"),
                msg!("A replica shows a write as soon as it has it, perhaps before its writer hears “done” (MySQL’s \
                    AFTER_COMMIT): it can be seen, and vanish in a failover.")),
            ("on_ack", msg!(context: "option of a setting", "With “done”"),
                msg!("The leader shows a write once it may say “done” (MySQL’s AFTER_SYNC); a follower once it has \
                    applied it.")),
            ("on_commit", msg!(context: "option of a setting", "Committed"),
                msg!("Every replica shows a write only once it knows that a majority has it.")),
        ]);

    /// Heartbeat interval; less than `failure_timeout_ms`.
    HEARTBEAT_MS: u64 = "/protocol/heartbeat_ms", ms(limits::TIMEOUT_MS).default_to(100).only(SINGLE_LEADER | MULTI_LEADER),
        needs: ONE_LOG,
        knob: slider("heartbeat", msg!("A heartbeat every"), &[20, 50, 100, 150, 200, 300, 500, 1000, 2000, 10_000]),
        swarm: among(&[40]);

    /// Silence before a failover, or before a leader considers a follower down.
    FAILURE_TIMEOUT_MS: u64 = "/protocol/failure_timeout_ms",
        ms(limits::TIMEOUT_MS).default_to(400).only(SINGLE_LEADER | MULTI_LEADER),
        needs: ONE_LOG,
        knob: slider("failure-timeout", msg!("Leader considered down after"),
            &[150, 200, 300, 400, 600, 800, 1000, 1500, 2000, 3000, 5000, 10_000, 15_000, 20_000, 30_000, 60_000])
            .note(msg!("A slow or paused leader looks the same as one that is down.")),
        swarm: between(120, 300);

    /// Number of failover managers. A majority must agree that the leader is unreachable.
    MANAGERS: u32 = "/protocol/managers", uint(limits::MANAGERS).default_to(1).nullable().only(SINGLE_LEADER).fixed(),
        needs: is(PROMOTION, &["reachable"]), knob: CUSTOM;

    /// First failover manager's region. Others go in the following regions.
    MANAGER_REGION: () = "/protocol/manager_region", form(NAME).only(SINGLE_LEADER).fixed(),
        default: "the first",
        needs: Condition::AnyOf(&[is(PROMOTION, &["reachable"]), on(CHAIN)]),
        knob: CUSTOM;

    /// A replaced leader either `follows`, discarding divergent entries as under Patroni, or `goes_on` accepting writes
    /// until it loses its disk (is rebuilt). After an election it always follows.
    REPLACED_LEADER: ReplacedLeader = "/protocol/replaced_leader",
        one_of![
            "follows" => ReplacedLeader::Follows, "goes_on" => ReplacedLeader::GoesOn; default "follows"
        ].only(SINGLE_LEADER),
        needs: is(PROMOTION, &["reachable"]),
        knob: pick("replaced-leader", msg!("A replaced leader that comes back"), &[
            ("follows", msg!(context: "option of a setting", "Follows"),
                msg!("It discards what the new leader does not have, and follows it. Tools like Patroni make it do \
                    so.")),
            ("goes_on", msg!(context: "option of a setting", "Goes on"),
                msg!("It goes on taking writes, as in PostgreSQL and MySQL, until somebody stops it and rebuilds its \
                    data.")),
        ]);

    /// Leases that stop an old leader. `true` uses the defaults.
    FENCING: () = "/protocol/fencing",
        form(FieldForm::Either(&[FieldForm::Flag, FieldForm::Object])).nullable().only(SINGLE_LEADER),
        default: "`false`", knob: CUSTOM;

    /// How long a leader may serve after a majority's response. Below `heartbeat_ms`, leases expire even without
    /// faults.
    LEASE_MS: u64 = "/protocol/fencing/lease_ms", ms(limits::TIMEOUT_MS),
        default: "300, or twice `heartbeat_ms` if that is more",
        knob: slider("lease", msg!("Lease"), &[50, 100, 150, 200, 300, 500, 750, 1000, 2000, 5000])
            .note(msg!("If no majority answers for this long, the leader stops saying “done” and answering reads. Set \
                this above the time between two heartbeats."));

    /// How much longer the next leader waits.
    CLOCK_ERROR_MS: u64 = "/protocol/fencing/clock_error_ms", ms(limits::WAIT_MS).default_to(50),
        knob: slider("clock-error", msg!("Allowed for clocks"), &[0, 10, 20, 50, 100, 200, 500, 1000])
            .note(msg!("A new leader waits for the lease plus this long before its first “done”."));

    /// Log entries retained. A follower further behind gets a snapshot.
    LOG_KEEPS: Option<u32> = "/protocol/log_keeps",
        uint(1..=*limits::ENTRIES.end()).unit(Unit::Entries).or_none().only(SINGLE_LEADER),
        default: "all",
        knob: slider("log-keeps", msg!("The log keeps"), &[0, 1, 2, 5, 10, 20, 50, 100, 500])
            .off(msg!(context: "value of a setting", "everything"))
            .note(msg!("A follower that is further behind gets a snapshot first.")),
        change: [msg!("a log keeps {}"), msg!("a log keeps all its entries")],
        swarm: between(1, 20).in_percent(30);

    /// How much longer a snapshot takes than an entry.
    SNAPSHOT_MS: u64 = "/protocol/snapshot_ms", ms(limits::WAIT_MS).default_to(200).only(SINGLE_LEADER),
        needs: on(LOG_KEEPS),
        knob: slider("snapshot", msg!("A snapshot takes longer by"), &[0, 50, 100, 200, 500, 1000, 2000, 5000]),
        swarm: among(&[50]);

    /// What is streamed: `statement`, evaluated by each replica; `write_ahead_log`, which only the same storage version
    /// can apply; `logical`, rows after the change.
    STREAM: Stream = "/protocol/stream",
        one_of![
            "statement" => Stream::Statement, "write_ahead_log" => Stream::WriteAheadLog,
            "logical" => Stream::LogicalRows; default "logical"
        ].only(SINGLE_LEADER),
        knob: pick("stream", msg!("What is in the stream"), &[
            ("logical", msg!(context: "option of a setting", "Rows"),
                msg!("The rows after the change. They are the same on every replica, even on one with a newer \
                    version.")),
            ("statement", msg!(context: "option of a setting", "Statements"),
                msg!("Each replica runs the statement itself, so NOW(), RAND() and UUID() give different values. \
                    (MySQL sends the time and the seed along, so there only UUID(), SYSDATE() and similar functions \
                    differ. Since version 5.7.7 it sends rows by default.)")),
            ("write_ahead_log", msg!(context: "option of a setting", "Log bytes"),
                msg!("The changed bytes of the storage engine. They are exact, but only fit the same storage \
                    version.")),
        ]),
        change: [
            msg!("the stream holds statements"),
            msg!("the stream holds the storage engine’s bytes"),
            msg!("the stream holds rows"),
        ];

    /// Replicas with a different storage version.
    UPGRADED: () = "/protocol/upgraded", list(0..=REPLICAS_MAX, &NAME).only(SINGLE_LEADER),
        default: "none",
        needs: is(STREAM, &["write_ahead_log"]), knob: CUSTOM;

    /// Followers whose replay is paused, even across restarts. They still store and acknowledge writes, and serve old
    /// data. Toggle with `set` in the script. With many leaders, it can name any member.
    NOT_APPLYING: () = "/protocol/not_applying", list(0..=REPLICAS_MAX, &NAME).only(SINGLE_LEADER | MULTI_LEADER),
        default: "none", needs: ONE_LOG, knob: no_knob("It is a fault, which a story's script sets.");

    /// Disjoint groups of keys, each stored in its first key's partition.
    TOGETHER: () = "/protocol/together",
        list(0..=limits::KEYS, &FieldForm::List(2, limits::KEYS, &NAME)).only(SINGLE_LEADER).fixed(),
        default: "none",
        needs: several(PARTITIONS), knob: CUSTOM;

    /// A write waits for: `async`, the leader; `semi_sync`, also `k` followers, until `timeout_ms`; `sync`, every
    /// follower; `quorum` or `majority`, a majority including the leader; `standbys`, some of a list, without fallback; `in_sync`,
    /// the [in-sync set](#the-in-sync-set). `semi_sync` and `standbys` require at least 2 nodes.
    ACK_MODE: &str = "/protocol/ack/mode",
        one_of![
            "async" => "async", "semi_sync" => "semi_sync", "semi-sync" => "semi_sync", "sync" => "sync",
            "quorum" => "quorum", "majority" => "quorum", "standbys" => "standbys", "in_sync" => "in_sync"
        ].required(), knob: CUSTOM;

    /// Followers to wait for; at most the follower count.
    ACK_K: u32 = "/protocol/ack/k", uint(1..=FOLLOWERS_MAX).default_to(1).checked_by_hand(),
        needs: is(ACK_MODE, &["semi_sync"]), knob: CUSTOM;

    /// Time before falling back to asynchronous replication, or evicting a lagging in-sync member.
    ACK_TIMEOUT_MS: u64 = "/protocol/ack/timeout_ms", ms(limits::TIMEOUT_MS).default_to(10_000),
        needs: is(ACK_MODE, &["semi_sync", "in_sync"]), knob: CUSTOM;

    /// Wait for this many connected standbys, in list order; at most the list's length and the follower count. A new
    /// leader considers a standby connected once it responds.
    ACK_FIRST: u32 = "/protocol/ack/first", uint(1..=FOLLOWERS_MAX).default_to(1).nullable().checked_by_hand(),
        needs: is(ACK_MODE, &["standbys"]), knob: CUSTOM;

    /// Like `first`, but any listed standbys count. Excludes `first`.
    ACK_ANY: u32 = "/protocol/ack/any", uint(1..=FOLLOWERS_MAX).nullable().checked_by_hand(),
        default: "none",
        needs: is(ACK_MODE, &["standbys"]), knob: CUSTOM;

    /// Distinct standby names.
    ACK_OF: () = "/protocol/ack/of", list(1..=REPLICAS_MAX, &NAME).nullable(),
        default: "all replicas",
        needs: is(ACK_MODE, &["standbys"]),
        knob: no_knob("It is a list of names in an order. The page shows it.");

    /// Minimum in-sync set size to accept writes; at most `nodes`.
    ACK_MIN: u32 = "/protocol/ack/min", uint(limits::NODES).default_to(1).checked_by_hand(),
        needs: is(ACK_MODE, &["in_sync"]), knob: CUSTOM;

    /// Let another replica lead if no in-sync member is reachable.
    ACK_UNCLEAN: bool = "/protocol/ack/unclean", flag(false),
        needs: is(ACK_MODE, &["in_sync"]), knob: CUSTOM;

    /// Followers acknowledge once a write is `received` (in memory; not with `quorum`), `persisted` or `applied`
    /// (readable).
    ACK_WHEN: AckWhen = "/protocol/ack/when",
        one_of![
            "received" => AckWhen::Received, "persisted" => AckWhen::Persisted, "applied" => AckWhen::Applied;
            default "persisted"
        ], knob: CUSTOM,
        change: [
            msg!("followers answer the leader as soon as they have received a write"),
            msg!("followers answer the leader when a write is on their disks"),
            msg!("followers answer the leader only when readers can see the write"),
        ];
}
