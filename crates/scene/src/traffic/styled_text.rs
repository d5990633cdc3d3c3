//! The labels of live traffic: one line of semi-bold text, with or without a rounded background. Lengths are in pixels.

use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};

pub(super) const SMALL_FONT: f64 = 12.0;
/// The height of a line in the small font.
pub(super) const LINE_H: f64 = 14.0;
/// How far the baseline is below the middle of a line, relative to the font size.
pub(super) const BASELINE_OFFSET: f64 = 0.35;
/// The radius of a badge: a disc with one letter.
pub(super) const BADGE_RADIUS: f64 = 9.5;

/// A text with its CSS classes and its font size, but without a position.
#[derive(Clone, Copy)]
pub(super) struct StyledText<'a> {
    text: &'a str,
    class: &'a str,
    background_class: Option<&'a str>,
    font_size: f64,
}

impl<'a> StyledText<'a> {
    /// A text in the small font, without a background.
    pub fn new(text: &'a str, class: &'a str) -> Self {
        StyledText {
            text,
            class,
            background_class: None,
            font_size: SMALL_FONT,
        }
    }

    pub fn with_size(mut self, font_size: f64) -> Self {
        self.font_size = font_size;
        self
    }

    pub fn with_background(mut self, class: &'a str) -> Self {
        self.background_class = Some(class);
        self
    }

    /// The height, including any background.
    pub fn height(self) -> f64 {
        self.font_size + self.background_class.map_or(2.0, |_| 4.0)
    }

    /// The estimated width, including any background.
    pub fn width(self) -> f64 {
        let padding = self.background_class.map_or(0.0, |_| 10.0);
        width(self.text, Face::Title, self.font_size) + padding
    }

    /// Returns the area that the text covers at a position.
    pub fn area(self, left: f64, centre_y: f64) -> Rect {
        let h = self.height();
        Rect::new(left, centre_y - 0.5 * h, self.width(), h)
    }

    /// Returns the shapes that draw the text in an area. The estimated width is generous, so `anchor` aligns the text in it.
    /// On a background, it is always centred.
    pub fn shapes(self, area: Rect, anchor: TextAnchor) -> impl Iterator<Item = Shape> {
        let background = (self.background_class)
            .map(|class| Shape::new(class.to_owned(), Form::Rect(area, 0.5 * area.h)));
        let anchor = if background.is_some() {
            TextAnchor::Middle
        } else {
            anchor
        };
        let x = match anchor {
            TextAnchor::Start => area.x,
            TextAnchor::Middle => area.centre().x,
            TextAnchor::End => area.right(),
        };
        let baseline = Point::new(x, area.centre().y + BASELINE_OFFSET * self.font_size);
        let class = format!("{} {}", Face::Title.class(), self.class);
        let form = Form::Text(baseline, anchor, self.font_size, self.text.to_owned());
        background.into_iter().chain([Shape::new(class, form)])
    }
}
