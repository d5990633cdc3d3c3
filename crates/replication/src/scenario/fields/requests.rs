//! Declares the fields of `reads`, `writes` and `backups`.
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

use super::declaration::*;
use super::protocol::ONE_LOG;
use super::{COORDINATOR, KIND};
use crate::scenario::{LeaderReads, Token};

settings! {
    /// Read routing policy.
    READ_POLICY: &str = "/reads/policy",
        one_of![
            "leader" => "leader", "any" => "any", "sticky" => "sticky", "nearest" => "nearest",
            "leader_after_write" => "leader_after_write", "session_token" => "session_token",
            "lag_budget" => "lag_budget"; default "leader"
        ],
        needs: Condition::AnyOf(&[is(KIND, &["single_leader", "multi_leader"]), is(COORDINATOR, &["node"])]),
        knob: CUSTOM;

    /// How long after its write a client reads at the leader.
    WINDOW_MS: u64 = "/reads/window_ms", ms(limits::TIMEOUT_MS).default_to(1000).only(SINGLE_LEADER),
        needs: Condition::Policy("leader_after_write"),
        knob: slider("window", msg!("This long after a write"), &[50, 100, 200, 300, 500, 1000, 2000, 5000, 10_000]),
        swarm: among(&[300]);

    /// How long a replica waits before the leader is asked.
    WAIT_MS: u64 = "/reads/wait_ms", ms(limits::WAIT_MS).default_to(200).only(SINGLE_LEADER),
        needs: Condition::Policy("session_token"),
        knob: slider("wait", msg!("A replica waits at most"), &[0, 50, 100, 200, 300, 500, 1000, 2000])
            .note(msg!("Then the leader is asked.")),
        swarm: among(&[100]);

    /// `entry` identifies the last entry that the session wrote or saw. If failover loses it, the reader is told once;
    /// later reads silently return old data. `position` is a log offset, like PostgreSQL's LSN. Failover can reuse it,
    /// so reads are silently stale. If writes wait for a follower, `position` reads can go backwards even without
    /// failover, because that follower shows writes before the leader.
    TOKEN: Token = "/reads/token",
        one_of!["entry" => Token::Entry, "position" => Token::Position; default "entry"].only(SINGLE_LEADER),
        needs: Condition::Policy("session_token"),
        knob: pick("token", msg!("The token points to"), &[
            ("entry", msg!(context: "option of a setting", "An entry"),
                msg!("If a failover lost that entry, the reader is told so once. After that, nobody tells the reader \
                    that its data is old.")),
            ("position", msg!(context: "option of a setting", "A position"),
                msg!("Only how far the log reached, as PostgreSQL’s LSN. After a failover that loses writes, other \
                    entries can take their positions. Then the reader sees old data, and nobody notices.")),
        ]),
        change: [
            msg!("a session token names an entry of the log"),
            msg!("a session token names only a position in the log"),
        ],
        swarm: EACH.in_percent(67);

    /// Lag polling interval.
    REPORT_MS: u64 = "/reads/report_ms", ms(limits::TIMEOUT_MS).default_to(100).only(SINGLE_LEADER),
        needs: Condition::Policy("lag_budget"),
        knob: slider("report", msg!("Lag is reported every"), &[20, 50, 100, 200, 500, 1000, 2000])
            .note(msg!("A reader knows only what it was last told.")),
        swarm: among(&[60]);

    /// Lag above which a replica gets no reads.
    EVICT_MS: u64 = "/reads/evict_ms", ms(limits::TIMEOUT_MS).default_to(2000).only(SINGLE_LEADER),
        needs: Condition::Policy("lag_budget"), knob: CUSTOM,
        swarm: among(&[400]);

    /// Lag at which it gets reads again; at most `evict_ms`.
    RETURN_MS: u64 = "/reads/return_ms", ms(limits::TIMEOUT_MS).default_to(1000).only(SINGLE_LEADER),
        default: "1000, or `evict_ms` if that is less",
        needs: Condition::Policy("lag_budget"), knob: CUSTOM,
        swarm: among(&[100]);

    /// Staleness budgets for `lag_budget` and the promise `bounded_staleness`. Reads default to the first.
    PATHS: () = "/reads/paths", list(limits::PATHS, &FieldForm::Object),
        default: "one, `reads`, of 500 ms, which is promised only under `lag_budget`", knob: CUSTOM;

    /// Leadership check before a read: `local`, none; `lease`, a valid lease (requires `fencing`); `confirmed`, a
    /// majority's confirmation. For `multi_leader`, see [certification](#certification).
    LEADER_READS: LeaderReads = "/reads/leader",
        one_of![
            "local" => LeaderReads::Local, "lease" => LeaderReads::Lease, "confirmed" => LeaderReads::Confirmed;
            default "local"
        ].only(SINGLE_LEADER | MULTI_LEADER),
        needs: ONE_LOG, knob: CUSTOM,
        change: [
            msg!("the leader answers reads without asking"),
            msg!("the leader answers reads while it holds a lease"),
            msg!("the leader has a majority confirm it before it answers a read"),
        ];

    /// Write to the leader of the client's region (`local`) or the key's (`home`), falling back to the next region.
    WRITE_TO_HOME: bool = "/writes/policy", one_of!["local" => false, "home" => true; default "local"].only(MULTI_LEADER),
        knob: pick("writes", msg!("A write goes to"), &[
            ("local", msg!(context: "option of a setting", "Nearest leader"),
                msg!("A write goes to the leader of the client’s own region. That is fast, but two regions can change \
                    the same key at once.")),
            ("home", msg!(context: "option of a setting", "Key’s home"),
                msg!("A write goes to the leader of its key’s home region, so one leader takes all writes to a key. If \
                    that leader does not answer, the next one takes them.")),
        ]),
        change: [
            msg!("writes go to the leader of the client’s own region"),
            msg!("writes go to the leader of the key’s home region"),
        ],
        swarm: EACH.in_percent(60);

    /// Home region of each key.
    HOMES: () = "/writes/homes", form(FieldForm::Map(&NAME)).only(MULTI_LEADER),
        default: "round-robin, by first mention",
        needs: is(WRITE_TO_HOME, &["home"]),
        knob: no_knob("It is a table with a row for each key.");

    /// Backup interval.
    BACKUP_EVERY_MS: u64 = "/backups/every_ms", ms(limits::TIMEOUT_MS).default_to(1000),
        knob: slider("backup-every", msg!("All disks are copied every"),
            &[0, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000])
            .off(msg!(context: "value of a setting", "never"))
            .note(msg!("A replica copies a mistake too. A backup still has the data from before."));

    /// Backups retained.
    BACKUP_KEEP: u32 = "/backups/keep", uint(limits::BACKUPS).default_to(5),
        knob: slider("backup-keep", msg!("Copies kept"), &[1, 2, 3, 4, 5, 6, 7, 8]);

    /// Backups fail silently. The oldest is still deleted.
    BACKUP_FAILING: bool = "/backups/failing", flag(false),
        knob: switch("backup-failing", msg!("Backups fail without a message"))
            .note(msg!("The job runs and deletes old copies, but makes no new one."));

    /// Archive the log for point-in-time recovery.
    BACKUP_POINT_IN_TIME: bool = "/backups/point_in_time", flag(false).only(SINGLE_LEADER),
        knob: switch("backup-point", msg!("Backups include the log"))
            .note(msg!("Then you can go back to any moment. Without the log, you can only go back to when a backup was \
                made."));
}
