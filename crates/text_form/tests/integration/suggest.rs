//! The edits that are suggested for a failing text, and how much of it is drawn.

use std::fmt::Write;
use std::sync::LazyLock;

use expect_test::expect_file;
use replication::trace::Kind;
use test_support::try_all;
use text_form::{Suggestion, read, suggest, true_part};

use crate::figures::examples;
use crate::{known, one, played};

const DRAFTS: [&str; 41] = [
    "leaderless A, B, C  w 3; C crashes; Ann writes x = 1 gets done",
    "leaders A, B; Ann writes x = 1 at A reaching nobody; Bob writes x = 2 at B; Bob reads x gets 1, 2",
    "leaders A, B; cut A from B; Ann writes x = 1 at A; heal; Bob reads x from B gets 1",
    "leader A followers B, C; Ann writes x = 1 reaching B; Bob reads x from C; Bob gets 1",
    "leader A followers B, C; Ann writes x = 1; Ann reads x from C gets nothing",
    "leader A followers B; Ann writes x = 1 reaching nobody; Ann writes y = 2 reaching nobody; B has y = 2",
    "leader A followers B, C  majority; cut A from B, C; Ann writes x = 1; Bob reads x from A gets 1",
    "leader A followers B  sync; cut A from B; Ann writes x = 1 gets done",
    "leader A followers B; A crashes; B takes over; Ann writes x = 1; B has x = 1",
    "leader A followers B, C  majority; Ann writes x = 1 reaching B; Bob reads x; x reaches C; C has x = 1",
    "leaderless A, B, C; C crashes; Ann writes x = 1; C restarts; C has x = 1",
    "leaderless A, B, C, D  sloppy quorum; Ann writes x = 1",
    "expect broken read your writes; leader A followers B; Ann writes x = 1; Ann reads x from B",
    // The head sends it again. The message of the crashed replica does not arrive.
    "chain A, B, C; Ann writes x = 1 reaching B; B crashes; wait; C has x = 1",
    "leader A followers B; Ann writes x = 1 reaching nobody; A crashes; B has x = 1",
    "leader A followers B; Ann writes x = 1 reaching nobody; B has x = 1; A has x = 7",
    "leader A; Ann writes x = 1; A has x = 7",
    "leader A; Ann wrties x = 1",
    // These are about a rule or a fault, which an edit must not take away.
    "leaders A, B  version vectors; Ann writes x = 1 at A; Bob writes x = 2 at B; B has x = 2",
    "leaderless A, B, C  read repair; C crashes; Ann writes x = 1; C restarts; C has x = 1",
    "leaders A, B  merge; cut A from B; Ann adds 8 to x at A; Bob adds 5 to x at B; A has x = 13",
    "leaders A, B  lww; Ann adds tea to x at A reaching nobody; Bob adds jam to x at B; A has x = {tea, jam}",
    "leaders A, B, C  causal delivery; Ann writes x = 1 at A reaching B; Bob writes y = 2 at B; C has y = 2",
    "leader A followers B, C  raft; Ann writes x = 1 reaching B; A crashes; C takes over",
    "leader A followers B, C  majority; C crashes; Ann writes x = 1; A crashes; wait; Ann reads x gets 1",
    "leader A followers B; B pauses; Ann writes x = 1; Bob reads x from B gets 1",
    "leader A followers B; B stops applying; Ann writes x = 1; B has x = 1",
    "leader A followers B  sync; Ann writes x = 1 gets done; B has x = nothing",
    "leader A followers B  preset mongodb; B crashes; Ann writes x = 1 gets done",
    "leader A followers B, C  preset mongodb  w 1; Ann writes x = 1",
    // The obstacle is not the first thing that goes wrong.
    "leader A followers B, C  preset postgresql-on; cut A from B, C; Ann writes x = 1 gets done; wait 5 seconds; heal",
    "leader A followers B, C  preset kafka; B crashes; Ann writes x = 1 gets done",
    "leader A followers B  preset kafka; Ann reads x; cut A from B; wait 40 seconds; A crashes; heal; B takes over",
    "leader A followers B  preset kafka; set /protocol/ack/min = 2; B crashes; wait; Ann writes x = 1 gets done",
    "leaders A, B; Ann writes x = 1 at A reaching A; Ann writes y = 2 at A; Bob reads y from B gets 2; x reaches B",
    // Only the author chooses a leader.
    "leader A followers B, C  majority; Ann writes x = 1 reaching C; A crashes; B takes over",
    "leader A followers B, C; A crashes; Ann writes x = 1 via C gets done",
    "leader A followers B; B crashes for 2 s",
    "leader A followers B, C; B, C pauses for a while",
    "leader A followers B; cut A from B for 500ms # why",
    "leader A followers B; B is cut off for 1 minute",
];

static OFFERS: LazyLock<[Option<Suggestion>; DRAFTS.len()]> =
    LazyLock::new(|| DRAFTS.map(|lines| suggest(&lines.replace("; ", "\n"))));

#[test]
#[ignore = "slow"]
fn the_smallest_edits_are_offered() {
    let mut all = String::new();
    for (lines, offer) in DRAFTS.into_iter().zip(OFFERS.clone()) {
        let text = lines.replace("; ", "\n");
        let offer = offer
            .map(|suggestion| format!("{suggestion}\n  {}", suggestion.text.replace('\n', "; ")));
        let error = read(&text).expect_err(lines);
        writeln!(
            all,
            "{lines}\n  {error}\n  {}\n",
            offer.as_deref().unwrap_or("No offer.")
        )
        .unwrap();
    }
    expect_file!["suggest.txt"].assert_eq(&all);
    assert_eq!(suggest(text_form::EXAMPLE), None);
}

/// A text without one of its waits, deliveries or settings, in each way. Two spaces stand before a setting.
fn with_one_left_out(text: &str) -> Vec<String> {
    let lines: Vec<&str> = text.lines().collect();
    let mut all = Vec::new();
    for (place, line) in lines.iter().enumerate() {
        let mut instead = |new: &str| {
            all.push(
                [&lines[..place], &[new], &lines[place + 1..]]
                    .concat()
                    .join("\n"),
            )
        };
        let has = |words| line.contains(words);
        match line.split(' ').next().unwrap_or_default() {
            "say" | "title" | "story" | "#" => {}
            "wait" => instead(""),
            "leader" | "leaders" | "leaderless" | "chain" => {
                for setting in line.split("  ").skip(1) {
                    instead(&line.replacen(&format!("  {setting}"), "", 1));
                }
            }
            _ if has(" reaches ") || has(" is lost") || has(" arrives") => instead(""),
            _ => {
                if let Some((write, rest)) = line.split_once(" reaching ") {
                    instead(&format!(
                        "{write}{}",
                        rest.find(" gets ").map_or("", |at| &rest[at..])
                    ));
                }
            }
        }
    }
    all
}

/// The shipped figures. None of them needs a `wait`, so the mended drafts come too.
fn true_texts() -> Vec<String> {
    let mended = OFFERS
        .iter()
        .flatten()
        .filter(|suggestion| suggestion.still_false.is_none())
        .map(|suggestion| suggestion.text.clone());
    known()
        .into_iter()
        .chain(examples())
        .map(|(_, text)| text)
        .chain(mended)
        .collect()
}

#[test]
#[ignore = "slow"]
fn whatever_one_thing_a_figure_lacks_an_offered_edit_makes_it_run() {
    let drafts = true_texts()
        .into_iter()
        .flat_map(|text| with_one_left_out(&text));
    let refused = Vec::from_iter(test_support::sweep(drafts).filter(|draft| read(draft).is_err()));
    assert!(
        test_support::exceeds(refused.len(), 30),
        "{}",
        refused.len()
    );
    let without_suggestion =
        Vec::from_iter(refused.iter().filter(|draft| {
            suggest(draft).is_none_or(|suggestion| read(&suggestion.text).is_err())
        }));
    assert!(without_suggestion.is_empty(), "{without_suggestion:#?}");
}

#[test]
#[ignore = "slow"]
fn however_much_a_figure_lacks_no_offer_is_refused_at_the_same_line() {
    let (texts, mut offers) = (true_texts(), 0);
    try_all(150, |_, random| {
        let mut draft = one(&texts, random).clone();
        for _ in 0..random.between(2, 4) {
            let shorter = with_one_left_out(&draft);
            if !shorter.is_empty() {
                draft = one(&shorter, random).clone();
            }
        }
        // So a line can be found again after the edits.
        let draft = String::from_iter(
            draft
                .lines()
                .zip(1..)
                .map(|(line, number)| format!("{line} #{number}\n")),
        );
        let false_line = |text: &str| {
            let line = text.lines().nth(read(text).err()?.line - 1).unwrap();
            Some(
                line.rsplit_once('#')
                    .expect("no added line is false")
                    .1
                    .parse::<usize>()
                    .unwrap(),
            )
        };
        if let Some(suggestion) = suggest(&draft) {
            assert_eq!(
                false_line(&suggestion.text),
                suggestion.still_false,
                "{draft}"
            );
            assert_ne!(false_line(&draft), suggestion.still_false, "{draft}");
            assert!(suggestion.edits.len() <= 2);
            offers += 1;
        }
    });
    assert!(test_support::exceeds(offers, 40), "{offers}");
}

#[test]
fn a_refused_text_is_drawn_up_to_its_false_line() {
    let operations = |lines: &str| {
        let run = played(&true_part(&lines.replace("; ", "\n"))?, 1);
        Some(
            run.records()
                .iter()
                .filter(|record| matches!(record.kind, Kind::Ended { .. }))
                .count(),
        )
    };
    let with = |line| operations(&format!("leader A; Ann writes x = 1; {line}; Ann reads x"));
    assert_eq!(with("Bob reads x gets 7"), Some(2));
    assert_eq!(with("Bob raeds x"), Some(1));
    assert_eq!(with("Rome crashes; Bob raeds x"), Some(1));
    assert_eq!(with("expect broken linearizable"), Some(2));
    assert_eq!(operations("leadr A; Ann writes x = 1"), None);
}
