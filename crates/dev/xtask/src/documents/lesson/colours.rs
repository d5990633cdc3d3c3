//! Words in the colour of the thing that they name in the figure of their section.
//!
//! | Written | Names |
//! |---|---|
//! | `` `$40` `` | a value that the figure's link lists |
//! | `*leader*`, `*read*`, also with an `s` | the leader, a read |
//! | `*Alice*` | a person |
//! | `***lost***` | harm |

use pulldown_cmark::Event::{Code, End, InlineHtml, Start, Text};
use pulldown_cmark::{Event, Tag, TagEnd};

use super::figure::LiveFigure;

/// How many colours writes have: `scene::Hue::COUNT`.
const HUES: usize = 4;

/// Gives the marked words their classes. A section without a figure stays as it is.
///
/// # Errors
/// If a section has several figures, because they may give one value different colours.
pub fn paint<'a>(events: &[Event<'a>]) -> Result<Vec<Event<'a>>, String> {
    let mut written = Vec::new();
    for section in events.split_inclusive(|event| matches!(event, End(TagEnd::Heading(_)))) {
        let paragraphs =
            section.split(|event| matches!(event, Start(Tag::Paragraph) | End(TagEnd::Paragraph)));
        let blocks = (0..section.len()).filter_map(|at| LiveFigure::written(&section[at..]));
        let figures = paragraphs.filter_map(LiveFigure::linked).chain(blocks);
        match figures.collect::<Vec<_>>().as_slice() {
            [] => written.extend_from_slice(section),
            [figure] => paint_section(section, &figure.values, &mut written),
            _ => return Err("each figure needs a heading of its own".to_owned()),
        }
    }
    Ok(written)
}

fn paint_section<'a>(mut rest: &[Event<'a>], values: &[&str], written: &mut Vec<Event<'a>>) {
    while let [first, others @ ..] = rest {
        let marked = match rest {
            [Code(value), after @ ..] => {
                let (value, shown) = parts(value);
                of_value(value, values).map(|class| (class, shown, after))
            }
            [Start(Tag::Emphasis), Text(word), End(_), after @ ..] => {
                let (word, shown) = parts(word);
                of_word(word).map(|class| (class.to_owned(), shown, after))
            }
            [
                Start(Tag::Emphasis),
                Start(Tag::Strong),
                Text(words),
                End(_),
                End(_),
                after @ ..,
            ] => Some(("harm".to_owned(), words.as_ref(), after)),
            _ => None,
        };
        if let Some((class, words, after)) = marked {
            written.extend([
                InlineHtml(format!("<b class=\"{class}\">").into()),
                Text(words.to_owned().into()),
                InlineHtml("</b>".into()),
            ]);
            rest = after;
        } else {
            written.push(first.clone());
            rest = others;
        }
    }
}

/// What a marked word names, and how it is shown. In a translation these differ: `leader|líder`.
fn parts(marked: &str) -> (&str, &str) {
    marked.split_once('|').unwrap_or((marked, marked))
}

/// Writes count from 1, and a value has the colour of its write. `crates/app_logic/src/tests/lessons` holds the list
/// against the run.
fn of_value(value: &str, values: &[&str]) -> Option<String> {
    let write = values.iter().position(|listed| *listed == value)? + 1;
    Some(format!("value v{}", write % HUES))
}

fn of_word(word: &str) -> Option<&'static str> {
    match word {
        "leader" | "leaders" => Some("leader"),
        "read" | "reads" => Some("read"),
        _ => word.starts_with(char::is_uppercase).then_some("person"),
    }
}

#[cfg(test)]
mod tests {
    use crate::documents::page::ManualPage;

    const PLACE: &str = "docs/learn/lag.md";

    fn figure(values: &str) -> String {
        format!("[Late](../../scenarios/double-transfer.json \"{values}\")")
    }

    #[test]
    fn a_word_has_the_colour_of_its_thing() {
        let text = format!(
            "*Alice* *reads* `<b>` at the *leader*: ***too late***.\n\n{}",
            figure("a, <b>")
        );
        let body = ManualPage::read(PLACE, &text).unwrap().body;
        assert_eq!(
            body.lines().next().unwrap(),
            "<p><b class=\"person\">Alice</b> <b class=\"read\">reads</b> <b class=\"value v2\">&lt;b&gt;</b> \
             at the <b class=\"leader\">leader</b>: <b class=\"harm\">too late</b>.</p>"
        );
    }

    #[test]
    fn a_value_takes_its_colour_from_the_figure_of_its_own_section() {
        let text = format!(
            "# A\n\n`x`\n\n{}\n\n## B\n\n{}\n\n`x`\n\n## C\n\n`x`",
            figure("x"),
            figure("y, x")
        );
        let body = ManualPage::read(PLACE, &text).unwrap().body;
        let paragraphs: Vec<_> = body
            .lines()
            .filter(|line| line.starts_with("<p>"))
            .collect();
        assert_eq!(
            paragraphs,
            [
                "<p><b class=\"value v1\">x</b></p>",
                "<p><b class=\"value v2\">x</b></p>",
                "<p><code>x</code></p>"
            ]
        );
        assert!(ManualPage::read(PLACE, &format!("{0}\n\n{0}", figure("x"))).is_err());
    }
}
