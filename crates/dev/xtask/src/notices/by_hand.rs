//! The attributions that no tool finds: Replicascope's own, those of Rust's standard library and of the fonts, and what
//! crates say outside their licence files.

use super::licences::Attribution;
use super::read;
use crate::project::Project;

/// Where to add something, for messages.
pub const PLACE: &str = "ADDITIONS in crates/dev/xtask/src/notices/by_hand.rs";

/// More lines for a crate, each with the file that they come from. The version is given, so that somebody reads that
/// file again after an update.
const ADDITIONS: [(&str, &[&str]); 7] = [
    // icc/LICENSE, and NOTICE.md in its repository. Section 3.2 of the MPL demands that we say where the source is.
    (
        "krilla 0.8.2",
        &[
            "Its ICC profiles are under CC0 1.0. One of its functions comes from resvg, under the Mozilla",
            "Public License 2.0 (https://mozilla.org/MPL/2.0/). Its source: https://crates.io/crates/krilla",
        ],
    ),
    // The end of LICENSE.txt
    (
        "libm 0.2.16",
        &[
            "Copyright (c) 2018 Jorge Aparicio",
            "Copyright © 2005-2020 Rich Felker, et al.",
            "Copyright © 1993,2004 Sun Microsystems",
            "Copyright © 2003-2011 David Schultz",
            "Copyright © 2003-2009 Steven G. Kargl",
            "Copyright © 2003-2009 Bruce D. Evans",
            "Copyright © 2008 Stephen L. Moshier",
            "Copyright © 2017-2018 Arm Limited",
            "Parts come from the CORE-MATH project.",
        ],
    ),
    // scripts/ms-use/COPYING
    (
        "rustybuzz 0.20.1",
        &["Copyright (c) Microsoft Corporation."],
    ),
    // COPYING
    (
        "siphasher 1.0.6",
        &[
            "Copyright 2012-2016 The Rust Project Developers.",
            "Copyright 2016-2026 Frank Denis.",
        ],
    ),
    // NOTICE, the rest of which is about test data
    (
        "subsetter 0.2.6",
        &[
            "Copyright (c) 2018 Yevhenii Reizner",
            "Copyright (c) 2017 Just van Rossum",
        ],
    ),
    // src/spin/LICENSE
    (
        "tracing-core 0.1.37",
        &["Copyright (c) 2014 Mathijs van de Nes"],
    ),
    // COPYRIGHT
    (
        "unicode-bidi 0.3.18",
        &["Copyright 2015, The Servo Project Developers"],
    ),
];

/// The licences of Rust's standard library on our platforms, from the toolchain's `COPYRIGHT-library.html` and from the
/// crates that the library is built with. Some of those are crates that we ship anyway.
const STANDARD_LIBRARY: [(&str, &[&str]); 2] = [
    (
        "MIT",
        &[
            "Copyright (c) The Rust Project Developers (see https://thanks.rust-lang.org)",
            "Copyright (c) 2014 Alex Crichton",
            "Copyright (c) 2015 The Gimli Developers",
            "Copyright (c) 2016-2018 The gimli Developers",
            "Copyright (c) 2016 Amanieu d'Antras",
            "Copyright (c) 2019 The Crossbeam Project Developers",
        ],
    ),
    ("Unicode-3.0", &["Copyright © 1991-2024 Unicode, Inc."]),
];

/// The fonts, each with its licence and the file that has the terms.
const FONTS: [(&str, &str, &str); 2] = [
    ("The font Inter", "OFL-1.1", "LICENSE-Inter"),
    (
        "The font DejaVu Sans Mono",
        "Bitstream-Vera",
        "LICENSE-DejaVu",
    ),
];

/// Whether somebody has read this crate's other files.
pub fn covers(subject: &str) -> bool {
    ADDITIONS.iter().any(|(it, _)| *it == subject)
}

/// Completes the attributions of the packages.
///
/// # Errors
/// If a file can't be read, or an addition is about a version that we no longer ship.
pub fn add(project: &Project, all: &mut Vec<Attribution>) -> Result<(), String> {
    let owned = |lines: &[&str]| {
        lines
            .iter()
            .map(|&line| line.to_owned())
            .collect::<Vec<_>>()
    };
    for (subject, lines) in ADDITIONS {
        if !all.iter().any(|it| it.subject == subject) {
            return Err(format!("we no longer ship {subject}: update it in {PLACE}"));
        }
        for attribution in all.iter_mut().filter(|it| it.subject == subject) {
            attribution.lines.extend(owned(lines));
        }
    }
    for (licence, lines) in STANDARD_LIBRARY {
        let with_licence = all.iter().filter(|it| it.licence == licence);
        let other = with_licence.min_by_key(|it| &it.subject);
        let other = other.ok_or(format!(
            "no crate has the text of {licence}, which the standard library needs"
        ))?;
        all.push(Attribution {
            subject: "Rust's standard library".to_owned(),
            lines: owned(lines),
            ..other.clone()
        });
    }
    let apache = read(&project.root().join("LICENSE-APACHE"))?;
    all.push(Attribution::read(
        "Replicascope, if you choose this licence",
        "Apache-2.0",
        &apache,
    )?);
    for (subject, licence, file) in FONTS {
        all.push(Attribution {
            subject: subject.to_owned(),
            licence: licence.to_owned(),
            lines: Vec::new(),
            terms: read(&project.root().join("crates/renderer/fonts").join(file))?,
        });
    }
    Ok(())
}
