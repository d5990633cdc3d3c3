//! Each error points at the words that are wrong, and says why.

use std::fmt::Write;

use expect_test::expect_file;

const QUORUM: &str = "leaderless Oslo, Lima, Pune w 2 r 1; start x = 0; ";
const LEADER: &str = "leader Oslo followers Lima, Pune; ";

#[test]
fn errors() {
    let many = "Bob reads x; ".repeat(text_form::EVENTS_MAX + 1);
    let cases = [
        (QUORUM, "Alice writes x = 1; Bob reads x from Pune gets 0"),
        (
            QUORUM,
            "Alice writes x = 1 reaching Oslo, Lima; Bob reads x from Pune gets 1",
        ),
        (QUORUM, "Alice writes x = 1 reaching Oslo gets refused"),
        (QUORUM, "Pune crashes; Bob reads x from Pune gets 0"),
        (QUORUM, "Pune crashes; Alice writes x = 1 reaching Pune"),
        (
            QUORUM,
            "cut Alice from Pune; Alice writes x = 1 reaching Pune",
        ),
        (QUORUM, "Alice writes x = 1; Pune has x = 0"),
        (
            QUORUM,
            "Alice writes x = 1; Bob reads x; expect broken linearizable",
        ),
        (
            QUORUM,
            "Alice writes x = 1; Bob reads x; expect broken linearisable",
        ),
        (QUORUM, "Alice writes x = 1; x = 2 reaches Pune"),
        (
            QUORUM,
            "Alice writes x = 1 reaching Pune; x never reaches Pune",
        ),
        (
            QUORUM,
            "Alice writes x = 1; the done from Pune to Alice is lost",
        ),
        (QUORUM, "Alice writes x = 1 fails"),
        (QUORUM, "Alice writes x = 1 and succeeds"),
        (QUORUM, "Alice writes x = 1 via Oslo, is rejected"),
        (QUORUM, "Alice reads x hangs"),
        (QUORUM, "Alice wrties x = 1"),
        (QUORUM, "Alice writes x = 1 reachng Oslo"),
        (QUORUM, "Alice writes x = good morning"),
        (QUORUM, "Alice writes x = \"good morning"),
        (QUORUM, "Alice writes x ="),
        (QUORUM, "Alice writes x = 1 reaching Olso"),
        (QUORUM, "Alice writes x = 1 reaching Paris"),
        (QUORUM, "Alice writes x = 99999999999999999"),
        (QUORUM, "Oslo writes x = 1"),
        (QUORUM, "Bob reads x; Pune has y = 1"),
        (QUORUM, "Bob reads x, y gets 0"),
        (QUORUM, "Bob reads x; w 4"),
        (QUORUM, "Bob reads x from Oslo; r 2"),
        (QUORUM, "Bob reads x; sync"),
        (QUORUM, "Bob reads x; set x = 1"),
        (QUORUM, "Bob reads x; set /network/loss = 1"),
        (QUORUM, "Bob reads x; set /clients = 1"),
        (QUORUM, "Bob reads x; set /protocol/nodes = 2"),
        (QUORUM, "Bob reads x; chain A, B"),
        (QUORUM, "Then something goes wrong"),
        (QUORUM, "Ann writes x = 1; meanwhile Bob writes x = 2"),
        (QUORUM, "Bob reads x; wait 601 seconds"),
        (
            LEADER,
            "cut Pune; Ann writes x = 1; heal; Bob reads x from Pune gets 1",
        ),
        (QUORUM, &many),
        (QUORUM, ""),
        (LEADER, "Bob reads x gets 0"),
        (
            LEADER,
            "Alice writes x = 1 reaching Lima; Alice writes y = 1 reaching Pune",
        ),
        (LEADER, "Alice writes x = 1; x never reaches Pune; wait"),
        (LEADER, "Alice writes x = 1 via Lima gets done"),
        (
            LEADER,
            "Alice writes x = 1; Alice writes x = 2; the done from Oslo to Alice is lost",
        ),
        (LEADER, "Alice writes x = 1; Lima crashes; Lima takes over"),
        (
            LEADER,
            "majority; Alice writes x = 1 reaching Lima; Oslo crashes; Pune takes over",
        ),
        (
            LEADER,
            "raft; Alice writes x = 1 reaching Lima; Oslo crashes; Pune takes over",
        ),
        (LEADER, "Alice writes x = 1; w 2"),
        (
            LEADER,
            "Ann writes x = 1 reaching nobody; Bob reads x; Lima has x = 1; Bob gets 2",
        ),
        (
            LEADER,
            "Ann writes x = 1 reaching Pune; Oslo crashes; cut Pune; Lima takes over; heal; wait; Pune has x = 1",
        ),
        (LEADER, "Ann writes x = 1; Bob reads x gets y = 1"),
        (LEADER, "Ann writes x = 1; Bob reads x; She reads x"),
        (LEADER, "Ann writes x = 1; Bob concurrently writes x = 2"),
        (LEADER, "Ann writes x = 1; Bob does not read x"),
        (LEADER, "Ann writes x = 1; Bob raeds x gets 1"),
        (LEADER, "Ann writes x = 1; Bob reads x from Lima gtes 1"),
        (LEADER, "Ann writes x = 1; the delete is lost"),
        (LEADER, "Ann writes x = 1; expect broken fairness"),
        (
            LEADER,
            "Ann writes x = 1; expect kept causal; expect broken causal",
        ),
        (LEADER, "Ann writes x = 1; wait 500"),
        (LEADER, "start x = Elm Street"),
        (
            LEADER,
            "Oslo crashes; Lima takes over; Ann writes x = 1; Lima has x = 1",
        ),
        (LEADER, "Ann writes x = 1; expect kept linearizable"),
        (
            LEADER,
            "Ann adds tea to x; Ann adds jam to x; all copies have x = tea",
        ),
        (LEADER, "Ann writes x = 1; Oslo takes over"),
        (LEADER, "Ann writes x = 1; preset postgres"),
        (LEADER, "Ann writes x = 1; preset cassandra"),
        (LEADER, "Ann writes x = 1; region Europe has Oslo, Lima"),
        (LEADER, "Ann reads x from Lima, Pune"),
        (LEADER, "Ann reads x via Lima from Pune"),
        (LEADER, "Ann reads x; Ann reads x after hearing from Ann"),
        (LEADER, "Ann adds nothing to cart"),
        (LEADER, "Ann adds {tea, jam} to cart"),
        (QUORUM, "Ann writes x = 1 with id a"),
        (QUORUM, "Ann writes x = 1 with w 4"),
        (QUORUM, "Ann writes x = 1 with w many"),
        (QUORUM, "Ann writes x = 1 with r 1"),
        (QUORUM, "Ann reads x with w 1"),
        (QUORUM, "Ann reads x from Oslo with r all"),
        (LEADER, "Ann writes x = 1 with w 1"),
        (LEADER, "Ann multiplies x by 1.01"),
        (QUORUM, "Ann writes x = 1; sloppy quorum"),
        (QUORUM, "Ann writes x = 1; no read repair"),
        (
            QUORUM,
            "Ann writes x = 1; version vectors; last to arrive wins",
        ),
        (
            LEADER,
            "Ann writes x = 1; Lima loses its disk; Lima restarts; Lima has x = 1",
        ),
        (
            LEADER,
            "sync; Ann writes x = 1 reaching Lima; Oslo has x = 1",
        ),
        (
            LEADER,
            "start x = 9000000000; Ann reads x; Ann writes x = x * 9000000000",
        ),
        (
            LEADER,
            "start x = 9007199254740991; Ann reads x; Ann writes x = x * 1024; Ann adds 1024 to x",
        ),
        (
            "",
            "leaderless A, B, C n 2 w 2 sloppy; B crashes; Ann writes x = 1; wait; B restarts; wait; C has x = 1",
        ),
        ("", "leader Oslo semi-sync; Ann writes x = 1"),
        ("", "leader leader; Ann writes x = 1"),
        ("", "leaders A, B; all writes x = 1"),
        ("", "leaders A, B merge; Ann writes x = 1; Ann adds 1 to x"),
        (
            "",
            "leaders A, B merge; Ann adds 1 to x; Ann reads x; expect kept linearizable",
        ),
        ("", "leaders A, B; region Europe has A; Ann writes x = 1"),
        ("", "chain A, B partitions 2; Ann writes x = 1"),
        ("", "chain A, B; Ann writes x = 1 with id a"),
        ("", "leaderless A, B preset cassandra; Ann writes x = 1"),
        ("", "Alice writes x = 1"),
        ("", "leaderless 13 copies"),
        ("", "leaderless Oslo, oslo"),
        ("", "leaders Oslo; Alice writes x = 1"),
        ("", "a line of the future; version 2"),
    ];
    let mut all = String::new();
    for (head, lines) in cases {
        let text = format!("{head}{lines}").replace("; ", "\n");
        let error = text_form::read(&text).map(drop).expect_err(&text);
        let lines = text::phrase::shorten(lines, 100);
        writeln!(
            all,
            "{lines}\n  at [{}]\n  {error}\n",
            &text[error.span.clone()]
        )
        .unwrap();
    }
    expect_file!["errors.txt"].assert_eq(&all);
}

#[test]
fn a_text_that_is_too_long_is_refused() {
    let text = text_form::EXAMPLE.to_owned() + &"\n".repeat(text_form::BYTES_MAX);
    assert!(
        text_form::read(&text)
            .unwrap_err()
            .message
            .contains(&text_form::BYTES_MAX.to_string())
    );
}
