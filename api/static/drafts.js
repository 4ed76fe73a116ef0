// Saves a form as a draft while it is filled in, and says whether that worked. One request is under way at a time.
// With data-kept="look" the answer is the page, whose [data-follows] sections replace the old ones.
const PAUSE = 1200;
const RETRY_PAUSE = 5000;
const TIMEOUT = 30_000;
const UPLOAD_TIMEOUT = 600_000;
const CLOCK = new Intl.DateTimeFormat("en-GB", { timeStyle: "short", timeZone: "Asia/Ho_Chi_Minh" });

for (const form of document.querySelectorAll("form[data-kept]")) autosave(form);

// Other forms have no draft, so the browser warns before text that was typed into them is left.
const TYPED = 'main form[method="post"]:not([data-kept]) :is(textarea, input:not([type]), [type="text"], [type="file"])';
let hasUnsentText = false;
addEventListener("input", ({ target }) => (hasUnsentText ||= target.matches(TYPED)));
addEventListener("submit", ({ target }) => (hasUnsentText &&= !target.matches('main form[method="post"]')));
addEventListener("beforeunload", (event) => hasUnsentText && event.preventDefault());

function autosave(form) {
  const status = form.querySelector("[data-draft]");
  let edits = 0;
  let savedEdits = 0;
  let timer = 0;
  let isSaving = false;
  let isSubmitting = false;
  let isFailing = false;
  let awaitedLink = null;

  const isUnsaved = () => edits > savedEdits && !isSubmitting;

  function saveAfter(pause) {
    clearTimeout(timer);
    timer = setTimeout(save, pause);
  }

  function noteEdit(pause) {
    edits += 1;
    isSubmitting = false;
    if (!isFailing) status.textContent = status.dataset.saving;
    saveAfter(pause);
  }

  function show(failed, ...content) {
    isFailing = failed;
    status.classList.toggle("late", failed);
    status.replaceChildren(...content);
  }

  async function save() {
    if (isSaving || !isUnsaved()) return;
    isSaving = true;
    const sentEdits = edits;
    const uploads = listUploads(form);
    const answer = await send(form, uploads).catch(() => null);
    isSaving = false;
    if (!answer || answer.status >= 500) {
      show(true, status.dataset.retrying);
      followAwaitedLink();
      return saveAfter(RETRY_PAUSE);
    }
    const fresh = answer.page.getElementById(status.id);
    if (!answer.draftUrl) {
      if (answer.status === 409 && fresh) show(true, ...fresh.childNodes);
      else show(true, status.dataset.refused, " ", buildSaveButton(status.dataset.again));
    } else {
      savedEdits = sentEdits;
      showUploads(uploads, answer.page);
      if (form.dataset.kept === "look") moveTo(answer.draftUrl);
      // An answer to older input is not shown: the next one will be. Nor is a refusal, which unfolds every section.
      if (edits === sentEdits && answer.status === 200) follow(answer.page);
      show(false, edits === sentEdits ? status.dataset.saved.replace("{}", answer.time) : status.dataset.saving);
    }
    if (edits > sentEdits) saveAfter(0);
    else followAwaitedLink();
  }

  // A link waits for the draft, so that the next page can restore it. If saving fails, the browser warns instead.
  function holdLink(event) {
    const link = event.target.closest("a[href]:not([target], [href^='#'])");
    if (!link || !isUnsaved() || isFailing || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    awaitedLink = link;
    saveAfter(0);
  }

  function followAwaitedLink() {
    if (awaitedLink) location.assign(awaitedLink.href);
    awaitedLink = null;
  }

  form.addEventListener("input", () => noteEdit(PAUSE));
  form.addEventListener("change", () => noteEdit(0));
  form.addEventListener("submit", (event) => {
    raiseRevision(form);
    isSubmitting = navigator.onLine;
    // A download leaves this page open, so the autosave goes on.
    if (event.submitter?.hasAttribute("data-download")) {
      addEventListener("beforeunload", () => setTimeout(() => (isSubmitting = false)), { once: true });
      saveAfter(PAUSE);
    }
  });
  document.addEventListener("click", holdLink);
  addEventListener("online", save);
  addEventListener("beforeunload", (event) => isUnsaved() && event.preventDefault());
  // A phone may close a hidden page without any warning.
  document.addEventListener("visibilitychange", () => document.hidden && save());
  addEventListener("pagehide", () => isUnsaved() && send(form, new Map(), true).catch(() => null));
}

// The field holds "<tab id>.<save number>"; see DraftRevision on the server.
function raiseRevision(form) {
  const field = form.elements.draft_revision;
  field.value = field.value.replace(/\d+$/, (number) => Number(number) + 1);
}

function listUploads(form) {
  const inputs = [...form.querySelectorAll('[data-paper] [type="file"]')].filter((input) => input.files.length);
  return new Map(inputs.map((input) => [input, [...input.files]]));
}

async function send(form, uploads, isLeaving = false) {
  raiseRevision(form);
  const fields = new FormData(form);
  const wantsPage = uploads.size || (form.dataset.kept === "look" && !isLeaving);
  fields.set("review", wantsPage ? "look" : "autosave");
  const response = await fetch(form.action, {
    method: "POST",
    body: uploads.size ? fields : new URLSearchParams([...fields].filter(([, value]) => !(value instanceof File))),
    keepalive: isLeaving,
    redirect: "manual",
    signal: AbortSignal.timeout(uploads.size ? UPLOAD_TIMEOUT : TIMEOUT),
  });
  return {
    status: response.status,
    draftUrl: response.headers.get("Draft-Location"),
    time: CLOCK.format(new Date(response.headers.get("Date") ?? Date.now())),
    page: new DOMParser().parseFromString(await response.text(), "text/html"),
  };
}

// Submitting the form shows why it was refused, or the sign-in page, and keeps what was typed.
function buildSaveButton(label) {
  const button = document.createElement("button");
  return Object.assign(button, { type: "submit", name: "review", value: "keep", textContent: label });
}

// A reload, the Back button and the language switch then return to this draft, not to an empty form.
function moveTo(url) {
  history.replaceState(null, "", url);
  for (const field of document.querySelectorAll('form[action="/language"] [name="next"]')) field.value = url;
}

// Show which of the sent files are stored. The input itself stays, because its file dialog may be open again.
function showUploads(uploads, page) {
  for (const [input, sent] of uploads) {
    const old = input.closest("[data-paper]");
    const fresh = page.getElementById(input.id)?.closest("[data-paper]").cloneNode(true);
    if (!fresh) continue;
    if (input.files[0] === sent[0]) input.value = "";
    const unticked = [...old.querySelectorAll('[type="checkbox"]:not(:checked)')].map((box) => box.value);
    for (const box of fresh.querySelectorAll('[type="checkbox"]')) box.checked = !unticked.includes(box.value);
    const freshInput = fresh.querySelector('[type="file"]');
    for (const name of ["aria-describedby", "aria-invalid"]) {
      if (freshInput.hasAttribute(name)) input.setAttribute(name, freshInput.getAttribute(name));
      else input.removeAttribute(name);
    }
    const hadFocus = input === document.activeElement;
    freshInput.replaceWith(input);
    old.replaceWith(fresh);
    if (hadFocus) input.focus({ preventScroll: true });
  }
}

function follow(page) {
  for (const old of document.querySelectorAll("[data-follows]")) {
    const fresh = page.getElementById(old.id);
    if (!fresh) continue;
    if (old.contains(document.activeElement)) {
      if (old.dataset.follows === "values") copyValues(fresh, old);
      continue;
    }
    for (const unfolded of old.querySelectorAll("details[id][open]")) page.getElementById(unfolded.id)?.setAttribute("open", "");
    // A paper changes only by an upload, so that the refusal of a file stays in sight.
    for (const input of old.querySelectorAll('[data-paper] [type="file"]')) {
      page.getElementById(input.id)?.closest("[data-paper]").replaceWith(input.closest("[data-paper]").cloneNode(true));
    }
    // Left alone if unchanged: a file dialog that is open belongs to the old input.
    if (!old.isEqualNode(fresh)) old.replaceChildren(...fresh.childNodes);
  }
}

// Updates a section that cannot be replaced, because it has the focus. What is being typed stays.
function copyValues(fresh, old) {
  for (const source of fresh.querySelectorAll("input[name], select[name]")) {
    const isChoice = source.matches('[type="radio"], [type="checkbox"]');
    const target = old.querySelector(`[name="${source.name}"]` + (isChoice ? `[value="${source.value}"]` : ""));
    if (!target) continue;
    if (isChoice) target.checked = source.checked;
    else if (target !== document.activeElement || !target.value) target.value = source.value;
  }
}
