//! A copy is a cylinder in the colour of the version that it holds, or amber if a film shows it as stale. A proxy or a failover manager is a box.

pub(super) mod cells;
pub(super) mod changed;
pub(crate) mod cylinder;
pub(super) mod failover;
pub(crate) mod spoken;

use narration::Wording;
use narration::role_names::{current_role_name, failover_names};
use replication::primitives::ids::{Held, KeyId, Place, Value, WriteId};
use replication::run::{NodeView, Role};
use run_index::Moment;
use text::tr;

use super::pen::{Pen, classes};
use super::people::waits::Wait;
use super::picture::Actor;
use super::{Context, failover_steps, quorums};
use crate::appearance::Appearance;
use crate::shapes::geometry::Rect;
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::tone::Hue;
use crate::stage::layout::{Sizes, Stand};
use cells::{Cell, CellState};
use cylinder::{Cylinder, draw_badge, draw_crown};
use spoken::{aria, keys_of, with_comma};

/// A node on the stage.
pub(super) fn node(context: &Context<'_>, node: &NodeView) -> Actor {
    let Context { moment, layout, .. } = context;
    let m = &layout.sizes;
    let stand = &layout.nodes[usize::from(node.id.0)];
    let (body, name) = (stand.body, moment.names.node(node.id));
    let is_copy = node.id.0 < moment.structure.nodes;
    let (leads, is_deposed) = (moment.is_leader(node.id), moment.is_deposed(node));
    let is_bad = context.moment.display.verdicts
        && context.focus.nodes.contains(&node.id)
        && !context.changes.blames_tag(node.id);
    let is_paused = node.up && node.paused;

    let mut pen = Pen::new(m);
    let marked = quorums::draw_marks(context, &mut pen, node.id);
    if is_bad {
        pen.rect("halo", body.grown(0.45 * m.gap), 1.6 * m.gap);
    }
    if is_copy {
        cylinder(context, &mut pen, node, body);
    } else {
        pen.rect("body", body, 0.5 * body.h);
        pen.name(body.inset(0.3 * m.gap, 0.0), TextAnchor::Middle, name);
    }
    if leads || is_deposed || failover::keeps_crown(moment, node) {
        draw_crown(&mut pen, body, failover::crown_place(context, node.id));
    }
    if !node.up || is_paused {
        draw_badge(&mut pen, body, node.up);
    }
    failover_steps::draw_ring(context, &mut pen, node, body);
    let mut wait = (node.up && (leads || is_deposed))
        .then(|| Wait::of_leader(moment, node))
        .flatten();
    let waits_for = wait
        .as_ref()
        .map_or(String::new(), |wait| wait.words.clone());
    if let Some(mut wait) = wait.take_if(|_| stand.wait.h > 0.0) {
        // On a small stage, the wires of many people fan out over the ends of long words.
        if m.is_compact && context.last.len() > 3 {
            wait.shorten();
        }
        wait.draw(&mut pen, stand.wait, body.centre().x);
    }
    let mut rows = if is_copy && cells::are_shown(moment) {
        cells::rows(moment, node)
    } else {
        Vec::new()
    };
    rows.retain(|row| !row.is_empty());
    // All copies show the same columns, or one would seem to lack an entry.
    let stands = layout.nodes.iter().take(layout.cast.replicas);
    let narrowest = stands.fold(f64::MAX, |least, it| least.min(it.notes.w));
    let is_doomed = |cell: &&Cell| cell.state == CellState::Discarded;
    let discarded = rows.iter().flatten().flatten().filter(is_doomed).count();
    let mut aria = aria(moment, node, discarded);
    for mark in marked {
        aria = with_comma(&aria, mark);
    }
    if !waits_for.is_empty() {
        let more = tr!(", a write {waits_for_whom}", waits_for_whom = waits_for);
        aria = tr!("{aria}{more}");
    }
    // Of many leaders, none waits. That is not worth a line below the name.
    let wait = wait.filter(|_| !moment.is_multi_leader());
    for row in &mut rows {
        row.drain(..row.len() - cells::fitting(m.small, narrowest, row));
    }
    let role = layout
        .role_name_w(node.id)
        .filter(|_| moment.display.role_names)
        .map(|_| current_role_name(moment, node.id));
    let name_below = is_copy.then(|| role.as_deref().unwrap_or(name));
    captions(
        &mut pen,
        stand,
        name_below,
        wait,
        &rows,
        moment.display.verdicts,
    );
    let looks = [
        (!node.up, "down"),
        (is_bad, "bad"),
        (leads, "crowned"),
        (is_deposed, "deposed"),
        (is_paused, "paused"),
        (node.role == Role::Manager, "manager"),
        (node.role == Role::Proxy, "hub"),
    ];
    Actor {
        place: Place::Node(node.id),
        name: name.to_owned(),
        class: classes("node", &looks),
        rect: body,
        up: node.up,
        is_idle: false,
        shapes: pen.shapes,
        aria,
    }
}

/// A stack of discs, one for each key. Siblings share a disc side by side. A write that reads don't show yet is a hollow
/// part of its disc.
fn cylinder(context: &Context<'_>, pen: &mut Pen<'_>, node: &NodeView, body: Rect) {
    let (moment, m) = (context.moment, pen.sizes);
    let keys = keys_of(moment, node);
    let outline = Cylinder::new(body, keys.len());
    let (side, ry) = (outline.side(), outline.ry);
    let rows = keys.len().min((side.h / (1.15 * m.small)) as usize).max(1);
    let mut top = None;
    for row in 0..rows {
        let mut disc = side.cell(1, rows, row);
        let (mut parts, mut unshown) = (Vec::new(), None);
        match keys.get(row) {
            None => parts.push(match node.hints.last() {
                Some(hint) => (moment.result_label(hint.write), Some(hint.write), false),
                None => (tr!("no copy").to_owned(), None, false),
            }),
            Some(_) if row + 1 == rows && keys.len() > rows && rows > 1 => {
                parts.push((tr!("+{keys} more", keys = keys.len() - row), None, false));
            }
            Some(key) if let Some(write) = failover::wiped_write(moment, node, *key) => {
                parts.push((
                    moment.result_label(write),
                    Some(write),
                    context.moment.display.verdicts,
                ));
            }
            Some(key) => {
                unshown = moment.unapplied_write(node, *key).map(|write| {
                    let shown = moment.value_label(*key, node.held[usize::from(key.0)].value);
                    let (at, text) = hollow_part(m, &mut disc, moment.result_label(write), &shown);
                    (at, (text, Some(write), false), true)
                });
                for held in moment.stored_values(node, *key) {
                    let is_lost = held
                        .version
                        .is_some_and(|it| moment.is_left_behind(*key, it));
                    let text = words(moment, *key, held, m.small, disc.w - m.gap);
                    parts.push((
                        text,
                        coloured_as(moment, *key, held),
                        is_lost && context.moment.display.verdicts,
                    ));
                }
            }
        }
        let (across, down) = pen.grid_for(disc, parts.iter().map(|(text, ..)| text.as_str()));
        let is_stale = keys
            .get(row)
            .is_some_and(|key| moment.is_replica_marked_stale(node, *key));
        let label = match keys[..] {
            _ if is_stale => Some(tr!(context: "a value", "stale")),
            [key] if moment.structure.keys == 1 => moment.key_label(key),
            _ => None,
        };
        let has_rows = keys.len() > 1 || unshown.is_some();
        let shown = (0..)
            .zip(parts)
            .map(|(i, part)| (disc.cell(across, down, i), part, false));
        for (at, (ref text, write, is_lost), is_unshown) in unshown.into_iter().chain(shown) {
            let hue = classes(
                if is_stale && !is_unshown {
                    Hue::STALE.class()
                } else {
                    moment.hue_class(write)
                },
                &[(keys.is_empty(), "parked"), (is_unshown, "withheld")],
            );
            top.get_or_insert_with(|| hue.clone());
            let hue = classes(&hue, &[(is_lost, "doomed")]);
            outline.disc(pen, &hue, at);
            let mut face = Rect {
                y: at.y + 0.85 * ry,
                ..at
            }
            .inset(
                if at.w < 3.0 * m.small {
                    0.0
                } else {
                    0.25 * m.gap
                },
                0.0,
            );
            if is_lost {
                pen.path("hatch", glyphs::hatch(face.inset(0.0, 0.4 * ry)));
            }
            // Several rows look calm in one size of type.
            let is_line = has_rows && width(text, Face::Plain, m.small) <= face.w;
            let label = label.filter(|it| {
                !has_rows
                    && across * down == 1
                    && face.h >= 2.3 * m.small
                    && width(it, Face::Plain, m.small).max(width(text, Face::Plain, m.small))
                        <= face.w
            });
            if let Some(label) = label {
                let line = Rect {
                    h: (0.4 * face.h).max(1.15 * m.small),
                    ..face
                };
                pen.note(
                    &format!("key on-hue {hue}"),
                    line,
                    TextAnchor::Middle,
                    label,
                );
                (face.y, face.h) = (line.bottom(), face.h - line.h);
            }
            let h = if is_line {
                face.h.min(1.11 * m.name)
            } else {
                face.h
            };
            pen.value(
                &format!("value on-hue {hue}"),
                Rect::around(face.centre(), face.w, h),
                text,
            );
        }
    }
    outline.lid(pen, &top.unwrap_or_default());
}

/// The write whose colour a value has. If the copies have computed different results for one statement, each further result takes
/// the next colour.
fn coloured_as(moment: &Moment<'_>, key: KeyId, held: Held) -> Option<WriteId> {
    let write = held.write?;
    if !moment.is_computed(write) {
        return Some(write);
    }
    let results = moment.values_of(key, write);
    let place = results.iter().position(|value| *value == held.value);
    Some(WriteId(write.0 + place.unwrap_or(0) as u32))
}

/// Takes the room for an unshown write from a disc: its upper half, or else its left end or its rim. Returns that room, and
/// the write's text if it fits beside the value that is `shown`.
fn hollow_part(m: &Sizes, disc: &mut Rect, text: String, shown: &str) -> (Rect, String) {
    let whole = *disc;
    let [needed, other] =
        [&*text, shown].map(|text| width(text, Face::Title, m.small) + 0.6 * m.gap);
    if whole.h >= 2.4 * m.small && needed.max(other) <= whole.w {
        *disc = whole.cell(1, 2, 1);
        return (whole.cell(1, 2, 0), text);
    }
    if other + 0.9 * m.small > whole.w && whole.w < 4.0 * m.small {
        let h = 0.3 * whole.h;
        (disc.y, disc.h) = (whole.y + h, whole.h - h);
        return (Rect { h, ..whole }, String::new());
    }
    let spare = whole.w - needed - other;
    let (w, text) = if spare >= 0.0 {
        (needed + 0.5 * spare, text)
    } else {
        (0.9 * m.small, String::new())
    };
    (disc.x, disc.w) = (whole.x + w, whole.w - w);
    (Rect { w, ..whole }, text)
}

/// A value on a disc. If there are several keys, it has its key's name as far as there is room.
fn words(moment: &Moment<'_>, key: KeyId, held: Held, size: f64, room: f64) -> String {
    let shown = moment.value_label(key, held.value);
    let name = moment.names.key(key);
    let named = |name: &str| match held.value {
        Value::Absent => tr!(context: "a key has no value", "no {name}"),
        _ => tr!("{name}: {shown}"),
    };
    match held.value {
        Value::Absent if moment.structure.keys == 1 && held.write.is_some() => {
            return tr!(context: "a value", "deleted").to_owned();
        }
        _ if moment.structure.keys == 1 => return shown,
        _ => {}
    }
    // One word of a long name will do, if no other key has it.
    let others = || (0..moment.structure.keys).filter(|other| *other != key.0);
    let is_own = |word: &&str| others().all(|other| !moment.names.key(KeyId(other)).contains(word));
    let words = name.split([' ', '_', '’', '\'']).filter(is_own).take(1);
    let mut texts = [name].into_iter().chain(words).map(named);
    let fitting = texts.find(|text| width(text, Face::Plain, size) <= room);
    fitting.unwrap_or_else(|| shown.clone())
}

/// The name, the slots of a promoted follower and the cells, line by line as far as there is room.
fn captions(
    pen: &mut Pen<'_>,
    stand: &Stand,
    name: Option<&str>,
    wait: Option<Wait>,
    rows: &[Vec<Option<Cell>>],
    shows_verdicts: bool,
) {
    let (m, room) = (pen.sizes, stand.notes);
    // "Old leader" may need a second line where "Leader" had one.
    let is_wide = |name: &&str| {
        stand.is_beside
            && failover_names().contains(name)
            && width(name, Face::Title, m.name) > room.w
    };
    let names = match name.filter(is_wide).and_then(|name| name.split_once(' ')) {
        Some((first, second)) => vec![first, second],
        None => Vec::from_iter(name),
    };
    let name_h = names.len() as f64 * m.name_h();
    let mut left = ((room.h - name_h) / m.line + 0.01).floor().max(0.0);
    let mut take = |lines: f64| {
        let taken = lines.min(left);
        left -= taken;
        taken
    };
    let cell_lines = take(rows.len() as f64);
    let wait_lines = take(if wait.is_some() { 2.0 } else { 0.0 });
    let h = name_h + (cell_lines + wait_lines) * m.line;
    let (anchor, mut y) = if stand.is_beside {
        (TextAnchor::Start, room.centre().y - 0.5 * h)
    } else {
        (TextAnchor::Middle, room.y)
    };
    let mut line = |h: f64| {
        y += h;
        Rect::new(room.x, y - h, room.w, h)
    };
    for name in names {
        // Below a copy, the name keeps clear of a red ring.
        let (at, down) = (
            line(m.name_h()),
            if stand.is_beside { 0.0 } else { 0.12 * m.name },
        );
        pen.name(
            Rect {
                y: at.y + down,
                ..at
            },
            anchor,
            name,
        );
    }
    for row in &rows[..cell_lines as usize] {
        cells::draw(pen, line(m.line), anchor, row, shows_verdicts);
    }
    if let Some(wait) = wait.filter(|_| wait_lines > 0.0) {
        let x = if stand.is_beside {
            room.x
        } else {
            room.centre().x
        };
        wait.draw(pen, line(wait_lines * m.line), x);
    }
}
