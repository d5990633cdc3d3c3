//! What holds for the pages in another language.

use serde_json::json;
use text::language::{STORY_CONTEXT, TITLE_CONTEXT};

use super::frame::{OF_PLACES, places, shipped_languages};
use super::lesson::blocks::LESSON;
use super::*;

const SHEETS: Sheets = Sheets {
    tokens: "",
    bar: ["", ""],
    stage: "",
};

fn language<'a>(entries: impl IntoIterator<Item = (&'a str, &'a str, String)>) -> Language {
    let mut catalogue = json!({});
    for (context, english, translation) in entries {
        match context {
            "" => catalogue["texts"][english] = json!(translation),
            context => catalogue["contexts"][context][english] = json!(translation),
        }
    }
    Language::new("xx", catalogue)
}

/// A text without Latin words. Its placeholders and its marks stay, and have no spaces around them.
fn made_up(english: &str) -> String {
    let mut text = String::new();
    let mut rest = english;
    while let Some(first) = rest.chars().next() {
        let kept = [("***", ""), ("**", ""), ("](", ")"), ("{", "}")];
        let named = [("[[", "]]"), ("*", "*"), ("`", "`")];
        let mut pairs = kept.iter().chain(&named);
        let Some(pair @ (start, end)) = pairs.find(|(start, _)| rest.starts_with(start)) else {
            match first {
                ' ' => {}
                letter if letter.is_alphabetic() => text.push('字'),
                mark => text.push(mark),
            }
            rest = &rest[first.len_utf8()..];
            continue;
        };
        let inside;
        (inside, rest) = rest[start.len()..].split_once(end).unwrap();
        let words = if named.contains(pair) { "|字" } else { "" };
        text.extend([start, inside.split('|').next().unwrap(), words, end]);
    }
    text
}

/// The texts that `msg!` marks in the frame, and those of the bar.
fn of_frame() -> Vec<(&'static str, &'static str)> {
    let calls = include_str!("frame.rs").split("msg!(").skip(1);
    let marked = calls.map(|call| {
        let parts = Vec::from_iter(call.splitn(5, '"'));
        if parts[0].contains("context") {
            (parts[1], parts[3])
        } else {
            ("", parts[1])
        }
    });
    let links = places::PLACES.iter().chain(&places::OTHERS);
    let bar = links.map(|link| (OF_PLACES, link.label));
    let note = ("", shipped_languages::TRANSLATIONS_HEADING);
    marked.chain(bar).chain([note]).collect()
}

/// What a reader sees or hears. The document of a figure is left out: the program translates it.
fn words_of(html: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for (tag, after) in html.split('<').filter_map(|part| part.split_once('>')) {
        let labels = ["label=\"", " title=\""].map(|name| tag.split_once(name));
        let labels = labels.into_iter().flatten();
        words.extend(labels.filter_map(|(_, rest)| rest.split('"').next()));
        let is_data = |name| tag.starts_with(name);
        if !["pre", "script", "option"].into_iter().any(is_data) {
            words.push(after);
        }
    }
    words
}

#[test]
fn no_english_word_is_left_if_the_catalogue_has_every_text() {
    let project = Project::find();
    let (texts, english) = (
        texts(project.root()).unwrap(),
        read(project.root()).unwrap(),
    );
    // The program's own catalogue has the titles of stories, the names of people and the word on an axis.
    let written = english
        .values()
        .flat_map(|page| page.body.split("<a tabindex=\"0\">").skip(1));
    let titles = written.filter_map(|rest| rest.split('<').next());
    let of_histories = ["Alice", "Bob", "Carol"].map(|name| (STORY_CONTEXT, name));
    let all = texts.iter().map(|(context, it)| (&**context, &**it));
    let all = all
        .chain(titles.map(|it| (TITLE_CONTEXT, it)))
        .chain(of_histories)
        .chain([("label of an axis", "time")])
        .chain(of_frame());
    let language = language(all.map(|(context, it)| (context, it, made_up(it))));
    let mut pages = whole_pages(project.root(), &SHEETS, &[Language::english(), language]).unwrap();
    assert!(!pages["learn.html"].contains("translations"));
    assert!(!pages["manual.html"].contains("hreflang"));
    pages.retain(|name, _| name.ends_with(".xx.html"));
    assert_eq!(pages.len(), chapters(&english).len() + 2);
    for (name, html) in &pages {
        assert!(html.contains("<html lang=\"xx\">"), "{name}");
        assert!(html.contains("\"Link copied\":\"字"), "{name}");
        let is_left = |it: &&str| {
            let text = it.replace("Replicascope", "").replace("&gt;", "");
            let mut words = text
                .split(' ')
                .filter(|word| !word.starts_with("W(") && !word.starts_with("R("));
            words.any(|word| {
                word.contains(|sign: char| sign.is_ascii_alphabetic() || "*`|".contains(sign))
            })
        };
        let left = Vec::from_iter(words_of(html).into_iter().filter(is_left));
        assert!(left.is_empty(), "{name}: {left:?}");
        let (_, body) = html.split_once("<body>").unwrap();
        let files = body.split("href=\"").skip(1);
        let files = files.filter_map(|it| it.split(['"', '#']).next());
        for file in files.filter(|it| language::is_translated(it)) {
            assert!(pages.contains_key(file), "{name}: {file}");
        }
    }
}

/// So the keys are whole, and the rules for a translation can say all that a lesson says.
#[test]
fn a_translation_that_repeats_the_english_gives_the_english_page() {
    let project = Project::find();
    let texts = texts(project.root()).unwrap();
    let same = language(
        texts
            .iter()
            .map(|(context, it)| (&**context, &**it, it.clone())),
    );
    let translated = read_in(&same, project.root()).unwrap();
    for (name, page) in read(project.root()).unwrap() {
        let plain = |html: &str| html.replace(".xx.html", ".html").replace(" <span", "<span");
        let (translated, english) = (plain(&translated[&name].body), plain(&page.body));
        for (one, other) in translated.lines().zip(english.lines()) {
            assert_eq!(one, other, "{name}");
        }
    }
}

const BLOCK: &str = "*Alice* *reads* `My cat`, a [[stale read]]. See [more](done.md#why).";

fn lesson_with(translation: &str) -> Result<String, String> {
    let entries = [
        (LESSON, "A race", "竞争"),
        (LESSON, "Late", ""),
        (LESSON, BLOCK, translation),
        (STORY_CONTEXT, "Alice", "爱丽丝"),
        (STORY_CONTEXT, "My cat", "我的猫"),
    ];
    let language =
        language(entries.map(|(context, english, it)| (context, english, it.to_owned())));
    let text =
        format!("# A race\n\n{BLOCK}\n\n[Late](../../scenarios/a.json \"My cat\")\n\nThe end.");
    ManualPage::read_in(&language, "docs/learn/lag.md", &text).map(|page| page.body)
}

#[test]
fn a_translation_keeps_names_colours_and_links_and_a_missing_block_stays_english() {
    let body = lesson_with(
        "[更多](done.md#why)：*Alice**reads|读*`My cat`是**“旧”**的[[stale read|旧读]]",
    )
    .unwrap();
    let lines = Vec::from_iter(body.lines());
    assert_eq!(lines[0], "<h1 id=\"a-race\">竞争</h1>");
    assert_eq!(
        lines[1],
        "<p><a href=\"learn-done.xx.html#why\">更多</a>：<b class=\"person\">爱丽丝</b><b class=\"read\">读</b>\
         <b class=\"value v1\">我的猫</b>是<strong>“旧”</strong>的\
         <span class=\"term\" role=\"button\" tabindex=\"0\" aria-haspopup=\"dialog\" data-term=\"staleread\"><dfn>旧读</dfn></span></p>"
    );
    assert!(lines[2].contains("<replica-scope story=\"a\" title=\"Late\">"));
    assert_eq!(lines[3], "<p><span lang=\"en\">The end.</span></p>");
}

#[test]
fn a_bad_translation_is_refused_with_its_language_and_its_text() {
    for (translation, why) in [
        (
            "[[旧读]] [x](done.md#why)",
            "has the term or the link “旧读”",
        ),
        (
            "[[stale read]] [x](done.md)",
            "has the term or the link “done.md”",
        ),
        (
            "[[stale read]]",
            "has lost the term or the link “done.md#why”",
        ),
        ("*读*", "marks *读*"),
        ("`我的猫`", "marks `我的猫`"),
        ("**旧", "has a ** without a **"),
    ] {
        let error = lesson_with(translation).unwrap_err();
        let start = format!("languages/xx.json: the translation of “{BLOCK}” {why}");
        assert!(error.starts_with(&start), "{error}");
    }
    let language = language([("site", "{count} stories", "{n} 个".to_owned())]);
    let text = ("site".to_owned(), "{count} stories".to_owned());
    assert!(scripts::catalogue(&[text], &language).is_err());
}
