import { el, fetchJson, plural, text, when } from './dom.js';
import { aggregatesOf, commandLink, defaultTenant, detailOf, lookupForm, pathOf, reasonOf, typeOf } from './lookup.js';

const actionOf = ({ type, timer, due }) => timer === undefined ? type
  : type.includes('cancelled') ? `Timer '${timer}' cancelled` : `Timer '${timer}' set${due ? ` for ${when(due)}` : ''}`;

const eventLine = event => el('p', null, actionOf(event), ' on ', el('a', { href: pathOf('streams', event.stream, event.version) }, `${event.stream} · ${event.version}`));

const effectsOf = command => command.outcome !== 'accepted'
  ? [el('p', null, el('span.bad', null, `Rejected: ${reasonOf(command)}.`), ` ${detailOf(command) ?? ''}`), el('p', null, 'Aggregates: ', aggregatesOf(command))]
  : command.events.length ? command.events.map(eventLine) : [el('p', null, 'Accepted. Aggregates: ', aggregatesOf(command))];

const commandItem = command => el('li', { 'data-depth': Math.min(command.depth, 8) },
  el('p', null, el('b', null, typeOf(command)), (command.sentBy ?? command.user) && ` sent by ${command.sentBy ?? command.user}`,
    command.tenant && `, tenant ${command.tenant}`, el('time.soft', { datetime: command.time }, ` ${when(command.time)}`)),
  el('p.soft', null, commandLink(command)), effectsOf(command));

/** The accepted and rejected commands of a correlation, each after its cause. */
export function timeline(main, [correlation = '', tenant = defaultTenant()]) {
  const form = lookupForm('timeline', [['Correlation id', 'Correlation id'], ['Tenant', 'Tenant']], [correlation, tenant]);
  const note = el('p.lead', { role: 'status' }), list = el('ol.trail.timeline', { 'aria-label': 'Commands in causal order' });
  const more = el('button', { type: 'button', hidden: true, click: () => find({ records: Number.MAX_SAFE_INTEGER }) }, 'Search all records');
  main.replaceChildren(el('h1', null, 'Timeline'), form, note, more, list);
  if (correlation) find();
  else form.elements[0].focus({ preventScroll: true });
  return null;

  async function find(limit) {
    more.hidden = true;
    text(note, 'Searching…');
    try {
      const { commands, hasMore, notes } = await fetchJson(`api/timeline?${new URLSearchParams({ correlation, tenant, ...limit })}`);
      const rejected = commands.filter(command => command.outcome !== 'accepted').length;
      text(note, [
        commands.length ? `${plural(commands.length, 'command')}${rejected ? `, ${rejected} rejected` : ''}.` : 'No command with this correlation id was found.',
        ...hasMore ? ['The search stopped at its limit, so earlier commands may be missing.'] : [], ...notes,
      ].join(' '));
      list.replaceChildren(...commands.map(commandItem));
      more.hidden = !hasMore || Boolean(limit);
    } catch (error) {
      text(note, error.message);
    }
  }
}
