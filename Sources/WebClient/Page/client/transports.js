import { encodeJSON, fetchJSON } from "./http.js";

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
  let posted = Promise.resolve();

  async function poll() {
    const welcome = await fetchJSON("POST", `${url}/v1/poll`, { token, body: hello });
    address = `${url}/v1/poll/${welcome.session}`;
    receive({ ...welcome, id: hello.id });
    let acknowledged = 0;
    while (isOpen) {
      const target = `${address}?ack=${acknowledged}&wait_ms=25000`;
      const answer = await fetchJSON("GET", target, { token, timeout: 35_000 });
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
      const post = () => isOpen && fetchJSON("POST", address, { token, body: { frames: [frame] } });
      posted = posted.then(post).catch(fail);
    },
    close() {
      if (isOpen && address) fetchJSON("DELETE", address, { token }).catch(fail);
      isOpen = false;
    },
  };
}
