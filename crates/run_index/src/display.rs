//! Display options: what viewers are shown of a run. Other code reads these options instead of asking what kind of run it is.
//!
//! There are four presets: a *story* (a hand-written scenario), a *film* (one payment in the playground), the playground's
//! *live traffic*, and a puzzle *board*. The *stage* is the animated view of clients and replicas.

use replication::primitives::ids::{ClientId, NodeId, Place};
use replication::promise::Promise;
use replication::scenario::{
    ClientWorkload, Intervention, PlaygroundScene, ProtocolKind, Scenario, Target, Targets,
};

/// What is shown of a run, and what is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DisplayOptions {
    /// What the stage shows.
    pub subject: Subject,
    /// Whether broken promises are marked on the stage: stale values, lost writes and the affected clients.
    pub verdicts: bool,
    /// The promises (consistency guarantees) that are shown. With `None`, they follow from what the scenario expects.
    pub promises: Option<&'static [Promise]>,
    /// How values are formatted.
    pub values: ValueFormat,
    /// Which messages are shown.
    pub messages: MessageFilter,
    /// Which notes appear beside nodes, clients and links.
    pub notes: NoteFilter,
    /// When the entries of logs are shown, unless the scenario decides that.
    pub logs: LogVisibility,
    /// Whether a client keeps showing the request with the violation that the viewer has selected, even after later requests.
    pub pins_violation: bool,
    /// Whether a failover's effects stay visible: the old leader, its wiped value, undelivered and discarded writes, and cut links.
    pub failover_traces: bool,
    /// Whether a failover is shown step by step, with time to read each step.
    pub failover_steps: bool,
    /// With [`Self::verdicts`]: whether a stale value is marked as stale, instead of showing which version it is.
    pub marks_stale: bool,
    /// Whether the timeline and the diagram include the setup: the time before [`ROUND_START`](crate::ROUND_START), in which a
    /// playground run gives the replicas their initial value.
    pub(crate) shows_setup: bool,
    /// Whether clients are shown that have no steps, and that the script does not mention.
    shows_unused_clients: bool,
    /// Whether a writing client shows how long it has waited.
    pub stopwatch: bool,
    /// Whether the write and read quorums, W and R, are shown as bars.
    pub quorum_bars: bool,
    /// Whether replicas are called "Leader" and "Follower 1" where that fits, instead of "L" and "F1".
    pub role_names: bool,
    /// Whether clients that have done nothing yet are shown as idle.
    pub idle_clients: bool,
    /// Whether the layout uses the corners of the stage, so that a few nodes and clients can be large.
    pub fills_corners: bool,
    /// Whether the layout reaches the edges of the stage, so that links are long enough for waiting messages.
    pub long_links: bool,
    /// Whether playback has a constant speed, and never pauses by itself.
    pub constant_speed: bool,
}

/// What the stage shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Each client's latest request: its progress, its path, and any violation.
    Requests,
    /// The last seconds of many requests, as a space-time diagram that scrolls.
    Traffic,
}

/// How values are formatted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueFormat {
    /// As "balance: $40".
    WithKeys,
    /// As "$40".
    Bare,
    /// As "Q7" and "A7": numbered questions and answers.
    Posts,
}

/// Which messages are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageFilter {
    /// Every message.
    All,
    /// All except a client's search for the leader, and a new leader's attempts to reach the old one.
    WithoutLeaderSearch,
}

/// Which notes appear beside nodes, clients and links.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoteFilter {
    /// Every note.
    All,
    /// Leaves out epochs, timers that don't decide the result, and votes outside the steps of a failover.
    Essential,
}

/// When the entries of logs are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogVisibility {
    /// Once a Raft election compares the logs.
    ForElections,
    /// If there are several keys, to show the order of their writes.
    ForSeveralKeys,
}

impl DisplayOptions {
    const STORY: Self = DisplayOptions {
        subject: Subject::Requests,
        verdicts: true,
        promises: None,
        values: ValueFormat::WithKeys,
        messages: MessageFilter::All,
        notes: NoteFilter::All,
        logs: LogVisibility::ForElections,
        pins_violation: false,
        failover_traces: false,
        failover_steps: false,
        marks_stale: false,
        shows_setup: true,
        shows_unused_clients: true,
        stopwatch: false,
        quorum_bars: true,
        role_names: true,
        idle_clients: true,
        fills_corners: false,
        long_links: false,
        constant_speed: false,
    };

    const FILM: Self = DisplayOptions {
        promises: Some(&[
            Promise::ReadYourWrites,
            Promise::MonotonicReads,
            Promise::ConsistentPrefix,
            Promise::NoAckedWriteLost,
            Promise::NoSilentOverwrite,
        ]),
        values: ValueFormat::Bare,
        messages: MessageFilter::WithoutLeaderSearch,
        notes: NoteFilter::Essential,
        logs: LogVisibility::ForSeveralKeys,
        pins_violation: true,
        failover_traces: true,
        failover_steps: true,
        marks_stale: true,
        shows_setup: false,
        shows_unused_clients: false,
        stopwatch: true,
        fills_corners: true,
        ..Self::STORY
    };

    const TRAFFIC: Self = DisplayOptions {
        subject: Subject::Traffic,
        values: ValueFormat::Posts,
        failover_steps: false,
        shows_setup: true,
        shows_unused_clients: true,
        constant_speed: true,
        ..Self::FILM
    };

    /// For a puzzle. Quorum bars would give the answer away, the buttons use the short names, and the clients wait for the player.
    pub const BOARD: Self = DisplayOptions {
        logs: LogVisibility::ForSeveralKeys,
        quorum_bars: false,
        role_names: false,
        idle_clients: false,
        long_links: true,
        ..Self::STORY
    };

    /// The options that follow from a scenario's field `playground`, so that a saved run looks the same in every front end.
    pub fn for_scenario(scenario: &Scenario) -> Self {
        match PlaygroundScene::from_scenario(scenario) {
            None => Self::STORY,
            Some(PlaygroundScene::Live) if fits_traffic_view(scenario) => Self::TRAFFIC,
            Some(PlaygroundScene::Live) => DisplayOptions {
                subject: Subject::Requests,
                ..Self::TRAFFIC
            },
            Some(_) => Self::FILM,
        }
    }

    /// Turns [`Self::verdicts`] on or off. An exam has none.
    #[must_use]
    pub fn with_verdicts(self, verdicts: bool) -> Self {
        DisplayOptions { verdicts, ..self }
    }
}

/// Whether the view of live traffic has space for all clients and keys. A saved scenario may have been edited to have more.
fn fits_traffic_view(scenario: &Scenario) -> bool {
    scenario.clients.len() <= 3 && scenario.structure.keys <= 2
}

/// How many of a scenario's clients are shown. Only the last ones can be left out, so that the others keep their numbers.
pub fn visible_client_count(scenario: &Scenario, display: DisplayOptions) -> usize {
    let mut count = scenario.clients.len();
    while !display.shows_unused_clients
        && count > 1
        && !is_used(scenario, ClientId(count as u8 - 1))
    {
        count -= 1;
    }
    count
}

/// Whether a client has steps, or the script names it.
fn is_used(scenario: &Scenario, client: ClientId) -> bool {
    let includes_client = |targets: &Targets| targets.places.contains(Place::Client(client));
    let workload = &scenario.clients[usize::from(client.0)].workload;
    !matches!(workload, ClientWorkload::Steps(steps) if steps.is_empty())
        || scenario
            .script
            .iter()
            .any(|entry| match &entry.intervention {
                Intervention::Do { client: actor, .. } => *actor == client,
                Intervention::Cut { from, to, .. } | Intervention::Slow { from, to, .. } => {
                    includes_client(from) || to.as_ref().is_some_and(includes_client)
                }
                _ => false,
            })
}

/// Whether the replicas are a single leader and its followers, with the default names "L", "F1", "F2" and so on.
pub fn has_default_names(scenario: &Scenario) -> bool {
    let has_default_name = |NodeId(node)| {
        let name = &scenario.names.nodes[usize::from(node)];
        match name.strip_prefix('F') {
            Some(number) => node > 0 && number.parse() == Ok(node),
            None => node == 0 && name == "L",
        }
    };
    let structure = &scenario.structure;
    structure.kind == ProtocolKind::SingleLeader && structure.replicas().all(has_default_name)
}

/// Whether the stage shows the proxy: only if there are several regions, or a fault in the script involves it.
///
/// A proxy that only forwards requests adds nothing, and is left out. Then its messages appear to travel between the clients
/// and the replicas, and those between a client and the proxy are hidden.
pub fn draws_proxy(scenario: &Scenario) -> bool {
    let Some(proxy) = real_proxy(scenario) else {
        return false;
    };
    let has_client = |targets: &Targets| targets.places.clients != 0;
    let has_client_or_proxy =
        |targets: &Targets| has_client(targets) || targets.places.contains(Place::Node(proxy));
    let involves_proxy = |intervention: &Intervention| match intervention {
        Intervention::Crash { node, .. }
        | Intervention::Pause(node)
        | Intervention::Skew { node, .. } => matches!(node, Target::Node(id) if *id == proxy),
        Intervention::Cut { from, to, .. } | Intervention::Slow { from, to, .. } => {
            has_client_or_proxy(from) || to.as_ref().is_some_and(has_client_or_proxy)
        }
        // A message between the proxy and a replica is visible without the proxy.
        Intervention::Drop(which) | Intervention::Delay { which, .. } => {
            has_client(&which.from) || has_client(&which.to)
        }
        _ => false,
    };
    scenario.names.regions.len() > 1
        || scenario
            .script
            .iter()
            .any(|entry| involves_proxy(&entry.intervention))
}

/// The proxy, unless it is virtual and only stands for clients that coordinate their own requests.
pub(crate) fn real_proxy(scenario: &Scenario) -> Option<NodeId> {
    let proxy = scenario.structure.proxy()?;
    (!scenario.clients_coordinate()).then_some(proxy)
}
