//! Vectors along the lanes: that of each write, or the vector clock of each event.

use narration::{VectorWording, Wording};
use replication::primitives::ids::{Place, WriteId};
use replication::trace::{Kind, Record};
use run_index::{Clocks, Message, Moment, is_chatter};
use text::tr;

use super::contents::{DiagramContents, LINES_MAX, LaneRemark};
use super::plan::all_places;

/// The most records that are looked at.
const RECORDS_MAX: usize = 30_000;
/// With more messages than this, only the ends of operations have their clocks.
const CLOCKED_MAX: usize = 14;
/// The most characters of a write that waits, or is waited for.
const VALUE_MAX: usize = 20;

/// The vectors that a scenario has or asks for.
pub(super) fn remarks(moment: &Moment<'_>, contents: &DiagramContents) -> Vec<LaneRemark> {
    let (records, window) = (moment.run.records(), contents.window);
    let records = &records[..records.partition_point(|record| record.at.0 <= window.to_us)];
    let first = records.partition_point(|record| record.at.0 < window.from_us);
    let mut all = Vec::new();
    if moment.has_version_vectors() || moment.run.scenario().delivers_causally() {
        all = of_writes(moment, &records[first..]);
    }
    if moment.run.scenario().shows_clocks() {
        all.extend(of_events(moment, contents, records));
    }
    all
}

fn remark(record: &Record, place: Place, words: String) -> LaneRemark {
    LaneRemark {
        place,
        at_us: record.at.0,
        words,
        class: "f-plain",
    }
}

/// Each write where it is stored first, and where it waits.
fn of_writes(moment: &Moment<'_>, records: &[Record]) -> Vec<LaneRemark> {
    let mut named: Vec<WriteId> = Vec::new();
    let name = |write| text::phrase::cut(&moment.result_label(write), VALUE_MAX);
    let label = |record: &Record| {
        let (node, words) = match record.kind {
            Kind::Delivered => {
                let held = moment.held_back_by(record)?;
                let words = tr!(
                    "{write} waits for {awaited}",
                    write = name(held.write),
                    awaited = name(held.awaited?)
                );
                (held.node, words)
            }
            Kind::Stored { write, .. } if !named.contains(&write) => {
                named.push(write);
                let (node, _, vector) = moment.stored_vector(record)?;
                (node, vector)
            }
            _ => return None,
        };
        Some(remark(record, Place::Node(node), words))
    };
    let records = records.iter().take(RECORDS_MAX);
    records.filter_map(label).take(LINES_MAX).collect()
}

/// Each sending and each arrival of a message: "(1,2,0)". The counts are in the order of the lanes.
fn of_events(
    moment: &Moment<'_>,
    contents: &DiagramContents,
    records: &[Record],
) -> Vec<LaneRemark> {
    let places = all_places(moment);
    let (mut clocks, mut all) = (Clocks::new(places.len()), Vec::new());
    let asks = moment.polls_lag();
    let drawn = |record: &Record| Message::of(record).filter(|it| !is_chatter(it.kind, asks));
    let counts = |place: Place, at_us| {
        let mut ends = contents
            .bars
            .iter()
            .map(|it| (Place::Client(it.op.client), it.during.to_us));
        let is_shown =
            contents.passages.len() <= CLOCKED_MAX || ends.any(|it| it == (place, at_us));
        is_shown && contents.window.holds(at_us)
    };
    for record in records.iter().take(RECORDS_MAX) {
        // Only a message that is drawn brings knowledge from another lane.
        let sending = record.cause.filter(|_| record.kind == Kind::Delivered);
        let place = match sending {
            Some(sending) => drawn(&records[sending.index()]).map(|message| message.to),
            None => drawn(record).map(|message| message.from),
        };
        let lane = places.iter().position(|it| Some(*it) == place);
        let clock = clocks.next(
            &Record {
                cause: sending,
                ..*record
            },
            lane,
        );
        if let Some(place) = place.filter(|place| counts(*place, record.at.0)) {
            let counts: Vec<String> = clock.iter().map(u32::to_string).collect();
            // Events at one place and time share a point, which has the last of their clocks.
            all.retain(|it: &LaneRemark| (it.place, it.at_us) != (place, record.at.0));
            all.push(remark(record, place, format!("({})", counts.join(","))));
        }
    }
    all
}
