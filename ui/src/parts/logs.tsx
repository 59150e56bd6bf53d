// Draws only the lines that are visible.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { clockTime, counted } from "../core/format";
import { useStore } from "../core/store";
import { type Line, LogFeed } from "./log_feed";

const LINE_HEIGHT = 20;
// biome-ignore lint/suspicious/noControlCharactersInRegex: These are the escape sequences of terminals.
const ESCAPE = /\x1b(?:\[([\d;?]*)([a-zA-Z])|\][^\x07\x1b]*(?:\x07|\x1b\\))/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: Controls and direction marks could disguise a line.
const CONTROLS = /[\x00-\x08\x0a-\x1f\x7f\u202a-\u202e\u2066-\u2069]/g;

const plain = (text: string): string => (text.includes("\x1b") ? text.replace(ESCAPE, "") : text);

/** The colours of a line become classes, and its text stays text. */
function Coloured({ text }: { text: string }) {
  const pieces = text.split(ESCAPE);
  const spans = [];
  let colour = "";
  for (let at = 0; at < pieces.length; at += 3) {
    spans.push(
      <span key={at} class={colour}>
        {pieces[at]?.replace(CONTROLS, "")}
      </span>,
    );
    for (const code of pieces[at + 2] === "m"
      ? (pieces[at + 1] ?? "").replace(/[34]8;(5;\d+|2;\d+;\d+;\d+)/g, "38").split(";")
      : []) {
      if (/^[39][1-6]$/.test(code)) colour = `hue${code[1]}`;
      else if (["", "0", "39"].includes(code)) colour = "";
    }
  }
  return <>{spans}</>;
}

const hueOf = (source: string): string =>
  `hue${2 + ([...source].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % 5)}`;

function download(lines: Line[]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(lines.map((line) => `${line.at} ${line.source} ${plain(line.text)}\n`)));
  link.download = `logs-${lines[0]?.source ?? "empty"}-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.txt`;
  link.click();
  URL.revokeObjectURL(link.href);
}

function LineWindow({
  lines,
  follows,
  onFollow,
}: {
  lines: Line[];
  follows: boolean;
  onFollow: (follows: boolean) => void;
}) {
  const box = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const firstNumber = useRef(0);
  useLayoutEffect(() => {
    const element = box.current as HTMLDivElement;
    // Old lines leave at the top, and the one that the user reads must not move.
    const dropped = (lines[0]?.number ?? 0) - firstNumber.current;
    firstNumber.current += dropped;
    element.scrollTop = follows ? element.scrollHeight : element.scrollTop - dropped * LINE_HEIGHT;
    setTop(element.scrollTop);
  }, [lines, follows]);
  const onScroll = () => {
    // The browser delivers a scroll event with the next frame, when this window may have been replaced.
    if (!box.current) return;
    const { scrollTop, scrollHeight, clientHeight } = box.current;
    const isAtEnd = scrollHeight - scrollTop - clientHeight < LINE_HEIGHT;
    if (isAtEnd || scrollTop < top) onFollow(isAtEnd);
    setTop(scrollTop);
  };
  const first = Math.max(0, Math.floor(top / LINE_HEIGHT) - 10);
  const visible = lines.slice(first, first + Math.ceil(innerHeight / LINE_HEIGHT) + 20);
  const width = `${Math.max(...visible.map((line) => line.source.length), 0) + 1}ch`;
  return (
    <div
      ref={box}
      class="lines mono"
      role="log"
      aria-label="Log lines"
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll the lines.
      tabIndex={0}
      onScroll={onScroll}
    >
      <div style={{ height: `${lines.length * LINE_HEIGHT}px`, paddingTop: `${first * LINE_HEIGHT}px` }}>
        {visible.map((line) => (
          <div key={line.number} class={line.isError ? "stderr" : undefined}>
            <span class="faint wide">{clockTime(line.at)} </span>
            <span class={`source ${hueOf(line.source)}`} style={{ width }}>
              {line.source}{" "}
            </span>
            <Coloured text={line.text} />
          </div>
        ))}
      </div>
    </div>
  );
}

/** A hidden view keeps its lines, and holds no connection. */
export function Logs({ source, isHidden = false }: { source: string; isHidden?: boolean }) {
  const [tail, setTail] = useState(500);
  const [search, setSearch] = useState("");
  const [follows, setFollows] = useState(true);
  const feed = useMemo(() => new LogFeed(source), [source, tail]);
  useEffect(() => {
    const stop = new AbortController();
    if (!isHidden) void feed.follow(tail, stop.signal);
    return () => stop.abort();
  }, [feed, tail, isHidden]);
  const { lines, notice } = useStore(feed);
  const found = useMemo(() => {
    const pattern = new RegExp(search.replace(/[^\w\s]/g, "\\$&"), "i");
    return search ? lines.filter((line) => pattern.test(plain(line.text)) || line.source === search) : lines;
  }, [lines, search]);
  return (
    <div class="logs">
      <div class="tools">
        <input
          type="search"
          aria-label="Search the logs"
          placeholder="Search"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
        <span class="faint count">
          {search && `${found.length} of `}
          {counted(lines.length, "line")}
        </span>
        <button type="button" aria-pressed={follows} onClick={() => setFollows(!follows)}>
          Follow
        </button>
        <button type="button" class="wide" disabled={tail > 500} onClick={() => setTail(10_000)}>
          Load older
        </button>
        <button type="button" class="wide" onClick={() => download(found)}>
          Download
        </button>
      </div>
      {notice && <p class="band">{notice}</p>}
      <LineWindow key={`${isHidden} ${search}`} lines={found} follows={follows} onFollow={setFollows} />
    </div>
  );
}
