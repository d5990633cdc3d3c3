//! The tab “Settings”, and the knobs of a story that stand beside the stage.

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
    Board, KnobGroup, KnobLine, TOLD_IN_SIGHT, narrow, story_knobs, with_locks,
};
use app_logic::settings_tab::{groups, in_toolbar, is_found};
use app_logic::writing::story_of;
use playground::Playground;
use replication::primitives::time::SimTime;
use replication::scenario::presets::{Preset, presets};
use text::language::in_english;
use text::{msg, tr};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::routing;
use crate::components::dialogs::actions::verbs;
use crate::platform;
use app_logic::store::PanelTab;
use branches::Branches;
use draw::in_sight;
use line::{Group, group_name, line};
use presets::Presets;
use seed::Seed;

/// So many groups are open at first, unless the story is about a setting in the tab.
const OPEN_GROUPS: usize = 2;

const CHANCE: &str = msg!(context: "group of settings", "Chance");
const BREAK: &str = msg!(context: "group of settings", "Break something");

/// All that the tab depends on, so that time that passes does not draw it again.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Standing {
    /// What the visitor did.
    revision: u32,
    /// What has been done to the run up to the cursor: settings, faults, backups.
    turns: usize,
    /// Whether a change applies from the start: there, at a broken promise, and in the playground.
    from_start: bool,
    is_over: bool,
}

/// The tab.
pub fn knobs(app: &AppContext) -> Html {
    let from_start = app.run().now() == SimTime::ZERO || app.scope() == Scope::WholeRun;
    let standing = Standing {
        revision: app.store().revision,
        turns: app.with(scene::turns_so_far),
        from_start,
        is_over: app.store().is_past_time_limit(),
    };
    html! { <SettingsTab app={app.clone()} {standing}/> }
}

/// The knobs that the story is about. A figure has no panel, so if they are many, it folds the others away.
pub fn told_knobs(app: &AppContext) -> Html {
    // The tab “Settings” says from when on a change holds. Without it, a visitor expects the whole run to change.
    let renewing = (app.store().panel != Some(PanelTab::Settings)).then(|| app.always_restarting());
    let (app, is_small) = (renewing.as_ref().unwrap_or(app), routing::is_embedded());
    let mut knobs = app.with(|run, _| {
        let store = app.store();
        let mut scenario = Cow::Borrowed(&*store.scenario);
        if store.is_playground() {
            scenario.to_mut().knobs = store.selection.settings();
        }
        let board = Board::of(&scenario, run);
        if is_small {
            with_locks(&board, story_knobs(&board))
        } else {
            in_toolbar(&board)
        }
    });
    let store = app.store();
    let choices = if store.is_playground() {
        Some(store.selection.menu_choices.join(",")).filter(|choices| !choices.is_empty())
    } else {
        routing::choices_parameter()
    };
    let refusal = match choices.filter(|_| is_small) {
        Some(choices) => narrow(&mut knobs, &choices).err(),
        // The tab “Settings” leaves the knobs of this bar out, so while it is open, they have all their choices.
        None if renewing.is_none() => None,
        None => {
            // A story need not have the menu of modes.
            _ = narrow(
                &mut knobs,
                &app_logic::knobs::usual_choices(&app.store().branches.first().scenario),
            );
            None
        }
    };
    let more = knobs.split_off(knobs.len().min(TOLD_IN_SIGHT));
    // So many may show all their options. With more, the toolbar would need a second row.
    let spread = match knobs.len() {
        _ if is_small => 0,
        TOLD_IN_SIGHT => 1,
        all => all,
    };
    html! {
        <>
            for (place, knob) in knobs.into_iter().enumerate() { { in_sight(app, knob, place < spread) } }
            if let Some(why) = refusal { <p class="refused" role="alert" lang="en">{ why }</p> }
            if !more.is_empty() {
                <details>
                    <summary>{ tr!("More settings") }</summary>
                    <div class="story-knobs">for knob in more { { in_sight(app, knob, false) } }</div>
                </details>
            }
        </>
    }
}

#[derive(Properties)]
struct Props {
    app: AppContext,
    standing: Standing,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.standing == other.standing && self.app.player() == other.app.player()
    }
}

/// From when on a change holds.
fn lead(standing: Standing) -> &'static str {
    match standing {
        Standing {
            from_start: true, ..
        } => tr!("Changes apply from the start."),
        Standing { is_over: true, .. } => tr!("A change starts a new run."),
        _ => tr!("Changes apply from this moment on."),
    }
}

#[component]
fn SettingsTab(props: &Props) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let query = use_state(String::new);
    let oninput = {
        let query = query.setter();
        Callback::from(move |event: InputEvent| {
            query.set(platform::changed(&event).unwrap_or_default())
        })
    };
    let presets = use_memo((), |()| presets());
    let story = use_memo(Rc::clone(&store.story_text), |_| story_of(&store));
    // In the playground, the mode and the sliders are no changes.
    let plain = store.playground().map(|own| {
        Playground::default()
            .in_scene(own.scene())
            .with_setup(own.setup)
            .scenario()
    });
    let first = plain.as_ref().unwrap_or(&story);
    let board = app.with(|run, _| Board::of(&store.scenario, run));
    let preset = Preset::of(&board.document);
    let system = preset.as_ref().map(|preset| &*preset.name);

    let is_searching = !query.trim().is_empty();
    let english = is_searching.then(|| in_english(|| groups(&store, &board, first)));
    let mut groups = groups(&store, &board, first);
    if let Some(english) = english {
        for (KnobGroup { name, lines }, english) in groups.iter_mut().zip(&english) {
            let mut english = english.lines.iter().map(KnobLine::texts);
            lines.retain(|line| {
                let english = english.next().unwrap_or_default();
                is_found(
                    &query,
                    &[line.texts(), english, vec![name, group_name(name)]].concat(),
                )
            });
        }
        groups.retain(|group| !group.lines.is_empty());
    }
    let is_preset = || {
        finds(&query, &[presets::NAME, msg!("preset")])
            || presets.iter().any(|it| finds(&query, &[&it.name]))
    };
    // In “Compare”, each row has the list of presets, and the runs have all seeds.
    let has_presets = !store.shows_survey && is_preset();
    let has_seed = !store.shows_survey && finds(&query, &[CHANCE, group_name(CHANCE), seed::NAME]);
    let has_verbs = !store.shows_survey
        && finds(
            &query,
            &[
                BREAK,
                group_name(BREAK),
                "Crash",
                tr!(context: "button", "Crash"),
            ],
        );
    let mut all = groups.iter().flat_map(|group| &group.lines);
    let usual = if all.any(|line| line.knob.is_told()) {
        0
    } else {
        OPEN_GROUPS
    };
    let group = |(place, KnobGroup { name, lines }): (usize, KnobGroup)| {
        let has = |is: fn(&KnobLine) -> bool| lines.iter().any(is);
        let is_changed = has(|line| line.is_changed);
        let is_open =
            is_searching || place < usual || is_changed || has(|line| line.knob.is_told());
        // Each line has a key. So one that comes or goes does not take the focus from another.
        html! { <Group key={name} {name} {is_open} {is_changed}>{ for lines.into_iter().map(|it| line(app, it, system)) }</Group> }
    };
    html! {
        <div class="settings">
            <input type="search" aria-label={tr!("Find a setting")} placeholder={tr!("Find a setting: timeout, acks…")} autocomplete="off" {oninput}/>
            <p class="lead" role="status">
                { if groups.is_empty() && !(has_presets || has_seed || has_verbs) { tr!("Not found here. Is it in the toolbar?") } else { lead(props.standing) } }
            </p>
            if has_presets { <Presets app={app.clone()} presets={presets.clone()}/> }
            // With another key, the groups begin anew: all are open during a search.
            for key in [u8::from(is_searching)] {
                <div {key}>
                    <>{ for groups.clone().into_iter().enumerate().map(group) }</>
                    if has_seed { <Group name={CHANCE} is_open={is_searching}><Seed app={app.clone()}/></Group> }
                    if has_verbs { <Group name={BREAK} is_open={is_searching}>{ verbs(app) }</Group> }
                </div>
            }
            if !store.shows_survey { <Branches app={app.clone()}/> }
        </div>
    }
}

/// Whether a search finds these texts, in English or in the page's language.
fn finds(query: &str, texts: &[&str]) -> bool {
    let both = texts.iter().flat_map(|text| [text, tr(text)]);
    is_found(query, &Vec::from_iter(both))
}
