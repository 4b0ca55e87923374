// The sizes of crowds and of random samples. `make soak` sets SOAK=1.

/** Returns the small case for `make test`, and the large one for `make soak`. */
export const chooseSize = (small, large) => (process.env.SOAK === "1" ? large : small);
