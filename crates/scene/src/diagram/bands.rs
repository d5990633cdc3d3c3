//! The periods during which places had a problem, and who led when.

use narration::Wording;
use narration::phrases::places::{everywhere, skew};
use narration::quantity::duration;
use replication::primitives::ids::{PartitionId, Place, Places};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, Seq};
use run_index::Moment;
use text::language::joined;
use text::tr;

use super::axis::Window;

/// The most places that the words of a cut name.
const NAMED_MAX: usize = 3;

/// A period during which something is so at a place.
pub(super) struct Band {
    /// The record that began it.
    pub seq: Seq,
    pub kind: BandKind,
    pub place: Place,
    pub during: Window,
    pub words: String,
}

/// What is so at a place.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BandKind {
    /// It leads, or believes that it does. Two at the same time are a split brain.
    Leads(PartitionId),
    Down,
    Paused,
    /// Only the smaller side of a cut is marked.
    CutOff,
    /// Its messages take longer. Only the smaller side is marked.
    Slow,
    /// Its clock is wrong.
    Skewed,
}

impl BandKind {
    /// Its class in style sheets.
    pub fn class(self) -> &'static str {
        match self {
            BandKind::Leads(_) => "leads-band",
            BandKind::Down => "down-band",
            BandKind::CutOff => "cut-band",
            BandKind::Paused | BandKind::Slow | BandKind::Skewed => "slow-band",
        }
    }
}

/// The periods that last into a window, in the order of their beginnings.
pub(super) fn bands(moment: &Moment<'_>, window: Window) -> Vec<Band> {
    let mut faults = FaultIntervals::default();
    for record in moment
        .index
        .events
        .state_changes()
        .iter()
        .filter_map(|seq| moment.record(*seq))
    {
        faults.take(moment, record.seq, record.at.0, record.kind);
    }
    let mut all = faults.over;
    all.extend(faults.open);
    all.retain(|band| {
        band.during.meets(window) && band.during.to_us > window.from_us.max(band.during.from_us)
    });
    sort_by_key(&mut all, |band| (band.seq.0.into(), 0));
    all
}

/// The periods, as the records report them.
#[derive(Default)]
struct FaultIntervals {
    open: Vec<Band>,
    over: Vec<Band>,
    /// Links that are cut or slow, from the smaller side to the other.
    links: Vec<(BandKind, Place, Place)>,
}

impl FaultIntervals {
    fn take(&mut self, moment: &Moment<'_>, seq: Seq, at_us: u64, kind: Kind) {
        let mut begin = |fault, node, label: &str| {
            let place = Place::Node(node);
            self.begin(fault, place, (seq, at_us), label.to_owned());
        };
        match kind {
            Kind::Crashed { node, .. } => {
                begin(
                    BandKind::Down,
                    node,
                    tr!(context: "the state of a replica", "down"),
                );
                // A replica that is down is no longer paused, and leads nothing.
                for partition in moment.partitions() {
                    self.end(BandKind::Leads(partition), Place::Node(node), at_us);
                }
                self.end(BandKind::Paused, Place::Node(node), at_us);
            }
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let (kind, place) = (BandKind::Leads(partition), Place::Node(node));
                let words = match moment.structure.partitions {
                    0 | 1 => tr!("leader, epoch {epoch}"),
                    _ => tr!(
                        "partition {number}, epoch {epoch}",
                        number = partition.0 + 1
                    ),
                };
                self.end(kind, place, at_us);
                self.begin(kind, place, (seq, at_us), words);
            }
            Kind::SteppedDown {
                node, partition, ..
            } => {
                self.end(BandKind::Leads(partition), Place::Node(node), at_us);
            }
            Kind::Restarted { node } => self.end(BandKind::Down, Place::Node(node), at_us),
            Kind::Paused { node } => begin(
                BandKind::Paused,
                node,
                tr!(context: "the state of a replica", "paused"),
            ),
            Kind::Resumed { node } => self.end(BandKind::Paused, Place::Node(node), at_us),
            Kind::Skewed { node, by_us } => {
                self.end(BandKind::Skewed, Place::Node(node), at_us);
                if by_us != 0 {
                    let label = tr!(context: "how far a clock is off", "clock {offset}", offset = skew(by_us));
                    self.begin(BandKind::Skewed, Place::Node(node), (seq, at_us), label);
                }
            }
            Kind::Cut { from, to, .. } => {
                self.links_are(
                    BandKind::CutOff,
                    (from, to),
                    (seq, at_us),
                    tr!(context: "the state of a replica", "cut off"),
                );
            }
            Kind::Slowed { from, to, by_us } => {
                self.heal(BandKind::Slow, from, to, at_us);
                if by_us > 0 {
                    let label = tr!("+{time} on its links", time = duration(by_us));
                    self.links_are(BandKind::Slow, (from, to), (seq, at_us), &label);
                }
            }
            Kind::Healed { from, to } => {
                self.heal(BandKind::CutOff, from, to, at_us);
                self.heal(BandKind::Slow, from, to, at_us);
            }
            _ => {}
        }
        if let Kind::Cut { .. } | Kind::Healed { .. } = kind {
            self.name_cuts(moment, (seq, at_us));
        }
    }

    /// Says from whom each place is cut off, if those are few. If that changes, a new period begins.
    fn name_cuts(&mut self, moment: &Moment<'_>, since: (Seq, u64)) {
        let cuts = self.open.iter().filter(|it| it.kind == BandKind::CutOff);
        for (place, before) in cuts
            .map(|it| (it.place, it.words.clone()))
            .collect::<Vec<_>>()
        {
            let mut others = Places::default();
            let links = self
                .links
                .iter()
                .filter(|(is, of, _)| (*is, *of) == (BandKind::CutOff, place));
            links.for_each(|(.., other)| others.insert(*other));
            others.clients &= everywhere(moment).clients;
            let names: Vec<&str> = others.iter().map(|it| moment.place_name(it)).collect();
            let words = match names.len() {
                ..=NAMED_MAX => {
                    tr!(context: "the state of a replica", "cut off from {others}", others = joined(&names, &|most, next| tr!(context: "list", "{most}, {next}")))
                }
                _ => tr!(context: "the state of a replica", "cut off").to_owned(),
            };
            if words != before {
                self.end(BandKind::CutOff, place, since.1);
                self.begin(BandKind::CutOff, place, since, words);
            }
        }
    }

    fn begin(&mut self, kind: BandKind, place: Place, (seq, at_us): (Seq, u64), words: String) {
        if !self
            .open
            .iter()
            .any(|it| (it.kind, it.place) == (kind, place))
        {
            let during = Window::new(at_us, u64::MAX);
            self.open.push(Band {
                seq,
                kind,
                place,
                during,
                words,
            });
        }
    }

    /// Marks the smaller side of links that are cut or slow from now on.
    fn links_are(
        &mut self,
        fault: BandKind,
        (from, to): (Places, Places),
        since: (Seq, u64),
        label: &str,
    ) {
        let smaller = from.iter().count() <= to.iter().count();
        let (these, those) = if smaller { (from, to) } else { (to, from) };
        for place in these.iter() {
            self.begin(fault, place, since, label.to_owned());
            let links = those.iter().map(|other| (fault, place, other));
            self.links.extend(links);
        }
    }

    fn heal(&mut self, fault: BandKind, from: Places, to: Places, at_us: u64) {
        let heals = |a: Place, b: Place| from.contains(a) && to.contains(b);
        self.links
            .retain(|(is, a, b)| *is != fault || !(heals(*a, *b) || heals(*b, *a)));
        let left = |place| {
            let mut links = self.links.iter();
            links.any(|(is, of, _)| *is == fault && *of == place)
        };
        let whole = self.open.iter().filter(|since| since.kind == fault);
        let whole = whole.map(|since| since.place).filter(|place| !left(*place));
        for place in whole.collect::<Vec<_>>() {
            self.end(fault, place, at_us);
        }
    }

    fn end(&mut self, kind: BandKind, place: Place, at_us: u64) {
        if let Some(i) = self
            .open
            .iter()
            .position(|it| (it.kind, it.place) == (kind, place))
        {
            let mut band = self.open.remove(i);
            band.during.to_us = at_us;
            self.over.push(band);
        }
    }
}
