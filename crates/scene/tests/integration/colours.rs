//! The colours of the page can be read and told apart, and each has one meaning.

use std::collections::BTreeMap;

use scene::Hue;

const COLOURS: &str = include_str!("../../../../web/styles/tokens.css");
const THEMES: [&str; 2] = ["by day", "by night"];
const WRITES: [&str; Hue::COUNT as usize] = ["write-0", "write-1", "write-2", "write-3"];
/// What fills an area of each. The colour itself is then its outline.
const FILLS: [&str; 4] = ["write-0", "write-1-fill", "write-2", "write-3-fill"];
/// The ink on each fill, and its shade for text.
const INKS: [&str; 4] = [
    "write-ink",
    "light-write-ink",
    "write-ink",
    "light-write-ink",
];
const SHADES: [&str; 4] = ["write-0", "write-1-text", "write-2", "write-3-text"];

/// What becomes of linear red, green and blue, for one kind of colour vision.
type Vision = [[f64; 3]; 3];

const FULL: Vision = [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]];
/// The last two are from Machado, Oliveira and Fernandes (2009), at full severity.
const VISIONS: [(&str, Vision); 3] = [
    ("full colour vision", FULL),
    (
        "deuteranopia",
        [
            [0.367_322, 0.860_646, -0.227_968],
            [0.280_085, 0.672_501, 0.047_413],
            [-0.011_820, 0.042_940, 0.968_881],
        ],
    ),
    (
        "protanopia",
        [
            [0.152_286, 1.052_583, -0.204_868],
            [0.114_503, 0.786_281, 0.099_216],
            [-0.003_882, -0.048_116, 1.051_998],
        ],
    ),
];

/// Red, green and blue, each from 0 to 255.
type Colour = [u8; 3];

/// The colours by name, by day and by night.
fn tokens() -> BTreeMap<String, [Colour; 2]> {
    let declared = COLOURS.split("--").skip(1).filter_map(|rest| {
        let (name, value) = rest.split_once(": light-dark(#")?;
        let (day, rest) = value.split_once(", #")?;
        let (night, _) = rest.split_once(')')?;
        Some((name.to_owned(), [colour(day)?, colour(night)?]))
    });
    declared.collect()
}

fn colour(hex: &str) -> Option<Colour> {
    let part = |i: usize| u8::from_str_radix(hex.get(2 * i..2 * i + 2)?, 16).ok();
    (hex.len() == 6).then_some([part(0)?, part(1)?, part(2)?])
}

fn linear(part: u8) -> f64 {
    let part = f64::from(part) / 255.0;
    if part <= 0.040_45 {
        part / 12.92
    } else {
        ((part + 0.055) / 1.055).powf(2.4)
    }
}

/// The contrast of two colours, from 1 to 21, by WCAG 2.
fn contrast(one: Colour, other: Colour) -> f64 {
    let luminance = |colour: Colour| {
        let [r, g, b] = colour.map(linear);
        0.2126 * r + 0.7152 * g + 0.0722 * b
    };
    let (one, other) = (luminance(one), luminance(other));
    (one.max(other) + 0.05) / (one.min(other) + 0.05)
}

/// Oklab, by Björn Ottosson: lightness and two axes in which equal distances look equal.
fn oklab(colour: Colour, vision: Vision) -> [f64; 3] {
    let [r, g, b] = colour.map(linear);
    let [r, g, b] = vision.map(|by| (by[0] * r + by[1] * g + by[2] * b).clamp(0.0, 1.0));
    let l = (0.412_221_5 * r + 0.536_332_5 * g + 0.051_446 * b).cbrt();
    let m = (0.211_903_5 * r + 0.680_699_5 * g + 0.107_397 * b).cbrt();
    let s = (0.088_302_5 * r + 0.281_718_8 * g + 0.629_978_7 * b).cbrt();
    [
        0.210_454_3 * l + 0.793_617_8 * m - 0.004_072 * s,
        1.977_998_5 * l - 2.428_592_2 * m + 0.450_593_7 * s,
        0.025_904 * l + 0.782_771_8 * m - 0.808_675_8 * s,
    ]
}

fn apart(one: Colour, other: Colour, vision: Vision) -> f64 {
    let (one, other) = (oklab(one, vision), oklab(other, vision));
    let squares = one.iter().zip(other).map(|(a, b)| (a - b) * (a - b));
    squares.sum::<f64>().sqrt()
}

/// The distance between two hues, in degrees.
fn hues_apart(one: Colour, other: Colour) -> f64 {
    let hue = |colour: Colour| {
        let [_, a, b] = oklab(colour, FULL);
        b.atan2(a).to_degrees()
    };
    let by = (hue(one) - hue(other)).rem_euclid(360.0);
    by.min(360.0 - by)
}

/// Calls `check` with the colours of each theme.
fn in_each_theme(check: impl Fn(&str, &dyn Fn(&str) -> Colour)) {
    let tokens = tokens();
    for (i, theme) in THEMES.iter().enumerate() {
        check(theme, &|name| {
            let both = tokens.get(name);
            both.unwrap_or_else(|| panic!("no colour is called {name}"))[i]
        });
    }
}

#[test]
fn text_can_be_read_wherever_it_is_written() {
    let surfaces = ["bg", "panel", "sunken", "bad-soft"];
    let texts = [
        "ink", "ink-2", "ink-3", "follower", "client", "ok", "warn", "bad",
    ];
    let grounded = [
        ("ok", "ok-soft"),
        ("client", "client-soft"),
        ("asker", "bg"),
        ("answerer", "bg"),
        ("panel", "asker"),
        ("panel", "answerer"),
        ("light-write-ink", "stale"),
    ];
    in_each_theme(|theme, colour| {
        let everywhere = texts
            .iter()
            .flat_map(|text| surfaces.iter().map(|surface| (*text, *surface)));
        let on_writes = INKS.into_iter().zip(FILLS);
        let in_shades = SHADES
            .into_iter()
            .flat_map(|shade| [(shade, "bg"), (shade, "panel")]);
        for (text, ground) in everywhere.chain(grounded).chain(on_writes).chain(in_shades) {
            let found = contrast(colour(text), colour(ground));
            assert!(found >= 4.5, "{text} on {ground} {theme}: {found:.2}");
        }
    });
}

#[test]
fn what_means_something_stands_out_from_its_ground() {
    let drawn = [
        "leader",
        "follower",
        "client",
        "ok",
        "warn",
        "bad",
        "wire",
        "rule-strong",
    ];
    in_each_theme(|theme, colour| {
        for shape in drawn.iter().chain(&WRITES) {
            for ground in ["bg", "panel", "bad-soft"] {
                let found = contrast(colour(shape), colour(ground));
                assert!(found >= 3.0, "{shape} on {ground} {theme}: {found:.2}");
            }
        }
    });
}

#[test]
fn no_write_looks_like_a_violation_a_leader_or_a_follower() {
    in_each_theme(|theme, colour| {
        for write in WRITES {
            for (meaning, hue_least, least) in [
                ("bad", 24.0, 0.09),
                ("leader", 24.0, 0.09),
                ("follower", 24.0, 0.085),
                ("client", 0.0, 0.05),
                ("ok", 0.0, 0.05),
            ] {
                let (one, other) = (colour(write), colour(meaning));
                let (hues, all) = (hues_apart(one, other), apart(one, other, FULL));
                assert!(
                    hues >= hue_least,
                    "{write}, {meaning} {theme}: {hues:.0} degrees"
                );
                assert!(all >= least, "{write}, {meaning} {theme}: {all:.3}");
            }
        }
    });
}

#[test]
fn with_any_colour_vision_no_write_looks_like_harm_or_a_kept_promise() {
    in_each_theme(|theme, colour| {
        for (who, vision) in VISIONS {
            for (write, meaning) in WRITES
                .iter()
                .chain(&FILLS)
                .flat_map(|it| [(it, "bad"), (it, "ok")])
            {
                let found = apart(colour(write), colour(meaning), vision);
                assert!(
                    found >= 0.1,
                    "{write}, {meaning} {theme}, {who}: {found:.3}"
                );
            }
        }
    });
}

#[test]
fn with_any_colour_vision_writes_differ_and_neighbours_differ_in_lightness() {
    in_each_theme(|theme, colour| {
        for ((who, vision), writes) in VISIONS
            .into_iter()
            .flat_map(|vision| [(vision, WRITES), (vision, FILLS)])
        {
            for (i, write) in writes.iter().enumerate() {
                for other in &writes[..i] {
                    let found = apart(colour(write), colour(other), vision);
                    assert!(found >= 0.1, "{write}, {other} {theme}, {who}: {found:.3}");
                }
                let next = writes[(i + 1) % writes.len()];
                let [one, other] = [write, next].map(|it| oklab(colour(it), vision)[0]);
                let found = (one - other).abs();
                assert!(found >= 0.15, "{write}, {next} {theme}, {who}: {found:.3}");
            }
        }
    });
}
