//! Builds the link to a run, and the HTML that embeds it in another page as a *figure*: an `<iframe>`, or a `<replica-scope>`.

use text::address::{percent_decode, percent_encode};
use text::escape;

use super::{Address, Patch, StorySource, ViewMode, notation, packed};

/// The texts that the Share dialog offers for copying.
#[derive(Debug, PartialEq, Eq)]
pub struct ShareTexts {
    /// The URL of the run in the whole page.
    pub link: String,
    /// The URL of the figure.
    pub figure_url: String,
    /// HTML with the figure in an `<iframe>`.
    pub frame: String,
    /// HTML with the figure as a custom element, for pages that may load a script.
    pub element: String,
}

/// The preferred height of a figure in a wide and in a narrow frame, in pixels. A figure fills a frame of any other height too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FigureHeight {
    wide: u32,
    narrow: u32,
}

impl FigureHeight {
    /// Below this width, settings and two runs stand below one another.
    const WIDE_FROM: u32 = 600;

    /// The heights for an exercise, for two runs side by side (`is_pair`), or for a plain run. Wide figures fit on a reveal.js
    /// slide, which is 700 px high. `learn.css` reserves the same heights.
    pub fn new(is_exercise: bool, is_pair: bool) -> Self {
        let (wide, narrow) = if is_pair {
            (670, 1080)
        } else if is_exercise {
            (700, 880)
        } else {
            (640, 700)
        };
        FigureHeight { wide, narrow }
    }

    /// The height in a frame of this width.
    pub fn at_width(self, width: f64) -> u32 {
        if width < Self::WIDE_FROM.into() {
            self.narrow
        } else {
            self.wide
        }
    }

    /// The CSS that chooses the height by the width. The factor 9999 turns a difference into a switch between the bounds. So
    /// `block-size` is the wide height from `WIDE_FROM` on, and the narrow one below. `height` is the fallback for the learning
    /// platform Canvas, which removes `container-type` and `block-size`. `max-block-size` keeps the frame within a window that is
    /// lower than 500 px, as on a phone held sideways.
    fn style(self) -> String {
        let (FigureHeight { wide, narrow }, from) = (self, Self::WIDE_FROM);
        format!(
            "height: {narrow}px; block-size: clamp({wide}px, ({from}px - 100cqw) * 9999, {narrow}px); max-block-size: max(95svh, 280px, (100svh - 499px) * 9999)"
        )
    }
}

/// The style of the `<div>` around a frame, so that the frame's height can depend on its width. Without a width of its own,
/// the `<div>` would vanish in a row of columns.
const AROUND: &str = "container-type: inline-size; contain-intrinsic-width: 300px";

/// Keeps Pandoc and Quarto from copying a file into their page, where it would not work.
const EXTERNAL: &str = "data-external=\"1\"";

/// Builds all texts for one run. `site` is the page's URL without its fragment, and `title` is the story's title.
pub fn share_texts(address: &Address, site: &str, title: &str, is_exercise: bool) -> ShareTexts {
    let whole = Address {
        view: ViewMode::Page,
        ..address.clone()
    };
    let figure = Address {
        view: ViewMode::Figure,
        // An empty list opens the dialog for choosing a second run, which a figure does not have.
        second_run_changes: address
            .second_run_changes
            .clone()
            .filter(|beside| !beside.is_empty()),
        ..address.clone()
    };
    let folder = &site[..site.rfind('/').map_or(0, |slash| slash + 1)];
    let mut attributes = String::new();
    let mut add_attribute = |name: &str, value: &str| {
        attributes += &format!(
            " {name}=\"{}\"",
            escape::markup(value).replace('\n', "&#10;")
        );
    };
    match &address.story {
        StorySource::Named(name) => add_attribute("story", name),
        StorySource::File(path) => add_attribute("src", path),
        StorySource::Text(text) => add_attribute("text", &packed::pack(text)),
    }
    for (name, value) in &address.playground {
        add_attribute(name, &notation::write(value));
    }
    let beside = address.second_run_changes.as_deref().unwrap_or_default();
    for (name, changes) in [("set", &*address.changes), ("beside", beside)] {
        if !changes.is_empty() {
            add_attribute(name, &changes_attribute(changes));
        }
    }
    // All other parameters become attributes of the same name.
    let remaining = Address {
        story: StorySource::default(),
        changes: Vec::new(),
        playground: Vec::new(),
        second_run_changes: None,
        view: ViewMode::Page,
        fingerprint: None,
        ..address.clone()
    };
    for (name, value) in remaining.fragment().params() {
        // The element encodes its attributes itself.
        add_attribute(name, &percent_decode(value).unwrap_or_default());
    }
    let (link, figure_url) = (format!("{site}#{whole}"), format!("{site}#{figure}"));
    let title = escape::markup(title);
    // The fallback is a link with a picture. It shows only on a platform that removes frames and scripts, as Moodle does.
    let picture = poster_url(address, site, folder).map_or_else(String::new, |picture| {
        format!(
            "<img src=\"{}\" alt=\"\" {EXTERNAL}><br>",
            escape::markup(&picture)
        )
    });
    let fallback = format!("<a href=\"{}\">{picture}{title}</a>", escape::markup(&link));
    let height = FigureHeight::new(is_exercise, !beside.is_empty());
    let least = height.wide;
    let style = format!("width: 100%; {}; border: 0", height.style());
    ShareTexts {
        link,
        frame: format!(
            "<div style=\"{AROUND}\"><iframe src=\"{}\" title=\"{title}\" loading=\"lazy\" allowfullscreen height=\"{least}\" style=\"{style}\" {EXTERNAL}>{fallback}</iframe></div>",
            escape::markup(&figure_url),
        ),
        figure_url,
        element: format!(
            "<script src=\"{}replica-scope.js\" {EXTERNAL}></script>\n<replica-scope{attributes} title=\"{title}\">{fallback}</replica-scope>",
            escape::markup(folder),
        ),
    }
}

/// The URL of a static picture that can stand for the figure. `None` for the single-file build of the page, which has none.
fn poster_url(address: &Address, site: &str, folder: &str) -> Option<String> {
    let is_unchanged = address.changes.is_empty() && address.second_run_changes.is_none();
    let has_poster = |name: &str| !name.is_empty() && !name.starts_with("puzzle-");
    let name = match &address.story {
        StorySource::Named(name) if is_unchanged && has_poster(name) => percent_encode(name),
        // The playground's poster shows no outcome, so it can't contradict the run.
        _ => "playground".to_owned(),
    };
    let is_whole_site = matches!(&site[folder.len()..], "" | "index.html");
    is_whole_site.then(|| format!("{folder}pictures/posters/{name}.svg"))
}

/// Changes as the value of an attribute. They are separated by spaces, so spaces within them are escaped.
fn changes_attribute(changes: &[Patch]) -> String {
    let changes = changes.iter().map(|(pointer, value)| {
        let value = notation::write(value)
            .replace('%', "%25")
            .replace(' ', "%20");
        format!("{}:{value}", percent_encode(pointer).replace(':', "%3A"))
    });
    changes.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_copied_leads_to_the_run_and_stays_text() {
        let address = Address::read("double-transfer?set=/reads/policy:leader&set=/title:a%20b&at=broken&theme=light&made=1.0000000a").unwrap();
        let shared = share_texts(
            &address,
            "https://example.org/sim/index.html",
            "“A” <b> & \"c\"",
            false,
        );
        let parts = "set=/reads/policy:leader&set=/title:a%20b&at=broken";
        assert_eq!(
            shared.link,
            format!(
                "https://example.org/sim/index.html#double-transfer?{parts}&theme=light&made=1.0000000a"
            )
        );
        let title = "“A” &lt;b&gt; &amp; &quot;c&quot;";
        let parts = parts.replace('&', "&amp;");
        let fallback = format!(
            "<a href=\"https://example.org/sim/index.html#double-transfer?{parts}&amp;theme=light&amp;made=1.0000000a\"><img src=\"https://example.org/sim/pictures/posters/playground.svg\" alt=\"\" {EXTERNAL}><br>{title}</a>"
        );
        assert_eq!(
            shared.frame,
            format!(
                "<div style=\"{AROUND}\"><iframe src=\"https://example.org/sim/index.html#double-transfer?{parts}&amp;view=figure&amp;theme=light&amp;made=1.0000000a\" title=\"{title}\" loading=\"lazy\" allowfullscreen height=\"640\" style=\"width: 100%; height: 700px; block-size: clamp(640px, (600px - 100cqw) * 9999, 700px); max-block-size: max(95svh, 280px, (100svh - 499px) * 9999); border: 0\" {EXTERNAL}>{fallback}</iframe></div>"
            )
        );
        assert_eq!(
            shared.element,
            format!(
                "<script src=\"https://example.org/sim/replica-scope.js\" {EXTERNAL}></script>\n<replica-scope story=\"double-transfer\" set=\"/reads/policy:leader /title:a%20b\" at=\"broken\" theme=\"light\" title=\"{title}\">{fallback}</replica-scope>"
            )
        );
    }

    #[test]
    fn an_unchanged_story_has_its_own_picture_if_there_is_a_site() {
        let address = Address::read("split-brain?at=broken").unwrap();
        let frame = |site| share_texts(&address, site, "A", false).frame;
        let picture = "<img src=\"https://example.org/pictures/posters/split-brain.svg\"";
        assert!(frame("https://example.org/").contains(picture));
        assert!(!frame("https://example.org/replicascope.html").contains("<img"));
        let puzzle = Address::read("puzzle-own-write").unwrap();
        let shared = share_texts(&puzzle, "https://example.org/", "A", false);
        assert!(shared.frame.contains("posters/playground.svg"));
    }

    #[test]
    fn a_frame_and_an_element_show_the_diagram() {
        let address = Address::read("a?at=key&show=diagram").unwrap();
        let shared = share_texts(&address, "https://example.org/", "A", false);
        let parts = "#a?at=key&amp;view=figure&amp;show=diagram\"";
        assert!(shared.frame.contains(parts));
        assert!(shared.element.contains(" at=\"key\" show=\"diagram\" "));
    }

    #[test]
    fn a_frame_and_an_element_show_both_runs() {
        let address = Address::read("a?beside=/reads/policy:any&beside=/seed:7").unwrap();
        let shared = share_texts(&address, "https://example.org/", "A", false);
        assert!(shared.frame.contains(
            "#a?beside=/reads/policy:any&amp;beside=/seed:7&amp;view=figure\" title=\"A\" loading=\"lazy\" allowfullscreen height=\"670\""
        ));
        assert!(
            shared
                .element
                .contains(" beside=\"/reads/policy:any /seed:7\" ")
        );
    }
}
