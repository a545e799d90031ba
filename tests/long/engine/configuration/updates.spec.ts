import { describeConfiguration } from "./scenarios";

describeConfiguration(1);
