//! What the lessons say about their figures, held against the runs: the colours of values, and what follows each instruction.
//!
//! A comment after each figure has a line of claims for its opening, and one more for each instruction of its section.

use std::sync::Arc;

use replication::primitives::ids::WriteId;
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;
use replication::trace::Kind;
use scene::Hue;

use super::instructions::{Action, Instruction, instructions};
use super::reader::{Reader, shown};
use super::{Chapter, Figure, Passage, changed, chapters, figures, story_knobs, whole};

#[test]
fn a_value_has_the_colour_of_its_place_in_the_list_wherever_a_knob_stands() {
    for figure in figures() {
        let (title, mut scenarios) = (&figure.title, vec![figure.scenario.clone()]);
        if !playground::is_round(&figure.scenario) {
            let turns = figure.offers(&figure.scenario).into_iter();
            scenarios.extend(turns.map(|(.., change)| changed(&figure.scenario, &change)));
        }
        for (variant, scenario) in scenarios.iter().enumerate() {
            let held = held_in_turn(scenario);
            for (place, value) in (1..).zip(&figure.values) {
                let first = held.iter().find(|(shown, _)| shown == value);
                // With other settings a write may be refused.
                if first.is_some() || variant == 0 {
                    let hue = first.map(|(_, hue)| *hue);
                    let listed = Hue::of_write(WriteId(place));
                    assert_eq!(hue, Some(listed), "{title}, {variant}: {value}");
                }
            }
        }
    }
}

#[test]
fn a_figure_has_exactly_the_knobs_that_its_link_names() {
    let figures = figures().into_iter();
    for figure in figures.filter(|figure| !playground::is_round(&figure.scenario)) {
        let named = figure.address.knobs.map(|knobs| knobs.len());
        assert_eq!(
            named,
            Some(story_knobs(&figure.scenario).len()),
            "{}",
            figure.title
        );
    }
}

#[test]
fn after_each_instruction_a_figure_shows_what_the_next_sentence_says() {
    let mut wrong = Vec::new();
    for section in chapters().iter().flat_map(|chapter| &chapter.sections) {
        match &section.figure {
            // These are tasks, and have tests of their own.
            Some(Figure { scenario, .. }) if scenario.goal.is_some() || scenario.is_puzzle() => {}
            Some(figure) if !playground::is_round(&figure.scenario) => {
                wrong.extend(
                    contradictions(section, figure)
                        .iter()
                        .map(|why| format!("{}: {why}", figure.title)),
                );
            }
            // The playground has no moment at which a sentence holds. So a text can only ask to start it.
            figure => assert!(
                (instructions(&section.text).iter())
                    .all(|instruction| figure.is_some() && instruction.actions == [Action::Play]),
                "no story to carry them out in"
            ),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The sections whose figure is a story without a task.
fn told_figures(chapters: &[Chapter]) -> impl Iterator<Item = (&Passage, &Figure)> {
    let sections = chapters.iter().flat_map(|chapter| &chapter.sections);
    sections.filter_map(|section| {
        let figure = section.figure.as_ref()?;
        let scenario = &figure.scenario;
        let is_told =
            scenario.goal.is_none() && !scenario.is_puzzle() && !playground::is_round(scenario);
        is_told.then_some((section, figure))
    })
}

/// An author's caption describes the copies and the people at its own moment. Whenever they differ from that, the caption must
/// be another one, or be marked as past. At the end it must not even be that.
#[test]
fn played_to_its_end_no_figure_has_a_caption_about_another_state() {
    let (chapters, mut replaced) = (chapters(), 0);
    for (section, figure) in told_figures(&chapters) {
        let mut reader = Reader::opens(figure);
        let actions = instructions(&section.text)
            .into_iter()
            .flat_map(|it| it.actions);
        for action in std::iter::once(None).chain(actions.map(Some)) {
            action
                .iter()
                .for_each(|action| reader.does(action).unwrap());
            if !reader.has_authors_caption() {
                continue;
            }
            let (from, caption, state) = (reader.now(), reader.caption(), reader.facts());
            let is_outdated = |reader: &Reader| {
                // A request that has only begun changes nothing that was said.
                let mut facts = reader.facts().into_iter();
                reader.caption() == caption
                    && facts.any(|fact| !fact.ends_with(" waits") && !state.contains(&fact))
            };
            for at in reader.moments().into_iter().filter(|at| *at > from) {
                reader.seeks(at);
                assert!(
                    !is_outdated(&reader) || reader.has_dated_caption(),
                    "{}, {at:?}: {caption}",
                    figure.title
                );
            }
            assert!(
                !is_outdated(&reader),
                "{}, at the end: {caption}",
                figure.title
            );
            println!(
                "{} {action:?}\n  {}\n  {}",
                figure.title,
                reader.caption(),
                reader.facts().join("; ")
            );
            replaced += usize::from(reader.caption() != caption);
            reader.seeks(from);
        }
    }
    assert!(replaced > 20, "{replaced}");
}

#[test]
fn a_choice_gives_its_result_from_wherever_the_cursor_is() {
    for (section, figure) in told_figures(&chapters()) {
        let mut readers = [(); 3].map(|()| Reader::opens(figure));
        for action in instructions(&section.text)
            .iter()
            .flat_map(|it| &it.actions)
        {
            let [obedient, early, late] = &mut readers;
            if *action != Action::Play {
                early.seeks(SimTime::ZERO);
                late.seeks(SimTime(u64::MAX));
            }
            let seen = [obedient, early, late].map(|reader| {
                reader.does(action).unwrap();
                (reader.now(), reader.caption())
            });
            assert!(
                seen.iter().all(|other| *other == seen[0]),
                "{}: {seen:?}",
                figure.title
            );
        }
    }
}

/// Prints what the figure shows, for the author of its lesson.
fn contradictions(section: &Passage, figure: &Figure) -> Vec<String> {
    let mut steps = instructions(&section.text);
    steps.insert(
        0,
        Instruction {
            actions: Vec::new(),
            outcome: "",
        },
    );
    if steps.len() != section.claims.len() {
        return vec![format!("needs {} lines of claims", steps.len())];
    }
    let (mut reader, mut wrong) = (Reader::opens(figure), Vec::new());
    for (Instruction { actions, outcome }, claims) in steps.iter().zip(&section.claims) {
        wrong.extend(
            actions
                .iter()
                .filter_map(|action| reader.does(action).err()),
        );
        let (facts, stage) = (reader.facts(), reader.stage().join(" | "));
        println!(
            "{} {actions:?}\n  {} ms: {}\n  {}\n  stage: {stage}",
            figure.title,
            reader.now().0 as f64 / 1000.0,
            reader.caption(),
            facts.join("; ")
        );
        if !reader.has_authors_caption() {
            wrong.push(format!(
                "after {actions:?}, the caption is not the author's"
            ));
        }
        let holds = |claim: &&str| match claim.split_once(' ') {
            Some(("shows", words)) => stage.contains(words),
            Some(("hides", words)) => !stage.contains(words),
            _ => facts.iter().any(|fact| fact == claim),
        };
        wrong.extend(
            claims
                .split("; ")
                .filter(|claim| !holds(claim))
                .map(|claim| format!("after {actions:?}, not “{claim}”")),
        );
        // So the sentence can't change without its claims.
        let values = outcome.split('`').skip(1).step_by(2);
        let times = outcome
            .rsplit(" ms")
            .skip(1)
            .filter_map(|before| before.rsplit(' ').next());
        wrong.extend(
            values
                .chain(times)
                .filter(|said| !claims.contains(said))
                .map(|said| format!("no claim is about {said} in “{outcome}”")),
        );
    }
    if !reader.is_at_printed_state() {
        wrong.push(format!(
            "its line `print` does not name the state at {} ms, which says: {}",
            reader.now().0 as f64 / 1000.0,
            reader.caption()
        ));
    }
    wrong
}

#[test]
fn the_same_three_people_are_in_all_figures() {
    for figure in figures() {
        let mut names = figure.scenario.names.clients.iter();
        assert!(
            names.all(|name| ["Alice", "Bob", "Carol", "Shop"].contains(&name.as_str())),
            "{}",
            figure.title
        );
    }
}

/// What the copies hold whenever somebody gets an answer, with its colour on the stage.
fn held_in_turn(scenario: &Arc<Scenario>) -> Vec<(String, Hue)> {
    let known = whole(scenario);
    let answers = known
        .records()
        .iter()
        .filter(|it| matches!(it.kind, Kind::Ended { .. }));
    let mut run = run::open(scenario.clone(), scenario.seed);
    let mut all = Vec::new();
    for at in answers.map(|answer| answer.at).chain([SimTime(u64::MAX)]) {
        run.seek(at);
        let held = run.nodes().into_iter().flat_map(|copy| copy.held);
        all.extend(
            held.filter_map(|held| Some((shown(scenario, held), Hue::of_write(held.write?)))),
        );
    }
    all
}
