//! Tests of a lab as a whole.

use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::limits::RUN_MS;
use replication::scenario::presets::presets;
use scene::survey::scoreboard;
use serde_json::{Value as Json, json};
use test_support::shipped;

use super::*;
use crate::scenario_changes::reshape::Reshape;
use crate::store::PageState;

/// A lab with only this design.
pub(super) fn alone(scenario: &Arc<Scenario>) -> DesignTable {
    let mut lab = DesignTable::default();
    arrive(&mut lab, scenario);
    lab
}

fn design(scenario: &Arc<Scenario>) -> Design {
    Design::from_open_run(&PageState::open(
        Arc::clone(scenario),
        scenario.seed,
        "".into(),
    ))
}

fn arrive(lab: &mut DesignTable, scenario: &Arc<Scenario>) {
    lab.open_design(scenario, design(scenario));
}

/// Copies the last line, and changes the copy as the panel does.
pub(super) fn beside(lab: &mut DesignTable, changes: &[(&str, Json)]) {
    lab.duplicate(lab.rows.len() - 1);
    change(lab, changes);
}

fn change(lab: &mut DesignTable, changes: &[(&str, Json)]) {
    lab.sync_to_store();
    let settings = lab.rows[lab.current]
        .settings
        .with_all(changes.iter().cloned());
    lab.sync_from_store(&Arc::new(settings.expect("they may be set")));
}

fn story() -> Arc<Scenario> {
    shipped::one("double-transfer")
}

fn busy() -> Arc<Scenario> {
    shipped::one("everyone-reads-and-writes")
}

fn systems() -> DesignTable {
    let mut lab = DesignTable::default();
    lab.open_real_systems(&busy()).expect("they fit");
    lab
}

fn preset(id: &str) -> Preset {
    Preset::named(id).expect("it is listed")
}

fn with(scenario: &Scenario, pointer: &str, value: Json) -> Arc<Scenario> {
    Arc::new(scenario.with(pointer, value).expect("it may be set"))
}

fn names(lab: &DesignTable) -> Vec<&str> {
    lab.rows.iter().map(|line| &*line.name).collect()
}

/// What each line has at this place of its scenario.
fn all(lab: &DesignTable, place: &str) -> Json {
    let documents = lab.rows.iter().map(|line| &line.scenario.document);
    documents.map(|it| it.pointer(place).cloned()).collect()
}

/// A few runs of each line.
fn surveys(lab: &DesignTable, runs: u64) -> Vec<Survey> {
    let of = |line: &DesignRow| {
        run_batch(&line.scenario.document.to_string(), 0..runs).expect("it is valid")
    };
    lab.rows.iter().map(of).collect()
}

/// Makes up to `batches` batches, and returns the lines that they were for.
fn work(lab: &mut DesignTable, batches: usize) -> Vec<u32> {
    let mut lines = Vec::new();
    for _ in 0..batches {
        let Some(batch) = lab.next_batch() else { break };
        let given = run_batch(&batch.document, batch.seeds.clone()).expect("a valid scenario");
        let runs = batch.seeds.end - batch.seeds.start;
        lab.record_batch(&batch, &given, 10.0 * runs as f64)
            .expect("its own survey");
        lines.push(batch.owner_id);
    }
    lines
}

#[test]
fn the_runs_of_all_batches_are_counted_once() {
    let mut lab = alone(&story());
    work(&mut lab, 4);
    let line = &lab.rows()[0];
    // The first batch has one run, and tells how long a run takes.
    assert_eq!(line.survey.seeds.len(), 1 + 10 + 10 + 10);
    let whole = run_batch(&story().document.to_string(), 0..31).unwrap();
    assert_eq!(line.survey, whole);
}

#[test]
fn what_was_given_up_is_run_later_unless_its_settings_are_gone() {
    let mut lab = alone(&story());
    let batch = lab.next_batch().expect("runs to be made");
    lab.cancel_batch(batch.clone());
    assert_eq!(lab.next_batch(), Some(batch.clone()));
    lab.cancel_batch(batch.clone());
    change(&mut lab, &[("/reads/policy", "leader".into())]);
    let given = run_batch(&batch.document, batch.seeds.clone()).unwrap();
    assert_eq!(lab.record_batch(&batch, &given, 1.0), Ok(()));
    assert_eq!(lab.progress(), (0, INITIAL_SEED_COUNT));
    let next = lab.next_batch().expect("runs to be made");
    assert_eq!(next.owner_id, lab.rows[0].id);
    assert!(lab.record_batch(&next, &given, 1.0).is_err());
}

#[test]
fn the_real_systems_pay_different_prices_for_a_crash() {
    let lab = systems();
    assert_eq!(lab.progress(), (0, 4 * INITIAL_SEED_COUNT));
    assert_eq!(lab.status(true), "0 runs");
    assert!(!lab.has_mixed_environments());
    assert!(lab.rows.iter().all(|line| line.preset.is_some()));
    let surveys = surveys(&lab, 30);
    let board = scoreboard(&Vec::from_iter(&surveys), &names(&lab), &[]);
    let nones = board
        .rows
        .iter()
        .map(|row| row.scores.each_ref().map(|it| it.is_clean));
    let expected = [
        [false, false, false, true, false],
        [false, false, true, true, false],
        // Cassandra overwrites writes in conflicts, but the crash loses none.
        [true, false, true, false, true],
        [true, false, true, true, false],
    ];
    assert_eq!(Vec::from_iter(nones), expected);
    assert_eq!(
        board.headline,
        "Only one of these had no stale read and kept every write."
    );
    assert!(
        board.latency_cost.starts_with("“etcd (Raft)” pays"),
        "{}",
        board.latency_cost
    );
}

#[test]
fn a_split_loses_writes_where_both_sides_take_them() {
    let mut lab = systems();
    lab.set_fault(AddedFault::Split);
    let surveys = surveys(&lab, 3);
    let runs = |of: fn(&Survey) -> u64| Vec::from_iter(surveys.iter().map(of));
    assert_eq!(runs(|it| it.lost_writes.some.hits), [3, 0, 0, 0]);
    assert_eq!(runs(|it| it.longest_outage_us.some.hits), [0, 3, 0, 3]);
    // Each failover is over before the network heals.
    assert_eq!(runs(|it| it.unended_outages.hits), [0; 4]);
    assert!(surveys[2].failed_writes.hits > 0);
    let most = surveys[0].lost_writes.worst.expect("writes are lost").seed;
    let worst = scoreboard(&[&surveys[0]], &[""], &[]).rows[0].worst_run;
    assert_eq!(worst, Some((most, Some(Promise::NoAckedWriteLost))));
}

/// What a design meets: the delays and losses, the distance from each client to the farthest replica, the clients, and the times
/// of the script. Without a leader, there is no lag.
fn surroundings(design: &Scenario) -> String {
    let network = &design.settings.network;
    format!(
        "{:?}",
        (
            (
                &network.peer,
                &network.client,
                network.loss_ppm,
                network.duplicate_ppm
            ),
            network.distances_us.iter().max(),
            (
                &design.names.clients,
                &design.settings.rates,
                design.settings.client_timeout_us > 0
            ),
            Vec::from_iter(design.script.iter().map(|entry| entry.at)),
        )
    )
}

#[test]
fn each_preset_meets_the_network_the_clients_and_the_faults_of_the_first_design() {
    let spread = Scenario::from_document(Reshape::Regions(2, 3).apply_to(&busy())).unwrap();
    for story in [busy(), Arc::new(spread), shipped::one("leader-crash-async")] {
        let mut lab = alone(&story);
        lab.add_real_system().unwrap();
        lab.move_slider(EnvironmentSlider::Lag, 5);
        lab.move_slider(EnvironmentSlider::Writes, 3);
        let (first, before) = (
            Arc::clone(&lab.rows[0].settings),
            Arc::clone(&lab.rows[1].settings),
        );
        for preset in presets() {
            lab.set_preset(1, &preset).expect(&preset.id);
            let line = &lab.rows[1];
            assert_eq!(line.preset.as_ref().map(|it| &it.id), Some(&preset.id));
            assert_eq!(
                surroundings(&line.settings),
                surroundings(&first),
                "{}",
                preset.id
            );
            let lags = [&line.settings, &first].map(|design| &design.settings.network.replication);
            assert!(lags[0] == lags[1] || !line.has_lag(), "{}", preset.id);
            assert!(!lab.has_mixed_environments(), "{}", preset.id);
            let added = |fault: AddedFault| {
                fault.added_to(&line.settings).script.len() - first.script.len()
            };
            assert_eq!(AddedFault::ALL.map(added), [0, 1, 2], "{}", preset.id);
        }
        // Nothing is left of the systems in between.
        lab.set_preset(1, &preset(before.preset_name().unwrap()))
            .unwrap();
        assert!(is_same_design(&lab.rows[1].settings, &before));
    }
}

#[test]
fn the_page_names_the_network_the_workload_and_the_fault() {
    let said = |lab: &DesignTable| lab.conditions().map(|(_, words)| words).join("; ");
    assert_eq!(
        said(&systems()),
        "all replicas in one place, and 5 ms from a client; 4 clients, with 4 writes and 20 reads a second; \
         the leader (or else the first replica) crashes at 5 s"
    );
    let lab = alone(&shipped::one("leader-crash-async"));
    assert!(
        said(&lab).contains("; crash the leader at 3.040 s and "),
        "{}",
        said(&lab)
    );
    assert_eq!(lab.fault_name(AddedFault::Nothing), "As in the story");
}

#[test]
fn the_sliders_change_each_line_that_has_their_setting() {
    let mut lab = systems();
    let written = |lab: &DesignTable| {
        EnvironmentSlider::ALL.map(|dial| lab.slider_position(dial).map(|(_, words)| words))
    };
    assert_eq!(written(&lab), [Some("100 ms".into()), Some("4".into())]);
    let (leaderless, before) = (lab.rows[2].id, names(&lab).join("|"));
    lab.move_slider(EnvironmentSlider::Lag, 5);
    let own = all(&systems(), "/network/replication_lag_ms")[2].clone();
    assert_eq!(
        all(&lab, "/network/replication_lag_ms"),
        json!([20, 20, own, 20])
    );
    assert_eq!(lab.rows[2].id, leaderless);
    lab.move_slider(EnvironmentSlider::Writes, 0);
    assert_eq!(
        all(&lab, "/clients/3/random/writes_per_s"),
        json!(vec![0.25; 4])
    );
    assert_eq!(
        lab.slider_position(EnvironmentSlider::Writes),
        Some((0, "1".into()))
    );
    assert_eq!(names(&lab).join("|"), before);
    assert_eq!(written(&alone(&story()))[1], None);
    assert_eq!(written(&alone(&lab.rows[2].settings))[0], None);
}

#[test]
fn another_system_gets_the_regions_that_the_visitor_has_chosen() {
    let mut lab = systems();
    let spread = Reshape::Regions(2, 3).apply_to(&lab.rows[0].settings);
    lab.sync_from_store(&Arc::new(Scenario::from_document(spread).unwrap()));
    lab.set_preset(1, &preset("cassandra-local-quorum"))
        .unwrap();
    let structure = &lab.rows[1].settings.structure;
    assert_eq!((structure.regions, structure.nodes), (2, 6));
}

#[test]
fn a_fault_is_late_if_nobody_reads_or_writes_after_it() {
    let long = with(&story(), "/limits/time_ms", 60_000.into());
    for (story, is_late) in [(busy(), false), (long, true)] {
        let mut lab = alone(&story);
        work(&mut lab, 1);
        assert!(!lab.is_fault_late());
        lab.set_fault(AddedFault::Crash);
        work(&mut lab, 1);
        assert_eq!(lab.is_fault_late(), is_late);
    }
}

#[test]
fn a_design_that_is_changed_here_no_longer_tells_its_story() {
    let mut lab = alone(&story());
    lab.add_real_system().unwrap();
    let told = |lab: &DesignTable| [0, 1].map(|place| lab.rows[place].scenario.is_narrated());
    assert_eq!(told(&lab), [true, false]);
    lab.move_slider(EnvironmentSlider::Lag, 5);
    assert_eq!(told(&lab), [false, false]);
}

#[test]
fn a_client_keeps_its_share_of_the_writes() {
    let mut lab = alone(&with(&busy(), "/clients/0/random/writes_per_s", 0.into()));
    lab.move_slider(EnvironmentSlider::Writes, 5);
    let rates = lab.rows[0].scenario.settings.rates.iter();
    let rates = Vec::from_iter(rates.map(|it| it.writes_per_s));
    assert_eq!(rates, [0.0, 6.667, 6.667, 6.667]);
    assert_eq!(
        lab.slider_position(EnvironmentSlider::Writes),
        Some((5, "20".into()))
    );
}

#[test]
fn a_system_with_a_leader_gets_the_lag_even_if_the_first_design_had_none() {
    let mut lab = alone(&systems().rows[2].settings);
    lab.add_real_system().unwrap();
    lab.move_slider(EnvironmentSlider::Lag, 5);
    lab.add_real_system().unwrap();
    assert_eq!(all(&lab, "/network/replication_lag_ms")[2], 20);
    assert!(!lab.has_mixed_environments());
}

#[test]
fn a_change_of_the_world_in_one_line_reaches_all_and_renames_none() {
    let mut lab = systems();
    lab.set_preset(0, &preset("galera")).unwrap();
    let (policies, before) = (all(&lab, "/reads/policy"), names(&lab).join("|"));
    lab.select(3);
    change(
        &mut lab,
        &[
            ("/network/replication_lag_ms", json!(40)),
            ("/network/client_timeout_ms", json!(9000)),
            ("/clients/1/random/keys", json!(["a", "b"])),
        ],
    );
    lab.select(0);
    change(&mut lab, &[("/network/distance_ms", json!(6))]);
    assert!(!lab.has_mixed_environments());
    assert_eq!(
        (all(&lab, "/reads/policy"), names(&lab).join("|")),
        (policies, before)
    );
    let leaderless = all(&systems(), "/network/replication_lag_ms")[2].clone();
    assert_eq!(
        all(&lab, "/network/replication_lag_ms"),
        json!([40, 40, leaderless, 40])
    );
    for (pointer, value) in [
        ("/network/client_timeout_ms", json!(9000)),
        ("/network/distance_ms", json!(6)),
        ("/clients/1/random/keys/1", json!("b")),
    ] {
        assert_eq!(all(&lab, pointer), json!(vec![value; 4]), "{pointer}");
    }
}

#[test]
fn another_kind_in_the_panel_stays_in_the_world() {
    let mut lab = systems();
    let before = lab.conditions();
    lab.sync_to_store();
    let many = Reshape::Kind(ProtocolKind::MultiLeader).apply_to(&lab.rows[0].settings);
    lab.sync_from_store(&Arc::new(Scenario::from_document(many).unwrap()));
    assert_eq!((lab.conditions(), names(&lab)[0]), (before, "many leaders"));
    assert_eq!(
        lab.sync_to_store().unwrap().document["network"]["distance_ms"],
        0
    );
}

#[test]
fn the_figures_of_another_story_take_along_only_lines_that_the_visitor_has_chosen() {
    let mut lab = systems();
    arrive(&mut lab, &story());
    assert_eq!(
        (names(&lab), lab.fault),
        (vec!["The double transfer"], AddedFault::Nothing)
    );
    assert!(lab.expanded.figures && !lab.is_user_made());
    lab.add_real_system().unwrap();
    arrive(&mut lab, &with(&busy(), "/reads/policy", "sticky".into()));
    assert_eq!((lab.rows.len(), lab.current), (3, 2));
    assert!(lab.is_user_made() && !lab.has_mixed_environments());
    assert_eq!(all(&lab, "/clients/3/name"), json!(vec!["Dan"; 3]));
}

#[test]
fn a_design_from_a_story_or_the_playground_becomes_a_line_under_its_systems_name() {
    use crate::edit::common::{Scope, apply_preset, change_setting};
    use crate::knobs::KnobChange;
    use crate::tests::visitor::{Visitor, play_transition};

    let crash = shipped::one("leader-crash-async");
    let in_story = PageState::open(Arc::clone(&crash), crash.seed, crash.to_text().into());
    in_story.run.seek(SimTime(1_000_000));
    for (start, scope) in [
        (in_story, Scope::FromCursor),
        (Visitor::new().store, Scope::WholeRun),
    ] {
        let mut lab = systems();
        let conditions = lab.conditions();
        lab.offer(Design::from_open_run(&start));
        assert_eq!((lab.rows.len(), lab.offered().is_some()), (4, true));

        let kafka = play_transition(apply_preset(&start, &preset("kafka-acks-1"), scope).unwrap());
        assert_eq!(Design::from_open_run(&kafka).label, "Kafka, acks=1");
        let reads = KnobChange::set("/reads/policy", "any");
        let changed = play_transition(change_setting(&kafka, &reads, scope, None).unwrap());
        for _ in 0..2 {
            lab.offer(Design::from_open_run(&changed));
            assert_eq!(names(&lab)[4..], ["Kafka, acks=1: reads go to any replica"]);
        }
        assert!(lab.is_user_made() && lab.offered().is_none() && !lab.has_mixed_environments());
        assert_eq!(lab.conditions(), conditions);
    }
}

#[test]
fn a_full_table_drops_no_line_for_a_new_design() {
    let mut lab = systems();
    for _ in 0..2 {
        lab.add_real_system().unwrap();
    }
    let before = names(&lab).join("|");
    arrive(&mut lab, &with(&busy(), "/reads/policy", "sticky".into()));
    assert!(lab.accept_offer().is_err());
    assert_eq!(names(&lab).join("|"), before);
    lab.remove(0);
    assert_eq!((lab.accept_offer(), lab.rows.len()), (Ok(()), ROWS_MAX));
}

#[test]
fn undo_never_reaches_the_settings_of_another_design() {
    use crate::edit::story::{rewrite, select_design};

    let mut state =
        PageState::open(busy(), 1, "".into()).after(crate::store::Intent::ShowSurvey(true));
    for line in &systems().rows[..2] {
        state = select_design(&state, Scenario::clone(&line.settings))
            .apply(&state)
            .state;
        let selected = state.branches.current().id;
        assert_eq!(state.undo_target(), None);
        let changed = line
            .settings
            .with("/reads/policy", "sticky".into())
            .unwrap();
        state = rewrite(&state, changed).apply(&state).state;
        assert_eq!(state.undo_target(), Some(selected));
    }
}

#[test]
fn the_panel_changes_the_current_line_in_its_place_and_its_name_says_how() {
    let mut lab = systems();
    let ids = |lab: &DesignTable| Vec::from_iter(lab.rows.iter().map(|line| line.id));
    let before = ids(&lab);
    lab.select(2);
    let opened = lab.sync_to_store().expect("the store has the story");
    lab.sync_from_store(&opened);
    assert_eq!((ids(&lab), lab.sync_to_store()), (before.clone(), None));
    change(&mut lab, &[("/protocol/w", 1.into())]);
    assert!(
        names(&lab)[2].starts_with("Cassandra, QUORUM: W"),
        "{:?}",
        names(&lab)
    );
    assert_eq!(lab.rows[2].preset, None);
    let is_new = ids(&lab)
        .into_iter()
        .zip(before)
        .map(|(now, then)| now != then);
    assert_eq!(Vec::from_iter(is_new), [false, false, true, false]);
    lab.sync_from_store(&opened);
    assert_eq!(names(&lab)[2], "Cassandra, QUORUM");
    let etcd = Arc::clone(&lab.rows[3].settings);
    lab.sync_from_store(&etcd);
    assert_eq!(names(&lab)[2], preset("etcd").name);
}

#[test]
fn the_current_line_stays_the_current_one_while_others_come_and_go() {
    let mut lab = systems();
    lab.select(2);
    for _ in 0..4 {
        lab.add_real_system().unwrap();
    }
    assert_eq!(lab.rows.len(), ROWS_MAX);
    lab.remove(0);
    assert_eq!(names(&lab)[lab.current], "Cassandra, QUORUM");
    for _ in 0..ROWS_MAX {
        lab.remove(lab.rows.len() - 1);
    }
    assert_eq!(
        (names(&lab), lab.current),
        (vec!["PostgreSQL, remote_apply"], 0)
    );
}

#[test]
fn a_fault_is_part_of_every_run_until_it_is_taken_back() {
    let mut lab = alone(&story());
    work(&mut lab, 1);
    lab.set_fault(AddedFault::Crash);
    assert_eq!(lab.rows[0].survey.seeds.len(), 0);
    let half_us = story().limits.time.0 / 2;
    let has = |lab: &DesignTable, us| lab.rows[0].scenario.script.iter().any(|it| it.at.0 == us);
    assert!(has(&lab, half_us));
    // A file of these settings has the crash too.
    let saved = lab.current_with_fault().expect("a crash").to_text();
    let opened = Scenario::from_bytes(saved.as_bytes()).expect("a scenario");
    assert_eq!(opened.document, lab.rows[0].scenario.document);
    // An event that the visitor adds after the crash still happens.
    let cut = story().with_intervention(SimTime(half_us + 500_000), json!({ "cut": "F1" }));
    lab.sync_from_store(&Arc::new(cut.expect("it may be cut")));
    assert!(has(&lab, half_us) && has(&lab, half_us + 500_000));
    lab.set_fault(AddedFault::Nothing);
    assert!(!has(&lab, half_us) && lab.current_with_fault().is_none());
}

#[test]
fn after_the_failover_a_run_goes_on_for_as_long_as_before_the_crash() {
    let with_crash = |settings| AddedFault::Crash.added_to(settings);
    let slow = with(&story(), "/protocol/failure_timeout_ms", 30_000.into());
    let half_us = slow.limits.time.0 / 2;
    let crashed = with_crash(&slow);
    let crash = crashed.script.last().expect("the crash");
    assert_eq!(crash.at.0, half_us);
    assert_eq!(crashed.limits.time.0, half_us + 30_000_000 + half_us);
    let longest = with(&slow, "/limits/time_ms", (*RUN_MS.end()).into());
    assert_eq!(with_crash(&longest).limits, longest.limits);
    assert_eq!(with_crash(&longest).script.len(), longest.script.len() + 1);
}

#[test]
fn a_run_that_was_shown_leads_back_to_its_line_with_a_single_fault() {
    for (fault, entries) in [(AddedFault::Crash, 1), (AddedFault::Split, 2)] {
        let mut lab = systems();
        lab.set_fault(fault);
        let (id, shown) = (
            lab.rows[3].id,
            with(&lab.rows[3].scenario, "/seed", 11.into()),
        );
        arrive(&mut lab, &shown);
        assert_eq!((lab.rows.len(), lab.rows[lab.current].id), (4, id));
        assert_eq!(lab.sync_to_store().map(|it| it.script.len()), Some(0));

        // The visitor may have changed that run, even how long a failover takes.
        arrive(
            &mut lab,
            &with(&shown, "/protocol/failure_timeout_ms", 9000.into()),
        );
        assert_eq!(lab.rows[4].scenario.script.len(), entries);
        assert_eq!(lab.rows[4].settings.limits.time, busy().limits.time);
    }
}

#[test]
fn each_kind_of_read_can_have_a_line() {
    let paths = json!([{ "name": "feed", "max_ms": 1000 }, { "name": "balance", "max_ms": 0 }]);
    let reads = json!({ "policy": "lag_budget", "paths": paths });
    let mut lab = alone(&with(&story(), "/reads", reads));
    assert!(lab.has_other_read_paths(0));
    lab.add_read_path_rows(0);
    assert!(!lab.has_other_read_paths(0));
    assert_eq!(names(&lab), ["reads of “feed”", "reads of “balance”"]);
    assert_eq!(all(&lab, "/reads/paths/0/name"), json!(["feed", "balance"]));
    // Here each read has a budget of its own already.
    assert!(!alone(&shipped::one("five-budgets")).has_other_read_paths(0));
}

#[test]
fn an_own_file_has_its_title_until_a_setting_changes() {
    let own = with(&story(), "/title", "A: two standbys".into());
    let store = PageState::open(Arc::clone(&own), 1, own.to_text().into());
    assert_eq!(Design::from_open_run(&store).label, "A: two standbys");
    let change = crate::knobs::KnobChange::set("/reads/policy", "leader");
    let store = crate::tests::visitor::changed(&store, SimTime::ZERO, &change).unwrap();
    assert_eq!(
        Design::from_open_run(&store).label,
        "A: two standbys: reads go to the leader"
    );
}
