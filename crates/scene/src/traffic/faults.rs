//! What happens to copies and links: crashes, cuts and new leaders.
//!
//! A fault that lasts keeps its label at the left edge after its beginning has scrolled away.

use narration::Wording;
use replication::primitives::ids::{NodeId, PartitionId, Place};
use replication::trace::Kind;
use run_index::timelines::{Cuts, Event, Status};
use text::tr;

use super::layout::LINE;
use super::sheet::{Layer, Sheet, Text};
use super::{About, Context, waits};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// The room between the sign of an event and its label.
const SIGN_W: f64 = 8.0;

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let copies = context.layout.copies;
    sheet.stand(
        About::Nothing,
        Shape::new("copies-ground", Form::Rect(copies, 0.0)),
    );
    for node in context.moment.structure.replicas() {
        draw_outages(context, sheet, node);
    }
    for span in context.timelines.cuts.spans(sheet.oldest_us, sheet.now_us) {
        if !span.value.is_empty() {
            draw_cuts(context, sheet, span.value, (span.from_us, span.until_us));
        }
    }
    for node in context.moment.structure.replicas() {
        draw_events(context, sheet, node);
    }
}

fn notice(words: &str, is_harm: bool) -> Text<'_> {
    Text {
        ground: Some(if is_harm {
            "notice-ground t-bad"
        } else {
            "notice-ground t-ink"
        }),
        ..Text::plain(words, "on-tone")
    }
}

/// Labels a lasting fault, if its row is high enough.
fn label(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    span: Rect,
    has_ended: bool,
    words: &[String],
    is_harm: bool,
) {
    if context.layout.copy_h >= LINE {
        let texts = Vec::from_iter(words.iter().map(|words| notice(words, is_harm)));
        sheet.sticky_label(span, has_ended, &texts, &texts);
    }
}

fn draw_outages(context: &Context<'_>, sheet: &mut Sheet<'_>, node: NodeId) {
    let (moment, y) = (context.moment, context.layout.copy_y(node));
    for span in context
        .timelines
        .copies
        .of(node)
        .status
        .spans(sheet.oldest_us, sheet.now_us)
    {
        let mut words = match span.value {
            Status::Up => continue,
            Status::Paused => vec![tr!(context: "state of a replica", "paused").to_owned()],
            Status::Down { disk_lost } => {
                let wiped = disk_lost.then(|| tr!("crashed, and lost its disk"));
                wiped
                    .into_iter()
                    .chain([tr!("crashed")])
                    .map(str::to_owned)
                    .collect()
            }
        };
        let loss = moment.lost_writes().find(|(record, write)| {
            record.at.0 == span.from_us
                && context.cast.has_write(moment, *write)
                && matches!(record.kind, Kind::Crashed { node: of, .. } if of == node)
        });
        let loss = loss.filter(|_| moment.display.verdicts);
        // That is what a system without a leader gains: it needs no failover.
        if moment.is_leaderless()
            && matches!(span.value, Status::Down { .. })
            && waits::have_writes_gone_on(context, span.from_us)
        {
            words.splice(
                ..words.len() - 1,
                [tr!("crashed, but writes go on").to_owned()],
            );
        }
        if let Some(value) = loss.map(|(_, write)| moment.result_label(write)) {
            words.splice(
                ..words.len() - 1,
                [
                    tr!("crashed, with the only copy of {value}"),
                    tr!("crashed, {value} lost"),
                ],
            );
        }
        if matches!(span.value, Status::Down { .. }) {
            let at = Point::new(context.layout.x(span.from_us), y);
            sheet.add(
                Layer::Dots,
                About::Nothing,
                "crash-sign",
                Form::Path(glyphs::cross(at, 6.0)),
            );
        }
        let area = sheet.span(span.from_us, span.until_us, y, 0.0);
        let after_sign = Rect::new(area.x + SIGN_W, y, area.w - SIGN_W, 0.0);
        label(
            context,
            sheet,
            after_sign,
            span.until_us.is_some(),
            &words,
            loss.is_some(),
        );
    }
}

/// Shades the rows that are split off, and draws a frontier between two rows on different sides. While that lasts, both go
/// on between the icons.
fn draw_cuts(
    context: &Context<'_>,
    sheet: &mut Sheet<'_>,
    cuts: &Cuts,
    (from_us, until_us): (u64, Option<u64>),
) {
    let layout = context.layout;
    let present = |area: Rect| {
        Rect::new(
            layout.past.right(),
            area.y,
            layout.size.0 - layout.past.right(),
            area.h,
        )
    };
    let rows = Vec::from_iter(layout.rows());
    let is_same_side = |one: &(Place, Rect), next: &(Place, Rect)| {
        cuts.minority_of(one.0) == cuts.minority_of(next.0)
    };
    let mut is_labelled = false;
    for (index, side) in rows.chunk_by(is_same_side).enumerate() {
        let area = side[0].1.joined(side[side.len() - 1].1);
        let span = sheet.span(from_us, until_us, area.centre().y, area.h);
        if cuts.minority_of(side[0].0).is_some() {
            sheet.add(
                Layer::Rows,
                About::Nothing,
                "split-off",
                Form::Rect(span, 0.0),
            );
            sheet.stand_all(
                until_us
                    .is_none()
                    .then(|| Shape::new("split-off", Form::Rect(present(area), 0.0))),
            );
        }
        if index == 0 {
            continue;
        }
        let frontier = |area: Rect| Form::Path(path("M# #h#", &[area.x, area.y, area.w]));
        sheet.add(Layer::Rows, About::Nothing, "split-line", frontier(span));
        sheet.stand_all(
            until_us
                .is_none()
                .then(|| Shape::new("split-line", frontier(present(area)))),
        );
        if !std::mem::replace(&mut is_labelled, true) {
            let words = [
                tr!("the network is split here"),
                tr!(context: "the network", "split"),
            ];
            label(
                context,
                sheet,
                Rect { h: 0.0, ..span },
                until_us.is_some(),
                &words.map(str::to_owned),
                false,
            );
        }
    }
    // A cut that splits nothing off is named on the row of its lower copy.
    for (place, row) in &rows {
        let Place::Node(node) = *place else { continue };
        let is_cut = |other: &Place| {
            cuts.separates(*place, *other) && cuts.minority_of(*place) == cuts.minority_of(*other)
        };
        let earlier = (0..node.0).map(|id| Place::Node(NodeId(id)));
        let people = context.cast.people().map(Place::Client);
        if let Some(other) = earlier.chain(people).find(is_cut) {
            let words = [tr!(
                "cut from {name}",
                name = context.moment.place_name(other)
            )];
            let span = sheet.span(from_us, until_us, row.bottom() - 0.5 * LINE, 0.0);
            label(context, sheet, span, until_us.is_some(), &words, false);
        }
    }
}

fn draw_events(context: &Context<'_>, sheet: &mut Sheet<'_>, node: NodeId) {
    let layout = context.layout;
    let events = &context.timelines.copies.of(node).events;
    // If the first partition's leader takes over all of them, that is one event.
    let takes_all = context.moment.options().shares_leader
        && (events.iter()).any(|(_, event)| matches!(event, Event::Promoted(PartitionId(0))));
    for (at_us, event) in events {
        if !(sheet.oldest_us..=sheet.now_us).contains(at_us) {
            continue;
        }
        let at = Point::new(layout.x(*at_us), layout.copy_y(node));
        let words = match event {
            Event::Promoted(PartitionId(1..)) if takes_all || context.cast.keys == 1 => continue,
            Event::Promoted(partition) => {
                let crown = glyphs::crown(Rect::around(at.moved(0.0, -4.0), 20.0, 13.0));
                sheet.add(Layer::Dots, About::Nothing, "crown", Form::Path(crown));
                match (context.moment.structure.partitions, partition.0) {
                    _ if takes_all => tr!("now leads"),
                    (2, 0) if !layout.is_narrow => tr!("now leads the questions"),
                    (2, _) if !layout.is_narrow => tr!("now leads the answers"),
                    _ => tr!("now leads"),
                }
            }
            Event::Restarted => tr!("restarts"),
            Event::FellBack => tr!("stops waiting"),
        };
        let text = notice(words, false);
        let gap = if matches!(event, Event::Promoted(_)) {
            1.6 * SIGN_W
        } else {
            0.0
        };
        // Two elections soon after each other put the second label after the first.
        let area = text.area(at.x + gap, at.y);
        let mut areas = [0.0, area.w + 1.0].into_iter().map(|dx| Rect {
            x: area.x + dx,
            ..area
        });
        let _ = layout.copy_h >= LINE
            && areas.any(|area| sheet.label(About::Nothing, text, area, TextAnchor::Start));
    }
}
