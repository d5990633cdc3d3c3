//! The smallest parsers. They note what they expected, so errors, colours and completion all come from one grammar.

use std::cell::RefCell;

use replication::promise::PromiseId;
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
    Promise,
    End,
}

#[derive(Clone, Debug)]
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

/// The one of these whose keyword is next. Of several, the longest counts.
pub(super) fn choice<T, W: AsRef<[&'static str]>>(
    input: &mut Input<'_>,
    all: impl IntoIterator<Item = (W, T)>,
) -> Found<T> {
    let mut longest: Option<(usize, W, T)> = None;
    for (word, it) in all {
        match length_of(input.input, word.as_ref()) {
            Some(length) if longest.as_ref().is_none_or(|(most, ..)| length > *most) => {
                longest = Some((length, word, it));
            }
            Some(_) => {}
            None => drop(miss::<()>(input, Expected::Keyword(word.as_ref()[0]))),
        }
    }
    let (_, word, it) = longest.ok_or(EmptyError)?;
    phrase(input, word.as_ref()).map(|()| it)
}

/// Takes a keyword that an error need not offer.
pub(super) fn skip(input: &mut Input<'_>, word: Keyword) -> bool {
    begins(input.input, word) && phrase(input, word).is_ok()
}

pub(super) fn begins(tokens: &[Token<'_>], word: Keyword) -> bool {
    length_of(tokens, word).is_some()
}

/// What a parser would find here. It leaves no notes.
pub(super) fn tried<T>(
    tokens: &[Token<'_>],
    parser: impl FnOnce(&mut Input<'_>) -> Found<T>,
) -> Option<T> {
    let state = &RefCell::default();
    parser(&mut Input {
        input: tokens,
        state,
    })
    .ok()
}

/// How many tokens a keyword takes here. Letter case, a colon after it, and hyphens for spaces make no difference.
pub(super) fn length_of(tokens: &[Token<'_>], spellings: &[&str]) -> Option<usize> {
    let plain = |letter: u8| match letter {
        b'-' | b'_' => b' ',
        _ => letter.to_ascii_lowercase(),
    };
    let lengths = spellings.iter().filter_map(|spelling| {
        let mut rest = spelling.as_bytes();
        for (index, token) in tokens.iter().enumerate() {
            let word = token.text.trim_end_matches([':', '!']).as_bytes();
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
    });
    lengths.max()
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
        let negations = [0, stop].map(|at| {
            tokens
                .get(at)
                .filter(|_| begins(&tokens[at..], words::NEGATIONS))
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
        if let Some((at, (count, meant))) = self.typo(tokens, stop) {
            let typed: Vec<&str> = tokens[at..at + count].iter().map(|it| it.text).collect();
            return tokens[at]
                .span
                .to(tokens[at + count - 1].span)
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
        let allowed: Vec<String> = self.expected.iter().map(|it| it.in_words()).collect();
        let allowed = allowed.join(", ");
        let word = quoted(token.text);
        let said = match self.left {
            0 => format!("something is missing after {word}: {allowed}"),
            _ => format!("{word} can't stand here. Allowed: {allowed}"),
        };
        // In "start x = Elm Street", the second word could still be a key.
        let value = stop.checked_sub(if self.expected == [Expected::Mark('=')] {
            2
        } else {
            1
        });
        let sign = value.and_then(|at| tokens.get(at.checked_sub(1)?));
        token.span.error(
            match sign.is_some_and(|it| it.kind == Kind::Mark('=')) && token.kind == Kind::Word {
                true => said + ". A value of several words needs quotation marks",
                false => said,
            },
        )
    }

    fn is_keyword(&self, token: &Token<'_>) -> bool {
        self.keywords.contains(&token.span)
    }

    /// Where words are nearly a keyword. Before the place at which the line stops, they were taken for a part of a name.
    fn typo(&self, tokens: &[Token<'_>], stop: usize) -> Option<(usize, (usize, &'static str))> {
        let texts: Vec<&str> = tokens.iter().map(|token| token.text).collect();
        let near = |at: usize, keywords: &mut dyn Iterator<Item = &'static str>| {
            let is_free = tokens.get(at).is_some_and(|it| {
                it.kind == Kind::Word && !self.is_keyword(it) && !begins(&[*it], words::AND)
            });
            let meant = words::meant(&texts[at..], keywords).filter(|_| is_free)?;
            length_of(&tokens[at..], &[meant.1])
                .is_none()
                .then_some((at, meant))
        };
        let mut expected = self.expected.iter().flat_map(|it| match it {
            Expected::Keyword(word) => vec![*word],
            Expected::Promise => PromiseId::all().flat_map(words::names_of).collect(),
            _ => Vec::new(),
        });
        let here = near(stop, &mut expected);
        if !self.keywords.is_empty() {
            return here;
        }
        let verb = || (1..stop).find_map(|at| near(at, &mut words::of_events()));
        // "Head" and "Follower1" are names.
        let is_name = tokens[0].text.starts_with(char::is_uppercase)
            && (tokens[0].text.len() < 5
                || tokens[0].text.ends_with(|it: char| it.is_ascii_digit()));
        let opening =
            || near(0, &mut words::of_openings()).filter(|_| !is_name || tokens.len() == 1);
        here.or_else(verb).or_else(opening)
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
            Expected::Promise => {
                let titles: Vec<&str> = PromiseId::all().map(PromiseId::title).collect();
                format!("a promise ({})", titles.join(", ").to_lowercase())
            }
            Expected::End => "the end of the line".to_owned(),
        }
    }
}
