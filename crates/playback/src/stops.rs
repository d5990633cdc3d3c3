//! Where time stops by itself.

/// Why playing stopped by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stopped {
    /// A promise was broken.
    Violation,
    /// The story says something new.
    Told,
    /// The playground shows a result that breaks no promise.
    Result,
    /// Time has reached the moment at which it had to stop.
    There,
    /// Nothing is left to play.
    End,
}
