import { expect } from "chai";
import {
  givenRights,
  neededRights,
} from "../../../../../../cli/lib/preflight/cluster/requiredPermissions";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { objectOf, resourceOf, stackOf } from "../../../../../support/declaredStack";

describe("doctor, rights that a stack needs", () => {
  const kept = { type: "kubernetes:core/v1:PersistentVolumeClaimPatch" };
  const looked = { existing: true, type: "kubernetes:core/v1:ConfigMap" };
  for (const [title, resource, kind, verbs] of [
    [
      "to all objects of a kind where Pulumi names one",
      resourceOf(objectOf("ConfigMap", "one-settings-0a1b2c3d"), { isUnnamed: true }),
      "ConfigMap",
      "create, get, patch, delete",
    ],
    [
      "to an object with a name of its own",
      resourceOf(objectOf("Service", "one")),
      "Service",
      "create, get one, patch one, delete one, list, watch",
    ],
    [
      "not to delete what is kept",
      resourceOf(objectOf("PersistentVolumeClaim", "data-one-0"), kept),
      "PersistentVolumeClaim",
      "create, get data-one-0, patch data-one-0",
    ],
    [
      "to see what the provider waits for",
      resourceOf(objectOf("StatefulSet", "one")),
      "Pod",
      "list, watch",
    ],
    ["to read what is only looked up", resourceOf({}, looked), "ConfigMap", "get"],
  ] as const) {
    it(`are those ${title}`, () => {
      const rights = neededRights({ resources: [resource], images: [], provider: {} });
      const own = rights.filter((right) => right.kind === kind);
      const said = own.map(({ verb, name }) => (name === undefined ? verb : `${verb} ${name}`));
      expect(said.join(", ")).to.equal(verbs);
    });
  }
});

describe("doctor, rights that a stack gives", () => {
  it("are those of its Roles, one by one", () => {
    const rules: JsonObject[] = [
      { apiGroups: [""], resources: ["configmaps"], resourceNames: ["r"], verbs: ["get", "patch"] },
      { apiGroups: [""], resources: ["events"], verbs: ["create"] },
    ];
    const given = givenRights(stackOf(objectOf("Role", "one-hypervisors", { rules })));
    expect(given.map(({ verb, resource, name }) => [verb, resource, name])).to.deep.equal([
      ["get", "configmaps", "r"],
      ["patch", "configmaps", "r"],
      ["create", "events", undefined],
    ]);
  });
});
