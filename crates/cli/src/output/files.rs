//! Every file that the command writes leaves through here.
//!
//! None is ever half written: each is made beside its place, and all are renamed at the end. A file that is replaced keeps
//! its mode and the links that lead to it. A read-only file is not replaced.

use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process;

use same_file::Handle;

use crate::shown;

/// How many symbolic links may lead to a file, as in Linux.
const LINKS_MAX: usize = 40;

/// Refuses an `--output` that can't take a file, or at which one would destroy an input.
pub fn check_output(path: &Path, inputs: &[impl AsRef<OsStr>]) -> Result<(), String> {
    let mut inputs = inputs.iter().map(AsRef::<OsStr>::as_ref);
    let why = match obstacle(path) {
        Some(why) => why,
        None if inputs.any(|input| is_same_file(input, path.as_os_str())) => "it is the input file",
        None => return Ok(()),
    };
    Err(format!("--output: {path:?} is not allowed: {why}"))
}

fn obstacle(path: &Path) -> Option<&'static str> {
    let folder = path.parent().filter(|folder| *folder != Path::new(""));
    if folder.is_some_and(|folder| !folder.is_dir()) {
        return Some("its folder does not exist");
    }
    let old = path.metadata().ok()?;
    if old.is_dir() {
        return Some("it exists and is not a file");
    }
    // To rename a draft, the system asks only for the right to change the folder.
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
    // Opening a pipe could wait for ever, and writing to one destroys nothing.
    path.is_file().then(|| Handle::from_path(path).ok())?
}

/// Writes all of these files, or none.
pub fn write(files: &[(PathBuf, Vec<u8>)]) -> Result<(), String> {
    let failed = |path: &Path, why: String| format!("{}: {why}", shown(path.as_os_str()));
    let (mut drafts, mut direct) = (Vec::new(), Vec::new());
    for (number, (path, content)) in files.iter().enumerate() {
        if let Some(why) = obstacle(path) {
            return Err(failed(path, why.to_owned()));
        }
        match Draft::new(path, number, content).map_err(|why| failed(path, why.to_string()))? {
            Some(draft) => drafts.push((path, draft)),
            None => direct.push((path, content)),
        }
    }
    for (path, content) in direct {
        write_into(path, content).map_err(|why| failed(path, why.to_string()))?;
    }
    for (path, draft) in drafts {
        fs::rename(&draft.path, &draft.target).map_err(|why| failed(path, why.to_string()))?;
    }
    Ok(())
}

/// Writes to what can't be replaced.
fn write_into(path: &Path, content: &[u8]) -> io::Result<()> {
    match own_stream(path) {
        Some(mut stream) => stream.as_file_mut().write_all(content),
        None => fs::write(path, content),
    }
}

/// The standard output or error, if it is a file and a link such as `/dev/stdout` leads to it. More is printed there later.
fn own_stream(path: &Path) -> Option<Handle> {
    let file = handle(path).filter(|_| path.is_symlink())?;
    let streams = [Handle::stdout(), Handle::stderr()];
    streams.into_iter().flatten().find(|it| *it == file)
}

/// A file beside its place. It is removed unless it was renamed.
struct Draft {
    path: PathBuf,
    target: PathBuf,
}

impl Draft {
    /// `None` for what can't be replaced: a device, a pipe, or a file in a folder that takes no new files.
    fn new(place: &Path, number: usize, content: &[u8]) -> io::Result<Option<Draft>> {
        let (old, target) = (place.metadata().ok(), behind_links(place)?);
        if old.is_some() && (!target.is_file() || own_stream(place).is_some()) {
            return Ok(None);
        }
        let path = target.with_file_name(format!(".replicascope-{}-{number}", process::id()));
        let mut file = match File::create_new(&path) {
            Err(why) if old.is_some() && why.kind() == ErrorKind::PermissionDenied => {
                return Ok(None);
            }
            made => made?,
        };
        let draft = Draft { path, target };
        if let Some(old) = old {
            take_rights(&file, &old)?;
        }
        file.write_all(content)?;
        // Some disks say only now that they are full.
        file.sync_all()?;
        Ok(Some(draft))
    }
}

impl Drop for Draft {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}

/// Where symbolic links lead, even if no file is there yet.
fn behind_links(path: &Path) -> io::Result<PathBuf> {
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

fn take_rights(file: &File, old: &Metadata) -> io::Result<()> {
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
