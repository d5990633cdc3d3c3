//! The recording that the page shows until its code is loaded. It is in `index.html`, and this test compares it with
//! the run.
//!
//! The recording is kept in that file, so that Trunk alone can build and serve the page. After an intended change,
//! write it again with `UPDATE=1 cargo test -p scene --test film`.

use std::fmt::Write;
use std::path::Path;
use std::sync::Arc;

use replication::engine::time::SimTime;
use replication::scenario::Scenario;
use scene::film::{Film, film};

/// The story on which the page opens.
const OPENING: &str = include_str!("../../../scenarios/double-transfer.json");
/// The moment of that story at which the page opens.
const START: SimTime = SimTime::ZERO;
/// The size of the stage on a desk with a window of 1440 by 900, and on a phone with one of 390 by 844.
const SIZES: [(&str, (f64, f64)); 2] = [("on-desk", (816.0, 372.0)), ("on-phone", (390.0, 354.0))];
/// The recording is between these lines of the page.
const BEGIN: &str = "<!-- film: begin -->\n";
const END: &str = "<!-- film: end -->";
/// The command that writes the recording again.
const COMMAND: &str = "UPDATE=1 cargo test -p scene --test film";

#[test]
fn the_page_begins_with_its_run() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../index.html");
    let page = std::fs::read_to_string(&path).expect("the page");
    let (before, rest) = page.split_once(BEGIN).expect("where the film begins");
    let (recorded, after) = rest.split_once(END).expect("where the film ends");
    let made = part_of_page();
    if std::env::var_os("UPDATE").is_some() {
        let page = format!("{before}{BEGIN}{made}{END}{after}");
        std::fs::write(&path, page).expect("the page can be written");
        return;
    }
    let differs = recorded.lines().zip(made.lines()).find(|(a, b)| a != b);
    assert!(
        recorded == made,
        "index.html holds another recording than the run gives: {differs:?}\nwrite it anew: {COMMAND}"
    );
}

fn part_of_page() -> String {
    let scenario = Scenario::from_bytes(OPENING.as_bytes()).expect("the opening story is valid");
    let scenario = Arc::new(scenario);
    let films: Vec<Film> = SIZES
        .iter()
        .map(|(_, size)| film(&scenario, *size, START))
        .collect();
    let mut out = "<div class=\"caption\">\n".to_owned();
    for (place, (from_s, words)) in films[0].said.iter().enumerate() {
        let hidden = if place > 0 { " hidden" } else { "" };
        let (headline, text) = (&words.headline, &words.text);
        let _ = writeln!(
            out,
            "<div class=\"words\" data-from-s=\"{from_s:.2}\"{hidden}><h2>{headline}</h2><p>{text}</p></div>"
        );
    }
    out += "</div>\n<div class=\"stage\">\n";
    for ((class, (width, height)), film) in SIZES.iter().zip(&films) {
        // If the style sheets are missing, the page shows only one of the recordings.
        let display = match *class {
            "on-phone" => " display=\"none\"",
            _ => "",
        };
        let _ = writeln!(
            out,
            "<svg class=\"scene film {class}\"{display} viewBox=\"0 0 {width} {height}\" data-start-us=\"{}\" data-end-us=\"{}\" role=\"img\" aria-label=\"Alice, a leader, and the two followers to which it copies what she writes\">\n{}</svg>",
            START.0, film.end.0, film.picture
        );
    }
    out += "</div>\n";
    out
}

#[test]
fn a_recording_from_just_before_the_payment_reaches_the_broken_promise_within_four_seconds() {
    let scenario = Arc::new(Scenario::from_bytes(OPENING.as_bytes()).unwrap());
    let from = |start| film(&scenario, SIZES[0].1, start);
    let (whole, later) = (from(SimTime::ZERO), from(SimTime(800_000)));
    assert_eq!(later.end, whole.end);
    assert!(
        later.length_s < whole.length_s.min(4.0),
        "{}",
        later.length_s
    );
    assert!(!later.picture.contains("begin=\"-"));
}
