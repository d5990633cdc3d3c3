//! Declares the fields of `protocol` that several kinds of replication share, and those of multi-leader systems.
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
use crate::scenario::{Conflicts, ProtocolKind, Topology, Winner};

/// The condition that all replicas share one log: there is a single leader, or many leaders order their writes to refuse conflicts.
pub(super) const ONE_LOG: Condition =
    Condition::AnyOf(&[is(KIND, &["single_leader"]), is(CONFLICTS, &["refuse"])]);

settings! {
    /// Kind of replication.
    KIND: ProtocolKind = "/protocol/kind",
        one_of![
            "single_leader" => ProtocolKind::SingleLeader, "multi_leader" => ProtocolKind::MultiLeader,
            "leaderless" => ProtocolKind::Leaderless
        ].required().fixed(), knob: CUSTOM;

    /// Replica count, including leaders. With regions, must equal their sum.
    NODES: u32 = "/protocol/nodes", uint(limits::NODES).default_to(3).fixed().checked_by_hand(),
        default: "3, the number of `names`, or the sum of the regions", knob: CUSTOM;

    /// Unique replica names; not `leader`, `all`, `proxy`, or a manager's or client's name. In `single_leader`, the
    /// first leads. In `multi_leader` without `regions`, each gets a region of its name.
    NAMES: () = "/protocol/names", list(1..=*limits::NODES.end() as usize, &NAME).fixed().checked_by_hand(),
        default: "L, F1, F2; A, B, C; or those of the regions",
        knob: no_knob("Names change nothing that happens.");

    /// The preset that the settings come from, with its edition. `preset` sets it. It changes no run: notes and advice name
    /// this system.
    SYSTEM: () = "/protocol/system", form(NAME).nullable().checked_by_hand(),
        default: "none", knob: no_knob("Choosing a preset sets it.");

    /// Median time to persist.
    DISK_MS: f64 = "/protocol/disk_ms", float_ms(limits::WORK_MS).default_to(1),
        default: "1; 0 with the [legs of a measured system](#protocollegs)",
        knob: slider("disk", msg!("Writing to disk takes"), &[0, 1, 2, 5, 10, 20, 50, 100, 200, 500]),
        swarm: among(&[0, 1, 5]);

    /// Ratio of p99 to median for `disk_ms`.
    DISK_JITTER: f64 = "/protocol/disk_jitter", number(limits::JITTER),
        default: "as `client_jitter`",
        knob: no_knob("It follows the knob for jitter.");

    /// Disk flush interval. Replicas acknowledge unflushed writes, and lose them in a crash unless `crash_keeps_cache`
    /// is set.
    FLUSH_MS: Option<u64> = "/protocol/flush_ms", ms(limits::TIMEOUT_MS).or_none(),
        default: "at once",
        knob: slider("flush", msg!("Disks flush their cache"),
            &[0, 100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000])
            .template(msg!("every {}")).off(msg!(context: "value of a setting", "at once"))
            .note(msg!("If not “at once”, a replica acknowledges a write that is only in the disk’s cache. If it \
                crashes before the flush, the write is lost there.")),
        change: [msg!("disks flush their cache every {}"), msg!("every write is on disk before it is acknowledged")],
        swarm: between(50, 1000).in_percent(8);

    /// Retransmission timeout. For a message that takes longer to arrive, it starts on arrival.
    RESEND_MS: u64 = "/protocol/resend_ms", ms(limits::TIMEOUT_MS).default_to(2000).only(SINGLE_LEADER | MULTI_LEADER),
        knob: no_knob("It only matters after a loss, and no story is about it."),
        swarm: between(150, 500);

    /// From persisted to visible at a follower.
    APPLY_MS: u64 = "/protocol/apply_ms", fractional_ms(limits::WORK_MS).default_to(1).only(SINGLE_LEADER | MULTI_LEADER),
        knob: slider("apply", msg!("From disk to visible"), &[0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000])
            .note(msg!("At a follower: a write can be on its disk before reads there show it.")),
        swarm: among(&[0, 1, 20]);

    /// How leaders forward writes. A `star` centres on the first region.
    TOPOLOGY: Topology = "/protocol/topology",
        one_of![
            "all_to_all" => Topology::AllToAll, "ring" => Topology::Ring, "star" => Topology::Star; default "all_to_all"
        ].only(MULTI_LEADER).fixed(),
        needs: is_not(CONFLICTS, "refuse"),
        knob: pick("topology", msg!("Who sends to whom"), &[
            ("all_to_all", msg!(context: "option of a setting", "All to all"),
                msg!("Each leader sends its writes to every other one.")),
            ("ring", msg!(context: "option of a setting", "Ring"),
                msg!("Each leader sends to the next one, which sends on. If one leader is down, nothing gets past \
                    it.")),
            ("star", msg!(context: "option of a setting", "Star"),
                msg!("The first leader is the hub: it sends on what the others send to it. If it is down, the others \
                    get nothing from each other.")),
        ]),
        swarm: EACH;

    /// [Conflict resolution](#conflict-resolution). `merge` merges sets and counters, and otherwise uses
    /// `last_write_wins`; `siblings` keeps all values; `refuse` [rejects the later write](#certification).
    CONFLICTS: Conflicts = "/protocol/conflicts",
        one_of![
            "last_write_wins" => Conflicts::LastWriteWins, "highest_version" => Conflicts::HighestVersion,
            "merge" => Conflicts::Merge, "siblings" => Conflicts::Siblings, "refuse" => Conflicts::Refuse,
            "edit_wins" => Conflicts::HighestVersion, "last_to_arrive" => Conflicts::LastWriteWins;
            default "last_write_wins"
        ].only(MULTI_LEADER).fixed(),
        knob: pick("conflicts", msg!("If two leaders change the same thing"), &[
            ("last_write_wins", msg!(context: "option of a setting", "Last wins"),
                msg!("The write with the later timestamp wins, by each leader’s own clock. The other one is dropped, \
                    although its client heard “done”.")),
            ("highest_version", msg!(context: "option of a setting", "Most edited"),
                msg!("The value with more edits wins. The other one is dropped, although its client heard “done”.")),
            ("merge", msg!(context: "option of a setting", "Merge"),
                msg!("Sets and counters are merged. Replicas with the same writes show the same value, in any order. \
                    If an item is put in and taken out at the same time, it stays in. For all other values, the later \
                    timestamp wins.")),
            ("siblings", msg!(context: "option of a setting", "Keep both"),
                msg!("Both stay until a client reads both and writes a new value: the application decides.")),
            ("refuse", msg!(context: "option of a setting", "Refuse one"),
                msg!("The first one stands. The other one is refused, and its client can try again. For that, all \
                    leaders agree on one order of writes before they say “done”, as in Galera. Without a majority, a \
                    leader refuses everything.")),
            ("edit_wins", msg!(context: "option of a setting", "Edit wins"),
                msg!("An edit wins over a deletion, as in CouchDB. Of two edited values, the one with more edits wins. \
                    If they have as many, a hash of the value decides.")),
            ("last_to_arrive", msg!(context: "option of a setting", "Last to arrive"),
                msg!("Each copy keeps the write that reached it last. Writes can reach the copies in different orders, \
                    and then the copies stay different.")),
        ]);
}

/// Reads the choices of [`CONFLICTS`] that have no variant of their own in [`Conflicts`].
pub(super) fn winner(document: &serde_json::Value) -> Winner {
    match CONFLICTS.chosen(document) {
        Some("edit_wins") => Winner::Edit,
        Some("last_to_arrive") => Winner::LastToArrive,
        _ => Winner::ByConflicts,
    }
}
