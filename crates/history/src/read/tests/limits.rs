//! A limit is found by counting, before anything is read. Each file here has a fault that reading would find first.

use super::*;

/// A file in each format, with so many writes. `of` gives the session and the key of each.
fn files(count: usize, of: fn(usize) -> (usize, usize)) -> impl Iterator<Item = String> {
    let formats = [
        (
            "session,op,key,value,invoke,return\n0,wipe,0,1,0,1\n",
            "S,w,K,1,0,1\n",
        ),
        (
            "|client|op|key|invoke|return|\n|-|-|-|-|-|\n|0|wipe|0|0|1|\n",
            "|S|w|K|0|1|\n",
        ),
        ("{\"op\":0}\n", "{\"client\":S,\"key\":K}\n"),
        ("[{\"op\":0},", "{\"session\":\"S\",\"key\":\"K\"},"),
        ("", "S\t:ok\t:w\t[K 1]\n"),
        ("", "{:process S :type :ok :f :w :key K}"),
        (
            "[",
            "{\"process\":S,\"type\":\"ok\",\"f\":\"w\",\"key\":K},",
        ),
    ];
    formats.into_iter().map(move |(first, line)| {
        let line = |(session, key): (usize, usize)| {
            line.replace('S', &session.to_string())
                .replace('K', &key.to_string())
        };
        let lines = if of(count) == of(0) {
            line(of(0)).repeat(count)
        } else {
            (0..count).map(of).map(line).collect()
        };
        [first, &lines].concat()
    })
}

#[test]
#[ignore = "slow"]
fn each_format_is_counted_before_it_is_read() {
    for (files, said) in [
        (files(LINES_MAX + 1, |_| (0, 0)), "2,000,001 operations"),
        (
            files(SESSIONS_MAX + 1, |place| (place, 0)),
            "10,001 sessions",
        ),
        (files(KEYS_MAX + 1, |place| (0, place)), "10,001 keys"),
    ] {
        for file in test_support::sweep(files) {
            let error = error_of(&file);
            assert!(error.contains(said), "{}: {error}", &file[..80]);
        }
    }
}

#[test]
fn a_file_at_a_limit_is_not_refused_for_that() {
    for file in files(SESSIONS_MAX, |place| (place, place)) {
        let error = error_of(&file);
        assert!(!error.contains("10,001"), "{}: {error}", &file[..80]);
    }
}

#[test]
fn a_single_line_has_limits_too() {
    let keys: String = (0..2 * KEYS_MAX)
        .map(|key| format!("\"{key}\":0,"))
        .collect();
    for (file, said) in [
        (format!("{{\"initial\":{{{keys}}}}}"), "10,001 keys"),
        (
            format!("{{\"x\":[{}]}}", "0,".repeat(2_100_000)),
            "at most 2,100,000 values",
        ),
        (",".repeat(30_000), "20,001 cells"),
    ] {
        let error = error_of(&file);
        assert!(error.contains(said), "{error}");
    }
}
