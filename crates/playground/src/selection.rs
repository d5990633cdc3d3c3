//! Which parts of the playground's UI are shown: the author of an embedded figure can limit its controls, modes and cards.
//! A *card* reports on one promise (consistency guarantee). The selection also says which card is chosen.

use replication::promise::Promise;
use run_index::READ_PROMISES;
use text::tr;

use crate::{Mode, Parameter};

/// Something in the sidebar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Control {
    /// The buttons of the modes.
    Mode,
    /// One of the sliders.
    Slider(Parameter),
    /// The buttons that choose a fault.
    WhatIf,
    /// A control of the settings panel, by its JSON pointer.
    Setting(String),
}

/// The controls, the modes and the cards that are shown. It never changes a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// The controls that are shown. `None` shows the whole sidebar.
    pub controls: Option<Vec<Control>>,
    /// The modes that the buttons and the table of all modes offer. `None` offers all.
    pub modes: Option<Vec<Mode>>,
    /// The only values that the menus of [other settings](Control::Setting) offer.
    pub menu_choices: Vec<String>,
    /// The promises that have a card in live traffic. With `None`, all three have one.
    pub lanes: Option<Vec<Promise>>,
    /// The promise whose card was chosen, if any. See [`Self::chosen_promise`].
    pub promise: Option<Promise>,
}

impl Control {
    /// The controls of the whole sidebar, in the order of the screen.
    pub const STANDARD: [Control; 6] = [
        Control::Mode,
        Control::Slider(Parameter::Copies),
        Control::Slider(Parameter::Write),
        Control::Slider(Parameter::Read),
        Control::Slider(Parameter::Lag),
        Control::WhatIf,
    ];

    /// The name on the screen.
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
    /// Whether one of the [standard](Control::STANDARD) controls is shown.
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

    /// The JSON pointers of the controls that come from the settings panel.
    pub fn settings(&self) -> Vec<String> {
        let pointer = |control: &Control| match control {
            Control::Setting(pointer) => Some(pointer.clone()),
            _ => None,
        };
        self.controls.iter().flatten().filter_map(pointer).collect()
    }

    /// The promises that have a card in live traffic, in the order of the screen.
    pub fn cards(&self) -> Vec<Promise> {
        let has_card =
            |promise: &Promise| (self.lanes.as_ref()).is_none_or(|lanes| lanes.contains(promise));
        READ_PROMISES.into_iter().filter(has_card).collect()
    }

    /// The promise that the picture, the headline and the table of live traffic are about. At first, that is the first card's.
    pub fn chosen_promise(&self) -> Promise {
        let first = || self.cards().first().copied();
        self.promise.or_else(first).unwrap_or(READ_PROMISES[0])
    }

    /// Shows or hides one of the standard controls.
    #[must_use]
    pub fn toggling_control(&self, control: &Control) -> Self {
        Selection {
            controls: toggled(self.controls.as_deref(), &Control::STANDARD, control),
            ..self.clone()
        }
    }

    /// Shows or hides a promise's card.
    #[must_use]
    pub fn toggling_card(&self, promise: Promise) -> Self {
        Selection {
            lanes: toggled(self.lanes.as_deref(), &READ_PROMISES, &promise),
            promise: self
                .promise
                .filter(|chosen| *chosen != promise && self.cards().contains(chosen)),
            ..self.clone()
        }
    }
}

/// Adds `item` to a subset of `all`, or removes it. `None` stands for `all`. Chosen items that `all` lacks stay at the end.
fn toggled<T: Clone + PartialEq>(chosen: Option<&[T]>, all: &[T], item: &T) -> Option<Vec<T>> {
    let chosen = chosen.unwrap_or(all);
    let kept = all.iter().filter(|each| {
        let was_chosen = chosen.contains(each);
        if *each == item {
            !was_chosen
        } else {
            was_chosen
        }
    });
    let others = chosen.iter().filter(|each| !all.contains(each));
    let next = Vec::from_iter(kept.chain(others).cloned());
    (next != all).then_some(next)
}
