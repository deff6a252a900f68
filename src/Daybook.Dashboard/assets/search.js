import { deletionsOf } from './deletion.js';
import { agoNode, each, el, fetchJson, number, plural, row, tableOf, text } from './dom.js';
import { categoryOf, isEngineStream, learnCategories } from './engine.js';
import { tenantChoice, whyUnknown } from './notice.js';
import { recentEvents } from './recent.js';
import { ofTenant, storedName, tenant, tenantIn, tenantQuery } from './tenant.js';

/** A search lists pages until it has about this many streams, or has some and has read this many pages. */
const Enough = 500, MaxPages = 5;

/** How many streams a category shows next to other categories. */
const Preview = 10;

const columns = [
  { name: 'Stream', class: 'wrap', show: s => el('a', { href: `#/streams/${encodeURIComponent(s.stream)}` }, s.stream), title: s => s.stream },
  { name: 'Events', class: 'n', show: s => number(s.version) },
  { name: 'Last event', class: 'n', show: s => s.last ? agoNode(s.last) : 'deleted' },
];

let searched = '';

function categorySection(name, choose) {
  const { table, body } = tableOf(columns), note = el('p'), all = el('button.quiet', { type: 'button', click: () => choose(name) }, 'Show all');
  const node = el('section', { 'aria-label': name }, el('div.head', null, el('h2', null, name), note, all), table);
  table.className = 'names';
  node.update = ({ streams, most, isPartial }) => {
    text(note, `${isPartial ? 'at least ' : ''}${plural(streams.length, 'stream')}`);
    all.hidden = streams.length <= most;
    each(body, streams.slice(0, most), s => s.stream, s => row(columns, s));
  };
  return node;
}

/** The streams of the book by category, newest first. The engine's own are listed only for a search. */
export function search(main, linked) {
  const input = el('input', {
    type: 'search', 'aria-label': 'Find streams', placeholder: 'Key (alice) or prefix (account/al)', spellcheck: 'false', autocomplete: 'off',
    input: () => {
      clearTimeout(timer);
      timer = setTimeout(find, 150);
    },
  });
  const categories = el('div.chips', { role: 'group', 'aria-label': 'Categories' }), groups = el('div.groups'), hint = el('div');
  const note = el('p.empty', { role: 'status' }), more = el('button', { type: 'button', hidden: true, click: () => find(next) }, 'Load more');
  const partial = el('p.soft', { hidden: true }, 'Not all streams are listed. Search by key or prefix, or load more below.');
  let timer = 0, turn = 0, next = null, found = new Map();
  input.value = linked ?? searched;
  if (linked) history.replaceState(null, '', '#/streams');
  main.replaceChildren(el('h1', null, 'Streams'), el('div.search', null, input, categories), hint, partial, groups, note, more);
  const known = fetchJson('api/categories').catch(() => []);
  known.then(names => categories.replaceChildren(...names.map(name => el('button', { type: 'button', click: () => choose(name) }, name))));
  find();
  input.focus({ preventScroll: true });
  return null;

  function choose(name) {
    input.value = `${name}/`;
    input.focus();
    find();
  }

  async function find(from) {
    searched = input.value;
    const now = ++turn, prefix = storedName(searched.trim()), streams = from ? found : new Map(), before = streams.size;
    const isStale = () => now !== turn || !input.isConnected;
    const add = s => {
      if ((prefix || !isEngineStream(s.stream)) && !(streams.get(s.stream)?.version >= s.version)) streams.set(s.stream, s);
    };
    try {
      for (let pages = 1; ; pages++) {
        const page = await fetchJson(`api/streams?search=${encodeURIComponent(searched)}${tenantQuery}${from ? `&from=${from}` : ''}`);
        await learnCategories(page.streams);
        if (isStale()) return;
        page.streams.forEach(add);
        show(streams, from = page.next);
        if (!from || streams.size - before >= Enough || (streams.size > before && pages >= MaxPages)) break;
      }
      await explain(searched.trim(), isStale);
      if (!from || before || isStale()) return;
      // Streams are listed in no order, so the newest of a large book come from the ends of its journals.
      const { items: events } = await recentEvents();
      await learnCategories(events);
      if (isStale()) return;
      for (const { stream, version, time } of events) if (stream.startsWith(prefix)) add({ stream, version, last: time });
      show(streams, from);
    } catch (error) {
      if (!isStale()) text(note, error.message);
    }
  }

  function show(streams, rest) {
    [found, next] = [streams, rest];
    const byCategory = Map.groupBy([...found.values()].sort((a, b) => new Date(b.last) - new Date(a.last)), s => categoryOf(s.stream));
    const most = byCategory.size > 1 && !searched.trim() ? Preview : Infinity;
    each(groups, [...byCategory].map(([name, its]) => ({ name, streams: its, most, isPartial: Boolean(next) })), group => group.name,
      group => categorySection(group.name, choose));
    partial.hidden = more.hidden = !next || !found.size;
    text(note, found.size ? '' : 'Searching…');
  }

  /** Says where the search has not looked, and why it has found nothing. */
  async function explain(typed, isStale) {
    const isKey = typed && !typed.endsWith('/'), names = !isKey ? [] : typed.includes('/') ? [typed] : (await known).map(name => `${name}/${typed}`);
    const choice = isKey && !tenantIn(typed) ? await tenantChoice(`#/streams//${encodeURIComponent(typed)}`) : '';
    const why = found.size ? '' : await whyUnknown(tenant) || await deletionsOf(names.map(storedName))
      || (typed ? `No stream${choice ? ' outside the tenants' : ''} has that key or prefix${ofTenant}.` : `The book has no streams${ofTenant} yet.`);
    if (isStale()) return;
    hint.replaceChildren(choice);
    text(note, why);
  }
}
