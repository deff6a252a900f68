import { el, fetchJson, plural, row, tableOf, text, when } from './dom.js';
import { aggregatesOf, commandLink, defaultTenant, detailOf, lines, lookupForm, pathOf, reasonOf, typeOf } from './lookup.js';
import { tenantChoice, whyUnknown } from './notice.js';
import { tenantIn, withPlainKeys } from './tenant.js';

const FirstLimit = 100, MaxLimit = 10_000;

const columns = [
  { name: 'Command', class: 'wrap', show: c => lines(typeOf(c), c.user && `by ${c.user}`, commandLink(c)), title: c => c.command },
  { name: 'Reason', class: 'wrap', show: c => lines(reasonOf(c), detailOf(c), aggregatesOf(c)) },
  { name: 'When', class: 'wrap', show: c => when(c.time) },
];

/** The rejections and conflicts of one aggregate. */
export function rejections(main, [stream = '', tenant = defaultTenant()]) {
  const form = lookupForm('rejections', [['Stream', 'Stream, such as account/alice'], ['Tenant', 'Tenant']],
    [tenant === defaultTenant() ? withPlainKeys(stream) : stream, tenant]);
  const note = el('p.lead', { role: 'status' }), hint = el('div'), { table, body } = tableOf(columns);
  const more = el('button', { type: 'button', hidden: true, click: () => find(limit * 10) }, 'Show older');
  let limit = 0;
  Object.assign(table, { className: 'rejected dated', hidden: true });
  main.replaceChildren(el('h1', null, 'Rejections'), form, note, hint, el('section', { 'aria-label': 'Rejections, newest first' }, table, more));
  if (stream) find(FirstLimit);
  else form.elements[0].focus({ preventScroll: true });
  return null;

  async function find(most) {
    [limit, more.hidden] = [most, true];
    text(note, 'Searching…');
    try {
      const { commands, hasMore, notes } = await fetchJson(`api/rejections?${new URLSearchParams({ stream, tenant, limit })}`);
      const count = commands.length ? plural(commands.length, 'rejection') : 'No rejections', unknown = commands.length ? null : await whyUnknown(tenant);
      const choice = tenant || tenantIn(stream) ? '' : await tenantChoice(pathOf('rejections', stream)), where = choice ? ' outside the tenants,' : '';
      text(note, unknown ?? [hasMore ? `The latest ${count}.` : `${count}${where} within the command retention.`, ...notes].join(' '));
      hint.replaceChildren(choice);
      body.replaceChildren(...commands.map(command => row(columns, command)));
      [table.hidden, more.hidden] = [commands.length === 0, !hasMore || limit >= MaxLimit];
    } catch (error) {
      text(note, error.message);
    }
  }
}
