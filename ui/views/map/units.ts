/** The lengths of a map are computed in units, whose size `ui/map.css` scales to the available space. */
export const lengthOf = (units: number): string => `calc(${Math.round(units * 1000) / 1000} * var(--unit))`;
