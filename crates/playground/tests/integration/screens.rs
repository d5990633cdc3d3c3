//! What the page says about live traffic, for the settings in `screens.txt`.

use playground::Selection;
use playground::live::{Tolerance, caption, cards, facts};

use super::live::live;
use super::*;

/// The caption ten seconds into playback, the mode's button, the cards, and the facts.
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
    let facts = facts(run.scenario(), Some(rates), Some(Tolerance::of(playground)));
    let lines = [
        format!("{headline} {text}"),
        format!("{} {}", summary.sign, summary.description()),
        cards.join("; "),
        facts
            .map(|fact| format!("{} {}", fact.value, fact.note).trim().to_owned())
            .join("; "),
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
