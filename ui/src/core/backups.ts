// The backup tasks of a node. They run in its agent, whether or not anybody waits for them.
import { ApiError, path, request } from "./api";
import { pause } from "./live";
import type { BackupReport } from "./types";

export const POLL_MS = 500;

/** Returns nothing while the task runs. An error with the status 0 says nothing about the task. */
export async function backupResult(node: string, id: string): Promise<BackupReport | undefined> {
  const ask = () => request({ path: path("/v1/backup/tasks/{id}?node={}", id, node) });
  const { result } = await ask().catch(async () => {
    // A failed task and a node that cannot be reached can have the same status.
    await request({ path: path("/v1/backup?node={}", node) }).catch(() => {
      throw new ApiError("The node does not respond.");
    });
    return ask();
  });
  if (result?.problems.length) throw new ApiError([...result.problems, ...result.notes].join("; "), 500);
  return result;
}

/** Runs a task that changes nothing. */
export async function queryBackups(node: string, action: "list" | "restore", body: object): Promise<BackupReport> {
  const { id } = await request({ method: "POST", path: path(`/v1/backup/${action}?node={}`, node), body });
  for (;;) {
    await pause(POLL_MS);
    const result = await backupResult(node, id);
    if (result) return result;
  }
}
