//! The chart of "How often" in live traffic, against the lanes and the facts.

use narration::quantity::rounded_duration;
use playground::live::{Measure, RateChart};
use scene::Form;

use super::live::live;
use super::*;

/// Compares each point of the chart around `parameters` with the page at the settings that `position` adds to `rest`.
fn assert_as_lanes(parameters: &str, rest: &str, positions: &[&str], here: usize) {
    let (chart, mut cache) = (RateChart::around(&live(parameters)), RateCache::default());
    assert_eq!((chart.points.len(), chart.current), (positions.len(), here));
    for half in [0, 1] {
        while let Some(batch) = chart.next_batch(&cache, half) {
            cache.add(&batch, batch.measure());
        }
    }
    let (made, of) = chart.progress(&cache);
    assert_eq!(made, of);
    for (index, position) in positions.iter().enumerate() {
        let there = live(&format!("{rest}&{position}"));
        // Under a fault, the cards also compare with the same settings without it.
        let next = cache.next_batch(&there);
        assert!(
            next.is_none_or(|batch| batch.settings.situation() != there.situation()),
            "the page would measure {position} again"
        );
        let rates = cache.complete_live(&there).expect(position);
        let [write, read] = [rates.write_wait_us(), rates.read_wait_us()]
            .map(|us| rounded_duration(us.expect(position)));
        for measure in Measure::ALL {
            let rate = match measure {
                Measure::Stale => rates.stale.percent().expect("reads are answered"),
                Measure::Lane(lane) => rates.lanes[lane].percent().expect("reads test it"),
            };
            let drawing = chart.draw(&cache, measure);
            let (area, words) = &drawing.points[index];
            let end = format!(". A write waits {write}, and a read {read}.");
            assert!(
                words.contains(&format!(": {rate}")) && words.ends_with(&end),
                "{words}"
            );
            let seen = if words.contains("guaranteed") {
                "✓"
            } else {
                &rate
            };
            let is_drawn = drawing.shapes.iter().any(|shape| {
                matches!(&shape.form, Form::Text(at, .., text) if area.contains(*at) && text == seen)
            });
            assert!(is_drawn, "{seen} at {position}");
        }
    }
}

#[test]
fn over_w_and_r_a_charts_numbers_are_those_of_the_lanes() {
    let positions = ["w=2&r=1", "w=2&r=2", "w=1&r=1", "w=1&r=2"];
    let rest = "mode=leaderless&n=2";
    assert_as_lanes(&format!("{rest}&w=1&r=2"), rest, &positions, 3);
}

#[test]
#[ignore = "slow"]
fn so_they_are_against_the_lag_and_under_a_fault() {
    let positions = [
        "lag=5", "lag=40", "lag=120", "lag=400", "lag=800", "lag=2000",
    ];
    let rest = "mode=async&fault=follower-down";
    assert_as_lanes(&format!("{rest}&lag=400"), rest, &positions, 3);
}
