//! Finds a counterexample to a promise (consistency guarantee), as close as possible to the user's settings.
//! The counterexample is a *film*: one write and the reads after it. In an *arranged* film, the write is delayed on purpose.
//! A [`Setup`] is a replication mode with N (the number of replicas, or *copies*), the quorum sizes W and R, and the lag. An
//! *extra* is a preset, a fix or an edited setting on top of the mode and the sliders.

use narration::quantity::listed;
use playback::episode::Episode;
use playback::violations::violation_at;
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::ClientId;
use replication::promise::Promise;
use replication::scenario::{Ack, PlaygroundScene, ProtocolKind, Scenario};
use text::tr;

use crate::{Mode, Parameter, Playground, Setup};

/// The mode in which read-your-writes, monotonic reads and consistent prefix can all break.
pub const WEAKEST_MODE: Mode = Mode::Async;
/// With this many replicas, each of two regions has a follower.
const COPIES_WITH_FOLLOWERS: u32 = 4;
/// How many other seeds are tried for each setup.
const SEEDS: u64 = 16;

impl Playground {
    /// A playground in the same mode whose result breaks this promise. `None` if none was found.
    ///
    /// The search tries the user's settings first: as they are, and then arranged. Then, step by step, it drops the extras, takes
    /// the usual lag and at least three replicas, lowers the quorums, and takes at least four replicas.
    pub fn find_counterexample(&self, promise: Promise) -> Option<Playground> {
        if self.ends_with(promise) {
            return Some(self.clone());
        }
        let scene = scene_testing(promise)?;
        let with_current_settings = self.in_scene(scene).with_breaking_seed(promise);
        if let Some(case) = with_current_settings.or_else(|| self.arranged_case(promise)) {
            return Some(case);
        }
        let (current, default) = (self.setup, Setup::DEFAULT);
        let default_lag = Setup {
            lag_ms: default.lag_ms,
            ..current.with_slider(Parameter::Copies, current.n.max(default.n))
        };
        let smallest_quorums = |setup: Setup| match current.mode {
            // The leader and one follower.
            Mode::SemiSync => Setup { w: 2, ..setup },
            Mode::Leaderless => Setup {
                w: 1,
                r: 1,
                ..setup
            },
            _ => setup,
        };
        let more_copies =
            default_lag.with_slider(Parameter::Copies, current.n.max(COPIES_WITH_FOLLOWERS));
        let setups = [
            current,
            default_lag,
            smallest_quorums(default_lag),
            smallest_quorums(more_copies),
        ];
        let mut candidates = Vec::from(setups.map(|setup| Playground {
            setup,
            extras: Vec::new(),
            ..self.in_scene(scene)
        }));
        candidates.dedup();
        candidates
            .iter()
            .find_map(|candidate| candidate.with_breaking_seed(promise))
    }

    /// An arranged film with the same settings whose result breaks this promise. `None` if none was found.
    pub fn arranged_case(&self, promise: Promise) -> Option<Playground> {
        let arranged = Playground {
            is_arranged: true,
            ..self.in_scene(scene_testing(promise)?)
        };
        arranged.with_breaking_seed(promise)
    }

    /// Explains why the settings keep a promise in the film that tests it, if the reason is one that no slider changes.
    pub fn why_kept(&self, promise: Promise) -> Option<&'static str> {
        let film = self.in_scene(scene_testing(promise)?);
        why_kept(&film.scenario(), promise, film.last_operation().client)
    }

    /// Searches for a seed under which this film breaks the promise.
    pub fn with_breaking_seed(&self, promise: Promise) -> Option<Playground> {
        if is_guaranteed(&self.scenario(), promise, self.last_operation().client) {
            return None;
        }
        let seeds = [self.seed].into_iter().chain(1..=SEEDS);
        seeds
            .map(|seed| self.with_seed(seed))
            .find(|seeded| seeded.ends_with(promise))
    }

    /// Whether the film ends with a violation of this promise.
    fn ends_with(&self, promise: Promise) -> bool {
        let run = self.run();
        let violation = Episode::from_run(run.as_ref())
            .and_then(|episode| violation_at(run.as_ref(), episode.end));
        violation.is_some_and(|number| run.violations()[number].promise == promise)
    }

    /// Says what had to change for a result of [`Self::find_counterexample`]. `None` if nothing had to.
    pub fn describe_changes_to(&self, case: &Playground) -> Option<String> {
        let current = self.setup;
        let Setup { n, w, r, .. } = case.setup;
        let (mode, lag_ms) = (case.setup.mode, case.setup.lag_ms);
        let changes = [
            (
                current.mode != mode,
                tr!("the mode is now {mode}", mode = mode.name()),
            ),
            (current.n != n, tr!("N is now {n}")),
            (current.w != w && current.mode == mode, tr!("W is now {w}")),
            (current.r != r && current.mode == mode, tr!("R is now {r}")),
            (current.lag_ms != lag_ms, tr!("the lag is now {lag_ms} ms")),
            (
                self.seed != case.seed,
                tr!("the random delays are new").to_owned(),
            ),
        ];
        let changes = changes.into_iter();
        let changes = Vec::from_iter(changes.filter_map(|(differs, text)| differs.then_some(text)));
        (!changes.is_empty()).then(|| tr!("To break it, {changes}.", changes = listed(&changes)))
    }
}

/// The film that tests a promise.
fn scene_testing(promise: Promise) -> Option<PlaygroundScene> {
    match promise {
        Promise::ReadYourWrites => Some(PlaygroundScene::NothingFails),
        Promise::MonotonicReads => Some(PlaygroundScene::TwoReads),
        Promise::ConsistentPrefix => Some(PlaygroundScene::Chat),
        _ => None,
    }
}

/// [`Playground::why_kept`] for a scenario and the client that reads in it.
pub(super) fn why_kept(
    round: &Scenario,
    promise: Promise,
    reader: ClientId,
) -> Option<&'static str> {
    let structure = &round.structure;
    let why = match (structure.kind, promise) {
        (ProtocolKind::SingleLeader, Promise::ReadYourWrites)
            if round.settings.ack == Ack::Sync =>
        {
            tr!("Every copy has a write before it is “done”, so any copy can show it.")
        }
        (ProtocolKind::MultiLeader, Promise::ConsistentPrefix) if !structure.has_one_log() => {
            tr!(
                "Bob’s leader has the question before his answer, and passes its writes on in order."
            )
        }
        _ => return None,
    };
    is_guaranteed(round, promise, reader).then_some(why)
}
