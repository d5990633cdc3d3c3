//! The strip of the time line: operations as bars, and what each copy holds as a stripe.
//!
//! Its axis is screen time, so a short operation is a bar that can be seen. Places on it go from 0 to 1. It does not
//! depend on the cursor.

use replication::primitives::ids::{ClientId, NodeId, OpId, Value, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::AnyViolation;
use replication::run::Run;
use replication::trace::{Action, Kind, Outcome, Record};

use super::Pacing;
use crate::picture::tone::Hue;
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;

/// A run with more records has no bars and no stripes. Each would be much thinner than a pixel.
const RECORDS_MAX: usize = 100_000;
/// The most ordinary bars in a lane, and the most that broke a promise. If there are more, close ones are left out.
pub const BARS_MAX: usize = 80;
/// A copy's stripe changes its colour at most this often.
const CHANGES_MAX: f64 = 300.0;
/// The most labels on a strip.
const LABELS_MAX: usize = 8;
/// The width of a character in a label, and the room around a label, in pixels.
const CHARACTER_PX: f64 = 7.5;
const PADDING_PX: f64 = 4.0;

/// Where moments are on the time line.
#[derive(Clone, Copy)]
pub struct Scale<'a> {
    pacing: &'a Pacing,
    length_ms: f64,
    /// The number of the run whose moments it places.
    run: usize,
}

/// The operations of a run, and what its copies hold.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Strip {
    /// A lane for each person. If there are too many people, they share the last lane.
    pub lanes: Vec<StripLane>,
    /// For each copy, the versions that it holds one after the other. There is a gap while it is down or empty.
    pub stripes: Vec<Vec<Stripe>>,
}

/// The operations of a person, or of several.
#[derive(Clone, Debug, PartialEq)]
pub struct StripLane {
    /// "Alice", or "3 more".
    pub name: String,
    /// The operations, in the order in which they began.
    pub bars: Vec<StripBar>,
}

/// An operation.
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
    /// The value: "$40". Empty if there is none, or no room for it.
    pub label: String,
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

/// A stretch in which a copy's newest write is the same.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stripe {
    /// Where it begins.
    pub from: f64,
    /// Where it ends.
    pub until: f64,
    /// The colour of the write.
    pub hue: Hue,
}

impl<'a> Scale<'a> {
    /// The scale of a time line that ends at a moment.
    pub fn new(pacing: &'a Pacing, end: SimTime) -> Self {
        let length_ms = pacing.screen_ms(end).max(f64::MIN_POSITIVE);
        Scale {
            pacing,
            length_ms,
            run: 0,
        }
    }

    /// The same scale, to place the moments of the second run.
    #[must_use]
    pub fn of_second(self) -> Self {
        Scale { run: 1, ..self }
    }

    /// The place of a moment, from 0 to 1.
    pub fn place(self, at: SimTime) -> f64 {
        (self.pacing.screen_ms(self.pacing.cursor(self.run, at)) / self.length_ms).min(1.0)
    }

    /// The cursor at a place.
    pub fn moment(self, place: f64) -> SimTime {
        self.pacing.moment(place.clamp(0.0, 1.0) * self.length_ms)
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
    /// The strip of a run, as far as it is known. Only violations for which `is_shown` holds mark their read.
    pub fn of(
        run: &dyn Run,
        index: &SceneIndex,
        scale: Scale<'_>,
        lanes_max: usize,
        is_shown: &dyn Fn(&AnyViolation) -> bool,
    ) -> Strip {
        let now = Moment::of(run, index);
        let known = &run.records()[..now.index.known()];
        let records = if known.len() > RECORDS_MAX {
            &[]
        } else {
            known
        };
        let people = run.scenario().clients.len();
        let lane = |number: usize| StripLane {
            name: match number + 1 == lanes_max && people > lanes_max {
                true => format!("{} more", people - number),
                false => now.names.client(ClientId(number as u8)).to_owned(),
            },
            bars: Vec::new(),
        };
        let mut lanes: Vec<StripLane> = (0..people.min(lanes_max)).map(lane).collect();
        let mut broken = vec![false; records.len()];
        for violation in run.all_violations().iter().filter(|one| is_shown(one)) {
            if let Some(Kind::Saw { op, .. } | Kind::Ended { op, .. }) =
                records.get(violation.at.index()).map(|record| record.kind)
                && let Some(facts) = now.index.op(op)
            {
                broken[facts.invoked.index()] = true;
            }
        }
        for record in records {
            if let Kind::Invoked { op, .. } = record.kind {
                let lane = usize::from(op.client.0).min(lanes_max - 1);
                let bar = bar(&now, scale, op, broken[record.seq.index()]);
                lanes[lane].bars.extend(bar);
            }
        }
        for lane in &mut lanes {
            thin_out(&mut lane.bars);
        }
        Strip {
            lanes,
            stripes: stripes(&now, scale, records),
        }
    }

    /// Keeps only a few labels, which fit into their bars at this width. Reads that broke a promise come first. They
    /// get a cross, even if the value does not fit.
    pub fn fit_labels(&mut self, width_px: f64) {
        let mut left = LABELS_MAX;
        for broken in [true, false] {
            let bars = self.lanes.iter_mut().flat_map(|lane| &mut lane.bars);
            for bar in bars.filter(|bar| (bar.kind == BarKind::Broken) == broken) {
                let room = ((bar.until - bar.from) * width_px - PADDING_PX) / CHARACTER_PX;
                let cross = if broken { " ✗" } else { "" };
                let whole = format!("{}{cross}", bar.label);
                let fits = left > 0 && whole.chars().count() as f64 <= room;
                left -= usize::from(fits && !bar.label.is_empty());
                let label = if fits { &whole } else { cross };
                label.trim_start().clone_into(&mut bar.label);
            }
        }
    }
}

fn bar(now: &Moment<'_>, scale: Scale<'_>, op: OpId, is_broken: bool) -> Option<StripBar> {
    let facts = now.index.op(op)?;
    let records = now.run.records();
    let outcome = facts.ended.map(|(_, outcome)| outcome);
    let kind = match outcome {
        Some(Outcome::Written { .. }) => BarKind::Write,
        Some(Outcome::Answered) if is_broken => BarKind::Broken,
        Some(Outcome::Answered) => BarKind::Read,
        _ => BarKind::Failed,
    };
    let shown = match facts.action {
        Action::Write { write, key, .. } => {
            let value = now.index.write(write).and_then(|facts| facts.value);
            Some((key, value, Some(write)))
        }
        // What a read saw is recorded just before its end.
        Action::Read { .. } => facts.ended.and_then(|(end, _)| {
            let before = records[..end.index()].iter().rev();
            let mut at_once = before.take_while(|record| record.at == records[end.index()].at);
            at_once.find_map(|record| match record.kind {
                Kind::Saw {
                    op: of, key, held, ..
                } if of == op => Some((key, Some(held.value), held.write)),
                _ => None,
            })
        }),
    };
    let end = facts.ended.map(|(end, _)| &records[end.index()]);
    Some(StripBar {
        from: scale.place(records[facts.invoked.index()].at),
        until: scale.place(end.or(records.last())?.at),
        kind,
        hue: shown.and_then(|(.., write)| write).map(Hue::of),
        label: shown
            .and_then(|(key, value, _)| {
                Some(now.shown(key, value.filter(|it| *it != Value::Absent)?))
            })
            .unwrap_or_default(),
    })
}

/// If a lane has too many bars, this leaves out those that begin close to the one before.
fn thin_out(bars: &mut Vec<StripBar>) {
    if bars.len() <= BARS_MAX {
        return;
    }
    let mut free_from = [0.0; 2];
    bars.retain(|bar| {
        let free_from = &mut free_from[usize::from(bar.kind == BarKind::Broken)];
        let stays = bar.from >= *free_from;
        if stays {
            *free_from = bar.from + 1.0 / (BARS_MAX - 1) as f64;
        }
        stays
    });
}

fn stripes(now: &Moment<'_>, scale: Scale<'_>, records: &[Record]) -> Vec<Vec<Stripe>> {
    let copies = usize::from(now.structure.nodes);
    let mut stripes: Vec<Vec<Stripe>> = vec![Vec::new(); copies];
    let mut newest: Vec<Option<WriteId>> = vec![None; copies];
    for record in records {
        let of = |node: NodeId| newest.get(usize::from(node.0)).copied().flatten();
        let (node, write, is_up) = match record.kind {
            Kind::Stored {
                node,
                write,
                newest: true,
                ..
            } => (node, Some(write), true),
            Kind::Applied {
                node,
                partition,
                position,
            }
            | Kind::Installed {
                node,
                partition,
                position,
            } => {
                let entry = now.index.appended(partition, position);
                (node, entry.and_then(|entry| entry.write).or(of(node)), true)
            }
            Kind::Crashed { node, disk_lost } => (node, of(node).filter(|_| !disk_lost), false),
            Kind::Restarted { node } => (node, of(node), true),
            _ => continue,
        };
        // A proxy or a manager is no copy.
        if let Some(stripes) = stripes.get_mut(usize::from(node.0)) {
            newest[usize::from(node.0)] = write;
            let hue = write.filter(|_| is_up).map(Hue::of);
            change(stripes, scale.place(record.at), hue);
        }
    }
    stripes
}

/// Ends the last stripe of a copy at a place, and begins the next one there if it has a colour.
fn change(stripes: &mut Vec<Stripe>, mut from: f64, hue: Option<Hue>) {
    if let Some(last) = stripes.last_mut().filter(|last| last.until > from) {
        last.until = from;
        if from - last.from < 1.0 / CHANGES_MAX {
            from = last.from;
            stripes.pop();
        }
    }
    stripes.extend(hue.map(|hue| Stripe {
        from,
        until: 1.0,
        hue,
    }));
}
