//! Resolves the lines that place replicas, managers and clients in regions, such as "region Europe has Oslo, Bergen".
//!
//! A *manager* is a node without data that chooses a new leader in a failover.

use replication::scenario::limits;
use serde_json::{Value as Json, json};

use super::{Program, SymbolTable, symbols};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::{Ident, Spanned, Statement, System};

/// A field to set in the scenario, and the span that it comes from.
pub(super) struct Field {
    pub pointer: String,
    pub value: Json,
    pub span: Span,
}

/// A replica, a manager or a client that a line has placed in a region.
struct Member<'a> {
    name: String,
    region_index: usize,
    /// The name of the region in that line.
    region: &'a Ident,
}

/// The replicas of one region, in the order of the system line.
struct Group {
    region_index: usize,
    replicas: Vec<String>,
}

/// Declares the regions, and returns the fields that describe them. It also sorts the replicas in the symbol table,
/// because a scenario lists them region by region.
pub(super) fn resolve_regions(
    system: System,
    symbols: &mut SymbolTable,
    statements: &[Spanned<Statement>],
) -> Result<Vec<Field>, Diagnostic> {
    let (mut regions, mut fields) = (Vec::new(), Vec::new());
    let mut members: Vec<Member<'_>> = Vec::new();
    for statement in statements {
        let Statement::Region(region, idents) = &statement.value else {
            continue;
        };
        let region_name = match system {
            System::ManyLeaders => leader_of(symbols, region, &idents.value)?,
            _ => declare_region(symbols, &mut regions, region)?,
        };
        for ident in &idents.value {
            let member = symbols.resolve_endpoint(ident)?;
            if let Some(earlier) = members.iter().find(|other| other.name == member) {
                let line = earlier.region.span.line;
                return Err(ident
                    .span
                    .error(format!("line {line} says already where {member} is")));
            }
            // The JSON pointer of the field that names this member's region.
            let pointer = match symbols::find_name(&symbols.clients, &member) {
                Some(client) => Some(format!("/clients/{client}/region")),
                None if symbols.managers.contains(&member) => {
                    Some("/protocol/manager_region".to_owned())
                }
                // Replicas are placed below, all together.
                None => None,
            };
            fields.extend(pointer.map(|pointer| Field {
                pointer,
                value: json!(region_name),
                span: ident.span,
            }));
            members.push(Member {
                name: member,
                // With many leaders, `regions` stays empty and this index is never used.
                region_index: symbols::find_name(&regions, &region_name).unwrap_or(0),
                region,
            });
        }
    }
    if members.is_empty() || system == System::ManyLeaders {
        return Ok(fields);
    }
    // Group the replicas by region. Each replica needs a region, and each region a replica.
    let first_span = members[0].region.span;
    let mut groups: Vec<Group> = Vec::new();
    for replica in &symbols.replicas {
        let error = || {
            first_span.error(format!(
                "{replica} is in no region. If there are regions, each replica needs one"
            ))
        };
        let member = members.iter().find(|member| member.name == *replica);
        let region_index = member.ok_or_else(error)?.region_index;
        match groups
            .iter_mut()
            .find(|group| group.region_index == region_index)
        {
            Some(group) => group.replicas.push(replica.clone()),
            None => groups.push(Group {
                region_index,
                replicas: vec![replica.clone()],
            }),
        }
    }
    let has_group = |index| groups.iter().any(|group| group.region_index == index);
    if let Some(Member { region, .. }) = members
        .iter()
        .find(|member| !has_group(member.region_index))
    {
        return Err(region.span.error(format!(
            "{} has no replica. Each region needs one",
            quoted(&region.value)
        )));
    }
    let sorted = Vec::from_iter(groups.iter().flat_map(|group| group.replicas.clone()));
    if system == System::Chain && sorted != symbols.replicas {
        return Err(
            first_span.error("in a chain, the replicas of a region must follow one another")
        );
    }
    let list = groups
        .iter()
        .map(|group| json!({ "name": regions[group.region_index], "nodes": group.replicas.len() }));
    fields.push(Field {
        pointer: "/regions".to_owned(),
        value: list.collect(),
        span: first_span,
    });
    (symbols.replicas, symbols.regions) = (sorted, regions);
    Ok(fields)
}

fn declare_region(
    symbols: &SymbolTable,
    regions: &mut Vec<String>,
    ident: &Ident,
) -> Result<String, Diagnostic> {
    if symbols.resolve_endpoint(ident).is_ok() || symbols::is_reserved(&ident.value) {
        return Err(ident.span.error(format!(
            "{} is taken. A region needs a name of its own",
            quoted(&ident.value)
        )));
    }
    symbols::declare(regions, ident, *limits::REGIONS.end(), "region")?;
    Ok(regions[symbols::find_name(regions, &ident.value).unwrap_or(0)].clone())
}

/// With many leaders, each leader is a region, so a line can only place clients at one. Returns that leader's name.
fn leader_of(
    symbols: &SymbolTable,
    region: &Ident,
    members: &[Ident],
) -> Result<String, Diagnostic> {
    let is_client = |ident| symbols.resolve_client(ident).is_ok();
    match symbols.resolve_replica(region) {
        Ok(leader) if members.iter().all(is_client) => Ok(symbols.replica_name(leader).to_owned()),
        _ => Err(region.span.error(format!(
            "with “leaders”, each leader is a region of its own. To say where a client lives, write “{} is in {}”",
            symbols.clients.first().map_or("Alice", String::as_str),
            symbols.replicas[0]
        ))),
    }
}

impl Program {
    /// With many leaders, a region has the name of its leader, and in a cut that name means the region's clients too. This
    /// gives the regions names of their own, so that a cut between two replicas cuts no client.
    pub(super) fn separate_leaders_from_regions(&mut self) {
        let rename = |name: &mut Json| {
            if let Some(leader) = name.as_str()
                && self
                    .symbols
                    .replicas
                    .iter()
                    .any(|replica| replica == leader)
            {
                *name = format!("near {leader}").into();
            }
        };
        let document = &mut self.document;
        document["protocol"]["names"] = json!(self.symbols.replicas);
        for (list, field) in [("regions", "name"), ("clients", "region")] {
            let entries = document[list].as_array_mut().into_iter().flatten();
            entries
                .filter_map(|entry| entry.get_mut(field))
                .for_each(rename);
        }
        // A leader that is cut from all keeps its own clients, and each "heal" ends that too.
        for entry in document["script"].as_array_mut().into_iter().flatten() {
            if entry.get("heal").is_some() || entry.get("from").is_none() {
                let ends = entry
                    .as_object_mut()
                    .into_iter()
                    .flat_map(|fields| fields.iter_mut());
                ends.filter_map(|(_, end)| end.as_array_mut())
                    .flatten()
                    .for_each(rename);
            }
        }
    }
}
