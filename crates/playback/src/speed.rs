//! How fast a run is played: a factor on its pacing, in steps.

/// The longest time until a story stops again or ends, in milliseconds.
const REST_MS: f64 = 20_000.0;

/// A step on the scale from 1/100× to 50×.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Speed(u8);

/// For each step: the factor in hundredths, and the text.
const STEPS: [(u16, &str); 11] = [
    (1, "1/100×"),
    (10, "1/10×"),
    (25, "¼×"),
    (50, "½×"),
    (75, "¾×"),
    (100, "1×"),
    (150, "1.5×"),
    (200, "2×"),
    (400, "4×"),
    (1000, "10×"),
    (5000, "50×"),
];

impl Speed {
    /// The last step; the first is 0.
    pub const LAST: u8 = STEPS.len() as u8 - 1;
    /// 1×: each message that matters can be followed.
    pub const USUAL: Speed = Speed(5);

    /// The step with this number, or the last one.
    pub fn at(step: u8) -> Self {
        Speed(step.min(Self::LAST))
    }

    /// The speed for a story that has `rest_ms` of screen time until it stops again. A story with much traffic gets a
    /// faster one than the usual. Any other speed is the visitor's choice, and stays.
    pub fn hurried(self, rest_ms: f64) -> Self {
        if self != Self::USUAL {
            return self;
        }
        let is_soon = |speed: &Speed| rest_ms / speed.factor() <= REST_MS;
        let mut steps = (self.0..=Self::LAST).map(Speed);
        steps.find(is_soon).unwrap_or(Speed(Self::LAST))
    }

    /// The speed for the replay of a violation.
    #[must_use]
    pub fn slowed(self) -> Self {
        Speed(self.0.saturating_sub(2))
    }

    /// Its number.
    pub fn step(self) -> u8 {
        self.0
    }

    /// The screen time that passes in a unit of real time.
    pub fn factor(self) -> f64 {
        f64::from(STEPS[usize::from(self.0)].0) / 100.0
    }

    /// Its text.
    pub fn written(self) -> &'static str {
        STEPS[usize::from(self.0)].1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_past_the_last_is_the_last() {
        assert_eq!(Speed::at(200), Speed::at(Speed::LAST));
    }

    #[test]
    fn the_usual_speed_leaves_the_pacing_as_it_is() {
        assert_eq!((Speed::USUAL.factor(), Speed::USUAL.written()), (1.0, "1×"));
    }

    #[test]
    fn a_story_hurries_only_as_much_as_it_must() {
        assert_eq!(Speed::USUAL.hurried(9_000.0), Speed::USUAL);
        assert_eq!(Speed::USUAL.hurried(39_000.0).written(), "2×");
        assert_eq!(Speed::USUAL.hurried(f64::MAX), Speed::at(Speed::LAST));
    }

    #[test]
    fn a_speed_that_the_visitor_has_chosen_is_never_hurried() {
        assert_eq!(Speed::at(2).hurried(f64::MAX), Speed::at(2));
    }
}
