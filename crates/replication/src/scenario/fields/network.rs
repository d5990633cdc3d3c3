//! Declares the fields of `network`.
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

/// The stops of the percentage sliders, in millionths.
const SHARES_PPM: &[u64] = &[
    0, 1000, 2000, 5000, 10_000, 20_000, 50_000, 100_000, 150_000, 200_000, 300_000, 500_000,
    1_000_000,
];

settings! {
    /// Median [replication lag](#where-replication-lag-is), excluding `distance_ms`. If leaderless, the median delay of
    /// leg `w`.
    REPLICATION_LAG_MS: f64 = "/network/replication_lag_ms", float_ms(limits::LAG_MS).default_to(50), knob: CUSTOM,
        swarm: among(&[1, 5, 20, 80, 250]);

    /// Relative [shares of the lag](#where-replication-lag-is). At least one must be positive.
    LAG_SPLIT: () = "/network/lag_split", object().nullable().only(SINGLE_LEADER | MULTI_LEADER),
        default: "half at each end", knob: CUSTOM;

    /// Waiting at the sender.
    LAG_UNSENT: f64 = "/network/lag_split/unsent", number(limits::LAG_MS).default_to(0), knob: CUSTOM;

    /// On the wire.
    LAG_ON_WIRE: f64 = "/network/lag_split/on_wire", number(limits::LAG_MS),
        default: "as `peer_ms`", knob: CUSTOM;

    /// Persisted by the receiver, but not applied.
    LAG_UNAPPLIED: f64 = "/network/lag_split/unapplied", number(limits::LAG_MS).default_to(0), knob: CUSTOM;

    /// [Lag spikes](#lag-spikes).
    LAG_SPIKES: () = "/network/lag_spikes", object().nullable().only(SINGLE_LEADER | MULTI_LEADER),
        default: "none", knob: CUSTOM;

    /// Peak lag.
    SPIKES_TO_MS: f64 = "/network/lag_spikes/to_ms", float_ms(limits::LAG_MS).required(),
        knob: slider("lag-spikes", msg!("At times the lag rises to"),
            &[0, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 30_000, 60_000])
            .off(msg!(context: "value of a setting", "never"))
            .note(msg!("Followers are late then. “Done” is late too if it waits for them and the lag is on the way."));

    /// Duration; at least `to_ms`.
    SPIKES_FOR_MS: u64 = "/network/lag_spikes/for_ms", ms(limits::TIMEOUT_MS),
        default: "`to_ms`",
        knob: no_knob("It follows the knob for how high the lag rises.");

    /// Mean interval; at least `for_ms`.
    SPIKES_EVERY_MS: u64 = "/network/lag_spikes/every_ms", ms(limits::TIMEOUT_MS),
        default: "10 times `for_ms`",
        knob: slider("lag-spikes-every", msg!("That happens about every"),
            &[1000, 2000, 5000, 10_000, 20_000, 50_000, 100_000, 200_000, 600_000]);

    /// Spikes hit all of a leader's followers simultaneously.
    SPIKES_TOGETHER: bool = "/network/lag_spikes/together", flag(false),
        knob: switch("lag-spikes-together", msg!("For all followers at once"))
            .note(msg!("That happens if the leader is the cause, for example with a very large write."));

    /// Throughput limit per receiving replica. Excess writes queue at the sender.
    STREAM_WRITES_PER_S: f64 = "/network/stream_writes_per_s",
        number(limits::STREAM_PER_S).nullable().only(SINGLE_LEADER | MULTI_LEADER),
        default: "no limit",
        knob: slider("stream-rate", msg!("Writes a second to each follower"),
            &[0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000])
            .template(msg!("{} a second")).off(msg!(context: "value of a setting", "no limit"))
            .note(msg!("If clients write faster, the rest waits at the leader.")),
        // This is enough for all writes of the clients, so that nothing remains to be sent at the end.
        swarm: between(60, 300).in_percent(15);

    /// Ratio of p99 to median for delays between replicas (log-normal). 1 means constant.
    JITTER: f64 = "/network/jitter", number(limits::JITTER).default_to(2), knob: CUSTOM,
        swarm: among(&[1, 2, 3, 4]);

    /// Median delay between client and replica.
    CLIENT_MS: f64 = "/network/client_ms", float_ms(limits::LAG_MS).default_to(10),
        knob: slider("client-delay", msg!("Between clients and replicas"),
            &[0, 1, 2, 5, 10, 20, 25, 50, 100, 200, 500]),
        swarm: among(&[1, 5, 20]);

    /// Ratio of p99 to median for `client_ms`.
    CLIENT_JITTER: f64 = "/network/client_jitter", number(limits::JITTER),
        default: "as `jitter`, at most 2",
        knob: no_knob("It follows the knob for jitter."),
        swarm: among(&[1, 2, 3, 4]).in_percent(50);

    /// Median delay of every other message between replicas.
    PEER_MS: f64 = "/network/peer_ms", float_ms(limits::LAG_MS).default_to(5),
        knob: slider("peer-delay", msg!("Between replicas, one way"), &[0, 1, 2, 5, 10, 20, 50, 100, 200, 500])
            .note(msg!("An acknowledgement takes about twice this long: there and back.")),
        swarm: among(&[1, 5, 15]);

    /// Messages lost.
    LOSS_PERCENT: u32 = "/network/loss_percent", percent(),
        knob: slider("loss", msg!("Messages lost"), SHARES_PPM),
        change: [msg!("{} of all messages are lost")],
        swarm: between(1, 10).in_percent(40);

    /// Messages duplicated between replicas, except in streams.
    DUPLICATE_PERCENT: u32 = "/network/duplicate_percent", percent(),
        knob: slider("duplicates", msg!("Messages that arrive twice"), SHARES_PPM),
        change: [msg!("{} of all messages arrive twice")],
        swarm: between(1, 20).in_percent(30);

    /// Messages held back between replicas, except in streams.
    REORDER_PERCENT: u32 = "/network/reorder_percent", percent(),
        knob: slider("reordered", msg!("Messages held back"), SHARES_PPM)
            .note(msg!("Later ones overtake them. Never within a log’s stream, which is ordered.")),
        change: [msg!("{} of all messages are held back, so that others overtake them")],
        swarm: between(1, 20).in_percent(30);

    /// Delay of held-back messages.
    REORDER_MS: u64 = "/network/reorder_ms", fractional_ms(limits::LAG_MS).default_to(100),
        needs: on(REORDER_PERCENT),
        knob: slider("held-back", msg!("Held back for"), &[1, 5, 10, 20, 50, 100, 200, 500, 1000, 2000]),
        swarm: between(20, 200);

    /// Additional one-way delay between regions.
    DISTANCE_MS: Option<u64> = "/network/distance_ms", fractional_ms(limits::LAG_MS).or_none(),
        default: "as below",
        needs: Condition::Regions, knob: CUSTOM;

    /// Overrides `distance_ms`, once per pair.
    DISTANCES: () = "/network/distances",
        list(0..=*limits::REGIONS.end() * (*limits::REGIONS.end() - 1) / 2, &FieldForm::Object),
        default: "none",
        needs: Condition::Regions, knob: CUSTOM;

    /// Request timeout, after which the outcome is unknown.
    CLIENT_TIMEOUT_MS: u64 = "/network/client_timeout_ms", ms(limits::TIMEOUT_MS).default_to(2000),
        default: "2000; 30000 with `driver_retries`; 5 heartbeats if that is more, the ack is `quorum` and `waits_for_members` is `briefly`",
        knob: slider("patience", msg!("Clients give up after"),
            &[100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 30_000, 60_000])
            .note(msg!("Then they don’t know whether a write happened.")),
        change: [msg!("clients give up after {}")],
        swarm: between(200, 800);
}
