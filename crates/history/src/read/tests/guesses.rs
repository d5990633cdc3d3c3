//! If the reader guesses or leaves something out, it says so.

use super::*;

fn summary_of(text: &str) -> String {
    read(text.as_bytes()).unwrap().summary()
}

#[test]
fn fields_that_do_not_count_are_named() {
    let said =
        r#"1 operation of 1 session on 1 key judged. These fields were ignored: "table", "rc"."#;
    let table = "client,op,table,key,value,start,end,rc,\nA,write,users,x,1,0,1,E7,\n";
    assert_eq!(summary_of(table), said);
    let line = r#"{"client":"A","op":"write","table":"users","key":"x","value":1,"start":0,"end":1,"rc":7}"#;
    assert_eq!(summary_of(line), said);
    let many: String = (0..50).map(|place| format!(r#","f{place}":0"#)).collect();
    let many = summary_of(&line.replace(":7", &format!(":7{many}")));
    assert!(many.ends_with(r#""f9", and more."#), "{many}");
    let plain = "session,op,key,value,invoke,return\nA,write,x,1,0,1\n";
    assert!(summary_of(plain).ends_with("judged."));
}

#[test]
fn a_number_that_a_comma_may_have_parted_is_named() {
    let of = |row: &str| {
        doubts_of(&format!(
            "session,op,key,value,invoke,return,note,host\n{row}\n"
        ))
    };
    let doubts = of("A,write,x,1,0,5,1,5");
    let said = "Line 2 begins at 0 and returns at 5. Its 1 in the column \"note\" does not count.";
    assert!(doubts[0].starts_with(said), "{doubts:?}");
    for clear in [
        "A,write,x,1,0.5,1.5,1,5",
        "A,write,x,1,0,5,slow,5",
        "A,write,x,1,0,5",
    ] {
        assert_eq!(of(clear), [""; 0], "{clear}");
    }
}

#[test]
fn a_decimal_mark_is_named_if_it_is_a_guess_that_matters() {
    let of = |first: &str, second: &str| {
        doubts_of(&format!(
            "session;op;key;value;invoke;return\nA;write;x;1;{first}\nB;read;x;1;{second}\n"
        ))
    };
    let doubts = of("0;1,500", "200;300");
    let said = "The time 1,500 in line 2 is read with decimals, as 1.500.";
    assert!(doubts[0].starts_with(said), "{doubts:?}");
    assert_eq!(of("0,5;1,500", "200;300"), [""; 0]);
    assert_eq!(of("1,100;1,500", "1,600;1,700"), [""; 0]);
}

#[test]
fn an_empty_text_may_mean_that_there_is_no_value() {
    let doubts = doubts_of("session,op,key,value,invoke,return\nB,read,x,\"\",0,1\n");
    assert!(
        doubts[0].starts_with("\"\" in line 2 counts as a text."),
        "{doubts:?}"
    );
}

#[test]
fn joined_tables_are_told_that_their_header_comes_twice() {
    let table = "session,op,key,value,invoke,return\nA,write,x,1,0,1\n";
    assert!(error_of(&table.repeat(2)).ends_with("repeats the header, delete it"));
}

#[test]
fn times_of_very_different_sizes_may_have_different_units() {
    let of = |read: &str| {
        doubts_of(&format!(
            "session,op,key,value,invoke,return\nA,write,x,1,1760000000000,1760000000007\nB,read,x,,{read}\n"
        ))
    };
    let doubts = of("1760000005.1,1760000005.2");
    assert!(
        doubts[0].starts_with("Line 3 has a time with 10 digits, and line 2 has one with 13."),
        "{doubts:?}"
    );
    for alike in ["1760000005100,1760000005200", "0,1"] {
        assert_eq!(of(alike), [""; 0]);
    }
}

#[test]
fn writes_without_an_answer_are_counted() {
    let said = summary_of("session,op,key,value,invoke,return\nA,write,x,1,0,\n");
    assert!(said.contains("1 write may not have happened"), "{said}");
}

#[test]
fn a_read_with_a_value_but_without_a_return_is_named() {
    let of = |read: &str| {
        doubts_of(&format!(
            "session,op,key,value,invoke,return\nA,write,x,1,0,1\n{read}\n"
        ))
    };
    assert!(of("B,read,x,1,4,")[0].starts_with("The read in line 3 has a value but no return"));
    assert_eq!(of("B,read,x,,4,"), [""; 0]);
}
