import { openDialog, possibleActions } from './actions.js';
import { el, fetchJson, text, when } from './dom.js';
import { followRemoval, forceChoice } from './removals.js';
import { ofTenant } from './tenant.js';

/** The button that deletes is enabled only after the dry run. */
function askToDelete(stream) {
  const report = el('pre', { 'aria-label': 'Dry run' }), status = el('p', { role: 'status' }), problem = el('p.bad', { role: 'alert' });
  const { force, label } = forceChoice(), close = () => dialog.remove();
  const preview = el('button.main', { type: 'button', click: () => send(true) }, 'Dry run');
  const act = el('button.danger', { type: 'button', disabled: true, click: () => send(false) }, 'Delete for good');
  const cancel = el('button', { type: 'button', click: close }, 'Cancel');
  const dialog = el('dialog.redact', { 'aria-label': 'Delete this aggregate?', close, input: () => act.disabled = true },
    el('h2', null, `Delete ${stream}${ofTenant}?`),
    el('p', null, 'Its events are permanently removed from the book, and its key cannot be used again. The action is recorded with your name.'),
    label, report, status, problem, el('div.acts', null, preview, act, cancel));
  let hasStarted = false;

  async function send(dryRun) {
    const body = JSON.stringify({ streams: [stream], dryRun, force: force.checked });
    act.disabled = preview.disabled = force.disabled = true;
    text(problem, '');
    try {
      const { note } = await fetchJson('api/actions/delete-aggregates', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
      text(report, note);
      hasStarted = act.disabled = !dryRun;
      if (hasStarted) {
        text(cancel, 'Close');
        await followRemoval(status, 'aggregate deletion', 'Deleting', 'The deletion is complete. Earlier backups still have the events.');
      }
    } catch (error) {
      text(problem, error.message);
    }
    preview.disabled = force.disabled = hasStarted;
  }

  openDialog('delete-aggregates', dialog);
}

/** The sentence for an aggregate that was deleted; otherwise null. */
export async function deletionOf(stream) {
  const { isDeleted, at, user } = await fetchJson(`api/deletion?stream=${encodeURIComponent(stream)}`);
  if (!isDeleted) return null;
  return at ? `${stream} was deleted on ${when(at)} by ${user ?? 'the application'}. Its key cannot be used again.`
    : `${stream} was deleted, and its key cannot be used again. The record of when and by whom was not found.`;
}

/** The sentences for those of some streams that were deleted. A name that cannot be looked up is left out. */
export const deletionsOf = async streams => (await Promise.all(streams.map(stream => deletionOf(stream).catch(() => null)))).filter(Boolean).join(' ');

/** A button for users who may delete aggregates. It is hidden until the stream is known to have events. */
export function deleteButton(stream) {
  const place = el('span', { hidden: true });
  if (!stream.startsWith('daybook.')) {
    possibleActions().then(actions => actions.has('delete-aggregates')
      && place.append(' ', el('button', { type: 'button', click: () => askToDelete(stream) }, 'Delete…')), () => {});
  }
  return place;
}
