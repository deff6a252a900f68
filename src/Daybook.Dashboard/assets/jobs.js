import { ago, each, el, fetchJson, number, plural, row, tableOf, text, when } from './dom.js';

const stateOf = job => job.isStuck
  ? el('span.bad', null, `${job.state}, ${job.needsRestart ? 'needs a restart' : 'stuck'}`)
  : el(job.state === 'idle' ? 'span.soft' : 'span', null, job.state);

const countOf = job => job.done === null ? '' : job.total === null ? number(job.done) : `${number(job.done)} of ${number(job.total)}`;

/** A job that is past its error may have skipped the event or given up on it, so nothing here claims a recovery. */
const accountOf = job => el('span', null,
  job.deadLetters ? ['Gave up: ', el('a', { href: '#/dead-letters' }, plural(job.deadLetters, 'dead letter')), '. '] : null,
  job.reason ?? (job.lastError ? `Last error: ${job.lastError}, ${ago(job.lastErrorAt)}` : ''));

const columns = [
  { name: 'Job', show: job => el('span', null, job.name, job.instance ? el('small', null, job.instance) : null), title: job => job.process },
  { name: 'Partition', show: job => job.count > 1 ? plural(job.count, job.partition === null ? 'process' : 'partition', job.partition === null ? 'processes' : undefined) : job.partition === null ? '–' : `partition ${job.partition}` },
  { name: 'State', show: stateOf },
  { name: 'Progress', class: 'wrap', show: job => [job.activity, countOf(job)].filter(Boolean).join(', ') },
  { name: 'Last success', show: job => job.lastSuccess ? ago(job.lastSuccess) : '–', title: job => job.lastSuccess ? when(job.lastSuccess) : '' },
  { name: 'Reason or last error', class: 'wrap', show: accountOf },
];

/** Idle jobs of one kind that have never failed share a row. */
function folded(all) {
  const rows = new Map();
  for (const job of all) {
    const key = JSON.stringify([job.name, job.instance, job.state === 'idle' && !job.lastError || [job.process, job.partition, job.activity]]);
    const same = rows.get(key), lastSuccess = [same?.lastSuccess, job.lastSuccess].filter(Boolean).sort().at(-1);
    rows.set(key, { ...same ?? job, key, lastSuccess, count: (same?.count ?? 0) + 1, deadLetters: (same?.deadLetters ?? 0) + (job.deadLetters ?? 0) });
  }
  return [...rows.values()];
}

const LooksPerListing = 10;

/** The stuck jobs of the other processes, as troubles. A listing asks each of them, so it is rare, and nobody waits for it. */
export function stuckElsewhere() {
  let stuck = [], looks = 0, isListing = false;
  return ({ process, processes, halted }) => {
    if (processes.every(owner => owner.name === process)) return stuck = [];
    if (!isListing && looks++ % LooksPerListing === 0) {
      isListing = true;
      fetchJson('api/jobs').then(report => { stuck = report.jobs.filter(job => job.isStuck && job.process !== process); }, () => {}).finally(() => { isListing = false; });
    }
    stuck = stuck.filter(job => !halted.some(halt => halt.title === job.instance?.split(' ')[0]));
    const troubles = stuck.map(job => ({ what: `job ${[job.name, job.instance].filter(Boolean).join(' ')}`, why: `is stuck in ${job.process}${job.reason ? `: ${job.reason}` : '.'}` }));
    return [...new Map(troubles.map(trouble => [trouble.what, trouble])).values()];
  };
}

/** The background work of the book. */
export function jobs(main) {
  const lead = el('p.lead', { role: 'status' }), { table, body } = tableOf(columns);
  main.replaceChildren(el('h1', null, 'Jobs'), lead, el('section.jobs', { 'aria-label': 'Jobs', tabindex: 0 }, table));
  return async () => {
    const report = await fetchJson('api/jobs'), stuck = report.jobs.filter(job => job.isStuck).length;
    const letters = report.jobs.reduce((sum, job) => sum + (job.deadLetters ?? 0), 0);
    text(lead, [`${stuck ? number(stuck) : 'None'} of ${plural(report.jobs.length, 'job')} ${stuck > 1 ? 'are' : 'is'} stuck.`,
      letters && `Reactions have given up on ${plural(letters, 'event')}.`, ...report.notes].filter(Boolean).join(' '));
    each(body, folded(report.jobs), job => job.key, job => row(columns, job));
  };
}
