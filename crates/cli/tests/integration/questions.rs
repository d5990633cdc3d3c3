//! `questions`: its files, and that a mistake leaves none behind.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value as Json;

use crate::common::{Given, given_by};

fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("questions")
        .join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("the folder is made");
    folder
}

fn questions(folder: &Path, words: &str, input: &str) -> Given {
    let mut command = Command::new(env!("CARGO_BIN_EXE_replicascope"));
    command
        .current_dir(folder)
        .arg("questions")
        .args(words.split(' '));
    given_by(&mut command, input.as_bytes())
}

#[test]
fn a_list_gives_a_sheet_moodle_xml_and_json_of_the_same_questions() {
    let folder = folder("all");
    let list = "Surname;First name\r\nLee;Ann\r\nRoy;Zoë\r\n";
    let options = "--names - --kind quorum,read --each 2 --seed 9";
    let given = questions(
        &folder,
        &format!("{options} -o a.html -o a.XML -o a.json"),
        list,
    );
    assert_eq!(
        given.stdout,
        "2 variants of 4 questions, from \"Ann Lee\" to \"Zoë Roy\"\na.html\na.XML\na.json\n"
    );
    let read = |name| fs::read_to_string(folder.join(name)).unwrap();
    assert_eq!(
        questions(&folder, &format!("{options} --json"), list).stdout,
        read("a.json")
    );
    let all: Json = serde_json::from_str(&read("a.json")).unwrap();
    let last = &all["variants"][1]["questions"][3];
    assert_eq!((&all["seed"], &last["kind"]), (&9.into(), &"quorum".into()));
    let seed = last["seed"].to_string();
    assert!(read("a.html").contains(&seed) && read("a.XML").contains(&seed));
    questions(&folder, &format!("{options} -o a.html --no-key"), list);
    assert!(read("a.html").contains("Zoë Roy") && !read("a.html").contains(&seed));
}

#[test]
fn the_default_is_the_newest_version_and_a_seed_names_its_own() {
    let folder = folder("versions");
    for (seed, version, advice) in [
        ("", 3, None),
        (" --seed 7", 1, Some("the seed v3-7 ")),
        (" --seed 7 --kind read,quorum", 1, None),
        (" --seed v2-7", 2, None),
        (" --seed v3-7", 3, None),
    ] {
        let given = questions(&folder, &format!("-o a.json{seed}"), "");
        let all: Json = serde_json::from_slice(&fs::read(folder.join("a.json")).unwrap()).unwrap();
        assert_eq!((given.exit, &all["version"]), (Some(0), &version.into()));
        assert!(
            advice.map_or(given.stderr.is_empty(), |it| given.stderr.contains(it)),
            "{given:?}"
        );
    }
}

#[test]
fn the_command_in_the_key_makes_the_same_sheets() {
    let folder = folder("again");
    fs::write(folder.join("class.csv"), "Ann\nBo\n").unwrap();
    let read = |name| fs::read_to_string(folder.join(name)).unwrap();
    for options in [
        "--count 2",
        "--names class.csv --kind promise,read --each 2 --seed v2-7",
    ] {
        questions(&folder, &format!("{options} -o first.html"), "");
        let first = read("first.html");
        let (_, command) = first.split_once("<code>replicascope questions ").unwrap();
        questions(&folder, command.split_once("</code>").unwrap().0, "");
        assert_eq!(read("quiz.html"), first);
    }
}

#[test]
fn a_mistake_gets_one_error_and_changes_no_file() {
    let folder = folder("mistakes");
    fs::write(folder.join("old.html"), "Ann").unwrap();
    for (words, cause) in [
        ("--count 3", "needs --output or --format"),
        ("--count 0 -o old.html", "from 1 to 1000"),
        (
            "--count 1000 --each 2 -o old.html",
            "at most 4,000 questions",
        ),
        ("--count 2 --names - -o old.html", "--count"),
        ("--kind reed -o old.html", "consistency"),
        ("--seed v4-7 -o old.html", "alone or after “v3-”"),
        ("--title= -o old.html", "1 to 100 characters"),
        (
            "--names - -o old.html",
            "standard input: the list has no names",
        ),
        ("--names missing.csv -o old.html", "missing.csv"),
        ("--names old.html -o old.html", "it is the input file"),
        ("-o old.html -o new.pdf", ".html, .htm, .xml or .json"),
        (
            "-o old.html -o missing/new.xml",
            "its folder does not exist",
        ),
        ("-o old.html -o new.xml --no-key", "only for .html"),
    ] {
        let given = questions(&folder, words, "");
        assert_eq!(
            (given.exit, &*given.stdout, given.complaints().len()),
            (Some(2), "", 1),
            "{words}: {given:?}"
        );
        assert!(given.stderr.contains(cause), "{words}: {given:?}");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
        assert_eq!(fs::read(folder.join("old.html")).unwrap(), b"Ann");
    }
}
