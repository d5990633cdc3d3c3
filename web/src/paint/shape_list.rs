//! Keeps the children of an SVG element in sync with a list of shapes, without Yew's virtual DOM.

use scene::Shape;
use scene::export::svg::markup;
use web_sys::Element;

/// An SVG element that has one child for each shape.
pub struct ShapeList {
    parent: Element,
    shapes: Vec<Shape>,
}

impl ShapeList {
    /// Wraps an element that has no children.
    pub fn new(parent: Element) -> Self {
        let shapes = Vec::new();
        ShapeList { parent, shapes }
    }

    /// The element that contains the shapes.
    pub fn parent(&self) -> &Element {
        &self.parent
    }

    /// Replaces the shapes with `new`, given in paint order.
    ///
    /// This is a greedy diff. If a new shape equals one of the remaining old shapes, that one keeps its element, and
    /// the old shapes before it are removed. Consecutive other shapes are inserted as one piece of markup.
    pub fn update<'a>(&mut self, new: impl Iterator<Item = &'a Shape> + Clone) {
        if self.shapes.iter().eq(new.clone()) {
            return;
        }
        // The collection is live: after a removal, the same index refers to the next child.
        let children = self.parent.children();
        let remove_children = |index: u32, count: usize| {
            (0..count)
                .filter_map(|_| children.item(index))
                .for_each(|child| child.remove());
        };
        let mut remaining_old = std::mem::take(&mut self.shapes).into_iter();
        // The index among the children of the first shape in `remaining_old`.
        let mut next_child = 0;
        let mut pending_markup = String::new();
        for shape in new {
            let Some(skipped) = remaining_old.as_slice().iter().position(|old| old == shape) else {
                pending_markup += &markup(shape);
                self.shapes.push(shape.clone());
                continue;
            };
            remove_children(next_child, skipped);
            if !pending_markup.is_empty() {
                self.insert_markup(&pending_markup, children.item(next_child));
                pending_markup.clear();
            }
            self.shapes.extend(remaining_old.nth(skipped));
            next_child = self.shapes.len() as u32;
        }
        remove_children(next_child, remaining_old.len());
        if !pending_markup.is_empty() {
            self.insert_markup(&pending_markup, None);
        }
    }

    /// Inserts shapes before a child, or at the end. Their markup is safe: it has no styles or scripts, and text is escaped.
    fn insert_markup(&self, markup: &str, before: Option<Element>) {
        let _ = match before {
            Some(child) => child.insert_adjacent_html("beforebegin", markup),
            None => self.parent.insert_adjacent_html("beforeend", markup),
        };
    }
}
