//! Which moments of a run the options ask for.

use std::sync::Arc;

use playground::picture::{loop_near, moving_span};
use playground::{Activity, start_of};
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use scene::diagram::Window;
use scene::export::shots::{STEPS_MAX, Shot, longest_span, motion, rest, steps};
use scene::export::still::Still;
use text::number::decimal;

use crate::arguments::formats::PictureFormat;
use crate::arguments::picture::{MomentChoice, PictureArguments};

/// The moments of a run that have names.
pub struct Moments {
    broken: Option<SimTime>,
    key: SimTime,
    /// The one to draw if no option chooses another: that of a URL, or else the key moment.
    default: SimTime,
    end: SimTime,
    /// In the playground: the span of a GIF or of the steps, if no option chooses another.
    round_span: Option<Window>,
}

/// What to draw.
pub struct PicturePlan {
    pub shots: Vec<Shot>,
    /// The span that they are from, unless it is about one moment.
    pub span: Option<Window>,
    /// What had to be left out.
    pub complaint: Option<String>,
}

impl Moments {
    /// It leaves the cursor at the end. `key` is the story's key moment, if it names one.
    pub fn of(still: &mut Still, story: &Scenario, key: Option<SimTime>) -> Moments {
        still.seek(SimTime(u64::MAX));
        let (broken, end) = (still.broken_at(story), still.run().now());
        let key = key.or(broken).unwrap_or_else(|| still.key_moment());
        Moments {
            broken,
            key,
            default: key,
            end,
            round_span: None,
        }
    }

    /// The same for a round of the playground. `linked` is the time in its URL, where a loop of live traffic begins.
    pub fn of_round(still: &mut Still, key: SimTime, linked: Option<SimTime>) -> Moments {
        let round = Arc::clone(still.run().scenario());
        let moments = Moments::of(still, &round, None);
        let round_span = match (Activity::of(&round), linked) {
            (Some(Activity::Live), Some(at)) => loop_near(still.run(), at),
            _ => moving_span(still.run(), None, None),
        };
        Moments {
            // A violation of the warm-up is never played.
            broken: moments
                .broken
                .map(|at| if at < start_of(&round) { key } else { at }),
            key: key.min(moments.end),
            default: linked.unwrap_or(key).min(moments.end),
            round_span: Some(round_span),
            ..moments
        }
    }

    pub fn plan(
        &self,
        still: &mut Still,
        arguments: &PictureArguments,
    ) -> Result<PicturePlan, String> {
        let at = self.find("--at", arguments.at)?;
        let (mut from, mut to) = (
            self.find("--from", arguments.from)?,
            self.find("--to", arguments.to)?,
        );
        if let Some(mut span) = self.round_span {
            if arguments.has_span() {
                span = moving_span(still.run(), from, to);
            }
            (from, to) = (
                from.or(Some(SimTime(span.from_us))),
                to.or(Some(SimTime(span.to_us))),
            );
        }
        let (first, last) = (from.unwrap_or_default(), to.unwrap_or(self.end));
        if arguments.has_span() && first >= last {
            return Err(format!(
                "the span from {} to {} is not allowed: --from has to be before --to, and before the end of the run",
                ms(first.0),
                ms(last.0)
            ));
        }
        let has_words = !arguments.no_words && !arguments.exam;
        let mut span = Window::new(first.0, last.0);
        let mut complaint = None;
        let is_moving = arguments.output.format == PictureFormat::Gif && at.is_none();
        let shots = if arguments.steps {
            let steps = steps(still, span);
            if steps.len() > STEPS_MAX {
                return Err(format!(
                    "--steps: {} steps are not allowed: at most {STEPS_MAX}. Choose a part of the run with --from and --to",
                    steps.len()
                ));
            }
            let shots = steps.into_iter().map(|at| rest(still, at, has_words));
            shots.collect()
        } else if is_moving {
            let longest = longest_span(still, from, to, self.default);
            if longest != span {
                let (begin, end) = (ms(longest.from_us), ms(longest.to_us));
                if from.is_some() && to.is_some() {
                    return Err(format!(
                        "--to: {} is not allowed: a GIF of this run that begins at {begin} has to end by {end}",
                        ms(last.0)
                    ));
                }
                complaint = Some(format!(
                    "the run is too long for one GIF, so this one shows {begin} to {end}. --from and --to choose another part"
                ));
            }
            span = longest;
            motion(still, span, has_words)
        } else {
            // A diagram shows the story's violation, which is not always its key moment.
            let key = self
                .broken
                .filter(|_| arguments.diagram && self.round_span.is_none())
                .unwrap_or(self.default);
            let at = at.unwrap_or(if arguments.has_span() { last } else { key });
            vec![rest(still, at, has_words)]
        };
        let has_span = arguments.steps || is_moving || arguments.has_span();
        let span = has_span.then_some(span);
        Ok(PicturePlan {
            shots,
            span,
            complaint,
        })
    }

    fn find(&self, option: &str, moment: Option<MomentChoice>) -> Result<Option<SimTime>, String> {
        match moment {
            None => Ok(None),
            Some(MomentChoice::Key) => Ok(Some(self.key)),
            Some(MomentChoice::End) => Ok(Some(self.end)),
            Some(MomentChoice::Broken) if self.broken.is_some() => Ok(self.broken),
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

/// A moment, as exactly as the options take it.
fn ms(us: u64) -> String {
    format!("{} ms", decimal(us, 1000))
}
