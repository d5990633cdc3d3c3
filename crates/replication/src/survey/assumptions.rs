//! Lists the modelling assumptions, such as where the replication lag arises, that affect the results of a survey.
//!
//! A *survey* runs one scenario under many seeds. Its `premises` are facts about that scenario which are the same under every
//! seed. Each private method returns the text of one assumption, or `None` if the results don't depend on it.
//! `msg!` marks a text for translation, and `tr!` translates one. “Done” is the acknowledgement of a write.

use super::Survey;
use crate::scenario::fields;
use serde_json::Value as Json;
use text::time::duration;
use text::{msg, tr};

/// Something that the figures depend on, and that may be different in the reader's own system.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Assumption {
    /// The subject: "Where the lag is". No two assumptions of a survey have the same subject.
    pub subject: &'static str,
    /// The JSON pointer of the scenario's field that changes the assumption.
    pub pointer: &'static str,
    /// What is assumed, in a few words.
    pub value: String,
}

impl Survey {
    /// The assumptions that matter for these results.
    pub fn assumptions(&self) -> Vec<Assumption> {
        let mut assumptions = Vec::new();
        let mut add = |subject, pointer, value: Option<String>| {
            assumptions.extend(value.map(|value| Assumption {
                subject,
                pointer,
                value,
            }));
        };
        let unsent_lag = self.unsent_lag().map(str::to_owned);
        add(msg!("Lag not sent yet"), "/network/lag_split", unsent_lag);
        let subject = msg!("The lag rises");
        add(subject, "/network/lag_spikes/together", self.lag_spikes());
        let subject = msg!("Lag with the distance");
        add(subject, "/network/distance_ms", self.distant_lag());
        let copy_delay = self.copy_delay();
        add(msg!("Time to another copy"), "/protocol/legs", copy_delay);
        let standbys = self.premises.waits_for.clone();
        add(msg!("“Done” usually waits for"), "/protocol/ack", standbys);
        let has_conflicts = self.dropped.hits > 0;
        let keys = has_conflicts.then(|| self.premises.written_keys.to_string());
        add(msg!("Keys that can conflict"), "/clients", keys);
        add(msg!("Spread of delays"), "/network/jitter", self.jitter());
        assumptions
    }

    /// How much of the replication lag passes before the leader sends a write. That part decides what a crash loses, and how
    /// long an acknowledgement takes.
    fn unsent_lag(&self) -> Option<&'static str> {
        let premises = &self.premises;
        let runs_with_losses = self.lost_writes.some.hits;
        let loses_writes = runs_with_losses > 0;
        let has_leaders = premises.lag_us.is_some();
        let has_one_leader = premises.silence_us.is_some();
        let is_multi_leader = has_leaders && !has_one_leader;
        // If the scenario does not say where the lag arises, acknowledgements skip it, and half of it counts in a crash.
        let affects_latency = premises.skips_lag && !self.write_latency.is_empty();
        let affects_losses = premises.halves_lag && loses_writes;
        Some(if is_multi_leader && loses_writes {
            tr!(context: "how much of the lag", "all that is not on the way")
        } else if affects_latency && affects_losses {
            tr!(context: "how much of the lag", "half in a crash, none while “done” waits")
        } else if affects_latency && premises.spikes_us.is_some() {
            tr!(context: "how much of the lag", "only half of each rise")
        } else if affects_latency {
            tr!(context: "how much of the lag", "none while “done” waits")
        } else if affects_losses {
            tr!(context: "how much of the lag", "half")
        } else {
            return None;
        })
    }

    fn lag_spikes(&self) -> Option<String> {
        let [to_us, every_us] = self.premises.spikes_us?;
        let (to, every) = (duration(to_us), duration(every_us));
        Some(if self.premises.spikes_together {
            tr!(context: "the lag rises", "to {to} about every {every}, for all followers at once")
        } else {
            tr!(context: "the lag rises", "to {to} about every {every}, for each follower alone")
        })
    }

    fn distant_lag(&self) -> Option<String> {
        let far_us = self.premises.far_lag_us?;
        let has_stale_reads = self.stale.hits > 0;
        has_stale_reads.then(|| tr!("up to {time}", time = duration(far_us)))
    }

    fn copy_delay(&self) -> Option<String> {
        let [write_us, _ack_us] = self.premises.copy_us?;
        let time = duration(write_us);
        Some(tr!("{time}, and no replication lag"))
    }

    fn jitter(&self) -> Option<String> {
        // An empty document gives the default.
        let jitter = fields::JITTER.get(&Json::Null) as u32;
        self.assumes_jitter
            .then(|| tr!("not given, so p99 = {jitter} × median"))
    }
}
