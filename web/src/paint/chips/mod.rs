//! Animates the messages on the stage (the picture of a run), outside Yew's virtual DOM. Live traffic has its own painter.
//!
//! A *chip* is the small badge that represents a message on its way. A [`Flight`] is the scene's description of a chip:
//! its appearance, its curve and its timing. A cross marks where a message was lost.
//!
//! While playback is paused, chips are SVG, which is sharp at any size and can be exported. While it runs, a worker
//! draws them on a canvas, so the main thread only sends their trajectories at each *tick*, a few times a second (see ADR 10).
//! Without a worker, the SVG is moved in every frame.

mod svg;

use std::rc::Rc;

use playback::paint_plan::{PaintPlan, SpriteId};
use replication::primitives::ordered::{SortedMap, sort_by_key};
use replication::promise::Violation;
use replication::run::Run;
use replication::trace::Seq;
use scene::shapes::geometry::Point;
use scene::stage::messages::{FLIGHTS_MAX, flights_version};
use scene::{Flight, LossMark, SceneIndex, Stage, UpcomingMessages};
use web_sys::{HtmlCanvasElement, SvggElement};

use crate::app::player::{NextPaint, Pace};

use super::worker_canvas::{Viewport, WorkerCanvas};
use svg::{SvgGroup, SvgLayer};

/// The fixed progress of every chip if the user prefers reduced motion.
const REDUCED_MOTION_PROGRESS: f64 = 0.5;
/// How far outside a chip a click or tap still hits it.
const HIT_MARGIN_PX: f64 = 8.0;
/// The highest value of [`Flight::z_order`].
const Z_INDEX_MAX: u8 = 3;

/// Paints the chips and crosses of one stage.
pub struct ChipPainter {
    /// The stage's layout. Positions do not change with time, so this may be from an earlier tick.
    pub stage: Rc<Stage>,
    /// The stage's size, pixel ratio and colour scheme.
    pub viewport: Viewport,
    /// The violation whose messages are highlighted.
    pub highlighted: Option<Violation>,
    /// Whether chips stay halfway along their curves instead of moving.
    pub reduced_motion: bool,
    svg: SvgLayer,
    canvas: WorkerCanvas,
    /// Mirrors the worker's caches, and collects what it gets next.
    plan: PaintPlan,
    /// The messages in flight at the cursor (the position of playback), keyed by the trace record that sent them.
    chips: SortedMap<Seq, Chip>,
    /// The messages that will be sent before the next tick. The worker gets them in advance.
    upcoming: SortedMap<Seq, Chip>,
    crosses: SortedMap<Seq, SvgGroup>,
    /// The value of `flights_version` at the last rebuild. It changes when a message is dropped or delayed.
    appearance_version: usize,
    /// How the cursor advances. `None` while playback is paused.
    pace: Option<Pace>,
}

/// A message on the stage, and its resources in the two renderers.
struct Chip {
    flight: Flight,
    /// The fraction of its curve that the message has covered, from 0 to 1.
    progress: f64,
    /// `None` while only the canvas shows the chip.
    group: Option<SvgGroup>,
    /// `None` until the chip is first sent to the worker.
    sprite: Option<SpriteId>,
}

impl ChipPainter {
    /// Creates a painter for an empty SVG group and the canvas that covers it.
    pub fn new(layer: SvggElement, canvas: HtmlCanvasElement) -> Option<Self> {
        Some(ChipPainter {
            stage: Rc::default(),
            viewport: Viewport::default(),
            highlighted: None,
            reduced_motion: false,
            svg: SvgLayer::new(layer)?,
            canvas: WorkerCanvas::new(canvas),
            plan: PaintPlan::default(),
            chips: SortedMap::default(),
            upcoming: SortedMap::default(),
            crosses: SortedMap::default(),
            appearance_version: 0,
            pace: None,
        })
    }

    /// Paints the messages at the run's cursor, reusing the chips of the previous call where possible.
    /// `pace` is `None` while playback is paused. Returns when the next call is due while playback runs.
    pub fn paint(&mut self, run: &dyn Run, index: &SceneIndex, pace: Option<Pace>) -> NextPaint {
        self.pace = pace;
        let in_flight = run.in_flight();
        // Above `FLIGHTS_MAX`, the scene has to choose which messages to show.
        if in_flight.len() > FLIGHTS_MAX || self.appearance_version != flights_version(index) {
            self.rebuild_chips(run, index);
        } else {
            self.update_chips(run, index, in_flight);
            self.draw_all(run, index);
        }
        if self.shows_svg_chips() {
            NextPaint::Frame
        } else {
            NextPaint::Tick
        }
    }

    /// Recomputes and paints every chip. Call this after the run or a public field has changed.
    pub fn rebuild_chips(&mut self, run: &dyn Run, index: &SceneIndex) {
        if self.canvas.set_viewport(self.viewport) {
            self.canvas
                .keep_styles(self.plan.clear_styles_and_sprites());
        }
        self.appearance_version = flights_version(index);
        let flights = scene::flights(run, index, &self.stage, self.highlighted.as_ref());
        let mut shown: Vec<Seq> = flights.iter().map(|flight| flight.seq).collect();
        // Sorts by `seq`. This sort needs a pair as its key, hence the 0. Reusing it keeps another sort out of the WebAssembly.
        sort_by_key(&mut shown, |seq| (0, seq.0.into()));
        self.retain_chips(&shown);
        self.upsert_chips(flights);
        self.upcoming = SortedMap::default();
        self.draw_all(run, index);
    }

    /// Hit test: the message whose chip is nearest to `point`, among those within [`HIT_MARGIN_PX`] of it.
    pub fn message_at(&self, point: Point) -> Option<Seq> {
        let hits = self.chips.iter().filter_map(|(seq, chip)| {
            let centre = chip.position();
            let dx = point.x - centre.x;
            let dy = point.y - centre.y;
            let is_hit = dx.abs() <= chip.flight.half_width + HIT_MARGIN_PX
                && dy.abs() <= chip.flight.half_height + HIT_MARGIN_PX;
            let distance = dx.hypot(dy);
            is_hit.then_some((seq, distance))
        });
        let nearest = hits.min_by(|(_, a), (_, b)| a.total_cmp(b));
        nearest.map(|(seq, _)| seq)
    }

    /// Removes the chips of messages that have ended, and adds chips for newly sent ones.
    fn update_chips(&mut self, run: &dyn Run, index: &SceneIndex, mut in_flight: Vec<Seq>) {
        self.retain_chips(&in_flight);
        in_flight.retain(|seq| !self.chips.contains(*seq));
        let missing = transfer_chips(in_flight, &mut self.upcoming, &mut self.chips);
        if !missing.is_empty() {
            let highlighted = self.highlighted.as_ref();
            let flights = scene::flights_of(run, index, &missing, &self.stage, highlighted);
            self.upsert_chips(flights);
        }
    }

    /// Removes every chip whose message is not in `sorted`.
    fn retain_chips(&mut self, sorted: &[Seq]) {
        let all = self.chips.iter().map(|(seq, _)| seq);
        let stale: Vec<Seq> = all
            .filter(|seq| sorted.binary_search(seq).is_err())
            .collect();
        for seq in stale {
            self.remove_chip(seq);
        }
    }

    /// Adds a chip for each flight, or replaces the existing chip if its flight differs.
    fn upsert_chips(&mut self, flights: Vec<Flight>) {
        for flight in flights {
            let seq = flight.seq;
            if self.chips.get(seq).is_none_or(|chip| chip.flight != flight) {
                self.remove_chip(seq);
                self.chips.insert(seq, Chip::new(flight));
            }
        }
    }

    fn remove_chip(&mut self, seq: Seq) {
        if let Some(group) = self.chips.remove(seq).and_then(|chip| chip.group) {
            self.svg.release(group);
        }
    }

    /// Draws the chips and crosses at their positions for the run's cursor.
    fn draw_all(&mut self, run: &dyn Run, index: &SceneIndex) {
        let losses = scene::loss_marks(run, index, &self.stage);
        let now_us = run.now().0 as f64;
        for chip in self.chips.values_mut() {
            chip.progress = if self.reduced_motion {
                REDUCED_MOTION_PROGRESS
            } else {
                chip.flight.trip.progress_at(now_us)
            };
        }
        if let Some(pace) = self.pace
            && !self.reduced_motion
            && self.canvas.ensure_ready()
        {
            self.canvas.cancel_clear();
            self.render_on_canvas(run, index, pace);
        } else if !self.canvas.is_blank() {
            // The canvas keeps showing the stopped chips until the SVG has appeared, so that they don't flicker.
            self.render_on_canvas(run, index, Pace::paused(run.now()));
            self.canvas.schedule_clear();
        }
        if self.shows_svg_chips() {
            self.render_svg_chips();
        } else {
            self.release_svg_chips();
        }
        self.render_crosses(losses);
        self.svg.detach_released();
    }

    /// Whether the chips need SVG elements, because the canvas has not taken over.
    fn shows_svg_chips(&self) -> bool {
        !self.canvas.has_taken_over()
    }

    /// Sends the worker every trajectory up to `pace.until`, including those of messages that are not yet sent.
    fn render_on_canvas(&mut self, run: &dyn Run, index: &SceneIndex, pace: Pace) {
        let now_us = run.now().0;
        let UpcomingMessages { sent, ended: ends } =
            scene::upcoming_messages(run, index, pace.until);
        self.update_upcoming(run, index, sent);
        let radius = self.stage.chip_radius;
        let plan = &mut self.plan;
        for z_index in 0..=Z_INDEX_MAX {
            let chips = self.chips.values_mut().chain(self.upcoming.values_mut());
            for chip in chips.filter(|chip| chip.flight.z_order() == z_index) {
                let flight = &chip.flight;
                if !chip.sprite.is_some_and(|sprite| plan.is_valid(sprite)) {
                    let read_styles = || self.svg.computed_styles(flight, radius);
                    chip.sprite = plan.sprite_for(flight, radius, read_styles);
                }
                let Some(sprite) = chip.sprite else { continue };
                let end = ends.iter().find(|(seq, _)| *seq == flight.seq);
                plan.push_trajectory(sprite, flight, now_us, end.map(|(_, at_us)| *at_us));
            }
        }
        self.canvas.send_plan(&plan.take_update(now_us, pace));
        if plan.has_too_many_sprites() {
            self.canvas.keep_styles(plan.clear_sprites());
        }
    }

    /// Replaces the upcoming chips with those of `messages`, reusing the ones that exist.
    fn update_upcoming(&mut self, run: &dyn Run, index: &SceneIndex, messages: Vec<Seq>) {
        let mut upcoming = SortedMap::default();
        let missing = transfer_chips(messages, &mut self.upcoming, &mut upcoming);
        let highlighted = self.highlighted.as_ref();
        for flight in scene::flights_of(run, index, &missing, &self.stage, highlighted) {
            upcoming.insert(flight.seq, Chip::new(flight));
        }
        self.upcoming = upcoming;
    }

    fn render_svg_chips(&mut self) {
        for chip in self.chips.values_mut() {
            if chip.group.is_none() {
                chip.group = self.svg.add_chip(&chip.flight, self.stage.chip_radius);
            }
            let position = chip.position();
            if let Some(group) = &mut chip.group {
                group.move_to(position);
                group.set_trail(&chip.flight.trail(chip.progress));
            }
        }
    }

    fn release_svg_chips(&mut self) {
        for chip in self.chips.values_mut() {
            if let Some(group) = chip.group.take() {
                self.svg.release(group);
            }
        }
    }

    /// Shows one cross for each lost message, and removes all other crosses.
    fn render_crosses(&mut self, losses: Vec<LossMark>) {
        let is_stale = |seq: &Seq| !losses.iter().any(|loss| loss.seq == *seq);
        let all = self.crosses.iter().map(|(seq, _)| seq);
        let stale: Vec<Seq> = all.filter(is_stale).collect();
        for seq in stale {
            if let Some(cross) = self.crosses.remove(seq) {
                self.svg.release(cross);
            }
        }
        for loss in losses {
            if let Some(cross) = self.crosses.get_mut(loss.seq) {
                cross.move_to(loss.at);
            } else if let Some(cross) = self.svg.add_cross(&loss, self.stage.chip_radius) {
                self.crosses.insert(loss.seq, cross);
            }
        }
    }
}

impl Chip {
    fn new(flight: Flight) -> Self {
        Chip {
            flight,
            progress: 0.0,
            group: None,
            sprite: None,
        }
    }

    fn position(&self) -> Point {
        self.flight.curve.at(self.progress)
    }
}

/// Moves the chips of `messages` from one map to the other. Returns the messages that had no chip in `from`.
fn transfer_chips(
    mut messages: Vec<Seq>,
    from: &mut SortedMap<Seq, Chip>,
    to: &mut SortedMap<Seq, Chip>,
) -> Vec<Seq> {
    messages.retain(|seq| {
        let Some(chip) = from.remove(*seq) else {
            return true;
        };
        to.insert(*seq, chip);
        false
    });
    messages
}
