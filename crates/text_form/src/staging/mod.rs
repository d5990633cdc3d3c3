//! Gives each event its time, by running the scenario so far. A line begins when all that the line before it set off
//! is over. A message that a later line is about stays on the wire until then.

mod arithmetic;
mod causes;
mod claims;
mod story;
mod surprises;
mod timeout;
mod timers;
mod values;

use std::sync::Arc;

use replication::primitives::ids::ClientId;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::{self, Run};
use replication::trace::{Kind, MessageKind, Record};
use serde_json::{Value as Json, json};

use crate::error::TextError;
use crate::plot::{Copies, Event, FAR_MS, Message, Operation, Plot};
use crate::syntax::{Fate, Reply, System};
pub(crate) use claims::{FalseLine, check, check_sums};
pub(crate) use story::{Sending, Story};
pub(crate) use surprises::surprises;
pub(crate) use timeout::{longer_timeouts, with_timeout_as_cause};

/// The pause between two lines, in ms.
const PAUSE_MS: u64 = 20;
/// After so long without a record or a message on the wire, a line is over.
const QUIET_MS: u64 = 10;
/// The longest that a line takes, unless it waits.
const LINE_MS: u64 = 2_000;
/// How long the run goes on after its last event.
const AFTER_MS: u64 = 40;
/// The most records that all trial runs of a text may make together, and that one of them may make.
const WORK_MAX: usize = 2_000_000;
const RECORDS_MAX: u64 = 50_000;

/// A plot with its times.
pub(crate) struct Staged {
    /// At its end.
    pub run: Box<dyn Run>,
    /// When each event begins, and when it is over.
    pub begins: Vec<SimTime>,
    pub over: Vec<SimTime>,
}

/// When a message arrives.
#[derive(Clone, Copy, PartialEq)]
enum Arrival {
    /// With this event. The one after the last is the end of the text.
    With(usize),
    Never,
}

struct Stage<'a> {
    plot: &'a Plot,
    document: Json,
    /// In ms, for the events that have their time.
    begins: Vec<u64>,
    held: Vec<(Message, Arrival)>,
    /// The records that all trial runs have made.
    work: &'a mut usize,
    /// Whether replicas vote as in Raft.
    is_raft: bool,
    /// Whether a line lasts until it has taken effect, even if nothing happens for a while.
    awaits_timers: bool,
}

pub(crate) fn stage(plot: &Plot) -> Result<Staged, TextError> {
    stage_counting(plot, &mut 0)
}

/// The same for one of several plots that share the limit on their work.
pub(crate) fn stage_counting(plot: &Plot, work: &mut usize) -> Result<Staged, TextError> {
    // A saved text keeps its run. So lines wait for timers only if the text is false without that.
    let prompt = stage_with(plot, work, false)?;
    if !timers::may_matter(plot, prompt.run.scenario()) {
        return Ok(prompt);
    }
    let first_false = |staged: &Staged| {
        let FalseLine { event, error } = check(plot, staged).err()?;
        Some((event == plot.events.len(), error.line))
    };
    let Some(stop) = first_false(&prompt) else {
        return Ok(prompt);
    };
    let patient = stage_with(plot, work, true).ok();
    Ok(patient
        .filter(|patient| first_false(patient).is_none_or(|later| later > stop))
        .unwrap_or(prompt))
}

fn stage_with(plot: &Plot, work: &mut usize, awaits_timers: bool) -> Result<Staged, TextError> {
    let mut stage = Stage {
        plot,
        document: plot.document.clone(),
        begins: Vec::new(),
        held: Vec::new(),
        work,
        is_raft: false,
        awaits_timers,
    };
    for (index, event) in plot.events.iter().enumerate() {
        if let Event::Message { which, fate, .. } = &event.it {
            stage.held.push((which.clone(), arrival(*fate, index)));
        }
    }
    let mut run = stage.open(FAR_MS - 1)?;
    stage.is_raft = run.scenario().first_options().raft_election;
    let (mut now_ms, mut over) = (0, Vec::new());
    for (index, event) in plot.events.iter().enumerate() {
        now_ms = match &event.it {
            // These change nothing in the run.
            Event::Has { .. }
            | Event::Write {
                fate: Fate::Lost | Fate::Never,
                ..
            }
            | Event::Message {
                fate: Fate::Lost, ..
            } => {
                stage.begins.push(now_ms);
                now_ms
            }
            _ => {
                let begins_ms = stage.begin(&event.it, now_ms, run.as_mut());
                let mut over_ms;
                (run, over_ms) = match event.it {
                    Event::Wait(ms) => stage.play(begins_ms + ms.unwrap_or(0), ms.is_none())?,
                    _ => stage.play(begins_ms, false)?,
                };
                if let Some(again_ms) = stage.stand_again(index, over_ms, run.as_ref()) {
                    (run, over_ms) = stage.play(again_ms, false)?;
                }
                if stage.follow_the_leader(index, run.as_ref()) {
                    (run, over_ms) = stage.play(begins_ms, false)?;
                }
                if let Some(hint_ms) = stage
                    .awaited_hint_ms(index, run.as_ref())
                    .filter(|ms| *ms > over_ms)
                {
                    (run, over_ms) = stage.play(hint_ms, false)?;
                }
                if let Some(effect_ms) = stage.awaited_effect_ms(index)?.filter(|ms| *ms > over_ms)
                {
                    (run, over_ms) = stage.play(effect_ms, false)?;
                }
                over_ms
            }
        };
        over.push(at_ms(now_ms));
    }
    let end_ms = stage.end(now_ms + PAUSE_MS)?;
    let mut run = stage.open(end_ms)?;
    run.seek(SimTime(u64::MAX));
    Ok(Staged {
        run,
        begins: stage.begins.into_iter().map(at_ms).collect(),
        over,
    })
}

fn arrival(fate: Fate, event: usize) -> Arrival {
    if fate == Fate::Arrives {
        Arrival::With(event)
    } else {
        Arrival::Never
    }
}

fn at_ms(ms: u64) -> SimTime {
    SimTime(ms * 1000)
}

impl Stage<'_> {
    /// Gives the next event its time. `run` has all events before it.
    fn begin(&mut self, event: &Event, now_ms: u64, run: &mut dyn Run) -> u64 {
        let mut begins_ms = now_ms + PAUSE_MS;
        match event {
            Event::Operation(operation) => {
                let op = operation.op;
                // A client does one thing at a time, so its last operation may have to time out first.
                let timeout_us = run.settings().client_timeout_us;
                let free_ms = last_end_ms(run, at_ms(begins_ms).after_us(timeout_us), |it| {
                    it == op.client
                });
                // After a hand-over, the wait begins when that leaves.
                let from_ms = operation.giver.map_or(free_ms, |giver| {
                    last_end_ms(run, at_ms(begins_ms).after_us(timeout_us), |it| it == giver)
                });
                begins_ms = begins_ms.max(free_ms.max(from_ms) + PAUSE_MS);
                self.document["clients"][usize::from(op.client.0)]["does"][op.number as usize]["wait_ms"] =
                    (begins_ms - from_ms).into();
            }
            Event::Scripted(entry) => {
                let script = &mut self.document["script"];
                if script[entry].get("say").is_some() {
                    begins_ms = now_ms + 1;
                }
                script[entry]["at_ms"] = begins_ms.into();
                if let Some(node) = script[entry]["crash"].as_str().map(str::to_owned) {
                    self.drop_unsent(&node, begins_ms, run);
                }
            }
            _ => {}
        }
        self.begins.push(begins_ms);
        begins_ms
    }

    /// In Raft, a replica that was away first asks for an epoch that others have used already, and learns of that. Then it
    /// stands again. Returns when it does, if this event is such a first try.
    fn stand_again(&mut self, event: usize, over_ms: u64, run: &dyn Run) -> Option<u64> {
        let entry = self.raft_takeover(event)?;
        let until = if self.awaits_timers {
            run.now()
        } else {
            at_ms(over_ms)
        };
        let during = at_ms(self.begins[event])..=until;
        if Story::of(self.plot, run).has_new_leader(during) {
            return None;
        }
        let (mut again, again_ms) = (self.document["script"][entry].clone(), over_ms + PAUSE_MS);
        again["at_ms"] = again_ms.into();
        self.document["script"].as_array_mut()?.push(again);
        Some(again_ms)
    }

    /// A client that has not heard of a failover sends its request to the old leader. If that does not take it, and the
    /// line says that there is an answer, the request goes to the new leader instead. Returns whether it does.
    fn follow_the_leader(&mut self, event: usize, run: &dyn Run) -> bool {
        let is_answered = |it: &&Operation| {
            it.gets
                .as_ref()
                .is_some_and(|said| matches!(said.it, Reply::Done | Reply::Values(_)))
        };
        let operation = self
            .plot
            .operation(event)
            .filter(|it| is_answered(it) && !it.is_routed);
        let missed =
            operation.and_then(|it| Some((it.op, Story::of(self.plot, run).missed_leader(it.op)?)));
        let Some((op, leader)) = missed else {
            return false;
        };
        self.document["clients"][usize::from(op.client.0)]["does"][op.number as usize]["via"] =
            self.plot.cast.name(leader).into();
        true
    }

    /// A coordinator turns to a stand-in only after a timeout. Returns when it does, for the last stand-in that this event names.
    fn awaited_hint_ms(&self, event: usize, run: &dyn Run) -> Option<u64> {
        let (write, copies) = match &self.plot.events[event].it {
            _ if self.plot.system != System::Leaderless => return None,
            Event::Operation(operation) => (event, operation.reaching.as_ref()?),
            Event::Write { write, copies, .. } => (*write, copies),
            _ => return None,
        };
        let story = Story::of(self.plot, run);
        let firsts = copies
            .it
            .iter()
            .filter_map(|copy| story.bringing(write, copy.it).next());
        firsts
            .filter(|sending| sending.name.kind == MessageKind::Hint)
            .map(|sending| sending.at.0 / 1000)
            .max()
    }

    /// The entry of the script, if this event is `takes over` with Raft's election.
    fn raft_takeover(&self, event: usize) -> Option<usize> {
        let Event::Scripted(entry) = self.plot.events.get(event)?.it else {
            return None;
        };
        let is_takeover = self.document["script"][entry].get("promote").is_some();
        (is_takeover && self.is_raft).then_some(entry)
    }

    /// In Raft, the first entry of a new leader decides later elections. So if the line after `takes over` says which copies
    /// a write reaches, that entry is lost on its way to the others.
    fn is_kept_from(&self, sending: &Sending) -> bool {
        let begun = self.begins.partition_point(|ms| at_ms(*ms) <= sending.at);
        let takeover = (0..begun)
            .rev()
            .find_map(|event| Some((event, self.raft_takeover(event)?)));
        let Some((event, entry)) = takeover else {
            return false;
        };
        let copies = match self.plot.events.get(event + 1).map(|next| &next.it) {
            Some(Event::Operation(operation)) => operation.reaching.as_ref(),
            Some(Event::Write {
                fate: Fate::Arrives,
                copies,
                ..
            }) => Some(copies),
            _ => None,
        };
        let Message { kind, from, to, .. } = &sending.name;
        let is_named =
            |copies: &Copies| copies.it.iter().any(|it| self.plot.cast.name(it.it) == to);
        begun <= event + 2
            && *kind == MessageKind::Append
            && self.document["script"][entry]["promote"] == **from
            && copies.is_some_and(|copies| !is_named(copies))
    }

    /// What a replica had not got out when it crashed never arrives, unless a later line says so.
    fn drop_unsent(&mut self, node: &str, ms: u64, run: &dyn Run) {
        let (story, last) = (Story::of(self.plot, run), self.plot.events.len());
        let is_awaited = |to: &str| {
            let is_later = |arrival: Arrival| matches!(arrival, Arrival::With(event) if (self.begins.len()..last).contains(&event));
            self.held
                .iter()
                .any(|(it, arrival)| it.from == node && it.to == to && is_later(*arrival))
        };
        let is_dropped = |it: &Sending| {
            story
                .outcome(it.seq)
                .is_some_and(|it| it.kind == Kind::Dropped)
        };
        let waiting = story
            .sendings
            .iter()
            .filter(|it| it.is_held() && it.at < at_ms(ms) && !is_dropped(it));
        let unsent = waiting
            .map(|it| &it.name)
            .filter(|it| it.from == node && !is_awaited(&it.to));
        let drops = unsent.map(|it| json!({ "at_ms": ms, "drop": { "from": it.from, "to": it.to, "message": it.kind.name() } }));
        let drops: Vec<Json> = drops.collect();
        if let Some(script) = self.document["script"].as_array_mut() {
            script.extend(drops);
        }
    }

    /// Lets all that is still held arrive. Returns when the run can end.
    fn end(&mut self, now_ms: u64) -> Result<u64, TextError> {
        self.begins.push(now_ms);
        let (mut run, over_ms) = self.play(now_ms, false)?;
        let timeout_us = run.settings().client_timeout_us;
        let answered_ms = last_end_ms(run.as_mut(), at_ms(now_ms).after_us(timeout_us), |_| true);
        let mut end_ms = over_ms.max(answered_ms);
        // Only copies at rest show whether they converge.
        if self
            .plot
            .expected
            .iter()
            .flat_map(|line| &line.it)
            .any(|it| it.it.promise == PromiseId::Convergence)
        {
            run.seek(at_ms(end_ms + self.plot.wait_ms));
            let rests = run
                .records()
                .iter()
                .filter(|it| matches!(it.kind, Kind::Rested { .. }));
            end_ms = rests
                .map(|it| it.at.0.div_ceil(1000))
                .fold(end_ms, u64::max);
        }
        Ok(end_ms + AFTER_MS)
    }

    /// Runs the events so far, and says when the last one is over. Each message that should wait changes the run, so it
    /// begins again.
    fn play(&mut self, begins_ms: u64, is_wait: bool) -> Result<(Box<dyn Run>, u64), TextError> {
        let ms = begins_ms + if is_wait { self.plot.wait_ms } else { LINE_MS };
        loop {
            let mut run = self.open(FAR_MS - 1)?;
            run.seek(at_ms(ms));
            *self.work += run.records().len();
            if *self.work > WORK_MAX
                || run.records().len() as u64 >= RECORDS_MAX
                || ms >= FAR_MS / 2
            {
                let event = &self.plot.events[self.begins.len().min(self.plot.events.len()) - 1];
                return Err(event
                    .span
                    .error("the run gets too long here. Use fewer events, or shorter waits"));
            }
            let story = Story::of(self.plot, run.as_ref());
            let changed_ms =
                if is_wait && run.scenario().options(at_ms(begins_ms)).not_applying != 0 {
                    // The lag of such a follower grows for as long as the wait lasts.
                    ms
                } else if is_wait {
                    last_change_ms(run.records())
                } else {
                    0
                };
            let over_ms = quiet_ms(run.records(), changed_ms.max(begins_ms));
            // What is sent later may not be sent at all, once the next line has its time.
            let is_new = |it: &&Sending| {
                it.at <= at_ms(over_ms) && self.held.iter().all(|(name, _)| *name != it.name)
            };
            let mut new = story
                .sendings
                .iter()
                .filter(is_new)
                .filter_map(|it| Some((it, self.arrival_of(it, &story)?)));
            let Some(first) = new.next() else {
                return Ok((run, over_ms));
            };
            // Messages that leave at the same moment don't depend on one another.
            let together = [first]
                .into_iter()
                .chain(new.take_while(|(it, _)| it.at == first.0.at));
            let together: Vec<_> = together
                .map(|(it, arrival)| (it.name.clone(), arrival))
                .collect();
            self.held.extend(together);
        }
    }

    /// When the text wants a message to arrive, if it brings a write to a copy that should not have it yet.
    fn arrival_of(&self, sending: &Sending, story: &Story<'_>) -> Option<Arrival> {
        let Some((write, copy)) = sending.brings else {
            return self.is_kept_from(sending).then_some(Arrival::Never);
        };
        // Only a line that names its stand-in holds a hint back.
        let is_hint = sending.name.kind == MessageKind::Hint;
        let mut events = self.plot.events.iter().enumerate();
        let said = events.find_map(|(index, event)| match &event.it {
            Event::Write {
                write: of,
                fate,
                copies,
                is_about_all,
            } if *of == write
                && !(is_hint && *is_about_all)
                && copies.it.iter().any(|it| it.it == copy) =>
            {
                Some(arrival(*fate, index))
            }
            _ => None,
        });
        let arrival = said.or_else(|| {
            let reaching = self.plot.operation(write)?.reaching.as_ref()?;
            // A new leader brings all copies up to date.
            let waits = !is_hint
                && reaching.it.iter().all(|it| it.it != copy)
                && !story.has_new_leader(at_ms(self.begins[write])..=sending.at);
            waits.then_some(Arrival::With(self.plot.events.len()))
        })?;
        match arrival {
            Arrival::With(event) => self
                .begins
                .get(event)
                .is_none_or(|ms| sending.at < at_ms(*ms)),
            Arrival::Never => story
                .bringing(write, copy)
                .next()
                .is_some_and(|first| first.name == sending.name),
        }
        .then_some(arrival)
    }

    fn open(&self, end_ms: u64) -> Result<Box<dyn Run>, TextError> {
        let mut document = self.document.clone();
        if !self.held.is_empty() {
            document["deliveries"] = self
                .held
                .iter()
                .map(|(message, arrival)| self.delivery(message, *arrival))
                .collect();
        }
        if matches!(document["limits"], Json::Null | Json::Object(_)) {
            let (limits, is_trial) = (&mut document["limits"], end_ms == FAR_MS - 1);
            limits["time_ms"] = limits["time_ms"].as_u64().unwrap_or(0).max(end_ms).into();
            if is_trial {
                limits["records"] = RECORDS_MAX.into();
            }
        }
        let scenario = self.plot.scenario(document)?;
        let seed = scenario.seed;
        Ok(run::open(Arc::new(scenario), seed))
    }

    fn delivery(&self, message: &Message, arrival: Arrival) -> Json {
        let mut entry = json!({ "message": message.kind.name(), "from": message.from, "to": message.to, "number": message.number });
        match arrival {
            Arrival::With(event) => {
                entry["at_ms"] = self.begins.get(event).copied().unwrap_or(FAR_MS).into()
            }
            Arrival::Never => entry["lost"] = true.into(),
        }
        entry
    }
}

/// When the last operation of some clients ends, or 0. It runs no further than it has to.
fn last_end_ms(run: &mut dyn Run, latest: SimTime, is_meant: impl Fn(ClientId) -> bool) -> u64 {
    if run
        .clients()
        .iter()
        .any(|client| is_meant(client.id) && client.busy.is_some())
    {
        run.seek(latest.max(run.now()));
    }
    let mut records = run.records().iter();
    let last = records.rfind(|it| matches!(it.kind, Kind::Ended { op, .. } if is_meant(op.client)));
    last.map_or(0, |it| it.at.0 / 1000)
}

/// The first moment from `from_ms` on after which nothing happens for a while.
fn quiet_ms(records: &[Record], from_ms: u64) -> u64 {
    let mut until = at_ms(from_ms);
    for record in records
        .iter()
        .skip_while(|record| record.at < at_ms(from_ms))
    {
        if record.at > until.after_us(QUIET_MS * 1000) {
            break;
        }
        let ends = match record.kind {
            Kind::Sent {
                arrives: Some(at), ..
            } if at < at_ms(FAR_MS) => at,
            Kind::Sent {
                arrives: None,
                flight_us,
                ..
            } => record.at.after_us(flight_us / 2),
            _ => record.at,
        };
        until = until.max(ends);
    }
    until.0.div_ceil(1000).min(from_ms + LINE_MS)
}

/// When a copy, a role or an operation last changed.
fn last_change_ms(records: &[Record]) -> u64 {
    let is_change = |it: &&Record| {
        matches!(
            it.kind,
            Kind::Ended { .. }
                | Kind::Applied { .. }
                | Kind::Stored { .. }
                | Kind::Promoted { .. }
                | Kind::TombstoneGone { .. }
                | Kind::HintGone { .. }
                | Kind::LeaseLost { .. }
                | Kind::SteppedDown { .. }
                | Kind::Standby { .. }
                | Kind::InSync { .. }
                | Kind::FellBack { .. }
        )
    };
    records
        .iter()
        .rfind(is_change)
        .map_or(0, |it| it.at.0 / 1000)
}
