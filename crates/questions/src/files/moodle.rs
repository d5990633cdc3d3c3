//! Exports questions as Moodle XML. Each kind is a category, from which a quiz draws a random question for each student.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::{INSTRUCTIONS, definitions, escaped};
use crate::drawing::{HEIGHT, WIDTH};
use crate::{ClassPlan, Illustration, Question, QuestionVersion, Variant};

/// The questions of all variants (the sets of questions of single students), for a question bank.
/// The names of the students are left out.
pub fn moodle(plan: &ClassPlan, variants: &[Variant]) -> String {
    let mut xml = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<quiz>\n");
    // In Moodle, "/" separates the parts of a category's path, and "//" is a literal slash.
    // If the title begins or ends with a slash,
    // a space must keep that apart from the separator beside it.
    let title = escaped(plan.title.trim()).replace('/', "//");
    let pad = |has_slash| if has_slash { " " } else { "" };
    let (before, after) = (pad(title.starts_with('/')), pad(title.ends_with('/')));
    for kind in &plan.kinds {
        let path = format!("$course$/top/{before}{title}{after}/{}", kind.title());
        xml += &format!(
            "<question type=\"category\"><category><text>{path}</text></category></question>\n"
        );
        let questions = variants.iter().flat_map(|variant| &variant.questions);
        for question in questions.filter(|question| question.kind == *kind) {
            xml += &multichoice(question, plan.seed.version);
        }
    }
    xml + "</quiz>\n"
}

/// One `<question>` element. A quiz may show any question alone, so each has the instructions and its terms.
fn multichoice(question: &Question, version: QuestionVersion) -> String {
    let answers = question.choices.iter().enumerate().map(|(index, choice)| {
        // `key` is the index of the correct choice, which earns 100 percent.
        let fraction = if index == question.key { 100 } else { 0 };
        // Texts are escaped twice on their way into the file: once as HTML, and once for the XML around that HTML.
        let feedback = format!("<p>{}</p>", escaped(&choice.evidence.words));
        format!(
            "<answer fraction=\"{fraction}\" format=\"html\"><text>{}</text>\n<feedback format=\"html\">{}</feedback></answer>\n",
            escaped(&escaped(&choice.words)),
            text_with_picture(&feedback, &choice.evidence.picture, "evidence.svg", "")
        )
    });
    let prompt = format!(
        "<p><strong>{}</strong></p><p>{}</p>",
        escaped(question.ask),
        escaped(&question.given)
    );
    let rules = format!("<p>{INSTRUCTIONS}</p>{}", definitions(question.terms));
    format!(
        "<question type=\"multichoice\">\n<name><text>{}, seed {}, version {}</text></name>\n\
         <questiontext format=\"html\">{}</questiontext>\n\
         <defaultgrade>1</defaultgrade><penalty>0.3333333</penalty><hidden>0</hidden>\n\
         <single>true</single><shuffleanswers>false</shuffleanswers><answernumbering>ABCD</answernumbering>\n{}</question>\n",
        question.kind.title(),
        question.seed,
        version.number(),
        text_with_picture(&prompt, &question.picture, "question.svg", &rules),
        String::from_iter(answers)
    )
}

/// A `<text>` with a picture between two pieces of HTML, and the embedded `<file>`. File names are local to each text.
fn text_with_picture(above: &str, picture: &Illustration, name: &str, below: &str) -> String {
    let image = format!(
        "<p><img src=\"@@PLUGINFILE@@/{name}\" alt=\"{}\" width=\"{WIDTH}\" height=\"{HEIGHT}\" class=\"img-fluid\"/></p>",
        escaped(picture.description())
    );
    format!(
        "<text>{}</text><file name=\"{name}\" path=\"/\" encoding=\"base64\">{}</file>",
        escaped(&format!("{above}{image}{below}")),
        STANDARD.encode(picture.svg())
    )
}
