//! Declares the fields of `protocol` for leaderless systems.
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
use crate::scenario::{Coordinator, QuorumScope, ReadsSentTo, Repair, Versions};

// Options that two knobs share, as (name in files, label, description).
const OWN_REGION: (&str, &str, &str) = (
    "own_region",
    msg!(context: "option of a setting", "Own region"),
    msg!("A majority of the copies in the coordinator’s own region (Cassandra’s LOCAL_QUORUM)."),
);
const EACH_REGION: (&str, &str, &str) = (
    "each_region",
    msg!(context: "option of a setting", "Each region"),
    msg!("A majority of the copies in each region (Cassandra’s EACH_QUORUM)."),
);

/// The systems whose measured delays [`LEGS`] can name. A *leg* is one way of a read or a write, between coordinator and replica.
pub(crate) const MEASURED_LEGS: &[&str] = &["lnkd_ssd", "lnkd_disk", "ymmr", "wan"];

settings! {
    /// Replication factor (N). At most `nodes`.
    COPIES: u32 = "/protocol/copies", uint(limits::NODES).nullable().only(LEADERLESS).fixed().checked_by_hand(),
        default: "`nodes`", knob: CUSTOM;

    /// Write quorum size: at most `copies`, or `majority` or `all` of them.
    W: u32 = "/protocol/w", quorum_size().only(LEADERLESS).checked_by_hand(),
        default: "a majority of `copies`",
        needs: Condition::AnyOf(&[is(WRITE_QUORUM, &["w"]), is(SLOPPY, &["sloppy"])]),
        knob: CUSTOM;

    /// Read quorum size: at most `copies`, or `majority` or `all` of them.
    R: u32 = "/protocol/r", quorum_size().only(LEADERLESS).checked_by_hand(),
        default: "a majority of `copies`",
        needs: Condition::AnyOf(&[is(READ_QUORUM, &["r"]), Condition::Ask]),
        knob: CUSTOM;

    /// A write waits for: `w`, any W replicas; `own_region`, a majority in the coordinator's region; `each_region`, a
    /// majority in each region.
    WRITE_QUORUM: QuorumScope = "/protocol/write_quorum",
        one_of![
            "w" => QuorumScope::All, "own_region" => QuorumScope::OwnRegion,
            "each_region" => QuorumScope::EachRegion; default "w"
        ].only(LEADERLESS),
        knob: pick("write-among", msg!("A write waits for"), &[
            ("w", msg!(context: "option of a setting", "W copies"),
                msg!("Any W copies, in whatever region they are.")),
            OWN_REGION, EACH_REGION,
        ]);

    /// Like `write_quorum`, for reads. Only eligible replicas are queried.
    READ_QUORUM: QuorumScope = "/protocol/read_quorum",
        one_of![
            "r" => QuorumScope::All, "own_region" => QuorumScope::OwnRegion,
            "each_region" => QuorumScope::EachRegion; default "r"
        ].only(LEADERLESS),
        knob: pick("read-among", msg!("A read waits for"), &[
            ("r", msg!(context: "option of a setting", "R copies"),
                msg!("Any R copies, in whatever region they are.")),
            OWN_REGION, EACH_REGION,
        ]);

    /// `proxy` holds no data and coordinates every request, whatever the read policy; `node` uses a replica; `client`
    /// uses [the client itself](#pinned-figures), but not with version vectors.
    COORDINATOR: Coordinator = "/protocol/coordinator",
        one_of!["proxy" => Coordinator::Proxy, "node" => Coordinator::Node, "client" => Coordinator::Proxy; default "proxy"]
            .only(LEADERLESS).fixed(),
        knob: pick("coordinator", msg!("Who coordinates"), &[
            ("proxy", msg!(context: "option of a setting", "A proxy"),
                msg!("A proxy that holds nothing: every leg goes over the network.")),
            ("node", msg!(context: "option of a setting", "A replica"),
                msg!("One of the replicas: what it asks of itself is local.")),
            ("client", msg!(context: "option of a setting", "Each client"),
                msg!("Each client sends to the copies itself, and counts their answers.")),
        ]),
        swarm: EACH;

    /// Query `all` of a key's replicas, or only `r`.
    READS_SENT_TO: ReadsSentTo = "/protocol/reads_sent_to",
        one_of!["all" => ReadsSentTo::All, "r" => ReadsSentTo::R; default "all"].only(LEADERLESS),
        knob: pick("reads-sent-to", msg!("A read asks"), &[
            ("all", msg!(context: "option of a setting", "All copies"),
                msg!("All copies, and takes the first R answers (Dynamo).")),
            ("r", msg!(context: "option of a setting", "Only R"),
                msg!("Only R of them, as Cassandra does: fewer messages, but the read waits for a slow one, unless it \
                    may ask one more.")),
        ]),
        swarm: EACH;

    /// Delay before an incomplete read queries another replica.
    SPECULATIVE_RETRY_MS: Option<u64> = "/protocol/speculative_retry_ms", ms(limits::TIMEOUT_MS).or_none().only(LEADERLESS),
        default: "never",
        needs: is(READS_SENT_TO, &["r"]),
        knob: slider("one-more", msg!("Ask one more copy after"), &[0, 5, 10, 20, 50, 100, 200, 500, 1000])
            .off(msg!(context: "value of a setting", "never"))
            .note(msg!("If too few copies have answered by then, one of them may be slow or down.")),
        change: [msg!("a read asks one more copy after {}"), msg!("a read does not ask one more copy")],
        swarm: among(&[10, 60]).in_percent(20);

    /// Read repair: `background` repairs after answering; `contacted` first repairs every replica that responded;
    /// `write_back` first waits until W replicas have the value.
    REPAIR: Repair = "/protocol/repair",
        one_of![
            "off" => Repair::Off, "background" => Repair::Background, "contacted" => Repair::Contacted,
            "write_back" => Repair::WriteBack; default "off"
        ].only(LEADERLESS),
        knob: pick("repair", msg!("A read repairs old copies"), &[
            ("off", msg!(context: "option of a setting", "Never"),
                msg!("A read repairs nothing.")),
            ("background", msg!(context: "option of a setting", "Later"),
                msg!("A read answers first. Then it sends the newest value to the copies that miss it.")),
            ("contacted", msg!(context: "option of a setting", "Those asked"),
                msg!("Before a read answers, it repairs the copies that it asked, as in Cassandra. The other copies \
                    may still be old.")),
            ("write_back", msg!(context: "option of a setting", "W copies first"),
                msg!("Before a read answers, it brings the value to W copies. If W + R > N and all clocks agree, each \
                    key is linearizable.")),
        ]),
        change: [
            msg!("reads repair nothing"),
            msg!("reads repair what they found, after answering"),
            msg!("reads repair whom they heard from, before answering"),
            msg!("before a read answers, it copies the newest value to W copies"),
        ];

    /// `sloppy` lets other nodes store hints for unavailable replicas. It requires `copies` below `nodes`.
    SLOPPY: bool = "/protocol/quorum", one_of!["strict" => false, "sloppy" => true; default "strict"].only(LEADERLESS),
        knob: pick("quorum", msg!("Quorum"), &[
            ("strict", msg!(context: "option of a setting", "Strict"),
                msg!("Only the key’s own copies count. If too few of them are there, a request is refused or times \
                    out. A coordinator that is a replica keeps hints for copies that are away, but these hints don’t \
                    count.")),
            ("sloppy", msg!(context: "option of a setting", "Sloppy"),
                msg!("If copies are down, other nodes stand in and keep hints for them. Writes go on, but W + R > N no \
                    longer promises anything.")),
        ]),
        change: [msg!("the quorum is strict"), msg!("the quorum is sloppy")];

    /// `timestamps` uses the coordinator's clock; `dotted` (or `version_vectors`) keeps siblings.
    VERSIONS: Versions = "/protocol/versions",
        one_of![
            "timestamps" => Versions::Timestamps, "dotted" => Versions::Dotted,
            "version_vectors" => Versions::Dotted; default "timestamps"
        ].only(LEADERLESS).fixed(),
        knob: pick("versions", msg!("Copies compare versions by"), &[
            ("timestamps", msg!(context: "option of a setting", "Timestamps"),
                msg!("The last write wins, by the clock of its coordinator. If two writes come at once, one is \
                    dropped. If a clock is wrong, even the later one can be dropped.")),
            ("dotted", msg!(context: "option of a setting", "Vectors"),
                msg!("Version vectors say what each writer had seen. If two writers had not seen each other’s write, \
                    both values stay until a client reads both and writes a new one.")),
        ]);

    /// [Request and response delays](#protocollegs).
    LEGS: () = "/protocol/legs",
        form(FieldForm::Either(&[FieldForm::Choice(MEASURED_LEGS), FieldForm::Object]))
            .only(LEADERLESS),
        default: "from `network`", knob: CUSTOM;

    /// Hint lifetime.
    HINT_EXPIRES_MS: u64 = "/protocol/hint_expires_ms", ms(limits::RETENTION_MS).default_to(60_000).only(LEADERLESS),
        needs: Condition::AnyOf(&[is(SLOPPY, &["sloppy"]), is(COORDINATOR, &["node"])]),
        knob: slider("hint-expires", msg!("A hint is dropped after"),
            &[200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 600_000])
            .note(msg!("After that, the copy gets the write only by a repair.")),
        change: [msg!("a hint is dropped after {}")],
        swarm: among(&[300, 60_000]);

    /// Silence before a coordinator considers a replica down.
    DOUBT_AFTER_MS: u64 = "/protocol/doubt_after_ms", ms(limits::TIMEOUT_MS).default_to(150).only(LEADERLESS),
        knob: slider("doubt-after", msg!("Copy considered down after"),
            &[20, 50, 100, 150, 200, 300, 500, 1000, 2000, 60_000])
            .note(msg!("How long a coordinator waits for its answer.")),
        swarm: between(60, 200);

    /// Interval between each replica's anti-entropy exchanges.
    ANTI_ENTROPY_MS: Option<u64> = "/protocol/anti_entropy_ms", ms(limits::TIMEOUT_MS).or_none().only(LEADERLESS),
        default: "never",
        knob: slider("anti-entropy", msg!("Replicas compare every"), &[0, 100, 200, 500, 1000, 2000, 5000, 10_000])
            .off(msg!(context: "value of a setting", "never"))
            .note(msg!("Anti-entropy: two replicas compare what they have, and send each other what is missing.")),
        change: [msg!("replicas compare what they have every {}"), msg!("replicas no longer compare what they have")],
        swarm: between(100, 400).in_percent(60);

    /// Lifetime of a [tombstone](#tombstones), from the deletion.
    TOMBSTONE_EXPIRES_MS: Option<u64> = "/protocol/tombstone_expires_ms", ms(limits::RETENTION_MS).or_none().only(LEADERLESS),
        default: "never",
        needs: is(VERSIONS, &["timestamps"]),
        knob: slider("tombstone-expires", msg!("A tombstone is dropped after"),
            &[0, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 600_000])
            .off(msg!(context: "value of a setting", "never"))
            .note(msg!("A tombstone marks a deleted value. Without it, a copy that was away can bring the value \
                back.")),
        change: [msg!("replicas drop a tombstone after {}"), msg!("replicas keep every tombstone")];
}

/// Whether [`COORDINATOR`] is `client`, which [`Coordinator`] does not distinguish from `proxy`.
pub(crate) fn clients_coordinate(document: &serde_json::Value) -> bool {
    COORDINATOR.chosen(document) == Some("client")
}
