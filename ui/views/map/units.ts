/** Converts map units to a CSS length. `ui/styles/map.css` scales the unit to the available space. */
export const toCssLength = (units: number): string => `calc(${Math.round(units * 1000) / 1000} * var(--unit))`;
