//! Writes files so that none is ever half written: each is made beside its place, and all are renamed at the end.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process;

use crate::explore::is_same_file;
use crate::shown;

/// `a.png` as `a-01.png`.
pub fn numbered(path: &Path, number: usize) -> PathBuf {
    let mut name = path.file_stem().unwrap_or_default().to_owned();
    name.push(format!("-{number:02}."));
    name.push(path.extension().unwrap_or_default());
    path.with_file_name(name)
}

/// Refuses a place that can't take a picture, or at which one would destroy the input.
pub fn check(path: &Path, input: &OsStr) -> Result<(), String> {
    let folder = path.parent().filter(|folder| *folder != Path::new(""));
    let why = if folder.is_some_and(|folder| !folder.is_dir()) {
        "its folder does not exist"
    } else if path.exists() && !path.is_file() {
        "something is there that is not a file"
    } else if is_same_file(input, path.as_os_str()) {
        "it is the file that is read"
    } else {
        return Ok(());
    };
    Err(format!("--output: {path:?} is not allowed: {why}"))
}

pub fn write(files: &[(PathBuf, Vec<u8>)], input: &OsStr) -> Result<(), String> {
    files.iter().try_for_each(|(path, _)| check(path, input))?;
    let failed = |path: &Path, error: io::Error| format!("{}: {error}", shown(path.as_os_str()));
    let drafts = files.iter().enumerate().map(|(number, (path, content))| {
        Draft::new(path, number, content).map_err(|error| failed(path, error))
    });
    for draft in drafts.collect::<Result<Vec<Draft>, String>>()? {
        fs::rename(&draft.path, &draft.target).map_err(|error| failed(&draft.target, error))?;
    }
    Ok(())
}

/// A file beside its place. It is removed unless it was renamed.
struct Draft {
    path: PathBuf,
    target: PathBuf,
}

impl Draft {
    fn new(target: &Path, number: usize, content: &[u8]) -> io::Result<Draft> {
        // A link stays, and the file that it leads to is replaced.
        let target = target.canonicalize().unwrap_or_else(|_| target.to_owned());
        let path = target.with_file_name(format!(".replicascope-{}-{number}", process::id()));
        let mut file = File::create_new(&path)?;
        let draft = Draft { path, target };
        file.write_all(content)?;
        Ok(draft)
    }
}

impl Drop for Draft {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}
