// Does long work outside the page's thread, with the page's own code: the script that Trunk built, and the WebAssembly
// that the page has compiled. Each message has a request and its name: see `web/src/workers/requests.rs`. The answer is
// its response, or `null` if something went wrong. Answers come in the order of the messages.
let core;
// The messages are handled one after the other. Otherwise all answers would come after the last piece of work.
let last = Promise.resolve();

addEventListener('message', ({ data }) => {
  last = last.then(() => answer(data));
});

async function answer({ js, module, name, request }) {
  core ??= load(js, module);
  try {
    postMessage(await (await core).answer(name, request));
  } catch (error) {
    console.warn(error);
    postMessage(null);
  }
}

async function load(js, module) {
  const page = await import(new URL(js, location.href).href);
  page.initSync({ module });
  return page;
}
