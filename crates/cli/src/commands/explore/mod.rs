//! `replicascope explore`: tries every order of events, within bounds, to find out whether a promise can be broken,
//! or which results are possible.

use std::hint;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use replication::explore::{Answer, Bounds, Found, LeftOut, Limit, Progress, Search, SearchTarget};
use replication::fixes::RealSystem;
use replication::promise::Promise;
use replication::scenario::{ClientOperation, Does, Promotion, ProtocolKind, Scenario};
use replication::warning::beyond_the_model;
use serde::Serialize;
use serde_json::Value as Json;

use crate::arguments::formats::AnswerFormat;
use crate::arguments::{ExploreArguments, TIMERS_MS_MAX, TWO_LEADERS};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::progress::spinner;
use crate::output::{self, Audience, BAD, GOOD, Text, UNSURE, files, report};
use crate::runner::stop_with_ctrl_c;
use crate::{INTERRUPTED, Outcome, UNMET, json, shown, warn_of};

mod one_more;
mod results;

/// The search takes this many steps before it checks whether the user has stopped it.
const SLICE: u32 = 16_384;
/// About how much memory a slice and the answer need, in bytes.
const SPARE_BYTES: usize = 64 << 20;

/// What a search has found out, for `--format json`.
#[derive(Debug, Serialize)]
struct Entry {
    sought: &'static str,
    answer: &'static str,
    sentence: String,
    /// Whether "never" holds only in the model: the real system can break the promise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    unsure: bool,
    /// If its preset does not count as measured: why, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    caveat: Option<String>,
    /// If nothing was found: whether one more read would change that.
    #[serde(skip_serializing_if = "Option::is_none")]
    one_more: Option<String>,
    /// If nothing was found: something important that was not tried.
    #[serde(skip_serializing_if = "Option::is_none")]
    untried: Option<&'static str>,
    /// What can happen in the scenario's runs, and not in the search.
    left_out: Vec<LeftOut>,
    /// The number of different states that were found. `visited` counts those from which every step was tried.
    states: u32,
    visited: u32,
    /// Every run with up to this many steps was tried. If a run was found, this is its length.
    steps: u32,
    /// How many steps were tried.
    tried: u64,
    /// Whether the ordinary engine confirms the run that was found.
    #[serde(skip_serializing_if = "Option::is_none")]
    confirmed: Option<bool>,
    /// That run.
    #[serde(skip_serializing_if = "Option::is_none")]
    scenario: Option<Json>,
}

/// Searches for what was asked for.
pub fn explore(arguments: &ExploreArguments, audience: Audience) -> Result<Outcome, String> {
    let file = &arguments.file;
    check_target(arguments)?;
    let source = load(file)?;
    let scenario = source.changed(&arguments.changes, None)?;
    warn_of(
        &shown(file),
        no_effect::in_a_search(&source.scenario, &arguments.changes),
    );
    let is_stopped = stop_with_ctrl_c();
    let is_stopped = || is_stopped.load(Ordering::Relaxed);
    let mut outcome = if arguments.results {
        results::list(arguments, &scenario, audience, &is_stopped)?
    } else {
        search(arguments, &scenario, audience, &is_stopped)?
    };
    if is_stopped() {
        outcome.exit = INTERRUPTED;
        (outcome.complaints).push("interrupted: the results are partial".to_owned());
    }
    Ok(outcome)
}

/// Searches for each promise that was asked for.
fn search(
    arguments: &ExploreArguments,
    scenario: &Scenario,
    audience: Audience,
    is_stopped: &dyn Fn() -> bool,
) -> Result<Outcome, String> {
    let file = &arguments.file;
    if (scenario.promises()).any(|it| !it.is_standard() && it.search().is_none()) {
        warn_of(
            &shown(file),
            replication::promise::single_runs_only(scenario),
        );
    }
    let sought = arguments
        .sought
        .map_or_else(|| usual(scenario), |it| vec![it]);
    let mut outcome = Outcome::fine(String::new());
    let mut entries = Vec::new();
    let (caveat, beyond) = (RealSystem::caveat(scenario), beyond_the_model(scenario));
    for sought in sought {
        let bounds = arguments.bounds(scenario.seed);
        let search = Search::after_own_run(scenario, sought, bounds);
        let mut search = search.map_err(|error| {
            format!(
                "{}: {error}{}",
                shown(file),
                shown_by_own_run(scenario, arguments)
            )
        })?;
        let mut finish =
            |search: &mut _| finish(search, Search::advance, Search::stop_at, is_stopped);
        finish(&mut search);
        let one_more = match search.answer() {
            Answer::Never | Answer::Untested => {
                one_more::ask(scenario, sought, bounds, &mut finish)
            }
            _ => None,
        };
        if let Answer::Broken(found) = search.answer() {
            let is_unexpected = scenario
                .expect
                .kept
                .iter()
                .copied()
                .any(|it| Some(it) == sought.promise())
                && arguments.changes.is_empty();
            if is_unexpected || !found.is_confirmed {
                outcome.exit = UNMET;
            }
            save(&found, arguments, &mut outcome)?;
        }
        let untried = match search.answer() {
            Answer::Never | Answer::Untested => untried(scenario, &bounds, |hinted| {
                Search::new(scenario, sought, hinted).is_ok()
            }),
            _ => None,
        };
        entries.push(Entry {
            unsure: matches!(search.answer(), Answer::Never)
                && sought
                    .promise()
                    .is_some_and(|promise| beyond.contains(&promise)),
            caveat: caveat.clone(),
            one_more,
            untried,
            left_out: LeftOut::of(scenario, &bounds),
            ..entry(&search, sought)
        });
        if is_stopped() {
            break;
        }
    }
    let notes = notes(&entries, arguments);
    match audience {
        Audience::People => outcome.print = text(caveat.as_deref(), &entries, &notes),
        Audience::Programs if !arguments.prints_the_run() => outcome.print = json(&entries).into(),
        // The standard output has only the run.
        Audience::Programs => {
            let answers = entries
                .iter()
                .map(|it| format!("{}: {}", it.sought, it.said()));
            let said = answers.chain(notes.into_iter().map(str::to_owned));
            outcome.complaints.extend(caveat.into_iter().chain(said));
        }
    }
    Ok(outcome)
}

/// If a file can't be searched, its own run may still answer the question. This goes after the refusal.
fn shown_by_own_run(scenario: &Scenario, arguments: &ExploreArguments) -> String {
    let run = crate::run_to_the_end(
        &Arc::new(scenario.clone()),
        arguments.bounds(scenario.seed).seed,
    );
    let is_sought = |promise: &Promise| {
        arguments
            .sought
            .is_none_or(|sought| sought.promise() == Some(*promise))
    };
    let broken = run
        .violations()
        .iter()
        .map(|violation| violation.promise)
        .find(is_sought);
    broken.map_or_else(String::new, |promise| {
        format!(
            ". The file’s own run shows that “{}” can be broken",
            promise.title()
        )
    })
}

/// What is searched for without `--promise`. Only a read of several keys can test a consistent prefix.
fn usual(scenario: &Scenario) -> Vec<SearchTarget> {
    let is_view =
        |operation| matches!(operation, ClientOperation::Read(keys) if keys.iter().count() > 1);
    let has_view = scenario.clients.iter().any(|client| {
        matches!(&client.does, Does::Steps(steps) if steps.iter().any(|step| is_view(step.act.deed)))
    });
    let all = Search::promises(scenario).into_iter();
    all.filter(|it| scenario.watches(*it) && (has_view || *it != Promise::ConsistentPrefix))
        .map(SearchTarget::from)
        .collect()
}

/// Goes on with a search until it is over, the user stops it, or the system has no more memory for it.
fn finish<S>(
    search: &mut S,
    advance: fn(&mut S, u32) -> Progress,
    stop_at: fn(&mut S, Limit),
    is_stopped: &dyn Fn() -> bool,
) {
    let spinner = spinner("");
    loop {
        let progress = advance(search, SLICE);
        if progress.is_over || is_stopped() {
            return;
        }
        spinner.set_message(so_far(&progress, spinner.elapsed()));
        // Its tables grow by doubling.
        if !can_allocate(progress.bytes + SPARE_BYTES) {
            return stop_at(search, Limit::Memory);
        }
    }
}

/// Keeps a run where `--output` says.
fn save(found: &Found, arguments: &ExploreArguments, outcome: &mut Outcome) -> Result<(), String> {
    let run = || found.scenario.to_text() + "\n";
    match arguments.output.file() {
        Some(path) => files::write(&[(path.into(), run().into_bytes())])?,
        None if arguments.prints_the_run() => outcome.print = run().into(),
        None => {}
    }
    Ok(())
}

/// Refuses an `--output` that would destroy the input, or mix two documents.
fn check_target(arguments: &ExploreArguments) -> Result<(), String> {
    let allowed = match arguments.output.file() {
        None if arguments.prints_the_run() && arguments.output.format == AnswerFormat::Json => {
            "--format json prints there too, and has the run as “scenario”; leave out one of the two"
        }
        Some(target) if files::is_same_file(&arguments.file, target.as_os_str()) => {
            "it is the input file; another file, or - for standard output"
        }
        _ => return Ok(()),
    };
    let target = arguments.output.path.clone().unwrap_or_default();
    Err(format!("--output: {target:?} is not allowed: {allowed}"))
}

/// Whether the system would give this much more memory. If it refuses memory that the search needs, the command aborts.
fn can_allocate(bytes: usize) -> bool {
    let mut probe = Vec::<u8>::new();
    let can = probe.try_reserve_exact(bytes).is_ok();
    // Nothing is written to it, so it costs nothing. But the compiler must not leave it out.
    hint::black_box(&probe);
    can
}

/// What breaks most promises is a crash or, with one leader, a failover.
fn untried(
    scenario: &Scenario,
    bounds: &Bounds,
    is_allowed: impl Fn(Bounds) -> bool,
) -> Option<&'static str> {
    let (structure, faults) = (&scenario.structure, bounds.faults);
    let has_failover = faults.elections > 0 || bounds.time_us > 0;
    if has_failover || structure.kind != ProtocolKind::SingleLeader && faults.crashes > 0 {
        return None;
    }
    let mut hinted = *bounds;
    match (structure.kind, structure.promotion) {
        (ProtocolKind::SingleLeader, Promotion::Majority) => hinted.faults.elections = 1,
        (ProtocolKind::SingleLeader, Promotion::Reachable) => {
            (hinted.faults.crashes, hinted.time_us) = (1, scenario.settings.failure_timeout_us)
        }
        _ => hinted.faults.crashes = 1,
    }
    if hinted.time_us >= 1000 * TIMERS_MS_MAX || !is_allowed(hinted) {
        return Some(
            "No replica failed and was replaced. A search can't try that with these settings, but a survey can.",
        );
    }
    Some(match (faults.crashes, structure.promotion) {
        (0, _) if structure.kind != ProtocolKind::SingleLeader => {
            "No replica crashed. To try that too, add --crashes 1."
        }
        (0, Promotion::Majority) => {
            "No replica crashed, and no other one became the leader. To try that too, add --elections 1."
        }
        (0, Promotion::Reachable) => {
            "No replica crashed, and no other one became the leader. To try that too, add --crashes 1 and --timers-ms, somewhat more than failure_timeout_ms."
        }
        (_, Promotion::Majority) => {
            "No other replica took over from a crashed leader. To try that too, add --elections 1."
        }
        (_, Promotion::Reachable) => {
            "No other replica took over from a crashed leader. To try that too, add --timers-ms, somewhat more than failure_timeout_ms."
        }
    })
}

fn entry(search: &Search, sought: SearchTarget) -> Entry {
    let progress = search.progress();
    let (answer, found) = match search.answer() {
        Answer::Broken(found) => ("broken", Some(found)),
        Answer::Never => ("never", None),
        Answer::Untested => ("untested", None),
        Answer::Stopped(_) => ("stopped", None),
        Answer::Open => ("open", None),
    };
    Entry {
        sought: sought.promise().map_or(TWO_LEADERS, Promise::name),
        answer,
        sentence: search.sentence(),
        unsure: false,
        caveat: None,
        one_more: None,
        untried: None,
        left_out: Vec::new(),
        states: progress.states,
        visited: progress.visited,
        steps: found.as_ref().map_or(progress.steps, |found| found.steps),
        tried: progress.tried,
        confirmed: found.as_ref().map(|found| found.is_confirmed),
        scenario: found.map(|found| found.scenario.document.clone()),
    }
}

impl Entry {
    /// The answer on one line. The search has the user's own names, because it may write them to a file.
    fn said(&self) -> String {
        let unsure = self
            .unsure
            .then(|| "Unsure: the real system can break it. In the model:".to_owned());
        let sentences = unsure.iter().chain([&self.sentence]).chain(&self.one_more);
        output::line(&sentences.cloned().collect::<Vec<_>>().join(" "))
    }
}

fn text(caveat: Option<&str>, entries: &[Entry], notes: &[&str]) -> Text {
    let mut text = report::caveat(caveat);
    for entry in entries {
        let style = match entry.answer {
            "broken" => BAD,
            "never" if !entry.unsure => GOOD,
            _ => UNSURE,
        };
        text.styled(style, entry.sought);
        writeln!(text, ": {}", entry.said());
    }
    notes.iter().for_each(|note| writeln!(text, "{note}"));
    text
}

/// What holds for all answers.
fn notes(entries: &[Entry], arguments: &ExploreArguments) -> Vec<&'static str> {
    let mut notes = Vec::from_iter(entries.iter().find_map(|entry| entry.untried));
    if arguments.output.path.is_none() && entries.iter().any(|entry| entry.scenario.is_some()) {
        notes.push("To watch a run, add --promise NAME -o FILE, and open FILE in the web app.");
    }
    if arguments.sought.is_none() {
        notes.push("To list what the reads can return, and the final values, add --results.");
    }
    notes
}

fn so_far(progress: &Progress, took: Duration) -> String {
    let per_s = f64::from(progress.states) / took.as_secs_f64().max(0.001);
    format!(
        "{} states, {} open, {} steps deep, {} MB, {per_s:.0} a second",
        progress.states,
        progress.states - progress.visited,
        progress.steps,
        progress.bytes >> 20,
    )
}
