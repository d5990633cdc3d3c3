//! The caveat on verdicts whose preset does not count as measured.

use std::sync::Arc;

use replication::fixes::RealSystem;
use replication::scenario::Scenario;
use yew::prelude::*;

/// The paragraph, or nothing. It is remembered, because recognising a preset takes too long for each frame.
#[hook]
pub fn use_caveat(scenario: Arc<Scenario>) -> Html {
    let caveat = use_memo(scenario, |scenario| RealSystem::caveat(scenario));
    paragraph(Option::as_deref(&caveat))
}

/// The paragraph for a caveat that is known already.
pub fn paragraph(caveat: Option<&str>) -> Html {
    html! { if let Some(caveat) = caveat { <p class="unchecked">{ caveat.to_owned() }</p> } }
}
