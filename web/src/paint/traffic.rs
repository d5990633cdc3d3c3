//! Paints live traffic, the playground's continuous workload: a scrolling history of messages (the *past*), the current state
//! of the clients and replicas (the *present*), and the messages in flight between them (*chips*, which move along *wires*).
//!
//! One call updates all layers, so a frame always shows a single moment. Most frames change only transforms: that of
//! the past, which the browser's compositor applies, and those of a few chips. The scene computes a new [`Picture`] only
//! when the cached one has expired.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Scenario;
use scene::SceneIndex;
use scene::shapes::geometry::Point;
use scene::traffic::{Chip, Picture, Traffic, View};
use wasm_bindgen::JsCast;
use web_sys::{CssStyleDeclaration, Element, SvgElement};

use super::shape_list::ShapeList;
use super::svg_number;
use crate::app::player::Pace;
use crate::platform;

/// The empty SVG groups that a [`TrafficPainter`] fills.
pub struct Layers {
    /// The scrolling history. It must be the only child of its `<svg>`, because scrolling moves that element.
    pub past: Element,
    /// The shapes that don't scroll.
    pub present: Element,
    /// The arcs between the icons of clients and replicas.
    pub wires: Element,
    /// The messages on those arcs.
    pub chips: Element,
}

/// Paints live traffic into its [`Layers`], outside Yew's virtual DOM.
pub struct TrafficPainter {
    /// The size and display options of the picture.
    pub view: View,
    /// Computes the pictures.
    traffic: Traffic,
    cached: Option<CachedPicture>,
    past: ShapeList,
    /// The inline style of the `<svg>` around the past.
    past_svg_style: CssStyleDeclaration,
    /// The scroll offset in the `transform` attribute of the past's group. Any further scrolling is a CSS transform.
    base_scroll_px: Option<f64>,
    present: ShapeList,
    wires: ShapeList,
    chip_layer: Element,
    chip_groups: Vec<ChipGroup>,
}

/// The picture on the screen, and the inputs from which it was computed.
struct CachedPicture {
    picture: Picture,
    view: View,
    scenario: Arc<Scenario>,
    seed: u64,
    record_count: usize,
    computed_at: SimTime,
}

/// The SVG group of one chip.
struct ChipGroup {
    shapes: ShapeList,
    position: Point,
}

impl TrafficPainter {
    /// Creates a painter. Returns `None` if the past's group has no parent.
    pub fn new(layers: Layers, view: View) -> Option<Self> {
        let past_svg: SvgElement = layers.past.parent_element()?.unchecked_into();
        Some(TrafficPainter {
            view,
            traffic: Traffic::default(),
            cached: None,
            past: ShapeList::new(layers.past),
            past_svg_style: past_svg.style(),
            base_scroll_px: None,
            present: ShapeList::new(layers.present),
            wires: ShapeList::new(layers.wires),
            chip_layer: layers.chips,
            chip_groups: Vec::new(),
        })
    }

    /// The picture on the screen, or `None` before the first paint.
    pub fn picture(&self) -> Option<&Picture> {
        self.cached.as_ref().map(|cached| &cached.picture)
    }

    /// Paints the moment at the run's cursor. Without a `pace`, as when playback is paused, the result can be printed.
    pub fn paint(&mut self, run: &dyn Run, index: &SceneIndex, pace: Option<Pace>) {
        let (width, _) = self.view.size;
        if width <= 0.0 {
            return;
        }
        let now = run.now();
        let cached = match self.cached.take() {
            Some(cached) if cached.is_valid_for(run, self.view) => cached,
            _ => self.redraw(run, index),
        };
        let is_paused = pace.is_none();
        self.scroll_to(cached.picture.scroll_offset(now), is_paused);
        self.update_chips(&cached.picture.chips(now));
        self.cached = Some(cached);
    }

    /// Computes the picture at the run's cursor, and updates every layer but the chips.
    fn redraw(&mut self, run: &dyn Run, index: &SceneIndex) -> CachedPicture {
        let picture = self.traffic.picture(run, index, self.view);
        self.past
            .update(picture.scrolling.iter().map(|mark| &mark.shape));
        self.present
            .update(picture.fixed.iter().map(|mark| &mark.shape));
        self.wires.update(picture.arcs.iter());
        CachedPicture {
            picture,
            view: self.view,
            scenario: Arc::clone(run.scenario()),
            seed: run.seed(),
            record_count: run.records().len(),
            computed_at: run.now(),
        }
    }

    /// Shifts the past left by `scroll_px`. Playback changes only a CSS transform, which needs no repaint. While paused,
    /// the whole offset goes into the SVG attribute, which scales with the picture in print.
    fn scroll_to(&mut self, scroll_px: f64, is_paused: bool) {
        if self.base_scroll_px.is_none() || (is_paused && self.base_scroll_px != Some(scroll_px)) {
            self.base_scroll_px = Some(scroll_px);
            let transform = format!("translate({} 0)", svg_number(-scroll_px));
            let _ = self.past.parent().set_attribute("transform", &transform);
        }
        let shift_px = self.base_scroll_px.unwrap_or(scroll_px) - scroll_px;
        // A layer that is moved by whole device pixels stays sharp.
        let pixel_ratio = platform::device_pixel_ratio();
        let snapped_px = (shift_px * pixel_ratio).round() / pixel_ratio;
        let transform = format!("translateX({}px)", svg_number(snapped_px));
        let _ = self.past_svg_style.set_property("transform", &transform);
    }

    /// Shows each chip in the group with the same index, adding and removing groups as needed.
    fn update_chips(&mut self, chips: &[Chip<'_>]) -> Option<()> {
        let reused = chips.len().min(self.chip_groups.len());
        for unused in self.chip_groups.drain(reused..) {
            unused.shapes.parent().remove();
        }
        for (index, chip) in chips.iter().enumerate() {
            if index == self.chip_groups.len() {
                let layer = &self.chip_layer;
                layer.insert_adjacent_html("beforeend", "<g/>").ok()?;
                self.chip_groups.push(ChipGroup {
                    shapes: ShapeList::new(layer.last_element_child()?),
                    position: Point::default(),
                });
            }
            let group = &mut self.chip_groups[index];
            group.shapes.update(chip.shapes.iter());
            if group.position != chip.at {
                group.position = chip.at;
                let transform = format!(
                    "translate({} {})",
                    svg_number(chip.at.x),
                    svg_number(chip.at.y)
                );
                let element = group.shapes.parent();
                element.set_attribute("transform", &transform).ok()?;
            }
        }
        Some(())
    }
}

impl CachedPicture {
    fn is_valid_for(&self, run: &dyn Run, view: View) -> bool {
        self.view == view
            && self.seed == run.seed()
            && self.record_count == run.records().len()
            && Arc::ptr_eq(&self.scenario, run.scenario())
            && (self.computed_at..self.picture.expires_at).contains(&run.now())
    }
}
