//! Reads the field `protocol` into [`Structure`] and [`Settings`], and checks the rules that span several of its fields.
//!
//! `Structure` can't change within a run, and `Settings` can.
//! `fields::X.get(document)` reads a setting, or its default. `given`, `input` and `raw_value` are `None` if it is left out.

use serde_json::Value as Json;

use super::places::{self, Regions};
use super::reader::{Input, Object};
use super::{declared, delays, reads, systems};
use crate::primitives::delay::Delay;
use crate::primitives::ids::{NodeId, RegionId};
use crate::scenario::error::ReadResult;
use crate::scenario::fields::{self, KIND, named_quorum};
use crate::scenario::limits;
use crate::scenario::{
    Ack, AckWhen, Conflicts, Fencing, LeaderReads, MemberWait, NetworkSettings, NodeList, Options,
    Promotion, ProtocolKind, QuorumScope, ReadPolicy, Settings, Structure, Token, Topology,
    Visible, WritePolicy,
};

const NODES_MAX: u8 = *limits::NODES.end() as u8;

/// Reads the structure, except for its number of keys, and the settings of the protocol. Settings of the other kinds
/// have their defaults, and nothing uses them. Those of reads, writes and clients are filled in later.
pub(crate) fn read(
    document: &Json,
    root: &Object<'_>,
    regions: &Regions,
    network: NetworkSettings,
) -> ReadResult<(Structure, Settings)> {
    let kind = check_fields(document, root, regions)?;
    // 0 if the scenario has no regions.
    let nodes_in_regions = regions.by_replica.len() as u64;
    let nodes = match (fields::NODES.input(document), nodes_in_regions) {
        (Some(input), 0) => input.uint(limits::NODES)?,
        (Some(input), sum) => input.uint_with_hint(sum..=sum, " (the nodes of the regions)")?,
        (None, 0) => fields::NODES.default_value.into(),
        (None, sum) => sum,
    } as u8;
    // A chain always has a failover manager, which is what `Reachable` means.
    let promotion = if fields::CHAIN.get(document) {
        Promotion::Reachable
    } else {
        fields::PROMOTION.get(document)
    };
    let mut structure = Structure {
        kind,
        nodes,
        partitions: fields::PARTITIONS.get(document) as u8,
        partition_by_key: Vec::new(),
        region_by_node: match &regions.by_replica[..] {
            [] => vec![RegionId(0); usize::from(nodes)],
            regions => regions.to_vec(),
        },
        region_by_client: Vec::new(),
        regions: regions.names.len().max(1) as u8,
        promotion,
        managers: match promotion {
            Promotion::Reachable => fields::MANAGERS.get(document) as u8,
            Promotion::Majority => 0,
        },
        copies: (fields::COPIES.count(document, nodes, " (the nodes)")?).unwrap_or(nodes),
        coordinator: fields::COORDINATOR.get(document),
        versions: fields::VERSIONS.get(document),
        topology: fields::TOPOLOGY.get(document),
        conflicts: fields::CONFLICTS.get(document),
        keys: 0,
        #[cfg(test)]
        defect: None,
    };
    // Appends the regions of the proxy or the managers, whose ids follow the replicas'. Several managers are in successive regions.
    let RegionId(first) = match fields::MANAGER_REGION.input(document) {
        Some(input) => places::region(&input, &regions.names)?,
        None => RegionId(0),
    };
    for (offset, _) in (0..).zip(structure.helper_nodes()) {
        let region = (first + offset) % structure.regions;
        structure.region_by_node.push(RegionId(region));
    }
    // The constants among these are placeholders, which the readers below and the caller replace.
    let mut settings = Settings {
        ack: Ack::Async,
        ack_when: fields::ACK_WHEN.get(document),
        visible: Visible::OnAck,
        heartbeat_us: fields::HEARTBEAT_MS.get(document),
        failure_timeout_us: fields::FAILURE_TIMEOUT_MS.get(document),
        resend_us: fields::RESEND_MS.get(document),
        apply_us: fields::APPLY_MS.get(document),
        replaced_leader: fields::REPLACED_LEADER.get(document),
        fencing: None,
        log_keeps: fields::LOG_KEEPS.get(document),
        snapshot_us: fields::SNAPSHOT_MS.get(document),
        stream: fields::STREAM.get(document),
        upgraded: 0,
        disk: disk_delay(document, &network),
        flush_us: fields::FLUSH_MS.get(document),
        w: 1,
        r: 1,
        write_quorum: fields::WRITE_QUORUM.get(document),
        read_quorum: fields::READ_QUORUM.get(document),
        reads_sent_to: fields::READS_SENT_TO.get(document),
        speculative_retry_us: fields::SPECULATIVE_RETRY_MS.get(document),
        repair: fields::REPAIR.get(document),
        anti_entropy_us: fields::ANTI_ENTROPY_MS.get(document),
        tombstone_expires_us: fields::TOMBSTONE_EXPIRES_MS.get(document),
        sloppy: fields::SLOPPY.get(document),
        hint_expires_us: fields::HINT_EXPIRES_MS.get(document),
        doubt_after_us: fields::DOUBT_AFTER_MS.get(document),
        writes: WritePolicy::Local,
        network,
        reads: ReadPolicy::Leader,
        token: Token::Entry,
        leader_reads: LeaderReads::Local,
        paths: reads::default_paths(),
        backups: None,
        client_timeout_us: fields::CLIENT_TIMEOUT_MS.get(document),
        rates: Vec::new(),
        options: Options::of(document),
    };
    check_heartbeat(document, &mut settings)?;
    if let Some(input) = fields::SYSTEM.input(document) {
        // Only checks that the preset exists.
        systems::named(&input)?;
    }
    match kind {
        ProtocolKind::SingleLeader => single_leader(document, nodes, &mut settings)?,
        ProtocolKind::MultiLeader => multi_leader(&mut structure, &mut settings),
        ProtocolKind::Leaderless => leaderless(document, &structure, &mut settings)?,
    }
    if fields::CLIENT_TIMEOUT_MS.raw_value(document).is_none() {
        settings.client_timeout_us = default_client_timeout_us(&settings);
    }
    if let Some(input) = fields::NOT_APPLYING.input(document) {
        let names = places::node_names(document, &structure, &regions.names);
        let min_count = 0;
        let stopped = listed_nodes(&input, &names[..usize::from(nodes)], min_count)?;
        if structure.has_one_log() {
            settings.options.not_applying = stopped.iter().fold(0, |bits, node| bits | node.bit());
        }
    }
    Ok((structure, settings))
}

/// Checks each field by itself, and returns the kind. If the kind does not have a field, the error says which does.
fn check_fields(document: &Json, root: &Object<'_>, regions: &Regions) -> ReadResult<ProtocolKind> {
    let input = root.field("protocol");
    let protocol = input.any_object("an object with kind, nodes and what the kind has")?;
    let all_fields = declared::fields_of(&input.pointer);
    declared::check_fields(&protocol, &[KIND.field])?;
    let kind = KIND.get(document);
    let mut fields_of_kind = all_fields.clone();
    fields_of_kind.retain(|field| field.has_kind_bit(kind));
    // The closure words the hint for a field of another kind.
    protocol.allow_only(&declared::names(&fields_of_kind), |name| {
        let field = all_fields.iter().find(|field| field.name() == name)?;
        let kinds = KIND.choices().iter().enumerate();
        let owners = kinds.filter(|(bit, _)| field.kinds & (1 << bit) != 0);
        let owners: Vec<&str> = owners.map(|(_, name)| *name).collect();
        let s = if owners.len() > 1 { "s" } else { "" };
        Some(format!(
            "here: it belongs to the kind{s} {}",
            owners.join(", ")
        ))
    })?;
    if kind == ProtocolKind::MultiLeader && regions.names.len() < 2 {
        let most = limits::REGIONS.end();
        return Err(root.field("regions").refuse(format_args!(
            "2 to {most} regions, since multi_leader has a leader in each"
        )));
    }
    declared::check_fields(&protocol, &fields_of_kind)?;
    Ok(kind)
}

fn disk_delay(document: &Json, network: &NetworkSettings) -> Delay {
    let jitter = fields::DISK_JITTER.given(document);
    // The legs of a measured system include the time of its disks.
    let is_measured = fields::LEGS
        .raw_value(document)
        .is_some_and(Json::is_string);
    let default_ms = if is_measured && jitter.is_none() {
        0.0
    } else {
        fields::DISK_MS.default_value
    };
    Delay::LogNormal {
        median_ms: fields::DISK_MS.given(document).unwrap_or(default_ms),
        p99_over_p50: jitter.unwrap_or(network.client_jitter()),
    }
}

/// Returns the timeout for a scenario that gives none: long enough to outlast the waits that are routine in its system.
fn default_client_timeout_us(settings: &Settings) -> u64 {
    /// MongoDB's `serverSelectionTimeoutMS`.
    const SERVER_SELECTION_US: u64 = 30_000_000;
    if settings.options.driver_retries {
        SERVER_SELECTION_US
    } else if settings.ack == Ack::Quorum
        && settings.options.waits_for_members == MemberWait::Briefly
    {
        settings.client_timeout_us.max(5 * settings.heartbeat_us)
    } else {
        settings.client_timeout_us
    }
}

/// Checks that a heartbeat comes within each failure timeout. With `long_timeouts`, shortens the heartbeat instead of failing.
fn check_heartbeat(document: &Json, settings: &mut Settings) -> ReadResult<()> {
    let heartbeat_ms = settings.heartbeat_us / 1000;
    let timeout_ms = settings.failure_timeout_us / 1000;
    if heartbeat_ms < timeout_ms {
        return Ok(());
    }
    if fields::LONG_TIMEOUTS.get(document) {
        settings.heartbeat_us = settings.failure_timeout_us / 4;
        return Ok(());
    }
    // If only the heartbeat is given, the error is about that one.
    Err(match fields::FAILURE_TIMEOUT_MS.input(document) {
        Some(input) => input.refuse(format_args!(
            "more than heartbeat_ms, which is {heartbeat_ms}"
        )),
        None => fields::HEARTBEAT_MS.refuse(
            document,
            &format_args!("less than failure_timeout_ms, which is {timeout_ms} unless given"),
        ),
    })
}

fn single_leader(document: &Json, nodes: u8, settings: &mut Settings) -> ReadResult<()> {
    settings.ack = if fields::CHAIN.get(document) {
        Ack::Sync
    } else {
        ack(document, nodes)?
    };
    settings.visible = (fields::VISIBLE.given(document)).unwrap_or(match settings.ack {
        Ack::Quorum => Visible::OnCommit,
        _ => Visible::OnAck,
    });
    settings.fencing = fencing(document, settings.heartbeat_us)?;
    if let Some(input) = fields::UPGRADED.input(document) {
        for node in replicas(document, &input, nodes, 0)? {
            settings.upgraded |= node.bit();
        }
    }
    Ok(())
}

/// Reads a list of at least `min_count` replicas, in a system with one leader and `nodes` replicas.
fn replicas(
    document: &Json,
    input: &Input<'_>,
    nodes: u8,
    min_count: usize,
) -> ReadResult<Vec<NodeId>> {
    let name = |node| match node {
        0 => "L".to_owned(),
        follower => format!("F{follower}"),
    };
    let mut names: Vec<String> = (0..nodes).map(name).collect();
    places::apply_custom_names(document, &mut names);
    listed_nodes(input, &names, min_count)
}

/// Reads a list of at least `min_count` distinct nodes among `names`.
fn listed_nodes(input: &Input<'_>, names: &[String], min_count: usize) -> ReadResult<Vec<NodeId>> {
    let choices = names.iter().map(String::as_str).zip((0..).map(NodeId));
    let choices: Vec<(&str, NodeId)> = choices.collect();
    let mut list = Vec::new();
    for input in input.list(min_count..=names.len(), "nodes")? {
        let node = input.one_of(&choices)?;
        if list.contains(&node) {
            return Err(input.refuse("it is in the list already; each node once"));
        }
        list.push(node);
    }
    Ok(list)
}

/// Reads leases: an object, or `true` for the usual ones and `false` for none.
fn fencing(document: &Json, heartbeat_us: u64) -> ReadResult<Option<Fencing>> {
    let Some(input) = fields::FENCING.input(document) else {
        return Ok(None);
    };
    let usual = Fencing::for_heartbeat(heartbeat_us);
    if let Some(is_on) = input.json().and_then(Json::as_bool) {
        return Ok(is_on.then_some(usual));
    }
    input.any_object("true, false, or an object with lease_ms, clock_error_ms")?;
    declared::check_object(Some(input))?;
    Ok(Some(Fencing {
        lease_us: fields::LEASE_MS.given(document).unwrap_or(usual.lease_us),
        clock_error_us: fields::CLOCK_ERROR_MS.get(document),
    }))
}

/// Reads the acknowledgement rule. Fields of other modes may be there too, so that a knob can change the mode and
/// change it back.
fn ack(document: &Json, nodes: u8) -> ReadResult<Ack> {
    let mode = fields::ACK_MODE.get(document);
    let [is_semi_sync, has_standbys, is_in_sync] =
        ["semi_sync", "standbys", "in_sync"].map(|name| mode == name);
    let followers = nodes - 1;
    if (is_semi_sync || has_standbys) && followers == 0 {
        let allowed = "with 1 node there is no follower to wait for; async, sync, quorum, in_sync";
        return Err(fields::ACK_MODE.refuse(document, &allowed));
    }
    // A field of the chosen mode must fit this cluster. A field of another mode only has to fit the largest one.
    let read_count = |field: &fields::Field, (max, hint)| {
        let count = field.count(document, max, hint);
        count.map(|count| count.unwrap_or(1))
    };
    let k_limit = if is_semi_sync {
        (followers, " (the followers)")
    } else {
        (NODES_MAX - 1, "")
    };
    let k = read_count(&fields::ACK_K, k_limit)?;
    let min_limit = if is_in_sync {
        (nodes, " (the replicas)")
    } else {
        (NODES_MAX, "")
    };
    let min = read_count(&fields::ACK_MIN, min_limit)?;
    let node_count = if has_standbys { nodes } else { NODES_MAX };
    let list: NodeList = match fields::ACK_OF.input(document) {
        Some(input) => replicas(document, &input, node_count, 1)?
            .into_iter()
            .collect(),
        // This is PostgreSQL's `*`: all replicas, but a leader never waits for itself.
        None => (0..node_count).map(NodeId).collect(),
    };
    let first = fields::ACK_ANY.raw_value(document).is_none();
    if !first && fields::ACK_FIRST.raw_value(document).is_some() {
        return Err(fields::ACK_ANY.refuse(document, &"beside first: only one of the two"));
    }
    let listed_followers = followers.min(list.iter().count() as u8);
    let count_limit = if has_standbys {
        (listed_followers, " (the list, without a leader)")
    } else {
        (NODES_MAX - 1, "")
    };
    let count_field = if first {
        fields::ACK_FIRST
    } else {
        fields::ACK_ANY
    };
    let count = read_count(&count_field, count_limit)?;
    let timeout_us = fields::ACK_TIMEOUT_MS.get(document);
    Ok(match mode {
        _ if is_semi_sync => Ack::SemiSync { k, timeout_us },
        _ if has_standbys => Ack::Standbys { count, first, list },
        _ if is_in_sync => Ack::InSync {
            min,
            timeout_us,
            unclean: fields::ACK_UNCLEAN.get(document),
        },
        "quorum" if fields::ACK_WHEN.get(document) == AckWhen::Received => {
            let allowed = "a quorum is counted on disks; persisted, applied";
            return Err(fields::ACK_WHEN.refuse(document, &allowed));
        }
        "quorum" => Ack::Quorum,
        "sync" => Ack::Sync,
        _ => Ack::Async,
    })
}

fn multi_leader(structure: &mut Structure, settings: &mut Settings) {
    if structure.conflicts == Conflicts::Refuse {
        // All members have one log.
        structure.topology = Topology::AllToAll;
        (settings.ack, settings.visible) = (Ack::Quorum, Visible::OnCommit);
        // An election has to end before the next one begins.
        let max_distance_us = settings.network.distances_us.iter().max().unwrap_or(&0);
        let peer_delay_us = settings.network.peer.p999_us().min(1_000_000);
        settings.failure_timeout_us += 4 * (max_distance_us + peer_delay_us);
    }
}

fn leaderless(document: &Json, structure: &Structure, settings: &mut Settings) -> ReadResult<()> {
    let copies = structure.copies;
    for (field, scope, size) in [
        (&fields::W, settings.write_quorum, &mut settings.w),
        (&fields::R, settings.read_quorum, &mut settings.r),
    ] {
        // A quorum of the own region counts that region's share of the copies.
        let eligible = if scope == QuorumScope::OwnRegion {
            (copies / structure.regions).max(1)
        } else {
            copies
        };
        *size = match field
            .raw_value(document)
            .and_then(|name| named_quorum(name, eligible.into()))
        {
            Some(named) => named as u8,
            None => field
                .count(document, copies, " (the copies), majority or all")?
                .unwrap_or(copies / 2 + 1),
        };
    }
    if settings.sloppy && copies == structure.nodes {
        let allowed = "every node holds a copy, so that nobody is left to stand in; strict";
        return Err(fields::SLOPPY.refuse(document, &allowed));
    }
    match fields::LEGS.input(document) {
        Some(input) => delays::legs(&input, &mut settings.network),
        None => Ok(()),
    }
}
