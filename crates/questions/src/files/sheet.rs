//! Exports questions as one printable HTML file. Each student starts a new page, and so does the answer key.
//!
//! A *variant* is the set of questions of one student. A question's *address* is the URL fragment that opens it on the site.

use super::{INSTRUCTIONS, definitions, escaped};
use crate::{
    ClassPlan, ListRules, Question, QuestionAddress, QuestionSeries, QuestionVersion, Variant,
    numbered_names,
};

const STYLE: &str = include_str!("sheet.css");

/// Whether a file has the answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerKey {
    /// The answers are on the last pages.
    AtTheEnd,
    /// The file does not reveal the answers, so students may get it.
    LeftOut,
}

/// The sheets of all students. Seeds are printed only in the answer key, because a student could look up the answer with one.
pub fn sheet(plan: &ClassPlan, variants: &[Variant], key: AnswerKey) -> String {
    let title = escaped(&plan.title);
    let mut html = format!(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n\
         <title>{title}</title>\n<style>\n{STYLE}</style>\n</head>\n<body>\n"
    );
    for variant in variants {
        let questions = String::from_iter((1..).zip(&variant.questions).map(question_html));
        let header = header(&title, &escaped(&variant.heading()));
        let terms = definitions(variant.questions.iter().flat_map(|question| question.terms));
        html += &format!(
            "<section class=\"student\">\n{header}<p>{INSTRUCTIONS}</p>\n<div class=\"terms\">{terms}</div>\n\
             <div class=\"questions\">\n{questions}</div>\n</section>\n"
        );
    }
    if key == AnswerKey::AtTheEnd {
        let version = plan.seed.version;
        html += &format!(
            "<section class=\"key\">\n{}<p>Seed {}, version {}. An address shows the reasons on a site of Replicascope.</p>\n\
             <p>To get the same questions again, enter this seed under Practice, or run <code>{}</code></p>\n\
             <table>\n<thead><tr><th>Student</th><th>Question</th><th>Answer</th><th>Address</th></tr></thead>\n{}</table>\n</section>\n",
            header(&title, "Answer key"),
            plan.seed,
            version.number(),
            command(plan, variants),
            String::from_iter(variants.iter().map(|variant| answer_rows(variant, version)))
        );
    }
    html + "</body>\n</html>\n"
}

/// The command line that makes these variants.
fn command(plan: &ClassPlan, variants: &[Variant]) -> String {
    let names = variants.iter().map(|variant| &variant.student);
    let students = if names.eq(&numbered_names(variants.len())) {
        format!("--count {}", variants.len())
    } else {
        "--names class.csv".to_owned()
    };
    // If the list of names was parsed by the rules of an earlier release, the command must name that release.
    let release = ListRules::RELEASED
        .iter()
        .find(|(_, rules)| *rules == plan.list_rules);
    let rules = release.map_or(String::new(), |(version, _)| {
        format!(" --names-as {version}")
    });
    let kinds = Vec::from_iter(plan.kinds.iter().map(|kind| kind.name())).join(",");
    format!(
        "replicascope questions {students}{rules} --kind {kinds} --each {} --seed {} -o quiz.html",
        plan.per_kind, plan.seed
    )
}

fn header(title: &str, subtitle: &str) -> String {
    format!("<header><h1 dir=\"auto\">{title}</h1><h2 dir=\"auto\">{subtitle}</h2></header>\n")
}

fn choice_with_letter(question: &Question, index: usize) -> String {
    let letter = char::from(b'A' + index as u8);
    format!(
        "<b>{letter}</b> {}",
        escaped(&question.choices[index].words)
    )
}

fn question_html((number, question): (usize, &Question)) -> String {
    let choices = (0..question.choices.len())
        .map(|index| format!("<li>{}</li>", choice_with_letter(question, index)));
    format!(
        "<article><h3>{number}. {}</h3><p>{}</p>{}<ol>{}</ol></article>\n",
        escaped(question.ask),
        escaped(&question.given),
        question.picture.svg(),
        String::from_iter(choices)
    )
}

fn answer_rows(variant: &Variant, version: QuestionVersion) -> String {
    let (count, student) = (variant.questions.len(), escaped(&variant.heading()));
    let name = format!("<th rowspan=\"{count}\" dir=\"auto\">{student}</th>");
    let rows = (1..).zip(&variant.questions).map(|(number, question)| {
        let address = QuestionAddress {
            series: QuestionSeries::Kind(question.kind),
            seed: question.seed,
            version,
            is_review: false,
        };
        format!(
            "<tr>{}<td>{number}</td><td>{}</td><td>#{}</td></tr>",
            if number == 1 { &name } else { "" },
            choice_with_letter(question, question.key),
            escaped(&address.to_string())
        )
    });
    format!("<tbody>{}</tbody>\n", String::from_iter(rows))
}
