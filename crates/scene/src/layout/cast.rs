//! Who is on the stage. Nothing here changes during a run: no role and no value.

use replication::primitives::ids::{NodeId, Place};
use replication::scenario::{
    Conflicts, Intervention, ProtocolKind, Scenario, Target, Targets, Versions,
};
use text::language::{is_translating, name};
use text::tr;

use crate::language::is_square;
use crate::options::{Logs, SceneOptions, people_shown};
use crate::picture::label::{Face, width};

/// What decides the positions, besides the size.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Cast {
    /// How many replicas there are.
    pub replicas: usize,
    /// How many nodes without data are drawn: a proxy, or failover managers. Their numbers follow the replicas'.
    pub extras: usize,
    /// How many clients there are.
    pub clients: usize,
    /// How many characters the longest name of a client has.
    pub name_chars: usize,
    /// The same for replicas.
    pub replica_name_chars: usize,
    /// The widths of "Leader" and of the last "Follower 2" in type of size 1, if the copies may be called so.
    pub role_name_widths: Option<[f64; 2]>,
    /// See [`SceneOptions::fills_corners`].
    pub fills_corners: bool,
    /// Whether no replica leads.
    pub is_leaderless: bool,
    /// Whether the bars of W and R need room.
    pub has_quorum_bars: bool,
    /// See [`SceneOptions::long_wires`].
    pub has_long_wires: bool,
    /// Whether each region has a leader, its first node.
    pub has_many_leaders: bool,
    /// Whether the replicas form a chain.
    pub is_chain: bool,
    /// How many keys there are.
    pub keys: usize,
    /// How many rows of cells a copy can have.
    pub cell_rows: usize,
    /// Whether the story compares logs, so that a whole row of cells needs room.
    pub compares_logs: bool,
    /// Whether values need more room than a short number.
    pub is_wordy: bool,
    /// How many regions there are.
    pub regions: usize,
    /// The region of each node.
    pub region_by_node: [u8; 15],
    /// The region of each client.
    pub region_by_client: [u8; 12],
}

/// The most characters of a value that is not wordy.
const SHORT_MAX: usize = 6;

impl Cast {
    /// The cast of a scenario.
    pub fn of(scenario: &Scenario, shows: SceneOptions) -> Cast {
        let (structure, names) = (&scenario.structure, &scenario.names);
        let has_siblings = match structure.kind {
            ProtocolKind::SingleLeader => false,
            ProtocolKind::Leaderless => structure.versions == Versions::Dotted,
            ProtocolKind::MultiLeader => structure.conflicts == Conflicts::Siblings,
        };
        let extras = usize::from(structure.managers) + usize::from(draws_proxy(scenario));
        let mut cast = Cast {
            replicas: usize::from(structure.nodes),
            extras,
            clients: people_shown(scenario, shows),
            name_chars: longest(&names.clients),
            replica_name_chars: longest(&names.nodes[..usize::from(structure.nodes)]),
            role_name_widths: has_usual_names(scenario).then(|| {
                [0, structure.nodes - 1]
                    .map(|node| width(&role_name(scenario, NodeId(node)), Face::Title, 1.0))
            }),
            fills_corners: shows.fills_corners,
            has_long_wires: shows.long_wires,
            has_quorum_bars: shows.quorum_bars && structure.kind == ProtocolKind::Leaderless,
            is_leaderless: structure.kind == ProtocolKind::Leaderless,
            has_many_leaders: structure.kind == ProtocolKind::MultiLeader,
            is_chain: scenario.is_chain(),
            keys: usize::from(structure.keys),
            cell_rows: match structure.kind {
                ProtocolKind::SingleLeader => usize::from(structure.partitions),
                ProtocolKind::MultiLeader => {
                    usize::from(structure.keys > 1 || scenario.document["show_logs"] == true)
                }
                ProtocolKind::Leaderless => 0,
            },
            compares_logs: shows.logs != Logs::ForSeveralKeys
                && scenario.goal.is_none()
                && scenario.settings.options.raft_election,
            is_wordy: has_siblings
                || structure.keys > 1
                || !names.items.is_empty()
                || names.texts.iter().any(|text| name(text).len() > SHORT_MAX),
            regions: names.regions.len(),
            ..Cast::default()
        };
        for (to, region) in (cast.region_by_node.iter_mut()).zip(&structure.region_by_node) {
            *to = region.0;
        }
        for (to, region) in (cast.region_by_client.iter_mut()).zip(&structure.region_by_client) {
            *to = region.0;
        }
        cast
    }

    /// Whether there are just two leaders, each alone in its region.
    pub fn is_a_pair(&self) -> bool {
        self.has_many_leaders && self.replicas == 2
    }
}

/// Whether the copies are a leader and its followers, and the author has given them no other names.
pub(crate) fn has_usual_names(scenario: &Scenario) -> bool {
    let is_usual = |NodeId(node)| {
        let name = &scenario.names.nodes[usize::from(node)];
        match name.strip_prefix('F') {
            Some(number) => node > 0 && number.parse() == Ok(node),
            None => node == 0 && name == "L",
        }
    };
    let structure = &scenario.structure;
    structure.kind == ProtocolKind::SingleLeader && structure.replicas().all(is_usual)
}

/// The role with which a copy begins.
pub(crate) fn role_name(scenario: &Scenario, NodeId(number): NodeId) -> String {
    match number {
        _ if scenario.is_chain() => {
            tr!(context: "the name of a copy", "Copy {number}", number = number + 1)
        }
        0 => tr!(context: "the name of a copy", "Leader").to_owned(),
        _ => tr!(context: "the name of a copy", "Follower {number}"),
    }
}

/// The names of the first leader and its successor after a failover.
pub(crate) fn failover_names() -> [&'static str; 2] {
    [
        tr!(context: "the name of a copy", "Old leader"),
        tr!(context: "the name of a copy", "New leader"),
    ]
}

/// How many characters the longest name has, as it is shown. In a translation, a square character counts as two.
fn longest(names: &[String]) -> usize {
    let length = |it: char| 1 + usize::from(is_square(it) && is_translating());
    names
        .iter()
        .fold(0, |most, it| most.max(name(it).chars().map(length).sum()))
}

/// Whether the stage draws a proxy.
///
/// A proxy that only passes requests on adds nothing, and is left out. Then its messages travel between the people and
/// the copies, and the hops between a client and the proxy are not shown.
pub fn draws_proxy(scenario: &Scenario) -> bool {
    let Some(proxy) = scenario
        .structure
        .proxy()
        .filter(|_| !scenario.clients_coordinate())
    else {
        return false;
    };
    let is_it = |node: &Target| matches!(node, Target::Node(NodeId(id)) if *id == proxy.0);
    let has_client = |of: &Targets| of.places.clients != 0;
    let is_near = |of: &Targets| has_client(of) || of.places.contains(Place::Node(proxy));
    let shows_it = |does: &Intervention| match does {
        Intervention::Crash { node, .. }
        | Intervention::Pause(node)
        | Intervention::Skew { node, .. } => is_it(node),
        Intervention::Cut { from, to, .. } | Intervention::Slow { from, to, .. } => {
            is_near(from) || to.as_ref().is_some_and(is_near)
        }
        // A message between the proxy and a copy can be seen without the proxy.
        Intervention::Drop(which) | Intervention::Delay { which, .. } => {
            has_client(&which.from) || has_client(&which.to)
        }
        _ => false,
    };
    scenario.names.regions.len() > 1 || scenario.script.iter().any(|entry| shows_it(&entry.does))
}
