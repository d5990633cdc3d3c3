//! The two ends of each row at the cursor: its name and its state on the left, and its icon on the right. On a phone, the
//! name stands at the icon.

use narration::Wording;
use narration::role_names::{current_role_name, partition_leader_names};
use replication::primitives::ids::{ClientId, KeyId, NodeId, Place, Value, WriteId};
use replication::protocol::write_wait::write_quorum;
use replication::run::NodeView;
use replication::scenario::{Ack, ProtocolKind};
use replication::trace::Outcome;
use run_index::timelines::Status;
use run_index::{CopyRole, Moment, has_default_names};
use text::language::joined;
use text::{tr, trn};

use super::bands::withheld;
use super::cast::{ALICE, BOB, key_tone, reader_of, tone};
use super::layout::{LINE, TYPE};
use super::sheet::Sheet;
use super::{About, Context};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::Shape;
use crate::stage::layout::Sizes;
use crate::stage::pen::{Pen, Style};
use crate::stage::replicas::cylinder::Cylinder;

/// The class of the colour of a state, and its words with the longest form first.
type State = (&'static str, Vec<String>);
/// The colour of a state that is no news.
const USUAL: &str = "t-muted";

/// The sizes of type and gaps for what the stage's pen draws here.
pub(super) fn sizes() -> Sizes {
    Sizes::at(4, f64::MAX)
}

pub(super) fn draw(context: &Context<'_>, sheet: &mut Sheet<'_>) {
    let (moment, layout, sizes) = (context.moment, context.layout, sizes());
    let mut pen = Pen::new(&sizes);
    let window = layout.past;
    pen.path(
        "now-line",
        path("M# #v#", &[window.right(), window.y, window.h]),
    );
    for (place, row) in layout.rows() {
        let icon = layout.icon(place).expect("each row has an icon");
        let (names, state) = match place {
            Place::Client(client) => {
                let stub = path("M# #H#", &[window.right(), row.centre().y, icon.x]);
                pen.path("row-line", stub);
                draw_person(context, &mut pen, client, icon);
                (
                    vec![moment.names.client(client).to_owned()],
                    person_state(context, client),
                )
            }
            Place::Node(id) => {
                let node = &moment.nodes()[usize::from(id.0)];
                draw_copy(context, sheet, node, icon);
                draw_crown(context, &mut pen, node, icon);
                (copy_names(moment, id), copy_state(context, id))
            }
        };
        if layout.has_named_icons {
            draw_name_at_icon(context, &mut pen, place, &names, state);
        } else {
            draw_name(context, &mut pen, row, &names, state);
        }
    }
    sheet.stand_all(pen.shapes);
}

/// The first of these texts that fits a width.
fn first_fitting(texts: &[String], face: Face, size: f64, room: f64) -> Option<&str> {
    let fitting = texts.iter().find(|text| width(text, face, size) <= room);
    fitting.map(String::as_str)
}

/// Draws a name, and the state below it. In a low row, they stand side by side.
fn draw_name(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    row: Rect,
    names: &[String],
    state: Option<State>,
) {
    let layout = context.layout;
    if row.h < TYPE {
        return;
    }
    let left = layout.legend.x;
    let mut line = Rect::new(
        left,
        row.centre().y - 0.5 * LINE,
        layout.past.x - left - 2.0,
        LINE,
    );
    let has_two_lines = row.h >= 2.0 * TYPE + 1.0;
    let is_large = !layout.is_narrow
        && row.h >= 2.4 * LINE
        && width(&names[0], Face::Title, pen.sizes.name) <= line.w;
    let size = if is_large { pen.sizes.name } else { TYPE };
    let name = first_fitting(names, Face::Title, size, line.w).unwrap_or(&names[names.len() - 1]);
    // In a high row, a name stays on its line whether it has a state or not.
    let step = size.max(TYPE + 0.5);
    line.y -= if has_two_lines {
        (step + 0.5 * LINE + 1.0 - 0.5 * row.h)
            .max(0.0)
            .min(0.5 * step)
    } else {
        0.0
    };
    let name_w = pen.text(
        Style(Face::Title, size, "name"),
        line,
        TextAnchor::Start,
        name,
    );
    let Some((tone, words)) = state else { return };
    if has_two_lines {
        line.y += step;
    } else {
        (line.x, line.w) = (line.x + name_w + 3.0, line.w - name_w - 3.0);
    }
    if let Some(words) = first_fitting(&words, Face::Plain, TYPE, line.w) {
        pen.note(tone, line, TextAnchor::Start, words);
    }
}

/// Draws a copy's name below its icon. A person's name is beside it, above a state that is not the usual one.
fn draw_name_at_icon(
    context: &Context<'_>,
    pen: &mut Pen<'_>,
    place: Place,
    names: &[String],
    state: Option<State>,
) {
    let layout = context.layout;
    let icon = layout.icon(place).expect("each row has an icon");
    let style = Style(Face::Title, TYPE, "name");
    if matches!(place, Place::Node(_)) {
        let line = Rect::new(icon.x - 3.0, icon.bottom(), icon.w + 6.0, LINE);
        let name = first_fitting(names, Face::Title, TYPE, line.w);
        let name = name.unwrap_or(&names[names.len() - 1]);
        pen.text(style, line, TextAnchor::Middle, name);
        return;
    }
    let x = icon.right() + 5.0;
    let mut line = Rect::new(x, icon.centre().y - 0.5 * LINE, layout.size.0 - x, LINE);
    if let Some((tone, words)) = state.filter(|(tone, _)| *tone != USUAL)
        && let Some(words) = first_fitting(&words, Face::Plain, TYPE, line.w)
    {
        line.y += 0.5 * TYPE + 0.25;
        pen.note(tone, line, TextAnchor::Start, words);
        line.y -= TYPE + 0.5;
    }
    pen.text(style, line, TextAnchor::Start, &names[0]);
}

fn draw_person(context: &Context<'_>, pen: &mut Pen<'_>, client: ClientId, icon: Rect) {
    let (centre, radius) = (icon.centre(), 0.5 * icon.w);
    if context.labelled.is_some_and(|harm| harm.victim == client) {
        pen.circle("harm-ring", centre, radius + 2.5);
    }
    let (head, head_r) = glyphs::head(centre, radius);
    pen.circle(&format!("pellet {}", tone(client)), centre, radius);
    pen.circle("figure-mark", head, head_r);
    pen.path("figure-mark", glyphs::shoulders(centre, radius));
}

/// A person's newest lost write, or else that they are cut off, or else what they do.
fn person_state(context: &Context<'_>, client: ClientId) -> Option<State> {
    let moment = context.moment;
    let is_own = |write: WriteId| {
        context.cast.has_write(moment, write)
            && moment
                .index
                .writes
                .get(write)
                .is_some_and(|facts| facts.op.client == client)
    };
    let loss = moment.lost_writes().find(|(_, write)| is_own(*write));
    if let Some((_, write)) = loss.filter(|_| moment.display.verdicts) {
        let value = moment.result_label(write);
        return Some(("t-bad", vec![tr!("{value} lost"), format!("✗ {value}")]));
    }
    let habit = match client {
        ALICE if reader_of(context.cast.promise) == ALICE => {
            tr!(context: "what a person does", "asks, and reads")
        }
        ALICE => tr!(context: "what a person does", "asks"),
        BOB => tr!(context: "what a person does", "answers"),
        _ => tr!(context: "what a person does", "reads"),
    };
    let usual = last_view(context, client)
        .into_iter()
        .chain([habit.to_owned()]);
    cut_off(context, Place::Client(client)).or(Some((USUAL, usual.collect())))
}

/// What Carol's last read has shown. Her pills have no room for that.
fn last_view(context: &Context<'_>, client: ClientId) -> Option<String> {
    let reads = context.moment.index.requests.reads();
    let last = reads
        .filter(|read| read.op.client == client && client != ALICE)
        .rfind(|read| {
            matches!(
                read.outcome_by(context.moment.now_us),
                Some((_, Outcome::Answered))
            )
        })?;
    let seen = context
        .cast
        .keys()
        .filter_map(|key| last.results.iter().find(|seen| seen.key == key));
    let values = Vec::from_iter(seen.map(|seen| context.moment.value_label(seen.key, seen.value)));
    let value = joined(&values, &|one, next| tr!("{one} · {next}"));
    Some(tr!(context: "a reader", "sees {value}"))
}

fn cut_off(context: &Context<'_>, place: Place) -> Option<State> {
    context
        .timelines
        .cuts
        .at(context.moment.now_us)
        .minority_of(place)?;
    Some((
        "t-ink",
        vec![tr!(context: "state of a copy or a person", "cut off").to_owned()],
    ))
}

fn copy_state(context: &Context<'_>, node: NodeId) -> Option<State> {
    let (copy, moment) = (context.timelines.copies.of(node), context.moment);
    let mut keys = copy.keys.iter().take(context.cast.keys.into()).flatten();
    let is_stale = moment.display.verdicts && keys.any(|key| key.state.at(moment.now_us).is_stale);
    let role = moment.role(node);
    let (tone, words) = match copy.status.at(moment.now_us) {
        Status::Down { .. } => ("t-ink", tr!(context: "state of a replica", "down")),
        Status::Paused => ("t-ink", tr!(context: "state of a replica", "paused")),
        Status::Up if role == CopyRole::Deposed => ("t-ink", tr!(context: "a leader", "replaced")),
        Status::Up if is_stale => ("t-warn", tr!(context: "a value", "stale")),
        Status::Up => {
            let rule = || Some((USUAL, vec![leader_rule(moment, node)?]));
            return cut_off(context, Place::Node(node)).or_else(rule);
        }
    };
    Some((tone, vec![words.to_owned()]))
}

/// Whom the single leader waits for before it says "done".
fn leader_rule(moment: &Moment<'_>, node: NodeId) -> Option<String> {
    let scenario = moment.run.scenario();
    if moment.role(node) != CopyRole::Leader
        || moment.structure.kind != ProtocolKind::SingleLeader
        || scenario.is_chain()
    {
        return None;
    }
    Some(match scenario.settings.ack {
        Ack::Async => tr!(context: "a leader", "does not wait").to_owned(),
        Ack::SemiSync { .. } => {
            let count = write_quorum(scenario).saturating_sub(1);
            trn!(context: "a leader", count, "waits for {count} other", "waits for {count} others")
        }
        Ack::Sync => tr!(context: "a leader", "waits for all").to_owned(),
        Ack::Quorum => tr!(context: "a leader", "needs a majority").to_owned(),
        _ => return None,
    })
}

/// What a copy is called, the longest form first. A leader of only one partition says what it leads.
fn copy_names(moment: &Moment<'_>, node: NodeId) -> Vec<String> {
    let own = moment.names.node(node).to_owned();
    let role = match partition_leader_names(moment, node) {
        Some([long, short]) => return vec![long.to_owned(), short.to_owned(), own],
        None if moment.is_leaderless() => {
            tr!(context: "the name of a copy", "Copy {name}", name = own)
        }
        None if has_default_names(moment.run.scenario()) => current_role_name(moment, node),
        None => return vec![own],
    };
    // "L" and "F1" would name the first roles, which a failover has changed.
    let short = match (moment.role(node), node.0) {
        _ if moment.is_leaderless() || moment.run.scenario().is_chain() => None,
        (CopyRole::Deposed, _) | (CopyRole::Follower, 0) => {
            Some(tr!(context: "short for: the old leader", "Ex-leader"))
        }
        (CopyRole::Follower, _) => None,
        _ => Some(tr!(context: "the name of a copy", "Leader")),
    };
    Vec::from_iter(
        [Some(role), short.map(str::to_owned), Some(own)]
            .into_iter()
            .flatten(),
    )
}

/// A cylinder with a disc for each key.
fn draw_copy(context: &Context<'_>, sheet: &mut Sheet<'_>, node: &NodeView, icon: Rect) {
    let (sizes, keys) = (sizes(), usize::from(context.cast.keys));
    let (columns, rows) = if context.layout.is_stacked() {
        (1, keys)
    } else {
        (keys, 1)
    };
    let cylinder = Cylinder::new(icon, rows);
    let mut pen = Pen::new(&sizes);
    let mut lid = String::new();
    for key in context.cast.keys() {
        let cell = cylinder.side().cell(columns, rows, key.0.into());
        let (class, texts) = value(context, node, key);
        let disc = format!("{class} with-tone {}", key_tone(key));
        cylinder.disc(&mut pen, &disc, cell);
        if key.0 == 0 {
            lid = disc;
        }
        let history = context.timelines.copies.of(node.id).keys[usize::from(key.0)].as_ref();
        if let Some((_, _, None)) = history.and_then(|history| withheld(history, sheet).pop()) {
            cylinder.disc(&mut pen, &format!("withholds {}", key_tone(key)), cell);
        }
        let face = Rect {
            y: cell.y + 0.85 * cylinder.ry,
            ..cell
        };
        let size = if cell.h >= 18.0 && columns == 1 {
            context.layout.type_size
        } else {
            TYPE
        };
        // All copies have the long form of their values, or none has.
        let longest = context.moment.post_title(KeyId(0), Value::Number(100));
        let is_short = width(&longest.unwrap_or_default(), Face::Title, size) > cell.w;
        let texts = &texts[usize::from(texts.len() > 1 && is_short)..];
        if cell.h >= TYPE
            && let Some(text) = first_fitting(texts, Face::Title, size, cell.w)
        {
            let class = format!("on-hue {class}");
            let style = Style(Face::Title, size, &class);
            pen.text(style, face, TextAnchor::Middle, text);
        }
        for shape in pen.shapes.drain(..) {
            sheet.stand(About::Key(node.id, key), shape);
        }
    }
    cylinder.lid(&mut pen, &lid);
    sheet.stand_all(pen.shapes);
}

/// The class of a disc, and what a read of its key returns, with the longest form first.
fn value(context: &Context<'_>, node: &NodeView, key: KeyId) -> (&'static str, Vec<String>) {
    let moment = context.moment;
    let Some(history) = &context.timelines.copies.of(node.id).keys[usize::from(key.0)] else {
        return (if node.up { "v-current" } else { "v-down" }, Vec::new());
    };
    let (shown, state) = (
        history.shown.at(moment.now_us),
        history.state.at(moment.now_us),
    );
    let class = match state {
        _ if !node.up => "v-down",
        state if state.is_stale && moment.display.verdicts => "v-stale",
        _ => "v-current",
    };
    let short = Vec::from_iter(shown.iter().map(|write| moment.result_label(*write)));
    let texts = match shown[..] {
        [] => vec!["–".to_owned()],
        [only] => vec![moment.write_in_sentence(only), moment.result_label(only)],
        [.., last] => {
            let all = joined(&short, &|one, next| format!("{one}|{next}"));
            vec![all.clone(), all, format!("{}+", moment.result_label(last))]
        }
    };
    (class, texts)
}

/// A leader's crown. That of a leader who was replaced, and does not know it yet, is hollow. If it leads only one
/// partition, the crown is on that key.
fn draw_crown(context: &Context<'_>, pen: &mut Pen<'_>, node: &NodeView, icon: Rect) {
    let (role, layout) = (context.moment.role(node.id), context.layout);
    let class = match role {
        // A figure may leave that partition's key out.
        CopyRole::PartitionLeader(led) if led.0 >= context.cast.keys => return,
        CopyRole::Leader | CopyRole::PartitionLeader(_) => "crown",
        CopyRole::Deposed => "crown hollow",
        CopyRole::CrashedLeader | CopyRole::Follower => return,
    };
    let h = (0.28 * layout.copy_h).min(12.0);
    let at = match role {
        CopyRole::PartitionLeader(led) if context.cast.keys > 1 && layout.is_stacked() => {
            Point::new(icon.x - 2.0, icon.cell(1, 2, led.0.into()).centre().y + 1.0)
        }
        CopyRole::PartitionLeader(led) if context.cast.keys > 1 => {
            Point::new(icon.cell(2, 1, led.0.into()).centre().x, icon.y - 0.15 * h)
        }
        _ => Point::new(icon.centre().x, icon.y - 0.15 * h),
    };
    pen.shapes.push(Shape::path(
        class,
        glyphs::crown(Rect::around(at, 1.6 * h, h)),
    ));
}
