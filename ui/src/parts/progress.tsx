import { useEffect } from "preact/hooks";
import { dismiss, operations, resumeOperations } from "../core/operations";
import { useStore } from "../core/store";

/** A band for each change of a volume that this tab has begun. Its outcome stays until it is dismissed. */
export function Progress() {
  useEffect(resumeOperations, []);
  return useStore(operations).map(({ key, title, phase, tone, progress, notes }) => (
    <p key={key} class={`band operation ${tone}`}>
      <i class={`mark ${tone}`} />
      <span>
        <b>{title}:</b> {[progress, ...notes].join(" ")}
        {["task", "service"].includes(phase) && " It continues if you close this tab."}
      </span>
      <button type="button" onClick={() => dismiss(key)}>
        {phase === "ended" ? "Dismiss" : "Stop watching"}
      </button>
    </p>
  ));
}
