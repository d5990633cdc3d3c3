//! Which fields of an exercise are locked (visitors must not change them) or open, and which locked ones a visitor has changed.
//!
//! Fields are named by JSON pointers into the scenario's document. The empty pointer is the whole document. A *knob* is a setting for
//! which the exercise offers a control. The *story* is everything but the settings, such as the clients and the script of faults.
//!
//! An attempt is compared with the exercise as its author wrote it. So it does not matter how a visitor has made a change.

use serde_json::{Map, Value as Json, json};

use super::with_settings_from_start;
use crate::fixes::{differs, is_inside};
use crate::scenario::{Scenario, fields, pointer};

/// The parts of a document that hold settings. The other parts are the story.
const SETTINGS: [&str; 5] = ["/protocol", "/network", "/reads", "/writes", "/backups"];

/// The fields of a document that change none of an attempt's runs.
#[rustfmt::skip]
const IGNORED_FIELDS: [&str; 13] = [
    "title", "story", "chapter", "playground", "language", "narration", "expect", "seed", "knobs", "shown_as", "show_clocks", "show_logs", "$schema",
];

/// Pairs of settings. If the first is open and changes, its knob may have to change the second too, which is then allowed.
const DEPENDENT_SETTINGS: [(&str, &str); 4] = [
    ("/protocol/ack/mode", "/protocol/ack/timeout_ms"),
    ("/protocol/copies", "/protocol/nodes"),
    ("/protocol/nodes", "/protocol/copies"),
    ("/protocol/quorum", "/protocol/nodes"),
];

/// The second setting can overrule the first. So a list that locks the first locks both, unless the second is a knob.
const OVERRULING_SETTINGS: [(&str, &str); 4] = [
    ("/protocol/nodes", "/protocol/copies"),
    ("/protocol/copies", "/protocol/nodes"),
    ("/protocol/w", "/protocol/write_quorum"),
    ("/protocol/r", "/protocol/read_quorum"),
];

/// The fields of an exercise that must stay as they are.
///
/// For each field, the longest listed pointer that contains it decides. If a pointer is both locked and open, it is locked.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct Locks {
    locked: Vec<String>,
    open: Vec<String>,
}

impl Locks {
    /// The locks of an exercise; `None` if it has none.
    pub fn of(exercise: &Scenario) -> Option<Self> {
        let goal = exercise.goal.as_ref()?;
        // The story is locked in any case, because a script or a client can overrule a setting.
        let whole_document = String::new();
        let mut locked = vec![whole_document, "/goal".to_owned()];
        // `goal.least` lists the settings to minimise.
        let mut open = [&*exercise.knobs, &goal.least].concat();
        // `true` locks everything else. A list of pointers locks those, and opens all other settings.
        match &exercise.document["goal"]["locked"] {
            Json::Bool(true) => {}
            Json::Array(listed) if !listed.is_empty() => {
                locked.extend(listed.iter().filter_map(Json::as_str).map(str::to_owned));
                for (setting, overruling) in OVERRULING_SETTINGS {
                    if listed.contains(&json!(setting))
                        && !open.iter().any(|pointer| pointer == overruling)
                    {
                        locked.push(overruling.to_owned());
                    }
                }
                open.extend(SETTINGS.map(str::to_owned));
            }
            _ => return None,
        }
        Some(Locks { locked, open })
    }

    /// Whether a change of these fields, all at once, may change a locked one.
    pub fn forbid(&self, pointers: &[String]) -> bool {
        let contains_lock =
            |pointer: &String| self.locked.iter().any(|lock| is_inside(lock, pointer));
        pointers.iter().any(contains_lock) || !self.locked_among(pointers).is_empty()
    }

    /// The first locked pointer that leads to nothing in the exercise, so that it is probably a mistake.
    pub fn unknown(&self, exercise: &Scenario) -> Option<&str> {
        let mut locked = self.locked.iter().map(String::as_str);
        locked.find(|pointer| {
            exercise.document.pointer(pointer).is_none()
                && !fields::reference().any(|row| row.field.pointer == *pointer)
        })
    }

    /// The fields where a scenario differs from the exercise although they are locked.
    pub fn changed(&self, exercise: &Scenario, attempt: &Scenario) -> Vec<String> {
        let normalised = |scenario: &Scenario| {
            with_settings_from_start(scenario).unwrap_or_else(|_| scenario.clone())
        };
        let (exercise, mut attempt) = (&normalised(exercise), normalised(attempt));
        let [before, after] = comparable_documents(exercise, &attempt)
            .map(|document| self.without_open_sets(document));
        let mut changed = differences(&before, &after, "");
        // A change of a whole list or object may change a locked field inside it.
        for pointer in &self.locked {
            let is_replaced = changed.iter().any(|parent| is_inside(pointer, parent));
            if is_replaced && !changed.contains(pointer) {
                let (old, new) = (field_at(&before, pointer), field_at(&after, pointer));
                changed.extend(differences(old, new, pointer));
            }
        }
        let mut locked = self.locked_among(&changed);
        // With a real system's timeouts, the page makes a run longer, so that its failover fits.
        if exercise.settings.options.long_timeouts && attempt.limits.time > exercise.limits.time {
            locked.retain(|pointer| pointer != "/limits/time_ms");
        }
        // Keeps only the differences that affect a run. Writing out a default does not, and neither does a setting of an unused mode.
        // Each such field is reset in `attempt` before the next is tested.
        locked.retain(
            |pointer| match restore_setting(exercise, &attempt, pointer) {
                Some(restored) if !differs(&restored, &attempt) => {
                    attempt = restored;
                    false
                }
                _ => true,
            },
        );
        locked
    }

    /// Which of these fields are locked, if they change together.
    fn locked_among(&self, changed: &[String]) -> Vec<String> {
        let mut relaxed = self.clone();
        for (setting, dependent) in DEPENDENT_SETTINGS {
            if changed.iter().any(|pointer| pointer == setting) && !self.is_locked(setting) {
                relaxed.open.push(dependent.to_owned());
            }
        }
        let locked = changed.iter().filter(|pointer| relaxed.is_locked(pointer));
        locked.cloned().collect()
    }

    fn is_locked(&self, pointer: &str) -> bool {
        let nearest = |pointers: &[String]| {
            let parents = pointers.iter().filter(|parent| is_inside(pointer, parent));
            parents.map(String::len).max()
        };
        // `None`, for no match, is less than any length.
        nearest(&self.locked) >= nearest(&self.open)
    }

    /// Removes the script's `set` entries for open settings. A visitor's value replaces those, which is no change of the story.
    fn without_open_sets(&self, mut document: Json) -> Json {
        if let Some(script) = document["script"].as_array_mut() {
            let sets = script.iter_mut().filter_map(|entry| entry.get_mut("set"));
            for set in sets.filter_map(Json::as_object_mut) {
                set.retain(|pointer, _| self.forbid(std::slice::from_ref(pointer)));
            }
            script.retain(|entry| entry["set"] != json!({}));
        }
        document
    }
}

/// The fields where two values differ, as deep inside as they can be named. `pointer` is the JSON pointer of both.
#[doc(hidden)]
pub fn differences(before: &Json, after: &Json, pointer: &str) -> Vec<String> {
    // `true` and `null` stand for an object with its defaults, or for none.
    let may_be_object = |json: &Json| json.is_object() || json.is_null() || *json == true;
    let inside = |name: &str, before, after| {
        let child = format!("{pointer}/{}", pointer::escaped(name));
        differences(before, after, &child)
    };
    match (before, after) {
        _ if before == after => Vec::new(),
        (Json::Number(old), Json::Number(new)) if old.as_f64() == new.as_f64() => Vec::new(),
        (Json::Array(old), Json::Array(new)) if old.len() == new.len() => {
            let pairs = old.iter().zip(new).enumerate();
            let found = pairs.flat_map(|(index, (old, new))| inside(&index.to_string(), old, new));
            found.collect()
        }
        _ if may_be_object(before) && may_be_object(after) => {
            let [old, new] =
                [before, after].map(|json| json.as_object().into_iter().flat_map(Map::keys));
            let names = old.chain(new.filter(|name| before.get(name).is_none()));
            let found = names.flat_map(|name| inside(name, &before[name], &after[name]));
            let found: Vec<String> = found.collect();
            if found.is_empty() && !(before.is_object() && after.is_object()) {
                vec![pointer.to_owned()]
            } else {
                found
            }
        }
        _ => vec![pointer.to_owned()],
    }
}

/// The documents of an exercise and of an attempt, without what the page changes by itself when a visitor changes anything.
pub(super) fn comparable_documents(exercise: &Scenario, attempt: &Scenario) -> [Json; 2] {
    // Another policy for reads overrules the replicas that the story's reads ask.
    let policy = fields::READ_POLICY.raw_value(&attempt.document).cloned();
    let overruled =
        policy.and_then(|policy| exercise.with(fields::READ_POLICY.pointer, policy).ok());
    let mut exercise = exercise.clone();
    for part in ["clients", "script"] {
        if let Some(overruled) = &overruled {
            exercise.document[part] = overruled.document[part].clone();
        }
    }
    [exercise, attempt.clone()].map(|mut scenario| {
        scenario.remove_step_captions();
        let mut document = scenario.document;
        for name in IGNORED_FIELDS {
            document[name] = Json::Null;
        }
        if document["script"].is_null() {
            document["script"] = json!([]);
        }
        document
    })
}

/// An attempt with one setting as the exercise has it; `None` if that is no setting, or does not fit.
fn restore_setting(exercise: &Scenario, attempt: &Scenario, pointer: &str) -> Option<Scenario> {
    SETTINGS.iter().find(|part| is_inside(pointer, part))?;
    let mut document = attempt.document.clone();
    match exercise.document.pointer(pointer) {
        Some(value) => pointer::put(&mut document, pointer, value.clone()).ok()?,
        None => pointer::remove(&mut document, pointer),
    }
    let is_restored = field_at(&document, pointer) == field_at(&exercise.document, pointer);
    is_restored.then(|| Scenario::from_document(document).ok())?
}

fn field_at<'a>(document: &'a Json, pointer: &str) -> &'a Json {
    document.pointer(pointer).unwrap_or(&Json::Null)
}
