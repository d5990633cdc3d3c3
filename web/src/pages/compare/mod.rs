//! Two runs side by side, with one cursor and one difference. With the same seed, both have the same random delays.
//!
//! The left run uses the app's main [`AppContext`]. The right one has its own context, and the left player moves the right one's
//! cursor (playback position), so that the clients in both are at the same step.
//! The *lecture* view is a full-window view for a projector. `per_tick` renders a view again periodically during playback.

mod choose;
mod results;
mod standing;

use std::rc::Rc;

use app_logic::searches::offers::{Candidate, CandidateGroup, second_run_candidates};
use app_logic::store::{Branches, Comparison, Intent, SecondRun};
use replication::fixes;
use replication::scenario::Scenario;
use text::language::tr_title;
use text::{msg, tr};
use web_sys::Element;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps, RenderGroup, use_app};
use crate::app::player::initial_state;
use crate::app::routing;
use crate::components::dialogs::terms::Prose;
use crate::components::player::lecture::lecture as lecture_bar;
use crate::components::player::notices::notices;
use crate::components::player::transport;
use crate::components::results::printed_still::PrintedStill;
use crate::components::stage::Stage;
use crate::components::stage::announce::Announce;
use crate::components::stage::caption::{language_of, pause_on_term_click};
use crate::components::widgets::per_tick::per_tick;
use crate::platform;
use choose::SecondRunPicker;
use results::{Results, use_outcomes};
use standing::RunHeader;

const TITLE: &str = msg!("Two runs side by side");

/// The page: first the list of runs to compare with, and then both runs.
#[component]
pub fn Compare(props: &AppProps) -> Html {
    let app = &props.app;
    use_effect_with((), |()| platform::jump_to_element("compare"));
    let offers = {
        let store = app.store();
        let branches = store.branches.all().iter();
        let branches = Vec::from_iter(branches.map(|branch| (branch.id, branch.name.clone())));
        let key = (store.generation, branches);
        let app = app.clone();
        use_memo(key, move |_| {
            app.with_run(|run, _| second_run_candidates(&app.store(), run))
        })
    };
    let head = html! {
        <div class="compare-head">
            <h2>{ tr(TITLE) }</h2>
            // An embedded figure that begins with two runs has no such button, because nothing would lead here again.
            if !routing::is_embedded() || app.store().branches.parent().is_some() {
                <button type="button" onclick={app.callback(|app| app.dispatch(Intent::Compare(None)))}>{ tr!("Back to the run") }</button>
            }
        </div>
    };
    let title = tr_title(&app.store().scenario.title).to_owned();
    let lecture = is_lecture(app);
    html! {
        <main class={classes!("compare", lecture.then_some("lecture"))} id="compare" tabindex="-1" data-figure="" data-run-title={title} aria-label={tr!(context: "page of the site", "Compare")}>
            if lecture {
                { per_tick(app, RenderGroup::Player, lecture_bar) }
                <h2 class="unseen">{ tr(TITLE) }</h2>
            } else {
                { head }
            }
            if let Some(Comparison::With(second_run)) = app.store().comparison.clone() {
                <RunPair key={second_run.key()} app={app.clone()} {offers} second_run={second_run.clone()}/>
            } else {
                <SecondRunPicker app={app.clone()} {offers}/>
            }
        </main>
    }
}

/// Whether the runs are shown in the full-window lecture view. An embedded figure has none, because it has no window to fill.
fn is_lecture(app: &AppContext) -> bool {
    app.store().is_lecture && !app.is_choosing_second_run() && !routing::is_embedded()
}

#[derive(PartialEq, Properties)]
struct RunPairProps {
    app: AppContext,
    second_run: SecondRun,
    /// The other runs that the user can choose as the second one.
    offers: Rc<Vec<CandidateGroup>>,
}

/// Both runs, their shared player, and their results.
#[component]
fn RunPair(props: &RunPairProps) -> Html {
    let (app, second_run) = (props.app.read_only(), &props.second_run);
    let second = {
        let second_run = second_run.clone();
        let story_text = "";
        use_app(move || initial_state(second_run.scenario, second_run.seed, story_text))
            .as_second_of(&app)
    };
    {
        let (player, second) = (app.player().clone(), second.player().clone());
        let captions = app.store().captions.clone();
        use_effect_with((), move |()| {
            second.run().cached_mut().set_captions(&captions);
            player.set_second(Some(second));
            move || player.set_second(None)
        });
    }
    let outcomes = use_outcomes(&app, &second);
    {
        // Long runs are simulated in the background. `use_outcomes` renders this again as they progress.
        let player = app.player().clone();
        use_effect(move || player.align_runs());
    }
    let lecture = is_lecture(&app);
    let has_ended = app.run().end_reason().is_some();
    let results = use_node_ref();
    {
        let results = results.clone();
        use_effect_with(lecture && has_ended, move |is_revealed| {
            if *is_revealed && let Some(results) = results.cast::<Element>() {
                platform::scroll_into_view(&results);
            }
        });
    }
    let left_setting = use_memo(app.run().generation, |_| {
        differing_setting_name(&app.store().scenario, second_run)
    });
    // Next to "semi-sync", the name "async" says more than the name of the run.
    let branch_name = || app.store().branches.current().name.clone();
    let name = (*left_setting).clone().unwrap_or_else(branch_name);
    html! {
        <>
            <div class="pair" onclick={pause_on_term_click(&app)}>
                <section class="side" aria-label={tr!("First run")}>
                    { left_menu(&app, left_setting.as_deref()) }
                    <RunHeader app={app.clone()} second={second.clone()} side=0/>
                    { per_tick(&app, RenderGroup::Caption, run_caption) }
                    <Stage app={app.clone()} group={RenderGroup::Stage}/>
                    if routing::is_embedded() { <PrintedStill app={app.clone()} group={RenderGroup::Player}/> }
                </section>
                <section class="side" aria-label={tr!("Second run")}>
                    { right_menu(&app, second_run, &props.offers) }
                    <RunHeader app={app.clone()} second={second.clone()} side=1/>
                    { per_tick(&second, RenderGroup::Caption, run_caption) }
                    <Stage app={second.clone()} group={RenderGroup::Stage}/>
                    if routing::is_embedded() { <PrintedStill app={second.clone()} group={RenderGroup::Player}/> }
                </section>
            </div>
            <div class="player">
                { per_tick(&app, RenderGroup::Player, transport) }
                { per_tick(&app, RenderGroup::Player, notices) }
                <Announce app={app.clone()} group={RenderGroup::ScreenReader}/>
            </div>
            // In a lecture, the results only appear at the end.
            if !lecture || has_ended {
                <div class="ending" ref={results}>
                    <Results app={app.clone()} {outcomes} left={name} right={second_run.name.clone()}/>
                </div>
            }
            if !lecture {
                <div class="compare-foot">
                    <button type="button" onclick={app.callback(AppContext::continue_in_second_run)}>{ tr!("Go on with “{run}”", run = second_run.name) }</button>
                </div>
            }
        </>
    }
}

fn run_caption(app: &AppContext) -> Html {
    let caption = app
        .with_highlighted(|run, index, violation| narration::state_caption(run, index, violation));
    let text_language = language_of(app, &caption.text);
    let headline = AttrValue::from(caption.headline);
    html! {
        <p class="says">
            <strong lang={language_of(app, &headline)}><Prose text={headline.clone()}/></strong>{ " " }<span lang={text_language}><Prose text={caption.text} after={headline}/></span>
        </p>
    }
}

/// The menu that selects the left run among the branches of the undo tree. `setting` is the value of the setting that differs.
fn left_menu(app: &AppContext, setting: Option<&str>) -> Html {
    let branches = &app.store().branches;
    let (rows, current) = (branches.all(), branches.current().id);
    let is_alone = rows.len() == 1;
    let onchange = {
        let app = app.clone();
        Callback::from(move |event: Event| {
            if let Some(id) = platform::event_value(&event) {
                app.go_to_branch(id);
            }
        })
    };
    html! {
        <label class="field">
            <span>{ tr!(context: "the first of two runs", "First") }</span>
            <select class="left" {onchange}>
                for row in rows {
                    <option key={row.id} value={row.id.to_string()} selected={row.id == current}>
                        { match setting {
                            Some(setting) if row.id == current && is_alone => setting.to_owned(),
                            Some(setting) if row.id == current => tr!("{setting} ({run})", run = row.name),
                            _ => row.name.clone(),
                        } }
                    </option>
                }
            </select>
        </label>
    }
}

/// The menu that selects the right run. An option's value is its index among all groups.
fn right_menu(app: &AppContext, second_run: &SecondRun, groups: &Rc<Vec<CandidateGroup>>) -> Html {
    let onchange = {
        let (app, groups) = (app.clone(), groups.clone());
        Callback::from(move |event: Event| {
            let index: Option<usize> = platform::event_value(&event);
            let mut all = groups.iter().flat_map(|group| &group.candidates);
            if let Some(offered) = index.and_then(|index| all.nth(index)) {
                start_comparison(&app, offered);
            }
        })
    };
    let mut index = 0;
    let mut is_listed = false;
    let groups = groups.iter().map(|group| {
        let options = group.candidates.iter().map(|offered| {
            let is_selected = !is_listed && second_run.name == *offered.name();
            is_listed |= is_selected;
            let value = index.to_string();
            index += 1;
            html! { <option {value} selected={is_selected}>{ offered.name() }</option> }
        });
        let options: Vec<Html> = options.collect();
        html! { <optgroup label={group.name.clone()}>{ for options }</optgroup> }
    });
    let groups: Vec<Html> = groups.collect();
    html! {
        <label class="field">
            <span>{ tr!(context: "the second of two runs", "Second") }</span>
            <select class="right" {onchange}>
                if !is_listed { <option value="" selected=true>{ second_run.name.clone() }</option> }
                { for groups }
            </select>
        </label>
    }
}

fn start_comparison(app: &AppContext, offered: &Candidate) {
    match offered {
        Candidate::Branch(id, _) => app.compare_with_branch(*id),
        Candidate::Change(fix) => app.compare_with_change(fix),
    }
}

/// Names the first run's value of the one setting in which it differs from the second, if that is a variant of it.
pub fn differing_setting_name(first: &Scenario, second: &SecondRun) -> Option<String> {
    let is_original =
        [Branches::ORIGINAL_NAME, tr(Branches::ORIGINAL_NAME)].contains(&&*second.name);
    if is_original || second.branch.is_some() {
        return None;
    }
    fixes::variant_to(&second.scenario, first).map(|fix| fix.name)
}
