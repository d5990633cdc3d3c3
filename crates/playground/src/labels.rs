//! The labels below the picture: one for each extra, with its price, and one for the visitor's actions.

use playback::episode::{Episode, FinishedOperation};
use replication::fixes::has_unchecked_times;
use replication::scenario::Scenario;
use replication::trace::{Kind, Outcome};
use scene::quantity::wait_words;
use text::tr;

use crate::{Extra, ExtraSource, ExtraStatus, Playground, Round, Situation};

/// From how many runs the price of a fix is taken.
const PRICE_SEEDS: u64 = 12;

/// A shorter delay is not worth a word, in microseconds.
const NOTICEABLE_US: u64 = 2_000;

/// What the page says about an extra, or about the visitor's actions.
#[derive(Clone, Debug, PartialEq)]
pub struct ExtraLabel {
    /// Its whole name.
    pub name: String,
    /// Its price, what it assumes, or why it is not in force.
    pub remark: String,
    /// Whether it is in force.
    pub is_on: bool,
    /// The playground without it.
    pub without: Playground,
}

/// Names the setting by which the second scenario differs from the first.
type NameChange = fn(&Scenario, &Scenario) -> String;

impl Playground {
    /// A label for each extra, and one for the visitor's actions. The settings panel supplies `name_change`.
    pub fn labels(&self, name_change: NameChange) -> Vec<ExtraLabel> {
        let round = self.round();
        let mut labels = Vec::from_iter(
            (0..self.extras.len()).map(|index| self.extra_label(index, &round, name_change)),
        );
        if !self.actions.is_empty() {
            let unfit = round.left_out.len();
            labels.push(ExtraLabel {
                name: tr!("Your actions: {count}", count = self.actions.len()),
                remark: if unfit > 0 {
                    tr!("not possible here: {unfit}")
                } else {
                    String::new()
                },
                is_on: unfit == 0,
                without: self.without_actions(),
            });
        }
        labels
    }

    fn extra_label(&self, index: usize, round: &Round, name_change: NameChange) -> ExtraLabel {
        let mut without = self.clone();
        let extra = without.extras.remove(index);
        let status = &round.extra_statuses[index];
        let is_on = status.is_on();
        let name = match extra.source {
            ExtraSource::Settings if is_on => name_change(
                &without.round_without_faults().scenario,
                &self.round_without_faults().scenario,
            ),
            ExtraSource::Settings => tr!("Your other setting").to_owned(),
            _ => tr(&extra.name).to_owned(),
        };
        let remark = match (status, &extra.source) {
            (ExtraStatus::Whole, ExtraSource::Fix(_)) => {
                Costs::of(self).price_over(&Costs::of(&without))
            }
            (ExtraStatus::Whole, _) if self.has_outdated_quorums(&extra) => {
                tr!("but W and R are not that level at this N").to_owned()
            }
            (ExtraStatus::Whole, ExtraSource::Preset(_))
                if has_unchecked_times(&round.scenario) =>
            {
                tr!("not checked against a real server").to_owned()
            }
            (ExtraStatus::Whole, _) => String::new(),
            (_, ExtraSource::Preset(_)) if let Some(mode) = self.other_mode_of_preset() => {
                tr!("only in {mode}", mode = mode.name())
            }
            (ExtraStatus::Adapted, _) => tr!("but with your mode and sliders").to_owned(),
            _ => tr!("off: it does not fit this mode or these sliders").to_owned(),
        };
        let assumption = assumption(&extra).filter(|_| is_on);
        let remarks = assumption.into_iter().chain([&*remark]);
        ExtraLabel {
            name,
            remark: Vec::from_iter(remarks.filter(|remark| !remark.is_empty())).join(" · "),
            is_on,
            without,
        }
    }
}

/// What the model has for a preset, and the real system lacks.
fn assumption(extra: &Extra) -> Option<&'static str> {
    if !extra.is_preset() {
        None
    } else if extra.sets("/protocol/replaced_leader", "goes_on") {
        // Such a server does not know of failovers, so it makes none.
        Some(tr!("with a failover tool"))
    } else if extra.sets("/protocol/conflicts", "refuse") {
        Some(tr!("simplified: one copy orders all writes"))
    } else {
        None
    }
}

/// What a scene costs under several seeds, while nothing fails.
#[derive(Default)]
struct Costs {
    /// The mean wait of its write.
    write_us: u64,
    /// The mean wait of its read.
    read_us: u64,
    /// How many of these requests failed.
    failed: u32,
    /// The copies that have answered a read, as bits.
    answering: u16,
}

impl Costs {
    fn of(playground: &Playground) -> Costs {
        let mut costs = Costs::default();
        // Under a fault, a scene may have no read that could pay the price.
        let playground = Playground {
            situation: Situation::NothingFails,
            ..playground.in_scene(playground.scene())
        };
        for seed in 0..PRICE_SEEDS {
            let run = playground.with_seed(seed).run();
            let episode = Episode::of(run.as_ref());
            if let Some(write) =
                episode.and_then(|episode| FinishedOperation::of(run.as_ref(), episode.write))
            {
                costs.write_us += write.latency_us() / PRICE_SEEDS;
                costs.failed += u32::from(!write.is_acknowledged_write());
            }
            if let Some(read) =
                episode.and_then(|episode| FinishedOperation::of(run.as_ref(), episode.last_read?))
            {
                costs.read_us += read.latency_us() / PRICE_SEEDS;
                costs.failed += u32::from(read.outcome != Outcome::Answered);
            }
            for record in run.records() {
                if let Kind::Served { node, .. } = record.kind {
                    costs.answering |= node.bit();
                }
            }
        }
        costs
    }

    fn price_over(&self, before: &Costs) -> String {
        let write_us = self.write_us.saturating_sub(before.write_us);
        let read_us = self.read_us.saturating_sub(before.read_us);
        let time = wait_words(write_us.max(read_us));
        if self.failed > before.failed {
            tr!("price: more requests fail").to_owned()
        } else if write_us > read_us.max(NOTICEABLE_US) {
            tr!("price: a write takes {time} longer")
        } else if self.answering.count_ones() == 1 && before.answering.count_ones() > 1 {
            tr!("price: one copy answers all reads").to_owned()
        } else if read_us > NOTICEABLE_US {
            tr!("price: a read takes {time} longer")
        } else {
            tr!("nobody waits longer here").to_owned()
        }
    }
}
