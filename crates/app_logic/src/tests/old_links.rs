//! All links of the playground open one simulation, whichever release wrote them.

use playground::{ExtraSource, ExtraStatus, Mode, Playground, PlaygroundScene};
use replication::scenario::presets::presets;
use test_support::{Random, try_all};

use super::sequences::pick;
use crate::links::address::{Address, OpenedLink};
use crate::links::visit::open_playground;

fn open(parameters: &str) -> Result<OpenedLink, String> {
    Ok(open_playground(&format!("#playground?{parameters}"))?.1)
}

fn value(parameters: &str) -> Playground {
    open(parameters).unwrap().playground.unwrap()
}

/// Parameters as somebody may type them today. Some don't fit each other.
fn any_parameters(random: &mut Random) -> String {
    let preset = pick(random, &presets()).id.clone();
    let all = [
        format!(
            "mode={}",
            pick(
                random,
                &[
                    "async",
                    "semi-sync",
                    "sync",
                    "majority",
                    "leaderless",
                    "multi-leader"
                ]
            )
        ),
        format!("n={}", random.between(2, 7)),
        format!("w={}", random.between(1, 3)),
        format!("lag={}", pick(random, &[5, 160, 1500])),
        format!("whatif={}", pick(random, &PlaygroundScene::NAMED).0),
        format!(
            "fault={}",
            pick(
                random,
                &["leader-crashes", "follower-down@12s", "network-splits"]
            )
        ),
        format!("preset={preset}"),
        format!(
            "fix={}",
            pick(random, &["leader_reads", "sticky", "write_back", "dotted"])
        ),
        "with=(/network/jitter:5)".to_owned(),
        format!("do={}", pick(random, &["(crash:F1)", "(cut:L,from:F1)"])),
    ];
    Vec::from_iter(all.into_iter().filter(|_| random.percent(30))).join("&")
}

#[test]
fn a_moment_the_usual_seed_a_view_or_a_format_never_changes_the_run() {
    let seed = format!("seed={}", Playground::default().seed);
    let additions = [
        "at=20s",
        "at=key",
        &seed,
        "view=figure",
        "v=1",
        "v=2",
        "v=3",
        "v=4",
        "v=1&at=broken&view=lecture",
    ];
    let check = |parameters: &str| {
        // A run is a function of its scenario, which has the seed.
        let scenario = |parameters: &str| open(parameters).map(|opened| opened.scenario);
        let plain = scenario(parameters);
        for addition in additions {
            assert!(
                scenario(&format!("{parameters}&{addition}")) == plain,
                "{parameters}&{addition}"
            );
        }
    };
    check("");
    check("preset=postgresql-on&w=3&fault=network-splits");
    try_all(400, |_, random| check(&any_parameters(random)));
}

#[test]
fn only_a_diff_opens_the_round_of_the_first_release() {
    for (parameters, is_diff) in [
        ("at=9000&made=4.e42eee91", true),
        ("set=/reads/policy:leader", true),
        ("knobs=/reads/policy&seed=7", false),
    ] {
        assert_eq!(
            open(parameters).unwrap().playground.is_none(),
            is_diff,
            "{parameters}"
        );
    }
}

#[test]
fn a_preset_that_was_in_force_stays_so() {
    for (parameters, mode, keeps_name) in [
        (
            "v=3&mode=sync&n=3&w=3&r=1&preset=mysql-group-replication@8",
            Mode::Majority,
            true,
        ),
        (
            "v=3&mode=async&n=5&w=1&r=1&preset=mysql@8",
            Mode::Async,
            true,
        ),
        (
            "v=3&mode=majority&n=5&w=3&r=1&preset=dynamodb@8&whatif=live",
            Mode::Majority,
            false,
        ),
        (
            "v=2&mode=leaderless&n=9&w=4&r=4&preset=cassandra@7",
            Mode::Leaderless,
            false,
        ),
        (
            "v=1&mode=sync&n=3&w=3&r=1&preset=mysql@6&fix=leader_reads",
            Mode::Sync,
            false,
        ),
    ] {
        let old = value(parameters);
        let statuses = old.round().extra_statuses;
        let has_name = matches!(old.extras[0].source, ExtraSource::Preset(_));
        assert_eq!(
            (old.setup.mode, has_name),
            (mode, keeps_name),
            "{parameters}"
        );
        assert!(
            statuses.iter().all(|status| *status == ExtraStatus::Whole),
            "{parameters}: {statuses:?}"
        );
        // The link that the page writes needs no conversion.
        assert_eq!(Address::from_playground(&old).to_playground(), Ok(old));
    }
    let off_then = value("v=3&mode=sync&n=3&w=3&r=1&preset=mysql@8");
    assert_eq!(off_then.round().extra_statuses, [ExtraStatus::Off]);
}

#[test]
fn a_fault_of_the_proxy_keeps_the_proxy() {
    let round = value("v=4&mode=leaderless&do=(cut:proxy,from:F1)").round();
    assert_eq!(
        (round.scenario.script.len(), round.left_out),
        (1, Vec::new())
    );
}
