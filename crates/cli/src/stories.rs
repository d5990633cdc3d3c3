//! The stories of the page, its puzzles and the known figures, built into the command.

use std::ffi::OsStr;
use std::path::Path;

use include_dir::{Dir, File, include_dir};
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde::Deserialize;

use crate::output::Text;
use text::suggestion::nearest;

static SCENARIOS: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../scenarios");
static FIGURES: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../figures");
static PUZZLES: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../puzzles");
/// A new story gets a line in this file, so Cargo notices it.
const INDEX: &str = include_str!("../../../web/stories/index.json");

#[derive(Deserialize)]
struct Index {
    chapters: Vec<Chapter>,
}

#[derive(Deserialize)]
struct Chapter {
    chapter: String,
    stories: Vec<Story>,
}

#[derive(Deserialize)]
struct Story {
    file: String,
    title: String,
    at_ms: Option<f64>,
}

pub fn names() -> Vec<&'static str> {
    let files = SCENARIOS.files().chain(PUZZLES.files());
    let names = files.filter_map(|file| file.path().to_str()?.strip_suffix(".json"));
    names.chain(figures().map(|(name, _)| name)).collect()
}

/// The name and the text of each known figure.
fn figures() -> impl Iterator<Item = (&'static str, &'static str)> {
    let files = FIGURES.files();
    files.filter_map(|file| file.path().file_stem()?.to_str().zip(file.contents_utf8()))
}

fn name_and_title(file: &'static File) -> Option<(&'static str, String)> {
    let title = Scenario::from_bytes(file.contents()).ok()?.title;
    Some((file.path().file_stem()?.to_str()?, title))
}

/// All stories by chapter, a line for each.
pub fn list() -> Text {
    let index = index();
    let rows = index.chapters.iter().flat_map(|chapter| {
        let stories = chapter.stories.iter();
        stories.map(|story| [&*chapter.chapter, &story.file, &story.title])
    });
    let figures = figures().map(|(name, text)| {
        let title = text.lines().find_map(|line| {
            let in_json = || line.strip_prefix(r#"  "title": ""#)?.strip_suffix("\",");
            line.strip_prefix("title ").or_else(in_json)
        });
        ["Known figures", name, title.unwrap_or_default()]
    });
    let puzzles: Vec<_> = PUZZLES.files().filter_map(name_and_title).collect();
    let puzzles = puzzles.iter().map(|(name, title)| ["Puzzles", name, title]);
    let mut text = Text::listing(&rows.chain(figures).chain(puzzles).collect::<Vec<_>>());
    writeln!(text, "\nTo run one: replicascope run NAME");
    writeln!(text, "To change one: replicascope stories NAME > mine.json");
    text
}

/// The scenario of a story, as it was written.
pub fn text(name: &str) -> Result<&'static str, String> {
    find(name).ok_or_else(|| format!("{name:?} is not a story. {}", hint(name)))
}

/// The story that a FILE on the command line stands for. Anything that can be read under this name comes first.
pub fn instead_of(file: &OsStr) -> Option<&'static str> {
    let path = Path::new(file);
    find(file.to_str()?).filter(|_| !path.exists() || path.is_dir())
}

/// What to add to the error for a FILE that can't be read, if it may have been meant as a story.
pub fn advice(file: &OsStr) -> String {
    let path = Path::new(file);
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let is_bare_word = *stem == *file.to_string_lossy();
    match file != "-" && !path.exists() && (is_bare_word || find(&stem).is_some()) {
        true => format!(". {}", hint(&stem)),
        false => String::new(),
    }
}

/// The moment that the gallery shows of the story that a FILE stands for, if the index names one.
pub fn key_moment(file: &OsStr) -> Option<SimTime> {
    instead_of(file)?;
    let mut stories = index().chapters.into_iter().flat_map(|it| it.stories);
    let ms = stories.find(|story| *file == *story.file)?.at_ms?;
    Some(SimTime((ms * 1000.0).round() as u64))
}

fn index() -> Index {
    serde_json::from_str(INDEX).expect("the index of the stories is valid")
}

fn find(name: &str) -> Option<&'static str> {
    let file = format!("{name}.json");
    let file = SCENARIOS.get_file(&file).or(PUZZLES.get_file(&file));
    let figure = || Some(figures().find(|(figure, _)| *figure == name)?.1);
    file.map_or_else(figure, |file| file.contents_utf8())
}

fn hint(name: &str) -> String {
    match nearest(name, &names()) {
        Some(story) => format!("Did you mean the story {story}?"),
        None => "For the names of the stories, run: replicascope stories".to_owned(),
    }
}
