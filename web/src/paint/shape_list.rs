//! A list of shapes in an SVG element, outside the virtual DOM. A new list changes only the elements that differ.

use scene::Shape;
use scene::export::svg::markup;
use web_sys::Element;

/// The children of one element.
pub struct ShapeList {
    parent: Element,
    shapes: Vec<Shape>,
}

impl ShapeList {
    /// The list of an element that has no children.
    pub fn new(parent: Element) -> Self {
        let shapes = Vec::new();
        ShapeList { parent, shapes }
    }

    /// The element.
    pub fn parent(&self) -> &Element {
        &self.parent
    }

    /// Shows these shapes, from the bottom up. Those that are there already keep their elements.
    pub fn show<'a>(&mut self, new: impl Iterator<Item = &'a Shape> + Clone) {
        if self.shapes.iter().eq(new.clone()) {
            return;
        }
        let children = self.parent.children();
        let mut old = std::mem::take(&mut self.shapes).into_iter();
        // The markup of the new shapes since the last old one that stays, and the index of the first old child after that.
        let (mut added, mut next) = (String::new(), 0);
        let insert = |added: &mut String, before: Option<Element>| {
            // The markup has no style or script, and its texts are escaped.
            let _ = match before {
                _ if added.is_empty() => Ok(()),
                Some(child) => child.insert_adjacent_html("beforebegin", added),
                None => self.parent.insert_adjacent_html("beforeend", added),
            };
            added.clear();
        };
        let remove = |index: u32, count: usize| {
            (0..count)
                .filter_map(|_| children.item(index))
                .for_each(|child| child.remove());
        };
        let mut shapes = Vec::new();
        for shape in new {
            let Some(skipped) = old.as_slice().iter().position(|old| old == shape) else {
                added += &markup(shape);
                shapes.push(shape.clone());
                continue;
            };
            remove(next, skipped);
            if !added.is_empty() {
                insert(&mut added, children.item(next));
            }
            shapes.extend(old.nth(skipped));
            next = shapes.len() as u32;
        }
        remove(next, old.len());
        insert(&mut added, None);
        self.shapes = shapes;
    }
}
