//! The controls that are always in sight: the playground's modes and sliders, or the settings that a story is about.

use controls::clicks::Click;
use controls::store::Intent;
use playground::{Mode, Parameter, PlaygroundScene, Setup, Situation, Summary, scene_name};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::late::{Late, LateView};
use crate::components::widgets::after_sliding::after_sliding;
use crate::platform;
use controls::store::{PanelTab, RunPicture};

/// The properties of the toolbar.
#[derive(Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// Whether it leads to all other settings. In a figure it does not.
    pub has_more: bool,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.has_same_state(&other.app)
    }
}

/// The toolbar.
#[component]
pub fn Toolbar(props: &Props) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let is_open = store.panel == Some(PanelTab::Settings);
    let onclick = app
        .callback(move |app: &AppContext| app.show_panel((!is_open).then_some(PanelTab::Settings)));
    html! {
        <section class="toolbar" aria-label={tr!("Main settings")}>
            if let Some(playground) = store.playground() {
                <Modes app={app.clone()}/>
                { dials(app, Setup::of(&store.scenario)) }
                { after_sliding(app, |app| what_if(&app)) }
                if !playground.extras.is_empty() || !playground.actions.is_empty() {
                    <Late app={app.clone()} view={LateView::Extras}/>
                }
            } else if !store.scenario.knobs.is_empty() || !props.has_more {
                <div class="story-knobs"><Late app={app.clone()} view={LateView::ToldKnobs}/></div>
            }
            if props.has_more {
                <button type="button" class="more-settings" aria-expanded={if is_open { "true" } else { "false" }} {onclick}>{ tr!("More settings") }</button>
            }
        </section>
    }
}

/// The modes, each with its result over many seeds.
#[component]
fn Modes(props: &AppProps) -> Html {
    let (app, chosen) = (&props.app, Setup::of(&props.app.store().scenario).mode);
    let store = app.store();
    let playground = store
        .playground()
        .filter(|_| !app.is_exam && store.picture != RunPicture::AllModes);
    let button = |mode: Mode| {
        let summary = playground.and_then(|playground| store.rates.summary(playground, mode));
        html! {
            <label>
                <input type="radio" name="mode" checked={mode == chosen} title={summary.as_ref().map(Summary::description)} onclick={app.callback(move |app| app.click(Click::Mode(mode)))}/>
                <span>
                    { mode.name() }
                    if let Some(Summary { tone, sign, words, wait, .. }) = &summary {
                        <small class={*tone} aria-hidden="true"><b>{ format!("{sign} {words}") }</b>{ " " }if let Some(time) = wait { <i>if store.live().is_some() { <u>{ tr!("a write:") }{ " " }</u> }{ time }</i> }</small>
                    }
                </span>
            </label>
        }
    };
    html! { <div class="modes" role="radiogroup" aria-label={tr!(context: "of replication", "Mode")}>{ for Mode::ALL.map(button) }</div> }
}

fn dials(app: &AppContext, setup: Setup) -> Html {
    let slider = |parameter: Parameter| {
        let [first, now, last] = setup.slider_range(parameter).map(|place| place.to_string());
        let app = app.clone();
        let oninput = Callback::from(move |event: InputEvent| {
            if let Some(place) = platform::changed(&event) {
                app.click(Click::Slide(parameter, place));
            }
        });
        html! {
            <label class="dial" title={parameter.meaning()}>
                <span>{ parameter.name() }</span>
                <b aria-hidden="true">{ setup.written(parameter) }</b>
                <input type="range" min={first} max={last} value={now} aria-valuetext={setup.written(parameter)} {oninput}/>
            </label>
        }
    };
    html! { <div class="dials">{ for Parameter::ALL.map(slider) }</div> }
}

/// The situations: buttons where there is room, and else a menu.
fn what_if(app: &AppContext) -> Html {
    let is_table = app.store().picture == RunPicture::AllModes;
    let chosen = app
        .store()
        .playground()
        .filter(|_| !is_table)
        .map(|playground| playground.scene());
    let play = |app: &AppContext, scene| {
        app.click(Click::Scene(scene, Setup::of(&app.store().scenario).mode))
    };
    let onchange = {
        let app = app.clone();
        Callback::from(
            move |event: Event| match platform::changed::<usize>(&event) {
                Some(place) => play(&app, PlaygroundScene::NAMED[place].1),
                None => app.dispatch(Intent::Picture(RunPicture::AllModes)),
            },
        )
    };
    let is_live = chosen == Some(PlaygroundScene::Live);
    let situations = Situation::ALL.map(Situation::scene);
    let of_lamp = chosen.filter(|scene| !situations.contains(scene) && !is_live);
    html! {
        <>
        <button type="button" class="to-live" aria-pressed={is_live.to_string()} onclick={app.callback(move |app| play(app, PlaygroundScene::Live))}>{ scene_name(PlaygroundScene::Live) }</button>
        <div class="what-if" role="group" aria-labelledby="what-if">
            <b id="what-if">{ tr!("What if") }</b>
            for scene in situations.into_iter().chain(of_lamp) {
                <button type="button" aria-pressed={(chosen == Some(scene)).to_string()} onclick={app.callback(move |app| play(app, scene))}>{ scene_name(scene) }</button>
            }
            <select aria-labelledby="what-if" {onchange}>
                if is_live { <option disabled=true selected=true>{ tr!("What if") }</option> }
                for scene in situations.into_iter().chain(of_lamp) {
                    <option key={scene.id()} value={(scene as usize).to_string()} selected={chosen == Some(scene)}>{ scene_name(scene) }</option>
                }
                <option value="" selected={is_table}>{ tr!("All modes") }</option>
            </select>
        </div>
        </>
    }
}
