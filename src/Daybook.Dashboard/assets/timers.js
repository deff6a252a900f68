import { duration, each, el, fetchJson, number, plural, row, tableOf, text, when } from './dom.js';
import { runsTimers } from './engine.js';
import { eventsBetween, inParallel } from './recent.js';
import { isShown, ofTenant } from './tenant.js';

const Scheduled = 'daybook.command-scheduled.v1', Cancelled = 'daybook.command-cancelled.v1';

/** How much one step of the search reads, and how many timers are listed. */
const MaxRecords = 8000, MaxPartitions = 64, MaxRows = 200;

const columns = [
  { name: 'Timer', class: 'wrap', show: t => t.name },
  { name: 'Command', class: 'wrap', show: t => t.command.split(/[.+]/).at(-1), title: t => t.command },
  { name: 'Due', class: 'n', show: t => `in ${duration(t.at - Date.now())}`, title: t => when(t.at) },
];

const streamColumn = { name: 'Stream', class: 'wrap', show: t => el('a', { href: `#/streams/${encodeURIComponent(t.stream)}/${t.version}` }, t.stream) };

const isOfTimer = event => event.type === Scheduled || event.type === Cancelled;

/** The application's serializer chooses the case of the names. */
const fieldOf = (data, name) => Object.entries(data ?? {}).find(([key]) => key.toLowerCase() === name)?.[1];

/** Keeps the newest event of each timer, in whatever order they come. A cancelled timer has no time. */
function remember(known, { stream, version }, data) {
  const name = fieldOf(data, 'name'), key = JSON.stringify([stream, name]);
  if (name === undefined || known.get(key)?.version > version) return;
  known.set(key, { key, stream, version, name, at: new Date(fieldOf(data, 'at') ?? 0), command: fieldOf(data, 'command') });
}

/** Another stream records that a timer has fired, so those that are due are left out. */
const pendingIn = known => [...known.values()].filter(timer => timer.at > Date.now()).sort((a, b) => a.at - b.at);

/** The pending timers of one aggregate, from its events, newest first. */
export function timersOfStream() {
  const { table, body } = tableOf(columns), note = el('p');
  const node = el('section', { 'aria-label': 'Pending timers', hidden: true }, el('div.head', null, el('h2', null, 'Pending timers'), note), table);
  node.show = events => {
    const known = new Map();
    for (const event of events) if (isOfTimer(event) && event.body.startsWith('{')) remember(known, event, JSON.parse(event.body));
    const pending = pendingIn(known);
    each(body, pending, timer => timer.key, timer => row(columns, timer));
    text(note, events.at(-1)?.version > 1 ? 'Earlier events may have set more.' : '');
    node.hidden = pending.length === 0;
  };
  return node;
}

/** Reads the journals backwards in steps. A cancellation follows its timer in the same journal, so it is always found first. */
function timerSearch(partitionCount) {
  const known = new Map(), unread = Array.from({ length: partitionCount }, (_, partition) => ({ partition, before: Infinity }));
  const search = { known, unread, records: 0, startedAt: Date.now(), step };
  return search;

  async function step(onProgress) {
    const chosen = unread.slice(0, MaxPartitions), count = Math.floor(MaxRecords / chosen.length);
    await inParallel(chosen, async journal => {
      const { start, end } = await fetchJson(`api/records/${journal.partition}`);
      const to = Math.max(start, Math.min(journal.before, end)), from = Math.max(start, to - count);
      for (const event of await eventsBetween(journal.partition, from, to)) if (isOfTimer(event) && isShown(event.stream)) remember(known, event, event.data);
      search.records += to - from;
      unread.splice(unread.indexOf(journal), 1);
      if (from > start) unread.push({ partition: journal.partition, before: from });
      else search.isTruncated ||= start > 0;
      onProgress();
    });
  }
}

/** The pending timers of the book, the next one first. */
export function timers(main) {
  const all = [streamColumn, ...columns], { table, body } = tableOf(all), lead = el('p.lead', { role: 'status' }, 'Searching…');
  const more = el('button', { type: 'button', hidden: true, click: () => step() }, 'Search older records');
  const again = el('button', { type: 'button', click: () => restart() }, 'Refresh'), asOf = el('span.soft');
  const buttons = el('div.acts', { hidden: true }, again, more, asOf);
  let search = null, partitionCount = 0, failure = '';
  table.hidden = true;
  main.replaceChildren(el('h1', null, 'Timers'), lead, buttons, el('section', { 'aria-label': 'Pending timers' }, table));

  return async () => {
    if (more.disabled) return;
    if (search) return show();
    const { partitions, projections } = await fetchJson('api/overview');
    if (!projections.some(runsTimers)) return text(lead, 'The book does not use timers. AddTimers() enables them.');
    partitionCount = partitions.count;
    return restart();
  };

  function restart() {
    search = timerSearch(partitionCount);
    return step();
  }

  async function step() {
    again.disabled = more.disabled = true;
    failure = await search.step(show).then(() => '', error => ` The search failed: ${error.message}`);
    again.disabled = more.disabled = buttons.hidden = false;
    show();
  }

  function show() {
    const pending = pendingIn(search.known);
    text(lead, (pending.length ? plural(pending.length, 'pending timer') : 'No pending timers') + ofTenant
      + (search.unread.length ? ` in the last ${number(search.records)} records.` : '.')
      + (pending.length > MaxRows ? ` The ${MaxRows} that are due first are shown.` : '')
      + (search.isTruncated ? ' Timers that were set in deleted records still fire, but are not shown.' : '')
      + (more.disabled ? ' Searching…' : failure));
    each(body, pending.slice(0, MaxRows), timer => timer.key, timer => row(all, timer));
    text(asOf, `As of ${when(search.startedAt)}`);
    table.hidden = pending.length === 0;
    more.hidden = search.unread.length === 0;
  }
}
