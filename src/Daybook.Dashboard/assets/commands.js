import { activity } from './activity.js';
import { el, fetchJson, plural, text, verbatim, when } from './dom.js';
import { facts } from './facts.js';
import { isId, keyForm, keys } from './keys.js';
import { PersonalDetail, RemovedReason } from './lookup.js';

const otherSearches = () => el('p.soft', null, 'Without an id or key, list ', el('a', { href: '#/rejections' }, 'the rejections of an aggregate'),
  ', or follow ', el('a', { href: '#/timeline' }, 'a correlation'), '.');

const outcomeOf = found => found.outcome ? `It was ${found.outcome.replace(/\.$/, '')}.`
  : found.commands.length ? 'Its outcome has expired.'
  : 'No command with this id was found. If it was sent in a tenant’s scope, enter the tenant. If it is older than the command retention, open it from one of its events.';

const eventItem = event => el('div.did', null,
  el('p', null,
    el('b', null, event.type), ' on ',
    el('a', { href: `#/streams/${encodeURIComponent(event.stream)}/${event.version}` }, `${event.stream} · ${event.version}`),
    el('time.soft', { datetime: event.time }, ` ${when(event.time)}`)),
  el('pre', null, verbatim(event.body)));

/** The reason and the detail of a rejection. A personal detail is shown only on request. */
function rejection(command, isPersonal) {
  if (command.isRemoved) return [`It was rejected. ${RemovedReason}`];
  const reason = `It was rejected: ${command.reason}.`;
  if (!isPersonal) return [reason, command.detail ? ` ${command.detail}` : ''];
  const detail = el('span', null, `${PersonalDetail} `, el('button', { type: 'button', click: reveal }, 'Show detail'));
  return [`${reason} `, detail];

  /** The trail has the decrypted detail, or else the reason. */
  async function reveal() {
    try {
      const shown = (await fetchJson(`api/commands/${command.command}`)).outcome?.replace(/^rejected: /, '');
      text(detail, shown && shown !== command.reason ? shown : 'The detail can no longer be read.');
    } catch (error) {
      text(detail, error.message);
    }
  }
}

/** What a command has done, and what followed from it. */
export function commands(main, [id = '', suffix]) {
  if (id && !isId(id)) return keys(main, [id]);
  // The lookup decrypts the detail of a rejection, so the list marks the links whose detail is personal.
  const hidesDetail = suffix === 'personal', at = hidesDetail ? null : suffix;
  const note = el('p.lead', { role: 'status' }), trail = el('ol.trail', { 'aria-label': 'The command and the commands that it caused' });
  const form = keyForm(id), input = form.elements[0], about = el('dl.about', { 'aria-label': 'About the command' });
  main.replaceChildren(el('h1', null, 'Commands'), form, note, id ? about : otherSearches(), trail);
  if (id) {
    text(note, 'Searching…');
    show().catch(error => text(note, error.message));
    return null;
  }
  const lists = activity();
  trail.replaceWith(lists.node);
  input.focus({ preventScroll: true });
  return lists.refresh;

  async function show() {
    const command = await fetchJson(`api/outcomes/${id}`).catch(error => ({ error }));
    about.replaceChildren(...facts(command));
    if (command.outcome === 'rejected' && !at) return note.replaceChildren(el('span', null, rejection(command, hidesDetail || command.hasPersonalDetail)));
    if (command.error && !at) {
      about.replaceChildren();
      throw command.error;
    }
    const found = await fetchJson(`api/commands/${id}${at ? `?at=${encodeURIComponent(at)}` : ''}`);
    if (command.isRemoved && command.outcome === 'accepted') found.commands = found.commands.filter(each => each.depth > 0);
    showTrail(found, command.isRemoved && command.outcome === 'accepted' ? ' Its events were removed with a deleted aggregate.' : '');
  }

  function showTrail(found, remark) {
    const events = found.commands.reduce((sum, command) => sum + command.events.length, 0);
    note.replaceChildren(el('span', null, outcomeOf(found), remark,
      events ? ` ${plural(events, 'event')}` : '', found.commands.length > 1 ? ` by ${plural(found.commands.length, 'command')}` : '', events ? '.' : '',
      found.isComplete ? '' : ' The search reached its limit or met deleted events, so there may be more.',
      found.cause ? el('span', null, ' Caused by ', isId(found.cause) ? el('a', { href: `#/commands/${found.cause}` }, 'another command') : found.cause, '.') : ''));
    trail.replaceChildren(...found.commands.map(command => el('li', { 'data-depth': Math.min(command.depth, 8) },
      el('p.soft.mono', null, command.depth ? el('a', { href: `#/commands/${command.id}/${command.events[0].position}` }, command.id) : command.id),
      command.events.map(eventItem))));
  }
}
