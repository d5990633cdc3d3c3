use super::*;
use crate::scenario::Scenario;

fn lags_us(pasted: &str) -> Vec<Option<[u64; 3]>> {
    let standbys = read(pasted).unwrap_or_else(|why| panic!("{pasted}: {why}"));
    standbys.iter().map(|standby| standby.lags_us).collect()
}

fn lag(lags_us: [u64; 3], round_trip_us: Option<u64>) -> StandbyLag {
    let (name, lags_us) = (String::new(), Some(lags_us));
    Standby {
        name,
        lags_us,
        samples_us: Vec::new(),
    }
    .lag(round_trip_us)
    .unwrap()
}

#[test]
fn each_format_of_psql_gives_the_same_standbys() {
    let standby = |name: &str, lags_us| Standby {
        name: name.to_owned(),
        lags_us: Some(lags_us),
        samples_us: Vec::new(),
    };
    let expected = vec![
        standby("n1", [203_181, 203_315, 496_215]),
        standby("n2", [203_337, 203_426, 496_378]),
    ];
    let formats: Vec<&str> = include_str!("psql.txt").split("#### ").skip(1).collect();
    assert!(formats.len() > 20);
    for format in formats {
        let (name, pasted) = format.split_once('\n').unwrap();
        assert_eq!(read(pasted).as_ref(), Ok(&expected), "{name}");
        for saved in [
            pasted.replace('\n', "\r\n"),
            pasted.replace('\n', "\r"),
            format!("```text\n{pasted}```\n"),
        ] {
            assert_eq!(read(&saved).as_ref(), Ok(&expected), "{name}");
        }
        // As `\watch` prints it.
        let twice = read(&format!("{pasted}{pasted}^C\n"));
        assert_eq!(twice, Ok([&expected[..], &expected].concat()), "{name}");
    }
}

#[test]
fn what_other_clients_show_is_read_too() {
    let verbose = "0 years 0 mons 0 days 0 hours 0 mins";
    for pasted in [
        "00:00:00.000512 00:00:00.0015 00:00:02",
        "shop=# select write_lag,\n  flush_lag, replay_lag\nshop-# from pg_stat_replication;\n write_lag | flush_lag | replay_lag\n 00:00:00.000512 | 00:00:00.0015 | 00:00:02\n(1 row)\nshop=#",
        "\"replay_lag\";\"a;b\";\"WRITE_LAG\";\"flush_lag\"\n2;\"x;y\";0.000512;0.0015",
        "| write_lag | flush_lag | replay_lag |\n|:--|--|--|\n| PT0.000512S | PT0.0015S | PT2S |",
        "write_lag       00:00:00.000512\nflush_lag       00:00:00.0015\nreplay_lag      00:00:02",
        &format!("b\t{verbose} 0.000512 secs\t{verbose} 0.0015 secs\t{verbose} 2.0 secs"),
        r#"{ "rows": [{ "write_lag" : "00:00:00.000512", "flush_lag": 0.0015, "replay_lag": "00:00:02" }] }"#,
    ] {
        assert_eq!(lags_us(pasted), [Some([512, 1500, 2_000_000])], "{pasted}");
    }
    assert_eq!(interval::parse_us("1 day 02:03:04"), Some(93_784_000_000));
}

#[test]
fn a_standby_with_empty_lags_does_not_spoil_the_others() {
    for pasted in [
        "a | | |\nb | 00:00:01 | 00:00:02 | 00:00:03",
        "a,00:00:01,00:00:02,NULL\nb,00:00:01,00:00:02,00:00:03",
        "name\twrite_lag\tflush_lag\treplay_lag\na\nb\t1\t2\t3",
        "write_lag |\nflush_lag |\nreplay_lag |\nwrite_lag | 1\nflush_lag | 2\nreplay_lag | 3",
        r#"[{"write_lag":null,"flush_lag":null,"replay_lag":null},{"write_lag":1,"flush_lag":2,"replay_lag":3}]"#,
    ] {
        assert_eq!(
            lags_us(pasted),
            [None, Some([1_000_000, 2_000_000, 3_000_000])],
            "{pasted}"
        );
    }
}

#[test]
fn a_refusal_names_the_place_and_says_what_is_needed() {
    for (pasted, start) in [
        ("", "there is no row. Run this on the primary: SELECT"),
        (
            "write_lag | flush_lag | replay_lag\n---\n(0 rows)",
            "there is no row",
        ),
        ("a | | |", "each row has an empty lag. PostgreSQL shows"),
        ("\nhello", "line 2: it does not have write_lag"),
        ("write_lag,replay_lag\n1,2", "row 1 has no column flush_lag"),
        (
            "write_lag,flush_lag,replay_lag\n1,2",
            "line 2: it has 2 columns, and the header has 3",
        ),
        (
            "write_lag,flush_lag,replay_lag\n1,-2,3",
            "row 1, flush_lag: \"-2\" is not allowed: an interval",
        ),
        (
            "write_lag,flush_lag,replay_lag\n1,2,99999999999999999999",
            "row 1, replay_lag:",
        ),
        (
            "write_lag;flush_lag;replay_lag\n0.5;0.6;1,234",
            "row 1 has lags with a point and with a comma",
        ),
        (
            "b,00:00:00,5,00:00:00,6,00:00:00,7",
            "line 1: commas separate both",
        ),
        ("{\"write_lag\": }", "row 1 is not a whole JSON object"),
        (&" ".repeat(BYTES_MAX + 1), "the text is too long"),
    ] {
        let why = read(pasted).unwrap_err();
        assert!(why.starts_with(start), "{why}");
    }
}

#[test]
fn no_beginning_or_end_of_a_paste_is_a_reason_to_panic() {
    for format in include_str!("psql.txt")
        .split("#### ")
        .filter(|it| it.len() < 1000)
    {
        for (at, _) in format.char_indices() {
            let _ = (read(&format[..at]), read(&format[at..]));
        }
    }
}

#[test]
fn the_way_back_is_no_part_of_the_lag() {
    let parts = |lag: StandbyLag| {
        (
            lag.total_us,
            lag.parts().map(|(_, us)| us),
            lag.assumption().is_some(),
        )
    };
    let row = [201_000, 206_000, 507_000];
    assert_eq!(
        parts(lag(row, Some(200_000))),
        (407_000, [1000, 100_000, 301_000], false)
    );
    assert_eq!(
        parts(lag(row, None)),
        (406_500, [0, 100_500, 301_000], true)
    );
    assert_eq!(parts(lag(row, Some(900_000))), parts(lag(row, None)));
    assert_eq!(
        parts(lag([5_000_000; 3], None)),
        (4_850_000, [4_700_000, 150_000, 0], true)
    );
    assert_eq!(["0.8", "0,8 ms"].map(round_trip_us), [Ok(800); 2]);
    assert!(
        ["", "-1", "60001", "NaN"]
            .iter()
            .all(|ms| round_trip_us(ms).is_err())
    );
}

#[test]
fn a_scenario_takes_each_lag_that_is_offered() {
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "preset": "postgresql", "clients": [{ "name": "A", "does": [{ "read": ["x"] }] }]
    }));
    let scenario = scenario.unwrap();
    for row in [
        [0; 3],
        [1; 3],
        [512, 900, 700],
        [900, 0, 5],
        [0, 0, 60_000_000],
        [60_100_000; 3],
        [200_000, 0, 60_100_000],
    ] {
        let changes = lag(row, None).changes().unwrap();
        let changes = changes
            .iter()
            .map(|(pointer, value)| (pointer.as_str(), value.clone()));
        scenario
            .with_all(changes)
            .unwrap_or_else(|why| panic!("{row:?}: {why}"));
    }
    assert!(lag([0, 0, 60_000_001], None).changes().is_err());
}

#[test]
fn a_name_may_look_like_a_remark_or_like_json() {
    for name in ["b {1}", "}{", "b (2)", "dc: 1", "b."] {
        for pasted in [
            json!([{ "application_name": name, "note": "\"}\\", "write_lag": 1, "flush_lag": 2, "replay_lag": 3 }]).to_string(),
            format!("write_lag,flush_lag,replay_lag,application_name\n1,2,3,{name}"),
            format!("application_name {name}\nwrite_lag 1\nflush_lag 2\nreplay_lag 3"),
            format!("application_name write_lag flush_lag replay_lag\n---------------- --------- --------- ----------\n{name:16} {:9} {:9} {:10}", 1, 2, 3),
        ] {
            let expected = Standby {
samples_us: Vec::new(),
                name: name.to_owned(),
                lags_us: Some([1_000_000, 2_000_000, 3_000_000]),
            };
            assert_eq!(read(&pasted), Ok(vec![expected]), "{pasted}");
        }
    }
}

#[test]
fn numbers_may_have_exponents_and_decimal_commas() {
    for pasted in [
        "write_lag,flush_lag,replay_lag\n2.458E-03,5e-1,1.2E+01",
        "write_lag,flush_lag,replay_lag\n\"0,002458\",\"0,5\",12",
        "write_lag;flush_lag;replay_lag\n2,458E-03;0,5;12",
        "write_lag\tflush_lag\treplay_lag\n0,002458\t0,5\t12,0",
        "write_lag flush_lag replay_lag\n0,002458 0,5 12",
        "write_lag 0,002458\nflush_lag 0,5\nreplay_lag 12",
        "b;00:00:00,002458;00:00:00,5;00:00:12",
    ] {
        assert_eq!(
            lags_us(pasted),
            [Some([2458, 500_000, 12_000_000])],
            "{pasted}"
        );
    }
    assert_eq!(
        lags_us("write_lag, flush_lag, replay_lag\n1, 2, 3"),
        [Some([1_000_000, 2_000_000, 3_000_000])]
    );
    assert_eq!(interval::parse_us("1e-128"), Some(0));
    for wrong in ["e3", "1e", "1e99", "1e999", "1,234.5", "1,2,3", "-1e-3"] {
        assert_eq!(interval::parse_us(wrong), None, "{wrong}");
    }
}

#[test]
fn a_row_of_totals_is_no_standby() {
    for (columns, first, second, standbys) in [
        ("application_name", "a", "Total", 1),
        ("application_name", "a", "Grand total:", 1),
        ("pid,application_name", "7,a", "AVERAGE,", 1),
        ("client_addr", "::1", "Summe", 1),
        ("application_name", "a", "total-2", 2),
        ("application_name", "total", "b", 2),
        ("application_name,client_addr", "a,::1", "total,::2", 2),
    ] {
        let pasted =
            format!("{columns},write_lag,flush_lag,replay_lag\n{first},1,2,3\n{second},1,2,3");
        assert_eq!(lags_us(&pasted).len(), standbys, "{pasted}");
    }
}

#[test]
fn whole_numbers_get_a_question_and_rows_that_are_left_out_are_named() {
    let warnings = |rows: &str| {
        let table = format!("Application Name;Write Lag;Flush Lag;Replay Lag\n{rows}");
        super::read_with_warnings(&table).unwrap().1
    };
    for count in ["56", "56.0", "16,384", "1.6E+07"] {
        let asked = warnings(&format!("a;0;0;0\nb;0;0;{count}\nc;8;8;8"));
        let question = format!("row 2, replay_lag: is {count} a number of bytes");
        assert!(
            asked.len() == 1 && asked[0].starts_with(&question),
            "{asked:?}"
        );
    }
    for time in ["0", "0.056", "0,056", "1.5", "56 secs", "00:00:56"] {
        assert_eq!(warnings(&format!("a;0;0;{time}")), [""; 0]);
    }
    let said = warnings("a;0.5;0.5;0.5\nb;0.5;0.5;0.5\nTotal;1;1;1");
    assert!(
        said.len() == 1 && said[0].starts_with("row 3 is left out, because \"Total\""),
        "{said:?}"
    );
}

/// The lags from rounds of `\watch`, in which each of these standbys has this `replay_lag`.
fn watched(standbys: &[&str], replay_ms: impl IntoIterator<Item = u32>) -> Vec<StandbyLag> {
    let mut text = "application_name,client_addr,write_lag,flush_lag,replay_lag\n".to_owned();
    for ms in replay_ms {
        text.extend(
            standbys
                .iter()
                .map(|standby| format!("{standby},0.002,0.002,0.{ms:03}\n")),
        );
    }
    let (standbys, _) = read_with_warnings(&text).unwrap();
    Vec::from_iter(standbys.iter().map(|standby| standby.lag(None).unwrap()))
}

#[test]
fn many_rows_give_a_median_and_a_jitter_that_one_stall_does_not_change() {
    for (last_ms, has_spike) in [(45, false), (900, true)] {
        let lag = watched(&["a,"], [41, 11, 15, 17, 19, 21, 23, 27, 31, last_ms])[0];
        assert_eq!(lag.total_us, 20_000);
        assert_eq!(
            lag.changes().unwrap()[3],
            ("/network/jitter".to_owned(), json!(3.52))
        );
        assert_eq!(lag.spread.unwrap().has_spike(), has_spike);
    }
}

#[test]
fn few_or_repeated_rows_give_no_jitter() {
    let spreads = |lags: Vec<StandbyLag>| Vec::from_iter(lags.iter().map(|lag| lag.spread));
    assert_eq!(spreads(watched(&["a,"], 11..20)), [None; 9]);
    assert_eq!(spreads(watched(&["a,"], [20; 50])), [None]);
}

#[test]
fn rows_are_grouped_by_name_and_address() {
    let lags = watched(
        &["a,10.0.0.1", "a,10.0.0.2", "b,10.0.0.2", "walreceiver,"],
        10..30,
    );
    let samples = lags.iter().map(|lag| lag.spread.unwrap().samples);
    assert_eq!(Vec::from_iter(samples), [20; 4]);
}

#[test]
fn standbys_that_share_a_name_are_not_pooled() {
    const HEADER: &str = "application_name,write_lag,flush_lag,replay_lag\n";
    const CSV: &str = "16/main,00:00:00,00:00:00,LAG\n";
    // What stands before each round, a row, and the lag of the slower standby. Without rounds, only a clear gap shows.
    for (before, row, slow_ms) in [
        (HEADER, CSV, 30),
        ("\n", CSV, 30),
        ("", CSV, 700),
        ("", "16/main|10.0.0.NUMBER|00:00:00|00:00:00|LAG\n", 30),
        (
            "",
            "-[ RECORD NUMBER ]--\nwrite_lag | 00:00:00\nflush_lag | 00:00:00\nreplay_lag | LAG\n",
            30,
        ),
        (
            "][",
            r#"{"write_lag": 0, "flush_lag": 0, "replay_lag": "LAG"},"#,
            30,
        ),
    ] {
        let row = |number: &str, ms: u64| {
            row.replace("NUMBER", number)
                .replace("LAG", &format!("00:00:00.{ms:03}"))
        };
        let mut text = String::from_iter(
            (0..11).map(|ms| [before, &row("1", 20 + ms), &row("2", slow_ms + ms)].concat()),
        );
        if before == HEADER {
            text = [HEADER, &row("2", 999), &text].concat();
        }
        let (standbys, warnings) = read_with_warnings(&text).unwrap();
        let lags_ms = standbys
            .iter()
            .map(|standby| standby.lag(None).unwrap().total_us / 1000);
        assert_eq!(Vec::from_iter(lags_ms), [25, slow_ms + 5], "{text}");
        assert_eq!(
            warnings.concat().contains("add client_addr"),
            !text.contains("10.0.0")
        );
        assert_eq!(warnings.concat().contains("left out"), before == HEADER);
    }
}
