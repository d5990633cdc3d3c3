//! Reads `once`, which makes a script entry wait for a client's operation. Such an entry means the same under any settings and any
//! seed.
//!
//! For example, `"once": { "client": "Alice", "step": 1, "wait_us": 20000 }` is 20 ms after the end of Alice's second step. With
//! `"scripted": true`, `step` counts her requests in the script instead. An `OpId` numbers those from `OpId::SCRIPTED`.

use serde_json::{Value as Json, json};

use super::places;
use super::reader::Input;
use crate::primitives::ids::OpId;
use crate::scenario::error::ReadResult;
use crate::scenario::fields::objects;
use crate::scenario::{ClientPlan, ClientWorkload, Names, Scenario, limits};

/// A moment, relative to an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trigger {
    /// The operation.
    pub op: OpId,
    /// Whether the wait counts from the operation's start instead of its end.
    pub begun: bool,
    /// The time after that, in microseconds.
    pub wait_us: u64,
}

impl Trigger {
    pub(super) fn read(
        input: &Input<'_>,
        names: &Names,
        plans: &[ClientPlan],
    ) -> ReadResult<Trigger> {
        let once = input.object(objects::ONCE)?;
        let client = places::client(&once.field("client"), names)?;
        // `uint_or` takes the name, the default and the allowed range.
        let step = once.uint_or("step", 0, 0..=limits::STEPS as u64 - 1)? as u32;
        let is_scripted = once.flag("scripted")?;
        if let ClientWorkload::Steps(steps) = &plans[usize::from(client.0)].workload
            && !is_scripted
            && step as usize >= steps.len()
        {
            return Err(once.field("step").refuse(format!(
                "one of this client's {} steps, counted from 0",
                steps.len()
            )));
        }
        Ok(Trigger {
            op: OpId {
                client,
                number: if is_scripted {
                    OpId::SCRIPTED + step
                } else {
                    step
                },
            },
            begun: once.flag("begun")?,
            wait_us: once.uint_or("wait_us", 0, 0..=limits::TIME_MS.end() * 1000)?,
        })
    }

    /// The value of `once`.
    pub fn to_json(self, names: &Names) -> Json {
        let scripted = self.op.number.checked_sub(OpId::SCRIPTED);
        json!({
            "client": names.clients.get(usize::from(self.op.client.0)),
            "step": scripted.unwrap_or(self.op.number),
            "scripted": scripted.is_some(),
            "begun": self.begun,
            "wait_us": self.wait_us,
        })
    }
}

impl Scenario {
    /// Returns what the script entry at this index of the document waits for.
    #[doc(hidden)]
    pub fn trigger(&self, entry: u16) -> Option<Trigger> {
        let once = self.document["script"][usize::from(entry)].get("once")?;
        // The error is discarded, so the `Input` needs no JSON pointer.
        Trigger::read(&Input::new("", Some(once)), &self.names, &self.clients).ok()
    }

    /// Whether the script entry at this index of the document has this flag set.
    #[doc(hidden)]
    pub fn entry_has(&self, entry: u16, flag: &str) -> bool {
        self.document["script"][usize::from(entry)][flag] == true
    }
}
