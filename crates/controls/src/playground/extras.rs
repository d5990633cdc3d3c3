//! The settings that no mode and no slider shows: a preset, fixes, and single settings from the panel.

use replication::fixes::{Fix, differs, has_unchecked_times};
use replication::scenario::presets::{NEWEST_EDITION, Preset, without_edition};
use replication::scenario::{Scenario, ScenarioError};
use replication::trace::{Kind, Outcome};
use scene::quantity::wait_words;
use serde_json::Value as Json;
use text::language::in_english;
use text::tr;

use super::{ExtraStatus, Mode, Playground, SITUATIONS, Setup};
use crate::knobs::change_name;
use crate::playback::episode::{Episode, Finished};

/// The fields of a document that hold settings.
const SETTINGS: [&str; 7] = [
    "protocol",
    "network",
    "reads",
    "writes",
    "regions",
    "backups",
    "show_clocks",
];
/// From how many runs the price of a fix is taken.
const PRICE_SEEDS: u64 = 12;
/// A shorter delay is not worth a word, in microseconds.
const NOTICEABLE_US: u64 = 2_000;

/// Settings that belong together. They stay in the value even while the mode has no use for them.
#[derive(Clone, Debug, PartialEq)]
pub struct Extra {
    /// Where they come from.
    pub source: ExtraSource,
    /// Its name, which is translated if it is English. Single settings have none.
    pub name: String,
    /// JSON pointers, and the value at each.
    pub changes: Vec<(String, Json)>,
    /// The kinds of replication that it is for, as files name them. Empty for all.
    kinds: Vec<Json>,
    /// For a preset: its mode and quorums at each N.
    pub(super) setups: Vec<Setup>,
}

/// Where an extra comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExtraSource {
    /// The preset with this id and edition.
    Preset(String),
    /// The fix with this id.
    Fix(String),
    /// The panel.
    Settings,
}

/// What the page says about an extra, or about the visitor's actions.
#[derive(Clone, Debug, PartialEq)]
pub struct ExtraLabel {
    /// Its whole name.
    pub name: String,
    /// Its price, or why it is not in force.
    pub remark: String,
    /// Whether it is in force.
    pub is_on: bool,
    /// The playground without it.
    pub without: Playground,
}

impl Extra {
    pub(super) fn of_preset(preset: &Preset) -> Self {
        let id = if without_edition(&preset.id) == preset.id {
            format!("{}@{NEWEST_EDITION}", preset.id)
        } else {
            preset.id.clone()
        };
        let mut changes = preset.changes.clone();
        changes.retain(|(pointer, _)| {
            preset.kind != Mode::MultiLeader.kind() || pointer != "/protocol/nodes"
        });
        Extra {
            source: ExtraSource::Preset(id),
            name: preset.name.clone(),
            changes,
            kinds: vec![preset.kind.as_str().into()],
            setups: Vec::new(),
        }
    }

    pub(crate) fn of_fix(fix: &Fix) -> Self {
        let name = in_english(|| Fix::named(&fix.id))
            .map_or_else(|| fix.name.clone(), |listed| listed.name);
        // The playground decides itself how long a round is.
        let changes = fix
            .changes
            .iter()
            .filter(|(pointer, _)| !pointer.starts_with("/limits"))
            .cloned()
            .collect();
        Extra {
            source: ExtraSource::Fix(fix.id.clone()),
            name,
            changes,
            kinds: fix.kinds(),
            setups: Vec::new(),
        }
    }

    pub(crate) fn of_settings(changes: Vec<(String, Json)>) -> Self {
        Extra {
            source: ExtraSource::Settings,
            name: String::new(),
            changes,
            kinds: Vec::new(),
            setups: Vec::new(),
        }
    }

    pub(super) fn is_preset(&self) -> bool {
        matches!(self.source, ExtraSource::Preset(_))
    }

    pub(super) fn is_for(&self, mode: Mode) -> bool {
        self.kinds.is_empty() || self.kinds.iter().any(|kind| kind == mode.kind())
    }
}

impl Playground {
    /// The same with a fix. One that a mode or a slider can show becomes that.
    ///
    /// # Errors
    /// If the fix does not fit.
    pub fn with_fix(&self, fix: &Fix) -> Result<Self, ScenarioError> {
        let extra = Extra::of_fix(fix);
        let mut next = self.with_setup(Setup::of(
            &fix.applied_to(&self.round_without_faults().scenario)?,
        ));
        next.make_way_for(&extra.changes);
        let fault_free = next.round_without_faults().scenario;
        if differs(&fault_free, &fix.applied_to(&fault_free)?) {
            let place = next
                .extras
                .partition_point(|other| other.source != ExtraSource::Settings);
            next.extras.insert(place, extra);
        }
        Ok(next)
    }

    /// The same with the settings that `change` makes of the present ones.
    ///
    /// # Errors
    /// Those of `change`.
    pub fn changed(
        &self,
        change: &dyn Fn(&Scenario) -> Result<Scenario, ScenarioError>,
    ) -> Result<Self, ScenarioError> {
        let fault_free = self.round_without_faults().scenario;
        let changed = change(&fault_free)?;
        let mut next = Playground {
            seed: changed.seed,
            ..self.clone()
        };
        let mut turned = Vec::new();
        differences(&fault_free.document, &changed.document, "", &mut turned);
        next.make_way_for(&turned);
        // What is no setting, such as the length of the run, is kept as it was asked for.
        turned.retain(|(pointer, _)| pointer != "/seed" && !is_setting(pointer));
        next.add_settings(turned);
        Ok(next.with_settings_of(&changed))
    }

    /// The same with the mode, the sliders and the other settings of a scenario.
    pub(super) fn with_settings_of(&self, scenario: &Scenario) -> Self {
        let mut next = self.with_setup(Setup::of(scenario));
        let (mut named, mut changes) = (next.clone(), Vec::new());
        named
            .extras
            .retain(|extra| extra.source != ExtraSource::Settings);
        differences(
            &named.round_without_faults().scenario.document,
            &scenario.document,
            "",
            &mut changes,
        );
        changes.retain(|(pointer, _)| is_setting(pointer));
        next.add_settings(changes);
        next
    }

    /// Each setting is an extra of its own, so that a mode which lacks one keeps the others. Those that came together
    /// may be valid only together.
    fn add_settings(&mut self, mut changes: Vec<(String, Json)>) {
        changes.retain(|change| {
            !self.extras.iter().any(|extra| {
                extra.source == ExtraSource::Settings && extra.changes.contains(change)
            })
        });
        self.extras
            .extend((!changes.is_empty()).then(|| Extra::of_settings(changes)));
    }

    /// Removes the fixes and the single settings that these changes would overwrite.
    pub(super) fn make_way_for(&mut self, changes: &[(String, Json)]) {
        let is_overwritten =
            |(pointer, _): &(String, Json)| changes.iter().any(|(other, _)| other == pointer);
        self.extras.retain_mut(|extra| match extra.source {
            ExtraSource::Preset(_) => true,
            ExtraSource::Fix(_) => !extra.changes.iter().any(is_overwritten),
            ExtraSource::Settings => {
                extra.changes.retain(|change| !is_overwritten(change));
                !extra.changes.is_empty()
            }
        });
    }

    /// A label for each extra, and one for the visitor's actions.
    pub fn labels(&self) -> Vec<ExtraLabel> {
        let (round, mut labels) = (self.round(), Vec::new());
        for (place, (extra, fit)) in self.extras.iter().zip(&round.extra_statuses).enumerate() {
            let (mut without, is_on) = (
                self.clone(),
                matches!(fit, ExtraStatus::Whole | ExtraStatus::Adapted),
            );
            without.extras.remove(place);
            let name = match extra.source {
                ExtraSource::Settings if is_on => change_name(
                    &without.round_without_faults().scenario,
                    &self.round_without_faults().scenario,
                    (0, 0),
                ),
                ExtraSource::Settings => tr!("Your other setting").to_owned(),
                _ => tr(&extra.name).to_owned(),
            };
            let remark = match (fit, &extra.source) {
                (ExtraStatus::Whole, ExtraSource::Fix(_)) => {
                    Costs::of(self).price_over(&Costs::of(&without))
                }
                (ExtraStatus::Whole, _) if self.has_outdated_quorums(extra) => {
                    tr!("but W and R are not that level at this N").to_owned()
                }
                (ExtraStatus::Whole, ExtraSource::Preset(_))
                    if has_unchecked_times(&round.scenario) =>
                {
                    tr!("not checked against a real server").to_owned()
                }
                (ExtraStatus::Whole, _) => String::new(),
                (_, ExtraSource::Preset(_))
                    if let Some(own) = self
                        .preset_setup(self.setup.n)
                        .filter(|own| own.mode != self.setup.mode) =>
                {
                    tr!("only in {mode}", mode = own.mode.name())
                }
                (ExtraStatus::Adapted, _) => tr!("but with your mode and sliders").to_owned(),
                _ => tr!("off: it does not fit this mode or these sliders").to_owned(),
            };
            labels.push(ExtraLabel {
                name,
                remark,
                is_on,
                without,
            });
        }
        if !self.actions.is_empty() {
            let (count, unfit) = (self.actions.len(), round.left_out.len());
            let remark = if unfit > 0 {
                tr!("not possible here: {unfit}")
            } else {
                String::new()
            };
            labels.push(ExtraLabel {
                name: tr!("Your actions: {count}"),
                remark,
                is_on: unfit == 0,
                without: self.in_scene(self.scene),
            });
        }
        labels
    }
}

/// What a scene costs under several seeds, while nothing fails.
#[derive(Default)]
struct Costs {
    /// The mean time of its write and of its read.
    wait_us: [u64; 2],
    failed: u32,
    /// The copies that have answered a read, as bits.
    answering: u16,
}

impl Costs {
    fn of(playground: &Playground) -> Costs {
        let mut costs = Costs::default();
        // Under a fault, a scene may have no read that could pay the price.
        let playground = playground.in_scene(if SITUATIONS.contains(&playground.scene) {
            SITUATIONS[0]
        } else {
            playground.scene
        });
        for seed in 0..PRICE_SEEDS {
            let run = playground.with_seed(seed).run();
            let ops = Episode::of(run.as_ref())
                .map_or([None; 2], |episode| [Some(episode.write), episode.read]);
            for (wait_us, op) in costs.wait_us.iter_mut().zip(ops) {
                let Some(op) = op.and_then(|op| Finished::of(run.as_ref(), op)) else {
                    continue;
                };
                *wait_us += op.took_us() / PRICE_SEEDS;
                costs.failed += u32::from(!op.is_written() && op.outcome != Outcome::Answered);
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
        let [write_us, read_us] =
            [0, 1].map(|op| self.wait_us[op].saturating_sub(before.wait_us[op]));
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

fn is_setting(pointer: &str) -> bool {
    pointer.ends_with("/region")
        || pointer
            .split('/')
            .nth(1)
            .is_some_and(|field| SETTINGS.contains(&field))
}

/// Collects the values of `to` that `from` lacks. What only `from` has belongs to the mode, and stays.
fn differences(from: &Json, to: &Json, pointer: &str, found: &mut Vec<(String, Json)>) {
    match (from, to) {
        (Json::Object(old), Json::Object(new)) => {
            for (name, value) in new {
                let pointer = format!("{pointer}/{name}");
                match old.get(name) {
                    Some(old) => differences(old, value, &pointer, found),
                    None => found.push((pointer, value.clone())),
                }
            }
        }
        (Json::Array(old), Json::Array(new)) if old.len() == new.len() => {
            for (place, value) in new.iter().enumerate() {
                differences(&old[place], value, &format!("{pointer}/{place}"), found);
            }
        }
        _ if from != to => found.push((pointer.to_owned(), to.clone())),
        _ => {}
    }
}
