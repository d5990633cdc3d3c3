//! Primary-backup with a fixed primary, and a choice of bugs.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use replication::custom::{ClientRequest, Host, KeyId, NodeId, Protocol, Tagged};

#[derive(Clone, Copy, PartialEq)]
pub enum Bug {
    Nothing,
    BackupsAnswerReads,
    DoneBeforeBackups,
    NeverResends,
    StoresOnlyFirstWrite,
    CountsDown,
    OnlyBackupsStore,
}

thread_local! {
    /// This is no type parameter, because each type would compile the engine again.
    pub static BUG: Cell<Bug> = const { Cell::new(Bug::Nothing) };
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct PrimaryBackup {
    waiting: BTreeMap<(ClientRequest, Tagged), BTreeSet<NodeId>>,
    unstored: BTreeMap<KeyId, Tagged>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum BackupMessage {
    Forward(ClientRequest),
    Update(ClientRequest, Tagged),
    Ack(ClientRequest, Tagged),
}
use BackupMessage::{Ack, Forward, Update};

const RESEND_US: u64 = 1_500_000;

impl Protocol for PrimaryBackup {
    type Message = BackupMessage;

    fn on_request(&mut self, request: ClientRequest, host: &mut Host<Self>) {
        if BUG.get() == Bug::BackupsAnswerReads && !request.is_write() {
            host.reply(request, host.get(request.key()));
        } else {
            host.send(NodeId(0), Forward(request));
        }
    }

    fn on_message(&mut self, from: NodeId, message: BackupMessage, host: &mut Host<Self>) {
        match message {
            Forward(request) => {
                let key = request.key();
                let old = self.unstored.get(&key).copied().unwrap_or(host.get(key));
                if !request.is_write() {
                    return host.reply(request, old);
                }
                let value = request.tagged(match (BUG.get(), old.number()) {
                    (Bug::CountsDown, 0) => 100,
                    (Bug::CountsDown, number) => number - 1,
                    (_, number) => number + 1,
                });
                if BUG.get() == Bug::StoresOnlyFirstWrite && old.number() > 0 {
                    self.unstored.insert(key, value);
                    return host.reply(request, value);
                }
                if BUG.get() == Bug::OnlyBackupsStore {
                    self.unstored.insert(key, value);
                } else {
                    host.store(value);
                }
                self.waiting.insert((request, value), BTreeSet::new());
                host.broadcast(Update(request, value));
                if BUG.get() != Bug::NeverResends {
                    host.set_timer(0, RESEND_US);
                }
                if BUG.get() == Bug::DoneBeforeBackups {
                    host.reply(request, value);
                }
            }
            Update(request, value) => {
                if from != host.id() {
                    host.store(value.max(host.get(value.key())));
                }
                host.send(from, Ack(request, value));
            }
            Ack(request, value) => {
                let Some(acks) = self.waiting.get_mut(&(request, value)) else {
                    return;
                };
                acks.insert(from);
                if acks.len() == host.nodes().len() {
                    self.waiting.remove(&(request, value));
                    host.reply(request, value);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: u32, host: &mut Host<Self>) {
        for &(request, value) in self.waiting.keys() {
            host.broadcast(Update(request, value));
            host.set_timer(timer, RESEND_US);
        }
    }
}
