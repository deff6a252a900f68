import { ago, each, el, fetchJson, number, plural, row, tableOf, text, when } from './dom.js';

const stateOf = job => job.isStuck
  ? el('span.bad', null, `${job.state}, ${job.needsRestart ? 'needs a restart' : 'stuck'}`)
  : el(job.state === 'idle' ? 'span.soft' : 'span', null, job.state);

const countOf = job => job.done === null ? '' : job.total === null ? number(job.done) : `${number(job.done)} of ${number(job.total)}`;

const columns = [
  { name: 'Job', show: job => el('span', null, job.name, job.instance ? el('small', null, job.instance) : null), title: job => job.process },
  { name: 'Partition', show: job => job.count > 1 ? plural(job.count, job.partition === null ? 'process' : 'partition', job.partition === null ? 'processes' : undefined) : job.partition === null ? '–' : `partition ${job.partition}` },
  { name: 'State', show: stateOf },
  { name: 'Progress', class: 'wrap', show: job => [job.activity, countOf(job)].filter(Boolean).join(', ') },
  { name: 'Last success', show: job => job.lastSuccess ? ago(job.lastSuccess) : '–', title: job => job.lastSuccess ? when(job.lastSuccess) : '' },
  { name: 'Reason or last error', class: 'wrap', show: job => job.reason ?? (job.lastError ? `Recovered from ${job.lastError}, ${ago(job.lastErrorAt)}` : '') },
];

/** Idle jobs of one kind that have never failed share a row. */
function folded(all) {
  const rows = new Map();
  for (const job of all) {
    const key = JSON.stringify([job.name, job.instance, job.state === 'idle' && !job.lastError || [job.process, job.partition, job.activity]]);
    const same = rows.get(key), lastSuccess = [same?.lastSuccess, job.lastSuccess].filter(Boolean).sort().at(-1);
    rows.set(key, { ...same ?? job, key, lastSuccess, count: (same?.count ?? 0) + 1 });
  }
  return [...rows.values()];
}

/** The background work of the book. */
export function jobs(main) {
  const lead = el('p.lead', { role: 'status' }), { table, body } = tableOf(columns);
  main.replaceChildren(el('h1', null, 'Jobs'), lead, el('section.jobs', { 'aria-label': 'Jobs', tabindex: 0 }, table));
  return async () => {
    const report = await fetchJson('api/jobs'), stuck = report.jobs.filter(job => job.isStuck).length;
    text(lead, [`${stuck ? number(stuck) : 'None'} of ${plural(report.jobs.length, 'job')} ${stuck > 1 ? 'are' : 'is'} stuck.`, ...report.notes].join(' '));
    each(body, folded(report.jobs), job => job.key, job => row(columns, job));
  };
}
