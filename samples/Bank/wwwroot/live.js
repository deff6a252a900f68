// Follows a live result of the bank. Unlike EventSource, it sees the heartbeats, and so notices a bank that hangs.
const longestSilence = 20_000;

export const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

/** Calls back with true at each result, and with false when the stream has ended or cannot be opened. */
export async function watch(url, changed) {
  for (;;) {
    // A browser has only six connections to a server, so a hidden tab gives its own up.
    while (document.hidden) await new Promise(resolve => document.addEventListener("visibilitychange", resolve, { once: true }));
    await read(url, () => changed(true)).catch(() => {});
    changed(false);
    await pause(1000);
  }
}

async function read(url, received) {
  const stop = new AbortController();
  document.addEventListener("visibilitychange", () => stop.abort(), { signal: stop.signal });
  let silence = setTimeout(() => stop.abort(), longestSilence);
  try {
    const response = await fetch(url, { cache: "no-store", signal: stop.signal });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let chunk; response.ok && !(chunk = await reader.read()).done;) {
      clearTimeout(silence);
      silence = setTimeout(() => stop.abort(), longestSilence);
      if (chunk.value.includes("}")) received();
    }
  } finally {
    stop.abort();
  }
}
