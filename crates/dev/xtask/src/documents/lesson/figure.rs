//! A live figure: a link that stands alone in its paragraph, or a story in a block of code. A history stands still.

use pulldown_cmark::{CodeBlockKind, Event, Tag, TagEnd};
use serde_json::Value as Json;
use text::address::Fragment;
use text::escape;
use text::language::{STORY_CONTEXT, TITLE_CONTEXT};

use super::blocks::LESSON;
use super::{PUZZLE, is_challenge, story_in};
use crate::documents::language::Language;

/// The playground has no file in `scenarios/`, so a chapter links to its manual.
const PLAYGROUND: &str = "../playground.md";

/// After the fence, a story has this, and then what a link has after its `#`. A challenge ends with its name in stored progress.
const FENCE: &str = "replicascope #";

/// A history has this instead.
const HISTORY_FENCE: &str = "history ";
/// The picture of each history, by its text. A test of the crate `questions` draws them.
const HISTORIES: &str = include_str!("../../../../../../docs/pictures/histories.json");

/// What a link says: `[Late](../../scenarios/double-transfer.json#at=broken&knobs=/reads/policy "$100, $40")`.
pub struct LiveFigure<'a> {
    /// What it shows.
    pub source: FigureSource<'a>,
    /// The values of its first writes, in their order. The link's title lists them.
    pub values: Vec<&'a str>,
    /// What follows `#` in the link: parts of an address.
    settings: &'a str,
    /// The text of the link.
    title: String,
    /// The captions in the comment after a story, as [`caption_in`] returns them.
    captions: Vec<(&'a str, &'a str)>,
    /// The line `print` of that comment: the state after the last instruction.
    print: Option<&'a str>,
}

/// Where the run of a figure comes from.
pub enum FigureSource<'a> {
    /// The playground.
    Playground,
    /// A story or a puzzle of the library, by its name.
    Named(&'a str),
    /// A story that only this lesson has, and its name if it is a challenge.
    Written(String, &'a str),
    /// The picture of a history, as SVG.
    History(String),
}

impl<'a> LiveFigure<'a> {
    /// The figure, if a paragraph is only a link to a story or to the playground.
    pub fn linked(paragraph: &'a [Event]) -> Option<Self> {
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
        let source = match file {
            PLAYGROUND => FigureSource::Playground,
            _ => FigureSource::Named(story_in(file)?),
        };
        Some(Self {
            source,
            values: values.split_terminator(", ").collect(),
            settings,
            title: text_of(title),
            captions: Vec::new(),
            print: None,
        })
    }

    /// The figure, if the events begin with a story in a block of code.
    pub fn written(events: &'a [Event]) -> Option<Self> {
        let [
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(fence))),
            rest @ ..,
        ] = events
        else {
            return None;
        };
        let text = text_of(rest.split(|event| matches!(event, Event::End(_))).next()?);
        if let Some(claim) = fence.strip_prefix(HISTORY_FENCE) {
            let pictures: Json = serde_json::from_str(HISTORIES).ok()?;
            let source =
                FigureSource::History(pictures[format!("{claim}\n{text}")].as_str()?.to_owned());
            return Some(Self {
                source,
                values: vec!["a", "b", "c"],
                settings: "",
                title: String::new(),
                captions: Vec::new(),
                print: None,
            });
        }
        let mut parts = fence.strip_prefix(FENCE)?.split('"').map(str::trim);
        let [settings, values, name] = [(); 3].map(|()| parts.next().unwrap_or_default());
        let title = match serde_json::from_str::<Json>(&text) {
            Ok(story) => story["title"].as_str()?.to_owned(),
            Err(_) => text
                .lines()
                .find_map(|line| line.strip_prefix("title "))?
                .to_owned(),
        };
        let comment = rest.split(|event| matches!(event, Event::End(_))).nth(1);
        let lines = comment
            .into_iter()
            .flatten()
            .filter_map(|event| match event {
                Event::Html(line) => Some(line.trim_end()),
                _ => None,
            });
        Some(Self {
            title,
            print: lines.clone().find_map(|line| line.strip_prefix("print ")),
            captions: lines.filter_map(caption_in).collect(),
            values: values.split_terminator(", ").collect(),
            settings,
            source: FigureSource::Written(text, name),
        })
    }

    /// The figure waits in a template until the reader comes near, and a link stands in for it. Then `web/js/manual/learn.js`
    /// takes it out. `web/js/manual/learn.css` keeps room for it, by its kind and the number of its knobs.
    pub fn html(&self, language: &Language) -> String {
        let title = match self.source {
            FigureSource::Written(..) => language.tr_in(TITLE_CONTEXT, &self.title),
            _ => &self.title,
        };
        let address = Fragment::parse(&format!("?{}", self.settings));
        let (changes, others): (Vec<_>, Vec<_>) =
            address.params().partition(|(name, _)| *name == "set");
        let changes: Vec<&str> = changes.into_iter().map(|(_, change)| change).collect();
        // The element has one attribute for all changes.
        let set = changes.join(" ");
        let mut element = attribute("title", title);
        if !set.is_empty() {
            element += &attribute("set", &set);
        }
        if !self.captions.is_empty() {
            let lines = self
                .captions
                .iter()
                .map(|(state, text)| format!("{state} | {}", language.tr_in(LESSON, text)));
            element += &attribute("captions", &Vec::from_iter(lines).join("\n"));
        }
        element.extend(self.print.map(|state| attribute("print", state)));
        let mut marks = String::new();
        for (name, value) in others {
            element += &attribute(name, value);
        }
        let (mut name, mut inside) = ("", String::new());
        let story = match &self.source {
            FigureSource::Playground => {
                if address
                    .param("lanes")
                    .or(address.param("promise"))
                    .is_some()
                {
                    marks += " data-traffic";
                }
                Some("playground")
            }
            FigureSource::Named(story) => {
                if story.starts_with(PUZZLE) {
                    marks += " data-puzzle";
                }
                name = story;
                Some(*story)
            }
            FigureSource::History(svg) => return history(svg, language),
            FigureSource::Written(text, own_name) => {
                name = own_name;
                inside = format!("<pre>{}</pre>", escape::markup(text));
                None
            }
        };
        let mut solved = "";
        if is_challenge(name) {
            marks += &attribute("data-challenge", name);
            solved = "<p class=\"solved\" role=\"status\"></p>\n";
        }
        // Without an address, the link only keeps the figure's place for the Tab key.
        let mut link = attribute("tabindex", "0");
        if let Some(story) = story {
            let address = format!("./#{story}?{}", self.settings);
            link = attribute("href", address.trim_end_matches('?'));
            element.insert_str(0, &attribute("story", story));
        }
        format!(
            "<div class=\"live\"{marks}><a{link}>{}</a><template><replica-scope{element}>{inside}</replica-scope></template></div>\n{solved}",
            escape::markup(title)
        )
    }
}

/// The state and the text of a line such as `caption 400 /reads/policy:leader | She sees it.`
pub fn caption_in(line: &str) -> Option<(&str, &str)> {
    line.trim_end().strip_prefix("caption ")?.split_once(" | ")
}

/// The notation is the same in every language, so only the names and the word on the axis change.
fn history(svg: &str, language: &Language) -> String {
    let mut shown = svg.to_owned();
    for (_, english) in svg
        .split("</text>")
        .filter_map(|piece| piece.rsplit_once('>'))
    {
        if let Some(words) = language
            .find("label of an axis", english)
            .or(language.find(STORY_CONTEXT, english))
        {
            // A name stands on its lane, and before a colon in the picture's label.
            for end in ['<', ':'] {
                shown = shown.replace(
                    &format!("{english}{end}"),
                    &format!("{}{end}", escape::markup(words)),
                );
            }
        }
    }
    format!("<div class=\"bars\">{shown}</div>\n")
}

fn text_of(events: &[Event]) -> String {
    let texts = events.iter().filter_map(|event| match event {
        Event::Text(text) => Some(text.as_ref()),
        _ => None,
    });
    texts.collect()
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
            "<div class=\"live\">\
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
    fn a_story_in_a_block_of_code_is_a_figure_if_its_fence_has_an_address() {
        let story = "title A <b>\nleader L\n";
        assert_eq!(
            html(&format!("`x`\n\n```replicascope #at=9 \"x\"\n{story}```")),
            "<p><b class=\"value v1\">x</b></p>\n<div class=\"live\"><a tabindex=\"0\">A &lt;b&gt;</a><template>\
             <replica-scope title=\"A &lt;b&gt;\" at=\"9\"><pre>title A &lt;b&gt;\nleader L\n</pre></replica-scope></template></div>\n"
        );
        assert!(html(&format!("```replicascope\n{story}```")).starts_with("<pre><code"));
    }

    #[test]
    fn the_comment_after_a_story_has_its_captions() {
        let html = html(
            "```replicascope #\ntitle T\n```\n\n<!--\ncaption 1 | One.\ncopies x\nprint 2 /a:b\ncaption 2 /a:b | Two.\n-->",
        );
        assert!(
            html.contains(" captions=\"1 | One.\n2 /a:b | Two.\" print=\"2 /a:b\""),
            "{html}"
        );
    }

    #[test]
    fn an_exercise_is_a_challenge_and_so_is_a_story_with_the_name_of_one() {
        let challenge = html("[Try](../../scenarios/exercise-crash.json)");
        assert!(challenge.contains("data-challenge=\"exercise-crash\""));
        let own = html("```replicascope #knobs= \"\" exercise-cart\n{\"title\": \"Try\"}\n```");
        assert!(own.contains("data-challenge=\"exercise-cart\"") && own.contains("title=\"Try\""));
    }

    #[test]
    fn a_link_to_the_manual_of_the_playground_is_the_playground() {
        assert!(html("[Play](../playground.md)").contains("<replica-scope story=\"playground\""));
    }
}
