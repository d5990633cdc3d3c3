//! The playback speed: how much screen time (the time that playback takes at 1×) passes per unit of wall time.

/// The longest that a story should play without a pause, in milliseconds of wall time.
const UNPAUSED_MS_MAX: f64 = 20_000.0;

/// A position of the speed slider, from 1/100× to 50×.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Speed {
    /// An index into `STEPS`.
    index: u8,
}

struct Step {
    percent: u16,
    label: &'static str,
}

const fn step(percent: u16, label: &'static str) -> Step {
    Step { percent, label }
}

const STEPS: [Step; 11] = [
    step(1, "1/100×"),
    step(10, "1/10×"),
    step(25, "¼×"),
    step(50, "½×"),
    step(75, "¾×"),
    step(100, "1×"),
    step(150, "1.5×"),
    step(200, "2×"),
    step(400, "4×"),
    step(1000, "10×"),
    step(5000, "50×"),
];

impl Speed {
    /// The slider index of the fastest speed. The slowest has index 0.
    pub const MAX_INDEX: u8 = STEPS.len() as u8 - 1;
    /// 1×, at which a viewer can follow each message that matters.
    pub const NORMAL: Speed = Speed { index: 5 };

    /// The speed at a slider index, clamped to the fastest.
    pub fn from_index(index: u8) -> Self {
        let index = index.min(Self::MAX_INDEX);
        Speed { index }
    }

    /// Raises 1× just enough to play `screen_ms` of screen time within `UNPAUSED_MS_MAX`, so that a story with much traffic
    /// doesn't drag. Any other speed is the user's choice, and is returned unchanged.
    pub fn raised_to_fit(self, screen_ms: f64) -> Self {
        if self != Self::NORMAL {
            return self;
        }
        (self.index..=Self::MAX_INDEX)
            .map(Speed::from_index)
            .find(|speed| screen_ms / speed.factor() <= UNPAUSED_MS_MAX)
            .unwrap_or(Speed::from_index(Self::MAX_INDEX))
    }

    /// The speed two slider steps slower, at which a violation is replayed.
    #[must_use]
    pub fn for_replay(self) -> Self {
        Speed::from_index(self.index.saturating_sub(2))
    }

    /// The position on the slider.
    pub fn index(self) -> u8 {
        self.index
    }

    /// The screen time that passes per unit of wall time.
    pub fn factor(self) -> f64 {
        f64::from(STEPS[usize::from(self.index)].percent) / 100.0
    }

    /// The text for the UI, such as "½×".
    pub fn label(self) -> &'static str {
        STEPS[usize::from(self.index)].label
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn index_is_clamped_to_the_fastest_speed() {
        assert_eq!(Speed::from_index(200), Speed::from_index(Speed::MAX_INDEX));
    }

    #[test]
    fn normal_speed_has_factor_one() {
        assert_eq!(Speed::NORMAL.factor(), 1.0);
        assert_eq!(Speed::NORMAL.label(), "1×");
    }

    #[test]
    fn normal_speed_is_raised_only_as_far_as_needed() {
        assert_eq!(Speed::NORMAL.raised_to_fit(9_000.0), Speed::NORMAL);
        assert_eq!(Speed::NORMAL.raised_to_fit(39_000.0).label(), "2×");
        assert_eq!(
            Speed::NORMAL.raised_to_fit(f64::MAX),
            Speed::from_index(Speed::MAX_INDEX)
        );
    }

    #[test]
    fn speed_that_the_user_chose_is_never_raised() {
        assert_eq!(
            Speed::from_index(2).raised_to_fit(f64::MAX),
            Speed::from_index(2)
        );
    }
}
