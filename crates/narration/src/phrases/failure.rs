//! Explains a request that failed or stalled: what its client saw, the protocol rule that blocked it, and the missing nodes.
//!
//! A `Moment` is the run at its playback position, with the names of its nodes, clients and keys.
//! `tr!` translates and formats a text, and `trn!` also picks its singular or plural.

use replication::measure::outage::failure::{Failure, Symptom};
use replication::measure::outage::obstacle::{Need, Obstacle, Rule, Vacancy};
use run_index::Moment;
use text::language::sentences;
use text::{tr, trn};

use super::events;
use crate::quantity::{duration, listed};
use crate::wording::Wording;

pub(super) fn describe(moment: &Moment<'_>, failure: &Failure) -> String {
    let mut parts = vec![
        describe_symptom(moment, failure),
        describe_rule(moment, failure),
    ];
    parts.extend(describe_missing_nodes(moment, &failure.obstacle));
    sentences(&parts)
}

fn describe_symptom(moment: &Moment<'_>, failure: &Failure) -> String {
    let (name, request) = (
        moment.names.client(failure.op.client),
        events::request_name(moment, failure.op),
    );
    let time = duration(failure.waited_us());
    match failure.symptom {
        Symptom::Refused | Symptom::TimedOut => {
            // The record that ended the request has a sentence of its own.
            events::describe(moment, failure.last).unwrap_or_default()
        }
        Symptom::Stalled => tr!("{name}’s {request} took {time}."),
        Symptom::Pending => tr!("{name}’s {request} still waits after {time}."),
    }
}

fn describe_rule(moment: &Moment<'_>, failure: &Failure) -> String {
    let name = moment.names.client(failure.op.client);
    let node_name = |node| moment.names.node(node);
    match failure.obstacle.rule {
        Rule::Delay => tr!("Messages were lost, or they or a replica were too slow.").to_owned(),
        Rule::Unreachable(asked) => tr!("{name} can’t reach {who}.", who = node_name(asked)),
        Rule::NotLeader { asked, leader } => tr!(
            "{name} asks {who}, but the leader is {leader}.",
            who = node_name(asked),
            leader = node_name(leader)
        ),
        Rule::NoLeader(reason) => {
            sentences(&[tr!("No leader is running."), explain_missing_leader(reason)])
        }
        Rule::LockLost(leader) => tr!(
            "{who} has stopped leading, because it can’t renew its leader lock with the failover managers.",
            who = node_name(leader)
        ),
        Rule::MajorityLost(leader) => tr!(
            "{who} has stopped leading, because it can’t reach a majority.",
            who = node_name(leader)
        ),
        Rule::TakingOver(leader) => tr!(
            "{who} has just become leader, and must first wait for its lease, its backlog or its first commit.",
            who = node_name(leader)
        ),
        Rule::HandingOver(leader) => tr!(
            "{who} takes no writes while it hands over to the next leader.",
            who = node_name(leader)
        ),
        Rule::TooFew(Need::All, _) => tr!("A write needs every replica.").to_owned(),
        Rule::TooFew(Need::Majority, count) => {
            tr!("It needs a majority of the replicas, which is {count}.")
        }
        Rule::TooFew(Need::Standbys, count) => trn!(
            count,
            "A write needs {count} synchronous standby.",
            "A write needs {count} synchronous standbys."
        ),
        Rule::TooFew(Need::InSync, count) => {
            tr!("A write needs an in-sync set of at least {count}.")
        }
        Rule::TooFew(Need::Level, count) => trn!(
            count,
            "Its quorum (consistency level) needs {count} copy.",
            "Its quorum (consistency level) needs {count} copies."
        ),
        Rule::Awaited => {
            tr!("It waits for a replica until that answers, or until a timeout ends the wait.")
                .to_owned()
        }
        Rule::Conflict(first) => tr!(
            "It conflicts with {write}, which came first. Of two such writes, the later one is refused.",
            write = moment.write_number(first)
        ),
        // The sentence about the symptom already says why.
        Rule::PositionLost => String::new(),
    }
}

fn explain_missing_leader(reason: Vacancy) -> &'static str {
    match reason {
        Vacancy::Failover => tr!("The failover is not over yet."),
        Vacancy::NoReplica => "",
        Vacancy::NoTool => tr!("Without a failover tool, nobody promotes a follower."),
        Vacancy::NoManager => tr!("No follower can reach enough failover managers to be promoted."),
        Vacancy::NoMajority => tr!("No replica can reach a majority to be elected."),
        Vacancy::NoneInSync => tr!("Only a member of the in-sync set may lead."),
        Vacancy::TooFarBehind => tr!("Every follower is too far behind to be promoted."),
        Vacancy::NoBootstrap => {
            tr!("All replicas have restarted, so somebody must start the group again (bootstrap).")
        }
    }
}

/// A sentence for each way in which nodes are missing.
fn describe_missing_nodes(moment: &Moment<'_>, obstacle: &Obstacle) -> Vec<String> {
    type Sentence = fn(usize, &str) -> String;
    // Each group of nodes as a bit set, with its sentence.
    #[rustfmt::skip]
    let groups: [(u16, Sentence); 4] = [
        (obstacle.down, |count, who| trn!(count, "{who} is down.", "{who} are down.")),
        (obstacle.paused, |count, who| trn!(count, "{who} is paused.", "{who} are paused.")),
        (obstacle.cut_off, |count, who| trn!(count, "{who} is cut off.", "{who} are cut off.")),
        (obstacle.behind, |count, who| trn!(count, "{who} has fallen behind.", "{who} have fallen behind.")),
    ];
    let mut parts = Vec::new();
    for (node_bits, sentence) in groups {
        let nodes = moment
            .structure
            .replicas()
            .chain(moment.structure.helper_nodes());
        let members = nodes.filter(|node| node_bits & node.bit() != 0);
        let names = Vec::from_iter(members.map(|node| moment.names.node(node)));
        if !names.is_empty() {
            parts.push(sentence(names.len(), &listed(&names)));
        }
    }
    parts
}
