// Adds the packed font, unless a SCORM package has left it out. A policy may forbid a font in a `data:` URL, but not this.
fetch('inter.woff2').then(async (answer) => {
  if (answer.ok) document.fonts.add(new FontFace('Inter', await answer.arrayBuffer(), { weight: '400 700' }));
});
