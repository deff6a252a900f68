import { ago, each, el, fetchJson, number, plural, row, tableOf, text, when } from './dom.js';

const subscriptionColumns = [
  { name: 'Subscription', show: s => s.name },
  { name: 'Subscribers', class: 'n', show: s => number(s.subscribers) },
  { name: 'Lag', class: 'n', show: s => number(s.behind) },
  { name: 'Parked', class: 'n', show: s => s.parked ? el('span.bad', null, number(s.parked)) : '0', title: s => s.reason ?? '' },
];

const pluginColumns = [
  { name: 'Plugin', show: p => el('span', null, p.name, el('small', null, p.version)) },
  { name: 'Commands', show: p => p.commands.join(', '), title: p => p.commands.join(', ') },
  { name: 'Quarantined', class: 'n', show: p => el('span.bad', null, Object.keys(p.quarantined).join(', ')), title: p => Object.values(p.quarantined).join('\n') },
];

export const ensembleOf = ({ ensemble, gone, lacking }) => el('span', null, ensemble.map((bookie, i) => [i ? ', ' : '', gone.includes(bookie) ? el('span.bad', null, `${bookie} is unavailable`) : lacking.includes(bookie) ? el('span.bad', null, `${bookie} is missing entries`) : bookie]).flat());

const fragmentColumns = [
  { name: 'Ledger', show: f => el('span', null, String(f.ledger), el('small', null, 'of ', el('a', { href: `#/partitions/${f.partition}` }, `partition ${f.partition}`))) },
  { name: 'From entry', class: 'n', show: f => number(f.first) },
  { name: 'Bookies', class: 'wrap', show: ensembleOf, title: f => f.ensemble.join('\n') },
];

const failureRow = failure => el('li', null,
  el(failure.isError ? 'time.bad' : 'time.soft', { datetime: failure.time, title: when(failure.time) }, ago(failure.time)),
  el('p', null, failure.message, failure.error ? el('span.soft', null, ` ${failure.error}`) : null),
  el('span.soft', null, failure.count > 1 ? `${number(failure.count)} times` : ''));

/** What only some books have, each shown when there is any. */
export function parts() {
  const subscriptions = tableOf(subscriptionColumns), plugins = tableOf(pluginColumns), failures = el('ol.failures'), fragments = tableOf(fragmentColumns), copies = el('p');
  const section = (title, content, note) => el('section', { 'aria-label': title, hidden: true }, el('div.head', null, el('h2', null, title), note), content);
  const node = el('div', null,
    section('Ledgers', fragments.table, copies), section('Subscriptions', subscriptions.table), section('Plugins', plugins.table),
    section('Recent warnings and errors in this process', failures));
  let looks = 0;

  function showLedgers({ ledgers, missing, missingCount }) {
    node.firstChild.hidden = ledgers === null;
    text(copies, missingCount
      ? `${plural(missingCount, 'fragment is', 'fragments are')} missing copies, in ${plural(ledgers, 'ledger')}`
      : `${plural(ledgers, 'ledger')}, all fully replicated`);
    fragments.table.hidden = missingCount === 0;
    each(fragments.body, missing, f => `${f.ledger}/${f.first}`, f => row(fragmentColumns, f));
  }

  return {
    node,
    async refresh() {
      if (looks++ % 5) return;
      fetchJson('api/ledgers').then(showLedgers, () => {}); // takes long in a book with many
      const now = await fetchJson('api/parts');
      each(subscriptions.body, now.subscriptions, s => s.name, s => row(subscriptionColumns, s));
      each(plugins.body, now.plugins, p => `${p.name} ${p.version}`, p => row(pluginColumns, p));
      failures.replaceChildren(...now.failures.map(failureRow));
      [now.subscriptions, now.plugins, now.failures].forEach((items, i) => { node.children[i + 1].hidden = items.length === 0; });
    },
  };
}
