//! `cargo xtask serve`: from a fresh machine to the page.

use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, ExitCode};
use std::thread;

use super::stand_ins::StandIns;
use crate::project::Project;
use crate::{install, site, tools};

/// The port if no other one is given.
pub const PORT: u16 = 8080;

/// Where Trunk puts the site, in Cargo's folder. Trunk empties it for each build, so no profile may have this name. It is
/// not `dist/`, because a running server must not change a site that somebody is testing or publishing.
const FOLDER: &str = "site";

/// Installs what is missing, builds the page and serves it until it is stopped. With `is_fast`, the page is optimised:
/// it runs faster, and takes longer to build.
///
/// # Errors
/// If something is missing and can't be installed, the port is taken, or the page can't be
/// built.
pub fn serve(project: &Project, port: u16, is_fast: bool) -> Result<ExitCode, String> {
    let port = free(port)?;
    // The compiler needs the first. Only a person can install the second, and should hear so at once.
    install::require(project, &[&tools::WASM, &tools::NODE])?;

    println!("building the page (some minutes the first time, less than one after a change)");
    println!("then it is at http://127.0.0.1:{port}/ and follows your changes; Ctrl-C stops it");
    let profile = if is_fast { "serve-fast" } else { "serve" };
    thread::scope(|scope| {
        let tools = scope.spawn(|| {
            install::require(project, tools::FOR_THE_PAGE)?;
            StandIns::Plain.build(project)
        });
        compile_page(project, profile);
        tools.join().expect("no installation panics")
    })?;
    let verb = ["serve", "--cargo-profile", profile];
    let mut trunk = site::trunk(
        project,
        &verb,
        &project.target().join(FOLDER),
        StandIns::Plain,
    );
    trunk.args(["--address", "127.0.0.1", "--port", &port.to_string()]);
    become_server(trunk)
}

// Compiles the page as Trunk will, which then finds it done. After an error, Trunk reports that again and waits for a change.
fn compile_page(project: &Project, profile: &str) {
    let mut cargo = project.command("cargo");
    cargo.args(["build", "--package", "web", "--profile", profile]);
    let _ = cargo.args(["--target", tools::WASM.name]).status();
}

// The port, or a free one if it is 0.
fn free(port: u16) -> Result<u16, String> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port))
        .and_then(|listener| listener.local_addr())
        .map(|address| address.port())
        .map_err(|error| {
            format!(
                "port {port} can't be used: {error}\ntry another: cargo xtask serve --port 8081"
            )
        })
}

// Replaces this process with the server, so that stopping one stops the other.
#[cfg(unix)]
fn become_server(mut trunk: Command) -> Result<ExitCode, String> {
    use std::os::unix::process::CommandExt;

    Err(format!("trunk could not be started: {}", trunk.exec()))
}

#[cfg(not(unix))]
fn become_server(mut trunk: Command) -> Result<ExitCode, String> {
    // Trunk's hook may build this program again. Windows can't replace a running program, but can rename it.
    let _ = std::env::current_exe()
        .and_then(|running| std::fs::rename(&running, running.with_extension("serving")));
    match trunk.status() {
        Ok(status) if status.success() => Ok(ExitCode::SUCCESS),
        Ok(_) => Err("the page could not be built or served".to_owned()),
        Err(error) => Err(format!("trunk could not be started: {error}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trunk_does_not_empty_the_folder_of_a_profile() {
        let manifest = std::fs::read_to_string(Project::find().root().join("Cargo.toml")).unwrap();
        let is_profile = |name: &str| manifest.contains(&format!("[profile.{name}]"));
        assert!(is_profile("serve") && is_profile("serve-fast"));
        assert!(!is_profile(FOLDER));
    }
}
