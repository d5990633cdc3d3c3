//! Warnings about survey results that could mislead, for example because the runs are too short.
//!
//! Each private method checks one condition, and returns its message if the warning applies.
//! A *survey* runs one scenario under many seeds. Its `premises` are facts about the scenario that are the same under every seed.
//! A count has `tests` (all cases) and `hits` (those in which the thing happened). `x.some.hits` counts the runs with `x` above 0.

use super::{Reach, Survey};
use crate::promise::Promise;
use crate::warning::{Warning, WarningKind};
use text::language::untranslated;
use text::time::duration;
use text::{tr, trn};

impl Survey {
    /// The warnings about these results, the most important first. `all` are the surveys that this one is compared with.
    pub fn warnings(&self, all: &[&Survey]) -> Vec<Warning> {
        use WarningKind::*;
        let mut warnings = Vec::from_iter(self.stopped_early());
        // The sentence is part of the saved survey. Its first word is a JSON pointer.
        warnings.extend(self.premises.too_late.as_ref().map(|message| {
            let pointer = message.split(' ').next().unwrap_or_default();
            Warning::new(TooLate, pointer, untranslated(message))
        }));
        // If no run reached its end, there are no results to warn about.
        if self.ended.whole == 0 {
            return warnings;
        }
        // Each warning points to the scenario's field that the user should change.
        let (length, spikes) = ("/limits/time_ms", "/network/lag_spikes/every_ms");
        let (lag, timeout) = ("/network/replication_lag_ms", "/network/client_timeout_ms");
        let found = [
            (EndsAfterFailover, length, self.ends_after_failover()),
            (NoWarmUp, length, self.no_warm_up()),
            (LagWithoutLeader, lag, self.lag_without_leader(all)),
            (SlowClients, "/clients", self.slow_clients()),
            (NoSharedReads, "/clients", self.no_shared_reads()),
            (NoSharedWrites, "/clients", self.no_shared_writes()),
            (RareLoss, "/network/lag_spikes/to_ms", self.rare_loss()),
            (LuckyFailover, "/protocol/promotion", self.lucky_failover()),
            (GuessedSpikes, spikes, self.guessed_spikes()),
            (FewLocalCopies, "/regions", self.few_local_copies()),
            (ClientsGiveUp, timeout, self.clients_give_up()),
        ];
        for (kind, pointer, message) in found {
            warnings.extend(message.map(|message| Warning::new(kind, pointer, message)));
        }
        warnings
    }

    fn stopped_early(&self) -> Option<Warning> {
        let ended = &self.ended;
        // For each limit: how many runs it stopped, its name, and its field.
        let limits = [
            (
                ended.records,
                tr!(context: "the limit of", "events"),
                "/limits/records",
            ),
            (
                ended.operations,
                tr!(context: "the limit of", "operations"),
                "/limits/operations",
            ),
            (
                ended.in_flight,
                tr!(context: "the limit of", "messages on the wire"),
                "/limits/in_flight",
            ),
        ];
        let (_, limit, pointer) = limits.into_iter().max_by_key(|(runs, ..)| *runs)?;
        let (seed, stopped) = (ended.stopped_seeds.seeds().first()?, ended.stopped());
        let message = trn!(
            stopped,
            "{stopped} of the runs stopped early, first that of seed {seed}, and no figure includes them. Raise the limit of {limit}, or make the runs shorter.",
            "{stopped} of the runs stopped early, first that of seed {seed}, and no figure includes them. Raise the limit of {limit}, or make the runs shorter."
        );
        Some(Warning::new(WarningKind::StoppedEarly, pointer, message))
    }

    fn ends_after_failover(&self) -> Option<String> {
        let [timeout_us, heartbeat_us] = self.premises.silence_us?;
        // An outage that lasts about as long as the failure timeout is taken for a failover.
        let has_failover = self.unended_outages.hits > 0
            || self.may_hide_a_failover()
            || self.longest_outage_us.typical()? >= timeout_us.saturating_sub(heartbeat_us);
        if !has_failover {
            return None;
        }
        Some(match self.premises.rest_us? {
0 => tr!("The runs end before the failover is over, which is too soon to show all that it breaks. Make them longer.").to_owned(),
rest_us => tr!("The runs end {time} after the failover, which is too soon to show all that it breaks. Make them longer.", time = duration(rest_us)),
})
    }

    fn no_warm_up(&self) -> Option<String> {
        let message = tr!(
            "Stale reads look too frequent, because clients first have to notice which followers are late. Make the runs longer."
        );
        let warm_up = self.premises.settling?;
        (self.asked.staleness && !warm_up.is_left_out).then(|| message.to_owned())
    }

    fn lag_without_leader(&self, all: &[&Survey]) -> Option<String> {
        let [write_us, ack_us] = self.premises.copy_us?;
        // The delay of a write to a copy is meant as a replication lag if the scenario says so, or if it equals the lag of a
        // compared system with leaders.
        let has_equal_lag = |other: &&Survey| other.premises.lag_us == Some(write_us);
        let is_meant_as_lag = self.premises.sets_lag || all.iter().any(has_equal_lag);
        (is_meant_as_lag && write_us > ack_us.saturating_mul(2)).then(|| {
            let (there, back) = (duration(write_us), duration(ack_us));
            tr!("Without a leader, the replication lag is no lag: each write takes {there} to another copy, although the answer takes only {back}."
            )
        })
    }

    fn slow_clients(&self) -> Option<String> {
        let made = self.slowed_writes_per_s()?;
        let planned = self.premises.writes_per_1000_s? as f64 / 1e3;
        Some(tr!(
            "Clients make only {made} of the {planned} planned writes a second, because each waits for its answer. So fewer writes are lost or in conflict."
        ))
    }

    fn no_shared_reads(&self) -> Option<String> {
        let message = match self.premises.reads {
            Reach::Any => return None,
            Reach::OwnRegion => tr!(
                "No client reads what was written in another region, so these runs can’t show whether such reads are stale."
            ),
            Reach::Own => tr!(
                "No client reads what another one wrote, so these runs can’t show whether such reads are stale."
            ),
        };
        // A single client that misses its own writes has shown enough.
        let is_inconclusive = self.stale.hits == 0 || self.premises.clients > 1;
        (self.stale.tests > 0 && is_inconclusive).then(|| message.to_owned())
    }

    fn no_shared_writes(&self) -> Option<String> {
        let message = match self.premises.conflicts {
            Reach::Any => return None,
            Reach::OwnRegion => {
                tr!("No two regions write the same key, so no conflict could happen.")
            }
            Reach::Own => tr!("No two clients write the same key, so no conflict could happen."),
        };
        let mut promises = self.promises.iter();
        let conflicts = promises.find(|stats| stats.promise == Promise::NoSilentOverwrite)?;
        (self.premises.clients > 1 && conflicts.runs.hits == 0).then(|| message.to_owned())
    }

    fn rare_loss(&self) -> Option<String> {
        let possible_us = self.premises.may_lose_us?;
        let worst_us = self.lost_us.worst.map_or(0, |worst| worst.value);
        let is_below_90_percent = worst_us < possible_us - possible_us / 10;
        (self.lost_writes.some.hits > 0 && is_below_90_percent).then(|| {
            let most = duration(possible_us);
            tr!("No run has shown the worst loss yet: if the leader crashes while the lag to all followers is high, it loses the writes of up to {most}."
            )
        })
    }

    fn lucky_failover(&self) -> Option<String> {
        let message = tr!(
            "No write is lost here, because the failover reaches a follower that has it. If that follower is down or cut off too, writes can be lost."
        );
        let loses_none = self.asked.losses && self.lost_writes.some.hits == 0;
        let has_failover = self.outage_us.some.hits > 0 || self.may_hide_a_failover();
        (self.premises.may_promote_others && has_failover && loses_none).then(|| message.to_owned())
    }

    /// Whether something has failed, and nobody has measured the outages that would show a failover.
    fn may_hide_a_failover(&self) -> bool {
        !self.asked.outages && self.has_faults()
    }

    fn guessed_spikes(&self) -> Option<String> {
        let message = tr!("How often the lag rises is a guess, and many figures depend on it.");
        self.premises.guesses_spikes.then(|| message.to_owned())
    }

    fn few_local_copies(&self) -> Option<String> {
        let message = tr!(
            "One region has fewer than three copies of a key, so a single crash there stops its writes. Give each region three replicas and three copies."
        );
        (self.premises.local_copies? < 3 && self.failed_writes.hits > 0).then(|| message.to_owned())
    }

    fn clients_give_up(&self) -> Option<String> {
        // After a crash, this is no surprise.
        let usual = [self.usual_write_latency(), self.usual_read_latency()];
        let mut slowest = usual.iter().filter_map(|latency| latency.quantile(0.999));
        let timeout = duration(self.premises.patience_us?);
        slowest.any(|us| self.is_given_up(us.value as u64)).then(|| {
            tr!("Clients give up after {timeout}. To see how long the slowest answers take, let them wait longer."
            )
        })
    }
}
