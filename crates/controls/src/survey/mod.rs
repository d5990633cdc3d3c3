//! Compares how often promises break: many runs of up to four settings, side by side.
//!
//! A lab has a line for the current settings, and one for each of the settings that the visitor keeps to compare. It
//! does not make the runs itself: the caller asks for a [`SeedBatch`] and brings the result.

mod conditions;
mod control_names;
mod link;
mod real_systems;
mod settings;

use std::iter;
use std::mem::{discriminant, take};
use std::ops::Range;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::limits::RUN_MS;
use replication::scenario::presets::presets;
use replication::scenario::{
    ClientPlan, Does, Intervention, ProtocolKind, Scenario, Scripted, Target,
};
use replication::survey::{Asked, SeedSet, Survey, Surveyor};
use scene::quantity::count as counted;
use serde_json::{Value as Json, json};

use crate::editing::presets::holds;
use crate::store::PageState;

pub use control_names::control_name;
pub use real_systems::REAL_SYSTEMS;
pub use settings::{Note, settings};

/// How many settings can be compared.
pub const LINES_MAX: usize = 4;
/// The number of seeds for each line.
pub const RUNS: u64 = 10_000;
/// The longest name of a line, in characters.
const NAME_CHARS: usize = 80;
/// How long a batch should take. After each batch, the page draws the new results.
const BATCH_MS: f64 = 100.0;
/// These fields do not change what a survey finds: it has seeds of its own, and needs no story.
const WITHOUT_EFFECT: [&str; 4] = ["seed", "story", "narration", "expect"];

/// Warnings next to runs that are of another story than the first ones, or have other events.
const OTHER_PEOPLE: &str = "Other people read and write in these runs.";
const OTHER_LENGTH: &str =
    "These runs have another length, so don’t compare how many writes and reads fail.";
const OTHER_SCRIPT: &str =
    "Other things happen in these runs: their script is not that of the first settings.";

/// Settings, and the results of many runs with them.
pub struct Line {
    /// Its number, which no other line has ever had.
    pub id: u32,
    /// Its name.
    pub name: String,
    /// The settings that the visitor chose.
    settings: Arc<Scenario>,
    /// The scenario that is run: the settings, perhaps with a crash added.
    pub scenario: Arc<Scenario>,
    /// The results so far.
    pub survey: Survey,
    /// The seeds that are in no batch yet, in order.
    left: Vec<Range<u64>>,
    /// The seeds that a link names. The others follow only if the visitor asks for more.
    first: Option<SeedSet>,
    /// How long one run takes, once that is known.
    run_ms: Option<f64>,
}

/// Runs to be made: one scenario under some seeds.
#[derive(Clone, Debug, PartialEq)]
pub struct SeedBatch {
    /// The line that they are for.
    pub line: u32,
    /// The scenario's document.
    pub document: String,
    /// Their seeds.
    pub seeds: Range<u64>,
}

/// The lines that are compared. The last one has the current settings.
#[derive(Default)]
pub struct Lab {
    lines: Vec<Line>,
    next_id: u32,
    /// Whether the last line stays when the settings change.
    pub keeps: bool,
    /// Whether a leader crashes in each run, in addition to the story's own events.
    crashes: bool,
    /// What a link says about the current settings: their name, and the seeds to run first.
    current: Option<(String, Option<SeedSet>)>,
    /// The title of the story in which the lab has put real systems side by side, if it has.
    offered_in: Option<String>,
    /// Batches that were handed out and given back without a result.
    given_back: Vec<SeedBatch>,
}

impl Lab {
    /// All lines, at most [`LINES_MAX`].
    pub fn lines(&self) -> &[Line] {
        &self.lines
    }

    /// Makes the last line follow the current settings. It replaces the line before, unless the visitor keeps that.
    /// Lines that are kept stay until the visitor removes them, even if another story is opened.
    pub fn follow(&mut self, scenario: &Arc<Scenario>, name: &str) {
        self.leave_real_systems(scenario);
        let is_it = |line: &Line| is_same(&line.settings, scenario);
        if self.lines.last().is_some_and(is_it) {
            return;
        }
        let known = self.lines.iter().position(is_it);
        let has_room = known.is_some() || self.lines.len() < LINES_MAX;
        if !take(&mut self.keeps) || !has_room {
            self.lines.pop();
        }
        match known {
            // The visitor has kept these settings before. Their line becomes the current one, with its runs, and is still
            // kept.
            Some(place) => {
                self.lines[place..].rotate_left(1);
                self.keeps = true;
            }
            None => match self.current.take() {
                Some((name, first)) => self.add(scenario, &name, first),
                None => {
                    self.add(scenario, name, None);
                    self.run_all();
                }
            },
        }
    }

    fn add(&mut self, settings: &Arc<Scenario>, name: &str, first: Option<SeedSet>) {
        self.next_id += 1;
        // Two columns may not have the same name.
        let mut others = self.lines.iter();
        let name = match others.find(|line| line.name == name) {
            Some(other) => {
                let change = scene::change_words(&other.settings, settings, (0, 0));
                with_change(name, change)
            }
            None => name.to_owned(),
        };
        let scenario = match self.crashes {
            true => with_crash(settings),
            false => Arc::clone(settings),
        };
        self.lines.push(Line {
            id: self.next_id,
            name,
            settings: Arc::clone(settings),
            survey: Survey::new(&scenario, Asked::all()),
            scenario,
            left: match &first {
                Some(first) => first.ranges().collect(),
                None => iter::once(0..RUNS).collect(),
            },
            first,
            run_ms: None,
        });
    }

    /// Whether a leader crashes in each run, in addition to the story's own events.
    pub fn crashes(&self) -> bool {
        self.crashes
    }

    /// The current settings with the crash that was added to them. `None` if there is none.
    pub fn crashed(&self) -> Option<&Arc<Scenario>> {
        let Line {
            settings, scenario, ..
        } = self.lines.last()?;
        (!Arc::ptr_eq(settings, scenario)).then_some(scenario)
    }

    /// Adds a crash of the leader to each run, or removes it. All runs start again.
    pub fn crash(&mut self, crashes: bool) {
        self.crashes = crashes;
        self.start_again();
    }

    fn start_again(&mut self) {
        for line in take(&mut self.lines) {
            self.add(&line.settings, &line.name, None);
        }
    }

    /// Call this before the visitor is shown a run as an example. If it is not one of the current settings, these stay.
    pub fn before_example(&mut self, shown: &Scenario) {
        let is_it = |line: &Line| is_same(&line.scenario, shown);
        self.keeps |= !self.lines.last().is_some_and(is_it);
    }

    /// The settings behind a run that the visitor was shown: without the crash that this lab has added. `None` if the
    /// scenario has no such crash.
    pub fn without_crash(&self, shown: &Scenario) -> Option<Arc<Scenario>> {
        if !self.crashes {
            return None;
        }
        // If the script was full, nothing was added.
        let crashing = |line: &&Line| !Arc::ptr_eq(&line.settings, &line.scenario);
        let mut lines = self.lines.iter().filter(crashing);
        if let Some(line) = lines.clone().find(|line| is_same(&line.scenario, shown)) {
            return Some(Arc::clone(&line.settings));
        }
        let script = shown.document["script"].as_array()?;
        let (line, place) = lines.find_map(|line| {
            let added = line.scenario.document["script"].as_array()?.last()?;
            let place = script.iter().position(|entry| entry == added)?;
            Some((line, place))
        })?;
        let mut rest = script.clone();
        rest.remove(place);
        // If the visitor has chosen another length since, that stays.
        let time = match shown.limits.time == line.scenario.limits.time {
            true => line.settings.limits.time,
            false => shown.limits.time,
        };
        let settings = shown.with_all([
            ("/script", rest.into()),
            ("/limits/time_ms", (time.0 / 1000).into()),
        ]);
        settings.ok().map(Arc::new)
    }

    /// Gives a line another name.
    pub fn rename(&mut self, id: u32, name: &str) {
        if let Some(line) = self.lines.iter_mut().find(|line| line.id == id) {
            line.name = name.chars().take(NAME_CHARS).collect();
        }
    }

    /// How many columns [`Lab::each_read`] would add: one for each other kind of read that has a budget of its own.
    pub fn other_reads(&self) -> usize {
        let room = LINES_MAX - self.lines.len();
        self.with_other_reads().len().min(room)
    }

    /// Puts a column for each kind of read beside the current settings. In each, random clients read with another
    /// budget: they use the first one.
    pub fn each_read(&mut self) {
        let others = self.with_other_reads();
        for (name, settings) in others.into_iter().take(LINES_MAX - self.lines.len()) {
            self.add(&settings, &name, None);
            // The current settings stay the last.
            let last = self.lines.len() - 1;
            self.lines.swap(last - 1, last);
        }
        if let Some(current) = self.lines.last_mut() {
            let first = current.settings.document.pointer("/reads/paths/0/name");
            if let Some(name) = first.and_then(Json::as_str) {
                current.name = reads_named(name);
            }
        }
        self.run_all();
    }

    /// The current settings with each of the other budgets as the first, unless a line has them already.
    fn with_other_reads(&self) -> Vec<(String, Arc<Scenario>)> {
        let Some(Line { settings, .. }) = self.lines.last() else {
            return Vec::new();
        };
        // In a list of steps, reads may name their budgets themselves.
        let names_budgets = |client: &ClientPlan| match &client.does {
            Does::Steps(steps) => steps.iter().any(|step| step.act.path > 0),
            Does::Random { .. } => false,
        };
        if settings.clients.iter().any(names_budgets) {
            return Vec::new();
        }
        let paths = settings.document.pointer("/reads/paths");
        let paths = paths
            .and_then(Json::as_array)
            .map_or(&[][..], Vec::as_slice);
        let with = |place: usize| {
            let mut turned = paths.to_vec();
            turned.swap(0, place);
            let other = settings.with("/reads/paths", turned.into()).ok()?;
            let mut lines = self.lines.iter();
            let is_new = lines.all(|line| line.settings.document != other.document);
            let name = reads_named(paths[place]["name"].as_str()?);
            is_new.then(|| (name, Arc::new(other)))
        };
        (1..paths.len()).filter_map(with).collect()
    }

    /// Whether a link has limited the runs, so that more can be made.
    pub fn has_more(&self) -> bool {
        self.lines.iter().any(|line| line.first.is_some())
    }

    /// Makes all runs, and not only those that a link has asked for.
    pub fn run_all(&mut self) {
        for line in &mut self.lines {
            let Some(first) = line.first.take() else {
                continue;
            };
            let mut from = 0;
            for range in first.ranges() {
                line.left
                    .extend((from < range.start).then_some(from..range.start));
                from = range.end;
            }
            line.left.extend((from < RUNS).then_some(from..RUNS));
        }
    }

    /// Removes a line. The last one always stays.
    pub fn forget(&mut self, id: u32) {
        let current = self.lines.last().map(|line| line.id);
        self.lines
            .retain(|line| line.id != id || Some(id) == current);
    }

    /// Makes a line the last one, so that the next change applies to it. Returns its settings, which the caller must open.
    pub fn take_up(&mut self, id: u32) -> Option<Arc<Scenario>> {
        let place = self.lines.iter().position(|line| line.id == id)?;
        self.lines[place..].rotate_left(1);
        self.keeps = false;
        self.lines.last().map(|line| Arc::clone(&line.settings))
    }

    /// Removes all lines but the last one.
    pub fn forget_others(&mut self) {
        let others = self.lines.len().saturating_sub(1);
        self.lines.drain(..others);
    }

    /// The next batch, for the line that has the fewest runs so far.
    pub fn next_batch(&mut self) -> Option<SeedBatch> {
        while let Some(batch) = self.given_back.pop() {
            if self.lines.iter().any(|line| line.id == batch.line) {
                return Some(batch);
            }
        }
        // All lines grow together. If several are equally far, this takes the last of them.
        let lines = self.lines.iter_mut().filter(|line| !line.left.is_empty());
        let begun = |line: &&mut Line| line.progress().1 - line.left.iter().map(count).sum::<u64>();
        let line = lines.rev().min_by_key(begun)?;
        // The first batch has a single run, and shows how long a run takes.
        let fit = line
            .run_ms
            .map_or(1.0, |run_ms| BATCH_MS / run_ms.max(0.001));
        let next = &mut line.left[0];
        let from = next.start;
        next.start += (fit as u64).clamp(1, count(next));
        let seeds = from..next.start;
        line.left.retain(|left| !left.is_empty());
        Some(SeedBatch {
            line: line.id,
            document: line.scenario.document.to_string(),
            seeds,
        })
    }

    /// Takes back a batch that will not be run.
    pub fn give_back(&mut self, batch: SeedBatch) {
        self.given_back.push(batch);
    }

    /// Takes the result of a batch, which took `took_ms`. If the line was removed, the result is dropped.
    ///
    /// # Errors
    /// If `given` is not the result of this batch.
    pub fn take(&mut self, batch: &SeedBatch, given: &Survey, took_ms: f64) -> Result<(), String> {
        let Some(line) = self.lines.iter_mut().find(|line| line.id == batch.line) else {
            return Ok(());
        };
        line.survey
            .merge(given)
            .map_err(|error| error.to_string())?;
        line.run_ms = Some(took_ms / count(&batch.seeds) as f64);
        Ok(())
    }

    /// The number of runs so far, and the number that there will be.
    pub fn progress(&self) -> (u64, u64) {
        let both = self.lines.iter().map(Line::progress);
        both.fold((0, 0), |all, line| (all.0 + line.0, all.1 + line.1))
    }

    /// How many runs there are, in words. `goes_on` is whether more are being made.
    pub fn status(&self, goes_on: bool) -> String {
        let (made, of) = self.progress();
        match (self.has_more() && self.offered_in.is_none(), made < of) {
            (true, true) if goes_on => format!(
                "{made} of the {} that the sender of this link had. Until then, the numbers can change.",
                counted(of, "run", "runs")
            ),
            (true, false) => format!(
                "{}, as the sender of this link had them",
                counted(made, "run", "runs")
            ),
            _ => counted(made, "run", "runs"),
        }
    }

    /// Whether the results of a line can still change while runs are made. They are compared with those of the first line.
    pub fn is_early(&self, line: &Line) -> bool {
        let first = self.lines.first();
        let lines = [Some(line), first].into_iter().flatten();
        lines.map(Line::progress).any(|(made, of)| made < of)
    }
}

/// The name of a column for one kind of read.
fn reads_named(name: &str) -> String {
    format!("reads of “{name}”")
}

/// The name of settings after a change: "Cassandra: W = 2". If that is too long, the change alone.
fn with_change(name: &str, change: String) -> String {
    let whole = format!("{name}: {change}");
    let name = match whole.chars().count() <= NAME_CHARS {
        true => whole,
        false => change,
    };
    name.chars().take(NAME_CHARS).collect()
}

/// The name of the current settings: the title of their scenario. After a change, it is the system that has such settings.
/// If the visitor has changed a system, it is that system with the change. Else it is the change. A story itself is no
/// system, unless a link has brought it here to compare it.
pub fn name_of(store: &PageState) -> String {
    let (branches, scenario) = (&store.branches, &store.scenario);
    let (systems, kind) = (presets(), scenario.structure.kind);
    let mut next = Some(branches.current());
    while let Some(branch) = next {
        next = branch.parent.and_then(|id| branches.get(id));
        let is_story = next.is_none() && store.compared.is_empty();
        if is_story || branch.scenario.structure.kind != kind {
            break;
        }
        let document = branch.scenario.in_force(SimTime::ZERO);
        if let Some(system) = systems.iter().find(|preset| holds(preset, &document)) {
            let (then, now) = (&branch.scenario, scenario);
            let is_same = (&then.structure, &then.settings) == (&now.structure, &now.settings);
            return match is_same {
                true => system.name.clone(),
                false => {
                    let change = scene::change_words(then, now, (0, 0));
                    with_change(&system.name, change)
                }
            };
        }
    }
    let earlier = iter::successors(branches.parent(), |branch| branches.get(branch.parent?));
    let mut others = earlier
        .map(|branch| &branch.scenario)
        .chain(store.compared.iter());
    let has_other_kinds = others.any(|other| other.structure.kind != kind);
    match branches.parent() {
        None => scenario.title.clone(),
        // Beside other kinds of replication, the kind says more than the last change.
        Some(_) if has_other_kinds => scene::protocol_words(kind).to_owned(),
        Some(_) => store.name.clone(),
    }
}

impl Line {
    /// The number of runs so far, and the number that there will be.
    fn progress(&self) -> (u64, u64) {
        let of = self.first.as_ref().map_or(RUNS, SeedSet::len);
        (self.survey.seeds.len(), of)
    }

    /// Why the numbers of this line can't be compared with those of another one, if something else than the settings
    /// differs.
    pub fn warning(&self, other: &Line) -> Option<&'static str> {
        let names = |line: &Line| {
            let clients = line.scenario.clients.iter();
            clients.fold(String::new(), |names, client| names + &client.name + "\n")
        };
        // The names of replicas may differ.
        let script = |line: &Line| -> Vec<_> {
            let entries = line.scenario.script.iter();
            entries
                .map(|entry| (entry.at, discriminant(&entry.does)))
                .collect()
        };
        if names(self) != names(other) {
            Some(OTHER_PEOPLE)
        } else if script(self) != script(other) {
            Some(OTHER_SCRIPT)
        } else if !self.is_as_long(other) {
            Some(OTHER_LENGTH)
        } else {
            None
        }
    }

    /// Whether these runs are as long as those of another line.
    pub fn is_as_long(&self, other: &Line) -> bool {
        self.scenario.limits.time == other.scenario.limits.time
    }

    /// How often these runs break a promise, in words, and the seed of one that does. `None` if none does.
    pub fn breaks(&self, promise: Promise) -> Option<(String, u64)> {
        let mut promises = self.survey.promises.iter();
        let stats = promises.find(|stats| stats.promise == promise)?;
        let broken = scene::survey::share(&stats.runs);
        Some((broken.value, broken.seed?))
    }
}

/// Whether a survey finds the same for both scenarios, and they have the same title.
fn is_same(one: &Scenario, other: &Scenario) -> bool {
    let has_all_of = |other: &Scenario, one: &Scenario| {
        let mut fields = one.document.as_object().into_iter().flatten();
        fields.all(|(name, value)| {
            WITHOUT_EFFECT.contains(&name.as_str())
                || value.as_array().is_some_and(Vec::is_empty)
                || other.document[name] == *value
        })
    };
    has_all_of(one, other) && has_all_of(other, one)
}

fn count(seeds: &Range<u64>) -> u64 {
    seeds.end - seeds.start
}

/// The same scenario with a crash half-way: of the leader, or of the first replica if there is none. The replica does
/// not restart. The run is longer by the time until a failover, so that all designs take writes for equally long. It
/// also has time for random clients to give up on the dead replica, and to go on elsewhere.
fn with_crash(settings: &Arc<Scenario>) -> Arc<Scenario> {
    let who = match settings.structure.kind {
        ProtocolKind::SingleLeader => "leader",
        _ => settings.names.nodes[0].as_str(),
    };
    let half_us = settings.limits.time.0 / 2;
    let is_random = |client: &ClientPlan| matches!(client.does, Does::Random { .. });
    let more_us = match settings.clients.iter().any(is_random) {
        true => (settings.settings.client_timeout_us * 5 / 2).saturating_sub(half_us),
        false => 0,
    };
    let crash = Scripted {
        entry: 0,
        at: SimTime(half_us),
        does: Intervention::Crash {
            node: Target::Leader,
            lose_disk: false,
            within_us: 0,
        },
    };
    let is_long = settings.options(crash.at).long_timeouts;
    let outage_us = match settings.longest_patience_us(&crash) {
        Some(us) if is_long || who == "leader" => us,
        _ => 0,
    };
    let time_ms = (settings.limits.time.0 + outage_us + more_us) / 1000;
    let mut script = settings.document["script"]
        .as_array()
        .cloned()
        .unwrap_or_default();
    script.push(json!({ "at_us": half_us, "crash": who }));
    let crashed = settings.with_all([
        ("/script", script.into()),
        ("/limits/time_ms", time_ms.min(*RUN_MS.end()).into()),
    ]);
    // This is refused only if the script is already full.
    crashed.map_or_else(|_| Arc::clone(settings), Arc::new)
}

/// Makes the runs of a batch, and returns their survey.
///
/// # Errors
/// If the scenario is refused. The text says why.
pub fn run(document: &str, seeds: Range<u64>) -> Result<Survey, String> {
    let scenario = Scenario::from_bytes(document.as_bytes()).map_err(|error| error.to_string())?;
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(seeds);
    Ok(surveyor.survey().clone())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::shipped;

    fn story() -> Arc<Scenario> {
        shipped::one("double-transfer")
    }

    fn with(scenario: &Arc<Scenario>, pointer: &str, value: serde_json::Value) -> Arc<Scenario> {
        Arc::new(
            scenario
                .with_all([(pointer, value)])
                .expect("it may be set"),
        )
    }

    /// Makes up to `batches` batches, and returns the lines that they were for.
    fn work(lab: &mut Lab, batches: usize) -> Vec<u32> {
        let mut lines = Vec::new();
        for _ in 0..batches {
            let Some(batch) = lab.next_batch() else { break };
            let given = run(&batch.document, batch.seeds.clone()).expect("a valid scenario");
            let runs = batch.seeds.end - batch.seeds.start;
            lab.take(&batch, &given, 10.0 * runs as f64)
                .expect("its own survey");
            lines.push(batch.line);
        }
        lines
    }

    #[test]
    fn the_runs_of_all_batches_are_counted_once() {
        let mut lab = Lab::default();
        lab.follow(&story(), "the story");
        work(&mut lab, 4);
        let line = &lab.lines()[0];
        // The first batch has one run, and tells how long a run takes.
        assert_eq!(line.survey.seeds.len(), 1 + 10 + 10 + 10);
        let whole = run(&story().document.to_string(), 0..31).unwrap();
        assert_eq!(line.survey, whole);
    }

    #[test]
    fn what_is_kept_stays_and_what_is_not_is_replaced() {
        let mut lab = Lab::default();
        let story = story();
        let names = |lab: &Lab| -> Vec<String> {
            lab.lines().iter().map(|line| line.name.clone()).collect()
        };
        lab.follow(&story, "the story");
        work(&mut lab, 2);
        let slower = with(&story, "/network/replication_lag_ms", 500.into());
        lab.keeps = true;
        lab.follow(&slower, "slower");
        assert_eq!(names(&lab), ["the story", "slower"]);
        let slowest = with(&story, "/network/replication_lag_ms", 900.into());
        lab.follow(&slowest, "slowest");
        assert_eq!(names(&lab), ["the story", "slowest"]);
        // Both lines get runs: first the one that has fewer.
        assert_eq!(work(&mut lab, 1), [lab.lines()[1].id]);
        // When the kept settings are chosen again, their runs are still there.
        lab.keeps = true;
        lab.follow(&story, "again");
        assert_eq!(names(&lab), ["slowest", "the story"]);
        assert_eq!(lab.lines()[1].survey.seeds.len(), 11);
        let id = lab.lines()[0].id;
        lab.forget(id);
        lab.forget(lab.lines()[0].id);
        assert_eq!(names(&lab), ["the story"]);
    }

    #[test]
    fn there_are_no_more_lines_than_can_be_told_apart() {
        let mut lab = Lab::default();
        let story = story();
        for ms in 1..9 {
            let slower = with(&story, "/network/replication_lag_ms", (ms * 100).into());
            lab.keeps = true;
            lab.follow(&slower, &ms.to_string());
        }
        let names: Vec<&str> = lab.lines().iter().map(|line| line.name.as_str()).collect();
        assert_eq!(names, ["1", "2", "3", "8"]);
    }

    #[test]
    fn a_crash_is_part_of_every_run_until_it_is_taken_back() {
        let mut lab = Lab::default();
        lab.follow(&story(), "the story");
        work(&mut lab, 1);
        lab.crash(true);
        let line = &lab.lines()[0];
        assert_eq!(line.survey.seeds.len(), 0);
        let half_us = story().limits.time.0 / 2;
        let has_crash = |line: &Line| {
            line.scenario
                .script
                .iter()
                .any(|entry| entry.at.0 == half_us)
        };
        assert!(has_crash(line));
        // A file of these settings has the crash too.
        let saved = lab.crashed().expect("a crash").to_text();
        let opened = Scenario::from_bytes(saved.as_bytes()).expect("a scenario");
        assert_eq!(opened.document, line.scenario.document);
        // Following the same settings again changes nothing.
        lab.follow(&story(), "the story");
        assert!(has_crash(&lab.lines()[0]));
        // An event that the visitor adds after the crash still happens.
        let later = replication::primitives::time::SimTime(half_us + 500_000);
        let cut = story().with_intervention(later, json!({ "cut": "F1" }));
        lab.follow(&Arc::new(cut.expect("it may be cut")), "cut off");
        let script = &lab.lines()[0].scenario.script;
        assert!(script.iter().any(|entry| entry.at == later));
        lab.crash(false);
        assert!(!has_crash(&lab.lines()[0]));
        assert!(lab.crashed().is_none());
    }

    #[test]
    fn after_the_failover_a_run_goes_on_for_as_long_as_before_the_crash() {
        let slow = with(&story(), "/protocol/failure_timeout_ms", 30_000.into());
        let half_us = slow.limits.time.0 / 2;
        let crashed = with_crash(&slow);
        let crash = crashed.script.last().expect("the crash");
        assert_eq!(crash.at.0, half_us);
        assert_eq!(crashed.limits.time.0, half_us + 30_000_000 + half_us);
        let longest = with(&slow, "/limits/time_ms", (*RUN_MS.end()).into());
        assert_eq!(with_crash(&longest).limits, longest.limits);
        assert_eq!(with_crash(&longest).script.len(), longest.script.len() + 1);
    }

    #[test]
    fn a_run_that_was_shown_leads_back_to_its_settings_with_a_single_crash() {
        let mut lab = Lab::default();
        lab.follow(&story(), "the story");
        lab.crash(true);
        work(&mut lab, 2);
        let line = &lab.lines()[0];
        let (id, shown) = (line.id, with(&line.scenario, "/seed", 11.into()));
        assert_eq!(shown.script.len(), 1);
        let settings = lab.without_crash(&shown).expect("it has the crash");
        lab.follow(&settings, "seed 11");
        let line = &lab.lines()[0];
        assert_eq!((line.id, line.survey.seeds.len()), (id, 11));
        assert_eq!(lab.without_crash(&settings), None);

        // The visitor may have changed that run, even how long a failover takes.
        let slower = with(&shown, "/protocol/failure_timeout_ms", 9000.into());
        let cut = slower.with_intervention(SimTime(5), json!({ "cut": "F1" }));
        let settings = lab.without_crash(&cut.unwrap()).expect("it has the crash");
        assert_eq!(settings.script.len(), 1);
        assert_eq!(settings.limits.time, story().limits.time);
        lab.follow(&settings, "slower");
        assert_eq!(lab.lines()[0].scenario.script.len(), 2);
        lab.crash(false);
        assert_eq!(lab.without_crash(&shown), None);
    }

    #[test]
    fn an_example_of_other_settings_removes_no_line() {
        let mut lab = Lab::default();
        let all: Vec<_> = (1..=4_u32)
            .map(|number| {
                with(
                    &story(),
                    "/network/replication_lag_ms",
                    (number * 100).into(),
                )
            })
            .collect();
        for (place, settings) in all.iter().enumerate() {
            lab.keeps = true;
            lab.follow(settings, &place.to_string());
        }
        let names = |lab: &Lab| -> String { lab.lines().iter().map(|line| &*line.name).collect() };
        lab.before_example(&all[3]);
        lab.follow(&all[3], "an example");
        assert_eq!((names(&lab).as_str(), lab.keeps), ("0123", false));
        lab.before_example(&all[1]);
        lab.follow(&all[1], "an example");
        assert_eq!((names(&lab).as_str(), lab.keeps), ("0231", true));
    }

    #[test]
    fn a_line_knows_a_run_that_breaks_a_promise() {
        let mut lab = Lab::default();
        lab.follow(&story(), "the story");
        work(&mut lab, 3);
        let line = &lab.lines()[0];
        let (share, seed) = line.breaks(Promise::ReadYourWrites).expect("it is broken");
        assert!(share.ends_with(" %"), "{share}");
        assert!(line.survey.seeds.contains(seed));
        assert_eq!(line.breaks(Promise::OneLeaderAtATime), None);
    }

    #[test]
    fn what_was_given_up_is_run_later() {
        let mut lab = Lab::default();
        lab.follow(&story(), "the story");
        let batch = lab.next_batch().expect("runs to be made");
        lab.give_back(batch.clone());
        assert_eq!(lab.next_batch(), Some(batch.clone()));
        lab.give_back(batch);
        lab.follow(&shipped::one("two-titles"), "another story");
        assert_eq!(lab.lines().len(), 1);
        assert_eq!(
            lab.next_batch().map(|batch| batch.line),
            Some(lab.lines()[0].id)
        );
    }

    #[test]
    fn what_was_kept_stays_beside_another_story_under_any_name() {
        let mut lab = Lab::default();
        lab.follow(&story(), "one");
        lab.keeps = true;
        lab.follow(&shipped::one("two-titles"), "two");
        lab.keeps = true;
        lab.follow(&shipped::one("leader-crash-async"), "three");
        lab.rename(lab.lines()[1].id, "(b) two");
        let names: Vec<&str> = lab.lines().iter().map(|line| line.name.as_str()).collect();
        assert_eq!(names, ["one", "(b) two", "three"]);
        let lines = lab.lines();
        assert_eq!(lines[2].warning(&lines[0]), Some(OTHER_PEOPLE));
        assert_eq!(lines[0].warning(&lines[0]), None);
        lab.forget_others();
        assert_eq!(lab.lines().len(), 1);
        assert_eq!(lab.lines()[0].name, "three");
    }

    #[test]
    fn each_kind_of_read_can_have_a_column() {
        let paths = json!([{ "name": "feed", "max_ms": 1000 }, { "name": "balance", "max_ms": 0 }]);
        let reads = json!({ "policy": "lag_budget", "paths": paths });
        let mut lab = Lab::default();
        lab.follow(&with(&story(), "/reads", reads), "the story");
        assert_eq!(lab.other_reads(), 1);
        lab.each_read();
        assert_eq!(lab.other_reads(), 0);
        let first = |line: &Line| {
            (
                line.name.clone(),
                line.scenario.settings.paths[0].name.clone(),
            )
        };
        let lines: Vec<_> = lab.lines().iter().map(first).collect();
        let named = |name: &str| (format!("reads of “{name}”"), name.to_owned());
        assert_eq!(lines, [named("balance"), named("feed")]);
        // Here each read has a budget of its own already.
        let mut lab = Lab::default();
        lab.follow(&shipped::one("five-budgets"), "budgets");
        assert_eq!(lab.other_reads(), 0);
    }

    #[test]
    fn the_settings_of_an_own_file_have_its_title_until_one_of_them_changes() {
        let own = story().with("/title", "A: two standbys".into()).unwrap();
        let store = PageState::open(Arc::new(own), 1, "".into());
        assert_eq!(name_of(&store), "A: two standbys");
        let change = crate::knobs::KnobChange::set("/network/replication_lag_ms", 77);
        let edited = crate::edits::change(&store, SimTime::ZERO, &change);
        let store = store.after(edited.unwrap().action);
        assert_ne!(name_of(&store), "A: two standbys");
    }

    #[test]
    fn a_system_keeps_its_name_when_its_copies_change() {
        let own = shipped::one("cut-ocean").with("/title", "Two regions".into());
        let mut store = PageState::open(Arc::new(own.unwrap()), 1, "".into());
        let systems = presets();
        let system = systems
            .iter()
            .find(|system| system.id == "cassandra-local-quorum");
        let system = system.expect("it is listed");
        let edited = crate::edits::remake(&store, SimTime::ZERO, &|scenario| {
            crate::editing::presets::on_its_kind(system, scenario)
        });
        store = store.after(edited.unwrap().action);
        assert_eq!(name_of(&store), "Cassandra, LOCAL_QUORUM");
        // There are six copies already.
        for (copies, name) in [
            (6, "Cassandra, LOCAL_QUORUM"),
            (4, "Cassandra, LOCAL_QUORUM: 4 copies"),
        ] {
            let copies = crate::editing::reshape::Reshape::Copies(copies);
            let copies = crate::knobs::KnobChange::Reshape(copies);
            let edited = crate::edits::change(&store, SimTime::ZERO, &copies);
            store = store.after(edited.unwrap().action);
            assert_eq!(name_of(&store), name);
        }
        // With a leader, it is no longer that system.
        let leader = crate::editing::reshape::Reshape::Kind(ProtocolKind::SingleLeader);
        let leader = crate::knobs::KnobChange::Reshape(leader);
        let edited = crate::edits::change(&store, SimTime::ZERO, &leader);
        store = store.after(edited.unwrap().action);
        assert!(!name_of(&store).contains("Cassandra"));
    }

    #[test]
    fn what_a_link_compares_gives_its_lag_to_other_kinds_and_keeps_its_names() {
        let systems = presets();
        let like = |id: &str, scenario: &Scenario| {
            let system = systems.iter().find(|system| system.id == id);
            let system = system.expect("it is listed");
            Arc::new(crate::editing::presets::on_its_kind(system, scenario).expect("it fits"))
        };
        let lag = json!({ "replication_lag_ms": 40, "lag_spikes": { "to_ms": 5000 } });
        let leader = with(&shipped::one("everyone-reads-and-writes"), "/network", lag);
        let store = PageState::open(like("cassandra-quorum", &leader), 1, "".into());
        let store = store.after(crate::store::Intent::Compared(vec![leader]));
        let shaped = |shape| {
            let change = crate::knobs::KnobChange::Reshape(shape);
            let edited = crate::edits::change(&store, SimTime::ZERO, &change);
            store.after(edited.expect("it fits").action)
        };
        let many = shaped(crate::editing::reshape::Reshape::Kind(
            ProtocolKind::MultiLeader,
        ));
        let network = &many.scenario.document["network"];
        assert_eq!(network["replication_lag_ms"], 40);
        assert_eq!(network["lag_spikes"]["to_ms"], 5000);
        let patient = crate::knobs::KnobChange::set("/network/client_timeout_ms", 10_000);
        let patient = crate::edits::change(&many, SimTime::ZERO, &patient);
        let patient = many.after(patient.expect("it fits").action);
        assert_eq!(name_of(&patient), "many leaders");
        assert_eq!(with_crash(&patient.scenario).limits.time.0, 30_000_000);
        let fewer = shaped(crate::editing::reshape::Reshape::Copies(4));
        assert_eq!(name_of(&fewer), "Cassandra, QUORUM: 4 copies");
    }

    #[test]
    fn what_comes_for_settings_that_are_gone_changes_nothing() {
        let mut lab = Lab::default();
        let story = story();
        lab.follow(&story, "the story");
        let batch = lab.next_batch().expect("runs to be made");
        lab.follow(&with(&story, "/reads/policy", "leader".into()), "another");
        let given = run(&batch.document, batch.seeds.clone()).unwrap();
        assert_eq!(lab.take(&batch, &given, 1.0), Ok(()));
        assert_eq!(lab.progress(), (0, RUNS));
        let batch = lab.next_batch().expect("runs to be made");
        assert!(lab.take(&batch, &given, 1.0).is_err());
    }
}
