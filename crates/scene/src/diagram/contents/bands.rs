//! The bands of a space-time diagram: shaded periods on a lane, during which a node leads or a place has a fault.
//!
//! A *lane* is the horizontal line of one `Place`: a client or a node. A *cut* separates two sets of places (its *sides*) in the
//! network.

use narration::Wording;
use narration::phrases::places::{all_places, signed_skew};
use narration::quantity::duration;
use replication::primitives::ids::{PartitionId, Place, Places};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, Record, Seq};
use run_index::Moment;
use text::tr;

use super::wording::comma_list;
use crate::diagram::axis::Window;

/// The most places that the text of a cut names.
const NAMED_PLACES_MAX: usize = 3;

/// A period during which a client or a node is in some state.
pub(in crate::diagram) struct Band {
    /// The record that began the period.
    pub seq: Seq,
    pub kind: BandKind,
    pub place: Place,
    pub during: Window,
    pub text: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::diagram) enum BandKind {
    /// The node leads, or believes that it does. Two at the same time are a split brain.
    Leads(PartitionId),
    Down,
    Paused,
    /// A network cut separates the place from others. Only the places on its smaller side get a band.
    CutOff,
    /// Messages between two sets of places take longer. Only the smaller set gets bands.
    Slow,
    /// The node's clock is wrong.
    Skewed,
}

impl BandKind {
    pub fn is_leadership(self) -> bool {
        matches!(self, BandKind::Leads(_))
    }

    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        match self {
            BandKind::Leads(_) => "leads-band",
            BandKind::Down => "down-band",
            BandKind::CutOff => "cut-band",
            BandKind::Paused | BandKind::Slow | BandKind::Skewed => "slow-band",
        }
    }
}

/// Returns the bands that last into a window, in the order of their starts.
pub(super) fn bands(moment: &Moment<'_>, window: Window) -> Vec<Band> {
    let mut builder = BandBuilder::default();
    let changes = moment.index.events.state_changes().iter();
    for record in changes.filter_map(|seq| moment.record(*seq)) {
        builder.apply(moment, record);
    }
    let mut bands = builder.ended;
    bands.extend(builder.open);
    bands.retain(|band| {
        let visible_from_us = window.from_us.max(band.during.from_us);
        band.during.overlaps(window) && band.during.to_us > visible_from_us
    });
    // The key of this sort is always a pair. The second part is not needed here.
    sort_by_key(&mut bands, |band| (band.seq.0.into(), 0));
    bands
}

/// Turns the records of a run, in order, into bands.
#[derive(Default)]
struct BandBuilder {
    open: Vec<Band>,
    ended: Vec<Band>,
    faulty_links: Vec<FaultyLink>,
}

/// A link that is cut or slow.
struct FaultyLink {
    kind: BandKind,
    /// The end on the smaller side, which gets the band.
    marked: Place,
    peer: Place,
}

impl BandBuilder {
    fn apply(&mut self, moment: &Moment<'_>, record: &Record) {
        match record.kind {
            Kind::Crashed { node, .. } => {
                let (place, text) = (
                    Place::Node(node),
                    tr!(context: "the state of a replica", "down"),
                );
                self.begin(BandKind::Down, place, record, text);
                // A replica that is down is no longer paused, and leads nothing.
                for partition in moment.partitions() {
                    self.end(BandKind::Leads(partition), place, record);
                }
                self.end(BandKind::Paused, place, record);
            }
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let (kind, place) = (BandKind::Leads(partition), Place::Node(node));
                let text = if moment.structure.partitions <= 1 {
                    tr!("leader, epoch {epoch}")
                } else {
                    let number = partition.0 + 1;
                    tr!("partition {number}, epoch {epoch}")
                };
                self.end(kind, place, record);
                self.begin(kind, place, record, &text);
            }
            Kind::SteppedDown {
                node, partition, ..
            } => self.end(BandKind::Leads(partition), Place::Node(node), record),
            Kind::Restarted { node } => self.end(BandKind::Down, Place::Node(node), record),
            Kind::Paused { node } => {
                let text = tr!(context: "the state of a replica", "paused");
                self.begin(BandKind::Paused, Place::Node(node), record, text);
            }
            Kind::Resumed { node } => self.end(BandKind::Paused, Place::Node(node), record),
            Kind::Skewed { node, by_us } => {
                self.end(BandKind::Skewed, Place::Node(node), record);
                if by_us != 0 {
                    let text = tr!(context: "how far a clock is off", "clock {offset}", offset = signed_skew(by_us));
                    self.begin(BandKind::Skewed, Place::Node(node), record, &text);
                }
            }
            Kind::Cut { from, to, .. } => {
                let text = tr!(context: "the state of a replica", "cut off");
                self.begin_link_fault(BandKind::CutOff, from, to, record, text);
                self.update_cut_texts(moment, record);
            }
            Kind::Slowed { from, to, by_us } => {
                self.end_link_fault(BandKind::Slow, from, to, record);
                if by_us > 0 {
                    let text = tr!("+{time} on its links", time = duration(by_us));
                    self.begin_link_fault(BandKind::Slow, from, to, record, &text);
                }
            }
            Kind::Healed { from, to } => {
                self.end_link_fault(BandKind::CutOff, from, to, record);
                self.end_link_fault(BandKind::Slow, from, to, record);
                self.update_cut_texts(moment, record);
            }
            _ => {}
        }
    }

    /// Begins a band at a record, unless the place has an open one of that kind.
    fn begin(&mut self, kind: BandKind, place: Place, record: &Record, text: &str) {
        if self.open_index(kind, place).is_none() {
            self.open.push(Band {
                seq: record.seq,
                kind,
                place,
                during: Window::new(record.at.0, u64::MAX),
                text: text.to_owned(),
            });
        }
    }

    fn end(&mut self, kind: BandKind, place: Place, record: &Record) {
        if let Some(index) = self.open_index(kind, place) {
            let mut band = self.open.remove(index);
            band.during.to_us = record.at.0;
            self.ended.push(band);
        }
    }

    fn open_index(&self, kind: BandKind, place: Place) -> Option<usize> {
        (self.open.iter()).position(|band| (band.kind, band.place) == (kind, place))
    }

    /// Notes that the links between two sets of places are cut or slow, and begins bands for the smaller set.
    fn begin_link_fault(
        &mut self,
        kind: BandKind,
        from: Places,
        to: Places,
        record: &Record,
        text: &str,
    ) {
        let is_from_smaller = from.iter().count() <= to.iter().count();
        let (smaller, larger) = if is_from_smaller {
            (from, to)
        } else {
            (to, from)
        };
        for marked in smaller.iter() {
            self.begin(kind, marked, record, text);
            let links = larger.iter().map(|peer| FaultyLink { kind, marked, peer });
            self.faulty_links.extend(links);
        }
    }

    /// Repairs the links between two sets of places, and ends the bands of the places that have no such faulty link left.
    fn end_link_fault(&mut self, kind: BandKind, from: Places, to: Places, record: &Record) {
        let connects = |a: Place, b: Place| from.contains(a) && to.contains(b);
        self.faulty_links.retain(|link| {
            let is_repaired = connects(link.marked, link.peer) || connects(link.peer, link.marked);
            link.kind != kind || !is_repaired
        });
        let marked = self.open.iter().filter(|band| band.kind == kind);
        let recovered = (marked.map(|band| band.place))
            .filter(|place| self.faulty_peers(kind, *place).next().is_none());
        for place in recovered.collect::<Vec<_>>() {
            self.end(kind, place, record);
        }
    }

    fn faulty_peers(&self, kind: BandKind, place: Place) -> impl Iterator<Item = Place> {
        (self.faulty_links.iter())
            .filter(move |link| (link.kind, link.marked) == (kind, place))
            .map(|link| link.peer)
    }

    /// Makes each open cut say from whom its place is cut off, if those are few. If that changes, a new band begins.
    fn update_cut_texts(&mut self, moment: &Moment<'_>, record: &Record) {
        let kind = BandKind::CutOff;
        let cuts = self.open.iter().filter(|band| band.kind == kind);
        for (place, old_text) in Vec::from_iter(cuts.map(|band| (band.place, band.text.clone()))) {
            let mut peers = Places::default();
            for peer in self.faulty_peers(kind, place) {
                peers.insert(peer);
            }
            // Clients that are not shown are not named.
            peers.clients &= all_places(moment).clients;
            let names = Vec::from_iter(peers.iter().map(|peer| moment.place_name(peer)));
            let text = if names.len() <= NAMED_PLACES_MAX {
                tr!(context: "the state of a replica", "cut off from {others}", others = comma_list(&names))
            } else {
                tr!(context: "the state of a replica", "cut off").to_owned()
            };
            if text != old_text {
                self.end(kind, place, record);
                self.begin(kind, place, record, &text);
            }
        }
    }
}
