// What each route of FireEdge, OneFlow and OneGate does, apart from those that FireEdge passes on to oned unchanged.
import { randomUUID } from "node:crypto";
import type { RpcValue } from "../../../image/support/xmlRpc";
import { role, type Server, serviceTemplate } from "./cloud";

/** The IDs of alice's objects. */
export interface Objects {
  readonly vm: number;
  readonly app: number;
  readonly market: number;
  readonly service: number;
  readonly serviceTemplate: number;
  readonly serviceVm: number;
}

type Call = readonly [method: string, ...params: RpcValue[]];

export interface Route {
  /** The value of `:id`. Default: 0. */
  readonly id?: number;
  readonly query?: string;
  readonly body?: object | string;
  /** A call that changes nothing, and that oned allows exactly the users who may use the route. Default: every user may. */
  readonly needs?: Call;
  /** The method that the route calls as serveradmin, for the fields that every user gets. */
  readonly readsAsServer?: string;
  /** It answers without a login. */
  readonly isPublic?: boolean;
  /** It fails for every user in this cloud, for the reason in the table. */
  readonly fails?: boolean;
  /** It would call a server outside the test, or end the session, so it is only called without a login. */
  readonly isSkipped?: boolean;
  /** It keeps calling oned after its answer. Those calls must not count as the next user's. */
  readonly outlastsAnswer?: boolean;
  /** The owner's call deletes the service. */
  readonly deletes?: boolean;
}

const use = (kind: string, id: number): Call => [`${kind}.info`, id];
const manage = (kind: string, id: number): Call => [
  `${kind}.chmod`,
  id,
  ...Array<number>(9).fill(-1),
];
const administrate: Call = ["host.update", 0, "", 1];
const each = (keys: string, route: Route) =>
  Object.fromEntries(keys.split(/;\s*/).map((key) => [key, route]));

/** oned rejects a name that the owner already uses. */
const createName = () => `copy-${randomUUID()}`;

const schedule = { perform: "resume", params: { period: "3600", number: "1" } };
const rename = { perform: "rename", params: { name: "renamed" } };
const addRole = (name: string) => ({
  perform: "add_role",
  params: { role: JSON.stringify({ ...role, name }) },
});

const generalRoutes = {
  ...each("get /logo/; get /logo/templatelogos; get /system/tab-manifest", { isPublic: true }),
  // The user doesn't exist. FireEdge never answers a login without credentials.
  ...each("post /auth/; post /auth/acs", {
    isPublic: true,
    fails: true,
    body: { user: "nobody", token: "wrong" },
  }),
  ...each(
    `get /sunstone/views; get /sunstone/config; get /sunstone/views/available; get /system/config; 
      get /system/profiles; get /system/default-labels; get /vmpool/accounting/filtered; get /vmpool/showback/filtered;
      get /vmpool/info/paginated; get /tfa; delete /tfa`,
    {},
  ),
  "get /system/vmmconfig": { query: "?hypervisor=kvm" },
  // The code is wrong.
  "post /tfa": { fails: true, body: { token: "0" } },
  // The guard refuses them.
  ...each(
    "get /files/show; get /files; post /files; put /files; delete /files; post /vm/:id/spice",
    { fails: true },
  ),
  ...each(
    `post /auth/logout; get /support/check; post /zendesk/login; post /zendesk; put /zendesk/:id; get /zendesk/comments/:id;
      get /zendesk`,
    { isSkipped: true },
  ),
};

const listDocumentRoutes = (path: string) =>
  `get ${path}; post ${path}; get ${path}/:id; patch ${path}/:id; delete ${path}/:id; post ${path}/:id/chmod;
      post ${path}/:id/chown; post ${path}/:id/chgrp`;

// OneForm and OneKS aren't running. FireEdge sends them the caller's credentials.
const forwardedRoutes = each(
  `get /drivers; get /drivers/:name; post /drivers/:name/enable; post /drivers/:name/disable; post /drivers/sync;
      get /providers; get /providers/:id; post /providers; patch /providers/:id; delete /providers/:id; post /providers/:id/chmod;
      post /providers/:id/chown; post /providers/:id/chgrp; get /provisions; get /provisions/:id; get /provisions/:id/logs;
      post /provisions; patch /provisions/:id; delete /provisions/:id; post /provisions/:id/undeploy; post /provisions/:id/retry;
      post /provisions/:id/scale; post /provisions/:id/add-ip; post /provisions/:id/remove-ip; post /provisions/:id/chmod;
      post /provisions/:id/chown; post /provisions/:id/chgrp; get /oneks/; get /oneks/families; get /oneks/nodegroups/families;
      get /oneks/families/:name; get /oneks/kubeconfig/:id; get /oneks/endpoint/:id; post /oneks/deployment/validate;
      get /oneks/:id; post /oneks; delete /oneks/:id; post /oneks/:id/nodegroups; patch /oneks/:id/nodegroups/:nodegroup_id;
      delete /oneks/:id/nodegroups/:nodegroup_id; post /oneks/:id/nodegroups/:nodegroup_id/scale; get /oneks/:id/logs;
      post /oneks/:id/recover; post /oneks/:id/nodegroups/:nodegroup_id/recover; post /oneks/:id/chmod; post /oneks/:id/chown;
      post /oneks/:id/chgrp; patch /oneks/:id; post /oneks/:id/upgrade; post /provisions/:id/recover;
      post /provisions/:id/hosts; delete /provisions/:id/hosts; post /provisions/:id/public-network/ips;
      delete /provisions/:id/public-network/ips/:ar_id; get /oneks/applications; get /oneks/applications/:application_id;
      get /oneks/:id/applications; post /oneks/:id/applications; get /oneks/:id/applications/:release_name;
      delete /oneks/:id/applications/:release_name; get /oneks/:id/historic; get /onellm/models/sources;
      get /onellm/models/sources/:source/inputs; get /onellm/deployments/engines; get /onellm/deployments/engines/:type/inputs;
      get /onellm/deployments/orchestrators; get /onellm/deployments/orchestrators/:type/inputs; post /onellm/deployments/preview;
      get /onellm/deployments/:id/logs; post /onellm/deployments/:id/recover;
      ${["/onellm/models", "/onellm/deployments"].map(listDocumentRoutes).join(";")}`,
  { fails: true },
);

function buildFireEdgeRoutes(objects: Objects): Record<string, Route> {
  const { vm, app, market, service, serviceTemplate: template } = objects;
  const changeService = { id: service, needs: manage("document", service) };
  const changeTemplate = { id: template, needs: manage("document", template) };
  const upload = new FormData();
  upload.append("files", new Blob(["image"]), "image");
  const action = { ACTION: "resume", TIME: "4000000000" };
  return {
    ...generalRoutes,
    "post /image/upload": { body: upload },
    "get /cluster/admininfo/:id": { readsAsServer: "cluster.info" },
    "get /hostpool/admininfo": { readsAsServer: "hostpool.info" },
    "post /host/flush/:id": { needs: administrate, body: {} },
    "post /vdc/create": { needs: administrate, body: { template: "NAME=vdc" } },
    "put /vdc/updateVdc/:id": { needs: administrate, body: { template: "A=b" } },
    "get /vm/:id/logs": { id: vm, needs: use("vm", vm) },
    "get /vm/:id/guacamole/:type": { id: vm, needs: use("vm", vm), outlastsAnswer: true },
    "post /vm/save/:id": { id: vm, needs: manage("vm", vm), body: { name: createName() } },
    "post /marketapp/vmimport/:id": {
      needs: use("template", 0),
      body: { resource: "vm-template", associated: false, marketId: market, vmname: createName() },
    },
    "post /marketapp/export/:id": {
      id: app,
      needs: use("marketapp", app),
      body: { name: createName(), datastore: 1 },
      // The datastore driver checks the owner's access to the app.
      outlastsAnswer: true,
    },
    "get /marketapp/download/:id": { id: app, needs: use("marketapp", app) },
    "get /service/:id?": { id: service, needs: use("document", service) },
    "post /service/action/:id": { ...changeService, body: { action: rename } },
    "post /service/:id/scale": {
      ...changeService,
      body: { action: { role_name: "web", cardinality: 2, force: true } },
    },
    "post /service/:id/role_action": { ...changeService, body: { action: addRole("first") } },
    "post /service/:id/role/:role/action": { ...changeService, body: { action: schedule } },
    ...each("post /service/sched_action/:id; put /service/sched_action/:id/:id_sched", {
      ...changeService,
      body: { sched_action: action },
    }),
    "delete /service/sched_action/:id/:id_sched": changeService,
    "delete /service/:id": { ...changeService, deletes: true },
    "get /service_template/:id?": { id: template, needs: use("document", template) },
    "post /service_template": { body: { template: serviceTemplate } },
    "post /service_template/action/:id": { ...changeTemplate, body: { action: rename } },
    "put /service_template/:id": {
      ...changeTemplate,
      body: { template: serviceTemplate },
    },
    "delete /service_template/:id": { ...changeTemplate, deletes: true },
    ...forwardedRoutes,
  };
}

function buildOneFlowRoutes({
  service,
  serviceTemplate: template,
}: Objects): Record<string, Route> {
  const changeService = { id: service, needs: manage("document", service) };
  const changeTemplate = { id: template, needs: manage("document", template) };
  return {
    ...each("get /service; get /service_template", {}),
    "post /service_pool/purge_done": { outlastsAnswer: true },
    "get /service/:id": { id: service, needs: use("document", service) },
    "post /service/:id/action": { ...changeService, body: { action: rename } },
    "put /service/:id": {
      ...changeService,
      body: { append: true, template: '{"description":"new"}' },
    },
    "post /service/:id/role/:role_name/action": { ...changeService, body: { action: schedule } },
    "post /service/:id/scale": {
      ...changeService,
      body: { role_name: "web", cardinality: 2, force: true },
    },
    "post /service/:id/role_action": { ...changeService, body: { action: addRole("second") } },
    ...each(
      "delete /service/:id/sched_action/:sched_id; delete /service/:id/role/:role_name/sched_action/:sched_id",
      changeService,
    ),
    "delete /service/:id": { ...changeService, deletes: true },
    "get /service_template/:id": { id: template, needs: use("document", template) },
    "post /service_template": { body: serviceTemplate },
    "put /service_template/:id": { ...changeTemplate, body: serviceTemplate },
    "post /service_template/:id/action": { ...changeTemplate, body: { action: rename } },
    "delete /service_template/:id": { ...changeTemplate, deletes: true },
  };
}

/** bob's VM claims to belong to alice's service. */
function buildOneGateRoutes({ service, serviceVm }: Objects): Record<string, Route> {
  const change = { id: serviceVm, needs: manage("vm", serviceVm) };
  return {
    ...each("get /; get /vm", {}),
    "put /vm": { body: "A=b" },
    "get /service": { needs: use("document", service) },
    "get /vms/:id": { id: serviceVm, needs: use("vm", serviceVm) },
    "put /vms/:id": { ...change, body: "A=b" },
    "post /vms/:id/action": {
      ...change,
      body: { action: { perform: "reboot", params: true } },
    },
    "put /service/role/:role": { needs: manage("document", service), body: { cardinality: 2 } },
    // The VMs aren't virtual routers.
    ...each("get /vrouter; get /vnet/:id", { fails: true }),
  };
}

export const routeTables: Record<Server, (objects: Objects) => Record<string, Route>> = {
  fireedge: buildFireEdgeRoutes,
  oneflow: buildOneFlowRoutes,
  onegate: buildOneGateRoutes,
};
