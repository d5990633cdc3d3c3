//! Colours by their meaning. The page's style sheet defines what they look like, in each theme.

use replication::primitives::ids::WriteId;

/// What a colour means.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    /// The default colour of text.
    #[default]
    Ink,
    /// Less prominent text.
    Muted,
    /// The leader.
    Leader,
    /// Any other replica.
    Follower,
    /// A client.
    Client,
    /// Good: done, caught up, kept.
    Ok,
    /// Not good yet: behind, at risk.
    Warn,
    /// Broken.
    Bad,
}

impl Tone {
    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        match self {
            Tone::Ink => "t-ink",
            Tone::Muted => "t-muted",
            Tone::Leader => "t-leader",
            Tone::Follower => "t-follower",
            Tone::Client => "t-client",
            Tone::Ok => "t-ok",
            Tone::Warn => "t-warn",
            Tone::Bad => "t-bad",
        }
    }
}

/// The colour of a write: one of the [`Hue::COUNT`] that writes take in turn, or a special one. The colour is never the only
/// cue: the write's number or value is always near.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Hue(pub u8);

impl Hue {
    /// How many colours writes take in turn.
    pub const COUNT: u32 = 4;

    /// The amber of a stale value, whatever its write.
    pub const STALE: Hue = Hue(4);
    /// The last of the colours that writes take in turn.
    pub(crate) const YELLOW: Hue = Hue(3);
    /// Replaces yellow in pictures that mark stale values in amber.
    pub(crate) const BLUE: Hue = Hue(5);

    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        ["v0", "v1", "v2", "v3", "v-stale", "v-blue"][usize::from(self.0)]
    }

    /// Returns the colour of a write. Of two writes with neighbouring numbers, one is dark and one is light.
    pub fn of_write(write: WriteId) -> Hue {
        Hue((write.0 % Hue::COUNT) as u8)
    }
}
