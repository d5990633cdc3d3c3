//! Resolves pronouns, as in "She reads x". A pronoun is accepted only while it can mean just one client.

use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::{Spanned, Statement};

const PRONOUNS: [&str; 4] = ["she", "he", "they", "it"];

/// Puts the client's name in place of each pronoun. Before the first name, a pronoun is a name itself.
pub(super) fn resolve(statements: &mut [Spanned<Statement>]) -> Result<(), Diagnostic> {
    let (mut names, mut first_pronoun) = (Vec::<String>::new(), None);
    for statement in statements {
        let client = match &mut statement.value {
            Statement::Operation(operation) => &mut operation.client,
            Statement::Gets(client, _) => client,
            _ => continue,
        };
        let pronoun = PRONOUNS
            .iter()
            .find(|pronoun| pronoun.eq_ignore_ascii_case(&client.value));
        let is_unquoted = client.span.range().len() == client.value.len();
        match (pronoun.filter(|_| is_unquoted), &names[..]) {
            (Some(_), []) => return Ok(()),
            (Some(pronoun), [only]) if *first_pronoun.get_or_insert(pronoun) == pronoun => {
                client.value.clone_from(only)
            }
            (Some(_), _) => {
                return Err(client.span.error(format!(
                    "it is not clear who {} is. Write the name, such as {}",
                    quoted(&client.value),
                    names.join(" or ")
                )));
            }
            (None, _) if super::symbols::position(&names, &client.value).is_none() => {
                names.push(client.value.clone())
            }
            (None, _) => {}
        }
    }
    Ok(())
}
