//! The caveat that accompanies verdicts about a preset that has not been checked against its real system.
//!
//! A *preset* is a set of settings that models a real database.

use std::sync::Arc;

use replication::fixes::RealSystem;
use replication::scenario::Scenario;
use yew::prelude::*;

/// The scenario's caveat as a paragraph, if it has one. It is memoised, because recognising a preset is too slow for each frame.
#[hook]
pub fn use_caveat(scenario: Arc<Scenario>) -> Html {
    let caveat = use_memo(scenario, |scenario| RealSystem::caveat(scenario));
    paragraph(Option::as_deref(&caveat))
}

/// The paragraph for a caveat that is known already.
pub fn paragraph(caveat: Option<&str>) -> Html {
    html! { if let Some(caveat) = caveat { <p class="unchecked">{ caveat.to_owned() }</p> } }
}
