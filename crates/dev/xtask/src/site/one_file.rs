//! `replicascope.html`: the whole site in one file, for a disk, a mail or a learning platform.
//!
//! A page from a disk may load no other file. So its styles and scripts are in it, and so is, packed, whatever the site
//! would load later: `web/js/one-file/files.js` unpacks it.

use std::fmt::Write;
use std::fs;
use std::io::Write as _;
use std::num::NonZeroU64;
use std::path::{Path, PathBuf};
use std::thread;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;

use super::{scorm, styles};
use crate::project::Project;
use crate::shell;

/// What it is called in the site.
pub const NAME: &str = "replicascope.html";

/// The start of its body. If the server's policy forbids what is in the page, this text stays and the rest is not shown. Else the
/// script takes it away before anybody sees it.
const BODY: &str = "<p>This file can’t start here. Its scripts and styles are inside it, and the policy of this server forbids that. \
    You can save the file and open it from your disk. To allow it, the server can send this header with the file:</p>\
    <pre>Content-Security-Policy: default-src 'self' 'unsafe-inline' 'wasm-unsafe-eval'</pre>\
    <script>document.querySelectorAll('body > *').forEach((each) => each.remove())</script>\
    <style>#app { display: block !important; }</style><div id=app hidden>";

/// Makes it from a site that is complete. `script` is the page's own, as `web-0123456789abcdef.js`.
///
/// # Errors
/// If a file can't be read or written, or the scripts can't be put together.
pub fn write(project: &Project, dist: &Path, script: &str) -> Result<(), String> {
    let page = read(&dist.join("index.html"))?;
    let mut text = page.clone();
    for (tag, name) in styles::links(&page) {
        let inline = if name.ends_with(".css") {
            let sheet = read(&dist.join(name))?;
            format!("<style>{}</style>", styles::without_font(&sheet))
        } else {
            String::new()
        };
        text = text.replace(tag, &inline);
    }
    while let Some(start) = text.find("<script ") {
        let end = text[start..]
            .find("</script>")
            .ok_or("a script has no end")?
            + start;
        text.replace_range(start..end + "</script>".len(), "");
    }

    let app = "<div id=app>";
    let start = text.find(app).ok_or("the page has no place for the app")?;
    text.replace_range(start..start + app.len(), BODY);

    let mut body = format!("<style>{}</style>", read(&dist.join("figure.css"))?);
    let gallery = dist.join("gallery");
    let _ = write!(
        body,
        "<style id=\"gallery.css\">{}</style>",
        read(&gallery.join("gallery.css"))?
    );
    // The pages of `docs/` are not in it, so neither are the links to them. Nor is the script of the element.
    body += "<style>a[href$=\".html\"],a[href$=\".txt\"],details:has(#share-element){display:none!important}</style>";
    let picture = read(&dist.join("picture.js"))?;
    let _ = write!(
        body,
        "<script type=\"text/plain\" id=\"picture.js\">{picture}</script>"
    );
    let program = script.trim_end_matches(".js");
    let main = format!("{program}_bg.wasm");
    let mut files = vec![dist.join(&main), dist.join("inter.woff2")];
    files.extend(in_folder(&dist.join(program), "wasm")?);
    files.extend(in_folder(&dist.join("scenarios"), "json")?);
    // English needs no catalogue.
    let languages = in_folder(&dist.join("languages"), "json")?.into_iter();
    files.extend(languages.filter(|file| !file.ends_with("en.json")));
    files.extend(in_folder(&gallery, "json")?);
    files.extend(in_folder(&gallery, "svg")?);
    files.extend(scorm::OF_A_FIGURE.map(|name| dist.join(name)));
    let (initial, others) = files.split_at(1);
    let all = |files: &[PathBuf]| Vec::from_iter(files.iter().map(|file| packed(file)));
    let contents = thread::scope(|scope| {
        // The initial chunk takes about half of the time.
        let first = scope.spawn(|| all(initial));
        let rest = all(others);
        [first.join().expect("it does not panic"), rest].concat()
    });
    for (file, packed) in files.iter().zip(contents) {
        let (name, packed) = (file.file_name().unwrap_or_default().display(), packed?);
        let _ = write!(
            body,
            "<script type=\"text/plain\" data-file=\"{name}\">{packed}</script>"
        );
    }
    let save = read(&dist.join(scorm::SCRIPT))?;
    let _ = write!(
        body,
        "<script type=\"text/plain\" id=\"{}\">{save}</script>",
        scorm::SCRIPT
    );
    let scripts = bundled(project, dist, script)?.replace("</script", "<\\/script");
    let _ = write!(body, "<script data-wasm=\"{main}\">{scripts}</script>");
    let end = text.rfind("</body>").unwrap_or(text.len());
    text.insert_str(end, &body);
    let file = dist.join(NAME);
    fs::write(&file, text).map_err(|error| failed(&file, error))
}

/// The page's scripts as one, which finds its files in the page.
fn bundled(project: &Project, dist: &Path, script: &str) -> Result<String, String> {
    let web = project.root().join("web/js");
    let out = project.root().join("target/parts/one-file.js");
    let mut command = project.command("esbuild");
    command
        .args(["--bundle", "--minify", "--format=iife", "--log-level=error"])
        // What a module asks of its own address is only the name of a file beside it.
        .arg("--define:import.meta.url=\"https://here.invalid/\"")
        .arg(format!("--alias:program={}", dist.join(script).display()))
        .arg(format!(
            "--inject:{}",
            web.join("one-file/files.js").display()
        ))
        .arg(format!("--outfile={}", out.display()))
        .arg(web.join("one-file/start.js"));
    let finished = shell::run(command, |_| {});
    if finished.ok {
        read(&out)
    } else {
        Err(finished.output)
    }
}

/// A file as gzip, in Base64. The lessons' SCORM package reuses the WebAssembly, and fits Moodle's limit only with Zopfli's 4 % less.
fn packed(file: &Path) -> Result<String, String> {
    let content = fs::read(file).map_err(|error| failed(file, error))?;
    let mut packed = Vec::new();
    let written = if file.extension().is_some_and(|end| end == "wasm") {
        let options = zopfli::Options {
            iteration_count: const { NonZeroU64::new(2).unwrap() },
            maximum_block_splits: 100,
            ..zopfli::Options::default()
        };
        zopfli::compress(options, zopfli::Format::Gzip, &content[..], &mut packed)
    } else {
        let mut encoder = GzEncoder::new(&mut packed, Compression::best());
        encoder
            .write_all(&content)
            .and_then(|()| encoder.try_finish())
    };
    written.expect("writing to memory does not fail");
    Ok(STANDARD.encode(packed))
}

fn in_folder(folder: &Path, extension: &str) -> Result<Vec<PathBuf>, String> {
    let entries = fs::read_dir(folder).map_err(|error| failed(folder, error))?;
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path()));
    let mut paths: Vec<PathBuf> = paths
        .filter(|path| path.extension().is_some_and(|end| end == extension))
        .collect();
    paths.sort();
    Ok(paths)
}

fn read(path: &Path) -> Result<String, String> {
    fs::read_to_string(path).map_err(|error| failed(path, error))
}

fn failed(path: &Path, error: std::io::Error) -> String {
    format!("{}: {error}", path.display())
}
