//! Lists test data, without what file managers and editors leave beside it.

use std::fs;
use std::path::{Path, PathBuf};

const EXTENSIONS: [&str; 6] = ["json", "jsonl", "replicascope", "rs", "svg", "txt"];

/// The data and source files in a folder and below it, sorted. It skips hidden files and other extensions.
///
/// # Panics
/// If the folder can't be read.
pub fn files(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let folder = folder.as_ref();
    let entries = fs::read_dir(folder).unwrap_or_else(|why| panic!("{}: {why}", folder.display()));
    let mut all = Vec::new();
    for entry in entries.map(|entry| entry.expect("an entry of a readable folder")) {
        let path = entry.path();
        if entry.file_name().as_encoded_bytes().starts_with(b".") {
            continue;
        }
        if path.is_dir() {
            all.extend(files(path));
        } else if EXTENSIONS
            .iter()
            .any(|it| path.extension() == Some(it.as_ref()))
        {
            all.push(path);
        }
    }
    all.sort();
    all
}

#[cfg(test)]
mod tests {
    use std::{env, process};

    use super::*;

    #[test]
    fn stray_files_are_left_out() {
        let folder = env::temp_dir().join(format!("replicascope-files-{}", process::id()));
        fs::create_dir_all(folder.join("sub")).unwrap();
        let kept = ["a.json", "sub/b.txt"];
        let stray = [".DS_Store", "._a.json", "a.json~", "sub/Thumbs.db"];
        for name in kept.iter().chain(&stray) {
            fs::write(folder.join(name), "").unwrap();
        }
        assert_eq!(files(&folder), kept.map(|name| folder.join(name)));
        fs::remove_dir_all(folder).unwrap();
    }
}
