import { describeConfiguration } from "./scenarios";

describeConfiguration(3);
