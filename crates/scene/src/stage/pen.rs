//! [`Pen`]: a list of shapes, with methods that add rectangles, paths, fitted text and tags to it.
//!
//! A shape has no colour of its own. It gets one from its CSS `class`, such as `t-muted`. `area.cell(columns, rows, index)` is
//! one cell of a grid over `area`. A *face* is a font weight.

use super::coloured_value::ColouredValue;
use crate::appearance::hue_class_or_grey;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, TextAnchor, fit, width, wrap_lines};
use crate::shapes::shape::{Form, Shape};
use crate::stage::layout::Sizes;

/// The face, the font size and the CSS classes of a text.
#[derive(Clone, Copy)]
pub(crate) struct Style<'a>(pub Face, pub f64, pub &'a str);

/// Collects shapes in painting order.
pub(crate) struct Pen<'a> {
    /// The stage's font sizes and spacing, in pixels.
    pub sizes: &'a Sizes,
    pub shapes: Vec<Shape>,
}

impl<'a> Pen<'a> {
    pub fn new(sizes: &'a Sizes) -> Self {
        let shapes = Vec::new();
        Pen { sizes, shapes }
    }

    pub fn rect(&mut self, class: &str, rect: Rect, radius: f64) {
        self.add(class, Form::Rect(rect, radius));
    }

    pub fn circle(&mut self, class: &str, centre: Point, radius: f64) {
        self.add(class, Form::Circle(centre, radius));
    }

    pub fn path(&mut self, class: &str, svg_path: String) {
        self.add(class, Form::Path(svg_path));
    }

    fn add(&mut self, class: &str, form: Form) {
        self.shapes.push(Shape::new(class.to_owned(), form));
    }

    /// Draws one line of text, shortened to the width of `within` and centred in its height. Returns its width.
    pub fn text(&mut self, style: Style<'_>, within: Rect, anchor: TextAnchor, text: &str) -> f64 {
        let Style(face, size, class) = style;
        let text = fit(text, face, size, within.w);
        let w = width(&text, face, size);
        let x = match anchor {
            TextAnchor::Start => within.x,
            TextAnchor::Middle => within.centre().x,
            TextAnchor::End => within.right(),
        };
        if !text.is_empty() {
            let baseline = Point::new(x, within.centre().y + 0.35 * size);
            let class = format!("{} {class}", face.class());
            self.add(&class, Form::Text(baseline, anchor, size, text));
        }
        w
    }

    /// Draws a line in the small font. Returns its width.
    pub fn note(&mut self, class: &str, within: Rect, anchor: TextAnchor, text: &str) -> f64 {
        let style = Style(Face::Plain, self.sizes.small_font, class);
        self.text(style, within, anchor, text)
    }

    /// Draws a name, in the small font if it is too long for the usual one. Returns its width.
    pub fn name(&mut self, within: Rect, anchor: TextAnchor, name: &str) -> f64 {
        let size = if width(name, Face::Title, self.sizes.name_font) <= within.w {
            self.sizes.name_font
        } else {
            self.sizes.small_font
        };
        self.text(Style(Face::Title, size, "name"), within, anchor, name)
    }

    /// Draws a value in the largest font that fits. A long one gets two lines, if there is space.
    pub fn value(&mut self, class: &str, within: Rect, text: &str) {
        let Sizes {
            value_font,
            name_font,
            small_font,
            ..
        } = *self.sizes;
        let fits =
            |size: &f64| width(text, Face::Title, *size) <= within.w && 1.1 * size <= within.h;
        let (face, size) = match [value_font, name_font, small_font].into_iter().find(fits) {
            Some(size) => (Face::Title, size),
            None => (Face::Plain, small_font),
        };
        let style = Style(face, size, class);
        let wrapped = wrap_lines(text, face, size, within.w);
        if wrapped.len() > 1 && within.h >= 2.2 * small_font {
            let area = Rect::around(within.centre(), within.w, 2.3 * small_font);
            let (first, rest) = (&wrapped[0], wrapped[1..].join(" "));
            self.text(style, area.cell(1, 2, 0), TextAnchor::Middle, first);
            self.text(style, area.cell(1, 2, 1), TextAnchor::Middle, &rest);
        } else {
            self.text(style, within, TextAnchor::Middle, text);
        }
    }

    /// The columns and rows for texts that share a rectangle: side by side, or stacked if only that shows them whole.
    pub fn grid_for<'t>(
        &self,
        within: Rect,
        texts: impl ExactSizeIterator<Item = &'t str>,
    ) -> (usize, usize) {
        let (count, small) = (texts.len(), self.sizes.small_font);
        let widest = texts.fold(0.0, |max, text| width(text, Face::Plain, small).max(max));
        let is_stacked = (widest + self.sizes.gap) * count as f64 > within.w
            && within.h >= 1.15 * small * count as f64;
        if is_stacked { (1, count) } else { (count, 1) }
    }

    /// Draws a tag: a text in an outline with round ends. `tone` is the class of its colour.
    pub fn tag(&mut self, tone: &str, rect: Rect, text: &str) {
        self.rect(&format!("tag-body {tone}"), rect, 0.5 * rect.h);
        self.note(&format!("tag {tone}"), rect, TextAnchor::Middle, text);
    }

    /// The width and height of a [`Pen::tag`].
    pub fn tag_size(&self, text: &str) -> (f64, f64) {
        let Sizes {
            small_font, line_h, ..
        } = *self.sizes;
        (
            width(text, Face::Plain, small_font) + 0.8 * small_font,
            0.92 * line_h,
        )
    }

    /// Draws a tag with a word and a coloured value, such as "was 5". `subject` and `tone` are its classes.
    pub(super) fn value_tag(
        &mut self,
        (subject, tone): (&str, &str),
        rect: Rect,
        prefix: &str,
        value: &ColouredValue,
    ) {
        let hue = hue_class_or_grey(value.hue);
        self.rect(&format!("tag-body {subject} {tone}"), rect, 0.5 * rect.h);
        let (w, _) = self.tag_size(prefix);
        let left = Rect { w, ..rect };
        self.note(&format!("tag {tone}"), left, TextAnchor::Middle, prefix);
        let pill = Rect::new(left.right(), rect.y + 3.0, rect.w - w - 3.0, rect.h - 6.0);
        self.rect(&format!("pill {subject} {hue}"), pill, 0.5 * pill.h);
        let class = format!("noted on-hue {hue}");
        let style = Style(Face::Title, self.sizes.small_font, &class);
        self.text(style, pill, TextAnchor::Middle, &value.text);
    }

    /// The width and height of a [`Pen::value_tag`].
    pub fn value_tag_size(&self, prefix: &str, value: &str) -> (f64, f64) {
        let Sizes {
            small_font, line_h, ..
        } = *self.sizes;
        let value_w = (width(value, Face::Title, small_font) + small_font).min(9.0 * small_font);
        let (prefix_w, _) = self.tag_size(prefix);
        (prefix_w + value_w + 3.0, line_h + 4.0)
    }
}

/// How much wider a text can get while a duration in it counts up or down. With that much spare width, it never has to move.
pub(super) fn duration_slack(text: &str, size: f64) -> f64 {
    let words: Vec<&str> = text.split(' ').collect();
    let duration = words
        .array_windows()
        .find(|[_, unit]| matches!(*unit, "s" | "ms"));
    duration.map_or(0.0, |number_and_unit| {
        let current = width(&number_and_unit.join(" "), Face::Plain, size);
        (width("000 ms", Face::Plain, size) - current).max(0.0)
    })
}

/// Joins a CSS class and each optional class whose condition is true.
pub(super) fn classes(class: &str, optional: &[(bool, &str)]) -> String {
    let mut class = class.to_owned();
    for (_, name) in optional.iter().filter(|(applies, _)| *applies) {
        class += " ";
        class += name;
    }
    class
}

/// The SVG path of an arc that begins at the top of a circle, and covers this fraction of it.
pub(super) fn arc(centre: Point, radius: f64, fraction: f64) -> String {
    // Turning a point step by step needs no trigonometry. A step is a 48th of the circle.
    const COS: f64 = 0.991_444_861;
    const SIN: f64 = 0.130_526_192;
    let (mut x, mut y) = (0.0, -radius);
    let mut svg_path = path("M# #", &[centre.x, centre.y + y]);
    for _ in 0..(48.0 * fraction.min(1.0)).ceil() as u8 {
        (x, y) = (x * COS - y * SIN, x * SIN + y * COS);
        svg_path += &path("L# #", &[centre.x + x, centre.y + y]);
    }
    svg_path
}
