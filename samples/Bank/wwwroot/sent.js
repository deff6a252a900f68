// The list of what this browser has sent, with all that is known about each outcome.
import { reveal } from "./balances.js";
import { refusalOf } from "./fields.js";
import { $, button, element, inside, link, money, timeOf } from "./format.js";
import { changes, forget, payments, send } from "./payments.js";

const subjects = {
  "/transfers": body => `transfer of ${money(body)} from ${body.from} to ${body.to}`,
  "/deposits": body => `deposit of ${money(body)} into ${body.account}`,
  "/withdrawals": body => `withdrawal of ${money(body)} from ${body.account}`,
  "/accounts": body => `new account ${body.account} in ${body.currencies.join(", ")}`,
};
const titles = { sending: "Sending", unanswered: "No answer", accepted: "Done", refused: "Refused", unknown: "Outcome unknown" };
const eventsOf = payment => inside("commands", payment.id, payment.answer.position);
const isFinished = payment => payment.state === "accepted" || payment.state === "refused";

function detailsOf(payment) {
  switch (payment.state) {
    case "unanswered":
      return [payment.status >= 400 ? `The last attempt failed with error ${payment.status}. ` : "",
        "It may have been done. This page keeps trying, and it will not happen twice. ", button("Try again now", () => send(payment))];
    case "accepted":
      return [link("See its events", eventsOf(payment)), " ",
        payment.url === "/accounts" ? button("Show the account", () => reveal(payment.body.account, true)) : ""];
    case "refused":
      return [refusalOf(payment.answer).message];
    case "unknown":
      return ["The bank does not remember it, and it is too old to send again safely. Look for it in the account's statement. ",
        button("I have checked", () => forget(payment))];
    default:
      return [];
  }
}

function rowOf(payment) {
  const title = element("span", "", element("b", "", `${titles[payment.state]}:`), ` ${subjects[payment.url](payment.body)}.`);
  return element("li", payment.state,
    element("div", "title", title, element("time", "", timeOf(payment.created))), element("div", "details", ...detailsOf(payment)));
}

// What needs attention comes first. A list that has not changed is left alone, so that its buttons keep the focus.
function show() {
  const all = payments();
  const rows = all.toSorted((a, b) => isFinished(a) - isFinished(b)).map(rowOf);
  if (rows.map(row => row.outerHTML).join("") !== $("sent").innerHTML) $("sent").replaceChildren(...rows);
  $("sent-box").hidden = all.length === 0;
  $("sent-clear").hidden = !all.some(isFinished);
  const last = all.find(payment => payment.state === "accepted");
  $("inside").href = last ? eventsOf(last) : inside();
}

/** A bank that has started over with a new folder does not have the payments of the earlier one. */
export async function dropForeign() {
  for (const payment of payments().filter(each => each.state === "accepted")) {
    const response = await fetch(`/commands/${payment.id}`, { cache: "no-store" }).catch(() => null);
    if (response?.status === 404) forget(payment);
  }
}

$("sent-clear").addEventListener("click", () => payments().filter(isFinished).forEach(forget));
changes.addEventListener("change", show);
setTimeout(show); // not now: if storage is blocked, the rest of the page must still load
