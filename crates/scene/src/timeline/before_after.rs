//! The strip of a replay: the same write and the same read after a change and before it, on one axis of model time.

use narration::quantity::wait_words;
use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use text::tr;

use super::operations::{LaneOp, STRIP_TYPE, label_width};
use super::scale::Scale;
use super::strip::{BarKind, GAP, LANE_HEIGHT, Strip, StripBar, StripLane, StripSource};
use crate::shapes::label::{Face, fit, width};

/// The shares of the strip's width that names and a read may have, and that the rest of the run has.
const NAMES_SHARE: f64 = 0.48;
const READ_SHARE: f64 = 0.3;
const MARGIN_SHARE: f64 = 0.02;

/// Where the bars are. Both writes begin at `left`.
struct SharedAxis {
    left: f64,
    right: f64,
    px_per_us: f64,
    /// The least width of a read, which has to hold its label.
    read_w: f64,
}

impl Strip {
    /// The strip for a write and a read. The first run of `source` is the one that plays, and the second one is that before
    /// the change. `None` if one of them lacks these operations, or if there is no room for two lanes.
    pub fn before_and_after(
        source: &StripSource<'_>,
        [write, read]: [OpId; 2],
        names: [&str; 2],
        cursor: SimTime,
        (strip_w, strip_h): (f64, f64),
    ) -> Option<Strip> {
        let ops = |run| {
            Some([
                LaneOp::of(source, run, write)?,
                LaneOp::of(source, run, read)?,
            ])
        };
        let lanes = [ops(0)?, ops(1)?];
        // It has no marks, so its lanes have the whole height.
        if strip_h < 2.0 * LANE_HEIGHT
            || lanes
                .iter()
                .any(|[write, read]| read.from_us <= write.from_us)
        {
            return None;
        }
        let [one, other] = names.map(|name| width(name, Face::Plain, STRIP_TYPE) + GAP + 1.0);
        let (left, right) = (
            one.max(other).min(NAMES_SHARE * strip_w),
            (1.0 - MARGIN_SHARE) * strip_w,
        );
        let [one, other] = lanes
            .each_ref()
            .map(|[_, read]| read.look(source, 0.0).width);
        let read_w = one.max(other).min(READ_SHARE * strip_w);
        let [one, other] = lanes.each_ref().map(|[write, read]| {
            let [start_us, end_us] =
                [read.from_us, read.until_us].map(|us| (us - write.from_us) as f64);
            ((right - left - read_w) / start_us).min((right - left) / end_us)
        });
        let axis = SharedAxis {
            left,
            right,
            px_per_us: one.min(other),
            read_w,
        };

        let mut bars = lanes.each_ref().map(|ops| axis.bars(source, ops));
        let ([write, read], [_, read_bar]) = (&lanes[0], &mut bars[0]);
        let held_us = if cursor.0 < read.until_us {
            // The result is not given away.
            (read_bar.kind, read_bar.hue) = (BarKind::Read, None);
            read_bar.label = tr!(context: "what a person gets", "reads {values}", values = "…");
            0..read.until_us
        } else {
            read.until_us..u64::MAX
        };

        let screen_ms = |us| source.pacing.screen_ms(SimTime(us));
        let changes = source.pacing.changes_after(SimTime(write.from_us));
        let changes = changes.map(|at| at.0).take_while(|us| *us < read.from_us);
        let moments = [write.from_us]
            .into_iter()
            .chain(changes)
            .chain([read.from_us]);
        let mut corners = vec![(screen_ms(source.start().0.min(write.from_us)), 0.0)];
        corners.extend(moments.map(|us| (screen_ms(us), axis.x(us - write.from_us))));
        corners.extend([
            (screen_ms(read.until_us), read_bar.until),
            (screen_ms(source.end.0), strip_w),
        ]);

        let lane = |(name, bars): (&str, [StripBar; 2])| StripLane {
            name: fit(name, Face::Plain, STRIP_TYPE, left - GAP),
            bars: bars.into(),
        };
        Some(Strip {
            lanes: names.into_iter().zip(bars).map(lane).collect(),
            left,
            right,
            scale: Scale { corners },
            is_before_and_after: true,
            held_us,
        })
    }
}

impl SharedAxis {
    fn x(&self, since_us: u64) -> f64 {
        self.left + since_us as f64 * self.px_per_us
    }

    fn bars(&self, source: &StripSource<'_>, [write, read]: &[LaneOp<'_>; 2]) -> [StripBar; 2] {
        let x = |us: u64| self.x(us - write.from_us);
        let bar = |op: &LaneOp<'_>, until: f64| {
            let (from, look) = (x(op.from_us), op.look(source, 0.0));
            StripBar {
                from,
                until,
                kind: look.kind,
                hue: look.hue,
                label: look.label(until - from),
                middle: from.midpoint(until),
            }
        };
        // Somebody else may read while the write still waits. Then the label is before that read.
        let mut write_bar = bar(write, x(write.until_us.min(read.from_us)));
        let time = wait_words(write.until_us - write.from_us);
        let labels = [format!("{} · {time}", write_bar.label), time];
        let room = write_bar.until - write_bar.from - GAP;
        write_bar.label = labels
            .into_iter()
            .find(|label| label_width(label) <= room)
            .unwrap_or_default();
        write_bar.until = x(write.until_us).min(self.right);
        [
            write_bar,
            bar(read, x(read.until_us).max(x(read.from_us) + self.read_w)),
        ]
    }
}
