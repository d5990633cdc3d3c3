//! Lowers each statement to events and to fields of the scenario.
//!
//! An operation becomes a step in its client's list `does`. A fault or a `say` becomes an entry of the scenario's
//! `script`. Deliveries, assertions and waits become only events: the scheduler turns them into times.
//! `put` and `append` write into `document`, the scenario as JSON, at a JSON pointer. A `say` is a sentence of narration.

use replication::primitives::ids::OpId;
use serde_json::{Value as Json, json};

use super::{Event, MessageId, Operation, Program, ReplicaList, UNSCHEDULED_MS, WAIT_MS_MAX};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::keywords::NOT_APPLYING;
use crate::parse::{
    self, ClientAction, ExpectedReply, Fault, Ident, IdentList, Reply, Spanned, Statement, System,
    Verdict,
};

/// The offset of a slow or fast clock. It is longer than the run of any text that has no `wait`.
const SKEW_MS: i64 = 10_000;

impl Program {
    /// Lowers one statement. Most add one event, but declarations add none, and a line about several nodes one for each.
    pub(super) fn lower_statement(
        &mut self,
        statement: &Spanned<Statement>,
    ) -> Result<(), Diagnostic> {
        let span = statement.span;
        let event = match &statement.value {
            Statement::Version(_)
            | Statement::System(_)
            | Statement::Settings(_)
            | Statement::Region(..) => return Ok(()),
            Statement::Title(text) => return self.put("/title", text.value.clone().into(), span),
            Statement::Story(text) => return self.put("/story", text.value.clone().into(), span),
            Statement::Start(values) => {
                let mut values = values.iter();
                return values.try_for_each(|(key, value)| self.lower_start(key, value));
            }
            Statement::Expect(verdicts) => return self.lower_expect(verdicts, span),
            // A `say` before all events is the opening narration.
            Statement::Say(text)
                if self.events.is_empty() && self.document["narration"].is_null() =>
            {
                let entry = json!({ "on": "start", "say": text.value });
                return self.append("/narration", entry, span).map(drop);
            }
            Statement::Say(text) => self.add_script_entry(json!({ "say": text.value }), span)?,
            Statement::Operation(operation) => {
                Event::Operation(self.lower_operation(operation, span)?)
            }
            Statement::Gets(client, expected_reply) => {
                return self.lower_gets(client, expected_reply);
            }
            Statement::Fault(nodes, fault) => {
                for node in &nodes.value {
                    let event = self.lower_fault(node, *fault, span)?;
                    self.events.push(Spanned { value: event, span });
                }
                return Ok(());
            }
            Statement::Cut(link) => {
                let mut entry = self.link_entry("cut", Some(&link.from), link.to.as_ref())?;
                if link.is_one_way {
                    entry["one_way"] = true.into();
                }
                self.add_script_entry(entry, span)?
            }
            Statement::Heal(from, to) => {
                let entry = self.link_entry("heal", from.as_ref(), to.as_ref())?;
                self.add_script_entry(entry, span)?
            }
            Statement::Wait(Some(Spanned { value: ms, span })) if *ms > WAIT_MS_MAX => {
                let minutes = WAIT_MS_MAX / 60_000;
                return Err(span.error(format!(
                    "this wait is too long: at most {minutes} minutes are allowed"
                )));
            }
            Statement::Wait(ms) => {
                // A failover may happen during the wait, so "the leader" no longer names a known replica.
                self.symbols.roles.clear();
                Event::Wait(ms.as_ref().map(|ms| ms.value))
            }
            Statement::Has(replicas, assertions) => {
                for replica in self.symbols.resolve_replicas(replicas)?.ids() {
                    for (key, values) in assertions {
                        let event = Event::Has {
                            replica,
                            key: self.symbols.resolve_key(key)?,
                            values: values.clone(),
                        };
                        self.events.push(Spanned { value: event, span });
                    }
                }
                return Ok(());
            }
            Statement::Delivery {
                write,
                outcome,
                replicas,
            } => match self.lower_delivery(write, *outcome, replicas.as_ref(), span)? {
                Some(event) => event,
                None => return Ok(()),
            },
            Statement::Message {
                number,
                kind,
                from,
                to,
                outcome,
            } => {
                let id = MessageId {
                    kind: *kind,
                    from: self.symbols.resolve_endpoint(from)?,
                    to: self.symbols.resolve_endpoint(to)?,
                    number: number.unwrap_or(1),
                };
                let is_same = |event: &&Spanned<Event>| matches!(&event.value, Event::Message { id: other, .. } if *other == id);
                if let Some(earlier) = self.events.iter().find(is_same) {
                    let line = earlier.span.line;
                    return Err(span.error(format!(
                        "line {line} is about this message already. Name a later one as “the 2nd …”"
                    )));
                }
                Event::Message {
                    id,
                    is_numbered: number.is_some(),
                    outcome: *outcome,
                }
            }
        };
        self.events.push(Spanned { value: event, span });
        Ok(())
    }

    fn lower_start(&mut self, key: &Ident, value: &Spanned<Json>) -> Result<(), Diagnostic> {
        let name = self.symbols.resolve_key(key)?;
        // A JSON pointer escapes "~" and "/".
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
        // A verdict says that a promise, such as linearizability, is kept or broken. Each promise may have only one.
        for &Spanned { value, span } in verdicts {
            let earlier = self.expect_lines.iter().flat_map(|line| &line.value);
            let mut all = earlier.chain(verdicts);
            if let Some(first) = all.find(|other| other.value.promise == value.promise)
                && first.span != span
            {
                let line = first.span.line;
                return Err(
                    span.error(format!("line {line} has a verdict on this promise already"))
                );
            }
            let list = if value.is_broken {
                "/expect/broken"
            } else {
                "/expect/kept"
            };
            self.append(list, value.promise.name().into(), span)?;
            if !value.promise.is_standard() {
                self.append("/watch", value.promise.name().into(), span)?;
            }
        }
        self.expect_lines.push(Spanned {
            value: verdicts.to_vec(),
            span,
        });
        Ok(())
    }

    fn add_script_entry(&mut self, fields: Json, span: Span) -> Result<Event, Diagnostic> {
        let mut entry = json!({ "at_ms": UNSCHEDULED_MS });
        for (name, value) in fields.as_object().into_iter().flatten() {
            entry[name] = value.clone();
        }
        self.append("/script", entry, span).map(Event::Scripted)
    }

    fn lower_fault(&mut self, node: &Ident, fault: Fault, span: Span) -> Result<Event, Diagnostic> {
        let node = match fault {
            Fault::SlowClock
            | Fault::FastClock
            | Fault::TakeOver
            | Fault::StopApplying
            | Fault::ApplyAgain => {
                let replica = self.symbols.resolve_replica(node)?;
                self.symbols.replica_name(replica).to_owned()
            }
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
        from: Option<&IdentList>,
        to: Option<&IdentList>,
    ) -> Result<Json, Diagnostic> {
        let from = from
            .map(|end| self.symbols.resolve_endpoints(end))
            .transpose()?;
        let first_end = from.as_deref().unwrap_or_default();
        let to = to
            .map(|end| self.symbols.resolve_other_end(end, first_end))
            .transpose()?;
        let mut entry = json!({ verb: from.as_ref().map_or(json!("all"), |end| json!(end)) });
        if let Some(to) = &to {
            entry["from"] = json!(to);
        }
        let includes = |end: &Option<Vec<String>>, name: &String| {
            end.as_ref().is_none_or(|all| all.contains(name))
        };
        // Both verbs replace what earlier lines have said about these links.
        self.cuts.retain(|[a, b]| {
            !(includes(&from, a) && includes(&to, b) || includes(&from, b) && includes(&to, a))
        });
        if let ("cut", Some(from), Some(to)) = (verb, &from, &to) {
            let pairs = from
                .iter()
                .flat_map(|a| to.iter().map(move |b| [a.clone(), b.clone()]));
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
                    if !self.operations().any(|operation| {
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
        let via = parsed.via.as_ref();
        let via = via
            .map(|name| self.symbols.resolve_replica(name))
            .transpose()?;
        let read_from = self.resolve_optional_list(&parsed.read_from)?;
        let read_from = Vec::from_iter(read_from.iter().flat_map(ReplicaList::ids));
        // With many leaders, a client is placed in the region of the first leader that it uses.
        let target = via.or(read_from.first().copied());
        let client_entry = &mut self.document["clients"][usize::from(client.0)];
        if self.system == System::ManyLeaders
            && let Some(target) = target
        {
            let target_name = self.symbols.replica_name(target);
            if client_entry["does"] == json!([]) && client_entry["region"].is_null() {
                client_entry["region"] = target_name.into();
            }
            let home = client_entry["region"]
                .as_str()
                .unwrap_or(&self.symbols.replicas[0]);
            self.crosses_a_cut |= self
                .cuts
                .iter()
                .any(|pair| *pair == [home, target_name] || *pair == [target_name, home]);
        }
        if let Some(via) = via {
            step["via"] = self.symbols.replica_name(via).into();
        }
        if !read_from.is_empty() {
            let names = read_from.iter().map(|id| self.symbols.replica_name(*id));
            step["ask"] = names.collect();
        }
        if let Some(id) = &parsed.id {
            step["idempotency_key"] = id.value.clone().into();
        }
        let predecessor = parsed
            .after
            .as_ref()
            .map(|name| self.last_operation_of(name));
        let predecessor = predecessor.transpose()?;
        if let Some(OpId { client, number }) = predecessor {
            let name = self.symbols.client_name(client);
            step["after"] = json!({ "client": name, "step": number });
        }
        let number = self.append(&format!("/clients/{}/does", client.0), step, span)? as u32;
        if number == 0 {
            self.source_map
                .push((format!("/clients/{}", client.0), parsed.client.span));
        }
        let reaching = self.resolve_optional_list(&parsed.reaching)?;
        let expected = parsed.expected_reply.as_ref();
        let reply = expected.map(|reply| self.resolve_reply(reply, &keys));
        Ok(Operation {
            op: OpId { client, number },
            expected_reply: reply.transpose()?,
            keys,
            change,
            is_routed: target.is_some(),
            read_from,
            reaching,
            quorum: None,
            predecessor: predecessor.map(|op| op.client),
        })
    }

    fn resolve_optional_list(
        &self,
        names: &Option<IdentList>,
    ) -> Result<Option<ReplicaList>, Diagnostic> {
        let resolve = |names| self.symbols.resolve_replicas(names);
        names.as_ref().map(resolve).transpose()
    }

    /// The last operation of a client so far.
    fn last_operation_of(&self, client: &Ident) -> Result<OpId, Diagnostic> {
        let id = self.symbols.resolve_client(client)?;
        let mut ops = self.operations().map(|operation| operation.op);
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
        let last = self.operations().next_back();
        let keys = last.map(|operation| operation.keys.clone());
        keys.ok_or_else(|| span.error("no line above names a key. Add one, as in “for x”"))
    }

    /// Attaches a `gets` that stands on a line of its own to the client's last operation.
    fn lower_gets(
        &mut self,
        client: &Ident,
        expected_reply: &ExpectedReply,
    ) -> Result<(), Diagnostic> {
        let id = self.symbols.resolve_client(client)?;
        let mut earlier =
            (0..self.events.len()).filter_map(|event| Some((event, self.operation(event)?)));
        let pending = earlier
            .rfind(|(_, operation)| operation.op.client == id)
            .filter(|(_, operation)| operation.expected_reply.is_none());
        let (event, operation) = pending.ok_or_else(|| {
            client
                .span
                .error("this client has no read or write above whose result is still open")
        })?;
        let reply = self.resolve_reply(expected_reply, &operation.keys)?;
        if let Event::Operation(operation) = &mut self.events[event].value {
            operation.expected_reply = Some(reply);
        }
        Ok(())
    }

    /// The expected reply of an operation on `keys`, with its values sorted into the order of those keys.
    fn resolve_reply(
        &self,
        expected_reply: &ExpectedReply,
        keys: &[String],
    ) -> Result<Spanned<Reply>, Diagnostic> {
        let mut reply = expected_reply.reply.clone();
        let Reply::Values(values) = &mut reply.value else {
            return Ok(reply);
        };
        let mut sorted: Vec<(usize, Json)> = Vec::new();
        for (index, (ident, value)) in expected_reply.keys.iter().zip(values.drain(..)).enumerate()
        {
            let named = ident.as_ref().map(|ident| {
                super::symbols::find_name(keys, &ident.value).ok_or_else(|| {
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
