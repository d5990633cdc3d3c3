//! The sheet, Moodle XML and JSON.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use questions::files::{AnswerKey, json, moodle, sheet};
use questions::{ClassPlan, DefinedTerm, QuestionKind, Variant};
use roxmltree::{Document, Node};
use serde_json::Value as Json;

const INSTRUCTIONS: &str = "Choose one answer for each question. Exactly one is right. Use the definitions that are given here.";
const AWKWARD: &str = "<script>\"O'Neil\" & ]]> Zoë\u{1b}";

fn class() -> (ClassPlan, Vec<Variant>) {
    let plan = ClassPlan {
        list_rules: questions::ListRules::Newest,
        title: "Week 3 <a/b> &/".to_owned(),
        kinds: QuestionKind::USUAL.to_vec(),
        per_kind: 2,
        seed: "v2-7".parse().expect("a seed"),
    };
    let variants = plan.variants(&["Ann", AWKWARD, "Ann"].map(String::from));
    (plan, variants)
}

fn all<'a>(node: Node<'a, 'a>, name: &str) -> Vec<Node<'a, 'a>> {
    node.descendants()
        .filter(|it| it.has_tag_name(name))
        .collect()
}

fn words(node: Node) -> String {
    node.descendants()
        .filter(Node::is_text)
        .filter_map(|it| it.text())
        .collect()
}

fn defined(term: &DefinedTerm) -> String {
    format!("{}: {}", term.name, term.means)
}

/// The HTML of a field of Moodle has one picture, whose file is in the same field. Returns its words and that file.
fn illustrated(field: Node) -> (String, String) {
    assert_eq!(field.attribute("format"), Some("html"));
    let html = format!("<div>{}</div>", words(all(field, "text")[0]));
    let html = Document::parse(&html).expect("well-formed HTML");
    let (image, file) = (all(html.root(), "img")[0], all(field, "file")[0]);
    let [path, name, encoding] =
        ["path", "name", "encoding"].map(|it| file.attribute(it).expect(it));
    assert_eq!(
        image.attribute("src"),
        Some(&*format!("@@PLUGINFILE@@{path}{name}"))
    );
    assert!(image.attribute("alt").is_some_and(|it| it.len() > 20));
    assert_eq!(encoding, "base64");
    let svg = String::from_utf8(STANDARD.decode(words(file)).expect("base64")).expect("text");
    let picture = Document::parse(&svg).expect("well-formed SVG");
    assert!(
        picture
            .root_element()
            .has_tag_name(("http://www.w3.org/2000/svg", "svg"))
            && !svg.contains("var(")
    );
    (words(html.root()), svg)
}

#[test]
fn moodle_gets_a_category_for_each_kind_with_pictures_fractions_and_feedback() {
    let (plan, variants) = class();
    let xml = moodle(&plan, &variants);
    assert!(!xml.contains("Ann"));
    let document = Document::parse(&xml).unwrap();
    assert!(document.root_element().has_tag_name("quiz"));
    let entries = all(document.root(), "question");
    assert_eq!(entries.len(), 4 * 7);
    for (entries, kind) in entries.chunks(7).zip(QuestionKind::USUAL) {
        assert_eq!(entries[0].attribute("type"), Some("category"));
        assert_eq!(
            words(entries[0]),
            format!("$course$/top/Week 3 <a//b> &// /{}", kind.title())
        );
        let questions = variants
            .iter()
            .flat_map(|it| &it.questions)
            .filter(|it| it.kind == kind);
        for (entry, question) in entries[1..].iter().zip(questions) {
            assert_eq!(entry.attribute("type"), Some("multichoice"));
            assert!(
                words(all(*entry, "name")[0]).ends_with(&format!("{}, version 2", question.seed))
            );
            assert_eq!(words(all(*entry, "single")[0]), "true");
            let terms = String::from_iter(question.terms.iter().map(defined));
            let asked = format!("{}{}{INSTRUCTIONS}{terms}", question.ask, question.given);
            assert_eq!(
                illustrated(all(*entry, "questiontext")[0]),
                (asked, question.picture.svg())
            );
            let answers = all(*entry, "answer");
            assert_eq!(answers.len(), question.choices.len());
            for (place, (answer, choice)) in answers.into_iter().zip(&question.choices).enumerate()
            {
                assert_eq!(
                    answer.attribute("fraction"),
                    Some(if place == question.key { "100" } else { "0" })
                );
                assert_eq!(words(all(answer, "text")[0]), choice.words);
                let evidence = (choice.evidence.words.clone(), choice.evidence.picture.svg());
                assert_eq!(illustrated(all(answer, "feedback")[0]), evidence);
            }
        }
    }
}

#[test]
fn each_student_has_a_sheet_that_tells_no_answer_and_the_key_comes_last() {
    let (plan, variants) = class();
    let html = sheet(&plan, &variants, AnswerKey::AtTheEnd);
    let document = Document::parse(html.strip_prefix("<!DOCTYPE html>").unwrap()).unwrap();
    assert!(
        all(document.root(), "script").is_empty()
            && !html.contains(" src=")
            && !html.contains(" href=")
    );
    let headings = Vec::from_iter(all(document.root(), "h2").into_iter().map(words));
    assert_eq!(
        headings,
        [
            "Ann (1)",
            "<script>\"O'Neil\" & ]]> Zoë\\u{1b}",
            "Ann (2)",
            "Answer key"
        ]
    );
    let sections = all(document.root(), "section");
    let without = sheet(&plan, &variants, AnswerKey::LeftOut);
    assert!(!without.contains("Answer key"));
    for ((variant, section), key) in variants
        .iter()
        .zip(&sections)
        .zip(all(sections[3], "tbody"))
    {
        assert!(without.contains(&html[section.range().start + 15..section.range().end + 15]));
        let (asked, rows) = (all(*section, "article"), all(key, "tr"));
        assert_eq!((asked.len(), rows.len()), (8, 8));
        for ((question, asked), row) in variant.questions.iter().zip(asked).zip(rows) {
            let right = words(all(asked, "li")[question.key]);
            assert!(right.ends_with(&question.choices[question.key].words));
            assert_eq!(words(all(row, "td")[1]), right);
            assert!(words(row).ends_with(&format!("seed={}&version=2", question.seed)));
            assert!(!without.contains(&question.seed.to_string()));
        }
    }
}

#[test]
fn each_sheet_has_instructions_and_defines_once_the_terms_of_its_questions_and_no_others() {
    let (whole, variants) = class();
    let terms = Vec::from_iter(variants[0].questions.iter().flat_map(|it| it.terms));
    for kinds in [whole.kinds.clone(), vec![QuestionKind::Promise]] {
        let plan = ClassPlan {
            kinds,
            ..whole.clone()
        };
        let variants = plan.variants(&["Ann", "Bo"].map(String::from));
        let html = sheet(&plan, &variants, AnswerKey::LeftOut);
        let document = Document::parse(html.strip_prefix("<!DOCTYPE html>").unwrap()).unwrap();
        let sections = all(document.root(), "section");
        assert_eq!(sections.len(), variants.len());
        for (variant, words) in variants.iter().zip(sections.into_iter().map(words)) {
            assert!(words.contains(INSTRUCTIONS));
            for term in &terms {
                let is_used = variant.questions.iter().any(|it| it.terms.contains(term));
                assert_eq!(words.matches(&defined(term)).count(), usize::from(is_used));
            }
        }
    }
}

#[test]
fn json_has_the_names_exactly() {
    let (plan, variants) = class();
    let all: Json = serde_json::from_str(&json(&plan, &variants)).unwrap();
    assert_eq!(
        (
            &all["version"],
            &all["seed"],
            &all["variants"][1]["student"]
        ),
        (&2.into(), &7.into(), &AWKWARD.into())
    );
    let fields = |json: &Json| Vec::from_iter(json.as_object().unwrap().keys().cloned()).join(" ");
    let question = &all["variants"][0]["questions"][0];
    assert_eq!(
        fields(question),
        "kind seed ask given facts picture choices key terms"
    );
    assert_eq!(
        fields(&question["choices"][0]["evidence"]),
        "words picture proof"
    );
    assert_eq!(fields(&question["terms"][0]), "name means");
    assert_eq!(fields(&question["picture"]), "words svg");
}

#[test]
fn a_variant_depends_on_the_name_and_not_on_the_others() {
    let (plan, variants) = class();
    assert_ne!(variants[0].questions, variants[2].questions);
    assert_eq!(
        plan.variants(&["Bo", "Ann"].map(String::from))[1].questions,
        variants[0].questions
    );
    assert_ne!(
        ClassPlan {
            seed: "v2-8".parse().unwrap(),
            ..plan
        }
        .variants(&["Ann".to_owned()])[0]
            .questions,
        variants[0].questions
    );
}

#[test]
fn the_key_tells_students_of_one_name_apart_by_their_email_addresses() {
    let list = "First name,Last name,Email\nAna,Ruiz,a1@example.org\nBo,Li,bo@example.org\nAna,Ruiz,a2@example.org\n";
    let roster = questions::Roster::read(list.as_bytes()).unwrap();
    // The page reads the list again from its text box.
    let again = questions::Roster::read(roster.text().as_bytes()).unwrap();
    assert_eq!(
        (&again.students, &again.emails),
        (&roster.students, &roster.emails)
    );
    let (plan, _) = class();
    let variants = [0, 1, 2].map(|index| {
        plan.variant(&roster.students, index)
            .with_email(roster.emails.get(&index))
    });
    let html = sheet(&plan, &variants, AnswerKey::AtTheEnd);
    for name in [
        "Ana Ruiz (a1@example.org)",
        "Bo Li",
        "Ana Ruiz (a2@example.org)",
    ] {
        assert!(
            html.contains(&format!(">{name}</h2>")) && html.contains(&format!(">{name}</th>")),
            "{name}"
        );
    }
}
