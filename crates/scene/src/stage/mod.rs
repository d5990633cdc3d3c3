//! The stage: the picture of a run at its cursor, with replicas, people (the clients) and the wires between them.
//!
//! The result is a list of positioned shapes, so a renderer needs to measure nothing. The positions depend only on the
//! participants and the size, so nothing jumps when roles change.
//!
//! `context` decides what to highlight. The other folders are named after what they draw: `replicas`, `people`, `wires`,
//! `quorums` and `notes`. They all add shapes to a `Pen`, and `signs` finds free space for their labels. Live traffic has a
//! picture of its own: see [`traffic`](crate::traffic). The *cursor* is the playback position in a simulated run. A *violation*
//! is a broken consistency guarantee. *Verdicts* are the marks on stale values and lost writes, which an exam hides.

mod ack_slots;
pub(crate) mod backups;
pub(crate) mod buttons;
mod coloured_value;
mod context;
mod failover_steps;
pub(crate) mod layout;
pub mod messages;
mod notes;
pub(crate) mod pen;
pub(crate) mod people;
mod picture;
mod quorums;
pub(crate) mod replicas;
mod signs;
pub(crate) mod text_alternative;
mod timeouts;
mod wires;

use replication::promise::Violation;
use replication::run::Run;
use run_index::{DisplayOptions, Moment};

use crate::index::SceneIndex;
use crate::shapes::geometry::Rect;
use crate::shapes::label::{Face, TextAnchor};
use crate::stage::layout::LayoutSpec;
use context::Context;
use pen::{Pen, Style};
use signs::{Obstacle, SignLayer};
use wires::{arrows, cuts, lost_writes, two_reads};

pub use buttons::{Button, ButtonAction};
pub use picture::{Actor, Group, Stage, Wire};
pub use replicas::cells::CellState;

/// Draws the stage at the run's cursor, for a size in pixels, and highlights `selected_violation`.
///
/// This is fast enough for every frame, however long the run is.
pub fn stage(
    run: &dyn Run,
    index: &SceneIndex,
    width: f64,
    height: f64,
    selected_violation: Option<&Violation>,
) -> Stage {
    let options = DisplayOptions::for_scenario(run.scenario());
    stage_with(run, index, (width, height), selected_violation, options)
}

/// Draws the stage without marks on stale values and lost writes, for an exam. Who took part in the violation is still shown.
pub fn stage_without_verdicts(
    run: &dyn Run,
    index: &SceneIndex,
    size: (f64, f64),
    selected_violation: Option<&Violation>,
) -> Stage {
    let options = DisplayOptions::for_scenario(run.scenario()).with_verdicts(false);
    stage_with(run, index, size, selected_violation, options)
}

/// Draws the [`stage`] with other options than those of its scenario.
pub(crate) fn stage_with(
    run: &dyn Run,
    index: &SceneIndex,
    (width, height): (f64, f64),
    selected_violation: Option<&Violation>,
    options: DisplayOptions,
) -> Stage {
    let moment = &Moment::new(run, index).with_display(options);
    let layout = index.layout(LayoutSpec::new(run.scenario(), options), (width, height));
    let context = &Context::new(moment, index, &layout, selected_violation);
    let sizes = &layout.sizes;
    let nodes = moment.nodes().iter().take(layout.nodes.len());
    let mut nodes: Vec<Actor> = nodes.map(|node| replicas::draw(context, node)).collect();
    let clients = moment.clients().iter();
    let mut people: Vec<Actor> = clients
        .map(|client| people::draw(context, client))
        .collect();
    let mut background = Pen::new(sizes);
    let mut signs = SignLayer::new(&layout, [&nodes, &people]);
    // A layout with long wires reaches the edges of the screen, so labels must keep a margin of their own.
    if options.long_links {
        signs.avoid_outline(layout.stage.inset(sizes.gap, 0.0), Obstacle::Solid);
    }
    draw_regions(context, &mut background, &mut signs);
    let mut wires = wires::draw(context);
    draw_annotations(
        context,
        [&mut nodes, &mut people],
        &mut wires,
        &mut background,
        &mut signs,
    );
    Stage {
        width,
        height,
        chip_radius: sizes.chip_r,
        backgrounds: background.shapes,
        wires,
        nodes,
        clients: people,
        signs: signs.pen.shapes,
        layout,
        has_verdicts: options.verdicts,
    }
}

/// Draws the background and the name of each region.
fn draw_regions(context: &Context<'_>, background: &mut Pen<'_>, signs: &mut SignLayer<'_>) {
    let (layout, sizes) = (context.layout, background.sizes);
    for (&area, name) in layout.regions.iter().zip(&context.moment.names.regions) {
        background.rect("region", area, 1.8 * sizes.gap);
        let h = sizes.line_h + sizes.gap;
        let line = Rect { h, ..area }.inset(1.4 * sizes.gap, 0.0);
        let style = Style(Face::Title, sizes.small_font, "t-muted region-name");
        let name = text::language::tr_name(name);
        let w = signs.pen.text(style, line, TextAnchor::Start, name);
        signs.reserve(Rect { w, ..line });
    }
}

/// Draws what explains the run: quorum bars, arrows, tags and notes.
fn draw_annotations(
    context: &Context<'_>,
    [nodes, people]: [&mut [Actor]; 2],
    wires: &mut [Wire],
    background: &mut Pen<'_>,
    signs: &mut SignLayer<'_>,
) {
    // What has a fixed position comes first. The rest competes for free space, the most important first.
    signs.avoid_fixtures(wires);
    quorums::bars::draw(context, &mut signs.pen);
    failover_steps::redirect_wire(context, wires);
    failover_steps::draw_list(context, signs);
    notes::outline_in_sync_set(context.moment, nodes, background, signs);
    arrows::draw(context, wires, signs);
    arrows::draw_chain(context.moment, wires, signs);
    cuts::draw_crosses(context, wires, signs);
    lost_writes::draw_undelivered(context, wires, signs);
    lost_writes::draw_discarded(context, wires, signs);
    // In a hand-over, one client passes work to another.
    let handovers = notes::handovers(context.moment);
    notes::draw_handovers(context, &handovers, background, signs);
    replicas::earlier_values::draw_tags(context, nodes, wires, signs);
    two_reads::draw_tags(context, wires, signs);
    notes::draw(context, [nodes, people], &handovers, signs);
    cuts::draw_tags(context, wires, signs);
}
