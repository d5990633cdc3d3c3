//! What failures cost: how long nobody could write, and how far back the lost writes go.

use narration::quantity::{duration, timestamp};
use replication::measure::Loss;
use replication::measure::outage::Outage;
use replication::promise::Promise;
use replication::run::Run;
use text::language::sentences;
use text::{tr, trn};

use super::tally::ChartData;
use super::trilemma::Measure;
use crate::shapes::tone::Tone;

/// Both measures at the cursor. The tally must be up to date.
pub fn recovery(run: &dyn Run, tally: &ChartData) -> [Measure; 2] {
    [without_service(run, tally), lost(run, tally)]
}

fn without_service(run: &dyn Run, tally: &ChartData) -> Measure {
    let now = run.now();
    let (title, so_far) = (tr!("Without service"), duration(now.0));
    let Some(longest) = tally.outages.longest(now) else {
        return Measure {
            title,
            value: tr!(context: "without service", "never").to_owned(),
            share: Some(0.0),
            tone: Tone::Ok,
            how: tr!(
                "At every moment so far, a client that knows where to write could have written."
            )
            .to_owned(),
        };
    };
    let (longest_us, all_us) = (longest.us_until(now), tally.outages.total_us(now));
    let outages = tally.outages.before(now);
    let goes_on = |outage: &Outage| outage.until.is_none_or(|until| until > now);
    let structure = &run.scenario().structure;
    // Other keys may be on other replicas, and still be writable. Other regions may still write.
    let has_some_keys = structure.partitions > 1 || structure.copies < structure.nodes;
    let mut regions = structure.region_by_client.iter();
    let has_regions = regions
        .next()
        .is_some_and(|first| regions.any(|other| other != first));
    let (from, time, all) = (
        timestamp(longest.since.0),
        duration(longest_us),
        duration(all_us),
    );
    let when = match (goes_on(&longest), has_some_keys, has_regions) {
        (true, true, _) => tr!("Since {from}, some keys can't be written."),
        (true, _, true) => tr!("Since {from}, a region can’t write."),
        (true, ..) => tr!("Since {from}, no write is possible."),
        (false, true, _) => tr!("From {from} on, some keys could not be written for {time}."),
        (false, _, true) => tr!("From {from} on, a region could not write for {time}."),
        (false, ..) => tr!("From {from} on, no write was possible for {time}."),
    };
    let number = outages.len();
    let among = match number {
        0 | 1 => String::new(),
        _ => trn!(
            number,
            "That is the longest of {number} outage, {all} together.",
            "That is the longest of {number} outages, {all} together."
        ),
    };
    let how = sentences(&[
        &when,
        &among,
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
        share: Some(share(all_us, now.0)),
        tone: if outages.last().is_some_and(goes_on) {
            Tone::Bad
        } else {
            Tone::Warn
        },
        how,
    }
}

fn lost(run: &dyn Run, tally: &ChartData) -> Measure {
    let (records, moment) = (run.records(), run.now());
    let happened = run.happened().min(tally.known());
    let lost = run.violations().iter();
    let lost = lost
        .filter(|violation| violation.promise == Promise::NoAckedWriteLost)
        .filter(|violation| violation.at.index() < happened);
    let loss = Loss::of(records, &tally.crashes, lost);
    let title = tr!("Time span of lost writes");
    if loss.writes == 0 {
        return Measure {
            title,
            value: tr!("none lost").to_owned(),
            share: Some(0.0),
            tone: Tone::Ok,
            how: tr!("No write that a client heard “done” for is lost so far.").to_owned(),
        };
    }
    let back_us = loss.goes_back_us();
    let writes = trn!(
        loss.writes,
        "{number} write",
        "{number} writes",
        number = loss.writes
    );
    let back = if loss.is_from_a_crash() {
        tr!(
            "The oldest lost write was acknowledged {time} before the crash.",
            time = duration(back_us)
        )
    } else {
        tr!(
            "The lost writes were acknowledged within {time} of each other.",
            time = duration(back_us)
        )
    };
    Measure {
        title,
        value: match back_us {
            0 => writes.clone(),
            us => duration(us),
        },
        share: Some(share(back_us, moment.0)),
        tone: Tone::Bad,
        how: sentences(&[
            &tr!("Lost although a client heard “done”: {writes}."),
            &back,
            tr!("People call this the recovery point (RPO)."),
            &tr!(
                "The whole bar is the time so far: {so_far}.",
                so_far = duration(moment.0)
            ),
        ]),
    }
}

fn share(us: u64, of_us: u64) -> f64 {
    (us as f64 / of_us.max(1) as f64).min(1.0)
}
