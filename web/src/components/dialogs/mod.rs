//! Dialogs, context menus and popovers, and the forms inside them.

pub mod actions;
mod figure_choice;
pub mod help;
pub mod menu;
mod modal;
pub mod requests;
mod saving;
mod scorm;
pub mod share;
pub mod terms;
