//! A figure: caption, stage or diagram, and player. A page can have several, because no figure uses
//! global state.

use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps, Part};
use crate::app::late::{Late, LateView};
use crate::app::store::RunPicture;
use crate::components::player::transport;
use crate::components::stage::Stage;
use crate::components::stage::caption::caption;
use crate::components::stage::sight::use_sight;
use crate::components::widgets::in_turn::in_turn;
use crate::platform;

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
    // The figure of a story is about that story's promise alone.
    let has_lamps = !props.is_small || app.store().is_playground();
    html! {
        <section class="figure" aria-label={tr!("The run")}>
            <div class={classes!("heading", (!app.store().is_playground()).then_some("of-story"))}>
                { in_turn(app, Part::Said, caption) }
                if has_lamps { <Late app={app.clone()} view={LateView::Lamps}/> }
                <Late app={app.clone()} view={LateView::Offer}/>
            </div>
            if app.store().picture == RunPicture::Stage {
                <Stage app={app.clone()} part={Part::Stage}/>
            } else {
                <Late app={app.clone()} view={LateView::DiagramInPlace}/>
            }
            { in_turn(app, Part::Player, transport) }
            if !platform::is_framed() {
                // A frame is printed with its height on the screen, so it has no room for the verdicts.
                <Late app={app.clone()} view={LateView::Promises}/>
            }
            <Late app={app.clone()} view={LateView::Announce}/>
        </section>
    }
}

/// The diagram in the stage's place and size. Screen readers still get the stage in words.
#[component]
pub fn DiagramInPlace(props: &AppProps) -> Html {
    let (app, area) = (&props.app, use_node_ref());
    use_sight(app, &area);
    html! {
        <div class="stage with-diagram" ref={area}>
            <Late app={app.clone()} view={LateView::Diagram}/>
            <Late app={app.clone()} view={LateView::TextAlternative}/>
        </div>
    }
}
