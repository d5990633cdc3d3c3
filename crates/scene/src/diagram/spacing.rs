//! Spaces the events of a space-time diagram by their order, not by their times.
//!
//! Each message, bar and label demands some width between two times, and the gaps between those times grow until it has that.
//! Widths are in ems: multiples of the font size. A *transfer* is an arrow, a *bar* is a client's operation, a *band* is a shaded
//! period, and a *holding* is a replica's value.

use replication::primitives::ordered::sort_by_key;

use super::contents::Contents;
use crate::shapes::label::{Face, width};

/// The gap between two times that nothing else keeps apart.
const GAP_EM: f64 = 0.3;
/// A step within a replica, such as writing to its disk, takes at most this long. It gets only a part of the usual gap.
pub(super) const INSTANT_US: u64 = 2_000;
const INSTANT_GAP_SHARE: f64 = 0.2;
/// The width of a message's arrow.
const ARROW_EM: f64 = 2.4;
/// The attempts to fit the width, in order. Each is a factor for gaps and arrows, and an index into the four alternative labels of
/// a bar (the longest first): the label for which each bar must be wide enough.
const ATTEMPTS: [(f64, usize); 6] = [(1.0, 1), (0.6, 1), (0.6, 2), (0.3, 2), (0.3, 3), (0.1, 3)];
/// From this index on, the labels of a bar usually have no verb.
const FIRST_VERBLESS_LABEL: usize = 2;

pub(super) struct Spacing {
    /// The times at which something begins or ends, with both ends of the window, in order.
    pub times_us: Vec<u64>,
    /// The gap after each time but the last.
    pub gaps_em: Vec<f64>,
    /// Whether the bars have width only for labels without verbs.
    pub is_crowded: bool,
}

/// A width that something needs between two times, which are given by their indexes.
struct Demand {
    from: usize,
    to: usize,
    width_em: f64,
}

impl Spacing {
    /// Returns the most generous spacing whose total width `fits`, or else the tightest one.
    pub fn fit(contents: &Contents, fits: impl Fn(f64) -> bool) -> Spacing {
        let mut spacing = Spacing {
            times_us: event_times(contents),
            gaps_em: Vec::new(),
            is_crowded: false,
        };
        for (scale, bar_label) in ATTEMPTS {
            spacing.gaps_em = gaps(contents, &spacing.times_us, scale, bar_label);
            spacing.is_crowded = bar_label >= FIRST_VERBLESS_LABEL;
            if fits(spacing.total_em()) {
                break;
            }
        }
        spacing
    }

    pub fn total_em(&self) -> f64 {
        self.gaps_em.iter().sum()
    }
}

/// Returns the width of a bold text.
pub(super) fn text_em(text: &str) -> f64 {
    width(text, Face::Title, 1.0)
}

fn event_times(contents: &Contents) -> Vec<u64> {
    let periods = (contents.transfers.iter().map(|transfer| transfer.during))
        .chain(contents.bars.iter().map(|bar| bar.during))
        .chain(contents.bands.iter().map(|band| band.during))
        .chain([contents.window]);
    let mut times_us = Vec::from_iter(periods.flat_map(|period| [period.from_us, period.to_us]));
    times_us.extend(contents.holdings.iter().map(|holding| holding.from_us));
    times_us.extend(contents.remarks.iter().map(|remark| remark.at_us));
    times_us.retain(|us| contents.window.contains(*us));
    sort_by_key(&mut times_us, |us| (*us, 0));
    times_us.dedup();
    times_us
}

fn gaps(contents: &Contents, times_us: &[u64], scale: f64, bar_label: usize) -> Vec<f64> {
    let mut gaps = Vec::from_iter(times_us.array_windows().map(|[earlier, later]| {
        let is_instant = later - earlier <= INSTANT_US;
        scale * GAP_EM * if is_instant { INSTANT_GAP_SHARE } else { 1.0 }
    }));
    let mut demands = demands(contents, times_us, scale, bar_label);
    // Short demands come first. Then a long one often has its width already.
    sort_by_key(&mut demands, |demand| ((demand.to - demand.from) as u64, 0));
    for Demand { from, to, width_em } in demands {
        let growth = (width_em / gaps[from..to].iter().sum::<f64>()).max(1.0);
        gaps[from..to].iter_mut().for_each(|gap| *gap *= growth);
    }
    gaps
}

fn demands(contents: &Contents, times_us: &[u64], scale: f64, bar_label: usize) -> Vec<Demand> {
    let mut demands = Vec::new();
    let mut demand = |from_us: u64, to_us: u64, width_em: f64| {
        let index = |us| times_us.partition_point(|time_us| *time_us < contents.window.clamp(us));
        let (from, to) = (index(from_us), index(to_us));
        if from < to {
            demands.push(Demand { from, to, width_em });
        }
    };
    for transfer in &contents.transfers {
        let mut width_em = ARROW_EM;
        if transfer.is_replica_answer {
            width_em = width_em.max(text_em(&transfer.text).min(4.0) + 1.0);
        }
        let during = transfer.during;
        demand(during.from_us, during.to_us, scale * width_em);
    }
    for (index, bar) in contents.bars.iter().enumerate() {
        let label_em = text_em(&bar.labels[bar_label]) + 0.9;
        demand(bar.during.from_us, bar.during.to_us, label_em);
        // Between two bars of one client is a gap of one em, times `scale`.
        let mut later = contents.bars[index + 1..].iter();
        if let Some(next) = later.find(|next| next.op.client == bar.op.client) {
            demand(bar.during.to_us, next.during.from_us, scale);
        }
    }
    // A value needs its width before the next one on its lane. The first is written left of the plot.
    let values =
        Vec::from_iter((contents.holdings.iter()).filter(|holding| !holding.text.is_empty()));
    for [value, next] in values.array_windows() {
        if value.node == next.node && value.from_us > contents.window.from_us {
            let width_em = scale * (text_em(&value.text) + 0.6);
            demand(value.from_us, next.from_us, width_em);
        }
    }
    for band in &contents.bands {
        let width_em = scale * (text_em(&band.text) + 0.6);
        demand(band.during.from_us, band.during.to_us, width_em);
    }
    for (index, remark) in contents.remarks.iter().enumerate() {
        let mut later = contents.remarks[index + 1..].iter();
        if let Some(next) = later.find(|next| next.place == remark.place) {
            let width_em = scale * text_em(&remark.text) + 0.4;
            demand(remark.at_us, next.at_us, width_em);
        }
    }
    if let Some(late) = &contents.late_write {
        demand(late.delay.from_us, late.delay.to_us, scale * 2.0 * ARROW_EM);
    }
    demands
}
