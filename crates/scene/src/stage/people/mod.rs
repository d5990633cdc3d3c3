//! A client: a circle with a name, its screen, and what it is doing in words.

pub(super) mod screen;
pub(super) mod stopwatch;
pub(super) mod waits;
pub(crate) mod wrong_read;

use narration::Wording;
use narration::quantity::listed;
use narration::role_names::stage_name;
use replication::primitives::ids::Place;
use replication::promise::Violation;
use replication::run::ClientView;
use replication::scenario::ReadPolicy;
use replication::trace::{Action, Outcome};
use run_index::{LastOp, Moment};
use text::tr;

use super::Context;
use super::pen::{Pen, Style, classes};
use super::picture::Actor;
use super::replicas::spoken::with_comma;
use crate::shapes::geometry::Point;
use crate::shapes::glyphs;
use crate::shapes::label::{Face, width};
use waits::Wait;

/// A client on the stage.
pub(super) fn person(context: &Context<'_>, client: &ClientView) -> Actor {
    let Context { moment, layout, .. } = context;
    let (m, number) = (&layout.sizes, usize::from(client.id.0));
    let seat = layout.people[number];
    let name = moment.names.client(client.id);
    let harm = context.last[number].and_then(|last| screen::harm(context, &last));
    let is_bad = harm.is_some()
        || (context.moment.display.verdicts && context.focus.clients.contains(&client.id));
    let mut aria = with_comma(name, &doing(moment, client));

    let mut pen = Pen::new(m);
    let at = seat.body.centre();
    let is_idle = context.is_idle(Place::Client(client.id));
    let r = seat.body.w * if is_idle { 0.37 } else { 0.5 };
    draw_figure(&mut pen, at, r);
    if is_idle {
        pen.text(
            Style(Face::Title, m.small, "name t-muted"),
            seat.name,
            seat.name_anchor(),
            name,
        );
    } else {
        pen.name(seat.name, seat.name_anchor(), name);
    }
    screen::draw(context, &mut pen, client, harm);
    if let Some(mut wait) = Wait::of_writer(context, client.id) {
        // The slots may use the room of a neighbour who has none.
        let idle = moment
            .clients()
            .iter()
            .filter(|other| Wait::of_writer(context, other.id).is_none());
        let mut rooms = idle.map(|other| layout.people[usize::from(other.id.0)].wait);
        let beside = rooms.find(|room| room.y == seat.wait.y && room.gap(seat.wait) < m.gap);
        let mut room = seat.wait.joined(beside.unwrap_or(seat.wait));
        if beside.is_some() {
            wait.name_writer(name);
        } else if seat.name.right() <= room.x + 0.5 && seat.name.y == room.y {
            // In a crowded row, they follow the name, or they would seem to belong to the next person.
            let end = seat.name.x + width(name, Face::Title, m.name) + 0.5 * m.gap;
            room.x = end.min(room.x);
        }
        wait.draw(&mut pen, room, at.x);
    }
    if let Some(violation) = harm {
        aria = with_broken_promise(&aria, violation);
    }
    Actor {
        place: Place::Client(client.id),
        name: name.to_owned(),
        class: classes("person", &[(is_bad, "bad"), (is_idle, "idle")]),
        rect: seat.body,
        up: true,
        is_idle,
        shapes: pen.shapes,
        aria,
    }
}

/// Draws a head and shoulders in a circle.
pub(super) fn draw_figure(pen: &mut Pen<'_>, at: Point, r: f64) {
    let (head, head_r) = glyphs::head(at, r);
    pen.circle("body", at, r);
    pen.circle("person-mark", head, head_r);
    pen.path("person-mark", glyphs::shoulders(at, r));
}

/// What a screen reader says of a victim.
pub(super) fn with_broken_promise(aria: &str, violation: &Violation) -> String {
    let more = tr!(
        ", broken promise: {title}",
        title = tr(violation.promise.title())
    );
    tr!("{aria}{more}")
}

/// What a client carries or avoids: texts for its note, the longest first, and the same as a phrase.
pub(crate) fn aside(moment: &Moment<'_>, client: &ClientView) -> Option<(Vec<String>, String)> {
    if client.evicted != 0 {
        let nodes = moment
            .replicas()
            .filter(|node| client.evicted & node.id.bit() != 0);
        let names = Vec::from_iter(nodes.map(|node| stage_name(moment, node.id)));
        let names = listed(&names);
        return Some((
            vec![
                tr!("avoids {names}"),
                tr!(context: "what a person does", "avoids").to_owned(),
            ],
            tr!("does not read from {names}"),
        ));
    }
    if !matches!(moment.run.settings().reads, ReadPolicy::SessionToken { .. }) {
        return None;
    }
    let tokens = client.tokens.iter().filter(|token| token.index > 0);
    let tokens: Vec<String> = tokens
        .map(|token| format!("({},{})", token.epoch, token.index))
        .collect();
    let newest = client.tokens.iter().max().filter(|token| token.index > 0)?;
    let short = format!("({},{})", newest.epoch, newest.index);
    let all = tokens.join(" ");
    Some((
        vec![tr!("token {all}"), tr!("token {short}"), short],
        tr!("carries the token {all}"),
    ))
}

/// What a client is doing, or did last.
pub(crate) fn doing(moment: &Moment<'_>, client: &ClientView) -> String {
    let Some(LastOp {
        action,
        outcome: ended,
        ..
    }) = moment.last_op(client.id)
    else {
        return tr!("has done nothing yet").to_owned();
    };
    match (action, ended) {
        (Action::Write { write, .. }, None) => {
            tr!("waits for “done” for #{number}", number = write.0)
        }
        (Action::Write { write, .. }, Some(Outcome::Refused)) => {
            tr!("#{number} was refused", number = write.0)
        }
        (Action::Write { write, .. }, Some(Outcome::Unknown)) => {
            tr!("#{number}: no answer", number = write.0)
        }
        (Action::Write { write, .. }, Some(_)) => {
            tr!(
                "has written {write}",
                write = moment.write_number_with_retry(write)
            )
        }
        (Action::Read { keys }, None) => tr!("reads {keys}", keys = moment.key_names(keys)),
        (Action::Read { .. }, Some(Outcome::PositionLost)) => {
            tr!("was told: position lost").to_owned()
        }
        (Action::Read { .. }, Some(Outcome::Refused)) => {
            tr!(context: "what a person does", "was refused").to_owned()
        }
        (Action::Read { .. }, Some(Outcome::Unknown)) => tr!("got no answer").to_owned(),
        (Action::Read { keys }, Some(_)) => {
            let seen = |key| moment.siblings_text(&client.seen, &client.siblings, key);
            let seen: Vec<String> = keys.iter().map(seen).collect();
            tr!("saw {values}", values = listed(&seen))
        }
    }
}
