//! The small table beside the picture. Each mode is a row with two results over many seeds: a gain, and its price.

use replication::promise::Promise;
use replication::protocol::write_wait::write_quorum;
use replication::scenario::{Ack, ProtocolKind, Scenario};
use scene::Tone;
use scene::quantity::wait_words;
use text::{tr, trn};

use crate::live::{Finding, LiveRates, Outlook, TwoWriters, lane_of};
use crate::payment::{Ending, PaymentRates};
use crate::summary::unbroken;
use crate::{
    Activity, Mode, Playground, RateCache, Rates, Selection, Setup, Share, Situation, Status,
};

/// The table, with the modes that a figure's author has chosen.
#[derive(Clone, Debug, PartialEq)]
pub struct ModeRows {
    /// The heads of the two results.
    pub heads: [&'static str; 2],
    /// In the order of the screen.
    pub rows: Vec<ModeRow>,
    /// What two writes to one key risk in the modes without a single leader, for a layout without room for each row's notes.
    pub conflicts: Option<Cell>,
}

/// The row of one mode.
#[derive(Clone, Debug, PartialEq)]
pub struct ModeRow {
    /// The mode.
    pub mode: Mode,
    /// W and R, if the mode's name does not imply them.
    pub quorums: Option<String>,
    /// What else it pays, which neither column shows.
    pub notes: Vec<Cell>,
    /// Its results, once they are measured.
    pub cells: Option<[Cell; 2]>,
}

/// One result of a mode.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// Its colour.
    pub tone: Tone,
    /// As "36 %" or "✓ safe". A tick is a guarantee.
    pub words: String,
    /// The length of its bar, in percent of the longest possible one. Only a quantity has one.
    pub bar: Option<u32>,
}

/// What the two columns measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Columns {
    /// Stale reads after a payment, and the wait of a write.
    Freshness,
    /// The reads of live traffic that break the chosen promise, and the wait of a write.
    Promise(Promise),
    /// What a fault loses, and whether writes go on.
    Survival,
    /// Whether two payments both count, and the wait of a write.
    TwoPayments,
}

impl Playground {
    /// Whether other seeds can be compared with its run. The visitor's own actions in a film are timed for one run.
    pub fn has_mode_results(&self) -> bool {
        self.activity == Activity::Live || self.actions.is_empty()
    }

    /// What two writes to one key risk in all of these modes that have no single leader.
    fn conflict_warning(&self, modes: &[Mode]) -> Option<Cell> {
        let warnings = modes
            .iter()
            .filter(|mode| matches!(mode, Mode::Leaderless | Mode::MultiLeader))
            .map(|mode| self.conflict_warning_of(&self.settings_in(*mode)));
        warnings.reduce(|one, other| {
            let (one, other) = one.zip(other)?;
            Some(if one.tone == Tone::Bad { other } else { one })
        })?
    }

    /// Under a fault, the first column is about other losses, so this does not call an overwritten write lost.
    fn conflict_warning_of(&self, round: &Scenario) -> Option<Cell> {
        match TwoWriters::of(round) {
            TwoWriters::TakeTurns => None,
            TwoWriters::Overwrite
                if Columns::of(self, &Selection::default()) != Columns::Survival =>
            {
                Some(Cell::new(
                    Tone::Bad,
                    tr!("✗ writes can conflict, and get lost"),
                ))
            }
            TwoWriters::Overwrite => {
                Some(Cell::new(Tone::Bad, tr!("✗ conflicts overwrite writes")))
            }
            _ => Some(Cell::new(Tone::Warn, tr!("writes can conflict"))),
        }
    }

    /// A scenario with its settings in a mode. That of a payment is the quickest to build.
    fn settings_in(&self, mode: Mode) -> Scenario {
        let payment = self.payment_in(Situation::NothingFails);
        payment.in_mode(mode).round_without_faults().scenario
    }
}

impl ModeRows {
    /// The table at the cursor of a playground's round, which has this status.
    pub fn at(
        status: &Status,
        playground: &Playground,
        selection: &Selection,
        cache: &RateCache,
    ) -> Self {
        let settings = status.compared_settings(playground, selection);
        let mut table = Self::of(settings, selection, cache);
        let mode = status.settings.setup.mode;
        let current = table.rows.iter_mut().find(|row| row.mode == mode);
        // The rates are about one lasting fault. A repair, or two faults in a row, can break what they keep.
        let (Some([gain, price]), Some(rates)) = (
            current.and_then(|row| row.cells.as_mut()),
            cache.live(settings),
        ) else {
            return table;
        };
        let columns = Columns::of(settings, selection);
        let never_pauses = columns == Columns::Survival && rates.outage_us() == Some(0);
        if never_pauses && price.tone == Tone::Ink && status.leadership.vacancy.is_some() {
            *price = Cell::new(Tone::Warn, tr!(context: "writes", "pause here"));
        }
        if gain.tone != Tone::Bad {
            let here = |words| Cell::new(Tone::Bad, format!("✗\u{a0}{words}"));
            *gain = match columns {
                Columns::Promise(promise) => match Outlook::of(promise, rates, status) {
                    Outlook::BrokenHere => here(tr!(context: "a promise is broken", "in this run")),
                    outlook => Cell::stale(
                        rates.lanes[lane_of(promise)],
                        outlook == Outlook::Guaranteed,
                    ),
                },
                _ if status.losses.is_empty() => {
                    Cell::not_lost(rates.is_durable && !status.loses_write)
                }
                _ => here(tr!(context: "result of a mode", "lost here")),
            };
        }
        table
    }

    /// The table under the visitor's settings. Its results come from the `cache`.
    pub fn of(playground: &Playground, selection: &Selection, cache: &RateCache) -> Self {
        let columns = Columns::of(playground, selection);
        let modes = selection.shown_modes(playground.setup.mode);
        let row = |mode: &Mode| ModeRow::of(playground, *mode, columns, selection, cache);
        ModeRows {
            heads: columns.heads(playground.activity),
            rows: modes.iter().map(row).collect(),
            conflicts: playground.conflict_warning(&modes),
        }
    }
}

impl Columns {
    /// Those for a playground's situation.
    fn of(playground: &Playground, selection: &Selection) -> Self {
        match (playground.activity, playground.situation) {
            (Activity::Live, _) if playground.has_lasting_fault() => Self::Survival,
            (Activity::Live, _) => Self::Promise(selection.chosen()),
            (_, Situation::NothingFails) => Self::Freshness,
            (_, Situation::TwoPay) => Self::TwoPayments,
            _ => Self::Survival,
        }
    }

    /// Their heads.
    fn heads(self, activity: Activity) -> [&'static str; 2] {
        match (self, activity) {
            (Self::Freshness, _) => [tr!("Her next read is stale"), tr!("A write usually waits")],
            (Self::Promise(promise), _) => {
                let broken = match promise {
                    Promise::ReadYourWrites => tr!("Reads that miss her write"),
                    Promise::MonotonicReads => tr!("Reads that go back in time"),
                    _ => tr!("Reads that are out of order"),
                };
                [broken, tr!("A write usually waits")]
            }
            (Self::Survival, Activity::Live) => [tr!("Saved writes"), tr!("New writes")],
            (Self::Survival, _) => [tr!("Her payment"), tr!("New writes")],
            (Self::TwoPayments, _) => [tr!("The two payments"), tr!("A write usually waits")],
        }
    }
}

impl ModeRow {
    /// A mode's row under the visitor's settings. Only that of the chosen mode shows incomplete rates.
    fn of(
        playground: &Playground,
        mode: Mode,
        columns: Columns,
        selection: &Selection,
        cache: &RateCache,
    ) -> Self {
        let setup = playground.in_mode(mode).setup;
        let round = playground.settings_in(mode);
        let cells = match cache.of_mode(playground, mode) {
            Some(Rates::Payment(rates)) => {
                of_payment(rates, columns, setup, TwoWriters::of(&round))
            }
            Some(Rates::Live(rates)) if rates.is_complete() || mode == playground.setup.mode => {
                Some(of_traffic(rates, columns, playground.situation(), setup))
            }
            _ => None,
        };
        let Setup { n, w, r, .. } = setup;
        let mut notes = Vec::new();
        if round.structure.kind == ProtocolKind::SingleLeader && blocks_without_one_copy(&round) {
            notes.push(Cell::new(Tone::Warn, tr!("1 copy down blocks all writes")));
        }
        if mode == Mode::Leaderless {
            let words = trn!(
                r,
                "each read waits for {r} copy",
                "each read waits for {r} copies"
            );
            notes.push(Cell::new(
                if r > 1 { Tone::Warn } else { Tone::Muted },
                words,
            ));
        }
        notes.extend(playground.conflict_warning_of(&round));
        // The sliders show majorities once the mode is chosen, but a figure may have none.
        let is_implied = [w, r] == [crate::setup::majority(n); 2] && selection.controls.is_none();
        ModeRow {
            mode,
            quorums: (mode == Mode::Leaderless && !is_implied).then(|| format!("W={w} R={r}")),
            notes,
            cells,
        }
    }

    /// The row as one text under these heads, for a tooltip and a screen reader.
    pub fn description(&self, heads: [&str; 2]) -> String {
        let cells = heads.into_iter().zip(self.cells.iter().flatten());
        let cells = cells.map(|(name, cell)| tr!("{name}: {value}", value = cell.words));
        let all = (self.quorums.clone().into_iter().chain(cells))
            .chain(self.notes.iter().map(|note| note.words.clone()));
        all.reduce(|one, next| tr!("{one} · {next}"))
            .unwrap_or_default()
    }
}

/// Whether a leader waits for every follower, and never goes on without one.
fn blocks_without_one_copy(round: &Scenario) -> bool {
    matches!(round.settings.ack, Ack::Sync | Ack::Standbys { .. })
        && write_quorum(round) == round.structure.nodes
        && !round.is_chain()
}

fn of_traffic(
    rates: &LiveRates,
    columns: Columns,
    situation: Situation,
    setup: Setup,
) -> [Cell; 2] {
    let lost = Share {
        part: rates.runs_with_loss,
        whole: rates.runs,
    };
    let gain = match columns {
        _ if lost.part > 0 => Cell::harm(tr!(context: "result of a mode", "lost"), lost),
        Columns::Promise(promise) => {
            let lane = lane_of(promise);
            Cell::stale(rates.lanes[lane], rates.guaranteed[lane])
        }
        _ => Cell::not_lost(rates.is_durable),
    };
    let price = match rates.finding_besides_loss(situation) {
        Finding::AliceCutOff => Cell::new(Tone::Warn, tr!("Alice blocked")),
        Finding::NoService | Finding::NoWrites => Cell::outage(None),
        Finding::NoReads => Cell::new(Tone::Warn, tr!("reads stop")),
        _ if columns == Columns::Survival && rates.has_fallen_back(setup.mode) => {
            Cell::new(Tone::Warn, tr!("stall, then async"))
        }
        Finding::RequestsFail(percent) => Cell::new(Tone::Warn, tr!("{percent} fail")),
        _ if columns == Columns::Survival => Cell::outage(rates.outage_us()),
        _ => Cell::wait(rates.write_wait_us(), setup),
    };
    [gain, price]
}

/// `None` if no run has a result.
fn of_payment(
    rates: &PaymentRates,
    columns: Columns,
    setup: Setup,
    two_writers: TwoWriters,
) -> Option<[Cell; 2]> {
    let (worst, share) = rates.worst()?;
    let is_proven = !rates.is_unproven;
    let gain = match (worst, columns) {
        (Ending::Stale | Ending::Fresh, Columns::Freshness) => {
            Cell::stale(rates.share_of(Ending::Stale), is_proven)
        }
        (Ending::Conflict, _) if two_writers == TwoWriters::OneIsHidden => {
            Cell::harm(tr!("one hidden"), share)
        }
        (Ending::Conflict, _) => Cell::harm(tr!("one lost"), share),
        (Ending::Lost | Ending::Stuck, _) => Cell::harm(worst.word(), share),
        (Ending::Refused | Ending::NoAnswer, _) | (Ending::NoRead, Columns::Freshness) => {
            Cell::new(Tone::Warn, worst.word())
        }
        _ => Cell::not_lost(is_proven),
    };
    let failed = rates.failed_writes();
    let price = match columns {
        Columns::Survival if failed.part == failed.whole => Cell::outage(None),
        Columns::Survival if failed.part > 0 => Cell::new(
            Tone::Warn,
            tr!("{percent} fail", percent = failed.percent()?),
        ),
        Columns::Survival if worst == Ending::NoRead && rates.outage_us().is_some() => {
            Cell::new(Tone::Warn, tr!("reads stop"))
        }
        Columns::Survival => {
            // Her own write may stall while those on the other side of a split go on.
            let stall_us = rates
                .write_wait_us()
                .filter(|us| *us > 2 * longest_wait_us(setup));
            Cell::outage(rates.outage_us().map(|us| us.max(stall_us.unwrap_or(0))))
        }
        _ => Cell::wait(rates.write_wait_us(), setup),
    };
    Some([gain, price])
}

/// A write that waits for all copies takes about twice the lag. Below the usual lag, this stays, so that all bars shrink.
fn longest_wait_us(setup: Setup) -> u64 {
    1000 * (2 * u64::from(setup.lag_ms.max(Setup::USUAL.lag_ms)) + 100)
}

impl Cell {
    fn new(tone: Tone, words: impl Into<String>) -> Self {
        Cell {
            tone,
            words: words.into(),
            bar: None,
        }
    }

    fn stale(share: Share, is_never_stale: bool) -> Self {
        match share.percent() {
            None => Cell::new(Tone::Muted, "–"),
            Some(percent) if share.part > 0 => Cell {
                bar: Some((100 * share.part).div_ceil(share.whole)),
                ..Cell::new(Tone::Ink, percent)
            },
            _ if is_never_stale => Cell::new(Tone::Ok, tr!(context: "stale", "✓ never")),
            _ => Cell::new(Tone::Ink, tr!(context: "stale", "not seen")),
        }
    }

    /// The harm that a share of the runs have.
    fn harm(word: &str, runs: Share) -> Self {
        let words = match runs.percent().filter(|_| runs.part < runs.whole) {
            Some(percent) => tr!("{word} in {percent}", percent = unbroken(&percent)),
            None => word.to_owned(),
        };
        Cell::new(Tone::Bad, format!("✗\u{a0}{words}"))
    }

    fn not_lost(is_guaranteed: bool) -> Self {
        match is_guaranteed {
            true => Cell::new(Tone::Ok, format!("✓\u{a0}{}", Ending::Safe.word())),
            false => Cell::new(Tone::Ink, tr!(context: "writes", "not lost")),
        }
    }

    fn wait(wait_us: Option<u64>, setup: Setup) -> Self {
        wait_us.map_or_else(
            || Cell::outage(None),
            |us| Cell {
                bar: Some((100 * us).div_ceil(longest_wait_us(setup)).min(100) as u32),
                ..Cell::new(Tone::Ink, unbroken(&wait_words(us)))
            },
        )
    }

    /// `None` stands for writes that do not resume.
    fn outage(outage_us: Option<u64>) -> Self {
        match outage_us {
            None => Cell::new(Tone::Warn, tr!(context: "writes", "blocked")),
            Some(0) => Cell::new(Tone::Ink, tr!(context: "writes", "go on")),
            Some(us) => {
                // A narrow row has room only for tenths of a second.
                let step_us = if us < 1_000_000 { 1 } else { 100_000 };
                let time = unbroken(&wait_words((us + step_us / 2) / step_us * step_us));
                Cell::new(Tone::Ink, tr!(context: "writes", "pause {time}"))
            }
        }
    }
}
