//! The quorums of a leaderless system: an outline around the copies that acknowledged the last write, a dashed one
//! around those that the last read heard from, and a light on the copies that are in both.

use replication::primitives::ids::{NodeId, Place};
use replication::trace::{Action, Kind, Seq};
use text::tr;

use super::Context;
use super::changed::Changes;
use super::pen::{Pen, Style};
use super::picture::Actor;
use super::signs::{Price, Signs, Urgency, Wish};
use crate::picture::geometry::{Point, Rect, path};
use crate::picture::label::{Face, TextAnchor, width};
use crate::query::exchange::Exchange;
use crate::query::focus::Focus;
use crate::query::moment::Moment;
use crate::query::values::hue_class;

/// How many operations of each client are searched for the last write and the last read.
const OPS_BACK_MAX: usize = 200;

/// The write and the read whose quorums are drawn.
#[derive(Default)]
pub(super) struct Quorums {
    pub write: Option<Exchange>,
    pub read: Option<Exchange>,
    /// The last write, even if its quorum is no longer drawn.
    pub last_write: Option<Exchange>,
}

impl Quorums {
    /// The last write and the last read. If a read is in focus, that read and the last write that was done before it. If it
    /// goes back behind another read, that write need not be done. It is a write to the key whose value was too old.
    pub fn of(now: &Moment<'_>, focus: &Focus) -> Quorums {
        if !now.is_leaderless() {
            return Quorums::default();
        }
        let mut evidence = focus.evidence.iter().filter_map(|seq| now.record(*seq));
        let went_back =
            evidence.any(|it| matches!(it.kind, Kind::Saw { op, .. } if Some(op) != focus.op));
        let stale_key = focus
            .evidence
            .iter()
            .find_map(|seq| match now.record(*seq)?.kind {
                Kind::Served { op, key, .. } if Some(op) == focus.op => Some(key),
                _ => None,
            });
        let wrong = focus.op.and_then(|op| now.index.op(op));
        let wrong = wrong.filter(|facts| facts.invoked.index() < now.happened);
        let wrong = wrong.map(|facts| facts.invoked);
        let (mut write, mut read): (Option<Seq>, Option<Seq>) = (None, None);
        for client in now.clients() {
            for facts in now
                .index
                .ops_back(client.id, now.happened)
                .take(OPS_BACK_MAX)
            {
                let is_before = |read| match went_back {
                    true => facts.invoked < read,
                    false => facts.ended.is_some_and(|(ended, _)| ended < read),
                };
                match facts.action {
                    Action::Read { .. } => read = read.max(Some(facts.invoked)),
                    Action::Write { key, .. }
                        if wrong.is_none_or(is_before)
                            && stale_key.is_none_or(|stale| stale == key) =>
                    {
                        write = write.max(Some(facts.invoked));
                    }
                    Action::Write { .. } => {}
                }
            }
        }
        let write = write.and_then(|invoked| Exchange::of(now, invoked, None));
        let key = write.and_then(|write| Some(now.index.write(write.write()?)?.key));
        let read = wrong
            .or(read)
            .and_then(|invoked| Exchange::of(now, invoked, key));
        Quorums {
            write,
            read,
            last_write: write,
        }
    }

    /// Leaves out a quorum whose copies have changed since.
    pub fn forget(&mut self, changes: &Changes) {
        self.write.take_if(|it| changes.is_gone(it));
        self.read.take_if(|it| changes.is_gone(it));
    }

    /// Whether the read asks for the key of the write. Only then does an overlap mean anything.
    pub fn share_a_key(&self) -> bool {
        match (
            self.write.map(|it| it.action),
            self.read.map(|it| it.action),
        ) {
            (Some(Action::Write { key, .. }), Some(Action::Read { keys })) => keys.contains(key),
            _ => false,
        }
    }
}

/// The most copies among which a bracket can be told from the outlines.
const BRACKETED_MAX: usize = 7;

/// Draws the outlines on the ground, and their names among the signs.
pub(super) fn draw(
    context: &Context<'_>,
    nodes: &[Actor],
    ground: &mut Pen<'_>,
    signs: &mut Signs<'_>,
) {
    let Context {
        quorums,
        layout,
        now,
        ..
    } = context;
    if !now.is_leaderless() {
        return;
    }
    let m = &layout.metrics;
    let nodes = &nodes[..layout.cast.replicas];
    let first = nodes[0].rect;
    let is_column = layout.nodes[0].is_beside && nodes.iter().all(|node| node.rect.x == first.x);
    let is_row = !is_column && nodes.iter().all(|node| node.rect.y == first.y);
    // An outline holds the notes of its copies too.
    let extent = |node: &Actor| {
        let bounds = node.shapes.iter().filter_map(|shape| shape.bounds());
        bounds.fold(node.rect, Rect::joined)
    };
    let all = nodes.iter().map(extent).fold(first, Rect::joined);
    let boxes = nodes.iter().map(|node| match extent(node) {
        its if is_column => Rect {
            x: all.x,
            w: all.w,
            ..its
        },
        its if is_row => Rect {
            y: all.y,
            h: all.h,
            ..its
        },
        its => its,
    });
    let boxes: Vec<Rect> = boxes.collect();
    // Two outlines share the narrowest gap, so that sets without a common copy never touch.
    let gaps = boxes.windows(2).map(|pair| match is_column {
        true => pair[1].y - pair[0].bottom(),
        false if is_row => pair[1].x - pair[0].right(),
        false => m.gap,
    });
    let air = gaps.fold(3.0 * m.gap, f64::min).max(0.0);
    let padded = |rect: Rect, along: f64, across: f64| match is_column {
        true => rect.inset(-across * m.gap, -along * air),
        false if is_row => rect.inset(-along * air, -across * m.gap),
        false => rect.grown(along * air),
    };
    let has = |of: &Option<Exchange>, node: usize| {
        of.is_some_and(|it| it.heard.contains(Place::Node(NodeId(node as u8))))
    };
    // Signs keep clear of every outline that there could be, so that they need not move for the next one.
    for its in &boxes {
        signs.avoid(padded(*its, 0.44, 1.9).grown(1.0), Price::Line);
    }
    let settings = now.run.settings();
    let mut names = Vec::new();
    for (it, is_read) in [(&quorums.write, false), (&quorums.read, true)] {
        let Some(exchange) = it else { continue };
        let (letter, usual, class, along, across) = match is_read {
            true => ('R', settings.r, "read".to_owned(), 0.44, 1.9),
            false => (
                'W',
                settings.w,
                format!("write {}", hue_class(exchange.write())),
                0.16,
                1.2,
            ),
        };
        // Neighbours share one outline.
        let mut runs: Vec<Rect> = Vec::new();
        for node in (0..boxes.len()).filter(|node| has(it, *node)) {
            let rect = padded(boxes[node], along, across).within(layout.stage.grown(-2.0));
            let follows = node > 0 && has(it, node - 1) && {
                let (one, other) = (nodes[node - 1].rect, nodes[node].rect);
                let regions = layout.cast.region_by_node;
                (one.x == other.x || one.y == other.y) && regions[node - 1] == regions[node]
            };
            match runs.last_mut().filter(|_| follows) {
                Some(run) => *run = run.joined(rect),
                None => runs.push(rect),
            }
        }
        let (Some(start), Some(end)) = (runs.first(), runs.last()) else {
            continue;
        };
        for run in &runs {
            ground.rect(&format!("quorum {class}"), *run, (0.4 + across) * m.gap);
            signs.avoid(run.grown(1.0), Price::Line);
        }
        // A bracket joins two parts of a set whose copies are not neighbours. More of them would be a tangle.
        let is_joined = runs.len() == 2 && (is_column || is_row) && nodes.len() <= BRACKETED_MAX;
        let whole = if is_joined {
            start.joined(*end)
        } else {
            *start
        };
        let out = match (is_joined, is_column, is_read) {
            (false, ..) => 0.0,
            (true, true, _) => 1.4 * m.gap,
            (true, false, true) => 0.8 * m.gap,
            (true, false, false) => -1.4 * m.gap,
        };
        let edge = if is_read { whole.bottom() } else { whole.y };
        if is_joined {
            let (a, b) = (start.centre(), end.centre());
            let (d, line) = match is_column {
                true => (
                    path("M# #h#V#h#", &[whole.right(), a.y, out, b.y, -out]),
                    Rect::new(whole.right(), a.y, out, b.y - a.y),
                ),
                false => (
                    path("M# #v#H#v#", &[a.x, edge, out, b.x, -out]),
                    Rect::spanning(Point::new(a.x, edge), Point::new(b.x, edge + out)),
                ),
            };
            ground.path(&format!("bracket-of {class}"), d);
            signs.avoid(line.grown(1.0), Price::Line);
        }
        let towards = match is_column {
            true => Point::new(start.right(), start.centre().y),
            false => Point::new(start.centre().x, edge),
        };
        let name = match (exchange.have(), exchange.need.unwrap_or(usual)) {
            (have, need) if have < need => tr!("{letter}: {have} of {need}"),
            (_, need) => format!("{letter} = {need}"),
        };
        names.push((name, class, runs, towards));
    }
    for (name, class, runs, towards) in names {
        let wish = Wish {
            at: &runs,
            towards,
            rivals: &boxes,
            urgency: Urgency::High,
        };
        let fonts = [m.name, m.small];
        let sizes = fonts.map(|font| (width(&name, Face::Title, font) + 1.0, 1.1 * font));
        if let Some(spot) = signs.take(&wish, &sizes) {
            signs.pen.tether(&format!("of-quorum {class}"), &spot);
            let style = Style(
                Face::Title,
                fonts[spot.form],
                &format!("quorum-name {class}"),
            );
            signs.pen.text(style, spot.at, TextAnchor::Middle, &name);
        }
    }
    let is_in_both = |node: &usize| {
        // If the write came after the answer, the read has not met it.
        let is_late = (context.changes.since_read).contains(Place::Node(NodeId(*node as u8)));
        has(&quorums.write, *node) && has(&quorums.read, *node) && quorums.share_a_key() && !is_late
    };
    for (count, node) in (0..boxes.len()).filter(is_in_both).enumerate() {
        let lit = padded(boxes[node], 0.16, 1.2).within(layout.stage.grown(-2.0));
        ground.rect("overlap", lit.grown(-1.2), 1.5 * m.gap);
        // Beside a column, there is room to say what the light means.
        let (words, towards) = (
            tr!(context: "a copy is in two quorums", "in both"),
            Point::new(lit.right(), lit.centre().y),
        );
        let wish = Wish {
            at: &[lit],
            towards,
            rivals: &boxes,
            urgency: Urgency::Low,
        };
        if count == 0
            && is_column
            && let Some(spot) = signs.take(&wish, &[signs.pen.tag_size(words)])
            && spot.tether.is_none()
        {
            signs.pen.rect("overlap-name", spot.at, 0.5 * spot.at.h);
            signs.pen.note("t-ink", spot.at, TextAnchor::Middle, words);
        }
    }
}
