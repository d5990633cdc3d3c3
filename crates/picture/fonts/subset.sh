#!/bin/sh
# Makes the fonts in this folder from DejaVu 2.37, as Debian's package fonts-dejavu-core has it. It needs fontTools:
# `pip install fonttools`. The scene estimates the widths of its texts with DejaVu Sans, so each text fits.
set -eu
cd "$(dirname "$0")"

# Latin with its accents, Greek, Cyrillic, Vietnamese, punctuation, currencies, arrows, and a few signs.
CHARACTERS=20-7e,a0-17f,1a0-1b0,218-21b,300-30c,384-3ce,400-45f,490-491,1ea0-1ef9,2010-2027,2030-203a,20a9-20bf,2122
CHARACTERS=$CHARACTERS,2190-2195,21d0-21d4,2212,221e,2248,2260-2265,25cf,2605,2713-2717,fffd

for font in DejaVuSans DejaVuSans-Bold DejaVuSansMono DejaVuSansMono-Bold; do
  # Ligatures are left out: resvg can mix two fonts in a text only if both need the same number of glyphs for it.
  pyftsubset "/usr/share/fonts/truetype/dejavu/$font.ttf" --output-file="$font.ttf" --unicodes="$CHARACTERS" \
    --layout-features=kern,mark --no-hinting --notdef-outline --drop-tables+=MATH,FFTM
done
