//! The library that is built into the binary: stories, exercises, puzzles, known figures and histories.
//! The name of an entry can stand in for a FILE argument.

use std::ffi::OsStr;
use std::path::Path;
use std::sync::LazyLock;

use include_dir::{Dir, include_dir};
use replication::primitives::time::SimTime;
use serde::Deserialize;

use crate::output::Text;
use crate::{display_name, read_bytes};
use text::suggestion::nearest;

static SCENARIOS: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../scenarios");
static FIGURES: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../figures");
static PUZZLES: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../puzzles");
static HISTORIES: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../histories");
/// The list of entries. Cargo does not watch the folders above, but it does watch this file, which every new entry changes.
static INDEX: LazyLock<Index> = LazyLock::new(|| {
    let index = include_str!("../../../../web/stories/index.json");
    serde_json::from_str(index).expect("the index of the library is valid")
});

/// What the text of an entry is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum EntryKind {
    Scenario,
    History,
}

#[derive(Deserialize)]
struct Index {
    chapters: Vec<Chapter>,
}

#[derive(Deserialize)]
struct Chapter {
    chapter: String,
    #[serde(default)]
    folder: Folder,
    stories: Vec<Story>,
}

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Folder {
    #[default]
    Scenarios,
    Figures,
    Puzzles,
    Histories,
}

impl Folder {
    fn files(self) -> &'static Dir<'static> {
        match self {
            Folder::Scenarios => &SCENARIOS,
            Folder::Figures => &FIGURES,
            Folder::Puzzles => &PUZZLES,
            Folder::Histories => &HISTORIES,
        }
    }

    fn kind(self) -> EntryKind {
        match self {
            Folder::Histories => EntryKind::History,
            Folder::Scenarios | Folder::Figures | Folder::Puzzles => EntryKind::Scenario,
        }
    }
}

#[derive(Deserialize)]
struct Story {
    file: String,
    title: String,
    /// The moment that the web app's gallery shows.
    at_ms: Option<f64>,
}

/// The names of all entries.
pub fn names() -> Vec<&'static str> {
    entries().map(|(_, story)| &*story.file).collect()
}

/// The output of `replicascope stories`: a line for each scenario. Shell scripts run the name on each such line, so the histories
/// are listed separately.
pub fn list() -> Text {
    let of_kind = |kind| entries().filter(move |(chapter, _)| chapter.folder.kind() == kind);
    let rows = of_kind(EntryKind::Scenario)
        .map(|(chapter, story)| [&*chapter.chapter, &story.file, &story.title]);
    let mut text = Text::listing(&rows.collect::<Vec<_>>());
    let histories = Vec::from_iter(of_kind(EntryKind::History).map(|(_, story)| &*story.file));
    writeln!(text, "\nHistories: {}", histories.join(", "));
    writeln!(text, "\nTo run one: replicascope run NAME");
    writeln!(text, "To check a history: replicascope history NAME");
    writeln!(text, "To change one: replicascope stories NAME > mine.json");
    text
}

/// The text of an entry, as it was written.
pub fn text(name: &str) -> Result<&'static str, String> {
    let found = find(name).map(|(_, text)| text);
    found.ok_or_else(|| format!("{name:?} is not a story. {}", hint(name, None)))
}

/// Reads a FILE argument, or the entry that it stands for.
pub fn read(file: &OsStr, wanted: EntryKind, bytes_max: usize) -> Result<Vec<u8>, String> {
    let name = display_name(file);
    match entry_for(file) {
        None => read_bytes(file, bytes_max).map_err(|error| error + &advice(file, wanted)),
        Some((kind, text)) if kind == wanted => Ok(text.into()),
        Some((EntryKind::History, _)) => Err(format!(
            "{name} is a history, and not a scenario. To check it, run: replicascope history {name}"
        )),
        Some((EntryKind::Scenario, _)) => Err(format!(
            "{name} is a scenario, and not a history. To check it, run: replicascope run {name}"
        )),
    }
}

/// The moment that the gallery shows of the story that a FILE stands for, if the index names one.
pub fn key_moment(file: &OsStr) -> Option<SimTime> {
    // A real file of that name is not the built-in story.
    entry_for(file)?;
    let (_, story) = entries().find(|(_, story)| *file == *story.file)?;
    let ms = story.at_ms?;
    Some(SimTime((ms * 1000.0).round() as u64))
}

/// The entry that a FILE stands for. A real file of the same name takes precedence.
fn entry_for(file: &OsStr) -> Option<(EntryKind, &'static str)> {
    let path = Path::new(file);
    // Looking for the file is much faster than parsing the index.
    if path.exists() && !path.is_dir() {
        return None;
    }
    find(file.to_str()?)
}

/// What to add to the error for a FILE that can't be read, if it may have been meant as an entry.
fn advice(file: &OsStr, wanted: EntryKind) -> String {
    let path = Path::new(file);
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let is_bare_word = *stem == *file.to_string_lossy();
    let is_named = find(&stem).is_some_and(|(kind, _)| kind == wanted);
    if file != "-" && !path.exists() && (is_bare_word || is_named) {
        format!(". {}", hint(&stem, Some(wanted)))
    } else {
        String::new()
    }
}

fn entries() -> impl Iterator<Item = (&'static Chapter, &'static Story)> {
    let chapters = INDEX.chapters.iter();
    chapters.flat_map(|chapter| chapter.stories.iter().map(move |story| (chapter, story)))
}

fn find(name: &str) -> Option<(EntryKind, &'static str)> {
    let (chapter, _) = entries().find(|(_, story)| story.file == name)?;
    let mut files = chapter.folder.files().files();
    let file = files.find(|file| file.path().file_stem() == Some(name.as_ref()))?;
    Some((chapter.folder.kind(), file.contents_utf8()?))
}

fn hint(name: &str, wanted: Option<EntryKind>) -> String {
    let fitting =
        entries().filter(|(chapter, _)| wanted.is_none_or(|kind| kind == chapter.folder.kind()));
    let names = Vec::from_iter(fitting.map(|(_, story)| &*story.file));
    let (singular, plural) = match wanted {
        Some(EntryKind::History) => ("history", "histories"),
        _ => ("story", "stories"),
    };
    match nearest(name, &names) {
        Some(near) => format!("Did you mean the {singular} {near}?"),
        None => format!("For the names of the {plural}, run: replicascope stories"),
    }
}
