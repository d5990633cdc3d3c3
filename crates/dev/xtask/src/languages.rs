//! `cargo xtask languages`: extracts the English catalogue, and lists what is out of date in the others.

use std::fs;
use std::process::{Command, ExitCode};

use crate::project::Project;
use crate::{documents, site};

const FOLDER: &str = "web/languages";
const ENGLISH: &str = "en.json";

/// Writes the English catalogue, and prints the missing and the unused texts of each other one.
///
/// # Errors
/// If the texts can't be extracted, or a catalogue is refused.
pub fn update(project: &Project) -> Result<ExitCode, String> {
    let folder = project.root().join(FOLDER);
    // With other arguments than the tests have, Cargo would build the core again.
    let build = || {
        output(
            project
                .command("cargo")
                .args(["build", "--bins", "--tests"]),
        )
    };
    build()?;
    let written = fs::write(folder.join(ENGLISH), extracted(project)?);
    written.map_err(|why| format!("{FOLDER}/{ENGLISH}: {why}"))?;
    // The command contains that file.
    build()?;
    for name in site::files_of(&folder)?.iter().filter(|it| *it != ENGLISH) {
        let mut list = Command::new(project.built("debug", "replicascope"));
        list.current_dir(project.root());
        let file = format!("{FOLDER}/{name}");
        print!("{}", output(list.args(["catalogue", &file]))?);
    }
    Ok(ExitCode::SUCCESS)
}

/// Checks that the English catalogue has exactly today's texts. The other catalogues may be behind.
///
/// # Errors
/// If it has not, with the first line that differs.
pub fn check(project: &Project) -> Result<String, String> {
    let kept = fs::read_to_string(project.root().join(FOLDER).join(ENGLISH));
    let kept = kept.map_err(|why| format!("{FOLDER}/{ENGLISH}: {why}"))?;
    let now = extracted(project)?;
    let mut lines = now.lines().zip(kept.lines());
    match lines.find(|(now, kept)| now != kept) {
        None => Ok(String::new()),
        Some((now, _)) => Err(format!(
            "{FOLDER}/{ENGLISH} is out of date, from this line on:\n{now}\nput right by: cargo xtask languages"
        )),
    }
}

/// The English catalogue as it has to be. The program `string_extractor` must have been built.
fn extracted(project: &Project) -> Result<String, String> {
    let pages = project.target().join("texts-of-pages.json");
    let texts = serde_json::json!(documents::texts(project.root())?);
    fs::write(&pages, texts.to_string()).map_err(|why| format!("{}: {why}", pages.display()))?;
    let mut extract = Command::new(project.built("debug", "string_extractor"));
    output(extract.current_dir(project.root()).arg(pages))
}

/// What a program prints, or else its complaint.
fn output(command: &mut Command) -> Result<String, String> {
    let output = command.output();
    let output = output.map_err(|why| format!("{}: {why}", command.get_program().display()))?;
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    if output.status.success() {
        Ok(text(&output.stdout))
    } else {
        Err(text(&output.stderr))
    }
}
