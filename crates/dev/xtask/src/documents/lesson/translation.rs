//! Reads the translation of a block. It looks like Markdown, but a mark counts wherever it stands. CommonMark would not
//! see one between a Chinese character and a punctuation mark.
//!
//! | English | Translation |
//! |---|---|
//! | `[[stale read]]`, `[[stale read\|old]]` | `[[stale read\|lectura obsoleta]]` |
//! | `[words](address)` | `[palabras](address)` |
//! | `*leader*`, `*reads*` | `*leader\|líder*`, `*reads\|lee*` |
//! | `*Alice*`, `` `My cat` `` | The same. They are shown as the figure shows them. |
//! | `**bold**`, `***harm***` | `**negrita**`, `***daño***` |

use pulldown_cmark::{Event, Tag, TagEnd};
use text::language::STORY_CONTEXT;

use crate::documents::language::Language;

/// The events for a translation of the block `english`.
///
/// # Errors
/// If a mark has no end, or if the terms, links, names or values are not those of the English block.
pub fn read<'a>(
    text: &str,
    english: &[Event<'a>],
    language: &Language,
) -> Result<Vec<Event<'a>>, String> {
    // A paragraph that begins with a link could be taken for a figure.
    let mut written = vec![Event::Text("".into())];
    add(text.trim(), english, language, &mut written)?;
    let kept = Vec::from_iter(written.iter().filter_map(address));
    let is_lost = |to: &&str| !kept.iter().any(|it| it.eq_ignore_ascii_case(to));
    match english.iter().filter_map(address).find(is_lost) {
        Some(lost) => Err(format!("has lost the term or the link “{lost}”")),
        None => Ok(written),
    }
}

fn add<'a>(
    mut rest: &str,
    english: &[Event<'a>],
    language: &Language,
    written: &mut Vec<Event<'a>>,
) -> Result<(), String> {
    let text = |words: &str| Event::Text(words.to_owned().into());
    let link = |to: &str| {
        let is_it = |it: &&Event| address(it).is_some_and(|it| it.eq_ignore_ascii_case(to));
        let unknown = || format!("has the term or the link “{to}”, and the English text has not");
        english.iter().find(is_it).cloned().ok_or_else(unknown)
    };
    while let Some(at) = rest.find(['*', '`', '[']) {
        written.push(text(&rest[..at]));
        rest = &rest[at..];
        let pairs = [
            ("***", "***"),
            ("**", "**"),
            ("*", "*"),
            ("`", "`"),
            ("[[", "]]"),
        ];
        let pair = pairs.into_iter().find(|(start, _)| rest.starts_with(start));
        let is_link = rest
            .find(']')
            .is_some_and(|at| rest[at..].starts_with("]("));
        let Some((start, end)) = pair.or(is_link.then_some(("[", "]("))) else {
            // A plain bracket, as in a version vector.
            written.push(text("["));
            rest = &rest[1..];
            continue;
        };
        let unclosed = |end: &str| format!("has a {start} without a {end}");
        let inside;
        (inside, rest) = rest[start.len()..]
            .split_once(end)
            .ok_or_else(|| unclosed(end))?;
        let (thing, words) = match inside.split_once('|') {
            Some((thing, words)) => (thing.trim(), Some(words.trim())),
            None => (inside, None),
        };
        match start {
            "***" => written.extend([
                Event::Start(Tag::Emphasis),
                Event::Start(Tag::Strong),
                text(inside),
                Event::End(TagEnd::Strong),
                Event::End(TagEnd::Emphasis),
            ]),
            "**" => {
                written.push(Event::Start(Tag::Strong));
                add(inside, english, language, written)?;
                written.push(Event::End(TagEnd::Strong));
            }
            "[[" => written.extend([
                link(thing)?,
                text(words.unwrap_or(thing)),
                Event::End(TagEnd::Link),
            ]),
            "[" => {
                let to;
                (to, rest) = rest.split_once(')').ok_or_else(|| unclosed(")"))?;
                written.push(link(to)?);
                add(inside, english, language, written)?;
                written.push(Event::End(TagEnd::Link));
            }
            _ if !is_marked(english, start, thing) => {
                return Err(format!(
                    "marks {start}{thing}{end}, and the English text does not: write {start}English|translation{end}"
                ));
            }
            _ => {
                // `colours` takes the colour from the first part, and shows the second.
                let words = words.unwrap_or_else(|| language.tr_in(STORY_CONTEXT, thing));
                let both = format!("{thing}|{words}");
                match start {
                    "`" => written.push(Event::Code(both.into())),
                    _ => written.extend([
                        Event::Start(Tag::Emphasis),
                        text(&both),
                        Event::End(TagEnd::Emphasis),
                    ]),
                }
            }
        }
    }
    written.push(text(rest));
    Ok(())
}

/// Where a link leads, or the English term.
fn address<'a>(event: &'a Event) -> Option<&'a str> {
    match event {
        Event::Start(Tag::Link { dest_url, .. }) => Some(dest_url),
        _ => None,
    }
}

/// Whether a block has this value or word between such marks.
fn is_marked(english: &[Event], mark: &str, thing: &str) -> bool {
    (0..english.len()).any(|at| match (&english[at..], mark) {
        ([Event::Code(value), ..], "`") => **value == *thing,
        ([Event::Start(Tag::Emphasis), Event::Text(word), ..], "*") => **word == *thing,
        _ => false,
    })
}
