// Calls that tsc must refuse. Nothing imports this file, so it is not in the bundle.
import { path, request, requestChange } from "./api";
import { useApi } from "./live";

export async function useWrongCalls(): Promise<unknown> {
  // @ts-expect-error: No endpoint has this path.
  useApi("/v1/job");
  // @ts-expect-error: No endpoint has this pattern.
  path("/v1/job/{name}", "web");
  // @ts-expect-error: The parameter is not filled in.
  useApi("/v1/jobs/{name}");
  // @ts-expect-error: A value is missing.
  path("/v1/jobs/{name}?node={}", "web");
  // @ts-expect-error: The endpoint takes POST.
  await request({ path: path("/v1/jobs/{name}/stop", "web") });
  // @ts-expect-error: The endpoint takes GET.
  await request({ method: "DELETE", path: "/v1/status" });
  // @ts-expect-error: The endpoint takes PUT or DELETE.
  await requestChange({ path: path("/v1/blocks/{range}", "192.0.2.1") });
  // @ts-expect-error: The response has no such field.
  return (await request({ path: "/v1/version" })).name;
}
