import { tours } from "./tour.js";

tours("tutorials");
