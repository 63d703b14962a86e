import { tours } from "./tour.js";

tours("docs");
