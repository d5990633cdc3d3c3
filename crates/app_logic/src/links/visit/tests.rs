use questions::QuestionAddress;
use text::address::{RESERVED_ROUTES, SharedParams, Theme};

use super::*;
use crate::links::address::normalize;

/// Each kind of address that a release has opened, what it opens, and whether that plays. Never change a line.
#[rustfmt::skip]
const RELEASED: &[(&str, &str, bool)] = &[
    ("", "playground", true),
    ("playground", "playground", true),
    ("playground?set=/protocol/nodes:5&play=seen", "playground?set=/protocol/nodes:5&play=seen", false),
    ("split-brain", "split-brain", false),
    ("split-brain.", "split-brain", false),
    ("split-brain?play", "split-brain", true),
    ("week%203", "week%203", false),
    ("split-brain?at=broken&view=figure&show=diagram&knobs=", "split-brain?at=broken&view=figure&show=diagram&knobs=", false),
    ("split-brain?seed=7&beside=&view=lecture", "split-brain?seed=7&beside=&view=lecture", false),
    ("split-brain?at=12.5&panel=why&made=4.00c0ffee", "split-brain?at=12.5&panel=why&made=4.00c0ffee", false),
    ("split-brain?set=/title:It%20ends.", "split-brain?set=/title:It%20ends%2E", false),
    ("split-brain?often=", "split-brain?often=", false),
    ("?seed=7", "double-transfer?seed=7", false),
    ("seed=7&at=key", "double-transfer?seed=7&at=key", false),
    ("src=week3.json", "?src=week3.json", false),
    ("?story=q1YqSy0qzszPU7Iy1FEqySzJSVWyUvKtVMgvz1MoLskvqlSqBQA", r#"text {"version":1,"title":"My own story"}"#, false),
    ("puzzle-own-write?moves=p0,help", "puzzle-own-write?moves=p0,help", false),
    // The page puts a level's name in its place, from what the browser has kept.
    ("puzzles", "puzzles", false),
    ("compare", "everyone-reads-and-writes?often=designs", false),
    ("limits", "page limits", false),
    ("history", "page history", false),
    ("history=stale-read", "page history: stale-read", false),
    ("glossary", "page glossary", false),
    ("glossary?q=read%20repair", "page glossary: read%20repair", false),
    ("practice", "page practice", false),
    ("practice?kind=read&seed=7", "page practice: practice?kind=read&seed=7", false),
    ("practice?chapter=lag&seed=7&version=2", "page practice: practice?chapter=lag&seed=7&version=2", false),
    ("write", "page write", false),
    ("write?story=q1YqSy0qzszPU7Iy1FEqySzJSVWyUvKtVMgvz1MoLskvqlSqBQA", r#"page write: text {"version":1,"title":"My own story"}"#, false),
];

fn visit(address: &str) -> Visit {
    Visit::route(&normalize("", &Fragment::from_hash(&format!("#{address}"))).1)
}

/// What a visit opens, as the reader of that place understands it, without the shared parts.
fn opened(visit: &Visit) -> String {
    let written = |run: &Address| match &run.story {
        StorySource::Text(text) => format!("text {text}"),
        _ => Address {
            theme: None,
            language: None,
            ..run.clone()
        }
        .to_string(),
    };
    let (page, fragment) = match &visit.target {
        VisitTarget::Run(run) => return written(run),
        VisitTarget::Page(page) => (page, &visit.fragment),
    };
    let content = match page {
        Page::History => fragment.history_example().map(str::to_owned),
        Page::Glossary => fragment.param("q").map(str::to_owned),
        Page::Practice if fragment.has_route_params() => Some(
            QuestionAddress::read(fragment.as_str(), 0)
                .unwrap()
                .to_string(),
        ),
        Page::Write if fragment.has_route_params() => {
            Some(written(&Address::read(fragment.as_str()).unwrap()))
        }
        _ => None,
    };
    let content = content.map(|content| format!(": {content}"));
    format!("page {}{}", page.name(), content.unwrap_or_default())
}

#[test]
fn every_released_address_opens_the_same_with_each_shared_part() {
    let shared = [
        (None, None),
        (Some(Theme::Light), None),
        (None, Some("es")),
        (Some(Theme::Dark), Some("zh-CN")),
    ];
    for (address, expected, plays) in RELEASED {
        for (theme, language) in shared {
            let written = Fragment::from_hash(address)
                .with_param("lang", language.unwrap_or_default())
                .with_param("theme", theme.map_or("", Theme::name));
            let first = visit(written.as_str());
            let language = language.map(str::to_owned);
            assert_eq!(
                first.fragment.shared_params().0,
                SharedParams { theme, language },
                "{written}"
            );
            assert_eq!(
                (&*opened(&first), first.plays),
                (*expected, *plays),
                "{written}"
            );
            assert_eq!(first.problems, [""; 0], "{written}");

            // A reload reads what the page has written.
            let rewritten = match &first.target {
                VisitTarget::Run(run) => run.to_string(),
                VisitTarget::Page(_) => written.moved_to(address).to_string(),
            };
            for again in [first.fragment.as_str(), &rewritten].map(visit) {
                assert_eq!(
                    (&*opened(&again), &again.fragment.shared_params().0),
                    (*expected, &first.fragment.shared_params().0),
                    "{written}"
                );
            }
        }
    }
}

#[test]
fn the_released_addresses_have_every_place() {
    for (name, _) in RESERVED_ROUTES {
        assert!(
            RELEASED.iter().any(|(address, ..)| *address == name),
            "{name}"
        );
    }
}

#[test]
fn a_shared_part_without_a_name_still_opens_the_first_story() {
    assert_eq!(opened(&visit("lang=es")), "double-transfer");
}

#[test]
fn a_bad_shared_part_gets_the_same_error_at_each_place() {
    for name in RESERVED_ROUTES
        .map(|(name, _)| name)
        .into_iter()
        .chain(["split-brain"])
    {
        for (part, allowed) in [
            ("theme=blue", "allowed are light, dark, auto"),
            (
                "lang=../x",
                "the tag of a language is allowed, as es or pt-BR",
            ),
        ] {
            let problems = visit(&format!("{name}?{part}")).problems;
            assert_eq!(problems, [format!("{part}: {allowed}")], "{name}");
        }
    }
}

#[test]
fn a_damaged_address_opens_its_place_in_its_language() {
    for (address, expected, error) in [
        (
            "limits?seed=7&lang=es",
            "page limits",
            "seed=7: this page has only these parts: theme, lang",
        ),
        (
            "split-brain?seed=7&show=chart&lang=es",
            "split-brain?seed=7",
            "show=chart: allowed are stage, diagram, modes",
        ),
    ] {
        let damaged = visit(address);
        assert_eq!(opened(&damaged), expected);
        assert_eq!(damaged.problems, [error]);
        assert_eq!(
            damaged.fragment.shared_params().0.language.as_deref(),
            Some("es")
        );
    }
}
