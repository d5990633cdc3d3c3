//! Which writes are updates: `add`, `insert` and `remove`, which build on the value that their client has seen.
//!
//! The trace can't tell, because a leaderless client sends only the resulting value.

use crate::primitives::ids::{Change, OpId};
use crate::scenario::{Act, ClientOperation, Does, Intervention, RandomChanges, Scenario};

/// Whether an operation of a scenario is an update.
#[derive(Debug)]
pub(super) struct Updates(Vec<ClientUpdates>);

#[derive(Debug)]
struct ClientUpdates {
    steps: Vec<bool>,
    scripted: Vec<bool>,
    random: bool,
}

impl Updates {
    pub fn of(scenario: &Scenario) -> Self {
        let mut clients = Vec::from_iter(scenario.client_ids().map(|client| ClientUpdates {
            steps: scenario.steps_of(client).iter().map(|step| is_update(&step.act)).collect(),
            scripted: Vec::new(),
            random: matches!(scenario.clients[usize::from(client.0)].does, Does::Random { changes, .. } if changes != RandomChanges::Write),
        }));
        for entry in &scenario.script {
            if let Intervention::Do { client, act } = &entry.does {
                clients[usize::from(client.0)].scripted.push(is_update(act));
            }
        }
        Updates(clients)
    }

    pub fn contains(&self, op: OpId) -> bool {
        let client = &self.0[usize::from(op.client.0)];
        match op.number.checked_sub(OpId::SCRIPTED) {
            Some(number) => client.scripted.get(number as usize) == Some(&true),
            None => client.random || client.steps.get(op.number as usize) == Some(&true),
        }
    }
}

fn is_update(act: &Act) -> bool {
    matches!(act.deed, ClientOperation::Write(_, change) if !matches!(change, Change::Set(_)))
}
