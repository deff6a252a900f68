import { deletionsOf } from './deletion.js';
import { el, fetchJson, localZone, number, text, verbatim, when } from './dom.js';
import { tenantChoice } from './notice.js';
import { storedName, tenantIn } from './tenant.js';

/** The address of the page. Streams are separated by line breaks, because a name may contain commas and spaces. */
export const asOfPath = (...parts) => `#/as-of/${parts.map(encodeURIComponent).join('/')}`;

const field = (name, input) => el('label', null, name, input);

const result = ({ stream, version, present, state }) => el('section', { 'aria-label': stream },
  el('div.head', null,
    el('h2', null, el('a', { href: `#/streams/${encodeURIComponent(stream)}${version ? `/${version}` : ''}` }, stream)),
    el('p', null, version ? `version ${number(version)} of ${number(present)}` : 'did not exist yet')),
  state && el('pre.state', { tabindex: 0, 'aria-label': `State of ${stream}` }, verbatim(state)));

/** The states of some aggregates at one time, with only whole transactions. */
export function asOf(main, [names = '', moment = '', zoneName = localZone]) {
  const [day = '', clock = ''] = moment.split('T');
  const streams = el('textarea', { required: true, rows: 3, spellcheck: 'false', placeholder: 'account/alice\naccount/bob' }, names);
  const date = el('input', { type: 'date', required: true, value: day }), time = el('input', { type: 'time', step: 1, value: clock });
  const zone = el('input', { type: 'text', value: zoneName, spellcheck: 'false', placeholder: 'UTC' });
  const note = el('p.soft', { role: 'status' }), results = el('div.groups');
  let turn = 0;
  main.replaceChildren(el('h1', null, 'State as of a time'),
    el('p.lead', null, 'Aggregates as they were at one moment. Without a time, that is the end of the day.'),
    el('form.as-of', { submit: event => { event.preventDefault(); show(); } },
      field('Aggregates, one on each line', streams), field('Date', date), field('Time', time), field('Time zone', zone),
      el('button', { type: 'submit' }, 'Show states')),
    note, results);
  if (names && moment) show();
  else (names ? date : streams).focus({ preventScroll: true });
  return null;

  async function show() {
    const now = ++turn, query = {
      streams: streams.value.split('\n').map(name => name.trim()).filter(Boolean).join('\n'),
      time: time.value ? `${date.value}T${time.value}` : date.value,
      timeZone: zone.value.trim(),
    };
    history.replaceState(null, '', asOfPath(...Object.values(query)));
    results.replaceChildren();
    text(note, 'Reading…');
    const stored = query.streams.split('\n').map(storedName);
    try {
      const report = await fetchJson(`api/as-of?${new URLSearchParams({ ...query, streams: stored.join('\n') })}`);
      if (now !== turn) return;
      text(note, `As of ${when(report.time)}`);
      results.replaceChildren(...report.aggregates.map(result));
    } catch (error) {
      const [deleted, choice] = await Promise.all([deletionsOf(stored), stored.every(tenantIn) ? '' : tenantChoice()]);
      if (now !== turn) return;
      text(note, deleted || error.message);
      results.replaceChildren(deleted ? '' : choice);
    }
  }
}
