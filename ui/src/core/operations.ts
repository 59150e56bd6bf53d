// Changes of volumes that take time. Each is one request, which the agent completes by itself. The tab only watches,
// and continues to do so after a reload.
import { type ApiError, type Change, requestChange, token } from "./api";
import type { Responses } from "./api.gen";
import { backupResult, POLL_MS } from "./backups";
import type { Tone } from "./health";
import { pause, refresh } from "./live";
import { Store } from "./store";
import { isPresent, readVolume, type Volume } from "./volumes";

export interface Goal {
  volume: string;
  /** The ID of the node that does the work. */
  node: string;
  progress: string;
  /** The change is complete only once the volume is in service on that node. */
  awaitsService?: boolean;
  /** The `since` of the data that is replaced. */
  replaces?: string;
}

export interface Operation extends Goal {
  key: number;
  title: string;
  phase: "request" | "task" | "service" | "ended";
  task?: string;
  tone: Tone;
  notes: string[];
}

const STALL_MS = 30_000;
// A node may have to verify a large copy before it responds.
const REQUEST_TIMEOUT_MS = 600_000;
const UNKNOWN = "No response has arrived, so it may or may not have happened. Check the volume.";

export const operations = new Store<Operation[]>(JSON.parse(sessionStorage.getItem("operations") ?? "[]"));
operations.listeners.add(() => sessionStorage.setItem("operations", JSON.stringify(operations.value)));

export const dismiss = (key: number): void => operations.set(operations.value.filter((one) => one.key !== key));

function update(key: number, change: Partial<Operation>): void {
  operations.set(operations.value.map((one) => (one.key === key ? { ...one, ...change } : one)));
  if (change.phase === "ended") refresh();
}

const ended = (tone: Tone, progress: string): Partial<Operation> => ({ phase: "ended", tone, progress });

const failed = ({ message, hint }: ApiError) => ended("bad", `Failed: ${message}.${hint ? ` Try: ${hint}` : ""}`);

/** What keeps the volume from being in service, and whether a node is working on it. */
function obstacleTo({ node, replaces }: Goal, volume?: Volume): { text: string; isBusy?: boolean } | undefined {
  if (!volume) return { text: "No node has the volume." };
  const task = volume.tasks.find((copy) => copy.node_id === node);
  if (task && !isPresent(task)) return { text: `${task.node} is ${task.standing}.` };
  if (task?.error) return { text: `${task.node} keeps trying after an error: ${task.error}.` };
  if (task) return { text: `${task.node} is installing the data.`, isBusy: true };
  if (volume.node_id !== node || volume.since === replaces) return { text: "The data is not current yet." };
  if (!isPresent(volume)) return { text: `${volume.node} is ${volume.standing}.` };
  if (volume.state !== "current" || volume.condition !== "sound") return { text: "The volume is not open yet." };
  const replica = volume.replicas.find((one) => one.state !== "healthy");
  return (
    replica && {
      text: `The volume is on ${volume.node}, but ${replica.slot} is ${replica.state}${replica.detail && `: ${replica.detail}`}.`,
      isBusy: replica.restarts === 0 && ["pulling", "starting"].includes(replica.state),
    }
  );
}

async function checkTask({ node, task = "", awaitsService }: Operation): Promise<Partial<Operation>> {
  try {
    const report = await backupResult(node, task);
    if (!report) return { notes: [] };
    const notes = report.notes.map((note) => `Note: ${note}.`);
    if (awaitsService) return { phase: "service", notes };
    return {
      ...ended("good", `Done. Saved ${report.backups.map((one) => `${one.volume} as ${one.id}`).join(", ")}.`),
      notes,
    };
  } catch (caught) {
    const error = caught as ApiError;
    return error.status === 0
      ? { notes: ["The node does not respond, so the outcome is unknown."] }
      : { ...failed(error), notes: [] };
  }
}

async function follow(key: number): Promise<void> {
  let lastProgress = Date.now();
  const checkService = async (goal: Goal): Promise<Partial<Operation>> => {
    const volume = await readVolume(goal.volume);
    const obstacle = obstacleTo(goal, volume);
    if (!obstacle)
      return ended(
        "good",
        `Done. The volume is on ${volume?.node}${volume?.replicas.length ? ", and its replicas are healthy" : ""}.`,
      );
    if (obstacle.isBusy) lastProgress = Date.now();
    return { progress: obstacle.text, tone: Date.now() - lastProgress > STALL_MS ? "bad" : "wait" };
  };
  while (token()) {
    const now = operations.value.find((one) => one.key === key);
    if (!now || now.phase === "ended") return;
    if (now.phase === "task") lastProgress = Date.now();
    update(key, await (now.phase === "task" ? checkTask(now) : checkService(now).catch(() => ({}))));
    await pause(POLL_MS);
  }
}

export async function startOperation(title: string, change: Change, goal: Goal): Promise<void> {
  const key = Date.now();
  const others = operations.value.filter((one) => one.phase !== "ended" || one.volume !== goal.volume);
  operations.set([...others, { ...goal, key, title, phase: "request", tone: "wait", notes: [] }]);
  try {
    type Response = Responses["POST"]["/v1/backup/now"] & Responses["POST"]["/v1/volumes/{name}/accept"];
    const { id, empty, restarted = [] } = await requestChange<Response>({ timeoutMs: REQUEST_TIMEOUT_MS, ...change });
    update(key, { phase: id ? "task" : "service", task: id, notes: empty ? ["The directory was empty."] : [] });
    // The replicas that are healthy now are about to be replaced.
    if (restarted.length > 0) update(key, ended("good", `Done. A restart of ${restarted.join(", ")} has begun.`));
  } catch (caught) {
    const error = caught as ApiError;
    const isRefused = error.status >= 400 && error.status < 500;
    update(
      key,
      isRefused
        ? failed(error)
        : ended("bad", error.status === 0 ? UNKNOWN : `Not confirmed: ${error.message}. Check the volume.`),
    );
  }
  await follow(key);
}

export function resumeOperations(): void {
  for (const { key, phase } of operations.value) {
    if (phase === "request") update(key, ended("bad", UNKNOWN));
    else void follow(key);
  }
}
