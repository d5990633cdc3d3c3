//! Remarks on the lanes of a space-time diagram that show vectors: the version vector of each write, or each event's vector clock.
//!
//! A *lane* is the horizontal line of one `Place`: a client or a node. A *remark* is a text at one point of a lane. With *causal
//! delivery*, a replica holds a write back until it has the writes that this one depends on.

use narration::{VectorWording, Wording};
use replication::primitives::ids::{Place, WriteId};
use replication::trace::{Kind, Record};
use run_index::{Message, Moment, VectorClocks, is_chatter};
use text::tr;

use super::{Contents, LINES_MAX, Remark};
use crate::diagram::lanes::lane_order;

/// The most records that are scanned.
const RECORDS_MAX: usize = 30_000;
/// With more messages than this, only the ends of operations show their clocks.
const CLOCKED_MESSAGES_MAX: usize = 14;
/// The most characters in the name of a write that waits, or is waited for.
const WRITE_CHARS_MAX: usize = 20;

/// Returns the remarks for the vectors that a scenario uses or asks to show.
pub(super) fn remarks(moment: &Moment<'_>, contents: &Contents) -> Vec<Remark> {
    let (records, window) = (moment.run.records(), contents.window);
    let records = &records[..records.partition_point(|record| record.at.0 <= window.to_us)];
    let start = records.partition_point(|record| record.at.0 < window.from_us);
    let mut remarks = Vec::new();
    if moment.has_version_vectors() || moment.run.scenario().delivers_causally() {
        remarks = version_remarks(moment, &records[start..]);
    }
    if moment.run.scenario().shows_clocks() {
        remarks.extend(clock_remarks(moment, contents, records));
    }
    remarks
}

fn remark_at(record: &Record, place: Place, text: String) -> Remark {
    Remark {
        place,
        at_us: record.at.0,
        text,
        class: "f-plain",
    }
}

/// Returns each write's vector where it is stored first, and a remark where causal delivery holds it back.
fn version_remarks(moment: &Moment<'_>, records: &[Record]) -> Vec<Remark> {
    let mut stored_writes: Vec<WriteId> = Vec::new();
    let name = |write| text::phrase::shorten(&moment.result_label(write), WRITE_CHARS_MAX);
    let to_remark = |record: &Record| {
        let (node, text) = match record.kind {
            Kind::Delivered => {
                let held = moment.held_back_by(record)?;
                let (write, awaited) = (name(held.write), name(held.awaited?));
                (held.node, tr!("{write} waits for {awaited}"))
            }
            Kind::Stored { write, .. } if !stored_writes.contains(&write) => {
                stored_writes.push(write);
                let (node, _, vector) = moment.stored_vector(record)?;
                (node, vector)
            }
            _ => return None,
        };
        Some(remark_at(record, Place::Node(node), text))
    };
    let records = records.iter().take(RECORDS_MAX);
    records.filter_map(to_remark).take(LINES_MAX).collect()
}

/// Returns the vector clock at each sending and each arrival of a message: "(1,2,0)". The counters are in the order of the lanes.
fn clock_remarks(moment: &Moment<'_>, contents: &Contents, records: &[Record]) -> Vec<Remark> {
    let places = lane_order(moment);
    let (mut clocks, mut remarks) = (VectorClocks::new(places.len()), Vec::<Remark>::new());
    let polls_lag = moment.polls_lag();
    let drawn_message = |record: &Record| {
        Message::sent_in(record).filter(|message| !is_chatter(message.kind, polls_lag))
    };
    let is_shown = |place: Place, at_us| {
        let is_selected = contents.transfers.len() <= CLOCKED_MESSAGES_MAX
            || contents.bars.iter().any(|bar| bar.ends_at(place, at_us));
        is_selected && contents.window.contains(at_us)
    };
    for record in records.iter().take(RECORDS_MAX) {
        // A clock ticks at the place where a drawn message arrives or is sent. An arrival also merges the clock of its `cause`, the
        // sending. Other records have no place, and tick no clock.
        let (place, cause) = if let (Kind::Delivered, Some(sending)) = (record.kind, record.cause) {
            let message = drawn_message(&records[sending.index()]);
            (message.map(|message| message.to), Some(sending))
        } else {
            (drawn_message(record).map(|message| message.from), None)
        };
        let lane = places.iter().position(|other| Some(*other) == place);
        let clock = clocks.add(&Record { cause, ..*record }, lane);
        if let Some(place) = place
            && is_shown(place, record.at.0)
        {
            let counters: Vec<String> = clock.iter().map(u32::to_string).collect();
            let text = format!("({})", counters.join(","));
            // Events at one place and time share a point, which has the last of their clocks.
            remarks.retain(|remark| (remark.place, remark.at_us) != (place, record.at.0));
            remarks.push(remark_at(record, place, text));
        }
    }
    remarks
}
