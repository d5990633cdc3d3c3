//! What a visitor can do at the cursor: to a replica, a link, a region, a message, or to everything at once.
//!
//! Each command is a name and the script entries that do it. A command that would change nothing is left out.

use replication::primitives::ids::{Change, ClientId, Function, NodeId, Place, RegionId};
use replication::primitives::time::SimTime;
use replication::run::{LinkView, Role, Run};
use replication::scenario::{
    ClientOperation, Conflicts, Coordinator, Does, ProtocolKind, Scenario, Settings, Versions,
};
use replication::trace::Seq;
use scene::{SceneIndex, Underway, underway};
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
    /// Its name on the page.
    pub name: String,
    /// The script entries that do it.
    pub does: Vec<Json>,
}

impl Command {
    fn new(name: impl Into<String>, does: Json) -> Self {
        Command {
            name: name.into(),
            does: vec![does],
        }
    }
}

/// Commands that belong together, with an explanation.
#[derive(Clone, Debug, PartialEq)]
pub struct CommandGroup {
    /// A sentence or two; empty if the commands say enough.
    pub says: String,
    /// The commands, in the order of the screen.
    pub commands: Vec<Command>,
}

impl CommandGroup {
    fn new(says: impl Into<String>, commands: Vec<Command>) -> Self {
        CommandGroup {
            says: says.into(),
            commands,
        }
    }
}

/// What can be done to a replica, the proxy or the manager.
pub fn of_node(run: &dyn Run, node: NodeId) -> Vec<CommandGroup> {
    let scenario = run.scenario();
    let Some(view) = run.nodes().into_iter().find(|view| view.id == node) else {
        return Vec::new();
    };
    let name = written(scenario, Place::Node(node));
    let restart = Command::new(
        tr!(context: "button", "Restart it"),
        json!({ "restart": name }),
    );
    let crash = Command::new(tr!(context: "button", "Crash it"), json!({ "crash": name }));
    let is_replica = node.0 < scenario.structure.nodes;
    let mut life = vec![crash];
    if is_replica {
        life.push(Command::new(
            tr!(context: "button", "Crash, disk lost"),
            json!({ "crash": name, "lose_disk": true }),
        ));
    }
    let mut groups = vec![match (view.up, view.paused) {
        (false, _) => CommandGroup::new(
            tr!("It is down. When it starts again, it has only what is on its disk."),
            vec![restart],
        ),
        (true, true) => {
            life.insert(
                0,
                Command::new(
                    tr!(context: "button", "Resume it"),
                    json!({ "resume": name }),
                ),
            );
            CommandGroup::new(
                tr!("It is paused. It keeps its memory, and new messages wait."),
                life,
            )
        }
        (true, false) => {
            life.push(Command::new(
                tr!(context: "button", "Pause it"),
                json!({ "pause": name }),
            ));
            CommandGroup::new(
                tr!("A crash stops it. It keeps what is on its disk, and loses the rest."),
                life,
            )
        }
    }];
    groups.extend(of_links(run, Place::Node(node)));
    if is_replica && view.up && clock_matters(scenario, run.settings(), node) {
        let skew_ms = view.skew_us / 1000;
        let set = |name: String, by_ms: i64| {
            Command::new(
                name,
                json!({ "skew": written(scenario, Place::Node(node)), "by_ms": by_ms }),
            )
        };
        let mut commands = vec![
            set(tr!("Clock +{SKEW_MS} ms"), skew_ms + SKEW_MS),
            set(tr!("Clock −{SKEW_MS} ms"), skew_ms - SKEW_MS),
        ];
        let says = match skew_ms {
            0 => tr!("Its clock is right.").to_owned(),
            1.. => tr!("Its clock is {skew_ms} ms ahead."),
            _ => tr!("Its clock is {ms} ms behind.", ms = -skew_ms),
        };
        if skew_ms != 0 {
            commands.push(set(tr!("Set its clock right").to_owned(), 0));
        }
        groups.push(CommandGroup::new(says, commands));
    }
    if is_replica && view.up && view.role == Role::Follower && one_leads(scenario) {
        let planned = Command::new(
            tr!(context: "button", "Hand over to it"),
            json!({ "promote": name }),
        );
        let forced = Command::new(
            tr!(context: "button", "Make it lead at once"),
            json!({ "promote": name, "forced": true }),
        );
        groups.push(if scenario.settings_at(run.now()).options.forces_promote {
CommandGroup::new(
                tr!("In this system, the leader does not wait until this replica has all writes. So writes can be lost."),
                vec![forced],
            )
} else {
CommandGroup::new(
                tr!("The leader can hand over: it waits until this replica has all writes. If this replica leads at once, writes can be lost."),
                vec![planned, forced],
            )
});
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

/// Whether there is a single leader. Only then can the visitor change the leader.
fn one_leads(scenario: &Scenario) -> bool {
    scenario.structure.kind == ProtocolKind::SingleLeader && !scenario.is_chain()
}

/// What can be done to all links of a place at once.
pub fn of_links(run: &dyn Run, place: Place) -> Option<CommandGroup> {
    let scenario = run.scenario();
    let name = written(scenario, place);
    let mine: Vec<LinkView> = run
        .links()
        .into_iter()
        .filter(|link| link.from == place || link.to == place)
        .collect();
    let cut = mine.iter().filter(|link| link.cut).count();
    let others = scenario.real_nodes().count() + scenario.clients.len() - 1;
    // With many leaders, a leader has the same name as its region. In a script, the name means the whole region.
    let whole_region = is_region(scenario, place);
    let mut commands = Vec::new();
    if cut < 2 * others {
        let words = if whole_region {
            tr!("Cut its region off")
        } else {
            tr!("Cut off from all others")
        };
        commands.push(Command::new(words, json!({ "cut": name })));
    }
    if mine.iter().all(|link| link.slow_us == 0) {
        let words = if whole_region {
            tr!("Slow its region by {SLOW_MS} ms")
        } else {
            tr!("Slow by {SLOW_MS} ms")
        };
        commands.push(Command::new(
            words,
            json!({ "slow": name, "by_ms": SLOW_MS }),
        ));
    }
    if !mine.is_empty() {
        commands.push(Command::new(tr!("Heal its links"), json!({ "heal": name })));
    }
    let says = match (cut, mine.len()) {
        (0, 0) => "",
        (0, _) => tr!("Some of its links are slow."),
        _ => tr!("Some of its links are cut: what is sent there is lost."),
    };
    (!commands.is_empty()).then(|| CommandGroup::new(says, commands))
}

/// What can be done to the link between two places.
pub fn of_link(run: &dyn Run, (one, other): (Place, Place)) -> CommandGroup {
    let scenario = run.scenario();
    let (a, b) = (scenario.names.place(one), scenario.names.place(other));
    let (first, second) = (written(scenario, one), written(scenario, other));
    let links = run.links();
    let view =
        |from: Place, to: Place| links.iter().find(|link| link.from == from && link.to == to);
    let is_cut = |from: Place, to: Place| view(from, to).is_some_and(|link| link.cut);
    let (there, back) = (is_cut(one, other), is_cut(other, one));
    let slow = view(one, other).is_some_and(|link| link.slow_us > 0);
    let mut commands = Vec::new();
    if !(there && back) {
        commands.push(Command::new(
            tr!(context: "button", "Cut it"),
            json!({ "cut": first, "from": second }),
        ));
    }
    if !there {
        commands.push(Command::new(
            tr!("Cut only {a} → {b}"),
            json!({ "cut": first, "from": second, "one_way": true }),
        ));
    }
    if !back {
        commands.push(Command::new(
            tr!("Cut only {b} → {a}"),
            json!({ "cut": second, "from": first, "one_way": true }),
        ));
    }
    if !slow {
        commands.push(Command::new(
            tr!("Slow by {SLOW_MS} ms"),
            json!({ "slow": first, "from": second, "by_ms": SLOW_MS }),
        ));
    }
    if there || back || slow || view(other, one).is_some() {
        commands.push(Command::new(
            tr!(context: "button", "Heal it"),
            json!({ "heal": first, "from": second }),
        ));
    }
    let says = match (there, back) {
        (true, true) => tr!("Cut: what is sent either way is lost.").to_owned(),
        (true, false) => tr!("Cut one way: what {a} sends to {b} is lost."),
        (false, true) => tr!("Cut one way: what {b} sends to {a} is lost."),
        (false, false) if slow => tr!("Slow, both ways.").to_owned(),
        (false, false) => tr!("A cut stops only messages that are sent later.").to_owned(),
    };
    CommandGroup::new(says, commands)
}

/// The messages on the wire between two places, and what can be done to each: oldest first, heartbeats last.
pub fn of_messages(
    run: &dyn Run,
    index: &SceneIndex,
    (one, other): (Place, Place),
) -> Vec<CommandGroup> {
    let all = underway(run, index);
    let (beats, mut shown): (Vec<_>, Vec<_>) = all
        .iter()
        .filter(|message| [(one, other), (other, one)].contains(&(message.from, message.to)))
        .partition(|message| message.chatter);
    shown.extend(beats);
    let more = shown.len().saturating_sub(MESSAGES_MAX);
    shown.truncate(MESSAGES_MAX);
    let groups = shown.into_iter();
    let mut groups: Vec<CommandGroup> = groups
        .map(|message| to_message(run.scenario(), &all, message))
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

/// What can be done to a message that is on the wire. `seq` is the record that sent it.
pub fn of_message(run: &dyn Run, index: &SceneIndex, seq: Seq) -> Option<CommandGroup> {
    let all = underway(run, index);
    let message = all.iter().find(|message| message.seq == seq)?;
    Some(to_message(run.scenario(), &all, message))
}

/// The script describes the message by what people can see. So if a setting changes later, the entry still finds the
/// right message, unless that is no longer sent.
fn to_message(scenario: &Scenario, all: &[Underway], message: &Underway) -> CommandGroup {
    let is_at = |place: Place, named: Place| {
        if is_region(scenario, named) {
            scenario.structure.region_of(place) == scenario.structure.region_of(named)
        } else {
            place == named
        }
    };
    let is_alike = |other: &&Underway| {
        other.seq <= message.seq
            && other.kind == message.kind
            && is_at(other.from, message.from)
            && is_at(other.to, message.to)
    };
    let mut which = json!({
        "message": message.kind.name(),
        "from": written(scenario, message.from),
        "to": written(scenario, message.to),
    });
    let number = all.iter().filter(is_alike).count();
    if number > 1 {
        which["number"] = json!(number);
    }
    let drop = Command::new(tr!(context: "button", "Drop it"), json!({ "drop": which }));
    let delay = Command::new(
        tr!("Delay it by {DELAY_MS} ms"),
        json!({ "delay": which, "by_ms": DELAY_MS }),
    );
    CommandGroup::new(message.says.clone(), vec![drop, delay])
}

/// The places that exchange messages with this one.
pub fn neighbours(run: &dyn Run, place: Place) -> Vec<Place> {
    let scenario = run.scenario();
    let nodes = scenario.real_nodes().map(Place::Node);
    let clients = (0..scenario.clients.len() as u8).map(|client| Place::Client(ClientId(client)));
    let talk = |other: &Place| *other != place && do_talk(run, place, *other);
    nodes.chain(clients).filter(talk).collect()
}

fn do_talk(run: &dyn Run, one: Place, other: Place) -> bool {
    let structure = &run.scenario().structure;
    let settings = run.settings();
    let are_coordinators = run.scenario().clients_coordinate();
    match (one, other) {
        (Place::Client(_), Place::Client(_)) => false,
        (Place::Node(node), Place::Client(_)) | (Place::Client(_), Place::Node(node)) => {
            match structure.proxy().filter(|_| !are_coordinators) {
                Some(proxy) => node == proxy,
                None => !structure.is_manager(node),
            }
        }
        (Place::Node(a), Place::Node(b)) => match structure.kind {
            _ if structure.has_one_log() => true,
            // A follower hears only from the leader of its own region.
            ProtocolKind::SingleLeader | ProtocolKind::MultiLeader => {
                let leads = |node: NodeId| {
                    structure.leader_of(structure.region_of(Place::Node(node))) == node
                };
                (leads(a) && leads(b))
                    || (structure.region_of(one) == structure.region_of(other)
                        && (leads(a) || leads(b)))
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

/// What can be done to a region.
pub fn of_region(run: &dyn Run, region: RegionId) -> CommandGroup {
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

/// What can be done to everything at once.
pub fn of_all(run: &dyn Run) -> Vec<Command> {
    let scenario = run.scenario();
    let mut commands = Vec::new();
    if !run.links().is_empty() {
        commands.push(Command::new(
            tr!("Heal all links"),
            json!({ "heal": "all" }),
        ));
    }
    let mut up = Vec::new();
    for view in run.nodes() {
        let name = written(scenario, Place::Node(view.id));
        if !view.up {
            up.push(json!({ "restart": name }));
        } else if view.paused {
            up.push(json!({ "resume": name }));
        }
    }
    if !up.is_empty() {
        commands.push(Command {
            name: tr!("Bring everyone back up").to_owned(),
            does: up,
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

/// Restores every replica to its state at a moment.
pub fn back_to(as_of: SimTime) -> Json {
    json!({ "restore": "all", "as_of_ms": as_of.0 / 1000 })
}

/// The name of a place as a script has it, whatever the page's language is.
fn written(scenario: &Scenario, place: Place) -> &str {
    in_english(|| scenario.names.place(place))
}

fn is_region(scenario: &Scenario, place: Place) -> bool {
    let name = written(scenario, place);
    scenario.names.regions.iter().any(|region| region == name)
}

/// Whether anything depends on the time that a replica's clock shows. Timeouts don't: they measure durations, and
/// clocks do not drift. A lease does, if the clock is set while the lease runs.
fn clock_matters(scenario: &Scenario, settings: &Settings, node: NodeId) -> bool {
    let structure = &scenario.structure;
    match structure.kind {
        ProtocolKind::SingleLeader => {
            let asks = |does: &Does| match does {
                Does::Steps(steps) => steps.iter().any(|step| {
                    matches!(
                        step.act.deed,
                        ClientOperation::Write(_, Change::Call(Function::Now))
                    )
                }),
                Does::Random { .. } => false,
            };
            settings.fencing.is_some() || scenario.clients.iter().any(|plan| asks(&plan.does))
        }
        ProtocolKind::MultiLeader => {
            let leads = structure.leader_of(structure.region_of(Place::Node(node))) == node;
            leads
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
        let nodes: Vec<NodeId> = structure.replicas().chain(structure.extras()).collect();
        let (mut groups, mut seen) = (Vec::new(), Vec::new());
        for node in nodes {
            let place = Place::Node(node);
            groups.extend(of_node(run, node));
            for other in neighbours(run, place) {
                if seen.contains(&(other, place)) {
                    continue;
                }
                seen.push((place, other));
                groups.push(of_link(run, (place, other)));
                groups.extend(of_messages(run, index, (place, other)));
            }
        }
        for client in 0..scenario.clients.len() as u8 {
            groups.extend(of_links(run, Place::Client(ClientId(client))));
        }
        let regions = 0..scenario.names.regions.len() as u8;
        groups.extend(regions.map(|region| of_region(run, RegionId(region))));
        let mut commands: Vec<Command> = groups.into_iter().flat_map(|of| of.commands).collect();
        commands.extend(of_all(run));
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
                for entry in command.does {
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
        let up = of_node(after(json!({ "heal": "all" })).as_ref(), NodeId(0));
        assert!(names(&up).contains(&"Crash it") && !names(&up).contains(&"Restart it"));
        let down = of_node(after(json!({ "crash": leader })).as_ref(), NodeId(0));
        assert!(!names(&down).contains(&"Crash it") && names(&down).contains(&"Restart it"));
        let hands_over = "Hand over to it";
        assert!(!names(&up).contains(&hands_over));
        let follower = of_node(after(json!({ "heal": "all" })).as_ref(), NodeId(1));
        assert!(names(&follower).contains(&hands_over));
        let paused = of_node(after(json!({ "pause": leader })).as_ref(), NodeId(0));
        assert!(!names(&paused).contains(&"Pause it") && names(&paused).contains(&"Resume it"));
    }

    #[test]
    fn a_link_that_is_cut_can_be_healed_and_not_cut_again() {
        let names_of = |run: &dyn Run| {
            let ends = (Place::Node(NodeId(0)), Place::Node(NodeId(1)));
            names(&[of_link(run, ends)]).join(", ")
        };
        let scenario = shipped::one("double-transfer");
        let (a, b) = (
            scenario.names.node(NodeId(0)),
            scenario.names.node(NodeId(1)),
        );
        let cut = after(json!({ "cut": a, "from": b }));
        assert_eq!(names_of(cut.as_ref()), "Slow by 300 ms, Heal it");
        assert!(
            of_all(cut.as_ref())
                .iter()
                .any(|command| command.name == "Heal all links")
        );
    }
}
