//! A [`Strip`] (the timeline's bars of operations) that compares a run with the run before a change of settings.
//!
//! Each run has a lane with the same write and the same read. Both lanes share one linear axis of simulated time, which begins at
//! their writes, so the waits can be compared.
//! The *cursor* is the playback position, and `_w` and `_h` are widths and heights in pixels. `screen_ms` is playback time.

use narration::quantity::rounded_duration;
use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use text::tr;

use super::operations::{BarKind, FONT_SIZE, LaneOp, label_width};
use super::scale::Scale;
use super::source::StripSource;
use super::strip::{GAP, LANE_HEIGHT_MIN, Strip, StripBar, StripLane};
use crate::shapes::label::{Face, fit, width};

/// The largest shares of the strip's width for the lanes' names, and for the label of a read.
const NAMES_SHARE_MAX: f64 = 0.48;
const READ_SHARE_MAX: f64 = 0.3;
/// The share of the right margin, which stands for the rest of the run.
const MARGIN_SHARE: f64 = 0.02;

/// The width to pass to `LaneOp::content` for a label that does not name its keys.
const NO_ROOM_FOR_KEYS: f64 = 0.0;

/// The write and the read of one run.
type Lane<'a> = [LaneOp<'a>; 2];

/// The axis of both lanes, in pixels. Both writes begin at `left`.
struct SharedAxis {
    left: f64,
    right: f64,
    px_per_us: f64,
    /// The least width of a read's bar, which has to hold its label.
    read_w_min: f64,
}

impl Strip {
    /// Returns the strip for a write and a read. The first run of `source` is the one that plays, and the second is the run before
    /// the change. Returns `None` if either lacks these operations in this order, or if there is no room for two lanes.
    pub fn before_and_after(
        source: &StripSource<'_>,
        [write, read]: [OpId; 2],
        names: [&str; 2],
        cursor: SimTime,
        (strip_w, strip_h): (f64, f64),
    ) -> Option<Strip> {
        let op = |run, op| LaneOp::from_ended(source, run, op);
        let (playing, before) = (0, 1);
        let lanes = [
            [op(playing, write)?, op(playing, read)?],
            [op(before, write)?, op(before, read)?],
        ];
        let is_in_order = |[write, read]: &Lane<'_>| write.from_us < read.from_us;
        // This strip has no markers, so its lanes have the whole height.
        if strip_h < 2.0 * LANE_HEIGHT_MIN || !lanes.iter().all(is_in_order) {
            return None;
        }
        let axis = SharedAxis::new(source, &lanes, names, strip_w);
        let mut bars = lanes.each_ref().map(|lane| axis.bars(source, lane));

        // The playing run doesn't give the result of its read away before the cursor gets there.
        let ([write, read], [_, read_bar]) = (&lanes[playing], &mut bars[playing]);
        // The cursor positions for which this strip stays valid.
        let valid_us = if cursor.0 < read.until_us {
            (read_bar.kind, read_bar.hue) = (BarKind::Read, None);
            read_bar.label = tr!(context: "what a person gets", "reads {values}", values = "…");
            0..read.until_us
        } else {
            read.until_us..u64::MAX
        };

        // The scale maps playback time to pixels. From the write to the read, it has a point wherever playback changes its pace.
        let screen_ms = |us| source.pacing.screen_ms(SimTime(us));
        let point = |us| (screen_ms(us), axis.x(us - write.from_us));
        let pace_changes = source.pacing.changes_after(SimTime(write.from_us));
        let start_ms = screen_ms(source.start().0.min(write.from_us));
        let mut points = vec![(start_ms, 0.0), point(write.from_us)];
        points.extend(pace_changes.map_while(|at| (at.0 < read.from_us).then(|| point(at.0))));
        points.extend([
            point(read.from_us),
            (screen_ms(read.until_us), read_bar.right),
            (screen_ms(source.end.0), strip_w),
        ]);

        let lane = |(name, bars): (&str, [StripBar; 2])| StripLane {
            name: fit(name, Face::Plain, FONT_SIZE, axis.left - GAP),
            bars: bars.into(),
        };
        Some(Strip {
            lanes: names.into_iter().zip(bars).map(lane).collect(),
            left: axis.left,
            right: axis.right,
            scale: Scale { points },
            is_before_and_after: true,
            valid_us,
        })
    }
}

impl SharedAxis {
    /// Returns the largest scale at which both lanes fit beside their names.
    fn new(
        source: &StripSource<'_>,
        lanes: &[Lane<'_>; 2],
        names: [&str; 2],
        strip_w: f64,
    ) -> Self {
        let larger = |[a, b]: [f64; 2]| a.max(b);
        let name_widths = names.map(|name| width(name, Face::Plain, FONT_SIZE) + GAP + 1.0);
        let left = larger(name_widths).min(NAMES_SHARE_MAX * strip_w);
        let right = (1.0 - MARGIN_SHARE) * strip_w;
        let read_widths = lanes
            .each_ref()
            .map(|[_, read]| read.content(source, NO_ROOM_FOR_KEYS).width);
        let read_w_min = larger(read_widths).min(READ_SHARE_MAX * strip_w);
        let [first_scale, second_scale] = lanes.each_ref().map(|[write, read]| {
            let [start_us, end_us] =
                [read.from_us, read.until_us].map(|us| (us - write.from_us) as f64);
            // The read's label must fit after its start, and its end must be on the axis.
            ((right - left - read_w_min) / start_us).min((right - left) / end_us)
        });
        SharedAxis {
            left,
            right,
            px_per_us: first_scale.min(second_scale),
            read_w_min,
        }
    }

    fn x(&self, since_write_us: u64) -> f64 {
        self.left + since_write_us as f64 * self.px_per_us
    }

    fn bars(&self, source: &StripSource<'_>, [write, read]: &Lane<'_>) -> [StripBar; 2] {
        let x = |us: u64| self.x(us - write.from_us);
        let bar = |op: &LaneOp<'_>, right: f64| {
            let (left, content) = (x(op.from_us), op.content(source, NO_ROOM_FOR_KEYS));
            StripBar {
                left,
                right,
                kind: content.kind,
                hue: content.hue,
                label: content.label(right - left),
                label_x: left.midpoint(right),
            }
        };
        // Another client may read while the write still waits. The write's label then has to end before that read.
        let mut write_bar = bar(write, x(write.until_us.min(read.from_us)));
        let time = rounded_duration(write.until_us - write.from_us);
        let labels = [format!("{} · {time}", write_bar.label), time];
        let available_w = write_bar.right - write_bar.left - GAP;
        let fits = |label: &String| label_width(label) <= available_w;
        write_bar.label = labels.into_iter().find(fits).unwrap_or_default();
        write_bar.right = x(write.until_us).min(self.right);
        let read_until = x(read.until_us).max(x(read.from_us) + self.read_w_min);
        [write_bar, bar(read, read_until)]
    }
}
