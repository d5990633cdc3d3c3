//! Who is on the stage. Nothing here changes during a run: no role and no value.

use narration::role_names::role_name;
use replication::primitives::ids::NodeId;
use replication::scenario::{Conflicts, ProtocolKind, Scenario, Versions};
use run_index::{DisplayOptions, Logs, draws_proxy, has_default_names, visible_client_count};
use text::language::{is_square, is_translating, name};

use crate::shapes::label::{Face, width};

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
    /// See [`DisplayOptions::fills_corners`].
    pub fills_corners: bool,
    /// Whether no replica leads.
    pub is_leaderless: bool,
    /// Whether the bars of W and R need room.
    pub has_quorum_bars: bool,
    /// See [`DisplayOptions::long_wires`].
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
    pub fn of(scenario: &Scenario, shows: DisplayOptions) -> Cast {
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
            clients: visible_client_count(scenario, shows),
            name_chars: longest(&names.clients),
            replica_name_chars: longest(&names.nodes[..usize::from(structure.nodes)]),
            role_name_widths: has_default_names(scenario).then(|| {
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

/// How many characters the longest name has, as it is shown. In a translation, a square character counts as two.
fn longest(names: &[String]) -> usize {
    let length = |it: char| 1 + usize::from(is_square(it) && is_translating());
    names
        .iter()
        .fold(0, |most, it| most.max(name(it).chars().map(length).sum()))
}
