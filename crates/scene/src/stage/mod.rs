//! The stage at the cursor: who is there, what each one has, and what connects them.
//!
//! Everything has its position: a renderer draws the shapes, and needs to measure nothing. The positions depend only on
//! the cast and the size, so nothing jumps when roles change.
//!
//! The folders are named after what they draw: `replicas`, `people`, the `wires` between them, `quorums`, and the `notes` beside
//! them. They all draw with `pen`, and get room for labels from `signs`. Live traffic has a picture of its own: see [`traffic`].

pub(crate) mod backups;
pub(crate) mod buttons;
mod failover_steps;
pub(crate) mod layout;
pub mod messages;
pub(crate) mod notes;
pub(crate) mod pen;
pub(crate) mod people;
mod picture;
mod quorums;
pub(crate) mod replicas;
mod signs;
pub(crate) mod text_alternative;
mod wires;

use narration::headline_violation;
use replication::primitives::ids::Place;
use replication::promise::Violation;
use replication::run::Run;
use run_index::{DisplayOptions, FailoverStep, Moment, Participants, RequestProgress};

use crate::index::{EarlierWait, SceneIndex};
use crate::shapes::geometry::Rect;
use crate::shapes::label::{Face, TextAnchor};
use crate::stage::layout::{Cast, Layout};
use pen::{Pen, Style};
use quorums::Quorums;
use replicas::changed::{self, Changes};
use replicas::failover;
use signs::{Price, Signs};
use wires::{arrows, cuts, two_reads};

pub use buttons::{Button, Press};
pub use picture::{Actor, Group, Stage, Wire};
pub use replicas::cells::CellState;

/// The stage at the run's cursor, for a size in pixels. It highlights `selected_violation`.
///
/// This is fast enough for every frame, however long the run is.
pub fn stage(
    run: &dyn Run,
    index: &SceneIndex,
    width: f64,
    height: f64,
    selected_violation: Option<&Violation>,
) -> Stage {
    let shows = DisplayOptions::of(run.scenario());
    stage_with(run, index, (width, height), selected_violation, shows)
}

/// The stage without marks on old values and lost writes, as an exam needs it. It still shows who took part in the violation.
pub fn without_verdicts(
    run: &dyn Run,
    index: &SceneIndex,
    size: (f64, f64),
    asked: Option<&Violation>,
) -> Stage {
    let shows = DisplayOptions::of(run.scenario()).with_verdicts(false);
    stage_with(run, index, size, asked, shows)
}

/// What every part of the stage is drawn from.
struct Context<'a> {
    moment: &'a Moment<'a>,
    layout: &'a Layout,
    focus: Participants,
    /// The violation whose victim has a red screen: the one in focus, or else the one that has just happened.
    violation: Option<&'a Violation>,
    /// How long a write took before the visitor's change.
    earlier_wait: Option<&'a EarlierWait>,
    /// The last operation of each client.
    last: Vec<Option<RequestProgress>>,
    quorums: Quorums,
    changes: Changes,
    /// The step of a failover that is under way.
    failover: Option<FailoverStep>,
}

impl Context<'_> {
    /// Whether a place is a person who has done nothing yet.
    fn is_idle(&self, place: Place) -> bool {
        matches!(place, Place::Client(client) if self.last[usize::from(client.0)].is_none())
            && self.moment.display.idle_people
    }
}

/// The [`stage`] with other options than those of its scenario.
pub(crate) fn stage_with(
    run: &dyn Run,
    index: &SceneIndex,
    (width, height): (f64, f64),
    selected_violation: Option<&Violation>,
    shows: DisplayOptions,
) -> Stage {
    let moment = &Moment::new(run, index).with_display(shows);
    let layout = index.layout(Cast::of(run.scenario(), shows), (width, height));
    let involved = Participants::on(run, selected_violation);
    // Where time has stopped for a violation, its victim's screen shows it, even if that person has gone on.
    let is_now = selected_violation
        .and_then(|it| moment.record(it.at))
        .is_some_and(|record| record.at == run.now());
    let lost = involved
        .lost
        .and_then(|write| Some(moment.index.writes.get(write)?.op));
    let harmed = involved
        .op
        .or(lost)
        .filter(|_| (is_now || shows.lasting_harm) && shows.verdicts);
    let last = moment.clients().iter().map(|client| {
        let invoked = match harmed.filter(|op| op.client == client.id) {
            Some(op) => moment.index.requests.get(op)?.invoked,
            None => moment.last_op(client.id)?.invoked,
        };
        RequestProgress::of(moment, invoked, None)
    });
    let shown_violation = selected_violation.or_else(|| headline_violation(run, index));
    let mut context = Context {
        moment,
        layout: &layout,
        quorums: Quorums::of(
            moment,
            &Participants::on(
                run,
                if shows.verdicts {
                    shown_violation
                } else {
                    selected_violation
                },
            ),
        ),
        focus: involved,
        violation: shown_violation,
        earlier_wait: index.earlier_wait.as_ref(),

        last: last.collect(),
        changes: Changes::default(),
        failover: FailoverStep::at_cursor(run),
    };
    context.changes = Changes::of(&context);
    context.quorums.drop_outdated(&context.changes);
    let context = &context;
    let m = &layout.sizes;
    let shown = moment.nodes().iter().take(layout.nodes.len());
    let mut nodes: Vec<Actor> = shown.map(|node| replicas::node(context, node)).collect();
    let people = moment.clients().iter();
    let mut people: Vec<Actor> = people
        .map(|client| people::person(context, client))
        .collect();
    let mut backgrounds = Pen::new(m);
    let mut signs = Signs::among(&layout, [&nodes, &people]);
    // Such a layout reaches the edges of the screen.
    if shows.long_wires {
        signs.avoid_outline(layout.stage.inset(m.gap, 0.0), Price::Solid);
    }
    for (ground, name) in layout.grounds.iter().zip(&moment.names.regions) {
        backgrounds.rect("region", *ground, 1.8 * m.gap);
        let line = Rect {
            h: m.line + m.gap,
            ..*ground
        }
        .inset(1.4 * m.gap, 0.0);
        let style = Style(Face::Title, m.small, "t-muted region-name");
        let w = signs
            .pen
            .text(style, line, TextAnchor::Start, text::language::name(name));
        signs.reserve(Rect { w, ..line });
    }
    let mut wires = wires::wires(context);
    draw_mechanisms(
        context,
        [&mut nodes, &mut people],
        &mut wires,
        &mut backgrounds,
        &mut signs,
    );
    Stage {
        width,
        height,
        chip_radius: m.chip_r,
        grounds: backgrounds.shapes,
        wires,
        nodes,
        people,
        signs: signs.pen.shapes,
        layout,
        has_verdicts: shows.verdicts,
    }
}

/// Draws the mechanisms of a run onto the nodes and the people, the ground and the signs.
fn draw_mechanisms(
    context: &Context<'_>,
    [nodes, people]: [&mut [Actor]; 2],
    wires: &mut [Wire],
    ground: &mut Pen<'_>,
    signs: &mut Signs<'_>,
) {
    // What has a fixed place comes first. The rest asks for room, the most urgent first.
    signs.avoid_wires(wires);
    quorums::bars::draw(context, &mut signs.pen);
    failover_steps::redirect_wire(context, wires);
    failover_steps::draw_list(context, signs);
    notes::outline_in_sync_set(context.moment, nodes, ground, signs);
    arrows::draw(context, wires, signs);
    notes::chain::draw_arrows(context.moment, wires, signs);
    cuts::draw_crosses(context, wires, signs);
    failover::draw_undelivered(context, wires, signs);
    failover::draw_discard(context, wires, signs);
    let handovers = notes::handovers(context.moment);
    notes::draw_handovers(context, &handovers, ground, signs);
    changed::draw_tags(context, nodes, wires, signs);
    two_reads::draw_tags(context, wires, signs);
    notes::draw(context, [nodes, people], &handovers, signs);
    cuts::draw_tags(context, wires, signs);
}
