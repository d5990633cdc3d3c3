//! Histories as Jepsen writes them, and those of the textbooks.

use history::{Budget, Report, Verdict, judge, judge_one_primary, read};

fn file(name: &str) -> String {
    let path = format!(
        "{}/../../history/tests/files/{name}",
        env!("CARGO_MANIFEST_DIR")
    );
    std::fs::read_to_string(path).expect("the file is there")
}

fn report(bytes: impl AsRef<[u8]>) -> Report {
    let history = read(bytes.as_ref()).unwrap_or_else(|error| panic!("{error}"));
    judge(&history, Budget::default())
}

/// The first letters of the verdicts, in the order of the report.
fn letters(report: &Report) -> String {
    report
        .verdicts()
        .map(|(_, verdict)| &verdict.word()[..1])
        .collect()
}

/// A table of operations such as `A w x 1`, one after the other.
fn table(operations: &str) -> String {
    let rows = operations
        .split(", ")
        .zip(0..)
        .map(|(row, at)| format!("{},{},{}\n", row.replace(' ', ","), 2 * at, 2 * at + 1));
    [
        "session,op,key,value,invoke,return\n".to_owned(),
        rows.collect(),
    ]
    .concat()
}

/// Events such as `0 invoke write 1`, as maps.
fn maps(events: &[&str]) -> String {
    let map = |event: &&str| {
        let parts: Vec<&str> = event.splitn(4, ' ').collect();
        format!(
            "{{:process {}, :type :{}, :f :{}, :value {}}}\n",
            parts[0], parts[1], parts[2], parts[3]
        )
    };
    events.iter().map(map).collect()
}

#[test]
fn each_file_gets_its_verdicts() {
    for (name, verdicts) in [
        ("read-skew.edn", "nnnnuunu"),
        ("stack-trace.edn", "yyyyuuuu"),
        ("object.edn", "yyyyuuuu"),
        ("vector-keys.edn", "yyyyyuuu"),
        ("unicode-escape.edn", "yyyyyuuu"),
        ("jepsen.log", "nyyyuuyu"),
        ("jepsen-as-json.json", "nyyyuuyu"),
        ("nil-read.edn", "nyyyuuuu"),
        ("causal-but-not-sequential.jsonl", "nnynunuu"),
    ] {
        let report = report(file(name));
        assert_eq!(letters(&report), verdicts, "{name}: {report}");
    }
}

#[test]
fn a_history_may_converge_without_being_causal() {
    // Figure 2(b) in Bouajjani et al., "On verifying causal consistency".
    let report = report(table(
        "A w z 1, A w x 1, A w y 1, B w x 2, B r z , B r y 1, B r x 2",
    ));
    assert_eq!(&letters(&report)[..4], "nnny");
}

#[test]
fn a_long_fork_is_causal_but_not_sequential() {
    for (write, read) in [("txn", "txn"), ("write", "read")] {
        let events = [
            "2 invoke R [[:r :x nil] [:r :y nil]]",
            "3 invoke R [[:r :y nil] [:r :x nil]]",
            "0 invoke W [[:w :x 1]]",
            "1 invoke W [[:w :y 1]]",
            "0 ok W [[:w :x 1]]",
            "1 ok W [[:w :y 1]]",
            "2 ok R [[:r :y nil] [:r :x 1]]",
            "3 ok R [[:r :x nil] [:r :y 1]]",
        ];
        let report = report(maps(&events).replace('W', write).replace('R', read));
        assert_eq!(&letters(&report)[..4], "nnyy");
        assert_eq!(report.linearizable, Verdict::No(vec![1, 2, 3, 4]));
    }
}

#[test]
fn the_guarantees_about_writes_reach_across_keys() {
    let broken = report(table("A w x 1, A w y 1, B r y 1, B r x "));
    assert_eq!(broken.monotonic_writes, Verdict::No(vec![2, 3, 4, 5]));
    let broken = report(table("A w x 0, A w x 1, A w y 1, B r y 1, B r x 0"));
    assert_eq!(broken.monotonic_writes, Verdict::No(vec![2, 3, 4, 5, 6]));
    let kept = report(table("A w x 1, A w y 1, B r y 1, B r x 1"));
    assert_eq!(kept.monotonic_writes, Verdict::Yes);
    let broken = report(table("A w x 1, B r x 1, B w y 1, C r y 1, C r x "));
    assert_eq!(broken.writes_follow_reads, Verdict::No(vec![2, 3, 4, 5, 6]));
    assert!(
        broken
            .on(history::Consistency::MonotonicWrites)
            .is_untested()
    );
    let kept = report(table("A w x 1, B r x 1, B w y 1, C r y 1, C r x 1"));
    assert_eq!(kept.writes_follow_reads, Verdict::Yes);
}

#[test]
fn one_primary_helps_although_writes_overlap_or_get_no_answer() {
    let text = table("A w x 1, B w x 2, B r x 1, B w x 3") + "C,w,x,4,0,9\nD,w,x,5,1,\n";
    let history = read(text.as_bytes()).expect("a table");
    assert_eq!(&letters(&judge(&history, Budget::default()))[4..], "yuyy");
    assert_eq!(
        &letters(&judge_one_primary(&history, Budget::default()))[4..],
        "nuyy"
    );
    let text = table("A w x 1, A w x 1, B w x 2, B r x 1") + "C,w,x,4,0,9\n";
    let report = judge_one_primary(&read(text.as_bytes()).expect("a table"), Budget::default());
    assert_eq!(report.read_your_writes, Verdict::Unknown);
    assert!(
        !report.to_json().contains("--one-primary"),
        "{}",
        report.to_json()
    );
}

#[test]
fn keys_are_the_same_only_if_clojure_says_so() {
    let keys = |one: &str, other: &str| {
        let text = maps(&[
            &format!("0 invoke write [{one} 1]"),
            &format!("1 invoke write [{other} 1]"),
        ]);
        read(text.as_bytes()).expect("a history").keys.len()
    };
    let all = [
        "1", "\"1\"", "1.0", ":a", "\":a\"", "\"a\"", "a", "nil", "\"nil\"", "[1]", "\"[1]\"",
        "[\"1\"]", "#{1}", "{:a 1}", "{:a 2}",
    ];
    for one in all {
        for other in all {
            assert_eq!(
                keys(one, other),
                1 + usize::from(one != other),
                "{one} {other}"
            );
        }
    }
    for (one, other) in [
        ("[1, 2]", "(1 2)"),
        ("{:a 1 :b 2}", "{:b 2, :a 1}"),
        ("1", "1N"),
        ("\"😀\"", r#""\ud83d\ude00""#),
    ] {
        assert_eq!(keys(one, other), 1, "{one} {other}");
    }
}

#[test]
fn a_field_that_does_not_count_may_have_anything() {
    let deep = ["[".repeat(500), "]".repeat(500)].concat();
    for value in [
        r"\a",
        r"\}",
        r#"[\" \; \( \newline \é]"#,
        "1/3",
        "##NaN",
        "[##-Inf 0x1f 1e400M]",
        "<init>",
        "-",
        "*x*",
        "#'a/b",
        r#"#"[a\"}""#,
        r#"#error {:cause "}\n" :via [{:at [a$b <init> nil -1]}]}"#,
        "#<Timeout java.io: {no answer>",
        "^{:a 1} [b]",
        "#_ 1 2",
        "#:a{:b 1}",
        ":two words",
        "#inst \"2026\"",
        "(a ; }\n b)",
        &deep,
    ] {
        let text =
            file("nil-read.edn").replace("{:type :ok,", &format!("{{:error {value}, :type :ok,"));
        assert_eq!(report(text).linearizable.word(), "no", "{value}");
    }
}

#[test]
fn a_log_is_read_in_all_its_forms() {
    let log = file("jepsen.log");
    let (_, events) = log.split_once(" :concurrency 2}\n").expect("a preamble");
    let bare = events.lines().filter_map(|line| line.split_once("util: "));
    let with = |form: &dyn Fn(&str) -> String| {
        bare.clone()
            .map(|(_, event)| form(event) + "\n")
            .collect::<String>()
    };
    let texts = [
        log.replace(" :nodes", &" :option nil,\n".repeat(5_000)),
        log.replace('\n', "\r\n"),
        log.replace('\t', "    "),
        with(&|event| event.to_owned()),
        with(&|event| format!("{event}\ttimed out: {{\"")),
        with(&|event| format!("INFO  jepsen.util - {}", event.replace('\t', " "))),
        with(&|event| {
            format!(
                "[main] INFO [2019-04-01 11:25:23,722] jepsen worker 3 - jepsen.util {event}\x1b[0m"
            )
        }),
        with(&|event| {
            format!(
                r#"{{"message":"{}","logger_name":"jepsen.util"}}"#,
                event.replace('\t', "\\t")
            )
        }),
    ];
    for text in texts {
        let wide = text.encode_utf16().flat_map(u16::to_le_bytes);
        for bytes in [
            text.as_bytes().to_vec(),
            [b"\xef\xbb\xbf", text.as_bytes()].concat(),
            [0xff, 0xfe].into_iter().chain(wide).collect(),
            [text.as_bytes(), b"Analysis invalid! \xa3\xa8\xff\0\0\n"].concat(),
        ] {
            assert_eq!(letters(&report(&bytes)), "nyyyuuyu", "{text}");
            assert_eq!(
                history::read_owned(bytes).expect("a log").operations.len(),
                3
            );
        }
    }
    assert_eq!(
        letters(&report(log.clone() + "1\t:invoke\t:cas\t[1")),
        "nyyyuuyu"
    );
    // Two values that are no text might be taken for one.
    let error = read(b"0\t:invoke\t:write\t\"\xe9\"\n").expect_err("no text");
    assert!(
        error.to_string().ends_with("Save the file as UTF-8"),
        "{error}"
    );
    let error = read(&log.as_bytes()[..100]).expect_err("no operations");
    assert!(error.to_string().contains("history.edn"), "{error}");
}

#[test]
fn events_on_one_line_are_named_by_their_numbers() {
    let json = file("jepsen-as-json.json");
    let lines = json.replace(",\n ", "\n").replace(['[', ']'], "");
    let one_line = json.replace('\n', "");
    for text in [&json, &lines, &one_line] {
        assert_eq!(report(text).linearizable, report(&json).linearizable);
        assert!(history::lines(text)[4].contains("\"index\":4"), "{text}");
    }
}

#[test]
fn a_workload_that_is_not_judged_is_named() {
    for (text, what) in [
        (
            file("set-read-first.edn"),
            "it has the operation :broadcast",
        ),
        (
            file("read-and-write-txn.edn"),
            "it has a transaction that both reads and writes",
        ),
        (
            maps(&["0 invoke read nil", "0 ok read {0 5, 1 5}"]),
            "it reads or writes the collection {0 5, 1 5}",
        ),
        (
            maps(&[
                "0 invoke txn [[:r 1 nil]]",
                "0 ok txn [[:r 1 [2]]]",
                "0 invoke txn [[:add 1 3]]",
                "0 info txn [[:add 1 3]]",
            ]),
            "it has the operation :add",
        ),
    ] {
        let error = read(text.as_bytes()).expect_err("refused").to_string();
        assert!(
            error.contains(&format!(": this workload is not supported: {what}. ")),
            "{error}"
        );
    }
}

#[test]
fn an_answer_says_what_a_read_returned_and_what_failed() {
    let note = report(file("nil-read.edn"))
        .on(history::Consistency::Linearizable)
        .note()
        .expect("a note");
    assert!(
        note.starts_with("The read of line 3 returned nil.") && note.contains("Knossos"),
        "{note}"
    );
    let failed = report(file("all-failed.edn"));
    assert_eq!(
        failed.on(history::Consistency::Linearizable).reason(),
        Some("All operations failed and were left out.")
    );
}
