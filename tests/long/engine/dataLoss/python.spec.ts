import { describeDataLoss } from "./scenarios";

describeDataLoss("python");
