//! The fields of a scenario file. Each is declared once, and the rest follows from its declaration.
//!
//! ```text
//! /// How many of its last entries a log can still send.           the row in the reference, and the JSON Schema
//! LOG_KEEPS: Option<u32> = "/protocol/log_keeps",
//!     whole(1..=2_000_000).or_none().only(ONE),                    the reader, its limits and its errors
//!     default: "all",                                              the default in words, if it is no plain value
//!     knob: slider("log-keeps", "The log keeps", &[0, 1, 2, 5]),   or CUSTOM, or no_knob("why not")
//!     change: ["a log keeps {}", "a log keeps all its entries"],   the sentence for a change
//!     swarm: between(1, 20).in_percent(30);                        the draw in the swarm
//! ```
//!
//! A setting that counts only beside another one says so before its knob, as in `needs: on(LOG_KEEPS)`. The reference
//! then has a sentence about that, the page leaves out a plain knob that does not count, and the command can say why a
//! change has no effect.
//!
//! The words of a knob and of a change are marked with `msg!`, and the page translates them. The label of an option has
//! the context "option of a setting", and the words for "off" have "value of a setting".
//!
//! A new option goes into `options.rs`, which also makes its field of [`Options`]. The other files declare the fields that
//! `read/` combines into the rest of [`Settings`](super::Settings) and into [`Structure`](super::Structure).
//!
//! Each use has a table of its own. So a program that only reads scenarios has no texts of knobs or of the reference.

/// Declares settings: a constant for each, and the tables of this file.
macro_rules! settings {
    ($(
        $(#[doc = $meaning:literal])+
        $name:ident: $type:ty = $pointer:literal, $reader:expr
        $(, default: $default:literal)?
        $(, needs: $need:expr)?
        $(, knob: $knob:expr)?
        $(, change: $change:expr)?
        $(, swarm: $draw:expr)?;
    )*) => {
        $(
            $(#[doc = $meaning])+
            pub const $name: Setting<$type> = {
                const DECLARED: Declaration<$type> = $reader;
                static FIELD: Field = DECLARED.at($pointer);
                DECLARED.stored_in(&FIELD)
            };
        )*
        pub(super) const FIELDS: &[&Field] = &[$($name.field),*];
        pub(super) const NEEDS: &[(&Field, Condition)] = &[$($(($name.field, $need),)?)*];
        pub(super) const KNOBS: &[(&Field, KnobSpec)] = &[$($(($name.field, $knob),)?)*];
        pub(super) const CHANGES: &[(&Field, &[&str])] = &[$($(($name.field, &$change),)?)*];
        pub(super) const DRAWS: &[(&Field, SwarmDraw)] = &[$($(($name.field, $draw),)?)*];
        pub(super) const REFERENCE: &[FieldDoc] = &[$(FieldDoc {
            field: $name.field,
            meaning: concat!($($meaning),+),
            default: concat!($($default)?),
        }),*];
    };
}

/// Declares settings, and makes [`Options`] from them.
macro_rules! options {
    ($(
        $(#[doc = $meaning:literal])+
        $field:ident, $name:ident: $type:ty = $pointer:literal, $reader:expr
        $(, default: $default:literal)?
        $(, needs: $need:expr)?
        $(, knob: $knob:expr)?
        $(, change: $change:expr)?
        $(, swarm: $draw:expr)?;
    )*) => {
        settings! {$(
            $(#[doc = $meaning])+
            $name: $type = $pointer, $reader
            $(, default: $default)? $(, needs: $need)? $(, knob: $knob)? $(, change: $change)? $(, swarm: $draw)?;
        )*}

        /// The part of [`Settings`](crate::scenario::Settings) that is generated from declarations. Some options count only
        /// beside another setting: see [`Field::need`].
        #[derive(Clone, Debug, PartialEq)]
        #[non_exhaustive]
        pub struct Options {
            $($(#[doc = $meaning])+ pub $field: $type,)*
            /// Many leaders: which of two conflicting writes stays. It follows from `/protocol/conflicts`.
            pub winner: crate::scenario::Winner,
            /// Leaderless: whether each client is its own coordinator. It follows from `/protocol/coordinator`.
            pub clients_coordinate: bool,
            /// The replicas in `/protocol/not_applying`, as bits.
            pub not_applying: u16,
            /// By key, what copies hold before its first write. Empty if the scenario has no `start`.
            pub first_values: Vec<crate::primitives::ids::Value>,
        }

        impl Options {
            /// The options of a scenario that names none.
            pub(crate) const DEFAULT: Options = Options { $($field: $name.usual,)* winner: crate::scenario::Winner::ByConflicts,
                clients_coordinate: false, not_applying: 0, first_values: Vec::new() };

            /// The options of a document that the reader has accepted.
            pub(crate) fn of(document: &serde_json::Value) -> Self {
                Options { $($field: $name.get(document),)* winner: super::protocol::winner(document),
                    clients_coordinate: super::clients_coordinate(document), not_applying: 0, first_values: Vec::new() }
            }
        }
    };
}

/// Describes objects that have a reader of their own. It can take the names of an object's fields from here.
macro_rules! objects {
    ($(
        $($names:ident =)? $object:literal {$(
            $(#[doc = $meaning:literal])+
            $name:literal: $form:expr $(, default: $default:literal)?;
        )*}
    )*) => {
        $(objects!(@names [$($names)?] $($name)*);)*
        pub(super) const REFERENCE: &[FieldDoc] = &[$($(FieldDoc {
            field: &$form.at(concat!($object, "/", $name)),
            meaning: concat!($($meaning),+),
            default: concat!($($default)?),
        },)*)*];
    };
    (@names [] $($name:literal)*) => {};
    (@names [$names:ident] $($name:literal)*) => {
        pub(crate) const $names: &[&str] = &[$($name),*];
    };
}

/// One of a few names, each with what it is read as. The name after `or` is the default.
macro_rules! one_of {
    ($($name:literal => $value:expr),+ $(; or $default:literal)?) => {
        choice(&[$($name),+], &[$($value),+], &[$($default)?], |place| {
            [$($value),+][place.unwrap_or(0.0) as usize]
        })
    };
}

mod condition;
mod declaration;
mod field;
mod leaderless;
mod network;
pub(crate) mod objects;
mod options;
mod protocol;
mod requests;
mod single_leader;
mod uses;

pub use field::{Field, FieldForm, Setting, Unit};
pub use leaderless::*;
pub use network::*;
pub use options::*;
pub use protocol::*;
pub use requests::*;
pub use single_leader::*;
pub use uses::{Control, DrawnValues, FieldDoc, KnobSpec, SwarmDraw};

/// The names of the fields of a script entry.
#[doc(hidden)]
pub const SCRIPT_ENTRY_FIELDS: &[&str] = objects::SCRIPT_ENTRY;

/// One table of all files. The order is that of the lists in errors and in the reference.
macro_rules! table {
    ($name:ident) => {{
        const PARTS: &[&[Row]] = &[
            protocol::$name,
            single_leader::$name,
            leaderless::$name,
            network::$name,
            requests::$name,
            options::$name,
        ];
        PARTS.iter().copied().flatten()
    }};
}

/// All settings: the fields in `protocol`, `network`, `reads`, `writes` and `backups`.
pub fn settings() -> impl Iterator<Item = &'static Field> {
    type Row = &'static Field;
    table!(FIELDS).copied()
}

/// The settings that [`Options`] holds.
pub fn options() -> impl Iterator<Item = &'static Field> {
    options::FIELDS.iter().copied()
}

pub(crate) use condition::usual_spelling;

/// The conditions of the settings that don't always count.
fn needs() -> impl Iterator<Item = &'static (&'static Field, condition::Condition)> {
    type Row = (&'static Field, condition::Condition);
    table!(NEEDS)
}

/// The knobs of settings.
pub fn knobs() -> impl Iterator<Item = &'static (&'static Field, KnobSpec)> {
    type Row = (&'static Field, KnobSpec);
    table!(KNOBS)
}

/// What follows "From now on" if a setting changes. A choice has one sentence for each of its names, in their order.
/// A flag has one for off and one for on. A number has one with `{}` for the amount, and perhaps one for `null`.
pub fn changes() -> impl Iterator<Item = &'static (&'static Field, &'static [&'static str])> {
    type Row = (&'static Field, &'static [&'static str]);
    table!(CHANGES)
}

/// How the swarm draws the settings that depend on no others.
pub fn draws() -> impl Iterator<Item = &'static (&'static Field, SwarmDraw)> {
    type Row = (&'static Field, SwarmDraw);
    table!(DRAWS)
}

/// All fields of a file, settings or not, with their meaning.
pub fn reference() -> impl Iterator<Item = &'static FieldDoc> {
    type Row = FieldDoc;
    table!(REFERENCE).chain(objects::REFERENCE)
}
