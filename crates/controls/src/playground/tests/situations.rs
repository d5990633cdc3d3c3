//! Tests the table of all modes against theory, and against real servers.

use replication::scenario::presets::presets;

use super::*;

/// Measures the whole table as the worker does, which gets each batch as an address.
fn measure(playground: &Playground, seeds: u32, cache: &mut RateCache) {
    let rows = SITUATIONS.map(|scene| playground.in_scene(scene));
    while let Some(batch) = rows.iter().find_map(|row| cache.next_batch(row)) {
        let sent = Address::read(&Address::of_playground(&batch).to_string()).unwrap();
        assert_eq!(sent.to_playground().as_ref(), Ok(&batch));
        cache.add(&batch, Rates::measure(&batch, seeds));
    }
}

fn line(column: &Column, cache: &RateCache) -> String {
    let cells = SITUATIONS.map(|scene| {
        let (summary, note) = column.cell(scene, cache).unwrap();
        format!("{} {} ({note})", summary.sign, summary.words).replace(" ()", "")
    });
    format!(
        "{}, {} ms: {}\n",
        column.name,
        column.wait_us(cache).unwrap() / 1000,
        cells.join(" | ")
    )
}

fn worst(playground: &Playground, scene: PlaygroundScene, seeds: u32) -> Verdict {
    Rates::measure(&playground.in_scene(scene), seeds)
        .worst()
        .unwrap()
        .0
}

/// The usual table, and then each preset's column, over 20 seeds.
#[test]
#[ignore = "slow"]
fn a_preset_changes_one_column_and_a_click_plays_the_result_of_its_cell() {
    let (usual, mut cache) = (ModeTable::of(&Playground::default()), RateCache::default());
    measure(&Playground::default(), PAYMENT_SEEDS, &mut cache);
    let lines = usual.columns.each_ref().map(|column| line(column, &cache));
    let mut all = format!("{}\n{}\n", usual.headline(&cache).unwrap(), lines.concat());
    for preset in presets() {
        let (value, mut cache) = (
            Playground::default().with_preset(&preset).unwrap(),
            cache.clone(),
        );
        measure(&value, 20, &mut cache);
        for (column, usual) in ModeTable::of(&value).columns.iter().zip(&lines) {
            if column.playground == value {
                all += &line(column, &cache);
            } else {
                assert_eq!(&line(column, &cache), usual, "{}", preset.id);
            }
        }
        for cell in SITUATIONS.map(|scene| value.in_scene(scene)) {
            let (worst, _) = cache.get(&cell).unwrap().worst().unwrap();
            let (own, played) = (
                cell.result().unwrap(),
                cell.clone().with_worst_seed(&cache).result().unwrap(),
            );
            assert_eq!(played.verdict, worst.max(own.verdict), "{cell:?}");
            assert!(!own.is_guaranteed || worst.is_good(), "{cell:?}");
        }
    }
    expect_test::expect_file!["tables.txt"].assert_eq(&all);
}

/// Measured on three servers each, behind a proxy that delayed the leader's stream by about 300 to 500 ms, held it for a
/// split, and dropped it at a crash: PostgreSQL 15 (async, `ANY 1`, `ANY 2`), MySQL 9.6 (semi-sync) and etcd 3.4.16
/// (serializable and default reads; it has no decrement).
#[test]
fn the_cells_agree_with_real_servers() {
    use Verdict::{Both, Fresh, Lost, NoAnswer, Paid, Safe, Stale};
    let measured: [(&[&str], &[Verdict]); 6] = [
        (
            &["mode=async", "preset=postgresql"],
            &[Stale, Lost, Paid, Lost, Both],
        ),
        (
            &["preset=postgresql-any-1"],
            &[Stale, Safe, Paid, NoAnswer, Both],
        ),
        (&["mode=sync"], &[Fresh, Safe, NoAnswer, NoAnswer, Both]),
        (
            &["mode=semi-sync", "preset=mysql-after-sync"],
            &[Stale, Safe, Paid, Lost, Both],
        ),
        (&["mode=majority"], &[Stale, Safe, Paid, NoAnswer]),
        (&["preset=etcd"], &[Fresh, Safe, Paid, NoAnswer]),
    ];
    for (links, verdicts) in measured {
        for link in links {
            let ours = SITUATIONS.map(|scene| worst(&linked(link).unwrap(), scene, 5));
            assert_eq!(&ours[..verdicts.len()], verdicts, "{link}");
        }
    }
}

#[test]
fn the_cells_agree_with_theory() {
    let mut all = Vec::new();
    for n in (2..=7).chain([12]) {
        let copies = Setup::USUAL.with_slider(Parameter::Copies, n);
        all.extend(Mode::ALL.map(|mode| copies.in_mode(mode)));
        for led in (1..=n).map(|w| copies.with_slider(Parameter::Write, w)) {
            all.extend((!all.contains(&led)).then_some(led));
            all.extend([1, n + 1 - led.w].map(|r| Setup {
                mode: Mode::Leaderless,
                r,
                ..led
            }));
        }
    }
    for (seed, setup) in (0..).zip(all) {
        let Setup { mode, n, w, r, .. } = setup;
        let [calm, crash, down, split, two] = SITUATIONS
            .map(|scene| Rates::measure(&value(setup).in_scene(scene).with_seed(seed), 2));
        let (one_leader, falls_back) = (mode.kind() == "single_leader", mode == Mode::SemiSync);
        // Majority's followers show a write only after its commit. With two leaders and no followers, Alice reads where she has written.
        let is_fresh = w + r > n && mode != Mode::Majority || (mode, n) == (Mode::MultiLeader, 2);
        // The voters of an election must include a follower that has the payment.
        let is_safe = w > 1 && (!one_leader || w + n / 2 + 1 > n);
        assert_eq!(
            [!calm.is_unproven, !crash.is_unproven],
            [is_fresh, is_safe],
            "{setup:?}"
        );
        let needs_all = w == n && !falls_back;
        let outage = (!(needs_all || one_leader && n == 2)).then_some(one_leader);
        assert_eq!(crash.outage_us().map(|us| us > 0), outage, "{setup:?}");
        let expected = [
            if needs_all {
                Verdict::NoAnswer
            } else if r == n {
                Verdict::NoRead
            } else {
                Verdict::Paid
            },
            if w > 1 && 2 * w >= n && !falls_back {
                Verdict::NoAnswer
            } else if one_leader && n > 2 {
                Verdict::Lost
            } else {
                Verdict::Paid
            },
            if one_leader {
                Verdict::Both
            } else {
                Verdict::Conflict
            },
        ];
        assert_eq!(
            [down, split, two].map(|rates| rates.worst().unwrap().0),
            expected,
            "{setup:?}"
        );
    }
}

#[test]
fn no_mode_wins_with_two_copies_and_no_lag_alone_makes_a_request_fail() {
    let (two, mut cache) = (linked("n=2").unwrap(), RateCache::default());
    measure(&two, 2, &mut cache);
    assert_eq!(
        ModeTable::of(&two).headline(&cache).unwrap(),
        "No mode wins in every situation."
    );
    assert_eq!(
        worst(
            &linked("mode=leaderless&w=3&lag=5000").unwrap(),
            SITUATIONS[0],
            20
        ),
        Verdict::Fresh
    );
}

#[test]
fn the_monitor_finds_the_lost_payment_with_any_coordinator_and_siblings_cure_it() {
    for coordinator in ["proxy", "node", "client"] {
        let value = linked(&format!(
            "mode=leaderless&whatif=two-pay&with=(/protocol/coordinator:{coordinator})"
        ))
        .unwrap();
        assert_eq!(
            Rates::measure(&value, 10).share_of(Verdict::Conflict).part,
            10,
            "{coordinator}"
        );
        assert_eq!(value.safer_mode(), Some(Mode::SemiSync));
    }
    let value = linked("mode=leaderless&whatif=two-pay").unwrap();
    let fixes =
        replication::fixes::candidates_in(value.run().as_ref(), PromiseId::NoSilentOverwrite);
    let siblings = fixes.iter().find(|fix| fix.id == "dotted").unwrap();
    assert_eq!(
        value.with_fix(siblings).unwrap().result().unwrap().verdict,
        Verdict::Both
    );
    // Plain writes that one proxy has ordered lose nothing.
    let plain = linked("mode=leaderless&do=(client:Bob,write:(balance:70),during:write)").unwrap();
    assert_eq!(plain.result().unwrap().verdict, Verdict::Paid);
}

#[test]
fn a_split_lasts_if_bob_writes_during_it_and_then_no_button_claims_a_result() {
    let value =
        linked("whatif=network-splits&do=(client:Bob,write:(balance:25),during:write)").unwrap();
    // His write is acknowledged by the new leader, which lacks hers.
    assert_eq!(value.result().unwrap().verdict, Verdict::Lost);
    assert!(value.run().links().iter().any(|link| link.cut));
    assert_eq!(RateCache::default().next_batch(&value), None);
}
