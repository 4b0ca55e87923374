// The failure of a call, for the seat map and for the waiting room, which loads no gRPC library.

/** Why a call failed. */
export interface Failure {
  /** The stable reason of the API, such as `SEAT_TAKEN`; empty when the node was not reached. */
  reason: string;
  metadata: Record<string, string>;
  message: string;
  /** When the node would take the same request, in milliseconds from then; 0 if it has not said so. */
  retryMs: number;
  /** Whether the same request may be sent again: it was not done, or nobody knows. */
  isTransient: boolean;
  /** The page has to give another token. Then the same request may be sent again, too. */
  isTokenRefused: boolean;
}

/** The node lets a retry wait for the next owner of the performance, so the page needs no backoff of its own. */
export const isOwnerChange = ({ reason }: Failure): boolean => reason === "OWNER_LOST" || reason === "NOT_OWNER";
