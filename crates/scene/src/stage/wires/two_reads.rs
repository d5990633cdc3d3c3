//! A violation of monotonic reads takes two reads. Each has its wire, with a tag that says which came first.

use replication::primitives::ids::{NodeId, Place};
use replication::promise::Promise;
use replication::trace::Kind;
use run_index::RequestProgress;
use text::tr;

use crate::shapes::geometry::Rect;
use crate::stage::Context;
use crate::stage::people::screen;
use crate::stage::picture::Wire;
use crate::stage::signs::{Signs, Urgency, Wish};

/// One of the two reads.
pub(in crate::stage) struct ReadWay {
    /// The reader, or the coordinator that has asked for them.
    pub asker: Place,
    /// The copy that has answered.
    pub copy: NodeId,
    value: screen::Shown,
}

/// The first read and the second one, if a screen is red for them and they went to two copies.
pub(in crate::stage) fn ways(context: &Context<'_>) -> Option<[ReadWay; 2]> {
    let moment = context.moment;
    let violation = context
        .violation
        .filter(|violation| violation.promise == Promise::MonotonicReads)?;
    let wrong = moment.wrong_read(violation)?;
    let last = context.last[usize::from(wrong.client.0)]?;
    if screen::harm(context, &last).is_none() || context.changes.is_gone(&last) {
        return None;
    }
    let way = |is_second: bool| {
        violation
            .evidence
            .iter()
            .find_map(|seq| match moment.record(*seq)?.kind {
                Kind::Saw {
                    op,
                    key,
                    from,
                    held,
                } if (op == wrong) == is_second => {
                    let read =
                        RequestProgress::of(moment, moment.index.requests.get(op)?.invoked, None)?;
                    let is_hub = |asked: &Place| {
                        moment.is_leaderless()
                            && *asked != Place::Node(from)
                            && context.layout.body(*asked).is_some()
                    };
                    Some(ReadWay {
                        asker: read
                            .asked
                            .iter()
                            .find(is_hub)
                            .unwrap_or(Place::Client(op.client)),
                        copy: from,
                        value: screen::shown(moment, key, held),
                    })
                }
                _ => None,
            })
    };
    Some([way(false)?, way(true)?]).filter(|[first, second]| first.copy != second.copy)
}

/// Draws the tags beside the two wires, as far as there is room.
pub(in crate::stage) fn draw_tags(context: &Context<'_>, wires: &[Wire], signs: &mut Signs<'_>) {
    let Some([first, second]) = ways(context) else {
        return;
    };
    let [first_word, then_word] = screen::first_and_then();
    for (way, tone, words) in [
        (
            first,
            "t-read",
            [
                tr!(context: "before a value that was read", "first: newer"),
                first_word,
            ],
        ),
        (
            second,
            "t-bad",
            [
                tr!(context: "before a value that was read", "then: older"),
                then_word,
            ],
        ),
    ] {
        let ends = [way.asker, Place::Node(way.copy)];
        let Some(wire) = wires
            .iter()
            .find(|wire| ends.contains(&wire.from) && ends.contains(&wire.to))
        else {
            continue;
        };
        let along =
            [0.3, 0.4, 0.5, 0.6, 0.7].map(|share| Rect::around(wire.curve.at(share), 1.0, 1.0));
        let wish = Wish {
            at: &along,
            towards: wire.curve.at(0.5),
            rivals: &[],
            urgency: Urgency::Raised,
        };
        let sizes = words.map(|word| signs.pen.value_tag_size(word, &way.value.0));
        if let Some(spot) = signs.take(&wish, &sizes) {
            signs
                .pen
                .value_tag(("of-read", tone), &spot, words[spot.form], &way.value);
        }
    }
}
