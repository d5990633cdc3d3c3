//! Tests each cell of the table of modes against runs of its mode and its situation.

use std::fmt::Write;

use playback::episode::{ALICE, BOB, FinishedOperation};
use replication::fixes::candidates;
use replication::primitives::ids::ClientId;
use replication::scenario::presets::presets;
use replication::trace::Kept;
use scene::Tone;

use super::*;

/// Seeds that no rate has counted.
const OTHER_SEEDS: std::ops::Range<u64> = 1000..1003;

/// The table of some modes, measured as the worker does, but with at most so many seeds for a cell.
fn measured(
    settings: &Playground,
    selection: &Selection,
    seeds: u32,
    cache: &mut RateCache,
) -> ModeRows {
    while let Some(batch) = ModeRows::next_batch(settings, selection, cache) {
        let sent = Address::read(&Address::from_playground(&batch.settings).to_string()).unwrap();
        assert_eq!(sent.to_playground().as_ref(), Ok(&batch.settings));
        let fewer = Batch {
            seeds: 0..seeds.min(batch.seeds.end),
            ..batch.clone()
        };
        cache.add(&batch, fewer.measure());
    }
    ModeRows::from_cache(settings, selection, cache)
}

fn breaks(run: &dyn Run, promise: Promise) -> bool {
    (run.violations().iter()).any(|violation| violation.promise == promise)
}

/// Whether a client has heard "done" for a write that began after the warm-up and the last fault.
fn has_written(run: &dyn Run, client: ClientId) -> bool {
    let is_fault = |kind| matches!(kind, Kind::Crashed { .. } | Kind::Cut { .. });
    let fault = run.records().iter().rfind(|record| is_fault(record.kind));
    let from = fault.map_or(ROUND_START, |fault| fault.at);
    run.records().iter().any(|record| match record.kind {
        Kind::Invoked { op, .. } if op.client == client && record.at >= from => {
            FinishedOperation::find(run, op).is_some_and(FinishedOperation::is_acknowledged_write)
        }
        _ => false,
    })
}

/// What went wrong in a run, as far as a question asks for that.
fn goes_wrong(question: Question, run: &dyn Run) -> bool {
    let loses = breaks(run, Promise::NoAckedWriteLost);
    let overwrites = breaks(run, Promise::NoSilentOverwrite);
    match question {
        Question::WriteWait | Question::CopyDown | Question::SmallSide => !has_written(run, ALICE),
        Question::BigSide => !has_written(run, BOB),
        Question::Rate(promise) => breaks(run, promise),
        Question::LeaderCrashes => loses,
        Question::TwoWriters => overwrites || !(has_written(run, ALICE) && has_written(run, BOB)),
        Question::AfterSplit => {
            let is_kept = |kind| {
                matches!(
                    kind,
                    Kind::Conflict {
                        kept: Kept::Both | Kept::Merged,
                        ..
                    }
                )
            };
            let keeps_both = run.records().iter().any(|record| is_kept(record.kind));
            loses || overwrites || has_written(run, ALICE) && has_written(run, BOB) && !keeps_both
        }
    }
}

/// Checks the row of the settings' own mode, and returns the words of its cells.
fn check_row(settings: &Playground) -> Vec<String> {
    let selection = Selection {
        modes: Some(Vec::new()),
        ..Selection::default()
    };
    let cache = &mut RateCache::default();
    let ModeRows { questions, rows } = measured(settings, &selection, 12, cache);
    let check = |(question, cell): (Question, &Option<Cell>)| {
        let (cell, example) = (cell.as_ref().unwrap(), question.example(settings, cache));
        let context = format!(
            "{}: {question:?} {cell:?}",
            Address::from_playground(&example)
        );
        assert_eq!(example.setup, settings.setup, "{context}");
        assert_eq!(example.extras, settings.extras, "{context}");
        let is_rate = matches!(question, Question::Rate(_)) && cell.bar.is_some();
        let fails = cell.tone == Tone::Bad || ["blocks", "one fails"].contains(&&*cell.label);
        assert_eq!(
            goes_wrong(question, example.run().as_ref()),
            is_rate || fails,
            "{context}"
        );
        let is_certain = ["safe", "never", "in order"].contains(&&*cell.label);
        for seed in OTHER_SEEDS.filter(|_| is_certain) {
            let run = example.with_seed(seed).run();
            assert!(
                !goes_wrong(question, run.as_ref()),
                "{context}, seed {seed}"
            );
        }
        if question == Question::AfterSplit && !fails {
            let both_write = Question::BigSide.example(settings, cache).run();
            assert!(
                !goes_wrong(question, both_write.as_ref()),
                "{context}, if both sides write"
            );
        }
        let split = |question: Question| {
            goes_wrong(question, question.example(settings, cache).run().as_ref())
        };
        match cell.detail.as_deref() {
            Some("not if split") => assert!(split(Question::AfterSplit), "{context}"),
            Some("if split too") => assert!(
                !split(Question::SmallSide) && !split(Question::BigSide),
                "{context}"
            ),
            _ => {}
        }
        // Live traffic shows the same cell.
        let traffic = question.situation().map(|situation| {
            settings
                .in_scene(PlaygroundScene::Live)
                .in_situation(situation)
        });
        // With many leaders, live traffic leaves Alice her whole region, which can be the big side.
        let Setup { mode, n, .. } = settings.setup;
        let has_big_side = mode == Mode::MultiLeader && n % 2 == 1;
        let her_side = if has_big_side {
            Question::BigSide
        } else {
            Question::SmallSide
        };
        let is_about_alice = [Question::CopyDown, her_side].contains(&question);
        let is_always = cell.label == "goes on" || cell.text() == "blocks";
        let is_sure = cell.label == "safe" || is_about_alice && is_always;
        let asked = if is_about_alice {
            Question::CopyDown
        } else {
            question
        };
        if let Some(traffic) = traffic.filter(|_| is_sure) {
            let run = traffic.run();
            assert_eq!(
                goes_wrong(asked, run.as_ref()),
                fails,
                "{context}, in live traffic"
            );
        }
        cell.label.clone()
    };
    questions
        .into_iter()
        .zip(&rows[0].cells)
        .map(check)
        .collect()
}

#[test]
fn the_table_is_the_trilemma() {
    let (mut tables, cache) = (String::new(), &mut RateCache::default());
    for link in ["whatif=nothing-fails", "whatif=network-splits"] {
        let ModeRows { questions, rows } =
            measured(&linked(link).unwrap(), &Selection::default(), 4, cache);
        // The first two columns of a payment have rates, which `tables.txt` has.
        let columns = 2..5;
        let heads = Vec::from_iter(
            questions[columns.clone()]
                .iter()
                .map(|question| question.heading()),
        );
        writeln!(tables, "{}", heads.join(" | ")).unwrap();
        for row in rows {
            let cells = Vec::from_iter(row.cells[columns.clone()].iter().flatten().map(Cell::text));
            writeln!(tables, "  {}: {}", row.mode.name(), cells.join(" | ")).unwrap();
        }
    }
    expect_test::expect![[r#"
        Leader crashes | A copy is down | Two writers
          Async: data lost | goes on | in order
          Semi-sync: safe, not if split | goes on | in order
          Sync: safe | blocks | in order
          Majority: safe | goes on | in order
          Leaderless: safe, no pause | goes on | conflict
          Multi-leader: data lost | goes on, if split too | conflict
        Small side writes | Big side writes | After the split
          Async: goes on | goes on | data lost
          Semi-sync: stalls, 10 s | goes on | data lost
          Sync: blocks | blocks | safe
          Majority: blocks | goes on | safe
          Leaderless: blocks | goes on | safe
          Multi-leader: goes on | goes on | conflict
    "#]]
    .assert_eq(&tables);
}

#[test]
fn a_staged_film_has_the_rate_of_its_promise_in_live_traffic() {
    let selection = Selection {
        modes: Some(Vec::new()),
        promise: Some(Promise::ConsistentPrefix),
        ..Selection::default()
    };
    let (chat, mut cache) = (
        linked("mode=multi-leader&whatif=chat").unwrap(),
        RateCache::default(),
    );
    let traffic = chat.traffic_in(Situation::NothingFails);
    let batch = cache.next_batch(&traffic).unwrap();
    cache.add(&batch, batch.measure());
    let [of_film, of_traffic] =
        [chat, traffic].map(|settings| ModeRows::from_cache(&settings, &selection, &cache));
    assert_eq!(
        of_film.questions[1],
        Question::Rate(Promise::ConsistentPrefix)
    );
    let rate = of_film.rows[0].cells[1].as_ref();
    assert!(rate.unwrap().bar.is_some());
    assert_eq!(rate, of_traffic.rows[0].cells[1].as_ref());
}

#[test]
#[ignore = "slow"]
fn each_cell_agrees_with_runs_of_its_mode_and_situation() {
    let of_presets = presets()
        .into_iter()
        .map(|preset| format!("preset={}", preset.id));
    let others = ["", "&n=2", "&n=5&lag=1500", "&n=4&lag=5"];
    let of_modes = MODES
        .iter()
        .flat_map(|mode| others.map(|other| format!("mode={mode}{other}")));
    let quorums = [(1, 1), (1, 3), (3, 1)].map(|(w, r)| format!("mode=leaderless&w={w}&r={r}"));
    let links = of_modes.chain(quorums).chain(of_presets);
    let mut all = Vec::from_iter(links.map(|link| linked(&format!("v=4&{link}")).unwrap()));
    for mode in Mode::ALL {
        let plain = value(Setup::DEFAULT.in_mode(mode));
        let fixes = Promise::STANDARD
            .into_iter()
            .flat_map(|promise| candidates(&plain.scenario(), promise));
        for fixed in fixes.filter_map(|fix| plain.with_fix(&fix).ok()) {
            if !all.contains(&fixed) {
                all.push(fixed);
            }
        }
    }
    let mut words = Vec::new();
    for settings in test_support::sweep(all) {
        let settings = settings.with_seed(0);
        for situation in [Situation::NothingFails, Situation::NetworkSplits] {
            let row = check_row(&settings.payment_in(situation));
            words.extend(row);
        }
    }
    let count = |wanted: [&str; 2]| {
        words
            .iter()
            .filter(|word| wanted.contains(&word.as_str()))
            .count()
    };
    assert!(
        test_support::exceeds(count(["safe", "goes on"]), 100),
        "{words:?}"
    );
    assert!(
        test_support::exceeds(count(["data lost", "blocks"]), 100),
        "{words:?}"
    );
}
