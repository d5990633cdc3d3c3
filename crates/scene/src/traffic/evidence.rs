//! The cause of each red mark: a line to the copy that served the old value, or that lost the write.
//!
//! The labelled violation also gets what contradicts that value, and the way on which it travelled. The others fade.

use narration::Wording;
use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::trace::{Kind, Seq};
use run_index::timelines::{HopKind, KeyState, Write};
use run_index::{Lookup, Request};
use text::tr;

use super::cast::QUESTION;
use super::harm::{Harm, HarmKind, Naming};
use super::reads::{counted_lookups, draw_lookup, lookup_at};
use super::sheet::{Layer, Sheet, Text};
use super::writes::{bar_is_drawn, bar_of};
use super::{About, Context};
use crate::shapes::geometry::{Point, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::Form;

/// If the two lines of a read are closer than this, the longer one bows out by as much.
const APART: f64 = 22.0;
/// The most hops on the way from a writer to a copy.
const HOPS_MAX: usize = 12;

/// The lookups that prove a read wrong.
#[derive(Clone, Copy)]
struct Proof<'a> {
    read: &'a Request,
    /// The one that gave the old value.
    stale: Lookup,
    /// The one that contradicts it, with its read.
    witness: Option<(&'a Request, Lookup)>,
    /// The write that the read has missed: the one that was seen before, or else the one that its label names.
    missed: Option<&'a Write>,
}

impl<'a> Proof<'a> {
    fn of(context: &Context<'a>, harm: &Harm) -> Option<Self> {
        let HarmKind::Read { op, key, witness } = harm.kind else {
            return None;
        };
        let requests = &context.moment.index.requests;
        let read = requests.get(op)?;
        // The monitor names the first read that saw the newer value. The last one is nearer, and so more likely in sight.
        let latest = |(first, key)| {
            let write = requests.get(first)?.source(key)?.write;
            let own = requests
                .reads()
                .rev()
                .filter(|other| other.op.client == op.client && other.start_us <= read.start_us);
            own.filter_map(|other| Some((other, other.source(key)?)))
                .find(|(_, source)| source.write == write)
        };
        let witness = witness.and_then(latest);
        let missed = match witness {
            Some((_, seen)) if seen.key == key => seen.write,
            _ => harm.missed(context.moment, key),
        };
        Some(Proof {
            read,
            stale: read.source(key)?,
            witness,
            missed: (context.timelines.writes.all.iter()).find(|write| Some(write.id) == missed),
        })
    }
}

/// The messages that explain the labelled read: those that brought the newer value to where it was seen, and the one that came
/// too late to where it was missed.
pub(super) fn messages(context: &Context<'_>) -> Vec<Seq> {
    let Some(proof) = (context.labelled).and_then(|harm| Proof::of(context, harm)) else {
        return Vec::new();
    };
    let seen = (proof.witness).and_then(|(_, source)| Some((source.write?, source.node)));
    let missed = proof.missed.map(|write| (write.id, proof.stale.node));
    let ends = seen.into_iter().chain(missed);
    Vec::from_iter(ends.flat_map(|(write, node)| route(context, write, node)))
}

/// The lookups that gave the wrong reads their old values.
pub(super) fn stale_lookups(context: &Context<'_>) -> Vec<Lookup> {
    let proofs = (context.harms.iter()).filter_map(|harm| Proof::of(context, harm));
    proofs.map(|proof| proof.stale).collect()
}

/// The messages that carry a write from its writer to a copy, the last one first.
fn route(context: &Context<'_>, write: WriteId, to: NodeId) -> Vec<Seq> {
    let writes = &context.timelines.writes;
    let hop_to = |place: Place| {
        let sent = (writes.hops.iter()).take_while(|hop| hop.sent_us <= context.moment.now_us);
        sent.filter(|hop| (hop.kind, hop.to) == (HopKind::Write, place))
            .find(|hop| hop.write.is_some_and(|index| writes.all[index].id == write))
    };
    let hops = std::iter::successors(hop_to(Place::Node(to)), |hop| hop_to(hop.from));
    hops.take(HOPS_MAX).map(|hop| hop.seq).collect()
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    for harm in context.harms {
        let proof = Proof::of(context, harm);
        proof.and_then(|proof| draw_lag(context, sheet, &proof));
        match (harm.kind, proof) {
            (HarmKind::Loss(write), _) => _ = draw_loss(context, sheet, harm, write),
            (_, Some(proof)) if context.is_labelled(harm) => {
                draw_proof(context, sheet, harm, &proof);
            }
            (_, Some(Proof { read, stale, .. })) => {
                let about = About::Violation(harm.violation);
                draw_lookup(context, sheet, (read, stale), about, "t-bad faint", 0.0);
            }
            (_, None) => {}
        }
    }
}

/// A copy can be behind another one before the write is "done". It is not stale then, so it gets only the outline of a band.
fn draw_lag(context: &Context<'_>, sheet: &mut Sheet<'_>, proof: &Proof<'_>) -> Option<()> {
    let (stale, missed) = (proof.stale, proof.missed?);
    let key = context.timelines.copies.of(stale.node).keys[usize::from(stale.key.0)].as_ref()?;
    if *key.state.at(stale.at_us) == KeyState::default() {
        let shown = key.shown.spans(stale.at_us, sheet.now_us).next()?;
        let (y, h) = (lookup_at(context, stale).y, context.layout.band_h());
        let area = sheet.span(
            missed.request(context.moment).start_us.max(shown.from_us),
            shown.until_us,
            y,
            h,
        );
        sheet.add(
            Layer::Rows,
            About::Nothing,
            "behind-band",
            Form::Rect(area, 3.0),
        );
    }
    Some(())
}

fn draw_proof(context: &Context<'_>, sheet: &mut Sheet<'_>, harm: &Harm, proof: &Proof<'_>) {
    let (about, Proof { read, stale, .. }) = (About::Violation(harm.violation), *proof);
    let (reader_y, at) = (
        context.layout.person_y(harm.victim),
        lookup_at(context, stale),
    );
    let mut bow = 0.0;
    if let Some((other, source)) = proof.witness {
        let end = lookup_at(context, source);
        let apart = if (end.x - at.x).abs() < APART {
            APART.copysign(end.x - at.x)
        } else {
            0.0
        };
        let is_longer = (end.y - reader_y).abs() > (at.y - reader_y).abs();
        let witness_bow;
        (witness_bow, bow) = if is_longer {
            (apart, 0.0)
        } else {
            (0.0, -apart)
        };
        let of_witness = About::Request(other.op);
        draw_lookup(
            context,
            sheet,
            (other, source),
            of_witness,
            "t-ink",
            witness_bow,
        );
        if other.op != read.op {
            let tie = Form::Path(path("M# #H#", &[end.x, reader_y, at.x]));
            sheet.add(Layer::Lines, About::Nothing, "tie", tie);
        }
    }
    draw_lookup(context, sheet, (read, stale), about, "t-bad", bow);
    // Without a leader, a read is wrong only if all copies that it waited for are behind.
    for other in counted_lookups(context, read, stale.key).filter(|other| *other != stale) {
        let of_read = About::Request(read.op);
        draw_lookup(context, sheet, (read, other), of_read, "t-bad", 0.0);
    }
}

/// Says beside the evidence of the labelled violation what the copies had.
pub(super) fn draw_values(context: &Context<'_>, sheet: &mut Sheet<'_>) -> Option<()> {
    let (moment, harm) = (context.moment, context.labelled?);
    if let HarmKind::Loss(write) = harm.kind {
        let (at, has_crashed) = place_of_loss(context, harm)?;
        let words =
            tr!(context: "a copy", "goes on without {value}", value = moment.result_label(write));
        // A crash has its own label.
        return (has_crashed || name_point(context, sheet, (at, false), &words, "t-bad"))
            .then_some(());
    }
    let proof = Proof::of(context, harm)?;
    let value = |served: Lookup| Naming::Short.of_value(moment, served.key, served.value);
    let stale = proof.stale;
    let key = context.timelines.copies.of(stale.node).keys[usize::from(stale.key.0)].as_ref();
    let withheld = key.and_then(|key| key.state.at(stale.at_us).withheld);
    let is_stale = key.is_some_and(|key| key.state.at(stale.at_us).is_stale);
    let lacked = proof.missed.filter(|_| !is_stale && withheld.is_none());
    let old = value(stale);
    let forms = [
        lacked.map(|write| {
            tr!(
                "{new} has not arrived yet",
                new = moment.result_label(write.id)
            )
        }),
        withheld.map(|write| {
            tr!(
                "has {new}, but still shows {old}",
                new = moment.result_label(write)
            )
        }),
        Some(match stale.write {
            Some(_) => tr!(context: "the value on a copy", "still {old}"),
            None => tr!(context: "a copy", "has {value}", value = old),
        }),
    ];
    let _ =
        (forms.iter().flatten()).any(|words| name_lookup(context, sheet, stale, words, "t-bad"));
    let (_, source) = proof.witness?;
    let words = tr!(context: "a copy", "has {value}", value = value(source));
    name_lookup(context, sheet, source, &words, "t-ink").then_some(())
}

fn name_lookup(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    served: Lookup,
    words: &str,
    tone: &str,
) -> bool {
    // Below a question there may be the band of its answer.
    let is_above = context.cast.keys > 1 && served.key == QUESTION;
    name_point(
        context,
        sheet,
        (lookup_at(context, served), is_above),
        words,
        tone,
    )
}

/// Writes beside a point on a copy's row, clear of the bands if there is room. Returns whether there was any.
fn name_point(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    (at, is_above): (Point, bool),
    words: &str,
    tone: &str,
) -> bool {
    let (layout, class) = (context.layout, format!("haloed {tone}"));
    let text = Text::plain(words, &class).sized(layout.type_size);
    let clear = 0.5 * (layout.band_h() + text.height()) + 1.0;
    let away = if is_above { -clear } else { clear };
    let spots = [(7.0, away), (13.0, away), (7.0, -away), (13.0, 0.0)].map(|(gap, dy)| {
        let left = text.area(at.x - gap - text.width(), at.y + dy);
        let right = text.area(at.x + gap, at.y + dy);
        [(left, TextAnchor::End), (right, TextAnchor::Start)]
    });
    sheet.label_at_best(text, spots.as_flattened())
}

/// Where a write was lost, and whether that copy has crashed. Otherwise it has become leader without the write, or dropped it.
fn place_of_loss(context: &Context<'_>, harm: &Harm) -> Option<(Point, bool)> {
    let (moment, layout) = (context.moment, context.layout);
    let violation = &moment.run.violations()[harm.violation];
    let records = [&violation.at]
        .into_iter()
        .chain(violation.evidence.iter().rev());
    let kinds = records.filter_map(|seq| Some(moment.record(*seq)?.kind));
    let culprit = kinds.clone().find_map(|kind| match kind {
        Kind::Crashed { node, .. } => Some((node, true)),
        Kind::Discarded { node, .. }
        | Kind::Restored { node, .. }
        | Kind::Promoted { node, .. }
        | Kind::Conflict { node, .. } => Some((node, false)),
        _ => None,
    });
    let (node, has_crashed) = culprit.or_else(|| {
        kinds.clone().find_map(|kind| match kind {
            Kind::Stored { node, .. } | Kind::Acknowledged { node, .. } => Some((node, false)),
            _ => None,
        })
    })?;
    let at = Point::new(layout.x(harm.at.0), layout.row(Place::Node(node))?);
    Some((at, has_crashed))
}

/// Draws a red line from a lost write to there.
fn draw_loss(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    harm: &Harm,
    write: WriteId,
) -> Option<()> {
    let (layout, about) = (context.layout, About::Violation(harm.violation));
    let (_, end_us) = bar_of(context, write, sheet.now_us)?;
    let from = Point::new(layout.x(end_us), layout.person_y(harm.victim));
    let (to, has_crashed) = place_of_loss(context, harm)?;
    let (layer, tone) = if context.is_labelled(harm) {
        (Layer::Lines, "t-bad")
    } else if bar_is_drawn(context, write, sheet) {
        (Layer::FaintLines, "t-bad faint")
    } else {
        return None;
    };
    sheet.line(layer, about, format!("lookup {tone}"), [from, to]);
    if !has_crashed {
        sheet.add(
            Layer::Dots,
            about,
            format!("pellet {tone}"),
            Form::Circle(to, 5.0),
        );
    }
    Some(())
}
