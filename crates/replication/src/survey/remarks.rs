//! What has to be said beside the results of a survey, because its scenario explains them or because they say less than
//! they seem to.

use super::{PromiseStats, Reach, StalenessPoint, Survey};
use crate::promise::Promise;

impl Survey {
    /// Sentences about results that the scenario itself explains, or that say less than they seem to. `all` are the
    /// surveys that this one is compared with.
    pub fn remarks(&self, all: &[&Survey]) -> Vec<String> {
        let premises = &self.premises;
        let mut remarks = Vec::from_iter(premises.too_late.clone());
        remarks.extend(self.of_the_rate());
        let nobody_reads = match premises.reads {
            Reach::Any => None,
            Reach::OwnRegion => Some("what was written in another region"),
            Reach::Own => Some("what another one wrote"),
        };
        // A single client that misses its own writes has shown enough.
        let is_open = self.stale.hits == 0 || premises.clients > 1;
        if let Some(what) = nobody_reads.filter(|_| self.stale.tests > 0 && is_open) {
            remarks.push(format!(
                "No client reads {what}, so these runs can’t show whether such reads are stale."
            ));
        }
        let nobody_shares = match premises.conflicts {
            Reach::Any => None,
            Reach::OwnRegion => Some("regions"),
            Reach::Own => Some("clients"),
        };
        let mut promises = self.promises.iter();
        let conflicts = promises.find(|fared| fared.promise == Promise::NoSilentOverwrite);
        if let Some(who) = nobody_shares
            && premises.clients > 1
            && conflicts.is_some_and(|fared| fared.runs.hits == 0)
        {
            remarks.push(format!(
                "No two {who} write the same key, so no conflict could happen."
            ));
        }
        if self.dropped.hits > 0 {
            let keys = match premises.written_keys {
                1 => "one key".to_owned(),
                keys => format!("{keys} keys"),
            };
            remarks.push(format!(
                "Clients write only {keys}. In a system with many keys, conflicts are rarer."
            ));
        }
        let bounded = |fared: &&PromiseStats| fared.promise == Promise::BoundedStaleness;
        let exceeds = self.promises.iter().find(bounded);
        if let Some([asks_us, hears_us]) = premises.reports_us
            && exceeds.is_some_and(|fared| fared.runs.hits > 0)
        {
            remarks.push(format!(
                "Some values are older than their budget, because clients only know what replicas last reported: they ask every {}, and a replica may hear of a new write only with the next heartbeat, every {}.",
                time(asks_us),
                time(hears_us)
            ));
            if self.lost_writes.some.hits > 0 {
                remarks.push("Others are older because a failover lost newer writes.".to_owned());
            }
        }
        // After a crash, this is no surprise.
        let latencies = [self.usual_write_latency(), self.usual_read_latency()];
        let mut slowest = latencies
            .iter()
            .filter_map(|latency| latency.quantile(0.999));
        if let Some(patience_us) = premises.patience_us
            && slowest.any(|latency| self.is_given_up(latency.value as u64))
        {
            remarks.push(format!(
                "Clients give up after {}. To see how long the slowest answers take, raise “Clients give up after” (“client_timeout_ms” in “network”).",
                time(patience_us)
            ));
        }
        if let Some([timeout_us, heartbeat_us]) = premises.silence_us
            && let Some(outage_us) = self.longest_outage_us.typical()
            && (timeout_us.saturating_sub(heartbeat_us)..timeout_us).contains(&outage_us)
        {
            remarks.push(format!(
                "The failover timeout of {} begins with the last heartbeat before the crash, so an outage can be a little shorter.",
                time(timeout_us)
            ));
        }
        if let Some(rest_us) = premises.rest_us
            && let Some([timeout_us, heartbeat_us]) = premises.silence_us
            && let Some(outage_us) = self.longest_outage_us.typical()
            && (self.unended_outages.hits > 0
                || outage_us >= timeout_us.saturating_sub(heartbeat_us))
        {
            let end = match rest_us {
                0 => "before the failover is over".to_owned(),
                _ => format!("{} after the failover", time(rest_us)),
            };
            remarks.push(format!(
                "The runs end {end}, which is too soon to show all that it breaks. To see more, raise “time_ms” in “limits”."
            ));
        }
        let has_lag = |other: &&Survey| other.premises.lag_us == premises.copy_us.map(|[us, _]| us);
        if let Some([there_us, back_us]) = premises.copy_us
            && there_us > 2 * back_us
            && (premises.sets_lag || all.iter().any(has_lag))
        {
            remarks.push(format!(
                "Without a leader, “replication_lag_ms” is no lag: here each write takes {} to another copy, although the answer takes only {}.",
                time(there_us),
                time(back_us)
            ));
        } else if let Some([there_us, _]) = premises.copy_us
            && let Some(lag_us) = all.iter().find_map(|other| other.premises.lag_us)
            && lag_us != there_us
        {
            remarks.push(format!(
                "The replication lag of {} is not part of this design, because nothing here waits behind a leader: a write takes {} to another copy.",
                time(lag_us),
                time(there_us)
            ));
        }
        if let Some(copies) = premises.local_copies.filter(|copies| *copies < 3)
            && self.failed_writes.hits > 0
        {
            let copies = match copies {
                1 => "1 copy".to_owned(),
                _ => format!("{copies} copies"),
            };
            remarks.push(format!(
                "One region has only {copies} of a key, so a single crash there stops its writes. Systems whose writes wait for a quorum of their own region usually have three copies in each: raise “nodes” and “copies”."
            ));
        }
        // Only with many leaders is there a lag, and no timeout after which a leader is replaced.
        let has_many_leaders = premises.lag_us.is_some() && premises.silence_us.is_none();
        if has_many_leaders && self.has_faults() && self.stale.hits > 0 {
            remarks.push("While a region’s leader is down, the other replicas there get no new writes, so reads there can miss more.".to_owned());
        }
        if let Some(lag_us) = premises.lag_us
            && let Some(far_us) = premises.far_lag_us
            && self.stale.hits > 0
        {
            remarks.push(format!(
                "The replication lag of {} does not include the distance between regions: with it, the lag is up to {}. If your monitoring shows {} for a replica in another region, set less.",
                time(lag_us),
                time(far_us),
                time(lag_us)
            ));
        }
        if premises.shares_keys && self.stale.tests > 0 {
            remarks.push("Several clients write the same keys. If a newer write of another client has replaced their own, it does not count as missed.".to_owned());
        }
        let is_vague = |point: StalenessPoint| point.share.high - point.share.low > 0.05;
        let after_a_second = self.own_reads.at(1_000_000);
        if premises.writes_often && self.stale.tests > 0 && after_a_second.is_none_or(is_vague) {
            remarks.push("Clients write so often that few reads come 1 s after the reader’s own last write. For a better number there, let them write less often.".to_owned());
        }
        if let Some(standbys) = &premises.waits_for {
            remarks.push(format!("“Done” usually waits for {standbys}."));
        }
        if let Some([to_us, every_us]) = premises.spikes_us {
            remarks.push(format!(
                "For {}, the lag rises to {} about every {}.{}",
                match premises.spikes_together {
                    true => "all followers at once",
                    false => "each follower alone",
                },
                time(to_us),
                time(every_us),
                match premises.guesses_spikes {
                    true => " That is a guess, and many figures depend on it: set “That happens about every” (“every_ms” in “lag_spikes”).",
                    false => "",
                },
            ));
        }
        let worst_us = self.lost_us.worst.as_ref().map_or(0, |worst| worst.value);
        if let Some(more_us) = premises.may_lose_us
            && self.lost_writes.some.hits > 0
            && worst_us < more_us - more_us / 10
        {
            remarks.push(format!(
                "The worst loss is larger, but rare: if the leader crashes while the lag to all followers is high, it loses the writes of up to {}. No run has shown that yet.",
                time(more_us)
            ));
        }
        remarks.extend(self.conditions(has_many_leaders));
        remarks.extend(self.assumptions());
        remarks
    }

    /// Why results are as good or as bad as they are, if the table can't show it.
    fn conditions(&self, has_many_leaders: bool) -> impl Iterator<Item = String> {
        let premises = &self.premises;
        let loses = self.lost_writes.some.hits > 0;
        let has_outages = self.outage_us.some.hits > 0;
        let goes_back =
            |fared: &PromiseStats| fared.promise == Promise::MonotonicReads && fared.runs.hits > 0;
        let all = [
            (
                premises.may_promote_others && has_outages && self.asked.losses && !loses,
                "No write is lost here, because the failover reaches a follower that has it. If that follower is down or cut off too, writes can be lost, and no session token prevents that.",
            ),
            (
                premises.leader_shows_later && self.promises.iter().any(goes_back),
                "Reads go back in time even without a failover: a follower can show a write before the leader does.",
            ),
            (
                premises.reports_us.is_some() && has_outages && self.failed_reads.hits > 0,
                "If no replica is known to be within the budget, a read goes to the leader. So reads fail too while there is none.",
            ),
            (
                !has_outages && self.longest_wait_us.some.hits > 0 && self.failed_writes.hits > 0,
                "There is no outage, but a client that asks a dead replica waits until it gives up. Real clients may notice sooner, if their connection breaks.",
            ),
            (
                premises
                    .settling
                    .is_some_and(|settling| !settling.is_left_out),
                "The runs are too short for this budget: clients first have to notice which followers are late. So stale reads look too frequent. Raise “time_ms” in “limits”.",
            ),
            (
                has_many_leaders && loses,
                "Between leaders, all lag that is not on the way counts as not sent yet. So a crash can lose more than with one leader.",
            ),
            (
                loses
                    && premises.spikes_us.is_some()
                    && !premises.spikes_together
                    && !has_many_leaders,
                "If the lag rises for all followers at once in your system, a crash loses more: tick “For all followers at once” (“together” in “lag_spikes”).",
            ),
        ];
        all.into_iter()
            .filter(|(holds, _)| *holds)
            .map(|(_, words)| words.to_owned())
    }

    /// What these results assume about the replication lag.
    fn assumptions(&self) -> Option<String> {
        let has_writes = !self.write_latency.is_empty();
        let assumed = [
            (
                self.premises.skips_lag && has_writes,
                match self.premises.spikes_us {
                    None => {
                        "The latencies of writes assume that “done” does not wait for the usual replication lag."
                    }
                    Some(_) => {
                        "Latencies and stale reads both assume that “done” does not wait for the usual replication lag, but does wait for half of each rise. So the slowest writes take long, and fewer reads miss a write. If the lag is all in applying, neither is true."
                    }
                },
            ),
            (
                self.premises.halves_lag && self.lost_writes.some.hits > 0,
                "The number of lost writes assumes that half of the replication lag is at the leader, as writes that it has not sent yet.",
            ),
        ];
        let assumed = assumed.into_iter().filter(|(is_assumed, _)| *is_assumed);
        let mut words: Vec<&str> = assumed.map(|(_, words)| words).collect();
        (!words.is_empty()).then(|| {
            words.push("To change that, set “Where the lag is” (“lag_split” in “network”).");
            if self.premises.skips_lag {
                words.push("Then “done” waits for what is at the leader or on the way.");
            }
            words.join(" ")
        })
    }
}

/// A time from the settings: "40 ms", "1.5 s".
fn time(us: u64) -> String {
    match us {
        0..1_000_000 => format!("{} ms", us as f64 / 1e3),
        _ => format!("{} s", us as f64 / 1e6),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use super::*;
    use crate::scenario::Scenario;
    use crate::survey::premises::Premises;
    use crate::survey::{Asked, Surveyor};

    /// Two clients in two regions. Each reads and writes one key.
    fn scenario(protocol: Json, keys: [&str; 2], regions: [&str; 2]) -> Scenario {
        let client = |place: usize| {
            let name = ["Ann", "Bob"][place];
            json!({
                "name": name, "region": regions[place],
                "random": { "writes_per_s": 1, "reads_per_s": 5, "keys": [keys[place]] }
            })
        };
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": protocol,
            "regions": [{ "name": "us-east", "nodes": 3 }, { "name": "eu-west", "nodes": 3 }],
            "network": { "replication_lag_ms": 40, "client_ms": 1 },
            "clients": [client(0), client(1)],
            "limits": { "time_ms": 5000 }
        }));
        scenario.unwrap_or_else(|error| panic!("{error}"))
    }

    fn survey(scenario: Scenario) -> Survey {
        let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
        surveyor.add(0..5);
        surveyor.take()
    }

    const ONE: [&str; 2] = ["us-east"; 2];
    const TWO: [&str; 2] = ["us-east", "eu-west"];

    #[test]
    fn if_nobody_reads_what_others_write_the_survey_says_so() {
        let leader = || json!({ "kind": "single_leader" });
        let reads = |keys, regions| Premises::of(&scenario(leader(), keys, regions)).reads;
        assert_eq!(reads(["a", "b"], TWO), Reach::Own);
        assert_eq!(reads(["a", "a"], ONE), Reach::OwnRegion);
        assert_eq!(reads(["a", "a"], TWO), Reach::Any);
        let said = |keys| survey(scenario(leader(), keys, TWO)).remarks(&[]);
        let alone = said(["a", "b"]);
        assert!(
            alone[0].starts_with("No client reads what another one wrote"),
            "{alone:?}"
        );
        assert_eq!(said(["a", "a"]), [""; 0]);
    }

    #[test]
    fn writes_that_a_conflict_drops_are_counted() {
        let of = |kind: &str, keys| {
            let scenario = scenario(json!({ "kind": kind }), keys, TWO);
            let busy = ["/clients/0", "/clients/1"].into_iter();
            let busy = busy.fold(scenario, |scenario, client| {
                let rate = format!("{client}/random/writes_per_s");
                scenario.with(&rate, json!(10)).unwrap()
            });
            survey(busy)
        };
        let one = of("single_leader", ["a", "a"]).dropped;
        assert!(one.tests > 0 && one.hits == 0, "{one:?}");
        let many = of("multi_leader", ["a", "a"]);
        let fared = many.promises.iter();
        let mut fared = fared.filter(|fared| fared.promise == Promise::NoSilentOverwrite);
        let violations = fared.next().unwrap().violations;
        assert!(violations > 0 && many.dropped.hits == violations);
        assert_eq!(many.dropped.tests, many.writes.ok);
        let is_said = |survey: &Survey| {
            let remarks = survey.remarks(&[]);
            let mut remarks = remarks.iter();
            remarks.any(|remark| remark.starts_with("Clients write only one key."))
        };
        assert!(is_said(&many));
        assert!(!is_said(&of("multi_leader", ["a", "b"])));
    }

    #[test]
    fn the_lag_to_another_region_is_said_with_its_distance() {
        let said = |distance_ms: u32| {
            let scenario = scenario(json!({ "kind": "single_leader" }), ["a", "a"], TWO);
            let far = json!({ "replication_lag_ms": 40, "distance_ms": distance_ms });
            let far = scenario.with("/network", far).unwrap();
            let far = far.with("/reads", json!({ "policy": "any" })).unwrap();
            survey(far).remarks(&[]).join(" ")
        };
        assert!(said(30).contains("the lag is up to 70 ms"), "{}", said(30));
        assert!(!said(0).contains("distance"), "{}", said(0));
    }

    #[test]
    fn clients_that_write_often_seldom_read_an_old_write_of_their_own() {
        let scenario = scenario(json!({ "kind": "single_leader" }), ["a", "a"], TWO);
        let is_said = |writes_per_s: u32| {
            let rate = |client| format!("/clients/{client}/random/writes_per_s");
            let busy = scenario.with(&rate(0), json!(writes_per_s)).unwrap();
            let busy = busy.with(&rate(1), json!(writes_per_s)).unwrap();
            let remarks = survey(busy).remarks(&[]);
            let mut remarks = remarks.iter();
            remarks.any(|remark| remark.starts_with("Clients write so often"))
        };
        assert!(is_said(20));
        assert!(!is_said(1));
    }

    #[test]
    fn rare_losses_and_guesses_are_named() {
        let scenario = scenario(json!({ "kind": "single_leader" }), ["a", "a"], TWO);
        let crash = json!([{ "at_ms": 3000, "crash": "leader" }]);
        let scenario = scenario.with("/script", crash).unwrap();
        let said = |spikes: Json| {
            let network = json!({ "replication_lag_ms": 300, "lag_spikes": spikes });
            survey(scenario.with("/network", network).unwrap())
                .remarks(&[])
                .join(" ")
        };
        let guessed = said(json!({ "to_ms": 60_000 }));
        assert!(guessed.contains("the writes of up to 29.85 s"), "{guessed}");
        assert!(guessed.contains("That is a guess"), "{guessed}");
        let known = said(json!({ "to_ms": 310, "every_ms": 50_000 }));
        assert!(
            !known.contains("guess") && !known.contains("No run has shown"),
            "{known}"
        );
    }

    #[test]
    fn who_gives_up_and_who_gets_no_writes_is_said() {
        let said = |scenario: Scenario, words: &str| {
            let remarks = survey(scenario).remarks(&[]);
            remarks.iter().any(|remark| remark.contains(words))
        };
        let sync = json!({ "kind": "single_leader", "ack": { "mode": "sync" } });
        let calm = scenario(sync, ["a", "a"], TWO);
        let spikes = json!({ "lag_spikes": { "to_ms": 9000, "every_ms": 9000 } });
        let stalled = calm.with("/network", spikes).unwrap();
        assert!(!said(calm, "Clients give up after 2 s"));
        assert!(said(stalled, "Clients give up after 2 s"));

        let many = scenario(json!({ "kind": "multi_leader" }), ["a", "a"], TWO);
        let many = many.with("/limits/time_ms", json!(20_000)).unwrap();
        let many = many.with("/reads", json!({ "policy": "any" })).unwrap();
        let crash = json!([{ "at_ms": 2000, "crash": many.names.nodes[0] }]);
        let crashed = many.with("/script", crash).unwrap();
        let words = "While a region’s leader is down";
        assert!(!said(many.clone(), words) && said(crashed, words));
    }

    #[test]
    fn a_standby_that_writes_wait_for_is_named_with_its_region() {
        let said = |ack: Json| {
            let protocol = json!({ "kind": "single_leader", "ack": ack });
            let remarks = survey(scenario(protocol, ["a", "a"], TWO)).remarks(&[]);
            let waits = |remark: &String| remark.contains("usually waits for");
            remarks.into_iter().find(waits)
        };
        // By default, the list has all replicas, the leader included.
        let all = json!({ "mode": "standbys", "first": 1 });
        assert_eq!(
            said(all).as_deref(),
            Some("“Done” usually waits for F1 in us-east.")
        );
        let first = json!({ "mode": "standbys", "first": 1, "of": ["F4", "F1"] });
        let words = "“Done” usually waits for F4 in eu-west.";
        assert_eq!(said(first).as_deref(), Some(words));
        assert_eq!(said(json!({ "mode": "standbys", "any": 1 })), None);
        assert_eq!(said(json!({ "mode": "async" })), None);
    }

    #[test]
    fn a_lag_that_has_become_the_delay_of_a_message_is_named() {
        let quorum = json!({ "kind": "leaderless", "coordinator": "node" });
        let quorum_scenario = scenario(quorum, ["a", "a"], TWO);
        let leader = scenario(json!({ "kind": "single_leader" }), ["a", "a"], TWO);
        let is_said = |survey: &Survey, all: &[&Survey]| {
            let remarks = survey.remarks(all);
            remarks
                .iter()
                .any(|remark| remark.contains("to another copy"))
        };
        assert!(is_said(&survey(quorum_scenario.clone()), &[]));
        // Whoever leaves the lag as it is only needs this beside a system that has such a lag.
        let by_default = |scenario: Scenario| survey(scenario.with("/network", json!({})).unwrap());
        let (quorum, leader) = (by_default(quorum_scenario.clone()), by_default(leader));
        assert!(!is_said(&quorum, &[&quorum]));
        assert!(is_said(&quorum, &[&leader, &quorum]));
        // The page gives it the delay of other messages.
        let same = json!({ "replication_lag_ms": 5, "peer_ms": 5 });
        let quorum = survey(quorum_scenario.with("/network", same).unwrap());
        assert!(!is_said(&quorum, &[&quorum]));
        assert!(is_said(&quorum, &[&leader, &quorum]));
    }

    #[test]
    fn if_no_key_has_two_writers_the_survey_says_that_there_was_no_conflict() {
        let said = |kind: &str, keys, regions| {
            let survey = survey(scenario(json!({ "kind": kind }), keys, regions));
            let remarks = survey.remarks(&[]).into_iter();
            remarks
                .filter(|remark| remark.contains("no conflict"))
                .collect::<String>()
        };
        assert!(said("multi_leader", ["a", "b"], TWO).starts_with("No two clients write"));
        assert!(said("multi_leader", ["a", "a"], ONE).starts_with("No two regions write"));
        assert_eq!(said("multi_leader", ["a", "a"], TWO), "");
        assert_eq!(said("single_leader", ["a", "b"], TWO), "");
    }

    #[test]
    fn a_run_that_ends_soon_after_a_failover_says_so() {
        let leader =
            json!({ "kind": "single_leader", "heartbeat_ms": 500, "failure_timeout_ms": 2000 });
        let scenario = scenario(leader, ["a", "a"], TWO);
        let said = |at_ms: u64| {
            let crash = json!([{ "at_ms": at_ms, "crash": "leader" }]);
            let remarks = survey(scenario.with("/script", crash).unwrap()).remarks(&[]);
            remarks
                .into_iter()
                .filter(|remark| remark.starts_with("The runs end"))
                .collect::<String>()
        };
        assert_eq!(said(1000), "");
        assert!(said(2800).starts_with("The runs end 200 ms after the failover"));
        assert!(said(4000).starts_with("The runs end before the failover is over"));
    }

    #[test]
    fn an_outage_that_is_shorter_than_the_timeout_is_explained() {
        let leader =
            json!({ "kind": "single_leader", "heartbeat_ms": 500, "failure_timeout_ms": 2000 });
        let scenario = scenario(leader, ["a", "a"], TWO);
        let crash = json!([{ "at_ms": 1400, "crash": "leader" }]);
        let survey = survey(scenario.with("/script", crash).unwrap());
        let remarks = survey.remarks(&[]);
        let is_said = remarks
            .iter()
            .any(|remark| remark.contains("timeout of 2 s begins"));
        assert!(is_said, "{remarks:?}");
    }

    #[test]
    fn a_value_that_is_older_than_its_budget_is_explained() {
        let leader =
            json!({ "kind": "single_leader", "heartbeat_ms": 300, "failure_timeout_ms": 2000 });
        let scenario = scenario(leader, ["a", "a"], TWO);
        let reads = json!({ "policy": "lag_budget", "paths": [{ "name": "feed", "max_ms": 30 }] });
        let remarks = survey(scenario.with("/reads", reads).unwrap()).remarks(&[]);
        let is_said = |text: &str| remarks.iter().any(|remark| remark.contains(text));
        assert!(
            is_said("they ask every 100 ms") && is_said("heartbeat, every 300 ms"),
            "{remarks:?}"
        );
    }
}
