//! Small reusable controls and rendering helpers.

pub mod copy_field;
pub mod derived;
pub mod per_tick;
pub mod slider;
pub mod text_file;

use yew::{Callback, UseStateHandle};

/// An event handler that flips a boolean state.
pub fn toggle<E>(state: &UseStateHandle<bool>) -> Callback<E> {
    let state = state.clone();
    Callback::from(move |_| state.set(!*state))
}
