//! The modes and the four sliders: what they say about a round, and the round that they make.

use replication::scenario::{Ack, ProtocolKind, Scenario, ScenarioError};
use serde_json::{Value as Json, json};
use text::{msg, tr};

use super::{chat, opening};
use crate::editing::reshape::with_script_of;

/// The places of the slider for the lag, in milliseconds.
const LAGS_MS: [u32; 19] = [
    5, 10, 20, 40, 60, 80, 120, 160, 240, 320, 400, 500, 640, 800, 1000, 1500, 2000, 3000, 5000,
];
/// With a single copy, W and R would have nothing to choose from.
const COPIES: (u32, u32) = (2, 12);
/// The regions of many leaders. The first person lives in the first one, and the others in the second.
const REGIONS: [&str; 2] = [
    msg!(context: "story", "Oslo"),
    msg!(context: "story", "Lima"),
];
/// Bob's steps with many leaders. He writes at about the same time as Alice, and his last write comes just before hers. He
/// writes eight times, so a round still ends in the colour in which the next one begins.
const SECOND_WRITER: &str = include_str!("second-writer.json");
/// The flags of `protocol` that come and go with [`Mode::Majority`]. Without the second one, followers would show a write only
/// after the next heartbeat, however short the lag is.
const OF_MAJORITY: [&str; 2] = ["raft_election", "announce_commits"];

/// When a write is "done", and who says so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// One leader, which waits for nobody.
    Async,
    /// One leader, which waits for some followers.
    SemiSync,
    /// One leader, which waits for all followers.
    Sync,
    /// One leader, which waits for a majority, and is elected as in Raft.
    Majority,
    /// No leader: quorums of W and R.
    Leaderless,
    /// A leader in each of two regions.
    MultiLeader,
    /// One leader, with a rule that only the other settings offer.
    Other,
}

/// One of the sliders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Parameter {
    /// N: how many copies there are.
    Copies,
    /// W: how many copies have a write when it is "done".
    Write,
    /// R: how many copies a read hears from.
    Read,
    /// How long a write usually takes to reach another copy.
    Lag,
}

/// The mode and the values of the sliders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Setup {
    /// The mode.
    pub mode: Mode,
    /// N.
    pub n: u32,
    /// W. A leader counts as one of the copies.
    pub w: u32,
    /// R.
    pub r: u32,
    /// The median lag.
    pub lag_ms: u32,
}

impl Mode {
    /// The modes that the visitor can choose, in the order of the screen.
    pub const ALL: [Mode; 6] = [
        Mode::Async,
        Mode::SemiSync,
        Mode::Sync,
        Mode::Majority,
        Mode::Leaderless,
        Mode::MultiLeader,
    ];

    /// Its name on the screen.
    pub fn name(self) -> &'static str {
        match self {
            Mode::Async => tr!(context: "mode of replication", "Async"),
            Mode::SemiSync => tr!(context: "mode of replication", "Semi-sync"),
            Mode::Sync => tr!(context: "mode of replication", "Sync"),
            Mode::Majority => tr!(context: "mode of replication", "Majority"),
            Mode::Leaderless => tr!(context: "mode of replication", "Leaderless"),
            Mode::MultiLeader => tr!(context: "mode of replication", "Multi-leader"),
            Mode::Other => tr!(context: "mode of replication", "One leader"),
        }
    }

    fn kind(self) -> ProtocolKind {
        match self {
            Mode::Leaderless => ProtocolKind::Leaderless,
            Mode::MultiLeader => ProtocolKind::MultiLeader,
            _ => ProtocolKind::SingleLeader,
        }
    }
}

impl Parameter {
    /// All of them, in the order of the screen.
    pub const ALL: [Parameter; 4] = [
        Parameter::Copies,
        Parameter::Write,
        Parameter::Read,
        Parameter::Lag,
    ];

    /// Its name on the screen.
    pub fn name(self) -> &'static str {
        match self {
            Parameter::Copies => tr!("Copies N"),
            Parameter::Write => tr!(context: "name of a setting", "Write W"),
            Parameter::Read => tr!(context: "name of a setting", "Read R"),
            Parameter::Lag => tr!(context: "name of a setting", "Lag"),
        }
    }

    /// What it means, for whoever asks.
    pub fn meaning(self) -> &'static str {
        match self {
            Parameter::Copies => tr!("How many copies of the data there are"),
            Parameter::Write => tr!("How many copies must have a write before it is “done”"),
            Parameter::Read => tr!("How many copies a read hears from"),
            Parameter::Lag => tr!("How long a write usually takes to reach another copy"),
        }
    }
}

impl Setup {
    /// The setup of a round.
    pub fn of(round: &Scenario) -> Setup {
        let (settings, structure) = (&round.settings, &round.structure);
        // Without a leader, there may be other nodes besides the copies.
        let n = u32::from(match structure.kind {
            ProtocolKind::Leaderless => structure.copies,
            _ => structure.nodes,
        });
        let (mode, w, r) = match (round.structure.kind, settings.ack) {
            (ProtocolKind::Leaderless, _) => {
                (Mode::Leaderless, settings.w.into(), settings.r.into())
            }
            (ProtocolKind::MultiLeader, _) => (Mode::MultiLeader, 1, 1),
            (_, Ack::Async) => (Mode::Async, 1, 1),
            (_, Ack::SemiSync { k, .. }) => (Mode::SemiSync, u32::from(k) + 1, 1),
            (_, Ack::Sync) => (Mode::Sync, n, 1),
            (_, Ack::Quorum) => (Mode::Majority, majority(n), 1),
            (_, Ack::Standbys { count, .. }) => (Mode::Other, u32::from(count) + 1, 1),
            (_, Ack::InSync { .. }) => (Mode::Other, n, 1),
        };
        let lag_ms = round.document["network"]["replication_lag_ms"].as_f64();
        Setup {
            mode,
            n,
            w,
            r,
            lag_ms: lag_ms.unwrap_or_default() as u32,
        }
    }

    /// The first place of a slider, its current one and its last one.
    pub fn places(self, dial: Parameter) -> [u32; 3] {
        match dial {
            Parameter::Copies => [COPIES.0, self.n, COPIES.1.max(self.n)],
            Parameter::Write => [1, self.w, self.n],
            Parameter::Read => [1, self.r, self.n],
            Parameter::Lag => {
                let last = LAGS_MS.len() as u32 - 1;
                let below = LAGS_MS.iter().filter(|ms| **ms < self.lag_ms).count();
                [0, last.min(below as u32), last]
            }
        }
    }

    /// The value of a slider, in words.
    pub fn written(self, dial: Parameter) -> String {
        match dial {
            Parameter::Lag => format!("{} ms", self.lag_ms),
            _ => self.places(dial)[1].to_string(),
        }
    }

    /// The same copies and the same lag in another mode.
    #[must_use]
    pub fn in_mode(self, mode: Mode) -> Setup {
        let (w, r) = match mode {
            _ if mode == self.mode => (self.w, self.r),
            Mode::Async | Mode::MultiLeader | Mode::Other => (1, 1),
            Mode::SemiSync => (2, 1),
            Mode::Sync => (self.n, 1),
            Mode::Majority => (majority(self.n), 1),
            Mode::Leaderless => (majority(self.n), majority(self.n)),
        };
        Setup { mode, w, r, ..self }
    }

    /// The setup with a slider at another place. If the mode has no such value, the mode follows the slider.
    #[must_use]
    pub fn turned(self, dial: Parameter, place: u32) -> Setup {
        let [first, now, last] = self.places(dial);
        let place = place.clamp(first, last);
        let mut next = self;
        match dial {
            Parameter::Lag => next.lag_ms = LAGS_MS[place as usize],
            _ if place == now => {}
            Parameter::Copies => {
                next.n = place;
                next.r = self.r.min(place);
                next.w = match self.mode {
                    Mode::Sync => place,
                    Mode::Majority => majority(place),
                    _ => self.w.min(place),
                };
            }
            Parameter::Write => {
                next.w = place;
                next.mode = match place {
                    _ if self.mode == Mode::Leaderless => Mode::Leaderless,
                    1 => Mode::Async,
                    _ if place == self.n => Mode::Sync,
                    3.. if place == majority(self.n) => Mode::Majority,
                    _ => Mode::SemiSync,
                };
            }
            Parameter::Read => (next.mode, next.r) = (Mode::Leaderless, place),
        }
        next
    }

    /// The same round with this setup. Other settings and what the visitor has done stay, as far as they fit.
    ///
    /// # Errors
    /// If the visitor has given the people steps that this mode refuses.
    pub fn applied_to(self, round: &Scenario) -> Result<Scenario, ScenarioError> {
        let before = Setup::of(round);
        let made = |is_fresh: bool| {
            let mut document = round.document.clone();
            document["script"] = json!([]);
            if chat::is_chat(round) {
                chat::unpin(&mut document);
            }
            if is_fresh {
                self.write_kind(&mut document);
            }
            self.write_values(&mut document, (!is_fresh).then_some(before));
            Scenario::from_document(document)
        };
        let bare = match before.mode.kind() == self.mode.kind() {
            true => made(false).or_else(|_| made(true)),
            false => made(true),
        };
        Ok(with_script_of(round, chat::staged(bare?)))
    }

    /// Writes the settings with which this kind of replication begins.
    fn write_kind(self, document: &mut Json) {
        let first = opening().document;
        for field in ["protocol", "network", "reads"] {
            document[field] = first[field].clone();
        }
        for field in ["regions", "writes"] {
            remove(document, field);
        }
        let keys = document["shown_as"]
            .as_object()
            .map_or(1, |keys| keys.len());
        match self.mode {
            Mode::Leaderless => {
                // A copy that is merely slow must not count as down.
                document["protocol"] = json!({ "kind": "leaderless", "doubt_after_ms": 5000 });
                // Here the lag can only be on the wire.
                remove(&mut document["network"], "lag_split");
            }
            Mode::MultiLeader => {
                document["protocol"] = json!({ "kind": "multi_leader" });
                // The distance comes on top of the lag. It only has to say which copies are near.
                document["network"]["distance_ms"] = json!(0.01);
                document["reads"] = json!({ "policy": "nearest" });
            }
            // In a single log, no key could overtake another.
            _ if keys > 1 => document["protocol"]["partitions"] = json!(keys),
            _ => {}
        }
        let reads = &first["clients"][1]["does"];
        let writes: Json = serde_json::from_str(SECOND_WRITER).expect("the steps are JSON");
        // Steps that the visitor has changed stay as they are.
        let steps = document.pointer_mut("/clients/1/does");
        if let Some(steps) = steps.filter(|steps| [reads, &writes].contains(&&**steps)) {
            *steps = match self.mode {
                Mode::MultiLeader => writes,
                _ => reads.clone(),
            };
        }
        let people = document["clients"].as_array_mut().into_iter().flatten();
        for (number, person) in people.enumerate() {
            match self.mode {
                Mode::MultiLeader => person["region"] = json!(REGIONS[number.min(1)]),
                _ => remove(person, "region"),
            }
        }
    }

    /// Writes the values of the sliders. `before` is what the document says so far.
    fn write_values(self, document: &mut Json, before: Option<Setup>) {
        let Setup { mode, n, w, r, .. } = self;
        document["network"]["replication_lag_ms"] = json!(self.lag_ms);
        if before.is_some_and(|it| (it.mode, it.n, it.w, it.r) == (mode, n, w, r)) {
            return;
        }
        if mode == Mode::MultiLeader {
            document["regions"] = json!([
                { "name": REGIONS[0], "nodes": n.div_ceil(2) },
                { "name": REGIONS[1], "nodes": n / 2 },
            ]);
            return remove(&mut document["protocol"], "nodes");
        }
        let protocol = &mut document["protocol"];
        let copies = protocol.get("copies").and_then(Json::as_u64);
        let nodes = protocol.get("nodes").and_then(Json::as_u64);
        let others = nodes
            .zip(copies)
            .map_or(0, |(nodes, copies)| nodes.saturating_sub(copies));
        protocol["nodes"] = json!((u64::from(n) + others).min(COPIES.1.max(n).into()));
        if copies.is_some() {
            protocol["copies"] = json!(n);
        }
        for flag in OF_MAJORITY {
            match (before.map(|before| before.mode), mode) {
                (Some(Mode::Majority), Mode::Majority) => {}
                (_, Mode::Majority) => protocol[flag] = json!(true),
                (Some(Mode::Majority), _) => remove(protocol, flag),
                _ => {}
            }
        }
        match mode {
            Mode::Async => protocol["ack"] = json!({ "mode": "async" }),
            Mode::SemiSync => protocol["ack"] = json!({ "mode": "semi_sync", "k": w - 1 }),
            Mode::Sync => protocol["ack"] = json!({ "mode": "sync" }),
            Mode::Majority => protocol["ack"] = json!({ "mode": "quorum" }),
            Mode::Leaderless => (protocol["w"], protocol["r"]) = (json!(w), json!(r)),
            Mode::MultiLeader | Mode::Other => {}
        }
    }

    /// The same people and the same seed with this mode and these sliders, and with the usual values for all other settings.
    pub(super) fn alone_in(self, mut document: Json) -> Result<Scenario, ScenarioError> {
        self.write_kind(&mut document);
        self.write_values(&mut document, None);
        Scenario::from_document(document)
    }
}

/// The round without the settings that no mode and no slider shows, such as a fix. `None` if it has none.
pub fn without_extras(round: &Scenario) -> Option<Scenario> {
    let mut setup = Setup::of(round);
    if setup.mode == Mode::Other {
        setup = setup.in_mode(Mode::Async);
    }
    let mut document = round.document.clone();
    document["script"] = json!([]);
    remove(&mut document, "backups");
    if chat::is_chat(round) {
        chat::unpin(&mut document);
    }
    let plain = setup.alone_in(document).ok()?;
    let is_same = plain.settings == round.settings
        && plain.structure == round.structure
        && plain.first_options() == round.first_options();
    (!is_same).then(|| with_script_of(round, chat::staged(plain)))
}

fn majority(n: u32) -> u32 {
    n / 2 + 1
}

fn remove(object: &mut Json, field: &str) {
    if let Some(object) = object.as_object_mut() {
        object.shift_remove(field);
    }
}
