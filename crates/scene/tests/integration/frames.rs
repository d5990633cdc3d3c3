//! The moments and the frames of saved pictures.

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use scene::SceneIndex;
use scene::export::frames::{Frames, PictureStyle};
use scene::export::shots::{animation, longest_span, steps};
use scene::export::still::Still;
use serde_json::json;

const STORY: &[u8] = include_bytes!("../../../../scenarios/double-transfer.json");
const BUSY: &[u8] = include_bytes!("../../../../scenarios/everyone-reads-and-writes.json");

fn at_the_end(scenario: Scenario) -> Still {
    Still::new(scenario, Some(SimTime(u64::MAX)))
}

#[test]
fn a_moving_picture_rests_at_each_step_and_keeps_its_size() {
    let story = at_the_end(Scenario::from_bytes(STORY).unwrap());
    let mut still = Still::from_run(story.run(), &SceneIndex::new());
    let span = longest_span(&still, None, None, SimTime::ZERO);
    assert_eq!((span.from_us, span.to_us), (0, story.run().now().0));
    let shots = animation(&mut still, span, true);
    assert!(shots.is_sorted_by_key(|shot| shot.at));
    let rests = shots.iter().filter(|shot| shot.duration_ms >= 1_000);
    assert!(rests.map(|shot| shot.at).eq(steps(&story, span)));
    let look = PictureStyle {
        has_text: true,
        ..PictureStyle::default()
    };
    let mut frames = Frames::new(still, &shots, look);
    let size = format!("width=\"800\" height=\"{}\">", frames.size().1);
    assert!(shots.iter().all(|shot| frames.svg(shot.at).contains(&size)));
}

#[test]
fn of_a_long_run_it_shows_the_part_with_the_key_moment_in_few_frames() {
    let mut still = at_the_end(Scenario::from_bytes(BUSY).unwrap());
    let key = SimTime(7_000_000);
    let span = longest_span(&still, None, None, key);
    assert!(span.from_us > 0 && span.contains(key.0), "{span:?}");
    assert_eq!(
        longest_span(&still, None, Some(key), SimTime::ZERO).to_us,
        key.0
    );
    let shots = animation(&mut still, span, false);
    assert!(shots.iter().filter(|shot| !shot.is_step).count() <= 300);
}

#[test]
fn a_page_makes_only_the_beginning_of_a_very_long_run() {
    let busy = Scenario::from_bytes(BUSY).unwrap();
    let long = busy.with("/limits/time_ms", json!(3_600_000)).unwrap();
    let shown = replication::run::open(long.into(), 1);
    let again = Still::from_run(shown.as_ref(), &SceneIndex::new());
    assert!(again.run().records().len() < 30_000);
}
