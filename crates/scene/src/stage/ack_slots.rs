//! The acknowledgements that a write waits for, drawn as a row of W slots under a caption such as "waits for a majority".
//!
//! Each slot names a replica, and is filled once that replica has acknowledged. The slots are drawn at the leader or, in a
//! leaderless system, at the writing client. W is the number of acknowledgements that a write needs. Node 0 is the initial
//! leader. In the texts, a "copy" is a replica.

use replication::primitives::ids::{ClientId, NodeId};
use replication::run::NodeView;
use replication::scenario::Ack;
use replication::trace::Kind;
use run_index::{AckQuorum, AckSlot, Moment, has_default_names};
use text::{tr, trn};

use crate::shapes::geometry::{Point, Rect};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width, wrap_lines};
use crate::stage::context::Context;
use crate::stage::pen::{Pen, Style, classes};

/// The slots of one write, and their caption.
pub(super) struct AckSlots {
    slots: Vec<NamedSlot>,
    /// "waits for a majority".
    pub caption: String,
    /// The caption for a narrow space.
    short_caption: String,
}

struct NamedSlot {
    /// The replica's name, or "any".
    name: String,
    short_name: String,
    is_filled: bool,
}

impl AckSlots {
    /// The slots at a leader. They stay filled by the last write until the next one begins.
    pub fn of_leader(moment: &Moment<'_>, node: &NodeView) -> Option<AckSlots> {
        let acks = AckQuorum::at_leader(moment, node)?;
        // A promoted follower gets slots only with its first write.
        let is_promoted = node.id.0 > 0 && !moment.is_multi_leader();
        if (is_promoted && acks.write.is_none()) || ended_before_failover(moment, node, &acks) {
            return None;
        }
        Some(AckSlots::new(moment, &acks))
    }

    /// The slots at a client of a leaderless system. The last writer keeps them until it reads. Before the first write,
    /// the first client has them.
    pub fn of_writer(context: &Context<'_>, client: ClientId) -> Option<AckSlots> {
        let moment = context.moment;
        let request = context.last_requests[usize::from(client.0)];
        let pending = request.filter(|last| last.write().is_some() && last.outcome.is_none());
        // The write whose slots are shown: this client's pending one, or else the last one that any client has made.
        let write = pending.or(context.quorums.last_write);
        let is_reader = request.is_some_and(|last| last.write().is_none());
        let has_slots = match write {
            Some(write) => write.op.client == client && !is_reader,
            None => client.0 == 0,
        };
        (has_slots && moment.is_leaderless())
            .then(|| AckSlots::new(moment, &AckQuorum::without_leader(moment, write.as_ref())))
    }

    fn new(moment: &Moment<'_>, acks: &AckQuorum) -> AckSlots {
        let named = |slot: AckSlot| {
            let (name, short_name) = if let Some(mut replica) = slot.replica {
                // The default names say "leader" and "follower". So the slot of a promoted follower gets the name of node 0.
                if acks.leader == Some(replica) && has_default_names(moment.run.scenario()) {
                    replica = NodeId(0);
                }
                let name = moment.names.node(replica);
                (name, abbreviated(name))
            } else {
                let any = tr!(context: "a slot that any copy can fill", "any");
                (any, "?".to_owned())
            };
            NamedSlot {
                name: name.to_owned(),
                short_name,
                is_filled: slot.is_filled,
            }
        };
        let (need, has_leader) = (acks.need, acks.leader.is_some());
        let is_majority = has_leader
            && moment.run.settings().ack == Ack::Quorum
            && need == moment.structure.majority();
        let short = || tr!(context: "a number of copies", "waits for {need}");
        // If one acknowledgement is enough, that is the leader's own.
        let (caption, short_caption) = if has_leader && need == 1 {
            (
                tr!("waits for nobody").to_owned(),
                tr!("no wait").to_owned(),
            )
        } else if is_majority {
            (tr!("waits for a majority").to_owned(), short())
        } else {
            let caption = trn!(need, "waits for {need} copy", "waits for {need} copies");
            (caption, short())
        };
        AckSlots {
            slots: acks.slots().into_iter().map(named).collect(),
            caption,
            short_caption,
        }
    }

    /// Puts the writer's name into the caption, for slots that are drawn above two people.
    pub fn name_writer(&mut self, name: &str) {
        self.caption = tr!(context: "a person, and a number of copies", "{name} waits for {need}", need = self.slots.len());
    }

    pub fn use_short_caption(&mut self) {
        self.caption.clone_from(&self.short_caption);
    }

    /// Draws the slots at the lower edge of `within`, centred as near to `x` as they fit, and the caption above them.
    pub fn draw(&self, pen: &mut Pen<'_>, within: Rect, x: f64) {
        let (sizes, count) = (pen.sizes, self.slots.len());
        let font_size = sizes.small_font;
        let left_edge = |w: f64| (x - 0.5 * w).min(within.right() - w).max(within.x);
        // The grid of slots: as few rows as the width allows.
        let columns_max = ((within.w / (1.3 * font_size)) as usize).max(1);
        let rows_max = (within.h / (1.2 * font_size)) as usize;
        let rows = count.div_ceil(columns_max).min(rows_max).max(1);
        let columns = count.div_ceil(rows);
        let row_h = ((within.h - 1.1 * font_size) / rows as f64)
            .max(sizes.line_h)
            .min(1.14 * sizes.slot_diameter.max(sizes.line_h));
        let name_w = |slot: &NamedSlot| width(&slot.name, Face::Title, font_size);
        let widest_name = self.slots.iter().map(name_w).fold(0.0, f64::max);
        let column_w = widest_name.max(2.0 * font_size) + 1.5 * font_size;
        let w = (columns as f64 * column_w).min(within.w);
        let h = (rows as f64 * row_h).min(within.h);
        let grid = Rect::new(left_edge(w), within.bottom() - h, w, h);

        // The caption gets the height above the grid: the long one if it fits, or else the short one, or else none.
        let free_h = within.h - h;
        let line_w = |line: &String| width(line, Face::Plain, font_size) + 1.0;
        let fits = |lines: &Vec<String>| {
            lines.len() <= 2
                && (1.2 * lines.len() as f64 - 0.2) * font_size <= free_h
                && lines.iter().all(|line| line_w(line) <= within.w)
        };
        let captions = [&self.caption, &self.short_caption].into_iter();
        let mut wrapped =
            captions.map(|text| wrap_lines(text, Face::Plain, font_size, within.w - 1.0));
        let lines = wrapped.find(fits).unwrap_or_default();
        let caption_h = free_h.min(sizes.line_h + 1.1 * font_size * (lines.len() as f64 - 1.0));
        for (row, line) in lines.iter().enumerate() {
            let w = line_w(line);
            let block = Rect::new(left_edge(w), grid.y - caption_h, w, caption_h);
            let rect = block.cell(1, lines.len(), row);
            pen.note("t-muted wait", rect, TextAnchor::Middle, line);
        }
        // The slots are drawn last, or the outline around the caption's letters would cover them.
        for (index, slot) in self.slots.iter().enumerate() {
            let rect = grid.cell(columns, rows, index).grown(-0.1 * font_size);
            slot.draw(pen, rect, widest_name);
        }
    }
}

impl NamedSlot {
    /// Draws the name and, if there is space for both, a check mark. All slots decide by `widest_name`, so that they look alike.
    fn draw(&self, pen: &mut Pen<'_>, rect: Rect, widest_name: f64) {
        let font_size = pen.sizes.small_font;
        let is_abbreviated = widest_name + 0.1 * font_size > rect.w;
        let filled = [(self.is_filled, "filled")];
        pen.rect(&classes("slot", &filled), rect, 0.5 * rect.h.min(rect.w));
        let (name, name_w) = [&self.name, &self.short_name]
            .into_iter()
            .skip(usize::from(is_abbreviated))
            .map(|name| (name.as_str(), width(name, Face::Title, font_size) + 0.1))
            .find(|(_, w)| *w <= rect.w && 0.9 * font_size <= rect.h)
            .unwrap_or_default();
        let has_check =
            self.is_filled && (name.is_empty() || widest_name + 1.25 * font_size <= rect.w);
        let check_w = if has_check {
            font_size.min(rect.w)
        } else {
            0.0
        };
        let left = rect.centre().x - 0.5 * (check_w + name_w);
        if has_check {
            let centre = Point::new(left + 0.45 * check_w, rect.centre().y);
            pen.path("check", glyphs::check(centre, 0.7 * check_w));
        }
        let style = Style(Face::Title, font_size, &classes("slot-name", &filled));
        let name_rect = Rect::new(left + check_w, rect.y, name_w, rect.h);
        pen.text(style, name_rect, TextAnchor::Middle, name);
    }
}

/// Whether a leader's last write had ended before another leader took over. Its check marks would suggest that the replicas
/// still follow the old leader.
fn ended_before_failover(moment: &Moment<'_>, leader: &NodeView, acks: &AckQuorum) -> bool {
    let end = acks.write.and_then(|write| moment.request_of(write)?.end);
    let promotion = moment.last_state_change(|kind| matches!(kind, Kind::Promoted { .. }));
    end.zip(promotion).is_some_and(|(end, promotion)| {
        moment.structure.has_one_log()
            && !matches!(promotion.kind, Kind::Promoted { node, .. } if node == leader.id)
            && end.seq < promotion.seq
    })
}

/// The number of "F11" or "Oslo 2", or else the first letters of a name.
fn abbreviated(name: &str) -> String {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    match &name[stem.len()..] {
        "" => name.chars().take(3).collect(),
        number => number.to_owned(),
    }
}
