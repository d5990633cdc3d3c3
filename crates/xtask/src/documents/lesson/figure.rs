//! A link that stands alone in its paragraph, as a live figure.

use std::fmt::Write;

use pulldown_cmark::{Event, Tag, TagEnd};
use text::escape;

use super::{PUZZLE, is_challenge, story_in};

/// The playground has no file in `scenarios/`, so a chapter links to its manual.
const PLAYGROUND: &str = "../playground.md";

/// What a link says: `[Late](../../scenarios/double-transfer.json#at=broken&knobs=/reads/policy "$100, $40")`.
pub struct FigureLink<'a> {
    /// The name of its story, or `None` for the playground.
    pub story: Option<&'a str>,
    /// The values of its first writes, in their order. The link's title lists them.
    pub values: Vec<&'a str>,
    /// What follows `#` in the link: parts of an address.
    settings: &'a str,
    /// The text of the link.
    title: String,
}

impl<'a> FigureLink<'a> {
    /// The figure, if a paragraph is only a link to a story or to the playground.
    pub fn of(paragraph: &'a [Event]) -> Option<Self> {
        let [
            Event::Start(Tag::Link {
                dest_url,
                title: values,
                ..
            }),
            title @ ..,
            Event::End(TagEnd::Link),
        ] = paragraph
        else {
            return None;
        };
        let (file, settings) = dest_url.split_once('#').unwrap_or((dest_url, ""));
        let story = match file {
            PLAYGROUND => None,
            _ => Some(story_in(file)?),
        };
        let words = title.iter().filter_map(|event| match event {
            Event::Text(text) => Some(text.as_ref()),
            _ => None,
        });
        Some(Self {
            story,
            values: values.split_terminator(", ").collect(),
            settings,
            title: words.collect(),
        })
    }

    /// The figure waits in a template until the reader comes near, and a link stands in for it. Then `web/learn.js`
    /// takes it out. `web/learn.css` keeps room for it, by its kind and the number of its knobs.
    pub fn html(&self) -> String {
        let story = self.story.unwrap_or("playground");
        let parts = self
            .settings
            .split('&')
            .filter_map(|part| part.split_once('='));
        let (changes, others): (Vec<_>, Vec<_>) = parts.partition(|(name, _)| *name == "set");
        let changes: Vec<&str> = changes.into_iter().map(|(_, change)| change).collect();
        // The element has one attribute for all changes.
        let set = changes.join(" ");
        let mut element = attribute("story", story) + &attribute("title", &self.title);
        if !set.is_empty() {
            element += &attribute("set", &set);
        }
        let mut marks = String::new();
        for (name, value) in others {
            element += &attribute(name, value);
            if name == "knobs" {
                let _ = write!(
                    marks,
                    " data-knobs=\"{}\"",
                    value.split_terminator(',').count()
                );
            }
        }
        let mut solved = "";
        if self.story.is_none() {
            marks += " data-playground";
        } else if story.starts_with(PUZZLE) {
            marks += " data-puzzle";
        // A chapter can show the run of an exercise without its task.
        } else if is_challenge(story) && !changes.contains(&"/goal:null") {
            marks += &attribute("data-challenge", story);
            solved = "<p class=\"solved\" role=\"status\"></p>\n";
        }
        let address = format!("./#{story}?{}", self.settings);
        let link = attribute("href", address.trim_end_matches('?'));
        format!(
            "<div class=\"live\"{marks}><a{link}>{}</a><template><replica-scope{element}></replica-scope></template></div>\n{solved}",
            escape::markup(&self.title)
        )
    }
}

fn attribute(name: &str, value: &str) -> String {
    format!(" {name}=\"{}\"", escape::markup(value))
}

#[cfg(test)]
mod tests {
    use crate::documents::page::ManualPage;

    fn html(text: &str) -> String {
        ManualPage::read("docs/learn/lag.md", text).unwrap().body
    }

    #[test]
    fn a_link_to_a_story_that_stands_alone_is_its_figure() {
        assert_eq!(
            html(
                "[Late](../../scenarios/double-transfer.json#set=/reads/policy:leader&knobs=/a,/b)"
            ),
            "<div class=\"live\" data-knobs=\"2\">\
             <a href=\"./#double-transfer?set=/reads/policy:leader&amp;knobs=/a,/b\">Late</a><template>\
             <replica-scope story=\"double-transfer\" title=\"Late\" set=\"/reads/policy:leader\" knobs=\"/a,/b\">\
             </replica-scope></template></div>\n"
        );
        assert_eq!(
            html("See [this](../../scenarios/double-transfer.json)."),
            "<p>See <a href=\"./#double-transfer\">this</a>.</p>\n"
        );
    }

    #[test]
    fn an_exercise_is_a_challenge_unless_its_goal_is_taken_away() {
        let challenge = html("[Try](../../scenarios/exercise-crash.json)");
        assert!(challenge.contains("data-challenge=\"exercise-crash\""));
        let run = html("[See](../../scenarios/exercise-crash.json#set=/goal:null&set=/title:See)");
        assert!(run.contains(" set=\"/goal:null /title:See\"") && !run.contains("data-challenge"));
    }

    #[test]
    fn a_link_to_the_manual_of_the_playground_is_the_playground() {
        assert!(html("[Play](../playground.md)").contains("<replica-scope story=\"playground\""));
    }
}
