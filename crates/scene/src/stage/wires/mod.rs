//! Wires: which ones are shown, and which of them carry a write or a read, or are cut or slow.

pub(super) mod arrows;
pub(super) mod cuts;
pub(super) mod two_reads;

use replication::primitives::ids::{NodeId, Place, RegionId};
use replication::run::{ClientView, LinkView};
use replication::scenario::{ProtocolKind, Topology};
use replication::trace::MessageKind;
use run_index::is_chatter;

use super::pen::classes;
use super::people::screen;
use super::picture::Wire;
use super::replicas::failover;
use super::{Context, notes};
use crate::appearance::Appearance;
use crate::shapes::shape::Shape;

/// The most wires that are shown only because they are cut or slow.
const ODD_WIRES_MAX: usize = 8;

/// Why a wire is drawn. If there are several reasons, the last one of this list gives it its look.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Use {
    Plain,
    /// The last write was acknowledged over it.
    Write,
    /// A read goes over it, or the last one did.
    Read,
    /// A wrong answer came over it.
    Harm,
}

/// The wires that matter now: the standing ones, those of each person's last operation until its copies change, and
/// wherever a message is on its way.
pub(super) fn wires(context: &Context<'_>) -> Vec<Wire> {
    let Context {
        moment,
        layout,
        focus,
        ..
    } = context;
    let links = moment.run.links();
    let mut standing = standing(context);
    if moment.display.failover_traces && !moment.is_leaderless() {
        // A cut that the visitor has made keeps its wire and its button, whoever leads by now.
        let cuts = links
            .iter()
            .filter(|link| link.cut && link.from < link.to && matches!(link.to, Place::Node(_)));
        standing.extend(cuts.take(ODD_WIRES_MAX).map(|link| (link.from, link.to)));
    }
    standing.extend(
        failover::undelivered(moment)
            .into_iter()
            .map(|(link, _)| link)
            .chain(failover::discard(moment).map(|discard| discard.link)),
    );
    let mut pairs: Vec<((Place, Place), Use)> = Vec::new();
    let mut join = |a: Place, b: Place, why: Use| {
        let ends = (a.min(b), a.max(b));
        let place = pairs.partition_point(|(known, _)| *known < ends);
        match pairs.get_mut(place).filter(|(known, _)| *known == ends) {
            Some((_, known)) => *known = why.max(*known),
            None if a != b => pairs.insert(place, (ends, why)),
            None => {}
        }
    };
    for (a, b) in &standing {
        join(*a, *b, Use::Plain);
    }

    let asks = moment.polls_lag();
    for (_, message) in moment
        .in_flight()
        .iter()
        .filter_map(|seq| moment.message(*seq))
    {
        if let Some((from, to)) = layout
            .ends(&message)
            .filter(|_| !is_chatter(message.kind, asks) && !moment.hides_message(&message))
        {
            let is_read = matches!(message.kind, MessageKind::Read | MessageKind::Answer);
            join(from, to, if is_read { Use::Read } else { Use::Plain });
        }
    }
    let last = context.last.iter().chain([&context.quorums.write]);
    for it in last.flatten().filter(|it| !context.changes.is_gone(it)) {
        let why = match it.write() {
            None if screen::harm(context, it).is_some() => Use::Harm,
            // Only the read whose quorum is marked keeps its paths.
            None if context.quorums.read.is_some_and(|read| read.op != it.op) => Use::Plain,
            None => Use::Read,
            Some(_) if context.quorums.write.is_some_and(|write| write.op == it.op) => Use::Write,
            Some(_) => Use::Plain,
        };
        let client = Place::Client(it.op.client);
        for asked in it.asked.iter() {
            let hub = layout.body(asked).map_or(client, |_| asked);
            join(client, hub, why);
            if moment.is_leaderless() {
                it.heard.iter().for_each(|copy| join(hub, copy, why));
            }
        }
    }
    // A person whose request has lost its marks still has a wire to whoever was asked.
    let past = context.last.iter().flatten();
    for it in past.filter(|it| context.changes.is_gone(it)) {
        let client = Place::Client(it.op.client);
        if standing.iter().all(|(a, b)| ![*a, *b].contains(&client)) {
            for asked in it.asked.iter() {
                match layout.body(asked) {
                    Some(_) => join(client, asked, Use::Plain),
                    // A coordinator that is not drawn has asked every copy.
                    None => (moment.replicas())
                        .for_each(|it| join(client, Place::Node(it.id), Use::Plain)),
                }
            }
        }
    }
    if let Some([first, _]) = two_reads::ways(context) {
        join(first.asker, Place::Node(first.copy), Use::Read);
    }
    let proxy = moment.structure.proxy().map(Place::Node);
    let hidden = proxy.filter(|proxy| layout.body(*proxy).is_none());
    if let Some(op) = focus.op {
        let client = Place::Client(op.client);
        // Without a leader, the wrong answer came through a coordinator.
        let coordinator = context
            .quorums
            .read
            .and_then(|read| read.asked.iter().next());
        let hub = coordinator.filter(|_| hidden.is_none()).unwrap_or(client);
        let why = if !moment.display.verdicts {
            Use::Read
        } else {
            Use::Harm
        };
        join(client, hub, why);
        focus
            .nodes
            .iter()
            .for_each(|node| join(hub, Place::Node(*node), why));
    }
    // If there are no links between replicas to show, a few that are cut or slow are still shown.
    for is_cut in [true, false] {
        let between = |link: &&LinkView| {
            link.cut == is_cut && matches!((link.from, link.to), (Place::Node(_), Place::Node(_)))
        };
        let odd: Vec<&LinkView> = links.iter().filter(between).collect();
        let stands = |link: &&LinkView| standing.iter().any(|(a, b)| joins(link, *a, *b));
        if odd.len() <= ODD_WIRES_MAX && !odd.iter().any(stands) {
            odd.iter()
                .for_each(|link| join(link.from, link.to, Use::Plain));
        }
    }
    let runs = |place: Place| match place {
        Place::Node(node) => moment.nodes()[usize::from(node.0)].up,
        Place::Client(_) => true,
    };
    let wire = |((from, to), why): ((Place, Place), Use)| {
        let curve = layout.route(from, to)?;
        let link = match (hidden, to) {
            (Some(proxy), Place::Client(_)) if !moment.run.scenario().clients_coordinate() => {
                (from, proxy)
            }
            _ => (from, to),
        };
        let ways_cut = links
            .iter()
            .filter(|it| it.cut && joins(it, link.0, link.1))
            .count();
        let stands = standing.contains(&(from, to)) || standing.contains(&(to, from));
        let is_apart = moment.structure.region_of(from) != moment.structure.region_of(to);
        let is_cable = stands && is_apart && matches!(to, Place::Node(_));
        let looks = [
            (
                why == Use::Plain && (moment.is_leaderless() || context.is_idle(to)),
                "quiet",
            ),
            (is_cable, "cable"),
            (why == Use::Write, "write"),
            (
                why == Use::Write,
                moment.hue_class(context.quorums.write.and_then(|it| it.write())),
            ),
            (why >= Use::Read, "read"),
            (why == Use::Harm, "bad"),
            (!runs(from) || !runs(to), "dead"),
            (slow_us(&links, link) > 0, "slow"),
            (ways_cut > 0, "is-cut"),
        ];
        let d = match ways_cut {
            2 => {
                let (before, after) = curve.parted(1.2 * layout.sizes.chip_r);
                before.path() + &after.path()
            }
            _ => curve.path(),
        };
        Some(Wire {
            from,
            to,
            link,
            curve,
            stands,
            is_cut: ways_cut > 0,
            line: Shape::path(classes("wire", &looks), d),
        })
    };
    pairs.into_iter().filter_map(wire).collect()
}

/// How much longer than usual a message takes on a link.
pub(super) fn slow_us(links: &[LinkView], (a, b): (Place, Place)) -> u64 {
    let its = links.iter().filter(|link| joins(link, a, b));
    its.map(|link| link.slow_us).max().unwrap_or(0)
}

/// The connections that exist even if no message is on its way.
fn standing(context: &Context<'_>) -> Vec<(Place, Place)> {
    let moment = context.moment;
    if let Some(pairs) = notes::chain::wires(moment) {
        return pairs;
    }
    let mut pairs = Vec::new();
    let structure = moment.structure;
    if structure.kind == ProtocolKind::MultiLeader {
        let leaders: Vec<NodeId> = structure
            .replicas()
            .filter(|node| moment.is_leader(*node))
            .collect();
        for (i, leader) in leaders.iter().enumerate() {
            let others = match structure.topology {
                Topology::AllToAll => leaders[i + 1..].to_vec(),
                Topology::Ring => vec![leaders[(i + 1) % leaders.len()]],
                Topology::Star if i == 0 => leaders[1..].to_vec(),
                Topology::Star => Vec::new(),
            };
            let others = others.into_iter().filter(|other| other != leader);
            pairs.extend(others.map(|other| (Place::Node(*leader), Place::Node(other))));
            let region = structure.region_of(Place::Node(*leader));
            let here = |place: &Place| structure.region_of(*place) == region;
            let followers = structure
                .replicas()
                .filter(|node| node != leader)
                .map(Place::Node);
            let clients = moment
                .clients()
                .iter()
                .map(|client| Place::Client(client.id));
            let all = followers.chain(clients).filter(here);
            pairs.extend(all.map(|place| (Place::Node(*leader), place)));
        }
        return pairs;
    }
    if moment.is_leaderless() && context.layout.cast.extras == 0 {
        // Everybody may ask every copy. Only the first person of a region always has these wires, or they would be a net.
        let region_of = |client: &ClientView| structure.region_of(Place::Client(client.id));
        let clients = moment.clients();
        let is_first = |client: &&ClientView| {
            clients[..usize::from(client.id.0)]
                .iter()
                .all(|other| region_of(other) != region_of(client))
        };
        for client in clients.iter().filter(is_first) {
            let client = Place::Client(client.id);
            let is_near = |copy: &Place| structure.region_of(*copy) == structure.region_of(client);
            let copies = structure.replicas().map(Place::Node).filter(is_near);
            pairs.extend(copies.map(|copy| (copy, client)));
        }
        // One cable stands for all links between two regions.
        let firsts = (1..structure.regions).map(|region| structure.leader_of(RegionId(region)));
        pairs.extend(firsts.map(|first| (Place::Node(NodeId(first.0 - 1)), Place::Node(first))));
        return pairs;
    }
    let entrances: Vec<NodeId> = match (structure.kind, structure.proxy()) {
        (ProtocolKind::Leaderless, proxy) => proxy.into_iter().collect(),
        _ => {
            let leaders = moment
                .partitions()
                .filter_map(|partition| moment.leader(partition));
            leaders.map(|(leader, _)| leader).collect()
        }
    };
    for entrance in &entrances {
        let replicas = structure.replicas().filter(|replica| replica != entrance);
        pairs.extend(replicas.map(|replica| (Place::Node(*entrance), Place::Node(replica))));
        let clients = moment
            .clients()
            .iter()
            .map(|client| Place::Client(client.id));
        pairs.extend(clients.map(|client| (Place::Node(*entrance), client)));
    }
    for manager in structure.managers() {
        pairs.extend(
            entrances
                .iter()
                .map(|leader| (Place::Node(manager), Place::Node(*leader))),
        );
    }
    pairs
}

fn joins(link: &LinkView, a: Place, b: Place) -> bool {
    (link.from, link.to) == (a, b) || (link.from, link.to) == (b, a)
}
