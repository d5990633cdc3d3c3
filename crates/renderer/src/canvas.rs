//! Paints the frames of an animation, and reuses the work of the frame before.
//!
//! Most shapes of a frame were in the last one too, perhaps elsewhere. Such a shape is not parsed or laid out again. If it is also in
//! the same place and on the same pixels, its result is copied. So each frame has exactly the pixels that it would have alone.

use std::collections::HashMap;
use std::mem;
use std::ops::Range;

use resvg::tiny_skia::{BYTES_PER_PIXEL, Color, IntRect, Pixmap, Transform};
use resvg::usvg::Tree;

use crate::fonts::Fonts;
use crate::style::StyledDrawing;

/// How far anti-aliasing and hairlines may reach beyond a shape's bounding box.
const MARGIN_PIXELS: f32 = 2.0;
/// The patches of one frame together cover at most this many times its area.
const PATCHED_AREAS_MAX: usize = 6;

/// The pixels of the latest frame, and what is known about its shapes.
pub struct Canvas {
    pub pixels: Pixmap,
    /// By their markup.
    shapes: HashMap<String, Painted>,
}

/// A shape that has been painted.
struct Painted {
    tree: Tree,
    /// Where it was painted last.
    transform: Option<Transform>,
    /// `None` until it has been painted there twice: most shapes that move would never use it.
    patch: Option<Patch>,
}

/// The pixels around a shape, before and after it was painted.
struct Patch {
    before: Vec<u8>,
    after: Vec<u8>,
}

impl Canvas {
    /// A canvas with `scale` pixels for each pixel of a drawing.
    pub fn new(drawing: &StyledDrawing, scale: f32) -> Result<Canvas, String> {
        let [width, height] = drawing.size.map(|length| (length * scale).round() as u32);
        Ok(Canvas {
            pixels: Pixmap::new(width, height).ok_or("the drawing has no size")?,
            shapes: HashMap::new(),
        })
    }

    /// Replaces the pixels with those of a drawing.
    pub fn paint(&mut self, drawing: &StyledDrawing, fonts: &mut Fonts) -> Result<(), String> {
        let pixels = &mut self.pixels;
        pixels.fill(Color::TRANSPARENT);
        // The drawing covers whole pixels, so that no edge is transparent.
        let [width, height] = drawing.size;
        let scale = Transform::from_scale(
            pixels.width() as f32 / width,
            pixels.height() as f32 / height,
        );
        let mut earlier = mem::take(&mut self.shapes);
        let mut spare_bytes = PATCHED_AREAS_MAX * pixels.data().len();
        for (markup, transforms) in drawing.shapes() {
            let known = (earlier.remove_entry(markup)).or_else(|| self.shapes.remove_entry(markup));
            let (markup, mut shape) = match known {
                Some(known) => known,
                None => {
                    let shape = Painted {
                        tree: fonts.lay_out(&drawing.svg_with(markup))?,
                        transform: None,
                        patch: None,
                    };
                    (markup.to_owned(), shape)
                }
            };
            let transform = transforms
                .iter()
                .fold(scale, |all, next| all.pre_concat(*next));
            shape.paint(transform, pixels, &mut spare_bytes);
            self.shapes.insert(markup, shape);
        }
        Ok(())
    }
}

impl Painted {
    /// A patch is kept only if its size can be taken from `spare_bytes`.
    fn paint(&mut self, transform: Transform, pixels: &mut Pixmap, spare_bytes: &mut usize) {
        let (patch, rows) = (self.patch.take(), self.rows(transform, pixels));
        let bytes = rows.iter().map(Range::len).sum();
        let has_moved = self.transform.replace(transform) != Some(transform);
        if has_moved || !(1..=*spare_bytes).contains(&bytes) {
            return resvg::render(&self.tree, transform, &mut pixels.as_mut());
        }
        *spare_bytes -= bytes;
        let row_bytes = rows[0].len();
        let fits = |patch: &Patch| {
            let current = rows.iter().map(|row| &pixels.data()[row.clone()]);
            current.eq(patch.before.chunks(row_bytes))
        };
        let copy = |pixels: &Pixmap| {
            Vec::from_iter(rows.iter().map(|row| &pixels.data()[row.clone()])).concat()
        };
        self.patch = Some(match patch.filter(fits) {
            Some(patch) => {
                for (row, after) in rows.iter().zip(patch.after.chunks(row_bytes)) {
                    pixels.data_mut()[row.clone()].copy_from_slice(after);
                }
                patch
            }
            None => {
                let before = copy(pixels);
                resvg::render(&self.tree, transform, &mut pixels.as_mut());
                let after = copy(pixels);
                Patch { before, after }
            }
        });
    }

    /// The bytes of each row of the rectangle that the shape may paint.
    fn rows(&self, transform: Transform, pixels: &Pixmap) -> Vec<Range<usize>> {
        let area = || {
            let bounds = self
                .tree
                .root()
                .stroke_bounding_box()
                .transform(transform)?;
            let bounds = bounds.outset(MARGIN_PIXELS, MARGIN_PIXELS)?.round_out()?;
            bounds.intersect(&IntRect::from_xywh(0, 0, pixels.width(), pixels.height())?)
        };
        let offset = |x, y| (y as usize * pixels.width() as usize + x as usize) * BYTES_PER_PIXEL;
        let rows = |area: IntRect| {
            (area.top()..area.bottom())
                .map(move |y| offset(area.left(), y)..offset(area.right(), y))
        };
        area().into_iter().flat_map(rows).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Theme;
    use crate::style::Styler;

    #[test]
    fn a_frame_reuses_earlier_work_and_has_the_pixels_that_it_would_have_alone() {
        let (mut styler, mut fonts) = (Styler::new(Theme::Light), Fonts::new());
        // A square moves away from under a text, rests, and comes back.
        let drawings = [0.0, 3.3, 60.0, 60.0, 60.0, 3.3].map(|x| {
            let shapes = format!(
                "<rect class='cell' width='99' height='40'/>\
                 <g transform='scale(0.9)'><g class='v1' transform='translate({x} 2)'><rect class='disc' width='20' height='20'/></g></g>\
                 <text class='wait' x='5' y='20'>waits</text><text class='wait' x='5' y='20'>waits</text>"
            );
            let drawing = format!("<svg class='scene' width='99' height='40'>{shapes}</svg>");
            styler.style(&drawing).unwrap()
        });
        let mut canvas = Canvas::new(&drawings[0], 2.0).unwrap();
        let mut patches = Vec::new();
        for drawing in &drawings {
            canvas.paint(drawing, &mut fonts).unwrap();
            let mut alone = Canvas::new(drawing, 2.0).unwrap().pixels;
            let tree = fonts.lay_out(&drawing.to_svg()).unwrap();
            resvg::render(&tree, Transform::from_scale(2.0, 2.0), &mut alone.as_mut());
            assert!(canvas.pixels == alone);
            let shapes = canvas.shapes.values();
            patches.push(shapes.filter(|shape| shape.patch.is_some()).count());
        }
        assert_eq!(patches, [1, 2, 2, 3, 3, 2]);
    }
}
