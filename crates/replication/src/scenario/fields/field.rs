//! A field as the reader knows it: its place, its form and its default. It has no texts for people.

use std::ops::Deref;

use serde_json::Value as Json;

use crate::scenario::ProtocolKind;

/// A field of a scenario file.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Field {
    /// Its JSON pointer. `N` stands for any place in a list, and `KEY` for any name.
    pub pointer: &'static str,
    /// What can stand there.
    pub form: FieldForm,
    /// Its value if it is left out, as [`Field::number`] counts. `None` if it has none, or if that depends on others.
    pub default: Option<u32>,
    /// What its number counts.
    pub unit: Unit,
    /// Whether `null` is the same as leaving it out.
    pub is_nullable: bool,
    /// Whether its object must have it.
    pub is_required: bool,
    /// Whether it can't change within a run.
    pub is_fixed: bool,
    /// Whether `read/` checks it by hand, because what is allowed depends on other fields.
    pub(crate) has_own_reader: bool,
    /// The kinds of protocol that it is for, as bits.
    pub(crate) kinds: u8,
    /// Where its name begins in `pointer`.
    pub(super) name_at: u8,
}

/// What can stand in a field. Ranges include both ends.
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
    /// One of the names that another part of the program knows, such as the promises.
    Named(fn() -> Vec<String>),
    /// A text with this many characters.
    Text(usize, usize),
    /// An object with the fields that are declared inside it.
    Object,
    /// An object with any names, and values of this form.
    Map(&'static FieldForm),
    /// A list with this many entries of this form.
    List(usize, usize, &'static FieldForm),
    /// Any of these forms.
    Either(&'static [FieldForm]),
    /// The same as in the field with this pointer.
    Like(&'static str),
    /// `null`.
    Null,
    /// Any JSON.
    Any,
}

/// What a number counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unit {
    /// Something that needs no word.
    Plain,
    /// Milliseconds.
    Ms,
    /// Percent.
    Percent,
    /// Entries of a log.
    Entries,
}

impl Unit {
    /// How many of the steps that [`Field::steps`] counts are one of this unit.
    pub fn steps(self) -> u64 {
        match self {
            Unit::Percent => 10_000,
            _ => 1,
        }
    }
}

impl Field {
    /// Its name in its object.
    pub fn name(&self) -> &'static str {
        &self.pointer[usize::from(self.name_at)..]
    }

    /// The pointer of its object.
    pub fn object(&self) -> &'static str {
        &self.pointer[..usize::from(self.name_at) - 1]
    }

    /// Whether it means something under this kind of protocol.
    pub fn is_for(&self, kind: ProtocolKind) -> bool {
        let mut around = super::settings().filter(|other| other.pointer == self.object());
        self.names_kind(kind) && around.all(|object| object.is_for(kind))
    }

    pub(crate) fn names_kind(&self, kind: ProtocolKind) -> bool {
        self.kinds & 1 << kind as u8 != 0
    }

    /// The names that it can have, if it is a choice.
    pub fn choices(&self) -> &'static [&'static str] {
        match self.form {
            FieldForm::Choice(names) => names,
            _ => &[],
        }
    }

    /// What a document has here.
    pub fn written<'a>(&self, document: &'a Json) -> Option<&'a Json> {
        // `Json::pointer` would allocate for each name.
        let mut names = self.pointer.split('/').skip(1);
        let written = names.try_fold(document, |object, name| object.get(name))?;
        (!self.is_nullable || !written.is_null()).then_some(written)
    }

    /// Its value in a valid document, or its default. A flag is 0 or 1, and a choice is the place of its name.
    pub fn number(&self, document: &Json) -> Option<f64> {
        match self.written(document) {
            None => self.default.map(f64::from),
            Some(Json::Bool(on)) => Some(u8::from(*on).into()),
            Some(Json::String(name)) => {
                let place = self.choices().iter().position(|choice| choice == name);
                place.map(|place| place as f64)
            }
            // Adding zero makes the negative zero an ordinary one.
            Some(other) => other.as_f64().map(|number| number + 0.0),
        }
    }

    /// [`Field::number`] in whole steps: millionths for a percentage, else its own unit.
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
    /// [`Field::default`], as it is read.
    pub(crate) usual: T,
    pub(super) decode: fn(Option<f64>) -> T,
}

impl<T> Setting<T> {
    /// Its value in a valid document, or its default.
    #[inline]
    pub(crate) fn get(self, document: &Json) -> T {
        (self.decode)(self.field.number(document))
    }

    /// Its value in a valid document, if that has one.
    #[inline]
    pub(crate) fn given(self, document: &Json) -> Option<T> {
        self.field.written(document).map(|_| self.get(document))
    }
}

impl<T: PartialEq> Setting<T> {
    /// The first name of a choice that is read as this value.
    pub fn name_of(&self, value: T) -> Option<&'static str> {
        let mut names = (0..).zip(self.field.choices());
        let named = names.find(|(place, _)| (self.decode)(Some(f64::from(*place))) == value);
        named.map(|(_, name)| *name)
    }
}

impl<T> Deref for Setting<T> {
    type Target = Field;

    fn deref(&self) -> &Field {
        self.field
    }
}
