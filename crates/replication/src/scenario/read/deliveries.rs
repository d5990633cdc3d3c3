//! Reads `deliveries`: the messages whose arrival time or loss is fixed by the scenario.
//!
//! An entry such as `{ "message": "done", "from": "L", "to": "Alice", "number": 2, "at_ms": 700 }` means that the second
//! acknowledgement from the leader L to Alice arrives at 700 ms. `"lost": true` can take the place of the time.

use super::places;
use super::reader::Object;
use crate::primitives::ids::Place;
use crate::primitives::names::MessageKind;
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::SimTime;
use crate::scenario::error::ReadResult;
use crate::scenario::fields::objects;
use crate::scenario::limits;
use crate::scenario::{Delivery, Names};
use crate::trace::{Kind, Record, Seq};

/// Reads the list. No message can be named twice.
pub(crate) fn read(root: &Object<'_>, names: &Names) -> ReadResult<Vec<Delivery>> {
    let Some(input) = root.optional("deliveries") else {
        return Ok(Vec::new());
    };
    let mut deliveries: Vec<Delivery> = Vec::new();
    for input in input.list(0..=limits::DELIVERIES, "messages")? {
        let entry = input.object(objects::DELIVERY)?;
        let delivery = Delivery {
            message: entry.field("message").one_of(&MessageKind::NAMED)?,
            from: places::place(&entry.field("from"), names)?,
            to: places::place(&entry.field("to"), names)?,
            // The default is the first such message.
            number: entry.uint_or("number", 1, 1..=*limits::RECORDS.end())? as u32,
            arrives: match entry.exactly_one(&["at_ms", "at_us", "lost"])? {
                ("at_ms", input) => Some(SimTime(input.ms_as_us(limits::TIME_MS)?)),
                ("at_us", input) => Some(SimTime(input.uint(0..=limits::TIME_MS.end() * 1000)?)),
                // `lost`, which must be `true`.
                (_, input) if input.boolean()? => None,
                (_, input) => {
                    return Err(input.refuse("true, or when it arrives as at_ms or at_us"));
                }
            },
        };
        // Compares all fields but `arrives`.
        let is_same_message = |other: &Delivery| {
            let arrives = delivery.arrives;
            Delivery { arrives, ..*other } == delivery
        };
        if deliveries.iter().any(is_same_message) {
            let allowed = "an entry has this message already; each message once";
            return Err(entry.field("message").refuse(allowed));
        }
        deliveries.push(delivery);
    }
    Ok(deliveries)
}

impl Delivery {
    /// For each `Sent` record of a trace, returns its sequence number and the `Delivery` that would reproduce the message's arrival.
    /// `records` must begin at the start of the run.
    #[doc(hidden)]
    pub fn of_each_sent(records: &[Record]) -> impl Iterator<Item = (Seq, Delivery)> {
        let mut sent_counts: SortedMap<(Place, Place, MessageKind), u32> = SortedMap::default();
        records.iter().filter_map(move |record| {
            let Kind::Sent {
                from,
                to,
                message,
                arrives,
                ..
            } = record.kind
            else {
                return None;
            };
            let number = sent_counts.or_insert((from, to, message), 0);
            *number += 1;
            Some((
                record.seq,
                Delivery {
                    from,
                    to,
                    message,
                    number: *number,
                    arrives,
                },
            ))
        })
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use crate::primitives::time::SimTime;
    use crate::run;
    use crate::scenario::{Scenario, ScenarioError};
    use crate::trace::{Kind, MessageKind, Record};

    fn scenario(deliveries: Json) -> Result<Scenario, ScenarioError> {
        Scenario::from_document(json!({
            "version": 1, "title": "Deliveries",
            "protocol": { "kind": "single_leader", "nodes": 3 },
            "clients": [ { "name": "Alice", "does": [ { "write": { "x": 1 } }, { "write": { "x": 2 } } ] } ],
            "deliveries": deliveries,
        }))
    }

    fn records(deliveries: Json) -> Vec<Record> {
        let mut run = run::open(Arc::new(scenario(deliveries).unwrap()), 1);
        run.seek(SimTime(u64::MAX));
        run.records().to_vec()
    }

    /// When messages of a kind arrive, in the order in which they were sent.
    fn arrivals(records: &[Record], of: MessageKind) -> Vec<Option<SimTime>> {
        let arrives = |record: &Record| match record.kind {
            Kind::Sent {
                message, arrives, ..
            } if message == of => Some(arrives),
            _ => None,
        };
        records.iter().filter_map(arrives).collect()
    }

    #[test]
    fn one_message_has_its_own_time_and_the_others_keep_theirs() {
        let usual = records(json!([]));
        let done =
            json!({ "message": "done", "from": "L", "to": "Alice", "number": 2, "at_ms": 700 });
        let late = records(json!([done]));
        let (before, after) = (
            arrivals(&usual, MessageKind::Done),
            arrivals(&late, MessageKind::Done),
        );
        assert_eq!(after, [before[0], Some(SimTime(700_000))]);
        let others = |records: &[Record]| arrivals(records, MessageKind::Append);
        assert_eq!(others(&late), others(&usual));
    }

    #[test]
    fn a_lost_one_never_arrives_and_one_that_is_sent_later_takes_no_time() {
        let write = |how: Json| {
            let mut entry = json!({ "message": "write", "from": "Alice", "to": "L" });
            let more = how.as_object().unwrap().clone();
            entry.as_object_mut().unwrap().extend(more);
            arrivals(&records(json!([entry])), MessageKind::Write)[0]
        };
        assert_eq!(write(json!({ "lost": true })), None);
        assert_eq!(write(json!({ "at_us": 0 })), Some(SimTime(1)));
    }

    #[test]
    fn what_makes_no_sense_is_refused() {
        let one = json!({ "message": "done", "from": "L", "to": "Alice", "at_ms": 5 });
        let with = |field: &str, value: Json| {
            let mut one = one.clone();
            one[field] = value;
            one
        };
        for (deliveries, error) in [
            (
                json!([one, one]),
                "/deliveries/1/message: \"done\" is not allowed: an entry has this message already; each message once",
            ),
            (
                json!([with("from", json!("Bob"))]),
                "/deliveries/0/from: \"Bob\" is not allowed: L, F1, F2, Alice",
            ),
            (
                json!([with("lost", json!(true))]),
                "/deliveries/0: at_ms and lost together are not allowed: exactly one of at_ms, at_us, lost",
            ),
        ] {
            assert_eq!(scenario(deliveries).unwrap_err().to_string(), error);
        }
    }
}
