use std::collections::BTreeSet;
use std::sync::Arc;

use replication::run;
use replication::scenario::Scenario;
use test_support::shipped;

use super::*;
use crate::scenario_changes::reshape::Reshape;

mod declared;
mod effects;
mod locked;
mod systems;

/// All knobs at the start of a scenario's run, with the knobs inside others.
fn knobs_of(scenario: &Arc<Scenario>) -> Vec<Knob> {
    let run = run::open(scenario.clone(), scenario.seed);
    let board = KnobContext::at_cursor(scenario, run.as_ref());
    let mut open = all(&board);
    let mut all = Vec::new();
    while let Some(knob) = open.pop() {
        match &knob {
            Knob::Choice(choice) => open.extend(choice.children.clone()),
            Knob::Group(_, knobs) => {
                open.extend(knobs.clone());
            }
            _ => {}
        }
        all.push(knob);
    }
    all
}

/// The id of a knob, the changes that it offers, and the change that would keep the current value.
fn offered(knob: &Knob) -> Option<(&str, Vec<&KnobChange>, Option<&KnobChange>)> {
    let offered = match knob {
        Knob::Choice(choice) => {
            let mut options = choice.options.iter();
            let now = options.position(|(value, ..)| *value == choice.chosen);
            let now = now.map(|place| &choice.changes[place]);
            (choice.id, choice.changes.iter().collect(), now)
        }
        Knob::Slider(slider) => {
            // If both ends are allowed, everything between them is allowed too.
            let ends = [slider.stops.first(), slider.stops.last()];
            let ends = ends.into_iter().flatten().map(|place| &place.change);
            let now = &slider.stops[(slider.value - slider.first) as usize];
            (slider.id.as_str(), ends.collect(), Some(&now.change))
        }
        Knob::Switch(switch) => (switch.id.as_str(), vec![&switch.change], None),
        Knob::List(list) => {
            let entries = list.entries.iter();
            let changes = entries.filter_map(|entry| entry.change.as_ref()).collect();
            let mut entries = list.entries.iter();
            let now = entries.find(|entry| entry.value == list.chosen);
            let now = now.expect("what is chosen is on the list").change.as_ref();
            (list.id.as_str(), changes, now)
        }
        _ => return None,
    };
    Some(offered)
}

fn applied(change: &KnobChange, scenario: &Scenario) -> Result<Scenario, String> {
    let changed = match change {
        KnobChange::Set(changes) | KnobChange::SetAndRestart(changes) => {
            let changes = changes.iter();
            scenario.with_all(changes.map(|(pointer, value)| (pointer.as_str(), value.clone())))
        }
        KnobChange::Reshape(shape) => Scenario::from_document(shape.apply_to(scenario)),
    };
    changed.map_err(|refused| refused.to_string())
}

/// A known bug: this story has only `"fencing": true`, and the knobs for a lease would write inside that value. The
/// visitor is told that this is not possible.
const WITHOUT_LEASES: &str = "fencing-stops-the-old-leader";
/// A known bug: the clients of this story are 0.2 ms away, and the knob says 0 ms.
const ROUNDED: &str = "measured-delays: client-delay";

/// Correct refusals: two timeouts that exclude each other, and settings that need the log of a single leader. The
/// visitor is told the reason.
fn is_for_a_good_reason(refusal: &str) -> bool {
    let is_about = |word: &str| refusal.contains(word);
    is_about("idempotency_key") || (is_about("heartbeat_ms") && is_about("failure_timeout_ms"))
}

#[test]
fn every_scenario_accepts_what_its_knobs_offer() {
    let mut refused = BTreeSet::new();
    let mut accepted = 0;
    for (file, scenario) in shipped::all_bare() {
        let scenario = Arc::new(scenario);
        for knob in knobs_of(&scenario) {
            let Some((id, changes, _)) = offered(&knob) else {
                continue;
            };
            for change in changes {
                match applied(change, &scenario) {
                    Ok(_) => accepted += 1,
                    Err(why) if is_for_a_good_reason(&why) => {}
                    Err(why) if file == WITHOUT_LEASES && why.contains("/fencing/") => {}
                    Err(why) => drop(refused.insert(format!("{file}: {id}: {why}"))),
                }
            }
        }
    }
    assert!(accepted > 3000, "only {accepted}");
    assert_eq!(refused, BTreeSet::new());
}

#[test]
fn a_knob_stands_where_the_scenario_is() {
    let mut wrong = BTreeSet::new();
    for (file, scenario) in shipped::all_bare() {
        let scenario = Arc::new(scenario);
        for knob in knobs_of(&scenario) {
            match offered(&knob) {
                // A choice of the kind always starts with the usual settings, even if the kind stays the same.
                Some((_, _, Some(KnobChange::Reshape(Reshape::Kind(_))))) => {}
                Some((id, _, Some(now))) => {
                    let same = applied(now, &scenario).is_ok_and(|same| {
                        (&same.settings, &same.structure)
                            == (&scenario.settings, &scenario.structure)
                    });
                    let has_no_lease =
                        file == WITHOUT_LEASES && ["lease", "clock-error"].contains(&id);
                    if !same && !has_no_lease && format!("{file}: {id}") != ROUNDED {
                        wrong.insert(format!("{file}: {id}: {now:?}"));
                    }
                }
                _ => {}
            }
        }
    }
    assert_eq!(wrong, BTreeSet::new());
}

#[test]
fn no_two_knobs_have_the_same_name_in_the_page() {
    for (file, scenario) in shipped::all() {
        let knobs = knobs_of(&scenario);
        let mut names = BTreeSet::new();
        for (id, ..) in knobs.iter().filter_map(offered) {
            assert!(names.insert(id.to_owned()), "{file}: {id}");
        }
        assert!(names.len() > 15, "{file}: {names:?}");
    }
}

#[test]
fn a_story_shows_a_knob_for_each_setting_that_it_is_about() {
    let mut missing = BTreeSet::new();
    for (file, scenario) in shipped::all() {
        for pointer in &scenario.knobs {
            let mut alone = Scenario::clone(&scenario);
            alone.knobs = vec![pointer.clone()];
            let run = run::open(scenario.clone(), scenario.seed);
            let told = featured_knobs(&KnobContext::at_cursor(&alone, run.as_ref()));
            if told.is_empty() {
                missing.insert(format!("{file}: {pointer}"));
            }
        }
    }
    assert_eq!(missing, BTreeSet::new());
}

#[test]
fn a_setting_is_not_shown_because_another_begins_with_its_name() {
    let scenario = shipped::one("read-repair-background");
    assert_eq!(scenario.knobs, ["/protocol/repair"]);
    let run = run::open(scenario.clone(), scenario.seed);
    assert_eq!(
        featured_knobs(&KnobContext::at_cursor(&scenario, run.as_ref())).len(),
        1
    );
}

#[test]
fn a_run_is_named_after_the_knob_that_has_made_it() {
    let story = shipped::one("double-transfer");
    let store = crate::store::PageState::open(story.clone(), story.seed, "".into());
    let change = KnobChange::set("/protocol/heartbeat_ms", 50);
    let name = |at_us| {
        let changed = crate::tests::visitor::changed(
            &store,
            replication::primitives::time::SimTime(at_us),
            &change,
        );
        changed.unwrap().branches.current().name.clone()
    };
    assert_eq!(name(0), "A heartbeat every: 50 ms");
    assert_eq!(name(299_999), "A heartbeat every: 50 ms at 300 ms");
}

/// The manual and the table of fixes have the sources.
#[test]
fn each_real_name_belongs_to_a_knob_and_is_documented() {
    let documented = concat!(
        include_str!("../../../../../docs/real-systems.md"),
        include_str!("../../../../replication/real_settings.json"),
    );
    let scenarios = shipped::all_bare().into_iter().map(|(_, it)| it);
    let scenarios = scenarios.chain(declared::with_more_knobs()).map(Arc::new);
    let knobs: Vec<Knob> = scenarios.flat_map(|it| knobs_of(&it)).collect();
    for (id, names) in real_names::ALL {
        assert!(knobs.iter().any(|knob| knob.id() == Some(id)), "{id}");
        for name in names.iter().flat_map(|(_, name)| name.split(", ")) {
            assert!(documented.contains(name), "{id}: {name}");
        }
    }
}
