//! What to draw. All other modules read these options, and don't know what kind of run they show.

use replication::primitives::ids::{ClientId, NodeId, Place};
use replication::promise::Promise;
use replication::scenario::{
    Does, Intervention, PlaygroundScene, ProtocolKind, Scenario, Target, Targets,
};

/// What the scene of a run has, and what it leaves out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DisplayOptions {
    /// What the stage shows.
    pub subject: Subject,
    /// Marks on stale values, lost writes and their victims.
    pub verdicts: bool,
    /// The promises that are shown. With `None`, they follow from what the scenario expects.
    pub promises: Option<&'static [Promise]>,
    /// How values are written.
    pub values: Values,
    /// Which messages are drawn.
    pub messages: Messages,
    /// Which notes stand beside nodes, people and links.
    pub notes: Notes,
    /// When the cells of a log are drawn, unless the scenario says so.
    pub logs: Logs,
    /// The victim of the selected violation keeps its screen after that moment.
    pub lasting_harm: bool,
    /// What a failover leaves behind: the old leader's crown, its wiped value, undelivered and discarded writes, and cut wires.
    pub failover_traces: bool,
    /// The steps of a failover are drawn, and each gets time to be read.
    pub failover_steps: bool,
    /// With [`Self::verdicts`], a stale value is amber instead of having the colour of its version.
    pub amber_stale: bool,
    /// The time line and the diagram also have what happens before [`crate::film::ROUND_START`].
    pub set_up: bool,
    /// People who have neither steps nor entries in the script are shown too.
    pub bystanders: bool,
    /// A writer's screen says how long it has waited.
    pub stopwatch: bool,
    /// The bars of W and R.
    pub quorum_bars: bool,
    /// Copies are called "Leader" and "Follower 1", where there is room.
    pub role_names: bool,
    /// People who have done nothing yet are drawn as idle.
    pub idle_people: bool,
    /// The layout uses the corners of the stage, so that few actors can be large.
    pub fills_corners: bool,
    /// The layout reaches the edges of the stage, so that messages have long wires to wait on.
    pub long_wires: bool,
    /// Time runs at one speed, and stops for nothing.
    pub steady_clock: bool,
}

/// What a stage shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Each person's latest request: its progress on their screen, its path, and its harm in the headline. Colour is the version.
    Requests,
    /// The last seconds of many requests, as a space-time diagram that scrolls: see [`scene::traffic`].
    Traffic,
}

/// How values are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Values {
    /// As "balance: $40".
    WithKeys,
    /// As "$40".
    Bare,
    /// As "Q7" and "A7": numbered questions and answers.
    Posts,
}

/// Which messages are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Messages {
    /// All of them.
    All,
    /// Not the search for a leader, or a new leader's attempts to reach the old one.
    WithoutLeaderSearch,
}

/// Which notes stand beside nodes, people and links.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notes {
    /// All of them.
    All,
    /// No epochs, only timers that decide the result, and votes only in the steps of a failover.
    Essential,
}

/// When the cells of a log are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Logs {
    /// Once an election of Raft compares them.
    ForElections,
    /// If there are several keys, to show the order of their writes.
    ForSeveralKeys,
}

impl DisplayOptions {
    const STORY: Self = DisplayOptions {
        subject: Subject::Requests,
        verdicts: true,
        promises: None,
        values: Values::WithKeys,
        messages: Messages::All,
        notes: Notes::All,
        logs: Logs::ForElections,
        lasting_harm: false,
        failover_traces: false,
        failover_steps: false,
        amber_stale: false,
        set_up: true,
        bystanders: true,
        stopwatch: false,
        quorum_bars: true,
        role_names: true,
        idle_people: true,
        fills_corners: false,
        long_wires: false,
        steady_clock: false,
    };

    const FILM: Self = DisplayOptions {
        promises: Some(&[
            Promise::ReadYourWrites,
            Promise::MonotonicReads,
            Promise::ConsistentPrefix,
            Promise::NoAckedWriteLost,
            Promise::NoSilentOverwrite,
        ]),
        values: Values::Bare,
        messages: Messages::WithoutLeaderSearch,
        notes: Notes::Essential,
        logs: Logs::ForSeveralKeys,
        lasting_harm: true,
        failover_traces: true,
        failover_steps: true,
        amber_stale: true,
        set_up: false,
        bystanders: false,
        stopwatch: true,
        fills_corners: true,
        ..Self::STORY
    };

    const TRAFFIC: Self = DisplayOptions {
        subject: Subject::Traffic,
        values: Values::Posts,
        failover_steps: false,
        set_up: true,
        bystanders: true,
        steady_clock: true,
        ..Self::FILM
    };

    /// A puzzle. The bars would give its answer away, its buttons use the short names, and its people wait for the player.
    pub const BOARD: Self = DisplayOptions {
        logs: Logs::ForSeveralKeys,
        quorum_bars: false,
        role_names: false,
        idle_people: false,
        long_wires: true,
        ..Self::STORY
    };

    /// The options that a scenario asks for in its field `playground`. So a saved round looks the same in every front end.
    pub fn of(scenario: &Scenario) -> Self {
        match PlaygroundScene::of(scenario) {
            None => Self::STORY,
            Some(PlaygroundScene::Live) if has_traffic_cast(scenario) => Self::TRAFFIC,
            Some(PlaygroundScene::Live) => DisplayOptions {
                subject: Subject::Requests,
                ..Self::TRAFFIC
            },
            Some(_) => Self::FILM,
        }
    }

    /// The same with or without [`Self::verdicts`]. An exam has none.
    #[must_use]
    pub fn with_verdicts(self, verdicts: bool) -> Self {
        DisplayOptions { verdicts, ..self }
    }
}

/// Whether the picture of live traffic has room for everybody. A saved round may have been edited.
fn has_traffic_cast(scenario: &Scenario) -> bool {
    scenario.clients.len() <= 3 && scenario.structure.keys <= 2
}

/// How many of a scenario's clients are shown. Only the last ones can be left out, so that the others keep their numbers.
pub fn visible_client_count(scenario: &Scenario, shows: DisplayOptions) -> usize {
    let mut count = scenario.clients.len();
    while !shows.bystanders && count > 1 && !has_part(scenario, ClientId(count as u8 - 1)) {
        count -= 1;
    }
    count
}

/// Whether a client has steps, or the script names it.
fn has_part(scenario: &Scenario, client: ClientId) -> bool {
    let is_among = |targets: &Targets| targets.places.contains(Place::Client(client));
    let does = &scenario.clients[usize::from(client.0)].does;
    !matches!(does, Does::Steps(steps) if steps.is_empty())
        || scenario.script.iter().any(|entry| match &entry.does {
            Intervention::Do { client: actor, .. } => *actor == client,
            Intervention::Cut { from, to, .. } | Intervention::Slow { from, to, .. } => {
                is_among(from) || to.as_ref().is_some_and(is_among)
            }
            _ => false,
        })
}

/// Whether the copies are a leader and its followers, and the author has given them no other names.
pub fn has_default_names(scenario: &Scenario) -> bool {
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
