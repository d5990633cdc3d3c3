//! The frame around the text of a page: its head, the bar at the top and, in a chapter, the link to the next one.

#[path = "../../../../../web/src/components/panels/places.rs"]
pub mod places;
#[path = "../../../../../web/src/app/shipped_languages.rs"]
pub mod shipped_languages;

use text::{escape, msg};

use super::language::Language;
use super::page::ManualPage;
use places::Link;
use shipped_languages::{SOURCE_LANGUAGE, TRANSLATIONS, TRANSLATIONS_HEADING};

/// The context of the labels in `places`.
pub const OF_PLACES: &str = "page of the site";

/// The place of a page among the others.
pub enum Navigation {
    /// A page for looking something up.
    Reference,
    /// The gallery of stories.
    Gallery,
    /// The list of the chapters.
    Path,
    /// A chapter of the learning path.
    Chapter {
        /// Its name in addresses, such as `lag`.
        name: String,
        /// Its number, from 1 on.
        number: usize,
        /// How many there are.
        of: usize,
        /// The file and the title of the next chapter.
        next: Option<(String, String)>,
    },
}

/// The names of the page's own style sheets in the site.
pub struct Sheets<'a> {
    /// The colours.
    pub tokens: &'a str,
    /// The bar at the top, and its links.
    pub bar: [&'a str; 2],
    /// The shapes of the stage.
    pub stage: &'a str,
}

/// The language of a page.
pub struct Wording<'a> {
    /// Its tag and its catalogue.
    pub language: &'a Language,
    /// What the scripts find in the head: the page's other languages, and their own words.
    pub head: String,
}

/// Where a page is in each language. `web/js/manual/docs.js` goes there.
pub fn alternatives(name: &str, languages: &[Language]) -> String {
    let link = |it: &Language| {
        let (tag, file) = (&it.tag, it.page(name));
        format!("<link rel=\"alternate\" hreflang=\"{tag}\" href=\"{file}\">\n")
    };
    languages.iter().map(link).collect()
}

/// The whole page.
pub fn around(page: &ManualPage, sheets: &Sheets, place: &Navigation, wording: &Wording) -> String {
    let Wording { language, head } = wording;
    let (tag, title, mut body) = (
        &language.tag,
        escape::markup(&page.title),
        page.body.clone(),
    );
    let Sheets {
        tokens,
        bar: [bar, ways],
        stage,
    } = sheets;
    let with_cards = |script: &str| {
        format!(
            r#"<link rel="stylesheet" href="{stage}">
<link rel="stylesheet" href="gallery/gallery.css">
<script type="module" src="gallery/{script}"></script>
"#
        )
    };
    let top = top_bar(
        language,
        match place {
            Navigation::Reference => None,
            Navigation::Gallery => Some(places::STORIES),
            Navigation::Path | Navigation::Chapter { .. } => Some(places::LEARN),
        },
    );
    let mut class = "";
    let [mut before, mut after] = [String::new(), String::new()];
    if TRANSLATIONS.iter().any(|(tag, _)| *tag == language.tag) {
        before = format!(
            "<p class=\"translated-by\">{}</p>\n",
            language.markup("", TRANSLATIONS_HEADING, &[])
        );
    }
    let own = match place {
        Navigation::Reference => FIGURES.to_owned(),
        Navigation::Gallery => {
            class = " class=\"gallery\"";
            let needs = msg!("The stories need JavaScript. Allow it for this page, and reload.");
            after = format!(
                "<noscript><p>{}</p></noscript>\n",
                language.markup("", needs, &[])
            );
            with_cards("stories.js")
        }
        Navigation::Path => {
            class = " class=\"gallery lessons\"";
            with_cards("lessons.js") + "<script src=\"learn.js\" defer></script>\n"
        }
        Navigation::Chapter {
            name,
            number,
            of,
            next,
        } => {
            let (number, of) = (number.to_string(), of.to_string());
            let chapter = language.markup(
                "",
                msg!("Chapter {number} of {all}"),
                &[("number", &number), ("all", &of)],
            );
            before = format!("{before}<p class=\"where\">{chapter}</p>\n");
            if let Some(stories) = body.find(STORIES) {
                body.insert_str(stories, "<section class=\"not-in-package\">\n");
                body += "</section>\n";
            }
            after = way_on(language, name, next.as_ref());
            format!("{FIGURES}{LEARN}")
        }
    };
    format!(
        r#"<!DOCTYPE html>
<html lang="{tag}">
<head>
<meta charset="utf-8">
<title>{title} · Replicascope</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="favicon.svg">
<link rel="stylesheet" href="{tokens}">
<link rel="stylesheet" href="{bar}">
<link rel="stylesheet" href="{ways}">
<link rel="stylesheet" href="docs.css">
{head}<script src="docs.js"></script>
{own}</head>
<body>
{top}
<main{class}>
{before}{body}{after}</main>
</body>
</html>
"#
    )
}

/// The bar as `web/src/components/panels/topbar.rs` draws it, without what needs a run. `web/js/manual/docs.js` works its buttons.
fn top_bar(language: &Language, here: Option<Link>) -> String {
    let link = |class: &str, it: Link| {
        let (label, address) = (
            language.markup(OF_PLACES, it.label, &[]),
            language.page(it.address),
        );
        let page = if address.starts_with('#') { "./" } else { "" };
        let current = if here == Some(it) {
            r#" aria-current="page""#
        } else {
            ""
        };
        format!(r#"<a{class} href="{page}{address}"{current}>{label}</a>"#)
    };
    let tab = |place: Link| {
        if place == places::LEARN {
            link(r#" class="tab pinned""#, place)
        } else {
            link(r#" class="tab""#, place)
        }
    };
    let (pinned, tabs) = (tab(places::LEARN), places::PLACES.map(tab).concat());
    let others = places::OTHERS.map(|it| link("", it)).concat();
    let option = |(tag, name)| format!(r#"<option value="{tag}" lang="{tag}">{name}</option>"#);
    let (original, translated) = (option(SOURCE_LANGUAGE), TRANSLATIONS.map(option).concat());
    let words = |context, english| language.markup(context, english, &[]);
    let site = words("this web site", msg!(context: "this web site", "Site"));
    let share = words("button", msg!(context: "button", "Share"));
    let dark = words("colour theme", msg!(context: "colour theme", "Dark"));
    let [menu, list, translated_by] =
        [msg!("Menu"), msg!("Language"), TRANSLATIONS_HEADING].map(|it| words("", it));
    format!(
        r#"<header class="topbar"><a class="brand" href="./"><img src="favicon.svg" width="22" height="22" alt=""><span class="name">Replicascope</span></a>
<nav class="ways" aria-label="{site}">{pinned}<button type="button" class="more-ways" aria-label="{menu}" aria-expanded="false">⋯</button>
<div class="listed">{tabs}
<select class="language" aria-label="{list}" autocomplete="off">{original}<optgroup label="{translated_by}">{translated}</optgroup></select>
<button type="button" class="share-it">{share}</button>
<div class="other-ways">{others}<button type="button" class="theme">{dark}</button></div></div></nav></header>"#
    )
}

/// The script for live figures.
const FIGURES: &str = "<script src=\"replica-scope.js\" defer></script>\n";

/// The files that only the learning path needs.
const LEARN: &str =
    "<link rel=\"stylesheet\" href=\"learn.css\">\n<script src=\"learn.js\" defer></script>\n";

/// The heading of a chapter's last section. A SCORM package has neither these stories nor Practice.
pub const STORIES: &str = "<h2 id=\"three-stories\">";

/// The links at the end of a chapter.
fn way_on(language: &Language, name: &str, next: Option<&(String, String)>) -> String {
    let next = next.map_or_else(String::new, |(file, title)| {
        let words = language.markup("", msg!("Next chapter: {title}"), &[("title", title)]);
        format!(
            "<a class=\"next\" href=\"{}\">{words}</a>\n",
            language.page(file)
        )
    });
    let [chapters, practice, all] = [
        msg!("Chapters"),
        msg!("Practice for this chapter"),
        msg!("All chapters"),
    ]
    .map(|it| language.markup("", it, &[]));
    let list = language.page("learn.html");
    format!(
        "<nav class=\"on\" aria-label=\"{chapters}\">\n\
         <a class=\"practice not-in-package\" href=\"./#practice?chapter={name}\">{practice}</a>\n\
         {next}<a href=\"{list}\">{all}</a>\n</nav>\n"
    )
}
