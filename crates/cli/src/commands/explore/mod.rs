//! `replicascope explore`: a bounded model checker. It tries every order of events, to find out whether a promise can be broken,
//! or which results are possible.
//! A *promise* is a consistency guarantee. A search that finds no violation answers `Never`, or `Untested` if nothing tested the
//! promise. A *preset* is the settings of a real system.

use std::hint;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use replication::explore::{Answer, Bounds, Found, LeftOut, Limit, Progress, Search, SearchTarget};
use replication::fixes::RealSystem;
use replication::promise::{Promise, unsurveyed_note};
use replication::scenario::{ClientOperation, ClientWorkload, Promotion, ProtocolKind, Scenario};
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
use crate::{EXIT_INTERRUPTED, EXIT_UNMET, Outcome, display_name, json_line, warn};

mod one_more;
mod results;

/// The search takes this many steps before it checks whether the user has stopped it.
const SLICE_STEPS: u32 = 16_384;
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
    /// A warning if the preset's times were not checked against a real server, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    caveat: Option<String>,
    /// If nothing was found: whether one more read would change that.
    #[serde(skip_serializing_if = "Option::is_none")]
    one_more: Option<String>,
    /// If nothing was found: a hint about an important fault that was not tried.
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
    /// Whether the simulator, replaying the run that was found, breaks the promise too.
    #[serde(skip_serializing_if = "Option::is_none")]
    confirmed: Option<bool>,
    /// The run that was found, as a scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    scenario: Option<Json>,
}

/// Runs the command.
pub fn explore(arguments: &ExploreArguments, audience: Audience) -> Result<Outcome, String> {
    let file = &arguments.file;
    check_output(arguments)?;
    let source = load(file)?;
    let seed_override = None;
    let scenario = source.with_changes(&arguments.changes, seed_override)?;
    warn(
        &display_name(file),
        no_effect::search_warnings(&source.scenario, &arguments.changes),
    );
    let is_stopped = stop_with_ctrl_c();
    let is_stopped = || is_stopped.load(Ordering::Relaxed);
    let mut outcome = if arguments.results {
        results::list(arguments, &scenario, audience, &is_stopped)?
    } else {
        search(arguments, &scenario, audience, &is_stopped)?
    };
    if is_stopped() {
        outcome.exit_code = EXIT_INTERRUPTED;
        (outcome.warnings).push("interrupted: the results are partial".to_owned());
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
    let is_unsearchable = |promise: Promise| !promise.is_standard() && promise.search().is_none();
    if scenario.promises().any(is_unsearchable) {
        warn(&display_name(file), unsurveyed_note(scenario));
    }
    let targets = match arguments.sought {
        Some(target) => vec![target],
        None => default_targets(scenario),
    };
    let mut outcome = Outcome::ok(String::new());
    let mut entries = Vec::new();
    let caveat = RealSystem::caveat(scenario);
    let unmodelled = beyond_the_model(scenario);
    for sought in targets {
        let bounds = arguments.bounds(scenario.seed);
        let search = Search::after_own_run(scenario, sought, bounds);
        let mut search = search.map_err(|error| {
            let hint = own_run_hint(scenario, arguments);
            format!("{}: {error}{hint}", display_name(file))
        })?;
        // Runs a search to its end, or until the user stops it.
        let mut complete =
            |search: &mut _| finish(search, Search::advance, Search::stop_at, is_stopped);
        complete(&mut search);
        let one_more = match search.answer() {
            Answer::Never | Answer::Untested => {
                one_more::check(scenario, sought, bounds, &mut complete)
            }
            _ => None,
        };
        if let Answer::Broken(found) = search.answer() {
            let kept = &scenario.expect.kept;
            let expects_kept = kept
                .iter()
                .any(|promise| Some(*promise) == sought.promise());
            let is_unexpected = expects_kept && arguments.changes.is_empty();
            if is_unexpected || !found.is_confirmed {
                outcome.exit_code = EXIT_UNMET;
            }
            save(&found, arguments, &mut outcome)?;
        }
        // Suggests a kind of fault that the bounds have left out, if the search supports it.
        let untried = match search.answer() {
            Answer::Never | Answer::Untested => untried_hint(scenario, &bounds, |hinted| {
                Search::new(scenario, sought, hinted).is_ok()
            }),
            _ => None,
        };
        entries.push(Entry {
            unsure: matches!(search.answer(), Answer::Never)
                && sought
                    .promise()
                    .is_some_and(|promise| unmodelled.contains(&promise)),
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
        Audience::People => outcome.text = text(caveat.as_deref(), &entries, &notes),
        Audience::Programs if !arguments.prints_the_run() => {
            outcome.text = json_line(&entries).into()
        }
        // The standard output has only the run.
        Audience::Programs => {
            let answer = |entry: &Entry| format!("{}: {}", entry.sought, entry.summary());
            let lines = entries
                .iter()
                .map(answer)
                .chain(notes.into_iter().map(str::to_owned));
            outcome.warnings.extend(caveat.into_iter().chain(lines));
        }
    }
    Ok(outcome)
}

/// If a file can't be searched, its own run may still break the promise. Returns a sentence about that, to follow the error.
fn own_run_hint(scenario: &Scenario, arguments: &ExploreArguments) -> String {
    let seed = arguments.bounds(scenario.seed).seed;
    let run = crate::run_to_end(&Arc::new(scenario.clone()), seed);
    let is_sought = |promise: &Promise| {
        (arguments.sought).is_none_or(|sought| sought.promise() == Some(*promise))
    };
    let mut promises = run.violations().iter().map(|violation| violation.promise);
    let broken = promises.find(is_sought);
    broken.map_or_else(String::new, |promise| {
        format!(
            ". The file’s own run shows that “{}” can be broken",
            promise.title()
        )
    })
}

/// What is searched for without `--promise`. Only a read of several keys can test a consistent prefix.
fn default_targets(scenario: &Scenario) -> Vec<SearchTarget> {
    let is_multi_read =
        |operation| matches!(operation, ClientOperation::Read(keys) if keys.iter().count() > 1);
    let has_multi_read = scenario.clients.iter().any(|client| {
        matches!(&client.workload, ClientWorkload::Steps(steps) if steps.iter().any(|step| is_multi_read(step.act.operation)))
    });
    let all = Search::promises(scenario).into_iter();
    all.filter(|promise| {
        scenario.watches(*promise) && (has_multi_read || *promise != Promise::ConsistentPrefix)
    })
    .map(SearchTarget::from)
    .collect()
}

/// Advances a search until it is over, the user stops it, or the system has no more memory for it.
fn finish<S>(
    search: &mut S,
    advance: fn(&mut S, u32) -> Progress,
    stop_at: fn(&mut S, Limit),
    is_stopped: &dyn Fn() -> bool,
) {
    let spinner = spinner("");
    loop {
        let progress = advance(search, SLICE_STEPS);
        if progress.is_over || is_stopped() {
            return;
        }
        spinner.set_message(progress_message(&progress, spinner.elapsed()));
        // The search's tables grow by doubling.
        if !can_allocate(progress.bytes + SPARE_BYTES) {
            return stop_at(search, Limit::Memory);
        }
    }
}

/// Saves a run where `--output` says.
fn save(found: &Found, arguments: &ExploreArguments, outcome: &mut Outcome) -> Result<(), String> {
    let run = || found.scenario.to_text() + "\n";
    match arguments.output.file() {
        Some(path) => files::write(&[(path.into(), run().into_bytes())])?,
        None if arguments.prints_the_run() => outcome.text = run().into(),
        None => {}
    }
    Ok(())
}

/// Refuses an `--output` that would destroy the input, or mix two documents.
fn check_output(arguments: &ExploreArguments) -> Result<(), String> {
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

/// A hint about a fault that these bounds exclude. What breaks most promises is a crash or, with one leader, a failover.
fn untried_hint(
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
    fn summary(&self) -> String {
        let unsure = self
            .unsure
            .then(|| "Unsure: the real system can break it. In the model:".to_owned());
        let sentences = unsure.iter().chain([&self.sentence]).chain(&self.one_more);
        output::escape_line(&sentences.cloned().collect::<Vec<_>>().join(" "))
    }
}

fn text(caveat: Option<&str>, entries: &[Entry], notes: &[&str]) -> Text {
    let mut text = report::caveat_paragraph(caveat);
    for entry in entries {
        let style = match entry.answer {
            "broken" => BAD,
            "never" if !entry.unsure => GOOD,
            _ => UNSURE,
        };
        text.styled(style, entry.sought);
        writeln!(text, ": {}", entry.summary());
    }
    notes.iter().for_each(|note| writeln!(text, "{note}"));
    text
}

/// The notes to print below all answers.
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

fn progress_message(progress: &Progress, took: Duration) -> String {
    let per_s = f64::from(progress.states) / took.as_secs_f64().max(0.001);
    format!(
        "{} states, {} open, {} steps deep, {} MB, {per_s:.0} a second",
        progress.states,
        progress.states - progress.visited,
        progress.steps,
        progress.bytes >> 20,
    )
}
