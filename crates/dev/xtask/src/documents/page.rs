//! A text of the repository as HTML.
//!
//! An example of a figure is live on the page: the figure is below its code. `web/js/manual/docs.js` writes the site's own
//! address into the code, and adds a button that copies it.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use pulldown_cmark::{CodeBlockKind, CowStr, Event, Options, Parser, Tag, TagEnd, html};

use super::language::Language;
use super::lesson::blocks::{self, Block};
use super::{GALLERY, lesson, name_in_site};

/// The address that the examples use for the site. `web/js/manual/docs.js` knows it, too.
const SITE: &str = "https://example.org/replicascope/";

/// A text of `docs/` as a page.
pub struct ManualPage {
    /// The folder of the text in the repository, with a slash at its end.
    folder: String,
    /// Its first heading.
    pub title: String,
    /// The text, as HTML.
    pub body: String,
    /// The places within the page to which a link can lead.
    pub places: BTreeSet<String>,
    /// Where its links lead: a file of the site, or an empty name for this page, and a place in it.
    pub links: Vec<(String, String)>,
    /// The files of `docs/` that it links to or shows.
    pub files: BTreeSet<String>,
    /// The stories that the page runs or shows.
    pub stories: BTreeSet<String>,
    /// The terms of the glossary that it explains.
    pub terms: BTreeSet<String>,
    /// What a translator gets of it.
    pub blocks: Vec<Block>,
}

impl ManualPage {
    /// Reads a text in English.
    #[cfg(test)]
    pub fn read(path: &str, markdown: &str) -> Result<Self, String> {
        Self::read_in(&Language::english(), path, markdown)
    }

    /// Reads a text, and translates it. `path` says where it is in the repository.
    ///
    /// # Errors
    /// If the site has no page for a link, a question is not complete, or a translation can't be used.
    pub fn read_in(language: &Language, path: &str, markdown: &str) -> Result<Self, String> {
        let folder = path.rfind('/').map_or("", |end| &path[..=end]);
        let mut page = Self {
            folder: folder.to_owned(),
            title: String::new(),
            body: String::new(),
            places: BTreeSet::new(),
            links: Vec::new(),
            files: BTreeSet::new(),
            stories: BTreeSet::new(),
            terms: BTreeSet::new(),
            blocks: Vec::new(),
        };
        let options =
            Options::ENABLE_TABLES | Options::ENABLE_TASKLISTS | Options::ENABLE_WIKILINKS;
        let (mut events, places): (Vec<_>, Vec<_>) = Parser::new_ext(markdown, options)
            .into_offset_iter()
            .unzip();
        page.name_headings(&mut events);
        page.blocks = blocks::find(markdown, &events, &places);
        if !language.is_english() {
            blocks::translate(&mut events, &page.blocks, language)?;
            page.title = language.tr_in(blocks::LESSON, &page.title).to_owned();
        }
        let events = lesson::enliven(events, &mut page.stories, &mut page.terms, language)?;
        let mut code = None::<String>;
        let mut written = Vec::new();
        for event in events {
            match event {
                Event::Start(Tag::Link {
                    link_type,
                    dest_url,
                    title,
                    id,
                }) => written.push(Event::Start(Tag::Link {
                    link_type,
                    dest_url: page.link(&dest_url, language)?.into(),
                    title,
                    id,
                })),
                Event::Start(Tag::Image {
                    link_type,
                    dest_url,
                    title,
                    id,
                }) => written.push(Event::Start(Tag::Image {
                    link_type,
                    dest_url: page.link(&dest_url, language)?.into(),
                    title,
                    id,
                })),
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                    // The recipes of the reference are files of other projects.
                    let is_example = *language == *"html" && folder != "docs/reference/";
                    code = is_example.then(String::new);
                    written.push(Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(
                        language,
                    ))));
                }
                Event::End(TagEnd::CodeBlock) => {
                    written.push(event);
                    let figure = code.take().and_then(|code| alive(&code));
                    written.extend(figure.map(|figure| Event::Html(figure.into())));
                }
                Event::Text(text) => {
                    if let Some(code) = &mut code {
                        code.push_str(&text);
                    }
                    written.push(Event::Text(text));
                }
                Event::InlineHtml(html) => written.push(Event::InlineHtml(page.picture(html))),
                event => written.push(event),
            }
        }
        html::push_html(&mut page.body, written.into_iter());
        Ok(page)
    }

    /// Gives each heading the same name as GitHub does, so that links find it. The first heading is the page's title.
    fn name_headings(&mut self, events: &mut [Event]) {
        let mut seen = BTreeMap::<String, usize>::new();
        let mut start = None;
        let mut text = String::new();
        for place in 0..events.len() {
            match &events[place] {
                Event::Start(Tag::Heading { .. }) => {
                    start = Some(place);
                    text.clear();
                }
                Event::Text(part) | Event::Code(part) if start.is_some() => text.push_str(part),
                Event::End(TagEnd::Heading(_)) => {
                    let mut name = name_of(&text);
                    let before = seen.entry(name.clone()).or_default();
                    if *before > 0 {
                        name = format!("{name}-{before}");
                    }
                    *before += 1;
                    if self.title.is_empty() {
                        self.title.clone_from(&text);
                    }
                    self.places.insert(name.clone());
                    if let Some(start) = start.take()
                        && let Event::Start(Tag::Heading { id, .. }) = &mut events[start]
                    {
                        *id = Some(CowStr::from(name));
                    }
                }
                _ => {}
            }
        }
    }

    /// Turns `<!-- picture: NAME -->` into the place for the key moment of that story. `web/js/gallery/pictures.js` fills it.
    fn picture<'a>(&mut self, html: CowStr<'a>) -> CowStr<'a> {
        let story = html.strip_prefix("<!-- picture: ");
        let Some(story) = story.and_then(|rest| rest.strip_suffix(" -->")) else {
            return html;
        };
        self.stories.insert(story.to_owned());
        format!("<span class=\"key-moment\" data-picture=\"{story}\"></span>").into()
    }

    /// Where a link of the text leads in the site.
    fn link(&mut self, to: &str, language: &Language) -> Result<String, String> {
        if to.starts_with("https://") {
            return Ok(to.to_owned());
        }
        let (file, place) = to.split_once('#').unwrap_or((to, ""));
        let path = from(&self.folder, file);
        if let Some(story) = lesson::story_in(&path) {
            return Ok(format!("./#{story}"));
        }
        if let Some(file) = path.strip_prefix("histories/") {
            return Ok(format!("./#history={}", file.trim_end_matches(".txt")));
        }
        if let Some((name, _)) = path
            .strip_prefix("figures/")
            .and_then(|it| it.split_once('.'))
        {
            return Ok(format!("./#{name}"));
        }
        let file = match name_in_site(&path) {
            _ if file.is_empty() => String::new(),
            Some(name) => name,
            None if path == "scenarios" => return Ok(language.page(GALLERY)),
            None => {
                let beside = path
                    .strip_prefix("docs/")
                    .filter(|name| !name.ends_with(".md"));
                let name =
                    beside.ok_or_else(|| format!("the site has no page for the link to {to}"))?;
                self.files.insert(name.to_owned());
                name.to_owned()
            }
        };
        let mark = if place.is_empty() { "" } else { "#" };
        let link = format!("{}{mark}{place}", language.page(&file));
        self.links.push((file, place.to_owned()));
        Ok(link)
    }
}

/// Where a link of a text in `folder` leads in the repository.
fn from(folder: &str, link: &str) -> String {
    let mut path: Vec<&str> = folder.split_terminator('/').collect();
    for part in link.split('/') {
        match part {
            "." => {}
            ".." => drop(path.pop()),
            part => path.push(part),
        }
    }
    path.join("/")
}

/// The name of a heading in an address: `protocol.ack` becomes `protocolack`.
fn name_of(heading: &str) -> String {
    let kept = |letter: &char| letter.is_alphanumeric() || [' ', '-', '_'].contains(letter);
    let letters = heading.trim().chars().filter(kept);
    let letters = letters.flat_map(char::to_lowercase);
    letters
        .map(|letter| if letter == ' ' { '-' } else { letter })
        .collect()
}

/// The live figure for an example: its code, but with this site's address. The page's policy allows no styles in it,
/// and one script is enough for all figures.
fn alive(code: &str) -> Option<String> {
    let is_figure =
        code.contains(&format!("<iframe src=\"{SITE}")) || code.contains("<replica-scope ");
    let figure = without(code, "<script", "</script>");
    let figure = without(&figure, "<a ", "</a>");
    let figure = without(&figure, " style=\"", "\"").replace(SITE, "./");
    is_figure.then(|| format!("<div class=\"live\">{}</div>\n", figure.trim()))
}

/// A text without `start`, `end` and everything between them.
fn without(text: &str, start: &str, end: &str) -> String {
    let mut parts = text.split(start);
    let first = parts.next();
    let others = parts.map(|part| part.split_once(end).map_or("", |(_, rest)| rest));
    iter::chain(first, others).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLACE: &str = "docs/embedding.md";

    #[test]
    fn a_link_that_the_site_can_not_follow_is_refused() {
        assert!(ManualPage::read(PLACE, "[core](../ARCHITECTURE.md)").is_err());
        let page =
            ManualPage::read(PLACE, "[a](scenarios.md#reads) [b](#here) [c](pages.yml)").unwrap();
        assert!(page.body.contains("href=\"scenarios.html#reads\""));
        assert!(page.body.contains("href=\"#here\""));
        assert_eq!(page.files, BTreeSet::from(["pages.yml".to_owned()]));
    }

    #[test]
    fn a_heading_is_found_by_the_name_that_github_gives_it() {
        let page = ManualPage::read(
            PLACE,
            "# `clients[n].does`\n\n## The right height\n\n## The right height",
        )
        .unwrap();
        assert_eq!(page.title, "clients[n].does");
        let names = ["clientsndoes", "the-right-height", "the-right-height-1"];
        assert_eq!(page.places, names.map(str::to_owned).into());
    }

    #[test]
    fn below_the_code_of_a_figure_stands_the_figure() {
        let code = format!(
            "<script src=\"{SITE}replica-scope.js\"></script>\n<replica-scope story=\"a\"></replica-scope>\n"
        );
        let element = "<div class=\"live\"><replica-scope story=\"a\"></replica-scope></div>\n";
        assert_eq!(alive(&code).unwrap(), element);
        let code = format!("<iframe src=\"{SITE}#a\" style=\"border: 0\"></iframe>");
        let frame = "<div class=\"live\"><iframe src=\"./#a\"></iframe></div>\n";
        assert_eq!(alive(&code).unwrap(), frame);
        let page = ManualPage::read(PLACE, &format!("```html\n{code}\n```\n\nAnd so on.")).unwrap();
        assert!(page.body.contains(&format!("</code></pre>\n{frame}<p>And")));
        assert_eq!(alive("<p>No figure</p>"), None);
    }
}
