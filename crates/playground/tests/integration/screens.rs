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
    let (whole, all) = (live(parameters), &Selection::default());
    let (mut run, mut index) = (whole.run(), scene::SceneIndex::new());
    run.seek(SimTime(1000 * at_ms.parse::<u64>().unwrap()));
    index.update(run.as_ref());
    let status = &Status::at(&whole, run.as_ref(), &index);
    let playground = &status.settings;
    while let Some(batch) = cache
        .next_batch(playground)
        .filter(|batch| batch.settings.setup == playground.setup)
    {
        let sent = Address::read(&Address::of_playground(&batch.settings).to_string()).unwrap();
        assert_eq!(sent.to_playground().as_ref(), Ok(&batch.settings));
        let rates = batch.measure();
        // A reply that comes twice counts once.
        cache.add(&batch, rates.clone());
        cache.add(&batch, rates);
    }
    let rates = cache.live(&playground.next_round()).unwrap();
    let scene::Caption { headline, text } = caption(status, all, run.as_ref(), &index, cache);
    let summary = rates.summary(playground);
    let cards = cards(status, all, (run.as_ref(), &index), cache, &[]);
    let cards = Vec::from_iter(
        cards
            .iter()
            .map(|card| format!("{} ({})", card.rate, card.rule)),
    );
    let (setup, tolerance) = (Setup::of(run.scenario()), Tolerance::of(playground));
    let facts = Parameter::ALL.map(|slider| slider_fact(slider, status, setup, cache));
    let facts = Vec::from_iter(
        [tolerance.fact()]
            .into_iter()
            .chain(facts.into_iter().flatten()),
    );
    let only_its_mode = Selection {
        modes: Some(Vec::new()),
        ..Selection::default()
    };
    let modes = ModeRows::of(playground, &only_its_mode, cache);
    let lines = [
        format!("{headline} {text}"),
        format!("{} {}", summary.sign, summary.description()),
        modes.rows[0].description(modes.heads),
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
fn a_lost_write_comes_before_stale_reads() {
    let screen = screen("fault=leader-crashes", &mut RateCache::default());
    assert!(
        screen.starts_with("  Alice’s Question 11 is lost."),
        "{screen}"
    );
    assert!(screen.contains("✗ loses writes"), "{screen}");
}
