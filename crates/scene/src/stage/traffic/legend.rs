//! The legend below the rows. It has what the settings can show, and so does not change while time runs.

use replication::protocol::write_wait::write_quorum;
use replication::scenario::Visible;
use text::tr;

use super::Context;
use super::cast::Cast;
use super::layout::{LINE, TYPE};
use super::reads::BADGE_R;
use super::sheet::{Sheet, Text};
use crate::picture::geometry::{Point, Rect, path};
use crate::picture::label::{Face, Label, TextAnchor, width};
use crate::picture::shape::{Form, Shape};
use crate::picture::tone::Tone;
use crate::query::moment::Moment;
use crate::stage::quorums::inequality::Inequality;

/// The width of a sign with the room after it, and the room after its words.
const SIGN_W: f64 = 22.0;
const GAP: f64 = 8.0;
const ROW_H: f64 = LINE + 3.0;

/// The sign before some words.
#[derive(Clone, Copy)]
enum Sign {
    /// An arrow with this class of colour.
    Arrow(&'static str),
    /// A rectangle with these classes and this radius.
    Area(&'static str, f64),
    /// A letter on this class of colour.
    Badge(&'static str, &'static str),
    Nothing,
}

/// The height that the legend needs in a width.
pub(super) fn height(now: &Moment<'_>, cast: Cast, room: f64, is_narrow: bool) -> f64 {
    let last = placed(now, cast, room, is_narrow).pop();
    last.map_or(0.0, |(at, ..)| at.y + ROW_H + 2.0)
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let (layout, area) = (context.layout, context.layout.legend);
    if area.h == 0.0 {
        return;
    }
    let mut end_x = 0.0;
    for (at, sign, words) in placed(context.now, context.cast, area.w, layout.is_narrow) {
        let left = Point::new(area.x + at.x, area.y + at.y + 0.5 * ROW_H);
        sheet.stand_all(sign.shapes(left));
        let label = label(left.moved(sign.width(), 0.0), words);
        end_x = label.bounds().right();
        sheet.stand_all([label.shape()]);
    }
    // It ends at the line of "now", unless the entries reach that far.
    let words = tr!("time → now");
    let axis_w = width(words, Face::Plain, TYPE);
    let left = (layout.past.right() + 12.0 - axis_w).max(end_x + 2.0 * GAP);
    let right = Point::new(left + axis_w, area.bottom() - 2.0 - 0.5 * ROW_H);
    let axis = label(right, words.to_owned()).anchored(TextAnchor::End);
    sheet.stand_all((right.x <= area.right()).then(|| axis.shape()));
}

fn label(left: Point, words: String) -> Label {
    Label::new(left.moved(0.0, 0.35 * TYPE), words, Face::Plain, TYPE).toned(Tone::Muted)
}

/// The entries in rows of at most this width, each with its upper left corner.
fn placed(now: &Moment<'_>, cast: Cast, room: f64, is_narrow: bool) -> Vec<(Point, Sign, String)> {
    let mut next = Point::default();
    let place = |(sign, words): (Sign, String)| {
        let w = sign.width() + width(&words, Face::Plain, TYPE);
        if next.x + w > room && next.x > 0.0 {
            next = Point::new(0.0, next.y + ROW_H);
        }
        let at = next;
        next.x += w + if is_narrow { 0.5 * GAP } else { GAP };
        (at, sign, words)
    };
    entries(now, cast, is_narrow)
        .into_iter()
        .map(place)
        .collect()
}

fn entries(now: &Moment<'_>, cast: Cast, is_narrow: bool) -> Vec<(Sign, String)> {
    let (scenario, is_leaderless) = (now.run.scenario(), now.is_leaderless());
    let withholds = now.has_logs()
        && scenario.settings.visible != Visible::OnAppend
        && write_quorum(scenario) > 1;
    let all = [
        (true, Sign::Arrow("t-asker"), tr!("Q: question")),
        (cast.keys > 1, Sign::Arrow("t-answerer"), tr!("A: answer")),
        (true, Sign::Arrow("t-ok"), tr!("confirmation")),
        (
            true,
            Sign::Area("request-bar of-read", 5.0),
            tr!(context: "in a legend", "read"),
        ),
        (
            now.shows.verdicts && !is_narrow,
            Sign::Area("request-bar of-read stale-read", 5.0),
            tr!("stale read"),
        ),
        (
            now.shows.verdicts,
            Sign::Area("stale-band", 2.0),
            tr!("stale copy"),
        ),
        (
            withholds,
            Sign::Area("withheld-band t-asker", 2.0),
            tr!("has it, but hides it"),
        ),
        (
            is_leaderless,
            Sign::Badge("W", "t-asker"),
            tr!(context: "a copy, a write", "confirmed"),
        ),
        (
            is_leaderless,
            Sign::Badge("R", "t-reader"),
            tr!(context: "a copy, a read", "answered"),
        ),
        (
            is_leaderless,
            Sign::Area("in-both", 5.0),
            tr!(context: "a copy, two quorums", "in both"),
        ),
    ];
    let shown = all.into_iter().filter(|(is_shown, ..)| *is_shown);
    let mut entries = Vec::from_iter(shown.map(|(_, sign, words)| (sign, words.to_owned())));
    if is_leaderless && now.shows.verdicts && !is_narrow {
        let (_, sum, verdict) = Inequality::of_settings(now).verdict();
        entries.push((
            Sign::Nothing,
            tr!("{name}: {value}", name = sum, value = verdict),
        ));
    }
    entries
}

impl Sign {
    fn width(self) -> f64 {
        if matches!(self, Sign::Nothing) {
            GAP
        } else {
            SIGN_W
        }
    }

    fn shapes(self, left: Point) -> Vec<Shape> {
        match self {
            Sign::Arrow(tone) => vec![
                Shape::path(
                    format!("hop {tone}"),
                    path("M# #h10", &[left.x + 1.0, left.y]),
                ),
                Shape::path(
                    format!("hop-head {tone}"),
                    path("M# #l-8-4v8z", &[left.x + 18.0, left.y]),
                ),
            ],
            Sign::Area(class, radius) => {
                let area = Rect::new(left.x + 1.0, left.y - 5.0, 17.0, 10.0);
                vec![Shape::new(class, Form::Rect(area, radius))]
            }
            Sign::Badge(letter, tone) => {
                let centre = left.moved(10.0, 0.0);
                let disc = Shape::new(
                    format!("pellet {tone}"),
                    Form::Circle(centre, BADGE_R - 0.5),
                );
                let text = Text::plain(letter, "on-tone")
                    .shapes(Rect::around(centre, 0.0, 0.0), TextAnchor::Middle);
                [disc].into_iter().chain(text).collect()
            }
            Sign::Nothing => Vec::new(),
        }
    }
}
