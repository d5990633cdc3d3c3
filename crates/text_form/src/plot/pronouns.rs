//! "She reads x": the client that a pronoun stands for.

use crate::error::{TextError, quoted};
use crate::syntax::{Spanned, Statement};

const PRONOUNS: [&str; 4] = ["she", "he", "they", "it"];

/// Puts the client's name in place of each pronoun. Before the first name, a pronoun is a name itself.
pub(super) fn resolve(statements: &mut [Spanned<Statement>]) -> Result<(), TextError> {
    let (mut names, mut used) = (Vec::<String>::new(), None);
    for statement in statements {
        let client = match &mut statement.it {
            Statement::Operation(operation) => &mut operation.client,
            Statement::Gets(client, _) => client,
            _ => continue,
        };
        let pronoun = PRONOUNS
            .iter()
            .find(|it| it.eq_ignore_ascii_case(&client.it));
        let is_bare = client.span.range().len() == client.it.len();
        match (pronoun.filter(|_| is_bare), &names[..]) {
            (Some(_), []) => return Ok(()),
            (Some(pronoun), [only]) if *used.get_or_insert(pronoun) == pronoun => {
                client.it.clone_from(only)
            }
            (Some(_), _) => {
                return Err(client.span.error(format!(
                    "it is not clear who {} is. Write the name, such as {}",
                    quoted(&client.it),
                    names.join(" or ")
                )));
            }
            (None, _) if super::cast::position(&names, &client.it).is_none() => {
                names.push(client.it.clone())
            }
            (None, _) => {}
        }
    }
    Ok(())
}
