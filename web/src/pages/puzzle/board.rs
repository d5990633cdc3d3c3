//! Renders a puzzle's board as SVG: the cluster, and a *piece* for each move, such as a message that the player can deliver.

use app_logic::puzzles::HintTarget;
use replication::explore::game::Move;
use scene::puzzle_board::{Piece, PuzzleBoard};
use scene::shapes::geometry::length;
use text::tr;
use yew::prelude::*;

use crate::components::stage::hit_target;
use crate::paint::{render_shapes, svg_number};

/// The board after `played` moves. Without `on_move`, it is only a picture. `hint` is what the current hint points at.
pub fn view(
    board: &PuzzleBoard,
    played: usize,
    hint: Option<HintTarget>,
    on_move: Option<&Callback<Move>>,
) -> Html {
    let stage = &board.stage;
    let piece = |piece: &Piece| {
        let action = piece.action;
        let is_message = matches!(action, Move::Deliver(_));
        let class = classes!(
            "piece",
            (!piece.is_playable).then_some("blocked"),
            (hint == Some(HintTarget::Move(action))).then_some("hinted"),
        );
        let on_move = if piece.is_playable { on_move } else { None };
        let hit = on_move.map(|on_move| {
            let on_click = on_move.reform(move |()| action);
            let (is_menu_open, is_tab_stop) = (None, true);
            hit_target(
                piece.rect,
                &piece.aria_label,
                is_menu_open,
                is_tab_stop,
                on_click,
            )
        });
        // The messages that the last move has sent start to glide once the first delivered one has arrived.
        let after = board.delivered.len().min(1);
        // A message is always drawn. Any other piece is drawn only if it can be played.
        (is_message || hit.is_some()).then(|| {
            html! { <g key={format!("{action:?}")} {class}>{ render_piece(piece, after) }{ hit }</g> }
        })
    };
    // The messages that the last move delivered glide to their receivers, one after another.
    let passing = board.delivered.iter().enumerate();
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
                <g key={played} class="piece passing">{ for passing.map(|(index, piece)| render_piece(piece, index)) }</g>
            </g>
        </svg>
    }
}

/// Renders a piece at its position. One that was just sent glides there, after the animations of `after` other pieces.
fn render_piece(piece: &Piece, after: usize) -> Html {
    let at = piece.rect.centre();
    let (dx, dy) = piece
        .enters_from
        .map_or((0.0, 0.0), |from| (from.x - at.x, from.y - at.y));
    let glides = length(dx, dy) > 1.0;
    // The CSS animation can't know the path, so it always moves by 1 along x. The outer matrix rotates and scales that unit
    // to (dx, dy), and the inner one undoes this for the piece's shapes.
    let (a, b) = if glides { (dx, dy) } else { (1.0, 0.0) };
    let (inv_a, inv_b) = (a / (a * a + b * b), -b / (a * a + b * b));
    let outer = format!("matrix({a} {b} {} {a} {} {})", -b, at.x, at.y);
    let inner = format!("matrix({inv_a} {inv_b} {} {inv_a} 0 0)", -inv_b);
    html! {
        <g transform={outer} aria-hidden="true">
            <g class={glides.then(|| format!("glides after-{after}"))}>
                <g class={piece.class.clone()} transform={inner}>{ render_shapes(&piece.shapes) }</g>
            </g>
        </g>
    }
}
