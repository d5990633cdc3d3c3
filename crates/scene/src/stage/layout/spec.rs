//! The input of the stage's layout: the facts about a scenario that decide positions.
//!
//! None of them changes during a run, so there are no roles or values here. The *stage* is the picture of nodes and clients, and
//! a *wire* is a line between two of them. *Siblings* are concurrent values of one key that a replica keeps side by side.

use narration::role_names::role_name;
use replication::primitives::ids::NodeId;
use replication::scenario::{Conflicts, ProtocolKind, Scenario, Versions};
use run_index::{
    DisplayOptions, LogVisibility, draws_proxy, has_default_names, visible_client_count,
};
use text::language::{is_full_width, is_translating, tr_name};

use crate::shapes::label::{Face, width};

/// Everything that decides a layout, besides the stage's size.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LayoutSpec {
    /// How many replicas there are.
    pub replicas: usize,
    /// How many nodes without data are drawn: a proxy, or failover managers. Their IDs follow the replicas'.
    pub extra_nodes: usize,
    /// How many clients there are.
    pub clients: usize,
    /// How many characters the longest name of a client has.
    pub client_name_chars: usize,
    /// How many characters the longest name of a replica has.
    pub replica_name_chars: usize,
    /// The widths of "Leader" and of the last "Follower 2" at font size 1. `None` unless the replicas can go by these names.
    pub role_name_widths: Option<[f64; 2]>,
    /// Whether the layout uses the corners of the stage, so that a few nodes and clients can be large.
    pub fills_corners: bool,
    /// Whether no replica leads.
    pub is_leaderless: bool,
    /// Whether the bars of the write and read quorums need room.
    pub has_quorum_bars: bool,
    /// Whether the layout reaches the edges of the stage, so that messages have room to wait on the wires.
    pub has_long_wires: bool,
    /// Whether each region has a leader, its first node.
    pub is_multi_leader: bool,
    /// Whether the replicas form a chain.
    pub is_chain: bool,
    /// How many keys there are.
    pub keys: usize,
    /// How many rows of log entries a replica can show.
    pub log_rows: usize,
    /// Whether the scenario is about a Raft election, which compares logs. Then a whole row of log entries needs room.
    pub compares_logs: bool,
    /// Whether values need more room than a short number.
    pub has_long_values: bool,
    /// How many regions there are.
    pub regions: usize,
    /// The region of each node.
    pub region_by_node: [u8; 15],
    /// The region of each client.
    pub region_by_client: [u8; 12],
}

/// The longest text that counts as a short value, in bytes.
const SHORT_VALUE_LEN_MAX: usize = 6;

impl LayoutSpec {
    /// Collects the facts of a scenario that is drawn with these options.
    pub fn new(scenario: &Scenario, display: DisplayOptions) -> LayoutSpec {
        let (structure, names) = (&scenario.structure, &scenario.names);
        let has_siblings = match structure.kind {
            ProtocolKind::SingleLeader => false,
            ProtocolKind::Leaderless => structure.versions == Versions::Dotted,
            ProtocolKind::MultiLeader => structure.conflicts == Conflicts::Siblings,
        };
        let extra_nodes = usize::from(structure.managers) + usize::from(draws_proxy(scenario));
        let mut spec = LayoutSpec {
            replicas: usize::from(structure.nodes),
            extra_nodes,
            clients: visible_client_count(scenario, display),
            client_name_chars: max_name_chars(&names.clients),
            replica_name_chars: max_name_chars(&names.nodes[..usize::from(structure.nodes)]),
            role_name_widths: has_default_names(scenario).then(|| {
                let (leader, last_follower) = (0, structure.nodes - 1);
                [leader, last_follower]
                    .map(|node| width(&role_name(scenario, NodeId(node)), Face::Title, 1.0))
            }),
            fills_corners: display.fills_corners,
            has_long_wires: display.long_links,
            has_quorum_bars: display.quorum_bars && structure.kind == ProtocolKind::Leaderless,
            is_leaderless: structure.kind == ProtocolKind::Leaderless,
            is_multi_leader: structure.kind == ProtocolKind::MultiLeader,
            is_chain: scenario.is_chain(),
            keys: usize::from(structure.keys),
            log_rows: match structure.kind {
                ProtocolKind::SingleLeader => usize::from(structure.partitions),
                ProtocolKind::MultiLeader => {
                    // `document` is the scenario's JSON.
                    let shows_log = structure.keys > 1 || scenario.document["show_logs"] == true;
                    usize::from(shows_log)
                }
                ProtocolKind::Leaderless => 0,
            },
            // A scenario with a goal is an exercise, in which elections are only the setting.
            compares_logs: display.logs != LogVisibility::ForSeveralKeys
                && scenario.goal.is_none()
                && scenario.settings.options.raft_election,
            has_long_values: has_siblings
                || structure.keys > 1
                || !names.items.is_empty()
                || names
                    .texts
                    .iter()
                    .any(|text| tr_name(text).len() > SHORT_VALUE_LEN_MAX),
            regions: names.regions.len(),
            ..LayoutSpec::default()
        };
        for (slot, region) in (spec.region_by_node.iter_mut()).zip(&structure.region_by_node) {
            *slot = region.0;
        }
        for (slot, region) in (spec.region_by_client.iter_mut()).zip(&structure.region_by_client) {
            *slot = region.0;
        }
        spec
    }

    /// Whether there are just two leaders, each alone in its region.
    pub fn is_leader_pair(&self) -> bool {
        self.is_multi_leader && self.replicas == 2
    }
}

/// Returns how many characters the longest name has, as it is shown. In a translation, a CJK character counts as two.
fn max_name_chars(names: &[String]) -> usize {
    let columns = |c: char| 1 + usize::from(is_full_width(c) && is_translating());
    let chars = |written: &String| tr_name(written).chars().map(columns).sum();
    names.iter().map(chars).max().unwrap_or(0)
}
