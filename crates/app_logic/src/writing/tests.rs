use replication::run;
use replication::trace::{MessageKind, Seq};

use super::arrivals::{ArrivalMove, text_after_move};
use super::*;
use crate::links::address::{self, StorySource};
use crate::store::PageState;

const JSON: &str = r#"{
  // Zoë’s story 🙂
  version: 1, "title": "Mine",
  "protocol": { "kind": "leaderless", "nodes": 3 },
  "script": [
    { "at_ms": 700, "crash": "C" }
  ],
  "clients": [{ "name": "Ann", "does": [
    { "write": { "x": 1 } },
    { "wait_ms": 200, "write": { "x": 2 } }
  ] }] // the last field
}"#;

fn simulation(text: &str) -> Simulation {
    let scenario = ParsedSource::read(text).unwrap().scenario;
    let simulation = Simulation::new(run::open(scenario.clone(), scenario.seed));
    while !simulation.is_fully_simulated() {
        simulation.simulate_ahead(&|| 0.0);
    }
    simulation
}

/// The writes on their way to a copy, each with its arrival.
fn stores(text: &str) -> Vec<(Seq, Option<SimTime>)> {
    simulation(text).with_run(|run, _| {
        let stores = run.records().iter().filter_map(|record| match record.kind {
            Kind::Sent {
                message: MessageKind::Store,
                arrives,
                ..
            } => Some((record.seq, arrives)),
            _ => None,
        });
        stores.collect()
    })
}

fn after(text: &str, store: usize, to: ArrivalMove) -> String {
    let sent = stores(text)[store].0;
    simulation(text).with_run(|run, _| text_after_move(text, run, sent, to).unwrap())
}

#[test]
fn a_mistake_is_marked_where_it_stands() {
    for (right, wrong, marked, line) in [
        ("\"nodes\": 3", "\"nodes\": -3", "\"nodes\": -3", "line 4"),
        ("\"title\"", "\"titel\"", "\"titel\": \"Mine\"", "line 3"),
        ("\"x\": 2", "\"ë\": two", "two", "line 10"),
    ] {
        let text = JSON.replace(right, wrong);
        let problem = ParsedSource::read(&text).err().unwrap();
        assert_eq!(&text[problem.span], marked);
        assert!(problem.message.starts_with(line), "{}", problem.message);
    }
}

#[test]
fn each_beginning_of_a_text_is_read_or_refused_at_a_place_within_it() {
    for whole in [JSON, EXAMPLE] {
        for (end, _) in whole.char_indices() {
            let text = &whole[..end];
            hints::hints(text, Some(end));
            if let Err(problem) = ParsedSource::read(text) {
                assert!(text.get(problem.span).is_some(), "{text}");
            }
        }
    }
}

#[test]
fn a_doubtful_name_is_marked_in_the_editor_and_named_by_a_figure() {
    let marks = |text: &'static str| {
        let all = problems(text, &ParsedSource::read(text));
        Vec::from_iter(all.into_iter().map(|it| (&text[it.span], it.is_error)))
    };
    let runs = "leader Oslo followers Pune sycn\nAnn writes x = 1\nOslo restarts";
    assert_eq!(
        marks(runs),
        [("Pune sycn", false), ("Oslo restarts", false)]
    );
    assert!(question(runs).is_some_and(|it| it.contains("line 1: “Pune sycn”")));
    let fails = "leader Oslo followers Pune sycn\nAnn writes x = 1\nPune crashes";
    assert_eq!(marks(fails), [("Pune", true), ("Pune sycn", false)]);
    let error = read(fails).unwrap_err();
    assert!(
        error.starts_with("line 3") && error.contains("Did you mean “sync”?"),
        "{error}"
    );
    assert_eq!((marks(EXAMPLE), question(EXAMPLE)), (Vec::new(), None));
}

#[test]
fn a_line_has_its_moment() {
    let (written, run) = (ParsedSource::read(JSON).unwrap(), simulation(JSON));
    let at = |words| written.moment(JSON, JSON.find(words)).find(&run).unwrap();
    assert_eq!(at("    { \"at_ms"), SimTime(700_000));
    assert!(at("\"x\": 1") < SimTime(200_000));
    assert!((SimTime(200_000)..SimTime(700_000)).contains(&at("\"x\": 2")));
    assert_eq!(
        written.moment(JSON, JSON.find("Mine")),
        NamedMoment::Outcome
    );
}

#[test]
fn a_moved_arrival_is_one_entry_and_all_else_stays() {
    // The second write to this copy.
    let once = after(JSON, 4, ArrivalMove::To(SimTime(500_000)));
    assert_eq!(stores(&once)[4].1, Some(SimTime(500_000)));
    let twice = after(&once, 4, ArrivalMove::Drop);
    assert_eq!(stores(&twice)[4].1, None);
    let added = twice.replace(&JSON[..JSON.find(" // the last").unwrap()], "");
    assert_eq!(added.lines().count(), 5, "{added}");
    assert!(added.starts_with(", // the last field\n  \"deliveries\": [\n    { "));
    assert!(added.ends_with("\"number\": 2, \"lost\": true }\n  ]\n}"));
    let other = after(&twice, 0, ArrivalMove::Drop);
    assert_eq!(read(&other).unwrap().deliveries.len(), 2);
}

#[test]
fn an_entry_fits_into_any_layout() {
    let one_line = read(JSON).unwrap().document.to_string();
    let with_comma = JSON.replace("] //", "], //");
    let with_empty = JSON.replace("version", "deliveries: [], version");
    for text in [one_line, with_comma, with_empty] {
        assert_eq!(stores(&after(&text, 1, ArrivalMove::Drop))[1].1, None);
    }
}

#[test]
fn a_step_goes_past_the_next_event_and_brings_a_lost_message_back() {
    let arrival = |text: &str| stores(text)[0].1.unwrap();
    assert!(arrival(&after(JSON, 0, ArrivalMove::Later)) > arrival(JSON));
    assert!(arrival(&after(JSON, 0, ArrivalMove::Earlier)) < arrival(JSON));
    let lost = after(JSON, 0, ArrivalMove::Drop);
    assert!(stores(&after(&lost, 0, ArrivalMove::Later))[0].1.is_some());
}

#[test]
fn a_line_of_the_text_form_shows_how_things_stand_after_it() {
    let (written, run) = (ParsedSource::read(EXAMPLE).unwrap(), simulation(EXAMPLE));
    let at = |words| {
        written
            .moment(EXAMPLE, EXAMPLE.find(words))
            .find(&run)
            .unwrap()
    };
    assert_eq!(at("title"), SimTime::ZERO);
    assert!(SimTime::ZERO < at("Alice") && at("Alice") < at("Bob reads"));
    assert_eq!(written.moment(EXAMPLE, None).find(&run), Some(at("expect")));
}

#[test]
fn steps_take_a_late_write_of_the_text_form_before_the_read() {
    let to_pune = 2;
    let mut text = EXAMPLE.to_owned();
    for _ in 0..4 {
        text = after(&text, to_pune, ArrivalMove::Earlier);
    }
    assert!(text.contains("gets 1"), "{text}");
}

#[test]
fn the_address_of_a_text_has_that_text() {
    let story = StorySource::Text(EXAMPLE.to_owned());
    let store = PageState::open(
        ParsedSource::read(EXAMPLE).unwrap().scenario,
        1,
        EXAMPLE.into(),
    );
    let link = address::address_of_whole_run(&store, Some(story.clone()));
    assert_eq!(link.story, story);
    let opened = address::open(&link, EXAMPLE).unwrap();
    assert_eq!(opened.scenario.document, store.scenario.document);
}

#[test]
fn places_are_counted_as_browsers_count() {
    let text = "ë🙂x";
    assert_eq!([1, 3, 4].map(|unit| hints::byte_at(text, unit)), [2, 6, 7]);
    let problem = Problem {
        span: 6..7,
        message: String::new(),
        is_error: true,
    };
    let marked = &hints::diagnostics(text, &[problem])[0];
    assert_eq!([&marked["from"], &marked["to"]], [3, 4]);
}

fn question(text: &str) -> Option<String> {
    notice(text, &read_with_figure(text).ok()?.1?)
}

#[test]
fn a_false_line_plays_with_a_notice_and_is_marked() {
    let text = "leader A\nAnn writes x = 1\nA has x = 2";
    assert!(question(text).unwrap().contains("line 3: A has 1, not 2"));
    let written = ParsedSource::read(text);
    assert!(written.is_ok() && problems(text, &written)[0].is_error);
}
