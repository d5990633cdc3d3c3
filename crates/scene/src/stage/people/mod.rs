//! Draws a client as a person: a circle with a name, and a screen that shows the client's last request.
//!
//! This file also describes in text what a client is doing. A *violation* is a broken *promise* (consistency guarantee). *Slots*
//! are boxes that fill as replicas acknowledge a write. The strings passed to a `Pen` are CSS classes, and `aria` is the text for
//! screen readers.

pub(super) mod screen;
mod stopwatch;
pub(crate) mod wrong_read;

use narration::Wording;
use narration::quantity::listed;
use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, Place, Position};
use replication::run::ClientView;
use replication::scenario::ReadPolicy;
use replication::trace::{Action, Outcome};
use run_index::Moment;
use text::tr;

use super::ack_slots::AckSlots;
use super::context::Context;
use super::pen::{Pen, Style, classes};
use super::picture::Actor;
use super::replicas::aria_text::join_with_comma;
use crate::shapes::glyphs;
use crate::shapes::label::{Face, width};

/// Draws a client with everything that has a fixed position around it.
pub(super) fn draw(context: &Context<'_>, client: &ClientView) -> Actor {
    let Context { moment, layout, .. } = context;
    let (sizes, index) = (&layout.sizes, usize::from(client.id.0));
    let areas = layout.clients[index];
    let name = moment.names.client(client.id);
    let violation = context.last_requests[index].and_then(|last| context.violation_of(&last));
    // `focus` has the clients of the selected violation. An exam hides such marks (`verdicts`).
    let is_in_violation = violation.is_some()
        || (moment.display.verdicts && context.focus.clients.contains(&client.id));
    let is_idle = context.is_idle(Place::Client(client.id));

    let mut pen = Pen::new(sizes);
    let centre = areas.body.centre();
    let radius = areas.body.w * if is_idle { 0.37 } else { 0.5 };
    let (head, head_radius) = glyphs::head(centre, radius);
    pen.circle("body", centre, radius);
    pen.circle("person-mark", head, head_radius);
    pen.path("person-mark", glyphs::shoulders(centre, radius));
    if is_idle {
        let style = Style(Face::Title, sizes.small_font, "name t-muted");
        pen.text(style, areas.name, areas.name_anchor(), name);
    } else {
        pen.name(areas.name, areas.name_anchor(), name);
    }
    screen::draw(context, &mut pen, client, violation);
    draw_ack_slots(context, &mut pen, client.id, name);

    let mut aria = join_with_comma(name, &describe_activity(moment, client));
    if let Some(violation) = violation {
        let title = tr(violation.promise.title());
        let more = tr!(", broken promise: {title}");
        aria = tr!("{aria}{more}");
    }
    Actor {
        place: Place::Client(client.id),
        name: name.to_owned(),
        class: classes("person", &[(is_in_violation, "bad"), (is_idle, "idle")]),
        rect: areas.body,
        is_up: true,
        is_idle,
        shapes: pen.shapes,
        aria,
    }
}

/// Draws the acknowledgements that a client's write waits for in a leaderless system.
fn draw_ack_slots(context: &Context<'_>, pen: &mut Pen<'_>, client: ClientId, name: &str) {
    let Some(mut slots) = AckSlots::of_writer(context, client) else {
        return;
    };
    let (people, sizes) = (&context.layout.clients, pen.sizes);
    let areas = people[usize::from(client.0)];
    // The slots may also use the adjoining area of a neighbour who shows no slots. Then the caption has to name the writer.
    let borrowed = context
        .moment
        .clients()
        .iter()
        .filter(|other| AckSlots::of_writer(context, other.id).is_none())
        .map(|other| people[usize::from(other.id.0)].ack_slots)
        .find(|other| other.y == areas.ack_slots.y && other.gap(areas.ack_slots) < sizes.gap);
    let mut rect = areas.ack_slots.union(borrowed.unwrap_or(areas.ack_slots));
    let is_right_of_name = areas.name.right() <= rect.x + 0.5 && areas.name.y == rect.y;
    if borrowed.is_some() {
        slots.name_writer(name);
    } else if is_right_of_name {
        // In a crowded row, the slots follow the name closely, or they would seem to belong to the next person.
        let name_end = areas.name.x + width(name, Face::Title, sizes.name_font) + 0.5 * sizes.gap;
        rect.x = name_end.min(rect.x);
    }
    slots.draw(pen, rect, areas.body.centre().x);
}

/// A client's session state as text: the replicas that it avoids, or its session token.
pub(super) struct SessionText {
    /// For a note, the longest first.
    pub wordings: Vec<String>,
    /// For screen readers.
    pub aria: String,
}

pub(super) fn session_text(moment: &Moment<'_>, client: &ClientView) -> Option<SessionText> {
    // `evicted` has a bit for each replica that the client no longer reads from.
    if client.evicted != 0 {
        let avoided = moment
            .replicas()
            .filter(|node| client.evicted & node.id.bit() != 0);
        let names = Vec::from_iter(avoided.map(|node| stage_name(moment, node.id)));
        let names = listed(&names);
        return Some(SessionText {
            wordings: vec![
                tr!("avoids {names}"),
                tr!(context: "what a person does", "avoids").to_owned(),
            ],
            aria: tr!("does not read from {names}"),
        });
    }
    if !matches!(moment.run.settings().reads, ReadPolicy::SessionToken { .. }) {
        return None;
    }
    // A client has a token for each partition: the log position that a replica must have reached to answer it.
    let is_set = |token: &&Position| token.index > 0;
    let token_text = |token: &Position| format!("({},{})", token.epoch, token.index);
    let short = token_text(client.tokens.iter().max().filter(is_set)?);
    let all = Vec::from_iter(client.tokens.iter().filter(is_set).map(token_text)).join(" ");
    Some(SessionText {
        wordings: vec![tr!("token {all}"), tr!("token {short}"), short],
        aria: tr!("carries the token {all}"),
    })
}

/// A phrase for what a client is doing, or did last: "reads x", "saw 5".
pub(crate) fn describe_activity(moment: &Moment<'_>, client: &ClientView) -> String {
    let Some(last) = moment.last_op(client.id) else {
        return tr!("has done nothing yet").to_owned();
    };
    match (last.action, last.outcome) {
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
