//! Which plural form a language has for a count. The rule is written as gettext's `Plural-Forms`.

/// The rule of English, and of a catalogue that names none.
pub const ENGLISH_PLURAL: &str = "nplurals=2; plural=(n != 1);";
/// Arabic has this many forms, and no language has more.
const FORMS_MAX: usize = 6;
/// The length of the longest formula, in bytes. It also limits how deep the reader goes.
const FORMULA_MAX: usize = 400;
/// The operators between two numbers, from the one that binds least. The longer of two that begin alike comes first.
const LEVELS: [&[&str]; 6] = [
    &["||"],
    &["&&"],
    &["==", "!="],
    &["<=", ">=", "<", ">"],
    &["+", "-"],
    &["*", "/", "%"],
];

/// A rule that has been checked.
#[derive(Debug)]
pub struct Plural {
    /// How many forms the language has.
    pub forms: usize,
    /// An expression of C in `n`.
    formula: String,
}

impl Plural {
    /// Reads a rule.
    ///
    /// # Errors
    /// What is wrong with the rule.
    pub fn read(rule: &str) -> Result<Plural, String> {
        let example = || format!("only a rule of gettext is allowed, such as “{ENGLISH_PLURAL}”");
        let rule = String::from_iter(rule.split_whitespace());
        let parts = rule.strip_prefix("nplurals=");
        let parts = parts.and_then(|rest| rest.split_once(";plural="));
        let (forms, formula) = parts.ok_or_else(example)?;
        let forms = forms.parse().ok().filter(|it| (1..=FORMS_MAX).contains(it));
        let forms = forms.ok_or_else(|| format!("only 1 to {FORMS_MAX} forms are allowed"))?;
        if formula.len() > FORMULA_MAX {
            return Err(format!("at most {FORMULA_MAX} characters are allowed"));
        }
        let formula = formula.trim_end_matches(';').to_owned();
        let plural = Plural { forms, formula };
        // The rules of all languages look only at the last two digits, and at whether a number is small.
        for count in 0..200 {
            let form = plural.form(count).ok_or_else(example)?;
            if form >= forms {
                let last = forms - 1;
                return Err(format!(
                    "for n = {count} it gives the form {form}. Only 0 to {last} are allowed"
                ));
            }
        }
        Ok(plural)
    }

    /// The number of the form for this count, from 0.
    pub fn form(&self, n: u64) -> Option<usize> {
        let rest = &self.formula;
        let mut formula = Formula { rest, n };
        let form = formula.choice().filter(|_| formula.rest.is_empty())?;
        usize::try_from(form).ok()
    }
}

/// Computes a formula while it reads it. Each step gives `None` for a mistake.
struct Formula<'a> {
    rest: &'a str,
    n: u64,
}

impl Formula<'_> {
    fn takes(&mut self, mark: &str) -> bool {
        let rest = self.rest.strip_prefix(mark);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn choice(&mut self) -> Option<u64> {
        let condition = self.operation(0)?;
        if !self.takes("?") {
            return Some(condition);
        }
        let yes = self.choice().filter(|_| self.takes(":"))?;
        let no = self.choice()?;
        Some(if condition != 0 { yes } else { no })
    }

    fn operation(&mut self, level: usize) -> Option<u64> {
        let Some(operators) = LEVELS.get(level) else {
            return self.number();
        };
        let mut left = self.operation(level + 1)?;
        while let Some(operator) = operators.iter().find(|it| self.takes(it)) {
            let right = self.operation(level + 1)?;
            left = match *operator {
                "||" => u64::from(left != 0 || right != 0),
                "&&" => u64::from(left != 0 && right != 0),
                "==" => u64::from(left == right),
                "!=" => u64::from(left != right),
                "<=" => u64::from(left <= right),
                ">=" => u64::from(left >= right),
                "<" => u64::from(left < right),
                ">" => u64::from(left > right),
                "+" => left.wrapping_add(right),
                "-" => left.wrapping_sub(right),
                "*" => left.wrapping_mul(right),
                "/" => left.checked_div(right)?,
                _ => left.checked_rem(right)?,
            };
        }
        Some(left)
    }

    fn number(&mut self) -> Option<u64> {
        if self.takes("n") {
            return Some(self.n);
        } else if self.takes("!") {
            return Some(u64::from(self.number()? == 0));
        } else if self.takes("(") {
            return self.choice().filter(|_| self.takes(")"));
        }
        let rest = self.rest.trim_start_matches(|it: char| it.is_ascii_digit());
        let digits = &self.rest[..self.rest.len() - rest.len()];
        self.rest = rest;
        digits.parse().ok()
    }
}
