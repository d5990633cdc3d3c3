//! The layout of a space-time diagram: the positions of lanes and times, and the font size.
//!
//! From left to right are the lanes' names, their initial values, the plot, and a tail for the last labels. Widths are first
//! computed in ems (multiples of the font size). Then the font size is chosen so that they fill the diagram.
//! A *lane* is the horizontal line of one `Place`: a client or a node. A leader is marked by a *crown* beside its name, or by a
//! shaded *band* for as long as it leads.

use replication::primitives::ids::Place;
use run_index::Moment;

use super::axis::{Axis, Window};
use super::contents::{Band, Contents};
use super::lanes::{lane_name, lane_order, named_region};
use super::parts::Lane;
use super::spacing::{INSTANT_US, Spacing, text_em};
use crate::shapes::geometry::{Point, Rect};

/// The range of the font size, in pixels.
const FONT_SIZE_MIN: f64 = 12.0;
const FONT_SIZE_MAX: f64 = 17.0;
/// The space above the first lane and below the last one.
const MARGIN_EM: f64 = 2.5;
/// The distance between two lanes: what their labels need, and the maximum.
const LANE_SPACING_EM: f64 = 3.4;
const LANE_SPACING_EM_MAX: f64 = 9.0;
/// The height of a line below the plot, for the times or the footnote.
const FOOTER_LINE_EM: f64 = 1.2;
/// The width of a crown with its gap.
pub(super) const CROWN_EM: f64 = 1.5;
/// How far the lanes reach beyond the plot, if no label needs more.
const TAIL_EM: f64 = 1.6;
const RIGHT_MARGIN_EM: f64 = 0.5;
/// The largest shares of the diagram's width for the names, the initial values and the tail.
const NAMES_SHARE_MAX: f64 = 0.22;
const INITIAL_VALUES_SHARE_MAX: f64 = 0.07;
const TAIL_SHARE_MAX: f64 = 0.1;

/// The positions in a diagram, in pixels.
pub(super) struct Layout {
    pub width: f64,
    pub height: f64,
    /// The font size.
    pub em: f64,
    /// Where the lanes begin, to the right of their names, and where they end.
    pub lanes_left: f64,
    pub lanes_right: f64,
    /// The area that the axis spans.
    pub plot: Rect,
    pub axis: Axis,
    /// Whether the axis is proportional to time, and has times written below it.
    pub has_time_ticks: bool,
    pub lanes: Vec<Lane>,
    pub lane_spacing: f64,
    /// Whether the same replicas lead all the time. Then they have crowns beside their names, and no bands.
    pub has_fixed_leaders: bool,
    /// Whether there is so little width that the labels of bars have no verbs.
    pub is_crowded: bool,
}

impl Layout {
    /// Lays out contents at a size in pixels. Without an axis, events are spaced by their order.
    pub fn new(
        moment: &Moment<'_>,
        contents: &Contents,
        (width, height): (f64, f64),
        axis: Option<Axis>,
    ) -> Layout {
        let places = Layout::places(moment, contents);
        let has_fixed_leaders = has_fixed_leaders(contents);
        let has_crowns =
            has_fixed_leaders && contents.bands.iter().any(|band| band.kind.is_leadership());

        // The widths, in ems.
        let available_em = width / FONT_SIZE_MIN;
        let crown_em = if has_crowns { CROWN_EM } else { 0.0 };
        let names_em =
            widest_name_em(moment, &places).min(NAMES_SHARE_MAX * available_em) + crown_em + 1.2;
        let initial_em = initial_values_em(contents).min(INITIAL_VALUES_SHARE_MAX * available_em);
        let tail_em = tail_em(contents).min(TAIL_SHARE_MAX * available_em);
        let beside_plot_em = names_em + initial_em + tail_em + RIGHT_MARGIN_EM;
        let spacing = Spacing::fit(contents, |plot_em| beside_plot_em + plot_em <= available_em);

        // The largest font with which both the width and the height fit.
        let is_linear = axis.as_ref() == Some(&Axis::linear(contents.window));
        // The two ends of the window are always among the times.
        let has_events = spacing.times_us.len() > 2;
        let has_time_ticks = is_linear && has_events;
        let footer_lines = u8::from(has_time_ticks) + u8::from(!contents.footnote.is_empty());
        let footer_em = f64::from(footer_lines) * FOOTER_LINE_EM;
        let lane_gaps = places.len().saturating_sub(1).max(1) as f64;
        let by_width = width / (beside_plot_em + spacing.total_em());
        let by_height = height / (lane_gaps * LANE_SPACING_EM + 2.0 * MARGIN_EM + footer_em);
        // A sketch is the small diagram beside the explanation of a violation.
        let em = if contents.is_sketch {
            FONT_SIZE_MIN
        } else {
            (by_width.min(by_height).floor()).clamp(FONT_SIZE_MIN, FONT_SIZE_MAX)
        };

        // The lanes are centred in the height above the footer.
        let body_h = height - footer_em * em;
        let margin = ((MARGIN_EM * em).min(0.75 * body_h / (lane_gaps + 1.0))).max(em);
        let even_spacing = (body_h - 2.0 * margin) / lane_gaps;
        let lane_spacing = even_spacing.min(LANE_SPACING_EM_MAX * em).max(1.0);
        let top = (body_h - lane_spacing * lane_gaps) / 2.0;
        let lanes = places.into_iter().enumerate().map(|(row, place)| Lane {
            place,
            y: top + row as f64 * lane_spacing,
        });
        let plot_w = (width - beside_plot_em * em).max(1.0);
        let plot_h = lane_spacing * lane_gaps + 2.0 * margin;
        Layout {
            width,
            height,
            em,
            lanes_left: names_em * em,
            lanes_right: width - RIGHT_MARGIN_EM * em,
            plot: Rect::new((names_em + initial_em) * em, top - margin, plot_w, plot_h),
            axis: axis.unwrap_or_else(|| Axis::with_gaps(&spacing.times_us, &spacing.gaps_em)),
            has_time_ticks,
            lanes: lanes.collect(),
            lane_spacing,
            has_fixed_leaders,
            is_crowded: spacing.is_crowded,
        }
    }

    /// Returns the places that have a lane, from the top down. If vector clocks are shown, all have one, to match the counters.
    pub fn places(moment: &Moment<'_>, contents: &Contents) -> Vec<Place> {
        let mut places = lane_order(moment);
        if contents.is_sketch || !moment.run.scenario().shows_clocks() {
            places.retain(|place| contents.places.contains(place));
        }
        places
    }

    /// Returns the x of a time. One outside the window is at an end of the lanes.
    pub fn x(&self, us: u64) -> f64 {
        let window = self.axis.window();
        if us < window.from_us {
            self.lanes_left
        } else if us > window.to_us {
            self.lanes_right
        } else {
            self.plot.x + self.axis.position(us) * self.plot.w
        }
    }

    pub fn y(&self, place: Place) -> Option<f64> {
        let lane = self.lanes.iter().find(|lane| lane.place == place);
        lane.map(|lane| lane.y)
    }

    pub fn point(&self, us: u64, place: Place) -> Option<Point> {
        self.y(place).map(|y| Point::new(self.x(us), y))
    }

    /// Half the height of an operation's bar.
    pub fn bar_half_h(&self) -> f64 {
        ((0.9 * self.em).min(0.24 * self.lane_spacing)).max(0.6 * self.em)
    }

    /// Returns the rectangle of a period on a lane, which reaches `half_h` above and below the lane.
    pub fn period_rect(&self, place: Place, during: Window, half_h: f64) -> Option<Rect> {
        let start = self.point(during.from_us, place)?;
        let w = self.x(during.to_us) - start.x;
        Some(Rect::new(start.x, start.y - half_h, w, 2.0 * half_h))
    }
}

/// Whether each partition has at most one leader in the window, who leads from its start.
fn has_fixed_leaders(contents: &Contents) -> bool {
    let bands = &contents.bands;
    !(bands.iter().filter(|band| band.kind.is_leadership())).any(|term| {
        let is_rival = |other: &Band| other.kind == term.kind && other.seq != term.seq;
        term.during.from_us > contents.window.from_us || bands.iter().any(is_rival)
    })
}

fn widest_name_em(moment: &Moment<'_>, places: &[Place]) -> f64 {
    let lanes = (places.iter()).map(|place| text_em(lane_name(moment, *place)));
    let regions = (places.iter()).filter_map(|place| named_region(moment, *place));
    // The names of regions are not bold, and so narrower.
    let regions = regions.map(|(_, name)| text_em(name) / 1.1);
    lanes.chain(regions).fold(0.0, f64::max)
}

fn initial_values_em(contents: &Contents) -> f64 {
    let lanes = contents.holdings.chunk_by(|a, b| a.node == b.node);
    (lanes.map(|lane| text_em(&lane[0].text))).fold(1.0, f64::max)
}

/// Returns the width for the labels of the values and bands that begin at the very end of the window.
fn tail_em(contents: &Contents) -> f64 {
    let values = (contents.holdings.iter()).map(|holding| (holding.from_us, &holding.text));
    let bands = (contents.bands.iter()).map(|band| (band.during.from_us, &band.text));
    (values.chain(bands))
        .filter(|(from_us, _)| from_us + INSTANT_US >= contents.window.to_us)
        .fold(TAIL_EM, |tail, (_, text)| tail.max(text_em(text) + 0.5))
}
