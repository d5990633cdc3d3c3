//! The stage at the cursor: who is there, what each one has, and what connects them.
//!
//! Everything has its position: a renderer draws cards, labels and cells there, and needs to measure nothing. The
//! positions depend only on the structure and the size, so nothing jumps when roles change.

use replication::ids::RegionId;
use replication::promise::Violation;
use replication::run::Run;

use crate::focus::Focus;
use crate::geometry::{Point, Rect};
use crate::index::SceneIndex;
use crate::layout::Layout;
use crate::metrics::Shape;
use crate::moment::Moment;
use crate::text::fit;
use crate::tone::Tone;
use crate::{cards, frontiers, links, people};

pub use crate::metrics::Detail;
pub use crate::picture::{
    Behind, Cell, CellState, Cut, Frontier, Glyph, Ground, Hub, NodeCard, Person, Progress,
    ShownValue, Stage, Tag, Wire,
};
pub use crate::text::{Anchor, Face, Label};

/// The stage at the run's cursor, for a size in pixels. `focus` is the violation to highlight.
///
/// This is fast enough for ten times a second, however long the run is.
pub fn stage(
    run: &dyn Run,
    index: &SceneIndex,
    width: f64,
    height: f64,
    focus: Option<&Violation>,
) -> Stage {
    let moment = Moment::of(run, index);
    let focus = Focus::on(run, focus);
    let routes = index.routes(Shape::of(run.scenario()), (width, height));
    let layout = &routes.layout;
    let m = layout.metrics;
    let regions = grounds(&moment, layout);
    let nodes: Vec<NodeCard> = moment
        .replicas()
        .chain(moment.managers())
        .map(|node| cards::card(&moment, layout, &focus, node))
        .collect();
    let tags = nodes.iter().flat_map(|card| &card.tags);
    let names = regions.iter().map(|ground| ground.label.bounds());
    let mut taken: Vec<Rect> = layout.bodies();
    taken.extend(names.chain(tags.map(|tag| tag.rect)));
    let wires = links::wires(&moment, &routes, &focus, &mut taken);
    let proxy = moment.proxy();
    Stage {
        width,
        height,
        detail: m.detail,
        scale: m.scale,
        chip_radius: m.chip_r,
        frontiers: frontiers::frontiers(&moment, layout, &wires, taken),
        wires,
        regions,
        nodes,
        hub: proxy.and_then(|node| cards::hub(&moment, layout, node)),
        people: moment
            .clients()
            .iter()
            .map(|client| people::person(&moment, layout, &focus, client))
            .collect(),
        routes,
    }
}

/// The stage without the answers to an exam's question: nothing marks old values and lost writes. It still shows who took
/// part in the violation `asked`.
pub fn for_exam(
    run: &dyn Run,
    index: &SceneIndex,
    (width, height): (f64, f64),
    asked: Option<&Violation>,
) -> Stage {
    let mut plain = stage(run, index, width, height, None);
    for wire in stage(run, index, width, height, asked).wires {
        if plain
            .wires
            .iter()
            .all(|it| (it.from, it.to) != (wire.from, wire.to))
        {
            let (tone, dashed) = (Tone::Wire, false);
            plain.wires.push(Wire {
                tone,
                dashed,
                ..wire
            });
        }
    }
    for card in &mut plain.nodes {
        card.labels.retain(|label| label.tone != Tone::Bad);
        for label in &mut card.labels {
            if (label.face, label.tone) == (Face::Value, Tone::Warn) {
                label.tone = Tone::Ink;
            }
        }
        for cell in &mut card.cells {
            if cell.state == CellState::Discarded {
                cell.state = CellState::Filled;
                if let Some(label) = &mut cell.label {
                    label.face = Face::Inverse;
                }
            }
        }
    }
    plain
}

fn grounds(moment: &Moment<'_>, layout: &Layout) -> Vec<Ground> {
    let m = layout.metrics;
    let grounds = layout.grounds.iter().zip(&moment.names.regions);
    let ground = |(i, (rect, name)): (usize, (&Rect, &String))| {
        let size = 0.9 * m.name;
        let text = fit(name, Face::Title, size, rect.w - 1.6 * m.pad);
        let at = Point::new(rect.x + 0.8 * m.pad, rect.y + 1.3 * size);
        Ground {
            id: RegionId(i as u8),
            name: name.clone(),
            rect: *rect,
            radius: 1.3 * m.radius(),
            label: Label::new(at, text, Face::Title, size).toned(Tone::Muted),
        }
    };
    grounds.enumerate().map(ground).collect()
}
