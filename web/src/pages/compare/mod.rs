//! Two runs side by side, with one cursor and one difference. With the same seed, both have the same random delays.
//!
//! The left run is on the visitor's desk. The right one has its own desk, and the left player moves the right one's
//! cursor.

mod choose;
mod results;

use std::rc::Rc;
use std::sync::Arc;

use controls::searches::offers::{CompareOffer, Offer, offers};
use replication::fixes;
use scene::Branches;
use web_sys::Element;
use yew::prelude::*;

use crate::app::context::{AppContext, OfDesk, Part, use_desk};
use crate::app::store::{Beside, PageState, Rival};
use crate::app::stories;
use crate::components::dialogs::terms::Prose;
use crate::components::player::lecture::lecture as lecture_bar;
use crate::components::player::transport;
use crate::components::stage::Stage;
use crate::components::stage::announce::Announce;
use crate::components::stage::caption::pauses_for_words;
use crate::components::widgets::in_turn::in_turn;
use crate::platform;
use choose::Choose;
use results::{Results, use_outcomes};

const TITLE: &str = "Two runs side by side";

/// The list of runs to compare with, and then both runs.
#[component]
pub fn Compare(props: &OfDesk) -> Html {
    let desk = &props.desk;
    use_effect_with((), |()| platform::go_to("compare"));
    let offers = {
        let store = desk.store();
        let branches: Vec<(u32, String)> = store
            .branches
            .rows()
            .into_iter()
            .map(|row| (row.id, row.name))
            .collect();
        let key = (Arc::as_ptr(&store.scenario) as usize, store.seed, branches);
        let desk = desk.clone();
        use_memo(key, move |_| desk.with(|run, _| offers(desk.store(), run)))
    };
    let head = html! {
        <div class="compare-head">
            <h2>{ TITLE }</h2>
            // In a figure that begins with two runs, nothing would lead here again.
            if !stories::is_small() || desk.store().branches.parent().is_some() {
                <button type="button" onclick={desk.does(AppContext::compare_no_more)}>{ "Back to the run" }</button>
            }
        </div>
    };
    let title = desk.store().scenario.title.clone();
    let lecture = desk.store().lecture && !desk.is_choosing();
    html! {
        <main class={classes!("compare", lecture.then_some("lecture"))} id="compare" tabindex="-1" data-figure="" data-run-title={title} aria-label="Compare">
            if lecture {
                { in_turn(desk, Part::Player, lecture_bar) }
                <h2 class="unseen">{ TITLE }</h2>
            } else {
                { head }
            }
            if let Some(Beside::Run(rival)) = desk.store().beside.clone() {
                <Pair key={rival.key()} desk={desk.clone()} {offers} rival={rival.clone()}/>
            } else {
                <Choose desk={desk.clone()} {offers}/>
            }
        </main>
    }
}

#[derive(PartialEq, Properties)]
struct PairProps {
    desk: AppContext,
    rival: Rival,
    offers: Rc<Vec<Offer>>,
}

/// Both runs, their shared player, and their results.
#[component]
fn Pair(props: &PairProps) -> Html {
    let (desk, rival) = (props.desk.to_watch(), &props.rival);
    let other = {
        let rival = rival.clone();
        use_desk(move || PageState::open(rival.scenario, rival.seed, "".into()))
            .taken_along_by(&desk)
    };
    {
        let (player, other) = (desk.player().clone(), other.player().clone());
        use_effect_with((), move |()| {
            player.set_beside(Some(other));
            move || player.set_beside(None)
        });
    }
    let outcomes = use_outcomes(&desk, &other);
    let lecture = desk.store().lecture;
    let over = desk.player().over().is_some();
    let results = use_node_ref();
    {
        let results = results.clone();
        use_effect_with(lecture && over, move |comes| {
            if let (true, Some(results)) = (*comes, results.cast::<Element>()) {
                platform::bring_into_sight(&results);
            }
        });
    }
    let as_it_is = {
        let (left, right) = (desk.store().scenario.clone(), rival.scenario.clone());
        let changed = rival.branch.is_none() && rival.name != Branches::STORY;
        let key = (Arc::as_ptr(&left) as usize, Arc::as_ptr(&right) as usize);
        use_memo(key, move |_| {
            let back = changed.then(|| fixes::variant_to(&right, &left)).flatten();
            back.map(|fix| fix.name)
        })
    };
    // Next to "semi-sync", the name "async" says more than the name of the run.
    let name = match &*as_it_is {
        Some(setting) => setting.clone(),
        None => desk.store().branches.current().name.clone(),
    };
    html! {
        <>
            <div class="pair" onclick={pauses_for_words(&desk)}>
                <section class="side" aria-label="First run">
                    { pick_left(&desk, as_it_is.as_deref()) }
                    { in_turn(&desk, Part::Said, says) }
                    <Stage desk={desk.clone()} part={Part::Stage}/>
                </section>
                <section class="side" aria-label="Second run">
                    { pick_right(&desk, rival, &props.offers) }
                    { in_turn(&other, Part::Said, says) }
                    <Stage desk={other.clone()} part={Part::Stage}/>
                </section>
            </div>
            <div class="player">
                { in_turn(&desk, Part::Player, transport) }
                <Announce desk={desk.clone()} part={Part::Told}/>
            </div>
            // In a lecture, the results only appear at the end.
            if !lecture || over {
                <div class="ending" ref={results}>
                    <Results desk={desk.clone()} {outcomes} left={name} right={rival.name.clone()}/>
                </div>
            }
            if !lecture {
                <div class="compare-foot">
                    <button type="button" onclick={desk.does(AppContext::go_on_with_rival)}>{ format!("Go on with “{}”", rival.name) }</button>
                </div>
            }
        </>
    }
}

/// The caption of one run.
fn says(desk: &AppContext) -> Html {
    let caption = desk.with_lit(scene::state_caption);
    let headline = AttrValue::from(caption.headline);
    html! {
        <p class="says">
            <strong><Prose text={headline.clone()}/></strong>{ " " }<Prose text={caption.text} after={headline}/>
        </p>
    }
}

/// `setting` is the value in the left run of the setting that differs.
fn pick_left(desk: &AppContext, setting: Option<&str>) -> Html {
    let rows = desk.store().branches.rows();
    let is_alone = rows.len() == 1;
    let onchange = {
        let desk = desk.clone();
        Callback::from(move |event: Event| {
            if let Some(id) = platform::changed(&event) {
                desk.go_to(id);
            }
        })
    };
    html! {
        <label class="field">
            <span>{ "First" }</span>
            <select class="left" {onchange}>
                for row in rows {
                    <option key={row.id} value={row.id.to_string()} selected={row.current}>
                        { match setting.filter(|_| row.current) {
                            Some(setting) if is_alone => setting.to_owned(),
                            Some(setting) => format!("{setting} ({})", row.name),
                            None => row.name,
                        } }
                    </option>
                }
            </select>
        </label>
    }
}

fn pick_right(desk: &AppContext, rival: &Rival, groups: &Rc<Vec<Offer>>) -> Html {
    let onchange = {
        let (desk, groups) = (desk.clone(), groups.clone());
        Callback::from(move |event: Event| {
            let place: Option<usize> = platform::changed(&event);
            let mut all = groups.iter().flat_map(|group| &group.rivals);
            if let Some(offered) = place.and_then(|place| all.nth(place)) {
                take(&desk, offered);
            }
        })
    };
    let mut place = 0;
    let mut known = false;
    let groups = groups.iter().map(|group| {
        let options = group.rivals.iter().map(|offered| {
            let is_it = !known && rival.name == *offered.name();
            known |= is_it;
            let value = place.to_string();
            place += 1;
            html! { <option {value} selected={is_it}>{ offered.name() }</option> }
        });
        let options: Vec<Html> = options.collect();
        html! { <optgroup label={group.name.clone()}>{ for options }</optgroup> }
    });
    let groups: Vec<Html> = groups.collect();
    html! {
        <label class="field">
            <span>{ "Second" }</span>
            <select class="right" {onchange}>
                if !known { <option value="" selected=true>{ rival.name.clone() }</option> }
                { for groups }
            </select>
        </label>
    }
}

/// Puts another run beside the one on the desk.
fn take(desk: &AppContext, offered: &CompareOffer) {
    match offered {
        CompareOffer::Branch(id, _) => desk.compare_with(*id),
        CompareOffer::Change(fix) => desk.compare_changed(fix),
    }
}
