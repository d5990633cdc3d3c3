//! Links to runs: the page opens what its address says, and its address says what is open.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use controls::edits::Edit;
use controls::links::address::{self, Address, LinkedMoment, Play, StorySource, Theme, ViewMode};
use controls::playground;
use controls::storage::{drafts, runs};
use controls::writing;
use text::language::{in_english, sentences};
use text::tr;
use yew::Callback;

use crate::app::catalogue;
use crate::app::context::AppContext;
use crate::app::drafts::{change_runs, tried_runs};
use crate::app::language;
use crate::app::late;
use crate::app::store::Intent;
use crate::app::stories;
use crate::components::translator::in_chosen_language;
use crate::pages::Page;
use crate::platform;

thread_local! {
    /// What the address has to say of the settings that are compared.
    static SURVEY_LINK: RefCell<String> = const { RefCell::new(String::new()) };
    /// What a link said of them, until somebody takes it.
    static ASKED: RefCell<Option<String>> = const { RefCell::new(None) };
    /// The theme that the page around a figure has asked for. It is newer than that of the address.
    static HOST_THEME: Cell<Option<Theme>> = const { Cell::new(None) };
}

/// Takes on the theme of the page around a figure.
pub fn follow_theme(theme: Theme) {
    HOST_THEME.set(Some(theme));
    platform::show_dark(theme == Theme::Dark);
}

/// From now on the address says this of the settings that are compared, while they are shown.
pub fn set_survey_link(link: &str) {
    SURVEY_LINK.set(link.to_owned());
}

/// What the link by which one came says of designs to compare: once. It is empty if the run's design is all that it names.
pub fn take_survey_link() -> Option<String> {
    ASKED.take()
}

/// Opens the run that the page's address names.
pub fn open(app: &AppContext) {
    let fragment = platform::fragment();
    let (address, damage) = match Address::read(&fragment) {
        Ok(address) => (address, None),
        Err(why) => (without_parts(&fragment), Some(why)),
    };
    if let Some(theme) = HOST_THEME.get().or(address.theme) {
        platform::show_dark(theme == Theme::Dark);
    }
    if let Some(tag) = &address.language {
        language::follow(tag);
    }
    if let Some(why) = &damage
        && stories::is_small()
        && fragment.starts_with('?')
    {
        return stories::fail(app, with_problem("This link is damaged.", why));
    }
    let damaged = match fragment.starts_with('?') {
        true => tr!(
            "This link is damaged, and its own story can’t be read. You see the first story of this site instead."
        ),
        false => tr!("This link is damaged, so only its story opens."),
    };
    let damage = damage.map(|why| with_problem(damaged, &why));
    let path = match &address.story {
        StorySource::Text(text) => return enter(app, &address, text, damage),
        StorySource::Named(name) if name == catalogue::PLAYGROUND => {
            return enter(app, &address, playground::OPENING, damage);
        }
        StorySource::Named(name) if name.is_empty() => catalogue::address_of(catalogue::UNNAMED),
        StorySource::Named(name) => catalogue::address_of(name),
        StorySource::File(path) => path.clone(),
    };
    let app = app.clone();
    let file = path.clone();
    let heard = Callback::from(move |bytes: Option<Vec<u8>>| {
        // Of several that are on their way, the one that was asked for last is opened.
        if platform::fragment() != fragment {
            return;
        }
        if let StorySource::Named(name) = &address.story
            && stories::turns_to_history(&app, name, bytes.as_deref())
        {
            return;
        }
        match bytes.as_deref().map(writing::text_of) {
            Some(Ok(text)) => return enter(&app, &address, &text, damage.clone()),
            Some(Err(why)) => return stories::fail(&app, format!("{path} can’t be read: {why}.")),
            None => {}
        }
        let why = if platform::site().starts_with("file:") {
            format!(
                "A page from your disk can’t read {path}. Put both on a web server. Or go to “Write”, and open the file there."
            )
        } else if stories::is_small() {
            format!(
                "The story {path} did not load. Check its name, its folder and your connection."
            )
        } else {
            tr!(
                "The story {path} did not load, so you see another one. Check its name, its folder and your connection."
            )
        };
        stories::fail(&app, why);
    });
    platform::read_file_bytes(&file, heard);
}

/// Goes to the run, and to its moment. Then says what was wrong with the link, if anything was.
fn enter(page: &AppContext, address: &Address, text: &str, damage: Option<String>) {
    let (app, address, text) = (page.clone(), address.clone(), writing::tidy(text));
    let fragment = platform::fragment();
    let open = Rc::new(move || {
        if platform::fragment() != fragment {
            return;
        }
        // Reading the text form runs its protocol, which may be in the rest of the program.
        let opened = match address::open(&address, &text) {
            Ok(opened) => opened,
            Err(why) => {
                let refused = match stories::is_small() {
                    true => "This figure can’t be opened.",
                    false => tr!("This link can’t be opened."),
                };
                return stories::fail(&app, sentences(&[refused, &why]));
            }
        };
        let at = match opened.at {
            Some(LinkedMoment::Time(at)) => at,
            _ => playground::start_of(&opened.scenario),
        };
        let action = Intent::Load(opened.scenario.clone(), text.as_str().into());
        app.enter(Edit { action, at });
        if app.store().name != opened.name {
            app.rename(app.store().id, opened.name.clone());
        }
        if let Some(story) = &opened.told {
            app.player().tell_like(story.clone());
        }
        stories::arrive(&app);
        if let Some(beside) = &opened.beside {
            app.compare(beside.clone());
        }
        app.show_picture(address.picture);
        match opened.at {
            Some(LinkedMoment::Key) => app.key_moment(),
            Some(LinkedMoment::Broken) => app.own_violation(),
            Some(LinkedMoment::Time(_)) => app.light_here(),
            None => {}
        }
        let question = in_english(|| writing::question(&text));
        let (damage, made, checked) = (damage.clone(), address.made, app.clone());
        app.player().once_there(Callback::from(move |()| {
            let differs = |made: address::Made| {
                checked.with(|run, _| made.differs(&run.records()[..run.happened()]))
            };
            if let Some(why) = damage
                .clone()
                .or_else(|| made.and_then(differs))
                .or(question.clone())
            {
                checked.complain(why);
            }
        }));
        if let Some(link) = &address.often {
            // Without a text, it is a link to these settings alone. If the text is the last one that the page wrote, the
            // settings and their runs are still here.
            let is_here = SURVEY_LINK.with_borrow(|last| last == link);
            ASKED.set(Some(if is_here { String::new() } else { link.clone() }));
            app.toggle_survey();
        }
        if !stories::is_small() && !app.store().lecture {
            app.show_panel(address.panel);
        }
        if address.play == Play::Seen {
            // Where nobody sees it, time stands still.
            app.play_alone();
        }
    });
    in_chosen_language(page, move || {
        let open = Rc::clone(&open);
        late::then(move || open());
    });
}

/// Keeps the visitor's runs of this story.
pub fn keep_runs(app: &AppContext) {
    change_runs(|kept| runs::with_runs(kept, app.store()));
}

/// Brings back the runs that the visitor has tried in this story before.
pub fn recall_runs(app: &AppContext) {
    let is_new = app.store().branches.count() == 1;
    let recalled = || runs::recalled(&tried_runs(), app.store());
    if let Some((branches, written)) = is_new.then(recalled).flatten() {
        app.recall(branches, written);
    }
}

/// Writes the run and its moment into the page's address. Back and forward lead past that. Only another story or another view is
/// another place.
pub fn follow(app: &AppContext) {
    if !stories::is_shown() {
        return;
    }
    let store = app.store();
    let is_alone = !store.lecture && store.beside.is_none() && !store.shows_survey;
    let is_playground = store.is_playground() && is_alone && !stories::is_small();
    let now = match is_playground && (store.playing || store.resumes) {
        true => Address {
            play: Play::Seen,
            ..address(app, false)
        },
        false => address(app, true),
    };
    let old = Address::read(&stories::shown()).unwrap_or_default();
    let now = Address {
        panel: store.panel,
        // A puzzle writes its moves itself.
        moves: old.moves.clone().filter(|_| store.scenario.is_puzzle()),
        ..now
    };
    let view = |it: &Address| (it.view, it.beside.is_some(), it.often.is_some());
    let is_other_view = view(&old) != view(&now);
    if (is_other_view || old.panel != now.panel) && !platform::is_framed() {
        if old.beside.is_none() && (old.often.is_none() || now.often.is_some()) {
            let before = Address {
                view: old.view,
                panel: old.panel,
                beside: None,
                often: old.often.as_ref().and(now.often.clone()),
                ..now.clone()
            };
            platform::replace_fragment(&before.to_string());
        }
        match is_other_view {
            true => stories::push_place(),
            false => stories::push_panel(old.panel),
        }
    }
    platform::replace_fragment(&now.to_string());
    stories::note_address();
    if is_playground {
        stories::note_playground(&Address { panel: None, ..now }.to_string());
    }
}

/// The address of the run as it stands here, or from its start with the settings that it has now.
pub fn address(app: &AppContext, is_here: bool) -> Address {
    let fragment = stories::shown();
    let old = Address::read(&fragment).unwrap_or_else(|_| without_parts(&fragment));
    // The link keeps the author's own text, with its comments, as long as the run is that of the text.
    let written = &app.store().written;
    let text = || Some(StorySource::Text(written.to_string()));
    let base = match old.story {
        _ if Page::asked() == Some(Page::Write) => text(),
        StorySource::Text(_) if writing::is_laid_out(written) && !drafts::is_long(written) => {
            text()
        }
        StorySource::Text(_) => None,
        _ if fragment.is_empty() => Some(StorySource::Named(catalogue::PLAYGROUND.to_owned())),
        StorySource::Named(name) if name.is_empty() => {
            Some(StorySource::Named(catalogue::UNNAMED.to_owned()))
        }
        other => Some(other),
    };
    let run = app.with(|run, _| match is_here {
        true => {
            let records = &run.records()[..run.happened()];
            address::of_run(app.store(), base, run.now(), records)
        }
        false => address::of_whole_run(app.store(), base),
    });
    Address {
        view: match old.view {
            ViewMode::Figure => ViewMode::Figure,
            _ if app.store().lecture => ViewMode::Lecture,
            _ => ViewMode::Page,
        },
        // In the whole page, the address is written when the run stands.
        play: if stories::is_small() {
            old.play
        } else {
            Play::Click
        },
        picture: app.store().picture,
        theme: old.theme,
        language: old.language,
        often: app
            .store()
            .shows_survey
            .then(|| SURVEY_LINK.with_borrow(String::clone)),
        ..run
    }
}

/// The address of the same story and nothing else.
fn without_parts(fragment: &str) -> Address {
    let name = fragment.split('?').next().unwrap_or_default();
    Address::read(name).unwrap_or_default()
}

/// A sentence, and then the reader's error, which is English in every language.
fn with_problem(sentence: &str, why: &str) -> String {
    sentences(&[sentence, &format!("The problem: {why}.")])
}
