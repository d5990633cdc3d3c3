//! The positions of the rows and the icons. They depend only on the cast and the size, and so does the scale of time.
//!
//! Alice's row is above the copies, and those of Bob and Carol are below them. So no arrow crosses Alice's row or Carol's,
//! the red label has free strips at the edges, and a split of the network is one line.

use replication::primitives::ids::{ClientId, KeyId, NodeId, Place};
use run_index::Moment;

use super::cast::{ALICE, Cast};
use super::legend;
use crate::shapes::geometry::{Point, Rect};
use crate::stage::layout::TARGET;

/// The size of small type, and that of the other type in a picture with room.
pub(super) const TYPE: f64 = 12.0;
const LARGE_TYPE: f64 = 14.0;
/// The height of a line of small type.
pub(super) const LINE: f64 = 14.0;
/// The smallest size that is laid out.
const LEAST: (f64, f64) = (240.0, 180.0);
/// Below this width, names are short.
const NARROW_W: f64 = 620.0;
/// From this width on, there is room for buttons beside the flights.
const WIDE_W: f64 = 900.0;
/// The span of time in a picture of any size, in microseconds. So the cards know what is in sight.
pub const SPAN_US: u64 = 2_000_000;
/// The least and the most height of a person's row, and its share of a copy's.
const PERSON_H: (f64, f64) = (26.0, 76.0);
const PERSON_SHARE: f64 = 0.66;
/// The least height at which a copy's row has its name and its values.
const COPY_H_LEGIBLE: f64 = 18.0;
/// The most height of a copy's row.
const COPY_H_MAX: f64 = 132.0;
/// If the legend would leave less than this for a copy's row, there is none.
const COPY_H_WITH_LEGEND: f64 = 19.0;
/// From this height of a row on, a copy's two values stand one above the other.
const STACKED_H: f64 = 44.0;
/// From this height of a row on, a narrow picture has the names at the icons, and leaves their column to the past.
const NAMED_ICON_H: f64 = 36.0;
/// From this height of a row on, a wide picture has large type.
const LARGE_TYPE_H: f64 = 34.0;
/// The room between the bands of two keys.
const BAND_GAP: f64 = 2.0;
/// With more copies than this, less is drawn.
const DETAILED_MAX: usize = 7;
/// The room for the buttons of a row.
const BUTTONS_W: f64 = 104.0;

/// The positions in a picture of live traffic.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The width and the height.
    pub size: (f64, f64),
    /// The window in which the past is seen. Its right edge is "now".
    pub past: Rect,
    /// The scale of time.
    pub px_per_us: f64,
    /// The area of the copies' rows, from edge to edge.
    pub(super) copies: Rect,
    /// The height of a copy's row, and that of a person's.
    pub(super) copy_h: f64,
    pub(super) person_h: f64,
    /// The column of the icons.
    pub(super) icons: Rect,
    /// How far to the right the flights may go.
    pub(super) flights_right: f64,
    /// The area of the legend. It may have no height.
    pub(super) legend: Rect,
    pub(super) is_narrow: bool,
    /// Whether the names stand at the icons, and not in a column on the left.
    pub(super) has_named_icons: bool,
    /// The size of the type that says what happens, and the height of the strip for the red label.
    pub(super) type_size: f64,
    pub(super) label_h: f64,
    /// The middle of each person's row, by client.
    people: [Option<f64>; 3],
    replicas: usize,
    keys: u8,
}

/// The height of the strip for the red label, in a picture of this width.
fn label_h(width: f64) -> f64 {
    if width < NARROW_W { 22.0 } else { 26.0 }
}

/// The room for that strip: above Alice, and below Carol.
fn strips_h(width: f64, people: usize) -> f64 {
    label_h(width) * people.clamp(1, 2) as f64 + 2.0
}

/// The least height at which each row has its name and its values.
pub(super) fn legible_height(moment: &Moment<'_>, cast: Cast, width: f64) -> f64 {
    let people = cast.people().count();
    let rows_h = PERSON_H.0 * people as f64 + COPY_H_LEGIBLE * f64::from(moment.structure.nodes);
    LEAST.1.max(strips_h(width, people) + rows_h)
}

impl Layout {
    pub(super) fn of(moment: &Moment<'_>, cast: Cast, (width, height): (f64, f64)) -> Layout {
        let size = (width.max(LEAST.0), height.max(LEAST.1));
        let is_narrow = size.0 < NARROW_W;
        let label_h = label_h(width);
        let (people, replicas) = (cast.people().count(), usize::from(moment.structure.nodes));
        let strips_h = strips_h(width, people);
        let heights = |legend_h: f64| {
            let room = size.1 - strips_h - legend_h;
            let even = room / (PERSON_SHARE * people as f64 + replicas as f64);
            let person_h = (PERSON_SHARE * even).max(PERSON_H.0).min(PERSON_H.1);
            let copy_h = (room - person_h * people as f64) / replicas as f64;
            (person_h, copy_h.clamp(1.0, COPY_H_MAX))
        };
        let margin = if is_narrow { 8.0 } else { 20.0 };
        let legend_w = size.0 - 2.0 * margin;
        let legend_h = Some(legend::height(moment, cast, legend_w, is_narrow))
            .filter(|legend_h| heights(*legend_h).1 >= COPY_H_WITH_LEGEND)
            .unwrap_or(0.0);
        let (person_h, copy_h) = heights(legend_h);
        let rows_h = person_h * people as f64 + copy_h * replicas as f64;
        let top = 1.0 + label_h + 0.5 * (size.1 - strips_h - legend_h - rows_h);
        let copies = Rect::new(0.0, top + person_h, size.0, copy_h * replicas as f64);
        let mut rows = [None; 3];
        for (below, client) in cast.people().enumerate() {
            rows[usize::from(client.0)] = Some(match client {
                ALICE => top + 0.5 * person_h,
                _ => copies.bottom() + (below as f64 - 0.5) * person_h,
            });
        }
        let has_two_columns = cast.keys > 1 && copy_h < STACKED_H;
        let has_named_icons = is_narrow && copy_h >= NAMED_ICON_H;
        let (names_w, icon_w, flights_w, buttons_w) = match size.0 {
            _ if has_named_icons => (0.0, 72.0, 28.0, 0.0),
            ..NARROW_W if has_two_columns => (68.0, 72.0, 22.0, 0.0),
            ..NARROW_W => (68.0, 48.0, 28.0, 0.0),
            ..WIDE_W => (124.0, 116.0, 60.0, 0.0),
            _ => (136.0, 116.0, 96.0, BUTTONS_W - 56.0),
        };
        let icons_x = size.0 - buttons_w - flights_w - icon_w;
        let past = Rect::new(
            names_w,
            top,
            icons_x - 0.5 * margin.min(16.0) - names_w,
            rows_h,
        );
        Layout {
            size,
            past,
            px_per_us: past.w / SPAN_US as f64,
            copies,
            copy_h,
            person_h,
            icons: Rect::new(icons_x, top, icon_w, rows_h),
            flights_right: size.0 - buttons_w,
            legend: Rect::new(margin, size.1 - legend_h, legend_w, legend_h),
            is_narrow,
            has_named_icons,
            type_size: if !is_narrow && copy_h >= LARGE_TYPE_H {
                LARGE_TYPE
            } else {
                TYPE
            },
            label_h,
            people: rows,
            replicas,
            keys: cast.keys,
        }
    }

    /// The position of a moment in the layer of the past.
    pub fn x(&self, at_us: u64) -> f64 {
        at_us as f64 * self.px_per_us
    }

    /// The middle of the row of a person or a copy, if that is drawn.
    pub fn row(&self, place: Place) -> Option<f64> {
        match place {
            Place::Node(node) => (usize::from(node.0) < self.replicas).then(|| self.copy_y(node)),
            Place::Client(client) => *self.people.get(usize::from(client.0))?,
        }
    }

    /// The middle of a key's band on a copy's row. The question is on the row's line, and the answer is below it.
    pub fn key_y(&self, node: NodeId, key: KeyId) -> f64 {
        self.copy_y(node) + f64::from(key.0) * (self.band_h() + BAND_GAP)
    }

    pub(super) fn scroll(&self, at_us: u64) -> f64 {
        self.x(at_us) - self.past.right()
    }

    pub(super) fn copy_y(&self, node: NodeId) -> f64 {
        self.copies.y + (f64::from(node.0) + 0.5) * self.copy_h
    }

    /// The middle of the row of a person of the cast.
    pub(super) fn person_y(&self, client: ClientId) -> f64 {
        self.row(Place::Client(client))
            .expect("the person is of the cast")
    }

    /// The places that have a row, from the top down, each with the area of its row from edge to edge.
    pub(super) fn rows(&self) -> impl Iterator<Item = (Place, Rect)> {
        let person = |id| Place::Client(ClientId(id));
        let copies = (0..self.replicas as u8).map(|id| Place::Node(NodeId(id)));
        let all = [person(0)]
            .into_iter()
            .chain(copies)
            .chain([person(1), person(2)]);
        all.filter_map(|place| {
            let h = match place {
                Place::Node(_) => self.copy_h,
                Place::Client(_) => self.person_h,
            };
            Some((
                place,
                Rect::new(0.0, self.row(place)? - 0.5 * h, self.size.0, h),
            ))
        })
    }

    /// The height of one key's band.
    pub(super) fn band_h(&self) -> f64 {
        match self.keys {
            ..=1 => (0.5 * self.copy_h).min(self.type_size + 7.0),
            _ => (0.33 * self.copy_h).min(17.0),
        }
    }

    /// The height of a read's pill.
    pub(super) fn pill_h(&self) -> f64 {
        self.type_size + 2.0
    }

    /// The area of the icon of a person or a copy, if that is drawn.
    pub(super) fn icon(&self, place: Place) -> Option<Rect> {
        let centre = Point::new(self.icons.centre().x, self.row(place)?);
        let highest = if self.is_stacked() { 52.0 } else { 44.0 };
        Some(match place {
            Place::Client(_) if self.has_named_icons => {
                Rect::new(self.icons.x + 2.0, centre.y - 11.0, 22.0, 22.0)
            }
            Place::Client(_) => {
                let across = (self.person_h - 7.0).min(if self.is_narrow { 26.0 } else { 40.0 });
                Rect::around(centre, across, across)
            }
            Place::Node(_) if self.has_named_icons => {
                let h = (self.copy_h - LINE - 5.0).min(34.0);
                Rect::around(centre.moved(0.0, -0.5 * LINE + 2.0), self.icons.w, h)
            }
            Place::Node(_) => {
                let h = (0.8 * self.copy_h).max(self.copy_h.min(20.0) - 1.0);
                Rect::around(centre, self.icons.w, h.min(highest))
            }
        })
    }

    /// Where flights leave an icon: beyond its name, if that stands beside it.
    pub(super) fn flight_x(&self, icon: Rect) -> f64 {
        if self.has_named_icons {
            self.icons.right()
        } else {
            icon.right()
        }
    }

    /// Whether a copy's values stand one above the other.
    pub(super) fn is_stacked(&self) -> bool {
        self.keys > 1 && self.copy_h >= STACKED_H && !self.has_named_icons
    }

    /// Whether there are so many copies that less is drawn.
    pub(super) fn is_crowded(&self) -> bool {
        self.replicas > DETAILED_MAX
    }

    /// The room for the buttons of a row, if there is any.
    pub(super) fn buttons(&self, row: Rect) -> Option<Rect> {
        let centre = Point::new(self.size.0 - 0.5 * BUTTONS_W - 4.0, row.centre().y);
        (self.size.0 >= WIDE_W && row.h >= TARGET).then(|| Rect::around(centre, BUTTONS_W, TARGET))
    }
}
