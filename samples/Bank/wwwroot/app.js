// Keeps the figures, balances and entries current, and shows whether the bank answers.
import { accountName, showBalances, showTrialBalance } from "./balances.js";
import { $, calendar, dayOf, element, figure, inside, link } from "./format.js";
import { pause, watch } from "./live.js";
import { changes } from "./payments.js";
import "./forms.js";
import { dropForeign } from "./sent.js";
import "./statement.js";

const timeout = 5_000;
const entriesPerPage = 40;
const shown = { entries: new Set(), version: "", commands: null, changedAt: 0, perSecond: [] };
let entriesWanted = entriesPerPage;
let isWatching = false;
let scrolling = 0;
let wake = () => {};

class ErrorStatus extends Error {}

async function get(url) {
  const response = await fetch(url, { cache: "no-store", signal: AbortSignal.timeout(timeout) });
  if (!response.ok) throw new ErrorStatus(`${url}: ${response.status}`);
  return response.json();
}

const number = value => value.toLocaleString("en-US");

function showStats(stats) {
  $("accounts").value = number(stats.accounts);
  $("movements").value = number(stats.movements);
  $("lag").value = stats.isLoading ? "loading the journal" : stats.lag === 0 ? "up to date" : `${number(stats.lag)} behind`;
  $("total").textContent = `${number(stats.commands)} since the start`;
  showRate(stats.perSecond);
  if (stats.commands !== shown.commands) shown.changedAt = performance.now();
  shown.commands = stats.commands;
  // A command shows in the rate only when its second has ended. After that, the chart moves on by itself.
  const isSettled = performance.now() - shown.changedAt >= 1000 && stats.lag === 0 && !stats.isLoading;
  clearInterval(scrolling);
  if (isSettled) scrolling = setInterval(() => showRate([...shown.perSecond.slice(1), 0]), 1000);
  return isSettled;
}

function showRate(perSecond) {
  shown.perSecond = perSecond;
  $("rate").value = number(perSecond.at(-1));
  const top = Math.max(1, ...perSecond);
  const points = perSecond.map((count, i) => `${(i * 300 / (perSecond.length - 1)).toFixed(1)},${(54 - 50 * count / top).toFixed(1)}`);
  $("spark").innerHTML = `<path class="area" d="M0,56L${points.join("L")}L300,56Z"/><path class="edge" d="M${points.join("L")}"/>`;
}

async function getEntries(count) {
  const entries = [];
  let before = null;
  do {
    const page = await get(`/entries?limit=${Math.min(count - entries.length, 1000)}${before ? `&before=${before}` : ""}`);
    entries.push(...page.entries);
    before = page.before;
  } while (before && entries.length < count);
  return { entries, hasMore: before !== null };
}

function showEntries({ entries, hasMore }) {
  const dateOf = entry => entry.kind === "entry" ? entry.date : dayOf(entry.time);
  const dated = entries.map(entry => ({ ...entry, date: dateOf(entry) })).sort((a, b) => b.date.localeCompare(a.date));
  const items = dated.map(entry => {
    const title = entry.description || entry.kind[0].toUpperCase() + entry.kind.slice(1);
    const events = entry.kind === "entry" ? inside("streams", `entry/${entry.id}`) : inside("commands", entry.id);
    const postings = entry.legs.map(posting => element("div", "posting", accountName(posting.account), figure(posting)));
    const isNew = shown.entries.size > 0 && !shown.entries.has(entry.id);
    return element("li", isNew ? "flash" : "",
      element("div", "title", element("b", "", title), link("Events", events), element("time", "", entry.date)), ...postings);
  });
  shown.entries = new Set(entries.map(entry => entry.id));
  $("entries").replaceChildren(...items.length > 0 ? items : [element("li", "nothing", "No entries yet.")]);
  $("entries-more").hidden = !hasMore;
}

async function refresh() {
  // A bank that cannot take commands, such as a standby, may still answer queries.
  const [stats] = await Promise.all([get("/stats"), get("/health/ready")]);
  // The counts alone are not enough: the balances can change after a movement was counted.
  const version = [stats.accounts, stats.movements, stats.applied, entriesWanted, calendar.timeZone].join();
  if (version !== shown.version) {
    const [balances, trial, entries] = await Promise.all([get("/balances"), get("/trial-balance"), getEntries(entriesWanted)]);
    showBalances(balances);
    showTrialBalance(trial);
    showEntries(entries);
    shown.version = version;
  }
  return showStats(stats);
}

// Without an answer, the last figures stay on the page, marked as old; nothing may be shown as up to date.
function showConnection(state) {
  const isLive = state === "live";
  if (isLive && $("live").textContent !== state) dropForeign();
  document.body.classList.toggle("stale", !isLive);
  $("live").className = isLive ? "live on" : "live off";
  if ($("live").textContent !== state) $("live").textContent = state;
  if (isLive) return;
  clearInterval(scrolling);
  $("lag").value = "unknown";
  $("rate").value = "\u2013";
}

// One refresh at a time, so that a late answer never replaces a newer one. Only an unsettled or failing bank is asked again unprompted.
async function keepCurrent() {
  for (;;) {
    const woken = new Promise(resolve => { wake = resolve; });
    const isSettled = await refresh().then(
      settled => { showConnection("live"); return settled; },
      error => showConnection(error instanceof ErrorStatus ? "unavailable" : "no answer"));
    if (!document.hidden && !(isSettled && isWatching)) setTimeout(wake, 1000);
    await Promise.all([woken, pause(200)]);
  }
}

$("entries-more").addEventListener("click", () => {
  entriesWanted += entriesPerPage;
  wake();
});
changes.addEventListener("change", () => wake());
watch("/live", isOpen => {
  isWatching = isOpen;
  wake();
});
keepCurrent();
