//! What each statement adds to the plot.

use replication::primitives::ids::OpId;
use replication::promise::PromiseId;
use serde_json::{Value as Json, json};

use super::{Copies, Event, FAR_MS, Message, Operation, Plot};
use crate::error::{Span, TextError};
use crate::syntax::{
    self, ClientAction, Fate, Fault, Reply, Spanned, Statement, System, Word, Words,
};

/// How far a wrong clock is off: longer than a figure takes, unless it waits.
const SKEW_MS: i64 = 10_000;

/// The longest `wait`, in seconds.
const WAIT_S_MAX: u64 = 60;

impl Plot {
    pub(super) fn take(&mut self, statement: &Spanned<Statement>) -> Result<(), TextError> {
        let span = statement.span;
        let it = match &statement.it {
            Statement::Version(_) | Statement::System(..) | Statement::Settings(_) => return Ok(()),
            Statement::Title(text) => return self.put("/title", text.it.clone().into(), span),
            Statement::Story(text) => return self.put("/story", text.it.clone().into(), span),
            Statement::Start(values) => {
                return values
                    .iter()
                    .try_for_each(|(key, value)| self.start(key, value));
            }
            Statement::Expect { broken, promises } => return self.expect(*broken, promises, span),
            Statement::Say(text)
                if self.events.is_empty() && self.document["narration"].is_null() =>
            {
                return self
                    .push("/narration", json!({ "on": "start", "say": text.it }), span)
                    .map(drop);
            }
            Statement::Say(text) => self.scripted(json!({ "say": text.it }), span)?,
            Statement::Operation(operation) => Event::Operation(self.step(operation, span)?),
            Statement::Gets(client, reply) => return self.gets(client, reply),
            Statement::Node(node, fault) => self.fault(node, *fault, span)?,
            Statement::Cut(one, other) => self.link("cut", Some(one), other.as_ref(), span)?,
            Statement::Heal(one, other) => self.link("heal", one.as_ref(), other.as_ref(), span)?,
            Statement::Wait(Some(Spanned { it, span })) if *it > WAIT_S_MAX => {
                return Err(span.error(format!(
                    "{it} seconds are not allowed: at most {WAIT_S_MAX}"
                )));
            }
            Statement::Wait(seconds) => {
                Event::Wait(seconds.as_ref().map(|seconds| seconds.it * 1000))
            }
            Statement::Has { copy, key, values } => Event::Has {
                copy: self.cast.copy(copy)?,
                key: self.cast.key(key)?,
                values: values.clone(),
            },
            Statement::Write {
                key,
                value,
                fate,
                copies,
            } => {
                let write = self.last_write(key.as_ref(), value.as_ref(), span)?;
                match self.arrival(write, *fate, self.cast.copies(copies)?)? {
                    Some(event) => event,
                    None => return Ok(()),
                }
            }
            Statement::Message {
                number,
                kind,
                from,
                to,
                fate,
            } => {
                let (from, to) = (self.cast.place(from)?, self.cast.place(to)?);
                let which = Message {
                    kind: *kind,
                    from,
                    to,
                    number: number.unwrap_or(1),
                };
                let is_same = |it: &&Spanned<Event>| matches!(&it.it, Event::Message { which: other, .. } if *other == which);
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
        self.events.push(Spanned { it, span });
        Ok(())
    }

    fn start(&mut self, key: &Word, value: &Spanned<Json>) -> Result<(), TextError> {
        let name = self.cast.key(key)?;
        let pointer = format!("/start/{}", name.replace('~', "~0").replace('/', "~1"));
        self.document["start"][name] = value.it.clone();
        self.sources.push((pointer, key.span.to(value.span)));
        Ok(())
    }

    fn expect(
        &mut self,
        broken: bool,
        promises: &[Spanned<PromiseId>],
        span: Span,
    ) -> Result<(), TextError> {
        for Spanned { it, span } in promises {
            self.push(
                if broken {
                    "/expect/broken"
                } else {
                    "/expect/kept"
                },
                it.name().into(),
                *span,
            )?;
            if it.standard().is_none() {
                self.push("/watch", it.name().into(), *span)?;
            }
        }
        self.expected.push(Spanned {
            it: (broken, promises.to_vec()),
            span,
        });
        Ok(())
    }

    fn scripted(&mut self, fields: Json, span: Span) -> Result<Event, TextError> {
        let mut entry = json!({ "at_ms": FAR_MS });
        fields
            .as_object()
            .into_iter()
            .flatten()
            .for_each(|(name, value)| entry[name] = value.clone());
        self.push("/script", entry, span).map(Event::Scripted)
    }

    fn fault(&mut self, node: &Word, fault: Fault, span: Span) -> Result<Event, TextError> {
        let node = self.cast.node(node)?;
        let entry = match fault {
            Fault::Crash => json!({ "crash": node }),
            Fault::LoseDisk => json!({ "crash": node, "lose_disk": true }),
            Fault::SlowClock => json!({ "skew": node, "by_ms": -SKEW_MS }),
            Fault::FastClock => json!({ "skew": node, "by_ms": SKEW_MS }),
            Fault::Restart => json!({ "restart": node }),
            Fault::Pause => json!({ "pause": node }),
            Fault::Resume => json!({ "resume": node }),
            Fault::TakeOver if self.system == System::OneLeader => {
                json!({ "promote": node, "forced": true })
            }
            Fault::TakeOver => return Err(span.error(
                "“takes over” is allowed only with “leader”. A chain mends itself: write “wait”",
            )),
        };
        self.scripted(entry, span)
    }

    fn link(
        &mut self,
        verb: &str,
        one: Option<&Words>,
        other: Option<&Words>,
        span: Span,
    ) -> Result<Event, TextError> {
        let mut entry = json!({ verb: "all" });
        if let Some(one) = one {
            entry[verb] = self.cast.places(one)?.into();
        }
        if let Some(other) = other {
            entry["from"] = self.cast.places(other)?.into();
        }
        self.scripted(entry, span)
    }

    fn step(&mut self, said: &syntax::Operation, span: Span) -> Result<Operation, TextError> {
        let client = self.cast.client(&said.client)?;
        let mut step = json!({ "wait_ms": FAR_MS });
        let (keys, change) = match &said.deed {
            ClientAction::Change(field, key, value) => {
                let mut stored = value.clone();
                if let Some(source) = value["saw"].as_str() {
                    let it = source.to_owned();
                    stored["saw"] = self.cast.key(&Word { it, span })?.into();
                }
                let key = self.cast.key(key)?;
                step[field] = json!({ &key: stored });
                (vec![key], Some((*field, value.clone())))
            }
            ClientAction::Read(keys) => {
                let keys = self.keys_to_read(keys, span)?;
                step["read"] = keys.clone().into();
                (keys, None)
            }
        };
        let via = said
            .via
            .as_ref()
            .map(|via| self.cast.copy(via))
            .transpose()?;
        let from = said
            .from
            .as_ref()
            .map(|from| self.cast.copies(from))
            .transpose()?;
        // With many leaders, a client lives at the first one that it uses.
        let first = via.or(from.as_ref().map(|from| from.it[0].it));
        let own = &mut self.document["clients"][usize::from(client.0)];
        if self.system == System::ManyLeaders
            && own["does"] == json!([])
            && let Some(first) = first
        {
            own["region"] = self.cast.name(first).into();
        }
        if let Some(via) = via {
            step["via"] = self.cast.name(via).into();
        }
        if let Some(from) = from {
            step["ask"] = from.it.iter().map(|copy| self.cast.name(copy.it)).collect();
        }
        if let Some(id) = &said.id {
            step["idempotency_key"] = id.it.clone().into();
        }
        let giver = said.after.as_ref().map(|giver| self.last_of(giver));
        let giver = giver.transpose()?;
        if let Some(OpId { client, number }) = giver {
            let name = &self.cast.clients[usize::from(client.0)];
            step["after"] = json!({ "client": name, "step": number });
        }
        let number = self.push(&format!("/clients/{}/does", client.0), step, span)? as u32;
        if number == 0 {
            self.sources
                .push((format!("/clients/{}", client.0), said.client.span));
        }
        let reaching = said
            .reaching
            .as_ref()
            .map(|copies| self.cast.copies(copies))
            .transpose()?;
        Ok(Operation {
            op: OpId { client, number },
            keys,
            change,
            reaching,
            giver: giver.map(|op| op.client),
            gets: said.gets.clone(),
        })
    }

    /// The last operation of a client so far.
    fn last_of(&self, client: &Word) -> Result<OpId, TextError> {
        let id = self.cast.client(client)?;
        let mut ops = (0..self.events.len()).filter_map(|event| Some(self.operation(event)?.op));
        let error = || client.span.error("this client has no read or write above");
        ops.rfind(|op| op.client == id).ok_or_else(error)
    }

    fn keys_to_read(&self, named: &[Word], span: Span) -> Result<Vec<String>, TextError> {
        if !named.is_empty() {
            return named.iter().map(|key| self.cast.key(key)).collect();
        }
        let last = (0..self.events.len())
            .rev()
            .find_map(|event| self.operation(event));
        let keys = last.map(|it| it.keys.clone());
        keys.ok_or_else(|| span.error("no line above names a key. Add one, as in “for x”"))
    }

    fn gets(&mut self, client: &Word, reply: &Spanned<Reply>) -> Result<(), TextError> {
        let id = self.cast.client(client)?;
        let last = self
            .events
            .iter_mut()
            .rev()
            .find_map(|event| match &mut event.it {
                Event::Operation(it) if it.op.client == id => Some(&mut it.gets),
                _ => None,
            });
        let open = last.filter(|gets| gets.is_none());
        let open = open.ok_or_else(|| {
            client
                .span
                .error("this client has no read or write above whose result is still open")
        })?;
        *open = Some(reply.clone());
        Ok(())
    }

    /// The event of the last write so far that has this key and this value.
    fn last_write(
        &self,
        key: Option<&Word>,
        value: Option<&Json>,
        span: Span,
    ) -> Result<usize, TextError> {
        let key = key.map(|key| self.cast.key(key)).transpose()?;
        let found = self.last_write_before(self.events.len(), key.as_deref(), value);
        found.ok_or_else(|| span.error("no line above this one makes this write"))
    }

    /// The same among the events before one. In "x = 1", the value may also be what a write adds or removes.
    pub fn last_write_before(
        &self,
        event: usize,
        key: Option<&str>,
        value: Option<&Json>,
    ) -> Option<usize> {
        let last = |is_it: &dyn Fn(&str, &Json) -> bool| {
            (0..event).rfind(|event| {
                self.operation(*event).is_some_and(|it| {
                    it.change
                        .as_ref()
                        .is_some_and(|(field, value)| is_it(field, value))
                        && key.is_none_or(|key| it.keys[0] == key)
                })
            })
        };
        let lower = |value: &Json| value.to_string().to_lowercase();
        last(&|field, written| value.is_none_or(|value| field == "write" && value == written))
            .or_else(|| {
                last(&|_, written| value.is_some_and(|value| lower(value) == lower(written)))
            })
    }

    /// Directly after its write, "x reaches Oslo" is the same as "reaching Oslo", and no event of its own.
    fn arrival(
        &mut self,
        write: usize,
        fate: Fate,
        copies: Copies,
    ) -> Result<Option<Event>, TextError> {
        let is_next = write + 1 == self.events.len();
        if let Event::Operation(Operation {
            reaching: reaching @ None,
            ..
        }) = &mut self.events[write].it
            && is_next
            && fate == Fate::Arrives
        {
            *reaching = Some(copies);
            return Ok(None);
        }
        for copy in &copies.it {
            if let Some(earlier) = self
                .lists_of(write)
                .flat_map(|list| &list.it)
                .find(|it| it.it == copy.it)
            {
                let (line, name) = (earlier.span.line, self.cast.name(copy.it));
                return Err(copy.span.error(format!(
                    "line {line} says already whether this write reaches {name}"
                )));
            }
        }
        Ok(Some(Event::Write {
            write,
            fate,
            copies,
        }))
    }

    /// All lists of copies that say where a write goes.
    fn lists_of(&self, write: usize) -> impl Iterator<Item = &Copies> {
        self.events
            .iter()
            .enumerate()
            .filter_map(move |(index, event)| match &event.it {
                Event::Operation(operation) if index == write => operation.reaching.as_ref(),
                Event::Write {
                    write: of, copies, ..
                } if *of == write => Some(copies),
                _ => None,
            })
    }
}
