//! What failures cost in a run: the recovery time (RTO), in which nobody could write, and the recovery point (RPO), which is how far
//! back the lost writes go.
//!
//! The *cursor* is the playback position in a simulated run. A `Measure` is shown as a value with a bar, of which `share` is the
//! filled part. In the texts, "done" means acknowledged.

use narration::quantity::{duration, timestamp};
use replication::measure::Loss;
use replication::measure::outage::Outage;
use replication::run::Run;
use text::language::sentences;
use text::{tr, trn};

use super::data::ChartData;
use super::trilemma::{Measure, lost_writes, share};
use crate::shapes::tone::Tone;

/// Returns the recovery time and the recovery point at the run's cursor. `data` must be up to date.
pub fn recovery(run: &dyn Run, data: &ChartData) -> [Measure; 2] {
    [recovery_time(run, data), recovery_point(run, data)]
}

fn recovery_time(run: &dyn Run, data: &ChartData) -> Measure {
    let now = run.now();
    let (title, so_far) = (tr!("Without service"), duration(now.0));
    let Some(longest) = data.outages.longest(now) else {
        return Measure {
            title,
            value: tr!(context: "without service", "never").to_owned(),
            share: Some(0.0),
            tone: Tone::Ok,
            explanation: tr!(
                "At every moment so far, a client that knows where to write could have written."
            )
            .to_owned(),
        };
    };
    let (longest_us, total_us) = (longest.duration_us(now), data.outages.total_us(now));
    let outages = data.outages.before(now);
    let is_ongoing = |outage: &Outage| outage.until.is_none_or(|until| until > now);
    let structure = &run.scenario().structure;
    // Other keys may be on other replicas, and still be writable. Other regions may still write.
    let affects_some_keys = structure.partitions > 1 || structure.copies < structure.nodes;
    let mut regions = structure.region_by_client.iter();
    // Whether the clients are in more than one region.
    let affects_a_region = regions
        .next()
        .is_some_and(|first| regions.any(|other| other != first));
    let from = timestamp(longest.since.0);
    let (time, all) = (duration(longest_us), duration(total_us));
    let when = if is_ongoing(&longest) {
        if affects_some_keys {
            tr!("Since {from}, some keys can't be written.")
        } else if affects_a_region {
            tr!("Since {from}, a region can’t write.")
        } else {
            tr!("Since {from}, no write is possible.")
        }
    } else if affects_some_keys {
        tr!("From {from} on, some keys could not be written for {time}.")
    } else if affects_a_region {
        tr!("From {from} on, a region could not write for {time}.")
    } else {
        tr!("From {from} on, no write was possible for {time}.")
    };
    let number = outages.len();
    let count_sentence = match number {
        0 | 1 => String::new(),
        _ => trn!(
            number,
            "That is the longest of {number} outage, {all} together.",
            "That is the longest of {number} outages, {all} together."
        ),
    };
    let explanation = sentences(&[
        &when,
        &count_sentence,
        tr!(
            "It counts whether anybody wanted to write or not. People call this the recovery time (RTO)."
        ),
        &tr!("The whole bar is the time so far: {so_far}."),
    ]);
    Measure {
        title,
        value: match number {
            1 => time,
            _ => tr!("{time}, {all} in all"),
        },
        share: Some(share(total_us, now.0)),
        tone: if outages.last().is_some_and(is_ongoing) {
            Tone::Bad
        } else {
            Tone::Warn
        },
        explanation,
    }
}

fn recovery_point(run: &dyn Run, data: &ChartData) -> Measure {
    let (records, now) = (run.records(), run.now());
    let happened = run.happened().min(data.record_count());
    let loss = Loss::from_violations(records, &data.crashes, lost_writes(run, happened));
    let title = tr!("Time span of lost writes");
    if loss.writes == 0 {
        return Measure {
            title,
            value: tr!("none lost").to_owned(),
            share: Some(0.0),
            tone: Tone::Ok,
            explanation: tr!("No write that a client heard “done” for is lost so far.").to_owned(),
        };
    }
    let span_us = loss.recovery_point_us();
    let writes = trn!(
        loss.writes,
        "{number} write",
        "{number} writes",
        number = loss.writes
    );
    let span_sentence = if loss.is_from_a_crash() {
        tr!(
            "The oldest lost write was acknowledged {time} before the crash.",
            time = duration(span_us)
        )
    } else {
        tr!(
            "The lost writes were acknowledged within {time} of each other.",
            time = duration(span_us)
        )
    };
    Measure {
        title,
        value: match span_us {
            0 => writes.clone(),
            us => duration(us),
        },
        share: Some(share(span_us, now.0)),
        tone: Tone::Bad,
        explanation: sentences(&[
            &tr!("Lost although a client heard “done”: {writes}."),
            &span_sentence,
            tr!("People call this the recovery point (RPO)."),
            &tr!(
                "The whole bar is the time so far: {so_far}.",
                so_far = duration(now.0)
            ),
        ]),
    }
}
