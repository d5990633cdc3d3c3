//! The table "All modes": a column for each replication mode, and a row for each [`Situation`] (fault).
//! Each cell is a result over many seeds.
//! The workload of a cell is one *payment* (a write and its reads), or continuous *live traffic*. A *preset* has the settings of
//! a real database.

use narration::quantity::{listed, rounded_duration};
use replication::fixes::RealSystem;
use replication::scenario::{ProtocolKind, ReadPolicy, Scenario};
use scene::Tone;
use text::{tr, trn};

use crate::mode_rows::is_stall;
use crate::payment::reads_then_writes;
use crate::summary::non_breaking;
use crate::{
    Activity, Batch, Cell, Detail, Mode, Playground, Question, RateCache, Situation, Summary,
};

/// The table for the user's activity, sliders and extras. Its results come from a [`RateCache`].
pub struct ModeTable {
    /// What the clients do in each cell.
    pub activity: Activity,
    /// In the order of [`Mode::ALL`].
    pub columns: Vec<Column>,
    /// A warning that a preset's results may not hold for the real system.
    pub caveat: Option<String>,
}

/// One mode in all situations.
pub struct Column {
    /// The name of the mode, or of the preset that takes its place.
    pub name: String,
    /// Whether a preset takes the mode's place.
    pub is_preset: bool,
    /// The column's settings while nothing fails.
    pub playground: Playground,
    /// Where reads go, unless to any replica.
    reads_note: String,
    /// How a payment is made if two pay at once.
    two_payments_note: &'static str,
}

impl ModeTable {
    /// The table of these modes, without its results.
    pub fn new(playground: &Playground, modes: &[Mode]) -> Self {
        let mut caveat = None;
        let columns = Vec::from_iter(modes.iter().map(|&mode| {
            let playground = playground
                .in_situation(Situation::NothingFails)
                .in_mode(mode);
            // This run shows how the mode makes two concurrent payments.
            let run = playground.payment_in(Situation::TwoPay).run();
            if !playground.extras.is_empty() && caveat.is_none() {
                caveat = RealSystem::caveat(run.scenario());
            }
            let preset = playground.preset_name();
            Column {
                is_preset: preset.is_some(),
                name: preset.unwrap_or(mode.name()).to_owned(),
                reads_note: describe_reads(&playground.round_without_faults().scenario),
                two_payments_note: if reads_then_writes(run.as_ref()) {
                    tr!("read, then write")
                } else {
                    tr!("a leader subtracts")
                },
                playground,
            }
        }));
        ModeTable {
            activity: playground.activity,
            columns,
            caveat,
        }
    }

    /// The next runs that the cells of some situations need.
    pub fn next_batch(
        playground: &Playground,
        modes: &[Mode],
        situations: &[Situation],
        cache: &RateCache,
    ) -> Option<Batch> {
        situations.iter().find_map(|situation| {
            let row = playground.in_situation(*situation);
            let cells = modes.iter().map(|mode| row.in_mode(*mode));
            // The note of a payment in a split needs a second case, in which Bob pays too.
            let has_notes =
                *situation == Situation::NetworkSplits && row.activity != Activity::Live;
            let notes = has_notes.then(|| cells.clone().map(|cell| cell.payments_across_split()));
            let mut cases = cells.chain(notes.into_iter().flatten());
            cases.find_map(|case| cache.batch_for(&case))
        })
    }

    /// The sentence that sums the table up. `None` until all of it is measured.
    pub fn headline(&self, cache: &RateCache) -> Option<String> {
        let mut winners = Vec::new();
        for column in &self.columns {
            let mut wins = true;
            for situation in Situation::ALL {
                wins &= column.is_flawless(situation, cache)?;
            }
            if wins {
                winners.push(&*column.name);
            }
        }
        Some(if winners.is_empty() {
            tr!("No mode wins in every situation.").to_owned()
        } else {
            tr!(
                "With these settings, no run went wrong in {modes}.",
                modes = listed(&winners)
            )
        })
    }
}

impl Column {
    /// Whether no run of a situation goes wrong, and writes resume. `None` until that is measured.
    pub fn is_flawless(&self, situation: Situation, cache: &RateCache) -> Option<bool> {
        let cell = self.playground.in_situation(situation);
        Some(if cell.activity == Activity::Live {
            cache.complete_live(&cell)?.is_flawless()
        } else {
            let rates = cache.payment(&cell)?;
            let resumes = situation != Situation::LeaderCrashes || rates.outage_us().is_some();
            resumes && rates.worst().is_some_and(|(ending, _)| ending.is_good())
        })
    }

    /// The median wait of a write while nothing fails.
    pub fn write_wait_us(&self, cache: &RateCache) -> Option<u64> {
        match self.playground.activity {
            Activity::Payment(_) => cache.payment(&self.playground)?.write_wait_us(),
            Activity::Live => cache.complete_live(&self.playground)?.write_wait_us(),
        }
    }

    /// The median wait of a read. Only live traffic measures it.
    pub fn read_wait_us(&self, cache: &RateCache) -> Option<u64> {
        cache.complete_live(&self.playground)?.read_wait_us()
    }

    /// Whether a payment is lost after a split in which both sides pay.
    fn is_harmed_after_split(&self, cache: &RateCache) -> bool {
        let accepts_partial = false;
        let cell = Cell::from_cache(
            Question::AfterSplit,
            &self.playground,
            cache,
            accepts_partial,
        );
        cell.is_some_and(|cell| cell.tone == Tone::Bad)
    }

    /// The mode's result in a situation, and a note on what it costs or assumes. The note may be empty.
    pub fn cell(&self, situation: Situation, cache: &RateCache) -> Option<(Summary, String)> {
        let cell = self.playground.in_situation(situation);
        if cell.activity == Activity::Live {
            let summary = cache.complete_live(&cell)?.summary(&cell);
            let note = match &summary.detail {
                Some(Detail::Service(service)) => service.clone(),
                _ => self.reads_note.clone(),
            };
            return Some((summary, note));
        }
        let rates = cache.payment(&cell)?;
        let wait_us = rates.write_wait_us()?;
        let note = match situation {
            Situation::NothingFails => self.reads_note.clone(),
            Situation::TwoPay => self.two_payments_note.to_owned(),
            Situation::LeaderCrashes => match rates.outage_us() {
                None => tr!("writes stop").to_owned(),
                Some(0) => tr!("writes go on").to_owned(),
                Some(us) => tr!(
                    "no writes for {time}",
                    time = non_breaking(&rounded_duration(us))
                ),
            },
            Situation::NetworkSplits
                if rates.worst()?.0.is_good() && self.is_harmed_after_split(cache) =>
            {
                tr!("conflict if Bob pays too").to_owned()
            }
            _ if is_stall(wait_us, cell.setup) => {
                tr!(
                    "waits {time}",
                    time = non_breaking(&rounded_duration(wait_us))
                )
            }
            _ => String::new(),
        };
        let mut summary = rates.summary()?;
        // A payment that survives is no success if nobody can write afterwards.
        if situation == Situation::LeaderCrashes
            && rates.outage_us().is_none()
            && rates.worst()?.0.is_good()
        {
            summary.tone = "t-warn";
        }
        Some((summary, note))
    }
}

fn describe_reads(round: &Scenario) -> String {
    match (round.structure.kind, round.settings.reads, round.settings.r) {
        (ProtocolKind::Leaderless, _, r) => trn!(r, "reads {r} copy", "reads {r} copies"),
        (_, ReadPolicy::Any, _) => String::new(),
        (_, ReadPolicy::Leader, _) => tr!("reads the leader").to_owned(),
        (_, ReadPolicy::Nearest, _) => tr!("reads nearby").to_owned(),
        _ => tr!("reads by your rule").to_owned(),
    }
}
