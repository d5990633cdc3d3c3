//! The frame around the text of a page: its head, the link back and, in a chapter, the link to the next one.

use super::page::ManualPage;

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
    /// The shapes of the stage.
    pub stage: &'a str,
}

/// The whole page.
pub fn around(page: &ManualPage, sheets: &Sheets, place: &Navigation) -> String {
    let ManualPage { title, body, .. } = page;
    let Sheets { tokens, stage } = sheets;
    let with_cards = |script: &str| {
        format!(
            r#"<link rel="stylesheet" href="{stage}">
<link rel="stylesheet" href="gallery/gallery.css">
<script type="module" src="gallery/{script}"></script>
"#
        )
    };
    let [mut in_gallery, mut in_path, mut class] = [""; 3];
    let [mut before, mut after] = [String::new(), String::new()];
    let own = match place {
        Navigation::Reference => FIGURES.to_owned(),
        Navigation::Gallery => {
            (in_gallery, class) = (CURRENT, " class=\"gallery\"");
            after += "<noscript><p>The stories need JavaScript. Allow it for this page, and reload.</p></noscript>\n";
            with_cards("stories.js")
        }
        Navigation::Path => {
            (in_path, class) = (CURRENT, " class=\"gallery lessons\"");
            with_cards("lessons.js") + "<script src=\"learn.js\" defer></script>\n"
        }
        Navigation::Chapter { number, of, next } => {
            before = format!("<p class=\"where\">Chapter {number} of {of}</p>\n");
            after = way_on(next.as_ref());
            format!("{FIGURES}{LEARN}")
        }
    };
    format!(
        r#"<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>{title} · Replicascope</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="favicon.svg">
<link rel="stylesheet" href="{tokens}">
<link rel="stylesheet" href="docs.css">
<script src="docs.js"></script>
{own}</head>
<body>
<header><a href="./"><img src="favicon.svg" width="22" height="22" alt="">Replicascope</a><a href="stories.html"{in_gallery}>Stories</a><a href="learn.html"{in_path}>Learn</a><a href="manual.html">Manual</a></header>
<main{class}>
{before}{body}{after}</main>
</body>
</html>
"#
    )
}

const CURRENT: &str = " aria-current=\"page\"";

/// The script for live figures.
const FIGURES: &str = "<script src=\"replica-scope.js\" defer></script>\n";

/// The files that only the learning path needs.
const LEARN: &str =
    "<link rel=\"stylesheet\" href=\"learn.css\">\n<script src=\"learn.js\" defer></script>\n";

/// The links at the end of a chapter.
fn way_on(next: Option<&(String, String)>) -> String {
    let next = next.map_or_else(String::new, |(file, title)| {
        format!("<a class=\"next\" href=\"{file}\">Next chapter: {title}</a>\n")
    });
    format!(
        "<nav class=\"on\" aria-label=\"Chapters\">\n{next}<a href=\"learn.html\">All chapters</a>\n</nav>\n"
    )
}
