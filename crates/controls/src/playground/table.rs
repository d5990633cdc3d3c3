//! All modes in all situations. Each cell is a result over many seeds.

use replication::fixes::RealSystem;
use replication::scenario::{PlaygroundScene, ProtocolKind, ReadPolicy, Scenario};
use scene::quantity::{listed, wait_words};
use text::{tr, trn};

use super::results::reads_then_writes;
use super::summary::unbroken;
use super::{Mode, Playground, RateCache, Rates, SITUATIONS, Summary};

/// A fault's price is worth a note if it delays the payment by this much more than a slower copy could, in microseconds.
const STALL_US: u64 = 500_000;

/// The table for the visitor's sliders and extras. Its results come from a [`RateCache`].
pub struct ModeTable {
    /// In the order of [`Mode::ALL`].
    pub columns: [Column; Mode::ALL.len()],
    /// Why a preset's column does not count as measured.
    pub caveat: Option<String>,
}

/// One mode in all situations.
pub struct Column {
    /// The name of the mode, or of the preset that takes its place.
    pub name: String,
    /// Whether it is that of a preset.
    pub is_preset: bool,
    /// Its settings while nothing fails.
    pub playground: Playground,
    /// Where reads go, unless to any copy.
    reads: String,
    /// How a payment is made if two pay at once.
    operation: &'static str,
}

impl ModeTable {
    /// The table without its results.
    pub fn of(playground: &Playground) -> Self {
        let mut caveat = None;
        let columns = Mode::ALL.map(|mode| {
            let playground = playground
                .in_scene(PlaygroundScene::NothingFails)
                .in_mode(mode);
            let run = playground.in_scene(PlaygroundScene::TwoPay).run();
            if !playground.extras.is_empty() && caveat.is_none() {
                caveat = RealSystem::caveat(run.scenario());
            }
            let preset = playground.preset_name();
            Column {
                is_preset: preset.is_some(),
                name: preset.unwrap_or(mode.name()).to_owned(),
                reads: reads(run.scenario()),
                operation: if reads_then_writes(run.as_ref()) {
                    tr!("read, then write")
                } else {
                    tr!("a leader subtracts")
                },
                playground,
            }
        });
        ModeTable { columns, caveat }
    }

    /// What the table shows. `None` until all of it is measured.
    pub fn headline(&self, cache: &RateCache) -> Option<String> {
        let mut winners = Vec::new();
        for column in &self.columns {
            let mut wins = column
                .rates(PlaygroundScene::LeaderCrashes, cache)?
                .outage_us()
                .is_some();
            for scene in SITUATIONS {
                wins &= column
                    .rates(scene, cache)?
                    .worst()
                    .is_some_and(|(verdict, _)| verdict.is_good());
            }
            winners.extend(wins.then_some(&*column.name));
        }
        Some(if winners.is_empty() {
            tr!("No mode wins in every situation.").to_owned()
        } else {
            tr!(
                "With these settings, no run went wrong in {modes}.",
                modes = listed(&winners)
            )
        })
    }
}

impl Column {
    /// Its rates in a situation, once they are measured.
    pub fn rates<'a>(&self, scene: PlaygroundScene, cache: &'a RateCache) -> Option<&'a Rates> {
        cache.get(&self.playground.in_scene(scene))
    }

    /// The median wait for "done" while nothing fails.
    pub fn wait_us(&self, cache: &RateCache) -> Option<u64> {
        cache.get(&self.playground)?.write_wait_us()
    }

    /// Its result in a situation, and a note with the price or the premise of that. The note may be empty.
    pub fn cell(&self, scene: PlaygroundScene, cache: &RateCache) -> Option<(Summary, String)> {
        let rates = self.rates(scene, cache)?;
        let wait_us = rates.write_wait_us()?;
        let note = match scene {
            PlaygroundScene::NothingFails => self.reads.clone(),
            PlaygroundScene::TwoPay => self.operation.to_owned(),
            PlaygroundScene::LeaderCrashes => match rates.outage_us() {
                None => tr!("writes stop").to_owned(),
                Some(0) => tr!("writes go on").to_owned(),
                Some(us) => tr!("no writes for {time}", time = unbroken(&wait_words(us))),
            },
            _ if wait_us > 2 * self.wait_us(cache)? + STALL_US => {
                tr!("waits {time}", time = unbroken(&wait_words(wait_us)))
            }
            _ => String::new(),
        };
        Some((Summary::of(rates)?, note))
    }
}

fn reads(round: &Scenario) -> String {
    match (round.structure.kind, round.settings.reads, round.settings.r) {
        (ProtocolKind::Leaderless, _, r) => trn!(r, "reads {r} copy", "reads {r} copies"),
        (_, ReadPolicy::Any, _) => String::new(),
        (_, ReadPolicy::Leader, _) => tr!("reads the leader").to_owned(),
        (_, ReadPolicy::Nearest, _) => tr!("reads nearby").to_owned(),
        _ => tr!("reads by your rule").to_owned(),
    }
}
