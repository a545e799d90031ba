import { describeDataLoss } from "./scenarios";

describeDataLoss("typescript");
