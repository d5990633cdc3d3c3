//! The removable labels below the picture: one for each extra (a preset, a fix or an edited setting), and one for the user's actions.
//! A fix's label names its price, such as slower reads, which is found by running the playground with and without the fix.
//! A *round* is one scenario that the playground generates. Its workload is one *payment* (a write and its reads), or continuous
//! *live traffic*. A *preset* has the settings of a real database.

use narration::quantity::rounded_duration;
use playback::episode::Episode;
use replication::fixes::has_unchecked_times;
use replication::scenario::{ReadPolicy, Scenario};
use replication::trace::Kind;
use text::tr;

use crate::live::{JudgedRequest, JudgedRequests};
use crate::{Activity, ExtraSource, ExtraStatus, Playground, Round, Setup, Situation};

/// Over how many seeds a payment is run to measure the price of a fix. Live traffic has enough requests in a single round.
const PRICE_SEEDS: u64 = 12;

/// The least added latency that a label mentions, in microseconds.
const NOTICEABLE_US: u64 = 2_000;
/// The same for one round of live traffic, where chance makes a difference of some milliseconds.
const TRAFFIC_NOTICEABLE_US: u64 = 10_000;

/// What the page says about an extra, or about the user's actions.
#[derive(Clone, Debug, PartialEq)]
pub struct ExtraLabel {
    /// The full name.
    pub name: String,
    /// The extra's price, what it assumes, or why it is not in force.
    pub remark: String,
    /// Whether the extra is in force.
    pub is_on: bool,
    /// The playground after the label is removed.
    pub without: Playground,
}

/// Names the setting by which the second scenario differs from the first.
type NameChange = fn(&Scenario, &Scenario) -> String;

impl Playground {
    /// A label for each extra, and one for the user's actions. The settings panel supplies `name_change`.
    pub fn labels(&self, name_change: NameChange) -> Vec<ExtraLabel> {
        let round = self.round();
        let mut labels = Vec::from_iter(
            (0..self.extras.len()).map(|index| self.extra_label(index, &round, name_change)),
        );
        if !self.actions.is_empty() {
            // The number of actions that don't fit the settings, such as the crash of a replica that does not exist.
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

    /// The label of a fix that adds no extra, because it has only changed the mode or the sliders from `before`.
    pub fn setup_change_label(&self, name: String, before: Setup) -> ExtraLabel {
        let without = self.with_setup(before);
        ExtraLabel {
            name,
            remark: Costs::measure(self).describe_price_over(&Costs::measure(&without)),
            is_on: true,
            without,
        }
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
                Costs::measure(self).describe_price_over(&Costs::measure(&without))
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
        let mut remarks = vec![&*remark];
        if is_on && extra.is_preset() && round.scenario.adds_failover_tool() {
            remarks.insert(0, tr!("with a failover tool"));
        }
        remarks.retain(|remark| !remark.is_empty());
        ExtraLabel {
            name,
            remark: remarks.join(" · "),
            is_on,
            without,
        }
    }
}

/// What some settings cost under several seeds, while nothing fails. The times are mean latencies.
#[derive(Default)]
struct Costs {
    write_us: u64,
    read_us: u64,
    failed_count: u32,
    /// A bit set of the replicas that have answered a read.
    answering: u16,
    partitions: u8,
    /// Whether each reader keeps to one replica.
    is_sticky: bool,
    is_live: bool,
}

impl Costs {
    fn measure(playground: &Playground) -> Costs {
        let round = playground.round_without_faults().scenario;
        let is_live = playground.activity == Activity::Live;
        let mut costs = Costs {
            is_live,
            partitions: round.structure.partitions,
            is_sticky: round.settings.reads == ReadPolicy::Sticky,
            ..Costs::default()
        };
        // Faults are removed, because under a fault there may be no read whose latency could be measured.
        let playground = Playground {
            situation: Situation::NothingFails,
            ..playground.in_scene(playground.scene())
        };
        let (mut writes, mut reads) = (Vec::new(), Vec::new());
        let seed_count = if is_live { 1 } else { PRICE_SEEDS };
        for seed in 0..seed_count {
            let run = playground.with_seed(seed).run();
            let episode = Episode::from_run(run.as_ref());
            let is_counted = |request: &&JudgedRequest| {
                is_live
                    || episode.is_some_and(|episode| {
                        request.op == episode.write || Some(request.op) == episode.last_read
                    })
            };
            for request in JudgedRequests::from_run(run.as_ref())
                .ended
                .iter()
                .filter(is_counted)
            {
                let waits_us = if request.is_write {
                    &mut writes
                } else {
                    &mut reads
                };
                waits_us.push(request.end.0 - request.start.0);
                costs.failed_count += u32::from(request.has_failed);
            }
            for record in run.records() {
                if let Kind::Served { node, .. } = record.kind {
                    costs.answering |= node.bit();
                }
            }
        }
        let mean = |all: Vec<u64>| all.iter().sum::<u64>() / all.len().max(1) as u64;
        (costs.write_us, costs.read_us) = (mean(writes), mean(reads));
        costs
    }

    fn describe_price_over(&self, before: &Costs) -> String {
        let write_us = self.write_us.saturating_sub(before.write_us);
        let read_us = self.read_us.saturating_sub(before.read_us);
        let time = rounded_duration(write_us.max(read_us));
        if self.failed_count > before.failed_count {
            tr!("price: more requests fail").to_owned()
        } else if self.partitions < before.partitions {
            tr!("price: the data can’t be spread over machines").to_owned()
        } else if self.is_sticky && !before.is_sticky {
            tr!("price: if that copy is slow, its reader stays behind").to_owned()
        } else if self.is_live && write_us.max(read_us) > TRAFFIC_NOTICEABLE_US {
            // The table and the sliders have the times, from many rounds.
            if write_us <= TRAFFIC_NOTICEABLE_US {
                tr!("price: reads wait longer")
            } else if read_us <= TRAFFIC_NOTICEABLE_US {
                tr!("price: writes wait longer")
            } else {
                tr!("price: writes and reads wait longer")
            }
            .to_owned()
        } else if !self.is_live && write_us > read_us.max(NOTICEABLE_US) {
            tr!("price: a write takes {time} longer")
        } else if self.answering.count_ones() == 1 && before.answering.count_ones() > 1 {
            tr!("price: one copy answers all reads").to_owned()
        } else if !self.is_live && read_us > NOTICEABLE_US {
            tr!("price: a read takes {time} longer")
        } else if self.answering.count_ones() < before.answering.count_ones() {
            tr!("price: fewer copies answer all reads").to_owned()
        } else {
            tr!("nobody waits longer here").to_owned()
        }
    }
}
