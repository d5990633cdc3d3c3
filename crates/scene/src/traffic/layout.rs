//! The positions of the rows and icons of live traffic, and its time scale. They depend only on who is drawn, and on the size.
//!
//! From left to right, the columns are: names, the scrolling plot, icons, flying messages, buttons. Lengths are in pixels.
//!
//! Alice's row is above the replicas, and those of Bob and Carol are below them. So no arrow crosses Alice's row or Carol's,
//! the red callout of a violation has a free strip at the top and at the bottom, and a network partition is one line.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Alice, Bob and Carol are the clients 0, 1 and 2. Names that end in `_w` and `_h` are widths and heights.

use replication::primitives::ids::{ClientId, KeyId, NodeId, Place};
use run_index::Moment;

use super::legend;
use super::scope::{ALICE, Scope};
use super::styled_text::{LINE_H, SMALL_FONT};
use crate::shapes::geometry::{Point, Rect};
use crate::stage::layout::TOUCH_TARGET;

/// The span of time that the plot shows at any size. It is fixed, so that the cards beside the picture know what is visible.
pub const SPAN_US: u64 = 2_000_000;

const WIDTH_MIN: f64 = 240.0;
const HEIGHT_MIN: f64 = 180.0;
/// Below this width, names are short.
const NARROW_W: f64 = 620.0;
/// From this width on, rows have buttons.
const WIDE_W: f64 = 900.0;
const BUTTONS_W: f64 = 104.0;

const CLIENT_H_MIN: f64 = 26.0;
const CLIENT_H_MAX: f64 = 76.0;
/// The height of a client's row relative to a replica's.
const CLIENT_H_RATIO: f64 = 0.66;
const REPLICA_H_MAX: f64 = 132.0;

// Thresholds for the height of a replica's row:
/// From here on, the row shows its name and its values.
const LEGIBLE_H: f64 = 18.0;
/// The legend is left out if it would leave less than this.
const WITH_LEGEND_H: f64 = 19.0;
/// From here on, a picture that is not narrow uses [`LARGE_FONT`].
const LARGE_FONT_H: f64 = 34.0;
/// From here on, a narrow picture puts the names at the icons, and gives their column to the plot.
const NAMES_AT_ICONS_H: f64 = 36.0;
/// From here on, the values of a replica's two keys are one above the other.
const STACKED_H: f64 = 44.0;

const LARGE_FONT: f64 = 14.0;
/// The gap between the bands of two keys in a replica's row.
const BAND_GAP: f64 = 2.0;
/// With more replicas than this, less detail is drawn.
const DETAILED_REPLICAS_MAX: usize = 7;

/// The positions in a picture of live traffic.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The width and the height.
    pub size: (f64, f64),
    /// The plot: the area in which the scrolling layer is visible. Its right edge is "now".
    pub plot: Rect,
    /// The time scale.
    pub px_per_us: f64,
    /// The area of all replicas' rows, across the whole width.
    pub(super) replica_rows: Rect,
    pub(super) replica_h: f64,
    pub(super) client_h: f64,
    pub(super) icon_column: Rect,
    /// How far to the right the flying messages may go.
    pub(super) flights_right: f64,
    /// The area of the legend. Its height is 0 if the legend is left out.
    pub(super) legend: Rect,
    pub(super) is_narrow: bool,
    /// Whether the names are at the icons, and not in a column on the left.
    pub(super) has_names_at_icons: bool,
    /// The font size of the labels that say what happens.
    pub(super) font_size: f64,
    /// The height of a strip for the callout.
    pub(super) callout_h: f64,
    /// The middle of each client's row, by ID. `None` if the client is not drawn.
    client_ys: [Option<f64>; 3],
    replica_count: usize,
    key_count: u8,
}

fn callout_h(width: f64) -> f64 {
    if width < NARROW_W { 22.0 } else { 26.0 }
}

/// The total height of the callout's strips: one above Alice, and one at the bottom if there are other clients.
fn callout_strips_h(width: f64, client_count: usize) -> f64 {
    callout_h(width) * client_count.clamp(1, 2) as f64 + 2.0
}

/// Returns the smallest height at which each row shows its name and its values.
pub(super) fn legible_height(moment: &Moment<'_>, scope: Scope, width: f64) -> f64 {
    let client_count = scope.clients().count();
    let rows_h = CLIENT_H_MIN * client_count as f64 + LEGIBLE_H * f64::from(moment.structure.nodes);
    HEIGHT_MIN.max(callout_strips_h(width, client_count) + rows_h)
}

impl Layout {
    pub(super) fn new(moment: &Moment<'_>, scope: Scope, (width, height): (f64, f64)) -> Layout {
        let (client_count, replica_count) =
            (scope.clients().count(), usize::from(moment.structure.nodes));
        let (callout_h, strips_h) = (callout_h(width), callout_strips_h(width, client_count));
        let (width, height) = (width.max(WIDTH_MIN), height.max(HEIGHT_MIN));
        let is_narrow = width < NARROW_W;
        let margin = if is_narrow { 8.0 } else { 20.0 };

        // Share out the height.
        let (clients, replicas) = (client_count as f64, replica_count as f64);
        let row_heights = |legend_h: f64| {
            let available_h = height - strips_h - legend_h;
            let unit_h = available_h / (CLIENT_H_RATIO * clients + replicas);
            let client_h = (CLIENT_H_RATIO * unit_h).clamp(CLIENT_H_MIN, CLIENT_H_MAX);
            let replica_h = (available_h - client_h * clients) / replicas;
            (client_h, replica_h.clamp(1.0, REPLICA_H_MAX))
        };
        let legend_w = width - 2.0 * margin;
        let full_legend_h = legend::height(moment, scope, legend_w, is_narrow);
        let (_, h_with_legend) = row_heights(full_legend_h);
        let legend_h = if h_with_legend >= WITH_LEGEND_H {
            full_legend_h
        } else {
            0.0
        };
        let (client_h, replica_h) = row_heights(legend_h);
        let rows_h = client_h * clients + replica_h * replicas;
        let top = 1.0 + callout_h + 0.5 * (height - strips_h - legend_h - rows_h);
        let replica_rows = Rect::new(0.0, top + client_h, width, replica_h * replicas);
        let mut client_ys = [None; 3];
        for client in scope.clients() {
            client_ys[usize::from(client.0)] = Some(match client {
                ALICE => top + 0.5 * client_h,
                // Clients 1 and 2 have the first and the second row below the replicas.
                _ => replica_rows.bottom() + (f64::from(client.0) - 0.5) * client_h,
            });
        }

        // Share out the width.
        let has_values_side_by_side = scope.key_count > 1 && replica_h < STACKED_H;
        let has_names_at_icons = is_narrow && replica_h >= NAMES_AT_ICONS_H;
        let (names_w, icon_w, flights_w, buttons_w) = match width {
            ..NARROW_W if has_names_at_icons => (0.0, 72.0, 28.0, 0.0),
            ..NARROW_W if has_values_side_by_side => (68.0, 72.0, 22.0, 0.0),
            ..NARROW_W => (68.0, 48.0, 28.0, 0.0),
            ..WIDE_W => (124.0, 116.0, 60.0, 0.0),
            _ => (136.0, 116.0, 96.0, BUTTONS_W - 56.0),
        };
        let icons_x = width - buttons_w - flights_w - icon_w;
        let plot_w = icons_x - 0.5 * margin.min(16.0) - names_w;
        let has_large_font = !is_narrow && replica_h >= LARGE_FONT_H;
        Layout {
            size: (width, height),
            plot: Rect::new(names_w, top, plot_w, rows_h),
            px_per_us: plot_w / SPAN_US as f64,
            replica_rows,
            replica_h,
            client_h,
            icon_column: Rect::new(icons_x, top, icon_w, rows_h),
            flights_right: width - buttons_w,
            legend: Rect::new(margin, height - legend_h, legend_w, legend_h),
            is_narrow,
            has_names_at_icons,
            font_size: if has_large_font {
                LARGE_FONT
            } else {
                SMALL_FONT
            },
            callout_h,
            client_ys,
            replica_count,
            key_count: scope.key_count,
        }
    }

    /// Returns the x of a time in the scrolling layer.
    pub fn x(&self, at_us: u64) -> f64 {
        at_us as f64 * self.px_per_us
    }

    /// Returns the y of the middle of a client's or a replica's row, if it has one.
    pub fn row_y(&self, place: Place) -> Option<f64> {
        match place {
            Place::Node(node) => {
                (usize::from(node.0) < self.replica_count).then(|| self.replica_y(node))
            }
            Place::Client(client) => *self.client_ys.get(usize::from(client.0))?,
        }
    }

    /// Returns the y of the middle of a key's band in a replica's row. The question is on the row's line, and the answer below it.
    pub fn key_y(&self, node: NodeId, key: KeyId) -> f64 {
        self.replica_y(node) + f64::from(key.0) * (self.band_h() + BAND_GAP)
    }

    pub(super) fn width(&self) -> f64 {
        self.size.0
    }

    /// Returns how far the scrolling layer is shifted to the left at a time.
    pub(super) fn scroll_offset(&self, at_us: u64) -> f64 {
        self.x(at_us) - self.plot.right()
    }

    pub(super) fn replica_y(&self, node: NodeId) -> f64 {
        self.replica_rows.y + (f64::from(node.0) + 0.5) * self.replica_h
    }

    pub(super) fn client_y(&self, client: ClientId) -> f64 {
        self.row_y(Place::Client(client))
            .expect("the person is of the cast")
    }

    /// Returns the places that have a row, from the top down, each with the area of its row across the whole width.
    pub(super) fn rows(&self) -> impl Iterator<Item = (Place, Rect)> {
        let [alice, bob, carol] = [0, 1, 2].map(|id| Place::Client(ClientId(id)));
        let replicas = (0..self.replica_count as u8).map(|id| Place::Node(NodeId(id)));
        let places = [alice].into_iter().chain(replicas).chain([bob, carol]);
        places.filter_map(|place| {
            let h = match place {
                Place::Node(_) => self.replica_h,
                Place::Client(_) => self.client_h,
            };
            let top = self.row_y(place)? - 0.5 * h;
            Some((place, Rect::new(0.0, top, self.width(), h)))
        })
    }

    /// The height of one key's band.
    pub(super) fn band_h(&self) -> f64 {
        match self.key_count {
            ..=1 => (0.5 * self.replica_h).min(self.font_size + 7.0),
            _ => (0.33 * self.replica_h).min(17.0),
        }
    }

    /// The height of a write's bar.
    pub(super) fn bar_h(&self) -> f64 {
        (self.client_h - 8.0).min(self.font_size + 9.0)
    }

    /// The height of a read's pill.
    pub(super) fn pill_h(&self) -> f64 {
        self.font_size + 2.0
    }

    /// Returns the area of the icon of a client or a replica, if it has a row.
    pub(super) fn icon(&self, place: Place) -> Option<Rect> {
        let column = self.icon_column;
        let centre = Point::new(column.centre().x, self.row_y(place)?);
        Some(match place {
            Place::Client(_) if self.has_names_at_icons => {
                Rect::new(column.x + 2.0, centre.y - 11.0, 22.0, 22.0)
            }
            Place::Client(_) => {
                let diameter = (self.client_h - 7.0).min(if self.is_narrow { 26.0 } else { 40.0 });
                Rect::around(centre, diameter, diameter)
            }
            Place::Node(_) if self.has_names_at_icons => {
                let h = (self.replica_h - LINE_H - 5.0).min(34.0);
                Rect::around(centre.moved(0.0, -0.5 * LINE_H + 2.0), column.w, h)
            }
            Place::Node(_) => {
                let h = (0.8 * self.replica_h).max(self.replica_h.min(20.0) - 1.0);
                let h_max = if self.is_stacked() { 52.0 } else { 44.0 };
                Rect::around(centre, column.w, h.min(h_max))
            }
        })
    }

    /// Returns the x at which flying messages leave an icon. If a name is beside the icon, that is beyond the name.
    pub(super) fn flight_x(&self, icon: Rect) -> f64 {
        if self.has_names_at_icons {
            self.icon_column.right()
        } else {
            icon.right()
        }
    }

    /// Whether a replica's values are one above the other.
    pub(super) fn is_stacked(&self) -> bool {
        self.key_count > 1 && self.replica_h >= STACKED_H && !self.has_names_at_icons
    }

    /// Whether there are so many replicas that less detail is drawn.
    pub(super) fn is_crowded(&self) -> bool {
        self.replica_count > DETAILED_REPLICAS_MAX
    }

    /// Returns the area for the buttons of a row, if they fit.
    pub(super) fn button_area(&self, row: Rect) -> Option<Rect> {
        let centre = Point::new(self.width() - 0.5 * BUTTONS_W - 4.0, row.centre().y);
        (self.width() >= WIDE_W && row.h >= TOUCH_TARGET)
            .then(|| Rect::around(centre, BUTTONS_W, TOUCH_TARGET))
    }
}
