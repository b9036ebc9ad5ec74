/** Three ways to choose the key of an order event. */

export interface OrderEvent {
  readonly merchant: string;
  readonly order: string;
}

/** `sent` counts the earlier events of the merchant. `isHot` says whether the merchant is known to be a hot key. */
export type KeyOf = (event: OrderEvent, sent: number, isHot: boolean) => string;

export const SALTS = 8;

// #excerpt plain
export const byMerchant: KeyOf = ({ merchant }) => merchant;
// #end

// #excerpt salted
export const salted: KeyOf = ({ merchant }, sent, isHot) => (isHot ? `${merchant}#${sent % SALTS}` : merchant);
// #end

// #excerpt compound
export const compound: KeyOf = ({ merchant, order }) => `${merchant}:${order}`;
// #end
