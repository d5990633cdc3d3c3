//! The Yew components and view functions of the app. Most take an `AppContext`, render its state, and call its methods.

pub mod all_modes;
pub mod designs;
pub mod diagram;
pub mod dialogs;
pub mod figure;
pub mod figure_head;
pub mod host;
pub mod inspector;
pub mod knobs;
pub mod often;
pub mod panels;
pub mod player;
pub mod results;
pub mod sidebar;
pub mod stage;
pub mod title;
pub mod translator;
pub mod widgets;
