//! The positions of lanes and moments, and the size of the type.
//!
//! Events are spaced by their order. Each message, bar and label asks for some room between two moments, and the gaps
//! between those moments grow until it has that. Lengths without a unit are multiples of the type size.

use replication::primitives::ids::{Place, RegionId};
use replication::primitives::ordered::sort_by_key;
use run_index::Moment;

use super::axis::{Axis, Window};
use super::bands::{Band, BandKind};
use super::contents::DiagramContents;
use super::managers::{lane_name, shares_lane};
use super::parts::Lane;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, width};

/// The smallest and the largest type, in pixels.
const TYPE_SIZES: (f64, f64) = (12.0, 17.0);
/// The gap between two moments that nothing else keeps apart.
const GAP: f64 = 0.3;
/// A step within a copy, such as writing to its disk, takes at most this long, in microseconds. It gets a narrow gap.
const INSTANT_US: u64 = 2_000;
/// The width of a message.
const SLANT: f64 = 2.4;
/// If the width does not do, gaps and messages shrink by these factors, and bars get this one of their wordings.
const SQUEEZES: [(f64, usize); 6] = [(1.0, 1), (0.6, 1), (0.6, 2), (0.3, 2), (0.3, 3), (0.1, 3)];
/// The room above the first lane and below the last one.
const MARGIN: f64 = 2.5;
/// The distance between two lanes: what their labels need, and the most.
const LANES_APART: (f64, f64) = (3.4, 9.0);
/// The width of a crown with its gap.
pub(super) const CROWN: f64 = 1.5;
/// How far the lanes reach beyond the last moment, if no words need more.
const TAIL: f64 = 1.6;

/// Where lanes and moments are.
pub(super) struct Plan {
    pub size: (f64, f64),
    /// The size of the type, in pixels.
    pub em: f64,
    /// Where the lanes begin, to the right of their names, and where they end.
    pub ends: (f64, f64),
    pub plot: Rect,
    pub axis: Axis,
    /// Whether the axis has true time, which is then written below it.
    pub has_times: bool,
    pub lanes: Vec<Lane>,
    /// How far apart they are, in pixels.
    pub step: f64,
    /// Whether the same copies lead all the time. Then they have crowns beside their names.
    pub has_fixed_leaders: bool,
    /// Whether it is so crowded that the bars have no verbs.
    pub is_tight: bool,
}

impl Plan {
    /// The plan for a size in pixels. Without an axis, events are spaced by their order.
    pub fn of(
        moment: &Moment<'_>,
        contents: &DiagramContents,
        size: (f64, f64),
        axis: Option<Axis>,
    ) -> Plan {
        let (window, places) = (contents.window, Plan::places(moment, contents));
        let mut reigns = contents
            .bands
            .iter()
            .filter(|it| matches!(it.kind, BandKind::Leads(_)));
        let has_crowns = reigns.clone().next().is_some();
        let has_fixed_leaders = !reigns.any(|reign| {
            let is_rival = |it: &Band| it.kind == reign.kind && it.seq != reign.seq;
            reign.during.from_us > window.from_us || contents.bands.iter().any(is_rival)
        });
        let names = places.iter().map(|it| text_w(lane_name(moment, *it)));
        let regions = places
            .iter()
            .filter_map(|it| region(moment, *it))
            .map(|(_, name)| text_w(name) / 1.1);
        let crown = if has_crowns && has_fixed_leaders {
            CROWN
        } else {
            0.0
        };
        let (smallest, largest) = TYPE_SIZES;
        let most = size.0 / smallest;
        let names = names.chain(regions).fold(0.0, f64::max).min(0.22 * most) + crown + 1.2;
        let first_values = contents
            .holdings
            .chunk_by(|a, b| a.node == b.node)
            .map(|its| text_w(&its[0].words));
        let lead = first_values.fold(1.0, f64::max).min(0.07 * most);
        let last_values = contents.holdings.iter().map(|it| (it.from_us, &it.words));
        let last_words = last_values.chain(
            contents
                .bands
                .iter()
                .map(|it| (it.during.from_us, &it.words)),
        );
        let last_words = last_words.filter(|(us, _)| us + INSTANT_US >= window.to_us);
        let tail = last_words.fold(TAIL, |tail, (_, words)| tail.max(text_w(words) + 0.5));
        let beside = names + lead + tail.min(0.1 * most) + 0.5;

        let moments = moments(contents);
        let (mut gaps, mut is_tight) = (Vec::new(), false);
        for (factor, wording) in SQUEEZES {
            (gaps, is_tight) = (spread(contents, &moments, factor, wording), wording >= 2);
            if beside + gaps.iter().sum::<f64>() <= most {
                break;
            }
        }
        let has_times = axis.as_ref() == Some(&Axis::even(window)) && moments.len() > 2;
        let foot = f64::from(u8::from(has_times) + u8::from(!contents.footnote.is_empty())) * 1.2;
        let between = places.len().saturating_sub(1).max(1) as f64;
        let by_width = size.0 / (beside + gaps.iter().sum::<f64>());
        let by_height = size.1 / (between * LANES_APART.0 + 2.0 * MARGIN + foot);
        let em = if contents.is_sketch {
            smallest
        } else {
            by_width.min(by_height).floor().clamp(smallest, largest)
        };
        let high = size.1 - foot * em;
        let margin = (MARGIN * em).min(0.75 * high / (between + 1.0)).max(em);
        let step = ((high - 2.0 * margin) / between)
            .min(LANES_APART.1 * em)
            .max(1.0);
        let top = (high - step * between) / 2.0;
        let lanes = places.into_iter().enumerate();
        let lanes = lanes.map(|(row, place)| Lane {
            place,
            y: top + row as f64 * step,
        });
        let wide = (size.0 - beside * em).max(1.0);
        Plan {
            size,
            em,
            ends: (names * em, size.0 - 0.5 * em),
            plot: Rect::new(
                (names + lead) * em,
                top - margin,
                wide,
                step * between + 2.0 * margin,
            ),
            axis: axis.unwrap_or_else(|| Axis::spaced(&moments, &gaps)),
            has_times,
            lanes: lanes.collect(),
            step,
            has_fixed_leaders,
            is_tight,
        }
    }

    /// The places that have a lane, from the top down. Vector clocks count for all places, so then all have one.
    pub fn places(moment: &Moment<'_>, contents: &DiagramContents) -> Vec<Place> {
        let mut places = all_places(moment);
        if contents.is_sketch || !moment.run.scenario().shows_clocks() {
            places.retain(|place| contents.places.contains(place));
        }
        places
    }

    /// The position of a moment. One outside the window is at an end of the lanes.
    pub fn x(&self, us: u64) -> f64 {
        match self.axis.window() {
            window if us < window.from_us => self.ends.0,
            window if us > window.to_us => self.ends.1,
            _ => self.plot.x + self.axis.share(us) * self.plot.w,
        }
    }

    pub fn y(&self, place: Place) -> Option<f64> {
        let lane = self.lanes.iter().find(|lane| lane.place == place);
        lane.map(|lane| lane.y)
    }

    pub fn point(&self, us: u64, place: Place) -> Option<Point> {
        self.y(place).map(|y| Point::new(self.x(us), y))
    }

    /// Half the height of a bar, in pixels.
    pub fn half_bar(&self) -> f64 {
        (0.9 * self.em).min(0.24 * self.step).max(0.6 * self.em)
    }

    /// The rectangle of a period on a lane, which reaches `half` pixels above and below it.
    pub fn stretch(&self, place: Place, during: Window, half: f64) -> Option<Rect> {
        let from = self.point(during.from_us, place)?;
        Some(Rect::new(
            from.x,
            from.y - half,
            self.x(during.to_us) - from.x,
            2.0 * half,
        ))
    }
}

/// All places from the top down. The copies are in the middle, and the people on both sides of them, so that few arrows
/// cross a person's lane. People who share a proxy or hand work to each other stay together.
pub(super) fn all_places(moment: &Moment<'_>) -> Vec<Place> {
    let (scenario, structure) = (moment.run.scenario(), moment.structure);
    let clients = moment
        .clients()
        .iter()
        .map(|client| Place::Client(client.id));
    let mut places: Vec<Place> = clients
        .chain(scenario.real_nodes().map(Place::Node))
        .collect();
    let home = |place| region_of(moment, place).map_or(0, |region| u64::from(region.0));
    let people = || places.iter().filter(|it| matches!(it, Place::Client(_)));
    let first_home = people().map(|it| home(*it)).min();
    let has_one_home = people().map(|it| home(*it)).max() == first_home;
    let has_proxy = structure
        .proxy()
        .is_some_and(|it| places.contains(&Place::Node(it)));
    let hand_over = !scenario.handovers().is_empty() && region(moment, places[0]).is_none();
    let stay_together = scenario.shows_clocks() || has_proxy || hand_over;
    let above = (scenario.clients.len() / 2).max(1);
    // By side, then by region, then by number, which fits in the lowest byte.
    sort_by_key(&mut places, |place| match *place {
        Place::Client(client) => {
            let is_above = if has_one_home {
                usize::from(client.0) < above
            } else {
                Some(home(*place)) == first_home
            };
            let side = if is_above || stay_together { 0 } else { 3 };
            (side, home(*place) << 8 | u64::from(client.0))
        }
        Place::Node(node) if Some(node) == structure.proxy() => (1, 0),
        Place::Node(_) if shares_lane(moment, *place) => (2, u64::MAX),
        Place::Node(node) => (2, home(*place) << 8 | u64::from(node.0)),
    });
    places
}

fn region_of(moment: &Moment<'_>, place: Place) -> Option<RegionId> {
    match place {
        Place::Client(client) => moment
            .structure
            .region_by_client
            .get(usize::from(client.0))
            .copied(),
        Place::Node(node) => moment
            .structure
            .region_by_node
            .get(usize::from(node.0))
            .copied(),
    }
}

/// A place's region and its name, if regions say more than the names of the copies.
pub(super) fn region<'a>(moment: &Moment<'a>, place: Place) -> Option<(RegionId, &'a str)> {
    let (regions, of) = (&moment.names.regions, region_of(moment, place)?);
    let are_copies = regions.len() >= moment.structure.nodes.into() && moment.is_multi_leader()
        || regions.iter().all(|name| moment.names.nodes.contains(name));
    let name = regions.get(usize::from(of.0))?;
    (regions.len() > 1 && !are_copies && !shares_lane(moment, place))
        .then(|| (of, text::language::name(name)))
}

/// The width of bold words.
fn text_w(words: &str) -> f64 {
    width(words, Face::Title, 1.0)
}

/// The moments at which something begins or ends, with the ends of the window, in order.
fn moments(contents: &DiagramContents) -> Vec<u64> {
    let window = contents.window;
    let periods = (contents.passages.iter().map(|it| it.during))
        .chain(contents.bars.iter().map(|it| it.during))
        .chain(contents.bands.iter().map(|it| it.during))
        .chain([window]);
    let mut all: Vec<u64> = periods.flat_map(|it| [it.from_us, it.to_us]).collect();
    all.extend(contents.holdings.iter().map(|it| it.from_us));
    all.extend(contents.remarks.iter().map(|it| it.at_us));
    all.retain(|us| window.holds(*us));
    sort_by_key(&mut all, |us| (*us, 0));
    all.dedup();
    all
}

/// The gap after each moment.
fn spread(contents: &DiagramContents, moments: &[u64], factor: f64, wording: usize) -> Vec<f64> {
    let mut needs: Vec<(usize, usize, f64)> = Vec::new();
    let mut need = |from_us: u64, to_us: u64, room: f64| {
        let column = |us| moments.partition_point(|it| *it < contents.window.nearest(us));
        needs.push((column(from_us), column(to_us), room));
    };
    for passage in &contents.passages {
        let words = if passage.is_one_of_many {
            text_w(&passage.words).min(4.0) + 1.0
        } else {
            0.0
        };
        need(
            passage.during.from_us,
            passage.during.to_us,
            factor * SLANT.max(words),
        );
    }
    for (place, bar) in contents.bars.iter().enumerate() {
        need(
            bar.during.from_us,
            bar.during.to_us,
            text_w(&bar.wordings[wording]) + 0.9,
        );
        let next = contents.bars[place + 1..]
            .iter()
            .find(|it| it.op.client == bar.op.client);
        need(
            bar.during.to_us,
            next.map_or(0, |it| it.during.from_us),
            factor,
        );
    }
    let labelled: Vec<_> = contents
        .holdings
        .iter()
        .filter(|it| !it.words.is_empty())
        .collect();
    for pair in labelled
        .windows(2)
        .filter(|pair| pair[0].node == pair[1].node)
    {
        if pair[0].from_us > contents.window.from_us {
            need(
                pair[0].from_us,
                pair[1].from_us,
                factor * (text_w(&pair[0].words) + 0.6),
            );
        }
    }
    for band in &contents.bands {
        need(
            band.during.from_us,
            band.during.to_us,
            factor * (text_w(&band.words) + 0.6),
        );
    }
    for (place, remark) in contents.remarks.iter().enumerate() {
        let next = contents.remarks[place + 1..]
            .iter()
            .find(|it| it.place == remark.place);
        need(
            remark.at_us,
            next.map_or(0, |it| it.at_us),
            factor * text_w(&remark.words) + 0.4,
        );
    }
    if let Some((_, late, _)) = contents.lateness {
        need(late.from_us, late.to_us, factor * 2.0 * SLANT);
    }
    needs.retain(|(from, to, _)| from < to);
    // Short needs come first. Then a long one often has its room already.
    sort_by_key(&mut needs, |(from, to, _)| ((to - from) as u64, 0));
    let gap = |pair: &[u64]| {
        factor
            * GAP
            * if pair[1] - pair[0] <= INSTANT_US {
                0.2
            } else {
                1.0
            }
    };
    let mut gaps: Vec<f64> = moments.windows(2).map(gap).collect();
    for (from, to, room) in needs {
        let growth = (room / gaps[from..to].iter().sum::<f64>()).max(1.0);
        gaps[from..to].iter_mut().for_each(|gap| *gap *= growth);
    }
    gaps
}
