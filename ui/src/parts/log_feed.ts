// Follows the merged logs of a project, a job or a replica.
import { type ApiError, request, type Target } from "../core/api";
import { size } from "../core/format";
import { pause, whileHidden } from "../core/live";
import { Store } from "../core/store";
import type { LogLine, LogPage } from "../core/types";

export interface Line {
  number: number;
  at: string;
  source: string;
  text: string;
  isError: boolean;
}

export interface Feed {
  lines: Line[];
  notice: string;
}

export const LINES_KEPT = 100_000;

export class LogFeed extends Store<Feed> {
  private count = 0;
  private cursor = "";
  private since = "";

  /** `source` is a path of the API with a query. */
  constructor(private readonly source: string) {
    super({ lines: [], notice: "Loading…" });
  }

  async follow(tail: number, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await whileHidden();
      try {
        const page = await request({
          path: `${this.source}&${this.since || `tail=${tail}`}${this.cursor}` as Target<"/v1/logs">,
          signal,
        });
        this.cursor = `&cursor=${page.cursor}&wait_ms=${Object.keys(page.missing).length > 0 ? 2000 : 10_000}`;
        this.append(page);
        await pause(50);
      } catch (caught) {
        if (signal.aborted) return;
        const error = caught as ApiError;
        const last = this.value.lines.at(-1);
        // The node has restarted, or another one responds now.
        if (error.status === 409) this.cursor = "";
        if (error.status === 409 && last) this.since = `since=${Date.parse(last.at) + 1}`;
        this.set({ lines: this.value.lines, notice: error.status === 409 ? "" : error.message });
        await pause(error.status === 409 ? 250 : 2000);
      }
    }
  }

  private append({ lines, gaps, missing }: LogPage): void {
    const at = lines[0]?.at ?? new Date().toISOString();
    const dropped = gaps.map((gap) => ({
      ...gap,
      at,
      text: `(${size(gap.bytes)} were dropped before they were read)`,
    }));
    // Each line of a merged log names its job.
    const added = ([...dropped, ...lines] as (LogLine & { job: string })[]).map((line) => ({
      number: this.count++,
      at: line.at,
      source: `${line.job.slice(line.job.indexOf("/") + 1)}.${line.slot}`,
      // A progress display overwrites its line after each carriage return.
      text: line.text.replace(/^.*\r(?=.)/s, ""),
      isError: line.stream === "stderr",
    }));
    const nodes = Object.keys(missing);
    const notice =
      nodes.length > 0 ? `The lines of ${nodes.join(", ")} are missing: ${Object.values(missing)[0]}.` : "";
    this.set({
      lines: added.length > 0 ? this.value.lines.concat(added).slice(-LINES_KEPT) : this.value.lines,
      notice,
    });
  }
}
