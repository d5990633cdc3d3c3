//! The macros `tr!`, `trn!` and `msg!`, which mark a text for translation. `text::language` shows how to use them.
//!
//! They turn a literal into a *template*, in which each `{placeholder}` is a *hole*: a control character that encodes the
//! index of its argument. They are procedural, because only such a macro can capture the variables that a literal names.
//!
//! So `tr!("{who} reads.")` becomes `::text::language::filled("\x10 reads.", &[&(who)])`. `language_call` builds such a call.

use proc_macro::{Delimiter, Group, Ident, Literal, Span, TokenStream, TokenTree};

/// The hole for the first argument, and the number of holes. Both must match `text::language::template`.
const FIRST_HOLE: usize = 0x10;
const HOLES_MAX: usize = 16;

/// Translates a literal. Gives a `&'static str`, or a `String` if it has placeholders.
#[proc_macro]
pub fn tr(tokens: TokenStream) -> TokenStream {
    or_compile_error(Input::parse(tokens).and_then(|mut input| {
        let text = input.next_literal()?;
        let template = input.template(&text)?;
        let arguments = input.argument_slice()?;
        Ok(match (input.context, input.used.is_empty()) {
            (None, true) => language_call("tr", [template]),
            (Some(context), true) => language_call("tr_in", [context, template]),
            (None, false) => language_call("filled", [template, arguments]),
            (Some(context), false) => language_call("filled_in", [context, template, arguments]),
        })
    }))
}

/// Translates a text with a count: `trn!(count, "singular", "plural", …)`.
#[proc_macro]
pub fn trn(tokens: TokenStream) -> TokenStream {
    or_compile_error(Input::parse(tokens).and_then(|mut input| {
        let mut count = parse_tokens("::text::language::Count::count");
        count.extend([group(Delimiter::Parenthesis, input.next_argument()?)]);
        let (one, many) = (input.next_literal()?, input.next_literal()?);
        let (one, many) = (input.template(&one)?, input.template(&many)?);
        let arguments = input.argument_slice()?;
        let context = input.context.unwrap_or_else(|| parse_tokens("\"\""));
        Ok(language_call(
            "counted",
            [context, count, one, many, arguments],
        ))
    }))
}

/// The English text itself, for a constant. It is translated where it is used.
#[proc_macro]
pub fn msg(tokens: TokenStream) -> TokenStream {
    or_compile_error(Input::parse(tokens).and_then(|mut input| {
        let text = input.next_literal()?;
        // This only reports an error if arguments are left over.
        input.argument_slice()?;
        Ok(TokenTree::Literal(text).into())
    }))
}

/// The input of a macro.
struct Input {
    context: Option<TokenStream>,
    /// The comma-separated arguments that have not been consumed yet.
    unread: Vec<Vec<TokenTree>>,
    /// The arguments that placeholders have used so far, each with its name or its position.
    used: Vec<(String, TokenStream)>,
}

impl Input {
    fn parse(input: TokenStream) -> Result<Input, String> {
        let tokens = Vec::from_iter(input);
        let parts = tokens.split(|token| is_punct(token, ','));
        let mut parsed = Input {
            context: None,
            unread: Vec::from_iter(parts.filter(|part| !part.is_empty()).map(<[_]>::to_vec)),
            used: Vec::new(),
        };
        if let Some([keyword, colon, context]) = parsed.unread.first().map(Vec::as_slice)
            && keyword.to_string() == "context"
            && is_punct(colon, ':')
        {
            parsed.context = Some(context.clone().into());
            parsed.next_argument()?;
        }
        Ok(parsed)
    }

    fn next_argument(&mut self) -> Result<TokenStream, String> {
        if self.unread.is_empty() {
            Err("an argument is missing".to_owned())
        } else {
            Ok(self.unread.remove(0).into_iter().collect())
        }
    }

    fn next_literal(&mut self) -> Result<Literal, String> {
        match &Vec::from_iter(self.next_argument()?)[..] {
            [TokenTree::Literal(text)] if text.to_string().starts_with('"') => Ok(text.clone()),
            _ => Err("the text must be a plain string literal".to_owned()),
        }
    }

    /// Replaces each placeholder with a hole, so that the binary contains no names of variables.
    fn template(&mut self, text: &Literal) -> Result<TokenStream, String> {
        let source = text.to_string();
        let (mut template, mut rest, mut unnamed) = (String::new(), &source[..], 0);
        while let Some((before, after)) = rest.split_once('{') {
            let (name, after) = after.split_once('}').ok_or("a placeholder has no end")?;
            template += before;
            rest = after;
            // The braces of an escape such as `\u{a0}` are not a placeholder.
            if before.ends_with("\\u") {
                template += &format!("{{{name}}}");
                continue;
            }
            // A named placeholder may occur again, and then shares its argument. Each `{}` has an argument of its own.
            unnamed += usize::from(name.is_empty());
            let key = match name {
                "" => unnamed.to_string(),
                name => name.to_owned(),
            };
            let existing = self.used.iter().position(|(used_key, _)| *used_key == key);
            let index = existing.unwrap_or(self.used.len());
            if existing.is_none() {
                let argument = self.take_argument(name, text.span())?;
                self.used.push((key, argument));
            }
            if index >= HOLES_MAX {
                return Err(format!("a text has at most {HOLES_MAX} arguments"));
            }
            template += &format!("\\x{:02x}", FIRST_HOLE + index);
        }
        Ok(parse_tokens(&(template + rest)))
    }

    /// The argument for a placeholder: the next one without a name, the one with this name, or the variable.
    fn take_argument(&mut self, name: &str, span: Span) -> Result<TokenStream, String> {
        if name.is_empty() {
            return self.next_argument();
        }
        let is_identifier_char = |letter: char| letter == '_' || letter.is_ascii_alphanumeric();
        if !name.chars().all(is_identifier_char)
            || name.starts_with(|first: char| first.is_ascii_digit())
        {
            return Err(format!(
                "only {{}} and {{name}} are allowed, not {{{name}}}"
            ));
        }
        let is_named = |part: &Vec<TokenTree>| matches!(&part[..], [word, equals, ..] if word.to_string() == name && is_punct(equals, '='));
        Ok(match self.unread.iter().position(is_named) {
            // Skips `name =`.
            Some(index) => self.unread.remove(index).into_iter().skip(2).collect(),
            None => TokenTree::Ident(Ident::new(name, span)).into(),
        })
    }

    /// `&[&(a), &(b)]`.
    fn argument_slice(&self) -> Result<TokenStream, String> {
        if let Some(unused) = self.unread.first() {
            let unused = TokenStream::from_iter(unused.clone());
            return Err(format!("no placeholder takes the argument `{unused}`"));
        }
        let references = self.used.iter().map(|(_, argument)| {
            let mut borrowed = parse_tokens("&");
            borrowed.extend([group(Delimiter::Parenthesis, argument.clone())]);
            borrowed
        });
        let mut slice = parse_tokens("&");
        slice.extend([group(Delimiter::Bracket, with_commas(references))]);
        Ok(slice)
    }
}

/// A call of a function of `text::language`.
fn language_call<const N: usize>(function: &str, arguments: [TokenStream; N]) -> TokenStream {
    let mut call = parse_tokens(&format!("::text::language::{function}"));
    call.extend([group(Delimiter::Parenthesis, with_commas(arguments))]);
    call
}

fn with_commas(items: impl IntoIterator<Item = TokenStream>) -> TokenStream {
    items
        .into_iter()
        .flat_map(|item| [item, parse_tokens(",")])
        .collect()
}

fn group(delimiter: Delimiter, inside: TokenStream) -> TokenTree {
    TokenTree::Group(Group::new(delimiter, inside))
}

fn is_punct(token: &TokenTree, punct: char) -> bool {
    matches!(token, TokenTree::Punct(found) if found.as_char() == punct)
}

fn parse_tokens(source: &str) -> TokenStream {
    source.parse().expect("the macros write only Rust")
}

fn or_compile_error(expansion: Result<TokenStream, String>) -> TokenStream {
    expansion.unwrap_or_else(|why| parse_tokens(&format!("compile_error!({why:?})")))
}
