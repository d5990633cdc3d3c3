//! The one clock of playback. It turns elapsed wall time into movement of the cursor (the playback position), and
//! times the render ticks.
//!
//! The conversion has two steps. Wall time, multiplied by the user's [`Speed`], gives *screen time*: the position in playback
//! at 1×. The run's [`Pacing`] maps screen time to simulated time (`time_at`) and back (`screen_ms`). It is piecewise linear:
//! slow for messages that matter, and fast through silence.
//!
//! The clock has no timer. The caller passes the wall time as `now_ms`, in milliseconds since the page opened.

use replication::primitives::time::SimTime;
use scene::timeline::Pacing;

use super::render_scheduler::TICK_MS;
use super::speed::Speed;
use super::state::StopReason;

/// The longest gap between two updates that is played. The rest of a longer gap is skipped.
const UPDATE_GAP_MS_MAX: f64 = 250.0;
/// The shortest duration of a [`Pace`]. Shorter pieces of the pacing are merged, so that the page need not wake up for each.
const PACE_MS_MIN: f64 = 40.0;

/// The speed of playback, and the wall times of its last update and tick.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    /// `None` while paused.
    speed: Option<Speed>,
    /// The time at which playback must stop.
    target: Option<SimTime>,
    /// The wall time at which the cursor last moved. `None` before playback starts, or if the page was hidden since.
    updated_ms: Option<f64>,
    /// Screen time that has elapsed, but does not amount to a whole simulated microsecond yet.
    screen_remainder_ms: f64,
    /// The wall time at which the last render tick began.
    ticked_ms: f64,
}

/// A short stretch in which the cursor moves at a constant rate. From it, the canvas worker animates messages between updates.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pace {
    /// The wall time at which the cursor was at its current position.
    pub since_ms: f64,
    /// Simulated microseconds per millisecond of wall time; 0 while paused.
    pub us_per_ms: f64,
    /// Where the stretch ends.
    pub until: SimTime,
}

impl Pace {
    /// The pace of a cursor that stays at `at`.
    pub fn paused(at: SimTime) -> Self {
        Pace {
            since_ms: 0.0,
            us_per_ms: 0.0,
            until: at,
        }
    }
}

impl Clock {
    /// Plays from `cursor` at a speed, up to an optional target. Without a speed, pauses.
    pub fn set(
        &mut self,
        speed: Option<Speed>,
        target: Option<SimTime>,
        cursor: SimTime,
        now_ms: f64,
    ) {
        self.speed = speed;
        self.target = target;
        self.on_seek(cursor, now_ms);
    }

    /// Pauses.
    pub fn stop(&mut self) {
        self.speed = None;
    }

    /// Whether the clock moves the cursor.
    pub fn is_running(&self) -> bool {
        self.speed.is_some()
    }

    /// Continues from a cursor that has jumped. A target that is now behind the cursor is dropped.
    pub fn on_seek(&mut self, cursor: SimTime, now_ms: f64) {
        self.target = self.target.filter(|target| *target >= cursor);
        self.screen_remainder_ms = 0.0;
        self.updated_ms = self.is_running().then_some(now_ms);
    }

    /// Skips the time since the last update. Call this when the page is hidden or shown.
    pub fn discard_elapsed(&mut self) {
        self.updated_ms = None;
    }

    /// Consumes the wall time since the last update, and returns the new position of the cursor. `None` while paused.
    pub fn advance(&mut self, pacing: &Pacing, cursor: SimTime, now_ms: f64) -> Option<SimTime> {
        let speed = self.speed?;
        let updated_ms = self.updated_ms.replace(now_ms).unwrap_or(now_ms);
        let elapsed_ms = (now_ms - updated_ms).clamp(0.0, UPDATE_GAP_MS_MAX);
        let screen_ms = self.screen_ms(pacing, cursor) + elapsed_ms * speed.factor();
        let to = pacing.time_at(screen_ms).max(cursor);
        self.screen_remainder_ms = screen_ms - pacing.screen_ms(to);
        Some(self.clamp_to_target(to))
    }

    /// The exact screen time of the last update.
    fn screen_ms(&self, pacing: &Pacing, cursor: SimTime) -> f64 {
        pacing.screen_ms(cursor) + self.screen_remainder_ms
    }

    /// Where the cursor is `wall_ms` after it was at `from`.
    pub fn position_after(&self, pacing: &Pacing, from: SimTime, wall_ms: f64) -> SimTime {
        let factor = self.speed.map_or(0.0, Speed::factor);
        let screen_ms = pacing.screen_ms(from) + wall_ms * factor;
        pacing.time_at(screen_ms).max(from)
    }

    /// `to`, or the target if that comes first.
    pub fn clamp_to_target(&self, to: SimTime) -> SimTime {
        self.target.map_or(to, |target| to.min(target))
    }

    /// Why playback stops after a move to `to`, or `None` if it continues. `passed_stop` is the reason of a
    /// pause point that the move has reached, such as a line of narration.
    pub fn stop_reason(
        &self,
        to: SimTime,
        passed_stop: Option<StopReason>,
        is_at_end: bool,
    ) -> Option<StopReason> {
        let is_at_target = self.target.is_some_and(|target| target <= to);
        // In order of priority: a violation, the end of the run, any other `passed_stop`, and the target.
        match passed_stop {
            Some(StopReason::Violation) => passed_stop,
            _ if is_at_end => Some(StopReason::End),
            None if is_at_target => Some(StopReason::Target),
            _ => passed_stop,
        }
    }

    /// How the cursor moves from now on: up to the next change of pacing, `next_stop` or the target, whichever comes first.
    pub fn pace(
        &self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
        now_ms: f64,
    ) -> Pace {
        let (until, duration_ms) = self.constant_stretch(pacing, cursor, next_stop);
        Pace {
            since_ms: self.updated_ms.unwrap_or(now_ms),
            us_per_ms: (until.0 - cursor.0) as f64 / duration_ms,
            until,
        }
    }

    /// The end of the stretch that the cursor covers at a constant rate, and its duration in milliseconds of wall time.
    fn constant_stretch(
        &self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
    ) -> (SimTime, f64) {
        let Some(factor) = self.speed.map(Speed::factor) else {
            return (cursor, UPDATE_GAP_MS_MAX);
        };
        let from_ms = self.screen_ms(pacing, cursor);
        let reached_after = |wall_ms: f64| {
            let position = pacing.time_at(from_ms + wall_ms * factor);
            position.max(cursor.after_us(1))
        };
        let pacing_change = pacing.changes_after(cursor).next();
        let pacing_change = pacing_change.map(|at| at.max(reached_after(PACE_MS_MIN)));
        let until = [self.target, next_stop, pacing_change]
            .into_iter()
            .flatten()
            .filter(|at| *at > cursor)
            .fold(reached_after(UPDATE_GAP_MS_MAX), SimTime::min);
        let duration_ms = (pacing.screen_ms(until) - from_ms) / factor;
        (until, duration_ms.max(f64::EPSILON))
    }

    /// The position that the animation has reached since the last update, or `None` while paused. It stays just before the
    /// end of the pace, so that a stop there is left to the next regular update.
    pub fn catch_up(
        &mut self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
        now_ms: f64,
    ) -> Option<SimTime> {
        if !self.is_running() {
            return None;
        }
        let elapsed_ms = (now_ms - self.updated_ms?).max(0.0);
        let pace = self.pace(pacing, cursor, next_stop, now_ms);
        let reached = cursor.after_us((elapsed_ms * pace.us_per_ms).round() as u64);
        self.updated_ms = Some(now_ms);
        self.screen_remainder_ms = 0.0;
        Some(reached.min(SimTime(pace.until.0.saturating_sub(1)).max(cursor)))
    }

    /// The wall time until the next tick or the end of the pace, whichever comes first.
    pub fn ms_until_update(
        &self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
        now_ms: f64,
    ) -> u32 {
        let (_, duration_ms) = self.constant_stretch(pacing, cursor, next_stop);
        let until_tick_ms = self.ticked_ms + TICK_MS - now_ms;
        until_tick_ms.min(duration_ms).clamp(0.0, TICK_MS).ceil() as u32
    }

    /// Whether a render tick is due. If so, it counts as begun.
    pub fn take_tick(&mut self, now_ms: f64) -> bool {
        let due_ms = self.ticked_ms + TICK_MS;
        let is_due = now_ms >= due_ms;
        if is_due {
            // After a late tick, the next one comes sooner.
            self.ticked_ms = due_ms.max(now_ms - TICK_MS);
        }
        is_due
    }

    /// Starts a full interval until the next tick. Call this after rendering out of schedule.
    pub fn restart_tick(&mut self, now_ms: f64) {
        self.ticked_ms = now_ms;
    }
}

#[cfg(test)]
mod tests {
    use replication::run;
    use test_support::shipped;

    use super::*;

    /// At this speed and with an even pacing, model time passes as fast as real time.
    const REAL: u8 = 7;

    fn even() -> Pacing {
        Pacing::default()
    }

    fn running(until: Option<SimTime>) -> Clock {
        let mut clock = Clock::default();
        clock.set(Some(Speed::from_index(REAL)), until, SimTime::ZERO, 1000.0);
        clock
    }

    #[test]
    fn the_cursor_advances_by_the_elapsed_time() {
        let mut clock = running(None);
        assert_eq!(
            clock.advance(&even(), SimTime(500), 1016.0),
            Some(SimTime(16_500))
        );
        assert_eq!(
            clock.advance(&even(), SimTime(16_500), 1032.5),
            Some(SimTime(33_000))
        );
        clock.stop();
        assert_eq!(clock.advance(&even(), SimTime(33_000), 1048.0), None);
    }

    #[test]
    fn fractions_of_a_microsecond_accumulate() {
        let mut clock = Clock::default();
        clock.set(Some(Speed::from_index(0)), None, SimTime::ZERO, 0.0);
        // At a hundredth, half a millisecond is two and a half microseconds.
        let moves = (1..=40).map(|number| f64::from(number) * 0.5);
        let end = moves.fold(SimTime::ZERO, |at, now_ms| {
            clock.advance(&even(), at, now_ms).unwrap()
        });
        assert_eq!(end, SimTime(100));
    }

    #[test]
    fn long_gaps_and_time_in_a_hidden_page_are_skipped() {
        let mut clock = running(None);
        assert_eq!(
            clock.advance(&even(), SimTime::ZERO, 9000.0),
            Some(SimTime(250_000))
        );
        clock.discard_elapsed();
        assert_eq!(clock.advance(&even(), SimTime(5), 9100.0), Some(SimTime(5)));
        assert_eq!(
            clock.advance(&even(), SimTime(5), 9101.0),
            Some(SimTime(1005))
        );
    }

    #[test]
    fn playback_stops_at_its_target() {
        let mut clock = running(Some(SimTime(10_000)));
        let to = clock.advance(&even(), SimTime::ZERO, 1100.0).unwrap();
        assert_eq!(to, SimTime(10_000));
        assert_eq!(clock.stop_reason(to, None, false), Some(StopReason::Target));
        assert_eq!(clock.stop_reason(SimTime(9999), None, false), None);
    }

    #[test]
    fn seeking_past_the_target_cancels_it() {
        let mut clock = running(Some(SimTime(10_000)));
        clock.on_seek(SimTime(50_000), 1100.0);
        assert_eq!(
            clock.advance(&even(), SimTime(50_000), 1101.0),
            Some(SimTime(51_000))
        );
        assert_eq!(clock.stop_reason(SimTime(51_000), None, false), None);
        let mut clock = running(Some(SimTime(10_000)));
        clock.on_seek(SimTime(9_000), 1100.0);
        assert_eq!(
            clock.advance(&even(), SimTime(9_000), 1200.0),
            Some(SimTime(10_000))
        );
    }

    #[test]
    fn a_violation_outranks_the_end_which_outranks_other_stops() {
        let clock = running(Some(SimTime(1)));
        let at = SimTime(1);
        let stops = |passed_stop, is_over| clock.stop_reason(at, passed_stop, is_over);
        let violation = Some(StopReason::Violation);
        assert_eq!(stops(violation, true), violation);
        assert_eq!(
            stops(Some(StopReason::Narration), true),
            Some(StopReason::End)
        );
        assert_eq!(
            stops(Some(StopReason::Narration), false),
            Some(StopReason::Narration)
        );
        assert_eq!(stops(None, false), Some(StopReason::Target));
    }

    #[test]
    fn a_pace_ends_at_the_next_stop_or_the_target() {
        let clock = running(Some(SimTime(90_000)));
        let until = |next_stop| clock.pace(&even(), SimTime(1000), next_stop, 1000.0).until;
        assert_eq!(until(Some(SimTime(40_000))), SimTime(40_000));
        assert_eq!(until(Some(SimTime(95_000))), SimTime(90_000));
        // A stop before the cursor does not count.
        assert_eq!(until(Some(SimTime(1000))), SimTime(90_000));
        assert_eq!(
            running(None).pace(&even(), SimTime(1000), None, 0.0).until,
            SimTime(251_000)
        );
    }

    #[test]
    fn catching_up_follows_the_pace_but_stays_before_the_next_stop() {
        let mut clock = running(None);
        let violation = Some(SimTime(40_000));
        assert_eq!(
            clock.catch_up(&even(), SimTime::ZERO, violation, 1030.0),
            Some(SimTime(30_000))
        );
        let last = clock.catch_up(&even(), SimTime(30_000), violation, 1100.0);
        assert_eq!(last, Some(SimTime(39_999)));
        clock.stop();
        assert_eq!(
            clock.catch_up(&even(), SimTime(39_999), violation, 1200.0),
            None
        );
    }

    #[test]
    fn ticks_are_regular_and_come_sooner_after_a_late_one() {
        let mut clock = running(None);
        clock.restart_tick(1000.0);
        assert!(!clock.take_tick(1149.0));
        assert_eq!(
            clock.ms_until_update(&even(), SimTime::ZERO, None, 1149.0),
            1
        );
        assert!(clock.take_tick(1200.0));
        assert_eq!(
            clock.ms_until_update(&even(), SimTime::ZERO, None, 1200.0),
            100
        );
        assert!(clock.take_tick(9000.0));
        assert_eq!(
            clock.ms_until_update(&even(), SimTime::ZERO, None, 9000.0),
            0
        );
        // A stop before the next tick shortens the wait.
        clock.restart_tick(9000.0);
        assert_eq!(
            clock.ms_until_update(&even(), SimTime::ZERO, Some(SimTime(20_000)), 9000.0),
            20
        );
    }

    /// Plays a story as the page does. Calls `each` with the pacing, the cursor, its pace and the time until the next move.
    fn play(name: &str, speed: Speed, mut each: impl FnMut(&Pacing, SimTime, Pace, f64)) {
        let scenario = shipped::one(name);
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let pacing = Pacing::new(run.as_ref());
        let (mut clock, mut cursor, mut now_ms) = (Clock::default(), SimTime::ZERO, 0.0);
        clock.set(Some(speed), None, cursor, now_ms);
        while cursor < run.now() {
            clock.take_tick(now_ms);
            let wait_ms = f64::from(clock.ms_until_update(&pacing, cursor, None, now_ms));
            each(
                &pacing,
                cursor,
                clock.pace(&pacing, cursor, None, now_ms),
                wait_ms,
            );
            now_ms += wait_ms;
            cursor = clock.advance(&pacing, cursor, now_ms).unwrap();
        }
    }

    #[test]
    fn a_pace_stays_close_to_the_pacing_and_lasts_until_the_next_update() {
        play(
            "slow-replica",
            Speed::NORMAL,
            |pacing, cursor, pace, wait_ms| {
                let shown = |real_ms: f64| cursor.after_us((real_ms * pace.us_per_ms) as u64);
                let half_ms = pacing.screen_ms(shown(wait_ms / 2.0)) - pacing.screen_ms(cursor);
                assert!((half_ms - wait_ms / 2.0).abs() <= PACE_MS_MIN, "{cursor:?}");
                assert!(shown(wait_ms - 1.0) <= pace.until, "{cursor:?}");
            },
        );
    }

    #[test]
    fn changes_of_the_pace_wake_the_page_at_most_about_thirty_times_a_second() {
        let (mut moves, mut all_ms) = (0.0, 0.0);
        play("slow-replica", Speed::from_index(9), |_, _, _, wait_ms| {
            moves += 1.0;
            all_ms += wait_ms;
        });
        assert!(moves / all_ms * 1000.0 < 33.0, "{moves} in {all_ms} ms");
    }
}
