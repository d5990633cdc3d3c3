//! Shows one moment of live traffic as SVG: its scrolling history (the *past*), the current state (the *present*), and the
//! messages in flight (*chips*, which move along *wires*).

use std::rc::Rc;

use replication::primitives::time::SimTime;
use scene::Shape;
use scene::shapes::geometry::Point;
use scene::traffic::{Chip, Mark, Picture};
use serde_json::Value;
use wasm_bindgen::JsCast;
use web_sys::{CssStyleDeclaration, Element, SvgElement};

use super::shape_list::ShapeList;
use crate::paint::svg_number;
use crate::paint::worker_canvas::computed_style;
use crate::platform;

/// The empty SVG groups that an [`SvgTraffic`] fills.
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

/// The elements of the picture.
pub struct SvgTraffic {
    /// The picture that the layers show. `None` while they are empty.
    picture: Option<Rc<Picture>>,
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

/// The SVG group of one chip.
struct ChipGroup {
    shapes: ShapeList,
    position: Point,
}

impl SvgTraffic {
    /// Returns `None` if the past's group has no parent.
    pub fn new(layers: Layers) -> Option<Self> {
        let past_svg: SvgElement = layers.past.parent_element()?.unchecked_into();
        Some(SvgTraffic {
            picture: None,
            past: ShapeList::new(layers.past),
            past_svg_style: past_svg.style(),
            base_scroll_px: None,
            present: ShapeList::new(layers.present),
            wires: ShapeList::new(layers.wires),
            chip_layer: layers.chips,
            chip_groups: Vec::new(),
        })
    }

    /// Shows a picture at a time. If it `is_still`, the result can be printed.
    pub fn show(&mut self, picture: &Rc<Picture>, now: SimTime, is_still: bool) {
        let previous = self.picture.replace(Rc::clone(picture));
        if previous.is_none_or(|previous| !Rc::ptr_eq(&previous, picture)) {
            self.past.update(&shapes_of(&picture.scrolling));
            self.present.update(&shapes_of(&picture.fixed));
            self.wires.update(&Vec::from_iter(&picture.arcs));
        }
        self.scroll_to(picture.scroll_offset(now), is_still);
        self.update_chips(&picture.chips(now));
    }

    /// Removes all shapes.
    pub fn clear(&mut self) {
        self.picture = None;
        for layer in [&mut self.past, &mut self.present, &mut self.wires] {
            layer.update(&[]);
        }
        self.update_chips(&[]);
    }

    /// The computed CSS of a shape, read from a temporary element.
    pub fn computed_style(&self, shape: &Shape) -> Option<Value> {
        let mut probe = ShapeList::in_new_group(&self.chip_layer)?;
        probe.update(&[shape]);
        let style = computed_style(&probe.parent().first_element_child()?);
        probe.parent().remove();
        style
    }

    /// Shifts the past left by `scroll_px`. While it moves, only a CSS transform changes, which needs no repaint. In a still,
    /// the whole offset goes into the SVG attribute, which scales with the picture in print.
    fn scroll_to(&mut self, scroll_px: f64, is_still: bool) {
        if self.base_scroll_px.is_none() || (is_still && self.base_scroll_px != Some(scroll_px)) {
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
                self.chip_groups.push(ChipGroup {
                    shapes: ShapeList::in_new_group(&self.chip_layer)?,
                    position: Point::default(),
                });
            }
            let group = &mut self.chip_groups[index];
            group.shapes.update(&Vec::from_iter(chip.shapes));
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

fn shapes_of(marks: &[Mark]) -> Vec<&Shape> {
    marks.iter().map(|mark| &mark.shape).collect()
}
