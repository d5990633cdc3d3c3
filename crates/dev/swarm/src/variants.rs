//! Chains, causal delivery and "the last to arrive wins": their scenarios, and what theory says of them.

use replication::primitives::ids::Place;
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::{ProtocolKind, ReadPolicy, Winner, not_for_a_chain};
use replication::trace::{Kind, MessageKind};
use serde_json::{Value as Json, json};

use crate::judge::{SeedResults, broken, not_linearizable};

/// What must occur. Each denial shows that the check of the same name can fail.
pub const MUST_OCCUR: &[&str] = &[
    "held to: a chain loses no acknowledged write",
    "held to: a chain loses no write that a member forgets while the manager is down",
    "held to: reads at the tail of a chain are linearizable",
    "held to: causal delivery keeps causes before their effects on every replica",
    "held to: causal delivery is causal for a client that stays with one replica",
    "denied: a chain loses a write with the disk of its last member",
    "denied: reads at any replica of a chain are not linearizable",
    "denied: without causal delivery, an effect can come before its cause",
    "denied: without causal delivery, it does not help to stay with one replica",
];

/// Turns some scenarios into these variants.
pub fn vary(document: &mut Json, seed: u64) {
    let protocol = &mut document["protocol"];
    if protocol["versions"] == "timestamps" && seed % 23 == 7 {
        protocol["last_to_arrive"] = true.into();
    }
    if protocol["kind"] == "single_leader" && seed % 7 == 3 {
        chain(document, seed / 7);
    } else if protocol["kind"] == "multi_leader" && seed % 3 == 1 {
        conversation(document);
    }
}

/// With three regions: one client asks, one answers, and one listens where the questions arrive late.
fn conversation(document: &mut Json) {
    let regions = [0, 1, 2].map(|region| document["regions"][region]["name"].clone());
    // Certified writes are so slow that the talk would last until the end of the run.
    if regions[2].is_null() || document["protocol"]["conflicts"] == "refuse" {
        return;
    }
    let steps = |round: fn(u32) -> [Json; 2]| (0..5).flat_map(round).collect::<Vec<Json>>();
    let clients = [
        (
            "Asker",
            steps(|n| {
                [
                    json!({ "wait_ms": 200, "write": { "question": n } }),
                    json!({ "read": ["answer"] }),
                ]
            }),
        ),
        (
            "Answerer",
            steps(|n| {
                [
                    json!({ "wait_ms": 200, "read": ["question"] }),
                    json!({ "write": { "answer": n } }),
                ]
            }),
        ),
        (
            "Listener",
            steps(|_| {
                [
                    json!({ "wait_ms": 200, "read": ["answer"] }),
                    json!({ "read": ["question"] }),
                ]
            }),
        ),
    ];
    for ((name, does), region) in clients.into_iter().zip(&regions) {
        let client =
            json!({ "name": name, "region": region, "read_policy": "leader", "does": does });
        document["clients"]
            .as_array_mut()
            .expect("a list")
            .push(client);
    }
    let slow = json!({ "at_ms": 50, "slow": regions[0], "from": regions[2], "by_ms": 500 });
    document["script"]
        .as_array_mut()
        .expect("a list")
        .push(slow);
}

fn chain(document: &mut Json, number: u64) {
    let protocol = document["protocol"].as_object_mut().expect("an object");
    not_for_a_chain().for_each(|field| drop(protocol.remove(field.name())));
    protocol.insert("chain".to_owned(), true.into());
    let policy = ["leader", "leader", "leader", "any"][number as usize % 4];
    document["reads"] = json!({ "policy": policy });
    let clients = document["clients"].as_array_mut().expect("a list");
    clients.retain(|client| client["name"] != "Caller");
    for client in clients {
        let client = client.as_object_mut().expect("an object");
        client.retain(|name, _| name != "pool" && name != "read_policy");
        let steps = client.get_mut("does").and_then(Json::as_array_mut);
        for step in steps.into_iter().flatten().filter_map(Json::as_object_mut) {
            step.remove("read_policy");
        }
    }
    let script = document["script"].as_array_mut().expect("a list");
    script.retain(|entry| entry.get("promote").is_none() && !entry.to_string().contains("Caller"));
    let at_ms = 200 + number % 23 * 100;
    if number % 5 < 3 {
        script.push(json!({ "at_ms": at_ms, "crash": "manager" }));
        script.push(json!({ "at_ms": at_ms + 300, "restart": "manager" }));
    }
    if number % 5 < 2 {
        // The head forgets its writes, and is back before or after the manager.
        let lose_disk = number % 5 == 1;
        let back_ms = at_ms + 100 + number % 7 * 50;
        script.push(json!({ "at_ms": at_ms + 50, "crash": "L", "lose_disk": lose_disk }));
        script.push(json!({ "at_ms": back_ms, "restart": "L" }));
        if !lose_disk {
            document["protocol"]["flush_ms"] = 1000.into();
        }
    }
}

/// Compares a run with what theory says of its variant.
pub fn judge(run: &dyn Run, disks_lost: bool, outcomes: &mut SeedResults) {
    let scenario = run.scenario();
    let mut check = |is_promised: bool, [promise, denial]: [&'static str; 2], is_broken: bool| {
        outcomes.held_to.extend(is_promised.then_some(promise));
        match (is_broken, is_promised) {
            (true, true) => outcomes.wrong.push(format!("broken: {promise}")),
            (true, false) => outcomes.denied.push(denial),
            (false, _) => {}
        }
    };
    let mut is_unwatched_loss = false;
    if scenario.is_chain() {
        let removals = Removals::of(run);
        let survives =
            !disks_lost || removals.troubled.count_ones() < scenario.structure.nodes.into();
        check(
            survives,
            [
                "a chain loses no acknowledged write",
                "a chain loses a write with the disk of its last member",
            ],
            broken(run, Promise::NoAckedWriteLost),
        );
        let at_tail = scenario.settings.reads == ReadPolicy::Leader;
        let denial = if at_tail {
            "a tail that was removed while it ran gives old values"
        } else {
            "reads at any replica of a chain are not linearizable"
        };
        if survives {
            check(
                at_tail && !removals.has_mistake,
                ["reads at the tail of a chain are linearizable", denial],
                not_linearizable(run).is_some(),
            );
        }
        is_unwatched_loss = survives && removals.has_unwatched_loss;
    }
    // The two finer rules for conflicts may prefer an older write. A hand-over carries no dependencies.
    let options = &scenario.settings.options;
    if scenario.structure.kind == ProtocolKind::MultiLeader
        && !scenario.structure.has_one_log()
        && options.winner == Winner::ByConflicts
        && scenario.handovers().is_empty()
        && !disks_lost
    {
        let in_order = [
            Promise::MonotonicWrites,
            Promise::WritesFollowReads,
            Promise::ConsistentPrefix,
        ];
        check(
            options.causal_delivery,
            [
                "causal delivery keeps causes before their effects on every replica",
                "without causal delivery, an effect can come before its cause",
            ],
            in_order.into_iter().any(|promise| broken(run, promise)),
        );
        check(
            options.causal_delivery,
            [
                "causal delivery is causal for a client that stays with one replica",
                "without causal delivery, it does not help to stay with one replica",
            ],
            misleads_one_who_stays(run),
        );
    }
    let hard_case = "a chain loses no write that a member forgets while the manager is down";
    outcomes
        .held_to
        .extend(is_unwatched_loss.then_some(hard_case));
}

/// Whether `causal` is broken for a client that had sent all its requests to one replica.
fn misleads_one_who_stays(run: &dyn Run) -> bool {
    let mut violations = run.violations().iter();
    violations.any(|violation| {
        let before = &run.records()[..=violation.at.index()];
        let victim = before[violation.at.index()].kind.client();
        let mut asked = before.iter().filter_map(|record| match record.kind {
            Kind::Sent {
                from: Place::Client(client),
                to,
                message: MessageKind::Read | MessageKind::Write,
                ..
            } if Some(client) == victim => Some(to),
            _ => None,
        });
        let first = asked.next();
        violation.promise == Promise::Causal && asked.all(|other| Some(other) == first)
    })
}

/// What the manager of a chain has done.
#[derive(Default)]
struct Removals {
    /// The replicas that have crashed or were considered down, as bits.
    troubled: u16,
    /// Whether it may have removed a replica that was running.
    has_mistake: bool,
    /// Whether a disk lost something while the manager was down.
    has_unwatched_loss: bool,
}

impl Removals {
    fn of(run: &dyn Run) -> Removals {
        let (mut removals, mut crashed) = (Removals::default(), 0_u16);
        let (structure, mut is_unwatched) = (&run.scenario().structure, false);
        for record in run.records() {
            match record.kind {
                Kind::Crashed { node, .. } if structure.is_manager(node) => {
                    (crashed, is_unwatched) = (0, true);
                }
                Kind::Restarted { node } if structure.is_manager(node) => is_unwatched = false,
                Kind::Restored { .. } => removals.has_unwatched_loss |= is_unwatched,
                Kind::Crashed { node, disk_lost } => {
                    removals.has_unwatched_loss |= is_unwatched && disk_lost;
                    crashed |= 1 << node.0;
                    removals.troubled |= 1 << node.0;
                }
                Kind::Doubted { of, gone, .. } => {
                    removals.has_mistake |= gone && crashed & 1 << of.0 == 0;
                    removals.troubled |= 1 << of.0;
                    crashed &= !(1 << of.0);
                }
                _ => {}
            }
        }
        removals
    }
}
