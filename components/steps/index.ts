// The steps of the `OpenNebula` constructor. Each combines the resources of several directories.
export { initializeComponent, type StepContext } from "./context";
export { provideCredentials } from "./credentials";
export { deployFrontEnd, type RunningFrontEnd } from "./frontEnd";
export { buildImage, runPreflight } from "./image";
export { enrollHosts, scheduleJobs } from "./jobs";
export { createServices } from "./services";
export { createStorage } from "./storage";
