//! A form that takes the replication lag of a real PostgreSQL cluster from pasted rows of `pg_stat_replication`.
//!
//! `fill_placeholder` puts an HTML element where a translated sentence has `PLACEHOLDER`.

use app_logic::knobs::KnobChange;
use narration::quantity::duration;
use replication::scenario::pg_stat_replication::{self, EMPTY, QUERY, Standby, StandbyLag};
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use super::line::{PLACEHOLDER, fill_placeholder};
use crate::app::context::{AppContext, AppProps};
use crate::platform;

/// Fields for the rows and the ping, and the resulting lag of each standby.
#[component]
pub fn PastedLag(props: &AppProps) -> Html {
    let (rows, round_trip) = (use_node_ref(), use_node_ref());
    let typed = use_state(<[String; 2]>::default);
    let (fields, setter) = ([rows.clone(), round_trip.clone()], typed.setter());
    let oninput =
        Callback::from(move |_: InputEvent| setter.set(fields.each_ref().map(platform::value_of)));
    let [rows_text, round_trip_text] = &*typed;
    let report = lag_report(&props.app, rows_text, round_trip_text);
    html! {
        <details class="pasted-lag">
            <summary>{ tr!("Take it from PostgreSQL") }</summary>
            <label for="pasted-rows">{ tr!("Paste rows of pg_stat_replication") }</label>
            <textarea
                id="pasted-rows"
                ref={rows}
                rows="4"
                spellcheck="false"
                autocomplete="off"
                placeholder={QUERY}
                oninput={oninput.clone()}
            />
            <div class="head">
                <label for="pasted-ping">{ tr!("Ping to the standby, in ms") }</label>
                <input id="pasted-ping" ref={round_trip} type="text" inputmode="decimal" size="6" autocomplete="off" {oninput}/>
            </div>
            <div aria-live="polite">
                { report.unwrap_or_else(|why| html! { <p class="refused">{ why }</p> }) }
            </div>
        </details>
    }
}

/// The warnings about the pasted rows, and the lag of each standby. `round_trip` is the text of the ping field.
fn lag_report(app: &AppContext, rows: &str, round_trip: &str) -> Result<Html, String> {
    if rows.trim().is_empty() {
        return Ok(Html::default());
    }
    let (standbys, warnings) =
        pg_stat_replication::read_with_warnings(rows).map_err(|why| format!("No lag: {why}."))?;
    let is_given = !round_trip.trim().is_empty();
    let round_trip_us = is_given.then(|| pg_stat_replication::round_trip_us(round_trip));
    let round_trip_us = round_trip_us.transpose();
    let round_trip_us =
        round_trip_us.map_err(|allowed| format!("This ping is not allowed: {allowed}."))?;
    let standby_view = |standby: &Standby| match standby.lag(round_trip_us) {
        Some(lag) => lag_breakdown(app, standby.name(), lag),
        None => {
            let parts = [
                tr!("{standby} has an empty lag.", standby = PLACEHOLDER),
                tr!("{why}.", why = tr(EMPTY)),
            ];
            html! { <p class="why">{ fill_placeholder(&sentences(&parts), html! { <bdi>{ standby.name() }</bdi> }) }</p> }
        }
    };
    let warning =
        |said: &String| html! { <p class="doubted" lang="en">{ format!("Warning: {said}.") }</p> };
    let warnings = warnings.iter().map(warning);
    Ok(warnings.chain(standbys.iter().map(standby_view)).collect())
}

/// A bar for each phase of a standby's lag, and a button that applies the lag to the scenario.
fn lag_breakdown(app: &AppContext, name: &str, lag: StandbyLag) -> Html {
    let apply_button = match lag.changes() {
        Ok(changes) => {
            let change = KnobChange::Set(changes);
            let onclick: Callback<MouseEvent> =
                app.callback(move |app| app.change_setting(&change));
            let label = tr!("Use the lag of {standby}", standby = PLACEHOLDER);
            html! { <button type="button" {onclick}>{ fill_placeholder(&label, html! { <bdi>{ name }</bdi> }) }</button> }
        }
        Err(why) => html! { <p class="why">{ why }</p> },
    };
    html! {
        <div class="standby">
            <table>
                <caption><bdi>{ name }</bdi>{ format!(": {}", duration(lag.total_us)) }</caption>
                for (phase, us) in lag.parts() {
                    <tr>
                        <th scope="row">{ phase }</th>
                        <td><meter aria-hidden="true" max={lag.total_us.to_string()} value={us.to_string()}></meter></td>
                        <td>{ duration(us) }</td>
                    </tr>
                }
            </table>
            if let Some(assumption) = lag.assumption() { <p class="why">{ assumption }</p> }
            { apply_button }
        </div>
    }
}
