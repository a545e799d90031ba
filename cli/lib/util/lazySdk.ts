import { loadLate } from "../../../components/util";

// Commands share files with the component, which imports Pulumi's SDKs. Few commands use them, and loading them takes most of
// a second.
loadLate((name) => /^@pulumi\/[a-z-]+$/.test(name));
