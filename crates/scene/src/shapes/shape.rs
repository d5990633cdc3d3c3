//! Shapes, from which the stage, live traffic, the diagram and the puzzle board are made.
//!
//! A renderer only translates shapes and decides nothing: the page makes elements, a worker draws on a canvas, and
//! the export writes SVG text. The CSS classes of a shape give it its colours.

use std::borrow::Cow;
use std::fmt::Write;

use text::escape;

use crate::shapes::geometry::{Point, Rect, format_tenths};
use crate::shapes::label::{Face, Label, TextAnchor};

/// A shape with its CSS classes.
#[derive(Clone, Debug, PartialEq)]
pub struct Shape {
    /// The CSS classes, separated by spaces.
    pub class: Cow<'static, str>,
    /// The kind, position and size.
    pub form: Form,
}

/// The kind, position and size of a shape.
#[derive(Clone, Debug, PartialEq)]
pub enum Form {
    /// An axis-aligned rectangle, and the radius of its corners.
    Rect(Rect, f64),
    /// A circle: its centre and its radius.
    Circle(Point, f64),
    /// SVG path data (the attribute `d`).
    Path(String),
    /// A point on the baseline, the part of the text that is there, the font size, and the text.
    Text(Point, TextAnchor, f64, String),
}

impl Shape {
    /// A shape with these classes.
    pub fn new(class: impl Into<Cow<'static, str>>, form: Form) -> Shape {
        let class = class.into();
        Shape { class, form }
    }

    /// A path with these classes and this SVG path data.
    pub fn path(class: impl Into<Cow<'static, str>>, data: impl Into<String>) -> Shape {
        Shape::new(class, Form::Path(data.into()))
    }

    /// Returns the rectangle that the shape roughly covers, or `None` for a path.
    pub fn bounds(&self) -> Option<Rect> {
        match &self.form {
            Form::Rect(rect, _) => Some(*rect),
            Form::Circle(centre, radius) => Some(Rect::around(*centre, 2.0 * radius, 2.0 * radius)),
            Form::Text(at, anchor, size, text) => {
                let label = Label::new(*at, &**text, Face::from_classes(&self.class), *size);
                Some(label.anchored(*anchor).bounds())
            }
            Form::Path(_) => None,
        }
    }

    /// Returns the shape as an SVG element: the name of its tag, its attributes, and its text content.
    pub fn element(&self) -> (&'static str, Vec<(&'static str, Cow<'_, str>)>, &str) {
        let mut attributes = vec![("class", Cow::from(&*self.class))];
        let mut add_length = |name, length| {
            // Attributes that are 0 may be left out.
            let value = format_tenths(length);
            if value != "0" {
                attributes.push((name, value.into()));
            }
        };
        let (tag, content) = match &self.form {
            Form::Rect(rect, radius) => {
                add_length("x", rect.x);
                add_length("y", rect.y);
                add_length("width", rect.w);
                add_length("height", rect.h);
                add_length("rx", *radius);
                ("rect", "")
            }
            Form::Circle(centre, radius) => {
                add_length("cx", centre.x);
                add_length("cy", centre.y);
                add_length("r", *radius);
                ("circle", "")
            }
            Form::Path(data) => {
                attributes.push(("d", data.into()));
                ("path", "")
            }
            Form::Text(at, anchor, size, text) => {
                add_length("x", at.x);
                add_length("y", at.y);
                add_length("font-size", *size);
                if *anchor != TextAnchor::Start {
                    attributes.push(("text-anchor", anchor.name().into()));
                }
                ("text", text.as_str())
            }
        };
        (tag, attributes, content)
    }

    /// Returns the markup of the SVG element: its opening tag without the angle brackets, and its escaped text content.
    pub(crate) fn markup_parts(&self) -> (String, String) {
        let (tag, attributes, content) = self.element();
        let mut opening = tag.to_owned();
        for (name, value) in attributes {
            // Writing to a string can't fail.
            let _ = write!(opening, " {name}=\"{value}\"");
        }
        (opening, escape::markup(content))
    }
}

impl Label {
    /// Returns the label as a shape.
    pub fn shape(&self) -> Shape {
        let class = format!("{} {}", self.face.class(), self.tone.class());
        let form = Form::Text(self.at, self.anchor, self.size, self.text.clone());
        Shape::new(class, form)
    }
}
