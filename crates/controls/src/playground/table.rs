//! All modes in all situations. Each cell is a run.

use scene::quantity::listed;
use text::tr;

use super::{Mode, ModeResult, Parameter, Playground, SITUATIONS};

/// The results with the visitor's sliders and extras.
#[derive(Clone, Debug, PartialEq)]
pub struct ModeTable {
    /// By mode and situation, in the order of [`Mode::ALL`] and [`SITUATIONS`].
    pub cells: [[Option<ModeResult>; SITUATIONS.len()]; Mode::ALL.len()],
    /// What the table shows.
    pub headline: String,
    /// If two modes give the same: when they differ.
    pub twins: Option<String>,
}

impl ModeTable {
    /// Makes the thirty runs.
    pub fn of(playground: &Playground) -> Self {
        let cells = Mode::ALL
            .map(|mode| SITUATIONS.map(|scene| playground.in_scene(scene).in_mode(mode).result()));
        let wins = |mode: &Mode| {
            cells[*mode as usize]
                .iter()
                .all(|cell| cell.is_some_and(ModeResult::is_good))
        };
        let winners = Vec::from_iter(Mode::ALL.into_iter().filter(wins).map(Mode::name));
        let headline = if winners.is_empty() {
            tr!("No mode wins in every situation.").to_owned()
        } else {
            tr!(
                "With these settings, all goes well in {modes}.",
                modes = listed(&winners)
            )
        };
        let pairs = Mode::ALL.into_iter().flat_map(|other| {
            Mode::ALL[..other as usize]
                .iter()
                .map(move |one| [*one, other])
        });
        let twins = pairs
            .filter(|[one, other]| cells[*one as usize] == cells[*other as usize])
            .find_map(|modes| difference(playground, modes));
        ModeTable {
            cells,
            headline,
            twins,
        }
    }
}

/// The next number of copies with which two modes wait for different numbers.
fn difference(playground: &Playground, modes: [Mode; 2]) -> Option<String> {
    let (setup, [one, other]) = (playground.setup, modes.map(Mode::name));
    (setup.n..=setup.slider_range(Parameter::Copies)[2]).find_map(|n| {
        let [first, second] = modes.map(|mode| setup.in_mode(mode).with_slider(Parameter::Copies, n).w);
        (first != second).then(|| tr!("{one} and {other} give the same here. With {n} copies, {one} waits for {first}, and {other} for {second}."))
    })
}
