//! What Practice asks in a chapter, how it explains an answer, and what it remembers.

use questions::{
    LessonChapter, PracticeProgress, Question, QuestionAddress, QuestionKind, QuestionVersion,
    ROUND_QUESTIONS, SEED_MAX,
};

use crate::{all, list, number, numbers, of_all_versions};

/// Browsers have kept texts like this one. They must stay readable.
const KEPT: &str = r#"{"version":1,"address":"practice?chapter=lag&seed=8&version=2","chosen":[1,2],"scores":{"kind=all":[1,1],"chapter=lag":[0,1]}}"#;

fn address(parts: &str) -> QuestionAddress {
    QuestionAddress::read(&format!("practice?{parts}"), 8).expect("an address")
}

#[test]
fn each_kind_is_asked_and_no_reason_leads_to_a_later_chapter() {
    let mut seen = Vec::new();
    for chapter in LessonChapter::all() {
        for (seed, kind) in chapter.kinds().iter().enumerate() {
            if !seen.contains(kind) {
                seen.push(*kind);
                let question =
                    address(&format!("chapter={}&seed={seed}&version=2", chapter.name()))
                        .question();
                assert_eq!(question.kind, *kind);
                for choice in question.choices {
                    let (page, _) = choice.evidence.lesson.address().split_once('#').unwrap();
                    let teacher = LessonChapter::all()
                        .find(|it| it.lesson_url() == page)
                        .unwrap();
                    assert!(teacher.number() <= chapter.number(), "{kind:?}: {page}");
                }
            }
        }
    }
    assert_eq!(seen.len(), QuestionKind::ALL.len());
}

#[test]
fn a_right_answer_explains_each_of_its_parts() {
    for (question, facts) in all(QuestionVersion::Two, QuestionKind::Read) {
        let said = numbers(&question.choices[question.key].evidence.words);
        assert!(
            list(&facts["values"])
                .iter()
                .all(|it| said.contains(&number(it)))
        );
    }
    for (question, _) in all(QuestionVersion::Two, QuestionKind::Consistency) {
        let right = &question.choices[question.key];
        if let Some((kept, broken)) = right.words.to_lowercase().split_once(", ") {
            let says = |half| right.evidence.words.contains(&format!("It is {half}."));
            assert!(says(kept) && says(broken) && right.evidence.asked.is_some());
        }
    }
}

#[test]
fn only_the_first_choice_counts_and_each_series_has_its_score() {
    let new = PracticeProgress::new(8);
    assert_eq!(new.address(), address("chapter=why-copies"));
    let (usual, lag) = (address("kind=all"), address("chapter=lag&version=2"));
    let progress = new
        .moved_to(usual)
        .with_choice(0, 0)
        .moved_to(lag)
        .with_choice(1, 2)
        .with_choice(2, 2);
    assert_eq!(progress.text(), KEPT);
    let read = PracticeProgress::read(KEPT).unwrap();
    assert_eq!(
        (read.score(usual.series), read.score(lag.series)),
        ((1, 1), (0, 1))
    );
    assert_eq!(read.clone().moved_to(lag).chosen(), Some((1, 2)));
    assert_eq!(read.moved_to(lag.next()).chosen(), None);
}

#[test]
fn every_choice_is_explained_together_with_the_key() {
    let check = |question: &Question| {
        let right = &question.choices[question.key].evidence.words;
        for (place, choice) in question.choices.iter().enumerate() {
            let words = question.explanation(place).words;
            for reason in [right, &choice.evidence.words] {
                assert_eq!(words.matches(reason.as_str()).count(), 1, "{words}");
            }
        }
    };
    for kind in QuestionKind::ALL {
        if QuestionKind::USUAL.contains(&kind) {
            of_all_versions(kind).for_each(|(question, _)| check(question));
        } else {
            check(&Question::new(QuestionVersion::NEWEST, kind, 0));
        }
    }
}

#[test]
fn a_template_stands_for_what_is_asked() {
    let asked = Vec::from_iter((0..8).map(|seed| {
        let address = address(&format!("kind=failover&seed={seed}"));
        (address.template(), address.question().ask)
    }));
    for (template, ask) in &asked {
        assert_eq!(*template == asked[0].0, *ask == asked[0].1);
    }
}

#[test]
fn a_round_repeats_a_template_only_after_all_others() {
    for chapter in LessonChapter::all() {
        let at = |seed: u64| address(&format!("chapter={}&seed={seed}", chapter.name()));
        let mut templates = Vec::new();
        for template in (0..200).map(|seed| at(seed).template()) {
            if !templates.contains(&template) {
                templates.push(template);
            }
        }
        for start in (0..200).chain([SEED_MAX]).map(at) {
            let mut progress = PracticeProgress::new(0).moved_to(start);
            let mut asked = Vec::new();
            for _ in 0..ROUND_QUESTIONS {
                let template = progress.address().template();
                let mut recent = asked.iter().rev().take(templates.len().max(2) - 1);
                assert!(recent.all(|old| *old != template), "{start}");
                asked.push(template);
                progress =
                    PracticeProgress::read(&progress.with_choice(0, 0).advanced(0).text()).unwrap();
            }
        }
    }
}

#[test]
fn a_round_ends_with_its_result_and_survives_reloads() {
    // The stored question was answered wrongly.
    let mut progress = PracticeProgress::read(KEPT).unwrap();
    for number in 1..=ROUND_QUESTIONS {
        assert_eq!(
            (progress.question_number(), progress.result()),
            (number, None)
        );
        // The second step stands for a double click.
        let next = progress.with_choice(2, 2).advanced(2).advanced(2);
        progress = PracticeProgress::read(&next.text())
            .unwrap()
            .moved_to(next.address());
    }
    assert_eq!(progress.result(), Some(3));
    let next = progress.address().next();
    let again = progress.moved_to(next);
    assert_eq!((again.question_number(), again.result()), (1, None));
    assert_eq!(again.score(next.series), (3, 4));
}

#[test]
fn one_tab_does_not_wipe_out_the_scores_of_another() {
    let lag = address("chapter=lag");
    let here = PracticeProgress::new(0)
        .moved_to(lag)
        .with_choice(0, 0)
        .moved_to(lag.next())
        .with_choice(0, 0);
    let joined = here.merged_with(&PracticeProgress::read(KEPT).unwrap());
    assert_eq!(joined.score(lag.series), (2, 2));
    assert_eq!(joined.score(address("kind=all").series), (1, 1));
}

#[test]
fn a_damaged_text_does_no_harm() {
    let with = |old, new| PracticeProgress::read(&KEPT.replace(old, new));
    let padded = format!("{{{}", " ".repeat(5_000));
    for (old, new) in [
        ("\"version\":1", "\"version\":2"),
        ("lag&", "log&"),
        ("}", ""),
        ("{", &padded),
        (KEPT, "[]"),
    ] {
        assert_eq!(with(old, new), None, "{new}");
    }
    assert_eq!(with("[1,2]", "[1,4]").unwrap().chosen(), None);
    for round in [
        "7",
        "[[1]]",
        "[[1,true],[2,true],[3,true],[4,true],[5,true]]",
    ] {
        let text = KEPT.replacen('{', &format!("{{\"round\":{round},"), 1);
        assert_eq!(PracticeProgress::read(&text), PracticeProgress::read(KEPT));
    }
    for score in ["[2,1]", "[-1,1]", "[0,1e99]", "null"] {
        assert_eq!(
            with("[0,1]", score)
                .unwrap()
                .score(address("chapter=lag").series),
            (0, 0)
        );
    }
}
