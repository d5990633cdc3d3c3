//! A lesson is translated block by block: a heading, a paragraph, an item of a list or a cell of a table.
//!
//! The key of a block is its Markdown. What surrounds it, such as a box to tick or the address of a figure, is always
//! taken from the English text. So a translation can't break a question or a figure.

use std::ops::Range;

use pulldown_cmark::{Event, LinkType, Tag, TagEnd};
use text::escape;

use super::translation;
use crate::documents::language::{ENGLISH, Language};

/// The context of these blocks in a catalogue.
pub const LESSON: &str = "lesson";

/// Something that is translated as a whole.
pub struct Block {
    /// Its Markdown, on one line.
    pub english: String,
    /// Where it is among the events.
    events: Range<usize>,
}

/// The blocks of a text, in their order. `places` says where each event is in `markdown`.
pub fn find(markdown: &str, events: &[Event], places: &[Range<usize>]) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut end = 0;
    for run in events.chunk_by(|one, next| is_inline(one) && is_inline(next)) {
        let mut within = end..end + run.len();
        end = within.end;
        if let Some(english) = summary(&run[0]) {
            blocks.push(Block {
                english: english.to_owned(),
                events: within,
            });
            continue;
        }
        if !is_inline(&run[0])
            || matches!(events[within.start - 1], Event::Start(Tag::CodeBlock(_)))
        {
            continue;
        }
        if is_one_link(run) {
            within = within.start + 1..within.end - 1;
        }
        let source = &markdown[places[within.start].start..];
        let mut length = places[within.end - 1].end - places[within.start].start;
        // The parser's place for a term ends before its last bracket.
        if source[..length].matches("[[").count() > source[..length].matches("]]").count() {
            length += 1;
        }
        let lines = source[..length].lines();
        let unquoted = lines.map(|line| line.trim_start_matches(['>', ' ']));
        let english = Vec::from_iter(unquoted.flat_map(str::split_whitespace)).join(" ");
        if english.contains(char::is_alphabetic) {
            blocks.push(Block {
                english,
                events: within,
            });
        }
    }
    blocks
}

/// Puts the translations in the places of the blocks. A block that has none is marked as English.
///
/// # Errors
/// If a translation does not keep to the rules of [`translation`].
pub fn translate(
    events: &mut Vec<Event>,
    blocks: &[Block],
    language: &Language,
) -> Result<(), String> {
    for block in blocks.iter().rev() {
        let (start, english) = (block.events.start, &events[block.events.clone()]);
        let found = language.find(LESSON, &block.english);
        if summary(&english[0]).is_some() {
            let html = match found {
                Some(words) => format!("<summary>{}</summary>\n", escape::markup(words)),
                None => format!("<summary lang=\"{ENGLISH}\">{}</summary>\n", block.english),
            };
            events[start] = Event::Html(html.into());
            continue;
        }
        let shown = match found {
            Some(text) => translation::read(text, english, language)
                .map_err(|why| language.refuse(&block.english, &why))?,
            None => {
                let open = Event::InlineHtml(format!("<span lang=\"{ENGLISH}\">").into());
                [&[open], english, &[Event::InlineHtml("</span>".into())]].concat()
            }
        };
        events.splice(block.events.clone(), shown);
    }
    Ok(())
}

fn is_inline(event: &Event) -> bool {
    matches!(
        event,
        Event::Text(_)
            | Event::Code(_)
            | Event::SoftBreak
            | Event::Start(Tag::Emphasis | Tag::Strong | Tag::Link { .. })
            | Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link)
    )
}

fn is_one_link(run: &[Event]) -> bool {
    let end = run.iter().position(|it| *it == Event::End(TagEnd::Link));
    let is_link = matches!(
        run[0],
        Event::Start(Tag::Link {
            link_type: LinkType::Inline,
            ..
        })
    );
    is_link && end == Some(run.len() - 1)
}

/// The words that open a hint.
fn summary<'a>(event: &'a Event) -> Option<&'a str> {
    let Event::Html(html) = event else {
        return None;
    };
    let words = html.trim().strip_prefix("<summary>")?;
    words.strip_suffix("</summary>")
}
