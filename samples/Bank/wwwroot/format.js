// How the page writes amounts, dates and links.
import minorUnits from "./minor-units.js";

export const $ = id => document.getElementById(id);

export function element(name, className, ...children) {
  const node = document.createElement(name);
  if (className) node.className = className;
  node.append(...children);
  return node;
}

/** It ignores the second click of a double click, which may be meant for a button that was here before. */
export const button = (text, act) =>
  Object.assign(element("button", "quiet", text), { type: "button", onclick: event => event.detail > 1 || act() });
export const link = (text, href) => Object.assign(element("a", "quiet", text), { href });

/** The decimals of a currency; undefined for a commodity. */
export const decimalsOf = currency => Object.hasOwn(minorUnits, currency) ? minorUnits[currency] : undefined;

/**
 * An amount with the decimals of its currency. A journal's fraction of a cent is kept, never rounded.
 * Amounts are decimal strings and stay strings: no digit is lost in floating point.
 */
export function scaled(amount, currency) {
  const [whole, fraction = ""] = amount.split(".");
  const decimals = fraction.replace(/0+$/, "").padEnd(decimalsOf(currency) ?? 0, "0");
  return (whole.replace(/^0+/, "") || "0") + (decimals && `.${decimals}`);
}

export const grouped = (amount, currency) =>
  scaled(amount, currency).replace(/\d+/, whole => whole.replace(/\B(?=(\d{3})+$)/g, ",")).replace("-", "\u2212");
export const money = ({ amount, currency }) => `${grouped(amount, currency)} ${currency}`;
export const isNegative = amount => amount.startsWith("-") && /[1-9]/.test(amount);
export const figure = posting => element("span", isNegative(posting.amount) ? "figure negative" : "figure", money(posting));

/** The time zone in which the whole page dates payments. A journal entry has its own date. */
export const calendar = { timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone };
export const dayOf = time => new Date(time).toLocaleDateString("sv", calendar);
export const timeOf = time => new Date(time).toLocaleString("sv", calendar);

/** A page of the dashboard, with a link back to this one. */
export const inside = (...path) => `dashboard/?back=/#/${path.filter(Boolean).map(encodeURIComponent).join("/")}`;
