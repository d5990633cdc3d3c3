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

/// Leaves out what would answer an exam's question: which writes are lost. A stage without a focus has no other answers.
pub fn hide_answers(stage: &mut Stage) {
    for card in &mut stage.nodes {
        card.labels.retain(|label| label.tone != Tone::Bad);
        for cell in &mut card.cells {
            if cell.state == CellState::Discarded {
                cell.state = CellState::Filled;
                if let Some(label) = &mut cell.label {
                    label.face = Face::Inverse;
                }
            }
        }
    }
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
