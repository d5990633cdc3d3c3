//! Where time stops by itself.

/// Why playing stopped by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stopped {
    /// The first promise of the run was broken.
    Violation,
    /// The story says something new.
    Told,
    /// Time has reached the moment at which it had to stop.
    There,
    /// Nothing is left to play.
    End,
}
