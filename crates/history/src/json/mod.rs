//! A JSON parser for histories: scalars are compared by their exact value, and no object may have a field twice.
//!
//! A number is kept as its decimal digits, and never as a float. So 0.1 is exactly 0.1, and `1`, `1.0` and `10e-1`
//! are the same value. Two integers beyond 2^53 stay different.

use std::borrow::Cow;
use std::fmt;
use std::ops::Range;

pub use decimal::Decimal;

use text::confusables::is_blank;
pub use text::escape::quoted;

mod decimal;

/// A JSON scalar.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scalar {
    /// `null`.
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// A number, by its value.
    Number(Decimal),
    /// A string.
    Text(String),
}

/// Any JSON.
#[derive(Clone, Debug)]
pub enum Json {
    /// A value.
    Scalar(Scalar),
    /// An array.
    List(Vec<Json>),
    /// An object, in the order of the file.
    Object(Fields),
}

/// The fields of an object, in the order of the file.
pub type Fields = Vec<(Cow<'static, str>, Json)>;

/// The names that most fields have. These are borrowed instead of allocated.
const COMMON_FIELD_NAMES: [&str; 9] = [
    "session", "op", "key", "value", "invoke", "return", "from", "to", "ok",
];

/// Why a text is not JSON.
#[derive(Debug)]
pub struct Malformed {
    /// The byte offset of the error.
    pub at: usize,
    /// What is allowed there.
    pub allowed: &'static str,
}

/// The advice for single or typographic quotes.
const USE_STRAIGHT_QUOTES: &str = "write straight double quotes, as \"session\"";
/// How deep arrays and objects may be nested.
const DEPTH_MAX: u32 = 4;
/// How many values a text may have. That is enough for a list of all writes of the longest history (its `version_order`).
const VALUES_MAX: usize = 2_100_000;
/// How large the exponent of a number may be, either way.
const EXPONENT_MAX: i32 = 1_000_000;

/// Reads one JSON text.
///
/// # Errors
/// If it is not JSON, is nested too deeply, has a field twice, or has a number that is too
/// large.
pub fn parse(text: &str) -> Result<Json, Malformed> {
    let mut reader = Reader {
        text,
        offset: 0,
        values: 0,
    };
    let json = reader.value(0)?;
    reader.skip_space();
    if reader.offset < text.len() {
        return reader.error("nothing after the end of the object");
    }
    Ok(json)
}

/// A recursive-descent parser.
struct Reader<'a> {
    text: &'a str,
    offset: usize,
    /// How many values have been read.
    values: usize,
}

impl Reader<'_> {
    fn error<T>(&self, allowed: &'static str) -> Result<T, Malformed> {
        Err(Malformed {
            at: self.offset,
            allowed,
        })
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.offset).copied()
    }

    /// Consumes `byte` if it comes next, and returns whether it did.
    fn eat(&mut self, byte: u8) -> bool {
        let is_next = self.peek() == Some(byte);
        self.offset += usize::from(is_next);
        is_next
    }

    /// Skips spaces, also those that other programs put into a text, such as no-break spaces.
    fn skip_space(&mut self) {
        loop {
            match self.peek() {
                Some(b' ' | b'\t' | b'\r' | b'\n') => self.offset += 1,
                // A character that is not ASCII.
                Some(0x80..) => match self.text[self.offset..].chars().next() {
                    Some(next) if is_blank(next) => self.offset += next.len_utf8(),
                    _ => return,
                },
                _ => return,
            }
        }
    }

    fn keyword(&mut self, word: &str, scalar: Scalar) -> Result<Json, Malformed> {
        if !self.text[self.offset..].starts_with(word) {
            return self.error("a JSON value");
        }
        self.offset += word.len();
        Ok(Json::Scalar(scalar))
    }

    fn value(&mut self, depth: u32) -> Result<Json, Malformed> {
        self.skip_space();
        self.values += 1;
        match self.peek() {
            _ if self.values > VALUES_MAX => self.error("at most 2,100,000 values in one object"),
            Some(b'n') => self.keyword("null", Scalar::Null),
            Some(b't') => self.keyword("true", Scalar::Bool(true)),
            Some(b'f') => self.keyword("false", Scalar::Bool(false)),
            Some(b'"') => Ok(Json::Scalar(Scalar::Text(self.string()?))),
            Some(b'-' | b'0'..=b'9') => Ok(Json::Scalar(Scalar::Number(self.number()?))),
            Some(b'[' | b'{') if depth == DEPTH_MAX => {
                self.error("arrays and objects at most 4 deep")
            }
            Some(b'[') => self.list(depth + 1),
            Some(b'{') => self.object(depth + 1),
            _ if self.is_odd_quote() => self.error(USE_STRAIGHT_QUOTES),
            _ => self.error("a JSON value"),
        }
    }

    /// Whether the next character is a quote, but not one of JSON.
    fn is_odd_quote(&self) -> bool {
        self.text[self.offset..].starts_with(['\'', '“', '”', '„', '‘', '’', '«', '»'])
    }

    fn list(&mut self, depth: u32) -> Result<Json, Malformed> {
        self.offset += 1;
        let mut items = Vec::new();
        loop {
            self.skip_space();
            // A comma after the last item is allowed.
            if self.eat(b']') {
                return Ok(Json::List(items));
            }
            items.push(self.value(depth)?);
            self.skip_space();
            if !self.eat(b',') && self.peek() != Some(b']') {
                return self.error("a comma or ]");
            }
        }
    }

    fn object(&mut self, depth: u32) -> Result<Json, Malformed> {
        self.offset += 1;
        let first = self.offset;
        let mut fields = Fields::new();
        loop {
            self.skip_space();
            if self.eat(b'}') {
                return match duplicate_field(&fields) {
                    None => Ok(Json::Object(fields)),
                    Some(index) => Err(Malformed {
                        at: self.field_offset(index, first, depth)?,
                        allowed: "each field once",
                    }),
                };
            }
            if self.is_odd_quote() {
                return self.error(USE_STRAIGHT_QUOTES);
            }
            if self.peek() != Some(b'"') {
                return self.error("the name of a field, in quotes");
            }
            let name = self.name()?;
            self.skip_space();
            if !self.eat(b':') {
                return self.error("a colon");
            }
            let value = self.value(depth)?;
            fields.push((name, value));
            self.skip_space();
            if !self.eat(b',') && self.peek() != Some(b'}') {
                return self.error("a comma or }");
            }
        }
    }

    /// Where a field of an object begins. `first` is the offset after the opening brace. The object has been read before, so
    /// nothing in it is wrong.
    fn field_offset(&mut self, index: usize, first: usize, depth: u32) -> Result<usize, Malformed> {
        self.offset = first;
        for _ in 0..index {
            self.skip_space();
            self.name()?;
            self.skip_space();
            self.eat(b':');
            self.value(depth)?;
            self.skip_space();
            self.eat(b',');
        }
        self.skip_space();
        Ok(self.offset)
    }

    fn name(&mut self) -> Result<Cow<'static, str>, Malformed> {
        let rest = &self.text[self.offset + 1..];
        let is_next = |name: &&&str| {
            let after = rest.strip_prefix(**name);
            after.is_some_and(|after| after.starts_with('"'))
        };
        let Some(known) = COMMON_FIELD_NAMES.iter().find(is_next) else {
            return self.string().map(Cow::Owned);
        };
        self.offset += known.len() + 2;
        Ok(Cow::Borrowed(known))
    }

    fn string(&mut self) -> Result<String, Malformed> {
        self.offset += 1;
        let mut string = String::new();
        loop {
            let begin = self.offset;
            while !matches!(self.peek(), None | Some(b'"' | b'\\' | 0..0x20)) {
                self.offset += 1;
            }
            string.push_str(&self.text[begin..self.offset]);
            match self.peek() {
                Some(b'"') => {
                    self.offset += 1;
                    return Ok(string);
                }
                Some(b'\\') => {
                    self.offset += 1;
                    string.push(self.escaped()?);
                }
                _ => return self.error("a string without control characters, and its end"),
            }
        }
    }

    fn escaped(&mut self) -> Result<char, Malformed> {
        let character = match self.peek() {
            Some(same @ (b'"' | b'\\' | b'/')) => char::from(same),
            Some(b'b') => '\u{8}',
            Some(b'f') => '\u{c}',
            Some(b'n') => '\n',
            Some(b'r') => '\r',
            Some(b't') => '\t',
            Some(b'u') => return self.unicode(),
            _ => return self.error("an escape of JSON"),
        };
        self.offset += 1;
        Ok(character)
    }

    fn unicode(&mut self) -> Result<char, Malformed> {
        let begin = self.offset;
        let first = self.code_unit()?;
        let mut code = first;
        if (0xd800..0xdc00).contains(&first) && self.eat(b'\\') {
            let second = self.code_unit()?;
            if (0xdc00..0xe000).contains(&second) {
                code = 0x1_0000 + ((first - 0xd800) << 10) + (second - 0xdc00);
            }
        }
        char::from_u32(code).ok_or(Malformed {
            at: begin,
            allowed: "surrogates in pairs",
        })
    }

    fn code_unit(&mut self) -> Result<u32, Malformed> {
        let digits = self.text.get(self.offset + 1..self.offset + 5);
        match digits {
            Some(digits)
                if self.peek() == Some(b'u') && digits.bytes().all(|b| b.is_ascii_hexdigit()) =>
            {
                self.offset += 5;
                Ok(u32::from_str_radix(digits, 16).unwrap_or(0))
            }
            _ => self.error("u and four hexadecimal digits"),
        }
    }

    fn digits(&mut self) -> Result<Range<usize>, Malformed> {
        let begin = self.offset;
        while matches!(self.peek(), Some(b'0'..=b'9')) {
            self.offset += 1;
        }
        if begin == self.offset {
            return self.error("a digit");
        }
        Ok(begin..self.offset)
    }

    fn number(&mut self) -> Result<Decimal, Malformed> {
        let begin = self.offset;
        let negative = self.eat(b'-');
        let whole = self.digits()?;
        if whole.len() > 1 && self.text[whole.clone()].starts_with('0') {
            self.offset = begin;
            return self.error("a number without leading zeros");
        }
        let mut fraction = 0..0;
        if self.eat(b'.') {
            fraction = self.digits()?;
        }
        let mut power = 0;
        if self.eat(b'e') || self.eat(b'E') {
            let is_negative_power = match self.peek() {
                Some(sign @ (b'-' | b'+')) => {
                    self.offset += 1;
                    sign == b'-'
                }
                _ => false,
            };
            let size = self.digits()?;
            let size = self.text[size].parse::<i32>().ok();
            let Some(size) = size.filter(|size| *size <= EXPONENT_MAX) else {
                return self.error("an exponent from -1000000 to 1000000");
            };
            power = if is_negative_power { -size } else { size };
        }
        let (whole, fraction) = (&self.text[whole], &self.text[fraction]);
        Ok(Decimal::new(negative, whole, fraction, power))
    }
}

/// The index of a field whose name an earlier one has too.
fn duplicate_field(fields: &Fields) -> Option<usize> {
    if fields.len() <= 16 {
        let mut indices = 0..fields.len();
        return indices.find(|index| {
            let mut before = fields[..*index].iter();
            before.any(|(name, _)| *name == fields[*index].0)
        });
    }
    let names = fields.iter().enumerate();
    let mut names: Vec<(&str, usize)> = names.map(|(index, (name, _))| (&**name, index)).collect();
    names.sort_unstable();
    names
        .array_windows()
        .find_map(|[(a, _), (b, index)]| (a == b).then_some(*index))
}

impl fmt::Display for Scalar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Scalar::Null => f.write_str("null"),
            Scalar::Bool(true) => f.write_str("true"),
            Scalar::Bool(false) => f.write_str("false"),
            Scalar::Number(number) => number.fmt(f),
            Scalar::Text(text) => f.write_str(&quoted(text)),
        }
    }
}

impl fmt::Display for Json {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Json::Scalar(scalar) => scalar.fmt(f),
            Json::List(_) => f.write_str("an array"),
            Json::Object(_) => f.write_str("an object"),
        }
    }
}

/// A text as JSON, in quotes.
pub fn text(text: &str) -> String {
    let mut json = String::from("\"");
    for character in text.chars() {
        match character {
            '"' | '\\' => json.extend(['\\', character]),
            '\0'..' ' | '\u{7f}' => json += &format!("\\u{:04x}", u32::from(character)),
            _ => json.push(character),
        }
    }
    json.push('"');
    json
}

#[cfg(test)]
mod tests {
    use super::*;

    fn number(text: &str) -> Decimal {
        match parse(text) {
            Ok(Json::Scalar(Scalar::Number(number))) => number,
            other => panic!("{text}: {other:?}"),
        }
    }

    #[test]
    fn numbers_are_compared_by_value() {
        let ascending = [
            "-1e400",
            "-9007199254740993",
            "-9007199254740992",
            "-10",
            "-2",
            "-1.5",
            "-0.001",
            "0",
            "1e-999999",
            "0.00099",
            "0.1",
            "0.10000000000000001",
            "1",
            "1.5",
            "9",
            "10",
            "9007199254740992",
            "9007199254740993",
            "18446744073709551616",
            "18446744073709551617",
            "1e400",
        ];
        for (left, one) in ascending.iter().enumerate() {
            for (right, other) in ascending.iter().enumerate() {
                let order = number(one).cmp(&number(other));
                assert_eq!(order, left.cmp(&right), "{one} {other}");
            }
        }
        for (one, other) in [
            ("1", "1.0"),
            ("1", "10e-1"),
            ("1", "0.1E+1"),
            ("0", "-0"),
            ("0", "0.00e7"),
            ("120", "1.2e2"),
            ("0.012", "12e-3"),
        ] {
            assert_eq!(number(one), number(other), "{one} {other}");
        }
    }

    #[test]
    fn what_is_written_is_read_again() {
        for text in [
            "0",
            "-1",
            "1.5",
            "-0.001",
            "120",
            "1e300",
            "1e-300",
            "123456.789",
        ] {
            assert_eq!(number(&number(text).to_string()), number(text), "{text}");
        }
        assert_eq!(number("-12.50").to_string(), "-12.5");
        assert_eq!(number("0.050").to_string(), "0.05");
        assert_eq!(number("1200").to_string(), "1200");
    }

    #[test]
    fn it_agrees_with_another_reader_of_json() {
        let texts = [
            "",
            " ",
            "nul",
            "null",
            "nulll",
            "true",
            "[]",
            "[1 2]",
            "{}",
            "{\"a\":}",
            "{\"a\" 1}",
            "{a:1}",
            "01",
            "-",
            "1.",
            ".5",
            "1e",
            "1e+",
            "+1",
            "\"",
            "\"a",
            "\"\\q\"",
            "\"\\u12\"",
            "\"\\u00e9\\n\"",
            "\"\\ud83d\\ude00\"",
            "\"\\ud83d\"",
            "\"\\ude00\"",
            "\"\\ud83dx\"",
            "\"\t\"",
            "[[[1]]]",
            "{\"a\":[1,{\"b\":null}]}",
            "1 2",
            "NaN",
            "-0.0e-5",
            "\"é\"",
        ];
        for text in texts {
            let theirs = serde_json::from_str::<serde_json::Value>(text);
            match (parse(text), theirs) {
                (Ok(Json::Scalar(Scalar::Text(ours))), Ok(theirs)) => {
                    assert_eq!(Some(&*ours), theirs.as_str());
                }
                (ours, theirs) => assert_eq!(ours.is_ok(), theirs.is_ok(), "{text}: {ours:?}"),
            }
        }
        assert!(parse("{\"a\":1,\"a\":2}").is_err());
        // Spaces of other programs and a comma after the last item are allowed.
        assert!(parse("\u{a0}1\u{200b}").is_ok());
        assert!(parse("{\"a\":[1,],\"b\":2,}").is_ok());
        assert!(parse("{,}").is_err() && parse("[1,,]").is_err());
        assert!(parse("[[[[[1]]]]]").is_err());
        assert!(parse("1e1000001").is_err());
    }
}
