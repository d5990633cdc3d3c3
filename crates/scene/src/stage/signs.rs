//! The placer: every label and note asks it for free room.
//!
//! It knows what stands on the stage, the wires and outlines, and where messages travel. Whoever asks first gets the
//! best place, so the most urgent things ask first. What finds no room is left out.

use super::pen::Pen;
use super::picture::{Actor, Wire};
use crate::shapes::geometry::{Curve, Point, Rect, path};
use crate::shapes::shape::Shape;
use crate::stage::layout::{Layout, TARGET};

/// What a sign would cover, the cheapest first.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Price {
    Free,
    /// The edge of a region.
    Border,
    /// The room beside a wire that may appear with the next operation.
    LikelyLane,
    /// Such a wire.
    Likely,
    /// The room that messages need beside their wire.
    Lane,
    /// A wire or an outline.
    Line,
    /// A body, a text or a button. Nothing may cover it.
    Solid,
}

/// What each price that can be paid is worth, as a distance in lines of text.
const WORTH: [f64; 6] = [0.0, 2.0, 4.0, 7.0, 9.0, 30.0];

/// How much a sign is needed, and so the highest price that it pays.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Urgency {
    /// It is left out if it could ever be in the way.
    Low = Price::Border as isize,
    /// It is left out if it would lie on a wire, or in the way of its messages.
    Usual = Price::Likely as isize,
    /// It is left out only if it would lie on a wire.
    Raised = Price::Lane as isize,
    /// It would rather be far away, or lie on a wire, than be left out.
    High = Price::Line as isize,
}

/// How far a sign may be from what it belongs to, in lines of text, and the same for an urgent one.
const REACH: (f64, f64) = (3.5, 7.0);

/// The least distance between a sign and anything else, in pixels.
const AIR: f64 = 1.5;

/// Into how many pieces a curve is divided at most.
const PIECES_MAX: f64 = 24.0;

/// How far a sign may be from what it belongs to without a tether, in lines.
const UNTETHERED: f64 = 0.6;

/// Where a sign would like to be.
pub(super) struct Wish<'a> {
    /// What it belongs to. It stands at one of these.
    pub at: &'a [Rect],
    /// Of equally near places, it takes the one that is most in line with this point.
    pub towards: Point,
    /// What it should not seem to belong to.
    pub rivals: &'a [Rect],
    pub urgency: Urgency,
}

/// The room that a sign has got.
pub(super) struct Spot {
    /// The number of the size that fits.
    pub form: usize,
    pub at: Rect,
    /// The `d` of a line to what it belongs to, if that is not next to it.
    pub tether: Option<String>,
}

/// The signs so far, and the room that is left.
pub(super) struct Signs<'a> {
    pub pen: Pen<'a>,
    layout: &'a Layout,
    taken: Vec<(Rect, Price)>,
    /// Curves that are not in `taken` yet. Most frames have no sign that would need them.
    ways: Vec<(Curve, Price)>,
}

impl<'a> Signs<'a> {
    /// No signs yet, on a stage with these nodes and people.
    pub fn among(layout: &'a Layout, actors: [&[Actor]; 2]) -> Self {
        let mut signs = Signs {
            pen: Pen::new(&layout.sizes),
            layout,
            taken: Vec::new(),
            ways: Vec::new(),
        };
        for actor in actors.into_iter().flatten() {
            signs.reserve(actor.rect);
            for at in actor.shapes.iter().filter_map(Shape::bounds) {
                signs.reserve(at);
            }
        }
        signs
    }

    /// Keeps signs away from these wires, and from what has no shape with bounds: crowns, buttons, borders, and
    /// screens that are still to come.
    pub fn avoid_wires(&mut self, wires: &[Wire]) {
        let (layout, gap) = (self.layout, self.pen.sizes.gap);
        self.reserve(layout.bars);
        for seat in &layout.people {
            self.reserve(seat.buttons);
            self.reserve(seat.screen);
        }
        for stand in &layout.nodes {
            let crown = Point::new(stand.body.centre().x, stand.body.y);
            self.reserve(Rect::around(crown, 3.6 * gap, 2.8 * gap));
            self.reserve(Rect::around(stand.switch(), 0.8 * TARGET, 0.8 * TARGET));
        }
        for ground in &layout.grounds {
            self.avoid_outline(*ground, Price::Border);
        }
        // Plain wires between copies come and go with each message, and the signs would jump.
        for wire in wires.iter().filter(|wire| wire.lasts()) {
            self.avoid_way(wire.curve, Price::Line);
        }
    }

    /// Keeps later signs away from a place.
    pub fn reserve(&mut self, at: Rect) {
        self.avoid(at, Price::Solid);
    }

    /// Whether no body, text or button is there.
    pub fn is_free(&self, at: Rect) -> bool {
        !self
            .taken
            .iter()
            .any(|(other, price)| *price == Price::Solid && other.overlaps(at))
    }

    /// Whether no wire is there either.
    pub fn is_clear(&self, at: Rect) -> bool {
        let mut wires = self
            .ways
            .iter()
            .flat_map(|(curve, _)| curve.pieces(PIECES_MAX as u8));
        self.is_free(at) && !wires.any(|piece| piece.overlaps(at))
    }

    /// Lets later signs cover a place only at a price.
    pub fn avoid(&mut self, at: Rect, price: Price) {
        self.taken.push((at, price));
    }

    /// The same for the four sides of a rectangle.
    pub fn avoid_outline(&mut self, at: Rect, price: Price) {
        let Rect { x, y, w, h } = at;
        for side in [
            Rect::new(x, y, w, 0.0),
            Rect::new(x, y + h, w, 0.0),
            Rect::new(x, y, 0.0, h),
            Rect::new(x + w, y, 0.0, h),
        ] {
            self.avoid(side.grown(1.0), price);
        }
    }

    /// The same for a curve, and for the messages on it.
    pub fn avoid_way(&mut self, curve: Curve, price: Price) {
        self.ways.push((curve, price));
    }

    fn avoid_pieces(&mut self, curve: Curve, price: Price) {
        let chip = self.layout.usual_chip();
        let count = (curve.from.distance(curve.to) / chip.y).min(PIECES_MAX) as u8 + 2;
        for piece in curve.pieces(count) {
            self.avoid(piece.grown(1.0), price);
            // Messages that meet pass above each other.
            let lanes = piece.inset(-chip.x, -chip.y);
            let above = 1.6 * chip.y;
            self.avoid(
                Rect {
                    y: lanes.y - above,
                    h: lanes.h + above,
                    ..lanes
                },
                if price == Price::Line {
                    Price::Lane
                } else {
                    Price::LikelyLane
                },
            );
        }
    }

    /// Takes room for a sign that has these widths and heights to choose from, the best first.
    pub fn take(&mut self, wish: &Wish<'_>, sizes: &[(f64, f64)]) -> Option<Spot> {
        for (curve, price) in std::mem::take(&mut self.ways) {
            self.avoid_pieces(curve, price);
        }
        let line = self.pen.sizes.line;
        let (mut least, mut best) = (f64::MAX, None);
        for (form, size) in sizes.iter().enumerate() {
            if sizes[..form]
                .iter()
                .any(|better| better.0 <= size.0 && better.1 <= size.1)
            {
                continue;
            }
            // A better form is worth a few steps.
            let handicap = 2.0 * form as f64 * line;
            if let Some((cost, at)) = self.nearest(wish, *size, least - handicap) {
                (least, best) = (cost + handicap, Some((form, at)));
            }
        }
        let (form, at) = best?;
        self.reserve(at.grown(AIR));
        let (from, to) = link(at, wish.at);
        let tether = (from.distance(to) > UNTETHERED * line).then(|| {
            self.avoid(Rect::spanning(from, to).grown(1.0), Price::Line);
            path("M# #L# #", &[from.x, from.y, to.x, to.y])
        });
        Some(Spot { form, at, tether })
    }

    /// The best free place of a size, with its cost in pixels, if that is less than `least`.
    fn nearest(&self, wish: &Wish<'_>, (w, h): (f64, f64), mut least: f64) -> Option<(f64, Rect)> {
        let (line, stage) = (self.pen.sizes.line, self.layout.stage.grown(-2.0));
        let reach = line
            * if wish.urgency == Urgency::High {
                REACH.1
            } else {
                REACH.0
            };

        let hull = wish.at.iter().copied().reduce(Rect::joined)?;
        let area = hull.inset(-reach - w, -reach - h).within(stage);
        if least <= 0.0 || area.w < w || area.h < h {
            return None;
        }
        let across = Places::along(area.x, area.w, w, 0.35 * line);
        let down = Places::along(area.y, area.h, h, 0.2 * line);
        // For each price and each row of places, a bit for each place that has this price.
        let mut priced = [[0_u64; 64]; Price::Solid as usize + 1];
        priced[Price::Free as usize] = [across.covering(area.x, area.w); 64];
        let mut solid = Vec::new();
        for (it, price) in self.taken.iter().filter(|(it, _)| it.overlaps(area)) {
            let columns = across.covering(it.x, it.w);
            for row in bits(down.covering(it.y, it.h)) {
                priced[*price as usize][row] |= columns;
            }
            solid.extend((*price == Price::Solid).then_some(*it));
        }
        let apart =
            |at: Rect, all: &[Rect]| all.iter().fold(f64::MAX, |it, of| it.min(at.gap(*of)));
        let mut best = None;
        for price in 0..=wish.urgency as usize {
            // If it has to hide a wire, it should hide little.
            let worth = line * WORTH[price]
                + if price == Price::Line as usize {
                    w + h
                } else {
                    0.0
                };
            // The rows in the middle come first, so that most others need no test.
            let outwards = (0..down.count).map(|i| match i % 2 {
                0 => down.count / 2 + i / 2,
                _ => down.count / 2 - 1 - i / 2,
            });
            for row in outwards {
                let y = down.at(row);
                let above = (hull.y - y - h).max(y - hull.bottom()).max(0.0);
                if worth + above >= least {
                    continue;
                }
                let dearer = priced[price + 1..].iter().fold(0, |all, it| all | it[row]);
                for column in bits(priced[price][row] & !dearer) {
                    let at = Rect::new(across.at(column), y, w, h);
                    let dx = (at.x + 0.5 * w - wish.towards.x).abs();
                    let dy = (y + 0.5 * h - wish.towards.y).abs();
                    let mut cost = worth + 0.25 * dx.min(2.0 * dy) + 0.05 * (dx + dy);
                    if cost + above.max(dx - 0.5 * w - hull.w) >= least {
                        continue;
                    }
                    let own = apart(at, wish.at);
                    cost += own;
                    if own > reach || cost >= least {
                        continue;
                    }
                    let rival = apart(at, wish.rivals);
                    cost += 3.0 * (own - rival).max(0.0);
                    // A long sign between two neighbours has no tether, and seems to belong to both.
                    if w > 6.0 * line && own <= UNTETHERED * line && rival < line {
                        cost += 3.0 * line;
                    }
                    // A tether should not run through a text or a body either. A minor sign is not worth that.
                    let (from, to) = link(at, wish.at);
                    let tether = Rect::spanning(from, to).grown(-0.5);
                    if cost < least && solid.iter().any(|it| it.overlaps(tether)) {
                        if wish.urgency == Urgency::Low {
                            continue;
                        }
                        cost += line * WORTH[Price::Likely as usize];
                    }
                    if cost < least {
                        (least, best) = (cost, Some((cost, at)));
                    }
                }
            }
        }
        best
    }
}

/// The places that are tried for a sign in one direction. There are fewer than 64, so that a set of them is one number.
struct Places {
    first: f64,
    step: f64,
    count: usize,
    /// The length of the sign.
    length: f64,
}

impl Places {
    /// Places about `step` apart, from one end of a room to the other. One of them is in its middle.
    fn along(first: f64, room: f64, length: f64, step: f64) -> Places {
        let steps = 2 * (((room - length) / (2.0 * step)) as usize + 1).min(31);
        Places {
            first,
            step: ((room - length) / steps as f64).max(1e-6),
            count: steps + 1,
            length,
        }
    }

    fn at(&self, place: usize) -> f64 {
        self.first + place as f64 * self.step
    }

    /// The places at which the sign would touch something that begins at `start`.
    fn covering(&self, start: f64, length: f64) -> u64 {
        let before =
            |at: f64| (1 << (((at - self.first) / self.step + 1.0) as usize).min(self.count)) - 1;
        let [low, high]: [u64; 2] = [start - self.length - AIR, start + length + AIR].map(before);
        high & !low
    }
}

/// The numbers of the bits that are set.
fn bits(mut set: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let lowest = (set != 0).then_some(set.trailing_zeros() as usize);
        set &= set.wrapping_sub(1);
        lowest
    })
}

/// The ends of the shortest line from a sign to the nearest of the things that it belongs to.
fn link(sign: Rect, owners: &[Rect]) -> (Point, Point) {
    let nearer = |one: Rect, other: Rect| {
        if sign.gap(one) <= sign.gap(other) {
            one
        } else {
            other
        }
    };
    let owner = owners.iter().copied().reduce(nearer).unwrap_or(sign);
    let from = sign.closest(owner.centre());
    let to = owner.closest(from);
    (sign.closest(to), to)
}
