//! What the figures of a survey take for granted, if that matters for them.

use super::Survey;
use crate::scenario::fields;
use serde_json::Value as Json;
use text::time::duration;
use text::{msg, tr};

/// Something that the figures depend on, and that may be different in the reader's own system.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Assumption {
    /// What it is about: "Where the lag is". No two assumptions of a survey have the same subject.
    pub subject: &'static str,
    /// The place in the scenario that changes it, as a JSON pointer.
    pub pointer: &'static str,
    /// What is assumed, in a few words.
    pub value: String,
}

/// What is assumed about a subject, if it matters for a survey.
type Assumed = fn(&Survey) -> Option<String>;

const SUBJECTS: [(&str, &str, Assumed); 7] = [
    (msg!("Lag not sent yet"), "/network/lag_split", |survey| {
        let premises = &survey.premises;
        let loses = survey.lost_writes.some.hits > 0;
        let has_many_leaders = premises.lag_us.is_some() && premises.silence_us.is_none();
        let skips = premises.skips_lag && !survey.write_latency.is_empty();
        let value = match (skips, premises.halves_lag && loses) {
            _ if has_many_leaders && loses => {
                tr!(context: "how much of the lag", "all that is not on the way")
            }
            (true, true) => {
                tr!(context: "how much of the lag", "half in a crash, none while “done” waits")
            }
            (true, false) if premises.spikes_us.is_some() => {
                tr!(context: "how much of the lag", "only half of each rise")
            }
            (true, false) => tr!(context: "how much of the lag", "none while “done” waits"),
            (false, true) => tr!(context: "how much of the lag", "half"),
            (false, false) => return None,
        };
        Some(value.to_owned())
    }),
    (
        msg!("The lag rises"),
        "/network/lag_spikes/together",
        |survey| {
            let [to_us, every_us] = survey.premises.spikes_us?;
            let (to, every) = (duration(to_us), duration(every_us));
            Some(if survey.premises.spikes_together {
                tr!(context: "the lag rises", "to {to} about every {every}, for all followers at once")
            } else {
                tr!(context: "the lag rises", "to {to} about every {every}, for each follower alone")
            })
        },
    ),
    (
        msg!("Lag with the distance"),
        "/network/distance_ms",
        |survey| {
            let far_us = survey.premises.far_lag_us?;
            (survey.stale.hits > 0).then(|| tr!("up to {time}", time = duration(far_us)))
        },
    ),
    (msg!("Time to another copy"), "/protocol/legs", |survey| {
        let [there_us, _] = survey.premises.copy_us?;
        Some(tr!(
            "{time}, and no replication lag",
            time = duration(there_us)
        ))
    }),
    (
        msg!("“Done” usually waits for"),
        "/protocol/ack",
        |survey| survey.premises.waits_for.clone(),
    ),
    (msg!("Keys that can conflict"), "/clients", |survey| {
        (survey.dropped.hits > 0).then(|| survey.premises.written_keys.to_string())
    }),
    (msg!("Spread of delays"), "/network/jitter", |survey| {
        let jitter = fields::JITTER.get(&Json::Null) as u32;
        survey
            .assumes_jitter
            .then(|| tr!("not given, so p99 = {jitter} × median"))
    }),
];

impl Survey {
    /// What these figures assume.
    pub fn assumptions(&self) -> Vec<Assumption> {
        let all = SUBJECTS.into_iter().filter_map(|(subject, pointer, of)| {
            of(self).map(|value| Assumption {
                subject,
                pointer,
                value,
            })
        });
        all.collect()
    }
}
