import { tours } from "./tour.js";

tours("examples");
