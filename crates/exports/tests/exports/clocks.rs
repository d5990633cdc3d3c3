//! The vector clocks of a log for ShiViz: one clock is less than another exactly if its event led to the other event.

use std::collections::BTreeMap;

use crate::stories::{run, story};
use exports::rows::rows;
use exports::{Format, export};
use replication::run::Run;
use serde_json::{Value as Json, json};

type Clock = BTreeMap<String, u32>;

/// An event as ShiViz reads it.
#[derive(Debug)]
struct Event {
    host: String,
    clock: Clock,
    text: String,
}

fn events(run: &dyn Run) -> Vec<Event> {
    let log = export(run, Format::Shiviz).text;
    let mut lines = log.lines();
    let expression = lines.next().expect("the expression");
    assert_eq!(
        expression,
        r"^(?<host>[^\t]*)\t(?<clock>{.*})\t(?<ms>[^\t]*)\t(?<event>.*)$"
    );
    assert_eq!(lines.next(), Some(""));
    let event = |line: &str| {
        let fields: Vec<&str> = line.split('\t').collect();
        let [host, clock, _, text] = fields[..] else {
            panic!("{line:?} has other fields");
        };
        Event {
            host: host.to_owned(),
            clock: serde_json::from_str(clock).expect("a clock"),
            text: text.to_owned(),
        }
    };
    lines.map(event).collect()
}

/// Whether one clock is less than another: the other knows all events that it knows, and more.
fn is_less(one: &Clock, other: &Clock) -> bool {
    let at_most = |(host, count)| other.get(host).is_some_and(|more| count <= more);
    one != other && one.iter().all(at_most)
}

/// Compares the clocks with the causes in the records. An event leads to those that it causes, and to the next one at
/// its place.
fn check(document: Json) {
    let run = run(document);
    let mut led_to: Vec<Vec<bool>> = Vec::new();
    let mut latest = BTreeMap::new();
    let mut places = Vec::new();
    for (record, row) in run.records().iter().zip(rows(run.as_ref())) {
        let before = row.place.and_then(|place| latest.insert(place, record.seq));
        let mut earlier = vec![false; run.records().len()];
        for direct in record.cause.into_iter().chain(before) {
            earlier[direct.index()] = true;
            for (mine, theirs) in earlier.iter_mut().zip(&led_to[direct.index()]) {
                *mine |= theirs;
            }
        }
        led_to.push(earlier);
        places.push(row.place);
    }
    let at_a_place: Vec<usize> = (0..places.len())
        .filter(|record| places[*record].is_some())
        .collect();
    let events = events(run.as_ref());
    assert_eq!(events.len(), at_a_place.len());
    let mut concurrent = 0;
    for (one, from) in events.iter().zip(&at_a_place) {
        for (other, to) in events.iter().zip(&at_a_place) {
            let expected = led_to[*to][*from];
            assert_eq!(
                is_less(&one.clock, &other.clock),
                expected,
                "{one:?} {other:?}"
            );
            concurrent += u32::from(from != to && !expected && !led_to[*from][*to]);
        }
    }
    assert!(concurrent > 0, "nothing was concurrent");
}

fn two_clients() -> Json {
    json!([
        { "name": "Ann", "does": [{ "write": { "x": 1 } }, { "wait_ms": 50, "read": ["x"] }] },
        { "name": "Bob", "does": [{ "write": { "x": 2 } }] },
    ])
}

#[test]
fn clocks_follow_causes() {
    let mut one_leader = story(
        json!({ "kind": "single_leader", "nodes": 3 }),
        two_clients(),
    );
    one_leader["script"] =
        json!([{ "at_ms": 12, "crash": "F1" }, { "at_ms": 30, "restart": "F1" }]);
    one_leader["network"]["loss_percent"] = json!(10);
    check(one_leader);
    let leaderless = json!({ "kind": "leaderless", "nodes": 3, "w": 2, "r": 2 });
    check(story(leaderless, two_clients()));
}

#[test]
fn who_receives_knows_of_the_sending_and_others_do_not() {
    let leader = json!({ "kind": "single_leader", "nodes": 1 });
    let events = events(run(story(leader, two_clients())).as_ref());
    let find = |host: &str, text: &str| {
        let found = events
            .iter()
            .find(|event| event.host == host && event.text.starts_with(text));
        &found
            .unwrap_or_else(|| panic!("{host}: {text} in {events:#?}"))
            .clock
    };
    let by_ann = find("Ann", "sent: message write, from Ann");
    let by_bob = find("Bob", "sent: message write, from Bob");
    let at_leader = find("L", "delivered: message write, from Ann");
    assert!(is_less(by_ann, at_leader));
    assert!(!is_less(by_ann, by_bob) && !is_less(by_bob, by_ann));
}

#[test]
fn each_host_counts_its_own_events_and_has_a_name_of_its_own() {
    let clients = json!([
        { "name": "L", "does": [{ "write": { "x": 1 } }] },
        { "name": "a\tb", "does": [{ "read": ["x"] }] },
    ]);
    let leader = json!({ "kind": "single_leader", "nodes": 1 });
    let mut counts: BTreeMap<String, u32> = BTreeMap::new();
    for event in events(run(story(leader, clients)).as_ref()) {
        let count = counts.entry(event.host.clone()).or_default();
        *count += 1;
        assert_eq!(event.clock[&event.host], *count, "{event:?}");
    }
    let hosts: Vec<&String> = counts.keys().collect();
    assert_eq!(hosts, ["L", "L (2)", "a\\tb"]);
}
