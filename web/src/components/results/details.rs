//! More results of the run: the verdicts on the promises, discarded writes, backups and measurements.

use yew::prelude::*;

use crate::app::context::{Part, Turning, use_turns};
use crate::components::results::discarded::discarded;
use crate::components::results::measured::Measured;
use crate::components::results::promises::Promises;
use crate::components::stage::backups::backups;
use crate::components::widgets::fold::Fold;

/// The lower half of the column beside the stage.
#[component]
pub fn Figures(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    html! {
        <>
            <Promises app={props.app.clone()} part={Part::Promises}/>
            { discarded(app) }
            { backups(app) }
            <Fold id="measured" name="Measured so far"><Measured app={props.app.clone()} part={Part::Measured}/></Fold>
        </>
    }
}
