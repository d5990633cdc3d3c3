//! Knobs (controls of the settings panel) for the network: replication lag, jitter, and lost, duplicated or reordered messages.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect. A knob is *featured*
//! if the open scenario lists its setting as one to try. A slider's *stops* are the values that it offers.

use replication::primitives::delay::Delay;
use replication::primitives::ids::RegionId;
use replication::scenario::{ProtocolKind, fields};
use serde_json::{Map, Value as Json, json};
use text::language::{joined, tr_name};
use text::{msg, tr};

use super::context::{KnobContext, OptionSet};
use super::knob::{
    Knob, KnobChange, List, ListEntry, Slider, explanation, format_ms, json_ratio, option_label,
    scale_slider,
};

/// The stops of the sliders for the lag, and for the jitter (p99 over median, in tenths).
const LAGS_MS: &[u64] = &[
    0, 1, 2, 3, 5, 7, 10, 15, 20, 25, 30, 35, 40, 50, 60, 70, 80, 100, 120, 140, 160, 200, 250,
    300, 320, 400, 500, 650, 800, 1000, 1500, 2000, 3000, 5000, 10_000, 20_000, 30_000, 60_000,
];
const JITTERS_TENTHS: &[u64] = &[
    10, 12, 15, 20, 30, 40, 60, 80, 100, 150, 200, 300, 500, 1000,
];

/// The options for where replication lag arises: the stages that get equal shares of it, a label, and a description.
const LAG_SPLITS: [(&[&str], &str, &str); 5] = [
    (
        &[],
        msg!(context: "option of a setting", "Not known"),
        msg!(
            "Monitoring often shows only how long it is. Half of it counts as not sent yet: if the leader crashes, that half is lost. If “done” waits for a follower, it does not wait for the usual lag, but for half of each rise."
        ),
    ),
    (
        &["unsent", "unapplied"],
        msg!(context: "option of a setting", "Half before sending, half before applying"),
        msg!(
            "If the leader crashes, the half that it has not sent is lost. If “done” waits for a follower, it waits for that half, too."
        ),
    ),
    (
        &["unsent"],
        msg!(context: "option of a setting", "At the leader, not sent yet"),
        msg!("If the leader crashes, all of it is lost."),
    ),
    (
        &["on_wire"],
        msg!(context: "option of a setting", "On the way"),
        msg!("If the leader crashes, it still arrives."),
    ),
    (
        &["unapplied"],
        msg!(context: "option of a setting", "At the follower, not applied yet"),
        msg!(
            "If the leader crashes, nothing is lost: the follower has it, and reads will show it soon."
        ),
    ),
];

/// Delay distributions that were fitted to measurements of real systems: the name in a scenario file, and a label.
const MEASURED_DELAYS: [(&str, &str); 4] = [
    (
        "lnkd_ssd",
        msg!(context: "option of a setting", "LNKD-SSD: LinkedIn, on flash"),
    ),
    (
        "lnkd_disk",
        msg!(context: "option of a setting", "LNKD-DISK: LinkedIn, on spinning disks"),
    ),
    (
        "ymmr",
        msg!(context: "option of a setting", "YMMR: Yammer’s Riak"),
    ),
    (
        "wan",
        msg!(context: "option of a setting", "WAN: LNKD-DISK, other regions 75 ms away"),
    ),
];

pub fn group(ctx: &KnobContext) -> Knob {
    let is_leaderless = ctx.has_protocol(ProtocolKind::Leaderless);
    let network = &ctx.settings.network;
    let write_delay = if is_leaderless {
        &network.w
    } else {
        &network.replication
    };
    // Without a leader, a scenario may give each leg of a request (such as `w`, a write's way to a replica) its own delay
    // distribution, or name a measured set of them. One slider can't change these.
    let legs = ctx.value(&fields::LEGS);
    let has_leg_delays = is_leaderless && (legs.is_string() || legs.get("w").is_some());
    let (lag_ms, jitter_tenths) = match write_delay {
        Delay::LogNormal {
            median_ms,
            p99_over_p50,
        } if !has_leg_delays => (
            median_ms.round() as u64,
            (p99_over_p50 * 10.0).round() as u64,
        ),
        // No lag, and a factor of 1: no jitter.
        _ => (0, 10),
    };
    let mut knobs = Vec::new();
    if is_leaderless {
        knobs.extend(measured_delay_knobs(ctx, &legs));
    }
    let pointer = fields::REPLICATION_LAG_MS.pointer;
    let name = if is_leaderless {
        tr!("Delay of a write to a copy")
    } else {
        tr!("Replication lag")
    };
    let change = |ms: u64| KnobChange::set(pointer, ms);
    if !has_leg_delays {
        knobs.push(Knob::Slider(Slider {
            note: Some(tr!(
                "How much later the other replicas show a write. Half of the writes take longer.{next_sentence}",
                next_sentence = remote_lags_sentence(ctx, lag_ms)
            )),
            is_featured: ctx.features_any(&[pointer]),
            ..scale_slider("lag", name, LAGS_MS, lag_ms, format_ms, change)
        }));
    }
    if ctx.has_effect(&fields::LAG_SPIKES) {
        knobs.extend(ctx.declared_knobs(&[&fields::SPIKES_TO_MS]));
        if let Some(spikes) = network.lag.spikes {
            knobs.push(
                ctx.knob_with_value(&fields::SPIKES_EVERY_MS, spikes.episodes.every_us / 1000),
            );
            knobs.extend(ctx.declared_knobs(&[&fields::SPIKES_TOGETHER]));
        }
    }
    if ctx.has_effect(&fields::LAG_SPLIT) {
        knobs.extend(lag_split_knobs(ctx));
    }
    if ctx.has_protocol(ProtocolKind::SingleLeader) {
        // A text box for lag measurements from PostgreSQL.
        knobs.push(Knob::PastedLag);
    }
    let pointer = fields::JITTER.pointer;
    let jitter = narration::quantity::decimal(jitter_tenths, 10);
    let label = |tenths| format!("×{}", narration::quantity::decimal(tenths, 10));
    let change = |tenths: u64| KnobChange::set(pointer, json_ratio(tenths, 10));
    if !has_leg_delays {
        knobs.push(Knob::Slider(Slider {
            note: Some(tr!(
                "One delay in 100 is more than {jitter} times the usual one."
            )),
            is_featured: ctx.features_any(&[pointer]),
            ..scale_slider(
                "jitter",
                tr!(context: "name of a setting", "Jitter"),
                JITTERS_TENTHS,
                jitter_tenths,
                label,
                change,
            )
        }));
    }
    knobs.extend(ctx.declared_knobs(&[&fields::LOSS_PERCENT]));
    knobs.extend(rarely_used_knobs(ctx));
    Knob::Group(msg!(context: "group of settings", "Network"), knobs)
}

/// A sentence with the lag from the first region to each other one, including the distance. Empty if there is only one region.
fn remote_lags_sentence(ctx: &KnobContext, lag_ms: u64) -> String {
    let regions = &ctx.scenario.names.regions;
    let describe = |(to, region): (usize, &String)| {
        let (from, to) = (RegionId(0), RegionId(to as u8));
        let distance_us = ctx
            .settings
            .network
            .distance_us(from, to, regions.len() as u8);
        let (lag, region) = (format_ms(lag_ms + distance_us / 1000), tr_name(region));
        tr!(context: "the lag in a region", "{lag} in {region}")
    };
    let remote_lags: Vec<String> = regions.iter().enumerate().skip(1).map(describe).collect();
    if remote_lags.is_empty() {
        String::new()
    } else {
        let lags = joined(
            &remote_lags,
            &|most, next| tr!(context: "list", "{most}, {next}"),
        );
        let region = tr_name(&regions[0]);
        format!(
            " {}",
            tr!("With the distance from {region}, it is about {lags}.")
        )
    }
}

/// The entry that is chosen if the scenario's text has a value that the list does not offer.
fn custom_entry() -> ListEntry {
    ListEntry {
        value: CUSTOM.to_owned(),
        label: tr!(context: "option of a setting", "as in this scenario’s text").to_owned(),
        change: None,
    }
}

const CUSTOM: &str = "own";

/// The menu for where the lag arises, and the description of the chosen option. Monitoring shows the lag only as one number.
fn lag_split_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let pointer = fields::LAG_SPLIT.pointer;
    let split = ctx.value(&fields::LAG_SPLIT);
    let shares = split.as_object().into_iter().flatten();
    let shares = shares.map(|(stage, share)| (stage.as_str(), share.as_f64().unwrap_or(0.0)));
    let shares: Vec<(&str, f64)> = shares.filter(|(_, share)| *share > 0.0).collect();
    let is_current = |stages: &[&str]| {
        let is_even = shares.iter().all(|(_, share)| *share == shares[0].1);
        let has_share = |stage: &&str| shares.iter().any(|(other, _)| other == stage);
        is_even && shares.len() == stages.len() && stages.iter().all(has_share)
    };
    let chosen = LAG_SPLITS.iter().find(|(stages, ..)| is_current(stages));
    let entry = |(stages, name, _): &(&[&str], &str, &str)| ListEntry {
        value: stages.join(" "),
        label: option_label(name).to_owned(),
        change: Some(if stages.is_empty() {
            KnobChange::set(pointer, Json::Null)
        } else {
            let even = stages.iter().map(|stage| ((*stage).to_owned(), 1.into()));
            KnobChange::set(pointer, even.collect::<Map<String, Json>>())
        }),
    };
    let custom = chosen.is_none().then(custom_entry);
    let list = List {
        id: "lag-split".to_owned(),
        name: tr!("Where the lag is").to_owned(),
        entries: LAG_SPLITS.iter().map(entry).chain(custom).collect(),
        chosen: chosen.map_or_else(|| CUSTOM.to_owned(), |(stages, ..)| stages.join(" ")),
        is_featured: ctx.features_any(&[pointer]),
    };
    let description = chosen.map(|(.., description)| explanation(tr(description)));
    [Knob::List(list)].into_iter().chain(description).collect()
}

/// Without a leader: the menu of delays that were measured in real systems, and their source.
fn measured_delay_knobs(ctx: &KnobContext, legs: &Json) -> [Knob; 2] {
    let pointer = fields::LEGS.pointer;
    let entry = |value: &str, label: &str, legs: Json| ListEntry {
        value: value.to_owned(),
        label: label.to_owned(),
        change: Some(KnobChange::set(pointer, legs)),
    };
    let mut entries = vec![entry(
        "",
        tr!(context: "option of a setting", "as set below"),
        json!({}),
    )];
    entries
        .extend(MEASURED_DELAYS.map(|(name, label)| entry(name, option_label(label), name.into())));
    let chosen = match legs {
        Json::String(name) => name,
        Json::Object(legs) if !legs.is_empty() => {
            entries.push(custom_entry());
            CUSTOM
        }
        _ => "",
    };
    [
        Knob::List(List {
            id: "legs".to_owned(),
            name: tr!("Measured delays").to_owned(),
            entries,
            chosen: chosen.to_owned(),
            is_featured: ctx.features_any(&[pointer]),
        }),
        Knob::Source {
            intro: tr!("Fits to measurements, from"),
            title: "Bailis et al., VLDB 2012",
            link: "https://www.vldb.org/pvldb/vol5/p776_peterbailis_vldb2012.pdf",
        },
    ]
}

/// The knobs that few users need.
fn rarely_used_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let mut knobs = ctx.declared_knobs(&[
        &fields::STREAM_WRITES_PER_S,
        &fields::CLIENT_TIMEOUT_MS,
        &fields::DUPLICATE_PERCENT,
        &fields::REORDER_PERCENT,
        &fields::REORDER_MS,
        &fields::CLIENT_MS,
        &fields::PEER_MS,
    ]);
    knobs.extend(ctx.option_knobs(OptionSet::Network));
    let is_on = ctx.scenario.shows_clocks();
    knobs.push(Knob::Switch(super::Switch {
        id: "show-clocks".to_owned(),
        name: tr!("Vector clocks in the diagram").to_owned(),
        is_on,
        note: tr!("Each sending and each arrival gets a counter for each lane, from the top."),
        is_featured: ctx.features_any(&["/show_clocks"]),
        change: KnobChange::set_and_restart("/show_clocks", !is_on),
    }));
    knobs
}
