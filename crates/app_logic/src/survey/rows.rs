//! Adds, changes and removes the rows of the page Compare, and keeps the current row in step with the page's store.
//!
//! Each row is a *design* (a choice of replication settings). All rows share one *environment*: network, workload and script.
//! A row keeps its position, whatever is changed in it.
//! The *store* is the page's state: its open scenario is what the settings panel edits. An *offer* is a design that the user can
//! add with a click.

use std::sync::Arc;

use replication::scenario::presets::{Preset, presets};
use replication::scenario::{ClientPlan, ClientWorkload, Scenario};
use replication::survey::SeedSet;
use serde_json::Value as Json;
use text::language::in_english;
use text::{tr, trn};

use super::names::{Design, NAME_CHARS_MAX, name_after_change, read_path_name, translated_name};
use super::{
    AddedFault, DesignRow, DesignTable, ROWS_MAX, drop_narration, initial_seeds, is_same_design,
};
use crate::scenario_changes::presets::apply_with_protocol;

impl DesignTable {
    /// Makes the open run's design the current row, and its environment that of all rows. For a new design, the statistics below
    /// the table are expanded. The other rows stay if they come from the same story (scenario title), or if the user or a link has
    /// chosen them.
    pub fn open_design(&mut self, run: &Arc<Scenario>, design: Design) {
        // A run that was opened from the table has the added fault, which is no part of its design.
        let fault_free = self.without_fault(run);
        let is_from_table = fault_free.is_some();
        let settings = fault_free.unwrap_or_else(|| Arc::clone(&design.scenario));
        self.store_scenario = Some(Arc::clone(run));
        let is_this_design = |row: &DesignRow| is_same_design(&row.settings, &settings);
        if self.rows.get(self.current).is_some_and(is_this_design) {
            return;
        }
        if let Some(index) = self.rows.iter().position(is_this_design) {
            self.current = index;
            return;
        }
        let has_same_story = self.rows.iter().any(|row| row.settings.title == run.title);
        let keeps_rows =
            self.rows.len() >= 2 && (has_same_story || self.is_edited || self.is_from_link);
        if !keeps_rows {
            *self = self.empty_for(&settings);
            self.store_scenario = Some(Arc::clone(run));
        } else if !has_same_story && !is_from_table {
            self.set_fault(AddedFault::Nothing);
        }
        self.adopt_environment_of(&settings);
        self.expanded.figures = true;
        let design = Design {
            scenario: settings,
            ..design
        };
        match self.index_of(&design.scenario) {
            Some(index) => self.current = index,
            None if self.has_room() => {
                let all_seeds = None;
                let row = self.design_row(&design, all_seeds);
                self.rows.push(row);
                self.current = self.rows.len() - 1;
            }
            None => self.offered = Some(design),
        }
    }

    /// Offers the design of the run that the user came from as a new row, in the table's environment. If they have changed its
    /// settings, and there is room, it is added at once.
    pub fn offer(&mut self, design: Design) {
        let placed = self.environment().apply_to(&design.scenario);
        let is_new = placed.is_ok_and(|placed| self.index_of(&placed).is_none());
        let is_changed = design.is_changed;
        self.offered = is_new.then_some(design);
        if is_changed {
            // Without room, the offer stays.
            _ = self.accept_offer();
        }
    }

    /// The design that [`DesignTable::accept_offer`] would add.
    pub fn offered(&self) -> Option<&Design> {
        self.offered.as_ref()
    }

    /// Adds the offered design as the last row.
    ///
    /// # Errors
    /// If the table is full, or the design does not fit the environment.
    pub fn accept_offer(&mut self) -> Result<(), String> {
        let Some(design) = self.offered.clone() else {
            return Ok(());
        };
        if !self.has_room() {
            return Err(trn!(
                ROWS_MAX,
                "The table has room for {most} design. Remove one first.",
                "The table has room for {most} designs. Remove one first.",
                most = ROWS_MAX
            ));
        }
        let scenario = self.environment().apply_to(&design.scenario)?;
        let row = self.design_row(&Design { scenario, ..design }, initial_seeds());
        self.insert(self.rows.len(), row);
        self.offered = None;
        Ok(())
    }

    /// Call this with the store's scenario. If the settings panel has changed it, the current row gets the new settings, and a
    /// name that says what has changed. A change of the network or the clients applies to all rows, and is no part of a name.
    pub fn sync_from_store(&mut self, settings: &Arc<Scenario>) {
        let known = self.store_scenario.replace(Arc::clone(settings));
        if known.is_none_or(|known| is_same_design(&known, settings)) {
            return;
        }
        self.is_edited = true;
        let kind = settings.structure.kind;
        let settings = &if kind == self.rows[self.current].settings.structure.kind {
            Arc::clone(settings)
        } else {
            // Another protocol brings delays and regions that the user has not asked for.
            let placed = self.environment().apply_to(settings);
            placed.unwrap_or_else(|_| Arc::clone(settings))
        };
        if !is_same_design(&self.rows[self.current].settings, settings) {
            self.restart_row(self.current, settings);
        }
        self.adopt_environment_of(settings);
        if self.rows[self.current].has_custom_name {
            return;
        }

        // A row's name is that of its origin, plus what has changed since. Choosing another preset or protocol sets a new origin.
        let (mut name, mut before) = self.rows[self.current].origin.clone();
        let preset = Preset::from_document(&settings.document);
        if let Some(preset) = preset.filter(|preset| before.preset_name() != Some(&preset.id)) {
            (name, before) = (preset.name, Arc::clone(settings));
        } else if kind != before.structure.kind {
            (name, before) = (
                narration::protocol_name(kind).to_owned(),
                Arc::clone(settings),
            );
        }
        let before = self.environment().apply_to(&before).unwrap_or(before);
        let row = &mut self.rows[self.current];
        row.name = in_english(|| name_after_change(&name, &before, settings));
        row.label = name_after_change(&translated_name(&name), &before, settings);
        row.origin = (name, before);
    }

    /// The current row's settings, if the store does not have them yet. The caller must open them.
    pub fn sync_to_store(&mut self) -> Option<Arc<Scenario>> {
        let settings = &self.rows.get(self.current)?.settings;
        let known = self.store_scenario.replace(Arc::clone(settings))?;
        (!is_same_design(&known, settings)).then(|| Arc::clone(settings))
    }

    /// Makes a row the current one.
    pub fn select(&mut self, index: usize) {
        self.current = index;
    }

    /// Gives a row the settings and the name of a real system.
    ///
    /// # Errors
    /// If the system does not fit the story. Then nothing changes.
    pub fn set_preset(&mut self, index: usize, preset: &Preset) -> Result<(), String> {
        self.rows[index] = self.preset_row(preset, &preset.name)?;
        self.is_edited = true;
        Ok(())
    }

    /// Whether a row can be added.
    pub fn has_room(&self) -> bool {
        self.rows.len() < ROWS_MAX
    }

    /// Adds the first real system that fits the story and is not compared yet.
    ///
    /// # Errors
    /// If there is none.
    pub fn add_real_system(&mut self) -> Result<(), String> {
        let mut others = presets();
        let known = self.rows.iter().filter_map(|row| row.preset.as_ref());
        others.retain(|other| known.clone().all(|known| known.system != other.system));
        let row = others
            .iter()
            .find_map(|preset| self.preset_row(preset, &preset.name).ok());
        let row = row.ok_or(tr!(
            "No other real system fits this story. Copy a design instead."
        ))?;
        self.insert(self.rows.len(), row);
        Ok(())
    }

    /// Puts a copy of a row below it, as the current one.
    pub fn duplicate(&mut self, index: usize) {
        let DesignRow {
            settings,
            name,
            label,
            ..
        } = &self.rows[index];
        let (settings, name, label) = (Arc::clone(settings), name.clone(), label.clone());
        let row = DesignRow {
            label,
            ..self.new_row(&settings, &name, initial_seeds())
        };
        self.insert(index + 1, row);
        self.current = (index + 1).min(self.rows.len() - 1);
    }

    /// Removes a row, unless it is the only one.
    pub fn remove(&mut self, index: usize) {
        if self.rows.len() > 1 {
            self.rows.remove(index);
            self.is_edited = true;
            self.current -= usize::from(self.current > index || self.current == self.rows.len());
        }
    }

    /// Gives a row another name.
    pub fn rename(&mut self, index: usize, name: &str) {
        self.is_edited = true;
        let row = &mut self.rows[index];
        row.name = name.chars().take(NAME_CHARS_MAX).collect();
        row.label.clone_from(&row.name);
        row.has_custom_name = true;
        row.origin = (row.name.clone(), Arc::clone(&row.settings));
    }

    /// Whether [`DesignTable::add_read_path_rows`] would add a row.
    pub fn has_other_read_paths(&self, index: usize) -> bool {
        self.has_room() && !self.other_read_path_variants(index).is_empty()
    }

    /// Adds a row below this one for each further read path (a kind of read with its own staleness budget). Random clients use
    /// the first path, so each new row has another one first.
    pub fn add_read_path_rows(&mut self, index: usize) {
        for (below, (name, settings)) in (index + 1..).zip(self.other_read_path_variants(index)) {
            let row = self.new_row(&settings, &name, initial_seeds());
            self.insert(below, row);
        }
        let document = &self.rows[index].settings.document;
        if let Some(name) = document["reads"]["paths"][0]["name"].as_str() {
            self.rename(index, &read_path_name(name));
            self.rows[index].has_custom_name = false;
        }
    }

    /// A row's settings with each of the other read paths as the first, and its name, unless a row has them already.
    fn other_read_path_variants(&self, index: usize) -> Vec<(String, Arc<Scenario>)> {
        let settings = &self.rows[index].settings;
        // In a list of steps, reads may name their budgets themselves.
        let names_budgets = |client: &ClientPlan| match &client.workload {
            ClientWorkload::Steps(steps) => steps.iter().any(|step| step.act.path > 0),
            ClientWorkload::Random { .. } => false,
        };
        if settings.clients.iter().any(names_budgets) {
            return Vec::new();
        }
        let paths = settings.document.pointer("/reads/paths");
        let paths = paths
            .and_then(Json::as_array)
            .map_or(&[][..], Vec::as_slice);
        let with_first = |path_index: usize| {
            let mut reordered = paths.to_vec();
            reordered.swap(0, path_index);
            let other = settings.with("/reads/paths", reordered.into()).ok()?;
            let mut rows = self.rows.iter();
            let is_new = rows.all(|row| row.settings.document != other.document);
            let name = read_path_name(paths[path_index]["name"].as_str()?);
            is_new.then(|| (name, Arc::new(other)))
        };
        (1..paths.len()).filter_map(with_first).collect()
    }

    fn insert(&mut self, index: usize, row: DesignRow) {
        if self.has_room() {
            self.rows.insert(index, row);
            self.current += usize::from(self.current >= index);
            self.is_edited = true;
        }
    }

    /// The index of the row that has these settings.
    fn index_of(&self, settings: &Scenario) -> Option<usize> {
        let mut rows = self.rows.iter();
        rows.position(|row| is_same_design(&row.settings, settings))
    }

    fn design_row(&mut self, design: &Design, seeds: Option<SeedSet>) -> DesignRow {
        DesignRow {
            label: design.label.clone(),
            origin: design.origin.clone(),
            ..self.new_row(&design.scenario, &design.name, seeds)
        }
    }

    /// A row for a real system, in the table's environment. The system gets a failover tool if it needs one.
    pub(super) fn preset_row(&mut self, preset: &Preset, name: &str) -> Result<DesignRow, String> {
        let base = self
            .preset_base
            .as_ref()
            .expect("a lab with lines has a base");
        // The regions decide how many replicas a system needs. The script is the environment's, whatever the preset does with it.
        let base = self
            .environment()
            .apply_to(base)
            .unwrap_or_else(|_| Arc::clone(base));
        let design = (base.with("/script", Json::Array(Vec::new())))
            .and_then(|base| apply_with_protocol(&preset.clone().with_failover_tool(), &base))
            .map_err(|error| error.to_string())?;
        let settings = drop_narration(self.environment().apply_to(&Arc::new(design))?);
        Ok(self.new_row(&settings, name, initial_seeds()))
    }
}
