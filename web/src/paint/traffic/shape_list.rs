//! Keeps the children of an SVG element in sync with a list of shapes, without Yew's virtual DOM.
//!
//! A shape that has only moved keeps its element. The browser lays that out in a third of the time that a new one takes.

use playback::shape_diff::predecessors;
use scene::Shape;
use web_sys::Element;

use crate::paint::SVG_NAMESPACE;

/// An SVG element that has one child for each shape.
pub struct ShapeList {
    parent: Element,
    children: Vec<Child>,
}

/// The element of a shape.
struct Child {
    shape: Shape,
    element: Element,
    /// The attributes that the element has.
    attributes: Vec<(&'static str, String)>,
}

impl ShapeList {
    /// Wraps an element that has no children.
    pub fn new(parent: Element) -> Self {
        let children = Vec::new();
        ShapeList { parent, children }
    }

    /// Appends an empty group to an element, and wraps it.
    pub fn in_new_group(outer: &Element) -> Option<Self> {
        let group = create_element(outer, "g")?;
        outer.append_child(&group).ok()?;
        Some(ShapeList::new(group))
    }

    /// The element that contains the shapes.
    pub fn parent(&self) -> &Element {
        &self.parent
    }

    /// Replaces the shapes with `new`, given in paint order.
    pub fn update(&mut self, new: &[&Shape]) {
        let old_shapes = Vec::from_iter(self.children.iter().map(|child| &child.shape));
        if old_shapes == new {
            return;
        }
        let predecessors = predecessors(&old_shapes, new);
        let mut old = std::mem::take(&mut self.children).into_iter();
        let old_count = old.len();
        for (shape, predecessor) in new.iter().zip(predecessors) {
            let child = match predecessor {
                Some(index) => {
                    let skipped = index - (old_count - old.len());
                    (old.by_ref().take(skipped)).for_each(|child| child.element.remove());
                    old.next().map(|child| child.moved_to(shape))
                }
                None => Child::insert(shape, &self.parent, old.as_slice().first()),
            };
            self.children.extend(child);
        }
        old.for_each(|child| child.element.remove());
    }
}

impl Child {
    /// Creates the element of a shape before another child, or else at the end.
    fn insert(shape: &Shape, parent: &Element, before: Option<&Child>) -> Option<Self> {
        let (tag, _, text) = shape.element();
        let mut child = Child {
            shape: shape.clone(),
            element: create_element(parent, tag)?,
            attributes: Vec::new(),
        };
        child.write_attributes();
        if !text.is_empty() {
            child.element.set_text_content(Some(text));
        }
        let before = before.map(|before| &*before.element);
        parent.insert_before(&child.element, before).ok()?;
        Some(child)
    }

    /// Shows a shape that differs at most in its position and size.
    fn moved_to(mut self, shape: &Shape) -> Self {
        if self.shape.form != shape.form {
            self.shape.form = shape.form.clone();
            self.write_attributes();
        }
        self
    }

    /// Writes those attributes of the shape that the element lacks, and removes the others.
    fn write_attributes(&mut self) {
        let (_, attributes, _) = self.shape.element();
        let attributes = attributes.into_iter();
        let new = Vec::from_iter(attributes.map(|(name, value)| (name, value.into_owned())));
        for (name, value) in new.iter().filter(|new| !self.attributes.contains(new)) {
            let _ = self.element.set_attribute(name, value);
        }
        for (name, _) in &self.attributes {
            if new.iter().all(|(new_name, _)| new_name != name) {
                let _ = self.element.remove_attribute(name);
            }
        }
        self.attributes = new;
    }
}

fn create_element(neighbour: &Element, tag: &str) -> Option<Element> {
    let document = neighbour.owner_document()?;
    document.create_element_ns(Some(SVG_NAMESPACE), tag).ok()
}
