/** Runs before each test file. */
import { afterAll } from "vitest";
import { stopOrigins } from "./origins.js";

afterAll(stopOrigins);
