//! The macros that mark a text for translation. `text::language` shows how to use them.
//!
//! They are procedural, because only such a macro can capture the variables that a template names.

use proc_macro::{Delimiter, Group, Ident, Literal, Span, TokenStream, TokenTree};

/// The character that stands for the first argument in a template, and how many may follow: see `text::language::template`.
const FIRST_HOLE: usize = 0x10;
const HOLES_MAX: usize = 16;

/// A text in the language in use: a `&'static str`, or a `String` if it has placeholders.
#[proc_macro]
pub fn tr(input: TokenStream) -> TokenStream {
    or_error(Call::read(input).and_then(|mut call| {
        let text = call.literal()?;
        let template = call.template(&text)?;
        let arguments = call.arguments()?;
        Ok(match (call.context, call.used.is_empty()) {
            (None, true) => called("tr", [template]),
            (Some(context), true) => called("tr_in", [context, template]),
            (None, false) => called("filled", [template, arguments]),
            (Some(context), false) => called("filled_in", [context, template, arguments]),
        })
    }))
}

/// A text with a count, in the form that the language has for this count.
#[proc_macro]
pub fn trn(input: TokenStream) -> TokenStream {
    or_error(Call::read(input).and_then(|mut call| {
        let mut count = code("::text::language::Count::count");
        count.extend([group(Delimiter::Parenthesis, call.next()?)]);
        let (one, many) = (call.literal()?, call.literal()?);
        let (one, many) = (call.template(&one)?, call.template(&many)?);
        let arguments = call.arguments()?;
        let context = call.context.unwrap_or_else(|| code("\"\""));
        Ok(called("counted", [context, count, one, many, arguments]))
    }))
}

/// The English text itself, for a constant. It is translated where it is used.
#[proc_macro]
pub fn msg(input: TokenStream) -> TokenStream {
    or_error(Call::read(input).and_then(|mut call| {
        let text = call.literal()?;
        call.arguments()?;
        Ok(TokenTree::Literal(text).into())
    }))
}

/// The input of a macro.
struct Call {
    context: Option<TokenStream>,
    /// What stands between the commas, and has not been read.
    rest: Vec<Vec<TokenTree>>,
    /// The arguments of the templates so far, each with its name or its position.
    used: Vec<(String, TokenStream)>,
}

impl Call {
    fn read(input: TokenStream) -> Result<Call, String> {
        let tokens = Vec::from_iter(input);
        let parts = tokens.split(|token| is_mark(token, ','));
        let mut call = Call {
            context: None,
            rest: Vec::from_iter(parts.filter(|part| !part.is_empty()).map(<[_]>::to_vec)),
            used: Vec::new(),
        };
        if let Some([word, colon, context]) = call.rest.first().map(Vec::as_slice)
            && word.to_string() == "context"
            && is_mark(colon, ':')
        {
            call.context = Some(context.clone().into());
            call.next()?;
        }
        Ok(call)
    }

    fn next(&mut self) -> Result<TokenStream, String> {
        if self.rest.is_empty() {
            Err("an argument is missing".to_owned())
        } else {
            Ok(self.rest.remove(0).into_iter().collect())
        }
    }

    fn literal(&mut self) -> Result<Literal, String> {
        match &Vec::from_iter(self.next()?)[..] {
            [TokenTree::Literal(text)] if text.to_string().starts_with('"') => Ok(text.clone()),
            _ => Err("the text must be a plain string literal".to_owned()),
        }
    }

    /// The literal with a hole for each placeholder. So the program has no names of variables in it.
    fn template(&mut self, text: &Literal) -> Result<TokenStream, String> {
        let source = text.to_string();
        let (mut template, mut rest, mut unnamed) = (String::new(), &source[..], 0);
        while let Some((before, after)) = rest.split_once('{') {
            let (name, after) = after.split_once('}').ok_or("a placeholder has no end")?;
            template += before;
            rest = after;
            if before.ends_with("\\u") {
                template += &format!("{{{name}}}");
                continue;
            }
            unnamed += usize::from(name.is_empty());
            let key = match name {
                "" => unnamed.to_string(),
                name => name.to_owned(),
            };
            let known = self.used.iter().position(|(each, _)| *each == key);
            let place = known.unwrap_or(self.used.len());
            if known.is_none() {
                let argument = self.take(name, text.span())?;
                self.used.push((key, argument));
            }
            if place >= HOLES_MAX {
                return Err(format!("a text has at most {HOLES_MAX} arguments"));
            }
            template += &format!("\\x{:02x}", FIRST_HOLE + place);
        }
        Ok(code(&(template + rest)))
    }

    /// The argument for a placeholder: the next one without a name, the one with this name, or the variable.
    fn take(&mut self, name: &str, span: Span) -> Result<TokenStream, String> {
        if name.is_empty() {
            return self.next();
        }
        let is_word = |letter: char| letter == '_' || letter.is_ascii_alphanumeric();
        if !name.chars().all(is_word) || name.starts_with(|first: char| first.is_ascii_digit()) {
            return Err(format!(
                "only {{}} and {{name}} are allowed, not {{{name}}}"
            ));
        }
        let is_named = |part: &Vec<TokenTree>| matches!(&part[..], [word, equals, ..] if word.to_string() == name && is_mark(equals, '='));
        Ok(match self.rest.iter().position(is_named) {
            Some(place) => self.rest.remove(place).into_iter().skip(2).collect(),
            None => TokenTree::Ident(Ident::new(name, span)).into(),
        })
    }

    /// `&[&(a), &(b)]`.
    fn arguments(&self) -> Result<TokenStream, String> {
        if let Some(unused) = self.rest.first() {
            let unused = TokenStream::from_iter(unused.clone());
            return Err(format!("no placeholder takes the argument `{unused}`"));
        }
        let each = self.used.iter().map(|(_, argument)| {
            let mut borrowed = code("&");
            borrowed.extend([group(Delimiter::Parenthesis, argument.clone())]);
            borrowed
        });
        let mut slice = code("&");
        slice.extend([group(Delimiter::Bracket, with_commas(each))]);
        Ok(slice)
    }
}

fn called<const N: usize>(function: &str, arguments: [TokenStream; N]) -> TokenStream {
    let mut call = code(&format!("::text::language::{function}"));
    call.extend([group(Delimiter::Parenthesis, with_commas(arguments))]);
    call
}

fn with_commas(all: impl IntoIterator<Item = TokenStream>) -> TokenStream {
    all.into_iter().flat_map(|each| [each, code(",")]).collect()
}

fn group(delimiter: Delimiter, inside: TokenStream) -> TokenTree {
    TokenTree::Group(Group::new(delimiter, inside))
}

fn is_mark(token: &TokenTree, mark: char) -> bool {
    matches!(token, TokenTree::Punct(found) if found.as_char() == mark)
}

fn code(source: &str) -> TokenStream {
    source.parse().expect("the macros write only Rust")
}

fn or_error(made: Result<TokenStream, String>) -> TokenStream {
    made.unwrap_or_else(|why| code(&format!("compile_error!({why:?})")))
}
