//! Builds the [`Contents`] of a space-time diagram, and marks its violation.
//!
//! A *lane* is the horizontal line of one `Place`: a client or a node. The *evidence* of a violation (a broken consistency
//! guarantee) is the trace records that prove it. Its *victim* is the wrong read or the lost write. A *transfer* is an arrow, a
//! *bar* is a client's operation, a *holding* is what a replica stores for a while, and a *remark* is a text at a point of a
//! lane.

use narration::Wording;
use narration::quantity::timestamp;
use replication::primitives::ids::{KeyId, KeySet, OpId, Place};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Action, Seq};
use run_index::{Moment, Participants};
use text::tr;

use super::bands::bands;
use super::holdings::{WrittenValues, holdings};
use super::{
    Contents, Detail, LateWrite, OperationBar, Remark, VICTIM_CLASS, selection, vectors, wording,
};
use crate::appearance::Appearance;
use crate::diagram::axis::Window;
use crate::diagram::evidence::Evidence;
use crate::diagram::lanes::{lane_of, place_of, shares_lane};
use crate::diagram::view::{DiagramView, legible_message_count};

impl Contents {
    /// Returns the contents of a view, for a width in pixels.
    pub fn new(moment: &Moment<'_>, view: DiagramView, width: f64, detail: Detail) -> Contents {
        let violation = (view.violation).and_then(|index| moment.run.violations().get(index));
        let evidence = violation.map(|violation| Evidence::new(moment, violation));
        let messages = selection::messages(moment, view, evidence.as_ref());
        let has_too_many = messages.is_none();
        let mut messages = messages.unwrap_or_default();
        let legible_count = legible_message_count(width);
        let is_crowded = detail != Detail::All || has_too_many || messages.len() > legible_count;
        // A crowded diagram of a violation keeps only the messages of the operations in its evidence, or only those that prove it.
        let mut contents = if let Some(evidence) = &evidence
            && view.is_evidence
            && is_crowded
        {
            let ops = evidence.ops();
            messages.retain(|seq| {
                selection::op_of_message(moment, *seq).is_some_and(|op| ops.contains(&op))
            });
            if messages.len() > legible_count || detail == Detail::Evidence {
                messages.clear();
            }
            Contents {
                footnote: tr!("Other messages are left out."),
                ..Contents::from_evidence(evidence, view.window, messages)
            }
        } else {
            let replicas = moment.structure.replicas().map(Place::Node).collect();
            let ops = selection::operations(moment, view.window);
            let mut contents = Contents::assemble(moment, view.window, replicas, &messages, &ops);
            if has_too_many {
                contents.footnote = tr!("There are too many messages to draw.");
            }
            contents.remarks.extend(vectors::remarks(moment, &contents));
            contents
        };
        let has_stripes = (contents.holdings.iter()).any(|holding| holding.older_colour.is_some());
        if has_stripes && contents.footnote.is_empty() {
            contents.footnote = tr!("Stripes: the copy has the write, but does not show it yet.");
        }
        if let (Some(index), Some(evidence)) = (view.violation, &evidence)
            && !view.hides_verdicts
        {
            contents.mark_violation(evidence, index);
        }
        contents
    }

    /// Returns only the places, operations and messages that a violation is about, and some extra `messages`.
    pub fn from_evidence(
        evidence: &Evidence<'_>,
        window: Window,
        mut messages: Vec<Seq>,
    ) -> Contents {
        let (moment, ops) = (evidence.moment, evidence.ops());
        let (places, evidence_messages) = evidence.places_and_messages();
        messages.extend(evidence_messages);
        sort_by_key(&mut messages, |seq| (seq.0.into(), 0));
        messages.dedup();
        let mut contents = Contents::assemble(moment, window, places, &messages, &ops);
        // A carrier is a message that should have brought a write to a replica. It gets the colour of that write, even if it has
        // more.
        for (seq, write) in evidence.carriers() {
            for transfer in (contents.transfers.iter_mut()).filter(|transfer| transfer.seq == seq) {
                transfer.colour = moment.hue_class(Some(write));
            }
        }
        contents
    }

    /// Returns the contents with these messages and operations. Their senders, receivers and clients get lanes, besides `places`.
    fn assemble(
        moment: &Moment<'_>,
        window: Window,
        mut places: Vec<Place>,
        messages: &[Seq],
        ops: &[OpId],
    ) -> Contents {
        // `keys` are all keys in the diagram, and `lane_keys` those whose values the replicas' lanes show.
        let (keys, lane_keys) = keys_of(moment, ops);
        let (mut bars, mut remarks) = (Vec::new(), Vec::new());
        for request in ops.iter().filter_map(|op| moment.index.requests.get(*op)) {
            places.push(Place::Client(request.op.client));
            remarks.extend(wording::failure_remark(request));
            bars.push(wording::operation_bar(moment, request, keys));
        }

        let handovers = ops.iter().filter_map(|op| wording::handover(moment, *op));
        let transfers: Vec<_> = (messages.iter())
            .filter_map(|seq| wording::message(moment, *seq))
            .chain(handovers.filter(|handover| handover.during.overlaps(window)))
            .collect();
        for transfer in &transfers {
            places.extend([transfer.from, transfer.to]);
        }

        let values = WrittenValues::until(moment, window.to_us);
        let holdings = (moment.structure.replicas())
            .filter(|node| places.contains(&Place::Node(*node)))
            .flat_map(|node| holdings(moment, node, lane_keys, keys, window, &values))
            .collect();
        remarks.extend(wording::replica_remarks(moment, window, &values));
        remarks.retain(|remark| places.contains(&remark.place) && window.contains(remark.at_us));

        let mut bands = bands(moment, window);
        for band in &mut bands {
            if shares_lane(moment, band.place) {
                let name = moment.place_name(band.place);
                band.text = tr!("{name}: {shown}", shown = band.text);
                band.place = lane_of(moment, band.place);
            }
        }
        for place in &mut places {
            *place = lane_of(moment, *place);
        }
        Contents {
            window,
            places,
            transfers,
            bars,
            holdings,
            bands,
            remarks,
            ..Contents::default()
        }
    }

    /// Marks the victims of all violations of the same guarantee in the window. For the violation at `index`, it also writes the
    /// guarantee's name beside the victim (or else where it breaks), and says how late a write was.
    fn mark_violation(&mut self, evidence: &Evidence<'_>, index: usize) {
        let (moment, violation) = (evidence.moment, evidence.violation);
        for other in moment.run.violations() {
            if other.promise == violation.promise && self.window.contains(moment.time_of(other.at))
            {
                self.mark_victim(moment, &Participants::new(moment.run, Some(other)));
            }
        }
        let (place, at_us) = if let Some(bar) = self.mark_victim(moment, &evidence.participants) {
            (Place::Client(bar.op.client), bar.during.to_us)
        } else {
            let broken_at =
                (moment.record(violation.at)).and_then(|record| place_of(moment, record));
            let blamed = evidence.participants.nodes.first().copied();
            let place = (broken_at.or(blamed.map(Place::Node))).unwrap_or(self.places[0]);
            (lane_of(moment, place), moment.time_of(violation.at))
        };
        let title = tr(violation.promise.title());
        let remark = Remark {
            place,
            at_us,
            text: format!("{title} ✗"),
            class: "f-title t-bad bracket",
        };
        self.violation = Some((index, remark));
        self.late_write = self.find_late_write(evidence);
    }

    /// Marks the read that was wrong or the write that was lost, and returns its bar.
    pub fn mark_victim(
        &mut self,
        moment: &Moment<'_>,
        participants: &Participants,
    ) -> Option<&OperationBar> {
        let lost = (participants.lost_write).and_then(|write| moment.index.writes.get(write));
        let victim = lost.map(|write| write.op).or(participants.wrong_read)?;
        let bar = self.bars.iter_mut().find(|bar| bar.op == victim)?;
        if bar.class != VICTIM_CLASS {
            bar.class = VICTIM_CLASS.to_owned();
            bar.labels.iter_mut().for_each(|label| *label += " ✗");
        }
        Some(bar)
    }

    /// Finds the first drawn message that brought a write to a replica only after the replica had needed it.
    fn find_late_write(&self, evidence: &Evidence<'_>) -> Option<LateWrite> {
        let carriers = evidence.carriers();
        let arrivals = self.transfers.iter().filter(|transfer| transfer.arrives);
        arrivals
            .filter(|transfer| carriers.iter().any(|(seq, _)| *seq == transfer.seq))
            .find_map(|transfer| {
                let (needed_us, arrived_us) =
                    (evidence.needed_us(transfer.to)?, transfer.during.to_us);
                let delay = Window::new(needed_us, arrived_us);
                (needed_us < arrived_us && self.window.contains(arrived_us)).then(|| LateWrite {
                    place: transfer.to,
                    delay,
                    text: tr!("{time} too late", time = timestamp(delay.length_us())),
                })
            })
    }
}

/// Returns the keys that some operations use (all keys if they use none), and those of them whose values the lanes show.
fn keys_of(moment: &Moment<'_>, ops: &[OpId]) -> (KeySet, KeySet) {
    let (mut used, mut written) = (KeySet::default(), KeySet::default());
    for request in ops.iter().filter_map(|op| moment.index.requests.get(*op)) {
        match request.action {
            Action::Write { key, .. } => written.insert(key),
            Action::Read { keys } => keys.iter().for_each(|key| used.insert(key)),
        }
    }
    written.iter().for_each(|key| used.insert(key));
    if used.is_empty() {
        (0..moment.structure.keys).for_each(|key| used.insert(KeyId(key)));
    }
    // Of many keys, the lanes show only those that are written.
    let are_many = used.iter().count() > 2 && !written.is_empty();
    (used, if are_many { written } else { used })
}
