//! The player's clock: how the cursor moves while time runs, and when it stops by itself.
//!
//! The clock never asks what time it is: the page tells it, in milliseconds since the page was opened.

use replication::primitives::time::SimTime;
use scene::timeline::Pacing;

use super::render_scheduler::TURN_MS;
use super::speed::Speed;
use super::stops::Stopped;

/// The longest time between two moves that is played. If more time has passed, the rest is skipped.
pub const BREAK_MS: f64 = 250.0;
/// How long each step stays on the screen if the visitor prefers reduced motion, in milliseconds.
pub const STEP_MS: u32 = 900;
/// The shortest time for which a [`Pace`] holds, in milliseconds. Changes of the pace that are closer are averaged, so
/// that the page does not wake up for each of them.
const PACE_MS_MIN: f64 = 40.0;

/// How time runs, if it does.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    speed: Option<Speed>,
    until: Option<SimTime>,
    /// When the cursor was last moved; `None` if time does not run, or if the page was hidden since.
    moved_ms: Option<f64>,
    /// Screen time that has passed, but is not a whole microsecond of model time yet.
    rest_ms: f64,
    /// When the page was last drawn in a turn.
    turned_ms: f64,
}

/// How the cursor moves for a short while: evenly, up to a moment.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pace {
    /// When the cursor was at its current place, in milliseconds.
    pub since_ms: f64,
    /// Model microseconds that pass in one real millisecond; 0 if time does not run.
    pub us_per_ms: f64,
    /// Where the cursor stops, unless the page sets a new pace before that.
    pub until: SimTime,
}

impl Pace {
    /// The pace of a cursor that stays at a place.
    pub fn at_rest(at: SimTime) -> Self {
        Pace {
            since_ms: 0.0,
            us_per_ms: 0.0,
            until: at,
        }
    }
}

impl Clock {
    /// Starts time at a speed, up to a moment or without end. With no speed, it stops time.
    pub fn set(
        &mut self,
        speed: Option<Speed>,
        until: Option<SimTime>,
        cursor: SimTime,
        now_ms: f64,
    ) {
        (self.speed, self.until) = (speed, until);
        self.put_down(cursor, now_ms);
    }

    /// Stops time.
    pub fn stop(&mut self) {
        self.speed = None;
    }

    /// Whether time runs.
    pub fn runs(&self) -> bool {
        self.speed.is_some()
    }

    /// Call this when the cursor was put somewhere. If time runs, the cursor goes on from there. A moment behind it does
    /// not stop time any more, because that would take the cursor back.
    pub fn put_down(&mut self, cursor: SimTime, now_ms: f64) {
        self.until = self.until.filter(|until| *until >= cursor);
        self.rest_ms = 0.0;
        self.moved_ms = self.speed.map(|_| now_ms);
    }

    /// Call this when the page was hidden or is shown again. The time in between is not played.
    pub fn skip(&mut self) {
        self.moved_ms = None;
    }

    /// The next place of the cursor; `None` if time does not run.
    pub fn go_on(&mut self, pacing: &Pacing, cursor: SimTime, now_ms: f64) -> Option<SimTime> {
        let speed = self.speed?;
        let before_ms = self.moved_ms.replace(now_ms);
        let passed_ms =
            before_ms.map_or(0.0, |before_ms| (now_ms - before_ms).clamp(0.0, BREAK_MS));
        let screen_ms = self.screen_ms(pacing, cursor) + passed_ms * speed.factor();
        let to = pacing.moment(screen_ms).max(cursor);
        self.rest_ms = screen_ms - pacing.screen_ms(to);
        Some(self.limited(to))
    }

    /// The screen time when the cursor was last moved.
    fn screen_ms(&self, pacing: &Pacing, cursor: SimTime) -> f64 {
        pacing.screen_ms(cursor) + self.rest_ms
    }

    /// Where the cursor is this many milliseconds after it was at a moment.
    pub fn later(&self, pacing: &Pacing, at: SimTime, real_ms: f64) -> SimTime {
        let factor = self.speed.map_or(0.0, Speed::factor);
        pacing
            .moment(pacing.screen_ms(at) + real_ms * factor)
            .max(at)
    }

    /// This moment, or the one at which time must stop, if that comes first.
    pub fn limited(&self, to: SimTime) -> SimTime {
        self.until.map_or(to, |until| to.min(until))
    }

    /// Why time stops after a move to `to`; `None` if it goes on. `by_itself` is the reason for a stop on the way.
    /// `is_over` says whether nothing is left to play.
    pub fn stops(&self, to: SimTime, by_itself: Option<Stopped>, is_over: bool) -> Option<Stopped> {
        let is_there = self.until.is_some_and(|until| until <= to);
        match by_itself {
            Some(Stopped::Violation) => by_itself,
            _ if is_over => Some(Stopped::End),
            None if is_there => Some(Stopped::There),
            _ => by_itself,
        }
    }

    /// How the cursor moves from now on: at most up to the next change of the pace, or to the next moment at which time
    /// stops, as far as that is known.
    pub fn pace(
        &self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
        now_ms: f64,
    ) -> Pace {
        let (until, takes_ms) = self.even_stretch(pacing, cursor, next_stop);
        Pace {
            since_ms: self.moved_ms.unwrap_or(now_ms),
            us_per_ms: (until.0 - cursor.0) as f64 / takes_ms,
            until,
        }
    }

    /// How far the cursor moves evenly, and how many milliseconds that takes.
    fn even_stretch(
        &self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
    ) -> (SimTime, f64) {
        let Some(factor) = self.speed.map(Speed::factor) else {
            return (cursor, BREAK_MS);
        };
        let from_ms = self.screen_ms(pacing, cursor);
        let after = |real_ms: f64| {
            pacing
                .moment(from_ms + real_ms * factor)
                .max(cursor.after_us(1))
        };
        let change = pacing.changes_after(cursor).next();
        let change = change.map(|at| at.max(after(PACE_MS_MIN)));
        let ends = [self.until, next_stop, change].into_iter().flatten();
        let until = ends
            .filter(|at| *at > cursor)
            .fold(after(BREAK_MS), SimTime::min);
        let takes_ms = (pacing.screen_ms(until) - from_ms) / factor;
        (until, takes_ms.max(f64::EPSILON))
    }

    /// Where the cursor is by now, if time runs; `None` otherwise. It stays just before the next stop, because the page
    /// has to do more there.
    pub fn catch_up(
        &mut self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
        now_ms: f64,
    ) -> Option<SimTime> {
        let since_ms = self.moved_ms.filter(|_| self.runs())?;
        let pace = self.pace(pacing, cursor, next_stop, now_ms);
        let passed_us = (now_ms - since_ms).max(0.0) * pace.us_per_ms;
        let last = SimTime(pace.until.0.saturating_sub(1)).max(cursor);
        (self.moved_ms, self.rest_ms) = (Some(now_ms), 0.0);
        Some(cursor.after_us(passed_us.round() as u64).min(last))
    }

    /// The milliseconds until the next turn, or until the pace changes, or until time must stop.
    pub fn wait_ms(
        &self,
        pacing: &Pacing,
        cursor: SimTime,
        next_stop: Option<SimTime>,
        now_ms: f64,
    ) -> u32 {
        let (_, takes_ms) = self.even_stretch(pacing, cursor, next_stop);
        let turn_ms = self.turned_ms + TURN_MS - now_ms;
        turn_ms.min(takes_ms).clamp(0.0, TURN_MS).ceil() as u32
    }

    /// Whether it is time for the next turn. If so, that turn begins.
    pub fn turns(&mut self, now_ms: f64) -> bool {
        let due_ms = self.turned_ms + TURN_MS;
        let is_due = now_ms >= due_ms;
        if is_due {
            // After a late turn, the next one comes sooner.
            self.turned_ms = due_ms.max(now_ms - TURN_MS);
        }
        is_due
    }

    /// Call this after the whole page was drawn. The next turn then comes after the usual time.
    pub fn show(&mut self, now_ms: f64) {
        self.turned_ms = now_ms;
    }
}

#[cfg(test)]
mod tests {
    use replication::run;
    use trials::shipped;

    use super::*;

    /// At this speed and with an even pacing, model time passes as fast as real time.
    const REAL: u8 = 7;

    fn even() -> Pacing {
        Pacing::default()
    }

    fn running(until: Option<SimTime>) -> Clock {
        let mut clock = Clock::default();
        clock.set(Some(Speed::at(REAL)), until, SimTime::ZERO, 1000.0);
        clock
    }

    #[test]
    fn the_cursor_goes_as_far_as_time_has_passed() {
        let mut clock = running(None);
        assert_eq!(
            clock.go_on(&even(), SimTime(500), 1016.0),
            Some(SimTime(16_500))
        );
        assert_eq!(
            clock.go_on(&even(), SimTime(16_500), 1032.5),
            Some(SimTime(33_000))
        );
        clock.stop();
        assert_eq!(clock.go_on(&even(), SimTime(33_000), 1048.0), None);
    }

    #[test]
    fn parts_of_a_microsecond_are_not_lost() {
        let mut clock = Clock::default();
        clock.set(Some(Speed::at(0)), None, SimTime::ZERO, 0.0);
        // At a hundredth, half a millisecond is two and a half microseconds.
        let moves = (1..=40).map(|number| f64::from(number) * 0.5);
        let end = moves.fold(SimTime::ZERO, |at, now_ms| {
            clock.go_on(&even(), at, now_ms).unwrap()
        });
        assert_eq!(end, SimTime(100));
    }

    #[test]
    fn a_long_break_is_not_played_and_neither_is_what_nobody_could_see() {
        let mut clock = running(None);
        assert_eq!(
            clock.go_on(&even(), SimTime::ZERO, 9000.0),
            Some(SimTime(250_000))
        );
        clock.skip();
        assert_eq!(clock.go_on(&even(), SimTime(5), 9100.0), Some(SimTime(5)));
        assert_eq!(
            clock.go_on(&even(), SimTime(5), 9101.0),
            Some(SimTime(1005))
        );
    }

    #[test]
    fn time_stops_where_it_was_to_stop() {
        let mut clock = running(Some(SimTime(10_000)));
        let to = clock.go_on(&even(), SimTime::ZERO, 1100.0).unwrap();
        assert_eq!(to, SimTime(10_000));
        assert_eq!(clock.stops(to, None, false), Some(Stopped::There));
        assert_eq!(clock.stops(SimTime(9999), None, false), None);
    }

    #[test]
    fn whoever_moves_the_cursor_past_that_moment_is_not_taken_back() {
        let mut clock = running(Some(SimTime(10_000)));
        clock.put_down(SimTime(50_000), 1100.0);
        assert_eq!(
            clock.go_on(&even(), SimTime(50_000), 1101.0),
            Some(SimTime(51_000))
        );
        assert_eq!(clock.stops(SimTime(51_000), None, false), None);
        let mut clock = running(Some(SimTime(10_000)));
        clock.put_down(SimTime(9_000), 1100.0);
        assert_eq!(
            clock.go_on(&even(), SimTime(9_000), 1200.0),
            Some(SimTime(10_000))
        );
    }

    #[test]
    fn a_broken_promise_says_more_than_the_end_and_the_end_more_than_a_stop() {
        let clock = running(Some(SimTime(1)));
        let at = SimTime(1);
        let stops = |by_itself, is_over| clock.stops(at, by_itself, is_over);
        let broken = Some(Stopped::Violation);
        assert_eq!(stops(broken, true), broken);
        assert_eq!(stops(Some(Stopped::Told), true), Some(Stopped::End));
        assert_eq!(stops(Some(Stopped::Told), false), Some(Stopped::Told));
        assert_eq!(stops(None, false), Some(Stopped::There));
    }

    #[test]
    fn what_moves_by_itself_goes_no_further_than_to_where_time_stops_by_itself() {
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
    fn whoever_stops_time_finds_the_cursor_where_it_was_seen() {
        let mut clock = running(None);
        let broken = Some(SimTime(40_000));
        assert_eq!(
            clock.catch_up(&even(), SimTime::ZERO, broken, 1030.0),
            Some(SimTime(30_000))
        );
        let last = clock.catch_up(&even(), SimTime(30_000), broken, 1100.0);
        assert_eq!(last, Some(SimTime(39_999)));
        clock.stop();
        assert_eq!(
            clock.catch_up(&even(), SimTime(39_999), broken, 1200.0),
            None
        );
    }

    #[test]
    fn turns_come_at_their_time_and_sooner_after_a_late_one() {
        let mut clock = running(None);
        clock.show(1000.0);
        assert!(!clock.turns(1149.0));
        assert_eq!(clock.wait_ms(&even(), SimTime::ZERO, None, 1149.0), 1);
        assert!(clock.turns(1200.0));
        assert_eq!(clock.wait_ms(&even(), SimTime::ZERO, None, 1200.0), 100);
        assert!(clock.turns(9000.0));
        assert_eq!(clock.wait_ms(&even(), SimTime::ZERO, None, 9000.0), 0);
        // If time must stop earlier, it waits only until then.
        clock.show(9000.0);
        assert_eq!(
            clock.wait_ms(&even(), SimTime::ZERO, Some(SimTime(20_000)), 9000.0),
            20
        );
    }

    /// Plays a story as the page does. Calls `each` with the pacing, the cursor, its pace and the time until the next move.
    fn play(name: &str, speed: Speed, mut each: impl FnMut(&Pacing, SimTime, Pace, f64)) {
        let scenario = shipped::one(name);
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let pacing = Pacing::of(run.as_ref());
        let (mut clock, mut cursor, mut now_ms) = (Clock::default(), SimTime::ZERO, 0.0);
        clock.set(Some(speed), None, cursor, now_ms);
        while cursor < run.now() {
            clock.turns(now_ms);
            let wait_ms = f64::from(clock.wait_ms(&pacing, cursor, None, now_ms));
            each(
                &pacing,
                cursor,
                clock.pace(&pacing, cursor, None, now_ms),
                wait_ms,
            );
            now_ms += wait_ms;
            cursor = clock.go_on(&pacing, cursor, now_ms).unwrap();
        }
    }

    #[test]
    fn what_moves_by_itself_stays_close_to_the_pacing_and_never_waits_for_the_page() {
        play(
            "slow-replica",
            Speed::USUAL,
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
        play("slow-replica", Speed::at(9), |_, _, _, wait_ms| {
            moves += 1.0;
            all_ms += wait_ms;
        });
        assert!(moves / all_ms * 1000.0 < 33.0, "{moves} in {all_ms} ms");
    }
}
