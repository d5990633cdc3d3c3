//! Lowers each statement to events and to fields of the scenario.
//!
//! An operation becomes a step in its client's list `does`. A fault or a `say` becomes an entry of the scenario's
//! `script`. Deliveries, assertions and waits become only events: the scheduler turns them into times.

use replication::primitives::ids::OpId;
use serde_json::{Value as Json, json};

use super::{Event, MessageId, Operation, Program, UNSCHEDULED_MS, WAIT_MS_MAX};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::keywords::NOT_APPLYING;
use crate::parse::{
    self, ClientAction, Fault, Gets, Ident, IdentList, Reply, Spanned, Statement, System, Verdict,
};

/// The offset of a slow or fast clock. It is longer than any figure that has no `wait`.
const SKEW_MS: i64 = 10_000;

impl Program {
    pub(super) fn lower_statement(
        &mut self,
        statement: &Spanned<Statement>,
    ) -> Result<(), Diagnostic> {
        let span = statement.span;
        let event = match &statement.value {
            Statement::Version(_)
            | Statement::System { .. }
            | Statement::Settings(_)
            | Statement::Region(..) => return Ok(()),
            Statement::Title(text) => return self.put("/title", text.value.clone().into(), span),
            Statement::Story(text) => return self.put("/story", text.value.clone().into(), span),
            Statement::Start(values) => {
                return values
                    .iter()
                    .try_for_each(|(key, value)| self.lower_start(key, value));
            }
            Statement::Expect(verdicts) => return self.lower_expect(verdicts, span),
            Statement::Say(text)
                if self.events.is_empty() && self.document["narration"].is_null() =>
            {
                return self
                    .push(
                        "/narration",
                        json!({ "on": "start", "say": text.value }),
                        span,
                    )
                    .map(drop);
            }
            Statement::Say(text) => self.add_script_entry(json!({ "say": text.value }), span)?,
            Statement::Operation(operation) => {
                Event::Operation(self.lower_operation(operation, span)?)
            }
            Statement::Gets(client, gets) => return self.lower_gets(client, gets),
            Statement::Fault(nodes, fault) => {
                for node in &nodes.value {
                    let event = self.lower_fault(node, *fault, span)?;
                    self.events.push(Spanned { value: event, span });
                }
                return Ok(());
            }
            Statement::Cut {
                one,
                other,
                is_one_way,
            } => {
                let mut entry = self.link_entry("cut", Some(one), other.as_ref())?;
                if *is_one_way {
                    entry["one_way"] = true.into();
                }
                self.add_script_entry(entry, span)?
            }
            Statement::Heal(one, other) => {
                let entry = self.link_entry("heal", one.as_ref(), other.as_ref())?;
                self.add_script_entry(entry, span)?
            }
            Statement::Wait(Some(Spanned { value: ms, span })) if *ms > WAIT_MS_MAX => {
                let minutes = WAIT_MS_MAX / 60_000;
                return Err(span.error(format!(
                    "this wait is too long: at most {minutes} minutes are allowed"
                )));
            }
            Statement::Wait(ms) => {
                self.symbols.roles.clear();
                Event::Wait(ms.as_ref().map(|ms| ms.value))
            }
            Statement::Has(replicas, assertions) => {
                for replica in self.symbols.resolve_replicas(replicas)?.value {
                    for (key, values) in assertions {
                        let (replica, key, values) = (
                            replica.value,
                            self.symbols.resolve_key(key)?,
                            values.clone(),
                        );
                        let event = Event::Has {
                            replica,
                            key,
                            values,
                        };
                        self.events.push(Spanned { value: event, span });
                    }
                }
                return Ok(());
            }
            Statement::Delivery {
                which,
                fate,
                replicas,
            } => match self.lower_delivery(which, *fate, replicas.as_ref(), span)? {
                Some(event) => event,
                None => return Ok(()),
            },
            Statement::Message {
                number,
                kind,
                from,
                to,
                fate,
            } => {
                let (from, to) = (
                    self.symbols.resolve_endpoint(from)?,
                    self.symbols.resolve_endpoint(to)?,
                );
                let which = MessageId {
                    kind: *kind,
                    from,
                    to,
                    number: number.unwrap_or(1),
                };
                let is_same = |event: &&Spanned<Event>| matches!(&event.value, Event::Message { which: other, .. } if *other == which);
                if let Some(earlier) = self.events.iter().find(is_same) {
                    let line = earlier.span.line;
                    return Err(span.error(format!(
                        "line {line} is about this message already. Name a later one as “the 2nd …”"
                    )));
                }
                Event::Message {
                    which,
                    is_numbered: number.is_some(),
                    fate: *fate,
                }
            }
        };
        self.events.push(Spanned { value: event, span });
        Ok(())
    }

    fn lower_start(&mut self, key: &Ident, value: &Spanned<Json>) -> Result<(), Diagnostic> {
        let name = self.symbols.resolve_key(key)?;
        let pointer = format!("/start/{}", name.replace('~', "~0").replace('/', "~1"));
        self.document["start"][name] = value.value.clone();
        self.source_map.push((pointer, key.span.to(value.span)));
        Ok(())
    }

    fn lower_expect(
        &mut self,
        verdicts: &[Spanned<Verdict>],
        span: Span,
    ) -> Result<(), Diagnostic> {
        for Spanned {
            value: verdict,
            span,
        } in verdicts
        {
            let mut all_verdicts = self
                .expected
                .iter()
                .flat_map(|line| &line.value)
                .chain(verdicts);
            if let Some(earlier) = all_verdicts
                .find(|other| other.value.promise == verdict.promise)
                .filter(|other| other.span != *span)
            {
                let line = earlier.span.line;
                return Err(
                    span.error(format!("line {line} has a verdict on this promise already"))
                );
            }
            let list = if verdict.is_broken {
                "/expect/broken"
            } else {
                "/expect/kept"
            };
            self.push(list, verdict.promise.name().into(), *span)?;
            if !verdict.promise.is_standard() {
                self.push("/watch", verdict.promise.name().into(), *span)?;
            }
        }
        self.expected.push(Spanned {
            value: verdicts.to_vec(),
            span,
        });
        Ok(())
    }

    fn add_script_entry(&mut self, fields: Json, span: Span) -> Result<Event, Diagnostic> {
        let mut entry = json!({ "at_ms": UNSCHEDULED_MS });
        fields
            .as_object()
            .into_iter()
            .flatten()
            .for_each(|(name, value)| entry[name] = value.clone());
        self.push("/script", entry, span).map(Event::Scripted)
    }

    fn lower_fault(&mut self, node: &Ident, fault: Fault, span: Span) -> Result<Event, Diagnostic> {
        let node = match fault {
            Fault::SlowClock
            | Fault::FastClock
            | Fault::TakeOver
            | Fault::StopApplying
            | Fault::ApplyAgain => self
                .symbols
                .replica_name(self.symbols.resolve_replica(node)?)
                .to_owned(),
            _ => self.symbols.resolve_node(node)?,
        };
        let entry = match fault {
            Fault::Crash => json!({ "crash": node }),
            Fault::LoseDisk => json!({ "crash": node, "lose_disk": true }),
            Fault::SlowClock => json!({ "skew": node, "by_ms": -SKEW_MS }),
            Fault::FastClock => json!({ "skew": node, "by_ms": SKEW_MS }),
            Fault::Restart => json!({ "restart": node }),
            Fault::Pause => json!({ "pause": node }),
            Fault::Resume => json!({ "resume": node }),
            Fault::StopApplying | Fault::ApplyAgain => self.applying_entry(&node, fault == Fault::StopApplying, span)?,
            Fault::TakeOver if self.system == System::OneLeader => {
                self.symbols.roles = vec![("leader", node.clone())];
                json!({ "promote": node, "forced": true })
            }
            Fault::TakeOver => return Err(span.error(
                "“takes over” is allowed only with “leader”. Other systems go on by themselves: write “wait”",
            )),
        };
        self.add_script_entry(entry, span)
    }

    /// The entry of the script with which a follower stops applying, or is repaired.
    fn applying_entry(&self, node: &str, stops: bool, span: Span) -> Result<Json, Diagnostic> {
        let script = self.document["script"].as_array().into_iter().flatten();
        let last = script
            .rev()
            .find_map(|entry| entry["set"][NOT_APPLYING].as_array());
        let mut stopped = last.cloned().unwrap_or_default();
        let has_stopped = stopped.iter().any(|other| other == node);
        if self.system != System::OneLeader && !self.refuses_conflicts {
            return Err(span.error(
                "“stops applying” and “applies again” are allowed only with “leader”, and with “leaders” that refuse conflicts, as Galera does",
            ));
        }
        if has_stopped == stops {
            let state = if stops {
                "has stopped applying already"
            } else {
                "has not stopped applying"
            };
            return Err(span.error(format!("{node} {state}")));
        }
        stopped.retain(|other| other != node);
        stopped.extend(stops.then(|| json!(node)));
        Ok(json!({ "set": { NOT_APPLYING: stopped } }))
    }

    /// The entry of the script for a cut or its end.
    fn link_entry(
        &mut self,
        verb: &str,
        one: Option<&IdentList>,
        other: Option<&IdentList>,
    ) -> Result<Json, Diagnostic> {
        let one = one
            .map(|end| self.symbols.resolve_endpoints(end))
            .transpose()?;
        let other = other
            .map(|end| {
                self.symbols
                    .resolve_other_end(end, one.as_deref().unwrap_or_default())
            })
            .transpose()?;
        let mut entry = json!({ verb: one.as_ref().map_or(json!("all"), |end| json!(end)) });
        if let Some(other) = &other {
            entry["from"] = json!(other);
        }
        let includes = |end: &Option<Vec<String>>, name: &String| {
            end.as_ref().is_none_or(|all| all.contains(name))
        };
        self.cuts.retain(|[a, b]| {
            !(includes(&one, a) && includes(&other, b) || includes(&one, b) && includes(&other, a))
        });
        if let ("cut", Some(one), Some(other)) = (verb, &one, &other) {
            let pairs = one
                .iter()
                .flat_map(|a| other.iter().map(move |b| [a.clone(), b.clone()]));
            self.cuts.extend(pairs);
        }
        Ok(entry)
    }

    /// Appends a step to the client's list in the scenario, and returns the resolved operation.
    fn lower_operation(
        &mut self,
        parsed: &parse::Operation,
        span: Span,
    ) -> Result<Operation, Diagnostic> {
        let client = self.symbols.resolve_client(&parsed.client)?;
        let mut step = json!({ "wait_ms": UNSCHEDULED_MS });
        let (keys, change) = match &parsed.action {
            ClientAction::Change { field, key, value } => {
                let value = &self.resolve_expression(value);
                let mut stored = value.clone();
                // The operand of a formula is the value that the client last read of the key in `saw`.
                if let Some(source) = value["saw"].as_str() {
                    let source = self.symbols.resolve_key(&Ident {
                        value: source.to_owned(),
                        span,
                    })?;
                    let mut earlier =
                        (0..self.events.len()).filter_map(|event| self.operation(event));
                    if !earlier.any(|operation| {
                        operation.op.client == client
                            && operation.change.is_none()
                            && operation.keys.contains(&source)
                    }) {
                        let name = &parsed.client.value;
                        return Err(span.error(format!(
                            "{name} computes with {source}, but has not read it. Add “{name} reads {source}” above, or write “adds 1 to {source}”"
                        )));
                    }
                    stored["saw"] = source.into();
                }
                let key = self.symbols.resolve_key(key)?;
                step[field] = json!({ &key: stored });
                (vec![key], Some((*field, value.clone())))
            }
            ClientAction::Read(keys) => {
                let keys = self.keys_to_read(keys, span)?;
                step["read"] = keys.clone().into();
                (keys, None)
            }
        };
        let via = parsed
            .via
            .as_ref()
            .map(|via| self.symbols.resolve_replica(via))
            .transpose()?;
        let read_from = parsed
            .read_from
            .as_ref()
            .map(|replicas| self.symbols.resolve_replicas(replicas))
            .transpose()?;
        // With many leaders, a client is placed in the region of the first leader that it uses.
        let first = via.or(read_from.as_ref().map(|replicas| replicas.value[0].value));
        let client_entry = &mut self.document["clients"][usize::from(client.0)];
        if self.system == System::ManyLeaders
            && let Some(first) = first
        {
            let used = self.symbols.replica_name(first);
            if client_entry["does"] == json!([]) && client_entry["region"].is_null() {
                client_entry["region"] = used.into();
            }
            let home = client_entry["region"]
                .as_str()
                .unwrap_or(&self.symbols.replicas[0]);
            self.crosses_a_cut |= self
                .cuts
                .iter()
                .any(|pair| *pair == [home, used] || *pair == [used, home]);
        }
        if let Some(via) = via {
            step["via"] = self.symbols.replica_name(via).into();
        }
        if let Some(replicas) = &read_from {
            step["ask"] = replicas
                .value
                .iter()
                .map(|replica| self.symbols.replica_name(replica.value))
                .collect();
        }
        if let Some(id) = &parsed.id {
            step["idempotency_key"] = id.value.clone().into();
        }
        let predecessor = parsed
            .after
            .as_ref()
            .map(|predecessor| self.last_operation_of(predecessor));
        let predecessor = predecessor.transpose()?;
        if let Some(OpId { client, number }) = predecessor {
            let name = &self.symbols.clients[usize::from(client.0)];
            step["after"] = json!({ "client": name, "step": number });
        }
        let number = self.push(&format!("/clients/{}/does", client.0), step, span)? as u32;
        if number == 0 {
            self.source_map
                .push((format!("/clients/{}", client.0), parsed.client.span));
        }
        let reaching = parsed
            .reaching
            .as_ref()
            .map(|replicas| self.symbols.resolve_replicas(replicas))
            .transpose()?;
        Ok(Operation {
            op: OpId { client, number },
            gets: parsed
                .gets
                .as_ref()
                .map(|gets| self.resolve_reply(gets, &keys))
                .transpose()?,
            keys,
            change,
            is_routed: first.is_some(),
            read_from: read_from
                .iter()
                .flat_map(|replicas| &replicas.value)
                .map(|replica| replica.value)
                .collect(),
            reaching,
            quorum: None,
            predecessor: predecessor.map(|op| op.client),
        })
    }

    /// The last operation of a client so far.
    fn last_operation_of(&self, client: &Ident) -> Result<OpId, Diagnostic> {
        let id = self.symbols.resolve_client(client)?;
        let mut ops = (0..self.events.len()).filter_map(|event| Some(self.operation(event)?.op));
        let error = || client.span.error("this client has no read or write above");
        ops.rfind(|op| op.client == id).ok_or_else(error)
    }

    fn keys_to_read(&self, named: &[Ident], span: Span) -> Result<Vec<String>, Diagnostic> {
        if !named.is_empty() {
            return named
                .iter()
                .map(|key| self.symbols.resolve_key(key))
                .collect();
        }
        let last = (0..self.events.len())
            .rev()
            .find_map(|event| self.operation(event));
        let keys = last.map(|operation| operation.keys.clone());
        keys.ok_or_else(|| span.error("no line above names a key. Add one, as in “for x”"))
    }

    /// Attaches a `gets` that stands on a line of its own to the client's last operation.
    fn lower_gets(&mut self, client: &Ident, gets: &Gets) -> Result<(), Diagnostic> {
        let id = self.symbols.resolve_client(client)?;
        let mut earlier =
            (0..self.events.len()).filter_map(|event| Some((event, self.operation(event)?)));
        let pending = earlier
            .rfind(|(_, operation)| operation.op.client == id)
            .filter(|(_, operation)| operation.gets.is_none());
        let (event, operation) = pending.ok_or_else(|| {
            client
                .span
                .error("this client has no read or write above whose result is still open")
        })?;
        let reply = self.resolve_reply(gets, &operation.keys)?;
        if let Event::Operation(operation) = &mut self.events[event].value {
            operation.gets = Some(reply);
        }
        Ok(())
    }

    /// The expected reply of an operation on `keys`, with its values sorted into the order of those keys.
    fn resolve_reply(&self, gets: &Gets, keys: &[String]) -> Result<Spanned<Reply>, Diagnostic> {
        let mut reply = gets.reply.clone();
        let Reply::Values(values) = &mut reply.value else {
            return Ok(reply);
        };
        let mut sorted: Vec<(usize, Json)> = Vec::new();
        for (index, (ident, value)) in gets.keys.iter().zip(values.drain(..)).enumerate() {
            let named = ident.as_ref().map(|ident| {
                super::symbols::position(keys, &ident.value).ok_or_else(|| {
                    let key = quoted(&ident.value);
                    ident.span.error(format!(
                        "{key} is not a key of this operation. Allowed: {}",
                        keys.join(", ")
                    ))
                })
            });
            let position = named.transpose()?.unwrap_or(index);
            let after = sorted.partition_point(|(other, _)| *other <= position);
            if keys.len() > 1
                && sorted[..after]
                    .last()
                    .is_some_and(|(other, _)| *other == position)
            {
                return Err(reply
                    .span
                    .error(format!("this gives {} two values", keys[position])));
            }
            sorted.insert(after, (position, value));
        }
        values.extend(sorted.into_iter().map(|(_, value)| value));
        Ok(reply)
    }
}
