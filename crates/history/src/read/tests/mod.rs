use std::assert_matches;

use test_support::{exceeds, try_all};

use super::*;
use crate::{Action, Budget, Operation, Scalar, ValueId, Verdict, judge};

mod foreign;
mod guesses;
mod limits;

const WRITE: &str = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"#;

fn error_of(text: &str) -> String {
    match read(text.as_bytes()) {
        Ok(history) => panic!("{text} is taken: {history:#?}"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn bad_input_names_line_field_value_and_what_is_allowed() {
    let line = |from: &str, to: &str| {
        assert!(WRITE.contains(from), "{from}");
        format!("{WRITE}\n\n{}", WRITE.replace(from, to))
    };
    let cas =
        r#"{"session":"A","op":"cas","key":"x","from":1,"to":2,"ok":true,"invoke":0,"return":1}"#;
    let cases = [
        (
            line("\"write\"", "\"writes\""),
            "line 3: op: \"writes\" is not allowed: \"write\", \"read\", \"cas\" or \"append\"",
        ),
        (
            line("\"write\"", "7"),
            "line 3: op: 7 is not allowed: \"write\", \"read\", \"cas\" or \"append\"",
        ),
        (
            line("\"session\":\"A\",", ""),
            "line 3: session is missing: a string",
        ),
        (
            line("\"x\"", "null"),
            "line 3: key: null is not allowed: a string",
        ),
        (
            line("\"value\":1,", ""),
            "line 3: value is missing: a string, a number, true, false or null",
        ),
        (
            line("\"value\":1", "\"value\":[1]"),
            "line 3: value: an array is not allowed: a string, a number, true, false or null",
        ),
        (
            line("\"invoke\":0", "\"invoke\":null"),
            "line 3: invoke: null is not allowed: a number",
        ),
        (
            line("\"invoke\":0", "\"invoke\":\"0\""),
            "line 3: invoke: \"0\" is not allowed: a number",
        ),
        (
            line(",\"return\":1", ""),
            "line 3: return is missing: a number, or null where the outcome is unknown",
        ),
        (
            line("\"invoke\":0", "\"invoke\":1.5"),
            "line 3: return: 1 is not allowed: null, or a number that is at least invoke, 1.5",
        ),
        (
            line("\"value\"", "\"valeu\""),
            "line 3: value is missing: a string, a number, true, false or null",
        ),
        (
            line("\"key\":\"x\"", "\"key\":\"x\",\"key\":\"y\""),
            r#"line 3: the line, at character 39: "\"key\":\"y\","#,
        ),
        (
            cas.replace("true", "null"),
            "line 1: ok: null is not allowed: true or false; where return is null also null or nothing",
        ),
        (cas.replace("\"from\":1,", ""), "line 1: from is missing"),
        (
            format!("{WRITE}\n[1]"),
            "line 2: the line: an array is not allowed: one JSON object a line",
        ),
        (
            format!("{WRITE}\n{{\"session\":"),
            "line 2: the line, at character 12: its end is not allowed: a JSON value",
        ),
        (
            format!("{WRITE} {WRITE}"),
            "is not allowed: nothing after the end of the object",
        ),
        (
            "{\"initial\":[]}".to_owned(),
            "line 1: initial: an array is not allowed: an object of keys",
        ),
        (
            "{\"initial\":{\"x\":{}}}".to_owned(),
            "line 1: initial.x: an object is not allowed: a string, a number, true, false or null",
        ),
        (
            "{\"version_order\":{\"x\":1}}".to_owned(),
            "line 1: version_order.x: 1 is not allowed: an array of values",
        ),
        (
            "{\"version_order\":{\"x\":[[1]]}}".to_owned(),
            "line 1: version_order.x: an array is not allowed: a string, a number, true, false or null",
        ),
    ];
    for (text, expected) in cases {
        let error = error_of(&text);
        assert!(error.contains(expected), "{text}\n{error}\n{expected}");
        assert!(
            error.starts_with("line ") && error.lines().count() == 1,
            "{error}"
        );
    }
}

#[test]
#[ignore = "two million operations"]
fn weekly_the_operations_have_a_limit() {
    let lines = format!("{WRITE}\n").repeat(LINES_MAX + 1);
    assert_eq!(
        error_of(&lines),
        "line 2000001: the file: 2,000,001 operations is not allowed: at most 2,000,000 operations"
    );
}

#[test]
fn everything_has_a_limit() {
    let many = |count: usize, of: &dyn Fn(usize) -> String| -> String {
        (0..count).map(|number| of(number) + "\n").collect()
    };
    let sessions = many(SESSIONS_MAX + 1, &|number| {
        WRITE.replace("\"A\"", &format!("\"{number}\""))
    });
    assert_eq!(
        error_of(&sessions),
        "line 10001: session: 10,001 sessions is not allowed: at most 10,000 sessions"
    );
    let keys = many(KEYS_MAX + 1, &|number| {
        WRITE.replace("\"x\"", &format!("\"{number}\""))
    });
    assert_eq!(
        error_of(&keys),
        "line 10001: key: 10,001 keys is not allowed: at most 10,000 keys"
    );
    let bytes = " ".repeat(FILE_BYTES_MAX + 1);
    assert_eq!(
        error_of(&bytes),
        "the file: more than 256 MB is not allowed: at most 256 MB"
    );
}

#[test]
fn blank_lines_count_and_marks_of_other_systems_are_tolerated() {
    let text = format!("\u{feff}{{\"initial\":{{\"x\":0}}}}\r\n\r\n  {WRITE}\r\n\t\n");
    let history = read(text.as_bytes()).unwrap();
    assert_eq!(history.operations[0].line, 3);
    assert_eq!(
        history.values[history.initial[0].0 as usize].to_string(),
        "0"
    );
    assert!(read(b"").unwrap().operations.is_empty());
    assert!(error_of("\n\u{1}").starts_with("line 2: "));
    let latin = [WRITE.as_bytes(), b"\n{\"session\":\"\xe9\"}"].concat();
    assert_eq!(
        read(&latin).unwrap_err().to_string(),
        "line 2: the line: character 13 is not allowed: only UTF-8. Save the file as UTF-8"
    );
}

#[test]
fn times_and_values_are_compared_exactly() {
    let text = r#"
        {"session":"A","op":"write","key":"x","value":9007199254740993,"invoke":1700000000000000001,"return":1700000000000000002}
        {"session":"B","op":"read","key":"x","value":9007199254740993.0,"invoke":1700000000000000003,"return":1.700000000000000004e18}
        {"session":"C","op":"read","key":"x","value":9007199254740992,"invoke":0.1,"return":0.30000000000000004}"#;
    let history = read(text.as_bytes()).unwrap();
    let [third, first, second] = history.operations[..] else {
        panic!("{history:#?}")
    };
    assert!(first.ends < Some(second.begins) && third.ends < Some(first.begins));
    assert_eq!(second.action, Action::Read(first.wrote().unwrap()));
    assert_ne!(third.saw(), first.wrote());
}

#[test]
fn an_unknown_outcome_says_nothing_whatever_ok_says() {
    let cas = |rest: &str| {
        format!(
            r#"{{"session":"A","op":"cas","key":"x","from":1,"to":2,{rest}"invoke":0,"return":null}}"#
        )
    };
    for rest in ["", "\"ok\":null,", "\"ok\":true,", "\"ok\":false,"] {
        let history = read(cas(rest).as_bytes()).unwrap();
        assert_matches!(
            history.operations[..],
            [Operation {
                action: Action::Swap(..),
                ends: None,
                ..
            }]
        );
    }
    let read_of = r#"{"session":"A","op":"read","key":"x","invoke":0,"return":null}"#;
    assert!(read(read_of.as_bytes()).unwrap().operations.is_empty());
}

/// Some bytes of a history are changed, removed or doubled.
#[test]
fn no_bytes_make_it_panic() {
    let text = [
        r#"{"initial":{"x":0,"y":"a"},"version_order":{"x":[0,1,2]}}"#,
        WRITE,
        r#"{"session":"B","op":"read","key":"x","value":1,"invoke":2,"return":3}"#,
        r#"{"session":"C","op":"cas","key":"x","from":1,"to":2,"ok":true,"invoke":4,"return":6e0}"#,
        r#"{"session":"C","op":"cas","key":"y","from":null,"to":"\u00e9","ok":false,"invoke":-7,"return":null}"#,
    ]
    .join("\n");
    let (mut taken, mut refused) = (0, 0);
    try_all(60_000, |_, random| {
        let mut bytes = text.clone().into_bytes();
        for _ in 0..random.between(1, 4) {
            let at = random.below(bytes.len() as u32) as usize;
            match random.below(4) {
                // Mostly only digits change, so that the text often remains a history.
                _ if bytes[at].is_ascii_digit() || random.percent(70) => {
                    let digits: Vec<usize> = (0..bytes.len())
                        .filter(|at| bytes[*at].is_ascii_digit())
                        .collect();
                    if !digits.is_empty() {
                        let at = digits[random.below(digits.len() as u32) as usize];
                        bytes[at] = b'0' + random.below(10) as u8;
                    }
                }
                0 => bytes[at] = random.below(256) as u8,
                1 => bytes[at] = b"{}[]\",:0123456789.eE+-nul\\ \n"[random.below(27) as usize],
                2 => drop(bytes.remove(at)),
                _ => bytes.insert(at, bytes[at]),
            }
        }
        match read(&bytes) {
            Ok(history) => {
                taken += 1;
                let report = judge(&history, Budget { steps: 100_000 });
                for (_, verdict) in report.verdicts() {
                    assert!(!matches!(verdict, Verdict::No(lines) if lines.is_empty()));
                }
            }
            Err(error) => {
                refused += 1;
                assert_eq!(error.to_string().lines().count(), 1, "{error}");
            }
        }
    });
    assert!(
        exceeds(taken, 3_000) && exceeds(refused, 20_000),
        "{taken} {refused}"
    );
}

/// Whether a text is linearizable, and if not, the lines that prove it.
fn linearizable(text: &str) -> Verdict {
    let history = read(text.as_bytes()).unwrap_or_else(|error| panic!("{error}"));
    judge(&history, Budget::default()).linearizable
}

#[test]
fn a_history_of_jepsen_is_read_as_it_is() {
    let stale = r#"
; B reads 0 after A has written 1.
{:type :invoke, :f :write, :value 0, :process 0, :time 1, :index 0}
{:type :ok, :f :write, :value 0, :process 0, :time 2, :index 1}
{:type :info, :f :start, :process :nemesis, :time 3}
{:type :invoke, :f :write, :value 1, :process 0}
{:type :ok, :f :write, :value 1, :process 0}
{:type :invoke, :f :read, :value nil, :process 1}
{:type :ok, :f :read, :value 0, :process 1, :error #{:none}}
"#;
    assert_eq!(linearizable(stale), Verdict::No(vec![6, 8]));
    // A write that has failed did not happen. One without an answer may have.
    let failed = stale.replace(":ok, :f :write, :value 1", ":fail, :f :write, :value 1");
    assert_eq!(linearizable(&failed), Verdict::Yes);
    let unknown = stale.replace(":ok, :f :write, :value 1", ":info, :f :write, :value 1");
    assert_eq!(linearizable(&unknown), Verdict::Yes);
    // All maps in one list, as records.
    let listed = stale.replace("{:type", "#jepsen.history.Op{:type");
    assert_eq!(
        linearizable(&format!("[{listed}]")),
        Verdict::No(vec![6, 8])
    );
}

#[test]
fn jepsen_has_independent_keys_swaps_and_locks() {
    let keyed = r#"
{:type :invoke, :f :cas, :value ["a" [nil 1]], :process 0}
{:type :ok, :f :cas, :value ["a" [nil 1]], :process 0}
{:type :invoke, :f :read, :value ["b" nil], :process 0}
{:type :ok, :f :read, :value ["b" nil], :process 0}
"#;
    let history = read(keyed.as_bytes()).unwrap();
    assert_eq!(history.keys, ["a", "b"]);
    assert_eq!(linearizable(keyed), Verdict::Yes);
    let lock = r#"
{:type :invoke, :f :acquire, :value nil, :process 0}
{:type :ok, :f :acquire, :value nil, :process 0}
{:type :invoke, :f :acquire, :value nil, :process 1}
{:type :ok, :f :acquire, :value nil, :process 1}
"#;
    assert_matches!(linearizable(lock), Verdict::No(_));
    let released = lock.replacen(
        ":acquire, :value nil, :process 1",
        ":release, :value nil, :process 0",
        2,
    );
    assert_eq!(linearizable(&released), Verdict::Yes);
    assert_eq!(
        error_of("{:type :invoke, :f :enqueue, :value [1 2], :process 0}"),
        "line 1: this workload is not supported: it has the operation :enqueue. Replicascope judges registers and locks: :read, :write, :append, :cas, :acquire, :release, and a :txn with one write or only reads"
    );
    assert!(error_of("{:type :ok, :f :read, :value 1, :process 0}").contains("process: 0"));
    assert!(error_of("{:type :invoke, :f :read").contains("its end is not allowed"));
    let deep = format!("{{:type {}", "#_".repeat(1_000_000));
    assert!(error_of(&deep).contains("at most 32 deep"));
}

#[test]
fn a_table_is_read_by_its_header() {
    let table = "Client;Operation;Key;Value;Start;End;Replica\r\n\
        1;w;x;0;2026-05-01T12:00:00Z;2026-05-01T12:00:00.5Z;a\r\n\
        1;w;x;\"1\";2026-05-01T12:00:01Z;2026-05-01T14:00:02+02:00;a\r\n\
        2;r;x;0;2026-05-01T12:00:03Z;2026-05-01T12:00:04Z;b\r\n";
    assert_eq!(linearizable(table), Verdict::No(vec![3, 4]));
    let without_an_end = table.replace("2026-05-01T14:00:02+02:00", "");
    assert_eq!(linearizable(&without_an_end), Verdict::Yes);
    let wide: Vec<u8> = [0xff, 0xfe]
        .into_iter()
        .chain(table.encode_utf16().flat_map(u16::to_le_bytes))
        .collect();
    assert_eq!(read(&wide).unwrap().operations.len(), 3);
    assert!(
        read(&wide[2..])
            .unwrap_err()
            .to_string()
            .ends_with("Save the file as UTF-8")
    );
    assert_eq!(
        error_of("client,op,key,value,start\n1,w,x,0,1"),
        "line 1: the column return is missing. The header has only client, op, key, value, start"
    );
}

#[test]
fn objects_may_be_in_an_array_and_over_several_lines() {
    let spread = WRITE
        .replace(',', ",\n  ")
        .replace('{', "{\n")
        .replace('}', "\n}");
    for text in [
        format!("[{WRITE},\n {WRITE}]"),
        format!("{spread}\n{spread}"),
        format!("[\n{spread},{spread}\n]"),
    ] {
        assert_eq!(read(text.as_bytes()).unwrap().operations.len(), 2, "{text}");
    }
    assert!(error_of("[{\"session\": \"A\"").starts_with("line 1: the line"));
    // On one line, the entries are counted.
    let read_nothing = WRITE.replace("write", "read").replace('1', "2");
    let array = format!("[{WRITE},{read_nothing}]");
    assert_eq!(linearizable(&array), Verdict::No(vec![2]));
    assert!(doubts_of(&array)[0].contains("number of an entry"));
    assert_eq!(
        error_of(&array.replace("read", "look")),
        "line 1: entry 2, op: \"look\" is not allowed: \"write\", \"read\", \"cas\" or \"append\""
    );
}

#[test]
fn a_number_is_a_name_and_other_fields_do_no_harm() {
    let numbers = WRITE
        .replace("\"A\"", "7")
        .replace("\"x\"", "12")
        .replace('{', "{\"node\":\"n1\",");
    let history = read(numbers.as_bytes()).unwrap();
    assert_eq!((&*history.sessions[0], &*history.keys[0]), ("7", "12"));
}

#[test]
fn one_primary_shows_the_order_of_writes_that_do_not_overlap() {
    let line = |op: &str, value: u32, from: u32| {
        format!(
            r#"{{"session":"A","op":"{op}","key":"x","value":{value},"invoke":{from},"return":{}}}"#,
            from + 1
        )
    };
    let text = [line("write", 1, 0), line("write", 2, 2), line("read", 1, 4)].join("\n");
    let judged = |text: &str| {
        let history = read(text.as_bytes()).unwrap().of_one_primary();
        judge(&history, Budget::default()).read_your_writes
    };
    assert_eq!(judged(&text), Verdict::No(vec![2, 3]));
    let overlapping = text.replace("\"invoke\":2", "\"invoke\":1");
    // Now only the session's own order shows which write came last.
    assert_eq!(judged(&overlapping), Verdict::No(vec![1, 2, 3]));
    assert_ne!(
        judged(&overlapping.replacen("\"A\"", "\"B\"", 1)).word(),
        "no"
    );
}

/// Spreadsheets and other programs write the same table in different ways.
#[test]
fn blanks_and_quotes_in_a_table_say_nothing() {
    let table =
        "session,op,key,value,invoke,return\nA,write,x,1,0,1\nB,read,x,1,2,3\nB,read,y,,4,5\n";
    let operations = |table: &str| {
        let history = read(table.as_bytes()).unwrap();
        let operations = history.operations.iter();
        let actions: Vec<_> = operations
            .map(|one| (one.session, one.key, one.action))
            .collect();
        (history.sessions, history.values, actions)
    };
    let quoted = |line: &str| format!("\"{}\"\n", line.replace(',', "\",\""));
    for other in [
        table.replace(',', ", "),
        table.replace('\n', "\n  ,,\n"),
        table.replace('\n', "\r"),
        table.lines().map(quoted).collect(),
        table
            .lines()
            .map(quoted)
            .collect::<String>()
            .replace(',', ", "),
    ] {
        assert_eq!(operations(&other), operations(table), "{other}");
    }
}

#[test]
fn a_scenario_is_no_history() {
    let scenario = include_str!("../../../../../scenarios/double-transfer.json");
    assert_eq!(
        error_of(scenario),
        "the file is a scenario, and not a history. `replicascope run` runs a scenario, and so does “Write” on the page"
    );
}

#[test]
fn what_stands_above_a_table_or_around_a_text_says_nothing() {
    let table = "session,op,key,value,invoke,return\nA,write,x,1,0,1\nB,read,x,2,2,3\n";
    let line = WRITE.replace("}", ",}");
    for (text, operations) in [
        (format!("Run of Monday,,,,,\n,,,,,\n{table}"), 2),
        (format!("# Exported on Monday\n{table}"), 2),
        (format!("sep=,\n{table}"), 2),
        (format!("```csv\n{table}```\n"), 2),
        (format!("```\n{WRITE}\n```"), 1),
        (format!("{line}\n{line}"), 2),
    ] {
        let history = read(text.as_bytes());
        let history = history.unwrap_or_else(|error| panic!("{text}: {error}"));
        assert_eq!(history.operations.len(), operations, "{text}");
        let first = text.lines().position(|line| line.contains("write"));
        assert_eq!(
            first.map(|first| first as u32 + 1),
            Some(history.operations[0].line)
        );
    }
}

#[test]
fn fields_and_operations_can_have_the_names_that_stores_give_them() {
    let lines = r#"{"clientId":0,"op":"put","key":"x","value":"1","call":10,"return":20}
{"clientId":1,"op":"GET","key":"x","value":"1","call":30,"return":40}"#;
    let history = read(lines.as_bytes()).unwrap();
    assert_eq!(history.sessions, ["0", "1"]);
    let actions = history.operations.iter().map(|one| one.action);
    assert_eq!(
        actions.collect::<Vec<_>>(),
        [Action::Write(ValueId(1)), Action::Read(ValueId(1))]
    );
}

/// The doubts about a history that can be read.
fn doubts_of(text: &str) -> Vec<String> {
    let history = read(text.as_bytes()).unwrap_or_else(|error| panic!("{text}: {error}"));
    history.doubts()
}

#[test]
fn an_operation_that_has_failed_has_an_unknown_outcome() {
    let write = |ok: &str| {
        format!(
            "{}\n{}",
            WRITE.replace("\"invoke\"", &format!("{ok}\"invoke\"")),
            r#"{"session":"B","op":"read","key":"x","value":null,"invoke":2,"return":3}"#
        )
    };
    for ok in ["", "\"ok\":true,", "\"ok\":null,", "\"success\":true,"] {
        assert_eq!(linearizable(&write(ok)), Verdict::No(vec![1, 2]), "{ok}");
    }
    for ok in [
        "\"ok\":false,",
        "\"ok\":0,",
        "\"ok\":\"no\",",
        "\"ok\":\"f\",",
        "\"ok\":\"fail\",",
    ] {
        let text = write(ok);
        assert_eq!(linearizable(&text), Verdict::Yes, "{ok}");
        // The write may have happened in spite of the error.
        let seen = text.replace("null", "1");
        assert_eq!(linearizable(&seen), Verdict::Yes, "{ok}");
        assert!(doubts_of(&text).is_empty());
    }
    let failed = r#"{"session":"B","op":"read","key":"x","ok":false,"invoke":2,"return":3}"#;
    assert_eq!(read(failed.as_bytes()).unwrap().unanswered_reads, 1);
    let table = "session,op,key,value,ok,invoke,return\nA,write,x,1,false,0,1\nB,read,x,,,7,8";
    assert_eq!(linearizable(table), Verdict::Yes);
    for odd in ["timeout", "FALSCH", ""] {
        let expected = format!("line 1: ok: \"{odd}\" is not allowed: true or false");
        assert_eq!(error_of(&write(&format!("\"ok\":\"{odd}\","))), expected);
    }
}

#[test]
fn a_failure_in_another_field_is_no_secret() {
    let table = |name: &str, value: &str| {
        format!(
            "session,op,key,value,invoke,return,{name}\nA,write,x,1,0,1,ok\nA,write,x,2,2,3,{value}\nB,read,x,1,4,5,"
        )
    };
    for (name, value) in [
        ("status", "failed"),
        ("Error", "timeout"),
        ("outcome", "500 Server Error"),
    ] {
        let doubts = doubts_of(&table(name, value));
        assert!(
            doubts[0].starts_with("Line 3: ") && doubts[0].contains("does not count"),
            "{doubts:?}"
        );
    }
    for (name, value) in [
        ("status", "OK"),
        ("error", "none"),
        ("replica", "failed"),
        ("failed", "false"),
    ] {
        assert!(doubts_of(&table(name, value)).is_empty(), "{name}, {value}");
    }
    let line = WRITE.replace('}', ",\"error\":\"timeout\"}");
    assert!(doubts_of(&line)[0].contains("error is \"timeout\""));
    assert!(doubts_of(&line.replace('}', ",\"ok\":false}")).is_empty());
}

#[test]
fn what_may_be_missing_is_said() {
    let cut_off = format!("[\n{WRITE},\n{WRITE},\n");
    assert!(error_of(&cut_off).contains("an array without its end is not allowed"));
    let merged =
        "session,op,key,value,invoke,return\nA,write,x,2,0,1\nB,write,x,,2,3\nC,read,x,,4,5";
    assert_eq!(
        doubts_of(merged),
        ["Line 3 writes an empty value, which counts as null."]
    );
    let order = |first: &str| format!("{{\"version_order\":{{\"x\":[{first}]}}}}\n{WRITE}");
    assert!(doubts_of(&order("\"1\""))[0].starts_with("The version_order of x has no value"));
    assert!(doubts_of(&order("1")).is_empty());
}

#[test]
fn times_that_were_rounded_are_doubted() {
    let table = |times: [&str; 6]| {
        let [a, b, c, d, e, f] = times;
        format!(
            "session,op,key,value,invoke,return\nA,write,x,1,{a},{b}\nA,write,x,2,{c},{d}\nB,read,x,1,{e},{f}"
        )
    };
    let exact = table([
        "1700000000001",
        "1700000000002",
        "1700000000003",
        "1700000000004",
        "1700000000005",
        "1700000000006",
    ]);
    assert_eq!(linearizable(&exact), Verdict::No(vec![3, 4]));
    assert!(doubts_of(&exact).is_empty());
    for (rounded, expected) in [
        (
            "1.70E+12",
            "Line 2 has the number 1.70E+12, which looks rounded",
        ),
        ("2024-05-01 12:00", "Line 2 has a time without seconds"),
        (
            "1700000000000000000",
            "All times of lines 2 and 3 are the same",
        ),
    ] {
        let doubts = doubts_of(&table([rounded; 6]));
        assert!(
            doubts.len() == 1 && doubts[0].starts_with(expected),
            "{doubts:?}"
        );
    }
    // Whole seconds matter only where one operation ends and another one begins.
    let seconds = |first_ends: u32, second_begins: u32| {
        let [a, b, c, d, e, f] = [0, first_ends, second_begins, 4, 4, 5]
            .map(|second| format!("2026-05-01 10:00:0{second}"));
        doubts_of(&table([&a, &b, &c, &d, &e, &f]))
    };
    let touching = "All times are whole seconds, and line 4 begins in the second in which line 3";
    assert!(seconds(1, 2)[0].starts_with(touching));
    assert!(seconds(0, 0)[0].starts_with("All times are whole seconds, and line 3 begins"));
    let apart = table([1, 2, 3, 4, 5, 6].map(|_| "0"))
        .replace(",0,0", ",2026-05-01 10:00:00,2026-05-01 10:00:00.5");
    assert!(
        doubts_of(&apart)
            .iter()
            .all(|doubt| !doubt.contains("whole seconds"))
    );
    // A spreadsheet keeps 15 digits. But a clock may know milliseconds only.
    for (ends, is_cut_off) in [("230000", true), ("000000", false)] {
        let times = ["1", "2", "3", "4", "5", "6"];
        let times = times.map(|digit| format!("174610080012{digit}{ends}"));
        let doubts = doubts_of(&table(times.each_ref().map(String::as_str)));
        assert_eq!(!doubts.is_empty(), is_cut_off, "{doubts:?}");
    }
    let of_three = table(["1.70E+12"; 6]).replace("A,write,x,2", "C,write,x,2");
    assert_eq!(doubts_of(&of_three).len(), 1);
    // The times are exact, but the values are not.
    let with = |value: &str| {
        let exact = exact.replace(",x,1,", &format!(",x,{value},"));
        exact.replace(",x,2,", &format!(",x,{value},"))
    };
    for rounded in ["1.23457E+15", "12345678901230000"] {
        assert_eq!(linearizable(&with(rounded)), Verdict::Yes);
        let doubts = doubts_of(&with(rounded));
        assert!(doubts[0].contains("looks rounded"), "{doubts:?}");
    }
    for value in ["1.5e+1", "1E0", "12.5", "1234567890123001", "100000"] {
        let table = exact.replace(",x,1,", &format!(",x,{value},"));
        assert!(doubts_of(&table).is_empty(), "{value}");
    }
}

#[test]
fn a_table_has_its_times_as_its_country_writes_them() {
    let table = |times: &str| {
        let [a, b, c, d] = times.split(' ').collect::<Vec<_>>()[..] else {
            panic!("{times}")
        };
        format!("session;op;key;value;invoke;return\nA;write;x;1;{a};{b}\nB;read;x;1;{c};{d}")
    };
    assert_eq!(linearizable(&table("0,5 1,5 2,5 3,5")), Verdict::Yes);
    assert_eq!(linearizable(&table("990,5 999 1.001 1.002")), Verdict::Yes);
    assert_eq!(linearizable(&table("990 999 1001 1002")), Verdict::Yes);
    assert_eq!(
        error_of(&table("990 999 1.001 1.002")),
        "line 3: a time: \"1.001\" is not allowed: all times with a point before the decimals, and nothing after the thousands. Here the point may be either. If decimals follow it, give whole numbers some too: 13.0"
    );
}

/// A table with commas between its columns has numbers with a comma in quotes.
#[test]
fn a_comma_in_a_time_is_read_only_if_its_meaning_is_sure() {
    let table = |times: [&str; 6]| {
        let [a, b, c, d, e, f] = times.map(|time| {
            if time.contains(',') {
                format!("\"{time}\"")
            } else {
                time.to_owned()
            }
        });
        format!(
            "session,op,key,value,invoke,return\nA,write,x,1,{a},{b}\nB,write,x,2,{c},{d}\nC,read,x,1,{e},{f}"
        )
    };
    assert_eq!(
        error_of(&table(["1", "1,125", "2", "3", "4", "5"])),
        "line 2: a time: \"1,125\" is not allowed: all times with a point before the decimals, and nothing after the thousands. Here the comma may be either. If decimals follow it, give whole numbers some too: 13,0"
    );
    for times in [
        ["0,5", "1,125", "2", "3", "4", "5"],
        ["990", "995", "999", "1,001", "1,002", "1,003"],
        ["1,001", "1,002", "1,003", "1,004", "1,005", "1,006"],
    ] {
        assert_eq!(
            linearizable(&table(times)),
            Verdict::No(vec![3, 4]),
            "{times:?}"
        );
    }
    // Without quotes, the comma parts the number.
    let parted = "session,op,key,value,invoke,return\nA,write,x,1,0,5,1,5\nB,read,x,1,6,5,7,5";
    assert_eq!(
        error_of(parted),
        "line 2: the line: 8 cells is not allowed: 6, as many as the table has columns. If a number has a comma, write a point, as 0.5"
    );
}

#[test]
fn times_in_several_forms_are_doubted() {
    let table = |first: &str, second: &str| {
        format!(
            "session,op,key,value,invoke,return\nA,write,x,1,{first},{first}\nB,read,x,1,{second},{second}"
        )
    };
    // This may be the first of May, or of the fifth month of the year 1.
    let short = read(table("01-05-26 12:00:00", "01-05-26 12:00:01").as_bytes());
    let error = short.unwrap_err().to_string();
    assert!(error.contains("such as 2026-05-01T12:00:00Z"), "{error}");
    let (zone, none) = ("2026-05-13T12:00:00Z", "2026-05-13 14:00:02");
    let other = "2026-05-13T14:00:02+02:00";
    for (first, second, expected) in [
        (
            zone,
            none,
            "Line 2 has a time with a zone, and line 3 has one without.",
        ),
        (
            none,
            zone,
            "Line 3 has a time with a zone, and line 2 has one without.",
        ),
        (
            "0",
            zone,
            "Line 2 has a number as its time, and line 3 has a date.",
        ),
        (
            none,
            "7",
            "Line 3 has a number as its time, and line 2 has a date.",
        ),
    ] {
        let doubts = doubts_of(&table(first, second));
        assert!(
            doubts.len() == 1 && doubts[0].starts_with(expected),
            "{doubts:?}"
        );
    }
    for (first, second) in [(zone, other), (none, "2026-05-13 14:00:03"), ("0", "7.5")] {
        assert!(doubts_of(&table(first, second)).is_empty());
    }
}

#[test]
fn a_message_about_a_text_names_the_cause() {
    for (text, expected) in [
        (
            WRITE.replace('"', "'"),
            "write straight double quotes, as \"session\"",
        ),
        (
            WRITE.replace('"', "“"),
            "write straight double quotes, as \"session\"",
        ),
        (
            WRITE.replace("\"A\"", "”A”"),
            "write straight double quotes, as \"session\"",
        ),
        (
            "{:type :invok, :f :write, :value 1, :process 0}".to_owned(),
            "line 1: type: :invok is not allowed: :invoke, :ok, :fail or :info",
        ),
    ] {
        let error = error_of(&text);
        assert!(error.ends_with(expected), "{error}");
    }
}

#[test]
fn a_table_says_which_of_its_cells_count() {
    let table = "session,op,key,value,invoke,return,value\nA,write,x,1,0,1,9\nB,read,x,1,2,3,8";
    assert_eq!(
        doubts_of(table),
        [
            "Columns 4 (\"value\") and 7 (\"value\") of the table mean the same. Only the first one counts."
        ]
    );
    let remark = "session,op,key,value,invoke,return\nA,write,x,1,0,5,,again";
    assert!(doubts_of(remark)[0].starts_with("Line 2 has more cells"));
    // This may be 0.5 and 0.6, so that the other cells are in the wrong columns.
    let parted = "session,op,key,value,invoke,return\nA,write,x,1,0,5,0,6";
    assert!(error_of(parted).starts_with("line 2: the line: 8 cells is not allowed: 6"));
    let null = "session,op,key,value,invoke,return\nA,write,x,NULL,0,NULL\nB,read,x,,2,3";
    assert_eq!(linearizable(null), Verdict::Yes);
    assert_eq!(read(null.as_bytes()).unwrap().operations[0].ends, None);
}

#[test]
fn a_file_that_is_no_text_is_refused_for_that() {
    let table = b"session;op;key;value;invoke;return\nJ\xfcrgen;write;x;1;0;1\n";
    assert_eq!(
        read(table).unwrap_err().to_string(),
        "line 2: the line: character 2 is not allowed: only UTF-8. Save the file as UTF-8"
    );
    for (first, said) in [
        (
            &b"PK\x03\x04\x14\0\0\0\x08\0a.csv"[..],
            "a ZIP file is not allowed: a text. Unpack it first",
        ),
        (
            b"\x1f\x8b\x08\0",
            "a gzip file is not allowed: a text. Unpack it first",
        ),
        (b"PK\x03\x04\x14\0[Content_Types].xml", "an Excel workbook"),
        (
            b"%PDF-1.7\n%\xff",
            "a PDF is not allowed: a text. Open it in",
        ),
        (b"SQLite format 3\0", "an SQLite database"),
    ] {
        let refused = read(first).unwrap_err().to_string();
        assert!(refused.contains(said), "{refused}");
    }
}

#[test]
fn spaces_of_all_kinds_may_be_between_words() {
    for space in ['\u{a0}', '\u{202f}', '\u{200b}', '\u{feff}', '\u{3000}'] {
        let spaced = WRITE.replace(',', &format!(",{space}"));
        for text in [
            format!("{space}{spaced}{space}\n{space}"),
            format!("[{spaced},{space}\n{spaced}]"),
            format!(
                "session,op,key,value,invoke,return\nA,{space}write{space},x,{space}1{space},0,1"
            ),
            format!("{{:process 0,{space}:type :invoke{space}:f :write{space}:value 1}}"),
        ] {
            let history = read(text.as_bytes());
            let history = history.unwrap_or_else(|error| panic!("{text}: {error}"));
            assert!(!history.operations.is_empty(), "{text}");
        }
    }
}

#[test]
fn initial_values_may_come_later_but_only_once() {
    let initial = r#"{"initial":{"x":7}}"#;
    let read_7 = r#"{"session":"B","op":"read","key":"x","value":7,"invoke":0,"return":1}"#;
    let text = [read_7, initial].join("\n");
    assert_eq!(linearizable(&text), Verdict::Yes);
    assert_eq!(linearizable(read_7), Verdict::No(vec![1]));
    let twice = [initial, read_7, initial].join("\n");
    let refused = error_of(&twice);
    assert!(
        refused.starts_with("line 3: initial.x: 7 is not allowed: one for each key"),
        "{refused}"
    );
}

#[test]
fn comments_may_be_anywhere() {
    let lines = format!("# a, b\n{WRITE}\n# c\n// d, e\n{WRITE}");
    assert_eq!(read(lines.as_bytes()).unwrap().operations.len(), 2);
    let header = "session,op,key,value,invoke,return\n";
    let sessions = |table: &str| {
        let history = read([header, table].concat().as_bytes()).unwrap();
        assert!(history.doubts().is_empty(), "{:?}", history.doubts());
        history.sessions
    };
    let table = "A,write,x,1,0,1\n# then, read\n// and,,,,,\nB,read,x,1,2,3\n# end";
    assert_eq!(sessions(table), ["A", "B"]);
    // An operation may be in a comment.
    let table = "A,write,x,1,0,1\n# C,write,x,3,0,1\n// D,write,x,3,0,1\nB,read,x,1,2,3";
    assert_eq!(sessions(table), ["A", "B"]);
    // But a session may have a name that looks like one.
    let table = "#1,write,x,1,0,1\n# then, read\n#2,read,x,1,2,3";
    assert_eq!(sessions(table), ["#1", "#2"]);
    assert_eq!(
        sessions(&table.replace("#2", "B").replace("#1", "\"#1\"")),
        ["#1", "B"]
    );
    let unclear = table.replace("#2", "B");
    let doubts = doubts_of(&[header, &unclear].concat());
    assert!(
        doubts[0].starts_with("Line 2 begins with #, so it does not count"),
        "{doubts:?}"
    );
}

#[test]
fn a_transaction_of_jepsen_may_read_several_keys() {
    let text = r#"
{:type :invoke, :f :txn, :value [[:w "x" 1]], :process 0}
{:type :ok, :f :txn, :value [[:w "x" 1]], :process 0}
{:type :invoke, :f :txn, :value [[:r "x" nil] [:r "y" nil]], :process 1}
{:type :ok, :f :txn, :value [[:r "x" nil] [:r "y" nil]], :process 1}
"#;
    assert_eq!(linearizable(text), Verdict::No(vec![2, 4]));
    let seen = text.replace(
        r#"[:r "x" nil] [:r "y" nil]], :process 1}
"#,
        r#"[:r "x" 1] [:r "y" nil]], :process 1}
"#,
    );
    assert_eq!(linearizable(&seen), Verdict::Yes);
    assert!(doubts_of(text).is_empty());
    let many = text.replace(r#"[[:w "x" 1]]"#, r#"[[:w "x" 1] [:w "y" 1]]"#);
    assert!(error_of(&many).contains("a transaction with several writes"));
}

#[test]
fn words_for_a_missing_value_are_doubted() {
    let doubts = |value: &str| {
        let row = format!("B,read,x,{value},2,3");
        doubts_of(&format!("session,op,key,value,invoke,return\n{row}"))
    };
    for word in ["None", "nil", "NaN", "(null)"] {
        let start = format!("\"{word}\" in line 2 counts as a text. ");
        assert!(doubts(word)[0].starts_with(&start), "{word}");
    }
    for value in ["", "NULL", "noon", "\"None\""] {
        assert!(doubts(value).is_empty(), "{value}");
    }
}

#[test]
fn a_row_that_is_no_operation_is_named() {
    let table = "session,op,key,value,invoke,return\nA,write,x,1,0,1\nTotal,,,1,,1";
    assert_eq!(
        error_of(table),
        "line 3: op is missing: \"write\", \"read\", \"cas\" or \"append\". If this is no operation but a total, for example, delete it"
    );
}

#[test]
fn what_was_there_before_may_share_a_line_with_an_operation() {
    let read = r#""session":"A","op":"read","key":"x","value":5,"invoke":0,"return":1}"#;
    let initial = r#""initial":{"x":5}"#;
    let alone = crate::read(format!("{{{initial}}}\n{{{read}").as_bytes()).unwrap();
    let shared = crate::read(format!("{{{initial},{read}").as_bytes()).unwrap();
    assert_eq!(shared.initial, alone.initial);
    assert_eq!(shared.initial.len(), 1);
    // A field of another kind has this name by chance.
    let other = crate::read(format!("{{\"initial\":5,{read}").as_bytes()).unwrap();
    assert_eq!(other.operations.len(), 1);
}

#[test]
fn values_have_the_decimal_mark_of_their_table() {
    let verdict = |rows: &str| {
        let text = format!("session;op;key;value;invoke;return\n{rows}");
        let history = crate::read(text.as_bytes()).unwrap();
        let report = crate::judge(&history, crate::Budget::default());
        (report.linearizable.word(), history.doubts().len())
    };
    for (written, read, expected) in [
        ("1,5", "1,50", ("yes", 1)),
        ("1", "1,0", ("yes", 1)),
        ("1,5", "1,05", ("no", 0)),
        ("1", "1.000", ("no", 0)),
    ] {
        let rows = format!("A;write;x;{written};0,5;1,5\nB;read;x;{read};2,5;3,5");
        assert_eq!(verdict(&rows), expected, "{written} {read}");
    }
    // The times alone don't show it.
    assert_eq!(verdict("A;write;x;1,5;0;1\nB;read;x;1,50;2;3"), ("yes", 1));
}

#[test]
fn a_quote_that_swallows_lines_is_refused_or_named() {
    let table = |rows: &str| format!("session,op,key,value,invoke,return\n{rows}");
    assert_eq!(
        error_of(&table(
            "A,write,y,\"a,2,3\nB,read,x,1,4,5\nB,write,y,\"b,6,7"
        )),
        "line 4: the line: \"b,6,7\" is not allowed: a separator or the end of the line after a closing quote. Write a quote inside a value twice"
    );
    let doubts = doubts_of(&table(
        "A,write,y,\"a,2,3\nB,read,x,1,4,5\nB,write,y,b\",6,7",
    ));
    assert_eq!(
        doubts,
        [
            "Line 2 has a quote, and the next one is in line 4. So what is between them is one value. If it is several operations, remove the quotes."
        ]
    );
}

#[test]
fn a_column_with_the_name_itself_counts_wherever_it_stands() {
    let table = "client,session,op,key,value,start,end,invoke,return\nh,A,write,x,1,0,9,0,1\nh,C,write,x,2,0,9,2,3\nh,B,read,x,1,0,9,4,5";
    let history = crate::read(table.as_bytes()).unwrap();
    assert_eq!(history.sessions, ["A", "C", "B"]);
    let report = crate::judge(&history, crate::Budget::default());
    assert_eq!(report.linearizable.word(), "no");
    assert_eq!(history.doubts(), [""; 0]);
    // Beside `op`, a `type` may say that an operation has failed.
    let table = "session,op,key,value,invoke,return,type\nA,write,x,1,0,1,fail";
    assert!(doubts_of(table)[0].starts_with("Line 2: type is \"fail\", which does not count."));
}

#[test]
fn a_success_that_is_false_is_named() {
    let write =
        r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1,"success":"#;
    let doubts = |success: &str| doubts_of(&format!("{write}{success}}}"));
    assert!(doubts("false")[0].starts_with("Line 1: success is false, which does not count."));
    assert!(doubts("true").is_empty());
}

#[test]
fn blanks_after_a_quote_mean_nothing() {
    let table =
        "session,op,key,value,invoke,return\n\"A\" ,write,x, \"1\" ,0,1\nA,read,x,\"1\",2,3";
    let history = crate::read(table.as_bytes()).unwrap();
    assert_eq!(history.sessions, ["A"]);
    let report = crate::judge(&history, crate::Budget::default());
    assert_eq!(report.linearizable.word(), "yes");
}

#[test]
fn a_swap_may_find_or_leave_nothing() {
    let table = "session,op,key,from,to,ok,invoke,return\nB,cas,x,,2,true,2,3";
    let history = crate::read(table.as_bytes()).unwrap();
    assert_eq!(history.operations.len(), 1);
    assert_eq!(
        doubts_of(table),
        ["Line 2 writes an empty value, which counts as null."]
    );
}

#[test]
fn a_list_of_operations_inside_an_object_is_named() {
    let list = r#"{"operations":[{"session":"A","op":"write","key":"x","value":1,"invoke":0}]}"#;
    assert_eq!(
        error_of(list),
        "line 1: op is missing: \"write\", \"read\", \"cas\" or \"append\". If operations is the list of operations, keep that list alone"
    );
}

#[test]
fn values_that_only_look_different_are_doubted() {
    let doubts = |one: &str, other: &str| {
        let rows = format!("A,write,x,{one},0,1\nB,read,x,{other},2,3");
        doubts_of(&format!("session,op,key,value,invoke,return\n{rows}"))
    };
    assert_eq!(
        doubts("1.1", "1.10"),
        [
            r#""1.10" and "1.1" (line 2) count as one number. If they are different values, put both in quotes."#
        ]
    );
    for (one, other) in [("1", "1.000"), ("100", "1e2")] {
        assert!(
            doubts(one, other)[0].contains("count as one number"),
            "{one}, {other}"
        );
    }
    for (one, other) in [
        ("1.1", "1.1"),
        ("1.1", "1.11"),
        ("a.b", "a.b"),
        ("1.1", "\"1.10\""),
    ] {
        assert!(doubts(one, other).is_empty(), "{one}, {other}");
    }
}

#[test]
fn fields_that_may_name_a_failure_are_doubted() {
    let doubts = |field: &str| doubts_of(&WRITE.replace('{', &format!("{{{field},")));
    for field in [
        r#""type":"fail""#,
        r#""result":"timeout""#,
        r#""state":"info""#,
        r#""status":503"#,
        r#""http_status":500"#,
    ] {
        assert!(
            doubts(field)[0].contains("If the operation has failed"),
            "{field}"
        );
    }
    for field in [
        r#""type":"ok""#,
        r#""result":500"#,
        r#""state":"new""#,
        r#""status":200"#,
    ] {
        assert!(doubts(field).is_empty(), "{field}");
    }
}

#[test]
fn a_result_beside_an_empty_value_is_doubted() {
    let read = |result: &str| {
        let fields = format!(r#""op":"read","value":null,"result":{result}"#);
        doubts_of(
            &WRITE
                .replace(r#""op":"write""#, &fields)
                .replace(r#","value":1"#, ""),
        )
    };
    assert_eq!(
        read("7"),
        ["Line 1: value is null, and result is 7. Only value counts."]
    );
    assert!(read("\"ok\"").is_empty());
}

#[test]
fn times_of_whole_seconds_are_doubted() {
    let row = |second: u32| {
        format!("S{second},write,x,{second},2026-05-01 12:00:00,2026-05-01 12:00:00\n")
    };
    let rounded = ["session,op,key,value,invoke,return\n", &row(1), &row(2)].concat();
    let history = read(rounded.as_bytes()).unwrap();
    let doubts = history.doubts();
    assert!(
        doubts
            .iter()
            .any(|doubt| doubt.starts_with("All times of lines 2 and 3 are the same")),
        "{doubts:?}"
    );
}

#[test]
fn a_table_whose_key_column_has_another_name_is_not_taken_for_one_key() {
    let table = |key: &str, rest: &str| {
        format!("session,op,{key},value,invoke,return{rest}\nA,write,x,1,0,1\nB,read,y,1,2,3\n")
    };
    assert!(read(table("Key", "").as_bytes()).is_ok());
    let error = read(table("account", "").as_bytes())
        .unwrap_err()
        .to_string();
    assert!(
        error.starts_with("line 1: key is missing: a column with the name key"),
        "{error}"
    );
    assert!(error.contains("Is it \"account\"?"), "{error}");
    // A column that is mostly empty has remarks.
    let remarks = "session,op,value,invoke,return,remark\nA,write,1,0,1,first\nB,read,1,2,3,\n";
    assert!(read(remarks.as_bytes()).is_ok());
}
