//! A chain: the wires and arrows from each replica to the next, and the names of its two ends.

use replication::primitives::ids::{NodeId, Place};
use replication::run::NodeView;
use run_index::Moment;
use text::tr;

use super::Note;
use crate::shapes::tone::Tone;
use crate::stage::picture::Wire;
use crate::stage::signs::Signs;
use crate::stage::wires::arrows::arrow;

fn links(moment: &Moment<'_>) -> Vec<(Place, Place)> {
    let members = moment.chain(moment.happened).unwrap_or_default();
    let link = |pair: &[NodeId]| (Place::Node(pair[0]), Place::Node(pair[1]));
    members.windows(2).map(link).collect()
}

/// The wires that are always there. `None` if the replicas form no chain.
pub(in crate::stage) fn wires(moment: &Moment<'_>) -> Option<Vec<(Place, Place)>> {
    moment.run.scenario().is_chain().then(|| links(moment))
}

/// Draws an arrow on each link, towards the tail.
pub(in crate::stage) fn draw_arrows(moment: &Moment<'_>, wires: &[Wire], signs: &mut Signs<'_>) {
    let links = links(moment);
    for wire in wires {
        if links.contains(&(wire.from, wire.to)) {
            arrow(signs, "t-ink", wire.curve, 0.8);
        } else if links.contains(&(wire.to, wire.from)) {
            arrow(signs, "t-ink", wire.curve.reversed(), 0.8);
        }
    }
}

pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let members = moment
        .chain(moment.happened)
        .filter(|_| !node.logs.is_empty())?;
    let is = |end: Option<&NodeId>| end == Some(&node.id);
    let (tone, wordings, said): (_, &[&str], _) = match (is(members.first()), is(members.last())) {
        (true, true) => (
            Tone::Leader,
            &[tr!(context: "of a chain", "head and tail")],
            tr!(context: "of a chain", "it is the head and the tail"),
        ),
        (true, false) => (
            Tone::Leader,
            &[
                tr!(context: "of a chain", "head: takes writes"),
                tr!(context: "of a chain", "head"),
            ],
            tr!(context: "of a chain", "it is the head"),
        ),
        (false, true) => (
            Tone::Leader,
            &[
                tr!(context: "of a chain", "tail: answers"),
                tr!(context: "of a chain", "tail"),
            ],
            tr!(context: "of a chain", "it is the tail"),
        ),
        _ if members.contains(&node.id) => return None,
        _ => (
            Tone::Warn,
            &[tr!("not in the chain"), tr!(context: "not a member", "out")],
            tr!("it is not in the chain"),
        ),
    };
    Some(Note::new("chain", tone, wordings).object().said(said))
}
