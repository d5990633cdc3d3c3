//! The URL parameters with which an author selects what an embedded playground shows: its controls (`knobs`), their options
//! (`choices`), the promise cards of live traffic (`lanes`), and the selected card (`promise`).
//!
//! For example: `knobs=mode&choices=async,sync&lanes=read-your-writes`.
//! A *promise* is a consistency guarantee. A *round* is a scenario that the playground has generated, and its *activity* is
//! either one payment or *live traffic*, an endless stream of requests. Any other scenario has no activity.

use playground::{Activity, Control, Mode, Playground, Selection, Setup};
use replication::promise::Promise;
use replication::scenario::{Scenario, fields, limits};
use text::address::param_error;

use super::parameters::MODES;
use super::spelling::match_name;
use super::{Address, name_of, one_of};
use crate::knobs::{KnobContext, featured_knobs, restrict_menus};

/// The name in a URL of each of [`Control::STANDARD`], in the same order.
pub(super) const CONTROLS: [&str; 6] = ["mode", "n", "w", "r", "lag", "whatif"];
/// The promises that can have a card, by their names in a URL.
pub(super) const LANES: [(&str, Promise); 3] = [
    ("read-your-writes", Promise::ReadYourWrites),
    ("monotonic-reads", Promise::MonotonicReads),
    ("consistent-prefix", Promise::ConsistentPrefix),
];

impl Address {
    /// Adds an author's selection to the address. Only live traffic has cards to select.
    #[must_use]
    pub fn with_selection(self, selection: &Selection, activity: Activity) -> Self {
        let name =
            |control: &Control| match Control::STANDARD.iter().position(|usual| usual == control) {
                Some(index) => CONTROLS[index].to_owned(),
                None => control.name().to_owned(),
            };
        let controls = selection.controls.as_ref();
        let modes = selection
            .modes
            .iter()
            .flatten()
            .map(|mode| name_of(mode, &MODES));
        let choices =
            Vec::from_iter(modes.chain(selection.menu_choices.iter().map(String::as_str)));
        let (lanes, promise) = match activity {
            Activity::Live => (selection.lanes.clone(), selection.promise),
            Activity::Payment(_) => (None, None),
        };
        Address {
            choices: (!choices.is_empty()).then(|| choices.join(",")),
            knobs: controls.map(|controls| controls.iter().map(name).collect()),
            lanes,
            promise,
            ..self
        }
    }

    /// Whether the address selects cards or controls by name, which no link of releases 1.0 and 1.1 does.
    pub(super) fn has_named_selection(&self) -> bool {
        let mut knobs = self.knobs.iter().flatten();
        self.lanes.is_some()
            || self.promise.is_some()
            || knobs.any(|knob| CONTROLS.contains(&knob.as_str()))
    }
}

/// The selection of an address for a scenario. Adds an error for each bad part to `problems`.
pub(super) fn read(address: &Address, round: &Scenario, problems: &mut Vec<String>) -> Selection {
    let activity = Activity::from_scenario(round);
    let mut lanes = address.lanes.clone();
    if let Some(unused) = lanes.take_if(|_| activity != Some(Activity::Live)) {
        let allowed = "only the playground with whatif=live has lanes";
        problems.push(param_error("lanes", &write_lanes(&unused), allowed));
    }
    let mut promise = address.promise;
    let lacks_card = |promise: &mut Promise| {
        (lanes.as_ref()).is_some_and(|lanes| !lanes.is_empty() && !lanes.contains(promise))
    };
    if let Some(unused) = promise.take_if(|_| activity != Some(Activity::Live)) {
        let allowed = "only the playground with whatif=live has a chosen promise";
        problems.push(param_error("promise", name_of(&unused, &LANES), allowed));
    } else if let Some(unused) = promise.take_if(lacks_card) {
        let listed = write_lanes(lanes.as_deref().unwrap_or_default());
        let allowed = format!("only a promise that lanes lists is allowed: {listed}");
        problems.push(param_error("promise", name_of(&unused, &LANES), &allowed));
    }
    let is_playground = activity.is_some();
    let knobs = if is_playground {
        address.knobs.as_deref()
    } else {
        None
    };
    let controls = knobs.and_then(|knobs| {
        if knobs.len() > limits::KNOBS {
            let allowed = format!("at most {} knobs are allowed", limits::KNOBS);
            problems.push(param_error("knobs", &knobs.join(","), &allowed));
            return None;
        }
        let mut controls = Vec::new();
        for knob in knobs {
            match read_control(knob, round) {
                Ok(control) => controls.push(control),
                Err(why) => problems.push(param_error("knobs", knob, &why)),
            }
        }
        // If every named control is invalid, the default ones are shown.
        (knobs.is_empty() || !controls.is_empty()).then_some(controls)
    });
    let mut selection = Selection {
        controls,
        lanes,
        promise,
        ..Selection::default()
    };
    if is_playground && let Some(choices) = address.choices.as_deref() {
        add_choices(&mut selection, choices, round);
    }
    selection
}

/// Sorts `choices` into modes and the values of menus. A word such as `majority` can be both, and then belongs to the menu.
fn add_choices(selection: &mut Selection, choices: &str, round: &Scenario) {
    for choice in choices.split(',').filter(|choice| !choice.is_empty()) {
        let mode = match_name(choice, &MODES.map(|(name, _)| name))
            .and_then(|name| one_of(name, &MODES).ok());
        if let Some(mode) = mode
            && !is_in_menu(choice, selection, round)
        {
            // The reader can always go back to the mode in which the figure begins.
            let modes = selection
                .modes
                .get_or_insert_with(|| vec![Setup::from_scenario(round).mode]);
            if !modes.contains(&mode) {
                modes.push(mode);
            }
        } else {
            selection.menu_choices.push(choice.to_owned());
        }
    }
}

/// Whether one of the selected settings has a menu with this value.
pub(super) fn is_in_menu(choice: &str, selection: &Selection, round: &Scenario) -> bool {
    let mut with_knobs = round.clone();
    with_knobs.knobs = selection.settings();
    !with_knobs.knobs.is_empty()
        && restrict_menus(
            &mut featured_knobs(&KnobContext::at_start(&with_knobs)),
            choice,
        )
        .is_ok()
}

fn read_control(name: &str, round: &Scenario) -> Result<Control, String> {
    let named = CONTROLS.into_iter().zip(Control::STANDARD);
    // The settings that the sidebar has a control for, in its order.
    let pointers = [
        fields::ACK_MODE.pointer,
        fields::NODES.pointer,
        fields::W.pointer,
        fields::R.pointer,
        fields::REPLICATION_LAG_MS.pointer,
    ];
    let by_pointer = pointers.into_iter().zip(Control::STANDARD);
    match named.chain(by_pointer).find(|(known, _)| *known == name) {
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
        !featured_knobs(&KnobContext::at_start(&round)).is_empty()
    })
}

pub(super) fn read_lanes(names: &str) -> Result<Vec<Promise>, String> {
    let names = names.split(',').filter(|name| !name.is_empty());
    names.map(|name| one_of(name, &LANES)).collect()
}

pub(super) fn write_lanes(lanes: &[Promise]) -> String {
    Vec::from_iter(lanes.iter().map(|lane| name_of(lane, &LANES))).join(",")
}
