//! Where the sidebar has little room, its three groups of controls are tabs. Each tab says the current values of its group.

use playground::{Setup, Situation, Status};
use text::tr;
use yew::prelude::*;

use crate::components::player::cards::move_between_tabs;

/// A group of controls.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tab {
    Mode,
    Sliders,
    WhatIf,
}

impl Tab {
    /// The style sheet shows its group under this value of `data-tab`.
    pub fn id(self) -> &'static str {
        match self {
            Tab::Mode => "mode",
            Tab::Sliders => "sliders",
            Tab::WhatIf => "what-if",
        }
    }
}

/// The row of tabs.
pub(super) fn tabs(open: &UseStateHandle<Tab>, setup: Setup, status: &Status) -> Html {
    // The tab “What if” names the chosen fault, or else says that the user has injected events by hand.
    let situation = match status.selected_situation {
        Some(situation) => situation.name(setup.mode),
        None if status.settings.actions.is_empty() => Situation::NothingFails.name(setup.mode),
        None => tr!("Your actions"),
    };
    let tab = |tab: Tab, name: &str, values: &str| {
        let (is_open, open) = (**open == tab, open.setter());
        html! {
            <button type="button" role="tab" data-tab={tab.id()} aria-selected={is_open.to_string()} tabindex={(!is_open).then_some("-1")} onclick={move |_| open.set(tab)}>
                <b>{ name }</b>{ " " }<span>{ values }</span>
            </button>
        }
    };
    html! {
        <div class="sidebar-tabs" role="tablist" aria-label={tr!("Main settings")} onkeydown={|event| _ = move_between_tabs(&event)}>
            { tab(Tab::Mode, tr!(context: "of replication", "Mode"), setup.mode.name()) }
            { tab(Tab::Sliders, tr!("Sliders"), &setup.sliders_line()) }
            { tab(Tab::WhatIf, tr!("What if"), situation) }
        </div>
    }
}
