//! Converts each trace record of a run to a [`Row`], with names in place of ids.
//!
//! There is one method for each group of record kinds. The small methods after them make a base row, which the others extend.
//! A *place* is a replica or a client. In a record, `held` is a stored value with its version and the write that it comes from.

use std::collections::BTreeMap;

use narration::describe_event;
use replication::primitives::ids::{
    Change, Held, ItemSet, NodeId, OpId, PartitionId, Place, Places, Position, Value, Version,
    WriteId,
};
use replication::promise::explain::words::call;
use replication::run::Run;
use replication::scenario::{Names, Scenario, limits};
use replication::trace::{Action, Carries, Kept, Kind, Outcome, Record, Seq};
use scene::SceneIndex;
use serde_json::Value as Json;

use crate::kinds;
use crate::row::Row;

const NODES_MAX: u8 = *limits::NODES.end() as u8;

/// A row for each record that the run has so far, in order.
pub fn rows(run: &dyn Run) -> impl Iterator<Item = Row> {
    let mut index = SceneIndex::new();
    index.update(run);
    let mut builder = RowBuilder {
        scenario: run.scenario(),
        records: run.records(),
        names: &run.scenario().names,
        has_partitions: run.scenario().structure.partitions > 1,
        invocations: BTreeMap::new(),
    };
    run.records().iter().map(move |record| Row {
        number: record.seq.0.into(),
        ms: ms(record.at.0 as i64),
        cause: record.cause.map(|cause| cause.0).into(),
        says: describe_event(run, &index, record.seq).into(),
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
    invocations: BTreeMap<OpId, Seq>,
}

impl RowBuilder<'_> {
    /// The part of a row that depends on the kind of record.
    fn row(&mut self, record: &Record) -> Row {
        if let Kind::Invoked { op, .. } = record.kind {
            self.invocations.insert(op, record.seq);
        }
        let columns = self.client_columns(record);
        let columns = columns.or_else(|| self.message_columns(record));
        let columns = columns.or_else(|| self.log_entry_columns(record));
        let columns = columns.or_else(|| self.leadership_columns(record));
        let columns = columns.or_else(|| self.version_columns(record));
        let columns = columns.or_else(|| self.fault_columns(record));
        Row {
            kind: kinds::name(&record.kind).into(),
            // Some kinds have no columns of their own.
            ..columns.unwrap_or_default()
        }
    }

    /// Clients' operations, and their evictions of lagging replicas.
    fn client_columns(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Invoked { op, action } => {
                let row = self.operation_row(op);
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
                ..self.with_held_value(held, self.operation_row(op))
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
                    ..self.operation_row(op)
                }
            }
            Kind::Evicted {
                client,
                node,
                lag_us,
            } => Row {
                other_node: self.names.node(node).into(),
                by_ms: ms(lag_us as i64),
                ..self.place_row(Place::Client(client))
            },
            Kind::LetBack { client, node } => Row {
                other_node: self.names.node(node).into(),
                ..self.place_row(Place::Client(client))
            },
            _ => return None,
        })
    }

    /// What happens to messages.
    fn message_columns(&self, record: &Record) -> Option<Row> {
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
                ..self.with_message(record, self.place_row(from))
            },
            Kind::Delivered => {
                let receiver = match self.send_record(record).map(|sent| sent.kind) {
                    Some(Kind::Sent { to, .. }) => self.place_row(to),
                    _ => Row::default(),
                };
                self.with_causing_message(record, receiver)
            }
            Kind::Lost { cut } => Row {
                result: if cut { "link cut" } else { "by chance" }.into(),
                ..self.with_causing_message(record, Row::default())
            },
            Kind::Undelivered | Kind::Dropped => self.with_causing_message(record, Row::default()),
            Kind::Delayed { ends } => Row {
                due_ms: ms(ends.0 as i64),
                ..self.with_causing_message(record, Row::default())
            },
            _ => return None,
        })
    }

    /// What replicas do with the entries of their logs.
    fn log_entry_columns(&self, record: &Record) -> Option<Row> {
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
            } => self.entry_row(node, partition, position, write),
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
            } => self.entry_row(node, partition, position, None),
            Kind::Evaluated {
                node,
                partition,
                position,
                key,
                value,
            } => Row {
                key: self.names.key(key).into(),
                value: self.value(value),
                ..self.entry_row(node, partition, position, None)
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
                ..self.place_row(Place::Node(node))
            },
            _ => return None,
        })
    }

    /// Who leads, and who follows the leader.
    fn leadership_columns(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::FellBack { node, partition }
            | Kind::BackInSync { node, partition }
            | Kind::LeaseLost { node, partition }
            | Kind::LeaseRegained { node, partition } => self.log_row(node, partition),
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
                ..self.log_row(node, partition)
            },
            Kind::Promoted {
                node,
                partition,
                epoch,
                last,
            } => Row {
                epoch: epoch.into(),
                entry: last.index.into(),
                ..self.log_row(node, partition)
            },
            Kind::Standby {
                node,
                partition,
                of: standby,
                connected,
            } => Row {
                other_node: self.names.node(standby).into(),
                result: if connected { "connected" } else { "down" }.into(),
                ..self.log_row(node, partition)
            },
            Kind::InSync {
                node,
                partition,
                members,
            } => {
                let members: Vec<&str> = (0..NODES_MAX)
                    .map(NodeId)
                    .filter(|member| members & member.bit() != 0)
                    .map(|member| self.names.node(member))
                    .collect();
                Row {
                    result: members.join(", ").into(),
                    ..self.log_row(node, partition)
                }
            }
            _ => return None,
        })
    }

    /// Versions of keys (stored, read, acknowledged, in conflict), hints and tombstones.
    fn version_columns(&self, record: &Record) -> Option<Row> {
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
                ..self.place_row(Place::Node(node))
            },
            Kind::Served {
                node,
                op,
                key,
                held,
            } => Row {
                operation: self.operation(op),
                key: self.names.key(key).into(),
                ..self.with_held_value(held, self.place_row(Place::Node(node)))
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
                    Place::Node(node) => self.log_row(node, partition),
                    client => self.place_row(client),
                }
            },
            Kind::Doubted {
                node,
                of: other,
                gone,
            } => Row {
                other_node: self.names.node(other).into(),
                result: if gone { "down" } else { "back" }.into(),
                ..self.place_row(Place::Node(node))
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
                ..self.place_row(Place::Node(node))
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
                ..self.place_row(Place::Node(node))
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
                ..self.place_row(Place::Node(node))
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
                ..self.place_row(Place::Node(node))
            },
            _ => return None,
        })
    }

    /// What happens to machines, clocks, links and backups.
    fn fault_columns(&self, record: &Record) -> Option<Row> {
        Some(match record.kind {
            Kind::Crashed { node, disk_lost } => Row {
                result: if disk_lost { "disk lost" } else { "disk kept" }.into(),
                ..self.place_row(Place::Node(node))
            },
            Kind::Restarted { node }
            | Kind::Paused { node }
            | Kind::Resumed { node }
            | Kind::NothingToRestore { node } => self.place_row(Place::Node(node)),
            Kind::Skewed { node, by_us } => Row {
                by_ms: ms(by_us),
                ..self.place_row(Place::Node(node))
            },
            Kind::Ordered { node, forced } => Row {
                result: if forced { "at once" } else { "planned" }.into(),
                ..self.place_row(Place::Node(node))
            },
            Kind::Restored { node, as_of } => Row {
                since_ms: ms(as_of.0 as i64),
                ..self.place_row(Place::Node(node))
            },
            Kind::Cut {
                from,
                to,
                both_ways,
            } => Row {
                result: if both_ways { "both ways" } else { "one way" }.into(),
                ..self.links_row(from, to)
            },
            Kind::Healed { from, to } => self.links_row(from, to),
            Kind::Slowed { from, to, by_us } => Row {
                by_ms: ms(by_us as i64),
                ..self.links_row(from, to)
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
    fn place_row(&self, place: Place) -> Row {
        let name = self.place_name(place);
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
    fn operation_row(&self, op: OpId) -> Row {
        Row {
            operation: self.operation(op),
            ..self.place_row(Place::Client(op.client))
        }
    }

    /// A row for something that a replica does with one of its logs.
    fn log_row(&self, node: NodeId, partition: PartitionId) -> Row {
        Row {
            partition: self.partition(partition),
            ..self.place_row(Place::Node(node))
        }
    }

    /// A row for something that happens to a log entry, or to all entries up to it.
    fn entry_row(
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
            ..self.log_row(node, partition)
        }
    }

    /// A row for something that happens to links.
    fn links_row(&self, from: Places, to: Places) -> Row {
        let names = |places: Places| places.iter().map(|place| self.place_name(place)).collect();
        Row {
            from: names(from),
            to: names(to),
            ..Row::default()
        }
    }

    /// The record that sent the message.
    fn send_record(&self, record: &Record) -> Option<&Record> {
        self.records.get(record.cause?.index())
    }

    /// Adds the details of the message that arrived or was lost.
    fn with_causing_message(&self, record: &Record, row: Row) -> Row {
        match self.send_record(record) {
            Some(sent) => self.with_message(sent, row),
            None => row,
        }
    }

    /// Adds the details of a message, from the record that sent it.
    fn with_message(&self, sent: &Record, row: Row) -> Row {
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
            from: self.place_name(from),
            to: self.place_name(to),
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
    fn with_held_value(&self, held: Held, row: Row) -> Row {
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
        self.invocations.get(&op).map(|seq| seq.0).into()
    }

    fn partition(&self, partition: PartitionId) -> Json {
        if self.has_partitions {
            (partition.0 + 1).into()
        } else {
            Json::Null
        }
    }

    fn place_name(&self, place: Place) -> Json {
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
        let text = match version {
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
        text.into()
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
