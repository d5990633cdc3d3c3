use std::assert_matches;

use replication::explore::game::{Move, Outlook};
use replication::primitives::ids::{ClientId, Place};
use replication::scenario::Scenario;
use scene::puzzle_board::{Piece, PuzzleBoard};
use scene::{Form, Shape};
use serde_json::{Value as Json, json};
use text::address::Fragment;

use super::levels::{Grade, LEVELS, grade_of, with_grade};
use super::rules::{client_message_rule, rules};
use super::{HintTarget, PuzzleSession};
use crate::links::address::{self, Address, StorySource};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../puzzles");
/// The stage of a desktop, a phone and a figure.
const SIZES: [(f64, f64); 3] = [(1440.0, 640.0), (390.0, 540.0), (700.0, 400.0)];

fn session(name: &str) -> PuzzleSession {
    changed(name, &[])
}

/// A level with other values at some places.
fn changed(name: &str, changes: &[(&str, Json)]) -> PuzzleSession {
    let level = level(name).with_all(changes.iter().cloned()).unwrap();
    let mut session = PuzzleSession::new(&level).unwrap();
    think(&mut session);
    session
}

fn level(name: &str) -> Scenario {
    Scenario::from_bytes(&std::fs::read(format!("{FOLDER}/{name}.json")).unwrap()).unwrap()
}

fn think(session: &mut PuzzleSession) {
    while session.has_pending_work() {
        session.advance_search(1_000);
    }
}

/// Makes the move whose piece has these words. Returns what the board says of it.
fn tap(session: &mut PuzzleSession, words: &str) -> String {
    let mut pieces = session.board(SIZES[1]).pieces.iter();
    let does = pieces
        .find(|it| it.aria_label.contains(words))
        .expect(words)
        .action;
    session.play(does);
    think(session);
    session.board(SIZES[1]).last_move_text.clone()
}

/// Checks that each move has a piece which is large enough and which no other covers, and that the last move has a sentence.
fn assert_clear(session: &mut PuzzleSession, size: (f64, f64), level: &str) {
    let (moves, played) = (
        session.game().position().moves.len(),
        session.game().played().len(),
    );
    let board = session.board(size);
    let free = board.pieces.iter().filter(|it| it.is_playable);
    assert_eq!(free.count(), moves, "{level}");
    assert_eq!(board.last_move_text.ends_with('.'), played > 0, "{level}");
    for (place, one) in board.pieces.iter().enumerate() {
        assert!(
            one.rect.w.min(one.rect.h) >= 40.0,
            "{level}: {}",
            one.aria_label
        );
        for other in &board.pieces[..place] {
            let is_covered = one.rect.grown(-2.0).overlaps(other.rect);
            assert!(
                !is_covered,
                "{level} {size:?}: {} | {}",
                one.aria_label, other.aria_label
            );
        }
    }
}

/// The texts of the stage that a piece lies on.
fn covered(board: &PuzzleBoard) -> Vec<&Shape> {
    let shapes = board.stage.actors().flat_map(|it| &it.shapes);
    let texts = shapes.filter(|it| matches!(it.form, Form::Text(..)));
    let is_covered = |text: &&Shape| {
        let bounds = text.bounds().unwrap().grown(-2.0);
        board.pieces.iter().any(|it| it.rect.overlaps(bounds))
    };
    texts.filter(is_covered).collect()
}

#[test]
fn each_file_is_a_level() {
    assert_eq!(test_support::files(FOLDER).len(), LEVELS.len());
}

#[test]
fn no_level_is_solved_without_a_move() {
    for level in LEVELS {
        let mut session = session(level);
        session.claim();
        assert_eq!(session.grade(), None, "{level}");
    }
}

#[test]
#[ignore = "slow"]
fn in_random_games_each_move_has_a_piece_that_covers_no_other_and_no_text() {
    for (level, size) in LEVELS.iter().flat_map(|it| SIZES.map(|size| (it, size))) {
        let mut session = session(level);
        for seed in 0..4 {
            let mut random = test_support::Random::of(seed);
            session.restart();
            loop {
                let moves: Vec<Move> = session.game().position().moves.clone();
                assert_clear(&mut session, size, level);
                let covered = covered(session.board(size));
                assert!(covered.is_empty(), "{level} {size:?}: {covered:?}");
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
    let level = level("puzzle-overlap").with("/puzzle/crashes", 1.into());
    let mut session = PuzzleSession::new(&level.unwrap()).unwrap();
    session.board(SIZES[1]);
    session.play(session.game().position().moves[0]);
    let board = session.board(SIZES[1]);
    let is_message = |it: &&Piece| matches!(it.action, Move::Deliver(_));
    let messages = Vec::from_iter(board.pieces.iter().filter(is_message));
    assert_eq!((messages.len(), board.stage.wires.len()), (3, 3));
    for (message, wire) in messages.iter().zip(&board.stage.wires) {
        let mut points = (0..=100).map(|step| wire.curve.at(f64::from(step) / 100.0));
        let is_on_it = points.any(|it| it.distance(message.rect.centre()) < 25.0);
        assert!(is_on_it, "{}", message.aria_label);
    }
}

#[test]
fn the_shortest_solution_gets_a_star_and_opens_as_a_run() {
    let mut session = session("puzzle-own-write");
    tap(&mut session, "Alice: Write $40");
    tap(&mut session, "Read from Follower");
    assert_eq!(session.grade(), Some(Grade::Star));
    let address = Address::read(session.solution().unwrap()).unwrap();
    let StorySource::Text(text) = &address.story else {
        panic!("{address:?}");
    };
    assert!(!address::open(&address, text).unwrap().scenario.is_puzzle());
}

#[test]
fn a_longer_solution_and_one_with_help_get_no_star() {
    let mut long = session("puzzle-lost-write");
    let detour = ["Crash L", "Restart L", "Elect F1", "me” from F1 to F2"];
    for words in [&["Write"][..], &detour, &["my vote” from F2"]].concat() {
        tap(&mut long, words);
    }
    assert_eq!(long.grade(), Some(Grade::Solved));
    assert!(long.caption().0.ends_with("The best is 5."));

    let mut helped = session("puzzle-own-write");
    tap(&mut helped, "Write");
    helped.claim();
    helped.choose_reason(0);
    assert_eq!(helped.grade(), None);
    tap(&mut helped, "Read from Follower");
    assert_eq!(helped.grade(), Some(Grade::Solved));
}

#[test]
fn a_hint_points_at_a_move_at_undo_or_at_the_claim() {
    let mut session = session("puzzle-own-write");
    session.request_hint();
    assert_matches!(session.hint_target(), Some(HintTarget::Move(_)));
    tap(&mut session, "Write");
    assert_eq!(session.hint_target(), None);
    tap(&mut session, "Read from L");
    assert!(session.has_promise_held());
    session.request_hint();
    assert_eq!(session.hint_target(), Some(HintTarget::Undo));

    let mut session = self::session("puzzle-overlap");
    session.request_hint();
    assert_eq!(session.hint_target(), Some(HintTarget::Claim));
    session.claim();
    session.choose_reason(0);
    assert_eq!(session.grade(), Some(Grade::Solved));
}

#[test]
fn only_the_right_reason_solves_a_level_and_only_at_the_first_try_with_a_star() {
    let mut right_places = Vec::new();
    for level in LEVELS {
        let mut session = session(level);
        let reasons = session.game().puzzle().reasons.clone();
        let right = reasons.iter().position(|it| it.but.is_none());
        let is_impossible = matches!(session.game().best(), Outlook::Never { .. });
        assert_eq!(right.is_some(), is_impossible, "{level}");
        tap(&mut session, "Alice: Write");
        session.claim();
        // Up to here, all levels look the same.
        assert_eq!((session.reasons().len(), session.answer()), (3, None));
        assert_eq!((session.grade(), session.has_had_help), (None, false));
        if let Some(right) = right {
            session.choose_reason(right);
            assert_eq!(session.grade(), Some(Grade::Star), "{level}");
            session.restart();
            right_places.push(right);
        }
        for (place, reason) in reasons.iter().enumerate() {
            let Some(but) = &reason.but else { continue };
            session.claim();
            session.choose_reason(place);
            let answer = session.answer().unwrap();
            assert!(answer.contains(but) && session.grade().is_none(), "{level}");
            assert_eq!(answer.contains("It can be done"), !is_impossible);
        }
        if let Some(right) = right {
            session.choose_reason(right);
            assert_eq!(session.grade(), Some(Grade::Solved), "{level}");
        }
    }
    assert!((0..3).all(|place| right_places.contains(&place)));
}

#[test]
fn a_puzzle_without_a_right_reason_asks_for_none() {
    let without = ("puzzle-overlap", "/puzzle/reasons", Json::Null);
    for (level, pointer, value) in [without, ("puzzle-no-overlap", "/protocol/r", json!(2))] {
        let mut session = changed(level, &[(pointer, value)]);
        tap(&mut session, "Write");
        session.claim();
        assert_eq!(session.grade(), Some(Grade::Star), "{level}");
    }
}

#[test]
fn two_right_reasons_are_refused() {
    let reasons = json!([{ "say": "a" }, { "say": "b", "but": "c" }, { "say": "d" }]);
    let refused = level("puzzle-overlap").with("/puzzle/reasons", reasons);
    let why = refused.unwrap_err().to_string();
    assert!(why.contains("/puzzle/reasons/2/but") && why.contains("only one can be right"));
}

#[test]
fn a_saved_write_is_not_called_safe_before_the_player_has_tried_the_faults() {
    let mut session = session("puzzle-majority");
    for words in ["Write", "from L to F1", "from F1 to L", "Crash L"] {
        tap(&mut session, words);
        assert!(!session.has_promise_held(), "{words}");
    }
}

#[test]
fn a_sentence_says_what_each_move_did() {
    let games: [(&str, &[(&str, &str)]); 6] = [
        (
            "puzzle-old-leader",
            &[(
                "Write",
                "Alice asks F1, which is not the leader and refuses.",
            )],
        ),
        (
            "puzzle-old-leader",
            &[
                ("Elect F1", "F1 wants to lead, and asks for votes."),
                (
                    "from F1 to F2",
                    "F2 gets “vote for me” from F1, and sends “my vote”.",
                ),
                (
                    "my vote",
                    "F1 becomes the leader. Before it sends writes to a follower, “I lead” and the answer to it must arrive.",
                ),
                (
                    "Write",
                    "Alice writes $40 to F1, which holds it until a follower’s answer to “I lead” arrives.",
                ),
                (
                    "“I lead” from F1 to F2",
                    "F2 gets “I lead” from F1, and sends “I follow you”. “I am alive” to F2 no longer matters, so it is gone.",
                ),
            ],
        ),
        (
            "puzzle-one-log",
            &[
                (
                    "Write",
                    "Alice writes Tea? to L, and hears “saved” at once.",
                ),
                ("Write", "Alice writes Yes to L, and hears “saved” at once."),
                ("Cut", "“write Tea?” is lost on its way to F1."),
                (
                    "write Yes",
                    "F1 refuses “write Yes”, because an earlier entry is missing from its log.",
                ),
                (
                    "refused",
                    "L gets “refused: a gap in my log” from F1. It would send again after a timeout, but a puzzle has no timeouts.",
                ),
                (
                    "Read from F1",
                    "Bob reads from F1, and sees “no question” and “no answer”.",
                ),
            ],
        ),
        (
            "puzzle-majority",
            &[
                ("Write", "Alice sends $40 to L, and waits for “saved”."),
                (
                    "from L to F1",
                    "F1 gets “write $40” from L, and now shows $40.",
                ),
                (
                    "I have $40",
                    "L gets “I have $40” from F1, and now Alice’s write is saved.",
                ),
                ("Crash L", "L crashes, and answers nobody."),
                ("Elect F2", "F2 wants to lead, and asks for votes."),
                (
                    "from F2 to F1",
                    "F1 gives F2 no vote, because F2 has an older log.",
                ),
                (
                    "from L to F2",
                    "F2 refuses “write $40” from L, because it knows of a later election.",
                ),
            ],
        ),
        (
            "puzzle-answer-first",
            &[
                ("Bob: Read", "Bob sends a read to F1, and waits."),
                (
                    "read answer",
                    "F1 gets “read answer” from Bob, and sends “no answer”.",
                ),
                (
                    "no answer",
                    "Bob gets “no answer” from F1, and waits for more.",
                ),
            ],
        ),
        (
            "puzzle-no-overlap",
            &[
                (
                    "Write $40 to A, B and C",
                    "Alice sends $40 to A, B and C, and waits for “saved”.",
                ),
                ("to A", "A gets “write $40” from Alice, and now shows $40."),
                (
                    "from A to",
                    "Alice gets “I have $40” from A, and waits for more.",
                ),
            ],
        ),
    ];
    for (level, moves) in games {
        let mut session = session(level);
        for (words, sentence) in moves {
            assert_eq!(tap(&mut session, words), *sentence);
        }
    }
}

#[test]
fn the_newest_answer_is_said_to_win_only_if_the_answers_differ() {
    for (first, differ) in [("A", true), ("C", false)] {
        let mut session = session("puzzle-quorum-back");
        for words in ["Write", "from Alice to A", "Bob: Read", "from Bob to B"] {
            tap(&mut session, words);
        }
        tap(&mut session, &format!("from Bob to {first}"));
        tap(&mut session, &format!("from {first} to Bob"));
        let said = tap(&mut session, "from B to Bob");
        assert_eq!(
            said.contains("the newest wins: Bob sees $40."),
            differ,
            "{said}"
        );
        assert_eq!(said.contains("newest"), differ, "{said}");
    }
}

#[test]
fn a_persons_wire_stays_with_the_copy_that_they_read_from() {
    let mut session = session("puzzle-old-leader");
    for words in ["Elect F1", "from F1 to F2", "my vote", "Bob: Read from L"] {
        tap(&mut session, words);
        let board = session.board(SIZES[1]);
        let bobs = board.stage.wires.iter();
        let mut bobs = bobs.filter(|it| it.to == Place::Client(ClientId(1)));
        assert!(
            bobs.all(|it| it.from == board.stage.nodes[0].place),
            "{words}"
        );
        let of_people = board.stage.wires.iter();
        let of_people = of_people.filter(|it| matches!(it.to, Place::Client(_)));
        assert_eq!(of_people.count() + board.guides.len(), 2, "{words}");
    }
}

#[test]
fn a_rule_is_new_if_the_level_before_did_not_have_it() {
    let new = |before: &str, level: &str| {
        let [before, level] =
            [before, level].map(|it| PuzzleSession::new(&self::level(it)).unwrap());
        let (game, before) = (level.game(), Some(before.game()));
        let all = [client_message_rule(game, before)]
            .into_iter()
            .chain(rules(game, before));
        Vec::from_iter(all.filter(|it| it.is_new).map(|it| it.text)).join(" ")
    };
    assert_eq!(new("puzzle-lost-write", "puzzle-majority"), "");
    assert_eq!(
        new("puzzle-majority", "puzzle-no-overlap"),
        "People’s messages wait for your tap too. No copy crashes here."
    );
    assert_eq!(
        new("puzzle-answer-first", "puzzle-one-log"),
        "People’s messages arrive by themselves. With Cut, you may lose one message."
    );
    assert_eq!(
        new("puzzle-overlap", "puzzle-old-leader"),
        "People’s messages arrive by themselves. You may start one election, without a crash."
    );
}

#[test]
fn an_address_brings_the_moves_back_and_earns_nothing() {
    for level in LEVELS {
        let mut played = session(level);
        let mut random = test_support::Random::of(1);
        for _ in 0..8 {
            let moves = played.game().position().moves.clone();
            if !moves.is_empty() {
                played.play(moves[random.below(moves.len() as u32) as usize]);
            }
        }
        let address = played.save_to(&Fragment::parse("a?moves=p9&view=figure"));
        assert!(Address::read(address.as_str()).unwrap().moves.is_some());
        let mut again = session(level);
        assert_eq!(again.restore(&address), Ok(()));
        assert!(again.game().played().eq(played.game().played()), "{level}");
        assert_eq!(again.earned_grade(), None);
        again.restart();
        assert_eq!(again.save_to(&address).as_str(), "a?view=figure");
    }
}

#[test]
fn an_address_keeps_the_help_and_damaged_moves_start_again() {
    let mut helped = session("puzzle-own-write");
    helped.request_hint();
    tap(&mut helped, "Write");
    assert_eq!(
        helped.save_to(&Fragment::parse("a")).as_str(),
        "a?moves=p0,help"
    );
    let mut again = session("puzzle-own-write");
    again.restore(&Fragment::parse("a?moves=p0,help")).unwrap();
    tap(&mut again, "Read from Follower");
    assert_eq!(again.earned_grade(), Some(Grade::Solved));

    for damaged in [
        "p0,m999",
        "p0,p0",
        "p0,p0-1,p0-1",
        "%ff",
        "c0",
        "p0,never-3",
    ] {
        let mut session = session("puzzle-own-write");
        assert!(
            session
                .restore(&Fragment::parse(&format!("a?moves={damaged}")))
                .is_err()
        );
        assert_eq!(session.save_to(&Fragment::parse("a")).as_str(), "a");
    }
}

#[test]
fn marks_of_version_1_are_read_and_only_get_better() {
    let kept = "1 puzzle-own-write* puzzle-overlap";
    assert_eq!(grade_of(kept, "puzzle-own-write"), Some(Grade::Star));
    assert_eq!(grade_of(kept, "puzzle-overlap"), Some(Grade::Solved));
    assert_eq!(grade_of(kept, "puzzle-o"), None);
    let again = with_grade(kept, "puzzle-own-write", Grade::Solved);
    assert_eq!(again, "1 puzzle-overlap puzzle-own-write*");
    assert_eq!(with_grade("rubbish", "a", Grade::Star), "1 a*");
}

#[test]
fn a_puzzle_that_cannot_be_done_stays_solved_in_its_address() {
    let reloaded = |played: &PuzzleSession| {
        let mut again = session("puzzle-all-wait");
        again
            .restore(&played.save_to(&Fragment::parse("a")))
            .unwrap();
        think(&mut again);
        again
    };
    let mut played = session("puzzle-all-wait");
    tap(&mut played, "Write");
    played.claim();
    assert_eq!(
        played.save_to(&Fragment::parse("a")).as_str(),
        "a?moves=p0,never"
    );

    let mut played = reloaded(&played);
    let right = played
        .reasons()
        .iter()
        .position(|reason| reason.but.is_none())
        .unwrap();
    played.choose_reason(right);
    assert_eq!(played.earned_grade(), Some(Grade::Star));
    assert_eq!(
        played.save_to(&Fragment::parse("a")).as_str(),
        format!("a?moves=p0,never-{right}")
    );

    let again = reloaded(&played);
    assert_eq!(
        (again.grade(), again.caption()),
        (played.grade(), played.caption())
    );
    assert_eq!(again.earned_grade(), None, "a link earns nothing");
}
