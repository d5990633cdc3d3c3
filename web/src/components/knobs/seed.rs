//! The Settings tab's field for the random seed. The same seed gives the same run again.

use replication::scenario::limits;
use text::{msg, tr};
use yew::prelude::*;

use super::line::{SettingLine, about_id};
use crate::app::context::AppProps;
use crate::platform;

pub const NAME: &str = msg!("Seed");

/// Seeds that the button draws are small enough to remember.
const RANDOM_SEED_LIMIT: f64 = 10_000.0;

/// A number field, and a button that draws another seed.
#[component]
pub fn Seed(props: &AppProps) -> Html {
    let app = &props.app;
    let field = use_node_ref();
    let seed = app.store().seed;
    let onchange = {
        let field = field.clone();
        app.callback(move |app| {
            app.reseed(&platform::value_of(&field));
            // If the seed was refused, the field shows the seed of the current run again.
            platform::set_value(&field, &app.store().seed.to_string());
        })
    };
    let on_random_seed = app.callback(|app| {
        let random_seed = (js_sys::Math::random() * RANDOM_SEED_LIMIT) as u64;
        app.reseed(&random_seed.to_string());
    });
    let label = html! { <label class="name" for="seed">{ tr(NAME) }</label> };
    let about = html! {
        <>
            <p>{ tr!("Everything random in a run comes from this number (0 to {most}). The same seed gives the same run.", most = limits::INTEGER_MAX) }</p>
            <p>{ tr!("A change starts a new run.") }</p>
        </>
    };
    html! {
        <>
            <SettingLine id="seed" name={tr(NAME)} {label} {about}>
                <input ref={field} type="text" inputmode="numeric" id="seed" value={seed.to_string()} aria-describedby={about_id("seed")} autocomplete="off" {onchange}/>
            </SettingLine>
            <div class="all"><button type="button" onclick={on_random_seed}>{ tr!("Another seed") }</button></div>
        </>
    }
}
