/** kfake assigns random 63-bit producer ids, and the mqlab client accepts only 53 bits. So it requests none. */
import { kafkaDriver } from '../kafka-driver.ts';

export default kafkaDriver(false);
