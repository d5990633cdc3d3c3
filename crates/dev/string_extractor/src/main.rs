//! Prints `web/languages/en.json`: all texts that can be translated, from the code and from the shipped files.
//!
//! It runs in the project's root. Its argument is a file with the texts of the pages that `crates/dev/xtask` writes.

mod code;
mod data;
mod stories;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs};

use text::catalogue::{CatalogueEntry, CatalogueFile, ENGLISH_PLURAL, VERSION, key};

const NOTE: &str = "Copy this file to languages/TAG.json, and translate the right side of each line. Keep the {placeholders}. \
    A list has the plural forms, as “plural” counts them.";

fn main() -> ExitCode {
    match catalogue() {
        Ok(catalogue) => {
            print!("{}", catalogue.to_json());
            ExitCode::SUCCESS
        }
        Err(why) => {
            eprintln!("{why}");
            ExitCode::FAILURE
        }
    }
}

fn catalogue() -> Result<CatalogueFile, String> {
    let pages = env::args_os().nth(1).ok_or("run `cargo xtask languages`")?;
    let pages = serde_json::from_str(&read(Path::new(&pages))?);
    let pages: Vec<(String, String)> = pages.map_err(|why| why.to_string())?;
    let mut entries = code::texts()?;
    entries.extend(data::texts()?);
    entries.extend(stories::texts()?);
    entries.extend(pages.iter().map(|(context, text)| entry(context, text)));
    Ok(CatalogueFile {
        version: VERSION,
        note: NOTE.to_owned(),
        plural: ENGLISH_PLURAL.to_owned(),
        entries: each_once(entries)?,
    })
}

/// Texts that differ only in the names of their placeholders are one text. The first one gives the names.
fn each_once(entries: Vec<CatalogueEntry>) -> Result<Vec<CatalogueEntry>, String> {
    let mut once: Vec<CatalogueEntry> = Vec::new();
    let mut places = BTreeMap::new();
    for entry in entries {
        let found_by = (entry.context.clone(), key(&entry.context, &entry.english).0);
        let place = *places.entry(found_by).or_insert(once.len());
        match once.get(place) {
            None => once.push(entry),
            Some(first) if first.forms.len() != entry.forms.len() => {
                return Err(format!(
                    "“{}” has a count in one place, and none in another. Use trn! in both, or give one a context",
                    entry.english
                ));
            }
            Some(_) => {}
        }
    }
    Ok(once)
}

/// A text without a count.
fn entry(context: &str, english: &str) -> CatalogueEntry {
    CatalogueEntry {
        context: context.to_owned(),
        english: english.to_owned(),
        forms: vec![english.to_owned()],
    }
}

fn read(file: &Path) -> Result<String, String> {
    fs::read_to_string(file).map_err(|why| format!("{}: {why}", file.display()))
}

/// The files in a folder and below it, sorted, without hidden ones.
fn files_in(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let failed = |why| format!("{}: {why}", folder.display());
    let mut files = Vec::new();
    for found in fs::read_dir(folder).map_err(failed)? {
        let found = found.map_err(failed)?;
        if found.file_name().as_encoded_bytes().starts_with(b".") {
            continue;
        }
        let path = found.path();
        if path.is_dir() {
            files.extend(files_in(&path)?)
        } else {
            files.push(path)
        }
    }
    files.sort();
    Ok(files)
}
