//! Resolves pronouns, as in "She reads x". A pronoun is accepted only while it can mean just one client.

use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::{Spanned, Statement};

const PRONOUNS: [&str; 4] = ["she", "he", "they", "it"];

/// Puts the client's name in place of each pronoun. If a pronoun comes before any name, nothing is replaced: it is a name.
pub(super) fn resolve(statements: &mut [Spanned<Statement>]) -> Result<(), Diagnostic> {
    let (mut names, mut first_pronoun) = (Vec::<String>::new(), None);
    for statement in statements {
        let client = match &mut statement.value {
            Statement::Operation(operation) => &mut operation.client,
            Statement::Gets(client, _) => client,
            _ => continue,
        };
        // The span of a quoted name includes the quotation marks, and so is longer than the name.
        let is_unquoted = client.span.range().len() == client.value.len();
        let is_used = |pronoun: &&str| is_unquoted && pronoun.eq_ignore_ascii_case(&client.value);
        let Some(pronoun) = PRONOUNS.into_iter().find(is_used) else {
            if super::symbols::find_name(&names, &client.value).is_none() {
                names.push(client.value.clone());
            }
            continue;
        };
        // A second pronoun, as in "she" and then "he", would mean another client.
        let is_same_pronoun = *first_pronoun.get_or_insert(pronoun) == pronoun;
        match &names[..] {
            [] => return Ok(()),
            [only] if is_same_pronoun => client.value.clone_from(only),
            _ => {
                return Err(client.span.error(format!(
                    "it is not clear who {} is. Write the name, such as {}",
                    quoted(&client.value),
                    names.join(" or ")
                )));
            }
        }
    }
    Ok(())
}
