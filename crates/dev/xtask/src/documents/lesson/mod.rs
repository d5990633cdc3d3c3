//! What a reader can do in a text: answer a question, and run a story. CONTRIBUTING.md says how to write both.

pub mod blocks;
#[cfg(test)]
mod chapters;
mod colours;
mod figure;
pub mod terms;
mod translation;

use std::collections::BTreeSet;
use std::fmt::Write;

use pulldown_cmark::{Event, Tag, TagEnd, html};

use super::language::Language;
pub use figure::caption_in;
use figure::{FigureSource, LiveFigure};

/// The names of stories with a goal begin with this.
const CHALLENGE: &str = "exercise-";

/// The names of puzzles begin with this. The site has them among its stories.
const PUZZLE: &str = "puzzle-";

/// The file of a story or a puzzle in the repository.
pub fn file_of(story: &str) -> String {
    if story.starts_with(PUZZLE) {
        format!("puzzles/{story}.json")
    } else {
        format!("scenarios/{story}.json")
    }
}

/// The name of the story or puzzle that a path leads to.
pub fn story_in(path: &str) -> Option<&str> {
    let story = path.rsplit_once('/')?.1.strip_suffix(".json")?;
    path.ends_with(&file_of(story)).then_some(story)
}

/// Whether a story is one that the reader has to solve.
pub fn is_challenge(story: &str) -> bool {
    story.starts_with(CHALLENGE)
}

/// Replaces task lists with questions, and paragraphs that only link to a story with figures. Adds the names of these
/// stories to `stories`. Words about a figure get its colours, and terms become buttons and are added to `used_terms`.
///
/// # Errors
/// If a question does not have exactly one right answer, if no text explains that answer, or if a section has
/// several figures.
pub fn enliven<'a>(
    events: Vec<Event<'a>>,
    stories: &mut BTreeSet<String>,
    used_terms: &mut BTreeSet<String>,
    language: &Language,
) -> Result<Vec<Event<'a>>, String> {
    let mut written = Vec::new();
    let mut questions = 0;
    // Where the last paragraph begins. If answers follow, this paragraph is the question.
    let mut asked = None;
    let mut rest = terms::mark(colours::paint(&events)?, used_terms).into_iter();
    loop {
        if let Some(figure) = LiveFigure::written(rest.as_slice()) {
            written.push(Event::Html(figure.html(language).into()));
            rest.find(|event| matches!(event, Event::End(_)));
        }
        let Some(event) = rest.next() else {
            return Ok(written);
        };
        match event {
            Event::Start(Tag::Paragraph) => {
                let inside = until(&mut rest, &TagEnd::Paragraph);
                if let Some(figure) = LiveFigure::linked(&inside) {
                    if let FigureSource::Named(story) = figure.source {
                        stories.insert(story.to_owned());
                    }
                    written.push(Event::Html(figure.html(language).into()));
                    continue;
                }
                asked = Some(written.len());
                written.push(Event::Start(Tag::Paragraph));
                written.extend(inside);
                written.push(Event::End(TagEnd::Paragraph));
            }
            Event::Start(Tag::List(None)) => {
                let inside = until(&mut rest, &TagEnd::List(false));
                if !matches!(inside.get(1), Some(Event::TaskListMarker(_))) {
                    written.push(Event::Start(Tag::List(None)));
                    written.extend(inside);
                    written.push(Event::End(TagEnd::List(false)));
                    continue;
                }
                questions += 1;
                let asked = asked.take().ok_or("answers without a question")?;
                let name = format!("question-{questions}");
                let start = format!(
                    "<div class=\"question\" role=\"group\" aria-labelledby=\"{name}\">\n<p id=\"{name}\">"
                );
                written[asked] = Event::Html(start.into());
                written.push(Event::Html(answers(inside)?.into()));
                let Some(Event::Start(Tag::BlockQuote(kind))) = rest.next() else {
                    return Err(format!(
                        "question {questions}: a quote after the answers has to say why"
                    ));
                };
                written.push(Event::Html("<template>\n".into()));
                written.extend(until(&mut rest, &TagEnd::BlockQuote(kind)));
                written.push(Event::Html(
                    "</template>\n<div class=\"reply\" role=\"status\"></div>\n</div>\n".into(),
                ));
            }
            event => written.push(event),
        }
    }
}

/// Everything before the end of the current element. The end is taken, too.
fn until<'a>(events: &mut impl Iterator<Item = Event<'a>>, end: &TagEnd) -> Vec<Event<'a>> {
    let mut open = 0;
    let is_inside = |event: &Event| {
        match event {
            Event::Start(tag) if tag.to_end() == *end => open += 1,
            Event::End(tag) if tag == end && open == 0 => return false,
            Event::End(tag) if tag == end => open -= 1,
            _ => {}
        }
        true
    };
    events.take_while(is_inside).collect()
}

/// The answers of a question, each as a button. The right one is ticked in the text.
fn answers(items: Vec<Event>) -> Result<String, String> {
    let mut text = "<ul class=\"answers\">\n".to_owned();
    let mut right = 0;
    let mut items = items.into_iter();
    while let Some(Event::Start(Tag::Item)) = items.next() {
        let mut answer = until(&mut items, &TagEnd::Item).into_iter();
        let Some(Event::TaskListMarker(is_right)) = answer.next() else {
            return Err("an answer has no box to tick".to_owned());
        };
        right += usize::from(is_right);
        let mark = if is_right { " data-right" } else { "" };
        let _ = write!(text, "<li><button type=\"button\"{mark}>");
        html::push_html(&mut text, answer);
        text.push_str("</button></li>\n");
    }
    text.push_str("</ul>\n");
    if text.contains(terms::START) {
        return Err("an answer is a button, so it can't have a [[term]]".to_owned());
    }
    match right {
        1 => Ok(text),
        _ => Err(format!(
            "a question needs one right answer, and not {right}"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::super::page::ManualPage;

    const PLACE: &str = "docs/learn/lag.md";

    #[test]
    fn a_task_list_is_a_question() {
        let text =
            "What does she see?\n\n- [ ] $40\n- [x] $100\n\n> A copy was *late*.\n\nAnd so on.";
        let page = ManualPage::read(PLACE, text).unwrap();
        assert_eq!(
            page.body,
            "<div class=\"question\" role=\"group\" aria-labelledby=\"question-1\">\n\
             <p id=\"question-1\">What does she see?</p>\n\
             <ul class=\"answers\">\n<li><button type=\"button\">$40</button></li>\n\
             <li><button type=\"button\" data-right>$100</button></li>\n</ul>\n\
             <template>\n<p>A copy was <em>late</em>.</p>\n</template>\n\
             <div class=\"reply\" role=\"status\"></div>\n</div>\n<p>And so on.</p>\n"
        );
    }

    #[test]
    fn a_question_needs_one_right_answer_and_a_reason() {
        for text in [
            "Which?\n\n- [ ] a\n- [ ] b\n\n> So.",
            "Which?\n\n- [x] a\n- [x] b\n\n> So.",
            "Which?\n\n- [x] a\n- [ ] b\n\nSo.",
        ] {
            assert!(ManualPage::read(PLACE, text).is_err(), "{text}");
        }
    }
}
