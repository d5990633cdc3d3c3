// The two files that a SCORM package has besides its content: the manifest, and the page that the platform opens.

/** The name of that page. */
export const LAUNCH = 'launch.html';

/** What differs between the manifests of the two versions. */
const VERSIONS = {
  '1.2': {
    packaging: ['http://www.imsproject.org/xsd/imscp_rootv1p1p2', 'imscp_rootv1p1p2.xsd'],
    adl: ['http://www.adlnet.org/xsd/adlcp_rootv1p2', 'adlcp_rootv1p2.xsd'],
    name: '1.2',
    type: 'scormtype',
  },
  2004: {
    packaging: ['http://www.imsglobal.org/xsd/imscp_v1p1', 'imscp_v1p1.xsd'],
    adl: ['http://www.adlnet.org/xsd/adlcp_v1p3', 'adlcp_v1p3.xsd'],
    name: '2004 3rd Edition',
    type: 'scormType',
  },
};

/** SCORM 1.2 allows no longer title. */
const TITLE_MAX = 200;

/**
 * A text for XML or HTML. XML allows no control characters, not even as entities.
 * @param {string} text
 */
const escaped = (text) => text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, ' ').replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/**
 * The text of `imsmanifest.xml`.
 * @param {{ version: string, id: string, title: string, files: string[] }} described
 */
export function manifest({ version, id, title, files }) {
  const { packaging, adl, name, type } = VERSIONS[version];
  const heading = `<title>${escaped([...title].slice(0, TITLE_MAX).join(''))}</title>`;
  return `<?xml version="1.0" encoding="UTF-8"?>
<manifest identifier="replicascope-${id}" version="1" xmlns="${packaging[0]}" xmlns:adlcp="${adl[0]}"
  xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="${[...packaging, ...adl].join(' ')}">
  <metadata><schema>ADL SCORM</schema><schemaversion>${name}</schemaversion></metadata>
  <organizations default="organization">
    <organization identifier="organization">
      ${heading}
      <item identifier="item" identifierref="resource">${heading}</item>
    </organization>
  </organizations>
  <resources>
    <resource identifier="resource" type="webcontent" adlcp:${type}="sco" href="${LAUNCH}">
${files.map((file) => `      <file href="${escaped(encodeURI(file))}"/>\n`).join('')}    </resource>
  </resources>
</manifest>
`;
}

/**
 * The text of the page. `launch.js` finds on its body what to report.
 * @param {{ version: string, content: string, title: string, body: string, task?: Record<string, string> }} described
 */
export function launchPage({ version, content, title, body, task }) {
  const told = task ? `<p class="task" aria-live="polite" lang="${escaped(task.lang)}" data-done="${escaped(task.confirmation)}">${escaped(task.instruction)}</p>\n` : '';
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>${escaped(title)}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<link rel="stylesheet" href="scorm/launch.css">
<script src="scorm/launch.js" defer></script>
<script src="replica-scope.js" defer></script>
</head>
<body data-version="${version}" data-content="${content}">
<main>
<p role="status"></p>
${told}${body}
</main>
</body>
</html>
`;
}
