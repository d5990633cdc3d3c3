//! Turns the furthest failure of the parser into a syntax error, with a guess at what the author meant.

use replication::promise::Promise;

use super::combinators::{Expected, ParseState, keyword_length, starts_with_keyword};
use super::keywords::{self, NearMatch};
use super::lexer::{Kind, Token};
use crate::diagnostic::{Diagnostic, quoted};

impl ParseState {
    /// The syntax error of a line that has failed to parse. `tokens` must not be empty.
    pub fn error(&self, tokens: &[Token<'_>]) -> Diagnostic {
        let stop = tokens.len().saturating_sub(self.tokens_left);
        let token = tokens[stop.min(tokens.len() - 1)];
        if token.kind == Kind::Unclosed {
            return token.span.error("this quotation mark is not closed");
        }
        if self
            .expected
            .contains(&Expected::Keyword(keywords::GETS[0]))
            && let Some((length, meant)) = keywords::OUTCOMES
                .iter()
                .find_map(|(words, meant)| Some((keyword_length(&tokens[stop..], words)?, meant)))
        {
            let words = token.span.to(tokens[stop + length - 1].span);
            return words.error(format!("for the end of an operation, write {meant}"));
        }
        let negations = [0, stop].map(|index| {
            tokens
                .get(index)
                .filter(|_| starts_with_keyword(&tokens[index..], keywords::NEGATIONS))
        });
        if let [Some(token), _] | [_, Some(token)] = negations
            && !self.expected.contains(&Expected::Promise)
        {
            return token.span.error(format!(
                "{} can't stand here. A line says what happens, and a setting that is not named is off. For what fails, \
                 write “gets refused”, “gets no answer”, “never reaches” or “cut”",
                quoted(token.text)
            ));
        }
        if let Some((
            index,
            NearMatch {
                word_count: count,
                keyword: meant,
            },
        )) = self.find_typo(tokens, stop)
        {
            let typed: Vec<&str> = tokens[index..index + count]
                .iter()
                .map(|token| token.text)
                .collect();
            return tokens[index]
                .span
                .to(tokens[index + count - 1].span)
                .error(format!(
                    "{} is not a word of the text form. Did you mean “{meant}”?",
                    quoted(&typed.join(" "))
                ));
        }
        if self.keywords.is_empty() {
            return tokens[0].span.to(tokens[tokens.len() - 1].span).error(
                "this line says no event and no setting. A client writes, adds, removes, deletes or reads. A replica crashes, \
                 restarts, pauses, takes over or has a value. Replicas send their messages by themselves: write “x = 1 reaches \
                 Pune” or “wait”. Other lines begin with cut, heal, start, say, expect or #",
            );
        }
        let allowed: Vec<String> = self
            .expected
            .iter()
            .map(|expected| expected.describe())
            .collect();
        let allowed = allowed.join(", ");
        let word = quoted(token.text);
        let message = match self.tokens_left {
            0 => format!("something is missing after {word}: {allowed}"),
            _ => format!("{word} can't stand here. Allowed: {allowed}"),
        };
        // In "start x = Elm Street", the second word could still be a key.
        let value_index = stop.checked_sub(if self.expected == [Expected::Punctuation('=')] {
            2
        } else {
            1
        });
        let before_value = value_index.and_then(|index| tokens.get(index.checked_sub(1)?));
        token.span.error(
            if before_value.is_some_and(|token| token.kind == Kind::Punctuation('='))
                && token.kind == Kind::Word
                && !starts_with_keyword(&[token], &["with"])
            {
                message + ". A value of several words needs quotation marks"
            } else {
                message
            },
        )
    }

    fn is_keyword(&self, token: &Token<'_>) -> bool {
        self.keywords.contains(&token.span)
    }

    /// Finds a misspelled keyword, and the index of its first token. It may stand before `stop`, where parsing
    /// failed, because the parser takes an unknown word for a part of a name.
    fn find_typo(&self, tokens: &[Token<'_>], stop: usize) -> Option<(usize, NearMatch)> {
        let texts: Vec<&str> = tokens.iter().map(|token| token.text).collect();
        let near_match_at = |index: usize, keywords: &mut dyn Iterator<Item = &'static str>| {
            let is_plain_word = tokens.get(index).is_some_and(|token| {
                token.kind == Kind::Word
                    && !self.is_keyword(token)
                    && !starts_with_keyword(&[*token], keywords::AND)
            });
            let meant =
                keywords::nearest_keyword(&texts[index..], keywords).filter(|_| is_plain_word)?;
            keyword_length(&tokens[index..], &[meant.keyword])
                .is_none()
                .then_some((index, meant))
        };
        let mut expected = self
            .expected
            .iter()
            .flat_map(|expectation| match expectation {
                Expected::Keyword(word) => vec![*word],
                Expected::Promise => Promise::all()
                    .flat_map(keywords::promise_spellings)
                    .collect(),
                _ => Vec::new(),
            });
        let at_failure = near_match_at(stop, &mut expected);
        if !self.keywords.is_empty() {
            return at_failure;
        }
        let verb =
            || (1..stop).find_map(|index| near_match_at(index, &mut keywords::event_spellings()));
        // "Head" and "Follower1" are names.
        let is_name = tokens[0].text.starts_with(char::is_uppercase)
            && (tokens[0].text.len() < 5
                || tokens[0]
                    .text
                    .ends_with(|character: char| character.is_ascii_digit()));
        let opening = || {
            near_match_at(0, &mut keywords::opening_spellings())
                .filter(|_| !is_name || tokens.len() == 1)
        };
        at_failure.or_else(verb).or_else(opening)
    }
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
