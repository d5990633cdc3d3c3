//! The controls that are always in sight: the playground's modes and sliders, or the settings that a story is about.

use controls::knobs::change_name;
use controls::playground::{self, Mode, Parameter, ReadVerdict, Setup};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::late::{Late, LateView};
use crate::app::store::PanelTab;
use crate::components::widgets::after_sliding::after_sliding;
use crate::platform;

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
        self.app.is_of_same_intent(&other.app)
    }
}

/// The toolbar.
#[component]
pub fn Toolbar(props: &Props) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let (is_playground, is_open) = (
        store.is_playground(),
        store.panel == Some(PanelTab::Settings),
    );
    let onclick =
        app.does(move |app: &AppContext| app.show_panel((!is_open).then_some(PanelTab::Settings)));
    html! {
        <section class="toolbar" aria-label={tr!("Main settings")}>
            if is_playground {
                { modes(app, Setup::of(&store.scenario).mode) }
                { dials(app, Setup::of(&store.scenario)) }
                { after_sliding(app, |app| html! { <Extras {app}/> }) }
            } else if !store.scenario.knobs.is_empty() {
                <div class="story-knobs"><Late app={app.clone()} view={LateView::ToldKnobs}/></div>
            }
            if props.has_more {
                <button type="button" class="more-settings" aria-expanded={if is_open { "true" } else { "false" }} {onclick}>{ tr!("More settings") }</button>
            }
        </section>
    }
}

/// The modes. One that has been played shows its time and its verdict.
fn modes(app: &AppContext, chosen: Mode) -> Html {
    let button = |mode: Mode| {
        let result = app.store().modes.of(mode).filter(|_| !app.is_exam);
        let tone = result.map(|result| match result.verdict {
            ReadVerdict::Safe => "t-ok",
            ReadVerdict::Lucky => "t-warn",
            ReadVerdict::Wrong | ReadVerdict::Failed => "t-bad",
        });
        html! {
            <label>
                <input type="radio" name="mode" checked={mode == chosen} title={result.map(|result| result.sentence())} onchange={app.does(move |app| app.switch_mode(mode))}/>
                <span>
                    { mode.name() }
                    if let Some(result) = result { <small class={tone} aria-hidden="true">{ result.written() }</small> }
                </span>
            </label>
        }
    };
    html! { <div class="modes" role="radiogroup" aria-label={tr!(context: "of replication", "Mode")}>{ for Mode::ALL.map(button) }</div> }
}

fn dials(app: &AppContext, setup: Setup) -> Html {
    let slider = |dial: Parameter| {
        let [first, now, last] = setup.places(dial).map(|place| place.to_string());
        let app = app.clone();
        let oninput = Callback::from(move |event: InputEvent| {
            if let Some(place) = platform::changed(&event) {
                app.turn(dial, place);
            }
        });
        html! {
            <label class="dial" title={dial.meaning()}>
                <span>{ dial.name() }</span>
                <b aria-hidden="true">{ setup.written(dial) }</b>
                <input type="range" min={first} max={last} value={now} aria-valuetext={setup.written(dial)} {oninput}/>
            </label>
        }
    };
    html! { <div class="dials">{ for Parameter::ALL.map(slider) }</div> }
}

/// A button that names the settings that no mode and no slider shows, such as a fix, and takes them back.
#[component]
fn Extras(props: &AppProps) -> Html {
    let (app, round) = (&props.app, &props.app.store().scenario);
    let Some(plain) = playground::without_extras(round) else {
        return Html::default();
    };
    let words = change_name(&plain, round, (0, 0));
    let onclick = {
        let app = app.clone();
        Callback::from(move |event: MouseEvent| {
            // This button disappears, so the player gets the focus.
            platform::focus_on_player(platform::around(&event, "[data-figure]"));
            app.take_back(plain.clone());
        })
    };
    html! {
        <button type="button" class="extras" aria-label={tr!("Take back: {change}", change = words)} title={tr!("Take back: {change}", change = words)} {onclick}>
            <span>{ words }</span>{ "✕" }
        </button>
    }
}
