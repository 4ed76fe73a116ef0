// A form keeps itself on the server as it is typed. Where the rules answer beside it
// (data-kept="look"), what follows from the answers comes back and takes the old one's place.
const PAUSE = 1200;

for (const form of document.querySelectorAll("form[data-kept]")) {
  let timer = 0;
  const stop = () => (timer = clearTimeout(timer) ?? 0);
  const later = (pause) => {
    stop();
    timer = setTimeout(() => stop() || keep(form), pause);
  };
  form.addEventListener("input", () => later(PAUSE));
  form.addEventListener("change", () => later(0));
  form.addEventListener("submit", stop);
  addEventListener("pagehide", () => timer && keep(form, true));
}

async function keep(form, isLeaving = false) {
  const typed = new FormData(form);
  // Files go with the form itself: here they would travel at every pause.
  for (const [name, value] of [...typed]) if (value instanceof File) typed.delete(name);
  typed.set("review", form.dataset.kept);
  const body = new URLSearchParams(typed);
  const answer = await fetch(form.action, { method: "POST", body, keepalive: isLeaving, redirect: "manual" });
  if (answer.ok && !isLeaving) follow(new DOMParser().parseFromString(await answer.text(), "text/html"));
}

// Never what somebody is typing into, nor a list in which a file is chosen that only the page knows.
function follow(page) {
  for (const old of document.querySelectorAll("[data-follows]")) {
    const isBusy =
      old.contains(document.activeElement) ||
      [...old.querySelectorAll('[type="file"]')].some((one) => one.files.length);
    const fresh = page.getElementById(old.id);
    if (!fresh || isBusy) continue;
    for (const unfolded of old.querySelectorAll("details[id][open]")) page.getElementById(unfolded.id)?.setAttribute("open", "");
    // Left alone if unchanged: a file dialog that is open belongs to the old input.
    if (!old.isEqualNode(fresh)) old.replaceChildren(...fresh.childNodes);
  }
}
