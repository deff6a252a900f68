// Sends each payment once, whatever is clicked, reloaded or lost. A payment is stored with its idempotency key before it is sent,
// and all tabs share it. Its state is "sending" or "unanswered" while it is open, and then "accepted", "refused" or "unknown".
const prefix = "payment:";
const timeout = 10_000;
const retryEvery = 3_000;
const resendFor = 3_600_000; // far less than CommandRetention: a server that has forgotten the key would pay again
const keepFor = 86_400_000;
const outcomeUrl = id => `/commands/${id}`; // without such an endpoint, an old payment ends as "unknown"
const inFlight = new Set();

/** Raises "change" when this tab or another changes a payment. */
export const changes = new EventTarget();
export const isOpen = payment => payment?.state === "sending" || payment?.state === "unanswered";

/** The stored payments, newest first. */
export const payments = () => Object.keys(localStorage).filter(key => key.startsWith(prefix))
  .map(read).filter(Boolean).sort((a, b) => b.created - a.created);

/**
 * Starts a payment, unless an equal one is stored and was not refused. So normalize the body: "10" and "10.00" differ.
 * To repeat a finished payment on purpose, pass its id as `repeats`. If storing fails, this throws and sends nothing.
 */
export function pay(url, body, repeats) {
  const equal = payments().filter(other => other.url === url && JSON.stringify(other.body) === JSON.stringify(body));
  const earlier = equal.find(isOpen) ?? equal.find(other => other.state !== "refused");
  if (earlier && (isOpen(earlier) || earlier.id !== repeats)) return { payment: earlier, isNew: false };
  const payment = { id: newId(), url, body, created: Date.now(), state: "sending" };
  write(payment);
  send(payment);
  equal.filter(other => other.state === "refused").forEach(forget);
  return { payment, isNew: true };
}

/** Makes one attempt, which is always safe. For an old payment, it only asks for the outcome. */
export async function send({ id, url, body, created }) {
  const isOld = Math.abs(Date.now() - created) > resendFor;
  const signal = AbortSignal.timeout(timeout);
  const headers = { "Content-Type": "application/json", "Idempotency-Key": id };
  inFlight.add(id);
  const response = await (isOld
    ? fetch(outcomeUrl(id), { cache: "no-store", signal })
    : fetch(url, { method: "POST", headers, body: JSON.stringify(body), signal })).catch(() => null);
  const answer = await response?.json().catch(() => null);
  inFlight.delete(id);
  const state = isOld && response?.status === 404 ? "unknown" : stateOf(response?.status, answer);
  const stored = read(prefix + id);
  if (isOpen(stored)) write({ ...stored, state, answer, status: response?.status, updated: Date.now() });
}

export function forget({ id }) {
  localStorage.removeItem(prefix + id);
  notify();
}

// Only an outcome, or an invalid field, is final. Any other error is about one attempt, and an earlier one may have succeeded.
function stateOf(status, answer) {
  if (answer?.outcome === "accepted") return "accepted";
  if (answer?.outcome === "rejected" || answer?.outcome === "conflict" || (status === 400 && answer?.field)) return "refused";
  return "unanswered";
}

function resume() {
  for (const payment of payments()) {
    if (isOpen(payment) && !inFlight.has(payment.id)) send(payment);
    if (!isOpen(payment) && payment.state !== "unknown" && Date.now() - payment.updated > keepFor) forget(payment);
  }
}

function write(payment) {
  localStorage.setItem(prefix + payment.id, JSON.stringify(payment));
  notify();
}

const read = key => JSON.parse(localStorage.getItem(key));
const notify = () => changes.dispatchEvent(new Event("change"));
const newId = () => "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx" // crypto.randomUUID needs HTTPS
  .replace(/x/g, () => (crypto.getRandomValues(new Uint8Array(1))[0] % 16).toString(16));

addEventListener("storage", notify);
setInterval(resume, retryEvery);
setTimeout(resume);
