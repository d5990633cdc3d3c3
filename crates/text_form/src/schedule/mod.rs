//! Phase 3: gives each event a time, and then verifies the text's assertions against the run.
//!
//! A text gives only the order of events. How long one takes depends on the protocol: a write may need one round
//! trip or an election. So the scheduler runs the simulator instead of computing times. For each event in turn, it
//!
//! 1. starts the event shortly after the previous one has ended,
//! 2. simulates the scenario so far, from time 0,
//! 3. looks for messages that the text delays or loses, [`pins`] their delivery, and simulates again until there are
//!    no new ones, and
//! 4. ends the event at [`quiescence`].
//!
//! A message that a later line delivers stays in flight until that line has a time. The result is an ordinary
//! scenario, which plays without this crate. Since the work is quadratic in the number of events, [`WORK_MAX`]
//! limits it.
//!
//! [`mod@verify`] then compares the final run with each assertion (`gets`, `has`, `reaches`, `takes over`, `expect`),
//! and [`explain`] finds the cause of a failure in the trace.

mod apply_lag;
mod arithmetic;
mod explain;
mod pins;
mod quiescence;
mod timeout;
mod timers;
mod trace_index;
mod values;
mod verify;
mod warnings;

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::{self, Run};
use replication::trace::{Kind, MessageKind};
use serde_json::Value as Json;

use crate::diagnostic::Diagnostic;
use crate::parse::{DeliveryOutcome, Reply, System};
use crate::resolve::{Event, MessageId, Program, UNSCHEDULED_MS, client_step_mut};
use apply_lag::Stall;
use pins::Pin;
use quiescence::{last_change_ms, last_end_ms, quiet_ms};
pub(crate) use timeout::{longer_timeouts, with_timeout_as_cause};
pub(crate) use trace_index::{SentMessage, TraceIndex};
use verify::Verifier;
pub(crate) use verify::{FailedAssertion, check_overflow, verify};
pub(crate) use warnings::{run_warnings, unanswered_lines};

/// The pause between two lines, in ms.
const PAUSE_MS: u64 = 20;
/// The longest that a line takes, unless it waits.
const LINE_MS: u64 = 2_000;
/// The time limit of a trial run. It ends before the events that are not scheduled yet.
const TRIAL_END_MS: u64 = UNSCHEDULED_MS - 1;
/// How long the run goes on after its last event.
const TAIL_MS: u64 = 40;
/// The most trace records that all trial runs of a text may produce together.
const WORK_MAX: usize = 2_000_000;
/// The most trace records that one trial run may produce.
const RECORDS_MAX: u64 = 50_000;

/// A line that the run contradicts, by its number. The order ranks schedules: a greater value means that more of the text
/// is true. So a false `expect` line is greater than a false event, and a later line is greater than an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FalseLine {
    Event(usize),
    Expect(usize),
    /// There is no further false line.
    End,
}

/// The times of a program's events, and the run that they lead to.
pub(crate) struct Schedule {
    /// The final run, played to its end.
    pub run: Box<dyn Run>,
    /// When each event starts. One more entry at the end is the moment at which the remaining messages are released.
    pub starts: Vec<SimTime>,
    /// When each event ends.
    pub ends: Vec<SimTime>,
}

struct Scheduler<'a> {
    program: &'a Program,
    document: Json,
    /// The start times, in ms, of the events that are scheduled so far.
    starts: Vec<u64>,
    /// The messages whose delivery the text fixes. They become the scenario's `deliveries`.
    pins: Vec<(MessageId, Pin)>,
    /// The number of trace records that all trial runs have made.
    work: &'a mut usize,
    /// Whether replicas vote as in Raft.
    is_raft: bool,
    pass: &'a Pass,
}

/// The options for one attempt at a schedule. The default is tried first.
#[derive(Default)]
struct Pass {
    /// Whether a line lasts until it has taken effect, even if nothing happens for a while.
    awaits_timers: bool,
    /// How long all followers take to apply a write.
    apply_ms: Option<u64>,
    /// When single replicas stop applying.
    stalls: Vec<Stall>,
}

impl Pass {
    const AWAIT_TIMERS: Pass = Pass {
        awaits_timers: true,
        apply_ms: None,
        stalls: Vec::new(),
    };
}

/// Schedules all events of a program, and runs it to its end.
pub(crate) fn schedule(program: &Program) -> Result<Schedule, Diagnostic> {
    schedule_counting_work(program, &mut 0)
}

/// Like [`schedule()`], but adds to `work`, so that several programs can share one limit.
pub(crate) fn schedule_counting_work(
    program: &Program,
    work: &mut usize,
) -> Result<Schedule, Diagnostic> {
    // There are up to three attempts: `plain`, `timed` (lines wait for the protocol's timers) and `lagging` (replicas apply writes
    // late). A text that people have saved must keep its run, so a later attempt wins only if it makes more of the text true.
    let plain = schedule_pass(program, work, &Pass::default())?;
    let scenario = plain.run.scenario();
    if !timers::has_protocol_timers(program, scenario) {
        return Ok(plain);
    }
    let plain_lines = false_lines(program, &plain);
    // With `no_head_start`, as in Galera, a replica delays its own writes by a timer. In the plain attempt, the next line may then
    // overtake the write: a read returns an old value without breaking a promise, or a fault leaves the write unanswered.
    // So the timed attempt is worth trying even if no line is false.
    let may_overtake = scenario.settings.options.no_head_start;
    if plain_lines == [FalseLine::End] && !may_overtake {
        return Ok(plain);
    }
    let Ok(timed) = schedule_pass(program, work, &Pass::AWAIT_TIMERS) else {
        return Ok(plain);
    };
    let timed_lines = false_lines(program, &timed);
    let unanswered = |schedule| unanswered_lines(program, schedule).len();
    let answers_more = || unanswered(&timed) < unanswered(&plain);
    Ok(match apply_lag::schedule_with_lag(program, &timed, work) {
        Some(lagging) if false_lines(program, &lagging) >= plain_lines => lagging,
        _ if timed_lines > plain_lines => timed,
        _ if timed_lines == plain_lines && may_overtake && answers_more() => timed,
        _ => plain,
    })
}

/// The false lines in order, and then [`FalseLine::End`]. A greater list means that more of the text is true.
fn false_lines(program: &Program, schedule: &Schedule) -> Vec<FalseLine> {
    let verifier = Verifier::new(program, schedule);
    let lines = verifier.failures().map(|failure| {
        if failure.event == program.events.len() {
            FalseLine::Expect(failure.error.line)
        } else {
            FalseLine::Event(failure.error.line)
        }
    });
    Vec::from_iter(lines.chain([FalseLine::End]))
}

/// Schedules all events with the options of one pass.
fn schedule_pass(program: &Program, work: &mut usize, pass: &Pass) -> Result<Schedule, Diagnostic> {
    let mut scheduler = Scheduler {
        program,
        document: program.document.clone(),
        starts: Vec::new(),
        pins: Vec::new(),
        work,
        is_raft: false,
        pass,
    };
    if let Some(ms) = pass.apply_ms {
        scheduler.document["protocol"]["apply_ms"] = ms.into();
    }
    for (index, event) in program.events.iter().enumerate() {
        if let Event::Message { id, outcome, .. } = &event.value {
            scheduler.pins.push((id.clone(), Pin::new(*outcome, index)));
        }
    }
    let mut run = scheduler.open_run(TRIAL_END_MS)?;
    scheduler.is_raft = run.scenario().settings.options.raft_election;
    let (mut now_ms, mut ends) = (0, Vec::new());
    for (index, event) in program.events.iter().enumerate() {
        // `has` and a loss take no time. A loss is pinned when its message is sent.
        let takes_time = match event.value {
            Event::Has { .. } => false,
            Event::Delivery { outcome, .. } => outcome == DeliveryOutcome::Arrives,
            Event::Message { outcome, .. } => outcome != DeliveryOutcome::Lost,
            _ => true,
        };
        if takes_time {
            let start_ms = scheduler.start_event(&event.value, now_ms, run.as_mut());
            (run, now_ms) = scheduler.run_event(index, start_ms)?;
        } else {
            scheduler.starts.push(now_ms);
        }
        ends.push(at_ms(now_ms));
    }
    let end_ms = scheduler.finish(now_ms + PAUSE_MS)?;
    let mut run = scheduler.open_run(end_ms)?;
    run.seek(SimTime(u64::MAX));
    Ok(Schedule {
        run,
        starts: scheduler.starts.into_iter().map(at_ms).collect(),
        ends,
    })
}

fn at_ms(ms: u64) -> SimTime {
    SimTime(ms * 1000)
}

impl Scheduler<'_> {
    /// Schedules the next event and returns its start time. `run` contains all earlier events.
    fn start_event(&mut self, event: &Event, now_ms: u64, run: &mut dyn Run) -> u64 {
        let mut start_ms = now_ms + PAUSE_MS;
        match event {
            Event::Operation(operation) => {
                let op = operation.op;
                // A client does one thing at a time, so its last operation may have to time out first.
                let latest = at_ms(start_ms).after_us(run.settings().client_timeout_us);
                let mut idle_since_ms = |client| last_end_ms(run, latest, |other| other == client);
                let free_ms = idle_since_ms(op.client);
                // With "after hearing from", the step's wait counts from the end of the other client's operation.
                let from_ms = operation.predecessor.map_or(free_ms, idle_since_ms);
                start_ms = start_ms.max(free_ms.max(from_ms) + PAUSE_MS);
                client_step_mut(&mut self.document, op)["wait_ms"] = (start_ms - from_ms).into();
            }
            Event::Scripted(entry) => {
                let script = &mut self.document["script"];
                if script[entry].get("say").is_some() {
                    start_ms = now_ms + 1;
                }
                script[entry]["at_ms"] = start_ms.into();
                if let Some(node) = script[entry]["crash"].as_str().map(str::to_owned) {
                    self.drop_held_back(&node, start_ms, run);
                }
            }
            _ => {}
        }
        self.starts.push(start_ms);
        start_ms
    }

    /// Simulates the event that has just started until it has taken effect. Returns the run and the end time of the event.
    fn run_event(
        &mut self,
        event: usize,
        start_ms: u64,
    ) -> Result<(Box<dyn Run>, u64), Diagnostic> {
        let (mut run, mut end_ms) = match self.program.events[event].value {
            Event::Wait(ms) => self.simulate(start_ms + ms.unwrap_or(0), ms.is_none())?,
            _ => self.simulate(start_ms, false)?,
        };
        if let Some(retry_ms) = self.retry_election(event, end_ms, run.as_ref()) {
            (run, end_ms) = self.simulate(retry_ms, false)?;
        }
        if self.redirect_to_new_leader(event, run.as_ref()) {
            (run, end_ms) = self.simulate(start_ms, false)?;
        }
        if let Some(hint_ms) = self.awaited_hint_ms(event, run.as_ref())
            && hint_ms > end_ms
        {
            (run, end_ms) = self.simulate(hint_ms, false)?;
        }
        if let Some(effect_ms) = self.awaited_effect_ms(event)?
            && effect_ms > end_ms
        {
            (run, end_ms) = self.simulate(effect_ms, false)?;
        }
        Ok((run, end_ms))
    }

    /// In Raft, a replica that was away first campaigns for a stale epoch, and only learns the current one from the
    /// replies. If this event is such a failed election, schedules a second one and returns its time.
    fn retry_election(&mut self, event: usize, event_end_ms: u64, run: &dyn Run) -> Option<u64> {
        let entry = self.raft_takeover(event)?;
        let until = if self.pass.awaits_timers {
            run.now()
        } else {
            at_ms(event_end_ms)
        };
        let during = at_ms(self.starts[event])..=until;
        if TraceIndex::new(self.program, run).has_new_leader(during) {
            return None;
        }
        let mut retry = self.document["script"][entry].clone();
        let retry_ms = event_end_ms + PAUSE_MS;
        retry["at_ms"] = retry_ms.into();
        self.document["script"].as_array_mut()?.push(retry);
        Some(retry_ms)
    }

    /// A client that has not heard of a failover sends its request to the old leader. If that does not take it, and the
    /// line says that there is an answer, the request goes to the new leader instead. Returns whether it does.
    fn redirect_to_new_leader(&mut self, event: usize, run: &dyn Run) -> bool {
        let program = self.program;
        if let Some(operation) = program.operation(event)
            && let Some(expected) = &operation.expected_reply
            && matches!(expected.value, Reply::Done | Reply::Values(_))
            && !operation.is_routed
            && let Some(leader) = TraceIndex::new(program, run).missed_leader(operation.op)
        {
            let step = client_step_mut(&mut self.document, operation.op);
            step["via"] = program.symbols.replica_name(leader).into();
            return true;
        }
        false
    }

    /// A coordinator sends a hint to a fallback replica only after a timeout. Returns the time of the last hint that
    /// this event needs.
    fn awaited_hint_ms(&self, event: usize, run: &dyn Run) -> Option<u64> {
        let (write, replicas) = match &self.program.events[event].value {
            _ if self.program.system != System::Leaderless => return None,
            Event::Operation(operation) => (event, operation.reaching.as_ref()?),
            Event::Delivery {
                write, replicas, ..
            } => (*write, replicas),
            _ => return None,
        };
        let trace = TraceIndex::new(self.program, run);
        let first_messages = replicas
            .ids()
            .filter_map(|replica| trace.first_carrier(write, replica));
        first_messages
            .filter(|message| message.id.kind == MessageKind::Hint)
            .map(|message| message.at.0 / 1000)
            .max()
    }

    /// The entry of the script, if this event is `takes over` with Raft's election.
    fn raft_takeover(&self, event: usize) -> Option<usize> {
        let Event::Scripted(entry) = self.program.events.get(event)?.value else {
            return None;
        };
        let is_takeover = self.document["script"][entry].get("promote").is_some();
        (is_takeover && self.is_raft).then_some(entry)
    }

    /// Releases all messages that are still held back, and returns the time at which the run can end.
    fn finish(&mut self, now_ms: u64) -> Result<u64, Diagnostic> {
        self.starts.push(now_ms);
        let (mut run, event_end_ms) = self.simulate(now_ms, false)?;
        let timeout_us = run.settings().client_timeout_us;
        let answered_ms = last_end_ms(run.as_mut(), at_ms(now_ms).after_us(timeout_us), |_| true);
        let mut end_ms = event_end_ms.max(answered_ms);
        // Only replicas at rest show whether they converge.
        let expect_lines = self.program.expect_lines.iter();
        let mut verdicts = expect_lines.flat_map(|line| &line.value);
        if verdicts.any(|verdict| verdict.value.promise == Promise::Convergence) {
            run.seek(at_ms(end_ms + self.program.wait_ms));
            let rest_records = run
                .records()
                .iter()
                .filter(|record| matches!(record.kind, Kind::Rested { .. }));
            end_ms = rest_records
                .map(|record| record.at.0.div_ceil(1000))
                .fold(end_ms, u64::max);
        }
        Ok(end_ms + TAIL_MS)
    }

    /// Simulates the events so far, and returns the run and the end time of the last one. Holding a message back
    /// changes everything after it, so the simulation restarts whenever it finds another one to hold.
    /// `is_wait` is for a `wait` without a duration, which lasts until the last change.
    fn simulate(
        &mut self,
        start_ms: u64,
        is_wait: bool,
    ) -> Result<(Box<dyn Run>, u64), Diagnostic> {
        let duration_ms = if is_wait {
            self.program.wait_ms
        } else {
            LINE_MS
        };
        let until_ms = start_ms + duration_ms;
        loop {
            let mut run = self.open_run(TRIAL_END_MS)?;
            run.seek(at_ms(until_ms));
            *self.work += run.records().len();
            if *self.work > WORK_MAX
                || run.records().len() as u64 >= RECORDS_MAX
                || until_ms >= UNSCHEDULED_MS / 2
            {
                let event =
                    &self.program.events[self.starts.len().min(self.program.events.len()) - 1];
                return Err(event
                    .span
                    .error("the run gets too long here. Use fewer events, or shorter waits"));
            }
            let trace = TraceIndex::new(self.program, run.as_ref());
            let changed_ms = if !is_wait {
                0
            } else if run
                .scenario()
                .settings_at(at_ms(start_ms))
                .options
                .not_applying
                != 0
            {
                // The lag of a follower that does not apply grows for as long as the wait lasts.
                until_ms
            } else {
                let noticed_ms = timers::silence_noticed_ms(run.as_ref()).min(until_ms);
                last_change_ms(run.records()).max(noticed_ms)
            };
            let event_end_ms = quiet_ms(run.records(), changed_ms.max(start_ms));
            // Later messages are left to the next event, which can change or prevent them.
            let is_new = |message: &&SentMessage| {
                message.at <= at_ms(event_end_ms)
                    && self.pins.iter().all(|(id, _)| *id != message.id)
            };
            let unpinned = trace.messages.iter().filter(is_new);
            let mut new_pins =
                unpinned.filter_map(|message| Some((message, self.pin_for(message, &trace)?)));
            let Some((first, first_pin)) = new_pins.next() else {
                return Ok((run, event_end_ms));
            };
            // Messages that leave at the same moment don't depend on one another.
            let simultaneous = new_pins.take_while(|(message, _)| message.at == first.at);
            let mut pins = vec![(first.id.clone(), first_pin)];
            pins.extend(simultaneous.map(|(message, pin)| (message.id.clone(), pin)));
            self.pins.extend(pins);
        }
    }

    /// Opens a run of the scenario as it is scheduled so far.
    fn open_run(&self, end_ms: u64) -> Result<Box<dyn Run>, Diagnostic> {
        let mut document = self.document.clone();
        self.add_stalls(&mut document);
        if !self.pins.is_empty() {
            document["deliveries"] = self
                .pins
                .iter()
                .map(|(message, pin)| self.delivery_entry(message, *pin))
                .collect();
        }
        if matches!(document["limits"], Json::Null | Json::Object(_)) {
            let (limits, is_trial) = (&mut document["limits"], end_ms == TRIAL_END_MS);
            limits["time_ms"] = limits["time_ms"].as_u64().unwrap_or(0).max(end_ms).into();
            if is_trial {
                limits["records"] = RECORDS_MAX.into();
            }
        }
        let scenario = self.program.scenario(document)?;
        let seed = scenario.seed;
        Ok(run::open(Arc::new(scenario), seed))
    }
}
