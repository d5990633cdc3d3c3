use std::assert_matches;
use std::sync::Arc;

use serde_json::json;

use super::{Game, Move, Outlook};
use crate::explore::{Answer, Bounds, FaultBounds, Limit, Search};
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::promise::State;
use crate::run::{self, Run};
use crate::scenario::Scenario;

/// The shipped levels, by name.
fn levels() -> Vec<(String, Scenario)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../puzzles");
    let levels = test_support::files(folder).into_iter().map(|path| {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let level = Scenario::from_bytes(&std::fs::read(path).unwrap());
        (name.clone(), level.expect(&name))
    });
    levels.collect()
}

fn level(name: &str) -> Scenario {
    levels().into_iter().find(|(it, _)| it == name).unwrap().1
}

fn thought_through(level: &Scenario) -> Game {
    let mut game = Game::new(level).unwrap();
    while game.look_ahead(1_000) {}
    game
}

fn sentence(game: &Game) -> String {
    game.sentence(&|_, value| game.position().run.scenario().names.value(value))
}

fn is_broken(game: &Game, run: &dyn Run) -> bool {
    run.verdict(game.puzzle().promise).state == State::Broken
}

#[test]
fn hints_win_each_level_with_the_best_score_and_the_solution_is_an_ordinary_run() {
    for (name, level) in levels() {
        let mut game = thought_through(&level);
        assert!(!game.position().is_won, "{name}");
        let Outlook::Wins { moves } = game.best() else {
            assert_matches!(game.best(), Outlook::Never { .. }, "{name}");
            assert_eq!((game.hint(), game.solution()), (None, None));
            continue;
        };
        while let Some(hint) = game.hint() {
            assert!(game.play(hint));
            while game.look_ahead(1_000) {}
        }
        assert_eq!(game.played().len(), moves as usize, "{name}");
        let solution = game.solution().expect(&name);
        assert!(!solution.is_puzzle());
        let mut run = run::open(Arc::new(solution.clone()), solution.seed);
        run.seek(SimTime(u64::MAX));
        assert!(is_broken(&game, run.as_ref()), "{name}");
    }
}

#[test]
fn the_search_with_symmetry_reduction_agrees_with_each_best_score() {
    for (name, level) in levels() {
        let (puzzle, best) = (level.puzzle().unwrap(), thought_through(&level).best());
        let bounds = Bounds {
            faults: FaultBounds {
                crashes: puzzle.crashes,
                lost: puzzle.cuts,
                elections: puzzle.elections,
            },
            ..Bounds::default()
        };
        let mut search = Search::new(&level, puzzle.promise, bounds).unwrap();
        while !search.advance(1_000).is_over {}
        // That search may elect without a crash, which saves the move.
        let saved = u32::from(puzzle.crashes > 0 && puzzle.elections > 0);
        match search.answer() {
            Answer::Broken(found) => {
                let moves = found.steps + saved;
                assert_eq!(best, Outlook::Wins { moves }, "{name}");
            }
            Answer::Never => assert_matches!(best, Outlook::Never { .. }, "{name}"),
            other => panic!("{name}: {other:?}"),
        }
    }
}

#[test]
#[ignore = "slow"]
fn in_random_games_the_run_shows_what_the_search_has() {
    for (name, level) in levels() {
        let mut game = Game::new(&level).unwrap();
        for seed in 0..40 {
            let mut random = test_support::Random::of(seed);
            game.go_back_to(0);
            loop {
                let position = game.position();
                let played: Vec<Move> = game.played().collect();
                let is_broken = is_broken(&game, position.run.as_ref());
                assert_eq!(is_broken, position.is_won, "{name}: {played:?}");
                for seq in &position.waiting {
                    let is_in_flight = position.run.in_flight().contains(seq);
                    assert!(is_in_flight, "{name}: {seq:?} after {played:?}");
                }
                if position.moves.is_empty() {
                    break;
                }
                assert!(
                    game.play(position.moves[random.below(position.moves.len() as u32) as usize])
                );
            }
        }
    }
}

#[test]
fn a_wrong_move_leaves_no_way_and_undo_brings_it_back() {
    let mut game = thought_through(&level("puzzle-own-write"));
    game.play(game.hint().unwrap());
    let deliver = Move::Deliver(game.position().waiting[0]);
    assert!(game.play(deliver));
    assert!(!game.play(deliver), "a message arrives only once");
    while game.look_ahead(1) {}
    assert_matches!(game.outlook(), Outlook::Never { .. });
    game.go_back_to(1);
    while game.look_ahead(1) {}
    assert_eq!(game.outlook(), Outlook::Wins { moves: 1 });
}

#[test]
fn with_crashes_an_election_needs_one() {
    let can_elect = |game: &Game| {
        let mut moves = game.position().moves.iter();
        moves.any(|it| matches!(it, Move::Stand(_)))
    };
    let mut game = Game::new(&level("puzzle-lost-write")).unwrap();
    assert!(!can_elect(&game));
    assert!(game.play(Move::Crash(NodeId(0))));
    assert!(can_elect(&game));
    assert!(can_elect(&Game::new(&level("puzzle-old-leader")).unwrap()));
}

#[test]
#[ignore = "slow"]
fn a_search_at_its_limit_says_what_it_knows() {
    let large = level("puzzle-overlap").with_all([
        ("/protocol/nodes", json!(12)),
        ("/protocol/w", json!(12)),
        ("/clients/0/does/1", json!({ "write": { "balance": 1 } })),
    ]);
    let game = thought_through(&large.unwrap());
    let Outlook::Stopped { limit, moves } = game.best() else {
        panic!("{:?}", game.best());
    };
    assert!(limit != Limit::Steps && moves > 5);
    assert!(sentence(&game).contains(&format!("{moves} moves")));
}

#[test]
fn where_it_can_not_be_done_the_search_says_what_reads_return() {
    let said = |name| sentence(&thought_through(&level(name)));
    assert!(said("puzzle-overlap").ends_with("Alice can only read 40."));
    let in_order = "Bob can only read (nothing, nothing) or (Tea?, nothing) or (Tea?, Yes).";
    assert!(said("puzzle-one-log").ends_with(in_order));
    for other in ["puzzle-majority", "puzzle-no-overlap"] {
        assert!(!said(other).contains("read"), "{other}");
    }
}

#[test]
fn the_leader_does_not_stand_for_election() {
    let game = Game::new(&level("puzzle-old-leader")).unwrap();
    let stands = |node| game.position().moves.contains(&Move::Stand(NodeId(node)));
    assert_eq!([0, 1, 2].map(stands), [false, true, true]);
}

#[test]
fn a_puzzle_that_the_search_can_not_answer_is_refused() {
    let level = level("puzzle-own-write");
    let converges = level.with("/puzzle/break", json!("convergence")).unwrap();
    let refused = Game::new(&converges).unwrap_err().to_string();
    assert!(refused.contains("read_your_writes"), "{refused}");
    let error = level.with("/puzzle/crashes", json!(9)).unwrap_err();
    assert!(
        error.to_string().starts_with("/puzzle/crashes: 9"),
        "{error}"
    );
}
