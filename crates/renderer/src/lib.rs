//! Turns the drawings of the crate `scene` into SVG, PNG, PDF and GIF, without a browser.
//!
//! A drawing is SVG whose shapes have classes. The page's own style sheets give them their looks, and `resvg` paints them
//! with the fonts in `fonts/`. Nothing here knows about replication, or writes a file.

#![forbid(unsafe_code)]

mod canvas;
mod fonts;
mod sheets;
mod style;

use animation::Animation;
use krilla::Document;
use krilla::geom::Size;
use krilla::page::PageSettings;
use krilla_svg::{SurfaceExt, SvgSettings};
use resvg::tiny_skia::Pixmap;

pub use animation::FrameTiming;
use canvas::Canvas;
use fonts::Fonts;
pub use sheets::Theme;
use style::Styler;

/// Turns drawings into the bytes of files. Each method fails, with an error message, only if a drawing is not what the scene writes.
pub struct Renderer {
    styler: Styler,
    fonts: Fonts,
    scale: f32,
}

impl Renderer {
    /// Returns a renderer whose PNGs and GIFs have `scale` pixels for each pixel of a drawing.
    pub fn new(theme: Theme, scale: f32) -> Renderer {
        Renderer {
            styler: Styler::new(theme),
            fonts: Fonts::new(),
            scale,
        }
    }

    /// Returns the characters that were painted as boxes so far, because no font has them.
    pub fn missing_characters(&self) -> impl Iterator<Item = char> {
        self.fonts.missing_characters()
    }

    /// Renders SVG that needs no style sheet. Text stays text, so the program that shows it chooses the fonts.
    pub fn svg(&mut self, drawing: &str) -> Result<Vec<u8>, String> {
        Ok(self.styler.style(drawing)?.to_svg().into_bytes())
    }

    /// Renders a PNG.
    pub fn png(&mut self, drawing: &str) -> Result<Vec<u8>, String> {
        let styled = self.styler.style(drawing)?;
        let mut canvas = Canvas::new(&styled, self.scale)?;
        canvas.paint(&styled, &mut self.fonts)?;
        encode_png(&canvas.pixels).map_err(|error| error.to_string())
    }

    /// Renders a PDF of one page, with its fonts embedded. A pixel of the drawing is a point.
    pub fn pdf(&mut self, drawing: &str) -> Result<Vec<u8>, String> {
        let styled = self.styler.style(drawing)?;
        let tree = self.fonts.lay_out(&styled.to_svg_with_separate_halos())?;
        let size = Size::from_wh(tree.size().width(), tree.size().height());
        let size = size.ok_or("the drawing has no size")?;
        let mut document = Document::new();
        let mut page = document.start_page_with(PageSettings::new(size));
        page.surface().draw_svg(&tree, size, SvgSettings::default());
        page.finish();
        document.finish().map_err(|error| error.to_string())
    }

    /// Renders a looping GIF. `draw` is called with rising frame indexes, and must return drawings of one size.
    pub fn gif(
        &mut self,
        timings: &[FrameTiming],
        draw: &mut dyn FnMut(usize) -> String,
    ) -> Result<Vec<u8>, String> {
        let mut animation = Animation::new(timings);
        let mut canvas = None;
        for (index, timing) in timings.iter().enumerate() {
            if animation.has_room_for(*timing) {
                let styled = self.styler.style(&draw(index))?;
                let canvas = match &mut canvas {
                    Some(canvas) => canvas,
                    None => canvas.insert(Canvas::new(&styled, self.scale)?),
                };
                canvas.paint(&styled, &mut self.fonts)?;
                animation.add_frame(canvas.pixels.data(), canvas.pixels.width() as usize);
            }
            animation.add_delay(*timing);
        }
        animation.finish().map_err(|error| error.to_string())
    }
}

/// Replaces `Pixmap::encode_png`, which hardly compresses, and keeps the alpha channel that no picture uses.
fn encode_png(pixels: &Pixmap) -> Result<Vec<u8>, png::EncodingError> {
    let mut rgb = Vec::with_capacity(pixels.data().len());
    for pixel in pixels.data().as_chunks::<4>().0 {
        rgb.extend_from_slice(&pixel[..3]);
    }
    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, pixels.width(), pixels.height());
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_compression(png::Compression::Balanced);
    encoder.set_filter(png::Filter::NoFilter);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(&rgb)?;
    writer.finish()?;
    Ok(file)
}
