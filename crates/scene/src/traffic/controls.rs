//! The interactive parts of live traffic: the icons, which open menus, and the buttons beside them.
//!
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.

use narration::Wording;
use replication::primitives::ids::Place;
use replication::run::Run;
use run_index::Moment;

use super::View;
use super::icons::pen_sizes;
use super::layout::Layout;
use super::scope::Scope;
use crate::index::SceneIndex;
use crate::shapes::geometry::Rect;
use crate::stage::buttons::{Button, crash_or_restart, cut_or_heal};
use crate::stage::people::describe_activity;
use crate::stage::replicas::aria_text::{describe_node, join_with_comma};

/// The controls on a picture of live traffic, from the top down.
pub struct Controls {
    /// Each client and replica, with the clickable area of its icon and its text for screen readers.
    pub icons: Vec<(Place, Rect, String)>,
    /// The buttons. A small picture has none, because the menus offer the same actions.
    pub buttons: Vec<Button>,
}

/// Returns the controls of the picture at the run's cursor.
pub fn controls(run: &dyn Run, index: &SceneIndex, view: View) -> Controls {
    let moment = &Moment::new(run, index);
    let layout = Layout::new(moment, Scope::new(moment, view.promise), view.size);
    let links = run.links();
    let (mut icons, mut buttons) = (Vec::new(), Vec::new());
    for (place, row) in layout.rows() {
        let (name, button_area) = (moment.place_name(place), layout.button_area(row));
        let spoken_text = match place {
            Place::Client(client) => {
                if let Some(area) = button_area {
                    let class = "button on-demand";
                    buttons.extend(Button::for_client(
                        &pen_sizes(),
                        (client, name),
                        area,
                        class,
                    ));
                }
                let activity = describe_activity(moment, &moment.clients()[usize::from(client.0)]);
                join_with_comma(name, &activity)
            }
            Place::Node(id) => {
                let node = &moment.nodes()[usize::from(id.0)];
                let is_cut = links.iter().any(|link| link.cut && link.from == place);
                let actions = [
                    crash_or_restart(id, name, node.up),
                    cut_or_heal(id, name, is_cut),
                ];
                // The area is a grid of 4 columns and 1 row. The two round buttons take the last two columns.
                for (column, (action, label)) in (2..).zip(actions) {
                    let centre = button_area.map(|area| area.cell(4, 1, column).centre());
                    buttons.extend(centre.map(|centre| Button::round(action, centre, label)));
                }
                let discarded_log_entries = 0;
                describe_node(moment, node, discarded_log_entries)
            }
        };
        // The clickable area has the whole height of the row, so that a finger can hit it.
        let area = Rect::new(layout.icon_column.x, row.y, layout.icon_column.w, row.h);
        icons.push((place, area, spoken_text));
    }
    Controls { icons, buttons }
}
