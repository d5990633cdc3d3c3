//! A figure: caption, stage or diagram, and player. A page can have several, because no figure uses
//! global state.

use playground::Setup;
use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, AppProps, RenderGroup};
use crate::app::routing;
use crate::components::panels::activities::activities;
use crate::components::panels::lamps::lamps;
use crate::components::panels::offer::Offer;
use crate::components::player::transport;
use crate::components::results::paper::on_paper;
use crate::components::stage::announce::Announce;
use crate::components::stage::caption::caption;
use crate::components::stage::sight::use_sight;
use crate::components::stage::{Stage, text_alternative};
use crate::components::widgets::after_sliding::after_sliding;
use crate::components::widgets::per_tick::per_tick;
use crate::platform;
use app_logic::store::RunPicture;

/// The properties of a figure.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// Whether it is small. Then a story has no lamps.
    #[prop_or_default]
    pub is_small: bool,
}

/// Everything about one run that the visitor watches.
#[component]
pub fn Figure(props: &Props) -> Html {
    let app = &props.app;
    // Until the story of an address has loaded, the playground only stands in for it.
    let has_rates = app.store().is_playground()
        && (app.store().revision > 0 || routing::is_default_playground());
    // The figure of a story is about that story's promise alone.
    let has_lamps = !app.store().is_playground() && !props.is_small;
    let has_extras = app.store().tried_setup.is_some()
        || (app.store().playground()).is_some_and(|playground| {
            !playground.extras.is_empty() || !playground.actions.is_empty()
        });
    // The text around a figure with chosen controls says what it is about.
    let has_subject = app.store().is_playground() && app.store().selection.controls.is_none();
    // The full playground prints what is on the screen.
    let has_still = props.is_small || !app.store().is_playground();
    html! {
        <section class="figure" role={routing::section_role()} aria-label={tr!("The run")}>
            if app.store().picture == RunPicture::AllModes {
                <Late app={app.clone()} view={LateView::AllModes}/>
            } else {
                <div class={classes!("heading", (!app.store().is_playground()).then_some("of-story"))}>
                    if has_subject { <p class="subject">{ Setup::of(&app.store().scenario).subject() }</p> }
                    { per_tick(app, RenderGroup::Caption, caption) }
                    if has_lamps { { per_tick(app, RenderGroup::Caption, lamps) } }
                    if app.store().live_traffic().is_some() {
                        <Late app={app.clone()} view={LateView::TrafficOffer}/>
                    } else {
                        <Offer app={app.clone()}/>
                    }
                    if !props.is_small { { activities(app) } }
                </div>
                if app.store().picture == RunPicture::Stage {
                    <Stage app={app.clone()} group={RenderGroup::Stage}/>
                } else {
                    <DiagramInPlace app={app.clone()}/>
                }
            }
            if has_extras { <Late app={app.clone()} view={LateView::Extras}/> }
            { per_tick(app, RenderGroup::Player, transport) }
            if has_rates { <Late app={app.clone()} view={LateView::Measurer}/> }
            if has_still {
                { after_sliding(app, |app| html! { <Late {app} view={LateView::PrintedStill}/> }) }
            }
            if !platform::is_framed() {
                // A frame is printed with its height on the screen, so it has no room for the verdicts.
                { after_sliding(app, |app| per_tick(&app, RenderGroup::Promises, on_paper)) }
            }
            { after_sliding(app, |app| html! {
                <>
                    <Announce app={app.clone()} group={RenderGroup::ScreenReader}/>
                    if app.run().cached().needs_luck_check() { <Late {app} view={LateView::Luck}/> }
                </>
            }) }
        </section>
    }
}

/// The diagram in the stage's place and size. Screen readers still get the stage in words.
#[component]
fn DiagramInPlace(props: &AppProps) -> Html {
    let (app, area) = (&props.app, use_node_ref());
    use_sight(app, &area);
    html! {
        <div class="stage with-diagram" ref={area}>
            <Late app={app.clone()} view={LateView::Diagram}/>
            { text_alternative(app) }
        </div>
    }
}
