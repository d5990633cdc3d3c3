//! The pictures of live traffic (the playground's continuous workload) from the cursor (the playback position) on.
//!
//! A [`Picture`] is valid until something happens. The next ones are computed in advance, so that a worker can show them in time.

use std::rc::Rc;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use scene::traffic::{Picture, Traffic, View};

use crate::cached_run::CachedRun;
use crate::clock::Pace;

/// On average, a picture lasts at least this long in wall time. At high speeds, those that no frame would show are left out.
const FRAME_MS: f64 = 16.0;

/// Computes the pictures, and keeps them until they have expired.
#[derive(Default)]
pub struct TrafficPictures {
    traffic: Traffic,
    inputs: Option<Inputs>,
    pictures: Vec<TimedPicture>,
}

/// A picture that is valid from a time until it expires.
pub struct TimedPicture {
    /// The time at which it was computed.
    pub from: SimTime,
    /// The picture.
    pub picture: Rc<Picture>,
}

/// Everything but the time that a picture depends on.
struct Inputs {
    view: View,
    scenario: Arc<Scenario>,
    seed: u64,
    /// The numbers of records and of violations. They grow as the run is simulated further, and when a preview is replaced.
    counts: (usize, usize),
}

impl PartialEq for Inputs {
    fn eq(&self, other: &Self) -> bool {
        (self.view, self.seed, self.counts) == (other.view, other.seed, other.counts)
            && Arc::ptr_eq(&self.scenario, &other.scenario)
    }
}

impl TrafficPictures {
    /// The picture at the cursor of the last update.
    pub fn current(&self) -> Option<&Rc<Picture>> {
        self.pictures.first().map(|timed| &timed.picture)
    }

    /// Returns the pictures from the cursor to the end of `pace`, in order. The first is that of the cursor, which stays where it is.
    pub fn update(&mut self, cached: &mut CachedRun, view: View, pace: Pace) -> &[TimedPicture] {
        // A picture's expiry is known only as far as the run is simulated.
        while !cached.is_simulated_until(pace.until) {
            cached.simulate_ahead(0.0, &|| 0.0);
        }
        let (run, index) = (cached.run.as_mut(), &cached.index);
        let cursor = run.now();
        let inputs = Some(Inputs {
            view,
            scenario: Arc::clone(run.scenario()),
            seed: run.seed(),
            counts: (run.records().len(), run.violations().len()),
        });
        self.pictures
            .retain(|timed| timed.picture.expires_at > cursor);
        if self.inputs != inputs || (self.pictures.first()).is_some_and(|first| first.from > cursor)
        {
            self.pictures.clear();
            self.inputs = inputs;
        }
        let end = run.ended().map_or(pace.until, |(_, at)| at.min(pace.until));
        loop {
            let mut from = cursor;
            if let Some(last) = self.pictures.last() {
                let earliest_us = self.pictures.len() as f64 * FRAME_MS * pace.us_per_ms;
                from = (last.picture.expires_at).max(cursor.after_us(earliest_us as u64));
                if from > end {
                    break;
                }
                run.seek(from);
            }
            let picture = self.traffic.picture(run, index, view).into();
            self.pictures.push(TimedPicture { from, picture });
        }
        run.seek(cursor);
        &self.pictures
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use playground::{Mode, Playground, Situation};
    use replication::promise::Promise;

    use super::*;

    pub(crate) const START: SimTime = SimTime(10_000_000);

    pub(crate) fn view() -> View {
        View::new(Promise::ReadYourWrites, (1000.0, 500.0))
    }

    /// Leaderless traffic, simulated only up to [`START`].
    pub(crate) fn traffic() -> CachedRun {
        let playground = Playground::default().traffic_in(Situation::NothingFails);
        let mut cached = CachedRun::new(playground.in_mode(Mode::Leaderless).run());
        cached.seek(START);
        cached
    }

    /// A quarter of a second of playback.
    pub(crate) fn pace(from: SimTime, us_per_ms: u64) -> Pace {
        Pace {
            since_ms: 0.0,
            us_per_ms: us_per_ms as f64,
            until: from.after_us(250 * us_per_ms),
        }
    }

    #[test]
    fn each_picture_is_that_of_its_time_and_the_cursor_stays() {
        let (mut cached, mut whole) = (traffic(), traffic());
        whole.simulate_ahead(1.0, &|| 0.0);
        let mut pictures = TrafficPictures::default();
        let mut count = 0;
        for tick in 0..20 {
            let cursor = START.after_us(tick * 50_000);
            cached.seek(cursor);
            let pace = pace(cursor, 333);
            let ahead = pictures.update(&mut cached, view(), pace);
            assert_eq!(cached.run.now(), cursor);
            assert!(ahead[0].from <= cursor && cursor < ahead[0].picture.expires_at);
            for TimedPicture { from, picture } in ahead {
                whole.seek(*from);
                let expected = Traffic::default().picture(whole.run.as_ref(), &whole.index, view());
                assert_eq!(
                    (&picture.scrolling, &picture.fixed),
                    (&expected.scrolling, &expected.fixed)
                );
                let ends = [picture.expires_at, expected.expires_at];
                assert_eq!(ends[0].min(pace.until), ends[1].min(pace.until));
            }
            count += ahead.len();
        }
        assert!(count > 40, "{count}");
    }

    #[test]
    fn at_a_high_speed_there_is_at_most_one_picture_for_a_frame() {
        let mut pictures = TrafficPictures::default();
        let ahead = pictures.update(&mut traffic(), view(), pace(START, 20_000));
        assert!((12..=16).contains(&ahead.len()), "{}", ahead.len());
    }
}
