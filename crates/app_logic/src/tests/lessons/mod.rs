//! Reads the lessons in `docs/learn/`, for the tests that hold them against their figures and the glossary.

mod claims;
mod instructions;
mod practice;
mod reader;
mod terms;

use std::fs;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;

use crate::knobs::{self, Knob, KnobChange, KnobContext};
use crate::links::address::{self, Address};
pub(super) use reader::Reader;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/learn");

/// How a caption begins in the comment after a figure.
const CAPTION: &str = "caption ";
/// The same for the state that paper shows.
const PRINT: &str = "print ";

/// A lesson.
struct Chapter {
    /// Its name in addresses.
    name: String,
    sections: Vec<Passage>,
}

/// A heading, and what stands below it.
struct Passage {
    /// Without the figure.
    text: String,
    figure: Option<Figure>,
    /// The lines of the comment after the figure, without its captions.
    claims: Vec<String>,
}

/// A link that stands alone on its line, or a story in a block of code.
pub(crate) struct Figure {
    pub title: String,
    values: Vec<String>,
    address: Address,
    /// The text of its story.
    written: String,
    pub scenario: Arc<Scenario>,
    selection: playground::Selection,
}

fn read(file: &str) -> String {
    fs::read_to_string(format!("{FOLDER}/{file}")).unwrap_or_else(|why| panic!("{file}: {why}"))
}

/// The lessons, in their order.
fn chapters() -> Vec<Chapter> {
    let list = read("README.md");
    let names = list.lines().filter_map(|line| {
        let (_, name) = line.strip_suffix(".md)\\")?.split_once("](")?;
        Some(name.to_owned())
    });
    let chapter = |name| Chapter {
        sections: Vec::from_iter(read(&format!("{name}.md")).split("\n## ").map(passage)),
        name,
    };
    names.map(chapter).collect()
}

fn passage(text: &str) -> Passage {
    let (mut words, mut figure, mut claims) = (String::new(), None, Vec::new());
    for paragraph in text.trim().split("\n\n") {
        match linked(paragraph).or_else(|| written(paragraph)) {
            None if let Some(comment) = paragraph.strip_prefix("<!--") => claims.extend(
                comment
                    .trim_end_matches("-->")
                    .trim()
                    .lines()
                    .map(str::to_owned),
            ),
            None => words.extend([paragraph, "\n"]),
            found => figure = found,
        }
    }
    if let Some(figure) = &mut figure {
        let captions = claims.iter().filter_map(|line| line.strip_prefix(CAPTION));
        figure.address.print = claims
            .iter()
            .find_map(|line| Some(line.strip_prefix(PRINT)?.to_owned()));
        figure.address.captions = Some(Vec::from_iter(captions).join("\n"));
    }
    claims.retain(|line| !line.starts_with(CAPTION) && !line.starts_with(PRINT));
    Passage {
        text: words,
        figure,
        claims,
    }
}

/// The figures of all lessons that show a run.
pub(super) fn figures() -> Vec<Figure> {
    let sections = chapters().into_iter().flat_map(|it| it.sections);
    let mut figures = Vec::from_iter(sections.filter_map(|it| it.figure));
    figures.retain(|figure| !figure.scenario.is_puzzle());
    assert!(!figures.is_empty());
    figures
}

fn linked(paragraph: &str) -> Option<Figure> {
    let link = paragraph.strip_prefix('[')?.strip_suffix(')')?;
    let (title, link) = link.split_once("](")?;
    let (link, values) = link.split_once(' ').unwrap_or((link, ""));
    let (file, parts) = link.split_once('#').unwrap_or((link, ""));
    let story = match file {
        "../playground.md" => playground::OPENING.to_owned(),
        _ => read(file),
    };
    Some(figure(title, &story, parts, values))
}

fn written(paragraph: &str) -> Option<Figure> {
    let block = paragraph.strip_prefix("```replicascope #")?;
    let (fence, story) = block.strip_suffix("```")?.split_once('\n')?;
    let (parts, values) = fence.split_once(' ').unwrap_or((fence, ""));
    let figure = figure(story, story, parts, values);
    Some(Figure {
        title: figure.scenario.title.clone(),
        ..figure
    })
}

fn figure(title: &str, story: &str, parts: &str, values: &str) -> Figure {
    let name = if story == playground::OPENING {
        "playground"
    } else {
        ""
    };
    let address = Address::read(&format!("{name}?{parts}")).expect("a figure has an address");
    let opened = address::open(&address, story).unwrap_or_else(|why| panic!("{title}: {why}"));
    assert_eq!(opened.warnings, [""; 0], "{title}");
    let values = values
        .split('"')
        .nth(1)
        .unwrap_or_default()
        .split_terminator(", ");
    Figure {
        title: title.to_owned(),
        values: values.map(str::to_owned).collect(),
        address,
        written: story.to_owned(),
        scenario: opened.scenario,
        selection: opened.selection,
    }
}

fn whole(scenario: &Arc<Scenario>) -> Box<dyn Run> {
    let mut run = run::open(scenario.clone(), scenario.seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn story_knobs(scenario: &Arc<Scenario>) -> Vec<Knob> {
    let run = run::open(scenario.clone(), scenario.seed);
    knobs::featured_knobs(&KnobContext::at_cursor(scenario, run.as_ref()))
}

/// Each place of each knob of a figure: the knob's name, the words of the place, and its change.
pub(super) fn turns(scenario: &Arc<Scenario>) -> Vec<(String, String, KnobChange)> {
    turns_of(story_knobs(scenario))
}

impl Figure {
    /// Those turns that its menus offer, when its story has these settings.
    pub(super) fn offers(&self, scenario: &Arc<Scenario>) -> Vec<(String, String, KnobChange)> {
        let mut knobs = story_knobs(scenario);
        let choices = self.address.choices.as_deref().unwrap_or_default();
        knobs::restrict_menus(&mut knobs, choices)
            .unwrap_or_else(|why| panic!("{}: {why}", self.title));
        turns_of(knobs)
    }
}

fn turns_of(knobs: Vec<Knob>) -> Vec<(String, String, KnobChange)> {
    let mut turns = Vec::new();
    for knob in knobs {
        match knob {
            Knob::Slider(slider) => {
                let places = slider.stops.into_iter();
                turns.extend(places.map(|it| (slider.name.clone(), it.label, it.change)));
            }
            Knob::List(list) => {
                let entries = list.entries.into_iter();
                turns.extend(
                    entries.filter_map(|it| Some((list.name.clone(), it.label, it.change?))),
                );
            }
            Knob::Switch(switch) => {
                let words = if switch.is_on { "off" } else { "on" };
                turns.push((switch.name, words.to_owned(), switch.change));
            }
            other => panic!("a figure has no {other:?}"),
        }
    }
    turns
}

pub(super) fn changed(scenario: &Scenario, change: &KnobChange) -> Arc<Scenario> {
    let changed = match change {
        KnobChange::Set(changes) | KnobChange::SetAndRestart(changes) => scenario.with_all(
            changes
                .iter()
                .map(|(at, value)| (at.as_str(), value.clone())),
        ),
        KnobChange::Reshape(shape) => Scenario::from_document(shape.apply_to(scenario)),
    };
    Arc::new(changed.expect("the scenario accepts what a knob offers"))
}
