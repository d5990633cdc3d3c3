//! A new value fills its copy from below: the copy as it was lies on top for a moment, and a style sheet wipes it away.

use scene::Shape;
use scene::stage::Actor;
use yew::prelude::*;

use crate::paint::shapes;
use crate::platform;

/// A copy that changes again within this time snaps, or a busy stage would never rest. In milliseconds.
const REST_MS: f64 = 250.0;

#[derive(Default)]
struct Filling {
    actor: Option<Actor>,
    changed_ms: f64,
    /// The shapes that are being wiped away.
    old: Vec<Shape>,
}

/// What lies on top of a copy. Only running time fills it: a slider and a jump show their picture at once.
#[hook]
pub fn use_filling(actor: Option<&Actor>, is_playing: bool) -> Html {
    let (state, finished_ms) = (use_mut_ref(Filling::default), use_state(|| 0.0));
    let mut filling = state.borrow_mut();
    let before = std::mem::replace(&mut filling.actor, actor.cloned());
    if let Some((before, actor)) = before.zip(actor)
        && before.shapes[before.cylinder.clone()] != actor.shapes[actor.cylinder.clone()]
    {
        let now_ms = platform::now_ms();
        let fills = is_playing
            && before.rect == actor.rect
            && now_ms > filling.changed_ms + REST_MS
            && !platform::prefers_still();
        filling.changed_ms = now_ms;
        filling.old = if fills {
            before.shapes[before.cylinder].to_vec()
        } else {
            Vec::new()
        };
    }
    if filling.old.is_empty() || *finished_ms == filling.changed_ms {
        return Html::default();
    }
    let changed_ms = filling.changed_ms;
    let onanimationend = Callback::from(move |_| finished_ms.set(changed_ms));
    html! {
        <g key={filling.changed_ms as u64} class="old-value" aria-hidden="true" {onanimationend}>{ shapes(&filling.old) }</g>
    }
}
