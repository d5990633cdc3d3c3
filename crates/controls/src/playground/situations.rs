//! The scenes: their names, their people and their faults.

use std::sync::{Arc, LazyLock};

use replication::primitives::ids::{NodeId, OpId, Place};
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::{PlaygroundScene as Scene, ProtocolKind, Scenario, Trigger};
use replication::trace::{Kind, MessageKind};
use serde_json::{Value as Json, json};
use text::tr;

use super::Playground;
use crate::playback::episode::{ALICE, BOB, CAROL};

/// The scenes that “What if” offers, in the order of the screen.
pub const SITUATIONS: [Scene; 5] = [
    Scene::NothingFails,
    Scene::LeaderCrashes,
    Scene::FollowerDown,
    Scene::NetworkSplits,
    Scene::TwoPay,
];

static PEOPLE: LazyLock<Json> = LazyLock::new(|| {
    serde_json::from_str(include_str!("people.json")).expect("the people are JSON")
});

/// A scene's name on the screen.
pub fn scene_name(scene: Scene) -> &'static str {
    match scene {
        Scene::NothingFails => tr!("Nothing fails"),
        Scene::LeaderCrashes => tr!("The leader crashes"),
        Scene::FollowerDown => tr!("A follower is down"),
        Scene::NetworkSplits => tr!("The network splits"),
        Scene::TwoPay => tr!("Two pay at once"),
        Scene::TwoReads => tr!("Bob reads twice"),
        Scene::Chat => tr!("Carol reads a chat"),
        Scene::Live => tr!("Live traffic"),
    }
}

/// The question that a situation answers.
pub fn scene_question(scene: Scene) -> &'static str {
    match scene {
        Scene::LeaderCrashes => tr!("Does the payment survive?"),
        Scene::FollowerDown => tr!("Can she still pay?"),
        Scene::NetworkSplits => tr!("Can she pay on her side?"),
        Scene::TwoPay => tr!("Do both payments count?"),
        _ => tr!("Does Alice see her payment?"),
    }
}

/// The write that a scene is about, and its last operation.
pub(crate) fn named_operations(scene: Scene) -> [OpId; 2] {
    match scene {
        Scene::Live => [(ALICE, 0); 2],
        Scene::Chat => [(ALICE, 0), (CAROL, 0)],
        Scene::TwoReads => [(ALICE, 1), (BOB, 1)],
        Scene::FollowerDown => [(ALICE, 1); 2],
        _ => [(ALICE, 1), (ALICE, 2)],
    }
    .map(|(client, number)| OpId { client, number })
}

/// Writes a scene's keys and people into a document. Alice pays `payment_delay_ms` after she has opened the account.
pub(super) fn write_people(scene: Scene, payment_delay_ms: u64, document: &mut Json) {
    let cast = &PEOPLE[if scene == Scene::Chat { "chat" } else { "bank" }];
    (document["shown_as"], document["clients"]) =
        (cast["shown_as"].clone(), cast["clients"].clone());
    let people = &mut document["clients"];
    let read = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["balance"] });
    match scene {
        Scene::Chat => return,
        Scene::TwoPay => {
            people[0]["does"][1] = json!({ "add": { "balance": -60 } });
            // Without a leader, a payment builds on the balance that its client has seen.
            people[1]["does"] = json!([read(payment_delay_ms - 1000)]);
        }
        Scene::TwoReads => people[1]["does"] = json!([read(payment_delay_ms), read(10)]),
        _ => {}
    }
    people[0]["does"][1]["wait_ms"] = json!(payment_delay_ms);
    if matches!(scene, Scene::FollowerDown | Scene::TwoReads)
        && let Some(steps) = people[0]["does"].as_array_mut()
    {
        steps.pop();
    }
}

/// The script of a scene. `settle_ms` is enough for a failover, or for a write to reach all copies.
pub(super) fn script(value: &Playground, fault_free: &Scenario, settle_ms: u64) -> Vec<Json> {
    let scene = value.scene;
    let (names, structure) = (&fault_free.names, &fault_free.structure);
    let name = |node: NodeId| &names.nodes[usize::from(node.0)];
    let once = |begun, wait_ms: u64| {
        Trigger {
            op: named_operations(scene)[0],
            begun,
            wait_us: 1000 * wait_ms,
        }
        .to_json(names)
    };
    match scene {
        Scene::LeaderCrashes => vec![
            json!({ "once": once(false, 1), "crash": name(own_copy(value, fault_free)), "lose_disk": true }),
        ],
        Scene::FollowerDown => {
            let follower = match structure.kind {
                ProtocolKind::SingleLeader => structure.nodes - 1,
                // With many leaders, that one follows Alice's.
                _ => 1,
            };
            vec![json!({ "once": once(true, 0), "crash": name(NodeId(follower)) })]
        }
        Scene::NetworkSplits => {
            let region = structure.region_of(Place::Client(ALICE));
            let is_hers = |node: &NodeId| {
                node.0 == 0
                    || structure.kind == ProtocolKind::MultiLeader
                        && structure.region_of(Place::Node(*node)) == region
            };
            let side = if structure.proxy().is_some() {
                // The proxy stays on her side.
                Vec::from_iter(structure.replicas().filter(|node| !is_hers(node)).map(name))
            } else {
                Vec::from_iter(
                    structure
                        .replicas()
                        .filter(is_hers)
                        .map(name)
                        .chain(names.clients.first()),
                )
            };
            vec![
                json!({ "once": once(true, 0), "cut": side }),
                json!({ "once": once(true, settle_ms), "heal": "all" }),
            ]
        }
        Scene::TwoPay => {
            vec![json!({ "once": once(true, 0), "client": "Bob", "add": { "balance": -30 } })]
        }
        _ => Vec::new(),
    }
}

/// How many times the system has to settle before Alice reads.
pub(super) fn settle_periods(scene: Scene) -> u64 {
    match scene {
        Scene::LeaderCrashes | Scene::TwoPay => 1,
        Scene::NetworkSplits => 2,
        _ => 0,
    }
}

/// Alice's leader. Without one, it is the copy whose acknowledgement of the scene's write arrives first.
pub(super) fn own_copy(value: &Playground, fault_free: &Scenario) -> NodeId {
    if fault_free.structure.kind != ProtocolKind::Leaderless || value.is_live() {
        return NodeId(0);
    }
    let mut run = run::open(Arc::new(fault_free.clone()), fault_free.seed);
    run.seek(SimTime(u64::MAX));
    let (records, [write, _]) = (run.records(), named_operations(value.scene));
    let mut arrived = records
        .iter()
        .filter(|record| record.kind == Kind::Delivered);
    let first = arrived.find_map(|record| match records[record.cause?.index()].kind {
        Kind::Sent {
            from: Place::Node(node),
            message: MessageKind::Stored,
            carries,
            ..
        } if carries.op == Some(write) && !value.is_down_at_first(node) => Some(node),
        _ => None,
    });
    first.unwrap_or(NodeId(0))
}
