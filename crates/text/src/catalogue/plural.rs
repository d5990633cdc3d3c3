//! Chooses a language's plural form for a count, by a rule in the syntax of gettext's `Plural-Forms` header.

/// The rule of English, and of a catalogue that names none.
pub const ENGLISH_PLURAL: &str = "nplurals=2; plural=(n != 1);";
/// Arabic has this many forms, and no language has more.
const FORMS_MAX: usize = 6;
/// The length of the longest formula, in bytes. It also limits the depth of the recursion.
const FORMULA_MAX: usize = 400;
/// The binary operators, from the lowest precedence to the highest. `<=` comes before `<`, so that it is tried first.
const OPERATORS_BY_PRECEDENCE: [&[&str]; 6] = [
    &["||"],
    &["&&"],
    &["==", "!="],
    &["<=", ">=", "<", ">"],
    &["+", "-"],
    &["*", "/", "%"],
];

/// A validated plural rule.
#[derive(Debug)]
pub struct PluralRule {
    /// How many forms the language has.
    pub form_count: usize,
    /// A C expression in `n` that gives the index of the form.
    formula: String,
}

impl PluralRule {
    /// Parses and validates a rule.
    ///
    /// # Errors
    /// What is wrong with the rule.
    pub fn parse(rule: &str) -> Result<PluralRule, String> {
        let example = || format!("only a rule of gettext is allowed, such as “{ENGLISH_PLURAL}”");
        let rule = String::from_iter(rule.split_whitespace());
        let parts = rule.strip_prefix("nplurals=");
        let parts = parts.and_then(|rest| rest.split_once(";plural="));
        let (form_count, formula) = parts.ok_or_else(example)?;
        let form_count = form_count
            .parse()
            .ok()
            .filter(|form_count| (1..=FORMS_MAX).contains(form_count));
        let form_count =
            form_count.ok_or_else(|| format!("only 1 to {FORMS_MAX} forms are allowed"))?;
        if formula.len() > FORMULA_MAX {
            return Err(format!("at most {FORMULA_MAX} characters are allowed"));
        }
        let formula = formula.trim_end_matches(';').to_owned();
        let plural = PluralRule {
            form_count,
            formula,
        };
        // The rules of all languages look only at the last two digits, and at whether a number is small.
        for count in 0..200 {
            let form = plural.form_index(count).ok_or_else(example)?;
            if form >= form_count {
                let last = form_count - 1;
                return Err(format!(
                    "for n = {count} it gives the form {form}. Only 0 to {last} are allowed"
                ));
            }
        }
        Ok(plural)
    }

    /// The index of the form for the count `n`. `None` if the formula is malformed or divides by zero.
    pub fn form_index(&self, n: u64) -> Option<usize> {
        let rest = &self.formula;
        let mut evaluator = Evaluator { rest, n };
        let form = evaluator.conditional()?;
        if !evaluator.rest.is_empty() {
            return None;
        }
        usize::try_from(form).ok()
    }
}

/// A recursive-descent parser that evaluates a formula as it reads it. Each step returns `None` for an error.
struct Evaluator<'a> {
    rest: &'a str,
    n: u64,
}

impl Evaluator<'_> {
    /// Skips `token` if it comes next, and returns whether it did.
    fn consume(&mut self, token: &str) -> bool {
        let rest = self.rest.strip_prefix(token);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    /// `condition ? yes : no`, or only the condition.
    fn conditional(&mut self) -> Option<u64> {
        let condition = self.binary(0)?;
        if !self.consume("?") {
            return Some(condition);
        }
        let yes = self.conditional()?;
        if !self.consume(":") {
            return None;
        }
        let no = self.conditional()?;
        Some(if condition != 0 { yes } else { no })
    }

    fn binary(&mut self, level: usize) -> Option<u64> {
        let Some(operators) = OPERATORS_BY_PRECEDENCE.get(level) else {
            return self.operand();
        };
        let mut left = self.binary(level + 1)?;
        while let Some(operator) = operators.iter().find(|token| self.consume(token)) {
            let right = self.binary(level + 1)?;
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

    fn operand(&mut self) -> Option<u64> {
        if self.consume("n") {
            return Some(self.n);
        } else if self.consume("!") {
            return Some(u64::from(self.operand()? == 0));
        } else if self.consume("(") {
            let value = self.conditional()?;
            return self.consume(")").then_some(value);
        }
        let rest = self
            .rest
            .trim_start_matches(|next: char| next.is_ascii_digit());
        let digits = &self.rest[..self.rest.len() - rest.len()];
        self.rest = rest;
        digits.parse().ok()
    }
}
