// Fields in a table behave like the cells of a spreadsheet: keys move between them, a block of cells is
// pasted at once, and the server reckons the sum and names what is wrong while one types.
const FIELDS = 'input:not([type="hidden"], [type="file"]), select';

const cell = (field) => field.closest("td");
const rows = (table) => [...table.tBodies].flatMap((body) => [...body.rows]).filter((row) => row.querySelector(FIELDS));
const fieldAt = (row, column) => row?.cells[column]?.querySelector(FIELDS);

function beside(field, by) {
  const every = rows(field.closest("table"));
  return fieldAt(every[every.indexOf(field.closest("tr")) + by], cell(field).cellIndex);
}

// Within a word the arrows move the caret; at its ends they leave the cell.
function sideways(field, by) {
  const isAtEnd = by < 0 ? field.selectionEnd === 0 : field.selectionStart === field.value.length;
  const isWhole = field.selectionStart === 0 && field.selectionEnd === field.value.length;
  if (!isAtEnd && !isWhole) return null;
  const every = [...field.closest("tr").querySelectorAll(FIELDS)];
  return every[every.indexOf(field) + by];
}

function move(event) {
  const field = event.target;
  if (event.isComposing || event.altKey || event.ctrlKey || event.metaKey || !field.matches(FIELDS)) return;
  const isText = field.matches('input:not([type="checkbox"])');
  const ways = {
    Enter: () => beside(field, event.shiftKey ? -1 : 1),
    ArrowDown: () => (field.matches("select") ? null : beside(field, 1)),
    ArrowUp: () => (field.matches("select") ? null : beside(field, -1)),
    ArrowRight: () => isText && sideways(field, 1),
    ArrowLeft: () => isText && sideways(field, -1),
  };
  const next = ways[event.key]?.();
  if (event.key === "Enter") event.preventDefault();
  if (!next) return;
  event.preventDefault();
  next.focus();
  next.select?.();
}

// Typing replaces a standing score, which is only a placeholder. These keys and a double click edit it instead.
function edit({ target, type, key }) {
  if (!target.matches(".adoption input") || !(type === "dblclick" || ["F2", "Home", "End"].includes(key))) return;
  target.value ||= target.placeholder.trim();
}

function fill(field, text) {
  const said = text.trim();
  if (field.type === "checkbox") field.checked = /^(x|có|yes|1|true)$/i.test(said);
  else if (field.matches("select")) {
    const meant = [...field.options].find((option) => [option.text, option.value].some((own) => own.toLowerCase() === said.toLowerCase()));
    if (meant) field.value = meant.value;
  } else field.value = said;
}

// A table that ends in a blank row grows by what is typed or pasted: the fields of a row carry its number.
function grown(table) {
  const last = rows(table).at(-1);
  if (!last.matches("[data-grows]")) return null;
  const row = last.cloneNode(true);
  for (const input of row.querySelectorAll(FIELDS)) {
    input.name = input.name.replace(/\d+$/, (number) => Number(number) + 1);
    fill(input, "");
  }
  last.after(row);
  return row;
}

function paste(event) {
  const text = event.clipboardData.getData("text/plain").replace(/\r?\n$/, "");
  if (!event.target.matches(FIELDS) || !/[\t\n]/.test(text)) return;
  event.preventDefault();
  const table = event.target.closest("table");
  const from = rows(table).indexOf(event.target.closest("tr"));
  const column = [...event.target.closest("tr").querySelectorAll(FIELDS)].indexOf(event.target);
  // A whole score table has headings, parts and totals: the server reads it, as it reads a file.
  const { pasted, "read-table": read } = event.target.form.elements;
  if (pasted && !column && text.includes("\t") && event.target.closest("[data-grows]")) {
    pasted.value = text;
    return event.target.form.requestSubmit(read);
  }
  text.split(/\r?\n/).forEach((line, down) => {
    const row = rows(table)[from + down] ?? grown(table);
    const fields = [...(row?.querySelectorAll(FIELDS) ?? [])].slice(column);
    line.split("\t").forEach((said, right) => fields[right] && fill(fields[right], said));
  });
  event.target.dispatchEvent(new Event("input", { bubbles: true }));
}

// An unusual sum of a score table needs a tick, which holds only for that sum.
function offerScale(tick, scale) {
  if (tick.value !== scale) tick.checked = false;
  tick.value = scale;
  tick.closest("[data-scale]").hidden = !scale;
}

async function reckon(form) {
  const typed = new FormData(form);
  for (const [name, value] of [...typed]) if (value instanceof File) typed.delete(name);
  const answer = await fetch(form.dataset.sum, { method: "POST", body: typed });
  if (!answer.ok) return;
  const { faults, ...results } = await answer.json();
  for (const output of form.querySelectorAll("output")) output.value = results[output.name || "total"];
  if (form.elements.scale) offerScale(form.elements.scale, results.scale);
  for (const field of form.querySelectorAll(`table :is(${FIELDS})`)) {
    const wrong = faults[field.name] ?? "";
    field.ariaInvalid = wrong ? "true" : null;
    field.title = wrong;
    if (!wrong) cell(field).querySelector("small.late")?.remove();
  }
}

// A reason is asked for once something is typed into the cells whose names begin with its data-explains.
function showReasons(form) {
  for (const part of form.querySelectorAll("[data-explains]")) {
    const cells = form.querySelectorAll(`[name^="${CSS.escape(part.dataset.explains)}"]`);
    part.hidden = ![...cells, part.querySelector("input")].some((field) => field.value);
  }
}

for (const form of document.querySelectorAll("form[data-sum]")) {
  let later;
  const table = form.querySelector("table");
  table.addEventListener("keydown", move);
  table.addEventListener("keydown", edit);
  table.addEventListener("dblclick", edit);
  table.addEventListener("focusin", ({ target }) => target.matches(".adoption input") && target.select());
  table.addEventListener("paste", paste);
  showReasons(form);
  form.addEventListener("input", ({ target }) => {
    if (target.closest("tr") === rows(table).at(-1)) grown(table);
    showReasons(form);
    clearTimeout(later);
    later = setTimeout(reckon, 300, form);
  });
}
