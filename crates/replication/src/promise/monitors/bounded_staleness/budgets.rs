//! Finds the staleness budget of each read. A budget belongs to a read path: a named kind of read in the scenario's settings.
//!
//! The *script* is the scenario's list of timed events, which can change the settings and add operations.

use crate::primitives::ids::OpId;
use crate::primitives::time::SimTime;
use crate::scenario::{
    Act, ClientOperation, ClientWorkload, Intervention, ProtocolKind, QuorumScope, ReadPath,
    ReadPolicy, Scenario, Settings,
};

/// The budget of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Budget {
    /// The index of the read path.
    pub path: u8,
    /// The greatest age of an acknowledged write that the read may miss.
    pub max_us: Option<u64>,
    /// How many acknowledged writes the read may miss.
    pub max_entries: Option<u32>,
    /// Whether a single replica answers.
    pub is_single_replica: bool,
}

/// All budgets of a scenario.
#[derive(Clone, Debug)]
pub(super) struct Budgets {
    /// In order of time. If several begin at the same moment, the last one counts.
    periods: Vec<Period>,
    /// By client: the options of each step of its list. Empty for a random client.
    planned: Vec<Vec<ReadOptions>>,
    /// By client: the options of its scripted operations, in order.
    scripted: Vec<Vec<ReadOptions>>,
}

/// The read settings that apply from a moment on.
#[derive(Clone, Debug)]
struct Period {
    from: SimTime,
    /// Empty if nothing is promised.
    paths: Vec<ReadPath>,
    /// How many copies answer a read that does not set a number itself. Always 1 in systems with leaders.
    read_quorum: u8,
}

/// The read path and the quorum that an operation asks for.
#[derive(Clone, Copy, Debug, Default)]
struct ReadOptions {
    path: u8,
    quorum: Option<u8>,
}

impl ReadOptions {
    fn from_act(act: &Act) -> Self {
        match act.operation {
            ClientOperation::Read(_) => ReadOptions {
                path: act.path,
                quorum: act.quorum,
            },
            ClientOperation::Write(..) => ReadOptions::default(),
        }
    }
}

impl Budgets {
    /// Reads the budgets from a scenario.
    pub fn new(scenario: &Scenario) -> Self {
        let document_has_paths = scenario.document.pointer("/reads/paths").is_some();
        let period = |from: SimTime, settings: &Settings| {
            // Budgets apply only if the scenario asks for them: by listing paths, by its read policy, or by changing the paths later.
            let has_budgets = document_has_paths
                || matches!(settings.reads, ReadPolicy::LagBudget { .. })
                || settings.paths != scenario.settings.paths;
            let leaderless = scenario.structure.kind == ProtocolKind::Leaderless;
            Period {
                from,
                paths: if has_budgets {
                    settings.paths.clone()
                } else {
                    Vec::new()
                },
                read_quorum: match settings.read_quorum {
                    _ if !leaderless => 1,
                    QuorumScope::All => settings.r,
                    // With a quorum by region, more than one copy may answer. The exact number does not matter.
                    _ => 2,
                },
            }
        };
        let mut budgets = Budgets {
            periods: vec![period(SimTime::ZERO, &scenario.settings)],
            planned: Vec::new(),
            scripted: Vec::new(),
        };
        for entry in &scenario.script {
            if let Intervention::Set(settings) = &entry.intervention {
                budgets.periods.push(period(entry.at, settings));
            }
        }
        budgets.periods.dedup_by(|next, previous| {
            (&next.paths, next.read_quorum) == (&previous.paths, previous.read_quorum)
        });
        if !budgets.are_set() {
            return budgets;
        }
        for plan in &scenario.clients {
            budgets.planned.push(match &plan.workload {
                ClientWorkload::Steps(steps) => steps
                    .iter()
                    .map(|step| ReadOptions::from_act(&step.act))
                    .collect(),
                ClientWorkload::Random { .. } => Vec::new(),
            });
        }
        budgets.scripted = vec![Vec::new(); scenario.clients.len()];
        for entry in &scenario.script {
            if let Intervention::Do { client, act } = &entry.intervention {
                budgets.scripted[usize::from(client.0)].push(ReadOptions::from_act(act));
            }
        }
        budgets
    }

    /// Whether anything is promised at any time.
    pub fn are_set(&self) -> bool {
        self.periods.iter().any(|period| !period.paths.is_empty())
    }

    /// The budget of a read that is invoked now; `None` if nothing is promised.
    pub fn of_read(&self, op: OpId, now: SimTime) -> Option<Budget> {
        let client = usize::from(op.client.0);
        // Operations from the script are numbered from `OpId::SCRIPTED`.
        let options = match op.number.checked_sub(OpId::SCRIPTED) {
            Some(number) => self.scripted[client].get(number as usize),
            None => self.planned[client].get(op.number as usize),
        };
        let options = options.copied().unwrap_or_default();
        // The script acts before everything else that happens at the same moment.
        let period = self.periods.iter().rfind(|period| period.from <= now)?;
        let path = period.paths.get(usize::from(options.path))?;
        Some(Budget {
            path: options.path,
            max_us: path.max_us,
            max_entries: path.max_entries,
            is_single_replica: match options.quorum {
                Some(quorum) => quorum == 1,
                None => period.read_quorum == 1,
            },
        })
    }
}
