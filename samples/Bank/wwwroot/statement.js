"use strict";

// A statement for a past date, in the time zone of the reader. It uses the helpers of app.js.
{
  const form = $("statement"), timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  let next = null, turn = 0;

  const figures = amounts => amounts.map(({ amount, currency }) => element("div", "posting",
    element("span", isNegative(amount) ? "figure negative" : "figure", `${grouped(amount)} ${currency}`)));
  const line = (title, time, amounts) =>
    element("li", "", element("div", "title", element("b", "", title), element("time", "", time)), ...figures(amounts));

  async function show(address, after) {
    const now = ++turn, list = $("statement-lines");
    const response = await fetch(after ? `${address}&after=${after}` : address, { cache: "no-store" }).catch(() => null);
    const page = await response?.json().catch(() => null);
    if (now !== turn) return;
    next = page?.after ? () => show(address, page.after) : null;
    $("statement-more").hidden = !next;
    if (!page || !response.ok) return list.replaceChildren(element("li", "nothing", page?.detail ?? "The bank did not answer."));
    if (after) list.lastElementChild.remove();
    else list.replaceChildren(line("Opening balance", page.from, page.opening));
    list.append(...page.lines.map(each => line(each.description, new Date(each.time).toLocaleString("sv"), each.amounts)),
      line("Closing balance", page.date, page.closing));
  }

  form.addEventListener("submit", event => {
    event.preventDefault();
    event.stopPropagation(); // the other forms send commands
    const query = new URLSearchParams({ date: form.elements.date.value, timeZone, limit: 200 });
    show(`/statements/${encodeURIComponent(form.elements.account.value.trim())}?${query}`);
  });
  $("statement-more").addEventListener("click", () => next?.());
  form.elements.date.value = new Date().toLocaleDateString("sv");
}
