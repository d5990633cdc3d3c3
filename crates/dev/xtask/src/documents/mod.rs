//! The texts of `docs/` that are also pages of the site: the manuals and the learning path.
//!
//! `docs/learn/README.md` lists the chapters of that path, which gives their order.
//!
//! The lessons and the gallery are written once more for each catalogue of the site, as in `learn-lag.es.html`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use text::language::TITLE_CONTEXT;

use crate::project::Project;
use crate::site;

mod frame;
mod language;
mod lesson;
mod page;
mod scripts;
#[cfg(test)]
mod translated;

use frame::{Navigation, Sheets, Wording};
use language::Language;
use lesson::terms::Glossary;
use page::ManualPage;

const GALLERY_TEXT: &str =
    "# Stories\n\n[Find a figure of your textbook](docs/reference/known-figures.md)";
/// The page of the gallery. The scripts in `web/js/gallery` fill it.
const GALLERY: &str = "stories.html";

/// A text of a catalogue: its context, and its English words.
pub type PageText = (String, String);

/// Writes the pages into a site, with the files that they need. Trunk calls this for each site that it builds, and says in
/// a variable where the site is.
///
/// # Errors
/// If Trunk has not called it, a file can't be read or written, or a link leads nowhere.
pub fn write(project: &Project) -> Result<ExitCode, String> {
    let dist = env::var_os("TRUNK_STAGING_DIR").ok_or("only Trunk calls this: see Trunk.toml")?;
    let dist = Path::new(&dist);
    let copy = |from: &Path, name: &str| {
        let to = dist.join(name);
        let copied = fs::create_dir_all(to.parent().unwrap_or(dist))
            .and_then(|()| fs::copy(from.join(name), &to));
        copied.map_err(|error| format!("{name}: {error}"))
    };
    let scripts = project.root().join("web/js");
    for name in site::files_of(&scripts.join("manual"))? {
        copy(&scripts.join("manual"), &name)?;
    }
    for name in site::files_of(&scripts.join("gallery"))? {
        copy(&scripts, &format!("gallery/{name}"))?;
    }
    add_to_scenarios(project.root(), dist)?;
    site::editor::write(project, dist)?;
    let files = site::files_of(dist)?;
    let sheet = |start: &str| {
        let is_it = |name: &&String| name.starts_with(start) && name.ends_with(".css");
        let found = files.iter().find(is_it).map(String::as_str);
        found.ok_or_else(|| format!("the site has no style sheet {start}*.css"))
    };
    let sheets = Sheets {
        tokens: sheet("tokens-")?,
        bar: [sheet("bar-")?, sheet("ways-")?],
        stage: sheet("stage-")?,
    };
    for page in read(project.root())?.values() {
        for file in &page.files {
            copy(&project.root().join("docs"), file)?;
        }
    }
    let languages = Language::all_in(&dist.join("languages"))?;
    for (name, text) in whole_pages(project.root(), &sheets, &languages)? {
        fs::write(dist.join(&name), text).map_err(|error| format!("{name}: {error}"))?;
    }
    Ok(ExitCode::SUCCESS)
}

/// The HTML of each page in each of its languages, by its name in the site.
fn whole_pages(
    root: &Path,
    sheets: &Sheets,
    languages: &[Language],
) -> Result<BTreeMap<String, String>, String> {
    let glossary = Glossary::read(root)?;
    let mut written = BTreeMap::new();
    for language in languages {
        let mut pages = read_in(language, root)?;
        pages.insert(
            GALLERY.to_owned(),
            ManualPage::read_in(language, GALLERY, GALLERY_TEXT)?,
        );
        for (name, page) in &pages {
            let mut head = String::new();
            if language::is_translated(name) {
                head = frame::alternatives(name, languages);
                if !language.is_english() {
                    head += &scripts::catalogue(
                        &scripts::of_page(root, language, name, &page.stories)?,
                        language,
                    )?;
                }
            } else if !language.is_english() {
                continue;
            }
            let definitions = glossary.definitions(&page.terms, language);
            head += &definitions.map_err(|why| format!("{name}: {why}"))?;
            let text = frame::around(
                page,
                sheets,
                &place_of(name, &pages),
                &Wording { language, head },
            );
            written.insert(language.page(name), text);
        }
    }
    Ok(written)
}

/// What a catalogue needs for these pages, in reading order and each text once: the blocks of the lessons, the titles
/// that their links give to stories, the words on the gallery's cards, and those of the scripts. `msg!` marks the rest.
///
/// # Errors
/// If a file can't be read, or a page can't be made.
pub fn texts(root: &Path) -> Result<Vec<PageText>, String> {
    let pages = read(root)?;
    let gallery = ManualPage::read_in(&Language::english(), GALLERY, GALLERY_TEXT)?;
    let mut in_order = vec![&pages["learn.html"]];
    in_order.extend(chapters(&pages).iter().map(|name| &pages[name]));
    in_order.push(&gallery);
    let mut texts = Vec::new();
    for page in in_order {
        let blocks = page.blocks.iter();
        texts.extend(blocks.map(|it| (lesson::blocks::LESSON.to_owned(), it.english.clone())));
        let captions = page.body.lines().filter_map(lesson::caption_in);
        texts
            .extend(captions.map(|(_, text)| (lesson::blocks::LESSON.to_owned(), text.to_owned())));
        let titles = page.body.split("set=/title:").skip(1);
        let titles = titles.filter_map(|rest| rest.split(['&', '"']).next());
        texts.extend(titles.map(|it| (TITLE_CONTEXT.to_owned(), it.replace("%20", " "))));
    }
    texts.extend(scripts::of_cards(root)?);
    texts.extend(scripts::of_all(root)?);
    let mut seen = BTreeSet::new();
    texts.retain(|text| seen.insert(text.clone()));
    Ok(texts)
}

/// Puts the puzzles and the known figures where the page looks for a name: `scenarios/NAME.json`. So a host's own story
/// replaces one of the same name. The page tells the text form by its content, so that keeps its lines.
fn add_to_scenarios(root: &Path, dist: &Path) -> Result<(), String> {
    for folder in ["puzzles", "figures"] {
        for name in site::files_of(&root.join(folder))? {
            let to = dist.join("scenarios").join(&name).with_extension("json");
            let copied = fs::copy(root.join(folder).join(&name), to);
            copied.map_err(|error| format!("{folder}/{name}: {error}"))?;
        }
    }
    Ok(())
}

/// The folders whose texts are pages of the site, each with the beginning of their names there.
const FOLDERS: [(&str, &str); 3] = [
    ("docs/", ""),
    ("docs/reference/", "reference-"),
    ("docs/learn/", "learn-"),
];

/// The name in the site for a text of the repository, if it is a page there.
fn name_in_site(path: &str) -> Option<String> {
    match path {
        "docs/README.md" => return Some("manual.html".to_owned()),
        "docs/learn/README.md" => return Some("learn.html".to_owned()),
        _ => {}
    }
    let name = path.strip_suffix(".md")?;
    FOLDERS.iter().find_map(|(folder, start)| {
        let name = name
            .strip_prefix(folder)
            .filter(|name| !name.contains('/'))?;
        Some(format!("{start}{name}.html"))
    })
}

/// Reads the pages in English.
fn read(root: &Path) -> Result<BTreeMap<String, ManualPage>, String> {
    read_in(&Language::english(), root)
}

/// Reads the pages, by their English names in the site, and checks the links between them. The manuals stay English.
fn read_in(language: &Language, root: &Path) -> Result<BTreeMap<String, ManualPage>, String> {
    let english = Language::english();
    let mut texts = Vec::new();
    for (folder, _) in FOLDERS {
        let files =
            fs::read_dir(root.join(folder)).map_err(|error| format!("{folder}: {error}"))?;
        let names = files.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
        texts.extend(names.map(|name| format!("{folder}{name}")));
    }

    let mut pages = BTreeMap::new();
    for path in texts {
        let Some(name) = name_in_site(&path) else {
            continue;
        };
        let text = fs::read_to_string(root.join(&path));
        let text = text.map_err(|error| format!("{path}: {error}"))?;
        let language = if language::is_translated(&name) {
            language
        } else {
            &english
        };
        let page =
            ManualPage::read_in(language, &path, &text).map_err(|why| format!("{path}: {why}"))?;
        if let Some(missing) = page
            .stories
            .iter()
            .find(|name| !root.join(lesson::file_of(name)).is_file())
        {
            return Err(format!("{path}: there is no story {missing}"));
        }
        pages.insert(name, page);
    }
    for (name, page) in &pages {
        let leads_nowhere = |(file, place): &&(String, String)| {
            let named = if file.is_empty() { name } else { file };
            let there = pages.get(named);
            let is_page = named.ends_with(".html");
            (is_page && there.is_none())
                || (!place.is_empty() && !there.is_some_and(|page| page.places.contains(place)))
        };
        if let Some((file, place)) = page.links.iter().find(leads_nowhere) {
            return Err(format!("{name}: there is no {file}#{place}"));
        }
    }
    Ok(pages)
}

/// The place of a page among the others. The chapters are in the order of their list.
fn place_of(name: &str, pages: &BTreeMap<String, ManualPage>) -> Navigation {
    let chapters = chapters(pages);
    if name == GALLERY {
        return Navigation::Gallery;
    }
    if name == "learn.html" {
        return Navigation::Path;
    }
    let Some(at) = chapters.iter().position(|chapter| chapter == name) else {
        return Navigation::Reference;
    };
    let next = chapters.get(at + 1);
    Navigation::Chapter {
        name: name["learn-".len()..name.len() - ".html".len()].to_owned(),
        number: at + 1,
        of: chapters.len(),
        next: next.map(|next| (next.clone(), pages[next].title.clone())),
    }
}

/// The names of the chapters, in their order. The links to their sections are the index of ideas.
fn chapters(pages: &BTreeMap<String, ManualPage>) -> Vec<String> {
    let links = pages.get("learn.html").map(|page| page.links.as_slice());
    let links = links.unwrap_or_default().iter();
    let chapters = links.filter(|(file, place)| file.starts_with("learn-") && place.is_empty());
    chapters.map(|(file, _)| file.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pages_can_be_made_and_their_links_lead_somewhere() {
        let project = Project::find();
        for (name, page) in read(project.root()).unwrap() {
            assert!(!page.title.is_empty(), "{name}");
            for file in &page.files {
                assert!(
                    project.root().join("docs").join(file).is_file(),
                    "{name}: {file}"
                );
            }
        }
    }

    #[test]
    fn the_manual_lists_each_of_its_pages() {
        let pages = read(Project::find().root()).unwrap();
        let listed: BTreeSet<_> = pages["manual.html"]
            .links
            .iter()
            .map(|(to, _)| to)
            .collect();
        let is_missing = |name: &&String| !name.starts_with("learn") && !listed.contains(name);
        let missing: Vec<_> = pages.keys().filter(is_missing).collect();
        assert_eq!(missing, ["manual.html"]);
    }

    #[test]
    fn each_chapter_is_listed_once_and_has_a_question_and_a_challenge() {
        let pages = read(Project::find().root()).unwrap();
        let chapters = chapters(&pages);
        let all = pages.keys().filter(|name| name.starts_with("learn-"));
        assert_eq!(chapters.iter().collect::<BTreeSet<_>>(), all.collect());
        for name in &chapters {
            let page = &pages[name];
            assert_eq!(
                chapters.iter().filter(|other| *other == name).count(),
                1,
                "{name}"
            );
            assert!(page.body.contains("class=\"question\""), "{name}");
            assert!(page.body.contains("data-challenge="), "{name}");
        }
    }

    #[test]
    fn each_chapter_has_a_picture_in_the_list() {
        let pages = read(Project::find().root()).unwrap();
        let pictures = pages["learn.html"].body.matches("data-picture=").count();
        assert_eq!(pictures, chapters(&pages).len());
    }

    /// Only its number says which chapter a line of the index is about.
    #[test]
    fn the_index_of_ideas_has_a_line_for_each_chapter_in_their_order() {
        let pages = read(Project::find().root()).unwrap();
        let (_, index) = pages["learn.html"].body.split_once("<details>").unwrap();
        let lines = Vec::from_iter(index.split("<li>").skip(1));
        let chapters = chapters(&pages);
        assert_eq!(lines.len(), chapters.len());
        for (line, chapter) in lines.iter().zip(chapters) {
            let own = line.matches(&format!("href=\"{chapter}#")).count();
            assert!(own > 0 && own == line.matches("href=").count(), "{line}");
        }
    }

    #[test]
    fn a_story_is_a_challenge_if_it_has_a_goal() {
        let root = Project::find().root().to_owned();
        for page in read(Project::find().root()).unwrap().values() {
            for name in &page.stories {
                let text = fs::read_to_string(root.join(lesson::file_of(name))).unwrap();
                let story: serde_json::Value = serde_json::from_str(&text).unwrap();
                assert_eq!(
                    lesson::is_challenge(name),
                    story.get("goal").is_some(),
                    "{name}"
                );
            }
        }
    }
}
