//! What all commands share about files: how they read them, and how they write them.

use std::fs;
use std::io::Write;
use std::path::PathBuf;

use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value as Json, json};

use crate::common::{Given, replicascope};

const FIGURE: &str = "title Mine\nleaderless Oslo, Lima, Pune  w 2  r 1\nAlice writes x = 1\n";
const HISTORY: &str = "A: |-Wx1-| |-Wx2-| |-Rx1-|\n";

/// An empty folder for one test.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Folder {
        let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("files/{name}"));
        let _ = fs::remove_dir_all(&path);
        fs::create_dir_all(&path).expect("the folder is made");
        Folder(path)
    }

    fn path(&self, name: &str) -> String {
        self.0.join(name).display().to_string()
    }

    /// Makes a file, and returns its path.
    fn with(&self, name: &str, content: impl AsRef<[u8]>) -> String {
        fs::write(self.path(name), content).expect("the file is made");
        self.path(name)
    }

    fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect("the file is there")
    }
}

fn assert_refused(given: &Given, cause: &str) {
    assert_eq!(given.exit, Some(2), "{given:?}");
    assert_eq!(given.complaints().len(), 1, "{given:?}");
    assert!(given.stderr.contains(cause), "{cause}: {given:?}");
}

#[test]
fn every_reader_takes_a_file_however_it_was_saved() {
    let printed = |words: &[&str]| replicascope(words, b"").stdout;
    let story = printed(&["stories", "double-transfer"]);
    let survey = printed(&["survey", "double-transfer", "--seeds", "0..2", "--json"]);
    let rows = "application_name,write_lag,flush_lag,replay_lag\nb,1,2,3\n";
    for (words, text) in [
        (&["run", "-"][..], &*story),
        (&["run", "-"], FIGURE),
        (&["history", "-"], HISTORY),
        (&["merge", "-"], &survey),
        (&["lag", "-"], rows),
        (&["questions", "--json", "--names", "-"], "Zoë\nBo\n"),
    ] {
        let plain = replicascope(words, text.as_bytes());
        assert_eq!(plain.exit, Some(0), "{plain:?}");
        let saved = format!("\u{feff}```text\n{text}```\n").replace('\n', "\r");
        let wide = Vec::from_iter(saved.encode_utf16().flat_map(u16::to_be_bytes));
        for file in [saved.as_bytes(), &wide] {
            let given = replicascope(words, file);
            assert!(given.stdout == plain.stdout, "{words:?}: {}", given.stderr);
        }
        assert_refused(&replicascope(words, b"%PDF-1.7"), "a PDF");
    }
}

#[test]
fn psql_may_remark_in_any_encoding_and_a_garbled_name_is_said() {
    let rows = b"b | 00:00:01 | 00:00:02 | 00:00:03\n(1 fila)\nDuraci\xf3n: 0.9 ms\n";
    let given = replicascope(&["lag", "-"], rows);
    assert_eq!((given.exit, &*given.stderr), (Some(0), ""));
    let given = replicascope(&["lag", "-"], &[b"\xe9", &rows[..]].concat());
    assert!(given.stderr.contains("is not in UTF-8"), "{given:?}");
}

#[test]
fn an_error_about_the_text_form_does_not_speak_of_json() {
    let folder = Folder::new("text-form");
    for text in [
        &b""[..],
        b"# Later\n",
        b"= 1\n",
        b"%PDF",
        b"title Zo\xeb\n",
        b"= 1\n{a}\n",
        b"/* Mine */\ntitle T\n",
    ] {
        let given = replicascope(&["run", &folder.with("a.replicascope", text)], b"");
        assert_refused(&given, "a.replicascope: ");
        assert!(!given.stderr.contains("JSON"), "{given:?}");
    }
    let given = replicascope(&["run", "-"], format!("= 1\n{FIGURE}").as_bytes());
    assert_refused(&given, "standard input: line 1");
    assert!(!given.stderr.contains("JSON"), "{given:?}");
    let story = replicascope(&["stories", "double-transfer"], b"").stdout;
    let json = folder.with("a.replicascope", format!("/* Mine */ {story}"));
    assert_eq!(replicascope(&["run", &json], b"").exit, Some(0));
}

fn gzip(content: &[u8]) -> Vec<u8> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::default());
    packed.write_all(content).expect("it is in memory");
    packed.finish().expect("it is in memory")
}

#[test]
fn a_history_may_come_as_gzip() {
    let judged = |file: &[u8]| replicascope(&["history", "-"], file);
    let plain = judged(HISTORY.as_bytes()).stdout;
    assert!(plain.starts_with("linearizable: no"));
    let (first, second) = HISTORY.as_bytes().split_at(11);
    let joined = [gzip(first), gzip(second)].concat();
    assert_eq!(judged(&joined).stdout, plain);
    assert_refused(&judged(&joined[..joined.len() - 5]), "corrupt or truncated");
    let archive = [&b"history.txt"[..], &[0; 246], b"ustar"].concat();
    assert_refused(&judged(&gzip(&archive)), "a tar archive");
    let large = gzip(&[b' '; 1_000_000]).repeat(257);
    assert_refused(&judged(&large), "holds more than 256 MB");
}

#[test]
fn older_pictures_after_the_last_step_are_named() {
    let folder = Folder::new("steps");
    let path = folder.path("a.svg");
    let draw = || replicascope(&["picture", "double-transfer", "--steps", "-o", &path], b"");
    let first = draw();
    assert_eq!((&*first.stderr, &*draw().stderr), ("", ""));
    let next = format!("a-{:02}.svg", first.stdout.lines().count() + 1);
    let older = [folder.with(&next, "old"), folder.with("a-99.svg", "old")];
    let given = draw();
    assert_eq!((given.exit, &given.stdout), (Some(0), &first.stdout));
    assert!(given.stderr.contains(&older.join(", ")), "{given:?}");
    assert_eq!(folder.text(&next), "old");
}

#[test]
fn a_site_gets_stories_in_either_form() {
    let folder = Folder::new("gallery");
    let site = folder.path("");
    let add = |files: &[&str]| replicascope(&[&["gallery", &site], files].concat(), b"");
    let figure = folder.with("mine.replicascope", FIGURE);
    assert_refused(&add(&[&figure]), "SITE is the folder of a site");

    fs::create_dir(folder.path("scenarios")).unwrap();
    let shipped = json!({ "chapter": "Lag", "stories": [{ "file": "lag", "title": "Lag" }] });
    let index = json!({ "version": 1, "chapters": [shipped] }).to_string();
    folder.with("scenarios/index.json", &index);
    folder.with("scenarios/lag.json", "{}");
    let typed = folder.with(
        "lag.json",
        "// Week 1\n{ version: 1, title: 'Slow', preset: 'postgresql', clients: [{ name: 'A', does: [{ read: ['x'] }] }], }",
    );
    // Windows has no file with a question mark in its name.
    let with_sign = if cfg!(windows) {
        "why#.replicascope"
    } else {
        "why?.replicascope"
    };
    for (name, text, cause) in [
        ("index.replicascope", FIGURE, "this name is not allowed"),
        (with_sign, FIGURE, "this name is not allowed"),
        ("history.replicascope", FIGURE, "a page of the site has it"),
        ("compare.replicascope", FIGURE, "a page of the site has it"),
        ("mine.txt", FIGURE, "another of these files has it"),
        ("wrong.json", "{", "wrong.json: line 1"),
    ] {
        assert_refused(&add(&[&figure, &folder.with(name, text)]), cause);
        assert_eq!(folder.text("scenarios/index.json"), index);
    }

    let given = add(&[&figure, &typed]);
    assert!(given.stderr.contains("replaces the site's story lag"));
    let again = add(&[&figure, &typed]);
    assert_eq!((again.exit, &*again.stderr), (Some(0), ""));
    let read = |name: &str| -> Json {
        serde_json::from_str(&folder.text(&format!("scenarios/{name}.json"))).unwrap()
    };
    let ours = json!([{ "file": "mine", "title": "Mine" }, { "file": "lag", "title": "Slow" }]);
    assert_eq!(
        read("index")["chapters"],
        json!([shipped, { "chapter": "Our stories", "stories": ours }])
    );
    assert_eq!(read("lag")["preset"], "postgresql");
    let translated = replicascope(&["translate", &figure], b"").stdout;
    assert_eq!(folder.text("scenarios/mine.json"), translated);
}

#[cfg(unix)]
mod written {
    use std::fs::{File, Permissions};
    use std::os::unix::fs::{PermissionsExt, symlink};
    use std::process::Command;

    use super::*;
    use crate::common::given_by;

    const EXPLORE: &str = "explore double-transfer --promise read_your_writes --output";

    /// Each command that writes a file, up to the file's name, and such a name.
    const WRITERS: [(&str, &str); 4] = [
        ("run double-transfer -o", "a.csv"),
        (EXPLORE, "a.json"),
        ("picture double-transfer -o", "a.svg"),
        ("questions -o", "a.html"),
    ];

    fn write(words: &str, path: &str) -> Given {
        replicascope(&Vec::from_iter(words.split(' ').chain([path])), b"")
    }

    #[test]
    fn a_file_keeps_its_mode_and_its_link() {
        let folder = Folder::new("mode");
        for (words, name) in WRITERS {
            let (link, real) = (folder.path(name), format!("real-{name}"));
            symlink(&real, &link).unwrap();
            assert_eq!(write(words, &link).exit, Some(0));
            let new = folder.text(&real);
            fs::set_permissions(folder.with(&real, "old"), Permissions::from_mode(0o600)).unwrap();
            assert_eq!(write(words, &link).exit, Some(0));
            assert_eq!(folder.text(&real), new);
            let mode = fs::metadata(&link).unwrap().permissions().mode();
            assert_eq!(mode & 0o777, 0o600, "{words}");
        }
    }

    #[test]
    fn a_read_only_file_is_not_replaced() {
        let folder = Folder::new("read-only");
        for (words, name) in WRITERS {
            let path = folder.with(name, "old");
            fs::set_permissions(&path, Permissions::from_mode(0o444)).unwrap();
            assert_refused(&write(words, &path), "it is read-only");
            assert_eq!(folder.text(name), "old");
        }
    }

    #[test]
    fn without_room_the_old_file_stays_and_nothing_else() {
        for (words, name) in WRITERS {
            let folder = Folder::new("no-room");
            let path = folder.with(name, "old");
            // With this limit on the size of files, writing fails as on a full disk.
            let script = format!("trap '' XFSZ; ulimit -f 1; exec \"$0\" {words} \"$1\"");
            let mut shell = Command::new("/bin/sh");
            shell.args(["-c", &script, env!("CARGO_BIN_EXE_replicascope"), &path]);
            assert_refused(&given_by(&mut shell, b""), &path);
            assert_eq!(folder.text(name), "old");
            assert_eq!(fs::read_dir(&folder.0).unwrap().count(), 1);
        }
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn the_standard_output_gets_the_file_and_then_the_report() {
        let folder = Folder::new("stdout");
        let piped = write(EXPLORE, "/dev/stdout").stdout;
        assert!(piped.starts_with(&write(EXPLORE, "-").stdout) && piped.starts_with('{'));
        let log = File::options().append(true).open(folder.with("log", "old"));
        let mut command = Command::new(env!("CARGO_BIN_EXE_replicascope"));
        command.args(EXPLORE.split(' ')).arg("/dev/stdout");
        assert!(command.stdout(log.unwrap()).status().unwrap().success());
        assert_eq!(folder.text("log"), format!("old{piped}"));
    }
}
