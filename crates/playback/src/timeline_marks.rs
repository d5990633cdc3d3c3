//! The icons along the timeline: violations, faults, new leaders, forks, and the point at which two compared runs diverge.
//!
//! A [`Marker`] is a notable event of one run, found by `scene`. A [`Mark`] is an icon, positioned on the shared timeline.

use narration::Divergence;
use narration::quantity::timestamp;
use replication::primitives::time::SimTime;
use scene::timeline::{Marker, MarkerKind};
use text::language::sentences;
use text::tr;

use crate::simulation::Simulation;

/// The icon of a [`Mark`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum MarkShape {
    /// A triangle, for a violation of a promise (a consistency guarantee).
    Violation,
    /// A small crown, for a new leader.
    Leader,
    /// A bar, for any other notable event, such as a fault.
    Fault,
    /// A forking line, for the point at which the user branched the run.
    Fork,
    /// A larger fork, for the point at which two compared runs diverge.
    Divergence,
}

impl MarkShape {
    /// The icon's CSS class, and its outline as an SVG path.
    pub fn class_and_path(self) -> (&'static str, &'static str) {
        match self {
            MarkShape::Violation => ("violation", "M0 9l-5 -10h10z"),
            MarkShape::Leader => ("leader", "M-5 16v-7l3 3l2 -4l2 4l3 -3v7z"),
            MarkShape::Fault => ("intervention", "M1 16h-2v-7h2z"),
            MarkShape::Fork => ("fork", "M0 17v-4l-4 -5M0 13l4 -5"),
            MarkShape::Divergence => ("parting", "M0 17v-9l-6 -7M0 8l6 -7"),
        }
    }

    /// The icon's tap target as an SVG path. A violation's target lies above a fault's, because both may be at the same time.
    pub fn hit_area_path(self) -> &'static str {
        match self {
            MarkShape::Violation | MarkShape::Divergence => "M-7 -5h14v14h-14z",
            MarkShape::Leader | MarkShape::Fault | MarkShape::Fork => "M-6 9h12v8h-12z",
        }
    }
}

/// An icon on the timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The cursor (playback) position of the marked event, in simulated microseconds.
    pub at_us: u64,
    /// Whether the event belongs to the second of two compared runs, whose marks are drawn below the timeline.
    pub is_second_run: bool,
    /// The icon.
    pub shape: MarkShape,
    /// The description of the event.
    pub label: String,
}

/// The marks of the run, and of the second run if two are compared. `forks` has the time and name of each branch, and is
/// used only for a single run.
///
/// Unless `shows_all_violations` is set, promises that the story is not about get no marks, because nothing would explain them.
pub fn marks(
    simulation: &Simulation,
    forks: Vec<(SimTime, &str)>,
    shows_all_violations: bool,
) -> Vec<Mark> {
    let mut marks = Vec::new();
    for (index, markers) in simulation.markers().iter().enumerate() {
        let is_second_run = index > 0;
        for marker in markers.iter() {
            if shows_all_violations || is_relevant(simulation, marker) {
                marks.push(mark_for(simulation, marker, is_second_run));
            }
        }
    }
    if let Some(Divergence::Diverged {
        at_us,
        description: label,
    }) = simulation.divergence()
    {
        marks.push(Mark {
            at_us,
            is_second_run: false,
            shape: MarkShape::Divergence,
            label,
        });
    }
    if !simulation.has_second_run() {
        marks.extend(forks.into_iter().map(|(at, name)| Mark {
            at_us: at.0,
            is_second_run: false,
            shape: MarkShape::Fork,
            label: tr!("{moment}: {name}", moment = timestamp(at.0)),
        }));
    }
    marks
}

/// False only for a violation of a promise that the first run is not about.
fn is_relevant(simulation: &Simulation, marker: &Marker) -> bool {
    match marker.kind {
        MarkerKind::Violation(promise) => {
            simulation.with_run(|run, _| run_index::is_relevant(run, promise))
        }
        _ => true,
    }
}

fn mark_for(simulation: &Simulation, marker: &Marker, is_second_run: bool) -> Mark {
    let side = if is_second_run {
        tr!(context: "which of two runs", "Right:")
    } else if simulation.has_second_run() {
        tr!(context: "which of two runs", "Left:")
    } else {
        ""
    };
    let at_us = if is_second_run {
        simulation.to_cursor_time(SimTime(marker.at_us)).0
    } else {
        marker.at_us
    };
    Mark {
        at_us,
        is_second_run,
        shape: match marker.kind {
            MarkerKind::Violation(_) => MarkShape::Violation,
            MarkerKind::Promotion => MarkShape::Leader,
            _ => MarkShape::Fault,
        },
        label: sentences(&[side, &marker.description]),
    }
}

#[cfg(test)]
mod tests {
    use replication::run;
    use test_support::shipped;

    use super::*;

    #[test]
    fn violations_that_the_story_is_not_about_have_no_marks_by_default() {
        let scenario = shipped::one("five-budgets");
        let simulation = Simulation::new(run::open(scenario.clone(), scenario.seed));
        simulation.simulate_to_end();
        let violation_marks = |all| {
            let marks = marks(&simulation, Vec::new(), all).into_iter();
            marks
                .filter(|mark| mark.shape == MarkShape::Violation)
                .count()
        };
        assert!(0 < violation_marks(false) && violation_marks(false) < violation_marks(true));
    }

    #[test]
    fn with_two_runs_each_mark_names_its_side() {
        let scenario = shipped::one("double-transfer");
        let open = |seed| {
            let simulation = Simulation::new(run::open(scenario.clone(), seed));
            simulation.simulate_to_end();
            simulation
        };
        let first = open(scenario.seed);
        let second = open(scenario.seed + 1);
        let alone = marks(&first, Vec::new(), true);
        assert!(alone.iter().any(|mark| mark.shape == MarkShape::Violation));
        first.set_second_run(Some(&second));
        let both = marks(&first, Vec::new(), true);
        assert!(both.len() > alone.len());
        assert_eq!(both[0].label, format!("Left: {}", alone[0].label));
        assert!(
            both.iter()
                .all(|mark| mark.is_second_run == mark.label.starts_with("Right: "))
        );
    }
}
