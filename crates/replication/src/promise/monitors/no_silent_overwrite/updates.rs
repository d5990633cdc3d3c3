//! Which writes are updates: `add`, `insert` and `remove`, which build on the value that their client has seen.
//!
//! The trace can't tell, because a leaderless client sends only the resulting value. So this looks at the scenario, where a client
//! has either a list of steps or a random workload, and may get further operations from the script of timed events.

use crate::primitives::ids::{Change, OpId};
use crate::scenario::{
    Act, ClientOperation, ClientWorkload, Intervention, RandomChanges, Scenario,
};

/// The updates among the operations of a scenario, by client.
#[derive(Debug)]
pub(super) struct Updates(Vec<ClientUpdates>);

#[derive(Debug)]
struct ClientUpdates {
    /// For each step in the client's list: whether it is an update.
    steps: Vec<bool>,
    /// For each of its operations in the script: whether it is an update.
    scripted: Vec<bool>,
    /// Whether it is a random client that makes updates.
    random: bool,
}

impl Updates {
    pub fn new(scenario: &Scenario) -> Self {
        let mut clients = Vec::from_iter(scenario.client_ids().map(|client| {
            let steps = scenario.steps_of(client).iter();
            let random = match scenario.clients[usize::from(client.0)].workload {
                ClientWorkload::Random { changes, .. } => changes != RandomChanges::Write,
                ClientWorkload::Steps(_) => false,
            };
            ClientUpdates {
                steps: steps.map(|step| is_update(&step.act)).collect(),
                scripted: Vec::new(),
                random,
            }
        }));
        for entry in &scenario.script {
            if let Intervention::Do { client, act } = &entry.intervention {
                clients[usize::from(client.0)].scripted.push(is_update(act));
            }
        }
        Updates(clients)
    }

    pub fn contains(&self, op: OpId) -> bool {
        let client = &self.0[usize::from(op.client.0)];
        // Operations from the script are numbered from `OpId::SCRIPTED`.
        match op.number.checked_sub(OpId::SCRIPTED) {
            Some(number) => client.scripted.get(number as usize) == Some(&true),
            None => client.random || client.steps.get(op.number as usize) == Some(&true),
        }
    }
}

fn is_update(act: &Act) -> bool {
    matches!(act.operation, ClientOperation::Write(_, change) if !matches!(change, Change::Set(_)))
}
