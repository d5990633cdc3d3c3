//! Moves the scenario editor's text from and to the draft in local storage, links, files, saved stories and the player.
//!
//! The *draft* is the text that the user is working on, which is kept automatically. A *story* is a scenario that they have saved.
//! Saving an empty text clears the draft.

use app_logic::edit::{CursorTarget, story};
use app_logic::history_report::decode_file;
use app_logic::links::address::{Address, LinkedMoment, StorySource, open_saved};
use app_logic::storage::drafts::{self, UserStory};
use app_logic::storage::files::file_name;
use app_logic::writing::{self, EXAMPLE, NamedMoment};
use js_sys::Uint8Array;
use playground::playback_start;
use text::address::{Fragment, Page};
use text::language::in_english;

use super::editing::Editing;
use crate::app::context::AppContext;
use crate::app::routing;
use crate::app::saved_work::{SCENARIO_DRAFT, STORY_NOT_SAVED, update_user_stories, user_stories};
use crate::components::widgets::text_file::FileError;
use crate::platform::{self, files};

/// Shows the first text: that of a link, the user's draft, or the example. A user who comes from one of their
/// saved stories, and has no unsaved draft, gets that story to edit.
pub fn open_first(editing: &Editing, app: &AppContext) {
    if open_link(editing, app) {
        return;
    }
    let stories = user_stories();
    let stories = drafts::stories(&stories);
    let is_story = |text: &String| stories.iter().any(|story| story.text == text);
    if !stories.is_empty() && SCENARIO_DRAFT.current_text().as_ref().is_none_or(is_story) {
        let last_run = text_of_run(app);
        if is_story(&last_run) {
            SCENARIO_DRAFT.save("");
            return editing.show(&last_run);
        }
    }
    if SCENARIO_DRAFT.current_text().is_none() {
        SCENARIO_DRAFT.restore_previous_text();
    }
    editing.show(SCENARIO_DRAFT.current_text().as_deref().unwrap_or(EXAMPLE));
}

/// Shows the text in the URL, after the name of this page. Returns whether there is one.
pub fn open_link(editing: &Editing, app: &AppContext) -> bool {
    let fragment = platform::fragment();
    if fragment.page() != Some(Page::Write) || !fragment.has_route_params() {
        return false;
    }
    // Otherwise a reload would bring the link's text back, in place of what the user has made of it.
    platform::replace_fragment(&fragment.moved_to(Page::Write.name()));
    let (address, problems) = Address::read_valid_parts(&fragment);
    if let Some(why) = problems.first() {
        app.show_error(format!("A part of this link was not used. {why}."));
    }
    let StorySource::Text(text) = &address.story else {
        return false;
    };
    let saved = open_saved(&Address::default(), &writing::normalize(text)).ok();
    adopt(editing, saved.as_ref().map_or(text, |story| &story.text));
    if let Some(notice) = saved.and_then(|story| in_english(|| story.edition_notice())) {
        editing.show_notice(notice);
    }
    if let Some(LinkedMoment::Time(at)) = address.at {
        editing.preview.show_named_moment(NamedMoment::At(at));
    }
    true
}

/// Shows the text of a file. If it has a mistake, it can be corrected here.
pub fn open_file(editing: &Editing, name: &str, file: Result<Uint8Array, String>) {
    match file.and_then(|bytes| decode_file(&bytes.to_vec(), "A scenario is plain text")) {
        Ok(text) => adopt(editing, &text),
        Err(why) => {
            let name = name.to_owned();
            editing.show_notice(FileError::File { name, why }.message());
        }
    }
}

/// Makes a text the user's draft. The last draft can be brought back.
pub fn adopt(editing: &Editing, text: &str) {
    if SCENARIO_DRAFT.current_text().as_deref() != Some(text) {
        SCENARIO_DRAFT.set_aside();
    }
    editing.show(text);
    save_draft(editing);
}

/// Shows a text that is not the user's. Their draft can be brought back.
pub fn show_temporary(editing: &Editing, text: &str) {
    SCENARIO_DRAFT.set_aside();
    editing.show(text);
}

/// Brings back the draft that was set aside last.
pub fn restore_draft(editing: &Editing) {
    SCENARIO_DRAFT.restore_previous_text();
    editing.show(&SCENARIO_DRAFT.current_text().unwrap_or_default());
    save_draft(editing);
}

pub fn save_draft(editing: &Editing) {
    SCENARIO_DRAFT.save(&editing.state().text);
}

/// The text of the run that the user came from.
pub fn text_of_run(app: &AppContext) -> String {
    in_english(|| drafts::text_of_run(&user_stories(), &app.store()))
}

/// Downloads the text as it is, even with a mistake.
pub fn save_as_file(editing: &Editing) {
    let text = editing.state().text.clone();
    let name = file_name(&writing::title_of(&text));
    let name = format!("{name}.{}", writing::extension_of(&text));
    let saved = files::text_blob(&text).and_then(|file| files::download(&file, &name));
    if saved.is_err() {
        editing.show_notice("The file can’t be saved here. Copy the text instead.".to_owned());
    }
}

/// Adds the text to the user's own stories, and says if that is not possible.
pub fn save_story(editing: &Editing) {
    if editing.is_valid() {
        let (_url, is_saved) = store_story(editing);
        if !is_saved {
            editing.show_notice("Your story is not saved, because the browser’s storage is full or blocked. Save it as a file.".to_owned());
        }
    }
    editing.redraw();
}

/// Stores the text, which must be valid, as a story. Returns its URL, and whether the browser has stored it.
fn store_story(editing: &Editing) -> (Fragment, bool) {
    let (text, scenario) = (&editing.state().text, &editing.preview.store().scenario);
    let address = Address {
        story: if drafts::is_long(text) {
            StorySource::Text(scenario.document.to_string())
        } else {
            StorySource::from_text(text)
        },
        ..Address::default()
    };
    let url = address.fragment();
    let story = UserStory {
        title: &scenario.title,
        address: url.as_str(),
        text,
    };
    let is_saved = update_user_stories(|stored| drafts::with_story(stored, story));
    (url, is_saved)
}

/// Leaves for the player, with the text as one of the user's own stories.
pub fn open_in_player(editing: &Editing, app: &AppContext) {
    if !editing.is_valid() {
        return;
    }
    let text = editing.state().text.clone();
    let scenario = editing.preview.store().scenario.clone();
    let (url, is_saved) = store_story(editing);
    // A story needs more storage than its draft. If it did not fit, the draft stays.
    if is_saved {
        SCENARIO_DRAFT.save("");
    }
    let is_same_story = scenario.title == app.store().scenario.title && scenario.goal.is_none();
    if is_same_story && !writing::is_text_form(&text) {
        // It is one more run of the same story, so the user can compare the two.
        app.open(story::rewrite(&app.store(), (*scenario).clone()));
        platform::set_fragment(&routing::synced_url());
        routing::mark_url_in_sync();
    } else {
        // Another story has a URL and runs of its own. The text is not parsed again, because that takes a while for a long text.
        let was_surveyed = app.store().shows_survey;
        platform::set_fragment(&url);
        let start = CursorTarget::At(playback_start(&scenario));
        app.open(story::load(scenario, text, start));
        routing::on_story_opened(app);
        if was_surveyed {
            app.toggle_survey();
        }
    }
    if !is_saved {
        app.show_error(STORY_NOT_SAVED.to_owned());
    }
}
