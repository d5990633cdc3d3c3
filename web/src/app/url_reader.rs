//! Opens the current URL: fetches and parses its story (a hand-written scenario), opens the run, and reports bad parameters.
//!
//! `app_logic` does the parsing, in three stages. A [`Visit`] is the routed URL fragment with its syntax errors. An [`Address`]
//! holds its parameters. [`OpenedLink`] is the run that results from applying them to the story.
//!
//! A *figure* is the compact view that authors embed in their own page, the *host page*. A *chunk* is lazily loaded WebAssembly.

use std::cell::Cell;
use std::rc::Rc;

use app_logic::history_report::EXAMPLE_NAMES;
use app_logic::links::address::{
    self, Address, LinkedMoment, OpenedLink, PlayTrigger, RunChange, StorySource, ViewMode,
};
use app_logic::links::following::UrlFollower;
use app_logic::links::host::HostEvent;
use app_logic::links::visit::Visit;
use app_logic::puzzles::levels;
use app_logic::store::{Intent, RunPicture};
use app_logic::writing;
use replication::scenario::Scenario;
use text::address::{HISTORY_EXAMPLE, PLAYGROUND, SiteRoute, Theme};
use text::language::{in_english, sentences};
use text::tr;
use yew::Callback;

use crate::app::chunks::{self, ToolFunctions};
use crate::app::context::AppContext;
use crate::app::{language, routing, story_list, url_writer};
use crate::components::host;
use crate::components::translator::after_language_loaded;
use crate::platform;

thread_local! {
    /// The theme that a figure's host page has requested. It overrides the theme in the URL.
    static HOST_THEME: Cell<Option<Theme>> = const { Cell::new(None) };
}

/// Applies the theme that a figure's host page requests.
pub fn apply_host_theme(theme: Theme) {
    HOST_THEME.set(Some(theme));
    platform::show_dark(theme == Theme::Dark);
}

/// Applies the URL parameters `theme` and `lang`. Invalid values are skipped here, and reported by [`open_url`].
pub fn apply_theme_and_language(app: &AppContext) {
    let (parameters, _errors) = platform::fragment().shared_params();
    if let Some(theme) = HOST_THEME.get().or(parameters.theme) {
        platform::show_dark(theme == Theme::Dark);
    }
    if let Some(tag) = &parameters.language {
        language::set_for_tab(tag);
        app.player().refresh();
    }
}

/// Starts to open the run in the current URL. For a page without a run, such as the glossary, this only reports URL errors.
pub fn open_url(app: &AppContext) {
    let url = platform::fragment();
    // `#puzzles` leads to the first unsolved puzzle, and a bare `#compare` to the table that the user saw there last.
    let visit = if url.route() == SiteRoute::Puzzles {
        let solved = platform::load(platform::SOLVED_PUZZLES_KEY).unwrap_or_default();
        Visit::route(&url.with_name(levels::first_unsolved(&solved)))
    } else {
        Visit::route(&routing::with_last_table(app, url.clone()))
    };
    if visit.fragment != url {
        platform::replace_fragment(&visit.fragment);
    }
    let Some(address) = visit.address() else {
        return report_page_url_errors(app, visit);
    };
    routing::apply_lecture_view(app);
    routing::remember_url_for_reset();
    let has_unreadable_story = visit.has_unreadable_story();
    if has_unreadable_story && routing::is_embedded() {
        let message = with_errors("This link is damaged.", &visit.problems);
        return routing::report_open_failure(app, message);
    }
    Rc::new(PendingRun {
        app: app.clone(),
        visit,
        address,
    })
    .fetch_story();
}

/// A run that is being opened. It may have to wait for its story file, the `tools` chunk and the translations.
struct PendingRun {
    app: AppContext,
    visit: Visit,
    address: Address,
}

/// A message with a link, shown for a run that has opened successfully.
struct LinkNotice {
    text: String,
    /// The URL fragment of the editor.
    link: Rc<str>,
}

impl PendingRun {
    /// Whether the URL still names this run. If the user has navigated elsewhere during a load, the run is dropped.
    fn is_current(&self) -> bool {
        platform::fragment() == self.visit.fragment
    }

    /// Step 1: gets the story's text from the URL, from the binary or from the server.
    fn fetch_story(self: Rc<Self>) {
        let path = match &self.address.story {
            StorySource::Text(text) => return self.parse_story(text),
            StorySource::Named(name) if name == PLAYGROUND => {
                return self.parse_story(playground::OPENING);
            }
            StorySource::Named(name) => story_list::story_url(name),
            StorySource::File(path) => path.clone(),
        };
        let request_path = path.clone();
        let on_response = Callback::from(move |bytes: Option<Vec<u8>>| {
            if !self.is_current() || self.redirect_to_example_history(bytes.as_deref()) {
                return;
            }
            let error = match bytes.as_deref().map(writing::decode_file) {
                Some(Ok(text)) => return self.parse_story(&text),
                Some(Err(why)) => format!("{path} can’t be read: {why}."),
                None => missing_story_message(&self.address.story, &path),
            };
            routing::report_open_failure(&self.app, error);
        });
        platform::read_file_bytes(&request_path, on_response);
    }

    /// Redirects to the history checker if no story has the URL's name, but one of the checker's examples does. A figure
    /// shows an error instead. Returns whether the URL was handled in either way.
    fn redirect_to_example_history(&self, response: Option<&[u8]>) -> bool {
        let StorySource::Named(name) = &self.address.story else {
            return false;
        };
        // Some servers answer with an HTML page if a file does not exist.
        let is_missing = response.is_none_or(|body| body.trim_ascii_start().starts_with(b"<"));
        if !is_missing || !EXAMPLE_NAMES.contains(&name.as_str()) {
            return false;
        }
        if routing::is_embedded() {
            let message = format!(
                "“{name}” is a history, and a figure can only show a story. Link to the history instead."
            );
            routing::report_open_failure(&self.app, message);
        } else {
            let route = format!("{HISTORY_EXAMPLE}{name}");
            platform::redirect(&self.visit.fragment.moved_to(&route));
        }
        true
    }

    /// Step 2: parses the story. Valid plain JSON opens without waiting for the large parsers of the `tools` chunk.
    fn parse_story(self: &Rc<Self>, text: &str) {
        let text = Rc::<str>::from(writing::normalize(text));
        let needs_full_parser = address::needs_full_parser(&self.address, &text);
        if needs_full_parser {
            return self.parse_story_with_tools(text);
        }
        self.after_translations_load(move |pending| {
            let opened = Scenario::from_lenient(text.as_bytes())
                .ok()
                .and_then(|scenario| address::open_story(&pending.address, scenario).ok());
            match opened {
                Some(opened) => pending.show_run(&opened, Rc::clone(&text), None),
                None => pending.parse_story_with_tools(Rc::clone(&text)),
            }
        });
    }

    /// The slow path of step 2. It handles the text syntax and older editions of presets, and explains syntax errors.
    fn parse_story_with_tools(self: &Rc<Self>, text: Rc<str>) {
        let pending = Rc::clone(self);
        chunks::with_tools(move |tools| {
            let text = Rc::clone(&text);
            let ToolFunctions {
                open_saved,
                editor_url,
                ..
            } = tools;
            pending.after_translations_load(move |pending| {
                match open_saved(&pending.address, &text) {
                    Ok(story) => {
                        let mut warnings = pending.visible_warnings(story.edition_notice());
                        if story.is_corrected {
                            warnings.extend(pending.visible_warnings(story.warning));
                        } else {
                            warnings.extend(story.warning);
                        }
                        let notice = (!warnings.is_empty()).then(|| {
                            let url = pending.visit.fragment.moved_to(&editor_url(&story.text));
                            LinkNotice {
                                text: sentences(&warnings),
                                link: url.as_str().into(),
                            }
                        });
                        pending.show_run(&story.opened, story.text.into(), notice);
                    }
                    Err(why) => {
                        let summary = if routing::is_embedded() {
                            "This figure can’t be opened."
                        } else {
                            tr!("This link can’t be opened.")
                        };
                        routing::report_open_failure(&pending.app, sentences(&[summary, &why]));
                        pending.app.add_editor_link(&editor_url(&text));
                    }
                }
            });
        });
    }

    /// Calls `then` once the UI's translations have loaded or failed to, unless the user has navigated elsewhere by then.
    fn after_translations_load(self: &Rc<Self>, then: impl Fn(&Rc<Self>) + 'static) {
        let pending = Rc::clone(self);
        after_language_loaded(&self.app, move || {
            if pending.is_current() {
                then(&pending);
            }
        });
    }

    /// Whether the run is part of somebody's page or lecture, whose readers can't change its link.
    fn is_published(&self) -> bool {
        self.address.view != ViewMode::Page || platform::is_framed()
    }

    /// The warnings to show. A new release can add warnings to an unchanged link, so a published run only logs them.
    fn visible_warnings(&self, warnings: impl IntoIterator<Item = String>) -> Vec<String> {
        let mut warnings = Vec::from_iter(warnings);
        if self.is_published() {
            for warning in warnings.drain(..) {
                web_sys::console::warn_1(&warning.into());
            }
        }
        warnings
    }

    /// Step 3: makes `opened` the open run, and applies the URL's cursor and view. `text` is the story's source text.
    fn show_run(self: &Rc<Self>, opened: &OpenedLink, text: Rc<str>, notice: Option<LinkNotice>) {
        let PendingRun { app, address, .. } = &**self;
        app.dispatch(Intent::SetFrontend(routing::frontend()));
        app.open(opened.edit(text));
        // If the URL changes a narrated story, the narration describes how this run differs from the original.
        if let Some(original) = &opened.narrated_story {
            app.run()
                .narrate_changes_from(app.store().open_unattached(original, original.seed));
            app.player().refresh();
        }
        routing::on_story_opened(app);
        if let Some(second_run) = &opened.comparison {
            app.dispatch(Intent::Compare(Some(second_run.clone())));
        }
        app.dispatch(Intent::ShowPicture(address.picture));
        match opened.at {
            Some(LinkedMoment::Key) => app.show_key_moment(),
            Some(LinkedMoment::FirstViolation) => app.show_own_violation(),
            Some(LinkedMoment::Time(_)) => app.highlight_at_cursor(),
            None => {}
        }
        // Showing a violation can choose its card, which is no click that Back should undo.
        app.player().after_search(app.callback(|app| {
            routing::set_url_follower(UrlFollower::opened(&app.store()));
        }));
        self.report_problems(opened, notice);
        if let Some(survey) = &address.compared_designs {
            url_writer::request_survey(survey);
            app.toggle_survey();
        }
        if !routing::is_embedded() {
            app.show_panel(address.panel);
        }
        self.autoplay(opened);
    }

    /// Sends the URL's errors to the host page, and shows them with any notice once the cursor has reached its target.
    fn report_problems(self: &Rc<Self>, opened: &OpenedLink, notice: Option<LinkNotice>) {
        let warnings = self.visible_warnings(opened.warnings.clone());
        let url_error = url_error_message(&self.visit, &[&*opened.problems, &warnings].concat());
        if let Some(text) = in_english(|| url_error_message(&self.visit, &opened.problems)) {
            host::post_event(&HostEvent::Error { text });
        }
        let pending = Rc::clone(self);
        self.app.player().after_search(Callback::from(move |()| {
            let app = &pending.app;
            let change = pending.run_change();
            let edited = change.filter(|change| *change == RunChange::Edited);
            let error = url_error
                .clone()
                .or_else(|| Some(edited?.message().to_owned()));
            if let Some(LinkNotice { text, link }) = &notice {
                app.show_error(sentences(&[&error.unwrap_or_default(), text]));
                app.dispatch(Intent::AddErrorLink(link.clone()));
            } else if let Some(error) = error {
                app.show_error(error);
            } else if let Some(change) = change {
                app.dispatch(Intent::ShowRemark(change.message().to_owned()));
            }
        }));
    }

    /// Why the run up to the cursor is not the one that the link's author saw, judging by the parameter `made`. A published run
    /// only logs that.
    fn run_change(&self) -> Option<RunChange> {
        let made = self.address.fingerprint?;
        let change = self
            .app
            .with_run(|run, _| made.differs(&run.records()[..run.happened()]))?;
        let visible = self.visible_warnings([change.message().to_owned()]);
        (!visible.is_empty()).then_some(change)
    }

    /// Starts playback if the URL asks for it, or if it opens live traffic (the playground's continuous workload).
    fn autoplay(&self, opened: &OpenedLink) {
        let PendingRun {
            app,
            visit,
            address,
        } = self;
        let plays_when_visible = address.play == PlayTrigger::Visible;
        let is_live_traffic_from_start = app.store().live_traffic().is_some()
            && address.at.is_none()
            && address.picture != RunPicture::AllModes;
        // The app writes `play=seen` while the playground is running. It has no narration, so it needs no initial pause.
        let is_running_playground = (is_live_traffic_from_start || plays_when_visible)
            && app.store().is_playground()
            && !routing::is_embedded();
        let may_play = !platform::prefers_reduced_motion() && !opened.scenario.is_puzzle();
        if (visit.plays || is_running_playground) && may_play {
            app.autoplay();
        } else if plays_when_visible && !is_running_playground {
            // This need not wait for visibility: the cursor only advances while the player is on screen.
            app.autoplay_with_narration();
        }
    }
}

/// The error message for a story file that did not load.
fn missing_story_message(story: &StorySource, path: &str) -> String {
    match story {
        StorySource::Named(name) if !routing::is_embedded() => tr!(
            "There is no story called “{name}” here, or it did not load. Check the link and your connection."
        ),
        _ if platform::page_url().starts_with("file:") => format!(
            "A page from your disk can’t read {path}. Put both on a web server. Or go to “Write”, and open the file there."
        ),
        _ if routing::is_embedded() => format!(
            "The story {path} did not load. Check its name, its folder and your connection."
        ),
        _ => tr!(
            "The story {path} did not load, so you see another one. Check its name, its folder and your connection."
        ),
    }
}

/// Shows the errors in the URL of a page without a run, if there are any.
fn report_page_url_errors(app: &AppContext, visit: Visit) {
    if visit.problems.is_empty() {
        return;
    }
    after_language_loaded(app, {
        let app = app.clone();
        move || app.show_error(url_error_message(&visit, &[]).unwrap_or_default())
    });
}

/// Lists the URL's invalid parameters, and those that its story has `rejected`. `None` if there are none.
fn url_error_message(visit: &Visit, rejected: &[String]) -> Option<String> {
    let summary = if visit.has_unreadable_story() {
        tr!(
            "This link is damaged, and its own story can’t be read. You see the first story of this site instead."
        )
    } else {
        tr!("A part of this link was not used.")
    };
    let errors = [&visit.problems, rejected].concat();
    (!errors.is_empty()).then(|| with_errors(summary, &errors))
}

/// Appends the first few parser errors to `summary`. The errors are never translated.
fn with_errors(summary: &str, errors: &[String]) -> String {
    const SHOWN_MAX: usize = 5;
    let mut details = errors[..errors.len().min(SHOWN_MAX)].join(". ");
    details += if errors.len() > SHOWN_MAX {
        " …"
    } else {
        "."
    };
    // An error that ends in a question mark needs no full stop.
    sentences(&[summary, &details.replace("?.", "?")])
}
