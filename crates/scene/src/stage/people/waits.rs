//! What a write waits for before it is "done": W slots. Each names its copy, and fills when that has acknowledged.

use replication::primitives::ids::{ClientId, NodeId};
use replication::run::NodeView;
use replication::scenario::Ack;
use replication::trace::Kind;
use run_index::{AckSlot, Acks, Moment, has_default_names};
use text::{tr, trn};

use crate::shapes::geometry::{Point, Rect};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, lines, width};
use crate::stage::Context;
use crate::stage::pen::{Pen, Style, classes};

/// The slots of a write.
pub(in crate::stage) struct Wait {
    slots: Vec<NamedSlot>,
    /// "waits for a majority".
    pub words: String,
    /// The same for a narrow place.
    short: String,
}

struct NamedSlot {
    /// Whom it stands for, the longest form first.
    names: [String; 2],
    is_filled: bool,
}

/// Whether a leader's last write had ended before another leader took over. Its ticks would seem to say that the others still
/// follow this one.
fn is_from_before_failover(moment: &Moment<'_>, node: &NodeView, acks: &Acks) -> bool {
    let ended = acks.write.and_then(|write| moment.request_of(write)?.end);
    let promoted = moment.last_state_change(|kind| matches!(kind, Kind::Promoted { .. }));
    let replaced = promoted.filter(|record| {
        moment.structure.has_one_log()
            && !matches!(record.kind, Kind::Promoted { node: leader, .. } if leader == node.id)
    });
    ended
        .zip(replaced)
        .is_some_and(|(end, promoted)| end.seq < promoted.seq)
}

impl Wait {
    /// The copies that a leader waits for. The slots stay filled by the last write until the next one sets off.
    pub fn of_leader(moment: &Moment<'_>, node: &NodeView) -> Option<Wait> {
        // A new leader gets them with its first write.
        let is_new = node.id.0 > 0 && !moment.is_multi_leader();
        let acks = Acks::at_leader(moment, node).filter(|acks| !is_new || acks.write.is_some())?;
        (!is_from_before_failover(moment, node, &acks)).then(|| Wait::new(moment, &acks))
    }

    /// Without a leader: the copies that a client's write waits for. The last writer keeps its slots until it
    /// reads. Before the first write, the first client has them.
    pub fn of_writer(context: &Context<'_>, client: ClientId) -> Option<Wait> {
        let moment = context.moment;
        let own = context.last[usize::from(client.0)];
        let under_way = own.filter(|last| last.write().is_some() && last.outcome.is_none());
        let write = under_way.or(context.quorums.last_write);
        let has_slots = match write {
            Some(_) if own.is_some_and(|last| last.write().is_none()) => false,
            Some(write) => write.op.client == client,
            None => client.0 == 0,
        };
        (has_slots && moment.is_leaderless())
            .then(|| Wait::new(moment, &Acks::without_leader(moment, write.as_ref())))
    }

    fn widest_name(&self, size: f64) -> f64 {
        let widths = self
            .slots
            .iter()
            .map(|slot| width(&slot.names[0], Face::Title, size));
        widths.fold(0.0, f64::max)
    }

    fn draw_grid(&self, pen: &mut Pen<'_>, all: Rect, (columns, rows): (usize, usize)) {
        let size = pen.sizes.small;
        for (place, slot) in self.slots.iter().enumerate() {
            let at = all.cell(columns, rows, place).grown(-0.1 * size);
            slot.draw(pen, at, self.widest_name(size));
        }
    }

    /// Says whose write it is. Slots that stand above two people need that.
    pub fn name_writer(&mut self, name: &str) {
        self.words = tr!(context: "a person, and a number of copies", "{name} waits for {need}", need = self.slots.len());
    }

    /// Keeps only the short form of its words.
    pub fn shorten(&mut self) {
        self.words.clone_from(&self.short);
    }

    fn new(moment: &Moment<'_>, acks: &Acks) -> Wait {
        let named = |AckSlot { copy, is_filled }| {
            // A promoted follower is no longer called a follower.
            let copy = copy.map(|it| {
                if acks.leader == Some(it) && has_default_names(moment.run.scenario()) {
                    NodeId(0)
                } else {
                    it
                }
            });
            let names = match copy.map(|copy| moment.names.node(copy)) {
                Some(name) => [name.to_owned(), abbreviated(name)],
                None => [
                    tr!(context: "a slot that any copy can fill", "any").to_owned(),
                    "?".to_owned(),
                ],
            };
            NamedSlot { names, is_filled }
        };
        let need = acks.need;
        let words = match acks.leader {
            Some(_) if need == 1 => tr!("waits for nobody").to_owned(),
            Some(_)
                if moment.run.settings().ack == Ack::Quorum
                    && need == moment.structure.majority() =>
            {
                tr!("waits for a majority").to_owned()
            }
            _ => trn!(need, "waits for {need} copy", "waits for {need} copies"),
        };
        Wait {
            slots: acks.slots().into_iter().map(named).collect(),
            short: match acks.leader {
                Some(_) if need == 1 => tr!("no wait").to_owned(),
                _ => tr!(context: "a number of copies", "waits for {need}"),
            },
            words,
        }
    }

    /// Draws the slots at the lower edge of `within`, as near to `x` as they fit, and the words above them.
    pub fn draw(&self, pen: &mut Pen<'_>, within: Rect, x: f64) {
        let m = pen.sizes;
        let near = |w: f64| (x - 0.5 * w).min(within.right() - w).max(within.x);
        let per_row = ((within.w / (1.3 * m.small)) as usize).max(1);
        let rows = self
            .slots
            .len()
            .div_ceil(per_row)
            .min((within.h / (1.2 * m.small)) as usize)
            .max(1);
        let columns = self.slots.len().div_ceil(rows);
        let row_h = ((within.h - 1.1 * m.small) / rows as f64)
            .max(m.line)
            .min(1.14 * m.slot.max(m.line));
        let h = (rows as f64 * row_h).min(within.h);
        let step = self.widest_name(m.small).max(2.0 * m.small) + 1.5 * m.small;
        let w = (columns as f64 * step).min(within.w);
        let all = Rect::new(near(w), within.bottom() - h, w, h);

        let free_h = within.h - h;
        let mut wordings = [&self.words, &self.short]
            .into_iter()
            .map(|words| lines(words, Face::Plain, m.small, within.w - 1.0));
        let line_w = |line: &String| width(line, Face::Plain, m.small) + 1.0;
        let fits = |lines: &Vec<String>| {
            lines.len() <= 2
                && (1.2 * lines.len() as f64 - 0.2) * m.small <= free_h
                && lines.iter().all(|line| line_w(line) <= within.w)
        };
        let lines = wordings.find(fits).unwrap_or_default();
        let h = free_h.min(m.line + 1.1 * m.small * (lines.len() as f64 - 1.0));
        for (row, line) in lines.iter().enumerate() {
            let w = line_w(line);
            pen.note(
                "t-muted wait",
                Rect::new(near(w), all.y - h, w, h).cell(1, lines.len(), row),
                TextAnchor::Middle,
                line,
            );
        }
        // The slots come last, because the words have an outline.
        self.draw_grid(pen, all, (columns, rows));
    }
}

impl NamedSlot {
    /// If there is no room for both, the name counts more than the check mark. All slots go by the `widest` name, so that
    /// they look alike.
    fn draw(&self, pen: &mut Pen<'_>, at: Rect, widest: f64) {
        let size = pen.sizes.small;
        let is_abbreviated = widest + 0.1 * size > at.w;
        let filled = [(self.is_filled, "filled")];
        pen.rect(&classes("slot", &filled), at, 0.5 * at.h.min(at.w));
        let mut names = self
            .names
            .iter()
            .skip(usize::from(is_abbreviated))
            .map(|name| (name.as_str(), width(name, Face::Title, size) + 0.1));
        let fits = |(_, w): &(&str, f64)| *w <= at.w && 0.9 * size <= at.h;
        let (name, name_w) = names.find(fits).unwrap_or_default();
        let has_check = self.is_filled && (name.is_empty() || widest + 1.25 * size <= at.w);
        let check_w = if has_check { size.min(at.w) } else { 0.0 };
        let left = at.centre().x - 0.5 * (check_w + name_w);
        if has_check {
            let middle = Point::new(left + 0.45 * check_w, at.centre().y);
            pen.path("check", glyphs::check(middle, 0.7 * check_w));
        }
        let style = Style(Face::Title, size, &classes("slot-name", &filled));
        pen.text(
            style,
            Rect::new(left + check_w, at.y, name_w, at.h),
            TextAnchor::Middle,
            name,
        );
    }
}

/// The number of "F11" or "Oslo 2", or else the first letters of a name.
fn abbreviated(name: &str) -> String {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    match &name[stem.len()..] {
        "" => name.chars().take(3).collect(),
        number => number.to_owned(),
    }
}
