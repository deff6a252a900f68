// An account's statement for a month, up to a day.
import { mark, refusalOf, unmark } from "./fields.js";
import { $, calendar, dayOf, element, figure, inside, link } from "./format.js";
import { changes } from "./payments.js";

const timeout = 15_000;
const form = $("statement");
const list = $("statement-lines");
const more = $("statement-more");
let turn = 0;

const line = (title, date, amounts, events = "") => element("li", "",
  element("div", "title", element("b", "", title), events, element("time", "", date)),
  ...amounts.map(amount => element("div", "posting", figure(amount))));
const lineOf = each => line(each.description || "Entry", each.date, each.amounts,
  link("Events", each.entry ? inside("streams", `entry/${each.entry}`) : inside("commands", each.commandId, each.position)));
const balancesOf = page => JSON.stringify([page.opening, page.closing]);

/** Shows the first page, or the one after `previous`. */
async function show(account, date, previous) {
  const mine = ++turn;
  const status = $("statement-status");
  if (!previous) list.replaceChildren();
  $("statement-name").textContent = `${account}, ${date.slice(0, -2)}01 to ${date}`;
  status.textContent = "Loading\u2026";
  more.hidden = true;

  const query = new URLSearchParams({ date, timeZone: calendar.timeZone, limit: 200, after: previous?.after ?? 0 });
  const address = `/statements/${encodeURIComponent(account)}?${query}`;
  const response = await fetch(address, { cache: "no-store", signal: AbortSignal.timeout(timeout) }).catch(() => null);
  const page = await response?.json().catch(() => null);
  if (mine !== turn) return;
  status.textContent = "";

  if (page?.field === "timeZone" && calendar.timeZone !== "UTC") {
    calendar.timeZone = "UTC";
    showTimeZone();
    changes.dispatchEvent(new Event("change")); // the entries are dated in that zone too
    return show(account, date);
  }
  if (page?.detail && (response.status === 400 || response.status === 404)) {
    $("statement-name").textContent = "";
    return mark(form, refusalOf(response.status === 404 ? { ...page, field: "account", reason: "not-found" } : page));
  }
  if (!page?.lines) {
    status.textContent = response ? `The bank failed with error ${response.status}. Try again.` : "The bank did not answer. Try again.";
    more.hidden = !previous;
    return;
  }
  // An entry was added since the last page, perhaps among the lines that are shown.
  if (previous && balancesOf(previous) !== balancesOf(page)) return show(account, date);

  if (!previous) list.append(line("Opening balance", page.from, page.opening));
  list.append(...page.lines.map(lineOf));
  if (!page.after) list.append(line("Closing balance", page.date, page.closing));
  more.hidden = !page.after;
  more.onclick = () => show(account, date, page);
  sessionStorage.setItem("statement", JSON.stringify({ account, date }));
}

function showTimeZone() {
  $("zone").textContent = calendar.timeZone;
}

form.addEventListener("input", () => unmark(form));
form.addEventListener("submit", event => {
  event.preventDefault();
  unmark(form);
  show(form.elements.account.value.trim(), form.elements.date.value);
});
form.elements.date.value = dayOf(Date.now());
showTimeZone();

// After a visit to the dashboard, the last statement is shown again. Not now: if storage is blocked, the page must still load.
setTimeout(() => {
  const last = JSON.parse(sessionStorage.getItem("statement"));
  if (!last) return;
  form.elements.account.value = last.account;
  form.elements.date.value = last.date;
  show(last.account, last.date);
});
