//! Possible fixes for a broken promise: a row for each change that was tried, with its effect and its cost.
//!
//! Every row comes from real runs. The advice comes first.
//! Changes that helped only by luck come later, and say so. The page and the command show these rows.

use replication::fixes::{ExtraCost, Finding, FixSearch, Price, Standing, Tried, compare};
use replication::measure::Latency;
use replication::promise::Promise;
use text::language::{capital, name, sentences, tr_in};
use text::{msg, tr, trn};

use crate::phrases::full_stop;
use crate::quantity::{duration, listed};

/// A change that was tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FixRow {
    /// The number of the change.
    pub number: usize,
    /// The overall result, in a word.
    pub finding: Finding,
    /// Whether it is part of the short answer.
    pub is_advised: bool,
    /// "Safe, but writes wait while B is down."; empty unless it stops writes.
    pub outage: String,
    /// Whether it holds, and is not known to lose an acknowledged write.
    pub is_safe: bool,
    /// A mark for the result.
    pub mark: &'static str,
    /// The name of the change.
    pub name: String,
    /// Why the change should help, in theory.
    pub why: String,
    /// How the promise fared: "The promise is kept in 1,000 of 1,000 runs".
    pub verdict: String,
    /// Its cost if it keeps the promise, or else why it does not, in one short line.
    pub gist: String,
    /// "Not available in SQL Server"; empty unless the scenario's real system lacks the change.
    pub not_in: String,
    /// How to make the change in that system: "In PostgreSQL: synchronous_commit = remote_apply". If the scenario may be
    /// one of several systems, each has its line.
    pub how: Vec<String>,
    /// Which promises it breaks: "It breaks Monotonic reads"; empty if there are none.
    pub breaks: String,
    /// What can still break the promise although the incident is cured, in a sentence; empty if nothing did.
    pub remark: String,
    /// Which other promises it keeps; empty if there are none.
    pub also_keeps: String,
    /// What happened when the promise was first broken again, if it still is.
    pub still: Option<String>,
    /// What it costs, in a sentence: "Writes take 36 ms longer."
    pub price: String,
    /// All measurements, without the change and with it.
    pub measured: Vec<BeforeAfter>,
    /// The true values at the end, if the change makes them different.
    pub truth: Vec<String>,
}

/// One measurement of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BeforeAfter {
    /// Its name.
    pub name: &'static str,
    /// Its value in the run without the change.
    pub now: String,
    /// Its value in the run with the change.
    pub then: String,
}

/// A row for each change that has been tried, in the order of the search.
pub fn fix_rows(search: &FixSearch) -> Vec<FixRow> {
    let (tried, advice) = (search.tried().into_iter(), search.advice());
    tried
        .filter_map(|tried| row(search, advice.contains(&tried.number), tried))
        .collect()
}

fn row(search: &FixSearch, is_advised: bool, tried: Tried) -> Option<FixRow> {
    let (promise, finding) = (search.promise(), tried.finding);
    let comparison = compare(search.before()?, tried.after, promise);
    let standing = tried.after.of(promise);
    let outage = search
        .outage(tried.number)
        .map(|it| capital(&full_stop(&it)))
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
        Finding::Broken => broken(search.before()?.of(promise), standing),
        Finding::Untested | Finding::Luck => capital(&search.verdict(&tried)),
        _ => tr!(
            "The promise is {kept_or_broken}",
            kept_or_broken = search.verdict(&tried)
        ),
    };
    let [now, then] = &tried.prices;
    let not_in = search.not_in(tried.number);
    let in_system = search.in_system(tried.number);
    let mut how: Vec<String> = in_system.iter().map(ToString::to_string).collect();
    how.dedup();
    how.retain(|_| not_in.is_none());
    if search.has_real_system() && in_system.is_empty() && finding <= Finding::Unproven {
        how.push(tr!("We know no setting for it in this system").to_owned());
    }
    let (breaks, price) = (
        breaks(&tried.breaks, &comparison.now_broken),
        price(
            &search.extra_cost(tried.number),
            tried.fix.unmeasured_price(),
            !outage.is_empty(),
        ),
    );
    let remark = search
        .remark(tried.number)
        .map(full_stop)
        .unwrap_or_default();
    let gist = match (finding, search.other_timing(tried.number)) {
        (Finding::Holds, _) => sentences(&[&outage, &price, &remark]),
        (Finding::HoldsBut, _) => sentences(&[&outage, &full_stop(&breaks), &price, &remark]),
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
        is_advised,
        is_safe: search.is_safe(tried.number),
        outage,
        remark,
        mark,
        name: tried.fix.name.clone(),
        why: tried.fix.why.clone(),
        verdict,
        gist,
        not_in: not_in.map_or_else(String::new, |system| tr!("Not available in {system}")),
        how,
        breaks,
        also_keeps: titles(&comparison.also_kept),
        still: standing.first.clone(),
        price,
        measured: measured(now, then),
        truth: comparison.truth,
    })
}

/// Names every promise that a change newly breaks: `often` under other seeds, or `here` in this run.
fn breaks(often: &[Promise], here: &[Promise]) -> String {
    let mut only_here = here.to_vec();
    only_here.retain(|promise| !often.contains(promise));
    let (promises, others) = (titles(often), titles(&only_here));
    match (promises.is_empty(), others.is_empty()) {
        (true, true) => String::new(),
        (true, false) => tr!("In this run it breaks {promises}", promises = others),
        (false, true) => tr!("It breaks {promises}"),
        (false, false) => tr!("It breaks {promises}. In this run it also breaks {others}"),
    }
}

fn titles(promises: &[Promise]) -> String {
    let titles: Vec<&str> = promises.iter().map(|promise| tr(promise.title())).collect();
    listed(&titles)
}

fn broken(before: &Standing, standing: &Standing) -> String {
    let (violations, checked) = (standing.violations, standing.checked);
    // One check can find several violations.
    match violations <= checked {
        _ if 2 * violations <= before.violations => tr!(
            "Still broken in this run, but less often: {how_often} instead of {how_often_before}",
            how_often = times(violations),
            how_often_before = times(before.violations)
        ),
        true => trn!(
            violations,
            "Still broken in this run: {violations} of {checked} checks failed",
            "Still broken in this run: {violations} of {checked} checks failed"
        ),
        false => tr!(
            "Still broken in this run, {how_often}",
            how_often = times(violations)
        ),
    }
}

fn times(count: u32) -> String {
    match count {
        1 => tr!("once").to_owned(),
        2 => tr!("twice").to_owned(),
        count => trn!(count, "{count} times", "{count} times"),
    }
}

/// What gets worse, in a sentence, apart from an outage of writes. The numbers are in the table. If the runs show no price, the
/// fix may still have an `unmeasured` one.
pub fn price(cost: &ExtraCost, unmeasured: Option<String>, has_outage: bool) -> String {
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
        if kind == 0 && has_outage {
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
            .map(|node| tr!("{who} has more work", who = name(node))),
    );
    match worse.is_empty() {
        true if has_outage => String::new(),
        true => unmeasured.unwrap_or_else(|| tr!("It costs nothing here.").to_owned()),
        false => capital(&full_stop(&listed(&worse))),
    }
}

/// All measurements.
pub fn measured(now: &Price, then: &Price) -> Vec<BeforeAfter> {
    let rank = |latency: Option<Latency>, of: fn(&Latency) -> u64| {
        latency.map_or_else(|| "–".to_owned(), |latency| duration(of(&latency)))
    };
    let latency = |name, of: fn(&Price) -> Option<Latency>, at: fn(&Latency) -> u64| BeforeAfter {
        name,
        now: rank(of(now), at),
        then: rank(of(then), at),
    };
    let mut pairs = vec![
        latency(
            tr!("a usual write"),
            |price| price.write_latency_us,
            |us| us.p50,
        ),
        latency(
            tr!("a slow write"),
            |price| price.write_latency_us,
            |us| us.p99,
        ),
        latency(
            tr!("a usual read"),
            |price| price.read_latency_us,
            |us| us.p50,
        ),
        latency(
            tr!("a slow read"),
            |price| price.read_latency_us,
            |us| us.p99,
        ),
    ];
    pairs.extend(COUNTS.map(|(name, number)| BeforeAfter {
        name: tr_in("requests that a table counts", name),
        now: number(now).to_string(),
        then: number(then).to_string(),
    }));
    pairs.push(BeforeAfter {
        name: tr!("busiest copy"),
        now: load(now),
        then: load(then),
    });
    pairs
}

type Count = (&'static str, fn(&Price) -> u32);

/// Operations that did not go well for clients.
const COUNTS: [Count; 4] = [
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

/// "67 % on L".
fn load(price: &Price) -> String {
    let load = price.busiest.as_ref();
    load.map_or_else(
        || "–".to_owned(),
        |load| tr!(context: "a share of the work, on a replica", "{percent} % on {who}", percent = load.percent(), who = name(&load.node)),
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
            search.take(task.run());
        }
        search
    }

    #[test]
    fn this_run_alone_gives_no_tick() {
        let search = searched(|_, seeds| seeds > 0);
        let rows = fix_rows(&search);
        assert_eq!(rows.len(), search.of());
        for row in &rows {
            assert_eq!(row.name, search.fix(row.number).name);
            let expected = match row.finding {
                Finding::Unproven => ("?", "The promise is kept in this run"),
                Finding::Broken => ("✗", "Still broken in this run: 1 of 1 checks failed"),
                other => panic!("{}: {other:?}", row.name),
            };
            assert_eq!((row.mark, row.verdict.as_str()), expected, "{}", row.name);
            // It says what happened only if the promise is still broken.
            assert_eq!(row.still.is_some(), row.finding == Finding::Broken);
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
        assert_eq!(rows[luck].gist, format!("Broken in {share}."));
        assert!(rows[..luck].iter().all(|row| row.finding < Finding::Luck));
        assert!(rows[..luck].iter().any(|row| row.mark == "✓"));
    }

    #[test]
    fn each_newly_broken_promise_is_named_once() {
        let (one, other) = (Promise::MonotonicReads, Promise::Convergence);
        let sets: [&[Promise]; 4] = [&[], &[one], &[other], &[one, other]];
        for (often, here) in sets.iter().flat_map(|often| sets.map(|here| (often, here))) {
            let said = breaks(often, here);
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
            let standing = Standing {
                state: State::Broken,
                checked,
                violations,
                first: None,
            };
            broken(&standing, &standing)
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
            price(&cost, None, false)
        };
        assert_eq!(flush, "Writes wait for the disk (20 ms here).");
        let quorum = Fix::named("quorum").unwrap().unmeasured_price();
        assert!(price(&ExtraCost::default(), quorum, false).starts_with("Writes wait or fail"));
        let unmeasured = Fix::named("last_write_wins").unwrap().unmeasured_price();
        assert_eq!(
            price(&ExtraCost::default(), unmeasured, false),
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
            price(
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
        let p50 = &measured(&now, &then)[0];
        assert_eq!(
            (p50.name, p50.now.as_str(), p50.then.as_str()),
            ("a usual write", "25 ms", "61 ms")
        );
    }
}
