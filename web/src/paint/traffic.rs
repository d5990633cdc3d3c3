//! Paints live traffic. All its layers change in one call, so each frame is from one moment, however late it comes.
//!
//! In most frames, only transforms change: that of the past, which the browser's compositor moves, and those of a few chips.
//! The scene draws a new picture only when the last one has expired.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Scenario;
use scene::SceneIndex;
use scene::picture::geometry::Point;
use scene::stage::traffic::{Chip, Picture, Traffic, View};
use wasm_bindgen::JsCast;
use web_sys::{CssStyleDeclaration, Element, SvgElement};

use super::number;
use super::shape_list::ShapeList;
use crate::platform;

/// The elements that a painter fills. They have no children at first.
pub struct Layers {
    /// The only group of the SVG of the past.
    pub past: Element,
    /// The group of what stands still.
    pub present: Element,
    /// The group of the arcs between the icons.
    pub wires: Element,
    /// The group of the chips on them.
    pub chips: Element,
}

/// Paints the pictures of live traffic into its layers.
pub struct TrafficPainter {
    /// How pictures are drawn.
    pub view: View,
    traffic: Traffic,
    drawn: Option<Drawn>,
    past: ShapeList,
    /// The style of the SVG of the past.
    past_style: CssStyleDeclaration,
    /// The scroll that the group of the past has. What has scrolled since is a transform of its SVG.
    origin: Option<f64>,
    present: ShapeList,
    wires: ShapeList,
    chips_parent: Element,
    chips: Vec<(ShapeList, Point)>,
}

/// The picture on the screen, and what it was drawn from.
struct Drawn {
    picture: Picture,
    view: View,
    scenario: Arc<Scenario>,
    /// The run's seed, and how many of its records were known.
    known: (u64, usize),
    at: SimTime,
}

impl TrafficPainter {
    /// A painter that has painted nothing yet.
    pub fn new(layers: Layers) -> Option<Self> {
        let past_svg: SvgElement = layers.past.parent_element()?.unchecked_into();
        Some(TrafficPainter {
            view: View::default(),
            traffic: Traffic::default(),
            drawn: None,
            past: ShapeList::new(layers.past),
            past_style: past_svg.style(),
            origin: None,
            present: ShapeList::new(layers.present),
            wires: ShapeList::new(layers.wires),
            chips_parent: layers.chips,
            chips: Vec::new(),
        })
    }

    /// The picture on the screen.
    pub fn picture(&self) -> Option<&Picture> {
        self.drawn.as_ref().map(|drawn| &drawn.picture)
    }

    /// Paints the moment at the run's cursor. Unless it `moves` on, the layers are left in a state that can be printed.
    pub fn paint(&mut self, run: &dyn Run, index: &SceneIndex, moves: bool) {
        if self.view.size.0 <= 0.0 {
            return;
        }
        let (now, known) = (run.now(), (run.seed(), run.records().len()));
        let drawn = self.drawn.take().filter(|drawn| {
            (drawn.view, drawn.known) == (self.view, known)
                && Arc::ptr_eq(&drawn.scenario, run.scenario())
                && (drawn.at..drawn.picture.lasts_until).contains(&now)
        });
        let drawn = drawn.unwrap_or_else(|| Drawn {
            picture: self.draw(run, index),
            view: self.view,
            scenario: Arc::clone(run.scenario()),
            known,
            at: now,
        });
        self.scroll_to(drawn.picture.scroll(now), moves);
        self.move_chips(&drawn.picture.chips(now));
        self.drawn = Some(drawn);
    }

    fn draw(&mut self, run: &dyn Run, index: &SceneIndex) -> Picture {
        let picture = self.traffic.picture(run, index, self.view);
        self.past.show(picture.past.iter().map(|mark| &mark.shape));
        self.present
            .show(picture.present.iter().map(|mark| &mark.shape));
        self.wires.show(picture.wires.iter());
        picture
    }

    fn scroll_to(&mut self, scroll: f64, moves: bool) {
        if self.origin.is_none() || !moves && self.origin != Some(scroll) {
            self.origin = Some(scroll);
            let transform = format!("translate({} 0)", number(-scroll));
            let _ = self.past.parent().set_attribute("transform", &transform);
        }
        // A layer that is moved by whole pixels of the screen stays sharp.
        let ratio = platform::pixels_per_length();
        let moved = ((self.origin.unwrap_or(scroll) - scroll) * ratio).round() / ratio;
        let transform = format!("translateX({}px)", number(moved));
        let _ = self.past_style.set_property("transform", &transform);
    }

    fn move_chips(&mut self, chips: &[Chip<'_>]) -> Option<()> {
        for (spare, _) in self.chips.drain(chips.len().min(self.chips.len())..) {
            spare.parent().remove();
        }
        for (index, chip) in chips.iter().enumerate() {
            if index == self.chips.len() {
                self.chips_parent
                    .insert_adjacent_html("beforeend", "<g/>")
                    .ok()?;
                let group = self.chips_parent.last_element_child()?;
                self.chips.push((ShapeList::new(group), Point::default()));
            }
            let (shapes, at) = &mut self.chips[index];
            shapes.show(chip.shapes.iter());
            if std::mem::replace(at, chip.at) != chip.at {
                let transform = format!("translate({} {})", number(at.x), number(at.y));
                shapes
                    .parent()
                    .set_attribute("transform", &transform)
                    .ok()?;
            }
        }
        Some(())
    }
}
