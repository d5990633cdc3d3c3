//! The project's own commands: `cargo xtask serve`, `test`, `fix`, `dist`, `pictures` and `bench`.
//!
//! Each command installs the tools that it needs and that are missing, and says so. It does nothing twice.

mod arguments;
mod bench;
mod conformance;
mod corpus;
mod documents;
mod fix;
mod install;
mod languages;
mod notices;
mod order;
mod project;
mod shell;
mod site;
mod snap;
mod suite;
mod swarm;
mod system;
mod tools;
mod version;

use std::process::ExitCode;

use arguments::Arguments;
use project::Project;
use site::{dist, pictures, platforms, serve};
use suite::Tier;

const USAGE: &str = "\
cargo xtask COMMAND

  serve [--port N]    build the page and serve it at http://127.0.0.1:8080/
                        --fast optimises it, for surveys and searches; each build then takes longer
  test                run the checks that every change must pass: cargo test, the slow tests, the lints, the site and the browsers
                        --quick runs those for everyday work, without the slow tests, the site and the browsers
                        --all adds every case of each sweep, and the rare platforms
                        --list names the steps, --only NAME runs one, --skip NAME leaves one out
                        --verbose shows all output
                        --job NAME runs the steps of one of GitHub's jobs: lints, native or site
  fix                 put right what a program can: formatting, lints, generated files
  dist                build the site into dist/, which is what a static host gets, and the downloads:
                      the npm package in dist-npm/, the site and the kit as zips in dist-zip/
                        --no-build takes the site that is in dist/
  platforms [NAME]    follow the recipes for MkDocs, Quarto, Vite and others, and look at each in a browser
                        --no-build as above; the pictures are in target/platforms/pictures/
  texts               write the manuals and the learning path as pages; only Trunk calls this
  languages           extract the texts into web/languages/en.json, and list what each translation is missing
  notices             write THIRD-PARTY-NOTICES.txt again, after a change of the packages that we ship
  pictures            each scenario at its most telling moment, as PNGs in pictures/
                        --out DIR puts them elsewhere, --scenario NAME takes only that one
  animation           make the pictures of the README and of the manual again
  bench               measure, and print a table; --only WORD measures one group
                        BEFORE=FILE in the environment names another build of the command to compare with
                        BEFORE_SITE=DIR does the same for the sliders and live traffic, with another build of the site
  swarm               run random scenarios against what theory says of them
                        --seeds FIRST..END which (0..2000), --document N prints the scenario of a seed
  conformance [NAME]  measure real servers, and compare the presets with them; takes about 13 minutes
                        NAME is postgresql, mysql, redis, etcd, mongodb, or one experiment
                        --delay MS between the nodes (100), --predict writes predictions for it instead
                        --advice applies the advised synchronous_standby_names to PostgreSQL instead
                        --compare only writes the page again; SERVERS names the folder of conda-forge's servers
  corpus COMMIT       build a release, and record the links, embed codes, stored stories and command lines
                      that it makes in crates/dev/test_support/corpus/COMMIT.jsonl; needs git's history

Each command first installs what it needs and does not find, and says what it does.";

fn main() -> ExitCode {
    let mut arguments = Arguments::new(std::env::args().skip(1));
    match run(&mut arguments) {
        Ok(code) => code,
        Err(why) => {
            eprintln!("xtask: {why}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &mut Arguments) -> Result<ExitCode, String> {
    let project = Project::find();
    match arguments.command().as_deref() {
        Some("serve") => {
            let port = arguments.number("--port")?.unwrap_or(serve::PORT);
            let is_fast = arguments.flag("--fast");
            arguments.done()?;
            serve::serve(&project, port, is_fast)
        }
        Some("test") => {
            let options = suite::Options {
                only: arguments.values("--only")?,
                skip: arguments.values("--skip")?,
                tier: match (arguments.flag("--quick"), arguments.flag("--all")) {
                    (true, true) => return Err("give --quick or --all, not both".to_owned()),
                    (true, false) => Tier::Quick,
                    (false, true) => Tier::All,
                    (false, false) => Tier::Ordinary,
                },
                jobs: arguments.values("--job")?,
                list: arguments.flag("--list"),
                verbose: arguments.flag("--verbose"),
                may_skip: !system::is_ci(),
            };
            arguments.done()?;
            suite::run(&project, &options)
        }
        Some("fix") => {
            arguments.done()?;
            fix::fix(&project)
        }
        Some("dist") => {
            let builds = !arguments.flag("--no-build");
            arguments.done()?;
            dist::dist(&project, builds)
        }
        Some("platforms") => {
            let builds = !arguments.flag("--no-build");
            let name = arguments.command();
            arguments.done()?;
            platforms::platforms(&project, builds, name.as_deref())
        }
        Some("texts") => {
            arguments.done()?;
            documents::write(&project)
        }
        Some("languages") => {
            arguments.done()?;
            languages::update(&project)
        }
        Some("notices") => {
            arguments.done()?;
            notices::write(&project)
        }
        Some("pictures") => {
            let out = arguments.values("--out")?.pop();
            let scenarios = arguments.values("--scenario")?;
            arguments.done()?;
            pictures::pictures(&project, out.as_deref(), &scenarios)
        }
        Some("animation") => {
            arguments.done()?;
            pictures::animation(&project)
        }
        Some("bench") => {
            let only = arguments.values("--only")?;
            arguments.done()?;
            bench::bench(&project, &only)
        }
        Some("swarm") => {
            let seeds = arguments.values("--seeds")?.pop();
            let document = arguments.values("--document")?.pop();
            arguments.done()?;
            let seeds = seeds.as_deref().unwrap_or(swarm::TESTED);
            swarm::swarm(&project, seeds, document.as_deref())
        }
        Some("conformance") => {
            let delay_ms = arguments.number("--delay")?;
            let delay_ms = delay_ms.unwrap_or(conformance::DELAY_MS);
            if arguments.flag("--predict") {
                arguments.done()?;
                return conformance::predict(&project, delay_ms);
            }
            if arguments.flag("--compare") {
                arguments.done()?;
                return conformance::compare(&project);
            }
            if arguments.flag("--advice") {
                arguments.done()?;
                return conformance::check_advice(&project);
            }
            let names = arguments.names();
            arguments.done()?;
            conformance::measure(&project, delay_ms, &names)
        }
        Some("corpus") => {
            let commit = arguments
                .command()
                .ok_or("which release? cargo xtask corpus COMMIT")?;
            arguments.done()?;
            corpus::record(&project, &commit)
        }
        Some("help" | "--help" | "-h") => {
            println!("{USAGE}");
            Ok(ExitCode::SUCCESS)
        }
        Some(unknown) => Err(format!("there is no command '{unknown}'\n\n{USAGE}")),
        None => Err(format!("which command?\n\n{USAGE}")),
    }
}
