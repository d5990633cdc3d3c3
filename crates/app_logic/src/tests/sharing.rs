//! What Share writes reopens what was on the screen, for every kind of page.

use std::path::PathBuf;
use std::sync::Arc;

use questions::{PracticeProgress, QuestionAddress};
use replication::fixes::{Attempt, AttemptOutcome};
use replication::primitives::time::SimTime;
use text::address::{Fragment, Page, RESERVED_ROUTES, SiteRoute, Theme};

use super::corpus::{of_element, of_frame, of_link};
use super::lessons::{changed, turns};
use super::visitor::play_transition;
use crate::edit::story::rewrite;
use crate::history_report::example;
use crate::links::address::{self, Address, OpenedLink, StorySource};
use crate::links::history::LinkedHistory;
use crate::links::sharing::{LinkStart, Presentation, Shareable};
use crate::links::visit::{Visit, VisitTarget};
use crate::store::{Comparison, Intent, PageState};
use crate::survey::DesignTable;
use crate::writing::EXAMPLE;

/// The files of the shipped stories and puzzles, by their names.
fn library() -> impl Iterator<Item = (String, PathBuf)> {
    let folders = ["scenarios", "puzzles"].into_iter();
    let files = folders.flat_map(|folder| {
        test_support::files(format!("{}/../../{folder}", env!("CARGO_MANIFEST_DIR")))
    });
    files.map(|file| {
        (
            file.file_stem().unwrap().to_string_lossy().into_owned(),
            file,
        )
    })
}

fn presentation() -> Presentation {
    Presentation {
        theme: Some(Theme::Dark),
        language: Some("es".to_owned()),
    }
}

fn open(address: &Address) -> (OpenedLink, String) {
    let text = match &address.story {
        StorySource::Named(name) if name == "playground" => playground::OPENING.to_owned(),
        StorySource::Named(name) => {
            let (_, file) = library().find(|(other, _)| other == name).unwrap();
            std::fs::read_to_string(file).unwrap()
        }
        StorySource::Text(text) => text.clone(),
        StorySource::File(path) => panic!("{path}"),
    };
    (address::open(address, &text).unwrap(), text)
}

/// The page after it has opened an address.
fn page(address: &Address) -> PageState {
    let (opened, text) = open(address);
    let home = PageState::open(Arc::new(playground::opening()), 1, "".into());
    let store = play_transition(opened.edit(text.into()).apply(&home));
    store.after(Intent::Compare(opened.comparison))
}

fn shareable(store: &PageState, source: &StorySource) -> Shareable {
    let base = || Some(source.clone());
    Shareable::from_open_run(store, base(), |opening| match opening {
        LinkStart::Start => address::address_of_whole_run(store, base()),
        LinkStart::Cursor => store.run.with_run(|run, _| {
            address::address_of_run(store, base(), run.now(), &run.records()[..run.happened()])
        }),
    })
}

/// The visit to a link, which has the theme and the language, and no mistake.
fn visit(link: &str) -> Visit {
    let visit = Visit::route(&Fragment::from_hash(link));
    let (shared, _) = visit.fragment.shared_params();
    assert_eq!(
        (shared.theme, shared.language),
        (presentation().theme, presentation().language),
        "{link}"
    );
    assert_eq!(visit.problems, [""; 0], "{link}");
    visit
}

fn link(shareable: &Shareable) -> String {
    shareable.link("", LinkStart::Cursor, &presentation())
}

/// The addresses in a run's link and in both embed codes. A package has the second of those.
fn addresses(shareable: &Shareable) -> [Address; 3] {
    let run = shareable.run().unwrap();
    let codes = run.embed_codes(run.address(LinkStart::Cursor).clone(), "", &presentation());
    let linked = visit(&link(shareable)).fragment;
    let linked = if linked.page().is_some() {
        linked.with_name("")
    } else {
        linked
    };
    let all = [
        of_link(&format!("#{linked}")),
        of_frame(&codes.frame),
        of_element(&codes.element),
    ];
    for address in &all {
        assert_eq!(
            (address.theme, &address.language),
            (presentation().theme, &presentation().language)
        );
    }
    all
}

/// Both runs, and the cursor.
fn screen(store: &PageState) -> (serde_json::Value, Option<serde_json::Value>, SimTime) {
    let second = store
        .comparison
        .as_ref()
        .and_then(|comparison| match comparison {
            Comparison::With(second) => Some(second.scenario.document.clone()),
            Comparison::Choosing => None,
        });
    (store.scenario.document.clone(), second, store.run.now())
}

fn assert_run_reopens(address: &Address, as_shared: fn(Shareable) -> Shareable) -> Shareable {
    let store = page(address);
    let shared = as_shared(shareable(&store, &address.story));
    for reopened in addresses(&shared) {
        assert_eq!(screen(&page(&reopened)), screen(&store), "{reopened}");
    }
    shared
}

fn assert_designs_reopen() {
    let address = Visit::route(&Fragment::parse("compare")).address().unwrap();
    let (store, mut lab) = (page(&address), DesignTable::default());
    lab.open_real_systems(&store.scenario).unwrap();
    lab.rename(1, "Our prod");
    let current = lab.sync_to_store().unwrap();
    let store = play_transition(rewrite(&store, (*current).clone()).apply(&store));
    let store = store.after(Intent::ShowSurvey(true));
    let shared = Shareable::from_open_run(&store, None, |_| Address {
        compared_designs: Some(lab.to_link(false)),
        ..address::address_of_whole_run(&store, Some(address.story.clone()))
    });
    assert_eq!(
        shared.run(),
        None,
        "a figure would show a run, and not the table"
    );
    let (reopened, mut there) = (
        visit(&link(&shared)).address().unwrap(),
        DesignTable::default(),
    );
    there
        .open_link(
            reopened.compared_designs.as_ref().unwrap(),
            &page(&reopened).scenario,
        )
        .unwrap();
    assert_eq!(lab.rows().len(), there.rows().len());
    for (sent, got) in lab.rows().iter().zip(there.rows()) {
        assert!(
            sent.name == got.name && crate::survey::is_same_design(&sent.scenario, &got.scenario)
        );
    }
}

fn assert_page_reopens(page: Page) {
    let reopened = |link: &str| {
        let visit = visit(link);
        assert_eq!(visit.target, VisitTarget::Page(page));
        visit.fragment
    };
    match page {
        Page::Write => {
            let story = StorySource::Text(EXAMPLE.to_owned());
            let shared = assert_run_reopens(
                &Address {
                    story,
                    ..Address::default()
                },
                Shareable::in_editor,
            );
            reopened(&link(&shared));
        }
        Page::Practice => {
            let question =
                QuestionAddress::read("practice?chapter=done&seed=51505&version=3", 0).unwrap();
            let (shared, student) = (
                Shareable::Question(Fragment::parse(&question.to_string())),
                PracticeProgress::new(0),
            );
            assert_eq!(
                student.address_for(&reopened(&link(&shared)), 7),
                Ok(question)
            );
            let class = reopened(&shared.class_link("", &presentation()).unwrap());
            assert_eq!(
                student.address_for(&class, 7),
                Ok(QuestionAddress {
                    seed: 7,
                    ..question
                })
            );
            // A student who is in a round of that chapter goes on with it.
            assert_eq!(
                student.moved_to(question).address_for(&class, 7),
                Ok(question)
            );
        }
        Page::History => {
            for (text, has_one_primary) in [
                ("P1: W(x)a R(x)b", true),
                (example("two-orders").unwrap(), false),
            ] {
                let history = Some(LinkedHistory {
                    text: text.to_owned(),
                    has_one_primary,
                });
                let url = reopened(&link(&Shareable::History(history.clone())));
                assert_eq!(LinkedHistory::read(&url), Ok(history));
            }
        }
        Page::Glossary => {
            let url = reopened(&link(&Shareable::Page(Fragment::parse("glossary?q=lag"))));
            assert_eq!(url.param("q"), Some("lag"));
        }
        Page::Limits => drop(reopened(&link(&Shareable::Page(Fragment::parse("limits"))))),
    }
}

#[test]
fn each_kind_of_page_reopens_as_it_was() {
    let assert_reopen = |urls: &[&str]| {
        for url in urls {
            assert_run_reopens(&of_link(url), |shared| shared);
        }
    };
    for place in RESERVED_ROUTES
        .map(|(_, place)| place)
        .into_iter()
        .chain([SiteRoute::Story])
    {
        match place {
            SiteRoute::Playground => assert_reopen(&[
                "#playground?mode=sync&n=4&at=1500",
                "#playground?whatif=live&at=2000",
            ]),
            SiteRoute::Story => assert_reopen(&[
                "#split-brain?at=900",
                "#double-transfer?set=/reads/policy:sticky&beside=/reads/policy:leader&at=300",
            ]),
            SiteRoute::Puzzles => assert_reopen(&["#puzzle-own-write"]),
            SiteRoute::Compare => assert_designs_reopen(),
            SiteRoute::Page(page) => assert_page_reopens(page),
        }
    }
}

#[test]
fn each_exercise_and_puzzle_is_shared_as_it_was_set_whatever_the_teacher_did() {
    let mut count = 0;
    for (name, _) in library() {
        if !name.starts_with("exercise-") && !name.starts_with("puzzle-") {
            continue;
        }
        let address = of_link(&format!("#{name}?moves=1"));
        let (plain, mut store) = (of_link(&format!("#{name}")), page(&address));
        let set = open(&plain).0.scenario;
        if set.goal.is_some() {
            let mut attempt = Attempt::for_exercise(&set, &set, None);
            attempt.run_all();
            assert_ne!(attempt.outcome(), Some(AttemptOutcome::Reached), "{name}");
            for (_, _, change) in turns(&set) {
                let turned = changed(&store.scenario, &change);
                store = play_transition(rewrite(&store, (*turned).clone()).apply(&store));
            }
            // The teacher's URL has followed, also to a seed that failed, and they have loaded it again.
            let url = address::address_of_whole_run(&store, Some(address.story.clone()));
            store = page(&Address {
                seed: Some(9),
                ..url
            });
            store = store.after(Intent::Compare(Some(Comparison::Choosing)));
        }
        for shared in addresses(&shareable(&store, &address.story)) {
            let document = open(&shared).0.scenario.document.clone();
            assert_eq!(
                (&document, &shared.moves, &shared.second_run_changes),
                (&set.document, &None, &None),
                "{name}"
            );
        }
        count += 1;
    }
    assert!(count > 20, "{count}");
}
