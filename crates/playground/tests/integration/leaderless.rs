//! Leaderless is one protocol, in the payment and in live traffic.

use playground::live::LiveRates;
use replication::scenario::Coordinator;

use super::*;

fn quorums(n: u32, w: u32, r: u32) -> Playground {
    value(Setup {
        mode: Mode::Leaderless,
        n,
        w,
        r,
        ..Setup::DEFAULT
    })
}

fn traffic_rates(playground: &Playground) -> LiveRates {
    LiveRates::measure(&playground.in_scene(PlaygroundScene::Live).with_seed(0), 4)
}

#[test]
fn every_scene_has_the_same_coordinator_and_network() {
    let settings = |scene| {
        let mut document = quorums(5, 2, 3).in_scene(scene).scenario().document;
        document["network"]["client_timeout_ms"].take();
        ["protocol", "network", "reads"].map(|part| document[part].take())
    };
    for (name, scene) in PlaygroundScene::NAMED {
        assert_eq!(settings(scene), settings(PlaygroundScene::Live), "{name}");
    }
}

#[test]
fn both_activities_wait_as_long_within_a_fifth() {
    let all = (2..=12).flat_map(|n| (1..=n).flat_map(move |w| (1..=n).map(move |r| (n, w, r))));
    for (n, w, r) in test_support::sweep(all) {
        let playground = quorums(n, w, r);
        let (payment, traffic) = (
            PaymentRates::measure(&playground.with_seed(0), SEEDS),
            traffic_rates(&playground),
        );
        for waits in [
            [payment.write_wait_us(), traffic.write_wait_us()],
            [payment.read_wait_us(), traffic.read_wait_us()],
        ] {
            let [one, other] = waits.map(Option::unwrap);
            assert!(
                5 * one.abs_diff(other) <= one.min(other),
                "N={n} W={w} R={r}: {waits:?}"
            );
        }
    }
}

#[test]
fn one_copy_is_as_near_as_a_leader_and_each_further_one_costs_waiting() {
    let rates = [1, 2, 3].map(|size| traffic_rates(&quorums(3, size, size)));
    let leader_us = traffic_rates(&Playground::default())
        .write_wait_us()
        .unwrap();
    for wait_us in [LiveRates::write_wait_us, LiveRates::read_wait_us] {
        let [one, two, three] = rates.each_ref().map(|rates| wait_us(rates).unwrap());
        assert!(
            10 * one.abs_diff(leader_us) < leader_us,
            "{one} {leader_us}"
        );
        assert!(2 * one < two && two + 20_000 < three, "{one} {two} {three}");
    }
}

#[test]
fn a_copy_coordinates_if_a_setting_needs_that() {
    for setting in [
        "fix=dotted",
        "set=/protocol/versions:dotted",
        "with=(/reads/policy:sticky)",
    ] {
        let round = linked(&format!("mode=leaderless&{setting}"))
            .unwrap()
            .round();
        assert_eq!(round.extra_statuses, [ExtraStatus::Whole], "{setting}");
        assert_eq!(
            round.scenario.structure.coordinator,
            Coordinator::Node,
            "{setting}"
        );
    }
}

#[test]
fn a_copy_beyond_a_split_is_not_said_to_be_merely_late() {
    let split = quorums(3, 1, 1).payment_in(Situation::NetworkSplits);
    let simulation = captions::watch(&split.scenario(), violation_time(split.run().as_ref(), 0));
    let text = captions::said(&simulation).text;
    assert!(text.starts_with("The network was cut, so"), "{text}");
}
