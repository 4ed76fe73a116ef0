// The keyboard, ticks for many rows, forms, and links that replace a part of the page. The page itself lists the
// keys with what they do, and exactly what stands there is bound.
import "./drafts.js";
import { listen, page } from "./live.js";
import "./marks.js";
import "./token.js";

// Tells the server that back.js will run, so that no page needs to be stored (api/pages/base/back_button.py).
document.cookie = "suyton_scripted=1; path=/; samesite=lax";

const list = document.querySelector("#keys");
const find = document.querySelector(".question input") ?? document.querySelector(".find input");

const rows = () =>
  [...document.querySelectorAll("main .rows tbody tr, main .stack li")].filter(
    (row) => row.querySelector("a, input") && row.checkVisibility(),
  );
const chosen = () => document.activeElement.closest("main .rows tbody tr, main .stack li");
const linkOf = (row) => row?.querySelector('[scope="row"] a') ?? row?.querySelector("a");
const tickOf = (row) => row?.querySelector('input[type="checkbox"]');

function step(by) {
  const every = rows();
  const at = every.indexOf(chosen() ?? every.find((row) => row.ariaCurrent));
  const row = every[at < 0 && by < 0 ? every.length - 1 : at + by];
  (linkOf(row) ?? tickOf(row))?.focus();
}

function tickAll() {
  const ofForm = [...document.querySelectorAll("form:is(.attendance, #enter_paper_count) .roll-call input:not([data-not-expected]), input[data-declared]")];
  const boxes = ofForm.length ? ofForm : rows().map(tickOf).filter((box) => box && !box.disabled);
  const on = boxes.some((box) => !box.checked);
  for (const box of boxes) if (box.checked !== on) box.click();
}

function send() {
  const form =
    document.activeElement.closest('main form[method="post"]') ??
    document.querySelector("main .acts details[open] form");
  form?.requestSubmit(form.querySelector('button.main, button[type="submit"]'));
}

const acts = {
  find: () => find?.select(),
  down: () => step(1),
  up: () => step(-1),
  open: () => linkOf(chosen())?.click(),
  tick: () => tickOf(chosen())?.click(),
  tick_all: tickAll,
  next: () => (document.querySelector('.head a[rel="next"]') ?? linkOf(rows()[0]))?.click(),
  send,
  list: () => list.showModal(),
  print: () => print(),
  copy: () => {
    getSelection().selectAllChildren(document.querySelector(".message"));
    document.execCommand("copy"); // the newer way asks for HTTPS, which an office may not have
  },
};

const isTyping = (at) =>
  at.matches('textarea, select, [contenteditable], input:not([type="checkbox"], [type="radio"])');

function bind() {
  const byKey = new Map(
    [...list.querySelectorAll("[data-does]")].map((shortcut) => [
      shortcut.querySelector("kbd").textContent,
      acts[shortcut.dataset.does],
    ]),
  );
  document.addEventListener("keydown", (event) => {
    if (event.isComposing || event.altKey || event.defaultPrevented || list.open) return;
    const held = event.ctrlKey || event.metaKey;
    const key = event.key.length === 1 ? event.key.toUpperCase() : event.key;
    const act = byKey.get(held ? `Ctrl+${key}` : key);
    // Enter belongs to whatever has the focus, and letters to whoever types.
    const isTheirs = key === "Enter" ? event.target.matches("a, button, summary") : false;
    if (!act || (!held && (isTheirs || isTyping(event.target)))) return;
    event.preventDefault();
    // A key that is held may move through a list, but must not act again on the page that follows.
    if (!event.repeat || act === acts.up || act === acts.down) act();
  });
}

// What needs script waits in templates: buttons that only it can serve, and hints of the keys.
function showScriptedParts() {
  for (const template of document.querySelectorAll("template[data-scripted]")) template.replaceWith(template.content);
}
showScriptedParts();
document.addEventListener("click", (event) => {
  acts[event.target.closest("button[data-does]")?.dataset.does]?.();
});
if (list) bind();

document.addEventListener("change", ({ target }) => {
  const names = [...(target.files ?? [])].map((file) => file.name).join(", ");
  if (target.matches(".drop input")) target.parentElement.dataset.chosen = names;
});

// A link with data-swaps replaces only the element with that id, so that an open form stays as it is.
let latestSwap;
document.addEventListener("click", async (event) => {
  const link = event.target.closest("a[data-swaps]");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  latestSwap = link;
  const old = document.getElementById(link.dataset.swaps);
  old.ariaBusy = true;
  const fresh = (await page(link.href).catch(() => null))?.getElementById(old.id);
  if (link !== latestSwap) return;
  old.ariaBusy = null;
  if (!fresh) return open(link.href); // a new tab shows what went wrong
  old.replaceWith(fresh);
  fresh.querySelector("[aria-current]").focus({ preventScroll: true });
  history.replaceState(null, "", link.href);
});

// A projector's or a progress page is fetched and not reloaded, because an error page would never reload again.
const main = document.querySelector("main");
const scheduleRefresh = () => setTimeout(refresh, main.dataset.refresh * 1000);

async function refresh() {
  let fresh;
  try {
    fresh = await page(location.href, { headers: { "X-Page-Refresh": "1" } });
  } catch {
    return scheduleRefresh();
  }

  const freshMain = fresh?.querySelector("main[data-refresh]");
  // What follows, such as a result or the sign-in form, needs its own scripts. `reload` might send a form again.
  if (!freshMain) return location.replace(location.pathname + location.search);
  main.replaceChildren(...freshMain.childNodes);
  showScriptedParts();
  listen();
  scheduleRefresh();
}
if (main.dataset.refresh) scheduleRefresh();

// A box that was unticked stays so on the next pages of this tab, as while a clerk reads one decision after another.
for (const box of document.querySelectorAll("input[data-stays-off]")) {
  if (sessionStorage.getItem(box.name) === "false") box.checked = false;
  box.addEventListener("change", () => sessionStorage.setItem(box.name, box.checked));
}

// An act's form comes into sight when the user unfolds it. A side panel scrolls alone, so that the title stays.
function bringIntoSight(act) {
  const panel = act.closest(".stay");
  if (!panel || getComputedStyle(panel).position !== "sticky") return act.scrollIntoView({ block: "nearest" });
  const [inner, outer] = [act.getBoundingClientRect(), panel.getBoundingClientRect()];
  const hiddenBelow = Math.max(0, inner.bottom - Math.min(outer.bottom, innerHeight));
  panel.scrollBy(0, Math.min(hiddenBelow, inner.top - outer.top));
}
document.addEventListener("click", ({ target }) => {
  const act = target.closest("details.act:not([open]) > summary")?.parentElement;
  if (act) requestAnimationFrame(() => bringIntoSight(act));
});
