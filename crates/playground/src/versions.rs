//! What differs between the versions of the playground's URLs. A link keeps the runs of its version.

/// The rules by which one version makes its scenarios.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Version {
    /// The parameter `v`.
    pub number: u32,
    /// The edition of a preset that names none, if it is not the newest.
    pub preset_edition: Option<u32>,
    /// Whether a preset is only for its own mode, and its quorums follow N. Otherwise it is for all modes of its kind.
    pub(crate) presets_keep_their_mode: bool,
    /// Whether elections have a pre-vote. Without it, one cut link deposes a healthy leader.
    pub(crate) pre_vote: bool,
    /// The clients' usual timeout.
    pub(crate) client_timeout_ms: u64,
    /// Whether the clients' timeout grows with the lag and with the system's own timeouts.
    pub(crate) outwaits_timeouts: bool,
    /// Whether clients know of a scene's fault and of cuts before they choose a replica.
    pub(crate) clients_avoid_faults: bool,
    /// Whether a split leaves Alice the largest minority. Otherwise she has one replica or her region.
    pub(crate) splits_off_minority: bool,
    /// Whether a split heals some time after the end of her payment. Otherwise that time counts from its start.
    pub(crate) split_outlasts_payment: bool,
    /// Whether a coordinator's own copy can be the one that crashes after the payment. It acknowledges without a message.
    pub(crate) coordinator_may_crash: bool,
    /// Whether Alice also reads while a follower is down.
    pub(crate) reads_with_follower_down: bool,
}

impl Version {
    /// That of 1.2.0.
    pub const FIRST: Version = Version {
        number: 1,
        preset_edition: Some(6),
        presets_keep_their_mode: false,
        pre_vote: false,
        coordinator_may_crash: false,
        client_timeout_ms: 4_000,
        outwaits_timeouts: false,
        clients_avoid_faults: false,
        splits_off_minority: false,
        split_outlasts_payment: false,
        reads_with_follower_down: false,
    };

    /// That of new links.
    pub const NEWEST: Version = Version {
        number: 2,
        preset_edition: None,
        presets_keep_their_mode: true,
        pre_vote: true,
        coordinator_may_crash: true,
        client_timeout_ms: 15_000,
        outwaits_timeouts: true,
        clients_avoid_faults: true,
        splits_off_minority: true,
        split_outlasts_payment: true,
        reads_with_follower_down: true,
    };

    /// All versions, by their numbers.
    pub const ALL: [Version; 2] = [Version::FIRST, Version::NEWEST];
}
