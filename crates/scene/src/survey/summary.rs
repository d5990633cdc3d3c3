//! Summarises a survey (statistics over many runs of one design) in a few sentences: the promise (consistency guarantee) that
//! breaks most often, stale reads, and failed operations.
//! A `Proportion` counts the `hits` (such as stale reads) among its `tests` (such as all reads). `Period::Usual` is the part of each
//! run before its first fault.

use narration::phrases::promises::describe_unsure;
use narration::quantity::listed;
use replication::promise::Promise;
use replication::survey::{Period, StalenessPoint, Survey};
use text::language::{self, tr_with};
use text::{msg, tr, trn};

use super::cells::{percent, read_delay};

/// Returns the summary of `survey`, which is empty until a run has come to its end. The share of stale reads depends on the
/// time since the write, so it is reported for a time that all `compared` surveys have measured.
///
/// `unjudged` are the scenario's promises that surveys don't check. `unsure` are those that no run has broken, but that the real
/// system can break. If there are any of either, the summary does not say "No promise is broken".
pub fn summarize(
    survey: &Survey,
    compared: &[&Survey],
    unjudged: &[Promise],
    unsure: &[Promise],
) -> Vec<String> {
    if survey.ended.whole == 0 {
        return Vec::new();
    }
    let is_conclusive = survey.promises.len() == Promise::STANDARD.len()
        && unjudged.is_empty()
        && unsure.is_empty();
    let mut sentences = Vec::from_iter(promise_sentence(survey, is_conclusive));
    sentences.extend(describe_unsure(unsure));
    sentences.extend(stale_read_sentences(survey, compared));
    sentences.extend(failure_sentence(survey));
    sentences
}

/// Names the promise that most runs break. If none is broken and the survey `is_conclusive`, says that.
fn promise_sentence(survey: &Survey, is_conclusive: bool) -> Option<String> {
    let violated = survey.promises.iter().filter(|stats| stats.runs.hits > 0);
    // The broad promises break whenever most others do, so a more specific one is preferred. `rev` lets the first one win a tie.
    let is_broad = |promise| matches!(promise, Promise::Linearizable | Promise::Causal);
    let worst = violated
        .rev()
        .max_by_key(|stats| (!is_broad(stats.promise), stats.runs.hits));
    if let Some(stats) = worst {
        let (broken, range) = percent(stats.runs.estimate());
        return Some(tr!(
            "“{promise}” is broken in {broken} of the runs ({range}).",
            promise = tr(stats.promise.title())
        ));
    }
    let runs = survey.ended.whole;
    is_conclusive.then(|| {
        trn!(
            runs,
            "No promise is broken in {runs} run.",
            "No promise is broken in {runs} runs."
        )
    })
}

/// Says how many writes and reads fail, if any do.
fn failure_sentence(survey: &Survey) -> Option<String> {
    let mut shares = Vec::new();
    for (template, failed) in [
        (msg!("{percent} of writes"), &survey.failed_writes),
        (msg!("{percent} of reads"), &survey.failed_reads),
    ] {
        // `asked.latencies` says whether the survey has measured latencies and failures.
        if survey.asked.latencies && failed.hits > 0 {
            let (share, _) = percent(failed.estimate());
            shares.push(tr_with(template, &[("percent", &share)]));
        }
    }
    let failed = listed(&shares);
    let caveat = if survey.has_faults() {
        tr!("That share depends on how long the runs are.")
    } else {
        ""
    };
    (!failed.is_empty()).then(|| {
        let sentence = tr!("{failed} fail: they are refused or get no answer.");
        language::sentences(&[&sentence, caveat])
    })
}

fn stale_read_sentences(survey: &Survey, compared: &[&Survey]) -> Vec<String> {
    let period = survey.main_period();
    let reads = survey.stale_reads_in(period);
    let curves = Vec::from_iter(
        compared
            .iter()
            .map(|other| other.stale_reads_in(period).any_reads),
    );
    let mut sentences = Vec::new();
    if reads.stale.hits > 0
        && let Some(point) = reads.any_reads.comparable_point(&curves)
    {
        let ((missed, range), after) = (percent(Some(point.share)), read_delay(&point));
        sentences.push(tr!(
            "A read {after} after anybody’s write misses it in {missed} of cases ({range})."
        ));
        // Mentions reads that come later after the write if they are significantly more often stale.
        if let Some(later) = reads.any_reads.worst_from(point.to_us + 1)
            && later.share.low > point.share.high
        {
            sentences.push(later_reads_sentence(&later));
        }
    } else if reads.stale.tests > 0 {
        sentences.push(tr!("No read missed a write that was “done” before it began.").to_owned());
    }
    if period == Period::Usual
        && survey.stale.hits > 0
        && let Some(after_fault) = survey.stale_reads_in(Period::AfterFault).stale.estimate()
    {
        let (missed, _) = percent(Some(after_fault));
        sentences.push(tr!(
            "That holds until something fails. After that, {missed} of reads miss a write."
        ));
    }
    sentences
}

fn later_reads_sentence(point: &StalenessPoint) -> String {
    let ((missed, range), after) = (percent(Some(point.share)), read_delay(point));
    if point.is_mostly_outage() {
        tr!(
            "Later reads can be worse: {after} after it, {missed} miss it ({range}), mostly during outages."
        )
    } else {
        tr!("Later reads can be worse: {after} after it, {missed} miss it ({range}).")
    }
}
