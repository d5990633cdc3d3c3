//! Holds the marks of a stage against what its copies show.

use replication::primitives::ids::{Held, KeyId, NodeId, OpId, Place};
use replication::promise::Promise;
use replication::trace::Kind;
use scene::stage::Actor;
use scene::{Hue, Shape};

use crate::Sight;
use crate::reading::{has, having};

/// How far a tag may be from its copy, in pixels.
const TAG_REACH: f64 = 160.0;

/// Each copy that is marked for something that neither it nor its tag shows.
pub fn unfounded(sight: &Sight<'_>) -> Vec<String> {
    let Sight { stage, .. } = sight;
    let mut found = Vec::new();
    for (number, copy) in stage.nodes.iter().enumerate() {
        let node = NodeId(number as u8);
        let is_ringed = has(&copy.class, "bad");
        let mut wires = stage.wires.iter().filter(|it| has(&it.line.class, "bad"));
        let is_wired = wires.any(|it| [it.from, it.to].contains(&Place::Node(node)));
        let has_tag = |hue: &str| {
            let pills = having(&stage.signs, &format!("pill of-past {hue}")).into_iter();
            let mut places = pills.filter_map(Shape::bounds);
            places.any(|at| at.overlaps(copy.rect.grown(TAG_REACH)))
        };
        for (key, answer) in wrong_answers(sight, node) {
            let is_shown = shown(sight, node, key) == answer;
            // A film draws a stale answer in amber.
            let mut hues = answer.iter().map(|it| hue(*it)).chain([Hue::STALE.class()]);
            if is_ringed && !is_shown {
                found.push(format!("{} has a ring, and has changed", copy.name));
            } else if is_wired && !is_shown && !hues.any(has_tag) {
                found.push(format!("{} has a red wire, and has changed", copy.name));
            }
        }
        let is_lit = !having(&copy.shapes, "overlap").is_empty();
        if is_lit && is_wired && !has_tag("") {
            found.push(format!("{} is in both quorums, and is blamed", copy.name));
        }
        if is_ringed && shows_lost_write(sight, copy, node) {
            found.push(format!(
                "{} has a ring, and shows the lost write",
                copy.name
            ));
        }
    }
    found
}

fn hue(held: Held) -> &'static str {
    held.write
        .map_or("v-none", |write| Hue::of_write(write).class())
}

/// What a copy holds of a key now.
fn shown(sight: &Sight<'_>, node: NodeId, key: KeyId) -> Vec<Held> {
    let view = &sight.run.nodes()[usize::from(node.0)];
    let siblings = view.siblings.iter().filter(|(of, _)| *of == key);
    let first = view.held.get(usize::from(key.0)).copied();
    first.into_iter().chain(siblings.map(|it| it.1)).collect()
}

/// What a copy has answered, for each key, to the newest read whose person has a red wire.
fn wrong_answers(sight: &Sight<'_>, node: NodeId) -> Vec<(KeyId, Vec<Held>)> {
    let Sight { run, stage, .. } = sight;
    let records = &run.records()[..run.happened()];
    let is_wired = |op: &OpId| {
        let mut wires = stage.wires.iter().filter(|it| has(&it.line.class, "bad"));
        wires.any(|it| [it.from, it.to].contains(&Place::Client(op.client)))
    };
    let violations = sight
        .violation
        .into_iter()
        .chain(run.violations().iter().rev());
    let mut reads = violations.filter_map(|it| match records.get(it.at.index())?.kind {
        Kind::Saw { op, .. } => Some(op),
        _ => None,
    });
    let wrong = reads.find(is_wired);
    let mut answers: Vec<(KeyId, Vec<Held>)> = Vec::new();
    for record in records {
        match record.kind {
            Kind::Served {
                node: by,
                op,
                key,
                held,
            } if by == node && Some(op) == wrong => {
                match answers.iter_mut().find(|(of, _)| *of == key) {
                    Some((_, siblings)) => siblings.push(held),
                    None => answers.push((key, vec![held])),
                }
            }
            _ => {}
        }
    }
    answers
}

/// Whether a running copy shows the write that the violation in focus has lost, and does not cross it out.
fn shows_lost_write(sight: &Sight<'_>, copy: &Actor, node: NodeId) -> bool {
    let lost = sight
        .violation
        .filter(|it| it.promise == Promise::NoAckedWriteLost);
    let held = &sight.run.nodes()[usize::from(node.0)].held;
    let mut evidence = lost.into_iter().flat_map(|it| &it.evidence);
    let is_held = evidence.any(|seq| match sight.run.records()[seq.index()].kind {
        Kind::Acknowledged { write, .. } => held.iter().any(|it| it.write == Some(write)),
        _ => false,
    });
    let is_disowned = |class| !having(&copy.shapes, class).is_empty();
    is_held && copy.is_up && !is_disowned("disc doomed") && !is_disowned("disc v-none")
}
