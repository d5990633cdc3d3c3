//! Draws a node: a replica as a cylinder with its values, name and log, or a proxy or a failover manager as a box.
//!
//! A *deposed* leader has been replaced, but does not know it. *Verdicts* are the marks on stale values and lost writes, which an
//! exam hides. `context.focus` has the nodes, clients and operations of the selected violation (a broken consistency guarantee).
//! `aria` is the text for screen readers.

pub(crate) mod aria_text;
mod captions;
pub(super) mod cells;
pub(crate) mod cylinder;
mod discs;
pub(super) mod earlier_values;
pub(super) mod failover;

use narration::role_names::current_role_name;
use replication::primitives::ids::Place;
use replication::run::{NodeView, Role};
use text::tr;

use super::ack_slots::AckSlots;
use super::context::Context;
use super::pen::{Pen, classes};
use super::picture::Actor;
use super::{failover_steps, quorums};
use crate::shapes::label::TextAnchor;
use aria_text::{describe_node, join_with_comma};
use cylinder::{draw_badge, draw_crown};

/// Draws a node with everything that has a fixed position around it.
pub(super) fn draw(context: &Context<'_>, node: &NodeView) -> Actor {
    let Context { moment, layout, .. } = context;
    let (sizes, verdicts) = (&layout.sizes, moment.display.verdicts);
    let areas = &layout.nodes[usize::from(node.id.0)];
    let (body, name) = (areas.body, moment.names.node(node.id));
    let is_replica = node.id.0 < moment.structure.nodes;
    let (is_leader, is_deposed) = (moment.is_leader(node.id), moment.is_deposed(node));
    let is_paused = node.up && node.paused;
    let is_at_fault = verdicts
        && context.focus.nodes.contains(&node.id)
        && !context.changes.is_earlier_value_at_fault(node.id);

    let mut pen = Pen::new(sizes);
    // In a leaderless system: the marks that say whether it is in the write or read quorum, and their text for screen readers.
    let mark_phrases = quorums::draw_marks(context, &mut pen, node.id);
    if is_at_fault {
        pen.rect("halo", body.grown(0.45 * sizes.gap), 1.6 * sizes.gap);
    }
    if is_replica {
        discs::draw(moment, &mut pen, node, body);
    } else {
        pen.rect("body", body, 0.5 * body.h);
        pen.name(body.inset(0.3 * sizes.gap, 0.0), TextAnchor::Middle, name);
    }
    if is_leader || is_deposed || failover::keeps_crown(moment, node) {
        draw_crown(&mut pen, body, failover::crown_position(context, node.id));
    }
    if !node.up || is_paused {
        draw_badge(&mut pen, body, node.up);
    }
    failover_steps::draw_timeout_ring(context, &mut pen, node, body);

    let mut log_rows = if is_replica {
        cells::rows(moment, node)
    } else {
        Vec::new()
    };
    let mut aria = describe_node(moment, node, cells::count_discarded(&log_rows));
    for phrase in mark_phrases {
        aria = join_with_comma(&aria, phrase);
    }
    // Slots are boxes that fill as replicas acknowledge a write. An initial leader has an area for them. A promoted follower has
    // none, so its slots join its captions: the lines with its name and log.
    let mut slots_in_captions = None;
    if node.up
        && (is_leader || is_deposed)
        && let Some(mut slots) = AckSlots::of_leader(moment, node)
    {
        let more = tr!(", a write {waits_for_whom}", waits_for_whom = slots.caption);
        aria = tr!("{aria}{more}");
        if areas.ack_slots.h > 0.0 {
            // On a small stage, the wires of many people fan out over the ends of a long caption.
            if sizes.is_compact && context.last_requests.len() > 3 {
                slots.use_short_caption();
            }
            slots.draw(&mut pen, areas.ack_slots, body.centre().x);
        } else if !moment.is_multi_leader() {
            // With many leaders, no leader waits for others, so the slots would not be worth a line there.
            slots_in_captions = Some(slots);
        }
    }
    cells::trim_to_fit(layout, &mut log_rows);
    let shows_role = moment.display.role_names && layout.role_name_w(node.id).is_some();
    let role = shows_role.then(|| current_role_name(moment, node.id));
    let title = is_replica.then(|| role.as_deref().unwrap_or(name));
    captions::draw(
        &mut pen,
        areas,
        title,
        &log_rows,
        slots_in_captions,
        verdicts,
    );

    let states = [
        (!node.up, "down"),
        (is_at_fault, "bad"),
        (is_leader, "crowned"),
        (is_deposed, "deposed"),
        (is_paused, "paused"),
        (node.role == Role::Manager, "manager"),
        (node.role == Role::Proxy, "hub"),
    ];
    Actor {
        place: Place::Node(node.id),
        name: name.to_owned(),
        class: classes("node", &states),
        rect: body,
        is_up: node.up,
        is_idle: false,
        shapes: pen.shapes,
        aria,
    }
}
