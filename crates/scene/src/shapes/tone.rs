//! Colours by their meaning. The page's style sheet defines what they look like, in each theme.

use replication::primitives::ids::WriteId;

/// What a colour means.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    /// Ordinary ink.
    #[default]
    Ink,
    /// Less prominent ink.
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
    /// Its class in style sheets.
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

/// The colour of a write, 0 to [`Hue::COUNT`] - 1, or one of the named ones. The colour is never the only
/// sign: the write's number or value is always near.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Hue(pub u8);

impl Hue {
    /// How many there are.
    pub const COUNT: u32 = 4;

    /// The amber of a stale value, whatever its write.
    pub const STALE: Hue = Hue(4);
    /// The colour that is yellow, and the blue that replaces it where amber has a meaning.
    pub(crate) const YELLOW: Hue = Hue(3);
    pub(crate) const BLUE: Hue = Hue(5);

    /// Its class in style sheets.
    pub fn class(self) -> &'static str {
        ["v0", "v1", "v2", "v3", "v-stale", "v-blue"][usize::from(self.0)]
    }

    /// The colour of a write. Of two writes with neighbouring numbers, one is dark and one is light.
    pub fn of(write: WriteId) -> Hue {
        Hue((write.0 % Hue::COUNT) as u8)
    }
}
