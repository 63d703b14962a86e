import { tours } from "./tour.js";

tours("failures");
