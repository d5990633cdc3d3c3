//! Tests the table of all modes against theory, and against real servers.

use replication::scenario::presets::presets;

use super::*;

/// Measures the whole table as the worker does, which gets each batch as an address.
fn measure(playground: &Playground, seeds: u32, cache: &mut RateCache) {
    while let Some(batch) = ModeTable::next_batch(playground, &Mode::ALL, &Situation::ALL, cache) {
        let sent = Address::read(&Address::from_playground(&batch.settings).to_string()).unwrap();
        assert_eq!(sent.to_playground().as_ref(), Ok(&batch.settings));
        cache.add(
            &batch,
            Batch {
                seeds: 0..seeds,
                ..batch.clone()
            }
            .measure(),
        );
    }
}

fn line(column: &Column, cache: &RateCache) -> String {
    let cells = Situation::ALL.map(|situation| {
        let (summary, note) = column.cell(situation, cache).unwrap();
        format!("{} {} ({note})", summary.sign, summary.label).replace(" ()", "")
    });
    format!(
        "{}, {} ms: {}\n",
        column.name,
        column.write_wait_us(cache).unwrap() / 1000,
        cells.join(" | ")
    )
}

fn worst(playground: &Playground, situation: Situation, seeds: u32) -> Ending {
    PaymentRates::measure(&playground.payment_in(situation), seeds)
        .worst()
        .unwrap()
        .0
}

/// The usual table, and then each preset's column, over 20 seeds.
#[test]
#[ignore = "slow"]
fn a_preset_changes_one_column_and_a_click_plays_the_result_of_its_cell() {
    let (usual, mut cache) = (
        ModeTable::new(&Playground::default(), &Mode::ALL),
        RateCache::default(),
    );
    measure(&Playground::default(), SEEDS, &mut cache);
    let lines = Vec::from_iter(usual.columns.iter().map(|column| line(column, &cache)));
    let mut all = format!("{}\n{}\n", usual.headline(&cache).unwrap(), lines.concat());
    for preset in presets() {
        let (value, mut cache) = (
            Playground::default().with_preset(&preset).unwrap(),
            cache.clone(),
        );
        measure(&value, 20, &mut cache);
        for (column, usual) in ModeTable::new(&value, &Mode::ALL)
            .columns
            .iter()
            .zip(&lines)
        {
            if column.playground == value {
                all += &line(column, &cache);
            } else {
                assert_eq!(&line(column, &cache), usual, "{}", preset.id);
            }
        }
        for cell in Situation::ALL.map(|situation| value.payment_in(situation)) {
            let (worst, _) = cache.payment(&cell).unwrap().worst().unwrap();
            let (own, played) = (
                cell.result().unwrap(),
                cell.clone().with_worst_seed(&cache).result().unwrap(),
            );
            assert_eq!(played.ending, worst.max(own.ending), "{cell:?}");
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
    use Ending::{Both, Fresh, Lost, NoAnswer, Paid, Safe, Stale};
    let measured: [(&[&str], &[Ending]); 6] = [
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
    for (links, endings) in measured {
        for link in links {
            let ours = Situation::ALL.map(|situation| worst(&linked(link).unwrap(), situation, 5));
            assert_eq!(&ours[..endings.len()], endings, "{link}");
        }
    }
}

#[test]
fn the_cells_agree_with_theory() {
    let mut all = Vec::new();
    for n in (2..=7).chain([12]) {
        let copies = Setup::DEFAULT.with_slider(Parameter::Copies, n);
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
        // Nothing repairs the copies beyond a split, so at least half of such reads miss the write.
        let may_miss = mode == Mode::Leaderless && w + r <= n;
        let [calm, crash, down, split, two] = Situation::ALL.map(|situation| {
            let runs = if may_miss && situation == Situation::NetworkSplits {
                16
            } else {
                2
            };
            PaymentRates::measure(&value(setup).payment_in(situation).with_seed(seed), runs)
        });
        let (one_leader, falls_back) = (mode.kind() == "single_leader", mode == Mode::SemiSync);
        // Majority's followers show a write only after its commit. With two leaders and no followers, Alice reads where she has written.
        let is_fresh = w + r > n && mode != Mode::Majority || (mode, n) == (Mode::MultiLeader, 2);
        assert_eq!(
            [!calm.is_unproven, !crash.is_unproven],
            [is_fresh, w > 1],
            "{setup:?}"
        );
        let needs_all = w == n && !falls_back;
        let outage = (!(needs_all || one_leader && n == 2)).then_some(one_leader);
        assert_eq!(crash.outage_us().map(|us| us > 0), outage, "{setup:?}");
        let expected = [
            if needs_all {
                Ending::NoAnswer
            } else if r == n {
                Ending::NoRead
            } else {
                Ending::Paid
            },
            if w > 1 && 2 * w >= n && !falls_back {
                Ending::NoAnswer
            } else if one_leader && n > 2 {
                Ending::Lost
            } else if may_miss {
                Ending::Stale
            } else {
                Ending::Paid
            },
            if one_leader {
                Ending::Both
            } else {
                Ending::Conflict
            },
        ];
        let endings = [down, split, two].map(|rates| rates.worst().unwrap().0);
        assert_eq!(endings, expected, "{setup:?}");
    }
}

/// With slow votes, two followers stand at once in many of these runs.
#[test]
fn a_failover_finds_the_only_follower_that_has_the_payment() {
    let lost = |parameters: &str, runs| {
        let value = linked(&format!(
            "mode=semi-sync&n=7&whatif=leader-crashes&{parameters}"
        ))
        .unwrap();
        PaymentRates::measure(&value, runs)
            .share_of(Ending::Lost)
            .part
    };
    assert!(lost("with=(/protocol/waits_for_votes:false)", 20) > 0);
    assert_eq!(lost("with=(/network/peer_ms:20)", 100), 0);
}

#[test]
fn no_mode_wins_with_two_copies_and_no_lag_alone_makes_a_request_fail() {
    let (two, mut cache) = (linked("n=2").unwrap(), RateCache::default());
    measure(&two, 2, &mut cache);
    assert_eq!(
        ModeTable::new(&two, &Mode::ALL).headline(&cache).unwrap(),
        "No mode wins in every situation."
    );
    assert_eq!(
        worst(
            &linked("mode=leaderless&w=3&lag=5000").unwrap(),
            Situation::ALL[0],
            20
        ),
        Ending::Fresh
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
            PaymentRates::measure(&value, 10)
                .share_of(Ending::Conflict)
                .part,
            10,
            "{coordinator}"
        );
        assert_eq!(
            offers::remedy(Some(&value), value.run().as_ref(), Harm::LostWrite),
            Some(Remedy::Mode(Mode::SemiSync))
        );
    }
    let value = linked("mode=leaderless&whatif=two-pay").unwrap();
    let fixes = replication::fixes::candidates_in(value.run().as_ref(), Promise::NoSilentOverwrite);
    let siblings = fixes.iter().find(|fix| fix.id == "dotted").unwrap();
    assert_eq!(
        value.with_fix(siblings).unwrap().result().unwrap().ending,
        Ending::Both
    );
    // Plain writes that one proxy has ordered lose nothing.
    let plain = linked("mode=leaderless&do=(client:Bob,write:(balance:70),during:write)").unwrap();
    assert_eq!(plain.result().unwrap().ending, Ending::Paid);
}

#[test]
fn a_split_lasts_if_bob_writes_during_it() {
    let value =
        linked("whatif=network-splits&do=(client:Bob,write:(balance:25),during:write)").unwrap();
    // His write is acknowledged by the new leader, which lacks hers.
    assert_eq!(value.result().unwrap().ending, Ending::Lost);
    assert!(value.run().links().iter().any(|link| link.cut));
}
