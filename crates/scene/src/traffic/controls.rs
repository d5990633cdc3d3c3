//! What the visitor can act on: the icons, which open menus, and the buttons beside them.

use narration::Wording;
use replication::primitives::ids::Place;
use replication::run::Run;
use run_index::Moment;

use super::View;
use super::cast::Cast;
use super::icons::sizes;
use super::layout::Layout;
use crate::index::SceneIndex;
use crate::shapes::geometry::Rect;
use crate::stage::buttons::{Button, crash_or_restart, cut_or_heal};
use crate::stage::people::doing;
use crate::stage::replicas::spoken::{aria, with_comma};

/// The controls on a picture of live traffic, from the top down.
pub struct Controls {
    /// Each person and copy, with the area of its icon and what a screen reader says.
    pub icons: Vec<(Place, Rect, String)>,
    /// A small picture has none, because the menus offer the same.
    pub buttons: Vec<Button>,
}

/// The controls at the run's cursor, for a view of it.
pub fn controls(run: &dyn Run, index: &SceneIndex, view: View) -> Controls {
    let moment = &Moment::new(run, index);
    let layout = Layout::of(moment, Cast::of(moment, view.promise), view.size);
    let links = run.links();
    let (mut icons, mut buttons) = (Vec::new(), Vec::new());
    for (place, row) in layout.rows() {
        let (name, room) = (moment.place_name(place), layout.buttons(row));
        let words = match place {
            Place::Client(client) => {
                let both = room.map(|room| {
                    Button::of_person(&sizes(), (client, name), room, "button on-demand")
                });
                buttons.extend(both.into_iter().flatten());
                with_comma(
                    name,
                    &doing(moment, &moment.clients()[usize::from(client.0)]),
                )
            }
            Place::Node(id) => {
                let node = &moment.nodes()[usize::from(id.0)];
                let is_cut = links.iter().any(|link| link.cut && link.from == place);
                let presses = [
                    crash_or_restart(id, name, node.up),
                    cut_or_heal(id, name, is_cut),
                ];
                for (column, (press, words)) in presses.into_iter().enumerate() {
                    let at = room.map(|room| room.cell(4, 1, 2 + column).centre());
                    buttons.extend(at.map(|at| Button::round(press, at, words)));
                }
                aria(moment, node, 0)
            }
        };
        // A finger gets the whole height of the row.
        let area = Rect::new(layout.icons.x, row.y, layout.icons.w, row.h);
        icons.push((place, area, words));
    }
    Controls { icons, buttons }
}
