//! The marks above the scrubber: broken promises, faults, new leaders, forks, and the moment at which two runs diverge.

use std::rc::Rc;

use replication::primitives::time::SimTime;
use scene::Course;
use scene::quantity::moment;
use scene::timeline::{Marker, MarkerKind};
use text::language::sentences;
use text::tr;

use crate::simulation::Simulation;

/// The shapes of marks.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum MarkShape {
    /// A triangle, for a broken promise.
    Broken,
    /// A small crown, for a new leader.
    Leader,
    /// A bar, for any other important event, such as a fault.
    Fault,
    /// A line that forks, for a branch of the run.
    Fork,
    /// A larger fork, for the moment at which two runs diverge.
    Parting,
}

impl MarkShape {
    /// Its class, and its outline as an SVG path.
    pub fn drawn(self) -> (&'static str, &'static str) {
        match self {
            MarkShape::Broken => ("violation", "M0 9l-5 -10h10z"),
            MarkShape::Leader => ("leader", "M-5 16v-7l3 3l2 -4l2 4l3 -3v7z"),
            MarkShape::Fault => ("intervention", "M1 16h-2v-7h2z"),
            MarkShape::Fork => ("fork", "M0 17v-4l-4 -5M0 13l4 -5"),
            MarkShape::Parting => ("parting", "M0 17v-9l-6 -7M0 8l6 -7"),
        }
    }

    /// The area that reacts to taps, which is larger than the outline. Broken promises are above the others, because
    /// both may be at the same moment.
    pub fn hit(self) -> &'static str {
        match self {
            MarkShape::Broken | MarkShape::Parting => "M-7 -5h14v14h-14z",
            MarkShape::Leader | MarkShape::Fault | MarkShape::Fork => "M-6 9h12v8h-12z",
        }
    }
}

/// A mark.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The place of the cursor at its moment, in microseconds.
    pub at_us: u64,
    /// Whether it belongs to the right one of two runs. Then it is below the line.
    pub below: bool,
    /// Its shape.
    pub shape: MarkShape,
    /// Its text.
    pub words: String,
}

/// All marks of the watched runs. A single run also has marks for its forks. Without `all`, broken promises that the
/// story is not about have no mark, because nothing would explain them.
pub fn marks(simulation: &Simulation, forks: Vec<(SimTime, &str)>, all: bool) -> Vec<Mark> {
    let above = |shape, at_us, words| Mark {
        at_us,
        below: false,
        shape,
        words,
    };
    let is_pair = simulation.is_pair();
    let of_run = |(place, markers): (usize, &Rc<[Marker]>)| {
        let side = match (is_pair, place) {
            (false, _) => "",
            (true, 0) => tr!(context: "which of two runs", "Left:"),
            (true, _) => tr!(context: "which of two runs", "Right:"),
        };
        let mark = |marker: &Marker| Mark {
            at_us: match place {
                0 => marker.at_us,
                _ => simulation.cursor(SimTime(marker.at_us)).0,
            },
            below: place > 0,
            shape: match marker.kind {
                MarkerKind::Violation(_) => MarkShape::Broken,
                MarkerKind::Promotion => MarkShape::Leader,
                _ => MarkShape::Fault,
            },
            words: sentences(&[side, &marker.words]),
        };
        let is_told = |marker: &&Marker| match marker.kind {
            MarkerKind::Violation(promise) => {
                all || simulation.with(|run, _| scene::is_about(run, promise))
            }
            _ => true,
        };
        markers.iter().filter(is_told).map(mark).collect::<Vec<_>>()
    };
    let mut marks: Vec<Mark> = simulation
        .markers()
        .iter()
        .enumerate()
        .flat_map(of_run)
        .collect();
    if let Some(Course::Parted { at_us, words }) = simulation.course() {
        marks.push(above(MarkShape::Parting, at_us, words));
    }
    if !is_pair {
        let forks = forks.into_iter();
        marks.extend(forks.map(|(at, name)| {
            above(
                MarkShape::Fork,
                at.0,
                tr!("{moment}: {name}", moment = moment(at.0)),
            )
        }));
    }
    marks
}

#[cfg(test)]
mod tests {
    use replication::run;
    use trials::shipped;

    use super::*;

    #[test]
    fn a_promise_that_the_story_is_not_about_has_no_mark_for_a_first_visitor() {
        let scenario = shipped::one("five-budgets");
        let simulation = Simulation::of(run::open(scenario.clone(), scenario.seed));
        simulation.look_ahead(&|| 0.0);
        let broken = |all| {
            let marks = marks(&simulation, Vec::new(), all).into_iter();
            marks.filter(|mark| mark.shape == MarkShape::Broken).count()
        };
        assert!(0 < broken(false) && broken(false) < broken(true));
    }

    #[test]
    fn of_two_runs_each_mark_says_of_which_it_is() {
        let scenario = shipped::one("double-transfer");
        let open = |seed| {
            let simulation = Simulation::of(run::open(scenario.clone(), seed));
            simulation.look_ahead(&|| 0.0);
            simulation
        };
        let (one, other) = (open(scenario.seed), open(scenario.seed + 1));
        let alone = marks(&one, Vec::new(), true);
        assert!(alone.iter().any(|mark| mark.shape == MarkShape::Broken));
        one.put_beside(Some(&other));
        let both = marks(&one, Vec::new(), true);
        assert!(both.len() > alone.len());
        assert_eq!(both[0].words, format!("Left: {}", alone[0].words));
        assert!(
            both.iter()
                .all(|mark| mark.below == mark.words.starts_with("Right: "))
        );
    }
}
