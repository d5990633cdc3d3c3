//! Lets Yew keep the store. Its fields and actions are in [`controls::store`].

use std::ops::Deref;
use std::rc::Rc;

pub use controls::store::{Beside, Intent, Open, PageState, PanelTab, Rival, RunPicture, Stopped};
use yew::Reducible;

/// A store that Yew draws components from.
pub struct SharedState(pub PageState);

impl Deref for SharedState {
    type Target = PageState;

    fn deref(&self) -> &PageState {
        &self.0
    }
}

impl Reducible for SharedState {
    type Action = Intent;

    fn reduce(self: Rc<Self>, action: Intent) -> Rc<Self> {
        Rc::new(SharedState(self.after(action)))
    }
}
