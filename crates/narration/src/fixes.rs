//! The table of possible fixes for a broken promise (guarantee): a row for each change to the settings that was tried.
//!
//! The data comes from a [`FixSearch`], which simulates each change. Recommended changes come first. Changes that helped
//! only by luck come later, and say so. The web app and the CLI both show these rows.
//! A change is simulated in the run that broke the promise, and under other seeds and timings. Its *finding* is the result, from
//! `Holds` over `HoldsBut` (it breaks another promise), `Unproven` and `Luck` (it fails in other runs) to `Broken` and `Untested`.

use replication::fixes::{ExtraCost, Finding, FixSearch, Price, PromiseStatus, Tried, compare};
use replication::measure::Latency;
use replication::promise::Promise;
use text::language::{capitalised, sentences, tr_in, tr_name};
use text::{msg, tr, trn};

use crate::phrases::full_stop;
use crate::quantity::{duration, listed};

/// A change that was tried, with its effect and its cost. A text that does not apply is empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FixRow {
    /// The change's number in the search.
    pub number: usize,
    /// The overall result.
    pub finding: Finding,
    /// Whether the search recommends the change.
    pub is_recommended: bool,
    /// "Safe, but writes wait while B is down.", if the change stops writes.
    pub outage: String,
    /// Whether the change keeps the promise, and is not known to lose an acknowledged write.
    pub is_safe: bool,
    /// The result as a symbol.
    pub mark: &'static str,
    /// The name of the change.
    pub name: String,
    /// Why the change should help, in theory.
    pub rationale: String,
    /// How the promise fared: "The promise is kept in 1,000 of 1,000 runs".
    pub verdict: String,
    /// One short line: the cost if the change keeps the promise, or else why it does not.
    pub summary: String,
    /// "Not available in SQL Server", if the real system that the scenario models lacks the change.
    pub unavailable_note: String,
    /// How to make the change in that system: "In PostgreSQL: synchronous_commit = remote_apply". If the scenario may be
    /// one of several systems, each has its line.
    pub instructions: Vec<String>,
    /// The promises that the change breaks: "It breaks Monotonic reads".
    pub breaks: String,
    /// A sentence about what else can still break the promise, although the change prevents this violation.
    pub remark: String,
    /// The other promises that the change keeps.
    pub also_keeps: String,
    /// The first violation of the promise, if it is still broken.
    pub remaining_violation: Option<String>,
    /// The cost, in a sentence: "Writes take 36 ms longer."
    pub cost: String,
    /// All measurements, without the change and with it.
    pub measurements: Vec<BeforeAfter>,
    /// The final values of the keys, if the change alters them.
    pub final_values: Vec<String>,
}

/// One measurement of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BeforeAfter {
    /// What is measured.
    pub name: &'static str,
    /// The value without the change.
    pub before: String,
    /// The value with the change.
    pub after: String,
}

/// Returns a row for each change that has been tried, in the order of the search.
pub fn fix_rows(search: &FixSearch) -> Vec<FixRow> {
    let (tried, advice) = (search.tried().into_iter(), search.advice());
    tried
        .filter_map(|tried| fix_row(search, advice.contains(&tried.number), tried))
        .collect()
}

fn fix_row(search: &FixSearch, is_recommended: bool, tried: Tried) -> Option<FixRow> {
    let (promise, finding) = (search.promise(), tried.finding);
    let comparison = compare(search.before()?, tried.after, promise);
    // `search.before()` is the run without the change, and `tried.after` the run with it.
    let status_after = tried.after.of(promise);
    let outage = search
        .outage(tried.number)
        .map(|clause| capitalised(&full_stop(&clause)))
        .unwrap_or_default();
    let mark = match finding {
        Finding::Holds if !outage.is_empty() => "!",
        Finding::Holds => "✓",
        Finding::HoldsBut => "!",
        Finding::Unproven => "?",
        Finding::Luck => "~",
        Finding::Broken => "✗",
        Finding::Untested => "–",
    };
    let verdict = match finding {
        Finding::Broken => describe_still_broken(search.before()?.of(promise), status_after),
        Finding::Untested | Finding::Luck => capitalised(&search.verdict(&tried)),
        _ => tr!(
            "The promise is {kept_or_broken}",
            kept_or_broken = search.verdict(&tried)
        ),
    };
    // The measured costs, such as latencies, without the change and with it.
    let [before, after] = &tried.prices;
    // If the scenario models a real database: its name if it lacks this change, and else its settings that make the change.
    let lacking_system = search.lacking_system(tried.number);
    let system_settings = search.in_system(tried.number);
    let mut instructions = Vec::new();
    if lacking_system.is_none() {
        instructions.extend(system_settings.iter().map(ToString::to_string));
        instructions.dedup();
    }
    // Findings are ordered from best to worst.
    if search.has_real_system() && system_settings.is_empty() && finding <= Finding::Unproven {
        instructions.push(tr!("We know no setting for it in this system").to_owned());
    }
    let breaks = describe_newly_broken(&tried.breaks, &comparison.now_broken);
    let cost = describe_fix_cost(
        &search.extra_cost(tried.number),
        tried.fix.unmeasured_price(),
        !outage.is_empty(),
    );
    let remark = search
        .remark(tried.number)
        .map(full_stop)
        .unwrap_or_default();
    let summary = match (finding, search.other_timing(tried.number)) {
        (Finding::Holds, _) => sentences(&[&outage, &cost, &remark]),
        (Finding::HoldsBut, _) => sentences(&[&outage, &full_stop(&breaks), &cost, &remark]),
        (Finding::Luck, Some((timing, _))) => tr!(context: "a promise", "Broken if {timing}."),
        (Finding::Luck, None) => {
            tr!(context: "a promise", "Broken in {some_runs}.", some_runs = tried.seeds.share(tried.seeds.broken))
        }
        (Finding::Broken, _) => tr!("Still broken in this run.").to_owned(),
        (Finding::Unproven | Finding::Untested, _) => full_stop(&verdict),
    };
    Some(FixRow {
        number: tried.number,
        finding,
        is_recommended,
        is_safe: search.is_safe(tried.number),
        outage,
        remark,
        mark,
        name: tried.fix.name.clone(),
        rationale: tried.fix.why.clone(),
        verdict,
        summary,
        unavailable_note: lacking_system
            .map_or_else(String::new, |system| tr!("Not available in {system}")),
        instructions,
        breaks,
        also_keeps: list_titles(&comparison.also_kept),
        remaining_violation: status_after.first.clone(),
        cost,
        measurements: compare_measurements(before, after),
        // `truth` describes how the final values differ.
        final_values: comparison.truth,
    })
}

/// Names every promise that a change newly breaks, under other seeds or in this run.
fn describe_newly_broken(in_other_runs: &[Promise], in_this_run: &[Promise]) -> String {
    let mut only_in_this_run = in_this_run.to_vec();
    only_in_this_run.retain(|promise| !in_other_runs.contains(promise));
    let (promises, others) = (list_titles(in_other_runs), list_titles(&only_in_this_run));
    match (promises.as_str(), others.as_str()) {
        ("", "") => String::new(),
        ("", _) => tr!("In this run it breaks {promises}", promises = others),
        (_, "") => tr!("It breaks {promises}"),
        _ => tr!("It breaks {promises}. In this run it also breaks {others}"),
    }
}

fn list_titles(promises: &[Promise]) -> String {
    let titles: Vec<&str> = promises.iter().map(|promise| tr(promise.title())).collect();
    listed(&titles)
}

fn describe_still_broken(before: &PromiseStatus, standing: &PromiseStatus) -> String {
    let (violations, checked) = (standing.violations, standing.checked);
    if 2 * violations <= before.violations {
        tr!(
            "Still broken in this run, but less often: {how_often} instead of {how_often_before}",
            how_often = times(violations),
            how_often_before = times(before.violations)
        )
    } else if violations <= checked {
        trn!(
            violations,
            "Still broken in this run: {violations} of {checked} checks failed",
            "Still broken in this run: {violations} of {checked} checks failed"
        )
    } else {
        // One check can find several violations.
        tr!(
            "Still broken in this run, {how_often}",
            how_often = times(violations)
        )
    }
}

fn times(count: u32) -> String {
    match count {
        1 => tr!("once").to_owned(),
        2 => tr!("twice").to_owned(),
        count => trn!(count, "{count} times", "{count} times"),
    }
}

/// Says in a sentence what a fix makes worse, apart from an outage of writes. If the runs show no cost, it returns
/// `unmeasured`: a known cost that runs can't show.
pub fn describe_fix_cost(cost: &ExtraCost, unmeasured: Option<String>, has_outage: bool) -> String {
    let flush = |us| {
        tr!(
            "writes wait for the disk ({time} here)",
            time = duration(us)
        )
    };
    let mut worse = Vec::from_iter(cost.flush_us.map(flush));
    let kinds = [
        tr!(context: "noun: the subject of “take 5 ms longer”", "writes"),
        tr!(context: "noun: the subject of “take 5 ms longer”", "reads"),
    ];
    // Each array of `ExtraCost` has writes first, then reads.
    const WRITES: usize = 0;
    for (kind, requests) in kinds.into_iter().enumerate() {
        match cost.latency_us[kind] {
            Some(Latency { p50: us @ 1.., .. }) => {
                worse.push(tr!("{requests} take {time} longer", time = duration(us)))
            }
            Some(Latency { p99: us @ 1.., .. }) => worse.push(tr!(
                "the slowest {requests} take {more} longer",
                more = duration(us)
            )),
            _ => {}
        }
        if kind == WRITES && has_outage {
            continue;
        }
        if cost.needs_all[kind] {
            worse.push(tr!("{requests} stop if one replica is down"));
        } else if cost.failures[kind] > 0 {
            worse.push(if cost.has_faults {
                tr!("{requests} fail more often during the fault")
            } else {
                tr!("{requests} fail more often")
            });
        }
    }
    worse.extend(
        cost.busier
            .iter()
            .map(|node| tr!("{who} has more work", who = tr_name(node))),
    );
    if !worse.is_empty() {
        capitalised(&full_stop(&listed(&worse)))
    } else if has_outage {
        String::new()
    } else {
        unmeasured.unwrap_or_else(|| tr!("It costs nothing here.").to_owned())
    }
}

/// Pairs up the latencies, the counts of failed requests and the load of two runs.
pub(crate) fn compare_measurements(before: &Price, after: &Price) -> Vec<BeforeAfter> {
    let latency_row = |name, latencies: [Option<Latency>; 2], percentile: fn(Latency) -> u64| {
        let [before, after] = latencies.map(|latency| {
            latency
                .map(percentile)
                .map_or_else(|| "–".to_owned(), duration)
        });
        BeforeAfter {
            name,
            before,
            after,
        }
    };
    let writes = [before.write_latency_us, after.write_latency_us];
    let reads = [before.read_latency_us, after.read_latency_us];
    let mut pairs = vec![
        latency_row(tr!("a usual write"), writes, |us| us.p50),
        latency_row(tr!("a slow write"), writes, |us| us.p99),
        latency_row(tr!("a usual read"), reads, |us| us.p50),
        latency_row(tr!("a slow read"), reads, |us| us.p99),
    ];
    pairs.extend(FAILURE_COUNTS.map(|(name, count)| BeforeAfter {
        name: tr_in("requests that a table counts", name),
        before: count(before).to_string(),
        after: count(after).to_string(),
    }));
    pairs.push(BeforeAfter {
        name: tr!("busiest copy"),
        before: describe_load(before),
        after: describe_load(after),
    });
    pairs
}

type NamedCount = (&'static str, fn(&Price) -> u32);

/// Operations that did not go well for clients.
const FAILURE_COUNTS: [NamedCount; 4] = [
    (
        msg!(context: "requests that a table counts", "refused"),
        |price| price.writes.refused + price.reads.refused,
    ),
    (
        msg!(context: "requests that a table counts", "writes without an answer"),
        |price| price.writes.unknown,
    ),
    (
        msg!(context: "requests that a table counts", "reads without an answer"),
        |price| price.reads.unknown,
    ),
    (
        msg!(context: "requests that a table counts", "under way at the end"),
        |price| price.writes.pending + price.reads.pending,
    ),
];

/// The busiest replica's share of the work: "67 % on L".
fn describe_load(price: &Price) -> String {
    let load = price.busiest.as_ref();
    load.map_or_else(
        || "–".to_owned(),
        |load| tr!(context: "a share of the work, on a replica", "{percent} % on {who}", percent = load.percent(), who = tr_name(&load.node)),
    )
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::fixes::{Fix, Load};
    use replication::measure::Operations;
    use replication::promise::State;
    use replication::scenario::Scenario;

    use super::*;

    const STORY: &[u8] = include_bytes!("../../../scenarios/double-transfer.json");
    const BROKEN: Promise = Promise::ReadYourWrites;

    /// The rows of a search whose tasks are run up to the first one that `is_last`.
    fn searched(is_last: impl Fn(&FixSearch, u32) -> bool) -> FixSearch {
        let scenario = Arc::new(Scenario::from_bytes(STORY).unwrap());
        let mut search = FixSearch::new(&scenario, scenario.seed, BROKEN);
        while let Some(task) = search.next_task() {
            if is_last(&search, task.seeds) {
                break;
            }
            search.add_result(task.run());
        }
        search
    }

    #[test]
    fn this_run_alone_gives_no_tick() {
        let search = searched(|_, seeds| seeds > 0);
        let rows = fix_rows(&search);
        assert_eq!(rows.len(), search.single_count());
        for row in &rows {
            assert_eq!(row.name, search.fix(row.number).name);
            let expected = match row.finding {
                Finding::Unproven => ("?", "The promise is kept in this run"),
                Finding::Broken => ("✗", "Still broken in this run: 1 of 1 checks failed"),
                other => panic!("{}: {other:?}", row.name),
            };
            assert_eq!((row.mark, row.verdict.as_str()), expected, "{}", row.name);
            // It says what happened only if the promise is still broken.
            assert_eq!(
                row.remaining_violation.is_some(),
                row.finding == Finding::Broken
            );
        }
        assert!(rows.iter().any(|row| row.finding == Finding::Broken));
    }

    #[test]
    fn luck_is_called_luck_and_stands_behind_what_helps() {
        let search = searched(|search, _| {
            let mut tried = search.tried().into_iter();
            tried.any(|tried| tried.finding == Finding::Luck)
        });
        let rows = fix_rows(&search);
        let luck = rows.iter().position(|row| row.mark == "~").unwrap();
        let said = "Luck: kept in this run, broken in ";
        assert!(rows[luck].verdict.starts_with(said), "{:?}", rows[luck]);
        let share = &rows[luck].verdict[said.len()..];
        assert_eq!(rows[luck].summary, format!("Broken in {share}."));
        assert!(rows[..luck].iter().all(|row| row.finding < Finding::Luck));
        assert!(rows[..luck].iter().any(|row| row.mark == "✓"));
    }

    #[test]
    fn each_newly_broken_promise_is_named_once() {
        let (one, other) = (Promise::MonotonicReads, Promise::Convergence);
        let sets: [&[Promise]; 4] = [&[], &[one], &[other], &[one, other]];
        for (often, here) in sets.iter().flat_map(|often| sets.map(|here| (often, here))) {
            let said = describe_newly_broken(often, here);
            for promise in [one, other] {
                let is_broken = often.contains(&promise) || here.contains(&promise);
                let named = said.matches(promise.title()).count();
                assert_eq!(named, usize::from(is_broken), "{said}");
            }
        }
    }

    #[test]
    fn a_verdict_says_how_often() {
        let said = |checked, violations| {
            let standing = PromiseStatus {
                state: State::Broken,
                checked,
                violations,
                first: None,
            };
            describe_still_broken(&standing, &standing)
        };
        assert_eq!(
            said(12, 3),
            "Still broken in this run: 3 of 12 checks failed"
        );
        assert_eq!(said(1, 3), "Still broken in this run, 3 times");
        assert_eq!(said(0, 2), "Still broken in this run, twice");
        assert_eq!(said(0, 1), "Still broken in this run, once");
    }

    #[test]
    fn a_price_that_no_run_can_show_is_named() {
        let flush = {
            let mut cost = ExtraCost::default();
            cost.flush_us = Some(20_000);
            describe_fix_cost(&cost, None, false)
        };
        assert_eq!(flush, "Writes wait for the disk (20 ms here).");
        let quorum = Fix::named("quorum").unwrap().unmeasured_price();
        assert!(
            describe_fix_cost(&ExtraCost::default(), quorum, false)
                .starts_with("Writes wait or fail")
        );
        let unmeasured = Fix::named("last_write_wins").unwrap().unmeasured_price();
        assert_eq!(
            describe_fix_cost(&ExtraCost::default(), unmeasured, false),
            "Of two conflicting writes, one is silently dropped."
        );
    }

    #[test]
    fn a_price_is_a_sentence_about_what_gets_worse() {
        let with = |p50_ms: u64, p99_ms: u64, node: &str, handled| Price {
            write_latency_us: Some(Latency {
                p50: p50_ms * 1000,
                p99: p99_ms * 1000,
            }),
            read_latency_us: None,
            writes: Operations::default(),
            reads: Operations::default(),
            busiest: Some(Load {
                node: node.to_owned(),
                handled,
                of: 3,
            }),
        };
        let now = with(25, 26, "L", 2);
        let story = Scenario::from_bytes(STORY).unwrap();
        let price = |now: &Price, then: &Price| {
            describe_fix_cost(
                &ExtraCost::of([&story; 2], &[now.clone(), then.clone()]),
                None,
                false,
            )
        };
        assert_eq!(price(&now, &now), "It costs nothing here.");
        assert_eq!(
            price(&now, &with(25, 1_226, "L", 3)),
            "The slowest writes take 1.2 s longer and L has more work."
        );
        // An improvement is not a cost.
        assert_eq!(price(&with(25, 26, "L", 3), &now), "It costs nothing here.");
        let then = with(61, 61, "F1", 2);
        assert_eq!(price(&now, &then), "Writes take 36 ms longer.");
        let p50 = &compare_measurements(&now, &then)[0];
        assert_eq!(
            (p50.name, p50.before.as_str(), p50.after.as_str()),
            ("a usual write", "25 ms", "61 ms")
        );
    }
}
