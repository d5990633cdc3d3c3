//! Gives the shapes of consecutive pictures an identity, so that a renderer touches only what has changed.

use std::mem::discriminant;

use scene::{Form, Shape};

/// How many old shapes in a row may disappear before an unchanged one is no longer recognised.
const UNCHANGED_SKIP_MAX: usize = 32;
/// The same for a shape that has moved. Many shapes look alike, so a distant one is probably another.
const MOVED_SKIP_MAX: usize = 6;

/// For each new shape, the index of the old shape that it continues, if any. Both lists are in painting order, and the
/// indices increase.
///
/// A shape continues one that is equal, or else a near one that differs only in its position and size.
pub fn predecessors(old: &[&Shape], new: &[&Shape]) -> Vec<Option<usize>> {
    let mut next_old = 0;
    let predecessor = |shape: &&Shape| {
        let remaining = || old[next_old..].iter();
        // Comparing the forms first is faster, because they usually differ.
        let is_equal = |old: &&Shape| old.form == shape.form && old.class == shape.class;
        let unchanged = remaining().take(UNCHANGED_SKIP_MAX + 1).position(is_equal);
        let skipped = unchanged.or_else(|| {
            let mut near = remaining().take(MOVED_SKIP_MAX + 1);
            near.position(|old| has_same_look(old, shape))
        })?;
        next_old += skipped + 1;
        Some(next_old - 1)
    };
    new.iter().map(predecessor).collect()
}

fn has_same_look(one: &Shape, other: &Shape) -> bool {
    one.class == other.class
        && match (&one.form, &other.form) {
            (Form::Text(.., text), Form::Text(.., other_text)) => text == other_text,
            (form, other_form) => discriminant(form) == discriminant(other_form),
        }
}

#[cfg(test)]
mod tests {
    use scene::shapes::geometry::Point;
    use scene::shapes::label::TextAnchor;

    use super::*;

    fn dot(class: &'static str, x: f64) -> Shape {
        Shape::new(class, Form::Circle(Point::new(x, 0.0), 1.0))
    }

    fn text(text: &str, x: f64) -> Shape {
        let form = Form::Text(Point::new(x, 0.0), TextAnchor::Start, 12.0, text.to_owned());
        Shape::new("a", form)
    }

    fn diff(old: &[Shape], new: &[Shape]) -> Vec<Option<usize>> {
        predecessors(&Vec::from_iter(old), &Vec::from_iter(new))
    }

    #[test]
    fn unchanged_shapes_are_kept_while_others_scroll_in_and_out() {
        let old = [dot("a", 1.0), dot("a", 2.0), dot("a", 3.0)];
        let new = [dot("a", 2.0), dot("b", 9.0), dot("a", 3.0), dot("a", 4.0)];
        assert_eq!(diff(&old, &new), [Some(1), None, Some(2), None]);
    }

    #[test]
    fn a_moved_shape_continues_one_of_the_same_kind_class_and_text() {
        let old = [dot("a", 1.0), text("x", 1.0), text("y", 1.0), dot("b", 1.0)];
        let new = [text("y", 2.0), text("z", 2.0), dot("a", 2.0), dot("b", 2.0)];
        assert_eq!(diff(&old, &new), [Some(2), None, None, Some(3)]);
    }
}
