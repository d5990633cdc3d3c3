//! Keyboard navigation on the stage, the picture of the run.
//!
//! The stage is one Tab stop, its first button, and the arrow keys reach the others.

use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use crate::platform;

/// Moves the focus among the buttons of the stage in which a key is pressed. Returns `None` if it does not.
pub fn move_focus(event: &KeyboardEvent) -> Option<()> {
    if platform::is_shortcut(event) {
        return None;
    }
    let stage = platform::closest(event, ".scene")?;
    let (buttons, focused) = (
        stage.query_selector_all(".hit").ok()?,
        platform::focused_element(),
    );
    let button = |index| buttons.get(index).map(JsCast::unchecked_into::<Element>);
    let count = buttons.length();
    let index = (0..count).find(|index| button(*index) == focused)?;
    let step = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => 1,
        "ArrowLeft" | "ArrowUp" => count - 1,
        // The browser then moves back from the first button, and so leaves the stage at once.
        "Tab" if event.shift_key() => {
            platform::focus(button(0));
            return Some(());
        }
        _ => return None,
    };
    event.prevent_default();
    platform::focus(button((index + step) % count));
    Some(())
}
