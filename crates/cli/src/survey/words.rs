//! Surveys for people: a few sentences for each scenario, then a table with all of them side by side.

use replication::survey::{
    Outcomes, PerRun, Period, StaleReads, Staleness, StalenessPoint, Survey,
};

use super::OfFile;
use super::beside::table;
use super::quantities::{after, percent, percent_of, seeds, time};

/// How many operations ended in some way.
pub type Ended = fn(&Outcomes) -> u64;

/// The text for all surveys.
pub fn text(surveys: &[OfFile]) -> String {
    let mut text = String::new();
    for (number, OfFile { file, survey }) in surveys.iter().enumerate() {
        text += &match surveys.len() {
            1 => format!("{}\n", survey.title),
            _ => format!("[{}] {} ({file})\n", number + 1, survey.title),
        };
        for sentence in sentences(survey, surveys) {
            text += &format!("{sentence}\n");
        }
        text.push('\n');
    }
    text + &table(surveys)
}

fn sentences(survey: &Survey, all: &[OfFile]) -> Vec<String> {
    let (ended, runs) = (&survey.ended, survey.seeds.len());
    let (first, last) = (survey.seeds.ranges().next(), survey.seeds.ranges().last());
    let (Some(first), Some(last)) = (first, last) else {
        return vec!["No run.".to_owned()];
    };
    let gaps = match first == last {
        true => "",
        false => ", with gaps",
    };
    let mut sentences = vec![format!(
        "{runs} runs, with the seeds {} to {}{gaps}.",
        first.start,
        last.end - 1
    )];
    for (stopped, limit, field) in [
        (ended.records, "events", "records"),
        (ended.operations, "operations", "operations"),
        (ended.in_flight, "messages on the wire", "in_flight"),
    ] {
        if stopped > 0 {
            let seeds = seeds(ended.stopped_seeds.seeds());
            sentences.push(format!(
                "{stopped} of them stopped early, at the limit of {limit}, and are left out ({seeds}). To have whole runs, \
                 raise /limits/{field} or lower /limits/time_ms."
            ));
        }
    }
    if ended.whole == 0 {
        return sentences;
    }
    sentences.extend(reads(survey, all));
    sentences.extend(failed(survey));
    if survey.asked.losses {
        sentences.push(lost(survey));
        sentences.extend(dropped(survey));
    }
    if survey.asked.outages {
        sentences.push(outage(survey));
        let waits = &survey.longest_wait_us;
        sentences.extend(waits.typical().map(|us| {
            format!(
                "After a failure, the longest wait of a client is typically {}.",
                lasted(waits, us)
            )
        }));
    }
    let all: Vec<&Survey> = all.iter().map(|file| &file.survey).collect();
    sentences.extend(survey.remarks(&all));
    sentences
}

/// Sentences about stale reads.
fn reads(survey: &Survey, all: &[OfFile]) -> Vec<String> {
    let period = survey.main_period();
    // The sentences of all surveys are about the same moment, so that they can be compared.
    let told = |of: for<'a> fn(StaleReads<'a>) -> &'a Staleness| {
        let beside = all.iter().map(|file| of(file.survey.seen(period)));
        of(survey.seen(period)).told(&beside.collect::<Vec<_>>())
    };
    let (any, own) = (told(|seen| seen.any_reads), told(|seen| seen.own_reads));
    let mut sentences = Vec::new();
    if let Some(point) = &any {
        sentences.push(missed("the newest write", point));
        sentences.extend(later(survey.seen(period).any_reads, point));
    }
    if let Some(point) = own.filter(|own| any.is_none_or(|any| any != *own)) {
        sentences.push(missed("the reader’s own write", &point));
    }
    let after = survey.seen(Period::AfterFault).stale.estimate();
    sentences.extend(after.filter(|_| period == Period::Usual).map(|stale| {
        let stale = percent_of(stale, "reads");
        format!("That holds until something fails. After that, {stale} miss a write.")
    }));
    sentences
}

/// A sentence about later reads, if they clearly miss the write more often than the reads of the sentence before.
fn later(curve: &Staleness, told: &StalenessPoint) -> Option<String> {
    let worst = curve.worst_from(told.to_us + 1)?;
    (worst.share.low > told.share.high).then(|| {
        format!(
            "Later reads can be worse: {} after it, {}, as in {}.{}",
            after(worst.from_us, worst.to_us),
            percent_of(worst.share, "reads miss it"),
            seeds(&worst.seeds),
            during(&worst)
        )
    })
}

/// A sentence if most reads that missed the write began during an outage.
fn during(point: &StalenessPoint) -> &'static str {
    match point.is_of_outages() {
        true => " Most of those that miss it began during an outage.",
        false => "",
    }
}

/// A sentence about operations that were refused or got no answer, if there were any. They have no latency.
fn failed(survey: &Survey) -> Option<String> {
    let (writes, reads) = (&survey.writes, &survey.reads);
    let ends: [(Ended, &str); 2] = [
        (|outcomes| outcomes.refused, "were refused"),
        (Outcomes::unanswered, "got no answer"),
    ];
    let ends = ends.into_iter().filter_map(|(count, how)| {
        let share = |outcomes| percent(count(outcomes) as f64 / outcomes.all().max(1) as f64);
        (count(writes) + count(reads) > 0).then(|| {
            format!(
                "{} % of writes and {} % of reads {how}.",
                share(writes),
                share(reads)
            )
        })
    });
    let ends: Vec<String> = ends.collect();
    let all = ends.join(" ");
    let faults = match survey.has_faults() {
        true => {
            " That depends on how long the runs are. After something has failed, only operations with an answer have a latency."
        }
        false => "",
    };
    (!ends.is_empty()).then(|| format!("{all}{faults}"))
}

fn missed(write: &str, point: &StalenessPoint) -> String {
    let after = after(point.from_us, point.to_us);
    if point.missed == 0 {
        let most = percent(point.share.high);
        return format!("No read {after} after {write} missed it (at most {most} %).");
    }
    format!(
        "A read {after} after {write} misses it in {}, as in {}.{}",
        percent_of(point.share, "cases"),
        seeds(&point.seeds),
        during(point)
    )
}

fn lost(survey: &Survey) -> String {
    let (writes, span) = (&survey.lost_writes, &survey.lost_us);
    let (Some(typical), Some(worst), Some(runs)) =
        (writes.typical(), writes.worst, writes.some.estimate())
    else {
        return match survey.dropped.hits {
            0 => "No acknowledged write was lost.".to_owned(),
            _ => "No failure lost an acknowledged write.".to_owned(),
        };
    };
    let span = match (span.typical(), span.worst) {
        (Some(typical), Some(worst)) => {
            format!(
                " They go back {} typically, and {} at worst.",
                time(typical),
                time(worst.value)
            )
        }
        _ => String::new(),
    };
    let may_return = match survey.may_return.hits {
        0 => String::new(),
        runs => format!(
            " In {runs} of these {} runs, only a region has them whose leader is still down. If it comes back, so do they.",
            writes.some.hits
        ),
    };
    format!(
        "Acknowledged writes are lost in {}: {typical} typically, and {} at worst so far (seed {}).{span}{may_return}",
        percent_of(runs, "runs"),
        worst.value,
        worst.seed
    )
}

/// A sentence about writes that were dropped for others, if there were any.
fn dropped(survey: &Survey) -> Option<String> {
    let dropped = survey
        .dropped
        .estimate()
        .filter(|_| survey.dropped.hits > 0)?;
    let usual = survey
        .usually_dropped
        .estimate()
        .filter(|_| survey.has_faults());
    let usual = usual.map(|usual| {
        format!(
            " Until something fails, they drop {} %.",
            percent(usual.value)
        )
    });
    Some(format!(
        "Conflicts drop {} without a word, as in {}.{}",
        percent_of(dropped, "acknowledged writes"),
        seeds(survey.dropped.seeds.seeds()),
        usual.unwrap_or_default()
    ))
}

fn outage(survey: &Survey) -> String {
    let outage = &survey.outage_us;
    let (Some(typical), Some(worst), Some(runs)) =
        (outage.typical(), outage.worst, outage.some.estimate())
    else {
        return "Writes are accepted at all times.".to_owned();
    };
    let unended = match survey.unended_outages.hits {
        0 => String::new(),
        unended => format!(
            " In {unended} of these {} runs, that lasts until the run ends. To see how long it takes, raise \
             /limits/time_ms.",
            survey.unended_outages.tests
        ),
    };
    let what = match survey.premises.client_regions {
        0..=1 => "No write is accepted for a time",
        _ => "At least one region can’t write for a time",
    };
    format!(
        "{what} in {}: {} typically, and {} at worst (seed {}).{unended}",
        percent_of(runs, "runs"),
        lasted(outage, typical),
        lasted(outage, worst.value),
        worst.seed
    )
}

/// "5 s", or "at least 5 s" if some run ended too soon to tell.
pub fn lasted(of: &PerRun, us: u64) -> String {
    match of.is_at_least(us) {
        true => format!("at least {}", time(us)),
        false => time(us),
    }
}
