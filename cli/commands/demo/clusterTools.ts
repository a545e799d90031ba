import type { Maker } from "../../lib/images/loadIntoCluster";

/** Arguments with which a tool creates, lists and deletes a local cluster. */
interface ToolCommands {
  readonly make: (name: string) => readonly string[];
  readonly list: readonly string[];
  readonly remove: (name: string) => readonly string[];
}

export const makers: Readonly<Record<Maker, ToolCommands>> = {
  kind: {
    make: (name) => ["create", "cluster", "--name", name],
    list: ["get", "clusters"],
    remove: (name) => ["delete", "cluster", "--name", name],
  },
  k3d: {
    make: (name) => ["cluster", "create", name],
    list: ["cluster", "list"],
    remove: (name) => ["cluster", "delete", name],
  },
  minikube: {
    make: (name) => ["start", "--profile", name],
    list: ["profile", "list", "--output", "json"],
    remove: (name) => ["delete", "--profile", name],
  },
};

export const allMakers: readonly Maker[] = ["kind", "k3d", "minikube"];
