import { describeDataLoss } from "./scenarios";

describeDataLoss("wrapper");
