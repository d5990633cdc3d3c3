//! A list of students, as teachers have it: a name on each line, or a table from a spreadsheet or a course platform.
//!
//! A student's questions depend on the bytes of the name. So a change of how names are read needs new [`ListRules`].

use std::collections::BTreeMap;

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
// Release 1.0.0 did not know these. They count only in pairs, because one alone may be somebody's name.
const MORE_GIVEN: &str = "forenames vornamen prénoms prenoms nombres primernombre nome primeironome nomepróprio nomeproprio \
    voornaam förnamn fornamn fornavn etunimi imię imie jméno jmeno ad adı имя 名 名字 名前 이름";
const MORE_FAMILY: &str = "lastnames surnames familynames firstsurname surname1 lastname1 primerapellido 1erapellido 1ºapellido \
    apellido1 apellidopaterno paterno sobrenome apelido apelidos cognome achternaam efternamn efternavn etternavn sukunimi \
    nazwisko příjmení prijmeni soyad soyadı фамилия";
const SECOND_FAMILY: &str = "secondsurname secondlastname surname2 lastname2 segundoapellido 2ºapellido 2oapellido 2doapellido \
    apellido2 apellidomaterno materno";
/// Family names that stand before the given name.
const LEADING_FAMILY: &str = "姓 姓氏 苗字 성";
/// Release 1.1.0 did not know these. They choose a column only in a table that it refused, so all names stay as they were.
const MORE_WHOLE: &str = "alumnos alumnas alumna alumnoa alumnosas alumnado estudiantes nombres nombreyapellido nombreyapellidos \
    nombresyapellidos apellidoynombre apellidosynombre apellidosynombres apellidosnombre nombredelalumno nombredelestudiante \
    participante participantes listadealumnos listadeestudiantes nome nomes nomecompleto nomedoaluno aluno alunos estudante estudantes \
    nomeecognome cognomeenome nominativo studente studenti alunno alunni étudiants etudiant etudiants étudiante élève élèves noms \
    nomcomplet nometprénom nometprenom nomprénom prénometnom prénomnom namen studierende studenten schüler teilnehmende teilnehmerin \
    vorundnachname vollständigername naam namn navn nimi imięinazwisko adsoyad adısoyadı öğrenci фио студент студенты họvàtên họtên \
    nama namalengkap الاسم اسمالطالب 学生姓名 学生 学员 学员姓名 名字 名单 学生名单 學生姓名 學生 氏名 名前 学生氏名 이름 성명 학생 \
    fullnames studentfullname firstandlastname nameandsurname participantname learners pupil pupils attendee attendees roster classlist studentlist";
/// What a list may have in place of names.
const OTHER: &str = "email emails emailaddress emailaddresses mail emailadresse correo correoelectrónico courriel 邮箱 \
    username usernames user users userid login loginid netid benutzername usuario 用户名 \
    id ids idnumber studentid studentids studentnumber studentno studentemail rollno rollnumber matrikelnummer matrícula 学号";
/// Rows that spreadsheets and Canvas put among the students.
const NO_STUDENTS: [&str; 4] = ["total", "sum", "average", "points possible"];

/// Which headings count. The rules of a release give the names, and so the answer key, of the sheets that it made.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ListRules {
    /// Those of 1.0.0 and before.
    Release1_0,
    /// Those of 1.1.0.
    Release1_1,
    /// Today's.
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

/// A list that was read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Roster {
    /// The students, in the order of the list.
    pub students: Vec<String>,
    /// The email addresses of those who share their name with another student, by their index.
    pub emails: BTreeMap<usize, String>,
    /// What was left out or looks odd, in sentences.
    pub doubts: Vec<String>,
}

/// A row that is not empty.
struct Row {
    line: usize,
    cells: Vec<String>,
}

impl Roster {
    /// A class without names: see [`numbered`](crate::numbered).
    pub fn numbered(count: usize) -> Roster {
        Roster {
            students: crate::numbered(count),
            emails: BTreeMap::new(),
            doubts: Vec::new(),
        }
    }

    /// Reads a file in UTF-8 or UTF-16.
    ///
    /// # Errors
    /// One that names the line, what is wrong there, and what to do.
    pub fn read(file: &[u8]) -> Result<Roster, String> {
        Roster::read_by(file, ListRules::Newest)
    }

    /// The same by these rules.
    ///
    /// # Errors
    /// As [`Roster::read`].
    pub fn read_by(file: &[u8], rules: ListRules) -> Result<Roster, String> {
        let text = decoded(file)?;
        let mut names = Roster {
            students: Vec::new(),
            emails: BTreeMap::new(),
            doubts: Vec::new(),
        };
        let listed = listed(&text, rules, &mut names.doubts)?;
        if rules == ListRules::Newest {
            names.doubts.extend(renamed_doubt(&text, &listed));
        }
        names.doubts.extend(decomposed_doubt(&listed));
        let lines = Vec::from_iter(text.lines());
        for (line, name) in listed {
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
                let email = lines.get(line - 1).and_then(|row| email_in(row));
                let email = email.filter(|email| !name.contains(email));
                names
                    .emails
                    .extend(email.map(|email| (names.students.len(), email.to_owned())));
                names.students.push(name);
            }
        }
        let students = &names.students;
        let count = |name: &String| students.iter().filter(|other| *other == name).count();
        names.emails.retain(|index, _| count(&students[*index]) > 1);
        if names.students.is_empty() {
            Err("the list has no names: write one on each line".to_owned())
        } else {
            Ok(names)
        }
    }

    /// A name on each line, with a second column if there are [`Roster::emails`]. Reading this gives the same students,
    /// whatever signs their names have.
    pub fn text(&self) -> String {
        let mut text = String::from(if self.emails.is_empty() {
            ""
        } else {
            "Name;Email\n"
        });
        for (index, name) in self.students.iter().enumerate() {
            if name
                .bytes()
                .any(|byte| byte == b'"' || DELIMITERS.contains(&byte))
            {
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
    let mut words = row.split(|sign: char| sign.is_whitespace() || ",;|\"<>".contains(sign));
    words.find(|word| word.trim_matches('@').contains('@') && word.len() <= NAME_CHARS_MAX)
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

/// A doubt about the first name in Unicode's form NFD. Composing it would change the key of sheets that are already printed.
fn decomposed_doubt(names: &[(usize, String)]) -> Option<String> {
    // Accents, Arabic madda and hamza, the vowels of Hangul, and the voicing marks of kana.
    let combines = |sign: char| matches!(sign, '\u{300}'..='\u{36f}' | '\u{653}'..='\u{655}' | '\u{1161}'..='\u{1175}' | '\u{3099}'..='\u{309a}');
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

/// A doubt if 1.0.0 accepted this list, and gave a student another name.
fn renamed_doubt(text: &str, names: &[(usize, String)]) -> Option<String> {
    let earlier = BTreeMap::from_iter(listed(text, ListRules::Release1_0, &mut Vec::new()).ok()?);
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

/// The names, each with the number of its line.
fn listed(
    text: &str,
    rules: ListRules,
    doubts: &mut Vec<String>,
) -> Result<Vec<(usize, String)>, String> {
    let tables = DELIMITERS.map(|delimiter| (delimiter, rows(text, delimiter)));
    // The right delimiter splits the header, or else most rows.
    let split = |rows: &[Row]| rows.iter().filter(|row| row.cells.len() > 1).count();
    let best = tables.iter().rev().max_by_key(|(_, rows)| {
        let has_columns = header(rows, rules).is_some_and(|(place, _)| rows[place].cells.len() > 1);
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
    let whole = further_header(rows).filter(|_| rules == ListRules::Newest);
    let header = header(rows, rules).or(whole.map(|(place, _)| (place, Vec::new())));
    let (body, mut columns) = match header {
        Some((place, columns)) => {
            doubts.extend(rows[..place].iter().map(|row| {
                let (line, words) = (row.line, quoted(row.cells.join(" ").trim()));
                format!("line {line}: {words} is above the header, so it is left out")
            }));
            let has_others = rows[place].filled().count() > 1 && !columns.is_empty();
            if has_others {
                doubts.extend(columns_doubt(&rows[place], &columns));
            }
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
        let (_, column) = whole.ok_or_else(|| format!(
            "line {line} has {count} columns: call one of them “Name” in a header, or write one name on each line"
        ))?;
        columns = Some(vec![column]);
    }
    if columns.is_none() {
        let has_second_heading = whole.is_some_and(|(index, _)| rows[index].filled().count() > 1);
        doubts.extend(grade_doubt(body, has_second_heading));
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

/// A doubt if a second column that becomes part of the names may hold grades. Dropping it would change the key of sheets that
/// are already printed.
fn grade_doubt(rows: &[Row], has_second_heading: bool) -> Option<String> {
    let is_number = |cell: &str| {
        cell.contains(char::is_numeric)
            && cell
                .chars()
                .all(|sign| sign.is_numeric() || " .,/%+-分".contains(sign))
    };
    let is_letter = |cell: &str| {
        matches!(
            cell.as_bytes(),
            [b'A'..=b'F'] | [b'A'..=b'F', b'+' | b'-' | b'*']
        )
    };
    let mut pairs = rows.iter().filter(|row| row.filled().count() > 1);
    // In a few rows, a letter is an initial.
    let has_letters = pairs
        .clone()
        .filter(|row| row.filled().any(is_letter))
        .count()
        * 2
        > rows.len();
    pairs.find_map(|row| {
        let grade = row
            .filled()
            .find(|cell| is_number(cell) || has_letters && is_letter(cell));
        let cell = grade.or(row.filled().last().filter(|_| has_second_heading))?;
        Some(format!(
            "line {}: {} is printed as a part of the name. If that column has grades, delete it, \
            or call the other column “Name” in a header. That changes the questions",
            row.line,
            quoted(cell)
        ))
    })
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
fn header(rows: &[Row], rules: ListRules) -> Option<(usize, Vec<usize>)> {
    let top = || rows.iter().take(HEADER_ROWS).enumerate();
    let headers = top().filter_map(|(place, row)| Some((place, name_columns(row, rules)?)));
    let best = headers.min_by_key(|(place, _)| rows[*place].filled().count() == 1);
    best.or_else(|| {
        let (place, _) = top().find(|(_, row)| row.column(OTHER).is_some())?;
        Some((place, Vec::new()))
    })
}

/// The row and the column of a heading of [`MORE_WHOLE`]. Only titles stand above it.
fn further_header(rows: &[Row]) -> Option<(usize, usize)> {
    let top = &rows[..rows.len().min(HEADER_ROWS)];
    // In "Ana, Aluno", the word is a role, which other rows have too.
    let heading = |place: usize| {
        let column = top.get(place)?.column(MORE_WHOLE)?;
        let repeats = top[place + 1..]
            .iter()
            .any(|row| row.column(MORE_WHOLE) == Some(column));
        (!repeats).then_some((place, column))
    };
    let titles = top
        .iter()
        .take_while(|row| row.filled().count() == 1)
        .count();
    (0..=titles).rev().find_map(heading)
}

/// A doubt if these columns may give only a part of each name.
fn columns_doubt(header: &Row, columns: &[usize]) -> Option<String> {
    let headings = columns.iter().map(|column| quoted(&header.cells[*column]));
    let (line, headings) = (header.line, Vec::from_iter(headings).join(" + "));
    (columns.len() == 1 && header.column(WHOLE).is_none()).then(|| {
        format!(
            "line {line}: the names come only from the column {headings}. \
            If another column has the rest, call the two “First name” and “Last name”. That changes the questions"
        )
    })
}

fn name_columns(row: &Row, rules: ListRules) -> Option<Vec<usize>> {
    extended_columns(row)
        .filter(|_| rules != ListRules::Release1_0)
        .or_else(|| basic_columns(row))
}

/// The columns of all parts of a name, if they add to the basic ones. So a list that has whole names keeps its questions.
fn extended_columns(row: &Row) -> Option<Vec<usize>> {
    let column = |lists: &[&str]| lists.iter().find_map(|known| row.column(known));
    let given = column(&[GIVEN, MORE_GIVEN, "name"])?;
    let mut columns = match column(&[FAMILY, MORE_FAMILY]) {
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
    match (column(GIVEN), column(FAMILY), column("name")) {
        (Some(given), Some(family), _)
        | (Some(given), None, Some(family))
        | (None, Some(family), Some(given)) => Some(vec![given, family]),
        (given, family, _) => Some(vec![column(WHOLE).or(given).or(family)?]),
    }
}
