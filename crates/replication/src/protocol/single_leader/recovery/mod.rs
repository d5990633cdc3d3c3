//! What a replica does before it serves again, after a promotion or a restart.

pub(super) mod backlog;
pub(super) mod catch_up;
pub(super) mod rejoin;
