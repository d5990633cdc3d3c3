//! Practice names the chapters as the lessons do, and a wrong answer leads to a paragraph that exists.

use questions::{LessonChapter, Paragraph};

use super::{Passage, chapters};

fn heading(section: &Passage) -> &str {
    let line = section.text.lines().next();
    line.unwrap_or_default().trim_start_matches("# ")
}

#[test]
fn practice_has_the_chapters_of_the_lessons() {
    let chapters = chapters();
    let lessons = chapters
        .iter()
        .map(|it| (&*it.name, heading(&it.sections[0])));
    let practice = LessonChapter::all().map(|it| (it.name(), it.title()));
    assert_eq!(Vec::from_iter(practice), Vec::from_iter(lessons));
}

#[test]
fn a_wrong_answer_leads_to_a_heading() {
    let mut addresses = Vec::new();
    for chapter in chapters() {
        for section in &chapter.sections {
            let words = heading(section).to_lowercase().replace(' ', "-");
            let place = words.replace(|it: char| !it.is_alphanumeric() && it != '-', "");
            addresses.push(format!("learn-{}.html#{place}", chapter.name));
        }
    }
    for paragraph in Paragraph::ALL {
        let address = paragraph.address();
        assert!(addresses.iter().any(|it| it == address), "{address}");
    }
}
