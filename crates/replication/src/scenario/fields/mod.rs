//! The schema of a scenario file. Each field is declared once, and its validation, reference entry, UI control ("knob"), caption
//! and coverage in the randomised tests ("swarm") are generated from that declaration.
//!
//! ```text
//! /// How many of its last entries a log can still send.           the row in the reference, and the JSON Schema
//! LOG_KEEPS: Option<u32> = "/protocol/log_keeps",
//!     uint(1..=2_000_000).or_none().only(SINGLE_LEADER),           the type, its range and its errors
//!     default: "all",                                              the default as text, if it is not a plain value
//!     knob: slider("log-keeps", "The log keeps", &[0, 1, 2, 5]),   or CUSTOM, or no_knob("why not")
//!     change: ["a log keeps {}", "a log keeps all its entries"],   the captions for a change during a run
//!     swarm: between(1, 20).in_percent(30);                        the values that the swarm tests, and how often
//! ```
//!
//! A setting that has an effect only together with another one says so before its knob, as in `needs: on(LOG_KEEPS)`. The
//! reference then mentions that, the web app hides a plain knob that has no effect, and the CLI can say why a change has none.
//!
//! The texts of a knob and of a change are marked with `msg!`, and the web app translates them. The label of an option has
//! the context "option of a setting", and the text for "off" has "value of a setting".
//!
//! A new option goes into `options.rs`, which also makes its field of [`Options`]. The other files declare the fields that
//! `read/` combines into the rest of [`Settings`](super::Settings) and into [`Structure`](super::Structure).
//!
//! The macros put each part of the declarations in a table of its own (`FIELDS`, `KNOBS`, `REFERENCE` and so on). So a program that
//! only reads scenarios does not link the texts of the knobs or of the reference.

/// Declares settings: a constant for each, and the calling module's tables (`FIELDS`, `KNOBS` and so on).
macro_rules! settings {
    ($(
        $(#[doc = $meaning:literal])+
        $name:ident: $type:ty = $pointer:literal, $declaration:expr
        $(, default: $default:literal)?
        $(, needs: $need:expr)?
        $(, knob: $knob:expr)?
        $(, change: $change:expr)?
        $(, swarm: $swarm_draw:expr)?;
    )*) => {
        $(
            $(#[doc = $meaning])+
            pub const $name: Setting<$type> = {
                const DECLARED: Declaration<$type> = $declaration;
                static FIELD: Field = DECLARED.at($pointer);
                DECLARED.stored_in(&FIELD)
            };
        )*
        pub(super) const FIELDS: &[&Field] = &[$($name.field),*];
        pub(super) const NEEDS: &[(&Field, Condition)] = &[$($(($name.field, $need),)?)*];
        pub(super) const KNOBS: &[(&Field, KnobSpec)] = &[$($(($name.field, $knob),)?)*];
        pub(super) const CHANGES: &[(&Field, &[&str])] = &[$($(($name.field, &$change),)?)*];
        pub(super) const DRAWS: &[(&Field, SwarmDraw)] = &[$($(($name.field, $swarm_draw),)?)*];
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
        $field:ident, $name:ident: $type:ty = $pointer:literal, $declaration:expr
        $(, default: $default:literal)?
        $(, needs: $need:expr)?
        $(, knob: $knob:expr)?
        $(, change: $change:expr)?
        $(, swarm: $swarm_draw:expr)?;
    )*) => {
        settings! {$(
            $(#[doc = $meaning])+
            $name: $type = $pointer, $declaration
            $(, default: $default)? $(, needs: $need)? $(, knob: $knob)? $(, change: $change)? $(, swarm: $swarm_draw)?;
        )*}

        /// The part of [`Settings`](crate::scenario::Settings) that is generated from declarations. Some options have an
        /// effect only together with another setting: see [`Field::need`].
        #[derive(Clone, Debug, PartialEq)]
        #[non_exhaustive]
        pub struct Options {
            $($(#[doc = $meaning])+ pub $field: $type,)*
            /// Many leaders: which of two conflicting writes stays. Derived from `/protocol/conflicts`.
            pub winner: crate::scenario::Winner,
            /// Leaderless: whether each client is its own coordinator. Derived from `/protocol/coordinator`.
            pub clients_coordinate: bool,
            /// The replicas in `/protocol/not_applying`, as bits.
            pub not_applying: u16,
            /// By key, what copies hold before its first write. Empty if the scenario has no `start`.
            pub first_values: Vec<crate::primitives::ids::Value>,
        }

        impl Options {
            /// The options of a scenario that names none.
            pub(crate) const DEFAULT: Options = Options { $($field: $name.default_value,)* winner: crate::scenario::Winner::ByConflicts,
                clients_coordinate: false, not_applying: 0, first_values: Vec::new() };

            /// The options of a document that the reader has accepted.
            pub(crate) fn of(document: &serde_json::Value) -> Self {
                Options { $($field: $name.get(document),)* winner: super::protocol::winner(document),
                    clients_coordinate: super::clients_coordinate(document), not_applying: 0, first_values: Vec::new() }
            }
        }
    };
}

/// Documents the objects that have hand-written readers. `NAME =` also defines a constant that lists the object's field names.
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

/// Declares a choice among a few names, each with the value that it is read as. The closure maps a name's index to that value.
macro_rules! one_of {
    ($($name:literal => $value:expr),+ $(; default $default:literal)?) => {
        choice(&[$($name),+], &[$($value),+], &[$($default)?], |index| {
            [$($value),+][index.unwrap_or(0.0) as usize]
        })
    };
}

mod condition;
mod declaration;
mod field;
mod leaderless;
mod metadata;
mod network;
pub(crate) mod objects;
mod options;
mod protocol;
mod requests;
mod single_leader;

pub use field::{Field, FieldForm, Setting, Unit, named_quorum};
pub use leaderless::*;
pub use metadata::{Control, DrawnValues, FieldDoc, KnobSpec, SwarmDraw};
pub use network::*;
pub use options::*;
pub use protocol::*;
pub use requests::*;
pub use single_leader::*;

/// The names of the fields of a script entry.
#[doc(hidden)]
pub const SCRIPT_ENTRY_FIELDS: &[&str] = objects::SCRIPT_ENTRY;

/// Concatenates one kind of table from all modules. The order is that of the lists in errors and in the reference.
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

pub(crate) use condition::canonical_choice;

/// The conditions of the settings that don't always have an effect.
fn needs() -> impl Iterator<Item = &'static (&'static Field, condition::Condition)> {
    type Row = (&'static Field, condition::Condition);
    table!(NEEDS)
}

/// The knobs of settings.
pub fn knobs() -> impl Iterator<Item = &'static (&'static Field, KnobSpec)> {
    type Row = (&'static Field, KnobSpec);
    table!(KNOBS)
}

/// The captions that follow "From now on" if a setting changes. A choice has one sentence for each of its names, in their order.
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
