//! The text of the stage's ARIA live region, which a screen reader speaks whenever it changes.
//!
//! A run has far more events than anybody can listen to. So while it plays, the text is throttled: about once a
//! second, it becomes the most important event since the last one. In between it stays the same, which keeps the
//! screen reader silent. A violation and the end of the run are announced at once.
//! The *stage* is the animated picture of the replicas, and the *cursor* is the playback position. A *violation* is a broken
//! promise (consistency guarantee). *Live traffic* is the playground's endless stream of requests, played in *rounds*.

use playback::violations::{most_relevant_violation, violation_count_until};
use replication::promise::Violation;
use replication::run::{End, Run};
use replication::trace::Seq;
use run_index::READ_PROMISES;
use scene::SceneIndex;
use scene::traffic::DrawnViolation;
use text::language::{sentences, story_text, tr_title};
use text::tr;

use crate::store::{Generation, PageState, Playback, StopReason};
use crate::texts::words::end_message;

/// The shortest time between two announcements while time runs, in milliseconds.
const THROTTLE_MS: f64 = 1_000.0;

/// Chooses which violations of live traffic a screen reader speaks: each wrong read, once. Lost writes are in the page's headline
/// instead.
#[derive(Default)]
pub struct ViolationAnnouncer {
    /// The ID of the run, and the index of its first violation that may still be spoken.
    next: Option<(Generation, usize)>,
    /// The violations that were spoken last: the index and the text of each.
    spoken: Vec<(usize, String)>,
}

impl ViolationAnnouncer {
    /// The violations to speak, each with its index. The list changes only if `visible` has one that was not spoken yet.
    pub fn announce(
        &mut self,
        state: &PageState,
        (run, index): (&dyn Run, &SceneIndex),
        visible: &[DrawnViolation],
    ) -> &Vec<(usize, String)> {
        let resumed = self
            .next
            .filter(|(generation, _)| *generation == state.generation);
        if resumed.is_none() {
            self.spoken.clear();
        }
        // Violations that a new run has before its cursor are not spoken.
        let next = resumed.map_or_else(|| violation_count_until(run, run.now()), |(_, next)| next);
        let is_new = |drawn: &&DrawnViolation| {
            drawn.violation >= next && READ_PROMISES.contains(&drawn.promise)
        };
        let describe = |drawn: &DrawnViolation| {
            let (name, value) = (tr(drawn.promise.title()), drawn.callout_text(run, index));
            (drawn.violation, tr!("{name}: {value}"))
        };
        let new_violations = Vec::from_iter(visible.iter().filter(is_new).map(describe));
        self.next = Some((
            state.generation,
            new_violations.last().map_or(next, |(last, _)| last + 1),
        ));
        if !new_violations.is_empty() {
            self.spoken = new_violations;
        }
        &self.spoken
    }
}

/// Everything that an announcement depends on.
pub struct AnnouncerInput<'a> {
    /// The state of the page.
    pub state: &'a PageState,
    /// The run, at its cursor.
    pub run: &'a dyn Run,
    /// The index of the run's trace.
    pub index: &'a SceneIndex,
    /// The violation that is highlighted.
    pub highlighted: Option<&'a Violation>,
    /// Why nothing is left to play, if the cursor is at the end.
    pub end: Option<End>,
    /// The current time, in milliseconds.
    pub now_ms: f64,
}

/// Chooses the text of the live region. It remembers what it announced last, so that nothing is read twice.
#[derive(Default)]
pub struct Announcer {
    /// The run of the last announcement. `None` if nothing was announced yet.
    generation: Option<Generation>,
    /// The wall-clock time of the last announcement.
    at_ms: f64,
    /// The last record that was announced.
    last_record: Option<Seq>,
    /// The announcement of that record, or of the change to another run.
    text: String,
    /// The last line of the story's narration (its author's commentary).
    narration: Option<String>,
    /// The same line if it is to be spoken before `text`, and otherwise empty.
    narration_prefix: String,
    /// Whether the last announcement only said that there is another run.
    is_run_change: bool,
}

impl Announcer {
    /// The text to announce. While the run plays, events are skipped if there is no time for them, but violations never are.
    /// `second_run_text` describes the violation in the second of two runs.
    pub fn announce(
        &mut self,
        input: &AnnouncerInput<'_>,
        second_run_text: impl FnOnce() -> Option<String>,
    ) -> String {
        self.reset_if_run_changed(input);
        self.announce_new_events(input);
        let state = input.state;
        let has_paused = state.playback == Playback::Paused(Some(StopReason::Violation));
        let paused = if has_paused { tr!("Paused.") } else { "" };
        let run_change = if self.is_run_change { &*self.text } else { "" };
        let text = if let Some(violation) = input.highlighted {
            sentences(&[run_change, paused, &describe_violation(violation)])
        } else if let Some(end) = input.end
            && !state.can_pause()
        {
            sentences(&[
                run_change,
                end_message(end),
                &narration::summarize_promises(input.run),
            ])
        } else if has_paused {
            sentences(&[paused, &second_run_text().unwrap_or_default()])
        } else {
            self.text.clone()
        };
        sentences(&[&*self.narration_prefix, &text])
            .trim()
            .to_owned()
    }

    /// Starts again if there is another run. The first run of the page is not announced.
    fn reset_if_run_changed(&mut self, input: &AnnouncerInput<'_>) {
        let (state, run) = (input.state, input.run);
        if self.generation == Some(state.generation) {
            return;
        }
        let is_first = self.generation.is_none();
        let text = match state.notice.text() {
            _ if is_first => String::new(),
            Some(notice) => notice,
            // The next round of live traffic opens by itself and looks like the one before, so it is not announced.
            None if state.is_playground() && state.branches.count() == 1 => String::new(),
            None => tr!(
                "{story}: {run}.",
                story = tr_title(&state.scenario.title),
                run = state.branches.current().name
            ),
        };
        *self = Announcer {
            generation: Some(state.generation),
            text,
            is_run_change: !is_first,
            ..Announcer::default()
        };
        // Earlier events are not announced. An event at the cursor is, because the user has just caused it.
        if let Some((last_record, text)) = narration::describe_main_event(run, input.index, None) {
            let at = run
                .records()
                .get(last_record.index())
                .map(|record| record.at);
            self.last_record = Some(last_record);
            if at.is_some_and(|at| at.0 > 0 && at == run.now()) {
                self.text = sentences(&[&*self.text, &text]);
            }
        }
    }

    /// Adds what has happened since the last announcement, if enough time has passed.
    fn announce_new_events(&mut self, input: &AnnouncerInput<'_>) {
        let (state, run) = (input.state, input.run);
        if state.playback.is_playing() && input.now_ms - self.at_ms < THROTTLE_MS {
            return;
        }
        // After a step back, the last event before the cursor is announced.
        let since = self.last_record.filter(|last_record| {
            let record = run.records().get(last_record.index());
            record.is_some_and(|record| record.at <= run.now())
        });
        let new_event = narration::describe_main_event(run, input.index, since);
        // Users who move the cursor by hand hear what happens there, without the story.
        let is_played = state.playback.is_playing() || state.playback.stop_reason().is_some();
        let narration = is_played.then(|| narration_at_cursor(input)).flatten();
        let is_new_narration = narration.is_some() && narration != self.narration;
        if is_new_narration {
            self.narration_prefix = narration.clone().unwrap_or_default();
            self.narration = narration;
        } else if new_event.is_some() {
            self.narration_prefix.clear();
        }
        match new_event {
            Some((last_record, text)) => {
                (self.at_ms, self.last_record, self.text) = (input.now_ms, Some(last_record), text);
                self.is_run_change = false;
            }
            None if since.is_none() && self.last_record.is_some() => {
                (self.last_record, self.text) = (None, tr!("At the start.").to_owned());
            }
            // The text before the new line is not repeated.
            None if is_new_narration => {
                (self.at_ms, self.text) = (input.now_ms, String::new());
                self.is_run_change = false;
            }
            None => {}
        }
    }
}

/// The narrator's line at the cursor; `None` if this run has no narrator.
fn narration_at_cursor(input: &AnnouncerInput<'_>) -> Option<String> {
    let lines = narration::all_lines(input.run, input.index);
    // The caption begins with its first sentence, and may add a full stop.
    let caption = narration::caption(input.run, input.index, input.highlighted);
    let first = caption.headline.trim_end_matches(['.', '。']);
    let story = story_text(&input.state.scenario.story);
    let mut all = lines.into_iter().chain([story]);
    let spoken = all.find(|line| !first.is_empty() && line.starts_with(first));
    spoken.map(str::to_owned)
}

/// The promise that was just broken in the second of two runs.
pub fn second_run_violation(run: &dyn Run) -> Option<String> {
    let violation = run
        .violations()
        .get(most_relevant_violation(run, run.now())?)?;
    Some(tr!(
        "In the second run: {sentences}",
        sentences = describe_violation(violation)
    ))
}

fn describe_violation(violation: &Violation) -> String {
    let title = tr!("{title}.", title = violation.title);
    sentences(&[&*title, &violation.sentence])
}

#[cfg(test)]
mod tests {
    use playback::cached_run::CachedRun;
    use replication::primitives::time::SimTime;
    use replication::run;
    use test_support::shipped;

    use super::*;
    use crate::store::Intent;

    /// The opening story with its cursor at a moment.
    fn story(at_us: u64) -> (PageState, CachedRun) {
        let scenario = shipped::one("double-transfer");
        let mut cached = CachedRun::new(run::open(scenario.clone(), scenario.seed));
        cached.seek(SimTime(at_us));
        let seed = scenario.seed;
        (PageState::open(scenario, seed, "".into()), cached)
    }

    fn situation<'a>(
        state: &'a PageState,
        cached: &'a CachedRun,
        now_ms: f64,
    ) -> AnnouncerInput<'a> {
        AnnouncerInput {
            state,
            run: cached.run.as_ref(),
            index: &cached.index,
            highlighted: None,
            end: cached.end_reason(),
            now_ms,
        }
    }

    #[test]
    fn while_time_runs_something_is_told_once_a_second_at_most() {
        let (store, mut cached) = story(0);
        let store = store.after(Intent::Play(None));
        let mut announcer = Announcer::default();
        let mut tell = |cached: &CachedRun, now_ms| {
            announcer.announce(&situation(&store, cached, now_ms), || None)
        };
        tell(&cached, 5000.0);
        cached.seek(SimTime(100_000));
        let first = tell(&cached, 6000.0);
        assert!(!first.is_empty());
        cached.seek(SimTime(u64::MAX));
        assert_eq!(tell(&cached, 6900.0), first);
        assert_ne!(tell(&cached, 7000.0), first);
    }

    #[test]
    fn a_broken_promise_is_told_at_once() {
        let (store, cached) = story(u64::MAX);
        let store = store.after(Intent::Play(None));
        let store = store.after(Intent::Stop(StopReason::Violation));
        let highlighted = cached.run.violations().first();
        let situation = AnnouncerInput {
            highlighted,
            ..situation(&store, &cached, 0.0)
        };
        let words = Announcer::default().announce(&situation, || None);
        let sentence = &highlighted
            .expect("a promise is broken in this story")
            .sentence;
        assert!(
            words.contains("Paused. ") && words.ends_with(sentence),
            "{words}"
        );
    }

    #[test]
    fn another_run_is_told_by_what_led_to_it() {
        let (store, cached) = story(0);
        let mut announcer = Announcer::default();
        announcer.announce(&situation(&store, &cached, 0.0), || None);
        let mut other = crate::tests::visitor::load(&store, store.scenario.clone(), "");
        other.notice.details = "Another seed.".to_owned();
        let words = announcer.announce(&situation(&other, &cached, 0.0), || None);
        assert!(words.starts_with("Another seed."), "{words}");
    }
}
