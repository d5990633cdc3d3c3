//! The commands in the stage's menus, such as "Crash it": for a replica, a link, a region, a message, or everything at once.
//!
//! Each command is a label, and the entries to add to the scenario's script at the cursor (the playback position).
//! A command that would change nothing is left out.
//! The *stage* is the animated picture of the replicas. `tr!` translates a text, and formats it like `format!`.

use replication::primitives::ids::{Change, ClientId, Function, NodeId, Place, RegionId};
use replication::primitives::time::SimTime;
use replication::run::{LinkView, NodeView, Role, Run};
use replication::scenario::{
    ClientOperation, ClientWorkload, Conflicts, Coordinator, ProtocolKind, Scenario, Settings,
    Versions,
};
use replication::trace::Seq;
use scene::{InFlightMessage, SceneIndex, in_flight_messages};
use serde_json::{Value as Json, json};
use text::language::in_english;
use text::{tr, trn};

/// How much longer a message takes on a slow link, in milliseconds.
pub(crate) const SLOW_MS: u64 = 300;
/// How long a message is delayed, in milliseconds.
pub const DELAY_MS: u64 = 200;
/// How many messages of a link get commands of their own.
const MESSAGES_MAX: usize = 6;
/// How far a clock is set forwards or backwards, in milliseconds.
const SKEW_MS: i64 = 200;

/// Something that can be done to a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Command {
    /// The label on the page.
    pub name: String,
    /// The script entries that carry out the command.
    pub entries: Vec<Json>,
}

impl Command {
    fn new(name: impl Into<String>, entry: Json) -> Self {
        Command {
            name: name.into(),
            entries: vec![entry],
        }
    }
}

/// Commands that belong together, with an explanation.
#[derive(Clone, Debug, PartialEq)]
pub struct CommandGroup {
    /// An explanation in a sentence or two. Empty if the labels say enough.
    pub description: String,
    /// The commands, in the order of the screen.
    pub commands: Vec<Command>,
}

impl CommandGroup {
    fn new(description: impl Into<String>, commands: Vec<Command>) -> Self {
        CommandGroup {
            description: description.into(),
            commands,
        }
    }
}

/// The commands for a replica, the proxy or the failover manager.
pub fn for_node(run: &dyn Run, node: NodeId) -> Vec<CommandGroup> {
    let scenario = run.scenario();
    let Some(view) = run.nodes().into_iter().find(|view| view.id == node) else {
        return Vec::new();
    };
    let name = script_name(scenario, Place::Node(node));
    let is_replica = node.0 < scenario.structure.nodes;
    let mut groups = vec![lifecycle_group(&view, name, is_replica)];
    groups.extend(for_all_links(run, Place::Node(node)));
    if is_replica && view.up && clock_matters(scenario, run.settings(), node) {
        groups.push(clock_group(name, view.skew_us / 1000));
    }
    if is_replica && view.up && view.role == Role::Follower && has_movable_leader(scenario) {
        groups.push(promotion_group(run, name));
    }
    if is_replica && !run.backups().is_empty() {
        let restore = Command::new(tr!("Restore the newest backup"), json!({ "restore": name }));
        groups.push(CommandGroup::new(
            tr!("Its disk is replaced by the copy, and it starts again."),
            vec![restore],
        ));
    }
    groups
}

/// The commands that crash, restart, pause or resume a node.
fn lifecycle_group(view: &NodeView, name: &str, is_replica: bool) -> CommandGroup {
    if !view.up {
        let restart = Command::new(
            tr!(context: "button", "Restart it"),
            json!({ "restart": name }),
        );
        return CommandGroup::new(
            tr!("It is down. When it starts again, it has only what is on its disk."),
            vec![restart],
        );
    }
    let crash = Command::new(tr!(context: "button", "Crash it"), json!({ "crash": name }));
    let mut commands = vec![crash];
    if is_replica {
        commands.push(Command::new(
            tr!(context: "button", "Crash, disk lost"),
            json!({ "crash": name, "lose_disk": true }),
        ));
    }
    let description = if view.paused {
        let resume = Command::new(
            tr!(context: "button", "Resume it"),
            json!({ "resume": name }),
        );
        commands.insert(0, resume);
        tr!("It is paused. It keeps its memory, and new messages wait.")
    } else {
        let pause = Command::new(tr!(context: "button", "Pause it"), json!({ "pause": name }));
        commands.push(pause);
        tr!("A crash stops it. It keeps what is on its disk, and loses the rest.")
    };
    CommandGroup::new(description, commands)
}

/// The commands that set a replica's clock, which is `skew_ms` ahead.
fn clock_group(name: &str, skew_ms: i64) -> CommandGroup {
    let set_skew =
        |label: String, by_ms: i64| Command::new(label, json!({ "skew": name, "by_ms": by_ms }));
    let mut commands = vec![
        set_skew(tr!("Clock +{SKEW_MS} ms"), skew_ms + SKEW_MS),
        set_skew(tr!("Clock −{SKEW_MS} ms"), skew_ms - SKEW_MS),
    ];
    let description = match skew_ms {
        0 => tr!("Its clock is right.").to_owned(),
        1.. => tr!("Its clock is {skew_ms} ms ahead."),
        _ => tr!("Its clock is {ms} ms behind.", ms = -skew_ms),
    };
    if skew_ms != 0 {
        commands.push(set_skew(tr!("Set its clock right").to_owned(), 0));
    }
    CommandGroup::new(description, commands)
}

/// The commands that make a follower the leader.
fn promotion_group(run: &dyn Run, name: &str) -> CommandGroup {
    let planned = Command::new(
        tr!(context: "button", "Hand over to it"),
        json!({ "promote": name }),
    );
    let forced = Command::new(
        tr!(context: "button", "Make it lead at once"),
        json!({ "promote": name, "forced": true }),
    );
    if run.scenario().settings_at(run.now()).options.forces_promote {
        CommandGroup::new(
            tr!(
                "In this system, the leader does not wait until this replica has all writes. So writes can be lost."
            ),
            vec![forced],
        )
    } else {
        CommandGroup::new(
            tr!(
                "The leader can hand over: it waits until this replica has all writes. If this replica leads at once, writes can be lost."
            ),
            vec![planned, forced],
        )
    }
}

/// Whether there is a single leader outside a chain. Only then can the user change the leader.
fn has_movable_leader(scenario: &Scenario) -> bool {
    scenario.structure.kind == ProtocolKind::SingleLeader && !scenario.is_chain()
}

/// The commands for all links of a node or client at once.
pub fn for_all_links(run: &dyn Run, place: Place) -> Option<CommandGroup> {
    let scenario = run.scenario();
    let name = script_name(scenario, place);
    let faulty_links: Vec<LinkView> = run
        .links()
        .into_iter()
        .filter(|link| link.from == place || link.to == place)
        .collect();
    let cut_count = faulty_links.iter().filter(|link| link.cut).count();
    let other_count = scenario.real_nodes().count() + scenario.clients.len() - 1;
    // With many leaders, a leader has the same name as its region. In a script, the name means the whole region.
    let whole_region = is_region(scenario, place);
    let mut commands = Vec::new();
    // Each direction is a link of its own.
    if cut_count < 2 * other_count {
        let label = if whole_region {
            tr!("Cut its region off")
        } else {
            tr!("Cut off from all others")
        };
        commands.push(Command::new(label, json!({ "cut": name })));
    }
    if faulty_links.iter().all(|link| link.slow_us == 0) {
        let label = if whole_region {
            tr!("Slow its region by {SLOW_MS} ms")
        } else {
            tr!("Slow by {SLOW_MS} ms")
        };
        commands.push(Command::new(
            label,
            json!({ "slow": name, "by_ms": SLOW_MS }),
        ));
    }
    if !faulty_links.is_empty() {
        commands.push(Command::new(tr!("Heal its links"), json!({ "heal": name })));
    }
    let description = match (cut_count, faulty_links.len()) {
        (0, 0) => "",
        (0, _) => tr!("Some of its links are slow."),
        _ => tr!("Some of its links are cut: what is sent there is lost."),
    };
    (!commands.is_empty()).then(|| CommandGroup::new(description, commands))
}

/// The commands for the link between two nodes or clients.
pub fn for_link(run: &dyn Run, (end_a, end_b): (Place, Place)) -> CommandGroup {
    let scenario = run.scenario();
    let (a, b) = (scenario.names.place(end_a), scenario.names.place(end_b));
    let (a_in_script, b_in_script) = (script_name(scenario, end_a), script_name(scenario, end_b));
    let links = run.links();
    let find_link =
        |from: Place, to: Place| links.iter().find(|link| link.from == from && link.to == to);
    let is_cut = |from: Place, to: Place| find_link(from, to).is_some_and(|link| link.cut);
    let (is_cut_forward, is_cut_back) = (is_cut(end_a, end_b), is_cut(end_b, end_a));
    let is_slow = find_link(end_a, end_b).is_some_and(|link| link.slow_us > 0);
    let mut commands = Vec::new();
    if !(is_cut_forward && is_cut_back) {
        commands.push(Command::new(
            tr!(context: "button", "Cut it"),
            json!({ "cut": a_in_script, "from": b_in_script }),
        ));
    }
    if !is_cut_forward {
        commands.push(Command::new(
            tr!("Cut only {a} → {b}"),
            json!({ "cut": a_in_script, "from": b_in_script, "one_way": true }),
        ));
    }
    if !is_cut_back {
        commands.push(Command::new(
            tr!("Cut only {b} → {a}"),
            json!({ "cut": b_in_script, "from": a_in_script, "one_way": true }),
        ));
    }
    if !is_slow {
        commands.push(Command::new(
            tr!("Slow by {SLOW_MS} ms"),
            json!({ "slow": a_in_script, "from": b_in_script, "by_ms": SLOW_MS }),
        ));
    }
    if is_cut_forward || is_cut_back || is_slow || find_link(end_b, end_a).is_some() {
        commands.push(Command::new(
            tr!(context: "button", "Heal it"),
            json!({ "heal": a_in_script, "from": b_in_script }),
        ));
    }
    let description = if is_cut_forward && is_cut_back {
        tr!("Cut: what is sent either way is lost.").to_owned()
    } else if is_cut_forward {
        tr!("Cut one way: what {a} sends to {b} is lost.")
    } else if is_cut_back {
        tr!("Cut one way: what {b} sends to {a} is lost.")
    } else if is_slow {
        tr!("Slow, both ways.").to_owned()
    } else {
        tr!("A cut stops only messages that are sent later.").to_owned()
    };
    CommandGroup::new(description, commands)
}

/// A group of commands for each message in flight between two nodes or clients: oldest first, heartbeats last.
pub fn for_messages(
    run: &dyn Run,
    index: &SceneIndex,
    (end_a, end_b): (Place, Place),
) -> Vec<CommandGroup> {
    let in_flight = in_flight_messages(run, index);
    let (heartbeats, mut shown): (Vec<_>, Vec<_>) = in_flight
        .iter()
        .filter(|message| [(end_a, end_b), (end_b, end_a)].contains(&(message.from, message.to)))
        .partition(|message| message.is_chatter);
    shown.extend(heartbeats);
    let more = shown.len().saturating_sub(MESSAGES_MAX);
    shown.truncate(MESSAGES_MAX);
    let groups = shown.into_iter();
    let mut groups: Vec<CommandGroup> = groups
        .map(|message| message_group(run.scenario(), &in_flight, message))
        .collect();
    if more > 0 {
        groups.push(CommandGroup::new(
            trn!(
                more,
                "{more} more are on the wire.",
                "{more} more are on the wire."
            ),
            Vec::new(),
        ));
    }
    groups
}

/// The commands for a message in flight. `seq` is the trace record of its sending.
pub fn for_message(run: &dyn Run, index: &SceneIndex, seq: Seq) -> Option<CommandGroup> {
    let in_flight = in_flight_messages(run, index);
    let message = in_flight.iter().find(|message| message.seq == seq)?;
    Some(message_group(run.scenario(), &in_flight, message))
}

/// The commands that drop or delay a message. Their entries identify it by its kind, sender and receiver. So if a setting changes
/// later, an entry still finds the right message, unless that is no longer sent.
fn message_group(
    scenario: &Scenario,
    in_flight: &[InFlightMessage],
    message: &InFlightMessage,
) -> CommandGroup {
    let is_at = |place: Place, named: Place| {
        if is_region(scenario, named) {
            scenario.structure.region_of(place) == scenario.structure.region_of(named)
        } else {
            place == named
        }
    };
    let is_alike = |other: &&InFlightMessage| {
        other.seq <= message.seq
            && other.kind == message.kind
            && is_at(other.from, message.from)
            && is_at(other.to, message.to)
    };
    let mut selector = json!({
        "message": message.kind.name(),
        "from": script_name(scenario, message.from),
        "to": script_name(scenario, message.to),
    });
    let number = in_flight.iter().filter(is_alike).count();
    if number > 1 {
        selector["number"] = json!(number);
    }
    let drop = Command::new(
        tr!(context: "button", "Drop it"),
        json!({ "drop": selector }),
    );
    let delay = Command::new(
        tr!("Delay it by {DELAY_MS} ms"),
        json!({ "delay": selector, "by_ms": DELAY_MS }),
    );
    CommandGroup::new(message.description.clone(), vec![drop, delay])
}

/// The places that exchange messages with this one.
pub fn neighbours(run: &dyn Run, place: Place) -> Vec<Place> {
    let scenario = run.scenario();
    let nodes = scenario.real_nodes().map(Place::Node);
    let clients = (0..scenario.clients.len() as u8).map(|client| Place::Client(ClientId(client)));
    let is_neighbour = |other: &Place| *other != place && exchange_messages(run, place, *other);
    nodes.chain(clients).filter(is_neighbour).collect()
}

fn exchange_messages(run: &dyn Run, end_a: Place, end_b: Place) -> bool {
    let structure = &run.scenario().structure;
    let settings = run.settings();
    let clients_coordinate = run.scenario().clients_coordinate();
    match (end_a, end_b) {
        (Place::Client(_), Place::Client(_)) => false,
        (Place::Node(node), Place::Client(_)) | (Place::Client(_), Place::Node(node)) => {
            match structure.proxy() {
                Some(proxy) if !clients_coordinate => node == proxy,
                _ => !structure.is_manager(node),
            }
        }
        (Place::Node(a), Place::Node(b)) => match structure.kind {
            _ if structure.has_one_log() => true,
            // A follower hears only from the leader of its own region.
            ProtocolKind::SingleLeader | ProtocolKind::MultiLeader => {
                let is_leader = |node: NodeId| {
                    structure.leader_of(structure.region_of(Place::Node(node))) == node
                };
                (is_leader(a) && is_leader(b))
                    || (structure.region_of(end_a) == structure.region_of(end_b)
                        && (is_leader(a) || is_leader(b)))
            }
            ProtocolKind::Leaderless => {
                let proxied = structure
                    .proxy()
                    .is_some_and(|proxy| a != proxy && b != proxy);
                !proxied || settings.anti_entropy_us.is_some() || settings.sloppy
            }
        },
    }
}

/// The command that cuts a region off, or heals it.
pub fn for_region(run: &dyn Run, region: RegionId) -> CommandGroup {
    let scenario = run.scenario();
    let name = &scenario.names.regions[usize::from(region.0)];
    let structure = &scenario.structure;
    let inside = |place: Place| structure.region_of(place) == region;
    let links = run.links();
    let is_cut = links
        .iter()
        .any(|link| link.cut && inside(link.from) != inside(link.to));
    CommandGroup::new(
        "",
        vec![if is_cut {
            Command::new(tr!(context: "button", "Heal"), json!({ "heal": name }))
        } else {
            Command::new(tr!(context: "button", "Cut off"), json!({ "cut": name }))
        }],
    )
}

/// The commands for the whole system.
pub fn for_whole_system(run: &dyn Run) -> Vec<Command> {
    let scenario = run.scenario();
    let mut commands = Vec::new();
    if !run.links().is_empty() {
        commands.push(Command::new(
            tr!("Heal all links"),
            json!({ "heal": "all" }),
        ));
    }
    let mut recoveries = Vec::new();
    for view in run.nodes() {
        let name = script_name(scenario, Place::Node(view.id));
        if !view.up {
            recoveries.push(json!({ "restart": name }));
        } else if view.paused {
            recoveries.push(json!({ "resume": name }));
        }
    }
    if !recoveries.is_empty() {
        commands.push(Command {
            name: tr!("Bring everyone back up").to_owned(),
            entries: recoveries,
        });
    }
    if !run.backups().is_empty() {
        commands.push(Command::new(
            tr!("Restore all from the newest backup"),
            json!({ "restore": "all" }),
        ));
    }
    commands
}

/// The script entry that restores every replica to its state at a moment.
pub fn restore_entry(as_of: SimTime) -> Json {
    json!({ "restore": "all", "as_of_ms": as_of.0 / 1000 })
}

/// The name of a place as a script has it, whatever the page's language is.
fn script_name(scenario: &Scenario, place: Place) -> &str {
    in_english(|| scenario.names.place(place))
}

fn is_region(scenario: &Scenario, place: Place) -> bool {
    let name = script_name(scenario, place);
    scenario.names.regions.iter().any(|region| region == name)
}

/// Whether anything depends on the time that a replica's clock shows. Timeouts don't: they measure durations, and
/// clocks do not drift. A lease does, if the clock is set while the lease runs.
fn clock_matters(scenario: &Scenario, settings: &Settings, node: NodeId) -> bool {
    let structure = &scenario.structure;
    match structure.kind {
        ProtocolKind::SingleLeader => {
            let calls_now = |does: &ClientWorkload| match does {
                ClientWorkload::Steps(steps) => steps.iter().any(|step| {
                    matches!(
                        step.act.operation,
                        ClientOperation::Write(_, Change::Call(Function::Now))
                    )
                }),
                ClientWorkload::Random { .. } => false,
            };
            settings.fencing.is_some()
                || scenario
                    .clients
                    .iter()
                    .any(|plan| calls_now(&plan.workload))
        }
        ProtocolKind::MultiLeader => {
            let is_leader = structure.leader_of(structure.region_of(Place::Node(node))) == node;
            is_leader
                && matches!(
                    structure.conflicts,
                    Conflicts::LastWriteWins | Conflicts::Merge
                )
        }
        ProtocolKind::Leaderless => {
            structure.coordinator == Coordinator::Node && structure.versions == Versions::Timestamps
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use test_support::shipped;

    use super::*;

    /// Everything that is offered at the cursor of a run.
    fn offered(run: &dyn Run, index: &SceneIndex) -> Vec<Command> {
        let scenario = run.scenario();
        let structure = &scenario.structure;
        let nodes: Vec<NodeId> = structure
            .replicas()
            .chain(structure.helper_nodes())
            .collect();
        let (mut groups, mut seen) = (Vec::new(), Vec::new());
        for node in nodes {
            let place = Place::Node(node);
            groups.extend(for_node(run, node));
            for other in neighbours(run, place) {
                if seen.contains(&(other, place)) {
                    continue;
                }
                seen.push((place, other));
                groups.push(for_link(run, (place, other)));
                groups.extend(for_messages(run, index, (place, other)));
            }
        }
        for client in 0..scenario.clients.len() as u8 {
            groups.extend(for_all_links(run, Place::Client(ClientId(client))));
        }
        let regions = 0..scenario.names.regions.len() as u8;
        groups.extend(regions.map(|region| for_region(run, RegionId(region))));
        let mut commands: Vec<Command> = groups.into_iter().flat_map(|of| of.commands).collect();
        commands.extend(for_whole_system(run));
        commands
    }

    #[test]
    fn every_scenario_accepts_every_command_that_is_offered_while_it_runs() {
        let mut accepted = 0;
        for (file, scenario) in shipped::all() {
            let mut run = run::open(scenario.clone(), scenario.seed);
            let mut index = SceneIndex::new();
            run.seek(SimTime(400_000));
            index.update(run.as_ref());
            let at = run.now().after_us(1);
            for command in offered(run.as_ref(), &index) {
                for entry in command.entries {
                    let changed = scenario.with_intervention(at, entry);
                    assert!(
                        changed.is_ok(),
                        "{file}: {}: {:?}",
                        command.name,
                        changed.err()
                    );
                    accepted += 1;
                }
            }
        }
        assert!(accepted > 1000, "only {accepted}");
    }

    /// The run of a shipped scenario, just after an intervention.
    fn after(entry: Json) -> Box<dyn Run> {
        let scenario = shipped::one("double-transfer");
        let changed = scenario.with_intervention(SimTime(1), entry).unwrap();
        let mut run = run::open(Arc::new(changed), 1);
        run.seek(SimTime(2));
        run
    }

    fn names(groups: &[CommandGroup]) -> Vec<&str> {
        let commands = groups.iter().flat_map(|group| &group.commands);
        commands.map(|command| command.name.as_str()).collect()
    }

    #[test]
    fn what_would_change_nothing_is_left_out() {
        let leader = shipped::one("double-transfer")
            .names
            .node(NodeId(0))
            .to_owned();
        let up = for_node(after(json!({ "heal": "all" })).as_ref(), NodeId(0));
        assert!(names(&up).contains(&"Crash it") && !names(&up).contains(&"Restart it"));
        let down = for_node(after(json!({ "crash": leader })).as_ref(), NodeId(0));
        assert!(!names(&down).contains(&"Crash it") && names(&down).contains(&"Restart it"));
        let hands_over = "Hand over to it";
        assert!(!names(&up).contains(&hands_over));
        let follower = for_node(after(json!({ "heal": "all" })).as_ref(), NodeId(1));
        assert!(names(&follower).contains(&hands_over));
        let paused = for_node(after(json!({ "pause": leader })).as_ref(), NodeId(0));
        assert!(!names(&paused).contains(&"Pause it") && names(&paused).contains(&"Resume it"));
    }

    #[test]
    fn a_link_that_is_cut_can_be_healed_and_not_cut_again() {
        let names_of = |run: &dyn Run| {
            let ends = (Place::Node(NodeId(0)), Place::Node(NodeId(1)));
            names(&[for_link(run, ends)]).join(", ")
        };
        let scenario = shipped::one("double-transfer");
        let (a, b) = (
            scenario.names.node(NodeId(0)),
            scenario.names.node(NodeId(1)),
        );
        let cut = after(json!({ "cut": a, "from": b }));
        assert_eq!(names_of(cut.as_ref()), "Slow by 300 ms, Heal it");
        assert!(
            for_whole_system(cut.as_ref())
                .iter()
                .any(|command| command.name == "Heal all links")
        );
    }
}
