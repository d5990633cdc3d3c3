//! Where replicas and clients are.

use replication::scenario::limits;
use serde_json::{Value as Json, json};

use super::{Cast, Plot, cast};
use crate::error::{Span, TextError, quoted};
use crate::syntax::{Spanned, Statement, System, Word};

/// A field of the scenario, its value, and the words that it comes from.
type Field = (String, Json, Span);

/// Reads the lines about regions. A scenario lists its replicas region by region, so this sorts them.
pub(super) fn arrange(
    system: System,
    cast: &mut Cast,
    statements: &[Spanned<Statement>],
) -> Result<Vec<Field>, TextError> {
    let (mut regions, mut fields) = (Vec::new(), Vec::new());
    let mut members: Vec<(String, usize, &Word)> = Vec::new();
    for statement in statements {
        let Statement::Region(region, words) = &statement.it else {
            continue;
        };
        let name = match system {
            System::ManyLeaders => leader_of(cast, region, &words.it)?,
            _ => new_region(cast, &mut regions, region)?,
        };
        for word in &words.it {
            let member = cast.place(word)?;
            if let Some((.., earlier)) = members.iter().find(|(it, ..)| *it == member) {
                let line = earlier.span.line;
                return Err(word
                    .span
                    .error(format!("line {line} says already where {member} is")));
            }
            if let Some(client) = cast::position(&cast.clients, &member) {
                fields.push((format!("/clients/{client}/region"), json!(name), word.span));
            } else if cast.managers.contains(&member) {
                fields.push((
                    "/protocol/manager_region".to_owned(),
                    json!(name),
                    word.span,
                ));
            }
            members.push((member, cast::position(&regions, &name).unwrap_or(0), region));
        }
    }
    let Some((.., first)) = members.first().filter(|_| system != System::ManyLeaders) else {
        return Ok(fields);
    };
    let mut groups: Vec<(usize, Vec<String>)> = Vec::new();
    for copy in &cast.copies {
        let error = || {
            first.span.error(format!(
                "{copy} is in no region. If there are regions, each replica needs one"
            ))
        };
        let (_, region, _) = members
            .iter()
            .find(|(it, ..)| it == copy)
            .ok_or_else(error)?;
        match groups.iter_mut().find(|(it, _)| it == region) {
            Some((_, copies)) => copies.push(copy.clone()),
            None => groups.push((*region, vec![copy.clone()])),
        }
    }
    if let Some((.., empty)) = members
        .iter()
        .find(|(_, region, _)| groups.iter().all(|(it, _)| it != region))
    {
        return Err(empty.span.error(format!(
            "{} has no replica. Each region needs one",
            quoted(&empty.it)
        )));
    }
    let sorted: Vec<String> = groups
        .iter()
        .flat_map(|(_, copies)| copies)
        .cloned()
        .collect();
    if system == System::Chain && sorted != cast.copies {
        return Err(first
            .span
            .error("in a chain, the replicas of a region must follow one another"));
    }
    let list = groups
        .iter()
        .map(|(region, copies)| json!({ "name": regions[*region], "nodes": copies.len() }));
    fields.push(("/regions".to_owned(), list.collect(), first.span));
    (cast.copies, cast.regions) = (sorted, regions);
    Ok(fields)
}

fn new_region(cast: &Cast, regions: &mut Vec<String>, word: &Word) -> Result<String, TextError> {
    if cast.place(word).is_ok() || cast::is_reserved(&word.it) {
        return Err(word.span.error(format!(
            "{} is taken. A region needs a name of its own",
            quoted(&word.it)
        )));
    }
    cast::add(regions, word, *limits::REGIONS.end(), "region")?;
    Ok(regions[cast::position(regions, &word.it).unwrap_or(0)].clone())
}

/// With many leaders, a line can only say at which of them clients live.
fn leader_of(cast: &Cast, region: &Word, members: &[Word]) -> Result<String, TextError> {
    match (cast.copy(region), members.iter().all(|it| cast.client(it).is_ok())) {
        (Ok(leader), true) => Ok(cast.name(leader).to_owned()),
        _ => Err(region.span.error(format!(
            "with “leaders”, each leader is a region of its own. To say where a client lives, write “{} is in {}”",
            cast.clients.first().map_or("Alice", String::as_str),
            cast.copies[0]
        ))),
    }
}

impl Plot {
    /// With many leaders, a region has the name of its leader, and in a cut that name means the region's clients too. This
    /// gives the regions names of their own, so that a cut between two copies cuts no client.
    pub(super) fn separate_leaders_from_regions(&mut self) {
        let rename = |name: &mut Json| {
            if let Some(leader) = name
                .as_str()
                .filter(|it| self.cast.copies.iter().any(|copy| copy == it))
            {
                *name = format!("near {leader}").into();
            }
        };
        let document = &mut self.document;
        document["protocol"]["names"] = json!(self.cast.copies);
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
                    .flat_map(|it| it.iter_mut());
                ends.filter_map(|(_, it)| it.as_array_mut())
                    .flatten()
                    .for_each(rename);
            }
        }
    }
}
