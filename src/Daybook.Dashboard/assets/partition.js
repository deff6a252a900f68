import { askToMove, askToTruncate, possibleActions } from './actions.js';
import { each, el, fetchJson, number, plural, row, tableOf, text } from './dom.js';
import { withoutHealthyEngineRows } from './engine.js';
import { loadOf } from './load.js';
import { ensembleOf } from './parts.js';

const runColumns = [
  { name: 'Projection or reaction', class: 'wrap', show: p => p.name },
  { name: 'State', show: p => el(p.error ? 'span.bad' : 'span', { title: p.error }, p.state.replace('CatchingUp', 'catching up').toLowerCase()) },
  { name: 'Next record', class: 'n wide', show: p => number(p.checkpoint) },
  { name: 'Lag', class: 'n', show: p => number(p.lag) },
];

const waitColumns = [
  { name: 'Aggregate', class: 'wrap', show: w => el('a', { href: `#/streams/${encodeURIComponent(w.stream)}` }, w.stream) },
  { name: 'Held by', class: 'wide', show: w => w.holder, title: w => w.holder },
  { name: 'Waiting', class: 'n', show: w => number(w.waiting) },
];

const ledgerColumns = (id, may, refresh) => [
  { name: 'Ledger', show: l => el('span', null, String(l.id), l.rewrittenAs ? el('small', null, `rewritten as ${l.rewrittenAs}`) : null, may('truncate') && l.first > l.start
    ? el('button.quiet', { type: 'button', 'aria-label': `Delete ${plural(l.first - l.start, 'record')} before ledger ${l.id}`, click: () => askToTruncate(id, l.start, l, refresh) }, 'Delete older')
    : null) },
  { name: 'First record', class: 'n', show: l => number(l.first) },
  { name: 'Records', class: 'n', show: l => number(l.records) },
  { name: 'Bookies', class: 'wide wrap', show: l => el('span', null, l.fragments.map((f, i) => [i ? el('br') : null, i ? `from entry ${number(f.first)}: ` : '', ensembleOf(f)]).flat()) },
];

/** One partition with its journal. */
export function partition(main, [id]) {
  let actions = null, fragments = [], looks = 0;
  const may = action => actions.has(action), columns = ledgerColumns(id, may, refresh);
  const lead = el('p.lead'), trouble = el('p.bad'), runs = tableOf(runColumns), waits = tableOf(waitColumns), ledgers = tableOf(columns), note = el('p');
  const move = el('div.acts', { hidden: true }, el('button', { type: 'button', click: () => askToMove(id, others, refresh) }, 'Move'));
  const waiting = el('section', { 'aria-label': 'Lock waits', hidden: true }, el('div.head', null, el('h2', null, 'Lock waits')), waits.table);
  let others = [];
  main.replaceChildren(el('p.path', null, el('a', { href: '#/' }, 'Overview'), ' / partitions'), el('h1', null, `Partition ${id}`), lead, trouble, move,
    el('section', { 'aria-label': 'Projections' }, runs.table), waiting,
    el('section', { 'aria-label': 'Journal' }, el('div.head', null, el('h2', null, 'Journal'), note), ledgers.table));
  return refresh;

  async function refresh() {
    actions = await possibleActions();
    const now = await fetchJson(`api/partitions/${id}`);
    if (looks++ % 5 === 0) fragments = await fetchJson(`api/ledgers/${id}`);
    text(lead, now.owner ? `Owned by ${now.owner} in epoch ${number(now.epoch)}, with ${plural(now.head, 'record')}.${loadOf(now.load)}` : 'It has no owner.');
    text(trouble, now.trouble ?? '');
    others = now.otherProcesses;
    move.hidden = !may('move') || others.length === 0;
    const shown = withoutHealthyEngineRows(now.projections);
    each(runs.body, shown, p => p.name, p => row(runColumns, p));
    runs.table.hidden = shown.length === 0;
    each(waits.body, now.lockWaits, w => w.stream, w => row(waitColumns, w));
    waiting.hidden = now.lockWaits.length === 0;
    showJournal(now);
  }

  function showJournal({ journal, head }) {
    ledgers.table.hidden = !journal;
    text(note, journal
      ? `starts at record ${number(journal.start)}; the next owner replays from ${number(journal.recoveryPoint)}`
      : 'Ledgers are shown only on silos.');
    const all = journal?.ledgers ?? [], endOf = i => all[i + 1]?.first ?? head ?? all[i].first;
    const shown = all.map((ledger, i) => ({ ...ledger, start: journal.start, records: endOf(i) - ledger.first, fragments: fragments.filter(f => f.ledger === ledger.id) }));
    ledgers.table.classList.toggle('alone', fragments.length === 0);
    each(ledgers.body, shown.reverse(), l => l.id, l => row(columns, l));
  }
}
