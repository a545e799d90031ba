"use strict";

// The only parameters that guacd gets. Its others name local files, and a VM's owner controls most of the template.
const { BlockList, isIP } = require("node:net");
const { Refusal } = require("./oned");

/** Addresses at which guacd would reach this pod or its node's metadata service instead of a VM. */
const localAddresses = new BlockList();
for (const [address, prefix] of [
  ["0.0.0.0", 8],
  ["127.0.0.0", 8],
  ["169.254.0.0", 16],
  ["::", 127],
  ["fe80::", 10],
]) {
  localAddresses.addSubnet(address, prefix, `ipv${isIP(address)}`);
}

const rdpSwitches =
  `disable-audio disable-bitmap-caching disable-glyph-caching disable-offscreen-caching
  enable-audio-input enable-desktop-composition enable-font-smoothing enable-full-window-drag enable-menu-animations
  enable-theming enable-wallpaper`.split(/\s+/);

const defaults = {
  common: { width: 1024, height: 768, dpi: 96 },
  ssh: { port: 22 },
  rdp: { port: 3389, security: "rdp", "ignore-cert": true, "resize-method": "display-update" },
};

const isYes = (value) => String(value).toLowerCase() === "yes";

/** Returns the address of the first NIC that enables a protocol, and that NIC. */
function findNic({ NIC = [], NIC_ALIAS = [] }, protocol) {
  const nic = [NIC, NIC_ALIAS].flat().find((each) => isYes(each[protocol]));
  const hostname = nic?.EXTERNAL_IP || nic?.IP;
  if (!hostname) {
    throw new Refusal(400, `The VM has no NIC with an IP address and ${protocol} = "YES".`);
  }
  if (isIP(hostname) === 0 || localAddresses.check(hostname, `ipv${isIP(hostname)}`)) {
    throw new Refusal(
      400,
      `The ${protocol} console can't connect to ${JSON.stringify(hostname)}. Give the NIC a routable IP address.`,
    );
  }
  return { hostname, nic };
}

const builders = {
  // The console server adds the address of a tunnel, and the password of a VM without its own.
  vnc: ({ GRAPHICS }) => ({ password: GRAPHICS?.PASSWD }),

  ssh(template, user) {
    const { SSH_PORT, SSH_PUBLIC_KEY, USERNAME, PASSWORD } = template.CONTEXT ?? {};
    const login = SSH_PUBLIC_KEY
      ? { "private-key": user.TEMPLATE?.SSH_PRIVATE_KEY, passphrase: user.TEMPLATE?.SSH_PASSPHRASE }
      : { username: USERNAME, password: PASSWORD };
    return { hostname: findNic(template, "SSH").hostname, port: SSH_PORT, ...login };
  },

  rdp(template) {
    const { RDP_PORT, RDP_SECURITY, USERNAME, PASSWORD } = template.CONTEXT ?? {};
    const { hostname, nic } = findNic(template, "RDP");
    const switches = rdpSwitches.map((name) => {
      const value = nic[`RDP_${name.toUpperCase().replaceAll("-", "_")}`];
      return [name, value && String(isYes(value))];
    });
    return {
      hostname,
      port: RDP_PORT,
      username: USERNAME,
      password: PASSWORD,
      security: RDP_SECURITY,
      "server-layout": nic.RDP_SERVER_LAYOUT,
      "resize-method": nic.RDP_RESIZE_METHOD,
      ...Object.fromEntries(switches),
    };
  },
};

/** Returns guacd's parameters for a console of a VM, given oned's documents of the VM and the user. */
function buildParameters(type, vm, user) {
  if (!Object.hasOwn(builders, type)) {
    throw new Refusal(400, 'The console type must be "vnc", "ssh" or "rdp".');
  }
  return builders[type](vm.TEMPLATE, user);
}

/** Returns the display settings that a browser asks for, where they are valid. */
function pickDisplayParameters(query) {
  const pick = (name, pattern) => [
    name,
    pattern.test(query.get(name) ?? "") ? query.get(name) : undefined,
  ];
  return Object.fromEntries([
    pick("width", /^[1-9]\d{0,3}$/),
    pick("height", /^[1-9]\d{0,3}$/),
    pick("dpi", /^[1-9]\d{0,2}$/),
    pick("font-size", /^[1-9]\d?$/),
    pick("font-name", /^[\w -]{1,64}$/),
    pick("color-scheme", /^[\w :;/-]{1,1024}$/),
  ]);
}

/** Adds the browser's display settings, and the administrator's defaults and rules in `policy`. */
function completeParameters(type, parameters, query, policy) {
  const pickType = (section) => [section?.common, section?.[type]];
  const layers = [
    ...pickType(defaults),
    ...pickType(policy),
    parameters,
    pickDisplayParameters(query),
    ...pickType(policy?.enforced),
  ];
  const entries = layers.flatMap((layer) => Object.entries(layer ?? {}));
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

module.exports = { buildParameters, completeParameters };
