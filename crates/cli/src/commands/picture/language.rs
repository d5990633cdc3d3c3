//! The language of a picture's words.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use narration::story_language;
use replication::scenario::Scenario;
use text::catalogue::{BYTES_MAX, Catalogue};
use text::language::ENGLISH;

use crate::commands::catalogue::SHIPPED;
use crate::shown;

/// From now on, pictures are in the language that `--lang` asks for. Without it they are in the story's, if the command has that.
pub fn choose(asked: Option<&Path>, story: &Scenario) -> Result<(), String> {
    let tag = asked.map_or(story_language::of_story(story), Path::to_str);
    let catalogue = match (tag.and_then(shipped), asked) {
        (Some((ENGLISH, _)), _) => return Ok(()),
        (Some((_, text)), _) => Catalogue::read(text.as_bytes())?,
        (None, Some(path)) => {
            read(path).map_err(|why| format!("--lang {}: {why}", shown(path.as_os_str())))?
        }
        (None, None) => return Ok(()),
    };
    text::language::speak(Box::leak(Box::new(catalogue)));
    story_language::open(story);
    Ok(())
}

/// The tag and the text of the built-in catalogue for a language.
pub fn shipped(tag: &str) -> Option<(&'static str, &'static str)> {
    let name = text::language::catalogues_for(tag).ok()?.pop()?;
    SHIPPED
        .into_iter()
        .find(|(each, _)| each.eq_ignore_ascii_case(name))
}

fn read(path: &Path) -> Result<Catalogue, String> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
        .map_err(|why| format!("{why}. Allowed are en, es, zh, or the file of a catalogue"))?;
    Catalogue::read(&bytes)
}
