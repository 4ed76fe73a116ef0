// Signs with a USB token through VGCA Sign Service, a program on this computer that listens on a WebSocket.
// The form is then sent with the signed file, as an upload is, or with the failure for the service to word.
const failure = (kind, message) => ({ token_failure: kind, token_message: message ?? "" });

// Resolve with the socket's next event of this type, or with nothing if it closes first.
const nextEvent = (socket, type) =>
  new Promise((resolve) => {
    socket.addEventListener(type, resolve);
    socket.addEventListener("close", () => resolve());
  });

// Return the fields to add to the form, or nothing if the browser is leaving the page.
async function sign(form, socket) {
  const answered = nextEvent(socket, "message");
  if (!(await nextEvent(socket, "open"))) return failure("unreachable");

  document.querySelector("live-case")?.remove(); // it would report our own step as somebody's change
  const startedAt = Date.now();
  const body = new URLSearchParams(new FormData(form));
  const response = await fetch(`${form.action}/ticket`, { method: "POST", body });
  if (response.redirected) return location.assign(response.url); // to sign in, or to show the passkey
  const ticket = await response.json();
  if (ticket.refusal) return failure("refused", ticket.refusal);

  const url = location.origin + ticket.path;
  const request = { FileName: url, FileUploadHandler: url, SessionId: "", JWTToken: "" };
  const blankNumberAndDate = "seals" in form.dataset ? { DocNumber: "", IssuedDate: "" } : {}; // the paper has both
  socket.send(JSON.stringify({ ...request, ...blankNumberAndDate }));

  const answer = JSON.parse((await answered)?.data ?? "{}");
  if (String(answer.Status) === "0" && answer.FileServer) {
    return { [form.dataset.fileField]: await downloadSignedCopy(answer.FileServer) };
  }
  if (Date.now() - startedAt >= ticket.seconds * 1000) return failure("expired");
  return "Status" in answer ? failure("program", answer.Message || `Status ${answer.Status}`) : failure("interrupted");
}

async function downloadSignedCopy(url) {
  const response = await fetch(new URL(url).pathname); // behind a proxy, the service may not know its own origin
  if (!response.ok || response.redirected) throw new Error(`HTTP ${response.status}`);
  return new File([await response.blob()], "van-ban-da-ky.pdf");
}

document.addEventListener("submit", async (event) => {
  const form = event.target;
  if (!form.dataset.socket) return;
  event.preventDefault();
  const button = form.querySelector("button");
  if (button.disabled) return;
  button.disabled = true;
  const status = form.querySelector("[data-waiting]");
  status.textContent = status.dataset.waiting;

  const socket = new WebSocket(form.dataset.socket);
  const fields = await sign(form, socket).catch(() => failure("interrupted"));
  socket.close();
  if (!fields) return;
  form.addEventListener("formdata", ({ formData }) => {
    for (const [name, value] of Object.entries(fields)) formData.set(name, value);
  });
  form.submit();
});
