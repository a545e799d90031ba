import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parseQuantity } from "../validation";

type Container = k8s.types.input.core.v1.Container;

/** Quantities by resource name, such as "cpu". */
export type Amounts = Readonly<Record<string, string>>;

/** Raises each container's requests to `containerRequests`, and applies `containerLimits` where it has no limit. */
export function applyContainerResources(
  { containerLimits, containerRequests }: Record<"containerLimits" | "containerRequests", Amounts>,
  containers: readonly Container[],
): Container[] {
  if (Object.keys({ ...containerLimits, ...containerRequests }).length === 0) {
    return [...containers];
  }
  return containers.map((container) => ({
    ...container,
    resources: pulumi.output(container.resources ?? {}).apply((resources = {}) => {
      // Kubernetes rejects a request above the limit, and only the container's own limit is fixed.
      const minimum = replaceAmounts(containerRequests, resources.limits, isLess);
      const requests = resources.requests && replaceAmounts(resources.requests, minimum, isMore);
      const limits = { ...replaceAmounts(containerLimits, requests, isMore), ...resources.limits };
      return { ...resources, requests, limits };
    }),
  }));
}

const isMore = (a: string, b: string): boolean => parseQuantity(a) > parseQuantity(b);
const isLess = (a: string, b: string): boolean => isMore(b, a);

function replaceAmounts(
  amounts: Amounts,
  others: Amounts | undefined,
  isPreferred: typeof isMore,
): Amounts {
  const entries = Object.entries(amounts).map(([name, amount]): [string, string] => {
    const other = others?.[name] ?? amount;
    return [name, isPreferred(other, amount) ? other : amount];
  });
  return Object.fromEntries(entries);
}
