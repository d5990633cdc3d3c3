//! A person's screen: what became of their last operation, and the promise that it broke.
//!
//! It depends only on the run at the cursor, so it stays until the next thing happens to that person. A wrong read is red
//! while the headline is about it, and grey after that.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, KeySet, Value, WriteId};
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
use crate::shapes::tone::Hue;
use crate::stage::Context;
use crate::stage::pen::{Pen, Style};

/// The most keys of a read that a screen shows.
const KEYS_MAX: usize = 6;

/// A value in words, with its colour.
pub(in crate::stage) type Shown = (String, Option<Hue>);

/// The violation for which an operation is red.
pub(in crate::stage) fn harm<'a>(
    context: &Context<'a>,
    last: &RequestProgress,
) -> Option<&'a Violation> {
    let moment = context.moment;
    let violation = context.violation.filter(|_| moment.display.verdicts)?;
    let is_its = match last.write() {
        Some(write) => context.focus.lost == Some(write),
        None => moment.wrong_read(violation) == Some(last.op),
    };
    (is_its && violation.at.index() < moment.happened).then_some(violation)
}

/// The words for two reads of one person.
pub(in crate::stage) fn first_and_then() -> [&'static str; 2] {
    [
        tr!(context: "before a value that was read", "first"),
        tr!(context: "before a value that was read", "then"),
    ]
}

/// How a request has ended, or that it has not: the class of its colour, and its words.
pub(in crate::stage) fn status(request: &RequestProgress) -> (&'static str, &'static str) {
    match request.outcome {
        None if request.write().is_some() => ("t-muted", tr!("saving…")),
        None => ("t-muted", tr!("reading…")),
        Some(Outcome::Written { .. }) => ("t-ok", tr!("saved ✓")),
        Some(Outcome::Answered) => ("t-muted", tr!(context: "on a person’s screen", "sees")),
        Some(Outcome::Refused) => ("t-warn", tr!(context: "a request", "refused")),
        Some(Outcome::PositionLost) => ("t-warn", tr!("position lost")),
        Some(Outcome::Unknown) => ("t-warn", tr!("no answer")),
    }
}

/// Draws a client's screen.
pub(in crate::stage) fn draw(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    client: &ClientView,
    harm: Option<&Violation>,
) {
    let (moment, m) = (context.moment, pen.sizes);
    let at = context.layout.people[usize::from(client.id.0)].screen;
    let Some(last) = context.last[usize::from(client.id.0)] else {
        return;
    };
    let class = harm.map_or("screen".to_owned(), |violation| {
        format!("screen harmed {}", violation.promise.name())
    });
    pen.rect(&class, at, 1.2 * m.gap);
    let wrong = if harm.is_some() { "t-bad" } else { "t-muted" };
    let earlier = moment
        .violation_of_read(last.invoked)
        .filter(|_| context.moment.display.verdicts);
    let harm = harm.or(earlier.map(|number| &moment.run.violations()[number]));
    let is_cramped = at.w < 11.0 * m.small && moment.structure.keys > 1;
    let inside = at.inset(if is_cramped { 0.1 } else { 0.7 } * m.gap, 0.5 * m.gap);
    let head = Rect {
        h: m.line,
        ..inside
    };
    let body = Rect::new(inside.x, head.bottom(), inside.w, inside.h - head.h);
    let screen = PersonScreen {
        client,
        last,
        harm,
        harm_tone: wrong,
        is_outdated: context.changes.is_gone(&last),
        is_initial: last.write().is_some() && moment.is_set_up(last.invoked),
    };
    screen.draw_status(pen, head, at.w);
    match last.action {
        Action::Write { write, .. } => screen.draw_write(context, pen, body, write),
        Action::Read { keys } => screen.draw_read(context, pen, body, keys),
    }
}

/// What a client's screen shows.
struct PersonScreen<'a> {
    client: &'a ClientView,
    /// The client's last operation.
    last: RequestProgress,
    /// The violation that this operation is the victim of, and the class of the words about that.
    harm: Option<&'a Violation>,
    harm_tone: &'static str,
    /// Whether the copies that took part have changed since.
    is_outdated: bool,
    /// Whether it only shows the balance with which a film begins.
    is_initial: bool,
}

impl PersonScreen<'_> {
    /// The first line: how the operation ended, or the promise that it broke.
    fn draw_status(&self, pen: &mut Pen<'_>, head: Rect, screen_width: f64) {
        let (last, harm, wrong, m) = (self.last, self.harm, self.harm_tone, pen.sizes);
        let is_write = last.write().is_some();
        let (tone, status) = status(&last);
        let (tone, status) = match harm {
            Some(_) if is_write => (wrong, tr!("saved, but lost")),
            Some(violation) => (wrong, tr(violation.promise.title())),
            None if self.is_initial => ("t-muted", tr!(context: "on a person’s screen", "balance")),
            None if self.is_outdated && last.outcome == Some(Outcome::Answered) => {
                (tone, tr!(context: "on a person’s screen", "saw earlier"))
            }
            None => (tone, status),
        };
        let is_roomy = width(status, Face::Title, m.small) <= head.w;
        let face = if is_roomy { Face::Title } else { Face::Plain };
        let class = format!("status {tone}");
        pen.text(
            Style(face, m.small, &class),
            Rect::around(head.centre(), screen_width, head.h),
            TextAnchor::Middle,
            status,
        );
        // The name of a promise alone does not say that it is broken.
        if harm.is_some() && width(status, face, m.small) + 2.0 * m.small <= head.w {
            let at = Point::new(head.x + 0.4 * m.small, head.centre().y);
            pen.path(&format!("broken {wrong}"), glyphs::cross(at, 0.3 * m.small));
        }
    }

    fn draw_write(&self, context: &Context<'_>, pen: &mut Pen<'_>, body: Rect, write: WriteId) {
        let (moment, last, harm, m) = (context.moment, self.last, self.harm, pen.sizes);
        let is_saved = matches!(last.outcome, Some(Outcome::Written { .. }));
        let text = if is_saved {
            moment.result_label(write)
        } else {
            moment.request_label(write)
        };
        let text = match last.action {
            Action::Write { key, .. } => {
                moment.fitted_value_label(key, text, body.w / m.small - 1.0)
            }
            Action::Read { .. } => text,
        };
        let is_long = width(&text, Face::Plain, m.small) > 0.7 * body.w;
        let at = if stopwatch::is_wanted(moment) && !self.is_initial {
            stopwatch::draw(context, pen, body, &last)
        } else if is_long {
            body
        } else {
            body.inset(0.08 * body.w, 0.12 * body.h)
        };
        pill(
            pen,
            at,
            &(text, Some(moment.hue(write))),
            is_saved && harm.is_none(),
        );
        if harm.is_some() {
            pen.path("hatch", glyphs::hatch(at));
        }
    }

    fn draw_read(&self, context: &Context<'_>, pen: &mut Pen<'_>, body: Rect, keys: KeySet) {
        let (moment, last, harm) = (context.moment, self.last, self.harm);
        let above_price = harm
            .is_none()
            .then(|| stopwatch::draw_below_read(context, pen, body, &last));
        let body = above_price.flatten().unwrap_or(body);
        match harm.and_then(|violation| WrongRead::of(moment, violation, last.op)) {
            Some(harm) => self.draw_wrong_read(moment, pen, body, harm),
            None if last.outcome == Some(Outcome::Answered) => {
                self.draw_values(moment, pen, body, keys)
            }
            None => pen.value(
                "t-muted",
                body,
                if last.outcome.is_none() { "?" } else { "–" },
            ),
        }
    }

    /// What the client saw, beside what makes that wrong.
    fn draw_wrong_read(&self, moment: &Moment<'_>, pen: &mut Pen<'_>, body: Rect, harm: WrongRead) {
        let (wrong, m) = (self.harm_tone, pen.sizes);
        let seen = |key: KeyId| self.seen(moment, key);
        let (upper, lower) = (body.cell(1, 2, 0), body.cell(1, 2, 1));
        match harm {
            WrongRead::OwnWrite(key, wrote) => {
                row(
                    pen,
                    upper,
                    tr!(context: "on a person’s screen", "wrote"),
                    &[wrote],
                );
                row(
                    pen,
                    lower,
                    tr!(context: "on a person’s screen", "saw"),
                    &seen(key),
                );
            }
            WrongRead::WentBack(key, before) => {
                let [first, then] = first_and_then();
                row(pen, upper, first, &[before]);
                row(pen, lower, then, &seen(key));
            }
            WrongRead::Gap { missing, shown } => {
                let gap = upper.inset(0.0, 0.15 * m.gap);
                pen.rect(&format!("gap {wrong}"), gap, 0.8 * m.gap);
                let words = match &self.labelled(moment, missing, gap.w / m.small)[..] {
                    [(old, _)] if self.has_seen(missing) => old.clone(),
                    _ => tr!("{key} missing", key = moment.names.key(missing)),
                };
                pen.note(wrong, gap, TextAnchor::Middle, &words);
                row(pen, lower, "", &seen(shown));
            }
            WrongRead::Old(key) => {
                pen.note(
                    wrong,
                    Rect { h: m.line, ..body },
                    TextAnchor::Middle,
                    tr!("old value"),
                );
                row(
                    pen,
                    Rect::new(body.x, body.y + m.line, body.w, body.h - m.line),
                    "",
                    &match moment.structure.keys {
                        1 => seen(key),
                        _ => self.labelled(moment, key, body.w / m.small),
                    },
                );
            }
        }
    }

    /// What a read returned, with a cell for each key.
    fn draw_values(&self, moment: &Moment<'_>, pen: &mut Pen<'_>, body: Rect, keys: KeySet) {
        let size = pen.sizes.small;
        let keys: Vec<KeyId> = keys.iter().take(KEYS_MAX).collect();
        let seen = |key: KeyId| match keys.len() {
            1 => self.labelled(moment, key, 0.84 * body.w / size),
            _ => self.seen(moment, key),
        };
        let rows = keys.len().min(2);
        let values = keys.iter().flat_map(|key| seen(*key));
        let is_short = rows == 1 && values.map(|(text, _)| text.len()).sum::<usize>() < 12;
        let body = if is_short {
            body.inset(0.08 * body.w, 0.06 * body.h)
        } else {
            body
        };
        for (i, key) in keys.iter().enumerate() {
            let is_named = keys.len() == 2 && seen(*key).iter().all(|(text, _)| text.len() < 5);
            let name = if is_named { moment.names.key(*key) } else { "" };
            row(
                pen,
                body.cell(keys.len().div_ceil(2), rows, i),
                name,
                &seen(*key),
            );
        }
    }

    /// The value that the client saw for a key, and its siblings.
    fn seen(&self, moment: &Moment<'_>, key: KeyId) -> Vec<Shown> {
        let all = Moment::values_with_siblings(&self.client.seen, &self.client.siblings, key);
        all.map(|held| shown(moment, key, held)).collect()
    }

    fn has_seen(&self, key: KeyId) -> bool {
        self.client.seen[usize::from(key.0)].value != Value::Absent
    }

    /// What the client saw. A single value has its key's name before it, if both fit.
    fn labelled(&self, moment: &Moment<'_>, key: KeyId, width_em: f64) -> Vec<Shown> {
        let mut seen = self.seen(moment, key);
        if let [(value, _)] = &mut seen[..]
            && self.has_seen(key)
        {
            *value = moment.fitted_value_label(key, std::mem::take(value), width_em - 1.0);
        }
        seen
    }
}

/// What a key holds, in words.
pub(in crate::stage) fn shown(moment: &Moment<'_>, key: KeyId, held: Held) -> Shown {
    let text = match held.value {
        Value::Absent if moment.structure.keys > 1 => {
            tr!(context: "a key has no value", "no {key}", key = moment.names.key(key))
        }
        value => moment.value_label(key, value),
    };
    (text, moment.hue_of_answer(key, held, moment.happened))
}

/// Values side by side, after a word.
fn row(pen: &mut Pen<'_>, mut at: Rect, word: &str, values: &[Shown]) {
    let m = pen.sizes;
    if !word.is_empty() {
        // Short words get the same room, so that the values of two rows are in line.
        let w = width(word, Face::Plain, m.small).max(3.0 * m.small) + 0.5 * m.gap;
        let w = w.min(0.6 * at.w);
        pen.note("t-ink", Rect { w, ..at }, TextAnchor::Start, word);
        at = Rect::new(at.x + w, at.y, at.w - w, at.h);
    }
    let (across, down) = pen.grid_for(at, values.iter().map(|(text, _)| text.as_str()));
    for (i, value) in values.iter().enumerate() {
        pill(
            pen,
            at.cell(across, down, i).grown(-0.15 * m.gap),
            value,
            true,
        );
    }
}

/// A value on its colour. If it is not certain, it is only outlined in that colour.
fn pill(pen: &mut Pen<'_>, at: Rect, (text, hue): &Shown, is_certain: bool) {
    let (m, hue) = (pen.sizes, hue_class_or_grey(*hue));
    let (body, ink) = if is_certain {
        ("pill", "on-hue")
    } else {
        ("pill hollow", "in-hue")
    };
    pen.rect(&format!("{body} {hue}"), at, 0.8 * m.gap);
    pen.value(&format!("value {ink} {hue}"), at, text);
}
