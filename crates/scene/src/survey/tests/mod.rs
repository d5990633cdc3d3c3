mod reference;

use std::sync::Arc;

use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::survey::{Asked, Survey, Surveyor};
use replication::warning::WarningKind;

use super::cells::percent;
use super::*;

/// Runs a client on a leader with one follower. The follower gets each write after about 100 ms.
fn survey(client: &str, seeds: u64) -> Survey {
    let document = format!(
        r#"{{
            "version": 1, "title": "One write", "seed": 1,
            "protocol": {{ "kind": "single_leader", "nodes": 2 }},
            "reads": {{ "policy": "any" }},
            "network": {{ "replication_lag_ms": 100, "jitter": 3, "client_ms": 1 }},
            "clients": [ {{ "name": "Alice", {client} }} ]
        }}"#
    );
    let scenario = Scenario::from_bytes(document.as_bytes());
    let scenario = scenario.unwrap_or_else(|error| panic!("{error}"));
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(0..seeds);
    surveyor.take()
}

fn reads_after(ms: u64) -> String {
    format!(r#""does": [ {{ "write": {{ "x": 1 }} }}, {{ "wait_ms": {ms}, "read": ["x"] }} ]"#)
}

#[test]
fn the_sentences_say_how_often_and_how_sure_that_is() {
    let survey = survey(&reads_after(120), 400);
    let stale = survey.any_reads.at(120_000).expect("each run has a read");
    assert!(stale.missed > 0 && stale.missed < 400, "{stale:?}");
    let (percent, _) = percent(Some(stale.share));
    let said = summarize(&survey, &[&survey], &[], &[]);
    assert_eq!(said.len(), 2, "{said:?}");
    assert!(
        said[0].starts_with(&format!(
            "“Read your writes” is broken in {percent} of the runs ("
        )),
        "{said:?}"
    );
    assert!(
        said[1].starts_with(&format!(
            "A read 120 ms after anybody’s write misses it in {percent} of cases ("
        )),
        "{said:?}"
    );
}

#[test]
fn runs_without_anything_wrong_say_so() {
    let survey = survey(&reads_after(5000), 20);
    assert_eq!(
        summarize(&survey, &[&survey], &[], &[]),
        [
            "No promise is broken in 20 runs.",
            "No read missed a write that was “done” before it began.",
        ]
    );
    assert_eq!(
        summarize(&self::survey(&reads_after(1), 0), &[], &[], &[]),
        [""; 0]
    );
}

#[test]
fn the_table_has_a_cell_for_each_setting_and_a_run_that_shows_it() {
    let (late, early) = (survey(&reads_after(5000), 50), survey(&reads_after(50), 50));
    let groups = table(&[&late, &early], true);
    let rows = || groups.iter().flat_map(|group| &group.rows);
    assert!(rows().all(|row| row.cells.len() == 2));
    let row = rows().find(|row| row.name == "Read your writes: broken in");
    let cells = &row.expect("it was tested").cells;
    assert_eq!((cells[0].value.as_str(), cells[0].seed), ("0 %", None));
    let seed = cells[1].seed.expect("a run that breaks it");
    assert!(seed < 50);
    let writes = rows().find(|row| row.name == "writes, median");
    // A client is 1 ms away from the leader, whose disk takes 1 ms.
    assert_eq!(writes.expect("both have writes").cells[0].value, "3 ms");
}

#[test]
fn a_choice_is_told_by_what_it_gives_and_what_it_costs() {
    let (late, early) = (
        survey(&reads_after(5000), 300),
        survey(&reads_after(50), 300),
    );
    let said = compare_surveys(&early, &late, true);
    assert_eq!(said.len(), 1, "{said:?}");
    assert!(
        said[0].starts_with("It is better: fewer reads miss anybody’s write (0 %, not "),
        "{said:?}"
    );
    let said = compare_surveys(&late, &early, true);
    assert!(
        said[0].starts_with("It is worse: more reads miss anybody’s write ("),
        "{said:?}"
    );
    assert_eq!(compare_surveys(&early, &early, true), [""; 0]);
}

/// If people write more often, more reads come soon after a write. That does not make the system worse.
#[test]
fn only_reads_at_the_same_moment_are_compared() {
    let survey = |writes_per_s: u32| {
        let random = format!(
            r#""random": {{ "writes_per_s": {writes_per_s}, "reads_per_s": 50, "keys": ["x"] }}"#
        );
        survey(&random, 150)
    };
    let (calm, busy) = (survey(1), survey(5));
    let stale = [&calm, &busy].map(|survey| survey.stale.estimate().expect("there are reads"));
    assert!(stale[0].high < stale[1].low);
    let said = compare_surveys(&calm, &busy, true).join(" ");
    assert!(!said.contains("miss anybody’s write"), "{said}");
}

#[test]
fn a_lag_budget_counts_the_reads_that_exceed_it() {
    let early = survey(&reads_after(150), 300);
    let groups = table(&[&early], true);
    let rows = || {
        groups[0]
            .rows
            .iter()
            .filter(|row| row.name.ends_with(" old"))
    };
    let names: Vec<&str> = rows().map(|row| row.name.as_str()).collect();
    assert_eq!(names, ["a write that is more than 100 ms old"]);
    let stale = early.any_reads.at(150_000).expect("each run has a read");
    let cell = &rows().next().expect("one row").cells[0];
    let percent: f64 = cell.value.trim_end_matches(" %").parse().expect("a number");
    assert!(
        (percent - 100.0 * stale.share.value).abs() < 0.1,
        "{cell:?}"
    );
    assert!(cell.seed.is_some());
}

/// A leader crashes while people read and write all the time. The run ends before another one leads.
fn cut_off() -> Survey {
    let document = include_str!("../../../../cli/tests/cut-off.json");
    let scenario = Scenario::from_bytes(document.as_bytes());
    let scenario = scenario.unwrap_or_else(|error| panic!("{error}"));
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(0..100);
    surveyor.take()
}

#[test]
fn an_outage_shows_where_it_matters() {
    let survey = cut_off();
    let groups = table(&[&survey], true);
    let cell = |name: &str| {
        let mut rows = groups.iter().flat_map(|group| &group.rows);
        let row = rows.rfind(|row| row.name == name);
        row.unwrap_or_else(|| panic!("{name}: {groups:?}")).cells[0].clone()
    };
    assert_eq!(
        cell("Time in which nobody can write: median").value,
        "at least 3 s"
    );
    assert_ne!(cell("writes without an answer").value, "0 %");
    let late = cell("anybody’s write, at worst after 250 ms or more");
    assert!(late.range.ends_with(", mostly during outages"), "{late:?}");
}

/// Two replicas here and one there. Half-way, the first one crashes.
fn crashed(protocol: &str, first: &str) -> Survey {
    let document = format!(
        r#"{{
            "version": 1, "title": "A crash here", "protocol": {protocol},
            "regions": [ {{ "name": "here", "nodes": 2 }}, {{ "name": "there", "nodes": 1 }} ],
            "network": {{ "distance_ms": 40, "client_timeout_ms": 500 }},
            "reads": {{ "policy": "nearest" }},
            "clients": [
                {{ "name": "Ann", "region": "here", "random": {{ "writes_per_s": 5, "reads_per_s": 5, "keys": ["x"] }} }},
                {{ "name": "Bob", "region": "there", "random": {{ "writes_per_s": 5, "reads_per_s": 5, "keys": ["x"] }} }}
            ],
            "script": [ {{ "at_ms": 10000, "crash": "{first}" }} ],
            "limits": {{ "time_ms": 20000 }}
        }}"#
    );
    let scenario = Scenario::from_bytes(document.as_bytes());
    let scenario = scenario.unwrap_or_else(|error| panic!("{error}"));
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(0..40);
    surveyor.take()
}

#[test]
fn a_system_that_refuses_a_region_is_not_called_better() {
    let leader = crashed(
        r#"{ "kind": "single_leader", "failure_timeout_ms": 5000, "ack": { "mode": "quorum" } }"#,
        "leader",
    );
    let local = crashed(
        r#"{ "kind": "leaderless", "coordinator": "node", "w": 2, "r": 2, "write_quorum": "own_region", "read_quorum": "own_region" }"#,
        "A",
    );
    let said = compare_surveys(&leader, &local, true);
    assert!(
        said[0].starts_with("It is worse: more reads fail ("),
        "{said:?}"
    );
    assert!(!said.concat().contains("outages are shorter"), "{said:?}");
    let dropped = "more writes are dropped in conflicts (";
    assert!(said.concat().contains(dropped), "{said:?}");
    let other = compare_surveys(&local, &leader, true).join(" ");
    assert!(other.contains("fewer reads fail ("), "{other}");
    let alone = summarize(&local, &[&local], &[], &[]).join(" ");
    assert!(alone.contains("fail: they are refused or get no answer."));
    let groups = table(&[&leader, &local], true);
    let cells = |name: &str| {
        let mut rows = groups.iter().flat_map(|group| &group.rows);
        let row = rows.find(|row| row.name == name);
        &row.unwrap_or_else(|| panic!("{name}: {groups:?}")).cells
    };
    assert_ne!(cells("writes that are refused")[1].value, "0 %");
    let [leader, local] = &cells("until something fails")[..] else {
        panic!("{groups:?}")
    };
    assert_eq!(leader.value, "0 %");
    assert!(local.seed.is_some(), "{local:?}");
    let outage = &cells("Time in which a region can’t write: median")[1].value;
    assert!(outage.starts_with("at least "), "{outage}");
    // After the crash, only the replica overseas can confirm a write.
    let rows = groups.iter().flat_map(|group| &group.rows);
    let mut medians = rows.filter(|row| row.name == "writes from here, median");
    let [usual, after] = [(); 2].map(|()| &medians.next().expect("two periods").cells[0].value);
    assert_ne!(usual, after);
}

#[test]
fn latencies_are_told_by_the_region_of_the_clients() {
    let survey = |ack: &str| {
        let protocol = format!(
            r#"{{ "kind": "single_leader", "failure_timeout_ms": 500, "ack": {{ "mode": "{ack}" }} }}"#
        );
        crashed(&protocol, "leader")
    };
    let (alone, sync) = (survey("async"), survey("sync"));
    let groups = table(&[&alone, &sync], true);
    let rows = groups.iter().flat_map(|group| &group.rows);
    let names: Vec<&str> = rows.map(|row| row.name.as_str()).collect();
    for region in ["here", "there"] {
        let name = format!("writes from {region}, median");
        assert!(names.contains(&name.as_str()), "{names:?}");
    }
    // The median of both regions together is a time that nobody sees.
    assert!(!names.contains(&"writes, median"));
    let said = compare_surveys(&alone, &sync, true).concat();
    let costs = said.split_once("writes take longer (from here: ");
    let (_, costs) = costs.unwrap_or_else(|| panic!("{said}"));
    assert!(costs.contains("; from there: "), "{said}");
    // Their share depends on how long the runs are.
    let fail = |is_as_long| {
        let said = compare_surveys(&alone, &sync, is_as_long).concat();
        said.contains("writes fail")
    };
    assert_eq!([fail(true), fail(false)], [true, false]);
}

#[test]
fn few_points_are_no_curve_and_many_are() {
    let two = survey(&reads_after(50), 5);
    assert_eq!(charts(&[&two])[0].plots[0].curve, None);
    let random = r#""random": { "writes_per_s": 5, "reads_per_s": 50, "keys": ["x"] }"#;
    let many = survey(random, 200);
    let stale = &charts(&[&many, &two])[0];
    let [drawn, empty] = [0, 1].map(|place| stale.plots[place].curve.as_ref().expect("a curve"));
    assert!(drawn.line.len() > 20 && drawn.band.len() > drawn.line.len());
    assert!(drawn.description.contains("% of reads miss the write ("));
    assert_eq!(empty.line, "");
}

#[test]
fn bars_share_a_scale_and_show_how_uncertain_they_are() {
    let (early, late) = (survey(&reads_after(1), 50), survey(&reads_after(5000), 50));
    let charts = charts(&[&early, &late]);
    // Nothing fails in these runs, so they say nothing about losses and outages.
    let titles: Vec<&str> = charts.iter().map(|chart| chart.title).collect();
    assert_eq!(titles, ["Stale reads", "Latency"]);
    let [often, never] = [0, 1].map(|place| &charts[0].plots[place].readings[0]);
    assert_eq!(charts[0].ticks[2].label, "100 %");
    let bar = often.bar.expect("there are reads");
    assert_eq!(
        bar.value,
        early.stale.estimate().expect("reads").value * 100.0
    );
    assert_eq!((&*never.value, &*never.note), ("0 %", "0 to 7.5 %"));
    let bar = never.bar.expect("there are reads");
    assert_eq!((bar.value, (bar.high * 10.0).round()), (0.0, 75.0));
    // Fifty writes don't tell how high the 99th percentile can be.
    let writes = &charts[1].plots[0].readings[0];
    assert_eq!(writes.tail.expect("there are writes").high, 100.0);
}

#[test]
fn what_is_true_of_several_settings_is_said_once() {
    let shared = |lag_ms: u32| {
        let document = format!(
            r#"{{
                "version": 1, "title": "T", "protocol": {{ "kind": "single_leader" }},
                "network": {{ "replication_lag_ms": {lag_ms}, "jitter": 2, "lag_spikes": {{ "to_ms": 5000 }} }},
                "clients": [ {{ "name": "Ann", "random": {{ "writes_per_s": 1, "reads_per_s": 1, "keys": ["a"] }} }} ]
            }}"#
        );
        let scenario = Scenario::from_bytes(document.as_bytes()).unwrap();
        let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
        surveyor.add(0..5);
        surveyor.take()
    };
    let (one, other) = (shared(40), shared(60));
    let without_spikes = self::survey(&reads_after(1), 5);
    let all = [&one, &other, &without_spikes];
    let guesses = |surveys: &[&Survey]| {
        let all = warnings(surveys, &["[1]", "[2]", "[3]"].map(String::from)).into_iter();
        let guesses = all.filter(|warning| warning.kind == WarningKind::GuessedSpikes);
        Vec::from_iter(guesses.map(|warning| warning.message))
    };
    let alone = guesses(&all[..1]);
    assert_eq!(alone.len(), 1);
    assert_eq!(guesses(&all[..2]), alone);
    assert_eq!(guesses(&all), [format!("[1] and [2]: {}", alone[0])]);
    let rows = assumptions(&all).expect("the lag rises").rows;
    assert_eq!(rows.len(), 1);
    let is_assumed = rows[0].cells.iter().map(|cell| !cell.value.is_empty());
    assert_eq!(Vec::from_iter(is_assumed), [true, true, false]);
    assert_eq!(assumptions(&[&without_spikes]), None);
}

#[test]
fn only_the_three_most_important_warnings_are_shown() {
    use WarningKind::*;
    let calm = survey(&reads_after(5000), 5);
    let (mut one, mut other) = (calm.clone(), calm);
    one.premises.guesses_spikes = true;
    one.premises.too_late = Some("/script/0 never happens.".to_owned());
    other.premises.too_late = Some("/script/1 never happens.".to_owned());
    other.ended.records = 1;
    other.ended.stopped_seeds.add(5);
    let kinds = |surveys: &[&Survey]| {
        let shown = warnings(surveys, &["[1]", "[2]"].map(String::from));
        Vec::from_iter(shown.iter().map(|warning| warning.kind))
    };
    assert_eq!(kinds(&[&one]), [TooLate, NoSharedReads, GuessedSpikes]);
    assert_eq!(
        kinds(&[&one, &other]),
        [StoppedEarly, TooLate, NoSharedReads]
    );
}

#[test]
fn how_long_writes_take_that_clients_give_up_on_is_not_known() {
    let document = r#"{
        "version": 1, "title": "T", "preset": "postgresql-on",
        "network": { "replication_lag_ms": 40, "lag_spikes": { "to_ms": 9000, "every_ms": 20000 } },
        "clients": [ { "name": "Ann", "random": { "writes_per_s": 2, "reads_per_s": 1, "keys": ["a"] } } ],
        "limits": { "time_ms": 60000 }
    }"#;
    let scenario = Scenario::from_bytes(document.as_bytes()).unwrap();
    let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
    surveyor.add(0..20);
    let groups = table(&[surveyor.survey()], true);
    let value = |name: &str| {
        let mut rows = groups.iter().flat_map(|group| &group.rows);
        let row = rows.find(|row| row.name == name);
        &row.unwrap_or_else(|| panic!("{name}: {groups:?}")).cells[0].value
    };
    assert_eq!(value("writes, 99th percentile"), "over 2 s");
    assert!(value("writes, median").ends_with(" ms"));
}

#[test]
fn the_table_says_what_is_compared() {
    let scenario =
        Scenario::from_bytes(include_bytes!("../../../../cli/tests/cut-off.json")).unwrap();
    let scenario = scenario
        .with("/network/lag_split/unapplied", 1.into())
        .unwrap();
    let mut survey = Survey::new(&scenario, Asked::all());
    let rows = design_rows(&[(&scenario, &survey)]).rows;
    let said: Vec<&str> = rows.iter().map(|row| row.cells[0].value.as_str()).collect();
    assert_eq!(
        said,
        [
            "3",
            "the leader alone",
            "any replica",
            "100 ms, before applying",
            "10 writes/s to 1 key",
            "9 s, crash at 6 s, failover after 5 s"
        ]
    );
    (survey.usual_rate.writes, survey.usual_rate.us) = (420, 100_000_000);
    let rows = design_rows(&[(&scenario, &survey)]).rows;
    assert_eq!(
        rows[4].cells[0].value,
        "only 4.2 of 10 planned writes/s to 1 key"
    );
}

#[test]
fn the_headline_says_only_what_the_runs_have_shown() {
    let (stale, fresh) = (survey(&reads_after(10), 30), survey(&reads_after(9000), 30));
    let unread = survey(r#""does": [ { "write": { "x": 1 } } ]"#, 30);
    let unmade = survey(&reads_after(10), 29);
    assert!(
        scoreboard(&[&unmade], &["a"], &[]).rows[0]
            .scores
            .iter()
            .all(|score| !score.is_clean)
    );
    let said = |surveys: &[&Survey]| scoreboard(surveys, &["a", "b", "c"], &[]).headline;
    assert!(said(&[&stale]).starts_with("This design had stale reads, but"));
    assert!(said(&[&stale, &stale]).starts_with("Each of these"));
    assert!(said(&[&stale, &fresh]).starts_with("Only one of these"));
    assert!(said(&[&fresh, &stale, &fresh]).starts_with("2 of these"));
    assert!(said(&[&fresh, &fresh]).starts_with("All of these"));
    assert!(said(&[&fresh, &unread]).contains("too few reads"));
    assert!(said(&[&fresh, &unmade]).starts_with("Making"));
    let unsure = scoreboard(&[&fresh], &["a"], &[vec![Promise::Linearizable]]);
    assert!(unsure.headline.starts_with("Unsure") && !unsure.rows[0].scores[0].is_clean);
    let board = scoreboard(&[&stale, &fresh], &["a", "b"], &[]);
    // Their writes are equally fast.
    assert_eq!(board.latency_cost, "");
    let none = &board.rows[1].scores[0];
    assert_eq!([&none.value, &none.note], ["none", "in 30 runs"]);
    assert_eq!(board.rows[1].worst_run, None);
    let (seed, promise) = board.rows[0].worst_run.expect("a stale read");
    assert!(stale.missed_own.seeds.seeds().contains(&seed));
    assert_eq!(promise, Some(Promise::ReadYourWrites));
}

#[test]
fn each_score_is_a_figure_of_the_table() {
    let survey = cut_off();
    let groups = table(&[&survey], true);
    let rows = || groups.iter().flat_map(|group| &group.rows);
    let names = [
        "anybody’s write, at any time",
        "writes, median",
        "Runs that lose an acknowledged write",
        "Time in which nobody can write: median",
    ];
    let board = scoreboard(&[&survey], &["a"], &[]);
    // With one leader, the table has no rows about conflicts.
    let [stale, write, lost, overwritten, outage] = &board.rows[0].scores;
    assert!(overwritten.is_clean);
    for (score, name) in [stale, write, lost, outage].into_iter().zip(names) {
        let value = score.value.replace('≥', "at least").replace("none", "0 %");
        // The table gives a range, and so has more digits.
        let rounded = |cell: &str| match cell.strip_suffix(" %").map(str::parse::<f64>) {
            Some(Ok(percent)) => format!("{percent:.0} %"),
            _ => cell.to_owned(),
        };
        let is_it = |row: &SurveyRow| row.name == name && rounded(&row.cells[0].value) == value;
        assert!(rows().any(is_it), "{name}: {score:?}");
    }
}
