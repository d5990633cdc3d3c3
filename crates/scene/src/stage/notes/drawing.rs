//! Finds a free place for a note near its owner, and draws it there.

use replication::primitives::ids::Place;

use super::icons::{Icon, arc};
use super::{Fate, Note, Piece};
use crate::layout::{Layout, TARGET};
use crate::picture::geometry::{Point, Rect, length, path};
use crate::picture::label::{Face, TextAnchor, width};
use crate::picture::shape::Shape;
use crate::query::values::hue_class;
use crate::stage::pen::{Pen, Style};
use crate::stage::picture::{Actor, Wire};
use crate::stage::signs::Signs;

/// How many steps a note may move away from its owner, in each direction.
const STEPS: i32 = 14;

/// At how many points a wire is checked.
const SAMPLES: u8 = 24;

/// The most hidden points of wires that count against a place.
const HIDDEN_MAX: usize = 7;

/// What the places of notes depend on.
pub(super) struct Room<'a, 'b> {
    layout: &'a Layout,
    signs: &'a mut Signs<'b>,
    /// For each actor, what a note may point at: its body, and a node with its name or a person's screen.
    owners: Vec<[Rect; 2]>,
    /// Points of the wires that should stay in sight.
    wires: Vec<Point>,
}

impl<'a, 'b> Room<'a, 'b> {
    pub fn of(
        layout: &'a Layout,
        actors: &[&mut Actor],
        wires: &[Wire],
        signs: &'a mut Signs<'b>,
    ) -> Self {
        let m = &layout.metrics;
        let extent = |node: &&mut Actor| {
            node.shapes
                .iter()
                .filter_map(Shape::bounds)
                .fold(node.rect, Rect::joined)
        };
        let screens = layout.people.iter().map(|seat| seat.screen);
        let seconds = actors[..layout.nodes.len()]
            .iter()
            .map(extent)
            .chain(screens);
        let owners = actors.iter().zip(seconds);
        for stand in &layout.nodes {
            // The crown and the button that crashes a node have no bounds of their own.
            let body = stand.body;
            signs.reserve(Rect::around(
                Point::new(body.centre().x, body.y),
                3.6 * m.gap,
                2.8 * m.gap,
            ));
            signs.reserve(Rect::around(
                Point::new(body.right() - 4.0, body.y + 2.0),
                TARGET,
                TARGET,
            ));
        }
        // Other wires between copies come and go with each message, and the notes would jump.
        let lasting = wires
            .iter()
            .filter(|wire| wire.stands || wire.is_cut || matches!(wire.to, Place::Client(_)));
        let points = |wire: &Wire| {
            let curve = wire.curve;
            (0..=SAMPLES).map(move |i| curve.at(f64::from(i) / f64::from(SAMPLES)))
        };
        Room {
            layout,
            signs,
            owners: owners.map(|(actor, second)| [actor.rect, second]).collect(),
            wires: lasting.flat_map(points).collect(),
        }
    }

    /// The shapes of a note, in its largest form that has a good place. None if there is no room at all.
    pub fn place(&mut self, owner: usize, note: &Note) -> Vec<Shape> {
        let m = &self.layout.metrics;
        let sizes = [m.name, m.small];
        let sizes = &sizes[usize::from(m.scale < 1.0)..];
        let mut best: Option<(f64, Rect, Card)> = None;
        let cards = forms(note).into_iter().enumerate();
        let cards = cards.flat_map(|(rank, lines)| {
            sizes
                .iter()
                .map(move |size| (rank, Card::of(lines.clone(), *size)))
        });
        for (tried, (rank, card)) in cards.enumerate() {
            // A shorter wording is worth a few steps, and smaller type about one.
            let handicap = (3 * rank + tried) as f64 * m.line;
            if best.as_ref().is_some_and(|(cost, ..)| *cost <= handicap) {
                break;
            }
            if let Some((cost, at)) = self.nearest(owner, card.w, card.h)
                && best
                    .as_ref()
                    .is_none_or(|(least, ..)| cost + handicap < *least)
            {
                best = Some((cost + handicap, at, card));
            }
        }
        let Some((_, at, card)) = best else {
            return Vec::new();
        };
        self.signs.reserve(at);
        let mut pen = Pen::new(m);
        let (tone, subject) = (note.tone.class(), note.subject);
        let [body, second] = self.owners[owner];
        let near = if gap(at, body) <= gap(at, second) {
            body
        } else {
            second
        };
        if gap(at, near) > 0.3 * m.line {
            let to = closest(near, at.centre());
            let from = closest(at, to);
            pen.path(
                &format!("tether {tone}"),
                path("M# #L# #", &[from.x, from.y, to.x, to.y]),
            );
        }
        pen.rect(&format!("tag-body {tone} {subject}"), at, 0.6 * card.size);
        card.draw(&mut pen, at, tone);
        pen.shapes
    }

    /// The best free place of this size, with its cost in pixels.
    fn nearest(&self, owner: usize, w: f64, h: f64) -> Option<(f64, Rect)> {
        let m = &self.layout.metrics;
        let stage = self.layout.stage.grown(-2.0);
        let apart = |at: Rect, [body, second]: [Rect; 2]| gap(at, body).min(gap(at, second));
        let middle = self.owners[owner][0].centre();
        let step = Point::new((0.12 * w).max(m.line), (0.12 * h).max(0.5 * m.line));
        let mut best: Option<(f64, Rect)> = None;
        // Near places come first, so that most far ones need no test. Below and to the right are preferred.
        let outwards = || (0..=2 * STEPS).map(|i| if i % 2 == 1 { i / 2 + 1 } else { -i / 2 });
        let mut in_band: Vec<f64> = Vec::new();
        for row in outwards() {
            let top = middle.y + f64::from(row) * step.y - 0.5 * h;
            let top = top.min(stage.bottom() - h).max(stage.y);
            let band = Rect { y: top, h, ..stage };
            if best.is_some_and(|(least, _)| least <= apart(band, self.owners[owner])) {
                continue;
            }
            let reach = band.grown(m.chip_r);
            in_band.clear();
            for point in &self.wires {
                if reach.contains(*point) {
                    in_band.push(point.x);
                }
            }
            for column in outwards() {
                let left = middle.x + f64::from(column) * step.x - 0.5 * w;
                let at = Rect::new(left.min(stage.right() - w).max(stage.x), top, w, h);
                let own = apart(at, self.owners[owner]);
                // In line with its owner, a note looks as if it belongs there.
                let off = at.centre().moved(-middle.x, -middle.y);
                let mut cost = own + 0.35 * off.x.abs().min(2.0 * off.y.abs());
                let least = best.map_or(f64::MAX, |(least, _)| least);
                if least <= cost {
                    continue;
                }
                let hides = at.x - m.chip_r..=at.right() + m.chip_r;
                let hidden = in_band
                    .iter()
                    .filter(|x| hides.contains(x))
                    .take(HIDDEN_MAX);
                cost += m.line * hidden.count() as f64;
                if least <= cost || !self.signs.is_free(at.grown(1.5)) {
                    continue;
                }
                let others = self.owners.iter().map(|other| apart(at, *other));
                cost += 2.0 * (own - others.fold(own, f64::min));
                if cost < least {
                    best = Some((cost, at));
                }
            }
        }
        best
    }
}

/// The lines of a note, for each form that it can take, the fullest first.
fn forms(note: &Note) -> Vec<Vec<Vec<Piece>>> {
    let mut forms = note.forms.clone();
    for words in &note.wordings {
        let words = Piece::Words(words.clone());
        let head = [&note.pieces[..], std::slice::from_ref(&words)].concat();
        forms.push([&[head][..], &note.rows].concat());
        if note
            .pieces
            .iter()
            .any(|piece| matches!(piece, Piece::Value(..) | Piece::Bar(_)))
        {
            forms.push([&[note.pieces.clone(), vec![words]][..], &note.rows].concat());
        }
    }
    // With less room, the rows stand alone. With least, only their values do.
    if note.rows.len() > 1 {
        forms.extend([note.rows.clone(), vec![note.rows.concat()]]);
    }
    let values = note
        .rows
        .iter()
        .flatten()
        .filter(|piece| matches!(piece, Piece::Value(..)));
    let values: Vec<Piece> = values.cloned().collect();
    match note.wordings.last() {
        _ if !values.is_empty() => forms.push(vec![values]),
        Some(words) => forms.push(vec![vec![Piece::Words(words.clone())]]),
        None => {}
    }
    forms
}

/// Lines of pieces in one size of type.
struct Card {
    lines: Vec<Vec<Piece>>,
    size: f64,
    w: f64,
    h: f64,
}

impl Card {
    const LINE: f64 = 1.55;
    const SPACE: f64 = 0.35;

    fn of(lines: Vec<Vec<Piece>>, size: f64) -> Card {
        let line_w = |line: &Vec<Piece>| {
            let each = line
                .iter()
                .map(|piece| piece.width(size) + Card::SPACE * size);
            each.sum::<f64>()
        };
        let w = lines.iter().map(line_w).fold(0.0, f64::max) + 0.45 * size;
        let h = (lines.len() as f64 * Card::LINE + 0.15) * size;
        Card { lines, size, w, h }
    }

    fn draw(&self, pen: &mut Pen<'_>, at: Rect, tone: &str) {
        let (size, inside) = (self.size, at.inset(0.4 * self.size, 0.075 * self.size));
        for (row, line) in self.lines.iter().enumerate() {
            let mut place = inside.cell(1, self.lines.len(), row);
            for piece in line {
                place.w = piece.width(size);
                piece.draw(pen, place, size, tone);
                place.x += place.w + Card::SPACE * size;
            }
        }
    }
}

impl Piece {
    fn width(&self, size: f64) -> f64 {
        match self {
            Piece::Icon(_) | Piece::Ring(_) => 1.15 * size,
            Piece::Ballot(_) => 0.9 * size,
            Piece::Bar(_) => 5.0 * size,
            Piece::Words(words) => width(words, Face::Plain, size) + 0.1,
            Piece::Value(text, ..) => width(text, Face::Title, size) + 0.7 * size,
        }
    }

    fn draw(&self, pen: &mut Pen<'_>, at: Rect, size: f64, tone: &str) {
        let centre = at.centre();
        match self {
            Piece::Icon(icon) => {
                let tone = match icon {
                    Icon::Check => "t-ok",
                    Icon::Cross => "t-bad",
                    _ => tone,
                };
                pen.path(&format!("icon {tone}"), icon.path(centre, 1.05 * size));
            }
            Piece::Words(words) => {
                let style = Style(Face::Plain, size, &format!("tag {tone}"));
                pen.text(style, at, TextAnchor::Start, words);
            }
            Piece::Value(text, write, fate) => {
                let (hue, pill) = (hue_class(*write), at.inset(0.0, 0.12 * size));
                let (body, ink) = match fate {
                    Fate::Kept => ("pill", "on-hue"),
                    _ => ("pill hollow", "in-hue"),
                };
                pen.rect(&format!("{body} {hue}"), pill, 0.4 * size);
                let gone = if *fate == Fate::Lost { " gone" } else { "" };
                let style = Style(Face::Title, size, &format!("noted {ink} {hue}{gone}"));
                pen.text(style, at, TextAnchor::Middle, text);
                if *fate == Fate::Lost {
                    let numbers = [
                        at.x,
                        centre.y + 0.2 * size,
                        at.right(),
                        centre.y - 0.15 * size,
                    ];
                    pen.path("struck", path("M# #L# #", &numbers));
                }
            }
            Piece::Ring(left) => {
                pen.circle("ring", centre, 0.45 * size);
                if *left > 0.0 {
                    pen.path(
                        &format!("ring left {tone}"),
                        arc(centre, 0.45 * size, *left),
                    );
                }
            }
            Piece::Bar(amount) => {
                // The limit is in the middle, so that too much can be seen.
                let bar = at.inset(0.0, 0.5 * size);
                pen.rect("amount", bar, 0.2 * size);
                let w = bar.w * (0.5 * amount).min(1.0);
                pen.rect(
                    &format!("amount used {tone}"),
                    Rect { w, ..bar },
                    0.2 * size,
                );
                pen.path(
                    "icon t-ink",
                    path("M# #v#", &[centre.x, at.y + 0.25 * size, at.h - 0.5 * size]),
                );
            }
            Piece::Ballot(is_filled) => {
                let class = if *is_filled { "ballot cast" } else { "ballot" };
                pen.rect(class, Rect::around(centre, at.w, at.w), 0.2 * size);
                if *is_filled {
                    pen.path("icon t-leader", Icon::Check.path(centre, 0.7 * size));
                }
            }
        }
    }
}

/// The distance between the nearest points of two rectangles.
fn gap(one: Rect, other: Rect) -> f64 {
    let dx = (one.x - other.right()).max(other.x - one.right());
    let dy = (one.y - other.bottom()).max(other.y - one.bottom());
    length(dx.max(0.0), dy.max(0.0))
}

/// The point of a rectangle that is nearest to another point.
fn closest(rect: Rect, to: Point) -> Point {
    Point::new(
        to.x.min(rect.right()).max(rect.x),
        to.y.min(rect.bottom()).max(rect.y),
    )
}
