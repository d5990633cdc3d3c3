//! The page that says what the simulation leaves out.

use app_logic::texts::limits::{LIMITS, Omission};
use text::address::Page;
use text::language::in_english;
use yew::prelude::*;

use crate::pages::back::back_link;
use crate::pages::heading;

#[component]
pub fn Limits() -> Html {
    let limit = |limit: &Omission| {
        html! {
            <section class="limit">
                <h4>{ limit.title }</h4>
                <p>{ limit.left_out }</p>
                <dl>
                    <dt>{ "Why it may matter" }</dt>
                    <dd>{ limit.why_it_matters }</dd>
                    <dt>{ "Here instead" }</dt>
                    <dd>{ limit.instead }</dd>
                </dl>
            </section>
        }
    };
    html! {
        <main class="limits" id="limits" tabindex="-1" lang="en">
            // This page is not translated.
            { in_english(back_link) }
            <h2>{ heading(Page::Limits) }</h2>
            <p class="intro">
                { "Replicascope runs replication protocols message by message. Everything else that a database does is missing or simplified. If your question depends on one of these points, you won’t find the answer here." }
            </p>
            for (name, limits) in LIMITS {
                <section>
                    <h3>{ *name }</h3>
                    <div class="list">{ for limits.iter().map(limit) }</div>
                </section>
            }
        </main>
    }
}
