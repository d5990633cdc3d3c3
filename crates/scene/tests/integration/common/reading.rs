//! Finds things on a stage, and checks that they can be read.

use scene::shapes::geometry::Rect;
use scene::stage::{Actor, Stage};
use scene::{Form, Shape};

/// The shapes that have all these classes.
pub fn having<'a>(shapes: &'a [Shape], classes: &str) -> Vec<&'a Shape> {
    let has_all = |shape: &&Shape| {
        classes
            .split_whitespace()
            .all(|class| has(&shape.class, class))
    };
    shapes.iter().filter(has_all).collect()
}

/// Whether a class is among some classes.
pub fn has(classes: &str, class: &str) -> bool {
    classes.split(' ').any(|its| its == class)
}

/// The texts of the shapes that have all these classes.
pub fn texts<'a>(shapes: &'a [Shape], classes: &str) -> Vec<&'a str> {
    having(shapes, classes)
        .into_iter()
        .filter_map(text)
        .collect()
}

fn text(shape: &Shape) -> Option<&str> {
    match &shape.form {
        Form::Text(.., words) => Some(words),
        _ => None,
    }
}

/// Nothing on a stage overlaps anything else or is cut off.
pub fn can_be_read(stage: &Stage, what: &str) {
    let faults = faults(stage);
    assert!(
        faults.is_empty(),
        "{what} on {}x{}: {faults:#?}",
        stage.width,
        stage.height
    );
}

/// Everything on a stage that overlaps something else or is cut off.
pub fn faults(stage: &Stage) -> Vec<String> {
    let mut found = Vec::new();
    let all = Rect::new(0.0, 0.0, stage.width, stage.height).grown(0.5);
    // What takes up space, and what is written, each with its owner.
    let mut bodies: Vec<(&str, Rect)> = Vec::new();
    let mut written: Vec<(&str, &Shape)> = Vec::new();
    for actor in stage.actors() {
        bodies.push((&actor.name, actor.rect));
        for class in ["screen", "slot", "cell", "tag-body"] {
            let shapes = having(&actor.shapes, class).into_iter();
            bodies.extend(shapes.filter_map(|shape| Some((actor.name.as_str(), shape.bounds()?))));
        }
        written.extend(
            actor
                .shapes
                .iter()
                .map(|shape| (actor.name.as_str(), shape)),
        );
        let screen = having(&actor.shapes, "screen")
            .first()
            .and_then(|screen| screen.bounds());
        for value in [
            having(&actor.shapes, "value"),
            having(&actor.shapes, "status"),
        ]
        .concat()
        {
            if !value
                .bounds()
                .is_some_and(|at| screen.unwrap_or(actor.rect).grown(0.5).contains_rect(at))
            {
                found.push(format!("{:?} leaves {}", text(value), actor.name));
            }
        }
        if actor.aria.is_empty() {
            found.push(format!("{} has no words for screen readers", actor.name));
        }
    }
    written.extend(stage.signs.iter().map(|shape| ("a sign", shape)));
    let (buttons, labels) = (stage.buttons(), labels(stage));
    for (i, button) in buttons.iter().enumerate() {
        let Rect { w, h, .. } = button.rect;
        let is_covered = buttons[..i]
            .iter()
            .any(|other| other.rect.overlaps(button.rect));
        if w.min(h) < 23.99 || is_covered || !all.contains_rect(button.rect) {
            found.push(format!("{:?} is hard to hit", button.aria));
        }
        if !has(button.class, "on-demand") {
            bodies.push(("a button", button.rect));
        } else if let Some(face) = button.shapes[0].bounds() {
            let covered = labels.iter().filter(|(_, at)| at.overlaps(face));
            found.extend(covered.map(|(words, _)| format!("{:?} covers {words:?}", button.aria)));
        }
    }
    let written = written
        .into_iter()
        .filter_map(|(whose, shape)| Some((whose, text(shape)?, shape.bounds()?)));
    let written: Vec<(&str, &str, Rect)> = written.collect();
    for (i, (whose, words, at)) in written.iter().enumerate() {
        if !all.contains_rect(*at) {
            found.push(format!("{words:?} of {whose} leaves the stage"));
        }
        let at = at.grown(-0.5);
        for (other, its, _) in written[..i].iter().filter(|(.., its)| its.overlaps(at)) {
            found.push(format!("{words:?} of {whose} lies on {its:?} of {other}"));
        }
        for (other, _) in bodies
            .iter()
            .filter(|(other, its)| other != whose && its.overlaps(at))
        {
            found.push(format!("{words:?} of {whose} lies on {other}"));
        }
    }
    for (i, (name, body)) in bodies.iter().enumerate() {
        if !all.contains_rect(*body) {
            found.push(format!("{name} leaves the stage"));
        }
        for (other, _) in bodies[..i]
            .iter()
            .filter(|(_, its)| body.grown(-0.01).overlaps(*its))
        {
            found.push(format!("{name} stands on {other}"));
        }
    }
    found
}

/// Everything that is written on a stage, with its place.
pub fn labels(stage: &Stage) -> Vec<(&str, Rect)> {
    let shapes = stage.actors().flat_map(|actor| &actor.shapes);
    let shapes = shapes.chain(&stage.signs);
    shapes
        .filter_map(|shape| Some((text(shape)?, shape.bounds()?.grown(-0.5))))
        .collect()
}

/// How many wires run behind a node that is neither of their ends, and how many there are.
pub fn behind_nodes(stage: &Stage) -> (usize, usize) {
    let hidden = stage.wires.iter().filter(|wire| {
        let hides = |node: &Actor| {
            let body = node.rect.grown(-1.0);
            ![wire.from, wire.to].contains(&node.place)
                && (1..40).any(|i| body.contains(wire.curve.at(f64::from(i) / 40.0)))
        };
        stage.nodes.iter().any(hides)
    });
    (hidden.count(), stage.wires.len())
}
