// The table of balances, and the suggestions and examples that come from it.
import { $, element, grouped, isNegative, money } from "./format.js";

const longest = 18;
let rows = [];
let revealed = null;
let mustScroll = false;

export const heldCurrencies = () => rows.map(row => row.currency);

// A name may break after a colon or a hyphen; inside a word or an amount only if it would fill a narrow screen alone.
const breakable = text => text.split(/(?<=[:/_-])/).flatMap((part, i) => i === 0 ? [part] : [element("wbr"), part]);

export function accountName(account) {
  const cut = account.lastIndexOf(":") + 1;
  const isLong = account.split(/[:/_\s-]/).some(word => word.length > longest);
  return element("span", isLong ? "name long" : "name", element("span", "parent", ...breakable(account.slice(0, cut))), element("wbr"),
    ...breakable(account.slice(cut)));
}

export function showBalances(current = rows) {
  const keyOf = row => `${row.account}\t${row.currency}`;
  const before = new Map(rows.map(row => [keyOf(row), row.amount]));
  const filter = $("filter").value.trim().toLowerCase();
  rows = current;
  const lines = rows.filter(row => row.account.toLowerCase().includes(filter)).map(row => {
    const style = `amount${isNegative(row.amount) ? " negative" : ""}${row.amount.length > longest ? " long" : ""}`;
    const line = element("tr", row.account === revealed ? "revealed" : "",
      element("td", "", accountName(row.account)),
      element("td", style, grouped(row.amount, row.currency)),
      element("td", "currency", row.currency));
    line.dataset.key = `${row.account}/${row.currency}`;
    if (before.size > 0 && before.get(keyOf(row)) !== row.amount) line.classList.add("flash");
    return line;
  });
  const nothing = element("tr", "", element("td", "nothing", filter ? "No account matches this name." : "No accounts yet."));
  $("balances").tBodies[0].replaceChildren(...lines.length > 0 ? lines : [nothing]);
  scrollToRevealed();
  options("names", rows.map(row => row.account));
  options("currencies", heldCurrencies());
  showExamples();
}

/** Highlights an account, and scrolls the table to it as soon as it is listed. */
export function reveal(account, scrollsPage) {
  revealed = account;
  mustScroll = true;
  $("filter").value = "";
  showBalances();
  if (scrollsPage) document.querySelector(".revealed")?.scrollIntoView({ block: "center" });
}

function scrollToRevealed() {
  const line = document.querySelector(".revealed");
  if (!line || !mustScroll) return;
  $("balances").parentElement.scrollTop = line.offsetTop;
  mustScroll = false;
}

// The examples are the placeholders. Where the book allows it, they name a transfer that will be accepted.
function showExamples() {
  const amount = Number($("transfer").elements.amount.placeholder.replace("e.g. ", ""));
  const payeeOf = payer => rows.find(row => row.currency === payer.currency && row.account !== payer.account);
  const payers = rows.filter(row => Number(row.amount) >= amount);
  const payer = payers.find(payeeOf) ?? payers[0] ?? rows[0];
  if (!payer) return;
  const examples = { from: payer.account, account: payer.account, to: payeeOf(payer)?.account, currency: payer.currency };
  for (const input of document.querySelectorAll("form:not(#open) input"))
    if (examples[input.name]) input.placeholder = `e.g. ${examples[input.name]}`;
}

export function showTrialBalance(lines) {
  const off = lines.filter(line => line.difference !== "0").map(line => money({ amount: line.difference, currency: line.currency }));
  $("trial").value = off.join(", ") || "0";
  $("trial").className = off.length === 0 ? "" : "negative";
}

function options(id, values) {
  const list = [...new Set(values)];
  if ($(id).childElementCount === list.length) return;
  $(id).replaceChildren(...list.map(value => Object.assign(element("option"), { value })));
}

$("filter").addEventListener("input", () => showBalances());
