//! Facts about a replica, most of them problems, for its tags and in words.

use replication::primitives::ids::{ClientId, NodeId, WriteId};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Stream};
use replication::trace::Kind;

use crate::phrases::places::{ahead, skew};
use crate::picture::tone::Tone;
use crate::quantity::{count, listed};
use crate::query::moment::Moment;

/// A fact about a replica, usually a problem.
pub(crate) struct Fact {
    /// The texts for its tag, the longest first.
    pub short: Vec<String>,
    /// The phrase after the replica's name: "its clock is 200 ms ahead".
    pub said: String,
    pub tone: Tone,
}

impl Fact {
    pub fn new(tone: Tone, short: &[&str], said: impl Into<String>) -> Fact {
        Fact {
            short: short.iter().map(|&text| text.to_owned()).collect(),
            said: said.into(),
            tone,
        }
    }
}

/// Whether a leader's lease is over. `Some(false)` if the leader still waits for older leases, and `None` if it
/// serves or does not lead.
pub(crate) fn lease_over(moment: &Moment<'_>, node: &NodeView) -> Option<bool> {
    let silent = |log: &replication::run::LogView| log.role == Role::Leader && !log.serving;
    if !node.up || !node.logs.iter().any(silent) {
        return None;
    }
    let of_node = |kind: &Kind| match kind {
        Kind::LeaseLost { node: of, .. }
        | Kind::LeaseRegained { node: of, .. }
        | Kind::Promoted { node: of, .. } => *of == node.id,
        _ => false,
    };
    let last = moment.last_turn(of_node);
    Some(last.is_some_and(|record| matches!(record.kind, Kind::LeaseLost { .. })))
}

/// The facts about a replica, the most urgent first. Other code says whether it is down or paused.
pub(crate) fn facts(moment: &Moment<'_>, node: &NodeView) -> Vec<Fact> {
    let mut facts = Vec::new();
    let crashed = |kind: &Kind| matches!(kind, Kind::Crashed { node: of, .. } if *of == node.id);
    let crash = moment.last_turn(crashed).filter(|_| !node.up);
    if let Some(Kind::Crashed {
        disk_lost: true, ..
    }) = crash.map(|record| record.kind)
    {
        facts.push(Fact::new(
            Tone::Bad,
            &["disk lost", "no disk"],
            "its disk is lost",
        ));
    }
    if node.up && node.logs.iter().any(|log| log.stopped) {
        let said = "it has stopped, since it can’t apply what it was sent";
        facts.push(Fact::new(Tone::Bad, &["can’t apply", "stopped"], said));
    }
    match lease_over(moment, node) {
        Some(true) => {
            let said = "its lease is over, and it answers nobody";
            facts.push(Fact::new(Tone::Bad, &["lease over", "no lease"], said));
        }
        Some(false) => {
            let said = "it waits until older leases are over";
            facts.push(Fact::new(
                Tone::Warn,
                &["waits for old lease", "waits"],
                said,
            ));
        }
        None => {}
    }
    if node.skew_us != 0 {
        let by = skew(node.skew_us);
        let said = format!("its clock is {}", ahead(node.skew_us));
        facts.push(Fact::new(Tone::Warn, &[&format!("clock {by}"), &by], said));
    }
    facts.extend(unsent(moment, node.id));
    facts.extend(hints(moment, node));
    facts.extend(evicted(moment, node.id));
    facts.extend(standby(moment, node.id));
    facts.extend(in_sync(moment, node));
    if is_upgraded(moment, node.id) {
        let said = "it has another storage version";
        facts.push(Fact::new(Tone::Muted, &["other version", "v2"], said));
    }
    let trimmed = node.logs.iter().map(|log| log.trimmed).max().unwrap_or(0);
    if trimmed > 0 {
        let long = format!("{trimmed} trimmed");
        let said = format!("its log begins after entry {trimmed}");
        facts.push(Fact::new(
            Tone::Muted,
            &[&long, &format!("−{trimmed}")],
            said,
        ));
    }
    facts
}

/// The writes that a replica still has to send. If it crashes now, they are lost.
fn unsent(moment: &Moment<'_>, node: NodeId) -> Option<Fact> {
    let unsent = moment.run.unsent().into_iter();
    // Writes for a replica that is down can't be sent anyway.
    let is_up = |to: NodeId| {
        moment
            .replicas()
            .any(|replica| replica.id == to && replica.up)
    };
    let waiting = unsent.filter(|unsent| unsent.from == node && is_up(unsent.to));
    let waiting: Vec<_> = waiting.collect();
    let writes = waiting.iter().map(|unsent| unsent.writes).max()?;
    let most = waiting.iter().filter(|unsent| unsent.writes == writes);
    let to: Vec<&str> = most.map(|unsent| moment.names.node(unsent.to)).collect();
    let said = format!(
        "{} still to be sent to {}",
        count(u64::from(writes), "write", "writes"),
        listed(&to)
    );
    let short = [
        format!("{} not sent", count(u64::from(writes), "write", "writes")),
        format!("{writes} unsent"),
        format!("{writes}…"),
    ];
    Some(Fact {
        short: short.into(),
        said,
        tone: Tone::Warn,
    })
}

fn hints(moment: &Moment<'_>, node: &NodeView) -> Vec<Fact> {
    let mut homes: Vec<(NodeId, Vec<WriteId>)> = Vec::new();
    for hint in &node.hints {
        match homes.iter_mut().find(|(home, _)| *home == hint.home) {
            Some((_, writes)) => writes.push(hint.write),
            None => homes.push((hint.home, vec![hint.write])),
        }
    }
    let fact = |(home, writes): (NodeId, Vec<WriteId>)| {
        let home = moment.names.node(home);
        let numbers: Vec<String> = writes.iter().map(|write| moment.number(*write)).collect();
        let long = match &numbers[..] {
            [only] => format!("hint for {home}: {only}"),
            _ => format!("{} hints for {home}", numbers.len()),
        };
        let said = format!("it keeps {} for {home}", listed(&numbers));
        Fact::new(Tone::Warn, &[&long, &format!("for {home}")], said)
    };
    homes.into_iter().map(fact).collect()
}

fn evicted(moment: &Moment<'_>, node: NodeId) -> Option<Fact> {
    let avoid = |client: &&replication::run::ClientView| client.evicted & (1 << node.0) != 0;
    let who: Vec<ClientId> = moment
        .clients()
        .iter()
        .filter(avoid)
        .map(|client| client.id)
        .collect();
    let names: Vec<&str> = who
        .iter()
        .map(|client| moment.names.client(*client))
        .collect();
    let all = listed(&names);
    let verb = match who.len() {
        0 => return None,
        1 => "reads",
        _ => "read",
    };
    let short = [format!("avoided by {all}"), "avoided".to_owned()];
    let said = format!("{all} no longer {} from it", verb.trim_end_matches('s'));
    let said = if who.len() == 1 {
        said.replace("read from", "reads from")
    } else {
        said
    };
    Some(Fact::new(Tone::Warn, &[&short[0], &short[1]], said))
}

/// For PostgreSQL's standbys: whether a replica is on the list, and whether its leader believes that it is connected.
fn standby(moment: &Moment<'_>, node: NodeId) -> Option<Fact> {
    let Ack::Standbys { list, first, .. } = moment.run.settings().ack else {
        return None;
    };
    if moment.is_leader(node) {
        return None;
    }
    // The leader itself does not count as a standby.
    let mut standbys = list.iter().filter(|of| !moment.is_leader(*of));
    let place = standbys.position(|of| of == node)? + 1;
    let about = |kind: &Kind| matches!(kind, Kind::Standby { of, .. } if *of == node);
    let gone = moment.last_turn(about).is_some_and(|record| {
        matches!(
            record.kind,
            Kind::Standby {
                connected: false,
                ..
            }
        )
    });
    let name = match first {
        true => format!("standby {place}"),
        false => "standby".to_owned(),
    };
    Some(match gone {
        true => Fact::new(
            Tone::Warn,
            &[
                &format!("{name}: not counted yet"),
                &format!("{name}: out"),
                "out",
            ],
            "it is a standby, and the leader does not count on it now",
        ),
        false => Fact::new(
            Tone::Muted,
            &[&name, "standby"],
            match first {
                true => format!("it is {name} of the list"),
                false => "it is a standby of the list".to_owned(),
            },
        ),
    })
}

/// Whether a replica is in the in-sync set, as its leader knows it.
fn in_sync(moment: &Moment<'_>, node: &NodeView) -> Option<Fact> {
    if !matches!(moment.run.settings().ack, Ack::InSync { .. }) || node.role == Role::Manager {
        return None;
    }
    let set = moment.last_turn(|kind| matches!(kind, Kind::InSync { .. }));
    let out = set.is_some_and(|record| {
        matches!(record.kind, Kind::InSync { members, .. } if members & 1 << node.id.0 == 0)
    });
    Some(match out {
        true => Fact::new(
            Tone::Warn,
            &["out of the set", "out"],
            "it is not in the in-sync set",
        ),
        false => Fact::new(Tone::Muted, &["in sync"], "it is in the in-sync set"),
    })
}

fn is_upgraded(moment: &Moment<'_>, node: NodeId) -> bool {
    let settings = moment.run.settings();
    settings.stream == Stream::WriteAheadLog && settings.upgraded & (1 << node.0) != 0
}
