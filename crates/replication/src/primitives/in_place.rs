//! Copying, assigning and appending without needless work.

/// Implements `Clone` for a struct or an enum, with a `clone_from` that keeps the memory of its fields. A derived one does not. A survey
/// resets its monitors that way, and for short runs, allocating would take a fifth of the time.
///
/// The compiler notices a forgotten field.
macro_rules! clone_in_place {
    (enum $Enum:ident: $($Variant:ident),+) => {
        impl Clone for $Enum {
            fn clone(&self) -> Self {
                match self {
                    $($Enum::$Variant(it) => $Enum::$Variant(it.clone())),+
                }
            }

            fn clone_from(&mut self, other: &Self) {
                match (self, other) {
                    $(($Enum::$Variant(it), $Enum::$Variant(other)) => it.clone_from(other),)+
                    (it, other) => *it = other.clone(),
                }
            }
        }
    };
    ($Struct:ident: $($field:tt),+) => {
        impl Clone for $Struct {
            fn clone(&self) -> Self {
                $Struct { $($field: self.$field.clone()),+ }
            }

            fn clone_from(&mut self, other: &Self) {
                $(self.$field.clone_from(&other.$field);)+
            }
        }
    };
}
pub(crate) use clone_in_place;

/// Assigns to a place that owns nothing, such as `None`. That needs no code to drop what was there.
#[inline(always)]
pub(crate) fn fill<T>(empty: &mut T, value: T) {
    std::mem::forget(std::mem::replace(empty, value));
}

/// Appends an item that is built where it stays. `Vec::push` builds it on the stack, and copies it.
#[inline(always)]
pub(crate) fn push<T>(items: &mut Vec<T>, item: impl FnOnce() -> T) {
    if cfg!(feature = "parts") {
        items.push(item())
    } else {
        items.extend(std::iter::once_with(item))
    }
}
