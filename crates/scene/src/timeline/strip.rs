//! The strip of the timeline: the few operations around the cursor (the playback position), as labelled bars in a lane per client.
//!
//! The span of time with these operations is the strip's *window*. The rest of the run is squeezed into a margin on each side, so
//! a click on the strip can still seek anywhere. A strip stays the same for as long as it [is valid](Strip::is_valid_at) for the cursor.

use std::ops::Range;

use replication::primitives::ids::ClientId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use run_index::{DisplayOptions, visible_client_count};
use text::language::tr_in;
use text::msg;

use super::operations::{BarKind, FONT_SIZE, LaneOp, operations_near};
use super::scale::{Constraints, MinWidth, Scale};
use super::source::StripSource;
use crate::shapes::label::{Face, fit, width};
use crate::shapes::tone::Hue;

/// How many operations of a run the window shows, if there is room. A run with just one operation more is shown whole.
const OPERATIONS_MAX: usize = 5;
const LANES_MAX: usize = 4;
/// The height that the timeline's markers need. All lengths here are in pixels.
const MARKERS_HEIGHT: f64 = 16.0;
pub(super) const LANE_HEIGHT_MIN: f64 = 17.0;
/// The least space between two bars of a lane, and after a name.
pub(super) const GAP: f64 = 4.0;
/// A margin has this share of the strip's width, within limits.
const MARGIN_SHARE: f64 = 0.07;
const MARGIN_MIN: f64 = 20.0;
const MARGIN_MAX: f64 = 80.0;
/// The largest share of the strip's width for the lanes' names.
const NAMES_SHARE_MAX: f64 = 0.2;
/// Names may be this wide even if that exceeds `NAMES_SHARE_MAX`. It is enough for five letters.
const NAMES_WIDTH_ALLOWED: f64 = 44.0;
/// The long and the short name of the lane of each of two runs.
const RUN_NAMES: [(&str, &str); 2] = [
    (msg!(context: "of two runs", "First"), "1"),
    (msg!(context: "of two runs", "Second"), "2"),
];
/// A narrower strip uses the short names.
const LONG_NAMES_WIDTH_MIN: f64 = 320.0;

/// The operations around the cursor. All positions are in pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Strip {
    /// A lane for each client, or for each of two runs. If there are too many clients, those that acted last get one.
    pub lanes: Vec<StripLane>,
    /// Where the window begins. The names are before it.
    pub left: f64,
    /// Where the window ends.
    pub right: f64,
    /// The mapping between time and pixels.
    pub scale: Scale,
    /// Whether the second lane is the run before a change, to which the cursor does not apply.
    pub is_before_and_after: bool,
    /// The cursor positions for which the strip is valid.
    pub(super) valid_us: Range<u64>,
}

/// The operations of a client, or of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct StripLane {
    /// "Alice", or "First".
    pub name: String,
    /// The operations, in order.
    pub bars: Vec<StripBar>,
}

/// The bar of an operation. It may reach into a margin.
#[derive(Clone, Debug, PartialEq)]
pub struct StripBar {
    /// The left edge.
    pub left: f64,
    /// The right edge.
    pub right: f64,
    /// The kind of operation, and how it ended.
    pub kind: BarKind,
    /// The colour of the write, or of the version that a read saw.
    pub hue: Option<Hue>,
    /// "writes $40", in the page's language.
    pub label: String,
    /// Where the middle of the label is.
    pub label_x: f64,
}

/// A lane before the window is chosen: its name, and its operations near the cursor.
type NearLane<'a> = (&'a str, Vec<LaneOp<'a>>);

/// A span of cursor positions.
#[derive(Clone, Copy, PartialEq)]
struct Window {
    from_us: u64,
    until_us: u64,
}

/// Chooses a window, and lays out its strip.
struct StripBuilder<'a> {
    source: &'a StripSource<'a>,
    lanes: &'a [NearLane<'a>],
    whole_run: Window,
    width: f64,
    left_margin: f64,
    right_margin: f64,
}

impl Strip {
    /// Lays out the strip around the cursor, for a size in pixels. If no lane fits, the strip has only its `scale`.
    pub fn around(source: &StripSource<'_>, cursor: SimTime, (width, height): (f64, f64)) -> Strip {
        let start = source.start();
        let cursor = cursor.max(start);
        let mut lanes = all_lanes(source, cursor, width < LONG_NAMES_WIDTH_MIN);
        for (_, ops) in &mut lanes {
            ops.retain(|op| op.until_us > start.0);
        }
        let lane_count = LANES_MAX.min(((height - MARKERS_HEIGHT) / LANE_HEIGHT_MIN) as usize);
        // Removes the lanes that don't fit. `quiet_us` is the span around the cursor in which nothing happens in the removed ones.
        let quiet_us = keep_busiest(&mut lanes, lane_count, cursor.0);

        let last_ops = lanes.iter().filter_map(|(_, ops)| ops.last());
        let end_us = source.end.0.max(start.0 + 1);
        let whole_run = Window {
            from_us: start.0,
            until_us: last_ops.map(|op| op.until_us).fold(end_us, u64::max),
        };
        let (left_margin, right_margin) = margins(&lanes, width);
        let builder = StripBuilder {
            source,
            lanes: &lanes,
            whole_run,
            width,
            left_margin,
            right_margin,
        };
        let window = builder.choose_window(cursor.0);

        // The strip is no longer valid when the cursor leaves the window, except where the window reaches the run's start or end.
        let mut valid_us = quiet_us;
        if window.from_us > whole_run.from_us {
            valid_us.start = valid_us.start.max(window.from_us + 1);
        }
        if window.until_us < whole_run.until_us {
            valid_us.end = valid_us.end.min(window.until_us);
        }
        builder.build(window, valid_us)
    }

    /// Whether the strip is still valid: the cursor is in its window, and no client without a lane has acted.
    pub fn is_valid_at(&self, cursor: SimTime) -> bool {
        self.valid_us.contains(&cursor.0)
    }
}

/// Returns the widths of the left margin, which has the lanes' names, and of the right one.
fn margins(lanes: &[NearLane<'_>], strip_w: f64) -> (f64, f64) {
    if lanes.is_empty() {
        return (0.0, 0.0);
    }
    let name_w = |(name, _): &NearLane<'_>| width(name, Face::Plain, FONT_SIZE) + 2.0 * GAP;
    let names_w = lanes.iter().map(name_w).fold(0.0, f64::max);
    let names_w_max = NAMES_WIDTH_ALLOWED.max(NAMES_SHARE_MAX * strip_w);
    let margin = (MARGIN_SHARE * strip_w).clamp(MARGIN_MIN, MARGIN_MAX);
    (names_w.min(names_w_max).max(margin), margin)
}

/// Returns a lane for each client, or for each of two runs.
fn all_lanes<'a>(source: &StripSource<'a>, cursor: SimTime, is_narrow: bool) -> Vec<NearLane<'a>> {
    let scenario = |run: usize| source.runs[run].0.scenario();
    let clients =
        |run| 0..visible_client_count(scenario(run), DisplayOptions::for_scenario(scenario(run)));
    // One more than the largest window has, because that one is its border.
    let ops = |run, clients| operations_near(source, run, clients, cursor, OPERATIONS_MAX + 2);
    if source.runs.len() > 1 {
        let run_lane = |(run, (long, short))| {
            let name = if is_narrow {
                short
            } else {
                tr_in("of two runs", long)
            };
            (name, ops(run, clients(run)))
        };
        return RUN_NAMES.into_iter().enumerate().map(run_lane).collect();
    }
    let names = &scenario(0).names;
    let client_lane = |i: usize| (names.client(ClientId(i as u8)), ops(0, i..i + 1));
    clients(0).map(client_lane).collect()
}

/// Keeps `count` lanes: those in which something happened last, or else will happen first. Returns the span around the cursor in
/// which nothing happens in the removed lanes.
fn keep_busiest(lanes: &mut Vec<NearLane<'_>>, count: usize, cursor_us: u64) -> Range<u64> {
    let idle_span = |(_, ops): &NearLane<'_>| {
        let events = || ops.iter().flat_map(|op| [op.from_us, op.until_us]);
        let last = events().rfind(|us| *us <= cursor_us);
        last.unwrap_or(0)..events().find(|us| *us > cursor_us).unwrap_or(u64::MAX)
    };
    let mut quiet_us = 0..u64::MAX;
    if count == 0 {
        lanes.clear();
    }
    while lanes.len() > count {
        let spans = lanes.iter().map(idle_span).enumerate();
        let longest_idle = spans.max_by_key(|(_, idle)| (cursor_us - idle.start, idle.end));
        if let Some((index, idle)) = longest_idle {
            quiet_us = quiet_us.start.max(idle.start)..quiet_us.end.min(idle.end);
            lanes.remove(index);
        }
    }
    quiet_us
}

/// Returns the operations that overlap a window.
fn within<'a, 'b>(ops: &'a [LaneOp<'b>], window: Window) -> impl Iterator<Item = &'a LaneOp<'b>> {
    ops.iter()
        .filter(move |op| op.until_us > window.from_us && op.from_us < window.until_us)
}

impl StripBuilder<'_> {
    /// Begins with the operations at the cursor, and adds earlier and later ones in turn while they fit.
    fn choose_window(&self, cursor_us: u64) -> Window {
        let ops = || self.lanes.iter().flat_map(|(_, ops)| ops);
        let ends = ops().map(|op| op.until_us).filter(|us| *us < cursor_us);
        let starts = ops().map(|op| op.from_us).filter(|us| *us > cursor_us);
        // For each side, a stack of the borders that the window may have. The top one is nearest to the cursor.
        let mut borders: [Vec<u64>; 2] = [
            ends.chain([self.whole_run.from_us]).collect(),
            starts.chain([self.whole_run.until_us]).collect(),
        ];
        for side in &mut borders {
            sort_by_key(side, |us| (0, u64::MAX - us.abs_diff(cursor_us)));
            side.dedup();
        }
        let window = |[left, right]: &[Vec<u64>; 2]| Window {
            from_us: left[left.len() - 1],
            until_us: right[right.len() - 1],
        };
        let mut has_grown = true;
        while std::mem::take(&mut has_grown) {
            for side in 0..2 {
                if let [.., _, border] = borders[side][..] {
                    borders[side].pop();
                    if self.fits(window(&borders)) {
                        has_grown = true
                    } else {
                        borders[side].push(border)
                    }
                }
            }
        }
        window(&borders)
    }

    fn fits(&self, window: Window) -> bool {
        let ops = self.lanes.iter().flat_map(|(_, ops)| within(ops, window));
        let ops_per_run = OPERATIONS_MAX + usize::from(window == self.whole_run);
        let (left, right) = self.edges(window);
        ops.count() <= ops_per_run * self.source.runs.len()
            && self.constraints(window, self.bar_width_max()).min_width() <= right - left
    }

    /// Returns where a window begins and ends. If nothing comes after it, it needs no right margin.
    fn edges(&self, window: Window) -> (f64, f64) {
        let is_last = window.until_us == self.whole_run.until_us;
        let right_margin = if is_last { 0.0 } else { self.right_margin };
        (self.left_margin, self.width - right_margin)
    }

    /// A bar may ask for half of the window's width for its label, within limits.
    fn bar_width_max(&self) -> f64 {
        let half = 0.5 * (self.width - self.left_margin - self.right_margin) - 2.0 * GAP;
        half.clamp(132.0, 220.0)
    }

    /// Returns the widths that the bars and the gaps of a window need, if labels are cut off at `width_max`.
    fn constraints(&self, window: Window, width_max: f64) -> Constraints {
        let at_least = |from_us, until_us, px| MinWidth {
            from_us,
            until_us,
            px,
        };
        let mut widths = vec![at_least(window.from_us, window.until_us, 0.0)];
        for (_, ops) in self.lanes {
            let mut previous_end_us = window.from_us;
            for op in within(ops, window) {
                let from_us = op.from_us.max(window.from_us);
                let until_us = op.until_us.min(window.until_us);
                let label_w = op.content(self.source, self.bar_width_max()).width;
                widths.push(at_least(previous_end_us, from_us, GAP));
                widths.push(at_least(from_us, until_us, label_w.min(width_max)));
                previous_end_us = until_us;
            }
            widths.push(at_least(previous_end_us, window.until_us, GAP));
        }
        Constraints::new(self.source.pacing, widths)
    }

    fn build(&self, window: Window, valid_us: Range<u64>) -> Strip {
        let (pacing, Window { from_us, until_us }) = (self.source.pacing, self.whole_run);
        let (left, right) = self.edges(window);
        let whole_run_ms = [from_us, until_us].map(|us| pacing.screen_ms(SimTime(us)));
        // Long labels get the space that is left.
        let wider = [2.0, 1.5, 1.2].map(|factor| factor * self.bar_width_max());
        let fits =
            |width_max: &f64| self.constraints(window, *width_max).min_width() <= right - left;
        let width_max = wider.into_iter().find(fits).unwrap_or(self.bar_width_max());
        let constraints = self.constraints(window, width_max);
        let scale = constraints.solve((left, right), self.width, whole_run_ms);
        let bar = |op: &LaneOp<'_>| {
            let content = op.content(self.source, self.bar_width_max());
            let [from, until] = [op.from_us, op.until_us].map(|us| scale.x(pacing, SimTime(us)));
            let (label_left, label_right) = (from.max(left), until.min(right));
            StripBar {
                left: from,
                right: until,
                kind: content.kind,
                hue: content.hue,
                label: content.label(label_right - label_left),
                label_x: label_left.midpoint(label_right),
            }
        };
        let lane = |(name, ops): &NearLane<'_>| StripLane {
            name: fit(name, Face::Plain, FONT_SIZE, left - GAP),
            bars: within(ops, window).map(bar).collect(),
        };
        Strip {
            lanes: self.lanes.iter().map(lane).collect(),
            left,
            right,
            scale,
            is_before_and_after: false,
            valid_us,
        }
    }
}
