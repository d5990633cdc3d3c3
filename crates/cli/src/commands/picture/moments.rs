//! Turns `--at`, `--from`, `--to` and `--steps` into the shots to draw: one for a still picture, several for steps or a GIF.
//!
//! A *shot* is one time to draw, and a *step* is a narrated moment. A *story* is a hand-written scenario about one *promise*
//! (consistency guarantee). A *round* is a scenario from the playground, perhaps of *live traffic*, whose GIF is a loop.

use std::sync::Arc;

use playground::picture::{animation_span, loop_near};
use playground::{Activity, playback_start};
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use scene::diagram::Window;
use scene::export::shots::{STEPS_MAX, Shot, animation, longest_span, pause, steps};
use scene::export::still::Still;
use text::number::decimal;

use crate::arguments::formats::PictureFormat;
use crate::arguments::picture::{MomentChoice, PictureArguments};

/// The times that options can refer to by name, and the defaults.
pub struct Moments {
    /// `broken`: when the story's promise is violated, if it is.
    violation: Option<SimTime>,
    /// `key`: the moment that best represents the run.
    highlight: SimTime,
    /// The time to draw without `--at`: that of a URL, or else `highlight`.
    default: SimTime,
    end: SimTime,
    /// For a round (one run) of the playground: the window of a GIF or of the steps, without `--from` and `--to`.
    round_window: Option<Window>,
}

/// What to draw.
pub struct PicturePlan {
    pub shots: Vec<Shot>,
    /// The time window that the shots cover. `None` for a picture of a single moment.
    pub window: Option<Window>,
    /// A warning if a part of the run had to be left out.
    pub warning: Option<String>,
}

impl Moments {
    /// Plays the run to its end, and finds its moments. `highlight` is the one that the story names, if any.
    pub fn of(still: &mut Still, story: &Scenario, highlight: Option<SimTime>) -> Moments {
        still.seek(SimTime(u64::MAX));
        let (violation, end) = (still.violation_time(story), still.run().now());
        let highlight = (highlight.or(violation)).unwrap_or_else(|| still.key_moment());
        Moments {
            violation,
            highlight,
            default: highlight,
            end,
            round_window: None,
        }
    }

    /// The moments of a round of the playground. `linked` is the time in its URL, where a loop of live traffic begins.
    pub fn of_round(still: &mut Still, highlight: SimTime, linked: Option<SimTime>) -> Moments {
        let round = Arc::clone(still.run().scenario());
        let Moments { violation, end, .. } = Moments::of(still, &round, None);
        let round_window = match (Activity::from_scenario(&round), linked) {
            (Some(Activity::Live), Some(at)) => loop_near(still.run(), at),
            // The default span, with neither bound given.
            _ => animation_span(still.run(), None, None),
        };
        Moments {
            // Playback skips the round's warm-up, so a violation in it is replaced by the highlight.
            violation: violation.map(|at| {
                if at < playback_start(&round) {
                    highlight
                } else {
                    at
                }
            }),
            highlight: highlight.min(end),
            default: linked.unwrap_or(highlight).min(end),
            end,
            round_window: Some(round_window),
        }
    }

    pub fn plan(
        &self,
        still: &mut Still,
        arguments: &PictureArguments,
    ) -> Result<PicturePlan, String> {
        let at = self.resolve("--at", arguments.at)?;
        let mut from = self.resolve("--from", arguments.from)?;
        let mut to = self.resolve("--to", arguments.to)?;
        let has_bounds = arguments.has_span();
        // A round of the playground has its own defaults for the bounds that are not given.
        if let Some(mut defaults) = self.round_window {
            if has_bounds {
                defaults = animation_span(still.run(), from, to);
            }
            from = from.or(Some(SimTime(defaults.from_us)));
            to = to.or(Some(SimTime(defaults.to_us)));
        }
        let (first, last) = (from.unwrap_or_default(), to.unwrap_or(self.end));
        if has_bounds && first >= last {
            return Err(format!(
                "the span from {} to {} is not allowed: --from has to be before --to, and before the end of the run",
                ms(first.0),
                ms(last.0)
            ));
        }
        let has_captions = !arguments.no_words && !arguments.exam;
        let is_animated = arguments.output.format == PictureFormat::Gif && at.is_none();
        let (mut window, mut warning) = (Window::new(first.0, last.0), None);
        let shots = if arguments.steps {
            let times = steps(still, window);
            if times.len() > STEPS_MAX {
                return Err(format!(
                    "--steps: {} steps are not allowed: at most {STEPS_MAX}. Choose a part of the run with --from and --to",
                    times.len()
                ));
            }
            // `pause` makes a shot that holds still at one time.
            Vec::from_iter(times.into_iter().map(|at| pause(still, at, has_captions)))
        } else if is_animated {
            // A GIF has a maximum length. Unless both bounds are fixed, the window is shortened to fit.
            let fitting = longest_span(still, from, to, self.default);
            if fitting != window {
                let (begin, end) = (ms(fitting.from_us), ms(fitting.to_us));
                if from.is_some() && to.is_some() {
                    return Err(format!(
                        "--to: {} is not allowed: a GIF of this run that begins at {begin} has to end by {end}",
                        ms(last.0)
                    ));
                }
                warning = Some(format!(
                    "the run is too long for one GIF, so this one shows {begin} to {end}. --from and --to choose another part"
                ));
            }
            window = fitting;
            animation(still, window, has_captions)
        } else {
            let default = match self.violation {
                _ if has_bounds => last,
                // A diagram shows the story's violation, which is not always its highlight.
                Some(violation) if arguments.diagram && self.round_window.is_none() => violation,
                _ => self.default,
            };
            vec![pause(still, at.unwrap_or(default), has_captions)]
        };
        let window = (arguments.steps || is_animated || has_bounds).then_some(window);
        Ok(PicturePlan {
            shots,
            window,
            warning,
        })
    }

    /// Converts the value of an option to a time. The error names the `option`.
    fn resolve(
        &self,
        option: &str,
        moment: Option<MomentChoice>,
    ) -> Result<Option<SimTime>, String> {
        match moment {
            None => Ok(None),
            Some(MomentChoice::Key) => Ok(Some(self.highlight)),
            Some(MomentChoice::End) => Ok(Some(self.end)),
            Some(MomentChoice::Broken) if self.violation.is_some() => Ok(self.violation),
            Some(MomentChoice::Broken) => Err(format!(
                "{option}: \"broken\" is not allowed: this run breaks no promise that it is about. Give a time, key or end"
            )),
            Some(MomentChoice::At(at)) if at <= self.end => Ok(Some(at)),
            Some(MomentChoice::At(at)) => Err(format!(
                "{option}: {} is not allowed: the run ends at {}",
                ms(at.0),
                ms(self.end.0)
            )),
        }
    }
}

/// Formats a time in milliseconds, without rounding.
fn ms(us: u64) -> String {
    format!("{} ms", decimal(us, 1000))
}
