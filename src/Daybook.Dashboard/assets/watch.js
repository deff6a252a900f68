// Finds out when stored data was redacted, deleted or forgotten, so that no open page keeps it.
import { fetchJson } from './dom.js';

const Timeout = 10_000;

let mark = null, isAsking = false;

/** What the last response said: whether a removal is running, or the error. */
export const removals = { isRunning: false, error: null };

/** Asks once, and fires `daybook-removal` if a removal has started or ended since the last time. Pages do not wait for it. */
export async function watchRemovals() {
  if (isAsking) return;
  isAsking = true;
  try {
    const now = await fetchJson('api/removal-mark', { signal: AbortSignal.timeout(Timeout) }), hasChanged = mark !== null && now.mark !== mark;
    mark = now.mark;
    Object.assign(removals, { isRunning: now.isRunning, error: null });
    if (hasChanged) dispatchEvent(new Event('daybook-removal'));
  } catch (error) {
    removals.error = error.name === 'TimeoutError' ? new Error('no response') : error;
  } finally {
    isAsking = false;
  }
}
