<?php
// Cleans HTML from the standard input with the settings that Moodle's `purify_html()` gives HTML Purifier.
// Moodle also allows video, audio and its own tags for formulas and languages, which no snippet has.
require getenv('HTML_PURIFIER') ?: '/usr/share/php/HTMLPurifier.auto.php';

$config = HTMLPurifier_Config::create([
    'HTML.Doctype' => 'XHTML 1.0 Transitional',
    'Core.NormalizeNewlines' => false,
    'URI.AllowedSchemes' => ['http', 'https', 'ftp', 'irc', 'nntp', 'news', 'rtsp', 'rtmp', 'teamspeak', 'gopher', 'mms', 'mailto'],
    'Attr.AllowedFrameTargets' => ['_blank'],
    'Cache.DefinitionImpl' => null,
]);
echo (new HTMLPurifier($config))->purify(stream_get_contents(STDIN));
