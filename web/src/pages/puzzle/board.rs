//! A puzzle's board as SVG.

use app_logic::puzzles::Pointed;
use replication::explore::game::Move;
use scene::puzzle_board::{Piece, PuzzleBoard};
use scene::shapes::geometry::length;
use text::tr;
use yew::prelude::*;

use crate::components::stage::hit_target;
use crate::paint::{render_shapes, svg_number};

/// The board after `played` moves. Without `on_move`, it is only a picture.
pub fn view(
    board: &PuzzleBoard,
    played: usize,
    pointed: Option<Pointed>,
    on_move: Option<&Callback<Move>>,
) -> Html {
    let stage = &board.stage;
    let piece = |piece: &Piece| {
        let (does, is_message) = (piece.does, matches!(piece.does, Move::Deliver(_)));
        let class = classes!(
            "piece",
            (!piece.is_free).then_some("blocked"),
            (pointed == Some(Pointed::Move(does))).then_some("hinted"),
        );
        let on_move = on_move.filter(|_| piece.is_free);
        let hit = on_move.map(|it| {
            hit_target(
                piece.rect,
                &piece.aria,
                None,
                true,
                it.reform(move |()| does),
            )
        });
        // What the move has sent sets off when the first message has arrived.
        let after = board.passing.len().min(1);
        (is_message || hit.is_some()).then(|| {
            html! { <g key={format!("{does:?}")} {class}>{ drawn(piece, after) }{ hit }</g> }
        })
    };
    let passing = board.passing.iter().enumerate();
    let [width, height] = [stage.width, stage.height].map(svg_number);
    let view_box = format!("0 0 {width} {height}");
    html! {
        <svg class="scene" role="group" aria-label={tr!(context: "of a game", "Moves")} {width} {height} viewBox={view_box}>
            <g aria-hidden="true">{ render_shapes(&board.guides) }</g>
            for group in stage.groups() {
                <g class={group.class.to_owned()} role={(!group.aria.is_empty()).then_some("img")} aria-label={(!group.aria.is_empty()).then(|| group.aria.to_owned())}>
                    <g aria-hidden="true">{ render_shapes(&group.shapes) }</g>
                </g>
            }
            <g>{ for board.pieces.iter().filter_map(piece) }</g>
            <g>
                <g key={played} class="piece passing">{ for passing.map(|(place, it)| drawn(it, place)) }</g>
            </g>
        </svg>
    }
}

/// A piece in its place. One that was just sent glides there, `after` so many others.
fn drawn(piece: &Piece, after: usize) -> Html {
    let at = piece.rect.centre();
    let (dx, dy) = piece
        .comes_from
        .map_or((0.0, 0.0), |from| (from.x - at.x, from.y - at.y));
    let glides = length(dx, dy) > 1.0;
    // The style sheet can't know the way. So it moves the piece by 1 along x, in coordinates in which that is the way.
    let (a, b) = if glides { (dx, dy) } else { (1.0, 0.0) };
    let (back_a, back_b) = (a / (a * a + b * b), -b / (a * a + b * b));
    let there = format!("matrix({a} {b} {} {a} {} {})", -b, at.x, at.y);
    let back = format!("matrix({back_a} {back_b} {} {back_a} 0 0)", -back_b);
    html! {
        <g transform={there} aria-hidden="true">
            <g class={glides.then(|| format!("glides after-{after}"))}>
                <g class={piece.class.clone()} transform={back}>{ render_shapes(&piece.shapes) }</g>
            </g>
        </g>
    }
}
