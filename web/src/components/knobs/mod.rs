//! The Settings tab of the side panel, and the toolbar with the few settings that a story is about.
//!
//! A *knob* is the control of one setting. A [`KnobContext`] is their source: a scenario, and its settings at the cursor.
//! The *cursor* is the position of playback. A *story* is a hand-written scenario, and *features* the knobs that it is about.
//! The *playground* is the home page, which generates its scenarios.

mod branches;
mod draw;
mod line;
mod pasted_lag;
mod presets;
mod seed;

use std::borrow::Cow;
use std::rc::Rc;

use app_logic::edit::common::Scope;
use app_logic::knobs::{
    KnobContext, KnobGroup, KnobLine, TOOLBAR_KNOBS_MAX, featured_knobs, restrict_menus, with_locks,
};
use app_logic::settings_tab::{groups, matches_query};
use app_logic::writing::original_story;
use playground::Playground;
use replication::primitives::time::SimTime;
use replication::scenario::presets::{Preset, presets};
use text::language::in_english;
use text::{msg, tr};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::routing;
use crate::components::dialogs::actions::command_list;
use crate::platform;
use app_logic::store::PanelTab;
use branches::BranchList;
use draw::toolbar_knob;
use line::{Group, group_name, knob_line};
use presets::Presets;
use seed::Seed;

/// How many groups are open initially, unless the story is about a setting in the tab.
const OPEN_GROUPS: usize = 2;

const SEED_GROUP: &str = msg!(context: "group of settings", "Chance");
const COMMANDS_GROUP: &str = msg!(context: "group of settings", "Break something");

/// Everything that the tab depends on, so that playback alone does not render it again.
#[derive(Clone, Copy, PartialEq, Eq)]
struct RenderKey {
    /// Counts the user's actions.
    revision: u32,
    /// Counts the changes to the run up to the cursor: settings, faults, backups.
    state_changes: usize,
    /// Whether a change applies from the start of the run: at time 0, at a violation, and in the playground.
    from_start: bool,
    /// Whether the cursor is past the run's time limit.
    is_over: bool,
}

/// The Settings tab.
pub fn settings_tab(app: &AppContext) -> Html {
    let from_start = app.run().now() == SimTime::ZERO || app.scope() == Scope::WholeRun;
    let render_key = RenderKey {
        revision: app.store().revision,
        state_changes: app.with_run(scene::change_count),
        from_start,
        is_over: app.store().is_past_time_limit(),
    };
    html! { <SettingsTab app={app.clone()} {render_key}/> }
}

/// The knobs that the story is about. An embedded figure has no panel, so it collapses those that don't fit the toolbar.
pub fn toolbar_knobs(app: &AppContext) -> Html {
    // The Settings tab says from when a change applies. While it is closed, users expect the whole run to change, so the knobs
    // get a context in which each change restarts the run.
    let is_settings_tab_open = app.store().panel == Some(PanelTab::Settings);
    let restarting_app = (!is_settings_tab_open).then(|| app.always_restarting());
    let app = restarting_app.as_ref().unwrap_or(app);
    let is_embedded = routing::is_embedded();
    let mut knobs = app.with_run(|run, _| {
        let store = app.store();
        let mut scenario = Cow::Borrowed(&*store.scenario);
        if store.is_playground() {
            scenario.to_mut().knobs = store.selection.settings();
        }
        let knob_context = KnobContext::at_cursor(&scenario, run);
        if is_embedded {
            with_locks(&knob_context, featured_knobs(&knob_context))
        } else {
            app_logic::settings_tab::toolbar_knobs(&knob_context)
        }
    });
    let store = app.store();
    // The values to which an author has limited the menus, separated by commas.
    let choices = if store.is_playground() {
        Some(store.selection.menu_choices.join(",")).filter(|choices| !choices.is_empty())
    } else {
        routing::choices_parameter()
    };
    let error = match choices {
        Some(choices) if is_embedded => restrict_menus(&mut knobs, &choices).err(),
        // The Settings tab omits the toolbar's knobs, so while it is open, they keep all their choices.
        _ if is_settings_tab_open => None,
        _ => {
            let choices = app_logic::knobs::usual_choices(&store.branches.first().scenario);
            // The error is ignored, because a story need not have the menu of modes.
            _ = restrict_menus(&mut knobs, &choices);
            None
        }
    };
    let collapsed = knobs.split_off(knobs.len().min(TOOLBAR_KNOBS_MAX));
    // How many lists may expand into radio buttons. With more, the toolbar would need a second row.
    let expandable_count = match knobs.len() {
        _ if is_embedded => 0,
        TOOLBAR_KNOBS_MAX => 1,
        count => count,
    };
    html! {
        <>
            for (index, knob) in knobs.into_iter().enumerate() { { toolbar_knob(app, knob, index < expandable_count) } }
            if let Some(why) = error { <p class="refused" role="alert" lang="en">{ why }</p> }
            if !collapsed.is_empty() {
                <details>
                    <summary>{ tr!("More settings") }</summary>
                    <div class="story-knobs">for knob in collapsed { { toolbar_knob(app, knob, false) } }</div>
                </details>
            }
        </>
    }
}

#[derive(Properties)]
struct Props {
    app: AppContext,
    render_key: RenderKey,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.render_key == other.render_key && self.app.player() == other.app.player()
    }
}

/// Says from when a change applies.
fn scope_hint(render_key: RenderKey) -> &'static str {
    if render_key.from_start {
        tr!("Changes apply from the start.")
    } else if render_key.is_over {
        tr!("A change starts a new run.")
    } else {
        tr!("Changes apply from this moment on.")
    }
}

#[component]
fn SettingsTab(props: &Props) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let query = use_state(String::new);
    let oninput = {
        let query = query.setter();
        Callback::from(move |event: InputEvent| {
            query.set(platform::event_value(&event).unwrap_or_default())
        })
    };
    let presets = use_memo((), |()| presets());
    let story = use_memo(Rc::clone(&store.story_text), |_| original_story(&store));
    // The baseline for marking settings as changed. In the playground, the mode and the sliders don't count as changes.
    let plain_playground = store.playground().map(|playground| {
        Playground::default()
            .in_scene(playground.scene())
            .with_setup(playground.setup)
            .scenario()
    });
    let baseline = plain_playground.as_ref().unwrap_or(&story);
    let knob_context = app.with_run(|run, _| KnobContext::at_cursor(&store.scenario, run));
    let preset = Preset::from_document(&knob_context.document);
    let system = preset.as_ref().map(|preset| &*preset.name);

    let is_searching = !query.trim().is_empty();
    let english = is_searching.then(|| in_english(|| groups(&store, &knob_context, baseline)));
    let mut groups = groups(&store, &knob_context, baseline);
    if let Some(english) = english {
        for (KnobGroup { name, lines }, english) in groups.iter_mut().zip(&english) {
            let mut english = english.lines.iter().map(KnobLine::search_texts);
            lines.retain(|line| {
                let english = english.next().unwrap_or_default();
                let texts = [line.search_texts(), english, vec![name, group_name(name)]].concat();
                matches_query(&query, &texts)
            });
        }
        groups.retain(|group| !group.lines.is_empty());
    }
    let matches_preset = || {
        is_match(&query, &[presets::NAME, msg!("preset")])
            || presets
                .iter()
                .any(|preset| is_match(&query, &[&preset.name]))
    };
    // In “Compare”, each row has the list of presets, and the runs have all seeds.
    let has_presets = !store.shows_survey && matches_preset();
    let has_seed =
        !store.shows_survey && is_match(&query, &[SEED_GROUP, group_name(SEED_GROUP), seed::NAME]);
    let crash = tr!(context: "button", "Crash");
    let command_texts = [COMMANDS_GROUP, group_name(COMMANDS_GROUP), "Crash", crash];
    let has_commands = !store.shows_survey && is_match(&query, &command_texts);
    let mut all_lines = groups.iter().flat_map(|group| &group.lines);
    let has_story_knob = all_lines.any(|line| line.knob.is_featured());
    let open_count = if has_story_knob { 0 } else { OPEN_GROUPS };
    let group = |(index, KnobGroup { name, lines }): (usize, KnobGroup)| {
        let is_changed = lines.iter().any(|line| line.is_changed);
        let is_in_story = lines.iter().any(|line| line.knob.is_featured());
        let is_open = is_searching || index < open_count || is_changed || is_in_story;
        // Each line has a key. So one that comes or goes does not take the focus from another.
        html! { <Group key={name} {name} {is_open} {is_changed}>{ for lines.into_iter().map(|line| knob_line(app, line, system)) }</Group> }
    };
    html! {
        <div class="settings">
            <input type="search" aria-label={tr!("Find a setting")} placeholder={tr!("Find a setting: timeout, acks…")} autocomplete="off" {oninput}/>
            <p class="lead" role="status">
                { if groups.is_empty() && !(has_presets || has_seed || has_commands) { tr!("Not found here. Is it in the toolbar?") } else { scope_hint(props.render_key) } }
            </p>
            if has_presets { <Presets app={app.clone()} presets={presets.clone()}/> }
            // A new key remounts the groups, so that all are open during a search.
            for key in [u8::from(is_searching)] {
                <div {key}>
                    <>{ for groups.clone().into_iter().enumerate().map(group) }</>
                    if has_seed { <Group name={SEED_GROUP} is_open={is_searching}><Seed app={app.clone()}/></Group> }
                    if has_commands { <Group name={COMMANDS_GROUP} is_open={is_searching}>{ command_list(app) }</Group> }
                </div>
            }
            if !store.shows_survey { <BranchList app={app.clone()}/> }
        </div>
    }
}

/// Whether the query matches these texts, in English or in the page's language.
fn is_match(query: &str, texts: &[&str]) -> bool {
    let both = texts.iter().flat_map(|text| [text, tr(text)]);
    matches_query(query, &Vec::from_iter(both))
}
