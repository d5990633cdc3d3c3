//! `pictures/posters/`: the key moment of each story with a play button, for platforms that allow an image but no frame.
//!
//! An image can load no style sheet. So unlike the gallery's pictures, a poster has its styles in it. The page shows it, with
//! the story's title from `title-list.json`, while its program loads.

use std::fs;
use std::path::Path;

use serde_json::Value as Json;

use crate::site;

/// The playground has no key moment. Its poster shows a leader with two followers, and stands for any other run too.
const PLAYGROUND: &str = r#"<svg xmlns="http://www.w3.org/2000/svg" class="scene" viewBox="0 0 440 320"><path class="wire" d="M110 160L330 80M110 160L330 240"/><circle cx="110" cy="160" r="44" fill="var(--leader)"/><g fill="var(--follower)"><circle cx="330" cy="80" r="36"/><circle cx="330" cy="240" r="36"/></g></svg>"#;

/// A bar below the picture, so that the button hides nothing.
const BAR: &str = r#"<path d="M0 328h440v52H0z" fill="var(--ink)"/><path d="M184 342l20 12l-20 12z" fill="var(--bg)"/><text x="214" y="361" style="fill: var(--bg); font: 600 20px var(--font)">Play</text>"#;

/// Writes the posters into a site that has its gallery.
///
/// # Errors
/// If a file can't be read or written.
pub fn write(dist: &Path) -> Result<(), String> {
    let files = site::files_of(dist)?;
    let read = |name: &str| {
        fs::read_to_string(dist.join(name)).map_err(|error| format!("{name}: {error}"))
    };
    let mut styles = String::new();
    for sheet in ["tokens-", "stage-"] {
        let name = files.iter().find(|name| name.starts_with(sheet));
        styles += &read(name.ok_or_else(|| format!("the site has no style sheet {sheet}*.css"))?)?;
    }
    // An image can load no other file.
    let styles = super::styles::without_font(&styles);
    let mut pictures = vec![("playground.svg", PLAYGROUND.to_owned())];
    for path in files.iter().filter(|path| path.ends_with(".svg")) {
        if let Some(name) = path.strip_prefix("gallery/") {
            pictures.push((name, read(path)?));
        }
    }
    let folder = dist.join("pictures/posters");
    let failed = |error| format!("{}: {error}", folder.display());
    fs::create_dir_all(&folder).map_err(failed)?;
    let title = |name: &str| {
        let story: Json =
            serde_json::from_str(&read(&format!("scenarios/{name}.json")).ok()?).ok()?;
        Some(story["title"].clone())
    };
    let names = pictures
        .iter()
        .filter_map(|(file, _)| file.strip_suffix(".svg"));
    let mut titles = Json::from_iter(names.filter_map(|name| Some((name, title(name)?))));
    titles["playground"] = "Playground".into();
    fs::write(folder.join("title-list.json"), titles.to_string()).map_err(failed)?;
    for (name, picture) in pictures {
        let poster = format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" width="440" height="380" viewBox="0 0 440 380" data-theme="light" style="font-family: var(--font)"><style><![CDATA[{styles}]]></style><path d="M0 0h440v380H0z" fill="var(--bg)"/><svg y="4" width="440" height="320">{picture}</svg>{BAR}</svg>"#
        );
        fs::write(folder.join(name), poster).map_err(failed)?;
    }
    Ok(())
}
