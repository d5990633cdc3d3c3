//! Joins the style sheets of `index.html` into one file. A browser draws nothing until it has them all, and from many
//! servers it loads only six files at a time.

use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::path::Path;

use crate::site;

/// How the sheets begin whose views no figure shows.
const PAGE_ONLY: [&str; 9] = [
    "designs-",
    "history-",
    "inspector-",
    "landscape-",
    "lecture-",
    "often-",
    "practice-",
    "settings-",
    "write-",
];

/// Each `<link>` of a page, and the file of the site that it names.
pub(super) fn links(page: &str) -> impl Iterator<Item = (&str, &str)> {
    page.match_indices("<link ").filter_map(|(start, _)| {
        let tag = page[start..].split_inclusive('>').next()?;
        let address = tag
            .split("href=")
            .nth(1)?
            .trim_start_matches(['"', '.', '/']);
        Some((tag, address.split(['"', ' ', '>']).next()?))
    })
}

/// A style sheet without its `@font-face` rule, for a file that can't load another one.
pub(super) fn without_font(sheet: &str) -> String {
    let around = sheet
        .split_once("@font-face")
        .and_then(|(before, rule)| Some([before, rule.split_once('}')?.1]));
    around.map_or_else(|| sheet.to_owned(), |around| around.concat())
}

/// Joins them, in their order. A single sheet stays only if another page names it. Returns the styles that figures need.
///
/// # Errors
/// If a file can't be read or written.
pub fn join(dist: &Path) -> Result<String, String> {
    let failed = |name: &str, error| format!("{name}: {error}");
    let read =
        |name: &str| fs::read_to_string(dist.join(name)).map_err(|error| failed(name, error));
    let write = |name: &str, text: &str| {
        fs::write(dist.join(name), text).map_err(|error| failed(name, error))
    };

    let page = read("index.html")?;
    let sheets = Vec::from_iter(
        links(&page).filter(|(tag, name)| name.ends_with(".css") && !tag.contains("media=")),
    );
    let ((_, first), others) = sheets
        .split_first()
        .ok_or("index.html has no style sheet")?;
    let styles: String = sheets
        .iter()
        .map(|(_, name)| read(name))
        .collect::<Result<_, _>>()?;
    let of_figures: String = sheets
        .iter()
        .filter(|(_, name)| !PAGE_ONLY.iter().any(|start| name.starts_with(start)))
        .map(|(_, name)| read(name))
        .collect::<Result<_, _>>()?;
    let mut hasher = DefaultHasher::new();
    hasher.write(styles.as_bytes());
    let joined = format!("page-{:016x}.css", hasher.finish());
    write(&joined, &styles)?;
    let with_one = others
        .iter()
        .fold(page.replace(first, &joined), |page, (tag, _)| {
            page.replace(tag, "")
        });
    write("index.html", &with_one)?;

    let files = site::files_of(dist)?;
    let pages = files.iter().filter(|name| name.ends_with(".html"));
    let pages: String = pages.map(|name| read(name)).collect::<Result<_, _>>()?;
    for (_, name) in sheets.iter().filter(|(_, name)| !pages.contains(name)) {
        fs::remove_file(dist.join(name)).map_err(|error| failed(name, error))?;
    }
    Ok(of_figures)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_gets_one_sheet_in_the_order_of_the_cascade_and_other_pages_keep_theirs() {
        let dist = std::env::temp_dir().join(format!("replicascope-styles-{}", std::process::id()));
        fs::create_dir_all(&dist).unwrap();
        for (name, content) in [
            (
                "index.html",
                "<link href=./z-1.css><link href=./often-2.css><link href=./print.css media=print>",
            ),
            ("learn.html", "<link href=\"z-1.css\">"),
            ("z-1.css", "z{}"),
            ("often-2.css", "a{}"),
        ] {
            fs::write(dist.join(name), content).unwrap();
        }
        assert_eq!(join(&dist).unwrap(), "z{}");
        let read = |name: &str| fs::read_to_string(dist.join(name)).ok();
        let page = read("index.html").unwrap();
        let named = Vec::from_iter(links(&page).map(|(_, name)| name));
        assert_eq!(named[1..], ["print.css"]);
        assert_eq!(read(named[0]).as_deref(), Some("z{}a{}"));
        assert_eq!(
            ["z-1.css", "often-2.css"].map(|name| read(name).is_some()),
            [true, false]
        );
        fs::remove_dir_all(&dist).unwrap();
    }
}
