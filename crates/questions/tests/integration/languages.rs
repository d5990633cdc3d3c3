//! A seed gives the same question in every language.

use questions::{Question, QuestionKind, QuestionVersion};
use text::language::{Translations, in_english, set_translations};

/// A language in which all texts are alike, so that nothing can be told apart or sorted by its words.
struct OneWord;

impl Translations for OneWord {
    fn find(&self, _: &str, _: &str, _: Option<u64>) -> Option<&str> {
        Some("字")
    }
}

#[test]
#[ignore = "slow"]
fn a_language_changes_no_facts_keys_or_proofs() {
    let fixed = |question: Question| {
        let each = question.choices.into_iter().map(|it| it.evidence);
        let proofs = Vec::from_iter(each.map(|it| (it.proof, it.lesson)));
        (question.facts, question.key, proofs)
    };
    set_translations(&OneWord);
    for version in test_support::sweep(QuestionVersion::ALL) {
        for kind in QuestionKind::ALL {
            for seed in test_support::sweep(0..2) {
                let make = || Question::new(version, kind, seed);
                let translated = make();
                assert_eq!(translated.ask, "字");
                assert_eq!(
                    fixed(translated),
                    fixed(in_english(make)),
                    "{kind:?} {seed}"
                );
            }
        }
    }
}
