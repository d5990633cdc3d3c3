//! The main view of one run: its caption, the stage (the animated picture) or the diagram, and the player's controls.
//!
//! The run is a story (a hand-written scenario) or the playground's. A page can have several figures, as none uses global state.
//! `Late` renders a view whose code is loaded on demand. `per_tick` renders a view again periodically during playback.

use playground::Setup;
use text::tr;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, AppProps, RenderGroup};
use crate::app::routing;
use crate::components::panels::activities::activities;
use crate::components::panels::offer::Offer;
use crate::components::player::transport;
use crate::components::stage::announce::Announce;
use crate::components::stage::caption::caption;
use crate::components::stage::sight::use_picture_size;
use crate::components::stage::{Stage, text_alternative};
use crate::components::widgets::per_tick::per_tick;
use crate::platform;
use app_logic::store::RunPicture;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub app: AppContext,
    /// Whether the figure is compact. A story then has no lamps (the indicators of its consistency guarantees).
    #[prop_or_default]
    pub is_small: bool,
}

/// Everything about one run that the user watches.
#[component]
pub fn Figure(props: &Props) -> Html {
    let (app, store) = (&props.app, props.app.store());
    // Violation rates are measured only for the playground. The app also starts with it (at revision 0) while a story loads.
    let has_rates =
        store.is_playground() && (store.revision > 0 || routing::is_default_playground());
    // The playground has cards instead of lamps. A compact figure is only about the one guarantee that its story shows.
    let has_lamps = !store.is_playground() && !props.is_small;
    // Whether the user has added something to the playground, such as a suggested fix or a crash.
    let has_extras = store.tried_setup.is_some()
        || store.playground().is_some_and(|playground| {
            !playground.extras.is_empty() || !playground.actions.is_empty()
        });
    // The subject is a line that says what the playground shows. If an author has embedded it with chosen controls, their page does.
    let has_subject = store.is_playground() && store.selection.controls.is_none();
    // The full playground prints what is on the screen. Other figures print a still picture.
    let prints_still = props.is_small || !store.is_playground();
    html! {
        <section class={classes!("figure", has_extras.then_some("with-extras"))} role={routing::section_role()} aria-label={tr!("The run")}>
            if app.store().picture == RunPicture::AllModes {
                <Late app={app.clone()} view={LateView::AllModes}/>
            } else {
                <div class={classes!("heading", (!app.store().is_playground()).then_some("of-story"))}>
                    if has_subject { <p class="subject">{ Setup::from_scenario(&app.store().scenario).subject() }</p> }
                    { per_tick(app, RenderGroup::Caption, caption) }
                    if has_lamps { <Late app={app.clone()} view={LateView::Lamps}/> }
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
            if prints_still {
                <Late app={app.clone()} view={LateView::PrintedStill}/>
            }
            if !platform::is_framed() {
                // A frame is printed with its height on the screen, so it has no room for the verdicts.
                <Late app={app.clone()} view={LateView::PrintedVerdicts}/>
            }
            <Announce app={app.clone()} group={RenderGroup::ScreenReader}/>
            if app.run().cached().needs_luck_check() { <Late app={app.clone()} view={LateView::Luck}/> }
        </section>
    }
}

/// The diagram, in the stage's position and size. Screen readers still get the description of the stage.
#[component]
fn DiagramInPlace(props: &AppProps) -> Html {
    let (app, container) = (&props.app, use_node_ref());
    use_picture_size(app, &container);
    html! {
        <div class="stage with-diagram" ref={container}>
            <Late app={app.clone()} view={LateView::Diagram}/>
            { text_alternative(app) }
        </div>
    }
}
