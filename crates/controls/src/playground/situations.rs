//! The scenes: their names, their people and their faults.

use std::sync::{Arc, LazyLock};

use replication::primitives::ids::{NodeId, OpId, Place};
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::{PlaygroundScene as Scene, ProtocolKind, Scenario, Trigger};
use replication::trace::{Kind, MessageKind};
use serde_json::{Value as Json, json};
use text::tr;

use super::{Mode, Playground};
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
        Scene::FollowerDown => tr!("Can she still pay and read?"),
        Scene::NetworkSplits => tr!("Can she pay on the small side?"),
        Scene::TwoPay => tr!("Do both payments count?"),
        _ => tr!("Does Alice see her payment?"),
    }
}

impl Playground {
    /// The write that its scene is about, and the scene's last operation.
    pub(crate) fn named_operations(&self) -> [OpId; 2] {
        match self.scene {
            Scene::Live => [(ALICE, 0); 2],
            Scene::Chat => [(ALICE, 0), (CAROL, 0)],
            Scene::TwoReads => [(ALICE, 1), (BOB, 1)],
            Scene::FollowerDown if !self.version.reads_with_follower_down => [(ALICE, 1); 2],
            _ => [(ALICE, 1), (ALICE, 2)],
        }
        .map(|(client, number)| OpId { client, number })
    }

    /// Whether the scenario of a situation differs between seeds by more than its seed: see [`own_copy`].
    pub(super) fn script_depends_on_seed(&self) -> bool {
        (self.scene, self.setup.mode) == (Scene::LeaderCrashes, Mode::Leaderless)
    }
}

/// Writes a scene's keys and people into a document.
pub(super) fn write_people(value: &Playground, document: &mut Json) {
    let (scene, payment_delay_ms) = (value.scene, value.payment_delay_ms());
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
    if value.named_operations()[1]
        != (OpId {
            client: ALICE,
            number: 2,
        })
        && let Some(steps) = people[0]["does"].as_array_mut()
    {
        steps.pop();
    }
}

/// Writes the settings that make a split the same in every mode: Alice has a minority, and each side has a coordinator.
pub(super) fn write_settings(value: &Playground, document: &mut Json) {
    if value.scene != Scene::NetworkSplits || !value.version.splits_off_minority {
        return;
    }
    let hers = value.setup.minority();
    match value.setup.mode {
        Mode::Leaderless => document["protocol"]["coordinator"] = json!("node"),
        Mode::MultiLeader => {
            (
                document["regions"][0]["nodes"],
                document["regions"][1]["nodes"],
            ) = (json!(hers), json!(value.setup.n - hers))
        }
        _ => {}
    }
}

/// The script of a scene. `settle_ms` is enough for a failover, or for a write to reach all copies.
pub(super) fn script(value: &Playground, fault_free: &Scenario, settle_ms: u64) -> Vec<Json> {
    let (scene, version, [payment, _]) = (value.scene, value.version, value.named_operations());
    let (names, structure) = (&fault_free.names, &fault_free.structure);
    let name = |node: NodeId| &names.nodes[usize::from(node.0)];
    let once = |begun, wait_ms: u64| {
        Trigger {
            op: payment,
            begun,
            wait_us: 1000 * wait_ms,
        }
        .to_json(names)
    };
    let before_payment = if version.clients_avoid_faults {
        Trigger {
            op: OpId {
                number: 0,
                ..payment
            },
            begun: false,
            wait_us: 1000 * value.payment_delay_ms() - 1,
        }
        .to_json(names)
    } else {
        once(true, 0)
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
            vec![json!({ "once": before_payment, "crash": name(NodeId(follower)) })]
        }
        Scene::NetworkSplits => {
            let region = structure.region_of(Place::Client(ALICE));
            let hers = if version.splits_off_minority {
                value.setup.minority()
            } else {
                1
            };
            let is_hers = |node: &NodeId| {
                u32::from(node.0) < hers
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
            let cut = json!({ "once": before_payment, "cut": side });
            let is_before_heal = |when: Trigger| {
                when.op == payment && (when.begun || when.wait_us < 1000 * settle_ms)
            };
            // A visitor who acts during the split also decides when it ends.
            if version.splits_off_minority
                && value
                    .actions
                    .iter()
                    .filter_map(|action| action.when)
                    .any(is_before_heal)
            {
                return vec![cut];
            }
            vec![
                cut,
                json!({ "once": once(!version.splits_off_minority, settle_ms), "heal": "all" }),
            ]
        }
        Scene::TwoPay => {
            vec![json!({ "once": once(true, 0), "client": "Bob", "add": { "balance": -30 } })]
        }
        _ => Vec::new(),
    }
}

/// How many times the system has to settle before Alice reads.
pub(super) fn settle_periods(value: &Playground) -> u64 {
    match value.scene {
        Scene::FollowerDown => value.version.reads_with_follower_down.into(),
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
    let (records, [write, _]) = (run.records(), value.named_operations());
    let coordinator = records.iter().find_map(|record| match record.kind {
        Kind::Acknowledged {
            node,
            op,
            write: id,
            ..
        } if op == write && value.version.coordinator_may_crash => Some((node, id)),
        _ => None,
    });
    let first = records.iter().find_map(|record| {
        match (record.kind, records[record.cause?.index()].kind) {
            (Kind::Stored { node, write, .. }, _) if coordinator == Some((node, write)) => {
                Some(node)
            }
            (
                Kind::Delivered,
                Kind::Sent {
                    from: Place::Node(node),
                    message: MessageKind::Stored,
                    carries,
                    ..
                },
            ) if carries.op == Some(write) && !value.is_down_at_first(node) => Some(node),
            _ => None,
        }
    });
    first.unwrap_or(NodeId(0))
}
