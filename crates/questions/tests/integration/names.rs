//! Lists of students, as people save them.

use questions::{ListRules, NAMES_BYTES_MAX, Roster};

fn students(file: impl AsRef<[u8]>) -> Vec<String> {
    let names = Roster::read(file.as_ref()).expect("a list");
    let again = Roster::read(names.text().as_bytes()).expect("its own text");
    assert_eq!(again.students, names.students);
    names.students
}

fn doubts(file: &str) -> String {
    let names = Roster::read(file.as_bytes()).expect("a list");
    names.warnings.join("\n")
}

#[test]
fn all_these_lists_name_the_same_two_students() {
    let plain = "Ann Lee\nZoë Roy\n";
    for file in [
        plain,
        "\u{feff}Ann Lee\r\n\r\n  Zoë\u{a0} Roy \t\r\n\u{1a}",
        "Ann Lee\rZoë Roy",
        "```csv\nAnn Lee\nZoë Roy\n```\n",
        "# Group B\nName\n\"Ann Lee\"\n\"Zoë Roy\"\n",
        "Ann Lee;;\n;;\nZoë Roy;;\n",
        "Ann\tLee\nZoë\tRoy\n",
        "\"First name\",\"Last name\",\"ID number\",\"Email address\"\nAnn,Lee,1,a@b.c\nZoë,Roy,2,z@b.c\n",
        "sep=;\nNr.;Name;Vorname;Note\n1;Lee;Ann;1,3\n2;Roy;Zoë;2,0\n",
        "Students\n\nID\tSTUDENT_NAME\n1\tAnn Lee\n2\tZoë Roy\n",
        "Student,ID,Section\n    Points Possible,,\nAnn Lee,1,B\nZoë Roy,2,B\nTotal,2,\n",
        "| Name | Group |\n|---|---|\n| Ann Lee | 1 |\n| Zoë Roy | 2 |\n",
        "Name,Remark\nAnn Lee,\"two\nlines\"\nZoë Roy,\n",
    ] {
        assert_eq!(students(file), ["Ann Lee", "Zoë Roy"], "{file:?}");
    }
    let wide = format!("\u{feff}{plain}");
    assert_eq!(
        students(Vec::from_iter(
            wide.encode_utf16().flat_map(u16::to_le_bytes)
        )),
        students(plain)
    );
}

#[test]
fn a_comma_can_be_part_of_a_name() {
    for file in [
        "Lee, Ann\n李明\n",
        "Name\nLee, Ann\n李明\n",
        "Name,ID\n\"Lee, Ann\",1\n李明,2\n",
        "Name;ID\nLee, Ann;1\n李明;2\n",
    ] {
        assert_eq!(students(file), ["Lee, Ann", "李明"], "{file:?}");
    }
}

#[test]
fn so_can_other_delimiters_and_quotation_marks() {
    let file = "Name,ID\n\"Lee, Jr., Al\",1\nA|B; C,2\nJo \"Bud\" Roy,3\n";
    assert_eq!(students(file), ["Lee, Jr., Al", "A|B; C", "Jo \"Bud\" Roy"]);
}

#[test]
fn what_is_left_out_or_comes_twice_is_said() {
    let names = Roster::read(b"Autumn\nName,ID\nAnn,1\n\n,2\nAnn,3\n").unwrap();
    assert_eq!(names.students, ["Ann", "Ann"]);
    assert_eq!(
        names.warnings,
        [
            "line 1: \"Autumn\" is above the header, so it is left out",
            "line 5 names no student, so it is left out",
            "line 6: \"Ann\" comes again, and gets another variant"
        ]
    );
}

#[test]
fn what_is_no_list_is_refused_with_its_cause() {
    let (many, long, large) = (
        "a\n".repeat(1_001),
        "a".repeat(101),
        vec![b'\n'; NAMES_BYTES_MAX + 1],
    );
    let refused: [(&[u8], &str); 9] = [
        (b"Name\n\n", "the list has no names"),
        (b"Ann\nZo\xeb\n", "line 2: the list is not in UTF-8"),
        (
            b"PK\x03\x04[Content_Types]",
            "the file is an Excel workbook",
        ),
        (b"Ann\n\"Bo\nCy\n", "line 2: a quotation mark is not closed"),
        (b"1,Ann,a@b.c\n2,Bo,b@b.c\n", "line 1 has 3 columns"),
        (b"Ann, Bo, Cy, Di", "line 1 has 4 columns"),
        (many.as_bytes(), "line 1001: at most 1,000 students"),
        (long.as_bytes(), "a name has at most 100 characters"),
        (&large, "at most 1 MiB"),
    ];
    for (file, cause) in refused {
        let error = Roster::read(file).unwrap_err();
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn a_header_is_no_student_even_if_the_list_has_no_names() {
    for header in ["Email", "E-mail address", "Username", "Student ID", "学号"] {
        assert_eq!(students(format!("{header}\nann\nbo\n")), ["ann", "bo"]);
    }
    assert_eq!(students("ID,Alumna\n1,Ann\n2,Bo\n"), ["1, Ann", "2, Bo"]);
    assert_eq!(students("Email,Name\na@b.c,Ann\n"), ["Ann"]);
    let unknown = Roster::read(b"Sposti\na@b.c\nb@b.c\n").unwrap();
    assert_eq!(
        unknown.warnings,
        ["line 1: \"Sposti\" counts as a student. If it is a header, delete it"]
    );
}

#[test]
fn a_name_needs_no_letters() {
    assert_eq!(
        students("Ann\n-----\n🙂\n???\n-\n"),
        ["Ann", "🙂", "???", "-"]
    );
}

#[test]
fn a_decomposed_name_keeps_its_bytes_and_gets_a_doubt() {
    for name in [
        "Zoe\u{308}",
        "Андреи\u{306}",
        "か\u{3099}く",
        "\u{1106}\u{1175}",
    ] {
        let file = format!("Ann\n{name}\n");
        assert_eq!(students(&file), ["Ann", name]);
        let said = doubts(&file);
        assert!(said.starts_with("line 2") && said.contains("NFD"), "{said}");
    }
    assert!(doubts("Zoe\u{308}\nJose\u{301}\n").contains("and 1 more have"));
    assert_eq!(doubts("Zoë\nАндрей\nがく\n미\nप्रिया\n"), "");
}

#[test]
fn all_parts_of_a_name_are_read_and_the_way_to_an_old_key_is_said() {
    for (file, name) in [
        (
            "Nombre, Primer apellido, Segundo apellido\nAna,Gil,Paz",
            "Ana Gil Paz",
        ),
        (
            "Apellido paterno;Apellido materno;Nombre(s)\nGil;Paz;Ana",
            "Ana Gil Paz",
        ),
        ("Nombre,Apellido,2º apellido\nAna,Gil,Paz", "Ana Gil Paz"),
        ("Nombre,Apellido 1,Apellido 2\nAna,Gil,", "Ana Gil"),
        ("Nome,Sobrenome,ID\nAna,Gil,1", "Ana Gil"),
        ("Cognome,Nome\nGil,Ana", "Ana Gil"),
        ("学号,名,姓\n1,明,李", "李 明"),
    ] {
        assert_eq!(students(file), [name]);
    }
}

#[test]
fn a_doubt_comes_only_if_a_release_made_sheets_with_other_names() {
    assert!(doubts("Cognome,Nome\nGil,Ana").contains("--names-as 1.0.0"));
    assert!(doubts("Nombre,Apellido,2º apellido\nAna,Gil,Paz").contains("--names-as 1.0.0"));
    assert_eq!(
        doubts("Nome,Sobrenome,Endereço de email\nAna,Gil,a@example.org"),
        ""
    );
}

#[test]
fn a_common_header_is_no_student_and_changes_no_name() {
    for header in [
        "Alumnos",
        "Nombre y apellidos",
        "学生姓名",
        "Nom et prénom",
        "ALUMNO/A",
    ] {
        for file in [
            format!("{header}\nGil, Ana\nLi"),
            format!("{header};Grupo\nAna;A\nLi;B"),
        ] {
            let released = Roster::read_with_rules(file.as_bytes(), ListRules::Release1_1).unwrap();
            assert_eq!(students(&file), released.students[1..]);
            // The group becomes a part of the name.
            assert_eq!(doubts(&file).lines().count(), file.matches("Grupo").count());
        }
        assert_eq!(
            students(format!("2027\nN;{header};Grupo\n1;Ana;A")),
            ["Ana"]
        );
    }
    assert_eq!(students("Ana;Aluno\nLi;Aluno").len(), 2);
}

#[test]
fn a_list_with_whole_names_keeps_them() {
    for (file, name) in [
        ("姓,名,姓名\n李,明,李明", "李明"),
        (
            "Nombre completo,Nombre,Apellido 1\nGil Ana,Ana,Gil",
            "Gil Ana",
        ),
        ("First name,Middle name,Last name\nAnn,May,Lee", "Ann Lee"),
        ("Paterno", "Paterno"),
    ] {
        assert_eq!(students(file), [name]);
        assert_eq!(doubts(file), "");
    }
}

#[test]
fn half_a_name_beside_other_columns_is_said() {
    for file in ["First name,Clan\nLee,Roy", "Called,Surname\nAnn,Lee"] {
        assert_eq!(students(file), ["Lee"]);
        assert!(doubts(file).contains("only from the column"), "{file}");
    }
    assert_eq!(doubts("First name\nAnn"), "");
}

#[test]
fn a_grade_that_becomes_part_of_a_name_gets_a_warning() {
    for (file, warns) in [
        ("Alumnos,Nota\nAna Ejemplo,7\nBeto Prueba,3", true),
        ("Alumnos;Nota\nAna;Aprobado", true),
        ("Ann Lee;1,3\nZoë Roy;", true),
        ("Ann Lee\tB+\nZoë Roy\tA", true),
        ("Name,Grade\nAnn Lee,7", false),
        ("Lee, A\nRoy, Zoë", false),
    ] {
        assert_eq!(doubts(file).contains("grades"), warns, "{file}");
    }
    // Printed sheets depend on the name.
    assert_eq!(students("Alumnos,Nota\nAna,7"), ["Ana, 7"]);
}
