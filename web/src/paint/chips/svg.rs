//! Renders *chips* (the badges of messages in flight) and *crosses* (where a message was lost) as SVG groups.
//!
//! Groups are pooled, and are moved through their transform list, which is much faster than writing attributes.
//! A `Flight` describes a chip. It is *blamed* if it is part of the highlighted violation, and only a *dot* if there are many like it.

use std::borrow::Cow;

use playback::paint_plan::svg_number;
use scene::shapes::geometry::Point;
use scene::shapes::glyphs;
use scene::{Flight, Form, LossMark, Shape};
use serde_json::Value;
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, SvgTransform, SvggElement};

use crate::paint::SVG_NAMESPACE;
use crate::paint::worker_canvas::computed_style;

/// The most unused groups that the pool keeps.
const POOL_MAX: usize = 120;

/// The SVG element that holds the chips and crosses of a stage.
pub struct SvgLayer {
    document: Document,
    root: SvggElement,
    /// Unused groups, the most recently released last.
    pool: Vec<SvgGroup>,
}

/// The elements of one chip or cross: `<g class=kind> <g class=class> trail, shapes… </g> </g>`.
pub struct SvgGroup {
    /// The element that moves. It has no style of its own, so moving it causes no style recalculation.
    outer: SvggElement,
    /// The class of `outer`: `chip` or `cross`.
    kind: &'static str,
    transform: SvgTransform,
    position: Point,
    is_attached: bool,
    inner: Element,
    /// The classes of `inner`, which select the colours.
    class: String,
    trail: Element,
    /// The shapes with their text emptied, so that a chip that differs only in its text can reuse the group.
    shapes: Vec<Shape>,
    text_element: Option<Element>,
    text: String,
}

impl SvgLayer {
    /// Wraps an element that has no children.
    pub fn new(root: SvggElement) -> Option<Self> {
        Some(SvgLayer {
            document: root.owner_document()?,
            root,
            pool: Vec::new(),
        })
    }

    /// Adds a chip to the layer. The caller positions it with [`SvgGroup::move_to`].
    pub fn add_chip(&mut self, flight: &Flight, radius: f64) -> Option<SvgGroup> {
        let mut group = self.acquire("chip", flight.class(), flight.shapes(radius))?;
        // The chips of the highlighted violation go on top, so they are appended again. Other dots go to the bottom.
        if flight.is_blamed {
            group.is_attached = false;
        }
        self.attach(&mut group)?;
        if flight.is_dot && !flight.is_blamed {
            let bottom = self.root.first_child();
            self.root
                .insert_before(&group.outer, bottom.as_ref())
                .ok()?;
        }
        let trajectory = trajectory_for_tests(flight);
        group.outer.set_attribute("data-way", &trajectory).ok()?;
        Some(group)
    }

    /// Adds a cross where a message was lost.
    pub fn add_cross(&mut self, loss: &LossMark, radius: f64) -> Option<SvgGroup> {
        let path = glyphs::cross(Point::default(), 0.5 * radius);
        let mut group = self.acquire("cross", String::new(), vec![Shape::path("lost", path)])?;
        self.attach(&mut group)?;
        group.move_to(loss.at);
        Some(group)
    }

    /// Returns a group to the pool. It stays in the DOM until [`SvgLayer::detach_released`], because another chip often
    /// reuses it in the same frame.
    pub fn release(&mut self, group: SvgGroup) {
        self.pool.push(group);
    }

    /// Removes the pooled groups from the DOM, and drops the oldest beyond [`POOL_MAX`].
    pub fn detach_released(&mut self) {
        for group in self.pool.iter_mut().filter(|group| group.is_attached) {
            group.outer.remove();
            group.is_attached = false;
        }
        let excess = self.pool.len().saturating_sub(POOL_MAX);
        self.pool.drain(..excess);
    }

    /// The computed CSS of each of a chip's shapes, read from a temporary SVG chip.
    pub fn computed_styles(&mut self, flight: &Flight, radius: f64) -> Option<Value> {
        let group = self.add_chip(flight, radius)?;
        let children = group.inner.children();
        // The first child is the trail.
        let shapes = (1..children.length()).filter_map(|index| children.item(index));
        let styles = shapes.map(|shape| computed_style(&shape)).collect();
        self.release(group);
        styles
    }

    /// Takes a group with these shapes from the pool, or creates one, and sets its classes and text.
    fn acquire(
        &mut self,
        kind: &'static str,
        class: String,
        mut shapes: Vec<Shape>,
    ) -> Option<SvgGroup> {
        let text = shapes.iter_mut().find_map(|shape| match &mut shape.form {
            Form::Text(_, _, _, text) => Some(std::mem::take(text)),
            _ => None,
        });
        let text = text.unwrap_or_default();
        let is_reusable = |group: &SvgGroup| group.kind == kind && group.shapes == shapes;
        let mut group = match self.pool.iter().rposition(is_reusable) {
            Some(index) => self.pool.remove(index),
            None => self.create_group(kind, &class, shapes)?,
        };
        if group.class != class {
            group.inner.set_attribute("class", &class).ok()?;
            group.class = class;
        }
        if let Some(element) = &group.text_element
            && group.text != text
        {
            element.set_text_content(Some(&text));
            group.text = text;
        }
        Some(group)
    }

    fn attach(&self, group: &mut SvgGroup) -> Option<()> {
        if !group.is_attached {
            self.root.append_child(&group.outer).ok()?;
            group.is_attached = true;
        }
        Some(())
    }

    /// Creates a detached group, centred on the origin and without text.
    fn create_group(
        &self,
        kind: &'static str,
        class: &str,
        shapes: Vec<Shape>,
    ) -> Option<SvgGroup> {
        let outer: SvggElement = self.create_element("g")?.dyn_into().ok()?;
        outer.set_attribute("class", kind).ok()?;
        let inner = self.append_element(&outer, "g", &[("class", Cow::from(class))])?;
        let trail = self.append_element(&inner, "path", &[("class", Cow::from("trail"))])?;
        let mut text_element = None;
        for shape in &shapes {
            let (tag, attributes, _) = shape.element();
            let element = self.append_element(&inner, tag, &attributes)?;
            if let Form::Text(..) = shape.form {
                text_element = Some(element);
            }
        }
        let svg = self.root.owner_svg_element()?;
        let transforms = outer.transform().base_val();
        let transform = transforms.initialize(&svg.create_svg_transform()).ok()?;
        Some(SvgGroup {
            outer,
            kind,
            transform,
            // NaN differs from every position, so the first move is never skipped.
            position: Point::new(f64::NAN, f64::NAN),
            is_attached: false,
            inner,
            class: class.to_owned(),
            trail,
            shapes,
            text_element,
            text: String::new(),
        })
    }

    fn append_element(
        &self,
        parent: &Element,
        tag: &str,
        attributes: &[(&str, Cow<'_, str>)],
    ) -> Option<Element> {
        let element = self.create_element(tag)?;
        for (name, value) in attributes {
            element.set_attribute(name, value).ok()?;
        }
        parent.append_child(&element).ok()?;
        Some(element)
    }

    fn create_element(&self, tag: &str) -> Option<Element> {
        let element = self.document.create_element_ns(Some(SVG_NAMESPACE), tag);
        element.ok()
    }
}

impl SvgGroup {
    /// Moves the group's centre to a point of the stage.
    pub fn move_to(&mut self, to: Point) {
        if self.position != to {
            self.position = to;
            let _ = self.transform.set_translate(to.x as f32, to.y as f32);
        }
    }

    /// Sets the streak behind a chip. `path` is SVG path data, relative to the chip's centre.
    pub fn set_trail(&self, path: &str) {
        let _ = self.trail.set_attribute("d", path);
    }
}

/// A flight's curve and times as text, from which browser tests compute where its chip should be.
fn trajectory_for_tests(flight: &Flight) -> String {
    let Flight { curve, trip, .. } = flight;
    let [from, bend, to] = [curve.from, curve.control, curve.to]
        .map(|point| format!("{} {}", svg_number(point.x), svg_number(point.y)));
    format!(
        "{from} {bend} {to} {} {} {}",
        trip.sent_us, trip.flight_us, trip.ends_us
    )
}
