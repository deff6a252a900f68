import { ask, openDialog } from './actions.js';
import { el, fetchJson, localZone, plural, text, when } from './dom.js';

const Prefix = 'reaction:', LooksPerListing = 5;

/** Counts the rewinds of this page, so that the next listing begins at once. */
let rewinds = 0;

const titleOf = name => name.startsWith(Prefix) ? name.slice(Prefix.length) : name;

export function askToPause({ name, kind }, refresh) {
  const reason = el('input', { 'aria-label': 'Reason', placeholder: 'Reason (optional)', maxlength: 200, autocomplete: 'off' });
  ask({
    name: 'pause-consumer', button: 'Pause', title: `Pause ${name}?`, choice: el('p', null, reason), refresh,
    about: 'It stops for all tenants and in all processes until it is resumed, even across restarts. Commands continue, and retention keeps its events.',
    body: () => ({ name: kind === 'reaction' ? Prefix + name : name, reason: reason.value }),
  });
}

const askToResume = (name, repeats, refresh) => ask({
  name: 'resume-consumer', button: 'Resume', title: `Resume ${titleOf(name)}?`, refresh, body: () => ({ name }),
  about: repeats ? `It was rewound, so it first gets ${plural(repeats, 'event')} again.` : 'It continues where it stopped, or where it was rewound to.',
});

/** The button that rewinds is enabled only after a dry run of the same start, and confirms that count. */
function askToRewind(reaction) {
  const time = el('input', { type: 'datetime-local', step: 1, input: forget });
  const position = el('input', { placeholder: '2@57', spellcheck: 'false', autocomplete: 'off', input: forget });
  const status = el('p', { role: 'status' }), problem = el('p.bad', { role: 'alert' }), close = () => dialog.remove();
  const preview = el('button.main', { type: 'button', click: () => send(true) }, 'Dry run');
  const act = el('button.danger', { type: 'button', disabled: true, click: () => send(false) }, 'Rewind');
  const cancel = el('button', { type: 'button', click: close }, 'Cancel');
  const dialog = el('dialog.redact', { 'aria-label': 'Rewind this reaction?', close },
    el('h2', null, `Rewind ${titleOf(reaction)}?`),
    el('p', null, 'It gets the events of all tenants again when it is resumed. Its commands keep their one effect, but everything else that it does is repeated. The action is recorded with your name.'),
    el('label', null, `From a time (${localZone})`, time), el('label', null, 'Or from a position', position),
    status, problem, el('div.acts', null, preview, act, cancel));
  let events = null;

  function forget() {
    act.disabled = true;
    text(status, '');
    text(problem, '');
  }

  async function send(dryRun) {
    let isDone = false;
    forget();
    preview.disabled = time.disabled = position.disabled = true;
    try {
      const since = time.value ? new Date(time.value).toISOString() : null;
      const body = JSON.stringify({ reaction, since, position: position.value.trim() || null, dryRun, events });
      const result = await fetchJson('api/actions/rewind', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
      events = result.events;
      text(status, result.note);
      isDone = act.disabled = !dryRun;
      if (isDone) {
        rewinds++;
        text(cancel, 'Close');
      }
    } catch (error) {
      text(problem, error.message);
    }
    preview.disabled = time.disabled = position.disabled = isDone;
  }

  openDialog('rewind', dialog);
}

export const pauseRow = ({ name, since, reason, repeats }, may, refresh) => el('li', null,
  el('b', null, `${titleOf(name)} `), `has been paused since ${when(since)}, and holds back retention`,
  repeats ? el('p.event', null, `A rewind is pending: it gets ${plural(repeats, 'event')} again when it is resumed.`) : null,
  reason ? el('p.why', null, reason) : null,
  may('resume-consumer') ? el('div.acts', null,
    el('button', { type: 'button', click: () => askToResume(name, repeats, refresh) }, 'Resume'),
    name.startsWith(Prefix) && may('rewind') ? el('button.danger', { type: 'button', click: () => askToRewind(name) }, 'Rewind…') : null) : null);

/** The book's pauses, including those of consumers that no process runs. Nobody waits for a listing, because the store may be down. */
export function pauseList() {
  let all = [], pending = [], looks = 0, listed = '', isListing = false, isCounting = false;

  /** Returns the last listing. The next one begins at once if other rows of the overview are paused now. */
  return rows => {
    const paused = rows.filter(row => row.state === 'Paused').map(row => `${row.kind} ${row.name}`).concat(rewinds).join();
    if (!isListing && (looks++ % LooksPerListing === 0 || paused !== listed)) {
      isListing = true;
      listed = paused;
      fetchJson('api/pauses').then(show, () => {}).finally(() => { isListing = false; });
    }
    return all.map(pause => ({ ...pause, repeats: pending.find(rewind => rewind.name === pause.name)?.events }));
  };

  /** The first count of a long rewind takes a while, and the pause is shown meanwhile. */
  function show(found) {
    all = found;
    if (!all.some(pause => pause.name.startsWith(Prefix))) pending = [];
    else if (!isCounting) {
      isCounting = true;
      fetchJson('api/rewinds').then(counted => { pending = counted; }, () => {}).finally(() => { isCounting = false; });
    }
  }
}
