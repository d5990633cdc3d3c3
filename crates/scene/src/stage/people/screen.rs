//! Draws a person's screen: the status of their last request, its values, and the promise that it broke, if any.
//!
//! The screen depends only on the run at the cursor, so it stays until the next thing happens to that person. A wrong read is red
//! while the headline is about it, and grey after that. A *person* is a client, and a *promise* is a consistency guarantee. The
//! *headline* is the first line of the caption. The *cursor* is the playback position in a simulated run. *Verdicts* are the
//! marks on stale values and lost writes, which an exam hides.

use narration::Wording;
use replication::primitives::ids::{KeyId, KeySet, Value, WriteId};
use replication::promise::Violation;
use replication::run::ClientView;
use replication::trace::{Action, Outcome};
use run_index::{Moment, RequestProgress};
use text::tr;

use super::stopwatch;
use super::wrong_read::WrongRead;
use crate::appearance::{Appearance, hue_class_or_grey};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::stage::coloured_value::ColouredValue;
use crate::stage::context::Context;
use crate::stage::pen::{Pen, Style};

/// The maximum number of keys of a read that a screen shows.
const KEYS_MAX: usize = 6;

/// The contents of a client's screen.
struct Screen<'a> {
    client: &'a ClientView,
    /// The client's last request.
    request: RequestProgress,
    /// The violation that this request is the victim of, whether or not it is still highlighted.
    violation: Option<&'a Violation>,
    /// The CSS class of the texts about the violation.
    violation_tone: &'static str,
    /// Whether the replicas that took part have changed since.
    is_outdated: bool,
    /// Whether the request only sets up the scenario, by writing the initial balance of an account.
    is_setup: bool,
}

/// Draws a client's screen. `highlighted` is the violation for which the screen is red.
pub(super) fn draw(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    client: &ClientView,
    highlighted: Option<&Violation>,
) {
    let (moment, sizes) = (context.moment, pen.sizes);
    let rect = context.layout.clients[usize::from(client.id.0)].screen;
    let Some(request) = context.last_requests[usize::from(client.id.0)] else {
        return;
    };
    let class = highlighted.map_or("screen".to_owned(), |violation| {
        format!("screen harmed {}", violation.promise.name())
    });
    pen.rect(&class, rect, 1.2 * sizes.gap);
    let earlier_violation = match moment.violation_of_read(request.invoked) {
        Some(index) if moment.display.verdicts => Some(&moment.run.violations()[index]),
        _ => None,
    };
    let screen = Screen {
        client,
        request,
        violation: highlighted.or(earlier_violation),
        violation_tone: if highlighted.is_some() {
            "t-bad"
        } else {
            "t-muted"
        },
        is_outdated: context.changes.is_outdated(&request),
        is_setup: request.write().is_some() && moment.is_setup(request.invoked),
    };
    let is_cramped = rect.w < 11.0 * sizes.small_font && moment.structure.keys > 1;
    let padding = if is_cramped { 0.1 } else { 0.7 } * sizes.gap;
    let inside = rect.inset(padding, 0.5 * sizes.gap);
    let (status_line, body) = split_top(inside, sizes.line_h);
    screen.draw_status(pen, status_line, rect.w);
    match request.action {
        Action::Write { key, write, .. } => screen.draw_write(context, pen, body, key, write),
        Action::Read { keys } => screen.draw_read(context, pen, body, keys),
    }
}

impl Screen<'_> {
    /// How the request has ended, or the promise that it broke: the CSS class of its colour, and its text.
    fn status(&self) -> (&'static str, &'static str) {
        let is_write = self.request.write().is_some();
        match self.violation {
            Some(_) if is_write => return (self.violation_tone, tr!("saved, but lost")),
            Some(violation) => return (self.violation_tone, tr(violation.promise.title())),
            None => {}
        }
        match self.request.outcome {
            _ if self.is_setup => ("t-muted", tr!(context: "on a person’s screen", "balance")),
            None if is_write => ("t-muted", tr!("saving…")),
            None => ("t-muted", tr!("reading…")),
            Some(Outcome::Written { .. }) => ("t-ok", tr!("saved ✓")),
            Some(Outcome::Answered) if self.is_outdated => (
                "t-muted",
                tr!(context: "on a person’s screen", "saw earlier"),
            ),
            Some(Outcome::Answered) => ("t-muted", tr!(context: "on a person’s screen", "sees")),
            Some(Outcome::Refused) => ("t-warn", tr!(context: "a request", "refused")),
            Some(Outcome::PositionLost) => ("t-warn", tr!("position lost")),
            Some(Outcome::Unknown) => ("t-warn", tr!("no answer")),
        }
    }

    fn draw_status(&self, pen: &mut Pen<'_>, line: Rect, screen_w: f64) {
        let (font_size, (tone, status)) = (pen.sizes.small_font, self.status());
        let fits_in_bold = width(status, Face::Title, font_size) <= line.w;
        let face = if fits_in_bold {
            Face::Title
        } else {
            Face::Plain
        };
        let style = Style(face, font_size, &format!("status {tone}"));
        let full_line = Rect::around(line.centre(), screen_w, line.h);
        pen.text(style, full_line, TextAnchor::Middle, status);
        // The name of a promise alone does not say that it is broken, so it gets a cross.
        if self.violation.is_some() && width(status, face, font_size) + 2.0 * font_size <= line.w {
            let centre = Point::new(line.x + 0.4 * font_size, line.centre().y);
            let class = format!("broken {wrong}", wrong = self.violation_tone);
            pen.path(&class, glyphs::cross(centre, 0.3 * font_size));
        }
    }

    fn draw_write(
        &self,
        context: &Context<'_>,
        pen: &mut Pen<'_>,
        body: Rect,
        key: KeyId,
        write: WriteId,
    ) {
        let (moment, font_size) = (context.moment, pen.sizes.small_font);
        let is_saved = matches!(self.request.outcome, Some(Outcome::Written { .. }));
        let text = if is_saved {
            moment.result_label(write)
        } else {
            moment.request_label(write)
        };
        let available_em = body.w / font_size - 1.0;
        let text = moment.fitted_value_label(key, text, available_em);
        // The area for the value. A stopwatch takes the lower part of the body, and returns the rest.
        let rect = if stopwatch::is_shown(moment) && !self.is_setup {
            stopwatch::draw(context, pen, body, &self.request)
        } else if width(&text, Face::Plain, font_size) > 0.7 * body.w {
            body
        } else {
            body.inset(0.08 * body.w, 0.12 * body.h)
        };
        let (hue, is_lost) = (Some(moment.hue(write)), self.violation.is_some());
        draw_pill(
            pen,
            rect,
            &ColouredValue { text, hue },
            is_saved && !is_lost,
        );
        if is_lost {
            pen.path("hatch", glyphs::hatch(rect));
        }
    }

    fn draw_read(&self, context: &Context<'_>, pen: &mut Pen<'_>, mut body: Rect, keys: KeySet) {
        let (moment, read) = (context.moment, &self.request);
        if let Some(violation) = self.violation {
            if let Some(wrong_read) = WrongRead::classify(moment, violation, read.op) {
                return self.draw_wrong_read(moment, pen, body, wrong_read);
            }
        } else if let Some(rest) = stopwatch::draw_below_read(context, pen, body, read) {
            body = rest;
        }
        match read.outcome {
            Some(Outcome::Answered) => self.draw_values(moment, pen, body, keys),
            Some(_) => pen.value("t-muted", body, "–"),
            None => pen.value("t-muted", body, "?"),
        }
    }

    /// Draws what the client saw, below what makes that wrong.
    fn draw_wrong_read(
        &self,
        moment: &Moment<'_>,
        pen: &mut Pen<'_>,
        body: Rect,
        wrong_read: WrongRead,
    ) {
        let (tone, sizes) = (self.violation_tone, pen.sizes);
        let seen = |key: KeyId| self.seen(moment, key);
        let (upper, lower) = (body.cell(1, 2, 0), body.cell(1, 2, 1));
        match wrong_read {
            WrongRead::OwnWrite(key, written) => {
                let wrote = tr!(context: "on a person’s screen", "wrote");
                let saw = tr!(context: "on a person’s screen", "saw");
                draw_row(pen, upper, wrote, &[written]);
                draw_row(pen, lower, saw, &seen(key));
            }
            WrongRead::WentBack(key, seen_before) => {
                let [first, then] = first_and_then();
                draw_row(pen, upper, first, &[seen_before]);
                draw_row(pen, lower, then, &seen(key));
            }
            WrongRead::Gap { missing, shown } => {
                let gap = upper.inset(0.0, 0.15 * sizes.gap);
                pen.rect(&format!("gap {wrong}", wrong = tone), gap, 0.8 * sizes.gap);
                let text =
                    match &self.seen_with_key_name(moment, missing, gap.w / sizes.small_font)[..] {
                        [old] if self.has_seen(missing) => old.text.clone(),
                        _ => tr!("{key} missing", key = moment.names.key(missing)),
                    };
                pen.note(tone, gap, TextAnchor::Middle, &text);
                draw_row(pen, lower, "", &seen(shown));
            }
            WrongRead::Stale(key) => {
                let (heading, rest) = split_top(body, sizes.line_h);
                pen.note(tone, heading, TextAnchor::Middle, tr!("old value"));
                let values = match moment.structure.keys {
                    1 => seen(key),
                    _ => self.seen_with_key_name(moment, key, body.w / sizes.small_font),
                };
                draw_row(pen, rest, "", &values);
            }
        }
    }

    /// Draws what a read returned, in a grid with a cell for each key.
    fn draw_values(&self, moment: &Moment<'_>, pen: &mut Pen<'_>, body: Rect, keys: KeySet) {
        let font_size = pen.sizes.small_font;
        let keys: Vec<KeyId> = keys.iter().take(KEYS_MAX).collect();
        let seen = |key: KeyId| match keys.len() {
            1 => self.seen_with_key_name(moment, key, 0.84 * body.w / font_size),
            _ => self.seen(moment, key),
        };
        let (columns, rows) = (keys.len().div_ceil(2), keys.len().min(2));
        let values = keys.iter().flat_map(|key| seen(*key));
        let is_short = rows == 1 && values.map(|value| value.text.len()).sum::<usize>() < 12;
        let grid = if is_short {
            body.inset(0.08 * body.w, 0.06 * body.h)
        } else {
            body
        };
        for (i, key) in keys.iter().enumerate() {
            let is_named = keys.len() == 2 && seen(*key).iter().all(|value| value.text.len() < 5);
            let name = if is_named { moment.names.key(*key) } else { "" };
            draw_row(pen, grid.cell(columns, rows, i), name, &seen(*key));
        }
    }

    /// The value that the client saw for a key, and its siblings.
    fn seen(&self, moment: &Moment<'_>, key: KeyId) -> Vec<ColouredValue> {
        Moment::values_with_siblings(&self.client.seen, &self.client.siblings, key)
            .map(|held| ColouredValue::of_answer(moment, key, held))
            .collect()
    }

    fn has_seen(&self, key: KeyId) -> bool {
        self.client.seen[usize::from(key.0)].value != Value::Absent
    }

    /// Like [`Self::seen`], but a single value has its key's name before it, if both fit.
    fn seen_with_key_name(
        &self,
        moment: &Moment<'_>,
        key: KeyId,
        width_em: f64,
    ) -> Vec<ColouredValue> {
        let mut seen = self.seen(moment, key);
        if let [ColouredValue { text, .. }] = &mut seen[..]
            && self.has_seen(key)
        {
            *text = moment.fitted_value_label(key, std::mem::take(text), width_em - 1.0);
        }
        seen
    }
}

/// The prefixes for the values of two reads by one person.
pub(in crate::stage) fn first_and_then() -> [&'static str; 2] {
    [
        tr!(context: "before a value that was read", "first"),
        tr!(context: "before a value that was read", "then"),
    ]
}

/// Splits a rectangle into a top part of height `h`, and the rest.
fn split_top(rect: Rect, h: f64) -> (Rect, Rect) {
    let rest = Rect::new(rect.x, rect.y + h, rect.w, rect.h - h);
    (Rect { h, ..rect }, rest)
}

/// Draws values side by side, after a prefix.
fn draw_row(pen: &mut Pen<'_>, mut rect: Rect, prefix: &str, values: &[ColouredValue]) {
    let sizes = pen.sizes;
    if !prefix.is_empty() {
        // Short prefixes get the same width, so that the values of two rows are aligned.
        let w = width(prefix, Face::Plain, sizes.small_font).max(3.0 * sizes.small_font)
            + 0.5 * sizes.gap;
        let w = w.min(0.6 * rect.w);
        pen.note("t-ink", Rect { w, ..rect }, TextAnchor::Start, prefix);
        rect = Rect::new(rect.x + w, rect.y, rect.w - w, rect.h);
    }
    let (columns, rows) = pen.grid_for(rect, values.iter().map(|value| value.text.as_str()));
    for (i, value) in values.iter().enumerate() {
        let cell = rect.cell(columns, rows, i).grown(-0.15 * sizes.gap);
        draw_pill(pen, cell, value, true);
    }
}

/// Draws a value on its colour, or only outlined in that colour if it is not certain.
fn draw_pill(pen: &mut Pen<'_>, rect: Rect, value: &ColouredValue, is_certain: bool) {
    let hue = hue_class_or_grey(value.hue);
    let (body, ink) = if is_certain {
        ("pill", "on-hue")
    } else {
        ("pill hollow", "in-hue")
    };
    pen.rect(&format!("{body} {hue}"), rect, 0.8 * pen.sizes.gap);
    pen.value(&format!("value {ink} {hue}"), rect, &value.text);
}
