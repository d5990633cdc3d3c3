//! `cargo xtask dist`: the site as a static host gets it, and the downloads that are made from it.

use std::process::ExitCode;

use super::parts::run;
use crate::project::Project;
use crate::{install, site, tools};

/// Builds the site into `dist/` or takes the one that is there, says what is in it, and packs the downloads.
///
/// # Errors
/// If it can't be built or packed.
pub fn dist(project: &Project, builds: bool) -> Result<ExitCode, String> {
    if builds {
        build(project)?;
    }
    print!("{}", site::table(&site::loaded(&project.dist())?));
    pack(project)?;
    println!("dist/ is the site: put it into any folder of any static host.");
    println!("dist-zip/ has the site as a zip, and the kit of the two files that a figure needs.");
    println!("dist-npm/ has <replica-scope> with the simulation as a package: npm install FILE");
    Ok(ExitCode::SUCCESS)
}

/// Builds the site into `dist/`.
///
/// # Errors
/// If it can't be built.
pub fn build(project: &Project) -> Result<(), String> {
    install::require(project, tools::FOR_THE_SITE)?;
    println!("building the site (five minutes or more, or seconds if no Rust code has changed)");
    let finished = site::build(project, |_| {});
    if finished.ok {
        Ok(())
    } else {
        Err(format!("the site could not be built\n{}", finished.output))
    }
}

/// Packs the downloads. They are not in the site, because a lock file refuses a package that has changed at its address.
///
/// # Errors
/// If there is no site, or a file can't be written.
pub fn pack(project: &Project) -> Result<(), String> {
    install::require(project, &[&tools::NODE, &tools::NPM])?;
    let mut node = project.command("node");
    node.arg("web/package/downloads.mjs").arg(project.root());
    run(node)
}
