//! The built-in stories. The command runs in an empty folder here, as it does after `cargo install`.

use std::fs;
use std::process::{self, Command};

use crate::common::{Given, given_by, replicascope};

struct Folder(String);

impl Folder {
    fn new(test: &str) -> Self {
        let path = format!("{}/{test}-{}", env!("CARGO_TARGET_TMPDIR"), process::id());
        fs::create_dir_all(&path).expect("a folder");
        Folder(path)
    }

    fn run(&self, line: &str) -> Given {
        let mut command = Command::new(env!("CARGO_BIN_EXE_replicascope"));
        given_by(command.args(line.split(' ')).current_dir(&self.0), b"")
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[test]
fn each_shipped_scenario_is_listed_and_printed_as_it_is() {
    let folder = Folder::new("listed");
    let list = folder.run("stories").stdout;
    let rows = list.lines().filter_map(|line| line.strip_prefix("  "));
    let names: Vec<&str> = rows.filter_map(|row| row.split(' ').next()).collect();
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
    let files = ["scenarios", "figures", "puzzles"]
        .map(|name| test_support::files(format!("{root}/{name}")))
        .concat();
    assert_eq!(names.len(), files.len());
    for name in names {
        let file = files.iter().find(|file| file.file_stem().unwrap() == name);
        let file = fs::read_to_string(file.unwrap()).unwrap();
        assert_eq!(folder.run(&format!("stories {name}")).stdout, file);
    }
}

#[test]
fn the_text_form_runs_as_its_translation_does_and_a_wrong_line_is_shown() {
    let folder = Folder::new("text-form");
    let text = folder.run("stories time-goes-backwards").stdout;
    let wide = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let wide: Vec<u8> = wide.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let json = replicascope(&["translate", "-"], &wide).stdout;
    let run = |input: &[u8]| replicascope(&["run", "-", "--json"], input);
    assert!(json.starts_with('{'), "{json}");
    assert_eq!(run(json.as_bytes()).stdout, run(text.as_bytes()).stdout);
    let wrong = run(text.replace("gets nothing", "gets Hello").as_bytes());
    assert_eq!(
        (wrong.exit, &wrong.stdout),
        (Some(1), &run(text.as_bytes()).stdout)
    );
    assert!(
        wrong.stderr.contains("line 7, column 35: ") && wrong.stderr.contains(" ^^^^^\n"),
        "{wrong:?}"
    );
}

#[test]
fn each_command_takes_a_story_as_it_takes_its_file() {
    let (folder, file) = (Folder::new("named"), "scenarios/double-transfer.json");
    for line in [
        "run double-transfer --json",
        "check double-transfer",
        "survey double-transfer --seeds 0..3 --json",
        "explore double-transfer --promise read_your_writes --json",
        "fixes double-transfer --promise convergence --json",
    ] {
        let with_file = line.replace("double-transfer", file);
        let expected = replicascope(&Vec::from_iter(with_file.split(' ')), b"").stdout;
        let given = folder.run(line);
        assert_eq!(given.exit, Some(0), "{line}: {given:?}");
        assert_eq!(given.stdout, expected.replace(file, "double-transfer"));
    }
}

#[test]
fn a_history_is_judged_by_its_name_and_the_wrong_command_names_the_right_one() {
    let folder = Folder::new("history");
    let list = folder.run("stories").stdout;
    for path in test_support::files(concat!(env!("CARGO_MANIFEST_DIR"), "/../../histories")) {
        assert!(
            list.contains(path.file_stem().unwrap().to_str().unwrap()),
            "{path:?}"
        );
    }
    let of_file = replicascope(&["history", "histories/two-orders.txt"], b"").stdout;
    let given = folder.run("history two-orders");
    assert_eq!((given.exit, given.stdout), (Some(0), of_file));
    for (line, end) in [
        ("run two-orders", " replicascope history two-orders\n"),
        ("history split-brain", " replicascope run split-brain\n"),
        ("history two-order", " the history two-orders?\n"),
    ] {
        let given = folder.run(line);
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
        assert!(given.stderr.ends_with(end), "{given:?}");
    }
}

#[test]
fn a_file_wins_over_a_story_and_a_folder_does_not() {
    let folder = Folder::new("wins");
    let story = folder.run("run baseball --json").stdout;
    let mine = folder.run("stories baseball").stdout;
    fs::write(format!("{}/split-brain", folder.0), mine).unwrap();
    fs::create_dir(format!("{}/baseball", folder.0)).unwrap();
    assert!(story.starts_with('{'));
    assert_eq!(folder.run("run split-brain --json").stdout, story);
    assert_eq!(folder.run("run baseball --json").stdout, story);
}

#[test]
fn a_near_miss_is_refused_with_the_name_of_the_story() {
    let folder = Folder::new("near");
    for line in [
        "run double-tranfser",
        "check double_transfer",
        "survey double-transfer.json",
        "fixes scenarios/double-transfer.json",
        "stories double",
    ] {
        let given = folder.run(line);
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
        assert!(given.stderr.ends_with(" double-transfer?\n"), "{given:?}");
    }
}
