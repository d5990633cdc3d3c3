//! The page "Judge a history". It checks a history (a log of client operations) against consistency models, and shows the verdicts.
//! The history is the user's own, or that of the open run. `judging` has the page's state.

mod bars;
mod judging;

use app_logic::history_report::{EXAMPLES, FILE_BYTES_MAX, HistoryReport, Proof, VerdictRow};
use app_logic::links::sharing::Shareable;
use text::address::{HISTORY_EXAMPLE, Page};
use text::language::in_english;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::app::saved_work::TEXT_NOT_SAVED;
use crate::app::sharing::use_shareable;
use crate::components::widgets::text_file::{FileError, read_chosen, use_dropped_file};
use crate::pages::back::back_link;
use crate::pages::heading;
use crate::platform;
use bars::ProofBars;
use judging::{Judging, bytes_of, use_judging};

const EXAMPLE: &str = r#"{"initial":{"price":10}}
{"session":"Alice","op":"write","key":"price","value":12,"invoke":0,"return":90}
{"session":"Bob","op":"read","key":"price","value":12,"invoke":20,"return":40}
{"session":"Carol","op":"read","key":"price","value":10,"invoke":50,"return":70}
"#;

const TOO_LONG_PLACEHOLDER: &str =
    "This history is too long to show here. “Judge it” judges all of it.";

#[component]
pub fn HistoryPage(props: &AppProps) -> Html {
    let judging = use_judging(&props.app);
    let oninput = judging.callback::<InputEvent>(Judging::save_draft);
    let onprimary = {
        let judging = judging.clone();
        Callback::from(move |event: Event| {
            judging.set_one_primary(event.target_unchecked_into::<HtmlInputElement>().checked());
        })
    };
    let onexample = judging.callback::<MouseEvent>(|judging| {
        // Like a typed text, the example has no source to name.
        let source = String::new();
        judging.judge((source, Ok(bytes_of(EXAMPLE))));
    });
    let open_file = {
        let judging = judging.clone();
        Callback::from(move |file| judging.judge_file(file))
    };
    use_dropped_file(FILE_BYTES_MAX, open_file.clone());
    let onfile =
        Callback::from(move |event: Event| read_chosen(&event, FILE_BYTES_MAX, open_file.clone()));
    use_shareable({
        let judging = judging.clone();
        move || Shareable::History(judging.linked())
    });
    let is_outdated = *judging.is_outdated || *judging.is_judging;
    let (report, error) = match &*judging.outcome {
        Some(Ok((report, _))) => (Some(report), None),
        // Beside “Judging…”, an old error would seem to be about the new text.
        Some(Err(why)) if !is_outdated => (None, Some(why)),
        _ => (None, None),
    };
    let status = match &*judging.outcome {
        _ if *judging.is_judging => "Judging…",
        Some(Ok((_, source))) if !is_outdated => source,
        _ => "",
    };
    html! {
        <main class={classes!("history", report.map(|_| "judged"))} id="history" tabindex="-1" lang="en">
            <div class="history-head">
                <h2>{ heading(Page::History) }</h2>
                // This page is not translated.
                { in_english(back_link) }
            </div>
            if let Some(report) = report { { verdicts(report, is_outdated) } }
            <div class="given" id="given" tabindex="-1">
                if report.is_none() {
                    <p class="intro">
                        { "What did the clients of your store do, and what were they told? Give that as rows like “P1: W(x)a R(x)b”, as one JSON object a line, as Jepsen’s history.edn or as a table, or drop its file here. See which promises it keeps. Nothing leaves this page." }
                    </p>
                }
                <label for="history-text">{ "The history" }</label>
                <textarea
                    id="history-text"
                    ref={&judging.text_box}
                    rows="10"
                    spellcheck="false"
                    autocomplete="off"
                    placeholder={if judging.long_history.is_some() { TOO_LONG_PLACEHOLDER } else { EXAMPLE }}
                    {oninput}
                    aria-invalid={error.is_some_and(FileError::is_text).then_some("true")}
                    aria-describedby={error.is_some().then_some("history-refused")}
                />
                if *judging.is_unsaved { <p class="refused" role="alert">{ TEXT_NOT_SAVED }</p> }
                if let Some(why) = error { <p class="refused" id="history-refused" role="alert">{ why.message() }</p> }
                <div class="row">
                    <label class="flip">
                        <input type="checkbox" checked={judging.has_one_primary()} onchange={onprimary}/>
                        <span>{ "The store has one primary, which takes all writes" }</span>
                    </label>
                </div>
                <div class="row">
                    <button type="button" class="primary" onclick={judging.callback(Judging::judge_box)}>{ "Judge it" }</button>
                    <label class="file">
                        { "Open a file…" }
                        <input type="file" accept=".jsonl,.ndjson,.json,.edn,.csv,.tsv,.txt,.md,.log,application/json,text/csv,text/plain" onchange={onfile}/>
                    </label>
                    <button type="button" onclick={judging.callback(Judging::judge_run)}>{ "This run’s history" }</button>
                    <button type="button" onclick={onexample}>{ "An example" }</button>
                    if *judging.is_replaced { <button type="button" onclick={judging.callback(Judging::restore_draft)}>{ "Show my text again" }</button> }
                    <span class="note" role="status">{ status }</span>
                </div>
                { examples() }
                { format_help() }
            </div>
        </main>
    }
}

fn examples() -> Html {
    html! {
        <details>
            <summary>{ "Examples from courses" }</summary>
            <ul class="examples">
                for example in EXAMPLES { <li><a href={format!("#{HISTORY_EXAMPLE}{}", example.name)}>{ example.title }</a></li> }
            </ul>
        </details>
    }
}

fn format_help() -> Html {
    html! {
        <details>
            <summary>{ "What a line looks like" }</summary>
            <ul>
                <li><code>{ "P1: W(x)a R(x)b append(y, c) cas(z, 1, 2)->ok" }</code></li>
                <li><code>{ "C1: |--Wx1--| |----Rx2----|" }</code></li>
            </ul>
            <p>{ "Each session has a row. With bars, the columns are the times. A program writes JSON instead:" }</p>
            <ul>
                <li><code>{ r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"# }</code></li>
                <li><code>{ r#"{"session":"B","op":"read","key":"x","value":1,"invoke":2,"return":3}"# }</code></li>
                <li><code>{ r#"{"session":"C","op":"cas","key":"x","from":1,"to":2,"ok":true,"invoke":4,"return":6}"# }</code></li>
            </ul>
            <p>
                { "Values are any JSON scalars, and may repeat. “return”: null is an unknown outcome: it may have happened, may still, or never. “ok”: false says that the value was not “from”. One operation precedes another if its return is less than the other’s invoke. If the two are equal, it precedes only operations of its own session. Times are numbers of any unit." }
            </p>
            <p>
                { "The first line may be " }<code>{ r#"{"initial":{"x":0},"version_order":{"x":[0,1,2]}}"# }</code>
                { ", each part optional: what was there before, and the order in which the store installed the values. If the store has one primary, say so above: then the times of the writes give this order." }
            </p>
            <p>
                { "A session does one thing after another. If yours is a pool of connections, give each connection a session of its own." }
            </p>
            <p><a href="histories.html" target="_blank">{ "All fields, other files, and what the verdicts mean" }</a></p>
        </details>
    }
}

/// The verdict with the proof of the first broken promise, or else the first order, and then all promises.
/// An outdated verdict is hidden, but keeps its space, so that the text box does not jump while the user types.
fn verdicts(judged: &HistoryReport, is_outdated: bool) -> Html {
    let broken = judged.rows.iter().find(|row| row.proof.is_some());
    let first = broken.or_else(|| judged.rows.iter().find(|row| row.order.is_some()));
    html! {
        <section id="verdict" tabindex="-1" aria-labelledby="verdict-title" aria-busy={is_outdated.then_some("true")}>
            if is_outdated { <p class="outdated">{ "No verdict on this history yet." }</p> }
            <div class={classes!("overall", broken.map(|_| "no"))}>
                <h3 id="verdict-title">
                    if let Some(row) = broken { <span aria-hidden="true">{ &row.mark }{ " " }</span> }
                    { &judged.headline }
                </h3>
                { for first.iter().flat_map(|row| row.proof.iter().chain(&row.order)).map(proof) }
                <p class={if judged.is_doubted { "of doubted" } else { "of" }} role="status">{ &judged.said }</p>
                <button type="button" class="to-given" onclick={|_| platform::jump_to_element("given")}>{ "Change the history" }</button>
            </div>
            <ul class="verdicts">{ for judged.rows.iter().map(|row| verdict_row(row, first != Some(row))) }</ul>
        </section>
    }
}

fn verdict_row(row: &VerdictRow, with_proof: bool) -> Html {
    let proofs = with_proof.then(|| row.proof.iter().chain(&row.order));
    let proofs = proofs.into_iter().flatten();
    html! {
        <li key={row.title.clone()} class={row.verdict.clone()} data-verdict={row.verdict.clone()}>
            <span class="sign" aria-hidden="true">{ &row.mark }</span>
            <span class="title">{ &row.title }</span>
            <span class="state">{ &row.state }</span>
            <span class="ask">{ &row.meaning }</span>
            { for proofs.map(proof) }
            for note in &row.notes { <span class="ask">{ note }</span> }
        </li>
    }
}

/// The lines that prove the verdict, as a drawing and as text.
fn proof(proof: &Proof) -> Html {
    html! {
        <div class="proof">
            <ProofBars drawing={proof.drawing.clone()}/>
            <details>
                <summary>{ &proof.said }</summary>
                <ol>
                    for (line, text) in &proof.lines { <li key={*line} value={line.to_string()}><code>{ text }</code></li> }
                </ol>
            </details>
        </div>
    }
}
