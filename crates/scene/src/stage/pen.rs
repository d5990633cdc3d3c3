//! Draws the small parts that everything on the stage is made of.

use super::people::screen::Shown;
use super::signs::Spot;
use crate::appearance::hue_class_or_grey;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, TextAnchor, fit, lines, width};
use crate::shapes::shape::{Form, Shape};
use crate::stage::layout::Sizes;

/// Shapes that are being drawn, from the bottom up.
pub(crate) struct Pen<'a> {
    pub sizes: &'a Sizes,
    pub shapes: Vec<Shape>,
}

impl<'a> Pen<'a> {
    pub fn new(m: &'a Sizes) -> Self {
        let shapes = Vec::new();
        Pen { sizes: m, shapes }
    }

    pub fn rect(&mut self, class: &str, at: Rect, radius: f64) {
        self.add(class, Form::Rect(at, radius));
    }

    pub fn circle(&mut self, class: &str, at: Point, radius: f64) {
        self.add(class, Form::Circle(at, radius));
    }

    pub fn path(&mut self, class: &str, d: String) {
        self.add(class, Form::Path(d));
    }

    fn add(&mut self, class: &str, form: Form) {
        self.shapes.push(Shape::new(class.to_owned(), form));
    }

    /// One line of text, shortened to the width of `within` and centred in its height. Returns its width.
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
            let at = Point::new(x, within.centre().y + 0.35 * size);
            let class = format!("{} {class}", face.class());
            self.add(&class, Form::Text(at, anchor, size, text));
        }
        w
    }

    /// A note in small type.
    pub fn note(&mut self, class: &str, within: Rect, anchor: TextAnchor, text: &str) -> f64 {
        self.text(
            Style(Face::Plain, self.sizes.small, class),
            within,
            anchor,
            text,
        )
    }

    /// A name, in small type if it is too long for the usual one.
    pub fn name(&mut self, within: Rect, anchor: TextAnchor, name: &str) -> f64 {
        let size = if width(name, Face::Title, self.sizes.name) <= within.w {
            self.sizes.name
        } else {
            self.sizes.small
        };
        self.text(Style(Face::Title, size, "name"), within, anchor, name)
    }

    /// A value in the largest type that fits. A long one gets two lines, if there is room.
    pub fn value(&mut self, class: &str, within: Rect, text: &str) {
        let Sizes {
            value, name, small, ..
        } = *self.sizes;
        let fits =
            |size: &f64| width(text, Face::Title, *size) <= within.w && 1.1 * size <= within.h;
        let size = [value, name, small].into_iter().find(fits);
        let face = if size.is_some() {
            Face::Title
        } else {
            Face::Plain
        };
        let style = Style(face, size.unwrap_or(small), class);
        let broken = lines(text, face, style.1, within.w);
        if broken.len() > 1 && within.h >= 2.2 * small {
            let both = Rect::around(within.centre(), within.w, 2.3 * small);
            self.text(style, both.cell(1, 2, 0), TextAnchor::Middle, &broken[0]);
            self.text(
                style,
                both.cell(1, 2, 1),
                TextAnchor::Middle,
                &broken[1..].join(" "),
            );
        } else {
            self.text(style, within, TextAnchor::Middle, text);
        }
    }

    /// The columns and rows for values that share a place: side by side, or else one above the other if only that
    /// shows them whole.
    pub fn grid_for<'t>(
        &self,
        within: Rect,
        texts: impl ExactSizeIterator<Item = &'t str>,
    ) -> (usize, usize) {
        let (count, small) = (texts.len(), self.sizes.small);
        let widest = texts.fold(0.0, |most, text| width(text, Face::Plain, small).max(most));
        let is_stacked = (widest + self.sizes.gap) * count as f64 > within.w
            && within.h >= 1.15 * small * count as f64;
        if is_stacked { (1, count) } else { (count, 1) }
    }

    /// A text in an outline with round ends. `tone` is the class of its colour.
    pub fn tag(&mut self, tone: &str, at: Rect, text: &str) {
        self.rect(&format!("tag-body {tone}"), at, 0.5 * at.h);
        self.note(&format!("tag {tone}"), at, TextAnchor::Middle, text);
    }

    /// The size of such a tag.
    pub fn tag_size(&self, text: &str) -> (f64, f64) {
        let Sizes { small, line, .. } = *self.sizes;
        (width(text, Face::Plain, small) + 0.8 * small, 0.92 * line)
    }

    /// A word and a value in one outline. `subject` and `tone` are its classes.
    pub(super) fn value_tag(
        &mut self,
        (subject, tone): (&str, &str),
        spot: &Spot,
        word: &str,
        (text, hue): &Shown,
    ) {
        let (at, hue) = (spot.at, hue_class_or_grey(*hue));
        self.tether(tone, spot);
        self.rect(&format!("tag-body {subject} {tone}"), at, 0.5 * at.h);
        let left = Rect {
            w: self.tag_size(word).0,
            ..at
        };
        self.note(&format!("tag {tone}"), left, TextAnchor::Middle, word);
        let pill = Rect::new(left.right(), at.y + 3.0, at.w - left.w - 3.0, at.h - 6.0);
        self.rect(&format!("pill {subject} {hue}"), pill, 0.5 * pill.h);
        let style = Style(
            Face::Title,
            self.sizes.small,
            &format!("noted on-hue {hue}"),
        );
        self.text(style, pill, TextAnchor::Middle, text);
    }

    /// The size of such a tag.
    pub fn value_tag_size(&self, word: &str, value: &str) -> (f64, f64) {
        let Sizes { small, line, .. } = *self.sizes;
        let value_w = (width(value, Face::Title, small) + small).min(9.0 * small);
        (self.tag_size(word).0 + value_w + 3.0, line + 4.0)
    }

    /// The line from a sign to what it belongs to, if it needs one.
    pub(super) fn tether(&mut self, tone: &str, spot: &Spot) {
        if let Some(d) = &spot.tether {
            self.path(&format!("tether {tone}"), d.clone());
        }
    }
}

/// The face, the size and the classes of a text.
#[derive(Clone, Copy)]
pub(crate) struct Style<'a>(pub Face, pub f64, pub &'a str);

/// How much wider a text can get while a time in it runs. With this much room, it need not move for each digit.
pub(super) fn slack(text: &str, size: f64) -> f64 {
    let words: Vec<&str> = text.split(' ').collect();
    let lacks = |pair: &[&str]| {
        let [widest, moment] = ["000 ms", &pair.join(" ")].map(|it| width(it, Face::Plain, size));
        let more = widest - moment;
        matches!(pair[1], "s" | "ms").then_some(more.max(0.0))
    };
    words.windows(2).find_map(lacks).unwrap_or(0.0)
}

/// A class, followed by each of the others whose condition is true.
pub(super) fn classes(class: &str, more: &[(bool, &str)]) -> String {
    let mut class = class.to_owned();
    for (_, name) in more.iter().filter(|(holds, _)| *holds) {
        class += " ";
        class += name;
    }
    class
}
