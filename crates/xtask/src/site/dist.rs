//! `cargo xtask dist`: the site as a static host gets it, and the package for pages that are built with npm.

use std::fs;
use std::process::ExitCode;

use crate::project::Project;
use crate::{install, shell, site, tools};

/// The folder for the npm package. It is not in the site, because a lock file refuses a package that has changed at
/// its address.
const PACKAGE: &str = "dist-npm";

/// Builds the site into `dist/`, says what is in it, and packs the package.
///
/// # Errors
/// If it can't be built.
pub fn dist(project: &Project) -> Result<ExitCode, String> {
    build(project)?;
    print!("{}", site::table(&site::loaded(&project.dist())?));
    pack(project)?;
    println!("dist/ is the site: put it into any folder of any static host.");
    println!("{PACKAGE}/ has the element <replica-scope> as a package: npm install FILE");
    Ok(ExitCode::SUCCESS)
}

/// Builds the site into `dist/`.
///
/// # Errors
/// If it can't be built.
pub fn build(project: &Project) -> Result<(), String> {
    install::require(project, tools::FOR_THE_SITE)?;
    println!("building the site (a minute the first time, seconds later)");
    let finished = site::build(project, |_| {});
    if finished.ok {
        Ok(())
    } else {
        Err(format!("the site could not be built\n{}", finished.output))
    }
}

/// Packs what `package.json` names, as npm would publish it.
fn pack(project: &Project) -> Result<(), String> {
    let folder = project.root().join(PACKAGE);
    // A package of an earlier version would stay beside the new one.
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).map_err(|error| format!("{PACKAGE}: {error}"))?;
    let mut npm = project.command("npm");
    npm.args(["pack", "--pack-destination", PACKAGE]);
    let finished = shell::run(npm, |_| {});
    match finished.ok {
        true => Ok(()),
        false => Err(format!("npm could not pack it\n{}", finished.output)),
    }
}
