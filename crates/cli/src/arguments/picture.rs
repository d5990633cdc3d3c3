//! The options of `replicascope picture` as a clap type (its doc comments are the help text), and the rules across them.
//!
//! A *story* is an example scenario, which is about one *promise* (consistency guarantee). The *stage* is the picture of the
//! replicas and clients at one moment, and a *step* is one narrated moment.

use std::ffi::OsString;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use app_logic::links::address::LinkedMoment;
use clap::{Args, ValueEnum, ValueHint::FilePath};
use replication::primitives::time::SimTime;
use replication::scenario::limits::INTEGER_MAX;
use serde_json::Value as Json;

use super::formats::PictureFormat;
use super::output::Output;
use super::values::{change, up_to};
use super::{FILE, SEED, SET};

const WIDTHS: RangeInclusive<u32> = 320..=3840;
const HEIGHTS: RangeInclusive<u32> = 200..=2160;
const SCALES: RangeInclusive<f32> = 0.25..=4.0;

#[derive(Debug, PartialEq, Args)]
#[command(mut_arg("output", |output| output.required(true).help("The file to write")))]
pub struct PictureArguments {
    #[arg(value_name = "STORY", help = FILE, value_hint = FilePath)]
    pub file: OsString,
    #[command(flatten)]
    pub output: Output<PictureFormat>,
    /// Time to draw: milliseconds, a time such as `5s`, `broken` (when the story's promise breaks), `key` (its key moment), or `end`
    #[arg(long, value_name = "MOMENT", value_parser = moment, conflicts_with_all = ["from", "to", "steps"])]
    pub at: Option<MomentChoice>,
    /// Start time of a GIF, the steps or the diagram
    #[arg(long, value_name = "MOMENT", value_parser = moment)]
    pub from: Option<MomentChoice>,
    /// End time of a GIF, the steps or the diagram
    #[arg(long, value_name = "MOMENT", value_parser = moment)]
    pub to: Option<MomentChoice>,
    /// Draw each narrated step, at most 99, at one size: `a-01.png`, `a-02.png` and so on, or frames of a GIF
    #[arg(long, overrides_with = "steps")]
    pub steps: bool,
    /// Draw the space-time diagram instead of the stage
    #[arg(long, overrides_with = "diagram")]
    pub diagram: bool,
    /// Space the diagram's events by time instead of order
    #[arg(long, overrides_with = "true_time")]
    pub true_time: bool,
    /// For exams: omit violation marks, title and caption
    #[arg(long, overrides_with = "exam")]
    pub exam: bool,
    /// Omit the title and caption
    #[arg(long, overrides_with = "no_words")]
    pub no_words: bool,
    /// Colour theme. Default: that of a URL, otherwise light
    #[arg(long, value_name = "NAME")]
    pub theme: Option<Theme>,
    /// `en`, `es`, `zh`, or a catalogue file. Default: the story's language
    #[arg(long, value_name = "LANGUAGE", value_hint = FilePath)]
    pub lang: Option<PathBuf>,
    /// Size in pixels, 320x200 to 3840x2160. Default: 800 wide, height to fit
    #[arg(long, value_name = "WIDTHxHEIGHT", value_parser = size)]
    pub size: Option<(u32, u32)>,
    /// Scale factor for PNG or GIF, 0.25 to 4. Default: 2 for a PNG without `--size`, otherwise 1
    #[arg(long, value_name = "N", value_parser = scale)]
    scale: Option<f32>,
    #[arg(long, value_name = "S", help = SEED, value_parser = up_to(INTEGER_MAX))]
    pub seed: Option<u64>,
    #[arg(long = "set", value_name = "POINTER=VALUE", help = SET, value_parser = change)]
    pub changes: Vec<(String, Json)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Theme {
    Light,
    Dark,
}

/// A time as an option gives it, before the run is made. `Broken` is when the story's promise breaks, and `Key` the most telling moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MomentChoice {
    At(SimTime),
    Broken,
    Key,
    End,
}

impl PictureArguments {
    /// The file to write.
    pub fn path(&self) -> &Path {
        self.output.file().expect("the arguments were checked")
    }

    /// The scale factor of a PNG or a GIF.
    pub fn scale(&self) -> f32 {
        let is_default_png = self.output.format == PictureFormat::Png && self.size.is_none();
        self.scale.unwrap_or(if is_default_png { 2.0 } else { 1.0 })
    }

    /// Whether `--from` or `--to` is given.
    pub fn has_span(&self) -> bool {
        self.from.is_some() || self.to.is_some()
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let format = self.output.format;
        let is_file = |path: &Path| !path.to_string_lossy().ends_with(std::path::is_separator);
        if !self.output.file().is_some_and(is_file) {
            let path = self.output.path.clone().unwrap_or_default();
            return Err(format!(
                "--output: {path:?} is not allowed: the name of a file, such as figure.png"
            ));
        }
        if self.true_time && !self.diagram {
            return Err("--true-time needs --diagram: the stage has no time axis".to_owned());
        }
        if self.has_span() && format != PictureFormat::Gif && !self.steps && !self.diagram {
            let option = if self.from.is_some() {
                "--from"
            } else {
                "--to"
            };
            return Err(format!(
                "{option} needs a GIF, --steps or --diagram: one picture of the stage shows one moment, which --at chooses"
            ));
        }
        if self.scale.is_some() && matches!(format, PictureFormat::Svg | PictureFormat::Pdf) {
            Err("--scale needs a PNG or a GIF: an SVG or a PDF is sharp at any size".to_owned())
        } else {
            Ok(())
        }
    }
}

/// Parses a moment: any value that `at` takes in a URL, `end`, or milliseconds.
fn moment(text: &str) -> Result<MomentChoice, &'static str> {
    match (LinkedMoment::parse(text), text.parse::<f64>()) {
        (Some(LinkedMoment::Time(at)), _) => Ok(MomentChoice::At(at)),
        (Some(LinkedMoment::FirstViolation), _) => Ok(MomentChoice::Broken),
        (Some(LinkedMoment::Key), _) => Ok(MomentChoice::Key),
        _ if text == "end" => Ok(MomentChoice::End),
        // A script may compute a time with any number of decimals.
        (_, Ok(ms)) if ms >= 0.0 && ms.is_finite() => {
            Ok(MomentChoice::At(SimTime((ms * 1000.0).round() as u64)))
        }
        _ => Err("milliseconds from 0 on, as 1250.5, a time such as 5s, or broken, key or end"),
    }
}

fn size(text: &str) -> Result<(u32, u32), String> {
    let (width, height) = text.split_once(['x', 'X', '×']).unwrap_or_default();
    match (width.parse(), height.parse()) {
        (Ok(width), Ok(height)) if WIDTHS.contains(&width) && HEIGHTS.contains(&height) => {
            Ok((width, height))
        }
        _ => Err(format!(
            "WIDTHxHEIGHT, from {}x{} to {}x{}",
            WIDTHS.start(),
            HEIGHTS.start(),
            WIDTHS.end(),
            HEIGHTS.end()
        )),
    }
}

fn scale(text: &str) -> Result<f32, String> {
    let scale = text.parse().ok().filter(|scale| SCALES.contains(scale));
    scale.ok_or_else(|| format!("a number from {} to {}", SCALES.start(), SCALES.end()))
}
