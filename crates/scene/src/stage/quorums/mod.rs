//! The quorums of a leaderless system. Under each copy are two marks: it has stored the write, and it has answered the
//! read. A copy with both is lit.

pub(super) mod bars;
pub(super) mod inequality;

use replication::primitives::ids::{KeyId, NodeId, Place};
use replication::scenario::Does;
use replication::trace::{Action, Kind};
use run_index::{Moment, Participants, Request, RequestProgress};
use text::tr;

use super::Context;
use super::pen::{Pen, Style, classes};
use super::replicas::changed::Changes;
use crate::appearance::Appearance;
use crate::shapes::geometry::Rect;
use crate::shapes::label::{Face, TextAnchor, width};

/// How many operations of each client are searched for the last write and the last read.
const OPS_BACK_MAX: usize = 200;

/// The write and the read whose quorums are drawn.
#[derive(Default)]
pub(super) struct Quorums {
    pub write: Option<RequestProgress>,
    pub read: Option<RequestProgress>,
    /// The last write, even if its quorum is no longer drawn.
    pub last_write: Option<RequestProgress>,
    /// An earlier write to the same key, which takes the place of the read: one that is lost, or another person's if nobody
    /// has read since.
    pub rival: Option<RequestProgress>,
}

impl Quorums {
    /// The classes of what stands for W, and of the words on it.
    pub fn write_class(&self, moment: &Moment<'_>) -> (String, String) {
        write_class(moment, self.write.or(self.last_write))
    }

    /// The last read and the last write to a key that it asks for, until the next write sets off.
    ///
    /// If a read is in focus, that read and the last write that was done before it. If it
    /// goes back behind another read, that write need not be done. It is a write to the key whose value was too old.
    pub fn of(moment: &Moment<'_>, focus: &Participants) -> Quorums {
        if !moment.is_leaderless() {
            return Quorums::default();
        }
        let mut evidence = focus.evidence.iter().filter_map(|seq| moment.record(*seq));
        let went_back =
            evidence.any(|it| matches!(it.kind, Kind::Saw { op, .. } if Some(op) != focus.op));
        let stale_key = focus
            .evidence
            .iter()
            .find_map(|seq| match moment.record(*seq)?.kind {
                Kind::Served { op, key, .. } if Some(op) == focus.op => Some(key),
                _ => None,
            });
        let wrong = focus.op.and_then(|op| moment.index.requests.get(op));
        let wrong = wrong.filter(|facts| facts.invoked.index() < moment.happened);
        let newest = |is_wanted: &dyn Fn(&Request) -> bool| {
            let each = moment.clients().iter().filter_map(|client| {
                moment
                    .index
                    .requests
                    .newest_first(client.id, moment.happened)
                    .take(OPS_BACK_MAX)
                    .find(|facts| is_wanted(facts) && !moment.is_set_up(facts.invoked))
            });
            each.max_by_key(|facts| facts.invoked)
        };
        let ends_before =
            |one: &Request, other: &Request| one.end.is_some_and(|end| end.seq < other.invoked);
        let read = wrong.or_else(|| {
            let write = newest(&|facts| key_written(facts).is_some());
            newest(&|facts| key_written(facts).is_none())
                .filter(|read| write.is_none_or(|write| !ends_before(read, write)))
        });
        let is_asked = |key: KeyId| match read.map(|read| read.action) {
            Some(Action::Read { keys }) => {
                stale_key.map_or(keys.contains(key), |stale| stale == key)
            }
            _ => true,
        };
        let write = newest(&|write| {
            let is_before = |read: &Request| {
                ends_before(write, read) || went_back && write.invoked < read.invoked
            };
            key_written(write).is_some_and(is_asked) && wrong.is_none_or(is_before)
        });
        let read = read.and_then(|read| {
            RequestProgress::of(moment, read.invoked, write.and_then(key_written))
        });
        let write = write.and_then(|write| RequestProgress::of(moment, write.invoked, None));
        let rival = write.and_then(|write| {
            let on_screen = || newest_of_others(moment, &write).filter(|_| read.is_none());
            let lost = focus
                .lost
                .and_then(|lost| moment.index.requests.get(moment.index.writes.get(lost)?.op));
            let rival = lost
                .filter(|it| it.invoked != write.invoked)
                .or_else(on_screen)?;
            let is_same_key =
                key_written(rival) == key_written(moment.index.requests.get(write.op)?);
            RequestProgress::of(moment, rival.invoked, None).filter(|_| is_same_key)
        });
        Quorums {
            write,
            read: read.filter(|_| rival.is_none()),
            last_write: write,
            rival,
        }
    }

    /// Leaves out a quorum whose copies have changed since.
    pub fn drop_outdated(&mut self, changes: &Changes) {
        self.write.take_if(|it| changes.is_gone(it));
        self.read.take_if(|it| changes.is_gone(it));
    }
}

/// The classes of what stands for the W of a write, and of the words on it. It has the colour of that write.
pub(super) fn write_class(moment: &Moment<'_>, write: Option<RequestProgress>) -> (String, String) {
    match write.and_then(|write| write.write()) {
        None => ("by-w".to_owned(), "on-quorum".to_owned()),
        write => (
            format!("by-w {}", moment.hue_class(write)),
            format!("on-hue {}", moment.hue_class(write)),
        ),
    }
}

/// The newest operation of anybody but the writer. Among random requests there is none, because the picture would
/// change its subject with each of them.
fn newest_of_others<'a>(moment: &'a Moment<'_>, write: &RequestProgress) -> Option<&'a Request> {
    let mut people = moment.run.scenario().clients.iter();
    if people.any(|person| matches!(person.does, Does::Random { .. })) {
        return None;
    }
    let others = moment
        .clients()
        .iter()
        .filter(|it| it.id != write.op.client);
    let last = others.filter_map(|client| {
        moment
            .index
            .requests
            .newest_first(client.id, moment.happened)
            .next()
    });
    last.max_by_key(|facts| facts.invoked)
}

fn key_written(facts: &Request) -> Option<KeyId> {
    match facts.action {
        Action::Write { key, .. } => Some(key),
        Action::Read { .. } => None,
    }
}

/// Draws the marks of a copy, and its light. Returns what screen readers say of them.
pub(super) fn draw_marks(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    node: NodeId,
) -> Vec<&'static str> {
    let (
        Context {
            moment,
            quorums,
            layout,
            ..
        },
        m,
    ) = (context, pen.sizes);
    let (stand, place) = (&layout.nodes[usize::from(node.0)], Place::Node(node));
    if stand.marks.h == 0.0 {
        return Vec::new();
    }
    let has_answered = quorums.read.is_some_and(|read| read.heard.contains(place));
    // With a read's mark, the other one says how the copy was when it answered.
    let until = quorums.read.filter(|_| has_answered).and_then(|read| {
let mut records = read.records(moment).iter();
records.rfind(|record| matches!(record.kind, Kind::Served { node: by, op, .. } if (by, op) == (node, read.op)))
});
    let until = until.map_or(moment.happened, |served| served.seq.index());
    let had_stored = |until| {
        quorums
            .write
            .and_then(|write| write.write())
            .is_some_and(|write| {
                let mut hints = moment.nodes()[usize::from(node.0)].hints.iter();
                moment.index.writes.was_stored(write, node, until)
                    || hints.any(|hint| hint.write == write)
            })
    };
    // A copy that counted for the write stays in its quorum, even if it has lost the write since.
    let had_counted = quorums.write.is_some_and(|write| {
        write.heard.contains(place)
            && write
                .records(moment)
                .last()
                .is_some_and(|last| last.seq.index() < until)
    });
    let has_stored = had_counted || had_stored(until);
    if has_stored && has_answered {
        let air = (0.5 * (stand.notes.w - stand.body.w)).min(0.8 * m.gap);
        pen.rect(
            "overlap",
            stand.body.joined(stand.marks).inset(-air, -0.5 * m.gap),
            m.gap,
        );
    }

    let (columns, rows) = if stand.marks.h > m.line {
        (1, 2)
    } else {
        (2, 1)
    };
    let cell = |number| {
        stand
            .marks
            .cell(columns, rows, number)
            .grown(-0.08 * m.small)
    };
    let words = [
        tr!(context: "mark under a copy", "stored"),
        tr!(context: "mark under a copy", "answered"),
    ];
    let fits = words
        .iter()
        .all(|word| width(word, Face::Title, m.small) <= cell(0).w);
    let [stored, answered] = if fits { words } else { ["W", "R"] };
    let (by_w, ink) = context.quorums.write_class(moment);
    // An empty slot says that a copy has not taken part in an operation. So it needs both.
    let is_copy = |it: RequestProgress| match it.action {
        Action::Write { key, .. } => moment.replicas_of(key).contains(&node),
        Action::Read { keys } => keys
            .iter()
            .any(|key| moment.replicas_of(key).contains(&node)),
    };
    let rival = quorums.rival.filter(|_| quorums.write.is_some());
    let has_rival = (rival.and_then(|it| it.write()))
        .is_some_and(|it| moment.index.writes.was_stored(it, node, moment.happened));
    let (by_rival, rival_ink) = write_class(moment, rival);
    let slots = [
        (
            rival,
            0,
            [&*by_rival, &rival_ink],
            has_rival.then_some(stored),
        ),
        (
            quorums.write,
            usize::from(rival.is_some()),
            [&by_w, &ink],
            has_stored.then_some(stored),
        ),
        (
            quorums.read,
            1,
            ["by-r", "on-quorum"],
            has_answered.then_some(answered),
        ),
    ];
    for (operation, number, classes, word) in slots {
        if word.is_some() || operation.is_some_and(is_copy) {
            draw_mark(pen, cell(number), classes, word);
        }
    }
    if !has_stored && had_stored(moment.happened) {
        pen.note(
            "t-muted",
            cell(0),
            TextAnchor::Middle,
            tr!(context: "mark under a copy that got the write after its answer", "late"),
        );
    }
    let [of_write, of_read] = mark_words();
    let said = [
        has_stored.then_some(of_write),
        has_answered.then_some(of_read),
    ];
    said.into_iter().flatten().collect()
}

/// What a screen reader says of a copy with the mark of a write, and with that of a read.
pub(super) fn mark_words() -> [&'static str; 2] {
    [
        tr!("it has stored the write"),
        tr!("it has answered the read"),
    ]
}

fn draw_mark(pen: &mut Pen<'_>, at: Rect, [side, ink]: [&str; 2], word: Option<&str>) {
    pen.rect(
        &classes("quorum-mark", &[(word.is_some(), side)]),
        at,
        0.3 * at.h,
    );
    pen.text(
        Style(Face::Title, pen.sizes.small, ink),
        at,
        TextAnchor::Middle,
        word.unwrap_or_default(),
    );
}
