//! Announces the events of the run to screen readers. [`app_logic::texts::announcements`] chooses the text.
//!
//! The playground shows either one *payment*, whose played part is its *episode*, or *live traffic*, a continuous workload.

use app_logic::texts::announcements::{Announcer, AnnouncerInput, second_run_violation};
use narration::Caption;
use playground::payment::PaymentResult;
use text::language::sentences;
use yew::prelude::*;

use crate::app::context::{TickProps, use_ticks};
use crate::platform;

/// A visually hidden ARIA live region.
#[component]
pub fn Announce(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let announcer = use_mut_ref(Announcer::default);
    let end = app.run().end_reason();
    let announcement = app.with_highlighted(|run, index, highlighted| {
        if app.store().live_traffic().is_some() {
            // Nobody could listen to each event of live traffic.
            let Caption { headline, text } = super::caption::at_cursor(app);
            return sentences(&[headline, text]);
        }
        let input = AnnouncerInput {
            state: &app.store(),
            run,
            index,
            highlighted,
            end,
            now_ms: platform::now_ms(),
        };
        let in_second_run = || {
            app.run()
                .with_second_run(|run, _| second_run_violation(run))?
        };
        let announcement = announcer.borrow_mut().announce(&input, in_second_run);
        // At the end of the playground's payment, its caption and its result follow.
        let episode_end = app.run().episode().map(|episode| episode.end);
        if episode_end != Some(run.now()) {
            return announcement;
        }
        let Caption { headline, text } =
            playground::caption(&app.run(), highlighted, app.store().cited_rates());
        let result = PaymentResult::from_run(run).map(PaymentResult::sentence);
        sentences(&[announcement, headline, text, result.unwrap_or_default()])
    });
    html! { <div class="unseen" role="status" aria-live="polite">{ announcement }</div> }
}
