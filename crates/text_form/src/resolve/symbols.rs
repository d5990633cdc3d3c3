//! The symbol table. Lookup ignores letter case, and the first spelling of a name is the one that is displayed.

use replication::primitives::ids::{ClientId, NodeId};
use replication::scenario::limits;
use text::suggestion::nearest;

use super::ReplicaList;
use crate::diagnostic::{Diagnostic, quoted};

use crate::parse::{Ident, IdentList, Spanned, canonical, keywords, print_name};

pub(super) const MANAGER: &str = "manager";

/// All names of a text. The index of a replica is its [`NodeId`], and that of a client its [`ClientId`].
#[derive(Default)]
pub(crate) struct SymbolTable {
    pub replicas: Vec<String>,
    pub clients: Vec<String>,
    pub keys: Vec<String>,
    /// The failover managers. They hold no data.
    pub managers: Vec<String>,
    /// Empty with many leaders, where each leader is a region of its own.
    pub regions: Vec<String>,
    /// Each role ("leader", or a chain's "head" and "tail") with the name of its replica, for phrases such as "the leader".
    /// A `wait` line clears them, since a failover may happen during it.
    pub(super) roles: Vec<(&'static str, String)>,
}

/// The index of a name, ignoring letter case.
pub(super) fn find_name(names: &[String], name: &str) -> Option<usize> {
    let name = name.to_lowercase();
    names.iter().position(|known| known.to_lowercase() == name)
}

/// Whether a scenario uses this name for something else.
pub(super) fn is_reserved(name: &str) -> bool {
    ["leader", "all", "proxy", MANAGER].contains(&name)
}

/// The index of an identifier in `names`. A leading "the" is optional.
fn lookup(names: &[String], ident: &Ident, description: &str) -> Result<usize, Diagnostic> {
    let words: Vec<&str> = ident.value.split(' ').collect();
    let bare = match &words[..] {
        [article, rest @ ..] if article.eq_ignore_ascii_case("the") => rest.join(" "),
        // The managers are called "manager", "manager 2" and so on, so "manager 1" means the first.
        [name, "1"] if name.eq_ignore_ascii_case(MANAGER) => MANAGER.to_owned(),
        _ => ident.value.clone(),
    };
    let found = find_name(names, &ident.value).or_else(|| find_name(names, &bare));
    found.ok_or_else(|| unknown_name_error(names, ident, description))
}

/// Suggests a similar keyword or name, if there is one. `description` is what was expected, such as "a replica".
fn unknown_name_error(names: &[String], ident: &Ident, description: &str) -> Diagnostic {
    let lowercase: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
    let lowercase: Vec<&str> = lowercase.iter().map(String::as_str).collect();
    let similar_name = nearest(&ident.value, &lowercase).and_then(|name| find_name(names, name));
    // A misspelled keyword becomes a part of the name before it, as in "Oslo crashs". So search the words that follow the
    // longest known name, or else those that follow the first word.
    let words: Vec<&str> = ident.value.split(' ').collect();
    let is_known_prefix = |count: &usize| find_name(names, &words[..*count].join(" ")).is_some();
    let start = (1..words.len()).rfind(is_known_prefix).unwrap_or(1);
    let similar_keyword = (start..words.len()).find_map(|index| {
        let near_match = keywords::nearest_keyword(&words[index..], keywords::event_spellings())?;
        Some((
            words[index..][..near_match.word_count].join(" "),
            near_match.keyword,
        ))
    });
    let name = quoted(&ident.value);
    ident.span.error(match (similar_keyword, similar_name) {
        (Some((typo, keyword)), _) => format!(
            "{} is not a word of the text form. Did you mean “{}”?",
            quoted(&typo),
            keyword
        ),
        (_, Some(index)) => format!(
            "{} is not {description}. Did you mean “{}”?",
            name, names[index]
        ),
        _ if names.is_empty() => format!("{} is not {description}: the text has none", name),
        _ => format!(
            "{} is not {description}. Allowed: {}",
            name,
            names.join(", ")
        ),
    })
}

impl SymbolTable {
    pub(super) fn add_client(&mut self, ident: &Ident) -> Result<(), Diagnostic> {
        if find_name(&self.replicas, &ident.value).is_some() {
            let name = quoted(&ident.value);
            return Err(ident.span.error(format!(
                "{name} is a replica. Only clients read and write: give this one a name of its own"
            )));
        }
        declare(&mut self.clients, ident, *limits::CLIENTS.end(), "client")
    }

    pub(super) fn add_key(&mut self, ident: &Ident) -> Result<(), Diagnostic> {
        declare(&mut self.keys, ident, limits::KEYS, "key")
    }

    /// Replaces a role such as "the leader" by the replica that has it, unless a declared name shadows the role.
    fn resolve_role(&self, ident: &Ident) -> Ident {
        let is_declared = |name: &str| {
            find_name(&self.replicas, name)
                .or(find_name(&self.clients, name))
                .is_some()
        };
        let lowercase = ident.value.to_lowercase();
        let role_name = lowercase
            .strip_prefix("the ")
            .filter(|role_name| !is_declared(&lowercase) && !is_declared(role_name));
        let holder = self.roles.iter().find(|(role, _)| Some(*role) == role_name);
        Ident {
            value: holder.map_or(&ident.value, |(_, name)| name).clone(),
            span: ident.span,
        }
    }

    pub fn replica_name(&self, replica: NodeId) -> &str {
        &self.replicas[usize::from(replica.0)]
    }

    pub fn client_name(&self, client: ClientId) -> &str {
        &self.clients[usize::from(client.0)]
    }

    /// Prints a list of replicas as source text.
    pub fn print_replicas(&self, replicas: &[NodeId]) -> String {
        if replicas.is_empty() {
            return canonical(keywords::NOBODY).to_owned();
        }
        let names = replicas.iter().map(|id| print_name(self.replica_name(*id)));
        Vec::from_iter(names).join(", ")
    }

    pub(super) fn resolve_client(&self, ident: &Ident) -> Result<ClientId, Diagnostic> {
        Ok(ClientId(lookup(&self.clients, ident, "a client")? as u8))
    }

    pub(super) fn resolve_replica(&self, ident: &Ident) -> Result<NodeId, Diagnostic> {
        let index = lookup(&self.replicas, &self.resolve_role(ident), "a replica")?;
        Ok(NodeId(index as u8))
    }

    /// Resolves a list of replicas, or a phrase such as "all replicas".
    pub(super) fn resolve_replicas(&self, idents: &IdentList) -> Result<ReplicaList, Diagnostic> {
        if let [Spanned { value: name, span }] = &idents.value[..]
            && keywords::ALL_REPLICAS.contains(&&*name.to_lowercase())
            && find_name(&self.replicas, name).is_none()
        {
            let all = (0..self.replicas.len() as u8).map(|replica| Spanned {
                value: NodeId(replica),
                span: *span,
            });
            return Ok(Spanned {
                value: all.collect(),
                span: *span,
            });
        }
        let resolve = |ident: &Ident| {
            Ok(Spanned {
                value: self.resolve_replica(ident)?,
                span: ident.span,
            })
        };
        Ok(Spanned {
            value: idents.value.iter().map(resolve).collect::<Result<_, _>>()?,
            span: idents.span,
        })
    }

    pub(super) fn resolve_replica_names(
        &self,
        idents: &[Ident],
    ) -> Result<Vec<String>, Diagnostic> {
        idents
            .iter()
            .map(|ident| Ok(self.replica_name(self.resolve_replica(ident)?).to_owned()))
            .collect()
    }

    pub(super) fn resolve_key(&self, ident: &Ident) -> Result<String, Diagnostic> {
        Ok(self.keys[lookup(&self.keys, ident, "a key of this figure")?].clone())
    }

    /// Resolves a replica or a manager.
    pub(super) fn resolve_node(&self, ident: &Ident) -> Result<String, Diagnostic> {
        let all = [&self.replicas[..], &self.managers].concat();
        Ok(all[lookup(&all, &self.resolve_role(ident), "a replica")?].clone())
    }

    /// Resolves anything that sends and receives messages: a replica, a manager or a client.
    pub(super) fn resolve_endpoint(&self, ident: &Ident) -> Result<String, Diagnostic> {
        let all = [&self.replicas[..], &self.managers, &self.clients].concat();
        Ok(all[lookup(&all, &self.resolve_role(ident), "a replica or a client")?].clone())
    }

    /// Resolves the second end of a link, where "the others" means all nodes that are not at the `first` end.
    pub(super) fn resolve_other_end(
        &self,
        idents: &IdentList,
        first: &[String],
    ) -> Result<Vec<String>, Diagnostic> {
        let means_others = matches!(&idents.value[..], [ident] if keywords::THE_OTHERS.contains(&&*ident.value.to_lowercase()));
        let mut others = [&self.replicas[..], &self.managers].concat();
        others.retain(|node| !first.contains(node));
        match self.resolve_endpoints(idents) {
            Err(_) if means_others && !others.is_empty() => Ok(others),
            resolved => resolved,
        }
    }

    /// Resolves one end of a link, which may also name regions.
    pub(super) fn resolve_endpoints(&self, idents: &IdentList) -> Result<Vec<String>, Diagnostic> {
        let all = [
            &self.replicas[..],
            &self.managers,
            &self.clients,
            &self.regions,
        ]
        .concat();
        let mut endpoints = Vec::new();
        for ident in &idents.value {
            // In a cut, "manager" means all of them, and "manager 1" the first.
            let lowercase = ident.value.to_lowercase();
            let is_all_managers =
                lowercase.trim_start_matches("the ").trim_end_matches('s') == MANAGER;
            if is_all_managers && !self.managers.is_empty() {
                endpoints.extend_from_slice(&self.managers)
            } else {
                endpoints.push(
                    all[lookup(&all, &self.resolve_role(ident), "a replica or a client")?].clone(),
                )
            }
        }
        Ok(endpoints)
    }
}

/// Declares a name unless it is declared already. Fails if there would be more than `limit`.
pub(super) fn declare(
    names: &mut Vec<String>,
    ident: &Ident,
    limit: usize,
    noun: &str,
) -> Result<(), Diagnostic> {
    if find_name(names, &ident.value).is_none() {
        if names.len() == limit {
            return Err(ident
                .span
                .error(format!("one {noun} too many: at most {limit} are allowed")));
        }
        names.push(ident.value.clone());
    }
    Ok(())
}
