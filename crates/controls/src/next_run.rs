//! The run that replaces the current one after a change.
//!
//! Each function takes the store and the moment of the cursor. It returns an [`Edit`], or the reason why the change
//! is refused.

use std::sync::Arc;

use playground::start_of;
use replication::fixes::Fix;
use replication::primitives::time::SimTime;
use replication::scenario::{ProtocolKind, Scenario, ScenarioError, limits};
use scene::quantity::moment;
use serde_json::{Map, Value as Json, json};
use text::language::{is_translating, sentences};
use text::{msg, tr, trn};

use crate::editing::reshape::{delays_words, with_delays_of, with_replicas_of, with_script_of};
use crate::knobs::{KnobChange, change_name};
use crate::notice::Notice;
use crate::store::{Beside, HeldEvent, Intent, NewRun, PageState, Rival};
use crate::texts::bidi::as_written;

const OVER: &str = msg!("The run is over here: go back to an earlier moment, and act there.");
const FORKED: &str = msg!("From here on, the run is different.");

/// A new run, and where its cursor starts.
pub struct Edit {
    /// The action for the store.
    pub action: Intent,
    /// The cursor.
    pub at: SimTime,
}

/// An edit, or the reason why it is refused.
pub type Edited = Result<Edit, String>;

/// Whether the run is over at a moment. Then the visitor can't do anything there.
pub fn is_over(store: &PageState, now: SimTime) -> bool {
    now >= store.scenario.limits.time
}

/// The run after a change of a knob. If the cursor is not at the start, the new settings become an entry
/// of the script.
///
/// # Errors
/// If the scenario refuses the change.
pub fn change(store: &PageState, now: SimTime, change: &KnobChange) -> Edited {
    match change {
        KnobChange::Set(changes) if now > SimTime::ZERO && !is_over(store, now) => {
            let set: Map<String, Json> = changes.iter().cloned().collect();
            let mut edit = act(store, now, &[json!({ "set": set })])?;
            if let Intent::Replace { new, .. } = &mut edit.action
                && !scene::is_named(&store.scenario, &new.scenario, (0, 0))
                && let Ok(whole) = with_all(&store.scenario, changes)
            {
                let (change, moment) = (
                    change_name(&store.scenario, &whole, (0, 0)),
                    moment(edit.at.0),
                );
                new.name = tr!(context: "a change and its time", "{change} at {moment}");
            }
            Ok(edit)
        }
        KnobChange::Set(changes) => {
            let scenario =
                untold(&store.scenario).and_then(|scenario| with_all(&scenario, changes));
            let scenario = scenario.map(Scenario::with_time_for_failover);
            let notice = Notice {
                is_new_run: is_over(store, now),
                more: None,
            };
            from_start(store, now, scenario, store.seed, notice)
        }
        _ => remake(store, now, &|scenario| renewed(scenario, change)),
    }
}

/// The scenario with a knob's change from its start.
///
/// # Errors
/// If the scenario refuses the change.
pub fn renewed(scenario: &Scenario, change: &KnobChange) -> Result<Scenario, ScenarioError> {
    match change {
        KnobChange::Set(changes) | KnobChange::Renew(changes) => with_all(scenario, changes),
        KnobChange::Reshape(shape) => Scenario::from_document(shape.of(scenario)),
    }
}

fn with_all(scenario: &Scenario, changes: &[(String, Json)]) -> Result<Scenario, ScenarioError> {
    let changes = changes.iter();
    scenario.with_all(changes.map(|(pointer, value)| (pointer.as_str(), value.clone())))
}

/// Replaces the run with one of a scenario that `make` builds from the current scenario. The script's entries apply to
/// the replicas in the same places. Entries that do not fit are left out, and the visitor is told. The visitor is also
/// told about delays that mean something else in the new kind of replication.
///
/// # Errors
/// If the scenario is refused even without its script.
pub fn remake(
    store: &PageState,
    now: SimTime,
    make: &dyn Fn(&Scenario) -> Result<Scenario, ScenarioError>,
) -> Edited {
    let scenario = untold(&store.scenario).map_err(|refused| refused.to_string())?;

    let bare = || make(&scenario.with("/script", json!([]))?);
    let made = make(&scenario).or_else(|refused| {
        let bare = bare().map_err(|_| refused)?;
        Ok(with_script_of(&scenario, bare))
    });
    let made = made.map(|made| match earlier(store, made.structure.kind) {
        Some(earlier) if made.structure.kind != scenario.structure.kind => {
            // Whoever comes back to a kind finds its replicas again.
            let back = Some(earlier).filter(|it| it.structure.kind == made.structure.kind);
            let back = back.and_then(|earlier| with_replicas_of(earlier, &scenario));
            let back = back.and_then(|bare| make(&bare).ok());
            let made = back.map_or(made, |bare| with_script_of(&scenario, bare));
            with_delays_of(earlier, made)
        }
        _ => made,
    });
    let left_out = made.as_ref().map_or(0, |made| {
        scenario.script.len().saturating_sub(made.script.len())
    });
    let left_out = match left_out {
        0 => String::new(),
        _ => trn!(
            left_out,
            "One entry of the script does not fit here, and was left out.",
            "{left_out} entries of the script do not fit here, and were left out."
        ),
    };
    let delays = made
        .as_ref()
        .ok()
        .and_then(|made| delays_words(&scenario, made));
    let more =
        Some(sentences(&[left_out, delays.unwrap_or_default()])).filter(|words| !words.is_empty());
    from_start(
        store,
        now,
        made,
        store.seed,
        Notice {
            more,
            ..Notice::NEW_RUN
        },
    )
}

/// The last scenario of this kind of replication that the visitor has been in, or else the last one with leaders. What a
/// link has brought along came before that.
fn earlier(store: &PageState, kind: ProtocolKind) -> Option<&Scenario> {
    let been_in = store.branches.all().iter();
    let been_in = been_in.map(|branch| (&branch.scenario, Some(branch.id)));
    let compared = store.compared.iter().map(|scenario| (scenario, None));
    let (last, _) = compared.chain(been_in).max_by_key(|(scenario, id)| {
        let other = scenario.structure.kind;
        let has_leaders = [other, kind]
            .iter()
            .all(|kind| *kind != ProtocolKind::Leaderless);
        (other == kind, has_leaders, *id)
    })?;
    Some(last)
}

/// Turns an edit that starts a new run from 0 into one that keeps an event in the picture. The page finds that event, so
/// the cursor of the edit no longer counts. Other edits stay as they are.
pub fn holding(store: &PageState, edit: Edit, held: HeldEvent) -> Edit {
    let Intent::Replace {
        mut new,
        previous_cursor,
        notice,
        goes_on: false,
        ..
    } = edit.action
    else {
        return edit;
    };
    let is_dragged_on = store.is_dragged_on(held.slider.as_deref());
    if let Some(before) = store.branches.parent().filter(|_| is_dragged_on) {
        new.name = change_name(&before.scenario, &new.scenario, (before.seed, new.seed));
    }
    Edit {
        action: Intent::Adjust {
            new,
            previous_cursor,
            notice: notice.more,
            held,
        },
        at: edit.at,
    }
}

/// Runs the scenario with other settings.
///
/// # Errors
/// If it is invalid.
pub fn adjust(store: &PageState, now: SimTime, round: Result<Scenario, ScenarioError>) -> Edited {
    from_start(store, now, round, store.seed, Notice::default())
}

/// Does several things to the run at once, a microsecond after the cursor.
///
/// # Errors
/// If the run is over at the cursor, or the scenario refuses one of the interventions.
pub fn act(store: &PageState, now: SimTime, interventions: &[Json]) -> Edited {
    if is_over(store, now) {
        return Err(tr(OVER).to_owned());
    }
    let at = now.after_us(1);
    let mut entries = interventions.iter();
    let changed = entries.try_fold(untold(&store.scenario).map_err(text)?, |scenario, entry| {
        scenario.with_intervention(at, as_written(entry))
    });
    let scenario = changed.map_err(text)?.with_time_for_failover();
    Ok(Edit {
        action: Intent::Replace {
            new: NewRun {
                name: scene::describe_change(&store.scenario, &scenario, (store.seed, store.seed)),
                scenario: Arc::new(scenario),
                seed: store.seed,
            },
            previous_cursor: now,
            forked_at: at,
            notice: Some(tr(FORKED).to_owned()).into(),
            goes_on: true,
        },
        at,
    })
}

/// Runs an edited scenario from the start, under its own seed.
///
/// # Errors
/// If the scenario is invalid.
pub fn rewrite(
    store: &PageState,
    now: SimTime,
    scenario: Result<Scenario, ScenarioError>,
) -> Edited {
    let seed = scenario.as_ref().map_or(0, |scenario| scenario.seed);
    from_start(store, now, scenario, seed, Notice::NEW_RUN)
}

/// Runs the same scenario under another seed, from the start. `typed` is the visitor's text.
///
/// # Errors
/// If the text is not a valid seed.
pub fn reseed(store: &PageState, now: SimTime, typed: &str) -> Edited {
    let seed = typed.trim().parse::<u64>().ok();
    let Some(seed) = seed.filter(|seed| *seed <= limits::INTEGER_MAX) else {
        let shown: String = typed.chars().take(40).collect();
        return Err(tr!(
            "Seed {typed} is not allowed. Use a whole number from 0 to {most}.",
            typed = format!("{shown:?}"),
            most = limits::INTEGER_MAX
        ));
    };
    let scenario = Scenario::clone(&store.scenario);
    from_start(store, now, Ok(scenario), seed, Notice::NEW_RUN)
}

/// The same run with one change, at the same moment: the same seed, and the same interventions.
///
/// # Errors
/// If the change does not fit the scenario.
pub fn run_with(store: &PageState, now: SimTime, fix: &Fix) -> Edited {
    let new = NewRun {
        name: tr!("With: {change}", change = fix.name),
        scenario: Arc::new(changed_by(store, fix).map_err(text)?),
        seed: store.seed,
    };
    let notice = tr!(
        "With one change: “{change}”. Everything else is the same.",
        change = fix.name
    );

    Ok(replace(new, now, now, Some(notice).into()))
}

/// This run with one change, as the run to compare with.
///
/// # Errors
/// If the change does not fit the scenario.
pub fn rival(store: &PageState, fix: &Fix) -> Result<Rival, String> {
    Ok(Rival {
        name: fix.name.clone(),
        scenario: Arc::new(changed_by(store, fix).map_err(text)?),
        seed: store.seed,
        branch: None,
    })
}

/// Continues in the run that this one is compared with, from the same moment; `None` if there is no such run.
pub fn go_on_with_rival(store: &PageState, now: SimTime) -> Option<Edit> {
    let Some(Beside::Run(rival)) = &store.beside else {
        return None;
    };
    if let Some(id) = rival.branch {
        return Some(Edit {
            at: now,
            ..go_to(store, now, id)?
        });
    }
    let new = NewRun {
        name: tr!("With: {change}", change = rival.name),
        scenario: rival.scenario.clone(),
        seed: rival.seed,
    };
    Some(replace(new, now, now, Notice::default()))
}

/// Goes to a branch, with the cursor where it was; `None` if there is no such branch.
pub fn go_to(store: &PageState, now: SimTime, id: u32) -> Option<Edit> {
    Some(Edit {
        at: store.branches.get(id)?.cursor,
        action: Intent::GoTo(id, now),
    })
}

/// A new run from the start, in place of this one.
pub(crate) fn from_start(
    store: &PageState,
    now: SimTime,
    scenario: Result<Scenario, ScenarioError>,
    seed: u64,
    notice: Notice,
) -> Edited {
    let scenario = scenario.map_err(text)?;
    let new = NewRun {
        name: change_name(&store.scenario, &scenario, (store.seed, seed)),
        scenario: Arc::new(scenario),
        seed,
    };
    let start = start_of(&new.scenario);
    Ok(replace(new, now, start, notice))
}

/// A new run in place of this one. The two share no beginning.
fn replace(new: NewRun, previous_cursor: SimTime, at: SimTime, notice: Notice) -> Edit {
    Edit {
        action: Intent::Replace {
            new,
            previous_cursor,
            forked_at: SimTime::ZERO,
            notice,
            goes_on: false,
        },
        at,
    }
}

/// The scenario without its story, its narration and the verdicts that it expects. They describe the run before the
/// visitor's change.
///
/// # Errors
/// Never in practice: a scenario needs none of these fields.
pub fn untold(scenario: &Scenario) -> Result<Scenario, ScenarioError> {
    let mut untold = scenario.with_all([
        ("/story", json!("")),
        ("/narration", json!([])),
        ("/expect", json!({})),
    ])?;
    untold.remove_step_lines();
    untold.about = scene::subjects_of(scenario);
    Ok(untold)
}

fn changed_by(store: &PageState, fix: &Fix) -> Result<Scenario, ScenarioError> {
    let changed = fix.applied_to(&untold(&store.scenario)?)?;
    // In the playground, the next change may take the fix away again, and the title would outlast it. And the name of the
    // fix is in the visitor's language, while a document stays in its author's.
    if store.run.playground.is_some() || is_translating() {
        return Ok(changed);
    }
    let title = format!("{} · {}", store.scenario.title, fix.name);
    // After several changes, the title may be too long. Then the scenario keeps the old one.
    Ok(changed.with("/title", json!(title)).unwrap_or(changed))
}

fn text(refused: ScenarioError) -> String {
    refused.to_string()
}

#[cfg(test)]
mod tests {
    use replication::fixes;
    use replication::scenario::presets::presets;
    use trials::shipped;

    use super::*;
    use crate::editing::presets::on_its_kind;
    use crate::editing::reshape::Reshape;

    const MIDDLE: SimTime = SimTime(300_000);

    fn open(name: &str) -> PageState {
        let scenario = shipped::one(name);
        let seed = scenario.seed;
        PageState::open(scenario, seed, "".into())
    }

    /// The store after an edit, and where its cursor is.
    #[track_caller]
    fn after(store: &PageState, edited: Edited) -> (PageState, SimTime) {
        let Edit { action, at } = edited.unwrap_or_else(|why| panic!("{why}"));
        (store.after(action), at)
    }

    fn slower() -> KnobChange {
        KnobChange::set("/network/replication_lag_ms", 77)
    }

    #[test]
    fn a_knob_changes_the_scenario_at_the_start_and_the_script_later() {
        let before = open("double-transfer");
        let lag =
            |store: &PageState| store.scenario.document["network"]["replication_lag_ms"].clone();
        let (store, at) = after(&before, change(&before, SimTime::ZERO, &slower()));
        assert_eq!((lag(&store), at), (json!(77), SimTime::ZERO));
        assert_eq!(store.notice, None);
        let (store, at) = after(&before, change(&before, MIDDLE, &slower()));
        assert_eq!((lag(&store), at), (lag(&before), MIDDLE.after_us(1)));
        assert_eq!(
            store.scenario.script.len(),
            before.scenario.script.len() + 1
        );
        assert_eq!(store.notice.as_deref(), Some(FORKED));
    }

    #[test]
    fn once_a_run_is_over_a_knob_starts_a_new_one_and_nothing_can_be_done_to_it() {
        let before = open("double-transfer");
        let end = before.scenario.limits.time;
        let (store, at) = after(&before, change(&before, end, &slower()));
        assert_eq!(
            (store.notice.as_deref(), at),
            (Some("This started a new run from 0."), SimTime::ZERO)
        );
        let refused = act(&before, end, &[json!({ "heal": "all" })]);
        assert_eq!(refused.err().as_deref(), Some(OVER));
    }

    #[test]
    fn the_same_happens_in_another_shape_and_the_visitor_is_told_what_does_not_fit() {
        let mut before = open("double-transfer");
        let script = json!([
            { "at_ms": 100, "set": { "/network/replication_lag_ms": 900 } },
            { "at_ms": 200, "set": { "/protocol/ack": { "mode": "sync" } } },
            { "at_ms": 300, "crash": "leader" },
            { "at_ms": 400, "cut": ["L"], "from": ["F1", "Alice"] }
        ]);
        let scenario = untold(&before.scenario).unwrap();
        let scenario = Arc::new(scenario.with("/script", script).unwrap());
        before = before.after(Intent::Load(scenario, "".into()));
        let none = KnobChange::Reshape(Reshape::Kind(ProtocolKind::Leaderless));
        let (store, _) = after(&before, change(&before, MIDDLE, &none));
        assert_eq!(
            store.scenario.document["script"],
            json!([
                { "at_ms": 300, "crash": "A" },
                { "at_ms": 400, "cut": ["A"], "from": ["B", "Alice"] }
            ])
        );
        let notice = store.notice.as_deref().unwrap_or_default();
        assert!(notice.contains("2 entries of the script do not fit here, and were left out."));
    }

    /// The store after a visitor has chosen the settings of a real system.
    #[track_caller]
    fn like(store: &PageState, id: &str) -> PageState {
        let presets = presets();
        let preset = presets.iter().find(|preset| preset.id == id).expect(id);
        let made = remake(store, MIDDLE, &|scenario| on_its_kind(preset, scenario));
        after(store, made).0
    }

    #[test]
    fn whoever_comes_back_to_a_kind_finds_its_replicas_again() {
        let copies = |store: &PageState| store.scenario.structure.nodes;
        let mut scenario = Scenario::clone(&open("cut-ocean").scenario);
        for shape in [
            Reshape::Kind(ProtocolKind::SingleLeader),
            Reshape::Regions(2, 3),
        ] {
            scenario = Scenario::from_document(shape.of(&scenario)).unwrap();
        }
        let first = PageState::open(Arc::new(scenario), 1, "".into());
        let postgres = like(&first, "postgresql-any-1");
        assert_eq!(copies(&postgres), 3);
        let cassandra = like(&postgres, "cassandra-local-quorum");
        let six = KnobChange::Reshape(Reshape::Copies(6));
        let (cassandra, _) = after(&cassandra, change(&cassandra, MIDDLE, &six));
        assert_eq!(copies(&cassandra), 6);
        let regions = |store: &PageState| store.scenario.document["regions"].clone();
        let back = like(&cassandra, "postgresql");
        assert_eq!((copies(&back), regions(&back)), (3, regions(&postgres)));
        // Without a system, all settings of the replicas come back.
        let leader = KnobChange::Reshape(Reshape::Kind(ProtocolKind::SingleLeader));
        let (back, _) = after(&cassandra, change(&cassandra, MIDDLE, &leader));
        let protocol = |store: &PageState| store.scenario.document["protocol"].clone();
        assert_eq!(protocol(&back), protocol(&postgres));
    }

    #[test]
    fn a_lag_does_not_become_the_delay_of_a_message_and_comes_back_with_the_next_leader() {
        let network = json!({ "replication_lag_ms": 40, "jitter": 100, "client_ms": 2 });
        let changes = [
            ("/network", network.clone()),
            ("/reads", json!({ "policy": "any" })),
            ("/protocol/failure_timeout_ms", json!(30_000)),
            (
                "/script",
                json!([{ "at_ms": 100, "set": { "/network/replication_lag_ms": 5000 } }]),
            ),
        ];
        let scenario = open("double-transfer").scenario.with_all(changes).unwrap();
        let first = PageState::open(Arc::new(scenario), 1, "".into());

        let cassandra = like(&first, "cassandra-local-quorum");
        let own = json!({ "replication_lag_ms": 5, "jitter": 10.0, "client_ms": 2 });
        assert_eq!(cassandra.scenario.document["network"], own);
        assert_eq!(cassandra.scenario.document["script"], json!([]));
        // Cassandra flushes its log only now and then. Nobody asked for that under another kind.
        let flush = |store: &PageState| {
            store.scenario.document["protocol"]
                .get("flush_ms")
                .is_some()
        };
        let many = KnobChange::Reshape(Reshape::Kind(ProtocolKind::MultiLeader));
        let (many, _) = after(&cassandra, change(&cassandra, MIDDLE, &many));
        assert_eq!([flush(&cassandra), flush(&many)], [true, false]);
        let notice = cassandra.notice.as_deref().unwrap_or_default();
        assert!(notice.contains("lag did not come along"), "{notice}");
        assert!(
            notice.ends_with("a write takes 5 ms to another copy."),
            "{notice}"
        );

        let galera = like(&cassandra, "galera");
        let document = &galera.scenario.document;
        assert_eq!(document["network"]["replication_lag_ms"], 40);
        assert_eq!(document["network"]["jitter"], 100);

        let postgresql = like(&cassandra, "postgresql-on");
        let document = &postgresql.scenario.document;
        assert_eq!(document["network"], network);
        assert_eq!(document["protocol"]["failure_timeout_ms"], 60_000);
        assert_eq!(document["reads"]["policy"], "any");
        let notice = postgresql.notice.as_deref().unwrap_or_default();
        assert!(notice.ends_with("Here it is 40 ms."), "{notice}");

        // Without a preset, the visitor's own timeout comes back.
        let one = KnobChange::Reshape(Reshape::Kind(ProtocolKind::SingleLeader));
        let (one, _) = after(&cassandra, change(&cassandra, MIDDLE, &one));
        assert_eq!(
            one.scenario.document["protocol"]["failure_timeout_ms"],
            30_000
        );
    }

    #[test]
    fn the_narrator_falls_silent_as_soon_as_somebody_changes_the_run() {
        let before = open("double-transfer");
        assert!(!before.scenario.narration.is_empty());
        let (store, _) = after(&before, act(&before, MIDDLE, &[json!({ "heal": "all" })]));
        assert!(store.scenario.narration.is_empty() && store.scenario.story.is_empty());
    }

    #[test]
    fn several_things_are_done_at_once_or_not_at_all() {
        let before = open("double-transfer");
        let leader = before
            .scenario
            .names
            .node(replication::primitives::ids::NodeId(0));
        let both = [json!({ "pause": leader }), json!({ "heal": "all" })];
        let (store, _) = after(&before, act(&before, MIDDLE, &both));
        assert_eq!(
            store.scenario.script.len(),
            before.scenario.script.len() + 2
        );
        let one_is_wrong = [json!({ "heal": "all" }), json!({ "pause": "nobody" })];
        assert!(act(&before, MIDDLE, &one_is_wrong).is_err());
    }

    #[test]
    fn a_seed_is_a_whole_number_that_is_not_too_large() {
        let before = open("double-transfer");
        let (store, _) = after(&before, reseed(&before, MIDDLE, " 12 "));
        assert_eq!(
            (store.seed, store.branches.current().name.as_str()),
            (12, "seed 12")
        );
        for typed in ["", "-1", "1.5", "twelve", "99999999999999999999"] {
            let refused = reseed(&before, MIDDLE, typed);
            assert!(
                refused.is_err_and(|why| why.starts_with("Seed \"")),
                "{typed}"
            );
        }
    }

    #[test]
    fn a_run_with_one_change_is_at_the_same_moment_and_so_is_a_rival_that_one_goes_on_with() {
        let before = open("double-transfer");
        let variants = fixes::variants(&before.scenario);
        let fix = &variants[0].fixes[0];
        let (store, at) = after(&before, run_with(&before, MIDDLE, fix));
        assert_eq!((at, store.seed), (MIDDLE, before.seed));
        assert_eq!(store.branches.current().name, format!("With: {}", fix.name));
        let rival = rival(&before, fix).unwrap();
        assert_eq!(rival.scenario.document, store.scenario.document);
        let comparing = before.after(Intent::Compare(Some(Beside::Run(rival))));
        let edit = go_on_with_rival(&comparing, MIDDLE).unwrap();
        let (other, at) = after(&comparing, Ok(edit));
        assert_eq!(
            (at, other.branches.current().name.as_str()),
            (MIDDLE, store.branches.current().name.as_str())
        );
        assert!(go_on_with_rival(&before, MIDDLE).is_none());
    }

    #[test]
    fn whoever_goes_back_to_a_run_finds_its_cursor_where_it_was() {
        let before = open("double-transfer");
        let (store, _) = after(&before, reseed(&before, MIDDLE, "12"));
        let back = go_to(&store, SimTime(5), 0).unwrap();
        assert_eq!(back.at, MIDDLE);
        assert!(go_to(&store, SimTime(5), 99).is_none());
    }
}
