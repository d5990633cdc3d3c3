//! What the page says about live traffic, for the settings in `screens.txt`.

use playground::live::{Tolerance, caption, cards};
use playground::{Columns, ModeRow, Selection, slider_fact};

use super::live::live;
use super::*;

/// The caption ten seconds into playback, the mode's cell in All modes, its row, the cards, and the facts.
fn screen(playground: &Playground, cache: &mut RateCache) -> String {
    let all = &Selection::default();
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
    let (mut run, mut index) = (playground.run(), scene::SceneIndex::new());
    run.seek(SimTime(20_000_000));
    index.update(run.as_ref());
    let scene::Caption { headline, text } = caption(playground, all, run.as_ref(), &index, cache);
    let summary = rates.summary(playground);
    let cards = cards(playground, all, (run.as_ref(), &index), cache, &[]);
    let cards = Vec::from_iter(
        cards
            .iter()
            .map(|card| format!("{} ({})", card.rate, card.rule)),
    );
    let (setup, tolerance) = (Setup::of(run.scenario()), Tolerance::of(playground));
    let facts = Parameter::ALL.map(|slider| slider_fact(slider, playground, setup, cache));
    let facts = Vec::from_iter(
        [tolerance.fact()]
            .into_iter()
            .chain(facts.into_iter().flatten()),
    );
    let heads = Columns::of(playground).heads(playground.activity());
    let lines = [
        format!("{headline} {text}"),
        format!("{} {}", summary.sign, summary.description()),
        ModeRow::of(playground, playground.setup.mode, cache).description(heads),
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
        screens += &format!("{line}\n{}", screen(&live(line), &mut cache));
    }
    expect_test::expect_file!["screens.txt"].assert_eq(&screens);
}

#[test]
fn a_lost_write_comes_before_stale_reads() {
    let screen = screen(&live("fault=leader-crashes"), &mut RateCache::default());
    assert!(
        screen.starts_with("  Alice’s Question 11 is lost."),
        "{screen}"
    );
    assert!(screen.contains("✗ loses writes"), "{screen}");
}
