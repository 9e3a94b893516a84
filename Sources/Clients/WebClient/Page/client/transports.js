import { encodeJSON, fetchJSON } from "./http.js";
import { pause } from "./timing.js";

// A transport carries the frames of one session. It sends `hello`, calls `receive(frame)` for each
// frame and `closed(code)` at the end, and returns `{send, close}`.

export function socketTransport(url, hello, { receive, closed }) {
  const socket = new WebSocket(`${url.replace(/^http/, "ws")}/v1/socket`, "rookery.v1");
  const send = (frame) => socket.send(encodeJSON(frame));
  socket.onopen = () => send(hello);
  socket.onmessage = ({ data }) => receive(JSON.parse(data));
  socket.onclose = ({ code }) => closed(code);
  return { send, close: () => socket.close(1000) };
}

/** Long polling, for networks that block WebSockets. */
export function pollingTransport(url, { token, ...hello }, { receive, closed }) {
  let address = null;
  let isOpen = true;
  let request = null;
  let posted = Promise.resolve();

  /** A request that met the rate limit had no effect, so the session can go on. */
  async function call(method, target, options) {
    while (isOpen) {
      try {
        return await fetchJSON(method, target, { token, ...options });
      } catch (error) {
        if (error.code !== "rate_limited") throw error;
        await pause(error.after_ms ?? 100);
      }
    }
    return {};
  }

  async function poll() {
    const welcome = await fetchJSON("POST", `${url}/v1/poll`, { token, body: hello });
    address = `${url}/v1/poll/${welcome.session}`;
    receive({ ...welcome, id: hello.id });
    let acknowledged = 0;
    while (isOpen) {
      const target = `${address}?ack=${acknowledged}&wait_ms=25000`;
      request = new AbortController();
      const answer = await call("GET", target, { request, timeout: 35_000 });
      acknowledged = answer.ack ?? acknowledged;
      answer.frames?.forEach(receive);
    }
  }

  function fail(error) {
    if (!address) receive({ ...error, op: "error", id: hello.id });
    isOpen = false;
    closed();
  }

  poll().catch(fail);
  return {
    send(frame) {
      const post = () => call("POST", address, { body: { frames: [frame] } });
      posted = posted.then(post).catch(fail);
    },
    close() {
      if (isOpen && address) fetchJSON("DELETE", address, { token }).catch(fail);
      isOpen = false;
      // A poll that waits would keep Node.js from ending.
      request?.abort();
    },
  };
}
