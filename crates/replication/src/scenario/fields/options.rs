//! Declares the settings from which the struct [`Options`] is generated. Add a new option here.
//!
//! A declaration reads `field, NAME: type = "/json/pointer", allowed values and default`. A protocol finds the value in
//! `ctx.settings.options.field`. Then come optional parts:
//! - `default:` the default in words, for the reference manual, into which the doc comments go too;
//! - `needs:` the condition under which the setting has an effect;
//! - `knob:` its control in the settings panel: `slider(id, label, stops)`, `pick(id, label, options)`, `switch(id, label)`, `CUSTOM`
//!   for a hand-written one, or `no_knob(why)`;
//! - `change:` the captions for a change during a run: one for each choice, for off and on, or for a value (`{}`) and for none;
//! - `swarm:` the values that randomised tests draw (`EACH` is all of them), and `in_percent` of how many scenarios.
//!
//! `only` names the kinds of protocol that have the setting. A `fixed` one can't change within a run. `msg!` marks a
//! text for translation. "Done" is the acknowledgement that a client gets.

use super::declaration::*;
use super::protocol::ONE_LOG;
use super::{ACK_MODE, CONFLICTS, COORDINATOR, FLUSH_MS, LEADER_READS, PROMOTION, VERSIONS};
use crate::primitives::ids::{Held, KeyId, Value};
use crate::scenario::{Backlog, MemberWait, RestartedLeader};

impl Options {
    /// Returns the value that replicas hold for a key before its first write.
    pub(crate) fn first_value(&self, key: KeyId) -> Value {
        self.first_values
            .get(usize::from(key.0))
            .copied()
            .unwrap_or_default()
    }

    /// Whether replicas must track when they last heard from each other.
    pub(crate) fn tracks_silence(&self) -> bool {
        self.steps_down
            || self.pre_vote
            || self.refuses_stale_reads
            || self.leader_lock
            || self.shares_leader
            || self.witness
            || self.waits_for_members != MemberWait::Majority
    }

    /// How much longer than this timeout a follower may wait before it stands for election.
    pub(crate) fn election_spread_us(&self, timeout_us: u64) -> u64 {
        timeout_us * u64::from(self.election_spread_percent) / 100
    }

    /// The longest time from a leader's last message to the start of the election that replaces it, if no vote is split by chance.
    pub(crate) fn longest_election_wait_us(&self, timeout_us: u64) -> u64 {
        // With `sticky_leader`, the first election usually fails.
        let elections = if self.sticky_leader { 2 } else { 1 };
        elections * (timeout_us + self.election_spread_us(timeout_us))
    }

    /// Returns what a replica holds for a key. If that has no version, no write has reached it, and it gets the initial value.
    pub(crate) fn or_first(&self, key: KeyId, held: Held) -> Held {
        let value = held.version.map_or(self.first_value(key), |_| held.value);
        Held { value, ..held }
    }
}

options! {
    /// Acknowledgements carry the [siblings](#siblings) that a writer needs to replace its own write.
    return_siblings, RETURN_SIBLINGS: bool = "/protocol/return_siblings", flag(true).only(MULTI_LEADER | LEADERLESS),
        needs: Condition::AnyOf(&[is(CONFLICTS, &["siblings"]), is(VERSIONS, &["dotted"])]),
        knob: no_knob("No story is about it."),
        change: [msg!("“done” carries no siblings"), msg!("“done” carries the siblings")],
        swarm: EACH.in_percent(30);

    /// Clients write without causal context, so [siblings](#siblings) accumulate.
    blind_writes, BLIND_WRITES: bool = "/protocol/blind_writes", flag(false).only(LEADERLESS),
        needs: is(VERSIONS, &["dotted"]),
        knob: switch("blind-writes", msg!("Writes carry no context"))
            .note(msg!("With version vectors, a write replaces only the values that its context names. Without a \
                context, siblings pile up.")),
        change: [msg!("writes carry their context"), msg!("writes carry no context")],
        swarm: EACH.in_percent(6);

    /// Announce commits immediately, instead of with the next entry or heartbeat. With `"visible": "on_commit"`,
    /// followers show writes sooner.
    announce_commits, ANNOUNCE_COMMITS: bool = "/protocol/announce_commits", flag(false).only(SINGLE_LEADER),
        knob: switch("announce-commits", msg!("Followers hear of a commit at once"))
            .note(msg!("If this is off, they hear of it with the next write or heartbeat. That matters if readers see \
                only committed writes.")),
        change: [msg!("followers hear of a commit with the next message"), msg!("followers hear of a commit at once")],
        swarm: EACH.in_percent(50);

    /// Announce a commit again to a follower that acknowledges it late, as etcd does. Otherwise that follower learns of
    /// it with the next entry or heartbeat, because the first announcement overtook the write.
    repeats_commits, REPEATS_COMMITS: bool = "/protocol/repeats_commits", flag(false).only(SINGLE_LEADER),
        needs: on(ANNOUNCE_COMMITS),
        knob: switch("repeats-commits", msg!("A late follower hears of a commit at once")),
        change: [
            msg!("a late follower hears of a commit with the next message"),
            msg!("a late follower hears of a commit at once"),
        ],
        swarm: EACH.in_percent(50);

    /// Before a read, a follower fetches the leader's commit index and applies up to it, as in etcd. Makes follower
    /// reads linearizable.
    followers_confirm, FOLLOWERS_CONFIRM: bool = "/protocol/followers_confirm", flag(false).only(SINGLE_LEADER),
        needs: is(LEADER_READS, &["confirmed"]),
        knob: switch("followers-confirm", msg!("Followers confirm a read with the leader")),
        change: [msg!("followers answer reads without asking"), msg!("followers confirm each read with the leader")],
        swarm: EACH.in_percent(70);

    /// The leader also appends a no-op for each confirmed read, and answers once that is committed, as in MongoDB. So a
    /// read takes as long as a majority write. Otherwise it only waits for a round of heartbeats.
    confirms_by_write, CONFIRMS_BY_WRITE: bool = "/protocol/confirms_by_write", flag(false).only(SINGLE_LEADER),
        needs: is(LEADER_READS, &["confirmed"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(30);

    /// Whether a follower rejects reads until it has caught up after a restart, and while its leader has been silent for
    /// two heartbeats. The client then asks the leader.
    refuses_stale_reads, REFUSES_STALE_READS: bool = "/protocol/refuses_stale_reads", flag(false).only(SINGLE_LEADER),
        knob: no_knob("A fix turns it on.");

    /// Append a write only after the previous write to its key is acknowledged.
    row_locks, ROW_LOCKS: bool = "/protocol/row_locks", flag(false).only(SINGLE_LEADER),
        knob: switch("row-locks", msg!("Writes to one key wait for each other")),
        change: [
            msg!("writes to one key do not wait for each other"),
            msg!("a write locks its key until it is “done”"),
        ],
        swarm: EACH.in_percent(40);

    /// Every write waits up to `timeout_ms`, like Redis's `WAIT`. Otherwise a timeout disables waiting until followers
    /// catch up.
    ack_each_write, ACK_EACH_WRITE: bool = "/protocol/ack/each_write", flag(false).only(SINGLE_LEADER),
        needs: is(ACK_MODE, &["semi_sync"]),
        knob: switch("each-write", msg!("Each write waits anew")),
        change: [msg!("after a timeout, no write waits for followers"), msg!("each write has a timeout of its own")],
        swarm: EACH.in_percent(50);

    /// Commit requires the whole in-sync set instead of a majority. With `"visible": "on_commit"`, readers see only
    /// those entries, as in Kafka.
    ack_high_watermark, ACK_HIGH_WATERMARK: bool = "/protocol/ack/high_watermark", flag(false).only(SINGLE_LEADER),
        needs: is(ACK_MODE, &["in_sync"]),
        knob: switch("high-watermark", msg!("Committed means: the whole set has it")),
        change: [
            msg!("a write is committed once a majority has it"),
            msg!("a write is committed once the in-sync set has it"),
        ],
        swarm: EACH.in_percent(50);

    /// The leader acknowledges alone, like Kafka's `acks=1`, even with fewer members than `min`. The in-sync set still
    /// decides who may lead. Without `lag_split`, the lag is at the leader.
    ack_leader_alone, ACK_LEADER_ALONE: bool = "/protocol/ack/leader_alone", flag(false).only(SINGLE_LEADER),
        needs: is(ACK_MODE, &["in_sync"]),
        knob: switch("leader-alone", msg!("“Done” does not wait for the set")),
        change: [msg!("“done” waits for the in-sync set"), msg!("“done” does not wait for the in-sync set")],
        swarm: EACH.in_percent(30);

    /// With `"when": "applied"`, every member must show a write before it is acknowledged, as with Group Replication's
    /// `AFTER`. `waits_for_members` says who is a member. Otherwise a majority is enough.
    ack_all_members, ACK_ALL_MEMBERS: bool = "/protocol/ack/all_members", flag(false).only(SINGLE_LEADER),
        needs: is(ACK_MODE, &["quorum"]),
        knob: no_knob("A fix turns it on.");

    /// Leaders and coordinators detect a crash immediately, through closed connections, and stop waiting for that
    /// replica. Pauses, and crashes behind a cut link, still need the timeout.
    notice_crashes, NOTICE_CRASHES: bool = "/protocol/notice_crashes", flag(false).only(SINGLE_LEADER | LEADERLESS),
        knob: switch("notice-crashes", msg!("A crash is noticed at once"))
            .note(msg!("Its connections close. After a cut or a pause, only the timeout helps.")),
        change: [msg!("a crash is noticed after the timeout"), msg!("a crash is noticed at once")],
        swarm: EACH.in_percent(50);

    /// A crash kills only the process, and the OS cache survives. Otherwise it is a power failure.
    crash_keeps_cache, CRASH_KEEPS_CACHE: bool = "/protocol/crash_keeps_cache", flag(false),
        needs: on(FLUSH_MS),
        knob: switch("crash-keeps-cache", msg!("A crash stops only the process"))
            .note(msg!("The operating system keeps its cache, and flushes it later. If this is off, a crash is a power \
                cut.")),
        change: [msg!("a crash is a power cut"), msg!("a crash stops only the process")],
        swarm: EACH.in_percent(30);

    /// Time after which every node considers a cut-off or paused replica down, even if it has sent it no request, as with
    /// Cassandra's gossip. With 0, only an unanswered request shows that.
    gossip_us, GOSSIP_MS: u64 = "/protocol/gossip_ms", ms(limits::WAIT_MS).default_to(0).only(LEADERLESS),
        knob: no_knob("Presets set it."),
        swarm: between(50, 600).in_percent(30);

    /// The managers replace a failed leader. Otherwise only a `promote` does, as in plain PostgreSQL and MySQL.
    failover_tool, FAILOVER_TOOL: bool = "/protocol/failover_tool", flag(true).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["reachable"]),
        knob: switch("failover-tool", msg!("A tool replaces a failed leader"))
            .note(msg!("PostgreSQL and MySQL have no such tool of their own.")),
        change: [msg!("nobody replaces a failed leader"), msg!("a tool replaces a failed leader")],
        swarm: EACH.in_percent(15);

    /// The managers promote no follower that lacks more entries than this, counted from the leader's last heartbeat:
    /// Patroni's `maximum_lag_on_failover`.
    promotion_lag_max, PROMOTION_LAG_MAX: Option<u32> = "/protocol/promotion_lag_max",
        uint(limits::ENTRIES).unit(Unit::Entries).or_none().only(SINGLE_LEADER),
        default: "no limit",
        needs: is(PROMOTION, &["reachable"]),
        knob: no_knob("Presets set it."),
        swarm: between(0, 10).in_percent(20);

    /// The manager also has a vote for the leader's lease, and replaces a leader only if most voters miss it, as in a Windows
    /// cluster. The other voters are the in-sync set. If that has 3, 5 or more members, an odd number, the manager has no vote.
    witness, WITNESS: bool = "/protocol/witness", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["reachable"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(30);

    /// A silent follower that the managers still reach stays in the in-sync set for `ack/timeout_ms`, like a Kafka broker that
    /// keeps its session. Otherwise it leaves after `failure_timeout_ms`.
    broker_sessions, BROKER_SESSIONS: bool = "/protocol/broker_sessions", flag(false).only(SINGLE_LEADER),
        needs: is(ACK_MODE, &["in_sync"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(50);

    /// If the leader rejects a request or fails, the client waits for a leader and sends it once more, like MongoDB's drivers.
    /// The leader recognises a write that it already has. `client_timeout_ms` limits both attempts together. It needs one
    /// partition, and does not apply to steps with `via` or `ask`, or to clients with a pool.
    driver_retries, DRIVER_RETRIES: bool = "/protocol/driver_retries", flag(false).only(SINGLE_LEADER),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(30);

    /// Grace period before a crashed leader is replaced. Capped at `failure_timeout_ms`.
    crash_timeout_us, CRASH_TIMEOUT_MS: u64 = "/protocol/crash_timeout_ms", ms(limits::WAIT_MS).default_to(0).only(SINGLE_LEADER),
        needs: on(NOTICE_CRASHES),
        knob: slider("crash-timeout", msg!("A crashed leader is replaced after"),
            &[0, 100, 500, 1000, 2000, 5000, 10_000]),
        change: [msg!("a crashed leader is replaced after {}")],
        swarm: between(0, 100).in_percent(50);

    /// If a leader restarts before failover: `waits` follows whoever is promoted after the timeout; `resumes` leads
    /// immediately, unless a follower is ahead; `overwrites` leads even after losing data, and followers copy it, as in
    /// Redis.
    restarted_leader, RESTARTED_LEADER: RestartedLeader = "/protocol/restarted_leader",
        one_of![
            "waits" => RestartedLeader::Waits, "resumes" => RestartedLeader::Resumes,
            "overwrites" => RestartedLeader::Overwrites; default "waits"
        ].only(SINGLE_LEADER),
        needs: is(PROMOTION, &["reachable"]),
        knob: pick("restarted-leader", msg!("A leader that restarts in time"), &[
            ("waits", msg!(context: "option of a setting", "Waits"),
                msg!("It no longer leads. The failover comes after the timeout.")),
            ("resumes", msg!(context: "option of a setting", "Resumes"),
                msg!("It leads again at once, unless a follower has more writes.")),
            ("overwrites", msg!(context: "option of a setting", "Overwrites"),
                msg!("It leads again even if it is empty, and its followers copy that, as in Redis.")),
        ]),
        change: [
            msg!("a restarted leader waits for the failover"),
            msg!("a restarted leader leads again, unless a follower has more"),
            msg!("a restarted leader leads again, even if it is empty"),
        ],
        swarm: EACH.in_percent(70);

    /// How long a replaced leader goes on after it first hears of its successor, as a Redis master does until Sentinel demotes
    /// it. Capped at `failure_timeout_ms`. With `restarted_leader: overwrites`, a leader also starts as one after a crash, unless
    /// it has `steps_down`. It then takes an even epoch, and the managers hand out odd ones.
    demotion_us, DEMOTION_MS: u64 = "/protocol/demotion_ms", ms(limits::WAIT_MS).default_to(0).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["reachable"]),
        knob: no_knob("Presets set it."),
        swarm: between(0, 100).in_percent(30);

    /// A promoted follower's unapplied entries: `instant` applies them instantly; `applied_first` blocks
    /// acknowledgements and leader reads until applied; `served_stale` serves old data meanwhile; `discarded` drops
    /// them.
    backlog, BACKLOG: Backlog = "/protocol/backlog",
        one_of![
            "instant" => Backlog::Instant, "applied_first" => Backlog::AppliedFirst,
            "served_stale" => Backlog::ServedStale, "discarded" => Backlog::Discarded; default "instant"
        ].only(SINGLE_LEADER),
        knob: pick("backlog", msg!("A new leader’s backlog"), &[
            ("instant", msg!(context: "option of a setting", "Takes no time"),
                msg!("A new leader shows at once all that it has. Real systems need time for that.")),
            ("applied_first", msg!(context: "option of a setting", "Comes first"),
                msg!("Clients wait until the new leader has applied all that it has.")),
            ("served_stale", msg!(context: "option of a setting", "Comes later"),
                msg!("The new leader answers at once, with old data.")),
            ("discarded", msg!(context: "option of a setting", "Is dropped"),
                msg!("The new leader throws away what it has not applied yet.")),
        ]),
        change: [
            msg!("a new leader’s backlog takes no time"),
            msg!("a new leader applies its backlog first"),
            msg!("a new leader serves before it has applied its backlog"),
            msg!("a new leader throws its backlog away"),
        ],
        swarm: EACH.in_percent(60);

    /// Every `promote` is `forced`, as in Kafka and Redis Sentinel, so even a switchover can lose writes.
    forces_promote, FORCES_PROMOTE: bool = "/protocol/forces_promote", flag(false).only(SINGLE_LEADER),
        knob: no_knob("Presets turn it on. A replica’s menu can make it lead at once."),
        change: [
            msg!("a planned change of leader waits for the next leader"),
            msg!("a planned change of leader does not wait"),
        ],
        swarm: EACH.in_percent(20);

    /// A leader steps down after `failure_timeout_ms` without a majority's response. With a failover manager, one
    /// heartbeat earlier, so that it stops before being replaced.
    steps_down, STEPS_DOWN: bool = "/protocol/steps_down", flag(false).only(SINGLE_LEADER),
        knob: switch("steps-down", msg!("A leader without a majority steps down")),
        change: [msg!("a leader without a majority goes on"), msg!("a leader without a majority steps down")],
        swarm: EACH.in_percent(50);

    /// A shorter time for `steps_down`, like Consul's leader lease timeout; 0 for none. After a longer pause, such a leader
    /// takes up to 500 ms to notice, and answers reads meanwhile.
    step_down_us, STEP_DOWN_MS: u64 = "/protocol/step_down_ms", ms(limits::WAIT_MS).default_to(0).only(SINGLE_LEADER),
        needs: on(STEPS_DOWN),
        knob: no_knob("Presets set it."),
        swarm: between(100, 250).in_percent(20);

    /// A leader that steps down rejects pending reads. Otherwise they time out.
    refuses_waiting_reads, REFUSES_WAITING_READS: bool = "/protocol/refuses_waiting_reads", flag(false).only(SINGLE_LEADER),
        knob: no_knob("It changes only how soon a reader hears that its read has failed."),
        swarm: EACH.in_percent(50);

    /// Start an election only if a majority also misses the leader, so that a rejoining replica cannot unseat it.
    pre_vote, PRE_VOTE: bool = "/protocol/pre_vote", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["majority"]),
        knob: switch("pre-vote", msg!("Ask before an election (pre-vote)"))
            .note(msg!("So a replica that was cut off does not unseat a working leader.")),
        change: [msg!("an election starts without a pre-vote"), msg!("an election starts only after a pre-vote")],
        swarm: EACH.in_percent(50);

    /// A follower waits up to this much longer than `failure_timeout_ms` before it stands for election, at random.
    election_spread_percent, ELECTION_SPREAD_PERCENT: u32 = "/protocol/election_spread_percent",
        uint(10..=100).default_to(50).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["majority"]),
        knob: no_knob("Presets set it."),
        swarm: between(50, 100).in_percent(30);

    /// A replica ignores candidates until its own wait for the leader is over, as in Consul. So the first election usually fails.
    sticky_leader, STICKY_LEADER: bool = "/protocol/sticky_leader", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["majority"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(30);

    /// Voters reject candidates with older logs, and the winner leads, as in Raft. Otherwise they vote for the first
    /// candidate, which appoints the voter with the best log.
    raft_election, RAFT_ELECTION: bool = "/protocol/raft_election", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["majority"]),
        knob: switch("raft-election", msg!("No vote for an older log, as in Raft"))
            .note(msg!("If this is off, any candidate gets votes. The winner then appoints the voter with the best \
                log.")),
        change: [
            msg!("the winner of an election appoints the voter with the best log"),
            msg!("no replica votes for an older log"),
        ],
        swarm: EACH.in_percent(90);

    /// The election's winner waits for the remaining votes, so it appoints the most up-to-date replica that it can reach.
    /// Otherwise the first majority of votes decides. Not with `raft_election`, whose winner leads.
    waits_for_votes, WAITS_FOR_VOTES: bool = "/protocol/waits_for_votes", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["majority"]),
        knob: switch("waits-for-votes", msg!("An election waits for all votes"))
            .note(msg!("So the follower with the most writes becomes the leader. If this is off, the first votes \
                decide.")),
        change: [msg!("the first votes decide an election"), msg!("an election waits for all votes")],
        swarm: EACH.in_percent(50);

    /// The election's winner first fetches newer entries from reachable replicas, as in MongoDB. Costs one round trip.
    catches_up, CATCHES_UP: bool = "/protocol/catches_up", flag(false).only(SINGLE_LEADER),
        needs: on(RAFT_ELECTION),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(50);

    /// After a failover, the first partition's new leader takes over all partitions. It is the only candidate in the
    /// others, and first fetches newer entries from its voters. Otherwise each partition elects its own leader.
    shares_leader, SHARES_LEADER: bool = "/protocol/shares_leader", flag(false).only(SINGLE_LEADER).fixed(),
        needs: is(PROMOTION, &["majority"]),
        knob: no_knob("The playground turns it on."),
        swarm: EACH.in_percent(50);

    /// A restarted replica neither campaigns nor grants pre-votes until it hears from a leader. If all restart, only a
    /// `forced` promotion recovers the group, as in MySQL Group Replication.
    needs_bootstrap, NEEDS_BOOTSTRAP: bool = "/protocol/needs_bootstrap", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["majority"]),
        knob: no_knob("Presets turn it on.");

    /// Whether a replica that has restarted stays offline until a leader has a majority without it, as in MySQL Group
    /// Replication. So if a majority restarts, writes stop. With one leader, a `forced` promotion forms the group again.
    rejoin_needs_majority, REJOIN_NEEDS_MAJORITY: bool = "/protocol/rejoin_needs_majority",
        flag(false).only(SINGLE_LEADER | MULTI_LEADER),
        needs: Condition::AnyOf(&[is(PROMOTION, &["majority"]), is(CONFLICTS, &["refuse"])]),
        knob: no_knob("Presets turn it on.");

    /// Like `steps_down`, but counts the managers' responses, as with Patroni's leader lock. Without their response,
    /// semi-sync does not fall back. After a long pause, a leader takes up to 500 ms to notice.
    leader_lock, LEADER_LOCK: bool = "/protocol/leader_lock", flag(false).only(SINGLE_LEADER),
        needs: is(PROMOTION, &["reachable"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(40);

    /// How long a leader retries a failed renewal of its lock before it steps down: Patroni's `retry_timeout`. It is never
    /// longer than half of (`failure_timeout_ms` − `heartbeat_ms`). With 0, it retries until the lock is about to expire.
    lock_retry_us, LOCK_RETRY_MS: u64 = "/protocol/lock_retry_ms", ms(limits::WAIT_MS).default_to(0).only(SINGLE_LEADER),
        needs: on(LEADER_LOCK),
        knob: no_knob("Presets set it.");

    /// A leader that can't renew its lock goes on while every follower answers, and no follower that hears it is promoted:
    /// Patroni's `failsafe_mode`.
    failsafe_mode, FAILSAFE_MODE: bool = "/protocol/failsafe_mode", flag(false).only(SINGLE_LEADER),
        needs: on(LEADER_LOCK),
        knob: no_knob("A fix turns it on."),
        swarm: EACH.in_percent(40);

    /// Downtime in a switchover while the old leader shuts down. Capped at a quarter of `failure_timeout_ms`.
    switchover_us, SWITCHOVER_MS: u64 = "/protocol/switchover_ms", ms(limits::WAIT_MS).default_to(0).only(SINGLE_LEADER),
        knob: no_knob("Presets set it."),
        swarm: between(0, 100).in_percent(30);

    /// A majority commit waits for: `majority`, any majority; `until_expelled`, every member, unless silent for
    /// `failure_timeout_ms`; `briefly`, the same for at most two heartbeats per write, and then a second round trip to a
    /// majority, as in Group Replication.
    waits_for_members, WAITS_FOR_MEMBERS: MemberWait = "/protocol/waits_for_members",
        one_of![
            "majority" => MemberWait::Majority, "briefly" => MemberWait::Briefly,
            "until_expelled" => MemberWait::UntilExpelled; default "majority"
        ].only(SINGLE_LEADER | MULTI_LEADER),
        needs: Condition::AnyOf(&[is(ACK_MODE, &["quorum"]), is(CONFLICTS, &["refuse"])]),
        knob: no_knob("Presets set it."),
        swarm: EACH.in_percent(50);

    /// Members broadcast acknowledgements, as in Galera. Each learns that a write is final after three message delays
    /// instead of four, then applies it.
    acks_to_all, ACKS_TO_ALL: bool = "/protocol/acks_to_all", flag(false).only(MULTI_LEADER).fixed(),
        needs: is(CONFLICTS, &["refuse"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(70);

    /// The sequencer delays its own writes by the time that others need to reach it.
    no_head_start, NO_HEAD_START: bool = "/protocol/no_head_start", flag(false).only(MULTI_LEADER),
        needs: is(CONFLICTS, &["refuse"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(70);

    /// Members send each other keepalives. After this much silence on a link, they relay its messages through a third member,
    /// as in Galera. Until then, writes at its ends wait. 0 turns this off.
    relay_after_us, RELAY_AFTER_MS: u64 = "/protocol/relay_after_ms", ms(limits::WAIT_MS).default_to(0).only(MULTI_LEADER).fixed(),
        needs: is(CONFLICTS, &["refuse"]),
        knob: no_knob("Presets set it."),
        swarm: between(60, 120).in_percent(40);

    /// A member without a majority answers reads with old data and lets writes wait, as in Group Replication. Otherwise it
    /// refuses both.
    minority_reads, MINORITY_READS: bool = "/protocol/minority_reads", flag(false).only(MULTI_LEADER),
        needs: is(CONFLICTS, &["refuse"]),
        knob: no_knob("Presets turn it on."),
        swarm: EACH.in_percent(50);

    /// Retry a conflicting write once, as MariaDB does for single statements. Otherwise it is rejected, like a
    /// transaction.
    retries_conflicts, RETRIES_CONFLICTS: bool = "/protocol/retries_conflicts", flag(false).only(MULTI_LEADER),
        needs: is(CONFLICTS, &["refuse"]),
        knob: no_knob("No story is about it."),
        swarm: EACH.in_percent(50);

    /// For timeouts of several seconds: replicas count as quiescent without waiting for a timeout, unless a fault is
    /// recent. If `failure_timeout_ms` is lowered to `heartbeat_ms` or below, four heartbeats are sent per timeout.
    long_timeouts, LONG_TIMEOUTS: bool = "/protocol/long_timeouts", flag(false).only(SINGLE_LEADER | MULTI_LEADER),
        needs: ONE_LOG,
        knob: no_knob("Presets turn it on. It changes nothing that a replica decides."),
        swarm: EACH.in_percent(50);

    /// Use [chain replication](#a-chain).
    chain, CHAIN: bool = "/protocol/chain", flag(false).only(SINGLE_LEADER).fixed(), knob: CUSTOM;

    /// [Buffer each write](#causal-delivery) until its dependencies arrive.
    causal_delivery, CAUSAL_DELIVERY: bool = "/protocol/causal_delivery", flag(false).only(MULTI_LEADER).fixed(),
        needs: is_not(CONFLICTS, "refuse"),
        knob: switch("causal-delivery", msg!("A write waits for its causes (causal delivery)"))
            .note(msg!("Each write has a vector clock. A copy shows the write only when it has all that came before \
                it.")),
        change: [msg!("a write shows as soon as it arrives"), msg!("a write waits for what it depends on")],
        swarm: EACH.in_percent(80);

    /// Every message between a client and a replica takes `client_ms`. For each request, one reachable replica, chosen at
    /// random, is only that far away. The [legs](#protocollegs) add to the way to all others.
    near_replica, NEAR_REPLICA: bool = "/protocol/near_replica", flag(false).only(LEADERLESS),
        needs: is(COORDINATOR, &["client"]),
        knob: no_knob("The playground turns it on, so that all of its modes have one network."),
        swarm: EACH.in_percent(50);

    /// Each replica keeps the last write to arrive, so replicas can diverge permanently. Reads and repairs still prefer
    /// the later timestamp.
    last_to_arrive, LAST_TO_ARRIVE: bool = "/protocol/last_to_arrive", flag(false).only(LEADERLESS).fixed(),
        needs: is(VERSIONS, &["timestamps"]),
        knob: switch("last-to-arrive", msg!("The last to arrive wins"))
            .note(msg!("Each copy keeps the write that reached it last, whatever its timestamp is.")),
        change: [msg!("each copy keeps the later timestamp"), msg!("each copy keeps the write that arrives last")];
}
