//! From one round to the next.

use replication::primitives::ids::Place;
use replication::primitives::time::SimTime;
use replication::run::{LinkView, NodeView, Role, Run};
use replication::scenario::{Intervention, ProtocolKind, Scenario, ScenarioError, limits};
use serde_json::{Value as Json, json};
use text::language::in_english;

use super::{START, Setup, opening};

/// When a follower that has become leader takes over again in the next round: once it has the first write.
const PROMOTED_MS: u64 = 2_500;
/// When each person then asks the leader. Otherwise their next write would go to the old one, which may be down.
const REDIRECTED_MS: u64 = 2_700;
/// When faults return in the next round. A failover still has time before the visitor joins.
const FAULTS_MS: u64 = 3_000;
/// What the visitor does needs at most this long to show its effect.
const ROOM_US: u64 = 6_000_000;

/// The round after this one: the same settings under the next seed. `run` is at its end. What is down, cut or slow there
/// stays so, and whoever leads goes on leading.
///
/// # Errors
/// If the visitor has changed the round so much that the usual people don't fit into it.
pub fn next_round(round: &Scenario, run: &dyn Run) -> Result<Scenario, ScenarioError> {
    let first = opening();
    let mut next = match round.names.keys == first.names.keys {
        true => round.document.clone(),
        // A case with other people is shown once.
        false => Setup::of(round).alone_in(first.document)?.document,
    };
    next["seed"] = json!(run.seed() % limits::INTEGER_MAX + 1);
    next["script"] = json!(lasting(round, run));
    Scenario::from_document(next)
}

/// The round for a replay that ends at `end`. A copy that is down at the cursor must not seem to be up again in it. So if
/// the visitor has acted only after that moment, the faults in force begin before the replay, as in a next round.
///
/// # Errors
/// If the round refuses that script.
pub fn with_faults_before(
    round: &Scenario,
    run: &dyn Run,
    end: SimTime,
) -> Result<Scenario, ScenarioError> {
    let acts_within = |from: SimTime, until: SimTime| {
        round
            .script
            .iter()
            .any(|entry| (from..=until).contains(&entry.at))
    };
    if acts_within(START, end) || !acts_within(end, run.now()) {
        return Ok(round.clone());
    }
    let mut script = lasting(round, run);
    let kept = round.script.iter().filter(|entry| {
        entry.at > run.now()
            || entry.at >= START
                && matches!(entry.does, Intervention::Do { .. } | Intervention::Set(_))
    });
    script.extend(kept.map(|entry| round.document["script"][usize::from(entry.entry)].clone()));
    round.with("/script", json!(script))
}

/// Whether what the visitor does at a moment can play out before the round ends.
pub fn has_room(round: &Scenario, now: SimTime) -> bool {
    now.after_us(ROOM_US) < round.limits.time
}

/// The entries of a script that bring about the faults at the cursor.
fn lasting(round: &Scenario, run: &dyn Run) -> Vec<Json> {
    let name = |place| in_english(|| round.names.place(place));
    let mut script = Vec::new();
    let has_one_log = round.structure.kind == ProtocolKind::SingleLeader;
    let mut leaders = run.nodes();
    leaders.retain(|node| has_one_log && node.up && node.role == Role::Leader);
    let epoch = |node: &&NodeView| node.logs.first().map(|log| log.epoch);
    if let Some(leader) = leaders.iter().max_by_key(epoch).filter(|it| it.id.0 > 0) {
        script.push(json!({ "at_ms": PROMOTED_MS, "promote": name(Place::Node(leader.id)) }));
        let keys = &round.names.keys;
        if *keys == opening().names.keys {
            let read = |person| json!({ "at_ms": REDIRECTED_MS, "client": person, "read": keys, "read_policy": "leader" });
            script.extend(round.names.clients.iter().map(read));
        }
    }
    for node in run.nodes() {
        let name = name(Place::Node(node.id));
        if !node.up {
            script.push(json!({ "at_ms": FAULTS_MS, "crash": name }));
        } else if node.paused {
            script.push(json!({ "at_ms": FAULTS_MS, "pause": name }));
        }
        if node.skew_us != 0 {
            script.push(json!({ "at_ms": FAULTS_MS, "skew": name, "by_ms": node.skew_us / 1000 }));
        }
    }
    // The people of a case are not in the next round.
    let stays = |place| !matches!(place, Place::Client(client) if client.0 > 1);
    let links = run.links();
    for link in links.iter().filter(|it| stays(it.from) && stays(it.to)) {
        let (from, to) = (name(link.from), name(link.to));
        let is_back = |it: &LinkView| (it.to, it.from) == (link.from, link.to);
        let both_ways = links.iter().any(|it| is_back(it) && it.cut);
        if link.cut && (!both_ways || link.from < link.to) {
            script.push(
                json!({ "at_ms": FAULTS_MS, "cut": from, "from": to, "one_way": !both_ways }),
            );
        }
        if link.slow_us > 0 && link.from < link.to {
            let by_ms = link.slow_us / 1000;
            script.push(json!({ "at_ms": FAULTS_MS, "slow": from, "from": to, "by_ms": by_ms }));
        }
    }
    script
}
