//! Micro-optimisations for hot paths: cloning without allocating, assigning without dropping, and pushing without copying.

/// Implements `Clone` with a `clone_from` that reuses the allocations of the fields, which a derived `Clone` does not.
///
/// A survey (many runs of one scenario) resets its monitors with `clone_from`. For short runs, allocating would take a fifth of the
/// time.
///
/// Write `clone_in_place!(Struct: field, …)` or `clone_in_place!(enum Enum: Variant, …)`. A forgotten field is a compile error.
macro_rules! clone_in_place {
    (enum $Enum:ident: $($Variant:ident),+) => {
        impl Clone for $Enum {
            fn clone(&self) -> Self {
                match self {
                    $($Enum::$Variant(inner) => $Enum::$Variant(inner.clone())),+
                }
            }

            fn clone_from(&mut self, other: &Self) {
                match (self, other) {
                    $(($Enum::$Variant(inner), $Enum::$Variant(other)) => inner.clone_from(other),)+
                    (this, other) => *this = other.clone(),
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

/// Overwrites `empty` without dropping the old value, which must own nothing (such as `None`). This avoids the drop code.
#[inline(always)]
pub(crate) fn fill<T>(empty: &mut T, value: T) {
    std::mem::forget(std::mem::replace(empty, value));
}

/// Appends an item that is constructed directly in the vector. `Vec::push` would build it on the stack and copy it.
#[inline(always)]
pub(crate) fn push<T>(items: &mut Vec<T>, item: impl FnOnce() -> T) {
    // The web build (feature `parts`) prefers the smaller code.
    if cfg!(feature = "parts") {
        items.push(item())
    } else {
        items.extend(std::iter::once_with(item))
    }
}
