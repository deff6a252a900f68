import { each, el, fetchJson, number, rate, row, tableOf, text } from './dom.js';

const size = bytes => bytes < 2 ** 20 ? `${number(Math.ceil(bytes / 1024))} KiB` : `${rate(bytes / 2 ** 20)} MiB`;

const columns = [
  { name: 'Holder', class: 'wrap', show: use => use.holder },
  { name: 'Holds', show: use => size(use.bytes) },
  { name: 'Limit', show: use => use.share ? size(use.share) : el('span.soft', null, 'shared') },
  { name: 'Waiting', show: use => use.waiting ? number(use.waiting) : '–' },
];

function summaryOf(report) {
  if (!report.budget) return 'This process is a client and has no memory budget. Open the dashboard of a silo.';
  const held = report.holders.reduce((sum, use) => sum + use.bytes, 0);
  return `This process holds about ${size(held)} of its budget of ${size(report.budget)}. Batches and queues share ${size(report.workingShare)}.`;
}

/** Who holds how much of the memory budget. */
export function memory(main) {
  const lead = el('p.lead', null), { table, body } = tableOf(columns);
  main.replaceChildren(el('h1', null, 'Memory'), lead, el('section', { 'aria-label': 'Holders' }, table));
  return async () => {
    const report = await fetchJson('api/memory');
    text(lead, summaryOf(report));
    each(body, report.holders, use => use.holder, use => row(columns, use));
  };
}
