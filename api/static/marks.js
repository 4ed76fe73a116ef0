// The marks on a ballot paper stay in this tab until its receipt, so that a voter can read a dossier or reload.
// They reach the server only with the paper, and they go when their account signs out.
const own = `marks ${document.querySelector("#menu").dataset.account} `;
const forget = (isGone) => Object.keys(sessionStorage).filter(isGone).forEach((key) => sessionStorage.removeItem(key));

forget((key) => key.startsWith("marks ") && !key.startsWith(own));
document.querySelector('[action="/sign-out"]').addEventListener("submit", () => forget((key) => key.startsWith(own)));
const sent = `${own}sent`;
if (document.querySelector(".note.done")) forget((key) => key === sessionStorage.getItem(sent));
sessionStorage.removeItem(sent);

for (const form of document.querySelectorAll("form.counts")) {
  const key = own + form.action;
  const inputs = [...form.querySelectorAll(".pick input")];
  const nameOf = (input) => `${input.name}=${input.value}`;
  const save = () => sessionStorage.setItem(key, JSON.stringify(inputs.filter((input) => input.checked).map(nameOf)));
  const saved = JSON.parse(sessionStorage.getItem(key));
  if (saved) for (const input of inputs) input.checked = saved.includes(nameOf(input));
  else save(); // a paper that the server has refused comes back with its marks
  form.autocomplete = "off"; // or Back would show these marks to the next account
  form.addEventListener("change", save);
  form.addEventListener("submit", () => sessionStorage.setItem(sent, key));
  form.addEventListener("click", ({ target }) => {
    if (!target.closest(".rest")) return;
    for (const yes of form.querySelectorAll('.pick:not(:has(:checked)) [value="yes"]')) yes.checked = true;
    save();
  });
}
