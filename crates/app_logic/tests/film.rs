//! The playground as the page shows it until its code is loaded: the controls, the caption and a recording of the stage. It
//! is in `index.html`, and this test compares it with the run.
//!
//! It is kept in that file, so that Trunk alone can build and serve the page. After an intended change, write it again with
//! `cargo xtask fix`.

use std::fmt::Write;
use std::path::Path;
use std::sync::Arc;

use playback::episode::ROUND_START;
use playback::simulation::Simulation;
use playback::violations::most_relevant_violation;
use playground::{
    CardVerdict, Cell, ModeRow, ModeRows, Parameter, Playground, RateCache, Selection, Situation,
    payment,
};
use replication::run;
use replication::scenario::Scenario;
use scene::export::film::{Film, film};

/// The size of the stage on a desk with a window of 1440 by 900, and on a phone with one of 390 by 844.
const SIZES: [(&str, (f64, f64)); 2] = [("on-desk", (978.0, 618.0)), ("on-phone", (378.0, 366.0))];
/// The recording is between these lines of the page.
const BEGIN: &str = "<!-- film: begin -->\n";
const END: &str = "<!-- film: end -->";
/// The command that writes the recording again.
const COMMAND: &str = "cargo xtask fix";

#[test]
fn the_page_begins_with_its_run() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../index.html");
    let page = std::fs::read_to_string(&path).expect("the page");
    let (before, rest) = page.split_once(BEGIN).expect("where the film begins");
    let (recorded, after) = rest.split_once(END).expect("where the film ends");
    let made = part_of_page();
    if std::env::var_os("UPDATE").is_some() {
        let page = format!("{before}{BEGIN}{made}{END}{after}");
        std::fs::write(&path, page).expect("the page can be written");
        return;
    }
    let differs = recorded.lines().zip(made.lines()).find(|(a, b)| a != b);
    assert!(
        recorded == made,
        "index.html holds another recording than the run gives: {differs:?}\nwrite it anew: {COMMAND}"
    );
}

#[test]
fn it_lasts_while_a_slow_line_loads_and_the_payment_is_missing_within_six_seconds() {
    let film = film(&Arc::new(playground::opening()), SIZES[0].1, ROUND_START);
    assert!((5.5..6.0).contains(&film.length_s), "{}", film.length_s);
}

/// The figure and the sidebar.
fn part_of_page() -> String {
    let round = Arc::new(playground::opening());
    let films = SIZES.map(|(_, size)| film(&round, size, ROUND_START));
    let [captions, cards] = start_and_end(&round, &films[0]);
    let subject = Playground::default().setup.subject();
    let mut out = format!(
        r#"<div class="figure">
<div class="heading">
<p class="subject">{subject}</p>
<div class="caption">
{captions}</div>
<div class="switch activities"><button type="button" aria-pressed="true">One payment</button><button type="button" aria-pressed="false">Live traffic</button></div>
</div>
<div class="stage">
"#
    );
    for ((class, (width, height)), film) in SIZES.iter().zip(&films) {
        // If the style sheets are missing, the page shows only one of the recordings.
        let display = match *class {
            "on-phone" => " display=\"none\"",
            _ => "",
        };
        let _ = writeln!(
            out,
            "<svg class=\"scene film {class}\"{display} viewBox=\"0 0 {width} {height}\" data-end-us=\"{}\" role=\"img\" aria-label=\"Alice, a leader, and the two followers to which it copies each write\">\n{}</svg>",
            film.end.0, film.markup
        );
    }
    let _ = write!(
        out,
        r#"</div>
<div class="transport with-cards">
<button type="button" class="primary play" hidden><svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true"><path d="M2 1h3.6v12H2zM8.4 1H12v12H8.4z" fill="currentColor"/></svg><span>Pause</span></button>
<p class="loading">The simulation is still loading<span></span>.</p>
{cards}</div>
</div>
"#
    );
    out + &sidebar(&Playground::default())
}

/// `web/js/page/recording.js` keeps what the visitor does here, and does it again on the page. After a reload, Firefox would
/// bring the old values back, unless `autocomplete` is off. The facts of the sliders come with the program.
fn sidebar(playground: &Playground) -> String {
    let setup = playground.setup;
    let tabs = [
        ("mode", "Mode", setup.mode.name()),
        ("sliders", "Sliders", &setup.sliders_line()),
        (
            "what-if",
            "What if",
            Situation::NothingFails.name(setup.mode),
        ),
    ];
    let mut out = "<div class=\"sidebar unfolds\" data-tab=\"mode\">\n<div class=\"sidebar-tabs\" role=\"tablist\" aria-label=\"Main settings\">\n".to_owned();
    for (id, name, values) in tabs {
        let is_open = id == "mode";
        let _ = writeln!(
            out,
            r#"<button type="button" role="tab" data-tab="{id}" aria-selected="{is_open}"><b>{name}</b> <span>{values}</span></button>"#
        );
    }
    out += &format!(
        "</div>\n{}<div class=\"sliders\">\n",
        mode_table(playground)
    );
    for parameter in Parameter::ALL {
        let ([first, now, last], written) =
            (setup.slider_range(parameter), setup.format_value(parameter));
        let name = parameter.name();
        let words =
            (first..=last).map(|place| setup.with_slider(parameter, place).format_value(parameter));
        let words = Vec::from_iter(words).join("|");
        let _ = writeln!(
            out,
            r#"<div class="slider"><span aria-hidden="true">{name}<b>{written}</b></span><input type="range" min="{first}" max="{last}" value="{now}" aria-label="{name}" aria-valuetext="{written}" data-words="{words}" autocomplete="off"></div>"#
        );
    }
    out += "</div>\n<div class=\"what-if\" role=\"group\" aria-label=\"What if\"><b aria-hidden=\"true\">What if</b>\n";
    for situation in &Situation::ALL[1..] {
        let name = situation.name(setup.mode);
        let _ = writeln!(
            out,
            r#"<button type="button" aria-pressed="false">{name}</button>"#
        );
    }
    out + r#"</div>
<div class="sidebar-links"><button type="button">More settings</button><button type="button">All modes</button><button type="button">Diagram</button><button type="button" class="to-tools">Speed 1×</button></div>
</div>
"#
}

fn mode_table(playground: &Playground) -> String {
    let (selection, mut cache) = (Selection::default(), RateCache::default());
    while let Some(batch) = ModeRows::next_batch(playground, &selection, &cache) {
        cache.add(&batch, batch.measure());
    }
    let ModeRows { questions, rows } = ModeRows::from_cache(playground, &selection, &cache);
    let heads =
        String::from_iter(questions.map(|question| format!("<span>{}</span>", question.heading())));
    let mut out = format!(
        r#"<div class="mode-table" role="radiogroup" aria-label="Mode">
<p class="heads" aria-hidden="true"><b>Mode</b>{heads}</p>
"#
    );
    for ModeRow { mode, cells, .. } in rows {
        let checked = if mode == playground.setup.mode {
            " checked"
        } else {
            ""
        };
        let (name, cells) = (
            mode.name(),
            String::from_iter(cells.iter().flatten().map(cell)),
        );
        let _ = writeln!(
            out,
            r#"<div class="mode-row"><label><input type="radio" name="early" autocomplete="off"{checked}><strong>{name}</strong></label>{cells}</div>"#
        );
    }
    out + "</div>\n"
}

fn cell(cell: &Cell) -> String {
    let (tone, words) = (cell.tone.class(), &cell.label);
    let detail =
        (cell.detail.as_ref()).map_or(String::new(), |detail| format!("<small>{detail}</small>"));
    let bar = (cell.bar).map_or(String::new(), |percent| {
        format!(r#"<svg width="{percent}%" height="4" aria-hidden="true"></svg>"#)
    });
    format!(
        r#"<button type="button" class="mode-cell" tabindex="-1"><span class="{tone}">{words}{detail}{bar}</span></button>"#
    )
}

/// The captions, and the cards, at the start and at the end of the recording.
fn start_and_end(round: &Arc<Scenario>, film: &Film) -> [String; 2] {
    let [mut captions, mut cards] = [String::new(), String::new()];
    let simulation = Simulation::new(run::open(Arc::clone(round), round.seed));
    simulation.simulate_ahead(&|| 0.0);
    for (at, from_s, hidden) in [(ROUND_START, 0.0, ""), (film.end, film.length_s, " hidden")] {
        simulation.seek(at);
        let when = format!(r#"data-from-s="{from_s:.2}"{hidden}"#);
        let narration::Caption { headline, text } = simulation.with_run(|run, _| {
            let lit = most_relevant_violation(run, at).map(|number| &run.violations()[number]);
            playground::caption(&simulation, lit, None)
        });
        let _ = writeln!(
            captions,
            r#"<div class="words" {when}><h2>{headline}</h2><p>{text}</p></div>"#
        );
        let _ = writeln!(cards, r#"<div class="cards" {when}>"#);
        for card in simulation.with_run(|run, _| payment::cards(Some(run))) {
            let class = match card.verdict {
                CardVerdict::Broken => " broken chosen lit",
                _ if card.is_chosen => " chosen",
                _ => "",
            };
            let (title, rate, short, rule) =
                (card.promise.title(), card.rate, card.short_rate, card.rule);
            let _ = writeln!(
                cards,
                r#"<span class="promise-card{class}"><b>{title}</b> <span class="rate" data-short="{short}"><span>{rate}</span></span> <small class="rule">{rule}</small></span>"#
            );
        }
        cards += "</div>\n";
    }
    [captions, cards]
}
