"use strict";

// Replacements for the routes that FireEdge answers as serveradmin, because tenants' pages need data of hosts and
// clusters. A caller who may not see such an object gets only the fields that those pages read.
const { parseId } = require("./actions");
const { callOned, callZoneAsServer, getZoneId, parseXml, readObject } = require("./oned");

/** What the forms for PCI devices and NICs read in OpenNebula 7.0 to 7.4. `VMID` tells them whether a device is free. */
const deviceFields = `ADDRESS BUS CLASS CLASS_NAME DEVICE DEVICE_NAME IFNAME PROFILES SHORT_ADDRESS
  SLOT SRIOV SRIOV_NUM TYPE VENDOR VENDOR_NAME VMID`.split(/\s+/);

const toList = (elements = []) => [elements].flat();

/** Builds an element as FireEdge's XML parser does: "" without children, and a list only for several. */
function buildParent(name, children) {
  return children.length === 0 ? "" : { [name]: children.length === 1 ? children[0] : children };
}

function reduceHost({ ID, HOST_SHARE }) {
  const devices = toList(HOST_SHARE?.PCI_DEVICES?.PCI).map((device) =>
    Object.fromEntries(deviceFields.map((field) => [field, device[field]])),
  );
  return { ID, HOST_SHARE: { PCI_DEVICES: buildParent("PCI", devices) } };
}

async function listHosts({ query }, caller) {
  const zone = getZoneId(query);
  const pools = await Promise.all([
    callOned(caller, zone, "hostpool.info", []),
    callZoneAsServer(zone, "hostpool.info"),
  ]);
  const [visible, all] = pools.map((xml) => toList(parseXml(xml).HOST));
  const visibleById = new Map(visible.map((host) => [host.ID, host]));
  const hosts = all.map((host) => visibleById.get(host.ID) ?? reduceHost(host));
  return { HOST_POOL: buildParent("HOST", hosts) };
}

async function readCluster({ params, query }, caller) {
  const [id, zone] = [parseId(params.id), getZoneId(query)];
  try {
    return await readObject(caller, zone, "cluster", id);
  } catch (error) {
    if (error.status !== 403) throw error;
    const { ID, NAME } = parseXml(await callZoneAsServer(zone, "cluster.info", id));
    return { ID, NAME };
  }
}

module.exports = { listHosts, readCluster };
