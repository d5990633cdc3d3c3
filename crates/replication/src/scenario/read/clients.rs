//! Reads `clients`: their steps or random workloads, and the operations in them. Assigns IDs to the keys, texts and set items they
//! mention.
//!
//! An `Input` is a value of the scenario's JSON document, with its pointer. `refuse` makes an error from a text that says what is
//! allowed there.

use serde_json::Value as Json;

use super::interner::Interner;
use super::places;
use super::reader::{Input, Object};
use crate::primitives::ids::{
    Change, Function, IdempotencyKey, ItemId, ItemSet, KeyId, KeySet, RegionId, TextId, Value,
};
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::objects;
use crate::scenario::limits;
use crate::scenario::{
    Act, ClientOperation, ClientPlan, ClientWorkload, Conflicts, ProtocolKind, RandomChanges,
    ReadPath, Step, Structure, When,
};

/// The fields that name an operation, in a step and in the script.
pub(crate) const ACTS: [&str; 5] = ["write", "add", "insert", "remove", "read"];

/// The per-request options that may accompany an operation.
pub(crate) const TERMS: [&str; 7] = [
    "w",
    "r",
    "path",
    "read_policy",
    "idempotency_key",
    "ask",
    "via",
];

/// The names seen so far, numbered in the order of their first mention, and the context needed to validate operations.
pub(crate) struct SymbolTable {
    pub keys: Vec<String>,
    pub texts: Interner,
    pub items: Vec<String>,
    pub idempotency_keys: Interner,
    /// The write that each idempotency key stands for, indexed by the key's number.
    writes: Vec<ClientOperation>,
    /// Only tracked if conflicting writes are merged, because each key must then be changed in only one way.
    usage_by_key: Option<Vec<KeyUsage>>,
    // Whether new names are refused: see `close`.
    keys_are_closed: bool,
    items_are_closed: bool,
    kind: ProtocolKind,
    /// The replication factor.
    copies: u8,
    /// The names of the read paths, which the option `path` chooses from.
    paths: Vec<String>,
}

/// What a key is used as. This decides how two changes of it merge.
#[derive(Clone, Copy, PartialEq)]
enum KeyUsage {
    Unused,
    Register,
    Counter,
    Set,
}

impl SymbolTable {
    pub fn new(structure: &Structure, paths: &[ReadPath]) -> Self {
        let merges_conflicts =
            structure.kind == ProtocolKind::MultiLeader && structure.conflicts == Conflicts::Merge;
        Self {
            keys: Vec::new(),
            texts: Interner::default(),
            items: Vec::new(),
            idempotency_keys: Interner::default(),
            writes: Vec::new(),
            usage_by_key: merges_conflicts.then(Vec::new),
            keys_are_closed: false,
            items_are_closed: false,
            kind: structure.kind,
            copies: structure.copies,
            paths: paths.iter().map(|path| path.name.clone()).collect(),
        }
    }

    /// Called once the clients are read. Refuses new keys from then on, and new set items if a random client picks among all items.
    pub fn close(&mut self, plans: &[ClientPlan]) {
        self.keys_are_closed = true;
        let uses_all_items = |plan: &ClientPlan| {
            matches!(
                plan.workload,
                ClientWorkload::Random {
                    changes: RandomChanges::Items,
                    ..
                }
            )
        };
        self.items_are_closed = plans.iter().any(uses_all_items);
    }

    /// Returns the ID of a key, and assigns one if the key is new.
    fn key(&mut self, name: &str, input: &Input<'_>) -> ReadResult<KeyId> {
        if let Some(known) = self.keys.iter().position(|key| key == name) {
            return Ok(KeyId(known as u8));
        }
        let refuse = |message: String| Err(ScenarioError::new(input.pointer.clone(), message));
        if self.keys_are_closed {
            return refuse(format!(
                "unknown key; the clients' keys are allowed: {}",
                self.keys.join(", ")
            ));
        }
        if !(1..=limits::NAME_CHARS).contains(&name.chars().count()) {
            let allowed = limits::NAME_CHARS;
            return refuse(format!(
                "a key's name of this length is not allowed: 1 to {allowed} characters"
            ));
        }
        if self.keys.len() == limits::KEYS {
            return refuse(format!(
                "one key too many: at most {} are allowed",
                limits::KEYS
            ));
        }
        self.keys.push(name.to_owned());
        if let Some(usage_by_key) = &mut self.usage_by_key {
            usage_by_key.push(KeyUsage::Unused);
        }
        Ok(KeyId((self.keys.len() - 1) as u8))
    }

    /// Records how a key is changed, and refuses a second kind of usage.
    fn record_usage(&mut self, key: KeyId, usage: KeyUsage, input: &Input<'_>) -> ReadResult<()> {
        let Some(usage_by_key) = &mut self.usage_by_key else {
            return Ok(());
        };
        let known = &mut usage_by_key[usize::from(key.0)];
        if *known == KeyUsage::Unused {
            *known = usage;
        }
        if *known == usage {
            return Ok(());
        }
        let verbs = |usage| match usage {
            KeyUsage::Counter => "add",
            KeyUsage::Set => "insert and remove",
            _ => "write",
        };
        let name = &self.keys[usize::from(key.0)];
        let message = format!(
            "{name} is changed by {} elsewhere: where conflicts are merged, a key is changed either by \
             add, or by insert and remove, or by write",
            verbs(*known)
        );
        Err(ScenarioError::new(input.pointer.clone(), message))
    }

    fn item(&mut self, input: &Input<'_>) -> ReadResult<ItemId> {
        let name = input.name()?;
        if let Some(known) = self.items.iter().position(|item| item == name) {
            return Ok(ItemId(known as u8));
        }
        if self.items_are_closed {
            return Err(input.refuse(format_args!(
                "a random client takes any item, so that only the clients' are allowed: {}",
                self.items.join(", ")
            )));
        }
        if self.items.len() == limits::ITEMS {
            return Err(input.refuse(format_args!("at most {} different items", limits::ITEMS)));
        }
        self.items.push(name.to_owned());
        Ok(ItemId((self.items.len() - 1) as u8))
    }

    /// Reads an idempotency key. Each stands for one write, so it must come with the same write everywhere.
    fn idempotency_key(
        &mut self,
        input: &Input<'_>,
        operation: ClientOperation,
    ) -> ReadResult<IdempotencyKey> {
        let name = input.name()?;
        if matches!(operation, ClientOperation::Read(_)) {
            return Err(input.refuse("only writes have an idempotency key"));
        }
        if self.kind != ProtocolKind::SingleLeader {
            return Err(input.refuse(
                "it needs one leader’s log to be found in: only with the kind single_leader",
            ));
        }
        let number = self.idempotency_keys.intern(name, limits::IDEMPOTENCY_KEYS);
        let number = number.ok_or_else(|| {
            input.refuse(format_args!(
                "at most {} different idempotency keys",
                limits::IDEMPOTENCY_KEYS
            ))
        })?;
        match self.writes.get(usize::from(number)) {
            Some(known) if *known != operation => {
                return Err(input.refuse(
                    "another write has this key elsewhere; one key for one write, however often it is sent",
                ));
            }
            Some(_) => {}
            None => self.writes.push(operation),
        }
        Ok(IdempotencyKey(number))
    }

    /// Reads a number, a text, a set or `null`. `others` is appended to an error's list of allowed values.
    fn value(&mut self, input: &Input<'_>, others: &str) -> ReadResult<Value> {
        match input.json() {
            Some(Json::String(_)) => {
                let text = input.text(limits::TEXT_CHARS)?;
                let number = self.texts.intern(text, limits::TEXTS).ok_or_else(|| {
                    input.refuse(format_args!("at most {} different texts", limits::TEXTS))
                })?;
                Ok(Value::Text(TextId(number)))
            }
            Some(Json::Number(_)) => input.integer().map(Value::Number),
            Some(Json::Null) => Ok(Value::Absent),
            Some(Json::Array(_)) => {
                let mut items = ItemSet::default();
                for input in input.list(0..=limits::ITEMS, "items")? {
                    items = items.with(self.item(&input)?);
                }
                Ok(Value::Set(items))
            }
            _ => Err(input.refuse(format_args!("a whole number, a text, null{others}"))),
        }
    }

    /// Reads what a `write` sets its key to: a plain value, a function call, or what the client saw.
    fn written_value(&mut self, input: &Input<'_>) -> ReadResult<Change> {
        const OTHERS: &str = ", a list of items or an object with call or saw";
        if !matches!(input.json(), Some(Json::Object(_))) {
            return self.value(input, OTHERS).map(Change::Set);
        }
        if input.json().is_some_and(|value| value.get("saw").is_some()) {
            // The client knows the value only in the run: see `applications`.
            return Ok(Change::Set(Value::Absent));
        }
        let call = input.object(&["call", "saw"])?.field("call");
        let function = call.one_of(&[
            ("NOW()", Function::Now),
            ("RAND()", Function::Rand),
            ("UUID()", Function::Uuid),
            ("NEXT_ID()", Function::NextId),
        ])?;
        if self.kind != ProtocolKind::SingleLeader {
            let allowed = "only with the kind single_leader; a whole number, a text or null";
            return Err(input.refuse(allowed));
        }
        Ok(Change::Call(function))
    }

    /// Checks the first value of a key. If conflicts are merged, it must be one that the key's changes can build on.
    pub fn first_value(&mut self, name: &str, input: &Input<'_>) -> ReadResult<()> {
        let key = self.key(name, input)?;
        let usages = self.usage_by_key.as_ref();
        let usage = usages.map(|usages| usages[usize::from(key.0)]);
        match (usage, self.plain_value(input)?) {
            (_, Value::Absent)
            | (Some(KeyUsage::Counter), Value::Number(_))
            | (Some(KeyUsage::Set), Value::Set(_)) => Ok(()),
            (Some(KeyUsage::Counter), _) => {
                Err(input.refuse("this key is a counter; a whole number"))
            }
            (Some(KeyUsage::Set), _) => Err(input.refuse("this key is a set; a list of items")),
            _ => Ok(()),
        }
    }

    /// Reads an initial value, or one that a condition expects.
    fn plain_value(&mut self, input: &Input<'_>) -> ReadResult<Value> {
        self.value(input, " or a list of items")
    }
}

/// Looks up a key that the clients use. The error lists all of them.
pub(crate) fn known_key(name: Option<&str>, keys: &[String]) -> Result<KeyId, String> {
    let key = keys.iter().position(|key| name == Some(key));
    key.map(|key| KeyId(key as u8))
        .ok_or_else(|| format!("the clients' keys are allowed: {}", keys.join(", ")))
}

/// Reads the clients, and the region of each.
pub(crate) fn read(
    root: &Object<'_>,
    regions: &[String],
    symbols: &mut SymbolTable,
) -> ReadResult<(Vec<ClientPlan>, Vec<RegionId>)> {
    let mut clients: Vec<ClientPlan> = Vec::new();
    let mut client_regions = Vec::new();
    // The `items` of the first random client that needs items, for the error if nobody names any.
    let mut first_items_field = None;
    for input in root.field("clients").list(limits::CLIENTS, "clients")? {
        let object = input.object(objects::CLIENT)?;
        let name = object.field("name").name()?;
        if clients.iter().any(|other| other.name == name) {
            let allowed = "another client has this name; a name of its own";
            return Err(object.field("name").refuse(allowed));
        }
        client_regions.push(object.read_or("region", RegionId(0), |input| {
            places::region(&input, regions)
        })?);
        let workload = match object.exactly_one(&["does", "random"])? {
            ("does", input) => {
                let steps = input.list(0..=limits::STEPS, "steps")?;
                let steps: ReadResult<Vec<Step>> =
                    steps.iter().map(|input| step(input, symbols)).collect();
                ClientWorkload::Steps(steps?)
            }
            (_, input) => {
                let random = input.object(objects::RANDOM)?;
                let workload = random_workload(&random, symbols)?;
                if let ClientWorkload::Random {
                    changes: RandomChanges::Items,
                    ..
                } = workload
                {
                    first_items_field = first_items_field.or(Some(random.field("items")));
                }
                workload
            }
        };
        clients.push(ClientPlan {
            name: name.to_owned(),
            workload,
        });
    }
    match first_items_field {
        Some(input) if symbols.items.is_empty() => {
            Err(input.refuse(format_args!("a list of 1 to {} items", limits::ITEMS)))
        }
        _ => Ok((clients, client_regions)),
    }
}

fn random_workload(random: &Object<'_>, symbols: &mut SymbolTable) -> ReadResult<ClientWorkload> {
    let input = random.field("keys");
    let keys: Vec<KeyId> = keys(&input, symbols)?.iter().collect();
    let changes = random.read_or("changes", RandomChanges::Write, |input| {
        input.one_of(&[
            ("write", RandomChanges::Write),
            ("add", RandomChanges::Add),
            ("items", RandomChanges::Items),
        ])
    })?;
    let usage = match changes {
        RandomChanges::Write => KeyUsage::Register,
        RandomChanges::Add => KeyUsage::Counter,
        RandomChanges::Items => KeyUsage::Set,
    };
    for key in &keys {
        symbols.record_usage(*key, usage, &input)?;
    }
    if let Some(input) = random.optional("items") {
        for input in input.list(1..=limits::ITEMS, "items")? {
            symbols.item(&input)?;
        }
    }
    Ok(ClientWorkload::Random { keys, changes })
}

fn step(input: &Input<'_>, symbols: &mut SymbolTable) -> ReadResult<Step> {
    let step = input.object(objects::STEP)?;
    let act = act(&step, symbols)?;
    Ok(Step {
        wait_us: step.read_or("wait_ms", 0, |input| input.ms_as_us(limits::TIME_MS))?,
        when: step.read_or("when", When::default(), |input| when(&input, symbols))?,
        act,
        label: step.read_or("as", None, |input| Ok(Some(input.name()?.to_owned())))?,
    })
}

fn when(input: &Input<'_>, symbols: &mut SymbolTable) -> ReadResult<When> {
    let when = input.object(objects::WHEN)?;
    let unanswered = when.flag("unanswered")?;
    if unanswered && when.optional("saw").is_none() {
        let saw = Vec::new();
        return Ok(When { saw, unanswered });
    }
    let saw = when.field("saw");
    let saw = saw.any_object("an object of keys and the values last seen")?;
    let saw = saw
        .fields()
        .map(|(name, input)| Ok((symbols.key(name, &input)?, symbols.plain_value(&input)?)))
        .collect::<ReadResult<_>>()?;
    Ok(When { saw, unanswered })
}

/// Reads the one operation of a step or a script entry, and its per-request options.
pub(crate) fn act(object: &Object<'_>, symbols: &mut SymbolTable) -> ReadResult<Act> {
    let operation = operation(object, symbols)?;
    // The name of the quorum field that fits the operation, and of the one that doesn't.
    let (own, other) = match operation {
        ClientOperation::Write(..) => ("w", "r"),
        ClientOperation::Read(_) => ("r", "w"),
    };
    if let Some(input) = object.optional(other) {
        return Err(input.refuse(format_args!("here a request may name its own {own}")));
    }
    let quorum = object.read_or(own, None, |input| {
        if symbols.kind != ProtocolKind::Leaderless {
            return Err(input.refuse("only with the kind leaderless"));
        }
        let copies = u64::from(symbols.copies);
        let size = input.uint_with_hint(1..=copies, " (the copies)")?;
        Ok(Some(size as u8))
    })?;
    let path = object.read_or("path", 0, |input| {
        if own == "w" {
            return Err(input.refuse("only reads have a path"));
        }
        match input.position_in(&symbols.paths) {
            Some(index) => Ok(index as u8),
            None => Err(input.refuse(symbols.paths.join(", "))),
        }
    })?;
    let idempotency_key = object.read_or("idempotency_key", None, |input| {
        symbols.idempotency_key(&input, operation).map(Some)
    })?;
    Ok(Act {
        operation,
        quorum,
        path,
        idempotency_key,
    })
}

fn operation(object: &Object<'_>, symbols: &mut SymbolTable) -> ReadResult<ClientOperation> {
    let (name, input) = object.exactly_one(&ACTS)?;
    if name == "read" {
        return keys(&input, symbols).map(ClientOperation::Read);
    }
    let (key, input) = one_key(&input)?;
    let key = symbols.key(key, &input)?;
    let (usage, change) = match name {
        "write" => (KeyUsage::Register, symbols.written_value(&input)?),
        "add" => (KeyUsage::Counter, Change::Add(input.integer()?)),
        "insert" => (KeyUsage::Set, Change::Insert(symbols.item(&input)?)),
        _ => (KeyUsage::Set, Change::Remove(symbols.item(&input)?)),
    };
    symbols.record_usage(key, usage, &input)?;
    Ok(ClientOperation::Write(key, change))
}

/// Returns the only key of a write, and its value.
fn one_key<'a>(input: &Input<'a>) -> ReadResult<(&'a str, Input<'a>)> {
    let object = input.any_object("an object of one key and its value")?;
    let mut fields = object.fields();
    match (fields.next(), fields.next()) {
        (Some(field), None) => Ok(field),
        _ => {
            let count = object.len();
            let message = format!(
                "{count} keys are not allowed: exactly one, since a write to several at once would be a transaction"
            );
            Err(ScenarioError::new(input.pointer.clone(), message))
        }
    }
}

/// Reads a list of distinct keys.
fn keys(input: &Input<'_>, symbols: &mut SymbolTable) -> ReadResult<KeySet> {
    let mut keys = KeySet::default();
    for input in input.list(1..=limits::KEYS, "keys")? {
        let key = symbols.key(input.name()?, &input)?;
        if keys.contains(key) {
            return Err(input.refuse("it is in the list already; each key once"));
        }
        keys.insert(key);
    }
    Ok(keys)
}
