//! The strip of the time line: the few operations around a moment, as labelled bars in a lane for each person.
//!
//! These operations are its *window*. The rest of the run is squeezed into a margin on each side, so the strip still
//! leads everywhere. A strip stays the same for as long as it [holds](Strip::holds) the cursor.

use std::ops::Range;

use replication::primitives::ids::ClientId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use run_index::{DisplayOptions, film_start, visible_client_count};
use text::language::tr_in;
use text::msg;

use super::Pacing;
use super::operations::{LaneOp, STRIP_TYPE, near};
use super::scale::{Scale, ScaleDemands};
use crate::index::SceneIndex;
use crate::shapes::label::{Face, fit, width};
use crate::shapes::tone::Hue;

/// How many operations of a run the window shows, if there is room. A run with only one more is shown whole.
const SHOWN: usize = 5;
/// The most lanes.
const LANES_MAX: usize = 4;
/// The height that the marks need, and the least height of a lane, in pixels.
const MARKS_HEIGHT: f64 = 16.0;
pub(super) const LANE_HEIGHT: f64 = 17.0;
/// The least room between two bars of a lane, and after a name, in pixels.
pub(super) const GAP: f64 = 4.0;
/// The share of the strip's width that a margin has, and the limits for that, in pixels.
const MARGIN: (f64, f64, f64) = (0.07, 20.0, 80.0);
/// The share of the strip's width that names may have.
const NAMES_SHARE: f64 = 0.2;
/// In a short strip, the names may still be this wide, which is enough for five letters.
const NAMES_WIDTH: f64 = 44.0;
/// A bar may ask for half of the window, within these limits, in pixels.
const BAR_WIDTH_MAX: (f64, f64) = (132.0, 220.0);
/// What the lanes of two runs are called, and the same on a strip that is narrower than [`NARROW`] pixels.
const RUNS: [(&str, &str); 2] = [
    (msg!(context: "of two runs", "First"), "1"),
    (msg!(context: "of two runs", "Second"), "2"),
];
const NARROW: f64 = 320.0;

/// What a strip is made from.
pub struct StripSource<'a> {
    /// A run, or two that share a cursor.
    pub runs: &'a [(&'a dyn Run, &'a SceneIndex)],
    /// Their pacing.
    pub pacing: &'a Pacing,
    /// The last place of the cursor.
    pub end: SimTime,
    /// Whether a violation marks its read.
    pub is_shown: &'a dyn Fn(&dyn Run, &Violation) -> bool,
}

/// The operations around a moment. All places are in pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Strip {
    /// A lane for each person, or for each of two runs. If there are too many people, those who acted last get one.
    pub lanes: Vec<StripLane>,
    /// Where the window begins. The names are before it.
    pub left: f64,
    /// Where it ends.
    pub right: f64,
    /// Where moments are.
    pub scale: Scale,
    /// Whether its second lane is the run before a change, in which the cursor has no place.
    pub is_before_and_after: bool,
    /// The places of the cursor for which it is good, in microseconds.
    pub(super) held_us: Range<u64>,
}

/// The operations of a person, or of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct StripLane {
    /// "Alice", or "First".
    pub name: String,
    /// The operations, in order.
    pub bars: Vec<StripBar>,
}

/// An operation. It may reach into a margin.
#[derive(Clone, Debug, PartialEq)]
pub struct StripBar {
    /// Where it begins.
    pub from: f64,
    /// Where it ends.
    pub until: f64,
    /// What it is.
    pub kind: BarKind,
    /// The colour of the write, or of the version that a read saw.
    pub hue: Option<Hue>,
    /// "writes $40", in the page's language.
    pub label: String,
    /// Where the middle of the label is.
    pub middle: f64,
}

/// What a bar stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BarKind {
    /// A write that was done.
    Write,
    /// A read that was answered.
    Read,
    /// A read whose answer broke a promise.
    Broken,
    /// An operation that was refused, or has no answer.
    Failed,
}

/// A lane before its window is chosen: its name, and its operations near the cursor.
type NearLane<'a> = (&'a str, Vec<LaneOp<'a>>);

/// A window: it has everything between these places of the cursor, in microseconds.
type WindowUs = (u64, u64);

/// Everything that decides which window is chosen.
struct WindowChoice<'a> {
    source: &'a StripSource<'a>,
    lanes: &'a [NearLane<'a>],
    /// The window of the whole run.
    whole: WindowUs,
    /// The width of the strip, and of its two margins.
    width: f64,
    margins: (f64, f64),
}

impl StripSource<'_> {
    /// The first place of the cursor on the strip.
    pub(super) fn start(&self) -> SimTime {
        film_start(self.runs[0].0)
    }
}

impl BarKind {
    /// Its class in style sheets.
    pub fn class(self) -> &'static str {
        match self {
            BarKind::Write => "op-write",
            BarKind::Read => "op-read",
            BarKind::Broken => "op-broken",
            BarKind::Failed => "op-failed",
        }
    }
}

impl Strip {
    /// The strip around a place of the cursor, for a size in pixels. If it is too low for a lane, it is only a scale.
    pub fn around(source: &StripSource<'_>, cursor: SimTime, size: (f64, f64)) -> Strip {
        let (lanes_max, start) = (lanes_in(size.1), source.start());
        let cursor = cursor.max(start);
        let mut lanes = all_lanes(source, cursor, size.0 < NARROW);
        for (_, ops) in &mut lanes {
            ops.retain(|op| op.until_us > start.0);
        }
        let calm_us = keep_busiest(&mut lanes, lanes_max, cursor.0);
        let named = |(name, _): &NearLane<'_>| width(name, Face::Plain, STRIP_TYPE) + 2.0 * GAP;
        let names = lanes.iter().map(named).fold(0.0, f64::max);
        let margin = (MARGIN.0 * size.0).clamp(MARGIN.1, MARGIN.2);
        let ends = lanes.iter().filter_map(|(_, ops)| ops.last());
        let choice = WindowChoice {
            source,
            lanes: &lanes,
            whole: (
                start.0,
                ends.fold(source.end.0.max(start.0 + 1), |end, op| {
                    end.max(op.until_us)
                }),
            ),
            width: size.0,
            margins: if lanes.is_empty() {
                (0.0, 0.0)
            } else {
                (
                    names.min(NAMES_WIDTH.max(NAMES_SHARE * size.0)).max(margin),
                    margin,
                )
            },
        };
        let window = choice.around(cursor.0);
        let first_us = if window.0 > start.0 { window.0 + 1 } else { 0 };
        let after_us = Some(window.1).filter(|us| *us < choice.whole.1);
        Strip {
            held_us: first_us.max(calm_us.start)..after_us.unwrap_or(u64::MAX).min(calm_us.end),
            ..choice.strip(window)
        }
    }

    /// Whether the cursor is in the window, and nobody has acted who has no lane.
    pub fn holds(&self, cursor: SimTime) -> bool {
        self.held_us.contains(&cursor.0)
    }
}

/// How many lanes a strip of this height has room for.
fn lanes_in(height: f64) -> usize {
    LANES_MAX.min(((height - MARKS_HEIGHT) / LANE_HEIGHT) as usize)
}

/// A lane for each person, or for each of two runs.
fn all_lanes<'a>(source: &StripSource<'a>, cursor: SimTime, is_narrow: bool) -> Vec<NearLane<'a>> {
    let people = |run: usize| {
        let scenario = source.runs[run].0.scenario();
        0..visible_client_count(scenario, DisplayOptions::of(scenario))
    };
    // One more than the largest window has, because that one is its border.
    let near = |whose| near(source, whose, cursor, SHOWN + 2);
    if source.runs.len() > 1 {
        let of_run = |(run, (long, short))| {
            let name = if is_narrow {
                short
            } else {
                tr_in("of two runs", long)
            };
            (name, near((run, people(run))))
        };
        return RUNS.into_iter().enumerate().map(of_run).collect();
    }
    let names = &source.runs[0].0.scenario().names;
    let of_person = |it: usize| (names.client(ClientId(it as u8)), near((0, it..it + 1)));
    people(0).map(of_person).collect()
}

/// Keeps so many lanes: those in which something happened last, or else will happen first. Returns the time around the
/// cursor in which nothing happens in the others.
fn keep_busiest(lanes: &mut Vec<NearLane<'_>>, count: usize, cursor_us: u64) -> Range<u64> {
    let calm = |(_, ops): &NearLane<'_>| {
        let events = || ops.iter().flat_map(|op| [op.from_us, op.until_us]);
        let last = events().rfind(|us| *us <= cursor_us);
        last.unwrap_or(0)..events().find(|us| *us > cursor_us).unwrap_or(u64::MAX)
    };
    let mut calm_us = 0..u64::MAX;
    if count == 0 {
        lanes.clear();
    }
    while lanes.len() > count {
        let all = lanes.iter().map(calm).enumerate();
        if let Some((number, its)) = all.max_by_key(|(_, it)| (cursor_us - it.start, it.end)) {
            calm_us = calm_us.start.max(its.start)..calm_us.end.min(its.end);
            lanes.remove(number);
        }
    }
    calm_us
}

/// The operations that are in a window, or partly so.
fn within<'a, 'b>(ops: &'a [LaneOp<'b>], window: WindowUs) -> impl Iterator<Item = &'a LaneOp<'b>> {
    let is_inside = move |op: &&LaneOp<'_>| op.until_us > window.0 && op.from_us < window.1;
    ops.iter().filter(is_inside)
}

impl WindowChoice<'_> {
    /// Begins with what goes on at the cursor, and adds earlier and later operations in turn while there is room.
    fn around(&self, cursor_us: u64) -> WindowUs {
        let ops = || self.lanes.iter().flat_map(|(_, ops)| ops);
        let ends = ops().map(|op| op.until_us).filter(|us| *us < cursor_us);
        let starts = ops().map(|op| op.from_us).filter(|us| *us > cursor_us);
        // The borders that the window may have on each side. The nearest one is the last.
        let mut borders: [Vec<u64>; 2] = [
            ends.chain([self.whole.0]).collect(),
            starts.chain([self.whole.1]).collect(),
        ];
        for side in &mut borders {
            sort_by_key(side, |us| (0, u64::MAX - us.abs_diff(cursor_us)));
            side.dedup();
        }
        let nearest = |side: &Vec<u64>| side[side.len() - 1];
        let window = |borders: &[Vec<u64>; 2]| (nearest(&borders[0]), nearest(&borders[1]));
        let mut has_grown = true;
        while std::mem::take(&mut has_grown) {
            for side in 0..2 {
                if let [.., _, border] = borders[side][..] {
                    borders[side].pop();
                    if self.has_room(window(&borders)) {
                        has_grown = true
                    } else {
                        borders[side].push(border)
                    }
                }
            }
        }
        window(&borders)
    }

    fn has_room(&self, window: WindowUs) -> bool {
        let counts = self
            .lanes
            .iter()
            .map(|(_, ops)| within(ops, window).count());
        let most = (SHOWN + usize::from(window == self.whole)) * self.source.runs.len();
        let (left, right) = self.edges(window);
        counts.sum::<usize>() <= most
            && self.demands(window, self.bar_width_max()).width() <= right - left
    }

    /// Where a window begins and ends. If nothing comes after it, it needs no margin there.
    fn edges(&self, window: WindowUs) -> (f64, f64) {
        let is_last = window.1 == self.whole.1;
        let after = if is_last { 0.0 } else { self.margins.1 };
        (self.margins.0, self.width - after)
    }

    fn bar_width_max(&self) -> f64 {
        let half = 0.5 * (self.width - self.margins.0 - self.margins.1) - 2.0 * GAP;
        half.clamp(BAR_WIDTH_MAX.0, BAR_WIDTH_MAX.1)
    }

    /// What a window needs, if labels are cut short at this width.
    fn demands(&self, window: WindowUs, width_max: f64) -> ScaleDemands {
        let mut widths = vec![(window.0, window.1, 0.0)];
        for (_, ops) in self.lanes {
            let mut free_us = window.0;
            for op in within(ops, window) {
                let (from_us, until_us) = (op.from_us.max(window.0), op.until_us.min(window.1));
                let width = op
                    .look(self.source, self.bar_width_max())
                    .width
                    .min(width_max);
                widths.extend([(free_us, from_us, GAP), (from_us, until_us, width)]);
                free_us = until_us;
            }
            widths.push((free_us, window.1, GAP));
        }
        ScaleDemands::new(self.source.pacing, widths)
    }

    fn strip(&self, window: WindowUs) -> Strip {
        let pacing = self.source.pacing;
        let (left, right) = self.edges(window);
        let whole_ms = [self.whole.0, self.whole.1].map(|us| pacing.screen_ms(SimTime(us)));
        // Long labels get the room that is left.
        let wider = [2.0, 1.5, 1.2].map(|factor| factor * self.bar_width_max());
        let fits = |width_max: &f64| self.demands(window, *width_max).width() <= right - left;
        let width_max = wider.into_iter().find(fits).unwrap_or(self.bar_width_max());
        let scale = (self.demands(window, width_max)).scale((left, right), self.width, whole_ms);
        let bar = |op: &LaneOp<'_>| {
            let look = op.look(self.source, self.bar_width_max());
            let [from, until] = [op.from_us, op.until_us].map(|us| scale.x(pacing, SimTime(us)));
            let (first, last) = (from.max(left), until.min(right));
            StripBar {
                from,
                until,
                kind: look.kind,
                hue: look.hue,
                label: look.label(last - first),
                middle: first.midpoint(last),
            }
        };
        let lane = |(name, ops): &NearLane<'_>| StripLane {
            name: fit(name, Face::Plain, STRIP_TYPE, left - GAP),
            bars: within(ops, window).map(bar).collect(),
        };
        Strip {
            lanes: self.lanes.iter().map(lane).collect(),
            left,
            right,
            scale,
            is_before_and_after: false,
            held_us: 0..0,
        }
    }
}
