//! The symbol table. Lookup ignores letter case, and the first spelling of a name is the one that is displayed.

use replication::primitives::ids::{ClientId, NodeId};
use replication::scenario::limits;
use text::suggestion::nearest;

use super::ReplicaList;
use crate::diagnostic::{Diagnostic, quoted};

use crate::parse::{Ident, IdentList, Spanned, keywords, print_name};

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
    /// The replicas that "the leader", "the head" and "the tail" refer to. A `wait` clears them, since a failover
    /// may happen during it.
    pub(super) roles: Vec<(&'static str, String)>,
}

pub(super) fn position(names: &[String], name: &str) -> Option<usize> {
    let name = name.to_lowercase();
    names.iter().position(|known| known.to_lowercase() == name)
}

/// Whether a scenario uses this name for something else.
pub(super) fn is_reserved(name: &str) -> bool {
    ["leader", "all", "proxy", MANAGER].contains(&name)
}

/// The index of an identifier in `names`. The error suggests a similar keyword or name, if there is one.
fn lookup(names: &[String], ident: &Ident, description: &str) -> Result<usize, Diagnostic> {
    let parts: Vec<&str> = ident.value.split(' ').collect();
    let bare = match &parts[..] {
        [article, rest @ ..] if article.eq_ignore_ascii_case("the") => rest.join(" "),
        // The first manager has no number.
        [name, "1"] if name.eq_ignore_ascii_case(MANAGER) => MANAGER.to_owned(),
        _ => ident.value.clone(),
    };
    let found = position(names, &ident.value).or_else(|| position(names, &bare));
    found.ok_or_else(|| {
        let lower: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
        let lower: Vec<&str> = lower.iter().map(String::as_str).collect();
        let meant = nearest(&ident.value, &lower).and_then(|meant| position(names, meant));
        let is_known_prefix = |count: &usize| position(names, &parts[..*count].join(" ")).is_some();
        let first = (1..parts.len()).rfind(is_known_prefix).unwrap_or(1);
        let mut rests = (first..parts.len()).map(|count| &parts[count..]);
        let keyword = rests.find_map(|rest| {
            Some((
                rest,
                keywords::nearest_keyword(rest, keywords::event_spellings())?,
            ))
        });
        ident.span.error(match (keyword, meant) {
            (Some((rest, near)), _) => format!(
                "{} is not a word of the text form. Did you mean “{}”?",
                quoted(&rest[..near.word_count].join(" ")),
                near.keyword
            ),
            (_, Some(index)) => format!(
                "{} is not {description}. Did you mean “{}”?",
                quoted(&ident.value),
                names[index]
            ),
            _ if names.is_empty() => {
                format!(
                    "{} is not {description}: the text has none",
                    quoted(&ident.value)
                )
            }
            _ => format!(
                "{} is not {description}. Allowed: {}",
                quoted(&ident.value),
                names.join(", ")
            ),
        })
    })
}

impl SymbolTable {
    pub(super) fn add_client(&mut self, ident: &Ident) -> Result<(), Diagnostic> {
        if position(&self.replicas, &ident.value).is_some() {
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
        let is_taken = |name: &str| {
            [&self.replicas, &self.clients]
                .iter()
                .any(|all| position(all, name).is_some())
        };
        let lower = ident.value.to_lowercase();
        let bare = lower
            .strip_prefix("the ")
            .filter(|bare| !is_taken(&lower) && !is_taken(bare));
        let holder = self.roles.iter().find(|(role, _)| Some(*role) == bare);
        Ident {
            value: holder.map_or(&ident.value, |(_, name)| name).clone(),
            span: ident.span,
        }
    }

    pub fn replica_name(&self, replica: NodeId) -> &str {
        &self.replicas[usize::from(replica.0)]
    }

    /// Prints a list of replicas as source text.
    pub fn print_replicas(&self, replicas: &[NodeId]) -> String {
        if replicas.is_empty() {
            return keywords::NOBODY[0].to_owned();
        }
        Vec::from_iter(
            replicas
                .iter()
                .map(|replica| print_name(self.replica_name(*replica))),
        )
        .join(", ")
    }

    pub(super) fn resolve_client(&self, ident: &Ident) -> Result<ClientId, Diagnostic> {
        Ok(ClientId(lookup(&self.clients, ident, "a client")? as u8))
    }

    pub(super) fn resolve_replica(&self, ident: &Ident) -> Result<NodeId, Diagnostic> {
        Ok(NodeId(
            lookup(&self.replicas, &self.resolve_role(ident), "a replica")? as u8,
        ))
    }

    pub(super) fn resolve_replicas(&self, idents: &IdentList) -> Result<ReplicaList, Diagnostic> {
        if let [Spanned { value: name, span }] = &idents.value[..]
            && keywords::ALL_REPLICAS.contains(&&*name.to_lowercase())
            && position(&self.replicas, name).is_none()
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
        let is_rest = matches!(&idents.value[..], [ident] if keywords::THE_OTHERS.contains(&&*ident.value.to_lowercase()));
        let rest = self
            .replicas
            .iter()
            .chain(&self.managers)
            .filter(|node| !first.contains(node));
        let rest: Vec<String> = rest.cloned().collect();
        self.resolve_endpoints(idents).or_else(|error| {
            if is_rest && !rest.is_empty() {
                Ok(rest)
            } else {
                Err(error)
            }
        })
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
            let bare = ident.value.to_lowercase();
            let is_all_managers = bare.trim_start_matches("the ").trim_end_matches('s') == MANAGER;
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
    if position(names, &ident.value).is_none() {
        if names.len() == limit {
            return Err(ident
                .span
                .error(format!("one {noun} too many: at most {limit} are allowed")));
        }
        names.push(ident.value.clone());
    }
    Ok(())
}
