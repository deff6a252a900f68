import { each, el, fetchJson, localZone, plural, row, tableOf, text, when } from './dom.js';
import { aggregatesOf, commandLink, detailOf, lines, reasonOf, typeOf } from './lookup.js';
import { inParallel, recentRejections } from './recent.js';
import { ofTenant, tenantQuery } from './tenant.js';

/** One step of a search ends when it has enough new rows, or has made so many requests for so many records each. */
const Enough = 20, MaxRequests = 64, Records = 16_384;

const columns = [
  { name: 'Command', class: 'wrap', show: r => lines(typeOf(r), r.user && `by ${r.user}`, commandLink({ ...r, command: r.id })), title: r => r.id },
  { name: 'Reason', class: 'wrap', show: r => lines(reasonOf(r), detailOf(r), r.aggregates ? aggregatesOf(r) : r.stream) },
  { name: 'When', class: 'wrap', show: r => when(r.time) },
];

/** The values of the filter, which are kept while the reader looks at a command. */
let entered = ['', '', ''];

const keyOf = command => `${command.id}/${command.time}`;

/** Re-partitioning copies a rejection to several partitions. */
const newestFirst = commands => [...new Map(commands.map(r => [keyOf(r), r])).values()].sort((a, b) => new Date(b.time) - new Date(a.time));

/** The fields are on the reader's clock, and `until` includes its whole minute. */
const queryOf = ([user, since, until]) => new URLSearchParams({
  records: Records, user,
  ...since && { since: new Date(since).toJSON() },
  ...until && { until: new Date(until).toJSON().replace('00.000Z', '59.9999999Z') },
});

/** Reads the journals backwards in turns. A page that fails is tried again by the next step. */
async function step(search, isWanted) {
  search.unread ??= Array.from({ length: (await fetchJson('api/partitions')).count }, (_, partition) => ({ partition }));
  const enough = search.found.length + Enough;
  for (let left = MaxRequests; left > 0 && search.unread.length && search.found.length < enough && !search.failure && isWanted();) {
    const chosen = search.unread.splice(0, left);
    left -= chosen.length;
    await inParallel(chosen, async ({ partition, before }) => {
      if (!isWanted()) return;
      try {
        const page = await fetchJson(`api/rejections/${partition}?${search.query}${tenantQuery}${before ? `&before=${before}` : ''}`);
        search.found.push(...page.commands);
        search.isTruncated ||= page.isTruncated;
        if (page.next) search.unread.push({ partition, before: page.next });
      } catch (error) {
        search.unread.push({ partition, before });
        search.failure = error.message;
      }
    });
  }
}

const summaryOf = ({ unread, isTruncated, failure }, count) => [
  `${count ? plural(count, 'matching rejection') : 'No matching rejections'}${ofTenant}${unread?.length === 0 ? '' : ' so far; not all records were searched'}.`,
  isTruncated && 'Rejections in deleted records are not listed.', failure && `The search failed: ${failure}`,
].filter(Boolean).join(' ');

/** The latest rejections and conflicts, or those of a user and a period. */
export function rejectedList() {
  const time = { type: 'datetime-local', max: '9998-12-31T23:59' };
  const inputs = [{ type: 'text', spellcheck: 'false', placeholder: 'Any user' }, time, time].map((kind, i) => el('input', { ...kind, value: entered[i] }));
  const form = el('form.filter', { submit: event => { event.preventDefault(); apply(); } },
    ['Sent by', `Since (${localZone})`, `Until (${localZone})`].map((name, i) => el('label', null, name, inputs[i])), el('button', { type: 'submit' }, 'Filter'));
  const { table, body } = tableOf(columns), note = el('p', { 'aria-live': 'polite' });
  const more = el('button', { type: 'button', hidden: true, click: () => find(search) }, 'Search older records');
  const node = el('section', { 'aria-label': 'Recently rejected' }, el('div.head', null, el('h2', null, 'Recently rejected'), note), form, table, el('div.acts', null, more));
  let search = null;
  Object.assign(table, { className: 'rejected dated', hidden: true });
  if (entered.some(Boolean)) apply();
  return { node, refresh };

  function apply() {
    entered = inputs.map(input => input.value.trim());
    search = entered.some(Boolean) ? { query: queryOf(entered), found: [] } : null;
    show([], 'Searching…');
    if (search) find(search);
    else refresh().catch(error => text(note, error.message));
  }

  async function find(mine) {
    [more.hidden, mine.failure] = [true, ''];
    text(note, 'Searching…');
    await step(mine, () => mine === search && node.isConnected).catch(error => mine.failure = error.message);
    if (mine !== search) return;
    const commands = newestFirst(mine.found);
    show(commands, summaryOf(mine, commands.length), mine.unread?.length !== 0);
  }

  /** A filtered search costs more, so it is not repeated. */
  async function refresh() {
    if (search) return;
    const { items, limit } = await recentRejections(), commands = newestFirst(items).slice(0, Enough);
    if (!search) show(commands, `${commands.length ? 'Recorded rejections and conflicts, from all processes.' : `None${ofTenant} in the latest records.`} ${limit}`);
  }

  function show(commands, remark, hasMore = false) {
    text(note, remark);
    each(body, commands, keyOf, command => row(columns, command));
    [table.hidden, more.hidden] = [commands.length === 0, !hasMore];
  }
}
