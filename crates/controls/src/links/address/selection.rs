//! The parameters `knobs` and `lanes` in the playground, as `knobs=w,r&lanes=read-your-writes`.

use playground::{Activity, Control, Mode, Playground, Selection};
use replication::promise::PromiseId;
use replication::scenario::{Scenario, fields, limits};
use text::address::refusal;

use super::{Address, name_of, one_of};
use crate::knobs::{Board, story_knobs};

/// The names of [`Control::USUAL`], which are those of the parameters that they set.
pub(super) const CONTROLS: [&str; 6] = ["mode", "n", "w", "r", "lag", "whatif"];
pub(super) const LANES: [(&str, PromiseId); 3] = [
    ("read-your-writes", PromiseId::ReadYourWrites),
    ("monotonic-reads", PromiseId::MonotonicReads),
    ("consistent-prefix", PromiseId::ConsistentPrefix),
];

impl Address {
    /// The same with the choice of a figure's author. Only live traffic has lanes.
    #[must_use]
    pub fn with_selection(self, selection: &Selection, activity: Activity) -> Self {
        let name = |control: &Control| match Control::USUAL.iter().position(|it| it == control) {
            Some(index) => CONTROLS[index].to_owned(),
            None => control.name().to_owned(),
        };
        let controls = selection.controls.as_ref();
        Address {
            knobs: controls.map(|controls| controls.iter().map(name).collect()),
            lanes: (selection.lanes.clone()).filter(|_| activity == Activity::Live),
            ..self
        }
    }

    /// Whether it chooses lanes or controls by name, which no link of an earlier version of the playground does.
    pub(super) fn has_named_selection(&self) -> bool {
        let mut knobs = self.knobs.iter().flatten();
        self.lanes.is_some() || knobs.any(|knob| CONTROLS.contains(&knob.as_str()))
    }
}

/// The selection of an address for a scenario. Adds an error for each bad part to `problems`.
pub(super) fn read(address: &Address, round: &Scenario, problems: &mut Vec<String>) -> Selection {
    let activity = Activity::of(round);
    let mut lanes = address.lanes.clone();
    if let Some(unused) = lanes.take_if(|_| activity != Some(Activity::Live)) {
        let allowed = "only the playground with whatif=live has lanes";
        problems.push(refusal("lanes", &write_lanes(&unused), allowed));
    }
    let controls = activity.and(address.knobs.as_deref()).and_then(|knobs| {
        if knobs.len() > limits::KNOBS {
            let allowed = format!("at most {} knobs are allowed", limits::KNOBS);
            problems.push(refusal("knobs", &knobs.join(","), &allowed));
            return None;
        }
        let mut controls = Vec::new();
        for knob in knobs {
            match read_control(knob, round) {
                Ok(control) => controls.push(control),
                Err(why) => problems.push(refusal("knobs", knob, &why)),
            }
        }
        // A mistake does not leave the reader without any control.
        (knobs.is_empty() || !controls.is_empty()).then_some(controls)
    });
    Selection { controls, lanes }
}

fn read_control(name: &str, round: &Scenario) -> Result<Control, String> {
    let named = CONTROLS.into_iter().zip(Control::USUAL);
    // The settings that the sidebar has a control for, in its order.
    let pointers = [
        fields::ACK_MODE.pointer,
        fields::NODES.pointer,
        fields::W.pointer,
        fields::R.pointer,
        fields::REPLICATION_LAG_MS.pointer,
    ];
    let by_pointer = pointers.into_iter().zip(Control::USUAL);
    match named.chain(by_pointer).find(|(each, _)| *each == name) {
        Some((_, control)) => Ok(control),
        None if name.starts_with('/') && has_knob(name, round) => {
            Ok(Control::Setting(name.to_owned()))
        }
        None => Err(format!(
            "allowed are {}, or the JSON pointer of a setting, as /reads/policy",
            CONTROLS.join(", ")
        )),
    }
}

/// Whether the settings panel has a knob for a pointer, in this round or in another mode.
fn has_knob(pointer: &str, round: &Scenario) -> bool {
    let in_mode = |mode| Playground::default().in_mode(mode).scenario();
    let mut rounds = std::iter::once(round.clone()).chain(Mode::ALL.into_iter().map(in_mode));
    rounds.any(|mut round| {
        round.knobs = vec![pointer.to_owned()];
        !story_knobs(&Board::at_start(&round)).is_empty()
    })
}

pub(super) fn read_lanes(names: &str) -> Result<Vec<PromiseId>, String> {
    let names = names.split(',').filter(|name| !name.is_empty());
    names.map(|name| one_of(name, &LANES)).collect()
}

pub(super) fn write_lanes(lanes: &[PromiseId]) -> String {
    Vec::from_iter(lanes.iter().map(|lane| name_of(lane, &LANES))).join(",")
}
