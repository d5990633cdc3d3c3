//! Language tags, such as `es` and `pt-BR`: validation, and matching them with the available languages.

/// Returns the names of the catalogues to try for a tag, the most exact one first: `es-MX`, `es`.
///
/// # Errors
/// If the tag is malformed. The error says what is allowed.
pub fn catalogues_for(tag: &str) -> Result<Vec<&str>, &'static str> {
    let primary = tag.split('-').next().unwrap_or_default();
    let is_primary_valid =
        (2..=3).contains(&primary.len()) && primary.bytes().all(|byte| byte.is_ascii_alphabetic());
    let is_subtag = |subtag: &str| {
        (1..=8).contains(&subtag.len()) && subtag.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    if !is_primary_valid || tag.len() > 35 || !tag.split('-').all(is_subtag) {
        return Err("the tag of a language is allowed, as es or pt-BR");
    }
    Ok(if primary == tag {
        vec![tag]
    } else {
        vec![tag, primary]
    })
}

/// The first language that a browser asks for and the site offers. A region does not count, so `es-MX` gets `es`.
pub fn best_match<'a>(asked: &[impl AsRef<str>], offered: &[&'a str]) -> Option<&'a str> {
    asked.iter().find_map(|tag| {
        let language = tag.as_ref().split('-').next()?;
        offered
            .iter()
            .copied()
            .find(|candidate| candidate.eq_ignore_ascii_case(language))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_gets_the_first_of_its_languages_that_the_site_has() {
        let gets = |asked: &[&str]| best_match(asked, &["en", "es", "zh"]);
        assert_eq!(gets(&["ca", "es-ES", "en"]), Some("es"));
        assert_eq!(gets(&["en-US", "es"]), Some("en"));
        assert_eq!(gets(&["ZH-Hans-CN"]), Some("zh"));
        assert_eq!(gets(&["de", "est"]), None);
    }
}
