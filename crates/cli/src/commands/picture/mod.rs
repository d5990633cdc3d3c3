//! `replicascope picture`: draws a run as SVG, PNG, PDF or GIF, showing the stage (replicas and clients) or the space-time diagram.
//! [`model`] opens the run, [`moments`] chooses the times to draw, and this file renders and writes the frames.
//! A `Still` is a run that can be drawn at any time, a *shot* is one time to draw, and the `surround` is what the playground
//! draws around its run.

mod language;
mod model;
mod moments;

use std::path::{Path, PathBuf};

use renderer::{FrameTiming, Renderer};
use scene::diagram::DiagramView;
use scene::export::frames::{Frames, PictureStyle, Subject};
use scene::export::shots::{STEPS_MAX, Shot};

use crate::arguments::formats::PictureFormat;
use crate::arguments::picture::{PictureArguments, Theme};
use crate::output::files;
use crate::output::progress::Progress;
use crate::{Outcome, display_name};
use model::PictureSource;

/// The most pixels of a PNG, and of each frame of a GIF.
const PNG_PIXELS_MAX: u32 = 40_000_000;
const GIF_PIXELS_MAX: u32 = 4_000_000;
/// The most characters that a warning about missing fonts lists.
const MISSING_MAX: usize = 8;

/// Writes the pictures, and prints their names.
pub fn picture(arguments: &PictureArguments) -> Result<Outcome, String> {
    let catalogue = arguments.lang.as_deref().unwrap_or(Path::new(""));
    let inputs = [&*arguments.file, catalogue.as_os_str()];
    files::check_output(arguments.path(), &inputs)?;
    let PictureSource {
        mut still,
        moments,
        surround,
        is_diagram,
        theme,
        promise,
    } = PictureSource::open(arguments)?;
    let plan = moments.plan(&mut still, arguments)?;
    still.seek(plan.shots[0].at);
    let style = PictureStyle {
        subject: if is_diagram {
            Subject::Diagram(DiagramView {
                is_true_time: arguments.true_time,
                ..still.diagram_view(plan.window)
            })
        } else {
            Subject::Stage
        },
        size: arguments.size,
        has_text: !arguments.no_words,
        hides_verdicts: arguments.exam,
        promise,
    };
    let mut frames = Frames::with_annotations(still, &plan.shots, style, surround);
    check_size(arguments, frames.size())?;

    let theme = match theme {
        None | Some(Theme::Light) => renderer::Theme::Light,
        Some(Theme::Dark) => renderer::Theme::Dark,
    };
    let mut renderer = Renderer::new(theme, arguments.scale());
    let rendered = render(&mut renderer, &mut frames, &plan.shots, arguments)?;
    for (path, _) in &rendered {
        files::check_output(path, &inputs)?;
    }
    files::write(&rendered)?;
    let names = (rendered.iter()).map(|(path, _)| display_name(path.as_os_str()) + "\n");
    let warnings = [
        plan.warning,
        font_warning(&renderer),
        stale_files_warning(arguments, rendered.len()),
    ];
    Ok(Outcome {
        warnings: warnings.into_iter().flatten().collect(),
        ..Outcome::ok(names.collect::<String>())
    })
}

fn check_size(arguments: &PictureArguments, (width, height): (u32, u32)) -> Result<(), String> {
    let (kind, pixels_max) = match arguments.output.format {
        PictureFormat::Png => ("PNG", PNG_PIXELS_MAX),
        PictureFormat::Gif => ("GIF", GIF_PIXELS_MAX),
        PictureFormat::Svg | PictureFormat::Pdf => return Ok(()),
    };
    let [width, height] =
        [width, height].map(|side| (side as f32 * arguments.scale()).round() as u32);
    if width.saturating_mul(height) <= pixels_max {
        Ok(())
    } else {
        Err(format!(
            "a {kind} of {width}x{height} pixels is not allowed: at most {} million. Choose a smaller --size or --scale",
            pixels_max / 1_000_000
        ))
    }
}

/// Renders the frames. Returns the path and the content of each file.
fn render(
    renderer: &mut Renderer,
    frames: &mut Frames,
    shots: &[Shot],
    arguments: &PictureArguments,
) -> Result<Vec<(PathBuf, Vec<u8>)>, String> {
    let path = arguments.path();
    let mut progress = (shots.len() > 1).then(|| Progress::new(shots.len() as u64, "frames"));
    let mut draw = |index: usize| {
        if let Some(progress) = &mut progress {
            progress.set_position(index as u64);
        }
        frames.svg(shots[index].at)
    };
    let encode = match arguments.output.format {
        PictureFormat::Svg => Renderer::svg,
        PictureFormat::Png => Renderer::png,
        PictureFormat::Pdf => Renderer::pdf,
        PictureFormat::Gif => {
            let timings = shots.iter().map(|shot| FrameTiming {
                duration_ms: shot.duration_ms,
                is_required: shot.is_step,
            });
            let timings: Vec<FrameTiming> = timings.collect();
            let gif = renderer.gif(&timings, &mut draw)?;
            return Ok(vec![(path.to_owned(), gif)]);
        }
    };
    let files = (0..shots.len()).map(|index| {
        let path = if arguments.steps {
            numbered(path, index + 1)
        } else {
            path.to_owned()
        };
        Ok((path, encode(renderer, &draw(index))?))
    });
    files.collect()
}

/// Turns `a.png` into `a-01.png`.
fn numbered(path: &Path, number: usize) -> PathBuf {
    let mut name = path.file_stem().unwrap_or_default().to_owned();
    name.push(format!("-{number:02}"));
    if let Some(extension) = path.extension() {
        name.push(".");
        name.push(extension);
    }
    path.with_file_name(name)
}

/// A warning if older files look like further steps. They are not deleted, because they may be the user's own.
fn stale_files_warning(arguments: &PictureArguments, steps: usize) -> Option<String> {
    if !arguments.steps || arguments.output.format == PictureFormat::Gif {
        return None;
    }
    let later = (steps + 1..=STEPS_MAX).map(|number| numbered(arguments.path(), number));
    let later = later.filter(|path| path.exists());
    let names = Vec::from_iter(later.map(|path| display_name(path.as_os_str())));
    (!names.is_empty()).then(|| {
        format!(
            "the last step is number {steps}, but older files have later numbers. If they are from another run, delete them: {}",
            names.join(", ")
        )
    })
}

fn font_warning(renderer: &Renderer) -> Option<String> {
    let describe = |c: char| format!("{c} (U+{:04X})", u32::from(c));
    let mut all: Vec<String> = renderer.missing_characters().map(describe).collect();
    if all.len() > MISSING_MAX {
        let more = all.len() - (MISSING_MAX - 1);
        all.splice(MISSING_MAX - 1.., [format!("{more} more characters")]);
    }
    (!all.is_empty()).then(|| {
        format!(
            "no font was found for {}, so the picture has boxes there. Install a font for this script, such as Noto Sans CJK \
             for Chinese, or write an SVG",
            text::phrase::listed(&all)
        )
    })
}
