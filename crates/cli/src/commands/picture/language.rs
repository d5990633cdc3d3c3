//! Chooses the language of a picture's texts.
//!
//! A *catalogue* has the translations for one language. `--lang` is the tag of a built-in one, such as `es`, or the path of a
//! file.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use narration::story_language;
use replication::scenario::Scenario;
use text::catalogue::{BYTES_MAX, Catalogue};
use text::language::ENGLISH;

use crate::commands::catalogue::SHIPPED;
use crate::display_name;

/// Sets the language to `requested`, the value of `--lang`. Without that, it is the language that the scenario (`story`) declares,
/// if its catalogue is built in.
pub fn choose(requested: Option<&Path>, story: &Scenario) -> Result<(), String> {
    let tag = requested.map_or(story_language::declared_tag(story), Path::to_str);
    let catalogue = match (tag.and_then(shipped), requested) {
        (Some((ENGLISH, _)), _) => return Ok(()),
        (Some((_, text)), _) => Catalogue::parse(text.as_bytes())?,
        (None, Some(path)) => {
            read(path).map_err(|why| format!("--lang {}: {why}", display_name(path.as_os_str())))?
        }
        (None, None) => return Ok(()),
    };
    text::language::set_translations(Box::leak(Box::new(catalogue)));
    // Selects the translations for the story's own texts.
    story_language::open(story);
    Ok(())
}

/// The tag and the text of the built-in catalogue for a language.
pub fn shipped(tag: &str) -> Option<(&'static str, &'static str)> {
    // The last of the catalogue names for a tag is the most general one.
    let name = text::language::catalogues_for(tag).ok()?.pop()?;
    let mut catalogues = SHIPPED.into_iter();
    catalogues.find(|(known, _)| known.eq_ignore_ascii_case(name))
}

fn read(path: &Path) -> Result<Catalogue, String> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
        .map_err(|why| format!("{why}. Allowed are en, es, zh, or the file of a catalogue"))?;
    Catalogue::parse(&bytes)
}
