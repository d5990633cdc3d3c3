//! The playground's replication modes and its four sliders (N, W, R and the lag), and how a change of one adjusts the others.

use replication::protocol::write_wait::write_quorum;
use replication::scenario::{Ack, MemberWait, ProtocolKind, QuorumScope, Scenario};
use text::{tr, trn};

/// The positions of the slider for the lag, in milliseconds.
const LAGS_MS: [u32; 19] = [
    5, 10, 20, 40, 60, 80, 120, 160, 240, 320, 400, 500, 640, 800, 1000, 1500, 2000, 3000, 5000,
];
/// With a single replica, W and R would have nothing to choose from.
pub(crate) const COPIES_MIN: u32 = 2;
pub(crate) const COPIES_MAX: u32 = 12;

/// The replication mode: who acknowledges a write, and after waiting for whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// One leader, which waits for nobody.
    Async,
    /// One leader, which waits for some followers.
    SemiSync,
    /// One leader, which waits for all followers.
    Sync,
    /// One leader, which waits for a majority, and is elected as in Raft.
    Majority,
    /// No leader: quorums of W and R.
    Leaderless,
    /// A leader in each of two regions.
    MultiLeader,
}

/// One of the sliders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Parameter {
    /// N: how many replicas there are.
    Copies,
    /// W: how many replicas have a write when it is acknowledged.
    Write,
    /// R: how many replicas a read hears from.
    Read,
    /// How long a write usually takes to reach another replica.
    Lag,
}

/// The mode and the values of the sliders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Setup {
    /// The mode.
    pub mode: Mode,
    /// The number of replicas.
    pub n: u32,
    /// The write quorum. A leader counts as one of the replicas.
    pub w: u32,
    /// The read quorum.
    pub r: u32,
    /// The median lag.
    pub lag_ms: u32,
}

impl Mode {
    /// The modes that the user can choose, in the order of the screen.
    pub const ALL: [Mode; 6] = [
        Mode::Async,
        Mode::SemiSync,
        Mode::Sync,
        Mode::Majority,
        Mode::Leaderless,
        Mode::MultiLeader,
    ];

    /// The name on the screen.
    pub fn name(self) -> &'static str {
        match self {
            Mode::Async => tr!(context: "mode of replication", "Async"),
            Mode::SemiSync => tr!(context: "mode of replication", "Semi-sync"),
            Mode::Sync => tr!(context: "mode of replication", "Sync"),
            Mode::Majority => tr!(context: "mode of replication", "Majority"),
            Mode::Leaderless => tr!(context: "mode of replication", "Leaderless"),
            Mode::MultiLeader => tr!(context: "mode of replication", "Multi-leader"),
        }
    }

    /// The kind of replication, as scenario files name it.
    pub fn kind(self) -> &'static str {
        match self {
            Mode::Leaderless => "leaderless",
            Mode::MultiLeader => "multi_leader",
            _ => "single_leader",
        }
    }
}

impl Parameter {
    /// All sliders, in the order of the screen.
    pub const ALL: [Parameter; 4] = [
        Parameter::Copies,
        Parameter::Write,
        Parameter::Read,
        Parameter::Lag,
    ];

    /// The name on the screen.
    pub fn name(self) -> &'static str {
        match self {
            Parameter::Copies => tr!("Copies N"),
            Parameter::Write => tr!(context: "name of a setting", "Write W"),
            Parameter::Read => tr!(context: "name of a setting", "Read R"),
            Parameter::Lag => tr!(context: "name of a setting", "Lag"),
        }
    }

    /// A one-line explanation of the slider.
    pub fn meaning(self) -> &'static str {
        match self {
            Parameter::Copies => tr!("How many copies of the data there are"),
            Parameter::Write => tr!("How many copies must have a write before it is “done”"),
            Parameter::Read => tr!("How many copies a read hears from"),
            Parameter::Lag => tr!("How long a write usually takes to reach another copy"),
        }
    }
}

impl Setup {
    /// The setup with which the playground begins.
    pub const DEFAULT: Setup = Setup {
        mode: Mode::Async,
        n: 3,
        w: 1,
        r: 1,
        lag_ms: 320,
    };

    /// Derives the mode and the sliders from a scenario.
    pub fn from_scenario(round: &Scenario) -> Setup {
        let (settings, structure) = (&round.settings, &round.structure);
        // Without a leader, there may be other nodes besides the replicas.
        let n = u32::from(match structure.kind {
            ProtocolKind::Leaderless => structure.copies,
            _ => structure.nodes,
        });
        let mut w = u32::from(write_quorum(round));
        // A system that waits only briefly for a silent replica guarantees no more than a majority, so W is capped at that.
        let has_quorum = settings.ack == Ack::Quorum || structure.kind == ProtocolKind::MultiLeader;
        if has_quorum && round.settings.options.waits_for_members == MemberWait::Briefly {
            w = w.min(majority(n));
        }
        let mode = match (structure.kind, settings.ack) {
            (ProtocolKind::Leaderless, _) => Mode::Leaderless,
            (ProtocolKind::MultiLeader, _) => Mode::MultiLeader,
            _ if w == 1 => Mode::Async,
            (_, Ack::Quorum) if w == majority(n) => Mode::Majority,
            (_, Ack::SemiSync { .. }) => Mode::SemiSync,
            // Waiting for two or more standbys counts as Semi-sync, even if these are all the followers.
            (_, Ack::Standbys { count: 2.., .. }) => Mode::SemiSync,
            _ if w >= n => Mode::Sync,
            _ => Mode::SemiSync,
        };
        let r = if mode == Mode::Leaderless {
            settings.r.into()
        } else {
            1
        };
        let lag_ms = round.document["network"]["replication_lag_ms"].as_f64();
        Setup {
            mode,
            n,
            w,
            r,
            lag_ms: lag_ms.unwrap_or_default() as u32,
        }
    }

    /// What the page is about, for the line above its headline.
    pub fn subject(self) -> String {
        let next = match self.mode {
            Mode::Async => tr!("Async replication"),
            Mode::SemiSync => tr!("Semi-sync replication"),
            Mode::Sync => tr!("Sync replication"),
            Mode::Majority => tr!("Majority replication"),
            Mode::Leaderless => tr!("Leaderless replication"),
            Mode::MultiLeader => tr!("Multi-leader replication"),
        };
        let n = self.n;
        let one = trn!(n, "A database with {n} copy", "A database with {n} copies");
        tr!("{one} · {next}")
    }

    /// The values of all sliders, in short.
    pub fn sliders_line(self) -> String {
        let Setup { n, w, r, .. } = self;
        format!(
            "N {n} · W {w} · R {r} · {}",
            self.format_value(Parameter::Lag)
        )
    }

    /// The first position of a slider, its current one and its last one.
    pub fn slider_range(self, parameter: Parameter) -> [u32; 3] {
        match parameter {
            Parameter::Copies => [COPIES_MIN, self.n, COPIES_MAX.max(self.n)],
            Parameter::Write => [1, self.w, self.n],
            Parameter::Read => [1, self.r, self.n],
            Parameter::Lag => {
                let last = LAGS_MS.len() as u32 - 1;
                let below = LAGS_MS.iter().filter(|ms| **ms < self.lag_ms).count();
                [0, last.min(below as u32), last]
            }
        }
    }

    /// The value of a slider as text.
    pub fn format_value(self, parameter: Parameter) -> String {
        match parameter {
            Parameter::Lag => format!("{} ms", self.lag_ms),
            _ => self.slider_range(parameter)[1].to_string(),
        }
    }

    /// Switches to another mode with that mode's W and R. N and the lag stay.
    #[must_use]
    pub fn in_mode(self, mode: Mode) -> Setup {
        let (w, r) = match mode {
            _ if mode == self.mode => (self.w, self.r),
            Mode::Async | Mode::MultiLeader => (1, 1),
            Mode::SemiSync => (2, 1),
            Mode::Sync => (self.n, 1),
            Mode::Majority => (majority(self.n), 1),
            Mode::Leaderless => (majority(self.n), majority(self.n)),
        };
        Setup { mode, w, r, ..self }
    }

    /// The setup with a slider at another position. If the mode has no such value, the mode follows the slider.
    #[must_use]
    pub fn with_slider(self, parameter: Parameter, position: u32) -> Setup {
        let [first, current, last] = self.slider_range(parameter);
        let position = position.clamp(first, last);
        let mut next = self;
        match parameter {
            Parameter::Lag => next.lag_ms = LAGS_MS[position as usize],
            _ if position == current => {}
            Parameter::Copies => {
                next.n = position;
                next.r = self.r.min(position);
                next.w = match self.mode {
                    Mode::Sync => position,
                    Mode::Majority => majority(position),
                    _ => self.w.min(position),
                };
            }
            Parameter::Write => {
                next.w = position;
                next.mode = match position {
                    _ if self.mode == Mode::Leaderless => Mode::Leaderless,
                    1 => Mode::Async,
                    _ if position == self.n => Mode::Sync,
                    3.. if position == majority(self.n) => Mode::Majority,
                    _ => Mode::SemiSync,
                };
            }
            Parameter::Read => (next.mode, next.r) = (Mode::Leaderless, position),
        }
        next
    }

    /// The nearest setup that modes and sliders can make. With many leaders, only further settings raise W.
    #[must_use]
    pub(crate) fn clamped(self) -> Setup {
        let n = self.n.clamp(COPIES_MIN, COPIES_MAX);
        let w = if self.mode == Mode::MultiLeader {
            1
        } else {
            self.w.min(n)
        };
        Setup { n, w, ..self }
    }
}

/// Whether W + R > N. `None` if there is a leader, or if sloppy or regional quorums count otherwise.
pub(crate) fn quorums_overlap(round: &Scenario) -> Option<bool> {
    let settings = &round.settings;
    let is_plain = round.structure.kind == ProtocolKind::Leaderless
        && !settings.sloppy
        && [settings.write_quorum, settings.read_quorum] == [QuorumScope::All; 2];
    is_plain.then(|| settings.quorums_overlap(&round.structure))
}

/// The largest minority of `n`, but at least one: if two replicas are split, neither side has a majority.
pub(crate) fn minority(n: u32) -> u32 {
    ((n - 1) / 2).max(1)
}

pub(crate) fn majority(n: u32) -> u32 {
    n / 2 + 1
}
