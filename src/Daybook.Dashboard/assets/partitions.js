import { el, fetchJson, headOf, number, rate, row } from './dom.js';
import { share, times } from './load.js';

const Height = 36;
const columns = [
  { name: 'Partition', show: p => el('a', { href: `#/partitions/${p.partition}` }, String(p.partition)) },
  { name: 'Owner', class: 'wide', show: p => p.trouble && !p.owner ? el('span.bad', null, p.trouble) : p.owner ?? '–', title: p => p.trouble ?? p.owner ?? '' },
  { name: 'Epoch', class: 'n wide', show: p => number(p.epoch) },
  { name: 'Head', class: 'n', show: p => number(p.head) },
  { name: 'Records /s', class: 'n', show: p => rate(p.recorded) },
  { name: 'Skew', class: 'n wide', show: p => times(p.load?.skew), title: p => p.load ? `${rate(p.load.commands)} commands per second` : '' },
  { name: 'Crossing', class: 'n wide', show: p => share(p.load?.crossing) },
  { name: 'Lag', class: 'n', show: p => number(p.lag) },
  { name: 'Lock waits', class: 'n wide', show: p => number(p.lockWaits) },
];

/** A list of which only the rows in sight exist, whether there are ten partitions or ten thousand. */
export function partitionList() {
  const above = el('tr.gap', { 'aria-hidden': 'true' }), below = el('tr.gap', { 'aria-hidden': 'true' }), body = el('tbody', null, above, below);
  const table = el('table', { 'aria-label': 'Partitions' }, headOf(columns), body);
  const node = el('div.scroll', { tabindex: 0, role: 'region', 'aria-label': 'Partitions' }, table);
  const rows = new Map();
  let count = 0, asked = 0;

  async function refresh() {
    const from = Math.max(0, Math.floor(node.scrollTop / Height) - 5), turn = ++asked;
    const page = await fetchJson(`api/partitions?from=${from}&count=${Math.ceil(node.clientHeight / Height) + 10}`);
    if (turn !== asked) return;
    table.setAttribute('aria-rowcount', count + 1);
    above.style.height = `${from * Height}px`;
    below.style.height = `${Math.max(0, count - from - page.rows.length) * Height}px`;
    const shown = new Set(page.rows.map(partition => partition.partition));
    for (const [number, made] of rows) {
      if (!shown.has(number)) {
        made.remove();
        rows.delete(number);
      }
    }
    for (const partition of page.rows) {
      const made = rows.get(partition.partition) ?? row(columns, partition);
      made.update(partition);
      made.className = partition.trouble ? 'wrong' : '';
      made.setAttribute('aria-rowindex', partition.partition + 2);
      if (!rows.has(partition.partition)) rows.set(partition.partition, made);
      body.insertBefore(made, below);
    }
  }

  node.addEventListener('scroll', () => requestAnimationFrame(() => refresh().catch(() => {})), { passive: true });
  return { node, refresh: all => (count = all, refresh()) };
}
