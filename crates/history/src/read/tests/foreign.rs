//! Histories as other programs write them.

use std::assert_matches;

use super::*;

#[test]
fn a_log_of_jepsen_is_read_without_its_other_lines() {
    let log = "INFO  jepsen.core - Worker 0 starting\n\
        INFO  jepsen.util - 0\t:invoke\t:write\t1\n\
        INFO  jepsen.util - 0\t:ok\t:write\t1\n\
        INFO  jepsen.util - :nemesis\t:info\t:start\tnil\n\
        INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]\n\
        INFO  jepsen.util - 1\t:info\t:cas\t:timed-out\n\
        INFO  jepsen.util - 2\t:invoke\t:read\tnil\n\
        INFO  jepsen.util - 2\t:ok\t:read\tnil\n";
    assert_eq!(linearizable(log), Verdict::No(vec![2, 7]));
    let seen = log.replace(":ok\t:read\tnil", ":ok\t:read\t2");
    assert_eq!(linearizable(&seen), Verdict::Yes);
    // `history.txt` has only the operations.
    let plain = seen.replace("INFO  jepsen.util - ", "");
    assert_eq!(linearizable(&plain), Verdict::Yes);
}

#[test]
fn a_key_may_have_a_field_of_its_own() {
    let text = r#"
{:process 0, :type :invoke, :f :put, :key "a", :value "1"}
{:process 0, :type :ok, :f :put, :key "a", :value "1"}
{:process 0, :type :invoke, :f :get, :key "b", :value nil}
{:process 0, :type :ok, :f :get, :key "b", :value nil}
"#;
    assert_eq!(read(text.as_bytes()).unwrap().keys, ["a", "b"]);
    assert_eq!(linearizable(text), Verdict::Yes);
    let one_key = text.replace("\"b\"", "\"a\"");
    assert_eq!(linearizable(&one_key), Verdict::No(vec![2, 4]));
}

#[test]
fn a_swap_may_have_its_key_and_its_two_values_side_by_side() {
    let text = r#"[
{:process 0 :type :invoke :f :cas :value ["a" nil "v1"]}
{:process 0 :type :ok :f :cas :value ["a" nil "v1"]}
{:process 1 :type :invoke :f :read :value ["a" nil]}
{:process 1 :type :ok :f :read :value ["a" "v1"]}
]"#;
    assert_eq!(linearizable(text), Verdict::Yes);
}

#[test]
fn transactions_may_leave_out_that_they_are_some() {
    let text = r"
{:type :invoke, :value [[:w 4 1]], :process 1, :time 15, :index 0}
{:type :ok, :value [[:w 4 1]], :process 1, :time 16, :index 1}
{:type :invoke, :value [[:r 4 nil] [:r 0 nil]], :process 2, :time 17, :index 2}
{:type :ok, :value [[:r 4 1] [:r 0 nil]], :process 2, :time 18, :index 3}
";
    assert_eq!(linearizable(text), Verdict::Yes);
    let added = text.replace("[[:w 4 1]]", "[[:add 4 1]]");
    assert!(error_of(&added).contains(":add"));
    let nobody = text.replace(":process 1, ", "");
    assert_eq!(
        error_of(&nobody),
        "line 2: process is missing: the number of the client"
    );
}

#[test]
fn the_lines_of_jepsen_may_be_in_another_order() {
    let line = |process: u32, kind: &str, f: &str, value: &str, at: u32| {
        format!(
            "{{:process {process}, :type :{kind}, :f :{f}, :value {value}, :time 1{at}00, :index {at}}}\n"
        )
    };
    let lines = [
        line(0, "invoke", "write", "1", 0),
        line(0, "ok", "write", "1", 1),
        line(1, "invoke", "read", "nil", 4),
        line(1, "ok", "read", "1", 5),
        line(2, "invoke", "write", "2", 2),
        line(2, "ok", "write", "2", 3),
    ]
    .concat();
    assert_eq!(linearizable(&lines), Verdict::No(vec![3, 5]));
    assert!(doubts_of(&lines)[0].contains("in the order of :index"));
    let timed = lines.replace(":index", ":number");
    assert_eq!(linearizable(&timed), Verdict::No(vec![3, 5]));
    // Two histories, one after the other, have the same numbers.
    let twice = [lines.as_str(), &lines].concat();
    assert!(
        doubts_of(&twice)
            .iter()
            .all(|doubt| !doubt.contains("order of"))
    );
}

#[test]
fn columns_with_times_may_name_their_unit() {
    let table = |invoke: &str, returns: &str| {
        format!("session,op,key,value,{invoke},{returns}\nA,write,x,1,0,1\nB,read,x,,2,3\n")
    };
    for (invoke, returns) in [
        ("invoke (ms)", "return (ms)"),
        ("start_us", "end_us"),
        ("Invoke [µs]", "Return [µs]"),
        ("invoke s", "return s"),
        ("invoke (µs)", "return (μs)"),
    ] {
        let text = table(invoke, returns);
        assert_eq!(linearizable(&text), Verdict::No(vec![2, 3]), "{text}");
    }
    assert_eq!(
        error_of(&table("invoke (ms)", "return (s)")),
        "line 1: a column: \"return (s)\" is not allowed: the same unit as in \"invoke (ms)\""
    );
    let line = r#"{"session":"A","op":"write","key":"x","value":1,"invoke_ms":0,"return_ms":1}"#;
    assert_eq!(read(line.as_bytes()).unwrap().operations.len(), 1);
    assert!(error_of(&line.replace("return_ms", "return_s")).contains("missing"));
}

#[test]
fn a_table_may_have_pipes_between_its_columns() {
    let markdown = "| session | op | key | value | invoke | return |\n\
        |---|:--|:-:|--:|---|---|\n\
        | A | write | x | 1 | 0 | 1 |\n\
        | B | read | x | | 2 | 3 |\n";
    assert_eq!(linearizable(markdown), Verdict::No(vec![3, 4]));
    let of_org_mode = markdown.replace("|---|:--|:-:|--:|---|---|", "|---+---+---+---+---+---|");
    assert_eq!(linearizable(&of_org_mode), Verdict::No(vec![3, 4]));
    let plain = "session|op|key|value|invoke|return\nA|write|x|1|0|1\nB|read|x|1|2|3\n";
    assert_eq!(linearizable(plain), Verdict::Yes);
    let open = "session|op|key|value|invoke|return\nA|write|x|1|0|\nB|read|x|1|2|3\n";
    assert_eq!(linearizable(open), Verdict::Yes);
    // Text around the table, and a bar inside a cell.
    let text = markdown.replace("| 1 | 0 |", "| a\\|b | 0 |");
    let text = format!("What our store did:\n\n{text}\nThat is all.\n");
    assert_eq!(linearizable(&text), Verdict::No(vec![5, 6]));
    let history = read(text.as_bytes()).unwrap();
    assert!(history.values.contains(&Scalar::Text("a|b".to_owned())));
}

#[test]
fn a_field_may_have_capitals() {
    let failed = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}
{"session":"B","op":"read","key":"x","value":null,"invoke":2,"return":3,"OK":false}"#;
    assert_matches!(linearizable(failed), Verdict::Yes | Verdict::Unknown);
    assert_eq!(
        linearizable(&failed.replace("\"OK\":false", "\"OK\":true")),
        Verdict::No(vec![1, 2])
    );
}

#[test]
fn yaml_is_refused_as_yaml() {
    for yaml in [
        "- session: A\n  op: read\n",
        "---\n- session: A\n",
        "operations:\n  - op: read\n",
    ] {
        let error = read(yaml.as_bytes()).unwrap_err().to_string();
        assert!(error.ends_with("This looks like YAML"), "{error}");
    }
}

#[test]
fn a_day_that_does_not_exist_is_refused() {
    let at = |day: &str| {
        format!(
            r#"{{"session":"A","op":"read","key":"x","value":null,"invoke":"{day}T12:00:00Z","return":null}}"#
        )
    };
    for day in ["2024-02-29", "2026-12-31", "2000-02-29"] {
        assert!(read(at(day).as_bytes()).is_ok(), "{day}");
    }
    for day in ["2026-02-29", "2026-04-31", "2100-02-29", "2026-12-32"] {
        assert!(read(at(day).as_bytes()).is_err(), "{day}");
    }
}

#[test]
fn bold_and_code_in_a_table_of_markdown_are_no_part_of_names_and_values() {
    let table = "| **session** | **op** | `key` | value | invoke | return |\n|---|---|---|---|---|---|\n\
        | A | write | x | 1 | 0 | 1 |\n| A | write | `x` | `2` | 2 | 3 |\n| **B** | *read* | **`x`** | **2** | **4** | 5 |\n";
    assert_eq!(linearizable(table), Verdict::Yes);
    assert_eq!(doubts_of(table), [""; 0]);
    let stale = table.replace("**2**", "**1**");
    assert_eq!(linearizable(&stale), Verdict::No(vec![4, 5]));
}

#[test]
fn the_dashes_and_the_count_that_sqlcmd_adds_are_skipped() {
    let table = "session,op,key,value,invoke,return\n-------,--,---,-----,------,------\n\
        A,write,x,1,0,1\nB,read,x,1,2,3\n\n(2 rows affected)\n";
    assert_eq!(linearizable(table), Verdict::Yes);
}

#[test]
fn lines_in_utf_16_after_lines_in_utf_8_are_refused_with_that_reason() {
    let line = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"#;
    let wide: String = line.chars().flat_map(|letter| [letter, '\0']).collect();
    let said = error_of(&format!("{line}\n{wide}"));
    assert!(
        said.starts_with("line 2") && said.contains("UTF-16"),
        "{said}"
    );
}

#[test]
fn operations_that_the_analysis_repeats_in_a_log_do_not_count() {
    let log = "INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t3\nINFO  jepsen.core - Analyzing\n";
    let repeated = "Followed by inconsistent operation:\n0\t:invoke\t:read\t3\n".repeat(2);
    assert_eq!(
        linearizable(&(log.to_owned() + &repeated)),
        Verdict::No(vec![1])
    );
}

#[test]
fn a_mistake_in_an_event_of_jepsen_is_named_by_its_own_field() {
    let event = |kind: &str| format!(r#"{{"process":0,"type":"{kind}","f":"read","value":null}}"#);
    let (invoke, ok, wrong) = (event("invoke"), event("ok"), event("begin"));
    for (text, start) in [
        (format!("{wrong}\n{ok}"), "line 1: type: "),
        (format!("[\n{wrong},\n{ok}]"), "line 2: type: "),
        (format!("{invoke}\n{wrong}"), "line 2: type: "),
        (invoke.replace("type", "kind"), "line 1: type is missing"),
        (
            invoke.replace("process", "who"),
            "line 1: process is missing",
        ),
        (
            "0\t:invoke\t:read\tnil\n0\t:okay\t:read\t1\n".to_owned(),
            "line 2: type: ",
        ),
    ] {
        let error = read(text.as_bytes()).unwrap_err().to_string();
        assert!(error.starts_with(start), "{text}: {error}");
    }
    for comment in ["// Monday", "# Monday"] {
        let history = read(format!("{comment}\n{invoke}\n{ok}").as_bytes()).unwrap();
        assert_eq!(history.operations[0].line, 2);
    }
}

#[test]
fn each_form_of_a_history_may_be_in_capitals() {
    for text in [
        r#"{"process":1,"type":"invoke","f":"write","value":1}
{"process":"nemesis","type":"info","f":"write"}
{"process":1,"type":"ok","f":"write","value":1}"#,
        "{:process 1 :type :invoke :f :txn :value [[:r 4 nil]]}\n{:process 1 :type :ok :f :txn :value [[:r 4 nil]]}",
        "0 :invoke :cas [1 2]\n0 :fail :cas [1\n0 :invoke :put 3\n0 :info :put 3\n1 :invoke :get nil\n1 :ok :get 3",
        "0 :invoke :acquire nil\n0 :ok :acquire nil\n0 :invoke :release nil\n0 :ok :release nil",
        &format!(
            "{}\n{WRITE}",
            r#"{"initial":{"x":0},"version_order":{"x":[0,1]}}"#
        ),
        "session,op,key,value,ok,invoke,return\na,write,x,1,false,0,1\nb,read,x,null,true,2,3",
        "initially y = 1\np1: w(x)1 r(z)nil cas(x,2,3)->fail",
    ] {
        let content = |text: &str| {
            let history = read(text.as_bytes()).unwrap();
            let operations = format!("{:?}", history.operations);
            (operations, history.values, history.initial)
        };
        assert_eq!(content(&text.to_uppercase()), content(text), "{text}");
    }
}

#[test]
fn the_keys_and_values_of_jepsen_keep_their_case() {
    let text = r#"{"process":1,"type":"INVOKE","f":"WRITE","key":"R","value":"OK","Value":"ok"}
{"process":1,"type":"OK","f":"WRITE"}"#;
    let history = read(text.as_bytes()).unwrap();
    assert_eq!(history.keys, ["R"]);
    assert!(history.values.contains(&Scalar::Text("OK".to_owned())));
}

#[test]
fn the_files_of_porcupine_and_etcd_are_refused_by_name() {
    let operation =
        r#"{"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"a"},"Call":1,"Output":{},"Return":2}"#;
    let event = r#"{"ClientId":0,"Kind":false,"Value":{"Op":0,"Key":"x"},"Id":0}"#;
    let etcd = r#"{"ClientId":1,"Input":{"Type":"txn","LeaseGrant":null,"Txn":{"OperationsOnSuccess":[{"Put":{"Key":"x","Value":{"Value":"1"}}}]}},"Call":1,"Output":{"Revision":2},"Return":2}"#;
    let partition = r#"{"History":[{"ClientId":0,"Start":1,"End":2,"Description":"get() -> '0'"}],"PartialLinearizations":[],"Largest":{}}"#;
    let data = format!(r#"{{"Partitions":[{partition}],"Annotations":[]}}"#);
    for (object, name) in [
        (operation, "Porcupine’s operations"),
        (event, "Porcupine’s events"),
        (etcd, "etcd’s robustness tests"),
        (partition, "visualization of Porcupine"),
        (&data, "visualization of Porcupine"),
    ] {
        for text in [
            format!("{object}\n{object}"),
            format!("[{object},{object}]"),
            object.replace('{', "{\n  ").repeat(2),
            object.to_lowercase(),
        ] {
            assert!(error_of(&text).contains(name), "{text}");
        }
    }
    let page = format!("<!doctype html>\n<script>\nconst data = {data}\n</script>");
    assert!(error_of(&page).contains("visualization of Porcupine"));
}

#[test]
fn a_history_with_some_fields_of_porcupine_keeps_its_own_error() {
    let text =
        r#"{"id":1,"ClientId":0,"kind":"wrote","key":"x","input":1,"value":1,"call":0,"return":1}"#;
    assert!(error_of(text).starts_with("line 1: op: "));
}

#[test]
fn the_keyword_nil_is_nil() {
    let text = "{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value :nil}";
    assert_eq!(linearizable(text), Verdict::Yes);
    assert_ne!(
        linearizable(&text.replace(":nil", "\":nil\"")),
        Verdict::Yes
    );
}
