//! The frame around the text of a page: its head, the link back and, in a chapter, the link to the next one.

use super::page::Page;

/// The place of a page among the others.
pub enum Place {
    /// A page for looking something up.
    Reference,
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

/// The whole page. `tokens` is the name of the style sheet with the site's colours.
pub fn around(page: &Page, tokens: &str, place: &Place) -> String {
    let Page { title, body, .. } = page;
    let (of_path, current, before, after) = match place {
        Place::Reference => ("", "", String::new(), String::new()),
        Place::Path => (
            LEARN,
            " aria-current=\"page\"",
            String::new(),
            String::new(),
        ),
        Place::Chapter { number, of, next } => {
            let before = format!("<p class=\"where\">Chapter {number} of {of}</p>\n");
            (LEARN, "", before, way_on(next.as_ref()))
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
<script src="replica-scope.js" defer></script>
{of_path}</head>
<body>
<header><a href="./"><img src="favicon.svg" width="22" height="22" alt="">Replicascope</a><a href="learn.html"{current}>Learn</a><a href="manual.html">Manual</a></header>
<main>
{before}{body}{after}</main>
</body>
</html>
"#
    )
}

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
