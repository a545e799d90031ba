import { takeInClient } from "./takeIn";

takeInClient();
