//! Turns: which part of the page is drawn when, while time runs.
//!
//! Not all parts are drawn at each turn. On a slow machine, drawing may still take long, and sometimes there are more
//! messages than anyone can follow. Then several turns are drawn together. The page changes less often, and can react
//! to taps and keys in between. Moving messages wait only for a [change of the stage](super::stage_changes), which is drawn
//! at once.

use std::cell::{Cell, RefCell};
use std::ops::Range;
use std::rc::{Rc, Weak};

/// The time between two turns, in milliseconds: nine frames on most screens.
pub const TURN_MS: f64 = 150.0;
/// The share of its time that the page's thread may spend on drawing.
const SHARE: f64 = 0.1;
/// The most turns that are drawn together. It keeps slow frames below three a second, of the sixty that most screens
/// show.
const TOGETHER_MAX: u32 = 3;
/// With more messages than this, people can't follow single ones any more.
const CROWD: usize = 64;
/// The weight of the newest drawing in the average time that drawing takes.
const NEWEST: f64 = 0.25;

/// The parts of the page that show the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The stage.
    Stage,
    /// The player below it.
    Player,
    /// The diagram.
    Diagram,
    /// What people see, and other parts that are read rather than watched. They are drawn less often, since nobody can
    /// read as fast as the stage is drawn. When a promise breaks, time stops and everything is drawn at once.
    Read,
    /// The verdicts on the promises.
    Promises,
    /// The measurements.
    Measured,
    /// The sentence above the stage.
    Said,
    /// What screen readers say. While somebody scrubs, this waits until they stop.
    Told,
}

impl Part {
    /// Whether a part is drawn at a turn. Parts that people watch are drawn at every turn. Parts that people read are
    /// drawn less often, and not all at the same turn.
    fn has(self, turn: u32) -> bool {
        let (every, first) = match self {
            Part::Stage | Part::Player | Part::Diagram => (1, 0),
            Part::Said => (2, 0),
            Part::Read => (2, 1),
            // These two are read together: the promises show what is at risk, and the measurements how much.
            Part::Promises | Part::Measured => (8, 1),
            Part::Told => (8, 5),
        };
        turn % every == first
    }
}

/// Draws a part of the page when it has its turn.
pub struct Drawer {
    part: Part,
    draw: Box<dyn Fn()>,
}

impl Drawer {
    fn has(&self, turns: &Range<u32>) -> bool {
        turns.clone().any(|turn| self.part.has(turn))
    }
}

/// The turns of one page.
#[derive(Default)]
pub struct Turns {
    drawers: RefCell<Vec<Weak<Drawer>>>,
    /// How many turns there were, and how many of them were drawn.
    passed: Cell<u32>,
    drawn: Cell<u32>,
    /// How long drawing has taken lately, in milliseconds.
    takes_ms: Cell<f64>,
}

impl Turns {
    /// Calls `draw` whenever a part has its turn, until the returned drawer is dropped.
    pub fn on(&self, part: Part, draw: Box<dyn Fn()>) -> Rc<Drawer> {
        let drawer = Rc::new(Drawer { part, draw });
        let mut drawers = self.drawers.borrow_mut();
        drawers.retain(|drawer| drawer.strong_count() > 0);
        drawers.push(Rc::downgrade(&drawer));
        drawer
    }

    /// Counts the next turn, with this many messages on the wire. Returns whether it is time to draw.
    pub fn pass(&self, on_the_wire: usize) -> bool {
        self.passed.set(self.passed.get() + 1);
        self.waiting().len() as u32 >= self.together(on_the_wire)
    }

    fn together(&self, on_the_wire: usize) -> u32 {
        let affordable = (self.takes_ms.get() / (SHARE * TURN_MS)).ceil();
        match on_the_wire > CROWD {
            true => TOGETHER_MAX,
            false => (affordable as u32).clamp(1, TOGETHER_MAX),
        }
    }

    /// The turns that have passed and are not drawn yet. The caller has to draw them.
    pub fn take(&self) -> Range<u32> {
        let waiting = self.waiting();
        self.drawn.set(waiting.end);
        waiting
    }

    fn waiting(&self) -> Range<u32> {
        self.drawn.get()..self.passed.get()
    }

    /// Draws every part that is due at one of these turns. If the stage has changed, its sentence is due too.
    pub fn draw(&self, turns: &Range<u32>, has_changed: bool) {
        let drawers = self.drawers.borrow().clone();
        for drawer in drawers.iter().filter_map(Weak::upgrade) {
            if drawer.has(turns) || has_changed && drawer.part == Part::Said {
                (drawer.draw)();
            }
        }
    }

    /// Notes how long the page's thread has taken to draw, in milliseconds.
    pub fn note(&self, took_ms: f64) {
        let before_ms = self.takes_ms.get();
        self.takes_ms
            .set(before_ms + NEWEST * (took_ms - before_ms));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_part_is_drawn_at_its_own_turns() {
        let parts = [
            Part::Stage,
            Part::Said,
            Part::Read,
            Part::Promises,
            Part::Told,
        ];
        let drawn = parts.map(|part| (0..16).filter(|turn| part.has(*turn)).count());
        assert_eq!(drawn, [16, 8, 8, 2, 2]);
        let read_at_once =
            (0..16).filter(|turn| Part::Promises.has(*turn) && Part::Told.has(*turn));
        assert_eq!(read_at_once.count(), 0);
    }

    #[test]
    fn a_drawer_is_called_at_its_turns_until_it_is_dropped() {
        let turns = Turns::default();
        let calls = Rc::new(Cell::new(0));
        let counted = calls.clone();
        let drawer = turns.on(Part::Said, Box::new(move || counted.set(counted.get() + 1)));
        for turn in 0..4 {
            turns.draw(&(turn..turn + 1), false);
        }
        assert_eq!(calls.get(), 2);
        turns.draw(&(1..2), true);
        assert_eq!(calls.get(), 3);
        drop(drawer);
        turns.draw(&(0..4), false);
        assert_eq!(calls.get(), 3);
    }

    /// How many turns pass before they are drawn.
    fn until_drawn(turns: &Turns, on_the_wire: usize) -> usize {
        let passed = (1..).find(|_| turns.pass(on_the_wire));
        assert_eq!(turns.take().len(), passed.unwrap());
        passed.unwrap()
    }

    #[test]
    fn turns_are_drawn_together_if_drawing_takes_long_or_many_messages_are_on_the_wire() {
        let turns = Turns::default();
        assert_eq!(until_drawn(&turns, 0), 1);
        assert_eq!(until_drawn(&turns, CROWD + 1), 3);
        for _ in 0..20 {
            turns.note(2.0 * SHARE * TURN_MS - 1.0);
        }
        assert_eq!(until_drawn(&turns, 0), 2);
        for _ in 0..20 {
            turns.note(1000.0);
        }
        assert_eq!(until_drawn(&turns, 0), 3);
    }
}
