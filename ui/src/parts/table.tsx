import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useFilter } from "../core/location";

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ComponentChildren;
  /** "wide" columns are dropped on a phone. "text" may wrap, and takes the remaining width. */
  kind?: "number" | "wide" | "wide number" | "text" | "wide text" | "actions" | "wide actions";
}

interface TableProps<Row> {
  rows: Row[];
  columns: (Column<Row> | false)[];
  keyOf: (row: Row) => string | number;
  empty: ComponentChildren;
}

const PAGE_ROWS = 100;

export function Table<Row>({ rows, columns, keyOf, empty }: TableProps<Row>) {
  const [limit, setLimit] = useState(PAGE_ROWS);
  const [filter] = useFilter("q");
  const shown = columns.filter((column) => column !== false);
  if (rows.length === 0) return filter ? <p class="empty">Nothing matches the filter.</p> : empty;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll a wide table.
    <div class={rows.length > 15 ? "table long" : "table"} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {shown.map(({ title, kind }) => (
              <th key={title} class={kind}>
                <span>{title}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, limit).map((row) => (
            <tr key={keyOf(row)}>
              {shown.map(({ title, kind, cell }) => (
                <td key={title} class={kind}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > limit && (
        <p class="empty">
          {limit} of {rows.length} rows{" "}
          <button type="button" onClick={() => setLimit(limit + 2 * PAGE_ROWS)}>
            Show more
          </button>
        </p>
      )}
    </div>
  );
}
