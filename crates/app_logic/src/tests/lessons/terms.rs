//! A reader meets no term of the field before it is taught.
//!
//! A lesson teaches a term where it writes `[[term]]`. The captions of figures link their terms by themselves.

use std::collections::BTreeSet;
use std::sync::Arc;

use narration::glossary::{Term, mark_new_terms};
use playground::{Control, Mode};
use questions::{LessonChapter, Question, QuestionVersion};
use replication::promise::Promise;
use replication::run;
use replication::scenario::Scenario;
use run_index::{DisplayOptions, Subject};
use scene::SceneIndex;
use scene::diagram::DiagramView;
use scene::export::svg;
use scene::traffic::{Traffic, View};

use super::{Figure, changed, chapters, whole};
use crate::store::RunPicture;

/// A figure on a desk, which has room for all its notes.
const SIZE: (f64, f64) = (760.0, 340.0);

/// How many questions of each kind are read.
const SEEDS: u64 = 40;

/// More turns than these are those of a slider.
const MENU_MAX: usize = 6;

type Terms = BTreeSet<&'static str>;

/// The terms that some lines link.
fn linked<'a>(lines: impl Iterator<Item = &'a str>) -> Terms {
    let links = lines.flat_map(|line| line.split("[[").skip(1));
    let words = links.filter_map(|link| link.split(['|', ']']).next());
    let term =
        |word| Term::find_by_word(word).unwrap_or_else(|| panic!("the glossary lacks {word}"));
    words.map(|word| term(word).name).collect()
}

fn used_in(texts: &BTreeSet<String>) -> Terms {
    let pieces = texts.iter().flat_map(|text| mark_new_terms("", text));
    pieces.filter_map(|piece| Some(piece.term?.name)).collect()
}

pub(super) fn texts_of(svg: &str) -> impl Iterator<Item = String> {
    let texts = svg.split("<text").skip(1);
    texts.filter_map(|text| Some(text.split(['>', '<']).nth(1)?.to_owned()))
}

/// What the stage says at each step of a run, or what the diagram says.
fn drawn(scenario: &Arc<Scenario>, figure: &Figure) -> BTreeSet<String> {
    let (known, mut index) = (whole(scenario), SceneIndex::new());
    index.update(known.as_ref());
    if figure.address.picture == RunPicture::Diagram {
        let view = DiagramView::at_cursor(known.as_ref(), &index, SIZE.0, None, None);
        let diagram = scene::space_time(known.as_ref(), &index, SIZE, view, None);
        return texts_of(&svg::diagram(&diagram)).collect();
    }
    let records = known.records().iter();
    let moments = records.filter(|it| !run_index::is_skipped_by_stepping(it, known.records()));
    let (mut run, mut texts) = (run::open(scenario.clone(), scenario.seed), BTreeSet::new());
    let mut traffic = Traffic::default();
    for at in BTreeSet::from_iter(moments.map(|record| record.at)) {
        run.seek(at);
        index.update(run.as_ref());
        let run = run.as_ref();
        if DisplayOptions::for_scenario(scenario).subject == Subject::Traffic {
            let view = View::new(figure.selection.chosen_promise(), SIZE);
            let picture = traffic.picture(run, &index, view);
            let marks = picture.scrolling.iter().chain(&picture.fixed);
            texts.extend(marks.map(|mark| mark.shape.element().2.to_owned()));
            continue;
        }
        let mut breaks = run_index::first_relevant_violations(run);
        let focus = breaks.find(|it| run.records()[it.at.index()].at == at);
        let stage = scene::stage(run, &index, SIZE.0, SIZE.1, focus);
        let flights = scene::flights(run, &index, &stage, focus);
        texts.extend(texts_of(&scene::svg(&stage, &flights, &[], at.0)));
    }
    texts
}

/// All that a figure prints but its captions: its picture, its lamps, and its knobs with all their choices.
fn printed(figure: &Figure) -> BTreeSet<String> {
    let scenario = &figure.scenario;
    let mut texts = drawn(scenario, figure);
    texts.insert(scenario.title.clone());
    if playground::is_round(scenario) {
        let selection = &figure.selection;
        let lamps = selection.cards().into_iter();
        texts.extend(lamps.map(|promise| promise.title().to_owned()));
        let controls = Control::STANDARD
            .into_iter()
            .filter(|it| selection.offers(it));
        texts.extend(controls.map(|control| control.name().to_owned()));
        if selection.offers(&Control::Mode) {
            texts.extend(Mode::ALL.map(|mode| mode.name().to_owned()));
        }
        if selection.chosen_promise() == Promise::ConsistentPrefix
            && scenario.structure.partitions > 1
        {
            texts.insert("2 partitions".to_owned());
        }
        return texts;
    }
    let promises = scenario.goal.iter().flat_map(|goal| &goal.keep);
    texts.extend(promises.map(|promise| promise.title().to_owned()));
    let offers = figure.offers(scenario);
    // A slider has many places, and they draw the same things.
    if offers.len() <= MENU_MAX {
        texts.extend(
            offers
                .iter()
                .flat_map(|(.., change)| drawn(&changed(scenario, change), figure)),
        );
    }
    texts.extend(
        offers
            .into_iter()
            .flat_map(|(knob, place, _)| [knob, place]),
    );
    texts
}

#[test]
#[ignore = "slow"]
fn each_term_that_a_figure_or_a_lamp_prints_is_taught_by_then() {
    let (mut taught, mut wrong) = (Terms::new(), Vec::new());
    for chapter in chapters() {
        for section in chapter.sections {
            taught.extend(linked(section.text.lines()));
            // A puzzle links its own terms.
            let Some(figure) = section.figure.filter(|it| !it.scenario.is_puzzle()) else {
                continue;
            };
            let new = &used_in(&printed(&figure)) - &taught;
            if !new.is_empty() {
                let (name, title) = (&chapter.name, &figure.title);
                wrong.push(format!("{name}, {title}: prints {new:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// All that Practice prints for a question, whatever the student answers.
fn asked(question: &Question) -> BTreeSet<String> {
    let mut texts = BTreeSet::from([question.ask.to_owned(), question.given.clone()]);
    texts.extend(texts_of(&question.picture.themed_svg()));
    texts.extend(question.terms.iter().map(|term| term.means.to_owned()));
    for choice in &question.choices {
        texts.extend([choice.words.clone(), choice.evidence.words.clone()]);
        texts.extend(texts_of(&choice.evidence.picture.themed_svg()));
    }
    texts
}

#[test]
#[ignore = "slow"]
fn each_term_that_practice_prints_is_taught_by_the_end_of_its_chapter() {
    let (mut taught, mut kinds, mut cases) = (Terms::new(), Vec::new(), Vec::new());
    for (chapter, practice) in chapters().iter().zip(LessonChapter::all()) {
        let lines = chapter.sections.iter().flat_map(|it| it.text.lines());
        taught.extend(linked(lines));
        // A later chapter that repeats a kind has taught no less.
        for kind in practice.kinds() {
            if !kinds.contains(kind) {
                kinds.push(*kind);
                cases.extend((0..SEEDS).map(|seed| (*kind, seed, taught.clone())));
            }
        }
    }
    let mut early = BTreeSet::new();
    for (kind, seed, taught) in test_support::sweep(cases) {
        let question = Question::new(QuestionVersion::NEWEST, kind, seed);
        let new = &used_in(&asked(&question)) - &taught;
        early.extend(new.into_iter().map(|term| (kind.name(), term)));
    }
    assert!(early.is_empty(), "{early:?}");
}
