#!/bin/sh
# Makes the fonts in this folder, and the site's web/static/inter.woff2. It takes Inter 3.019 and DejaVu 2.37 from Debian's
# packages fonts-inter-variable and fonts-dejavu-core, and needs `pip install fonttools brotli`.
set -eu
cd "$(dirname "$0")"
INTER=${INTER:-/usr/share/fonts/truetype/inter-vf/Inter-roman.var.ttf}

# Latin with its accents, Greek, Cyrillic, Vietnamese, punctuation, currencies, arrows, and a few signs.
CHARACTERS=20-7e,a0-17f,1a0-1b0,218-21b,300-30c,384-3ce,400-45f,490-491,1ea0-1ef9,2010-2027,2030-203a,20a9-20bf,2122
CHARACTERS=$CHARACTERS,2190-2195,21d0-21d4,2212,221e,2248,2260-2265,25cf,2605,2713-2717,fffd
# The site has only Latin-1 and our signs. A browser takes other characters from the system's fonts.
WEB_CHARACTERS=20-7e,a0-ff,2010-2011,2013-2014,2016,2018-2019,201c-201d,2020,2026,2039-203a,20ac,2190-2194,21d0,21d2,2212
WEB_CHARACTERS=$WEB_CHARACTERS,2260,2264-2265,2605,2713,2717

# Ligatures are left out: resvg can mix two fonts in a text only if both need the same number of glyphs for it.
subset() {
  pyftsubset "$1" --output-file="$2" --unicodes="$CHARACTERS" --layout-features=kern,mark --no-hinting --notdef-outline \
    --drop-tables+=MATH,FFTM,STAT
}

for font in DejaVuSansMono DejaVuSansMono-Bold; do
  subset "/usr/share/fonts/truetype/dejavu/$font.ttf" "$font.ttf"
done

instance=$(mktemp --suffix=.ttf)
trap 'rm "$instance"' EXIT
for style in Regular:400 Bold:700; do
  fonttools varLib.instancer --quiet --update-name-table "$INTER" "wght=${style#*:}" --output "$instance"
  subset "$instance" "Inter-${style%:*}.ttf"
done

fonttools varLib.instancer --quiet "$INTER" wght=400:700 --output "$instance"
pyftsubset "$instance" --output-file=../../../web/static/inter.woff2 --unicodes="$WEB_CHARACTERS" --layout-features=kern,tnum \
  --no-hinting --flavor=woff2
