//! Moves the few copies of a small board apart. Messages wait on the wires here, so those have to be long.

use crate::layout::{Layout, Stand};
use crate::picture::geometry::{Point, Rect};

/// A stage that is not upright has long enough wires if it is wider than this.
const NARROW_MAX: f64 = 800.0;
/// How far above and below their leader two followers stand at most.
const RISE_MAX: f64 = 112.0;

/// The layout of a board, from that of a run. It is the same, unless both the stage and the cast are small.
pub fn spread(mut layout: Layout) -> Layout {
    let (cast, m, stage) = (layout.cast, layout.metrics, layout.stage);
    let is_plain = cast.regions <= 1
        && cast.extras == 0
        && !cast.is_chain
        && !cast.is_leaderless
        && cast.clients <= 2;
    let is_upright = stage.w < 1.25 * stage.h;
    if !is_plain || !is_upright && stage.w > NARROW_MAX {
        return layout;
    }
    // On an upright stage, the first person is above the copies, and the second one below.
    let seat = |place: usize| {
        layout
            .people
            .get(place)
            .filter(|_| is_upright)
            .map(|it| it.screen.joined(it.body))
    };
    let top = seat(0).map_or(0.0, Rect::bottom);
    let bottom = seat(1).map_or(stage.h, |it| it.y);
    let (Rect { w, h, .. }, count) = (layout.nodes[0].body, layout.nodes.len());
    let named_below = |x: f64, y: f64, room: f64| {
        let body = Rect::around(Point::new(x, y), w, h);
        Stand {
            body,
            notes: Rect::new(x - 0.5 * room, body.bottom(), room, bottom - body.bottom()),
            is_beside: false,
            marks: Rect::default(),
            wait: Rect::new(x - 0.5 * room, body.y - 2.0 * m.gap, room, 0.0),
        }
    };
    let level = layout.nodes[0].body.centre().y;
    match count {
        2 => {
            let room = w + 3.0 * m.gap;
            layout.nodes[1] = named_below(stage.w - 0.5 * room, level, room);
        }
        3 => {
            let free = (level - top).min(bottom - level) - 0.5 * h - 2.2 * m.line;
            for (stand, side) in layout.nodes[1..].iter_mut().zip([-1.0, 1.0]) {
                let by = level + side * free.min(RISE_MAX) - stand.body.centre().y;
                if stand.is_beside && by * side > 0.0 {
                    stand.body.y += by;
                    stand.notes.y += by;
                }
            }
        }
        _ => {}
    }
    layout
}
