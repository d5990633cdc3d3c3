//! Tests the table of all modes against theory.

use replication::primitives::ids::Value;
use scene::quantity::wait_words;

use super::*;

/// By mode and situation, with three copies.
const USUAL: [[&str; 5]; 6] = [
    ["stale", "lost", "paid", "lost", "both"],
    ["stale", "safe", "paid", "blocked", "both"],
    ["fresh", "safe", "blocked", "blocked", "both"],
    ["stale", "safe", "paid", "blocked", "both"],
    ["fresh", "safe", "paid", "blocked", "conflict"],
    ["stale", "lost", "paid", "paid", "conflict"],
];

fn words(table: &ModeTable) -> [[&str; 5]; 6] {
    table.cells.map(|row| row.map(|cell| cell.unwrap().word()))
}

#[test]
fn the_first_table_shows_the_trade_off() {
    let table = ModeTable::of(&Playground::default());
    assert_eq!(words(&table), USUAL);
    let waits = |situation: usize| {
        table
            .cells
            .map(|row| wait_words(row[situation].unwrap().wait_us))
    };
    assert_eq!(
        waits(0),
        ["53 ms", "348 ms", "588 ms", "348 ms", "569 ms", "53 ms"]
    );
    assert_eq!(
        waits(2),
        ["53 ms", "348 ms", "4 s", "348 ms", "569 ms", "53 ms"]
    );
    let left = Mode::ALL.map(|mode| {
        Playground::default()
            .in_mode(mode)
            .in_scene(PlaygroundScene::TwoPay)
            .run()
            .clients()[0]
            .seen[0]
            .value
    });
    assert_eq!(left, [10, 10, 10, 10, 70, 70].map(Value::Number));
    assert_eq!(table.headline, "No mode wins in every situation.");
    assert_eq!(
        table.twins.unwrap(),
        "Semi-sync and Majority give the same here. With 4 copies, Semi-sync waits for 2, and Majority for 3."
    );
}

#[test]
fn under_a_hundred_seeds_only_the_stale_reads_come_and_go() {
    let mut stale = [0; 6];
    for seed in 0..100 {
        let table = ModeTable::of(&Playground {
            seed,
            ..Playground::default()
        });
        for (mode, (row, usual)) in words(&table).into_iter().zip(USUAL).enumerate() {
            assert_eq!(
                (row[0] == "fresh", &row[1..]),
                (usual[0] == "fresh", &usual[1..]),
                "seed {seed}, mode {mode}"
            );
            stale[mode] += u32::from(row[0] == "stale");
        }
    }
    assert_eq!(stale, [64, 15, 0, 30, 0, 51]);
}

#[test]
fn other_quorums_give_what_theory_says() {
    let quorums = [2, 3, 4, 5, 7, 12].into_iter().flat_map(|n| {
        (1..=n).map(move |w| {
            Setup::USUAL
                .with_slider(Parameter::Copies, n)
                .with_slider(Parameter::Write, w)
        })
    });
    let all = quorums.flat_map(|led| {
        [led]
            .into_iter()
            .chain([1, led.n + 1 - led.w].map(|r| Setup {
                mode: Mode::Leaderless,
                r,
                ..led
            }))
    });
    for (seed, setup) in (0..).zip(all) {
        let (Setup { n, w, r, .. }, has_leader) = (setup, setup.mode != Mode::Leaderless);
        let [fault_free, crash, down, split, two] = SITUATIONS.map(|scene| {
            Playground {
                seed,
                ..value(setup).in_scene(scene)
            }
            .result()
            .unwrap()
            .word()
        });
        // The voters of an election must include a follower that has the payment.
        let is_safe = w > 1 && (!has_leader || w + n / 2 + 1 > n);
        assert_eq!(
            [
                fault_free == "fresh",
                crash == "safe",
                down == "blocked",
                split == "blocked",
                split == "lost",
                two == "both",
                two == "conflict"
            ],
            [
                w + r > n,
                is_safe,
                w == n,
                w > 1,
                has_leader && w == 1 && n > 2,
                has_leader,
                !has_leader
            ],
            "{setup:?}: {fault_free} {crash} {down} {split} {two}"
        );
    }
}
