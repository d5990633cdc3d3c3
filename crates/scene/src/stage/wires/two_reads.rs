//! Tags the wires of the two reads that violate monotonic reads: "first: newer" and "then: older", each with its value.
//!
//! A *wire* is the line from a reader to a replica. `signs` is the top layer of the stage, which finds free space for labels. In
//! a `Saw` trace record, a value (`held`) reaches a client.

use replication::primitives::ids::{NodeId, OpId, Place};
use replication::promise::Promise;
use replication::trace::{Kind, Record};
use run_index::RequestProgress;
use text::tr;

use crate::shapes::geometry::Rect;
use crate::stage::coloured_value::ColouredValue;
use crate::stage::context::Context;
use crate::stage::people::screen::first_and_then;
use crate::stage::picture::Wire;
use crate::stage::signs::{Priority, SignLayer, Target};

/// Where a read got its value.
pub(super) struct ReadPath {
    /// The reader, or the coordinator that has asked for them.
    pub asker: Place,
    pub replica: NodeId,
    value: ColouredValue,
}

/// The first read and the second one, if such a violation is highlighted and they went to different replicas.
pub(super) fn paths(context: &Context<'_>) -> Option<[ReadPath; 2]> {
    let (moment, violation) = (context.moment, context.violation?);
    if violation.promise != Promise::MonotonicReads {
        return None;
    }
    let wrong_read = moment.wrong_read(violation)?;
    let on_screen = context.last_requests[usize::from(wrong_read.client.0)]?;
    if context.violation_of(&on_screen).is_none() || context.changes.is_outdated(&on_screen) {
        return None;
    }
    let path = |record: &Record, is_wanted: &dyn Fn(OpId) -> bool| match record.kind {
        Kind::Saw {
            op,
            key,
            from,
            held,
        } if is_wanted(op) => {
            let read = RequestProgress::new(moment, moment.index.requests.get(op)?.invoked, None)?;
            // In a leaderless system, the reader may have asked another node, which then asked the replica.
            let coordinator = read.recipients.iter().find(|asked| {
                moment.is_leaderless()
                    && *asked != Place::Node(from)
                    && context.layout.body(*asked).is_some()
            });
            Some(ReadPath {
                asker: coordinator.unwrap_or(Place::Client(op.client)),
                replica: from,
                value: ColouredValue::of_answer(moment, key, held),
            })
        }
        _ => None,
    };
    let evidence = || {
        violation
            .evidence
            .iter()
            .filter_map(|seq| moment.record(*seq))
    };
    // The second read is the wrong one: it has returned the older value.
    let first = evidence().find_map(|record| path(record, &|op| op != wrong_read))?;
    let second = evidence().find_map(|record| path(record, &|op| op == wrong_read))?;
    (first.replica != second.replica).then_some([first, second])
}

/// Draws the tags beside the two wires, as far as there is space.
pub(in crate::stage) fn draw_tags(
    context: &Context<'_>,
    wires: &[Wire],
    signs: &mut SignLayer<'_>,
) {
    let Some([first, second]) = paths(context) else {
        return;
    };
    let [first_word, then_word] = first_and_then();
    let newer = tr!(context: "before a value that was read", "first: newer");
    let older = tr!(context: "before a value that was read", "then: older");
    for (read, tone, prefixes) in [
        (first, "t-read", [newer, first_word]),
        (second, "t-bad", [older, then_word]),
    ] {
        let ends = [read.asker, Place::Node(read.replica)];
        let has_ends = |wire: &&Wire| ends.contains(&wire.from) && ends.contains(&wire.to);
        let Some(wire) = wires.iter().find(has_ends) else {
            continue;
        };
        let target = Target {
            anchors: &[0.3, 0.4, 0.5, 0.6, 0.7].map(|t| Rect::around(wire.curve.at(t), 1.0, 1.0)),
            towards: wire.curve.at(0.5),
            neighbours: &[],
            priority: Priority::Raised,
        };
        // The sizes with the long and the short prefix. `place` picks one.
        let variants = prefixes.map(|prefix| signs.pen.value_tag_size(prefix, &read.value.text));
        if let Some(placement) = signs.place(&target, &variants) {
            let (pen, prefix) = (&mut signs.pen, prefixes[placement.variant]);
            placement.draw_tether(pen, tone);
            pen.value_tag(("of-read", tone), placement.rect, prefix, &read.value);
        }
    }
}
