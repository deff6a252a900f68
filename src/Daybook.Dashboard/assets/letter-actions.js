import { ask, openDialog } from './actions.js';
import { byStream } from './causes.js';
import { el, fetchJson, number, plural, text } from './dom.js';
import { inParallel } from './recent.js';
import { ofTenant, tenant, tenantIn } from './tenant.js';

/** A letter of the outbox holds a command, and its stream is in no journal. */
export const isCommand = letter => letter.stream.startsWith('daybook.outbox/');

export const nameOf = letter => `${letter.stream} · ${letter.version}`;

const addressOf = ({ reaction, stream, version }) => ({ reaction, stream, version });

export const askToReplay = (letter, refresh) => ask({
  name: 'replay', button: 'Replay', title: `Replay ${nameOf(letter)} in ${letter.reaction}?`, refresh,
  about: isCommand(letter) ? 'The command is decided again, against the current state. Unless it is accepted, the dead letter stays.' :
    `${letter.reaction} receives the event ${letter.type} again, with the same idempotency id. If it fails again, the dead letter stays.`,
  body: () => addressOf(letter),
});

export const askToDrop = (letter, refresh) => ask({
  name: 'drop', isDanger: true, button: 'Drop', title: `Drop ${nameOf(letter)} from ${letter.reaction}?`, refresh,
  about: isCommand(letter) ? 'The command will never be sent. This letter is its only copy.' :
    `${letter.reaction} will never handle the event ${letter.type}. The event stays in its stream.`,
  body: () => addressOf(letter),
});

const verbs = {
  replay: {
    button: 'Replay', done: 'Replayed', kind: 'button.main',
    about: () => 'Each gets one attempt. The letters of a stream are replayed in order, up to the first that fails again.',
    noted: count => `${number(count)} failed again.`,
  },
  drop: {
    button: 'Drop', done: 'Dropped', kind: 'button.danger',
    about: letters => letters.some(isCommand) ? 'They will never be handled. The letters of the outbox are the only copies of their commands.'
      : 'Their events will never be handled, and stay in their streams.',
    noted: count => `${number(count)} had already been replayed or dropped.`,
  },
};

const listOf = names => names.length > 3 ? `${names.slice(0, 3).join(', ')} and ${number(names.length - 3)} more` : names.join(', ');

/** Says whose letters they are, if no tenant is chosen. */
function tenantsOf(letters) {
  const names = [...new Set(letters.map(letter => tenantIn(letter.stream) ?? ''))];
  return tenant || names.every(name => !name) ? '' : ` Tenants: ${listOf(names.map(name => name || '(none)'))}.`;
}

/** Replays or drops exactly these letters. Each is a request of its own, which the server checks and records. */
export function askForAll(action, letters, refresh) {
  const verb = verbs[action], reactions = listOf([...new Set(letters.map(letter => letter.reaction))]);
  const title = `${verb.button} ${plural(letters.length, 'dead letter')} of ${reactions}${ofTenant}?`;
  const status = el('p', { role: 'status' }), problem = el('p.bad', { role: 'alert' }), close = () => dialog.remove();
  const act = el(verb.kind, { type: 'button', click: run }, verb.button), cancel = el('button', { type: 'button', click: close }, 'Cancel');
  const dialog = el('dialog', { 'aria-label': title, close }, el('h2', null, title),
    el('p', null, `${listOf(letters.map(nameOf))}.${tenantsOf(letters)}`),
    el('p', null, verb.about(letters), ' Each action is recorded with your name.'), status, problem, el('div.acts', null, act, cancel));
  let sent = 0, done = 0, noted = 0, failure = null;
  openDialog(action, dialog);

  async function run() {
    act.disabled = true; // it keeps its place, so that a double click does not hit Stop
    text(cancel, 'Stop');
    await inParallel(byStream(letters).reverse(), runStream);
    const untried = letters.length - sent;
    text(status, [`${verb.done} ${number(done)} of ${number(letters.length)}.`, noted && verb.noted(noted), untried && `${number(untried)} ${untried === 1 ? 'was' : 'were'} not tried.`].filter(Boolean).join(' '));
    text(problem, failure ? `It stopped at an error: ${failure}` : '');
    act.remove();
    text(cancel, 'Close');
    await refresh();
  }

  /** Closing the dialog stops after the requests that are in flight. */
  async function runStream(ofStream) {
    for (const letter of ofStream) {
      if (failure || !dialog.isConnected) return;
      sent++;
      try {
        const { note } = await fetchJson(`api/actions/${action}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(addressOf(letter)) });
        if (note) noted++;
        else done++;
        text(status, `${number(done + noted)} of ${number(letters.length)}… Keep this dialog open.`);
        if (note && action === 'replay') return;
      } catch (error) {
        failure = `${nameOf(letter)}: ${error.message}`;
      }
    }
  }
}
