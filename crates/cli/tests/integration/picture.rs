//! `picture`: what its files show, and that a mistake leaves none behind.

use std::fs;
use std::path::PathBuf;

use crate::common::{Given, replicascope};

/// An empty folder for one test.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Folder {
        let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR"))
            .join("picture")
            .join(name);
        let _ = fs::remove_dir_all(&path);
        fs::create_dir_all(&path).expect("the folder is made");
        Folder(path)
    }

    /// Runs `picture` with these words, which have no spaces in them.
    fn picture(&self, file: &str, words: &str) -> Given {
        let path = self.0.join(file).display().to_string();
        let all = ["picture", "-o", &path].into_iter().chain(words.split(' '));
        replicascope(&all.collect::<Vec<_>>(), b"")
    }

    fn bytes(&self, file: &str, words: &str) -> Vec<u8> {
        let given = self.picture(file, words);
        assert_eq!(given.exit, Some(0), "{given:?}");
        fs::read(self.0.join(file)).expect("it is written")
    }

    fn svg(&self, words: &str) -> String {
        String::from_utf8(self.bytes("a.svg", words)).expect("it is text")
    }

    fn names(&self) -> Vec<String> {
        let entries = fs::read_dir(&self.0).expect("it exists").flatten();
        let mut names: Vec<_> = entries
            .map(|it| it.file_name().display().to_string())
            .collect();
        names.sort();
        names
    }
}

/// The colour of what went wrong, in the light theme.
const RED: &str = "#c12318";

#[test]
fn the_ending_chooses_the_format() {
    let folder = Folder::new("formats");
    let words = "double-transfer --size 640x480 --at broken";
    for (file, start) in [
        ("a.svg", &b"<svg "[..]),
        ("a.PDF", b"%PDF-"),
        ("a.gif", b"GIF89a\x80\x02\xe0\x01"),
        (
            "a.png",
            b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\x02\x80\0\0\x01\xe0",
        ),
    ] {
        assert!(folder.bytes(file, words).starts_with(start), "{file}");
    }
    assert_eq!(folder.names(), ["a.PDF", "a.gif", "a.png", "a.svg"]);
}

#[test]
fn it_draws_the_key_moment_and_needs_no_style_sheet() {
    let folder = Folder::new("moment");
    let key = folder.svg("double-transfer");
    assert!(key.contains(RED) && key.contains(">The double transfer</text>"));
    assert!(!key.contains("class=") && !key.contains("var("));
    assert_eq!(key, folder.svg("double-transfer --at broken"));
    assert!(!folder.svg("double-transfer --at 0").contains(RED));
    assert!(
        folder
            .svg("double-transfer --theme dark")
            .contains("#0f1217")
    );
    assert_eq!(folder.svg("long-pause"), folder.svg("long-pause --at 3719"));
}

#[test]
fn for_an_exam_nothing_gives_the_answer_away() {
    let folder = Folder::new("exam");
    for story in ["double-transfer", "double-transfer --diagram"] {
        assert!(folder.svg(story).contains(RED));
        let exam = folder.svg(&format!("{story} --exam"));
        assert!(exam.contains(">Alice<") && !exam.contains(RED) && !exam.contains("double"));
    }
}

#[test]
fn a_picture_is_in_a_shipped_language_or_in_that_of_a_released_catalogue() {
    let folder = Folder::new("languages");
    for language in ["es", "crates/cli/tests/catalogue-bf5733b5.json"] {
        let svg = folder.svg(&format!("double-transfer --lang {language}"));
        assert!(svg.contains("La transferencia doble"), "{language}");
        let words = svg
            .split('<')
            .filter_map(|tag| Some(tag.split_once('>')?.1));
        let words = words
            .filter(|words| !words.contains('{'))
            .flat_map(|it| it.split(' '));
        let english = ["the", "waits", "for", "reads", "balance", "done", "her"];
        assert_eq!(
            Vec::from_iter(words.filter(|it| english.contains(it))),
            [""; 0],
            "{language}"
        );
    }
}

#[test]
fn a_changed_story_does_not_say_what_no_longer_happens() {
    let folder = Folder::new("changed");
    let told = r#"double-transfer --at end --set /narration=[{"on":"end","say":"Mine."}]"#;
    let fixed = "--set /reads/policy=leader";
    assert!(folder.svg(&format!("{told} {fixed}")).contains(">Mine.<"));
    let story = replicascope(&["stories", "double-transfer"], b"").stdout;
    let story: serde_json::Value = serde_json::from_str(&story).unwrap();
    let last = story["narration"].as_array().unwrap().last().unwrap();
    let last = &last["say"].as_str().unwrap()[..20];
    assert!(folder.svg("double-transfer --at end").contains(last));
    assert!(
        !folder
            .svg(&format!("double-transfer --at end {fixed}"))
            .contains(last)
    );
}

#[test]
fn the_steps_are_numbered_and_have_one_size() {
    let folder = Folder::new("steps");
    let given = folder.picture("a.svg", "double-transfer --steps");
    let names = folder.names();
    assert!(names.len() > 2 && names[0] == "a-01.svg", "{names:?}");
    assert_eq!(given.stdout.lines().count(), names.len());
    let read = |name| fs::read_to_string(folder.0.join(name)).unwrap();
    let all: Vec<String> = names.iter().map(read).collect();
    for pair in all.windows(2) {
        assert_ne!(pair[0], pair[1]);
        assert_eq!(pair[0].lines().next(), pair[1].lines().next());
    }
}

#[test]
fn a_users_text_stays_text_and_a_missing_glyph_is_named() {
    let folder = Folder::new("text");
    let words = "double-transfer --set /title=</text><a>&\u{1b}\u{10fffd}";
    let svg = folder.svg(words);
    assert!(svg.contains(r"&lt;/text&gt;&lt;a&gt;&amp;\u{1b}") && !svg.contains("<a>"));
    let given = folder.picture("a.pdf", words);
    assert_eq!(given.exit, Some(0));
    assert!(given.stderr.contains("(U+10FFFD)"), "{given:?}");
}

#[test]
fn a_mistake_gets_one_error_and_leaves_the_old_file_alone() {
    let folder = Folder::new("mistakes");
    fs::write(folder.0.join("a.gif"), "old").unwrap();
    fs::create_dir(folder.0.join("b-02.svg")).unwrap();
    let long = "everyone-reads-and-writes --set /limits/time_ms=120000";
    for (file, words, error) in [
        ("a.gif", "double-transfe", "Did you mean the story"),
        ("a.gif", "double-transfer --at 1e9", "the run ends at"),
        ("a.gif", "double-transfer --from 9 --to 3", "before --to"),
        ("a.gif", "double-transfer --scale 4", "at most 4 million"),
        (
            "a.gif",
            "double-transfer --set /reads/policy=leader --at broken",
            "breaks no promise",
        ),
        (
            "a.gif",
            &format!("{long} --from 0 --to end"),
            "has to end by",
        ),
        ("none/a.png", "double-transfer", "its folder does not exist"),
        ("b.svg", "double-transfer --steps", "is not a file"),
    ] {
        let given = folder.picture(file, words);
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{words}");
        assert!(
            given.complaints().len() == 1 && given.stderr.contains(error),
            "{given:?}"
        );
    }
    assert_eq!(folder.names(), ["a.gif", "b-02.svg"]);
    assert_eq!(fs::read(folder.0.join("a.gif")).unwrap(), b"old");
}

#[test]
fn the_same_command_gives_the_same_gif() {
    let folder = Folder::new("same");
    let gif = || folder.bytes("a.gif", "double-transfer --to 15 --size 400x300 --no-words");
    let first = gif();
    let frames = first.windows(4).filter(|it| *it == b"\x21\xf9\x04\x05");
    assert!(frames.count() > 2);
    assert!(first == gif());
}

#[test]
#[ignore = "it takes minutes"]
fn weekly_the_gif_of_each_story_is_small() {
    let folder = Folder::new("all");
    let mut too_large = Vec::new();
    for story in test_support::files(concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios")) {
        let name = story.file_stem().unwrap().display().to_string();
        let bytes = folder.bytes(&format!("{name}.gif"), &name).len();
        too_large.extend((bytes >= 1_000_000).then_some((name, bytes)));
    }
    assert!(too_large.is_empty(), "{too_large:?}");
}

#[test]
fn a_text_is_drawn_at_its_last_say_and_a_refused_one_gets_its_edit() {
    let path = Folder::new("last-say")
        .0
        .join("a.svg")
        .display()
        .to_string();
    let draw = |rest: &str| {
        let text = format!(
            "leader A followers B\nAnn writes x = 1 reaching nobody\nAnn reads x from B\n{rest}"
        );
        replicascope(&["picture", "-", "-o", &path], text.as_bytes())
    };
    draw("say First.\nAnn writes y = early\nsay Look here.\nAnn writes y = late");
    let svg = fs::read_to_string(&path).unwrap();
    assert!(svg.contains(">Look here.<") && svg.contains("early") && !svg.contains("late<"));
    draw("say It is missing.");
    let svg = fs::read_to_string(&path).unwrap();
    assert!(svg.contains(">It is missing.<") && svg.contains(RED));
    draw("Ann writes y = late");
    assert!(fs::read_to_string(&path).unwrap().contains("late<"));
    let refused = format!("{:?}", draw("B has x = 1"));
    assert!(
        refused.contains("add “x = 1 reaches B” before line 4"),
        "{refused}"
    );
}

#[test]
fn a_small_picture_shrinks_its_words_and_keeps_its_size() {
    let folder = Folder::new("small");
    for (story, width, height) in [("nine-copies", 480, 270), ("double-transfer", 320, 200)] {
        let svg = folder.svg(&format!("{story} --size {width}x{height}"));
        assert!(
            svg.contains(&format!("width=\"{width}\" height=\"{height}\"")),
            "{svg}"
        );
    }
}

#[test]
fn a_url_of_live_traffic_has_its_settings_and_its_cards_and_loops_for_ten_seconds() {
    let folder = Folder::new("traffic");
    let url = "https://example.org/#playground?lanes=read-your-writes&n=2&lag=0.5s";
    let svg = folder.svg(&format!("{url} --no-words"));
    for shown in [
        "Async · N = 2 · W = 1 · R = 1 · Lag 500 ms",
        "of Alice’s reads",
        RED,
    ] {
        assert!(svg.contains(shown), "{shown}");
    }
    assert!(!svg.contains("Monotonic reads") && !svg.contains("miss her own write"));

    let gif = folder.bytes("a.gif", &format!("{url} --size 320x240 --no-words"));
    // Each frame begins with a graphic control extension, which has its time in hundredths of a second.
    let frames = gif
        .windows(8)
        .filter(|it| it[..3] == [0x21, 0xf9, 4] && it[7] == 0);
    let hundredths: u16 = frames.map(|it| u16::from_le_bytes([it[4], it[5]])).sum();
    assert!((950..=1050).contains(&hundredths), "{hundredths}");
}

#[test]
fn a_fault_late_in_the_round_is_in_the_picture() {
    let folder = Folder::new("timed-fault");
    for (settings, shown) in [
        (
            "mode=majority&fault=network-splits@20s",
            ">the network is split",
        ),
        ("fault=leader-crashes@25s", ">crashed, Q24 lost"),
        ("mode=leaderless&fault=follower-down@25s", ">crashed"),
    ] {
        let svg = folder.svg(&format!("playground?{settings} --no-words"));
        assert!(svg.contains(shown), "{settings}");
    }
}

#[test]
fn a_url_of_a_payment_shows_its_result_and_a_bad_one_is_rejected() {
    let folder = Folder::new("payment");
    let svg = folder.svg("playground?whatif=leader-crashes&lang=ES");
    assert!(svg.contains("El pago de Alice"), "{svg}");
    let given = folder.picture("a.svg", "localhost/?preset=etcd&w=1&lang=de");
    let has = |warning| given.stderr.matches(warning).count() == 1;
    assert!(
        given.exit == Some(0) && has("only in Majority") && has("lang=de: not used"),
        "{given:?}"
    );
    for (words, why) in [
        ("#playground?n=99", "from 2 to 12"),
        ("#double-transfer", "only a URL of the playground"),
        ("#playground --seed 1", "seed=S"),
    ] {
        let given = folder.picture("b.png", words);
        assert!(
            given.exit == Some(2) && given.stderr.contains(why),
            "{given:?}"
        );
    }
    assert_eq!(folder.names(), ["a.svg"]);
}
