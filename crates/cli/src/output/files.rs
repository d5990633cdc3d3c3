//! All file writes of the command.
//!
//! No file is ever half written: each is written to a temporary file beside its target, and all are renamed at the end. A file
//! that is replaced keeps its mode and the links that lead to it. A read-only file is not replaced.

use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process;

use same_file::Handle;

use crate::display_name;

/// How many symbolic links may lead to a file, as in Linux.
const LINKS_MAX: usize = 40;

/// Fails if `--output` can't be written, or would overwrite an input.
pub fn check_output(path: &Path, inputs: &[impl AsRef<OsStr>]) -> Result<(), String> {
    let mut inputs = inputs.iter().map(AsRef::<OsStr>::as_ref);
    let why = match why_unwritable(path) {
        Some(why) => why,
        None if inputs.any(|input| is_same_file(input, path.as_os_str())) => "it is the input file",
        None => return Ok(()),
    };
    Err(format!("--output: {path:?} is not allowed: {why}"))
}

/// Why no file can be written at this path, if there is a reason.
fn why_unwritable(path: &Path) -> Option<&'static str> {
    let folder = path.parent().filter(|folder| *folder != Path::new(""));
    if folder.is_some_and(|folder| !folder.is_dir()) {
        return Some("its folder does not exist");
    }
    let old = path.metadata().ok()?;
    if old.is_dir() {
        return Some("it exists and is not a file");
    }
    // A rename needs only the right to change the folder, so the file's own permissions are checked here.
    let is_denied = || {
        let opened = File::options().write(true).open(path);
        opened.is_err_and(|error| error.kind() == ErrorKind::PermissionDenied)
    };
    (old.is_file() && (old.permissions().readonly() || is_denied()))
        .then_some("it is read-only. Make it writable, or choose another name")
}

/// Whether the input is this file, by whatever path or link.
pub fn is_same_file(input: &OsStr, target: &OsStr) -> bool {
    let input = if input == "-" {
        Handle::stdin().ok()
    } else {
        handle(Path::new(input))
    };
    input.is_some() && input == handle(Path::new(target))
}

fn handle(path: &Path) -> Option<Handle> {
    // Only regular files are compared. Opening a pipe could wait for ever, and writing to one destroys nothing.
    if !path.is_file() {
        return None;
    }
    Handle::from_path(path).ok()
}

/// Writes all of these files, or none.
pub fn write(files: &[(PathBuf, Vec<u8>)]) -> Result<(), String> {
    let failed = |path: &Path, why: String| format!("{}: {why}", display_name(path.as_os_str()));
    let (mut temps, mut in_place) = (Vec::new(), Vec::new());
    for (index, (path, content)) in files.iter().enumerate() {
        if let Some(why) = why_unwritable(path) {
            return Err(failed(path, why.to_owned()));
        }
        match TempFile::new(path, index, content).map_err(|why| failed(path, why.to_string()))? {
            Some(temp) => temps.push((path, temp)),
            None => in_place.push((path, content)),
        }
    }
    for (path, content) in in_place {
        write_in_place(path, content).map_err(|why| failed(path, why.to_string()))?;
    }
    for (path, temp) in temps {
        fs::rename(&temp.path, &temp.target).map_err(|why| failed(path, why.to_string()))?;
    }
    Ok(())
}

/// Writes in place, to what can't be replaced.
fn write_in_place(path: &Path, content: &[u8]) -> io::Result<()> {
    match standard_stream(path) {
        Some(mut stream) => stream.as_file_mut().write_all(content),
        None => fs::write(path, content),
    }
}

/// Standard output or error, if that is redirected to a file and `path` is a link to it, such as `/dev/stdout`. That file must not
/// be replaced, because more is printed to it later.
fn standard_stream(path: &Path) -> Option<Handle> {
    if !path.is_symlink() {
        return None;
    }
    let file = handle(path)?;
    let streams = [Handle::stdout(), Handle::stderr()];
    streams.into_iter().flatten().find(|stream| *stream == file)
}

/// A temporary file beside its target. Dropping it removes it, unless it was renamed.
struct TempFile {
    path: PathBuf,
    target: PathBuf,
}

impl TempFile {
    /// `None` for what can't be replaced: a device, a pipe, or a file in a folder that takes no new files.
    fn new(output: &Path, index: usize, content: &[u8]) -> io::Result<Option<TempFile>> {
        let (old, target) = (output.metadata().ok(), resolve_links(output)?);
        if old.is_some() && (!target.is_file() || standard_stream(output).is_some()) {
            return Ok(None);
        }
        let path = target.with_file_name(format!(".replicascope-{}-{index}", process::id()));
        let mut file = match File::create_new(&path) {
            Err(why) if old.is_some() && why.kind() == ErrorKind::PermissionDenied => {
                return Ok(None);
            }
            made => made?,
        };
        let temp = TempFile { path, target };
        if let Some(old) = old {
            copy_permissions(&file, &old)?;
        }
        file.write_all(content)?;
        // Some disks say only now that they are full.
        file.sync_all()?;
        Ok(Some(temp))
    }
}

impl Drop for TempFile {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}

/// Follows symbolic links, even if no file is at their end yet.
fn resolve_links(path: &Path) -> io::Result<PathBuf> {
    let mut path = path.to_owned();
    for _ in 0..=LINKS_MAX {
        match path.read_link() {
            Ok(next) => path = path.with_file_name("").join(next),
            Err(_) => return Ok(path),
        }
    }
    Err(io::Error::other(format!(
        "its symbolic links form a loop, or there are more than {LINKS_MAX}"
    )))
}

/// Gives a new file the owner, group and mode of the one that it replaces.
fn copy_permissions(file: &File, old: &Metadata) -> io::Result<()> {
    #[cfg(unix)]
    {
        use std::os::unix::fs::{MetadataExt, fchown};
        // Only root may give a file away, and only a member may give it to a group.
        let _ = fchown(file, Some(old.uid()), None);
        let _ = fchown(file, None, Some(old.gid()));
    }
    // Some file systems have one mode for all files, and refuse to set it.
    if file.metadata()?.permissions() == old.permissions() {
        Ok(())
    } else {
        file.set_permissions(old.permissions())
    }
}
