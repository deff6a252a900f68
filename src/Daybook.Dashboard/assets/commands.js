import { activity } from './activity.js';
import { el, fetchJson, plural, text, when } from './dom.js';

const isId = value => /^[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}$/i.test(value);

const outcomeOf = found => found.outcome ? `It was ${found.outcome.replace(/\.$/, '')}.`
  : found.commands.length ? 'Its outcome has expired.'
  : 'No command with this id was found. If it is older than the command window, open it from one of its events.';

const eventItem = event => el('div.did', null,
  el('p', null,
    el('b', null, event.type), ' on ',
    el('a', { href: `#/streams/${encodeURIComponent(event.stream)}/${event.version}` }, `${event.stream} · ${event.version}`),
    el('time.soft', { datetime: event.time }, ` ${when(event.time)}`)),
  el('pre', null, event.body));

/** What a command has done, and what followed from it. */
export function commands(main, [id = '', suffix]) {
  // The lookup decrypts the detail of a rejection, so the list marks the links whose detail is personal.
  const hidesDetail = suffix === 'personal', at = hidesDetail ? null : suffix;
  const note = el('p.lead', { role: 'status' }), trail = el('ol.trail', { 'aria-label': 'The command and the commands that it caused' });
  const input = el('input', {
    type: 'search', 'aria-label': 'Command id', placeholder: 'Find a command by its id', spellcheck: 'false', autocomplete: 'off',
    input: () => {
      const typed = input.value.trim();
      if (isId(typed)) location.hash = `#/commands/${typed}`;
      else text(note, typed ? 'A command id has 32 hexadecimal digits. To look up an idempotency key, use daybook outcome.' : '');
    },
  });
  input.value = id;
  main.replaceChildren(el('h1', null, 'Commands'), el('div.search', null, input), note, trail);
  if (id) {
    show();
    return null;
  }
  const lists = activity();
  trail.replaceWith(lists.node);
  input.focus({ preventScroll: true });
  return lists.refresh;

  async function show() {
    text(note, 'Searching…');
    try {
      const found = await fetchJson(`api/commands/${id}${at ? `?at=${encodeURIComponent(at)}` : ''}`);
      const events = found.commands.reduce((sum, command) => sum + command.events.length, 0);
      note.replaceChildren(
        hidesDetail && found.outcome ? 'It was rejected. The detail contains personal data.' : outcomeOf(found),
        events ? ` ${plural(events, 'event')}` : '', found.commands.length > 1 ? ` by ${plural(found.commands.length, 'command')}` : '', events ? '.' : '',
        found.isComplete ? '' : ' The search reached its limit or met deleted events, so there may be more.',
        found.cause ? el('span', null, ' Caused by ', isId(found.cause) ? el('a', { href: `#/commands/${found.cause}` }, 'another command') : found.cause, '.') : '');
      trail.replaceChildren(...found.commands.map(command => el('li', { 'data-depth': Math.min(command.depth, 8) },
        el('p.soft.mono', null, command.depth ? el('a', { href: `#/commands/${command.id}/${command.events[0].position}` }, command.id) : command.id),
        command.events.map(eventItem))));
    } catch (error) {
      text(note, error.message);
    }
  }
}
