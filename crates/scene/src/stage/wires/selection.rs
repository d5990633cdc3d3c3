//! Selects the wires to draw, and their highlights. A wire for every pair of nodes and clients would hide the picture.
//!
//! A *wire* is the line between two places (nodes or clients). A request is *outdated* once the replicas that answered it have
//! changed. `context.quorums` has the write and the read that a leaderless system highlights.

use replication::primitives::ids::Place;
use replication::run::LinkView;
use replication::trace::MessageKind;
use run_index::{RequestProgress, is_chatter};

use super::{connects, hidden_proxy, lost_writes, topology, two_reads};
use crate::stage::context::Context;

/// The limit on wires that are shown only because they are cut or slow.
const FAULTY_WIRES_MAX: usize = 8;

/// Two nodes or clients that get a wire.
pub(super) struct Connection {
    /// The lower end first. Nodes are lower than clients.
    pub ends: (Place, Place),
    pub highlight: Highlight,
    /// Whether the wire is drawn even if no message is in flight.
    pub is_permanent: bool,
}

/// How a wire looks. If several apply, the last one of this list wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Highlight {
    Plain,
    /// The last write was acknowledged over this wire.
    Write,
    /// A read goes over this wire, or the last one did.
    Read,
    /// A wrong answer came over this wire.
    WrongRead,
}

/// The connections at the cursor, sorted by their ends. `faulty_links` are the links that are cut or slow.
pub(super) fn select(context: &Context<'_>, faulty_links: &[LinkView]) -> Vec<Connection> {
    let mut selection = Selection {
        context,
        connections: Vec::new(),
    };
    selection.add_permanent(faulty_links);
    selection.add_messages_in_flight();
    for request in context.last_requests.iter().flatten() {
        if context.changes.is_outdated(request) {
            selection.add_outdated_request(request);
        } else {
            selection.add_request(request);
        }
    }
    if let Some(write) = &context.quorums.write {
        selection.add_request(write);
    }
    selection.add_violation();
    selection.add_faulty_links(faulty_links);
    selection.connections
}

struct Selection<'a> {
    context: &'a Context<'a>,
    connections: Vec<Connection>,
}

impl Selection<'_> {
    /// Adds a connection, or raises the highlight of the existing one.
    fn add(&mut self, a: Place, b: Place, highlight: Highlight) {
        let ends = (a.min(b), a.max(b));
        let index = self.connections.partition_point(|known| known.ends < ends);
        match self.connections.get_mut(index) {
            Some(known) if known.ends == ends => known.highlight = highlight.max(known.highlight),
            _ if a == b => {}
            _ => self.connections.insert(
                index,
                Connection {
                    ends,
                    highlight,
                    is_permanent: false,
                },
            ),
        }
    }

    /// Adds the links of the topology, and those on which a cut or a lost write is shown. It marks all connections as permanent, so
    /// it must be called first.
    fn add_permanent(&mut self, faulty_links: &[LinkView]) {
        let moment = self.context.moment;
        let mut links = topology::links(self.context);
        if moment.display.failover_traces && !moment.is_leaderless() {
            // A cut link between two nodes keeps its wire, and so the button that heals it, even if the leader has changed.
            let cuts = faulty_links.iter().filter(|link| {
                link.cut && link.from < link.to && matches!(link.to, Place::Node(_))
            });
            links.extend(cuts.take(FAULTY_WIRES_MAX).map(|link| (link.from, link.to)));
        }
        let undelivered = lost_writes::undelivered(moment);
        links.extend(undelivered.into_iter().map(|(link, _)| link));
        links.extend(lost_writes::discarded(moment).map(|lost| (lost.replica, lost.leader)));
        for (a, b) in links {
            self.add(a, b, Highlight::Plain);
        }
        for connection in &mut self.connections {
            connection.is_permanent = true;
        }
    }

    fn has_permanent(&self, is_match: impl Fn((Place, Place)) -> bool) -> bool {
        self.connections
            .iter()
            .any(|known| known.is_permanent && is_match(known.ends))
    }

    /// Adds a wire for each message in flight, except for constant chatter such as heartbeats.
    fn add_messages_in_flight(&mut self) {
        let Context { moment, layout, .. } = self.context;
        let polls_lag = moment.polls_lag();
        for seq in moment.in_flight() {
            if let Some((_, message)) = moment.message(*seq)
                && let Some((from, to)) = layout.endpoints(&message)
                && !is_chatter(message.kind, polls_lag)
                && !moment.hides_message(&message)
            {
                let highlight = match message.kind {
                    MessageKind::Read | MessageKind::Answer => Highlight::Read,
                    _ => Highlight::Plain,
                };
                self.add(from, to, highlight);
            }
        }
    }

    /// Adds the path of a request: from its client to the nodes that were asked and, without a leader, on to its quorum.
    fn add_request(&mut self, request: &RequestProgress) {
        let (context, quorums) = (self.context, &self.context.quorums);
        // `None` is a read.
        let highlight = match request.write() {
            None if context.violation_of(request).is_some() => Highlight::WrongRead,
            // If the quorum of one read is marked, no other read is highlighted.
            None if quorums.read.is_some_and(|read| read.op != request.op) => Highlight::Plain,
            None => Highlight::Read,
            Some(_) if quorums.write.is_some_and(|write| write.op == request.op) => {
                Highlight::Write
            }
            Some(_) => Highlight::Plain,
        };
        let client = Place::Client(request.op.client);
        for asked in request.recipients.iter() {
            // The client stands in for a coordinator that is not drawn.
            let is_drawn = context.layout.body(asked).is_some();
            let coordinator = if is_drawn { asked } else { client };
            self.add(client, coordinator, highlight);
            if context.moment.is_leaderless() {
                for replica in request.responders.iter() {
                    self.add(coordinator, replica, highlight);
                }
            }
        }
    }

    /// A client without a permanent wire keeps plain wires to the nodes that it has asked.
    fn add_outdated_request(&mut self, request: &RequestProgress) {
        let Context { moment, layout, .. } = self.context;
        let client = Place::Client(request.op.client);
        if self.has_permanent(|(a, b)| a == client || b == client) {
            return;
        }
        for asked in request.recipients.iter() {
            if layout.body(asked).is_some() {
                self.add(client, asked, Highlight::Plain);
            } else {
                // A coordinator that is not drawn has asked every replica.
                for replica in moment.replicas() {
                    self.add(client, Place::Node(replica.id), Highlight::Plain);
                }
            }
        }
    }

    /// Adds the paths of the reads that make up a violation.
    fn add_violation(&mut self) {
        let context = self.context;
        if let Some([first, _]) = two_reads::paths(context) {
            self.add(first.asker, Place::Node(first.replica), Highlight::Read);
        }
        let Some(wrong_read) = context.focus.wrong_read else {
            return;
        };
        let client = Place::Client(wrong_read.client);
        // Without a leader, the wrong answer came through a coordinator.
        let coordinator = match context.quorums.read {
            Some(read) if hidden_proxy(context).is_none() => {
                read.recipients.iter().next().unwrap_or(client)
            }
            _ => client,
        };
        let highlight = if context.moment.display.verdicts {
            Highlight::WrongRead
        } else {
            Highlight::Read
        };
        self.add(client, coordinator, highlight);
        for node in &context.focus.nodes {
            self.add(coordinator, Place::Node(*node), highlight);
        }
    }

    /// Adds the cut links between nodes, if they are few and none has a permanent wire. Then the slow ones likewise.
    fn add_faulty_links(&mut self, faulty_links: &[LinkView]) {
        for is_cut in [true, false] {
            let is_wanted = |link: &&LinkView| {
                link.cut == is_cut
                    && matches!((link.from, link.to), (Place::Node(_), Place::Node(_)))
            };
            let links: Vec<&LinkView> = faulty_links.iter().filter(is_wanted).collect();
            let has_wire = |link: &&LinkView| self.has_permanent(|ends| connects(link, ends));
            if links.len() <= FAULTY_WIRES_MAX && !links.iter().any(has_wire) {
                for link in links {
                    self.add(link.from, link.to, Highlight::Plain);
                }
            }
        }
    }
}
