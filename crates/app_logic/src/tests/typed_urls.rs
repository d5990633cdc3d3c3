//! URLs as people type them.

use playback::cached_run::FigureCaption;
use playground::{Mode, OPENING, PlaygroundScene, scene_name};
use test_support::shipped;
use test_support::{Random, try_all};
use text::address::Fragment;

use super::sequences::pick;
use super::visitor::Visitor;
use crate::edit::playground::Click;
use crate::edit::story;
use crate::links::address::{self, Address, OpenedLink, StorySource, normalize};
use crate::links::visit::read_run_address;

/// The query and the fragment, after the browser has encoded the spaces.
fn normalized(url: &str) -> (String, Fragment) {
    let url = url.replace(' ', "%20");
    let (query, hash) = url.split_once('#').unwrap_or((&url, ""));
    normalize(query.trim_start_matches('?'), &Fragment::from_hash(hash))
}

fn open(url: &str) -> OpenedLink {
    let (address, problems) = read_run_address(&normalized(url).1);
    let text = match &address.story {
        StorySource::Named(name) if name != "playground" => shipped::one(name).to_text(),
        _ => OPENING.to_owned(),
    };
    let mut opened = address::open_saved(&address, &text).expect(url).opened;
    opened.problems.extend(problems);
    opened.problems.append(&mut opened.warnings);
    opened
}

/// In random letter case, with one of `hyphens` for each hyphen, and with spaces around punctuation.
fn respelled(random: &mut Random, text: &str, hyphens: &[&str]) -> String {
    let signs = text.chars().map(|sign| match sign {
        '-' | '_' => pick(random, hyphens).to_owned(),
        ',' | ':' | '=' => [
            pick(random, &["", " "]),
            &sign.to_string(),
            pick(random, &["", " "]),
        ]
        .concat(),
        _ => pick(
            random,
            &[sign.to_ascii_lowercase(), sign.to_ascii_uppercase()],
        )
        .to_string(),
    });
    signs.collect()
}

#[test]
fn every_spelling_of_a_playground_url_gives_the_same_value() {
    try_all(1000, |_, random| {
        let (mode, (id, scene)) = (
            pick(random, &Mode::ALL),
            pick(random, &PlaygroundScene::NAMED),
        );
        let (n, lag_ms) = (random.between(3, 7), random.between(0, 3000));
        let same = |text: String| (text.clone(), text);
        let lag = pick(
            random,
            &[
                format!("{lag_ms}ms"),
                format!("{lag_ms} ms"),
                format!("{} s", f64::from(lag_ms) / 1000.0),
            ],
        );
        let mut parameters = vec![
            same(format!("mode={}", mode.name().to_lowercase())),
            same(format!("n={n}")),
            (format!("lag={lag_ms}"), format!("lag={lag}")),
            (
                format!("whatif={id}"),
                format!("what-if={}", pick(random, &[id, scene_name(scene)])),
            ),
        ];
        if mode == Mode::Leaderless {
            parameters
                .extend(["w", "r"].map(|name| same(format!("{name}={}", random.between(1, n)))));
        }
        let mut typed = Vec::from_iter(
            parameters
                .iter()
                .map(|(_, text)| respelled(random, text, &["-", "_", " ", "+", "", "%E2%80%93"])),
        );
        let more = pick(
            random,
            &[
                "preset=mysql-after-sync",
                "fix=!(leader_reads,session_token)",
                "do=!((crash:F1,after:write),(restart:F1,after:read))",
            ],
        );
        typed.push(respelled(random, more, &["-", "_", " "]));
        typed.push("utm_source=mail".to_owned());
        let count = typed.len() as u32;
        typed.rotate_left(random.below(count) as usize);
        let (query, hash) = typed.split_at(random.below(count + 1) as usize);
        let (and, route) = (
            pick(random, &["&", "&amp;"]),
            pick(random, &["", "?", "playground?", "Playground?"]),
        );
        let url = format!("?{}#{route}{}", query.join(and), hash.join(and));

        let valid = Vec::from_iter(parameters.into_iter().map(|(valid, _)| valid)).join("&");
        let expected = address::open(
            &Address::read(&format!("playground?{valid}&{more}")).unwrap(),
            OPENING,
        )
        .unwrap();
        let opened = open(&url);
        assert_eq!(
            (opened.playground, opened.problems),
            (expected.playground, Vec::new()),
            "{url}"
        );
        let (query, fragment) = normalized(&url);
        assert_eq!(normalize(&query, &fragment), (query, fragment));
    });
}

#[test]
fn names_of_quorums_lists_and_units_work_as_in_other_places() {
    for (typed, plain) in [
        ("?w=Majority&r=all&n=5", "#playground?n=5&w=3&r=5"),
        ("#playground?n=4&w=all&r=quorum", "#playground?n=4&w=4&r=3"),
        ("#playground?mode=quorum", "#playground?mode=majority"),
        (
            "#playground?fix=sticky, one_partition",
            "#playground?fix=!(sticky,one_partition)",
        ),
        (
            "#playground?fault=follower-down@5s,leader-crashes@9s",
            "#playground?fault=!(follower-down@5000,leader-crashes@9000)",
        ),
        (
            "#playground?whatif=live&captions=12s | Look",
            "#playground?whatif=live&captions=12000 | Look",
        ),
    ] {
        let [opened, expected] = [typed, plain].map(open);
        assert_eq!(opened.problems, [""; 0], "{typed}");
        assert_eq!(opened.playground, expected.playground, "{typed}");
    }
}

#[test]
fn foreign_parameters_and_users_texts_stay_as_they_are() {
    for (url, expected) in [
        (
            "?utm_source=a&v=3&src=mail&r=x7",
            "utm_source=a&v=3&src=mail&r=x7#",
        ),
        ("?mode=sync&V=2&id=4", "id=4#playground?mode=sync&v=2"),
        ("?mode=sync&v=20270104", "v=20270104#playground?mode=sync"),
        ("?v=2#playground?mode=sync", "v=2#playground?mode=sync"),
        (
            "?v=2&mode=sync#playground?v=1",
            "v=2#playground?mode=sync&v=1",
        ),
        ("#playground?lang=ES-MX", "#playground?lang=es-MX"),
        ("?lang=es&id=4", "id=4#playground?lang=es"),
        ("?lang=es#glossary?lang=zh", "lang=es#glossary?lang=zh"),
        (
            "?src=Week3.json&View=Figure",
            "#?src=Week3.json&view=figure",
        ),
        (
            "#My-Story?at=1.2s&set=/title: A, B&play",
            "#My-Story?at=1200&set=/title:A,%20B&play",
        ),
        (
            "#a?set=/b:(c: 'd!', e', f: G h)",
            "#a?set=/b:(c:'d!',%20e',f:G%20h)",
        ),
        ("#playground&show=All modes", "#playground?show=modes"),
        ("#captions=4 | 5% Off", "#?captions=4%20%7C%205%25%20Off"),
    ] {
        let (query, fragment) = normalized(url);
        assert_eq!(format!("{query}#{fragment}"), expected);
    }
}

#[test]
fn a_bad_parameter_is_named_and_the_others_apply() {
    let (playground, story) = ("mode=sync&n=5", "set=/protocol/nodes:5");
    for (valid, bad, why) in [
        (
            playground,
            "w=2",
            "w=2: only 5 is allowed, because sync waits for all 5 copies",
        ),
        (playground, "lag=-1", "in milliseconds"),
        (playground, "lag=1,5s", "1,5s"),
        (
            playground,
            "mode=async",
            "mode=sync: this parameter is repeated",
        ),
        (playground, "caption=4", "the nearest is captions"),
        (playground, "captions=Mine", "a bar"),
        (playground, "with=(/network/jiter:5)", "unknown field"),
        (playground, "do=(crash:F1,aftr:write)", "during, after"),
        (playground, "with=(/network/jitter:-1)", "-1 is not allowed"),
        (playground, "with=(/reads/policy:best)", "best"),
        (
            playground,
            "do=(crash:F1,wait_us:5)",
            "during:write,wait_us",
        ),
        (playground, "do=(crash:F1,at_us:5)", "during:write,wait_us"),
        (
            playground,
            "do=(crash:F1,during:write,after:read)",
            "either",
        ),
        (playground, "set=/reads/policy:best", "best"),
        ("w=2&r=2", "mode=fast", "semi-sync"),
        (story, "set=/reads/policy:best", "best"),
        (story, "beside=/reads/policy:best", "beside="),
        (story, "theme=blue", "light"),
    ] {
        let opened = open(&format!("#{bad}&{valid}"));
        assert_eq!(
            opened.scenario,
            open(&format!("#{valid}")).scenario,
            "{bad}"
        );
        assert!(
            matches!(&opened.problems[..], [only] if only.contains(why) && !only.contains("at_ms")),
            "{:?}",
            opened.problems
        );
    }
}

#[test]
fn captions_are_shown_and_stay_with_their_run_when_another_one_is_shared() {
    for (name, parameters, at_ms) in [
        ("playground", "mode=async&", 5100),
        ("double-transfer", "", 1100),
    ] {
        let opened = open(&format!(
            "#{name}?{parameters}captions={at_ms} | Mine, 5%25."
        ));
        let mut visitor = Visitor::of((*opened.scenario).clone());
        visitor.store.captions = opened.captions.clone().into();
        visitor.store.story_text = opened.scenario.to_text().into();
        let shared = |visitor: &Visitor| {
            address::address_of_whole_run(&visitor.store, Some(StorySource::Named(name.to_owned())))
        };
        assert!(
            address::share_texts(&shared(&visitor), "", "", false)
                .element
                .contains(&format!(r#"captions="{at_ms} | Mine, 5%.""#))
        );
        if name == "playground" {
            visitor
                .store
                .run
                .cached_mut()
                .set_captions(&opened.captions);
            visitor.store.run.seek(opened.captions[0].at);
            assert_eq!(visitor.headline(), "Mine, 5%.");
            visitor.click(Click::Mode(Mode::Leaderless));
        } else {
            let fix = replication::fixes::Fix::named("leader_reads").unwrap();
            visitor.enter(
                story::apply_fix(&visitor.store.scenario, visitor.store.seed, &fix).unwrap(),
            );
        }
        let again = open(&format!("#{}", shared(&visitor)));
        assert_eq!(again.problems, [""; 0]);
        let is_for = |caption: &FigureCaption, run: &OpenedLink| {
            !replication::fixes::differs(&caption.scenario, &run.scenario)
        };
        assert!(is_for(&again.captions[0], &opened) && !is_for(&again.captions[0], &again));
    }
}
