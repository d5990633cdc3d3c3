//! Fills a row from each kind of record.

use std::collections::BTreeMap;

use narration::event_words;
use replication::primitives::ids::{
    Change, Held, ItemSet, NodeId, OpId, PartitionId, Place, Places, Position, Value, Version,
    WriteId,
};
use replication::promise::explain::words::call;
use replication::run::Run;
use replication::scenario::{Names, Scenario};
use replication::trace::{Action, Carries, Kept, Kind, Outcome, Record, Seq};
use scene::SceneIndex;
use serde_json::Value as Json;

use crate::kinds::name;
use crate::row::Row;

/// A row for each record that the run has so far, in order.
pub fn rows(run: &dyn Run) -> impl Iterator<Item = Row> {
    let mut index = SceneIndex::new();
    index.update(run);
    let mut builder = RowBuilder {
        scenario: run.scenario(),
        records: run.records(),
        names: &run.scenario().names,
        has_partitions: run.scenario().structure.partitions > 1,
        began: BTreeMap::new(),
    };
    run.records().iter().map(move |record| Row {
        number: record.seq.0.into(),
        ms: ms(record.at.0 as i64),
        cause: record.cause.map(|cause| cause.0).into(),
        says: event_words(run, &index, record.seq).into(),
        ..builder.row(record)
    })
}

/// Microseconds as milliseconds: 12, 12.5.
fn ms(us: i64) -> Json {
    match us % 1_000 {
        0 => (us / 1_000).into(),
        _ => (us as f64 / 1_000.0).into(),
    }
}

/// What is needed to name replicas, clients, keys and operations.
struct RowBuilder<'a> {
    records: &'a [Record],
    scenario: &'a Scenario,
    names: &'a Names,
    has_partitions: bool,
    /// The record with which each operation began.
    began: BTreeMap<OpId, Seq>,
}

impl RowBuilder<'_> {
    /// The part of a row that depends on the kind of record.
    fn row(&mut self, record: &Record) -> Row {
        if let Kind::Invoked { op, .. } = record.kind {
            self.began.insert(op, record.seq);
        }
        let columns = self.of_clients(record);
        let columns = columns.or_else(|| self.of_messages(record));
        let columns = columns.or_else(|| self.of_entries(record));
        let columns = columns.or_else(|| self.of_leaders(record));
        let columns = columns.or_else(|| self.of_versions(record));
        let columns = columns.or_else(|| self.of_faults(record));
        Row {
            kind: name(&record.kind).into(),
            // Some kinds have no columns of their own.
            ..columns.unwrap_or_default()
        }
    }

    /// What clients do, see and hear.
    fn of_clients(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Invoked { op, action } => {
                let row = self.of_client(op);
                match action {
                    Action::Write { write, key, change } => {
                        let (does, value) = self.change(change);
                        Row {
                            does: does.into(),
                            key: self.names.key(key).into(),
                            value,
                            write: write.0.into(),
                            ..row
                        }
                    }
                    Action::Read { keys } => Row {
                        does: "read".into(),
                        key: one_or_list(keys.iter().map(|key| self.names.key(key))),
                        ..row
                    },
                }
            }
            Kind::Saw {
                op,
                key,
                from,
                held,
            } => Row {
                from: self.names.node(from).into(),
                key: self.names.key(key).into(),
                ..self.held(held, self.of_client(op))
            },
            Kind::Ended { op, outcome } => {
                let (result, version) = match outcome {
                    Outcome::Written { version } => ("done", self.version(version)),
                    Outcome::Answered => ("answered", Json::Null),
                    Outcome::Refused => ("refused", Json::Null),
                    Outcome::PositionLost => ("position lost", Json::Null),
                    Outcome::Unknown => ("unknown", Json::Null),
                };
                Row {
                    result: result.into(),
                    version,
                    ..self.of_client(op)
                }
            }
            Kind::Evicted {
                client,
                node,
                lag_us,
            } => Row {
                other_node: self.names.node(node).into(),
                by_ms: ms(lag_us as i64),
                ..self.at(Place::Client(client))
            },
            Kind::LetBack { client, node } => Row {
                other_node: self.names.node(node).into(),
                ..self.at(Place::Client(client))
            },
            _ => return None,
        })
    }

    /// What happens to messages.
    fn of_messages(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Sent {
                from,
                arrives,
                flight_us,
                carries,
                ..
            } => Row {
                entries: match carries.entries {
                    0 => Json::Null,
                    entries => entries.into(),
                },
                due_ms: arrives.map(|arrives| ms(arrives.0 as i64)).into(),
                by_ms: ms(flight_us as i64),
                ..self.message(record, self.at(from))
            },
            Kind::Delivered => {
                let receiver = match self.sending(record).map(|sent| sent.kind) {
                    Some(Kind::Sent { to, .. }) => self.at(to),
                    _ => Row::default(),
                };
                self.fate(record, receiver)
            }
            Kind::Lost { cut } => Row {
                result: if cut { "link cut" } else { "by chance" }.into(),
                ..self.fate(record, Row::default())
            },
            Kind::Undelivered | Kind::Dropped => self.fate(record, Row::default()),
            Kind::Delayed { ends } => Row {
                due_ms: ms(ends.0 as i64),
                ..self.fate(record, Row::default())
            },
            _ => return None,
        })
    }

    /// What replicas do with the entries of their logs.
    fn of_entries(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Appended {
                node,
                partition,
                position,
                write,
            }
            | Kind::Persisted {
                node,
                partition,
                position,
                write,
            }
            | Kind::Discarded {
                node,
                partition,
                position,
                write,
            } => self.entry(node, partition, position, write),
            Kind::Applied {
                node,
                partition,
                position,
            }
            | Kind::Committed {
                node,
                partition,
                position,
            }
            | Kind::Trimmed {
                node,
                partition,
                position,
            }
            | Kind::Installed {
                node,
                partition,
                position,
            }
            | Kind::Stopped {
                node,
                partition,
                position,
            } => self.entry(node, partition, position, None),
            Kind::Evaluated {
                node,
                partition,
                position,
                key,
                value,
            } => Row {
                key: self.names.key(key).into(),
                value: self.value(value),
                ..self.entry(node, partition, position, None)
            },
            Kind::Recognised {
                node,
                op,
                write,
                earlier,
            } => Row {
                operation: self.operation(op),
                write: write.0.into(),
                other_write: earlier.0.into(),
                ..self.at(Place::Node(node))
            },
            _ => return None,
        })
    }

    /// Who leads, and who follows the leader.
    fn of_leaders(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::FellBack { node, partition }
            | Kind::BackInSync { node, partition }
            | Kind::LeaseLost { node, partition }
            | Kind::LeaseRegained { node, partition } => self.log(node, partition),
            Kind::Suspected {
                node,
                partition,
                epoch,
            }
            | Kind::SteppedDown {
                node,
                partition,
                epoch,
            }
            | Kind::Serving {
                node,
                partition,
                epoch,
            } => Row {
                epoch: epoch.into(),
                ..self.log(node, partition)
            },
            Kind::Promoted {
                node,
                partition,
                epoch,
                last,
            } => Row {
                epoch: epoch.into(),
                entry: last.index.into(),
                ..self.log(node, partition)
            },
            Kind::Standby {
                node,
                partition,
                of,
                connected,
            } => Row {
                other_node: self.names.node(of).into(),
                result: if connected { "connected" } else { "down" }.into(),
                ..self.log(node, partition)
            },
            Kind::InSync {
                node,
                partition,
                members,
            } => {
                let members = (0..12).filter(|node| members & 1 << node != 0);
                let members: Vec<&str> = members.map(|of| self.names.node(NodeId(of))).collect();
                Row {
                    result: members.join(", ").into(),
                    ..self.log(node, partition)
                }
            }
            _ => return None,
        })
    }

    /// Which versions of a key replicas store, show and acknowledge, and what they keep for each other.
    fn of_versions(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Stored {
                node,
                key,
                version,
                write,
                newest,
            } => Row {
                key: self.names.key(key).into(),
                write: write.0.into(),
                version: self.version(version),
                result: if newest { "newest" } else { "outdated" }.into(),
                ..self.at(Place::Node(node))
            },
            Kind::Served {
                node,
                op,
                key,
                held,
            } => Row {
                operation: self.operation(op),
                key: self.names.key(key).into(),
                ..self.held(held, self.at(Place::Node(node)))
            },
            Kind::Acknowledged {
                node,
                op,
                write,
                partition,
                version,
                epoch,
            } => Row {
                operation: self.operation(op),
                write: write.0.into(),
                version: self.version(version),
                epoch: match epoch {
                    0 => Json::Null,
                    epoch => epoch.into(),
                },
                ..match self.scenario.place_of(node, op) {
                    Place::Node(node) => self.log(node, partition),
                    client => self.at(client),
                }
            },
            Kind::Doubted { node, of, gone } => Row {
                other_node: self.names.node(of).into(),
                result: if gone { "down" } else { "back" }.into(),
                ..self.at(Place::Node(node))
            },
            Kind::HintKept {
                node,
                home,
                key,
                write,
            } => Row {
                other_node: self.names.node(home).into(),
                key: self.names.key(key).into(),
                write: write.0.into(),
                ..self.at(Place::Node(node))
            },
            Kind::HintGone {
                node,
                home,
                key,
                write,
                expired,
            } => Row {
                other_node: self.names.node(home).into(),
                key: self.names.key(key).into(),
                write: write.0.into(),
                result: if expired { "too old" } else { "handed over" }.into(),
                ..self.at(Place::Node(node))
            },
            Kind::TombstoneGone {
                node,
                key,
                version,
                write,
            } => Row {
                key: self.names.key(key).into(),
                write: write.0.into(),
                version: self.version(version),
                ..self.at(Place::Node(node))
            },
            Kind::Conflict {
                node,
                key,
                there,
                came,
                kept,
            } => Row {
                key: self.names.key(key).into(),
                write: came.0.into(),
                other_write: there.0.into(),
                result: match kept {
                    Kept::There => "other_write stays",
                    Kept::Came => "write wins",
                    Kept::Both => "both stay",
                    Kept::Merged => "merged",
                    Kept::Refused => "write refused",
                }
                .into(),
                ..self.at(Place::Node(node))
            },
            _ => return None,
        })
    }

    /// What happens to machines, clocks, links and backups.
    fn of_faults(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Crashed { node, disk_lost } => Row {
                result: if disk_lost { "disk lost" } else { "disk kept" }.into(),
                ..self.at(Place::Node(node))
            },
            Kind::Restarted { node }
            | Kind::Paused { node }
            | Kind::Resumed { node }
            | Kind::NothingToRestore { node } => self.at(Place::Node(node)),
            Kind::Skewed { node, by_us } => Row {
                by_ms: ms(by_us),
                ..self.at(Place::Node(node))
            },
            Kind::Ordered { node, forced } => Row {
                result: if forced { "at once" } else { "planned" }.into(),
                ..self.at(Place::Node(node))
            },
            Kind::Restored { node, as_of } => Row {
                since_ms: ms(as_of.0 as i64),
                ..self.at(Place::Node(node))
            },
            Kind::Cut {
                from,
                to,
                both_ways,
            } => Row {
                result: if both_ways { "both ways" } else { "one way" }.into(),
                ..self.links(from, to)
            },
            Kind::Healed { from, to } => self.links(from, to),
            Kind::Slowed { from, to, by_us } => Row {
                by_ms: ms(by_us as i64),
                ..self.links(from, to)
            },
            Kind::BackedUp { worked, .. } => Row {
                result: if worked { "made" } else { "failed" }.into(),
                ..Row::default()
            },
            Kind::Rested { since } => Row {
                since_ms: ms(since.0 as i64),
                ..Row::default()
            },
            _ => return None,
        })
    }

    /// A row for something that happens at a replica or a client.
    fn at(&self, place: Place) -> Row {
        let name = self.place(place);
        let (client, node) = match place {
            Place::Client(_) => (name, Json::Null),
            Place::Node(_) => (Json::Null, name),
        };
        Row {
            place: Some(place),
            client,
            node,
            ..Row::default()
        }
    }

    /// A row for a part of a client's operation.
    fn of_client(&self, op: OpId) -> Row {
        Row {
            operation: self.operation(op),
            ..self.at(Place::Client(op.client))
        }
    }

    /// A row for something that a replica does with one of its logs.
    fn log(&self, node: NodeId, partition: PartitionId) -> Row {
        Row {
            partition: self.partition(partition),
            ..self.at(Place::Node(node))
        }
    }

    /// A row for something that happens to a log entry, or to all entries up to it.
    fn entry(
        &self,
        node: NodeId,
        partition: PartitionId,
        position: Position,
        write: Option<WriteId>,
    ) -> Row {
        Row {
            epoch: position.epoch.into(),
            entry: position.index.into(),
            write: write.map(|write| write.0).into(),
            ..self.log(node, partition)
        }
    }

    /// A row for something that happens to links.
    fn links(&self, from: Places, to: Places) -> Row {
        let names = |places: Places| places.iter().map(|place| self.place(place)).collect();
        Row {
            from: names(from),
            to: names(to),
            ..Row::default()
        }
    }

    /// The record that sent the message.
    fn sending(&self, record: &Record) -> Option<&Record> {
        self.records.get(record.cause?.index())
    }

    /// Adds the details of the message that arrived or was lost.
    fn fate(&self, record: &Record, row: Row) -> Row {
        match self.sending(record) {
            Some(sent) => self.message(sent, row),
            None => row,
        }
    }

    /// Adds the details of a message, from the record that sent it.
    fn message(&self, sent: &Record, row: Row) -> Row {
        let Kind::Sent {
            from,
            to,
            message,
            carries,
            ..
        } = sent.kind
        else {
            return row;
        };
        let Carries {
            op,
            upto,
            write,
            partition,
            key,
            ..
        } = carries;
        Row {
            operation: op.map_or(Json::Null, |op| self.operation(op)),
            from: self.place(from),
            to: self.place(to),
            message: message.name().into(),
            key: key.map(|key| self.names.key(key)).into(),
            write: write.map(|write| write.0).into(),
            partition: partition.map_or(Json::Null, |partition| self.partition(partition)),
            epoch: upto.map(|upto| upto.epoch).into(),
            entry: upto.map(|upto| upto.index).into(),
            ..row
        }
    }

    /// Adds the value that a replica has for a key.
    fn held(&self, held: Held, row: Row) -> Row {
        Row {
            value: self.value(held.value),
            write: held.write.map(|write| write.0).into(),
            version: held
                .version
                .map_or(Json::Null, |version| self.version(version)),
            ..row
        }
    }

    fn operation(&self, op: OpId) -> Json {
        self.began.get(&op).map(|began| began.0).into()
    }

    fn partition(&self, partition: PartitionId) -> Json {
        if self.has_partitions {
            (partition.0 + 1).into()
        } else {
            Json::Null
        }
    }

    fn place(&self, place: Place) -> Json {
        self.names.place(place).into()
    }

    /// What a write does, and with which value.
    fn change(&self, change: Change) -> (&'static str, Json) {
        let item = |item| self.value(Value::Set(ItemSet::default().with(item)));
        match change {
            Change::Set(value) => ("set", self.value(value)),
            Change::Add(by) => ("add", by.into()),
            Change::Insert(added) => ("insert", item(added)),
            Change::Remove(removed) => ("remove", item(removed)),
            Change::Call(function) => ("call", call(function).into()),
        }
    }

    /// A number, a text, or the list of a set's items.
    fn value(&self, value: Value) -> Json {
        match value {
            Value::Absent => Json::Null,
            Value::Number(number) => number.into(),
            Value::Text(_) => self.names.value(value).into(),
            Value::Set(items) => items
                .iter()
                .map(|item| self.names.items[usize::from(item.0)].as_str())
                .collect(),
        }
    }

    /// A version in words, such as "epoch 1, entry 3".
    fn version(&self, version: Version) -> Json {
        let name = |node| self.names.node(node);
        let words = match version {
            Version::Log(Position { epoch, index }) => format!("epoch {epoch}, entry {index}"),
            Version::Stamp {
                at_us, coordinator, ..
            } if version.wins_by_arrival() => {
                format!("{} ms by the clock of {}", ms(at_us), name(coordinator))
            }
            Version::Stamp {
                at_us,
                coordinator,
                counter,
            } => format!(
                "{} ms by the clock of {}, number {counter}",
                ms(at_us),
                name(coordinator)
            ),
            Version::Revision { node, .. } => {
                let edits = version.edits().unwrap_or(0);
                format!("revision {edits} by {}", name(node))
            }
            Version::Dotted { dot, seen } => {
                let seen = (0..)
                    .map(NodeId)
                    .zip(seen.0)
                    .filter(|(_, count)| *count > 0);
                let seen: Vec<String> = seen
                    .map(|(node, count)| format!("{} {count}", name(node)))
                    .collect();
                let after = if seen.is_empty() { "" } else { " after " };
                format!(
                    "{} {}{after}{}",
                    name(dot.node),
                    dot.counter,
                    seen.join(", ")
                )
            }
        };
        words.into()
    }
}

/// A list, or its only item.
fn one_or_list<'a>(mut items: impl Iterator<Item = &'a str>) -> Json {
    let first = items.next();
    match items.next() {
        None => first.into(),
        second => first.into_iter().chain(second).chain(items).collect(),
    }
}
