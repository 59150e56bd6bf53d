// The volumes that wait for a person, each with the actions that end the wait. The first action loses the least.
import { can } from "../core/api";
import { command, duration } from "../core/format";
import { useApi } from "../core/live";
import { href } from "../core/location";
import type { ClusterNode } from "../core/types";
import { bestStandby, canUse, groupOf, isHeldBack, isPresent, type Volume } from "../core/volumes";
import { type Action, ActionButton } from "./action";
import { Panel } from "./basics";
import { accept, restore, roleToUse, takeOver, undoMove } from "./volume_actions";

export interface Decision {
  volume: Volume;
  cause: string;
  advice: string;
  /** The replicas that do not start until it is made. */
  waiting: string[];
}

const CONDITIONS: Record<string, (volume: Volume) => [cause: string, advice: string]> = {
  lost: ({ name, node }) => [`The directory of ${name} on ${node} is missing or empty.`, "Mount its disk if you can."],
  changed: ({ name, node }) => [
    `The directory of ${name} on ${node} was replaced.`,
    "Standbys and moves wait. Accept it if it has the right data.",
  ],
  rewound: ({ name, node }) => [
    `${node} has returned to an earlier state, so ${name} may lack later writes.`,
    "Accept it if it has the right data.",
  ],
  isolated: ({ name, node }) => [
    `A standby may have taken over ${name} while ${node} was away.`,
    "Start the other nodes, or accept the data that is here.",
  ],
};

const isMoveStuck = ({ group, move }: Volume): boolean =>
  group?.phase === "transferred" && !!move && !isPresent({ standing: move.to_standing });

const hasBackup = (volume: Volume): boolean => volume.backup?.age_s !== undefined;

function situationOf(volume: Volume): [cause: string, advice: string] | undefined {
  const { name, node, standing, move, copies } = volume;
  const group = groupOf(volume).join(", ");
  if (volume.tasks.some((task) => task.state === "installing" && isPresent(task))) return undefined;
  if (isPresent(volume))
    return isMoveStuck(volume)
      ? [
          `${move?.to} is ${move?.to_standing}, and has not finished the move of ${group}.`,
          "Start it, or undo the move.",
        ]
      : CONDITIONS[volume.condition]?.(volume);
  if (volume.slots.length === 0) return undefined;
  if (!node) return [`Only copies of ${name} are left.`, ""];
  const cause = `${node} holds ${group}, and ${standing === "left" ? "has" : "is"} ${standing}.`;
  if (standing === "agent-down") return [cause, "Its containers may still run, so start its agent if you can."];
  if (copies.some(canUse) || hasBackup(volume)) return [cause, ""];
  return [
    cause,
    `No copy is available. Bring the node back, or give up its data with "${command("node", "forget", "--abandon-volumes", node)}".`,
  ];
}

function waitingReplicas(volume: Volume): string[] {
  if (!volume.node) return volume.slots;
  if (!isPresent(volume)) return volume.standing === "agent-down" ? [] : volume.replicas.map((one) => one.slot);
  const blocks = isMoveStuck(volume) || ["lost", "isolated"].includes(volume.condition);
  return volume.replicas.filter((one) => blocks && one.state !== "healthy").map((one) => one.slot);
}

export function decisionsOf(volumes: Volume[]): Decision[] {
  const found = new Map<string, Decision>();
  for (const volume of volumes) {
    const [cause, advice = ""] = situationOf(volume) ?? [];
    // The volumes of a group have one cause. One that the standbys have stands for all.
    if (!cause || (found.has(cause) && !bestStandby(volume))) continue;
    found.set(cause, { volume, cause, advice, waiting: waitingReplicas(volume) });
  }
  return [...found.values()].sort((a, b) => b.waiting.length - a.waiting.length);
}

function standbyText(volume: Volume): string {
  const standby = bestStandby(volume);
  if (!standby) return volume.copies.some(canUse) ? "There is an older copy." : "";
  const ready = `A standby is ready on ${standby.node}, ${duration(standby.age_s ?? 0)} old`;
  const after = volume.group?.takeover_after_ms;
  if (standby.takeover_obstacle) return `${ready}. It does not take over by itself: ${standby.takeover_obstacle}.`;
  // A live holder is replaced automatically only if it has lost the data, and runs no replica.
  const hasFailed = volume.condition === "lost" && volume.replicas.every(isHeldBack);
  if (isPresent(volume) && !hasFailed) return `${ready}.`;
  return after === undefined
    ? `${ready}, and waits for a decision.`
    : `${ready}, and takes over by itself ${duration(after / 1000)} after the loss.`;
}

function remedies(volume: Volume, nodes: ClusterNode[]): Action[] {
  if (isPresent(volume) && isMoveStuck(volume)) return [undoMove(volume)];
  const standby = bestStandby(volume);
  const others = [
    ...(standby ? [takeOver(volume, standby)] : []),
    ...(hasBackup(volume) ? [restore(volume, nodes)] : []),
  ];
  if (!isPresent(volume)) return others;
  return volume.condition === "lost" ? [...others, accept(volume)] : [accept(volume), ...others];
}

export function Decisions({ decisions }: { decisions: Decision[] }) {
  const nodes = useApi("/v1/nodes").data;
  if (decisions.length === 0 || !nodes) return null;
  const mayDecide =
    can("admin") || decisions.some(({ volume }) => volume.copies.some((copy) => can(roleToUse(volume, copy))));
  return (
    <Panel title="Decisions" tools={!mayDecide && <span class="faint">Only an administrator can decide.</span>}>
      <ul class="attention decisions">
        {decisions.map(({ volume, cause, advice, waiting }) => (
          <li key={volume.name}>
            <i class={waiting.length > 0 ? "mark bad" : "mark wait"} />
            <div>
              <a href={href("volumes", volume.name)}>
                {waiting.length > 0 && `${waiting.join(", ")} cannot start. `}
                {cause}
              </a>
              <p class="faint">
                {advice} {standbyText(volume)}{" "}
                {hasBackup(volume) && `The last backup is ${duration(volume.backup?.age_s ?? 0)} old.`}
              </p>
            </div>
            <span class="tools">
              {remedies(volume, nodes).map((action) => (
                <ActionButton key={action.label} action={action} />
              ))}
            </span>
          </li>
        ))}
      </ul>
    </Panel>
  );
}
