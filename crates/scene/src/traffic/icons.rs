//! The icon at the end of each row of live traffic, as it looks at the cursor.
//!
//! A client is a figure on a disc. A replica is a cylinder with one disc for each key, which shows the value that a read would
//! get. A leader has a crown. The icons are drawn with the stage's [`Pen`], into the fixed layer.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Its clients write *posts*: questions to the key `QUESTION`, and answers to a second key. The *cursor* is the playback position.

use narration::Wording;
use replication::primitives::ids::{ClientId, KeyId, Place, Value};
use replication::run::NodeView;
use run_index::ReplicaRole;
use text::language::joined;

use super::Depicts;
use super::bands::withheld_writes;
use super::canvas::Canvas;
use super::context::Context;
use super::row_labels::{self, first_fitting};
use super::scope::{QUESTION, client_tone, key_tone};
use super::styled_text::SMALL_FONT;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::Shape;
use crate::stage::layout::Sizes;
use crate::stage::pen::{Pen, Style};
use crate::stage::replicas::cylinder::Cylinder;

/// The gap between a client's icon and the red ring that marks it as the victim of a violation, in pixels.
const VICTIM_RING_GAP: f64 = 2.5;
/// The smallest height of a disc whose value may use the large font.
const LARGE_FONT_DISC_H: f64 = 18.0;
/// A post with a high number ("Question 100"). If its full name fits on a disc, all discs use full names.
const SAMPLE_POST: Value = Value::Number(100);

/// Returns the sizes for the stage's pen. They are the same in any picture of live traffic.
pub(super) fn pen_sizes() -> Sizes {
    /// The row of the stage's table of sizes in which notes have a font of 12 pixels, and names one of 14.
    const LEVEL: usize = 4;
    /// A narrow stage would get smaller sizes.
    const UNLIMITED_WIDTH: f64 = f64::MAX;
    Sizes::at_level(LEVEL, UNLIMITED_WIDTH)
}

/// Draws the "now" line, and the icon, the name and the status of each row.
pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>) {
    let (layout, plot, sizes) = (context.layout, context.layout.plot, pen_sizes());
    let mut pen = Pen::new(&sizes);
    // `path` builds SVG path data: it replaces each `#` with the next number.
    pen.path("now-line", path("M# #v#", &[plot.right(), plot.y, plot.h]));
    for (place, row) in layout.rows() {
        let icon = layout.icon(place).expect("each row has an icon");
        match place {
            Place::Client(client) => {
                let line_to_icon = path("M# #H#", &[plot.right(), row.centre().y, icon.x]);
                pen.path("row-line", line_to_icon);
                draw_client(context, &mut pen, client, icon);
            }
            Place::Node(id) => {
                let node = &context.moment.nodes()[usize::from(id.0)];
                draw_replica(context, canvas, node, icon);
                draw_crown(context, &mut pen, node, icon);
            }
        }
        row_labels::draw(context, &mut pen, place, row, icon);
    }
    canvas.extend_fixed(pen.shapes);
}

fn draw_client(context: &Context<'_>, pen: &mut Pen<'_>, client: ClientId, icon: Rect) {
    let (centre, radius) = (icon.centre(), 0.5 * icon.w);
    if (context.labelled_violation).is_some_and(|drawn| drawn.victim == client) {
        pen.circle("harm-ring", centre, radius + VICTIM_RING_GAP);
    }
    let (head, head_radius) = glyphs::head(centre, radius);
    pen.circle(&format!("pellet {}", client_tone(client)), centre, radius);
    pen.circle("figure-mark", head, head_radius);
    pen.path("figure-mark", glyphs::shoulders(centre, radius));
}

fn draw_replica(context: &Context<'_>, canvas: &mut Canvas<'_>, node: &NodeView, icon: Rect) {
    let (sizes, key_count) = (pen_sizes(), usize::from(context.scope.key_count));
    let (columns, rows) = if context.layout.is_stacked() {
        (1, key_count)
    } else {
        (key_count, 1)
    };
    let cylinder = Cylinder::new(icon, rows);
    let mut pen = Pen::new(&sizes);
    let mut lid_class = String::new();
    for key in context.scope.keys() {
        let cell = cylinder.side().cell(columns, rows, key.0.into());
        let (class, texts) = value_class_and_texts(context, node, key);
        let disc_class = format!("{class} with-tone {}", key_tone(key));
        cylinder.disc(&mut pen, &disc_class, cell);
        // The cylinder's lid has the colour of the first disc.
        if key == QUESTION {
            lid_class = disc_class;
        }
        // A disc is marked while the replica has a write that reads don't see yet.
        if let Some(history) = context.key_history(node.id, key)
            && let Some(newest) = withheld_writes(history, canvas).pop()
            && newest.until_us.is_none()
        {
            cylinder.disc(&mut pen, &format!("withholds {}", key_tone(key)), cell);
        }
        let is_large = cell.h >= LARGE_FONT_DISC_H && columns == 1;
        let font_size = if is_large {
            context.layout.font_size
        } else {
            SMALL_FONT
        };
        // `texts` starts with the value's full name. A sample decides whether to skip that, so that all replicas decide alike.
        let sample = context.moment.post_title(QUESTION, SAMPLE_POST);
        let skips_full_name =
            texts.len() > 1 && width(&sample.unwrap_or_default(), Face::Title, font_size) > cell.w;
        let texts = &texts[usize::from(skips_full_name)..];
        if cell.h >= SMALL_FONT
            && let Some(text) = first_fitting(texts, Face::Title, font_size, cell.w)
        {
            // The front of a disc curves down by almost half the height of the lid.
            let mut front = cell;
            front.y += 0.85 * cylinder.ry;
            let class = format!("on-hue {class}");
            let style = Style(Face::Title, font_size, &class);
            pen.text(style, front, TextAnchor::Middle, text);
        }
        for shape in pen.shapes.drain(..) {
            canvas.add_fixed(Depicts::Key(node.id, key), shape);
        }
    }
    cylinder.lid(&mut pen, &lid_class);
    canvas.extend_fixed(pen.shapes);
}

/// Returns the CSS class of a key's disc, and alternative texts for what a read of the key returns, the longest first.
fn value_class_and_texts(
    context: &Context<'_>,
    node: &NodeView,
    key: KeyId,
) -> (&'static str, Vec<String>) {
    let moment = context.moment;
    let Some(history) = context.key_history(node.id, key) else {
        return (if node.up { "v-current" } else { "v-down" }, Vec::new());
    };
    let class = if !node.up {
        "v-down"
    } else if history.state.at(moment.now_us).is_stale && moment.display.verdicts {
        "v-stale"
    } else {
        "v-current"
    };
    let writes = history.visible.at(moment.now_us);
    let texts = match writes[..] {
        [] => vec!["–".to_owned()],
        [only] => vec![moment.write_in_sentence(only), moment.result_label(only)],
        [.., last] => {
            // Concurrent values have no full name. Their list is given twice, because a narrow disc skips the first text.
            let labels = Vec::from_iter(writes.iter().map(|write| moment.result_label(*write)));
            let list = joined(&labels, &|one, next| format!("{one}|{next}"));
            let only_last = format!("{}+", moment.result_label(last));
            vec![list.clone(), list, only_last]
        }
    };
    (class, texts)
}

/// Draws a leader's crown. It is hollow if the leader was replaced and does not know that yet. If the replica leads only one
/// partition, the crown is at the disc of that partition's key.
fn draw_crown(context: &Context<'_>, pen: &mut Pen<'_>, node: &NodeView, icon: Rect) {
    let (role, layout) = (context.moment.role(node.id), context.layout);
    let class = match role {
        // That partition's key may be left out of the picture.
        ReplicaRole::PartitionLeader(partition) if partition.0 >= context.scope.key_count => return,
        ReplicaRole::Leader | ReplicaRole::PartitionLeader(_) => "crown",
        ReplicaRole::Deposed => "crown hollow",
        ReplicaRole::CrashedLeader | ReplicaRole::Follower => return,
    };
    let h = (0.28 * layout.replica_h).min(12.0);
    let above_icon = icon.y - 0.15 * h;
    let centre = match role {
        ReplicaRole::PartitionLeader(partition) if context.scope.key_count > 1 => {
            let disc = usize::from(partition.0);
            if layout.is_stacked() {
                Point::new(icon.x - 2.0, icon.cell(1, 2, disc).centre().y + 1.0)
            } else {
                Point::new(icon.cell(2, 1, disc).centre().x, above_icon)
            }
        }
        _ => Point::new(icon.centre().x, above_icon),
    };
    let crown = glyphs::crown(Rect::around(centre, 1.6 * h, h));
    pen.shapes.push(Shape::path(class, crown));
}
