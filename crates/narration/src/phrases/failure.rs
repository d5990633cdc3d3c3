//! A request that failed or stalled, in words: what its client saw, and the rule that stopped it.

use replication::measure::outage::failure::{Failure, Symptom};
use replication::measure::outage::obstacle::{Need, Obstacle, Rule, Vacancy};
use run_index::Moment;
use text::language::sentences;
use text::{tr, trn};

use super::events;
use crate::quantity::{duration, listed};
use crate::wording::Wording;

/// What happened to a request, and which rule that follows from.
pub(super) fn words(moment: &Moment<'_>, failure: &Failure) -> String {
    let mut words = vec![symptom(moment, failure), rule(moment, failure)];
    words.extend(absences(moment, &failure.obstacle));
    sentences(&words)
}

fn symptom(moment: &Moment<'_>, failure: &Failure) -> String {
    let (name, request) = (
        moment.names.client(failure.op.client),
        events::request(moment, failure.op),
    );
    let time = duration(failure.waited_us());
    match failure.symptom {
        Symptom::Refused | Symptom::TimedOut => {
            events::words(moment, failure.last).unwrap_or_default()
        }
        Symptom::Stalled => tr!("{name}’s {request} took {time}."),
        Symptom::Pending => tr!("{name}’s {request} still waits after {time}."),
    }
}

fn rule(moment: &Moment<'_>, failure: &Failure) -> String {
    let (name, node) = (moment.names.client(failure.op.client), |node| {
        moment.names.node(node)
    });
    match failure.obstacle.rule {
        Rule::Delay => tr!("Messages were lost, or they or a replica were too slow.").to_owned(),
        Rule::Unreachable(asked) => tr!("{name} can’t reach {who}.", who = node(asked)),
        Rule::NotLeader { asked, leader } => tr!(
            "{name} asks {who}, but the leader is {leader}.",
            who = node(asked),
            leader = node(leader)
        ),
        Rule::NoLeader(why) => sentences(&[tr!("No leader is running."), vacancy(why)]),
        Rule::LockLost(leader) => tr!(
            "{who} has stopped leading, because it can’t renew its leader lock with the failover managers.",
            who = node(leader)
        ),
        Rule::MajorityLost(leader) => tr!(
            "{who} has stopped leading, because it can’t reach a majority.",
            who = node(leader)
        ),
        Rule::TakingOver(leader) => tr!(
            "{who} has just become leader, and must first wait for its lease, its backlog or its first commit.",
            who = node(leader)
        ),
        Rule::HandingOver(leader) => tr!(
            "{who} takes no writes while it hands over to the next leader.",
            who = node(leader)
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
        Rule::PositionLost => String::new(),
    }
}

fn vacancy(why: Vacancy) -> &'static str {
    match why {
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
fn absences(moment: &Moment<'_>, obstacle: &Obstacle) -> Vec<String> {
    type Sentence = fn(usize, &str) -> String;
    #[rustfmt::skip]
    let all: [(u16, Sentence); 4] = [
        (obstacle.down, |count, who| trn!(count, "{who} is down.", "{who} are down.")),
        (obstacle.paused, |count, who| trn!(count, "{who} is paused.", "{who} are paused.")),
        (obstacle.cut_off, |count, who| trn!(count, "{who} is cut off.", "{who} are cut off.")),
        (obstacle.behind, |count, who| trn!(count, "{who} has fallen behind.", "{who} have fallen behind.")),
    ];
    let mut words = Vec::new();
    for (set, sentence) in all {
        let nodes = moment.structure.replicas().chain(moment.structure.extras());
        let members = nodes.filter(|node| set & node.bit() != 0);
        let names = Vec::from_iter(members.map(|node| moment.names.node(node)));
        if !names.is_empty() {
            words.push(sentence(names.len(), &listed(&names)));
        }
    }
    words
}
