//! Which designs are compared. A line keeps its place, whatever is changed in it.

use std::sync::Arc;

use replication::scenario::presets::{Preset, presets};
use replication::scenario::{ClientPlan, Does, Scenario};
use replication::survey::SeedSet;
use serde_json::Value as Json;
use text::language::in_english;
use text::{tr, trn};

use super::names::{Design, NAME_CHARS, label_of, name_after_change, reads_named};
use super::{LINES_MAX, Lab, Line, WorldFault, first_runs, has_same_runs, without_words};
use crate::scenario_changes::presets::on_its_kind;

impl Lab {
    /// Makes the visitor's run the current design, and its surroundings the world. If it is a new design, its figures open.
    /// The other lines stay if they are of its story, or if somebody has chosen them.
    pub fn arrive(&mut self, run: &Arc<Scenario>, design: Design) {
        let example = self.without_fault(run);
        let is_example = example.is_some();
        let settings = example.unwrap_or_else(|| Arc::clone(&design.scenario));
        self.in_store = Some(Arc::clone(run));
        let is_it = |line: &Line| has_same_runs(&line.settings, &settings);
        if self.lines.get(self.current).is_some_and(is_it) {
            return;
        }
        if let Some(index) = self.lines.iter().position(is_it) {
            self.current = index;
            return;
        }
        let is_of_story = self
            .lines
            .iter()
            .any(|line| line.settings.title == run.title);
        if self.lines.len() < 2 || !(is_of_story || self.is_edited || self.is_from_link) {
            *self = self.emptied(&settings);
            self.in_store = Some(Arc::clone(run));
        } else if !is_of_story && !is_example {
            self.fail(WorldFault::Nothing);
        }
        self.adopt_world_of(&settings);
        self.unfolded.figures = true;
        let design = Design {
            scenario: settings,
            ..design
        };
        match self.index_of(&design.scenario) {
            Some(index) => self.current = index,
            None if self.has_room() => {
                let line = self.line_of_design(&design, None);
                self.lines.push(line);
                self.current = self.lines.len() - 1;
            }
            None => self.offered = Some(design),
        }
    }

    /// Offers the design of the run that the visitor came from as a line, in the world as it is. If they have changed its
    /// settings, and there is room, it is added at once.
    pub fn offer(&mut self, design: Design) {
        let placed = self.world().place(&design.scenario);
        let is_new = placed.is_ok_and(|placed| self.index_of(&placed).is_none());
        let is_wanted = design.is_changed;
        self.offered = is_new.then_some(design);
        if is_wanted {
            // Without room, the offer stays.
            _ = self.accept_offer();
        }
    }

    /// The design that [`Lab::accept_offer`] would add.
    pub fn offered(&self) -> Option<&Design> {
        self.offered.as_ref()
    }

    /// Adds the offered design as the last line.
    ///
    /// # Errors
    /// If the table is full, or the design does not fit the world.
    pub fn accept_offer(&mut self) -> Result<(), String> {
        let Some(design) = self.offered.clone() else {
            return Ok(());
        };
        if !self.has_room() {
            return Err(trn!(
                LINES_MAX,
                "The table has room for {most} design. Remove one first.",
                "The table has room for {most} designs. Remove one first.",
                most = LINES_MAX
            ));
        }
        let scenario = self.world().place(&design.scenario)?;
        let line = self.line_of_design(&Design { scenario, ..design }, first_runs());
        self.insert(self.lines.len(), line);
        self.offered = None;
        Ok(())
    }

    /// If the panel has changed the settings in the store, the current line gets them, and a name that says so. A change of
    /// the network or the clients applies to all lines, and is no part of a name.
    pub fn follow(&mut self, settings: &Arc<Scenario>) {
        let known = self.in_store.replace(Arc::clone(settings));
        if known.is_none_or(|known| has_same_runs(&known, settings)) {
            return;
        }
        self.is_edited = true;
        let kind = settings.structure.kind;
        // Another kind of system brings delays and regions that the visitor has not asked for.
        let is_other_kind = kind != self.lines[self.current].settings.structure.kind;
        let placed = self.world().place(settings).ok().filter(|_| is_other_kind);
        let settings = &placed.unwrap_or_else(|| Arc::clone(settings));
        if !has_same_runs(&self.lines[self.current].settings, settings) {
            self.start_again(self.current, settings);
        }
        self.adopt_world_of(settings);
        if self.lines[self.current].is_named {
            return;
        }

        let (mut name, mut before) = self.lines[self.current].origin.clone();
        let preset = Preset::of(&settings.document);
        if let Some(preset) = preset.filter(|preset| before.preset_name() != Some(&preset.id)) {
            (name, before) = (preset.name, Arc::clone(settings));
        } else if kind != before.structure.kind {
            (name, before) = (
                narration::protocol_words(kind).to_owned(),
                Arc::clone(settings),
            );
        }
        let before = self.world().place(&before).unwrap_or(before);
        let line = &mut self.lines[self.current];
        line.name = in_english(|| name_after_change(&name, &before, settings));
        line.label = name_after_change(&label_of(&name), &before, settings);
        line.origin = (name, before);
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
        self.lines[place] = self.line_of(preset, &preset.name)?;
        self.is_edited = true;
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
        let line = others
            .iter()
            .find_map(|preset| self.line_of(preset, &preset.name).ok());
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
            self.is_edited = true;
            self.current -= usize::from(self.current > place || self.current == self.lines.len());
        }
    }

    /// Gives a line another name.
    pub fn rename(&mut self, place: usize, name: &str) {
        self.is_edited = true;
        let line = &mut self.lines[place];
        line.name = name.chars().take(NAME_CHARS).collect();
        line.label.clone_from(&line.name);
        line.is_named = true;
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
            self.lines[place].is_named = false;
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
            self.is_edited = true;
        }
    }

    /// The line that has these settings.
    fn index_of(&self, settings: &Scenario) -> Option<usize> {
        let mut lines = self.lines.iter();
        lines.position(|line| has_same_runs(&line.settings, settings))
    }

    fn line_of_design(&mut self, design: &Design, first: Option<SeedSet>) -> Line {
        Line {
            label: design.label.clone(),
            origin: design.origin.clone(),
            ..self.line(&design.scenario, &design.name, first)
        }
    }

    /// A real system in the world. It gets a failover tool if it needs one.
    pub(super) fn line_of(&mut self, preset: &Preset, name: &str) -> Result<Line, String> {
        let base = self.base.as_ref().expect("a lab with lines has a base");
        // The regions decide how many replicas a system needs. The script is the world's, whatever the preset does with it.
        let base = self
            .world()
            .place(base)
            .unwrap_or_else(|_| Arc::clone(base));
        let design = (base.with("/script", Json::Array(Vec::new())))
            .and_then(|base| on_its_kind(&preset.clone().with_failover_tool(), &base))
            .map_err(|error| error.to_string())?;
        let settings = without_words(self.world().place(&Arc::new(design))?);
        Ok(self.line(&settings, name, first_runs()))
    }
}
