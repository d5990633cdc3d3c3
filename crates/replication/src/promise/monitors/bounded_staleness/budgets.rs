//! Finds the staleness budget of each read.

use crate::primitives::ids::OpId;
use crate::primitives::time::SimTime;
use crate::scenario::{
    Act, ClientOperation, Does, Intervention, ProtocolKind, QuorumScope, ReadPath, ReadPolicy,
    Scenario, Settings,
};

/// The budget of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Budget {
    /// The read path.
    pub path: u8,
    /// How long ago a missing write may have been acknowledged at most.
    pub max_us: Option<u64>,
    /// How many acknowledged writes may be missing at most.
    pub max_entries: Option<u32>,
    /// Whether a single replica answers.
    pub one_answers: bool,
}

/// All budgets of a scenario.
#[derive(Clone, Debug)]
pub(super) struct Budgets {
    /// The terms of each period, in order of time. If several begin at the same moment, the last one counts.
    terms: Vec<Terms>,
    /// By client: what each step of its list asks for. Empty for a random client.
    planned: Vec<Vec<Asks>>,
    /// By client: what its scripted operations ask for, in order.
    scripted: Vec<Vec<Asks>>,
}

/// The read paths that apply from a moment on.
#[derive(Clone, Debug)]
struct Terms {
    from: SimTime,
    /// Empty if nothing is promised.
    paths: Vec<ReadPath>,
    /// How many copies answer a read that does not set a number itself. Always 1 in systems with leaders.
    answer: u8,
}

/// What an operation asks for.
#[derive(Clone, Copy, Debug, Default)]
struct Asks {
    path: u8,
    quorum: Option<u8>,
}

impl Asks {
    fn of(act: &Act) -> Self {
        match act.deed {
            ClientOperation::Read(_) => Asks {
                path: act.path,
                quorum: act.quorum,
            },
            ClientOperation::Write(..) => Asks::default(),
        }
    }
}

impl Budgets {
    /// Reads the budgets from a scenario.
    pub fn new(scenario: &Scenario) -> Self {
        let are_written = scenario.document.pointer("/reads/paths").is_some();
        let terms = |from: SimTime, settings: &Settings| {
            let are_set = are_written
                || matches!(settings.reads, ReadPolicy::LagBudget { .. })
                || settings.paths != scenario.settings.paths;
            let leaderless = scenario.structure.kind == ProtocolKind::Leaderless;
            Terms {
                from,
                paths: if are_set {
                    settings.paths.clone()
                } else {
                    Vec::new()
                },
                answer: match settings.read_quorum {
                    _ if !leaderless => 1,
                    QuorumScope::All => settings.r,
                    // More than one copy may answer.
                    _ => 2,
                },
            }
        };
        let mut budgets = Budgets {
            terms: vec![terms(SimTime::ZERO, &scenario.settings)],
            planned: Vec::new(),
            scripted: Vec::new(),
        };
        for entry in &scenario.script {
            if let Intervention::Set(settings) = &entry.does {
                budgets.terms.push(terms(entry.at, settings));
            }
        }
        budgets
            .terms
            .dedup_by(|next, before| (&next.paths, next.answer) == (&before.paths, before.answer));
        if !budgets.are_set() {
            return budgets;
        }
        for plan in &scenario.clients {
            budgets.planned.push(match &plan.does {
                Does::Steps(steps) => steps.iter().map(|step| Asks::of(&step.act)).collect(),
                Does::Random { .. } => Vec::new(),
            });
        }
        budgets.scripted = vec![Vec::new(); scenario.clients.len()];
        for entry in &scenario.script {
            if let Intervention::Do { client, act } = &entry.does {
                budgets.scripted[usize::from(client.0)].push(Asks::of(act));
            }
        }
        budgets
    }

    /// Whether anything is promised at any time.
    pub fn are_set(&self) -> bool {
        self.terms.iter().any(|terms| !terms.paths.is_empty())
    }

    /// The budget of a read that is invoked now; `None` if nothing is promised.
    pub fn of(&self, op: OpId, now: SimTime) -> Option<Budget> {
        let client = usize::from(op.client.0);
        let asks = match op.number.checked_sub(OpId::SCRIPTED) {
            Some(number) => self.scripted[client].get(number as usize),
            None => self.planned[client].get(op.number as usize),
        };
        let asks = asks.copied().unwrap_or_default();
        // The script acts before everything else that happens at the same moment.
        let terms = self.terms.iter().rfind(|terms| terms.from <= now)?;
        let path = terms.paths.get(usize::from(asks.path))?;
        Some(Budget {
            path: asks.path,
            max_us: path.max_us,
            max_entries: path.max_entries,
            one_answers: match asks.quorum {
                Some(quorum) => quorum == 1,
                None => terms.answer == 1,
            },
        })
    }
}
