// A shell in a replica. This module is loaded on demand, because xterm.js is large.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import "@xterm/xterm/css/xterm.css";
import { path, token } from "../core/api";
import type { Slot } from "../core/types";

// The frames of docs/reference/api.md, "Exec".
const Frame = { input: 1, resize: 3, output: 17, errors: 18, taken: 19, exit: 20, trouble: 21 };
const HEAD_BYTES = 5;
const PAYLOAD_MAX = 65_536;
const INPUT_WINDOW = 262_144;
const SHELL = ["sh", "-c", "if command -v bash >/dev/null; then exec bash; else exec sh; fi"];

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(first.length + second.length);
  bytes.set(first);
  bytes.set(second, first.length);
  return bytes;
}

class Shell {
  private received: Uint8Array = new Uint8Array();
  private unsent: Uint8Array = new Uint8Array();
  private outstanding = 0;
  private hasEnded = false;

  constructor(
    private readonly socket: WebSocket,
    private readonly terminal: Terminal,
  ) {
    socket.binaryType = "arraybuffer";
    socket.onopen = () => this.resize();
    socket.onmessage = (event) => this.receive(new Uint8Array(event.data));
    socket.onclose = () => this.end("the connection has ended");
    terminal.onResize(() => this.resize());
    terminal.onData((text) => this.type(new TextEncoder().encode(text)));
  }

  private send(kind: number, payload: Uint8Array): void {
    const head = new DataView(new ArrayBuffer(HEAD_BYTES));
    head.setUint8(0, kind);
    head.setUint32(1, payload.length);
    this.socket.send(joined(new Uint8Array(head.buffer), payload) as Uint8Array<ArrayBuffer>);
  }

  private resize(): void {
    if (this.socket.readyState !== WebSocket.OPEN) return;
    const { rows, cols } = this.terminal;
    this.send(Frame.resize, Uint8Array.of(rows >> 8, rows, cols >> 8, cols));
    this.type(new Uint8Array());
  }

  private type(bytes: Uint8Array): void {
    this.unsent = joined(this.unsent, bytes);
    while (this.socket.readyState === WebSocket.OPEN && this.unsent.length > 0 && this.outstanding < INPUT_WINDOW) {
      const piece = this.unsent.subarray(0, Math.min(PAYLOAD_MAX, INPUT_WINDOW - this.outstanding));
      this.send(Frame.input, piece);
      this.outstanding += piece.length;
      this.unsent = this.unsent.subarray(piece.length);
    }
  }

  private receive(bytes: Uint8Array): void {
    this.received = joined(this.received, bytes);
    while (this.received.length >= HEAD_BYTES) {
      const view = new DataView(this.received.buffer, this.received.byteOffset);
      const end = HEAD_BYTES + view.getUint32(1);
      if (this.received.length < end) return;
      this.handle(view, this.received.subarray(HEAD_BYTES, end));
      this.received = this.received.subarray(end);
    }
  }

  private handle(frame: DataView, payload: Uint8Array): void {
    const kind = frame.getUint8(0);
    if (kind === Frame.output || kind === Frame.errors) this.terminal.write(payload);
    if (kind === Frame.exit) this.end(`the shell has exited with ${payload[0]}`);
    if (kind === Frame.trouble) this.end(new TextDecoder().decode(payload));
    if (kind !== Frame.taken) return;
    this.outstanding -= frame.getUint32(HEAD_BYTES);
    this.type(new Uint8Array());
  }

  private end(reason: string): void {
    if (!this.hasEnded) this.terminal.write(`\r\n[${reason}]\r\n`);
    this.hasEnded = true;
  }
}

/** Returns the function that closes it. Shift+Escape calls `leave`, because Tab belongs to the shell. */
export function openTerminal(element: HTMLElement, slot: Slot, container: string, leave: () => void): () => void {
  const terminal = new Terminal({
    fontSize: 12,
    fontFamily: getComputedStyle(element).fontFamily,
    scrollback: 5000,
    theme: { background: "#0e141a", foreground: "#dfe6ec" },
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  terminal.attachCustomKeyEventHandler((event) => {
    const leaves = event.key === "Escape" && event.shiftKey;
    if (leaves) leave();
    return !leaves;
  });
  fit.fit();
  terminal.focus();
  const observer = new ResizeObserver(() => element.offsetHeight > 0 && fit.fit());
  observer.observe(element);
  const body = JSON.stringify({
    command: SHELL,
    container: container || undefined,
    epoch: slot.epoch,
    environment: ["TERM=xterm-256color"],
    input: true,
    terminal: true,
    rows: terminal.rows,
    columns: terminal.cols,
  });
  const target = path("/v1/slots/{name}/exec?node={}&body={}", `${slot.job}.${slot.index}`, slot.node, body);
  const socket = new WebSocket(location.origin.replace(/^http/, "ws") + target, ["shoal-exec", token()]);
  new Shell(socket, terminal);
  return () => {
    observer.disconnect();
    socket.onclose = null;
    socket.close();
    terminal.dispose();
  };
}
