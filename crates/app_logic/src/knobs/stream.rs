//! One leader: what the stream carries, when a write becomes visible, and how far back a log reaches.

use replication::primitives::ids::NodeId;
use replication::scenario::fields;
use serde_json::Value as Json;
use text::{msg, tr};

use super::parts::{Board, Knob, KnobChange, Switch};

pub fn knobs(board: &Board) -> Knob {
    let mut knobs = board.knobs(&[&fields::STREAM]);
    if board.counts(&fields::UPGRADED) {
        let replicas = board.structure().replicas();
        knobs.extend(replicas.map(|node| upgraded(board, node)));
    }
    let visible = fields::VISIBLE.name_of(board.settings.visible);
    knobs.push(Knob::Choice(
        board.choice(&fields::VISIBLE, visible.unwrap_or_default()),
    ));
    knobs.extend(board.knobs(&[
        &fields::DISK_MS,
        &fields::FLUSH_MS,
        &fields::APPLY_MS,
        &fields::LOG_KEEPS,
        &fields::SNAPSHOT_MS,
    ]));
    knobs.extend(board.options(false));
    Knob::Group(msg!(context: "group of settings", "Log and disks"), knobs)
}

/// A switch for whether a replica has another storage version.
fn upgraded(board: &Board, node: NodeId) -> Knob {
    let names = &board.scenario.names;
    let before = board.settings.upgraded;
    let after = before ^ node.bit();
    let replicas = board.structure().replicas();
    let list = replicas.filter(|other| after & other.bit() != 0);
    let list: Vec<Json> = list
        .map(|other| names.nodes[usize::from(other.0)].as_str().into())
        .collect();
    Knob::Switch(Switch {
        id: format!("upgraded-{}", node.0),
        name: tr!(
            "{replica} has the new storage version",
            replica = names.node(node)
        ),
        is_on: before & node.bit() != 0,
        note: "",
        is_told: board.is_told(&fields::UPGRADED),
        change: KnobChange::of(&fields::UPGRADED, list),
    })
}
