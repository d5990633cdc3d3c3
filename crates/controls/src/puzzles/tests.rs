use replication::explore::game::Move;
use replication::scenario::Scenario;
use scene::board::Piece;

use super::levels::{Grade, LEVELS, mark_of, with_mark};
use super::{Pointed, PuzzleSession};
use crate::links::address::{self, Address, StorySource};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../puzzles");
/// The stage of a desktop, a phone and a figure.
const SIZES: [(f64, f64); 3] = [(1440.0, 640.0), (390.0, 540.0), (700.0, 400.0)];

fn session(name: &str) -> PuzzleSession {
    let file = std::fs::read(format!("{FOLDER}/{name}.json")).unwrap();
    let mut session = PuzzleSession::new(&Scenario::from_bytes(&file).unwrap()).unwrap();
    think(&mut session);
    session
}

fn think(session: &mut PuzzleSession) {
    while session.is_thinking() {
        session.think(1_000);
    }
}

/// Makes the move whose piece has these words.
fn tap(session: &mut PuzzleSession, words: &str) {
    let mut pieces = session.board(SIZES[0]).pieces.iter();
    let does = pieces.find(|it| it.aria.contains(words)).expect(words).does;
    session.play(does);
    think(session);
}

#[test]
fn each_file_is_a_level() {
    assert_eq!(std::fs::read_dir(FOLDER).unwrap().count(), LEVELS.len());
}

#[test]
fn no_level_is_solved_without_a_move() {
    for level in LEVELS {
        let mut session = session(level);
        session.claim();
        assert_eq!(session.mark(), None, "{level}");
    }
}

#[test]
fn in_random_games_each_move_has_a_piece_that_no_other_covers() {
    for (level, size) in LEVELS.iter().flat_map(|it| SIZES.map(|size| (it, size))) {
        let mut session = session(level);
        for seed in 0..4 {
            let mut random = trials::Random::of(seed);
            session.restart();
            loop {
                let moves: Vec<Move> = session.game().position().moves.clone();
                let pieces = &session.board(size).pieces;
                let free: Vec<_> = pieces.iter().filter(|it| it.is_free).collect();
                assert_eq!(free.len(), moves.len(), "{level}");
                for (place, one) in free.iter().enumerate() {
                    for other in &free[..place] {
                        let is_covered = one.rect.grown(-2.0).overlaps(other.rect);
                        assert!(!is_covered, "{level} {size:?}: {one:?} {other:?}");
                    }
                }
                if moves.is_empty() {
                    break;
                }
                session.play(moves[random.below(moves.len() as u32) as usize]);
            }
        }
    }
}

#[test]
fn on_a_phone_no_button_pushes_a_message_off_its_wire() {
    let file = std::fs::read(format!("{FOLDER}/puzzle-overlap.json")).unwrap();
    let level = Scenario::from_bytes(&file).unwrap();
    let mut session =
        PuzzleSession::new(&level.with("/puzzle/crashes", 1.into()).unwrap()).unwrap();
    session.board(SIZES[1]);
    session.play(session.game().position().moves[0]);
    let board = session.board(SIZES[1]);
    let is_message = |it: &&Piece| matches!(it.does, Move::Deliver(_));
    let messages = Vec::from_iter(board.pieces.iter().filter(is_message));
    assert_eq!((messages.len(), board.stage.wires.len()), (3, 3));
    for (message, wire) in messages.iter().zip(&board.stage.wires) {
        let mut points = (0..=100).map(|step| wire.curve.at(f64::from(step) / 100.0));
        let is_on_it = points.any(|it| it.distance(message.rect.centre()) < 25.0);
        assert!(is_on_it, "{}", message.aria);
    }
}

#[test]
fn the_shortest_solution_gets_a_star_and_opens_as_a_run() {
    let mut session = session("puzzle-own-write");
    tap(&mut session, "Alice: Write $40");
    tap(&mut session, "Read from Follower");
    assert_eq!(session.mark(), Some(Grade::Star));
    let address = Address::read(session.solution().unwrap()).unwrap();
    let StorySource::Text(text) = &address.story else {
        panic!("{address:?}");
    };
    assert!(!address::open(&address, text).unwrap().scenario.is_puzzle());
}

#[test]
fn a_longer_solution_and_one_with_help_get_no_star() {
    let mut long = session("puzzle-lost-write");
    let detour = ["Crash L", "Restart L", "Elect F1", "vote, from F1 to F2"];
    for words in [&["Write"][..], &detour, &["Vote, from F2"]].concat() {
        tap(&mut long, words);
    }
    assert_eq!(long.mark(), Some(Grade::Solved));
    assert!(long.caption().0.ends_with("The best is 5."));

    let mut helped = session("puzzle-own-write");
    tap(&mut helped, "Write");
    helped.claim();
    assert_eq!(helped.mark(), None);
    tap(&mut helped, "Read from Follower");
    assert_eq!(helped.mark(), Some(Grade::Solved));
}

#[test]
fn a_hint_points_at_a_move_at_undo_or_at_the_claim() {
    let mut session = session("puzzle-own-write");
    session.hint();
    assert!(matches!(session.pointed(), Some(Pointed::Move(_))));
    tap(&mut session, "Write");
    assert_eq!(session.pointed(), None);
    tap(&mut session, "Read from L");
    assert!(session.is_kept());
    session.hint();
    assert_eq!(session.pointed(), Some(Pointed::Undo));

    let mut session = self::session("puzzle-overlap");
    session.hint();
    assert_eq!(session.pointed(), Some(Pointed::Claim));
    session.claim();
    assert_eq!(session.mark(), Some(Grade::Solved));
}

#[test]
fn marks_of_version_1_are_read_and_only_get_better() {
    let kept = "1 puzzle-own-write* puzzle-overlap";
    assert_eq!(mark_of(kept, "puzzle-own-write"), Some(Grade::Star));
    assert_eq!(mark_of(kept, "puzzle-overlap"), Some(Grade::Solved));
    assert_eq!(mark_of(kept, "puzzle-o"), None);
    let again = with_mark(kept, "puzzle-own-write", Grade::Solved);
    assert_eq!(again, "1 puzzle-overlap puzzle-own-write*");
    assert_eq!(with_mark("rubbish", "a", Grade::Star), "1 a*");
}
