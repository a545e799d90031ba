import { takeInClient } from "./bundleDependency";

takeInClient();
