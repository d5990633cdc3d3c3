//! The schema of one field of a scenario file: its JSON pointer, its type and its default. [`Setting`] adds typed access to its
//! value.

use std::ops::Deref;

use serde_json::Value as Json;

use crate::scenario::ProtocolKind;

/// A field of a scenario file.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Field {
    /// The JSON pointer. `N` stands for any index of a list, and `KEY` for any name.
    pub pointer: &'static str,
    /// The type and range of allowed values.
    pub form: FieldForm,
    /// The default: a number, 0 or 1 for a flag, or the index of a choice. `None` if there is none, or it depends on other fields.
    pub default: Option<u32>,
    /// The unit of a numeric value.
    pub unit: Unit,
    /// Whether `null` is the same as leaving it out.
    pub is_nullable: bool,
    /// Whether the enclosing object must have this field.
    pub is_required: bool,
    /// Whether the value can't change within a run.
    pub is_fixed: bool,
    /// Whether `read/` checks it by hand, because what is allowed depends on other fields.
    pub(crate) is_checked_by_hand: bool,
    /// One bit for each [`ProtocolKind`] that has this field.
    pub(crate) kinds: u8,
    /// The byte offset of the last segment of `pointer`.
    pub(super) name_start: u8,
}

/// The type and range of a field's value. Ranges include both ends.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum FieldForm {
    /// `true` or `false`.
    Flag,
    /// A whole number in this range.
    Whole(f64, f64),
    /// Any number in this range.
    Number(f64, f64),
    /// One of these names.
    Choice(&'static [&'static str]),
    /// One of the names that this function returns, such as those of the presets.
    Named(fn() -> Vec<String>),
    /// A string with this minimum and maximum number of characters.
    Text(usize, usize),
    /// An object with the fields that are declared inside it.
    Object,
    /// An object with any names, and values of this form.
    Map(&'static FieldForm),
    /// A list with this minimum and maximum number of entries, each of this form.
    List(usize, usize, &'static FieldForm),
    /// Any of these forms.
    Either(&'static [FieldForm]),
    /// The form of the field with this pointer.
    Like(&'static str),
    /// `null`.
    Null,
    /// Any JSON.
    Any,
}

/// The unit of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unit {
    /// No unit.
    Plain,
    /// Milliseconds.
    Ms,
    /// Percent.
    Percent,
    /// Entries of a log.
    Entries,
}

impl Unit {
    /// Sliders hold a value as a whole number of *steps*. Returns how many make one of this unit: a percent is 10,000 millionths.
    pub fn steps(self) -> u64 {
        match self {
            Unit::Percent => 10_000,
            _ => 1,
        }
    }
}

impl Field {
    /// Returns the last segment of the pointer.
    pub fn name(&self) -> &'static str {
        &self.pointer[usize::from(self.name_start)..]
    }

    /// Returns the pointer of the enclosing object.
    pub fn object(&self) -> &'static str {
        &self.pointer[..usize::from(self.name_start) - 1]
    }

    /// Whether this field and all objects that enclose it apply to this kind of protocol.
    pub fn is_for(&self, kind: ProtocolKind) -> bool {
        let mut parents = super::settings().filter(|other| other.pointer == self.object());
        self.has_kind_bit(kind) && parents.all(|parent| parent.is_for(kind))
    }

    /// Like `is_for`, but ignores the enclosing objects.
    pub(crate) fn has_kind_bit(&self, kind: ProtocolKind) -> bool {
        self.kinds & (1 << kind as u8) != 0
    }

    /// Returns the allowed names, if this is a choice.
    pub fn choices(&self) -> &'static [&'static str] {
        match self.form {
            FieldForm::Choice(names) => names,
            _ => &[],
        }
    }

    /// Returns the field's JSON value in a document. `None` if it is missing, or `null` in a nullable field.
    pub fn raw_value<'a>(&self, document: &'a Json) -> Option<&'a Json> {
        // `Json::pointer` would allocate for each name.
        let mut names = self.pointer.split('/').skip(1);
        let value = names.try_fold(document, |object, name| object.get(name))?;
        let counts_as_missing = self.is_nullable && value.is_null();
        (!counts_as_missing).then_some(value)
    }

    /// Returns the value in a valid document, or the default. A flag is 0 or 1, and a choice is the index of its name.
    pub fn number(&self, document: &Json) -> Option<f64> {
        match self.raw_value(document) {
            None => self.default.map(f64::from),
            Some(Json::Bool(on)) => Some(u8::from(*on).into()),
            Some(Json::String(name)) => {
                let index = self.choices().iter().position(|choice| choice == name);
                index.map(|index| index as f64)
            }
            // Adding zero makes the negative zero an ordinary one.
            Some(other) => other.as_f64().map(|number| number + 0.0),
        }
    }

    /// Returns [`Field::number`] as an integer: in millionths for a percentage, else rounded in its own unit.
    pub fn steps(&self, document: &Json) -> Option<u64> {
        let number = self.number(document)?;
        Some((number * self.unit.steps() as f64 + 0.5) as u64)
    }

    /// The name that is chosen in a valid document, or the default.
    pub fn chosen(&self, document: &Json) -> Option<&'static str> {
        self.choices().get(self.number(document)? as usize).copied()
    }
}

/// A field, and the type that it is read as. Durations of the type `u64` are in microseconds, and percentages in
/// millionths.
#[derive(Clone, Copy, Debug)]
pub struct Setting<T> {
    pub(crate) field: &'static Field,
    /// [`Field::default`], decoded.
    pub(crate) default_value: T,
    pub(super) decode: fn(Option<f64>) -> T,
}

impl<T> Setting<T> {
    /// Returns the value in a valid document, or the default.
    #[inline]
    pub(crate) fn get(self, document: &Json) -> T {
        (self.decode)(self.field.number(document))
    }

    /// Returns the value in a valid document, or `None` if the document leaves it out.
    #[inline]
    pub(crate) fn given(self, document: &Json) -> Option<T> {
        self.field.raw_value(document).map(|_| self.get(document))
    }
}

impl<T: PartialEq> Setting<T> {
    /// The first name of a choice that is read as this value.
    pub fn name_of(&self, value: T) -> Option<&'static str> {
        let mut names = (0..).zip(self.field.choices());
        let named = names.find(|(index, _)| (self.decode)(Some(f64::from(*index))) == value);
        named.map(|(_, name)| *name)
    }
}

/// Returns the size of a quorum that is given by name, among this many copies.
pub fn named_quorum(name: &Json, copies: u64) -> Option<u64> {
    match name.as_str()? {
        "majority" | "quorum" => Some(copies / 2 + 1),
        "all" => Some(copies),
        _ => None,
    }
}

impl<T> Deref for Setting<T> {
    type Target = Field;

    fn deref(&self) -> &Field {
        self.field
    }
}
