import { openDialog, possibleActions } from './actions.js';
import { el, fetchJson, text } from './dom.js';
import { followRemoval, forceChoice } from './removals.js';
import { ofTenant } from './tenant.js';

/** `path` or `path=replacement`, one on each line. */
const fieldsOf = lines => lines.split('\n').filter(line => line.trim()).map(line => {
  const [path, ...rest] = line.split('=');
  return { path: path.trim(), replacement: rest.length ? rest.join('=') : null };
});

/** The button that redacts is enabled only while the dry run shows the same input. */
function askToRedact(stream, version) {
  const fields = el('textarea', { rows: 2, 'aria-label': 'Fields', placeholder: 'cardNumber\namount=0' });
  const reason = el('input', { type: 'text', 'aria-label': 'Reason' });
  const doubtful = el('input', { type: 'checkbox', 'aria-label': 'Include doubtful matches' });
  const { force, label } = forceChoice(), close = () => dialog.remove();
  const report = el('pre', { 'aria-label': 'Dry run' }), status = el('p', { role: 'status' }), problem = el('p.bad', { role: 'alert' });
  const preview = el('button.main', { type: 'button', click: () => send(true) }, 'Dry run');
  const act = el('button.danger', { type: 'button', disabled: true, click: () => send(false) }, 'Redact');
  const cancel = el('button', { type: 'button', click: close }, 'Cancel');
  const dialog = el('dialog.redact', { 'aria-label': 'Redact this event?', close, input: () => act.disabled = true },
    el('h2', null, `Redact version ${version} of ${stream}${ofTenant}?`),
    el('p', null, 'The old values are permanently removed from the book. The action is recorded with your name and the reason.'),
    el('label', null, 'Fields, one on each line', fields), el('label', null, 'Reason', reason),
    el('label.check', null, doubtful, 'Also replace the matches that the dry run lists as doubtful'),
    label, report, status, problem, el('div.acts', null, preview, act, cancel));
  let hasStarted = false;

  async function send(dryRun) {
    const body = JSON.stringify({
      stream, versions: [version], fields: fieldsOf(fields.value), reason: reason.value, dryRun, includeDoubtful: doubtful.checked,
      excludeDoubtful: !doubtful.checked, // the button is enabled only after the dry run has listed them
      force: force.checked,
    });
    act.disabled = preview.disabled = fields.disabled = reason.disabled = doubtful.disabled = force.disabled = true;
    text(problem, '');
    try {
      const { note } = await fetchJson('api/actions/redact', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
      text(report, note ?? 'The fields already have these values.');
      act.disabled = !dryRun || !note;
      hasStarted = !dryRun;
      if (hasStarted) {
        text(cancel, 'Close');
        await followRemoval(status, 'redaction', 'Redacting', 'The redaction is complete. Earlier backups still have the old values.');
      }
    } catch (error) {
      text(problem, error.message);
    }
    preview.disabled = fields.disabled = reason.disabled = doubtful.disabled = force.disabled = hasStarted;
  }

  openDialog('redact', dialog);
}

/** A button below an event, for users who may redact. */
export function redactButton(stream, event) {
  const place = el('div.acts');
  if (!event.type.startsWith('daybook.')) {
    possibleActions().then(actions => actions.has('redact')
      && place.append(el('button', { type: 'button', click: () => askToRedact(stream, event.version) }, 'Redact…')), () => {});
  }
  return place;
}
