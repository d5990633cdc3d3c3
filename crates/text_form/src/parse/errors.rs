//! Turns the furthest failure of the parser into a syntax error, with a guess at what the author meant.
//!
//! The parser backtracks. Its `ParseState` keeps the furthest position at which a rule failed (`tokens_left`), what would
//! have been accepted there (`expected`), and the tokens that have matched as keywords (`keywords`).

use replication::promise::Promise;

use super::combinators::{Expected, ParseState, keyword_length, starts_with_keyword};
use super::keywords::{self, GETS, NEGATIONS, NearMatch, canonical};
use super::lexer::{Kind, Token, is_digit};
use crate::diagnostic::{Diagnostic, Span, quoted};

impl ParseState {
    /// The syntax error of a line that has failed to parse. `tokens` must not be empty.
    pub fn error(&self, tokens: &[Token<'_>]) -> Diagnostic {
        let failed_index = tokens.len().saturating_sub(self.tokens_left);
        let token = tokens[failed_index.min(tokens.len() - 1)];
        if token.kind == Kind::Unclosed {
            return token.span.error("this quotation mark is not closed");
        }
        // An informal word such as "succeeds" stands where `gets` belongs.
        let rest = &tokens[failed_index..];
        if self.expected.contains(&Expected::Keyword(canonical(GETS)))
            && let Some((length, meant)) = keywords::OUTCOMES
                .iter()
                .find_map(|(spellings, meant)| Some((keyword_length(rest, spellings)?, meant)))
        {
            let span = span_of(&rest[..length]);
            return span.error(format!("for the end of an operation, write {meant}"));
        }
        // The line begins with a negation, or fails at one.
        let is_negated = |part: &&[Token<'_>]| starts_with_keyword(part, NEGATIONS);
        if let Some([token, ..]) = [tokens, rest].into_iter().find(is_negated)
            && !self.expected.contains(&Expected::Promise)
        {
            return token.span.error(format!(
                "{} can't stand here. A line says what happens, and a setting that is not named is off. For what fails, \
                 write “gets refused”, “gets no answer”, “never reaches” or “cut”",
                quoted(token.text)
            ));
        }
        if let Some((index, near_match)) = self.find_typo(tokens, failed_index) {
            let typo = &tokens[index..][..near_match.word_count];
            let meant = near_match.keyword;
            let words = Vec::from_iter(typo.iter().map(|token| token.text));
            return span_of(typo).error(format!(
                "{} is not a word of the text form. Did you mean “{meant}”?",
                quoted(&words.join(" "))
            ));
        }
        if self.keywords.is_empty() {
            return span_of(tokens).error(
                "this line says no event and no setting. A client writes, adds, removes, deletes or reads. A replica crashes, \
                 restarts, pauses, takes over or has a value. Replicas send their messages by themselves: write “x = 1 reaches \
                 Pune” or “wait”. Other lines begin with cut, heal, start, say, expect or #",
            );
        }
        let allowed = self.expected.iter().map(|expected| expected.describe());
        let allowed = Vec::from_iter(allowed).join(", ");
        let word = quoted(token.text);
        let mut message = match self.tokens_left {
            0 => format!("something is missing after {word}: {allowed}"),
            _ => format!("{word} can't stand here. Allowed: {allowed}"),
        };
        // Find out whether the error is an unquoted value of two words. Parsing usually fails at the second word, two tokens
        // after the "=". In "start x = Elm Street", that word could be the next key, so parsing fails one token later.
        let expects_equals = self.expected == [Expected::Punctuation('=')];
        let tokens_since_equals = if expects_equals { 3 } else { 2 };
        let equals_index = failed_index.checked_sub(tokens_since_equals);
        if equals_index.is_some_and(|index| tokens[index].kind == Kind::Punctuation('='))
            && token.kind == Kind::Word
            && !starts_with_keyword(&[token], &["with"])
        {
            message += ". A value of several words needs quotation marks";
        }
        token.span.error(message)
    }

    /// Finds a misspelled keyword, and the index of its first token. It may stand before `failed_index`, because the
    /// parser takes an unknown word for a part of a name.
    fn find_typo(&self, tokens: &[Token<'_>], failed_index: usize) -> Option<(usize, NearMatch)> {
        let words: Vec<&str> = tokens.iter().map(|token| token.text).collect();
        let typo_at = |index: usize, candidates: &mut dyn Iterator<Item = &'static str>| {
            let token = tokens.get(index)?;
            let is_plain_word = token.kind == Kind::Word
                && !self.keywords.contains(&token.span)
                && !starts_with_keyword(&[*token], keywords::AND);
            let near_match = keywords::nearest_keyword(&words[index..], candidates)?;
            let is_exact = keyword_length(&tokens[index..], &[near_match.keyword]).is_some();
            (is_plain_word && !is_exact).then_some((index, near_match))
        };
        let mut expected = self.expected.iter().flat_map(|expected| match expected {
            Expected::Keyword(word) => vec![*word],
            Expected::Promise => Promise::all()
                .flat_map(keywords::promise_spellings)
                .collect(),
            _ => Vec::new(),
        });
        let at_failure = typo_at(failed_index, &mut expected);
        if !self.keywords.is_empty() {
            return at_failure;
        }
        // No keyword has matched, so the typo may also be in the verb, or in the keyword that opens the line.
        let in_verb =
            || (1..failed_index).find_map(|index| typo_at(index, &mut keywords::event_spellings()));
        // A capitalized first word that is short ("Head") or numbered ("Follower1") is a name, even if it resembles a keyword.
        let begins_with_name = words.len() > 1
            && words[0].starts_with(char::is_uppercase)
            && (words[0].len() < 5 || words[0].ends_with(is_digit));
        match at_failure.or_else(in_verb) {
            None if !begins_with_name => typo_at(0, &mut keywords::opening_spellings()),
            typo => typo,
        }
    }
}

/// The span from the first token to the last.
fn span_of(tokens: &[Token<'_>]) -> Span {
    tokens[0].span.to(tokens[tokens.len() - 1].span)
}

impl Expected {
    fn describe(self) -> String {
        match self {
            Expected::Keyword(word) => word.to_owned(),
            Expected::Punctuation(',') => "a comma".to_owned(),
            Expected::Punctuation(mark) => mark.to_string(),
            Expected::Name => "a name".to_owned(),
            Expected::Key => "a key".to_owned(),
            Expected::Value => "a value".to_owned(),
            Expected::Number => "a whole number".to_owned(),
            Expected::Promise => {
                let titles: Vec<&str> = Promise::all().map(Promise::title).collect();
                format!("a promise ({})", titles.join(", ").to_lowercase())
            }
            Expected::End => "the end of the line".to_owned(),
        }
    }
}
