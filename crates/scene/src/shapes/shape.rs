//! Shapes, from which every picture is made.
//!
//! A renderer only translates shapes and decides nothing: the page makes elements, a worker draws on a canvas, and
//! the recording writes text. The classes of a shape give it its colours.

use std::borrow::Cow;
use std::fmt::Write;

use text::escape;

use crate::shapes::geometry::{Point, Rect, tenths};
use crate::shapes::label::{Face, Label, TextAnchor};

/// A shape with its classes.
#[derive(Clone, Debug, PartialEq)]
pub struct Shape {
    /// Its classes in style sheets.
    pub class: Cow<'static, str>,
    /// Its kind, position and size.
    pub form: Form,
}

/// The kind, position and size of a shape.
#[derive(Clone, Debug, PartialEq)]
pub enum Form {
    /// An upright rectangle with round corners of this radius.
    Rect(Rect, f64),
    /// A circle of this radius.
    Circle(Point, f64),
    /// The `d` of a path.
    Path(String),
    /// Text of this size. The point is the middle or an end of its baseline.
    Text(Point, TextAnchor, f64, String),
}

impl Shape {
    /// A shape of these classes.
    pub fn new(class: impl Into<Cow<'static, str>>, form: Form) -> Shape {
        let class = class.into();
        Shape { class, form }
    }

    /// The `d` of a path.
    pub fn path(class: impl Into<Cow<'static, str>>, d: impl Into<String>) -> Shape {
        Shape::new(class, Form::Path(d.into()))
    }

    /// The rectangle that it covers, roughly; `None` for a path.
    pub fn bounds(&self) -> Option<Rect> {
        match &self.form {
            Form::Rect(at, _) => Some(*at),
            Form::Circle(at, radius) => Some(Rect::around(*at, 2.0 * radius, 2.0 * radius)),
            Form::Text(at, anchor, size, words) => {
                let is_bold = self.class.starts_with(Face::Title.class());
                let face = if is_bold { Face::Title } else { Face::Plain };
                Some(
                    Label::new(*at, &**words, face, *size)
                        .anchored(*anchor)
                        .bounds(),
                )
            }
            _ => None,
        }
    }

    /// Its SVG element and attributes, and its text.
    pub fn element(&self) -> (&'static str, Vec<(&'static str, Cow<'_, str>)>, &str) {
        let mut attributes = vec![("class", Cow::from(&*self.class))];
        // Attributes that are 0 may be left out.
        let mut number = |name, length| match tenths(length) {
            zero if zero == "0" => {}
            length => attributes.push((name, length.into())),
        };
        let (name, words) = match &self.form {
            Form::Rect(at, radius) => {
                number("x", at.x);
                number("y", at.y);
                number("width", at.w);
                number("height", at.h);
                number("rx", *radius);
                ("rect", "")
            }
            Form::Circle(at, radius) => {
                number("cx", at.x);
                number("cy", at.y);
                number("r", *radius);
                ("circle", "")
            }
            Form::Path(d) => {
                attributes.push(("d", d.into()));
                ("path", "")
            }
            Form::Text(at, anchor, size, words) => {
                number("x", at.x);
                number("y", at.y);
                number("font-size", *size);
                if *anchor != TextAnchor::Start {
                    attributes.push(("text-anchor", anchor.name().into()));
                }
                ("text", words.as_str())
            }
        };
        (name, attributes, words)
    }

    /// The beginning of its element as text, without the closing bracket, and its text.
    pub(crate) fn head(&self) -> (String, String) {
        let (name, attributes, words) = self.element();
        let mut head = name.to_owned();
        for (name, value) in attributes {
            // Writing to a string can't fail.
            let _ = write!(head, " {name}=\"{value}\"");
        }
        (head, escape::markup(words))
    }
}

impl Label {
    /// The label as a shape.
    pub fn shape(&self) -> Shape {
        let class = format!("{} {}", self.face.class(), self.tone.class());
        let form = Form::Text(self.at, self.anchor, self.size, self.text.clone());
        Shape::new(class, form)
    }
}
