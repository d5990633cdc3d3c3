//! The `const` builder for field declarations, as in `ms(limits::TIMEOUT_MS).default_to(100).only(SINGLE_LEADER)`.
//!
//! A function such as [`flag`] or [`ms`] gives the field's JSON type and how it is decoded, and methods add the default and
//! restrictions. All of this runs at compile time.
//!
//! Every value is first read as an `f64`: a flag is 0 or 1, and a choice is the index of its name. `decoded_as(default, decode)`
//! says how that number becomes the typed value. `with_default(raw, decoded)` sets the default in both forms.

use std::ops::RangeInclusive;

pub(super) use text::msg;

pub(super) use super::condition::{Condition, is, is_not, on, several};
pub(super) use super::field::{Field, FieldForm, Setting, Unit};
pub(super) use super::metadata::*;
pub(super) use crate::scenario::limits;

// One bit for each `ProtocolKind`, for `Declaration::only`.
pub(super) const SINGLE_LEADER: u8 = 0b001;
pub(super) const MULTI_LEADER: u8 = 0b010;
pub(super) const LEADERLESS: u8 = 0b100;

/// A [`Setting`] under construction, which has no JSON pointer yet.
#[derive(Clone, Copy)]
pub(super) struct Declaration<T> {
    field: Field,
    default: T,
    /// Converts the result of [`Field::number`].
    decode: fn(Option<f64>) -> T,
}

/// A field that is not read as one value, such as an object or a list.
pub(super) const fn form(form: FieldForm) -> Declaration<()> {
    let field = Field {
        pointer: "",
        form,
        default: None,
        unit: Unit::Plain,
        is_nullable: false,
        is_required: false,
        is_fixed: false,
        is_checked_by_hand: false,
        kinds: SINGLE_LEADER | MULTI_LEADER | LEADERLESS,
        name_start: 0,
    };
    Declaration {
        field,
        default: (),
        decode: |_| (),
    }
}

pub(super) const fn object() -> Declaration<()> {
    form(FieldForm::Object)
}

pub(super) const fn list(
    count: RangeInclusive<usize>,
    item: &'static FieldForm,
) -> Declaration<()> {
    form(FieldForm::List(*count.start(), *count.end(), item))
}

/// The name of a client, a key, a node or a region.
pub(super) const NAME: FieldForm = FieldForm::Text(1, limits::NAME_CHARS);

/// `true` or `false`, with this default.
pub(super) const fn flag(default: bool) -> Declaration<bool> {
    let flag = form(FieldForm::Flag).decoded_as(default, |on| on == Some(1.0));
    flag.with_default(default as u32, default)
}

pub(super) const fn uint(range: RangeInclusive<u64>) -> Declaration<u32> {
    let uint = FieldForm::Whole(*range.start() as f64, *range.end() as f64);
    form(uint).decoded_as(0, |number| number.unwrap_or(0.0) as u32)
}

/// A number of copies, or the name of a size that depends on the replication factor.
pub(super) const fn quorum_size() -> Declaration<u32> {
    const FORMS: &[FieldForm] = &[
        uint(limits::NODES).field.form,
        FieldForm::Choice(&["majority", "quorum", "all"]),
    ];
    let mut size = uint(limits::NODES);
    size.field.form = FieldForm::Either(FORMS);
    size
}

pub(super) const fn number(range: RangeInclusive<f64>) -> Declaration<f64> {
    let number = FieldForm::Number(*range.start(), *range.end());
    form(number).decoded_as(0.0, |number| number.unwrap_or(0.0))
}

/// Whole milliseconds, read as microseconds.
pub(super) const fn ms(range: RangeInclusive<u64>) -> Declaration<u64> {
    uint(range).unit(Unit::Ms).decoded_as(0, ms_to_us)
}

/// Milliseconds with decimals, read as microseconds.
pub(super) const fn fractional_ms(range: RangeInclusive<f64>) -> Declaration<u64> {
    float_ms(range).decoded_as(0, ms_to_us)
}

/// Milliseconds with decimals, read as they are.
pub(super) const fn float_ms(range: RangeInclusive<f64>) -> Declaration<f64> {
    number(range).unit(Unit::Ms)
}

/// A percentage, read as millionths. The default is 0.
pub(super) const fn percent() -> Declaration<u32> {
    let percent_to_ppm = |percent: Option<f64>| (percent.unwrap_or(0.0) * 10_000.0 + 0.5) as u32;
    let percent = number(limits::LOSS_PERCENT).unit(Unit::Percent);
    percent.decoded_as(0, percent_to_ppm).with_default(0, 0)
}

/// One of `names`, decoded as the matching entry of `values`. `default` is a slice with the default's name, or empty if there is
/// no default. Called by `one_of!`.
pub(super) const fn choice<T: Copy>(
    names: &'static [&'static str],
    values: &[T],
    default: &[&str],
    decode: fn(Option<f64>) -> T,
) -> Declaration<T> {
    let choice = form(FieldForm::Choice(names)).decoded_as(values[0], decode);
    let [default] = default else { return choice };
    // A `const fn` has neither iterators nor `==` on strings.
    let mut index = 0;
    while !names[index].eq_ignore_ascii_case(default) {
        index += 1;
    }
    choice.with_default(index as u32, values[index])
}

fn ms_to_us(ms: Option<f64>) -> u64 {
    (ms.unwrap_or(0.0) * 1000.0 + 0.5) as u64
}

impl Declaration<u32> {
    /// With this default.
    pub(super) const fn default_to(self, default: u32) -> Self {
        self.with_default(default, default)
    }

    /// `None` if it is left out or `null`.
    pub(super) const fn or_none(self) -> Declaration<Option<u32>> {
        let decode = |number: Option<f64>| number.map(|number| number as u32);
        self.nullable().decoded_as(None, decode)
    }
}

impl Declaration<u64> {
    /// With this default, in milliseconds.
    pub(super) const fn default_to(self, default_ms: u32) -> Self {
        self.with_default(default_ms, default_ms as u64 * 1000)
    }

    /// `None` if it is left out or `null`.
    pub(super) const fn or_none(self) -> Declaration<Option<u64>> {
        self.nullable()
            .decoded_as(None, |ms| ms.map(|_| ms_to_us(ms)))
    }
}

impl Declaration<f64> {
    /// With this default.
    pub(super) const fn default_to(self, default: u32) -> Self {
        self.with_default(default, default as f64)
    }
}

impl<T: Copy> Declaration<T> {
    /// Restricts the field to these kinds of protocol. If it is inside `/protocol`, the other kinds refuse it.
    pub(super) const fn only(mut self, kinds: u8) -> Self {
        self.field.kinds = kinds;
        self
    }

    pub(super) const fn unit(mut self, unit: Unit) -> Self {
        self.field.unit = unit;
        self
    }

    /// Accepts `null` as equivalent to leaving the field out.
    pub(super) const fn nullable(mut self) -> Self {
        self.field.is_nullable = true;
        self
    }

    pub(super) const fn required(mut self) -> Self {
        self.field.is_required = true;
        self
    }

    /// Marks a part of the [`Structure`](crate::scenario::Structure): a change starts a new run.
    pub(super) const fn fixed(mut self) -> Self {
        self.field.is_fixed = true;
        self
    }

    /// Leaves validation to `read/`, which uses narrower limits that depend on other fields.
    pub(super) const fn checked_by_hand(mut self) -> Self {
        self.field.is_checked_by_hand = true;
        self
    }

    pub(super) const fn at(self, pointer: &'static str) -> Field {
        let mut name_start = pointer.len();
        while pointer.as_bytes()[name_start - 1] != b'/' {
            name_start -= 1;
        }
        Field {
            pointer,
            name_start: name_start as u8,
            ..self.field
        }
    }

    pub(super) const fn stored_in(self, field: &'static Field) -> Setting<T> {
        Setting {
            field,
            default_value: self.default,
            decode: self.decode,
        }
    }

    const fn with_default(mut self, raw: u32, decoded: T) -> Self {
        (self.field.default, self.default) = (Some(raw), decoded);
        self
    }

    const fn decoded_as<U>(self, default: U, decode: fn(Option<f64>) -> U) -> Declaration<U> {
        Declaration {
            field: self.field,
            default,
            decode,
        }
    }
}
