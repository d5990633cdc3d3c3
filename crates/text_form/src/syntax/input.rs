//! The smallest parsers. They note what they expected, so errors, colours and completion all come from one grammar.

use std::cell::RefCell;

use text::suggestion::nearest;
use winnow::error::EmptyError;
use winnow::{Parser, Stateful};

use super::Spanned;
use super::lexer::{Kind, Token};
use super::words::{self, Keyword};
use crate::error::{Span, TextError, quoted};

pub(super) type Input<'a> = Stateful<&'a [Token<'a>], &'a RefCell<Notes>>;
pub(super) type Found<T> = Result<T, EmptyError>;

/// What may stand at a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Expected {
    Keyword(&'static str),
    Mark(char),
    Name,
    Key,
    Value,
    Number,
    End,
}

#[derive(Debug)]
pub(super) struct Notes {
    /// How many tokens were left at the furthest place at which a parser failed.
    pub left: usize,
    pub expected: Vec<Expected>,
    pub keywords: Vec<Span>,
}

impl Default for Notes {
    fn default() -> Self {
        Notes {
            left: usize::MAX,
            expected: Vec::new(),
            keywords: Vec::new(),
        }
    }
}

/// Fails, since this is not there.
pub(super) fn miss<T>(input: &Input<'_>, expected: Expected) -> Found<T> {
    let mut notes = input.state.borrow_mut();
    if input.len() < notes.left {
        notes.left = input.len();
        notes.expected.clear();
    }
    if input.len() == notes.left && !notes.expected.contains(&expected) {
        notes.expected.push(expected);
    }
    Err(EmptyError)
}

/// Takes the next token, if it means something.
pub(super) fn token<T>(
    input: &mut Input<'_>,
    expected: Expected,
    meaning: impl FnOnce(&Token<'_>) -> Option<T>,
) -> Found<T> {
    let Some(it) = input.first().and_then(meaning) else {
        return miss(input, expected);
    };
    input.input = &input.input[1..];
    Ok(it)
}

pub(super) fn mark<'a>(mark: char) -> impl Parser<Input<'a>, (), EmptyError> {
    move |input: &mut Input<'a>| {
        token(input, Expected::Mark(mark), |token| {
            (token.kind == Kind::Mark(mark)).then_some(())
        })
    }
}

pub(super) fn keyword<'a>(word: Keyword) -> impl Parser<Input<'a>, (), EmptyError> {
    move |input: &mut Input<'a>| phrase(input, word)
}

pub(super) fn phrase(input: &mut Input<'_>, spellings: &[&'static str]) -> Found<()> {
    let Some(length) = length_of(input.input, spellings) else {
        return miss(input, Expected::Keyword(spellings[0]));
    };
    let (taken, rest) = input.input.split_at(length);
    let spans = taken.iter().map(|token| token.span);
    input.state.borrow_mut().keywords.extend(spans);
    input.input = rest;
    Ok(())
}

/// The first of these whose keyword is next.
pub(super) fn choice<T, W: AsRef<[&'static str]>>(
    input: &mut Input<'_>,
    all: impl IntoIterator<Item = (W, T)>,
) -> Found<T> {
    let mut all = all.into_iter();
    let found = all.find(|(word, _)| phrase(input, word.as_ref()).is_ok());
    found.map(|(_, it)| it).ok_or(EmptyError)
}

/// How many tokens a keyword takes here. Letter case, a colon after it, and hyphens for spaces make no difference.
pub(super) fn length_of(tokens: &[Token<'_>], spellings: &[&str]) -> Option<usize> {
    let plain = |letter: u8| match letter {
        b'-' | b'_' => b' ',
        _ => letter.to_ascii_lowercase(),
    };
    spellings.iter().find_map(|spelling| {
        let mut rest = spelling.as_bytes();
        for (index, token) in tokens.iter().enumerate() {
            let word = token.text.trim_end_matches(':').as_bytes();
            let (same, after) = rest.split_at_checked(word.len())?;
            if token.kind != Kind::Word
                || !word.iter().zip(same).all(|(a, b)| plain(*a) == plain(*b))
            {
                return None;
            }
            match after.split_first() {
                None => return Some(index + 1),
                Some((gap, after)) if plain(*gap) == b' ' => rest = after,
                Some(_) => return None,
            }
        }
        None
    })
}

/// What a parser finds, with its place. The parser takes at least one token.
pub(super) fn at<'a, T>(
    mut parser: impl Parser<Input<'a>, T, EmptyError>,
) -> impl Parser<Input<'a>, Spanned<T>, EmptyError> {
    move |input: &mut Input<'a>| {
        let before = input.input;
        let it = parser.parse_next(input)?;
        let taken = &before[..before.len() - input.len()];
        let (first, last) = taken.first().zip(taken.last()).ok_or(EmptyError)?;
        let span = first.span.to(last.span);
        Ok(Spanned { it, span })
    }
}

impl Notes {
    /// Why the line with these tokens can't be read. It has at least one.
    pub fn error(&self, tokens: &[Token<'_>]) -> TextError {
        let stop = tokens.len().saturating_sub(self.left);
        let token = tokens[stop.min(tokens.len() - 1)];
        if token.kind == Kind::Unclosed {
            return token.span.error("this quotation mark is not closed");
        }
        if let Some((token, meant)) = self.typo(tokens, stop) {
            let word = quoted(token.text);
            return token.span.error(format!(
                "{word} is not a word of the text form. Did you mean “{meant}”?"
            ));
        }
        if self.keywords.is_empty() {
            return tokens[0].span.to(tokens[tokens.len() - 1].span).error(
                "this line says no event and no setting. Write, for example, “Alice writes x = 1”, “Bob reads x”, \
                 “Oslo crashes”, “cut Oslo from Lima”, “Oslo has a slow clock” or “say …”. A comment begins with #",
            );
        }
        let allowed: Vec<String> = self.expected.iter().map(|it| it.in_words()).collect();
        let allowed = allowed.join(", ");
        let word = quoted(token.text);
        let follows_text = stop > 0
            && self.expected.contains(&Expected::End)
            && !self.is_keyword(&tokens[stop - 1]);
        token.span.error(match (self.left, follows_text) {
            (0, _) => format!("something is missing after {word}: {allowed}"),
            (_, false) => format!("{word} can't stand here. Allowed: {allowed}"),
            (_, true) => format!(
                "{word} can't stand here. Allowed: {allowed}. A value or a key of several words needs quotation marks"
            ),
        })
    }

    fn is_keyword(&self, token: &Token<'_>) -> bool {
        self.keywords.contains(&token.span)
    }

    /// A word that is nearly a keyword. In a line without any keyword, it may have been taken for a part of a name.
    fn typo<'a>(&self, tokens: &[Token<'a>], stop: usize) -> Option<(Token<'a>, &'static str)> {
        let expected = self.expected.iter().filter_map(|it| match it {
            Expected::Keyword(word) => Some(*word),
            _ => None,
        });
        let near = |token: &Token<'a>, words: &[&'static str]| {
            let meant = nearest(token.text, words)
                .filter(|meant| meant.len().abs_diff(token.text.len()) <= 2)?;
            (token.kind == Kind::Word && token.text.len() > 3).then_some((*token, meant))
        };
        if !self.keywords.is_empty() {
            return near(tokens.get(stop)?, &expected.collect::<Vec<_>>());
        }
        let verbs: Vec<&str> = words::VERBS.iter().map(|word| word[0]).collect();
        let systems = words::SYSTEMS.iter().map(|(word, _)| word[0]);
        let switches = words::SWITCHES.iter().map(|switch| switch.word[0]);
        let openings: Vec<&str> = systems
            .chain(switches)
            .chain(["title", "start", "expect"])
            .collect();
        let verb = tokens.iter().skip(1).find_map(|token| near(token, &verbs));
        verb.or_else(|| near(&tokens[0], &openings))
    }
}

impl Expected {
    fn in_words(self) -> String {
        match self {
            Expected::Keyword(word) => word.to_owned(),
            Expected::Mark(',') => "a comma".to_owned(),
            Expected::Mark(mark) => mark.to_string(),
            Expected::Name => "a name".to_owned(),
            Expected::Key => "a key".to_owned(),
            Expected::Value => "a value".to_owned(),
            Expected::Number => "a whole number".to_owned(),
            Expected::End => "the end of the line".to_owned(),
        }
    }
}
