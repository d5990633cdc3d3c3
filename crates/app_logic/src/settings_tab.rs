//! The panel tab "Settings": lists every knob (a control for one setting) that is not on the screen already.
//!
//! Other knobs are in the toolbar of a *story* (a hand-written scenario), in the sidebar of the *playground* (which generates
//! scenarios from a mode and sliders), or on the page Compare. `with_locks` applies an exercise's locks to knobs.

use replication::scenario::{ProtocolKind, Scenario};

use crate::knobs::{self, Knob, KnobContext, KnobGroup, TOOLBAR_KNOBS_MAX, with_locks};
use crate::store::PageState;

/// The knobs whose settings the playground's sidebar already controls, with its modes and sliders.
const SIDEBAR_KNOB_IDS: [&str; 8] = [
    "entrance",
    "done",
    "copies",
    "each-region",
    "write-quorum",
    "semi-sync-k",
    "read-quorum",
    "lag",
];

/// The knobs in the toolbar of a story.
pub fn toolbar_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let mut featured = knobs::featured_knobs(ctx);
    featured.truncate(TOOLBAR_KNOBS_MAX);
    with_locks(ctx, featured)
}

/// The tab's groups of lines, each line with one knob. No group is empty. A line is marked as changed if its value differs from
/// that in `original`.
pub fn groups(state: &PageState, ctx: &KnobContext, original: &Scenario) -> Vec<KnobGroup> {
    let featured = toolbar_knobs(ctx);
    let has_leader = ctx.scenario.structure.kind != ProtocolKind::Leaderless;
    let is_on_screen = |id: &str| {
        if state.shows_survey {
            // The page Compare has sliders for the lag and the write rate. That lag does not apply without a leader.
            (id == "lag" && has_leader) || id.starts_with("writes_per_s")
        } else if state.is_playground() {
            // The playground has no mode for chain replication, so that knob is hidden too.
            SIDEBAR_KNOB_IDS.contains(&id) || id == "chain"
        } else {
            featured.iter().any(|knob| knob.id() == Some(id))
        }
    };
    let original_groups = knobs::groups(knobs::all(&KnobContext::at_start(original)));
    let original_lines = original_groups.iter().flat_map(|group| &group.lines);
    let original_values: Vec<_> = original_lines
        .filter_map(|line| line.knob.id_name_value())
        .collect();
    let mut groups = knobs::groups(with_locks(ctx, knobs::all(ctx)));
    for KnobGroup { lines, .. } in &mut groups {
        lines.retain(|line| !line.knob.id().is_some_and(is_on_screen));
        for line in lines {
            line.is_changed = line.knob.id_name_value().is_some_and(|(id, _, value)| {
                original_values
                    .iter()
                    .any(|&(original_id, _, original_value)| {
                        original_id == id && original_value != value
                    })
            });
        }
    }
    groups.retain(|group| !group.lines.is_empty());
    groups
}

/// Whether each word of a query is in one of these texts, ignoring case.
pub fn matches_query(query: &str, texts: &[&str]) -> bool {
    let texts = texts.join("\n").to_lowercase();
    query
        .to_lowercase()
        .split_whitespace()
        .all(|word| texts.contains(word))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use playground::{Mode, Playground, Setup, opening};
    use replication::primitives::time::SimTime;
    use serde_json::json;
    use test_support::shipped;

    use super::*;
    use crate::knobs::KnobLine;
    use crate::tests::visitor::changed;

    fn store_of(scenario: Scenario) -> PageState {
        PageState::open(Arc::new(scenario), 1, "".into())
    }

    fn lines(store: &PageState, first: &Scenario) -> Vec<KnobLine> {
        let groups = groups(store, &KnobContext::at_start(&store.scenario), first);
        groups.into_iter().flat_map(|group| group.lines).collect()
    }

    fn ids<'a>(knobs: impl IntoIterator<Item = &'a Knob>) -> Vec<String> {
        let ids = knobs.into_iter().filter_map(Knob::id);
        let mut ids: Vec<String> = ids.map(str::to_owned).collect();
        ids.sort();
        ids
    }

    #[test]
    fn in_a_story_each_setting_has_one_control_and_at_most_three_are_in_the_toolbar() {
        for (file, story) in shipped::all() {
            let ctx = KnobContext::at_start(&story);
            let (toolbar, tab) = (
                toolbar_knobs(&ctx),
                lines(&store_of((*story).clone()), &story),
            );
            assert!(toolbar.len() <= 3, "{file}");
            let all = knobs::groups(knobs::all(&ctx));
            let all = all.iter().flat_map(|group| &group.lines);
            assert_eq!(
                ids(tab.iter().map(|line| &line.knob).chain(&toolbar)),
                ids(all.map(|line| &line.knob)),
                "{file}"
            );
        }
    }

    #[test]
    fn in_the_playground_no_line_moves_the_mode_or_a_slider() {
        for mode in Mode::ALL {
            let store = store_of(Playground::default().in_mode(mode).scenario());
            let lines = lines(&store, &opening());
            assert!(lines.len() > 15, "{mode:?}");
            // Each region needs a copy.
            for line in lines
                .iter()
                .filter(|line| line.knob.id() != Some("regions"))
            {
                for change in line.knob.changes() {
                    if let Ok(changed) = changed(&store, SimTime::ZERO, change) {
                        // With many leaders, the run waits for more if conflicts are refused. The choice of W stays.
                        let after = changed.playground().unwrap().setup;
                        assert_eq!(
                            after,
                            Setup::from_scenario(&store.scenario),
                            "{:?}",
                            line.knob.id()
                        );
                    }
                }
            }
        }
    }

    #[test]
    fn only_what_was_changed_is_marked() {
        let story = shipped::one("double-transfer");
        let changed = story.with("/network/loss_percent", json!(5)).unwrap();
        let lines = lines(&store_of(changed), &story);
        let marked = lines.iter().filter(|line| line.is_changed);
        assert_eq!(ids(marked.map(|line| &line.knob)), ["loss"]);
    }

    #[test]
    fn a_setting_is_found_by_its_name_its_options_and_its_real_name() {
        let lines = lines(&store_of(opening()), &opening());
        let found = |query: &str| {
            let found = lines
                .iter()
                .filter(|line| matches_query(query, &line.search_texts()));
            ids(found.map(|line| &line.knob))
        };
        assert_eq!(found("LOST  messages"), ["loss"]);
        assert_eq!(found("loss"), ["loss"]);
        assert_eq!(found("sticky"), ["reads"]);
        assert_eq!(found("wal_sender"), ["failure-timeout"]);
        assert_eq!(found("no such thing at all"), [""; 0]);
    }
}
