//! What failures cost: how long nobody could write, and how far back the lost writes go.

use replication::measure::Loss;
use replication::measure::outage::Outage;
use replication::promise::Promise;
use replication::run::Run;

use super::tally::ChartData;
use super::trilemma::Measure;
use crate::picture::tone::Tone;
use crate::quantity::{count, duration, moment};

/// Both measures at the cursor. The tally must be up to date.
pub fn recovery(run: &dyn Run, tally: &ChartData) -> [Measure; 2] {
    [without_service(run, tally), lost(run, tally)]
}

fn without_service(run: &dyn Run, tally: &ChartData) -> Measure {
    let now = run.now();
    let (title, so_far) = ("Without service", duration(now.0));
    let Some(longest) = tally.outages.longest(now) else {
        return Measure {
            title,
            value: "never".to_owned(),
            share: Some(0.0),
            tone: Tone::Ok,
            how: "At every moment so far, a client that knows where to write could have written."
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
    let (was, is) = match (has_some_keys, regions.next()) {
        (true, _) => (
            "some keys could not be written",
            "some keys can't be written",
        ),
        (false, Some(first)) if regions.any(|other| other != first) => {
            ("a region could not write", "a region can’t write")
        }
        _ => ("no write was possible", "no write is possible"),
    };
    let from = moment(longest.since.0);
    let mut how = match goes_on(&longest) {
        true => format!("Since {from}, {is}."),
        false => format!("From {from} on, {was} for {}.", duration(longest_us)),
    };
    let number = outages.len();
    if number > 1 {
        how += &format!(
            " That is the longest of {number} outages, {} together.",
            duration(all_us)
        );
    }
    how += &format!(
        " It counts whether anybody wanted to write or not. People call this the recovery time (RTO). The whole bar is the time so far: {so_far}."
    );
    Measure {
        title,
        value: match number {
            1 => duration(longest_us),
            _ => format!("{}, {} in all", duration(longest_us), duration(all_us)),
        },
        share: Some(share(all_us, now.0)),
        tone: match outages.last().is_some_and(goes_on) {
            true => Tone::Bad,
            false => Tone::Warn,
        },
        how,
    }
}

fn lost(run: &dyn Run, tally: &ChartData) -> Measure {
    let (records, now) = (run.records(), run.now());
    let happened = run.happened().min(tally.known());
    let lost = run.violations().iter();
    let lost = lost
        .filter(|violation| violation.promise == Promise::NoAckedWriteLost)
        .filter(|violation| violation.at.index() < happened);
    let loss = Loss::of(records, &tally.crashes, lost);
    let title = "Time span of lost writes";
    if loss.writes == 0 {
        return Measure {
            title,
            value: "none lost".to_owned(),
            share: Some(0.0),
            tone: Tone::Ok,
            how: "No write that a client heard “done” for is lost so far.".to_owned(),
        };
    }
    let back_us = loss.goes_back_us();
    let writes = count(u64::from(loss.writes), "write", "writes");
    let back = match loss.is_from_a_crash() {
        true => format!(
            "The oldest lost write was acknowledged {} before the crash.",
            duration(back_us)
        ),
        false => format!(
            "The lost writes were acknowledged within {} of each other.",
            duration(back_us)
        ),
    };
    Measure {
        title,
        value: match back_us {
            0 => writes.clone(),
            us => duration(us),
        },
        share: Some(share(back_us, now.0)),
        tone: Tone::Bad,
        how: format!(
            "Lost although a client heard “done”: {writes}. {back} People call this the recovery point (RPO). The whole bar is the time so far: {}.",
            duration(now.0)
        ),
    }
}

fn share(us: u64, of_us: u64) -> f64 {
    (us as f64 / of_us.max(1) as f64).min(1.0)
}
