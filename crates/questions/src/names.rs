//! A list of students, as teachers have it: a name on each line, or a table from a spreadsheet or a course platform.

use text::confusables::is_blank;
use text::escape::quoted;
use text::file::{self, Unreadable};
use text::number::grouped;

use crate::STUDENTS_MAX;

/// The largest list, in bytes.
pub const NAMES_BYTES_MAX: usize = 1 << 20;
const NAME_CHARS_MAX: usize = 100;
/// The header of a table is among this many rows at its top.
const HEADER_ROWS: usize = 10;
/// If several fit equally well, the first one counts.
const DELIMITERS: [u8; 4] = *b"\t;|,";

// Headings of columns, in small letters and without blanks. The earlier ones count first.
const WHOLE: &str = "fullname studentname studentnames studentsname nameofstudent name names student students participant \
    participants learner sortablename displayname nombrecompleto estudiante alumno teilnehmer étudiant 姓名";
const GIVEN: &str =
    "firstname firstnames givenname givennames forename first vorname prénom prenom nombre";
const FAMILY: &str =
    "lastname surname familyname last nachname familienname nom nomdefamille apellido apellidos";
/// What a list may have in place of names.
const OTHER: &str = "email emails emailaddress emailaddresses mail emailadresse correo correoelectrónico courriel 邮箱 \
    username usernames user users userid login loginid netid benutzername usuario 用户名 \
    id ids idnumber studentid studentids studentnumber studentno studentemail rollno rollnumber matrikelnummer matrícula 学号";
/// Rows that spreadsheets and Canvas put among the students.
const NO_STUDENTS: [&str; 4] = ["total", "sum", "average", "points possible"];

/// A list that was read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Roster {
    /// The students, in the order of the list.
    pub students: Vec<String>,
    /// What was left out or looks odd, in sentences.
    pub doubts: Vec<String>,
}

/// A row that is not empty.
struct Row {
    line: usize,
    cells: Vec<String>,
}

impl Roster {
    /// Reads a file in UTF-8, UTF-16 or UTF-32.
    ///
    /// # Errors
    /// One that names the line, what is wrong there, and what to do.
    pub fn read(file: &[u8]) -> Result<Roster, String> {
        let text = decoded(file)?;
        let mut names = Roster {
            students: Vec::new(),
            doubts: Vec::new(),
        };
        for (line, name) in listed(&text, &mut names.doubts)? {
            let name = Vec::from_iter(name.split_whitespace()).join(" ");
            if name.chars().count() > NAME_CHARS_MAX {
                let name = quoted(&name);
                return Err(format!(
                    "line {line}: {name} is not allowed: a name has at most {NAME_CHARS_MAX} characters"
                ));
            }
            if names.students.len() == STUDENTS_MAX {
                let most = grouped(STUDENTS_MAX as u64);
                return Err(format!("line {line}: at most {most} students are allowed"));
            }
            if names.students.contains(&name) {
                let name = quoted(&name);
                let doubt = format!("line {line}: {name} comes again, and gets another variant");
                names.doubts.push(doubt);
            }
            if is_drawn(&name) || NO_STUDENTS.contains(&name.to_lowercase().as_str()) {
                let doubt = format!("line {line} names no student, so it is left out");
                names.doubts.push(doubt);
            } else {
                names.students.push(name);
            }
        }
        match names.students.is_empty() {
            true => Err("the list has no names: write one on each line".to_owned()),
            false => Ok(names),
        }
    }

    /// A name on each line. Reading this gives the same students, whatever signs their names have.
    pub fn text(&self) -> String {
        let lines = self.students.iter().map(|name| {
            let needs_quotes = name
                .bytes()
                .any(|it| it == b'"' || DELIMITERS.contains(&it));
            match needs_quotes {
                true => format!("\"{}\"\n", name.replace('"', "\"\"")),
                false => format!("{name}\n"),
            }
        });
        lines.collect()
    }
}

/// The text, with `\n` at the end of its lines.
fn decoded(file: &[u8]) -> Result<String, String> {
    if file.len() > NAMES_BYTES_MAX {
        let most = NAMES_BYTES_MAX >> 20;
        return Err(format!("the list is too large: at most {most} MiB"));
    }
    let text = file::text(file).and_then(|text| match text.split_once('\0') {
        Some((before, _)) => Err(Unreadable::Encoding {
            line: before.matches('\n').count() + 1,
        }),
        None => Ok(text),
    });
    text.map_err(|why| match why {
        Unreadable::Encoding { line } => {
            format!("line {line}: the list is not in UTF-8: save it as UTF-8, or as “CSV UTF-8”")
        }
        Unreadable::Kind(_) => why.said("save the list as CSV or text"),
    })
}

/// The names, each with the number of its line.
fn listed(text: &str, doubts: &mut Vec<String>) -> Result<Vec<(usize, String)>, String> {
    let tables = DELIMITERS.map(|delimiter| (delimiter, rows(text, delimiter)));
    // The right delimiter splits the header, or else most rows.
    let split = |rows: &[Row]| rows.iter().filter(|row| row.cells.len() > 1).count();
    let best = tables.iter().rev().max_by_key(|(_, rows)| {
        let has_columns = header(rows).is_some_and(|(place, _)| rows[place].cells.len() > 1);
        (has_columns, split(rows))
    });
    let (delimiter, rows) = best.expect("there are delimiters");
    let is_open = |row: &&Row| row.cells.iter().any(|cell| cell.contains('\n'));
    if let Some(row) = rows.last().filter(is_open)
        && text.matches('"').count() % 2 == 1
    {
        let line = row.line;
        return Err(format!("line {line}: a quotation mark is not closed"));
    }
    let (body, columns) = match header(rows) {
        Some((place, columns)) => {
            doubts.extend(rows[..place].iter().map(|row| {
                let (line, words) = (row.line, quoted(row.cells.join(" ").trim()));
                format!("line {line}: {words} is above the header, so it is left out")
            }));
            let has_others = rows[place].filled().count() > 1 && !columns.is_empty();
            (&rows[place + 1..], has_others.then_some(columns))
        }
        None => {
            doubts.extend(unknown_header(rows));
            (&rows[..], None)
        }
    };
    let wide = Vec::from_iter(body.iter().filter(|row| row.filled().count() > 2));
    if columns.is_none() && wide.len() * 2 > body.len() {
        let (line, count) = (wide[0].line, wide[0].filled().count());
        return Err(format!(
            "line {line} has {count} columns: call one of them “Name” in a header, or write one name on each line"
        ));
    }
    let name = |row: &Row| match &columns {
        Some(columns) => {
            let cells = columns.iter().filter_map(|column| row.cells.get(*column));
            Vec::from_iter(cells.map(String::as_str)).join(" ")
        }
        // "Doe, Jane" is one name.
        None => Vec::from_iter(row.filled()).join(if *delimiter == b',' { ", " } else { " " }),
    };
    Ok(Vec::from_iter(body.iter().map(|row| (row.line, name(row)))))
}

impl Row {
    fn filled(&self) -> impl Iterator<Item = &str> {
        let cells = self.cells.iter().map(String::as_str);
        cells.filter(|cell| !cell.is_empty())
    }

    /// The place of the first of these headings that it has.
    fn column(&self, known: &str) -> Option<usize> {
        let plain = |cell: &String| {
            cell.to_lowercase()
                .replace(|it: char| !it.is_alphanumeric(), "")
        };
        let headings = Vec::from_iter(self.cells.iter().map(plain));
        let mut known = known.split_whitespace();
        known.find_map(|word| headings.iter().position(|heading| heading == word))
    }

    /// Whether it is a comment, the line under a header in Markdown, or Excel's hint at the delimiter.
    fn is_remark(&self) -> bool {
        let first = self.filled().next().unwrap_or_default();
        let is_comment = first.starts_with("# ") || first.starts_with("sep=");
        is_comment || is_drawn(&self.cells.concat())
    }
}

/// Whether a text is blank, or a line that is drawn with signs. One sign alone may stand for somebody.
fn is_drawn(text: &str) -> bool {
    let is_gap = |sign: char| is_blank(sign) || DELIMITERS.map(char::from).contains(&sign);
    let signs = || text.chars().filter(|sign| !is_gap(*sign));
    let is_stroke = |sign: char| "-=_:+*~`".contains(sign) || ('─'..='╿').contains(&sign);
    signs().count() != 1 && signs().all(is_stroke)
}

/// A doubt if all rows but the first have an address or a number.
fn unknown_header(rows: &[Row]) -> Option<String> {
    let is_of_id = |sign: char| sign == '@' || sign.is_ascii_digit();
    let has_id = |row: &Row| row.filled().any(|cell| cell.contains(is_of_id));
    let (first, rest) = rows.split_first()?;
    (rest.len() > 1 && !has_id(first) && rest.iter().all(has_id)).then(|| {
        let (line, words) = (first.line, quoted(first.cells.join(" ").trim()));
        format!("line {line}: {words} counts as a student. If it is a header, delete it")
    })
}

fn rows(text: &str, delimiter: u8) -> Vec<Row> {
    let mut builder = csv::ReaderBuilder::new();
    builder
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true);
    let records = builder.from_reader(text.as_bytes()).into_records();
    // Text in memory, in rows of any length, gives no errors.
    let rows = records.flatten().map(|record| {
        // A record's position is before the empty lines above it.
        let (line, byte) = record
            .position()
            .map_or((1, 0), |at| (at.line(), at.byte()));
        let rest = text.bytes().skip(byte as usize);
        Row {
            line: line as usize + rest.take_while(|byte| *byte == b'\n').count(),
            cells: Vec::from_iter(record.iter().map(|cell| cell.trim().to_owned())),
        }
    });
    rows.filter(|row| !row.is_remark()).collect()
}

/// The place of the header among the rows, and the columns that make a name. A title such as "Students" may stand above it.
/// A header such as "Email" has no such columns.
fn header(rows: &[Row]) -> Option<(usize, Vec<usize>)> {
    let top = || rows.iter().take(HEADER_ROWS).enumerate();
    let headers = top().filter_map(|(place, row)| Some((place, name_columns(row)?)));
    let best = headers.min_by_key(|(place, _)| rows[*place].filled().count() == 1);
    best.or_else(|| {
        let (place, _) = top().find(|(_, row)| row.column(OTHER).is_some())?;
        Some((place, Vec::new()))
    })
}

fn name_columns(row: &Row) -> Option<Vec<usize>> {
    let column = |known| row.column(known);
    // Beside a column of given names, "Name" means the family name.
    match (column(GIVEN), column(FAMILY), column("name")) {
        (Some(given), Some(family), _)
        | (Some(given), None, Some(family))
        | (None, Some(family), Some(given)) => Some(vec![given, family]),
        (given, family, _) => Some(vec![column(WHOLE).or(given).or(family)?]),
    }
}
