//! Parses a class roster: a name on each line, or a table from a spreadsheet or a course platform.
//!
//! A student's questions depend on the bytes of the name. So a change of how names are read needs new [`ListRules`].

use std::collections::BTreeMap;

use text::confusables::is_blank;
use text::escape::quoted;
use text::file::{self, DecodeError};
use text::number::grouped;

use crate::STUDENTS_MAX;

/// The largest list, in bytes.
pub const NAMES_BYTES_MAX: usize = 1 << 20;
const NAME_CHARS_MAX: usize = 100;
/// The header of a table is among this many rows at its top.
const HEADER_ROWS: usize = 10;
/// If several delimiters fit equally well, the first one wins.
const DELIMITERS: [u8; 4] = *b"\t;|,";

// Each constant below is a list of column headings, separated by spaces. A heading is in lower case, with its own spaces removed:
// "Full Name" is "fullname". Earlier ones take precedence.
const FULL_NAME: &str = "fullname studentname studentnames studentsname nameofstudent name names student students participant \
    participants learner sortablename displayname nombrecompleto estudiante alumno teilnehmer étudiant 姓名";
const GIVEN_NAME: &str =
    "firstname firstnames givenname givennames forename first vorname prénom prenom nombre";
const FAMILY_NAME: &str =
    "lastname surname familyname last nachname familienname nom nomdefamille apellido apellidos";
// Not in `ListRules::Release1_0`. These count only if a table has both a given and a family name column, because one of these
// words alone may be a student's name.
const MORE_GIVEN: &str = "forenames vornamen prénoms prenoms nombres primernombre nome primeironome nomepróprio nomeproprio \
    voornaam förnamn fornamn fornavn etunimi imię imie jméno jmeno ad adı имя 名 名字 名前 이름";
const MORE_FAMILY: &str = "lastnames surnames familynames firstsurname surname1 lastname1 primerapellido 1erapellido 1ºapellido \
    apellido1 apellidopaterno paterno sobrenome apelido apelidos cognome achternaam efternamn efternavn etternavn sukunimi \
    nazwisko příjmení prijmeni soyad soyadı фамилия";
const SECOND_FAMILY: &str = "secondsurname secondlastname surname2 lastname2 segundoapellido 2ºapellido 2oapellido 2doapellido \
    apellido2 apellidomaterno materno";
/// Headings of family names in languages that put them before the given name.
const LEADING_FAMILY: &str = "姓 姓氏 苗字 성";
/// Only in `ListRules::Newest`, and only for a table that the rules of 1.1.0 refuse.
/// So the names of all other tables stay the same.
const MORE_FULL_NAME: &str = "alumnos alumnas alumna alumnoa alumnosas alumnado estudiantes nombres nombreyapellido nombreyapellidos \
    nombresyapellidos apellidoynombre apellidosynombre apellidosynombres apellidosnombre nombredelalumno nombredelestudiante \
    participante participantes listadealumnos listadeestudiantes nome nomes nomecompleto nomedoaluno aluno alunos estudante estudantes \
    nomeecognome cognomeenome nominativo studente studenti alunno alunni étudiants etudiant etudiants étudiante élève élèves noms \
    nomcomplet nometprénom nometprenom nomprénom prénometnom prénomnom namen studierende studenten schüler teilnehmende teilnehmerin \
    vorundnachname vollständigername naam namn navn nimi imięinazwisko adsoyad adısoyadı öğrenci фио студент студенты họvàtên họtên \
    nama namalengkap الاسم اسمالطالب 学生姓名 学生 学员 学员姓名 名字 名单 学生名单 學生姓名 學生 氏名 名前 学生氏名 이름 성명 학생 \
    fullnames studentfullname firstandlastname nameandsurname participantname learners pupil pupils attendee attendees roster classlist studentlist";
/// Headings of columns that identify a student without a name.
const IDENTIFIER: &str = "email emails emailaddress emailaddresses mail emailadresse correo correoelectrónico courriel 邮箱 \
    username usernames user users userid login loginid netid benutzername usuario 用户名 \
    id ids idnumber studentid studentids studentnumber studentno studentemail rollno rollnumber matrikelnummer matrícula 学号";
/// Rows that spreadsheets and Canvas put among the students.
const SUMMARY_ROWS: [&str; 4] = ["total", "sum", "average", "points possible"];

/// Which headings are recognised. The rules of an earlier release reproduce its names, and so the answer keys of its sheets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ListRules {
    /// The rules of 1.0.0 and before.
    Release1_0,
    /// The rules of 1.1.0.
    Release1_1,
    /// The current rules.
    #[default]
    Newest,
}

impl ListRules {
    /// The earlier rules, by the version of their release.
    pub const RELEASED: [(&str, ListRules); 2] = [
        ("1.0.0", ListRules::Release1_0),
        ("1.1.0", ListRules::Release1_1),
    ];
}

/// A parsed list of students.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Roster {
    /// The students, in the order of the list.
    pub students: Vec<String>,
    /// The email addresses of those who share their name with another student, by their index.
    pub emails: BTreeMap<usize, String>,
    /// Warnings about lines that were left out or look odd.
    pub warnings: Vec<String>,
}

/// A row that is not empty.
struct Row {
    line: usize,
    cells: Vec<String>,
}

impl Roster {
    /// A class without names: see [`numbered_names`](crate::numbered_names).
    pub fn numbered(count: usize) -> Roster {
        Roster {
            students: crate::numbered_names(count),
            emails: BTreeMap::new(),
            warnings: Vec::new(),
        }
    }

    /// Reads a file in UTF-8 or UTF-16.
    ///
    /// # Errors
    /// A message with the line, what is wrong there, and what to do.
    pub fn read(file: &[u8]) -> Result<Roster, String> {
        Roster::read_with_rules(file, ListRules::Newest)
    }

    /// Like [`Roster::read`], with the given rules.
    ///
    /// # Errors
    /// As [`Roster::read`].
    pub fn read_with_rules(file: &[u8], rules: ListRules) -> Result<Roster, String> {
        let text = decode(file)?;
        let mut roster = Roster {
            students: Vec::new(),
            emails: BTreeMap::new(),
            warnings: Vec::new(),
        };
        // Each name, with the number of its line.
        let names = parse_names(&text, rules, &mut roster.warnings)?;
        if rules == ListRules::Newest {
            // Warn if older rules would read other names.
            roster.warnings.extend(renamed_warning(&text, &names));
        }
        roster.warnings.extend(decomposed_warning(&names));
        let lines = Vec::from_iter(text.lines());
        for (line, name) in names {
            let name = Vec::from_iter(name.split_whitespace()).join(" ");
            if name.chars().count() > NAME_CHARS_MAX {
                let name = quoted(&name);
                return Err(format!(
                    "line {line}: {name} is not allowed: a name has at most {NAME_CHARS_MAX} characters"
                ));
            }
            if roster.students.len() == STUDENTS_MAX {
                let max = grouped(STUDENTS_MAX as u64);
                return Err(format!("line {line}: at most {max} students are allowed"));
            }
            if roster.students.contains(&name) {
                let name = quoted(&name);
                let warning = format!("line {line}: {name} comes again, and gets another variant");
                roster.warnings.push(warning);
            }
            if is_blank_or_rule(&name) || SUMMARY_ROWS.contains(&name.to_lowercase().as_str()) {
                let warning = format!("line {line} names no student, so it is left out");
                roster.warnings.push(warning);
            } else {
                let email = lines.get(line - 1).and_then(|row| email_in(row));
                let email = email.filter(|email| !name.contains(email));
                let index = roster.students.len();
                roster
                    .emails
                    .extend(email.map(|email| (index, email.to_owned())));
                roster.students.push(name);
            }
        }
        let students = &roster.students;
        // An email address is kept only to tell namesakes apart.
        let count = |name: &String| students.iter().filter(|other| *other == name).count();
        roster
            .emails
            .retain(|index, _| count(&students[*index]) > 1);
        if roster.students.is_empty() {
            Err("the list has no names: write one on each line".to_owned())
        } else {
            Ok(roster)
        }
    }

    /// A name on each line, with a second column if there are [`Roster::emails`]. Reading this gives the same students,
    /// whatever characters their names have.
    pub fn text(&self) -> String {
        let mut text = String::new();
        if !self.emails.is_empty() {
            text += "Name;Email\n";
        }
        for (index, name) in self.students.iter().enumerate() {
            let needs_quotes = |byte| byte == b'"' || DELIMITERS.contains(&byte);
            if name.bytes().any(needs_quotes) {
                text += &format!("\"{}\"", name.replace('"', "\"\""));
            } else {
                text += name;
            }
            text.extend(self.emails.get(&index).map(|email| format!(";{email}")));
            text.push('\n');
        }
        text
    }
}

/// The first email address in a row.
fn email_in(row: &str) -> Option<&str> {
    let mut words = row.split(|c: char| c.is_whitespace() || ",;|\"<>".contains(c));
    words.find(|word| word.trim_matches('@').contains('@') && word.len() <= NAME_CHARS_MAX)
}

/// Decodes the file, with `\n` as the line ending.
fn decode(file: &[u8]) -> Result<String, String> {
    if file.len() > NAMES_BYTES_MAX {
        let max = NAMES_BYTES_MAX >> 20;
        return Err(format!("the list is too large: at most {max} MiB"));
    }
    let text = file::to_text(file).and_then(|text| match text.split_once('\0') {
        Some((before, _)) => Err(DecodeError::Encoding {
            line: before.matches('\n').count() + 1,
        }),
        None => Ok(text),
    });
    text.map_err(|why| match why {
        DecodeError::Encoding { line } => {
            format!("line {line}: the list is not in UTF-8: save it as UTF-8, or as “CSV UTF-8”")
        }
        DecodeError::Binary(_) => why.message("save the list as CSV or text"),
    })
}

/// A warning about the first name in Unicode's form NFD. Composing it would change the key of sheets that are already printed.
fn decomposed_warning(names: &[(usize, String)]) -> Option<String> {
    // Accents, Arabic madda and hamza, the vowels of Hangul, and the voicing marks of kana.
    let combines = |c: char| matches!(c, '\u{300}'..='\u{36f}' | '\u{653}'..='\u{655}' | '\u{1161}'..='\u{1175}' | '\u{3099}'..='\u{309a}');
    let mut decomposed = names.iter().filter(|(_, name)| name.contains(combines));
    let (line, name) = decomposed.next()?;
    let subject = match decomposed.count() {
        0 => format!("{} has", quoted(name)),
        more => format!("{} and {more} more have", quoted(name)),
    };
    Some(format!(
        "line {line}: {subject} letters that are saved in parts (Unicode NFD). \
        If you type such a name again, it may get other questions. Keep this list to make the answer key"
    ))
}

/// A warning if 1.0.0 accepted this list, and gave a student another name.
fn renamed_warning(text: &str, names: &[(usize, String)]) -> Option<String> {
    let earlier =
        BTreeMap::from_iter(parse_names(text, ListRules::Release1_0, &mut Vec::new()).ok()?);
    names.iter().find_map(|(line, name)| {
        let old = earlier.get(line).filter(|old| old.trim() != name.trim())?;
        Some(format!(
            "line {line}: {} was {} in Replicascope 1.0.0, and so had other questions. \
            For the key of sheets from 1.0.0, add --names-as 1.0.0 to the command, or list the names as they are on those sheets",
            quoted(name.trim()),
            quoted(old.trim())
        ))
    })
}

/// Extracts the names, each with its line number.
fn parse_names(
    text: &str,
    rules: ListRules,
    warnings: &mut Vec<String>,
) -> Result<Vec<(usize, String)>, String> {
    let tables = DELIMITERS.map(|delimiter| (delimiter, parse_rows(text, delimiter)));
    // The right delimiter splits the header, or else most rows.
    let split = |rows: &[Row]| rows.iter().filter(|row| row.cells.len() > 1).count();
    let best = tables.iter().rev().max_by_key(|(_, rows)| {
        let has_columns = header(rows, rules).is_some_and(|(index, _)| rows[index].cells.len() > 1);
        (has_columns, split(rows))
    });
    let (delimiter, rows) = best.expect("there are delimiters");
    let spans_lines = |row: &&Row| row.cells.iter().any(|cell| cell.contains('\n'));
    if let Some(row) = rows.last().filter(spans_lines)
        && text.matches('"').count() % 2 == 1
    {
        let line = row.line;
        return Err(format!("line {line}: a quotation mark is not closed"));
    }
    let fallback = (rules == ListRules::Newest).then(|| fallback_header(rows));
    let fallback = fallback.flatten();
    let header = header(rows, rules).or(fallback.map(|(index, _)| (index, Vec::new())));
    let (body, mut columns) = match header {
        Some((index, columns)) => {
            warnings.extend(rows[..index].iter().map(|row| {
                let (line, cells) = (row.line, quoted(row.cells.join(" ").trim()));
                format!("line {line}: {cells} is above the header, so it is left out")
            }));
            let selects_columns = rows[index].filled().count() > 1 && !columns.is_empty();
            if selects_columns {
                warnings.extend(columns_warning(&rows[index], &columns));
            }
            (&rows[index + 1..], selects_columns.then_some(columns))
        }
        None => {
            warnings.extend(unknown_header_warning(rows));
            (&rows[..], None)
        }
    };
    let wide = Vec::from_iter(body.iter().filter(|row| row.filled().count() > 2));
    if columns.is_none() && wide.len() * 2 > body.len() {
        let (line, count) = (wide[0].line, wide[0].filled().count());
        let (_, column) = fallback.ok_or_else(|| format!(
            "line {line} has {count} columns: call one of them “Name” in a header, or write one name on each line"
        ))?;
        columns = Some(vec![column]);
    }
    if columns.is_none() {
        let has_second_heading =
            fallback.is_some_and(|(index, _)| rows[index].filled().count() > 1);
        warnings.extend(grade_warning(body, has_second_heading));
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
    /// The cells that are not empty.
    fn filled(&self) -> impl Iterator<Item = &str> {
        let cells = self.cells.iter().map(String::as_str);
        cells.filter(|cell| !cell.is_empty())
    }

    /// The column of the first of the `known` headings that this row has.
    fn column(&self, known: &str) -> Option<usize> {
        let normalise = |cell: &String| {
            cell.to_lowercase()
                .replace(|c: char| !c.is_alphanumeric(), "")
        };
        let headings = Vec::from_iter(self.cells.iter().map(normalise));
        let mut known = known.split_whitespace();
        known.find_map(|word| headings.iter().position(|heading| heading == word))
    }

    /// Whether it is a comment, the line under a header in Markdown, or Excel's hint at the delimiter.
    fn is_ignored(&self) -> bool {
        let first = self.filled().next().unwrap_or_default();
        let is_comment = first.starts_with("# ") || first.starts_with("sep=");
        is_comment || is_blank_or_rule(&self.cells.concat())
    }
}

/// Whether a text is blank or a horizontal rule. A single such character may stand for somebody.
fn is_blank_or_rule(text: &str) -> bool {
    let is_gap = |c: char| is_blank(c) || DELIMITERS.map(char::from).contains(&c);
    let visible = || text.chars().filter(|c| !is_gap(*c));
    let is_stroke = |c: char| "-=_:+*~`".contains(c) || ('─'..='╿').contains(&c);
    visible().count() != 1 && visible().all(is_stroke)
}

/// A warning if a second column that becomes part of the names may hold grades. Dropping it would change the key of sheets that
/// are already printed.
fn grade_warning(rows: &[Row], has_second_heading: bool) -> Option<String> {
    let is_number = |cell: &str| {
        cell.contains(char::is_numeric)
            && cell
                .chars()
                .all(|c| c.is_numeric() || " .,/%+-分".contains(c))
    };
    let is_letter = |cell: &str| {
        matches!(
            cell.as_bytes(),
            [b'A'..=b'F'] | [b'A'..=b'F', b'+' | b'-' | b'*']
        )
    };
    let mut pairs = rows.iter().filter(|row| row.filled().count() > 1);
    // In a few rows, a letter is an initial.
    let with_letter = pairs.clone().filter(|row| row.filled().any(is_letter));
    let has_letters = with_letter.count() * 2 > rows.len();
    pairs.find_map(|row| {
        let grade = row
            .filled()
            .find(|cell| is_number(cell) || has_letters && is_letter(cell));
        let second = has_second_heading.then(|| row.filled().last()).flatten();
        let cell = grade.or(second)?;
        Some(format!(
            "line {}: {} is printed as a part of the name. If that column has grades, delete it, \
            or call the other column “Name” in a header. That changes the questions",
            row.line,
            quoted(cell)
        ))
    })
}

/// A warning if all rows but the first have an address or a number.
fn unknown_header_warning(rows: &[Row]) -> Option<String> {
    let is_of_id = |c: char| c == '@' || c.is_ascii_digit();
    let has_id = |row: &Row| row.filled().any(|cell| cell.contains(is_of_id));
    let (first, rest) = rows.split_first()?;
    (rest.len() > 1 && !has_id(first) && rest.iter().all(has_id)).then(|| {
        let (line, cells) = (first.line, quoted(first.cells.join(" ").trim()));
        format!("line {line}: {cells} counts as a student. If it is a header, delete it")
    })
}

fn parse_rows(text: &str, delimiter: u8) -> Vec<Row> {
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
    rows.filter(|row| !row.is_ignored()).collect()
}

/// The index of the header among the rows, and the columns that make a name. A title such as "Students" may stand above it.
/// A header such as "Email" has no such columns.
fn header(rows: &[Row], rules: ListRules) -> Option<(usize, Vec<usize>)> {
    let top = || rows.iter().take(HEADER_ROWS).enumerate();
    let headers = top().filter_map(|(index, row)| Some((index, name_columns(row, rules)?)));
    let best = headers.min_by_key(|(index, _)| rows[*index].filled().count() == 1);
    best.or_else(|| {
        let (index, _) = top().find(|(_, row)| row.column(IDENTIFIER).is_some())?;
        Some((index, Vec::new()))
    })
}

/// The row and the column of a heading of [`MORE_FULL_NAME`]. Only titles stand above it.
fn fallback_header(rows: &[Row]) -> Option<(usize, usize)> {
    let top = &rows[..rows.len().min(HEADER_ROWS)];
    // In "Ana, Aluno", the word is a role, which other rows have too.
    let heading = |index: usize| {
        let column = top.get(index)?.column(MORE_FULL_NAME)?;
        let repeats = top[index + 1..]
            .iter()
            .any(|row| row.column(MORE_FULL_NAME) == Some(column));
        (!repeats).then_some((index, column))
    };
    let titles = top.iter().take_while(|row| row.filled().count() == 1);
    (0..=titles.count()).rev().find_map(heading)
}

/// A warning if these columns may give only a part of each name.
fn columns_warning(header: &Row, columns: &[usize]) -> Option<String> {
    let headings = columns.iter().map(|column| quoted(&header.cells[*column]));
    let (line, headings) = (header.line, Vec::from_iter(headings).join(" + "));
    (columns.len() == 1 && header.column(FULL_NAME).is_none()).then(|| {
        format!(
            "line {line}: the names come only from the column {headings}. \
            If another column has the rest, call the two “First name” and “Last name”. That changes the questions"
        )
    })
}

fn name_columns(row: &Row, rules: ListRules) -> Option<Vec<usize>> {
    if rules == ListRules::Release1_0 {
        return basic_columns(row);
    }
    extended_columns(row).or_else(|| basic_columns(row))
}

/// The columns of all parts of a name, if they add to the basic ones. So a list that has whole names keeps its questions.
fn extended_columns(row: &Row) -> Option<Vec<usize>> {
    let column = |lists: &[&str]| lists.iter().find_map(|known| row.column(known));
    let given = column(&[GIVEN_NAME, MORE_GIVEN, "name"])?;
    let mut columns = match column(&[FAMILY_NAME, MORE_FAMILY]) {
        Some(family) => vec![given, family],
        None => vec![row.column(LEADING_FAMILY)?, given],
    };
    columns.extend(row.column(SECOND_FAMILY));
    let basic = basic_columns(row).unwrap_or_default();
    let keeps_basic = basic.iter().all(|column| columns.contains(column));
    (keeps_basic && columns.len() > basic.len()).then_some(columns)
}

/// The columns that release 1.0.0 read.
fn basic_columns(row: &Row) -> Option<Vec<usize>> {
    let column = |known| row.column(known);
    // Beside a column of given names, "Name" means the family name.
    match (column(GIVEN_NAME), column(FAMILY_NAME), column("name")) {
        (Some(given), Some(family), _)
        | (Some(given), None, Some(family))
        | (None, Some(family), Some(given)) => Some(vec![given, family]),
        (given, family, _) => Some(vec![column(FULL_NAME).or(given).or(family)?]),
    }
}
