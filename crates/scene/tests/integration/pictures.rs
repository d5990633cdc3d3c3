//! Pictures of a few moments, to compare and to look at: `tests/snapshots/*.svg`.
//!
//! After an intended change: `cargo xtask fix`.

use crate::common::{
    CERTIFIED, FAILOVER, MANAGED, QUORUM, SENTINELS, SLOPPY, STALE_READ, TWO_LEADERS, Watched,
};
use expect_test::{ExpectFile, expect_file};
use scene::diagram::{DiagramView, Window};
use scene::{flights, loss_marks, space_time, stage, svg};

fn picture(json: &str, ms: u64, (width, height): (f64, f64), expect: ExpectFile) {
    let watched = Watched::new(json).at_ms(ms);
    let run = watched.run();
    let focus = run.violations().last();
    let stage = stage(run, &watched.index, width, height, focus);
    let flights = flights(run, &watched.index, &stage, focus);
    let marks = loss_marks(run, &watched.index, &stage);
    let text = svg(&stage, &flights, &marks, run.now().0);
    balanced(&text);
    expect.assert_eq(&text);
}

/// Checks that every element that begins also ends.
fn balanced(svg: &str) {
    let mut open = Vec::new();
    for tag in svg.split('<').skip(1) {
        let (tag, _) = tag.split_once('>').expect("a tag ends");
        let name = tag.trim_start_matches('/').split([' ', '/']).next();
        if tag.starts_with('/') {
            assert_eq!(open.pop(), name, "{tag}");
        } else if !tag.ends_with(['/', '?']) {
            open.extend(name);
        }
    }
    assert!(open.is_empty(), "{open:?}");
}

#[test]
fn a_stale_read() {
    picture(
        STALE_READ,
        1275,
        (820.0, 500.0),
        expect_file!["../snapshots/stale-read.svg"],
    );
}

#[test]
fn a_stale_read_on_a_phone() {
    picture(
        STALE_READ,
        1275,
        (360.0, 420.0),
        expect_file!["../snapshots/stale-read-phone.svg"],
    );
}

#[test]
fn after_a_failover() {
    picture(
        FAILOVER,
        3500,
        (820.0, 500.0),
        expect_file!["../snapshots/after-failover.svg"],
    );
}

#[test]
fn a_quorum_that_waits() {
    picture(
        QUORUM,
        1260,
        (680.0, 420.0),
        expect_file!["../snapshots/quorum.svg"],
    );
}

#[test]
fn two_leaders_that_are_cut_off() {
    picture(
        TWO_LEADERS,
        900,
        (820.0, 500.0),
        expect_file!["../snapshots/two-leaders.svg"],
    );
}

#[test]
fn two_leaders_on_a_phone() {
    picture(
        TWO_LEADERS,
        2300,
        (390.0, 460.0),
        expect_file!["../snapshots/two-leaders-phone.svg"],
    );
}

#[test]
fn a_substitute_with_hints() {
    picture(
        SLOPPY,
        600,
        (680.0, 420.0),
        expect_file!["../snapshots/sloppy-quorum.svg"],
    );
}

#[test]
fn a_manager_that_has_promoted() {
    picture(
        MANAGED,
        2000,
        (1060.0, 560.0),
        expect_file!["../snapshots/manager.svg"],
    );
}

#[test]
fn leaders_that_agree_on_one_order() {
    picture(
        CERTIFIED,
        475,
        (820.0, 500.0),
        expect_file!["../snapshots/certified.svg"],
    );
}

#[test]
fn three_managers_that_ask_one_another() {
    picture(
        SENTINELS,
        1435,
        (820.0, 500.0),
        expect_file!["../snapshots/three-managers.svg"],
    );
}

#[test]
fn a_diagram() {
    let watched = Watched::new(STALE_READ).at_ms(1275);
    let run = watched.run();
    let view = DiagramView::from_window(run, &watched.index, Window::new(800_000, 1_800_000), None);
    let diagram = space_time(run, &watched.index, (840.0, 320.0), view, None);
    expect_file!["../snapshots/diagram.svg"].assert_eq(&scene::export::svg::diagram(&diagram));
}
