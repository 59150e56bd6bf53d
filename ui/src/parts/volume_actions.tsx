// The changes that the page can make to volumes. Each says what it loses.
import { ApiError, path } from "../core/api";
import { queryBackups } from "../core/backups";
import { command, duration, relativeTime } from "../core/format";
import type { Goal } from "../core/operations";
import type { BackupReport, ClusterNode, Role } from "../core/types";
import { bestStandby, type Copy, groupOf, isPresent, readVolume, type Volume } from "../core/volumes";
import type { Action } from "./action";
import type { Choices } from "./fields";

function Consequences({ loss, others }: { loss: string; others: (string | false | undefined)[] }) {
  return (
    <>
      <p class="loss">{loss}</p>
      <ul class="consequences">{others.map((text) => text && <li key={text}>{text}</li>)}</ul>
    </>
  );
}

const mayWrite = (volume: Volume): boolean => isPresent(volume) || volume.standing === "agent-down";

/** What a confirmation relies on. Only the volume's own node would report `isolated`. */
function premises(volume?: Volume): string {
  if (!volume) return "";
  const condition = volume.condition === "isolated" ? "sound" : volume.condition;
  return [volume.node_id, volume.since, volume.state, condition, isPresent(volume), mayWrite(volume)].join();
}

function dangerous(label: string, volume: Volume) {
  const check = async () => {
    if (premises(await readVolume(volume.name)) !== premises(volume))
      throw new ApiError("The volume or its node has changed since this dialog opened. Nothing was done.", 409);
  };
  return { label, subject: volume.name, role: "admin", isDangerous: true, check } as const;
}

function replacement({ name, since }: Volume, node: string, progress: string): Goal {
  return { volume: name, node, progress, awaitsService: true, replaces: since };
}

const restarts = ({ replicas }: Volume) =>
  replicas.length > 0 && `This restarts ${replicas.map((one) => one.slot).join(", ")}.`;

const keepsData = ({ node, condition }: Volume) =>
  !!node && condition !== "lost" && `The present data stays on ${node} as a kept copy, and is never merged.`;

const mayBeCutOff = ({ node, standing }: Volume) =>
  standing === "unreachable" && `If ${node} is only cut off, its containers still write.`;

const leavesDirectory = (volume: Volume) => volume.path && `The host directory ${volume.path} is no longer used.`;

function lossByCopy({ node, age_s, origin }: Copy): string {
  if (age_s === undefined) return `The copy on ${node} lacks everything that was written on other nodes.`;
  const age = origin === "volume" ? `was set aside ${duration(age_s)} ago` : `is ${duration(age_s)} old`;
  return `The copy on ${node} ${age}. All later writes will be missing.`;
}

/** The risk for which the agent demands `force`, if there is one. */
function takeoverRisk(volume: Volume, copy: Copy): string | undefined {
  if (!mayWrite(volume) || volume.node_id === copy.node_id) return undefined;
  if (!isPresent(volume)) return `Only the agent of ${volume.node} is down, so its containers may still write.`;
  if (volume.condition !== "sound") return `${volume.node} is alive, and may still have newer data.`;
  return `${volume.node} is alive, and "${command("volume", "mv", volume.name, copy.node)}" would lose no writes.`;
}

/** The agent also refuses a deploy token if another project shares the volume, which that token cannot see. */
export function roleToUse(volume: Volume, copy: Copy): Role {
  const isKept = copy.state === "kept" || volume.state === "copies-only";
  const isHostDirectory = volume.path || volume.copies.some((one) => !one.id && one.path);
  return isKept && !isHostDirectory && !copy.host_directories?.length ? "deploy" : "admin";
}

export function takeOver(volume: Volume, copy: Copy): Action {
  const risk = takeoverRisk(volume, copy);
  const isStandby = volume.standbys.some((one) => one === copy);
  const excluded = isStandby ? (volume.group?.excluded ?? []) : [];
  const flags = [...(copy.id ? ["--copy", copy.id] : ["--stale"]), ...(risk ? ["--force"] : [])];
  return {
    ...dangerous(isStandby ? "Take over" : "Use copy", volume),
    role: roleToUse(volume, copy),
    effect: (
      <Consequences
        loss={lossByCopy(copy)}
        others={[
          `${copy.node} continues with its copy of ${copy.volumes.join(", ")}.`,
          excluded.length > 0 && `The copy lacks the content of ${excluded.join(", ")}.`,
          restarts(volume),
          mayBeCutOff(volume),
          keepsData(volume),
          leavesDirectory(volume),
        ]}
      />
    ),
    consent: risk && `${risk} Use the copy anyway.`,
    plan: () => ({
      path: path("/v1/volumes/{name}/use?node={}", volume.name, copy.node_id),
      body: { copy: copy.id, force: !!risk },
      command: command("volume", "use", volume.name, "--node", copy.node, ...flags),
      goal: replacement(volume, copy.node_id, `${copy.node} is verifying its copy.`),
    }),
  };
}

export function undoMove(volume: Volume): Action {
  const { name, node, node_id, move } = volume;
  const force = move?.to_standing === "agent-down";
  return {
    ...dangerous("Undo move", volume),
    effect: (
      <Consequences
        loss={`Anything that was written on ${move?.to} will be missing, and stays there as a kept copy.`}
        others={[`${node} continues with its data of ${groupOf(volume).join(", ")}.`, restarts(volume)]}
      />
    ),
    consent: force
      ? `Only the agent of ${move.to} is down, so its containers may still write. Undo the move anyway.`
      : undefined,
    plan: () => ({
      path: path("/v1/volumes/{name}/use?node={}", name, node_id),
      body: { force },
      command: command("volume", "use", name, "--node", node, ...(force ? ["--force"] : [])),
      goal: replacement(volume, node_id, `${node} is opening the volume.`),
    }),
  };
}

export function accept(volume: Volume): Action {
  const { name, node, node_id, condition } = volume;
  const isLost = condition === "lost";
  return {
    ...dangerous(isLost ? "Start empty" : "Accept", volume),
    effect: (
      <Consequences
        loss={
          isLost
            ? `The replicas start on ${node} without any of the volume's data.`
            : `The volume continues with the data that is on ${node} now. Writes that exist only elsewhere will be missing.`
        }
        others={
          isLost || condition === "changed"
            ? ["Running jobs restart.", "Its standbys become kept copies, and its backups stay."]
            : [condition === "isolated" && "If a standby has taken over, both nodes write until they meet again."]
        }
      />
    ),
    plan: () => ({
      path: path("/v1/volumes/{name}/accept?node={}", name, node_id),
      body: {},
      command: command("volume", "accept", name),
      goal: { volume: name, node: node_id, progress: `${node} is examining the directory.`, awaitsService: true },
    }),
  };
}

export function backUp({ name, node, node_id }: Volume): Action {
  return {
    label: "Back up",
    subject: name,
    role: "admin",
    effect: "This saves the volume with the others of its group. Their containers may pause briefly.",
    plan: () => ({
      path: path("/v1/backup/now?node={}", node_id),
      body: { volume: name },
      command: command("backup", "now", name),
      goal: { volume: name, node: node_id, progress: `${node} is saving the data.` },
    }),
  };
}

const dated = (time: string): string => `${new Date(time).toLocaleString()} (${relativeTime(time)})`;

function RestoreEffect({ volume, report: { backups, notes } }: { volume: Volume; report: BackupReport }) {
  const standby = (!isPresent(volume) || volume.condition === "lost") && bestStandby(volume);
  return (
    <Consequences
      loss={`The backup is from ${dated(backups[0]?.time ?? "")}. All later writes will be missing.`}
      others={[
        standby &&
          `The standby on ${standby.node} is ${duration(standby.age_s ?? 0)} old, so a takeover may lose less.`,
        volume.standing === "agent-down" &&
          `Only the agent of ${volume.node} is down, so its containers may still write.`,
        `It replaces ${backups.map((one) => one.volume).join(", ")}. A failed download changes nothing.`,
        restarts(volume),
        mayBeCutOff(volume),
        keepsData(volume),
        leavesDirectory(volume),
        ...notes.map((note) => `Note: ${note}.`),
      ]}
    />
  );
}

export function restore(volume: Volume, nodes: ClusterNode[]): Action {
  const { name } = volume;
  const targets: Choices = new Map(nodes.filter(isPresent).map((node) => [node.id, node.name]));
  const usual = isPresent(volume) ? volume.node_id : ([...targets.keys()][0] ?? "");
  const listBackups = async (): Promise<Choices> => {
    const { backups } = await queryBackups(usual, "list", { volume: name });
    return new Map(backups.map((one) => [one.id, `${dated(one.time)}, ${one.id}`]));
  };
  const plan = (id = "", node = "") => ({
    path: path("/v1/backup/restore?node={}", node),
    body: { volume: name, id, here: true },
    command: command("backup", "restore", name, ...(id ? ["--id", id] : []), "--node", targets.get(node) ?? node),
    goal: replacement(volume, node, `${targets.get(node)} is downloading and verifying backup ${id}.`),
  });
  return {
    ...dangerous("Restore", volume),
    effect: <p class="faint">Reading the backup…</p>,
    fields: [
      { label: "Backup", value: "", choices: new Map([["", "The latest"]]), moreChoices: listBackups },
      { label: "Node", value: usual, choices: targets },
    ],
    plan,
    // The backup that was shown is the one that is restored, even if another is made meanwhile.
    preview: async (id = "", node = "") => {
      const report = await queryBackups(node, "restore", { ...plan(id, node).body, dry_run: true });
      return { effect: <RestoreEffect volume={volume} report={report} />, plan: plan(report.backups[0]?.id, node) };
    },
  };
}
