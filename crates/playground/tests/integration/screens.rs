//! What the page says about live traffic, for the settings in `screens.txt`.

use playground::live::{Tolerance, caption, cards};
use playground::{ModeRows, Selection, slider_fact};

use super::live::live;
use super::*;

/// The caption at the link's moment, the mode's cell in All modes, its row, the cards, and the facts. Without `at`, that is ten
/// seconds into playback.
fn screen(parameters: &str, cache: &mut RateCache) -> String {
    let (parameters, at_ms) = parameters
        .split_once("&at=")
        .unwrap_or((parameters, "20000"));
    let whole = live(parameters);
    let address = Address::read(&format!("playground?{parameters}")).unwrap();
    let all = &Selection {
        promise: address.promise,
        ..Selection::default()
    };
    let (mut run, mut index) = (whole.run(), scene::SceneIndex::new());
    run.seek(SimTime(1000 * at_ms.parse::<u64>().unwrap()));
    index.update(run.as_ref());
    let status = &Status::at_cursor(&whole, run.as_ref(), &index);
    let playground = &status.settings;
    while let Some(batch) = cache.next_batch(playground) {
        let sent = Address::read(&Address::from_playground(&batch.settings).to_string()).unwrap();
        assert_eq!(sent.to_playground().as_ref(), Ok(&batch.settings));
        let rates = batch.measure();
        // A reply that comes twice counts once.
        cache.add(&batch, rates.clone());
        cache.add(&batch, rates);
    }
    let rates = cache.live(&playground.next_round()).unwrap();
    let narration::Caption { headline, text } = caption(status, all, (run.as_ref(), &index), cache);
    let summary = rates.summary(playground);
    let cards = cards(status, all, run.as_ref(), cache, &[]);
    let cards = Vec::from_iter(
        cards
            .iter()
            .map(|card| format!("{} ({})", card.rate, card.rule)),
    );
    let (setup, tolerance) = (
        Setup::from_scenario(run.scenario()),
        Tolerance::measure(playground),
    );
    let facts = Parameter::ALL.map(|slider| slider_fact(slider, status, setup, cache));
    let facts = Vec::from_iter(
        [tolerance.fact()]
            .into_iter()
            .chain(facts.into_iter().flatten()),
    );
    let only_its_mode = Selection {
        modes: Some(Vec::new()),
        ..all.clone()
    };
    let modes = ModeRows::at_cursor(status, &only_its_mode, cache);
    let lines = [
        format!("{headline} {text}"),
        format!("{} {}", summary.sign, summary.description()),
        modes.rows[0].description(modes.questions),
        cards.join("; "),
        facts.join("; "),
        tolerance.conditions(setup.mode),
    ];
    String::from_iter(lines.map(|line| format!("  {}\n", line.trim())))
}

#[test]
#[ignore = "slow"]
fn the_screen_says_what_the_rates_show() {
    let (mut screens, mut cache) = (String::new(), RateCache::default());
    for line in include_str!("screens.txt")
        .lines()
        .filter(|line| !line.starts_with(' '))
    {
        screens += &format!("{line}\n{}", screen(line, &mut cache));
    }
    expect_test::expect_file!["screens.txt"].assert_eq(&screens);
}

#[test]
fn a_lost_write_comes_before_the_promise_and_a_repair_does_not_bring_it_back() {
    let cache = &mut RateCache::default();
    let crash = "fault=leader-crashes@12000";
    let repaired = "fault=!(leader-crashes@12000,nothing-fails@14500)";
    let captions = [
        (crash, 14_000),
        (crash, 25_000),
        (repaired, 15_000),
        ("fault=leader-crashes@3000", 10_000),
    ]
    .map(|(faults, at_ms)| screen(&format!("{faults}&at={at_ms}"), cache));
    assert!(captions[0].contains("✗ loses writes"), "{}", captions[0]);
    let captions = captions
        .each_ref()
        .map(|screen| screen.lines().next().unwrap().trim());
    expect_test::expect![[r#"
        Alice’s Question 13 is lost. Leader is down. Nobody leads. It was saved only on a disk that is now gone.
        32 % of Alice’s reads miss her own write. Old leader is down. Alice’s Question 13 is lost.
        Alice’s Question 13 is lost. A repair brings no lost write back.
        A saved write is lost. Old leader is down."#]].assert_eq(&captions.join("\n"));
}
