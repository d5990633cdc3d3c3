//! Draws everything that moves, chips and crosses, outside the virtual DOM.
//!
//! Yew draws the things that do not move. The scene computes where the moving ones are. While time stands still, they
//! are SVG like the rest: sharp at any size, and readable for other programs. While time runs, a worker draws them on a
//! canvas. At each turn it gets all movements, and continues them by itself until the next turn or the next change of
//! the stage. So they take almost none of the time of the page's thread. If there can be no worker, the SVG is moved in
//! each frame.

mod canvas;
pub mod picture;
mod shape;
mod shape_list;
mod svg;
pub mod traffic;

use std::rc::Rc;

use replication::primitives::ordered::{Ordered, sort_by_key};
use replication::promise::AnyViolation;
use replication::run::Run;
use replication::trace::Seq;
use scene::messages::{FLIGHTS_MAX, looks_version};
use scene::picture::geometry::Point;
use scene::{Flight, LossMark, SceneIndex, Soon, Stage};
use web_sys::{HtmlCanvasElement, SvggElement};

use crate::app::player::{Again, Pace};
use canvas::Canvas;
pub use canvas::Surroundings;
pub use playback::paint_plan::number;
pub use shape::shapes;
use svg::{Drawn, Layer};

/// Where chips are on their way if the visitor prefers reduced motion.
const STILL_AT: f64 = 0.5;
/// How far from a chip a tap still counts, in pixels.
const TAP: f64 = 8.0;
/// The SVG keeps moving for this many frames after the canvas was first drawn on, because the canvas becomes visible a
/// little later.
const OVERLAP: u32 = 4;

/// Draws the messages of one stage.
pub struct Painter {
    layer: Layer,
    canvas: Canvas,
    chips: Ordered<Seq, Chip>,
    /// The messages that will be sent before the next turn. The canvas already has them.
    coming: Ordered<Seq, Chip>,
    crosses: Ordered<Seq, Drawn>,
    /// The value of [`looks_version`] when all messages were last drawn.
    looks_version: usize,
    /// How the cursor moves, if time runs.
    pace: Option<Pace>,
    /// For how many frames the canvas has been in use.
    drawn: u32,
    /// The stage, for the places on it. Places do not move, so an older stage will do.
    pub stage: Rc<Stage>,
    /// The surroundings of the canvas.
    pub around: Surroundings,
    /// The violation that is highlighted.
    pub focus: Option<AnyViolation>,
    /// Whether chips stay in the middle of their way instead of moving.
    pub still: bool,
}

/// One message on the stage.
struct Chip {
    flight: Flight,
    /// How much of its way it has covered.
    share: f64,
    /// Its SVG, if that is shown.
    drawn: Option<Drawn>,
    /// The canvas's number for its look, once that is known.
    look: Option<canvas::Look>,
}

impl Chip {
    fn of(flight: Flight) -> Self {
        Chip {
            flight,
            share: 0.0,
            drawn: None,
            look: None,
        }
    }
}

impl Painter {
    /// A painter of an empty layer, and of a canvas over it.
    pub fn new(layer: SvggElement, canvas: HtmlCanvasElement) -> Option<Self> {
        Some(Painter {
            layer: Layer::new(layer)?,
            canvas: Canvas::new(canvas),
            chips: Ordered::default(),
            coming: Ordered::default(),
            crosses: Ordered::default(),
            looks_version: 0,
            pace: None,
            drawn: 0,
            stage: Rc::default(),
            around: Surroundings::default(),
            focus: None,
            still: false,
        })
    }

    /// Draws all messages that are on the wire at the run's cursor.
    pub fn repaint(&mut self, run: &dyn Run, index: &SceneIndex) {
        self.canvas.put_into(self.around);
        self.looks_version = looks_version(index);
        let flights = scene::flights(run, index, &self.stage, self.focus.as_ref());
        let mut here: Vec<Seq> = flights.iter().map(|flight| flight.seq).collect();
        sort_by_key(&mut here, |seq| (0, seq.0.into()));
        self.keep(&here);
        self.take(flights);
        self.coming = Ordered::default();
        self.put(run, index);
    }

    /// The same, if the stage has not changed. Messages that were on the wire before keep their looks, and only new
    /// ones are added. If their looks may have changed, all are drawn again. `pace` says how the cursor moves. The
    /// result says when to call this again while time runs.
    pub fn paint(&mut self, run: &dyn Run, index: &SceneIndex, pace: Option<Pace>) -> Again {
        self.pace = pace;
        let here = run.in_flight();
        if here.len() > FLIGHTS_MAX || self.looks_version != looks_version(index) {
            self.repaint(run, index);
        } else {
            self.go_on(run, index, here);
        }
        match self.drawn > OVERLAP {
            true => Again::Turn,
            false => Again::Frame,
        }
    }

    fn go_on(&mut self, run: &dyn Run, index: &SceneIndex, here: Vec<Seq>) {
        self.keep(&here);
        let mut sent = here;
        sent.retain(|seq| !self.chips.contains(*seq));
        let sent = move_over(sent, &mut self.coming, &mut self.chips);
        if !sent.is_empty() {
            let focus = self.focus.as_ref();
            self.take(scene::flights_of(run, index, &sent, &self.stage, focus));
        }
        self.put(run, index);
    }

    /// The message whose chip is at a point of the stage, or near enough for a tap.
    pub fn at(&self, point: Point) -> Option<Seq> {
        let reached = self.chips.iter().filter_map(|(seq, chip)| {
            let (flight, place) = (&chip.flight, chip.flight.curve.at(chip.share));
            let away = (point.x - place.x, point.y - place.y);
            let within = |away: f64, half: f64| away.abs() <= half + TAP;
            let hit = within(away.0, flight.half_width) && within(away.1, flight.half_height);
            hit.then_some((seq, away.0.hypot(away.1)))
        });
        let nearest = reached.min_by(|(_, one), (_, other)| one.total_cmp(other));
        nearest.map(|(seq, _)| seq)
    }

    /// Removes all chips except these, which are sorted.
    fn keep(&mut self, here: &[Seq]) {
        let chips = self.chips.iter().map(|(seq, _)| seq);
        let gone: Vec<Seq> = chips
            .filter(|seq| here.binary_search(seq).is_err())
            .collect();
        for seq in gone {
            self.take_away(seq);
        }
    }

    /// Adds chips for these messages, unless the same chips are there already.
    fn take(&mut self, flights: Vec<Flight>) {
        for flight in flights {
            let seq = flight.seq;
            let chip = self.chips.get(seq);
            if chip.is_none_or(|chip| chip.flight != flight) {
                self.take_away(seq);
                self.chips.insert(seq, Chip::of(flight));
            }
        }
    }

    /// Draws everything at its place for the cursor.
    fn put(&mut self, run: &dyn Run, index: &SceneIndex) {
        let marks = scene::marks(run, index, &self.stage);
        let now_us = run.now().0 as f64;
        for chip in self.chips.values_mut() {
            chip.share = match self.still {
                true => STILL_AT,
                false => chip.flight.trip.share(now_us),
            };
        }
        let moves = self.pace.filter(|_| !self.still && self.canvas.is_ready());
        match moves {
            Some(pace) => {
                self.canvas.cancel_clearing();
                self.put_on_canvas(run, index, pace);
                let drawn = u32::from(self.canvas.is_drawn());
                self.drawn = self.drawn.saturating_add(drawn);
            }
            None => {
                self.drawn = 0;
                if !self.canvas.is_clear() {
                    self.put_on_canvas(run, index, Pace::at_rest(run.now()));
                    self.canvas.clear_soon();
                }
            }
        }
        self.put_in_svg(self.drawn <= OVERLAP);
        self.put_crosses(marks);
        self.layer.tidy();
    }

    /// Draws the chips on the canvas. This includes messages that will be sent before the next turn, and ends those
    /// that will be received.
    fn put_on_canvas(&mut self, run: &dyn Run, index: &SceneIndex, pace: Pace) {
        let now_us = run.now().0;
        let Soon { sent, over } = scene::soon(run, index, pace.until);
        let mut coming = Ordered::default();
        let sent = move_over(sent, &mut self.coming, &mut coming);
        for flight in scene::flights_of(run, index, &sent, &self.stage, self.focus.as_ref()) {
            coming.insert(flight.seq, Chip::of(flight));
        }
        self.coming = coming;
        let over_us = |flight: &Flight| {
            let mut over = over.iter();
            over.find_map(|(seq, at_us)| (*seq == flight.seq).then_some(*at_us))
        };
        let radius = self.stage.chip_radius;
        let (layer, canvas) = (&mut self.layer, &mut self.canvas);
        for level in 0..=3 {
            let chips = self.chips.values_mut().chain(self.coming.values_mut());
            for chip in chips.filter(|chip| chip.flight.layer() == level) {
                let known = chip.look.filter(|look| canvas.knows(*look));
                chip.look = known.or_else(|| canvas.look(&chip.flight, radius, layer));
                if let Some(look) = chip.look {
                    canvas.put(look, &chip.flight, now_us, over_us(&chip.flight));
                }
            }
        }
        self.canvas.draw(now_us, pace);
    }

    /// Shows the chips as SVG, or removes all of them.
    fn put_in_svg(&mut self, shown: bool) {
        let radius = self.stage.chip_radius;
        let layer = &mut self.layer;
        for chip in self.chips.values_mut() {
            match (shown, chip.drawn.take()) {
                (true, drawn) => {
                    chip.drawn = drawn.or_else(|| layer.chip(&chip.flight, radius));
                    if let Some(drawn) = &mut chip.drawn {
                        drawn.put(chip.flight.curve.at(chip.share));
                        drawn.trail(&chip.flight.trail(chip.share));
                    }
                }
                (false, Some(drawn)) => layer.spare(drawn),
                (false, None) => {}
            }
        }
    }

    fn put_crosses(&mut self, marks: Vec<LossMark>) {
        let is_here = |seq: Seq| marks.iter().any(|mark| mark.seq == seq);
        let crosses = self.crosses.iter().map(|(seq, _)| seq);
        let gone: Vec<Seq> = crosses.filter(|seq| !is_here(*seq)).collect();
        for seq in gone {
            if let Some(cross) = self.crosses.remove(seq) {
                self.layer.spare(cross);
            }
        }
        for mark in marks {
            match self.crosses.get_mut(mark.seq) {
                Some(cross) => cross.put(mark.at),
                None => {
                    if let Some(cross) = self.layer.cross(&mark, self.stage.chip_radius) {
                        self.crosses.insert(mark.seq, cross);
                    }
                }
            }
        }
    }

    fn take_away(&mut self, seq: Seq) {
        if let Some(drawn) = self.chips.remove(seq).and_then(|chip| chip.drawn) {
            self.layer.spare(drawn);
        }
    }
}

/// Moves these chips from one map to the other. Returns the messages that have no chip in the first.
fn move_over(
    mut which: Vec<Seq>,
    from: &mut Ordered<Seq, Chip>,
    to: &mut Ordered<Seq, Chip>,
) -> Vec<Seq> {
    which.retain(|seq| match from.remove(*seq) {
        Some(chip) => {
            to.insert(*seq, chip);
            false
        }
        None => true,
    });
    which
}
