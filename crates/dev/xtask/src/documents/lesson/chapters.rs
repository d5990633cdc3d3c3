//! What holds for each chapter of `docs/learn/`.

use crate::documents::frame::STORIES;
use crate::project::Project;

const FIGURE: &str = "<div class=\"live\"";
const HISTORY: &str = "<div class=\"bars\"";
const TEXTBOOK: &str = "<h2 id=\"your-textbook-calls-this\">";

/// Stored progress names a question by its place in the chapter, and an answer by its place in the question. So these
/// stay as they were released, and new questions come after them. `x` is the right answer.
const RELEASED: [(&str, &str, &str); 12] = [
    ("why-copies", "oox oox oxo", "exercise-copies"),
    ("done", "oxo xoo", "exercise-crash"),
    ("lag", "oxo oox", "exercise-balance"),
    ("sessions", "xoo oxo", "exercise-reload"),
    ("failover", "oox", "exercise-one-room"),
    ("catching-up", "oxo oox xoo", "exercise-log"),
    ("many-leaders", "oox oxo", "exercise-cart"),
    ("no-leader", "xoo xoo", "exercise-quorums"),
    ("healing", "oxo oox oox", "exercise-heal"),
    ("consistency", "oxo oox", "exercise-one-copy"),
    ("trade-offs", "oxo xoo", "exercise-ocean"),
    ("choosing", "oox oox oox xoo", "exercise-shop"),
];

/// The name and the HTML of each chapter.
fn chapters() -> Vec<(String, String)> {
    let pages = crate::documents::read(Project::find().root()).unwrap();
    let pages = pages.into_iter().map(|(name, page)| (name, page.body));
    let chapters: Vec<_> = pages
        .filter(|(name, _)| name.starts_with("learn-"))
        .collect();
    assert!(!chapters.is_empty());
    chapters
}

#[test]
fn a_chapter_has_a_figure_every_few_paragraphs() {
    let mut wrong = Vec::new();
    for (name, body) in chapters() {
        let (lesson, _) = body.split_once(TEXTBOOK).expect(&name);
        let lesson = lesson.replace(HISTORY, FIGURE);
        let between: Vec<&str> = lesson.split(FIGURE).collect();
        assert!(between.len() > 5, "{name} has fewer than five figures");
        for text in &between {
            let paragraphs = text.matches("<p>").count() + text.matches("<p id").count();
            if paragraphs > 5 {
                let heading = text.split("id=").nth(1).and_then(|it| it.split('>').next());
                wrong.push(format!("{name}, {heading:?}: {paragraphs} paragraphs"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_chapter_ends_with_the_words_of_textbooks_further_reading_and_three_stories() {
    for (name, body) in chapters() {
        let (_, end) = body.split_once(TEXTBOOK).expect(&name);
        let (sources, stories) = end.split_once(STORIES).expect(&name);
        let sources = sources.matches("<li><a href=\"https://").count();
        assert!((2..=3).contains(&sources), "{name}");
        assert_eq!(stories.matches("<li><a href=\"./#").count(), 3, "{name}");
        assert_eq!(end.matches("<h2").count(), 2, "{name}");
    }
}

#[test]
fn what_stored_progress_names_is_still_in_its_place() {
    let chapters = chapters();
    for (name, questions, challenge) in RELEASED {
        let file = format!("learn-{name}.html");
        let (_, body) = chapters.iter().find(|(it, _)| *it == file).expect(name);
        let marks = |question: &str| -> String {
            let answers = question.split("<button type=\"button\"").skip(1);
            let mark = |answer: &str| {
                if answer.starts_with(" data-right") {
                    'x'
                } else {
                    'o'
                }
            };
            answers.map(mark).collect()
        };
        let today = body.split("class=\"question\"").skip(1).map(marks);
        let today = Vec::from_iter(today.take(questions.split(' ').count()));
        assert_eq!(today.join(" "), questions, "{name}");
        assert!(
            body.contains(&format!("data-challenge=\"{challenge}\"")),
            "{name}"
        );
    }
}

#[test]
fn each_marked_word_of_a_chapter_gets_a_colour() {
    for (name, body) in chapters() {
        let plain = body
            .lines()
            .find(|line| line.contains("<code>") || line.contains("<em>"));
        assert_eq!(plain, None, "{name}");
    }
}

#[test]
fn each_released_address_of_a_paragraph_still_leads_to_one() {
    let chapters = chapters();
    for line in include_str!("released-places.txt").lines() {
        let (file, places) = line.split_once(' ').unwrap();
        let (_, body) = chapters.iter().find(|(name, _)| name == file).expect(file);
        for place in places.split(' ') {
            assert!(body.contains(&format!(" id=\"{place}\"")), "{file}#{place}");
        }
    }
}
