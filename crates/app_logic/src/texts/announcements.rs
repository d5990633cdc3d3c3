//! The text of the stage's ARIA live region, which a screen reader speaks whenever it changes.
//!
//! A run has far more events than anybody can listen to. So while it plays, the text is throttled: about once a
//! second, it becomes the most important event since the last one. In between it stays the same, which keeps the
//! screen reader silent. A violation and the end of the run are announced at once.

use playback::violations::{most_relevant_violation, violation_count_until};
use replication::promise::Violation;
use replication::run::{End, Run};
use replication::trace::Seq;
use run_index::READ_PROMISES;
use scene::SceneIndex;
use scene::traffic::Harm;
use text::language::{sentences, story_text, title};
use text::tr;

use crate::store::{Generation, PageState, Playback, StopReason};
use crate::texts::words::over;

/// The shortest time between two announcements while time runs, in milliseconds.
const THROTTLE_MS: f64 = 1_000.0;

/// Chooses what a screen reader hears of the wrong reads of live traffic: each of them once. The headline tells of lost writes.
#[derive(Default)]
pub struct ViolationAnnouncer {
    /// The run, and the index of its first violation that may still be spoken.
    next: Option<(Generation, usize)>,
    news: Vec<(usize, String)>,
}

impl ViolationAnnouncer {
    /// The violations that were spoken last, each with its index. They change only if `lit` has one that was not spoken yet.
    pub fn news(
        &mut self,
        store: &PageState,
        (run, index): (&dyn Run, &SceneIndex),
        lit: &[Harm],
    ) -> &Vec<(usize, String)> {
        let known = self
            .next
            .filter(|(generation, _)| *generation == store.generation);
        if known.is_none() {
            self.news.clear();
        }
        // What a new run has in its past is no news.
        let next = known.map_or_else(|| violation_count_until(run, run.now()), |(_, next)| next);
        let is_news =
            |harm: &&Harm| harm.violation >= next && READ_PROMISES.contains(&harm.promise);
        let words = |harm: &Harm| {
            let (name, value) = (tr(harm.promise.title()), harm.words(run, index));
            (harm.violation, tr!("{name}: {value}"))
        };
        let news = Vec::from_iter(lit.iter().filter(is_news).map(words));
        self.next = Some((
            store.generation,
            news.last().map_or(next, |(last, _)| last + 1),
        ));
        if !news.is_empty() {
            self.news = news;
        }
        &self.news
    }
}

/// Everything that an announcement depends on.
pub struct Situation<'a> {
    /// The state of the page.
    pub store: &'a PageState,
    /// The run, at its cursor.
    pub run: &'a dyn Run,
    /// The index of its trace.
    pub index: &'a SceneIndex,
    /// The violation that is highlighted.
    pub lit: Option<&'a Violation>,
    /// Why nothing is left to play, if the cursor is at the end.
    pub over: Option<End>,
    /// The current time, in milliseconds.
    pub now_ms: f64,
}

/// Chooses the text of the live region. It remembers what it announced last, so that nothing is read twice.
#[derive(Default)]
pub struct Announcer {
    /// The run that it was about; `None` if nothing was announced yet.
    run_id: Option<Generation>,
    /// When it was announced, in milliseconds.
    at_ms: f64,
    /// The last record that was announced.
    last_record: Option<Seq>,
    /// The announcement of that record, or of the change to another run.
    words: String,
    /// The narrator's last line.
    narration: Option<String>,
    /// The narrator's last line, if it is read before `words`.
    narration_prefix: String,
    /// Whether the last announcement only said that there is another run.
    is_run_change: bool,
}

impl Announcer {
    /// The words to announce now. While time runs, events are skipped if there is no time for them, but broken promises
    /// never are. `beside` returns what was broken in the second of two runs.
    pub fn words(
        &mut self,
        situation: &Situation<'_>,
        beside: impl FnOnce() -> Option<String>,
    ) -> String {
        self.reset_if_run_changed(situation);
        self.announce_new_events(situation);
        let Situation { store, lit, .. } = situation;
        let has_paused = store.playback == Playback::Paused(Some(StopReason::Violation));
        let paused = if has_paused { tr!("Paused.") } else { "" };
        let run_change = if self.is_run_change { &*self.words } else { "" };
        let words = match (lit, situation.over.filter(|_| !store.can_pause())) {
            (Some(lit), _) => sentences(&[run_change, paused, &describe_violation(lit)]),
            (None, Some(end)) => sentences(&[
                run_change,
                over(end),
                &narration::verdict_words(situation.run),
            ]),
            (None, None) if has_paused => sentences(&[paused, &beside().unwrap_or_default()]),
            (None, None) => self.words.clone(),
        };
        sentences(&[&*self.narration_prefix, &words])
            .trim()
            .to_owned()
    }

    /// Starts again if there is another run. The first run of the page is not announced.
    fn reset_if_run_changed(&mut self, situation: &Situation<'_>) {
        let Situation { store, run, .. } = situation;
        if self.run_id == Some(store.generation) {
            return;
        }
        let is_first = self.run_id.is_none();
        let words = match store.notice.text() {
            _ if is_first => String::new(),
            Some(notice) => notice,
            // Nobody has asked for the next round, and it looks like the one before.
            None if store.is_playground() && store.branches.count() == 1 => String::new(),
            None => tr!(
                "{story}: {run}.",
                story = title(&store.scenario.title),
                run = store.branches.current().name
            ),
        };
        *self = Announcer {
            run_id: Some(store.generation),
            words,
            is_run_change: !is_first,
            ..Announcer::default()
        };
        // Earlier events are not announced. An event at the cursor is, because the visitor has just caused it.
        if let Some((last_record, words)) = narration::foremost_event(*run, situation.index, None) {
            let at = run
                .records()
                .get(last_record.index())
                .map(|record| record.at);
            self.last_record = Some(last_record);
            if at.is_some_and(|at| at.0 > 0 && at == run.now()) {
                self.words = sentences(&[&*self.words, &words]);
            }
        }
    }

    /// Adds what has happened since the last announcement, if enough time has passed.
    fn announce_new_events(&mut self, situation: &Situation<'_>) {
        let Situation { store, run, .. } = situation;
        if store.playback.is_playing() && situation.now_ms - self.at_ms < THROTTLE_MS {
            return;
        }
        // After a step back, the last event before the cursor is announced.
        let since = self.last_record.filter(|last_record| {
            let record = run.records().get(last_record.index());
            record.is_some_and(|record| record.at <= run.now())
        });
        let new_event = narration::foremost_event(*run, situation.index, since);
        // Visitors who move the cursor by hand hear what happens there, without the story.
        let is_played = store.playback.is_playing() || store.playback.stop_reason().is_some();
        let narration = is_played.then(|| narration_at_cursor(situation)).flatten();
        let is_new_narration = narration.is_some() && narration != self.narration;
        if is_new_narration {
            self.narration_prefix = narration.clone().unwrap_or_default();
            self.narration = narration;
        } else if new_event.is_some() {
            self.narration_prefix.clear();
        }
        match new_event {
            Some((last_record, words)) => {
                (self.at_ms, self.last_record, self.words) =
                    (situation.now_ms, Some(last_record), words);
                self.is_run_change = false;
            }
            None if since.is_none() && self.last_record.is_some() => {
                (self.last_record, self.words) = (None, tr!("At the start.").to_owned());
            }
            // The words before the new line are not repeated.
            None if is_new_narration => {
                (self.at_ms, self.words) = (situation.now_ms, String::new());
                self.is_run_change = false;
            }
            None => {}
        }
    }
}

/// The narrator's line at the cursor; `None` if this run has no narrator.
fn narration_at_cursor(situation: &Situation<'_>) -> Option<String> {
    let lines = narration::all_lines(situation.run, situation.index);
    // The caption begins with its first sentence, and may add a full stop.
    let caption = narration::caption(situation.run, situation.index, situation.lit);
    let first = caption.headline.trim_end_matches(['.', '。']);
    let story = story_text(&situation.store.scenario.story);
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
        let mut cached = CachedRun::of(run::open(scenario.clone(), scenario.seed));
        cached.seek(SimTime(at_us));
        let seed = scenario.seed;
        (PageState::open(scenario, seed, "".into()), cached)
    }

    fn situation<'a>(store: &'a PageState, cached: &'a CachedRun, now_ms: f64) -> Situation<'a> {
        Situation {
            store,
            run: cached.run.as_ref(),
            index: &cached.index,
            lit: None,
            over: cached.end_reason(),
            now_ms,
        }
    }

    #[test]
    fn while_time_runs_something_is_told_once_a_second_at_most() {
        let (store, mut cached) = story(0);
        let store = store.after(Intent::Play(None));
        let mut announcer = Announcer::default();
        let mut tell = |cached: &CachedRun, now_ms| {
            announcer.words(&situation(&store, cached, now_ms), || None)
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
        let lit = cached.run.violations().first();
        let situation = Situation {
            lit,
            ..situation(&store, &cached, 0.0)
        };
        let words = Announcer::default().words(&situation, || None);
        let sentence = &lit.expect("a promise is broken in this story").sentence;
        assert!(
            words.contains("Paused. ") && words.ends_with(sentence),
            "{words}"
        );
    }

    #[test]
    fn another_run_is_told_by_what_led_to_it() {
        let (store, cached) = story(0);
        let mut announcer = Announcer::default();
        announcer.words(&situation(&store, &cached, 0.0), || None);
        let mut other = crate::tests::visitor::load(&store, store.scenario.clone(), "");
        other.notice.details = "Another seed.".to_owned();
        let words = announcer.words(&situation(&other, &cached, 0.0), || None);
        assert!(words.starts_with("Another seed."), "{words}");
    }
}
