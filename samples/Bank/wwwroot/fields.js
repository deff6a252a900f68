// Reads what was typed into a form, and marks the field that is wrong.
import { decimalsOf, element, scaled } from "./format.js";

export class FieldError extends Error {
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

/** The body of the form's command. Equal payments have equal bodies, however they were typed. Throws a FieldError. */
export function bodyOf(form, heldCurrencies) {
  const body = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, value.trim()]));
  const blank = Object.keys(body).find(name => !body[name]);
  if (blank) throw new FieldError(blank, "Fill in this field.");
  if (body.amount) body.amount = amountOf(body.amount, body.currency);
  if (body.currencies) body.currencies = currenciesOf(body.currencies, heldCurrencies);
  return body;
}

// In some countries 1,000 is one and 1.000 is a thousand, so neither is guessed.
function amountOf(text, currency) {
  const decimals = decimalsOf(currency);
  const example = scaled(decimals === 0 ? "1250" : "1250.5", currency);
  if (!/^-?\d*\.?\d+$/.test(text))
    throw new FieldError("amount", `Type the amount in digits, without commas or spaces, such as ${example}.`);
  if (text.startsWith("-") || !/[1-9]/.test(text))
    throw new FieldError("amount", "Type an amount greater than zero.");
  if (text.split(".")[1]?.length > decimals)
    throw new FieldError("amount", `${currency} has ${decimals || "no"} decimals. Type an amount such as ${example}.`);
  return scaled(text, currency);
}

function currenciesOf(text, held) {
  const codes = text.split(",").map(code => code.trim()).filter(Boolean);
  const unknown = codes.find(code => decimalsOf(code) === undefined && !held.includes(code));
  if (unknown)
    throw new FieldError("currencies", `'${unknown}' is not a currency. Type codes in capitals, separated by commas, such as USD, EUR.`);
  return codes;
}

const advice = {
  "not-found": "Choose an account from the list, or open it first.",
  "unknown-currency": "Choose another currency, or another account.",
  "insufficient-funds": "Type a smaller amount.",
  "amount-overflow": "Type a smaller amount.",
  "already-open": "Type another name.",
  "no-currency": "Type a code such as USD.",
  "duplicate-currency": "Type each one once.",
};

/** The bank's refusal, without the JSON path that the API puts before it. */
export function refusalOf({ field = "", detail, reason }) {
  const sentence = detail.replace(/^\$\S*: /, "").replace(/^[a-z]/, first => first.toUpperCase());
  return new FieldError(field.match(/\w+/)?.[0], `${sentence} ${advice[reason] ?? ""}`.trim());
}

/** Shows a sentence under the form, in place of the last one. */
export function note(form, ...content) {
  unmark(form);
  const line = Object.assign(element("p", "note", ...content), { id: `${form.id}-note`, role: "alert" });
  form.append(line);
  return line;
}

export function mark(form, { field, message }) {
  const line = note(form, message);
  line.classList.add("bad");
  const input = form.elements[field];
  input?.setAttribute("aria-invalid", "true");
  input?.setAttribute("aria-describedby", line.id);
  if (form.contains(document.activeElement)) input?.focus();
}

export function unmark(form) {
  form.querySelector(".note")?.remove();
  for (const input of form.querySelectorAll("[aria-invalid]")) {
    input.removeAttribute("aria-invalid");
    input.removeAttribute("aria-describedby");
  }
}
