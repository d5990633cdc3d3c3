//! The playground's workload ([`Activity`]), and the fault that it meets ([`Situation`]).
//!
//! A [`PlaygroundScene`] names a combination of the two, for URLs, files and buttons. A [`Film`] is a variant of the workload
//! with one write, which is played slowly.

use playback::episode::ROUND_START;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::{PlaygroundScene, Scenario};
use text::tr;

use crate::{ActionKind, Mode, Playground, TimedAction, live};

/// What the clients (Alice, Bob and Carol) do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// One write and the reads after it, played slowly. It shows why something goes wrong.
    Payment(Film),
    /// Steady traffic. It shows how often something goes wrong.
    Live,
}

/// Who reads after the one write. Each film tests one promise (consistency guarantee).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Film {
    /// Read-your-writes: Alice pays, and checks her balance.
    OwnRead,
    /// Monotonic reads: Alice pays, and Bob reads twice.
    TwoReads,
    /// Consistent prefix: Alice asks, Bob answers, and Carol reads both.
    Chat,
}

/// What fails: a choice of “What if”.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Situation {
    /// No fault.
    NothingFails,
    /// The replica that has acknowledged Alice's write crashes for good.
    LeaderCrashes,
    /// Another replica is down before Alice writes.
    FollowerDown,
    /// Alice is cut off with a minority of the replicas, and later the network heals.
    NetworkSplits,
    /// Bob writes at the same moment.
    TwoPay,
}

impl Activity {
    /// The activity of a scenario. `None` for a story (a hand-written scenario).
    pub fn from_scenario(scenario: &Scenario) -> Option<Activity> {
        PlaygroundScene::from_scenario(scenario).map(Activity::from_scene)
    }

    /// The situations that this activity can meet, in the order of the screen. Live traffic lacks the last one,
    /// `TwoPay`, because each of its keys has only one writer.
    pub fn situations(self) -> &'static [Situation] {
        match self {
            Activity::Payment(_) => &Situation::ALL,
            Activity::Live => &Situation::ALL[..Situation::TwoPay as usize],
        }
    }

    /// The label on the switch between activities.
    pub fn name(self) -> &'static str {
        match self {
            Activity::Payment(Film::Chat) => tr!("One chat"),
            Activity::Payment(_) => tr!("One payment"),
            Activity::Live => scene_name(PlaygroundScene::Live),
        }
    }

    fn from_scene(scene: PlaygroundScene) -> Activity {
        match scene {
            PlaygroundScene::Live => Activity::Live,
            PlaygroundScene::TwoReads => Activity::Payment(Film::TwoReads),
            PlaygroundScene::Chat => Activity::Payment(Film::Chat),
            _ => Activity::Payment(Film::OwnRead),
        }
    }
}

impl Film {
    /// The promise that the film tests.
    pub fn promise(self) -> Promise {
        match self {
            Film::OwnRead => Promise::ReadYourWrites,
            Film::TwoReads => Promise::MonotonicReads,
            Film::Chat => Promise::ConsistentPrefix,
        }
    }
}

impl Situation {
    /// All situations, in the order of the screen.
    pub const ALL: [Situation; 5] = [
        Self::NothingFails,
        Self::LeaderCrashes,
        Self::FollowerDown,
        Self::NetworkSplits,
        Self::TwoPay,
    ];

    /// The scene in which Alice's payment meets this situation.
    pub fn scene(self) -> PlaygroundScene {
        match self {
            Self::NothingFails => PlaygroundScene::NothingFails,
            Self::LeaderCrashes => PlaygroundScene::LeaderCrashes,
            Self::FollowerDown => PlaygroundScene::FollowerDown,
            Self::NetworkSplits => PlaygroundScene::NetworkSplits,
            Self::TwoPay => PlaygroundScene::TwoPay,
        }
    }

    /// The name on the screen, which depends on whether the mode has one leader.
    pub fn name(self, mode: Mode) -> &'static str {
        match (self, mode) {
            (Self::LeaderCrashes, Mode::Leaderless) => tr!("A copy loses its disk"),
            (Self::LeaderCrashes, Mode::MultiLeader) => tr!("A leader crashes"),
            _ => scene_name(self.scene()),
        }
    }

    /// The question that a run in this situation answers.
    pub fn question(self, activity: Activity) -> &'static str {
        match (self, activity) {
            (Self::NothingFails, Activity::Live) => tr!("How many reads are stale?"),
            (Self::LeaderCrashes, Activity::Live) => tr!("Do saved writes survive?"),
            (Self::FollowerDown, Activity::Live) => tr!("Do writes and reads go on?"),
            (Self::NetworkSplits, Activity::Live) => tr!("Can Alice write on the small side?"),
            (Self::LeaderCrashes, _) => tr!("Does the payment survive?"),
            (Self::FollowerDown, _) => tr!("Can she still pay and read?"),
            (Self::NetworkSplits, _) => tr!("Can she pay on the small side?"),
            (Self::TwoPay, _) => tr!("Do both payments count?"),
            (Self::NothingFails, _) => tr!("Does Alice see her payment?"),
        }
    }
}

impl Playground {
    /// What the clients do.
    pub fn activity(&self) -> Activity {
        self.activity
    }

    /// The scene that names the activity, and the situation of a payment.
    pub fn scene(&self) -> PlaygroundScene {
        match self.activity {
            Activity::Payment(Film::OwnRead) => self.situation.scene(),
            Activity::Payment(Film::TwoReads) => PlaygroundScene::TwoReads,
            Activity::Payment(Film::Chat) => PlaygroundScene::Chat,
            Activity::Live => PlaygroundScene::Live,
        }
    }

    /// Switches to another scene. The user's actions are tied to the operations of the old one, so they are dropped.
    #[must_use]
    pub fn in_scene(&self, scene: PlaygroundScene) -> Self {
        let situation = Situation::ALL
            .into_iter()
            .find(|situation| situation.scene() == scene);
        Playground {
            activity: Activity::from_scene(scene),
            situation: situation.unwrap_or(Situation::NothingFails),
            injections: Vec::new(),
            is_arranged: false,
            actions: Vec::new(),
            ..self.clone()
        }
    }

    /// Switches to Alice's payment in a situation.
    #[must_use]
    pub fn payment_in(&self, situation: Situation) -> Self {
        self.in_scene(situation.scene())
    }

    /// Switches to a situation. Live traffic stays if it can meet the situation; anything else becomes Alice's payment.
    #[must_use]
    pub fn in_situation(&self, situation: Situation) -> Self {
        if self.activity == Activity::Live && Activity::Live.situations().contains(&situation) {
            self.traffic_in(situation)
        } else {
            self.payment_in(situation)
        }
    }

    /// The situation that a payment meets. `None` in live traffic, in a card's film, and after the user's own fault or repair.
    pub(crate) fn payment_situation(&self) -> Option<Situation> {
        let changes_faults = self.actions.iter().any(|TimedAction { action, .. }| {
            !matches!(
                action.kind,
                ActionKind::Request(_) | ActionKind::OneOff | ActionKind::Skew(_)
            )
        });
        (self.activity == Activity::Payment(Film::OwnRead) && !self.is_arranged && !changes_faults)
            .then_some(self.situation)
    }
}

/// A scene's name on the screen.
pub fn scene_name(scene: PlaygroundScene) -> &'static str {
    match scene {
        PlaygroundScene::NothingFails => tr!("Nothing fails"),
        PlaygroundScene::LeaderCrashes => tr!("The leader crashes"),
        PlaygroundScene::FollowerDown => tr!("A copy is down"),
        PlaygroundScene::NetworkSplits => tr!("The network splits"),
        PlaygroundScene::TwoPay => tr!("Two pay at once"),
        PlaygroundScene::TwoReads => tr!("Bob reads twice"),
        PlaygroundScene::Chat => tr!("Carol reads a chat"),
        PlaygroundScene::Live => tr!("Live traffic"),
    }
}

/// Whether a scenario is a round of the playground, and not a story.
pub fn is_round(scenario: &Scenario) -> bool {
    Activity::from_scenario(scenario).is_some()
}

/// The time at which playback of a scenario starts: after the setup of a payment, or the warm-up of live traffic.
pub fn playback_start(scenario: &Scenario) -> SimTime {
    match Activity::from_scenario(scenario) {
        Some(Activity::Payment(_)) => ROUND_START,
        Some(Activity::Live) => live::WARM_UP,
        None => SimTime::ZERO,
    }
}
