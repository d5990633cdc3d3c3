//! The legend in the help dialog: each symbol of the stage and the timeline, with its name and its meaning.
//!
//! The *stage* is the picture of the run. On it, a *copy* is a replica, a *chip* is a moving message, and a *crown* marks a leader.
//! The class `v2` picks one of the colours for values.

use app_logic::texts::help::{CELLS, COPY, CROSS, CROWNS, MARKS};
use playback::timeline_marks::MarkShape;
use scene::shapes::geometry::{Point, Rect};
use scene::shapes::glyphs;
use scene::stage::CellState;
use scene::stage::messages::ChipShape;
use scene::stage::messages::legend::{CHIP_RADIUS, LegendRow, legend};
use text::tr;
use yew::prelude::*;

use crate::paint::{render_shapes, svg_number};

/// The size of an icon, in pixels.
const HEIGHT: f64 = 2.6 * CHIP_RADIUS;
const WIDTH: f64 = 84.0;

/// The messages that a newcomer sees first.
const BASIC_MESSAGES: [ChipShape; 4] = [
    ChipShape::Request,
    ChipShape::Replicate,
    ChipShape::Done,
    ChipShape::ReadRequest,
];

/// The symbols that a newcomer needs.
pub fn basic_legend() -> Html {
    let cylinder = html! {
        <>
            <path class="disc v2" d="M-15 -8v16a15 4 0 0 0 30 0v-16z"/>
            <ellipse class="lid v2" cy="-8" rx="15" ry="4"/>
        </>
    };
    html! {
        <dl class="legend">
            { entry(cylinder, tr!(context: "sign on the stage", "Cylinder"), tr(COPY)) }
            { crown(CROWNS[0]) }
            { messages(true) }
        </dl>
    }
}

/// All other symbols.
pub fn extended_legend() -> Html {
    html! {
        <>
        <dl class="legend">
            for (name, meaning, icon) in mechanism_symbols() { { entry(icon, name, meaning) } }
            { messages(false) }
            { entry(html! { <path class="lost" d={glyphs::cross(Point::default(), 0.5 * CHIP_RADIUS)}/> }, tr!(context: "sign on the stage", "Cross"), tr(CROSS)) }
            for (state, name, meaning) in CELLS { { cell(state, tr(name), tr(meaning)) } }
            { crown(CROWNS[1]) }
        </dl>
        <h3>{ tr!("On the time line") }</h3>
        <dl class="legend">
            for (shape, name, raise_px, meaning) in MARKS { { mark(shape, tr(name), raise_px, tr(meaning)) } }
        </dl>
        </>
    }
}

fn crown((class, name, meaning): (&'static str, &'static str, &'static str)) -> Html {
    let bounds = Rect::around(Point::default(), 18.0, 11.0);
    let icon = html! { <g {class}><path class="crown" d={glyphs::crown(bounds)}/></g> };
    entry(icon, tr(name), tr(meaning))
}

/// The entries of the basic messages, or of all others.
fn messages(are_basic: bool) -> Html {
    let is_included = |row: &&LegendRow| BASIC_MESSAGES.contains(&row.flight.shape) == are_basic;
    legend().iter().filter(is_included).map(message).collect()
}

/// The symbols of waiting, quorums, reads and mechanisms, each as `(name, meaning, icon)`.
fn mechanism_symbols() -> [(&'static str, &'static str, Html); 9] {
    let outline = |class: &'static str| html! { <rect {class} x="-22" y="-10" width="44" height="20" rx="7"/> };
    let slots = html! {
        <>
            <circle class="slot filled" cx="-12" r="10"/>
            <path class="check" d={glyphs::check(Point::new(-12.0, 0.0), 10.0)}/>
            <circle class="slot" cx="12" r="10"/>
        </>
    };
    [
        (
            tr!(context: "sign on the stage", "Slots"),
            tr!("A write is “done” when all its slots are filled. Each acknowledgement fills one."),
            slots,
        ),
        (
            tr!("Amber copy"),
            tr!("In the playground, this copy is stale: it does not show a write that is “done”."),
            outline("disc v-stale"),
        ),
        (
            tr!("Hollow part of a copy"),
            tr!("The copy has this write, but reads there don’t show it yet."),
            outline("disc withheld v2"),
        ),
        (
            tr!("Mark “stored”, or W"),
            tr!("This copy has the last write. “Done” needs W such copies (the write quorum)."),
            outline("quorum-mark by-w"),
        ),
        (
            tr!("Mark “answered”, or R"),
            tr!(
                "The copies that answered the last read (the read quorum, R). A copy in both is lit."
            ),
            outline("quorum-mark by-r"),
        ),
        (
            tr!("Dashed line"),
            tr!("The path of a read."),
            html! { <path class="wire read" d="M-24 0h48"/> },
        ),
        (
            tr!(context: "sign on the stage", "Ring"),
            tr!("A timeout or a lease. When the ring is empty, its time is over."),
            html! { <><circle class="ring" r="7"/><path class="ring left t-warn" d="M0 -7a7 7 0 1 1-7 7"/></> },
        ),
        (
            tr!("Value with a line through it"),
            tr!("A write that is lost here, or has lost a conflict."),
            html! { <>{ outline("pill hollow v2") }<path class="struck" d="M-22 3l44-6"/></> },
        ),
        (
            tr!("Arrow on a wire"),
            tr!("Writes go this way. A red arrow ends at a cut."),
            html! { <><path class="wire" d="M-24 0h48"/><path class="arrow t-ink" d="M7 0l-14 6v-12z"/></> },
        ),
    ]
}

fn mark(shape: MarkShape, name: &'static str, raise_px: f64, meaning: &'static str) -> Html {
    let (class, d) = shape.class_and_path();
    let transform = format!("translate(0 {})", svg_number(-raise_px));
    entry(
        html! { <g class="marks" {transform}><path {class} {d}/></g> },
        name,
        meaning,
    )
}

fn message(row: &LegendRow) -> Html {
    let class = format!("chip {}", row.flight.class());
    let shapes = render_shapes(&row.flight.shapes(CHIP_RADIUS));
    entry(
        html! { <g {class}>{ shapes }</g> },
        row.appearance,
        row.meaning,
    )
}

fn cell(state: CellState, name: &'static str, meaning: &'static str) -> Html {
    let bounds = Rect::around(Point::default(), 17.0, 17.0);
    let Rect { x, y, w, h } = bounds;
    let class = format!("cell {} v2", state.class());
    let icon = html! {
        <>
            <rect {class} x={svg_number(x)} y={svg_number(y)} width={svg_number(w)} height={svg_number(h)} rx={svg_number(0.24 * w)}/>
            if state == CellState::Discarded { <path class="hatch" d={glyphs::hatch(bounds)}/> }
        </>
    };
    entry(icon, name, meaning)
}

/// A row of the legend. The icon's origin is its centre, and `name` describes the icon to screen readers.
fn entry(icon: Html, name: &'static str, meaning: &'static str) -> Html {
    let view_box = format!("{} {} {WIDTH} {HEIGHT}", -WIDTH / 2.0, -HEIGHT / 2.0);
    html! {
        <div>
            <dt><svg class="scene" viewBox={view_box} width={svg_number(WIDTH)} height={svg_number(HEIGHT)} role="img" aria-label={name}>{ icon }</svg></dt>
            <dd>{ meaning }</dd>
        </div>
    }
}
