//! Ordinary sentences mean what they say.

use replication::promise::Promise;

use crate::{of_lines, scenario};

/// Each of the other spellings gives the very scenario that the first one gives.
fn say_the_same(before: &str, spellings: &[&str]) {
    let document = |lines: &str| of_lines(&format!("{before}; {lines}")).document;
    let plain = document(spellings[0]);
    for other in &spellings[1..] {
        assert_eq!(document(other), plain, "{other}");
    }
}

#[test]
fn of_clients() {
    const HEAD: &str = "leader Oslo followers Lima; start x = 100";
    say_the_same(
        HEAD,
        &[
            "Ann writes x = 40",
            "Ann sets x to 40",
            "Ann updates x to 40",
            "Ann writes 40 to x",
            "Ann sets 40 to x",
            "Ann: writes x = 40",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "Ann writes x = paid",
            "Ann sets x to paid",
            "Ann puts paid into x",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "Ann adds 1 to x; Ann removes 5 from x",
            "Ann increments x; Ann decrements x by 5",
        ],
    );
    say_the_same(
        &format!("{HEAD}; Ann writes x = 1 reaching nobody"),
        &[
            "Ann reads x from Lima gets 100",
            "Ann then reads x from Lima gets 100",
            "Ann also reads x from Lima, but still gets 100",
            "Ann immediately reads x again from Lima and then gets 100",
            "And then she reads x = 100 from Lima",
            "Ann reads x from Lima again and gets 100",
            "Second, Ann now reads x from Lima too; She still gets x = 100",
        ],
    );
    say_the_same(
        "leaderless A, B, C; start x = 0, y = 1",
        &[
            "Ann reads x, y gets 0, 1",
            "Ann reads x, y gets y = 1, x = 0",
            "Ann reads x = 0 and y = 1",
        ],
    );
    say_the_same(
        "leaderless A, B, C",
        &[
            "Ann writes x = 1 reaching A, B",
            "Ann writes x = 1 to A and B",
        ],
    );
}

#[test]
fn of_lists() {
    say_the_same(
        "leader Oslo followers Lima",
        &[
            "Ann writes x = 1; Ann reads x; Lima crashes",
            "1. Ann writes x = 1; 2. Ann reads x; 3. Lima crashes",
            "1) Ann writes x = 1; (2) Ann reads x; [3] Lima crashes",
            "a. Ann writes x = 1; b) Ann reads x; (c) Lima crashes",
            "A. Ann writes x = 1; B. Ann reads x; C. Lima crashes",
            "i. Ann writes x = 1; ii. Ann reads x; III. Lima crashes",
            "- Ann writes x = 1; * Ann reads x; • Lima crashes",
            "Step 1: Ann writes x = 1; t2: Ann reads x; 1.3 Then Lima crashes",
            "1 Ann writes x = 1; 2.Ann reads x; - 3. Lima crashes",
        ],
    );
    let text = "1. leader Oslo\n2. 1 writes x = 1\nT1: reads x\nJ. Doe reads x\nNext reads x\nFirst reader reads x";
    assert!(text_form::is_text_form(text));
    assert_eq!(
        scenario(text).names.clients,
        ["1", "T1", "J. Doe", "Next", "First reader"]
    );
}

#[test]
fn of_time_and_faults() {
    const HEAD: &str = "leaderless A, B, C; Ann writes x = 1";
    say_the_same(
        HEAD,
        &[
            "wait 500 ms; Ann reads x",
            "wait 0.5 seconds; Ann reads x",
            "wait for 500ms; Ann reads x",
        ],
    );
    assert_ne!(
        of_lines(&format!("{HEAD}; wait 500 ms")),
        of_lines(&format!("{HEAD}; wait 501 ms"))
    );
    say_the_same(HEAD, &["wait 90 s", "wait 1.5 minutes"]);
    say_the_same(HEAD, &["cut B from A, C", "cut B from the others"]);
    say_the_same(
        HEAD,
        &["cut A; heal A", "A goes offline; A comes back online"],
    );
    say_the_same(
        HEAD,
        &[
            "Ann deletes x; A has x = nothing",
            "Ann deletes x; A has no x",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "cut A from B; heal A from B",
            "The link between A and B goes down; the link between A and B is restored",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "Ann adds tea to y; Ann reads y gets {tea}; A, B, C have y = {tea}",
            "Ann tries to add tea to y; Ann reads y gets tea; all replicas have y = tea",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "B crashes; C crashes",
            "B and C crash",
            "B then crashes; C is down too",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "cut A from B",
            "cut the link between A and B",
            "A is cut off from B",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "cut A to B",
            "cut A from B one way",
            "cut the link from A to B",
            "cut A from B, in one direction",
        ],
    );
}

#[test]
fn of_systems() {
    let of = |line: &str| of_lines(&format!("{line}; Ann writes x = 1")).document;
    for (plain, other) in [
        ("leader A followers B, C", "leader A, followers B, C"),
        ("leader A followers B, C  raft", "raft A, B, C"),
        ("leader L followers F1, F2", "leader L with 2 followers"),
        ("leaderless A, B, C  n 3  w 2", "leaderless N=3, W=2"),
        (
            "chain A, B, C; A crashes; C crashes",
            "chain A -> B → C; the head crashes; the tail crashes",
        ),
        (
            "leader A followers B; cut A; B takes over; B crashes; heal",
            "leader A followers B; cut the leader; B takes over; the leader crashes; the network heals",
        ),
    ] {
        assert_eq!(of(other), of(plain), "{other}");
    }
}

#[test]
fn a_cut_in_one_direction_leaves_the_other() {
    of_lines(
        "leaders A, B; cut A to B; Ann writes x = 1 at A; Bob writes y = 1 at B; A has x = 1, y = 1; B has x = nothing",
    );
}

#[test]
fn a_cut_between_two_leaders_cuts_no_client() {
    of_lines(
        "leaders A, B; cut A from B; Ann writes x = 1 at A; Ann reads x from B gets nothing; heal A from B; wait; \
         Ann reads x from B gets 1; cut A; Ann reads x from A gets 1; Ann reads x from B gets no answer",
    );
}

#[test]
fn a_write_can_be_called_by_its_kind_or_its_client() {
    const HEAD: &str = "leaderless A, B, C; Ann writes x = 1; Ann deletes x reaching A, B; Bob adds tea to y reaching A, B";
    say_the_same(
        HEAD,
        &[
            "x = nothing is lost on the way to C; C has x = 1",
            "the delete is lost on the way to C; C has x = 1",
            "the delete is lost; C has x = 1",
            "the delete to C is lost; C has x = 1",
            "Ann’s update is lost; C has x = 1",
            "the write of x is lost; C has x = 1",
        ],
    );
    say_the_same(
        HEAD,
        &[
            "y reaches C",
            "the insert reaches C",
            "Bob's write finally reaches C",
            "the update to C arrives",
        ],
    );
    of_lines(
        "leader A followers B, C; Ann writes x = 1; Ann deletes x; the delete is lost; B and C have x = 1; A has x = nothing",
    );
}

#[test]
fn a_write_can_set_a_whole_set() {
    for system in [
        "leader A followers B",
        "leaders A, B",
        "leaderless A, B",
        "chain A, B",
    ] {
        of_lines(&format!(
            "{system}; start tags = {{old}}; Ann writes tags = {{red, blue}}; Ann adds green to tags; B has tags = {{red, blue, green}}"
        ));
    }
}

#[test]
fn after_a_failover_a_client_that_gets_an_answer_has_found_the_new_leader() {
    const HEAD: &str = "leader A followers B; Ann writes x = 1; A crashes; wait; B takes over";
    of_lines(&format!(
        "{HEAD}; Ann reads x gets 1; Bob writes x = 2 gets done; B has x = 2"
    ));
    of_lines(&format!("{HEAD}; Ann reads x gets no answer"));
    of_lines(&format!(
        "{HEAD}; A restarts; wait; Ann reads x gets 1; Bob reads x gets refused"
    ));
}

#[test]
fn each_promise_is_known_by_all_its_names() {
    let meant = |name: &str| {
        of_lines(&format!("leader A; Ann writes x = 1; puzzle break {name}"))
            .puzzle()
            .unwrap()
            .promise
    };
    for promise in Promise::all() {
        let term = promise.term();
        for name in [
            promise.name(),
            promise.title(),
            term.name,
            term.id,
            &format!("“{}”", promise.title()),
        ] {
            assert_eq!(meant(name), promise, "{name}");
        }
    }
    for (name, promise) in [
        ("linearizability", "linearizable"),
        ("causal_convergent", "causal"),
        ("causal consistency", "causal"),
        ("read-after-write consistency", "read_your_writes"),
        ("eventual consistency", "convergence"),
        ("durability", "no_acked_write_lost"),
    ] {
        assert_eq!(meant(name).name(), promise);
    }
    say_the_same(
        "leader A followers B; Ann writes x = 1 reaching nobody; Ann reads x from B",
        &[
            "expect broken read_your_writes; expect kept no_acked_write_lost",
            "expect Read your writes is violated; expect Acknowledged writes survive",
            "expect broken read your writes, kept acknowledged writes survive",
        ],
    );
}
