//! Tells screen readers what happens; [`app_logic::texts::announcements`] chooses the words.

use app_logic::texts::announcements::{Announcer, Situation, second_run_violation};
use narration::Caption;
use playground::payment::PaymentResult;
use text::language::sentences;
use yew::prelude::*;

use crate::app::context::{TickProps, use_ticks};
use crate::platform;

/// A live region.
#[component]
pub fn Announce(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let announcer = use_mut_ref(Announcer::default);
    let over = app.run().end_reason();
    let words = app.with_highlighted(|run, index, lit| {
        if app.store().live_traffic().is_some() {
            // Nobody could listen to each event of live traffic.
            let Caption { headline, text } = super::caption::at_cursor(app);
            return sentences(&[headline, text]);
        }
        let situation = Situation {
            store: &app.store(),
            run,
            index,
            lit,
            over,
            now_ms: platform::now_ms(),
        };
        let beside = || {
            app.run()
                .with_second_run(|run, _| second_run_violation(run))?
        };
        let words = announcer.borrow_mut().words(&situation, beside);
        if app
            .run()
            .episode()
            .is_none_or(|episode| episode.end != run.now())
        {
            return words;
        }
        let Caption { headline, text } =
            playground::caption(&app.run(), lit, app.store().cited_rates());
        sentences(&[
            words,
            headline,
            text,
            PaymentResult::of(run)
                .map(PaymentResult::sentence)
                .unwrap_or_default(),
        ])
    });
    html! { <div class="unseen" role="status" aria-live="polite">{ words }</div> }
}
