//! What a write waits for before it is "done": a slot for each acknowledgement, which fills when that arrives.

use replication::primitives::ids::{ClientId, PartitionId};
use replication::run::NodeView;
use replication::scenario::Ack;
use text::tr;

use super::Context;
use super::pen::{Pen, Style};
use crate::picture::geometry::{Point, Rect};
use crate::picture::glyphs;
use crate::picture::label::{Face, TextAnchor, width};
use crate::query::moment::Moment;

/// The slots of a write.
pub(super) struct Wait {
    /// How many are filled.
    have: u8,
    /// How many there are.
    need: u8,
    /// What they are called, if there are any.
    whom: Whom,
}

/// How to say whom a write waits for.
#[derive(Clone, Copy)]
enum Whom {
    Number,
    All,
    Majority,
}

impl Wait {
    /// The followers that a leader waits for. The slots stay filled by the last write until the next one comes.
    pub fn of_leader(now: &Moment<'_>, node: &NodeView) -> Option<Wait> {
        if now.has_many_leaders() {
            // With one order for all, the leaders wait for the one that sets it.
            return (!now.has_logs()).then(|| Wait::new(0, 0, Whom::Number));
        }
        // The head of a chain waits for nobody, and does not say "done".
        let log = now
            .log_of(node, PartitionId(0))
            .filter(|_| !now.run.scenario().is_chain())?;
        let followers = now.structure.nodes - 1;
        let (need, whom) = match now.run.settings().ack {
            Ack::Async => (0, Whom::Number),
            Ack::SemiSync { .. } if log.fallen_back => (0, Whom::Number),
            Ack::SemiSync { k, .. } => (k, Whom::Number),
            Ack::Sync => (followers, Whom::All),
            Ack::Quorum => (now.structure.nodes / 2, Whom::Majority),
            Ack::Standbys { count, .. } => (count, Whom::Number),
            Ack::InSync { .. } if now.options().ack_leader_alone => (0, Whom::Number),
            Ack::InSync { min, .. } => {
                let members = now.in_sync_members().count_ones() as u8;
                (members.max(min).saturating_sub(1), Whom::Number)
            }
        };
        let waiting = node.waiting.iter().rfind(|waiting| waiting.write.is_some());
        let last = now.index.last_acked(now.happened);
        let have = match waiting {
            // The leader counts itself, once the write is on its own disk.
            Some(waiting) => {
                let is_on_disk = node.logs.iter().all(|log| log.persisted == log.length);
                waiting.have.saturating_sub(is_on_disk.into())
            }
            None if last.is_some_and(|acked| acked.by == node.id) => need,
            None => 0,
        };
        Some(Wait::new(have, need, whom))
    }

    /// Without a leader: the copies that a client's write waits for. The last writer keeps its slots, in a puzzle
    /// only until it reads.
    /// Before the first write, the first client has them.
    pub fn of_writer(context: &Context<'_>, client: ClientId) -> Option<Wait> {
        let usual = context.now.run.settings().w;
        let own = context.last[usize::from(client.0)];
        let under_way = own.filter(|it| it.write().is_some() && it.ended.is_none());
        match under_way.or(context.quorums.last_write) {
            _ if !context.now.is_leaderless() => None,
            Some(_) if context.is_board && own.is_some_and(|it| it.write().is_none()) => None,
            Some(write) => (write.op.client == client)
                .then(|| Wait::new(write.have(), write.need.unwrap_or(usual), Whom::Number)),
            None => (client.0 == 0).then(|| Wait::new(0, usual, Whom::Number)),
        }
    }

    fn new(have: u8, need: u8, whom: Whom) -> Wait {
        Wait { have, need, whom }
    }

    /// "waits for a majority".
    pub fn words(&self) -> String {
        match (self.need, self.whom) {
            (0, _) => tr!("waits for nobody").to_owned(),
            (need, Whom::Number) => tr!(context: "a number of copies", "waits for {need}"),
            (need, Whom::All) => tr!("waits for all {need}"),
            (_, Whom::Majority) => tr!("waits for a majority").to_owned(),
        }
    }

    /// How many lines of notes it takes.
    pub fn lines(&self) -> f64 {
        if self.need == 0 { 1.0 } else { 2.0 }
    }

    /// Draws the slots at the lower edge of `within`, as near to `x` as they fit, and the words above them.
    pub fn draw(&self, pen: &mut Pen<'_>, within: Rect, x: f64) {
        let m = pen.m;
        let need = f64::from(self.need);
        let near = |w: f64| (x - 0.5 * w).min(within.right() - w).max(within.x);
        let step = (1.14 * m.slot).min(within.w / need.max(1.0));
        let step = step.min((within.h - 1.1 * m.small).max(m.line).min(within.h));
        for slot in 0..self.need {
            let x = near(need * step) + (f64::from(slot) + 0.5) * step;
            let (at, r) = (Point::new(x, within.bottom() - 0.5 * step), 0.43 * step);
            if slot < self.have {
                pen.circle("slot filled", at, r);
                pen.path("check", glyphs::check(at, r));
            } else {
                pen.circle("slot", at, r);
            }
        }
        let above = within.h - if self.need == 0 { 0.0 } else { step };
        let h = above.min(m.line);
        let words = self.words();
        let short = match (self.need, self.whom) {
            (0, _) => tr!("no wait").to_owned(),
            // A bare number would only repeat what the slots show.
            (_, Whom::Number) => String::new(),
            (need, Whom::All) => tr!(context: "a number of copies", "all {need}"),
            (_, Whom::Majority) => tr!("majority").to_owned(),
        };
        for (face, words) in [
            (Face::Title, &words),
            (Face::Plain, &words),
            (Face::Plain, &short),
        ] {
            let w = width(words, face, m.small) + 1.0;
            if w <= within.w && h >= m.small && !words.is_empty() {
                let line = Rect::new(near(w), within.y + above - h, w, h);
                pen.text(
                    Style(face, m.small, "t-muted wait"),
                    line,
                    TextAnchor::Middle,
                    words,
                );
                break;
            }
        }
    }
}
