//! Finds a round in which a promise breaks, as close as possible to what the visitor has set.

use replication::guarantees::is_guaranteed;
use replication::promise::PromiseId;
use replication::scenario::PlaygroundScene;
use scene::PICTURED;
use scene::quantity::listed;
use text::tr;

use super::{Mode, Parameter, Playground, Setup};
use crate::playback::episode::Episode;
use crate::playback::violations::own_at;

/// The mode in which each promise that has a lamp can break.
pub const WEAKEST: Mode = Mode::Async;
/// The scene that tests each of these promises.
pub(super) const LAMP_SCENES: [PlaygroundScene; PICTURED.len()] = [
    PlaygroundScene::NothingFails,
    PlaygroundScene::TwoReads,
    PlaygroundScene::Chat,
];
/// With this many copies, each of two regions has a follower.
const ROOMY: u32 = 4;
/// How many other seeds are tried for each setup.
const SEEDS: u64 = 16;

impl Playground {
    /// A playground in the same mode whose result breaks this promise. `None` if none was found.
    ///
    /// It has these settings, if they allow it. Otherwise it has the mode and the sliders alone, then the usual lag too,
    /// and in the end more copies, of which it waits for as few as the mode allows.
    pub fn breaking(&self, promise: PromiseId) -> Option<Playground> {
        if self.ends_with(promise) {
            return Some(self.clone());
        }
        let (_, scene) = PICTURED
            .into_iter()
            .zip(LAMP_SCENES)
            .find(|(pictured, _)| *pictured == promise)?;
        let (own, usual) = (self.setup, Setup::USUAL);
        let lagging = Setup {
            lag_ms: usual.lag_ms,
            ..own.with_slider(Parameter::Copies, own.n.max(usual.n))
        };
        let weakest = |setup: Setup| match own.mode {
            Mode::SemiSync => Setup { w: 2, ..setup },
            Mode::Leaderless => Setup {
                w: 1,
                r: 1,
                ..setup
            },
            _ => setup,
        };
        let roomy = lagging.with_slider(Parameter::Copies, own.n.max(ROOMY));
        let mut candidates = vec![self.in_scene(scene)];
        candidates.extend(
            [own, lagging, weakest(lagging), weakest(roomy)].map(|setup| Playground {
                setup,
                extras: Vec::new(),
                ..self.in_scene(scene)
            }),
        );
        candidates.dedup();
        let reader = candidates[0].named_operations()[1].client;
        candidates
            .iter()
            .filter(|candidate| !is_guaranteed(&candidate.scenario(), promise, reader))
            .find_map(|candidate| {
                let mut seeded = [self.seed]
                    .into_iter()
                    .chain(1..=SEEDS)
                    .map(|seed| candidate.with_seed(seed));
                seeded.find(|seeded| seeded.ends_with(promise))
            })
    }

    fn ends_with(&self, promise: PromiseId) -> bool {
        let run = self.run();
        let lit = Episode::of(run.as_ref()).and_then(|episode| own_at(run.as_ref(), episode.end));
        lit.is_some_and(|number| run.all_violations()[number].promise == promise)
    }

    /// Says what had to change for such a case. `None` if nothing had to.
    pub(crate) fn changes_for(&self, case: &Playground) -> Option<String> {
        let (
            own,
            Setup {
                mode,
                n,
                w,
                r,
                lag_ms,
            },
        ) = (self.setup, case.setup);
        let changes = [
            (
                own.mode != mode,
                tr!("the mode is now {mode}", mode = mode.name()),
            ),
            (own.n != n, tr!("N is now {n}")),
            (own.w != w && own.mode == mode, tr!("W is now {w}")),
            (own.r != r && own.mode == mode, tr!("R is now {r}")),
            (own.lag_ms != lag_ms, tr!("the lag is now {lag_ms} ms")),
            (
                self.seed != case.seed,
                tr!("the random delays are new").to_owned(),
            ),
        ];
        let changes = Vec::from_iter(
            changes
                .into_iter()
                .filter_map(|(holds, say)| holds.then_some(say)),
        );
        (!changes.is_empty()).then(|| tr!("To break it, {changes}.", changes = listed(&changes)))
    }
}

/// Why no place of the sliders breaks a promise in a mode, if there is such a reason.
pub fn why_kept(mode: Mode, promise: PromiseId) -> Option<&'static str> {
    match (mode, promise) {
        (Mode::Sync, PromiseId::ReadYourWrites) => Some(tr!(
            "Every copy has a write before it is “done”, so any copy can show it."
        )),
        (Mode::MultiLeader, PromiseId::ConsistentPrefix) => Some(tr!(
            "Two leaders pass their writes on in order. An answer can overtake its question only on the way to a third leader."
        )),
        _ => None,
    }
}
