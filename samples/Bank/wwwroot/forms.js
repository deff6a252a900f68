// The forms that send commands, and their tabs. Every command goes through payments.js.
import { heldCurrencies, reveal } from "./balances.js";
import { FieldError, bodyOf, mark, note, refusalOf, unmark } from "./fields.js";
import { $, button, timeOf } from "./format.js";
import { changes, isOpen, pay, payments } from "./payments.js";

/** For each form, the id of the open payment that its fields still show. */
const waiting = new Map();

function submit(form, repeats) {
  unmark(form);
  try {
    const { payment, isNew } = pay(form.dataset.url, bodyOf(form, heldCurrencies()), repeats);
    if (isOpen(payment)) waiting.set(form, payment.id);
    if (!isNew) explainRepeat(form, payment);
  } catch (error) {
    mark(form, error instanceof FieldError ? error
      : { message: "Nothing was sent, because this browser could not store it. Allow this site to store data, and try again." });
  }
}

function explainRepeat(form, earlier) {
  const sent = `You sent the same at ${timeOf(earlier.created)}`;
  if (isOpen(earlier)) return note(form, `${sent}. It is still open, and will happen only once.`);
  const outcome = earlier.state === "accepted" ? "it was done" : "it may have been done";
  note(form, `${sent}, and ${outcome}. Nothing more was sent. `, button("Do it a second time", () => submit(form, earlier.id)));
}

function showOutcomes() {
  for (const [form, id] of waiting) {
    const payment = payments().find(each => each.id === id);
    if (isOpen(payment)) continue;
    release(form);
    if (payment?.state === "refused") mark(form, refusalOf(payment.answer));
    if (payment?.state === "accepted") form.reset();
    if (payment?.state === "accepted" && form.id === "open") reveal(payment.body.account);
  }
}

function release(form) {
  waiting.delete(form);
  unmark(form);
}

for (const form of document.querySelectorAll("form[data-url]")) {
  form.addEventListener("input", () => release(form));
  form.addEventListener("keydown", event => {
    if (event.key === "Enter" && event.repeat) event.preventDefault();
  });
  form.addEventListener("submit", event => {
    event.preventDefault();
    submit(form);
  });
}
changes.addEventListener("change", showOutcomes);

$("example").addEventListener("click", () => {
  const form = document.querySelector("form[data-url]:not([hidden])");
  release(form);
  for (const input of form.querySelectorAll("input")) input.value = input.placeholder.replace("e.g. ", "");
  form.querySelector("button").focus();
});

const tabs = [...$("tabs").children];

function choose(chosen) {
  for (const tab of tabs) {
    tab.setAttribute("aria-selected", tab === chosen);
    tab.tabIndex = tab === chosen ? 0 : -1;
    $(tab.dataset.form).hidden = tab !== chosen;
  }
  chosen.focus();
}

for (const [index, tab] of tabs.entries()) {
  tab.addEventListener("click", () => choose(tab));
  tab.addEventListener("keydown", event => {
    const next = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: -1 }[event.key];
    if (next === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    choose(tabs.at(next % tabs.length));
  });
}
