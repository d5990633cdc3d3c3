//! The words of the shipped stories, puzzles and figures, and of the figures in the lessons.

use std::path::Path;

use app_logic::links::address::{self, Address};
use narration::story_language::translatable_names;
use playground::{Mode, Parameter, Playground, PlaygroundScene, Setup};
use replication::scenario::Scenario;
use text::catalogue::CatalogueEntry;
use text::language::{STORY_CONTEXT, TITLE_CONTEXT};

use crate::data::texts_of;
use crate::{entry, files_in, read};

const FOLDERS: [&str; 3] = ["scenarios", "puzzles", "figures"];
const LESSONS: &str = "docs/learn";
/// The fields of a scenario that have its author's words, besides the title and the names.
const FIELDS: [&str; 5] = ["story", "say", "as", "why", "but"];

/// All of them, story by story.
pub fn texts() -> Result<Vec<CatalogueEntry>, String> {
    let mut texts = of_story("", playground::OPENING)?;
    // With many leaders, the replicas are named after their regions.
    let most = Setup::DEFAULT
        .in_mode(Mode::MultiLeader)
        .with_slider(Parameter::Copies, u32::MAX);
    texts.extend(words_of(
        &Playground::default()
            .with_setup(most)
            .in_scene(PlaygroundScene::Chat)
            .scenario(),
    ));
    for folder in FOLDERS {
        for file in files_in(Path::new(folder))? {
            let found = of_story("", &read(&file)?);
            texts.extend(found.map_err(|why| format!("{}: {why}", file.display()))?);
        }
    }
    for file in files_in(Path::new(LESSONS))? {
        for paragraph in read(&file)?.split("\n\n") {
            let found = of_figure(paragraph.trim());
            texts.extend(found.map_err(|why| format!("{}: {why}", file.display()))?);
        }
    }
    Ok(texts)
}

/// The words of a lesson's paragraph, if that is a story in a block of code, or a link that changes a story.
fn of_figure(paragraph: &str) -> Result<Vec<CatalogueEntry>, String> {
    let parts = |rest: &str| rest.split([' ', '\n']).next().unwrap_or(rest).to_owned();
    if let Some(block) = paragraph.strip_prefix("```replicascope #") {
        let story = block.split_once('\n').unwrap_or_default().1;
        return of_story(&parts(block), story.trim_end_matches('`'));
    }
    let link = paragraph.split_once("](").map(|(_, link)| link);
    match link.and_then(|link| link.split_once(".json#")) {
        Some((file, rest)) if paragraph.starts_with('[') => {
            let story = read(&Path::new(LESSONS).join(format!("{file}.json")))?;
            of_story(&parts(rest.strip_suffix(')').unwrap_or(rest)), &story)
        }
        _ => Ok(Vec::new()),
    }
}

/// The words of a story after the changes in these parts of an address.
fn of_story(parts: &str, story: &str) -> Result<Vec<CatalogueEntry>, String> {
    let address = Address::read(&format!("story?{parts}"))?;
    Ok(words_of(&address::open(&address, story)?.scenario))
}

fn words_of(story: &Scenario) -> Vec<CatalogueEntry> {
    // A name such as "F1" or "x" is no word.
    let is_word = |name: &&str| name.len() > 1 && name.contains(char::is_lowercase);
    let words = texts_of(&story.document, &FIELDS).into_iter();
    let words = words.chain(translatable_names(story)).filter(is_word);
    let mut texts = vec![entry(TITLE_CONTEXT, &story.title)];
    texts.extend(words.map(|text| entry(STORY_CONTEXT, text)));
    texts
}
