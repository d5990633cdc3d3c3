//! Knobs for a network that delays, loses, repeats and reorders messages.

use replication::primitives::delay::Delay;
use replication::primitives::ids::RegionId;
use replication::scenario::{ProtocolKind, fields};
use serde_json::{Map, Value as Json, json};
use text::language::{joined, name};
use text::{msg, tr};

use super::parts::{
    Board, Knob, KnobChange, List, ListEntry, Slider, fraction, ms, option_words, scaled, why,
};

const LAGS_MS: &[u64] = &[
    0, 1, 2, 3, 5, 7, 10, 15, 20, 25, 30, 35, 40, 50, 60, 70, 80, 100, 120, 140, 160, 200, 250,
    300, 320, 400, 500, 650, 800, 1000, 1500, 2000, 3000, 5000, 10_000, 20_000, 30_000, 60_000,
];
const JITTERS_TENTHS: &[u64] = &[
    10, 12, 15, 20, 30, 40, 60, 80, 100, 150, 200, 300, 500, 1000,
];

/// Where replication lag can arise: the fields of the scenario that get equal parts of it, a name on the page, and what it
/// means.
const PLACES: [(&[&str], &str, &str); 5] = [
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

/// Fits of measured delays, and their names on the page.
const LEGS: [(&str, &str); 4] = [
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

pub fn knobs(board: &Board) -> Knob {
    let leaderless = board.is(ProtocolKind::Leaderless);
    let network = &board.settings.network;
    let carried = if leaderless {
        &network.w
    } else {
        &network.replication
    };
    // A scenario may give each leg its own distribution. One number can't change these.
    let legs = board.at(&fields::LEGS);
    let own_legs = leaderless && (legs.is_string() || legs.get("w").is_some());
    let (lag_ms, jitter_tenths) = match carried {
        Delay::LogNormal {
            median_ms,
            p99_over_p50,
        } if !own_legs => (
            median_ms.round() as u64,
            (p99_over_p50 * 10.0).round() as u64,
        ),
        _ => (0, 10),
    };
    let mut knobs = Vec::new();
    if leaderless {
        knobs.extend(measured_legs(board, &legs));
    }
    let pointer = fields::REPLICATION_LAG_MS.pointer;
    let name = if leaderless {
        tr!("Delay of a write to a copy")
    } else {
        tr!("Replication lag")
    };
    let change = |ms: u64| KnobChange::set(pointer, ms);
    knobs.extend((!own_legs).then(|| {
        Knob::Slider(Slider {
            note: Some(tr!(
                "How much later the other replicas show a write. Half of the writes take longer.{next_sentence}",
                next_sentence = far_away(board, lag_ms)
            )),
            is_told: board.is_story_about(&[pointer]),
            ..scaled("lag", name, LAGS_MS, lag_ms, ms, change)
        })
    }));
    if board.counts(&fields::LAG_SPIKES) {
        knobs.extend(board.knobs(&[&fields::SPIKES_TO_MS]));
        if let Some(spikes) = network.lag.spikes {
            knobs.push(board.knob_at(&fields::SPIKES_EVERY_MS, spikes.spells.every_us / 1000));
            knobs.extend(board.knobs(&[&fields::SPIKES_TOGETHER]));
        }
    }
    if board.counts(&fields::LAG_SPLIT) {
        knobs.extend(places(board));
    }
    if board.is(ProtocolKind::SingleLeader) {
        knobs.push(Knob::PastedLag);
    }
    let pointer = fields::JITTER.pointer;
    let jitter = narration::quantity::decimal(jitter_tenths, 10);
    let written = |tenths| format!("×{}", narration::quantity::decimal(tenths, 10));
    let change = |tenths: u64| KnobChange::set(pointer, fraction(tenths, 10));
    knobs.extend((!own_legs).then(|| {
        Knob::Slider(Slider {
            note: Some(tr!(
                "One delay in 100 is more than {jitter} times the usual one."
            )),
            is_told: board.is_story_about(&[pointer]),
            ..scaled(
                "jitter",
                tr!(context: "name of a setting", "Jitter"),
                JITTERS_TENTHS,
                jitter_tenths,
                written,
                change,
            )
        })
    }));
    knobs.extend(board.knobs(&[&fields::LOSS_PERCENT]));
    knobs.extend(rare(board));
    Knob::Group(msg!(context: "group of settings", "Network"), knobs)
}

/// The lag from the first region to each other one, if there are several: the distance is added.
fn far_away(board: &Board, lag_ms: u64) -> String {
    let regions = &board.scenario.names.regions;
    let far = |(to, region): (usize, &String)| {
        let (from, to) = (RegionId(0), RegionId(to as u8));
        let way_us = board
            .settings
            .network
            .distance_us(from, to, regions.len() as u8);
        let (lag, region) = (ms(lag_ms + way_us / 1000), name(region));
        tr!(context: "the lag in a region", "{lag} in {region}")
    };
    let far: Vec<String> = regions.iter().enumerate().skip(1).map(far).collect();
    if far.is_empty() {
        String::new()
    } else {
        let lags = joined(&far, &|most, next| tr!(context: "list", "{most}, {next}"));
        let region = name(&regions[0]);
        format!(
            " {}",
            tr!("With the distance from {region}, it is about {lags}.")
        )
    }
}

/// The entry that is chosen if the scenario's text has a value that the list does not offer.
fn own_entry() -> ListEntry {
    ListEntry {
        value: OWN.to_owned(),
        words: tr!(context: "option of a setting", "as in this scenario’s text").to_owned(),
        change: None,
    }
}

const OWN: &str = "own";

/// Where the lag arises. Monitoring shows it as one number.
fn places(board: &Board) -> Vec<Knob> {
    let pointer = fields::LAG_SPLIT.pointer;
    let split = board.at(&fields::LAG_SPLIT);
    let shares = split.as_object().into_iter().flatten();
    let shares = shares.map(|(place, share)| (place.as_str(), share.as_f64().unwrap_or(0.0)));
    let shares: Vec<(&str, f64)> = shares.filter(|(_, share)| *share > 0.0).collect();
    let is_it = |places: &[&str]| {
        let is_even = shares.iter().all(|(_, share)| *share == shares[0].1);
        let has = |place: &&str| shares.iter().any(|(other, _)| other == place);
        is_even && shares.len() == places.len() && places.iter().all(has)
    };
    let chosen = PLACES.iter().find(|(places, ..)| is_it(places));
    let entry = |(places, name, _): &(&[&str], &str, &str)| ListEntry {
        value: places.join(" "),
        words: option_words(name).to_owned(),
        change: Some(if places.is_empty() {
            KnobChange::set(pointer, Json::Null)
        } else {
            let even = places.iter().map(|place| ((*place).to_owned(), 1.into()));
            KnobChange::set(pointer, even.collect::<Map<String, Json>>())
        }),
    };
    let own = chosen.is_none().then(own_entry);
    let list = List {
        id: "lag-split".to_owned(),
        name: tr!("Where the lag is").to_owned(),
        entries: PLACES.iter().map(entry).chain(own).collect(),
        chosen: chosen.map_or_else(|| OWN.to_owned(), |(places, ..)| places.join(" ")),
        is_told: board.is_story_about(&[pointer]),
    };
    let means = chosen.map(|(.., means)| why(tr(means)));
    [Knob::List(list)].into_iter().chain(means).collect()
}

/// Leaderless: delays that were measured in real systems.
fn measured_legs(board: &Board, legs: &Json) -> [Knob; 2] {
    let pointer = fields::LEGS.pointer;
    let entry = |value: &str, words: &str, legs: Json| ListEntry {
        value: value.to_owned(),
        words: words.to_owned(),
        change: Some(KnobChange::set(pointer, legs)),
    };
    let mut entries = vec![entry(
        "",
        tr!(context: "option of a setting", "as set below"),
        json!({}),
    )];
    entries.extend(LEGS.map(|(name, words)| entry(name, option_words(words), name.into())));
    let chosen = match legs {
        Json::String(name) => name,
        Json::Object(legs) if !legs.is_empty() => {
            entries.push(own_entry());
            OWN
        }
        _ => "",
    };
    [
        Knob::List(List {
            id: "legs".to_owned(),
            name: tr!("Measured delays").to_owned(),
            entries,
            chosen: chosen.to_owned(),
            is_told: board.is_story_about(&[pointer]),
        }),
        Knob::Source {
            says: tr!("Fits to measurements, from"),
            title: "Bailis et al., VLDB 2012",
            link: "https://www.vldb.org/pvldb/vol5/p776_peterbailis_vldb2012.pdf",
        },
    ]
}

/// The knobs that few visitors need.
fn rare(board: &Board) -> Vec<Knob> {
    let mut knobs = board.knobs(&[
        &fields::STREAM_WRITES_PER_S,
        &fields::CLIENT_TIMEOUT_MS,
        &fields::DUPLICATE_PERCENT,
        &fields::REORDER_PERCENT,
        &fields::REORDER_MS,
        &fields::CLIENT_MS,
        &fields::PEER_MS,
    ]);
    knobs.extend(board.options(true));
    let is_on = board.scenario.shows_clocks();
    knobs.push(Knob::Switch(super::Switch {
        id: "show-clocks".to_owned(),
        name: tr!("Vector clocks in the diagram").to_owned(),
        is_on,
        note: tr!("Each sending and each arrival gets a counter for each lane, from the top."),
        is_told: board.is_story_about(&["/show_clocks"]),
        change: KnobChange::renew("/show_clocks", !is_on),
    }));
    knobs
}
