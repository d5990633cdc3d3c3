//! `picture`: a run as SVG, PNG, PDF or GIF.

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
use crate::{Outcome, shown};
use model::Model;

/// How many pixels a PNG has at most, and each frame of a GIF.
const PNG_PIXELS_MAX: u32 = 40_000_000;
const GIF_PIXELS_MAX: u32 = 4_000_000;
/// How many characters a complaint about the fonts names.
const MISSING_MAX: usize = 8;

/// Writes the pictures, and prints their names.
pub fn picture(arguments: &PictureArguments) -> Result<Outcome, String> {
    let catalogue = arguments.lang.as_deref().unwrap_or(Path::new(""));
    let inputs = [&*arguments.file, catalogue.as_os_str()];
    files::check_output(arguments.path(), &inputs)?;
    let Model {
        mut still,
        moments,
        surround,
        is_diagram,
        theme,
        promise,
    } = Model::open(arguments)?;
    let plan = moments.plan(&mut still, arguments)?;
    still.seek(plan.shots[0].at);
    let look = PictureStyle {
        subject: if is_diagram {
            Subject::Diagram(DiagramView {
                is_true_time: arguments.true_time,
                ..still.diagram_view(plan.span)
            })
        } else {
            Subject::Stage
        },
        size: arguments.size,
        has_words: !arguments.no_words,
        hides_verdicts: arguments.exam,
        promise,
    };
    let mut frames = Frames::surrounded(still, &plan.shots, look, surround);
    check_size(arguments, frames.size())?;

    let theme = match theme {
        None | Some(Theme::Light) => renderer::Theme::Light,
        Some(Theme::Dark) => renderer::Theme::Dark,
    };
    let mut painter = Renderer::new(theme, arguments.scale());
    let painted = paint(&mut painter, &mut frames, &plan.shots, arguments)?;
    for (path, _) in &painted {
        files::check_output(path, &inputs)?;
    }
    files::write(&painted)?;
    let names = painted
        .iter()
        .map(|(path, _)| shown(path.as_os_str()) + "\n");
    Ok(Outcome {
        complaints: plan
            .complaint
            .into_iter()
            .chain(missing(&painter))
            .chain(left_over(arguments, painted.len()))
            .collect(),
        ..Outcome::fine(names.collect::<String>())
    })
}

fn check_size(arguments: &PictureArguments, (width, height): (u32, u32)) -> Result<(), String> {
    let (kind, most) = match arguments.output.format {
        PictureFormat::Png => ("PNG", PNG_PIXELS_MAX),
        PictureFormat::Gif => ("GIF", GIF_PIXELS_MAX),
        PictureFormat::Svg | PictureFormat::Pdf => return Ok(()),
    };
    let [width, height] = [width, height].map(|it| (it as f32 * arguments.scale()).round() as u32);
    if width.saturating_mul(height) <= most {
        Ok(())
    } else {
        Err(format!(
            "a {kind} of {width}x{height} pixels is not allowed: at most {} million. Choose a smaller --size or --scale",
            most / 1_000_000
        ))
    }
}

/// The files, with their contents.
fn paint(
    painter: &mut Renderer,
    frames: &mut Frames,
    shots: &[Shot],
    arguments: &PictureArguments,
) -> Result<Vec<(PathBuf, Vec<u8>)>, String> {
    let path = arguments.path();
    let mut progress = (shots.len() > 1).then(|| Progress::new(shots.len() as u64, "frames"));
    let mut draw = |index: usize| {
        if let Some(progress) = &mut progress {
            progress.reach(index as u64);
        }
        frames.svg(shots[index].at)
    };
    let one = match arguments.output.format {
        PictureFormat::Svg => Renderer::svg,
        PictureFormat::Png => Renderer::png,
        PictureFormat::Pdf => Renderer::pdf,
        PictureFormat::Gif => {
            let timings = shots.iter().map(|shot| FrameTiming {
                ms: shot.ms,
                is_needed: shot.is_step,
            });
            let timings: Vec<FrameTiming> = timings.collect();
            let gif = painter.gif(&timings, &mut draw)?;
            return Ok(vec![(path.to_owned(), gif)]);
        }
    };
    let each = (0..shots.len()).map(|index| {
        let path = if arguments.steps {
            numbered(path, index + 1)
        } else {
            path.to_owned()
        };
        Ok((path, one(painter, &draw(index))?))
    });
    each.collect()
}

/// `a.png` as `a-01.png`.
fn numbered(path: &Path, number: usize) -> PathBuf {
    let mut name = path.file_stem().unwrap_or_default().to_owned();
    name.push(format!("-{number:02}"));
    if let Some(ending) = path.extension() {
        name.push(".");
        name.push(ending);
    }
    path.with_file_name(name)
}

/// A complaint if older files look like further steps. They are not deleted, because they may be the user's own.
fn left_over(arguments: &PictureArguments, steps: usize) -> Option<String> {
    if !arguments.steps || arguments.output.format == PictureFormat::Gif {
        return None;
    }
    let later = (steps + 1..=STEPS_MAX).map(|number| numbered(arguments.path(), number));
    let later = later.filter(|path| path.exists());
    let names = Vec::from_iter(later.map(|path| shown(path.as_os_str())));
    (!names.is_empty()).then(|| {
        format!(
            "the last step is number {steps}, but older files have later numbers. If they are from another run, delete them: {}",
            names.join(", ")
        )
    })
}

fn missing(painter: &Renderer) -> Option<String> {
    let named = |it: char| format!("{it} (U+{:04X})", u32::from(it));
    let mut all: Vec<String> = painter.missing().map(named).collect();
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
