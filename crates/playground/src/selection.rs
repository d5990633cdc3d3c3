//! What the author of a figure has chosen to show: some of the controls, of the modes and of the lanes.

use replication::promise::Promise;
use scene::PICTURED;
use text::tr;

use crate::{Mode, Parameter};

/// Something in the sidebar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Control {
    /// The buttons of the modes.
    Mode,
    /// One of the sliders.
    Slider(Parameter),
    /// The situations.
    WhatIf,
    /// A knob of the settings panel, by its JSON pointer.
    Setting(String),
}

/// The controls, the modes and the lanes that are shown. It never changes a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// The only controls. Without it, the sidebar is whole.
    pub controls: Option<Vec<Control>>,
    /// The only modes that the buttons and the table of all modes offer. Without it, they offer all.
    pub modes: Option<Vec<Mode>>,
    /// The only values that the menus of [other settings](Control::Setting) offer.
    pub menu_choices: Vec<String>,
    /// The only promises of live traffic, which its picture, its cards and its headline are then about. Without it, the
    /// headline is about stale reads.
    pub lanes: Option<Vec<Promise>>,
}

impl Control {
    /// Those of the whole sidebar, in the order of the screen.
    pub const USUAL: [Control; 6] = [
        Control::Mode,
        Control::Slider(Parameter::Copies),
        Control::Slider(Parameter::Write),
        Control::Slider(Parameter::Read),
        Control::Slider(Parameter::Lag),
        Control::WhatIf,
    ];

    /// Its name on the screen.
    pub fn name(&self) -> &str {
        match self {
            Control::Mode => tr!(context: "of replication", "Mode"),
            Control::Slider(parameter) => parameter.name(),
            Control::WhatIf => tr!("What if"),
            Control::Setting(pointer) => pointer,
        }
    }
}

impl Selection {
    /// Whether one of the [usual](Control::USUAL) controls is shown.
    pub fn offers(&self, control: &Control) -> bool {
        self.controls
            .as_ref()
            .is_none_or(|chosen| chosen.contains(control))
    }

    /// The modes on offer, in the order of the screen. A slider or a fix can lead to another one, so the `current` one is among them.
    pub fn shown_modes(&self, current: Mode) -> Vec<Mode> {
        let is_shown = |mode: &Mode| {
            *mode == current || self.modes.as_ref().is_none_or(|modes| modes.contains(mode))
        };
        Mode::ALL.into_iter().filter(is_shown).collect()
    }

    /// The JSON pointers of the other controls.
    pub fn settings(&self) -> Vec<String> {
        let pointer = |control: &Control| match control {
            Control::Setting(pointer) => Some(pointer.clone()),
            _ => None,
        };
        self.controls.iter().flatten().filter_map(pointer).collect()
    }

    /// The lanes that are shown, as indexes of [`PICTURED`].
    pub fn shown_lanes(&self) -> Vec<usize> {
        let left_out = self.left_out();
        Vec::from_iter((0..PICTURED.len()).filter(|lane| !left_out.contains(&PICTURED[*lane])))
    }

    /// The promises whose lanes are not.
    pub fn left_out(&self) -> Vec<Promise> {
        let is_left_out =
            |promise: &Promise| self.lanes.as_ref().is_some_and(|it| !it.contains(promise));
        PICTURED.into_iter().filter(is_left_out).collect()
    }

    /// The same with one of the usual controls shown or hidden.
    #[must_use]
    pub fn toggling_control(&self, control: &Control) -> Self {
        Selection {
            controls: toggled(self.controls.as_deref(), &Control::USUAL, control),
            ..self.clone()
        }
    }

    /// The same with a lane shown or hidden.
    #[must_use]
    pub fn toggling_lane(&self, promise: Promise) -> Self {
        Selection {
            lanes: toggled(self.lanes.as_deref(), &PICTURED, &promise),
            ..self.clone()
        }
    }
}

/// A choice with one item more or less. `None` stands for all the usual ones.
fn toggled<T: Clone + PartialEq>(chosen: Option<&[T]>, usual: &[T], item: &T) -> Option<Vec<T>> {
    let chosen = chosen.unwrap_or(usual);
    let kept = usual
        .iter()
        .filter(|each| chosen.contains(each) != (*each == item));
    let others = chosen.iter().filter(|each| !usual.contains(each));
    Some(Vec::from_iter(kept.chain(others).cloned())).filter(|next| next != usual)
}
