//! Which designs are compared, and what they are called. A line keeps its place, whatever is changed in it.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::scenario::presets::{Preset, presets};
use replication::scenario::{ClientPlan, Does, Scenario};
use serde_json::Value as Json;
use text::language::{in_english, reworded, title};
use text::tr;

use super::real_systems::SYSTEMS;
use super::{LINES_MAX, Lab, Line, first_runs, has_same_runs, without_words};
use crate::editing::presets::{on_its_kind, unchanged_preset};
use crate::store::PageState;

/// The longest name of a line, in characters.
const NAME_CHARS: usize = 80;

impl Lab {
    /// Makes the visitor's run the current design. If it is a new one, its figures open. It joins the other lines if they
    /// are of its story, or if the visitor has added one. Otherwise it stands alone, and no fault is added.
    pub fn arrive(&mut self, run: &Arc<Scenario>, name: &str) {
        let settings = self.without_fault(run).unwrap_or_else(|| Arc::clone(run));
        self.in_store = Some(Arc::clone(run));
        let is_it = |line: &Line| has_same_runs(&line.settings, &settings);
        if self.lines.get(self.current).is_some_and(is_it) {
            return;
        }
        if let Some(place) = self.lines.iter().position(is_it) {
            self.current = place;
            return;
        }
        let mut lines = self.lines.iter();
        let is_of_story = lines.any(|line| line.settings.title == run.title);
        if self.lines.len() < 2 || !(is_of_story || self.is_built) {
            *self = self.emptied(run);
            self.push(run, name, None);
        } else {
            if !self.has_room() {
                self.lines.remove(self.current);
            }
            self.push(&settings, name, None);
        }
        self.current = self.lines.len() - 1;
        self.unfolded.figures = true;
    }

    /// If the panel has changed the settings in the store, the current line gets them, and a name that says so.
    pub fn follow(&mut self, settings: &Arc<Scenario>) {
        let known = self.in_store.replace(Arc::clone(settings));
        if known.is_none_or(|known| has_same_runs(&known, settings)) {
            return;
        }
        let line = &mut self.lines[self.current];
        let (_, before) = &line.origin;
        let other = Preset::of(&settings.document);
        let other = other.filter(|preset| before.preset_name() != Some(&preset.id));
        let kind = settings.structure.kind;
        let another = match other {
            Some(preset) => Some(preset.name),
            None => (kind != before.structure.kind).then(|| scene::protocol_words(kind).to_owned()),
        };
        if let Some(name) = another {
            line.origin = (name, Arc::clone(settings));
        }
        let (name, before) = &line.origin;
        let named = |name: &str| match has_same_runs(before, settings) {
            true => name.to_owned(),
            false => with_change(name, crate::knobs::change_name(before, settings, (0, 0))),
        };
        (line.name, line.label) = (in_english(|| named(name)), named(&label_of(name)));
        self.start_again(self.current, settings);
    }

    /// The current settings, if the store does not have them yet. The caller must open them.
    pub fn for_store(&mut self) -> Option<Arc<Scenario>> {
        let settings = &self.lines.get(self.current)?.settings;
        let known = self.in_store.replace(Arc::clone(settings))?;
        (!has_same_runs(&known, settings)).then(|| Arc::clone(settings))
    }

    /// Makes a line the current one.
    pub fn take_up(&mut self, place: usize) {
        self.current = place;
    }

    /// Gives a line the settings and the name of a real system.
    ///
    /// # Errors
    /// If the system does not fit the story. Then nothing changes.
    pub fn choose(&mut self, place: usize, preset: &Preset) -> Result<(), String> {
        self.lines[place] = self.line_of(preset)?;
        Ok(())
    }

    /// Whether a line can be added.
    pub fn has_room(&self) -> bool {
        self.lines.len() < LINES_MAX
    }

    /// Adds the first real system that fits the story and is not compared yet.
    ///
    /// # Errors
    /// If there is none.
    pub fn add(&mut self) -> Result<(), String> {
        let mut others = presets();
        let known = self.lines.iter().filter_map(|line| line.preset.as_ref());
        others.retain(|other| known.clone().all(|known| known.system != other.system));
        let line = others.iter().find_map(|preset| self.line_of(preset).ok());
        let line = line.ok_or(tr!(
            "No other real system fits this story. Copy a design instead."
        ))?;
        self.insert(self.lines.len(), line);
        Ok(())
    }

    /// Puts a copy of a line below it, as the current one.
    pub fn copy(&mut self, place: usize) {
        let Line {
            settings,
            name,
            label,
            ..
        } = &self.lines[place];
        let (settings, name, label) = (Arc::clone(settings), name.clone(), label.clone());
        let line = Line {
            label,
            ..self.line(&settings, &name, first_runs())
        };
        self.insert(place + 1, line);
        self.current = (place + 1).min(self.lines.len() - 1);
    }

    /// Removes a line, unless it is the only one.
    pub fn remove(&mut self, place: usize) {
        if self.lines.len() > 1 {
            self.lines.remove(place);
            self.current -= usize::from(self.current > place || self.current == self.lines.len());
        }
    }

    /// Gives a line another name.
    pub fn rename(&mut self, place: usize, name: &str) {
        let line = &mut self.lines[place];
        line.name = name.chars().take(NAME_CHARS).collect();
        line.label.clone_from(&line.name);
        line.origin = (line.name.clone(), Arc::clone(&line.settings));
    }

    /// Whether [`Lab::each_read`] would add a line.
    pub fn has_other_reads(&self, place: usize) -> bool {
        self.has_room() && !self.with_other_reads(place).is_empty()
    }

    /// Puts a line for each other kind of read below this one. In each, random clients read with another budget: they use
    /// the first one.
    pub fn each_read(&mut self, place: usize) {
        for (below, (name, settings)) in (place + 1..).zip(self.with_other_reads(place)) {
            let line = self.line(&settings, &name, first_runs());
            self.insert(below, line);
        }
        let document = &self.lines[place].settings.document;
        if let Some(name) = document["reads"]["paths"][0]["name"].as_str() {
            self.rename(place, &reads_named(name));
        }
    }

    /// The settings of a line with each of the other budgets as the first, unless a line has them already.
    fn with_other_reads(&self, place: usize) -> Vec<(String, Arc<Scenario>)> {
        let settings = &self.lines[place].settings;
        // In a list of steps, reads may name their budgets themselves.
        let names_budgets = |client: &ClientPlan| match &client.does {
            Does::Steps(steps) => steps.iter().any(|step| step.act.path > 0),
            Does::Random { .. } => false,
        };
        if settings.clients.iter().any(names_budgets) {
            return Vec::new();
        }
        let paths = settings.document.pointer("/reads/paths");
        let paths = paths
            .and_then(Json::as_array)
            .map_or(&[][..], Vec::as_slice);
        let with = |place: usize| {
            let mut turned = paths.to_vec();
            turned.swap(0, place);
            let other = settings.with("/reads/paths", turned.into()).ok()?;
            let mut lines = self.lines.iter();
            let is_new = lines.all(|line| line.settings.document != other.document);
            let name = reads_named(paths[place]["name"].as_str()?);
            is_new.then(|| (name, Arc::new(other)))
        };
        (1..paths.len()).filter_map(with).collect()
    }

    fn insert(&mut self, place: usize, line: Line) {
        if self.has_room() {
            self.lines.insert(place, line);
            self.current += usize::from(self.current >= place);
            self.is_built = true;
        }
    }

    /// A real system in the world of the other lines. It gets a failover tool if it needs one.
    fn line_of(&mut self, preset: &Preset) -> Result<Line, String> {
        let settings = on_its_kind(&preset.clone().with_failover_tool(), &self.base_for(preset));
        let settings = without_words(Arc::new(settings.map_err(|error| error.to_string())?));
        Ok(self.line(&settings, &preset.name, first_runs()))
    }
}

/// The name of the visitor's run as a design: that of its preset or the title of its story, and the last change.
pub fn name_of(store: &PageState) -> String {
    let (scenario, branches) = (&store.scenario, &store.branches);
    let document = scenario.in_force(SimTime(u64::MAX));
    if let Some(preset) = unchanged_preset(&document) {
        return preset.name;
    }
    let name = Preset::of(&document).map_or_else(|| scenario.title.clone(), |preset| preset.name);
    match branches.parent() {
        Some(_) => with_change(&label_of(&name), branches.current().name.clone()),
        None => name,
    }
}

/// The name of a line for one kind of read.
fn reads_named(name: &str) -> String {
    tr!("reads of “{name}”", name = text::language::name(name))
}

/// The name of settings after a change: "Cassandra: W = 2". If that is too long, the change is cut short.
fn with_change(name: &str, change: String) -> String {
    reworded(&tr!("{name}: {change}"), &|whole| {
        if whole.chars().count() <= NAME_CHARS {
            return whole.to_owned();
        }
        whole.chars().take(NAME_CHARS - 1).chain(['…']).collect()
    })
}

/// The name of a design as it is shown. That of a real system or of a shipped story is translated.
pub(super) fn label_of(name: &str) -> String {
    let is_system = text::language::is_translating()
        && (SYSTEMS.iter().any(|(_, it)| *it == name)
            || presets().iter().any(|it| it.name == name));
    if is_system { tr(name) } else { title(name) }.to_owned()
}
